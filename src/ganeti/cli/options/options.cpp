// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/options/options.hpp"

#include "ballast/core/collect.hpp"
#include "ballast/ganeti/cli/options/catalogue.hpp"
#include "rows.hpp"

#include <algorithm>
#include <cstdlib>
#include <limits>

namespace ballast::ganeti::cli {

OptionTable shared_table(Settings& settings) {
  return ballast::cli::joined_tables(
      {input_table(settings), search_table(settings), output_table(settings)});
}

std::vector<ballast::cli::Option> tool_options(std::string_view tool, OptionTable table) {
  std::vector<std::pair<int, TableRow*>> order;
  for (TableRow& row : table) {
    if (!row.is_for(tool)) continue;
    const std::optional<int> position = row.htools_position(tool);
    row.option.is_reference = position.has_value();
    order.emplace_back(position.value_or(std::numeric_limits<int>::max()), &row);
  }
  // Equal positions are ordered by address, which is the order of the table.
  std::ranges::sort(order);
  return mapped(order, [](const auto& entry) { return std::move(entry.second->option); });
}

std::vector<ballast::cli::Option> hplan_options(Settings& settings) {
  std::vector<ballast::cli::Option> options;
  for (const TableRow& row : shared_table(settings)) {
    if (!row.is_for("hplan")) continue;
    const auto note = [&settings, name = row.option.name] {
      settings.given_options.push_back(name);
    };
    ballast::cli::Option& option = options.emplace_back(Binding{row.option}.then(note).option);
    option.group = kHplanHeading;
    option.is_reference = false;
    // hplan takes the other common options from the plan.
    option.is_common = option.is_common && row.in_plan == InPlan::No;
    option.listed_for = {"check", "resume", "undo", "after"};
    if (row.is_for("diff")) option.listed_for->emplace_back("diff");
  }
  return options;
}

Binding any_texts(std::vector<std::string>& into, std::string value_name, std::string completion) {
  const auto add = [](std::vector<std::string>& texts, MaybeText value) {
    texts.push_back(text_of_value(value));
    return Status();
  };
  return field::parsed(into, std::move(value_name), std::move(completion), add)
      .as_list(ListKind::Repeated);
}

Binding real_number(double& into, const char* label, std::string value_name) {
  return field::parsed(into, std::move(value_name), "float", [label](double& number, MaybeText v) {
    return set_double(number, label, v);
  });
}

Binding whole_number(std::int64_t& into, const char* label) {
  return field::parsed(into, "N", "integer", [label](std::int64_t& number, MaybeText v) {
    return set_int(number, label, v);
  });
}

Binding yes_or_no(bool& into) {
  return field::parsed(into, "CHOICE", "choices=yes,no", set_choice).with_optional_value();
}

std::span<const CatalogueRow> input_rows() { return released_rows<Settings, input_table>(); }
std::span<const CatalogueRow> output_rows() { return released_rows<Settings, output_table>(); }
std::span<const CatalogueRow> search_rows() { return released_rows<Settings, search_table>(); }

const CatalogueRow* find_row(std::string_view name) {
  for (const auto rows : {input_rows(), output_rows(), search_rows()}) {
    for (const CatalogueRow& row : rows) {
      if (row.name == name) return &row;
    }
  }
  return nullptr;
}

std::vector<ballast::cli::Option> options_of(std::span<const std::string_view> names,
                                             Settings& settings,
                                             std::vector<ballast::cli::Option> own) {
  std::vector<ballast::cli::Option> options;
  const OptionTable shared = names.empty() ? OptionTable() : shared_table(settings);
  for (const std::string_view name : names) {
    if (const auto one = std::ranges::find(own, name, &ballast::cli::Option::name);
        one != own.end()) {
      options.push_back(std::move(*one));
      own.erase(one);
      continue;
    }
    const auto row = std::ranges::find(shared, name, &TableRow::id);
    if (row == shared.end()) std::abort();  // a misspelt name in a tool's own table
    options.push_back(row->option);
  }
  ballast::cli::append(options, std::move(own));
  for (ballast::cli::Option& option : options) {
    if (option.group.empty() || option.group == kSearchHeading) option.group = kTaskHeading;
  }
  return options;
}

}  // namespace ballast::ganeti::cli
