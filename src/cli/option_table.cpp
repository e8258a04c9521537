// SPDX-License-Identifier: BSD-2-Clause
#include "option_table.hpp"

#include <fmt/format.h>

#include <iterator>

#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"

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
}  // namespace ballast::cli
