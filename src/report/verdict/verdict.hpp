// SPDX-License-Identifier: BSD-2-Clause
// The verdict of every plan and health report.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "report/document.hpp"

namespace ballast::report {

/// In order of increasing concern.
enum class Safety {
  Safe,     ///< every relevant check passed
  Caution,  ///< a check failed without a danger, or was not made
  Unsafe,   ///< data or a quorum is at risk
  Blocked,  ///< the desired state is not reached
};

struct Verdict {
  Safety safety = Safety::Safe;
  std::string goal;                  ///< what changes from what to what; never empty
  std::string assessment;            ///< "Safe: ..."; empty if there are no steps and no concerns
  std::vector<std::string> details;  ///< further findings, one sentence each
  std::string effort;                ///< counts, data and time; empty if there are no steps
};

/// Derived from review_of(), so a stored plan gets the same verdict as a fresh one.
Verdict verdict_of(const plan::Plan& plan);

/// `nodes` is Plan::before or Plan::after of a Ganeti plan. Offline nodes are left out.
std::vector<std::string> nodes_failing_n_plus_one(const Value& nodes);

/// Adds the danger PLAN_EDITED to a plan whose file does not match its checksum.
void mark_as_edited(plan::Plan& plan);

// The verdict of a health report of an operator's cluster.

/// In order of increasing concern.
enum class Health : std::uint8_t { Healthy, Unchecked, Caution, Unhealthy };

std::string_view health_word(Health health);

/// A number that the health reports of all databases have under one name, if their inputs show it.
struct ClusterFigure {
  std::string_view key;  ///< in the summary, and after `ballast_cluster_` in the metrics
  std::string_view words;
};

inline constexpr auto kClusterFigures = std::to_array<ClusterFigure>({
    {"data_bytes", "data, without its replicas"},
    {"fullest_disk_percent", "fullest disk, in percent"},
    {"growth_factor", "factor by which the data can grow"},
    {"host_failures", "hosts that may fail"},
    {"survives_zone_loss", "survives the loss of an availability zone"},
    {"steps_left", "steps that the operator has left"},
    {"pods_left", "pods that are not up to date"},
});

/// The unit of plan::FaultDomain for the zones of Kubernetes.
inline constexpr std::string_view kAvailabilityZone = "availability zone";

/// Whether the total time of a Ganeti plan is an estimate of all its work, and not a lower bound.
bool is_estimated_in_full(const plan::Plan& plan);

/// Counts, data and, if the change finishes, its time. Empty if the plan has no steps.
std::string effort_of(const plan::Plan& plan, bool finishes);

/// The same below the stages of a procedure. A total to which only one stage adds is left out.
std::string sums_of_stages(const plan::Plan& procedure, bool finishes);

/// Whether effort_of() counts the steps instead of the pods.
bool effort_counts_steps(const plan::Plan& plan);

/// Whether a summary says how the steps are spread over the phases of the plan.
bool shows_phases(const plan::Plan& plan);

/// Only --rate or a rate limit gives a duration to a step that copies.
bool has_copy_times(const plan::Plan& plan);

/// Whether the goal also needs commands, whose effects the steps do not show.
bool has_goal_commands(const plan::Plan& plan);

/// Whether the plan copies more data than its total says.
bool has_uncounted_bytes(const plan::Plan& plan);

// The fullest node of a Ganeti cluster, for memory and for each storage unit.

struct NodeFill {
  std::string node;
  int percent = 0;  ///< rounded down, so 100 means that nothing is free
};

struct Fullest {
  std::string resource;  ///< "memory", "disk", or the name of a storage unit
  NodeFill before;
  NodeFill after;
};

bool has_storage_units(const plan::Plan& plan);

/// Which memory of a node counts as used.
enum class MemoryUse : std::uint8_t { Allocated, WithReserve };

/// Offline nodes are left out. Empty if the plan leaves all nodes as they are.
std::vector<Fullest> fullest_nodes(const plan::Plan& plan, MemoryUse use);

// Pieces of English that the verdict, the outline and the margins share.

/// "a", "a and b", "a, b and c".
std::string joined_with_and(std::span<const std::string> parts);

/// "tikv" for "tikv/default" and for "tikv/tikv".
std::string group_label(const std::string& group);

/// The kind of a subject as its own system spells it: "PVC" for "claim".
std::string kind_noun(std::string_view kind);

/// The code, followed by its clause if it has one.
std::string explained_code(const std::string& code);

/// The text up to its first full stop or semicolon, as a clause that can follow a colon.
std::string first_clause(std::string text);

/// "at least 2 TiKV stores stay up".
std::string stay_up(std::int64_t count, std::string_view component);

/// Whether the operator would proceed, and only the planner stops.
inline bool is_unsafe_block(const plan::Blocked& blocked) { return blocked.code.starts_with("U-"); }

/// Whether an operator runs the plan and would pass the block, and the sentence that says so.
bool is_planners_block(const plan::Plan& plan, const plan::Blocked& blocked);
inline constexpr std::string_view kUncheckedByOperator =
    "The operator does not check this. --allow-unsafe shows what it would do.";

/// What the block requires and what was found, as far as its cause does not say so.
std::vector<std::string> block_values(const plan::Blocked& blocked);

/// What a margin of `component` counts: "TiKV store" for "tikv".
std::string member_noun(std::string_view component);

/// "Deadlock: a needs b, which needs a". The cycle must not be empty.
std::string deadlock_text(const plan::Blocked& blocked);

/// The fixes to print for one of the plan's blocks. A route comes first. It is not stored among the
/// remedies, because programs apply the `set` of the first one.
std::vector<plan::Remedy> fixes_of(const plan::Plan& plan, const plan::Blocked& blocked);

struct RemarkLine {
  std::string text;
  bool is_command = false;  ///< it can be pasted, so it must not be wrapped
};

/// Each fix, followed by its settings and commands.
std::vector<RemarkLine> remedy_lines(const std::vector<plan::Remedy>& fixes);

/// The assignments and the commands that reach a goal.
std::vector<RemarkLine> goal_lines(const plan::GoalEdit& goal);

/// The detail of a step in words. Empty if the other lines of the step say the same.
std::string detail_text(const plan::Step& step);

/// Whether the step only waits, and its reason already says for what.
bool is_named_wait(const plan::Step& step);

}  // namespace ballast::report
