// SPDX-License-Identifier: BSD-2-Clause
// Two plans, or two snapshots, side by side.
#pragma once

#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "ballast/value.hpp"
#include "plan/drift.hpp"

namespace ballast::plan {

struct Diff {
  bool is_of_plans = false;  ///< else of snapshots: only objects and summary
  std::vector<Drift> objects;
  std::vector<Drift> summary;      ///< of the nodes (domains, sets), where each begins
  std::vector<Drift> summary_end;  ///< where each ends
  std::vector<int> gone;           ///< steps (numbers of the first plan) that the second lacks
  std::vector<int> added;          ///< steps (numbers of the second plan) that the first lacks
  std::size_t common = 0;
  std::vector<std::string> said_before;  ///< warnings and blocks that only the first has
  std::vector<std::string> said_now;     ///< ... only the second
  std::vector<CodedText> appeared{};     ///< the conditions that only the second snapshot has
  std::vector<CodedText> ended{};
  /// Those of the first snapshot for which the second one lacks the evidence.
  std::vector<CodedText> unconfirmed{};
  std::vector<Drift> margins{};  ///< the size of the data and the reserves, by their JSON keys

  [[nodiscard]] bool is_empty() const {
    return objects.empty() && summary.empty() && summary_end.empty() && gone.empty() &&
           added.empty() && said_before.empty() && said_now.empty() && appeared.empty() &&
           ended.empty() && unconfirmed.empty() && margins.empty();
  }
};

/// Steps are the same where they do the same to the same, from and to the same places.
Diff diff_of(const Plan& first, const Plan& second);

// Comparison of values by their meaning in JSON, where key order and number spelling have none.

/// Equality that ignores the order of keys and the difference between 1 and 1.0.
bool equivalent(const Value& a, const Value& b);

/// Like equivalent, but `today` may have keys that `stored` lacks, at any depth.
bool is_preserved(const Value& stored, const Value& today);

}  // namespace ballast::plan
