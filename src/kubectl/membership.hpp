// SPDX-License-Identifier: BSD-2-Clause
// Which objects of a namespace belong to the cluster, and what is kept of the others.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "ballast/kube/scheduling_state.hpp"
#include "capture.hpp"

namespace ballast::kubectl {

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

/// The fields of a pod, a PVC or a StorageClass that decide where pods and volumes can be placed.
doc::Tree scheduling_fields(const doc::Tree& object);

}  // namespace ballast::kubectl
