// SPDX-License-Identifier: BSD-2-Clause
#include "kube/node_score.hpp"
#include "core/collect.hpp"
#include "kube/new_nodes.hpp"
#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <map>
#include <set>

namespace ballast::kube {
namespace {

constexpr std::int64_t kFullScore = 100;

class ScorePlugins {
 public:
  using Scores = std::vector<std::int64_t>;

  ScorePlugins(const std::vector<Machine>& nodes, const std::vector<NodeLoad>& loads,
               const PodRules& pod, const NodeFilter& filter,
               const std::vector<std::size_t>& feasible)
      : nodes_(nodes), loads_(loads), pod_(pod), filter_(filter), feasible_(feasible) {}

  /// The sum of NodeResourcesFit, with LeastAllocated, and NodeResourcesBalancedAllocation.
  [[nodiscard]] Scores resources() const {
    return mapped(feasible_, [&](std::size_t node) {
      const double cpu = share_left(node, "cpu", nodes_[node].cpu_milli);
      const double memory = share_left(node, "memory", nodes_[node].memory_bytes);
      return static_cast<std::int64_t>(kFullScore *
                                       ((cpu + memory) / 2 + 1 - std::abs(cpu - memory) / 2));
    });
  }

  [[nodiscard]] Scores taint_toleration() const {
    const auto repels = [&](const Taint& taint) { return !tolerates(pod_.tolerations, taint); };
    const Scores taints = mapped(feasible_, [&](std::size_t node) -> std::int64_t {
      return std::ranges::count_if(nodes_[node].taints, repels);
    });
    return mapped(normalized(taints, 0), [](std::int64_t score) { return kFullScore - score; });
  }

  [[nodiscard]] Scores node_affinity() const {
    Scores weights(feasible_.size());
    for (const auto& [term, weight] : pod_.preferences.nodes) {
      const std::vector<NodeTerm> terms{term};
      for (std::size_t i = 0; i < feasible_.size(); ++i)
        weights[i] += selects(terms, nodes_[feasible_[i]]) ? weight : 0;
    }
    return normalized(weights, 0);
  }

  [[nodiscard]] Scores pod_affinity() const {
    Scores weights(feasible_.size());
    for (const auto& [term, weight] : pod_.preferences.pods) {
      const Counts counts = pods_by_domain(term, false);
      for (std::size_t i = 0; i < feasible_.size(); ++i)
        weights[i] += weight * lookup(counts, domain_of(feasible_[i], term));
    }
    return normalized(weights, std::ranges::min(weights));
  }

  [[nodiscard]] Scores topology_spread() const {
    const Preferences& preferred = pod_.preferences;
    std::vector<SpreadConstraint> constraints = preferred.spread;
    const bool has_default = constraints.empty() && pod_.spread.empty() &&
                             (preferred.is_spread_by_group || preferred.service_selector);
    if (has_default) {
      constraints = {{.term = {kHostLabel, preferred.service_selector}, .max_skew = 3},
                     {.term = {kZoneLabel, preferred.service_selector}, .max_skew = 5}};
    }

    std::vector<double> costs(feasible_.size());
    for (const SpreadConstraint& constraint : constraints) {
      const Counts counts =
          pods_by_domain(constraint.term, has_default && preferred.is_spread_by_group);
      const auto domains =
          mapped(feasible_, [&](std::size_t node) { return domain_of(node, constraint.term); });
      const double weight = spread_weight(std::set(domains.begin(), domains.end()).size());
      const auto skew = std::clamp(static_cast<double>(constraint.max_skew), 1.0, 1e9);
      for (std::size_t i = 0; i < domains.size(); ++i) {
        if (!domains[i].empty())
          costs[i] += weight * static_cast<double>(lookup(counts, domains[i])) + skew - 1;
      }
    }

    const Scores rounded =
        mapped(costs, [](double cost) -> std::int64_t { return std::llround(cost); });
    const auto range = std::ranges::minmax(rounded);
    return mapped(rounded, [&](std::int64_t cost) {
      return range.max == 0 ? kFullScore : kFullScore * (range.max + range.min - cost) / range.max;
    });
  }

 private:
  using Counts = std::map<std::string_view, std::int64_t>;

  static Scores normalized(const Scores& values, std::int64_t lowest) {
    const std::int64_t range = std::max<std::int64_t>(1, std::ranges::max(values) - lowest);
    return mapped(values,
                  [&](std::int64_t value) { return kFullScore * (value - lowest) / range; });
  }

  [[nodiscard]] double share_left(std::size_t node, const std::string& resource,
                                  std::int64_t total) const {
    const auto left = static_cast<double>(amount_of(loads_[node].free, resource)) -
                      static_cast<double>(amount_of(pod_.requests, resource));
    return total > 0 ? std::clamp(left / static_cast<double>(total), 0.0, 1.0) : 0;
  }

  /// Empty if the node lacks the label. Only a shortened list of nodes lacks that of the host.
  [[nodiscard]] std::string_view domain_of(std::size_t node, const PodTerm& term) const {
    if (term.topology_key == kHostLabel) return nodes_[node].name;
    const auto label = nodes_[node].labels.find(term.topology_key);
    return label == nodes_[node].labels.end() ? std::string_view() : label->second;
  }

  [[nodiscard]] Counts pods_by_domain(const PodTerm& term, bool counts_group) const {
    const auto matches = [&](const PodPointer& other) {
      return counts_group ? other->group == pod_.group : filter_.term_matches(term, pod_, *other);
    };
    Counts counts;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      if (const auto pods = std::ranges::count_if(loads_[node].pods, matches); pods > 0)
        counts[domain_of(node, term)] += pods;
    }
    counts.erase("");
    return counts;
  }

  const std::vector<Machine>& nodes_;
  const std::vector<NodeLoad>& loads_;
  const PodRules& pod_;
  const NodeFilter& filter_;
  const std::vector<std::size_t>& feasible_;
};

struct ScoreRow {
  ScorePlugins::Scores (ScorePlugins::*plugin)() const;
  std::int64_t weight;
};

constexpr auto kScoreRows = std::to_array<ScoreRow>({
    {&ScorePlugins::taint_toleration, 3},
    {&ScorePlugins::node_affinity, 2},
    {&ScorePlugins::pod_affinity, 2},
    {&ScorePlugins::topology_spread, 2},
    {&ScorePlugins::resources, 1},
});

}  // namespace

double spread_weight(std::size_t domains) { return std::log(static_cast<double>(domains + 2)); }

std::vector<std::int64_t> node_scores(const std::vector<Machine>& nodes,
                                      const std::vector<NodeLoad>& loads, const PodRules& pod,
                                      const NodeFilter& filter,
                                      const std::vector<std::size_t>& feasible) {
  assert(!feasible.empty() && nodes.size() == loads.size());
  const ScorePlugins plugins(nodes, loads, pod, filter, feasible);
  std::vector<std::int64_t> sums(feasible.size());
  for (const ScoreRow& row : kScoreRows) {
    const ScorePlugins::Scores scores = (plugins.*row.plugin)();
    for (std::size_t i = 0; i < sums.size(); ++i) sums[i] += row.weight * scores[i];
  }
  return sums;
}

std::vector<std::int64_t> pod_affinity_scores(const std::vector<Machine>& nodes,
                                              const std::vector<NodeLoad>& loads,
                                              const PodRules& pod, const NodeFilter& filter,
                                              const std::vector<std::size_t>& feasible) {
  assert(!feasible.empty() && nodes.size() == loads.size());
  return ScorePlugins(nodes, loads, pod, filter, feasible).pod_affinity();
}

}  // namespace ballast::kube
