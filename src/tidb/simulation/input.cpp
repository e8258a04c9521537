// SPDX-License-Identifier: BSD-2-Clause
// The input of a simulation, and the record of its steps.
#include "tidb/simulation/input.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <iterator>
#include <set>
#include <string>
#include <string_view>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "doc/toml.hpp"
#include "kube/quantity.hpp"
#include "operators/plan/change_values.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::tidb {

std::string namespace_of(const Input& input) {
  if (!input.desired.ns.empty()) return input.desired.ns;
  return input.live.ns.empty() ? "default" : input.live.ns;
}

std::string kubectl(const Input& input, std::string_view rest) {
  return fmt::format("kubectl -n {} {}", shell_word(namespace_of(input)), rest);
}

namespace {

/// The running side decides how PD is reached.
const ClusterSpec& running_spec(const Input& input) {
  return input.current ? *input.current : input.desired;
}

std::string pd_url(const Input& input) {
  if (!input.options.pd_url.empty()) return input.options.pd_url;
  const ClusterSpec& spec = running_spec(input);
  const std::vector<SetSpec>& pd = spec.of(Component::Pd);
  std::string service = input.desired.name + "-pd";
  std::string ns = namespace_of(input);
  if (spec.form == Form::Groups && !pd.empty()) {
    service = pd.front().statefulset;
  } else if (pd.empty() && !spec.joins.empty()) {
    service = spec.joins + "-pd";
    if (!spec.joins_ns.empty()) ns = spec.joins_ns;
  }
  return (spec.tls ? "https://" : "http://") + service + "." + ns + ":2379";
}

}  // namespace

std::string pdctl(const Input& input, std::string_view rest) {
  const std::string url = pd_url(input);
  // These are the keys of the cluster's client Secret.
  const std::string_view certificates =
      url.starts_with("https:") ? " --cacert ca.crt --cert tls.crt --key tls.key" : "";
  const bool is_plain = std::ranges::all_of(url, [](unsigned char c) {
    return std::isalnum(c) != 0 || contains(std::string_view("-./:"), c);
  });
  return ("pd-ctl -u " + (is_plain ? url : shell_quoted(url)))
      .append(certificates)
      .append(" ")
      .append(rest);
}

std::string member_name(const Input& input, const std::string& pod) {
  if (const Member* member = input.live.member_of(pod);
      member != nullptr && !member->pd_name.empty())
    return member->pd_name;
  const ClusterSpec& spec = running_spec(input);
  if (spec.form == Form::Groups) {
    // The pod GROUP-pd-SUFFIX belongs to the instance GROUP-SUFFIX.
    const std::size_t at = pod.rfind("-pd-");
    return at == std::string::npos ? pod : pod.substr(0, at) + pod.substr(at + 3);
  }
  const auto split = split_pod_name(pod);
  if (!split || (spec.cluster_domain.empty() && !spec.across_k8s)) return pod;
  return fmt::format("{}.{}-peer.{}.svc{}{}", pod, split->first, namespace_of(input),
                     spec.cluster_domain.empty() ? "" : ".", spec.cluster_domain);
}

namespace {

struct ActionRow {
  std::string_view name;
  std::string_view object_kind;
};

/// In the order of Action.
constexpr auto kActions = std::to_array<ActionRow>({
    {"create-discovery", "deployment"},
    {"create-service", "service"},
    {"update-service", "service"},
    {"delete-service", "service"},
    {"create-configmap", "configmap"},
    {"update-configmap", "configmap"},
    {"delete-configmap", "configmap"},
    {"create-statefulset", "statefulset"},
    {"delete-statefulset", "statefulset"},
    {"label-pods", "statefulset"},
    {"scale-out", "pod"},
    {"scale-in", "pod"},
    {"mark-instance", "pod"},
    {"update-template", "statefulset"},
    {"restart-pod", "pod"},
    {"wait", "pod"},
    {"failover-mark", "pod"},
    {"failover-replace", "pod"},
    {"failover-clear", "statefulset"},
    {"expand-volume", "claim"},
    {"blocked", "pod"},
    {"deferred", "pod"},
    {"stop-pods", "group"},
    {"start-pods", "group"},
    {"modify-volume", "claim"},
    {"cordon-node", "node"},
});

}  // namespace

std::string_view name_of(Action action) {
  return kActions.at(static_cast<std::size_t>(action)).name;
}

std::string_view object_kind(Action action) {
  return kActions.at(static_cast<std::size_t>(action)).object_kind;
}

std::string component_label(const Line& line) {
  if (line.component) return std::string(name_of(*line.component));
  return line.other.empty() ? "discovery" : line.other;
}

std::string set_label(const Line& line) {
  return fmt::format("{}/{}", component_label(line), line.set.empty() ? "-" : line.set);
}

plan::Wait wait_for(std::string text, std::string required, std::string observed,
                    std::int64_t seconds_at_least) {
  plan::Wait wait;
  wait.text = std::move(text);
  if (!required.empty()) wait.required = std::move(required);
  if (!observed.empty()) wait.observed = std::move(observed);
  if (seconds_at_least > 0) wait.seconds_at_least = seconds_at_least;
  return wait;
}

Severity severity_of(std::string_view code) { return report::severity_in_table(code); }

bool is_scaling(const Line& step) {
  return step.action == Action::ScaleIn || step.action == Action::ScaleOut;
}

bool is_step(const Line& line) {
  return line.action != Action::Blocked && line.action != Action::Deferred;
}

bool is_beside(const Line& before, const Line& step) {
  if (before.phase > 0) return before.phase == step.phase;
  return before.batch && before.batch == step.batch;
}

Line blocked(Line at, std::string code, std::string required, std::string observed) {
  at.action = Action::Blocked;
  at.detail = code;
  at.code = std::move(code);
  at.reason = fmt::format("{}; {}", required, observed);
  at.required = std::move(required);
  at.observed = std::move(observed);
  return at;
}

plan::Warning danger_of(const Line& block, std::size_t index) {
  return {block.code,
          severity_of(block.code),
          block.reason,
          {static_cast<int>(index) + 1},
          {"", block.object, ""}};
}

std::vector<std::reference_wrapper<const Line>> Outcome::made() const {
  std::vector<std::reference_wrapper<const Line>> made;
  std::ranges::copy_if(steps, std::back_inserter(made), is_step);
  return made;
}

const Line* Outcome::first_block() const { return find_by(steps, Action::Blocked, &Line::action); }

namespace {

/// Texts with more lines are told as changed, not how.
constexpr std::size_t kMostLines = 2000;

using Lines = std::vector<std::string>;

Lines lines_of_text(const std::string& text) {
  Lines lines = mapped(split(text, '\n'), [](std::string_view line) { return std::string(line); });
  while (!lines.empty() && lines.back().empty()) lines.pop_back();
  return lines;
}

/// Lengths of the longest common part of the lines from each pair of places on.
std::vector<std::vector<std::uint16_t>> common_lengths(const Lines& now, const Lines& then) {
  std::vector<std::vector<std::uint16_t>> common(now.size() + 1,
                                                 std::vector<std::uint16_t>(then.size() + 1, 0));
  for (std::size_t i = now.size(); i-- > 0;) {
    for (std::size_t j = then.size(); j-- > 0;) {
      common[i][j] = now[i] == then[j] ? static_cast<std::uint16_t>(common[i + 1][j + 1] + 1)
                                       : std::max(common[i + 1][j], common[i][j + 1]);
    }
  }
  return common;
}

std::string top_of(const std::string& path) { return path.substr(0, path.find_first_of(".[")); }

/// SetSpec::shown has only texts, but in a configuration, a long number is no free text.
Value shown_value(const SetSpec& set, const std::string& field, const std::string& path,
                  const std::optional<std::string>& text) {
  if (!text) return {};
  Value value = classified(path, *text);
  if (!has_free_text(value) || top_of(field) != "config") return value;
  doc::each_leaf(config_of(set), "config", false,
                 [&](const std::string& key, const doc::Tree& leaf) {
                   if (key == field && !has_free_text(classified(path, leaf.to_value())))
                     value = *text;
                 });
  return value;
}

/// Lines that go and come at one place are paired, and named by the line of the old text.
void diff_lines(const std::string& path, const Lines& now, const Lines& then,
                std::vector<plan::Change>& into) {
  if (now.size() > kMostLines || then.size() > kMostLines) {
    into.push_back(
        {path, fmt::format("{} lines", now.size()), fmt::format("{} lines", then.size())});
    return;
  }
  const auto common = common_lengths(now, then);
  std::size_t i = 0;
  std::size_t j = 0;
  while (i < now.size() || j < then.size()) {
    if (i < now.size() && j < then.size() && now[i] == then[j]) {
      ++i;
      ++j;
      continue;
    }
    Lines gone;
    Lines come;
    const std::size_t place = i + 1;
    while ((i < now.size() || j < then.size()) &&
           !(i < now.size() && j < then.size() && now[i] == then[j])) {
      const bool takes_old =
          i < now.size() && (j == then.size() || common[i + 1][j] >= common[i][j + 1]);
      if (takes_old) {
        gone.push_back(now[i++]);
      } else {
        come.push_back(then[j++]);
      }
    }
    for (std::size_t k = 0; k < std::max(gone.size(), come.size()); ++k) {
      plan::Change change{fmt::format("{}{}{}", path, kLineMark, place + std::min(k, gone.size())),
                          {},
                          {},
                          plan::ChangeKind::Line,
                          path};
      if (k < gone.size()) change.from = operators::line_value(path, gone[k]);
      if (k < come.size()) change.to = operators::line_value(path, come[k]);
      into.push_back(std::move(change));
    }
  }
}

/// How the document of the form spells a field of a set.
std::string spelled(const SetSpec& set, const std::string& field, Form form) {
  const std::string top = top_of(field);
  const bool amounts = top == "requests" || top == "limits";
  if (form == Form::Groups) {
    if (top == "metadata") return fmt::format("{}.spec.template.{}", set.path, field);
    const std::string rest = top == "requests" ? "resources" + field.substr(top.size()) : field;
    return fmt::format("{}.spec.template.spec.{}", set.path, rest);
  }
  if (form == Form::Values && amounts) return fmt::format("{}.resources.{}", set.path, field);
  return set.path.empty() ? field : fmt::format("{}.{}", set.path, field);
}

bool is_same_amount(const std::string& top, const std::string& a, const std::string& b) {
  if (top != "requests" && top != "limits") return false;
  const auto left = kube::parse_quantity(a, {});
  const auto right = kube::parse_quantity(b, {});
  return left && right && left->milli == right->milli;
}

std::vector<plan::Change> changes_of(const SetSpec& now, const SetSpec& wished, Form form,
                                     const std::vector<std::string>& fields) {
  std::set<std::string> tops;
  for (const std::string& field : fields) tops.insert(top_of(field));
  std::set<std::string> paths;
  for (const Fields* shown : {&now.shown, &wished.shown}) {
    for (const auto& [path, value] : *shown) {
      if (tops.contains(top_of(path))) paths.insert(path);
    }
  }
  std::vector<plan::Change> changes;
  const auto add = [&](const std::string& field, std::optional<std::string> from,
                       std::optional<std::string> to) {
    if (from == to) return;
    if (from && to && is_same_amount(top_of(field), *from, *to)) return;
    const std::string path = spelled(wished, field, form);
    const bool is_text = (from && from->find('\n') != std::string::npos) ||
                         (to && to->find('\n') != std::string::npos);
    if (is_text) {
      diff_lines(path, lines_of_text(from.value_or("")), lines_of_text(to.value_or("")), changes);
    } else {
      changes.push_back(
          {path, shown_value(now, field, path, from), shown_value(wished, field, path, to)});
    }
  };
  const auto at = [](const Fields& shown, const std::string& path) -> std::optional<std::string> {
    const auto found = shown.find(path);
    return found == shown.end() ? std::nullopt : std::optional(found->second);
  };
  for (const std::string& path : paths) add(path, at(now.shown, path), at(wished.shown, path));
  const auto is_setting = [](const std::string& path) { return top_of(path) == "config"; };
  if (tops.contains("config") && std::ranges::none_of(paths, is_setting)) {
    const auto empty = [](const SetSpec& set) {
      return set.manages_config ? std::optional<std::string>("{}") : std::nullopt;
    };
    add("config", empty(now), empty(wished));
  }
  const auto text = [](const std::string& value) {
    return value.empty() ? std::nullopt : std::optional(value);
  };
  if (tops.contains("dataSubDir"))
    add("dataSubDir", text(now.data_sub_dir), text(wished.data_sub_dir));
  if (tops.contains("configUpdateStrategy")) {
    const auto strategy = [](const SetSpec& set) {
      return std::optional<std::string>(set.config_rollout ? "RollingUpdate" : "InPlace");
    };
    add("configUpdateStrategy", strategy(now), strategy(wished));
  }
  return changes;
}

}  // namespace

std::vector<plan::Change> template_changes(const SetSpec& now, const SetSpec& wished, Form form) {
  return changes_of(now, wished, form, restart_fields(now, wished));
}

std::vector<plan::Change> config_changes(const SetSpec& now, const SetSpec& wished, Form form) {
  std::vector<std::string> fields = config_fields(now, wished);
  fields.emplace_back("dataSubDir");
  return changes_of(now, wished, form, fields);
}

std::optional<std::array<std::int64_t, 3>> parse_version(std::string_view text) {
  const auto parts = split_version(text);
  if (!parts || !parts->has_patch || parts->suffix.find_first_of("_@") == 0) return std::nullopt;
  return {{parts->numbers[0], parts->numbers[1], parts->numbers[2]}};
}

bool smooth_upgrade(std::string_view from, std::string_view to) {
  const auto old_version = parse_version(from);
  const auto new_version = parse_version(to);
  if (!old_version || !new_version) return false;
  const std::array<std::int64_t, 3> first{7, 4, 0};
  const auto in_71 = [](const auto& v) { return v[0] == 7 && v[1] == 1 && v[2] >= 2; };
  if (*old_version >= first) return *new_version >= first;
  return in_71(*old_version) && (in_71(*new_version) || *new_version >= first);
}

namespace {

/// Container states that do not pass by themselves.
bool is_stuck_reason(std::string_view reason) {
  static constexpr std::array<std::string_view, 5> kReasons{"ImagePullBackOff", "ErrImagePull",
                                                            "InvalidImageName", "CrashLoopBackOff",
                                                            "CreateContainerConfigError"};
  return contains(kReasons, reason);
}

}  // namespace

void make_pod_well(LivePod& pod) {
  pod.mark_ready();
  pod.not_ready_since.reset();
  pod.unhealthy_since.reset();
  pod.ready_since.reset();
}

std::string stuck_because(const LivePod& pod, std::optional<Time> since,
                          const PlanOptions& options) {
  const bool too_long = since && options.now - *since > options.stuck_after_s;
  if (!is_stuck_reason(pod.waiting_reason) && pod.scheduled && !too_long) return "";
  if (!pod.waiting_reason.empty()) return pod.waiting_reason;
  if (!pod.scheduled) return "it is not scheduled";
  return fmt::format("it has been unhealthy for more than {} s", options.stuck_after_s);
}

bool has_lost_majority(const Live& live) {
  const auto all = static_cast<std::int64_t>(live.members.size());
  return all > 0 && live.healthy_members() * 2 <= all;
}

void regain_majority(Live& live) {
  std::vector<Member*> sick;
  for (Member& member : live.members) {
    if (!member.healthy) sick.push_back(&member);
  }
  std::ranges::sort(sick, {}, &Member::name);
  for (Member* member : sick) {
    if (!has_lost_majority(live)) return;
    member->healthy = true;
    member->since.reset();
    for (LiveSet& set : live.of(Component::Pd)) {
      if (LivePod* pod = find_by(set.pods, member->name, &LivePod::name)) make_pod_well(*pod);
    }
  }
}

}  // namespace ballast::tidb
