// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/engine/missing_nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <ranges>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "fdb/checks/remedies.hpp"
#include "fdb/checks/resilience.hpp"
#include "kube/new_nodes.hpp"
#include "operators/state/writer.hpp"

namespace ballast::fdb {
namespace {

using kube::NodesByZone;

/// A few nodes more than the pods need can also keep them further apart.
constexpr std::int64_t kMostExtraNodes = 3;
constexpr std::int64_t kHallCount = 3;
constexpr std::int64_t kCoordinatorsOfHall = 3;

/// A node that runs a pod of the class, unless only others accept the new pod. Null if neither
/// exists.
const kube::Machine* model_node(const World& world, ProcessClass c, const kube::PodRules& pod) {
  const std::vector<kube::Machine>& nodes = world.snapshot->scheduling->nodes;
  const ProcessGroup* peer = find_where(world.snapshot->groups, [&](const ProcessGroup& one) {
    return one.process_class == c && !host_of(one).empty();
  });
  const kube::Machine* host =
      peer == nullptr ? nullptr : find_by(nodes, host_of(*peer), &kube::Machine::name);

  const auto accepts = [&](const kube::Machine& node) { return node_mismatch(node, pod).empty(); };
  if (host != nullptr && accepts(*host)) return host;
  const kube::Machine* other = find_where(nodes, accepts);
  return other != nullptr ? other : host;
}

/// For each zone, how many of its nodes accept the pod if they are empty.
NodesByZone matching_nodes(const kube::SchedulingState& objects, const kube::PodRules& pod) {
  NodesByZone counts;
  for (const kube::Machine& node : objects.nodes)
    counts[kube::availability_zone(node.labels)] += node_mismatch(node, pod).empty() ? 1 : 0;
  if (counts.size() > 1) counts.erase("");
  return counts;
}

/// Gives each new node to the zone that has the fewest nodes.
NodesByZone spread_evenly(NodesByZone present, std::int64_t count) {
  NodesByZone added;
  for (; count > 0; --count) {
    auto& [zone, nodes] = *std::ranges::min_element(present, {}, &NodesByZone::value_type::second);
    ++nodes;
    ++added[zone];
  }
  return added;
}

/// The nodes become inputs, so that the later stages of a route have them.
engine::NewNodes as_inputs(const kube::SchedulingState& added) {
  operators::StateWriter writer({});
  writer.add_capacity(added.nodes, added.volumes);
  engine::NewNodes inputs{.count = std::ssize(added.nodes)};
  for (doc::Tree& object : std::move(writer).finish()) {
    operators::Sources& sources =
        text_at(object, {"kind"}) == "Node" ? inputs.nodes : inputs.volumes;
    sources.push_back(operators::Source::of_document("the new nodes", std::move(object)));
  }
  return inputs;
}

class NodeSearch {
 public:
  NodeSearch(const World& end, ProcessClass c, kube::Machine model, engine::WorkBudget& budget)
      : end_(end),
        budget_(budget),
        objects_(*end.snapshot->scheduling),
        class_(c),
        model_(std::move(model)) {
    for (const Member& group : end.groups) {
      if (group.process_class == c && group.pod && !group.pod->unschedulable.empty())
        pending_.push_back(operator_pod(end, end.spec, group));
    }
    find_zones();
    if (!zones_.empty()) return;

    const kube::Resources& requests = pending_.front().requests;
    is_enlarged_ =
        kube::enlarge_to_fit(model_, model_.name, objects_, kube::amount_of(requests, "cpu"),
                             kube::amount_of(requests, "memory"));
    if (is_enlarged_) find_zones();
  }

  /// A simulation is expensive, so the likely results are tried first: enough nodes for the Pending
  /// pods, and one for each pod of the class.
  [[nodiscard]] std::optional<std::int64_t> fewest() const {
    if (zones_.empty()) return std::nullopt;
    std::int64_t too_few = 0;
    std::optional<std::int64_t> enough;
    const auto probe = [&](std::int64_t count) {
      if (count <= too_few) return;
      if (is_enough(count)) {
        enough = count;
      } else {
        too_few = count;
      }
    };

    const std::int64_t pods = end_.wanted[index(class_)];
    for (const std::int64_t guess : {(std::ssize(pending_) + pods_per_node_ - 1) / pods_per_node_,
                                     pods, std::ssize(end_.groups) + pods}) {
      if (!enough) probe(guess);
    }
    if (!enough) return std::nullopt;

    probe(*enough - 1);
    while (*enough - too_few > 1) probe(std::min((2 * too_few) + 1, (too_few + *enough) / 2));
    return enough;
  }

  [[nodiscard]] kube::SchedulingState nodes(std::int64_t count) const {
    return kube::nodes_like(model_, objects_, spread_evenly(zones_, count));
  }

  [[nodiscard]] std::string text(std::int64_t count) const {
    const std::string size = is_enlarged_ ? ", but with " + kube::allocatable_text(model_) : "";
    return "add " + kube::new_nodes_text(model_, spread_evenly(zones_, count)) + size;
  }

 private:
  /// Keeps the zones in which a new node accepts one of the Pending pods.
  void find_zones() {
    for (const auto& [zone, count] : matching_nodes(objects_, pending_.front())) {
      kube::SchedulingState state = objects_;
      state.nodes.clear();
      state.append(kube::nodes_like(model_, objects_, {{zone, 1}}));
      const std::int64_t pods = pods_that_fit({std::move(state), end_.snapshot->name_space});
      if (pods > 0) zones_[zone] = count;
      pods_per_node_ = std::max(pods_per_node_, pods);
    }
  }

  [[nodiscard]] std::int64_t pods_that_fit(kube::Scheduler scheduler) const {
    std::int64_t count = 0;
    for (kube::PodRules pod : pending_) {
      // These rules depend on the other nodes, which the scheduler does not have.
      pod.affinity.clear();
      pod.spread.clear();
      if (scheduler.schedule({std::make_shared<const kube::PodRules>(std::move(pod))}, {})) ++count;
    }
    return count;
  }

  [[nodiscard]] bool is_enough(std::int64_t count) const {
    Cluster snapshot = *end_.snapshot;
    add_new_nodes(nodes(count), snapshot);
    const Simulation tried = simulate(snapshot, end_.spec, end_.options);
    budget_.charge(tried.world.groups.size() + tried.steps.size(), end_.groups.size());
    return std::ranges::none_of(tried.steps, [&](const TraceStep& step) {
      return is_block(step, "unschedulable") && (step.classes & class_bit(class_)) != 0;
    });
  }

  const World& end_;
  engine::WorkBudget& budget_;
  const kube::SchedulingState& objects_;
  ProcessClass class_;
  kube::Machine model_;
  bool is_enlarged_ = false;
  std::vector<kube::PodRules> pending_;
  NodesByZone zones_;  ///< with the number of nodes that they have for the class
  std::int64_t pods_per_node_ = 1;
};

}  // namespace

std::optional<engine::Proposal> nodes_for_pods(const LoadedCluster& cluster, const World& end,
                                               const Member& pending) {
  if (!end.snapshot->scheduling || !pending.pod || pending.pod->unschedulable.empty())
    return std::nullopt;
  const kube::Machine* model =
      model_node(end, pending.process_class, operator_pod(end, end.spec, pending));
  if (model == nullptr) return std::nullopt;
  const NodeSearch search(end, pending.process_class, *model, *cluster.request.budget);
  const std::optional<std::int64_t> fewest = search.fewest();
  if (!fewest) return std::nullopt;

  const auto fix_with = [&](std::int64_t count) {
    engine::Proposal fix{.text = search.text(count), .loss = plan::Loss::Effort};
    // The inputs of an undo are those of the edit that it reverts, which would use the nodes.
    if (cluster.request.asks<engine::Undo>()) {
      fix.effect = FixEffect([added = search.nodes(count)](Cluster& snapshot, PlanOptions&) {
        add_new_nodes(added, snapshot);
      });
    } else {
      fix.new_nodes = as_inputs(search.nodes(count));
    }
    return fix;
  };
  engine::Proposal fix = fix_with(*fewest);
  for (std::int64_t extra = 1; extra <= kMostExtraNodes; ++extra)
    fix.stronger.push_back(fix_with(*fewest + extra));
  return fix;
}

engine::Proposal nodes_for_halls(const World& world) {
  const Member* log = find_where(world.groups, [](const Member& group) {
    return group.process_class == ProcessClass::Log && group.pod;
  });
  if (!world.snapshot->scheduling || log == nullptr) return {};
  const kube::SchedulingState& objects = *world.snapshot->scheduling;
  const kube::PodRules pod = operator_pod(world, world.spec, *log);
  const kube::Machine* model = model_node(world, ProcessClass::Log, pod);

  NodesByZone usable = matching_nodes(objects, pod);
  std::int64_t missing = kHallCount * kCoordinatorsOfHall;
  for (const std::int64_t nodes : usable | std::views::values)
    missing -= std::min(nodes, kCoordinatorsOfHall);
  if (model == nullptr || missing <= 0 || std::ssize(usable) < kHallCount) return {};

  const NodesByZone counts = spread_evenly(std::move(usable), missing);
  return {.text = "add " + kube::new_nodes_text(*model, counts),
          .new_nodes = as_inputs(kube::nodes_like(*model, objects, counts))};
}

}  // namespace ballast::fdb
