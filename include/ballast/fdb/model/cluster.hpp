// SPDX-License-Identifier: BSD-2-Clause
// The snapshot that is planned on.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "ballast/core/remark.hpp"
#include "ballast/fdb/model/database.hpp"
#include "ballast/fdb/model/process_group.hpp"
#include "ballast/fdb/model/spec.hpp"
#include "ballast/kube/scheduling_state.hpp"

namespace ballast::fdb {

struct RequiredAddresses {
  bool tls = false;
  bool non_tls = true;
  friend bool operator==(const RequiredAddresses&, const RequiredAddresses&) = default;
};

/// The operator's notes on the whole cluster.
struct ClusterStatus {
  Version running_version;
  bool is_configured = false;
  std::string connection_string;
  std::optional<DatabaseConfiguration> configuration;
  RequiredAddresses required;
  bool has_listen_ips = true;  ///< hasListenIPsForAllPods: start commands may name the pod's own IP
  std::vector<int> storage_densities;
  std::vector<int> log_densities;
  std::vector<ImageType> image_types;
  std::vector<std::string> work_under_way;  ///< states that the operator saw after its last success
  std::optional<PerClass<int>> counts;      ///< groups per class, which early operators noted
  bool is_reconciled = false;  ///< the operator reports that it has reconciled this generation
};

/// Which kinds of input were there. A kind that is given is complete; one that is not is assumed
/// healthy.
struct Given {
  bool status = false;  ///< the object had a status with groups
  bool pods = false;
  bool volumes = false;
  bool services = false;
  bool config_maps = false;
  bool nodes = false;
  bool database = false;
};

/// What the operator's own Deployment or pods show.
struct OperatorProcess {
  std::vector<std::string> arguments;
  /// The versions in the tags of its init containers, such as "7.3". They provide its binaries.
  std::vector<std::string> binaries;
  bool is_stopped = false;  ///< every Deployment has 0 replicas
  bool lacks_certificate = false;
  friend bool operator==(const OperatorProcess&, const OperatorProcess&) = default;
};

struct Cluster {
  std::string name;
  std::string name_space = "default";
  std::string uid;
  std::int64_t generation = 0;
  bool is_v1beta1 = false;
  ClusterSpec spec;  ///< the snapshot's own
  ClusterStatus status;
  std::vector<ProcessGroup> groups;  ///< sorted by ID, bytewise
  Database database;
  Given given;
  bool has_headless_service = false;
  std::optional<std::map<std::string, std::string>>
      config_map;  ///< data; nothing where none was given
  std::map<std::string, std::vector<std::pair<std::string, Time>>> node_taints;
  std::map<std::string, std::map<std::string, std::string>> node_labels;
  Time now = 0;
  std::vector<Remark> notes;          ///< aliases resolved, things kept but not understood
  std::vector<Remark> disagreements;  ///< between status, pods, volumes and database
  std::vector<Remark> assumptions;    ///< made while loading; every plan lists them
  std::shared_ptr<const kube::SchedulingState> scheduling;  ///< null if no nodes were given
  /// Paths in either spec that the CRD of operator 2.33 does not have, but that may have an effect.
  std::vector<std::string> unknown_fields;
  /// The paths that the edit adds and the API server rejects, each with advice on the real name.
  std::map<std::string, std::string> rejected_fields{};
  /// All other paths in either spec that the CRD does not have.
  std::vector<std::string> dropped_fields{};
  std::optional<OperatorProcess> operator_process{};  ///< nothing if it was not given

  [[nodiscard]] const ProcessGroup* find(std::string_view id) const;
  /// The name that the headless service gives to a pod.
  [[nodiscard]] std::string dns_name(const std::string& pod, const Routing& routing) const {
    return pod + "." + name + "." + name_space + ".svc." + routing.dns_domain;
  }
};

/// Whether the group's pod is so new that its processes are still expected to start.
inline bool has_starting_pod(const Cluster& snapshot, const ClusterSpec& desired,
                             const ProcessGroup& group) {
  if (!group.pod || !group.pod->created || group.pod->terminating_since) return false;
  const Pod& pod = *group.pod;
  const std::int64_t age = snapshot.now - *pod.created;
  if (age >= desired.automation.ignore_pending_seconds || !pod.unschedulable.empty()) return false;
  const bool waits = pod.phase == Phase::Pending && !pod.is_assumed;
  return waits || (pod.phase == Phase::Running && pod.is_ready && group.processes.empty() &&
                   snapshot.database.is_given);
}

}  // namespace ballast::fdb
