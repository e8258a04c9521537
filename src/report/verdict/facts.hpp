// SPDX-License-Identifier: BSD-2-Clause
// What the steps and the figures of a plan say.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "plan/effects.hpp"

namespace ballast::report {

// What a step says besides its number, verb, subject and placement: one walk over it that every
// rendering prints, each in its own look.

enum class FactKind { Target, Change, Why, Detail, Wait, Cost, Unprotected, Risk, Substep };

struct Fact {
  FactKind kind = FactKind::Detail;
  std::string text;  ///< one line, never empty
};

/// Subject and targets; neighbours of one kind and group are told together: "pod a, b, c
/// (storage)". Never empty.
std::vector<std::string> touched_texts(const plan::Step& step);

/// In the order in which they are read.
std::vector<Fact> facts_of(const plan::Step& step);
/// "also", "why", "waits for", ...; empty where the text needs none.
std::string_view word_of(FactKind kind);
/// Is it something that may cost data or service?
bool is_alarm(FactKind kind);

/// The key in Step::system of a step that the user performs, although the system has an operator.
inline constexpr const char* kByHand = "by_hand";
inline bool is_by_hand(const plan::Step& step) { return step.system.find(kByHand) != nullptr; }

/// What is printed before a command: "run", "check", "watch", "undo"; "the operator runs" where
/// nobody else does.
std::string_view command_word(plan::System system, const plan::Step& step, plan::CommandUse use);

/// Lines of a blocked entry below its own: who waits for whom, remedies with what they set and run
/// (indented by two blanks).
std::vector<std::string> blocked_lines(const plan::Blocked& blocked);

/// A list of a plan with its heading.
struct Section {
  std::string_view title;
  std::vector<std::string> lines;
};
/// What is said of the whole plan besides its figures, in order, empty ones left out: what is not
/// part of it, later, queues, assumptions, notes.
std::vector<Section> sections_of(const plan::Plan& plan);

/// Result, totals, score, weakest moments, peak: a line each.
std::vector<std::string> figure_lines(const plan::Plan& plan);
/// "node1: memory 60.0 of 64.0 GiB -> 52.0 of 64.0 GiB": what the plan changes in its summary.
std::vector<std::string> change_lines(const plan::Plan& plan);

// Plan::before and Plan::after, turned round: one section per figure, one row per node (domain,
// set).

struct Gauge {
  std::int64_t used = 0;
  std::int64_t total = 0;
  friend bool operator==(const Gauge&, const Gauge&) = default;
};

/// The gauge that a value is: a map with the integers "used" and "total".
std::optional<Gauge> gauge_of(const Value& value);

struct FigureRow {
  std::string name;
  Value before;  ///< null: not there before
  Value after;   ///< null: not there afterwards
  [[nodiscard]] bool is_changed() const { return before != after; }
};

/// How the key of a figure ends that counts bytes.
constexpr std::string_view kBytesSuffix = "_bytes";

/// The title of figures that have no word of their own: the name says it all.
constexpr std::string_view kPlainFigure = "value";

struct FigureSection {
  std::string title;   ///< "memory", "storage ssd"
  std::string figure;  ///< our own word of it: "memory", "storage"
  std::string unit;    ///< the cluster's word below it, if any: "ssd"
  bool is_bytes = false;
  bool is_gauge = false;  ///< every value of it is a gauge (or null)
  std::vector<FigureRow> rows;
};

/// In the order of first appearance; rows in the order of `before`, then what is only in `after`.
std::vector<FigureSection> figure_sections(const plan::Plan& plan);

/// "60.0 GiB", "6", "60.0 of 64.0 GiB"; "-" for null.
std::string figure_text(bool is_bytes, const Value& value);

// What each known value of Unprotected::what means for the verdict, and how it is printed.

struct ExposureRow {
  std::string_view what;
  std::string_view words;
  bool lacks_secondary = false;
};

inline constexpr auto kExposures = std::to_array<ExposureRow>({
    {plan::exposure::kSecondary, "no synchronized DRBD secondary", true},
    {plan::exposure::kNPlusOne, "fails N+1"},
    {plan::exposure::kStopped, "shut down"},
    {plan::exposure::kStoppedForMove, "shut down while its disks are copied"},
    {plan::exposure::kStoppedForTier, "shut down while its disks are converted"},
    {plan::exposure::kStoppedThenSecondary,
     "shut down while its disks are converted, then no synchronized DRBD secondary", true},
    {"a copy of its data", "one replica of its data is unavailable"},
    {"a copy of the log", "one replica of the log is unavailable"},
    {"one replica of each of its Regions", "one replica of each of its Regions is unavailable"},
    {"PD member", "its PD member is down"},
});

/// An unknown value is printed as it is, so the result may point into `what`.
inline ExposureRow exposure_of(std::string_view what) {
  const auto* row = std::ranges::find(kExposures, what, &ExposureRow::what);
  return row == kExposures.end() ? ExposureRow{what, what} : *row;
}

}  // namespace ballast::report
