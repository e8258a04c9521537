// SPDX-License-Identifier: BSD-2-Clause
#include "tools/hplan_operators.hpp"

#include "ballast/cli/plan_files.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/core/version.hpp"
#include "ballast/fdb/cli/run.hpp"
#include "ballast/plan/changes.hpp"
#include "ballast/report/words.hpp"
#include "ballast/tidb/cli/run.hpp"
#include "fdb/cli/settings.hpp"
#include "operators/cli/saved_pool.hpp"
#include "operators/input/saved_input.hpp"
#include "plan/diff.hpp"
#include "report/consequences.hpp"
#include "report/pool.hpp"
#include "tidb/cli/settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

namespace ballast::tools {
namespace {

void add_collecting(std::vector<cli::Option>& options, const cli::TableRow& row,
                    std::string_view tool, std::vector<std::string>& words) {
  cli::Option option = row.option;
  option.help = fmt::format("{}: {}", tool, option.help);
  option.group = "Read an operator's cluster, for plans of hfdb and htidb";
  option.listed_for.emplace();
  if (row.is_for("hplan")) option.listed_for = {"check", "resume", "undo"};
  option.needs.clear();
  option.excludes.clear();
  option.apply = [&words, name = option.name](std::optional<std::string_view> value) -> Status {
    words.push_back("--" + name + (value ? "=" + std::string(*value) : ""));
    return {};
  };
  options.push_back(std::move(option));
}

Status check_recorded_options(const plan::Plan& plan) {
  fdb::Settings of_fdb;
  tidb::Settings of_tidb;
  return cli::check_reapplied(
      plan.options,
      plan.system == plan::System::Fdb || (plan.system == plan::System::Pool && plan.tool == "hfdb")
          ? fdb::option_rows(of_fdb)
          : tidb::option_rows(of_tidb));
}

constexpr std::string_view kCurrent = "--current=";

bool is_assignment(const std::string& word) { return word.starts_with("--set="); }

/// The value of the first --current; empty if there is none.
std::string current_in(const std::vector<std::string>& words) {
  const auto* word = find_where(words, [](const auto& one) { return one.starts_with(kCurrent); });
  return word == nullptr ? "" : word->substr(kCurrent.size());
}

bool has_edit_in_directory(const std::vector<std::string>& words) {
  const auto files = operators::read_directory(current_in(words), {});
  return files && !(files->desired.empty() && files->sets.empty());
}

/// "+NAME" copies an object that the plan's other assignments may have changed since. These come
/// first and restore the values that it copied, until the other assignments replace them again.
std::vector<std::string> copied_values(const plan::Plan& plan,
                                       const std::vector<std::string>& words) {
  const auto adds = [](const std::string& word) { return word.starts_with("--set=+"); };
  if (!plan.differences || std::ranges::none_of(words, adds) || has_edit_in_directory(words))
    return {};
  const auto without_spec = [](std::string path) {
    if (const auto at = path.find("spec."); at != std::string::npos) path.erase(at, 5);
    return path;
  };
  std::vector<std::string> earlier;
  for (const plan::Difference& one : *plan.differences) {
    const std::string start = "--set=" + without_spec(one.change.path) + "=";
    const auto assigns = [&](const auto& word) { return without_spec(word).starts_with(start); };
    const Value& old = one.change.from;
    if ((old.is_string() || old.get<std::int64_t>() != nullptr) &&
        std::ranges::any_of(words, assigns))
      earlier.push_back(start + report::value_text(old));
  }
  return earlier;
}

/// hfdb used to assume a recovery after each of these steps. That changes the waits and the order,
/// so such a plan can only be compared with one that assumes the same.
bool has_assumed_recovery(const plan::Step& step) {
  return (step.action == "exclude" || step.action == "include") &&
         step.system.find("timing_model") == nullptr;
}

Result<operators::Pool> pool_today(const plan::Plan& plan, const std::vector<std::string>& words) {
  const auto load = [](const std::vector<std::string>& all, bool is_fdb) {
    return (is_fdb ? fdb::pool_from_words : tidb::pool_from_words)(all, false);
  };
  const std::string current = current_in(words);
  if (!current.empty() && operators::is_saved_pool(current)) {
    return operators::read_saved_pool(current, [&](const std::string& directory, bool is_fdb) {
      std::vector<std::string> all{std::string(kCurrent) + directory};
      if (plan.options.find("allow_unsafe") != nullptr) all.emplace_back("--allow-unsafe");
      return load(all, is_fdb);
    });
  }
  if (plan.tool != "hfdb" && plan.tool != "htidb")
    return fail("this plan needs --current DIR; write DIR with kubectl ballast roll -A --save DIR");
  if (current.empty())
    return fail("--current is required: give the inputs as for " + plan.tool + " roll");
  if (const Status allowed = check_recorded_options(plan); !allowed) return fail(allowed.error());
  auto pool = load(cli::planner_words(plan, words), plan.tool == "hfdb");
  if (!pool) return fail(join(pool.error(), "\nhplan: "));
  return std::move(*pool);
}

}  // namespace

void add_operator_options(std::vector<cli::Option>& options, std::vector<std::string>& words) {
  fdb::Settings of_fdb;
  tidb::Settings of_tidb;
  std::map<std::string, std::string> first_help;
  for (const auto& [tool, table] : {std::pair{"hfdb", fdb::option_rows(of_fdb)},
                                    std::pair{"htidb", tidb::option_rows(of_tidb)}}) {
    for (const cli::TableRow& row : table) {
      if (!row.is_for("hplan") && !row.is_for("(hplan)")) continue;
      const cli::Option& option = row.option;
      const auto known = std::ranges::find(options, option.name, &cli::Option::name);
      if (known == options.end()) {
        first_help[option.name] = option.help;
        add_collecting(options, row, tool, words);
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

Result<plan::Plan> plan_today(const plan::Plan& plan, const std::vector<std::string>& words,
                              bool is_way_back) {
  if (plan.system == plan::System::Kubernetes)
    return fail(fmt::format("hplan cannot recompute a plan of {}; run that program again",
                            quoted(plan.tool)));
  const bool is_fdb = plan.system == plan::System::Fdb;
  if (is_way_back && !is_fdb && tidb::makes_cluster(plan)) {
    return fail(
        "the plan creates the cluster, so there is no earlier state to restore. To remove the "
        "cluster, delete its custom resource; pvReclaimPolicy decides whether its volumes are "
        "kept");
  }
  if (const Status allowed = check_recorded_options(plan); !allowed) return fail(allowed.error());
  auto all = cli::planner_words(plan, words);
  const auto copied = copied_values(plan, all);
  all.insert(all.begin(), copied.begin(), copied.end());
  if (is_fdb && !is_way_back && std::ranges::any_of(plan.steps, has_assumed_recovery))
    all.emplace_back("--assume-recoveries");
  auto made =
      is_fdb ? fdb::plan_from_words(all, is_way_back) : tidb::plan_from_words(all, is_way_back);
  if (!made && !is_fdb && !is_way_back && has_edit_in_directory(words)) {
    // The manifest that --write-state wrote has the plan's assignments, in a form of its own.
    std::erase_if(all,
                  [&](const auto& one) { return is_assignment(one) && !contains(words, one); });
    if (auto unedited = tidb::plan_from_words(all, false)) made = std::move(unedited);
  }
  if (!made) return fail(join(made.error(), "\nhplan: "));
  made->tool = "hplan";
  made->tool_version = kVersion;
  made->options = plan.options;
  if (is_way_back) {
    if (made->result != plan::Outcome::NoChange)
      made->headline = "Undo the saved plan, assuming that it has finished. " + made->headline;
    // A fix would apply to the state after the saved plan, which the user's inputs do not show.
    for (plan::Blocked& blocked : made->blocked) blocked.remedies.clear();
    append_all(made->notes, report::undo_notes(plan));
  }
  return std::move(*made);
}

Result<plan::Plan> roll_today(const plan::Plan& plan, const std::vector<std::string>& words) {
  auto pool = pool_today(plan, words);
  if (!pool) return fail(pool.error());
  plan::Plan today = operators::recheck_roll(std::move(*pool), plan);
  for (const std::string& label : report::affected_databases(plan)) {
    if (today.objects.find("database")->find(label) == nullptr)
      return fail(
          fmt::format("the plan has the database {}, but the input does not", visible(label)));
  }
  return today;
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

bool may_lack_desired(const plan::Plan& plan, const std::vector<std::string>& words) {
  const auto names_desired = [](const std::string& word) {
    return word.starts_with("--desired=") || is_assignment(word);
  };
  if (plan.steps.empty() || plan.options.find("set") != nullptr ||
      plan.options.find("temporary") != nullptr || std::ranges::any_of(words, names_desired))
    return false;
  const auto today = plan_today(plan, words, false);
  return today && today->result == plan::Outcome::NoChange;
}

}  // namespace ballast::tools
