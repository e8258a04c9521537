// SPDX-License-Identifier: BSD-2-Clause
// The model of PD, applied to the steps of a plan.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "ballast/tidb/simulation/input.hpp"
#include "tidb/simulation/replica_layout.hpp"

namespace ballast::tidb {

// Turns the running state and the steps of a plan into the input of the placement model.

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

// Runs the placement model for everything that the inputs leave open, and compares the results.

struct Fullness {
  std::string pod;   ///< empty if no store has a known size
  double share = 0;  ///< of its capacity that is not available
};

/// The failure that all Regions survive with a majority, at the highest level that has one.
struct Tolerance {
  std::string level;
  int count = 0;
};

/// Regions whose protection the removals lower.
struct ProtectionLoss {
  std::string level;
  Protection before = 0;
  Protection after = 0;
  double share = 0;  ///< of the Regions of the rule set
  std::size_t set = 0;
};

/// The result for one choice of everything that is open.
struct Scenario {
  /// What it assumes, beyond the inputs.
  enum class Premise : std::uint8_t {
    None,
    Division,
    Outage,
    Growth,
    Overshoot
  } premise = Premise::None;
  std::map<std::size_t, Removal> removals{};
  std::vector<StuckRemoval> stuck{};
  std::optional<ProtectionLoss> loss{};
  std::optional<ProtectionLoss>
      loss_anyway{};  ///< by the repair of other stores, even without the plan
  const BoundRule* refitted = nullptr;
  Fullness fullest{};
  Tolerance tolerance{};

  /// To go from two tolerated failures to one is no harm.
  [[nodiscard]] bool loses_protection() const { return loss && loss->after <= kSurvives; }
  [[nodiscard]] bool is_harmful() const { return !stuck.empty() || loses_protection(); }
};

struct Forecast {
  Fullness fullest_before;
  Tolerance tolerance_before;
  /// The result with unlimited space, if it is harmful. It depends on no amount of data.
  std::optional<Scenario> by_rules;
  std::vector<Scenario> scenarios;  ///< the first is the expected one

  /// Whether the expected scenario is harmful, and remains so whatever the open values are.
  [[nodiscard]] bool is_certain() const;
  /// Null if the removals are harmless in all scenarios.
  [[nodiscard]] const Scenario* possible_harm() const;
};

/// The result points into `layout`, which must be that of `changes`. With `stops_at_harm`, only its
/// possible_harm() is meaningful.
Forecast forecast(const StoreChanges& changes, const ReplicaLayout& layout,
                  bool stops_at_harm = false);

/// A rule set whose Regions can lose their majority, or all replicas, if the marked stores fail.
struct MajorityLoss {
  std::size_t set = 0;
  std::int64_t lost = 0;
  std::int64_t voters = 0;
};
std::optional<MajorityLoss> majority_loss(const ReplicaLayout& layout,
                                          const std::vector<bool>& failed);

// How the TiKV stores are spread over the zones after a plan, and what would spread them better.

/// A value of the label that loses its last store; empty if there is none.
std::string emptied_domain(const StoreChanges& changes, const std::string& label);

// Each of these texts continues a warning, so it is empty or starts with a full stop.

/// The stores in each zone, before and after.
std::string zone_counts_text(const StoreChanges& changes);
/// Delete slots that remove as many stores, and that the model finds harmless.
std::string slots_advice(const Input& input, const Outcome& outcome, const StoreChanges& changes);
/// The fewest additional stores with which the model finds the removals harmless.
std::string set_advice(const StoreChanges& changes);

/// Warns if other delete slots would leave the zones more even.
void warn_of_uneven_zones(const Input& input, Outcome& outcome, const StoreChanges& changes);
/// Warns if the loss of one zone would cost Regions their majority once the plan is done.
void warn_of_zone_loss(const Input& input, Outcome& outcome);

}  // namespace ballast::tidb
