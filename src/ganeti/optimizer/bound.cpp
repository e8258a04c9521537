// SPDX-License-Identifier: BSD-2-Clause
// Lower bounds of the score.
#include "ganeti/optimizer/ascent.hpp"

#include <algorithm>
#include <cmath>
#include <deque>
#include <limits>
#include <span>
#include <utility>

#include "ganeti/optimizer/bound.hpp"
#include "ganeti/optimizer/relaxation.hpp"
#include "ganeti/score/metrics.hpp"
#include "plan/ganeti_metrics.hpp"

namespace ballast::ganeti {
namespace {

using enum MetricId;
using bound::is_one;
using bound::may_move;

// With loads of 1, these deviations are that of the number of primaries, and this one that of all.
constexpr double kOfPrimaries = weight_of(CpuLoad) + weight_of(MemLoad) + weight_of(NetLoad);
constexpr double kOfAttached = weight_of(DiskLoad);
constexpr double kOfSecondaries = std::min(kOfPrimaries, kOfAttached);
// The deviation of whole things that are spread evenly is at most 1/2: an instance left on an
// offline node costs more than evenness can gain by it.
static_assert(kOfPrimaries + kOfAttached <= weight_of(OfflinePrimary) + weight_of(OfflineAll) &&
              kOfAttached <= weight_of(OfflineAll));
constexpr double kSafety = 1 - 1e-9;  // the sums here and in the score round differently

// Deviation of `total` equal things spread over `count` nodes as evenly as whole things can be.
double even_deviation(std::int64_t total, std::int64_t count) {
  const std::int64_t rest = total % count;
  return std::sqrt(static_cast<double>(rest * (count - rest))) / static_cast<double>(count);
}

struct Counts {
  std::int64_t online = 0;               ///< nodes
  std::int64_t primaries = 0;            ///< on all nodes
  std::int64_t attached = 0;             ///< primaries and secondaries on all nodes
  std::int64_t primaries_that_stay = 0;  ///< on offline nodes
  std::int64_t attached_that_stay = 0;   ///< on offline nodes
  bool is_all_online = true;             ///< no offline node has an instance
  bool are_loads = true;                 ///< all four loads of each instance are 1
};

void count_node(const Cluster& cluster, const State& state, NodeId node, Counts& counts) {
  const NodeState& on = state[node];
  const bool is_offline = cluster[node].is_offline;
  const auto primaries = static_cast<std::int64_t>(on.primaries.size());
  const auto attached = primaries + static_cast<std::int64_t>(on.secondaries.size());
  counts.primaries += primaries;
  counts.attached += attached;
  for (const InstanceId id : on.primaries) counts.are_loads &= is_one(cluster[id].load);
  if (!is_offline) {
    ++counts.online;
    const auto of_primaries = static_cast<double>(primaries);
    const Load expected{of_primaries, of_primaries, static_cast<double>(attached), of_primaries};
    counts.are_loads &= on.load == expected;
    return;
  }
  counts.is_all_online = counts.is_all_online && attached == 0;
  for (const InstanceId id : on.primaries) {
    if (may_move(cluster[id])) continue;
    ++counts.primaries_that_stay;
    ++counts.attached_that_stay;
  }
  for (const InstanceId id : on.secondaries)
    counts.attached_that_stay += may_move(cluster[id]) ? 0 : 1;
}

/// What instances cost that cannot leave an offline node.
double stays_score(const Counts& counts) {
  return weight_of(OfflinePrimary) * static_cast<double>(counts.primaries_that_stay) +
         weight_of(OfflineAll) * static_cast<double>(counts.attached_that_stay);
}

double& part_of(Bound& bound, BoundPart part) {
  return bound.parts[static_cast<std::size_t>(part)];
}

/// Even numbers of instances and the reserve that they make necessary, above what stays.
Bound least_spread(const Cluster& cluster, const State& state, const Part& part,
                   const Counts& counts) {
  const double reserved = bound::least_reserve_score(cluster, state, part);
  Bound least;
  least.score = part_of(least, BoundPart::Reserve) = reserved;
  if (!counts.are_loads) return least;
  const double primaries =
      even_deviation(counts.primaries - counts.primaries_that_stay, counts.online);
  const double attached =
      even_deviation(counts.attached - counts.attached_that_stay, counts.online);
  const double even = kOfPrimaries * primaries + kOfAttached * attached;
  // A number of secondaries is one of all less one of primaries, and so are deviations at most:
  // as many of primaries and of all as there are of the fewer are not below as many of secondaries.
  const double besides = counts.is_all_online ? (kOfPrimaries - kOfSecondaries) * primaries : 0;
  const double spread =
      bound::least_reserve_and_spread(cluster, state, part, {even, besides, kOfSecondaries});
  least.score = std::max(even + reserved, spread);
  part_of(least, BoundPart::Primaries) = kOfPrimaries * primaries;
  part_of(least, BoundPart::Attached) = kOfAttached * attached;
  part_of(least, BoundPart::Reserve) = least.score - even;
  return least;
}

/// The same by the relaxation, which joins all deviations. A placement that leaves one more on an
/// offline node is not in it, and costs that much.
Bound least_joined(const bound::Relaxation& relaxation, const Counts& counts,
                   const BoundOptions& within) {
  const bound::LeastRelaxed relaxed = bound::least_relaxed(relaxation, within);
  Bound least;
  least.score = relaxed.score;
  if (!counts.is_all_online) least.score = std::min(least.score, weight_of(OfflineAll));
  constexpr auto kFirst = static_cast<std::size_t>(BoundPart::Memory);
  double rest = least.score;
  for (std::size_t side = 0; side <= bound::kReserve; ++side) {
    least.parts[kFirst + side] = bound::weight_of_side(relaxation, side) * relaxed.at[side];
    rest -= least.parts[kFirst + side];
  }
  part_of(least, BoundPart::Reserve) = std::max(0.0, rest);
  return least;
}

void count_instances(const Cluster& cluster, const Part& part, Bound& bound) {
  for (const InstanceId id : part.instances) {
    const Instance& instance = cluster[id];
    ++bound.instances;
    bound.immovable += may_move(instance) ? 0 : 1;
    if (has_secondary(instance.disk_template) && instance.uses_secondary_memory())
      bound.largest_need_mib = std::max(bound.largest_need_mib, instance.memory_mib);
  }
}

}  // namespace

Bound least_possible_score(const Cluster& cluster, const State& state, const Part& part,
                           const BoundOptions& options) {
  Counts counts;
  for (const NodeId node : part.nodes) count_node(cluster, state, node, counts);
  if (counts.online == 0) return {};
  const double stays = stays_score(counts);
  const double known = std::min(options.known, full_score(cluster, state, part.nodes)) - stays;
  Bound least = least_spread(cluster, state, part, counts);
  const auto relaxation = bound::relaxation_of(cluster, state, part);
  if (relaxation && least.score < known) {
    BoundOptions within = options;
    within.known = known;
    const Bound joined = least_joined(*relaxation, counts, within);
    if (joined.score > least.score) least = joined;
  }
  if (relaxation) least.fullest = bound::fullest_of(cluster, state, part, *relaxation);
  least.score = std::max(0.0, (stays + least.score) * kSafety);
  part_of(least, BoundPart::OnOfflineNodes) = stays;
  least.attached_offline = counts.attached_that_stay;
  count_instances(cluster, part, least);
  return least;
}

// The bound of plans with so many steps and so much data: docs/internals/bound.md, section 6.

namespace bound {
namespace {

constexpr std::int64_t kLooksWithin = 300;
constexpr std::int64_t kWorkOfMover = 3;  // at one look
constexpr double kFirstSoftness = 0.1;    // of what a usual move changes
constexpr double kLastSoftness = 0.003;

/// Returns the least, and turns the costs into shares that add up to 1: the cheaper, the larger.
double choose_softly(std::span<double> costs, double softness) {
  const double least = *std::ranges::min_element(costs);
  double sum = 0;
  for (double& cost : costs) {
    const double above = (cost - least) / softness;
    cost = above > 12 ? 0 : std::exp(-above);
    sum += cost;
  }
  for (double& share : costs) share /= sum;
  return least;
}

/// A multiplier that climbs along the slope of the bound, with momentum.
struct Multiplier {
  double value = 0;
  double before = 0;
  double slope = 0;

  void climb(double rate) { value += 0.9 * (value - std::exchange(before, value)) + rate * slope; }
  void climb_above_zero(double rate) {
    climb(rate);
    value = std::max(0.0, value);
  }
};

/// An instance that may move. Nodes count as in `hosts_`.
struct Mover {
  std::array<std::size_t, 2> home{};  ///< primary, secondary
  bool is_mirrored = false;
  double need = 0;
  double copy_mib = 0;
  std::array<Multiplier, 2> rent{};  ///< for a secondary on each of these nodes
};

struct Host {
  Multiplier primary;   ///< for each of them here
  Multiplier attached;  ///< for each primary and secondary
  double fixed_primaries = 0;
  double fixed_attached = 0;
  double fixed_need = 0;
  double per_reserved_mib = 0;
  std::vector<std::pair<double, Multiplier*>> tenants{};  ///< need and rent, by rising need

  [[nodiscard]] double primary_price() const { return primary.value + attached.value; }
  void take(double primaries, double secondaries) {
    primary.slope += primaries;
    attached.slope += primaries + secondaries;
  }
};

/// What the cheapest node costs, and how many go there.
struct Abroad {
  double price = 0;
  double count = 0;
  std::vector<double> shares;  ///< by online node
};

class LimitedDual {
 public:
  LimitedDual(const Cluster& cluster, const State& state, const Part& part, const Amounts& weights,
              const PlanLimits& limits)
      : weights_(weights),
        most_steps_(static_cast<double>(limits.steps)),
        most_mib_(static_cast<double>(limits.mib)),
        index_(cluster.nodes.size()) {
    for (const bool is_offline : {false, true}) {
      online_ = hosts_.size();
      for (const NodeId node : part.nodes) {
        if (cluster[node].is_offline == is_offline) add_host(cluster, state, node);
      }
    }
    for (const InstanceId id : part.instances) add_instance(cluster[id], state[id]);
    for (Mover& mover : movers_) {
      for (std::size_t end = 0; end < 2 && mover.need > 0; ++end)
        hosts_[mover.home[end]].tenants.emplace_back(mover.need, &mover.rent[end]);
    }
    for (Host& host : hosts_)
      std::ranges::stable_sort(host.tenants, {}, [](const auto& one) { return one.first; });
  }

  double best_of(const BoundOptions& options) {
    const double usual = usual_move();
    if (movers_.empty() || !(usual > 0)) return 0;
    const std::int64_t looks =
        std::min(kLooksWithin, options.work / kWorkOfMover / std::ssize(movers_));
    double best = 0;
    for (std::int64_t k = 0; k < looks; ++k) {
      if (options.is_cancelled && options.is_cancelled()) break;
      const double progress = static_cast<double>(k) / static_cast<double>(looks);
      softness_ = usual * kFirstSoftness * std::pow(kLastSoftness / kFirstSoftness, progress);
      best = std::max(best, look());
      climb();
    }
    return best;
  }

 private:
  void add_host(const Cluster& cluster, const State& state, NodeId node) {
    index_[node.index()] = hosts_.size();
    Host& host = hosts_.emplace_back();
    host.fixed_primaries = static_cast<double>(state[node].primaries.size());
    host.fixed_attached =
        host.fixed_primaries + static_cast<double>(state[node].secondaries.size());
    if (cluster[node].is_offline) {
      host.primary.value = weight_of(MetricId::OfflinePrimary);
      host.attached.value = weight_of(MetricId::OfflineAll);
    } else {
      host.per_reserved_mib = weight_of(MetricId::ReservedTotal) / cluster[node].total_mem;
    }
  }

  void add_instance(const Instance& instance, const Placement& at) {
    if (instance.is_forthcoming) return;
    Mover mover{{index_[at.primary.index()]}, has_secondary(instance.disk_template)};
    if (mover.is_mirrored) {
      mover.home[1] = index_[at.secondary.index()];
      mover.need = need_of(instance);
      mover.copy_mib = static_cast<double>(instance.disk_mib);
    }
    Host& mirror = hosts_[mover.home[1]];
    if (!may_move(instance)) {
      mirror.fixed_need = std::max(mirror.fixed_need, mover.need);
      return;
    }
    --hosts_[mover.home[0]].fixed_primaries;
    --hosts_[mover.home[0]].fixed_attached;
    if (mover.is_mirrored) --mirror.fixed_attached;
    squared_mib_ += mover.copy_mib * mover.copy_mib;
    movers_.push_back(mover);
  }

  [[nodiscard]] std::span<Host> online() { return std::span(hosts_).first(online_); }

  [[nodiscard]] double usual_move() const {
    double usual = (weights_[index_of(Amount::Primaries)] + weights_[index_of(Amount::Attached)]) /
                   static_cast<double>(online_);
    for (const Mover& mover : movers_)
      usual +=
          mover.need * hosts_[mover.home[1]].per_reserved_mib / static_cast<double>(movers_.size());
    return usual;
  }

  /// The bound by the multipliers as they are; sets their slopes.
  double look() {
    step_.slope = -most_steps_;
    mib_.slope = -most_mib_;
    double bound = step_.value * step_.slope + mib_.value * mib_.slope;
    for (Host& host : hosts_) {
      host.primary.slope = host.fixed_primaries;
      host.attached.slope = host.fixed_attached;
      bound +=
          host.primary.value * host.fixed_primaries + host.attached.value * host.fixed_attached;
    }
    primaries_ = abroad([](const Host& host) { return host.primary_price(); });
    secondaries_ = abroad([](const Host& host) { return host.attached.value; });
    for (Mover& mover : movers_)
      bound += mover.is_mirrored ? choose_pair(mover) : choose_node(mover);
    for (std::size_t n = 0; n < online_; ++n)
      hosts_[n].take(primaries_.count * primaries_.shares[n],
                     secondaries_.count * secondaries_.shares[n]);
    for (Host& host : hosts_) bound += choose_reserve(host);
    return bound;
  }

  template <class Price>
  Abroad abroad(Price price) {
    Abroad all;
    for (const Host& host : online()) all.shares.push_back(price(host));
    all.price = choose_softly(all.shares, softness_ / 3);
    return all;
  }

  double choose_node(const Mover& mover) {
    Host& home = hosts_[mover.home[0]];
    std::array ways{home.primary_price(), primaries_.price + step_.value};
    const double least = choose_softly(ways, softness_);
    home.take(ways[0], 0);
    primaries_.count += ways[1];
    step_.slope += ways[1];
    return least;
  }

  // A move has one target: each new node takes a step and a copy.
  double choose_pair(Mover& mover) {
    Host& a = hosts_[mover.home[0]];
    Host& b = hosts_[mover.home[1]];
    const double copy = step_.value + mib_.value * mover.copy_mib;
    const std::array runs{a.primary_price(), b.primary_price(), primaries_.price + copy};
    const std::array mirrors{a.attached.value + mover.rent[0].value,
                             b.attached.value + mover.rent[1].value, secondaries_.price + copy};
    std::array ways{runs[0] + mirrors[1], runs[1] + mirrors[0] + step_.value,
                    runs[0] + mirrors[2], runs[1] + mirrors[2],
                    runs[2] + mirrors[0], runs[2] + mirrors[1],
                    runs[2] + mirrors[2]};
    const double least = choose_softly(ways, softness_);
    const auto [a_b, b_a, a_new, b_new, new_a, new_b, new_new] = ways;
    a.take(a_b + a_new, b_a + new_a);
    b.take(b_a + b_new, a_b + new_b);
    mover.rent[0].slope = b_a + new_a;
    mover.rent[1].slope = a_b + new_b;
    primaries_.count += new_a + new_b + new_new;
    secondaries_.count += a_new + b_new + new_new;
    const double copies = 1 - a_b - b_a + new_new;
    step_.slope += copies + b_a;
    mib_.slope += copies * mover.copy_mib;
    return least;
  }

  /// The node earns the rents of all that its reserve would do for.
  double choose_reserve(Host& host) {
    levels_.assign(1, host.per_reserved_mib * host.fixed_need);
    double rents = 0;
    for (const auto& [need, rent] : host.tenants) {
      rents += rent->value;
      levels_.push_back(host.per_reserved_mib * std::max(need, host.fixed_need) - rents);
    }
    const double least = choose_softly(levels_, softness_);
    double covered = 0;
    for (std::size_t k = host.tenants.size(); k > 0; --k) {
      covered += levels_[k];
      host.tenants[k - 1].second->slope -= covered;
    }
    return least;
  }

  // The more choices hang on a multiplier, the slower it goes.
  void climb() {
    const auto movers = static_cast<double>(movers_.size());
    const double on_node = softness_ / std::max(4.0, movers / static_cast<double>(online_));
    climb_count(&Host::primary, Amount::Primaries, 0.3 * on_node);
    climb_count(&Host::attached, Amount::Attached, 0.3 * on_node);
    for (Host& host : online()) {
      for (const auto& [need, rent] : host.tenants) rent->climb_above_zero(4 * on_node);
    }
    step_.climb_above_zero(softness_ / movers);
    mib_.climb_above_zero(softness_ / squared_mib_);
  }

  /// What the proof needs: they add up to 0, and their squares to at most weight^2 / n.
  void climb_count(Multiplier Host::* of, Amount count, double rate) {
    const auto n = static_cast<double>(online_);
    double mean = 0;
    for (Host& host : online()) {
      (host.*of).climb(rate);
      mean += (host.*of).value / n;
    }
    double squares = 0;
    for (Host& host : online()) {
      (host.*of).value -= mean;
      squares += (host.*of).value * (host.*of).value;
    }
    const double length = std::sqrt(n * squares);
    const double weight = weights_[index_of(count)];
    if (length <= weight) return;
    for (Host& host : online()) (host.*of).value *= weight / length;
  }

  Amounts weights_;
  double most_steps_;
  double most_mib_;
  std::vector<std::size_t> index_;  ///< by NodeId
  std::vector<Host> hosts_;         ///< the online ones first
  std::size_t online_ = 0;
  std::vector<Mover> movers_;
  double squared_mib_ = 1;
  Multiplier step_;
  Multiplier mib_;
  double softness_ = 0;
  Abroad primaries_;
  Abroad secondaries_;
  std::vector<double> levels_;
};

}  // namespace
}  // namespace bound

double least_score_within(const Cluster& cluster, const State& state, const Part& part,
                          const PlanLimits& limits, const BoundOptions& options) {
  constexpr double kRounding = 1e-7;  // of a sum over all instances
  const auto relaxation = bound::relaxation_of(cluster, state, part);
  const auto is_odd = [&](InstanceId id) {
    return !cluster[id].is_forthcoming &&
           (cluster[id].disk_mib < 0 || cluster[id].memory_mib < 0 ||
            has_secondary(cluster[id].disk_template) == state[id].secondary.is_none());
  };
  if (!relaxation || std::ranges::any_of(part.instances, is_odd)) return 0;
  const double least =
      bound::LimitedDual(cluster, state, part, relaxation->weight, limits).best_of(options);
  return std::max(0.0, least - kRounding * (1 + least));
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::bound {
namespace {

constexpr std::array kSoftness{0.02, 0.004, 0.0008, 0.0002};  // of score
constexpr int kRounds = 200;                                  // at each of them
constexpr int kShorter = 20;                                  // tries along one direction
constexpr std::size_t kRemembered = 24;
constexpr double kEnough = 3e-8;  // of score, that rounds must gain

using Vector = std::vector<double>;

double inner_product(const Vector& a, const Vector& b) {
  double sum = 0;
  for (std::size_t i = 0; i < a.size(); ++i) sum += a[i] * b[i];
  return sum;
}

void add_scaled(Vector& to, double times, const Vector& what) {
  for (std::size_t i = 0; i < to.size(); ++i) to[i] += times * what[i];
}

/// Offsets as one vector in which all amounts curve alike.
class Frame {
 public:
  explicit Frame(const Dual& dual) {
    for (std::size_t k = 0; k < kAmounts; ++k) {
      const double price = dual.price()[k];
      unit_[k] = price > 0 ? 1 / std::sqrt(price) : 0;
    }
  }
  [[nodiscard]] Vector into(const Offsets& offsets) const {
    Vector x;
    for (const Amounts& of : offsets) {
      for (std::size_t k = 0; k < kAmounts; ++k) x.push_back(unit_[k] > 0 ? of[k] / unit_[k] : 0);
    }
    return x;
  }
  [[nodiscard]] Vector slope(const Offsets& slope) const {
    Vector x;
    for (const Amounts& of : slope) {
      for (std::size_t k = 0; k < kAmounts; ++k) x.push_back(of[k] * unit_[k]);
    }
    return x;
  }
  [[nodiscard]] Offsets back(const Vector& x) const {
    Offsets offsets(x.size() / kAmounts);
    for (std::size_t i = 0; i < x.size(); ++i) {
      offsets[i / kAmounts][i % kAmounts] = x[i] * unit_[i % kAmounts];
    }
    return offsets;
  }

 private:
  Amounts unit_{};
};

struct Stride {
  Vector moved;
  Vector flatter;  ///< by how much the slope fell
};

/// The slope, turned by what the last steps told of the curvature.
Vector direction_of(const Vector& slope, const std::deque<Stride>& steps) {
  Vector way = slope;
  Vector times(steps.size());
  for (std::size_t i = steps.size(); i-- > 0;) {
    const Stride& step = steps[i];
    times[i] = inner_product(step.moved, way) / inner_product(step.flatter, step.moved);
    add_scaled(way, -times[i], step.flatter);
  }
  if (!steps.empty()) {
    const Stride& last = steps.back();
    const double scale =
        inner_product(last.moved, last.flatter) / inner_product(last.flatter, last.flatter);
    for (double& x : way) x *= scale;
  }
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const Stride& step = steps[i];
    add_scaled(
        way, times[i] - inner_product(step.flatter, way) / inner_product(step.flatter, step.moved),
        step.moved);
  }
  return way;
}

class Climb {
 public:
  Climb(const Dual& dual, Offsets offsets) : dual_(&dual), frame_(dual) {
    best_.offsets = std::move(offsets);
    best_.best.value = -std::numeric_limits<double>::infinity();
  }

  void climb(double softness, const std::function<bool()>& is_cancelled) {
    std::deque<Stride> steps;
    Vector x = frame_.into(best_.offsets);
    Seen here = look(x, softness);
    Vector slope = frame_.slope(here.slope);
    for (int round = 0; round < kRounds && !is_cancelled(); ++round) {
      Vector way = direction_of(slope, steps);
      double rise = inner_product(way, slope);
      if (!(rise > 0)) {
        steps.clear();
        way = slope;
        rise = inner_product(slope, slope);
      }
      Vector to;
      Seen there;
      double length = 1;
      int tries = 0;
      for (; tries < kShorter; ++tries, length *= 0.4) {
        to = x;
        add_scaled(to, length, way);
        there = look(to, softness);
        if (there.smooth >= here.smooth + 1e-4 * length * rise) break;
      }
      if (tries == kShorter) return;
      Vector next = frame_.slope(there.slope);
      Stride step{to, slope};
      add_scaled(step.moved, -1, x);
      add_scaled(step.flatter, -1, next);
      const double gained = there.smooth - here.smooth;
      if (inner_product(step.moved, step.flatter) > 1e-15) steps.push_back(std::move(step));
      if (steps.size() > kRemembered) steps.pop_front();
      x = std::move(to);
      slope = std::move(next);
      here = std::move(there);
      if (gained < kEnough) return;
    }
  }

  Ascent take() && { return std::move(best_); }

 private:
  Seen look(const Vector& x, double softness) {
    const Offsets offsets = frame_.back(x);
    Seen seen = dual_->look(offsets, softness);
    ++best_.looks;
    if (seen.value > best_.best.value) {
      best_.best = seen;
      best_.offsets = offsets;
    }
    return seen;
  }

  const Dual* dual_;
  Frame frame_;
  Ascent best_;
};

}  // namespace

Ascent ascend(const Dual& dual, Offsets offsets, const std::function<bool()>& is_cancelled) {
  Climb climb(dual, std::move(offsets));
  for (const double softness : kSoftness) {
    climb.climb(softness, is_cancelled);
    if (is_cancelled()) break;
  }
  return std::move(climb).take();
}

}  // namespace ballast::ganeti::bound
