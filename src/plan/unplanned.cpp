// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/plan/unplanned.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace ballast::plan {

Warning unplanned_change(std::string code, std::string name, std::string text) {
  return {std::move(code),
          Severity::Warning,
          std::move(text),
          {},
          {std::string(kUnplannedKind), std::move(name), ""}};
}

std::vector<std::string> unplanned_names(const Plan& plan) {
  std::vector<std::string> names;
  std::set<std::string_view> seen;
  for (const Warning& warning : plan.warnings) {
    if (warning.subject.kind == kUnplannedKind && seen.insert(warning.subject.name).second)
      names.push_back(warning.subject.name);
  }
  return names;
}

std::string incomplete_notice(const Plan& plan) {
  constexpr std::size_t kMostNamed = 3;
  std::vector<std::string> names = unplanned_names(plan);
  if (names.empty()) return {};
  if (names.size() > kMostNamed) {
    const std::size_t rest = names.size() - (kMostNamed - 1);
    names.resize(kMostNamed - 1);
    names.push_back(std::to_string(rest) + " other fields");
  }
  std::string list = names.front();
  for (std::size_t i = 1; i < names.size(); ++i)
    list += (i + 1 == names.size() ? " and " : ", ") + names[i];
  // A key may contain any character, and the notice must stay on one line.
  std::ranges::replace_if(
      list, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return "Incomplete plan: cannot predict the steps for the change to " + list + ".";
}

void flag_unplanned_changes(Plan& plan) {
  const std::string notice = incomplete_notice(plan);
  if (notice.empty()) return;
  const bool said_nothing = plan.result == Outcome::NoChange;
  if (said_nothing) plan.result = Outcome::Changes;
  plan.headline = said_nothing || plan.headline.empty() ? notice : notice + " " + plan.headline;
}

}  // namespace ballast::plan
