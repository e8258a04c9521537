// SPDX-License-Identifier: BSD-2-Clause
// The one judge of an outage of nodes. A temporary drain is one outage, and a roll is a series.
//
// OutageJudge::judge() does the same for both, and for both databases:
//
//  1. It applies the rules of the pool: the budgets, the control plane, nodes that are not Ready,
//     and pods that would not start again (kube/successor.hpp).
//  2. It places the evicted pods, and compares what each database survives afterwards
//     (placement.hpp).
//  3. Each database plans its preparations and computes its margin, with all evicted pods down.
//     judge_wave() weighs the database's conditions against that.
//
// The next outage starts from the placement that this one has left.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kube/evictions.hpp"
#include "operators/judge/placement.hpp"

namespace ballast::operators {

using Obstacle = std::optional<plan::Blocked>;

/// What keeps some nodes from sharing a wave.
struct WaveRule {
  NameSet nodes;
  std::function<Obstacle(const NameSet&)> obstacle;  ///< it gets only some of `nodes`
};

struct OutageSettings {
  bool allows_unsafe = false;
  /// The user has chosen the nodes, and the plan ends with their uncordon.
  bool is_drain = false;
  /// The waves are those of a saved plan, so the obstacles with kAvoidedGate do not count.
  bool is_saved = false;
};

/// One database in one outage.
struct JudgedPart {
  DatabaseFacts facts;  ///< with the nodes on which its pods run when the outage begins
  WavePart part;
  Aftermath aftermath;

  /// The new node of each pod that moves, by its name.
  [[nodiscard]] std::map<std::string, std::string> moved_pods() const;
};

struct JudgedOutage {
  Obstacle of_nodes;          ///< the nodes cannot go down, whatever they run
  judge::Conditions of_pods;  ///< each of them holds up kubectl drain
  std::vector<JudgedPart> parts;

  /// The first reason among the nodes and the pods.
  [[nodiscard]] Obstacle obstacle() const;
};

class OutageJudge {
 public:
  /// The pool must outlive it. `nodes` are all that will go down.
  OutageJudge(Pool& pool, const NameSet& nodes, OutageSettings settings);

  JudgedOutage judge(const NameSet& nodes);

  // With these, a roll searches for waves. They take no node down.

  /// They concern only the given nodes, and are valid until the next call of judge().
  [[nodiscard]] std::vector<WaveRule> rules_for(const NameSet& nodes) const;
  [[nodiscard]] Obstacle broken_rule(const NameSet& nodes) const;
  /// Why the nodes cannot be the next wave: a broken rule, or the obstacle that judge() would find.
  [[nodiscard]] Obstacle obstacle(const NameSet& nodes) const;
  Harm harm_of(const NameSet& nodes) { return placement_.harm_of(nodes); }
  [[nodiscard]] const PoolPlacement& placement() const { return placement_; }

  /// With each pod on the node where it runs now.
  [[nodiscard]] const kube::Evictions& evictions() const { return evictions_; }

 private:
  void check_successors(const NameSet& nodes);
  [[nodiscard]] Obstacle node_obstacle(const NameSet& nodes) const;
  [[nodiscard]] judge::Conditions pod_conditions(const NameSet& nodes) const;
  [[nodiscard]] WaveRule database_rule(std::size_t database, NameSet nodes) const;
  void relocate(std::size_t database, const Destinations& moved);

  Pool& pool_;
  OutageSettings settings_;
  NameSet unready_;
  NameSet control_plane_;
  std::multimap<std::string, kube::Hang> stranded_;  ///< by node
  /// What must be assumed for the new pods, by the index of their database and by node.
  std::map<std::pair<std::size_t, std::string>, std::vector<CodedText>> doubts_;
  std::vector<DatabaseFacts> facts_;  ///< as they are now
  kube::Evictions evictions_;
  PoolPlacement placement_;
};

/// Whether one of two cluster objects can prepare and judge the outages of both.
bool stands_for(const DatabaseFacts& first, const DatabaseFacts& second);

/// The note that says on which nodes the pods stay. `pods` has the node of each.
CodedText moved_pods_note(const std::map<std::string, std::string>& pods);

/// The pods on the nodes at which kubectl drain stops, because nothing would recreate them, as
/// NAMESPACE/NAME.
std::vector<std::string> bare_pods(const kube::SchedulingState& objects, const NameSet& nodes);
plan::Warning bare_pod_warning(const std::vector<std::string>& pods);
/// Names the pods of other applications whose emptyDir volumes a drain of the nodes deletes.
void warn_of_empty_dirs(const Pool& pool, const NameSet& nodes, plan::Plan& plan);

/// The temporary drain of the pool's only database.
plan::Plan plan_drain(Pool pool, const NameSet& nodes, bool allows_unsafe);

}  // namespace ballast::operators
