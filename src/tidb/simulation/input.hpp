// SPDX-License-Identifier: BSD-2-Clause
// The input of a simulation, and the record of its steps.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "kube/scheduler.hpp"
#include "operators/plan/journal.hpp"
#include "operators/plan/mode.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/options.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {

/// The pods that the user replaces; see replacement.hpp.
struct HandReplacement {
  std::set<std::string> nodes{};  ///< that leave for good
  std::set<std::string> pods{};
  /// For each StatefulSet or group that a drain concerns, the pods that it gets for a while.
  std::map<std::string, std::int64_t> spares{};

  /// Then the simulation adds the PD members that cannot follow the edit to `pods`.
  [[nodiscard]] bool follows_edit() const { return nodes.empty(); }
};

/// What a simulation is run with: the user's options, and what the engine derives from the inputs.
struct PlanOptions : operators::PlanMode, Options {
  Profile profile = Profile::V16;
  Time now = 0;
  std::map<Component, std::vector<std::string>> order{};
  std::set<std::string> features{};
  NameStyle names{};
  /// An operator with -cluster-scoped=false can lack these three permissions.
  bool reads_nodes = true;
  bool reads_storage_classes = true;
  bool reads_volumes = true;
  std::uint64_t scheduler_strategy = 0;  ///< see kube::Scheduler::follow
  bool wants_advice = true;              ///< advice in warnings costs further forecasts
  std::optional<HandReplacement> by_hand{};

  bool advanced_statefulset() const { return features.contains("AdvancedStatefulSet"); }
};

/// Everything a plan depends on.
struct Input {
  std::optional<ClusterSpec> current;
  ClusterSpec desired;
  Live live;
  PlanOptions options;
  std::int64_t max_replicas = 3;
};

/// That of the wished side, else of what runs, else "default".
std::string namespace_of(const Input& input);
/// "kubectl -n NS REST", "pd-ctl -u URL REST".
std::string kubectl(const Input& input, std::string_view rest);
std::string pdctl(const Input& input, std::string_view rest);

/// TiDB does not start while its binlog has no Pump, and the operator deletes no component.
inline constexpr std::string_view kPumpRemoval =
    "Remove Pump in three edits: set tidb.binlogEnabled to false, scale Pump to 0, and delete "
    "spec.pump";

/// The name under which PD knows the member that runs in this pod.
std::string member_name(const Input& input, const std::string& pod);

enum class Action : std::uint8_t {
  CreateDiscovery,
  CreateService,
  UpdateService,
  DeleteService,
  CreateConfigMap,
  UpdateConfigMap,
  DeleteConfigMap,
  CreateStatefulSet,
  DeleteStatefulSet,
  LabelPods,
  ScaleOut,
  ScaleIn,
  MarkInstance,  // v2: to be deleted when the roll-out is done
  UpdateTemplate,
  RestartPod,
  Wait,
  FailoverMark,
  FailoverReplace,
  FailoverClear,
  ExpandVolume,
  Blocked,
  Deferred,
  StopPods,   // v2: the cluster is suspended
  StartPods,  // v2: the cluster is resumed
  ModifyVolume,
  CordonNode
};
std::string_view name_of(Action action);
/// The kind of object that the action changes, such as "pod".
std::string_view object_kind(Action action);

using plan::CommandUse;
using plan::Severity;

/// What a step waits for before the next one may begin; empty and 0: not said.
plan::Wait wait_for(std::string text, std::string required = {}, std::string observed = {},
                    std::int64_t seconds_at_least = 0);

/// One line of what the simulated operator does, before it is worded as a step of the plan. Lines
/// are numbered from 1 in their order.
struct Line {
  Action action = Action::Wait;
  std::optional<Component> component;  // none: discovery, or `other`
  std::string other;                   // a component that is not planned, as it is suspended
  std::string set;                     // empty: of no set
  std::string object = "-";
  std::string detail = "-";  // as the compact output shows it
  std::string reason_code;
  std::string reason;
  std::vector<std::string> substeps;
  std::vector<plan::Wait> waits;
  std::vector<plan::Command> commands;
  std::vector<std::string> risks;
  std::vector<plan::Change> changes;  // values are texts
  std::vector<std::string> dropped;   // failover-clear: pods whose records go
  std::string leader;                 // PD leads from here on; empty: as before
  std::uint64_t store = 0;            // that the step is about; 0: none, or not known
  std::int64_t ordinal = -1;
  int phase = 0;  // from 1; steps of one phase run at the same time; 0: after the step before
  std::optional<std::int64_t> partition;
  std::optional<std::int64_t> batch;
  std::optional<std::int64_t> bytes;  // to copy; none: not known
  std::int64_t replicas_before = 0;   // scale-in, scale-out
  std::int64_t replicas_after = 0;
  std::int64_t count = 0;        // pods of create-statefulset, records of failover-clear, or
                                 // the healthy members that a replacement by hand leaves
  bool forced = false;           // of a forced update: no rule of scaling or restarting holds
  bool evicts = false;           // scale-in: leaders are taken from the store first
  bool until_ready = false;      // wait: it ends once the pod is Ready
  bool awaits_majority = false;  // scale-in of PD: leaves too few healthy members, waits for more
  std::string node;              // placement, where a node list was given
  std::string volume;
  std::vector<std::string> placements;  // create-statefulset: "pod node volume"
  // blocked, deferred
  std::string code;
  std::string required;
  std::string observed;
  std::vector<std::string> cycle;
  /// For a step that is listed after a block: the reconcile, from 1, that makes it before the
  /// operator reaches the block.
  std::int64_t reconcile = 1;
  std::vector<std::string> nodes{};  ///< create-statefulset: those of `placements`
  Value facts{};                     ///< further keys for the system's own facts of the step
  /// A scale-in deletes the pod with its PVCs, and a scale-out recreates it, while the StatefulSet
  /// keeps its replicas. An update-template recreates the StatefulSet with new PVC templates.
  bool replaces_volumes = false;
  bool has_old_volumes = false;  ///< scale-out: the pod gets volumes that are replaced later
  bool is_by_hand = false;       ///< the user performs the step, or waits for it
  std::string replaced_pod{};    ///< by hand, in this step and its counterpart
  bool follows_restart = false;  ///< the operator restarts that pod first, and it stays Pending
};

std::string component_label(const Line& line);
/// "COMPONENT/SET", with "-" if the line has no set.
std::string set_label(const Line& line);

/// Becomes a step of the plan: it is neither blocked nor deferred.
bool is_step(const Line& line);
/// Whether the step adds or removes a pod.
bool is_scaling(const Line& step);
/// Whether a step runs at the same time as the one before it: in one phase of groups, or in one
/// batch.
bool is_beside(const Line& before, const Line& step);

using plan::Loss;

/// Danger: what may cost service or data while the plan runs, and every refusal that was waved
/// through. All else is a warning.
Severity severity_of(std::string_view code);

struct SetSummary {
  Component component{};
  std::string set;
  std::int64_t now = 0;
  std::int64_t wished = 0;
};

/// What the search found: the plan before it is worded for a renderer.
struct Outcome {
  std::vector<Line> steps;  // blocked and deferred lines among them
  std::vector<CodedText> assumptions;
  std::vector<CodedText> notes;
  std::vector<plan::Warning> warnings;  // of lines, by their numbers
  std::vector<CodedText> later;
  std::optional<plan::Remedy> fix{};  ///< of the first block, if the review has added that
  std::vector<SetSummary> summary;
  std::vector<std::string> leftovers;                  // free room per node at the end
  std::shared_ptr<const kube::Scheduler> scheduler{};  ///< at the end; null without nodes

  /// The lines that become steps, in the order and with the numbers (from 1) of the plan.
  [[nodiscard]] std::vector<std::reference_wrapper<const Line>> made() const;
  /// The first blocked line, or nullptr.
  const Line* first_block() const;
};

/// The line as one that is blocked.
Line blocked(Line at, std::string code, std::string required, std::string observed);
/// What --allow-unsafe reports instead of `block`, for the unsafe line at `index`.
plan::Warning danger_of(const Line& block, std::size_t index);

/// In the path of a change, this separates a text of several lines from the number of the line.
inline constexpr std::string_view kLineMark = " line ";

/// What a new template changes, with old and new values: the fields of restart_fields(), a text of
/// several lines by its lines. Paths are those of the wished set's document in this form.
std::vector<plan::Change> template_changes(const SetSpec& now, const SetSpec& wished, Form form);

/// The same for configuration that changes in place.
std::vector<plan::Change> config_changes(const SetSpec& now, const SetSpec& wished, Form form);

/// Major, minor, patch of "v7.5.1"; what follows a hyphen does not count.
std::optional<std::array<std::int64_t, 3>> parse_version(std::string_view text);

/// Whether TiDB pauses DDL when it is upgraded between the two: both at least v7.4.0, both in
/// v7.1.2-v7.1.x, or from there up.
bool smooth_upgrade(std::string_view from, std::string_view to);

/// The leaders of a store that led fewer are not waited for after its restart.
inline constexpr std::int64_t kFewLeaders = 200;

/// Why a restarted pod that is not well will not become so by itself: its waiting reason, no node,
/// or longer than --stuck-after (`since`: when it was last well). Empty: it may still come.
std::string stuck_because(const LivePod& pod, std::optional<Time> since,
                          const PlanOptions& options);

/// It runs, and nothing is known against it.
void make_pod_well(LivePod& pod);

/// Whether PD is known not to have a majority of healthy members.
bool has_lost_majority(const Live& live);

/// What there is once PD has a majority again: as many of the sick members as it takes are well
/// with their pods, in the order of their names.
void regain_majority(Live& live);

}  // namespace ballast::tidb
