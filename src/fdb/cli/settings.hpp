// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/option_table.hpp"
#include "fdb/backend/load.hpp"
#include "fdb/checks/drain.hpp"
#include "fdb/simulation/trace_step.hpp"
#include "operators/cli/frontend.hpp"
#include "operators/cli/planner.hpp"

namespace ballast::fdb {

/// The command line of hfdb, read.
struct Settings : operators::CommonSettings {
  LoadRequest load;                         ///< what is not common; settle() adds the rest
  std::vector<std::string> peers;           ///< files of the other objects
  std::vector<std::string> peer_sets;       ///< PATH=VALUE for each of them
  PlanOptions plan;                         ///< what is not common; settle() adds the rest
  std::vector<std::string> operator_flags;  ///< as given; read into plan.flags
  // Subcommands
  std::optional<std::int64_t> domains;  ///< spread
  bool by_class = false;                ///< spread: scope of the anti-affinity
  std::string write_status;             ///< groups
  DrainSelection drain;
  std::string write_state;        ///< plan: directory for the state after a step
  std::optional<int> stop_after;  ///< plan: number of that step; nothing: the last
  bool is_temporary = false;      ///< drain: the nodes come back, so nothing is replaced
  std::string stages{};           ///< plan: directory for the manifests
};

inline constexpr operators::Program kProgram{"hfdb", "F018", "F001"};

/// What is common goes into `load` and `plan`, too.
void settle(Settings& settings);

cli::Usage usage();
/// The option table; parsing fills `settings`, which must outlive the table.
std::vector<cli::Option> option_table(Settings& settings);

/// All options of hfdb. `settings` must outlive the table.
cli::OptionTable option_rows(Settings& settings);

/// [RUNNING:]RELEASE, each as 1.55, 1.55.0 or v1.55.0.
Status set_operator_version(LoadRequest& load, std::string_view given);

/// The planner with its default options, for the kubectl plugin and hplan.
std::unique_ptr<operators::Frontend> make_frontend();

}  // namespace ballast::fdb
