// SPDX-License-Identifier: BSD-2-Clause
// The objects of an edit, and the detours for its route. operators/engine/route.hpp explains the
// search.
#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/doc/edit.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "doc/manifest.hpp"
#include "fdb/backend/crd.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/engine/questions.hpp"
#include "operators/input/state_record.hpp"
#include <fmt/format.h>
#include <set>

namespace ballast::fdb {
namespace {

/// Lets the monitor of one pod template read the labels of its node. --set cannot append to a list,
/// so the assignment repeats the items that the list has.
void add_node_watch(const doc::Tree& spec, std::string_view owner, engine::Assignments& sets) {
  const auto named = [](const auto& items, std::string_view name) {
    return find_where(items, [&](const doc::Tree& one) { return text_at(one, {"name"}) == name; });
  };
  const std::string path = fmt::format("processes.{}.podTemplate.spec.containers", owner);
  const std::string variable = R"({name: ENABLE_NODE_WATCH, value: "true"})";
  const auto& containers =
      items_of(spec.at({"processes", owner, "podTemplate", "spec", "containers"}));
  const doc::Tree* server = named(containers, "foundationdb");
  if (server == nullptr) {
    auto items = mapped(containers, doc::flow_text);
    items.push_back("{name: foundationdb, env: [" + variable + "]}");
    return sets.push_back(fmt::format("{}=[{}]", path, join(items, ", ")));
  }
  const auto& variables = items_of(server->find("env"));
  const doc::Tree* old = named(variables, "ENABLE_NODE_WATCH");
  if (old != nullptr && text_at(*old, {"value"}) == "true") return;
  auto items = filtered(
      variables, [&](const doc::Tree& one) { return &one != old; }, doc::flow_text);
  items.push_back(variable);
  sets.push_back(fmt::format("{}[name=foundationdb].env=[{}]", path, join(items, ", ")));
}

/// The CRD requires a field that --set may omit.
doc::Tree with_containers(doc::Tree spec) {
  const auto incomplete = pod_specs_without_containers(spec);
  doc::Tree holder = doc::Tree::map({{"spec", std::move(spec)}});
  for (const auto& [path, place] : incomplete)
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
    const Footprint before =
        make_world(snapshot, snapshot.spec, cluster.options.plan).latest_footprint;
    const Footprint after = simulation.world.footprint();
    for (const auto sum : kFootprintSums) growth.*sum += after.*sum - before.*sum;
  }
  return {growth.pods,         growth.cpu_milli,           growth.cpu_unknown_pods,
          growth.memory_bytes, growth.memory_unknown_pods, growth.volume_bytes,
          std::nullopt};
}

/// The processes must report their data halls before the redundancy mode relies on them.
void add_hall_detour(const Loaded& loaded, std::vector<engine::Detour>& detours) {
  const ClusterSpec& spec = loaded.desired;
  if (!spec.redundancy().is_three_data_hall ||
      !spec.parameter(ProcessClass::Storage, "locality_data_hall", spec.data_hall).empty())
    return;

  engine::Assignments halls{fmt::format("dataHall={}", kZoneVariable)};
  append_all(halls, node_label_access(loaded));
  std::string end = "each process takes the availability zone of its node as its data hall";

  // The operator spreads only the pods of one class, and each hall needs three hosts for
  // coordinators.
  constexpr int kCoordinators = 9;
  const PerClass<int> pods = wanted_pods(spec);
  if (std::max(pods[index(ProcessClass::Storage)], pods[index(ProcessClass::Log)]) <
      kCoordinators) {
    halls.push_back(fmt::format("processCounts.log={}", kCoordinators));
    end += fmt::format(", and there are {} log pods for the coordinators", kCoordinators);
  }
  detours.push_back(
      {.paths = {"databaseConfiguration.redundancy_mode"}, .before = {halls}, .end = end});
}

/// The operator ignores a process of another data center, so the processes first get the ID as a
/// parameter. The field then takes its place without a restart.
void add_data_center_detour(const Loaded& loaded, std::vector<engine::Detour>& detours) {
  const ClusterSpec& spec = loaded.desired;
  const bool is_implied =
      spec.data_center_of(ProcessClass::Storage).empty() && !spec.database.regions.empty();
  const std::string id = is_implied ? main_id(spec.database.regions.front()) : spec.data_center;
  if (id.empty() || !loaded.snapshot.spec.data_center_of(ProcessClass::Storage).empty()) return;

  engine::Detour detour{.paths = {"dataCenter", "databaseConfiguration.regions",
                                  "databaseConfiguration.usable_regions"}};
  detour.beside = {engine::assignment_of("dataCenter", doc::Tree::string(id))};
  if (is_implied) detour.end = "dataCenter is that of the first region";

  std::set<std::string> owners{"general"};
  for (const auto& [owner, settings] : entries_of(loaded.desired_spec.find("processes"))) {
    if (settings.find("customParameters") != nullptr) owners.insert(owner);
  }
  engine::Assignments& first = detour.before.emplace_back();
  for (const std::string& owner : owners) {
    const std::string& path =
        detour.paths.emplace_back(fmt::format("processes.{}.customParameters", owner));
    const doc::Tree& desired =
        value_at(loaded.desired_spec, {"processes", owner, "customParameters"});
    doc::Tree extended = doc::Tree::list(desired.items());
    extended.items().push_back(doc::Tree::string("locality_dcid=" + id));
    first.push_back(engine::assignment_of(path, extended));
    detour.beside.push_back(engine::assignment_of(path, desired));
  }
  detours.push_back(std::move(detour));
}

std::vector<std::string> guards_of(const ClusterSpec& spec) {
  const auto& automation = spec.automation;
  using Guard = std::pair<std::string, bool>;
  const std::vector<Guard> guards{
      {"automationOptions.configureDatabase", !automation.configure_database},
      {"automationOptions.deletionMode", automation.deletion_mode == Mode::None},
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

/// Fewer replacements at a time need fewer spare nodes. A last stage restores the limit.
void add_replacement_limits(const Loaded& loaded, const plan::Plan& plan,
                            std::vector<engine::Detour>& detours) {
  constexpr std::string_view kPending = "pods-pending";
  if (!contains(plan.assumptions, kPending, &plan::CodedText::code)) return;

  const std::string path = "automationOptions.maxConcurrentReplacements";
  const std::string restored = engine::assignment_of(
      path, value_at(loaded.desired_spec, {"automationOptions", "maxConcurrentReplacements"}));
  std::int64_t limit = plan.totals.replaced.value_or(0);
  if (const auto& own = loaded.desired.automation.max_concurrent_replacements)
    limit = std::min<std::int64_t>(limit, *own);
  while (limit > 1) {
    limit = (limit + 2) / 3;
    detours.push_back(
        {.beside = {fmt::format("{}={}", path, limit)}, .after = {restored}, .avoids = kPending});
  }
}

}  // namespace

engine::Assignments node_label_access(const Loaded& loaded) {
  const ClusterSpec& spec = loaded.desired;
  engine::Assignments sets;
  if (spec.image_type == ImageType::Split) sets.emplace_back("imageType=unified");
  const PerClass<int> pods = wanted_pods(spec);
  std::set<std::string_view> owners;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (pods[i] > 0)
      owners.insert(spec.processes[i].pod_is_general ? "general" : name(class_at(i)));
  }
  for (const std::string_view owner : owners) add_node_watch(loaded.desired_spec, owner, sets);
  return sets;
}

engine::EditFacts edit_facts(const LoadedCluster& cluster, std::span<const Simulation> simulations,
                             const plan::Plan& plan) {
  const Loaded& loaded = cluster.loaded;
  engine::EditFacts facts{
      .objects = {edited_object(loaded)},
      .shows_progress = loaded.snapshot.given.pods && loaded.snapshot.given.database};
  for (const Loaded& peer : cluster.peers)
    facts.objects.emplace_back(edited_object(peer)).is_peer = true;
  if (cluster.request.is_trial) return facts;

  if (cluster.request.wants_state || cluster.inputs.is_predicted)
    facts.growth = growth_of(cluster, simulations);
  facts.guards = guards_of(loaded.desired);
  add_hall_detour(loaded, facts.detours);
  add_data_center_detour(loaded, facts.detours);

  add_replacement_limits(loaded, plan, facts.detours);
  return facts;
}

}  // namespace ballast::fdb
