// SPDX-License-Identifier: BSD-2-Clause
// TiProxy holds the client connections, and it waits for no other component.
#include "rules.hpp"

namespace ballast::tidb {
namespace {

class TiproxyRules final : public ComponentRules {
 public:
  explicit TiproxyRules(Simulation& simulation) : ComponentRules(simulation, Component::Tiproxy) {}

  bool before_sync() override {
    return !input_.desired.across_k8s || sets().empty() ||
           journal_.block(at(sets().front().get().name),
                          {"B-OPERATOR-ERROR", "a cluster with TiProxy must not set acrossK8s",
                           "the operator reports \"across k8s is not supported\""});
  }

  bool await_deletion(const LiveSet& live) override {
    return journal_.block(
        at(live.name, live.statefulset),
        {"B-OPERATOR-ERROR", "TiProxy needs statefulSetUpdateStrategy RollingUpdate to upgrade",
         "with OnDelete, operator v1.6.6 crashes in every reconcile until you delete the outdated "
         "pods"});
  }

  bool before_remove(LiveSet& live, const LivePod& pod, Line& step) override {
    step.risks.emplace_back(kRisk);
    return ComponentRules::before_remove(live, pod, step);
  }

  bool before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) override {
    if (pod_count() < 2)
      journal_.warn(
          "W-TIPROXY-SINGLE", pod.name,
          "this is the only TiProxy pod, so its clients cannot connect while it restarts");
    step.risks.emplace_back(kRisk);
    return ComponentRules::before_restart(spec, live, pod, step);
  }

  void remove_instance(const InstanceRef& /*instance*/, Line& step) override {
    step.risks.emplace_back(kRisk);
  }

 private:
  static constexpr std::string_view kRisk = "client connections through this pod are closed";
};

}  // namespace

std::unique_ptr<ComponentRules> tiproxy_rules(Simulation& simulation) {
  return std::make_unique<TiproxyRules>(simulation);
}

}  // namespace ballast::tidb
