// SPDX-License-Identifier: BSD-2-Clause
// Restarts, pauses, long waits, and exclusions that hold each other up or start early.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "../../model/operator_release.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/units.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"

namespace ballast::fdb {
namespace {

constexpr std::int64_t kLongWait = 600;

bool causes_recovery(const TraceStep& step) {
  return step.action == Action::Exclude || step.action == Action::Include ||
         step.action == Action::ChangeCoordinators || step.action == Action::KillProcesses ||
         step.action == Action::ConfigureDatabase;
}

void warn_of_pauses(WarningList& list) {
  list.warn_for(list.steps_of(Action::KillProcesses), "bounce-all",
                "All affected processes restart at once.");
  const auto recoveries = list.steps_with(causes_recovery);
  list.warn_for(recoveries, "recovery",
                fmt::format("{} step{} a recovery, which pauses writes for a few seconds{}",
                            recoveries.size(), recoveries.size() == 1 ? " causes" : "s cause",
                            recoveries.size() == 1 ? "" : " each time"));
  const std::int64_t total = list.simulation.world.now - list.snapshot.now;
  if (total > kLongWait) {
    list.warn("long-wait",
              fmt::format("The operator's own waits take at least {}.", duration_text(total)));
  }
}

void warn_of_exclusions(WarningList& list) {
  std::set<std::string> stops;
  const auto stopped = list.steps_with([&](const TraceStep& step) {
    if (!step.stopped_by.empty()) stops.insert(step.stopped_by);
    return !step.stopped_by.empty();
  });
  list.warn_for(stopped, "transaction-class-blocks",
                fmt::format("While class {} has too few healthy processes, the operator excludes "
                            "nothing, not even storage processes.",
                            fmt::join(stops, ", ")));
  const auto early = list.steps_with([](const TraceStep& step) { return step.uses_slack; });
  list.warn_for(
      early, "early-exclusion",
      fmt::format("Exclusions can start while up to {} of the desired process groups (the "
                  "fault tolerance) do not report yet.",
                  list.desired.redundancy().fault_tolerance));
}

void warn_of_tls(WarningList& list) {
  const bool exists = !list.snapshot.groups.empty();
  const bool now = exists && list.snapshot.spec.enable_tls;
  const bool wished = list.desired.enable_tls;
  if (now == wished || (!exists && list.simulation.steps.empty())) return;
  if (exists && contains(changed_pod_shapes(list.snapshot.spec, list.desired), true)) {
    list.warn(
        "tls-and-pods",
        predates(list.desired, since::kTlsAlone)
            ? "TLS and the pod templates change in one edit. Before 2.11, the operator does not "
              "restart processes in outdated pods, so the TLS conversion can get stuck. Change the "
              "pods first."
            : "TLS and the pod templates change in one edit. The pods are updated only after the "
              "TLS conversion, but the processes need the certificates before it. Roll out the "
              "certificates first.");
  } else if (wished) {
    list.warn("tls-unchecked",
              fmt::format("The pods, the operator and every client need a valid certificate{}.",
                          exists ? " before the switch to TLS" : ""));
  }
}

}  // namespace

void warn_of_recoveries(WarningList& list) {
  warn_of_pauses(list);
  warn_of_exclusions(list);
  warn_of_tls(list);
}

}  // namespace ballast::fdb
