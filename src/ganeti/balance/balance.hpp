// SPDX-License-Identifier: BSD-2-Clause
// The greedy search of hbal.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "ganeti/model/cluster.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {

// The balancing loop of htools: each round takes the move that lowers the score most, and the first
// of equals. Unlike htools, it skips the moves that harm_guard.hpp rejects.

struct BalanceOptions {
  std::int64_t max_length = -1;  ///< negative: unlimited
  double min_score = 1e-9;
  bool stops_by_score = true;  ///< at min_score above the lower bound, and where the score is NaN
  double min_gain = 0.01;
  double min_gain_limit = 0.1;
  bool disk_moves = true;
  bool instance_moves = true;
  bool evacuation = false;  ///< only instances on offline nodes
  bool restricted_migration = false;
  bool ignore_soft_errors = false;
  bool guards_takeovers = true;  ///< false: the caller checks the takeovers of the result itself
  int threads = 1;               ///< never changes the result
  /// A drain also moves plain and file instances. balance() itself never does.
  bool non_redundant_moves = false;
};

struct BalanceStep {
  InstanceId instance;
  Move move;
  Placement before;
  Placement after;
  double score = 0;  ///< after the step
  std::string
      purpose{};  ///< what it is for, where that is not the score: "mends ...", "brings ..."
};

enum class BalanceStop { LengthLimit, ScoreReached, NoBetterMove, GainTooSmall, ReferenceWouldDie };

struct BalanceResult {
  std::vector<BalanceStep> steps;
  State state;  ///< after the last step
  double score_before = 0;
  double score_after = 0;
  double lower_bound = 0;
  BalanceStop stop = BalanceStop::NoBetterMove;
};

/// Called after each accepted step (progress); may be empty.
using StepSeen = std::function<void(const BalanceStep&, std::size_t index)>;

/// `state` is the state before the first step, `part` the nodes and instances that take part.
/// Deterministic, whatever `threads` says.
BalanceResult balance(const Cluster& cluster, const State& state, const Part& part,
                      const BalanceOptions& options, const StepSeen& seen = {});

/// Job sets as the reference cuts them: from the last step to the first, sets in the order of
/// execution; each a range of step indices.
std::vector<std::vector<std::size_t>> job_sets(const Cluster& cluster,
                                               const std::vector<BalanceStep>& steps);

// When balance() cannot use its bounds and has to score candidate moves one by one.

/// One sentence for each cause, naming a node or an instance. Empty if the fast search covers all
/// moves. The plan is the same either way.
std::vector<std::string> slow_search_causes(const Cluster& cluster, const State& state,
                                            const Part& part, const BalanceOptions& options);

// How the balancing loop asks for its next step; what differs between the plain search and the fast
// one.

struct StepChoice {
  enum class Kind { Found, None, ReferenceWouldDie };
  Kind kind = Kind::None;
  InstanceId instance;
  Move move;
  double score = 0;
  double price = 0;  ///< of rules that it breaks, less that of rules that it mends
};

/// Whether a possible move may be taken. Several threads may ask at once. Empty: every move may.
using MoveCheck = std::function<bool(InstanceId, Move, const MoveEffect&)>;

class StepFinder {
 public:
  StepFinder() = default;
  StepFinder(const StepFinder&) = delete;
  StepFinder& operator=(const StepFinder&) = delete;
  virtual ~StepFinder() = default;

  /// The allowed move that gives the lowest score below `current`; of equals the earliest in the
  /// order of candidates. It may leave out the moves of is_harmful_kind() without asking.
  virtual StepChoice best(double current, const MoveCheck& allows) = 0;
  /// The state has changed by this move, which took the instance away from `before`.
  virtual void moved(InstanceId instance, const Placement& before) = 0;
  /// Does `task` on the calling thread; a finder with others gets ready for the next step
  /// meanwhile. The state does not change.
  virtual void get_ready_during(const std::function<void()>& task) { task(); }
};

/// Asked before each step. If it returns true, the search ends with BalanceStop::LengthLimit.
using Cancelled = std::function<bool()>;

/// The loop around a finder that reads `result.state`. `result` holds the state at the start.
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

/// Looks at every candidate. With a sheet the score comes from it, without one from the whole
/// model.
class PlainFinder final : public StepFinder {
 public:
  PlainFinder(const Cluster& cluster, const State& state, const Part& part,
              const BalanceOptions& options, ScoreSheet* sheet);

  StepChoice best(double current, const MoveCheck& allows) override;
  void moved(InstanceId instance, const Placement& before) override;

  /// Lowers `best` to the first best allowed move of the instance that is below `best_score`;
  /// false: the reference would die here.
  bool consider_all(InstanceId instance, const MoveCheck& allows, StepChoice& best,
                    double& best_score) const;
  /// What the move changes in the price of breached rules.
  [[nodiscard]] double price_of(InstanceId instance, const MoveEffect& effect) const;

 private:
  [[nodiscard]] double score_after(InstanceId instance, const MoveEffect& effect) const;

  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
  std::vector<NodeId> targets_;
  ScoreSheet* sheet_;
  bool has_prices_;
};

}  // namespace ballast::ganeti
