// SPDX-License-Identifier: BSD-2-Clause
#include "node_chooser.hpp"

#include <algorithm>

namespace ballast::kube {
namespace {

/// Random probes may add this small share to the cost of filtering all nodes.
constexpr std::size_t kNodesPerProbe = 16;

double free_share(const Machine& node, const NodeLoad& load) {
  const auto share = [](std::int64_t free, std::int64_t total) {
    return total > 0 ? static_cast<double>(free) / static_cast<double>(total) : 0.0;
  };
  return share(amount_of(load.free, "cpu"), node.cpu_milli) +
         share(amount_of(load.free, "memory"), node.memory_bytes);
}

}  // namespace

std::optional<std::size_t> NodeChooser::best(const PodRules& pod, std::optional<std::size_t> former,
                                             const std::function<bool(std::size_t)>& is_feasible) {
  if (strategy_ == kSpreadGroup)
    return former && is_feasible(*former) ? former : order_.best(pod.group, is_feasible);
  std::optional<std::size_t> chosen;
  double highest = 0;
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    const double share = free_share(nodes_[node], loads_[node]);
    const double score = strategy_ == kLeastAllocated ? share : -share;
    if ((chosen && score <= highest) || !is_feasible(node)) continue;
    chosen = node;
    highest = score;
  }
  return chosen;
}

std::optional<std::size_t> NodeChooser::choose(const PodRules& pod, const NodeFilter& filter,
                                               std::optional<std::size_t> bound,
                                               std::optional<std::size_t> former) {
  const bool is_random = strategy_ > kMostAllocated;
  // An extender compares the feasible nodes with each other, so it needs all of them.
  if (!bound && !policy_.extender) {
    if (!is_random) return best(pod, former, [&](std::size_t i) { return filter.accepts(i); });
    // Rejection sampling gives every feasible node the same chance.
    for (std::size_t probe = 0; probe < nodes_.size() / kNodesPerProbe; ++probe) {
      if (const std::size_t node = random_() % nodes_.size(); filter.accepts(node)) return node;
    }
  }
  std::vector<std::size_t> feasible = bound ? std::vector<std::size_t>() : filter.feasible_nodes();
  if (bound && filter.refusal(*bound).empty()) feasible.push_back(*bound);
  if (policy_.extender) policy_.extender(nodes_, loads_, feasible);
  if (feasible.empty()) return std::nullopt;
  if (is_random) return feasible[random_() % feasible.size()];
  if (feasible.size() == 1) return feasible.front();
  std::ranges::sort(feasible);
  return best(pod, former, [&](std::size_t i) { return std::ranges::binary_search(feasible, i); });
}

}  // namespace ballast::kube
