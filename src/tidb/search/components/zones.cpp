// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/tidb/search/placement/zone.hpp"
#include "rules.hpp"
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

namespace ballast::tidb {
namespace {

using ZoneCounts = std::map<std::string, std::int64_t>;

std::string zone_counts_text(const ZoneCounts& counts) {
  return joined(counts, "/", &ZoneCounts::value_type::second);
}

std::string zones_text(const ZoneCounts& counts) {
  return joined(counts, "/", &ZoneCounts::value_type::first);
}

std::int64_t occupied(const ZoneCounts& counts) {
  return std::ranges::count_if(counts, [](const auto& entry) { return entry.second > 0; });
}

/// The most replicas of one Region that a zone holds if PD spreads them evenly.
std::int64_t most_per_zone(std::int64_t replicas, std::int64_t zones) {
  return zones == 0 ? replicas : (replicas + zones - 1) / zones;
}

/// The desired pods per zone; empty if any zone is unknown.
ZoneCounts desired_counts(const Input& input, const ZoneFinder& zones, Component component) {
  ZoneCounts counts;
  for (const SetSpec& spec : input.desired.of(component)) {
    for (const std::int64_t ordinal : ordinals(spec.replicas, spec.slots))
      ++counts[zones.of_pod(pod_name(spec.statefulset, ordinal), spec)];
  }
  return counts.contains("") ? ZoneCounts{} : counts;
}

/// Suggests delete slots that keep the zones even: each is the highest ordinal of the fullest zone.
std::string slots_advice(const Input& input, const std::map<std::string, std::string>& zone_of,
                         ZoneCounts counts, std::size_t removals) {
  const LiveSet* live = input.live.find(Component::Tikv, kDefaultSet);
  const SetSpec* spec = input.desired.find(Component::Tikv, kDefaultSet);
  if (live == nullptr || spec == nullptr || removals == 0 || spec->replicas == 0) return "";
  auto pods = filtered(live->pods, [&](const LivePod& pod) { return zone_of.contains(pod.name); });
  std::set<std::int64_t> slots;
  while (slots.size() < removals && !pods.empty()) {
    const auto best = std::ranges::max_element(pods, {}, [&](const LivePod& pod) {
      return std::pair(counts[zone_of.at(pod.name)], pod.ordinal);
    });
    slots.insert(best->ordinal);
    --counts[zone_of.at(best->name)];
    pods.erase(best);
  }
  return fmt::format(
      ". To keep the zones even, set the annotation tikv.tidb.pingcap.com/delete-slots: '[{}]' "
      "with {} replicas, which leaves {}{}",
      fmt::join(slots, ","), spec->replicas, zone_counts_text(counts),
      input.options.advanced_statefulset()
          ? ""
          : " (this needs the feature AdvancedStatefulSet; without it, use one set per zone)");
}

/// Follows the stores per zone through the steps, and reports the first zone that a step empties.
void warn_emptied_zone(const Input& input, const ZoneFinder& zones, Journal& journal) {
  std::map<std::string, std::string> zone_of;
  ZoneCounts counts;
  const auto add = [&](const std::string& pod, const std::string& zone) {
    ++counts[zone_of[pod] = zone];
  };
  for (const Store& store : input.live.stores) {
    if (!store.tiflash && store.state != StoreState::Tombstone)
      add(store.pod, zones.of_store(store));
  }
  const ZoneCounts initial = counts;
  const std::int64_t needed = std::min(input.max_replicas, occupied(counts));
  std::vector<std::string> history{zone_counts_text(counts)};
  std::string emptied;
  std::size_t emptied_at = 0;
  std::size_t default_removals = 0;
  for (std::size_t i = 0; i < journal.steps.size(); ++i) {
    const Line& step = journal.steps[i];
    if (step.component != Component::Tikv) continue;
    const SetSpec* spec = input.desired.find(Component::Tikv, step.set);
    if (step.action == Action::ScaleOut) add(step.object, zones.of_pod(step.object, *spec));
    if (step.action == Action::CreateStatefulSet) {
      for (const std::int64_t ordinal : ordinals(spec->replicas, spec->slots)) {
        const std::string pod = pod_name(spec->statefulset, ordinal);
        add(pod, zones.of_pod(pod, *spec));
      }
    }
    if (step.action != Action::ScaleIn || !zone_of.contains(step.object)) continue;
    if (step.set == kDefaultSet) ++default_removals;
    const std::string& zone = zone_of[step.object];
    --counts[zone];
    history.push_back(zone_counts_text(counts));
    if (emptied.empty() && (counts[zone] == 0 || occupied(counts) < needed)) {
      emptied = zone;
      emptied_at = i + 1;
    }
  }
  const std::int64_t left = occupied(counts);
  if (counts.contains("") || emptied.empty() || left == 0) return;
  journal.warn(
      "W-ZONE-EMPTIED", emptied,
      fmt::format("after step {}, zone {} has no store. With {} replicas in {}, a zone failure can "
                  "take {} of a Region's {} replicas. Stores in {}: {}{}",
                  emptied_at, emptied, input.max_replicas, counted(left, "zone"),
                  most_per_zone(input.max_replicas, left), input.max_replicas, zones_text(counts),
                  join(history, ", "), slots_advice(input, zone_of, initial, default_removals)));
  // With a zone for each replica, a Region tolerates the same failures as before.
  for (plan::Warning& warning : journal.warnings) {
    if (warning.code == "W-ZONE-EMPTIED" && left >= input.max_replicas)
      warning.severity = Severity::Warning;
  }
}

}  // namespace

void review_tikv_zones(Simulation& simulation) {
  const Input& input = simulation.input;
  Journal& journal = simulation.journal;
  if (!journal.has_steps(Component::Tikv)) return;
  const ZoneFinder zones(input, simulation.capacity);
  warn_emptied_zone(input, zones, journal);

  const ZoneCounts counts = desired_counts(input, zones, Component::Tikv);
  const std::int64_t replicas = input.max_replicas;
  const std::int64_t most = most_per_zone(replicas, std::ssize(counts));
  if (!counts.empty() && replicas - most < replicas / 2 + 1) {
    journal.warn("W-ZONE-LOSS", "tikv",
                 fmt::format("with {} and {} replicas, one zone holds {} replicas of a Region. Its "
                             "failure leaves {}, and a majority is {} (stores in {}: {})",
                             counted(counts.size(), "zone"), replicas, most, replicas - most,
                             replicas / 2 + 1, zones_text(counts), zone_counts_text(counts)));
  }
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
