// SPDX-License-Identifier: BSD-2-Clause
// The screen by classes of instances.
#include "ganeti/balance/chords.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <numeric>

#include "core/numbers.hpp"
#include "ganeti/score/running.hpp"

namespace ballast::ganeti::fast {
namespace {

using enum MoveKind;

}  // namespace

Bounds::Bounds(const Layout& layout, const Arrays& arrays, std::size_t movable, Team& team)
    : layout_(layout),
      arrays_(arrays),
      movable_(movable),
      blocks_((arrays.stride / kTargetBlock + kLanes - 1) / kLanes * kLanes),
      team_(team) {
  const std::size_t ranges = kKinds * (layout.width + 1);
  sources_seen_.resize(ranges, {0, 0});
  targets_seen_.resize(ranges, {0, 0});
  slopes_.resize(kKinds * layout.width);
  squeeze_.resize(layout.width);
  for (const Amounts& one : layout.classes) {
    for (const auto* row : {&one.primary, &one.secondary})
      amounts_.insert(amounts_.end(), row->begin(), row->end());
  }
  assert(amounts_.size() == 2 * layout.classes.size() * layout.width);
  own_.resize(movable * kKinds);
  base_.resize(movable * kKinds);
  const std::size_t rows = 2 * layout.boxes.size() * kSlots;
  rows_.resize(rows * arrays.stride);
  row_blocks_.resize(rows * blocks_, kInfinity);
  least_blocks_.resize(rows * blocks_, kInfinity);
  least_.resize(rows, kInfinity);
  is_least_stale_.resize(rows);
  Extremes seen;
  seen.targets.resize(ranges);
  seen.low.resize(kKinds * layout.width);
  seen.high.resize(kKinds * layout.width);
  extremes_.assign(team.size(), seen);
}

const Deviation& Bounds::deviation(std::size_t channel) const {
  return channel == layout_.width ? arrays_.reserved_deviation : arrays_.deviations[channel];
}

bool Bounds::is_incomplete() const {
  return std::ranges::any_of(extremes_, &Extremes::is_incomplete);
}

double& Bounds::slope(std::size_t kind, std::size_t channel) {
  return channel == layout_.width ? reserved_slope_[kind] : slopes_[kind * layout_.width + channel];
}

double Bounds::least(std::int32_t box, MoveKind kind, bool relaxed) const {
  if (kind == Failover) return 0;
  return least_[row_at(static_cast<std::size_t>(box), slot_of(kind), relaxed)];
}

double Bounds::least(std::int32_t box, MoveKind kind) const {
  return std::min(uses_strict_ ? least(box, kind, false) : kInfinity,
                  uses_relaxed_ ? least(box, kind, true) : kInfinity);
}

Bounds::Row Bounds::row(std::int32_t box, MoveKind kind, bool relaxed) const {
  const std::size_t row = row_at(static_cast<std::size_t>(box), slot_of(kind), relaxed);
  return {rows_.data() + row * arrays_.stride, row_blocks_.data() + row * blocks_};
}

// The least and the most do not depend on which member of the team saw them.
void Bounds::gather_seen() {
  least_plain_.fill(kInfinity);
  std::ranges::fill(sources_seen_, Range());
  std::ranges::fill(targets_seen_, Range());
  for (const Extremes& seen : extremes_) {
    for (std::size_t k = 0; k < kKinds; ++k) {
      least_plain_[k] = std::min(least_plain_[k], seen.least_plain[k]);
      for (std::size_t c = 0; c <= layout_.width; ++c) {
        const std::size_t at = range_at(k, c);
        const std::size_t cell = k * layout_.width + c;
        const Range source =
            c < layout_.width ? Range{seen.low[cell], seen.high[cell]} : seen.reserved[k];
        sources_seen_[at].widen(source.low, source.high);
        const LaneRange& lanes =
            seen.targets[range_at(index_of(lead_kind(static_cast<MoveKind>(k))), c)];
        targets_seen_[at].widen(std::ranges::min(lanes.low), std::ranges::max(lanes.high));
        if (k == index_of(Failover)) targets_seen_[at] = {0, 0};
      }
    }
  }
}

// Empty (low above high) where there is no such move. The sum S is left out of what sources and
// targets report: it shifts a change by `shift` times what the move changes S by.
Bounds::Range Bounds::range(std::size_t kind, std::size_t channel) const {
  const std::size_t at = range_at(kind, channel);
  const Range& source = sources_seen_[at];
  const Range& target = targets_seen_[at];
  if (source.low > source.high || target.low > target.high) return {0, 0};
  const Deviation& d = deviation(channel);
  const double shifted = std::abs(d.shift) * d.drift;
  // The product of the two changes, which the sum leaves out, is not above this.
  const double product = 4 * d.delta * d.delta;
  return {source.low + target.low - shifted, source.high + target.high + product + shifted};
}

double Bounds::lows(std::size_t kind) const {
  double sum = 0;
  for (std::size_t c = 0; c <= layout_.width; ++c)
    sum += value_at(deviation(c), range(kind, c).low);
  return sum;
}

// What the deviations may come to in a candidate that wins.
double Bounds::budget(std::size_t kind, double plain, double current) const {
  return (current - plain - least_plain_[kind]) * (1 + 1e-9) + 1e-9;
}

double Bounds::high_end(const Deviation& d, const Range& range, double rest) {
  const double most = std::max(0.0, rest + value_at(d, range.low)) / d.factor;
  return std::min(range.high, most * most * (1 + 1e-9) - d.spread);
}

void Bounds::set_slopes(double plain, double current) {
  for (std::size_t c = 0; c < layout_.width; ++c) squeeze_[c] = deviation(c).squeeze;
  for (std::size_t k = 0; k < kKinds; ++k) {
    const double rest = budget(k, plain, current) - lows(k);
    for (std::size_t c = 0; c <= layout_.width; ++c) {
      const Deviation& d = deviation(c);
      slope(k, c) = 0;
      if (d.factor == 0) continue;
      const Range used = range(k, c);
      const double low = std::max(used.low, -d.spread);
      const double high = high_end(d, used, rest);
      if (high > low) slope(k, c) = d.factor * chord_slope(d.spread, low, high);
    }
  }
}

// The line of the slope that is nowhere above the root: as the root is concave, it meets it at one
// of the ends.
void Bounds::set_constants(double plain, double current) {
  gather_seen();
  for (std::size_t k = 0; k < kKinds; ++k) {
    const double rest = budget(k, plain, current) - lows(k);
    loosest_[k] = {};
    double constant = plain;
    double scale = std::abs(current) + std::abs(plain) + 1;
    for (std::size_t c = 0; c <= layout_.width; ++c) {
      const Deviation& d = deviation(c);
      if (d.factor == 0) continue;
      const Range used = range(k, c);
      const double low = std::max(used.low, -d.spread);
      const double high = std::max(low, high_end(d, used, rest));
      const double steep = slope(k, c);
      const double at_low = value_at(d, low);
      const double at_high = value_at(d, high);
      const double shifted = std::abs(d.shift) * d.drift;
      const double intercept = std::min(at_low - steep * low, at_high - steep * high);
      constant += intercept - steep * shifted;
      const double middle = (low + high) / 2;
      if (c < layout_.width)
        loosest_[k].see({c, steep, intercept, value_at(d, middle) - (steep * middle + intercept)});
      const Range& source = sources_seen_[range_at(k, c)];
      const double most = std::max(std::abs(source.low), std::abs(source.high));
      const double reach = most < kInfinity ? most : 0;
      scale += at_low + at_high + steep * (std::abs(low) + std::abs(high) + 2 * reach + shifted);
    }
    constant_[k] = constant - 256 * kUlp * static_cast<double>(layout_.width + 8) * scale;
  }
}

// New ranges give new chords; the first time none are known.
void Bounds::rebuild(std::span<const Movable> movable, std::span<const SourcePlace> places,
                     double plain, double current, bool force) {
  uses_relaxed_ = force;
  uses_strict_ = false;
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (places[i].amounts < 0) continue;
    for (const bool relaxed : movable[i].source.relaxed)
      (relaxed ? uses_relaxed_ : uses_strict_) = true;
  }
  for (Extremes& seen : extremes_) seen.is_incomplete = false;
  for (int pass = has_ranges_ ? 1 : 0; pass < 2; ++pass) {
    set_slopes(plain, current);
    pass_sources(movable, places);
    pass_targets();
    gather_seen();
    has_ranges_ = true;
  }
}

// The share of the bounds that belongs to the instances and the nodes that they leave.

namespace {

using enum MoveKind;

/// Below, another thread costs more than it saves.
constexpr std::size_t kLeastSourcesPerThread = 256;

// The least of slope * x (lean + squeeze x) + price * x for x between from and to.
double least_of(double slope, double squeeze, double lean, double price, double from, double to) {
  const auto value = [&](double x) { return slope * x * (lean + squeeze * x) + price * x; };
  if (from == to || !(slope > 0) || !(squeeze > 0)) return std::min(value(from), value(to));
  const double x = std::clamp(-(lean + price / slope) / (2 * squeeze), from, to);
  return value(x);
}

}  // namespace

// Reserved memory at the sources. For two kinds it depends on the target: the bound takes the best
// that any could do.
[[gnu::flatten]] void Bounds::pass_reserved(const Movable& movable, const SourcePlace& place,
                                            std::size_t index, const double* linear,
                                            Extremes& seen) {
  const Amounts& demand = layout_.classes[static_cast<std::size_t>(place.amounts)];
  const Source& source = movable.source;
  const auto start = [&](std::size_t k) { return linear[k] + source.least_offset(k); };
  const auto own = [&](std::size_t k) -> double& { return own_[k * movable_ + index]; };
  const auto base = [&](std::size_t k) -> double& { return base_[k * movable_ + index]; };
  const std::size_t any = index_of(FailoverToAny);
  if (!demand.is_mirrored) {
    if (!source.possible[any]) return;
    own(any) = base(any) = start(any);
    seen.least_plain[any] = std::min(seen.least_plain[any], source.least_offset(any));
    seen.reserved[any].widen(0, 0);
    return;
  }
  const auto p = static_cast<std::size_t>(place.primary);
  const auto s = static_cast<std::size_t>(place.secondary);
  const double squeeze = arrays_.reserved_deviation.squeeze;
  const double lean_p = arrays_.reserved_lean[p];
  const double lean_s = arrays_.reserved_lean[s];
  const double scale_p = arrays_.reserved_scale[p];
  const double scale_s = arrays_.reserved_scale[s];
  const double reserved_p = arrays_.reserved[p];
  const double reserved_s = arrays_.reserved[s];
  const double need = demand.reserved;
  const auto change = [squeeze](double x, double lean) { return x * (lean + squeeze * x); };
  const double out = (source.reserved_left - reserved_s) * scale_s;
  const double q_out = change(out, lean_s);
  const auto set = [&](MoveKind kind, double least_change, double low, double high,
                       double low_price, double base_change) {
    const std::size_t k = index_of(kind);
    if (!source.possible[k]) return;
    own(k) = start(k) + least_change;
    base(k) = start(k) + base_change;
    seen.reserved[k].widen(low, high);
    seen.least_plain[k] = std::min(seen.least_plain[k], source.least_offset(k) + low_price);
  };
  for (const MoveKind kind : {ReplaceSecondary, FailoverAndReplace}) {
    const double value = reserved_slope_[index_of(kind)] * q_out + kReservedPrice * out;
    set(kind, value, q_out, q_out, kReservedPrice * out, value);
  }
  // One source reserves between `from` and `to` more, and the other changes by `other`.
  const auto grow = [&](MoveKind kind, double own_lean, double other, double from, double to) {
    const double slope = reserved_slope_[index_of(kind)];
    const double q_other = change(other, lean_s);
    const double rest = slope * q_other + kReservedPrice * other;
    const double lean = own_lean - 2 * other;
    const double least = least_of(slope, squeeze, lean, kReservedPrice, from, to);
    const double bottom = least_of(1, squeeze, lean, 0, from, to);
    const double top = std::max(change(from, lean), change(to, lean));
    set(kind, rest + least, q_other + bottom, q_other + top, kReservedPrice * (other + from),
        rest + slope * change(from, lean) + kReservedPrice * from);
  };
  grow(ReplaceAndFailover, lean_p, out, (std::max(reserved_p, need) - reserved_p) * scale_p,
       need * scale_p);
  const double known = (std::max(reserved_p, source.peer_entry + need) - reserved_p) * scale_p;
  grow(Failover, lean_p, out, known, known);
  const double from = (std::max(source.reserved_left, need) - reserved_s) * scale_s;
  const double to = std::max(from, (source.reserved_left + need - reserved_s) * scale_s);
  grow(ReplacePrimary, lean_s, 0, from, to);
}

void Bounds::pass_sources(std::span<const Movable> movable, std::span<const SourcePlace> places) {
  for (Extremes& seen : extremes_) {
    seen.reserved.fill({});
    std::ranges::fill(seen.low, kInfinity);
    std::ranges::fill(seen.high, -kInfinity);
    seen.least_plain.fill(kInfinity);
  }
  const auto work = [&](std::size_t begin, std::size_t end, std::size_t member) {
    for (std::size_t i = begin; i < end; ++i) update_source(movable[i], places[i], i, member);
  };
  team_.divide(places.size(), kLeastSourcesPerThread, work);
}

void Bounds::update_source(const Movable& movable, const SourcePlace& place, std::size_t index,
                           std::size_t member) {
  Extremes& seen = extremes_[member];
  for (std::size_t k = 0; k < kKinds; ++k)
    own_[k * movable_ + index] = base_[k * movable_ + index] = kInfinity;
  if (place.amounts < 0) return;
  for (const bool relaxed : movable.source.relaxed)
    seen.is_incomplete = seen.is_incomplete || !(relaxed ? uses_relaxed_ : uses_strict_);
  const SourceJob job{layout_.width,
                      slopes_.data(),
                      squeeze_.data(),
                      arrays_.node_lean.data(),
                      arrays_.node_scale.data(),
                      amounts_.data(),
                      seen.low.data(),
                      seen.high.data()};
  pass_reserved(movable, place, index, source_terms(job, place).data(), seen);
}

// The share of the bounds that belongs to the targets: rows by box of similar instances.

void Bounds::pass_block(std::size_t box, std::size_t block, bool relaxed,
                        std::array<MoveKind, 2> kinds, Extremes& own) {
  assert(lead_kind(kinds[1]) == kinds[0]);
  const std::size_t first = index_of(kinds[0]);
  const std::size_t second = index_of(kinds[1]);
  const TargetJob job{layout_.boxes[box],
                      block * kTargetBlock,
                      kinds[0] != MoveKind::ReplaceSecondary,
                      relaxed,
                      {&slope(first, 0), &slope(second, 0)},
                      {reserved_slope_[first], reserved_slope_[second]}};
  const auto terms = target_terms(layout_, arrays_, job, &own.targets[range_at(first, 0)]);
  for (std::size_t k = 0; k < kinds.size(); ++k) {
    const std::size_t row = row_at(box, slot_of(kinds[k]), relaxed);
    const std::size_t at = row * blocks_ + block;
    std::ranges::copy(terms[k].usual, &rows_[row * arrays_.stride + job.begin]);
    row_blocks_[at] = std::ranges::min(terms[k].usual);
    const double before = least_blocks_[at];
    least_blocks_[at] = std::min(std::ranges::min(terms[k].least), row_blocks_[at]);
    // If this block held the minimum of the row, that minimum must be recomputed.
    if (least_blocks_[at] <= least_[row]) {
      least_[row] = least_blocks_[at];
    } else if (before == least_[row]) {
      is_least_stale_[row] = 1;
    }
  }
}

void Bounds::update_box(std::size_t box, std::span<const std::size_t> blocks, std::size_t member) {
  using enum MoveKind;
  Extremes& own = extremes_[member];
  for (const bool relaxed : {false, true}) {
    if (!(relaxed ? uses_relaxed_ : uses_strict_)) continue;
    for (const std::size_t block : blocks) {
      if (layout_.boxes[box].low.is_mirrored) {
        pass_block(box, block, relaxed, {ReplaceAndFailover, ReplacePrimary}, own);
        pass_block(box, block, relaxed, {ReplaceSecondary, FailoverAndReplace}, own);
      } else {
        pass_block(box, block, relaxed, {FailoverToAny, FailoverToAny}, own);
      }
    }
    for (std::size_t slot = 0; slot < kSlots; ++slot) {
      const std::size_t row = row_at(box, slot, relaxed);
      if (std::exchange(is_least_stale_[row], 0) != 0)
        least_[row] = smallest(least_blocks_.data() + row * blocks_, blocks_);
    }
  }
}

void Bounds::pass_targets() {
  for (Extremes& seen : extremes_) std::ranges::fill(seen.targets, LaneRange());
  std::fill(is_least_stale_.begin(), is_least_stale_.end(), 1);
  std::vector<std::size_t> all(arrays_.stride / kTargetBlock);
  std::iota(all.begin(), all.end(), std::size_t{0});
  team_.divide(layout_.boxes.size(), 1,
               [&](std::size_t begin, std::size_t end, std::size_t member) {
                 for (std::size_t box = begin; box < end; ++box) update_box(box, all, member);
               });
}

}  // namespace ballast::ganeti::fast
