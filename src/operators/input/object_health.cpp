// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/object_health.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "kube/objects.hpp"

namespace ballast::operators {
namespace {

PodHealth read_pod_health(const doc::Tree& pod) {
  PodHealth health;
  health.created = kube::parse_time(text_at(pod, {"metadata", "creationTimestamp"}));
  health.deleted = kube::parse_time(text_at(pod, {"metadata", "deletionTimestamp"}));
  for (const char* list : {"initContainerStatuses", "containerStatuses"}) {
    for (const doc::Tree& container : items_of(pod.at({"status", list}))) {
      const doc::Tree& last = value_at(container, {"lastState", "terminated"});
      health.was_oom_killed |= text_at(last, {"reason"}) == "OOMKilled";
      health.crashed = std::max(health.crashed, kube::parse_time(text_at(last, {"finishedAt"})));
      const std::string reason = text_at(container, {"state", "waiting", "reason"});
      if (reason.empty() || reason == "ContainerCreating" || reason == "PodInitializing") continue;
      health.cannot_start = true;
      health.waiting_reason = reason;
    }
  }
  for (const kube::Condition& one : kube::read_conditions(pod.at({"status", "conditions"}))) {
    health.cannot_start |= one.type == "PodScheduled" && !one.holds;
    health.is_disruption_target |= one.type == "DisruptionTarget" && one.holds;
  }
  health.mounts_claim = std::ranges::any_of(
      items_of(pod.at({"spec", "volumes"})),
      [](const doc::Tree& volume) { return volume.find("persistentVolumeClaim") != nullptr; });
  return health;
}

void read_claim_health(const doc::Tree& object, const std::string& name, ObjectHealth& health) {
  health.lists_claims = true;
  if (object.at({"metadata", "deletionTimestamp"}) != nullptr) {
    health.lost_claims[name] = "is being deleted";
  } else if (text_at(object, {"status", "phase"}) == "Lost") {
    health.lost_claims[name] = "is Lost";
  } else if (const kube::Claim claim = kube::read_claim(object, {});
             claim.capacity_bytes && claim.capacity_bytes < claim.request_bytes) {
    health.short_claims.push_back(name);
  }
}

bool is_failing(const OperatorPod& one) {
  const doc::Tree& status = value_at(*one.object, {"status"});
  // With maxUnavailable 1, a Deployment of one pod is Available even without that pod.
  if (status.find("unavailableReplicas") != nullptr && status.find("readyReplicas") == nullptr)
    return true;
  return std::ranges::any_of(kube::read_conditions(status.find("conditions")), [](const auto& c) {
    return !c.holds && (c.type == "Available" || c.type == "Ready" || c.type == "PodScheduled");
  });
}

void read_operator_health(const std::vector<OperatorPod>& found, const WatchedCluster& cluster,
                          ObjectHealth& health) {
  const auto report = [&](OperatorHealth state, const OperatorPod& one, const std::string& text) {
    health.operator_health = state;
    health.operator_text =
        fmt::format("the operator {} {}", text_at(*one.object, {"metadata", "name"}), text);
  };
  if (const std::string reason = found.front().exclusion_of(cluster); !reason.empty())
    return report(OperatorHealth::Elsewhere, found.front(), reason);
  health.operator_health = OperatorHealth::Running;
  // The Deployments and the pods are two witnesses, and the worse one counts.
  for (const bool is_deployment : {false, true}) {
    const auto ones =
        filtered(found, [&](const auto& one) { return one.is_deployment() == is_deployment; });
    const auto is_down = [](const OperatorPod& one) { return one.is_stopped() || is_failing(one); };
    if (ones.empty() || !std::ranges::all_of(ones, is_down)) continue;
    report(OperatorHealth::Down, ones.front(),
           ones.front().is_stopped() ? "is scaled to 0 replicas" : "is not ready");
  }
}

}  // namespace

CodedText hidden_operator() {
  return {"A-NO-DEPLOYMENTS",
          "the operator runs (listing the Deployments of all namespaces was denied)"};
}

OperatorHealth absent_operator(const StateRecord& record,
                               const std::vector<CodedText>& assumptions) {
  const std::string code = hidden_operator().code;
  if (contains(assumptions, code, &CodedText::code) ||
      contains(record.assumptions, code, &CodedText::code))
    return OperatorHealth::Hidden;
  return record.is_capture ? OperatorHealth::NotFound : OperatorHealth::NotGiven;
}

ObjectHealth read_object_health(const std::vector<doc::Tree>& objects,
                                const WatchedCluster& cluster, OperatorHealth if_absent) {
  ObjectHealth health;
  health.is_deleted = cluster.resource.at({"metadata", "deletionTimestamp"}) != nullptr;
  for (const doc::Tree& object : objects) {
    const std::string name_space = text_at(object, {"metadata", "namespace"});
    if (!name_space.empty() && !cluster.name_space.empty() && name_space != cluster.name_space)
      continue;
    const std::string kind = text_at(object, {"kind"});
    const std::string name = text_at(object, {"metadata", "name"});
    if (kind == "Pod") health.pods[name] = read_pod_health(object);
    if (kind == "PersistentVolumeClaim") read_claim_health(object, name, health);
  }
  health.admission = kube::read_admission(
      mapped(objects, [](const doc::Tree& object) { return &object; }), cluster.name_space);
  if (const std::vector<OperatorPod> found = operator_pods(objects, cluster); !found.empty()) {
    read_operator_health(found, cluster, health);
  } else {
    health.operator_health = if_absent;
  }
  return health;
}

}  // namespace ballast::operators
