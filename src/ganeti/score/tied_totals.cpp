// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/score/tied_totals.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace ballast::ganeti {

namespace {

constexpr std::size_t kMostMeans = 12;  // of a column; each takes 20 bytes a node

double masked_square(double value, double mean, double mask) {
  const double distance = (value - mean) * mask;
  return distance * distance;
}

struct ValueChange {
  double before;
  double after;
};

/// The lowest sum of `term_of`, from left to right, if each change is made at one position that has
/// its old value. Rounded addition is monotonic, so only the lowest partial sum matters for each
/// subset of the changes.
template <class TermOf>
double least_sum(std::span<const double> values, std::span<const double> mask,
                 std::span<const ValueChange> changes, TermOf term_of) {
  std::vector<double> sums(std::size_t{1} << changes.size(),
                           std::numeric_limits<double>::infinity());
  sums.front() = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (mask[i] == 0) continue;
    const double term = term_of(values[i]);
    for (std::size_t subset = sums.size(); subset-- > 0;) {
      double sum = sums[subset] + term;
      for (std::size_t j = 0; j < changes.size(); ++j) {
        const std::size_t bit = std::size_t{1} << j;
        if ((subset & bit) != 0 && values[i] == changes[j].before)
          sum = std::min(sum, sums[subset ^ bit] + term_of(changes[j].after));
      }
      sums[subset] = sum;
    }
  }
  return sums.back();
}

}  // namespace

TiedTotals::TiedTotals(const ScoreSheet& sheet) : sheet_(sheet) {
  for (std::size_t p = 0; p < sheet.panels_; ++p) panels_.push_back({sheet.sums_of(p, {})});
}

double TiedTotals::total_with(std::span<const MoveEffect::Changed> changed) {
  const ScoreSheet::Variant variant = sheet_.variant_of(changed);
  return sheet_.total_of(variant, [&](std::size_t panel) { return sums_of(panel, variant.rows); });
}

double TiedTotals::least_total_like(std::span<const MoveEffect::Changed> changed) {
  const ScoreSheet::Variant variant = sheet_.variant_of(changed);
  return sheet_.total_of(variant,
                         [&](std::size_t panel) { return least_sums_of(panel, variant.rows); });
}

// The score never falls when a sum or a variance rises.
ScoreSheet::PanelSums TiedTotals::least_sums_of(std::size_t panel, Rows rows) {
  constexpr std::size_t kWidth = ScoreSheet::kPanel;
  constexpr int kMostSums = 32;
  ScoreSheet::PanelSums of = panels_[panel].unchanged;
  for (std::size_t at = 0; at < kWidth; ++at) {
    std::vector<ValueChange> changes;
    for (const auto& row : rows) {
      const ValueChange change{sheet_.panel_values(panel)[row.position * kWidth + at],
                               row.values[panel * kWidth + at]};
      if (change.before != change.after) changes.push_back(change);
    }
    if (changes.empty()) continue;
    const Column& column = column_at(panel, at);
    const auto least = [&](auto term_of) {
      return least_sum(column.values, column.mask, changes, term_of);
    };
    double sum = of.sums[at] = least([](double value) { return value; });
    const double highest = -least([](double value) { return -value; });
    double squares = std::numeric_limits<double>::infinity();
    for (int i = 0; i < kMostSums && sum <= highest; ++i) {
      const double mean = sum / of.counts[at];
      squares =
          std::min(squares, least([&](double value) { return masked_square(value, mean, 1); }));
      sum = std::nextafter(sum, std::numeric_limits<double>::infinity());
    }
    of.variances[at] = sum > highest && std::isfinite(squares) ? squares / of.counts[at] : 0;
  }
  return of;
}

ScoreSheet::PanelSums TiedTotals::sums_of(std::size_t panel, Rows rows) {
  constexpr std::size_t kWidth = ScoreSheet::kPanel;
  ScoreSheet::PanelSums of = panels_[panel].unchanged;
  const auto after = [&](const auto& row, std::size_t at) {
    return row.values[panel * kWidth + at];
  };
  for (std::size_t at = 0; at < kWidth; ++at) {
    const auto all_become = [&](auto value_of) {
      return std::ranges::all_of(rows,
                                 [&](const auto& row) { return after(row, at) == value_of(row); });
    };
    if (all_become([&](const auto& row) {
          return sheet_.panel_values(panel)[row.position * kWidth + at];
        }))
      continue;
    Column& column = column_at(panel, at);
    if (column.twin < at && all_become([&](const auto& row) { return after(row, column.twin); })) {
      of.sums[at] = of.sums[column.twin];
      of.variances[at] = of.variances[column.twin];
      continue;
    }
    replacements_.clear();
    for (const auto& row : rows) replacements_.push_back({row.position, after(row, at)});
    of.sums[at] = column.sums.sum_with(replacements_);
    const double mean = of.sums[at] / of.counts[at];
    const PrefixSums* squares = squares_about(column, mean);
    if (squares == nullptr) return sheet_.sums_of(panel, rows);
    for (auto& [position, term] : replacements_)
      term = masked_square(term, mean, column.mask[position]);
    of.variances[at] = squares->sum_with(replacements_) / of.counts[at];
  }
  return of;
}

TiedTotals::Column& TiedTotals::column_at(std::size_t panel, std::size_t at) {
  auto& columns = panels_[panel].columns;
  if (columns[at]) return *columns[at];
  const auto cells_of = [&](const double* rows) {
    std::vector<double> cells(sheet_.online_, 1);
    for (std::size_t i = 0; rows != nullptr && i < cells.size(); ++i)
      cells[i] = rows[i * ScoreSheet::kPanel + at];
    return cells;
  };
  std::vector<double> values = cells_of(sheet_.panel_values(panel));
  std::vector<double> mask = cells_of(sheet_.panel_mask(panel));
  std::size_t twin = 0;
  while (twin < at &&
         !(columns[twin] && columns[twin]->values == values && columns[twin]->mask == mask))
    ++twin;
  PrefixSums sums(values);
  return columns[at].emplace(Column{std::move(values), std::move(mask), std::move(sums), twin});
}

const PrefixSums* TiedTotals::squares_about(Column& column, double mean) {
  for (const auto& [known, squares] : column.squares) {
    if (known == mean) return &squares;
  }
  if (column.squares.size() == kMostMeans) return nullptr;
  std::vector<double> terms(column.values.size());
  for (std::size_t i = 0; i < terms.size(); ++i)
    terms[i] = masked_square(column.values[i], mean, column.mask[i]);
  return &column.squares.emplace_back(mean, std::move(terms)).second;
}

}  // namespace ballast::ganeti
