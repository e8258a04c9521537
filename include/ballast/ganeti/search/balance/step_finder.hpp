// SPDX-License-Identifier: BSD-2-Clause
// How the balancing loop asks for its next step; what differs between the plain search and the fast
// one.
#pragma once

#include "ballast/ganeti/search/balance/balance.hpp"

namespace ballast::ganeti {

struct StepChoice {
  enum class Kind { Found, None, ReferenceWouldDie };
  Kind kind = Kind::None;
  InstanceId instance;
  Move move;
  double score = 0;
  double price = 0;  ///< of rules that it breaks, less that of rules that it mends
};

class StepFinder {
 public:
  StepFinder() = default;
  StepFinder(const StepFinder&) = delete;
  StepFinder& operator=(const StepFinder&) = delete;
  virtual ~StepFinder() = default;

  /// The move that gives the lowest score below `current`; of equals the earliest in the order of
  /// candidates.
  virtual StepChoice best(double current) = 0;
  /// The state has changed by this move, which took the instance away from `before`.
  virtual void moved(InstanceId instance, const Placement& before) = 0;
  /// Does `task` on the calling thread; a finder with others gets ready for the next step
  /// meanwhile. The state does not change.
  virtual void get_ready_during(const std::function<void()>& task) { task(); }
};

/// The loop around a finder that reads `result.state`. `result` holds the state at the start.
void balance_with(StepFinder& finder, const Cluster& cluster, const Part& part,
                  const BalanceOptions& options, const StepSeen& seen, BalanceResult& result);

/// Asked before each step. If it returns true, the search ends with BalanceStop::LengthLimit.
using Cancelled = std::function<bool()>;
void balance_with(StepFinder& finder, const Cluster& cluster, const Part& part,
                  const BalanceOptions& options, const StepSeen& seen,
                  const Cancelled& is_cancelled, BalanceResult& result);

/// How the fast search rules out candidates (docs/internals/screens.md). It never changes the plan.
/// A group of fewer than 16 online nodes always uses chords.
enum class Screen : std::uint8_t { Automatic, Chords, GainCache };

/// balance(), but it can be cancelled between steps. The steps made so far are a valid plan.
BalanceResult balance_until(const Cluster& cluster, const State& state, const Part& part,
                            const BalanceOptions& options, const StepSeen& seen,
                            const Cancelled& is_cancelled, Screen screen = Screen::Automatic);

/// Every candidate is evaluated on the model and scored from scratch: slow, and the truth that the
/// fast search is tested against.
BalanceResult balance_plainly(const Cluster& cluster, const State& state, const Part& part,
                              const BalanceOptions& options, const StepSeen& seen = {});

}  // namespace ballast::ganeti
