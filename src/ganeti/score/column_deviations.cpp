// SPDX-License-Identifier: BSD-2-Clause
// Equal nodes give almost the same score, and the last bits, which depend on the order of
// summation, decide among them.
#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>

#include "binade.hpp"
#include "column_deviations.hpp"

namespace ballast::ganeti {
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

}  // namespace ballast::ganeti
