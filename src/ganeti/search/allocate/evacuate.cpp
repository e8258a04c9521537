// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/allocate/evacuate.hpp"

#include <algorithm>

#include "ballast/ganeti/search/allocate/singles.hpp"
#include "evacuate_pairs.hpp"
#include "screen.hpp"

namespace ballast::ganeti::alloc {

Outcome<Evacuator::Moved> Evacuator::fail_over_only(const Record& record, const Plan& plan) {
  Overlay overlay(scope_);
  Moved moved{record, {}, {{move_kind(record), NodeId()}}};
  if (auto no = fail_over(overlay, moved.record, plan.force))
    return tl::unexpected(std::string(text_of(no->reason)));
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
  Screen screen;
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
    Running running = base;
    for (const auto& [node, state] : overlay.changed()) {
      if (table.has(node)) running.update(*scope_.cluster, node, scope_[node], state);
    }
    screen.offer(i, running.estimate());
  }
  std::optional<Moved> best;
  double best_score = 0;
  const bool has_prices = scope_.cluster->rules.has_prices();
  const auto finalists = plan.one_by_one || has_prices ? std::nullopt : screen.finalists();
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
  if (plan.primary.is_none()) return tl::unexpected("Can't find any good node: " + failures);
  // The text about a set of instances already names the new primary.
  if (!is_mirrored) return tl::unexpected(std::string(text_of(last_reason)));
  return tl::unexpected(failures.empty() ? "no node is available for its secondary"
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
  const auto pairs = plan.one_by_one || has_reserves(*scope_.cluster, scope_)
                         ? std::nullopt
                         : promising_pairs(scope_, record, plan.targets, table, plan.force);
  if (pairs && !pairs->empty()) {
    for (const auto& [primary, secondary] : *pairs) try_pairs(primary, {secondary});
  } else if (pairs && plan.targets.size() > 1) {
    // All fail: only the last one's text is needed.
    try_pairs(plan.targets.back(), {plan.targets[plan.targets.size() - 2]});
  } else if (!pairs) {
    for (const NodeId primary : plan.targets) try_pairs(primary, plan.targets);
  }
  if (best) return std::move(*best);
  return tl::unexpected(
      "Can't find any good nodes for relocation: " +
      (last_failure.empty() ? "no nodes available" : "Allocation failed: " + last_failure));
}

/// Only the half on the leaving node moves; the other one stays where it is.
Outcome<Evacuator::Moved> Evacuator::move_in_place(const Record& record, const Plan& plan) {
  Overlay overlay(scope_);
  if (record.placement.primary != plan.leaving) return move_half(record, plan, {}, overlay);
  Record failed_over = record;
  if (auto no = fail_over(overlay, failed_over, plan.force)) {
    return tl::unexpected("Can't find any good nodes for relocation: " +
                          failed_step("Failing over to the secondary", *no));
  }
  return move_half(failed_over, plan, {{move_kind(record), NodeId()}}, overlay);
}

Outcome<Evacuator::Moved> Evacuator::move(const Record& record, const Plan& plan) {
  const DiskTemplate disk_template = record.instance->disk_template;
  const std::string name(text_of(disk_template));
  if (mirroring_of(disk_template) == Mirroring::None) {
    return tl::unexpected("Instances of type " + name + " cannot be relocated");
  }
  if (disk_template != DiskTemplate::Drbd) {
    if (plan.mode != EvacuateMode::Secondary) return move_half(record, plan, {}, Overlay(scope_));
    return tl::unexpected("Instances with disk template '" + name +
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

}  // namespace ballast::ganeti::alloc
