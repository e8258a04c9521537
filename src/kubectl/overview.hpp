// SPDX-License-Identifier: BSD-2-Clause
// The result for several clusters: one row for each, one output and one exit status.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ballast/plan/plan.hpp"
#include "kubectl/capture.hpp"
#include "kubectl/options.hpp"

namespace ballast::kubectl {

struct Row {
  std::string name_space;
  std::string cluster;  ///< KIND/NAME
  Rank rank = Rank::Error;
  std::string summary{};
  int status = cli::kFailed;  ///< as if the cluster were the only one
  std::optional<plan::Plan> plan{};
  Value report{};               ///< the document of an analysis
  bool needs_attention = true;  ///< --quiet-if-nothing prints the table if any row does
  bool is_touched = true;       ///< false if the row is the same without the change
  bool is_cluster = true;       ///< false for another part of the input
  Words accepted{};             ///< the findings that --accept lets pass
  Words unaccepted{};  ///< the findings that fail the run, or else those that give the verdict
};

Row error_row(const Capture& capture, std::string message);
Row unplanned_row(const Options& options, const Capture& capture, const Unplanned& result);
/// An error that concerns no particular cluster.
Row input_row(std::string message);
/// The documents that cannot be read, and the deployers whose clusters are not known.
std::vector<Row> input_rows(const Options& options, const Input& input);

// `json` is the output of the planner. Anything but the expected document gives an error row.
Row plan_row(const Capture& capture, const std::string& json, int status, bool is_quiet);
Row analysis_row(const Options& options, const Capture& capture, const std::string& json);

/// Whether a result that was made on a sample of the nodes could be better on all of them.
bool may_lack_nodes(const Capture& capture, const Row& row);

/// The assumption that the overview states once for all plans.
inline constexpr const char* kPremise = "A-HEALTHY";

/// Prints the rows and the plans, and returns the worst exit status.
int present_overview(const Options& options, std::vector<Row> rows, cli::Streams& streams);

}  // namespace ballast::kubectl
