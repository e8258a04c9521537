// SPDX-License-Identifier: BSD-2-Clause
// Steps for nodes, and for instances that leave one for a while.
#include "ganeti/planning/node_step.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "core/terminal_text.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "plan/effects.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::string_view kStandbyTag = "htools:standby:auto";
/// This file disappears with the reboot, because /run is not on a disk.
constexpr std::string_view kRebootPending = "/run/reboot-pending";
/// This file survives the reboot. It keeps a resumed script from rebooting the node again, which
/// matters most for the master, whose reboot ends the script.
constexpr std::string_view kRebootRequested = "/var/lib/ballast-reboot";
constexpr int kNodeDaemonPort = 1811;

plan::Step step_on(std::string_view kind, const std::string& name, int n, std::string_view action) {
  plan::Step step;
  step.n = n;
  step.action = action;
  step.subject = {std::string(kind), name, ""};
  return step;
}

plan::Command holds_check(const std::string& node, std::size_t primaries, std::size_t secondaries) {
  return gnt::check(gnt::has("gnt-node", "pinst_cnt,sinst_cnt",
                             fmt::format("{}:{}", primaries, secondaries), node));
}

/// Without this check, a node would be marked offline before `gnt-node power` turns out to fail.
plan::Command power_control_check(const std::string& node) {
  return gnt::check(fmt::format("gnt-node power status {} >/dev/null", shell_operand(node)),
                    fmt::format("Ganeti can control the power of {} (oob_program)", node));
}

/// `bootid` is a live field: Ganeti prints a question mark while the node daemon does not answer.
std::string daemon_answers(const std::string& node) {
  return gnt::list("gnt-node", "bootid", node) + " | grep -qE '^[0-9a-f-]{36}'";
}

/// Ganeti does not retire a master candidate unless it may promote another node.
std::string set_flag(std::string_view flag, const std::string& shown) {
  return fmt::format("gnt-node modify --{}=yes --auto-promote {}", flag, shell_operand(shown));
}

/// A re-add would send the cluster's keys over SSH, and cannot verify the host key unattended.
/// Here, --force only skips the question whether the node should be re-added instead.
std::string clear_offline_flag(const std::string& shown) {
  return "gnt-node modify --offline=no --force " + shell_operand(shown);
}

/// Ganeti sends nothing to an offline node, so the boot is observed with socat, which it requires.
std::string daemon_listens(const std::string& node, std::string_view socat_options = "") {
  return "socat -u /dev/null " + shell_word(fmt::format("TCP:{}:{},connect-timeout=5{}", node,
                                                        kNodeDaemonPort, socat_options));
}

/// These two take names instead of a cluster, because a stored step is reversed without one.
plan::Step power_off(int n, const std::string& name, const std::string& shown) {
  plan::Step step = step_on("node", name, n, kPowerOff);
  const std::string word = shell_operand(shown);
  const std::string is_offline = gnt::has("gnt-node", "offline", "Y", name);
  const plan::Command is_empty = holds_check(name, 0, 0);
  // Ganeti powers off a node that holds instances, but places none on a drained node. Draining an
  // offline node would bring it back.
  step.commands = {is_empty,
                   power_control_check(name),
                   gnt::run(fmt::format("gnt-node add-tags {} {}", word, kStandbyTag)),
                   gnt::run(set_flag("drained", shown), is_offline),
                   gnt::wait_until({name + " holds no instance", is_empty.text}),
                   gnt::run(set_flag("offline", shown)),
                   gnt::run("gnt-node power -f off " + word)};
  step.done_when.push_back({name + " is offline", is_offline});
  return step;
}

plan::Step power_on(int n, const std::string& name, const std::string& shown) {
  plan::Step step = step_on("node", name, n, kPowerOn);
  const std::string word = shell_operand(shown);
  const std::string is_online = gnt::has("gnt-node", "offline", "N", name);
  step.commands = {power_control_check(name), gnt::run("gnt-node power -f on " + word),
                   gnt::wait_until({name + " has booted", daemon_listens(name)}),
                   gnt::run(clear_offline_flag(shown), is_online)};
  step.done_when.push_back({name + " is online", is_online + " && " + daemon_answers(name)});
  return step;
}

}  // namespace

plan::Step power_off_step(const Cluster& cluster, int n, NodeId node) {
  return power_off(n, cluster[node].name, cluster[node].alias);
}

plan::Step power_on_step(const Cluster& cluster, int n, NodeId node) {
  return power_on(n, cluster[node].name, cluster[node].alias);
}

plan::Step power_step_back(const plan::Step& step) {
  const std::string& name = step.subject.name;
  if (step.action == kPowerOn) return power_off(step.n, name, name);
  plan::Step back = power_on(step.n, name, name);
  const std::string word = shell_operand(name);
  back.commands.push_back(
      gnt::run(fmt::format("gnt-node remove-tags {} {}", word, kStandbyTag),
               fmt::format("tags=$(gnt-node list-tags {}) && ! echo \"$tags\" | grep -qx {}", word,
                           kStandbyTag)));
  return back;
}

std::string offline_command(const Node& node) {
  return fmt::format("{0} && {1} && {0} && {2}", holds_check(node.name, 0, 0).text,
                     set_flag("drained", node.alias), set_flag("offline", node.alias));
}

std::string online_command(const Node& node) {
  // Like -X, this waits for about 30 minutes. The second command then fails if the node is down.
  return fmt::format("{}; {}", daemon_listens(node.name, ",retry=180,interval=10"),
                     clear_offline_flag(node.alias));
}

plan::Step reboot_step(const Cluster& cluster, const State& state, int n, NodeId node) {
  const std::string& name = cluster[node].name;
  const NodeState& now = state[node];
  plan::Step step = step_on("node", name, n, kReboot);
  step.commands = {
      holds_check(name, now.primaries.size(), now.secondaries.size()),
      gnt::wait_until({name + " responds over SSH", gnt::on_node(name, "true")}),
      gnt::run(
          gnt::on_node(name, fmt::format("'touch {} && shutdown -r +1 && touch {}'", kRebootPending,
                                         kRebootRequested)),
          // An older file was left behind by a run that was abandoned.
          gnt::on_node(name, fmt::format("'find {} -mtime -1 | grep -q .'", kRebootRequested)))};
  for (const auto* held : {&now.primaries, &now.secondaries}) {
    for (const InstanceId i : *held) {
      if (has_secondary(cluster[i].disk_template))
        step.unprotected.push_back({plan::exposure::kSecondary, cluster[i].name, n});
    }
  }
  return step;
}

void finish_reboots(plan::Step& step, const Cluster& cluster, const std::vector<NodeId>& nodes,
                    const std::vector<InstanceId>& mirrored) {
  for (const NodeId node : nodes)
    step.commands.push_back(gnt::wait_until(node_is_up(cluster, node)));
  // A rebooted node has no DRBD devices until they are activated, and Ganeti rejects a migration
  // until they have caught up.
  for (const InstanceId i : mirrored) {
    step.commands.push_back(
        gnt::run("gnt-instance activate-disks " + shell_operand(cluster[i].name)));
  }
  if (!mirrored.empty())
    step.commands.push_back(gnt::wait_until(mirrors_in_sync(cluster, mirrored)));
  for (const NodeId node : nodes) {
    const std::string& name = cluster[node].name;
    step.commands.push_back(
        gnt::run(gnt::on_node(name, fmt::format("'rm -f {}'", kRebootRequested))));
    step.done_when.push_back(node_is_up(cluster, node));
  }
}

void count_reboots(plan::Plan& plan) {
  const auto count = std::ranges::count_if(
      plan.steps, [](const plan::Step& step) { return step.action == kReboot; });
  if (count > 0) plan.totals.restarted = count;
}

plan::Gate node_is_up(const Cluster& cluster, NodeId node) {
  const std::string& name = cluster[node].name;
  return {name + " has rebooted and its node daemon responds",
          gnt::on_node(name, fmt::format("'test ! -e {}'", kRebootPending)) + " && " +
              daemon_answers(name)};
}

plan::Gate mirrors_in_sync(const Cluster& cluster, const std::vector<InstanceId>& instances) {
  std::string names;
  for (const InstanceId i : instances) {
    const std::string& name = cluster[i].name;
    if (name.starts_with('-') && !names.starts_with(" -- ")) names.insert(0, " --");
    names += " " + shell_word(name);
  }
  const std::string whose = instances.size() == 1 ? cluster[instances.front()].name
                                                  : fmt::format("{} instances", instances.size());
  // If the query fails, nothing is known to be in sync.
  return {fmt::format("the DRBD disks of {} are in sync", whose),
          fmt::format("info=$(gnt-instance info{}) && ! printf %s \"$info\" | grep -E "
                      "'[*](RECOVERING|DEGRADED|MISSING DISK|UNCERTAIN STATE)[*]' >&2",
                      names)};
}

plan::Step stop_step(const Cluster& cluster, const State& state, int n, InstanceId instance) {
  const std::string& name = cluster[instance].name;
  plan::Step step = step_on("instance", name, n, kStop);
  step.commands = {gnt::check(placement_check(cluster, instance, state[instance])),
                   gnt::run("gnt-instance shutdown " + shell_operand(cluster[instance].alias))};
  step.done_when.push_back(
      {name + " is stopped", gnt::has("gnt-instance", "status", "ADMIN_down", name)});
  return step;
}

plan::Step start_step(const Cluster& cluster, int n, InstanceId instance) {
  const std::string& name = cluster[instance].name;
  plan::Step step = step_on("instance", name, n, kStart);
  step.commands = {gnt::run("gnt-instance startup " + shell_operand(cluster[instance].alias))};
  step.done_when.push_back(
      {name + " is running", gnt::has("gnt-instance", "status", "running", name)});
  return step;
}

namespace {

/// Nothing begins to run, or gets a new copy, on an offline node.
std::optional<Refusal> offline_target(const Cluster& cluster, const Placement& before,
                                      const Placement& to, NodeId target) {
  for (const NodeId node : {to.primary == before.primary ? NodeId() : to.primary, target}) {
    if (node.is_none() || !cluster[node].is_offline) continue;
    Refusal why;
    why.rule = Rule::TargetOffline;
    why.node = node;
    return why;
  }
  return std::nullopt;
}

}  // namespace

std::expected<MoveEffect, Refusal> evaluate_forced(const Cluster& cluster, const State& state,
                                                   InstanceId id, Move move) {
  auto effect = evaluate(cluster, state, id, move, true);
  // Nor does a new secondary need any memory on the primary node.
  if (effect || state[id].secondary.is_none()) return effect;
  const bool is_swap =
      move.kind == MoveKind::Failover &&
      contains(std::array{FailReason::Disk, FailReason::Spindles}, effect.error().reason);
  const bool keeps_primary =
      move.kind == MoveKind::ReplaceSecondary && effect.error().rule == Rule::MemoryUnallocated;
  if (!is_swap && !keeps_primary) return effect;

  // These are the checks that the refusal has cut short.
  const Instance& instance = cluster[id];
  effect = evaluate_unchecked(cluster, state, id, move);
  MaybeRefusal no;
  if (is_swap) {
    const NodeId to = state[id].secondary;
    const std::int64_t need = instance.uses_memory() ? instance.memory_mib : 0;
    const std::int64_t free = unallocated_mem(cluster[to], state[to]);
    no = check_migration(cluster, state[id].primary, to);
    if (!no && need >= free) no = refusal(FailReason::Mem, Rule::MemoryUnallocated, to, need, free);
  }
  for (const auto& [node, after] : changed_nodes(*effect)) {
    if (!no) no = check_reserve(cluster, node, state[node], after);
  }
  if (!no) {
    no = check_rules(cluster, {id, &instance, state[id], effect->placement, move.joined > 0},
                     view_of(state));
  }
  if (no) return std::unexpected(*no);
  return effect;
}

std::expected<MoveEffect, Refusal> RoundTrips::evaluate_to(InstanceId instance, const Placement& to,
                                                           Move& move) const {
  const Placement& before = state_[instance];
  const auto single = move_between(cluster_[instance], before, to);
  if (!single) return std::unexpected(Refusal{});
  const std::int32_t joined = move.joined;
  move = *single;
  move.joined = joined;
  if (const auto why = offline_target(cluster_, before, to, move.target))
    return std::unexpected(*why);
  return evaluate_forced(cluster_, state_, instance, move);
}

std::expected<MadeMove, Refusal> RoundTrips::make(InstanceId instance, const Placement& to,
                                                  std::int32_t joined) {
  MadeMove made{instance, {}, state_[instance], {}};
  made.move.joined = joined;
  auto effect = evaluate_to(instance, to, made.move);
  if (!effect) return std::unexpected(effect.error());
  made.after = effect->placement;
  apply(state_, instance, std::move(*effect));
  return made;
}

std::expected<MadeMove, Refusal> RoundTrips::leave(InstanceId instance, const Placement& to) {
  const Placement before = state_[instance];
  std::vector<std::pair<NodeId, NodeState>> old;
  for (const NodeId node : {before.primary, before.secondary, to.primary, to.secondary}) {
    if (!node.is_none()) old.emplace_back(node, state_[node]);
  }
  auto made = make(instance, to, 0);
  if (!made) return made;
  // All moves are taken back in reverse order, so the state will be this one again, but for what a
  // move does not give back exactly (spindles of forthcoming instances): see return_all.
  Move move_back;
  const auto back = evaluate_to(instance, before, move_back);
  if (back) {
    away_.push_back({*made, 0});
    return made;
  }
  for (auto& [node, state] : old) state_[node] = std::move(state);
  state_[instance] = before;
  return std::unexpected(back.error());
}

std::expected<std::vector<MadeMove>, NotMoved> RoundTrips::leave_together(
    const std::vector<std::pair<InstanceId, Placement>>& set) {
  const auto count = static_cast<std::int32_t>(set.size());
  const State before = state_;
  std::vector<MadeMove> moves;
  const auto give_up = [&](InstanceId instance, const Refusal& why) {
    state_ = before;
    return std::unexpected(NotMoved{instance, why});
  };
  for (const auto& [instance, to] : set) {
    auto made = make(instance, to, count - static_cast<std::int32_t>(moves.size()));
    if (!made) return give_up(instance, made.error());
    moves.push_back(*made);
  }
  const State away = state_;
  for (auto last = moves.rbegin(); last != moves.rend(); ++last) {
    const auto back = make(last->instance, last->before, count - last->move.joined + 1);
    if (!back) return give_up(last->instance, back.error());
  }
  state_ = away;
  for (const MadeMove& made : moves) away_.push_back({made, count - made.move.joined + 1});
  return moves;
}

std::expected<std::vector<MadeMove>, NotMoved> RoundTrips::return_all() {
  std::vector<MadeMove> moves;
  for (; !away_.empty(); away_.pop_back()) {
    const auto& [left, joined] = away_.back();
    const InstanceId instance = left.instance;
    const auto made = make(instance, left.before, joined);
    if (!made) return std::unexpected(NotMoved{instance, made.error()});
    moves.push_back(*made);
  }
  return moves;
}

}  // namespace ballast::ganeti
