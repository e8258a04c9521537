// SPDX-License-Identifier: BSD-2-Clause
// This directory simulates the control loop of TiDB Operator v1. This header has the parts that act
// on one component, under the operator's own names.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tidb/simulation/components/components.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

/// Plans with the rules of operator v1 (the profiles v1.0 and v1.6). `input` must outlive it.
class Engine {
 public:
  explicit Engine(const Input& input);
  Outcome run();

 private:
  const Input& input_;
};

/// The steps that the operator of the profile would take. Pure: the same input gives the same
/// outcome.
Outcome plan_steps(const Input& input);

inline bool is_changing(std::string_view phase) { return phase == "Upgrade" || phase == "Scale"; }

/// A reconciler works on the component of its rules. Its functions return false after a block.
class Reconciler : public StatefulSetControl {
 public:
  Reconciler(Simulation& simulation, ComponentRules& rules)
      : StatefulSetControl(simulation, rules.row().component), rules_(rules) {}

 protected:
  ComponentRules& rules_;
};

/// Creates, updates and deletes the Services and ConfigMaps.
class ObjectManager : public Reconciler {
 public:
  using Reconciler::Reconciler;

  void create_services();
  void update_services();
  void create_for_set(const SetSpec& spec);
  void delete_for_set(const LiveSet& live);
  /// A single set needs no Service of its own.
  void delete_last_set_service();

 private:
  [[nodiscard]] bool has_set_services(std::size_t sets) const;
  void label_default_set();
  void service(Action action, const std::string& set, const std::string& name, std::string reason);
};

/// Writes a changed template and restarts the pods, highest ordinal first.
class Upgrader : public Reconciler {
 public:
  using Reconciler::Reconciler;

  bool upgrade();
  /// Operator v1.6 decides whether a set is scaling by its replica count alone. If that is as
  /// desired, the new template goes out with whatever else the reconcile does.
  bool write_template_early(const std::string& set);
  /// Nothing holds back the template of a set without a partition, or of one that is scaled to 0.
  /// The operator writes it together with the first change of the replicas.
  bool write_templates_before_scaling();
  /// Kubernetes then restarts the pods of such a set while the operator scales it in.
  bool restart_during_scale_in(const std::string& set);
  /// Such a set also gets its template from a reconcile that passes before a later block.
  bool upgrade_before_block(const SetSpec& spec);
  bool update_configs();
  /// New labels and annotations reach the template even while the rest of it is held back.
  bool write_metadata(const SetSpec& spec);

 private:
  [[nodiscard]] std::optional<Violation> busy_predecessor() const;
  [[nodiscard]] bool is_unpartitioned(const SetSpec& spec) const;
  bool update_config(const SetSpec& spec, LiveSet& live);
  bool update_template(const SetSpec& spec, LiveSet& live);
  bool roll_out(const SetSpec& spec, LiveSet& live);
  bool restart(const SetSpec& spec, LiveSet& live, LivePod& pod);
};

/// Creates and deletes sets, and adds and removes pods.
class Scaler : public Reconciler {
 public:
  using Reconciler::Reconciler;

  bool scale();
  bool scale_out(const SetSpec& spec);
  bool scale_in(const std::string& set);
  /// Performs only the scaling of one reconcile.
  bool scale_once(const SetSpec& spec);

 private:
  [[nodiscard]] std::int64_t parallelism(const std::string& set, Action action) const;
  [[nodiscard]] std::string pace(const std::string& set, Action action) const;
  std::optional<std::int64_t> batch_of(const Line& step);
  bool create_set(const SetSpec& spec);
  void start_set(const SetSpec& spec, const std::vector<std::int64_t>& ordinals);
  bool remove_sets();
  bool scale_out_pod(const SetSpec& spec, std::int64_t ordinal);
  void explain_scale_out(const SetSpec& spec, const LiveSet& live, Line& step) const;
  bool scale_in_pod(LiveSet& live, std::int64_t ordinal);
};

/// Deletes, marks and expands PVCs.
class PvcManager : public Reconciler {
 public:
  using Reconciler::Reconciler;

  /// Deals with leftover PVCs of the pod that `step` adds.
  bool delete_leftovers(const SetSpec& spec, Line& step);
  /// Warns about leftover PVCs that the pods of a new set would start on.
  void warn_reused(const SetSpec& spec, const std::vector<std::int64_t>& ordinals);
  /// Marks the PVCs of the pod that `step` removes for later deletion.
  void mark_for_deletion(const LiveSet& live, Line& step);
  void expand();

 private:
  struct Resize {
    std::string claim_template;
    std::string storage_class;
    std::int64_t from_bytes = 0;
    std::int64_t to_bytes = 0;
  };
  [[nodiscard]] std::vector<Resize> resizes(const SetSpec& spec, const LiveSet& live) const;
  void expand_claim(const LiveSet& live, const LivePod& pod, const Resize& resize, bool is_last);
};

/// Adds a pod for each recorded failure, and clears the records after recovery.
class Failover : public Reconciler {
 public:
  Failover(Simulation& simulation, ComponentRules& rules, Scaler& scaler)
      : Reconciler(simulation, rules), scaler_(scaler) {}

  bool recover();
  bool fail_over();
  /// Whether a set has its desired replica count although delete slots still move pods. The
  /// operator then handles failures before it has finished scaling.
  [[nodiscard]] bool precedes_scaling() const;

 private:
  Scaler& scaler_;
};

/// suspendAction.suspendStatefulSet deletes the StatefulSets of a component with all their pods.
/// PVCs, Services and ConfigMaps stay.
class Suspender {
 public:
  explicit Suspender(Simulation& simulation) : simulation_(simulation) {}

  /// Whether the operator still applies other changes to a component that is to be suspended. It
  /// does so until the component's turn comes.
  [[nodiscard]] bool is_delayed(Component component) const;
  void suspend_all();

 private:
  [[nodiscard]] bool is_pending(const ComponentRow& row) const;
  void suspend(const ComponentRow& row);

  Simulation& simulation_;
};

// Warnings, notes and assumptions of a v1 plan that no single step gives rise to.

void review_input(Simulation& simulation);

/// Also fills in the summary. `rules` are in reconcile order.
void review_outcome(Simulation& simulation, std::span<const std::unique_ptr<ComponentRules>> rules);

}  // namespace ballast::tidb
