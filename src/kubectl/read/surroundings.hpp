// SPDX-License-Identifier: BSD-2-Clause
// The Kubernetes objects around a cluster.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "kube/pod_rules.hpp"
#include "kube/scheduling_state.hpp"
#include "kubectl/capture.hpp"

namespace ballast::kubectl {

// The Kubernetes objects that are read once for all clusters, reduced to what scheduling needs.

inline std::string zone_of_node(const doc::Tree& node) {
  return object_label(node, "topology.kubernetes.io/zone");
}

class Surroundings {
 public:
  /// How much a planner gets. If each of many clusters got everything, time would grow
  /// quadratically.
  enum class Extent : std::uint8_t {
    Whole,
    Merged,  ///< one pod on each node stands for those that matter only through their requests
    /// Merged, and only the cluster's nodes and the emptiest others of each type. Pods that fit
    /// there also fit on all nodes, but a failure must be confirmed with all.
    Sample,
    Own  ///< only the cluster's own objects and nodes, and what admits its pods
  };

  /// Adds a reduced Pod, PVC, budget, quota, LimitRange or Namespace, and returns its key for
  /// Capture::own_objects.
  std::size_t add_object(const std::string& name_space, const doc::Tree& reduced);
  /// Likewise for an object that only its own cluster needs.
  std::size_t add_private_object();
  /// Adds a pod or the Deployment of an operator, which every planner must see.
  void add_operator(const std::string& name_space, const doc::Tree& reduced);
  void add_node(doc::Tree node);
  void add_volume(const doc::Tree& volume);
  void add_storage_class(const doc::Tree& reduced);

  /// Makes every planner get what decides about the eviction of the other pods on these nodes. Call
  /// it once all objects have been added.
  void prepare_drain(const Words& nodes, const Words& zones);

  [[nodiscard]] bool has_nodes() const { return !nodes_.empty(); }
  /// False if the cluster has a rule that looks at all nodes.
  [[nodiscard]] bool can_sample(const Capture& capture) const;
  /// Adds the objects, the nodes and the volumes.
  void add_inputs(Capture& capture, Extent extent) const;

  std::set<std::string> node_names;                            ///< from the nodes and the pods
  std::map<std::string, std::set<std::string>> nodes_by_zone;  ///< by their topology label
  std::vector<kube::Machine> control_plane;  ///< its nodes, all of which a drain must count
  kube::SchedulingState pool;  ///< for a drain or a roll: all objects that decide about evictions
  ListText pool_text;          ///< the same, for --save
  std::string cluster_uid;     ///< that of the namespace kube-system

 private:
  using Indexes = std::vector<std::size_t>;
  using Names = std::set<std::string>;

  struct Object {
    std::string name_space;  ///< empty for a cluster-scoped object
    std::string name;
    doc::Tree tree;  ///< null if only its own cluster needs it
    bool is_pod = false;
    std::string node{};
    kube::Resources requests{};
    bool is_load = false;      ///< it affects other namespaces only through its requests
    bool is_policy = false;    ///< it concerns any cluster of its namespace, as a budget does
    bool admits_pods = false;  ///< a quota, a LimitRange or a Namespace
  };
  struct Selection {
    std::set<std::size_t> objects, nodes, volumes;
  };

  [[nodiscard]] Selection everything() const;
  [[nodiscard]] Selection sample_for(const Capture& capture) const;
  [[nodiscard]] Selection own_of(const Capture& capture) const;
  /// The nodes of each type, the emptiest first. Those of a type have equal values for `keys`.
  [[nodiscard]] const std::vector<Indexes>& node_types(const Words& keys) const;

  std::vector<Object> objects_;
  Objects nodes_;
  Objects volumes_;  ///< and StorageClasses

  Names label_keys_;  ///< of the nodes
  std::map<std::string, std::size_t> node_indexes_;
  std::map<std::string, Indexes> pods_by_node_;
  std::map<std::string, Indexes> others_by_namespace_;  ///< its PVCs, and the Namespace itself
  std::map<std::string, Names> nodes_by_namespace_;
  /// The nodes of pods whose rules reach beyond their node; "" has those for all namespaces.
  std::map<std::string, Names> reaching_nodes_;
  Indexes operators_;
  Selection drained_;                                ///< see prepare_drain()
  std::map<std::string, Indexes> volumes_by_claim_;  ///< by NAMESPACE/NAME
  std::map<std::string, Indexes> free_volumes_by_host_;
  Indexes common_volumes_;
  Names volume_classes_;
  mutable std::map<Words, std::vector<Indexes>> node_types_;
};

// Which objects of a namespace belong to the cluster.

/// A controller reference decides. Without one, the labels that the operator sets do.
class Membership {
 public:
  explicit Membership(const Capture& capture);

  /// Pass the StatefulSets first, because they decide about their pods.
  bool includes(const doc::Tree& object);
  /// Every object of the cluster has one of these among its marks_of.
  [[nodiscard]] std::set<std::string> marks() const;

 private:
  [[nodiscard]] bool decide(const doc::Tree& object) const;
  [[nodiscard]] bool has_fdb_labels(const doc::Tree& object, const kube::Labels& labels) const;
  [[nodiscard]] bool has_tidb_v1_labels(const doc::Tree& object) const;

  const ClusterKind& kind_;
  std::set<std::string> names_;      ///< of the cluster, and of the TidbClusters that join it
  std::set<std::string> instances_;  ///< the values of app.kubernetes.io/instance in use
  std::map<std::string, bool> stateful_sets_;  ///< whether each one belongs to the cluster
  kube::Labels fdb_labels_;
  std::string fdb_id_label_ = "foundationdb.org/fdb-process-group-id";
};

/// The names of an object's owners and the values of its labels.
Words marks_of(const doc::Tree& object);

}  // namespace ballast::kubectl
