// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/redundancy/emptying_check.hpp"

#include <algorithm>

#include "ballast/ganeti/search/redundancy/emptying.hpp"
#include "ballast/ganeti/search/redundancy/emptying_summary.hpp"
#include "rescue.hpp"

namespace ballast::ganeti::alloc {
namespace {

/// The scope with one candidate attached: what the test starts from for each node.
struct Attached {
  const ScopedCluster* scope;
  std::vector<std::pair<NodeId, NodeState>> states;
  std::int32_t new_key;
  Record new_record;

  [[nodiscard]] const Record& record(std::int32_t key) const {
    return key == new_key ? new_record : scope->instances.at(key);
  }
};

Attached attach(const ScopedCluster& scope, const Candidate& candidate) {
  Attached attached{&scope, {}, scope.instances.count(), *candidate.record};
  // What the test moves exists: its size is in the states already, and is not taken once more.
  attached.new_record.is_new = false;
  for (const ChangedNode& change : candidate.changes) {
    NodeState state = *change.state;
    rename_new(state, attached.new_key);
    attached.states.emplace_back(change.node, std::move(state));
  }
  return attached;
}

/// Empties one node, step by step.
class Emptying {
 public:
  Emptying(const Attached& attached, NodeId node)
      : attached_(attached),
        node_(node),
        overlay_(*attached.scope),
        keys_(attached.scope->instances.count()) {
    for (const auto& [id, state] : attached.states) overlay_.put(id, state);
  }

  std::optional<StuckNode> run() {
    return empty_by(*this,
                    residents_of(overlay_[node_].primaries, [&](InstanceId id) -> const Instance& {
                      return *attached_.record(id.value()).instance;
                    }));
  }

  // The steps of empty_by().
  std::optional<StuckNode> fail_over(InstanceId id) {
    const Record record = current(id.value());
    attached_.scope->look_up(record.placement);
    return move(id, record, rescue_.fail_over(record.ref()));
  }
  std::optional<StuckNode> restart(InstanceId id) {
    const Record record = current(id.value());
    return move(id, record, rescue_.restart(record.ref(), escapes(), table(group_nodes())));
  }
  std::optional<StuckNode> recreate(InstanceId id) {
    const Record record = current(id.value());
    Rescued made = rescue_.recreate(record.ref(), escapes(), table(attached_.scope->nodes));
    if (!made) {
      std::ranges::reverse(made.error());
      return stuck(record, made.error());
    }
    auto& [target, state] = made->nodes.front();
    rename_new(state, ++keys_);
    overlay_.put(target, std::move(state));
    return std::nullopt;
  }
  static bool surely_take(const std::vector<InstanceId>& /*unused*/,
                          const std::vector<InstanceId>& /*unused*/) {
    return false;  // what can be said cheaply, CapacitySummary said before
  }

 private:
  [[nodiscard]] Record current(std::int32_t key) const {
    for (auto moved = moved_.rbegin(); moved != moved_.rend(); ++moved) {
      if (moved->first == key) return moved->second;
    }
    return attached_.record(key);
  }

  std::optional<StuckNode> move(InstanceId id, Record record, Rescued&& rescued) {
    if (!rescued) return stuck(record, rescued.error());
    overlay_.make(record, std::move(*rescued));
    moved_.emplace_back(id.value(), record);
    return std::nullopt;
  }

  /// The last node's refusal stands for all.
  [[nodiscard]] StuckNode stuck(const Record& record, const std::vector<Refusal>& refusals) const {
    const Refusal alone{FailReason::Mem, Rule::GlobalNPlusOne, node_, -1, {}, 0, 0};
    return {node_, record.instance, refusals.empty() ? alone : refusals.back()};
  }

  [[nodiscard]] std::vector<NodeId> group_nodes() const {
    return nodes_of_group(*attached_.scope, overlay_.cluster()[node_].group);
  }

  [[nodiscard]] std::vector<NodeId> escapes() const {
    std::vector<NodeId> others = group_nodes();
    std::erase(others, node_);
    return others;
  }

  [[nodiscard]] ScoreSheet table(std::span<const NodeId> nodes) const {
    std::vector<const NodeState*> states = attached_.scope->states;
    for (const auto& [id, state] : overlay_.changed()) states[id.index()] = &state;
    return {*attached_.scope->cluster, states, nodes};
  }

  const Attached& attached_;
  NodeId node_;
  Overlay overlay_;
  StatesOf<Overlay> nodes_{overlay_};
  Rescue rescue_{overlay_.cluster(), nodes_};
  std::int32_t keys_;  ///< entries of the map, the new instance included once it is attached
  std::vector<std::pair<std::int32_t, Record>> moved_;
};

}  // namespace

CapacityTest::CapacityTest(const ScopedCluster& scope) : CapacityTest(scope, std::nullopt) {}

CapacityTest::CapacityTest(const ScopedCluster& scope, std::optional<std::vector<NodeId>> tested)
    : scope_(&scope),
      tested_(std::move(tested)),
      summary_(std::make_unique<CapacitySummary>(scope)) {}
CapacityTest::~CapacityTest() = default;

std::optional<StuckNode> CapacityTest::first_stuck(const Candidate& candidate) const {
  const Attached attached = attach(*scope_, candidate);
  for (const NodeId node : tested_ ? *tested_ : scope_->nodes) {
    if (auto stuck = Emptying(attached, node).run()) return stuck;
  }
  return std::nullopt;
}

bool CapacityTest::surely_fails(const Record& record) const {
  return !tested_ && summary_->is_usable() && record.own_id.is_none() &&
         summary_->judge(record) == Verdict::Fails;
}

bool CapacityTest::holds(const Candidate& candidate) const {
  const Record& record = *candidate.record;
  if (tested_ || !summary_->is_usable() || !record.own_id.is_none()) return !first_stuck(candidate);
  const Verdict verdict = summary_->judge(record);
  if (verdict != Verdict::Unknown) return verdict == Verdict::Holds;
  if (record.instance->disk_template == DiskTemplate::Drbd &&
      record.placement.secondary.is_none()) {
    return !first_stuck(candidate);
  }
  const Attached attached = attach(*scope_, candidate);
  const auto can_empty = [&](NodeId node) { return !Emptying(attached, node).run(); };
  if (summary_->is_primary_unsure(record) && !can_empty(record.placement.primary)) return false;
  const auto& unsure = summary_->unsure_nodes();
  return std::all_of(unsure.begin(), unsure.end(), can_empty);
}

}  // namespace ballast::ganeti::alloc
