// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/planning/states.hpp"
#include "ballast/core/bytes.hpp"

#include "ballast/core/collect.hpp"
#include "ballast/ganeti/model/units_of.hpp"
#include "ballast/ganeti/moves/node_ops.hpp"
#include "ballast/ganeti/search/planning/builder.hpp"
#include "ballast/ganeti/search/planning/replay.hpp"
#include "ballast/plan/exposure.hpp"
#include "harm.hpp"
#include "offline_sources.hpp"
#include "soft_limits.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

namespace ballast::ganeti {
namespace {

/// Looks at the state before and after each step.
class WatchedState final : public plan::ReplayState {
 public:
  WatchedState(PlanState& state, const Part& part) : state_(state), part_(part) {
    for (const NodeId id : part.nodes) {
      if (lacks_n1(id)) failing_at_start_.insert(id);
    }
  }

  std::optional<plan::Problem> apply(const plan::Step& step) override {
    const auto resolved = state_.resolver().resolve(step);
    Value before = resolved ? touched_figures(*resolved) : Value();
    auto violation = resolved ? soft_violation(state_.cluster(), state_.state(), step.n, *resolved)
                              : std::nullopt;
    if (resolved) look_for_deeper_failures(step.n, *resolved);
    auto problem = state_.apply(step);
    if (problem) return problem;
    if (violation) violations_.push_back(std::move(*violation));
    for (SoftViolation& one : violations_) update_duration(state_.cluster(), state_.state(), one);
    figures_.emplace(step.n, std::pair{std::move(before), touched_figures(*resolved)});
    look_for_gaps(step.n);
    return problem;
  }
  [[nodiscard]] std::vector<std::string> at_stake(const plan::Step& step) override {
    return state_.at_stake(step);
  }
  [[nodiscard]] std::vector<plan::Margin> margins() const override { return state_.margins(); }

  void describe(plan::Plan& plan) {
    std::vector<plan::Step>& steps = plan.steps;
    for (const SoftViolation& violation : violations_) {
      plan.warnings.push_back(warning_of(state_.cluster(), violation));
      record(violation, steps[static_cast<std::size_t>(violation.step) - 1]);
    }
    for (const auto& [node, deeper] : deeper_) {
      const std::string& name = state_.cluster()[node].name;
      plan.warnings.push_back(
          {"N_PLUS_ONE_DEEPER",
           plan::Severity::Warning,
           fmt::format("{} already fails N+1, and the memory that it lacks grows to {} MiB", name,
                       deeper.most_mib),
           deeper.steps,
           {"node", name, ""}});
    }
    for (plan::Step& step : steps) {
      const auto known = figures_.find(step.n);
      if (known == figures_.end()) continue;
      step.before = std::move(known->second.first);
      step.after = std::move(known->second.second);
    }
    for (const Gap& gap : gaps_)
      steps[static_cast<std::size_t>(gap.step) - 1].unprotected.push_back(gap.unprotected);
  }

 private:
  struct Gap {
    int step;
    plan::Unprotected unprotected;
  };

  struct Deeper {
    std::vector<int> steps;
    std::int64_t most_mib = 0;
  };

  /// A node that starts to fail is a gap or a soft violation instead.
  void look_for_deeper_failures(int n, const ResolvedStep& step) {
    if (failing_at_start_.empty() || step.instance.is_none() || step.tier) return;
    for (const auto& [node, mib] :
         deepened_shortfalls(state_.cluster(), state_.state(), step.instance, step.move)) {
      if (!failing_at_start_.contains(node)) continue;
      append_once(deeper_[node].steps, n);
      deeper_[node].most_mib = std::max(deeper_[node].most_mib, mib - 1);
    }
  }

  [[nodiscard]] bool lacks_n1(NodeId id) const {
    return !state_.cluster()[id].is_offline && state_.state()[id].fails_n1;
  }

  void look_for_gaps(int step) {
    for (const NodeId id : part_.nodes) {
      const bool fails = lacks_n1(id);
      const auto open = open_.find(id);
      if (fails && open == open_.end() && !failing_at_start_.contains(id)) {
        open_.emplace(id, gaps_.size());
        gaps_.push_back(
            {step, {plan::exposure::kNPlusOne, state_.cluster()[id].name, std::nullopt}});
      } else if (!fails) {
        failing_at_start_.erase(id);
        if (open == open_.end()) continue;
        gaps_[open->second].unprotected.until_step = step;
        open_.erase(open);
      }
    }
  }

  [[nodiscard]] Value touched_figures(const ResolvedStep& step) const {
    const std::vector<NodeId> nodes = touched_nodes(step);
    if (nodes.empty()) return {};
    Value figures = Value::map();
    for (const NodeId id : nodes) {
      const Node& node = state_.cluster()[id];
      const NodeState& now = state_.state()[id];
      Value of_node = Value::map();
      if (!step.node.is_none()) {
        of_node.set("offline", node.is_offline);
        of_node.set("primaries", now.primaries.size());
        of_node.set("secondaries", now.secondaries.size());
      }
      of_node.set("memory_free_bytes", unallocated_mem(node, now) * kBytesPerMib);
      of_node.set("disk_free_bytes", disk_space(node, now).free_mib * kBytesPerMib);
      of_node.set("n_plus_one", !now.fails_n1);
      figures.set(node.name, std::move(of_node));
    }
    return figures;
  }

  PlanState& state_;
  const Part& part_;
  std::map<int, std::pair<Value, Value>> figures_;  ///< step number -> before, after
  std::set<NodeId> failing_at_start_;
  std::map<NodeId, std::size_t> open_;
  std::vector<Gap> gaps_;
  std::map<NodeId, Deeper> deeper_;
  std::vector<SoftViolation> violations_;
};

}  // namespace

std::vector<plan::StepProblem> fill_states(plan::Plan& plan, const Cluster& cluster,
                                           const State& start, const Part& part, bool force) {
  PlanState state(cluster, start, part.nodes, force, plan);
  WatchedState watched(state, part);
  plan::ReplayReport report = plan::replay(plan, watched);
  watched.describe(plan);
  check_offline_sources(cluster, plan);
  plan.weakest = plan::weakest_moments(plan, std::move(report.weakest));
  plan.before = node_summary(cluster, start, part);
  plan.after = node_summary(state.cluster(), state.state(), part);
  plan.objects = inventory(cluster, start, part);
  return std::move(report.problems);
}

}  // namespace ballast::ganeti
