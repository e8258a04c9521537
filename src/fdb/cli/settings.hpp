// SPDX-License-Identifier: BSD-2-Clause
// The options of hfdb.
#pragma once

#include <string_view>

#include "cli/option_table.hpp"
#include "fdb/model/options.hpp"
#include "operators/cli/settings.hpp"

namespace ballast::fdb {

cli::Usage usage();

/// All options of hfdb. Both arguments must outlive the table.
cli::OptionTable option_rows(operators::Settings& settings, Options& options);

/// [RUNNING:]RELEASE, each as 1.55, 1.55.0 or v1.55.0.
Status set_operator_version(Options& options, std::string_view given);

}  // namespace ballast::fdb
