// SPDX-License-Identifier: BSD-2-Clause
// Pump stores binlogs. The operator takes a node offline before it removes the pod, but it leaves
// restarts to the StatefulSet controller.
#include "rules.hpp"
#include <algorithm>

namespace ballast::tidb {
namespace {

class PumpRules final : public ComponentRules {
 public:
  explicit PumpRules(Simulation& simulation) : ComponentRules(simulation, Component::Pump) {}

  /// TiDB waits for Pump only while the spec has it.
  [[nodiscard]] bool is_available() const override {
    return !is_in_spec() || ComponentRules::is_available();
  }

  /// Pump waits only for a component in the phase Upgrade. One that scales has not reached that
  /// phase, and new labels or annotations reach it only in the next reconcile.
  [[nodiscard]] bool overtakes() const override {
    if (!meets_earlier_upgrade() || meets_store_removal()) return false;
    for (const ComponentView& other : predecessors()) {
      if (any_set(other, [&](const SetSpec& set) {
            return !other.additions(set.name).empty() || !other.removals(set.name).empty();
          }))
        return true;
      if (any_set(other, [&](const SetSpec& set) {
            const LiveSet* live = other.running(set.name);
            return other.changes_pod_spec(set.name) || (live != nullptr && live->rolling());
          }))
        return false;
    }
    return true;
  }

  bool before_sync() override {
    if (is_racing_) {
      journal_.note("N-PUMP-ORDER",
                    "Pump does not wait for the removal of a store, so its pods may restart "
                    "earlier than shown");
    }
    return true;
  }

  [[nodiscard]] bool calls_leaving_pod() const override { return true; }

  bool before_remove(LiveSet& live, const LivePod& pod, Line& step) override {
    if (!pod.ready &&
        !journal_.block_or_wait(
            at(live.name, pod.name),
            {"B-OPERATOR-ERROR", "a Pump pod must be running to go offline", "it is not Ready"}))
      return false;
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
  template <class Predicate>
  static bool any_set(const ComponentView& component, Predicate predicate) {
    return std::ranges::any_of(component.sets(), predicate);
  }

  static bool upgrades(const ComponentView& component) {
    return any_set(component, [&](const SetSpec& set) { return component.needs_upgrade(set); });
  }

  [[nodiscard]] std::vector<ComponentView> predecessors() const {
    std::vector<ComponentView> views;
    for (const Component c : kAllComponents) {
      if (row_.upgrades_after.contains(c)) views.emplace_back(simulation_, c);
    }
    return views;
  }

  [[nodiscard]] bool meets_earlier_upgrade() const {
    return is_v16() && upgrades(*this) && std::ranges::any_of(predecessors(), upgrades);
  }

  [[nodiscard]] bool meets_store_removal() const {
    return std::ranges::any_of(predecessors(), [](const ComponentView& other) {
      return other.row().is_store() &&
             any_set(other, [&](const SetSpec& set) { return !other.removals(set.name).empty(); });
    });
  }

  void warn_if_last(const LivePod& pod) {
    if (pod_count() < 2)
      journal_.warn("W-PUMP-SINGLE", pod.name,
                    "this is the last Pump pod, so TiDB cannot write binlogs while it is down");
  }

  /// This is decided before the simulation changes the earlier components.
  const bool is_racing_ = meets_earlier_upgrade() && meets_store_removal();
};

}  // namespace

std::unique_ptr<ComponentRules> pump_rules(Simulation& simulation) {
  return std::make_unique<PumpRules>(simulation);
}

}  // namespace ballast::tidb
