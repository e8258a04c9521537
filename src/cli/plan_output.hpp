// SPDX-License-Identifier: BSD-2-Clause
// How a plan is printed: the options that tools with plans share, and the printing itself.
#pragma once

#include "ballast/plan.hpp"
#include "cli/options.hpp"
#include "cli/run_main.hpp"
#include "report/document_page.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ballast::cli {

/// The words of --format, in the order of Format.
inline constexpr std::array<std::string_view, 6> kFormatWords{"text",  "brief",    "json",
                                                              "shell", "markdown", "html"};
/// Precondition: one of kFormatWords.
Format format_of(std::string_view word);
std::string_view word_of(Format format);

/// --format, the words that all tools share, and --json, the older word for one of them.
std::vector<Option> format_options(Format& into);

struct PlanStyle {
  bool colour = false;
  bool verbose = false;             ///< text and brief: every step in full instead of the summary
  bool summary = false;             ///< Markdown: a pull-request comment instead of the full report
  FailOn fail_on = FailOn::Danger;  ///< shell: the script of a rejected plan stops at once
};

/// What the tools print. render() always prints every step.
std::string display_plan(const plan::Plan& plan, Format format, const PlanStyle& style);

/// --summary. `into` must outlive the parsing.
Option summary_option(bool& into);

inline constexpr std::string_view kDetailedExitHelp = "exit with 2 if there is something to do";

/// --fail-on. `into` must outlive the parsing.
Option fail_on_option(std::optional<FailOn>& into);

/// An answer that is no plan. It has no shell form; its text is the tool's own: both are empty.
std::string render_document(const report::Document& document, const report::DocumentPage& page,
                            Format format);

struct PlanOutput {
  Format format = Format::Text;
  std::optional<std::string> file;  ///< none: standard output
  std::optional<double> rate_mib;   ///< MiB/s of one transfer
  std::int64_t parallel = 1;
  bool detailed_exit_code = false;
  bool verbose = false;  ///< text: every step in full
  bool summary = false;  ///< Markdown: short enough for a pull-request comment
  std::optional<FailOn> fail_on{};

  [[nodiscard]] bool is_json() const { return format == Format::Json; }
};

/// --format and its older words --text, --json, --shell, --markdown, --html; --output, --rate,
/// --parallel, --detailed-exit-code.
/// `output` must outlive the parsing.
std::vector<Option> plan_output_options(PlanOutput& output);

int status_of(const plan::Plan& plan, const PlanOutput& output);

/// Prints the plan, with times estimated again where a rate is given. Returns the exit status.
int print_plan(plan::Plan plan, const PlanOutput& output, Streams& streams);

}  // namespace ballast::cli
