// SPDX-License-Identifier: BSD-2-Clause
// `hail --explain`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <string>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/cli/hail.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/model/fingerprint.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti::cli {

/// Lines of --explain: the options that would let the instance in, and how large it may be.
std::string ways_text(const Cluster& cluster, const Instance& wanted, const WaysIn& ways);

namespace {

constexpr std::string_view kIncompleteText =
    "The search for advice stopped at its limit of work, so better advice may exist.\n";

std::string policy_text(const Cluster& cluster, const Refusal& refusal, std::string_view what,
                        std::string_view unit) {
  const std::string_view end = refusal.wanted < refusal.available ? "minimum" : "maximum";
  return fmt::format("{} {}{}, but the {} is {}{} (policy of group {})", what,
                     rounded(refusal.wanted), unit, end, rounded(refusal.available), unit,
                     cluster[cluster[refusal.node].group].name);
}

std::string unit_text(const Cluster& cluster, const Refusal& refusal) {
  return fmt::format("disk {} needs {} MiB of {}, but only {} MiB is free", refusal.disk,
                     rounded(refusal.wanted), to_string(cluster[refusal.unit]),
                     rounded(refusal.available));
}

std::string mark_text(const Refusal& refusal, std::string_view where) {
  return fmt::format("{}: {} MiB must stay free, but only {} MiB would be left", where,
                     rounded(refusal.wanted), rounded(refusal.available));
}

const InstancePolicy& policy_of(const Cluster& cluster, const Refusal& refusal) {
  return cluster[cluster[refusal.node].group].policy;
}

std::string node_rule_text(const Cluster& cluster, const Refusal& refusal) {
  const std::string wanted = rounded(refusal.wanted);
  const std::string available = rounded(refusal.available);
  switch (refusal.rule) {
    case Rule::MemoryUnallocated:
      return fmt::format("the instance needs {}{} MiB of memory, but only {} MiB is unallocated",
                         refusal.wanted <= refusal.available ? "more than " : "", wanted,
                         available);
    case Rule::SecondaryMemory:
      return fmt::format("a failover needs {} MiB of memory, but only {} MiB is unallocated",
                         wanted, available);
    case Rule::ForthcomingMemory:
      return fmt::format(
          "the instance needs {} MiB of memory, but only {} MiB is free, counting stopped and "
          "forthcoming instances",
          wanted, available);
    case Rule::NPlusOne:
      return fmt::format("N+1: failovers need {} MiB of memory, but only {} MiB would be left",
                         wanted, available);
    case Rule::DiskFree:
      return fmt::format("the instance needs {} MiB of disk, but only {} MiB is free", wanted,
                         available);
    case Rule::ForthcomingDisk:
      return fmt::format(
          "the instance needs {} MiB of disk, but only {} MiB is free, counting forthcoming "
          "instances",
          wanted, available);
    case Rule::DiskLowWater:
    case Rule::ForthcomingDiskLowWater:
    case Rule::NodeReserve:
      return mark_text(refusal, "disk");
    case Rule::Spindles:
    case Rule::ForthcomingSpindles:
      if (refusal.wanted < 0)
        return "the instance does not specify how many spindles its disks use";
      return fmt::format("too few spindles are free (needed: {}, free: {})", wanted, available);
    case Rule::SpindleRatio:
    case Rule::ForthcomingSpindleRatio:
      return fmt::format(
          "the spindle use would be {1}, but the spindle ratio {0} allows at most {2}",
          shown(policy_of(cluster, refusal).spindle_ratio), wanted, available);
    case Rule::CpuRatio:
    case Rule::ForthcomingCpuRatio:
      return fmt::format("the vCPU ratio would be {1}, but the limit is {0}",
                         shown(refusal.available), fixed(refusal.wanted, 2));
    case Rule::ExclusionTag:
      return "an instance with the same exclusion tag runs there";
    case Rule::NotMirrored:
      return "the disk template has no secondary";
    case Rule::TargetOffline:
      return cluster[refusal.node].is_drained ? "the node is drained" : "the node is offline";
    case Rule::Migration:
      return "migration tags do not allow the move";
    default:
      return std::string(text_of(refusal.reason));
  }
}

struct Cause {
  std::string code;
  std::string text;
  std::int64_t count = 0;
  std::vector<NodeId> nodes;
};

std::vector<Cause> causes_of(const Cluster& cluster, const Instance& wanted,
                             const AllocationExplanation& explanation) {
  std::vector<Cause> causes;
  for (const CandidateVerdict& one : explanation.candidates) {
    if (!one.refusal) continue;
    const std::string text = verdict_text(cluster, wanted, one);
    auto cause = std::find_if(causes.begin(), causes.end(),
                              [&](const Cause& other) { return other.text == text; });
    if (cause == causes.end()) {
      cause = causes.insert(causes.end(),
                            Cause{std::string(text_of(one.refusal->reason)), text, 0, {}});
    }
    ++cause->count;
    const NodeId node = one.refusal->node;
    if (!node.is_none() && !contains(cause->nodes, node)) cause->nodes.push_back(node);
  }
  for (Cause& cause : causes) std::sort(cause.nodes.begin(), cause.nodes.end());
  std::stable_sort(causes.begin(), causes.end(),
                   [](const Cause& a, const Cause& b) { return a.count > b.count; });
  return causes;
}

std::string joined_node_names(const Cluster& cluster, const std::vector<NodeId>& nodes) {
  std::string text;
  for (const NodeId node : nodes) text += (text.empty() ? "" : ", ") + cluster[node].name;
  return text;
}

std::string causes_text(const Cluster& cluster, const Instance& wanted,
                        const AllocationExplanation& explanation) {
  std::string text;
  for (const Cause& cause : causes_of(cluster, wanted, explanation)) {
    text += fmt::format("  {} x {}: {} [{}]\n", cause.count, cause.code, cause.text,
                        joined_node_names(cluster, cause.nodes));
  }
  return text;
}

/// "web1 from a to b", "the mirror of web1 from a to b", "web1 from a:b to c:d"
std::string move_text(const Cluster& cluster, const BalanceStep& step) {
  const std::string& name = cluster[step.instance].name;
  const Placement& before = step.before;
  const Placement& after = step.after;
  if (before.primary == after.primary) {
    return fmt::format("the secondary of {} from {} to {}", name, cluster[before.secondary].name,
                       cluster[after.secondary].name);
  }
  const bool keeps_nodes = before.secondary == after.secondary || before.secondary == after.primary;
  if (!keeps_nodes || (before.secondary == after.primary && after.secondary != before.primary)) {
    return fmt::format("{} from {} to {}", name, place_names(cluster, before),
                       place_names(cluster, after));
  }
  return fmt::format("{} from {} to {}", name, cluster[before.primary].name,
                     cluster[after.primary].name);
}

std::string room_text(const Cluster& cluster, const MadeRoom& room) {
  std::string where;
  for (const NodeId node : room.nodes) where += (where.empty() ? "" : "/") + cluster[node].name;
  if (room.moves.size() == 1) {
    return fmt::format("Moving {} would make it fit on {}.\n",
                       move_text(cluster, room.moves.front()), where);
  }
  std::string text =
      fmt::format("These {} moves would make it fit on {}:\n", room.moves.size(), where);
  for (const BalanceStep& step : room.moves) {
    text += fmt::format("  {}: {} => {}\n", cluster[step.instance].name,
                        place_names(cluster, step.before), place_names(cluster, step.after));
  }
  return text;
}

std::string fitting_line(const Instance& instance, std::int64_t fitting, std::size_t candidates) {
  if (candidates == 0)
    return fmt::format("Instance {} fits nowhere, because no node is a candidate.\n",
                       instance.name);
  return fmt::format("Instance {} fits on {} of {}.\n", instance.name, fitting,
                     counted(candidates, "candidate"));
}

std::string no_room_text(std::size_t moves_sought) {
  if (moves_sought == 1)
    return "No single move of an existing instance was found that makes it fit.\n";
  return fmt::format(
      "No sequence of up to {} moves of existing instances was found that makes it fit.\n",
      moves_sought);
}

std::string place_text(const Cluster& cluster, const CandidateVerdict& one) {
  const std::string primary = cluster[one.primary].name;
  return one.secondary.is_none() ? primary : primary + "/" + cluster[one.secondary].name;
}

/// What the figure of a candidate that fits is made of.
std::string fitting_text(const CandidateVerdict& one) {
  if (!one.dedicated)
    return one.price == 0 ? "" : shown(one.price) + " of the score is the penalty for broken rules";
  return fmt::format(
      "{}uses the capacity of {} of the policy's smallest instances and leaves {} MiB of disk",
      one.price == 0 ? "" : "the rule penalty is " + shown(one.price) + "; ",
      fmt::join(one.dedicated->lost, "/"), one.dedicated->free_disk);
}

}  // namespace

std::string cause_text(const Cluster& cluster, const Instance& wanted, const Refusal& refusal) {
  if (is_administrators_rule(refusal.rule)) return rule_text(cluster, refusal);
  if (const UnitRule* rule = unit_rule(refusal.rule); rule != nullptr && rule->kept != nullptr)
    return mark_text(refusal, to_string(cluster[refusal.unit]));
  switch (refusal.rule) {
    case Rule::UnitFull:
    case Rule::ForthcomingUnitFull:
      return unit_text(cluster, refusal);
    case Rule::UnitMissing:
      return fmt::format("disk {} needs storage unit {}, which the node does not have",
                         refusal.disk, to_string(cluster[refusal.unit]));
    case Rule::UnitUnknown:
      return fmt::format("the storage unit of disk {} is not known", refusal.disk);
    case Rule::PolicyMemory:
      return policy_text(cluster, refusal, "memory is", " MiB");
    case Rule::PolicyDiskSize:
      return policy_text(cluster, refusal, fmt::format("disk {} is", refusal.disk), " MiB");
    case Rule::PolicyCpu:
      return policy_text(cluster, refusal, "the number of vCPUs is", "");
    case Rule::PolicySpindleUse:
      return policy_text(cluster, refusal, "the spindle use is", "");
    case Rule::PolicyDiskCount:
      return policy_text(cluster, refusal, "the number of disks is", "");
    case Rule::PolicyTemplate:
      return fmt::format("disk template {} is not allowed (policy of group {})",
                         text_of(wanted.disk_template), cluster[cluster[refusal.node].group].name);
    default:
      return node_rule_text(cluster, refusal);
  }
}

std::string change_text(const Cluster& cluster, const Instance& wanted,
                        const AllocationExplanation& explanation) {
  if (!explanation.change) return {};
  std::string text = fmt::format("Smallest change that would help (for {}):\n",
                                 place_text(cluster, explanation.change->candidate));
  for (const Refusal& lifted : explanation.change->lifted) {
    text += fmt::format("  on {}: {}\n", cluster[lifted.node].name,
                        cause_text(cluster, wanted, lifted));
  }
  return text;
}

std::string explanation_summary(const Cluster& cluster, const Instance& wanted,
                                const AllocationExplanation& explanation) {
  std::int64_t fitting = 0;
  for (const CandidateVerdict& one : explanation.candidates) fitting += one.refusal ? 0 : 1;
  std::string text = fitting_line(wanted, fitting, explanation.candidates.size());
  text += causes_text(cluster, wanted, explanation);
  text += change_text(cluster, wanted, explanation);
  if (explanation.room) {
    text += room_text(cluster, *explanation.room);
  } else if (explanation.moves_sought > 0) {
    text += no_room_text(explanation.moves_sought);
  }
  if (explanation.ways) text += ways_text(cluster, wanted, *explanation.ways);
  if (!explanation.is_complete) text += kIncompleteText;
  return text;
}

std::string verdict_text(const Cluster& cluster, const Instance& wanted,
                         const CandidateVerdict& one) {
  if (!one.refusal) return fitting_text(one);
  if (one.refusal->rule != Rule::GlobalNPlusOne) return cause_text(cluster, wanted, *one.refusal);
  if (one.stuck_instance.empty()) return "some node could no longer be evacuated";
  return fmt::format(
      "node {} could no longer be evacuated, because instance {} ({} MiB) would fit nowhere else",
      cluster[one.refusal->node].name, one.stuck_instance, rounded(one.refusal->wanted));
}

std::string explanation_table(const Cluster& cluster, const Instance& wanted,
                              const AllocationExplanation& explanation) {
  TextTable table;
  table.columns = {{"Primary", TextTable::Align::Left}, {"Secondary", TextTable::Align::Left},
                   {"Score", TextTable::Align::Right},  {"Result", TextTable::Align::Left},
                   {"Where", TextTable::Align::Left},   {"Why", TextTable::Align::Left}};
  for (const CandidateVerdict& one : explanation.candidates) {
    const std::string secondary = one.secondary.is_none() ? "-" : cluster[one.secondary].name;
    if (!one.refusal) {
      const std::string score = one.dedicated ? to_string(*one.dedicated) : fixed(one.score, 8);
      table.rows.push_back({cluster[one.primary].name, secondary, score, "fits", "",
                            verdict_text(cluster, wanted, one)});
      continue;
    }
    table.rows.push_back({cluster[one.primary].name, secondary, "",
                          std::string(text_of(one.refusal->reason)),
                          one.refusal->node.is_none() ? "" : cluster[one.refusal->node].name,
                          verdict_text(cluster, wanted, one)});
  }
  const auto is_scored = [](const CandidateVerdict& one) { return !one.refusal && !one.dedicated; };
  const bool is_ranked =
      cluster.has_storage && std::ranges::count_if(explanation.candidates, is_scored) > 1;
  return fitted_table(table, "") +
         (is_ranked
              ? "With storage units, the goals and free capacity decide instead of the score.\n"
              : "");
}

namespace {

/// Where an existing instance can go, and what stands against the rest.
std::string move_summary(const Cluster& cluster, const InstanceExplanation& one) {
  const auto& candidates = one.explanation.candidates;
  if (candidates.empty())
    return fmt::format("Instance {}: {}.\n", one.instance.name, no_candidates_text(one));
  std::int64_t fitting = 0;
  for (const CandidateVerdict& candidate : candidates) fitting += candidate.refusal ? 0 : 1;
  std::string text = fitting_line(one.instance, fitting, candidates.size());
  return text + causes_text(cluster, one.instance, one.explanation) +
         change_text(cluster, one.instance, one.explanation);
}

}  // namespace

std::string request_explanation(const Cluster& cluster, const std::vector<InstanceExplanation>& all,
                                bool tables) {
  std::string text;
  for (const InstanceExplanation& one : all) {
    if (tables && !one.explanation.candidates.empty())
      text += explanation_table(cluster, one.instance, one.explanation);
    const bool moves = one.role == InstanceExplanation::Role::Moved;
    const bool is_nowhere =
        one.explanation.candidates.empty() && one.role == InstanceExplanation::Role::Mirrored;
    text += moves || is_nowhere ? move_summary(cluster, one)
                                : explanation_summary(cluster, one.instance, one.explanation);
  }
  return text;
}

namespace {

std::size_t count_fitting(const InstanceExplanation& one) {
  return static_cast<std::size_t>(
      std::ranges::count_if(one.explanation.candidates,
                            [](const CandidateVerdict& candidate) { return !candidate.refusal; }));
}

/// The lines of a text as one.
std::string in_one_line(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  for (std::size_t at = text.find('\n'); at != std::string::npos; at = text.find('\n', at))
    text.replace(at, text.find_first_not_of(' ', at + 1) - at, text[at - 1] == ':' ? " " : "; ");
  return text;
}

report::Finding allocation_finding(const Cluster& cluster, const InstanceExplanation& one) {
  const std::size_t fitting = count_fitting(one);
  const auto& candidates = one.explanation.candidates;
  report::Finding finding;
  finding.severity = fitting > 0 ? report::Severity::Note : report::Severity::Warning;
  finding.code = fitting > 0 ? "fits" : "no-place";
  finding.text = candidates.empty()
                     ? fmt::format("{}: {}", one.instance.name, no_candidates_text(one))
                     : fmt::format("{} fits on {} of {}", one.instance.name, fitting,
                                   counted(candidates.size(), "candidate"));
  finding.subject.set("instance", one.instance.name);
  finding.action = change_text(cluster, one.instance, one.explanation);
  if (one.explanation.ways)
    finding.action += ways_text(cluster, one.instance, *one.explanation.ways);
  if (!one.explanation.is_complete) finding.action += kIncompleteText;
  finding.action = in_one_line(std::move(finding.action));
  return finding;
}

/// Where a rule looked, which one it is, what it wants and what there is. In the rule's own units:
/// MiB, CPUs, ratios.
void add_refusal(const Cluster& cluster, const Refusal& refusal, ValueList& row) {
  row.push_back(name_of(cluster, refusal.node));
  row.emplace_back(std::string(name_of(refusal.rule)));
  const bool has_figures = refusal.wanted != 0 || refusal.available != 0;
  row.push_back(has_figures ? Value(refusal.wanted) : Value());
  row.push_back(has_figures ? Value(refusal.available) : Value());
}

void add_rows(const Cluster& cluster, const InstanceExplanation& one, report::DataTable& table) {
  for (const CandidateVerdict& candidate : one.explanation.candidates) {
    const bool fits = !candidate.refusal;
    ValueList row{one.instance.name,
                  name_of(cluster, candidate.primary),
                  name_of(cluster, candidate.secondary),
                  fits && !candidate.dedicated ? Value(candidate.score) : Value(),
                  fits && candidate.price != 0 ? Value(candidate.price) : Value(),
                  fits ? std::string("fits") : std::string(text_of(candidate.refusal->reason)),
                  verdict_text(cluster, one.instance, candidate)};
    if (fits)
      row.resize(row.size() + 4);
    else
      add_refusal(cluster, *candidate.refusal, row);
    table.rows.push_back(std::move(row));
  }
}

/// The smallest set of changes.
void add_changes(const Cluster& cluster, const InstanceExplanation& one, report::DataTable& table) {
  if (!one.explanation.change) return;
  const CandidateVerdict& candidate = one.explanation.change->candidate;
  for (const Refusal& lifted : one.explanation.change->lifted) {
    ValueList row{one.instance.name, name_of(cluster, candidate.primary),
                  name_of(cluster, candidate.secondary)};
    add_refusal(cluster, lifted, row);
    table.rows.push_back(std::move(row));
  }
}

/// What else would let it in: options, groups, sizes.
void add_ways(const InstanceExplanation& one, report::DataTable& table) {
  if (!one.explanation.ways) return;
  const WaysIn& ways = *one.explanation.ways;
  const auto add_name = [&](std::string way, const std::string& name) {
    table.rows.push_back({one.instance.name, std::move(way), name, {}, {}, {}, {}});
  };
  for (const std::string& option : ways.options) add_name("option", option);
  for (const std::string& group : ways.groups) add_name("group", group);
  const auto add_size = [&](std::string way, const std::optional<FittingSize>& size) {
    if (!size) return;
    table.rows.push_back({one.instance.name,
                          std::move(way),
                          {},
                          size->memory_mib * kBytesPerMib,
                          size->disk_mib * kBytesPerMib,
                          size->vcpus,
                          size->moves});
  };
  add_size("less_memory", ways.less_memory);
  add_size("less_disk", ways.less_disk);
  add_size("smaller", ways.smaller);
  add_size("after_moves", ways.after_moves);
}

/// Moves of existing instances after which there is room.
void add_room(const Cluster& cluster, const InstanceExplanation& one, report::DataTable& table) {
  if (!one.explanation.room) return;
  for (const BalanceStep& step : one.explanation.room->moves) {
    table.rows.push_back(
        {one.instance.name, cluster[step.instance].name, name_of(cluster, step.before.primary),
         name_of(cluster, step.before.secondary), name_of(cluster, step.after.primary),
         name_of(cluster, step.after.secondary)});
  }
}

}  // namespace

report::Document request_document(const Snapshot& snapshot,
                                  const std::vector<InstanceExplanation>& all) {
  report::Document document;
  document.tool = "hail";
  document.fingerprint = fingerprint(snapshot.cluster, snapshot.state);
  report::DataTable table{"candidates",
                          {"instance", "primary", "secondary", "score", "price", "result", "why",
                           "node", "rule", "wanted", "available"},
                          {}};
  report::DataTable changes{
      "changes", {"instance", "primary", "secondary", "node", "rule", "wanted", "available"}, {}};
  report::DataTable ways{
      "ways", {"instance", "way", "name", "memory_bytes", "disk_bytes", "vcpus", "moves"}, {}};
  report::DataTable room{
      "moves_first",
      {"instance", "moved", "from_primary", "from_secondary", "to_primary", "to_secondary"},
      {}};
  std::size_t fitting = 0;
  for (const InstanceExplanation& one : all) {
    if (count_fitting(one) > 0) ++fitting;
    document.findings.push_back(allocation_finding(snapshot.cluster, one));
    add_rows(snapshot.cluster, one, table);
    add_changes(snapshot.cluster, one, changes);
    add_ways(one, ways);
    add_room(snapshot.cluster, one, room);
  }
  document.summary.set("instances", all.size()).set("with_a_place", fitting);
  const auto is_incomplete = [](const auto& one) { return !one.explanation.is_complete; };
  if (const auto count = std::ranges::count_if(all, is_incomplete); count > 0)
    document.summary.set("with_incomplete_advice", count);
  document.tables.push_back(std::move(table));
  for (report::DataTable* more : {&changes, &ways, &room}) {
    if (!more->rows.empty()) document.tables.push_back(std::move(*more));
  }
  return document;
}

report::DocumentPage request_page(const Snapshot& snapshot,
                                  const std::vector<InstanceExplanation>& all) {
  const auto fitting = std::ranges::count_if(
      all, [](const InstanceExplanation& one) { return count_fitting(one) > 0; });
  report::DocumentPage page;
  page.headline = fmt::format("{} of {} can be placed", fitting, counted(all.size(), "instance"));
  page.nodes = nodes_at_a_glance(snapshot, snapshot.cluster, snapshot.state);
  return page;
}

namespace {

std::string fitting_size_text(const FittingSize& size, bool has_disks) {
  std::string text = fmt::format("memory {} MiB", size.memory_mib);
  if (has_disks) text += fmt::format(", disk {} MiB", size.disk_mib);
  return text + ", " + counted(size.vcpus, "virtual CPU");
}

}  // namespace

std::string ways_text(const Cluster& cluster, const Instance& wanted, const WaysIn& ways) {
  (void)cluster;
  const bool has_disks = !wanted.disks.empty();
  std::string text;
  for (const std::string& option : ways.options)
    text += fmt::format("It would fit with {}.\n", option);
  if (ways.options.empty() && ways.are_all_tried) text += "No hail option would make it fit.\n";
  if (!ways.groups.empty()) {
    text += fmt::format(
        "It would fit in {} if the request named the group, because only that group's nodes are "
        "then checked for N+1 (like hspace --independent-groups).\n",
        join(ways.groups, ", "));
  }
  if (ways.less_memory) {
    text += fmt::format("It would fit now with at most {} MiB of memory.\n",
                        ways.less_memory->memory_mib);
  }
  if (ways.less_disk) {
    text +=
        fmt::format("It would fit now with at most {} MiB of disk{}.\n", ways.less_disk->disk_mib,
                    wanted.disks.size() > 1 ? " in total, if all disks shrink proportionally" : "");
  }
  if (ways.smaller) {
    text += fmt::format("Scaled down proportionally, it would fit now with {}.\n",
                        fitting_size_text(*ways.smaller, has_disks));
  } else if (ways.are_all_tried) {
    text += "It would not fit now even if scaled down proportionally.\n";
  }
  if (ways.after_moves) {
    text += fmt::format("After {} of existing instances, it would fit with {}.\n",
                        counted(ways.after_moves->moves, "move"),
                        fitting_size_text(*ways.after_moves, has_disks));
  }
  return text;
}

}  // namespace ballast::ganeti::cli
