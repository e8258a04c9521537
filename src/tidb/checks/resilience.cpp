// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/resilience.hpp"

#include <algorithm>
#include <limits>

#include "core/find.hpp"
#include "kube/new_nodes.hpp"
#include "kube/relocation.hpp"
#include "report/verdict/verdict.hpp"
#include "tidb/checks/replay.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/pd/store_labels.hpp"
#include "tidb/simulation/pd/tiflash_replicas.hpp"

namespace ballast::tidb {
namespace {

using operators::Resilience;
using VotesByPlace = std::map<std::string, std::int64_t>;

/// The key "" stands for the pods whose host or zone is not known.
Resilience vote_resilience(const VotesByPlace& hosts, const VotesByPlace& zones, std::int64_t spare,
                           const std::string& loss) {
  Resilience found;
  if (!hosts.contains("")) found.hosts = operators::tolerated_hosts(hosts, spare);
  if (zones.contains("") || zones.empty()) return found;
  const auto& largest = *std::ranges::max_element(zones, {}, &VotesByPlace::value_type::second);
  found.zone_loss =
      largest.second > spare ? fmt::format("without {}, {}", largest.first, loss) : "";
  return found;
}

class ResilienceReader {
 public:
  ResilienceReader(const Input& input, const StoreChanges& stores,
                   const std::string& zone_label = "")
      : input_(input), live_(input.live), stores_(stores) {
    std::map<std::string_view, std::string> zones;
    for (const Machine& node : live_.nodes)
      zones[node.name] = lookup(node.labels, zone_label, kube::availability_zone(node.labels));
    for (const Store& store : live_.stores)
      places_[store.pod].zone = place_of_store(store, store_label_);
    for (const LiveSet& set : all_sets(live_)) {
      const std::string pinned = pinned_value(set.spec, node_keys_of("zone"));
      for (const LivePod& pod : set.pods) {
        PodLocation& place = places_[pod.name];
        place.host = pod.node;
        // A pod can be older than its template, so its node counts first.
        std::string zone = lookup(zones, pod.node);
        if (zone.empty() && pod.updated) zone = pinned;
        if (!zone.empty()) place.zone = zone;
      }
    }
  }

  [[nodiscard]] Resilience of(Component component) const {
    if (row_of(component).holds_regions()) return of_regions();
    if (row_of(component).is_store()) return of_tiflash();
    if (!row_of(component).is_member()) return of_servers(component);
    if (!live_.members_known || has_unseen_peers(input_, component)) return {};
    const Quorum pd = pd_quorum(live_);
    Resilience found = of_pods(pd.up, pd.spare(), "PD would have no quorum");
    found.is_degraded = !pd.down.empty();
    return found;
  }

  [[nodiscard]] bool has_shared_zone() const {
    std::map<std::string, std::string> labels;
    return std::ranges::any_of(live_.stores, [&](const Store& store) {
      const std::string label = place_of_store(store, store_label_);
      return !store.tiflash && store.state != StoreState::Tombstone && !label.empty() &&
             labels.try_emplace(places_.at(store.pod).zone, label).first->second != label;
    });
  }

 private:
  struct PodLocation {
    std::string host;
    std::string zone;
  };

  [[nodiscard]] Resilience of_pods(const std::vector<std::string>& pods, std::int64_t spare,
                                   const std::string& loss) const {
    VotesByPlace hosts;
    VotesByPlace zones;
    for (const std::string& pod : pods) {
      ++hosts[lookup(places_, pod).host];
      ++zones[lookup(places_, pod).zone];
    }
    return vote_resilience(hosts, zones, spare, loss);
  }

  /// As in a drain, each set of TiDB servers must stay up, because it can have its own Service.
  [[nodiscard]] Resilience of_servers(Component component) const {
    std::vector<Resilience> all{{std::numeric_limits<std::int64_t>::max(), ""}};
    std::map<std::string, std::vector<std::string>> serving;
    for (const LiveSet& set : live_.of(component)) {
      for (const LivePod& pod : set.pods) {
        auto& pods = serving[component == Component::Tidb ? set.statefulset
                                                          : std::string(name_of(component))];
        if (pod.ready && pod.healthy) pods.push_back(pod.name);
        all.front().is_degraded |= !pod.ready || !pod.healthy;
      }
    }
    for (const auto& [name, pods] : serving)
      all.push_back(
          of_pods(pods, std::ssize(pods) - 1, fmt::format("no pod of {} would be left", name)));
    return weakest_of(all);
  }

  /// For each host or zone, the most voters of one Region that its running stores can have.
  [[nodiscard]] VotesByPlace voters_by(std::string PodLocation::* level,
                                       const ReplicaLayout& layout, std::size_t set,
                                       const std::vector<bool>& is_down,
                                       bool counts_learners = false) const {
    std::map<std::string, std::vector<std::size_t>> members;
    for (std::size_t i = 0; i < is_down.size(); ++i) {
      if (!is_down[i]) members[lookup(places_, layout.stores()[i].pod).*level].push_back(i);
    }
    VotesByPlace votes;
    for (const auto& [place, stores] : members) {
      std::vector<bool> marked(is_down.size());
      for (const std::size_t store : stores) marked[store] = true;
      votes[place] = stores.size() == 1 ? 1 : layout.most_on(set, marked, !counts_learners);
    }
    return votes;
  }

  /// Each table needs one of its replicas.
  [[nodiscard]] Resilience of_tiflash() const {
    if (live_.of(Component::Tiflash).empty()) return {};
    const ReplicaLayout layout = tiflash_layout(input_);
    if (layout.set_count() == 0) return of_servers(Component::Tiflash);

    std::vector<Resilience> tables{{std::numeric_limits<std::int64_t>::max(), ""}};
    const std::vector<bool> none(layout.stores().size());
    for (std::size_t set = 0; set < layout.set_count(); ++set) {
      const std::int64_t replicas = layout.most_on(set, std::vector(none.size(), true), false);
      // A table with one replica has nothing to lose, and must not hide the others.
      if (replicas < 2) continue;
      tables.push_back(vote_resilience(voters_by(&PodLocation::host, layout, set, none, true),
                                       voters_by(&PodLocation::zone, layout, set, none, true),
                                       replicas - 1, "a table would have no TiFlash replica"));
    }
    return weakest_of(tables);
  }

  [[nodiscard]] Resilience of_regions() const {
    if (!live_.stores_known || stores_.stores.empty()) return {};
    const ReplicaLayout layout = layout_of(stores_);
    const PodNames failed = failed_stores(live_);
    const auto is_down = mapped(stores_.stores, [&](const StoreLoad& one) {
      return failed.contains(one.pod) || one.rejects_writes();
    });
    const bool knows_rules = stores_.are_rules_known || live_.placement_rules_off;
    std::vector<Resilience> sets;
    for (std::size_t set = 0; knows_rules && set < layout.set_count(); ++set) {
      if (layout.voters(set) == 0) continue;
      // A Region has no more voters than there are stores.
      const Quorum quorum{std::min<std::int64_t>(layout.voters(set), std::ssize(is_down)),
                          layout.most_on(set, is_down, true)};
      sets.push_back(vote_resilience(voters_by(&PodLocation::host, layout, set, is_down),
                                     voters_by(&PodLocation::zone, layout, set, is_down),
                                     quorum.spare(), "some Regions would have no majority"));
      sets.back().is_degraded = quorum.lost > 0;
      for (const BoundRule* rule :
           std::set(layout.replicas_of(set).begin(), layout.replicas_of(set).end())) {
        if (stores_.has_sizes) limit_by_rule(*rule, failed, sets.back().headroom);
      }
    }
    Resilience found = sets.empty() ? Resilience() : weakest_of(sets);
    if (!stores_.has_sizes) return found;
    found.fullest = fullest_of(stores_.stores).share;
    const auto replicas = layout.set_count() == 0 ? 0 : std::ssize(layout.replicas_of(0));
    if (replicas > 0)
      found.data_bytes =
          sum_of(stores_.stores, &StoreLoad::data_bytes) / static_cast<double>(replicas);
    return found;
  }

  /// PD gives a store no replicas beyond the low-space ratio, and TiKV keeps its reserve.
  [[nodiscard]] double usable_bytes(const StoreLoad& store) const {
    const double kept = std::max((1 - stores_.low_space_ratio) * store.capacity_bytes,
                                 store.space ? store.space->threshold_bytes() : 0);
    return store.data_bytes + store.available_bytes - kept;
  }

  /// No input shows which rule a store's data belongs to, so all of it counts for each rule.
  void limit_by_rule(const BoundRule& rule, const PodNames& failed,
                     std::optional<operators::Headroom>& headroom) const {
    // The last level is that of the single stores.
    for (std::size_t level = 0; level <= rule.location_labels.size(); ++level) {
      std::vector<operators::ReplicaDisk> disks;
      std::set<std::string> domains;
      double bytes = 0;
      for (std::size_t i = 0; i < stores_.stores.size(); ++i) {
        const StoreLoad& store = stores_.stores[i];
        if (rule.matching[i]) bytes += store.data_bytes;
        if (!rule.matching[i] || store.state != StoreState::Up || failed.contains(store.pod))
          continue;
        const std::string domain =
            level == rule.location_labels.size()
                ? std::to_string(i)
                : joined(std::span(rule.location_labels).first(level + 1), "/",
                         [&](const std::string& label) { return lookup(store.labels, label); });
        const std::string host = lookup(places_, store.pod).host;
        disks.push_back({host.empty() ? store.pod : host, domain, usable_bytes(store)});
        domains.insert(domain);
      }
      const std::int64_t places = std::max<std::int64_t>(1, std::ssize(domains));
      const std::int64_t per_domain = (rule.count + places - 1) / places;
      // With fewer stores than replicas, each store has all the data.
      const std::int64_t replicas = std::clamp<std::int64_t>(std::ssize(disks), 1, rule.count);
      const std::int64_t stored = std::clamp<std::int64_t>(
          std::count(rule.matching.begin(), rule.matching.end(), true), 1, rule.count);
      operators::Headroom one = operators::headroom_on(
          disks, replicas, level == rule.location_labels.size() ? 1 : per_domain,
          bytes / static_cast<double>(stored));
      // Without a spare store, nothing is restored at any level.
      if (std::ssize(disks) <= rule.count) one = {one.intact, one.intact, false};
      limit_headroom(headroom, one);
    }
  }

  const Input& input_;
  const Live& live_;
  const StoreChanges& stores_;
  std::string store_label_ = zone_label_of(live_);
  std::map<std::string, PodLocation> places_;
};

}  // namespace

std::vector<Resilience> component_resilience(const Input& input, const StoreChanges& stores) {
  const ResilienceReader reader(input, stores);
  return mapped(kServingComponents, [&](Component component) { return reader.of(component); });
}

Resilience resilience_of(const Input& input) {
  return weakest_of(component_resilience(input, tikv_stores(input, input.live)));
}

std::string decisive_host(const Input& input, const StoreChanges& stores, Component component) {
  VotesByPlace hosts;
  for (const std::string& node : mapped(all_pods(input.live, component), &LivePod::node))
    ++hosts[node];
  if (hosts.empty()) return "";
  const auto& [host, pods] =
      *std::ranges::max_element(hosts, {}, &VotesByPlace::value_type::second);
  if (pods < 2) return "";
  const Resilience found = ResilienceReader(input, stores).of(component);
  return found.hosts == 0 && !found.is_degraded ? host : "";
}

bool has_logical_zones(const Input& input) { return ResilienceReader(input, {}).has_shared_zone(); }

Input as_healthy(Input input) {
  Live& live = input.live;
  for (LiveSet& set : all_sets(live)) {
    // A pod without a node protects against nothing, and its later place is not known.
    for (LivePod& pod : set.pods) pod.ready = pod.healthy = pod.scheduled;
  }
  for (Member& member : live.members) member.healthy = true;
  live.members_known = !has_unseen_peers(input, Component::Pd);
  for (Store& store : live.stores) {
    if (has_failed(store.state) && store.regions != 0) store.state = StoreState::Up;
    // The counts of Regions show where PD lacks space, which its forecast judges.
    if (store.state == StoreState::Up) store.regions.reset();
    store.available_bytes.reset();
  }
  return input;
}

PerComponent<Resilience> every_resilience(const Input& input, const std::string& zone_label) {
  const StoreChanges stores = tikv_stores(input, input.live);
  const ResilienceReader reader(input, stores, zone_label);
  PerComponent<Resilience> all;
  for (const Component component : kAllComponents) all[index_of(component)] = reader.of(component);
  return all;
}

void move_pod(Component component, LivePod& pod, const std::string& node, Live& live) {
  const Machine* to = find_by(live.nodes, node, &Machine::name);
  if (to == nullptr || pod.node == node) return;

  const Machine* from = find_by(live.nodes, std::exchange(pod.node, to->name), &Machine::name);
  Store* store = live.store_of(component, pod.name);
  if (from == nullptr || store == nullptr) return;
  for (auto& [key, value] : store->labels)
    value = kube::locality_on(*to, value, from->name, from->labels);
}

void move_restarted_pod(const Line& step, Live& live) {
  if (step.action != Action::RestartPod || !step.component) return;
  LiveSet* set = live.find(*step.component, step.set);
  LivePod* pod = set == nullptr ? nullptr : find_by(set->pods, step.object, &LivePod::name);
  if (pod != nullptr) move_pod(*step.component, *pod, step.node, live);
}

Input settled_state(const Input& input, std::span<const Line> lines) {
  Outcome outcome;
  outcome.steps.assign(lines.begin(), lines.end());
  Input after = after_steps(input, outcome, lines.size());
  move_data(input, lines, lines.size(), after.live);
  for (const Line& line : lines) move_restarted_pod(line, after.live);
  return after;
}

}  // namespace ballast::tidb
