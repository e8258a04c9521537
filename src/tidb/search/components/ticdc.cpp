// SPDX-License-Identifier: BSD-2-Clause
// Before a TiCDC pod stops, its capture resigns ownership and hands its tables to the other
// captures.
#include "ballast/tidb/search/basis/versions.hpp"
#include "rules.hpp"

namespace ballast::tidb {
namespace {

class TicdcRules final : public ComponentRules {
 public:
  explicit TicdcRules(Simulation& simulation) : ComponentRules(simulation, Component::Ticdc) {}

  [[nodiscard]] bool calls_leaving_pod() const override { return true; }

  bool before_remove(LiveSet& /*live*/, const LivePod& pod, Line& step) override {
    drain_capture(pod, step);
    return true;
  }

  bool before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) override {
    // While the set scales to 0, Kubernetes restarts the pods without the operator.
    if (spec.replicas == 0) return ComponentRules::before_restart(spec, live, pod, step);
    const LiveSet* before = initial(spec.name);
    if (before == nullptr || supports_drain(before->spec.version, spec.version)) {
      drain_capture(pod, step);
      if (&pod != &live.pods.front())
        step.substeps.emplace_back(
            "make the next lower capture resign ownership, so that an upgraded one takes over");
    } else {
      journal_.warn("W-TICDC-NO-DRAIN", live.statefulset,
                    fmt::format("the operator does not drain captures in an upgrade from {} to {}, "
                                "so replication stalls at each restart",
                                before->spec.version, spec.version));
    }
    step.substeps.push_back(release_pod(live, pod.ordinal));
    step.waits.push_back(
        ready_wait(fmt::format("pod {} is Ready and its capture is registered", pod.name)));
    return true;
  }

  void remove_instance(const InstanceRef& /*instance*/, Line& step) override {
    step.substeps.emplace_back("resign ownership and drain the capture");
  }

  bool restart_instance(const InstanceRef& instance, Line& step) override {
    remove_instance(instance, step);
    return true;
  }

 private:
  /// Draining across versions needs v6.3.0 or later and a jump of less than two major versions.
  static bool supports_drain(std::string_view from, std::string_view to) {
    const auto running = parse_version(from);
    const auto desired = parse_version(to);
    if (!running || !desired || running == desired) return true;
    return running >= parse_version("v6.3.0") && desired->front() < running->front() + 2;
  }

  void drain_capture(const LivePod& pod, Line& step) const {
    if (!pod.ready) {
      step.substeps.emplace_back(
          "wait for gracefulShutdownTimeout (default 10 min), because the capture does not "
          "respond");
    } else if (pod_count() > 1) {
      step.substeps.emplace_back(
          "resign ownership and drain the capture, for at most gracefulShutdownTimeout (default 10 "
          "min)");
    } else {
      step.risks.emplace_back("it is the only capture, so changefeeds stop while it is down");
    }
  }
};

}  // namespace

std::unique_ptr<ComponentRules> ticdc_rules(Simulation& simulation) {
  return std::make_unique<TicdcRules>(simulation);
}

}  // namespace ballast::tidb
