// SPDX-License-Identifier: BSD-2-Clause
#include "spread_order.hpp"

#include <algorithm>
#include <cassert>
#include <map>

namespace ballast::kube {

SpreadOrder::Rank SpreadOrder::rank_of(std::size_t node) const {
  static const std::string kMemory = "memory";
  static const std::string kCpu = "cpu";
  const NodeLoad& load = loads_[node];
  return {amount_of(load.groups, group_), amount_of(load.free, kMemory), amount_of(load.free, kCpu),
          nodes_[node].name, node};
}

void SpreadOrder::rank_all() {
  // Without a key, all nodes are in one domain. A node that lacks the label is its own domain.
  domain_of_.assign(nodes_.size(), 0);
  std::map<std::string_view, std::size_t> domains;
  for (std::size_t i = 0; i < nodes_.size() && !spread_key_.empty(); ++i) {
    const auto label = nodes_[i].labels.find(spread_key_);
    const std::string& name = label == nodes_[i].labels.end() ? nodes_[i].name : label->second;
    domain_of_[i] = domains.try_emplace(name, domains.size()).first->second;
  }
  pods_by_domain_.assign(std::max<std::size_t>(domains.size(), 1), 0);
  ranks_.clear();
  ranks_.reserve(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size(); ++i)
    pods_by_domain_[domain_of_[i]] += ranks_.emplace_back(rank_of(i)).pods;
  std::stable_sort(ranks_.begin(), ranks_.end());
}

void SpreadOrder::update(std::size_t node) {
  if (ranks_.empty()) return;
  const auto before = std::ranges::find(ranks_, node, &Rank::node);
  assert(before != ranks_.end());
  const Rank after = rank_of(node);
  pods_by_domain_[domain_of_[node]] += after.pods - before->pods;
  ranks_.erase(before);
  ranks_.insert(std::lower_bound(ranks_.begin(), ranks_.end(), after), after);
}

std::optional<std::size_t> SpreadOrder::best(const std::string& group,
                                             const std::function<bool(std::size_t)>& is_feasible) {
  if (ranks_.empty() || group != group_) {
    group_ = group;
    rank_all();
  }
  const auto pods_near = [&](std::size_t node) { return pods_by_domain_[domain_of_[node]]; };
  const std::int64_t fewest = std::ranges::min(pods_by_domain_);
  std::optional<std::size_t> chosen;
  for (const Rank& rank : ranks_) {
    if ((chosen && pods_near(rank.node) >= pods_near(*chosen)) || !is_feasible(rank.node)) continue;
    chosen = rank.node;
    if (pods_near(rank.node) == fewest) break;
  }
  return chosen;
}

}  // namespace ballast::kube
