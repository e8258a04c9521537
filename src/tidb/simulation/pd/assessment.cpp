// SPDX-License-Identifier: BSD-2-Clause
// The one assessment of a state of the database.
#include "tidb/simulation/pd/assessment.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>

#include "core/find.hpp"
#include "core/strings.hpp"

namespace ballast::tidb {

bool has_unseen_peers(const Input& input, Component component) {
  const ComponentRow& row = row_of(component);
  return input.current && input.current->is_part && input.desired.is_part &&
         !(row.is_member() ? input.live.members_known : row.is_store() && input.live.stores_known);
}

bool needs_unseen_peers(const Input& input, Component component) {
  const ComponentRow& row = row_of(component);
  const std::int64_t enough = row.is_member() ? 3 : row.holds_regions() ? input.max_replicas : 1;
  return has_unseen_peers(input, component) &&
         std::min(total_replicas(input.desired.of(component)),
                  sum_of(input.live.of(component), &LiveSet::replicas)) < enough;
}

PodNames failed_stores(const Live& live) {
  PodNames failed;
  const auto pods = all_pods(live, Component::Tikv);
  for (const LivePod& pod : pods) {
    if (!pod.ready) failed.insert(pod.name);
  }
  for (const Store& store : live.stores) {
    // A store stays Offline when it stops, so only its pod shows that it still runs.
    const bool may_be_gone =
        store.state == StoreState::Offline && !contains(pods, store.pod, &LivePod::name);
    if (!store.tiflash && (has_failed(store.state) || may_be_gone)) failed.insert(store.pod);
  }
  return failed;
}

Quorum pd_quorum(const Live& live, const PodNames& stopped) {
  PodNames down = stopped;
  for (const LivePod& pod : all_pods(live, Component::Pd)) {
    if (!pod.ready) down.insert(pod.name);
  }
  Quorum quorum;
  for (const Member& member : live.members)
    (member.healthy && !down.contains(member.name) ? quorum.up : quorum.down)
        .push_back(member.name);
  for (const std::string& host : unstarted_members(live))
    quorum.down.push_back(host + ", which never started");
  quorum.lost = std::ssize(quorum.down);
  quorum.voters = quorum.lost + std::ssize(quorum.up);
  return quorum;
}

std::optional<std::string> critical_pd_zone(const Live& live, const ZoneFinder& zones) {
  std::map<std::string, std::size_t> counts;
  std::size_t placed = 0;
  for (const LiveSet& set : live.of(Component::Pd)) {
    for (const LivePod& pod : set.pods) {
      std::string zone = zones.of_node(pod.node);
      if (zone.empty()) zone = zones.pinned_to(set.spec);
      if (zone.empty() || live.member_of(pod.name) == nullptr) continue;
      if (2 * ++counts[zone] >= live.members.size()) return zone;
      ++placed;
    }
  }
  return placed > 0 && placed == live.members.size() ? std::optional<std::string>("")
                                                     : std::nullopt;
}

Quorum region_quorum(const ReplicaLayout& layout, const std::vector<bool>& is_down) {
  assert(is_down.size() == layout.stores().size());
  Quorum worst;
  bool fails_unisolated = false;
  for (std::size_t set = 0; set < layout.set_count(); ++set) {
    const Quorum one{
        .voters = layout.voters(set), .lost = layout.most_on(set, is_down, true), .set = set};
    if (one.voters == 0) continue;
    if (worst.voters == 0 || one.spare() < worst.spare()) worst = one;
    if (2 * layout.most_on(set, is_down, true, false) >= one.voters) fails_unisolated = true;
  }
  worst.needs_isolation = worst.holds() && fails_unisolated;
  if (layout.set_count() > 1) worst.rule = layout.replicas_of(worst.set)[0]->name;
  for (std::size_t i = 0; i < is_down.size(); ++i) {
    const StoreLoad& store = layout.stores()[i];
    // PD has already replaced the replicas of the others.
    if (store.state == StoreState::Up || store.weight > 0)
      (is_down[i] ? worst.down : worst.up).push_back(store.pod);
  }
  return worst;
}

Quorum write_quorum(const ReplicaLayout& layout, std::vector<bool> is_down) {
  for (std::size_t i = 0; i < is_down.size(); ++i)
    is_down[i] = is_down[i] || layout.stores()[i].rejects_writes();
  return region_quorum(layout, is_down);
}

Histograms histograms_of(const ReplicaLayout& layout, const std::vector<RegionGroup>& groups,
                         Counting counting) {
  std::vector<double> totals(layout.set_count());
  for (const RegionGroup& group : groups) totals[group.set] += group.weight;
  Histograms result(layout.levels().size(), std::vector<Histogram>(layout.set_count()));
  for (std::size_t level = 0; level < result.size(); ++level) {
    for (const RegionGroup& group : groups) {
      const Protection protection = counting == Counting::LowestSoFar && !group.lowest.empty()
                                        ? group.lowest[level]
                                        : layout.protection(group, level, false);
      result[level][group.set][protection] += group.weight / totals[group.set];
    }
  }
  return result;
}

Tolerance tolerance_of(const ReplicaLayout& layout, const std::vector<RegionGroup>& groups) {
  for (std::size_t level = 0; level < layout.levels().size() && !groups.empty(); ++level) {
    Protection least = std::numeric_limits<Protection>::max();
    for (std::size_t i = 0; i < groups.size() && least > kSurvives; ++i)
      least = std::min(least, layout.protection(groups[i], level, true));
    if (least > kSurvives) return {layout.levels()[level], least - kSurvives};
  }
  return {layout.levels().back(), 0};
}

Assessment assess(const Live& live, StoreChanges stores, const PodNames& stopped) {
  assert(!stores.has_changes());
  const Fullness fullest = fullest_of(stores.stores);
  const PodNames failed = failed_stores(live);
  std::vector<bool> is_down;
  std::vector<bool> takes_no_writes;
  for (StoreLoad& store : stores.stores) {
    is_down.push_back(failed.contains(store.pod) || stopped.contains(store.pod));
    takes_no_writes.push_back(is_down.back() || store.rejects_writes());
    if (takes_no_writes.back() && store.weight > 0) store.state = StoreState::Disconnected;
  }
  const ReplicaLayout layout = layout_of(stores);
  return {pd_quorum(live, stopped), region_quorum(layout, is_down),
          region_quorum(layout, takes_no_writes),
          tolerance_of(layout, layout.sample(divisions_of(layout, stores.regions).front())),
          fullest};
}

std::int64_t percent(double share) { return std::llround(100 * share); }

std::string tolerance_text(const Tolerance& tolerance) {
  return tolerance.count == 0 ? "none"
                              : counted(std::int64_t{tolerance.count},
                                        tolerance.level.substr(tolerance.level.rfind('/') + 1));
}

Value tolerance_value(const Tolerance& tolerance) {
  return Value::map().set("level", tolerance.level).set("count", tolerance.count);
}

Value fullness_value(const Fullness& fullness) {
  return Value::map().set("pod", fullness.pod).set("percent", percent(fullness.share));
}

Value state_value(const Fullness& fullest, std::optional<double> share_at_most) {
  Value store = fullness_value(fullest);
  if (share_at_most) store.set("percent_at_most", percent(*share_at_most));
  return Value::map().set("fullest_store", std::move(store));
}

}  // namespace ballast::tidb
