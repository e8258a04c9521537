// SPDX-License-Identifier: BSD-2-Clause
// Differences between plans and between snapshots.
#include "plan/diff.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <unordered_map>

#include "core/contains.hpp"
#include "core/value_types.hpp"
#include "plan/drift.hpp"
#include "plan/new_groups.hpp"

namespace ballast::plan {
namespace {

/// The same action on the same objects, whatever the surrounding state.
bool is_alike(const Step& a, const Step& b) {
  return a.action == b.action && a.subject == b.subject && a.targets == b.targets &&
         equivalent(a.from, b.from) && equivalent(a.to, b.to);
}

bool is_same_step(const Step& a, const Step& b) {
  return is_alike(a, b) && equivalent(a.before, b.before) && equivalent(a.after, b.after);
}

using Same = bool (*)(const Step&, const Step&);

/// Pairs open steps of both, in order; what is paired is closed.
std::size_t pair_up(const Plan& first, const Plan& second, std::vector<bool>& open_first,
                    std::vector<bool>& open_second, Same same) {
  std::size_t pairs = 0;
  for (std::size_t i = 0; i < first.steps.size(); ++i) {
    for (std::size_t k = 0; open_first[i] && k < second.steps.size(); ++k) {
      if (!open_second[k] || !same(first.steps[i], second.steps[k])) continue;
      open_first[i] = false;
      open_second[k] = false;
      ++pairs;
    }
  }
  return pairs;
}

std::vector<std::string> said_in(const Plan& plan) {
  std::vector<std::string> texts;
  for (const Warning& warning : plan.warnings)
    texts.push_back(std::string(to_string(warning.severity)) + ": " + warning.text);
  for (const Blocked& blocked : plan.blocked) {
    const std::string& name = blocked.subject.name;
    texts.push_back("blocked: " + (name.empty() ? "" : name + ": ") + blocked.text);
  }
  return texts;
}

std::vector<std::string> only_in_first(const std::vector<std::string>& first,
                                       const std::vector<std::string>& second) {
  std::vector<std::string> only;
  for (const std::string& text : first) {
    if (!contains(second, text)) only.push_back(text);
  }
  return only;
}

Diff diff_by_name(const Plan& first, const Plan& second) {
  Diff diff;
  diff.is_of_plans = true;
  diff.objects = find_object_drift(first.objects, second.objects);
  // Nodes that came or went stand in the summary.
  std::erase_if(diff.objects, [](const Drift& drift) {
    return drift.kind == "node" && change_of(drift) != DriftChange::Changed;
  });
  diff.summary = find_drift(first.before, second.before);
  diff.summary_end = find_drift(first.after, second.after);
  std::vector<bool> open_first(first.steps.size(), true);
  std::vector<bool> open_second(second.steps.size(), true);
  diff.common = pair_up(first, second, open_first, open_second, is_same_step);
  diff.common += pair_up(first, second, open_first, open_second, is_alike);
  for (std::size_t i = 0; i < open_first.size(); ++i) {
    if (open_first[i]) diff.gone.push_back(first.steps[i].n);
  }
  for (std::size_t i = 0; i < open_second.size(); ++i) {
    if (open_second[i]) diff.added.push_back(second.steps[i].n);
  }
  const auto before = said_in(first);
  const auto now = said_in(second);
  diff.said_before = only_in_first(before, now);
  diff.said_now = only_in_first(now, before);
  return diff;
}

}  // namespace

Diff diff_of(const Plan& first, const Plan& second) {
  const GroupIds first_ids = invented_ids(first);
  const GroupIds second_ids = invented_ids(second);
  if (first_ids.empty() && second_ids.empty()) return diff_by_name(first, second);
  return diff_by_name(without_ids(first, first_ids), without_ids(second, second_ids));
}

namespace {

using Index = std::unordered_map<std::string_view, const Value*>;

Index index_of(const Value& value) {
  Index index;
  if (const auto* map = value.get<ValueMap>()) {
    for (const auto& [key, item] : *map) index.emplace(key, &item);
  }
  return index;
}

void compare_metric(const std::string& name, const std::string& figure, const Value& planned,
                    const Value& found, std::vector<Drift>& drifts) {
  // These Ganeti values follow from the instances, and plans of earlier releases lack them.
  if (equivalent(planned, found) || figure.ends_with("_promised_bytes")) return;
  const auto* planned_map = planned.get<ValueMap>();
  const auto* found_map = found.get<ValueMap>();
  // A gauge is one figure.
  if (planned_map == nullptr || found_map == nullptr || planned.find("used") != nullptr) {
    drifts.push_back({"", name, figure, planned, found});
    return;
  }
  // Earlier releases recorded a Ganeti node that is not vm_capable as offline.
  if (planned.find("offline") != nullptr && found.find("vm_capable") != nullptr) return;
  const auto below = [&](const std::string& key) {
    return figure.empty() ? key : figure + "." + key;
  };
  const Index found_index = index_of(found);
  for (const auto& [key, item] : *planned_map) {
    const auto other = found_index.find(key);
    compare_metric(name, below(key), item, other == found_index.end() ? Value() : *other->second,
                   drifts);
  }
  const Index planned_index = index_of(planned);
  for (const auto& [key, item] : *found_map) {
    // TiDB plans of release 0.1.0 do not record the version, which is no sign of a change.
    if (!planned_index.contains(key) && key != "version")
      compare_metric(name, below(key), Value(), item, drifts);
  }
}

/// Keys of an object that say where it is.
constexpr std::array<std::string_view, 5> kPlaces = {"primary", "secondary", "node", "zone", "set"};

}  // namespace

DriftChange change_of(const Drift& drift) {
  if (drift.figure.empty() && drift.planned.is_null()) return DriftChange::Came;
  if (drift.figure.empty() && drift.found.is_null()) return DriftChange::Went;
  const bool is_place = contains(kPlaces, drift.figure);
  return !drift.kind.empty() && is_place ? DriftChange::Moved : DriftChange::Changed;
}

std::string_view to_string(DriftChange change) {
  switch (change) {
    case DriftChange::Came:
      return "came";
    case DriftChange::Went:
      return "went";
    case DriftChange::Moved:
      return "moved";
    case DriftChange::Changed:
      return "changed";
  }
  return "";
}

std::vector<Drift> find_object_drift(const Value& planned, const Value& found) {
  std::vector<Drift> all;
  const auto* kinds = planned.get<ValueMap>();
  // A plan without an inventory tells nothing of what has changed.
  if (kinds == nullptr || !found.is_map()) return all;
  for (const auto& [kind, objects] : *kinds) {
    const Value* now = found.find(kind);
    if (now == nullptr) continue;
    for (Drift& drift : find_drift(objects, *now)) {
      drift.kind = kind;
      all.push_back(std::move(drift));
    }
  }
  return all;
}

std::vector<Drift> find_drift(const Value& planned, const Value& found) {
  std::vector<Drift> drifts;
  const Index planned_index = index_of(planned);
  const Index found_index = index_of(found);
  if (const auto* names = planned.get<ValueMap>()) {
    for (const auto& [name, figures] : *names) {
      const auto other = found_index.find(name);
      compare_metric(name, "", figures, other == found_index.end() ? Value() : *other->second,
                     drifts);
    }
  }
  if (const auto* names = found.get<ValueMap>()) {
    for (const auto& [name, figures] : *names) {
      if (!planned_index.contains(name)) drifts.push_back({"", name, "", Value(), figures});
    }
  }
  return drifts;
}

namespace {

/// JSON has no types for a whole real number, or for a text that spells an integer beyond 2^53,
/// such as PD's cluster ID. A stored plan returns both as integers.
bool is_respelled_integer(const Value& integer, const Value& other) {
  constexpr std::int64_t kExact = std::int64_t{1} << 53U;
  const auto* whole = integer.get<std::int64_t>();
  if (whole == nullptr) return false;
  if (const auto* number = other.get<double>()) return static_cast<double>(*whole) == *number;
  return (*whole > kExact || *whole < -kExact) && other == Value(std::to_string(*whole));
}

/// A saved plan has either no text for a FreeText, or the text as a string or a number.
bool may_be_text_of(const FreeText& free, const Value& other) {
  const auto* other_free = other.get<FreeText>();
  const auto* number = other.get<std::int64_t>();
  if (!other.is_string() && other_free == nullptr && number == nullptr) return false;
  if (!free.for_parsing() || (other_free != nullptr && !other_free->for_parsing())) return true;
  return number != nullptr ? free.for_parsing() == std::to_string(*number)
                           : free.for_parsing() == text_for_parsing(other);
}

bool same_content(const Value& a, const Value& b, bool allows_new_keys) {
  if (const auto* free = a.get<FreeText>()) return may_be_text_of(*free, b);
  if (const auto* free = b.get<FreeText>()) return may_be_text_of(*free, a);
  const auto* a_list = a.get<ValueList>();
  const auto* b_list = b.get<ValueList>();
  if (a_list != nullptr && b_list != nullptr) {
    return std::ranges::equal(*a_list, *b_list, [&](const Value& x, const Value& y) {
      return same_content(x, y, allows_new_keys);
    });
  }
  const auto* a_map = a.get<ValueMap>();
  const auto* b_map = b.get<ValueMap>();
  if (a_map == nullptr || b_map == nullptr)
    return a == b || is_respelled_integer(a, b) || is_respelled_integer(b, a);
  if (!allows_new_keys && a_map->size() != b_map->size()) return false;
  for (std::size_t i = 0; i < a_map->size(); ++i) {
    const auto& [key, item] = (*a_map)[i];
    // The order is nearly always the same, which saves the linear search.
    const bool is_aligned = i < b_map->size() && (*b_map)[i].first == key;
    const Value* other = is_aligned ? &(*b_map)[i].second : b.find(key);
    if (other == nullptr || !same_content(item, *other, allows_new_keys)) return false;
  }
  return true;
}

}  // namespace

bool equivalent(const Value& a, const Value& b) { return same_content(a, b, false); }

bool is_preserved(const Value& stored, const Value& today) {
  return same_content(stored, today, true);
}

}  // namespace ballast::plan
