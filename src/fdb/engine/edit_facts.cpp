// SPDX-License-Identifier: BSD-2-Clause
// The objects of an edit, and the order in which its fields can change.
#include "core/collect.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "fdb/backend/crd.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/checks/workloads.hpp"
#include "fdb/engine/questions.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "operators/engine/quotas.hpp"
#include "operators/input/state_record.hpp"
#include <algorithm>
#include <fmt/format.h>

namespace ballast::fdb {
namespace {

/// The CRD requires a field that --set may omit.
doc::Tree with_containers(doc::Tree spec) {
  const auto incomplete = pod_specs_without_containers(spec);
  doc::Tree holder = doc::Tree::map({{"spec", std::move(spec)}});
  for (const std::string& path : incomplete)
    static_cast<void>(doc::set_path(holder, path + ".containers=[]"));
  return std::move(*holder.find("spec"));
}

engine::EditedObject edited_object(const Loaded& loaded) {
  const doc::Tree& resource = loaded.source->resource;
  engine::EditedObject object{.manifest = doc::Tree::map()};
  for (const char* key : {"apiVersion", "kind", "metadata"})
    object.manifest.set(key, value_at(resource, {key}));
  object.manifest.set("spec", with_containers(loaded.desired_spec));
  if (!loaded.snapshot.groups.empty()) object.before = with_containers(loaded.current_spec);
  return object;
}

plan::Peak growth_of(const LoadedCluster& cluster, std::span<const Simulation> simulations) {
  Footprint growth;
  for (const Simulation& simulation : simulations) {
    const Cluster& snapshot = *simulation.world.snapshot;
    const Footprint before = make_world(snapshot, snapshot.spec, cluster.options).latest_footprint;
    const Footprint after = simulation.world.footprint();
    for (const auto sum : kFootprintSums) growth.*sum += after.*sum - before.*sum;
  }
  return {growth.pods,         growth.cpu_milli,           growth.cpu_unknown_pods,
          growth.memory_bytes, growth.memory_unknown_pods, growth.volume_bytes,
          std::nullopt};
}

std::vector<std::string> guards_of(const ClusterSpec& spec) {
  const auto& automation = spec.automation;
  using Guard = std::pair<std::string, bool>;
  const std::vector<Guard> guards{
      {"automationOptions.configureDatabase", !automation.configure_database},
      {"automationOptions.deletionMode", automation.deletion_mode == Mode::None},
      {"automationOptions.ignoreLogGroupsForUpgrade", true},
      {"automationOptions.killProcesses", !automation.kill_processes},
      {"automationOptions.maxConcurrentReplacements",
       automation.max_concurrent_replacements.has_value()},
      {"automationOptions.removalMode", automation.removal_mode == Mode::None},
      {"buggify", true},
      {"lockOptions.denyList", true},
      {"maxZonesWithUnavailablePods", spec.max_unavailable_zones.has_value()},
      {"skip", true}};
  return filtered(guards, &Guard::second, &Guard::first);
}

bool has_given_pod(const ProcessGroup& group) { return group.pod && !group.pod->is_assumed; }

/// The simulation trusts a reconciled status, which an edited export has too.
std::string contradicting_pod(const Loaded& loaded) {
  for (const ProcessGroup& group : loaded.snapshot.groups) {
    if (has_given_pod(group) && contradicts_spec(*group.pod, loaded.desired, group.process_class))
      return fmt::format("pod {} does not have the settings of its template", group.pod->name);
  }
  return "";
}

}  // namespace

engine::EditFacts edit_facts(const LoadedCluster& cluster, std::span<const Simulation> simulations,
                             const plan::Plan& plan) {
  const Loaded& loaded = cluster.loaded;
  engine::EditFacts facts{
      .objects = {edited_object(loaded)},
      .shows_progress = loaded.snapshot.given.pods && loaded.snapshot.given.database,
      .shows_pods = loaded.snapshot.given.database ||
                    std::ranges::any_of(loaded.snapshot.groups, has_given_pod),
      .admission = engine::admission_of(cluster.inputs, loaded.snapshot.name_space)};
  if (plan.result == plan::Outcome::NoChange) facts.contradiction = contradicting_pod(loaded);
  for (const Loaded& peer : cluster.peers)
    facts.objects.emplace_back(edited_object(peer)).is_peer = true;
  for (const Simulation& simulation : simulations) {
    // The objects of the main inputs may be those of another Kubernetes cluster than a peer's.
    const Cluster& snapshot = *simulation.world.snapshot;
    const bool is_peer = &simulation != simulations.data();
    if (is_peer && !snapshot.object_health) continue;
    const auto& admission = is_peer ? snapshot.object_health->admission : facts.admission;
    append_all(facts.workloads, started_workloads(simulation, admission));
  }
  if (!cluster.request.is_trial && (cluster.request.wants_state || cluster.inputs.is_predicted))
    facts.growth = growth_of(cluster, simulations);
  if (!cluster.request.wants_proposals) return facts;

  facts.proposals = proposals_for(cluster, simulations, plan, facts.objects);
  facts.guards = guards_of(loaded.desired);
  facts.switches = {"databaseConfiguration",      "faultDomain",
                    "mainContainer.enableTls",    "routing",
                    "sidecarContainer.enableTls", "trustedCAs"};
  // Even a patch release replaces the log pods.
  const Version& version = loaded.desired.version;
  facts.later_edit = {"version=" +
                      to_string(Version{version.major, version.minor, version.patch + 1})};
  return facts;
}

}  // namespace ballast::fdb
