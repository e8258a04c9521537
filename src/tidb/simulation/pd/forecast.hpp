// SPDX-License-Identifier: BSD-2-Clause
// This directory models PD and its stores: where the replicas are, how they move, and whether they
// fit. This header applies that model to the steps of a plan.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tidb/simulation/input.hpp"
#include "tidb/simulation/pd/assessment.hpp"

namespace ballast::tidb {

// Runs the placement model for everything that the inputs leave open, and compares the results.

/// Regions whose protection the moves lower.
struct ProtectionLoss {
  std::string level;
  Protection before = 0;
  Protection after = 0;
  double share = 0;  ///< of the Regions of the rule set
  std::size_t set = 0;
  bool lasts = true;  ///< otherwise later moves restore the protection
};

/// The data that PD's moves add to a store.
struct Intake {
  double peak_bytes = 0;
  double settled_bytes = 0;  ///< negative if the store ends with less than it had
  double most_bytes = 0;     ///< the highest peak of all scenarios
};

/// The result for one choice of everything that is open.
struct Scenario : Course {
  /// What it assumes, beyond the inputs.
  enum class Premise : std::uint8_t {
    None,
    Division,
    Outage,
    Growth,
    Overshoot,
    SlowBalancer
  } premise = Premise::None;
  std::optional<ProtectionLoss> loss{};
  std::optional<ProtectionLoss>
      loss_anyway{};  ///< by the repair of other stores, even without the plan
  Fullness peak{};
  Fullness fullest{};      ///< once PD has settled
  Fullness fullest_old{};  ///< the same, among the stores that run now
  Tolerance tolerance{};
  std::vector<Fullness> fills{};  ///< of each store of known size, once PD has settled
  std::vector<Intake> intakes{};  ///< of each store; only the first scenario has `most_bytes`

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
  /// If stores fill up: the course with the most that PD overshoots, which can be much faster.
  std::optional<Course> overshooting;

  /// Whether the expected scenario is harmful, and remains so whatever the open values are.
  [[nodiscard]] bool is_certain() const;
  /// Null if the moves are harmless in all scenarios.
  [[nodiscard]] const Scenario* possible_harm() const;
};

/// The result points into `layout`, which must be that of `changes`. With `stops_at_harm`, only its
/// possible_harm() is meaningful.
Forecast forecast(const StoreChanges& changes, const ReplicaLayout& layout,
                  bool stops_at_harm = false);

/// The space of the store with that much more data; none unless it is then near its threshold. The
/// judge covers a running store that gets no data.
std::optional<StoreSpace> near_threshold_with(const StoreLoad& store, double bytes);
/// Warns if the steps or PD's moves make TiKV stores reject writes, and forecasts new sizes.
/// `intakes` is empty if no moves are known. Returns whether a store rejects writes at any time.
bool check_writes(const Input& input, Outcome& outcome, const StoreChanges& changes,
                  std::span<const Intake> intakes);

// How the TiKV stores are spread over the zones after a plan, and what would spread them better.

/// A value of the label that loses its last store; empty if there is none.
std::string emptied_domain(const StoreChanges& changes, const std::string& label);

// Each of these texts continues a warning, so it is empty or starts with a full stop.

/// How to make PD isolate the replicas at a level. Empty if the rules already ask for that.
std::string labels_advice(const Input& input, const StoreChanges& changes, std::size_t set,
                          const std::string& level);
/// The stores in each zone, before and after.
std::string zone_counts_text(const StoreChanges& changes);
/// Delete slots that remove as many stores, and that the model finds harmless.
std::string slots_advice(const Input& input, const Outcome& outcome, const StoreChanges& changes);
/// The fewest additional stores with which the model finds the removals harmless.
std::string set_advice(const StoreChanges& changes);

/// Warns if other delete slots would leave the zones more even.
void warn_of_uneven_zones(const Input& input, Outcome& outcome, const StoreChanges& changes);
/// Warns if the loss of one zone would cost Regions their majority once the plan is done. `reached`
/// is the tolerance that the forecast expects by then, if there is one.
void warn_of_zone_loss(const Input& input, Outcome& outcome, const StoreChanges& changes,
                       const std::optional<Tolerance>& reached);

}  // namespace ballast::tidb
