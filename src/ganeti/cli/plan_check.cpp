// SPDX-License-Identifier: BSD-2-Clause
// A stored plan against a new snapshot.
#include "ganeti/cli/plan_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/hbal_scope.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/model/fingerprint.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/planning/tier_step.hpp"
#include "ganeti/score/metrics.hpp"
#include "plan/drift.hpp"
#include "plan/replay.hpp"
#include "plan/select.hpp"
#include "report/text/words.hpp"

namespace ballast::ganeti::cli {
namespace {

/// A recorded value as the words that were typed. A flag is one empty word.
std::vector<std::string> typed_words(const Value* value) {
  if (value == nullptr) return {};
  const auto* list = value->get<ValueList>();
  std::vector<std::string> words;
  for (const Value& one : list == nullptr ? ValueList{*value} : *list) {
    if (const auto* text = one.get<std::string>()) words.push_back(*text);
    if (const auto* number = one.get<double>()) words.push_back(fmt::format("{}", *number));
    if (const auto* whole = one.get<std::int64_t>()) words.push_back(std::to_string(*whole));
    if (one == Value(true)) words.emplace_back();
  }
  return words;
}

PlanState state_of(const PlanScene& scene, const plan::Plan& plan) {
  return {scene.snapshot.cluster, scene.snapshot.state, scene.part.nodes, scene.force, plan};
}

/// With the same snapshot the score after each step must be the one that the plan tells.
std::optional<plan::Problem> score_problem(const plan::Step& step, double score) {
  const Value* told = step.system.find("score_after");
  const auto* number = told == nullptr ? nullptr : told->get<double>();
  if (number == nullptr || *number == score) return std::nullopt;
  return plan::Problem{plan::ProblemKind::BrokenRule,
                       fmt::format("results in the score {}, but the plan records {}", shown(score),
                                   shown(*number))};
}

/// Looks at the score between the steps.
class ScoredState final : public plan::ReplayState {
 public:
  ScoredState(PlanState& state, const PlanScene& scene) : state_(state), scene_(scene) {}
  std::optional<plan::Problem> apply(const plan::Step& step) override {
    auto problem = state_.apply(step);
    // From a step that was left out on, the states are not those of the plan.
    if (problem) is_on_track_ = false;
    if (!is_on_track_ || step.subject.kind != "instance") return problem;
    return score_problem(step, full_score(state_.cluster(), state_.state(), scene_.part.nodes));
  }
  /// Steps with something at stake never reach `apply`: the states are then not those of the plan.
  [[nodiscard]] std::vector<std::string> at_stake(const plan::Step& step) override {
    auto names = state_.at_stake(step);
    if (!names.empty()) is_on_track_ = false;
    return names;
  }
  [[nodiscard]] std::vector<plan::Margin> margins() const override { return state_.margins(); }

 private:
  PlanState& state_;
  const PlanScene& scene_;
  bool is_on_track_ = true;
};

/// Passes over the steps that are made.
class RestState final : public plan::ReplayState {
 public:
  RestState(plan::ReplayState& state, const std::vector<bool>& is_done)
      : state_(state), is_done_(is_done) {}
  std::optional<plan::Problem> apply(const plan::Step& step) override {
    return is_done(step) ? std::nullopt : state_.apply(step);
  }
  [[nodiscard]] std::vector<std::string> at_stake(const plan::Step& step) override {
    return is_done(step) ? std::vector<std::string>{} : state_.at_stake(step);
  }
  [[nodiscard]] std::vector<plan::Margin> margins() const override { return state_.margins(); }

 private:
  [[nodiscard]] bool is_done(const plan::Step& step) const {
    return is_done_[static_cast<std::size_t>(step.n) - 1];
  }

  plan::ReplayState& state_;
  const std::vector<bool>& is_done_;
};

/// The inventory that the made steps leave behind, where nothing else happens.
Value expected_objects(const plan::Plan& plan, const std::vector<bool>& is_done) {
  const Value* known = plan.objects.find("instance");
  std::map<std::string, Value> instances;
  std::vector<std::string> order;
  const auto note = [&](const std::string& name, Value figures) {
    if (instances.insert_or_assign(name, std::move(figures)).second) order.push_back(name);
  };
  if (known != nullptr && known->is_map()) {
    for (const auto& [name, figures] : *known->get<ValueMap>()) note(name, figures);
  }
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    const plan::Step& step = plan.steps[i];
    if (step.subject.kind != "instance" || !step.from.is_map() || !step.to.is_map()) continue;
    const auto before = instances.find(step.subject.name);
    if (before == instances.end()) note(step.subject.name, step.from);
    if (!is_done[i]) continue;
    Value& figures = instances.at(step.subject.name);
    for (const auto& [key, node] : *step.to.get<ValueMap>()) figures.set(key, node);
  }
  Value all = Value::map();
  for (const std::string& name : order) all.set(name, instances.at(name));
  return Value::map().set("instance", std::move(all));
}

/// The nodes as they would be without the finished steps, so that what differs from the plan's
/// start has another cause. No limit applies, because others may have used the freed capacity.
Value summary_without(const plan::Plan& plan, const PlanScene& scene,
                      const std::vector<bool>& is_done) {
  Cluster cluster = scene.snapshot.cluster;
  State state = scene.snapshot.state;
  plan::Plan made = plan;
  plan::keep_steps(made, is_done);
  const StepResolver resolver(cluster);
  const plan::Plan back = reversed_plan(cluster, made).value_or(plan::Plan{});
  for (const plan::Step& step : back.steps) {
    const auto undo = resolver.resolve(step);
    if (!undo) continue;
    if (!undo->node.is_none()) {
      cluster.nodes[undo->node.index()].is_offline = step.action == kPowerOff;
    } else if (undo->tier) {
      apply_tier(cluster, state, undo->instance, *undo->tier, undo->to.secondary);
    } else if (auto effect = evaluate_unchecked(cluster, state, undo->instance, undo->move)) {
      apply(state, undo->instance, std::move(*effect));
    }
  }
  return node_summary(cluster, state, scene.part);
}

/// A plan without an inventory (an old one) knows only the instances of its steps.
std::vector<plan::Drift> object_drift(const plan::Plan& plan, const PlanScene& scene,
                                      const std::vector<bool>& is_done) {
  const Value found = instance_inventory(scene.snapshot.cluster, scene.snapshot.state, scene.part);
  std::vector<plan::Drift> drifts = plan::find_object_drift(expected_objects(plan, is_done), found);
  const bool has_inventory = plan.objects.find("instance") != nullptr;
  std::erase_if(drifts, [&](const plan::Drift& drift) {
    if (has_inventory) return false;
    return drift.planned.is_null();
  });
  return drifts;
}

/// A plan of hail and its document: read as hail reads it, each instance attached once. (As a
/// source of the other tools, documents keep the reference's double attachment.)
OrExit<Snapshot> read_as_answered(const Settings& settings, Output& output) {
  const LoadSettings& load = settings.load;
  if (!load.utilisation_files.empty() || load.monitoring || load.monitoring_file ||
      !load.exclusion_prefixes.empty()) {
    return std::unexpected(
        output.wrong_usage("--dynu-file, --mond, --mond-data and --exclusion-tags cannot be used "
                           "with -I for a plan of hail"));
  }
  auto document = read_request_file(*settings.source.allocator_file, load, {}, output);
  if (!document) return std::unexpected(document.error());
  return std::move(document->snapshot);
}

OrExit<Snapshot> read_snapshot(const plan::Plan& plan, Settings settings, Output& output) {
  settings.load.recovers = plan.tool == "hbal";
  const SourceSettings& source = settings.source;
  const bool is_only_document = source.allocator_file && !source.text_file && !source.luxi_socket &&
                                source.rapi_address.empty();
  const bool is_answer = plan.options.find("request") != nullptr;
  return is_only_document && is_answer ? read_as_answered(settings, output)
                                       : load_snapshot(settings, output);
}

/// The groups that the plan records, or the whole cluster if it records none.
OrExit<Part> planned_part(const plan::Plan& plan, const Snapshot& snapshot, Output& output) {
  const Cluster& cluster = snapshot.cluster;
  std::vector<std::string> names = typed_words(plan.cluster.find("group"));
  append_all(names, typed_words(plan.cluster.find("groups")));
  if (names.empty()) return whole_part(cluster);

  std::vector<GroupId> groups;
  for (const std::string& name : names) {
    const auto is_planned = [&](const Group& known) { return is_called(known, name); };
    if (std::ranges::none_of(cluster.groups, is_planned)) {
      return std::unexpected(output.fail_at(
          {fmt::format("the plan is for the node group {}, which this snapshot does not have",
                       quoted(name)),
           {}}));
    }
    auto part = choose_group(snapshot, name, output);
    if (!part || names.size() == 1) return part;
    groups.push_back(part->group);
  }
  return part_of_groups(snapshot, groups);
}

OrExit<PlanScene> scene_of(const plan::Plan& plan, OrExit<Snapshot> snapshot,
                           const Settings& settings, Output& output) {
  if (!snapshot) return std::unexpected(snapshot.error());
  if (const auto unique = need_unique_names(*snapshot, output); !unique)
    return std::unexpected(unique.error());
  if (const auto limited = apply_limits(*snapshot, settings.limits, output); !limited)
    return std::unexpected(limited.error());
  auto part = settings.group ? choose_group(*snapshot, settings.group, output)
                             : planned_part(plan, *snapshot, output);
  if (!part) return std::unexpected(part.error());
  const Value* forced = plan.options.find("ignore-soft-errors");
  const bool force =
      settings.request.options.ignore_soft_errors || (forced != nullptr && *forced == Value(true));
  std::string mark = fingerprint(snapshot->cluster, snapshot->state);
  return PlanScene{std::move(*snapshot), std::move(*part), std::move(mark), force};
}

bool is_in_plan(const plan::Plan& plan, const Node& node) {
  return plan.before.find(node.name) != nullptr;
}

/// A snapshot that hplan after or -S has written has the plan's simulated nodes already. Loading
/// has then added more of them, under names that the plan does not know.
void drop_repeated_nodes(const plan::Plan& plan, const std::vector<std::string>& specifications,
                         Snapshot& snapshot) {
  const auto added = added_nodes(snapshot.cluster, specifications);
  const auto is_repeated = [&](const Node& node) {
    return !is_in_plan(plan, node) &&
           std::ranges::any_of(snapshot.cluster.nodes, [&](const Node& peer) {
             return peer.group == node.group && is_in_plan(plan, peer);
           });
  };
  if (std::ranges::none_of(added, is_repeated)) return;

  const std::size_t count = snapshot.cluster.nodes.size() - added.size();
  keep_first_nodes(snapshot.cluster, snapshot.state, count);
}

/// The real nodes have other names than the simulated ones, so the plan's steps never become valid.
void warn_of_simulated_nodes(const plan::Plan& plan, const PlanScene& scene, Output& output) {
  const auto* planned = plan.before.get<ValueMap>();
  if (planned == nullptr || plan.options.find("add-node") == nullptr) return;
  const Cluster& cluster = scene.snapshot.cluster;

  std::vector<std::string> missing;
  for (const auto& entry : *planned) {
    if (!contains(cluster.nodes, entry.first, &Node::name)) missing.push_back(entry.first);
  }
  const auto unknown = filtered(
      scene.part.nodes, [&](NodeId id) { return !is_in_plan(plan, cluster[id]); },
      [&](NodeId id) { return cluster[id].name; });

  if (!missing.empty()) {
    output.note(
        fmt::format("Warning: the plan was made with --add-node, and the snapshot lacks {}. When "
                    "the real nodes "
                    "exist, make a new plan without that option.\n",
                    report::one_line(listed(missing))));
  } else if (!unknown.empty()) {
    output.note(
        fmt::format("Warning: the nodes of --add-node count in addition to {}, which the plan does "
                    "not know. If "
                    "the real nodes exist now, make a new plan without that option.\n",
                    listed(unknown)));
  }
}

}  // namespace

OrExit<PlanScene> load_scene(const plan::Plan& plan, const Settings& settings, Output& output) {
  return scene_of(plan, read_snapshot(plan, settings, output), settings, output);
}

OrExit<PlanScene> load_recorded_scene(const plan::Plan& plan, const Settings& settings,
                                      Output& output) {
  Settings recorded = with_recorded_options(plan, settings, output);
  auto snapshot = read_snapshot(plan, recorded, output);
  if (snapshot) {
    drop_repeated_nodes(plan, recorded.limits.added_nodes, *snapshot);
    apply_recorded_names(plan, *snapshot, recorded.limits, output);
  }

  auto scene = scene_of(plan, std::move(snapshot), recorded, output);
  if (scene) warn_of_simulated_nodes(plan, *scene, output);
  if (!scene || !settings.source.luxi_socket) return scene;

  auto faults = read_mirror_faults(plan, *scene, settings.source);
  if (!faults) return std::unexpected(output.fail_at(faults.error()));
  scene->mirror_faults = std::move(*faults);
  return scene;
}

OrExit<PlanScene> load_simulated_scene(const plan::Plan& plan, const Settings& settings,
                                       Output& output) {
  Settings simulated = settings;
  simulated.limits.added_nodes = typed_words(plan.options.find("add-node"));
  auto scene = load_recorded_scene(plan, simulated, output);
  if (!scene) return scene;

  // A text snapshot has one column for both roles.
  for (const Node& node : scene->snapshot.cluster.nodes) {
    if (!node.is_master || !node.is_offline) continue;
    output.note(fmt::format(
        "Warning: {} is written as offline, so the snapshot has no master; hroller needs -f.\n",
        node.alias));
  }
  return scene;
}

report::PlanCheck check_plan(const plan::Plan& plan, const PlanScene& scene) {
  return check_plan_from(plan, scene, 0);
}

report::PlanCheck check_plan_from(const plan::Plan& plan, PlanScene scene, int made) {
  Snapshot& snapshot = scene.snapshot;
  report::PlanCheck check;
  check.fingerprint = scene.fingerprint;
  const Continuation next = continuation_of(snapshot.cluster, snapshot.state, plan, made);
  const PlanProgress& progress = next.progress;
  check.drifts = plan::find_drift(plan.before, summary_without(plan, scene, progress.is_done));
  check.objects = object_drift(plan, scene, progress.is_done);
  check.problems = unsynced_steps(plan, scene, next);
  check.sync_unknown = unconfirmed_copies(plan, scene, progress.is_done);
  plan::Plan left = next.plan;
  for (std::size_t i = 0; i < progress.is_done.size(); ++i) {
    if (!progress.is_done[i]) continue;
    if (!contains(check.problems, plan.steps[i].n, &plan::StepProblem::step))
      check.made.push_back(plan.steps[i].n);
    left.steps[i].unprotected.clear();
  }
  PlanState state = state_of(scene, plan);
  ScoredState scored(state, scene);
  // A plan for several groups has no score, and each of its steps records that of its group.
  const bool is_same = plan.fingerprint == scene.fingerprint && plan.score;
  RestState rest(is_same ? static_cast<plan::ReplayState&>(scored) : state, progress.is_done);
  plan::ReplayReport replayed = plan::replay(left, rest);
  append_all(check.problems, replayed.problems);
  for (const int n : next.interrupted) {
    const auto index = static_cast<std::size_t>(n) - 1;
    if (left.steps[index].commands == plan.steps[index].commands ||
        contains(check.problems, n, &plan::StepProblem::step))
      continue;
    check.problems.push_back(
        {n, {plan::ProblemKind::OtherState, "is partly done; hplan resume finishes it"}});
  }
  std::ranges::stable_sort(check.problems, {}, &plan::StepProblem::step);
  check.weakest = plan::weakest_moments(left, std::move(replayed.weakest));
  return check;
}

namespace {

bool ends_mirrored(const plan::Step& step) { return step.to.find("secondary") != nullptr; }

bool fills_mirror(const plan::Step& step) {
  return ends_mirrored(step) && step.cost.bytes.value_or(0) > 0;
}

/// Whether the instance of `step` is on the nodes that `end` of one of its steps names.
bool is_at_some(const plan::Plan& plan, const PlanScene& scene, const plan::Step& step,
                Value plan::Step::* end) {
  const Cluster& cluster = scene.snapshot.cluster;
  const auto index = resolve_name(cluster.instances, step.subject.name);
  if (!index) return false;
  const Value now = placement_value(cluster, scene.snapshot.state[InstanceId(*index)]);
  return std::ranges::any_of(plan.steps, [&](const plan::Step& one) {
    return one.subject == step.subject && one.*end == now;
  });
}

}  // namespace

Result<std::vector<MirrorFault>> read_mirror_faults(const plan::Plan& plan, const PlanScene& scene,
                                                    const SourceSettings& source) {
  std::vector<std::string> names;
  for (const plan::Step& step : plan.steps) {
    if (ends_mirrored(step) && (is_at_some(plan, scene, step, &plan::Step::to) ||
                                !is_at_some(plan, scene, step, &plan::Step::from)))
      append_once(names, step.subject.name);
  }
  const std::chrono::seconds timeout(source.timeout_seconds);
  const LuxiMaster master(source.luxi_socket.value_or(""), timeout,
                          static_cast<std::size_t>(source.most_answer_bytes));
  return find_mirror_faults(master, names, timeout);
}

std::vector<plan::StepProblem> unsynced_steps(const plan::Plan& plan, const PlanScene& scene,
                                              const Continuation& rest) {
  const std::vector<bool>& is_done = rest.progress.is_done;
  std::vector<plan::StepProblem> problems;
  if (!scene.mirror_faults) return problems;
  for (const MirrorFault& fault : *scene.mirror_faults) {
    const plan::Step* last = nullptr;
    for (std::size_t i = 0; i < plan.steps.size(); ++i) {
      const plan::Step& step = plan.steps[i];
      if (step.subject.name != fault.instance || !ends_mirrored(step)) continue;
      if (is_tier_change(step.action) && contains(rest.interrupted, step.n)) continue;
      const bool is_halfway = last == nullptr && fault.kind != MirrorFault::Kind::NodeOffline &&
                              !is_at_some(plan, scene, step, &plan::Step::from);
      if (is_done[i] || is_halfway) last = &step;
    }
    // A failover from an offline node is not meant to leave a mirror.
    if (last == nullptr || (fault.kind == MirrorFault::Kind::NodeOffline && !fills_mirror(*last)))
      continue;
    problems.push_back({last->n,
                        {plan::ProblemKind::OtherState,
                         fmt::format("is not done: {}. {}", fault.text, fault.advice)}});
  }
  std::ranges::sort(problems, {}, &plan::StepProblem::step);
  return problems;
}

std::vector<int> unconfirmed_copies(const plan::Plan& plan, const PlanScene& scene,
                                    const std::vector<bool>& is_done) {
  std::vector<int> numbers;
  for (std::size_t i = 0; i < plan.steps.size() && !scene.mirror_faults; ++i) {
    if (is_done[i] && fills_mirror(plan.steps[i])) numbers.push_back(plan.steps[i].n);
  }
  return numbers;
}

namespace {

void warn_of_skipped(std::string_view option, std::string_view word, std::string_view why,
                     Output& output) {
  output.note(fmt::format("Warning: the plan was made with --{} {}, which is not applied: {}\n",
                          option, quoted(word), why));
}

void reapply(const ballast::cli::Option& option, const std::string& word, Output& output) {
  // A recorded pipe or terminal would block, or yield other data than the planner read.
  std::error_code ignored;
  if (option.completion == "file" && (word == "-" || word.starts_with("/dev/") ||
                                      !std::filesystem::is_regular_file(word, ignored)))
    return warn_of_skipped(option.name, word, "there is no such file; give the option again",
                           output);
  const bool is_bare =
      option.takes == Takes::Nothing || (option.takes != Takes::Value && word.empty());
  const Status applied = is_bare ? option.apply(std::nullopt) : option.apply(word);
  if (!applied) warn_of_skipped(option.name, word, applied.error().message, output);
}

void reapply_row(const plan::Plan& plan, const Option& row, Output& output) {
  std::vector<std::string> words = typed_words(plan.options.find(row.name));
  if (!row.second_key.empty() && row.second_key != kOwnRulesKey)
    append_all(words, typed_words(plan.options.find(row.second_key)));
  if (row.list == ListKind::Joined && !words.empty()) words = {join(words, ",")};
  for (const std::string& word : words) reapply(row, word, output);
}

void reapply_rules(const plan::Plan& plan, const OptionTable& table, Output& output) {
  for (const std::string& rule : typed_words(plan.options.find(kOwnRulesKey))) {
    for (const Option& row : table) {
      const std::string prefix = fmt::format("--{} ", row.name);
      if (row.in_plan == InPlan::Reapplied && row.second_key == kOwnRulesKey &&
          rule.starts_with(prefix))
        reapply(row, rule.substr(prefix.size()), output);
    }
  }
}

/// The recorded names that still exist, as indices.
template <class Named>
std::vector<std::size_t> still_there(const plan::Plan& plan, std::string_view option,
                                     const std::vector<Named>& all, Output& output) {
  std::vector<std::size_t> found;
  for (const std::string& name : typed_words(plan.options.find(option))) {
    if (const auto index = resolve_name(all, name)) {
      found.push_back(*index);
    } else {
      warn_of_skipped(option, name, "the snapshot has no such name", output);
    }
  }
  return found;
}

}  // namespace

bool is_reapplied_option(std::string_view key) {
  Settings unused;
  return std::ranges::any_of(shared_table(unused), [&](const Option& row) {
    return (row.in_plan == InPlan::Reapplied || row.in_plan == InPlan::ReappliedByName) &&
           ((row.value && row.name == key) || (row.second_value && row.second_key == key));
  });
}

Settings with_recorded_options(const plan::Plan& plan, Settings settings, Output& output) {
  const Value given = shaping_options(settings);
  const bool wants_daemons = settings.load.monitoring;
  const OptionTable table = shared_table(settings);
  for (const Option& row : table) {
    const std::string& name = row.name;
    if (row.in_plan != InPlan::Reapplied || !row.value || given.find(name) != nullptr) continue;
    // An option may be given with its default value. A repeated one cannot, and --reserve
    // memory=SIZE must not replace the recorded reserves of storage units.
    if (row.list != ListKind::Repeated && contains(settings.given_options, name)) continue;
    // A text snapshot has its own storage units.
    if (name == "storage-from" && settings.source.text_file) continue;
    reapply_row(plan, row, output);
  }
  if (given.find(kOwnRulesKey) == nullptr) reapply_rules(plan, table, output);
  // The host names come from the snapshot, but only the user may decide to contact them.
  LoadSettings& load = settings.load;
  if (load.monitoring && !wants_daemons && !load.monitoring_file) {
    load.monitoring = false;
    output.note(
        "Warning: the plan was made with --mond, which is not applied: a plan file cannot make "
        "hplan contact the monitoring daemons; give the option again\n");
  }
  return settings;
}

void apply_recorded_names(const plan::Plan& plan, Snapshot& snapshot, LimitSettings& limits,
                          Output& output) {
  Cluster& cluster = snapshot.cluster;
  for (const std::size_t node : still_there(plan, "offline", cluster.nodes, output))
    limits.offline_nodes.push_back(cluster.nodes[node].name);
  if (plan.options.find("select-instances") != nullptr) {
    const auto selected = still_there(plan, "select-instances", cluster.instances, output);
    for (std::size_t i = 0; i < cluster.instances.size(); ++i) {
      if (std::ranges::find(selected, i) == selected.end()) cluster.instances[i].is_movable = false;
    }
  }
  for (const std::size_t i : still_there(plan, "exclude-instances", cluster.instances, output))
    cluster.instances[i].is_movable = false;
}

}  // namespace ballast::ganeti::cli
