// SPDX-License-Identifier: BSD-2-Clause
// The option catalogue of the Ganeti tools: letter, name, value, completion, help and effect of
// each option stand in one place.
#pragma once

#include "ballast/cli/options.hpp"
#include "ballast/ganeti/cli/options/settings.hpp"

#include <span>
#include <string_view>
#include <vector>

namespace ballast::ganeti::cli {

/// The named options in the given order (a tool lists the reference's order, its additions last),
/// then the rest of `own`. `settings` must outlive the parsing. Precondition: every name is in
/// `own`, which comes first, or in the catalogue.
std::vector<ballast::cli::Option> options_of(std::span<const std::string_view> names,
                                             Settings& settings,
                                             std::vector<ballast::cli::Option> own = {});

}  // namespace ballast::ganeti::cli
