// SPDX-License-Identifier: BSD-2-Clause
// The options and the run of hcheck.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/plan_output.hpp"
#include "ganeti/allocate/what_if.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/snapshot.hpp"
#include "report/document.hpp"
#include "report/document_page.hpp"

namespace ballast::ganeti::cli {

// What hcheck says about the groups, for people and for scripts.

/// Before or after the simulated rebalancing.
enum class Stage { Initial, Final };

/// "N1_FAIL", "Nodes not N+1 happy"
struct HealthCheckWords {
  std::string_view key;
  std::string_view label;
};

/// The blocks of all groups. They end in the middle of the first group that is incomplete, before
/// the line that cannot be told.
std::string group_blocks(const Cluster& cluster, std::span<const GroupHealth> groups, Stage stage);
/// The sums and the verdict, which is the initial one at both stages, as in the reference.
std::string cluster_block(std::span<const GroupHealth> groups, bool needs_rebalancing, Stage stage);

/// The same as lines HCHECK_KEY=VALUE.
std::string group_uuid_lines(const Cluster& cluster);
std::string group_lines(std::span<const GroupHealth> groups, Stage stage);
std::string cluster_lines(std::span<const GroupHealth> groups, bool needs_rebalancing, Stage stage);

/// The first instance of the parts that hcheck cannot judge, since its secondary node is missing:
/// our line where the reference dies.
std::string incomplete_line(const Cluster& cluster, const State& state,
                            std::span<const Part> parts);

// The options of hcheck and of hscan that no other tool has.

struct HcheckSettings : Settings {
  struct Own {
    bool no_simulation = false;
    bool doctor = false;
    std::vector<std::string> what_if;  ///< "node=NAME", "group=NAME", "unit=TYPE/KEY@NODE"
  } tool;
};

struct HscanSettings : Settings {
  struct Own {
    std::string output_folder = ".";
  } tool;
};

// The run of hcheck: the checks, the simulated rebalancing, the checks again, and what is printed
// of them.

class HealthRun {
 public:
  /// Both must outlive the run.
  HealthRun(const Snapshot& snapshot, const HcheckSettings& settings);

  /// Says what the reference says and, where storage counts, the tables of units. An exit status
  /// where the reference would have died.
  OrExit<void> report(Output& output);

  // Valid after report().
  [[nodiscard]] const std::vector<Part>& parts() const { return parts_; }
  [[nodiscard]] const std::vector<GroupHealth>& initial() const { return initial_; }
  [[nodiscard]] const std::vector<GroupHealth>& final() const { return final_; }
  [[nodiscard]] bool needs_rebalancing() const { return needs_rebalancing_; }
  /// Of administrators, in words; those with a price are left out.
  [[nodiscard]] std::vector<std::string> broken(Stage stage) const;
  /// The storage units, or the nodes without any, that have less free space than --min-disk.
  [[nodiscard]] std::int64_t below_min_disk(Stage stage) const;
  /// None: nothing was simulated.
  [[nodiscard]] const std::optional<Rebalancing>& rebalancing() const { return rebalancing_; }

 private:
  [[nodiscard]] bool is_silent() const;
  [[nodiscard]] const State& state_at(Stage stage) const;
  OrExit<void> say_initial(Output& output);
  OrExit<void> say_final(Output& output);
  void say_groups(std::span<const GroupHealth> groups, Stage stage, Output& output) const;
  [[nodiscard]] int fail_as_incomplete(Output& output) const;
  [[nodiscard]] std::string unit_tables() const;

  const Snapshot& snapshot_;
  const HcheckSettings& settings_;
  std::vector<Part> parts_;
  std::vector<GroupHealth> initial_;
  std::vector<GroupHealth> final_;
  std::optional<Rebalancing> rebalancing_;
  bool needs_rebalancing_ = false;
};

struct BadNodes {
  std::vector<NodeId> nodes;       ///< online, not N+1 happy; in index order
  std::size_t instance_count = 0;  ///< distinct primaries and secondaries on them
};
BadNodes bad_nodes(const Cluster& cluster, const State& state, std::span<const NodeId> nodes);

/// Instances whose primary and secondary node belong to different groups, in index order.
std::vector<InstanceId> split_instances(const Cluster& cluster, const State& state);

// The --json forms of hinfo and hcheck.

/// What there is: groups, units, nodes, instances, the metrics of the score over all nodes.
report::Document info_document(const Snapshot& snapshot, const std::vector<Part>& parts,
                               const Settings& settings);

/// The checks before and after the rebalancing, per group and in all. Precondition: `run` has
/// reported.
report::Document health_document(const Snapshot& snapshot, const HealthRun& run,
                                 const HcheckSettings& settings);

/// What an answer to a what-if question is added to: options, fingerprint, headline figures.
report::Document what_if_document(const Snapshot& snapshot, const HcheckSettings& settings);

// What hcheck and hinfo found, as a page.

/// The nodes as they are and as rebalancing would leave them, and a headline with the verdict.
/// `run` has reported.
report::DocumentPage health_page(const Snapshot& snapshot, const HealthRun& run);

/// The nodes as they are; the headline asks the question.
report::DocumentPage what_if_page(const Snapshot& snapshot, const HcheckSettings& settings);

/// The nodes as they are; the headline counts what there is.
report::DocumentPage info_page(const Snapshot& snapshot);

// What hscan says of the clusters that it read.

/// One cluster's figures; memory and disk in MiB, summed over all nodes.
struct ScanFigures {
  std::size_t nodes = 0;
  std::size_t instances = 0;
  std::size_t bad_nodes = 0;      ///< online, not N+1 happy
  std::size_t bad_instances = 0;  ///< on them
  double total_mem = 0;
  std::int64_t free_mem = 0;
  double total_disk = 0;
  std::int64_t free_disk = 0;
  double score = 0;
};
/// The pipeline has run on the snapshot.
ScanFigures scan_figures(const Snapshot& snapshot);

/// Names are padded to `width`.
std::string scan_heading(std::size_t width);
std::string scan_row(std::string_view name, std::size_t width, const ScanFigures& figures);

/// The cluster's name with what no file name can hold replaced, and ".data".
std::string scan_file_name(std::string_view name);

/// The document of hscan, cluster by cluster.
class ScanDocument {
 public:
  ScanDocument();
  void add(const std::string& name, const ScanFigures& figures, const std::string& file);
  void add_failure(const std::string& name, const std::string& message);
  void add_unknown_disks(const std::string& name, const std::vector<std::string>& instances);
  /// In a form other than text: the headline names each cluster.
  [[nodiscard]] std::string rendered(Format format) const;

 private:
  report::Document document_;
  std::vector<std::string> headlines_;  ///< of the clusters that were read
  std::int64_t read_ = 0;
  std::int64_t failed_ = 0;
};

/// "the storage units of 2 instances cannot be told: a, b"
std::string unknown_disks_text(const std::vector<std::string>& instances);

}  // namespace ballast::ganeti::cli
