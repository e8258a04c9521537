// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/outage.hpp"

#include <fmt/format.h>

#include <cassert>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/successor.hpp"
#include "operators/judge/evictions.hpp"
#include "operators/judge/roll_findings.hpp"
#include "plan/changes.hpp"
#include "report/pool.hpp"

namespace ballast::operators {
namespace {

NameSet nodes_where(const Pool& pool, const std::function<bool(const kube::Machine&)>& holds) {
  const auto names = filtered(pool.objects.nodes, holds, &kube::Machine::name);
  return {names.begin(), names.end()};
}

/// A roll leaves a node cordoned if it was so before, but a drain does not.
const Pool& with_returning_nodes(Pool& pool, const NameSet& nodes, bool is_drain) {
  for (kube::Machine& node : pool.objects.nodes) {
    if (is_drain && nodes.contains(node.name)) kube::bring_back(node);
  }
  return pool;
}

/// The drain of a zone has no nodes if the inputs lack the pods, whose node is then "".
NameSet with_unknown_node(const NameSet& nodes) { return nodes.empty() ? NameSet{""} : nodes; }

/// Two cluster objects of one database may share a wave only if each knows the other's nodes.
WaveRule sibling_rule(const DatabaseFacts& first, const DatabaseFacts& second,
                      const NameSet& nodes) {
  NameSet both = common_nodes(nodes, first.nodes);
  both.merge(common_nodes(nodes, second.nodes));
  return {both, [&first, &second](const NameSet& down) -> Obstacle {
            if (common_nodes(down, first.nodes).empty() || common_nodes(down, second.nodes).empty())
              return std::nullopt;
            return block_with_fix(
                "B-SHARED-DATABASE",
                fmt::format("{} and {} are one database, and their joint outage cannot be judged",
                            first.label(), second.label()),
                "move the pods of one of them away first");
          }};
}

/// A wave stays within the budget, so it does not depend on pods that start elsewhere. Only a
/// single node may exceed it, if Evictions::hangs() agrees.
WaveRule budget_rule(const kube::Allowance& allowance, const NameSet& nodes) {
  NameSet own;
  for (const auto& node : allowance.pods) {
    if (nodes.contains(node.first) && allowance.demand_of(node.first) > 0) own.insert(node.first);
  }
  return {own, [&allowance](const NameSet& down) -> Obstacle {
            const auto demand =
                sum_of(down, [&](const auto& node) { return allowance.demand_of(node); });
            if (down.size() == 1 || demand <= allowance.now) return std::nullopt;
            return block_with_fix(
                "B-BUDGET",
                fmt::format("PodDisruptionBudget {} allows {}, but {} pods would go",
                            allowance.name(), counted(allowance.now, "eviction"), demand),
                allowance.fix());
          }};
}

Obstacle several_of_control_plane(const NameSet& down) {
  if (down.size() <= 1) return std::nullopt;
  return block_with_fix("B-NODE", "the control plane would lose several nodes",
                        "take them down one at a time");
}

}  // namespace

bool stands_for(const DatabaseFacts& first, const DatabaseFacts& second) {
  return !first.identity.empty() && first.identity == second.identity && first.knows_siblings &&
         first.nodes == second.nodes;
}

OutageJudge::OutageJudge(Pool& pool, const NameSet& nodes, OutageSettings settings)
    : pool_(pool),
      settings_(settings),
      unready_(nodes_where(pool, [](const auto& node) { return !node.ready; })),
      control_plane_(
          nodes_where(pool, [](const auto& node) { return kube::is_control_plane(node.labels); })),
      facts_(mapped(pool.databases, [](const auto& database) { return database->facts(); })),
      evictions_(pool.objects),
      placement_(with_returning_nodes(pool, nodes, settings.is_drain), nodes, settings.is_drain) {
  check_successors(with_unknown_node(nodes));
}

void OutageJudge::check_successors(const NameSet& nodes) {
  kube::Successors successors(pool_.objects);
  const auto check = [&](const kube::Successor& successor, const std::string& node) {
    std::vector<CodedText> doubts;
    for (kube::StartObstacle& obstacle : successors.obstacles(successor)) {
      if (obstacle.is_certain()) {
        stranded_.emplace(node, kube::Hang{std::move(obstacle.text), std::move(obstacle.fix)});
      } else {
        doubts.push_back(judge::assumption_of(obstacle));
      }
    }
    return doubts;
  };

  std::map<std::pair<std::string, std::string>, const kube::PodRules*> evicted;
  for (const kube::PodPointer& pod : pool_.objects.pods) {
    if (nodes.contains(pod->node) && kube::is_drained(*pod))
      evicted.emplace(std::pair(pod->name_space, pod->name), pod.get());
  }

  for (std::size_t database = 0; database < facts_.size(); ++database) {
    const DatabaseFacts& facts = facts_[database];
    const auto recreated = pool_.databases[database]->recreated_pods();
    for (const judge::Pod& pod : facts.diagnosis.pods) {
      if (!nodes.contains(pod.node) || pod.is_leaving) continue;
      const auto next = recreated.find(pod.id);
      const auto stopped = evicted.extract({facts.name_space, pod.name});
      append_all(doubts_[{database, pod.node}],
                 check({pod.workload.get(), stopped ? stopped.mapped() : nullptr,
                        next != recreated.end() ? &next->second.rules : nullptr},
                       pod.node));
    }
  }

  // Any other pod matters only if it has data. An autoscaler may add a node for the rest.
  for (const auto& other : evicted) {
    if (!other.second->claims.empty()) check({.stopped = other.second}, other.second->node);
  }
}

Obstacle OutageJudge::node_obstacle(const NameSet& nodes) const {
  if (!common_nodes(nodes, unready_).empty())
    return block_with_fix("B-NODE", "a node that is not Ready cannot be drained",
                          "repair the node, or replace its pods with drain --permanent");
  if (common_nodes(nodes, control_plane_).empty()) return std::nullopt;
  const auto loss = kube::control_plane_loss(pool_.objects.nodes, nodes);
  return loss ? Obstacle(block_with_fix("B-NODE", loss->text, loss->fix)) : std::nullopt;
}

judge::Conditions OutageJudge::pod_conditions(const NameSet& nodes) const {
  judge::Conditions found;
  for (const std::string& node : with_unknown_node(nodes)) {
    const auto [first, last] = stranded_.equal_range(node);
    for (auto hang = first; hang != last; ++hang) {
      // The pods of one template are rejected for the same reason.
      if (!contains(found, hang->second.text, &judge::Condition::text))
        found.push_back(judge::condition_of(judge::Kind::PodStranded, hang->second));
    }
  }
  for (const kube::Hang& hang : evictions_.hangs(nodes))
    found.push_back(judge::condition_of(judge::Kind::BudgetBlocks, hang));
  return found;
}

WaveRule OutageJudge::database_rule(std::size_t database, NameSet nodes) const {
  return {std::move(nodes), [this, database](const NameSet& down) -> Obstacle {
            if (settings_.allows_unsafe && down.size() == 1) return std::nullopt;
            Obstacle found = pool_.databases[database]->obstacle(down);
            if (!found || (settings_.is_saved && found->gate == kAvoidedGate)) return std::nullopt;
            found->text = fmt::format("in {}, {}", facts_[database].label(), found->text);
            return found;
          }};
}

std::vector<WaveRule> OutageJudge::rules_for(const NameSet& nodes) const {
  std::vector<WaveRule> rules;
  for (std::size_t database = 0; database < facts_.size(); ++database) {
    const DatabaseFacts& facts = facts_[database];
    NameSet own = common_nodes(nodes, facts.nodes);
    if (own.empty()) continue;
    rules.push_back(database_rule(database, std::move(own)));
    for (const DatabaseFacts& other : std::span(facts_).first(database)) {
      if (!facts.identity.empty() && other.identity == facts.identity && !stands_for(other, facts))
        rules.push_back(sibling_rule(other, facts, nodes));
    }
  }

  for (const kube::Allowance* allowance : evictions_.allowances_on(nodes))
    rules.push_back(budget_rule(*allowance, nodes));
  rules.push_back({common_nodes(nodes, control_plane_), several_of_control_plane});
  std::erase_if(rules, [](const WaveRule& rule) { return rule.nodes.empty(); });
  return rules;
}

Obstacle OutageJudge::broken_rule(const NameSet& nodes) const {
  for (const WaveRule& rule : rules_for(nodes)) {
    if (Obstacle found = rule.obstacle(rule.nodes)) return found;
  }
  return std::nullopt;
}

Obstacle JudgedOutage::obstacle() const {
  return of_nodes || of_pods.empty() ? of_nodes : judge::eviction_block(of_pods.front());
}

Obstacle OutageJudge::obstacle(const NameSet& nodes) const {
  if (Obstacle found = broken_rule(nodes)) return found;
  return JudgedOutage{node_obstacle(nodes), pod_conditions(nodes), {}}.obstacle();
}

JudgedOutage OutageJudge::judge(const NameSet& nodes) {
  JudgedOutage judged{node_obstacle(nodes), pod_conditions(nodes), {}};
  std::vector<Aftermath> aftermaths = placement_.advance(nodes);

  for (std::size_t database = 0; database < facts_.size(); ++database) {
    const DatabaseFacts& facts = facts_[database];
    const NameSet own = settings_.is_drain ? nodes : common_nodes(nodes, facts.nodes);
    if (own.empty() && !settings_.is_drain) continue;

    Aftermath& aftermath = aftermaths[database];
    PoolDatabase& model = *pool_.databases[database];
    WavePart part = model.next_wave(own, aftermath.fates);
    for (const std::string& node : with_unknown_node(own)) {
      for (const CodedText& doubt : lookup(doubts_, {database, node}))
        append_once(part.drain.assumptions, doubt);
    }
    judge_aftermath(aftermath, part.drain);
    judge::judge_wave(facts.diagnosis,
                      {own, part.fails_over, settings_.is_drain && settings_.allows_unsafe},
                      part.drain);
    judged.parts.push_back({facts, std::move(part), std::move(aftermath)});
    relocate(database, judged.parts.back().aftermath.moved);
  }
  return judged;
}

void OutageJudge::relocate(std::size_t database, const Destinations& moved) {
  if (moved.empty()) return;
  pool_.databases[database]->relocate(moved);

  // A node that the pods have left is not drained again, so it may stay in the list.
  DatabaseFacts& facts = facts_[database];
  for (const auto& destination : moved) facts.nodes.insert(destination.second->name);
  for (judge::Pod& pod : facts.diagnosis.pods) {
    const kube::Machine* node = lookup(moved, pod.id);
    if (node == nullptr) continue;
    evictions_.move(facts.name_space, pod.name, pod.node, node->name);
    facts.pods[pod.name] = pod.node = node->name;
  }
}

std::map<std::string, std::string> JudgedPart::moved_pods() const {
  std::map<std::string, std::string> pods;
  for (const judge::Pod& pod : facts.diagnosis.pods) {
    if (const kube::Machine* node = lookup(aftermath.moved, pod.id)) pods[pod.name] = node->name;
  }
  return pods;
}

CodedText moved_pods_note(const std::map<std::string, std::string>& pods) {
  const auto places = mapped(pods, [](const auto& pod) { return pod.first + " on " + pod.second; });
  return {report::kPodsMove,
          "evicted pods stay on the nodes where they start again, probably " + listed(places, 12)};
}

std::vector<std::string> bare_pods(const kube::SchedulingState& objects, const NameSet& nodes) {
  // An operator recreates the pods of its database, even if they have no owner.
  const auto is_bare = [&](const kube::PodPointer& pod) {
    return nodes.contains(pod->node) && kube::is_drained(*pod) && pod->controller == "" &&
           !is_database_pod(*pod);
  };
  return filtered(objects.pods, is_bare,
                  [](const kube::PodPointer& pod) { return pod->name_space + "/" + pod->name; });
}

plan::Warning bare_pod_warning(const std::vector<std::string>& pods) {
  return {"W-BARE-POD",
          plan::Severity::Warning,
          fmt::format("kubectl drain stops at a pod without a controller. First delete {}",
                      listed(pods, 3)),
          {},
          {}};
}

void warn_of_empty_dirs(const Pool& pool, const NameSet& nodes, plan::Plan& plan) {
  // The operators keep only logs and binaries in such volumes.
  const NameSet owned = pods_of_databases(pool);
  std::vector<std::string> pods;
  for (const kube::PodPointer& pod : pool.objects.pods) {
    std::string name = pod->name_space + "/" + pod->name;
    if (pod->has_empty_dir && nodes.contains(pod->node) && kube::is_drained(*pod) &&
        !is_database_pod(*pod) && !owned.contains(name))
      pods.push_back(std::move(name));
  }
  if (pods.empty()) return;
  std::ranges::sort(pods);

  constexpr std::size_t kMostInSummary = 3;
  const std::string first = listed(pods, kMostInSummary);
  plan.warnings.push_back({"W-EMPTYDIR",
                           plan::Severity::Warning,
                           "draining deletes the emptyDir volumes of " + first,
                           {},
                           {}});
  if (const std::string all = listed(pods, pods.size()); all != first)
    plan.notes.push_back({"N-EMPTYDIR-PODS", "these pods lose their emptyDir volumes: " + all});
}

plan::Plan plan_drain(Pool pool, const NameSet& nodes, bool allows_unsafe) {
  assert(pool.databases.size() == 1);
  JudgedOutage judged =
      OutageJudge(pool, nodes, {.allows_unsafe = allows_unsafe, .is_drain = true}).judge(nodes);
  JudgedPart& only = judged.parts.front();
  plan::Plan drain = std::move(only.part.drain);
  if (const auto pods = only.moved_pods(); !pods.empty() && !drain.steps.empty())
    drain.notes.push_back(moved_pods_note(pods));
  pool.databases.front()->add_final_tolerance(drain);
  auto bare = bare_pods(pool.objects, nodes);
  std::erase_if(bare, [&](const std::string& pod) {
    return pod.starts_with(only.facts.name_space + "/") &&
           only.facts.pods.contains(pod.substr(pod.find('/') + 1));
  });
  if (!bare.empty()) drain.warnings.push_back(bare_pod_warning(bare));
  if (!drain.steps.empty()) warn_of_empty_dirs(pool, nodes, drain);
  if (!judged.of_nodes && judged.of_pods.empty()) return drain;

  if (drain.result == plan::Outcome::NoChange) {
    drain.headline =
        fmt::format("Drain {}, where no database pod of {} runs.",
                    listed(mapped(nodes, std::identity()), 3), plan::cluster_label(drain));
  }
  if (judged.of_nodes && allows_unsafe) {
    drain.warnings.push_back(
        {"W-NODE-HELD", plan::Severity::Danger, judged.of_nodes->text, {}, {}});
  } else if (judged.of_nodes && drain.blocked.empty()) {
    drain.blocked.push_back(std::move(*judged.of_nodes));
  }

  // These conditions hold up the drain whichever pods the nodes have, so one stands for all.
  const NameSet down = with_unknown_node(nodes);
  const judge::Pod any{.id = "", .name = "", .role = "", .node = *down.begin()};
  for (judge::Condition& condition : judged.of_pods) {
    condition.pods = {any.id};
    condition.codes = judge::completed({}, condition.kind, drain.system);
  }
  judge::judge_wave({{any}, true, std::move(judged.of_pods)}, {down, false, allows_unsafe}, drain);
  return drain;
}

}  // namespace ballast::operators
