// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/simulation/operator/flags.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <variant>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"

namespace ballast::fdb {
namespace {

using SecondsFlag = std::int64_t OperatorFlags::*;
using SwitchFlag = bool OperatorFlags::*;
using ShareFlag = std::optional<double> OperatorFlags::*;
/// With "false", the flag forbids a pod template in which `field` is true.
struct Permission {
  const char* field;
  bool is_default = false;  ///< the field counts as true if it is not written
};
/// Each use of the flag allows one value, and the first use forbids all others.
struct AllowList {
  std::string (*value_of)(const std::string& path, const std::string& value);  ///< may be empty
};

std::string service_account_in(const std::string& path, const std::string& value) {
  return path == "serviceAccountName" || path == "serviceAccount" ? value : "";
}

std::string volume_source_in(const std::string& path, const std::string& /*value*/) {
  if (!path.starts_with("volumes[") || path.ends_with("].name")) return "";
  const std::size_t start = path.find("].") + 2;
  return path.substr(start, path.find('.', start) - start);
}

std::string volume_mount_in(const std::string& path, const std::string& value) {
  return path.find("].volumeMounts[") != std::string::npos && path.ends_with("].name") ? value : "";
}

struct FlagRow {
  std::string_view name;
  std::variant<SecondsFlag, SwitchFlag, ShareFlag, Permission, AllowList> target;

  [[nodiscard]] bool is_switch() const {
    return std::holds_alternative<SwitchFlag>(target) || std::holds_alternative<Permission>(target);
  }
};

constexpr auto kFlagRows = std::to_array<FlagRow>({
    {"minimum-recovery-time-for-exclusion", &OperatorFlags::recovery_for_exclusion},
    {"minimum-recovery-time-for-inclusion", &OperatorFlags::recovery_for_inclusion},
    {"minimum-uptime-for-coordinator-change-with-undesired-process",
     &OperatorFlags::uptime_for_undesired_coordinator},
    {"minimum-uptime-for-coordinator-change-with-missing-process",
     &OperatorFlags::uptime_for_missing_coordinator},
    {"minimum-uptime-for-configuration-changes", &OperatorFlags::uptime_for_configuration},
    {"minimum-age-for-terminal-pod-deletion", &OperatorFlags::terminal_pod_age},
    {"replace-on-security-context-change", &OperatorFlags::replace_on_security_context},
    {"enable-recovery-state", &OperatorFlags::recovery_state},
    {"enable-restart-incompatible-processes", &OperatorFlags::restart_incompatible},
    {"high-run-loop-busy-threshold", &OperatorFlags::high_run_loop_busy},
    {"allow-automount-service-account-token", Permission{"automountServiceAccountToken", true}},
    {"allow-host-pid", Permission{"hostPID"}},
    {"allow-host-ipc", Permission{"hostIPC"}},
    {"allow-host-network", Permission{"hostNetwork"}},
    {"allowed-service-account-names", AllowList{service_account_in}},
    {"allowed-additional-volume-sources", AllowList{volume_source_in}},
    {"allowed-additional-volume-mounts", AllowList{volume_mount_in}},
});

std::string_view flag_name(std::string_view assignment) {
  return assignment.substr(0, assignment.find('='));
}

std::string_view flag_value(std::string_view assignment) {
  return assignment.substr(std::min(assignment.size(), flag_name(assignment).size() + 1));
}

/// A number of seconds, or a duration of Go such as 1m30s. A fraction of a second rounds up.
std::optional<std::int64_t> flag_seconds(std::string_view text) {
  constexpr double kLongestNs = 1e15;
  auto ns = go_duration_ns(text);
  if (!ns && text.find_last_of("0123456789.") + 1 == text.size())
    ns = go_duration_ns(std::string(text) + "s");
  if (!ns || *ns < 0 || *ns > kLongestNs) return std::nullopt;
  return static_cast<std::int64_t>(std::ceil(*ns / 1e9));
}

/// The known flags among the arguments, as NAME=VALUE. Only a switch may go without a value.
std::vector<std::string> assignments_in(const std::vector<std::string>& arguments) {
  std::vector<std::string> found;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (!arguments[i].starts_with("--")) continue;
    std::string text = arguments[i].substr(2);
    const FlagRow* row = find_by(kFlagRows, flag_name(text), &FlagRow::name);
    if (row == nullptr) continue;
    if (text == row->name)
      text += row->is_switch() ? "=true" : "=" + (++i < arguments.size() ? arguments[i] : "");
    found.push_back(std::move(text));
  }
  return found;
}

std::string violation_of(const FlagRow& row, const std::vector<std::string_view>& values,
                         const PodTemplate& pod) {
  if (const auto* permission = std::get_if<Permission>(&row.target)) {
    const bool is_on =
        lookup(pod.fields, permission->field, permission->is_default ? "true" : "") == "true";
    if (is_on && go_bool(values.back()) == false)
      return fmt::format("--{}=false forbids {}", row.name, permission->field);
  } else if (const auto* list = std::get_if<AllowList>(&row.target)) {
    for (const auto& [path, value] : pod.fields) {
      const std::string used = list->value_of(path, value);
      if (!used.empty() && !contains(values, used))
        return fmt::format("--{} does not list {}", row.name, used);
    }
  }
  return "";
}

}  // namespace

Status set_operator_flag(OperatorFlags& flags, std::string_view assignment) {
  const auto expected = [&](const char* what) {
    return fail(fmt::format("{}: expected {}", quoted(assignment), what));
  };
  const FlagRow* row = find_by(kFlagRows, flag_name(assignment), &FlagRow::name);
  if (row == nullptr) return expected("NAME=VALUE with an operator flag that affects the plan");
  const std::string_view value = flag_value(assignment);
  if (row->is_switch() && !go_bool(value)) return expected("true or false");
  if (const auto* seconds = std::get_if<SecondsFlag>(&row->target)) {
    const auto parsed = flag_seconds(value);
    if (!parsed) return expected("seconds");
    flags.** seconds = *parsed;
  } else if (const auto* is_on = std::get_if<SwitchFlag>(&row->target)) {
    flags.** is_on = go_bool(value) == true;
  } else if (const auto* share = std::get_if<ShareFlag>(&row->target)) {
    const auto parsed = parse_number<double>(value);
    if (!parsed || !std::isfinite(*parsed) || *parsed <= 0)
      return expected("a number greater than 0");
    flags.** share = parsed;
  }
  flags.given.emplace_back(assignment);
  return {};
}

OperatorFlags effective_flags(const Cluster& cluster, OperatorFlags flags,
                              std::vector<std::string>* unread) {
  if (!cluster.operator_process) return flags;
  std::vector<std::string> assignments = assignments_in(cluster.operator_process->arguments);
  std::erase_if(assignments, [&](const std::string& one) {
    return contains(flags.given, flag_name(one), flag_name);
  });
  for (const std::string& one : assignments) {
    // Only the running pod knows the value of a variable that is left.
    const bool is_read = one.find("$(") == std::string::npos && set_operator_flag(flags, one);
    if (!is_read && unread != nullptr) unread->push_back("--" + one);
  }
  return flags;
}

std::string forbidden_field(const ClusterSpec& spec, const OperatorFlags& flags) {
  for (const FlagRow& row : kFlagRows) {
    std::vector<std::string_view> values;
    for (const std::string& one : flags.given) {
      if (flag_name(one) == row.name) values.push_back(flag_value(one));
    }
    // The operator validates every template, even that of a class without pods.
    for (std::size_t i = 0; i < kClassCount && !values.empty(); ++i) {
      const ProcessSettings& settings = spec.processes[i];
      if (const std::string text = violation_of(row, values, settings.pod); !text.empty()) {
        return fmt::format("{} in the {} pod template", text,
                           settings.pod_is_general ? "general" : name(class_at(i)));
      }
    }
  }
  return "";
}

}  // namespace ballast::fdb
