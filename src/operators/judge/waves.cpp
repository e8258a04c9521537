// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/waves.hpp"

#include <algorithm>
#include <cassert>
#include <map>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/version.hpp"
#include "kube/evictions.hpp"
#include "kube/volume_binder.hpp"
#include "operators/judge/outage.hpp"
#include "operators/judge/roll_findings.hpp"
#include "operators/plan/grouping.hpp"
#include "plan/effects.hpp"
#include "plan/gate.hpp"
#include "report/pool.hpp"
#include "report/text/words.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::operators {
namespace {

using WaveTest = std::function<bool(const NameSet&)>;

/// The nodes if they pass, or else the first half, quarter or smaller part that does. Empty if not
/// even a single node passes.
NameSet passing_part(const NameSet& nodes, const WaveTest& passes) {
  if (nodes.empty() || passes(nodes)) return nodes;
  if (nodes.size() == 1) return {};
  const auto middle = std::next(nodes.begin(), std::ssize(nodes) / 2);
  NameSet part = passing_part({nodes.begin(), middle}, passes);
  return part.empty() ? passing_part({middle, nodes.end()}, passes) : part;
}

/// The nodes of a roll that run no database pod.
struct SpareNodes {
  /// An evicted pod could start on them. Their own pods, if any, are in namespaces that use no
  /// other spare node, so one wave for all of them stops no application as a whole.
  NameSet empty;
  std::map<std::string, NameSet> others;  ///< with the namespaces of the pods that a drain evicts
};

SpareNodes spare_nodes(const Pool& pool, const NameSet& nodes, const PoolPlacement& placement) {
  NameSet occupied;
  for (const auto& database : pool.databases) occupied.insert_range(database->facts().nodes);
  SpareNodes spare;
  for (const std::string& node : nodes) {
    if (!occupied.contains(node)) spare.others[node];
  }

  std::map<std::string, int> nodes_of_namespace;
  for (const kube::PodPointer& pod : pool.objects.pods) {
    const auto node = spare.others.find(pod->node);
    if (node != spare.others.end() && kube::is_drained(*pod) &&
        node->second.insert(pod->name_space).second)
      ++nodes_of_namespace[pod->name_space];
  }

  const auto is_shared = [&](const std::string& name) { return nodes_of_namespace.at(name) > 1; };
  NameSet idle;
  for (const kube::Machine& node : pool.objects.nodes) {
    const auto found = spare.others.find(node.name);
    if (found != spare.others.end() && std::ranges::none_of(found->second, is_shared))
      idle.insert(node.name);
  }
  spare.empty = placement.destinations(std::move(idle), nodes);
  for (const std::string& node : spare.empty) spare.others.erase(node);
  return spare;
}

class RollPlanner {
 public:
  RollPlanner(Pool pool, NameSet nodes, RollSettings settings, bool is_saved = false)
      : pool_(std::move(pool)),
        nodes_(std::move(nodes)),
        allows_unsafe_(settings.allows_unsafe),
        node_minutes_(settings.node_minutes),
        judge_(pool_, nodes_, {.allows_unsafe = allows_unsafe_, .is_saved = is_saved}) {
    plan_.system = plan::System::Pool;
    for (const auto& database : pool_.databases) add_database(*database);
    for (const UnreadDatabase& one : pool_.unread) {
      if (!one.nodes || !common_nodes(*one.nodes, nodes_).empty())
        block_database(
            one.label,
            block_with_fix("B-DATABASE-UNREAD", "its state could not be read: " + one.reason,
                           "check that the plugin may list its objects and exec into its pods, or "
                           "leave out its nodes with --selector"));
    }
    is_halted_ = !plan_.blocked.empty();
    add_nodes();
  }

  plan::Plan search(std::size_t most) {
    if (!is_halted_) halt_for_prepared_nodes(most);
    if (is_halted_) return finish();
    NameSet left = usable_nodes();
    if (const Obstacle limit = left.empty() ? std::nullopt : judge_.obstacle(left))
      several_waves_ = "with all nodes in one wave, " + limit->text;

    // In a single wave, no pod can restart twice. A running script relies on that wave staying
    // whole.
    bool is_fewest = true;
    if (left.size() > most || !several_waves_.empty() || harmless_part(left) != left) {
      add_empty_waves(left, most, is_fewest);
      std::erase_if(left, [&](const std::string& node) { return planned_.contains(node); });
    }

    // Moved pods can spoil the waves that were planned for later. Those nodes wait for a new round.
    while (!left.empty()) {
      const NameSet open = nodes_without_obstacle(left);
      if (open.empty()) return plan_without_waves(*left.begin());
      const std::size_t done = planned_.size();
      for (const NameSet& group : grouped(open, most, is_fewest)) {
        if (const NameSet wave = harmless_part(group); !wave.empty()) add_wave(wave);
      }
      if (planned_.size() == done)
        add_wave(
            {std::ranges::min(open, {}, [&](const auto& node) { return judge_.harm_of({node}); })});
      std::erase_if(left, [&](const std::string& node) { return planned_.contains(node); });
    }

    if (!several_waves_.empty()) plan_.notes.push_back({"N-SEVERAL-WAVES", several_waves_});
    if (!is_fewest)
      plan_.notes.push_back(
          {"N-SEARCH-LIMIT", "the search reached its limit, so fewer waves may be possible"});
    return finish();
  }

  plan::Plan follow(const std::vector<report::PlannedWave>& waves,
                    const std::vector<plan::Blocked>& blocked) {
    if (is_halted_) return finish();
    for (const report::PlannedWave& wave : waves) {
      const NameSet nodes = common_nodes({wave.nodes.begin(), wave.nodes.end()}, nodes_);
      if (!nodes.empty()) add_wave(nodes);
    }
    // The saved plan does not reach the nodes that it has left out, even if they could go down now.
    append_all(plan_.blocked, blocked);
    return finish();
  }

  LiveWave plan_live(const RollFacts& recorded) {
    const NameSet present = known_nodes(pool_);
    first_wave_.push_back({FactKind::Present, {present.begin(), present.end()}});
    if (!contains(recorded, FactKind::Node, &RollFact::kind))
      return {search(nodes_.size()), first_wave_};

    for (const RollFact& fact : recorded) {
      if (fact.kind == FactKind::Pod) findings_.expect_outage(join(fact.words, "/"));
    }
    add_wave(nodes_);
    return {finish(), first_wave_};
  }

 private:
  void block_database(const std::string& label, plan::Blocked blocked) {
    affected_.insert(label);
    blocked.text.insert(0, label + ": ");
    blocked.subject = {"cluster", label, ""};
    plan_.blocked.push_back(std::move(blocked));
  }

  /// Nodes that somebody has prepared are no obstacle only if they go down with all the others.
  void halt_for_prepared_nodes(std::size_t most) {
    for (const PoolDatabase* database : databases_) {
      const DatabaseFacts& facts = database->facts();
      NameSet others = nodes_;
      for (const judge::Condition& one : facts.diagnosis.conditions) others.erase(one.node);
      if (others == nodes_ || (nodes_.size() <= most && !judge_.obstacle(nodes_))) continue;
      for (plan::Blocked& blocked : judge::blocks_of(facts.diagnosis, others))
        block_database(facts.label(), std::move(blocked));
    }
    is_halted_ = !plan_.blocked.empty();
  }

  void add_database(PoolDatabase& database) {
    const DatabaseFacts& facts = database.facts();
    if (common_nodes(facts.nodes, nodes_).empty()) return;
    affected_.insert(facts.label());
    std::string loss = database.loss_at_once(nodes_);
    if (!loss.empty()) first_wave_.push_back({FactKind::Loss, {facts.label()}});
    findings_.add_loss(facts.label(), std::move(loss));
    for (plan::Blocked& blocked : judge::blocks_of(facts.diagnosis, nodes_))
      block_database(facts.label(), std::move(blocked));
    for (const PoolDatabase* other : databases_) {
      if (stands_for(other->facts(), facts)) prepared_elsewhere_.insert(facts.label());
    }
    databases_.push_back(&database);
  }

  void add_nodes() {
    for (const kube::Machine& node : pool_.objects.nodes) {
      if (node.unschedulable) cordoned_.insert(node.name);
      if (!nodes_.contains(node.name) || !kube::is_control_plane(node.labels)) continue;
      if (const auto loss = kube::control_plane_loss(pool_.objects.nodes, {node.name}))
        findings_.add_pool_failure("control-plane", loss->text);
    }
  }

  [[nodiscard]] NameSet nodes_without_obstacle(NameSet nodes) const {
    // usable_nodes() has checked them for the first wave.
    if (planned_.empty()) return nodes;
    std::erase_if(nodes,
                  [&](const std::string& node) { return judge_.obstacle({node}).has_value(); });
    return nodes;
  }

  /// The fewest waves for the nodes, if no pod moved. Each node must be able to go down alone.
  [[nodiscard]] std::vector<NameSet> grouped(const NameSet& nodes, std::size_t most,
                                             bool& is_fewest) const {
    const std::vector<std::string> names(nodes.begin(), nodes.end());
    const auto named = [&](const NodeGroup& group) {
      NameSet members;
      for (const std::size_t i : group) members.insert(names[i]);
      return members;
    };
    const auto index_of_node = [&](const std::string& node) {
      return static_cast<std::size_t>(std::ranges::lower_bound(names, node) - names.begin());
    };

    const std::vector<WaveRule> rules = judge_.rules_for(nodes);
    const auto constraints = mapped(rules, [&](const WaveRule& rule) {
      return WaveConstraint{mapped(rule.nodes, index_of_node),
                            [&](const NodeGroup& group) { return !rule.obstacle(named(group)); }};
    });
    const Grouping grouping = group_nodes(names.size(), constraints, most);
    is_fewest = is_fewest && grouping.is_fewest;
    return mapped(grouping.waves, named);
  }

  /// An evicted pod prefers an empty node, and would restart again if that node came later.
  void add_empty_waves(const NameSet& nodes, std::size_t most, bool& is_fewest) {
    SpareNodes spare = spare_nodes(pool_, nodes, judge_.placement());
    for (NameSet wave : grouped(spare.empty, most, is_fewest)) {
      // Other nodes without a database pod join the wave, which may save a later one.
      NameSet namespaces;
      std::erase_if(spare.others, [&](const auto& other) {
        const auto& [node, own] = other;
        if (wave.size() >= most || !common_nodes(namespaces, own).empty()) return false;
        wave.insert(node);
        if (judge_.obstacle(wave)) {
          wave.erase(node);
          return false;
        }
        namespaces.insert_range(own);
        return true;
      });
      if (const NameSet part = harmless_part(wave); !part.empty()) add_wave(part);
    }
  }

  /// As many of the nodes as can go down next without a lasting loss for any database.
  NameSet harmless_part(const NameSet& group) {
    NameSet wave = group;
    if (judge_.obstacle(wave)) {
      wave.clear();
      for (const std::string& node : group) {
        wave.insert(node);
        if (judge_.obstacle(wave)) wave.erase(node);
      }
    }

    // The evicted pods may need the other nodes of the wave.
    NameSet part = passing_part(
        wave, [&](const NameSet& nodes) { return judge_.harm_of(nodes) == Harm::None; });
    if (part != wave && several_waves_.empty())
      several_waves_ = "with all nodes in one wave, the evicted pods would crowd the other nodes";
    return part;
  }

  /// The waves so far have crowded the node with so many pods that it cannot go down. They would
  /// leave the roll stuck, so the plan has none of them.
  plan::Plan plan_without_waves(const std::string& node) {
    plan::Blocked blocked = block_with_fix(
        "B-NO-SAFE-ORDER",
        fmt::format("no order of waves is safe, because evicted pods stay on the nodes where they "
                    "start again. After the drain of {}, {} could not go down: {}",
                    listed(mapped(planned_, std::identity()), 3), node,
                    judge_.obstacle({node}).value().text),
        kPlacementFix);
    blocked.subject = {"node", node, ""};
    first_wave_.clear();

    RollPlanner halted(std::move(pool_), nodes_, {allows_unsafe_, node_minutes_});
    halted.plan_.blocked = std::move(plan_.blocked);
    halted.plan_.blocked.push_back(std::move(blocked));
    return halted.finish();
  }

  /// Blocks the nodes that cannot even go down alone, and returns the others.
  NameSet usable_nodes() {
    NameSet usable;
    std::vector<std::pair<plan::Blocked, std::vector<std::string>>> causes;
    for (const std::string& node : nodes_) {
      const Obstacle found = judge_.obstacle({node});
      if (!found) {
        usable.insert(node);
      } else if (auto* same =
                     find_where(causes, [&](const auto& one) { return one.first == *found; })) {
        same->second.push_back(node);
      } else {
        causes.push_back({*found, {node}});
      }
    }
    for (auto& [blocked, nodes] : causes) {
      // The summary shows the blocks of one cause once.
      blocked.cause = fmt::format("{} cannot go down: {}", listed(nodes, 3), blocked.text);
      for (const std::string& node : nodes) {
        blocked.subject = {"node", node, ""};
        plan_.blocked.push_back(blocked);
      }
    }
    return usable;
  }

  /// The wait would never end for a lack of replicas that the wave does not touch.
  [[nodiscard]] static bool awaits_replication(const DatabaseFacts& facts) {
    return !facts.diagnosis.has(judge::Kind::ReplicasMissing) &&
           !facts.diagnosis.has(judge::Kind::ReplicasUnverified);
  }

  [[nodiscard]] static Task replication_wait(const DatabaseFacts& facts) {
    return {"wait",
            {{"cluster", facts.label(), ""}},
            "the next wave needs the full fault tolerance",
            {},
            {plan::json_gate(
                facts.label() + " is fully replicated",
                fmt::format("kubectl ballast analyze {} -n {} --no-nodes --json 2>/dev/null",
                            shell_word(facts.resource), shell_word(facts.name_space)),
                ".summary | .is_fully_replicated and .coordinators_reachable == .coordinators")}};
  }

  [[nodiscard]] Task budget_wait(const NameSet& nodes) const {
    Task task{"wait", {}, "the next wave needs their evictions"};
    for (const kube::Allowance* one : judge_.evictions().allowances_on(nodes)) {
      const kube::ObjectMeta& meta = one->budget->meta;
      // Kubernetes allows spaces in this name. The script of release 0.6.0 searches each command
      // for the words of kubectl exec, and would run what it finds between them.
      const std::string name = joined(split(plan::jq_text(meta.name), ' '), "\\u0020");
      task.subjects.push_back({"budget", one->name(), ""});
      task.done_when.push_back(plan::json_gate(
          fmt::format("the pods of PodDisruptionBudget {} are Ready", one->name()),
          fmt::format("kubectl -n {} get poddisruptionbudgets -o json",
                      shell_word(meta.name_space)),
          fmt::format("all(.items[] | select(.metadata.name == {}).status; .disruptionsAllowed >= "
                      "{} or .currentHealthy >= .expectedPods)",
                      name, one->now)));
    }
    return task;
  }

  void add_wave(const NameSet& nodes) {
    assert(!nodes.empty() && common_nodes(nodes, planned_).empty());
    planned_.insert(nodes.begin(), nodes.end());
    WaveWriter writer(plan_, static_cast<int>(++plan_.totals.phases));
    NameSet open = nodes;
    std::erase_if(open, [&](const std::string& node) { return cordoned_.contains(node); });
    writer.cordon(open);

    // Both depend on where the pods run before the wave.
    Obstacle obstacle = judge_.broken_rule(nodes);
    Task budgets = budget_wait(nodes);
    JudgedOutage outage = judge_.judge(nodes);
    if (!obstacle) obstacle = outage.obstacle();
    std::vector<JudgedPart>& parts = outage.parts;
    const auto margins = filtered(
        parts, [](const JudgedPart& judged) { return judged.part.margin.has_value(); },
        [](const JudgedPart& judged) {
          const WavePart& part = judged.part;
          return judged.facts.label() +
                 (part.margin < 0 ? " is down"
                                  : " then tolerates the failure of " + part.margin_text);
        });

    // Maintenance mode expires, so it starts after the slow preparations of the other databases.
    std::stable_partition(parts.begin(), parts.end(), [](const JudgedPart& judged) {
      return !contains(judged.part.procedure.preparations, "start-maintenance", &Task::action);
    });
    for (const JudgedPart& judged : parts) {
      if (!prepared_elsewhere_.contains(judged.facts.label()))
        add_procedure(judged.facts, judged.part.procedure, writer);
    }
    for (const JudgedPart& judged : parts) {
      if (awaits_replication(judged.facts)) writer.complete(replication_wait(judged.facts));
    }
    if (!budgets.subjects.empty()) writer.complete(std::move(budgets));
    record_wave(nodes, std::move(obstacle), parts,
                writer.end_with_steps(nodes, join(margins, "; ")));
    if (node_minutes_)
      add_known(plan_.totals.seconds_at_least,
                60 * *node_minutes_ + writer.procedure().settling_seconds);

    if (plan_.totals.phases > 1) return;
    add_node_facts(nodes, writer.procedure().settling_seconds);
    for (const JudgedPart& judged : parts)
      add_database_facts(nodes, judged.facts, judged.part.procedure);
  }

  void add_node_facts(const NameSet& nodes, int settling_seconds) {
    for (const std::string& node : nodes) {
      first_wave_.push_back({FactKind::Node, {node}});
      first_wave_.push_back({FactKind::Label, {node}});
      if (!cordoned_.contains(node)) first_wave_.push_back({FactKind::Cordon, {node}});
    }
    for (const kube::Allowance* allowance : evictions_.allowances_on(nodes)) {
      const kube::ObjectMeta& meta = allowance->budget->meta;
      first_wave_.push_back(
          {FactKind::Budget, {meta.name_space, meta.name, std::to_string(allowance->now)}});
    }

    if (settling_seconds > 0)
      first_wave_.push_back({FactKind::Settling, {std::to_string(settling_seconds)}});
    for (const auto& [seconds, effect] : deadlines_) {
      first_wave_.push_back({FactKind::Deadline, {std::to_string(seconds)}});
      for (const std::string_view word : split(effect, ' '))
        first_wave_.back().words.emplace_back(word);
    }
  }

  void add_database_facts(const NameSet& nodes, const DatabaseFacts& database,
                          const Procedure& procedure) {
    for (const auto& [pod, node] : database.pods) {
      if (nodes.contains(node)) first_wave_.push_back({FactKind::Pod, {database.name_space, pod}});
    }

    RollFacts facts;
    if (!prepared_elsewhere_.contains(database.label())) facts = procedure.facts;
    if (awaits_replication(database)) facts.push_back({FactKind::Replication});
    if (auto pods = spare_clients(database, nodes); !pods.empty()) {
      pods.insert(pods.begin(), database.client_program);
      facts.push_back({FactKind::Clients, std::move(pods)});
    }
    for (RollFact& fact : facts) fact.words.insert(fact.words.begin(), database.label());
    append_all(first_wave_, facts);
  }

  void add_procedure(const DatabaseFacts& facts, Procedure procedure, WaveWriter& writer) {
    const auto labelled = [&](Task task) {
      for (plan::Subject& subject : task.subjects) subject.group = facts.label();
      return task;
    };
    deadlines_.merge(procedure.deadlines);
    for (Task& task : procedure.preparations) writer.prepare(labelled(std::move(task)));
    for (Task& task : procedure.restorations) writer.restore(labelled(std::move(task)));
    for (Task& task : procedure.completions)
      writer.complete(labelled(std::move(task)), procedure.settling_seconds);
  }

  void record_space(const std::string& label, const plan::Plan& drain, int step) {
    if (drain.steps.empty()) return;
    plan::Totals& totals = plan_.totals;
    if (!prepared_elsewhere_.contains(label)) add_known(totals.bytes, drain.totals.bytes);
    lacks_peak_ |= drain.system == plan::System::Fdb && !drain.totals.fullest_disk_percent;
    totals.fullest_disk_percent =
        lacks_peak_ ? std::nullopt
                    : std::max(totals.fullest_disk_percent, drain.totals.fullest_disk_percent);
    if (const auto* time = find_by(drain.weakest, report::kLogTime, &plan::Weakest::what)) {
      plan_.weakest.push_back({step, time->what, label, time->left, time->required});
      findings_.add_log_time(label, report::number_in(time->left), node_minutes_, step);
    }
  }

  /// The drains have replayed the wave in full, so they also check the search.
  void record_wave(const NameSet& nodes, Obstacle found, const std::vector<JudgedPart>& parts,
                   int step) {
    if (found) found->remedies = {{"plan the roll again", {}, {}}};
    for (const JudgedPart& judged : parts) {
      const std::string label = judged.facts.label();
      const WavePart& part = judged.part;
      findings_.add_drain(label, part.drain, step);
      findings_.add_aftermath(judged);
      record_space(label, part.drain, step);
      add_known(plan_.totals.restarted,
                std::ranges::count_if(judged.facts.pods,
                                      [&](const auto& pod) { return nodes.contains(pod.second); }));
      if (part.margin)
        plan_.weakest.push_back({step, std::string(report::kWaveMargin), label, *part.margin, 0});
      for (const std::string& effect : report::client_effects(part.drain))
        append_once(plan_.notes, {std::string(report::kClientEffect), effect});
      if (found || part.drain.blocked.empty()) continue;
      found = part.drain.blocked.front();
      found->text = fmt::format("in {}, {}", label, found->text);
    }
    if (!found) return;
    found->step = step;
    found->subject = {"node", *nodes.begin(), ""};
    found->cause = fmt::format("{} cannot go down: {}", listed(mapped(nodes, std::identity()), 3),
                               found->text);
    plan_.blocked.push_back(std::move(*found));
  }

  plan::Plan finish() {
    // The inputs may lack the pods that run on these nodes, which only a drain reports.
    if (pool_.databases.size() == 1 && affected_.empty()) {
      PoolDatabase& only = *pool_.databases.front();
      plan::Plan drain = only.next_wave(nodes_, {}).drain;
      judge::judge_wave(only.facts().diagnosis, {nodes_}, drain);
      findings_.add_drain(only.facts().label(), drain, 0);
    }
    findings_.finish(pool_, nodes_, planned_, affected_);
    findings_.add_deadlines(deadlines_, node_minutes_);
    if (const NameSet kept = common_nodes(planned_, cordoned_); !kept.empty())
      plan_.notes.push_back({"N-STAYS-CORDONED", "nodes that are cordoned already stay so: " +
                                                     listed(mapped(kept, std::identity()), 3)});
    const bool is_partial = !planned_.empty() && planned_ != nodes_;
    plan_.headline = fmt::format(
        "Roll {}{}{}, which affects {}.", is_partial ? fmt::format("{} of ", planned_.size()) : "",
        counted(nodes_.size(), "node"),
        planned_.empty() ? "" : " in " + counted(plan_.totals.phases, "wave"),
        affected_.empty()
            ? "no database pod"
            : fmt::format("the {} {}", of_count(affected_.size(), "database", "databases"),
                          listed(mapped(affected_, std::identity()), 3)));
    plan_.tool_version = kVersion;
    plan_.totals.steps = std::ssize(plan_.steps);
    plan_.result = plan::outcome_of(plan_);
    return std::move(plan_);
  }

  Pool pool_;
  NameSet nodes_;
  bool allows_unsafe_;
  std::optional<std::int64_t> node_minutes_;
  OutageJudge judge_;
  kube::Evictions evictions_ = judge_.evictions();  ///< before the roll
  kube::VolumeBinder volumes_{std::make_shared<const kube::SchedulingState>(pool_.objects)};
  plan::Plan plan_;
  RollFindings findings_{plan_, evictions_, volumes_, allows_unsafe_};
  std::vector<PoolDatabase*> databases_;  ///< those on the nodes
  NameSet affected_;                      ///< their labels, and those of the unread ones
  NameSet prepared_elsewhere_;            ///< another cluster object prepares the same database
  NameSet cordoned_;                      ///< before the roll
  NameSet planned_;
  std::map<std::int64_t, std::string> deadlines_;
  RollFacts first_wave_;
  std::string several_waves_;  ///< why one is not enough
  bool is_halted_ = false;     ///< no wave can start
  bool lacks_peak_ = false;    ///< some drain does not know its fullest disk
};

}  // namespace

plan::Plan plan_waves(Pool pool, NameSet nodes, std::size_t most, RollSettings settings) {
  return RollPlanner(std::move(pool), std::move(nodes), settings).search(most);
}

LiveWave plan_live_wave(Pool pool, NameSet nodes, RollSettings settings,
                        const RollFacts& recorded) {
  return RollPlanner(std::move(pool), std::move(nodes), settings).plan_live(recorded);
}

namespace {

/// The nodes that the saved roll would select today, but of which it knows nothing.
std::vector<std::string> joined_nodes(const Pool& pool, const plan::Plan& saved,
                                      const NameSet& planned) {
  // A roll of named nodes cannot grow, and one that stops at a block leaves nodes out anyway.
  if (saved.options.find("node") != nullptr || !saved.blocked.empty()) return {};
  const Value* selector = saved.options.find("selector");
  const auto today =
      selected_nodes(pool, {}, selector == nullptr ? "" : report::value_text(*selector));
  const bool knew_all_nodes = !contains(saved.assumptions, "A-POOL", &CodedText::code);
  return filtered(today.value_or(NameSet()), [&](const std::string& node) {
    const auto runs_pod = [&](const auto& one) { return one->facts().nodes.contains(node); };
    return !planned.contains(node) &&
           (knew_all_nodes || std::ranges::any_of(pool.databases, runs_pod));
  });
}

}  // namespace

plan::Plan recheck_roll(Pool pool, const plan::Plan& saved) {
  auto waves = report::waves_in(saved);
  NameSet nodes;
  // An edited plan can list a node twice.
  for (report::PlannedWave& wave : waves)
    std::erase_if(wave.nodes, [&](const std::string& node) { return !nodes.insert(node).second; });
  std::vector<plan::Blocked> blocked = saved.blocked;
  if (const auto added = joined_nodes(pool, saved, nodes); !added.empty()) {
    blocked.push_back(block_with_fix("B-NODES-JOINED",
                                     "no wave has the new nodes of the pool: " + listed(added, 3),
                                     "plan the roll again"));
  }
  if (!pool.objects.nodes.empty()) nodes = common_nodes(nodes, known_nodes(pool));
  const auto identities = identities_of(pool);
  for (const auto& [name, id] : report::object_facts(saved, "identity", "id")) {
    // A saved plan returns a long numeric ID, such as PD's, as an integer.
    const std::string planned = report::value_text(id);
    if (const std::string today = lookup(identities, name); !today.empty() && planned != today)
      blocked.push_back(block_with_fix(
          "B-OTHER-CLUSTER", fmt::format("{} has the ID {} instead of {}", name, today, planned),
          "give the state of the cluster for which the roll was planned"));
  }
  RollSettings settings{saved.options.find("allow_unsafe") != nullptr, {}};
  if (const Value* minutes = saved.options.find("node_minutes"))
    settings.node_minutes = parse_count<std::int32_t>(report::value_text(*minutes));
  return RollPlanner(std::move(pool), nodes, settings, true).follow(waves, blocked);
}

}  // namespace ballast::operators
