// SPDX-License-Identifier: BSD-2-Clause
#include "rule_shares.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <numeric>
#include <set>
#include <utility>

#include "ballast/core/collect.hpp"

namespace ballast::tidb {
namespace {

/// The shares, multiplied by the factors, add up to at least `least`.
struct Inequality {
  std::vector<double> factors;
  double least = 0;
};

/// The stores of each rule, those of each of the largest domains, and the complements of both.
std::set<std::vector<bool>> subsets_of(const ReplicaLayout& layout) {
  constexpr std::size_t kMostDomains = 32;
  std::set<std::vector<bool>> subsets;
  const auto add = [&](std::vector<bool> subset) {
    subsets.insert(subset);
    subset.flip();
    subsets.insert(std::move(subset));
  };
  for (std::size_t set = 0; set < layout.set_count(); ++set) {
    for (const BoundRule* rule : layout.replicas_of(set)) add(rule->matching);
  }
  const auto domains = mapped(layout.stores(), [&](const StoreLoad& store) {
    return layout.levels().size() > 1 ? store.labels.at(layout.levels()[0]) : store.pod;
  });
  std::set<std::string> seen;
  for (const std::string& domain : domains) {
    if (seen.size() < kMostDomains && seen.insert(domain).second)
      add(mapped(domains, [&](const std::string& other) { return other == domain; }));
  }
  return subsets;
}

std::vector<Inequality> inequalities_of(const ReplicaLayout& layout,
                                        std::optional<double> regions) {
  const std::vector<StoreLoad>& stores = layout.stores();
  const double total = std::max(1.0, sum_of(stores, &StoreLoad::weight));
  std::vector<double> per_replica;
  for (std::size_t set = 0; set < layout.set_count(); ++set) {
    const auto replicas = layout.most_on(set, std::vector<bool>(stores.size(), true), false);
    per_replica.push_back(1 / std::max(1.0, static_cast<double>(replicas)));
  }
  std::vector<Inequality> all;
  // Each rule set can have only some of its replicas on a subset, and together they must fill it.
  for (const std::vector<bool>& subset : subsets_of(layout)) {
    Inequality& one = all.emplace_back(Inequality{per_replica, -kCountNoise / 2});
    for (std::size_t i = 0; i < stores.size(); ++i)
      one.least += subset[i] ? stores[i].weight / total : 0;
    for (std::size_t set = 0; set < per_replica.size(); ++set)
      one.factors[set] *= static_cast<double>(layout.most_on(set, subset, false));
  }
  if (regions) {
    const double mean = *regions / total;
    all.push_back({per_replica, mean * (1 - kCountNoise)});
    all.push_back({mapped(per_replica, std::negate()), -mean * (1 + kCountNoise)});
  }
  return all;
}

struct Range {
  double low = 0;
  double high = 1;
};

/// The range of each share, if all others may belong to the set that suits an inequality best.
/// Empty if the inequalities contradict each other.
std::vector<Range> ranges_of(const std::vector<Inequality>& inequalities, std::size_t count) {
  std::vector<Range> ranges(count);
  for (Inequality one : inequalities) {
    for (std::size_t set = 0; set < count; ++set) {
      const double own = std::exchange(one.factors[set], -HUGE_VAL);
      const double others = std::ranges::max(one.factors);
      one.factors[set] = own;
      Range& range = ranges[set];
      if (own > others) range.low = std::max(range.low, (one.least - others) / (own - others));
      if (own < others) range.high = std::min(range.high, (one.least - others) / (own - others));
      if (range.low > range.high) return {};
    }
  }
  if (sum_of(ranges, &Range::low) > 1 || sum_of(ranges, &Range::high) < 1) return {};
  return ranges;
}

/// Projects the division onto one inequality after the other, which converges if they have a
/// solution.
void satisfy(const std::vector<Inequality>& inequalities, DataDivision& division) {
  constexpr int kRounds = 200;
  for (int round = 0; round < kRounds; ++round) {
    for (const auto& [factors, least] : inequalities) {
      // Without their mean, the factors give a direction that keeps the sum of the shares.
      const double mean = sum_of(factors) / static_cast<double>(factors.size());
      const double norm = sum_of(factors, [&](double one) { return (one - mean) * (one - mean); });
      const double gap =
          least - std::inner_product(factors.begin(), factors.end(), division.begin(), 0.0);
      for (std::size_t set = 0; gap > 0 && norm > 1e-12 && set < division.size(); ++set)
        division[set] = std::max(0.0, division[set] + gap * (factors[set] - mean) / norm);
    }
    const double sum = sum_of(division);
    for (double& share : division) share /= sum;
  }
}

}  // namespace

std::vector<DataDivision> divisions_of(const ReplicaLayout& layout, std::optional<double> regions) {
  const std::size_t count = layout.set_count();
  if (count == 1) return {{1.0}};
  std::vector<Inequality> inequalities = inequalities_of(layout, regions);
  std::vector<Range> ranges = ranges_of(inequalities, count);
  // If no division explains the weights, PD is still moving replicas, and any is possible.
  if (ranges.empty()) {
    inequalities.clear();
    ranges.resize(count);
  }
  std::vector<DataDivision> divisions{DataDivision(count)};
  for (std::size_t first = 0; first < count; ++first) {
    DataDivision division = mapped(ranges, &Range::low);
    for (std::size_t i = 0; i < count; ++i) {
      const std::size_t set = (first + i) % count;
      division[set] = std::min(ranges[set].high, division[set] + 1 - sum_of(division));
      divisions[0][set] += division[set] / static_cast<double>(count);
    }
    assert(std::abs(sum_of(division) - 1) < 1e-9);
    append_once(divisions, std::move(division));
  }
  satisfy(inequalities, divisions[0]);
  return divisions;
}

}  // namespace ballast::tidb
