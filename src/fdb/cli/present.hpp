// SPDX-License-Identifier: BSD-2-Clause
// The answers of the subcommands, each with its exit status.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "ballast/cli/run_main.hpp"
#include "ballast/fdb/backend/load.hpp"
#include "ballast/fdb/checks/planner.hpp"
#include "ballast/fdb/checks/queries.hpp"
#include "ballast/fdb/cli/settings.hpp"
#include "ballast/fdb/simulation/spread.hpp"
#include "ballast/fdb/simulation/trace_step.hpp"
#include "ballast/operators/cli/system.hpp"
#include "ballast/plan/plan.hpp"
#include "ballast/report/document.hpp"
#include "operators/cli/goal.hpp"
#include "operators/cli/health.hpp"
#include "operators/cli/progress.hpp"
#include "operators/cli/roll.hpp"

namespace ballast::fdb {

using operators::Answer;
using operators::OrLines;

/// Both simulate, convert and replay. The error lists the rules that the replay finds broken.
OrLines<Planned> checked_plan(const Cluster& snapshot, const ClusterSpec& desired,
                              const PlanOptions& options, std::int64_t generation);
OrLines<JointPlan> checked_plan(const std::vector<Loaded>& objects, const PlanOptions& options);

/// The plan or its rollback for another program, which prints it.
OrLines<plan::Plan> plan_for_caller(Settings& settings, bool is_rollback);

/// What a subcommand adds to its plan. Only the text of -v shows `text`.
struct Opening {
  std::string text;
  std::vector<plan::CodedText> notes;
  std::string goal{};                   ///< the headline's first sentence; empty: the planner's own
  std::vector<std::string> commands{};  ///< those with which the user starts the plan
  const operators::GoalAnswer* answer = nullptr;  ///< if the edit is the result of --goal
};

/// Gets the plan's simulation, and whether the plan is blocked. May be empty.
using Preface = std::function<Opening(const Simulation&, bool)>;

/// The plan for `desired`, in the form that the settings ask for.
Answer present_plan(const Loaded& loaded, const ClusterSpec& desired, const Settings& settings,
                    const Preface& preface, cli::Streams& streams);
/// A plan that no simulated operator made, so its `brief` columns are the general ones.
Answer present_without_trace(plan::Plan& plan, const Settings& settings, cli::Streams& streams);
/// The plan of `drain --temporary`.
tl::expected<plan::Plan, std::vector<Diagnostic>> temporary_drain(const Loaded& loaded,
                                                                  const Settings& settings);
tl::expected<operators::Pool, std::vector<Diagnostic>> pool_of(const Loaded& loaded,
                                                               const Settings& settings);
/// The object of --current and then its peers; each with its own wish.
std::vector<LoadRequest> requests_of(const Settings& settings);
/// One plan for all of them.
Answer present_plan_together(const std::vector<Loaded>& objects, const Settings& settings,
                             cli::Streams& streams);

/// The lines for standard error about what was read under another name, kept without being
/// understood, or assumed.
std::string input_remarks(const Cluster& cluster, bool with_assumptions);

/// The report of `status`, or without `has_progress` that of `analyze`.
OrLines<operators::HealthReport> health_report(const Loaded& loaded, const Settings& settings,
                                               bool has_progress);

Answer present_goal(Loaded loaded, Settings settings, cli::Streams& streams);
Answer present_groups(const Loaded& loaded, const Settings& settings, cli::Streams& streams);
Answer present_spread(const Loaded& loaded, const Settings& settings, cli::Streams& streams);
Answer present_status(const Loaded& loaded, const Settings& settings, cli::Streams& streams);
Answer present_analysis(const Loaded& loaded, const Settings& settings, cli::Streams& streams);
Answer present_fixed_addresses(const Loaded& loaded, const Settings& settings,
                               cli::Streams& streams);
Answer present_drain(const Loaded& loaded, const Settings& settings, cli::Streams& streams);

// The answers of `hfdb analyze` and `hfdb fix-addresses`, for people and for machines.

/// The lines about availability, replication and space.
std::string fact_lines(const Analysis& analysis, const std::string& unit);
/// Since when each unhealthy process group has been so, and when the operator replaces it.
std::string failure_lines(const World& now, const Simulation& rest);
std::string class_table(const Analysis& analysis);
/// What the operator and the database are doing. `rest` is the plan from the present state.
operators::Activity activity_of(const Analysis& analysis, const World& now, const plan::Plan& rest);
/// Tables of classes, exclusions and terminating resources.
report::Document analysis_document(const Analysis& analysis, const Cluster& cluster);

/// Both connection strings, where each coordinator is now, and the steps.
std::string fixed_addresses_to_text(const FixedAddresses& fixed, const std::string& obstacle);
/// The steps as a script that stops at the first that fails.
std::string fixed_addresses_to_shell(const FixedAddresses& fixed, const std::string& obstacle);
report::Document fixed_addresses_document(const FixedAddresses& fixed, const std::string& obstacle);

/// `spread` without its tables and the settings of the pods.
std::string spread_summary(const Spread& spread, const Cluster& cluster);

}  // namespace ballast::fdb
