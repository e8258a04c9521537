// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/balance/slow_search.hpp"

#include <fmt/format.h>

#include <map>

#include "arrays/fast_sources.hpp"
#include "arrays/fast_support.hpp"

namespace ballast::ganeti {

std::vector<std::string> slow_search_causes(const Cluster& cluster, const State& state,
                                            const Part& part, const BalanceOptions& options) {
  if (const auto cause = fast::first_unsupported(cluster, state, part))
    return {fmt::format("using the slow search for all moves: {}", *cause)};
  const fast::Layout layout = fast::make_screen_layout(cluster, state, part);
  const fast::SourceReader reader(cluster, state, options, layout);
  std::map<std::string_view, std::vector<InstanceId>> irregular;
  for (const InstanceId id : part.instances) {
    if (!is_considered(cluster, state, options, id)) continue;
    if (const std::string_view cause = reader.irregularity(id); !cause.empty())
      irregular[cause].push_back(id);
  }
  std::vector<std::string> causes;
  for (const auto& [cause, ids] : irregular) {
    const std::string others = ids.size() > 1 ? fmt::format(" and {} more", ids.size() - 1) : "";
    causes.push_back(fmt::format("using the slow search for instance {}{}: {}",
                                 cluster[ids.front()].name, others, cause));
  }
  for (const NodeId node : layout.targets) {
    if (!fast::has_excess_space(state[node])) continue;
    causes.push_back(fmt::format(
        "using the slow search for moves to node {}: a storage unit has more free than total space",
        cluster[node].name));
  }
  return causes;
}

}  // namespace ballast::ganeti
