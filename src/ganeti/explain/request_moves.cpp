// SPDX-License-Identifier: BSD-2-Clause
// The explanations of requests that move instances.
#include "ganeti/explain/request_moves.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "ganeti/allocate/evacuate.hpp"
#include "ganeti/allocate/failure_check.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/tags.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {

namespace alloc {
namespace {

class MoveExplainer {
 public:
  MoveExplainer(const ScopedCluster& scope, const Record& record, const Evacuator::Plan& plan)
      : scope_(scope), record_(record), plan_(plan), nodes_(nodes_of_group(scope, plan.group)) {}

  AllocationExplanation run() {
    const Mirroring mirroring = mirroring_of(record_.instance->disk_template);
    if (mirroring == Mirroring::None) return {};
    const bool is_mirrored = mirroring == Mirroring::Internal;
    const Placement& at = record_.placement;
    if (!is_mirrored && plan_.mode != EvacuateMode::Secondary) {
      for (const NodeId target : primaries()) consider(target, NodeId());
    } else if (is_mirrored && plan_.mode == EvacuateMode::Primary) {
      consider(at.secondary, at.primary);
    } else if (is_mirrored && plan_.mode == EvacuateMode::All && plan_.leaving.is_none()) {
      for (const NodeId primary : primaries()) pairs(primary);
    } else if (is_mirrored) {
      const bool swaps = plan_.mode == EvacuateMode::All && plan_.leaving == at.primary;
      for (const NodeId target : plan_.targets) consider(swaps ? at.secondary : at.primary, target);
    }
    find_change();
    return std::move(explanation_);
  }

 private:
  [[nodiscard]] std::vector<NodeId> primaries() const {
    return plan_.primary.is_none() ? plan_.targets : std::vector{plan_.primary};
  }

  void consider(NodeId primary, NodeId secondary) {
    Overlay overlay(scope_);
    Record moved = record_;
    const MaybeRefusal refusal = go(overlay, moved, primary, secondary);
    CandidateVerdict verdict{primary, secondary, refusal, 0, 0, {}};
    if (!refusal) {
      if (!table_) table_.emplace(*scope_.cluster, scope_.states, nodes_);
      verdict.price = price_of_change(scope_, record_, record_.placement, {primary, secondary, 0});
      verdict.score = table_->total_with(overlay.changes()) + verdict.price;
    }
    explanation_.candidates.push_back(std::move(verdict));
  }

  void pairs(NodeId primary) {
    for (const NodeId secondary : plan_.targets) {
      if (secondary != primary) consider(primary, secondary);
    }
  }

  /// Its mirror is elsewhere than where the others of its set would go.
  [[nodiscard]] MaybeRefusal parted(const Record& record) const {
    if (plan_.primary.is_none() || plan_.primary == record.placement.secondary) return std::nullopt;
    Refusal why{FailReason::Tags, Rule::KeptTogether, plan_.primary, -1, {}, 1, 0};
    for (const RuleId rule : record.instance->rules) {
      if (scope_.cluster->rules[rule].is_bond()) why.placement_rule = rule;
    }
    return why;
  }

  /// The steps that lead there, up to the first that is refused.
  MaybeRefusal go(Overlay& overlay, Record& moved, NodeId primary, NodeId secondary) const {
    if (mirroring_of(moved.instance->disk_template) == Mirroring::External)
      return fail_over_to(overlay, moved, primary, plan_.force);
    const bool to_mirror =
        plan_.mode == EvacuateMode::Primary || plan_.leaving == record_.placement.primary;
    if (to_mirror) {
      auto no = parted(moved);
      if (!no) no = fail_over(overlay, moved, plan_.force);
      if (no || plan_.mode == EvacuateMode::Primary) return no;
    } else if (plan_.mode == EvacuateMode::All && plan_.leaving.is_none()) {
      if (auto no = to_primary(overlay, moved, primary)) return no;
    }
    return replace_secondary(overlay, moved, secondary, plan_.force);
  }

  MaybeRefusal to_primary(Overlay& overlay, Record& moved, NodeId primary) const {
    if (alloc::fails_over_first(overlay.cluster(), record_.placement)) {
      if (auto no = fail_over(overlay, moved, plan_.force)) return no;
    }
    if (auto no = replace_secondary(overlay, moved, primary, plan_.force)) return no;
    return fail_over(overlay, moved, plan_.force);
  }

  void find_change() {
    const auto& all = explanation_.candidates;
    const bool fits = std::ranges::any_of(
        all, [](const CandidateVerdict& one) { return !one.refusal.has_value(); });
    if (fits || all.empty()) return;
    explanation_.change = smallest_change(
        scope_, record_, all,
        [&](const ScopedCluster& lifted, const Record& record, const CandidateVerdict& one) {
          Overlay overlay(lifted);
          Record moved = record;
          return go(overlay, moved, one.primary, one.secondary);
        });
  }

  const ScopedCluster& scope_;
  const Record& record_;
  const Evacuator::Plan& plan_;
  std::vector<NodeId> nodes_;
  std::optional<ScoreSheet> table_;
  AllocationExplanation explanation_;
};

}  // namespace

AllocationExplanation explain_move(const ScopedCluster& scope, const Record& record,
                                   const Evacuator::Plan& plan) {
  try {
    return MoveExplainer(scope, record, plan).run();
  } catch (const ReferenceDies&) {
    return {};
  }
}

}  // namespace alloc

namespace {

/// The work for the advice of one request. It takes about half a second on 20 nodes, and a few
/// seconds at most.
std::int64_t advice_work(const Cluster& cluster) {
  constexpr std::int64_t kLeast = 60'000;
  constexpr std::int64_t kPerNode = 2'500;
  constexpr std::int64_t kMost = 600'000;
  return std::min(kMost, kLeast + kPerNode * std::ssize(cluster.nodes));
}

/// The work of one global N+1 test. Counting usually decides it, but on a nearly full cluster it
/// takes simulations, which cost hundreds of times as much.
std::int64_t work_of_test(const alloc::ScopedCluster& scope) {
  constexpr std::int64_t kLeast = 4;
  constexpr std::int64_t kEffortPerWork = 50;
  const alloc::Scene scene = alloc::scene_of(scope);
  alloc::FailureCheck check(scene.cluster, scene.state);
  std::vector<NodeId> unsure = filtered(scope.nodes, [&](NodeId node) {
    return check.simulator().count(node, 2) != alloc::Verdict::Holds;
  });
  const std::int64_t before = check.effort();
  (void)check.holds(unsure);
  return kLeast + (check.effort() - before) / kEffortPerWork;
}

/// Into how many parts the work is divided when the instance at `position` has its turn. A request
/// goes on after a rejection only if the instance names its group.
std::int64_t advice_parts(const Request& request, std::size_t position) {
  constexpr std::int64_t kMost = 4;
  const auto* several = std::get_if<MultiAllocateRequest>(&request);
  if (several == nullptr || !several->wanted[position].group) return 1;
  return std::min(kMost, static_cast<std::int64_t>(several->wanted.size() - position));
}

}  // namespace

std::vector<InstanceExplanation> explain_request(const Cluster& cluster, const State& state,
                                                 const Request& request,
                                                 const AllocatorOptions& options, bool all) {
  using Role = InstanceExplanation::Role;
  constexpr std::size_t kMostMoves = 5;
  std::vector<InstanceExplanation> result;
  const auto* allocate = std::get_if<AllocateRequest>(&request);
  const std::optional<std::vector<std::string>> restricted =
      allocate == nullptr ? std::nullopt : allocate->restrict_to_nodes;
  WorkBudget budget(advice_work(cluster));
  // The instances that fit must leave most of the work to one that does not.
  WorkBudget for_candidates = budget.share(4);
  MakeRoomOptions room;
  room.most_moves = all ? kMostMoves : 1;
  room.how = options;
  alloc::Watch watch;
  watch.allocation = [&](const alloc::ScopedCluster& scope, const NewInstance& wanted) {
    const AllocateRequest one{wanted, restricted};
    auto explanation =
        alloc::explain_new(scope, one, options, is_dedicated(cluster, request), for_candidates);
    WorkBudget share = budget.share(advice_parts(request, result.size()));
    if (!explanation.candidates.empty() &&
        std::ranges::all_of(explanation.candidates, [](const CandidateVerdict& candidate) {
          return candidate.refusal.has_value();
        })) {
      room.test_work = options.capacity_checks ? work_of_test(scope) : 0;
      (all ? alloc::look_for_ways : alloc::look_for_room)(scope, one, room, share, explanation);
    }
    explanation.is_complete = !share.has_run_out();
    result.push_back({wanted.instance, Role::New, std::move(explanation)});
  };
  watch.mirroring = [&](const alloc::ScopedCluster& scope, const alloc::Record& record,
                        const alloc::Candidates& candidates) {
    result.push_back({*record.instance, Role::Mirrored,
                      alloc::explain_mirror(scope, record, candidates, options, for_candidates)});
  };
  watch.evacuation = [&](const alloc::ScopedCluster& scope, const alloc::Record& record,
                         const alloc::Evacuator::Plan& plan, bool moves) {
    if (moves && !all) return;
    auto explanation = alloc::explain_move(scope, record, plan);
    // One of a set that goes nowhere is asked again for each new primary.
    const auto known = plan.primary.is_none()
                           ? result.end()
                           : std::ranges::find(result, record.instance->name,
                                               [](const auto& one) { return one.instance.name; });
    if (known == result.end()) {
      result.push_back({*record.instance, Role::Moved, std::move(explanation)});
      return;
    }
    if (!known->explanation.change) known->explanation.change = std::move(explanation.change);
    std::ranges::move(explanation.candidates, std::back_inserter(known->explanation.candidates));
  };
  (void)alloc::answer_watched(cluster, state, request, options, watch);
  return result;
}

namespace {

/// A way to put another setting into a copy of the cluster; the text says which.
struct Setting {
  std::string text;
  std::function<void(Snapshot&)> change;
  bool ignores_soft_errors = false;
};

std::optional<double> score_after(const Cluster& cluster, const State& state, const Part& part,
                                  const Wish& wish, bool force) {
  auto effect = evaluate(cluster, state, wish.instance, wish.move, force);
  if (!effect) return std::nullopt;
  return ScoreSheet(cluster, state, part.nodes).total_with(changed_nodes(*effect));
}

Setting cpu_setting(const Refusal& refusal) {
  const double ratio = std::ceil(refusal.wanted * 100) / 100;
  return {"--max-cpu=" + shown(ratio),
          [ratio](Snapshot& snapshot) { set_max_cpu(snapshot, ratio); }};
}

Setting spindle_setting(const Cluster& cluster, const Refusal& refusal) {
  const Node& node = cluster[refusal.node];
  const double ratio = std::ceil(
      refusal.wanted / static_cast<double>(std::max<std::int64_t>(1, node.total_spindles)));
  const GroupId group = node.group;
  return {fmt::format("set the spindle ratio to {} in the policy of group {}", shown(ratio),
                      cluster[group].name),
          [group, ratio](Snapshot& snapshot) {
            for (Node& each : snapshot.cluster.nodes) {
              if (each.group == group)
                each.high_spindles = ratio * static_cast<double>(each.total_spindles);
            }
          }};
}

/// The node's, or the unit's, total that --min-disk is a share of.
double total_of(const Cluster& cluster, const State& state, const Refusal& refusal) {
  const Node& node = cluster[refusal.node];
  for (const StorageUnit& unit : node.units) {
    if (unit.key != refusal.unit) continue;
    return static_cast<double>(state[refusal.node].capacity(unit.capacity).total_mib);
  }
  return node.total_disk;
}

Setting min_disk_setting(const Cluster& cluster, const State& state, const Refusal& refusal) {
  constexpr double kSteps = 10000;
  const double share = refusal.available / total_of(cluster, state, refusal);
  const double ratio = std::max(0.0, std::floor(share * kSteps) / kSteps);
  return {"--min-disk=" + plain(ratio),
          [ratio](Snapshot& snapshot) { set_min_disk(snapshot, ratio); }};
}

Setting reserve_setting(const Cluster& cluster, const Refusal& refusal) {
  const auto left = static_cast<std::int64_t>(std::max(0.0, refusal.available));
  const std::string what = refusal.unit.is_none() ? "" : to_string(cluster[refusal.unit]) + "=";
  return {fmt::format("--reserve={}{}", what, left), [left, refusal](Snapshot& snapshot) {
            for (std::size_t i = 0; i < snapshot.cluster.nodes.size(); ++i) {
              Node& node = snapshot.cluster.nodes[i];
              node.disk_reserve = std::min(node.disk_reserve, left);
              for (const StorageUnit& unit : node.units) {
                if (unit.key != refusal.unit) continue;
                Capacity& capacity = snapshot.state.nodes[i].capacity(unit.capacity);
                capacity.reserve_mib = std::min(capacity.reserve_mib, left);
              }
            }
          }};
}

/// The node that runs the instance no longer counts the tag for it, either.
void take_tag_off(Snapshot& snapshot, InstanceId id, TagId tag) {
  std::erase(snapshot.cluster.instances[id.index()].exclusion_tags, tag);
  count_down(snapshot.state[snapshot.state[id].primary].primary_tags, std::vector{tag});
}

void add_tag_settings(const Cluster& cluster, const State& state, const Wish& wish,
                      std::vector<Setting>& settings) {
  const NodeState& node = state[wish.refusal.node];
  for (const TagId tag : cluster[wish.instance].exclusion_tags) {
    if (primaries_with(node, tag) == 0) continue;
    const InstanceId id = wish.instance;
    settings.push_back(
        {fmt::format("remove the tag {} from {}", cluster.symbols[tag.index()], cluster[id].alias),
         [id, tag](Snapshot& snapshot) { take_tag_off(snapshot, id, tag); }});
  }
}

void add_migration_settings(const Cluster& cluster, const Refusal& refusal,
                            std::vector<Setting>& settings) {
  const Node& target = cluster[refusal.node];
  if (target.migration_tags.empty()) return;
  const TagId receiver = target.migration_tags.front();
  for (std::size_t i = 0; i < cluster.symbols.size(); ++i) {
    const TagId tag(i);
    const bool is_migration =
        std::any_of(cluster.nodes.begin(), cluster.nodes.end(), [&](const Node& node) {
          return std::binary_search(node.migration_tags.begin(), node.migration_tags.end(), tag);
        });
    const auto& received = target.receivable_tags;
    if (!is_migration || std::binary_search(received.begin(), received.end(), tag)) continue;
    settings.push_back({fmt::format("add the cluster tag htools:allowmigration:{}::{}",
                                    cluster.symbols[i], cluster.symbols[receiver.index()]),
                        [tag, receiver](Snapshot& snapshot) {
                          for (Node& node : snapshot.cluster.nodes) {
                            const auto& tags = node.migration_tags;
                            if (!std::binary_search(tags.begin(), tags.end(), receiver)) continue;
                            auto& receivable = node.receivable_tags;
                            receivable.insert(
                                std::lower_bound(receivable.begin(), receivable.end(), tag), tag);
                          }
                        }});
  }
}

void add_unit_settings(const Cluster& cluster, const Wish& wish, std::vector<Setting>& settings) {
  const auto type = storage_type_of(cluster[wish.instance].disk_template);
  if (!type) return;
  for (std::size_t i = 0; i < cluster.storage_keys.size(); ++i) {
    if (cluster.storage_keys[i].type != *type) continue;
    const StorageKeyId key(i);
    const InstanceId id = wish.instance;
    settings.push_back({fmt::format("--default-storage {}={}", *type, cluster.storage_keys[i].key),
                        [id, key](Snapshot& snapshot) {
                          Instance& instance = snapshot.cluster.instances[id.index()];
                          instance.is_unit_unknown = false;
                          for (Disk& disk : instance.disks) {
                            if (disk.unit.is_none()) disk.unit = key;
                          }
                        }});
  }
}

/// The most specific first.
std::vector<Setting> settings_for(const Cluster& cluster, const State& state, const Wish& wish) {
  std::vector<Setting> settings;
  switch (wish.refusal.rule) {
    case Rule::CpuRatio:
    case Rule::ForthcomingCpuRatio:
      settings.push_back(cpu_setting(wish.refusal));
      break;
    case Rule::SpindleRatio:
    case Rule::ForthcomingSpindleRatio:
      settings.push_back(spindle_setting(cluster, wish.refusal));
      break;
    case Rule::DiskLowWater:
    case Rule::ForthcomingDiskLowWater:
    case Rule::UnitLowWater:
    case Rule::ForthcomingUnitLowWater:
      settings.push_back(min_disk_setting(cluster, state, wish.refusal));
      break;
    case Rule::UnitReserve:
    case Rule::NodeReserve:
      settings.push_back(reserve_setting(cluster, wish.refusal));
      break;
    case Rule::ExclusionTag:
      add_tag_settings(cluster, state, wish, settings);
      break;
    case Rule::Migration:
      add_migration_settings(cluster, wish.refusal, settings);
      break;
    case Rule::UnitUnknown:
      add_unit_settings(cluster, wish, settings);
      break;
    default:
      break;
  }
  settings.push_back({"--ignore-soft-errors", [](Snapshot&) {}, true});
  return settings;
}

std::optional<SingleChange> smallest_setting(const Cluster& cluster, const State& state,
                                             const Part& part, const BalanceOptions& options,
                                             const Wish& wish) {
  for (const Setting& setting : settings_for(cluster, state, wish)) {
    Snapshot changed{cluster, state, {}};
    setting.change(changed);
    const bool force = options.ignore_soft_errors || setting.ignores_soft_errors;
    const auto score = score_after(changed.cluster, changed.state, part, wish, force);
    if (score) return SingleChange{setting.text, {}, 0, 0, 1, *score};
  }
  return std::nullopt;
}

std::optional<SingleChange> smallest_move(const Cluster& cluster, const State& state,
                                          const Part& part, const BalanceOptions& options,
                                          const Wish& wish) {
  const auto way = make_way(cluster, state, part, options, wish);
  if (!way) return std::nullopt;
  const auto score = score_after(cluster, way->state, part, wish, options.ignore_soft_errors);
  return SingleChange{fmt::format("move {} to {} first", cluster[way->other].alias,
                                  place_aliases(cluster, way->after)),
                      commands_of(cluster, way->other, way->move, way->after),
                      1,
                      way->copied_mib,
                      0,
                      score.value_or(0)};
}

}  // namespace

std::optional<SingleChange> smallest_change(const Cluster& cluster, const State& state,
                                            const Part& part, const BalanceOptions& options,
                                            const Wish& wish) {
  if (auto setting = smallest_setting(cluster, state, part, options, wish)) return setting;
  return smallest_move(cluster, state, part, options, wish);
}

}  // namespace ballast::ganeti
