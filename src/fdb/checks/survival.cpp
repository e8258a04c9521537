// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/checks/survival.hpp"
#include "core/collect.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "doc/manifest.hpp"
#include "fdb/checks/resilience.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "kube/new_nodes.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <fmt/format.h>

namespace ballast::fdb {
namespace {

/// Replicas that are kept apart only by host survive a zone by chance, however even the pods are.
constexpr const char* kZoneGoalAdvice =
    "To keep the replicas in different zones, plan this edit with --goal zone";

bool is_rearranged(const World& start, const Simulation& simulation) {
  const auto leaves_or_moves = [&](const Member& group) {
    const Member* later = simulation.world.find(group.id);
    return is_stateful(group.process_class) &&
           (later == nullptr || (!host_of(*later).empty() && host_of(*later) != host_of(group)));
  };
  return std::ranges::any_of(start.groups, leaves_or_moves) ||
         contains(simulation.steps, Action::ChangeCoordinators, &TraceStep::action);
}

bool replicates_by_host(const World& world) {
  return fault_unit(world) == "host" && !world.spec.redundancy().is_three_data_hall;
}

}  // namespace

operators::Survival survival_of(const operators::Resilience& before, const World& end,
                                bool is_rearranged) {
  const Cluster& snapshot = *end.snapshot;
  operators::SurvivalChange change{.component = "",
                                   .before = before,
                                   .after = lasting_resilience(end),
                                   .is_rearranged = is_rearranged};
  if (replicates_by_host(end) && end.spec.redundancy().fault_tolerance == 1)
    change.zone_advice = kZoneGoalAdvice;
  const auto has_zone = [](const auto& node) {
    return !kube::availability_zone(node.second).empty();
  };
  return {.changes = {change},
          .hosts = change.before.hosts,
          .has_nodes = snapshot.given.nodes,
          .has_zones = std::ranges::any_of(snapshot.node_labels, has_zone),
          .has_state = snapshot.given.pods && snapshot.given.database};
}

void add_survival(const World& start, const Simulation& simulation, plan::Plan& plan) {
  if (start.snapshot->groups.empty()) return;
  judge_survival(
      survival_of(lasting_resilience(start), simulation.world, is_rearranged(start, simulation)),
      plan);
}

std::vector<kube::OtherPlacement> other_placements(const World& end) {
  const auto& scheduler = end.scheduling.scheduler();
  if (!scheduler) return {};

  const Cluster& snapshot = *end.snapshot;
  std::vector<std::string> keys;
  if (!replicates_by_host(end) ||
      lasting_resilience(make_world(snapshot, snapshot.spec, end.options)).survives_zone_loss() ==
          true)
    keys.emplace_back(kube::kZoneLabel);
  append_once(keys, end.spec.fault_domain.key);
  return scheduler->other_placements(keys);
}

std::vector<std::string> spread_rule(const ClusterSpec& spec, const doc::Tree& document,
                                     ProcessClass process_class, const std::string& key) {
  const std::string path = fmt::format("processes.{}.podTemplate", name(process_class));
  const doc::Tree* own = document.at({"processes", name(process_class), "podTemplate"});
  const doc::Tree* used =
      own != nullptr ? own : document.at({"processes", "general", "podTemplate"});

  // A template of the class replaces the general one as a whole.
  std::vector<std::string> assignments;
  if (own == nullptr)
    assignments.push_back(
        path + "=" +
        (used != nullptr ? doc::flow_text(*used) : "{spec: {containers: [{name: foundationdb}]}}"));
  kube::Labels labels(spec.match_labels.begin(), spec.match_labels.end());
  for (const std::string& label : spec.class_labels) labels[label] = name(process_class);
  assignments.push_back(operators::spread_assignment(
      path + ".spec.topologySpreadConstraints",
      doc::or_null(used).at({"spec", "topologySpreadConstraints"}), key, labels));
  return assignments;
}

operators::SpreadAdvice spread_advice(const World& end, const doc::Tree& document,
                                      const kube::OtherPlacement& placement,
                                      const plan::Warning& finding) {
  std::vector<std::string> rules;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const std::string key = lookup(placement.keys, std::string(name(class_at(i))));
    if (key.empty() || !is_stateful(class_at(i))) continue;
    if (key == kube::kZoneLabel && replicates_by_host(end))
      return {.text = finding.code == operators::kSurvivalLost ? kZoneGoalAdvice : ""};

    // The scheduler also counts the pods that are being replaced, so a rule cannot settle every
    // edit.
    const auto is_rule = [&](const auto& field) {
      return field.first.starts_with("topologySpreadConstraints") && field.second == key;
    };
    if (std::ranges::none_of(end.spec.processes[i].pod.fields, is_rule))
      append_all(rules, spread_rule(end.spec, document, class_at(i), key));
  }
  return {.rules = std::move(rules)};
}

}  // namespace ballast::fdb
