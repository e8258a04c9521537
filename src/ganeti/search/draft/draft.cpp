// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/draft/draft.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <span>
#include <utility>

#include "ballast/core/numbers.hpp"
#include "ballast/ganeti/search/walk/pace.hpp"
#include "crowding.hpp"
#include "node_prices.hpp"
#include "reserve_prices.hpp"

namespace ballast::ganeti {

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

}  // namespace ballast::ganeti
