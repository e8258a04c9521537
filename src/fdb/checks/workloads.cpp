// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/checks/workloads.hpp"

#include <fmt/format.h>

#include <cassert>
#include <map>

#include "fdb/checks/warnings.hpp"

namespace ballast::fdb {
namespace {

kube::Workload workload_of(const World& world, ProcessClass c,
                           const std::shared_ptr<const kube::Admission>& admission) {
  kube::Workload workload{fmt::format("class {}", name(c)), pod_manifest(world.spec, c), admission};
  for (const ProcessGroup& group : world.snapshot->groups) {
    if (group.process_class == c && group.pod) workload.running.push_back(group.pod->name);
  }
  if (!workload.running.empty()) workload.former = pod_manifest(world.snapshot->spec, c);
  return workload;
}

}  // namespace

void add_workloads(const World& world, std::vector<judge::Pod>& pods) {
  const auto& health = world.snapshot->object_health;
  if (!health || !health->admission) return;
  assert(pods.size() == world.groups.size());

  std::map<ProcessClass, std::shared_ptr<kube::Workload>> by_class;
  auto pod = pods.begin();
  for (const Member& group : world.groups) {
    auto& workload = by_class[group.process_class];
    if (!workload) {
      workload = std::make_shared<kube::Workload>(
          workload_of(world, group.process_class, health->admission));
      workload->is_evicted = true;
    }
    (pod++)->workload = workload;
  }
}

std::vector<kube::Workload> started_workloads(
    const Simulation& simulation, const std::shared_ptr<const kube::Admission>& admission) {
  if (!admission) return {};
  ClassSet with_pods = 0;
  ClassSet with_claims = 0;
  for (const TraceStep& step : simulation.steps) {
    if (step.action == Action::CreatePod) with_pods |= step.classes;
    if (step.action == Action::CreatePvc) with_claims |= step.classes;
  }

  std::vector<kube::Workload> workloads;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const ProcessClass c = class_at(i);
    if (((with_pods | with_claims) & class_bit(c)) == 0) continue;
    kube::Workload& workload = workloads.emplace_back(workload_of(simulation.world, c, admission));
    if ((with_claims & class_bit(c)) != 0)
      workload.claim_bytes = {simulation.world.spec.of(c).volume.bytes};
  }
  return workloads;
}

}  // namespace ballast::fdb
