// SPDX-License-Identifier: BSD-2-Clause
// The health report of any database, as a value.
#pragma once

#include "operators/engine/progress.hpp"
#include "operators/judge/judge.hpp"
#include "operators/judge/resilience.hpp"
#include "report/document.hpp"
#include <functional>
#include <string>

namespace ballast::operators {

/// A database fills it, and only the conditions decide the verdict.
struct HealthReport {
  std::string name_space;
  std::string name;
  std::int64_t now = 0;
  judge::Conditions conditions;
  report::Document document;  ///< its findings are notes, which follow those of the conditions
  std::string facts{};        ///< lines of status_line()
  Progress progress{};
  std::function<std::string()> tables{};  ///< lays them out for the terminal
  Resilience resilience{};
  bool has_progress = false;  ///< it was asked for, even if no change is running

  [[nodiscard]] judge::HealthVerdict verdict() const { return judge::HealthVerdict(conditions); }
};

/// Adds the verdict, the figures and the findings of the conditions to the report's document.
void conclude(HealthReport& health);

}  // namespace ballast::operators
