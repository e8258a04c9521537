// SPDX-License-Identifier: BSD-2-Clause
// The result for several clusters: one row for each, one output and one exit status.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ballast/plan/plan.hpp"
#include "capture.hpp"
#include "options.hpp"

namespace ballast::kubectl {

/// The worst comes first.
enum class Rank : std::uint8_t {
  Error,
  Deleted,
  MayBeDeleted,
  Blocked,
  Unsafe,
  Unhealthy,
  Caution,
  Unchecked,
  ExistingProblem,
  Safe,
  Unchanged,
  Healthy
};

struct Row {
  std::string name_space;
  std::string cluster;  ///< KIND/NAME
  Rank rank = Rank::Error;
  std::string summary{};
  int status = cli::kFailed;  ///< as if the cluster were the only one
  std::optional<plan::Plan> plan{};
  Value report{};               ///< the document of an analysis
  bool needs_attention = true;  ///< --quiet-if-nothing prints the table if any row does
};

Row error_row(const Capture& capture, std::string message);
Row dropped_row(const Options& options, const Capture& capture);
Row unrendered_row(const Options& options, const Capture& capture);

// `json` is the output of the planner. Anything but the expected document gives an error row.
Row plan_row(const Capture& capture, const std::string& json, int status, bool is_quiet);
Row analysis_row(const Options& options, const Capture& capture, const std::string& json);

/// Prints the rows and the plans, and returns the worst exit status.
int present_overview(const Options& options, std::vector<Row> rows, cli::Streams& streams);

}  // namespace ballast::kubectl
