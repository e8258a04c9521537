// SPDX-License-Identifier: BSD-2-Clause
// The detail of a step is a column of --format brief, so it has a fixed format for programs.
// This file spells it out for people.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "ballast/core/strings.hpp"
#include "sentences.hpp"

namespace ballast::report {
namespace {

struct DetailRow {
  std::string_view action;  ///< empty: any action
  std::string_view start;
  std::string_view words;  ///< "{}" is the rest; empty if other lines of the step say the same
};

constexpr auto kDetails = std::to_array<DetailRow>({
    {"", "bytes ?", "the amount of data is unknown"},
    {"", "bytes ", ""},
    {"", "partition ", ""},
    {"", "evicted, deleted, back", ""},
    {"", "fields ", "changed fields: {}"},
    {"kill-processes", "processes ", "restarted processes: {}"},
    {"create-statefulset", "replicas ", "replicas: {}"},
    {"failover-clear", "records ", "cleared records: {}"},
});

/// "+a ~b" becomes "adds the key a, changes the key b".
std::string config_map_words(std::string_view detail) {
  std::vector<std::string> parts;
  for (const std::string_view key : split(detail, ' ')) {
    if (key.size() < 2 || key.find_first_of("+~-") != 0) return std::string(detail);
    const std::string_view verb = key[0] == '+' ? "adds" : key[0] == '-' ? "removes" : "changes";
    parts.push_back(fmt::format("{} the key {}", verb, key.substr(1)));
  }
  return join(parts, ", ");
}

std::string part_words(const plan::Step& step, std::string_view part) {
  if (step.action.ends_with("-configmap")) return config_map_words(part);
  if (is_named_wait(step) && part.starts_with(step.reason.code + " ")) return "";
  const auto* row = std::ranges::find_if(kDetails, [&](const DetailRow& one) {
    return (one.action.empty() || one.action == step.action) && part.starts_with(one.start);
  });
  if (row != kDetails.end())
    return fmt::format(fmt::runtime(row->words), part.substr(row->start.size()));
  if (part.find(' ') != std::string_view::npos) return std::string(part);
  if (step.action == "delete-process-group-resources") return fmt::format("in zone {}", part);
  if (step.action == "set-maintenance") return fmt::format("for at most {} s", part);
  return std::string(part);
}

}  // namespace

bool is_named_wait(const plan::Step& step) {
  return step.action == "wait" && !step.waits_for.empty() &&
         step.waits_for.front().gate == step.reason.code;
}

std::string detail_text(const plan::Step& step) {
  std::vector<std::string> parts;
  for (std::string_view part : split(step.detail, ';')) {
    if (part.starts_with(' ')) part.remove_prefix(1);
    if (part.empty()) continue;
    if (std::string words = part_words(step, part); !words.empty())
      parts.push_back(std::move(words));
  }
  return join(parts, "; ");
}

}  // namespace ballast::report
