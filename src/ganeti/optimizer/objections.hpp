// SPDX-License-Identifier: BSD-2-Clause
// Why a plan should not make a move that the model allows.
//
// A Contest judges whole plans. A search that knows only its own aim would often lose there, so it
// asks here about each move. So does the explanation of a plan that leaves something undone.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "ganeti/failover/takeovers.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {

enum class Objection : std::uint8_t {
  Location,
  Restart,
  Shortfall,
  Violation,
  FilledUnit,
  Takeover,
};

/// What the move would do, such as "cause a location conflict".
std::string_view text_of(Objection objection);

class Objections {
 public:
  /// The problem must outlive this.
  explicit Objections(const MoveProblem& problem);

  /// It does not know takeovers, whose simulation is too slow for each move of a search.
  [[nodiscard]] std::optional<Objection> to(const State& state, InstanceId id, Move move) const;
  /// The same for a move in the first state of the problem, including the takeovers.
  [[nodiscard]] std::optional<Objection> at_start(InstanceId id, Move move);

  /// Whether the next rebalance might revert the move: it crowds the nodes by more points than the
  /// way back costs, or makes a resource crowded and fuller than on any node in the first state.
  [[nodiscard]] bool crowds(const State& state, InstanceId id, Move move) const;

 private:
  const MoveProblem& problem_;
  std::unique_ptr<Goal> placement_;
  std::unique_ptr<Goal> locations_;
  NodeShares ceilings_;
  // Only at_start() needs these.
  std::optional<TrialState> trial_;
  std::optional<Takeovers> takeovers_;
};

}  // namespace ballast::ganeti
