// SPDX-License-Identifier: BSD-2-Clause
// What an edit of a TiDB cluster changes, and which rule accounts for each difference.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <span>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "report/text/words.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/checks/rules.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {
namespace {

using operators::Differences;
using plan::Coverage;

using operators::Consequence;
using operators::FieldEdit;
using operators::RuleFindings;

/// The helper needs only a shell. The operator's manual and examples use these two images.
void unknown_helper(const FieldEdit& edit, RuleFindings& found) {
  const std::string_view repository = operators::image_repository(text_for_parsing(edit.change.to));
  found.add_if(repository != operators::image_repository(text_for_parsing(edit.change.from)) &&
               !is_listed(" alpine busybox", repository));
}

void balancer_annotation(const FieldEdit& edit, RuleFindings& found) {
  found.add_if(!edit.field.contains(".prometheus.io/"));
}

/// Each type of Service also has the addresses of the types before it.
void lost_address(const FieldEdit& edit, RuleFindings& found) {
  const auto rank = [](const Value& type) {
    return type == Value("LoadBalancer") ? 2 : type == Value("NodePort") ? 1 : 0;
  };
  found.add_if(rank(edit.change.to) < rank(edit.change.from) ||
               !is_listed(" ClusterIP LoadBalancer NodePort", text_for_parsing(edit.change.to)));
}

constexpr auto kFieldRules = std::to_array<operators::Rule<const FieldEdit>>({
    {{.name = "unknown-helper",
      .summary = "the image of a helper container may lack a shell",
      .consequence = Consequence::Unknown,
      .fields = "helper.image",
      .failing = "helper: {image: mirror/tools}\n"
                 "tidb: {slowLogTailer: {image: mirror/tools}}",
      .passing = "helper: {image: alpine}"},
     unknown_helper},
    {{.name = "lost-address",
      .summary = "clients lose an address",
      .consequence = Consequence::Unknown,
      .fields = "service.type services.type",
      .before = "tidb: {service: {type: NodePort}}, services: [{name: pd, type: NodePort}]",
      .failing = "tidb: {service: {type: ClusterIP}}\n"
                 "services: [{name: pd, type: ClusterIP}]",
      .passing = "tidb: {service: {type: LoadBalancer}}"},
     lost_address},
    {{.name = "balancer-annotation",
      .summary = "a controller may replace the load balancer",
      .consequence = Consequence::Unknown,
      .fields = "service.annotations",
      .before = "tidb: {service: {type: LoadBalancer}}",
      .failing = "tidb: {service: {annotations: {example.com/scheme: internal}}}",
      .passing = "tidb: {service: {annotations: {prometheus.io/scrape: 'true'}}}"},
     balancer_annotation},
});

/// The fields whose whole effect is in the steps. tests/operator/tidb compares those with the
/// operator.
constexpr std::string_view kSimulatedFields =
    "configUpdateStrategy dataSubDir enableConfigMapRollout enableDynamicConfiguration failover "
    "haTopologyKey name paused recoverFailover replicas requests.storage "
    "resources.requests.storage schedulePolicies separateRaftLog separateRocksDBLog "
    "separateSlowLog service.exposeStatus services.name statefulSetUpdateStrategy "
    "storageClaims.resources.requests.storage storageVolumes.storageSize suspendAction "
    "updateStrategy upgradePolicy version volumes.storage";

/// Why the fields need a review for which no rule vouches.
constexpr auto kFieldDoubts = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"service", "clients may no longer reach the Service"},
    {"enablePVCReplace enablePVReclaim pvReclaimPolicy", "it decides when volumes are deleted"},
});

/// `path` starts below a spec, a component or a group's template.
void apply_field_rules(const Input& input, plan::Difference& one, std::string_view path) {
  const std::string field = operators::without_items(path);
  if (operators::is_field_of(kSimulatedFields, field))
    return operators::claim(one, Coverage::Planned);
  // A log tailer can have its own helper image.
  const bool is_helper = is_listed("logTailer.image slowLog.image slowLogTailer.image", field);
  const FieldEdit edit{one.change, is_helper ? std::string_view("helper.image") : field};
  if (run_field_rules(kFieldRules, edit, plan::System::Tidb, one)) return;
  for (const auto& [fields, doubt] : kFieldDoubts) {
    if (operators::is_field_of(fields, field)) operators::claim(one, Coverage::Unchecked, doubt);
  }
  claim_checked_field(input, field, one);
}

/// The fields for which an edit switches between the cluster's value and another one of the
/// component. Operator v1 does not merge the two.
std::vector<std::string_view> switched_fields(const SetSpec& before, const SetSpec& after) {
  constexpr std::string_view kReplacedWhole =
      "affinity dnsConfig imagePullSecrets podSecurityContext tolerations "
      "topologySpreadConstraints";
  if (!before.merged_block || !after.merged_block) return {};
  const auto inherits = [](const SetSpec& spec, std::string_view key) {
    return value_at(*spec.block, {key}) != value_at(*spec.merged_block, {key});
  };
  return filtered(split(kReplacedWhole, ' '), [&](std::string_view key) {
    return inherits(before, key) != inherits(after, key) &&
           value_at(*before.block, {key}) != value_at(*after.block, {key}) &&
           value_at(*before.merged_block, {key}) != value_at(*after.merged_block, {key});
  });
}

/// The set's own mapping with its `config` parsed, and with the effective value of each of `keys`.
doc::Tree fields_of(SetSpec spec, std::span<const std::string_view> keys) {
  if (const doc::Tree config = config_of(spec); config.is_map())
    edit_fields(spec, [&](doc::Tree& own) { own.set("config", config); });
  doc::Tree fields = *spec.block;
  for (const std::string_view key : keys) fields.set(key, value_at(*spec.merged_block, {key}));
  return fields;
}

/// Paths in a heterogeneous part start with its name, as they do for --set.
std::string block_path(const SetSpec& spec) {
  if (spec.group) return spec.path + ".spec";
  const bool is_part = spec.name != kDefaultSet && !spec.path.contains('[');
  return is_part ? spec.name + "." + spec.path : spec.path;
}

/// The path of the cluster's field from which a set of operator v1 inherits.
std::string shared_path(const SetSpec& spec, std::string_view key) {
  const std::string path = block_path(spec);
  const std::size_t end = path.rfind("spec.");
  return (end == std::string::npos ? "" : path.substr(0, end) + "spec.").append(key);
}

/// The keys of SetSpec::pod_template and SetSpec::config that differ.
std::vector<std::string> changed_inputs(const SetSpec& before, const SetSpec& after) {
  std::vector<std::string> keys = differing(before.pod_template, after.pod_template);
  append_all(keys, differing(before.config, after.config));
  return keys;
}

class DifferenceReview {
 public:
  DifferenceReview(const Input& input, plan::Plan& plan) : input_(input), plan_(plan) {
    for (const SetSpec& spec : all_sets(input.desired)) {
      if (const SetSpec* old = current_set(spec)) {
        for (std::string& key : changed_inputs(*old, spec)) changed_inputs_.insert(std::move(key));
      }
    }
  }

  void run() {
    if (is_comparable()) compare_clusters();
    for (const SetSpec& spec : all_sets(input_.desired)) compare_set(spec);
    if (input_.current) {
      for (const SetSpec& old : all_sets(*input_.current)) {
        if (input_.desired.find(old.component, old.name) == nullptr)
          found_.push_back({{block_path(old) + ".replicas", old.replicas, {}}, Coverage::Planned});
      }
    }
    const auto has_effect = [](const plan::Difference& one) {
      return one.coverage != Coverage::NoEffect;
    };
    add_other_causes(std::ranges::any_of(found_, has_effect));
    if (const Live& live = input_.live; !live.earlier_operator.empty())
      found_.push_back(
          {{"operator", live.earlier_operator, live.operator_version}, Coverage::Planned});
    std::stable_partition(found_.begin(), found_.end(), has_effect);
    plan_.differences = std::move(found_);
  }

 private:
  [[nodiscard]] const SetSpec* current_set(const SetSpec& spec) const {
    return input_.current ? input_.current->find(spec.component, spec.name) : nullptr;
  }

  /// A values file and an object have other keys for the same pods.
  [[nodiscard]] bool is_comparable() const {
    return input_.current && input_.current->shared_fields && input_.desired.shared_fields &&
           (input_.current->form == Form::Values) == (input_.desired.form == Form::Values);
  }

  void claim_by_edits(plan::Difference& one) const {
    for (const Edit& edit : input_.desired.edits) {
      if (edit.kind == Edit::Kind::InPlace || !operators::overlaps(edit.path, one.change.path))
        continue;
      // An ignored setting of a server still restarts its pods.
      const bool is_inert =
          edit.code == "W-FIELD-IGNORED" && one.change.path.find(".config.") == std::string::npos;
      operators::claim(one, is_inert ? Coverage::NoEffect : Coverage::Reported,
                       is_inert ? "the operator ignores it" : "");
    }
  }

  /// Returns false for a difference that only spells out a default. `inputs` are the changed inputs
  /// of the pods that the field can reach.
  template <class Keys>
  bool claim_by_effect(plan::Difference& one, const Field* field, const Keys& inputs) const {
    if (field == nullptr) return true;
    const auto is_default = [&](const Value& value) {
      const auto* number = value.get<std::int64_t>();
      const auto* flag = value.get<bool>();
      const std::string text = number != nullptr ? std::to_string(*number)
                               : flag != nullptr ? (*flag ? "true" : "false")
                                                 : std::string(text_for_parsing(value));
      return value.is_null() || (!text.empty() && text == field->fallback);
    };
    const bool is_spelling = is_default(one.change.from) && is_default(one.change.to);
    const bool is_input = contains(inputs, field->name);
    if (is_spelling && !is_input) return false;
    // A derived field can reach the pods of other components, and under another name.
    const bool may_reach = field->condition == Condition::Derived &&
                           std::ranges::any_of(changed_inputs_, [](const std::string& key) {
                             return !is_listed("image limits requests version", key);
                           });
    const auto is_in_place = [&](const Edit& edit) {
      return edit.kind == Edit::Kind::InPlace && operators::overlaps(edit.path, one.change.path);
    };
    if (is_pod_field(field) && !is_input && !may_reach && field->name != "config" &&
        std::ranges::none_of(input_.desired.edits, is_in_place))
      operators::claim(one, Coverage::NoEffect, "the pods of the database stay the same");
    if (field->effect == Effect::None)
      operators::claim(one, Coverage::Planned, "it changes how the operator works");
    return true;
  }

  void compare_clusters() {
    const bool is_v2 = input_.desired.form == Form::Groups;
    for (const auto& [path, after] : input_.desired.shared_fields->entries()) {
      const doc::Tree* before = input_.current->shared_fields->find(path);
      if (before == nullptr) continue;
      for (plan::Difference& one : operators::diff(*before, after, path)) {
        const std::string field = one.change.path.substr(path.empty() ? 0 : path.size() + 1);
        const std::string key = field.substr(0, field.find_first_of(".["));
        claim_by_edits(one);
        if (!claim_by_effect(one, find_field(is_v2 ? Scope::Cluster : Scope::TidbCluster, key),
                             changed_inputs_))
          continue;
        if (key == "version" && !changed_inputs_.contains("image"))
          operators::claim(one, Coverage::NoEffect, "every component has its own version");
        apply_field_rules(input_, one, field);
        found_.push_back(std::move(one));
      }
    }
  }

  static void claim_image(plan::Difference& one, const SetSpec& before, const SetSpec& after) {
    if (before.image == after.image && before.version == after.version) {
      operators::claim(one, Coverage::NoEffect, "the image stays the same");
    } else if (has_official_image(after) || operators::image_repository(before.image) ==
                                                operators::image_repository(after.image)) {
      // The version check covers the tag.
      operators::claim(one, Coverage::Planned);
    } else {
      operators::claim(one, Coverage::Unchecked, "the image comes from another repository");
    }
  }

  /// A removed volume is not covered, because the configuration may still put data there.
  void claim_replacement(plan::Difference& one, const SetSpec& spec, std::string_view field) const {
    const LiveSet* live = input_.live.find(spec.component, spec.name);
    if (live != nullptr && has_outdated_templates(*live, spec) &&
        (field.ends_with("storageClassName") ||
         (field.starts_with("storageVolumes") && one.change.from.is_null())))
      operators::claim(one, Coverage::Planned);
  }

  /// Returns false for a difference that only spells out a default.
  bool claim_in_set(plan::Difference& one, const SetSpec& before, const SetSpec& after,
                    const std::string& path) const {
    constexpr std::string_view kTemplate = "template.spec.";
    std::string_view field = std::string_view(one.change.path).substr(path.size() + 1);
    const bool is_in_template = after.group && field.starts_with(kTemplate);
    if (is_in_template) field.remove_prefix(kTemplate.size());
    const std::string_view key = field.substr(0, field.find_first_of(".[ "));
    claim_by_edits(one);
    if (key == "config") return true;
    // The operator itself writes these two.
    if (after.group && is_listed("bootstrapped features", key) && one.change.to.is_null())
      return false;
    if (is_listed("baseImage image", key) || (key == "version" && before.image == after.image)) {
      claim_image(one, before, after);
      return true;
    }
    const Scope scope = !after.group     ? Scope::Component
                        : is_in_template ? Scope::GroupTemplate
                                         : Scope::Group;
    if (!claim_by_effect(one, find_field(scope, key, name_of(after.component)),
                         changed_inputs(before, after)))
      return false;
    claim_replacement(one, after, field);
    apply_field_rules(input_, one, field);
    return true;
  }

  /// The changes of earlier edits that have not reached the pods yet. Without a comparable current
  /// spec, these are all changes of the pods.
  [[nodiscard]] std::vector<plan::Change> pending_changes(const SetSpec& running,
                                                          const SetSpec* current,
                                                          const SetSpec& spec) const {
    const auto changes_to = [&](const SetSpec& target) {
      std::vector<plan::Change> changes = template_changes(running, target, input_.desired.form);
      for (plan::Change& one : config_changes(running, target, input_.desired.form))
        append_once(changes, std::move(one));
      return changes;
    };
    if (current == nullptr) return changes_to(spec);
    const std::vector<plan::Change> earlier = changes_to(*current);
    if (earlier.empty()) return {};
    return filtered(changes_to(spec), [&](const plan::Change& change) {
      return contains(earlier, change.path, &plan::Change::path);
    });
  }

  /// A user who gives a component one setting of its own rarely expects it to lose the cluster's.
  void note_replacement(const SetSpec& spec, std::string_view key, const Differences& own) {
    const std::string path = fmt::format("{}.{}", block_path(spec), key);
    const auto is_lost = [&](const plan::Difference& one) {
      return operators::overlaps(one.change.path, path) && !one.change.from.is_null();
    };
    if (value_at(*spec.block, {key}) != value_at(*spec.merged_block, {key}) ||
        std::ranges::none_of(own, is_lost))
      return;
    append_once(plan_.notes,
                {"N-OWN-SETTING", fmt::format("{} replaces spec.{} as a whole. Repeat in it each "
                                              "setting that the component still needs.",
                                              path, key)});
  }

  void compare_set(const SetSpec& spec) {
    const LiveSet* live = input_.live.find(spec.component, spec.name);
    const SetSpec* current = current_set(spec);
    const SetSpec* before = current != nullptr ? current : live != nullptr ? &live->spec : nullptr;
    const std::string path = block_path(spec);
    if (before == nullptr) return add_set(spec, path);
    if (!is_comparable() || current == nullptr || !current->block || !spec.block) current = nullptr;
    Differences own;
    if (current != nullptr && *current->block != *spec.block) {
      const auto switched = switched_fields(*current, spec);
      own = operators::diff(fields_of(*current, switched), fields_of(spec, switched), path);
      std::erase_if(
          own, [&](plan::Difference& one) { return !claim_in_set(one, *current, spec, path); });
      for (const std::string_view key : switched) note_replacement(spec, key, own);
    } else if (current == nullptr && before->replicas != spec.replicas) {
      own.push_back({{path + ".replicas", before->replicas, spec.replicas}, Coverage::Planned});
    }
    const SetSpec& running = live == nullptr ? *before : live->spec;
    for (plan::Change& change : pending_changes(running, current, spec)) {
      // The steps name the field without the part, and a group without its spec.
      const std::string part = spec.group ? "" : path.substr(0, path.size() - spec.path.size());
      change.path.insert(0, part);
      if (change.kind == plan::ChangeKind::Line) change.owner.insert(0, part);
      const auto is_known = [&](const plan::Difference& one) {
        return operators::overlaps(one.change.path, change.path);
      };
      if (std::ranges::any_of(own, is_known) || !change.path.starts_with(path + ".")) continue;
      plan::Difference one{std::move(change)};
      if (claim_in_set(one, running, spec, path)) own.push_back(std::move(one));
    }
    if (const auto settings = settings_in_pod(input_.desired, spec)) {
      // A difference can be one from the current spec, or one from the StatefulSet.
      for (const SetSpec* old : {before, &running}) {
        operators::Configuration old_settings = settings_in_pod(input_.desired, *old).value();
        old_settings.version = version_in(running);
        operators::claim_settings(old_settings, *settings, config_path(spec), own, plan_);
        if (old->shown == running.shown) break;
      }
    }
    append_all(found_, own);
  }

  /// What sets a new set apart. The rules judge its whole pod, and its `config` has its own list.
  void add_distinct_fields(const SetSpec& running, const SetSpec& spec, const std::string& path) {
    if (!running.block || !spec.block) return;
    for (plan::Difference& one : operators::diff(*running.block, *spec.block, path)) {
      const std::string field = operators::without_items(one.change.path.substr(path.size() + 1));
      if (one.change.to.is_null() || one.change.path.starts_with(config_path(spec)) ||
          operators::is_field_of("bootstrapped cluster name replicas", field))
        continue;
      const Value old = std::exchange(one.change.from, {});
      operators::claim(
          one, Coverage::Planned,
          old.is_null() || has_free_text(old)
              ? ""
              : fmt::format("{} has {}", running.statefulset, report::value_text(old)));
      found_.push_back(std::move(one));
    }
  }

  /// The settings of a new set are compared with those of a running set of its component.
  void add_set(const SetSpec& spec, const std::string& path) {
    const auto& siblings = input_.live.of(spec.component);
    Differences own;
    const doc::Tree config = config_of(spec);
    const auto runs_config = [&](const LiveSet& live) { return live.spec.config == spec.config; };
    const bool is_proven = std::ranges::any_of(siblings, runs_config);
    const doc::Tree known = is_proven          ? config
                            : siblings.empty() ? doc::Tree()
                                               : config_of(siblings.front().spec);
    if (input_.live.exists && !input_.live.suspended_of(spec.component)) {
      if (!siblings.empty()) add_distinct_fields(siblings.front().spec, spec, path);
      found_.push_back({{path + ".replicas", {}, spec.replicas}, Coverage::Planned});
      own = operators::diff(known, config, config_path(spec));
    }
    if (const auto after = settings_in_pod(input_.desired, spec)) {
      const std::string version =
          siblings.empty() ? after->version : version_in(siblings.front().spec);
      operators::Configuration sibling{after->server, version, known};
      sibling.is_sibling = true;
      operators::claim_settings(sibling, *after, config_path(spec), own, plan_);
    }
    append_all(found_, own);
  }

  /// Whether the set's own or inherited value of the field differs, but no difference lists it.
  [[nodiscard]] bool is_unlisted(const SetSpec& old, const SetSpec& spec, const std::string& key,
                                 const std::string& path) const {
    if (!old.block || !spec.block ||
        value_at(pod_fields_of(old), {key}) == value_at(pod_fields_of(spec), {key}))
      return false;
    const bool is_inherited =
        !spec.group && value_at(*old.block, {key}) == value_at(*spec.block, {key});
    return std::ranges::none_of(found_, [&](const plan::Difference& one) {
      return operators::overlaps(one.change.path, path) ||
             (is_inherited && operators::overlaps(one.change.path, shared_path(spec, key)));
    });
  }

  /// A pod's inputs can change although no value does: for an empty mapping, or a comment in TOML.
  /// If another difference has an effect, it may be the cause of an input with another name.
  void add_other_causes(bool has_other_effect) {
    for (const SetSpec& spec : all_sets(input_.desired)) {
      const SetSpec* old = current_set(spec);
      if (old == nullptr || !is_comparable()) continue;
      std::vector<std::string> keys = restart_fields(*old, spec);
      for (std::string& key : config_fields(*old, spec)) append_once(keys, std::move(key));
      std::erase(keys, kOperatorDefaults);
      for (const std::string& key : keys) {
        const std::string path =
            fmt::format("{}{}.{}", block_path(spec), spec.group ? ".template.spec" : "", key);
        if (has_other_effect && !is_unlisted(*old, spec, key, path)) continue;
        const bool is_layout = key == "config" && old->manages_config == spec.manages_config;
        found_.push_back(is_layout
                             ? plan::Difference{{path, {}, "the same settings in other words"},
                                                Coverage::Planned}
                             : plan::Difference{{path, {}, "an empty or implied value"}});
      }
    }
  }

  const Input& input_;
  plan::Plan& plan_;
  std::set<std::string> changed_inputs_;  ///< of all sets
  Differences found_;
};

}  // namespace

std::optional<operators::Configuration> server_settings(const SetSpec& spec) {
  using operators::Server;
  constexpr auto kServers =
      std::to_array<std::pair<Component, Server>>({{Component::Pd, Server::Pd},
                                                   {Component::Tikv, Server::Tikv},
                                                   {Component::Tidb, Server::Tidb}});
  const auto* row = find_by(kServers, spec.component, &std::pair<Component, Server>::first);
  if (row != nullptr)
    return operators::Configuration{row->second, version_in(spec), config_of(spec)};
  if (!row_of(spec.component).is_microservice()) return std::nullopt;
  // A microservice is a mode of pd-server, and has the same settings for its log.
  const doc::Tree config = config_of(spec);
  doc::Tree log = doc::Tree::map();
  if (const doc::Tree* own = config.find("log")) log.set("log", *own);
  return operators::Configuration{Server::Pd, version_in(spec), std::move(log)};
}

std::optional<operators::Configuration> settings_in_pod(const ClusterSpec& cluster,
                                                        const SetSpec& spec) {
  auto settings = server_settings(spec);
  if (!settings) return settings;
  const operators::DatabasePod pod = database_pod(cluster, spec);
  settings->cpu_milli = pod.amount(pod.main, "limits", "cpu");
  settings->memory_bytes = pod.amount(pod.main, "limits", "memory");
  // A file can also come with a custom image, or from an injector that an annotation asks for.
  const auto injects = [](const auto& one) {
    return one.first.find("inject") != std::string::npos;
  };
  if (!pod.has_official_image ||
      std::ranges::any_of(entries_of(pod.manifest.at({"metadata", "annotations"})), injects))
    return settings;
  settings->mounts = mapped(items_of(pod.container(pod.main).find("volumeMounts")),
                            [](const doc::Tree& mount) { return text_at(mount, {"mountPath"}); });
  // The pod lacks the operator's optional mounts, of which this one can hold a user's file.
  settings->mounts->push_back(fmt::format("/var/lib/{}-tls", pod.main));
  return settings;
}

std::string config_path(const SetSpec& spec) {
  return block_path(spec) + (spec.group ? ".template.spec.config" : ".config");
}

void enlist_field_rules(operators::Registry& registry) {
  enlist(kFieldRules, operators::Sample::TidbCluster, registry);
}

void review_differences(const Input& input, plan::Plan& plan) {
  DifferenceReview(input, plan).run();
}

}  // namespace ballast::tidb
