// SPDX-License-Identifier: BSD-2-Clause
// Turns the running state and the steps of a plan into the input of the placement model, and back.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "tidb/simulation/input.hpp"
#include "tidb/simulation/pd/replica_moves.hpp"

namespace ballast::tidb {

/// The stores of TiKV or of TiFlash, and which of them a plan adds and removes.
struct StoreChanges {
  /// Those that the plan adds count from the start, because a removal waits for them. The
  /// exception is a store that replaces another; see StoreLoad::first_wave.
  std::vector<StoreLoad> stores;
  std::vector<std::string> sets;  ///< of each store; empty if the input lacks its TidbCluster
  std::size_t running = 0;        ///< the stores before this index exist already
  Waves waves;
  std::map<std::size_t, std::size_t> line_of;  ///< the index of the line that removes a store
  std::vector<std::size_t> adding_lines;
  EffectiveRules rules;
  bool are_rules_known = false;     ///< otherwise one rule stands for PD's replication settings
  bool are_labels_assumed = false;  ///< no input says that PD isolates replicas by zone
  std::vector<std::string> labels;  ///< the fault domains, largest first
  /// The location labels that no store has. They isolate nothing, so `rules` lacks them.
  std::vector<std::string> absent_labels;
  std::string zone_label;  ///< empty unless the zone of every store is known
  /// A label that PD needs but that is unknown for some stores. Each got a value of its own.
  std::string guessed_label;
  double low_space_ratio = 0;
  std::optional<BalancerSettings> balancer;  ///< none if it does not run
  std::optional<double> regions;             ///< of the whole cluster, each of which has one leader
  bool has_sizes = true;
  bool has_counts = true;
  bool has_limits = true;  ///< otherwise some stores have PD's default limit

  [[nodiscard]] bool adds() const { return stores.size() > running; }
  [[nodiscard]] bool has_changes() const { return adds() || !waves.empty(); }
};

/// Stands for the pod of each store that a new StatefulSet starts with.
inline std::string new_store_name(const std::string& statefulset) {
  return "a new store of " + statefulset;
}

StoreChanges store_changes(const Input& input, std::span<const Line> lines, Component component);
/// The TiKV stores of a state, which can be one that a simulation has reached from `input`.
StoreChanges tikv_stores(const Input& input, const Live& live);

/// The model of the stores before any step.
inline ReplicaLayout layout_of(const StoreChanges& changes) {
  return {changes.stores, changes.rules.sets, changes.labels, changes.has_counts};
}

/// Applies the steps of a plan to the space of the TiKV stores.
class StoreCourse {
 public:
  StoreCourse(const Input& input, const StoreChanges& changes);

  /// The store that the line restarts, awaits, removes or gives a larger volume. Ask once for each
  /// line, in order, because pods of unknown name stand for the stores of their set in turn.
  std::optional<std::size_t> store_of(const Line& line);
  void apply(const Line& line, std::size_t store);
  /// Returns false if the store already has the desired sizes.
  bool restart_if_outdated(std::size_t store);

  std::vector<std::optional<StoreSpace>> spaces;  ///< none if it is unknown or removed

 private:
  const StoreChanges& changes_;
  StoreSpaces reader_;
  std::map<std::string_view, const SetSpec*> desired_;
  std::map<std::string_view, std::size_t> by_pod_;
  std::map<std::pair<std::string, Action>, std::size_t> next_unnamed_;
};

/// What PD does if the inputs are exact.
MoveOptions expected_options(const StoreChanges& changes);

/// The index of the first line that removes a store whose data PD is not expected to move in full.
std::optional<std::size_t> stuck_line(const Input& input, std::span<const Line> lines);

/// Gives the stores of `after` the labels and the sizes that they have after the first `count`
/// lines. PD has settled if no later line changes the stores. A stuck store stays Offline.
/// Without `may_settle`, PD does not balance the stores at the end, which is most of the work.
void move_data(const Input& input, std::span<const Line> lines, std::size_t count, Live& after,
               bool may_settle = true);

}  // namespace ballast::tidb
