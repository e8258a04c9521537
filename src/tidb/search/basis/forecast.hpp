// SPDX-License-Identifier: BSD-2-Clause
// Runs the placement model for everything that the inputs leave open, and compares the results.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "store_changes.hpp"

namespace ballast::tidb {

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

}  // namespace ballast::tidb
