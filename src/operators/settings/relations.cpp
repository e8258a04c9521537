// SPDX-License-Identifier: BSD-2-Clause
#include "relations.hpp"

#include <fmt/format.h>

#include <cassert>
#include <cmath>

#include "../../core/trimmed.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::operators::server_settings {
namespace {

/// `set NAME`, or `NAME COMPARISON OPERAND`, followed by any number of `* OPERAND`.
using Clause = std::vector<std::string_view>;

bool is_setting_name(const Reading& reading, std::string_view word) {
  return !rows_named(reading.catalogue.server(), word).empty();
}

/// A literal has the type of the setting on the left, unless it is a factor.
std::optional<Meaning> right_side(const Clause& clause, const Reading& reading) {
  const auto operand = [&](std::string_view word, std::string_view type) {
    return is_setting_name(reading, word) ? reading.effective(word)
                                          : meaning_of(reading.catalogue.server(), type, word);
  };
  if (clause.size() == 3) return operand(clause[2], reading.catalogue.find(clause[0])->type);
  double product = 1;
  for (std::size_t i = 2; i < clause.size(); i += 2) {
    assert(i == 2 || clause[i - 1] == "*");
    const auto factor = operand(clause[i], "float");
    if (!factor) return std::nullopt;
    product *= std::get<double>(*factor);
  }
  // Durations are whole nanoseconds, so that 5 times 0.1 s is exactly 0.5 s.
  return std::round(product * 1e9) / 1e9;
}

/// None if a value is not known.
std::optional<bool> is_met(const Clause& clause, const Reading& reading) {
  if (clause.at(0) == "set") return reading.find(clause.at(1)) != nullptr;
  const auto left = reading.effective(clause[0]);
  const auto right = left ? right_side(clause, reading) : std::nullopt;
  if (!left || !right) return std::nullopt;
  if (clause[1] != "in") return holds(*left, clause[1], *right);
  const std::string item = doc::emit_json(doc::Tree::string(std::get<std::string>(*left)));
  return std::get<std::string>(*right).find(item) != std::string::npos;
}

/// A setting is followed by its value, so that the reader sees a default that takes part.
std::string operand_text(std::string_view word, const Reading& reading) {
  const SettingRow* row = reading.catalogue.find(word);
  if (row == nullptr) return std::string(word == "*" ? "times" : word);
  const Setting* setting = reading.source_of(word);
  if (setting == nullptr || !setting->meaning)
    return fmt::format("{} ({} by default)", word, row->fallback);
  const doc::Tree& value = setting->written;
  return fmt::format("{} ({})", setting->name,
                     value.is_scalar() ? value.text() : doc::emit_json(value));
}

std::string condition_text(const Clause& clause) {
  if (clause[0] == "set" || (clause[1] == "!=" && clause[2] == "\"\""))
    return fmt::format("{} is set", clause[clause[0] == "set" ? 1 : 0]);
  return fmt::format("{} is {} {}", clause[0], comparison_words(clause[1]), clause[2]);
}

}  // namespace

std::optional<SettingFinding> broken_relation(const RelationRow& row, const Reading& reading) {
  const Catalogue& catalogue = reading.catalogue;
  if (row.server != lower_case(catalogue.name()) || !is_within(catalogue.release(), row.releases))
    return std::nullopt;
  const auto clause_of = [](std::string_view text) { return split(trimmed(text), ' '); };
  const auto conditions = mapped(split(row.conditions, ','), clause_of);
  const Clause requirement = clause_of(row.requirement);
  if (is_met(requirement, reading) != false) return std::nullopt;
  Clause words = requirement;
  for (const Clause& condition : conditions) {
    if (is_met(condition, reading) != true) return std::nullopt;
    append_all(words, condition);
  }
  std::string text = fmt::format(
      "{} needs {} to be {} {}", catalogue.name(), operand_text(requirement[0], reading),
      requirement[1] == "in" ? "one of" : comparison_words(requirement[1]),
      joined(std::span(requirement).subspan(2), " ",
             [&](std::string_view word) { return operand_text(word, reading); }));
  // A condition on a setting of the requirement would only repeat it.
  const auto others = filtered(conditions, [&](const Clause& condition) {
    return !contains(requirement, condition[condition[0] == "set" ? 1 : 0]);
  });
  if (!others.empty()) text += " if " + joined(others, " and ", condition_text);
  for (const std::string_view word : words) {
    if (const Setting* setting = reading.source_of(word))
      return SettingFinding{Judgement::Rejected, setting->name, std::move(text)};
  }
  return std::nullopt;
}

}  // namespace ballast::operators::server_settings
