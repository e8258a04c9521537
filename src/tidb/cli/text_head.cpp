// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/find.hpp"
#include "parts.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::tidb {

std::string text_head(const std::vector<SetSummary>& sets, const plan::Plan& plan) {
  PerComponent<std::string> lines;
  for (const SetSummary& set : sets) {
    std::string& line = lines[index_of(set.component)];
    line += fmt::format("{}{} {}", line.empty() ? "" : ", ", set.set, set.now);
    if (set.wished != set.now) line += fmt::format(" -> {}", set.wished);
  }
  std::string text;
  for (const Component c : kAllComponents) {
    const std::string& line = lines[index_of(c)];
    if (!line.empty()) text += fmt::format("{:4}  {}\n", name_of(c), line);
  }
  const auto has_command_by_hand = [](const plan::Step& step) {
    return contains(step.commands, plan::CommandUse::Hand, &plan::Command::use);
  };
  if (std::ranges::any_of(plan.steps, has_command_by_hand)) {
    text +=
        "The operator reverts direct edits of StatefulSets. To control the pace, use --stages.\n";
  }
  return text;
}

}  // namespace ballast::tidb
