// SPDX-License-Identifier: BSD-2-Clause
// Turns the running state and the steps of a plan into the input of the placement model.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "ballast/tidb/search/basis/input.hpp"
#include "ballast/tidb/search/basis/outcome.hpp"
#include "replica_moves.hpp"

namespace ballast::tidb {

/// The stores of TiKV or of TiFlash, and which of them a plan removes.
struct StoreChanges {
  /// Those that the plan adds count from the start, because a removal waits for them.
  std::vector<StoreLoad> stores;
  std::size_t running = 0;  ///< the stores before this index exist already
  Waves waves;
  std::map<std::size_t, std::size_t> line_of;  ///< the index of the line that removes a store
  EffectiveRules rules;
  bool are_rules_known = false;     ///< otherwise one rule stands for PD's replication settings
  std::vector<std::string> labels;  ///< the fault domains, largest first
  std::string zone_label;           ///< empty unless the zone of every store is known
  /// A label that PD needs but that is unknown for some stores. Each got a value of its own.
  std::string guessed_label;
  double low_space_ratio = 0;
  std::optional<double> regions;  ///< of the whole cluster, each of which has one leader
  bool has_sizes = true;
  bool has_counts = true;
  bool has_limits = true;  ///< otherwise some stores have PD's default limit
};

StoreChanges store_changes(const Input& input, std::span<const Line> lines, Component component);

/// The model of the stores before any step.
inline ReplicaLayout layout_of(const StoreChanges& changes) {
  return {changes.stores, changes.rules.sets, changes.labels, changes.has_counts};
}

/// The one value that the set's node selector or required node affinity fixes for any of the keys.
std::string pinned_value(const SetSpec& set, const std::vector<std::string>& keys);

/// The zone in the store's location labels; empty if it has none.
std::string zone_of_store(const Store& store);

/// The node labels from which the operator takes a store label, best first.
std::vector<std::string> node_keys_of(const std::string& label);

}  // namespace ballast::tidb
