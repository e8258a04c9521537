// SPDX-License-Identifier: BSD-2-Clause
// Groups of nodes that can reboot together.
#include "ganeti/maintenance/reboot.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <set>
#include <span>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/maintenance/reboot_scene.hpp"
#include "ganeti/maintenance/reboot_trips.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti {
namespace {

bool is_non_redundant(const Instance& instance) {
  return mirroring_of(instance.disk_template) == Mirroring::None;
}

struct SceneGroup {
  std::vector<NodeId> nodes;
  RebootScene scene;
};

/// The steps of the planning, with what they all need.
class Planner {
 public:
  Planner(const Cluster& cluster, const State& state, const RebootOptions& options,
          const std::vector<bool>& eligible, const RebootPins& pins)
      : cluster_(cluster),
        eligible_(eligible),
        pins_(pins),
        initial_(cluster, state),
        leaves_mirrored_(!options.offline_maintenance),
        is_full_(options.full_evacuation),
        stops_instances_(options.ignore_non_redundant),
        targets_(target_nodes(cluster, whole_part(cluster))) {}

  [[nodiscard]] const RebootScene& initial() const { return initial_; }

  /// The group without its phantoms.
  [[nodiscard]] std::vector<NodeId> rebooting(const SceneGroup& group) const {
    return filtered(group.nodes, [&](NodeId node) { return eligible_[node.index()]; });
  }

  /// Splits each class into groups that can be emptied of instances without a mirror.
  [[nodiscard]] std::optional<std::vector<SceneGroup>> clear_non_redundant(
      const ColourClasses& classes, std::vector<InstanceLeft>& stuck) const {
    std::vector<SceneGroup> groups;
    const auto instances = [&](const RebootScene& scene, NodeId node) {
      std::vector<InstanceId> found;
      std::ranges::copy_if(
          scene.state(node).primaries, std::back_inserter(found), [&](InstanceId i) {
            if (!eligible_[node.index()] && initial_.placement(i).primary == node) return false;
            return !has_secondary(cluster_[i].disk_template) && !pins_.primaries.contains(i) &&
                   !(stops_instances_ && is_non_redundant(cluster_[i]));
          });
      return sets_of(found, scene);
    };
    const auto relocate = [&](RebootScene& scene, const MovingSet& set, std::vector<NodeId> targets,
                              std::vector<NotThere>& tried) {
      if (set.is_bound) {
        targets = mirror_nodes(cluster_, scene, set.all);
        if (!set.are_others_leaving) targets.clear();
        if (targets.empty()) tried.push_back({NodeId(), set.of_its_own.front(), {}});
      }
      if (cluster_.rules.has_prices()) {
        std::ranges::stable_sort(targets, {},
                                 [&](NodeId to) { return scene.price_on(set.of_its_own, to); });
      }
      return std::ranges::any_of(targets, [&](NodeId to) {
        return is_moved(set.is_bound ? meet_on(cluster_, scene, set.all, to)
                                     : scene.move_primaries(set.of_its_own, to, false),
                        tried);
      });
    };
    const Task task{instances, relocate};
    const auto pass = [&](const std::vector<NodeId>& list) {
      return clear_beside_mirrors(list, task);
    };
    for (const auto& colour_class : classes) {
      if (!partition(colour_class, pass, groups, stuck)) return std::nullopt;
    }
    return groups;
  }

  /// Fails over every mirrored primary of the group's nodes.
  [[nodiscard]] std::optional<RebootFailure> migrate(SceneGroup& group,
                                                     std::vector<InstanceLeft>& stuck) const {
    std::vector<InstanceId> mirrored;
    for (const NodeId node : rebooting(group)) {
      std::ranges::copy_if(
          group.scene.state(node).primaries, std::back_inserter(mirrored), [&](InstanceId i) {
            return has_secondary(cluster_[i].disk_template) && !pins_.primaries.contains(i);
          });
    }
    for (const InstanceId i : mirrored) {
      if (group.scene.placement(i).secondary.is_none()) return RebootFailure::ReferenceWouldDie;
    }
    for (const MovingSet& set : sets_of(mirrored, group.scene)) {
      const NodeId node = group.scene.placement(set.of_its_own.front()).primary;
      if (auto no = group.scene.fail_over_all(set.of_its_own, !set.is_bound)) {
        stuck.push_back({node, set.all, {*no}});
        return RebootFailure::Migration;
      }
    }
    group.scene.forget_history();
    return std::nullopt;
  }

  /// Splits the group so that each part can be emptied of secondaries.
  bool clear_secondaries(const SceneGroup& group, std::vector<SceneGroup>& parts,
                         std::vector<InstanceLeft>& stuck) const {
    const auto instances = [&](const RebootScene& scene, NodeId node) {
      std::vector<MovingSet> single;
      for (const InstanceId i : scene.state(node).secondaries) {
        if (pins_.secondaries.contains(i)) continue;
        if (eligible_[node.index()] || initial_.placement(i).secondary != node)
          single.push_back({{i}, {i}});
      }
      return single;
    };
    const auto relocate = [](RebootScene& scene, const MovingSet& single,
                             const std::vector<NodeId>& targets, std::vector<NotThere>& tried) {
      const InstanceId i = single.all.front();
      return std::ranges::any_of(targets, [&](NodeId to) {
        if (to == scene.placement(i).primary) return false;
        auto no = scene.move_secondary(i, to);
        return is_moved(no ? std::optional(NotThere{to, i, no}) : std::nullopt, tried);
      });
    };
    const Task task{instances, relocate};
    const auto pass = [&](const std::vector<NodeId>& list) {
      return clear(list, group.scene, task, Reserving::Never);
    };
    return partition(group.nodes, pass, parts, stuck);
  }

 private:
  /// What a rule keeps together, or one instance.
  struct MovingSet {
    std::vector<InstanceId> all;         ///< index order
    std::vector<InstanceId> of_its_own;  ///< those of them that are moved now
    bool is_bound = false;               ///< there are others
    bool are_others_leaving = true;      ///< all of them fail over when the node is emptied
  };

  /// What has to leave a node, and how one of these goes to the first target that takes it.
  struct Task {
    std::function<std::vector<MovingSet>(const RebootScene&, NodeId)> sets_on;
    std::function<bool(RebootScene&, const MovingSet&, const std::vector<NodeId>& targets,
                       std::vector<NotThere>& tried)>
        relocate;
  };

  /// When a pass reserves the memory that the DRBD instances of a node need on their secondaries.
  enum class Reserving : std::uint8_t { Never, NodeByNode, AllAtFirst };

  struct Pass {
    SceneGroup cleared;
    std::vector<InstanceLeft> stuck{};
    bool was_too_late = false;  ///< earlier nodes took memory that a later one needed to reserve
  };

  static bool is_moved(std::optional<NotThere> refused, std::vector<NotThere>& tried) {
    if (refused) tried.push_back(*refused);
    return !refused;
  }

  /// Each set at the place of its first. What is mirrored goes to its secondary without being
  /// planned here: then the rest of the set goes there, too.
  [[nodiscard]] std::vector<MovingSet> sets_of(const std::vector<InstanceId>& instances,
                                               const RebootScene& scene) const {
    std::vector<MovingSet> sets;
    std::set<InstanceId> seen;
    for (const InstanceId i : instances) {
      if (seen.contains(i)) continue;
      MovingSet set;
      set.all = companions_on(cluster_, scene.state(scene.placement(i).primary), i);
      for (const InstanceId one : set.all) {
        if (contains(instances, one)) {
          set.of_its_own.push_back(one);
          continue;
        }
        if (!leaves_mirrored_ || !has_secondary(cluster_[one].disk_template))
          set.are_others_leaving = false;
        set.is_bound = true;
      }
      seen.insert(set.of_its_own.begin(), set.of_its_own.end());
      sets.push_back(std::move(set));
    }
    return sets;
  }

  /// The MiB that the DRBD instances of the node take on each secondary, as far as they fit there.
  [[nodiscard]] std::map<NodeId, std::int64_t> migration_needs(NodeId node) const {
    std::map<NodeId, std::int64_t> needs;
    if (!eligible_[node.index()]) return needs;
    for (const InstanceId i : initial_.state(node).primaries) {
      const Instance& instance = cluster_[i];
      const NodeId to = initial_.placement(i).secondary;
      const bool migrates =
          is_full_ ? instance.uses_memory() : leaves_mirrored_ && instance.is_running();
      if (!migrates || !has_secondary(instance.disk_template) || to.is_none() ||
          pins_.primaries.contains(i) || check_migration(cluster_, node, to))
        continue;
      if (needs[to] + instance.memory_mib <= initial_.spare_mib(to))
        needs[to] += instance.memory_mib;
    }
    return needs;
  }

  /// `sign` is 1, or -1 to release the memory. False if other instances have taken some of it.
  bool reserve_for(NodeId node, RebootScene& scene, std::int64_t sign) const {
    bool is_free = true;
    for (const auto& [to, mib] : migration_needs(node)) {
      scene.reserve(to, sign * mib);
      const bool has_arrivals = scene.state(to).inst_mem > initial_.state(to).inst_mem;
      if (mib > 0 && has_arrivals && scene.spare_mib(to) < 0) is_free = false;
    }
    return is_free;
  }

  [[nodiscard]] std::vector<NodeId> targets_for(NodeId node, const std::vector<NodeId>& all) const {
    return filtered(
        all, [&](NodeId t) { return t != node && cluster_[t].group == cluster_[node].group; });
  }

  /// Gives each set the first target that takes it. If one finds none, nothing is changed.
  std::optional<InstanceLeft> empty(NodeId node, RebootScene& scene, const Task& task,
                                    const std::vector<NodeId>& targets) const {
    const std::vector<MovingSet> sets = task.sets_on(scene, node);
    if (sets.empty()) return std::nullopt;
    const RebootScene::Mark before = scene.mark();
    const std::vector<NodeId> allowed = targets_for(node, targets);
    for (const MovingSet& set : sets) {
      std::vector<NotThere> tried;
      if (task.relocate(scene, set, allowed, tried)) continue;
      scene.take_back(before);
      return InstanceLeft{node, set.all, std::move(tried)};
    }
    return std::nullopt;
  }

  /// One greedy pass: the nodes of `list` that could be emptied, in order. A node that is emptied
  /// is no target for those after it, one that comes later still is.
  [[nodiscard]] Pass clear(const std::vector<NodeId>& list, const RebootScene& start,
                           const Task& task, Reserving reserving) const {
    Pass pass{{{}, start}};
    RebootScene& scene = pass.cleared.scene;
    if (reserving == Reserving::AllAtFirst) {
      for (const NodeId node : list) reserve_for(node, scene, 1);
    }
    std::vector<NodeId> targets = targets_;
    for (const NodeId node : list) {
      if (reserving == Reserving::NodeByNode && !reserve_for(node, scene, 1)) {
        pass.was_too_late = true;
      } else if (auto left = empty(node, scene, task, targets)) {
        pass.stuck.push_back(std::move(*left));
      } else {
        pass.cleared.nodes.push_back(node);
        std::erase(targets, node);
        continue;
      }
      if (reserving != Reserving::Never) reserve_for(node, scene, -1);
    }
    return pass;
  }

  /// A pass that leaves the DRBD instances the memory of their secondaries. If the pass of htools
  /// does so too, the result is the same.
  [[nodiscard]] Pass clear_beside_mirrors(const std::vector<NodeId>& list, const Task& task) const {
    Pass pass = clear(list, initial_, task, Reserving::NodeByNode);
    if (pass.was_too_late) {
      Pass other = clear(list, initial_, task, Reserving::AllAtFirst);
      if (other.cleared.nodes.size() > pass.cleared.nodes.size()) return other;
    }
    if (!pass.cleared.nodes.empty()) return pass;

    pass = clear(list, initial_, task, Reserving::Never);
    const bool only_lacks_reserve = !pass.cleared.nodes.empty();
    const NodeId node = only_lacks_reserve ? pass.cleared.nodes.front() : list.front();
    if (auto packed = clear_by_backtracking(node, task)) return {{{node}, std::move(*packed)}};
    // The node still reboots alone, and plan_trips() stops the instances that find no place.
    if (only_lacks_reserve) return clear({node}, initial_, task, Reserving::Never);
    return stops_instances_ ? Pass{{{node}, initial_}} : pass;
  }

  /// Tries the packings of one node's instances, the largest instance first.
  [[nodiscard]] std::optional<RebootScene> clear_by_backtracking(NodeId node,
                                                                 const Task& task) const {
    RebootScene scene = initial_;
    reserve_for(node, scene, 1);
    std::vector<MovingSet> sets = task.sets_on(scene, node);
    std::ranges::stable_sort(sets, std::greater(), [&](const MovingSet& set) {
      return sum_of(set.of_its_own, [&](InstanceId i) {
        return cluster_[i].uses_memory() ? cluster_[i].memory_mib : 0;
      });
    });
    const std::vector<NodeId> targets = targets_for(node, targets_);
    constexpr int kMostTries = 20'000;
    int tries = 0;
    const std::function<bool(std::span<const MovingSet>)> pack = [&](auto left) {
      return left.empty() || std::ranges::any_of(targets, [&](NodeId to) {
               if (++tries > kMostTries) return false;
               const RebootScene::Mark before = scene.mark();
               std::vector<NotThere> tried;
               if (task.relocate(scene, left.front(), {to}, tried) && pack(left.subspan(1)))
                 return true;
               scene.take_back(before);
               return false;
             });
    };
    return pack(sets) ? std::optional(std::move(scene)) : std::nullopt;
  }

  /// Clears again and again, each time from the start, until the whole list is done. False: some
  /// nodes can never be emptied, `stuck` says for which instances.
  template <class MakePass>
  static bool partition(std::vector<NodeId> list, MakePass make_pass,
                        std::vector<SceneGroup>& groups, std::vector<InstanceLeft>& stuck) {
    while (!list.empty()) {
      Pass pass = make_pass(list);
      if (pass.cleared.nodes.empty()) {
        stuck = std::move(pass.stuck);
        return false;
      }
      std::erase_if(list, [&](NodeId n) { return contains(pass.cleared.nodes, n); });
      pass.cleared.scene.forget_history();
      groups.push_back(std::move(pass.cleared));
    }
    return true;
  }

  const Cluster& cluster_;
  const std::vector<bool>& eligible_;
  const RebootPins& pins_;
  RebootScene initial_;
  bool leaves_mirrored_;  ///< they fail over when their node is emptied
  bool is_full_;          ///< the secondaries leave too
  bool stops_instances_;  ///< non-redundant ones, and those that fit nowhere
  std::vector<NodeId> targets_;
};

bool has_any_tag(const Node& node, const std::vector<std::string>& tags) {
  return std::ranges::any_of(node.tags, [&](const std::string& t) { return contains(tags, t); });
}

std::vector<bool> eligible_nodes(const Cluster& cluster, const State& state,
                                 const RebootOptions& options) {
  std::vector<bool> eligible(cluster.nodes.size());
  for (const NodeId id : node_ids(cluster)) {
    const Node& node = cluster[id];
    const bool has_non_redundant = std::ranges::any_of(
        state[id].primaries, [&](InstanceId i) { return is_non_redundant(cluster[i]); });
    eligible[id.index()] = !node.is_offline && !(options.skip_non_redundant && has_non_redundant) &&
                           (!options.node_tags || has_any_tag(node, *options.node_tags)) &&
                           (options.only_group.is_none() || options.only_group == node.group);
  }
  return eligible;
}

const ColourClasses& fewest_colours(const std::array<Colouring, 3>& colourings) {
  return std::ranges::min_element(colourings, {},
                                  [](const Colouring& c) { return c.classes.size(); })
      ->classes;
}

/// Where the search has put the instances of the group's nodes, if it has moved them.
GroupDraft draft_of(const Planner& planner, const SceneGroup& group) {
  GroupDraft draft{planner.rebooting(group), {}};
  const RebootScene& before = planner.initial();
  for (const NodeId node : draft.nodes) {
    for (const auto* held : {&before.state(node).primaries, &before.state(node).secondaries}) {
      for (const InstanceId i : *held) {
        const Placement& to = group.scene.placement(i);
        if (!is_same_place(before.placement(i), to))
          draft.places[i] = {to.primary, to.secondary, 0};
      }
    }
  }
  return draft;
}

/// Longest first, the master last in its group and its group last.
std::vector<GroupDraft> ordered(std::vector<GroupDraft> groups, NodeId master) {
  std::erase_if(groups, [](const GroupDraft& group) { return group.nodes.empty(); });
  for (GroupDraft& group : groups) {
    std::stable_partition(group.nodes.begin(), group.nodes.end(),
                          [&](NodeId n) { return n != master; });
  }
  std::ranges::stable_sort(groups, std::greater(),
                           [](const GroupDraft& group) { return group.nodes.size(); });
  std::stable_partition(groups.begin(), groups.end(), [&](const GroupDraft& group) {
    return master.is_none() || !contains(group.nodes, master);
  });
  return groups;
}

std::optional<RebootFailure> evacuate_fully(const Planner& planner, std::vector<SceneGroup>& groups,
                                            std::vector<InstanceLeft>& stuck) {
  for (SceneGroup& group : groups) {
    if (const auto failure = planner.migrate(group, stuck)) return failure;
  }
  std::vector<SceneGroup> parts;
  for (const SceneGroup& group : groups) {
    if (!planner.clear_secondaries(group, parts, stuck)) return RebootFailure::Secondaries;
  }
  groups = std::move(parts);
  return std::nullopt;
}

}  // namespace

RebootPlan plan_reboots(const Cluster& cluster, const State& state, const RebootOptions& options) {
  RebootPlan plan;
  const std::vector<bool> eligible = eligible_nodes(cluster, state, options);
  if (!contains(eligible, true)) {
    plan.failure = RebootFailure::NoNodes;
    return plan;
  }
  plan.graph = reboot_graph(cluster, state, eligible, options.offline_maintenance);
  plan.colourings = colour(plan.graph);

  const RebootPins pins = find_pins(cluster, state, options);
  const Planner planner(cluster, state, options, eligible, pins);
  auto groups = planner.clear_non_redundant(fewest_colours(plan.colourings), plan.stuck);
  if (!groups) {
    plan.failure = RebootFailure::NonRedundant;
    return plan;
  }
  if (options.full_evacuation || !options.offline_maintenance) {
    for (SceneGroup& group : *groups)
      meet_mirrored_sets(cluster, group.scene, planner.rebooting(group));
  }
  if (options.full_evacuation) {
    plan.failure = evacuate_fully(planner, *groups, plan.stuck);
    if (plan.failure) return plan;
  }
  auto drafts = mapped(*groups, [&](const SceneGroup& group) { return draft_of(planner, group); });
  groups.reset();  // Each scene is a copy of the whole state.
  const TripTask trips{cluster, options, pins};
  drafts = split_to_spare_stops(trips, state, std::move(drafts));
  plan.groups = plan_trips(trips, state, ordered(std::move(drafts), options.master));
  return plan;
}

namespace {

using Edge = std::pair<NodeId, NodeId>;

/// Mirrored instances: both ends, both directions, duplicates kept.
std::vector<Edge> instance_edges(const Cluster& cluster, const State& state) {
  std::vector<Edge> edges;
  for (const InstanceId id : instance_ids(cluster)) {
    if (!has_secondary(cluster[id].disk_template)) continue;
    const Placement& place = state[id];
    if (place.secondary.is_none()) continue;
    edges.emplace_back(place.primary, place.secondary);
    edges.emplace_back(place.secondary, place.primary);
  }
  return edges;
}

/// Two primaries that count on one node as their secondary; each pair once, and not where an
/// instance already ties them.
std::vector<Edge> shared_secondary_edges(const State& state,
                                         const std::vector<Edge>& instance_edges) {
  std::set<Edge> known(instance_edges.begin(), instance_edges.end());
  std::vector<Edge> edges;
  for (const NodeState& node : state.nodes) {
    for (const InstanceId a : node.secondaries) {
      for (const InstanceId b : node.secondaries) {
        const Edge edge{state[a].primary, state[b].primary};
        if (known.insert(edge).second) edges.push_back(edge);
      }
    }
  }
  return edges;
}

constexpr int kUncoloured = -1;

/// Colours while they are given; vertices are numbered from 0 here.
class Painter {
 public:
  explicit Painter(const RebootGraph& graph)
      : graph_(graph),
        colour_(graph.adjacency.size(), kUncoloured),
        coloured_edges_(size()),
        seen_(size()) {}

  [[nodiscard]] std::size_t size() const { return colour_.size(); }
  [[nodiscard]] bool is_coloured(std::size_t v) const { return colour_[v] != kUncoloured; }
  [[nodiscard]] const std::vector<NodeId>& neighbours(std::size_t v) const {
    return graph_.adjacency[v];
  }
  [[nodiscard]] std::size_t degree(std::size_t v) const { return neighbours(v).size(); }
  [[nodiscard]] std::size_t vertex_of(NodeId node) const { return node.index() - graph_.first; }

  /// Counted once for each edge, and once for each colour.
  [[nodiscard]] std::size_t coloured_neighbours(std::size_t v) const { return coloured_edges_[v]; }
  [[nodiscard]] std::size_t neighbour_colours(std::size_t v) const { return seen_[v].size(); }

  /// Each edge exists in both directions, so this finds all vertices that have `v` as a neighbour.
  void paint(std::size_t v) {
    int colour = 0;
    while (std::ranges::binary_search(seen_[v], colour)) ++colour;
    colour_[v] = colour;
    for (const NodeId n : neighbours(v)) {
      ++coloured_edges_[vertex_of(n)];
      std::vector<int>& seen = seen_[vertex_of(n)];
      const auto place = std::ranges::lower_bound(seen, colour);
      if (place == seen.end() || *place != colour) seen.insert(place, colour);
    }
  }

  [[nodiscard]] ColourClasses classes() const {
    ColourClasses result;
    for (std::size_t v = 0; v < colour_.size(); ++v) {
      const auto c = static_cast<std::size_t>(colour_[v]);
      if (result.size() <= c) result.resize(c + 1);
      result[c].emplace_back(graph_.first + v);
    }
    return result;
  }

 private:
  const RebootGraph& graph_;
  std::vector<int> colour_;
  std::vector<std::size_t> coloured_edges_;
  std::vector<std::vector<int>> seen_;  ///< the colours of the neighbours, ascending
};

ColourClasses largest_first(const RebootGraph& graph) {
  Painter painter(graph);
  std::vector<std::size_t> order(painter.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t v) { return painter.degree(v); });
  for (auto v = order.rbegin(); v != order.rend(); ++v) painter.paint(*v);
  return painter.classes();
}

/// Always the vertex whose (count, degree) is largest; of equals the highest index.
template <class Count>
ColourClasses most_constrained_first(const RebootGraph& graph, Count count) {
  Painter painter(graph);
  const auto rank = [&](std::size_t v) {
    return std::pair(std::invoke(count, painter, v), painter.degree(v));
  };
  for (std::size_t done = 0; done < painter.size(); ++done) {
    std::size_t best = painter.size();
    for (std::size_t v = 0; v < painter.size(); ++v) {
      if (!painter.is_coloured(v) && (best == painter.size() || rank(v) >= rank(best))) best = v;
    }
    painter.paint(best);
  }
  return painter.classes();
}

}  // namespace

RebootGraph reboot_graph(const Cluster& cluster, const State& state,
                         const std::vector<bool>& eligible, bool offline_maintenance) {
  const auto first = std::ranges::find(eligible, true);
  const auto last = std::find(eligible.rbegin(), eligible.rend(), true).base();
  RebootGraph graph;
  graph.first = static_cast<std::size_t>(first - eligible.begin());
  graph.adjacency.resize(static_cast<std::size_t>(last - first));

  std::vector<Edge> edges = instance_edges(cluster, state);
  if (!offline_maintenance) {
    const std::vector<Edge> shared = shared_secondary_edges(state, edges);
    edges.insert(edges.end(), shared.begin(), shared.end());
  }
  for (auto edge = edges.rbegin(); edge != edges.rend(); ++edge) {
    if (eligible[edge->first.index()] && eligible[edge->second.index()]) {
      graph.adjacency[edge->first.index() - graph.first].push_back(edge->second);
    }
  }
  return graph;
}

std::array<Colouring, 3> colour(const RebootGraph& graph) {
  return {Colouring{"LF", largest_first(graph)},
          Colouring{"Dsatur", most_constrained_first(graph, &Painter::neighbour_colours)},
          Colouring{"Dcolor", most_constrained_first(graph, &Painter::coloured_neighbours)}};
}

}  // namespace ballast::ganeti
