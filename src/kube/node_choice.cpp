// SPDX-License-Identifier: BSD-2-Clause
#include "kube/node_choice.hpp"
#include "core/collect.hpp"
#include "kube/new_nodes.hpp"
#include "kube/node_score.hpp"
#include <algorithm>
#include <cassert>
#include <map>
#include <numeric>
#include <unordered_map>

namespace ballast::kube {
namespace {

/// Random probes may add this small share to the cost of filtering all nodes.
constexpr std::size_t kNodesPerProbe = 16;

/// A node that has the image already, or that other pods have just left, can gain so many points.
/// A restarted pod gets no such slack, because its images favor the node on which it ran.
constexpr std::int64_t kScoreSlack = 20;

double free_share(const Machine& node, const NodeLoad& load) {
  const auto share = [](std::int64_t free, std::int64_t total) {
    return total > 0 ? static_cast<double>(free) / static_cast<double>(total) : 0.0;
  };
  return share(amount_of(load.free, "cpu"), node.cpu_milli) +
         share(amount_of(load.free, "memory"), node.memory_bytes);
}

/// The nodes whose scores are at most `slack` below the highest.
std::vector<std::size_t> leading_nodes(const std::vector<std::size_t>& nodes,
                                       const std::vector<std::int64_t>& scores,
                                       std::int64_t slack) {
  const std::int64_t least = std::ranges::max(scores) - slack;
  std::vector<std::size_t> leading;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (scores[i] >= least) leading.push_back(nodes[i]);
  }
  return leading;
}

}  // namespace

NodeRanks::NodeRanks(const std::vector<Machine>& nodes, const std::vector<NodeLoad>& loads)
    : order(nodes.size()), rank_of(nodes.size()), zone_of(nodes.size()) {
  // The names within a group differ only in their ordinals.
  using OwnPod = std::tuple<std::string_view, std::size_t, std::string_view>;
  using Content = std::tuple<bool, OwnPod, std::int64_t, std::int64_t, std::size_t>;
  const auto contents = mapped(loads, [](const NodeLoad& load) {
    const auto own = filtered(
        load.pods, [](const PodPointer& pod) { return !pod->group.empty(); },
        [](const PodPointer& pod) { return OwnPod(pod->group, pod->name.size(), pod->name); });
    return Content(own.empty(), own.empty() ? OwnPod() : std::ranges::min(own),
                   amount_of(load.free, "memory"), amount_of(load.free, "cpu"), load.pods.size());
  });

  std::map<std::string, std::vector<std::size_t>> members;
  for (std::size_t node = 0; node < nodes.size(); ++node)
    members[availability_zone(nodes[node].labels)].push_back(node);
  std::multimap<std::vector<Content>, const std::vector<std::size_t>*> by_content;
  for (const auto& zone : members) {
    auto content = mapped(zone.second, [&](std::size_t node) { return contents[node]; });
    std::ranges::sort(content);
    by_content.emplace(std::move(content), &zone.second);
  }
  for (const auto& zone : by_content) {
    for (const std::size_t node : *zone.second) zone_of[node] = zones;
    ++zones;
  }

  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t node) {
    return std::tie(contents[node], zone_of[node], nodes[node].name);
  });
  for (std::size_t rank = 0; rank < order.size(); ++rank) rank_of[order[rank]] = rank;
}

std::optional<std::size_t> NodeChooser::plausible(const PodRules& pod, const NodeFilter& filter,
                                                  const PodTies& ties,
                                                  std::vector<std::size_t> feasible) {
  if (ties.has_unseen_volume && ties.former) {
    if (contains(feasible, *ties.former)) return ties.former;
    // Most provisioners tie a new volume to the zone of its first pod.
    std::erase_if(feasible, [&](std::size_t node) {
      return ties.is_added && ranks_.zone_of[node] != ranks_.zone_of[*ties.former];
    });
    if (feasible.empty()) return std::nullopt;
  }
  if (feasible.size() == 1) return feasible.front();

  const auto scores = node_scores(nodes_, loads_, pod, filter, feasible);
  const auto leading = leading_nodes(feasible, scores, ties.former ? 0 : kScoreSlack);

  constexpr std::uint64_t kZoneOrders = 6;
  const std::uint64_t variant = strategy_ - kFirstPlausible;
  if (variant > kZoneOrders) return leading[random_() % leading.size()];
  return std::ranges::max(leading, {}, [&](std::size_t node) {
    const std::size_t turned = (ranks_.zone_of[node] + variant) % ranks_.zones;
    const std::size_t zone_rank = variant > kZoneOrders / 2 ? ranks_.zones - turned : turned;
    return std::pair(variant == 0 ? 0 : zone_rank, amount_of(loads_[node].groups, pod.group));
  });
}

std::optional<std::size_t> NodeChooser::best(const PodRules& pod, std::optional<std::size_t> former,
                                             const std::function<bool(std::size_t)>& is_feasible) {
  if (strategy_ == kSpreadGroup)
    return former && is_feasible(*former) ? former : order_.best(pod.group, is_feasible);
  std::optional<std::size_t> chosen;
  double highest = 0;
  for (const std::size_t node : ranks_.order) {
    const double share = free_share(nodes_[node], loads_[node]);
    const double score = strategy_ == kLeastAllocated ? share : -share;
    if ((chosen && score <= highest) || !is_feasible(node)) continue;
    chosen = node;
    highest = score;
  }
  return chosen;
}

std::optional<std::size_t> NodeChooser::choose(const PodRules& pod, const NodeFilter& filter,
                                               const PodTies& ties) {
  const std::optional<std::size_t> bound = ties.bound;
  const bool is_scored = strategy_ >= kFirstPlausible;
  const bool is_random = strategy_ > kMostAllocated && !is_scored;
  // Spreading a group would contradict a pod that asks to run beside others.
  const bool follows_affinity =
      strategy_ == kSpreadGroup &&
      std::ranges::any_of(pod.preferences.pods, [](const auto& one) { return one.weight > 0; });

  // An extender compares the feasible nodes with each other, so it needs all of them.
  if (!bound && !policy_.extender && !is_scored && !follows_affinity) {
    if (!is_random)
      return best(pod, ties.preferred, [&](std::size_t i) { return filter.accepts(i); });
    // Rejection sampling gives every feasible node the same chance.
    for (std::size_t probe = 0; probe < nodes_.size() / kNodesPerProbe; ++probe) {
      if (const std::size_t node = ranks_.order[random_() % nodes_.size()]; filter.accepts(node))
        return node;
    }
  }
  std::vector<std::size_t> feasible = bound ? std::vector<std::size_t>() : filter.feasible_nodes();
  if (bound && filter.refusal(*bound).empty()) feasible.push_back(*bound);
  if (policy_.extender) policy_.extender(nodes_, loads_, feasible);
  if (feasible.empty()) return std::nullopt;

  std::ranges::sort(feasible, {}, [&](std::size_t node) { return ranks_.rank_of[node]; });
  if (is_scored) return plausible(pod, filter, ties, std::move(feasible));
  if (is_random) return feasible[random_() % feasible.size()];
  if (feasible.size() == 1) return feasible.front();
  if (follows_affinity && !(ties.preferred && contains(feasible, *ties.preferred)))
    feasible =
        leading_nodes(feasible, pod_affinity_scores(nodes_, loads_, pod, filter, feasible), 0);
  std::ranges::sort(feasible);
  return best(pod, ties.preferred,
              [&](std::size_t i) { return std::ranges::binary_search(feasible, i); });
}

SpreadOrder::Rank SpreadOrder::rank_of(std::size_t node) const {
  static const std::string kMemory = "memory";
  static const std::string kCpu = "cpu";
  const NodeLoad& load = loads_[node];
  return {amount_of(load.groups, group_), amount_of(load.free, kMemory), amount_of(load.free, kCpu),
          ties_.rank_of[node], node};
}

void SpreadOrder::rank_all() {
  // Without a key, the domains are the zones. A node that lacks the label is its own domain.
  domain_of_ = ties_.zone_of;
  std::unordered_map<std::string_view, std::size_t> domains(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size() && !spread_key_.empty(); ++i) {
    const auto label = nodes_[i].labels.find(spread_key_);
    const std::string& name = label == nodes_[i].labels.end() ? nodes_[i].name : label->second;
    domain_of_[i] = domains.try_emplace(name, domains.size()).first->second;
  }
  pods_by_domain_.assign(spread_key_.empty() ? ties_.zones : domains.size(), 0);
  ranks_.clear();
  ranks_.reserve(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size(); ++i)
    pods_by_domain_[domain_of_[i]] += ranks_.emplace_back(rank_of(i)).pods;
}

void SpreadOrder::update(std::size_t node) {
  if (ranks_.empty()) return;
  const auto before = std::ranges::find(ranks_, node, &Rank::node);
  assert(before != ranks_.end());
  const Rank after = rank_of(node);
  pods_by_domain_[domain_of_[node]] += after.pods - before->pods;
  if (!is_sorted_) {
    *before = after;
    return;
  }
  ranks_.erase(before);
  ranks_.insert(std::lower_bound(ranks_.begin(), ranks_.end(), after), after);
}

std::optional<std::size_t> SpreadOrder::best(const std::string& group,
                                             const std::function<bool(std::size_t)>& is_feasible) {
  if (nodes_.empty()) return std::nullopt;
  const double host_weight =
      spread_key_.empty() ? spread_weight(nodes_.size()) / spread_weight(ties_.zones) : 0;
  const auto crowding_with = [&](std::int64_t in_domain, const Rank& rank) {
    return static_cast<double>(in_domain) + host_weight * static_cast<double>(rank.pods);
  };
  const auto crowding = [&](const Rank& rank) {
    return crowding_with(pods_by_domain_[domain_of_[rank.node]], rank);
  };

  if (ranks_.empty() || group != group_) {
    group_ = group;
    rank_all();
    is_sorted_ = false;
    // A run often has one pod, which the best node takes. That needs no order of the others.
    const auto first = std::ranges::min_element(ranks_, [&](const Rank& a, const Rank& b) {
      return crowding(a) == crowding(b) ? a < b : crowding(a) < crowding(b);
    });
    if (is_feasible(first->node)) return first->node;
  }
  if (!is_sorted_) std::stable_sort(ranks_.begin(), ranks_.end());
  is_sorted_ = true;
  const std::int64_t fewest = std::ranges::min(pods_by_domain_);
  std::optional<std::size_t> chosen;
  double lowest = 0;
  for (const Rank& rank : ranks_) {
    if (chosen && lowest <= crowding_with(fewest, rank)) break;
    if ((chosen && crowding(rank) >= lowest) || !is_feasible(rank.node)) continue;
    chosen = rank.node;
    lowest = crowding(rank);
  }
  return chosen;
}

}  // namespace ballast::kube
