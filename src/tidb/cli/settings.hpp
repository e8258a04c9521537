// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/tidb/cli/settings.hpp"
#include "cli/option_table.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/roll.hpp"

namespace ballast::tidb {

/// All options of htidb. `settings` must outlive the table.
cli::OptionTable option_rows(Settings& settings);

/// The options that a plan records, so that hplan can run the planner again.
inline Value shaping_options(const Settings& settings) {
  return cli::with_recorded(Value::map(), option_rows, settings, cli::KeyStyle::Underscores);
}

/// Runs htidb for the kubectl plugin.
operators::Results run_for_results(const cli::Invocation& invocation, cli::Streams& streams);

/// Loads the database that the options name, for a roll that another program plans.
operators::OrLines<operators::Pool> pool_from_words(const std::vector<std::string>& words,
                                                    bool is_plugin);

/// The health of the running cluster, without any edit that the inputs have.
operators::OrLines<operators::HealthReport> health_from_words(
    const std::vector<std::string>& words);

}  // namespace ballast::tidb
