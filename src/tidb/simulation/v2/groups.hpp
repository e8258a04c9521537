// SPDX-License-Identifier: BSD-2-Clause
// This directory simulates the control loop of TiDB Operator v2, which manages groups of instances.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tidb/simulation/components/components.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/scheduling.hpp"
#include "tidb/simulation/simulation.hpp"

namespace ballast::tidb {

/// The plan under profile v2: groups instead of StatefulSets, instances without ordinals. Instances
/// that do not exist yet are called "GROUP-COMPONENT-??????".
Outcome plan_groups(const Input& input);

/// One instance of a group of operator v2.
struct Instance {
  LivePod pod;      // name as it is shown, "??????" for what is not known
  std::string key;  // unique within the cluster, for the nodes
  /// Index of the topology that it is to come to; for new ones of a group that is spread.
  std::optional<std::size_t> topology;
  bool marked = false;   // to be deleted once the roll-out is done; counts no more
  bool offline = false;  // its store is on its way out; counts no more
  bool fresh = false;    // created or updated in the pass that goes on: not available yet
  bool reloads = false;  // it is outdated, but its update needs no restart

  bool is_leaving() const { return marked || offline; }
};

/// One group while the plan goes on.
struct GroupState {
  Component component{};
  const SetSpec* desired = nullptr;  // nullptr: it is deleted
  const LiveSet* live = nullptr;     // nullptr: it is new
  std::vector<Instance> instances;
  std::vector<Capacity::Placed> placed;  // nodes of the additions to come, by key
  std::vector<std::size_t> turns;        // topologies of the additions to come
  std::vector<std::string> fields;       // that change and restart instances, sorted
  std::int64_t keys = 0;                 // how many keys new instances have used
  int start = 1;                         // phase in which its turn comes
  bool begun = false;                    // its objects or its new template are written
  bool follows_others = false;           // its version change waits for steps of other components
  bool done = false;
  bool gated = false;   // its turn never comes
  bool stuck = false;   // the operator never finishes with it; the other groups continue
  bool paused = false;  // the last pass ended for want of available instances
  bool waited = false;  // for instances that were Ready only since a moment
  bool surges = false;  // the rollout adds an instance instead of making one unavailable

  const SetSpec& spec() const { return desired != nullptr ? *desired : live->spec; }
  std::int64_t target() const { return desired != nullptr ? desired->replicas : 0; }
  /// Those that exist, those that are to leave among them.
  std::int64_t existing() const { return static_cast<std::int64_t>(instances.size()); }
};

/// The figures by which the operator decides in one pass over a group.
struct GroupCounts {
  std::int64_t updated = 0;
  std::int64_t outdated = 0;
  std::int64_t unavailable_updated = 0;   // not Ready, or fresh
  std::int64_t unavailable_outdated = 0;  // not running
  std::int64_t desired = 0;
  std::int64_t surge = 0;
  std::int64_t most_unavailable = 1;

  std::int64_t actual() const { return updated + outdated; }
  std::int64_t available() const { return actual() - unavailable_updated - unavailable_outdated; }
  std::int64_t maximum() const;
  /// More than this must be available before an instance that is well may be taken away.
  std::int64_t minimum() const { return desired - most_unavailable; }
};
GroupCounts counts_of(const GroupState& group);

/// What the operator does next in a pass. It never waits between instances that it adds or removes,
/// but for a removal that leaves too few available ones.
enum class Move {
  Finish,         // all as wished: what is marked is deleted
  Wait,           // the pass ends, instances must become available first
  Add,            // on the newest template
  Update,         // in place, one that is well
  UpdateBroken,   // in place, one that does not run
  RemoveUpdated,  // at once
  MarkOutdated,   // deleted when the roll-out is done
};
Move next_move(const GroupCounts& counts);

/// Whether the pass ends after the removal of an instance that was available.
bool is_short_after_removal(const GroupCounts& counts);

/// Index of the instance that is taken first among the updated or the outdated ones that count: of
/// the strongest preference first, an instance of a `preferred` index, (PD, TSO) not leader, not
/// running, not Ready, of the lowest priority; first by name. Precondition: there is one.
std::size_t weakest(const GroupState& group, bool updated, const std::string& leader,
                    const std::vector<std::size_t>& preferred);

/// Indexes of the instances whose removal leaves the topologies as even as they can be: those of no
/// topology, else of the one that is furthest above its share by weight; one that is alone in its
/// topology comes last. `topologies` has that of each instance.
std::vector<std::size_t> fullest(const GroupState& group,
                                 const std::vector<std::optional<std::size_t>>& topologies);

/// Chooses the topologies and nodes of a group's new instances, and the instances that go first.
class GroupPlacer : public ComponentView {
 public:
  GroupPlacer(Simulation& simulation, GroupState& group)
      : ComponentView(simulation, group.component), group_(group) {}

  /// Finds nodes for all of the next `count` instances, or records a block and returns false.
  bool place(std::int64_t count);
  [[nodiscard]] std::size_t weakest_of(bool updated, bool leaves) const;
  /// The number of instances in each topology.
  [[nodiscard]] std::vector<std::int64_t> spread_of(bool only_updated = false) const;
  /// Warns if the instances of a finished group do not follow its new schedulePolicies.
  void check_topologies() const;

 private:
  bool place_by_weight(std::int64_t count);
  bool reject(std::string required, const Capacity::Refusal& refusal);
  std::string next_key();
  [[nodiscard]] std::optional<std::size_t> topology_of(const Instance& instance) const;
  [[nodiscard]] bool was_spread(const Instance& instance) const;
  [[nodiscard]] bool is_spread_known() const;
  [[nodiscard]] std::optional<std::vector<Machine>> locations() const;

  GroupState& group_;
};

/// The updater of operator v2 for one group. In one pass it makes every move that leaves enough
/// instances available. Its functions return false after a block.
class GroupUpdater : public ComponentView {
 public:
  /// `spec` is null for a group that is deleted, and `live` is null for a new one.
  GroupUpdater(Simulation& simulation, ComponentRules& rules, const SetSpec* spec,
               const LiveSet* live);

  [[nodiscard]] GroupState& state() { return group_; }
  [[nodiscard]] const GroupState& state() const { return group_; }
  [[nodiscard]] bool has_work() const;
  /// Runs passes until one of them has a step or the group is done.
  bool take_turn();
  /// The Services follow the template at once, even if the instances must wait.
  void update_services();
  /// Stops or starts all pods if the cluster is suspended or resumed. The other changes to a
  /// suspended group are deferred.
  void follow_suspension();
  /// Someone deletes the instance of this pod, and the group creates another one.
  bool replace(const std::string& pod);

 private:
  // The passes.
  bool begin();
  bool pass();
  bool run_pass();
  bool take(Move move);
  void settle();
  bool wait_until_available();
  bool wait_for_broken(std::size_t first);
  bool finish(std::size_t first);
  void warn_about_removals(std::size_t first);
  bool give_up(std::string object, Violation violation);

  // The steps.
  void create();
  void update_template();
  void update_config();
  void check_other_volumes();
  void expand();
  bool add();
  bool remove(std::size_t index);
  bool update(bool broken);
  bool mark(std::size_t index);
  Instance new_instance();
  [[nodiscard]] InstanceRef refer_to(const Instance& instance) const;
  [[nodiscard]] Target on(std::string object) const {
    return at(group_.spec().name, std::move(object));
  }
  [[nodiscard]] plan::Command watch(const std::string& pod) const;

  [[nodiscard]] GroupPlacer placer() { return {simulation_, group_}; }

  ComponentRules& rules_;
  GroupState group_;
  bool took_available_ = false;  ///< the last removal took an available instance
  bool over_maximum_ = false;    ///< the group had too many instances before the last move
};

// The edits of a group that the API server accepts, but that the operator can never complete.

/// Why a new instance of the group gets no pod.
std::optional<Violation> creation_failure(const ClusterSpec& cluster, const GroupState& group);
/// Why the rollout stops at this instance.
std::optional<Violation> update_failure(const GroupState& group, const Instance& instance);
/// Why a deleted group never disappears.
std::optional<Violation> deletion_failure(const GroupState& group);

}  // namespace ballast::tidb
