// SPDX-License-Identifier: BSD-2-Clause
// A search result as a plan.
#include "ganeti/planning/builder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

constexpr double kLeastPrintedGain = 5e-9;

/// Everything that one step's description reads.
struct Scene {
  const Cluster& cluster;
  const std::vector<BalanceStep>& steps;
  std::vector<int> set_of;  ///< step index -> job set, from 1
  std::vector<int> job_of;  ///< step index -> job within its set, from 1
  std::vector<StepReason> reasons;
  std::map<NodeId, std::size_t> recoveries = first_recoveries(cluster, steps);
};

plan::Step step_of(const Scene& scene, std::size_t index, NodeUse& use) {
  const Cluster& cluster = scene.cluster;
  const BalanceStep& step = scene.steps[index];
  const StepReason& reason = scene.reasons[index];
  const int n = static_cast<int>(index) + 1;
  plan::Step out = move_step(cluster, n, step.instance, step.move, step.before, step.after);
  out.phase = scene.set_of[index];
  out.reason.code = "BALANCE";
  out.reason.text = fmt::format("lowers the score by {}, mostly through {}", fixed(reason.gain, 8),
                                reason_text(cluster, reason));
  if (reason.gain < kLeastPrintedGain)
    out.reason.text = "does not lower the score, but serves the aim of the whole plan";
  if (!step.purpose.empty()) {
    out.reason.code = "REPAIR";
    out.reason.text = step.purpose;
  }
  out.reason.metric = metric_name(cluster, reason.metric);
  out.reason.gain = reason.gain;
  const std::vector<NodeId> nodes = touched_nodes(step.before, step.after);
  out.waits_for = use.touch(n, nodes, step.instance);
  for (const auto& [node, last] : scene.recoveries) {
    if (out.cost.bytes == 0 || contains(nodes, node)) continue;
    plan::Wait& wait = out.waits_for.emplace_back();
    wait.step = static_cast<int>(last) + 1;
    wait.text = fmt::format("the instances of {} start before any copy", cluster[node].name);
  }
  out.system.set("move", moves_text(cluster, step.move, step.after));
  out.system.set("score_after", step.score);
  out.system.set("job_set", scene.set_of[index]);
  out.system.set("job", scene.job_of[index]);
  if (step.move.joined > 0) out.system.set("joined", static_cast<std::int64_t>(step.move.joined));
  return out;
}

void number_jobs(Scene& scene, const std::vector<std::vector<std::size_t>>& job_sets) {
  scene.set_of.resize(scene.steps.size());
  scene.job_of.resize(scene.steps.size());
  for (std::size_t set = 0; set < job_sets.size(); ++set) {
    for (std::size_t job = 0; job < job_sets[set].size(); ++job) {
      scene.set_of[job_sets[set][job]] = static_cast<int>(set) + 1;
      scene.job_of[job_sets[set][job]] = static_cast<int>(job) + 1;
    }
  }
}

std::string headline_of(const plan::Plan& plan) {
  const Value* group = plan.cluster.find("group");
  const auto* name = group == nullptr ? nullptr : group->get<std::string>();
  const std::string where = name == nullptr ? "" : " in node group " + *name;
  const std::string before = fixed(plan.score->before, 2);
  if (plan.steps.empty()) return fmt::format("Nothing to do{}; the score is {}.", where, before);
  return fmt::format("Move {}{}; the score goes from {} to {} (lower is better).",
                     counted(plan.totals.moved.value_or(0), "instance"), where, before,
                     fixed(plan.score->after, 2));
}

plan::Totals totals_of(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                       std::size_t sets) {
  plan::Totals totals;
  totals.steps = static_cast<std::int64_t>(steps.size());
  totals.phases = static_cast<std::int64_t>(sets);
  totals.bytes = total_copied_mib(cluster, steps) * kBytesPerMib;
  std::set<InstanceId> moved;
  for (const BalanceStep& step : steps) moved.insert(step.instance);
  totals.moved = static_cast<std::int64_t>(moved.size());
  return totals;
}

/// Units that have a figure before and after: one whose last nodes are switched off has none then,
/// and the units behind it move up.
std::vector<plan::MetricRow> unit_metrics(const Cluster& cluster, const ScoreDetail& before,
                                          const ScoreDetail& after, bool is_forth) {
  const auto figure = is_forth ? &UnitDeviation::forth_deviation : &UnitDeviation::deviation;
  std::vector<plan::MetricRow> rows;
  for (const UnitDeviation& old : before.units) {
    const auto now = std::ranges::find(after.units, old.unit, &UnitDeviation::unit);
    if (now == after.units.end()) continue;
    rows.push_back({to_string(cluster[old.unit]), 0, old.*figure, (*now).*figure, {}});
  }
  return rows;
}

}  // namespace

plan::Score plan_score(const Cluster& cluster, const ScoreDetail& before, const ScoreDetail& after,
                       double lower_bound) {
  plan::Score score;
  score.before = before.total;
  score.after = after.total;
  score.lowest_possible = lower_bound;
  for (const MetricId m : kMetricIds) {
    plan::MetricRow row{std::string(metric_name(cluster, m)),
                        kMetrics[m].weight,
                        before.values[m],
                        after.values[m],
                        {}};
    if (is_storage(m)) row.units = unit_metrics(cluster, before, after, kMetrics[m].is_forth);
    score.metrics.push_back(std::move(row));
  }
  return score;
}

std::int64_t total_copied_mib(const Cluster& cluster, const std::vector<BalanceStep>& steps) {
  std::int64_t mib = 0;
  for (const BalanceStep& step : steps) mib += copied_mib(cluster, step.instance, step.move);
  return mib;
}

std::vector<plan::Step> balance_steps(const Cluster& cluster, const State& before, const Part& part,
                                      const std::vector<BalanceStep>& steps,
                                      const std::vector<std::vector<std::size_t>>& job_sets) {
  Scene scene{cluster, steps, {}, {}, step_reasons(cluster, before, part, steps)};
  number_jobs(scene, job_sets);
  NodeUse use(cluster);
  std::vector<plan::Step> described;
  for (std::size_t i = 0; i < scene.reasons.size(); ++i)
    described.push_back(step_of(scene, i, use));
  return described;
}

plan::Plan balance_plan(const Cluster& cluster, const State& before, const Part& part,
                        const BalanceResult& result,
                        const std::vector<std::vector<std::size_t>>& job_sets,
                        bool ignore_soft_errors) {
  plan::Plan plan;
  plan.system = plan::System::Ganeti;
  plan.cluster = Value::map();
  plan.cluster.set("group", cluster[part.group].name);
  plan.result = result.steps.empty() ? plan::Outcome::NoChange : plan::Outcome::Changes;
  plan.score = plan_score(cluster, score_detail(cluster, before, part.nodes),
                          score_detail(cluster, result.state, part.nodes), result.lower_bound);
  plan.steps = balance_steps(cluster, before, part, result.steps, job_sets);
  plan.totals = totals_of(cluster, result.steps, job_sets.size());
  plan.headline = headline_of(plan);
  // Whoever prints the plan replays it; here the states between the steps are only looked at.
  (void)fill_states(plan, cluster, before, part, ignore_soft_errors);
  return plan;
}

namespace {

/// The form that renderers draw as a bar.
Value gauge(std::int64_t free, std::int64_t total) {
  return Value::map().set("used", total - free).set("total", total);
}

std::int64_t rounded_bytes(double mib) {
  return std::llround(mib * static_cast<double>(kBytesPerMib));
}

Value storage_of(const Cluster& cluster, const Node& node, const NodeState& state) {
  Value units = Value::map();
  for (const StorageUnit& unit : node.units) {
    if (unit.capacity < 0) continue;
    const Capacity& capacity = state.capacity(unit.capacity);
    units.set(to_string(cluster[unit.key]),
              gauge(capacity.free_mib * kBytesPerMib, capacity.total_mib * kBytesPerMib));
  }
  return units;
}

Value node_figures(const Cluster& cluster, NodeId id, const NodeState& state) {
  const Node& node = cluster[id];
  Value figures = Value::map();
  if (!node.is_vm_capable) figures.set("vm_capable", false);
  if (node.is_offline && node.is_vm_capable) figures.set("offline", true);
  const std::int64_t free_mib = node.is_vm_capable ? unallocated_mem(node, state) : 0;
  figures.set("memory_bytes", gauge(free_mib * kBytesPerMib, rounded_bytes(node.total_mem)));
  figures.set("memory_reserved_bytes", state.reserved_mem * kBytesPerMib);
  const DiskSpace disk = disk_space(node, state);
  figures.set("disk_bytes", gauge(disk.free_mib * kBytesPerMib, disk.total_mib * kBytesPerMib));
  if (cluster.has_storage) figures.set("storage_bytes", storage_of(cluster, node, state));
  figures.set("cpus_used", state.used_cpu);
  figures.set("primaries", state.primaries.size());
  figures.set("secondaries", state.secondaries.size());
  figures.set("n_plus_one", !state.fails_n1);
  return figures;
}

/// What stopped and forthcoming instances will take from a node when they start or are created.
struct Promised {
  std::int64_t memory_mib = 0;
  std::int64_t disk_mib = 0;
};

Promised promised_on(const Node& node, const NodeState& state) {
  if (!node.is_vm_capable) return {};
  return {std::max<std::int64_t>(0, unallocated_mem(node, state) - state.forth_free_mem),
          state.free_disk - state.forth_free_disk};
}

Value promised_storage(const Cluster& cluster, const Node& node, const NodeState& state) {
  Value units = Value::map();
  for (const StorageUnit& unit : node.units) {
    if (unit.capacity < 0) continue;
    const Capacity& capacity = state.capacity(unit.capacity);
    units.set(to_string(cluster[unit.key]),
              (capacity.free_mib - capacity.forth_free_mib) * kBytesPerMib);
  }
  return units;
}

/// "rack:r1, power:a".
std::string location_of(const Cluster& cluster, const Node& node) {
  std::string text;
  for (const TagId tag : node.location_tags)
    text += (text.empty() ? "" : ", ") + cluster.symbols[tag.index()];
  return text;
}

}  // namespace

Value node_summary(const Cluster& cluster, const State& state, const Part& part) {
  // All nodes have these values in every state of a plan or none has, so that tables have no gaps.
  const auto has_instance = [&](const auto& test) {
    return std::ranges::any_of(part.instances, [&](InstanceId id) { return test(cluster[id]); });
  };
  const bool promises_memory = has_instance([](const Instance& one) { return !one.uses_memory(); });
  const bool promises_disk = has_instance([](const Instance& one) { return one.is_forthcoming; });

  ValueMap summary;  // names are unique, and too many to look for each
  for (const NodeId id : part.nodes) {
    Value figures = node_figures(cluster, id, state[id]);
    const Promised promised = promised_on(cluster[id], state[id]);
    if (promises_memory) figures.set("memory_promised_bytes", promised.memory_mib * kBytesPerMib);
    if (promises_disk) figures.set("disk_promised_bytes", promised.disk_mib * kBytesPerMib);
    if (promises_disk && cluster.has_storage)
      figures.set("storage_promised_bytes", promised_storage(cluster, cluster[id], state[id]));
    summary.emplace_back(cluster[id].name, std::move(figures));
  }
  return summary;
}

Value instance_inventory(const Cluster& cluster, const State& state, const Part& part) {
  ValueMap instances;
  for (const InstanceId id : part.instances) {
    const Instance& instance = cluster[id];
    Value figures = placement_value(cluster, state[id]);
    figures.set("memory_bytes", instance.memory_mib * kBytesPerMib);
    figures.set("disk_bytes", instance.disk_mib * kBytesPerMib);
    figures.set("vcpus", instance.vcpus);
    instances.emplace_back(instance.name, std::move(figures));
  }
  return Value::map().set("instance", std::move(instances));
}

Value inventory(const Cluster& cluster, const State& state, const Part& part) {
  Value objects = instance_inventory(cluster, state, part);
  const bool has_places = std::ranges::any_of(part.nodes, [&](NodeId id) {
    return cluster[id].group != cluster[part.nodes.front()].group ||
           !cluster[id].location_tags.empty();
  });
  if (!has_places) return objects;
  ValueMap nodes;
  for (const NodeId id : part.nodes) {
    const Node& node = cluster[id];
    Value figures = Value::map().set("group", cluster[node.group].name);
    if (!node.location_tags.empty()) figures.set("location", location_of(cluster, node));
    nodes.emplace_back(node.name, std::move(figures));
  }
  return objects.set("node", std::move(nodes));
}

namespace {

void add_node(ClusterTotals& totals, const Node& node, const NodeState& state) {
  const std::int64_t available = available_mem(node, state);
  totals.free_mem += unallocated_mem(node, state);
  totals.available_mem += available;
  totals.largest_available_mem = std::max(totals.largest_available_mem, available);

  const auto [total_disk, free_disk] = listed_disk_space(node, state);
  const std::int64_t disk = free_disk < node.low_disk ? 0 : free_disk - node.low_disk;
  totals.free_disk += free_disk;
  totals.available_disk += disk;
  totals.largest_available_disk = std::max(totals.largest_available_disk, disk);

  totals.free_spindles += state.free_spindles;
  totals.inst_mem += state.inst_mem;
  totals.inst_disk += truncated(total_disk) - free_disk;
  totals.inst_spindles += node.total_spindles - state.free_spindles;
  totals.inst_cpus += state.used_cpu;
  totals.overhead_mem += state.lost_mem + node.node_mem;
  totals.total_mem += node.total_mem;
  totals.total_disk += total_disk;
  totals.total_spindles += static_cast<double>(node.total_spindles);
  totals.total_cpus += node.total_cpu;
  totals.virtual_cpus += floored(node.vcpu_ratio * node.total_cpu);
  totals.used_cpus += static_cast<double>(state.used_cpu) / node.vcpu_ratio;
  totals.instances += static_cast<std::int64_t>(state.primaries.size());
}

}  // namespace

ClusterTotals cluster_totals(const Cluster& cluster, const State& state) {
  ClusterTotals totals;
  for (const NodeId node : node_ids(cluster)) add_node(totals, cluster[node], state[node]);
  totals.score = full_score(cluster, state, whole_part(cluster).nodes);
  return totals;
}

namespace {

bool is_in_mib(Rule rule) {
  switch (rule) {
    case Rule::MemoryUnallocated:
    case Rule::SecondaryMemory:
    case Rule::NPlusOne:
    case Rule::ForthcomingMemory:
    case Rule::DiskFree:
    case Rule::DiskLowWater:
    case Rule::ForthcomingDisk:
    case Rule::ForthcomingDiskLowWater:
    case Rule::NodeReserve:
    case Rule::MemoryReserve:
      return true;
    default:
      return unit_rule(rule) != nullptr;
  }
}

/// "40960 MiB"; ratios with two decimals.
std::string amount(Rule rule, double value) {
  if (is_in_mib(rule)) return fixed(value, 0) + " MiB";
  return fixed(value, value == std::trunc(value) ? 0 : 2);
}

}  // namespace

void set_rule(plan::Blocked& blocked, const Cluster& cluster, const Refusal& refusal) {
  blocked.gate = name_of(refusal.rule);
  if (refusal.rule == Rule::Pinned && refusal.placement_rule >= 0) {
    const auto& rule = cluster.rules[refusal.placement_rule];
    std::vector<std::string_view> allowed;
    for (std::size_t n = 0; n < rule.allowed.size(); ++n) {
      if (rule.allowed[n]) allowed.push_back(cluster.nodes[n].name);
    }
    blocked.required = allowed.empty() ? "no node" : some_of(allowed);
    blocked.observed = cluster[refusal.node].name;
    return;
  }
  if (refusal.wanted == 0 && refusal.available == 0) return;
  // Where as much as is wanted is there, and still it is refused, something must be left.
  const std::string_view more = refusal.wanted == refusal.available ? "more than " : "";
  blocked.required = fmt::format("{}{}", more, amount(refusal.rule, refusal.wanted));
  blocked.observed = amount(refusal.rule, refusal.available) +
                     (refusal.node.is_none() ? "" : " on " + cluster[refusal.node].name);
}

void set_without_copy(plan::Blocked& blocked, DiskTemplate disk_template) {
  blocked.gate = "disk_template";
  blocked.observed = std::string(text_of(disk_template));
}

double lack_of(const Refusal& refusal) {
  constexpr double kOther = 2;  // a rule without figures
  if (refusal.wanted <= 0) return kOther;
  const double lack = (refusal.wanted - refusal.available) / refusal.wanted;
  return lack < 0 ? kOther : lack;
}

bool is_left_behind(const Cluster& cluster, const State& state, InstanceId id) {
  const auto is_offline = [&](NodeId node) { return !node.is_none() && cluster[node].is_offline; };
  return is_offline(state[id].primary) || is_offline(state[id].secondary);
}

void warn_of_staying(const Cluster& cluster, const State& after, const Part& part,
                     plan::Plan& plan) {
  std::vector<std::string> names;
  for (const InstanceId id : part.instances) {
    if (is_left_behind(cluster, after, id)) names.push_back(cluster[id].name);
  }
  if (names.empty()) return;
  plan.warnings.push_back({"LEFT_ON_OFFLINE",
                           plan::Severity::Warning,
                           fmt::format("{} {} on an offline or drained node. Run hbal -E to plan "
                                       "the evacuation, or to see what prevents it",
                                       listed(names, 3), of_count(names.size(), "stays", "stay")),
                           {},
                           {}});
}

}  // namespace ballast::ganeti
