// SPDX-License-Identifier: BSD-2-Clause
// From a simulation to a plan.
#include "fdb/checks/planner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <iterator>
#include <map>
#include <utility>

#include "core/find.hpp"
#include "core/sha256.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "fdb/checks/conditions.hpp"
#include "fdb/checks/margins.hpp"
#include "fdb/checks/replay.hpp"
#include "fdb/checks/resilience.hpp"
#include "fdb/checks/shared_database.hpp"
#include "fdb/checks/states.hpp"
#include "fdb/checks/status_messages.hpp"
#include "fdb/checks/survival.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/simulation/simulate.hpp"
#include "kube/object.hpp"
#include "operators/input/object_health.hpp"
#include "operators/plan/journal.hpp"
#include "operators/rules/diff.hpp"
#include "plan/changes.hpp"
#include "plan/effects.hpp"
#include "plan/estimate.hpp"

namespace ballast::fdb {
namespace {

/// A wait for thousands of groups is told again and again, each time for a few less: they are named
/// the first time only.
class WaitNames {
 public:
  void shorten(const TraceStep& step, int number, plan::Step& out) {
    constexpr std::size_t kFew = 8;
    if (step.action != Action::Wait || step.targets.size() <= kFew) return;
    Named& named = named_[{step.reconciler, step.gate}];
    const bool is_known =
        named.targets != nullptr && std::ranges::includes(*named.targets, step.targets);
    if (!is_known) {
      named = {&step.targets, number};
      return;
    }
    out.targets.clear();
    out.detail += fmt::format("{}and {} more of the process groups of step {}",
                              out.detail.empty() ? "" : "; ", step.targets.size() - 1, named.step);
  }

 private:
  struct Named {
    const std::vector<std::string>* targets = nullptr;
    int step = 0;
  };
  std::map<std::pair<Reconciler, std::string>, Named> named_;
};

/// Whether the steps end the only lack of fault tolerance that the plan warns of. A failed pod
/// that is only recreated may fail again, so it must be removed.
bool restores_tolerance(const Cluster& snapshot, const Simulation& simulation,
                        const plan::Plan& plan) {
  if (!contains(plan.warnings, "degraded", &plan::Warning::code) ||
      simulation.ending == Ending::Blocked)
    return false;
  const auto has_failed = [](const ProcessGroup& group) {
    return is_stateful(group.process_class) && group.processes.empty();
  };
  const auto failed = filtered(snapshot.groups, has_failed, &ProcessGroup::id);
  const auto stays = [&](const std::string& id) { return simulation.world.find(id) != nullptr; };
  return !failed.empty() && std::ranges::none_of(failed, stays) &&
         simulation.world.states.back().assessment->lack.empty();
}

/// An operator that cannot work takes no step, so its simulation never meets the other obstacles.
bool is_stopped_by_operator(const Cluster& snapshot, const Simulation& simulation) {
  return snapshot.operator_process && simulation.ending == Ending::Blocked &&
         simulation.passes == 0;
}

Cluster without_deployment(Cluster snapshot) {
  snapshot.operator_process.reset();
  if (snapshot.object_health) {
    auto health = std::make_shared<operators::ObjectHealth>(*snapshot.object_health);
    health->operator_health = operators::OperatorHealth::NotGiven;
    snapshot.object_health = std::move(health);
  }
  return snapshot;
}

/// Adds the blocks and the dangers that would follow once the operator works. Nobody should change
/// a shared operator for an edit that fails anyway.
void add_hidden_findings(plan::Plan unhindered, plan::Plan& plan) {
  const std::optional<int> step = plan.blocked.front().step;
  for (plan::Blocked& block : unhindered.blocked) {
    block.step = step;
    if (!contains(plan.blocked, block.code, &plan::Blocked::code))
      plan.blocked.push_back(std::move(block));
  }
  for (plan::Warning& warning : unhindered.warnings) {
    warning.steps.clear();
    if (warning.severity == plan::Severity::Danger &&
        !contains(plan.warnings, warning.code, &plan::Warning::code))
      plan.warnings.push_back(std::move(warning));
  }
}

}  // namespace

Planned make_plan(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options,
                  std::int64_t desired_generation) {
  Planned result;
  result.simulation = simulate(snapshot, desired, options);
  result.plan = plan_of(snapshot, desired, options, desired_generation, result.simulation);
  const ObjectWish object{&snapshot, desired, desired_generation};
  check_shared_database({&object, 1}, result.plan);
  if (is_stopped_by_operator(snapshot, result.simulation)) {
    add_hidden_findings(
        make_plan(without_deployment(snapshot), desired, options, desired_generation).plan,
        result.plan);
  }
  return result;
}

plan::Plan empty_plan(const Cluster& snapshot, const ClusterSpec& desired,
                      const PlanOptions& options, std::int64_t desired_generation) {
  plan::Plan plan;
  plan.system = plan::System::Fdb;
  plan.tool = "hfdb";
  plan.cluster = Value::map();
  plan.cluster.set("name", snapshot.name);
  plan.cluster.set("namespace", snapshot.name_space);
  if (!snapshot.uid.empty()) plan.cluster.set("uid", snapshot.uid);
  plan.cluster.set("generation", desired_generation);
  plan.profile = options.profile == Profile::Seed ? "seed" : "today";
  plan.now = kube::format_time(snapshot.now);
  plan.fingerprint = fingerprint(snapshot, desired);
  return plan;
}

plan::Plan plan_of(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options,
                   std::int64_t desired_generation, const Simulation& simulation) {
  plan::Plan plan = empty_plan(snapshot, desired, options, desired_generation);
  const std::vector<Wave> waves = waves_of(simulation);
  GroupClasses classes(snapshot);
  WaitNames wait_names;
  std::size_t wave = 0;
  const auto describe = [&](const TraceStep& step, int number) -> operators::Event {
    if (step.action == Action::Blocked) return {block_of(snapshot, simulation, step)};
    const auto i = static_cast<std::size_t>(&step - simulation.steps.data());
    while (waves[wave].last <= i) ++wave;
    plan::Step out = plan_step(snapshot, classes, simulation.steps, i, static_cast<int>(wave) + 1);
    wait_names.shorten(step, number, out);
    return {std::move(out), false, step.pass};
  };
  operators::to_plan(simulation.steps, {}, describe, plan);
  add_gates(snapshot, desired, simulation, plan);
  plan.assumptions = list_assumptions(snapshot, options, simulation);
  if (desired.automation.is_global && !plan.steps.empty()) {
    plan.notes.push_back(
        {"two-phase",
         "synchronizationMode global is not simulated. In that mode, exclusions, inclusions and "
         "restarts wait until the pending process groups of every operator are ready and nothing "
         "has changed for 30 s; after 5 min, the ready ones may be excluded alone. No coordinator "
         "is chosen among process groups that another operator removes. The plan shows this "
         "operator's steps without those waits"});
  }
  for (const CodedText& note : snapshot.notes) {
    if (note.code != "not-in-crd") plan.notes.push_back(note);
  }
  WarningList list(snapshot, desired, options, simulation);
  plan.warnings = all_warnings(list);
  plan.totals = totals_of(snapshot, desired, simulation);
  plan.totals.fullest_disk_percent = peak_fill_percent(simulation);
  if (options.rate_mib) plan::estimate_time(plan, {options.rate_mib, options.parallel});
  add_byte_notes(snapshot, desired, simulation, plan);
  add_queues(desired, simulation, plan);
  append_all(plan.notes,
             wave_notes(simulation, waves, [](std::size_t n) { return static_cast<int>(n); }));
  add_summaries(snapshot, desired, simulation, plan);
  add_layout(snapshot, simulation, plan);
  if (!plan.steps.empty()) {
    complete_tolerance(list.start(), simulation.world, plan);
    add_survival(list.start(), simulation, plan);
  }
  if (contains(simulation.steps, Action::CreatePod, &TraceStep::action)) {
    const Footprint more = extra_footprint(list.start(), simulation);
    plan.totals.extra = {more.pods,         more.cpu_milli,           more.cpu_unknown_pods,
                         more.memory_bytes, more.memory_unknown_pods, more.volume_bytes,
                         std::nullopt};
  }
  const CopiesDown copies =
      follow_copies(snapshot, desired.redundancy().fault_tolerance, simulation.steps);
  add_exposures(snapshot, copies, plan);
  plan.weakest = weakest_moments(snapshot, {degraded_moments(simulation), {}}, simulation.steps);
  plan.result = plan::outcome_of(plan);
  review_differences(snapshot, desired, plan);
  check_against_running(list, plan);
  set_headline(snapshot, desired, simulation, "", plan);
  judge::judge_edit(diagnose(list.start(), {}), plan);
  add_everyday_messages(snapshot.database, plan);
  if (restores_tolerance(snapshot, simulation, plan)) {
    plan.notes.push_back({"tolerance-restored",
                          "the failed process groups are removed or replaced, which restores the "
                          "fault tolerance"});
  }
  if (desired.skip && plan.result == plan::Outcome::NoChange) plan.result = plan::Outcome::Skipped;
  return plan;
}

// What a plan took for granted.

std::vector<CodedText> list_assumptions(const Cluster& snapshot, const PlanOptions& options,
                                        const Simulation& simulation) {
  std::vector<CodedText> list;
  append_all(list, snapshot.assumptions);
  if (simulation.steps.empty()) return list;
  if (!snapshot.status.is_configured && !snapshot.given.database &&
      !simulation.world.spec.seed_connection_string.empty()) {
    list.push_back(
        {"seed-assumed",
         "the database that seedConnectionString names is available, and its configuration and "
         "coordinators need no change (no database status was given)"});
  }
  list.push_back({"optimistic-world",
                  "new pods start and data moves without delay, so all times are lower bounds"});
  if (!snapshot.groups.empty()) {
    if (!snapshot.given.pods)
      list.push_back({"pods-assumed",
                      "every process group has a healthy pod that matches the current spec (no "
                      "pods were given)"});
    if (!snapshot.given.volumes)
      list.push_back(
          {"volumes-assumed", "every PVC matches the current spec (no PVCs were given)"});
    if (!snapshot.given.database)
      list.push_back(
          {"database-assumed", "the database is healthy (no database status was given)"});
  }
  if (std::ranges::any_of(snapshot.database.foreign, &ForeignProcess::is_assumed)) {
    list.push_back(
        {"foreign-assumed",
         "the coordinators of other FoundationDBClusters are healthy and evenly spread"});
  }
  if (!simulation.world.has_peers &&
      contains(simulation.steps, "other-objects", &TraceStep::gate)) {
    list.push_back({"peers-upgraded",
                    "the other FoundationDBClusters of the database get the same version. Until "
                    "they do, the operator restarts no process"});
  }
  if (simulation.world.has_estimated_sizes) {
    list.push_back({"bytes-estimated",
                    "storage processes that report no size hold an equal share of the data"});
  }
  const bool adds = contains(simulation.steps, Action::CreatePod, &TraceStep::action);
  const PodScheduling& scheduling = simulation.world.scheduling;
  if (adds) {
    for (const CodedText& one : scheduling.assumptions(simulation.world)) list.push_back(one);
    const auto& objects = snapshot.scheduling;
    if (objects != nullptr && objects->volumes.empty() && objects->classes.empty() &&
        !contains(list, "A-SCHEDULING", &CodedText::code))
      list.push_back({"A-VOLUMES", "every new PVC gets a volume (no volume list was given)"});
  }
  if (adds && !options.existing_zones && !scheduling.decides_zones())
    list.push_back({"new-zones", "each new pod is scheduled in its own zone"});
  return list;
}

std::string fingerprint(const Cluster& snapshot, const ClusterSpec& desired) {
  constexpr std::string_view kNextArgument = " --";
  operators::Fingerprint print;
  print.line(snapshot.name);
  print.line(snapshot.name_space);
  const auto put_spec = [&print](const ClusterSpec& spec) {
    for (std::size_t i = 0; i < kClassCount; ++i) {
      const ProcessSettings& settings = spec.processes[i];
      print.line(fmt::format("{} {} {}", spec.counts[i], spec.density(class_at(i)),
                             settings.volume.bytes));
      if (i == 0 || !settings.pod_is_general) print.put_typed(settings.pod.fields);
      print.hide(settings.volume.hash);
      print.hide(pod_shape(spec, class_at(i)));
      for (const std::string& parameter : settings.custom_parameters) print.hide(parameter);
    }
    print.line(fmt::format("{} {} {} {}", to_string(spec.version), shown_image(spec.main_image),
                           spec.routing.headless_service, spec.routing.dns_in_cluster_file));
    print.hide(spec.routing.dns_domain);
    print.line(configure_text(normalised_configuration(spec), false));
    print.line(fmt::format("{} {} {} {}", static_cast<int>(spec.automation.removal_mode),
                           static_cast<int>(spec.automation.deletion_mode),
                           spec.automation.max_concurrent_replacements.value_or(-1),
                           spec.fault_domain.distribution.domains));
    for (const auto* list : {&spec.groups_to_remove, &spec.groups_to_remove_without_exclusion}) {
      for (const std::string& id : *list) print.line(id);
    }
  };
  put_spec(snapshot.spec);
  put_spec(desired);
  if (snapshot.spec.operator_version != desired.operator_version)
    print.line(to_string(desired.operator_version));
  for (const ProcessGroup& group : snapshot.groups) {
    print.line(fmt::format("{} {} {} {} {} {}", group.id, name(group.process_class),
                           group.fault_domain, group.marked.value_or(-1),
                           group.excluded.value_or(-1), group.exclusion_skipped));
    for (const std::string& address : group.addresses) print.line(address);
    for (const Condition c : group.conditions.list())
      print.line(fmt::format("{} {}", name(c), group.conditions.since(c)));
    if (group.pod)
      print.line(fmt::format("{} {} {} {}", group.pod->name, group.pod->node, group.pod->servers,
                             static_cast<int>(group.pod->phase)));
    if (group.volume) {
      print.put("volume", group.volume->request_bytes);
      print.hide(group.volume->spec_hash);
    }
    for (const Process& process : group.processes) {
      print.line(fmt::format("{} {} {} {}", process.number, process.zone, process.is_excluded,
                             process.stored_bytes.value_or(-1)));
      // An argument that is a custom parameter then shows which spec the process runs.
      for (std::string_view rest = process.command_line; !rest.empty();) {
        const std::size_t end = std::min(rest.find(kNextArgument), rest.size());
        print.hide(rest.substr(0, end));
        rest.remove_prefix(std::min(end + kNextArgument.size(), rest.size()));
      }
    }
  }
  const Database& db = snapshot.database;
  if (!db.is_available) print.line("unavailable");
  if (!db.data_is_healthy) print.line("data-unhealthy");
  for (const std::string& message : db.messages) print.line(message);
  print.add(snapshot.status.connection_string);
  return print.hex();
}

// The plans of several objects as one.

namespace {

/// A step of one of the plans, and where it comes to stand.
struct Place {
  int turn = 0;
  std::size_t object = 0;
  int number = 0;  ///< in the plan of its object
  const TraceStep* step = nullptr;
};

class Merger {
 public:
  Merger(const std::vector<ObjectWish>& wishes, const JointSimulation& joint,
         std::vector<plan::Plan> plans)
      : joint_(joint), plans_(std::move(plans)), numbers_(plans_.size()) {
    for (const ObjectWish& wish : wishes)
      names_.push_back(wish.snapshot->name_space + "/" + wish.snapshot->name);
    for (std::size_t i = 0; i < plans_.size(); ++i) {
      if (!plan::changed_fields(plans_[i]).empty()) edited_.push_back(names_[i]);
    }
  }

  plan::Plan run(const std::vector<Place>& places) {
    int number = 0;
    for (const Place& place : places) numbers_[place.object][place.number] = ++number;
    take_head();
    int last_turn = 0;
    for (const Place& place : places) {
      if (place.turn != last_turn) ++merged_.totals.phases;
      last_turn = place.turn;
      take_step(place);
    }
    for (std::size_t i = 0; i < plans_.size(); ++i) take_rest(i);
    merged_.differences = std::move(differences_);
    merged_.totals.steps = static_cast<std::int64_t>(merged_.steps.size());
    merged_.result = plan::outcome_of(merged_);
    merged_.headline = joint_headline();
    plan::flag_unplanned_changes(merged_);
    operators::flag_rejected_fields(merged_);
    return std::move(merged_);
  }

 private:
  [[nodiscard]] std::string joint_headline() const {
    const std::string objects = counted(plans_.size(), "FoundationDBCluster");
    if (merged_.steps.empty() && merged_.blocked.empty())
      return fmt::format("nothing to do: the {} of the database match their specs.", objects);
    const std::string changes = plan::changes_in_short(plan::changed_fields(merged_));
    const bool is_partial = !edited_.empty() && edited_ != names_;
    return fmt::format("Change {}the {} of one database{}.",
                       is_partial ? "only " + listed(edited_, 3) + " of " : "", objects,
                       changes.empty() ? "" : ": " + changes);
  }

  void take_head() {
    const plan::Plan& first = plans_.front();
    merged_.system = first.system;
    merged_.tool = first.tool;
    merged_.cluster = first.cluster;
    merged_.profile = first.profile;
    merged_.now = first.now;
    merged_.tolerance = first.tolerance;
    merged_.assumptions = first.assumptions;
    merged_.cluster.set("objects", text_list(names_));
    merged_.fingerprint = sha256_hex(joined(plans_, "\n", &plan::Plan::fingerprint) + "\n");
    merged_.before = Value::map();
    merged_.after = Value::map();
  }

  void follow(std::optional<int>& step, std::size_t object) const {
    const int number = lookup(numbers_[object], step.value_or(0));
    step = number == 0 ? std::nullopt : std::optional(number);
  }

  void take_step(const Place& place) {
    plan::Step step = plans_[place.object].steps[static_cast<std::size_t>(place.number) - 1];
    step.n = numbers_[place.object].at(place.number);
    step.phase = static_cast<int>(merged_.totals.phases);
    for (plan::Wait& wait : step.waits_for) follow(wait.step, place.object);
    for (plan::Unprotected& unprotected : step.unprotected)
      follow(unprotected.until_step, place.object);
    const std::string& name = names_[place.object];
    step.system.set("object", name);
    step.detail = "by the operator of " + name + (step.detail.empty() ? "" : "; " + step.detail);
    merged_.steps.push_back(std::move(step));
  }

  void take_warning(plan::Warning warning, std::size_t object) {
    for (int& step : warning.steps) step = lookup(numbers_[object], step);
    std::erase(warning.steps, 0);
    plan::Warning* same = find_where(merged_.warnings, [&](const plan::Warning& other) {
      return other.code == warning.code && other.text == warning.text &&
             other.subject == warning.subject;
    });
    if (same == nullptr) {
      merged_.warnings.push_back(std::move(warning));
    } else {
      append_all(same->steps, warning.steps);
      std::ranges::sort(same->steps);
    }
  }

  void take_totals(const plan::Totals& own) {
    plan::Totals& sum = merged_.totals;
    using plan::Totals;
    for (const auto total : {&Totals::bytes, &Totals::added, &Totals::removed, &Totals::replaced,
                             &Totals::restarted, &Totals::recreated, &Totals::moved})
      add_known(sum.*total, own.*total);
    if (own.extra) {
      using plan::Peak;
      Peak extra = sum.extra.value_or(Peak{});
      for (const auto part : {&Peak::pods, &Peak::cpu_milli, &Peak::cpu_unknown_pods,
                              &Peak::memory_bytes, &Peak::memory_unknown_pods, &Peak::volume_bytes})
        add_known(extra.*part, *own.extra.*part);
      sum.extra = extra;
    }
    sum.fullest_disk_percent = std::max(sum.fullest_disk_percent, own.fullest_disk_percent);
    if (own.seconds_at_least)
      sum.seconds_at_least = std::max(sum.seconds_at_least.value_or(0), *own.seconds_at_least);
  }

  static void take_summary(Value& into, const Value& from, const std::string& name) {
    const auto* map = from.get<ValueMap>();
    if (map == nullptr) return;
    for (const auto& [key, value] : *map) into.set(name + " " + key, value);
  }

  /// What is told of waves names steps: here those of the whole.
  void take_notes(std::size_t i) {
    for (const CodedText& text : plans_[i].notes) {
      if (text.code != "wave-peak") append_once(merged_.notes, text);
    }
    const Simulation& simulation = joint_.objects[i];
    const auto number = [&](std::size_t own) {
      const auto after = numbers_[i].upper_bound(static_cast<int>(own));
      return after == numbers_[i].begin() ? 0 : std::prev(after)->second;
    };
    for (CodedText& note : wave_notes(simulation, waves_of(simulation), number)) {
      note.text = names_[i] + ": " + note.text;
      merged_.notes.push_back(std::move(note));
    }
  }

  void take_rest(std::size_t i) {
    plan::Plan& own = plans_[i];
    for (plan::Blocked& blocked : own.blocked) {
      follow(blocked.step, i);
      blocked.cause = blocked.text;
      blocked.text = names_[i] + ": " + blocked.text;
      merged_.blocked.push_back(std::move(blocked));
    }
    for (plan::Warning& warning : own.warnings) take_warning(std::move(warning), i);
    for (const CodedText& text : own.assumptions) append_once(merged_.assumptions, text);
    take_notes(i);
    for (const plan::Difference& one : plan::differences_of(own)) append_once(differences_, one);
    for (const CodedText& text : own.deferred) append_once(merged_.deferred, text);
    for (const CodedText& text : own.later) append_once(merged_.later, text);
    for (plan::Queue& queue : own.queues) {
      queue.name += " of " + names_[i];
      merged_.queues.push_back(std::move(queue));
    }
    for (plan::Weakest& weakest : own.weakest) {
      follow(weakest.step, i);
      weakest.where = names_[i] + (weakest.where.empty() ? "" : ": " + weakest.where);
      merged_.weakest.push_back(std::move(weakest));
    }
    take_totals(own.totals);
    append_all(merged_.pods, own.pods);
    // Each simulation sees the whole database, so the worst view counts.
    if (own.tolerance && merged_.tolerance) {
      using plan::FaultTolerance;
      for (const auto part :
           {&FaultTolerance::before, &FaultTolerance::lowest, &FaultTolerance::after})
        *merged_.tolerance.*part = std::min(*merged_.tolerance.*part, *own.tolerance.*part);
    }
    take_summary(merged_.before, own.before, names_[i]);
    take_summary(merged_.after, own.after, names_[i]);
  }

  const JointSimulation& joint_;
  std::vector<plan::Plan> plans_;
  std::vector<std::map<int, int>> numbers_;  ///< of each plan: old number -> new number
  std::vector<std::string> names_;
  std::vector<std::string> edited_;  ///< those whose spec changes
  std::vector<plan::Difference> differences_;
  plan::Plan merged_;
};

/// Whether a step of another object restores the missing replicas before this one deletes a pod.
/// The replay sees only the steps of one object.
bool is_healed_by_another(const std::vector<ObjectWish>& wishes, const std::vector<Place>& places,
                          std::size_t object) {
  for (const Place& place : places) {
    const TraceStep& step = *place.step;
    if (place.object == object) {
      if (step.action == Action::DeletePod || step.action == Action::DeleteResources) return false;
      continue;
    }
    const auto is_down = [&](const std::string& id) {
      const ProcessGroup* group = wishes[place.object].snapshot->find(id);
      return group != nullptr && is_stateful(group->process_class) && group->processes.empty();
    };
    const bool repairs = step.action == Action::CreatePod || step.action == Action::Exclude;
    if (is_healing_wait(step) || (repairs && std::ranges::any_of(step.targets, is_down)))
      return true;
  }
  return false;
}

}  // namespace

JointPlan plan_together(const std::vector<ObjectWish>& wishes, const PlanOptions& options) {
  const JointSimulation joint = simulate_together(wishes, options);
  JointPlan result;
  std::vector<plan::Plan> plans;
  std::vector<Place> places;
  std::vector<TraceStep> dead_ends;
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    const ObjectWish& wish = wishes[i];
    const Simulation& simulation = joint.objects[i];
    plans.push_back(plan_of(*wish.snapshot, wish.desired, options, wish.generation, simulation));
    int number = 0;
    for (const TraceStep& step : simulation.steps) {
      if (step.action == Action::Blocked) {
        dead_ends.push_back(step);
        continue;
      }
      const auto pass = static_cast<std::size_t>(std::max(1, step.pass)) - 1;
      const int turn = pass < joint.turns[i].size() ? joint.turns[i][pass] : 0;
      places.push_back({turn, i, ++number, &step});
    }
  }
  std::ranges::stable_sort(places, {}, &Place::turn);
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    Cluster snapshot = *wishes[i].snapshot;
    if (is_healed_by_another(wishes, places, i)) snapshot.database.replicas_remaining.reset();
    for (std::string& problem :
         find_broken_rules({snapshot, wishes[i].desired, options, joint.objects[i].steps}))
      result.problems.push_back(snapshot.name + ": " + std::move(problem));
  }
  result.trace = mapped(places, [](const Place& place) { return *place.step; });
  append_all(result.trace, dead_ends);
  result.plan = Merger(wishes, joint, std::move(plans)).run(places);
  check_shared_database(wishes, result.plan);

  std::vector<ObjectWish> unhindered = wishes;
  std::deque<Cluster> snapshots;
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    if (is_stopped_by_operator(*wishes[i].snapshot, joint.objects[i]))
      unhindered[i].snapshot = &snapshots.emplace_back(without_deployment(*wishes[i].snapshot));
  }
  if (!snapshots.empty()) add_hidden_findings(plan_together(unhindered, options).plan, result.plan);
  return result;
}

namespace {

/// Groups of the classes that report no servers and are not on their way out: the budget of
/// exclusions waits for them.
std::vector<std::string> silent_groups(const World& world, ClassSet classes) {
  const auto is_silent = [&](const Member& group) {
    return (classes & class_bit(group.process_class)) != 0 && !group.is_marked() &&
           group.conditions.has(Condition::MissingProcesses);
  };
  return filtered(world.groups, is_silent, &Member::id);
}

/// Automatic replacement would act on the silent groups if those that leave did not hold its slots.
bool are_slots_taken(const World& world) {
  const Replacements& rules = world.spec.automation.replacements;
  const auto held = std::ranges::count_if(world.groups, &Member::is_being_removed);
  return rules.enabled && rules.max_concurrent > 0 && held >= rules.max_concurrent;
}

/// A new pod finds no node while the pod that it replaces stands on one.
bool is_node_held(const World& world, const std::vector<std::string>& silent,
                  const std::vector<std::string>& leaving) {
  const bool is_pending = std::any_of(silent.begin(), silent.end(), [&](const std::string& id) {
    const Member* group = world.find(id);
    return group->pod && !group->pod->unschedulable.empty();
  });
  return is_pending && std::any_of(leaving.begin(), leaving.end(), [&](const std::string& id) {
           const Member* group = world.find(id);
           return group != nullptr && group->pod && !group->pod->node.empty();
         });
}

}  // namespace

std::vector<std::string> find_cycle(const World& world, const TraceStep& dead_end) {
  if (dead_end.gate != "exclude-budget" && dead_end.gate != "replacement-unschedulable") return {};
  const auto silent = silent_groups(world, dead_end.classes);
  if (silent.empty() || dead_end.targets.empty()) return {};
  if (!are_slots_taken(world) && !is_node_held(world, silent, dead_end.targets)) return {};
  return {joined(dead_end.targets, ", "), joined(silent, ", ")};
}

}  // namespace ballast::fdb
