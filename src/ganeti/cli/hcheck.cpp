// SPDX-License-Identifier: BSD-2-Clause
// The options and the run of hcheck.
#include "ganeti/cli/hcheck.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <vector>

#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "ganeti/allocate/what_if.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti::cli {

// Rules of administrators in the check of a cluster: one that is broken makes it unhealthy.

/// In words. Those with a price are left out: they may well be broken on purpose.
std::vector<std::string> broken_rules(const Cluster& cluster, const State& state,
                                      std::span<const Part> parts);

/// As hbal goes about it: what is broken is mended first.
Rebalancing mend_and_rebalance(const Cluster& cluster, const State& state,
                               std::span<const Part> parts, const BalanceOptions& options);

namespace {

bool is_incomplete(std::span<const GroupHealth> groups) {
  return std::any_of(groups.begin(), groups.end(),
                     [](const GroupHealth& group) { return group.is_incomplete; });
}

std::string_view headline(bool no_simulation, bool needs_rebalancing) {
  if (no_simulation) return "Running in no-simulation mode.\n";
  return needs_rebalancing ? "Cluster needs rebalancing.\n"
                           : "No need to rebalance cluster, no problems found.\n";
}

}  // namespace

HealthRun::HealthRun(const Snapshot& snapshot, const HcheckSettings& settings)
    : snapshot_(snapshot),
      settings_(settings),
      parts_(parts_of(snapshot.cluster, snapshot.state)) {}

bool HealthRun::is_silent() const {
  const OutputSettings& how = settings_.output;
  return how.verbosity < 1 && !how.machine_readable && how.format == Format::Text;
}

const State& HealthRun::state_at(Stage stage) const {
  return stage == Stage::Final && rebalancing_ ? rebalancing_->state : snapshot_.state;
}

std::vector<std::string> HealthRun::broken(Stage stage) const {
  return broken_rules(snapshot_.cluster, state_at(stage), parts_);
}

std::int64_t HealthRun::below_min_disk(Stage stage) const {
  const double least_free = settings_.limits.min_disk;
  if (least_free <= 0) return 0;
  const Cluster& cluster = snapshot_.cluster;
  return std::ranges::count_if(full_units(cluster, state_at(stage), whole_part(cluster)),
                               [&](const Violation& unit) { return unit.amount > 1 - least_free; });
}

OrExit<void> HealthRun::report(Output& output) {
  const bool no_simulation = settings_.tool.no_simulation;
  // The reference computes only what it prints or needs for its exit status, and so dies less often
  // when it is silent.
  const bool is_asked = settings_.tool.doctor || settings_.output.metrics_file.has_value() ||
                        settings_.output.wants_page();
  if (is_silent() && no_simulation && !is_asked && is_as_htools(settings_)) return {};
  if (auto said = say_initial(output); !said) return said;
  if (is_silent() && !is_asked) return {};
  if (needs_rebalancing_ && !no_simulation)
    rebalancing_ =
        mend_and_rebalance(snapshot_.cluster, snapshot_.state, parts_, settings_.request.options);
  if (rebalancing_ || settings_.output.machine_readable) return say_final(output);
  if (!is_silent()) output.say(unit_tables());
  return {};
}

OrExit<void> HealthRun::say_initial(Output& output) {
  initial_ = check_groups(snapshot_.cluster, snapshot_.state, parts_, settings_.capacity_checks);
  needs_rebalancing_ = ganeti::needs_rebalancing(initial_) || !broken(Stage::Initial).empty() ||
                       below_min_disk(Stage::Initial) > 0;
  const bool is_partial = is_incomplete(initial_);
  if (settings_.output.machine_readable) {
    output.say(group_uuid_lines(snapshot_.cluster));
  } else if (is_partial && !settings_.tool.no_simulation) {
    return std::unexpected(fail_as_incomplete(output));  // the headline cannot be told
  } else if (!is_silent()) {
    output.say(headline(settings_.tool.no_simulation, needs_rebalancing_));
  }
  say_groups(initial_, Stage::Initial, output);
  if (is_partial) return std::unexpected(fail_as_incomplete(output));
  return {};
}

OrExit<void> HealthRun::say_final(Output& output) {
  const State& state = state_at(Stage::Final);
  const std::size_t done = rebalancing_ ? rebalancing_->parts_done : parts_.size();
  final_ = check_groups(snapshot_.cluster, state, std::span(parts_).first(done),
                        settings_.capacity_checks);
  const bool is_partial = is_incomplete(final_) || done < parts_.size();
  if (!is_partial) {
    say_groups(final_, Stage::Final, output);
    if (!is_silent()) output.say(unit_tables());
    return {};
  }
  output.say(settings_.output.machine_readable
                 ? group_lines(final_, Stage::Final)
                 : group_blocks(snapshot_.cluster, final_, Stage::Final));
  return std::unexpected(fail_as_incomplete(output));
}

/// The blocks of the groups and, unless one is incomplete, of the cluster.
void HealthRun::say_groups(std::span<const GroupHealth> groups, Stage stage, Output& output) const {
  if (is_silent()) return;
  const bool with_cluster = !is_incomplete(groups);
  if (settings_.output.machine_readable) {
    output.say(group_lines(groups, stage));
    if (with_cluster) output.say(cluster_lines(groups, needs_rebalancing_, stage));
    if (with_cluster && stage == Stage::Final) output.say("HCHECK_OK=1\n");
    return;
  }
  output.say(group_blocks(snapshot_.cluster, groups, stage));
  if (with_cluster) output.say(cluster_block(groups, needs_rebalancing_, stage));
  for (const std::string& rule : broken(stage))
    output.say(fitted(fmt::format("    Broken rule: {}\n", rule)));
}

int HealthRun::fail_as_incomplete(Output& output) const {
  return output.fail(incomplete_line(snapshot_.cluster, snapshot_.state, parts_));
}

std::string HealthRun::unit_tables() const {
  if (settings_.output.machine_readable) return "";
  std::string text;
  for (const Part& part : parts_) {
    const std::string table = unit_table(snapshot_.cluster, snapshot_.state, part.nodes,
                                         rebalancing_ ? &rebalancing_->state : nullptr);
    if (table.empty()) continue;
    text += fmt::format("\nGroup {}: {}", snapshot_.cluster[part.group].name, table);
  }
  return text;
}

// clang-format off
OptionTable hcheck_table(HcheckSettings& s) {
  const auto speak_by_name = [&s] { s.load.speaks_by_name = true; };
  return {
      {"no-simulation", "hcheck:19", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.no_simulation), "do not simulate a rebalancing"},
      {"doctor", "hcheck", common(kTaskHeading), InPlan::Recorded,
       field::flag(s.tool.doctor).then(speak_by_name), "list each problem of the cluster, with advice"},
      {"what-if", "hcheck", common(kTaskHeading), InPlan::Recorded,
       any_texts(s.tool.what_if, "LOSS", "string").then(speak_by_name),
       "simulate the loss of node=NAME, group=NAME, location=TAG or unit=TYPE/KEY[@NODE]. each: every node in turn. most: how many nodes may be down "
       "together. leave=N: which N nodes can be removed. tier=NAMES:TYPE/KEY: move instances to other storage; repeatable"},
  };
}

OptionTable hscan_table(HscanSettings& s) {
  return {
      {"d,output-dir", "hscan:2", common(kOutputHeading), InPlan::No,
       any_text(s.tool.output_folder, "PATH", "dir"), "write the files into the directory PATH"},
  };
}
// clang-format on

BadNodes bad_nodes(const Cluster& cluster, const State& state, std::span<const NodeId> nodes) {
  BadNodes bad;
  std::set<InstanceId> instances;
  for (const NodeId node : nodes) {
    const NodeState& figures = state[node];
    if (cluster[node].is_offline || !figures.fails_n1) continue;
    bad.nodes.push_back(node);
    instances.insert(figures.primaries.begin(), figures.primaries.end());
    instances.insert(figures.secondaries.begin(), figures.secondaries.end());
  }
  bad.instance_count = instances.size();
  return bad;
}

std::vector<InstanceId> split_instances(const Cluster& cluster, const State& state) {
  std::vector<InstanceId> split;
  for (std::size_t i = 0; i < state.placements.size(); ++i) {
    const Placement& place = state.placements[i];
    if (!place.secondary.is_none() &&
        cluster[place.primary].group != cluster[place.secondary].group)
      split.emplace_back(i);
  }
  return split;
}

std::vector<std::string> broken_rules(const Cluster& cluster, const State& state,
                                      std::span<const Part> parts) {
  std::vector<std::string> texts;
  if (cluster.rules.empty()) return texts;
  for (const Part& part : parts) {
    for (const Breach& breach : breaches_of(cluster, state, part)) {
      if (breach.rule < 0 || !cluster.rules[breach.rule].price)
        texts.push_back(breach_text(cluster, state, breach));
    }
  }
  return texts;
}

Rebalancing mend_and_rebalance(const Cluster& cluster, const State& state,
                               std::span<const Part> parts, const BalanceOptions& options) {
  if (broken_rules(cluster, state, parts).empty()) return rebalance(cluster, state, parts, options);
  Rebalancing done{state, std::vector<std::vector<BalanceStep>>(parts.size()), 0};
  for (const Part& part : parts) {
    const auto goal = repair_goal(cluster, part, RepairScope::RulesOnly);
    BalanceResult mended = mend(cluster, done.state, part, options, *goal).plan;
    BalanceOptions rest = options;
    if (rest.max_length >= 0) rest.max_length -= std::ssize(mended.steps);
    Rebalancing balanced = rebalance(cluster, mended.state, std::span(&part, 1), rest);
    if (balanced.parts_done == 0) break;
    mended.steps.insert(mended.steps.end(), balanced.steps[0].begin(), balanced.steps[0].end());
    done.state = std::move(balanced.state);
    done.steps[done.parts_done++] = std::move(mended.steps);
  }
  return done;
}

namespace {

constexpr std::array<HealthCheckWords, kHealthChecks> kCheckWords{{
    {"N1_FAIL", "Nodes not N+1 happy"},
    {"CONFLICT_TAGS", "Nodes with conflicting instances"},
    {"OFFLINE_PRI", "Instances having the primary node offline"},
    {"OFFLINE_SEC", "Instances having a secondary node offline"},
    {"GN1_FAIL", "Nodes not directly evacuateable"},
}};
constexpr std::string_view kPrefix = "HCHECK";

std::string_view when(Stage stage) {
  return stage == Stage::Initial ? "initially" : "after rebalancing";
}

std::string_view key_prefix(Stage stage) { return stage == Stage::Initial ? "INIT" : "FINAL"; }

std::string count_rows(std::span<const std::int64_t> counts) {
  std::string text;
  for (std::size_t i = 0; i < counts.size(); ++i)
    text += fmt::format("    {}: {}\n", kCheckWords.at(i).label, counts[i]);
  return text;
}

std::string count_lines(std::string_view scope, std::span<const std::int64_t> counts) {
  std::string text;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    text += machine_line(kPrefix, fmt::format("{}_{}", scope, kCheckWords.at(i).key),
                         std::to_string(counts[i]));
  }
  return text;
}

}  // namespace

std::string group_blocks(const Cluster& cluster, std::span<const GroupHealth> groups, Stage stage) {
  std::string text;
  for (const GroupHealth& group : groups) {
    text += fmt::format("\nStatistics for group {} {}\n", cluster[group.group].name, when(stage)) +
            count_rows(group.counts);
    if (group.is_incomplete) break;
    text += fmt::format("    Group score: {}\n", fixed(group.score, 8));
  }
  return text;
}

std::string cluster_block(std::span<const GroupHealth> groups, bool needs_rebalancing,
                          Stage stage) {
  const std::vector<std::int64_t> totals = total_counts(groups);
  // Without groups the verdict takes the place of the first count: a quirk that is kept.
  const std::string_view verdict =
      totals.empty() ? kCheckWords.front().label : "Cluster is not healthy";
  return fmt::format("\nCluster statistics {}\n{}    {}: {}\n", when(stage), count_rows(totals),
                     verdict, needs_rebalancing ? "True" : "False");
}

std::string group_uuid_lines(const Cluster& cluster) {
  std::string text;
  for (std::size_t g = 0; g < cluster.groups.size(); ++g)
    text += machine_line(kPrefix, fmt::format("GROUP_UUID_{}", g), cluster.groups[g].uuid);
  return text;
}

std::string group_lines(std::span<const GroupHealth> groups, Stage stage) {
  std::string text;
  for (const GroupHealth& group : groups) {
    const std::string scope = fmt::format("{}_GROUP_{}", key_prefix(stage), group.group.index());
    text += count_lines(scope, group.counts);
    if (group.is_incomplete) break;
    text += machine_line(kPrefix, scope + "_SCORE", fixed(group.score, 8));
  }
  return text;
}

std::string cluster_lines(std::span<const GroupHealth> groups, bool needs_rebalancing,
                          Stage stage) {
  const std::vector<std::int64_t> totals = total_counts(groups);
  const std::string scope = fmt::format("{}_CLUSTER", key_prefix(stage));
  const std::string_view verdict = totals.empty() ? kCheckWords.front().key : "NEED_REBALANCE";
  return count_lines(scope, totals) +
         machine_line(kPrefix, fmt::format("{}_{}", scope, verdict), needs_rebalancing ? "1" : "0");
}

std::string incomplete_line(const Cluster& cluster, const State& state,
                            std::span<const Part> parts) {
  for (const Part& part : parts) {
    for (const InstanceId id : part.instances) {
      if (has_secondary(cluster[id].disk_template) && state[id].secondary.is_none()) {
        return fmt::format("hcheck: instance {} has the disk template drbd but no secondary node\n",
                           cluster[id].name);
      }
    }
  }
  return "hcheck: a DRBD instance has no secondary node\n";
}

}  // namespace ballast::ganeti::cli
