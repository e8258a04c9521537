// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/score/prefix_sums.hpp"

#include <algorithm>
#include <cmath>

#include "binade.hpp"

namespace ballast::ganeti {

PrefixSums::PrefixSums(std::vector<double> terms)
    : index_(terms.size() + 1), terms_(std::move(terms)) {
  std::uint32_t count = 0;
  for (std::size_t position = 0; position < terms_.size(); ++position) {
    const double term = terms_[count] = terms_[position];
    index_[position + 1] = count += term != 0 ? 1U : 0U;
  }
  terms_.resize(count);
  before_.resize(terms_.size() + 1);
  double sum = 0;
  for (std::size_t i = 0; i < count; ++i) before_[i + 1] = sum += terms_[i];
  for (std::uint32_t i = 0; i < count; ++i) {
    const double bottom = binade_of(before_[i]);
    if (terms_[i] < 0 || !is_in_binade(before_[i + 1], bottom)) {
      crossings_.push_back(i);
    } else if (std::abs(terms_[i] - (before_[i + 1] - before_[i])) == half_unit_of(bottom)) {
      halves_.push_back(i);
    }
  }
  crossings_.push_back(count);
  halves_.push_back(count);
}

double PrefixSums::sum_with(std::span<const Replacement> replacements) const {
  double sum = 0;
  std::size_t from = 0;
  for (const auto& [position, term] : replacements) {
    sum = continued(sum, from, index_[position]) + term;
    from = index_[position + 1];
  }
  return continued(sum, from, terms_.size());
}

double PrefixSums::continued(double sum, std::size_t from, std::size_t to) const {
  while (sum != before_[from]) {
    if (const std::size_t end = end_of_leap(sum, from, to); end > from) {
      sum = before_[end] + (sum - before_[from]);
      from = end;
    }
    if (from == to) return sum;
    sum += terms_[from++];
  }
  return before_[to];
}

// How far `sum` keeps its distance from the plain one.
std::size_t PrefixSums::end_of_leap(double sum, std::size_t from, std::size_t to) const {
  const double plain = before_[from];
  const double bottom = binade_of(plain);
  if (plain < 0 || !is_in_binade(sum, bottom)) return from;
  std::size_t end = std::min(to, *std::ranges::lower_bound(crossings_, from));
  if (has_odd_units(sum) != has_odd_units(plain))
    end = std::min(end, *std::ranges::lower_bound(halves_, from));
  while (!is_in_binade(before_[end] + (sum - plain), bottom)) --end;
  return end;
}

}  // namespace ballast::ganeti
