// SPDX-License-Identifier: BSD-2-Clause
// Evaluates relations.tsv and defaults.tsv, whose notation data/settings/README.md describes.
//
// A relation holds, is broken, or is open. It can be open for two reasons. A value may be unknown,
// such as one that comes from a variable; clauses therefore follow Kleene's three-valued logic. Or
// the relation depends on the node or on the history of a store, which no manifest shows. Those
// cannot simply be unknown, because the defaults follow the node and so meet its bounds. Instead,
// each relation is evaluated in the extreme cases, and is open if the results differ.
#include "operators/rules/relations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>
#include <list>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"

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

/// In this order, a conjunction is the minimum of its parts.
enum class Truth { False, Unknown, True };

Truth truth_of(bool value) { return value ? Truth::True : Truth::False; }

Truth negated(Truth truth) {
  return truth == Truth::Unknown ? truth : truth_of(truth == Truth::False);
}

struct NodeSize {
  double cpus;
  double memory_bytes;
  double open_files;
};

/// Every relation is monotonic in these amounts, so the nodes in between add no other result.
constexpr auto kExtremeNodes = std::to_array<NodeSize>({{1, 0x1p30, 1024}, {1024, 0x1p44, 0x1p30}});

struct Operand {
  std::optional<Meaning> value;
  std::string text;  ///< A name is followed by its value, so that the reader sees a default.
  bool follows_node = false;                  ///< The value is only that of an extreme node.
  std::vector<std::string_view> inputs = {};  ///< The operands from which it was computed.
};

std::string amount_text(const Meaning& value, std::string_view type) {
  const double* number = std::get_if<double>(&value);
  if (number == nullptr) return std::get<std::string>(value);
  return type == "size" && *number < 0x1p62 ? size_text(std::llround(*number))
                                            : fmt::format("{}", *number);
}

/// Whether `item` is in the JSON list, or for "under", whether one of its directories is.
bool is_in_list(std::string item, std::string_view sign, std::string_view list) {
  while (!list.contains(doc::emit_json(doc::Tree::string(item)))) {
    if (sign != "under" || !contains(item, '/')) return false;
    item.resize(item.rfind('/'));
  }
  return true;
}

/// The values with which one server starts.
class StartValues {
 public:
  /// `previous` is null if the server has no earlier start.
  StartValues(const Reading& reading, const NodeSize& node, bool is_original,
              const StartValues* previous)
      : reading_(reading),
        catalogue_(reading.catalogue),
        server_(lower_case(catalogue_.name())),
        previous_(previous) {
    computed_["$original"].value = is_original ? "true" : "false";
    describe_container(node);
    for (const RelationRow& row : default_rows()) {
      if (const Truth applies = premise(row); applies != Truth::False) assign(row, applies);
    }
  }

  [[nodiscard]] bool covers(const RelationRow& row) const {
    return row.server == server_ && is_within(catalogue_.release(), row.releases);
  }

  [[nodiscard]] Truth breaks(const RelationRow& row) const {
    const Truth applies = premise(row);
    if (applies == Truth::False) return applies;
    return std::min(applies, negated(evaluate(split(row.requirement, ' '))));
  }

  /// The distance between the two sides of a broken row; 0 unless they are numbers.
  [[nodiscard]] double excess(const RelationRow& row) const {
    const auto clause = split(row.requirement, ' ');
    const auto number = [](const Operand& side) {
      const double* value = std::get_if<double>(&side.value.value());
      return value == nullptr ? 0 : *value;
    };
    return std::abs(number(operand(clause[0])) - number(right_side(clause)));
  }

  /// The settings and variables that the row reads, directly and then through defaults.
  [[nodiscard]] std::vector<std::string_view> inputs_of(const RelationRow& row) const {
    std::vector<std::string_view> names;
    std::vector<std::string_view> indirect;
    for (const std::string_view cell : {row.requirement, row.conditions}) {
      for (const std::string_view word : split(cell, ' ')) {
        const std::string_view name = trimmed(word, ",");
        if (is_name(name)) append_once(names, name);
        if (name.ends_with(".*") && is_name(set_name(name))) append_once(names, set_name(name));
        if (computed_.contains(name)) append_all(indirect, computed_.at(name).inputs);
      }
    }
    for (const std::string_view name : indirect) append_once(names, name);
    return names;
  }

  /// A literal is read as `type`.
  [[nodiscard]] Operand operand(std::string_view word, std::string_view type = {}) const {
    if (const auto found = computed_.find(word); found != computed_.end()) return found->second;
    if (word.starts_with(kPreviousPrefix)) {
      Operand old = previous_->operand(word.substr(kPreviousPrefix.size()));
      old.text = "the previous " + old.text;
      return old;
    }
    if (is_name(word)) return setting_operand(word);
    const auto number = parse_number<double>(word);
    return {number ? *number : meaning_of(catalogue_.server(), type, word), std::string(word)};
  }

  [[nodiscard]] std::string describe(const RelationRow& row, bool is_certain) const {
    const auto clause = split(row.requirement, ' ');
    std::string_view comparison = clause[1];
    if (comparison != "under")
      comparison = comparison == "in" ? "one of" : comparison_words(comparison);
    return fmt::format("{} needs {} to be {} {}{}{}{}{}", catalogue_.name(),
                       operand(clause[0]).text, comparison, right_side(clause).text,
                       conditions_text(row, clause),
                       is_certain ? "" : ", which the inputs cannot confirm",
                       row.advice.empty() ? "" : "; ", row.advice);
  }

 private:
  void describe_container(const NodeSize& node) {
    computed_["$cpu"] = computed_["$cores"] = {node.cpus, "the node's CPUs", true};
    computed_["$memory"] = {node.memory_bytes, "the node's memory", true};
    computed_["$open-files"] = {node.open_files, "the node's limit of open files", true};
    computed_["$mounts"] = {reading_.mounts, "the mount path of a volume"};
    if (const double cpu = reading_.cpu_limit; cpu > 0) {
      const double cores = std::floor(cpu);
      computed_["$cpu"] = {cpu, fmt::format("the CPU limit ({})", cpu)};
      computed_["$cores"] = {cores, fmt::format("the whole cores of the CPU limit ({})", cores)};
    }
    if (const double bytes = reading_.memory_limit_bytes; bytes > 0) {
      computed_["$memory"] = {
          bytes, fmt::format("the container's memory limit ({})", amount_text(bytes, "size"))};
    }
  }

  void assign(const RelationRow& row, Truth applies) {
    const auto clause = split(row.requirement, ' ');
    const std::string_view name = clause[0];
    Operand result = right_side(clause);
    result.inputs = inputs_of(row);
    if (applies == Truth::Unknown) result.value.reset();
    if (double* number = result.value ? std::get_if<double>(&*result.value) : nullptr)
      *number = std::floor(*number);
    const std::string amount = amount_text(result.value.value_or("unknown"), type_of(name));
    if (const Operand earlier = operand(name); earlier.value == result.value) {
      result.text = earlier.text;
    } else if (!row.advice.empty()) {
      result.text = fmt::format(fmt::runtime(row.advice), name, amount);
    } else if (result.follows_node) {
      result.text = fmt::format("{} (whose default depends on the node)", name);
    } else {
      result.text = fmt::format("{} ({} by default{})", name, amount,
                                contains(clause, "$memory") ? ", which is " + result.text : "");
    }
    computed_[name] = std::move(result);
  }

  [[nodiscard]] bool is_name(std::string_view word) const {
    return word.starts_with('$') || !rows_named(catalogue_.server(), word).empty();
  }

  /// The name if it is set, or for `TABLE.*` the first one that is set in that table; else empty.
  [[nodiscard]] std::string_view set_name(std::string_view name) const {
    if (!name.ends_with('*')) return reading_.source_of(name) == nullptr ? "" : name;
    name.remove_suffix(1);
    const auto first = reading_.settings.lower_bound(name);
    if (first == reading_.settings.end() || !first->first.starts_with(name)) return "";
    return first->first;
  }

  [[nodiscard]] std::string_view type_of(std::string_view name) const {
    const SettingRow* row = catalogue_.find(name);
    return row == nullptr ? "float" : row->type;
  }

  [[nodiscard]] Operand setting_operand(std::string_view name) const {
    const SettingRow* row = catalogue_.find(name);
    if (row == nullptr) return {std::nullopt, std::string(name)};
    const Setting* setting = reading_.source_of(name);
    // A release outside the tables gets the defaults of the newest one, like its relations.
    const auto value = setting == nullptr
                           ? meaning_of(catalogue_.server(), row->type, row->fallback)
                           : reading_.effective(name);
    if (!value) return {value, std::string(name)};
    if (setting == nullptr || !setting->meaning)
      return {value, fmt::format("{} ({} by default)", name, row->fallback)};
    const doc::Tree& written = setting->written;
    const bool is_amount = std::holds_alternative<double>(*value);
    if (!is_amount && has_free_text(classified("spec.config." + setting->name, written.to_value())))
      return {value, setting->name};
    return {value, fmt::format("{} ({})", setting->name,
                               written.is_scalar() ? written.text() : doc::emit_json(written))};
  }

  [[nodiscard]] Operand right_side(Clause clause) const {
    const std::string_view type = type_of(clause[0]);
    Operand result = operand(clause[2], type);
    for (std::size_t i = 4; i < clause.size(); i += 2) {
      const Operand next = operand(clause[i], type);
      const ArithmeticRow* step = find_by(kArithmeticRows, clause[i - 1], &ArithmeticRow::sign);
      assert(step != nullptr);
      result.text = fmt::format(fmt::runtime(step->words), result.text, next.text);
      result.follows_node = result.follows_node || next.follows_node;
      if (!next.value) result.value.reset();
      if (!result.value) continue;
      const double value =
          step->apply(std::get<double>(*result.value), std::get<double>(*next.value));
      // Durations are whole nanoseconds, so that 5 times 0.1 s is exactly 0.5 s.
      result.value = type == "duration" ? std::round(value * 1e9) / 1e9 : value;
    }
    return result;
  }

  [[nodiscard]] Truth evaluate(Clause clause) const {
    if (clause[0] == "not") return negated(evaluate(clause.subspan(1)));
    if (clause[0] == "set") return truth_of(!set_name(clause[1]).empty());
    const auto left = operand(clause[0]).value;
    const auto right = right_side(clause).value;
    if (!left || !right) return Truth::Unknown;
    if (clause[1] != "in" && clause[1] != "under") return truth_of(holds(*left, clause[1], *right));
    return truth_of(
        is_in_list(std::get<std::string>(*left), clause[1], std::get<std::string>(*right)));
  }

  /// Whether the row applies to this start.
  [[nodiscard]] Truth premise(const RelationRow& row) const {
    const auto lacks_previous = [&](std::string_view cell) {
      return previous_ == nullptr && cell.contains(kPreviousPrefix);
    };
    if (!covers(row) || lacks_previous(row.conditions) || lacks_previous(row.requirement))
      return Truth::False;
    Truth all = Truth::True;
    for (const std::string_view condition : split(row.conditions, ',')) {
      if (all != Truth::False) all = std::min(all, evaluate(split(trimmed(condition), ' ')));
    }
    return all;
  }

  /// Leaves out exceptions, previous values, and settings that the text already shows.
  [[nodiscard]] std::string conditions_text(const RelationRow& row, Clause requirement) const {
    std::string text;
    std::vector shown(requirement.begin(), requirement.end());
    for (const std::string_view condition : split(row.conditions, ',')) {
      const auto clause = split(trimmed(condition), ' ');
      const std::string_view name = clause[clause[0] == "set" ? 1 : 0];
      if (catalogue_.find(name) == nullptr || contains(shown, name)) continue;
      shown.push_back(name);
      text += fmt::format(" {} {} is ", text.empty() ? "if" : "and", name);
      text += clause[0] == "set" || (clause[1] == "!=" && clause[2] == "\"\"")
                  ? "set"
                  : fmt::format("{} {}", comparison_words(clause[1]), right_side(clause).text);
    }
    return text;
  }

  const Reading& reading_;
  const Catalogue& catalogue_;
  std::string server_;  ///< As the tables write it.
  const StartValues* previous_;
  std::map<std::string_view, Operand> computed_;  ///< The limits, and the results of defaults.tsv.
};

/// An edit in one of the extreme cases. It must not move, because `desired_` points to `old_`.
class EditCase {
 public:
  EditCase(const Reading& before, const Reading& after, bool keeps_data, const NodeSize& node,
           bool is_original)
      : before_(before),
        after_(after),
        old_(before, node, is_original, nullptr),
        desired_(after, node, true, keeps_data ? &old_ : nullptr) {}

  [[nodiscard]] bool breaks(const RelationRow& row) const {
    return desired_.breaks(row) == Truth::True;
  }

  /// Whether the edit breaks the row, breaks it further, or touches it with an unknown result.
  [[nodiscard]] bool may_worsen(const RelationRow& row) const {
    const Truth broken = desired_.breaks(row);
    if (broken == Truth::False) return false;
    if (broken == Truth::True) return !inherits(row);
    return !old_.covers(row) ||
           std::ranges::any_of(desired_.inputs_of(row), [&](auto name) { return changes(name); });
  }

  [[nodiscard]] SettingFinding finding(const RelationRow& row, bool is_certain) const {
    return {is_certain ? Judgement::Rejected : Judgement::Unknown, subject_of(row),
            desired_.describe(row, is_certain)};
  }

 private:
  [[nodiscard]] bool changes(std::string_view name) const {
    return old_.operand(name).value != desired_.operand(name).value;
  }

  [[nodiscard]] bool inherits(const RelationRow& row) const {
    // What a release outside the tables tolerated says nothing about one within them.
    if (!before_.catalogue.doubt().empty() && after_.catalogue.doubt().empty()) return false;
    const auto was_as_broken = [&](const RelationRow& earlier) {
      return old_.breaks(earlier) == Truth::True && old_.excess(earlier) >= desired_.excess(row);
    };
    if (old_.covers(row)) return was_as_broken(row);
    // The old release may have had another formula for the same bound.
    return std::ranges::any_of(relation_rows(), [&](const RelationRow& earlier) {
      return split(earlier.requirement, ' ')[0] == split(row.requirement, ' ')[0] &&
             !desired_.covers(earlier) && was_as_broken(earlier);
    });
  }

  [[nodiscard]] std::string subject_of(const RelationRow& row) const {
    auto names = desired_.inputs_of(row);
    std::erase_if(names, [](std::string_view name) { return name.starts_with('$'); });
    assert(!names.empty());
    const auto rank = [&](std::string_view name) {
      const bool is_set = after_.source_of(name) != nullptr;
      const bool is_edited = (is_set || before_.source_of(name) != nullptr) && changes(name);
      return std::pair(is_edited, is_set);
    };
    const std::string_view name = std::ranges::max(names, {}, rank);
    const Setting* setting = after_.source_of(name);
    return setting == nullptr ? std::string(name) : setting->name;
  }

  const Reading& before_;
  const Reading& after_;
  StartValues old_;
  StartValues desired_;
};

}  // namespace

std::vector<SettingFinding> check_relations(const Reading& before, const Reading& after,
                                            bool keeps_data) {
  std::list<EditCase> cases;
  for (const NodeSize& node : kExtremeNodes) {
    cases.emplace_back(before, after, keeps_data, node, true);
    if (keeps_data) cases.emplace_back(before, after, keeps_data, node, false);
  }
  std::vector<SettingFinding> findings;
  for (const RelationRow& row : relation_rows()) {
    const auto worse =
        std::ranges::find_if(cases, [&](const EditCase& one) { return one.may_worsen(row); });
    if (worse == cases.end()) continue;
    findings.push_back(worse->finding(
        row, std::ranges::all_of(cases, [&](const EditCase& one) { return one.breaks(row); })));
  }
  return findings;
}

std::vector<std::string_view> missing_defaults(const Reading& reading) {
  const StartValues values(reading, kExtremeNodes.back(), true, nullptr);
  std::vector<std::string_view> missing;
  for (const auto rows : {default_rows(), relation_rows()}) {
    for (const RelationRow& row : rows) {
      if (!values.covers(row)) continue;
      const auto conditions = split(row.conditions, ',');
      for (const std::string_view name : values.inputs_of(row)) {
        const auto has = [&](std::string_view test) {
          return contains(conditions, fmt::format("{} {}", test, name),
                          [](std::string_view one) { return trimmed(one); });
        };
        const bool is_only_tested = has("not set") && !contains(split(row.requirement, ' '), name);
        if (!has("set") && !is_only_tested && !values.operand(name).value)
          append_once(missing, name);
      }
    }
  }
  return missing;
}

}  // namespace ballast::operators::server_settings
