// SPDX-License-Identifier: BSD-2-Clause
// What the steps of a plan cause.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "ballast/plan.hpp"

namespace ballast::plan {

// The Ganeti instances that a plan shuts down.

struct Downtime {
  std::vector<std::string> names;  ///< in the order of the steps
  std::size_t for_reboot = 0;      ///< the others are shut down to be moved or converted
};

/// Whether the step asks for a migration that Ganeti does not carry out live.
bool is_interrupted_by(const Step& step);

Downtime downtime_of(const Plan& plan);

}  // namespace ballast::plan

namespace ballast::plan::exposure {

// The values of Unprotected::what in Ganeti plans. Stored plans contain them, and the verdict
// depends on them, so they are codes and must not be reworded.

inline constexpr const char* kSecondary = "mirror of the disks";
inline constexpr const char* kNPlusOne = "N+1 memory";
inline constexpr const char* kStopped = "service (stopped)";
inline constexpr const char* kStoppedForMove = "service (stopped while its disks are copied)";
inline constexpr const char* kStoppedForTier = "service (stopped while its disks change)";
inline constexpr const char* kStoppedThenSecondary =
    "service (stopped while its disks change), then mirror of the disks";

}  // namespace ballast::plan::exposure

namespace ballast::plan {

/// What a way out takes, the least harmful first: nothing but patience or repair, machines or work,
/// a part of the wish, copies or members that could be lost without harm, service, data.
enum class Loss : std::uint8_t { None, Effort, Wish, Redundancy, Service, Data };

/// Blocked, changes or no change: what the plan's blocks and steps come to.
Outcome outcome_of(const Plan& plan);

}  // namespace ballast::plan
