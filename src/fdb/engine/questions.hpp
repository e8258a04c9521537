// SPDX-License-Identifier: BSD-2-Clause
// The answer to each kind of question, for a cluster that has been loaded.
#pragma once

#include "fdb/checks/planner.hpp"
#include "fdb/engine/engine.hpp"
#include <string>
#include <vector>

namespace ballast::fdb {

/// The inputs and the request must outlive it.
struct LoadedCluster {
  const engine::InputSet& inputs;
  const engine::Request& request;
  PlanOptions options;
  Loaded loaded;
  std::vector<Loaded> peers{};
};

engine::OrErrors<LoadedCluster> load_cluster(const engine::InputSet& inputs,
                                             const engine::Request& request,
                                             const Options& options);

struct CheckedPlan : Planned {
  operators::SpreadAdvice spread{};
};

/// Simulates, converts and replays. The result points to the cluster's snapshot.
engine::OrErrors<CheckedPlan> checked_plan(const LoadedCluster& cluster,
                                           const ClusterSpec& desired);

/// Adds the next state if the request asks for it.
engine::Answer response_for(const LoadedCluster& cluster, CheckedPlan planned);

/// The simulations are those of the cluster and its peers. They are needed only for a next state
/// and for a block.
engine::EditFacts edit_facts(const LoadedCluster& cluster, std::span<const Simulation> simulations,
                             const plan::Plan& plan);

std::vector<engine::Proposal> proposals_for(const LoadedCluster& cluster,
                                            std::span<const Simulation> simulations,
                                            const plan::Plan& plan,
                                            std::span<const engine::EditedObject> objects);

/// Gives the peers the changes of each field that all operators apply to the whole database.
std::vector<engine::Proposal> same_edit_for_peers(const LoadedCluster& cluster);
/// Gives the changed fields below `field` their current values. Empty for a new cluster.
engine::Assignments reverted_changes(const Loaded& loaded, std::string_view field);
/// Repeats the general settings in each template or list of parameters that a class newly gets. It
/// is no route if nothing is missing.
engine::Proposal repeated_general_settings(const Loaded& loaded);

/// Applies what the fixes of a trial change outside the spec.
void apply_effects(const engine::Request& request, Cluster& snapshot, PlanOptions& options);

/// What a process can substitute for the availability zone of its node, after node_label_access().
inline constexpr std::string_view kZoneVariable = "$NODE_LABEL_TOPOLOGY_KUBERNETES_IO_ZONE";

/// The assignments that let all processes read the labels of their nodes.
engine::Assignments node_label_access(const Loaded& loaded);

engine::Answer respond(const LoadedCluster& cluster, const engine::Edit& edit);
engine::Answer respond(LoadedCluster cluster, const engine::Goal& goal);
engine::Answer respond(const LoadedCluster& cluster, const engine::Undo& undo);
engine::Answer respond(const LoadedCluster& cluster, const engine::Drain& drain);
engine::Answer respond(const LoadedCluster& cluster, const engine::Roll& roll);
engine::Answer respond(const LoadedCluster& cluster, const engine::JoinPool& join);
engine::Answer respond(const LoadedCluster& cluster, const engine::Health& question);

/// Answers the request's question, for each way in which the processes may share disks.
engine::Answer respond_for_any_disks(const LoadedCluster& cluster);

/// What was read under another name, or kept without being understood.
std::vector<CodedText> input_notes(const Cluster& snapshot);

/// Adds the remarks about the input, which the text format leaves to standard error.
report::Document with_remarks(report::Document document, const Cluster& snapshot);

Diagnostic no_groups_error(const engine::InputSet& inputs);
Diagnostic no_pods_error(const engine::InputSet& inputs, std::string option,
                         std::string_view missing);

/// Who leaves, in order, with bytes and step numbers, and whether the fault tolerance holds at each
/// moment; ends in a newline.
std::string drained_groups_table(const Drain& drain);
/// The fault tolerance of each moment: "fault-tolerance" where it holds throughout, else one
/// "weak-moment" each.
std::vector<CodedText> tolerance_notes(const Drain& drain);

}  // namespace ballast::fdb
