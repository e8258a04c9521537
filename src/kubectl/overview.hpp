// SPDX-License-Identifier: BSD-2-Clause
// The result for several clusters: one row for each, one output and one exit status.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ballast/plan/plan.hpp"
#include "kubectl/capture.hpp"
#include "kubectl/options.hpp"
#include "operators/cli/planner.hpp"
#include "report/free_text.hpp"

namespace ballast::kubectl {

struct RankWords {
  std::string_view word;   ///< for programs, and for health reports
  std::string_view label;  ///< the verdict for people, perhaps with a reason
};

/// In the order of Rank.
inline constexpr auto kRankWords = std::to_array<RankWords>({
    {"error", "error"},
    {"deleted", "not safe: deleted"},
    {"may-be-deleted", "not safe: may be deleted"},
    {"blocked", "blocked"},
    {"unsafe", "not safe"},
    {"not-read", "not safe: not read"},
    {"unhealthy", "unhealthy"},
    {"caution", "needs review: a check failed"},
    {"unchecked", "needs review: open check"},
    {"existing-problem", "needs review: existing problem"},
    {"drift", "needs review: drift"},
    {"no-danger", "no danger found"},
    {"safe", "safe"},
    {"unchanged", "no changes"},
    {"healthy", "healthy"},
});
static_assert(kRankWords.size() == static_cast<std::size_t>(Rank::Healthy) + 1);

inline std::string word_of(Rank rank) {
  return std::string(kRankWords.at(static_cast<std::size_t>(rank)).word);
}

struct Row {
  std::string name_space;
  std::string cluster;  ///< KIND/NAME
  Rank rank = Rank::Error;
  std::string summary{};
  int status = cli::kFailed;  ///< as if the cluster were the only one
  std::optional<plan::Plan> plan{};
  std::optional<report::Document> report{};  ///< the document of an analysis
  bool needs_attention = true;  ///< --quiet-if-nothing prints the table if any row does
  bool is_touched = true;       ///< false if the row is the same without the change
  bool is_cluster = true;       ///< false for another part of the input
  bool is_change = true;        ///< false for an open check that shows no sign of a database
  Words accepted{};             ///< the findings that --accept lets pass
  Words unaccepted{};  ///< the findings that fail the run, or else those that give the verdict
  bool lacks_only_inputs = false;  ///< its open checks leave nothing to review
  report::FreeText free_text{};    ///< of its manifests and live objects
};

inline std::string acceptance_of(const Row& row, std::string_view finding) {
  return acceptance(row.name_space, row.cluster, finding);
}

/// Whether the output is a comment or a job summary, which shows no free text.
inline bool prints_comment(const Options& options) {
  return options.format == cli::PlanFormat::Markdown && options.style.summary;
}
report::FreeText free_text_of(const Capture& capture);

Row error_row(const Capture& capture, std::string message);
Row unplanned_row(const Options& options, const Capture& capture, const Unplanned& result);
/// An error that concerns no particular cluster.
Row input_row(std::string message);
/// The documents that cannot be read, and the other gaps.
std::vector<Row> input_rows(const Options& options, const Input& input);
Row no_database_row(const Options& options, const repo::Reading& reading);

Row plan_row(const Options& options, const Capture& capture, plan::Plan plan,
             const operators::Results& results);
Row analysis_row(const Options& options, const Capture& capture,
                 const operators::HealthResult& health);

/// Whether a result that was made on a sample of the nodes could be better on all of them.
bool may_lack_nodes(const Row& row);

/// The assumption that the overview states once for all plans.
inline constexpr const char* kPremise = "A-HEALTHY";

/// Names the entries of --accept that match nothing. Empty if there are none.
std::string unused_note(const Options& options, const std::vector<Row>& rows);
std::string overview_text(const Options& options, const std::vector<Row>& all);

/// Prints the rows and the plans, and returns the worst exit status.
int present_overview(const Options& options, std::vector<Row> rows, cli::Streams& streams);

}  // namespace ballast::kubectl
