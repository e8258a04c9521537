// SPDX-License-Identifier: BSD-2-Clause
// Whether TiCDC's changefeeds move to another capture before each pod stops.
//
// No input shows the captures. But both operators drain one before they stop its pod, so the check
// passes if nothing that the inputs show prevents that. The sources are ticdc_scaler.go and
// ticdc_upgrader.go of operator v1, and the pod task and the preStop hook of v2.
#include "core/find.hpp"
#include "core/notations.hpp"
#include "doc/access.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/simulation/review.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace ballast::tidb {
namespace {

/// Why the captures of the set may not be drained; empty if they are.
std::string capture_obstacle(const Input& input, const LiveSet& set) {
  const std::string tag = version_in(set.spec.earlier ? *set.spec.earlier : set.spec);
  if (parse_version(tag) < parse_version("v6.3.0"))
    return fmt::format("{} is not known to run v6.3.0 or later", set.statefulset);
  if (const LivePod* pod = find_by(set.pods, false, &LivePod::ready))
    return pod->name + " is not Ready";

  constexpr double kShortestTimeoutNs = 60e9;
  const SetSpec* desired = input.desired.find(set.component, set.name);
  const SetSpec& spec = desired == nullptr ? set.spec : *desired;
  const std::string timeout = text_at(doc::or_null(spec.block.get()), {"gracefulShutdownTimeout"});
  if (go_duration_ns(timeout).value_or(kShortestTimeoutNs) < kShortestTimeoutNs)
    return "gracefulShutdownTimeout is only " + timeout;
  return "";
}

std::string changefeed_obstacle(const Input& input, const Outcome& outcome) {
  const auto release = parse_release(input.live.operator_version);
  if (input.options.profile == Profile::V10 || (release && *release < since::kModelled))
    return "this release of the operator may not drain them";

  // Each set can have one pod down, and scaling can come before or after the restarts.
  std::set<std::string> restarting;
  for (const Line& step : outcome.steps) {
    if (step.component == Component::Ticdc && step.action == Action::RestartPod)
      restarting.insert(step.set);
  }
  const std::vector<LiveSet>& sets = input.live.of(Component::Ticdc);
  const std::int64_t kept = sum_of(sets, [&](const LiveSet& set) -> std::int64_t {
    const SetSpec* spec = input.desired.find(set.component, set.name);
    return spec == nullptr ? 0 : std::min(set.replicas, spec->replicas);
  });
  if (kept <= std::ssize(restarting)) return "no other TiCDC pod is certain to run";

  for (const LiveSet& set : sets) {
    if (set.pods.empty()) continue;
    if (std::string obstacle = capture_obstacle(input, set); !obstacle.empty()) return obstacle;
  }
  return "";
}

}  // namespace

void check_capture_drains(const Input& input, Outcome& outcome) {
  const auto stops_capture = [](const Line& step) {
    return step.component == Component::Ticdc &&
           (step.action == Action::RestartPod || step.action == Action::ScaleIn);
  };
  if (std::ranges::none_of(outcome.steps, stops_capture) ||
      contains(outcome.warnings, "W-TICDC-NO-DRAIN", &plan::Warning::code))
    return;

  if (const std::string obstacle = changefeed_obstacle(input, outcome); obstacle.empty()) {
    outcome.notes.push_back(
        {"N-TICDC-DRAIN", "the operator drains each TiCDC pod before it stops"});
  } else {
    outcome.notes.push_back({"N-TICDC-MAY-STALL", "changefeeds can stall, because " + obstacle});
  }
}

}  // namespace ballast::tidb
