// SPDX-License-Identifier: BSD-2-Clause
// Where the replicas of the Regions are.
#include "tidb/simulation/pd/replica_layout.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/random.hpp"
#include "core/strings.hpp"

namespace ballast::tidb {
namespace {

using StoreSpan = std::span<const std::size_t>;

constexpr double kRoundingError = 1e-7;

Locations locations_of(const std::vector<StoreLabels>& stores,
                       const std::vector<std::string>& labels) {
  std::map<std::string, int> numbers{{"", 0}};
  return mapped(stores, [&](const StoreLabels& store) {
    return mapped(labels, [&](const std::string& key) {
      const auto next = static_cast<int>(numbers.size());
      // PD ignores the case of the values.
      return numbers.try_emplace(lower_case(lookup(store, key)), next).first->second;
    });
  });
}

/// Splits stores that are sorted by location at one label. Below the last label, each is alone.
std::vector<StoreSpan> domains_in(const BoundRule& rule, StoreSpan stores, std::size_t level) {
  std::vector<StoreSpan> domains;
  while (!stores.empty()) {
    std::size_t size = 1;
    while (level < rule.location_labels.size() && size < stores.size() &&
           rule.locations[stores[size]][level] == rule.locations[stores[0]][level])
      ++size;
    domains.push_back(stores.first(size));
    stores = stores.subspan(size);
  }
  return domains;
}

/// The most replicas of a Region that a domain holds if they are spread as evenly as possible.
double even_limit(const std::vector<StoreSpan>& domains, double replicas) {
  for (double limit = 1;; ++limit) {
    const auto held = [&](StoreSpan one) {
      return std::min(limit, static_cast<double>(one.size()));
    };
    if (sum_of(domains, held) >= replicas - kRoundingError || limit >= replicas) return limit;
  }
}

/// Divides the replicas of a Region among the stores in proportion to their weights, as far as the
/// best isolation allows it.
void spread(const BoundRule& rule, StoreSpan stores, double replicas, std::size_t level,
            const std::vector<double>& weights, std::vector<double>& shares) {
  if (stores.size() == 1) shares[stores[0]] = replicas;
  if (stores.size() <= 1) return;
  const std::vector<StoreSpan> domains = domains_in(rule, stores, level);
  const double limit = even_limit(domains, replicas);
  const std::vector<double> totals = mapped(domains, [&](StoreSpan one) {
    return sum_of(one, [&](std::size_t store) { return weights[store]; });
  });
  std::vector<double> amounts(domains.size());
  const auto scale_to = [&](double factor) {
    for (std::size_t i = 0; i < domains.size(); ++i) {
      const auto size = static_cast<double>(domains[i].size());
      amounts[i] = std::clamp(factor * totals[i], std::min(limit - 1, size), std::min(limit, size));
    }
    return sum_of(amounts);
  };
  double low = 0;
  double high = limit / std::ranges::min(totals);
  for (int i = 0; i < 300 && high - low > high * 1e-13; ++i) {
    const double middle = (low + high) / 2;
    (scale_to(middle) < replicas ? low : high) = middle;
  }
  scale_to(high);
  for (std::size_t i = 0; i < domains.size(); ++i)
    spread(rule, domains[i], amounts[i], level + 1, weights, shares);
}

double most_marked(const BoundRule& rule, StoreSpan stores, double replicas, std::size_t level,
                   const std::vector<bool>& marked) {
  if (level >= rule.location_labels.size()) {
    const auto count = std::ranges::count_if(stores, [&](std::size_t i) { return marked[i]; });
    return std::min(replicas, static_cast<double>(count));
  }
  const std::vector<StoreSpan> domains = domains_in(rule, stores, level);
  const double limit = even_limit(domains, replicas);
  double most = 0;
  for (const StoreSpan domain : domains)
    most += most_marked(rule, domain, limit, level + 1, marked);
  return std::min(replicas, most);
}

/// A random order in which the stores of each domain stay together.
void append_shuffled(const BoundRule& rule, StoreSpan stores, std::size_t level, Random& random,
                     std::vector<std::size_t>& order) {
  if (stores.size() <= 1) return append_all(order, stores);
  std::vector<StoreSpan> domains = domains_in(rule, stores, level);
  random.shuffle(domains);
  for (const StoreSpan domain : domains) append_shuffled(rule, domain, level + 1, random, order);
}

/// Systematic sampling: the shares lie end to end on a line, and a Region takes the stores at the
/// points u, u + 1, u + 2 and so on. So each store gets exactly its share, and a domain whose share
/// is at most N never gets more than N replicas of one Region.
std::vector<RegionGroup> systematic_sample(const std::vector<std::size_t>& order,
                                           const std::vector<double>& shares) {
  std::vector<double> ends = mapped(order, [&](std::size_t store) { return shares[store]; });
  std::partial_sum(ends.begin(), ends.end(), ends.begin());
  std::vector<double> cuts = mapped(ends, [](double end) { return end - std::floor(end); });
  cuts.insert(cuts.end(), {0.0, 1.0});
  std::ranges::sort(cuts);
  std::vector<RegionGroup> groups;
  for (std::size_t i = 1; i < cuts.size(); ++i) {
    if (cuts[i] - cuts[i - 1] < kRoundingError) continue;
    RegionGroup& group = groups.emplace_back(RegionGroup{0, cuts[i] - cuts[i - 1], {}});
    for (auto at = ends.begin();;) {
      const double point = (cuts[i] + cuts[i - 1]) / 2 + static_cast<double>(group.stores.size());
      at = std::upper_bound(at, ends.end(), point);
      if (at == ends.end()) break;
      group.stores.push_back(order[static_cast<std::size_t>(at - ends.begin())]);
    }
  }
  return groups;
}

/// Adds the replicas from `first` on, each on a store with the best isolation.
void complete(const ReplicaLayout& layout, RegionGroup& group, std::size_t first, Random& random) {
  // In a large cluster, so many draws find every zone.
  constexpr std::size_t kMostDraws = 64;
  const auto replicas = layout.replicas_of(group.set);
  for (std::size_t replica = first; replica < replicas.size(); ++replica) {
    const std::vector<std::size_t>& holders = replicas[replica]->holders;
    std::size_t chosen = kNoStore;
    std::pair<double, double> best(-1, 0);
    for (std::size_t i = 0; i < std::min(holders.size(), kMostDraws); ++i) {
      const std::size_t store =
          holders[holders.size() > kMostDraws ? random.index(holders.size()) : i];
      if (!layout.allows(group, replica, store)) continue;
      // The largest of these keys selects a store with a probability in proportion to its weight.
      const double key = std::log1p(-random.unit()) / layout.stores()[store].weight;
      if (const std::pair rank(layout.isolation(group, replica, store), key); rank > best) {
        best = rank;
        chosen = store;
      }
    }
    group.stores[replica] = chosen;
  }
}

}  // namespace

ReplicaLayout::ReplicaLayout(std::vector<StoreLoad> stores, const std::vector<RuleSet>& sets,
                             std::vector<std::string> labels, bool has_counts)
    : stores_(std::move(stores)), sets_(sets.size()), levels_(std::move(labels)) {
  std::erase_if(levels_, [&](const std::string& key) {
    return std::ranges::any_of(
        stores_, [&](const StoreLoad& store) { return lookup(store.labels, key).empty(); });
  });
  domains_ = locations_of(mapped(stores_, &StoreLoad::labels), levels_);
  // Racks of different zones can have the same name.
  std::map<std::pair<int, int>, int> paths;
  for (std::vector<int>& domain : domains_) {
    for (std::size_t level = 1; level < domain.size(); ++level) {
      const int next = -1 - static_cast<int>(paths.size());
      domain[level] = paths.try_emplace({domain[level - 1], domain[level]}, next).first->second;
    }
  }
  levels_.emplace_back("store");
  for (std::size_t i = 0; i < domains_.size(); ++i) domains_[i].push_back(static_cast<int>(i));
  for (std::size_t i = 0; i < sets.size(); ++i) {
    assert(!sets[i].empty());
    BoundSet& set = sets_[i];
    set.rules = mapped(sets[i], [&](const PlacementRule& rule) { return bind(rule); });
    std::ranges::stable_sort(set.rules, {}, [](const BoundRule& rule) {
      return std::pair(!rule.is_voter, rule.holders.size());
    });
    for (const BoundRule& rule : set.rules) {
      // One replica more than there are stores shows a shortage as well as any larger number.
      const auto count = std::min(static_cast<std::size_t>(rule.count), stores_.size() + 1);
      set.replicas.insert(set.replicas.end(), count, &rule);
    }
  }
  // With several rules, other shares of their Regions could explain the counts as well.
  if (!has_counts || sets_.size() != 1 || sets_[0].rules.size() != 1) return;
  const BoundRule& rule = sets_[0].rules[0];
  const std::vector<double> weights = mapped(stores_, &StoreLoad::weight);
  const std::vector<double> isolated = shares(rule, weights);
  is_isolated_ = false;
  const std::vector<double> observed = shares(rule, weights);
  double misplaced = 0;
  for (const std::size_t i : rule.holders) misplaced += std::max(0.0, observed[i] - isolated[i]);
  is_isolated_ = misplaced <= kCountNoise;
}

BoundRule ReplicaLayout::bind(const PlacementRule& rule) const {
  BoundRule bound{rule};
  const auto reported = mapped(stores_, [](const StoreLoad& store) {
    StoreLabels labels = store.labels;
    for (const std::string& key : store.unreported_labels) labels.erase(key);
    return labels;
  });
  bound.locations = locations_of(reported, rule.location_labels);
  for (std::size_t i = 0; i < stores_.size(); ++i) {
    bound.matching.push_back(matches(rule, reported[i]));
    if (bound.matching[i] && stores_[i].weight > 0) bound.holders.push_back(i);
  }
  std::ranges::stable_sort(bound.holders, {}, [&](std::size_t i) -> const std::vector<int>& {
    return bound.locations[i];
  });
  return bound;
}

std::vector<double> ReplicaLayout::shares(const BoundRule& rule,
                                          const std::vector<double>& weights) const {
  std::vector<double> result(stores_.size());
  const auto replicas =
      static_cast<double>(std::min<std::int64_t>(rule.count, std::ssize(rule.holders)));
  spread(rule, rule.holders, replicas, is_isolated_ ? 0 : rule.location_labels.size(), weights,
         result);
  assert(std::abs(sum_of(result) - replicas) < 1e-4);
  return result;
}

std::int64_t ReplicaLayout::voters(std::size_t set) const {
  return sum_of(sets_[set].rules, [](const BoundRule& rule) {
    return rule.is_voter ? std::min<std::int64_t>(rule.count, std::ssize(rule.holders)) : 0;
  });
}

std::int64_t ReplicaLayout::most_on(std::size_t set, const std::vector<bool>& marked,
                                    bool only_voters, bool trusts_isolation) const {
  double most = 0;
  std::vector<bool> is_used(stores_.size());
  for (const BoundRule& rule : sets_[set].rules) {
    if (only_voters && !rule.is_voter) continue;
    const auto replicas =
        static_cast<double>(std::min<std::int64_t>(rule.count, std::ssize(rule.holders)));
    most += most_marked(rule, rule.holders, replicas,
                        is_isolated_ && trusts_isolation ? 0 : rule.location_labels.size(), marked);
    for (const std::size_t store : rule.holders) is_used[store] = marked[store];
  }
  return std::min<std::int64_t>(static_cast<std::int64_t>(most), std::ranges::count(is_used, true));
}

std::vector<RegionGroup> ReplicaLayout::sample(const std::vector<double>& division) const {
  assert(division.size() == sets_.size());
  // Each round pairs the stores differently, and makes about one group for each store.
  const std::size_t rounds = std::clamp<std::size_t>(2000 / (stores_.size() + 1), 1, 64);
  Random random(1);
  std::vector<std::size_t> sets(sets_.size());
  std::iota(sets.begin(), sets.end(), 0);
  // The sets with the least choice come first, and the others get what these leave of each store.
  std::ranges::stable_sort(sets, {},
                           [&](std::size_t i) { return sets_[i].rules[0].holders.size(); });
  const double total = sum_of(stores_, &StoreLoad::weight);
  std::vector<double> left = mapped(stores_, &StoreLoad::weight);
  std::vector<RegionGroup> groups;
  for (const std::size_t set : sets) {
    if (division[set] < kRoundingError) continue;
    const BoundRule& rule = sets_[set].rules[0];
    const std::vector<double> of_rule = shares(rule, left);
    const std::size_t replicas = sets_[set].replicas.size();
    const double regions = division[set] * total / static_cast<double>(replicas);
    for (std::size_t round = 0; round < rounds; ++round) {
      std::vector<std::size_t> order;
      append_shuffled(rule, rule.holders, 0, random, order);
      for (RegionGroup& group : systematic_sample(order, of_rule)) {
        const std::size_t placed = group.stores.size();
        group.set = set;
        group.weight *= regions / static_cast<double>(rounds);
        group.stores.resize(replicas, kNoStore);
        complete(*this, group, placed, random);
        for (const std::size_t i : group.stores) {
          if (i != kNoStore) left[i] = std::max(stores_[i].weight / 1000, left[i] - group.weight);
        }
        groups.push_back(std::move(group));
      }
    }
  }
  return groups;
}

bool ReplicaLayout::allows(const RegionGroup& group, std::size_t replica, std::size_t store) const {
  const auto replicas = replicas_of(group.set);
  const BoundRule& rule = *replicas[replica];
  if (!rule.matching[store] || contains(group.stores, store)) return false;
  const std::size_t depth = rule.isolation.size();
  assert(depth <= rule.location_labels.size());
  for (std::size_t i = 0; i < replicas.size() && depth > 0; ++i) {
    // PD isolates the only replica of a rule even from the store that it leaves.
    if ((i == replica && rule.count > 1) || replicas[i] != &rule || group.stores[i] == kNoStore)
      continue;
    if (std::ranges::equal(std::span(rule.locations[store]).first(depth),
                           std::span(rule.locations[group.stores[i]]).first(depth)))
      return false;
  }
  return true;
}

/// PD compares a new replica with those of its own rule, and later moves it if that isolates it
/// better from the other replicas on matching stores. A voter never gives way to a learner, and a
/// missing label equals any value.
double ReplicaLayout::isolation(const RegionGroup& group, std::size_t replica,
                                std::size_t store) const {
  constexpr double kLevelFactor = 100;
  const auto replicas = replicas_of(group.set);
  const BoundRule& rule = *replicas[replica];
  double score = 0;
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const std::size_t other = group.stores[i];
    if (i == replica || other == kNoStore || !rule.matching[other] ||
        (rule.is_voter && !replicas[i]->is_voter))
      continue;
    double distance = 0;
    for (std::size_t level = 0; level < rule.location_labels.size(); ++level) {
      // Without a store, this gives the highest possible score.
      const int own = store == kNoStore ? -1 : rule.locations[store][level];
      const int theirs = rule.locations[other][level];
      distance = distance > 0 ? distance * kLevelFactor : own != theirs && own != 0 && theirs != 0;
    }
    score += distance;
  }
  return score;
}

Protection ReplicaLayout::protection(const RegionGroup& group, std::size_t level,
                                     bool counts_failed) const {
  const auto replicas = replicas_of(group.set);
  std::vector<int> domains;
  domains.reserve(replicas.size());
  std::int64_t voters = 0;
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const std::size_t store = group.stores[i];
    if (!replicas[i]->is_voter || store == kNoStore) continue;
    ++voters;
    if (!counts_failed || !has_failed(stores_[store].state))
      domains.push_back(domains_[store][level]);
  }
  // The domain with the most voters fails first.
  for (Protection failures = 0; !domains.empty(); ++failures) {
    std::erase(domains, std::ranges::max(domains, {}, [&](int one) {
                 return std::ranges::count(domains, one);
               }));
    if (2 * std::ssize(domains) <= voters) return failures + (domains.empty() ? 0 : kSurvives);
  }
  return 0;
}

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
