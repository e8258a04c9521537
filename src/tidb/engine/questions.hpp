// SPDX-License-Identifier: BSD-2-Clause
// The answer to each kind of question, for a cluster that has been loaded.
#pragma once

#include "tidb/checks/drain.hpp"
#include "tidb/engine/engine.hpp"
#include "tidb/engine/to_plan.hpp"
#include <vector>

namespace ballast::tidb {

/// The inputs and the request must outlive it.
struct LoadedCluster {
  const engine::InputSet& inputs;
  const engine::Request& request;
  operators::Selection selection;  ///< that of the request, with what a capture adds
  Options options;
  Loaded loaded;
  std::vector<CodedText> assumptions{};  ///< about the inputs

  /// What the simulation starts from. Without a given time, the newest one in the inputs counts.
  [[nodiscard]] Input input_of(const Loaded& state) const;
  [[nodiscard]] Input input() const { return input_of(loaded); }
};

engine::OrErrors<LoadedCluster> load_cluster(const engine::InputSet& inputs,
                                             const engine::Request& request, Options options);

struct Planned {
  Outcome outcome;
  plan::Plan plan;
};

/// Simulates, replays and converts.
engine::OrErrors<Planned> checked_plan(const LoadedCluster& cluster, const Input& input);

engine::EditFacts edit_facts(const LoadedCluster& cluster, const Input& input,
                             const Planned& planned);

std::vector<engine::Proposal> proposals_for(const LoadedCluster& cluster, const Input& input,
                                            const Planned& planned,
                                            std::span<const engine::EditedObject> objects);

/// The ways to give sets other volumes or nodes, the one that copies least first.
std::vector<engine::Proposal> moves_for(const Loaded& loaded, const Input& input,
                                        const Planned& planned,
                                        std::span<const engine::EditedObject> objects);

/// What starts the paths of an object in --set; empty for the main TidbCluster.
std::string path_prefix(const doc::Tree& object, const ClusterSpec& cluster);

/// The TidbCluster or group that has the set, or null.
const doc::Tree* object_of_set(const Documents& side, const ClusterSpec& cluster,
                               const SetSpec& set);

/// The judged plan of an input, with the files that the request asks for.
engine::Answer answer_edit(const LoadedCluster& cluster, const Input& input);
/// The input must have a running cluster, and the scope a node.
engine::Answer drain_permanently(const LoadedCluster& cluster, Input input,
                                 const DrainScope& scope);
/// The pods of the PD members that a saved plan replaces, and that PD still has.
std::set<std::string> saved_members(const plan::Plan& saved, const Live& live);

engine::Answer respond(const LoadedCluster& cluster, const engine::Edit& edit);
engine::Answer respond(LoadedCluster cluster, const engine::Goal& goal);
engine::Answer respond(const LoadedCluster& cluster, const engine::Undo& undo);
engine::Answer respond(const LoadedCluster& cluster, const engine::Drain& drain);
engine::Answer respond(const LoadedCluster& cluster, const engine::Roll& roll);
engine::Answer respond(const LoadedCluster& cluster, const engine::JoinPool& join);
engine::Answer respond(const LoadedCluster& cluster, const engine::Health& question);

}  // namespace ballast::tidb
