// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/fdb/cli/settings.hpp"
#include "cli/option_table.hpp"

namespace ballast::fdb {

/// All options of hfdb. `settings` must outlive the table.
cli::OptionTable option_rows(Settings& settings);

/// The options that a plan records, so that hplan can run the planner again.
inline Value shaping_options(const Settings& settings) {
  return cli::with_recorded(Value::map(), option_rows, settings, cli::KeyStyle::Underscores);
}

}  // namespace ballast::fdb
