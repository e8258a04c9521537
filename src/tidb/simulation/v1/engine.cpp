// SPDX-License-Identifier: BSD-2-Clause
// The control loop of operator v1.
#include "tidb/simulation/v1/engine.hpp"

#include <algorithm>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/replacement.hpp"
#include "tidb/simulation/v1/class_lookup.hpp"
#include "tidb/simulation/v1/volume_replacer.hpp"
#include "tidb/simulation/v2/groups.hpp"

namespace ballast::tidb {

// The control loop of operator v1: it reconciles the components in the order of their table.

namespace {

/// Reconciles one component.
class MemberManager : public Reconciler {
 public:
  using Reconciler::Reconciler;

  /// `unavailable` is a dependency that is down, or null.
  void run(const ComponentRow* unavailable) {
    if (!is_in_spec()) return leave_running();
    if (wants_suspension() && !Suspender(simulation_).is_delayed(component_)) return;
    if (unavailable == nullptr || wants_suspension()) {
      sync();
      return;
    }
    // A dependency that is down matters only if there is work to do, so try the work first.
    const Simulation before = simulation_;
    sync();
    if (journal_.steps.size() == before.journal.steps.size()) return;
    live_ = before.live;
    journal_ = before.journal;
    simulation_.capacity = before.capacity;
    journal_.block(at(""), {"B-COMPONENT-DOWN",
                            fmt::format("{} must be available before the operator reconciles {}",
                                        unavailable->name, row_.name),
                            fmt::format("{} is not available", unavailable->name)});
  }

  /// A later block ends every reconcile before this component, but `count` reconciles reach it
  /// first.
  void run_until_block(std::int64_t count) {
    if (count == 0 || !is_in_spec() || live_.of(component_).empty()) return;
    Scaler scaler(simulation_, rules_);
    Upgrader upgrader(simulation_, rules_);
    if (!upgrader.update_configs()) return;
    for (const SetSpec& spec : sets()) {
      if (running(spec.name) == nullptr) continue;
      if (!upgrader.upgrade_before_block(spec)) return;
      for (std::int64_t reconcile = 1; reconcile <= count; ++reconcile) {
        const std::size_t first = journal_.steps.size();
        const bool has_scaled = scaler.scale_once(spec);
        for (Line& step : std::span(journal_.steps).subspan(first)) {
          if (is_scaling(step)) step.reconcile = reconcile;
        }
        if (!has_scaled) return;
      }
      if (!upgrader.write_metadata(spec)) return;
    }
    ObjectManager(simulation_, rules_).update_services();
  }

 private:
  /// The operator shuts the PD microservices down only if the spec has none of them.
  [[nodiscard]] bool has_sibling() const {
    return std::ranges::any_of(kComponentTable, [&](const ComponentRow& other) {
      return other.list_key == row_.list_key && !input_.desired.of(other.component).empty();
    });
  }

  void leave_running() {
    if (!exists()) {
      if (!row_.is_optional)
        journal_.assume(
            "A-COMPONENT-NOT-GIVEN",
            fmt::format("{} is available (neither the current nor the desired spec has it)",
                        row_.name));
    } else if (row_.drains_when_dropped && !has_sibling()) {
      Scaler scaler(simulation_, rules_);
      for (const LiveSet& set : live_.of(component_)) {
        if (!scaler.scale_in(set.name)) return;
      }
    } else if (pod_count() > 0) {
      journal_.warn(
          "W-COMPONENT-DROPPED", std::string(row_.name),
          fmt::format("{} is removed from the spec, but its {} still {}, because the "
                      "operator does not delete a component. {}",
                      row_.name, counted(pod_count(), "pod"), of_count(pod_count(), "runs", "run"),
                      component_ == Component::Pump ? kPumpRemoval : "Scale it to 0 first"));
    }
  }

  void sync() {
    ObjectManager objects(simulation_, rules_);
    Scaler scaler(simulation_, rules_);
    Failover failover(simulation_, rules_, scaler);
    if (!check_recovery_mode() || !check_classes() || !rules_.before_sync()) return;
    objects.create_services();
    if (!failover.recover() || (failover.precedes_scaling() && !failover.fail_over())) return;
    // Operator v1.0 upgrades before it scales. Later versions scale first.
    if (!is_v16() && !upgrade()) return;
    VolumeReplacer replacer(simulation_, rules_);
    const bool is_scaled =
        replacer.begin() && scaler.scale() && failover.fail_over() && replacer.replace();
    simulation_.replacements.clear();
    if (!is_scaled) return;
    if (is_v16()) {
      // Only TiKV's upgrader modifies volumes. Those of the others wait for the end of the rollout.
      PvcManager volumes(simulation_, rules_);
      if (row_.holds_regions()) volumes.expand();
      if (!upgrade()) return;
      if (!row_.holds_regions()) volumes.expand();
    }
    objects.update_services();
  }

  bool check_recovery_mode() {
    return !row_.is_store() || !input_.desired.awaits_restore ||
           journal_.block(at(""), {"B-RECOVERY-MODE",
                                   "with recoveryMode, a restore must prepare the TiKV volumes",
                                   "the annotation tikv-volumes-ready is missing"});
  }

  bool check_classes() {
    return std::ranges::all_of(sets(), [&](const SetSpec& spec) {
      const auto name = missing_spec_class(input_, spec);
      return !name ||
             journal_.block(at(spec.name),
                            {"B-STORAGE-CLASS",
                             fmt::format("the operator needs each StorageClass of the spec to "
                                         "reconcile {} and the later components",
                                         row_.title),
                             fmt::format("the StorageClass {} does not exist", quoted(*name))});
    });
  }

  bool upgrade() {
    // An earlier component holds the new template back until this one is suspended.
    if (wants_suspension() && phase() != "Upgrade" && follows_earlier_change()) return true;
    return Upgrader(simulation_, rules_).upgrade();
  }
};

using AllRules = PerComponent<std::unique_ptr<ComponentRules>>;

const ComponentRow* unavailable_dependency(const AllRules& rules, const ComponentRow& row) {
  for (const auto& other : rules) {
    if (!row.depends_on.contains(other->row().component) || !other->exists()) continue;
    if (other->wants_suspension() || !other->is_available()) return &other->row();
  }
  return nullptr;
}

/// The number of reconciles that get past the blocked component before the operator runs into the
/// block. Each of them scales the component, or does work that holds its new template back.
std::int64_t completed_reconciles(const Journal& journal, const Line& block) {
  const bool is_in_template = block.code == "B-VOLUME-MOUNT";
  if (!is_in_template && block.code != "B-TIKV-MAXREPLICAS") return 0;
  return std::ranges::count_if(journal.steps, [&](const Line& step) {
    if (step.component == block.component) return is_scaling(step);
    const bool upgrades =
        step.action == Action::UpdateTemplate || step.action == Action::RestartPod;
    return is_in_template && (is_scaling(step) || upgrades) &&
           row_of(*block.component).upgrades_after.contains(*step.component);
  });
}

/// A TidbCluster that leaves a larger cluster keeps its PD pods until its other pods are gone.
bool leaves_with_pd(const Input& input) {
  const bool is_joined = input.desired.form == Form::Hetero;
  if (!is_joined && !has_unseen_peers(input, Component::Pd) &&
      !contains(input.live.members, true, &Member::peer))
    return false;
  return std::ranges::any_of(input.live.of(Component::Pd), [&](const LiveSet& pd) {
    return !pd.pods.empty() &&
           std::ranges::none_of(all_sets(input.desired), [&](const SetSpec& set) {
             return set.replicas > 0 && (!is_joined || set.name == pd.name);
           });
  });
}

void create_discovery(Simulation& simulation) {
  Line step;
  step.action = Action::CreateDiscovery;
  step.object = simulation.input.desired.name + "-discovery";
  step.bytes = 0;
  step.reason_code = "NEW_CLUSTER";
  step.reason = "PD pods ask the discovery service whether to bootstrap or join";
  step.commands = {{CommandUse::Watch, kubectl(simulation.input, "get deployment " + step.object)}};
  simulation.journal.emit(std::move(step));
}

}  // namespace

Engine::Engine(const Input& input) : input_(input) {}

Outcome Engine::run() {
  Simulation simulation(input_);
  AllRules rules;
  for (const Component c : kAllComponents) rules[reconcile_rank(c)] = make_rules(simulation, c);

  review_input(simulation);
  if (!input_.live.exists) create_discovery(simulation);
  std::vector<ComponentRules*> order;
  for (const auto& one : rules) {
    const bool is_first = one->overtakes() && unavailable_dependency(rules, one->row()) == nullptr;
    order.insert(is_first ? order.begin() : order.end(), one.get());
  }
  if (input_.options.profile == Profile::V16 && leaves_with_pd(input_))
    std::ranges::stable_sort(order, {}, [](const auto* one) { return one->row().is_member(); });
  for (ComponentRules* one : order) {
    MemberManager manager(simulation, *one);
    const Line* block = simulation.journal.fatal_block();
    if (block == nullptr) {
      manager.run(unavailable_dependency(rules, one->row()));
    } else if (!one->wants_suspension()) {
      const std::string code = block->code;
      manager.run_until_block(completed_reconciles(simulation.journal, *block));
      one->defer_changes(code);
    }
  }
  Suspender(simulation).suspend_all();
  review_outcome(simulation, rules);
  return simulation.finish();
}

bool Failover::recover() {
  // Except for stores, operator v1.6 counts the records before it clears them. That reconcile
  // scales as if they still applied, or writes the template before their pods are removed.
  for (const SetSpec& spec : sets()) {
    const LiveSet* live = running(spec.name);
    if (!is_v16() || row_.is_store() || live == nullptr ||
        rules_.remaining_failures(spec, *live).size() == live->failures.size())
      continue;
    const bool scales = !additions(spec.name).empty() || !removals(spec.name).empty();
    if (!(scales ? scaler_.scale_once(spec)
                 : Upgrader(simulation_, rules_).write_template_early(spec.name)))
      return false;
  }
  for (const SetSpec& spec : sets()) {
    LiveSet* live = running(spec.name);
    if (live == nullptr || live->failures.empty()) continue;
    std::vector<Failure> remaining = rules_.remaining_failures(spec, *live);
    const std::int64_t cleared = std::ssize(live->failures) - std::ssize(remaining);
    if (cleared == 0) continue;
    const bool has_recovered = remaining.empty() && rules_.are_desired_pods_healthy(spec, *live);
    Line& step = emit(Action::FailoverClear, at(spec.name, live->statefulset), "FAILOVER_ENDED",
                      has_recovered ? "all desired pods are healthy again"
                                    : "the failed pods are healthy again or no longer desired",
                      fmt::format("records {}", cleared));
    step.count = cleared;
    for (const Failure& failure : live->failures) {
      if (!contains(remaining, failure.pod, &Failure::pod)) step.dropped.push_back(failure.pod);
    }
    step.commands = {kubectl(CommandUse::Watch, "get tc {} -o jsonpath='{{.status.{}}}'",
                             input_.desired.name, row_.name)};
    live->failures = std::move(remaining);
  }
  return true;
}

bool Failover::precedes_scaling() const {
  return is_v16() && std::ranges::any_of(sets(), [&](const SetSpec& spec) {
           const LiveSet* live = running(spec.name);
           return live != nullptr && live->replicas == target(spec.name) &&
                  !additions(spec.name).empty();
         });
}

bool Failover::fail_over() {
  if (!input_.options.auto_failover) return true;
  for (auto failed = rules_.fail_over(); !failed.empty(); failed = rules_.fail_over()) {
    for (const SetSpec& spec : sets()) {
      if (!failed.contains(spec.name)) continue;
      if (!Upgrader(simulation_, rules_).write_template_early(spec.name) ||
          !scaler_.scale_out(spec))
        return false;
    }
  }
  return journal_.fatal_block() == nullptr;
}

/// Whether the component still runs and is to be suspended.
bool Suspender::is_pending(const ComponentRow& row) const {
  return std::ranges::any_of(simulation_.input.desired.of(row.component), [&](const SetSpec& set) {
    return set.suspended && simulation_.live.find(row.component, set.name) != nullptr;
  });
}

bool Suspender::is_delayed(Component component) const {
  return is_changing(simulation_.live.phase_of(component)) ||
         std::ranges::any_of(kComponentTable, [&](const ComponentRow& other) {
           return other.suspend_rank < row_of(component).suspend_rank && is_pending(other);
         });
}

void Suspender::suspend_all() {
  Journal& journal = simulation_.journal;
  const std::size_t first = journal.made().size() + 1;
  auto rows = kComponentTable;
  std::ranges::sort(rows, {}, &ComponentRow::suspend_rank);
  std::vector<std::string> names;
  for (const ComponentRow& row : rows) {
    if (!is_pending(row)) continue;
    // A block stops only the components that are reconciled after it.
    const Line* fatal = journal.fatal_block();
    if (fatal != nullptr &&
        reconcile_rank(row.component) >= reconcile_rank(*journal.first_block()->component)) {
      ComponentView(simulation_, row.component).defer_changes(std::string(fatal->code));
      continue;
    }
    const std::size_t before = journal.steps.size();
    suspend(row);
    if (journal.steps.size() > before) names.emplace_back(row.name);
  }
  if (names.empty()) return;
  journal.warn("W-SUSPEND", simulation_.input.desired.name,
               fmt::format("{} {} suspended. The pods are deleted, so the service is unavailable "
                           "from step {} until you resume it. The PVCs are kept",
                           join(names, ", "), of_count(names.size(), "is", "are"), first));
}

void Suspender::suspend(const ComponentRow& row) {
  Journal& journal = simulation_.journal;
  const StatefulSetControl control(simulation_, row.component);
  const std::string& phase = simulation_.live.phase_of(row.component);
  for (const SetSpec& spec : control.sets()) {
    const LiveSet* live = control.running(spec.name);
    if (live == nullptr || !spec.suspended) continue;
    const Target target{row.component, spec.name, live->statefulset};
    const bool has_steps = std::ranges::any_of(journal.steps, [&](const Line& step) {
      return step.component == row.component && step.set == spec.name;
    });
    if (!has_steps && is_changing(phase)) {
      Line& wait = journal.emit(make_step(
          Action::Wait, target, "SUSPENDED",
          fmt::format("the component is in phase {}, and it is suspended when that ends", phase),
          "phase Normal"));
      wait.waits = {wait_for(fmt::format("{} is in phase Normal", row.name), "Normal", phase)};
    }
    Line& step = journal.emit(
        make_step(Action::DeleteStatefulSet, target, "SUSPENDED",
                  "suspension deletes the StatefulSet and its pods, and keeps the PVCs"));
    step.count = std::ssize(live->pods);
    step.waits = {wait_for(fmt::format("{} and all of its pods are gone", step.object))};
    step.commands = {
        {CommandUse::Watch, kubectl(simulation_.input, "get statefulset " + step.object)}};
    if (control.has_changes(spec))
      journal.warn("W-SUSPEND-WITH-CHANGES", live->statefulset,
                   "the other changes to this set take effect when it is resumed");
    control.erase_set(*live);
  }
}

Outcome plan_steps(const Input& input) {
  if (input.options.by_hand) return plan_replacement(input);
  return input.options.profile == Profile::V2 ? plan_groups(input) : Engine(input).run();
}

}  // namespace ballast::tidb
