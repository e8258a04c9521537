// SPDX-License-Identifier: BSD-2-Clause
// The commands of the steps that the user performs; see simulation/replacement.hpp.
//
// A user may paste the commands without their waits, or run the script twice. So each command that
// destroys something first tests all that it waits for, and none can reach the new pod's data.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "ballast/plan.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

struct HandStep {
  std::vector<plan::Command> commands;
  std::vector<plan::Gate> done_when;  ///< empty if those of the operator's own step apply
  /// The step is also done if this holds, because a later one undoes it.
  std::optional<plan::Gate> needless_when{};
};

/// `earlier` are the lines before the step, which must have Line::is_by_hand.
HandStep hand_step(const Input& input, std::span<const Line> earlier, const Line& step);

/// A replacement that cannot finish must not be started.
void withhold_commands_if_blocked(plan::Plan& plan);

}  // namespace ballast::tidb
