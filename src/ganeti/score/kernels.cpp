// SPDX-License-Identifier: BSD-2-Clause
// The inner loops of the score.
#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <limits>

#include "core/parallel.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti::panel {

using Sums = std::array<double, kWidth>;

BALLAST_WIDE_VECTORS void add_rows(const double* rows, std::size_t count, double* sums) {
  Sums local;
  std::memcpy(local.data(), sums, sizeof local);
  for (std::size_t r = 0; r < count; ++r) {
    for (std::size_t c = 0; c < kWidth; ++c) local[c] += rows[r * kWidth + c];
  }
  std::memcpy(sums, local.data(), sizeof local);
}

[[gnu::flatten]] BALLAST_WIDE_VECTORS void add_squares(const double* rows, const double* masks,
                                                       std::size_t count, const double* means,
                                                       double* squares) {
  Sums local;
  Sums mean;
  std::memcpy(local.data(), squares, sizeof local);
  std::memcpy(mean.data(), means, sizeof mean);
  const auto add = [&](const auto& mask_at) {
    for (std::size_t r = 0; r < count; ++r) {
      for (std::size_t c = 0; c < kWidth; ++c) {
        // Adding the square of 0 leaves a sum that starts at +0 as it is.
        const double distance = (rows[r * kWidth + c] - mean[c]) * mask_at(r * kWidth + c);
        local[c] += distance * distance;
      }
    }
  };
  if (masks == nullptr) add([](std::size_t) { return 1.0; });
  if (masks != nullptr) add([&](std::size_t cell) { return masks[cell]; });
  std::memcpy(squares, local.data(), sizeof local);
}

}  // namespace ballast::ganeti::panel

namespace ballast::ganeti {

// Equal nodes give almost the same score, and the last bits, which depend on the order of
// summation, decide among them.

namespace {

/// Sums from left to right of a column in which one value is replaced, for many replacements.
///
/// Two sums in one binade (between two powers of two) are both multiples of its unit in the last
/// place. Adding the same value rounds both by the same amount, unless that amount is exactly half
/// a unit: the side then depends on the sum. So while the plain sum and all others stay in one
/// binade and no value is such a tie, the others keep their distance from the plain sum and need no
/// work ("calm"), and equal values add equal amounts, however many. Elsewhere each of them is added
/// to on its own; those that become equal go on as one.
class ReplacedSums {
 public:
  ReplacedSums() {
    lanes_.reserve(kUsualLanes);
    parents_.reserve(kUsualLanes);
    begun_.reserve(kUsualLanes);
  }

  /// `term` makes of a value what is added.
  template <class Term>
  void add(std::span<const Stretch> column, Term term) {
    for (const Stretch& stretch : column) {
      const double value = stretch.counts ? term(stretch.value) : 0;
      const double other = stretch.counts && stretch.is_tried ? term(stretch.other) : value;
      for (std::size_t rest = stretch.count; rest > 0;) {
        const std::size_t count = leap(rest, value, other, stretch.is_tried);
        rest -= count > 0 ? count : step(rest, value, other, stretch.is_tried);
      }
    }
  }

  /// The last call.
  Results results() {
    be_explicit();
    std::vector<double> by_id(parents_.size());
    for (const Lane& lane : lanes_) by_id[lane.id] = lane.sum;
    // A parent is older than what has become equal to it.
    for (std::size_t id = 0; id < parents_.size(); ++id) by_id[id] = by_id[parents_[id]];
    Results results;
    results.reserve(begun_.size());
    for (const auto& [id, count] : begun_) append_results(results, count, by_id[id]);
    return results;
  }

 private:
  struct Lane {
    double sum;  ///< while calm: less the plain sum, which is exact
    std::size_t id;
  };

  [[nodiscard]] bool stays_calm(double plain, double value, double sum) const {
    const double rounded_off = value - (sum - plain);
    return value >= 0 && sum < limit_ && std::abs(rounded_off) != half_unit_;
  }

  /// Adds one of `most` equal values, or all where they are 0; returns how many.
  std::size_t step(std::size_t most, double value, double other, bool is_tried) {
    const double begun = plain_ + other;
    const double sum = plain_ + value;
    if (is_calm_ && !stays_calm(plain_, value, sum)) be_explicit();
    if (!is_calm_) {
      for (Lane& lane : lanes_) lane.sum += value;
    }
    plain_ = sum;
    if (!is_calm_) calm_down();
    const std::size_t count = value == 0 ? most : 1;
    if (!is_tried) return count;
    if (is_calm_ && (begun < bottom_ || begun >= 2 * bottom_)) be_explicit();
    note(is_calm_ ? begun - plain_ : begun, count);
    return count;
  }

  /// Adds as many of them at once as leave all calm, and returns their number.
  [[gnu::always_inline]] std::size_t leap(std::size_t most, double value, double other,
                                          bool is_tried) {
    if (!is_calm_) return 0;
    // What they add is the same all over the binade.
    const double sum = bottom_ + value;
    const double begun = bottom_ + other;
    if (!stays_calm(bottom_, value, sum) || !stays_calm(bottom_, other, begun)) return 0;
    const double each = sum - bottom_;
    const double room = std::min(limit_, 2 * bottom_ - (begun - sum)) - plain_;
    if (each >= room) return 0;
    auto count = static_cast<std::int64_t>(most);
    if (static_cast<double>(count) * each >= room) count = static_cast<std::int64_t>(room / each);
    if (static_cast<double>(count) * each >= room) --count;
    plain_ += static_cast<double>(count) * each;
    if (is_tried) note(begun - sum, static_cast<std::size_t>(count));
    return static_cast<std::size_t>(count);
  }

  /// So many sums begin with this one.
  void note(double sum, std::size_t count) {
    // Neighbours mostly come to the same.
    if (begun_.empty() || lanes_[last_].sum != sum) begin_in_lane_of(sum);
    begun_.back().second += count;
  }

  void be_explicit() {
    if (!is_calm_) return;
    is_calm_ = false;
    for (Lane& lane : lanes_) lane.sum += plain_;
  }

  /// Where all sums stand in one binade.
  void calm_down() {
    if (!(plain_ >= std::numeric_limits<double>::min() && std::isfinite(plain_))) return;
    bottom_ = binade_of(plain_);
    for (const Lane& lane : lanes_) {
      if (!is_in_binade(lane.sum, bottom_)) return;
    }
    is_calm_ = true;
    half_unit_ = half_unit_of(bottom_);
    limit_ = 2 * bottom_;
    for (Lane& lane : lanes_) {
      lane.sum -= plain_;
      limit_ = std::min(limit_, 2 * bottom_ - lane.sum);
    }
  }

  /// The lane with this sum, a new one where there is none.
  void begin_in_lane_of(double sum) {
    const auto is_same = [&](const Lane& lane) { return lane.sum == sum; };
    auto found = std::find_if(lanes_.begin(), lanes_.end(), is_same);
    if (found == lanes_.end()) {
      if (lanes_.size() >= merge_at_) merge();
      lanes_.push_back({sum, parents_.size()});
      parents_.push_back(parents_.size());
      if (is_calm_) limit_ = std::min(limit_, 2 * bottom_ - sum);
      found = lanes_.end() - 1;
    }
    last_ = static_cast<std::size_t>(found - lanes_.begin());
    begun_.emplace_back(found->id, 0);
  }

  void merge() {
    std::sort(lanes_.begin(), lanes_.end(), [](const Lane& a, const Lane& b) {
      return a.sum != b.sum ? a.sum < b.sum : a.id < b.id;
    });
    std::size_t kept = 0;
    for (const Lane& lane : lanes_) {
      if (kept > 0 && lanes_[kept - 1].sum == lane.sum) {
        parents_[lane.id] = lanes_[kept - 1].id;
      } else {
        lanes_[kept++] = lane;
      }
    }
    lanes_.resize(kept);
    merge_at_ = std::max(kLeastMerged, 2 * kept);
  }

  static constexpr std::size_t kLeastMerged = 8;
  static constexpr std::size_t kUsualLanes = 32;
  std::vector<Lane> lanes_;
  std::vector<std::pair<std::size_t, std::size_t>> begun_;  ///< id and how many, by replacement
  std::vector<std::size_t> parents_;  ///< by id: the id that it has become equal to
  double plain_ = 0;
  bool is_calm_ = false;
  double bottom_ = 0;     ///< while calm: of the binade
  double half_unit_ = 0;  ///< while calm: of the last place there
  double limit_ = 0;      ///< while calm: the plain sum below which no sum leaves the binade
  std::size_t last_ = 0;
  std::size_t merge_at_ = kLeastMerged;
};

Results squares_about(std::span<const Stretch> column, double mean) {
  ReplacedSums squares;
  squares.add(column, [mean](double value) { return (value - mean) * (value - mean); });
  return squares.results();
}

}  // namespace

Results deviations_with(std::span<const Stretch> column) {
  ReplacedSums all;
  all.add(column, [](double value) { return value; });
  std::size_t values = 0;
  for (const Stretch& stretch : column) values += stretch.counts ? stretch.count : 0;
  const auto count = static_cast<double>(values);
  Results sums = all.results();
  // The squares about each mean that occurs, and last the sums.
  std::vector<double> different;
  std::vector<Results> lists;
  const auto place_of = [&](double sum) {
    return static_cast<std::size_t>(std::ranges::find(different, sum) - different.begin());
  };
  for (const EqualResults& sum : sums) {
    if (place_of(sum.value) < different.size()) continue;
    different.push_back(sum.value);
    lists.push_back(squares_about(column, sum.value / count));
  }
  lists.push_back(std::move(sums));
  return joined_results(lists, [&](const auto& value_of) {
    return std::sqrt(value_of(place_of(value_of(different.size()))) / count);
  });
}

// Many changes of one node each: column by column for all of them, and equal neighbours at once.

namespace {

bool differs_in(const ChangedValues& change, std::size_t column) {
  const double value = (*change.before)[column];
  return value != (*change.after)[column] && ScoreColumns::counts(column, value, false);
}

/// By column: whether any of the changes makes a difference there.
std::vector<char> changed_columns(std::span<const ChangedValues> changes, std::size_t columns) {
  std::vector<char> is_changed(columns);
  const ChangedValues* last = nullptr;
  for (const ChangedValues& change : changes) {
    if (last != nullptr && last->before == change.before && last->after == change.after) continue;
    last = &change;
    for (std::size_t c = 0; c < columns; ++c) {
      if (differs_in(change, c)) is_changed[c] = 1;
    }
  }
  return is_changed;
}

Results sums_with(std::size_t column, std::span<const ChangedValues> changes, double unchanged) {
  Results sums;
  for (const ChangedValues& one : changes) {
    const double more = (*one.after)[column] - (*one.before)[column];
    append_results(sums, one.count, differs_in(one, column) ? unchanged + more : unchanged);
  }
  return sums;
}

}  // namespace

void ScoreSheet::compare_with_previous(std::size_t position) {
  if (position == 0 || position >= online_) return;
  const auto differs = [&](const double* rows) {
    return rows != nullptr && !std::equal(rows + (position - 1) * kPanel, rows + position * kPanel,
                                          rows + position * kPanel);
  };
  bool is_unlike = false;
  for (std::size_t p = 0; p < panels_; ++p)
    is_unlike = is_unlike || differs(panel_values(p)) || differs(panel_mask(p));
  is_unlike_previous_[position] = is_unlike ? 1 : 0;
}

std::vector<ScoreSheet::EqualRows> ScoreSheet::equal_rows(
    std::span<const ChangedValues> changes) const {
  std::vector<EqualRows> rows;
  rows.reserve(2 * changes.size() + 1);
  std::size_t position = 0;
  const auto go_to = [&](std::size_t end, const ChangedValues* change) {
    while (position < end) {
      const std::size_t next = std::min(end, is_unlike_previous_.find(1, position + 1));
      rows.push_back({position, next - position, change});
      position = next;
    }
  };
  for (const ChangedValues& change : changes) {
    go_to(*slots_[*slot_of(change.node)].position, nullptr);
    go_to(position + change.count, &change);
  }
  go_to(online_, nullptr);
  return rows;
}

std::vector<EqualResults> ScoreSheet::totals_with_each(
    const Running& now, std::span<const ChangedValues> changes) const {
  const std::vector<EqualRows> rows = equal_rows(changes);
  const std::vector<char> is_changed = changed_columns(changes, columns_->size());
  std::size_t count = 0;
  for (const ChangedValues& change : changes) count += change.count;
  std::vector<Results> each(columns_->size());
  for (std::size_t c = 0; c < each.size(); ++c) {
    each[c] = is_changed[c] != 0 && !ScoreColumns::is_deviation(c)
                  ? sums_with(c, changes, now.value_of(c))
                  : Results{{count, now.value_of(c)}};
  }
  std::vector<std::pair<std::vector<Stretch>, std::size_t>> done;  // many columns are twins
  std::vector<Stretch> stretches(rows.size());
  for (std::size_t p = 0; p < panels_; ++p) {
    const double* mask = panel_mask(p);
    for_each_column(p, [&](std::size_t column, std::size_t at) {
      if (columns_->weight_of(column) == 0 || is_changed[column] == 0) return;
      std::ranges::transform(rows, stretches.begin(), [&](const EqualRows& equal) {
        const std::size_t cell = equal.position * kPanel + at;
        const bool counts = mask == nullptr || mask[cell] != 0;
        const bool is_tried = equal.change != nullptr;
        return Stretch{equal.count, panel_values(p)[cell],
                       is_tried && counts ? (*equal.change->after)[column] : 0, is_tried, counts};
      });
      const auto twin =
          std::ranges::find_if(done, [&](const auto& one) { return one.first == stretches; });
      each[column] = twin != done.end() ? each[twin->second] : deviations_with(stretches);
      if (twin == done.end()) done.emplace_back(stretches, column);
    });
  }
  return joined_results(each, [&](const auto& value_of) { return columns_->score(value_of); });
}

}  // namespace ballast::ganeti
