// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/balance/drain_warning.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/listed.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/model/snapshot.hpp"

namespace ballast::ganeti::cli {

void warn_of_unfinished_drain(const Cluster& cluster, const State& after, const Part& part,
                              const Settings& settings, Output& output) {
  // The summary already starts with these instances.
  const bool is_in_summary =
      settings.output.format == ballast::cli::PlanFormat::Brief && !settings.output.output_file;
  if (settings.output.verbosity == 0 || is_in_summary) return;
  for (const NodeId id : part.nodes) {
    const Node& node = cluster[id];
    const bool is_named = std::ranges::any_of(
        settings.limits.offline_nodes,
        [&](const std::string& name) { return resolve_name(cluster.nodes, name) == id.index(); });
    if (!node.is_offline || !(is_named || node.is_drained || settings.balance.evacuation)) continue;
    std::vector<std::string> names;
    for (const InstanceId i : part.instances) {
      if (after[i].primary == id) {
        names.push_back(fmt::format("{} ({})", cluster[i].name, text_of(cluster[i].disk_template)));
      } else if (after[i].secondary == id) {
        names.push_back(cluster[i].name + " (DRBD secondary)");
      }
    }
    if (names.empty()) continue;
    output.note(
        fmt::format("Warning: the plan leaves {} on {}: {}. Use --explain NAME to see why.\n",
                    counted(names.size(), "instance"), node.name, listed(names)));
  }
}

}  // namespace ballast::ganeti::cli
