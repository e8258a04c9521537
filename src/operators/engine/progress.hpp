// SPDX-License-Identifier: BSD-2-Clause
// How far a change has come, for `status`. The plan from the present state shows what is left.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "report/document.hpp"
#include <map>

namespace ballast::operators {

/// What only the live state shows.
struct Activity {
  std::string change;                ///< a sentence; empty for the plan's headline
  std::vector<std::string> done;     ///< clauses, besides the number of finished pods
  std::vector<std::string> running;  ///< clauses, each with how much is left
  std::set<std::string> busy;        ///< the pods whose step has begun
  std::set<std::string> unfinished;  ///< the pods that are outdated, leaving or not ready
  std::map<std::string, std::int64_t> desired;  ///< the number of pods, by their group in the plan
};

/// Each part is a list of sentences or clauses. All are empty if nothing is running.
struct Progress {
  std::vector<std::string> change{};
  std::vector<std::string> done{};
  std::vector<std::string> now{};
  std::vector<std::string> waiting{};
  std::vector<std::string> to_do{};
  std::vector<std::string> left{};
};

/// Also adds the table `progress` and its numbers to the report.
Progress add_progress(const plan::Plan& rest, const Activity& activity, report::Document& document);

/// For a health report.
std::string progress_lines(const Progress& progress);

/// One line of a health report.
std::string status_line(std::string_view label, std::string_view text);

}  // namespace ballast::operators
