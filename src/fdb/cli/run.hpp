// SPDX-License-Identifier: BSD-2-Clause
// The subcommands, and the plans that they make.
#pragma once

#include <tl/expected.hpp>

#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "cli/run_main.hpp"
#include "doc/tree.hpp"
#include "fdb/backend/load.hpp"
#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

/// hfdb: parse, load, search, report. Returns the exit status.
int run(const cli::Invocation& invocation, cli::Streams& streams);

/// What `hfdb plan WORDS` plans (with --node or --zone: `hfdb drain`), for programs that ask again.
/// Not set: version and options. `is_way_back`: from the end of that plan back to the specification
/// before it; the end is as the planner simulates it. The error: what is wrong, one line each.
tl::expected<plan::Plan, std::vector<std::string>> plan_from_words(
    const std::vector<std::string>& words, bool is_way_back);

/// What the way back does not bring back of a plan's steps.
std::vector<CodedText> lost_for_good(const plan::Plan& plan);

// A state of the simulation as the files that hfdb reads: what kubectl and fdbcli would print then.

struct StateFiles {
  std::string cluster;  ///< cluster.yaml: spec as wished, status as tracked
  std::string
      objects;  ///< kube.json: pods, claims, services, config map, and what was given besides
  std::string database;  ///< status.json
};

/// The files of `world`, which must come from a simulation of `loaded`. Objects and processes that
/// the plan has not touched are as they were given. What nobody can know yet stands for itself:
/// addresses of new pods lie in 198.18.0.0/15 (for tests of networks), their zones are called after
/// the group.
StateFiles state_files(const Loaded& loaded, const World& world);

// Parts of it; placeholders of the simulation are still in them.

/// Pods, claims, services and the config map, as a List.
doc::Tree objects_node(const Loaded& loaded, const World& world);
/// The machine-readable status of the database.
doc::Tree database_node(const Loaded& loaded, const World& world);
/// `databaseConfiguration` as status documents have it.
doc::Tree configuration_node(const DatabaseConfiguration& configuration);

}  // namespace ballast::fdb
