// SPDX-License-Identifier: BSD-2-Clause
// The options and the words of hroller and hsqueeze.
#pragma once

#include <string>

#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/maintenance/reboot.hpp"
#include "ganeti/maintenance/squeeze.hpp"

namespace ballast::ganeti::cli {

// The words of hroller.

/// "Node Graph: array (0,4) [(0,[0,1]),...]": adjacency lists, last added first.
std::string reboot_graph_line(const RebootGraph& graph);

/// "Dcolor: 3 (2,2,1) TIE Dsatur: ...": fewest colours first.
std::string colouring_line(const std::array<Colouring, 3>& colourings);

struct RebootReportOptions {
  bool with_heading = true;
  bool with_moves = false;
  bool first_only = false;  ///< the first group only, one node per line
};
std::string reboot_groups_text(const Cluster& cluster, const RebootPlan& plan,
                               const RebootReportOptions& options);

/// One line for each instance that cannot leave its node. The listing has no place for them.
std::string staying_warnings(const Cluster& cluster, const RebootPlan& plan, bool first_only);

// The options of hroller and of hsqueeze that no other tool has.

struct HrollerSettings : Settings {
  struct Own {
    bool offline_maintenance = false;
    std::optional<std::vector<std::string>> node_tags;
    bool print_moves = false;
    bool full_evacuation = false;
    bool skip_non_redundant = false;
    bool ignore_non_redundant = false;
    bool force = false;
    bool one_step_only = false;
  } tool;
};

struct HsqueezeSettings : Settings {
  struct Own {
    double minimal_resources = 2.0;  ///< in standard instances
    double target_resources = 2.0;
  } tool;
};

/// What shaped the plan: the shared options, then the own ones.
Value shaping_options(const HrollerSettings& settings);
Value shaping_options(const HsqueezeSettings& settings);

// The words of hsqueeze.

/// "Offline candidates: ..." and "Online candidates: ...", full names.
std::string squeeze_candidates(const Cluster& cluster, const SqueezePlan& plan);

/// A heading and one full name a line; both lists if some groups grow and others shrink.
std::string squeeze_nodes(const Cluster& cluster, const SqueezePlan& plan, bool with_heading);

/// What -C prints. A shell that runs it stops at the first failure, and fails if the plan did.
std::string squeeze_commands(const SqueezePlan& plan, const Delivery& delivery);

/// Which instances keep their nodes from being emptied, and what stands against each other node.
std::string stuck_text(const Cluster& cluster, const State& state, const RebootPlan& plan);

}  // namespace ballast::ganeti::cli
