// SPDX-License-Identifier: BSD-2-Clause
#include "upgrade.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "ballast/report/summary.hpp"
#include "parse.hpp"

namespace ballast::report {
namespace {

/// The wording of releases up to 0.3.0, and today's.
constexpr auto kSubstepWords = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"mark claim ", "mark PVC "},
    {"delete claim ", "delete PVC "},
    {" and its claims", " and its PVCs"},
    {", for its store is gone", ", because its store is gone"},
    {"transfer to the peer healthy longest", "transfer to the peer that has been healthy longest"},
    {" (+digest)", ", with a hash of its content in the name"},
    {"comes to ", "it is placed in "},
    {", then: ", "; instances afterwards: "},
    {"the operator passes over", "the operator skips"},
    {"with its pods kept, create it again with the new claim template",
     "but keep its pods, then recreate it with the new PVC template"},
    {", from fdbmonitor-conf", ", configured by fdbmonitor-conf"},
    {"and of other objects ", "from other FoundationDBClusters: "},
    {"the operator draws ", "the operator picks "},
    {"other than those of groups that are there or leaving", "except those in use"},
    {"the lowest free ones stand for them here", "this plan shows the lowest free ones instead"},
});

constexpr std::string_view kPlaceholder = "-??????";

/// Removes the numbers with which parse_plan_json() has made the keys unique.
void strip_numbers(Value& value) {
  if (const auto* list = value.get<ValueList>()) {
    ValueList items = *list;
    std::ranges::for_each(items, strip_numbers);
    value = std::move(items);
  } else if (const auto* map = value.get<ValueMap>()) {
    ValueMap entries = *map;
    for (auto& [key, inner] : entries) {
      if (const std::size_t at = key.rfind(std::string(kPlaceholder) + "#");
          at != std::string::npos)
        key.resize(at + kPlaceholder.size());
      strip_numbers(inner);
    }
    value = std::move(entries);
  }
}

void upgrade_remedy(plan::Remedy& remedy) {
  for (const std::string_view mark : {" blocked by ", "gets stuck at ", "stops at "}) {
    const std::size_t at = remedy.text.find(mark);
    if (at == std::string::npos) continue;
    const std::string rest = remedy.text.substr(at + mark.size());
    remedy.blocked_by = rest.substr(0, rest.find_first_of(" )"));
  }
}

void upgrade_block(const plan::Plan& plan, plan::Blocked& blocked) {
  // The text had the code, followed by an optional demand.
  const std::string mark = ": " + blocked.code;
  const auto* required = blocked.required.get<std::string>();
  if (const std::size_t at = blocked.text.find(mark + ": "); at != std::string::npos) {
    blocked.cause = blocked.text.substr(at + mark.size() + 2);
  } else if (required != nullptr && blocked.text.ends_with(mark)) {
    blocked.cause = *required;
  } else if (plan.cluster.find("objects") != nullptr) {
    // In a plan of several clusters, the text started with the name of its cluster.
    blocked.cause = blocked.text.substr(blocked.text.find(' ') + 1);
  }
  for (plan::Remedy& remedy : blocked.remedies) upgrade_remedy(remedy);
}

}  // namespace

Result<Value> parse_plan_json(std::string_view text, const std::string& file) {
  const std::string key_end = std::string(kPlaceholder) + "\":";
  if (text.find(key_end) == std::string_view::npos) return parse_json(text, file);
  std::string numbered;
  for (std::size_t at = text.find(key_end); at != std::string_view::npos; at = text.find(key_end)) {
    numbered += text.substr(0, at + kPlaceholder.size());
    numbered += "#" + std::to_string(numbered.size());
    text.remove_prefix(at + kPlaceholder.size());
  }
  auto document = parse_json(numbered.append(text), file);
  if (document) strip_numbers(*document);
  return document;
}

void upgrade_compared_parts(plan::Plan& plan) {
  const Value* listed = plan.objects.find("pod");
  if (const auto* pods = listed == nullptr ? nullptr : listed->get<ValueMap>()) {
    ValueMap named = *pods;
    std::erase_if(named, [](const auto& pod) { return pod.first.ends_with(kPlaceholder); });
    plan.objects.set("pod", std::move(named));
  }
  for (plan::Step& step : plan.steps) {
    for (Value& substep : step.substeps) {
      const auto* stored = substep.get<std::string>();
      if (stored == nullptr) continue;
      std::string text = *stored;
      for (const auto& [old, current] : kSubstepWords) {
        if (const std::size_t at = text.find(old); at != std::string::npos)
          text.replace(at, old.size(), current);
      }
      substep = std::move(text);
    }
  }
}

void upgrade(plan::Plan& plan) {
  for (plan::Blocked& blocked : plan.blocked) upgrade_block(plan, blocked);
  for (const plan::CodedText& note : plan.notes) {
    if (note.code == "drain-start" && note.text.starts_with(kStartNote))
      plan.start_commands.push_back(note.text.substr(kStartNote.size()));
  }
}

}  // namespace ballast::report
