// SPDX-License-Identifier: BSD-2-Clause
// The rules of the other components.
#include <algorithm>
#include <set>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/simulation/components/components.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

// The PD microservices TSO and Scheduling. Each has one primary and needs no quorum.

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

// Pump stores binlogs. The operator takes a node offline before it removes the pod, but it leaves
// restarts to the StatefulSet controller.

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

// Before a TiCDC pod stops, its capture resigns ownership and hands its tables to the other
// captures.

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

// TiDB is stateless. Stopping a pod closes client connections, and some upgrades pause DDL.

namespace {

class TidbRules final : public ComponentRules {
 public:
  explicit TidbRules(Simulation& simulation) : ComponentRules(simulation, Component::Tidb) {}

  bool before_remove(LiveSet& /*live*/, const LivePod& /*pod*/, Line& step) override {
    step.risks.emplace_back("open connections to each TiDB pod are closed when it stops");
    return true;
  }

  [[nodiscard]] bool can_upgrade_early(const SetSpec& spec, const LiveSet& live) const override {
    return !pauses_ddl(spec, live) || has_healthy_pod(live);
  }

  bool before_upgrade(const SetSpec& spec, const LiveSet& live) override {
    if (!pauses_ddl(spec, live) || std::ranges::any_of(live_.of(component_), has_healthy_pod))
      return true;
    return journal_.block_or_wait(
        at(spec.name, live.pods.front().name),
        {"B-NO-HEALTHY-TIDB",
         fmt::format("one TiDB pod must be healthy to pause DDL for the upgrade {} -> {}",
                     live.spec.version, spec.version),
         "none is"});
  }

  bool before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) override {
    if (is_v16() && pod_count() < 2)
      journal_.warn("W-TIDB-SINGLE", pod.name,
                    "this is the only TiDB pod, so SQL is unavailable while it restarts");
    if (!is_v16() && pod_count() > 1 && pod.healthy)
      step.substeps.emplace_back("ask it to resign DDL ownership, up to 3 tries");
    step.risks.emplace_back("open connections to each TiDB pod are closed when it stops");
    return ComponentRules::before_restart(spec, live, pod, step);
  }

  /// The operator records one pod per reconcile. Failover pods count too.
  std::set<std::string> fail_over() override {
    const std::int64_t period = input_.options.failover_period_s[index_of(component_)];
    for (const SetSpec& spec : sets()) {
      LiveSet* live = running(spec.name);
      if (live == nullptr || spec.max_failover == 0) continue;
      for (const LivePod& pod : live->pods) {
        if (pod.healthy ||
            (pod.unhealthy_since && input_.options.now - *pod.unhealthy_since <= period))
          continue;
        if (contains(live->failures, pod.name, &Failure::pod)) continue;
        if (!pod.scheduled) {
          journal_.note(
              "N-NOT-SCHEDULED",
              fmt::format("{} is not scheduled, so failover adds no pod for it", pod.name));
          continue;
        }
        if (is_failover_limit_reached(spec, pod.name)) continue;
        Line& step = record_failure(
            *live, pod.name, 0,
            pod.unhealthy_since
                ? fmt::format("the member has been unhealthy for more than {} s", period)
                : "the member is unhealthy and has no transition time, so failover starts at once",
            "-");
        step.substeps = {"record the pod in status.tidb.failureMembers"};
        step.commands = {watch_pod(pod.name)};
        return {spec.name};
      }
    }
    return {};
  }

  /// Operator v1.6 also clears the record of each pod that has recovered.
  [[nodiscard]] std::vector<Failure> remaining_failures(const SetSpec& spec,
                                                        const LiveSet& live) const override {
    std::vector<Failure> remaining = ComponentRules::remaining_failures(spec, live);
    if (!is_v16() || !input_.options.auto_failover) return remaining;
    std::erase_if(remaining, [&](const Failure& failure) {
      const auto pod = std::ranges::find(live.pods, failure.pod, &LivePod::name);
      return pod != live.pods.end() && is_healthy(*pod);
    });
    return remaining;
  }

  void review_spec() override {
    const auto& all = input_.desired.of(component_);
    if (all.size() < 2 || input_.desired.form == Form::Hetero) return;
    journal_.warn("W-MAIN-SERVICE-MIXES", client_service(input_.desired.name, component_),
                  "the main Service still selects all TiDB pods. To isolate clients, point them at "
                  "the Services of the sets");
    const auto type = all.front().service.find("type");
    if (type != all.front().service.end() &&
        (type->second.find("NodePort") != std::string::npos ||
         type->second.find("LoadBalancer") != std::string::npos)) {
      journal_.note("N-SERVICE-COUNT",
                    fmt::format("{} TiDB services are exposed: one per set and the main one",
                                all.size() + 1));
    }
    for (auto set = all.begin(); set != all.end(); ++set) {
      if (std::any_of(all.begin(), set, [&](const SetSpec& other) {
            return fit_same_nodes(set->placement, other.placement);
          })) {
        journal_.note("N-SAME-NODES", "TiDB sets with the same selectors and requests share nodes");
      }
    }
  }

  void review_plan() override {
    for (const SetSpec& spec : sets()) {
      const LiveSet* live = initial(spec.name);
      if (is_v16() && !predates(live_, since::kDdlPause) && live != nullptr &&
          spec.version != live->spec.version && smooth_upgrade(live->spec.version, spec.version)) {
        journal_.note("N-SMOOTH", "operator " + release_name(since::kDdlPause) +
                                      " and later pause DDL during the TiDB upgrade");
      }
    }
  }

 private:
  static bool has_healthy_pod(const LiveSet& set) {
    return std::ranges::any_of(set.pods, &LivePod::healthy);
  }

  static bool fit_same_nodes(const Placement& a, const Placement& b) {
    return a.node_selector == b.node_selector && a.cpu_milli == b.cpu_milli &&
           a.memory_bytes == b.memory_bytes && a.node_terms.size() == b.node_terms.size();
  }

  /// Between some versions, the operator asks a healthy pod to pause DDL before it upgrades.
  [[nodiscard]] bool pauses_ddl(const SetSpec& spec, const LiveSet& live) const {
    return is_v16() && !predates(live_, since::kDdlPause) && !live.pods.empty() &&
           smooth_upgrade(live.spec.version, spec.version) &&
           parse_version(spec.version) > parse_version(live.spec.version);
  }
};

}  // namespace

std::unique_ptr<ComponentRules> tidb_rules(Simulation& simulation) {
  return std::make_unique<TidbRules>(simulation);
}

// TiFlash stores hold learner replicas. They have no leaders to evict, and the operator does not
// check how many stores remain.

namespace {

class TiflashRules final : public StoreRules {
 public:
  explicit TiflashRules(Simulation& simulation) : StoreRules(simulation, Component::Tiflash) {}

  /// The operator recreates an empty StatefulSet instead of scaling it out.
  bool before_sync() override {
    for (const SetSpec& spec : sets()) {
      const LiveSet* live = running(spec.name);
      if (live == nullptr || live->replicas > 0 || spec.replicas == 0) continue;
      Line& step = emit(Action::DeleteStatefulSet, at(spec.name, live->statefulset), "RECREATED",
                        "the operator recreates an empty TiFlash StatefulSet to scale it out");
      step.commands = {watch_set(live->statefulset)};
      erase_set(*live);
      check_old_data(spec);
    }
    return true;
  }

  bool before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) override {
    if (const Store* store = active_store(pod.name)) step.store = store->id;
    const bool reports_status = parse_version(spec.version) >= parse_version("v5.1.2");
    step.substeps.push_back(release_pod(live, pod.ordinal));
    step.waits.push_back(ready_wait(fmt::format("pod {} is Ready and its store is Up{}", pod.name,
                                                reports_status ? " and Running" : "")));
    return true;
  }

  bool before_remove(LiveSet& live, const LivePod& pod, Line& step) override {
    if (active_store(pod.name) != nullptr) warn_about_table_replicas();
    return StoreRules::before_remove(live, pod, step);
  }

  void remove_instance(const InstanceRef& instance, Line& step) override {
    warn_about_table_replicas();
    StoreRules::remove_instance(instance, step);
  }

 private:
  [[nodiscard]] bool is_recovery_requested(const SetSpec& spec) const override {
    return !spec.recover_by_uid.empty() && spec.recover_by_uid == live_.tiflash_failover_uid;
  }

  /// Unlike a scale-out, the new StatefulSet does not delete the PVCs that a scale-in left behind.
  void check_old_data(const SetSpec& spec) {
    const std::string pod = pod_name(spec.statefulset, 0);
    const bool has_data =
        live_.claims.empty()
            ? !input_.desired.reclaim_claims && contains(live_.stores, pod, &Store::pod)
            : contains(live_.claims, claim_name(row_.data_volume, pod), &Claim::name);
    if (has_data)
      journal_.warn("W-TOMBSTONE-DATA", spec.statefulset,
                    "the new pods get the PVCs of the removed stores, and cannot start on their "
                    "data. Delete these PVCs first");
  }

  /// The number of replicas is set per table in SQL, so no input shows it.
  void warn_about_table_replicas() {
    const std::int64_t remaining =
        total_replicas(input_.desired.of(component_)) +
        std::ranges::count_if(live_.stores, [&](const Store& store) {
          return owns(store) && store.peer && store.state == StoreState::Up;
        });
    journal_.warn(
        "W-TIFLASH-REPLICAS-NOT-CHECKED", "tiflash",
        fmt::format("{0} will remain. If a table has more than {1} TiFlash {2}, the removed store "
                    "never becomes Tombstone. Check information_schema.tiflash_replica, and run "
                    "ALTER TABLE ... SET TIFLASH REPLICA {1} first",
                    counted(remaining, "TiFlash store"), remaining,
                    of_count(remaining, "replica", "replicas")));
  }
};

}  // namespace

std::unique_ptr<ComponentRules> tiflash_rules(Simulation& simulation) {
  return std::make_unique<TiflashRules>(simulation);
}

// TiProxy holds the client connections, and it waits for no other component.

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
         fmt::format("with OnDelete, operator {} crashes in every reconcile until you delete the "
                     "outdated pods",
                     release_name(since::kRecorded))});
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
