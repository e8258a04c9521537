// SPDX-License-Identifier: BSD-2-Clause
// The moves after which a new instance fits, or one can grow, and the findings about that.
#pragma once

#include "ganeti/engine/engine.hpp"

namespace ballast::ganeti {

/// The allocator is asked as Ganeti asks it, including global N+1. If it would reject the instance
/// only for global N+1, the moves that make the room are given all the same, and the note says so.
Result<MovePlan> room_for_new(const MoveProblem& problem, const aim::RoomForNew& wanted);

Result<MovePlan> room_for_growth(const MoveProblem& problem, const aim::RoomForGrowth& wanted);

}  // namespace ballast::ganeti
