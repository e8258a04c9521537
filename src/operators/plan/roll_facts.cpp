// SPDX-License-Identifier: BSD-2-Clause
#include "operators/plan/roll_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <charconv>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"

namespace ballast::operators {
namespace {

struct FactRow {
  FactKind kind{};
  std::string_view name;
  std::string_view types;  ///< a WordType::letter for each word that must be there
  char further_type = 0;   ///< that of any further words; 0 if there are none
};

constexpr auto kFactRows = std::to_array<FactRow>({
    {FactKind::Run, "run", "t"},
    {FactKind::Holder, "holder", "t"},
    {FactKind::Cluster, "cluster", "t"},
    {FactKind::Pool, "pool", "", 'n'},
    {FactKind::Hook, "hook", "n", 'n'},
    {FactKind::Done, "done", "n"},
    {FactKind::Replacement, "replacement", "n"},
    {FactKind::Node, "node", "n"},
    {FactKind::Present, "present", "", 'n'},
    {FactKind::Pod, "pod", "nn"},
    {FactKind::Loss, "loss", "d"},
    {FactKind::Clients, "clients", "dnn", 'n'},
    {FactKind::Deadline, "deadline", "ct", 't'},
    {FactKind::Settling, "settling", "c"},
    {FactKind::Drained, "drained", "c"},
    {FactKind::Started, "started", "n", 'n'},
    {FactKind::Cleared, "cleared", "n", 'n'},
    {FactKind::Window, "window", "dtc"},
    {FactKind::Label, "label", "n"},
    {FactKind::Cordon, "cordon", "n"},
    {FactKind::PdPriority, "pd-priority", "dnii"},
    {FactKind::PdLeader, "pd-leader", "dn"},
    {FactKind::Eviction, "eviction", "dc"},
    {FactKind::LastingEviction, "lasting-eviction", "dc"},
    {FactKind::Isolation, "isolation", "dc", 'c'},
    {FactKind::Coordinators, "coordinators", "dt"},
    {FactKind::Maintenance, "maintenance", "dtc"},
    {FactKind::RebalancingPause, "rebalancing-pause", "d"},
    {FactKind::ReadyPod, "ready-pod", "dn"},
    {FactKind::SettledPods, "settled-pods", "dt"},
    {FactKind::Processes, "processes", "dc"},
    {FactKind::Peers, "peers", "dc", 'c'},
    {FactKind::HealthyData, "healthy-data", "d"},
    {FactKind::Replication, "replication", "d"},
    {FactKind::Budget, "budget", "ntc"},
});

const FactRow& fact_row(FactKind kind) {
  const FactRow& row = kFactRows.at(static_cast<std::size_t>(kind));
  assert(row.kind == kind);
  return row;
}

bool is_alphanumeric_or(std::string_view marks, char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         contains(marks, c);
}

/// It can be neither an option nor a path. PD allows more in a name than Kubernetes does.
bool is_name_word(std::string_view word) {
  return !word.empty() && is_alphanumeric_or("", word.front()) &&
         std::ranges::all_of(word, [](char c) { return is_alphanumeric_or("-._", c); });
}

/// The shell would take a leading zero for an octal number.
bool is_integer_word(std::string_view word) {
  const auto number = parse_number<std::int64_t>(word);
  return number && std::to_string(*number) == word;
}

bool is_database_word(std::string_view word) {
  const auto parts = split(word, '/');
  return parts.size() == 3 && std::ranges::all_of(parts, is_name_word);
}

struct WordType {
  char letter = 0;
  std::string_view noun;
  bool (*allows)(std::string_view) = nullptr;
};

constexpr auto kWordTypes = std::to_array<WordType>({
    {'n', "a name", is_name_word},
    {'d', "NAMESPACE/KIND/NAME", is_database_word},
    {'i', "an integer", is_integer_word},
    {'c', "a whole number", [](auto word) { return is_integer_word(word) && word[0] != '-'; }},
    {'t', "a word", [](auto word) { return !word.empty(); }},
});

std::string escaped_word(const std::string& word) {
  if (is_integer_word(word)) return word;
  std::string text;
  for (const char c : word) {
    if (is_alphanumeric_or("_.,:/=@'", c) || (c == '-' && !text.empty())) {
      text += c;
    } else {
      text += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    }
  }
  return text;
}

std::string unescaped_word(std::string_view text) {
  std::string word;
  while (!text.empty()) {
    unsigned char byte = 0;
    const bool is_escape =
        text.size() >= 4 && text.starts_with("\\x") &&
        std::from_chars(&text[2], text.data() + 4, byte, 16).ptr == text.data() + 4;
    word += is_escape ? static_cast<char>(byte) : text.front();
    text.remove_prefix(is_escape ? 4 : 1);
  }
  return word;
}

}  // namespace

std::set<std::string> words_of(const RollFacts& facts, FactKind kind) {
  std::set<std::string> words;
  for (const RollFact& fact : facts) {
    if (fact.kind == kind) words.insert(fact.words.begin(), fact.words.end());
  }
  return words;
}

Status check_fact(const RollFact& fact) {
  const FactRow& row = fact_row(fact.kind);
  const std::size_t count = fact.words.size();
  if (count < row.types.size() || (count > row.types.size() && row.further_type == 0))
    return fail(fmt::format("{}: expected {}, found {}", row.name,
                            counted(row.types.size(), "word"), count));

  for (std::size_t i = 0; i < count; ++i) {
    const char letter = i < row.types.size() ? row.types[i] : row.further_type;
    for (const WordType& type : kWordTypes) {
      if (type.letter == letter && !type.allows(fact.words[i]))
        return fail(
            fmt::format("{}: expected {}, found {}", row.name, type.noun, quoted(fact.words[i])));
    }
  }
  return {};
}

Result<std::string> facts_text(const RollFacts& facts) {
  std::string text;
  for (const RollFact& fact : facts) {
    if (Status checked = check_fact(fact); !checked) return fail(checked.error());
    text += fact_row(fact.kind).name;
    for (const std::string& word : fact.words) text += " " + escaped_word(word);
    text += '\n';
  }
  return text;
}

Result<RollFacts> parse_facts(std::string_view text, const std::string& source) {
  RollFacts facts;
  Place place{source};
  for (const std::string_view line : split(text, '\n')) {
    ++place.line;
    auto words = mapped(split(line, ' '), unescaped_word);
    if (words.empty()) continue;

    const FactRow* row = find_by(kFactRows, words.front(), &FactRow::name);
    if (row == nullptr) return fail("unknown kind of fact " + quoted(words.front()), place);
    words.erase(words.begin());
    facts.push_back({row->kind, std::move(words)});
    if (Status checked = check_fact(facts.back()); !checked)
      return fail(checked.error().message, place);
  }
  return facts;
}

}  // namespace ballast::operators
