// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/waves.hpp"

#include <algorithm>
#include <cassert>
#include <map>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/core/version.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/kube/volume_binder.hpp"
#include "ballast/plan/effects.hpp"
#include "ballast/plan/gate.hpp"
#include "ballast/report/words.hpp"
#include "kube/evictions.hpp"
#include "operators/judge/evictions.hpp"
#include "operators/judge/roll_findings.hpp"
#include "operators/plan/grouping.hpp"
#include "report/pool.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::operators {
namespace {

using Obstacle = std::optional<plan::Blocked>;

/// What keeps some nodes from going down together.
struct WaveRule {
  NameSet nodes;
  std::function<Obstacle(const NameSet&)> obstacle;  ///< it gets only some of `nodes`
};

NameSet common_nodes(const NameSet& a, const NameSet& b) {
  const auto both = a.size() < b.size()
                        ? filtered(a, [&](const auto& one) { return b.contains(one); })
                        : filtered(b, [&](const auto& one) { return a.contains(one); });
  return {both.begin(), both.end()};
}

class RollPlanner {
 public:
  RollPlanner(Pool pool, NameSet nodes, RollSettings settings)
      : pool_(std::move(pool)),
        nodes_(std::move(nodes)),
        allows_unsafe_(settings.allows_unsafe),
        node_minutes_(settings.node_minutes) {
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
    for (const kube::Allowance* one : evictions_.allowances_on(nodes_)) add_budget(*one);
    add_nodes();
    add_stranded_pods();
  }

  plan::Plan search(std::size_t most) {
    if (!is_halted_) halt_for_prepared_nodes(most);
    if (is_halted_) return finish();
    const std::vector<std::string> usable = usable_nodes();
    const auto named = [&](const NodeGroup& group) {
      NameSet names;
      for (const std::size_t i : group) names.insert(usable[i]);
      return names;
    };
    const auto constraints = mapped(rules_, [&](const WaveRule& rule) {
      WaveConstraint constraint{
          {}, [&](const NodeGroup& group) { return !rule.obstacle(named(group)); }};
      for (const std::string& node : rule.nodes) {
        const auto at = std::ranges::lower_bound(usable, node);
        if (at != usable.end() && *at == node)
          constraint.nodes.push_back(static_cast<std::size_t>(at - usable.begin()));
      }
      return constraint;
    });
    const Grouping grouping = group_nodes(usable.size(), constraints, most);
    for (NameSet& wave : mapped(grouping.waves, named)) {
      // Pods that leave one after the other may have no place but the other nodes of the wave.
      for (auto hangs = evictions_.hangs(wave); !hangs.empty(); hangs = evictions_.hangs(wave)) {
        wave.erase(hangs.front().node);
        add_wave({hangs.front().node});
      }
      add_wave(wave);
    }
    if (const Obstacle limit = obstacle({usable.begin(), usable.end()}))
      plan_.notes.push_back({"N-SEVERAL-WAVES", "with all nodes in one wave, " + limit->text});
    if (!grouping.is_fewest)
      plan_.notes.push_back(
          {"N-SEARCH-LIMIT", "the search reached its limit, so fewer waves may be possible"});
    return finish();
  }

  plan::Plan follow(const std::vector<report::PlannedWave>& waves,
                    const std::vector<plan::Blocked>& blocked) {
    if (is_halted_) return finish();
    is_saved_ = true;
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
      if (others == nodes_ || (nodes_.size() <= most && !obstacle(nodes_))) continue;
      for (plan::Blocked& blocked : judge::blocks_of(facts.diagnosis, others))
        block_database(facts.label(), std::move(blocked));
    }
    is_halted_ = !plan_.blocked.empty();
  }

  void add_rule(WaveRule rule) {
    for (const std::string& node : rule.nodes) rules_of_[node].insert(rules_.size());
    rules_.push_back(std::move(rule));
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
    add_rule({facts.nodes, [this, &database](const NameSet& nodes) {
                Obstacle found =
                    allows_unsafe_ && nodes.size() == 1 ? std::nullopt : database.obstacle(nodes);
                if (found && is_saved_ && found->gate == kAvoidedGate) found.reset();
                if (found)
                  found->text = fmt::format("in {}, {}", database.facts().label(), found->text);
                return found;
              }});
    for (const PoolDatabase* other : databases_) {
      if (!facts.identity.empty() && other->facts().identity == facts.identity)
        add_sibling(other->facts(), facts);
    }
    databases_.push_back(&database);
  }

  /// Two cluster objects of one database may share a wave only if each knows the other's nodes.
  void add_sibling(const DatabaseFacts& first, const DatabaseFacts& second) {
    if (first.nodes == second.nodes && first.knows_siblings) {
      prepared_elsewhere_.insert(second.label());
      return;
    }
    NameSet both = first.nodes;
    both.insert(second.nodes.begin(), second.nodes.end());
    add_rule(
        {both, [&first, &second](const NameSet& nodes) -> Obstacle {
           if (common_nodes(nodes, first.nodes).empty() ||
               common_nodes(nodes, second.nodes).empty())
             return std::nullopt;
           return block_with_fix(
               "B-SHARED-DATABASE",
               fmt::format("{} and {} are one database, and their joint outage cannot be judged",
                           first.label(), second.label()),
               "move the pods of one of them away first");
         }});
  }

  /// A wave stays within the budget, so it does not depend on pods that start elsewhere. Only a
  /// single node may exceed it, if Evictions::hangs() agrees.
  void add_budget(const kube::Allowance& allowance) {
    NameSet nodes;
    for (const auto& node : allowance.pods) {
      if (allowance.demand_of(node.first) > 0) nodes.insert(node.first);
    }
    add_rule({nodes, [&allowance](const NameSet& down) -> Obstacle {
                const auto demand =
                    sum_of(down, [&](const auto& node) { return allowance.demand_of(node); });
                if (down.size() == 1 || demand <= allowance.now) return std::nullopt;
                return block_with_fix(
                    "B-BUDGET",
                    fmt::format("PodDisruptionBudget {} allows {}, but {} pods would go",
                                allowance.name(), counted(allowance.now, "eviction"), demand),
                    allowance.fix());
              }});
  }

  void add_nodes() {
    NameSet masters;
    NameSet unready;
    for (const kube::Machine& node : pool_.objects.nodes) {
      if (node.labels.contains("node-role.kubernetes.io/control-plane")) masters.insert(node.name);
      if (!node.ready) unready.insert(node.name);
      if (node.unschedulable) cordoned_.insert(node.name);
    }
    const auto limit = [&](NameSet nodes, std::size_t most, const char* text, const char* fix) {
      add_rule({std::move(nodes), [=](const NameSet& down) {
                  return down.size() > most ? Obstacle(block_with_fix("B-NODE", text, fix))
                                            : std::nullopt;
                }});
    };
    limit(masters, 1, "the control plane would lose several nodes", "take them down one at a time");
    limit(unready, 0, "a node that is not Ready cannot be drained", "repair or delete the node");

    const std::size_t failed = common_nodes(masters, unready).size();
    if (failed == 0 || 2 * (failed + 1) < masters.size()) return;
    const char* text =
        "the control plane has a node that is not Ready, and would lose its majority";
    limit(masters, 0, text, "repair or delete that node");
    if (!common_nodes(masters, nodes_).empty()) findings_.add_pool_failure("control-plane", text);
  }

  void add_stranded_pods() {
    for (const kube::PodPointer& pod : pool_.objects.pods) {
      const auto found = kube::stranding_of(*pod, pool_.objects, volumes_);
      if (!found) continue;
      const Obstacle block = eviction_block(judge::condition_of(judge::Kind::PodStranded, *found));
      add_rule({{pod->node}, [block](const NameSet&) { return Obstacle(block); }});
    }
  }

  [[nodiscard]] Obstacle obstacle(const NameSet& nodes) const {
    std::set<std::size_t> indexes;
    for (const std::string& node : nodes) indexes.merge(lookup(rules_of_, node));
    for (const std::size_t i : indexes) {
      if (Obstacle found = rules_[i].obstacle(common_nodes(nodes, rules_[i].nodes))) return found;
    }
    const auto hangs = evictions_.hangs(nodes);
    if (hangs.empty()) return std::nullopt;
    return eviction_block(judge::condition_of(judge::Kind::BudgetBlocks, hangs.front()));
  }

  /// Blocks the nodes that cannot even go down alone, and returns the others in ascending order.
  std::vector<std::string> usable_nodes() {
    std::vector<std::string> usable;
    std::vector<std::pair<plan::Blocked, std::vector<std::string>>> causes;
    for (const std::string& node : nodes_) {
      const Obstacle found = obstacle({node});
      if (!found) {
        usable.push_back(node);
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
    for (const kube::Allowance* one : evictions_.allowances_on(nodes)) {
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
    std::vector<std::pair<const DatabaseFacts*, WavePart>> parts;
    std::vector<std::string> margins;
    for (PoolDatabase* database : databases_) {
      const DatabaseFacts& facts = database->facts();
      const NameSet own = common_nodes(nodes, facts.nodes);
      if (own.empty()) continue;
      WavePart& part = parts.emplace_back(&facts, database->next_wave(own)).second;
      judge::judge_wave(facts.diagnosis, {own, part.fails_over}, part.drain);
      if (part.margin)
        margins.push_back(
            facts.label() +
            (*part.margin < 0 ? " is down" : " then tolerates the failure of " + part.margin_text));
    }
    // Maintenance mode expires, so it starts after the slow preparations of the other databases.
    std::stable_partition(parts.begin(), parts.end(), [](const auto& part) {
      return !contains(part.second.procedure.preparations, "start-maintenance", &Task::action);
    });
    for (const auto& [facts, part] : parts) {
      if (!prepared_elsewhere_.contains(facts->label()))
        add_procedure(*facts, part.procedure, writer);
    }
    for (const auto& [facts, part] : parts) {
      if (awaits_replication(*facts)) writer.complete(replication_wait(*facts));
    }
    if (Task wait = budget_wait(nodes); !wait.subjects.empty()) writer.complete(std::move(wait));
    record_wave(nodes, parts, writer.end_with_steps(nodes, join(margins, "; ")));
    if (node_minutes_)
      add_known(plan_.totals.seconds_at_least,
                60 * *node_minutes_ + writer.procedure().settling_seconds);

    if (plan_.totals.phases > 1) return;
    add_node_facts(nodes, writer.procedure().settling_seconds);
    for (const auto& [facts, part] : parts) add_database_facts(nodes, *facts, part.procedure);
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
  void record_wave(const NameSet& nodes,
                   const std::vector<std::pair<const DatabaseFacts*, WavePart>>& parts, int step) {
    Obstacle found = obstacle(nodes);
    if (found) found->remedies = {{"plan the roll again", {}, {}}};
    for (const auto& [facts, part] : parts) {
      findings_.add_drain(facts->label(), part.drain, step);
      record_space(facts->label(), part.drain, step);
      add_known(plan_.totals.restarted, std::ranges::count_if(facts->pods, [&](const auto& pod) {
                  return nodes.contains(pod.second);
                }));
      if (part.margin)
        plan_.weakest.push_back(
            {step, std::string(report::kWaveMargin), facts->label(), *part.margin, 0});
      for (const std::string& effect : report::client_effects(part.drain))
        append_once(plan_.notes, {std::string(report::kClientEffect), effect});
      if (found || part.drain.blocked.empty()) continue;
      found = part.drain.blocked.front();
      found->text = fmt::format("in {}, {}", facts->label(), found->text);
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
      plan::Plan drain = only.next_wave(nodes_).drain;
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
  kube::Evictions evictions_{pool_.objects};
  kube::VolumeBinder volumes_{std::make_shared<const kube::SchedulingState>(pool_.objects)};
  plan::Plan plan_;
  RollFindings findings_{plan_, evictions_, volumes_, allows_unsafe_};
  std::vector<PoolDatabase*> databases_;  ///< those on the nodes
  NameSet affected_;                      ///< their labels, and those of the unread ones
  NameSet prepared_elsewhere_;            ///< another cluster object prepares the same database
  std::vector<WaveRule> rules_;
  std::map<std::string, std::set<std::size_t>> rules_of_;  ///< by node
  NameSet cordoned_;                                       ///< before the roll
  NameSet planned_;
  std::map<std::int64_t, std::string> deadlines_;
  RollFacts first_wave_;
  bool is_halted_ = false;   ///< no wave can start
  bool is_saved_ = false;    ///< the waves are those of a saved plan
  bool lacks_peak_ = false;  ///< some drain does not know its fullest disk
};

}  // namespace

NameSet known_nodes(const Pool& pool) {
  NameSet nodes;
  for (const kube::Machine& node : pool.objects.nodes) nodes.insert(node.name);
  if (!nodes.empty()) return nodes;
  for (const auto& database : pool.databases) {
    for (const auto& pod : database->facts().pods) nodes.insert(pod.second);
  }
  return nodes;
}

Pool pool_of(std::unique_ptr<PoolDatabase> database, const kube::SchedulingState* objects) {
  Pool pool;
  pool.databases.push_back(std::move(database));
  if (objects != nullptr) pool.objects = *objects;
  if (pool.objects.budgets.empty())
    pool.assumptions.push_back({"A-BUDGETS", "there is no PodDisruptionBudget (--kube has none)"});
  const kube::Evictions evictions(pool.objects);
  const auto lacks_pods = [](const kube::Allowance& one) {
    return one.listed == 0 && one.budget->expected_pods != 0;
  };
  if (const auto names = filtered(evictions.allowances(), lacks_pods, &kube::Allowance::name);
      !names.empty())
    pool.assumptions.push_back(
        {"A-BUDGET-PODS",
         fmt::format("the pods of PodDisruptionBudget {} run on other nodes", listed(names, 3))});
  if (pool.objects.nodes.empty())
    pool.assumptions.push_back(
        {"A-POOL", "only the nodes of these pods go down (give --nodes for all)"});
  return pool;
}

plan::Plan plan_waves(Pool pool, NameSet nodes, std::size_t most, RollSettings settings) {
  return RollPlanner(std::move(pool), std::move(nodes), settings).search(most);
}

LiveWave plan_live_wave(Pool pool, NameSet nodes, RollSettings settings,
                        const RollFacts& recorded) {
  return RollPlanner(std::move(pool), std::move(nodes), settings).plan_live(recorded);
}

Result<NameSet> selected_nodes(const Pool& pool, const std::vector<std::string>& names,
                               const std::string& labels) {
  const NameSet known = known_nodes(pool);
  const auto selector = kube::parse_selector(labels);
  if (!selector) return fail(selector.error());
  if (!selector->empty() && pool.objects.nodes.empty())
    return fail("--selector needs the labels of the nodes; give the nodes with --nodes");
  NameSet nodes = names.empty() ? known : NameSet(names.begin(), names.end());
  for (const std::string& node : nodes) {
    if (!known.contains(node)) return fail("found no node named " + quoted(node));
    if (!kube::is_object_name(node)) return fail(quoted(node) + " is not a valid name of a node");
  }
  for (const kube::Machine& node : pool.objects.nodes) {
    if (!kube::selects(*selector, node.labels)) nodes.erase(node.name);
  }
  if (nodes.empty())
    return fail(labels.empty() ? "found no nodes"
                               : "no node matches the selector " + quoted(labels));
  return nodes;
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
  const bool knew_all_nodes = !contains(saved.assumptions, "A-POOL", &plan::CodedText::code);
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
  return RollPlanner(std::move(pool), nodes, settings).follow(waves, blocked);
}

}  // namespace ballast::operators
