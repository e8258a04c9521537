// SPDX-License-Identifier: BSD-2-Clause
// The tables in which the tools declare their options.
#include "cli/option_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"

namespace ballast::cli {
namespace {

template <class T, class Change>
T changed_copy(T copy, Change change) {
  change(copy);
  return copy;
}

}  // namespace

Binding Binding::with_optional_value() const {
  return changed_copy(*this, [](Binding& copy) { copy.option.takes = Takes::OptionalValue; });
}

Binding Binding::as_list(ListKind kind) const {
  return changed_copy(*this, [&](Binding& copy) { copy.option.list = kind; });
}

Binding Binding::then(std::function<void()> effect) const {
  Binding copy = *this;
  copy.option.apply = [read = option.apply, effect = std::move(effect)](OptionValue given) {
    Status status = read(given);
    if (status) effect();
    return status;
  };
  return copy;
}

Binding Binding::recorded_as(std::function<Value()> recorded) const {
  return {option, std::move(recorded)};
}

Binding Binding::unwrapped_if_single() const {
  return recorded_as([all = value] {
    const Value list = all();
    const auto* items = list.get<ValueList>();
    return items != nullptr && items->size() == 1 ? items->front() : list;
  });
}

HelpSection common(std::string_view heading) {
  return changed_copy(HelpSection(heading), [](HelpSection& copy) { copy.is_common = true; });
}

TableRow::TableRow(Option made, std::string tool_names, HelpSection section, InPlan use)
    : option(std::move(made)), id(option.name), tools(std::move(tool_names)), in_plan(use) {
  option.group = section.heading;
  option.is_common = section.is_common;
  option.is_reference = tools.find(':') != std::string::npos;
}

TableRow::TableRow(std::string_view names, std::string tool_names, HelpSection section, InPlan use,
                   Binding binding, std::string help)
    : TableRow(std::move(binding.option), std::move(tool_names), section, use) {
  if (names.find(',') == 1) {
    option.letter = names.front();
    names.remove_prefix(2);
  }
  id = names;
  option.name = names.substr(0, names.find('@'));
  option.help = std::move(help);
  value = std::move(binding.value);
}

TableRow TableRow::needing(std::string other) const {
  return changed_copy(*this,
                      [&](TableRow& copy) { copy.option.needs.push_back(std::move(other)); });
}

TableRow TableRow::excluding(const std::vector<std::string>& others) const {
  return changed_copy(*this, [&](TableRow& copy) { copy.option.excludes = others; });
}

TableRow TableRow::always_recorded() const {
  return changed_copy(*this, [](TableRow& copy) { copy.is_always_recorded = true; });
}

TableRow TableRow::for_one_cluster() const {
  return changed_copy(*this, [](TableRow& copy) { copy.needs_one_cluster = true; });
}

TableRow TableRow::also_under(std::string key, std::function<Value()> recorded) const {
  TableRow copy = *this;
  copy.second_key = std::move(key);
  copy.second_value = std::move(recorded);
  return copy;
}

bool TableRow::is_for(std::string_view tool) const {
  return std::ranges::any_of(split(tools, ' '), [&](std::string_view word) {
    return word.substr(0, word.find(':')) == tool;
  });
}

std::optional<int> TableRow::htools_position(std::string_view tool) const {
  const std::string prefix = std::string(tool) + ":";
  for (const std::string_view word : split(tools, ' ')) {
    if (word.starts_with(prefix)) return std::stoi(std::string(word.substr(prefix.size())));
  }
  return std::nullopt;
}

OptionTable joined_tables(std::vector<OptionTable> tables) {
  OptionTable all;
  for (OptionTable& table : tables) std::ranges::move(table, std::back_inserter(all));
  return all;
}

std::vector<Option> subcommand_options(const OptionTable& table) {
  std::vector<Option> options;
  for (const TableRow& row : table) {
    std::vector<std::string> commands;
    for (const std::string_view word : split(row.tools, ' ')) {
      if (!word.empty() && word.front() != '(' && word != "all" && word != "hplan" &&
          word != "kubectl")
        commands.emplace_back(word);
    }
    Option& option = options.emplace_back(row.option);
    if (!row.is_for("(all)")) {
      option.commands = std::move(commands);
    } else if (!commands.empty()) {
      option.listed_for = std::move(commands);
    }
  }
  return options;
}

std::string plan_key(const TableRow& row, KeyStyle style) {
  std::string key = row.option.name;
  if (style == KeyStyle::Underscores) std::ranges::replace(key, '-', '_');
  return key;
}

void record_changes(Value& options, const OptionTable& given, const OptionTable& defaults,
                    KeyStyle style) {
  for (std::size_t i = 0; i < given.size(); ++i) {
    const TableRow& row = given[i];
    if (row.in_plan == InPlan::No) continue;
    // A recorded row without any value throws here, so that no test of its tool can pass.
    if (row.value || !row.second_value) {
      if (Value now = row.value(); row.is_always_recorded || now != defaults[i].value())
        options.set(plan_key(row, style), std::move(now));
    }
    if (row.second_value && row.second_value() != defaults[i].second_value())
      options.set(row.second_key, row.second_value());
  }
}

Status check_reapplied(const Value& options, const OptionTable& table) {
  const auto* recorded = options.get<ValueMap>();
  if (recorded == nullptr) return {};
  for (const auto& entry : *recorded) {
    const auto allows = [&](const TableRow& row) {
      return row.in_plan == InPlan::Reapplied &&
             plan_key(row, KeyStyle::Underscores) == entry.first;
    };
    if (std::ranges::none_of(table, allows)) {
      return fail(
          fmt::format("the plan has the option {}, which this release does not accept from a plan; "
                      "make the plan again",
                      quoted(entry.first)));
    }
  }
  return {};
}

namespace field {

Binding flag(bool& into, bool value) {
  return action([&into, value] { into = value; }).recorded_as([&into, value] {
    return into == value;
  });
}

Binding action(std::function<void()> effect) { return {flag_option("", "", std::move(effect))}; }

Binding custom(std::string value_name, std::string completion,
               std::function<Status(OptionValue)> read) {
  Option option = value_option("", std::move(value_name), std::move(completion), "", {});
  option.apply = std::move(read);
  return {std::move(option)};
}

Binding text(std::string& into, std::string value_name, std::string completion) {
  return bound(into, text_option("", std::move(value_name), std::move(completion), "", into));
}

Binding text(std::optional<std::string>& into, std::string value_name, std::string completion) {
  return bound(into,
               optional_text_option("", std::move(value_name), std::move(completion), "", into));
}

Binding texts(std::vector<std::string>& into, std::string value_name, std::string completion) {
  return bound(into, list_option("", std::move(value_name), std::move(completion), "", into));
}

Binding positive(std::optional<double>& into, std::string value_name) {
  return bound(into, positive_option("", std::move(value_name), "", into));
}

}  // namespace field

namespace {

using Text = std::optional<std::string_view>;

/// An empty text is what a shell variable gives that is not set: it must not pass for "not given".
std::function<Status(std::string_view)> unless_empty(const std::string& value_name,
                                                     std::function<void(std::string_view)> set) {
  return [value_name, set = std::move(set)](std::string_view text) -> Status {
    if (text.empty()) return fail(fmt::format("{}: expected {}", quoted(text), value_name));
    set(text);
    return {};
  };
}

}  // namespace

Option flag_option(std::string name, std::string help, std::function<void()> set) {
  Option option;
  option.name = std::move(name);
  option.completion = "none";
  option.help = std::move(help);
  option.apply = [set = std::move(set)](Text) -> Status {
    set();
    return {};
  };
  return option;
}

Option value_option(std::string name, std::string value_name, std::string completion,
                    std::string help, std::function<Status(std::string_view)> set) {
  Option option;
  option.name = std::move(name);
  option.takes = Takes::Value;
  option.value_name = std::move(value_name);
  option.completion = std::move(completion);
  option.help = std::move(help);
  option.apply = [set = std::move(set)](Text text) { return set(text.value_or("")); };
  return option;
}

Option text_option(std::string name, std::string value_name, std::string completion,
                   std::string help, std::string& into) {
  auto set = unless_empty(value_name, [&into](std::string_view text) { into = text; });
  return value_option(std::move(name), std::move(value_name), std::move(completion),
                      std::move(help), std::move(set));
}

Option optional_text_option(std::string name, std::string value_name, std::string completion,
                            std::string help, std::optional<std::string>& into) {
  auto set = unless_empty(value_name, [&into](std::string_view text) { into.emplace(text); });
  return value_option(std::move(name), std::move(value_name), std::move(completion),
                      std::move(help), std::move(set));
}

Option list_option(std::string name, std::string value_name, std::string completion,
                   std::string help, std::vector<std::string>& into) {
  auto set = unless_empty(value_name, [&into](std::string_view text) { into.emplace_back(text); });
  Option option = value_option(std::move(name), std::move(value_name), std::move(completion),
                               std::move(help), std::move(set));
  option.list = ListKind::Repeated;
  return option;
}

Option choice_option(std::string name, std::vector<std::string> words, std::string help,
                     std::function<void(std::size_t)> set) {
  std::string shown = join(words, "|");
  std::string completion = "choices=" + join(words, ",");
  return value_option(
      std::move(name), shown, std::move(completion), std::move(help),
      [shown, words = std::move(words), set = std::move(set)](std::string_view text) -> Status {
        const auto found = std::ranges::find(words, text);
        if (found == words.end())
          return fail(fmt::format("{}: expected one of {}", quoted(text), shown));
        set(static_cast<std::size_t>(found - words.begin()));
        return {};
      });
}

Option integer_option(std::string name, std::string value_name, std::string help,
                      std::int64_t least, std::int64_t most,
                      std::function<void(std::int64_t)> set) {
  Option option =
      value_option(std::move(name), std::move(value_name), "integer", std::move(help),
                   [least, most, set = std::move(set)](std::string_view text) -> Status {
                     const auto parsed = parse_integer(text, least, most);
                     if (!parsed) return fail(parsed.error().message);
                     set(*parsed);
                     return {};
                   });
  option.range = Range{least, most};
  return option;
}

Option positive_option(std::string name, std::string value_name, std::string help,
                       std::optional<double>& into) {
  return value_option(std::move(name), std::move(value_name), "none", std::move(help),
                      [&into](std::string_view text) -> Status {
                        const auto parsed = parse_positive(text);
                        if (!parsed) return fail(parsed.error().message);
                        into = *parsed;
                        return {};
                      });
}

Option needing(std::string other, Option option) {
  option.needs.push_back(std::move(other));
  return option;
}

Option excluding(std::string other, Option option) {
  option.excludes.push_back(std::move(other));
  return option;
}

void append(std::vector<Option>& table, std::vector<Option> more) {
  std::ranges::move(more, std::back_inserter(table));
}

Result<std::int64_t> parse_integer(std::string_view text, std::int64_t least, std::int64_t most) {
  const auto value = parse_number<std::int64_t>(text);
  if (!value || *value < least || *value > most) {
    return fail(fmt::format("{}: expected a number from {} to {}", quoted(text), least, most));
  }
  return *value;
}

Result<double> parse_positive(std::string_view text) {
  const auto value = parse_number<double>(text);
  if (!value || !std::isfinite(*value) || *value <= 0) {
    return fail(fmt::format("{}: expected a number greater than 0", quoted(text)));
  }
  return *value;
}

}  // namespace ballast::cli
