// SPDX-License-Identifier: BSD-2-Clause
// A Lagrangian heuristic for the target placement.
#include "ganeti/optimizer/draft.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <limits>
#include <span>
#include <utility>
#include <vector>

#include "core/numbers.hpp"
#include "ganeti/optimizer/end_costs.hpp"
#include "ganeti/optimizer/end_state.hpp"

namespace ballast::ganeti {

// A rent on the memory and the disk of nodes that turn instances away for lack of them. A node
// that is full of large ones can take no small one, however much it lacks in numbers: with a rent a
// large one leaves first.

class Crowding {
 public:
  explicit Crowding(const EndState& ends);

  /// The node had no room for the instance, by which `gain` of score is missed.
  void refuse(std::size_t i, std::size_t node, double gain);
  /// `rate`, up to 1: the share of the refusals since the last call in the rents.
  void follow(double rate);
  /// In score.
  [[nodiscard]] double rent(std::size_t i, std::size_t node, bool as_primary) const {
    return sizes_[i].disk * rents_[node].disk +
           (as_primary ? sizes_[i].memory * rents_[node].memory : 0);
  }

 private:
  struct Both {
    double memory = 0;
    double disk = 0;
  };

  const EndState& ends_;
  std::vector<Both> sizes_;   ///< by instance, in usual ones
  std::vector<Both> rents_;   ///< by node, for a usual one
  std::vector<Both> missed_;  ///< by node: the most since `follow`, for a usual one
};

// What it costs the deviations of the score that an instance lies on a node. A node that stays too
// full grows dearer and dearer, until some instance leaves it, however long the chain of others
// that must make way: the method of multipliers (an augmented Lagrangian),
// docs/internals/search.md.

class NodePrices {
 public:
  explicit NodePrices(const EndState& ends);

  /// What a usual instance changes in the score: the measure of all prices.
  [[nodiscard]] double usual() const;
  /// Learns from how full the nodes are now, at a `rate` of up to 1. Deviations below `give` usual
  /// instances are no longer steep, and only what was learnt evens them out.
  void follow(double give, double rate);
  /// In score, with all others where they are; the node is online.
  [[nodiscard]] double of(std::size_t i, std::int32_t node, bool as_primary) const;

 private:
  void follow_channel(std::size_t c, double give, double rate);

  const EndState& ends_;
  std::vector<double> learnt_;     ///< [node][channel]: slopes of the deviations, times the nodes
  std::vector<double> offsets_;    ///< [node][channel]: added to the values
  std::vector<double> stiffness_;  ///< by channel: score for the square of a node's value
  std::vector<double> nothing_;    ///< amounts
};

// What it costs the reserve that a secondary lies on a node. The true reserve is the largest entry
// of its peers, so that of several large ones only the last that leaves gains anything. Here the
// next largest count too, less and less: a node with few large ones lets them go, and
// one with many takes more for next to nothing.

class ReservePrices {
 public:
  explicit ReservePrices(const EndState& ends);

  /// The largest entry counts `first` times, each further one `fall` times as much as the one
  /// before. 1 and 0: the true reserve.
  void set_weights(double first, double fall);
  /// The node's peers have changed.
  void read(std::int32_t node);
  /// The prices below are this mirrored instance's, with all others where they are.
  void lift(std::size_t i);
  /// In score, if nothing else on the node has the same primary.
  [[nodiscard]] double alone_on(std::int32_t node) const;
  /// What it costs more since something has.
  [[nodiscard]] double surcharge(const Spot& spot) const;

 private:
  static constexpr std::size_t kRanks = 8;
  /// MiB, falling; between a first that is above all and a last that is 0.
  using Largest = std::array<float, kRanks + 2>;

  static Largest with(const Largest& largest, float entry);
  static Largest without(const Largest& largest, float entry);
  [[nodiscard]] double price(std::int32_t node, const Largest& largest, float entry) const;
  [[nodiscard]] float entry_of(const Spot& spot) const;
  [[nodiscard]] const Largest& others_on(std::int32_t node) const {
    return node == lifted_.secondary ? left_behind_ : largest_[static_cast<std::size_t>(node)];
  }

  const EndState& ends_;
  std::array<float, kRanks> weights_{};
  std::vector<Largest> largest_;  ///< by node
  Spot lifted_;
  float need_ = 0;
  float companions_ = 0;  ///< what is left of its entry
  Largest left_behind_{};
};

namespace {

constexpr double kLearning = 20;           // so often prices are renewed in a draft
constexpr double kFastestLearning = 0.05;  // in one sweep
constexpr double kTollLearning = 0.02;     // at least: else tolls lag behind the nodes

/// The price of a step or of a MiB, which rises while more is used than the limit allows.
class LimitPrice {
 public:
  LimitPrice(std::int64_t limit, double usual)
      : per_unit_(1 / std::max(1.0, static_cast<double>(limit))),
        usual_(usual),
        learnt_(usual / 2) {}

  [[nodiscard]] double at(std::int64_t used) const {
    return std::max(0.0, learnt_ + usual_ * (static_cast<double>(used) * per_unit_ - 1));
  }
  void follow(std::int64_t used, double rate) {
    learnt_ += std::max(kTollLearning, rate) * (at(used) - learnt_);
  }

 private:
  double per_unit_;
  double usual_;
  double learnt_;
};

double mean_copy_mib(const EndState& ends) {
  double sum = 1;
  for (std::size_t i = 0; i < ends.count(); ++i) sum += static_cast<double>(ends.copy_mib(i));
  return sum / static_cast<double>(ends.count());
}

class Draft {
 public:
  Draft(EndState& ends, const WalkOptions& options, std::uint64_t seed)
      : ends_(ends),
        own_(options.prices),
        rnd_(seed),
        nodes_(ends),
        reserves_(ends),
        crowding_(ends),
        steps_(options.most.steps, nodes_.usual()),
        mib_(options.most.mib, nodes_.usual() / mean_copy_mib(ends) / 2) {
    for (std::size_t k = 0; k < noise_.size(); ++k)
      noise_[k] =
          std::log(-std::log((static_cast<double>(k) + 0.5) / static_cast<double>(noise_.size())));
    for (std::size_t i = 0; i < ends.count(); ++i) by_need_.push_back(i);
    std::ranges::stable_sort(by_need_, {}, [&](std::size_t i) { return ends.need(i); });
    for (std::size_t i = 0; i < ends.count(); ++i) {
      const auto first = std::ranges::lower_bound(by_need_, ends.need(i), {},
                                                  [&](std::size_t k) { return ends.need(k); });
      smaller_.push_back(static_cast<std::size_t>(first - by_need_.begin()));
    }
  }

  void sweep(const Temper& temper, double progress) {
    temperature_ = nodes_.usual() * temper.temperature.at(progress);
    const double rate = std::min(kFastestLearning, kLearning * (progress - progress_));
    nodes_.follow(temper.give.at(progress), rate);
    crowding_.follow(rate);
    progress_ = progress;
    reserves_.set_weights(temper.largest_entry.at(progress), temper.next_entry.at(progress));
    steps_.follow(ends_.total().steps, rate);
    mib_.follow(ends_.total().mib, rate);
    for (std::size_t i = 0; i < ends_.count(); ++i) {
      ends_.is_mirrored(i) ? choose_pair(i) : choose_node(i);
    }
  }

  [[nodiscard]] Prices tolls() const {
    return {steps_.at(ends_.total().steps), mib_.at(ends_.total().mib)};
  }

 private:
  /// A node for one end of an instance.
  struct Bid {
    std::int32_t node = -1;
    double price = kInfinity;
  };
  struct Offer {
    Spot spot;
    double price;
  };

  [[nodiscard]] std::int32_t any_node() {
    return static_cast<std::int32_t>(rnd_.index(ends_.target_count()));
  }
  /// Where as much is reserved already.
  [[nodiscard]] std::int32_t any_reserving(std::size_t i) {
    const Spot& other = ends_.spot(by_need_[smaller_[i] + rnd_.index(ends_.count() - smaller_[i])]);
    return other.secondary < 0 ? other.primary : other.secondary;
  }

  Bid bid(std::size_t i, std::int32_t node, bool as_primary) {
    if (std::cmp_greater_equal(node, ends_.target_count()))
      return {node, weight_of(MetricId::OfflineAll) +
                        (as_primary ? weight_of(MetricId::OfflinePrimary) : 0)};
    return {node, nodes_.of(i, node, as_primary) +
                      crowding_.rent(i, static_cast<std::size_t>(node), as_primary) +
                      (as_primary ? 0 : reserves_.alone_on(node)) +
                      temperature_ * noise_[rnd_.index(noise_.size())]};
  }

  /// The cheapest away from home, of where this end is, where the other is, and these.
  Bid best_abroad(std::size_t i, bool as_primary, const std::array<std::int32_t, 2>& others,
                  Bid& now) {
    const Spot& home = ends_.home(i);
    const Spot& spot = ends_.spot(i);
    const auto is_abroad = [&](std::int32_t node) {
      return node != home.primary && node != home.secondary;
    };
    Bid best;
    if (const std::int32_t node = as_primary ? spot.primary : spot.secondary; is_abroad(node))
      best = now = bid(i, node, as_primary);
    const auto look = [&](std::int32_t node) {
      if (node < 0 || !is_abroad(node) || std::cmp_greater_equal(node, ends_.target_count()))
        return;
      const Bid next = bid(i, node, as_primary);
      if (next.price < best.price) best = next;
    };
    look(as_primary ? spot.secondary : spot.primary);
    for (const std::int32_t node : others) look(node);
    return best;
  }

  [[nodiscard]] double price_of(const Cost& cost) const {
    return prices_.per_step * static_cast<double>(cost.steps) +
           prices_.per_mib * static_cast<double>(cost.mib);
  }
  void read_prices() {
    const Prices toll = tolls();
    prices_ = {own_.per_step + toll.per_step, own_.per_mib + toll.per_mib};
  }

  void choose_node(std::size_t i) {
    read_prices();
    const Bid home = bid(i, ends_.home(i).primary, true);
    Bid now = home;
    const Bid abroad = best_abroad(i, true, {any_node(), any_node()}, now);
    std::array offers{Offer{{home.node}, home.price},
                      Offer{{abroad.node}, abroad.price + prices_.per_step}};
    take_best(i, offers, now.price + price_of(ends_.cost(i)));
  }

  void choose_pair(std::size_t i) {
    read_prices();
    reserves_.lift(i);
    const Spot& home = ends_.home(i);
    const Spot& spot = ends_.spot(i);
    const Bid runs = bid(i, home.primary, true);
    const Bid takes_over = bid(i, home.secondary, true);
    const Bid mirrors = bid(i, home.secondary, false);
    const Bid steps_back = bid(i, home.primary, false);
    Bid primary_now = spot.primary == home.primary ? runs : takes_over;
    Bid secondary_now = spot.secondary == home.secondary ? mirrors : steps_back;
    const Bid primary = best_abroad(i, true, {any_node(), any_node()}, primary_now);
    const Bid secondary = best_abroad(i, false, {any_node(), any_reserving(i)}, secondary_now);
    const double copy = price_of({1, ends_.copy_mib(i)});
    const auto offer = [](const Bid& a, const Bid& b, double way) {
      return Offer{{a.node, b.node}, a.price + b.price + way};
    };
    std::array offers{offer(runs, mirrors, 0),
                      offer(takes_over, steps_back, prices_.per_step),
                      offer(runs, secondary, copy),
                      offer(takes_over, secondary, copy),
                      offer(primary, mirrors, copy),
                      offer(primary, steps_back, copy),
                      offer(primary, secondary, 2 * copy)};
    const double staying = primary_now.price + secondary_now.price + price_of(ends_.cost(i)) +
                           reserves_.surcharge(spot);
    // Others may have barred the way since it came here: a detour takes two steps more.
    take_best(i, offers, staying + (ends_.can_pass(i, spot) ? 0 : 2 * copy));
  }

  /// The cheapest that is cheaper than staying, once all is counted.
  void take_best(std::size_t i, std::span<Offer> offers, double staying) {
    for (;;) {
      Offer& best = *std::ranges::min_element(offers, {}, &Offer::price);
      if (!(best.price < staying) || move(i, best.spot, staying - best.price)) return;
      best.price = kInfinity;
    }
  }

  bool move(std::size_t i, const Spot& to, double gain) {
    const Spot from = ends_.spot(i);
    const auto has_room = [&](std::int32_t node, bool as_primary) {
      const auto at = static_cast<std::size_t>(node);
      if (node < 0 || ends_.has_room(i, at, as_primary)) return true;
      crowding_.refuse(i, at, gain);
      return false;
    };
    if (to == from || !has_room(to.primary, true) || !has_room(to.secondary, false) ||
        !ends_.may_be(i, to))
      return false;
    if (to.secondary >= 0) gain -= reserves_.surcharge(to);
    if (gain <= 0) return false;
    const double before = ends_.faults() + ends_.walls();
    ends_.place(i, to);
    if (ends_.faults() + ends_.walls() - before >= gain) {
      ends_.take_back();
      return false;
    }
    ends_.keep();
    if (to.secondary < 0) return true;
    reserves_.read(from.secondary);
    reserves_.read(to.secondary);
    return true;
  }

  EndState& ends_;
  Prices own_;
  Prices prices_;  ///< with the tolls
  Random rnd_;
  NodePrices nodes_;
  ReservePrices reserves_;
  Crowding crowding_;
  LimitPrice steps_;
  LimitPrice mib_;
  /// Gumbel's distribution: the least of prices with it is drawn as by Boltzmann's weights.
  std::array<double, 256> noise_{};
  double progress_ = 0;
  double temperature_ = 0;
  std::vector<std::size_t> by_need_;  ///< instances, rising
  std::vector<std::size_t> smaller_;  ///< by instance: how many need less
};

}  // namespace

Drafted draft(EndState& ends, const WalkOptions& options, const Temper& temper, std::uint64_t seed,
              const Clock& clock) {
  if (ends.count() == 0 || ends.target_count() < 2) return {};
  ends.watch_passage();
  Draft draft(ends, options, seed);
  const Pace pace(options.trials, options.until, clock);
  std::int64_t trials = 0;
  while (const auto progress = pace.progress(trials)) {
    draft.sweep(temper, *progress);
    trials += static_cast<std::int64_t>(ends.count());
    if (options.seen) options.seen(ends.score(), trials);
  }
  ends.set_hardness(1);  // sums up anew
  return {draft.tolls(), trials};
}

namespace {

constexpr double kRent = 3;  // times what is missed

}  // namespace

Crowding::Crowding(const EndState& ends)
    : ends_(ends), rents_(ends.node_count()), missed_(ends.node_count()) {
  Both sum{1, 1};
  for (std::size_t i = 0; i < ends.count(); ++i) {
    sizes_.push_back(
        {ends.memory(i), ends.is_mirrored(i) ? static_cast<double>(ends.copy_mib(i)) : 0});
    sum = {sum.memory + sizes_[i].memory, sum.disk + sizes_[i].disk};
  }
  const auto count = static_cast<double>(ends.count());
  for (Both& size : sizes_) size = {size.memory * count / sum.memory, size.disk * count / sum.disk};
}

void Crowding::refuse(std::size_t i, std::size_t node, double gain) {
  const auto what = ends_.has_disk(i, node) ? &Both::memory : &Both::disk;
  missed_[node].*what = std::max(missed_[node].*what, gain / std::max(1.0, sizes_[i].*what));
}

void Crowding::follow(double rate) {
  for (std::size_t node = 0; node < rents_.size(); ++node) {
    for (const auto what : {&Both::memory, &Both::disk})
      rents_[node].*what +=
          rate * (kRent * std::exchange(missed_[node].*what, 0) - rents_[node].*what);
  }
}

namespace {

/// Neighbours in a row, in one register.
using Two = double __attribute__((vector_size(2 * sizeof(double))));
Two two_at(const double* row) {
  Two two;
  std::memcpy(&two, row, sizeof two);
  return two;
}

}  // namespace

NodePrices::NodePrices(const EndState& ends)
    : ends_(ends),
      learnt_(ends.target_count() * ends.width()),
      offsets_(learnt_.size()),
      stiffness_(ends.width()),
      nothing_(ends.width()) {}

double NodePrices::usual() const {
  double sum = 0;
  for (std::size_t c = 0; c < ends_.width(); ++c) {
    const EndState::Channel channel = ends_.channel(c);
    sum += channel.weight * channel.usual * channel.share;
  }
  return sum;
}

void NodePrices::follow(double give, double rate) {
  for (std::size_t c = 0; c < ends_.width(); ++c) follow_channel(c, give, rate);
}

void NodePrices::follow_channel(std::size_t c, double give, double rate) {
  const EndState::Channel channel = ends_.channel(c);
  if (channel.weight == 0) return;
  const double flat = give * channel.usual;
  const auto seen = [&](std::size_t node) {
    return ends_.scales(node)[c] == 0 ? 0
                                      : ends_.values(node)[c] + offsets_[node * ends_.width() + c];
  };
  double squares = 0;
  for (std::size_t node = 0; node < ends_.target_count(); ++node) {
    const std::size_t at = node * ends_.width() + c;
    offsets_[at] = flat * learnt_[at] - channel.mean;
    squares += seen(node) * seen(node);
  }
  const double steepness = 1 / std::max(flat, std::sqrt(squares * channel.share));
  stiffness_[c] = channel.weight * channel.share * steepness / 2;
  for (std::size_t node = 0; node < ends_.target_count(); ++node) {
    double& learnt = learnt_[node * ends_.width() + c];
    learnt += rate * (seen(node) * steepness - learnt);
  }
}

double NodePrices::of(std::size_t i, std::int32_t node, bool as_primary) const {
  const auto at = static_cast<std::size_t>(node);
  const Spot& now = ends_.spot(i);
  const bool is_there = node == now.primary || node == now.secondary;
  const double* own = is_there ? ends_.amounts(i, at, node == now.primary) : nothing_.data();
  const double* amounts = ends_.amounts(i, at, as_primary);
  const double* values = ends_.values(at);
  const double* scales = ends_.scales(at);
  const double* offsets = &offsets_[at * ends_.width()];
  Two sum{};
  for (std::size_t c = 0; c < ends_.width(); c += 2) {
    const Two change = two_at(amounts + c) * two_at(scales + c);
    const Two without =
        two_at(values + c) + two_at(offsets + c) - two_at(own + c) * two_at(scales + c);
    sum += two_at(&stiffness_[c]) * change * (2 * without + change);
  }
  return sum[0] + sum[1];
}

namespace {

/// Neighbouring ranks, in one register: no branch depends on an entry.
using Four = float __attribute__((vector_size(4 * sizeof(float))));
Four four_at(const float* ranks) {
  Four four;
  std::memcpy(&four, ranks, sizeof four);
  return four;
}

/// These ranks once the entry has taken its place.
Four inserted(const float* ranks, float entry) {
  const Four all = Four{} + entry;
  const Four above = four_at(ranks - 1);
  const Four here = four_at(ranks);
  const Four comes = above < all ? above : all;
  return here > comes ? here : comes;
}

}  // namespace

ReservePrices::ReservePrices(const EndState& ends) : ends_(ends), largest_(ends.node_count()) {
  for (std::size_t node = 0; node < largest_.size(); ++node) read(static_cast<std::int32_t>(node));
}

void ReservePrices::set_weights(double first, double fall) {
  for (float& weight : weights_) {
    weight = static_cast<float>(weight_of(MetricId::ReservedTotal) * first);
    first *= fall;
  }
}

ReservePrices::Largest ReservePrices::with(const Largest& largest, float entry) {
  Largest result = largest;
  for (std::size_t rank = 1; rank <= kRanks; rank += 4) {
    const Four four = inserted(&largest[rank], entry);
    std::memcpy(&result[rank], &four, sizeof four);
  }
  return result;
}

ReservePrices::Largest ReservePrices::without(const Largest& largest, float entry) {
  Largest result = largest;
  for (std::size_t rank = 1; rank <= kRanks; rank += 4) {
    const Four here = four_at(&largest[rank]);
    const Four four = here > entry ? here : four_at(&largest[rank + 1]);
    std::memcpy(&result[rank], &four, sizeof four);
  }
  return result;
}

void ReservePrices::read(std::int32_t node) {
  Largest largest{std::numeric_limits<float>::max()};
  for (const auto& [primary, memory] : ends_.peers(static_cast<std::size_t>(node)))
    largest = with(largest, static_cast<float>(memory));
  largest_[static_cast<std::size_t>(node)] = largest;
}

float ReservePrices::entry_of(const Spot& spot) const {
  for (const auto& [primary, memory] : ends_.peers(static_cast<std::size_t>(spot.secondary))) {
    if (primary == spot.primary) return static_cast<float>(memory);
  }
  return 0;
}

void ReservePrices::lift(std::size_t i) {
  lifted_ = ends_.spot(i);
  need_ = static_cast<float>(ends_.need(i));
  const float entry = entry_of(lifted_);
  companions_ = entry - need_;
  left_behind_ = without(largest_[static_cast<std::size_t>(lifted_.secondary)], entry);
  if (companions_ > 0) left_behind_ = with(left_behind_, companions_);
}

double ReservePrices::price(std::int32_t node, const Largest& largest, float entry) const {
  Four sum{};
  for (std::size_t rank = 1; rank <= kRanks; rank += 4)
    sum +=
        four_at(&weights_[rank - 1]) * (inserted(&largest[rank], entry) - four_at(&largest[rank]));
  return static_cast<double>((sum[0] + sum[2]) + (sum[1] + sum[3])) *
         ends_.share_of_mib(static_cast<std::size_t>(node));
}

double ReservePrices::alone_on(std::int32_t node) const {
  return price(node, others_on(node), need_);
}

double ReservePrices::surcharge(const Spot& spot) const {
  const float companions = spot == lifted_ ? companions_ : entry_of(spot);
  if (companions <= 0) return 0;
  const std::int32_t node = spot.secondary;
  const Largest rest = without(others_on(node), companions);
  return price(node, rest, companions + need_) - price(node, rest, companions) - alone_on(node);
}

}  // namespace ballast::ganeti
