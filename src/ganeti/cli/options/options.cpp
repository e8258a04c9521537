// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/options/options.hpp"

#include "ballast/cli/option_makers.hpp"
#include "ballast/ganeti/cli/options/catalogue.hpp"
#include "help_tables.hpp"

#include <algorithm>
#include <cstdlib>

namespace ballast::ganeti::cli {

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
  for (const std::string_view name : names) {
    if (const auto one = std::ranges::find(own, name, &ballast::cli::Option::name);
        one != own.end()) {
      options.push_back(std::move(*one));
      own.erase(one);
      continue;
    }
    const CatalogueRow* row = find_row(name);
    if (row == nullptr) std::abort();  // a misspelt name in a tool's own table
    options.push_back(row->option(settings, ""));
    if (name == "json") options.back().excludes.emplace_back("format");
  }
  ballast::cli::append(options, std::move(own));
  for (ballast::cli::Option& option : options) option.group = help_heading(option.name);
  return options;
}

}  // namespace ballast::ganeti::cli
