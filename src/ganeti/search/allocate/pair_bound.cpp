// SPDX-License-Identifier: BSD-2-Clause
#include "pair_bound.hpp"

#include <algorithm>
#include <cmath>

#include "ballast/core/numbers.hpp"
#include "ballast/ganeti/score/root_bounds.hpp"

namespace ballast::ganeti::alloc {
namespace {

using Aggregate = Running::Aggregate;

}  // namespace

PairBound::PairBound(const PairScan& scan, const Running& reference) : scan_(scan) {
  for (std::size_t c = 0; c < reference.columns().size(); ++c) {
    if (ScoreColumns::is_deviation(c) && reference.columns().weight_of(c) > 0)
      add_term(c, reference);
  }
  set_least(reference);
}

double PairBound::h_of(const Term& term, std::size_t position, double count) const {
  const PairScan::Column& column = scan_.columns()[term.column];
  return growth(column.scaled[position], 2 * term.sum, column.change[position],
                column.squared[position]) /
         (count * count);
}

void PairBound::add_term(std::size_t c, const Running& reference) {
  const PairScan::Column& column = scan_.columns()[c];
  if (!column.is_changed) return;
  Term term{c, reference.columns().weight_of(c)};
  const Aggregate& aggregate = reference.aggregates()[c];
  term.sum = aggregate.sum;
  term.least = kInfinity;
  term.most = -kInfinity;
  for (std::size_t i = 0; i < column.change.size(); ++i) {
    if (scan_.status()[i] != PairScan::kFits) continue;
    const double h = h_of(term, i, aggregate.count);
    term.least = std::min(term.least, h);
    term.most = std::max(term.most, h);
    const double moved = 2 * std::abs(column.change[i]) / (aggregate.count * aggregate.count);
    term.steepest = std::max(term.steepest, moved);
  }
  const bool is_sure = aggregate.variance + term.least > 0;
  term.slope = is_sure ? chord_slope(aggregate.variance, term.least, term.most) : 0;
  terms_.push_back(term);
}

void PairBound::set_least(const Running& reference) {
  least_ = kInfinity;
  parts_.resize(scan_.status().size());
  for (std::size_t i = 0; i < scan_.status().size(); ++i) {
    if (scan_.status()[i] != PairScan::kFits) continue;
    double linear = 0;
    for (const Term& term : terms_)
      linear += term.weight * term.slope * h_of(term, i, reference.aggregates()[term.column].count);
    for (const MetricId k : kMetricIds) {
      const PairScan::Column& column = scan_.columns()[ScoreColumns::column_of(k)];
      if (kMetrics[k].statistic == Statistic::Sum && column.is_changed)
        linear += kMetrics[k].weight * column.change[i];
    }
    parts_[i] = linear;
    least_ = std::min(least_, linear);
  }
}

double PairBound::offset(const Running& running) const {
  if (!is_more_reserve_worse(running[MetricId::ReservedMem].count)) return -kInfinity;
  double lowest = running.score();
  for (const Term& term : terms_) {
    const Aggregate& aggregate = running.aggregates()[term.column];
    const double drift = std::abs(aggregate.sum - term.sum) * term.steepest;
    const double least = term.least - drift;
    const double most = term.most + drift;
    if (!(aggregate.variance + least > 0)) return -kInfinity;
    const double slope = chord_slope(aggregate.variance, least, most);
    const double reach = std::max(std::abs(least), std::abs(most));
    const double root = std::sqrt(aggregate.variance);
    const double part = std::sqrt(aggregate.variance + least) - root - slope * least -
                        std::abs(slope - term.slope) * reach - slope * drift;
    lowest += term.weight * part;
  }
  return lowest;
}

}  // namespace ballast::ganeti::alloc
