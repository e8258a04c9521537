// SPDX-License-Identifier: BSD-2-Clause
// How a plan is printed.
#include "cli/plan_output.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "cli/exit_policy.hpp"
#include "cli/option_table.hpp"
#include "cli/options.hpp"
#include "core/numbers.hpp"
#include "plan/changes.hpp"
#include "plan/estimate.hpp"
#include "report/formats.hpp"
#include "report/pool.hpp"
#include "report/text/summary.hpp"
#include "report/text/text.hpp"
#include "report/verdict/checks.hpp"

namespace ballast::cli {
namespace {

Option json_option(Format& into) {
  return flag_option("json", "the same as --format json", [&into] { into = Format::Json; })
      .excluding({"format"});
}

std::string render_plan(const plan::Plan& plan, Format format, bool colour) {
  switch (format) {
    case Format::Text:
      return report::plan_to_text(plan, {colour, true, true});
    case Format::Brief:
      return report::plan_to_text(plan, {colour, false, false});
    case Format::Json:
      return report::plan_to_json(plan);
    case Format::Shell:
      return report::plan_to_shell(plan);
    case Format::Markdown:
      return report::plan_to_markdown(plan);
    case Format::Html:
      return report::plan_to_html(plan);
  }
  return "";
}

}  // namespace

Format format_of(std::string_view word) {
  return static_cast<Format>(std::ranges::find(kFormatWords, word) - kFormatWords.begin());
}

std::string_view word_of(Format format) {
  return kFormatWords.at(static_cast<std::size_t>(format));
}

std::vector<Option> format_options(Format& into) {
  return {choice_option("format", {kFormatWords.begin(), kFormatWords.end()},
                        "output format (default text)",
                        [&into](std::size_t i) { into = static_cast<Format>(i); }),
          json_option(into)};
}

std::string display_plan(const plan::Plan& plan, Format format, const PlanStyle& style) {
  if (format == Format::Brief && plan.system == plan::System::Pool) return report::wave_lines(plan);
  if (format == Format::Brief && !style.verbose && !style.summary)
    return report::untagged_summary(plan, style.colour);
  if (format == Format::Text || format == Format::Brief) {
    return style.verbose ? render_plan(plan, Format::Text, style.colour)
                         : report::plan_to_summary(plan, style.colour);
  }
  if (format == Format::Markdown && style.summary) return report::plan_to_comment(plan);
  if (format == Format::Shell) return report::plan_to_shell(plan, style.fail_on);
  return render_plan(plan, format, style.colour);
}

Option summary_option(bool& into) {
  return flag_option(
      "summary",
      "print a summary; with --format markdown, a pull-request comment under 60,000 characters",
      [&into] { into = true; });
}

Option fail_on_option(std::optional<FailOn>& into) {
  return choice_option("fail-on", {"never", "danger", "unchecked"},
                       "exit with 3 if the plan is blocked or not safe (danger, the default), if "
                       "the change needs review or was not fully checked (unchecked), or never",
                       [&into](std::size_t i) { into = static_cast<FailOn>(i); });
}

std::string render_document(const report::Document& document, const report::DocumentPage& page,
                            Format format) {
  switch (format) {
    case Format::Brief:
      return report::document_to_brief(document, page);
    case Format::Json:
      return report::document_to_json(document);
    case Format::Markdown:
      return report::document_to_markdown(document, page);
    case Format::Html:
      return report::document_to_html(document, page);
    case Format::Text:
    case Format::Shell:
      break;
  }
  return "";
}

std::vector<Option> plan_output_options(PlanOutput& output) {
  const auto format_row = [&](const std::string& word, const char* commands) {
    return Option(word, commands, kPlanOutputHeading, InPlan::No,
                  field::action([&output, format = format_of(word)] { output.format = format; }),
                  "the same as --format " + word);
  };
  const std::vector<Option> formats = format_options(output.format);
  Option rate = field::positive(output.rate_mib, "MIB");
  rate.completion = "float";
  // clang-format off
  return subcommand_options({
      {formats.front(), "all", common(kPlanOutputHeading), InPlan::No},
      {formats.back(), "all", common(kPlanOutputHeading), InPlan::No},
      format_row("text", "show check resume undo diff (all)"),
      format_row("shell", "show resume undo (all)"),
      format_row("markdown", "show check resume undo diff (all)"),
      format_row("html", "show check resume undo diff (all)"),
      {summary_option(output.summary), "show check resume undo (all)", common(kPlanOutputHeading), InPlan::No},
      {"v,verbose", "show resume undo diff (all)", common(kPlanOutputHeading), InPlan::No, field::flag(output.verbose).as_list(ListKind::Repeated),
       "print every step with its reason and commands, or every difference"},
      {"output", "all", kPlanOutputHeading, InPlan::No,
       field::custom("FILE", "file", [&output](OptionValue file) { output.file = file.value_or(""); return Status(); }),
       "write to FILE instead of standard output"},
      {"rate", "show resume undo (all)", kPlanOutputHeading, InPlan::No, rate,
       "estimate times, assuming MIB MiB/s for each transfer"},
      {"parallel", "show resume undo (all)", kPlanOutputHeading, InPlan::No, field::integer(output.parallel, "N", {1, std::numeric_limits<int>::max()}),
       "in estimates, N transfers run at a time (default: as planned, or 1)"},
      {"detailed-exit-code", "all", kPlanOutputHeading, InPlan::No, field::flag(output.detailed_exit_code),
       std::string(kDetailedExitHelp)},
      {fail_on_option(output.fail_on), "show check resume undo after", common(kPlanOutputHeading), InPlan::No},
  });
  // clang-format on
}

int status_of(const plan::Plan& plan, const PlanOutput& output) {
  return exit_status(standing_of(plan), policy_of(output));
}

int print_plan(plan::Plan plan, const PlanOutput& output, Streams& streams) {
  std::int64_t parallel = output.parallel > 0 ? output.parallel : plan::parallel_copies(plan);
  if (parallel == 0) parallel = plan.tool == "hbal" ? plan::kAllTransfers : 1;
  // The moves of a Ganeti plan carry their times, so a resumed plan needs no rate.
  const bool is_outdated = output.parallel > 0 || !plan.totals.seconds_at_least;
  if (output.rate_mib || (is_outdated && !has_operator(plan.system) && plan::is_paced(plan)))
    plan::estimate_time(plan, {output.rate_mib ? output.rate_mib : recorded_rate(plan), parallel});
  const PlanStyle style{!output.file && is_colour_wanted(), output.verbose, output.summary,
                        policy_of(output).fail_on};
  streams.out(display_plan(plan, output.format, style));
  return status_of(plan, output);
}

namespace {

std::string text_of(const Value& value) {
  if (const auto* flag = value.get<bool>()) return *flag ? "true" : "false";
  if (const auto* integer = value.get<std::int64_t>()) return std::to_string(*integer);
  if (const auto* number = value.get<double>()) return plain(*number);
  const auto* text = value.get<std::string>();
  return text == nullptr ? "" : *text;
}

void add_option(GivenOptions& options, std::string name, const Value& value) {
  std::ranges::replace(name, '_', '-');
  if (const auto* list = value.get<ValueList>()) {
    for (const Value& item : *list) add_option(options, name, item);
    return;
  }
  const bool is_flag = value == Value(true);
  options.push_back({name, is_flag ? std::nullopt : std::optional(text_of(value))});
}

}  // namespace

GivenOptions options_in_plan(const plan::Plan& plan, bool has_other_edit) {
  GivenOptions options;
  if (!plan.profile.empty()) options.push_back({"profile", plan.profile});
  if (const auto* recorded = plan.options.get<ValueMap>()) {
    for (const auto& [name, value] : *recorded) {
      if (name != "set" || !has_other_edit) add_option(options, name, value);
    }
  }
  return options;
}

}  // namespace ballast::cli

std::string ballast::render(const plan::Plan& plan, Format format) {
  return cli::render_plan(plan, format, false);
}
