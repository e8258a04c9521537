// SPDX-License-Identifier: BSD-2-Clause
// The subject of the rules in rules.cpp, and those of their checks that concern stores.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/find.hpp"
#include "tidb/checks/releases.hpp"
#include "tidb/checks/rules.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

/// What the rules need to know about the stores of the whole database.
struct RunningStores {
  explicit RunningStores(const Input& input);

  std::set<std::string> sets;          ///< the StatefulSets that have a store
  std::set<std::string> unsized_sets;  ///< those with a store that StoreSpace cannot follow
  std::set<std::string> tags;          ///< of the sets
  std::optional<Series> oldest;        ///< PD takes this as the version of the cluster
  std::optional<Series> oldest_after;  ///< once the sets have their desired versions
  bool has_unknown_release = false;

  [[nodiscard]] bool has_sizes(const SetSpec& spec) const {
    return sets.contains(spec.statefulset) && !unsized_sets.contains(spec.statefulset);
  }
};

/// The subject of the rules: one set of the desired state.
struct SetEdit {
  const Input& input;
  const Outcome& outcome;
  const RunningStores& stores;
  const ClusterSpec& cluster;  ///< the one that has `spec`
  const SetSpec& spec;
  const LiveSet* live;  ///< null for a new set
  std::vector<const Line*> steps{};
  std::optional<Capacity>* at_start = nullptr;  ///< a cache that all sets share
  std::span<const ReleaseGap> gaps{};           ///< of all sets

  [[nodiscard]] bool has_step(Action action) const {
    return contains(steps, action, &Line::action);
  }

  /// The values that the steps give to the fields whose paths match the pattern.
  [[nodiscard]] std::vector<Value> written(std::string_view patterns) const {
    std::vector<Value> values;
    for (const Line* step : steps) {
      for (const plan::Change& change : step->changes) {
        if (operators::is_field_of(patterns, operators::without_items(change.path)))
          values.push_back(change.to);
      }
    }
    return values;
  }
};

/// A setting of a running set that can keep its pods from starting; empty if none is known.
std::string failing_setting(const Input& input, const RunningStores& stores,
                            const SetSpec& running);

void less_capacity(const SetEdit& edit, operators::RuleFindings& found);
void capped_growth(const SetEdit& edit, operators::RuleFindings& found);
void oversized_reserve(const SetEdit& edit, operators::RuleFindings& found);
void older_new_pods(const SetEdit& edit, operators::RuleFindings& found);
void uncompared_new_stores(const SetEdit& edit, operators::RuleFindings& found);

}  // namespace ballast::tidb
