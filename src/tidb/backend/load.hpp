// SPDX-License-Identifier: BSD-2-Clause
// Loads a cluster from inputs that are parsed already.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "operators/input/map_reader.hpp"
#include "operators/input/sources.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/options.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::operators {
struct StateSource;
}

namespace ballast::tidb {

/// What selects the cluster among the documents.
SpecOptions selection_of(const operators::Selection& selection, const Options& options);

struct OperatorFlags;

struct Loaded {
  std::optional<ClusterSpec> current;
  ClusterSpec desired;
  Live live;
  Documents current_documents;
  Documents desired_documents;  // patch and --set applied
  NameStyle style;
  Profile profile = Profile::V16;
  std::int64_t max_replicas = 3;
  PerComponent<std::vector<std::string>> order;
  std::vector<CodedText> assumptions = {};  ///< about invalid values in stored files
  /// When the inputs were collected. None if no input has a clock or a heartbeat.
  std::optional<Time> collected{};
  std::shared_ptr<const operators::StateSource> source{};  ///< for writing the next state
  std::shared_ptr<const OperatorFlags> operator_flags{};   ///< may be null
};

/// Reads, merges and validates both sides. The error is everything that is wrong, sorted. All
/// inputs must have been readable, and `selection` must include what a capture says.
std::expected<Loaded, std::vector<Diagnostic>> load_inputs(const operators::InputSet& inputs,
                                                           const operators::Selection& selection,
                                                           const Options& options);

/// Reads only the manifests again, and takes the running state from `base`. The selection may
/// differ from that of `base` in further assignments, which must not adopt any running pod.
std::expected<Loaded, std::vector<Diagnostic>> load_edit(const operators::InputSet& inputs,
                                                         const operators::Selection& selection,
                                                         Options options, const Loaded& base);

struct PdCluster {
  Loaded loaded{};
  std::string url;  ///< of a PD member
};

/// For inputs that have nothing but the output of pd-ctl.
std::expected<PdCluster, std::vector<Diagnostic>> load_pd_output(
    const operators::InputSet& inputs, const operators::Selection& selection,
    const Options& options);

/// The hosts of such a state that the names stand for. A name may also be a store's label `host`.
std::vector<std::string> hosts_named(const Live& live, const std::vector<std::string>& names);

}  // namespace ballast::tidb
