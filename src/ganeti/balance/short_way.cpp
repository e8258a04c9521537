// SPDX-License-Identifier: BSD-2-Clause
// Short sequences of moves to a goal.
#include "ganeti/balance/short_way.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "core/numbers.hpp"
#include "core/random.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

/// Which sequences are tried.
struct WayPass {
  std::size_t length;
  std::size_t width;  ///< targets of each kind of move
  bool is_straight;   ///< each move leads nearer, and instances come in their order only
};
constexpr std::array<WayPass, 11> kWayPasses{{
    {1, kAllTargets, false},
    {2, 2, true},
    {3, 1, true},
    {2, 1, false},
    {2, 4, false},
    {4, 1, true},
    {2, kAllTargets, false},
    {3, 1, false},
    {5, 1, true},
    {3, 3, false},
    {3, kAllTargets, false},
}};
constexpr std::int64_t kGlancesPerMove = 64;  // at instances: they cost what one evaluation does

WayCost cost_with(const Cluster& cluster, WayCost cost, const InstanceMove& one) {
  cost.copied_mib += copied_mib(cluster, one.instance, one.move);
  cost.memory_mib += cluster[one.instance].memory_mib;
  return cost;
}

class WayFinder {
 public:
  WayFinder(const WayScope& scope, TrialState& trial, WayAim& aim, WayCost limit,
            std::int64_t& work)
      : scope_(scope), trial_(trial), aim_(aim), limit_(limit), work_(work) {}

  std::optional<MoveSequence> run() {
    for (const WayPass& pass : kWayPasses) {
      pass_ = pass;
      spared_ = work_ / 2;
      go_on({pass.length, 0, 0}, 0, {});
    }
    return std::move(best_);
  }

 private:
  [[nodiscard]] bool is_worth(const WayCost& cost) const {
    return work_ > spared_ && cost < limit_;
  }

  /// `cost` has the steps of the whole way. `cleared`: the move has to do with one of these nodes,
  /// or the one before it was in vain; empty: any move.
  void go_on(const WayCost& cost, std::size_t first, std::span<const NodeId> cleared) {
    if (is_worth(cost)) work_ -= std::ssize(scope_.instances) / kGlancesPerMove;
    const std::size_t left = pass_.length - way_.size();
    const Help least = left == 1 ? Help::There : pass_.is_straight ? Help::Nearer : Help::Aside;
    for (std::size_t i = first; i < scope_.instances.size() && is_worth(cost); ++i) {
      if (aim_.promise_of(scope_.instances[i], left) >= least)
        try_instance(i, cost, least, cleared);
    }
  }

  void try_instance(std::size_t index, const WayCost& cost, Help least,
                    std::span<const NodeId> cleared) {
    const InstanceId id = scope_.instances[index];
    const Placement from = trial_.state()[id];
    const auto is_cleared = [&](NodeId node) {
      return std::ranges::find(cleared, node) != cleared.end();
    };
    const bool goes_anywhere =
        cleared.empty() || is_cleared(from.primary) || is_cleared(from.secondary);
    const auto is_wanted = [&](Move move) {
      return (goes_anywhere || !move.target.is_none()) &&
             is_worth(cost_with(scope_.cluster, cost, {id, move}));
    };
    const auto visit = [&](Move move, MoveEffect& effect) {
      const Help help = aim_.help_of(id, effect);
      if (help < least) return help != Help::None;
      way_.push_back({id, move});
      follow(index, effect, help, cost_with(scope_.cluster, cost, way_.back()));
      way_.pop_back();
      return true;
    };
    std::vector<NodeId> few;
    std::span<const NodeId> targets;
    if (can_afford_target(id, cost)) {
      if (!goes_anywhere) few = targets_among(scope_.targets, cleared);
      targets = goes_anywhere ? scope_.targets : std::span(few);
    }
    const std::int64_t evaluated = sample_moves(scope_.cluster, trial_.state(), scope_.options, id,
                                                {targets, pass_.width, visit, is_wanted});
    work_ -= evaluated;
  }

  /// A move costs the same for every target, so one test can rule them all out.
  [[nodiscard]] bool can_afford_target(InstanceId id, const WayCost& cost) const {
    const MoveKinds kinds = move_kinds(scope_.cluster, trial_.state(), scope_.options, id);
    return std::ranges::any_of(kinds.per_target(), [&](MoveKind kind) {
      return is_worth(cost_with(scope_.cluster, cost, {id, {kind, NodeId()}}));
    });
  }

  /// Makes the last move of the way, looks at what may come of it, and takes it back.
  void follow(std::size_t index, MoveEffect& effect, Help help, const WayCost& cost) {
    const InstanceId id = way_.back().instance;
    const Placement from = trial_.state()[id];
    const Placement to = effect.placement;
    std::vector<NodeId> cleared;
    // Rules reach beyond the nodes that a move changes.
    if (help == Help::Aside && way_.size() + 1 == pass_.length &&
        scope_.cluster[id].rules.empty()) {
      for (const MoveEffect::Changed& one : changed_nodes(effect)) cleared.push_back(one.node);
    }
    const TrialState::Mark mark = trial_.mark();
    trial_.make(id, std::move(effect));
    aim_.moved(id, from);
    if (way_.size() < pass_.length) {
      go_on(cost, pass_.is_straight ? index + 1 : 0, cleared);
    } else if (aim_.is_reached()) {
      best_ = way_;
      limit_ = cost;
    }
    trial_.back_to(mark);
    aim_.moved(id, to);
  }

  const WayScope& scope_;
  TrialState& trial_;
  WayAim& aim_;
  WayCost limit_;
  std::int64_t& work_;
  std::int64_t spared_ = 0;  ///< work for later passes, whatever this one would take
  WayPass pass_{};
  MoveSequence way_;
  std::optional<MoveSequence> best_;
};

}  // namespace

WayCost cost_of(const Cluster& cluster, const MoveSequence& way) {
  WayCost cost{way.size(), 0, 0};
  for (const InstanceMove& one : way) cost = cost_with(cluster, cost, one);
  return cost;
}

std::int64_t usual_work(const Part& part) {
  constexpr std::int64_t kMost = 300'000;
  constexpr std::int64_t kPerPlace = 400;
  return std::min(kMost, kPerPlace * std::ssize(part.nodes) * std::ssize(part.instances));
}

std::optional<MoveSequence> short_way(const WayScope& scope, TrialState& state, WayAim& aim,
                                      WayCost limit, std::int64_t& work) {
  return WayFinder(scope, state, aim, limit, work).run();
}

BalanceResult plan_of_way(const Cluster& cluster, const State& start, const Part& part,
                          const BalanceOptions& options, const MoveSequence& way) {
  WorkState work(cluster, start, part, options);
  BalanceResult plan;
  plan.score_before = work.score();
  plan.lower_bound = score_lower_bound(cluster, start, part.nodes);
  for (const auto& [id, move] : way) {
    const Placement before = work.state()[id];
    work.make(id, move);
    plan.steps.push_back({id, move, before, work.state()[id], work.score()});
  }
  plan.score_after = work.score();
  plan.state = work.state();
  return plan;
}

// A state in which instances lie wherever they are put, and how much too full each node then is.

class LooseEnd {
 public:
  /// The guest is the instance without an id, and nowhere at first. All must outlive this.
  LooseEnd(const WayScope& scope, const State& start, const EndWish& wish);

  [[nodiscard]] const Instance& instance(InstanceId id) const {
    return id.is_none() ? *wish_.guest : cluster_[id];
  }
  [[nodiscard]] const Placement& operator[](InstanceId id) const {
    return id.is_none() ? guest_ : state_[id];
  }
  [[nodiscard]] const NodeState& operator[](NodeId node) const { return state_[node]; }
  /// Nodes that hold too much, or lack what is wished.
  [[nodiscard]] const std::vector<NodeId>& troubled() const { return troubled_; }

  /// Off its nodes: it is nowhere until it is put.
  void lift(InstanceId id);
  void put(InstanceId id, const Placement& to);
  /// By how much the node's trouble would grow with the lifted instance; about 1 for each rule that
  /// it breaks anew. Without a `primary` as that, else as its secondary.
  [[nodiscard]] double trouble_with(InstanceId id, NodeId node, NodeId primary = {});

 private:
  [[nodiscard]] double excess_of(NodeId node, const NodeState& state) const;
  [[nodiscard]] double trouble_of(NodeId node) const;
  void read(const Placement& nodes);

  const Cluster& cluster_;
  const EndWish& wish_;
  bool is_strict_;
  State state_;
  Placement guest_;
  std::vector<double> excess_at_start_;  ///< by node
  std::vector<double> trouble_;          ///< by node
  std::vector<NodeId> troubled_;
};

namespace {

// Prices, in steps.
constexpr double kChance = 0.5;        // at most so much is added to each by chance
constexpr double kFirstForData = 0.5;  // for the largest disks; fewer steps are sought first,
constexpr double kLastForData = 2;     // and in the second half less data
constexpr double kStay = 2;            // for the guest to change a node: others make way first
constexpr double kNuisance = 0.15;     // by so much a node's trouble counts more whenever it is met
// Shares.
constexpr double kForgetting = 0.007;  // of what trouble counts more, whenever any node is met
constexpr double kPassage = 0.3;       // of the trouble that an instance makes on its way
constexpr double kSecondLook = 0.2;    // of the turns: one that has moved chooses anew

constexpr std::int64_t kLooksPerWork = 16;  // at a node: a move of the model costs as much
constexpr std::size_t kMostTargets = 24;    // at a time

/// An order of moves in which the model and the aim allow each.
class WayOrder {
 public:
  WayOrder(const WayScope& scope, TrialState& trial, WayAim& aim, const MoveSequence& moves)
      : scope_(scope),
        trial_(trial),
        aim_(aim),
        moves_(moves),
        is_seen_(std::size_t{1} << moves.size()) {}

  std::optional<MoveSequence> find() { return goes_on(0) ? std::optional(order_) : std::nullopt; }
  [[nodiscard]] std::int64_t evaluated() const { return evaluated_; }

 private:
  static constexpr std::int64_t kMostEvaluated = 200;

  /// `made`: a bit for each move.
  bool goes_on(std::size_t made) {
    if (order_.size() == moves_.size()) return aim_.is_reached();
    for (std::size_t k = 0; k < moves_.size() && evaluated_ < kMostEvaluated; ++k) {
      const std::size_t with = made | (std::size_t{1} << k);
      if (with != made && !is_seen_[with] && goes_on_with(moves_[k], with)) return true;
    }
    return false;
  }

  bool goes_on_with(const InstanceMove& one, std::size_t made) {
    ++evaluated_;
    auto effect = evaluate(scope_.cluster, trial_.state(), one.instance, one.move,
                           scope_.options.ignore_soft_errors);
    if (!effect || aim_.help_of(one.instance, *effect) == Help::None) return false;
    is_seen_[made] = true;
    const Placement from = trial_.state()[one.instance];
    const Placement to = effect->placement;
    const TrialState::Mark mark = trial_.mark();
    trial_.make(one.instance, std::move(*effect));
    aim_.moved(one.instance, from);
    order_.push_back(one);
    const bool does = goes_on(made);
    if (!does) order_.pop_back();
    trial_.back_to(mark);
    aim_.moved(one.instance, to);
    return does;
  }

  const WayScope& scope_;
  TrialState& trial_;
  WayAim& aim_;
  const MoveSequence& moves_;
  std::vector<bool> is_seen_;  ///< sets of moves that were made
  MoveSequence order_;
  std::int64_t evaluated_ = 0;
};

class EndSeeker {
 public:
  EndSeeker(const WayScope& scope, TrialState& trial, WayAim& aim, const EndWish& wish,
            WayCost limit)
      : scope_(scope),
        trial_(trial),
        aim_(aim),
        limit_(limit),
        end_(scope, trial.state(), wish),
        has_guest_(wish.guest != nullptr),
        kinds_(scope.cluster.instances.size()),
        urgencies_(scope.cluster.nodes.size(), 1),
        targets_(scope.targets.begin(), scope.targets.end()) {
    limit_.memory_mib = 0;
    for (const InstanceId id : scope.instances) {
      const Instance& instance = scope.cluster[id];
      const bool is_whole = has_secondary(instance.disk_template) != home(id).secondary.is_none();
      if (is_whole && !instance.is_kept && !instance.is_unit_unknown &&
          is_considered(scope.cluster, trial.state(), scope.options, id))
        kinds_[id.index()] = move_kinds(scope.cluster, trial.state(), scope.options, id);
      largest_mib_ = std::max(largest_mib_, instance.disk_mib);
    }
  }

  std::optional<MoveSequence> run(const std::int64_t& work) {
    if (has_guest_) place_guest();
    while (++looks_ < kLooksPerWork * work && WayCost{kLeastByEnd - 1, 0, 0} < limit_) {
      if (2 * looks_ > kLooksPerWork * work) for_data_ = kLastForData;
      if (!end_.troubled().empty()) {
        relieve(any_of(end_.troubled()));
        if (!moves_.empty() && rnd_.unit() < kSecondLook) choose(any_of(moves_).instance);
      } else if (moves_.empty()) {
        break;
      } else {
        try_end();
        send_one_home(moves_.size());
      }
    }
    return std::move(best_);
  }

 private:
  template <class T>
  T any_of(const std::vector<T>& all) {
    return all[rnd_.index(all.size())];
  }
  [[nodiscard]] const Placement& home(InstanceId id) const { return trial_.state()[id]; }

  std::span<const NodeId> some_targets() {
    const std::size_t count = std::min(kMostTargets, targets_.size());
    for (std::size_t k = 0; k < count; ++k)
      std::swap(targets_[k], targets_[k + rnd_.index(targets_.size() - k)]);
    return std::span(targets_).first(count);
  }

  // A node that stays in trouble counts for more and more, until that is worth passing on.
  void relieve(NodeId node) {
    urgencies_[node.index()] += kNuisance;
    if (rnd_.index(urgencies_.size()) == 0) {
      const double kept = std::pow(1 - kForgetting, static_cast<double>(urgencies_.size()));
      for (double& urgency : urgencies_) urgency = 1 + kept * (urgency - 1);
    }
    const auto& primaries = end_[node].forth_primaries;
    const auto& secondaries = end_[node].forth_secondaries;
    if (primaries.empty() && secondaries.empty()) return;
    const bool is_primary = rnd_.index(primaries.size() + secondaries.size()) < primaries.size();
    const InstanceId id = any_of(is_primary ? primaries : secondaries);
    id.is_none() && has_guest_ ? place_guest() : choose(id);
  }

  double price_on(InstanceId id, NodeId node, NodeId primary = {}) {
    ++looks_;
    return node.is_none() ? 0 : urgencies_[node.index()] * end_.trouble_with(id, node, primary);
  }

  void place_guest() {
    const InstanceId guest;
    const Placement now = end_[guest];
    end_.lift(guest);
    const auto cheapest = [&](NodeId primary, NodeId known) {
      std::pair<double, NodeId> best{kInfinity, NodeId()};
      const auto look = [&](NodeId node) {
        if (!node.is_none() && node != primary)
          best = std::min(best, {price_on(guest, node, primary) + kChance * rnd_.unit() +
                                     (node == known ? 0 : kStay),
                                 node});
      };
      look(known);
      std::ranges::for_each(some_targets(), look);
      return best.second;
    };
    const NodeId primary = cheapest(NodeId(), now.primary);
    const bool is_pair = has_secondary(end_.instance(guest).disk_template);
    end_.put(guest, {primary, is_pair ? cheapest(primary, now.secondary) : NodeId(), 0});
  }

  /// The cheapest of its moves, or none. Beyond the limit others go home for it.
  void choose(InstanceId id) {
    // What the same request has placed before may have no index.
    if (id.index() >= kinds_.size() || !kinds_[id.index()]) return;
    end_.lift(id);
    std::erase_if(moves_, [&](const InstanceMove& one) { return one.instance == id; });
    const std::optional<Move> move = cheapest_move(id);
    end_.put(id, move ? after(home(id), *move) : home(id));
    if (!move) return;
    moves_.push_back({id, *move});
    while (!(cost_of(scope_.cluster, moves_) < limit_)) send_one_home(moves_.size() - 1);
  }

  std::optional<Move> cheapest_move(InstanceId id) {
    const Placement& from = home(id);
    const double on_primary = price_on(id, from.primary);
    double least = on_primary + price_on(id, from.secondary, from.primary) + kChance * rnd_.unit();
    if (least < 1) return std::nullopt;
    const double on_secondary = price_on(id, from.secondary);
    std::pair<NodeId, double> on_target;
    const auto running_on = [&](NodeId node) {
      if (node == from.primary) return on_primary;
      if (node == from.secondary) return on_secondary;
      if (on_target.first != node) on_target = {node, price_on(id, node)};
      return on_target.second;
    };
    std::optional<Move> best;
    for_each_move(*kinds_[id.index()], from, some_targets(), [&](Move move) {
      const Placement to = after(from, move);
      double price = price_of({id, move}) + kChance * rnd_.unit();
      // It runs on its secondary for a while, though perhaps before that has become so full.
      if (move.kind == MoveKind::ReplacePrimary) price += kPassage * on_secondary;
      if (price < least) price += running_on(to.primary);
      if (price < least) price += price_on(id, to.secondary, to.primary);
      if (!(price < least)) return;
      least = price;
      best = move;
    });
    return best;
  }

  [[nodiscard]] double price_of(const InstanceMove& one) const {
    return 1 + for_data_ * static_cast<double>(copied_mib(scope_.cluster, one.instance, one.move)) /
                   static_cast<double>(largest_mib_);
  }

  /// Any of the first so many.
  void send_one_home(std::size_t count) {
    const auto one = moves_.begin() + static_cast<std::ptrdiff_t>(rnd_.index(count));
    end_.lift(one->instance);
    end_.put(one->instance, home(one->instance));
    moves_.erase(one);
  }

  void try_end() {
    std::uint64_t key = 0;  // whatever the order
    for (const auto& [id, move] : moves_)
      key += Random(Random(id.index()).next() +
                    kMoveKinds.size() * static_cast<std::uint64_t>(move.target.value()) +
                    row_index(move.kind))
                 .next();
    if (!tried_.insert(key).second) return;
    WayOrder order(scope_, trial_, aim_, moves_);
    if (auto way = order.find()) {
      limit_ = {way->size(), cost_of(scope_.cluster, *way).copied_mib, 0};
      best_ = std::move(way);
    }
    looks_ += kLooksPerWork * order.evaluated();
  }

  const WayScope& scope_;
  TrialState& trial_;  ///< at the start, but while an order is sought
  WayAim& aim_;
  WayCost limit_;
  LooseEnd end_;
  bool has_guest_;
  std::vector<std::optional<MoveKinds>> kinds_;  ///< by instance; none: it stays
  std::vector<double> urgencies_;                ///< by node: steps that its trouble is worth
  std::vector<NodeId> targets_;
  std::int64_t largest_mib_ = 1;
  double for_data_ = kFirstForData;
  Random rnd_{1};
  std::int64_t looks_ = 0;
  MoveSequence moves_;  ///< that lead to `end_`, in no order
  std::set<std::uint64_t> tried_;
  std::optional<MoveSequence> best_;
};

}  // namespace

std::optional<MoveSequence> way_by_end(const WayScope& scope, TrialState& state, WayAim& aim,
                                       const EndWish& wish, WayCost limit,
                                       const std::int64_t& work) {
  if (limit <= WayCost{kLeastByEnd, 0, 0} || scope.targets.size() < 2) return std::nullopt;
  return EndSeeker(scope, state, aim, wish, std::min(limit, {kMostByEnd + 1, 0, 0})).run(work);
}

LooseEnd::LooseEnd(const WayScope& scope, const State& start, const EndWish& wish)
    : cluster_(scope.cluster),
      wish_(wish),
      is_strict_(!scope.options.ignore_soft_errors),
      state_(start),
      trouble_(start.nodes.size()) {
  for (std::size_t n = 0; n < start.nodes.size(); ++n)
    excess_at_start_.push_back(excess_of(NodeId(n), start.nodes[n]));
  for (const InstanceId id : scope.instances) read(start[id]);
}

// A screen: the rules that mostly stand in the way, by how far they are broken.
[[gnu::flatten]] double LooseEnd::excess_of(NodeId id, const NodeState& state) const {
  const Node& node = cluster_[id];
  if (node.is_offline) return 0;
  double excess = 0;
  const auto add = [&](double share) { excess += 1 + std::min(1.0, share); };
  const limits::Headroom headroom = limits::headroom_of({cluster_, id, state});
  for (std::size_t r = 0; r < limits::kAdditiveCount; ++r) {
    // A lack of memory would count twice with the memory of forthcoming instances.
    const double left = headroom.of(r, !is_strict_);
    if (left < 0 && r != limits::ForthcomingMemory) add(limits::excess_share(r, node, left));
  }
  for (const Capacity& unit : state.capacities) {
    const std::int64_t left = most_to_take(unit, !is_strict_);
    if (left < 0) add(-as_double(left) / as_double(unit.total_mib));
  }
  return is_strict_ ? excess + static_cast<double>(conflicting_primaries(state)) : excess;
}

double LooseEnd::trouble_of(NodeId node) const {
  constexpr double kDrift = 1e-6;  // of figures that are added and taken off again
  const double excess = excess_of(node, state_[node]);
  return std::max(excess > excess_at_start_[node.index()] + kDrift ? excess : 0,
                  wish_.lack ? wish_.lack(node, state_[node]) : 0);
}

void LooseEnd::read(const Placement& nodes) {
  for (const NodeId node : {nodes.primary, nodes.secondary}) {
    if (node.is_none()) continue;
    trouble_[node.index()] = trouble_of(node);
    std::erase(troubled_, node);
    if (trouble_[node.index()] > 0) troubled_.push_back(node);
  }
}

void LooseEnd::lift(InstanceId id) {
  const Placement at = (*this)[id];
  const InstanceRef ref{id, &instance(id), at};
  if (!at.primary.is_none()) remove_primary(cluster_, at.primary, state_[at.primary], ref);
  if (!at.secondary.is_none()) remove_secondary(cluster_, at.secondary, state_[at.secondary], ref);
  read(at);
}

void LooseEnd::put(InstanceId id, const Placement& to) {
  (id.is_none() ? guest_ : state_[id]) = to;
  const InstanceRef ref{id, &instance(id), to};
  add_primary(cluster_, to.primary, state_[to.primary], ref, Checks::None);
  if (!to.secondary.is_none())
    add_secondary(cluster_, to.secondary, state_[to.secondary], ref, to.primary, Checks::None);
  read(to);
}

double LooseEnd::trouble_with(InstanceId id, NodeId node, NodeId primary) {
  const bool is_primary = primary.is_none();
  const InstanceRef ref{id, &instance(id), {is_primary ? node : primary, NodeId(), 0}};
  NodeState& state = state_[node];
  is_primary ? add_primary(cluster_, node, state, ref, Checks::None)
             : add_secondary(cluster_, node, state, ref, primary, Checks::None);
  const double more = trouble_of(node) - trouble_[node.index()];
  (is_primary ? remove_primary : remove_secondary)(cluster_, node, state, ref);
  return more;
}

}  // namespace ballast::ganeti
