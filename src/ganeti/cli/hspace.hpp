// SPDX-License-Identifier: BSD-2-Clause
// The options and the run of hspace.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "ganeti/capacity/capacity.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/planning/builder.hpp"
#include "report/document.hpp"

namespace ballast::ganeti::cli {

// Everything that hspace says, as texts: the tool decides when. Each text comes in two forms, for
// people and as HTS_KEY=VALUE lines.

enum class RunKind { Tiered, Standard };
constexpr std::string_view word_of(RunKind kind) {
  return kind == RunKind::Tiered ? "tiered" : "standard";
}

/// A finished run with what is said about it.
struct CapacityAnswer {
  RunKind kind = RunKind::Tiered;
  InstanceSize size;  ///< the first one tried
  CapacityRun run;
  ClusterTotals totals;  ///< at its end
  std::vector<UnitRefusals> refusals;
  std::string limit;  ///< as limit_text(); empty if -l ended the run
};

/// The rule by which most nodes reject one more instance, such as "the spindle ratio".
std::string limit_text(const Cluster& cluster, std::span<const Refusal> refusals);

/// The reason that most candidates gave; of equally frequent ones the first in order.
FailReason main_reason(const ReasonCounts& failures);

/// Placed instances of equal size that follow each other.
struct PlacedRun {
  InstanceSize size;
  std::int64_t count = 0;
};
std::vector<PlacedRun> placed_runs(const FilledCluster& filled);

class CapacityText {
 public:
  /// `before`: the totals of the initial cluster. All three must outlive this.
  CapacityText(const Cluster& cluster, const ClusterTotals& before, const CapacityOptions& options);

  [[nodiscard]] std::string cluster() const;
  [[nodiscard]] std::string size(RunKind kind, const InstanceSize& size) const;
  [[nodiscard]] std::string results(const CapacityAnswer& answer) const;
  /// Of both forms: "Tiered allocation map" and a line for each new instance.
  [[nodiscard]] std::string map(const CapacityAnswer& answer) const;

 private:
  [[nodiscard]] std::string size_in_words(const InstanceSize& size) const;
  [[nodiscard]] std::string statistics(const CapacityAnswer& answer) const;

  const Cluster& cluster_;
  const ClusterTotals& before_;
  const CapacityOptions& options_;
  bool has_exclusive_storage_;
};

class CapacityKeys {
 public:
  CapacityKeys(const Cluster& cluster, const ClusterTotals& before, const CapacityOptions& options)
      : cluster_(cluster), before_(before), options_(options) {}

  [[nodiscard]] std::string cluster() const;
  [[nodiscard]] std::string size(RunKind kind, const InstanceSize& size) const;
  [[nodiscard]] std::string results(const CapacityAnswer& answer) const;

 private:
  [[nodiscard]] std::string tiered_results(const CapacityAnswer& answer) const;
  [[nodiscard]] std::string standard_results(const CapacityAnswer& answer) const;

  const Cluster& cluster_;
  const ClusterTotals& before_;
  const CapacityOptions& options_;
};

/// "drbd8/ssd (full on 3 nodes, not there on 1)", joined by ", ".
std::string units_in_words(const Cluster& cluster, const std::vector<UnitRefusals>& refusals);

/// How many of the standard size fit where the disks ask for each unit of their type in turn, and
/// what limits them. Empty where storage does not count.
struct UnitCapacity {
  StorageKeyId unit;
  std::size_t placed = 0;
  std::string limit;
};

/// What --thorough found beside the tiers.
struct ThoroughFigures {
  double worth = 0;
  double usual_worth = 0;
  std::size_t standard_placed = 0;
  std::vector<SmallerSize> smaller;
  bool is_complete = true;  ///< false if the search stopped at its limit of work
};

/// Who refuses one more of the last size of a run.
struct CapacityWhy {
  RunKind kind = RunKind::Tiered;
  InstanceSize size;
  bool is_suppressed = false;
  std::vector<FullNode> nodes;
};

/// All that one call of hspace found out. The cluster and its state are the initial ones.
struct CapacityFindings {
  const Cluster& cluster;
  const State& state;
  ClusterTotals before;
  CapacityOptions options;
  std::vector<CapacityAnswer> answers;
  std::vector<UnitCapacity> units;
  std::optional<ThoroughFigures> thorough;
  std::vector<CapacityWhy> why;
};

/// "Storage units:" and a table; empty where storage does not count.
std::string unit_capacity_table(const CapacityFindings& findings);

/// "Thorough search:" and what its tiers are worth, and the sizes of which more fit.
std::string thorough_text(const CapacityFindings& findings);
/// "Why no more after the ... run:" and lines by group.
std::string why_text(const CapacityFindings& findings, const CapacityWhy& why);
/// The same as findings ("no-more-room") and as a table.
std::vector<report::Finding> why_findings(const CapacityFindings& findings);
report::DataTable why_table(const CapacityFindings& findings);
report::DataTable smaller_sizes_table(const ThoroughFigures& thorough);

/// "7 instances of shrinking size fit; 5 instances of the fixed size fit, limited by N+1"
std::string capacity_headline(const CapacityFindings& findings);

/// `shaping`: the options that shaped the answer, by their long names.
report::Document capacity_document(const CapacityFindings& findings, Value shaping);

// The options of hspace that no other tool has.

struct HspaceSettings : Settings {
  struct Own {
    bool independent_groups = false;
    bool accept_existing_errors = false;
    std::optional<DiskTemplate> disk_template;
    std::optional<std::int64_t> spindle_use;
    std::optional<InstanceSize> standard_size;
    std::optional<InstanceSize> tiered_size;
    bool no_worse = false;
    bool thorough = false;
    bool explain = false;
    bool forecast = false;           ///< the arguments are snapshots, the oldest first
    std::vector<std::string> dates;  ///< of these snapshots; empty: from their names
    std::vector<DiskSpec> disks{};   ///< of --standard-alloc or --tiered-alloc; empty: one disk
    std::optional<std::int64_t> wanted_instances{};  ///< --nodes-for
  } tool;
};

/// `units`: of new disks, by group.
CapacityOptions capacity_options(const Cluster& cluster, const HspaceSettings& settings,
                                 std::vector<StorageKeyId> units);

/// hspace from the loaded cluster on: each step computes and tells, in the reference's order, so
/// that what was told before a failure stays.
class CapacityPresentation {
 public:
  /// Tells what the cluster consists of. All three must outlive this.
  static OrExit<CapacityPresentation> begin(Snapshot& snapshot, const HspaceSettings& settings,
                                            Output& output);
  ~CapacityPresentation();
  CapacityPresentation(CapacityPresentation&& other) noexcept;
  CapacityPresentation& operator=(CapacityPresentation&& other) noexcept;
  CapacityPresentation(const CapacityPresentation&) = delete;
  CapacityPresentation& operator=(const CapacityPresentation&) = delete;

  /// In very verbose runs: bad nodes and groups, candidates.
  OrExit<void> tell_scope();
  OrExit<void> tell_tiered();
  OrExit<void> tell_standard();
  /// What --thorough and --explain add.
  OrExit<void> tell_more();
  /// The last lines, or the document; the exit status.
  [[nodiscard]] int end();

 private:
  class Impl;
  explicit CapacityPresentation(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

// hspace --forecast OLD... NEW: growth between dated snapshots, and when something is full.

/// Reads the snapshots (text files), and tells by group and storage unit what is used, how that
/// grows and when it is used up, with the uncertainty. Dates come from --dates or from the files'
/// names. Returns the exit status.
Exit tell_forecast(const std::vector<std::string>& files, const HspaceSettings& settings,
                   Output& output);

/// "disk,memory,vcpus" or "disk,memory,vcpus,spindles" (else 1 spindle); disk and memory with
/// units. Errors in the reference's words, which name the kind ("standard", "tiered").
Result<InstanceSize> read_instance_size(std::string_view kind, std::string_view text);

/// capacity_options() with the disks of the settings, and the units that these get.
Result<CapacityOptions> resolved_capacity_options(Cluster& cluster, const HspaceSettings& settings);

/// hspace --nodes-for: how many nodes like that of the last --add-node are needed. Returns the exit
/// status.
Exit tell_nodes_needed(const HspaceSettings& settings, Output& output);

// Dates of snapshots: written out, or within the names of files.

/// Days since 1970-01-01 of the first date within the text, YYYY-MM-DD or YYYYMMDD, where no other
/// digits stand around it; a time of day may follow as THH:MM, THHMM, _HHMM or -HHMM. None: no
/// date.
std::optional<double> find_date(std::string_view text);

/// "2026-11-28".
std::string date_text(std::int64_t day);

}  // namespace ballast::ganeti::cli
