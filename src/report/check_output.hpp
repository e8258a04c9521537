// SPDX-License-Identifier: BSD-2-Clause
// Today's verdict for the remaining steps of a saved plan, compared with the saved verdict.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "report/formats.hpp"
#include "report/verdict/checks.hpp"

namespace ballast::report {

/// The drift, the steps that are no longer valid and the lowest margins, as text and for JSON.
std::string check_details(const plan::Plan& plan, const PlanCheck& check);
Value check_value(const plan::Plan& plan, const PlanCheck& check);

/// `rest` with a danger for each one of the saved plan that the `made` steps have reached. The
/// inputs need not show that harm, such as lost data.
plan::Plan with_past_harm(const plan::Plan& saved, const std::vector<int>& made, plan::Plan rest);

/// How far a cluster has come in a procedure.
struct StageProgress {
  enum class State : std::uint8_t { Running, Finished, Unknown };

  std::size_t applied = 0;        ///< the number of stages whose edits the cluster has
  State state = State::Finished;  ///< of the last of them
};

/// Its arguments must outlive it.
class Recheck {
 public:
  /// `rest` is the plan that `hplan resume` prints.
  Recheck(const plan::Plan& saved, const PlanCheck& steps, const plan::Plan& rest,
          StageProgress progress = {});

  /// Whether a check now finds a danger or a block that the reviewers of the plan did not see.
  [[nodiscard]] bool has_new_danger() const;
  /// Whether the plan is a procedure whose next stage must not start.
  [[nodiscard]] bool holds_up_stage() const;

  [[nodiscard]] std::string headline() const;
  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string json() const;
  [[nodiscard]] Document document() const;

 private:
  struct ChangedCheck {
    std::string_view code;
    Level before = Level::Safe;
    Level now = Level::Safe;
    std::string text;  ///< of today's worst result; empty if the check no longer applies
  };

  [[nodiscard]] std::string steps_headline() const;
  /// Why the next stage of a procedure must not start; empty if it may.
  [[nodiscard]] std::string_view stage_obstacle() const;
  [[nodiscard]] std::string stage_headline() const;

  const plan::Plan& saved_;
  const PlanCheck& steps_;
  const plan::Plan& rest_;
  StageProgress progress_;
  Review before_;
  Review now_;
  Verdict verdict_;
  std::vector<ChangedCheck> changes_;
  std::vector<plan::Warning> warnings_;  ///< all dangers, and the warnings that are new
};

}  // namespace ballast::report
