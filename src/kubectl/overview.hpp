// SPDX-License-Identifier: BSD-2-Clause
// The result for several clusters: one row for each, one output and one exit status.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "kubectl/capture.hpp"
#include "kubectl/options.hpp"
#include "operators/cli/health.hpp"

namespace ballast::kubectl {

/// What the summary of a row starts with. A sentence of a plan is made only for the output, because
/// a comment withholds some of its values.
enum class Lead : std::uint8_t { None, Verdict, KeptValues };

struct Row {
  std::string name_space;
  std::string cluster;  ///< KIND/NAME
  RowVerdict verdict = kErrorRow;
  std::string summary{};  ///< without its lead; see summary_of()
  Lead lead = Lead::None;
  const ClusterKind* kind = nullptr;  ///< chooses the exit policy; null if it is not known
  int status = cli::kFailed;          ///< from decide_rows(), as if the cluster were the only one
  std::optional<plan::Plan> plan{};
  std::optional<report::Document> report{};  ///< the document of an analysis
  bool needs_attention = true;  ///< --quiet-if-nothing prints the table if any row does
  bool is_touched = true;       ///< false if the row is the same without the change
  bool is_cluster = true;       ///< false for another part of the input
  bool is_change = true;        ///< false for an open check that shows no sign of a database
  Words accepted{};             ///< the findings that --accept lets pass
  Words unaccepted{};  ///< the findings that fail the run, or else those that give the verdict
  bool lacks_only_inputs = false;  ///< its open checks leave nothing to review
};

inline std::string acceptance_of(const Row& row, std::string_view finding) {
  return acceptance(row.name_space, row.cluster, finding);
}

/// Whether the output is a comment or a job summary.
inline bool prints_comment(const Options& options) {
  return options.output.format == Format::Markdown && options.output.summary;
}

Row error_row(const Capture& capture, std::string message);
Row unplanned_row(const Capture& capture, const Unplanned& result);
/// An error that concerns no particular cluster.
Row input_row(std::string message);
/// The documents that cannot be read, and the other gaps.
std::vector<Row> input_rows(const Options& options, const Input& input);
Row no_database_row(const Options& options, const repo::Reading& reading);

Row plan_row(const Options& options, const Capture& capture, plan::Plan plan);
Row analysis_row(const Capture& capture, const operators::HealthReport& health);

/// Applies --previous and --accept to the rows, and gives each its exit status. Returns the worst.
int decide_rows(const Options& options, std::vector<Row>& rows);

/// A comparison has rows only for what needs a reader, unless a program reads it.
bool is_shown(const Options& options, const Row& row);
std::string summary_of(const Options& options, const Row& row);
/// Names the entries of --accept that match nothing. Empty if there are none.
std::string unused_note(const Options& options, const std::vector<Row>& rows);
std::string overview_text(const Options& options, const std::vector<Row>& all);

/// Prints the decided rows and their plans. Fails if the metrics cannot be written.
Status present_overview(const Options& options, std::vector<Row> rows, cli::Streams& streams);

}  // namespace ballast::kubectl
