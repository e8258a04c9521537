// SPDX-License-Identifier: BSD-2-Clause
// The screen for clusters in which most instances differ.
#include "ganeti/balance/gain_cache.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <map>
#include <utility>

#include "ganeti/balance/limits.hpp"
#include "ganeti/balance/sources.hpp"
#include "ganeti/score/running.hpp"

namespace ballast::ganeti::fast {
namespace {

using gains::kNever;
using gains::kTile;

/// No move may change a node's value by more, or its square could overflow a float.
constexpr double kLargestChange = 1e10;
/// After a rejected target, this many more are tried to find a bound that lasts.
constexpr int kMostRetries = 16;

float rounded_down(double value) {
  constexpr double kMargin = 1e-6;
  return value < double{kNever} ? static_cast<float>(value - kMargin * std::abs(value)) : kNever;
}

/// Bounds above half of kNever are impossible moves that have decayed.
float limit_of(const Examiner& examiner) {
  return std::min(-rounded_down(-examiner.limit()), kNever / 2);
}

}  // namespace

bool GainCache::supports(const Arrays& arrays) {
  return is_more_reserve_worse(static_cast<double>(arrays.count)) &&
         arrays.reserved_deviation.delta <= kLargestChange &&
         std::ranges::all_of(arrays.deviations,
                             [](const Deviation& d) { return d.delta <= kLargestChange; });
}

GainCache::GainCache(const Cluster& cluster, const Layout& layout, const Arrays& arrays,
                     const SourceReader& reader, std::span<const Movable> movable,
                     std::span<const SourcePlace> places, bool force)
    : table_(cluster, layout, arrays, reader, movable, places, force),
      movable_(movable),
      places_(places),
      least_((movable.size() + kTile - 1) / kTile * kTile, kNever) {
  bounds_.resize(least_.size() * kKinds, kNever);
  fresh_.resize(least_.size() * kKinds, kNever);
}

void GainCache::update_tile(std::size_t tile, std::span<const std::size_t> targets) {
  const auto decays = table_.decays(tile);
  std::array<float*, kKinds> fresh{};
  for (std::size_t k = 0; k < kKinds; ++k) {
    fresh[k] = &fresh_[slot(tile * kTile, k)];
    const auto& decay = k == index_of(MoveKind::ReplaceSecondary) ? decays.secondary : decays.any;
    gains::age(decay.data(), kTile, &bounds_[slot(tile * kTile, k)], fresh[k]);
  }
  table_.columns(tile, targets, fresh);
  std::fill_n(&least_[tile * kTile], kTile, kNever);
  for (std::size_t k = 0; k < kKinds; ++k)
    gains::lower_to(&bounds_[slot(tile * kTile, k)], fresh[k], kTile, &least_[tile * kTile]);
}

float GainCache::evaluate_kind(std::size_t index, MoveKind kind, Examiner& examiner) {
  if (places_[index].amounts < 0 || !movable_[index].source.possible[index_of(kind)]) return kNever;
  if (kind == MoveKind::Failover) return rounded_down(examiner.examine(index, kind, 0));
  const std::span<float> row = table_.row(index, kind);
  float rest = gains::row_minimum(row.data(), row.size());
  if (rest > limit_of(examiner)) return rest;
  float examined = kNever;
  bool has_rejected = false;
  const auto examine = [&](float& bound) {
    const float exact =
        rounded_down(examiner.examine(index, kind, static_cast<std::size_t>(&bound - row.data())));
    has_rejected = has_rejected || exact == kNever;
    examined = std::min(examined, exact);
    bound = kNever;
  };
  // The most promising target comes first, because it lowers the limit for the others.
  examine(*std::ranges::find(row, rest));
  float limit = limit_of(examiner);
  rest = gains::row_minimum(row.data(), row.size());
  if (rest <= limit) {
    for (float& bound : row) {
      if (bound > limit) continue;
      examine(bound);
      limit = limit_of(examiner);
    }
    rest = gains::row_minimum(row.data(), row.size());
  }
  for (int i = 0; has_rejected && i < kMostRetries && rest < std::min(examined, kNever / 2); ++i) {
    examine(*std::ranges::find(row, rest));
    rest = gains::row_minimum(row.data(), row.size());
  }
  return std::min(examined, rest);
}

void GainCache::evaluate_all_kinds(std::size_t index, Examiner& examiner) {
  table_.read(index);
  for (std::size_t k = 0; k < kKinds; ++k) {
    bounds_[slot(index, k)] = evaluate_kind(index, static_cast<MoveKind>(k), examiner);
    fresh_[slot(index, k)] = kNever;
  }
}

void GainCache::revisit(std::size_t index, std::span<const std::size_t> targets,
                        Examiner& examiner) {
  for (std::size_t k = 0; k < kKinds; ++k) {
    const auto kind = static_cast<MoveKind>(k);
    float& bound = bounds_[slot(index, k)];
    float& fresh = fresh_[slot(index, k)];
    const float limit = limit_of(examiner);
    if (bound <= limit) {
      bound = evaluate_kind(index, kind, examiner);
      fresh = kNever;
    } else if (fresh <= limit) {
      fresh = kNever;
      for (const std::size_t target : targets)
        fresh = std::min(fresh, rounded_down(examiner.examine(index, kind, target)));
    }
  }
}

void GainCache::search(std::span<const std::size_t> sources, std::span<const std::size_t> targets,
                       Examiner& examiner) {
  table_.follow(targets);
  if (std::exchange(is_empty_, false)) {
    for (std::size_t index = 0; index < movable_.size(); ++index)
      evaluate_all_kinds(index, examiner);
    return;
  }
  if (movable_.empty()) return;
  for (std::size_t tile = 0; tile * kTile < movable_.size(); ++tile) update_tile(tile, targets);
  // The lanes after the last instance hold no data, and changed sources are evaluated last.
  std::fill(least_.begin() + std::ssize(movable_), least_.end(), kNever);
  for (const std::size_t index : sources) least_[index] = kNever;

  const auto first = std::ranges::find(least_, gains::row_minimum(least_.data(), least_.size()));
  if (first != least_.end() && *first <= limit_of(examiner)) {
    revisit(static_cast<std::size_t>(first - least_.begin()), targets, examiner);
    *first = kNever;
  }
  queue_.clear();
  const float limit = limit_of(examiner);
  for (std::size_t index = 0; index < movable_.size(); ++index) {
    if (least_[index] <= limit) queue_.emplace_back(least_[index], index);
  }
  std::ranges::make_heap(queue_, std::greater<>());
  while (!queue_.empty() && queue_.front().first <= limit_of(examiner)) {
    std::ranges::pop_heap(queue_, std::greater<>());
    revisit(queue_.back().second, targets, examiner);
    queue_.pop_back();
  }
  for (const std::size_t index : sources) evaluate_all_kinds(index, examiner);
}

}  // namespace ballast::ganeti::fast

namespace ballast::ganeti::fast::gains {
namespace {

constexpr double kFloatEpsilon = std::numeric_limits<float>::epsilon();
/// Covers the rounding of the ranges and of the decay itself.
constexpr double kSafety = 1.001;
/// A smaller spread would overflow the coefficients in single precision.
constexpr double kLeastSmoothSpread = 1e-20;

float capped(double value) { return static_cast<float>(std::min(value, double{kNever})); }

}  // namespace

ChannelView::ChannelView(const Arrays& arrays, const Layout& layout, std::size_t channel,
                         double largest)
    : arrays_(arrays),
      is_reserved_(channel == layout.width),
      deviation_(is_reserved_ ? arrays.reserved_deviation : arrays.deviations[channel]),
      exact_lean_(is_reserved_ ? arrays.reserved_lean.data()
                               : &arrays.lean[channel * arrays.stride]),
      largest_(largest),
      margin_(kFloatEpsilon * static_cast<double>(32 + 4 * layout.channels.size())),
      lean_(arrays.stride),
      scale_(arrays.stride),
      covered_(is_reserved_ ? arrays.stride : 0),
      previous_(deviation_) {
  const std::span scale(
      is_reserved_ ? arrays.reserved_scale.data() : &arrays.scale[channel * arrays.stride],
      arrays.count);
  std::ranges::transform(scale, scale_.begin(), capped);
  const auto [low, high] = std::ranges::minmax(scale);
  largest_scale_ = std::max(std::abs(low), std::abs(high));
  // The scale of an offline node is 0, and reserved memory changes on each node independently.
  scale_range_ = layout.has_offline ? largest_scale_ : high - low;
  if (is_reserved_) scale_range_ = 2 * largest_scale_;
}

void ChannelView::follow() {
  const Deviation& now = deviation_;
  const Slopes slopes =
      shift_leans(exact_lean_, scale_.data(), now.shift, arrays_.stride, lean_.data());
  if (is_reserved_)
    std::transform(arrays_.reserved.begin(), arrays_.reserved.end() - 1, covered_.begin(), capped);
  const double shifted = std::abs(now.shift - previous_.shift);
  const double lean = kSafety * (double{slopes.lean} + shifted);
  const double low = slopes.low;
  const double high = slopes.high;
  const double range = is_reserved_ ? 2 * std::max(high, -low) : high - low;
  Reach reach{kSafety * (range + shifted * scale_range_),
              kSafety * 2 * now.count * largest_scale_ * largest_scale_, 0};
  // Each of the two nodes adds a parabola, which is lowest at its vertex.
  reach.deepest = largest_ * reach.range;
  if (now.squeeze > 1)
    reach.deepest = std::min(reach.deepest, lean * lean / (2 * (now.squeeze - 1)));

  const double spread = std::max(0.0, now.spread);
  curve_.spread = capped(spread);
  curve_.deficit = capped(kSafety * (spread - now.spread));
  curve_.root = capped(std::sqrt(spread));
  curve_.factor = capped(now.factor);
  curve_.squeeze = capped(now.squeeze);
  curve_.shift = static_cast<float>(now.shift);
  curve_.slack_linear = capped(margin_ * 2 * largest_scale_ * (lean + 2 * std::abs(now.shift)));
  curve_.slack_square = capped(margin_ * reach.square);
  curve_.price = is_reserved_ ? static_cast<float>(kReservedPrice) : 0;
  // The amount at which a move can change the spread by a share of 0.4.
  const double share = 0.4 * spread;
  const double linear = reach.range + double{curve_.slack_linear};
  curve_.calm =
      spread < kLeastSmoothSpread
          ? -1
          : capped(2 * share / (linear + std::sqrt(linear * linear + 4 * reach.square * share)));
  set_decay(reach, shifted * scale_range_);
  previous_ = now;
}

// docs/internals/screens.md, section 7, derives these.
void ChannelView::set_decay(const Reach& reach, double sum_change) {
  const double factor = kSafety * deviation_.factor;
  const double before = previous_.spread;
  const double after = deviation_.spread;
  const double change = std::abs(after - before);
  const double low = std::min(before, after);
  const double steepest = after < before
                              ? std::sqrt(change)
                              : std::sqrt(std::max(0.0, after)) - std::sqrt(std::max(0.0, before));
  decay_ = {};
  decay_.worst = capped(factor * (steepest + std::sqrt(largest_ * sum_change)));
  if (low < kLeastSmoothSpread) return;
  // `left` is the least that a move leaves of the spread. If one instance could remove most of it,
  // only smaller amounts get the tighter decay.
  const bool is_smooth = reach.deepest <= 0.6 * low;
  const double left = is_smooth ? low - reach.deepest : low / 2;
  decay_.steep = is_smooth ? kNever : capped(left / reach.range);
  decay_.shifted = capped(factor * sum_change / (2 * std::sqrt(left)));
  if (after < before) {
    const double rate =
        factor * change / (2 * std::sqrt(low * left) * (std::sqrt(low) + std::sqrt(left)));
    decay_.linear = capped(rate * reach.range);
    decay_.most = capped(rate * (low - left));
  } else {
    const double rate = factor * change / (4 * low * std::sqrt(low));
    decay_.linear = capped(rate * reach.range);
    decay_.square = capped(rate * reach.square);
    decay_.most = capped(factor * steepest);
  }
}

namespace {

using enum MoveKind;

constexpr std::array kKindsWithTarget{FailoverToAny, ReplacePrimary, ReplaceSecondary,
                                      ReplaceAndFailover, FailoverAndReplace};
/// With more sets of location tags, reading an instance would cost more than its row.
constexpr std::size_t kMostLocations = 64;
constexpr double kLargestPenalty = 255;
constexpr double kOffsetMargin = 1e-5;

/// Keeps the order of any two values, so a demand that fits still does.
float clamped(double value) {
  return static_cast<float>(std::clamp(value, -double{kNever}, double{kNever}));
}

unsigned bit(std::size_t position) { return 1U << position; }

}  // namespace

std::array<GainTable::Part, 3> GainTable::parts_of(MoveKind kind) {
  switch (kind) {
    case ReplacePrimary:
      return {PrimaryToTarget, PrimaryDiskToTarget, ReserveOnSecondary};
    case ReplaceAndFailover:
      return {PrimaryToTarget, SecondaryDiskToTarget, ReserveOnPrimary};
    case ReplaceSecondary:
      return {ReserveOnTarget, SecondaryDiskToTarget, Nothing};
    case FailoverAndReplace:
      return {ReserveOnTarget, PrimaryDiskToTarget, PrimaryToSecondary};
    default:
      return {PrimaryToTarget, PrimaryDiskToTarget, Nothing};
  }
}

GainTable::GainTable(const Cluster& cluster, const Layout& layout, const Arrays& arrays,
                     const SourceReader& reader, std::span<const Movable> movable,
                     std::span<const SourcePlace> places, bool force)
    : layout_(layout),
      arrays_(arrays),
      reader_(reader),
      movable_(movable),
      places_(places),
      force_(force),
      row_(arrays.stride) {
  add_terms();
  add_checks();
  find_locations(cluster);
  const std::size_t tiles = (movable.size() + kTile - 1) / kTile;
  fields_.resize(tiles * field_count_ * kTile);
  largest_.resize(tiles * field_count_, -kNever);
  kinds_.resize(tiles);
  penalties_.resize(tiles * kKinds * locations_.size() * kTile);
  for (std::vector<float>& row : rows_) row.resize(arrays.stride);
  for (std::size_t target = 0; target < arrays.count; ++target) read_room(target);
}

void GainTable::add_terms() {
  const bool has_mirrors = std::ranges::any_of(layout_.classes, &Amounts::is_mirrored);
  for (std::size_t c = 0; c <= layout_.width; ++c) {
    const bool is_reserved = c == layout_.width;
    if (!is_reserved && arrays_.deviations[c].delta == 0) continue;
    double most = 0;
    bool is_on_both = false;
    for (const Amounts& amounts : layout_.classes) {
      most = std::max(most, is_reserved ? amounts.reserved : amounts.primary[c]);
      is_on_both = is_on_both || (!is_reserved && amounts.secondary[c] > 0);
    }
    if (most == 0 || (is_reserved && !has_mirrors)) continue;
    const std::size_t amount = field_count_++;
    const auto add = [&](Part part) {
      terms_.push_back({views_.size(), part, amount, field_count_, field_count_ + 1});
      field_count_ += 2;
    };
    if (is_reserved) {
      for (const Part part : {ReserveOnTarget, ReserveOnPrimary, ReserveOnSecondary}) add(part);
    } else {
      add(is_on_both ? PrimaryDiskToTarget : PrimaryToTarget);
      if (has_mirrors) add(is_on_both ? SecondaryDiskToTarget : PrimaryToSecondary);
    }
    views_.emplace_back(arrays_, layout_, c, most);
    channel_of_.push_back(c);
  }
}

void GainTable::add_checks() {
  const Arrays::Room& room = force_ ? arrays_.hard : arrays_.strict;
  const auto add = [&](Part part, const double* source, decltype(Check::demand_of) demand_of,
                       std::size_t unit = 0) {
    const float penalty = source == nullptr
                              ? kPenaltyUnit * static_cast<float>(weight_of(MetricId::FailingN1))
                              : kNever;
    checks_.push_back({part, source, demand_of, unit, penalty, field_count_++,
                       std::vector<float>(arrays_.stride, kNever)});
  };
  using A = const Amounts&;
  for (std::size_t r = 0; r < limits::ResourceCount; ++r) {
    constexpr std::array kPartOfRole{PrimaryToTarget, ReserveOnTarget, Room};
    const auto is_exempt = [&](A a) { return a.demands[r] == limits::kExempt; };
    if (std::ranges::all_of(layout_.classes, is_exempt)) continue;
    add(
        kPartOfRole[static_cast<std::size_t>(limits::kResources[r].role)],
        &room.resources[r * arrays_.stride],
        [](A a, std::size_t resource) { return a.demands[resource]; }, r);
  }
  add(Room, nullptr, [](A a, std::size_t) { return a.residents; });
  for (std::size_t u = 0; u < layout_.units.size(); ++u) {
    add(
        Room, &room.units[u * arrays_.stride], [](A a, std::size_t unit) { return a.units[unit]; },
        u);
  }
}

void GainTable::find_locations(const Cluster& cluster) {
  if (!layout_.has_location_tags) return;
  std::map<std::vector<TagId>, std::uint8_t> known;
  for (const NodeId node : layout_.targets) {
    const auto [place, is_new] =
        known.emplace(cluster[node].location_tags, static_cast<std::uint8_t>(known.size()));
    if (is_new) locations_.push_back(node);
    location_of_.push_back(place->second);
    if (locations_.size() > kMostLocations) {
      locations_.clear();
      return;
    }
  }
}

void GainTable::read_room(std::size_t target) {
  for (Check& check : checks_) {
    check.room[target] =
        clamped(check.source == nullptr ? 1 - arrays_.failing[target] : check.source[target]);
  }
}

void GainTable::follow(std::span<const std::size_t> targets) {
  for (ChannelView& view : views_) view.follow();
  for (const std::size_t target : targets) read_room(target);
  for (Check& check : checks_) check.least_room = row_minimum(check.room.data(), arrays_.stride);
  row_owner_.fill(movable_.size());
}

// A secondary is assumed to reserve nothing for its new primary yet. The score can only be higher
// if it does (is_more_reserve_worse).
Leaving<double> GainTable::reserving(Part part, std::size_t index) const {
  const SourcePlace& place = places_[index];
  const Amounts& amounts = layout_.classes[static_cast<std::size_t>(place.amounts)];
  if (!amounts.is_mirrored) return {0, 0, 0};
  const auto p = static_cast<std::size_t>(place.primary);
  const auto s = static_cast<std::size_t>(place.secondary);
  const double need = amounts.reserved;
  const double left = movable_[index].source.reserved_left;
  const double kept = part == ReserveOnSecondary ? std::max(left, need) : left;
  const double e = (kept - arrays_.reserved[s]) * arrays_.reserved_scale[s];
  const double d = part == ReserveOnPrimary
                       ? std::max(0.0, need - arrays_.reserved[p]) * arrays_.reserved_scale[p]
                       : 0;
  const double squeeze = arrays_.reserved_deviation.squeeze;
  return {need,
          d * (arrays_.reserved_lean[p] + squeeze * d) +
              e * (arrays_.reserved_lean[s] + squeeze * e) - 2 * d * e,
          d + e};
}

Leaving<double> GainTable::leaving(const Term& term, std::size_t index) const {
  const std::size_t c = channel_of_[term.view];
  if (c == layout_.width) return reserving(term.part, index);
  const SourcePlace& place = places_[index];
  const double amount = layout_.classes[static_cast<std::size_t>(place.amounts)].primary[c];
  const std::size_t p = static_cast<std::size_t>(place.primary) * layout_.width + c;
  const std::size_t s = static_cast<std::size_t>(place.secondary) * layout_.width + c;
  const std::size_t from = term.part == SecondaryDiskToTarget ? s : p;
  const double d = -amount * arrays_.node_scale[from];
  const double e = term.part == PrimaryToSecondary ? amount * arrays_.node_scale[s] : 0;
  const double squeeze = arrays_.deviations[c].squeeze;
  return {amount,
          d * (arrays_.node_lean[from] + squeeze * d) + e * (arrays_.node_lean[s] + squeeze * e) -
              2 * d * e,
          d + e};
}

void GainTable::set(std::size_t field, std::size_t index, double value) {
  const std::size_t slot = index / kTile * field_count_ + field;
  fields_[slot * kTile + index % kTile] = clamped(value);
  largest_[slot] = std::max(largest_[slot], clamped(value));
}

void GainTable::read(std::size_t index) {
  const Source& source = movable_[index].source;
  for (std::size_t k = 0; k < kKinds; ++k) set(k, index, kNever);
  if (places_[index].amounts < 0) return;
  std::array<double, PartCount> prices{};
  for (const Term& term : terms_) {
    const auto [amount, spread, sum] = leaving(term, index);
    set(term.amount, index, amount);
    set(term.spread, index, spread);
    set(term.sum, index, sum);
    if (channel_of_[term.view] != layout_.width) continue;
    const ChannelView& view = views_[term.view];
    prices[term.part] = kReservedPrice * (sum - view.margin() * amount * view.largest_scale());
  }
  // The checks use one set of limits. Instances that are exempt from it are left to the model.
  const Amounts& amounts = layout_.classes[static_cast<std::size_t>(places_[index].amounts)];
  const bool is_exempt =
      amounts.residents == 0 || (!force_ && std::ranges::count(source.relaxed, true) > 0);
  for (const Check& check : checks_)
    set(check.demand, index, is_exempt ? double{-kNever} : check.demand_of(amounts, check.unit));
  for (const MoveKind kind : kKindsWithTarget) {
    const std::size_t k = index_of(kind);
    if (!source.possible[k]) continue;
    kinds_[index / kTile] |= bit(k);
    double offset = source.least_offset(k) - kOffsetMargin * std::abs(source.least_offset(k));
    for (const Part part : parts_of(kind)) offset += prices[part];
    set(k, index, offset);
    for (std::size_t l = 0; l < locations_.size(); ++l) {
      const double penalty = reader_.location_offset(movable_[index].id, kind, locations_[l]);
      penalties_[penalty_at(k, l, index)] =
          static_cast<std::uint8_t>(std::min(penalty, kLargestPenalty));
    }
  }
}

GainTable::Decays GainTable::decays(std::size_t tile) const {
  Decays decays{};
  const auto add = [&](Part part, std::array<float, kTile>& sums) {
    for (const Term& term : terms_) {
      if (term.part == part && largest(term.amount, tile) > 0)
        add_decay(views_[term.view].decay(), field(term.amount, tile), kTile, sums.data());
    }
  };
  add(PrimaryDiskToTarget, decays.secondary);
  add(ReserveOnTarget, decays.secondary);
  decays.any = decays.secondary;
  add(PrimaryToTarget, decays.any);
  return decays;
}

void GainTable::columns(std::size_t tile, std::span<const std::size_t> targets,
                        const std::array<float*, kKinds>& fresh) {
  unsigned needed = bit(Room);
  for (const MoveKind kind : kKindsWithTarget) {
    if ((kinds_[tile] & bit(index_of(kind))) == 0) continue;
    for (const Part part : parts_of(kind)) needed |= bit(part);
  }
  alignas(32) std::array<std::array<float, kTile>, PartCount> parts{};
  const auto add = [&](const Term& term, const Receiving<float>& target) {
    if ((needed & bit(term.part)) == 0 || !(largest(term.amount, tile) > 0)) return;
    add_for_instances(views_[term.view].curve(),
                      {field(term.amount, tile), field(term.spread, tile), field(term.sum, tile)},
                      largest(term.amount, tile), target, kTile, parts[term.part].data());
    work_ += kTile;
  };
  for (const Term& term : terms_) {
    if (term.part > Room) add(term, {0, 0, 0});
  }
  for (const std::size_t target : targets) {
    for (std::size_t part = 0; part <= Room; ++part) parts[part].fill(0);
    for (const Term& term : terms_) {
      if (term.part < Room) add(term, views_[term.view].target(target));
    }
    for (const Check& check : checks_) {
      if ((needed & bit(check.part)) == 0 || largest(check.demand, tile) <= check.room[target])
        continue;
      penalise_instances(field(check.demand, tile), check.room[target], check.penalty, kTile,
                         parts[check.part].data());
    }
    for (const MoveKind kind : kKindsWithTarget) {
      const std::size_t k = index_of(kind);
      if ((kinds_[tile] & bit(k)) == 0) continue;
      const auto [a, b, c] = parts_of(kind);
      const std::uint8_t* penalties =
          locations_.empty() ? nullptr
                             : &penalties_[penalty_at(k, location_of_[target], tile * kTile)];
      lower_to_sum({parts[a].data(), parts[b].data(), parts[c].data(), parts[Room].data(),
                    field(k, tile), penalties},
                   kTile, fresh[k]);
    }
  }
}

void GainTable::fill_part(std::size_t index, Part part) {
  if (std::exchange(row_owner_[part], index) == index) return;
  std::vector<float>& row = rows_[part];
  std::ranges::fill(row, 0.0F);
  for (const Term& term : terms_) {
    if (term.part != part || at(term.amount, index) == 0) continue;
    const ChannelView& view = views_[term.view];
    add_for_targets(view.curve(),
                    {at(term.amount, index), at(term.spread, index), at(term.sum, index)},
                    view.targets(), row.size(), row.data());
    work_ += row.size();
  }
  for (const Check& check : checks_) {
    if (check.part == part && at(check.demand, index) > check.least_room)
      penalise_targets(at(check.demand, index), check.room.data(), check.penalty, row.size(),
                       row.data());
  }
}

std::span<float> GainTable::row(std::size_t index, MoveKind kind) {
  const auto [a, b, c] = parts_of(kind);
  for (const Part part : {a, b, Room}) fill_part(index, part);
  float offset = 0;
  for (const Term& term : terms_) {
    if (term.part != c) continue;
    offset += bound_of(views_[term.view].curve(),
                       {at(term.amount, index), at(term.spread, index), at(term.sum, index)});
  }
  add_rows(rows_[a].data(), rows_[b].data(), rows_[Room].data(), offset + at(index_of(kind), index),
           row_.size(), row_.data());
  std::array<float, kMostLocations> penalties;
  bool has_penalties = false;
  for (std::size_t l = 0; l < locations_.size(); ++l) {
    penalties[l] =
        kPenaltyUnit * static_cast<float>(penalties_[penalty_at(index_of(kind), l, index)]);
    has_penalties = has_penalties || penalties[l] > 0;
  }
  if (has_penalties) {
    for (std::size_t t = 0; t < arrays_.count; ++t) row_[t] += penalties[location_of_[t]];
  }
  std::fill(row_.begin() + static_cast<std::ptrdiff_t>(arrays_.count), row_.end(), kNever);
  for (const std::int32_t own : {places_[index].primary, places_[index].secondary}) {
    if (static_cast<std::size_t>(own) < arrays_.count) row_[static_cast<std::size_t>(own)] = kNever;
  }
  return row_;
}

}  // namespace ballast::ganeti::fast::gains
