// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ballast/ganeti/model/refusal.hpp"
#include "ballast/ganeti/search/planning/replay.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

/// A move that exceeds a soft limit, which a drain or --ignore-soft-errors allows.
struct SoftViolation {
  enum class Duration : std::uint8_t { Unknown, Temporary, Lasting };
  int step = 0;
  InstanceId instance;
  Refusal refusal;
  std::string reason;
  Duration duration = Duration::Unknown;
};

/// The violation of a step. `state` must be the state before the step.
std::optional<SoftViolation> soft_violation(const Cluster& cluster, const State& state, int step,
                                            const ResolvedStep& resolved);

/// Call this after the step of the violation and after each later step.
void update_duration(const Cluster& cluster, const State& state, SoftViolation& violation);

plan::Warning warning_of(const Cluster& cluster, const SoftViolation& violation);

/// Adds to the step what the verdict needs, so that it does not depend on the text of the warning.
void record(const SoftViolation& violation, plan::Step& step);

}  // namespace ballast::ganeti
