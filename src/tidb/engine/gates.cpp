// SPDX-License-Identifier: BSD-2-Clause
// What shows that the operator has made a step.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <span>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "kube/object.hpp"
#include "operators/plan/kube_gates.hpp"
#include "plan/gate.hpp"
#include "plan/query.hpp"
#include "tidb/engine/hand_steps.hpp"
#include "tidb/engine/to_plan.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

// What shows that the operator has made a step. Pods of groups (v2) get names that the operator
// draws, so those are told by their number.

namespace {

using Gates = std::vector<plan::Gate>;

class GateWriter {
 public:
  GateWriter(const Input& input, std::span<const Line> earlier)
      : input_(input),
        earlier_(earlier),
        live_(input.live),
        kube_(namespace_of(input)),
        pdctl_(pdctl(input, "")) {}

  [[nodiscard]] Gates of(const Line& step) const {
    if (step.is_by_hand) return is_done_by_hand(step);
    if (step.replaces_volumes) return is_replaced(step);
    switch (step.action) {
      case Action::CreateDiscovery:
        return {plan::json_gate(step.object + " is ready", kube_.get("deployment", step.object),
                                "(.status.readyReplicas // 0) >= 1")};
      case Action::CreateService:
        return {kube_.exists("service", step.object)};
      case Action::UpdateService:
        return {service_is_written(step)};
      case Action::MarkInstance:
        return {instance_is_marked(step)};
      case Action::CreateConfigMap:
        return {config_map(step.object)};
      case Action::UpdateConfigMap:
        return config_is_written(step);
      case Action::DeleteService:
        return {kube_.gone("service", step.object)};
      case Action::DeleteConfigMap:
        return {kube_.gone("configmap", step.object)};
      case Action::DeleteStatefulSet:
        return step.phase > 0 ? group_has_at_most(step, 0)
                              : Gates{kube_.gone("statefulset", step.object)};
      case Action::CreateStatefulSet:
        return step.phase > 0 ? group_is_ready(step, step.count)
                              : Gates{kube_.set_has_ready(step.object, step.count)};
      case Action::StopPods:
        return {plan::json_gate(fmt::format("group {} has no pods", step.set), get_group_pods(step),
                                ".items | length == 0")};
      case Action::StartPods:
        return group_is_ready(step, step.count);
      case Action::UpdateTemplate:
        return template_changed(step);
      case Action::ScaleOut:
        if (step.phase > 0 && updates_template(step)) return group_is_updated(step);
        return has_drawn_name(step.object) ? group_is_ready(step, step.replicas_after)
                                           : is_well(step);
      case Action::ScaleIn:
        return is_gone_from(step);
      case Action::RestartPod:
        return is_restarted(step);
      case Action::FailoverReplace:
        return is_well(step);
      case Action::Wait:
        return step.until_ready && !has_drawn_name(step.object)
                   ? Gates{kube_.pod_is_ready(step.object)}
                   : Gates{};
      case Action::ExpandVolume:
        return is_bigger(step);
      case Action::ModifyVolume:
        return is_modified(step);
      default:
        return {};
    }
  }

 private:
  static bool has_drawn_name(const std::string& name) { return name.ends_with('?'); }

  [[nodiscard]] Gates is_done_by_hand(const Line& step) const {
    HandStep hand = hand_step(input_, earlier_, step);
    Gates gates = std::move(hand.done_when);
    if (step.action == Action::UpdateTemplate && (step.phase > 0 || !step.changes.empty()))
      append_all(gates, template_changed(step));
    if (!gates.empty() || !is_scaling(step)) return gates;

    gates = step.action == Action::ScaleOut ? is_well(step) : is_gone_from(step);
    if (const auto& needless = hand.needless_when) {
      for (plan::Gate& gate : gates)
        gate.command = fmt::format("{{ {}; }} || {{ {}; }}", needless->command, gate.command);
    }
    return gates;
  }

  /// Its real name may end in a digest of its content.
  [[nodiscard]] plan::Gate config_map(const std::string& name) const {
    return plan::json_gate(
        fmt::format("ConfigMap {} exists", name), kube_.kubectl() + "get configmap -o json",
        fmt::format("any(.items[].metadata.name; startswith({}))", plan::jq_text(name)));
  }
  /// A Service has no generation, but the API server records the time of each write.
  [[nodiscard]] plan::Gate service_is_written(const Line& step) const {
    const std::string since = kube::format_time(input_.options.now);
    return plan::json_gate(
        fmt::format("service {} was updated after {}", step.object, since),
        kube_.get("service", step.object) + " --show-managed-fields",
        fmt::format("any(.metadata.managedFields[]?; .time > {})", plan::jq_text(since)));
  }

  /// Marked instances are deleted when the rollout ends, so its end counts, too.
  [[nodiscard]] plan::Gate instance_is_marked(const Line& step) const {
    const auto marked = 1 + std::ranges::count_if(earlier_, [&](const Line& line) {
                          return line.action == step.action && line.component == step.component &&
                                 line.set == step.set;
                        });
    return plan::json_gate(
        fmt::format("group {} has marked {} of its instances for deletion", step.set, marked),
        fmt::format("{}get {}.core.pingcap.com -l {} -o json", kube_.kubectl(),
                    name_of(*step.component), shell_word("pingcap.com/group=" + step.set)),
        fmt::format(
            R"([.items[].metadata] | (map(select(.annotations["core.pingcap.com/defer-delete"])) | length >= {}) or )"
            R"((length == {} and (map(.labels["pingcap.com/instance-revision-hash"]) | unique | length <= 1)))",
            marked, desired_replicas(step)));
  }

  /// Only the settings that get a new value can be looked for.
  [[nodiscard]] Gates config_is_written(const Line& step) const {
    std::vector<std::string> tests;
    for (const plan::Change& change : step.changes) {
      const auto* value = change.to.get<std::string>();
      if (value == nullptr || value->empty()) continue;
      if (change.kind == plan::ChangeKind::Line) {
        // Operator v2 reformats the file, so only the last word of the line is certain to be kept.
        const std::size_t word = value->find_last_of(" ='\"", value->find_last_not_of(" '\""));
        std::string last = value->substr(word == std::string::npos ? 0 : word + 1);
        std::erase_if(last, [](char c) { return c == '"' || c == '\'' || c == ' '; });
        if (value->find('=') != std::string::npos && value->find('#') == std::string::npos)
          tests.push_back(fmt::format("any(.[]; contains({}))", plan::jq_text(last)));
      } else if (change.path.find(".config.") != std::string::npos && !change.path.ends_with(']')) {
        const std::string key = change.path.substr(change.path.rfind('.') + 1);
        tests.push_back(fmt::format("({})", jq_sets_toml(key, *value)));
      }
    }
    if (tests.empty()) return {};
    const std::string name =
        step.phase > 0 ? fmt::format("{}-{}", step.set, name_of(*step.component)) : step.object;
    return {plan::json_gate(
        fmt::format("ConfigMap {} has the new content", name),
        kube_.kubectl() + "get configmap -o json",
        fmt::format("any(.items[] | select(.metadata.name | startswith({})) | .data; {})",
                    plan::jq_text(name), fmt::join(tests, " and ")))};
  }

  [[nodiscard]] std::string get_group_pods(const Line& step) const {
    return fmt::format("{}get pod -l {} -o json", kube_.kubectl(),
                       shell_word(fmt::format("pingcap.com/group={},pingcap.com/component={}",
                                              step.set, name_of(*step.component))));
  }

  static std::string group_resource(const Line& step) {
    return fmt::format("{}groups.core.pingcap.com", name_of(*step.component));
  }

  [[nodiscard]] Gates group_is_ready(const Line& step, std::int64_t pods) const {
    return {plan::json_gate(
        fmt::format("group {} has {} ready pods", step.set, pods), get_group_pods(step),
        fmt::format("[.items[] | select({})] | length >= {}", operators::kPodIsReady,
                    std::min(pods, desired_replicas(step))))};
  }

  /// A surge pod is there only for a moment, so no condition asks for more pods than this.
  [[nodiscard]] std::int64_t desired_replicas(const Line& step) const {
    const SetSpec* spec = input_.desired.find(*step.component, step.set);
    return spec == nullptr ? 0 : spec->replicas;
  }

  [[nodiscard]] Gates group_has_at_most(const Line& step, std::int64_t pods) const {
    pods = std::max(pods, desired_replicas(step));
    return {plan::json_gate(fmt::format("group {} has at most {} pods", step.set, pods),
                            get_group_pods(step), fmt::format(".items | length <= {}", pods))};
  }

  [[nodiscard]] bool updates_template(const Line& step) const {
    return std::ranges::any_of(earlier_, [&](const Line& line) {
      return line.action == Action::UpdateTemplate && line.component == step.component &&
             line.set == step.set;
    });
  }

  /// The operator picks the instances of a group itself, so this counts the updated pods.
  [[nodiscard]] Gates group_is_updated(const Line& step) const {
    const LiveSet* group = live_.find(*step.component, step.set);
    std::int64_t pods =
        1 + std::ranges::count_if(earlier_, [&](const Line& line) {
          return line.component == step.component && line.set == step.set &&
                 (line.action == Action::RestartPod || line.action == Action::ScaleOut);
        });
    if (group != nullptr && !updates_template(step))
      pods += std::ranges::count_if(group->pods, &LivePod::updated);
    pods = std::min(pods, desired_replicas(step));
    const std::string filter = fmt::format(
        "[.items[] | select(.metadata.labels[\"pingcap.com/instance-revision-hash\"] == "
        "$revision and {})] | length >= {}",
        operators::kPodIsReady, pods);
    const std::string test = plan::jq_test(filter, R"(--arg revision "$revision")");
    return {{fmt::format("group {} has {} ready pods of the newest revision", step.set, pods),
             fmt::format("revision=$({}get {} {} -o jsonpath={}) && test -n \"$revision\" && {}",
                         kube_.kubectl(), group_resource(step), shell_word(step.set),
                         shell_quoted("{.status.updateRevision}"),
                         plan::checked_pipe(get_group_pods(step), test))}};
  }

  /// Ready, and PD says the same of its store or member.
  [[nodiscard]] Gates is_well(const Line& step) const {
    Gates gates = {kube_.pod_is_ready(step.object)};
    if (row_of(*step.component).is_store()) {
      gates.push_back(plan::json_gate(
          fmt::format("the store of {} is Up", step.object), pdctl_ + "store",
          fmt::format("any(.stores[].store; (.address | startswith({})) and .state_name == \"Up\")",
                      plan::jq_text(step.object + "."))));
    }
    if (row_of(*step.component).is_member()) {
      gates.push_back(
          plan::json_gate(fmt::format("member {} is healthy", step.object), pdctl_ + "health",
                          fmt::format("any(.[]; .name == {} and .health)",
                                      plan::jq_text(member_name(input_, step.object)))));
    }
    return gates;
  }

  /// Its store is a Tombstone, or forgotten, and the pod is gone.
  [[nodiscard]] Gates is_gone(const Line& step) const {
    if (has_drawn_name(step.object)) return group_has_at_most(step, step.replicas_after);
    Gates gates;
    const Store* store = live_.store_of(*step.component, step.object);
    if (store != nullptr && store->id != 0) {
      gates.push_back(plan::json_gate(
          fmt::format("store {} is Tombstone", store->id), pdctl_ + "store",
          fmt::format("[.stores[].store | select(.id == {} and .state_name != \"Tombstone\")] | "
                      "length == 0",
                      store->id)));
    }
    gates.push_back(kube_.gone("pod", step.object));
    return gates;
  }

  [[nodiscard]] Gates is_gone_from(const Line& step) const {
    Gates gates = is_gone(step);
    if (row_of(*step.component).is_member() && !step.forced && !has_drawn_name(step.object)) {
      gates.push_back(
          plan::json_gate(fmt::format("member {} has left PD", step.object), pdctl_ + "member",
                          fmt::format("all(.members[]; .name != {})",
                                      plan::jq_text(member_name(input_, step.object)))));
    }
    if (!step.awaits_majority) return gates;
    gates.push_back(plan::json_gate("a majority of PD members is healthy", pdctl_ + "health",
                                    "([.[] | select(.health)] | length) * 2 > length"));
    return gates;
  }

  [[nodiscard]] std::string known_revision(const Line& step) const {
    const LiveSet* set = live_.find(*step.component, step.set);
    return set == nullptr ? std::string() : set->update_revision;
  }

  /// The new image, if the step's set gets one that a command may have.
  [[nodiscard]] std::string new_image(const Line& step) const {
    const LiveSet* set = live_.find(*step.component, step.set);
    const SetSpec* spec = input_.desired.find(*step.component, step.set);
    if (set == nullptr || spec == nullptr || has_credentials(spec->image)) return "";
    return set->spec.image == spec->image ? "" : spec->image;
  }

  /// Without a known revision or a new image, only the restarts that follow show the change.
  [[nodiscard]] Gates template_changed(const Line& step) const {
    const std::string revision = known_revision(step);
    if (step.phase > 0) {
      return {plan::json_gate(fmt::format("group {} has a new revision", step.set),
                              kube_.get(group_resource(step), step.set),
                              fmt::format(".status.observedGeneration >= .metadata.generation and "
                                          ".status.updateRevision != {}",
                                          plan::jq_text(revision)))};
    }
    if (!revision.empty()) return {kube_.has_new_revision(step.object, revision)};
    const std::string image = new_image(step);
    if (image.empty()) return {};
    return {plan::json_gate(fmt::format("statefulset {} has the image {}", step.object, image),
                            kube_.get("statefulset", step.object),
                            fmt::format("any(.spec.template.spec.containers[]; .image == {}) and "
                                        ".status.observedGeneration >= .metadata.generation",
                                        plan::jq_text(image)))};
  }

  [[nodiscard]] Gates is_restarted(const Line& step) const {
    if (step.phase > 0 || has_drawn_name(step.object)) return group_is_updated(step);
    const auto split = split_pod_name(step.object);
    if (!split) return is_well(step);
    Gates gates;
    // Until the operator updates the StatefulSet, every pod runs its newest revision.
    if (updates_template(step) && known_revision(step).empty() && new_image(step).empty()) {
      const std::string since = kube::format_time(input_.options.now);
      gates.push_back(
          plan::json_gate(fmt::format("pod {} was created after {}", step.object, since),
                          kube_.get("pod", step.object),
                          fmt::format(".metadata.creationTimestamp > {}", plan::jq_text(since))));
    }
    gates.push_back(kube_.runs_newest(step.object, split->first));
    std::ranges::move(is_well(step), std::back_inserter(gates));
    return gates;
  }

  /// A recreated object keeps its name, so only its age shows the change.
  [[nodiscard]] Gates is_replaced(const Line& step) const {
    const std::string now = plan::jq_text(kube::format_time(input_.options.now));
    if (step.action == Action::UpdateTemplate) {
      return {plan::json_gate(fmt::format("statefulset {} is recreated", step.object),
                              kube_.get("statefulset", step.object),
                              ".metadata.creationTimestamp > " + now)};
    }

    const SetSpec& spec = *input_.desired.find(*step.component, step.set);
    const auto pod_is = [&](std::string_view state, const std::string& test) {
      return Gates{plan::json_gate(
          fmt::format("pod {} is {} or gone", step.object, state),
          kube_.kubectl() + "get statefulset,pod -o json",
          fmt::format("(.items | map({{(.metadata.name): .}}) | add) as $all | $all[{}] as $set | "
                      "$set != null and ($all[{}] | . == null or ({}))",
                      plan::jq_text(spec.statefulset), plan::jq_text(step.object), test))};
    };
    // A spare pod can be removed again before anyone looks.
    if (step.action == Action::ScaleOut)
      return contains(ordinals(spec.replicas, spec.slots), step.ordinal)
                 ? is_well(step)
                 : pod_is("Ready", std::string(operators::kPodIsReady));
    const bool is_given = live_.find(*step.component, step.set)->pod(step.ordinal) != nullptr;
    return pod_is("recreated", ".metadata.creationTimestamp > " +
                                   (is_given ? now : "$set.metadata.creationTimestamp"));
  }

  [[nodiscard]] Gates is_modified(const Line& step) const {
    if (has_drawn_name(step.object)) return {};
    const std::string& name = *step.changes.front().to.get<std::string>();
    return {plan::json_gate(fmt::format("PVC {} has the parameters of {}", step.object, name),
                            kube_.get("pvc", step.object),
                            fmt::format(".metadata.annotations[{}] == {}",
                                        plan::jq_text(kModifiedClass), plan::jq_text(name)))};
  }

  [[nodiscard]] Gates is_bigger(const Line& step) const {
    const auto* wished =
        step.changes.empty() ? nullptr : step.changes.front().to.get<std::string>();
    if (wished == nullptr || has_drawn_name(step.object)) return {};
    return {plan::json_gate(fmt::format("PVC {} has {}", step.object, *wished),
                            kube_.get("pvc", step.object),
                            fmt::format("{}(.status.capacity.storage | amount) >= ({} | amount)",
                                        kJqQuantity, plan::jq_text(*wished)))};
  }

  const Input& input_;
  std::span<const Line> earlier_;
  const Live& live_;
  operators::KubeGates kube_;
  std::string pdctl_;
};

}  // namespace

std::vector<plan::Gate> gates_of(const Input& input, std::span<const Line> earlier,
                                 const Line& step) {
  Gates gates = std::ranges::any_of(earlier, is_step) ? Gates() : edit_gates(input);
  std::ranges::move(GateWriter(input, earlier).of(step), std::back_inserter(gates));
  return gates;
}

namespace {

bool is_index(const std::string& key) {
  return key.size() > 2 && key.front() == '[' && key.back() == ']' &&
         key.find_first_not_of("0123456789", 1) == key.size() - 1;
}

std::string jq_get(std::span<const std::string> path) {
  const auto part = [](const std::string& key) {
    return is_index(key) ? key.substr(1, key.size() - 2) : plan::jq_text(key);
  };
  return fmt::format("getpath([{}])", joined(path, ", ", part));
}

bool is_config_value(const AppliedValue& value) {
  return value.kind == "TidbCluster" && value.path.size() > 3 && value.path[2] == "config";
}

bool is_amount_value(const AppliedValue& value) {
  const std::string& parent = value.path[value.path.size() - 2];
  return !is_config_value(value) && value.json != "null" &&
         (parent == "requests" || parent == "limits" || parent == "resources" ||
          value.path.back() == "storage");
}

/// Operator v1 rewrites the object, so a configuration or a quantity may be spelled differently
/// from the manifest. Empty if the value cannot be recognized.
std::string jq_is_applied(const AppliedValue& value) {
  const std::vector<std::string>& path = value.path;
  const bool is_string = value.json.starts_with('"');
  if (path == std::vector<std::string>{"metadata", "generation"})
    return ".metadata.generation > " + value.json;
  if (value.json.empty())
    return jq_get(std::span(path).first(is_config_value(value) ? 3 : path.size())) + " != null";
  if (is_config_value(value)) {
    if (value.json == "null" || is_index(path.back()) || contains(value.json, '\\')) return {};
    const std::string text = is_string ? value.json.substr(1, value.json.size() - 2) : value.json;
    return fmt::format("({} | {})", jq_get(std::span(path).first(3)),
                       jq_sets_toml(path.back(), text));
  }
  if (is_amount_value(value))
    return fmt::format("({} | amount) == ({} | amount)", jq_get(path), value.json);
  // Go omits these zero values, and rewrites durations.
  if (value.json == "false" || value.json == "0")
    return fmt::format("({} // {}) == {}", jq_get(path), value.json, value.json);
  if (path.back().ends_with("Timeout") && is_string) return {};
  return fmt::format("{} == {}", jq_get(path), value.json);
}

std::string regex_literal(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (std::ispunct(static_cast<unsigned char>(c)) != 0 && c != '-' && c != '_') result += '\\';
    result += c;
  }
  return result;
}

std::string resource_of(std::string_view kind) {
  const std::string_view group = kind == "TidbCluster" ? "pingcap.com" : "core.pingcap.com";
  return fmt::format("{}s.{}", lower_case(kind), group);
}

}  // namespace

std::string jq_sets_toml(std::string_view key, std::string_view value) {
  // The same pattern matches the JSON of a configuration that is still a mapping.
  const std::string pattern = fmt::format(R"re({}"?\s*[=:]\s*["']?{}(\.0)?(["',}}\s]|$))re",
                                          regex_literal(key), regex_literal(value));
  return fmt::format(R"jq([.. | strings, (objects | tojson)] | any(test({})))jq",
                     plan::jq_text(pattern));
}

std::vector<plan::Gate> edit_gates(const Input& input) {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> tests;
  std::set<std::pair<std::string, std::string>> with_amounts;
  for (const AppliedValue& value : input.desired.applied) {
    if (is_amount_value(value)) with_amounts.emplace(value.kind, value.name);
    if (std::string test = jq_is_applied(value); !test.empty())
      tests[{value.kind, value.name}].push_back(std::move(test));
  }
  const operators::KubeGates kube(namespace_of(input));
  std::vector<plan::Gate> gates;
  for (const auto& [object, conditions] : tests) {
    const std::string filter = join(conditions, " and ");
    const bool has_amount = with_amounts.contains(object);
    gates.push_back(
        plan::json_gate(fmt::format("the edit is applied to {} {}", object.first, object.second),
                        kube.get(shell_word(resource_of(object.first)), object.second),
                        fmt::format("{}{}", has_amount ? kJqQuantity : "", filter)));
  }
  return gates;
}

}  // namespace ballast::tidb
