// SPDX-License-Identifier: BSD-2-Clause
#include "gain_cache.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

#include "ballast/ganeti/score/root_bounds.hpp"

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
