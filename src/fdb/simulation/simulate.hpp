// SPDX-License-Identifier: BSD-2-Clause
// The loop over the reconciles of one or several operators.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

// Passes one after the other until nothing is left to do.

/// A spec with `skip` is simulated as if the cluster were resumed, so no simulation is Skipped.
enum class Ending : std::uint8_t { Reconciled, Blocked, Skipped };

/// A group that keeps a condition which the snapshot brought along and that no step acts on.
struct LeftUnhealthy {
  std::string group;
  std::string condition;
  Time since = 0;
  /// When automatic replacement would act, where it is on; never before the end of the plan.
  std::optional<Time> replaced_from;
  std::string obstacle;  ///< why no step acts on it; empty: not known
};

struct Simulation {
  World world;  ///< as the last pass left it
  Ending ending = Ending::Reconciled;
  std::vector<TraceStep> steps;  ///< waits and dead ends included
  std::vector<LeftUnhealthy> left;
  std::vector<std::string> differences;  ///< that remain where the ending is Blocked
  int passes = 0;
};

/// `captures`: serial numbers of steps of an earlier, equal simulation; the world's captures then
/// hold the state after each of them.
Simulation simulate(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options,
                    std::set<int> captures = {});

/// Conditions that groups which stay keep at the end, by ID.
std::vector<LeftUnhealthy> left_unhealthy(const World& world);

/// Dead ends for the groups that stay and would keep a condition for ever: the operator never calls
/// such a cluster reconciled. Looked at where no gate explains it. Where the plan does what is
/// wished (`has_steps`), a group that was sick before and stays so is a note, no dead end.
std::vector<TraceStep> unfinished_groups(const World& world, bool has_steps);

/// What still differs from the wish; empty means reconciled.
std::vector<std::string> remaining_differences(const World& world);

// What simulations of one and of several objects share.

/// The earliest moment at which a gate of the last pass opens by itself.
std::optional<Time> next_opening(const World& world);

/// Passes after which a simulation gives up.
int pass_cap(const Cluster& snapshot, const PlanOptions& options);
/// Ends the simulation for having made that many.
void give_up(World& world, int cap);
/// Blocks the simulation before its first reconcile if the operator does not know the database's
/// redundancy mode, and returns whether it did.
bool block_on_unknown_mode(World& world);

/// A block that no reconciler has reported, at the end of the last pass.
TraceStep final_block(const World& world, const std::string& gate, std::string observed);
/// What is left over becomes dead ends, and the ending follows. The steps are the simulation's by
/// now.
void finish(Simulation& result);

/// What a plan leaves behind, as a snapshot of its own.
Cluster end_of(const Cluster& snapshot, const World& world);

// Several objects of one database: each has its own operator; they share the database, its
// coordinators and its lock.

struct ObjectWish {
  const Cluster* snapshot = nullptr;  ///< of one moment; the same status document for all
  ClusterSpec desired;
  std::int64_t generation = 0;
};

struct JointSimulation {
  std::vector<Simulation> objects;  ///< in the order of the wishes
  /// Pass p (from 1) of object i was made in turn turns[i][p - 1]; turns count from 1, over all.
  std::vector<std::vector<int>> turns;
};

/// The operators take turns by the clock; who waits for another goes on once that one has moved.
JointSimulation simulate_together(const std::vector<ObjectWish>& wishes,
                                  const PlanOptions& options);

// A long plan in parts that people can follow, with the most room that each needs.

/// A stretch of passes that begins with the marks of groups to replace. A trace without such marks
/// is one wave.
struct Wave {
  std::size_t first = 0;  ///< positions in the trace: [first, last)
  std::size_t last = 0;
  Footprint peak;  ///< the most of each figure, by itself
};
/// Raises each figure of `peak` to that of `other`.
void raise(Footprint& peak, const Footprint& other);
/// "12 CPU, CPU of 5 pods unknown, 64.0 GiB memory, 1.0 TiB volumes".
std::string room_text(const Footprint& room);
std::vector<Wave> waves_of(const Simulation& simulation);
/// A note for each wave with its peak. `number` gives the number in the plan of the step that has
/// that place in the trace, from 1.
std::vector<CodedText> wave_notes(const Simulation& simulation, const std::vector<Wave>& waves,
                                  const std::function<int(std::size_t)>& number);

}  // namespace ballast::fdb
