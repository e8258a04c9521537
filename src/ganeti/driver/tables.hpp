// SPDX-License-Identifier: BSD-2-Clause
// The tables of nodes, instances and steps.
#pragma once

#include <expected>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/value.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/score/metrics.hpp"
#include "report/document.hpp"

namespace ballast::ganeti::cli {

// A cluster as tables of a report document. Names are full names; sizes are in bytes.

/// null where there is none.
Value name_of(const Cluster& cluster, NodeId node);

report::DataTable node_rows(const Cluster& cluster, const State& state,
                            std::span<const NodeId> nodes);
report::DataTable instance_rows(const Cluster& cluster, const State& state,
                                std::span<const InstanceId> instances);
/// One row per unit of each set of nodes; no rows where storage does not count. With `after`, the
/// metric after a plan, too.
report::DataTable unit_rows(const Cluster& cluster, const State& state, std::span<const Part> parts,
                            const State* after = nullptr);
report::DataTable metric_rows(const Cluster& cluster, const ScoreDetail& score);

// The tables of nodes and instances that -p and --print-instances print.

/// Names of the fields that -p prints where none are named.
std::vector<std::string> default_node_fields();

/// The fields that a -p value names: none or empty: the default ones; "+a,b": these after the
/// default ones; else exactly "a,b".
std::vector<std::string> node_fields_of(std::optional<std::string_view> value);

/// The table, header row first. Unknown fields have their own column (as in the reference). With
/// storage the fields `storage`, `storage_units` (expands to one column per unit), `s:TYPE/KEY` and
/// `ps:TYPE/KEY` exist, too.
std::string node_table(const Cluster& cluster, const State& state, std::span<const NodeId> nodes,
                       const std::vector<std::string>& fields, bool with_header = true);

/// Empty line, heading, table, empty line.
std::string node_listing(const Cluster& cluster, const State& state, std::span<const NodeId> nodes,
                         const std::vector<std::string>& fields, std::string_view heading);

/// The table of instances, header row first. A secondary that is not among `nodes`: its id (the
/// reference dies there).
std::expected<std::string, NodeId> instance_table(const Cluster& cluster, const State& state,
                                                  const Part& part);

/// "PREFIX_KEY=VALUE" and a newline, as a shell reads it: the value stands between single quotes
/// unless it has only letters, digits and points. Unlike in htools, a quote inside is escaped.
/// Every visible code point beyond ASCII is taken as a letter.
std::string machine_line(std::string_view prefix, std::string_view key, std::string_view value);

/// One storage unit over a set of nodes. Sizes in MiB.
struct UnitSummary {
  StorageKeyId unit;
  std::size_t nodes = 0;  ///< online nodes that have it
  std::int64_t total_mib = 0;
  std::int64_t free_mib = 0;
  std::int64_t smallest_free_mib = 0;
  std::int64_t largest_free_mib = 0;
  double deviation = 0;  ///< its share of the storage metric
};

/// Units that some online node of the set holds, in the order of their keys; empty where storage
/// does not count.
std::vector<UnitSummary> unit_summaries(const Cluster& cluster, const State& state,
                                        std::span<const NodeId> nodes);

/// "Storage units:" and a table; empty where storage does not count. With `after`, the metric after
/// a plan stands beside.
std::string unit_table(const Cluster& cluster, const State& state, std::span<const NodeId> nodes,
                       const State* after = nullptr);

// Step lines and command lists, as the reference prints them.

/// "    1. inst1 node1:node2 => node3:node2   7.45831047 a=f r:node3 f", no newline; columns as
/// wide as the group's longest aliases.
class StepLines {
 public:
  StepLines(const Cluster& cluster, const Part& part);
  /// `number` counts from 1.
  [[nodiscard]] std::string line(const BalanceStep& step, std::size_t number) const;

 private:
  const Cluster& cluster_;
  std::size_t instance_width_ = 0;
  std::size_t node_width_ = 0;
};

using StepCommands = std::function<std::vector<std::string>(const BalanceStep&)>;
/// command_lines() with other commands than those of htools.
std::vector<std::string> job_set_lines(const std::vector<BalanceStep>& steps,
                                       const std::vector<std::vector<std::size_t>>& job_sets,
                                       const StepCommands& commands);
/// The lines "echo jobset 1, ..." with their empty lines.
std::vector<std::string> command_lines(const Cluster& cluster,
                                       const std::vector<BalanceStep>& steps,
                                       const std::vector<std::vector<std::size_t>>& job_sets);

/// For the terminal: each line is indented by two spaces.
std::string commands_for_people(const std::vector<std::string>& lines);

}  // namespace ballast::ganeti::cli
