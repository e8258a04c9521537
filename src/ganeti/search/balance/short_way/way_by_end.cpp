// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/balance/way_by_end.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "ballast/core/numbers.hpp"
#include "ballast/core/random.hpp"
#include "ballast/ganeti/moves/ends.hpp"
#include "ballast/ganeti/search/balance/candidates.hpp"
#include "loose_end.hpp"

namespace ballast::ganeti {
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
  WayOrder(const WayScope& scope, TrialState& trial, WayAim& aim, const Way& moves)
      : scope_(scope),
        trial_(trial),
        aim_(aim),
        moves_(moves),
        is_seen_(std::size_t{1} << moves.size()) {}

  std::optional<Way> find() { return goes_on(0) ? std::optional(order_) : std::nullopt; }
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
  const Way& moves_;
  std::vector<bool> is_seen_;  ///< sets of moves that were made
  Way order_;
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

  std::optional<Way> run(const std::int64_t& work) {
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
  Way moves_;  ///< that lead to `end_`, in no order
  std::set<std::uint64_t> tried_;
  std::optional<Way> best_;
};

}  // namespace

std::optional<Way> way_by_end(const WayScope& scope, TrialState& state, WayAim& aim,
                              const EndWish& wish, WayCost limit, const std::int64_t& work) {
  if (limit <= WayCost{kLeastByEnd, 0, 0} || scope.targets.size() < 2) return std::nullopt;
  return EndSeeker(scope, state, aim, wish, std::min(limit, {kMostByEnd + 1, 0, 0})).run(work);
}

}  // namespace ballast::ganeti
