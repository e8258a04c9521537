// SPDX-License-Identifier: BSD-2-Clause
// The options that several Ganeti tools share.
#include "ganeti/driver/option_tables.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <limits>

#include "cli/option_table.hpp"
#include "cli/plan_output.hpp"
#include "core/collect.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/tables.hpp"

namespace ballast::ganeti::cli {

OptionTable shared_table(Settings& settings) {
  return ballast::cli::joined_tables(
      {input_table(settings), search_table(settings), output_table(settings)});
}

std::vector<ballast::cli::Option> tool_options(std::string_view tool, OptionTable table) {
  std::vector<std::pair<int, Option*>> order;
  for (Option& row : table) {
    if (!row.is_for(tool)) continue;
    const std::optional<int> position = row.htools_position(tool);
    row.is_reference = position.has_value();
    order.emplace_back(position.value_or(std::numeric_limits<int>::max()), &row);
  }
  // Equal positions are ordered by address, which is the order of the table.
  std::ranges::sort(order);
  return mapped(order, [](const auto& entry) { return std::move(*entry.second); });
}

std::vector<ballast::cli::Option> hplan_options(Settings& settings) {
  std::vector<ballast::cli::Option> options;
  for (const Option& row : shared_table(settings)) {
    if (!row.is_for("hplan")) continue;
    const auto note = [&settings, name = row.name] { settings.given_options.push_back(name); };
    ballast::cli::Option& option = options.emplace_back(row.then(note));
    option.group = kHplanHeading;
    option.is_reference = false;
    // hplan takes the other common options from the plan.
    option.is_common = option.is_common && row.in_plan == InPlan::No;
    option.listed_for = {"check", "resume", "undo", "after"};
    if (row.is_for("diff")) option.listed_for->emplace_back("diff");
  }
  return options;
}

Option any_texts(std::vector<std::string>& into, std::string value_name, std::string completion) {
  const auto add = [](std::vector<std::string>& texts, MaybeText value) {
    texts.push_back(text_of_value(value));
    return Status();
  };
  return field::parsed(into, std::move(value_name), std::move(completion), add)
      .as_list(ListKind::Repeated);
}

Option real_number(double& into, const char* label, std::string value_name) {
  return field::parsed(into, std::move(value_name), "float", [label](double& number, MaybeText v) {
    return set_double(number, label, v);
  });
}

Option whole_number(std::int64_t& into, const char* label) {
  return field::parsed(into, "N", "integer", [label](std::int64_t& number, MaybeText v) {
    return set_int(number, label, v);
  });
}

Option yes_or_no(bool& into) {
  return field::parsed(into, "CHOICE", "choices=yes,no", set_choice).with_optional_value();
}

namespace {

Status set_threads(int& into, MaybeText value) {
  constexpr std::int64_t kMost = 256;
  std::int64_t threads = 0;
  Status read = set_int(threads, "number", value);
  if (!read) return read;
  if (threads < 1 || threads > kMost) {
    return fail(
        fmt::format("{}: expected a number from 1 to {}", quoted(value.value_or("")), kMost));
  }
  into = static_cast<int>(threads);
  return {};
}

}  // namespace

// clang-format off
OptionTable search_table(Settings& s) {
  BalanceOptions& balance = s.request.options;
  const char* const non_redundant_help = "a drain also moves plain and file instances, which are down while they are copied";
  return {
      {"E,evac-mode", "hbal:5 hcheck:5", common(kTaskHeading), InPlan::Recorded,
       field::flag(balance.evacuation), "drain: move only the instances on offline nodes (see -O)"},
      {"move-non-redundant", "hbal", kTaskHeading, InPlan::Recorded,
       field::flag(balance.non_redundant_moves), non_redundant_help},
      {"move-non-redundant@health", "hcheck", kTaskHeading, InPlan::Recorded,
       field::flag(balance.non_redundant_moves), non_redundant_help},
      {"restricted-migration", "hbal:6", kLimitHeading, InPlan::Recorded,
       field::flag(balance.restricted_migration), "do not replace primaries, and migrate instances only away from offline nodes"},
      {"no-disk-moves", "hbal:24 hcheck:2", common(kLimitHeading), InPlan::Recorded,
       field::flag(balance.disk_moves, false), "do not make moves that copy disks"},
      {"no-instance-moves", "hbal:26 hcheck:9", kLimitHeading, InPlan::Recorded,
       field::flag(balance.instance_moves, false), "do not change the primary node of any instance"},
      // Every replay reads this key itself, even that of hplan undo.
      {"ignore-soft-errors", "hbal:27 hcheck:18 hplan", kRuleHeading, InPlan::Recorded,
       field::flag(balance.ignore_soft_errors), "ignore soft limits: policy ratios, N+1, low disk, tags"},
      {"l,max-length", "hbal:14 hcheck:13 hspace:17", kLimitHeading, InPlan::Recorded,
       whole_number(balance.max_length, "max solution length"), "stop after N steps; negative: no limit"},
      {"e,min-score", "hbal:19 hcheck:17", kLimitHeading, InPlan::Recorded,
       real_number(balance.min_score, "min score", "EPSILON"), "stop when the score is this close to its lower bound"},
      {"g,min-gain", "hbal:22 hcheck:15", kLimitHeading, InPlan::Recorded,
       real_number(balance.min_gain, "min gain", "DELTA"), "minimum score gain of a step once the score is below --min-gain-limit"},
      {"min-gain-limit", "hbal:23 hcheck:16", kLimitHeading, InPlan::Recorded,
       real_number(balance.min_gain_limit, "min gain limit", "SCORE"), "score below which --min-gain applies"},
      {"no-capacity-checks", "hail:8 hcheck:24 hspace:14", kRuleHeading, InPlan::Recorded,
       field::flag(s.capacity_checks, false), "do not check that every node can be evacuated"},
      {"threads", "hbal hcheck", kTuneHeading, InPlan::No,
       field::parsed(balance.threads, "N", "integer", set_threads), "search with N threads; the plan does not depend on it"},
  };
}
// clang-format on

namespace {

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
Option format_among(const char* words, Settings& settings) {
  return field::custom(
      "WORD", fmt::format("choices={}", words), [words, &settings](MaybeText value) -> Status {
        const std::string text = text_of_value(value);
        const auto known = split(words, ',');
        if (std::ranges::find(known, text) == known.end())
          return fail(fmt::format("{}: expected one of {}", quoted(text), fmt::join(known, "|")));
        settings.output.format = ballast::cli::format_of(text);
        return {};
      });
}

Status set_node_fields(std::optional<std::vector<std::string>>& fields, MaybeText value) {
  fields = node_fields_of(value);
  return {};
}

Status set_transfer_rate(std::optional<double>& rate_mib, MaybeText value) {
  return ballast::cli::parse_positive(value.value_or("")).transform([&](double rate) {
    rate_mib = rate;
  });
}

// clang-format off
OptionTable printing_table(Settings& s) {
  OutputSettings& out = s.output;
  Window& window = s.request.limits.window;
  const std::vector<std::string> saved_suffixes = {".original", ".balanced", ".squeezed", ".standard", ".tiered", ".pre-ialloc", ".post-ialloc"};
  const char* const plan_formats = "text,brief,json,shell,markdown,html";
  return {
      {"p,print-nodes", "hail:1 hbal:1 hinfo:1 hscan:1 hspace:1", kOutputHeading, InPlan::No,
       field::parsed(out.node_fields, "FIELDS", "none", set_node_fields).with_optional_value().as_list(ListKind::Joined),
       "list the nodes before and after; FIELDS is a comma-separated list, and a leading + adds to the default fields"},
      {"print-instances", "hbal:2 hinfo:2", kOutputHeading, InPlan::No,
       field::flag(out.print_instances), "list the instances before and after"},
      {"C,print-commands", "hbal:3 hsqueeze:7", kOutputHeading, InPlan::No,
       any_text(out.commands_file, "FILE", "none").as_output().with_optional_value(), "print the commands of the plan, or write the script of --format shell to FILE"},
      {"v,verbose", "hail:5 hbal:15 hcheck:25 hinfo:7 hroller:7 hscan:4 hspace:9 hsqueeze:8", common(kOutputHeading), InPlan::No,
       field::action([&out] { ++out.verbosity; }).as_list(ListKind::Repeated), "print more details; repeatable"},
      {"q,quiet", "hbal:16 hcheck:21 hinfo:8 hroller:8 hspace:10", kOutputHeading, InPlan::No,
       field::action([&out] { --out.verbosity; }).as_list(ListKind::Repeated), "print fewer details; repeatable"},
      {"S,save", "hail:2 hbal:36 hroller:11 hspace:21 hsqueeze:6", kOutputHeading, InPlan::No,
       any_text(out.save_file, "FILE", "none").as_output(saved_suffixes), "save the snapshot to files whose names begin with FILE"},
      {"no-headers", "hroller:9 hscan:5 hsqueeze:9", kOutputHeading, InPlan::No,
       field::flag(out.no_headers), "print no header line"},
      Option{"json", "hbal hcheck hinfo hroller hscan hspace hsqueeze", common(kOutputHeading), InPlan::No,
       field::action([&out] { out.format = Format::Json; }), "print one JSON document instead of the text"}.excluding({"format"}),
      {"format", "hbal hroller hsqueeze", common(kOutputHeading), InPlan::No,
       format_among(plan_formats, s), "print the plan as text, brief, json, shell, markdown or html"},
      {"format@document", "hinfo hscan hspace", common(kOutputHeading), InPlan::No,
       format_among("text,brief,json,markdown,html", s), "print the result as text, brief, json, markdown or html"},
      {"format@answer", "hail", kOutputHeading, InPlan::No,
       format_among("json", s), "json, the format that Ganeti reads; see --plan and --report for others"},
      {"format@health", "hcheck", common(kOutputHeading), InPlan::No,
       format_among(plan_formats, s), "print the result as text, brief, json, markdown or html; the plan of --what-if tier= also as shell"},
      {"summary", "hbal hcheck hroller hsqueeze", common(kOutputHeading), InPlan::No,
       field::flag(out.summary).then([&out] { if (out.format == Format::Text) out.format = Format::Brief; }),
       "print a summary; with --format markdown, a pull-request comment under 60,000 characters"},
      {"summary@capacity", "hspace", common(kOutputHeading), InPlan::No,
       field::flag(out.summary).then([&out] { if (out.format == Format::Text) out.format = Format::Brief; }),
       "print only how many more instances fit, and what limits that; also with --format markdown"},
      {"output", "hail hbal hcheck hinfo hroller hscan hspace hsqueeze", kOutputHeading, InPlan::No,
       any_text(out.output_file, "FILE", "file").as_output(), "write to FILE instead of standard output"},
      {"save-plan", "hbal hcheck hroller hsqueeze", common(kOutputHeading), InPlan::No,
       any_text(out.plan_file, "FILE", "file").as_output(), "also save the plan as JSON in FILE"},
      {"report", "hail hbal hroller hsqueeze", common(kOutputHeading), InPlan::No,
       any_text(out.report_file, "FILE", "file").as_output(), "write the plan as an HTML page to FILE"},
      {"report@document", "hcheck hspace", common(kOutputHeading), InPlan::No,
       any_text(out.report_file, "FILE", "file").as_output(), "write the result as an HTML page to FILE"},
      {"rate", "hail hbal hcheck hroller hsqueeze", kOutputHeading, InPlan::No,
       field::parsed(window.rate_mib, "MIB", "float", set_transfer_rate), "in estimates, each disk copy runs at MIB MiB/s"},
      {"parallel", "hail hcheck hroller hsqueeze", kOutputHeading, InPlan::No,
       field::integer(window.parallel, "N", {1, 1'000'000}), "in estimates, N copies or live migrations run at a time (default 1)"},
  };
}

OptionTable automation_table(Settings& s) {
  OutputSettings& out = s.output;
  ballast::cli::Option fail_on = ballast::cli::fail_on_option(out.fail_on);
  fail_on.value_name = "LEVEL";
  Option fail_on_health{fail_on, "hcheck", kAutomationHeading, InPlan::No};
  fail_on_health.id = "fail-on@health";
  fail_on_health.help = "exit with 3 if the cluster is unhealthy (danger, the default; the text of htools has 1), also for any warning (unchecked), or never";
  return {
      {"machine-readable", "hcheck:11 hspace:15", kAutomationHeading, InPlan::No,
       yes_or_no(out.machine_readable), "print KEY=VALUE lines for programs (yes or no)"},
      {"metrics", "hbal hcheck hinfo hspace", common(kAutomationHeading), InPlan::No,
       any_text(out.metrics_file, "FILE", "file").as_output(), "write Prometheus metrics to FILE"},
      {"quiet-if-nothing", "hbal hcheck hsqueeze", common(kAutomationHeading), InPlan::No,
       field::flag(out.quiet_if_nothing), "print nothing if there is nothing to do"},
      {"detailed-exit-code", "hail hbal hcheck hroller hsqueeze", kAutomationHeading, InPlan::No,
       field::flag(out.detailed_exit_code), std::string(ballast::cli::kDetailedExitHelp)},
      {fail_on, "hbal hroller hsqueeze", kAutomationHeading, InPlan::No},
      fail_on_health,
      {"X,exec", "hbal:10 hsqueeze:3", common(kExecuteHeading), InPlan::No,
       field::flag(s.execute), "execute the plan by submitting jobs to the master (needs -L)"},
      {"reason", "hbal:12 hsqueeze", kExecuteHeading, InPlan::No,
       any_text(s.job_reason, "REASON", "none"), "with -X: the text for the reason trail of the jobs"},
      {"priority", "hbal:37 hsqueeze", kExecuteHeading, InPlan::No,
       field::parsed(s.job_priority, "PRIO", "choices=low,normal,high", set_priority), "with -X: the priority of the jobs (low, normal or high)"},
  };
}
// clang-format on

}  // namespace

OptionTable output_table(Settings& s) {
  return ballast::cli::joined_tables({printing_table(s), automation_table(s)});
}

}  // namespace ballast::ganeti::cli
