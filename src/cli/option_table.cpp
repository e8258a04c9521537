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

OptionTable joined_tables(std::vector<OptionTable> tables) {
  OptionTable all;
  for (OptionTable& table : tables) std::ranges::move(table, std::back_inserter(all));
  return all;
}

std::vector<Option> subcommand_options(const OptionTable& table) {
  std::vector<Option> options;
  for (const Option& row : table) {
    std::vector<std::string> commands;
    for (const std::string_view word : split(row.tools, ' ')) {
      if (!word.empty() && word.front() != '(' && word != "all" && word != "hplan" &&
          word != "kubectl")
        commands.emplace_back(word);
    }
    Option& option = options.emplace_back(row);
    if (!row.is_for("(all)")) {
      option.commands = std::move(commands);
    } else if (!commands.empty()) {
      option.listed_for = std::move(commands);
    }
  }
  return options;
}

std::string plan_key(const Option& row, KeyStyle style) {
  std::string key = row.name;
  if (style == KeyStyle::Underscores) std::ranges::replace(key, '-', '_');
  return key;
}

void record_changes(Value& options, const OptionTable& given, const OptionTable& defaults,
                    KeyStyle style) {
  for (std::size_t i = 0; i < given.size(); ++i) {
    const Option& row = given[i];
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
    const auto allows = [&](const Option& row) {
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

Option flag(bool& into, bool value) {
  return action([&into, value] { into = value; }).recorded_as([&into, value] {
    return into == value;
  });
}

Option action(std::function<void()> effect) { return flag_option("", "", std::move(effect)); }

Option custom(std::string value_name, std::string completion,
              std::function<Status(OptionValue)> read) {
  Option option = value_option("", std::move(value_name), std::move(completion), "", {});
  option.apply = std::move(read);
  return option;
}

Option text(std::string& into, std::string value_name, std::string completion) {
  return bound(into, text_option("", std::move(value_name), std::move(completion), "", into));
}

Option texts(std::vector<std::string>& into, std::string value_name, std::string completion) {
  return bound(into, list_option("", std::move(value_name), std::move(completion), "", into));
}

Option positive(std::optional<double>& into, std::string value_name) {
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
