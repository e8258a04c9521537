// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/planning/short_outage.hpp"

#include <fmt/format.h>

#include <cassert>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_step.hpp"

namespace ballast::ganeti {

BalanceOptions drain_options_of(const plan::Plan& plan) {
  BalanceOptions options;
  options.evacuation = plan.options.find("evac-mode") != nullptr;
  // A recovery is incomplete without the mirrors, even if it may not copy them.
  options.disk_moves =
      plan.options.find("no-disk-moves") == nullptr || plan.options.find("recover") != nullptr;
  return options;
}

bool blocks_drain(const Cluster& cluster, const State& state, InstanceId id,
                  const BalanceOptions& options) {
  if (!is_short_outage(options)) return is_left_behind(cluster, state, id);
  return !state[id].primary.is_none() && cluster[state[id].primary].is_offline;
}

void warn_of_missing_mirrors(const Cluster& cluster, const State& after, const Part& part,
                             plan::Plan& plan) {
  std::vector<std::string> names;
  std::vector<std::string> nodes;
  for (const InstanceId id : part.instances) {
    if (!is_left_behind(cluster, after, id) || cluster[after[id].primary].is_offline) continue;
    names.push_back(cluster[id].name);
    append_once(nodes, cluster[after[id].secondary].name);
  }
  if (names.empty()) return;
  plan.warnings.push_back(
      {"NO_MIRROR",
       plan::Severity::Warning,
       fmt::format("{} {} no mirror while {} {} off: {}", counted(names.size(), "instance"),
                   of_count(names.size(), "has", "have"), join(nodes, ", "),
                   of_count(nodes.size(), "is", "are"), join(names, ", ")),
       {},
       {}});
}

std::vector<std::string> commands_back(const Cluster& cluster,
                                       const std::vector<BalanceStep>& steps) {
  std::vector<std::string> commands;
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    assert(copied_mib(cluster, step->instance, step->move) == 0);
    const Move back{step->move.kind, target_of(step->move.kind, step->before)};
    for (const std::string& command :
         guarded_commands(cluster, step->instance, back, step->after, step->before))
      commands.push_back("gnt-instance " + command);
  }
  return commands;
}

}  // namespace ballast::ganeti
