// SPDX-License-Identifier: BSD-2-Clause
// The lowest margins of replicas, coordinators and space during a plan.
#include "fdb/checks/margins.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/model/names.hpp"
#include "fdb/simulation/operator/spread.hpp"

namespace ballast::fdb {
namespace {

constexpr std::size_t kMostNames = 3;

class CopyFollower {
 public:
  CopyFollower(const Cluster& cluster, int fault_tolerance)
      : cluster_(cluster), fault_tolerance_(fault_tolerance) {
    for (const ProcessGroup& group : cluster.groups) {
      const bool has_run = !group.addresses.empty();  // or it never held anything
      // The operator lets a running exclusion finish before it deletes the group.
      const bool is_emptied = group.excluded || (group.is_marked() && group.has_excluded_process());
      if (is_emptied && !group.exclusion_skipped) {
        excluded_.insert(group.id);
      } else if (is_stateful(group.process_class) && group.processes.empty() && has_run) {
        down_[group.id] = zone_of_group(group);
      }
    }
    record(0);
    // In the middle of a rollout, the operator waits for the replicas before it deletes more pods.
    for (const ProcessGroup& group : cluster.groups) {
      if (cluster.database.is_given && has_starting_pod(cluster, cluster.spec, group))
        down_.erase(group.id);
    }
  }

  void apply(const TraceStep& step, int number) {
    if (excludes_servers(step)) excluded_.insert(step.targets.begin(), step.targets.end());
    if (step.action == Action::Wait) end_wait(step);
    if (step.action == Action::CreatePod) {
      for (const std::string& id : step.targets) made_again(id, number);
    }
    const bool is_removal = step.action == Action::DeleteResources;
    if (!is_removal && step.action != Action::DeletePod) return;
    for (const std::string& id : step.targets) {
      const ProcessGroup* group = cluster_.find(id);
      if (is_removal && excluded_.contains(id)) {
        down_.erase(id);  // what it held lies elsewhere
      } else if (group != nullptr && is_stateful(group->process_class)) {
        down_[id] = lookup(step.pod_zones, id, zone_of_group(*group));
        open_[id] = found_.exposures.size();
        found_.exposures.push_back({number, id, std::nullopt});
      }
    }
    record(number);
  }

  CopiesDown take() { return std::move(found_); }

 private:
  /// After these waits, the data of a group that is down has all its replicas on other servers.
  void end_wait(const TraceStep& step) {
    std::erase_if(down_, [&](const auto& entry) {
      const bool is_emptied = step.gate == "exclusion-complete" &&
                              std::ranges::binary_search(step.targets, entry.first);
      return !open_.contains(entry.first) && (is_emptied || step.gate == "healing");
    });
  }

  void made_again(const std::string& id, int number) {
    down_.erase(id);
    if (const auto open = open_.find(id); open != open_.end()) {
      found_.exposures[open->second].until = number;
      open_.erase(open);
    }
  }

  void record(int number) {
    if (down_.empty()) return;
    WeakMoment moment;
    moment.step = number;
    std::set<std::string_view> zones;
    for (const auto& [id, zone] : down_) {
      moment.groups.push_back(id);
      zones.insert(zone.empty() ? id : zone);
    }
    moment.zones = static_cast<int>(zones.size());
    moment.more_may_fail = fault_tolerance_ - moment.zones;
    found_.moments.push_back(std::move(moment));
  }

  const Cluster& cluster_;
  int fault_tolerance_;
  std::set<std::string> excluded_;
  std::map<std::string, std::string> down_;            ///< ID, zone
  std::unordered_map<std::string, std::size_t> open_;  ///< ID, position of its exposure
  CopiesDown found_;
};

std::optional<int> step_number(int number) {
  return number == 0 ? std::nullopt : std::optional(number);
}

std::optional<plan::Weakest> least_redundancy(const CopiesDown& copies) {
  const auto least = std::ranges::min_element(copies.moments, {}, &WeakMoment::more_may_fail);
  if (least == copies.moments.end()) return std::nullopt;
  return plan::Weakest{step_number(least->step), "redundancy", listed(least->groups, kMostNames),
                       least->more_may_fail, 0};
}

std::optional<plan::Weakest> least_quorum(const Cluster& cluster,
                                          const std::vector<TraceStep>& steps) {
  const auto moments = reachable_coordinators(cluster, steps);
  const auto least = std::ranges::min_element(moments, {}, &ReachableCoordinators::reachable);
  if (least == moments.end()) return std::nullopt;
  return plan::Weakest{least->step, "quorum", counted(std::int64_t{least->all}, "coordinator"),
                       least->reachable, least->all / 2 + 1};
}

std::optional<plan::Weakest> pause(const std::vector<TraceStep>& steps) {
  const auto kill = std::ranges::find(steps, Action::KillProcesses, &TraceStep::action);
  if (kill == steps.end()) return std::nullopt;
  return plan::Weakest{
      static_cast<int>(kill - steps.begin()) + 1,
      "availability",
      fmt::format("the processes of {} restart at once", counted(kill->targets.size(), "group")),
      "a pause of a few seconds",
      {}};
}

std::optional<plan::Weakest> least_space(const std::vector<TraceStep>& steps) {
  std::optional<plan::Weakest> least;
  double least_share = 1;
  int number = 0;
  for (const TraceStep& step : steps) {
    ++number;
    if (step.action == Action::Blocked || !step.free_share || !step.free_bytes) continue;
    if (least && *step.free_share >= least_share) continue;
    least_share = *step.free_share;
    least = {number, "free space", "storage disks", *step.free_bytes, *step.free_bytes_required};
  }
  return least;
}

}  // namespace

std::string zone_of_group(const ProcessGroup& group) {
  if (const auto domain = bound_domain(group)) return domain_key(group.process_class, *domain);
  return group.fault_domain;
}

CopiesDown follow_copies(const Cluster& cluster, int fault_tolerance,
                         const std::vector<TraceStep>& steps) {
  CopyFollower follower(cluster, fault_tolerance);
  int number = 0;
  for (const TraceStep& step : steps) follower.apply(step, ++number);
  return follower.take();
}

std::vector<plan::Weakest> weakest_moments(const Cluster& cluster, const CopiesDown& copies,
                                           const std::vector<TraceStep>& steps) {
  std::vector<plan::Weakest> moments;
  if (steps.empty()) return moments;
  for (auto& moment :
       {least_redundancy(copies), least_quorum(cluster, steps), pause(steps), least_space(steps)}) {
    if (moment) moments.push_back(*moment);
  }
  return moments;
}

// Coordinators and their addresses, followed through a trace.

namespace {

struct Coordinator {
  std::string group;      ///< that holds it; empty: none that is known
  bool is_named = false;  ///< by a name or a service, which follows the pod
  bool is_up = true;
};

bool names_pod(const std::string& host, const Cluster& cluster, const ProcessGroup& group) {
  return host.starts_with(pod_name(cluster.name, group.process_class, group.number) + ".");
}

bool is_at(const Cluster& cluster, const ProcessGroup& group, const Address& address) {
  if (group.processes.empty() && names_pod(address.host, cluster, group)) return true;
  return std::ranges::any_of(group.processes, [&](const Process& process) {
    return (!process.dns_name.empty() && process.dns_name == address.host) ||
           contains(process.addresses, address);
  });
}

/// Its pod is there, and its server is about to report.
bool is_coming(const ProcessGroup& group) {
  return group.processes.empty() && group.pod && !group.pod->terminating_since;
}

/// The cluster file, or the service of the pod, knows the group by more than the IP of its pod.
bool is_named(const Cluster& cluster, const ProcessGroup& group) {
  if (group.pod && group.pod->public_ip_source == IpSource::Service) return true;
  const auto connection = parse_connection_string(cluster.status.connection_string);
  if (!connection) return false;
  return std::ranges::any_of(connection->coordinators, [&](const Address& address) {
    return names_pod(address.host, cluster, group);
  });
}

std::vector<Coordinator> first_coordinators(const Cluster& cluster) {
  std::vector<Coordinator> list;
  for (const CoordinatorState& state : cluster.database.coordinators) {
    Coordinator coordinator{{}, false, state.is_reachable};
    for (const ProcessGroup& group : cluster.groups) {
      if (!is_at(cluster, group, state.address)) continue;
      coordinator.group = group.id;
      coordinator.is_named = is_named(cluster, group);
      coordinator.is_up = coordinator.is_up || (coordinator.is_named && is_coming(group));
    }
    list.push_back(std::move(coordinator));
  }
  if (!list.empty()) return list;
  for (const ProcessGroup& group : cluster.groups) {
    if (group.is_coordinator()) list.push_back({group.id, is_named(cluster, group), true});
  }
  return list;
}

/// Groups whose address is that of a service, which their next pod has as well.
std::set<std::string> served_groups(const Cluster& cluster) {
  std::set<std::string> ids;
  for (const ProcessGroup& group : cluster.groups) {
    if (group.pod && group.pod->public_ip_source == IpSource::Service) ids.insert(group.id);
  }
  return ids;
}

std::vector<Coordinator> chosen_coordinators(const TraceStep& step,
                                             const std::set<std::string>& served) {
  std::vector<Coordinator> list;
  const std::vector<std::string>& hosts = step.coordinator_hosts;
  const bool all_named = !hosts.empty() && std::ranges::none_of(hosts, is_ip);
  for (const std::string& id : step.targets)
    list.push_back({id, all_named || served.contains(id), true});
  // The others are servers of other objects of the database, which no step here takes away.
  while (list.size() < hosts.size()) list.push_back({"", all_named, true});
  return list;
}

int count_up(const std::vector<Coordinator>& list) {
  return static_cast<int>(std::ranges::count_if(list, &Coordinator::is_up));
}

}  // namespace

std::vector<ReachableCoordinators> reachable_coordinators(const Cluster& cluster,
                                                          const std::vector<TraceStep>& steps) {
  std::vector<ReachableCoordinators> moments;
  std::vector<Coordinator> now = first_coordinators(cluster);
  std::set<std::string> served = served_groups(cluster);
  int number = 0;
  for (const TraceStep& step : steps) {
    ++number;
    if (step.action == Action::CreateService)
      served.insert(step.targets.begin(), step.targets.end());
    if (step.action == Action::ChangeCoordinators) now = chosen_coordinators(step, served);
    const bool takes = step.action == Action::DeletePod || step.action == Action::DeleteResources;
    if (!takes && step.action != Action::CreatePod) continue;
    const int before = count_up(now);
    for (Coordinator& coordinator : now) {
      if (!std::ranges::binary_search(step.targets, coordinator.group)) continue;
      if (takes) coordinator.is_up = false;
      if (!takes && coordinator.is_named) coordinator.is_up = true;
    }
    const int all = static_cast<int>(now.size());
    if (takes && count_up(now) < all) moments.push_back({number, all, count_up(now), before});
  }
  return moments;
}

}  // namespace ballast::fdb
