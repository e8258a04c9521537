// SPDX-License-Identifier: BSD-2-Clause
// The parts of a pod that decide where kube-scheduler may place it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "kube/objects.hpp"

namespace ballast::kube {

using Labels = std::map<std::string, std::string>;
/// Amounts by resource name. "cpu" is in millicores, all others are in whole units.
using Resources = std::map<std::string, std::int64_t>;

struct Requirement {
  enum class Op : std::uint8_t { In, NotIn, Exists, DoesNotExist, Gt, Lt };
  std::string key;
  Op op = Op::In;
  std::vector<std::string> values;
};
/// Matches if all requirements hold, so an empty selector matches everything.
using Selector = std::vector<Requirement>;

struct NodeTerm {
  Selector labels;
  Selector fields{};  ///< the only field is metadata.name
};

struct Toleration {
  std::string key;      ///< empty with `exists`: every key
  bool exists = false;  ///< otherwise the values must be equal
  std::string value;
  std::string effect;  ///< empty: every effect
};

/// The pods that an affinity term or a spread constraint counts.
struct PodTerm {
  std::string topology_key;
  std::optional<Selector> selector;       ///< none: matches no pod
  std::vector<std::string> namespaces{};  ///< without `namespace_selector`, empty is the pod's own
  std::optional<Selector> namespace_selector{};
  std::vector<std::string> match_label_keys{};
  std::vector<std::string> mismatch_label_keys{};
};

/// A topology spread constraint.
struct SpreadConstraint {
  PodTerm term;
  std::int64_t max_skew = 1;
  std::int64_t min_domains = 1;
  bool honors_node_affinity = true;
  bool honors_taints = false;
};

struct HostPort {
  std::int64_t port = 0;
  std::string protocol;
  std::string address;  ///< empty: all addresses
};

/// A claim that a pod mounts. If a PersistentVolumeClaim of this name exists, it takes precedence.
struct ClaimRequest {
  std::string name;
  std::optional<std::string> storage_class{};  ///< none: the default StorageClass
  std::int64_t bytes = 0;
  Selector selector{};
  std::vector<std::string> access_modes{};
  bool is_block = false;
  /// The node on which a pod has already mounted this claim. It locates a local volume that is
  /// missing from the input.
  std::string mounted_on{};
};

/// The rules that only influence the score of a node.
struct Preferences {
  template <class Term>
  struct Weighted {
    Term term;
    std::int64_t weight = 1;
  };

  std::vector<Weighted<NodeTerm>> nodes{};
  std::vector<Weighted<PodTerm>> pods{};   ///< an anti-affinity has a negative weight
  std::vector<SpreadConstraint> spread{};  ///< those with ScheduleAnyway
  /// A pod without any spread constraint is spread by default, among the pods that its Services and
  /// its StatefulSet select. Either these are its group, or the selector finds them.
  bool is_spread_by_group = false;
  std::optional<Selector> service_selector{};
};

struct PodRules {
  std::string name;
  std::string name_space;
  Labels labels;
  /// Where the pod runs. For a pod that is being scheduled, the node to try first.
  std::string node;
  /// Pods of one nonempty group are spread over the nodes if no rule says otherwise.
  std::string group;
  bool is_terminating = false;
  Resources requests;  ///< including init containers, sidecars and overhead
  Labels node_selector;
  std::vector<NodeTerm> node_terms;  ///< one must match, unless there are none
  std::vector<Toleration> tolerations;
  std::vector<PodTerm> affinity;
  std::vector<PodTerm> anti_affinity;
  std::vector<SpreadConstraint> spread;
  std::vector<HostPort> ports;
  std::vector<ClaimRequest> claims;
  std::string scheduler;
  std::string priority_class;
  std::vector<std::string> unchecked;  ///< rules that are not modelled, such as "resourceClaims"
  bool is_ready = true;
  bool is_pending = false;
  /// The kind of its controller. Empty if it has none, and none if the input does not say.
  std::optional<std::string> controller{};
  Preferences preferences{};
  /// For each request that a default has raised, the name of the LimitRange.
  std::map<std::string, std::string> defaulted_by{};
  bool has_empty_dir = false;  ///< an eviction deletes the data in such a volume
};
using PodPointer = std::shared_ptr<const PodRules>;

/// Reads a PodSpec, of a running pod or of a template. A limit without a request counts as the
/// request.
PodRules read_pod_rules(const doc::Tree& pod_spec);
/// Reads a LabelSelector; none if it is absent.
std::optional<Selector> read_selector(const doc::Tree* selector);
/// Reads nodeSelectorTerms.
std::vector<NodeTerm> read_node_terms(const doc::Tree* terms);
/// Reads the spec of a PersistentVolumeClaim.
ClaimRequest read_claim_request(std::string name, const doc::Tree& spec);

/// The amount of one resource; 0 if it is not listed.
std::int64_t amount_of(const Resources& resources, const std::string& name);
bool selects(const Selector& selector, const Labels& labels);
/// True if there are no terms.
bool selects(const std::vector<NodeTerm>& terms, const Machine& node);
bool tolerates(const std::vector<Toleration>& tolerations, const Taint& taint);
/// The first NoSchedule or NoExecute taint that is not tolerated, or null.
const Taint* untolerated_taint(const Machine& node, const std::vector<Toleration>& tolerations);
/// Whether the node matches both nodeSelector and the required node affinity.
bool matches_node_affinity(const Machine& node, const PodRules& pod);
/// Why the pod cannot run on the node even if the node is empty; empty if it can.
std::string node_mismatch(const Machine& node, const PodRules& pod);

}  // namespace ballast::kube
