// SPDX-License-Identifier: BSD-2-Clause
// The settings that a plan changes, and those that it cannot plan.
#include "plan/changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"

namespace ballast::plan {
namespace {

/// Custom parameters show only in the generated files, once for each process class.
std::optional<std::string> edited_field(const Step& step, const Change& change) {
  switch (change.kind) {
    case ChangeKind::Status:
    case ChangeKind::Image:
    case ChangeKind::File:
      return std::nullopt;
    case ChangeKind::Argument:
    case ChangeKind::FileArgument:
      if (change.key == "version") return std::nullopt;
      return change.key.empty() ? change.path : "fdbserver --" + change.key;
    case ChangeKind::VolumeSize:
      // Each PVC has a step of its own, but the user edited one field of the set.
      return step.subject.group.substr(0, step.subject.group.rfind("/default")) + " PVC size";
    default:
      return change.path;
  }
}

std::optional<std::string> short_value(const Value& value) {
  constexpr std::size_t kLongest = 30;
  if (const auto* number = value.get<std::int64_t>()) return std::to_string(*number);
  if (const auto* number = value.get<double>()) return fmt::format("{}", *number);
  if (const auto* list = value.get<ValueList>())
    return list->size() == 1 ? short_value(list->front()) : std::nullopt;
  if (const auto* flag = value.get<bool>()) return *flag ? "true" : "false";
  const auto* text = value.get<std::string>();
  if (text == nullptr || text->empty() || text->size() > kLongest) return std::nullopt;
  return *text;
}

std::string change_in_short(const Change& change) {
  std::string name = short_path(change.path);
  const auto from = short_value(change.from);
  const auto to = short_value(change.to);
  if (change.to.is_null()) return name + " removed";
  if (has_free_text(change.to)) return name + (change.from.is_null() ? " added" : " changed");
  if (!to) return name;
  if (from == to) return name + " gets another type";
  return from ? fmt::format("{} {} -> {}", name, *from, *to)
              : fmt::format("{} set to {}", name, *to);
}

std::vector<Change> changes_of_steps(const Plan& plan) {
  std::vector<Change> fields;
  std::unordered_map<std::string, std::vector<std::pair<Value, Value>>> by_path;
  for (const Step& step : plan.steps) {
    // A new StatefulSet lists its image, which is not a change of anything.
    if (step.action == "create-statefulset") continue;
    for (Change change : step.changes) {
      auto field = edited_field(step, change);
      if (!field) continue;
      change.path = std::move(*field);
      auto& seen = by_path[change.path];
      if (contains(seen, std::pair(change.from, change.to))) continue;
      seen.emplace_back(change.from, change.to);
      fields.push_back(std::move(change));
    }
  }
  return fields;
}

/// The steps of every planner cover a field below one of these keys.
constexpr auto kPlannedKeys = std::to_array<std::string_view>(
    {"affinity", "annotations", "cpu", "dataSubDir", "databaseConfiguration", "labels", "limits",
     "logServersPerPod", "memory", "nodeSelector", "priorityClassName", "replicas", "requests",
     "resources", "storageServersPerPod", "terminationGracePeriodSeconds", "tolerations",
     "topologySpreadConstraints", "version"});

/// Without the planner's own claims, as in a stored plan, only the path tells what was checked.
Coverage coverage_by_path(const Change& change) {
  const auto keys = mapped(split(change.path, '.'),
                           [](std::string_view key) { return key.substr(0, key.find('[')); });
  // A prefixed label or annotation is read by a controller, such as a service mesh.
  const bool is_opaque = contains(keys, "config") || contains(keys, "customParameters") ||
                         (change.path.find('/', change.path.find('.')) != std::string::npos &&
                          (contains(keys, "annotations") || contains(keys, "labels")));
  const bool is_new_tag = change.path.ends_with(".image") &&
                          change.path.find("ontainers[") == std::string::npos &&
                          is_new_version(change);
  const bool is_planned =
      is_new_tag || change.kind == ChangeKind::VolumeSize ||
      (!is_opaque && std::ranges::find_first_of(keys, kPlannedKeys) != keys.end());
  return is_planned ? Coverage::Planned : Coverage::Unchecked;
}

}  // namespace

Change field_change(std::string path, Value from, Value to) {
  from = classified(path, std::move(from));
  to = classified(path, std::move(to));
  return {std::move(path), std::move(from), std::move(to)};
}

std::vector<Difference> differences_of(const Plan& plan) {
  if (plan.differences) return *plan.differences;
  return mapped(changes_of_steps(plan),
                [](const Change& change) { return Difference{change, coverage_by_path(change)}; });
}

std::vector<Change> changed_fields(const Plan& plan) {
  const auto has_effect = [](const Difference& one) { return one.coverage != Coverage::NoEffect; };
  return filtered(differences_of(plan), has_effect, &Difference::change);
}

std::string short_path(const std::string& path) {
  constexpr std::size_t kTelling = 12;
  constexpr std::size_t kWhole = 28;
  std::string bare = path.starts_with("spec.") ? path.substr(5) : path;
  if (bare.size() <= kWhole) return bare;
  constexpr std::string_view kParameters = ".customParameters.";
  if (const std::size_t at = bare.find(kParameters); at != std::string::npos)
    return bare.substr(at + kParameters.size());
  std::size_t dot = bare.rfind('.', bare.size() - kTelling);
  // The name of a list item can have dots, as in "sysctls[net.core.somaxconn]".
  if (const std::size_t bracket = bare.find_last_of("[]", dot);
      dot != std::string::npos && bracket != std::string::npos && bare[bracket] == '[') {
    dot = bare.rfind('.', bracket);
    return dot == std::string::npos ? bare : bare.substr(dot + 1);
  }
  // The end of a key's domain is no help, as in "com/restartedAt".
  if (const std::size_t next = bare.find_first_of("./", dot + 1);
      next != std::string::npos && bare[next] == '/' && dot != std::string::npos)
    dot = next;
  return dot == std::string::npos ? bare : bare.substr(dot + 1);
}

std::string changes_in_short(std::span<const Change> changes) {
  constexpr std::size_t kMostNamed = 2;
  std::vector<std::string> parts;
  std::size_t rest = 0;
  // The key of an added or removed list entry is already in its path: "env[LEVEL].name".
  const auto is_key = [](const Change& change) {
    return change.path.ends_with("].name") && (change.from.is_null() || change.to.is_null());
  };
  const bool has_only_keys = std::ranges::all_of(changes, is_key);

  for (const Change& change : changes) {
    std::string text = change_in_short(change);
    if (contains(parts, text) || (is_key(change) && !has_only_keys)) continue;
    if (parts.size() == kMostNamed) {
      ++rest;
    } else {
      parts.push_back(std::move(text));
    }
  }
  return join(parts, ", ") + (rest == 0 ? "" : " and " + counted(rest, "more setting"));
}

bool is_new_version(const Change& change) {
  const auto* from = change.from.get<std::string>();
  const auto* to = change.to.get<std::string>();
  if (change.path.ends_with(".version")) return true;
  return change.path.ends_with(".image") && from != nullptr && to != nullptr &&
         split_image_name(*from).repository == split_image_name(*to).repository;
}

bool fits_headline(const Plan& plan, const Difference& difference) {
  const bool has_remark = difference.coverage != Coverage::Reported &&
                          (difference.coverage != Coverage::Planned || !difference.reason.empty());
  if (has_remark) return false;
  if (is_new_version(difference.change) || !plan.differences) return true;

  const auto is_other = [](const Difference& one) { return !is_new_version(one.change); };
  return std::ranges::count_if(*plan.differences, is_other) == 1;
}

bool lists_values(const Plan& plan) {
  return plan.differences &&
         std::ranges::any_of(*plan.differences, [&](const Difference& difference) {
           return !is_new_version(difference.change) && !fits_headline(plan, difference);
         });
}

std::string changes_for_headline(const Plan& plan, std::span<const Change> changes) {
  if (!lists_values(plan)) return changes_in_short(changes);
  if (changes.empty()) return "";

  // A new value that is not short is left out, so only the names remain.
  const std::string names = changes_in_short(mapped(changes, [](Change change) {
    change.from = {};
    change.to = Value::map();
    return change;
  }));
  return (changes.size() == 1 ? "a new value for " : "new values for ") + names;
}

std::string cluster_label(const Plan& plan) {
  const auto text_at = [&](std::string_view key) {
    const Value* value = plan.cluster.find(key);
    const auto* text = value == nullptr ? nullptr : value->get<std::string>();
    return text == nullptr ? std::string() : *text;
  };
  const std::string name = text_at("name");
  const std::string space = text_at("namespace");
  if (name.empty()) return "the cluster";
  return space.empty() ? name : fmt::format("{} (namespace {})", name, space);
}

Warning unplanned_change(std::string code, std::string name, std::string text) {
  return {std::move(code),
          Severity::Warning,
          std::move(text),
          {},
          {std::string(kUnplannedKind), std::move(name), ""}};
}

std::vector<std::string> unplanned_names(const Plan& plan) {
  std::vector<std::string> names;
  std::set<std::string_view> seen;
  for (const Warning& warning : plan.warnings) {
    if (warning.subject.kind == kUnplannedKind && seen.insert(warning.subject.name).second)
      names.push_back(warning.subject.name);
  }
  return names;
}

std::string incomplete_notice(const Plan& plan) {
  constexpr std::size_t kMostNamed = 3;
  std::vector<std::string> names = unplanned_names(plan);
  if (names.empty()) return {};
  if (names.size() > kMostNamed) {
    const std::size_t rest = names.size() - (kMostNamed - 1);
    names.resize(kMostNamed - 1);
    names.push_back(std::to_string(rest) + " other fields");
  }
  std::string list = names.front();
  for (std::size_t i = 1; i < names.size(); ++i)
    list += (i + 1 == names.size() ? " and " : ", ") + names[i];
  // A key may contain any character, and the notice must stay on one line.
  std::ranges::replace_if(list, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return "Incomplete plan: cannot predict the steps for the change to " + list + ".";
}

void flag_unplanned_changes(Plan& plan) {
  const std::string notice = incomplete_notice(plan);
  if (notice.empty()) return;
  const bool said_nothing = plan.result == Outcome::NoChange;
  if (said_nothing) plan.result = Outcome::Changes;
  plan.headline = said_nothing || plan.headline.empty() ? notice : notice + " " + plan.headline;
}

}  // namespace ballast::plan
