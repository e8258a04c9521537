// SPDX-License-Identifier: BSD-2-Clause
#include "availability.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>
#include <set>

#include "../../model/startup.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/fdb/search/spread/packing.hpp"
#include "ballast/fdb/search/spread/parts.hpp"
#include "ballast/fdb/search/world/coordinator_servers.hpp"

namespace ballast::fdb {
namespace {

/// The data distributor notices a failure only after a minute, and the status says "healthy" until
/// then. In maintenance mode it never does.
bool has_been_healed(const World& world, const ProcessGroup& group) {
  constexpr Time kNoticed = 300;
  const bool is_long_ago =
      group.conditions.has(Condition::MissingProcesses) &&
      world.now - group.conditions.since(Condition::MissingProcesses) > kNoticed;
  return group.addresses.empty() || (world.db.data_is_healthy && !is_maintained(world.db, group) &&
                                     (is_long_ago || group.excluded));
}

/// A process that is down reports no locality. Its pod may show the data hall, and the other
/// processes of its zone have the same localities.
void complete_localities(Workers& workers, const Cluster& cluster) {
  for (Worker& worker : workers) {
    if (worker.process != nullptr) continue;
    const StartValue hall =
        worker.group->pod
            ? localities_of(cluster.spec, {cluster, cluster.spec, *worker.group}).data_hall
            : StartValue();
    const Worker* neighbor = find_where(workers, [&](const Worker& other) {
      return other.process != nullptr &&
             (other.zone == worker.zone ||
              (hall.is_known() && !hall.text.empty() && other.hall == hall.text));
    });
    if (neighbor == nullptr) continue;
    worker.hall = neighbor->hall;
    worker.center = neighbor->center;
  }
}

std::string_view unit_of(const Worker& worker, FailureUnit unit) {
  if (unit == FailureUnit::Node && !node_of(worker).empty()) return node_of(worker);
  if (unit == FailureUnit::Hall) return place_of(worker, Locality::Hall);
  return place_of(worker, unit == FailureUnit::Center ? Locality::Center : Locality::Zone);
}

}  // namespace

std::string_view node_of(const Worker& worker) {
  if (worker.group != nullptr && !host_of(*worker.group).empty()) return host_of(*worker.group);
  return worker.process != nullptr ? std::string_view(worker.process->machine) : "";
}

ZoneMembers zone_members(const Cluster& cluster, std::string_view name) {
  ZoneMembers members;
  if (name.empty()) return members;
  Workers workers = snapshot_workers(cluster);
  complete_localities(workers, cluster);
  const auto add = [&](const WorkerFilter& is_member) {
    if (!members.groups.empty()) return;
    for (const Worker& worker : filtered(workers, is_member)) {
      members.groups.emplace(worker.id);
      if (worker.group != nullptr) members.nodes.insert(host_of(*worker.group));
    }
  };
  add([&](const Worker& worker) {
    if (worker.group == nullptr) return worker.zone == name;
    const auto domain = bound_domain(*worker.group);
    return name ==
           (domain ? domain_key(worker.process_class, *domain) : worker.group->fault_domain);
  });
  const bool is_fault_domain = !members.groups.empty();
  add([&](const Worker& worker) { return worker.hall == name; });
  add([&](const Worker& worker) { return worker.center == name; });
  std::set<std::string> labelled;
  for (const auto& [node, labels] : cluster.node_labels) {
    if (!is_fault_domain && lookup(labels, "topology.kubernetes.io/zone") == name)
      labelled.insert(node);
  }
  add([&](const Worker& worker) { return labelled.contains(std::string(node_of(worker))); });
  members.nodes.merge(labelled);
  members.nodes.erase("");
  return members;
}

Availability::Availability(const World& world)
    : workers_(workers_of(world)),
      pools_(pools_of(live_configuration(world.db, world.spec), world.db)),
      coordinators_(static_cast<int>(world.db.coordinators.size())) {
  complete_localities(workers_, *world.snapshot);
  const bool knows_logs = std::ranges::any_of(workers_, [](const Worker& one) {
    return one.process != nullptr && one.process->has_log_role;
  });
  for (const Worker& worker : workers_) {
    const bool is_storage = worker.process_class == ProcessClass::Storage;
    if (worker.process == nullptr) {
      states_.push_back({false, is_storage && !has_been_healed(world, *worker.group)});
      continue;
    }
    states_.push_back(
        {true, worker.process->has_storage_role || (is_storage && !worker.is_excluded),
         knows_logs ? worker.process->has_log_role : is_stateful(worker.process_class)});
  }
  const std::vector<Server> servers = holders(world).any;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    if (!world.db.coordinators[i].is_reachable) continue;
    const auto holder = std::ranges::find(workers_, servers[i].process, &Worker::process);
    const bool is_listed = servers[i].process != nullptr && holder != workers_.end();
    ++(is_listed ? states_[static_cast<std::size_t>(holder - workers_.begin())].coordinators
                 : unlisted_coordinators_);
  }
  count_hidden_losses(world.db);
}

void Availability::count_hidden_losses(const Database& db) {
  int known = 0;
  for (const ReplicaPool& pool : pools_) {
    if (pool.kind == Replicas::Storage) known = std::max(known, lost_places(pool, pool.policy));
  }
  const int replicas = pools_.front().policy.replicas();
  for (const int left : db.replicas_remaining.value_or(std::vector<int>()))
    hidden_data_losses_ = std::clamp(replicas - left - known, hidden_data_losses_, replicas);
  for (const LogSet& set : db.logs.value_or(std::vector<LogSet>()))
    hidden_log_losses_ = std::max(hidden_log_losses_, set.factor - 1 - set.tolerance);
}

const Availability::State& Availability::state_of(const Worker& worker) const {
  return states_.at(static_cast<std::size_t>(&worker - workers_.data()));
}

Availability Availability::without(const WorkerFilter& fails) const {
  Availability after = *this;
  for (std::size_t i = 0; i < workers_.size(); ++i)
    after.states_[i].is_up = states_[i].is_up && !fails(workers_[i]);
  return after;
}

Availability Availability::recovered() const {
  assert(loss().empty());
  Availability after = *this;
  // The new logs may be on any eligible worker, in the first region that can recruit them.
  for (State& state : after.states_) state.holds_log = state.is_up;
  std::stable_partition(after.pools_.begin(), after.pools_.end(),
                        [&](const ReplicaPool& pool) { return can_be_primary(pool.region); });
  return after;
}

int Availability::reachable_coordinators() const {
  return unlisted_coordinators_ +
         sum_of(states_, [](const State& state) { return state.is_up ? state.coordinators : 0; });
}

std::vector<std::string> Availability::degraded_zones() const {
  std::vector<std::string> zones;
  for (const Worker& worker : workers_) {
    if (!state_of(worker).is_up && state_of(worker).holds_data)
      append_once(zones, std::string(worker.zone));
  }
  return zones;
}

int Availability::lost_places(const ReplicaPool& pool, const ReplicationPolicy& policy) const {
  return filled_places(pool, policy, workers_, [&](const Worker& worker) {
    const State& state = state_of(worker);
    return !state.is_up && (pool.kind == Replicas::Storage ? state.holds_data : state.holds_log);
  });
}

bool Availability::is_lost(const ReplicaPool& pool) const {
  const auto holds_log = [&](const Worker& worker) { return state_of(worker).holds_log; };
  // A write may be on one satellite only, if it did not wait for both or only one has logs.
  const bool is_complete =
      pool.kind != Replicas::SatelliteLogs ||
      (!pool.has_anti_quorum &&
       filled_places(pool, pool.policy, workers_, holds_log) == pool.policy.places);
  ReplicationPolicy policy = is_complete ? pool.policy : pool.fallback;
  if (pool.kind == Replicas::Storage) {
    policy.places -= hidden_data_losses_;
  } else if (hidden_log_losses_ > 0) {
    policy = {Locality::Zone, std::max(0, policy.replicas() - hidden_log_losses_)};
  }
  return lost_places(pool, policy) == policy.places;
}

bool Availability::can_be_primary(const std::string& region) const {
  const auto is_usable = [&](const Worker& worker) {
    return state_of(worker).is_up && !worker.is_excluded;
  };
  return std::ranges::all_of(pools_, [&](const ReplicaPool& pool) {
    return pool.region != region || pool.kind == Replicas::Storage ||
           (!pool.is_standby &&
            filled_places(pool, pool.fallback, workers_, is_usable) == pool.fallback.places);
  });
}

std::string Availability::loss() const {
  if (const int reachable = reachable_coordinators(); reachable <= coordinators_ / 2) {
    return fmt::format("only {} of {} coordinators would be reachable, but a quorum needs {}",
                       reachable, coordinators_, coordinators_ / 2 + 1);
  }
  const auto survives = [&](bool is_storage) {
    return std::ranges::any_of(pools_, [&](const ReplicaPool& pool) {
      // Clients also read from the remote region, but its logs lag behind.
      return is_storage == (pool.kind == Replicas::Storage) &&
             (is_storage || pool.region == pools_.front().region) && !is_lost(pool);
    });
  };
  if (!survives(true)) return "some data would have no replica on a running storage server";
  if (!survives(false)) return "the latest writes would have no replica on a running log server";
  if (std::ranges::none_of(pools_, [&](const auto& pool) { return can_be_primary(pool.region); }))
    return "the remaining log and storage processes would be in too few zones to recruit logs";
  return {};
}

std::vector<std::vector<std::vector<std::size_t>>> Availability::equal_units(
    FailureUnit unit) const {
  std::map<std::string_view, std::map<std::string_view, std::vector<std::size_t>>> units;
  std::map<std::string_view, std::size_t> zone_sizes;
  for (std::size_t i = 0; i < workers_.size(); ++i) {
    units[unit_of(workers_[i], unit)][workers_[i].zone].push_back(i);
    ++zone_sizes[workers_[i].zone];
  }
  std::map<std::multiset<std::set<std::string>>, std::vector<std::vector<std::size_t>>> kinds;
  for (const auto& [name, zones] : units) {
    std::multiset<std::set<std::string>> kind;
    std::vector<std::size_t> members;
    for (const auto& [zone, positions] : zones) {
      // The name of a zone matters only if other units have workers in it too.
      std::set<std::string> traits = {fmt::format(
          "{} {}",
          sum_of(positions,
                 [&](std::size_t i) { return states_[i].is_up ? states_[i].coordinators : 0; }),
          positions.size() == zone_sizes[zone] ? "" : zone)};
      for (const std::size_t i : positions) {
        const Worker& worker = workers_[i];
        const State& state = states_[i];
        traits.insert(fmt::format("{}\n{}\n{} {} {} {} {}", place_of(worker, Locality::Center),
                                  place_of(worker, Locality::Hall), index(worker.process_class),
                                  worker.is_excluded, state.is_up, state.holds_data,
                                  state.holds_log));
      }
      kind.insert(std::move(traits));
      append_all(members, positions);
    }
    kinds[kind].push_back(std::move(members));
  }
  return mapped(kinds, [](const auto& entry) { return entry.second; });
}

int Availability::tolerated(FailureUnit unit, int most) const {
  assert(loss().empty() && most >= 0);
  const auto kinds = equal_units(unit);
  Availability trial = *this;
  // Fails `more` further units, from the `next` one of `kind` on. Within a kind, only the first
  // units need to be tried.
  const auto breaks = [&](const auto& self, int more, std::size_t kind, std::size_t next) -> bool {
    if (more == 0) return !trial.loss().empty();
    for (; kind < kinds.size(); ++kind, next = 0) {
      if (next == kinds[kind].size()) continue;
      for (const std::size_t i : kinds[kind][next]) trial.states_[i].is_up = false;
      if (self(self, more - 1, kind, next + 1)) return true;
      for (const std::size_t i : kinds[kind][next]) trial.states_[i].is_up = states_[i].is_up;
    }
    return false;
  };
  int count = 0;
  while (count < most && !breaks(breaks, count + 1, 0, 0)) ++count;
  return count;
}

}  // namespace ballast::fdb
