// SPDX-License-Identifier: BSD-2-Clause
// Why a new instance fits where it fits.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "ganeti/allocate/allocator.hpp"
#include "ganeti/allocate/engine.hpp"
#include "ganeti/allocate/scoped_cluster.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/model/refusal.hpp"
#include "ganeti/model/request.hpp"

namespace ballast::ganeti {

// Why a new instance fits where it fits, and what stands against it elsewhere.

/// One node, or an ordered pair, that could have been taken.
struct CandidateVerdict {
  NodeId primary;
  NodeId secondary;                 ///< none: a single node was asked for
  std::optional<Refusal> refusal;   ///< none: it fits
  double score = 0;                 ///< where it fits, the price included
  double price = 0;                 ///< by how much breaches of priced rules raise it
  std::string stuck_instance = {};  ///< rule GlobalNPlusOne: whose escape fails, on refusal->node;
                                    ///< empty if there was no work left to find that out
  /// Where it fits on a dedicated cluster: what is compared there, which has no score.
  std::optional<alloc::Metric> dedicated = {};
};

/// What would have to change for one candidate, in the order in which the rules refuse.
struct SmallestChange {
  CandidateVerdict candidate;
  std::vector<Refusal> lifted;  ///< each with the figures that were short
};

/// Moves of existing instances, in order, after which the allocator finds a place.
struct MadeRoom {
  std::vector<BalanceStep> moves;
  std::vector<NodeId> nodes;  ///< where the instance then goes: primary, then secondary if any
};

/// A size up to the one that was asked for. Memory and disk in MiB.
struct FittingSize {
  std::int64_t memory_mib = 0;
  std::int64_t disk_mib = 0;  ///< the sum of the disk sizes, without DRBD's metadata
  std::int64_t vcpus = 0;
  std::size_t moves = 0;  ///< of existing instances that have to come first
};

/// What else would let an instance in that fits nowhere.
struct WaysIn {
  std::vector<std::string> options;        ///< each is enough: "--no-capacity-checks"; several
                                           ///< options that only help together stand in one
  std::vector<std::string> groups;         ///< it fits there where the request names the group
  std::optional<FittingSize> less_memory;  ///< now, with the rest as asked for
  std::optional<FittingSize> less_disk;    ///< likewise
  std::optional<FittingSize> smaller;      ///< all in proportion, now
  std::optional<FittingSize> after_moves;  ///< all in proportion, larger than `smaller`
  bool are_all_tried = true;  ///< the work sufficed for the options, groups and sizes that fit now
};

struct AllocationExplanation {
  std::vector<CandidateVerdict> candidates;
  std::optional<SmallestChange> change;  ///< only where nothing fits
  std::size_t moves_sought = 0;  ///< room was looked for by at most that many moves; 0: not at all,
                                 ///< as something fits or moves cannot help
  std::optional<MadeRoom> room;
  std::optional<WaysIn> ways;  ///< only where nothing fits and all is asked for
  bool is_complete = true;     ///< false if the work ran out, so that better advice may exist
};

/// What a request asks of one instance. Only for new ones room is looked for; where a moved one
/// fits nowhere, no change either.
struct InstanceExplanation {
  enum class Role {
    New,
    Mirrored,  ///< it gets a secondary: the instance as it will be; candidates are its pairs
    Moved      ///< candidates are the nodes or pairs where it could go
  };
  Instance instance;
  Role role = Role::New;
  AllocationExplanation explanation;
};

/// One entry per instance, in the order of the request, each on the cluster as it is when its turn
/// comes. Without `all`, instances that move somewhere are left out (others never are), and room is
/// only looked for by single moves. Quadratic in the nodes where pairs are asked for. All
/// searches for advice share one budget of work.
std::vector<InstanceExplanation> explain_request(const Cluster& cluster, const State& state,
                                                 const Request& request,
                                                 const AllocatorOptions& options, bool all);

/// Why there is nothing to try for an instance without candidates: "its disks have no second ...".
std::string_view no_candidates_text(const InstanceExplanation& one);

// What would be if a rule did not stand in the way: so that the rules behind it show, too.

/// Gives the node or the instance just what the refusal lacks. `state` is that of refusal.node.
/// False where nothing can be given (no such secondary, an unknown unit, ...).
bool lift(const Refusal& refusal, Cluster& cluster, NodeState& state, Instance& instance);

/// Rules that stand against an attempt, in the order in which they refuse it.
struct Lifted {
  std::vector<Refusal> refusals;
  bool is_all = false;  ///< none is left behind them
};
/// Attempts again and again; `lift_one` takes the rule that refused out of the way, or tells that
/// it cannot.
Lifted lift_all(const std::function<MaybeRefusal()>& attempt,
                const std::function<bool(const Refusal&)>& lift_one);

/// All rules that stand against a move, in the order in which they refuse it; `is_all` where none
/// is left behind them.
struct Blockers {
  std::vector<Refusal> refusals;
  std::vector<std::string> texts;    ///< why, with figures
  std::vector<std::string> changes;  ///< what would have to change, one for each
  bool is_all = false;
};

/// "8193 MiB more memory on tgt", "--max-cpu=4.25", "without tag service:dns on dns1"
std::string change_for(const Cluster& cluster, const NodeState& state, const Instance& instance,
                       const Refusal& refusal);

// Answers that move existing instances, as the value that all renderers print.

/// Relocate, change-group and node-evacuate have plans; new instances and new mirrors are no moves.
bool has_plan(const Request& request);

/// "node-evacuate", ...: as documents write it.
std::string_view request_name(const Request& request);

/// One step per operation of the answer's jobs, in the answer's order; a phase ends where a step
/// touches a node that the phase uses already. Instances that find no place are blocked, and those
/// that the answer sends to an offline node. Without what the tool knows: tool, version, options,
/// fingerprint. An instance that is listed twice moves once. Precondition: has_plan(request), and
/// the answer is what answer_request() gives with these options, and has its result.
plan::Plan evacuation_plan(const Cluster& cluster, const State& state, const Request& request,
                           const AllocatorAnswer& answer, const AllocatorOptions& options);

// Why an instance finds no place, for people: the allocator's own texts are codes.

class BlockedTexts {
 public:
  BlockedTexts(const Cluster& cluster, const State& state, const Request& request,
               const AllocatorOptions& options);

  /// An instance that the answer to the request lists as failed. The text is one line without a
  /// period, the rule that of the place that lacks least.
  [[nodiscard]] plan::Blocked of(const FailedInstance& failed) const;

 private:
  [[nodiscard]] bool is_unmirrored_relocation() const;
  [[nodiscard]] std::string refused_text(const FailedInstance& failed) const;
  [[nodiscard]] std::string refusals_of(const InstanceExplanation& one) const;
  [[nodiscard]] DiskTemplate template_of(std::string_view name) const;
  void set_nearest_rule(plan::Blocked& blocked, const InstanceExplanation& one) const;

  const Cluster& cluster_;
  const State& state_;
  const Request& request_;
  std::vector<InstanceExplanation> explanations_;
};

}  // namespace ballast::ganeti

namespace ballast::ganeti::alloc {

// The allocator's scope with rules out of the way: the smallest set of changes after which an
// instance would fit.

/// The candidate's steps on that scope, with that record.
using CandidateTrial =
    std::function<MaybeRefusal(const ScopedCluster&, const Record&, const CandidateVerdict&)>;

/// Of the first 400 candidates the one with the fewest refusals to lift, then the least shortage of
/// the first one. None: nothing that can be lifted is enough. `record` is that of the instance.
std::optional<SmallestChange> smallest_change(const ScopedCluster& scope, const Record& record,
                                              const std::vector<CandidateVerdict>& candidates,
                                              const CandidateTrial& attempt);

}  // namespace ballast::ganeti::alloc

namespace ballast::ganeti {

/// Why balancing never considers the instance, as clauses. It is empty if there is no such reason.
std::vector<std::string> standing_obstacles(const Cluster& cluster, const Placement& placement,
                                            const Instance& instance);

}  // namespace ballast::ganeti
