// SPDX-License-Identifier: BSD-2-Clause
// Pump stores binlogs. The operator takes a node offline before it removes the pod, but it leaves
// restarts to the StatefulSet controller.
#include "rules.hpp"

namespace ballast::tidb {
namespace {

class PumpRules final : public ComponentRules {
 public:
  explicit PumpRules(Simulation& simulation) : ComponentRules(simulation, Component::Pump) {}

  /// TiDB waits for Pump only while the spec has it.
  [[nodiscard]] bool is_available() const override {
    return !is_in_spec() || ComponentRules::is_available();
  }

  bool before_remove(LiveSet& /*live*/, const LivePod& pod, Line& step) override {
    step.substeps.emplace_back("take the Pump node offline");
    step.waits.push_back(wait_for(fmt::format("Pump node {} is offline", pod.name), "offline"));
    warn_if_last(pod);
    return true;
  }

  bool before_restart(const SetSpec& /*spec*/, LiveSet& /*live*/, LivePod& pod,
                      Line& step) override {
    step.partition = 0;
    step.substeps.emplace_back("the StatefulSet controller restarts the pod");
    step.waits.push_back(ready_wait(fmt::format("pod {} is Ready", pod.name)));
    warn_if_last(pod);
    return true;
  }

 private:
  void warn_if_last(const LivePod& pod) {
    if (pod_count() < 2)
      journal_.warn("W-PUMP-SINGLE", pod.name,
                    "this is the last Pump pod, so TiDB cannot write binlogs while it is down");
  }
};

}  // namespace

std::unique_ptr<ComponentRules> pump_rules(Simulation& simulation) {
  return std::make_unique<PumpRules>(simulation);
}

}  // namespace ballast::tidb
