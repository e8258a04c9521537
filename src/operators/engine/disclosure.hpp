// SPDX-License-Identifier: BSD-2-Clause
// Decides which free text leaves the engine with a plan.
//
// While a plan is made, its changes hold free text as FreeText, which no sentence can contain. The
// user gets such a text only if they have typed it in an assignment, or ask for all values.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "operators/engine/procedure.hpp"

namespace ballast::engine {

/// A plan has this option if the assignments of its goal are withheld.
inline constexpr const char* kGoalWithheld = "goal_withheld";

/// Whether both of its values are free text, so that its two sides look alike in a plan.
bool has_no_values(const plan::Change& change);

/// A plan with such a change records the generations of the current objects, which each edit of a
/// spec increases. They show later whether the objects are still as they were.
void record_generations(const InputSet& inputs, plan::Plan& plan);
/// None if the plan or the inputs have no generations.
std::optional<bool> has_same_generations(const InputSet& inputs, const plan::Plan& saved);

class Disclosure {
 public:
  /// The query must outlive this object.
  explicit Disclosure(const Query& query);

  /// An assignment to a whole list or mapping can repeat the free text of the inputs.
  [[nodiscard]] bool allows(const Assignments& assignments) const;
  [[nodiscard]] bool allows(const plan::Route& route) const;

  /// Turns each FreeText into a string or erases it, and drops the assignments that allows()
  /// rejects. A placeholder in those could be pasted, and would then replace a password.
  void apply(plan::Plan& plan) const;

 private:
  [[nodiscard]] bool is_typed_by_user(std::string_view text) const;
  [[nodiscard]] bool is_in_inputs(const std::string& text) const;
  [[nodiscard]] bool repeats_inputs(const Value& value) const;
  void apply_to_value(Value& value, bool is_new) const;
  void apply_to_advice(plan::Plan& plan) const;

  const Query& query_;
  Assignments typed_;
  mutable std::optional<std::set<std::string>> input_texts_;  ///< few plans need them
};

}  // namespace ballast::engine
