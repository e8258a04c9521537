// SPDX-License-Identifier: BSD-2-Clause
// Groups of nodes that can reboot together.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/planning/node_step.hpp"

namespace ballast::ganeti {

// Which nodes must not reboot together, as a graph, and its colourings. The order of edges and the
// tie rules are part of the behaviour: they decide which of several equally good answers is
// printed.

/// Vertices are the nodes with the indices first .. first + adjacency.size() - 1. Nodes in between
/// that are not eligible are phantoms. They have no edges, and their own instances stay. But as in
/// htools, they get a color and count as emptied, which decides between equally good targets.
struct RebootGraph {
  std::size_t first = 0;
  std::vector<std::vector<NodeId>> adjacency;  ///< ends of the edges from each vertex, last added
                                               ///< first; parallel edges and self-loops kept
};

/// `eligible` by NodeId. With `offline_maintenance` the instances are down anyway, so shared
/// secondaries do not count. Precondition: some node is eligible.
RebootGraph reboot_graph(const Cluster& cluster, const State& state,
                         const std::vector<bool>& eligible, bool offline_maintenance);

/// Colour classes in the order of their colour, each in index order.
using ColourClasses = std::vector<std::vector<NodeId>>;

struct Colouring {
  std::string_view name;  ///< "LF", "Dsatur", "Dcolor"
  ColourClasses classes;
};

/// Largest degree first; by distinct colours of neighbours; by coloured neighbours.
std::array<Colouring, 3> colour(const RebootGraph& graph);

// Groups of nodes that can be rebooted together, with the moves that empty them first.

/// Non-redundant instances are those with local disks and no mirror. Unlike in htools, an instance
/// on shared storage is never one of them.
struct RebootOptions {
  bool offline_maintenance = false;
  bool ignore_non_redundant = false;
  bool skip_non_redundant = false;
  bool full_evacuation = false;
  std::optional<std::vector<std::string>> node_tags;  ///< only nodes with one of these
  GroupId only_group;                                 ///< none: all groups
  NodeId master;                                      ///< none: no master
};

/// What becomes of one instance before `node` reboots.
struct Departure {
  InstanceId instance;
  NodeId node;
  std::optional<MadeMove> move{};
  bool is_stopped = false;
  /// Why it must be stopped or, if it is not, why its secondary stays on the node. None if all goes
  /// as the options ask.
  std::optional<plan::Blocked> obstacle{};
  /// A rule ties it to the node. Nothing else could free it, so that does not block the plan.
  bool is_pinned = false;
};

/// Every output format is made from these. Each move is legal by the model's hard rules.
struct RebootGroup {
  std::vector<NodeId> nodes;  ///< the master last
  std::vector<Departure> departures{};
  std::vector<MadeMove> returns{};
};

enum class RebootFailure { NoNodes, NonRedundant, Migration, Secondaries, ReferenceWouldDie };

/// Why a node takes them not.
struct NotThere {
  NodeId target;
  InstanceId instance;  ///< of those that would go there
  MaybeRefusal why;     ///< none: what it is kept together with goes elsewhere
};

/// Instances that no node of their group takes, so that their node is never empty.
struct InstanceLeft {
  NodeId node;
  std::vector<InstanceId> set;  ///< one, or what rules keep together, index order
  std::vector<NotThere> tried;  ///< in the order in which it was tried
};

struct RebootPlan {
  RebootGraph graph;
  std::array<Colouring, 3> colourings;
  std::vector<RebootGroup> groups;  ///< longest first, the master's last
  std::optional<RebootFailure>
      failure;  ///< then there are no groups; graph and colourings are empty for NoNodes only
  std::vector<InstanceLeft> stuck;  ///< of NonRedundant and Secondaries, one for each node left

  [[nodiscard]] std::span<const RebootGroup> shown_groups(bool first_only) const {
    return std::span(groups).first(first_only && !groups.empty() ? 1 : groups.size());
  }
};

RebootPlan plan_reboots(const Cluster& cluster, const State& state, const RebootOptions& options);

/// Reboot groups as the value that all renderers print, without what the tool knows (tool, version,
/// options, fingerprint). Per group: what can leave its nodes leaves, what cannot is stopped; the
/// nodes reboot; everything goes back to where it was. `part`: the nodes in question; its group may
/// be none. `first_only`: the first group alone. Precondition: `found` has no failure.
plan::Plan reboot_plan(const Cluster& cluster, const State& state, const Part& part,
                       const RebootPlan& found, const RebootOptions& options, bool first_only);

// What the reboot plan says to people.

/// "hv01, hv02 and hv03".
std::string node_names(const Cluster& cluster, const std::vector<NodeId>& nodes);

/// Why an instance leaves; groups count from 1.
std::string leave_reason(const Cluster& cluster, NodeId node, const RebootGroup& group, int number,
                         std::size_t count);
/// Why a node reboots now, and with whom.
std::string reboot_reason(const Cluster& cluster, NodeId node, const RebootGroup& group, int number,
                          std::size_t count, const RebootOptions& options);
plan::Wait wait_for(int step, std::string why);
/// An instance is down or without its mirror while its node reboots, and what kept it from leaving.
/// Precondition: the departure has an obstacle.
plan::Warning stays_warning(const Cluster& cluster, const Departure& departure);
plan::Blocked stays_on(const Cluster& cluster, const Departure& departure);
CodedText master_risk(const Cluster& cluster, NodeId master);

/// One warning for what is stopped because the options ask for it.
void add_stop_warnings(plan::Plan& plan, const std::vector<int>& steps,
                       const RebootOptions& options);
/// Assumptions, how the groups were found, and the nodes that are left out.
void add_reboot_words(plan::Plan& plan, const Cluster& cluster, const State& state,
                      const Part& part, const RebootPlan& found, const RebootOptions& options,
                      bool first_only);
/// `plan` with its totals.
std::string reboot_headline(const plan::Plan& plan, std::size_t groups);

}  // namespace ballast::ganeti
