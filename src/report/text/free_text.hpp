// SPDX-License-Identifier: BSD-2-Clause
// Keeps the free text of manifests out of comments, which more people read than the manifests.
//
// A comment shows a value only if it has a type (core/value_types.hpp). A change to any other text
// is reduced to its field. Findings and errors are sentences by the time they get here, so the
// values that they quote or repeat are taken out of them. That happens before a sentence is cut or
// escaped, which would leave a spelling that is not found.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "ballast/plan.hpp"

namespace ballast::report {

/// Takes the place of a value.
inline constexpr std::string_view kWithheld = "(not shown)";

class FreeText {
 public:
  /// Adds the texts without a type. Returns whether the value has one, at any depth.
  bool add(const std::string& path, const Value& value);

  /// Takes out the added texts, and each quoted part of one.
  [[nodiscard]] std::string withheld(std::string sentence) const;
  /// Covers the parts of a plan that its comment shows. It also takes out the plan's own changes,
  /// and all other quoted values without a type.
  [[nodiscard]] plan::Plan for_comment(plan::Plan plan) const;

 private:
  [[nodiscard]] bool hides_quote(std::string_view quote) const;
  void withhold_changes(plan::Plan& plan);
  /// Takes a plan::Remedy or a plan::GoalEdit.
  template <class ProposedEdit>
  void withhold_edit(ProposedEdit& edit) const;
  void withhold_block(plan::Blocked& blocked) const;

  std::set<std::string, std::greater<>> texts_;  ///< a text comes before its own beginning
  std::set<std::string> names_;                  ///< of the objects, which a label often repeats
  bool hides_all_quotes_ = false;
};

}  // namespace ballast::report
