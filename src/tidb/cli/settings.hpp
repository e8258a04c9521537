// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/tidb/cli/settings.hpp"
#include "cli/option_table.hpp"
#include "operators/cli/frontend.hpp"
#include <memory>
#include <string_view>

namespace ballast::tidb {

/// All options of htidb. `settings` must outlive the table.
cli::OptionTable option_rows(Settings& settings);

/// The planner with its default options, for the kubectl plugin and hplan.
std::unique_ptr<operators::Frontend> make_frontend();

}  // namespace ballast::tidb
