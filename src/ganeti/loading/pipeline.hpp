// SPDX-License-Identifier: BSD-2-Clause
// From what a backend read to a cluster that can be searched: utilisation, tags, attaching,
// statistics, checks.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

struct PipelineOptions {
  std::vector<Utilisation> utilisation;
  bool ignore_dynamic = false;
  std::vector<std::string>
      exclusion_prefixes;  ///< from the command line, without the colon that is appended
  std::vector<std::string> selected_instances;
  std::vector<std::string> excluded_instances;
  std::int64_t static_kvm_memory = 4096;
  std::vector<StorageKey> default_storage;  ///< --default-storage TYPE=KEY
  bool ignore_storage = false;
  /// Measured loads (MonD): called once all nodes are finished, before the memory statistics. May
  /// be empty.
  std::function<Status(Snapshot&)> measured_loads;
  /// Sets Node::has_crashed, and gives stopped instances their Instance::hidden_status.
  bool recovers = false;
};

/// Runs the whole pipeline in place. The warnings are the reference's messages about inconsistent
/// figures ("node n1 is missing 12 MB ram and 0 GB disk"), in the order in which they are shown
/// (reverse node order). Errors: unknown instances of the two lists. Running it again on its result
/// attaches every instance twice, unless the nodes are first put into their initial_state().
Result<std::vector<std::string>> run_pipeline(Snapshot& snapshot, const PipelineOptions& options);

/// Exclusion and desired-location tags of an instance that is not in the snapshot, by the same
/// rules. Its tags must be among the symbols (a backend adds those of a request before the pipeline
/// runs).
void set_request_tags(const Cluster& cluster, Instance& instance);

/// Applied by the tools after loading. Names resolve like instances: exact, else unique "NAME."
/// prefix. The error lists the bad names in reverse order of the command line (reference text,
/// without "Error: ").
Status set_offline(Snapshot& snapshot, const std::vector<std::string>& names);
void set_min_disk(Snapshot& snapshot, double ratio);
void set_max_cpu(Snapshot& snapshot, double ratio);

/// --reserve [TYPE/KEY=]SIZE|largest
struct Reserve {
  std::optional<StorageKey>
      unit;  ///< none: every unit, or the node's disk where there is no storage
  std::optional<std::int64_t>
      size_mib;  ///< none: "largest", the largest single disk of the group that asks for the unit
};
/// For each unit the last reserve that names it counts, else the last one without a unit. Fails for
/// a unit that no node has.
Status set_reserves(Snapshot& snapshot, const std::vector<Reserve>& reserves);

// The steps of run_pipeline that have a file of their own.

/// Exclusion, location and migration tags of instances and nodes. Symbols of an earlier run stay
/// known; their ids may change.
void set_tags(Snapshot& snapshot, const std::vector<std::string>& exclusion_prefixes);

/// Units, capacities and the unit of each disk.
void set_storage(Snapshot& snapshot, const PipelineOptions& options);

/// Attaches every instance to its nodes and finishes the nodes: peers, policy limits, split
/// instances.
void attach_instances(Snapshot& snapshot);

}  // namespace ballast::ganeti
