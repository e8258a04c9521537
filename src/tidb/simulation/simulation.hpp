// SPDX-License-Identifier: BSD-2-Clause
// The simulated cluster and its journal.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "operators/plan/journal.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

/// The object that a step or a block is about.
struct Target {
  Component component;
  std::string set;
  std::string object = "-";
};

/// A condition that does not hold.
struct Violation {
  std::string code;
  std::string required;
  std::string observed;
};

Line make_step(Action action, Target target, std::string reason_code, std::string reason,
               std::string detail = "-");

/// A step in which the operator waits for the pod to become Ready.
Line make_wait(Target pod, std::string reason, plan::Wait wait);

/// Records what the simulated operator does. Planning continues after a block, because other
/// components may proceed.
///
/// Throughout the simulation, a function that returns false has recorded a block, and its caller
/// stops reconciling that component.
class Journal : public operators::Journal<Outcome> {
 public:
  explicit Journal(const Input& input)
      : Shared(input.options.assume_healthy, input.options.allow_unsafe), input_(&input) {}

  /// The reference is valid until the next line is recorded.
  Line& emit(Line step);
  /// The operator cannot proceed. Always returns false.
  bool block(Target target, Violation violation);
  /// A block that may clear by itself. With --assume-healthy it becomes a wait.
  bool block_or_wait(Target target, Violation violation);
  /// The operator would proceed, but the step is unsafe. With --allow-unsafe it becomes a warning.
  bool reject(Target target, Violation violation);
  /// The set has changes that the operator does not reach, because of the block `code`.
  void defer(Target target, const std::string& code);

  /// Ignores a second warning with the same code and subject.
  void warn(std::string code, std::string subject, std::string text);
  [[nodiscard]] bool has_steps(Component component) const;
  /// The block that ends the v1 reconcile with an error, so that later components are skipped; null
  /// if there is none.
  [[nodiscard]] const Line* fatal_block() const;
  /// Sorts the warnings and returns the result.
  Outcome finish();

  int pass = 0;  ///< v2: the reconcile that new steps belong to, from 1

 private:
  using Shared = operators::Journal<Outcome>;

  [[nodiscard]] Line make_block(Target target, Violation violation) const;

  const Input* input_;
};

/// A set whose volumes the operator is replacing.
struct Replacement {
  std::int64_t spare_pods = 0;
  bool gives_old_volumes = false;  ///< to the pods that are added before the set is recreated
};

/// The state of a simulation. The operator's rules are applied to a copy of the live state, and
/// every wait is assumed to end successfully.
struct Simulation {
  explicit Simulation(const Input& from)
      : input(from), live(from.live), journal(from), capacity(from) {}

  /// Adds the free capacity that is left and returns the result.
  Outcome finish();

  const Input& input;
  Live live;
  Journal journal;
  Capacity capacity;
  std::int64_t batches = 0;                            ///< the number of batches so far
  std::map<const SetSpec*, Replacement> replacements;  ///< of the component that is reconciled
  /// The start of every command, including the space before its own arguments.
  std::string kubectl_prefix = kubectl(input, "");
  std::string pdctl_prefix = pdctl(input, "");
};

/// One component of a simulation: its desired and running sets, and the differences between them.
/// The reconcilers and the component rules derive from it.
class ComponentView {
 public:
  ComponentView(Simulation& simulation, Component component);

  [[nodiscard]] const ComponentRow& row() const { return row_; }
  /// The desired sets, in the order in which they are planned.
  [[nodiscard]] const std::vector<std::reference_wrapper<const SetSpec>>& sets() const {
    return sets_;
  }
  /// The names of the sets that run but are no longer desired.
  [[nodiscard]] const std::vector<std::string>& removed_sets() const { return removed_; }
  /// Each returns null if there is no such set.
  [[nodiscard]] const SetSpec* desired(std::string_view set) const {
    return input_.desired.find(component_, set);
  }
  [[nodiscard]] LiveSet* running(std::string_view set) const { return live_.find(component_, set); }
  [[nodiscard]] const LiveSet* initial(std::string_view set) const {
    return input_.live.find(component_, set);
  }

  [[nodiscard]] bool is_in_spec() const { return input_.desired.given_of(component_); }
  [[nodiscard]] bool exists() const { return is_in_spec() || !live_.of(component_).empty(); }
  [[nodiscard]] bool wants_suspension() const;
  [[nodiscard]] std::int64_t pod_count() const;

  /// The number of pods that failure records add to the set.
  [[nodiscard]] std::int64_t failover_pods(std::string_view set) const;
  /// Null unless the volumes of the set are being replaced.
  [[nodiscard]] const Replacement* replacement(std::string_view set) const;
  /// Desired replicas plus failover and spare pods; 0 for a removed set.
  [[nodiscard]] std::int64_t target(std::string_view set) const;
  /// The ordinals to add, lowest first.
  [[nodiscard]] std::vector<std::int64_t> additions(std::string_view set) const;
  /// The ordinals to remove, highest first.
  [[nodiscard]] std::vector<std::int64_t> removals(std::string_view set) const;
  /// The top-level fields whose change restarts the pods.
  [[nodiscard]] std::vector<std::string> changed_fields(std::string_view set) const;
  [[nodiscard]] static std::vector<std::string> changed_fields(const SetSpec& before,
                                                               const SetSpec& after);
  /// The operator holds a changed pod spec back during other work, but not labels and annotations.
  [[nodiscard]] bool changes_pod_spec(std::string_view set) const;
  /// Whether the pods restart only when someone deletes them.
  [[nodiscard]] bool is_manual(const SetSpec& spec, const LiveSet& live) const;
  [[nodiscard]] bool needs_upgrade(const SetSpec& spec) const;
  [[nodiscard]] bool has_changes(const SetSpec& spec) const;
  /// Whether a component that this one upgrades after has scaled or upgraded in this plan.
  [[nodiscard]] bool follows_earlier_change() const;
  /// Records that the operator does not reach the changes of this component.
  void defer_changes(const std::string& code) const;

 protected:
  [[nodiscard]] bool is_v16() const { return input_.options.profile == Profile::V16; }
  [[nodiscard]] std::int64_t min_ready_s() const { return input_.desired.min_ready_of(component_); }
  [[nodiscard]] const std::string& phase() const { return live_.phase_of(component_); }
  [[nodiscard]] Target at(std::string set, std::string object = "-") const {
    return {component_, std::move(set), std::move(object)};
  }
  /// Records an assumption unless the input has that StorageClass. No name means the default class.
  void assume_expansion(const std::string& storage_class) const;
  /// Records a step and returns it, so that the caller can add details.
  Line& emit(Action action, Target target, std::string reason_code, std::string reason,
             std::string detail = "-") const;
  /// A wait that includes the component's minReadySeconds.
  [[nodiscard]] plan::Wait ready_wait(std::string text) const {
    return wait_for(std::move(text), "", "", min_ready_s());
  }

  /// The rest of minReadySeconds, for something that has been Ready for `ready_s` seconds.
  [[nodiscard]] plan::Wait min_ready_wait(std::string_view what, std::int64_t ready_s) const {
    return wait_for(fmt::format("{} has been Ready for {} s", what, min_ready_s()),
                    fmt::format("{} s", min_ready_s()), fmt::format("{} s", ready_s),
                    min_ready_s() - ready_s);
  }

  template <class... Args>
  [[nodiscard]] plan::Command kubectl(CommandUse use, fmt::format_string<Args...> format,
                                      Args&&... args) const {
    return {use, simulation_.kubectl_prefix + fmt::format(format, std::forward<Args>(args)...)};
  }
  template <class... Args>
  [[nodiscard]] plan::Command pdctl(CommandUse use, fmt::format_string<Args...> format,
                                    Args&&... args) const {
    return {use, simulation_.pdctl_prefix + fmt::format(format, std::forward<Args>(args)...)};
  }
  [[nodiscard]] plan::Command watch_pod(std::string_view pod) const {
    return kubectl(CommandUse::Watch, "get pod {} -o wide", pod);
  }
  [[nodiscard]] plan::Command watch_set(std::string_view name) const {
    return kubectl(CommandUse::Watch, "get statefulset {} -o wide", name);
  }

  Simulation& simulation_;
  const Input& input_;
  Live& live_;
  Journal& journal_;
  const Component component_;
  const ComponentRow& row_;

 private:
  std::vector<std::reference_wrapper<const SetSpec>> sets_;
  std::vector<std::string> removed_;
};

// What Kubernetes and PD do when operator v1 edits a StatefulSet.

class StatefulSetControl : public ComponentView {
 public:
  using ComponentView::ComponentView;

  /// Finds a node for each new pod. Returns nothing if the plan is rejected, and an empty list if
  /// the nodes are unknown.
  [[nodiscard]] std::optional<std::vector<Capacity::Placed>> schedule(
      const SetSpec& spec, const std::vector<std::int64_t>& ordinals) const;
  [[nodiscard]] bool check_data_directory(const SetSpec& spec, const LiveSet& live) const;
  /// Rejects a template whose pods would start on an empty directory, lack a volume or fit on no
  /// node.
  [[nodiscard]] bool check_template(const SetSpec& spec, const LiveSet& live) const;

  /// A step that adds (`change` is 1) or removes (-1) one pod. The caller adds the reason.
  [[nodiscard]] Line scale_step(const LiveSet& live, std::int64_t ordinal,
                                std::int64_t change) const;
  void add_pod(const SetSpec& spec, LiveSet& live, std::int64_t ordinal) const;
  void remove_pod(LiveSet& live, std::int64_t ordinal) const;
  /// Invalidates `live` and every other pointer to a running set of the component.
  void erase_set(const LiveSet& live) const;

  /// A new pod joins PD as a member or a store, if the component has those.
  void register_pod(const std::string& pod) const;

 private:
  [[nodiscard]] std::int64_t total_target() const;
};

}  // namespace ballast::tidb
