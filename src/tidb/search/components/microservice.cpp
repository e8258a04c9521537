// SPDX-License-Identifier: BSD-2-Clause
// The PD microservices TSO and Scheduling. Each has one primary and needs no quorum.
#include "ballast/tidb/search/basis/versions.hpp"
#include "rules.hpp"

namespace ballast::tidb {
namespace {

class MicroserviceRules final : public ComponentRules {
 public:
  using ComponentRules::ComponentRules;

  bool before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) override {
    if (live.pods.size() < 2) {
      step.risks.push_back(fmt::format(
          "it is the only {} pod, so the service is down while it restarts", row_.title));
    } else if (parse_version(spec.version) >= parse_version("v8.3.0")) {
      const LivePod& successor = &pod == &live.pods.back() ? live.pods.front() : live.pods.back();
      step.substeps.push_back(
          fmt::format("if this member is the primary: transfer the primary to {}", successor.name));
    }
    step.substeps.push_back(release_pod(live, pod.ordinal));
    step.waits.push_back(ready_wait(
        fmt::format("pod {} is Ready and a member of the {} service", pod.name, row_.title)));
    return true;
  }

  bool restart_instance(const InstanceRef& /*instance*/, Line& step) override {
    if (component_ == Component::Tso)
      step.substeps.emplace_back(
          "if this member is the primary: transfer the primary to another member");
    return true;
  }
};

}  // namespace

std::unique_ptr<ComponentRules> microservice_rules(Simulation& simulation, Component component) {
  return std::make_unique<MicroserviceRules>(simulation, component);
}

}  // namespace ballast::tidb
