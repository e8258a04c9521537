// SPDX-License-Identifier: BSD-2-Clause
// The steps of a plan folded into a few sentences.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan/plan.hpp"

namespace ballast::report {

/// Similar steps. The ranges of two items overlap if their steps alternate.
struct OutlineItem {
  int first = 0;  ///< step numbers
  int last = 0;
  std::string text;  ///< "Restart 3 pods, one at a time: a, b, c."
  /// What the operator runs, for the one kind of step that interrupts the whole database.
  std::string command{};
  std::vector<int> numbers{};  ///< set if the steps are few and not consecutive

  /// "4", "4-9" or "4,7,9".
  [[nodiscard]] std::string range() const;
};

struct Outline {
  std::vector<OutlineItem> items;  ///< in the order of their first steps
  std::size_t bookkeeping = 0;     ///< steps that are only counted: status and ConfigMap updates
  std::size_t waits = 0;           ///< likewise
  /// Always empty, because the items show the steps' own numbers.
  std::vector<int> shown_numbers{};

  /// The number or range that stands before an item.
  [[nodiscard]] std::string label(std::size_t item) const;
};

/// A longer plan is folded further, so the number of items depends only on the kinds of steps and
/// on the groups that they touch.
Outline outline_of(const plan::Plan& plan);

/// Whether the step only puts a Ganeti instance on other nodes.
bool is_instance_move(const plan::Step& step);

/// Whether the action only keeps the operator's own records and files up to date.
bool is_bookkeeping(std::string_view action);

/// "restart-pod shop-pd-2 (pd/default)". The kind of `subject` is left out if the action names it.
std::string step_title(const plan::Step& step, const plan::Subject& subject);

}  // namespace ballast::report
