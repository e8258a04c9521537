// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <algorithm>
#include <array>

#include "ballast/plan.hpp"
#include "core/contains.hpp"

namespace ballast::plan {

/// Whether the task of a Ganeti plan is to empty the offline nodes. hbal's -O asks for that even
/// without -E, unless the plan has another task, for which it only avoids these nodes.
inline bool is_ganeti_drain(const Plan& plan) {
  const auto has = [&](const char* option) { return plan.options.find(option) != nullptr; };
  constexpr std::array kOtherTasks{"recover", "make-room", "only-above", "only-storage"};
  if (contains(plan.notes, "UNDO", &CodedText::code)) return false;
  return has("evac-mode") ||
         (plan.tool == "hbal" && has("offline") && std::ranges::none_of(kOtherTasks, has));
}

}  // namespace ballast::plan
