// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/checks/resilience.hpp"

#include <algorithm>

#include "core/find.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "fdb/simulation/database/space.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "kube/new_nodes.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::fdb {
namespace {

const kube::Labels& labels_of_node(const World& world, std::string_view node) {
  static const kube::Labels kNone;
  const auto found = world.snapshot->node_labels.find(std::string(node));
  return found == world.snapshot->node_labels.end() ? kNone : found->second;
}

/// Empty if the zone ID is neither the name nor a label of the node.
std::string_view observed_unit(const World& world, const std::string& node,
                               const std::string& zone_id) {
  if (zone_id == node) return "host";
  const kube::Labels& labels = labels_of_node(world, node);
  if (zone_id == kube::availability_zone(labels)) return report::kAvailabilityZone;
  const auto is_rack = [&](const auto& label) {
    return label.first.ends_with("rack") && label.second == zone_id;
  };
  return std::ranges::any_of(labels, is_rack) ? "rack" : "";
}

bool has_unready_pod(const Worker& worker) {
  return worker.is_up && worker.group != nullptr && worker.group->pod &&
         !worker.group->pod->is_ready;
}

/// The status lists a process between two of its crashes, so the worse input counts.
Workers dependable_workers(const World& world) {
  Workers workers = workers_of(world);
  for (Worker& worker : workers) worker.is_up = worker.is_up && !has_unready_pod(worker);
  return workers;
}

/// How many fewer failures the database tolerates without the pods that are not Ready.
std::int64_t doubtful_tolerance(const World& world) {
  const Workers workers = workers_of(world);
  if (std::ranges::none_of(workers, has_unready_pod)) return 0;
  return std::max(0, assess(world, workers).zone_failures -
                         assess(world, dependable_workers(world)).zone_failures);
}

using NodeNames = std::set<std::string_view>;

/// As in a drain: maintenance mode covers one fault domain, and the database copies the data of
/// more.
bool overfills_without(const World& world, Workers workers, const NodeNames& nodes) {
  std::set<std::string_view> domains;
  for (Worker& worker : workers) {
    worker.is_up = worker.is_up && !nodes.contains(node_of(worker));
    if (!worker.is_up && worker.holds_data) domains.insert(worker.zone);
  }
  return domains.size() > 1 && forecast_of(world, workers).fullest() > kDangerousShare;
}

/// The hosts with the most disk space take the most away. Each data hall or data center holds
/// replicas of its own, so the two largest hosts of each are tried.
bool overfills_without_two_hosts(const World& world, const Workers& workers) {
  constexpr std::size_t kMostCandidates = 6;
  std::map<std::string_view, double> bytes;
  auto disks = filtered(workers, [](const Worker& worker) {
    return worker.is_up && worker.holds_data && worker.owns_disk;
  });
  for (const Worker& disk : disks)
    bytes[node_of(disk)] += static_cast<double>(disk.process->disk_total_bytes.value_or(0));
  std::ranges::stable_sort(disks, std::greater<>(),
                           [&](const Worker& disk) { return bytes.at(node_of(disk)); });

  Workers candidates;
  for (const Worker& disk : disks) {
    const auto is_near = [&](const Worker& other) {
      return other.hall == disk.hall && other.center == disk.center;
    };
    if (node_of(disk).empty() || contains(candidates, disk.zone, &Worker::zone) ||
        std::ranges::count_if(candidates, is_near) == 2)
      continue;
    for (const Worker& other : candidates) {
      if (overfills_without(world, workers, {node_of(other), node_of(disk)})) return true;
    }
    candidates.push_back(disk);
    if (candidates.size() == kMostCandidates) break;
  }
  return false;
}

/// The key "" has the nodes whose zone is not known.
std::map<std::string, NodeNames> nodes_by_zone(const World& world, const Workers& workers) {
  std::map<std::string, NodeNames> nodes;
  for (const Worker& worker : workers) {
    if (worker.is_up)
      nodes[kube::availability_zone(labels_of_node(world, node_of(worker)))].insert(
          node_of(worker));
  }
  return nodes;
}

std::optional<std::string> zone_loss_among(const std::map<std::string, NodeNames>& zones,
                                           const Availability& now) {
  if (!now.is_complete() || zones.empty() || zones.contains("")) return std::nullopt;
  for (const auto& zone : zones) {
    const std::string loss =
        now.without([&](const Worker& one) { return zone.second.contains(node_of(one)); }).loss();
    if (!loss.empty()) return fmt::format("without {}, {}", zone.first, loss);
  }
  return "";
}

/// A clause for Resilience::zone_loss.
std::string overfilling_zone(const World& world, const Workers& workers) {
  for (const auto& [zone, nodes] : nodes_by_zone(world, workers)) {
    if (!zone.empty() && overfills_without(world, workers, nodes))
      return fmt::format("without {}, restoring its replicas would fill the other disks", zone);
  }
  return "";
}

std::optional<std::string> zone_loss_in(const World& world, const Availability& now) {
  if (!now.loss().empty()) return std::nullopt;
  auto loss = zone_loss_among(nodes_by_zone(world, now.workers()), now);
  if (loss == "") loss = overfilling_zone(world, now.workers());
  return loss;
}

/// A storage server that is down, or whose disk is almost full, gets the sizes of a healthy one.
Workers with_typical_disks(Workers workers) {
  const auto stores = [](const Worker& worker) {
    return worker.process_class == ProcessClass::Storage && !worker.is_excluded;
  };
  const auto has_space = [](const Worker& worker) {
    return worker.process != nullptr &&
           free_share(*worker.process).value_or(1) > 1 - kDangerousShare;
  };
  const Worker* typical = find_where(
      workers, [&](const Worker& worker) { return stores(worker) && has_space(worker); });

  for (Worker& worker : workers) {
    if (typical != nullptr && stores(worker) && !has_space(worker) && !node_of(worker).empty() &&
        worker.group != nullptr)
      worker.process = typical->process;
    worker.is_up = worker.process != nullptr;
  }
  return workers;
}

plan::FaultDomain fault_domain_in(const World& world) {
  operators::Resilience known;
  if (!world.snapshot->node_labels.empty())
    known.zone_loss = zone_loss_in(world, {world, dependable_workers(world)});
  return {fault_unit(world), known.survives_zone_loss()};
}

/// Why the database does not survive the loss of one more host.
std::string host_limit(const World& world, const Availability& now, std::int64_t hosts) {
  const std::string& mode = live_configuration(world.db, world.spec).redundancy_mode;
  if (hosts >= redundancy_of(mode).fault_tolerance) return "the redundancy mode " + mode;

  const std::int64_t quorum = std::ssize(world.db.coordinators) / 2 + 1;
  if (now.reachable_coordinators() - hosts <= quorum) return "the number of coordinators";
  return "too few hosts for the replicas, logs or coordinators, or several of them on one host";
}

/// Only the storage class counts, because data on the log pods endangers the commits.
std::optional<operators::Headroom> storage_headroom(const World& world, const Workers& workers) {
  const DatabaseConfiguration& live = live_configuration(world.db, world.spec);
  const bool in_memory = is_memory_engine(final_engine(live));
  if (in_memory && !shows_memory_overhead(*world.snapshot, final_engine(live))) return std::nullopt;
  const std::optional<double> replica = in_memory ? world.replica.in_memory : world.replica.on_disk;
  std::optional<operators::Headroom> headroom;
  for (const ReplicaPool& pool : pools_of(live, world.db)) {
    if (pool.kind != Replicas::Storage) continue;
    const auto may_hold = [&](const Worker& one) {
      return one.is_up && !one.is_excluded && pool.admits(one) && !is_log_class(one.process_class);
    };
    std::vector<operators::ReplicaDisk> disks;
    for (const Store& store : stores_of(world, workers, pool.policy.level, in_memory, may_hold)) {
      if (store.total <= 0) return std::nullopt;
      const Worker& first = store.workers.front();
      disks.push_back({std::string(node_of(first).empty() ? first.id : node_of(first)),
                       std::to_string(store.place), kDangerousShare * store.total - store.other});
    }
    if (!replica) return std::nullopt;
    limit_headroom(headroom, operators::headroom_on(disks, pool.policy.places, 1, *replica));
  }
  return headroom;
}

}  // namespace

std::string fault_unit(const World& world) {
  const FaultDomain& domain = world.spec.fault_domain;
  if (world.spec.uses_distribution()) return "logical fault domain";
  if (is_status_only(*world.snapshot)) {
    const auto is_by_host = [](const Worker& worker) { return worker.zone == node_of(worker); };
    return std::ranges::all_of(workers_of(world), is_by_host) ? "host" : "fault domain";
  }
  std::set<std::string_view> units;
  for (const Member& group : world.groups) {
    const std::string& node = host_of(group);
    if (!node.empty() && !group.processes.empty() &&
        !is_unknown_place(group.processes.front().zone))
      units.insert(observed_unit(world, node, group.processes.front().zone));
  }
  if (units.size() == 1 && !units.contains("")) return std::string(*units.begin());
  if (domain.key == "foundationdb.org/none") return "pod";
  if (domain.key == "foundationdb.org/kubernetes-cluster") return "Kubernetes cluster";
  const bool is_default = domain.value_from.empty() || domain.value_from == "spec.nodeName";
  return units.empty() && is_default ? "host" : "fault domain";
}

void complete_tolerance(const World& start, const World& end, plan::Plan& plan) {
  if (!plan.tolerance) return;
  plan.fault_domains = {fault_domain_in(start), fault_domain_in(end)};
  plan::FaultTolerance& counts = *plan.tolerance;
  const std::int64_t doubtful = doubtful_tolerance(start);
  counts.before -= std::min(counts.before, doubtful);
  counts.after -= std::min(counts.after, doubtful_tolerance(end));

  const auto limit_by_space = [](const World& world, const plan::FaultDomain& domain,
                                 std::int64_t& count) {
    if (count > 1 && domain.unit == "host" &&
        overfills_without_two_hosts(world, dependable_workers(world)))
      count = 1;
  };
  limit_by_space(start, plan.fault_domains->before, counts.before);
  limit_by_space(end, plan.fault_domains->after, counts.after);
  counts.lowest =
      std::clamp<std::int64_t>(counts.lowest - doubtful, 0, std::min(counts.before, counts.after));
}

operators::Resilience resilience_of(const World& world) {
  if (!world.db.is_given) return {};
  const Workers workers = dependable_workers(world);
  const Assessment state = assess(world, workers);
  operators::Resilience found{
      .hosts = 0, .data_bytes = world.replica.stored, .fullest = state.fullest_disk()};
  found.is_degraded = !state.down.empty() || !state.missing.empty() || !state.is_readable;
  if (!unmodelled_mode(world.db).empty())
    return {.fullest = found.fullest, .is_degraded = found.is_degraded};

  if (world.db.lists_processes) found.headroom = storage_headroom(world, workers);
  const Availability now(world, workers);
  if (!state.is_readable || !now.loss().empty()) return found;
  // The status can report a lower tolerance than the processes explain.
  found.hosts = now.tolerated(FailureUnit::Node, std::max(0, state.zone_failures));
  if (!found.is_degraded) found.host_limit = host_limit(world, now, found.hosts.value_or(0));
  if (found.hosts > 1 && overfills_without_two_hosts(world, workers)) {
    found.hosts = 1;
    found.host_limit = "the free space of the other disks";
  }
  if (found.hosts > 0 && found.headroom && found.headroom->overflows_after_failure())
    found.host_limit =
        "the free space of the other disks. If a failed host does not return soon, the copies of "
        "its data can fill them and stop all commits";
  found.zone_loss = zone_loss_in(world, now);
  if (found.hosts == 0 && found.zone_loss == "")
    found.zone_loss = "the status reports no fault tolerance";
  return found;
}

operators::Resilience lasting_resilience(const World& world) {
  if (!world.db.is_given) return {};
  const Availability repaired = Availability(world, workers_of(world)).repaired();
  if (!repaired.loss().empty()) return {};

  // The processes in other Kubernetes clusters have nodes that this one cannot list.
  const auto is_in_view = [&](const Worker& worker) {
    return worker.group != nullptr || !labels_of_node(world, node_of(worker)).empty();
  };
  const int promised =
      redundancy_of(live_configuration(world.db, world.spec).redundancy_mode).fault_tolerance;
  operators::Resilience found{
      .hosts = repaired.tolerated(FailureUnit::Node, promised),
      .zone_loss = zone_loss_among(nodes_by_zone(world, filtered(repaired.workers(), is_in_view)),
                                   repaired)};

  const Workers workers = with_typical_disks(workers_of(world));
  if (found.hosts > 1 && overfills_without_two_hosts(world, workers)) found.hosts = 1;
  if (found.zone_loss == "") found.zone_loss = overfilling_zone(world, workers);
  return found;
}

void add_new_nodes(const kube::SchedulingState& added, Cluster& snapshot) {
  if (added.nodes.empty()) return;
  kube::SchedulingState all = *snapshot.scheduling;
  all.append(added);
  snapshot.surroundings = snapshot.scheduling =
      std::make_shared<const kube::SchedulingState>(std::move(all));
  for (const kube::Machine& node : added.nodes) {
    snapshot.node_labels[node.name] = node.labels;
    snapshot.node_taints[node.name] = mapped(
        node.taints, [&](const kube::Taint& taint) { return std::pair(taint.key, snapshot.now); });
  }
}

}  // namespace ballast::fdb
