// SPDX-License-Identifier: BSD-2-Clause
#include "plan/effects.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

#include "core/contains.hpp"

namespace ballast::plan {

bool is_interrupted_by(const Step& step) {
  constexpr auto kCodes = std::to_array<std::string_view>({"RESTARTED", "PAUSED", "MARKED_DOWN"});
  return std::ranges::any_of(step.risks,
                             [&](const CodedText& risk) { return contains(kCodes, risk.code); });
}

Downtime downtime_of(const Plan& plan) {
  constexpr auto kStops =
      std::to_array<std::string_view>({exposure::kStopped, exposure::kStoppedForMove,
                                       exposure::kStoppedForTier, exposure::kStoppedThenSecondary});
  Downtime downtime;
  std::set<std::string_view> seen;
  std::set<std::string_view> halted;
  const auto add = [&](const std::string& name) {
    if (seen.insert(name).second) downtime.names.push_back(name);
  };
  for (const Step& step : plan.steps) {
    if (step.action == "stop") halted.insert(step.subject.name);
    if (step.action == "stop" || step.system.find("stopped_bytes") != nullptr)
      add(step.subject.name);
    if (is_interrupted_by(step)) add(step.subject.name);
    for (const Unprotected& loss : step.unprotected) {
      if (contains(kStops, loss.what)) add(loss.name);
    }
  }
  downtime.for_reboot = halted.size();
  return downtime;
}

}  // namespace ballast::plan
