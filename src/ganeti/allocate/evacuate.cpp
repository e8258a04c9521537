// SPDX-License-Identifier: BSD-2-Clause
// Moving instances off their nodes or out of their group.
#include "ganeti/allocate/evacuate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/allocate/engine.hpp"
#include "ganeti/allocate/pairs.hpp"
#include "ganeti/allocate/placer.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti::alloc {

// The steps that evacuations are made of.

/// Planned instances are failed over, real ones migrated.
AllocatorOperation::Kind move_kind(const Record& record);

/// "Changing secondary to new primary: FailMem"
std::string failed_step(std::string_view step, const Refusal& refusal);
inline constexpr std::string_view kFinalSecondary = "Changing secondary to final secondary";

/// The first half of moving both: the instance runs on its new primary, its old partner is still
/// the secondary.
struct Halfway {
  Overlay overlay;
  Record record;
  std::vector<AllocatorOperation> job;
};
Outcome<Halfway> move_primary(const ScopedCluster& scope, const Record& record, NodeId target,
                              bool force);

// Both halves of a mirrored instance go elsewhere: a screen of all pairs of targets.

/// Pairs (new primary, new secondary) among which the one with the least exact score is, in the
/// order of the slow search; empty where no pair is possible. None if the screen cannot tell, and
/// each pair has to be scored. `sheet` has read the nodes whose score counts.
using TargetPair = std::pair<NodeId, NodeId>;
std::optional<std::vector<TargetPair>> promising_pairs(const ScopedCluster& scope,
                                                       const Record& record,
                                                       std::span<const NodeId> targets,
                                                       const ScoreSheet& sheet, bool force);

namespace {

/// htools has no reason code for a secondary that Ganeti would reject.
std::string failover_text(const ScopedCluster& scope, const Refusal& refusal) {
  if (refusal.rule != Rule::TargetOffline) return std::string(text_of(refusal.reason));
  const Node& node = (*scope.cluster)[refusal.node];
  return fmt::format("the secondary node {} is {}", node.name,
                     node.is_drained ? "drained" : "offline");
}

Placer placer_for(const ScopedCluster& scope, const Record& record) {
  return {*scope.cluster, view_of(scope), scope.nodes, *record.instance, record.placement};
}

/// The pair of targets that the Placer ranks first; none if no pair is possible.
std::optional<TargetPair> placed_pair(const ScopedCluster& scope, const Record& record,
                                      const Evacuator::Plan& plan) {
  const auto targets = filtered(plan.targets, [&](NodeId node) {
    NodeState after = scope[node];
    return !add_secondary(*scope.cluster, node, after, record.ref(), NodeId(), Checks::Hard);
  });

  // The pairs of one primary are asked about in a row.
  NodeId primary;
  Outcome<Halfway> half = std::unexpected(Text());
  const auto best = placer_for(scope, record).best_pair(targets, targets, [&](const Placement& at) {
    if (std::exchange(primary, at.primary) != at.primary)
      half = move_primary(scope, record, primary, plan.force);
    if (!half) return false;
    Halfway rest = *half;
    return !replace_secondary(rest.overlay, rest.record, at.secondary, plan.force);
  });
  if (!best) return std::nullopt;
  return TargetPair(best->primary, best->secondary);
}

}  // namespace

Outcome<Evacuator::Moved> Evacuator::fail_over_only(const Record& record, const Plan& plan) {
  Overlay overlay(scope_);
  Moved moved{record, {}, {{move_kind(record), NodeId()}}};
  if (auto no = fail_over(overlay, moved.record, plan.force))
    return std::unexpected(failover_text(scope_, *no));
  moved.states = overlay.changed();
  return moved;
}

Outcome<Evacuator::Moved> Evacuator::move_half(const Record& record, const Plan& plan,
                                               const std::vector<AllocatorOperation>& job,
                                               const Overlay& start) {
  const bool is_mirrored = record.instance->disk_template == DiskTemplate::Drbd;
  const auto step = [&](NodeId target, Overlay& overlay, Record& moved) {
    return is_mirrored ? replace_secondary(overlay, moved, target, plan.force)
                       : fail_over_to(overlay, moved, target, plan.force);
  };
  const ScoreSheet table(*scope_.cluster, scope_.states, nodes_of_group(scope_, plan.group));
  const Running base = table.running();
  std::optional<Placer> placer;
  if (scope_.cluster->has_storage) placer.emplace(placer_for(scope_, record));
  std::map<PlacementRank, std::size_t> ranked;
  Shortlist shortlist;
  std::string failures;
  FailReason last_reason = FailReason::Internal;
  for (std::size_t i = 0; i < plan.targets.size(); ++i) {
    Overlay overlay = start;
    Record moved = record;
    if (const auto no = step(plan.targets[i], overlay, moved)) {
      failures += " Node " + (*scope_.cluster)[plan.targets[i]].name +
                  " failed: " + std::string(text_of(no->reason)) + ";";
      last_reason = no->reason;
      continue;
    }
    if (placer) {
      ranked[placer->rank(moved.placement)] = i;
      continue;
    }
    Running running = base;
    for (const auto& [node, state] : overlay.changed()) {
      if (table.has(node)) running.update(*scope_.cluster, node, scope_[node], state);
    }
    shortlist.offer(i, running.estimate());
  }
  std::optional<Moved> best;
  double best_score = 0;
  const bool has_prices = scope_.cluster->rules.has_prices();
  auto finalists = plan.one_by_one || has_prices ? std::nullopt : shortlist.finalists();
  if (!ranked.empty()) finalists = std::vector{ranked.begin()->second};
  for (std::size_t i = 0; i < plan.targets.size(); ++i) {
    if (finalists && !std::ranges::binary_search(*finalists, i)) continue;
    const NodeId target = plan.targets[i];
    Overlay overlay = start;
    Record moved = record;
    if (step(target, overlay, moved)) continue;
    const double score = table.total_with(overlay.changes()) +
                         price_of_change(scope_, record, record.placement, moved.placement);
    if (best && best_score < score) continue;
    best_score = score;
    best = Moved{moved, overlay.changed(), job};
    best->job.push_back(
        {is_mirrored ? AllocatorOperation::Kind::ReplaceSecondary : move_kind(record), target});
  }
  if (best) return std::move(*best);
  if (plan.primary.is_none()) return std::unexpected("Can't find any good node: " + failures);
  // The text about a set of instances already names the new primary.
  if (!is_mirrored) return std::unexpected(std::string(text_of(last_reason)));
  return std::unexpected(failures.empty() ? "no node is available for its secondary"
                                          : "its secondary:" + failures);
}

/// Every pair in order, or only those that can be the best.
Outcome<Evacuator::Moved> Evacuator::move_both(const Record& record, const Plan& plan) {
  const ScoreSheet table(*scope_.cluster, scope_.states, nodes_of_group(scope_, plan.group));
  std::optional<Moved> best;
  double best_score = 0;
  std::string last_failure;
  const auto try_pairs = [&](NodeId primary, const std::vector<NodeId>& secondaries) {
    const auto half = move_primary(scope_, record, primary, plan.force);
    for (const NodeId secondary : secondaries) {
      if (secondary == primary) continue;
      if (!half) {
        last_failure = half.error();
        return;
      }
      auto [overlay, moved, job] = *half;
      if (auto no = replace_secondary(overlay, moved, secondary, plan.force)) {
        last_failure = failed_step(kFinalSecondary, *no);
        continue;
      }
      const double score = table.total_with(overlay.changes()) +
                           price_of_change(scope_, record, record.placement, moved.placement);
      if (best && best_score < score) continue;
      best_score = score;
      job.push_back({AllocatorOperation::Kind::ReplaceSecondary, secondary});
      best = Moved{moved, overlay.changed(), std::move(job)};
    }
  };
  std::optional<std::vector<TargetPair>> pairs;
  if (scope_.cluster->has_storage) {
    pairs.emplace();
    if (const auto pair = placed_pair(scope_, record, plan)) pairs->push_back(*pair);
  } else if (!plan.one_by_one && !has_reserves(*scope_.cluster, scope_)) {
    pairs = promising_pairs(scope_, record, plan.targets, table, plan.force);
  }
  if (pairs && !pairs->empty()) {
    for (const auto& [primary, secondary] : *pairs) try_pairs(primary, {secondary});
  } else if (pairs && plan.targets.size() > 1) {
    // All fail: only the last one's text is needed.
    try_pairs(plan.targets.back(), {plan.targets[plan.targets.size() - 2]});
  } else if (!pairs) {
    for (const NodeId primary : plan.targets) try_pairs(primary, plan.targets);
  }
  if (best) return std::move(*best);
  return std::unexpected(
      "Can't find any good nodes for relocation: " +
      (last_failure.empty() ? "no nodes available" : "Allocation failed: " + last_failure));
}

/// Only the half on the leaving node moves; the other one stays where it is.
Outcome<Evacuator::Moved> Evacuator::move_in_place(const Record& record, const Plan& plan) {
  Overlay overlay(scope_);
  if (record.placement.primary != plan.leaving) return move_half(record, plan, {}, overlay);
  Record failed_over = record;
  if (auto no = fail_over(overlay, failed_over, plan.force)) {
    return std::unexpected(
        "Can't find any good nodes for relocation: Failing over to the secondary: " +
        failover_text(scope_, *no));
  }
  return move_half(failed_over, plan, {{move_kind(record), NodeId()}}, overlay);
}

Outcome<Evacuator::Moved> Evacuator::move(const Record& record, const Plan& plan) {
  const DiskTemplate disk_template = record.instance->disk_template;
  const std::string name(text_of(disk_template));
  if (mirroring_of(disk_template) == Mirroring::None) {
    return std::unexpected("Instances of type " + name + " cannot be relocated");
  }
  if (disk_template != DiskTemplate::Drbd) {
    if (plan.mode != EvacuateMode::Secondary) return move_half(record, plan, {}, Overlay(scope_));
    return std::unexpected("Instances with disk template '" + name +
                           "' can't execute change secondary");
  }
  switch (plan.mode) {
    case EvacuateMode::Primary:
      return fail_over_only(record, plan);
    case EvacuateMode::Secondary:
      return move_half(record, plan, {}, Overlay(scope_));
    case EvacuateMode::All:
      break;
  }
  return plan.leaving.is_none() ? move_both(record, plan) : move_in_place(record, plan);
}

void Evacuator::evacuate(InstanceId instance, const Plan& plan) {
  auto moved = move(initial_.at(instance.value()), plan);
  if (seen_) seen_(scope_, initial_.at(instance.value()), plan, moved.has_value());
  if (!moved) return refuse(instance, moved.error());
  take(instance, std::move(*moved), 0);
}

void Evacuator::take(InstanceId instance, Moved&& moved, std::int32_t set_left) {
  const Placement& placement = moved.record.placement;
  const bool has_two = moved.record.instance->disk_template == DiskTemplate::Drbd;
  std::vector<NodeId> nodes{placement.primary};
  if (has_two) nodes.push_back(placement.secondary);
  for (auto& [node, state] : moved.states) {
    store_.push_back(std::move(state));
    scope_.states[node.index()] = &store_.back();
  }
  const GroupId group = (*scope_.cluster)[placement.primary].group;
  result_.moved.push_back({instance, group, std::move(nodes), std::move(moved.job), set_left});
  moved.record.is_joined = false;
  scope_.instances.set(instance.value(), moved.record);
}

void Evacuator::refuse(InstanceId instance, std::string text) {
  result_.failed.push_back({(*scope_.cluster)[instance].name, std::move(text), std::nullopt});
}

// The steps on the way may reject a primary, but they leave no more than roundings on the nodes.
// The estimates therefore put the instance on its new nodes at once.
std::optional<std::vector<TargetPair>> promising_pairs(const ScopedCluster& scope,
                                                       const Record& record,
                                                       std::span<const NodeId> targets,
                                                       const ScoreSheet& sheet, bool force) {
  if (targets.size() < 2) return std::vector<TargetPair>();
  const Cluster& cluster = *scope.cluster;
  const Placement& at = record.placement;
  // If a target is one of the nodes that are left, its share depends on the pair.
  if (contains(targets, at.primary) || contains(targets, at.secondary) ||
      !scope.has(at.secondary) || at.primary == at.secondary)
    return std::nullopt;
  Running left = sheet.running();
  NodeState after;
  for (const NodeId node : {at.primary, at.secondary}) {
    after = scope[node];
    (node == at.primary ? remove_primary : remove_secondary)(cluster, node, after, record.ref());
    if (sheet.has(node)) left.update(cluster, node, scope[node], after);
  }
  const auto arrive = [&](NodeId node, NodeState& state) {
    state = scope[node];
    return !add_primary(cluster, node, state, {record.own_id, record.instance, {node, NodeId(), 0}},
                        Checks::Hard);
  };
  // The last step lifts the soft limits if the secondary that it replaces is offline.
  const bool is_lifted = cluster[at.primary].is_offline && cluster[at.secondary].is_offline;
  PairScan scan(scope, record.ref(), targets, targets, force || is_lifted, left, arrive);
  if (!scan.is_usable()) return std::nullopt;
  std::vector<BoundedClass> primaries = scan.primaries();
  std::ranges::sort(primaries, {}, &BoundedClass::bound);
  Shortlist shortlist;
  for (const BoundedClass& primary : primaries) {
    if (scan.least(primary) > shortlist.limit()) break;
    const NodeId node = targets[primary.id];
    if (!move_primary(scope, record, node, force)) continue;
    arrive(node, after);
    Running running = left;
    running.update(cluster, node, scope[node], after);
    scan.scan(primary, running, shortlist.limit(), PairScan::Twins::All,
              [&](std::size_t secondary, const Running& with) {
                const auto [score, error] = with.estimate();
                // The second error allows for the roundings on the way.
                shortlist.offer(primary.id * targets.size() + secondary, {score, 2 * error});
              });
  }
  auto finalists = shortlist.finalists();
  if (!finalists) return std::nullopt;
  std::ranges::sort(*finalists);
  std::vector<TargetPair> pairs;
  for (const std::size_t pair : *finalists)
    pairs.emplace_back(targets[pair / targets.size()], targets[pair % targets.size()]);
  return pairs;
}

AllocatorOperation::Kind move_kind(const Record& record) {
  return record.instance->is_forthcoming ? AllocatorOperation::Kind::Failover
                                         : AllocatorOperation::Kind::Migrate;
}

std::string failed_step(std::string_view step, const Refusal& refusal) {
  return std::string(step) + ": " + std::string(text_of(refusal.reason));
}

bool fails_over_first(const Cluster& cluster, const Placement& placement) {
  const Node& primary = cluster[placement.primary];
  const bool is_secondary_closed =
      !placement.secondary.is_none() && cluster[placement.secondary].is_offline;
  return primary.is_offline && !(primary.is_drained && is_secondary_closed);
}

Outcome<Halfway> move_primary(const ScopedCluster& scope, const Record& record, NodeId target,
                              bool force) {
  Halfway half{Overlay(scope), record, {}};
  if (fails_over_first(*scope.cluster, record.placement)) {
    if (auto no = fail_over(half.overlay, half.record, force)) {
      return std::unexpected("Failing over to the secondary: " + failover_text(scope, *no));
    }
    half.job.push_back({move_kind(record), NodeId()});
  }
  if (auto no = replace_secondary(half.overlay, half.record, target, force)) {
    return std::unexpected(failed_step("Changing secondary to new primary", *no));
  }
  half.job.push_back({AllocatorOperation::Kind::ReplaceSecondary, target});
  if (auto no = fail_over(half.overlay, half.record, force)) {
    return std::unexpected(failed_step("Failing over to new primary", *no));
  }
  half.job.push_back({move_kind(record), NodeId()});
  return half;
}

// What a rule keeps together leaves its node together: to one new primary, or not at all.

namespace {

bool is_mirrored_record(const Record& record) {
  return record.instance->disk_template == DiskTemplate::Drbd;
}

/// It runs on its mirror afterwards, whatever the targets.
bool goes_to_mirror(const Record& record, const Evacuator::Plan& plan) {
  return is_mirrored_record(record) &&
         (plan.mode == EvacuateMode::Primary || !plan.leaving.is_none());
}

bool changes_primary(const Record& record, const Evacuator::Plan& plan) {
  if (plan.mode == EvacuateMode::Secondary) return false;
  return plan.leaving.is_none() || plan.leaving == record.placement.primary;
}

/// The rule that keeps all, or most, of them together.
RuleId rule_of(const Cluster& cluster, const std::vector<Evacuator::Leaving>& set) {
  for (const RuleId id : cluster[set.front().instance].rules) {
    const PlacementRule& rule = cluster.rules[id];
    if (!rule.is_bond()) continue;
    const auto& others = cluster[set.back().instance].rules;
    if (std::ranges::binary_search(others, id)) return id;
  }
  return cluster[set.front().instance].rules.front();
}

}  // namespace

/// A scope that is put back as it was.
class Evacuator::Trial {
 public:
  explicit Trial(ScopedCluster& scope) : scope_(scope), old_(scope.states) {}
  Trial(const Trial&) = delete;
  Trial& operator=(const Trial&) = delete;
  ~Trial() { scope_.states = std::move(old_); }

  void make(const Moved& moved) {
    for (const auto& [node, state] : moved.states) {
      made_.push_back(state);
      scope_.states[node.index()] = &made_.back();
    }
  }

 private:
  ScopedCluster& scope_;
  StateStore made_;
  std::vector<const NodeState*> old_;
};

Record Evacuator::joined(InstanceId instance) const {
  Record record = initial_.at(instance.value());
  record.is_joined = true;
  return record;
}

/// As move(), with the new primary that the plan names.
Outcome<Evacuator::Moved> Evacuator::move_to(const Record& record, Plan plan) {
  const NodeId primary = plan.primary;
  if (goes_to_mirror(record, plan)) {
    if (record.placement.secondary == primary) return move(record, plan);
    return std::unexpected(Text("its secondary is on another node"));
  }
  if (!contains(plan.targets, primary))
    return std::unexpected(Text("it is not allowed on that node"));
  if (!is_mirrored_record(record)) {
    plan.targets = {primary};
    return move(record, plan);
  }
  auto half = move_primary(scope_, record, primary, plan.force);
  if (!half) return std::unexpected(half.error());
  std::erase(plan.targets, primary);
  return move_half(half->record, plan, half->job, half->overlay);
}

std::vector<Evacuator::Leaving> Evacuator::set_of(const Leaving& one,
                                                  const std::vector<Leaving>& all) const {
  const Cluster& cluster = *scope_.cluster;
  if (cluster[one.instance].rules.empty()) return {one};
  const Record& record = initial_.at(one.instance.value());
  const auto companions = companions_on(cluster, scope_[record.placement.primary], one.instance);
  std::vector<Leaving> set;
  for (const InstanceId id : companions) {
    const auto leaves = std::ranges::find(all, id, &Leaving::instance);
    if (leaves == all.end() || !changes_primary(initial_.at(id.value()), leaves->plan))
      return {one};
    set.push_back(*leaves);
  }
  return set;
}

bool Evacuator::move_together(const std::vector<Leaving>& set) {
  const Record& first = initial_.at(set.front().instance.value());
  const Plan& plan = set.front().plan;
  const std::vector<NodeId> scored = nodes_of_group(scope_, plan.group);
  const bool is_ranked = scope_.cluster->has_storage;
  NodeId best;
  PlacementRank least;
  for (const NodeId target :
       goes_to_mirror(first, plan) ? std::vector{first.placement.secondary} : plan.targets) {
    Trial trial(scope_);
    double price = 0;
    PlacementRank rank;
    const bool all_go = std::ranges::all_of(set, [&](Leaving one) {
      one.plan.primary = target;
      const Record record = joined(one.instance);
      const auto moved = move_to(record, one.plan);
      if (!moved) return false;
      price += price_of_change(scope_, record, record.placement, moved->record.placement);
      if (is_ranked) rank = rank + placer_for(scope_, record).rank(moved->record.placement);
      trial.make(*moved);
      return true;
    });
    if (!all_go) continue;
    if (!is_ranked) rank.cost = ScoreSheet(*scope_.cluster, scope_.states, scored).total() + price;
    if (!best.is_none() && !(rank < least)) continue;
    best = target;
    least = rank;
  }
  if (best.is_none()) return false;
  auto left = static_cast<std::int32_t>(set.size());
  for (Leaving one : set) {
    if (seen_) seen_(scope_, joined(one.instance), one.plan, true);
    one.plan.primary = best;
    auto moved = move_to(joined(one.instance), one.plan);
    take(one.instance, std::move(*moved), left--);
  }
  return true;
}

void Evacuator::refuse_together(const std::vector<Leaving>& set) {
  const Cluster& cluster = *scope_.cluster;
  const Record& first = initial_.at(set.front().instance.value());
  const Plan& plan = set.front().plan;
  std::string failures;
  for (const NodeId target :
       goes_to_mirror(first, plan) ? std::vector{first.placement.secondary} : plan.targets) {
    Trial trial(scope_);
    for (Leaving one : set) {
      one.plan.primary = target;
      const Record record = joined(one.instance);
      const auto moved = move_to(record, one.plan);
      if (moved) {
        trial.make(*moved);
        continue;
      }
      if (seen_) seen_(scope_, record, one.plan, false);
      failures += fmt::format(" Node {} failed for {}: {};", cluster[target].name,
                              cluster[one.instance].name, moved.error());
      break;
    }
  }
  if (failures.ends_with(';')) failures.pop_back();
  std::string names;
  for (const Leaving& one : set) names += (names.empty() ? "" : ", ") + cluster[one.instance].name;
  const RuleId rule = rule_of(cluster, set);
  const std::string text = fmt::format(
      "{}: {} must move together, and no node can take all of them:{}", cluster.rules[rule].name,
      names, failures.empty() ? " no nodes available" : failures);
  Refusal why{FailReason::Tags, Rule::KeptTogether, first.placement.primary, -1, {}, 0, 0};
  why.wanted = static_cast<double>(set.size() - 1);
  why.placement_rule = rule;
  for (const Leaving& one : set) result_.failed.push_back({cluster[one.instance].name, text, why});
}

void Evacuator::evacuate_all(const std::vector<Leaving>& all) {
  std::set<InstanceId> done;
  for (const Leaving& one : all) {
    if (done.contains(one.instance)) continue;
    const std::vector<Leaving> set = set_of(one, all);
    if (set.size() < 2) {
      evacuate(one.instance, one.plan);
      continue;
    }
    for (const Leaving& member : set) done.insert(member.instance);
    if (!move_together(set)) refuse_together(set);
  }
}

namespace {

/// Moves one instance, or a set that a rule keeps together. `first` decides among the groups.
void change_group_of(std::vector<Evacuator::Leaving>& set, Record first, Evacuator& evacuation,
                     const ScopedCluster& scope, const EngineOptions& options,
                     std::vector<GroupId> left) {
  assert(!set.empty());
  first.is_joined = set.size() > 1;
  const bool is_mirrored = first.instance->disk_template == DiskTemplate::Drbd;
  for (bool was_tried = false;; was_tried = true) {
    const auto choice = choose_group(scope, {first, is_mirrored ? 2 : 1}, options, left);
    if (!choice && was_tried) return evacuation.refuse_together(set);
    if (!choice) {
      for (const Evacuator::Leaving& one : set) evacuation.refuse(one.instance, choice.error());
      return;
    }
    Evacuator::Plan plan;
    plan.group = choice->group;
    plan.targets = nodes_of_group(scope, plan.group);
    std::erase_if(plan.targets, [&](NodeId node) { return (*scope.cluster)[node].is_offline; });
    if (!first.is_joined) return evacuation.evacuate(set.front().instance, plan);
    for (Evacuator::Leaving& one : set) one.plan = plan;
    if (evacuation.move_together(set)) return;
    std::erase(left, choice->group);
  }
}

}  // namespace

void change_groups(Evacuator& evacuation, const ScopedCluster& scope,
                   const std::vector<InstanceId>& instances, const EngineOptions& options,
                   const std::vector<GroupId>& allowed) {
  const InstanceMap initial = scope.instances;
  const auto all = mapped(instances, [](InstanceId id) { return Evacuator::Leaving{id, {}}; });
  std::set<InstanceId> done;
  for (const Evacuator::Leaving& next : all) {
    if (done.contains(next.instance)) continue;
    std::vector<Evacuator::Leaving> set = evacuation.set_of(next, all);
    if (set.size() < 2) {
      set = {next};
    } else {
      for (const Evacuator::Leaving& member : set) done.insert(member.instance);
    }
    change_group_of(set, initial.at(set.front().instance.value()), evacuation, scope, options,
                    allowed);
  }
}

}  // namespace ballast::ganeti::alloc
