// SPDX-License-Identifier: BSD-2-Clause
// The fixes of the remedy table, and the stages that the operator's manual describes, as proposals
// for the engine; see operators/engine/proposal.hpp.
#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/manifest.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/checks/remedies.hpp"
#include "fdb/checks/resilience.hpp"
#include "fdb/engine/missing_nodes.hpp"
#include "fdb/engine/questions.hpp"
#include "fdb/model/counts.hpp"
#include "kube/new_nodes.hpp"
#include "report/verdict/verdict.hpp"
#include <fmt/format.h>
#include <set>

namespace ballast::fdb {
namespace {

using Proposals = std::vector<engine::Proposal>;

void propose_fixes(const LoadedCluster& cluster, const RemedyContext& context,
                   Proposals& proposals) {
  for (engine::Proposal& fix : fixes_for(context)) {
    // After a stage of a route, the process groups can have IDs that the operator will never draw.
    const bool names_groups =
        !fix.set.empty() && fix.set.back().starts_with("processGroupsToRemove");
    if (names_groups && cluster.inputs.is_predicted && cluster.request.is_trial) continue;

    fix.block = context.dead_end.gate;
    proposals.push_back(std::move(fix));
  }
}

/// Lets the monitor of one pod template read the labels of its node.
void add_node_watch(const doc::Tree& spec, std::string_view owner, engine::Assignments& sets) {
  const auto named = [](const doc::Tree* list, std::string_view name) {
    return find_where(items_of(list),
                      [&](const doc::Tree& one) { return text_at(one, {"name"}) == name; });
  };
  const doc::Tree* server =
      named(spec.at({"processes", owner, "podTemplate", "spec", "containers"}), "foundationdb");
  const doc::Tree* old = named(doc::or_null(server).find("env"), "ENABLE_NODE_WATCH");
  if (old != nullptr && text_at(*old, {"value"}) == "true") return;

  const std::string path = fmt::format(
      "processes.{}.podTemplate.spec.containers[foundationdb].env[ENABLE_NODE_WATCH]", owner);
  if (old != nullptr && old->find("valueFrom") != nullptr) sets.push_back(path + ".valueFrom=null");
  sets.push_back(path + ".value=true");
}

struct ParameterList {
  std::string path;
  doc::Tree desired;
  std::string addition;  ///< It appends, so it repeats no other parameter, such as a password.
};

/// Each list of customParameters with one more. A class with its own list ignores the general one.
std::vector<ParameterList> with_parameter(const Loaded& loaded, const std::string& parameter) {
  std::set<std::string> owners{"general"};
  for (const auto& [owner, settings] : entries_of(loaded.desired_spec.find("processes"))) {
    if (settings.find("customParameters") != nullptr) owners.insert(owner);
  }
  return mapped(owners, [&](const std::string& owner) {
    const doc::Tree& desired =
        value_at(loaded.desired_spec, {"processes", owner, "customParameters"});
    const std::string path = fmt::format("processes.{}.customParameters", owner);
    const std::string item = fmt::format("{}[{}]", path, desired.items().size());
    return ParameterList{path, desired, engine::assignment_of(item, doc::Tree::string(parameter))};
  });
}

/// The assignment that gives a field of automationOptions its desired value again.
std::string restored_option(const Loaded& loaded, const std::string& option) {
  return engine::assignment_of("automationOptions." + option,
                               value_at(loaded.desired_spec, {"automationOptions", option}));
}

/// The processes must report their data halls, from enough hosts, before the redundancy mode relies
/// on them. `world` is null if the cluster has peers.
void propose_halls(const Loaded& loaded, const World* world, Proposals& proposals) {
  const ClusterSpec& spec = loaded.desired;
  if (!spec.redundancy().is_three_data_hall) return;

  const std::string unit = world != nullptr && spec.data_hall.empty() ? fault_unit(*world) : "";
  const bool is_by_zone = unit == report::kAvailabilityZone;
  engine::Proposal proposal = world != nullptr && (unit == "host" || is_by_zone)
                                  ? nodes_for_halls(*world)
                                  : engine::Proposal();
  const auto missing = static_cast<int>(proposal.new_nodes.count);
  const bool lacks_halls =
      spec.parameter(ProcessClass::Storage, "locality_data_hall", spec.data_hall).empty();
  if (!lacks_halls && missing == 0) return;

  engine::Assignments& first = proposal.before.emplace_back();
  std::vector<std::string> ends;
  if (lacks_halls) {
    // The field dataHall would not do, because the unified image replaces no variable in it.
    first = mapped(with_parameter(loaded, fmt::format("locality_data_hall={}", kZoneVariable)),
                   &ParameterList::addition);
    append_all(first, node_label_access(loaded));
    ends.emplace_back("each process takes the availability zone of its node as its data hall");
    if (spec.image_type == ImageType::Split) ends.back() += ", which needs the unified image";
  }

  if (lacks_halls && is_by_zone) {
    // No running pod reports its host as a zone, so the operator would delete them all at once.
    append_all(first, engine::Assignments{fmt::format("faultDomain.key={}", kube::kHostLabel),
                                          "faultDomain.valueFrom=null",
                                          "automationOptions.deletionMode=ProcessGroup"});
    proposal.set = {restored_option(loaded, "deletionMode")};
    ends.emplace_back("the hosts are the fault domains");
  }

  // The operator spreads only the pods of one class, and each hall needs three hosts for
  // coordinators. No running pod moves to a new node.
  constexpr int kCoordinators = 9;
  const PerClass<int> pods = wanted_pods(spec);
  const int logs = pods[index(ProcessClass::Log)];
  if (missing > 0 || std::max(pods[index(ProcessClass::Storage)], logs) < kCoordinators) {
    const int enough = std::max(kCoordinators, logs + missing);
    first.push_back(fmt::format("processCounts.log={}", enough));
    ends.push_back(fmt::format("there are {} log pods for the coordinators", enough));
    // An upgrade replaces all log pods, and the new ones need not cover nine hosts.
    if (pods[index(ProcessClass::Storage)] < kCoordinators) {
      first.push_back(fmt::format("processCounts.storage={}", kCoordinators));
      ends.back() = fmt::format("there are {} log pods and {} storage pods for the coordinators",
                                enough, kCoordinators);
    }
  }
  proposal.paths = {"databaseConfiguration.redundancy_mode"};
  proposal.end = join(ends, ", and ");
  proposals.push_back(std::move(proposal));
}

/// The operator ignores a process of another data center, so the processes first get the ID as a
/// parameter. The field then takes its place without a restart.
void propose_data_center(const Loaded& loaded, Proposals& proposals) {
  const ClusterSpec& spec = loaded.desired;
  const bool is_implied =
      spec.data_center_of(ProcessClass::Storage).empty() && !spec.database.regions.empty();
  const std::string id = is_implied ? main_id(spec.database.regions.front()) : spec.data_center;
  if (id.empty() || !loaded.snapshot.spec.data_center_of(ProcessClass::Storage).empty()) return;

  engine::Proposal proposal{.paths = {"dataCenter", "databaseConfiguration.regions",
                                      "databaseConfiguration.usable_regions"}};
  proposal.set = {engine::assignment_of("dataCenter", doc::Tree::string(id))};
  if (is_implied) proposal.end = "dataCenter is that of the first region";

  engine::Assignments& first = proposal.before.emplace_back();
  for (const ParameterList& list : with_parameter(loaded, "locality_dcid=" + id)) {
    proposal.paths.push_back(list.path);
    first.push_back(list.addition);
    proposal.set.push_back(engine::assignment_of(list.path, list.desired));
  }
  proposals.push_back(std::move(proposal));
}

/// The operator groups the pods that it deletes by a variable, which they may not report yet.
void propose_single_deletions(const Loaded& loaded, const plan::Plan& plan, Proposals& proposals) {
  engine::Proposal proposal;
  if (contains(plan.warnings, "operator-ignores-zones", &plan::Warning::code)) {
    proposal.set = {"automationOptions.deletionMode=ProcessGroup"};
    proposal.after = {{restored_option(loaded, "deletionMode")}};
  }

  const auto variable_in = [](const doc::Tree& spec) {
    return text_at(spec, {"faultDomain", "valueFrom"});
  };
  const std::string variable = variable_in(loaded.desired_spec);
  if (variable != variable_in(loaded.current_spec)) {
    proposal.paths = {"faultDomain"};
    const engine::Assignments access = node_label_access(loaded);
    if (variable.starts_with("$NODE_LABEL_") && !access.empty()) {
      proposal.before = {access};
      proposal.end = "the pods watch the labels of their nodes";
    }
  }
  if (proposal.has_stages()) proposals.push_back(std::move(proposal));
}

/// The operator finds its objects by matchLabels, so they must have the new labels first.
void propose_both_labels(const Loaded& loaded, Proposals& proposals) {
  const ClusterSpec& running = loaded.snapshot.spec;
  const auto is_present = [&](const auto& label) {
    return contains(running.match_labels, label) || contains(running.resource_labels, label);
  };
  if (std::ranges::all_of(loaded.desired.match_labels, is_present)) return;

  doc::Tree both = doc::Tree::map();
  for (const auto* labels : {&running.resource_labels, &running.match_labels,
                             &loaded.desired.resource_labels, &loaded.desired.match_labels}) {
    for (const auto& [key, value] : *labels) both.set(key, doc::Tree::string(value));
  }
  const std::string path = "labels.resourceLabels";
  const std::string with_both = engine::assignment_of(path, both);
  const doc::Tree& desired = value_at(loaded.desired_spec, {"labels", "resourceLabels"});
  proposals.push_back({.paths = {"labels.matchLabels"},
                       .before = {{with_both}},
                       .after = {{engine::assignment_of(path, desired)}}});
}

/// Running pods rely on the old items of these lists until they all have the new ones.
void propose_both_lists(const Loaded& loaded, Proposals& proposals) {
  using List = std::vector<std::string> ClusterSpec::*;
  constexpr auto kLists = std::to_array<std::pair<const char*, List>>(
      {{"trustedCAs", &ClusterSpec::trusted_cas},
       {"labels.processClassLabels", &ClusterSpec::class_labels},
       {"labels.processGroupIDLabels", &ClusterSpec::id_labels}});

  for (const auto& [path, list] : kLists) {
    // The model has the CAs as the one file that the pods read, and the defaults of the labels.
    const std::vector<std::string> running =
        list == &ClusterSpec::trusted_cas ? mapped(items_of(loaded.current_spec.find(path)),
                                                   [](const doc::Tree& ca) { return ca.text(); })
                                          : loaded.snapshot.spec.*list;
    const std::vector<std::string>& desired = loaded.desired.*list;
    std::vector<std::string> both = running;
    for (const std::string& item : desired) append_once(both, item);
    if (both.size() == running.size() || both.size() == desired.size()) continue;

    const auto items =
        mapped(both, [](const std::string& item) { return doc::Tree::string(item); });
    proposals.push_back(
        {.paths = {path}, .before = {{engine::assignment_of(path, doc::Tree::list(items))}}});
  }
}

/// Fewer replacements at a time need fewer spare nodes. A last stage restores the limit.
void propose_replacement_limits(const Loaded& loaded, const plan::Plan& plan,
                                Proposals& proposals) {
  constexpr std::string_view kPending = "pods-pending";
  if (!contains(plan.assumptions, kPending, &CodedText::code)) return;

  const std::string path = "automationOptions.maxConcurrentReplacements";
  const std::string restored = restored_option(loaded, "maxConcurrentReplacements");
  std::int64_t limit = plan.totals.replaced.value_or(0);
  if (const auto& own = loaded.desired.automation.max_concurrent_replacements)
    limit = std::min<std::int64_t>(limit, *own);
  while (limit > 1) {
    limit = (limit + 2) / 3;
    proposals.push_back(
        {.set = {fmt::format("{}={}", path, limit)}, .after = {{restored}}, .avoids = kPending});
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

std::vector<engine::Proposal> proposals_for(const LoadedCluster& cluster,
                                            std::span<const Simulation> simulations,
                                            const plan::Plan& plan,
                                            std::span<const engine::EditedObject> objects) {
  Proposals proposals;
  for (const Simulation& simulation : simulations) {
    const World& world = simulation.world;
    for (const TraceStep& step : simulation.steps) {
      if (step.action != Action::Blocked ||
          contains(proposals, step.gate, &engine::Proposal::block))
        continue;
      const auto nodes_for = [&](const Member& pending) {
        return nodes_for_pods(cluster, world, pending);
      };
      // --set reaches neither a peer nor the target of an undo.
      const auto reverted = [&](std::string_view field) {
        const bool is_own =
            &simulation == simulations.data() && cluster.request.asks<engine::Edit>();
        return is_own ? reverted_changes(cluster.loaded, field) : engine::Assignments();
      };
      propose_fixes(
          cluster,
          {*world.snapshot, world.spec, cluster.options, simulation, step, nodes_for, reverted},
          proposals);
    }
  }
  if (!cluster.request.asks<engine::Edit>()) return proposals;

  const Loaded& loaded = cluster.loaded;
  propose_halls(loaded, cluster.peers.empty() ? &simulations.front().world : nullptr, proposals);
  propose_data_center(loaded, proposals);
  propose_single_deletions(loaded, plan, proposals);
  propose_replacement_limits(loaded, plan, proposals);
  // A route that the edit needs anyway must not overrule a class that drops settings on purpose.
  if (contains(plan.notes, "own-template", &CodedText::code) &&
      engine::version_changes(objects).empty() &&
      std::ranges::none_of(proposals, &engine::Proposal::has_stages)) {
    if (engine::Proposal repeated = repeated_general_settings(loaded); repeated.has_stages())
      proposals.push_back(std::move(repeated));
  }
  append_all(proposals, same_edit_for_peers(cluster));
  // These stages would have to change the peers too.
  if (!cluster.peers.empty()) return proposals;

  propose_both_labels(loaded, proposals);
  propose_both_lists(loaded, proposals);
  engine::Proposal stops = engine::intermediate_releases(operators::Server::Fdbserver, objects);
  if (stops.has_stages()) proposals.push_back(std::move(stops));
  return proposals;
}

void apply_effects(const engine::Request& request, Cluster& snapshot, PlanOptions& options) {
  for (const std::any& effect : request.effects)
    std::any_cast<const FixEffect&>(effect)(snapshot, options);
}

}  // namespace ballast::fdb
