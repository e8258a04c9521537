// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/planning/left_behind.hpp"

#include <fmt/format.h>

#include "ballast/core/listed.hpp"
#include "ballast/core/words.hpp"

namespace ballast::ganeti {

bool is_left_behind(const Cluster& cluster, const State& state, InstanceId id) {
  const auto is_offline = [&](NodeId node) { return !node.is_none() && cluster[node].is_offline; };
  return is_offline(state[id].primary) || is_offline(state[id].secondary);
}

void warn_of_staying(const Cluster& cluster, const State& after, const Part& part,
                     plan::Plan& plan) {
  std::vector<std::string> names;
  for (const InstanceId id : part.instances) {
    if (is_left_behind(cluster, after, id)) names.push_back(cluster[id].name);
  }
  if (names.empty()) return;
  plan.warnings.push_back({"LEFT_ON_OFFLINE",
                           plan::Severity::Warning,
                           fmt::format("{} {} on an offline or drained node. Run hbal -E to plan "
                                       "the evacuation, or to see what prevents it",
                                       listed(names, 3), of_count(names.size(), "stays", "stay")),
                           {},
                           {}});
}

}  // namespace ballast::ganeti
