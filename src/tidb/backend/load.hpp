// SPDX-License-Identifier: BSD-2-Clause
// Loads a cluster from inputs that are parsed already.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "operators/input/map_reader.hpp"
#include "operators/input/sources.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::operators {
struct StateSource;
}

namespace ballast::tidb {

/// All texts of a run with their names, and what the command line says about reading them.
struct LoadRequest {
  std::vector<SourceText> current;
  std::vector<SourceText> desired;
  std::vector<SourceText> kube;
  std::vector<SourceText> pd;
  std::vector<SourceText> nodes;
  std::vector<SourceText> volumes;
  std::vector<std::string> sets;    // --set PATH=VALUE
  std::vector<std::string> orders;  // --order COMPONENT=a,b
  std::string cluster;
  std::string object_name;
  std::string ns;
  std::optional<DefaultName> default_name;
  ConfigMapName config_map = ConfigMapName::StatefulSet;
  bool advanced_statefulset = false;
  Profile profile = Profile::V16;
  bool profile_given = false;
  std::optional<std::int64_t> max_replicas;
  std::string operator_version{};  ///< empty: as the pods show it
  bool is_one_capture = false;     ///< the kubectl plugin read all inputs in one run
  bool is_accepted = false;        ///< the plugin has checked the desired manifests with the CRD
  std::optional<Time> now{};       ///< --now; inputs from long before it are outdated
  std::optional<Time> saved_at{};  ///< when the kubectl plugin read the inputs
  /// What the command line says instead of the operator's Deployment: the names of the flags whose
  /// values are in PlanOptions, and the feature gates.
  std::set<std::string> given_flags{};
  std::map<std::string, bool> given_features{};
};

/// The options of `request` that select the cluster.
SpecOptions selection_of(const LoadRequest& request);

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

/// Reads, merges and validates both sides. The error is everything that is wrong, sorted.
tl::expected<Loaded, std::vector<Diagnostic>> load(const LoadRequest& request);

/// The two sides exchanged: from the wished state, all of it running well, back to the current one.
/// What runs now does not count but for nodes and volumes. Without a current side: an error.
tl::expected<Loaded, std::vector<Diagnostic>> load_way_back(const LoadRequest& request);

/// Like load(), or with `is_way_back` like load_way_back(). It ignores the texts of the request.
/// All inputs must have been readable.
tl::expected<Loaded, std::vector<Diagnostic>> load_inputs(const operators::InputSet& inputs,
                                                          const LoadRequest& request,
                                                          bool is_way_back = false);

/// Reads only the manifests again, and takes the running state from `base`. The request may differ
/// from that of `base` in further assignments, which must not adopt any running pod.
tl::expected<Loaded, std::vector<Diagnostic>> load_edit(const operators::InputSet& inputs,
                                                        LoadRequest request, const Loaded& base);

struct PdCluster {
  Loaded loaded{};
  std::string url;  ///< of a PD member
};

/// For inputs that have nothing but the output of pd-ctl.
tl::expected<PdCluster, std::vector<Diagnostic>> load_pd_output(const operators::InputSet& inputs,
                                                                const LoadRequest& request);

/// The hosts of such a state that the names stand for. A name may also be a store's label `host`.
std::vector<std::string> hosts_named(const Live& live, const std::vector<std::string>& names);

}  // namespace ballast::tidb
