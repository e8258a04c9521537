// SPDX-License-Identifier: BSD-2-Clause
// Evaluates relations.tsv and defaults.tsv, whose notation data/settings/README.md describes.
#include "operators/judge/relations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "core/strings.hpp"

namespace ballast::operators::server_settings {
namespace {

using Clause = std::span<const std::string_view>;

constexpr std::string_view kPreviousPrefix = "old:";

struct ArithmeticRow {
  std::string_view sign;
  std::string_view words;
  double (*apply)(double, double);
};

constexpr auto kArithmeticRows = std::to_array<ArithmeticRow>({
    {"*", "{} times {}", [](double a, double b) { return a * b; }},
    {"/", "{} divided by {}", [](double a, double b) { return a / b; }},
    {"+", "{} plus {}", [](double a, double b) { return a + b; }},
    {"-", "{} minus {}", [](double a, double b) { return a - b; }},
    {"max", "the larger of {} and {}", [](double a, double b) { return std::max(a, b); }},
    {"min", "the smaller of {} and {}", [](double a, double b) { return std::min(a, b); }},
});

struct Operand {
  Meaning value;
  std::string text;  ///< A name is followed by its value, so that the reader sees a default.
};

struct BrokenRelation {
  double excess;  ///< The distance between the two sides; 0 unless they are numbers.
  SettingFinding finding;
};

std::string amount_text(const Meaning& value, std::string_view type) {
  const double* number = std::get_if<double>(&value);
  if (number == nullptr) return std::get<std::string>(value);
  return type == "size" && *number < 0x1p62 ? size_text(std::llround(*number))
                                            : fmt::format("{}", *number);
}

/// The values with which one server starts.
class StartValues {
 public:
  /// `previous` is null if the server has no earlier start.
  StartValues(const Reading& reading, const StartValues* previous)
      : reading_(reading), catalogue_(reading.catalogue), previous_(previous) {
    if (const double cpu = reading.cpu_limit; cpu > 0) {
      const double cores = std::floor(cpu);
      computed_["$cpu"] = {cpu, fmt::format("the CPU limit ({})", cpu)};
      computed_["$cores"] = {cores, fmt::format("the whole cores of the CPU limit ({})", cores)};
    }
    if (const double bytes = reading.memory_limit_bytes; bytes > 0) {
      computed_["$memory"] = {
          bytes, fmt::format("the container's memory limit ({})", amount_text(bytes, "size"))};
    }
    for (const RelationRow& row : default_rows()) {
      if (applies(row)) compute_default(split(row.requirement, ' '));
    }
  }

  /// None if the row does not apply, if it is met, or if a value is not known.
  [[nodiscard]] std::optional<BrokenRelation> check(const RelationRow& row) const {
    if (!applies(row)) return std::nullopt;
    const auto clause = split(row.requirement, ' ');
    const auto left = operand(clause[0]);
    const auto right = right_side(clause);
    if (!left || !right || is_met(clause)) return std::nullopt;
    const auto number = [](const Meaning& value) {
      return std::holds_alternative<double>(value) ? std::get<double>(value) : 0;
    };
    return BrokenRelation{
        std::abs(number(left->value) - number(right->value)),
        {Judgement::Rejected, subject_of(row),
         fmt::format("{} needs {} to be {} {}{}{}{}", catalogue_.name(), left->text,
                     clause[1] == "in" ? "one of" : comparison_words(clause[1]), right->text,
                     conditions_text(row, clause), row.advice.empty() ? "" : "; ", row.advice)}};
  }

 private:
  void compute_default(Clause clause) {
    auto result = right_side(clause);
    if (!result) return;
    if (double* number = std::get_if<double>(&result->value)) *number = std::floor(*number);
    const std::string amount = amount_text(result->value, type_of(clause[0]));
    const bool is_share = contains(clause, "$memory");
    result->text = fmt::format("{} ({} by default{})", clause[0], amount,
                               is_share ? ", which is " + result->text : "");
    computed_[clause[0]] = std::move(*result);
  }

  [[nodiscard]] std::string_view type_of(std::string_view name) const {
    const SettingRow* row = catalogue_.find(name);
    return row == nullptr ? "float" : row->type;
  }

  /// None if the value is not known. A literal is read as `type`.
  [[nodiscard]] std::optional<Operand> operand(std::string_view word,
                                               std::string_view type = {}) const {
    if (const auto found = computed_.find(word); found != computed_.end()) return found->second;
    if (word.starts_with('$')) return std::nullopt;
    if (word.starts_with(kPreviousPrefix)) {
      if (previous_ == nullptr) return std::nullopt;
      auto old = previous_->operand(word.substr(kPreviousPrefix.size()));
      if (old) old->text = "the previous " + old->text;
      return old;
    }
    if (rows_named(catalogue_.server(), word).empty()) {
      const auto number = parse_number<double>(word);
      return Operand{number ? *number : meaning_of(catalogue_.server(), type, word).value(),
                     std::string(word)};
    }
    const SettingRow* row = catalogue_.find(word);
    const auto value = reading_.effective(word);
    if (row == nullptr || !value) return std::nullopt;
    const Setting* setting = reading_.source_of(word);
    if (setting == nullptr || !setting->meaning)
      return Operand{*value, fmt::format("{} ({} by default)", word, row->fallback)};
    const doc::Tree& written = setting->written;
    return Operand{*value,
                   fmt::format("{} ({})", setting->name,
                               written.is_scalar() ? written.text() : doc::emit_json(written))};
  }

  [[nodiscard]] std::optional<Operand> right_side(Clause clause) const {
    const std::string_view type = type_of(clause[0]);
    auto result = operand(clause[2], type);
    for (std::size_t i = 4; result && i < clause.size(); i += 2) {
      const auto next = operand(clause[i], type);
      if (!next) return std::nullopt;
      const ArithmeticRow* step = find_by(kArithmeticRows, clause[i - 1], &ArithmeticRow::sign);
      assert(step != nullptr);
      double value = step->apply(std::get<double>(result->value), std::get<double>(next->value));
      // Durations are whole nanoseconds, so that 5 times 0.1 s is exactly 0.5 s.
      if (type == "duration") value = std::round(value * 1e9) / 1e9;
      result = Operand{value, fmt::format(fmt::runtime(step->words), result->text, next->text)};
    }
    return result;
  }

  /// A comparison with a value that is not known is not met.
  [[nodiscard]] bool is_met(Clause clause) const {
    if (clause[0] == "not") return !is_met(clause.subspan(1));
    if (clause[0] == "set") return reading_.source_of(clause[1]) != nullptr;
    const auto left = operand(clause[0]);
    const auto right = left ? right_side(clause) : std::nullopt;
    if (!left || !right) return false;
    if (clause[1] != "in") return holds(left->value, clause[1], right->value);
    const std::string item = doc::emit_json(doc::Tree::string(std::get<std::string>(left->value)));
    return std::get<std::string>(right->value).find(item) != std::string::npos;
  }

  [[nodiscard]] bool applies(const RelationRow& row) const {
    return row.server == lower_case(catalogue_.name()) &&
           is_within(catalogue_.release(), row.releases) &&
           std::ranges::all_of(split(row.conditions, ','), [&](std::string_view condition) {
             return is_met(split(trimmed(condition), ' '));
           });
  }

  [[nodiscard]] std::string subject_of(const RelationRow& row) const {
    for (const std::string_view cell : {row.requirement, row.conditions}) {
      for (const std::string_view word : split(cell, ' ')) {
        if (const Setting* setting = reading_.source_of(trimmed(word, ","))) return setting->name;
      }
    }
    return std::string(row.requirement.substr(0, row.requirement.find(' ')));
  }

  /// Leaves out exceptions, previous values, and settings that the requirement already shows.
  [[nodiscard]] std::string conditions_text(const RelationRow& row, Clause requirement) const {
    std::string text;
    for (const std::string_view condition : split(row.conditions, ',')) {
      const auto clause = split(trimmed(condition), ' ');
      const std::string_view name = clause[clause[0] == "set" ? 1 : 0];
      if (catalogue_.find(name) == nullptr || contains(requirement, name)) continue;
      text += fmt::format(" {} {} is ", text.empty() ? "if" : "and", name);
      text += clause[0] == "set" || (clause[1] == "!=" && clause[2] == "\"\"")
                  ? "set"
                  : fmt::format("{} {}", comparison_words(clause[1]), clause[2]);
    }
    return text;
  }

  const Reading& reading_;
  const Catalogue& catalogue_;
  const StartValues* previous_;
  std::map<std::string_view, Operand> computed_;  ///< The limits, and the results of defaults.tsv.
};

}  // namespace

std::vector<SettingFinding> broken_relations(const Reading& before, const Reading& after,
                                             bool keeps_data) {
  const StartValues old(before, nullptr);
  const StartValues desired(after, keeps_data ? &old : nullptr);
  std::vector<SettingFinding> findings;
  for (const RelationRow& row : relation_rows()) {
    auto broken = desired.check(row);
    if (!broken) continue;
    const auto inherited = old.check(row);
    if (!inherited || broken->excess > inherited->excess)
      findings.push_back(std::move(broken->finding));
  }
  return findings;
}

}  // namespace ballast::operators::server_settings
