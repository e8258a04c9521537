// SPDX-License-Identifier: BSD-2-Clause
// The headings of --help that several tools share.
#pragma once

#include <array>
#include <string_view>

namespace ballast::cli {

inline constexpr std::string_view kReadHeading = "Read the cluster";
inline constexpr std::string_view kTaskHeading = "Choose the task";
inline constexpr std::string_view kLimitHeading = "Limit the plan";
inline constexpr std::string_view kRuleHeading = "Set placement rules";
inline constexpr std::string_view kTuneHeading = "Tune the search";
inline constexpr std::string_view kModelHeading = "Adjust the cluster model";
inline constexpr std::string_view kLoadHeading = "Use measured load";
inline constexpr std::string_view kOutputHeading = "Print and save";
inline constexpr std::string_view kAutomationHeading = "Run from scripts";
inline constexpr std::string_view kExecuteHeading = "Execute the plan";

/// --help prints these in this order, then other headings in the order of the option table.
inline constexpr std::array kHeadingOrder{
    kReadHeading,  kTaskHeading, kLimitHeading,  kRuleHeading,       kTuneHeading,
    kModelHeading, kLoadHeading, kOutputHeading, kAutomationHeading, kExecuteHeading};

}  // namespace ballast::cli
