// SPDX-License-Identifier: BSD-2-Clause
// The share of the bounds that belongs to the instances and the nodes that they leave.
#include <algorithm>

#include "ballast/core/numbers.hpp"
#include "fast_bounds.hpp"

namespace ballast::ganeti::fast {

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

}  // namespace ballast::ganeti::fast
