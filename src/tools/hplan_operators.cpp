// SPDX-License-Identifier: BSD-2-Clause
#include "tools/hplan_operators.hpp"

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "fdb/cli/run.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/saved_pool.hpp"
#include "operators/engine/disclosure.hpp"
#include "operators/engine/procedure.hpp"
#include "plan/changes.hpp"
#include "plan/diff.hpp"
#include "report/text/words.hpp"
#include "tidb/cli/run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

namespace ballast::tools {
namespace {

void add_collecting(std::vector<cli::Option>& options, const cli::Option& row,
                    std::string_view tool, cli::GivenOptions& given) {
  cli::Option option = row;
  option.help = fmt::format("{}: {}", tool, option.help);
  option.group = "Read an operator's cluster, for plans of hfdb and htidb";
  option.listed_for.emplace();
  if (row.is_for("hplan")) option.listed_for = {"check", "resume", "undo", "after"};
  // Every subcommand can print the values of a plan of an earlier release.
  if (row.name == "show-values") {
    option.group = row.group;
    option.listed_for.reset();
  }
  option.needs.clear();
  option.excludes.clear();
  option.apply = [&given, name = option.name](std::optional<std::string_view> value) -> Status {
    given.push_back({name, std::optional<std::string>(value)});
    return {};
  };
  options.push_back(std::move(option));
}

Result<operators::Frontend> planner_of(const plan::Plan& saved, const cli::GivenOptions& given) {
  const bool is_fdb = saved.system == plan::System::Fdb ||
                      (saved.system == plan::System::Pool && saved.tool == "hfdb");
  operators::Frontend defaults(is_fdb ? fdb::kDatabase : tidb::kDatabase);
  plan::Plan recorded;
  recorded.profile = saved.profile;
  if (const auto* options = saved.options.get<ValueMap>()) {
    recorded.options = filtered(*options, [](const auto& one) {
      return one.first != engine::kFromManifests && one.first != engine::kGoalWithheld;
    });
  }
  if (const Status allowed = cli::check_reapplied(recorded.options, defaults.rows()); !allowed)
    return fail(allowed.error());

  const auto is_given = [&](const char* name) {
    return contains(given, name, &cli::GivenOption::name);
  };
  const bool has_other_edit =
      is_given("set") ||
      (is_given("desired") && saved.options.find(engine::kFromManifests) == nullptr);
  cli::GivenOptions options = cli::options_in_plan(recorded, has_other_edit);
  append_all(options, given);
  return planner_with(is_fdb, options);
}

Result<operators::Pool> saved_database(const plan::Plan& saved, const cli::GivenOptions& given,
                                       const std::string& directory, bool is_fdb) {
  auto planner = planner_with(
      is_fdb, filtered(given, [](const auto& option) { return option.name == "now"; }));
  if (!planner) return fail(planner.error());
  planner->settings.inputs.current = {directory};

  engine::Request request = planner->repeated_request(false);
  request.question = engine::JoinPool();
  request.mode.allow_unsafe = saved.options.find("allow_unsafe") != nullptr;
  request.mode.assume_healthy = saved.options.find("assume_healthy") != nullptr;
  engine::Answer answer = planner->ask(request);
  if (!answer) return fail(joined_errors(answer.error()));
  return std::move(answer->pool).value();
}

}  // namespace

void add_operator_options(std::vector<cli::Option>& options, cli::GivenOptions& given) {
  operators::Frontend of_fdb(fdb::kDatabase);
  operators::Frontend of_tidb(tidb::kDatabase);
  std::map<std::string, std::string> first_help;
  for (const auto& [tool, table] :
       {std::pair{"hfdb", of_fdb.rows()}, std::pair{"htidb", of_tidb.rows()}}) {
    for (const cli::Option& option : table) {
      if (!option.is_for("hplan") && !option.is_for("(hplan)")) continue;
      const auto known = std::ranges::find(options, option.name, &cli::Option::name);
      if (known == options.end()) {
        first_help[option.name] = option.help;
        add_collecting(options, option, tool, given);
      } else {
        known->help = first_help[option.name] == option.help
                          ? option.help
                          : fmt::format("{}; {}: {}", known->help, tool, option.help);
        if (known->value_name != option.value_name) known->value_name = "WORD";
        if (known->completion != option.completion) known->completion = "none";
      }
    }
  }
}

bool is_database_input(const cli::GivenOption& option) {
  return option.name == kInputArgument ||
         contains(split("current desired kube nodes pd peer peer-set pvs set status", ' '),
                  option.name);
}

std::string option_text(const cli::GivenOption& option) {
  if (option.name == kInputArgument) return visible(shell_word(option.value.value_or("")));
  return "--" + option.name + (option.value ? " " + visible(shell_word(*option.value)) : "");
}

Error joined_errors(const std::vector<operators::Diagnostic>& errors) {
  return {join(operators::error_lines(errors), "\nhplan: "), {}};
}

Result<operators::Frontend> planner_with(bool is_fdb, const cli::GivenOptions& given) {
  operators::Frontend planner(is_fdb ? fdb::kDatabase : tidb::kDatabase);
  cli::GivenOptions options;
  for (const cli::GivenOption& option : given) {
    if (option.name == kInputArgument) {
      planner.settings.inputs.arguments.push_back(option.value.value_or(""));
    } else {
      options.push_back(option);
    }
  }
  if (const auto applied = planner.configure("", options); !applied)
    return fail(
        fmt::format("{}: {}", planner.database->program.tool, applied.error().front().message));
  return planner;
}

Result<PlanToday> plan_today(const plan::Plan& saved, const cli::GivenOptions& given, Replan wanted,
                             const cli::ExitPolicy& policy) {
  if (saved.system == plan::System::Kubernetes)
    return fail(fmt::format("hplan cannot recompute a plan of {}; run that program again",
                            quoted(saved.tool)));
  if (saved.options.find("domains") != nullptr)
    return fail(
        "no released operator carries out a plan of hfdb spread, so hplan can only show it");
  const auto planner = planner_of(saved, given);
  if (!planner) return fail(planner.error());

  engine::Request request = planner->repeated_request(wanted == Replan::Undo);
  request.saved = &saved;
  request.tool = "hplan";
  if (contains(saved.assumptions, engine::kPremise, &CodedText::code) &&
      !policy.rejects(report::Level::Unchecked))
    request.comparison.premise = engine::Premise::WhatIsDenied;
  request.wants_state = wanted == Replan::RestAndState;
  const auto inputs = planner->read(request);
  if (!inputs) return fail(joined_errors(inputs.error()));
  engine::Answer answer = planner->answer(*inputs, request);
  if (!answer) return fail(joined_errors(answer.error()));

  return PlanToday{std::move(answer->plan).value(), std::move(answer->check).value(),
                   answer->progress, std::move(answer->state), engine::unused_warnings(*inputs)};
}

Result<engine::Response> roll_today(const plan::Plan& saved, const cli::GivenOptions& given) {
  const cli::GivenOption* option = find_by(given, "current", &cli::GivenOption::name);
  if (option == nullptr) option = find_by(given, kInputArgument, &cli::GivenOption::name);
  const std::string current = option != nullptr ? option->value.value_or("") : "";
  if (!current.empty() && operators::is_saved_pool(current)) {
    auto pool = operators::read_saved_pool(current, [&](const std::string& directory, bool is_fdb) {
      return saved_database(saved, given, directory, is_fdb);
    });
    if (!pool) return fail(pool.error());

    auto today =
        engine::answer_roll(std::move(*pool), {.question = engine::Roll(), .saved = &saved});
    for (const cli::GivenOption& other : given) {
      if (today && is_database_input(other) && other.value != current)
        today->file_warnings.push_back(fmt::format("{} is ignored, because {} has all inputs",
                                                   option_text(other), visible(current)));
    }
    return today;
  }

  if (saved.tool != "hfdb" && saved.tool != "htidb")
    return fail(
        "this plan needs a directory of inputs; write it with kubectl ballast roll -A --save DIR");
  if (current.empty())
    return fail("no input was given; give the inputs as for " + saved.tool + " roll");
  const auto planner = planner_of(saved, given);
  if (!planner) return fail(planner.error());

  engine::Request request = planner->repeated_request(false);
  request.question = engine::Roll{planner->settings.drain.nodes};
  request.saved = &saved;
  return planner->ask(request).transform_error(joined_errors);
}

Status check_same_cluster(const plan::Plan& saved, const plan::Plan& today) {
  for (const char* key : {"name", "namespace", "uid", "cluster_id"}) {
    const Value* planned = saved.cluster.find(key);
    const Value* found = today.cluster.find(key);
    if (planned == nullptr || found == nullptr || plan::equivalent(*planned, *found)) continue;
    const std::string label = plan::cluster_label(saved);
    if (label != plan::cluster_label(today)) {
      return fail(fmt::format("the plan is for {}, but the input describes {}", visible(label),
                              visible(plan::cluster_label(today))));
    }
    return fail(
        fmt::format("the plan is for another cluster named {}: its {} is {}, but the input has {}",
                    visible(label), key, quoted(report::value_text(*planned)),
                    quoted(report::value_text(*found))));
  }
  return {};
}

}  // namespace ballast::tools
