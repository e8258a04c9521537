// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/report/explain/staying.hpp"

#include "ballast/core/decimal.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/shell.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/moves/ends.hpp"
#include "ballast/ganeti/report/explain/explain.hpp"
#include "ballast/ganeti/score/sheet.hpp"
#include "ballast/ganeti/search/balance/candidates.hpp"
#include "ballast/ganeti/search/planning/blocked_by.hpp"
#include "ballast/ganeti/search/planning/left_behind.hpp"
#include "ballast/ganeti/words/names.hpp"
#include "obstacles.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ballast::ganeti {
namespace {

bool is_emptied(const Cluster& cluster, NodeId node) {
  return !node.is_none() && cluster[node].is_offline;
}

int emptied_nodes(const Cluster& cluster, const Placement& placement) {
  return (is_emptied(cluster, placement.primary) ? 1 : 0) +
         (is_emptied(cluster, placement.secondary) ? 1 : 0);
}

struct Choice {
  const ExplainedMove* allowed = nullptr;
  const ExplainedMove* nearest = nullptr;  ///< of the refused ones
  std::size_t refused = 0;
};

/// Only moves that leave an emptied node count. An instance on two such nodes needs two of them.
Choice choose(const Cluster& cluster, const Placement& now,
              const std::vector<ExplainedMove>& moves) {
  Choice choice;
  for (const ExplainedMove& move : moves) {
    if (emptied_nodes(cluster, move.after) >= emptied_nodes(cluster, now)) continue;
    if (!move.refusal) {
      if (choice.allowed == nullptr || move.score < choice.allowed->score) choice.allowed = &move;
      continue;
    }
    ++choice.refused;
    if (choice.nearest == nullptr || lack_of(*move.refusal) < lack_of(*choice.nearest->refusal))
      choice.nearest = &move;
  }
  return choice;
}

class Teller {
 public:
  Teller(const Cluster& cluster, const State& state, const Part& part,
         const BalanceOptions& options)
      : cluster_(cluster), state_(state), part_(part), options_(options) {}

  [[nodiscard]] plan::Blocked of(InstanceId id) const {
    const Instance& instance = cluster_[id];
    const Placement& now = state_[id];
    plan::Blocked blocked;
    blocked.code = "STAYS";
    blocked.subject = {"instance", instance.name, ""};
    const bool is_primary = is_emptied(cluster_, now.primary);
    const std::string& node = cluster_[is_primary ? now.primary : now.secondary].name;
    blocked.text = fmt::format("{} {}: ", is_primary ? "stays on" : "its secondary stays on", node);
    add_rule(id, blocked);
    return blocked;
  }

 private:
  void add_rule(InstanceId id, plan::Blocked& blocked) const {
    const Instance& instance = cluster_[id];
    if (mirroring_of(instance.disk_template) == Mirroring::None) {
      set_without_copy(blocked, instance.disk_template);
      blocked.text += fmt::format(
          "its disks are only on that node (disk template {}), so balancing cannot move it",
          text_of(instance.disk_template));
      blocked.remedies.push_back({"move it by hand, which stops it while its disks are copied",
                                  {},
                                  {"gnt-instance move -n NODE " + shell_word(instance.name)}});
    } else if (has_secondary(instance.disk_template) && state_[id].secondary.is_none()) {
      blocked.gate = "no_secondary";
      blocked.text += "it has no secondary node";
    } else if (!is_considered(cluster_, state_, options_, id)) {
      blocked.gate = "not_movable";
      blocked.text += join(standing_obstacles(cluster_, state_[id], instance), ", and ");
      if (!is_movable_by_default(instance.disk_template)) {
        blocked.remedies.push_back({"move it by hand",
                                    {},
                                    {fmt::format("gnt-instance {} -n NODE {}",
                                                 instance.is_running() ? "migrate" : "failover",
                                                 shell_operand(instance.name))}});
      }
    } else {
      add_refusal(id, blocked);
    }
  }

  [[nodiscard]] std::string failing_after(InstanceId id, const ExplainedMove& move) const {
    std::vector<std::string> names;
    if (const auto effect = evaluate_unchecked(cluster_, state_, id, move.move)) {
      for (const MoveEffect::Changed& changed : changed_nodes(*effect)) {
        if (changed.state.fails_n1 && !cluster_[changed.node].is_offline)
          names.push_back(cluster_[changed.node].name);
      }
    }
    return listed(names);
  }

  void add_unused_move(InstanceId id, const ExplainedMove& move, plan::Blocked& blocked) const {
    blocked.gate = "plan_length";
    const std::string target = place_aliases(cluster_, move.after);
    const double now = ScoreSheet(cluster_, state_, part_.nodes).total();
    if (move.score < now) {
      blocked.text += fmt::format("it can move to {}, but {} ends the plan first", target,
                                  options_.max_length >= 0
                                      ? fmt::format("a limit such as -l {}", options_.max_length)
                                      : "an option such as --max-data or --min-score");
      return;
    }
    const std::string failing = failing_after(id, move);
    blocked.text +=
        fmt::format("it can move to {}, but ", target) +
        (failing.empty() ? fmt::format("that would raise the score from {} to {}", fixed(now, 2),
                                       fixed(move.score.value_or(now), 2))
                         : "N+1 would then fail on " + failing);
    std::vector<std::string> commands = commands_of(cluster_, id, move.move, move.after);
    for (std::string& command : commands) command.insert(0, "gnt-instance ");
    blocked.remedies.push_back(
        {"if you accept that, run this after the steps, and plan again", {}, std::move(commands)});
  }

  void add_refusal(InstanceId id, plan::Blocked& blocked) const {
    const auto moves = explained_moves(cluster_, state_, part_, options_, id);
    const Choice choice = choose(cluster_, state_[id], moves);
    if (choice.allowed != nullptr) {
      add_unused_move(id, *choice.allowed, blocked);
    } else if (choice.nearest != nullptr) {
      set_rule(blocked, cluster_, *choice.nearest->refusal);
      blocked.text += choice.nearest->why;
      if (choice.refused == 2) blocked.text += "; the other move is also forbidden";
      if (choice.refused > 2)
        blocked.text += fmt::format("; the other {} moves are also forbidden", choice.refused - 1);
    } else {
      blocked.gate = "no_target";
      blocked.text += "there is no other node that it can move to with these options";
    }
  }

  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
};

}  // namespace

plan::Blocked staying_instance(const Cluster& cluster, const State& state, const Part& part,
                               const BalanceOptions& options, InstanceId id) {
  return Teller(cluster, state, part, options).of(id);
}

std::vector<plan::Blocked> staying_instances(const Cluster& cluster, const State& state,
                                             const Part& part, const BalanceOptions& options) {
  const Teller teller(cluster, state, part, options);
  std::vector<plan::Blocked> all;
  for (const InstanceId id : part.instances) {
    if (is_left_behind(cluster, state, id)) all.push_back(teller.of(id));
  }
  return all;
}

std::string staying_headline(const Cluster& cluster, const State& before, const State& after,
                             const Part& part) {
  std::set<std::string> nodes;
  std::size_t at_first = 0;
  std::size_t left = 0;
  std::size_t primaries = 0;
  for (const InstanceId id : part.instances) {
    if (is_left_behind(cluster, before, id)) ++at_first;
    if (!is_left_behind(cluster, after, id)) continue;
    ++left;
    if (is_emptied(cluster, after[id].primary)) ++primaries;
    for (const NodeId node : {after[id].primary, after[id].secondary}) {
      if (is_emptied(cluster, node)) nodes.insert(cluster[node].name);
    }
  }
  if (left == 0) return "";
  const std::vector<std::string> names(nodes.begin(), nodes.end());
  std::string_view what = "keep their primary or secondary there";
  if (primaries == left) what = of_count(left, "stays", "stay");
  if (primaries == 0)
    what = of_count(left, "keeps its DRBD secondary there", "keep their DRBD secondary there");
  return fmt::format("{} {} not fully evacuated: {} of {} instances {}", listed(names),
                     of_count(names.size(), "is", "are"), left, at_first, what);
}

}  // namespace ballast::ganeti
