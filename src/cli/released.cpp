// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include <algorithm>
#include <fmt/format.h>

#include "cli/exit_policy.hpp"
#include "cli/option_table.hpp"
#include "cli/options.hpp"
#include "cli/plan_output.hpp"
#include "core/file.hpp"
#include "report/formats.hpp"

namespace ballast::cli {
namespace {

bool says_the_wish(const std::string& word) {
  return word.starts_with("--set=") || word.starts_with("--desired=");
}

}  // namespace

Result<FailOn> parse_fail_on(std::string_view word) {
  if (word == "danger") return FailOn::Danger;
  if (word == "unchecked") return FailOn::Unchecked;
  return fail(fmt::format("{}: expected one of danger|unchecked", quoted(word)));
}

std::vector<Option> plan_file_options(PlanFiles& files) {
  return subcommand_options(plan_file_rows(files, "all", "all"));
}

std::vector<std::string> planner_words(const plan::Plan& plan,
                                       const std::vector<std::string>& given) {
  std::vector<std::string> words;
  for (const auto& [name, value] :
       options_in_plan(plan, std::ranges::any_of(given, says_the_wish))) {
    // The assignments hold the edit that was found, and a new search could add to it.
    if (name != "goal") words.push_back("--" + name + (value ? "=" + *value : ""));
  }
  words.insert(words.end(), given.begin(), given.end());
  return words;
}

}  // namespace ballast::cli
