// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/strings.hpp"
#include "ballast/tidb/search/placement/zone.hpp"
#include "rules.hpp"

#include <algorithm>
#include <map>

namespace ballast::tidb {
namespace {

using ZoneCounts = std::map<std::string, std::int64_t>;

/// The desired pods per zone; empty if any zone is unknown.
ZoneCounts desired_counts(const Input& input, const ZoneFinder& zones, Component component) {
  ZoneCounts counts;
  for (const SetSpec& spec : input.desired.of(component)) {
    for (const std::int64_t ordinal : ordinals(spec.replicas, spec.slots))
      ++counts[zones.of_pod(pod_name(spec.statefulset, ordinal), spec)];
  }
  return counts.contains("") ? ZoneCounts{} : counts;
}

}  // namespace

void review_tikv_zones(Simulation& simulation) {
  const Input& input = simulation.input;
  Journal& journal = simulation.journal;
  if (!journal.has_steps(Component::Tikv)) return;
  const ZoneFinder zones(input, simulation.capacity);
  const bool is_pinned =
      std::ranges::any_of(input.desired.of(Component::Tikv),
                          [&](const SetSpec& spec) { return !zones.pinned_to(spec).empty(); });
  if (is_pinned && !zones.location_labels().empty() && zones.label_key().empty()) {
    journal.warn("W-NO-LOCATION-LABEL", "tikv",
                 fmt::format("sets are pinned to zones, but location-labels ({}) name no zone, so "
                             "PD does not spread replicas over zones",
                             join(zones.location_labels(), ",")));
  }
  for (const Machine& node : input.live.nodes) {
    if (zones.label_key().empty() || node.labels.contains(zones.label_key())) continue;
    journal.warn(
        "W-NODE-UNLABELLED", node.name,
        fmt::format("the node has no label {}, so stores on it get none", zones.label_key()));
  }
}

void review_pd_zones(Simulation& simulation) {
  if (!simulation.journal.has_steps(Component::Pd)) return;
  const Input& input = simulation.input;
  const ZoneCounts counts =
      desired_counts(input, ZoneFinder(input, simulation.capacity), Component::Pd);
  if (counts.empty()) return;
  const std::int64_t all = total_replicas(input.desired.of(Component::Pd));
  const auto& [zone, most] = *std::ranges::max_element(counts, {}, &ZoneCounts::value_type::second);
  if (all - most >= all / 2 + 1) return;
  simulation.journal.warn(
      "W-PD-ZONE-LOSS", "pd",
      fmt::format("zone {} holds {} of {} PD members. Its failure leaves {}, and the quorum is {}",
                  zone, most, all, all - most, all / 2 + 1));
}

}  // namespace ballast::tidb
