// SPDX-License-Identifier: BSD-2-Clause
// The options of htidb.
#pragma once

#include "cli/option_table.hpp"
#include "operators/cli/settings.hpp"
#include "tidb/model/options.hpp"

namespace ballast::tidb {

cli::Usage usage();

/// All options of htidb. Both arguments must outlive the table.
cli::OptionTable option_rows(operators::Settings& settings, Options& options);

}  // namespace ballast::tidb
