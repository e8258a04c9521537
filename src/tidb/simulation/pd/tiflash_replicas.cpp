// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/simulation/pd/tiflash_replicas.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <map>

namespace ballast::tidb {
namespace {

/// PD notices a failure later than the kubelet does.
PodNames failed_tiflash_pods(const Live& live) {
  PodNames failed;
  for (const LivePod& pod : all_pods(live, Component::Tiflash)) {
    if (!pod.ready || pod.deleting) failed.insert(pod.name);
  }
  for (const Store& store : live.stores) {
    if (store.tiflash && has_failed(store.state)) failed.insert(store.pod);
  }
  return failed;
}

bool shows_all_tables(const Live& live) {
  return live.store_labels_known &&
         (live.placement_rules_off ||
          (!pd_scheduling_of(live).rules.empty() &&
           !contains(live.assumptions, "A-RULES-NOT-LISTED", &Remark::code)));
}

TiflashReads reads_without(const Live& live, const ReplicaLayout& layout, const PodNames& down) {
  // Compute nodes hold no replicas, but a cluster that has them runs every TiFlash query there.
  const auto computes = [](const StoreLoad& store) {
    return lookup(store.labels, "engine") == "tiflash_compute";
  };
  if (const auto pods = filtered(layout.stores(), computes, &StoreLoad::pod);
      !pods.empty() &&
      std::ranges::all_of(pods, [&](const auto& pod) { return down.contains(pod); }))
    return {Readable::No, fmt::format("no TiFlash compute node runs without {}, so TiFlash queries "
                                      "fail. Keep one compute node up",
                                      listed(pods, 3))};

  const auto is_stopped = [&](const StoreLoad& store) {
    return store.weight > 0 && down.contains(store.pod);
  };
  const std::vector<bool> is_down = mapped(layout.stores(), is_stopped);
  const std::vector<bool> all(is_down.size(), true);

  Readable readable = shows_all_tables(live) ? Readable::Yes : Readable::Unknown;
  for (std::size_t set = 0; set < layout.set_count(); ++set) {
    // A table has fewer replicas than its rule asks for if too few stores hold data.
    const std::int64_t replicas = layout.most_on(set, all, false);
    if (replicas == 0) {
      readable = Readable::Unknown;
    } else if (layout.most_on(set, is_down, false) >= replicas) {
      const auto pods = filtered(layout.stores(), is_stopped, &StoreLoad::pod);
      return {
          Readable::No,
          fmt::format(
              "the table of rule {} has {}, so its TiFlash queries can fail while {} {} down. "
              "It needs a replica on a store that stays up (ALTER TABLE ... SET TIFLASH REPLICA)",
              layout.replicas_of(set).front()->name, counted(replicas, "TiFlash replica"),
              listed(pods, 3), of_count(pods.size(), "is", "are"))};
    } else if (layout.most_on(set, is_down, false, false) >= replicas) {
      readable = std::max(readable, Readable::IfIsolated);
    }
  }
  return {readable};
}

/// The pods that a restart can stop. An instance of unknown name can be any store of its group.
std::vector<std::string> restarted_stores(const StoreChanges& changes, const Line& step) {
  std::vector<std::string> pods;
  for (std::size_t i = 0; step.object.ends_with('?') && i < changes.stores.size(); ++i) {
    if (changes.sets[i] == step.set) pods.push_back(changes.stores[i].pod);
  }
  if (pods.empty()) pods.push_back(step.object);
  return pods;
}

}  // namespace

TiflashReads tiflash_reads(const Live& live, const ReplicaLayout& layout, const PodNames& stopped) {
  PodNames down = failed_tiflash_pods(live);
  const auto stops = [&](const std::string& pod) {
    return stopped.contains(pod) && !down.contains(pod);
  };
  if (std::ranges::none_of(layout.stores(), stops, &StoreLoad::pod) &&
      std::ranges::none_of(all_pods(live, Component::Tiflash), stops, &LivePod::name))
    return {};

  down.insert(stopped.begin(), stopped.end());
  return reads_without(live, layout, down);
}

TiflashReads tiflash_reads_during(const Input& input, const std::vector<Line>& steps) {
  const auto restarts = [](const Line& step) {
    return step.component == Component::Tiflash && step.action == Action::RestartPod;
  };
  if (std::ranges::none_of(steps, restarts)) return {};
  const StoreChanges changes = store_changes(input, {}, Component::Tiflash);
  const ReplicaLayout layout = layout_of(changes);
  PodNames failed = failed_tiflash_pods(input.live);

  // Separate TidbClusters or groups do not wait for each other, so each can have a store down.
  std::map<std::string, std::string> concurrent;
  for (std::size_t i = 0; i < changes.stores.size(); ++i) {
    const StoreLoad& store = changes.stores[i];
    const auto is_of_set = [&](const Line& step) {
      return restarts(step) && step.set == changes.sets[i];
    };
    if (store.weight > 0 && !failed.contains(store.pod) && std::ranges::any_of(steps, is_of_set))
      concurrent.emplace(changes.sets[i], store.pod);
  }

  TiflashReads worst;
  for (const Line& step : steps) {
    // The operator goes on only when the pod is healthy or gone.
    const bool ends_failure = restarts(step) || step.until_ready || step.action == Action::ScaleIn;
    if ((ends_failure && failed.erase(step.object) > 0) || !restarts(step)) continue;

    for (const std::string& pod : restarted_stores(changes, step)) {
      PodNames down = failed;
      down.insert(pod);
      for (const auto& [set, other] : concurrent) {
        if (set != step.set) down.insert(other);
      }
      worst = std::ranges::max(worst, reads_without(input.live, layout, down), {},
                               &TiflashReads::readable);
    }
  }
  return worst;
}

void add_tiflash_finding(const TiflashReads& reads, std::vector<plan::Warning>& warnings,
                         std::vector<CodedText>& assumptions) {
  if (reads.readable == Readable::No) {
    warnings.push_back({"W-TIFLASH-UNREADABLE", Severity::Warning, reads.loss, {}, {}});
  } else if (reads.readable == Readable::Unknown) {
    assumptions.push_back(
        {"A-TIFLASH-REPLICAS", "every table in TiFlash has a replica on a store that stays up"});
  } else if (reads.readable == Readable::IfIsolated) {
    assumptions.push_back({"A-REGION-PLACEMENT",
                           "PD has put the TiFlash replicas of every Region as far apart as their "
                           "location labels allow"});
  }
}

}  // namespace ballast::tidb
