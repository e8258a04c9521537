// SPDX-License-Identifier: BSD-2-Clause
// Groups of nodes that can reboot together.
#include "ganeti/maintenance/reboot.hpp"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "core/contains.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/maintenance/reboot_scene.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti {
namespace {

/// Its disks can be reached from every node of the group.
bool is_on_shared_storage(DiskTemplate disk_template) {
  return mirroring_of(disk_template) == Mirroring::External;
}

struct SceneGroup {
  std::vector<NodeId> nodes;
  RebootScene scene;
};

/// The steps of the planning, with what they all need.
class Planner {
 public:
  Planner(const Cluster& cluster, const State& state, const RebootOptions& options)
      : cluster_(cluster),
        initial_(cluster, state),
        leaves_mirrored_(!options.offline_maintenance),
        targets_(target_nodes(cluster, whole_part(cluster))) {}

  [[nodiscard]] const RebootScene& initial() const { return initial_; }

  /// Splits each class into groups that can be emptied of instances without a mirror.
  /// `shared_only`: of those on shared storage alone.
  [[nodiscard]] std::optional<std::vector<SceneGroup>> clear_non_redundant(
      const ColourClasses& classes, bool shared_only, std::vector<InstanceLeft>& stuck) const {
    std::vector<SceneGroup> groups;
    const auto instances = [&](const RebootScene& scene, NodeId node) {
      std::vector<InstanceId> found;
      std::ranges::copy_if(scene.state(node).primaries, std::back_inserter(found),
                           [&](InstanceId i) {
                             const DiskTemplate kind = cluster_[i].disk_template;
                             return shared_only ? is_on_shared_storage(kind) : !has_secondary(kind);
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
    for (const auto& colour_class : classes) {
      if (!partition(colour_class, initial_, instances, relocate, groups, stuck))
        return std::nullopt;
    }
    return groups;
  }

  /// Fails over every mirrored primary of the group's nodes.
  [[nodiscard]] std::optional<RebootFailure> migrate(SceneGroup& group,
                                                     std::vector<InstanceLeft>& stuck) const {
    std::vector<InstanceId> mirrored;
    for (const NodeId node : group.nodes) {
      std::ranges::copy_if(group.scene.state(node).primaries, std::back_inserter(mirrored),
                           [&](InstanceId i) { return has_secondary(cluster_[i].disk_template); });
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
    const auto instances = [](const RebootScene& scene, NodeId node) {
      std::vector<MovingSet> single;
      for (const InstanceId i : scene.state(node).secondaries) single.push_back({{i}, {i}});
      return single;
    };
    const auto relocate = [](RebootScene& scene, const MovingSet& single,
                             const std::vector<NodeId>& targets, std::vector<NotThere>& tried) {
      const InstanceId i = single.all.front();
      return std::ranges::any_of(targets, [&](NodeId to) {
        auto no = scene.move_secondary(i, to);
        return is_moved(no ? std::optional(NotThere{to, i, no}) : std::nullopt, tried);
      });
    };
    return partition(group.nodes, group.scene, instances, relocate, parts, stuck);
  }

 private:
  /// What a rule keeps together, or one instance.
  struct MovingSet {
    std::vector<InstanceId> all;         ///< index order
    std::vector<InstanceId> of_its_own;  ///< those of them that are moved now
    bool is_bound = false;               ///< there are others
    bool are_others_leaving = true;      ///< all of them fail over when the node is emptied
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

  /// One greedy pass: the nodes of `list` that could be emptied, in order; `scene` is what is left.
  /// A node that is emptied is no target for those after it, one that comes later still is.
  template <class Instances, class Relocate>
  std::vector<NodeId> clear(const std::vector<NodeId>& list, RebootScene& scene,
                            Instances instances_of, Relocate relocate,
                            std::vector<InstanceLeft>& stuck) const {
    std::vector<NodeId> targets = targets_;
    std::vector<NodeId> cleared;
    for (const NodeId node : list) {
      const RebootScene::Mark before = scene.mark();
      const auto is_allowed = [&, group = scene.group(node)](NodeId t) {
        return t != node && scene.group(t) == group;
      };
      std::vector<NodeId> allowed;
      std::ranges::copy_if(targets, std::back_inserter(allowed), is_allowed);
      const auto sets = instances_of(std::as_const(scene), node);
      std::vector<NotThere> tried;
      const auto left = std::ranges::find_if_not(sets, [&](const MovingSet& set) {
        tried.clear();
        return relocate(scene, set, allowed, tried);
      });
      if (left != sets.end()) {
        stuck.push_back({node, left->all, std::move(tried)});
        scene.take_back(before);
        continue;
      }
      cleared.push_back(node);
      std::erase(targets, node);
    }
    return cleared;
  }

  /// Clears again and again, each time from the start, until the whole list is done. False: some
  /// nodes can never be emptied, `stuck` says for which instances.
  template <class Instances, class Relocate>
  bool partition(std::vector<NodeId> list, const RebootScene& start, Instances instances_of,
                 Relocate relocate, std::vector<SceneGroup>& groups,
                 std::vector<InstanceLeft>& stuck) const {
    while (!list.empty()) {
      RebootScene scene = start;
      stuck.clear();
      const std::vector<NodeId> cleared = clear(list, scene, instances_of, relocate, stuck);
      if (cleared.empty()) return false;
      std::erase_if(list, [&](NodeId n) { return contains(cleared, n); });
      scene.forget_history();
      groups.push_back({cleared, std::move(scene)});
    }
    return true;
  }

  const Cluster& cluster_;
  RebootScene initial_;
  bool leaves_mirrored_;  ///< they fail over when their node is emptied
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
    const bool has_non_redundant = std::ranges::any_of(state[id].primaries, [&](InstanceId i) {
      const DiskTemplate kind = cluster[i].disk_template;
      return !has_secondary(kind) && !(options.shared_is_movable && is_on_shared_storage(kind));
    });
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

std::vector<RebootPlacement> moves_between(const Cluster& cluster, const RebootScene& before,
                                           const RebootScene& after) {
  std::vector<RebootPlacement> moves;
  for (const InstanceId i : instance_ids(cluster)) {
    const Placement& from = before.placement(i);
    const Placement& to = after.placement(i);
    const bool is_mirrored = has_secondary(cluster[i].disk_template);
    const bool is_moved =
        from.primary != to.primary || (is_mirrored && from.secondary != to.secondary);
    const bool is_swapped =
        is_mirrored && from.primary == to.secondary && from.secondary == to.primary;
    if (!is_moved) continue;
    const auto shown = [&](NodeId n) { return n.is_none() ? n : after.self(n); };
    moves.push_back(
        {i, to.primary, to.secondary, shown(to.primary), shown(to.secondary), is_swapped});
  }
  return moves;
}

/// Without phantoms, longest first, the master last in its group and its group last.
std::vector<RebootGroup> ordered(std::vector<RebootGroup> groups, const std::vector<bool>& eligible,
                                 NodeId master) {
  for (RebootGroup& group : groups) {
    std::erase_if(group.nodes, [&](NodeId n) { return !eligible[n.index()]; });
    std::stable_partition(group.nodes.begin(), group.nodes.end(),
                          [&](NodeId n) { return n != master; });
  }
  std::ranges::stable_sort(groups, [](const RebootGroup& a, const RebootGroup& b) {
    return a.nodes.size() > b.nodes.size();
  });
  std::stable_partition(groups.begin(), groups.end(), [&](const RebootGroup& group) {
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

std::optional<std::vector<SceneGroup>> first_groups(const Planner& planner,
                                                    const ColourClasses& classes,
                                                    const RebootOptions& options,
                                                    std::vector<InstanceLeft>& stuck) {
  const bool moves_some = !options.ignore_non_redundant || options.shared_is_movable;
  if (moves_some) return planner.clear_non_redundant(classes, options.ignore_non_redundant, stuck);
  std::vector<SceneGroup> groups;
  for (const auto& colour_class : classes) groups.push_back({colour_class, planner.initial()});
  return groups;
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

  const Planner planner(cluster, state, options);
  auto groups = first_groups(planner, fewest_colours(plan.colourings), options, plan.stuck);
  if (!groups) {
    plan.failure = RebootFailure::NonRedundant;
    return plan;
  }
  if (options.full_evacuation || !options.offline_maintenance) {
    for (SceneGroup& group : *groups) meet_mirrored_sets(cluster, group.scene, group.nodes);
  }
  if (options.full_evacuation) {
    plan.failure = evacuate_fully(planner, *groups, plan.stuck);
    if (plan.failure) return plan;
  }
  plan.stuck.clear();
  std::vector<RebootGroup> result;
  for (const SceneGroup& group : *groups) {
    result.push_back({group.nodes, moves_between(cluster, planner.initial(), group.scene)});
  }
  plan.groups = ordered(std::move(result), eligible, options.master);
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
      : graph_(graph), colour_(graph.adjacency.size(), kUncoloured) {}

  [[nodiscard]] std::size_t size() const { return colour_.size(); }
  [[nodiscard]] bool is_coloured(std::size_t v) const { return colour_[v] != kUncoloured; }
  [[nodiscard]] const std::vector<NodeId>& neighbours(std::size_t v) const {
    return graph_.adjacency[v];
  }
  [[nodiscard]] std::size_t degree(std::size_t v) const { return neighbours(v).size(); }
  [[nodiscard]] std::size_t vertex_of(NodeId node) const { return node.index() - graph_.first; }

  /// Colours of the coloured neighbours, one entry an edge.
  [[nodiscard]] std::vector<int> neighbour_colours(std::size_t v) const {
    std::vector<int> colours;
    for (const NodeId n : neighbours(v)) {
      if (const int c = colour_[vertex_of(n)]; c != kUncoloured) colours.push_back(c);
    }
    return colours;
  }

  void paint(std::size_t v) {
    const std::vector<int> used = neighbour_colours(v);
    int colour = 0;
    while (contains(used, colour)) ++colour;
    colour_[v] = colour;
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
  std::vector<std::size_t> counts(painter.size(), 0);
  for (std::size_t done = 0; done < painter.size(); ++done) {
    std::size_t best = painter.size();
    for (std::size_t v = 0; v < painter.size(); ++v) {
      if (painter.is_coloured(v)) continue;
      if (best == painter.size() || std::pair(counts[v], painter.degree(v)) >=
                                        std::pair(counts[best], painter.degree(best))) {
        best = v;
      }
    }
    painter.paint(best);
    for (const NodeId n : painter.neighbours(best)) {
      const std::size_t v = painter.vertex_of(n);
      counts[v] = count(painter.neighbour_colours(v));
    }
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
  const auto distinct = [](const std::vector<int>& colours) {
    return std::set<int>(colours.begin(), colours.end()).size();
  };
  const auto edges = [](const std::vector<int>& colours) { return colours.size(); };
  return {Colouring{"LF", largest_first(graph)},
          Colouring{"Dsatur", most_constrained_first(graph, distinct)},
          Colouring{"Dcolor", most_constrained_first(graph, edges)}};
}

}  // namespace ballast::ganeti
