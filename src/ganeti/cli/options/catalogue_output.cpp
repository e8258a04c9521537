// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/cli/plan_output.hpp"
#include "ballast/cli/values.hpp"
#include "ballast/ganeti/cli/tables/listing.hpp"
#include "rows.hpp"

#include <fmt/ranges.h>

#include <algorithm>

namespace ballast::ganeti::cli {
namespace {

using ballast::cli::PlanFormat;

Status set_priority(int& priority, MaybeText value) {
  const std::string text = text_of_value(value);
  if (text != "low" && text != "normal" && text != "high")
    return fail(fmt::format("Unknown priority '{}'", text));
  if (text == "normal") priority = 0;
  if (text == "low") priority = 10;
  if (text == "high") priority = -10;
  return {};
}

/// `words` are separated by commas.
Binding format_among(const char* words, Settings& settings) {
  return field::custom(
      "WORD", fmt::format("choices={}", words), [words, &settings](MaybeText value) -> Status {
        const std::string text = text_of_value(value);
        const auto known = split(words, ',');
        if (std::ranges::find(known, text) == known.end())
          return fail(fmt::format("{}: expected one of {}", quoted(text), fmt::join(known, "|")));
        settings.output.format = ballast::cli::format_of(text);
        settings.load.counts_once = true;  // Every format has the same result, including "text".
        return {};
      });
}

Status set_node_fields(std::optional<std::vector<std::string>>& fields, MaybeText value) {
  fields = node_fields_of(value);
  return {};
}

Status set_transfer_rate(std::optional<double>& rate_mib, MaybeText value) {
  return ballast::cli::parse_positive(value.value_or("")).map([&](double rate) {
    rate_mib = rate;
  });
}

// clang-format off
OptionTable printing_table(Settings& s) {
  OutputSettings& out = s.output;
  const char* const plan_formats = "text,brief,json,shell,markdown,html";
  return {
      {"p,print-nodes", "hail:1 hbal:1 hinfo:1 hscan:1 hspace:1", common(kOutputHeading), InPlan::No,
       field::parsed(out.node_fields, "FIELDS", "none", set_node_fields).with_optional_value().as_list(ListKind::Joined),
       "list the nodes before and after; FIELDS is a comma-separated list, and a leading + adds to the default fields"},
      {"print-instances", "hbal:2 hinfo:2", kOutputHeading, InPlan::No,
       field::flag(out.print_instances), "list the instances before and after"},
      {"C,print-commands", "hbal:3 hsqueeze:7", common(kOutputHeading), InPlan::No,
       any_text(out.commands_file, "FILE", "none").with_optional_value(), "print the commands of the plan, or write them to FILE"},
      {"v,verbose", "hail:5 hbal:15 hcheck:25 hinfo:7 hroller:7 hscan:4 hspace:9 hsqueeze:8", common(kOutputHeading), InPlan::No,
       field::action([&out] { ++out.verbosity; }).as_list(ListKind::Repeated), "print more details; repeatable"},
      {"q,quiet", "hbal:16 hcheck:21 hinfo:8 hroller:8 hspace:10", kOutputHeading, InPlan::No,
       field::action([&out] { --out.verbosity; }).as_list(ListKind::Repeated), "print fewer details; repeatable"},
      {"S,save", "hail:2 hbal:36 hroller:11 hspace:21 hsqueeze:6", kOutputHeading, InPlan::No,
       any_text(out.save_file, "FILE", "none"), "save the snapshot to files whose names begin with FILE"},
      {"no-headers", "hroller:9 hscan:5 hsqueeze:9", kOutputHeading, InPlan::No,
       field::flag(out.no_headers), "print no header line"},
      TableRow{"json", "hbal hcheck hinfo hroller hscan hspace hsqueeze", kOutputHeading, InPlan::No,
       field::action([&out] { out.format = PlanFormat::Json; }), "print one JSON document instead of the text"}.excluding({"format"}),
      {"format", "hbal hroller hsqueeze", common(kOutputHeading), InPlan::No,
       format_among(plan_formats, s), "print the plan as text, brief, json, shell, markdown or html"},
      {"format@document", "hinfo hscan hspace", common(kOutputHeading), InPlan::No,
       format_among("text,brief,json,markdown,html", s), "print the result as text, brief, json, markdown or html"},
      {"format@answer", "hail", kOutputHeading, InPlan::No,
       format_among("json", s), "json, the format that Ganeti reads; see --plan and --report for others"},
      {"format@health", "hcheck", common(kOutputHeading), InPlan::No,
       format_among(plan_formats, s), "print the result as text, brief, json, markdown or html; the plan of --what-if tier= also as shell"},
      {"summary", "hbal hcheck hroller hsqueeze", kOutputHeading, InPlan::No,
       field::flag(out.summary).then([&out] { if (out.format == PlanFormat::Text) out.format = PlanFormat::Brief; }),
       "with --format markdown: print a pull-request comment under 60,000 characters"},
      {"output", "hail hbal hcheck hinfo hroller hscan hspace hsqueeze", common(kOutputHeading), InPlan::No,
       any_text(out.output_file, "FILE", "file"), "write to FILE instead of standard output"},
      {"save-plan", "hbal hcheck hroller hsqueeze", common(kOutputHeading), InPlan::No,
       any_text(out.plan_file, "FILE", "file"), "also save the plan as JSON in FILE"},
      {"report", "hail hbal hroller hsqueeze", kOutputHeading, InPlan::No,
       any_text(out.report_file, "FILE", "file"), "write the plan as an HTML page to FILE"},
      {"report@document", "hcheck hspace", kOutputHeading, InPlan::No,
       any_text(out.report_file, "FILE", "file"), "write the result as an HTML page to FILE"},
      {"rate", "hail hbal hcheck hroller hsqueeze", kOutputHeading, InPlan::No,
       field::parsed(out.rate_mib, "MIB", "float", set_transfer_rate), "in estimates, each disk copy runs at MIB MiB/s"},
      {"parallel", "hail hcheck hroller hsqueeze", kOutputHeading, InPlan::No,
       field::integer(out.parallel, "N", {1, 1'000'000}), "in estimates, N copies or live migrations run at a time (default 1)"},
  };
}

OptionTable automation_table(Settings& s) {
  OutputSettings& out = s.output;
  ballast::cli::Option fail_on = ballast::cli::fail_on_option(out.fail_on);
  fail_on.value_name = "LEVEL";
  return {
      {"machine-readable", "hcheck:11 hspace:15", kAutomationHeading, InPlan::No,
       yes_or_no(out.machine_readable), "print KEY=VALUE lines for programs (yes or no)"},
      {"metrics", "hbal hcheck hinfo hspace", kAutomationHeading, InPlan::No,
       any_text(out.metrics_file, "FILE", "file"), "write Prometheus metrics to FILE"},
      {"quiet-if-nothing", "hbal hcheck hsqueeze", kAutomationHeading, InPlan::No,
       field::flag(out.quiet_if_nothing), "print nothing if there is nothing to do"},
      {"detailed-exit-code", "hail hbal hcheck hroller hsqueeze", kAutomationHeading, InPlan::No,
       field::flag(out.detailed_exit_code), "exit with 2 if there is something to do, 3 if the plan is blocked, and 1 on a usage error"},
      {fail_on, "hbal hroller hsqueeze", kAutomationHeading, InPlan::No},
      {"X,exec", "hbal:10 hsqueeze:3", common(kExecuteHeading), InPlan::No,
       field::flag(s.execute), "execute the plan by submitting jobs to the master (needs -L)"},
      {"reason", "hbal:12", kExecuteHeading, InPlan::No,
       any_text(s.job_reason, "REASON", "none"), "with -X: the text for the reason trail of the jobs"},
      {"priority", "hbal:37", kExecuteHeading, InPlan::No,
       field::parsed(s.job_priority, "PRIO", "choices=low,normal,high", set_priority), "with -X: the priority of the jobs (low, normal or high)"},
  };
}
// clang-format on

}  // namespace

OptionTable output_table(Settings& s) {
  return ballast::cli::joined_tables({printing_table(s), automation_table(s)});
}

}  // namespace ballast::ganeti::cli
