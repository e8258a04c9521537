// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/state/next_state.hpp"

#include <algorithm>
#include <cassert>

#include <fmt/format.h>
#include <range/v3/view/zip.hpp>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "fdb/state/documents.hpp"
#include "operators/input/state_record.hpp"
#include "report/formats.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;

/// Replaces the placeholders of the simulation with names and addresses that could be real.
class Concrete {
 public:
  /// An earlier state may have given some of the addresses to pods that still run.
  explicit Concrete(std::span<const Loaded> clusters) {
    for (const Loaded& loaded : clusters) {
      for (const ProcessGroup& group : loaded.snapshot.groups)
        used_.insert(group.addresses.begin(), group.addresses.end());
    }
  }

  Tree of(Tree node) {
    if (node.kind() == Tree::Kind::String) return Tree::string(text(node.text()));
    if (node.is_list()) {
      for (Tree& item : node.items()) item = of(std::move(item));
    } else if (node.is_map()) {
      for (Tree::Entry& entry : node.entries()) entry.second = of(std::move(entry.second));
    }
    return node;
  }

 private:
  std::string text(const std::string& given) {
    std::string result;
    std::size_t at = 0;
    for (;;) {
      const auto open = given.find('<', at);
      const auto close = open == std::string::npos ? open : given.find('>', open);
      if (close == std::string::npos) return result + given.substr(at);
      result += given.substr(at, open - at) + replacement(given.substr(open + 1, close - open - 1));
      at = close + 1;
    }
  }

  std::string replacement(const std::string& name) {
    constexpr std::string_view kIp = "ip of ";
    constexpr std::string_view kZone = "zone of ";
    constexpr std::string_view kHall = "hall of ";
    if (name.starts_with(kIp)) return address(name);
    if (name.starts_with(kZone)) return "zone-of-" + name.substr(kZone.size());
    if (name.starts_with(kHall)) return "hall-of-" + name.substr(kHall.size());
    if (name == "new" || name == "random") return name;
    return "<" + name + ">";
  }

  std::string address(const std::string& name) {
    const auto known = addresses_.find(name);
    if (known != addresses_.end()) return known->second;
    constexpr std::uint32_t kAll = 1U << 17;  // 198.18.0.0/15
    std::uint32_t number = 2166136261U;       // FNV-1a
    for (const char c : name) number = (number ^ static_cast<unsigned char>(c)) * 16777619U;
    number = (number ^ (number >> 17)) % kAll;
    for (;; number = (number + 1) % kAll) {
      const std::string ip =
          fmt::format("198.{}.{}.{}", 18 + (number >> 16), (number >> 8) & 255, number & 255);
      if (used_.insert(ip).second) return addresses_[name] = ip;
    }
  }

  std::map<std::string, std::string> addresses_;
  std::set<std::string> used_;
};

Tree health_node(const World& world) {
  const bool is_full = !lacks_fault_tolerance(world);
  return Tree::map(
      {{"available", Tree::boolean(world.db.is_available)},
       {"healthy", Tree::boolean(world.db.is_available && world.db.data_is_healthy)},
       {"fullReplication", Tree::boolean(world.db.full_replication.value_or(is_full))}});
}

/// The state has pods, PVCs and a database status even if the input had none.
std::vector<CodedText> gaps_of_input(const World& world) {
  const Cluster& snapshot = *world.snapshot;
  const bool exists = !snapshot.groups.empty();
  std::vector<CodedText> gaps = snapshot.assumptions;
  const auto assume = [&](bool is_missing, const char* code, const char* assumption) {
    if (is_missing) gaps.push_back({code, assumption});
  };

  assume(exists && !snapshot.given.pods, "pods-assumed",
         "the pods are healthy (the state was written without pods)");
  assume(exists && !snapshot.given.volumes, "volumes-assumed",
         "every PVC matches its spec (the state was written without PVCs)");
  assume(exists && !snapshot.given.database, "database-assumed",
         "the database is healthy (the state was written without its status)");
  assume(!exists && !snapshot.given.database && !world.spec.seed_connection_string.empty(),
         "seed-assumed",
         "the database that seedConnectionString names is available (the state was written without "
         "its status)");
  assume(std::ranges::any_of(snapshot.database.foreign, &ForeignProcess::is_assumed) &&
             !world.has_peers,
         "foreign-assumed",
         "the coordinators of other FoundationDBClusters are healthy and evenly spread");
  return operators::lasting_assumptions(gaps);
}

std::vector<CodedText> lasting_doubts(const Cluster& snapshot) {
  // If the model has adopted the operator's report, the written status shows how that ends.
  const bool shows_report =
      !snapshot.database.is_available || snapshot.database.full_replication == false;
  return filtered(snapshot.disagreements, [&](const CodedText& doubt) {
    return doubt.code != "reported-unhealthy" || !shows_report;
  });
}

bool has_reconciled(const World& world) {
  const auto has_work = [](const Member& group) {
    return group.is_marked() || group.conditions.any() || !group.pod || group.pod->spec_differs ||
           group.pod_created;
  };
  return !world.spec.skip && world.passes > 0 && !world.pass.made_progress &&
         world.pass.blocks.empty() && std::ranges::none_of(world.groups, has_work) &&
         remaining_differences(world).empty();
}

Tree next_resource(const Loaded& loaded, const World& world, Concrete& concrete) {
  static const operators::StateSource kNoSource;
  const operators::StateSource& source = loaded.source ? *loaded.source : kNoSource;
  const Tree& given = source.resource;
  Tree resource = resource_document(world, loaded.desired_spec, false);

  Tree& metadata = map_at(resource, "metadata");
  if (loaded.desired_generation != 0) kube::put(metadata, "generation", loaded.desired_generation);
  for (const char* key : {"labels", "annotations", "finalizers", "ownerReferences"}) {
    if (const Tree* value = given.at({"metadata", key})) metadata.set(key, *value);
  }
  operators::keep_identity(given, resource);
  operators::put_state_record({.is_capture = source.record.is_capture,
                               .assumptions = gaps_of_input(world),
                               .doubts = lasting_doubts(loaded.snapshot)},
                              resource);

  // The operator derives the rest of its status again in each reconcile.
  Tree& status = map_at(resource, "status");
  kube::put(status, "connectionString", connection_of(world));
  // A connection string without coordinators would say that there are none.
  if (connection_of(world).ends_with('@')) status.erase("connectionString");
  status = concrete.of(std::move(status));
  status.set("health", health_node(world));
  if (const Tree* value = given.at({"status", "maintenanceModeInfo"}))
    status.set("maintenanceModeInfo", *value);
  if (const auto& denied = world.db.lock_denied; !denied.empty()) {
    const auto ids = mapped(denied, [](const std::string& id) { return Tree::string(id); });
    status.set("locks", Tree::map({{"lockDenyList", Tree::list(ids)}}));
  } else if (given.at({"status", "locks"}) != nullptr) {
    status.set("locks", Tree::map());
  }
  if (given.at({"status", "hasListenIPsForAllPods"}) != nullptr)
    status.set("hasListenIPsForAllPods", Tree::boolean(world.status.has_listen_ips));
  if (loaded.desired_generation != 0 && has_reconciled(world))
    kube::put(map_at(status, "generations"), "reconciled",
              value_at(resource, {"metadata", "generation"}).as_int().value_or(0));
  return resource;
}

/// After a recovery, the operator postpones some actions, which reorders the steps of the next
/// edit. A finished plan therefore leaves the cluster at rest, once those waits are over.
void wait_out_recovery(World& world) {
  const Cluster& snapshot = *world.snapshot;
  if (snapshot.groups.empty() || world.db.recovered_at <= snapshot.database.recovered_at ||
      !has_reconciled(world))
    return;
  world.now =
      std::max(world.now, world.db.recovered_at.value_or(0) + world.spec.minimum_uptime_seconds);
}

/// The simulation copies the data for a new redundancy mode between two reconciles. That really
/// takes far longer than the steps after it, so it is still under way unless one of them had to
/// wait for it.
void keep_copying(std::span<const TraceStep> done, World& world) {
  const auto last = std::find_if(done.rbegin(), done.rend(), [](const TraceStep& step) {
    return step.action == Action::ConfigureDatabase;
  });
  if (last == done.rend() || last->awaited_mode.empty()) return;

  // The operator deletes no pod while replicas are missing, but it does not see misplaced ones.
  const Cluster& snapshot = *world.snapshot;
  const int replicas = required_zones(snapshot.database, snapshot.spec);
  const bool has_deleted_pods = std::any_of(done.rbegin(), last, [](const TraceStep& step) {
    return step.action == Action::DeletePod || step.action == Action::DeleteResources;
  });
  Database& db = world.db;
  if (!db.is_given || (has_deleted_pods && replicas < required_zones(db, world.spec))) return;

  db.data_is_healthy = false;
  db.is_healing = true;
  db.moving_bytes = last->bytes.value_or(0);
  db.replicas_remaining =
      std::vector(db.replicas_remaining ? db.replicas_remaining->size() : 1, replicas);
}

/// All operators adopt the connection string of the one that last changed the coordinators.
void share_connection_string(std::vector<World>& worlds) {
  const World* author = find_where(worlds, [](const World& world) {
    return !world.db.coordinators.empty() &&
           std::ranges::all_of(world.db.coordinators, [&](const CoordinatorState& coordinator) {
             return world.status.connection_string.contains(to_string(coordinator.address));
           });
  });
  const std::string shared = author == nullptr ? "" : author->status.connection_string;
  for (World& world : worlds) world.db.connection_string = shared;
}

std::unexpected<std::vector<Diagnostic>> bad_stop(std::string message, Fault fault) {
  Diagnostic error{"F018", "--stop-after", std::move(message)};
  error.fault = fault;
  return std::unexpected(std::vector{std::move(error)});
}

}  // namespace

operators::NextState state_of_worlds(std::span<const Loaded> clusters,
                                     std::span<const World> worlds) {
  assert(!clusters.empty() && clusters.size() == worlds.size());
  const Loaded& main = clusters.front();
  Concrete concrete(clusters);
  std::vector<std::string> resources;
  for (const auto& [loaded, world] : ranges::views::zip(clusters, worlds))
    resources.push_back(doc::emit_yaml(next_resource(loaded, world, concrete)));

  operators::StateWriter writer(main.objects);
  if (main.source) {
    for (const Tree& definition : main.source->objects) writer.put(definition);
  }
  if (const auto& scheduling = main.snapshot.scheduling)
    writer.add_capacity(scheduling->nodes, scheduling->volumes);
  writer.renew_heartbeats(worlds.front().now);

  // Each cluster rewrites its own processes and keeps those of the others.
  Tree database = main.status_document;
  for (const World& world : worlds) {
    write_objects(world, [&](Tree object) { return concrete.of(std::move(object)); }, writer);
    database = database_document(database, world);
  }

  operators::NextState state{
      {{"cluster.yaml", resources.front()},
       {"kube.json", report::value_to_json(kube::list_of(std::move(writer).finish()).to_value())},
       {"status.json", report::value_to_json(concrete.of(std::move(database)).to_value())}}};
  for (std::size_t i = 1; i < resources.size(); ++i)
    state.files.emplace_back(fmt::format("{}{}.yaml", operators::kPeerFilePrefix, i), resources[i]);
  return state;
}

std::expected<operators::NextState, std::vector<Diagnostic>> next_state(
    std::span<const Loaded> clusters, std::span<const Simulation> simulations,
    const PlanOptions& options, std::optional<int> stop_after) {
  assert(!clusters.empty() && clusters.size() == simulations.size() && stop_after.value_or(1) > 0);
  const Loaded& main = clusters.front();
  std::vector<World> worlds = mapped(simulations, &Simulation::world);
  for (World& world : worlds) {
    settle_restarts(world);
    wait_out_recovery(world);
  }

  if (stop_after) {
    if (clusters.size() > 1)
      return bad_stop("cannot be used with peers; only their final state can be written",
                      Fault::Usage);
    const auto is_step = [](const TraceStep& step) { return step.action != Action::Blocked; };
    const std::vector<int> serials =
        filtered(simulations.front().steps, is_step, &TraceStep::serial);
    if (*stop_after > std::ssize(serials))
      return bad_stop(
          fmt::format("{}: the plan has {}", *stop_after, counted(serials.size(), "step")),
          Fault::Input);

    const int serial = serials.at(static_cast<std::size_t>(*stop_after) - 1);
    worlds.front() =
        *simulate(main.snapshot, main.desired, options, {serial}).world.captures.taken.at(serial);
    keep_copying(std::span(simulations.front().steps).first(static_cast<std::size_t>(*stop_after)),
                 worlds.front());
    // A step can leave the fingerprint as it is, so only the time shows hplan that it has run.
    worlds.front().now = std::max(worlds.front().now, main.snapshot.now + 1);
  }

  // --now can lie before the time of the status, and the peers finish at different times.
  const Time now = std::max(std::ranges::max(mapped(worlds, &World::now)),
                            main.snapshot.database.timestamp.value_or(0));
  for (World& world : worlds) world.now = now;
  if (worlds.size() > 1) share_connection_string(worlds);
  return state_of_worlds(clusters, worlds);
}

}  // namespace ballast::fdb
