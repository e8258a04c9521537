// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/survival.hpp"
#include "core/collect.hpp"
#include "core/find.hpp"
#include "kube/new_nodes.hpp"
#include "report/verdict/system_table.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/checks/resilience.hpp"
#include "tidb/checks/rules.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/pd/store_labels.hpp"
#include <algorithm>
#include <array>
#include <fmt/format.h>

namespace ballast::tidb {
namespace {

bool is_rearranged(const Live& before, const Live& after, Component component) {
  // The forecast of PD judges the stores by their own labels, and asks for them if only they are
  // missing.
  if (row_of(component).is_store() && (before.store_labels_known || before.nodes_known))
    return false;

  const auto nodes_in = [&](const Live& live) {
    auto nodes = mapped(all_pods(live, component), &LivePod::node);
    std::ranges::sort(nodes);
    return nodes;
  };
  return row_of(component).is_member() ? nodes_in(after) != nodes_in(before)
                                       : !std::ranges::includes(nodes_in(after), nodes_in(before));
}

bool has_label(const Live& live, const std::string& key) {
  return std::ranges::any_of(live.nodes,
                             [&](const Machine& node) { return node.labels.contains(key); });
}

/// No client depends on the Service of a new set of TiDB servers, as long as the old sets stay.
/// Otherwise the new sets take their clients over together.
void fold_new_servers(const Live& before, Live& after) {
  const auto is_new = [&](const LiveSet& set) {
    return before.find(set.component, set.name) == nullptr;
  };
  auto& sets = after.of(Component::Tidb);
  const bool retires_set = std::ranges::any_of(before.of(Component::Tidb), [&](const LiveSet& old) {
    const LiveSet* set = after.find(old.component, old.name);
    return !old.pods.empty() && (set == nullptr || set->pods.empty());
  });
  if (!retires_set) std::erase_if(sets, is_new);
  for (LiveSet& set : sets) {
    if (is_new(set)) set.statefulset = "the new sets";
  }
}

/// survival_of() ignores the free space, so this judges the stores as they are.
void check_space_to_restore(const Input& before, const Input& after, plan::Plan& plan) {
  const auto end = resilience_of(after).headroom;
  // Stores that cannot hold the data even without a failure have findings of their own.
  if (!plan.blocked.empty() || !end || !end->overflows_after_failure() || end->intact < 1) return;
  const auto start = resilience_of(before).headroom;
  if (!start || !start->has_spare || start->overflows_after_failure()) return;

  plan.warnings.push_back(
      {"W-RESTORE-SPACE",
       plan::Severity::Warning,
       "afterwards, the stores lack the space to restore the replicas of a failed host, so its "
       "Regions would lack a replica until it returns. Keep more stores, or larger volumes",
       {},
       {"", "tikv", ""}});
}

}  // namespace

operators::Survival survival_of(const Input& before, const Input& after) {
  const Live& live = before.live;
  operators::Survival survival{
      .has_nodes = live.nodes_known,
      .has_zones = std::ranges::any_of(node_keys_of("zone"),
                                       [&](const auto& key) { return has_label(live, key); }),
      .has_state = live.pods_known};
  const Input start = as_healthy(before);
  Input end = as_healthy(after);
  fold_new_servers(live, end.live);

  // The operator prefers a node's label `zone` to its availability zone, and the two can differ.
  auto zone_labels =
      filtered(node_keys_of("zone"), [&](const auto& key) { return has_label(live, key); });
  if (zone_labels.empty()) zone_labels.emplace_back();
  for (const std::string& label : zone_labels) {
    const auto now = every_resilience(start, label);
    const auto then = every_resilience(end, label);
    survival.hosts = weakest_of(mapped(kServingComponents, [&](Component component) {
                       return now[index_of(component)];
                     })).hosts;
    for (const ComponentRow& row : kComponentTable) {
      // A component that stops altogether has findings of its own.
      if (all_pods(end.live, row.component).empty()) continue;
      const bool is_new = all_pods(live, row.component).empty();
      operators::SurvivalChange change{
          .component = std::string(row.name),
          .title = std::string(row.title),
          .before = is_new ? operators::Resilience() : now[index_of(row.component)],
          .after = then[index_of(row.component)],
          .is_rearranged = !is_new && is_rearranged(live, after.live, row.component)};
      if (row.is_member()) change.zone_code = "W-PD-ISOLATION-LOST";
      if (row.component == Component::Tiflash)
        change.zone_advice =
            "Keep stores in several zones, and give each table location labels (ALTER TABLE ... "
            "SET TIFLASH REPLICA ... LOCATION LABELS)";
      survival.changes.push_back(std::move(change));
    }
  }
  return survival;
}

void add_survival(const Input& before, const Input& after, plan::Plan& plan) {
  operators::Survival survival = survival_of(before, after);
  const auto is_of_stores = [](const plan::Warning& warning) {
    return report::has_trait(warning.code, report::Trait::StoreSurvival);
  };
  // These warnings say the same in more detail.
  for (operators::SurvivalChange& change : survival.changes) {
    if (change.component == "pd" && contains(plan.warnings, "W-PD-SMALL", &plan::Warning::code)) {
      change.after.hosts = change.before.hosts;
      // So few members survive no failure wherever they run, so no question stays open.
      change.is_rearranged = false;
    }
    if (change.component == "tikv" && std::ranges::any_of(plan.warnings, is_of_stores)) change = {};
  }
  judge_survival(survival, plan);
  check_space_to_restore(before, after, plan);

  // To run in too few zones is a choice, which matters only to a plan for PD.
  const operators::SurvivalChange* pd =
      find_by(survival.changes, "pd", &operators::SurvivalChange::component);
  const auto is_of_pd = [](const plan::Step& step) {
    return step.subject.group.starts_with("pd/");
  };
  if (pd != nullptr && pd->after.survives_zone_loss() == false &&
      pd->before.survives_zone_loss() != true && std::ranges::any_of(plan.steps, is_of_pd))
    plan.warnings.push_back({"W-PD-ZONE-LOSS",
                             plan::Severity::Warning,
                             pd->after.zone_loss.value_or(""),
                             {},
                             {"", "pd", ""}});
}

std::vector<kube::OtherPlacement> other_placements(const Input& input,
                                                   const kube::Scheduler* scheduler) {
  if (scheduler == nullptr) return {};
  std::vector<std::string> keys = node_keys_of("zone");
  for (const std::string& label : location_labels_of(input)) {
    if (!is_short_for("host", label)) append_once(keys, label);
  }
  return scheduler->other_placements(
      filtered(keys, [&](const auto& key) { return has_label(input.live, key); }));
}

std::string spread_rule(const ClusterSpec& cluster, const SetSpec& set, const std::string& key) {
  const std::string field = "topologySpreadConstraints";
  const doc::Tree& fields = pod_fields_of(set);
  if (!set.group)
    return operators::spread_assignment(set_key(cluster, set.component, set.name, field),
                                        fields.find(field), key, {});
  return operators::spread_assignment(
      set_key(cluster, set.component, set.name, "template.spec.overlay.pod.spec." + field),
      fields.at({"overlay", "pod", "spec", field}), key,
      {{"pingcap.com/cluster", cluster.name},
       {"pingcap.com/component", std::string(name_of(set.component))},
       {"pingcap.com/group", set.name}});
}

operators::SpreadAdvice spread_advice(const Input& input, const kube::OtherPlacement& placement,
                                      const plan::Warning& finding) {
  const std::string& subject = finding.subject.name;
  std::vector<std::string> rules;
  bool needs_own_edit = false;
  for (const SetSpec& set : all_sets(input.desired)) {
    const ComponentRow& row = row_of(set.component);
    const std::string key = lookup(placement.keys, fmt::format("{}/{}", row.name, set.name));
    const bool is_meant = contains(kComponentTable, subject, &ComponentRow::name)
                              ? row.name == subject
                              : !set.claim_templates.empty();
    if (key.empty() || !is_meant) continue;

    // Operator v1 adds pods before it changes the template, and their volumes keep them in place.
    const LiveSet* live = input.live.find(set.component, set.name);
    const bool uses_old_template = !set.group && !set.claim_templates.empty() && live != nullptr &&
                                   live->replicas < set.replicas;
    const kube::PodPointer& pod = (uses_old_template ? live->spec : set).placement.pod;
    if (pod && std::ranges::any_of(pod->spread, [&](const kube::SpreadConstraint& rule) {
          return rule.term.topology_key == key && rule.max_skew == 1;
        }))
      continue;
    needs_own_edit = needs_own_edit || uses_old_template;
    rules.push_back(spread_rule(input.desired, set, key));
  }
  if (rules.empty())
    return {.text =
                "To decide the placement, use one set for each zone, with an anti-affinity between "
                "the hosts"};
  return {.rules = std::move(rules), .is_own_stage = needs_own_edit};
}

}  // namespace ballast::tidb
