// SPDX-License-Identifier: BSD-2-Clause
// The subcommands, and the inputs that they load.
#pragma once

#include <tl/expected.hpp>

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "cli/run_main.hpp"
#include "operators/cli/planner.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// htidb: parse, load, search, report. Returns the exit status.
int run(const cli::Invocation& invocation, cli::Streams& streams);

/// What `htidb plan WORDS` plans, for programs that ask again; without options. `is_way_back`: from
/// the wished side, all of it running well, to the current one. The error: what is wrong, one line
/// each.
tl::expected<plan::Plan, std::vector<std::string>> plan_from_words(
    const std::vector<std::string>& words, bool is_way_back);

/// Whether the plan makes a cluster where there was none: it has no way back but to delete it.
bool makes_cluster(const plan::Plan& plan);

/// What the way back does not bring back of a plan's steps.
std::vector<CodedText> lost_for_good(const plan::Plan& plan);

/// The outcome in the form that all renderers share. `options`: those that shaped the plan,
/// normalised.
plan::Plan to_plan(const Input& input, const Outcome& outcome, std::vector<plan::Weakest> weakest,
                   Value options);

/// SHA-256 of the canonical form of what was planned on: both sides, what runs, and the rules.
std::string fingerprint(const Input& input);

/// Files that say what `input` says, by name: current.yaml (what runs, as a specification, with its
/// status), desired.yaml (the wish, --set applied), kube.json, and pd-store.json, pd-member.json,
/// pd-health.json, pd-config.json where they are known. Nodes and volumes are left out: they are
/// the same as before. `current` and `desired` are the documents that the input was read from.
using StateFiles = operators::Files;
tl::expected<StateFiles, std::vector<Diagnostic>> state_files(const Input& input,
                                                              const Documents& current,
                                                              const Documents& desired,
                                                              const LoadRequest& request);

/// Writes them into a folder; what goes wrong is told of the option that asked for it.
tl::expected<void, std::vector<Diagnostic>> write_files(std::string_view option,
                                                        const std::string& folder,
                                                        const operators::Files& files);

}  // namespace ballast::tidb
