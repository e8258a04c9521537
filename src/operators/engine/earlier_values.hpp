// SPDX-License-Identifier: BSD-2-Clause
// Hides the free text of a plan that was saved before release 0.9.0.
//
// Such a plan has the values of its changes as plain strings, and repeats them in its sentences. A
// check or an undo needs those values, so the plan is read whole, and only what is printed loses
// them. That includes the plans and reports that follow from it.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "plan/diff.hpp"
#include "report/formats.hpp"

namespace ballast::engine {

class EarlierValues {
 public:
  /// Collects the free text of the plan. A later plan, or one for Ganeti, adds nothing.
  void add(const plan::Plan& saved);

  // Each returns its argument without the collected text.
  [[nodiscard]] plan::Plan hidden(plan::Plan plan) const;
  [[nodiscard]] report::PlanCheck hidden(report::PlanCheck check) const;
  [[nodiscard]] plan::Diff hidden(plan::Diff diff) const;
  [[nodiscard]] std::string hidden(std::string sentence) const;

 private:
  void add_plan(plan::Plan plan);
  void add_names(const plan::Plan& plan);
  void add_value(const Value& value);
  void add_phrase(std::string_view text);
  void add_quotes(std::string_view sentence);
  void add_credentials(std::string_view text);
  void add_arguments(std::string_view substep);

  [[nodiscard]] bool has_hidden_text(const std::vector<std::string>& assignments) const;
  [[nodiscard]] std::string hidden_in_command(std::string command) const;
  void hide_in_change(Value& value) const;
  void hide_in_record(Value& value) const;
  void hide_in_drifts(std::vector<plan::Drift>& drifts) const;
  void hide_in_step(plan::Step& step) const;
  void hide_assignments(plan::Plan& plan) const;

  std::set<std::string> names_;        ///< every plan shows these, even if a label repeats one
  std::set<std::string> values_;       ///< the whole free texts
  std::set<std::string> assignments_;  ///< those that have a free text
  std::vector<std::string> phrases_;   ///< as sentences may repeat the values; the longest first
};

}  // namespace ballast::engine
