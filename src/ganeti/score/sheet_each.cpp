// SPDX-License-Identifier: BSD-2-Clause
// Many changes of one node each: column by column for all of them, and equal neighbours at once.
#include <algorithm>

#include "column_deviations.hpp"
#include "sheet_layout.hpp"

namespace ballast::ganeti {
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
