// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/option_table.hpp"
#include "operators/cli/frontend.hpp"
#include "operators/cli/planner.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// The command line of htidb, read.
struct Settings : operators::CommonSettings {
  std::vector<std::string> pd;  ///< files
  LoadRequest load;             ///< what is not common, and no texts
  PlanOptions plan;  ///< what is not common, without profile, order and names, which load() settles
  bool convert_to_list = false;
  std::string stages;
  std::string write_state;
  std::optional<std::int64_t> stop_after;  ///< steps; nothing: all
  std::string convert_to;                  ///< "list", "clusters" or "groups"
  std::vector<CodedText> assumptions;      ///< has no effect
  std::vector<std::string> drained_nodes{};
  std::vector<std::string> drained_zones{};
  bool is_roll = false;  ///< has no effect
};

inline constexpr operators::Program kProgram{"htidb", "E020", "E015"};

cli::Usage usage();
/// The option table; parsing fills `settings`, which must outlive the table.
std::vector<cli::Option> option_table(Settings& settings);

/// All options of htidb. `settings` must outlive the table.
cli::OptionTable option_rows(Settings& settings);

/// The planner with its default options, for the kubectl plugin and hplan.
std::unique_ptr<operators::Frontend> make_frontend();

}  // namespace ballast::tidb
