// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/fdb/cli/settings.hpp"
#include "cli/option_table.hpp"
#include "operators/cli/frontend.hpp"
#include <memory>
#include <string_view>

namespace ballast::fdb {

/// All options of hfdb. `settings` must outlive the table.
cli::OptionTable option_rows(Settings& settings);

/// [RUNNING:]RELEASE, each as 1.55, 1.55.0 or v1.55.0.
Status set_operator_version(LoadRequest& load, std::string_view given);

/// The planner with its default options, for the kubectl plugin and hplan.
std::unique_ptr<operators::Frontend> make_frontend();

}  // namespace ballast::fdb
