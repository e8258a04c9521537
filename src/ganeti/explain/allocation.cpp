// SPDX-License-Identifier: BSD-2-Clause
// Why a new instance fits where it fits.
#include "ganeti/explain/allocation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/allocate/allocator.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/engine.hpp"
#include "ganeti/explain/request_moves.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/make_room.hpp"

namespace ballast::ganeti {
namespace {

using namespace alloc;

struct Placed {
  Record record;
  NodeState first;
  NodeState second;
  std::vector<Instance> by_group;  ///< `record` may point into it
};

/// Finds out who would be stuck if a candidate fails global N+1. That takes a simulation of each
/// node, which costs far more than the verdict. So after the first candidates, any stuck node will
/// do, and the one that was stuck before is tried alone.
class StuckFinder {
 public:
  /// All three must outlive this.
  StuckFinder(const ScopedCluster& scope, const CapacityTest& all_nodes, WorkBudget& budget)
      : scope_(scope), all_nodes_(all_nodes), budget_(budget), in_order_(budget.share(3)) {}

  /// None if the work has run out. The first candidate always gets an answer.
  std::optional<StuckNode> of(const Candidate& candidate) {
    const NodeId primary = candidate.record->placement.primary;
    const std::int64_t nodes = std::ssize(scope_.nodes);
    const std::int64_t instances = scope_.instances.count();
    if (!last_.is_none() && !budget_.allows()) return std::nullopt;
    if (!last_.is_none() && !in_order_.allows()) {
      const NodeId suspect = was_primary_ ? primary : last_;
      if (suspect != alone_) {
        one_node_.emplace(scope_, std::vector{alone_ = suspect});
        budget_.spend(nodes + instances);
      }
      budget_.spend(nodes + instances / nodes);
      if (auto stuck = one_node_->first_stuck(candidate)) return stuck;
    }

    const auto stuck = all_nodes_.first_stuck(candidate);
    in_order_.spend(nodes + 2 * instances);
    last_ = stuck ? stuck->node : primary;
    was_primary_ = last_ == primary;
    return stuck;
  }

 private:
  const ScopedCluster& scope_;
  const CapacityTest& all_nodes_;
  WorkBudget& budget_;
  WorkBudget in_order_;  ///< for finding the first stuck node
  NodeId last_;
  bool was_primary_ = false;  ///< `last_` was the candidate's own node
  NodeId alone_;              ///< the node that `one_node_` tests
  std::optional<CapacityTest> one_node_;
};

class Explaining {
 public:
  /// `wanted` is not in the scope's lists.
  Explaining(const ScopedCluster& scope, const Record& wanted, const AllocatorOptions& options,
             bool is_dedicated)
      : cluster_(*scope.cluster),
        options_(options),
        scope_(scope),
        wanted_(wanted),
        is_dedicated_(is_dedicated) {
    force_ = options.ignore_soft_errors || options.ignore_all_soft_errors;
  }

  std::vector<CandidateVerdict> verdicts(std::span<const Candidates> all,
                                         WorkBudget& budget) const {
    std::vector<CandidateVerdict> found;
    const NewOnShared pool(scope_, wanted_);
    const ScopedCluster& scope = pool.scope();
    const ScoreSheet table(cluster_, scope.states, scope.nodes);
    const Running base = table.running();
    const CapacityTest capacity(scope);
    StuckFinder stuck(scope, capacity, budget);
    for (const Candidates& candidates : all) {
      for (const NodeId primary : candidates.primaries) {
        for (const NodeId secondary :
             candidates.is_pair ? candidates.secondaries : std::vector<NodeId>{NodeId()}) {
          if (secondary != primary)
            found.push_back(verdict(primary, secondary, pool, base, table, capacity, stuck));
        }
      }
    }
    return found;
  }

  [[nodiscard]] AllocationExplanation with_change(std::vector<CandidateVerdict> candidates) const {
    AllocationExplanation explanation;
    explanation.candidates = std::move(candidates);
    const bool fits = std::any_of(explanation.candidates.begin(), explanation.candidates.end(),
                                  [](const CandidateVerdict& one) { return !one.refusal; });
    if (!fits) {
      explanation.change = smallest_change(
          scope_, wanted_, explanation.candidates,
          [&](const ScopedCluster& lifted, const Record& record, const CandidateVerdict& one) {
            Placed placed;
            return place(NewOnShared(lifted, record), record, one.primary, one.secondary, placed);
          });
    }
    return explanation;
  }

 private:
  [[nodiscard]] MaybeRefusal place(const NewOnShared& pool, const Record& wanted, NodeId primary,
                                   NodeId secondary, Placed& placed) const {
    placed.record = wanted;
    if (wanted.is_new) placed.by_group = in_each_group(cluster_, *wanted.instance);
    if (!placed.by_group.empty())
      placed.record.instance = &placed.by_group[cluster_[primary].group.index()];
    if (auto no = pool.place(placed.record, primary, secondary, force_, placed.first)) return no;
    if (secondary.is_none()) return std::nullopt;
    return place_secondary(pool.scope(), placed.record, primary, secondary,
                           options_.ignore_all_soft_errors, placed.second);
  }

  [[nodiscard]] std::optional<alloc::Metric> dedicated_metric(NodeId primary,
                                                              NodeId secondary) const {
    EngineOptions engine;
    engine.force = force_;
    engine.force_secondary = options_.ignore_all_soft_errors;
    engine.is_dedicated = true;
    const Solution alone =
        search_candidates(scope_, wanted_, {!secondary.is_none(), {primary}, {secondary}}, engine);
    return alone.chosen ? std::optional(alone.chosen->metric) : std::nullopt;
  }

  [[nodiscard]] CandidateVerdict verdict(NodeId primary, NodeId secondary, const NewOnShared& pool,
                                         const Running& base, const ScoreSheet& table,
                                         const CapacityTest& capacity, StuckFinder& finder) const {
    CandidateVerdict result{primary, secondary, std::nullopt, 0, 0, {}};
    Placed placed;
    result.refusal = place(pool, wanted_, primary, secondary, placed);
    if (result.refusal) return result;
    std::vector<ChangedNode> changes{{primary, &placed.first}};
    result.price = price_of_change(scope_, wanted_, {}, placed.record.placement);
    if (is_dedicated_) {  // nor is it asked there whether nodes could be emptied
      result.dedicated = dedicated_metric(primary, secondary);
      return result;
    }
    if (secondary.is_none()) {
      result.score = table.total_with(changes);
    } else {
      changes.push_back({secondary, &placed.second});
      Running running = base;
      running.update(cluster_, primary, scope_[primary], placed.first);
      running.update(cluster_, secondary, scope_[secondary], placed.second);
      result.score = running.score();
    }
    result.score += result.price;
    if (!options_.capacity_checks || capacity.holds({changes, &placed.record})) return result;
    const auto stuck = finder.of({changes, &placed.record});
    Refusal refusal{
        FailReason::N1, Rule::GlobalNPlusOne, stuck ? stuck->node : primary, -1, {}, 0, 0};
    if (stuck) {
      refusal.wanted = static_cast<double>(stuck->instance->memory_mib);
      result.stuck_instance = stuck->instance->name;
    }
    result.refusal = refusal;
    return result;
  }

  const Cluster& cluster_;
  const AllocatorOptions& options_;
  ScopedCluster scope_;
  Record wanted_;
  bool is_dedicated_;
  bool force_ = false;
};

/// Calls `use` with the explainer of a new instance and its candidates. The result is empty if the
/// request cannot be answered.
template <class Result, class Use>
Result explaining_new(const ScopedCluster& whole, const AllocateRequest& request,
                      const AllocatorOptions& options, bool is_dedicated, const Use& use) {
  try {
    const Cluster& cluster = *whole.cluster;
    const NewInstance& wanted = request.wanted;
    ScopedCluster scope = whole;
    if (wanted.group) {
      const auto group = find_group(cluster, *wanted.group);
      if (!group) return {};
      scope = part_of_scope(whole, *group);
    }
    EngineOptions engine;
    engine.restrict_to_nodes =
        options.restrict_to_nodes ? options.restrict_to_nodes : request.restrict_to_nodes;
    std::vector<Candidates> all;
    for (const GroupId id : group_ids(cluster)) {
      auto candidates =
          candidates_of(scope, nodes_of_group(scope, id), wanted.required_nodes, engine);
      if (candidates) all.push_back(std::move(*candidates));
    }
    const Record record{InstanceId(), &wanted.instance, Placement{}, true};
    return use(Explaining(scope, record, options, is_dedicated), all);
  } catch (const ReferenceDies&) {
    return {};
  }
}

}  // namespace

namespace alloc {

std::vector<CandidateVerdict> judge_new(const ScopedCluster& scope, const AllocateRequest& request,
                                        const AllocatorOptions& options, bool is_dedicated,
                                        WorkBudget& budget) {
  return explaining_new<std::vector<CandidateVerdict>>(
      scope, request, options, is_dedicated,
      [&](const Explaining& explaining, std::span<const Candidates> all) {
        return explaining.verdicts(all, budget);
      });
}

AllocationExplanation explain_new(const ScopedCluster& scope, const AllocateRequest& request,
                                  const AllocatorOptions& options, bool is_dedicated,
                                  WorkBudget& budget) {
  return explaining_new<AllocationExplanation>(
      scope, request, options, is_dedicated,
      [&](const Explaining& explaining, std::span<const Candidates> all) {
        return explaining.with_change(explaining.verdicts(all, budget));
      });
}

AllocationExplanation explain_mirror(const ScopedCluster& scope, const Record& record,
                                     const Candidates& candidates, const AllocatorOptions& options,
                                     WorkBudget& budget) {
  try {
    const Explaining explaining(scope, record, options, false);
    return explaining.with_change(explaining.verdicts(std::span(&candidates, 1), budget));
  } catch (const ReferenceDies&) {
    return {};
  }
}

}  // namespace alloc

namespace {

constexpr std::string_view kNoCopy = "its disks are not mirrored, so it cannot be moved";

struct Word {
  std::string_view code;
  std::string_view word;
};
constexpr std::array<Word, 9> kWords{{
    {"FailMem", "memory"},
    {"FailDiskCount", "the number of disks"},
    {"FailDisk", "disk or policy"},
    {"FailCPU", "vCPUs"},
    {"FailN1", "nodes that could no longer be evacuated"},
    {"FailTags", "exclusion tags"},
    {"FailMig", "migration tags"},
    {"FailSpindles", "spindles"},
    {"FailInternal", "an internal error"},
}};

std::string in_words(std::string text) {
  for (const auto& [code, word] : kWords) {
    for (std::size_t at = text.find(code); at != std::string::npos; at = text.find(code, at)) {
      text.replace(at, code.size(), word);
      at += word.size();
    }
  }
  return text;
}

/// Whether the request leaves a group with nodes that none of its instances is in.
bool has_target_group(const Cluster& cluster, const State& state,
                      const ChangeGroupRequest& request) {
  return std::ranges::any_of(cluster.nodes, [&](const Node& node) {
    const auto is_there = [&](InstanceId id) {
      return cluster[state[id].primary].group == node.group;
    };
    return (request.targets.empty() || contains(request.targets, node.group)) &&
           std::ranges::none_of(request.instances, is_there);
  });
}

}  // namespace

std::string_view no_candidates_text(const InstanceExplanation& one) {
  if (one.role == InstanceExplanation::Role::Mirrored)
    return "its group has no other node that could be its secondary";
  switch (mirroring_of(one.instance.disk_template)) {
    case Mirroring::None:
      return kNoCopy;
    case Mirroring::External:
      return "no other node is available, or it has no secondary to move";
    case Mirroring::Internal:
      break;
  }
  return "too few other nodes are online and not being evacuated";
}

BlockedTexts::BlockedTexts(const Cluster& cluster, const State& state, const Request& request,
                           const AllocatorOptions& options)
    : cluster_(cluster),
      state_(state),
      request_(request),
      explanations_(explain_request(cluster, state, request, options, false)) {}

std::string BlockedTexts::refusals_of(const InstanceExplanation& one) const {
  constexpr std::size_t kMost = 3;
  std::vector<std::string> causes;
  for (const CandidateVerdict& candidate : one.explanation.candidates) {
    if (!candidate.refusal) continue;
    std::string text = refusal_text(cluster_, state_, one.instance, *candidate.refusal);
    if (!contains(causes, text)) causes.push_back(std::move(text));
  }
  const std::size_t shown = std::min(causes.size(), kMost);
  std::string text = "no node can take it: " + join(std::span(causes).first(shown), "; ");
  if (causes.size() > shown) text += fmt::format("; and {} more", causes.size() - shown);
  return text;
}

void BlockedTexts::set_nearest_rule(plan::Blocked& blocked, const InstanceExplanation& one) const {
  const Refusal* nearest = nullptr;
  for (const CandidateVerdict& candidate : one.explanation.candidates) {
    if (!candidate.refusal) continue;
    if (nearest == nullptr || lack_of(*candidate.refusal) < lack_of(*nearest))
      nearest = &*candidate.refusal;
  }
  if (nearest != nullptr) set_rule(blocked, cluster_, *nearest);
}

bool BlockedTexts::is_unmirrored_relocation() const {
  const auto* relocation = std::get_if<RelocateRequest>(&request_);
  return relocation != nullptr && relocation->required_nodes == 1 &&
         mirroring_of(cluster_[relocation->instance].disk_template) == Mirroring::None;
}

/// What was refused before any node was tried: by the choice of a group, or as a whole.
std::string BlockedTexts::refused_text(const FailedInstance& failed) const {
  if (is_unmirrored_relocation()) return std::string(kNoCopy);
  const auto* relocation = std::get_if<RelocateRequest>(&request_);
  if (relocation != nullptr && relocation->required_nodes == 1)
    return "the request names a node that the instance cannot leave";
  const auto* change = std::get_if<ChangeGroupRequest>(&request_);
  if (change == nullptr) return in_words(failed.text);
  return has_target_group(cluster_, state_, *change)
             ? "no allowed group can take it: " + in_words(failed.text)
             : "there is no other group that it may move to";
}

plan::Blocked BlockedTexts::of(const FailedInstance& failed) const {
  plan::Blocked blocked;
  blocked.code = "NO_PLACE";
  blocked.subject = {"instance", failed.name, ""};
  const auto found = std::ranges::find(explanations_, failed.name, [](const auto& one) {
    return std::string_view(one.instance.name);
  });
  if (failed.rule) {
    blocked.text = in_words(failed.text);
    set_rule(blocked, cluster_, *failed.rule);
    return blocked;
  }
  if (found == explanations_.end() || found->explanation.candidates.empty()) {
    blocked.text = found == explanations_.end() ? refused_text(failed)
                                                : std::string(no_candidates_text(*found));
    blocked.gate = "no_target";
    const bool lacks_copy =
        found == explanations_.end()
            ? is_unmirrored_relocation()
            : found->role != InstanceExplanation::Role::Mirrored &&
                  mirroring_of(found->instance.disk_template) == Mirroring::None;
    if (lacks_copy) set_without_copy(blocked, template_of(failed.name));
    return blocked;
  }
  blocked.text = refusals_of(*found);
  set_nearest_rule(blocked, *found);
  return blocked;
}

DiskTemplate BlockedTexts::template_of(std::string_view name) const {
  const auto found = std::ranges::find(cluster_.instances, name, &Instance::name);
  return found == cluster_.instances.end() ? DiskTemplate::Plain : found->disk_template;
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::alloc {
namespace {

/// Rules about what a node holds; of the others moves change nothing.
bool depends_on_instances(Rule rule) {
  switch (rule) {
    case Rule::None:
    case Rule::NotMirrored:
    case Rule::Migration:
    case Rule::UnitMissing:
    case Rule::UnitUnknown:
    case Rule::PolicyMemory:
    case Rule::PolicyDiskSize:
    case Rule::PolicyCpu:
    case Rule::PolicySpindleUse:
    case Rule::PolicyDiskCount:
    case Rule::PolicyTemplate:
    case Rule::TargetOffline:
    case Rule::Network:
    case Rule::Pinned:
    case Rule::NodeExcluded:
    case Rule::InstanceKept:
    case Rule::UnitForbidden:
    case Rule::Internal:
      return false;
    default:
      return true;
  }
}

/// The search for room goes by the template, not by the number of nodes asked for.
bool is_usual(const NewInstance& wanted) {
  return wanted.required_nodes == (has_secondary(wanted.instance.disk_template) ? 2 : 1);
}

bool can_moves_help(const AllocationExplanation& explanation) {
  const auto& all = explanation.candidates;
  const bool fits =
      std::any_of(all.begin(), all.end(), [](const CandidateVerdict& one) { return !one.refusal; });
  return !fits && std::any_of(all.begin(), all.end(), [](const CandidateVerdict& one) {
    return depends_on_instances(one.refusal->rule);
  });
}

/// Nodes that could no longer be emptied: something on them would have to go first.
std::vector<NodeId> stuck_nodes(const AllocationExplanation& explanation) {
  std::vector<NodeId> nodes;
  for (const CandidateVerdict& one : explanation.candidates) {
    if (!one.stuck_instance.empty()) nodes.push_back(one.refusal->node);
  }
  std::sort(nodes.begin(), nodes.end());
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

}  // namespace

Scene scene_of(const ScopedCluster& scope) {
  Scene scene{*scope.cluster, {}};
  const auto slots = scope.instances.slots();
  for (std::size_t key = 0; key < slots.size(); ++key) {
    const Instance* instance = slots[key].instance;
    if (key >= scene.cluster.instances.size())
      scene.cluster.instances.push_back(instance == nullptr ? Instance() : *instance);
    scene.state.placements.push_back(slots[key].placement);
  }
  for (const NodeId id : node_ids(scene.cluster)) {
    const NodeState* state = scope.states[id.index()];
    scene.state.nodes.push_back(state == nullptr ? initial_state(scene.cluster[id]) : *state);
  }
  return scene;
}

void look_for_room(const ScopedCluster& scope, const AllocateRequest& request,
                   const MakeRoomOptions& room, WorkBudget& budget,
                   AllocationExplanation& explanation) {
  if (!is_usual(request.wanted) || !can_moves_help(explanation) || !budget.allows()) return;
  explanation.moves_sought = room.most_moves;
  Scene scene = scene_of(scope);
  // The earlier instances of a batch do not exist yet, so nobody can move them.
  for (std::size_t i = scope.cluster->instances.size(); i < scene.cluster.instances.size(); ++i)
    scene.cluster.instances[i].is_movable = false;
  BalanceOptions balance;
  balance.ignore_soft_errors = room.how.ignore_soft_errors || room.how.ignore_all_soft_errors;
  MakeRoomOptions search = room;
  search.also_from = stuck_nodes(explanation);
  std::vector<Part> parts = parts_of(scene.cluster, scene.state);
  if (const auto& name = request.wanted.group) {
    std::erase_if(parts,
                  [&](const Part& part) { return !is_called(scene.cluster[part.group], *name); });
  }
  for (std::int64_t left = std::ssize(parts); const Part& part : parts) {
    if (!budget.allows()) return;
    WorkBudget share = budget.share(left--);
    MakeRoomResult found =
        make_room(scene.cluster, scene.state, part, balance, request, search, share);
    if (!found.is_found || found.plan.steps.empty()) continue;
    explanation.room = MadeRoom{std::move(found.plan.steps), std::move(found.nodes)};
    return;
  }
}

}  // namespace ballast::ganeti::alloc
