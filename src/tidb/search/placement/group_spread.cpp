// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/search/placement/group_spread.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::tidb {

std::string name_of(const Topology& topology) {
  std::string name;
  for (const auto& [key, value] : topology.labels) name += (name.empty() ? "" : "/") + value;
  return name;
}

std::optional<std::size_t> topology_of(const std::vector<Topology>& spread, const Machine& node) {
  const auto found = std::ranges::find_if(spread, [&](const Topology& topology) {
    return std::ranges::includes(node.labels, topology.labels);
  });
  if (found == spread.end()) return std::nullopt;
  return static_cast<std::size_t>(found - spread.begin());
}

std::vector<std::size_t> least_filled(const std::vector<Topology>& spread,
                                      const std::vector<std::int64_t>& counts) {
  const std::int64_t total = sum_of(counts);
  const std::int64_t weight = sum_of(spread, &Topology::weight);
  std::vector<std::size_t> result;
  std::int64_t most = 0;
  for (std::size_t i = 0; i < spread.size(); ++i) {
    const std::int64_t count = counts[i] == 0 ? -std::ssize(spread) : counts[i];
    const std::int64_t below = spread[i].weight * total - count * weight;
    if (below > most) result.clear();
    if (below >= most) result.push_back(i);
    most = std::max(most, below);
  }
  return result;
}

std::size_t emptiest(const std::vector<Topology>& spread, const std::vector<std::int64_t>& counts) {
  return spread.empty() ? 0 : least_filled(spread, counts).front();
}

std::string counts_text(const std::vector<Topology>& spread,
                        const std::vector<std::int64_t>& counts) {
  std::string text;
  for (std::size_t i = 0; i < spread.size(); ++i)
    text += fmt::format("{}{} {}", i == 0 ? "" : ", ", name_of(spread[i]), counts[i]);
  return text;
}

}  // namespace ballast::tidb
