// SPDX-License-Identifier: BSD-2-Clause
// The released view of the option tables. The rows themselves are declared as
// src/ganeti/cli/options/rows.hpp describes.
#pragma once

#include "ballast/cli/options.hpp"
#include "ballast/ganeti/cli/options/settings.hpp"

#include <functional>
#include <optional>
#include <span>
#include <string_view>

namespace ballast::ganeti::cli {

/// One option that fills `Of`. A name "option@kind" is a row of its own for the tools in which the
/// option takes something else.
template <class Of>
struct OptionRow {
  char letter;
  std::string_view name;
  ballast::cli::Takes takes;
  std::string_view value_name;
  std::string_view completion;
  std::string_view help;
  bool is_reference;
  Status (*effect)(Of& settings, std::optional<std::string_view> value);
  std::optional<ballast::cli::Range> range = {};

  /// `settings` must outlive the parsing. `heading`: in --help, unless it is the reference's.
  [[nodiscard]] ballast::cli::Option option(Of& settings, std::string_view heading) const {
    return {.letter = letter,
            .name = std::string(name.substr(0, name.find('@'))),
            .takes = takes,
            .value_name = std::string(value_name),
            .completion = std::string(completion),
            .help = std::string(help),
            .is_reference = is_reference,
            .apply = std::bind_front(effect, std::ref(settings)),
            .group = std::string(is_reference ? "" : heading),
            .range = range};
  }
};
using CatalogueRow = OptionRow<Settings>;

inline constexpr std::string_view kSearchHeading = "The search, beyond htools";

/// Values of `is_reference`, for the tables.
inline constexpr bool kReference = true;
inline constexpr bool kOurs = false;

std::span<const CatalogueRow> input_rows();
std::span<const CatalogueRow> output_rows();
std::span<const CatalogueRow> search_rows();

/// nullptr: no such option.
const CatalogueRow* find_row(std::string_view name);

}  // namespace ballast::ganeti::cli
