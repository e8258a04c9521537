// SPDX-License-Identifier: BSD-2-Clause
// The steps of a rolling reboot.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "ballast/plan.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/maintenance/reboot.hpp"
#include "ganeti/maintenance/reboot_scene.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/node_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "plan/effects.hpp"
#include "plan/select.hpp"

namespace ballast::ganeti {

// What reboot steps wait for, and which DRBD mirrors they interrupt.

/// The DRBD instances with a disk on one of the nodes. A mirror to an offline node is left out,
/// because it never catches up and a wait for it could only time out.
std::set<InstanceId> mirrors_on(const Cluster& cluster, const State& state,
                                const std::vector<NodeId>& nodes);

/// Remembers, for each rebooted node, the step after which it can be used again. Only the last
/// reboot step of a group waits for the nodes and their mirrors, so that is the step for all of
/// them.
class RebootOrder {
 public:
  explicit RebootOrder(const Cluster& cluster) : cluster_(cluster) {}

  /// Makes the reboot of `node` wait for the nodes that share a DRBD instance with it and rebooted
  /// before. The last reboot of a `group` also waits until the others have been requested.
  void add(plan::Step& step, const State& state, NodeId node, const std::vector<NodeId>& group);
  /// `steps` ends with the last reboot of the group.
  void close(std::vector<plan::Step>& steps, const std::vector<NodeId>& group);
  [[nodiscard]] int step_of(NodeId node) const { return steps_.at(node); }

 private:
  const Cluster& cluster_;
  std::map<NodeId, int> steps_;
};

namespace {

/// Writes the steps of one group after the other. Phases: leave, reboot, return.
class RebootWriter {
 public:
  RebootWriter(const Cluster& cluster, const State& state, const RebootOptions& options,
               std::size_t group_count)
      : cluster_(cluster),
        options_(options),
        group_count_(group_count),
        state_(state),
        use_(cluster),
        order_(cluster) {}

  /// Adds the steps of the next group.
  void write(const RebootGroup& group) {
    ++group_;
    stopped_.clear();
    ++phase_;
    for (const Departure& departure : group.departures) depart(departure, group);
    ++phase_;
    for (const NodeId node : group.nodes) reboot(node, group);
    ++phase_;
    bring_back(group);
  }

  void take_into(plan::Plan& plan) {
    plan.steps = std::move(steps_);
    add_stop_warnings(plan, asked_stops_, options_);
    std::ranges::move(warnings_, std::back_inserter(plan.warnings));
    std::ranges::move(blocked_, std::back_inserter(plan.blocked));
  }
  [[nodiscard]] std::size_t moved_count() const { return moved_.size(); }

 private:
  plan::Step& add(plan::Step step, const std::string& code, std::string reason) {
    step.phase = phase_;
    step.reason.code = code;
    step.reason.text = std::move(reason);
    step.system.set("reboot_group", group_).set("reboot_groups", group_count_);
    const bool is_first = steps_.empty() || group_ != last_group_;
    last_group_ = group_;
    if (is_first && !open_mirrors_.empty()) wait_for_mirrors(step);
    steps_.push_back(std::move(step));
    return steps_.back();
  }

  [[nodiscard]] int next() const { return static_cast<int>(steps_.size()) + 1; }

  /// The step before is not done until they are: nothing of the next group begins earlier.
  void wait_for_mirrors(plan::Step& step) {
    plan::Gate gate = mirrors_in_sync(cluster_, {open_mirrors_.begin(), open_mirrors_.end()});
    plan::Wait wait;
    wait.gate = "mirrors_in_sync";
    wait.text = gate.text;
    step.waits_for.push_back(std::move(wait));
    step.commands.push_back({plan::CommandUse::Watch, "gnt-cluster verify-disks"});
    if (!steps_.empty()) steps_.back().done_when.push_back(std::move(gate));
    open_mirrors_.clear();
  }

  void add_move(const MadeMove& made, const std::string& code, std::string reason) {
    const int n = next();
    moved_.insert(made.instance);
    apply(state_, made.instance, *evaluate_unchecked(cluster_, state_, made.instance, made.move));
    plan::Step step = move_step(cluster_, n, made.instance, made.move, made.before, made.after);
    step.waits_for = use_.touch(n, touched_nodes(made.before, made.after), made.instance);
    // After a reboot that is what is waited for.
    for (plan::Wait& wait : step.waits_for) {
      const plan::Step& earlier = steps_[static_cast<std::size_t>(*wait.step) - 1];
      if (earlier.subject.kind == "node")
        wait.text = "the rebooted nodes are up and their DRBD disks are in sync";
    }
    plan::Step& added = add(std::move(step), code, std::move(reason));
    added.system.set("move", moves_text(cluster_, made.move, made.after));
    if (made.move.joined > 0) added.system.set("joined", made.move.joined);
  }

  void depart(const Departure& departure, const RebootGroup& group) {
    const std::string reason = leave_reason(cluster_, departure.node, group, group_, group_count_);
    if (departure.move) add_move(*departure.move, "EMPTY_NODE", reason);
    if (departure.is_stopped) {
      const int n = next();
      if (!departure.obstacle) asked_stops_.push_back(n);
      stopped_.emplace_back(departure.instance, n);
      add(stop_step(cluster_, state_, n, departure.instance), "STOP", reason);
    }
    if (departure.obstacle) tell_stays(departure);
  }

  /// What that means goes to the warnings, what stands in the way to what could not be reached.
  void tell_stays(const Departure& departure) {
    plan::Warning warning = stays_warning(cluster_, departure);
    plan::Blocked why = stays_on(cluster_, departure);
    if (!steps_.empty()) {
      warning.steps.push_back(next() - 1);
      why.step = next() - 1;
    }
    warnings_.push_back(std::move(warning));
    if (departure.is_pinned) return;
    if (blocked_.empty())
      why.remedies.push_back({"free capacity first, for example by rebalancing with hbal", {}, {}});
    blocked_.push_back(std::move(why));
  }

  void reboot(NodeId node, const RebootGroup& group) {
    const int n = next();
    plan::Step step = reboot_step(cluster_, state_, n, node);
    step.waits_for = use_.touch(n, {node});
    for (plan::Wait& wait : step.waits_for) wait.text = "that step still uses the node";
    for (const auto& [i, stopped_at] : stopped_) {
      if (state_[i].primary == node)
        step.waits_for.push_back(wait_for(stopped_at, cluster_[i].name + " must be stopped first"));
    }
    order_.add(step, state_, node, group.nodes);
    if (node == options_.master) step.risks.push_back(master_risk(cluster_, node));
    // All nodes are told to reboot before the first is waited for.
    const bool is_last = node == group.nodes.back();
    if (is_last) finish_reboots(step, cluster_, group.nodes, running_mirrors(group));
    add(std::move(step), "REBOOT_GROUP",
        reboot_reason(cluster_, node, group, group_, group_count_, options_));
    if (!is_last) return;
    order_.close(steps_, group.nodes);
    (void)use_.touch(n, group.nodes);
  }

  /// The DRBD instances that keep running while a node of the group holds their secondary.
  [[nodiscard]] std::vector<InstanceId> running_mirrors(const RebootGroup& group) const {
    std::set<InstanceId> running = mirrors_on(cluster_, state_, group.nodes);
    std::erase_if(running, [&](InstanceId i) { return !cluster_[i].is_running(); });
    for (const auto& [i, stopped_at] : stopped_) running.erase(i);
    return {running.begin(), running.end()};
  }

  void bring_back(const RebootGroup& group) {
    open_mirrors_.merge(mirrors_on(cluster_, state_, group.nodes));
    const std::string reason =
        fmt::format("returns to its original node: {} {} up again",
                    node_names(cluster_, group.nodes), of_count(group.nodes.size(), "is", "are"));
    for (const auto& [i, stopped_at] : stopped_) {
      const int n = next();
      plan::Step step = start_step(cluster_, n, i);
      const NodeId node = state_[i].primary;
      step.waits_for.push_back(
          wait_for(order_.step_of(node), cluster_[node].name + " is up again"));
      add(std::move(step), "START", "was stopped for the reboot");
      steps_[static_cast<std::size_t>(stopped_at) - 1].unprotected.push_back(
          {plan::exposure::kStopped, cluster_[i].name, n});
    }
    for (const MadeMove& made : group.returns) add_move(made, "MOVE_BACK", reason);
  }

  const Cluster& cluster_;
  const RebootOptions& options_;
  std::size_t group_count_;
  State state_;
  NodeUse use_;
  RebootOrder order_;
  std::vector<plan::Step> steps_;
  std::vector<plan::Warning> warnings_;
  std::vector<plan::Blocked> blocked_;
  std::vector<int> asked_stops_;  ///< steps that stop instances because the options say so
  std::set<InstanceId> moved_;
  int phase_ = 0;
  int group_ = 0;
  int last_group_ = 0;
  std::vector<std::pair<InstanceId, int>> stopped_;  ///< in this group, with the step
  std::set<InstanceId> open_mirrors_;  ///< that the reboots of earlier groups interrupted
};

}  // namespace

plan::Plan reboot_plan(const Cluster& cluster, const State& state, const Part& part,
                       const RebootPlan& found, const RebootOptions& options, bool first_only) {
  const auto groups = found.shown_groups(first_only);
  plan::Plan plan;
  plan.system = plan::System::Ganeti;
  if (!part.group.is_none()) plan.cluster = Value::map().set("group", cluster[part.group].name);
  RebootWriter writer(cluster, state, options, groups.size());
  for (const RebootGroup& group : groups) writer.write(group);
  writer.take_into(plan);
  plan.result = plan::outcome_of(plan);
  plan.totals.bytes = 0;
  plan::renumber(plan);
  plan.totals.moved = static_cast<std::int64_t>(writer.moved_count());
  count_reboots(plan);
  add_reboot_words(plan, cluster, state, part, found, options, first_only);
  plan.headline = reboot_headline(plan, groups.size());
  (void)fill_states(plan, cluster, state, part, true);
  return plan;
}

std::set<InstanceId> mirrors_on(const Cluster& cluster, const State& state,
                                const std::vector<NodeId>& nodes) {
  std::set<InstanceId> mirrors;
  for (const NodeId node : nodes) {
    for (const auto* held : {&state[node].primaries, &state[node].secondaries}) {
      for (const InstanceId i : *held) {
        const Placement& place = state[i];
        if (has_secondary(cluster[i].disk_template) && !place.secondary.is_none() &&
            !cluster[place.primary].is_offline && !cluster[place.secondary].is_offline)
          mirrors.insert(i);
      }
    }
  }
  return mirrors;
}

void RebootOrder::add(plan::Step& step, const State& state, NodeId node,
                      const std::vector<NodeId>& group) {
  const auto wait_once = [&](NodeId other, std::string why) {
    const auto earlier = steps_.find(other);
    if (earlier == steps_.end()) return;
    const int n = earlier->second;
    if (std::ranges::none_of(step.waits_for, [n](const plan::Wait& one) { return one.step == n; }))
      step.waits_for.push_back(wait_for(n, std::move(why)));
  };
  for (const NodeId other : mirror_partners(cluster_, state, node))
    wait_once(other, cluster_[other].name + " is up again");
  if (node == group.back()) {
    for (const NodeId other : group) wait_once(other, "it belongs to the same group");
  }
  steps_[node] = step.n;
}

void RebootOrder::close(std::vector<plan::Step>& steps, const std::vector<NodeId>& group) {
  const int last = steps.back().n;
  for (const NodeId node : group) {
    int& n = steps_.at(node);
    for (plan::Unprotected& mirror : steps[static_cast<std::size_t>(n) - 1].unprotected)
      mirror.until_step = last;
    n = last;
  }
}

}  // namespace ballast::ganeti
