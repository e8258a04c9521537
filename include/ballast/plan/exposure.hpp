// SPDX-License-Identifier: BSD-2-Clause
// The values of Unprotected::what in Ganeti plans. Stored plans contain them, and the verdict
// depends on them, so they are codes and must not be reworded.
#pragma once

namespace ballast::plan::exposure {

inline constexpr const char* kSecondary = "mirror of the disks";
inline constexpr const char* kNPlusOne = "N+1 memory";
inline constexpr const char* kStopped = "service (stopped)";
inline constexpr const char* kStoppedForMove = "service (stopped while its disks are copied)";
inline constexpr const char* kStoppedForTier = "service (stopped while its disks change)";
inline constexpr const char* kStoppedThenSecondary =
    "service (stopped while its disks change), then mirror of the disks";

}  // namespace ballast::plan::exposure
