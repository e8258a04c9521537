// SPDX-License-Identifier: BSD-2-Clause
// Collects the results of one check.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ballast/report/checks.hpp"
#include "table.hpp"

namespace ballast::report {

/// How a finding relates to the change.
enum class Origin : std::uint8_t { Introduced, Worsened, Inherited, Cured };

/// A result of a check with the facts that the released struct has no place for.
struct Judged : Check {
  bool is_worsened = false;  ///< the cluster already has the problem, and the change adds to it
  std::string_view cure{};   ///< of an existing problem that the plan ends: the clause that says so
  bool is_denied = false;    ///< not made, because the kubectl plugin could not read its evidence
  bool is_premised = false;  ///< not made, and a premise of the plan says what is assumed instead

  /// Empty if the result is not a finding: the check was not made, or there never was a problem.
  [[nodiscard]] std::optional<Origin> origin() const {
    if (result == CheckResult::Failed) {
      if (is_preexisting) return Origin::Inherited;
      return is_worsened ? Origin::Worsened : Origin::Introduced;
    }
    const bool is_cured = result == CheckResult::Passed && is_preexisting;
    return is_cured ? std::optional(Origin::Cured) : std::nullopt;
  }
};

inline std::int64_t number_in(const Value& value) {
  const auto* number = value.get<std::int64_t>();
  return number == nullptr ? 0 : *number;
}

class Findings {
 public:
  Findings(const plan::Plan& of, const CheckRow& row) : plan(of), row_(row) {}

  Judged& add(CheckResult result, std::string text) {
    return results.emplace_back(Judged{{row_.code, result, std::move(text)}});
  }
  Judged& pass(std::string text) { return add(CheckResult::Passed, std::move(text)); }
  Judged& fail(std::string text) { return add(CheckResult::Failed, std::move(text)); }
  /// The cluster fails the check now, and passes it after the plan.
  void cure(std::string text) { pass(std::move(text)).is_preexisting = true; }

  /// A margin without a step is that of the cluster as it is.
  Check& fail_at(const plan::Weakest& margin, const std::string& text) {
    Check& check = fail(margin.step ? fmt::format("{} {}", text, at(*margin.step)) : text);
    check.is_preexisting = !margin.step;
    return check;
  }

  /// Without `what`, the whole check was not made.
  void unknown(std::string_view needs, std::string_view what = "") {
    add(CheckResult::NotChecked, std::string(what.empty() ? row_.subject : what)).needs = needs;
  }

  [[nodiscard]] std::string_view code() const { return row_.code; }

  static std::string at(int step) { return fmt::format("at step {}", step); }

  const plan::Plan& plan;
  std::vector<Judged> results;
  std::vector<std::string> side_effects;  ///< full sentences about effects that are not failures

 private:
  const CheckRow& row_;
};

// The checks that several systems share.
void check_completion(Findings& found);
void check_modelled(Findings& found);
void check_scheduling(Findings& found);
void check_service(Findings& found);
void check_settings(Findings& found);

}  // namespace ballast::report
