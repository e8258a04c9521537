// SPDX-License-Identifier: BSD-2-Clause
// The plan of a roll, as the reports see it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "report/formats.hpp"
#include "report/text/summary.hpp"
#include "report/verdict/consequences.hpp"

namespace ballast::report {

/// The Weakest::what of the further failures that one database survives in one wave.
inline constexpr std::string_view kWaveMargin = "failures";
/// The Weakest::what of the seconds after which the logs of FoundationDB are full.
inline constexpr std::string_view kLogTime = "log time";
/// The code of a note that says what clients notice.
inline constexpr std::string_view kClientEffect = "N-CLIENTS";
/// The note that says on which nodes evicted pods stay.
inline constexpr const char* kPodsMove = "N-PODS-MOVE";
/// A node has this label, with the value "true", from its preparation until it is restored.
inline constexpr const char* kPreparedLabel = "ballast/prepared";

struct PlannedWave {
  const plan::Step* drain = nullptr;
  std::vector<std::string> nodes;
  std::optional<std::int64_t> margin;  ///< the lowest of its databases

  [[nodiscard]] std::string margin_text() const;
};

/// One fact of each of the plan's objects of a kind, by their names.
std::map<std::string, Value> object_facts(const plan::Plan& plan, std::string_view kind,
                                          std::string_view key);
/// All selected nodes, even those without a wave, with their zones. An unknown zone is empty.
std::map<std::string, std::string> selected_zones(const plan::Plan& plan);
std::vector<PlannedWave> waves_in(const plan::Plan& plan);
/// The labels of the databases that have pods on the nodes.
std::vector<std::string> affected_databases(const plan::Plan& plan);

/// "no further failure", or "1 more failure".
std::string further_failures(std::int64_t margin);
/// One item for each wave, up to `most` items.
Outline wave_outline(const plan::Plan& plan);
std::string wave_effort(const plan::Plan& plan);
/// The brief format: the number, the margin and the nodes of each wave, separated by tabs.
std::string wave_lines(const plan::Plan& plan);

/// `today` has the same waves, judged on the current state.
PlanCheck check_waves(const plan::Plan& saved, const plan::Plan& today);

/// The script below its opening comments. The files in report/shell/roll have its functions.
std::string roll_script(const plan::Plan& plan, bool may_start);

/// What the script of a rejected plan says below the verdict.
inline constexpr std::string_view kNotStarted =
    "No step was started. To run this plan anyway, print its script with --fail-on never.";

}  // namespace ballast::report
