// SPDX-License-Identifier: BSD-2-Clause
// The notes, warnings and blocks of a plan. Each function reads the final steps, and adds to them.
#pragma once

#include <optional>
#include <string>

#include "ganeti/engine/engine.hpp"
#include "ganeti/optimizer/annealing.hpp"

namespace ballast::ganeti {

// For each aim.

/// What the search has left out, whether it ran, and its lower bound.
void note_search(const Cluster& cluster, bool explains_bound, MovePlan& plan);
CodedText not_searched_note(std::size_t most_instances);
/// The comparison with the greedy plan, and why the plan falls behind it, if it does.
void note_effort(const MoveProblem& problem, const BalanceResult& greedy, Minimized what,
                 MovePlan& plan);
/// Why nothing helps, if the plan is empty. That takes a search without the limits, unless
/// `unlimited` already has its result.
void note_headroom(const MoveProblem& problem, const SearchControl& control,
                   const std::optional<BalanceResult>& unlimited, MovePlan& plan);
void note_repair(const MoveProblem& problem, MovePlan& plan);
void note_relief(const MoveProblem& problem, const Thresholds& levels, MovePlan& plan);

// For all aims.

void note_held(const Cluster& cluster, const std::vector<InstanceId>& held, MovePlan& plan);
/// Also gives these steps their purpose.
void note_non_redundant_moves(const MoveProblem& problem, MovePlan& plan);
void note_large_plan(const MoveProblem& problem, MovePlan& plan);

// Wording that the text of hbal shares with the findings.

/// "the fullest node goes from 93 % (memory of n1, with its N+1 reserve) to 74 % (drbd8/ssd of
/// n3)", or "the fullest node is at 72 % (...)" if nothing moves.
std::string fullest_node_text(const Cluster& cluster, const State& start, const State& end,
                              const Part& part);
/// "about 2 h 5 min, 420.0 GiB to copy, 12.0 GiB to migrate, score 1.71"
std::string effort_text(const Cluster& cluster, const BalanceResult& plan, const Window& window);
/// ", or 2.28 within 5 steps"; empty if the limits prove no more than holds for all plans.
std::string bound_within_text(const ImproveResult& improved);
/// "memory 80 %, cpu 75 %". `format` gets the name of each resource and its percentage.
std::string levels_text(const Thresholds& levels, std::string_view format = "{} {} %",
                        std::string_view separator = ", ");
/// 0.703 gives "70.3", and 0.8 gives "80".
std::string short_percent(double share);

}  // namespace ballast::ganeti
