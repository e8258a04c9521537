// SPDX-License-Identifier: BSD-2-Clause
// Whether the pod that replaces a stopped one can start.
//
// A controller deletes the old pod before it submits the new one, and Kubernetes never judges a
// running pod again. So a LimitRange, a Pod Security level, a quota or a taint that is newer than
// the pod shows its effect only when the pod is gone. Successors::obstacles() takes the new pod
// through the same stages as Kubernetes:
//
//  1. LimitRanges add their defaults, and check the result.
//  2. Pod Security checks the level that the namespace enforces.
//  3. ResourceQuotas check that the amounts are stated and free.
//  4. The filters of kube-scheduler look for a node, with the requests from the first stage.
//
// Webhooks are not run. If the running pods have a setting that their template lacks, a webhook is
// assumed to add it again. For a toleration that assumption is stated, because one can also be
// added to a running pod by hand.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "kube/admission.hpp"
#include "kube/limit_range.hpp"
#include "kube/scheduler.hpp"

namespace ballast::kube {

/// The pods that a controller creates from one template.
struct Workload {
  std::string name;    ///< for messages
  doc::Tree manifest;  ///< with the operator's own containers; null if only PVCs are requested
  std::shared_ptr<const Admission> admission;  ///< not null
  std::vector<std::string> running{};          ///< the names of its present pods
  doc::Tree former{};                          ///< their template; null if there are none
  std::vector<std::int64_t> claim_bytes{};     ///< of the PVCs that are created or expanded
  /// The pods only return. For an edit, the caller compares the whole plan with the free quota.
  bool is_evicted = false;
};

/// Where a volume that the inputs lack is taken to be.
enum class UnknownVolumes : std::uint8_t { Anywhere, OnTheirNode };

struct Successor {
  const Workload* workload = nullptr;  ///< null if it is not known, or if nothing restricts it
  /// The stopped pod. Null if it is not known, or if a Scheduler follows it through a plan.
  const PodRules* stopped = nullptr;
  /// What its controller builds instead. Null if it is not known.
  const PodRules* recreated = nullptr;
  UnknownVolumes unknown_volumes = UnknownVolumes::Anywhere;
};

struct StartObstacle {
  enum class Stage : std::uint8_t { Admission, Quota, Scheduling };

  Stage stage;
  std::string text;
  std::string fix{};  ///< empty if the inputs cannot decide; `text` is then what must be assumed

  [[nodiscard]] bool is_certain() const { return !fix.empty(); }
};

class Successors {
 public:
  /// `state` has the nodes as they are when the new pods start.
  explicit Successors(SchedulingState state = {});

  /// Empty if the pod starts. The workload must outlive this object.
  std::vector<StartObstacle> obstacles(const Successor& successor);

 private:
  struct Admitted {
    std::vector<StartObstacle> obstacles;
    std::vector<DefaultRequest> defaults;
  };

  static Admitted admit(const Workload& workload);
  [[nodiscard]] PodRules pod_after(const PodRules& stopped,
                                   std::span<const DefaultRequest> defaults) const;
  [[nodiscard]] std::vector<std::size_t> neighbours_of(std::size_t node) const;
  /// Why no node accepts the pod; empty if one does.
  std::string placement_failure(const PodRules& stopped, std::span<const DefaultRequest> defaults,
                                UnknownVolumes unknown);

  /// The assumption about a toleration that `pod` cannot do without, but its successor lacks.
  std::optional<StartObstacle> lost_toleration(PodRules pod, const Successor& successor,
                                               std::span<const DefaultRequest> defaults);

  SchedulingState places_;  ///< only the nodes and the namespaces
  std::map<std::string, std::size_t> node_index_;
  /// The nodes of each value of each label that an anti-affinity uses.
  std::map<std::pair<std::string, std::string>, std::vector<std::size_t>> domains_;
  Scheduler scheduler_;
  std::vector<NodeLoad> loads_;
  std::map<const Workload*, Admitted> admitted_;
};

}  // namespace ballast::kube
