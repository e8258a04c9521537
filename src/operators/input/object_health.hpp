// SPDX-License-Identifier: BSD-2-Clause
// What the Kubernetes objects say about the pods, the PVCs and the operator of any database.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "doc/tree.hpp"
#include "kube/admission.hpp"
#include "operators/input/operator_scope.hpp"
#include "operators/input/state_record.hpp"

namespace ballast::operators {

/// The times are Unix seconds.
struct PodHealth {
  std::optional<std::int64_t> created;
  std::optional<std::int64_t> deleted;  ///< when its grace period ends
  std::optional<std::int64_t> crashed;  ///< when one of its containers last stopped
  bool was_oom_killed = false;
  bool cannot_start = false;  ///< it crashes, lacks its image or fits on no node
  bool is_disruption_target = false;
  bool mounts_claim = false;
  std::string waiting_reason{};  ///< of a container that does not start, such as CrashLoopBackOff
};

enum class OperatorHealth : std::uint8_t {
  NotGiven,
  NotFound,  ///< although the kubectl plugin has looked for it
  Hidden,    ///< the kubectl plugin was not allowed to look in all namespaces
  Running,
  Down,
  Elsewhere,  ///< the only operators in the input watch other clusters
};

struct ObjectHealth {
  std::map<std::string, PodHealth> pods;           ///< of the cluster's namespace
  std::map<std::string, std::string> lost_claims;  ///< "is Lost" or "is being deleted", by PVC
  std::vector<std::string> short_claims;           ///< those that are smaller than their request
  bool lists_claims = false;
  bool is_deleted = false;  ///< the custom resource
  OperatorHealth operator_health = OperatorHealth::NotGiven;
  std::string operator_text;                         ///< a clause on why it is Down or Elsewhere
  std::shared_ptr<const kube::Admission> admission;  ///< null if nothing restricts the namespace
};

/// The assumption with which the kubectl plugin records that the operator is Hidden.
CodedText hidden_operator();

/// What it means if inputs with this record and these assumptions have no operator.
OperatorHealth absent_operator(const StateRecord& record,
                               const std::vector<CodedText>& assumptions);

ObjectHealth read_object_health(const std::vector<doc::Tree>& objects,
                                const WatchedCluster& cluster, OperatorHealth if_absent);

}  // namespace ballast::operators
