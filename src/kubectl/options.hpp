// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/plan_output.hpp"
#include "kubectl/planners.hpp"
#include "repository/repository.hpp"

namespace ballast::kubectl {

inline constexpr const char* kTool = "kubectl-ballast";

/// The finding that a manifest does not match the CRD that is built in.
inline constexpr std::string_view kSchemaFinding = "schema";

/// The Settings are the planners' options that concern the whole run, as the command line alone
/// sets them. Their assignments are those of the first stage, which the plugin applies itself.
struct Options : repo::Request, operators::Settings {
  std::string command;                ///< "plan", "analyze", "drain" or "roll"
  bool shows_progress = false;        ///< the user gave "status", which is otherwise "analyze"
  std::string applied_by;             ///< empty: detect the tool
  std::vector<std::string> accepted;  ///< as NAMESPACE/KIND/NAME=FINDING
  std::string field_manager;
  bool is_server_side = false;
  bool forces_conflicts = false;
  std::string save;
  bool no_exec = false;
  bool no_nodes = false;
  bool is_json = false;
  std::vector<std::string> connection_flags;  ///< for every kubectl call
  std::string one_cluster_option;  ///< a given option that cannot apply to several clusters
  std::string operator_release;    ///< the last one of --operator-version
  Planners planners;
  std::string question;  ///< of a roll's script
  /// The options with which the command of a route starts, each after a space.
  std::string repeated;

  [[nodiscard]] bool is_roll() const { return command == "roll"; }
  [[nodiscard]] bool wants_one_cluster() const {
    return (!cluster.empty() && !all_namespaces) || !one_cluster_option.empty();
  }
  /// Whether the clusters are chosen by the nodes that their pods run on.
  [[nodiscard]] bool selects_by_node() const {
    return !is_roll() && cluster.empty() && !(drain.nodes.empty() && drain.zones.empty());
  }
  /// For example, "n1, zone a".
  [[nodiscard]] std::string drained_text() const;
  [[nodiscard]] bool reads_all_namespaces() const {
    return all_namespaces ||
           ((selects_by_node() || (is_roll() && cluster.empty())) && name_space.empty());
  }
};

/// The planners' rows that set the plugin's own Settings too. `settings` must outlive the table.
cli::OptionTable shared_rows(operators::Settings& settings);

/// Returns an exit status if it has printed help, the version or a usage error.
std::optional<int> parse_options(const std::vector<std::string>& words, Options& options,
                                 cli::Streams& streams);

}  // namespace ballast::kubectl
