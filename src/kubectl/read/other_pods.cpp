// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/read/other_pods.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "operators/judge/outage.hpp"

namespace ballast::kubectl {

std::optional<Row> other_pods_row(const Options& options, const Surroundings& surroundings,
                                  const std::vector<Capture>& captures) {
  operators::NameSet nodes(options.drain.nodes.begin(), options.drain.nodes.end());
  for (const std::string& zone : options.drain.zones)
    nodes.merge(lookup(surroundings.nodes_by_zone, zone));
  const auto judges_all = [&](const Capture& one) {
    return std::ranges::includes(one.nodes, nodes);
  };
  if (nodes.empty() || std::ranges::any_of(captures, judges_all)) return std::nullopt;

  const auto row = [&](report::Level level, std::string summary) {
    return Row{.name_space = "-",
               .cluster = "other pods",
               .verdict = {level},
               .summary = std::move(summary),
               .is_cluster = false};
  };
  operators::Pool pool{
      .databases = {}, .unread = {}, .objects = surroundings.pool, .assumptions = {}};
  const judge::Conditions hangs =
      operators::OutageJudge(pool, nodes, {.is_drain = true}).judge(nodes).of_pods;
  if (!hangs.empty()) {
    return row(options.request.mode.allow_unsafe ? report::Level::Unsafe : report::Level::Blocked,
               fmt::format("{} cannot go down: {}; {}.", options.drained_text(), hangs.front().text,
                           hangs.front().fix));
  }
  if (const auto bare = operators::bare_pods(pool.objects, nodes); !bare.empty())
    return row(report::Level::Caution, operators::bare_pod_warning(bare).text + ".");
  return std::nullopt;
}

}  // namespace ballast::kubectl
