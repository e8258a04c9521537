// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "../../../operators/input/evidence.hpp"
#include "ballast/tidb/backend/load.hpp"
#include "status_reader.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ballast::tidb {

struct KubeStatefulSet {
  std::string name;
  std::string ns;
  std::int64_t replicas = 1;
  SetStatus status;
  std::int64_t generation = 0;
  bool rolling_update = true;
  std::optional<std::int64_t> partition;
  std::optional<std::vector<std::int64_t>> slots;
  doc::Tree pod_spec;  // spec.template.spec
  doc::Tree claims;    // spec.volumeClaimTemplates
  std::string owner;   // "KIND/NAME" of its controller; empty: none
  std::string instance;
  std::string component;
  /// spec.template as operator v1 last wrote it, without the defaults of the API server.
  doc::Tree applied_template{};
};

struct KubePod {
  LivePod pod;  // ordinal not yet set
  std::string ns;
  std::string owner;  // owning StatefulSet
  std::string component;
  std::string instance;
  std::string phase;
  doc::Tree spec;  // of the pod
  std::string file;
};

struct KubeClaim {
  Claim claim;
  std::string ns;
  std::string symptom;  // the rest of a sentence about the PVC; empty if it is healthy
};

/// What `kubectl get statefulsets,pods,pvc,configmaps,services` printed, all files together.
/// Objects of other kinds are left out.
struct KubeData {
  std::vector<KubeStatefulSet> sets;
  std::vector<KubePod> pods;
  std::vector<KubeClaim> claims;
  std::vector<std::string> primaries;  ///< the TSO instances of operator v2 that are primary
  Time newest = 0;
  kube::SchedulingState scheduling;
  std::vector<doc::Tree> config_maps{};
  std::vector<doc::Tree> services{};
  std::vector<doc::Tree> objects{};  ///< of all kinds
};
KubeData read_kube(const std::vector<SourceText>& sources, operators::InputEvidence& evidence,
                   Diagnostics& errors);

struct InfraObjects {
  std::vector<doc::Tree> nodes, volumes;
};

/// --nodes: `kubectl get nodes` or the short form; its local volumes become volumes. Errors: E009,
/// E015.
/// --pvs: `kubectl get pv`. Both are written to `live`.
InfraObjects read_infra(const LoadRequest& request, Live& live, operators::InputEvidence& evidence,
                        Diagnostics& errors);

}  // namespace ballast::tidb
