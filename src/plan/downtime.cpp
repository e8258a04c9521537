// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/plan/downtime.hpp"

#include <array>
#include <set>
#include <string_view>

#include "ballast/core/contains.hpp"
#include "ballast/plan/exposure.hpp"

namespace ballast::plan {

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
    for (const Unprotected& loss : step.unprotected) {
      if (contains(kStops, loss.what)) add(loss.name);
    }
  }
  downtime.for_reboot = halted.size();
  return downtime;
}

}  // namespace ballast::plan
