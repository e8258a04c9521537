// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "../simulation/simulation.hpp"
#include "../simulation/statefulset.hpp"

namespace ballast::tidb {

/// An instance of a v2 group.
struct InstanceRef {
  const SetSpec& group;
  std::string pod;                  ///< ends in '?' if the operator has not chosen the name yet
  std::vector<std::string> marked;  ///< the other instances that are marked for deletion
};

/// What the operator does differently for one component. The defaults describe a stateless
/// component, so a subclass overrides only what differs. A hook that returns false has recorded a
/// block. A hook that gets a `step` adds its actions and waits to it.
class ComponentRules : public StatefulSetControl {
 public:
  using StatefulSetControl::StatefulSetControl;
  ComponentRules(const ComponentRules&) = delete;
  ComponentRules& operator=(const ComponentRules&) = delete;
  virtual ~ComponentRules() = default;

  [[nodiscard]] virtual bool is_healthy(const LivePod& pod) const {
    return pod.ready && pod.healthy;
  }
  /// Whether the components that depend on this one can be reconciled.
  [[nodiscard]] virtual bool is_available() const;

  /// Whether the operator changes this component before the earlier ones start their upgrades.
  [[nodiscard]] virtual bool overtakes() const { return false; }

  // Operator v1: scaling.
  /// Runs before anything else, even if the spec has not changed.
  virtual bool before_sync() { return true; }
  virtual bool before_resume(const SetSpec& /*spec*/) { return true; }
  virtual bool before_add(const LiveSet& live, Line& step) {
    return !row_.scaling_needs_sync || require_synced(live.name, step.object);
  }
  /// `batch` holds the ordinals that one reconcile removes.
  virtual bool before_scale_in(const LiveSet& /*live*/, std::span<const std::int64_t> /*batch*/) {
    return true;
  }
  virtual bool before_remove(LiveSet& live, const LivePod& pod, Line& /*step*/) {
    // The operator skips the check when it shuts down a service that the spec no longer has.
    return !row_.scaling_needs_sync || !is_in_spec() || require_synced(live.name, pod.name);
  }

  /// Whether the operator must reach a pod in order to remove it.
  [[nodiscard]] virtual bool calls_leaving_pod() const { return false; }

  // Operator v1: upgrades.
  /// Whether the operator releases the pods one by one through the partition.
  [[nodiscard]] virtual bool uses_partition() const { return row_.has_partition; }
  /// False if before_upgrade() would block for a reason that scaling may remove.
  [[nodiscard]] virtual bool can_upgrade_early(const SetSpec& /*spec*/,
                                               const LiveSet& /*live*/) const {
    return true;
  }
  virtual bool before_upgrade(const SetSpec& spec, const LiveSet& live) {
    return !row_.upgrade_needs_sync || live.pods.empty() ||
           require_synced(spec.name, live.pods.back().name);
  }
  virtual bool before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step);
  /// Runs if outdated pods are left for someone to delete.
  virtual bool await_deletion(const LiveSet& live);
  /// Runs for a pod that was restarted before the snapshot was taken, once it is healthy.
  virtual void after_restart(const SetSpec& /*spec*/, LivePod& /*pod*/) {}
  /// The rollout ends without a restart of `pods`. `has_restarted` says whether it restarted any
  /// pod.
  virtual bool end_rollout(LiveSet& /*live*/, std::span<LivePod> /*pods*/, bool /*has_restarted*/) {
    return true;
  }

  // Operator v1: failover.
  /// Records the failures that one reconcile finds, and returns the names of their sets.
  virtual std::set<std::string> fail_over() { return {}; }
  /// The failure records that the operator keeps.
  [[nodiscard]] virtual std::vector<Failure> remaining_failures(const SetSpec& spec,
                                                                const LiveSet& live) const;

  // Operator v1: warnings and notes about the desired state, and about the finished plan.
  virtual void review_spec() {}
  virtual void review_plan() {}

  // Operator v2.
  virtual bool may_remove_instance(const InstanceRef& /*instance*/) { return true; }
  virtual void remove_instance(const InstanceRef& /*instance*/, Line& /*step*/) {}
  virtual bool restart_instance(const InstanceRef& /*instance*/, Line& /*step*/) { return true; }
  /// The danger of having removed `count` instances in one reconcile; empty if there is none.
  [[nodiscard]] virtual std::string danger_of_removing(std::int64_t /*count*/) const { return {}; }

  [[nodiscard]] bool are_desired_pods_healthy(const SetSpec& spec, const LiveSet& live) const;
  /// Waits for a restarted pod, or blocks if it will not recover by itself.
  bool await_healthy(const LiveSet& live, LivePod& pod);
  /// Waits until a Ready pod has been Ready for minReadySeconds.
  void await_min_ready(const LiveSet& live, const LivePod& pod);

 protected:
  /// The operator neither scales nor upgrades some components while their status is stale.
  bool require_synced(const std::string& set, const std::string& pod);
  /// The action that lets the StatefulSet controller restart the pod.
  [[nodiscard]] std::string release_pod(const LiveSet& live, std::int64_t ordinal) const;
  /// False for failover pods.
  [[nodiscard]] bool is_desired_pod(const std::string& pod) const;
  /// Checks maxFailoverCount, and warns if `pod` is not replaced because of it.
  bool is_failover_limit_reached(const SetSpec& spec, const std::string& pod);
  /// Adds the failure record and the step that writes it.
  Line& record_failure(LiveSet& live, const std::string& pod, std::uint64_t id, std::string reason,
                       std::string detail);

 private:
  std::map<std::string, std::vector<std::string>> unreplaced_;  ///< by set
};

/// A component without a subclass gets the base rules.
std::unique_ptr<ComponentRules> make_rules(Simulation& simulation, Component component);

// Each of these is defined in the file of its component.
std::unique_ptr<ComponentRules> tidb_rules(Simulation& simulation);
std::unique_ptr<ComponentRules> tiflash_rules(Simulation& simulation);
std::unique_ptr<ComponentRules> ticdc_rules(Simulation& simulation);
std::unique_ptr<ComponentRules> tiproxy_rules(Simulation& simulation);
std::unique_ptr<ComponentRules> pump_rules(Simulation& simulation);
std::unique_ptr<ComponentRules> microservice_rules(Simulation& simulation, Component component);

// Warnings about how PD members and TiKV stores are spread over zones.

/// Warns if the loss of one zone would cost PD its quorum.
void review_pd_zones(Simulation& simulation);

/// Warns if PD cannot learn the zones of the stores.
void review_tikv_zones(Simulation& simulation);

}  // namespace ballast::tidb
