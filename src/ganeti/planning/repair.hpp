// SPDX-License-Identifier: BSD-2-Clause
// Plans that put a few things right with the fewest moves.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/short_way.hpp"
#include "ganeti/planning/budget.hpp"
#include "ganeti/planning/move_costs.hpp"

namespace ballast::ganeti {

// Plans that put a few things right and leave everything else: rules that are broken, nodes that
// are too full. The score only decides between moves that are as good.

/// How far something is from being right; the count weighs first.
struct Deficit {
  std::int64_t count = 0;  ///< of things that are wrong
  double amount = 0;       ///< by how much, in shares of what a node has

  static constexpr double kUnitsOfShare = 1e6;
  /// The amount in those units, so that the rounding of a sum decides nothing.
  [[nodiscard]] std::int64_t whole_amount() const;
  Deficit& operator+=(const Deficit& other);
  friend Deficit operator-(const Deficit& a, const Deficit& b) {
    return {a.count - b.count, a.amount - b.amount};
  }
  friend bool operator==(const Deficit&, const Deficit&) = default;
};
/// Less is better; differences of rounding do not count.
bool is_less(const Deficit& a, const Deficit& b);

/// What is to be put right: a sum over nodes, and what instances have to do with places and with
/// each other.
class Goal {
 public:
  Goal() = default;
  Goal(const Goal&) = delete;
  Goal& operator=(const Goal&) = delete;
  virtual ~Goal() = default;
  [[nodiscard]] virtual Deficit of_node(NodeId node, const NodeState& state) const = 0;
  /// The rest of the whole.
  [[nodiscard]] virtual Deficit of_whole(const State& state) const = 0;
  /// The share of that rest that changes with the instance's placement, were it placed like this
  /// while all others stay.
  [[nodiscard]] virtual Deficit of_instance(InstanceId instance, const State& state,
                                            const Placement& placement) const = 0;
  /// Where it is known that only moves to these few targets lower that share.
  [[nodiscard]] virtual std::optional<std::vector<NodeId>> only_targets(
      InstanceId /*instance*/, const State& /*state*/) const {
    return std::nullopt;
  }
  /// What a step that lowers this deficit is for: "mends ..."; empty where it lowers none itself.
  [[nodiscard]] virtual std::string purpose(InstanceId instance, const State& before,
                                            const Placement& after) const = 0;
  /// What is wrong with the instance where it is: the rule's name, and what it says.
  [[nodiscard]] virtual std::string complaint(InstanceId /*instance*/,
                                              const State& /*state*/) const {
    return "";
  }
  /// What is wrong with the node: "memory at 89 % on n2".
  [[nodiscard]] virtual std::string describe(NodeId node, const NodeState& state) const = 0;
};

enum class RepairScope : std::uint8_t {
  Everything,  ///< no exclusion conflict, no offline primary or secondary, no node without N+1 or
               ///< beyond its policy's ratios, no rule of administrators broken
  RulesOnly,   ///< rules of administrators, without those that have a price
  Unpriced,    ///< like Everything, but without the rules that have a price
};
std::unique_ptr<Goal> repair_goal(const Cluster& cluster, const Part& part,
                                  RepairScope scope = RepairScope::Everything);

/// Shares of a node's resources that are not to be passed, 0 to 1.
struct Thresholds {
  std::optional<double> memory;
  std::optional<double> disk;
  std::optional<double> cpu;  ///< virtual CPUs, of what the policy's ratio or --max-cpu allows
  [[nodiscard]] bool empty() const { return !memory && !disk && !cpu; }
};
/// Memory, disk and CPUs in use as shares; none: the node has none of it.
struct NodeShares {
  std::optional<double> memory;
  std::optional<double> disk;  ///< of the fullest storage unit that is not shared
  std::optional<double> cpu;
};
NodeShares use_of(const Cluster& cluster, NodeId node, const NodeState& state);
std::unique_ptr<Goal> threshold_goal(const Cluster& cluster, const Thresholds& thresholds);

struct MendResult {
  BalanceResult plan;
  Deficit before;
  Deficit after;
};

/// As few steps as it finds after which the deficit is gone or cannot be made less, and of equals
/// the least data. No step makes a node or an instance worse.
MendResult mend(const Cluster& cluster, const State& state, const Part& part,
                const BalanceOptions& options, const Goal& goal);

/// Something that stays wrong, and why.
struct LeftOver {
  NodeId node;
  InstanceId instance;  ///< none: it is the node's matter
  std::string text;
  MaybeRefusal refusal;  ///< the rule that stands in the way of most moves
};

/// What a move would do that keeps a plan from making it; empty if there is nothing.
using MoveDrawback = std::function<std::string_view(InstanceId, Move)>;

/// What of the goal is not reached in this state: for each node the instance that comes nearest to
/// leaving it (of an offline node: each), with the rule that keeps it there; then the rest,
/// instance by instance.
std::vector<LeftOver> left_over(const Cluster& cluster, const State& state, const Part& part,
                                const BalanceOptions& options, const Goal& goal,
                                const MoveDrawback& drawback = {});

// What the parts of the search for a mending plan share.

/// Up to so many a search can afford to be thorough.
inline constexpr std::size_t kFewNodes = 40;

struct MendTask {
  const Cluster& cluster;
  const Part& part;
  const BalanceOptions& options;
  const Goal& goal;
  /// A further condition for each single move; may be empty.
  std::function<bool(const State&, InstanceId, const MoveEffect&)> allows{};

  [[nodiscard]] Deficit total(const State& state) const;
  /// What the move adds to the total; none where it makes a node worse.
  [[nodiscard]] std::optional<Deficit> change(const State& state, InstanceId id,
                                              const MoveEffect& effect) const;
  /// By how much breaches of priced rules cost more.
  [[nodiscard]] double price(const State& state, InstanceId id, const MoveEffect& effect) const;
  /// How many steps the options allow behind that many.
  [[nodiscard]] std::size_t steps_left(std::size_t made) const;
};

/// The fewest moves found that reach the goal, or come nearest to it, within the budget.
BalanceResult mend_within(const MoveProblem& problem, const Goal& goal,
                          const MoveFilter& may_make = {});

// The repair of all goals of goals.hpp.

struct RepairTask {
  const Cluster& cluster;
  const Part& part;
  const BalanceOptions& options;
  /// The repair is part of a rebalance. It then ignores rules with a penalty, and
  /// does not give up a takeover even between two steps.
  bool is_routine = false;
  MoveFilter may_make{};
  bool is_brief = is_routine;  ///< It does a fraction of the work.
  /// Whether an instance that cannot migrate live may be restarted for a location conflict.
  bool restarts_for_location = true;
};

/// As few steps as the searches find that fix as much as they can.
BalanceResult repair_goals(const RepairTask& task, const State& start);

/// Gives each step of a repair its purpose.
void describe_repair(const RepairTask& task, const State& start, BalanceResult& plan);

std::int64_t count_violations(const RepairTask& task, const State& state);

/// Each violation in `state`, with what prevents its repair.
std::vector<LeftOver> unrepaired(const RepairTask& task, const State& state);

}  // namespace ballast::ganeti
