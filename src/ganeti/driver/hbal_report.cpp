// SPDX-License-Identifier: BSD-2-Clause
// What hbal prints.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/engine/findings.hpp"
#include "ganeti/engine/obstacle.hpp"
#include "ganeti/explain/drain.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/optimizer/narrow_aims.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/move_step.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::ganeti::cli {
namespace {

bool is_named_offline(const Cluster& cluster, NodeId node, const Settings& settings) {
  return std::ranges::any_of(settings.limits.offline_nodes, [&](const std::string& name) {
    return resolve_name(cluster.nodes, name) == node.index();
  });
}

std::string totals_line(std::string_view label, const Cluster& cluster, const State& state,
                        const Part& part) {
  std::uint64_t memory = 0;  // sums wrap like the reference's
  std::uint64_t disk = 0;
  for (const NodeId id : part.nodes) {
    memory += static_cast<std::uint64_t>(unallocated_mem(cluster[id], state[id]));
    disk += static_cast<std::uint64_t>(state[id].free_disk);
  }
  return fmt::format("{}mem={} disk={}\n", label, static_cast<std::int64_t>(memory),
                     static_cast<std::int64_t>(disk));
}

/// The used shares of a unit on the online nodes that have it, from 0 to 1.
struct UnitSpread {
  StorageKeyId unit;
  NodeId fullest{};
  NodeId emptiest{};
  double most = 0;
  double least = 0;
};

/// A larger difference between two nodes is worth a note.
constexpr double kUnevenSpread = 0.2;

/// Empty without storage lists.
std::vector<UnitSpread> unit_spreads(const Cluster& cluster, const State& state, const Part& part) {
  std::vector<UnitSpread> spreads;
  if (!cluster.has_storage) return spreads;
  for (const StorageKeyId unit : scored_units(cluster, part.nodes)) {
    UnitSpread spread{unit};
    for (const NodeId node : target_nodes(cluster, part)) {
      const auto free = unit_fraction(cluster, cluster[node], state[node], unit);
      if (!free || !std::isfinite(free->forth)) continue;
      const double used = 1 - free->forth;
      if (spread.fullest.is_none() || used > spread.most)
        std::tie(spread.fullest, spread.most) = std::pair(node, used);
      if (spread.emptiest.is_none() || used < spread.least)
        std::tie(spread.emptiest, spread.least) = std::pair(node, used);
    }
    if (!spread.fullest.is_none()) spreads.push_back(spread);
  }
  return spreads;
}

/// An empty plan does not mean that the storage units are even, or have free space.
void note_unit_usage(const Snapshot& snapshot, const Part& part, const BalanceOptions& options,
                     bool has_sought_headroom, plan::Plan& plan) {
  const Cluster& cluster = snapshot.cluster;
  const std::vector<UnitSpread> spreads = unit_spreads(cluster, snapshot.state, part);
  if (spreads.empty()) return;
  const auto usage = [&](double share, NodeId node) {
    return fmt::format("{} on {}", whole_percent(share), cluster[node].alias);
  };

  // The headline of a plan for headroom already says what is fullest.
  const UnitSpread* fullest = nullptr;
  if (!has_sought_headroom) {
    fullest = &*std::ranges::max_element(spreads, {}, &UnitSpread::most);
    plan.notes.push_back({"FULLEST_UNIT", fmt::format("the fullest storage unit is {}, with {}",
                                                      to_string(cluster[fullest->unit]),
                                                      usage(fullest->most, fullest->fullest))});
  }

  for (const UnitSpread& one : spreads) {
    const bool has_mirrors = std::ranges::any_of(part.instances, [&](InstanceId id) {
      return has_secondary(cluster[id].disk_template) &&
             contains(cluster[id].disks, one.unit, &Disk::unit);
    });
    if (!has_mirrors || one.most - one.least < kUnevenSpread) continue;
    const std::string unit = to_string(cluster[one.unit]);
    // The note above has the upper end of the fullest unit's range.
    const std::string least = usage(one.least, one.emptiest);
    const std::string range =
        &one == fullest ? "has a usage of only " + least
                        : fmt::format("ranges from {} to {}", least, usage(one.most, one.fullest));

    const MoveProblem problem(cluster, snapshot.state, part, options, budget_of(cluster, {}));
    std::string advice = "no allowed copy evens it out";
    if (can_even_out(problem, one.unit, one.fullest)) {
      advice = fmt::format("--only-storage {} evens it out, however much it must copy", unit);
      if (!has_sought_headroom)
        advice.insert(0, "--minimize=cost relieves it if that is worth the copies, and ");
    }
    plan.notes.push_back({"UNEVEN_UNIT", fmt::format("{} {}; {}", unit, range, advice)});
  }
}

void warn_of_drained_master(const Snapshot& snapshot, const Part& part, plan::Plan& plan) {
  for (const NodeId id : part.nodes) {
    const Node& node = snapshot.cluster[id];
    if (!node.is_master || !node.is_offline || !node.is_vm_capable) continue;
    plan.warnings.push_back(
        {"MASTER_DRAINED",
         plan::Severity::Warning,
         node.name + " is the master. Before you mark it as drained or offline, run gnt-cluster "
                     "master-failover on another master candidate",
         {},
         {"node", node.name, ""}});
  }
}

/// What a headline calls the violations of a goal.
struct RepairWords {
  std::string_view warning;  ///< see GoalRow
  std::string_view words;
  bool names_nodes;  ///< The nodes follow the words. Otherwise, the words are a noun to count.
};

constexpr auto kRepairWords = std::to_array<RepairWords>({
    {"LEFT_ON_OFFLINE", "stranded instance", false},
    {"NOT_N_PLUS_ONE", "N+1 on", true},
    {"RULE_BROKEN", "placement rule violation", false},
    {"EXCLUSION_CONFLICT", "the exclusion tag conflict on", true},
    {"RATIO_EXCEEDED", "the vCPU or spindle ratio on", true},
    {"NO_TAKEOVER_NOW", "the failover capacity for", true},
    {"NEARLY_FULL", "the lack of disk space on", true},
    {"LOCATION_CONFLICT", "location conflict", false},
});

/// Such as "N+1 on hv01, hv02". Empty if the plan ends no violation of the goal.
std::string repaired_text(const GoalRow& goal, const Snapshot& snapshot, const Part& part,
                          const State& end) {
  const Cluster& cluster = snapshot.cluster;
  const std::vector<Violation> before = goal.violations(cluster, snapshot.state, part);
  if (before.empty()) return "";
  const std::vector<Violation> after = goal.violations(cluster, end, part);

  const RepairWords* row = find_by(kRepairWords, goal.warning, &RepairWords::warning);
  if (row == nullptr || !row->names_nodes) {
    if (after.size() >= before.size()) return "";
    return counted(before.size() - after.size(), row == nullptr ? "violation" : row->words);
  }

  std::vector<std::string> nodes;
  for (const Violation& one : before) {
    if (!contains(after, one.node, &Violation::node)) append_once(nodes, cluster[one.node].alias);
  }
  return nodes.empty() ? "" : fmt::format("{} {}", row->words, listed(nodes, 3));
}

/// A repair does not aim at the score, and often raises it.
std::string repair_headline(const Snapshot& snapshot, const Part& part, const State& end,
                            const plan::Plan& plan) {
  std::vector<std::string> repaired;
  for (const GoalRow& goal : goal_table())
    repaired.push_back(repaired_text(goal, snapshot, part, end));
  std::erase(repaired, "");
  return fmt::format(
      "{}, by moving {} in node group {}.",
      repaired.empty() ? "Reduce the violations" : "Fix " + report::joined_with_and(repaired),
      counted(plan.totals.moved.value_or(0), "instance"), snapshot.cluster[part.group].name);
}

/// The score can rise although the nodes have more free capacity.
std::string headroom_headline(const Snapshot& snapshot, const Part& part, const State& end,
                              const plan::Plan& plan) {
  const std::string action = plan.steps.empty()
                                 ? "Nothing to do"
                                 : "Move " + counted(plan.totals.moved.value_or(0), "instance");
  std::string headline =
      fmt::format("{} in node group {}; {}.", action, snapshot.cluster[part.group].name,
                  fullest_node_text(snapshot.cluster, snapshot.state, end, part));

  // The verdict names the repairs of the goals that it follows.
  std::vector<std::string> repaired;
  for (const GoalRow& goal : goal_table()) {
    if (!goal.is_followed && !plan.steps.empty())
      repaired.push_back(repaired_text(goal, snapshot, part, end));
  }
  std::erase(repaired, "");
  if (!repaired.empty())
    headline += fmt::format(" This fixes {}.", report::joined_with_and(repaired));
  return headline;
}

}  // namespace

BalanceReport::BalanceReport(const Snapshot& snapshot, const Part& part,
                             const HbalSettings& settings, MovePlan found, PlanText text)
    : snapshot_(snapshot),
      part_(part),
      settings_(settings),
      found_(std::move(found)),
      text_(std::move(text)),
      job_sets_(job_sets(snapshot.cluster, found_.result.steps)) {}

std::vector<std::string> BalanceReport::step_lines() const {
  const Cluster& cluster = snapshot_.cluster;
  const StepLines lines(cluster, part_);
  std::vector<StepReason> reasons;
  const bool with_reasons = cluster.has_storage && settings_.output.verbosity > 1;
  if (with_reasons) reasons = step_reasons(cluster, snapshot_.state, part_, result().steps);
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < result().steps.size(); ++i) {
    std::string text = lines.line(result().steps[i], i + 1) + "\n";
    if (!result().steps[i].purpose.empty())
      text += fmt::format("       {}\n", result().steps[i].purpose);
    if (with_reasons && !reasons[i].unit.is_none()) {
      text += fmt::format("       reason: {}\n", reason_text(cluster, reasons[i]));
    }
    texts.push_back(std::move(text));
  }
  return texts;
}

std::string BalanceReport::summary() const {
  const Cluster& cluster = snapshot_.cluster;
  const int verbosity = settings_.output.verbosity;
  std::string text;
  if (result().steps.empty()) {
    text = "No solution found\n";
  } else if (verbosity > 2) {
    const ScoreDetail detail = score_detail(cluster, result().state, part_.nodes);
    text = fmt::format("Final coefficients:   overall {}\n{}", fixed(detail.total, 8),
                       score_table(cluster, detail));
  } else {
    // Making room may cost evenness.
    text = fmt::format("Cluster score {} from {} to {}\n",
                       result().score_after > result().score_before ? "changed" : "improved",
                       fixed(result().score_before, 8), fixed(result().score_after, 8));
  }
  if (verbosity >= 1) text += fmt::format("Solution length={}\n", result().steps.size());
  if (verbosity > 1 && cluster.has_storage) {
    text += fmt::format("MiB to copy={}\n", total_copied_mib(cluster, result().steps));
  }
  return text;
}

std::string BalanceReport::totals() const {
  return totals_line("Original: ", snapshot_.cluster, snapshot_.state, part_) +
         totals_line("Final:    ", snapshot_.cluster, result().state, part_);
}

plan::Plan BalanceReport::plan() const {
  plan::Plan plan = balance_plan(snapshot_.cluster, snapshot_.state, part_, result(), job_sets_,
                                 is_forced(snapshot_.cluster, settings_));
  add_health_warnings(snapshot_, part_, settings_, plan);
  const auto outages = outage_warnings(snapshot_.cluster, part_, result(), settings_);
  plan.warnings.insert(plan.warnings.begin(), outages.begin(), outages.end());
  warn_of_drained_master(snapshot_, part_, plan);
  add_load_assumption(settings_, plan);
  if (plan.totals.bytes > 0) {
    const std::string rate = measured_rate(snapshot_.cluster, part_.nodes.front());
    if (!rate.empty()) plan.assumptions.push_back({"MEASURED_RATE", rate});
  }
  const MoveRequest& request = settings_.request;
  const bool seeks_headroom = request.aims_at<aim::Headroom>() && !found_.is_skipped;
  if (seeks_headroom) plan.headline = headroom_headline(snapshot_, part_, result().state, plan);
  const auto stays = [&](InstanceId id) {
    return blocks_drain(snapshot_.cluster, result().state, id, request.options);
  };
  if (plan.steps.empty() &&
      (!found_.blocked.empty() || std::ranges::any_of(part_.instances, stays) ||
       contains(plan.warnings, "NOT_N_PLUS_ONE", &plan::Warning::code))) {
    // There is something to do, but not for hbal.
    const Cluster& cluster = snapshot_.cluster;
    plan.headline = fmt::format(
        "No move was found in node group {}; {}.", cluster[part_.group].name,
        seeks_headroom ? fullest_node_text(cluster, snapshot_.state, result().state, part_)
                       : "the score is " + fixed(result().score_before, 2));
  }
  const double min_score = settings_.request.options.min_score;
  if (plan.steps.empty() && min_score > BalanceOptions{}.min_score &&
      result().score_before - result().lower_bound < min_score)
    plan.headline += fmt::format(" No move was tried, because of --min-score {}.", min_score);
  if (request.aims_at<aim::Recovery>())
    plan.headline = recovery_headline(snapshot_, part_, result().state);
  if (request.aims_at<aim::Repair, aim::RoutineRepair>() && !plan.steps.empty())
    plan.headline = repair_headline(snapshot_, part_, result().state, plan);
  if (contains(found_.notes, "ROOM", &CodedText::code) && !plan.steps.empty()) {
    plan.headline = fmt::format("To make room for the instance, move {} in node group {}.",
                                counted(plan.totals.moved.value_or(0), "instance"),
                                snapshot_.cluster[part_.group].name);
  }
  if (contains(found_.notes, "NOTHING_BROKEN", &CodedText::code)) {
    plan.headline = fmt::format("Nothing to do in node group {}: no rule is broken.",
                                snapshot_.cluster[part_.group].name);
  }
  plan.blocked = unrecovered(snapshot_.cluster, result().state, part_, settings_.request.options);
  // -O and Ganeti's mark of a drained node ask for a drain too, with or without -E.
  const auto stays_in_use = [&](NodeId id) {
    const Node& node = snapshot_.cluster[id];
    const NodeState& end = result().state[id];
    return node.is_offline && (node.is_drained || !settings_.limits.offline_nodes.empty()) &&
           !(end.forth_primaries.empty() && end.forth_secondaries.empty());
  };
  const bool is_drain =
      request.options.evacuation ||
      (!settings_.has_other_aim() && std::ranges::any_of(part_.nodes, stays_in_use));
  if (is_drain && !request.aims_at<aim::Recovery>()) {
    add_staying(plan);
  } else if (!plan.blocked.empty()) {
    plan.result = plan::Outcome::Blocked;
  } else {
    warn_of_staying(snapshot_.cluster, result().state, part_, plan);
  }
  plan.notes.insert(plan.notes.end(), found_.notes.begin(), found_.notes.end());
  // The other tasks do not aim at balance.
  if (plan.steps.empty() && !request.options.evacuation && !settings_.has_other_aim())
    note_unit_usage(snapshot_, part_, request.options, seeks_headroom, plan);
  append_all(plan.warnings, found_.warnings);
  add_breaches(snapshot_.cluster, snapshot_.state, result().state, part_, plan);
  if (!found_.blocked.empty()) {
    plan.blocked.insert(plan.blocked.end(), found_.blocked.begin(), found_.blocked.end());
    plan.result = plan::Outcome::Blocked;
    plan.headline = fmt::format("{} {} cannot be fixed.", plan.headline,
                                ballast::counted(found_.blocked.size(), "problem"));
  }
  plan.options = with_recorded(shaping_options(settings_), hbal_table, settings_);
  if (!found_.is_skipped)
    plan.options = with_recorded(std::move(plan.options), hbal_search_table, settings_);
  return plan;
}

void BalanceReport::add_staying(plan::Plan& plan) const {
  const Cluster& cluster = snapshot_.cluster;
  const BalanceOptions& options = settings_.request.options;
  plan.blocked = staying_instances(cluster, result().state, part_, options);
  if (is_short_outage(options)) {
    warn_of_missing_mirrors(cluster, result().state, part_, plan);
    for (std::string& command : commands_back(cluster, result().steps))
      plan.notes.push_back({"MOVE_BACK_COMMAND", std::move(command)});
  }
  if (plan.blocked.empty()) {
    std::vector<std::string> drained;
    for (const NodeId id : part_.nodes) {
      const NodeState& node = snapshot_.state[id];
      if (cluster[id].is_offline &&
          !(node.forth_primaries.empty() && node.forth_secondaries.empty()))
        drained.push_back(cluster[id].alias);
    }
    if (drained.empty()) {
      plan.headline += " No instance is on an offline or drained node (see -O).";
    } else if (is_short_outage(options)) {
      plan.headline.insert(0, fmt::format("No primary instance stays on {}. ", listed(drained)));
    } else if (!plan.steps.empty()) {
      plan.headline.insert(0, fmt::format("Drain {} completely. ", listed(drained)));
    }
    return;
  }
  // Once is enough, because the answer covers all instances of the node.
  if (plan::Blocked* shortage = find_where(plan.blocked, is_lack_of_capacity)) {
    const Placement& at =
        result().state[InstanceId(*resolve_name(cluster.instances, shortage->subject.name))];
    const Node& node = cluster[cluster[at.primary].is_offline ? at.primary : at.secondary];
    shortage->remedies.push_back(
        {fmt::format("try --repair instead of -E, which also moves other instances, or add "
                     "capacity; --explain node={} says what the whole drain needs",
                     node.alias),
         {},
         {}});
  }
  plan.result = plan::Outcome::Blocked;
  plan.headline = staying_headline(cluster, snapshot_.state, result().state, part_, options) +
                  ". " + plan.headline;
}

plan::Plan empty_plan(const HbalSettings& settings) {
  plan::Plan plan;
  plan.headline = "Nothing to do: the cluster has no instances.";
  plan.notes.push_back({"EMPTY", "the cluster has no instances"});
  plan.options = shaping_options(settings);
  return plan;
}

// What hbal says before it searches.

namespace {

constexpr std::string_view kNotHappy =
    "Cluster is not N+1 happy, continuing but no guarantee that the cluster will end N+1 happy.";

constexpr std::string_view kSoftErrorsIgnored = "Continuing, ignoring soft errors.";
constexpr std::string_view kRestricted =
    "Continuing, but the set of moves might be too restricted; consider using the "
    "--ignore-soft-errors option.";

bool is_bad(const Snapshot& snapshot, NodeId id) {
  return !snapshot.cluster[id].is_offline && snapshot.state[id].fails_n1;
}

struct Health {
  std::vector<NodeId> bad;
  std::vector<NodeId> others;
  std::set<InstanceId> bad_instances;
  std::vector<NodeId> violating;  ///< others that break their policy
};

Health health_of(const Snapshot& snapshot, const Part& part) {
  Health health;
  for (const NodeId id : part.nodes) {
    const NodeState& state = snapshot.state[id];
    if (is_bad(snapshot, id)) {
      health.bad.push_back(id);
      health.bad_instances.insert(state.primaries.begin(), state.primaries.end());
      health.bad_instances.insert(state.secondaries.begin(), state.secondaries.end());
      // A node with a NaN equals nothing, so the reference does not find it among the bad ones (a
      // quirk that is kept).
      if (!has_nan(snapshot.cluster[id], state)) continue;
    }
    health.others.push_back(id);
    if (!snapshot.cluster[id].has_crashed && policy_health(snapshot.cluster[id], state) != "Ok ()")
      health.violating.push_back(id);
  }
  return health;
}

std::string shown_names(const Cluster& cluster, const std::vector<NodeId>& ids) {
  return shown_list(mapped(ids, [&](NodeId id) { return cluster[id].name; }));
}

std::string shown_states(const Snapshot& snapshot, const std::vector<NodeId>& ids) {
  std::string text;
  for (const NodeId id : ids) {
    const Node& node = snapshot.cluster[id];
    text += fmt::format("{}({},{})", text.empty() ? "" : ",", shown_string(node.name),
                        policy_health(node, snapshot.state[id]));
  }
  return "[" + text + "]";
}

}  // namespace

std::string split_instances_text(const Snapshot& snapshot) {
  const Cluster& cluster = snapshot.cluster;
  std::string names;
  for (const InstanceId id : instance_ids(cluster)) {
    const Placement& placement = snapshot.state[id];
    if (placement.secondary.is_none() ||
        cluster[placement.primary].group == cluster[placement.secondary].group)
      continue;
    names += fmt::format("  {}\n", cluster[id].name);
  }
  if (names.empty()) return names;
  return "Found instances belonging to multiple node groups:\n" + names +
         "These instances will not be moved.\n";
}

std::string health_text(const Snapshot& snapshot, const Part& part, const HbalSettings& settings) {
  const Health health = health_of(snapshot, part);
  const int verbosity = settings.output.verbosity;
  std::string text;
  if (verbosity >= 1) {
    text += fmt::format("Initial check done: {} bad nodes, {} bad instances.\n", health.bad.size(),
                        health.bad_instances.size());
  }
  if (verbosity > 4) {
    text += fmt::format("Bad nodes: {}\nN+1 happy nodes: {}\nNode policy status: {}\n",
                        shown_names(snapshot.cluster, health.bad),
                        shown_names(snapshot.cluster, health.others),
                        shown_states(snapshot, health.others));
  }
  if (!health.bad.empty()) {
    text += fmt::format("{}\n", kNotHappy);
  }
  if (!health.violating.empty()) {
    text +=
        fmt::format("The cluster contains {} policy-violating nodes.\n", health.violating.size());
    text += fmt::format(
        "{}\n", settings.request.options.ignore_soft_errors ? kSoftErrorsIgnored : kRestricted);
  }
  return text;
}

void add_health_warnings(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                         plan::Plan& plan) {
  const Health health = health_of(snapshot, part);
  const auto names = [&](const std::vector<NodeId>& ids) {
    return joined(ids, ", ", [&](NodeId id) { return snapshot.cluster[id].name; });
  };
  const auto warn = [&](std::string_view code, std::string_view text) {
    plan.warnings.push_back(
        {std::string(code), plan::Severity::Warning, std::string(text), {}, {}});
  };
  if (!health.bad.empty()) {
    std::vector<NodeId> left = health.bad;
    std::erase_if(left, [&](NodeId id) {
      const Value* node = plan.after.find(snapshot.cluster[id].name);
      const Value* passes = node == nullptr ? nullptr : node->find("n_plus_one");
      return passes != nullptr && *passes == Value(true);
    });
    const std::string outcome = left.empty() ? "the plan fixes that"
                                : left.size() == health.bad.size()
                                    ? "the plan does not fix that"
                                    : "the plan does not fix " + names(left);
    warn("NOT_N_PLUS_ONE", fmt::format("N+1 fails now on {}; {}", names(health.bad), outcome));
  }
  // A node that is down has no capacity, so it violates every ratio, but it restricts no move.
  const auto is_offline = [&](NodeId id) { return snapshot.cluster[id].is_offline; };
  if (std::ranges::all_of(health.violating, is_offline)) return;
  warn("POLICY_VIOLATIONS", fmt::format("The cluster contains {} policy-violating nodes: {}",
                                        health.violating.size(), names(health.violating)));
  if (settings.request.options.ignore_soft_errors) {
    warn("SOFT_ERRORS_IGNORED", kSoftErrorsIgnored);
  } else {
    warn("MOVES_RESTRICTED", kRestricted);
  }
}

void add_load_assumption(const HbalSettings& settings, plan::Plan& plan) {
  const LoadSettings& load = settings.load;
  if (!load.utilisation_files.empty() || load.monitoring || load.monitoring_file) return;
  plan.assumptions.push_back(
      {"LOAD", load.ignore_dynamic
                   ? "the load of the instances is ignored (--ignore-dynu)"
                   : "every instance has the same load (no -U or --mond was given)"});
}

std::string missing_secondary_line(const Cluster& cluster, const State& state, const Part& part) {
  for (const InstanceId id : part.instances) {
    if (has_secondary(cluster[id].disk_template) && state[id].secondary.is_none()) {
      return fmt::format("hbal: instance {} has the disk template drbd but no secondary node\n",
                         cluster[id].name);
    }
  }
  return "hbal: an instance has the disk template drbd but no secondary node\n";
}

std::string initial_score_text(const Snapshot& snapshot, const Part& part, int verbosity) {
  const ScoreDetail detail = score_detail(snapshot.cluster, snapshot.state, part.nodes);
  if (verbosity <= 2) return fmt::format("Initial score: {}\n", fixed(detail.total, 8));
  return fmt::format("Initial coefficients: overall {}\n{}", fixed(detail.total, 8),
                     score_table(snapshot.cluster, detail));
}

void warn_of_unfinished_drain(const Cluster& cluster, const BalanceResult& result, const Part& part,
                              const Settings& settings, Output& output) {
  // The summary already starts with these instances.
  const bool is_in_summary =
      settings.output.format == Format::Brief && !settings.output.output_file;
  if (settings.output.verbosity == 0 || is_in_summary) return;
  const State& after = result.state;
  const bool is_short = leaves_secondaries(settings.request);
  for (const NodeId id : part.nodes) {
    const Node& node = cluster[id];
    const bool is_named = is_named_offline(cluster, id, settings);
    if (!node.is_offline || !(is_named || node.is_drained || settings.request.options.evacuation))
      continue;
    std::vector<std::string> names;
    bool is_complete = is_short;
    for (const InstanceId i : part.instances) {
      if (after[i].primary == id) {
        names.push_back(fmt::format("{} ({})", cluster[i].name, text_of(cluster[i].disk_template)));
        is_complete = false;
      } else if (after[i].secondary == id) {
        names.push_back(cluster[i].name + " (DRBD secondary)");
      }
    }
    if (names.empty()) continue;
    output.note(fmt::format("Warning: the plan leaves {} on {}: {}. {}.\n",
                            counted(names.size(), "instance"), node.name, listed(names),
                            is_complete ? "These mirrors are missing while the node is off"
                                        : "Use --explain NAME to see why"));
  }

  // Once the instances have moved, no later run can tell where they came from.
  if (is_short && settings.execute && output.is_text() && !result.steps.empty()) {
    output.note(fmt::format("To move the instances back after the outage, run:\n  {}\n",
                            join(commands_back(cluster, result.steps), "\n  ")));
  }
}

}  // namespace ballast::ganeti::cli
