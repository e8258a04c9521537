// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/workloads.hpp"

#include <map>
#include <set>
#include <string>

#include "core/collect.hpp"
#include "operators/input/object_health.hpp"
#include "tidb/checks/rules.hpp"
#include "tidb/model/volumes.hpp"

namespace ballast::tidb {
namespace {

kube::Workload workload_of(const Input& input, const SetSpec& spec, const LiveSet* set,
                           const std::shared_ptr<const kube::Admission>& admission) {
  kube::Workload workload{spec.statefulset, database_pod(input.desired, spec).manifest, admission};
  if (set == nullptr) return workload;
  workload.running = mapped(set->pods, &LivePod::name);
  workload.former = database_pod(input.desired, set->spec).manifest;
  return workload;
}

/// What the steps ask of the API server for one set.
struct Submissions {
  std::set<std::string> added;  ///< pods
  bool has_new_pods = false;    ///< with the desired template
  bool has_old_pods = false;    ///< with the running template
  bool has_claims = false;
};

}  // namespace

std::shared_ptr<const kube::Workload> running_workload(const Input& input, const LiveSet& set) {
  const auto& health = input.live.object_health;
  if (!health || !health->admission) return nullptr;
  kube::Workload workload = workload_of(input, set.spec, &set, health->admission);
  workload.is_evicted = true;
  return std::make_shared<const kube::Workload>(std::move(workload));
}

std::vector<kube::Workload> started_workloads(
    const Input& input, const std::vector<Line>& steps,
    const std::shared_ptr<const kube::Admission>& admission) {
  if (!admission) return {};
  std::map<std::pair<std::optional<Component>, std::string>, Submissions> by_set;
  for (const Line& step : steps) {
    Submissions& own = by_set[{step.component, step.set}];
    const bool adds = step.action == Action::ScaleOut || step.action == Action::FailoverReplace;
    const bool restarts = step.action == Action::RestartPod;
    own.has_new_pods |= adds || restarts;
    own.has_claims |= adds || step.action == Action::ExpandVolume;
    // Operator v1 adds pods before it changes their template, and then restarts them.
    own.has_old_pods |= restarts && own.added.contains(step.object);
    if (adds) own.added.insert(step.object);
  }

  std::vector<kube::Workload> workloads;
  for (const SetSpec& spec : all_sets(input.desired)) {
    const Submissions own = lookup(by_set, {spec.component, spec.name});
    if (!own.has_new_pods && !own.has_claims) continue;
    const LiveSet* set = input.live.find(spec.component, spec.name);
    if (own.has_old_pods && set != nullptr) {
      workloads.push_back(workload_of(input, set->spec, set, admission));
      workloads.back().name += " (which scales out before its template changes)";
    }

    kube::Workload& workload = workloads.emplace_back(workload_of(input, spec, set, admission));
    if (!own.has_new_pods) workload.manifest = {};
    if (own.has_claims)
      workload.claim_bytes = mapped(claim_templates_of(spec), &kube::ClaimRequest::bytes);
  }
  return workloads;
}

}  // namespace ballast::tidb
