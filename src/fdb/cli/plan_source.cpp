// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/cli/plan_source.hpp"
#include "ballast/fdb/search/plan/together.hpp"

#include "ballast/core/find.hpp"
#include "ballast/fdb/cli/settings.hpp"
#include "ballast/fdb/search/ask/drain.hpp"
#include "ballast/fdb/search/plan/planner.hpp"
#include "ballast/fdb/search/simulate/parts.hpp"
#include "ballast/fdb/search/simulate/together.hpp"
#include "present.hpp"

namespace ballast::fdb {
namespace {

using Lines = std::vector<std::string>;

/// The way back from a plan that does nothing, blocked or not.
plan::Plan nothing_to_take_back(plan::Plan plan) {
  plan::Plan back;
  back.system = plan.system;
  back.tool = std::move(plan.tool);
  back.tool_version = std::move(plan.tool_version);
  back.cluster = std::move(plan.cluster);
  back.profile = std::move(plan.profile);
  back.now = std::move(plan.now);
  back.fingerprint = std::move(plan.fingerprint);
  back.result = plan::Outcome::NoChange;
  back.headline = "Nothing to do: the saved plan has no steps to undo.";
  return back;
}

tl::expected<plan::Plan, Lines> plan_of_several(const Settings& settings, bool is_way_back) {
  if (is_way_back)
    return tl::unexpected(Lines{
        "undo cannot plan several clusters together; run it for each cluster, without --peer"});
  const auto objects = load_together(requests_of(settings));
  if (!objects) return tl::unexpected(operators::lines_of(objects.error()));
  auto joint = checked_plan(*objects, settings.plan);
  if (!joint) return tl::unexpected(operators::broken_lines(joint.error()));
  return std::move(joint->plan);
}

}  // namespace

OrLines<plan::Plan> plan_for_caller(Settings& settings, bool is_rollback) {
  settle(settings);
  if (settings.load.current.empty())
    return tl::unexpected(
        Lines{"--current is required: give the file with the FoundationDBCluster"});
  if (!settings.peers.empty()) return plan_of_several(settings, is_rollback);
  const auto loaded = load(settings.load);
  if (!loaded) return tl::unexpected(operators::lines_of(loaded.error()));
  if (settings.is_temporary) {
    if (is_rollback)
      return tl::unexpected(
          Lines{"a temporary drain changes no spec; uncordon the nodes to end it"});
    return temporary_drain(*loaded, settings).map_error(operators::lines_of);
  }
  const auto drained = groups_of(select_groups(loaded->snapshot, settings.drain, settings.plan));
  auto planned = checked_plan(loaded->snapshot, with_removals(loaded->desired, drained),
                              settings.plan, loaded->desired_generation);
  if (planned && is_rollback) {
    if (planned->plan.steps.empty()) return nothing_to_take_back(std::move(planned->plan));
    Cluster end = end_of(loaded->snapshot, planned->simulation.world);
    end.rejected_fields.clear();
    // The status is simulated too, so it is not stale.
    if (end.database.timestamp) end.database.timestamp = end.now;
    planned = checked_plan(end, loaded->snapshot.spec, settings.plan, loaded->desired_generation);
  }
  if (!planned) return tl::unexpected(operators::broken_lines(planned.error()));
  return std::move(planned->plan);
}

std::vector<plan::CodedText> lost_for_good(const plan::Plan& plan) {
  const auto has = [&](std::string_view action) {
    return contains(plan.steps, action, &plan::Step::action);
  };
  std::vector<plan::CodedText> texts;
  if (has("mark-for-removal")) {
    texts.push_back({"MARKS_STAY",
                     "process groups that are marked for removal stay marked, and new ones "
                     "replace them"});
  }
  if (has("delete-process-group-resources")) {
    texts.push_back(
        {"VOLUMES_GONE",
         "the volumes of removed process groups are deleted, so their data is copied again"});
  }
  return texts;
}

}  // namespace ballast::fdb
