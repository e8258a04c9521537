// SPDX-License-Identifier: BSD-2-Clause
// The objects of a cluster that kube-scheduler looks at.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "kube/pod_rules.hpp"

namespace ballast::kube {

struct PersistentVolume {
  std::string name;
  std::string storage_class;
  std::int64_t bytes = 0;
  bool available = true;
  std::string claim;  ///< the claim that it is bound to or reserved for
  std::string claim_namespace;
  std::vector<NodeTerm> node_terms;  ///< empty: every node can mount it
  Labels labels;
  std::vector<std::string> access_modes;  ///< empty: not known, so every mode is accepted
  bool is_block = false;
  bool is_retained = true;  ///< false if the reclaim policy is Delete or Recycle
  bool is_deleted{};
};

struct ExistingClaim {
  std::string name_space;
  ClaimRequest request;
  std::string volume;  ///< empty: not bound
};

struct StorageClass {
  std::string name;
  bool is_default = false;
  bool provisions = true;  ///< false for kubernetes.io/no-provisioner
  bool waits_for_pod = true;
  std::vector<NodeTerm> allowed_topologies{};
  std::string created{};  ///< of several default classes, the newest applies
};

/// A PodDisruptionBudget.
struct DisruptionBudget {
  ObjectMeta meta;
  // Each is a number of pods or a percentage, as it is written. It is empty if it is not set.
  std::string min_available;
  std::string max_unavailable;
  std::optional<Selector> selector;  ///< none: it selects no pod
  bool evicts_unhealthy = false;     ///< its unhealthyPodEvictionPolicy is AlwaysAllow
  // These two come from the status, unless that is missing or outdated.
  std::optional<std::int64_t> allowed{};
  std::optional<std::int64_t> expected_pods{};

  /// How many of `all` pods must be available.
  [[nodiscard]] std::int64_t least_of(std::int64_t all) const;
};

struct SchedulingState {
  std::vector<Machine> nodes;
  std::vector<PodPointer> pods;         ///< those that have a node and have not finished
  std::vector<PodPointer> daemon_sets;  ///< their templates
  std::vector<PersistentVolume> volumes;
  std::vector<ExistingClaim> claims;
  std::vector<StorageClass> classes;  ///< empty: not known
  std::map<std::string, Labels> namespaces;
  std::vector<DisruptionBudget> budgets{};

  /// Adds a Node, Pod, DaemonSet, PersistentVolume, PersistentVolumeClaim, StorageClass,
  /// Namespace or PodDisruptionBudget. Other kinds are skipped.
  void add(const doc::Tree& object);
  void append(const SchedulingState& other);
};

/// A copy of a Pod, Node or PersistentVolume without the large fields that no planner reads. For a
/// Pod, only the fields that SchedulingState::add reads are kept, so use it for unrelated pods.
doc::Tree trimmed_object(const doc::Tree& object);

}  // namespace ballast::kube
