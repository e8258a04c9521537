// SPDX-License-Identifier: BSD-2-Clause
// This directory has the rules by which the operators treat each component. This header has their
// base class, and the rules that all stores share.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tidb/simulation/pd/replica_layout.hpp"
#include "tidb/simulation/simulation.hpp"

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

  /// Operator v1 is about to delete the pod with its PVCs. volume_replacer.cpp has the overrides.
  virtual bool before_replace(const LiveSet& /*live*/, const LivePod& /*pod*/, Line& /*step*/) {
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

/// Warns if PD cannot learn the zones of the stores.
void review_tikv_zones(Simulation& simulation);

/// What TiKV and TiFlash share: each pod runs a store, which PD drains before the pod is removed.
class StoreRules : public ComponentRules {
 public:
  using ComponentRules::ComponentRules;

  [[nodiscard]] bool is_healthy(const LivePod& pod) const override;
  bool before_remove(LiveSet& live, const LivePod& pod, Line& step) override;
  bool before_replace(const LiveSet& live, const LivePod& pod, Line& step) override;
  std::set<std::string> fail_over() override;
  [[nodiscard]] std::vector<Failure> remaining_failures(const SetSpec& spec,
                                                        const LiveSet& live) const override;
  void remove_instance(const InstanceRef& instance, Line& step) override;
  bool restart_instance(const InstanceRef& instance, Line& step) override;

 protected:
  /// Deletes the store in PD and waits until it is Tombstone.
  virtual void drain(const Store& store, const LivePod& pod, Line& step);
  [[nodiscard]] std::int64_t failover_period_s() const {
    return input_.options.failover_period_s[index_of(component_)];
  }
  /// Whether failover.recoverByUID names the current failover.
  [[nodiscard]] virtual bool is_recovery_requested(const SetSpec& spec) const = 0;

  [[nodiscard]] bool owns(const Store& store) const {
    return store.tiflash == (row_.membership == Membership::TiflashStore);
  }
  /// Null if the pod has no store or only a Tombstone.
  [[nodiscard]] Store* active_store(const std::string& pod) const;
  /// For a v2 instance without a known name, this is any store of the group, preferably an Up one.
  [[nodiscard]] Store* instance_store(const SetSpec& group, const std::string& pod) const;
  /// The store ID for a command. If it is unknown, this is a shell expression that looks it up.
  [[nodiscard]] std::string id_argument(const Store& store) const;
  [[nodiscard]] static std::string describe(const Store& store);

 private:
  bool remove_without_store(const LiveSet& live, const LivePod& pod);
};

/// PD keeps a Raft quorum and has a leader.
class PdRules final : public ComponentRules {
 public:
  explicit PdRules(Simulation& simulation) : ComponentRules(simulation, Component::Pd) {}

  [[nodiscard]] bool is_healthy(const LivePod& pod) const override;
  [[nodiscard]] bool is_available() const override;
  bool before_sync() override { return force_upgrade() && (expect_return() || require_quorum()); }
  bool before_resume(const SetSpec& spec) override;
  bool before_add(const LiveSet& live, Line& step) override;
  bool before_scale_in(const LiveSet& /*live*/, std::span<const std::int64_t> /*batch*/) override {
    return force_upgrade();
  }
  bool before_remove(LiveSet& live, const LivePod& pod, Line& step) override;
  bool before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) override;
  bool before_replace(const LiveSet& live, const LivePod& pod, Line& step) override;
  std::set<std::string> fail_over() override;
  void review_spec() override;
  void review_plan() override;

  bool may_remove_instance(const InstanceRef& instance) override;
  void remove_instance(const InstanceRef& instance, Line& step) override;
  bool restart_instance(const InstanceRef& instance, Line& step) override;
  [[nodiscard]] std::string danger_of_removing(std::int64_t count) const override;

 private:
  [[nodiscard]] std::int64_t members() const { return std::ssize(live_.members); }
  [[nodiscard]] std::int64_t unstarted() const;
  [[nodiscard]] bool is_healthy_member(const std::string& pod) const;
  [[nodiscard]] bool is_quorum_lost() const;
  /// The running sets: first the desired ones, then the removed ones if `with_removed`.
  [[nodiscard]] std::vector<const LiveSet*> running_sets(bool with_removed) const;
  void warn_if_too_small_to_restart();
  bool expect_return();
  bool require_quorum();
  bool require_unused(const Target& target);
  /// Rejects a removal that leaves `healthy` of `remaining` members, if that is no majority.
  bool check_removal(const Target& target, std::int64_t healthy, std::int64_t remaining);
  /// Rejects a restart during which `healthy` members are no majority.
  bool check_restart(const Target& target, std::int64_t healthy, std::string_view cause = "");
  [[nodiscard]] std::string healthy_member_outside(const LiveSet& live, bool with_removed) const;
  [[nodiscard]] std::string successor_for_restart(const LiveSet& live, std::int64_t ordinal) const;
  void hand_over_before_removal(const LiveSet& live, const LivePod& pod, Line& step);
  void transfer_leader(const std::string& from, const std::string& to, Line& step);
  void replace_member(LiveSet& live, LivePod& pod, Failure& failure);

  [[nodiscard]] bool may_force() const;
  bool force_upgrade();
  bool force_template(const SetSpec& spec, LiveSet& live);
  void force_replicas(const SetSpec& spec, LiveSet& live);

  [[nodiscard]] Member* member_of(const SetSpec& group, const std::string& pod) const;

  std::map<int, std::int64_t> restarting_;  ///< v2: healthy members that restart, by pass
};

constexpr std::int64_t majority_of(std::int64_t members) { return members / 2 + 1; }

/// TiKV must keep max-replicas stores, and its Region leaders move away before a pod stops. Leader
/// eviction is in tikv.cpp.
class TikvRules final : public StoreRules {
 public:
  explicit TikvRules(Simulation& simulation) : StoreRules(simulation, Component::Tikv) {}

  [[nodiscard]] bool is_available() const override;
  bool before_sync() override;
  bool before_scale_in(const LiveSet& live, std::span<const std::int64_t> batch) override;
  bool before_remove(LiveSet& live, const LivePod& pod, Line& step) override;
  [[nodiscard]] bool uses_partition() const override { return !is_v16() || !is_single_store(); }
  bool before_upgrade(const SetSpec& spec, const LiveSet& live) override;
  bool before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) override;
  void after_restart(const SetSpec& spec, LivePod& pod) override;
  bool end_rollout(LiveSet& live, std::span<LivePod> pods, bool has_restarted) override;
  void review_plan() override;

  bool may_remove_instance(const InstanceRef& instance) override;
  bool restart_instance(const InstanceRef& instance, Line& step) override;

 private:
  void drain(const Store& store, const LivePod& pod, Line& step) override;
  /// A status from before operator v1.3 has no UID, which matches a spec that has none.
  [[nodiscard]] bool is_recovery_requested(const SetSpec& spec) const override {
    return spec.recover_by_uid == live_.failover_uid;
  }

  [[nodiscard]] bool is_single_store() const;
  /// Whether `store`, which may be null, can be removed while `up` stores are Up.
  [[nodiscard]] bool keeps_max_replicas(const Store* store, std::int64_t up) const;
  bool check_max_replicas(const LiveSet& live, const LivePod& pod);
  bool check_other_stores(const SetSpec& spec, const LivePod& pod);
  bool check_classes(const SetSpec& spec, const LivePod& pod);
  void assess_restart(const LivePod& pod);

  void serve_eviction_annotation(const LiveSet& live, LivePod& pod);
  [[nodiscard]] std::vector<std::string> pods_just_added(const std::string& set) const;
  [[nodiscard]] LivePod* next_to_evict(LiveSet& live, std::int64_t below,
                                       const std::vector<std::string>& skipped) const;
  void evict_early(LivePod* next, const LivePod& pod, Line& step) const;
  void evict_and_restart(const SetSpec& spec, const LiveSet& live, const LivePod& pod,
                         const Store& store, Line& step);
  [[nodiscard]] bool is_evicting(const LivePod& pod) const;
  void end_eviction(const std::string& set, LivePod& pod);
  bool await_leaders(const SetSpec& spec, const LivePod& pod);

  /// The stores during the rollout of a set. None if its restarts need no more assessment.
  std::optional<ReplicaLayout> layout_;
  std::vector<std::string> just_added_;  ///< pods that have no store yet when the rollout starts
};

}  // namespace ballast::tidb
