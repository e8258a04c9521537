// SPDX-License-Identifier: BSD-2-Clause
// `kubectl ballast roll --ask`: the questions of a roll's script.
//
// The script makes every change, so that its reader sees all that can happen. The plugin makes
// every observation and decision, because a shell loses the failure of a query too easily. It only
// reads, and its exit status is the answer: 0 is yes, and 3 is no. A failed query is an Error on
// every path, which ends as status 1, so it cannot turn into either. Standard output has facts
// after a yes, and otherwise the reasons.
//
// Printed scripts outlive their release, so the questions and their input must keep working.
// docs/internals/roll-script.md describes them.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "kubectl/client.hpp"
#include "kubectl/options.hpp"
#include "operators/judge/waves.hpp"

namespace ballast::kubectl {

using operators::FactKind;
using operators::NameSet;
using operators::RollFact;
using operators::RollFacts;

/// What the user saw in the plan from which the script was printed.
struct ReviewedRoll {
  NameSet nodes;
  NameSet databases;
  NameSet findings;
  std::map<std::string, std::string> identities;
  std::string selector;
  bool can_grow = false;  ///< a new node that matches the selector belongs to the pool
};

/// One question, and the means to answer it.
struct Inquiry {
  Client& client;
  cli::Streams& streams;
  std::function<Result<operators::Pool>()> read_pool;  ///< may be called once
  operators::RollSettings settings;
  NameSet nodes;

  ReviewedRoll reviewed{};
  RollFacts facts{};    ///< of the run
  RollFacts subject{};  ///< the fact in question, if the question needs one
  std::string operation{};
  std::string directory{};  ///< of the script's state; empty for a hook
  std::string machine{};
  std::string process{};
  bool forces = false;
  bool splits = false;
  bool awaits_replacement = true;

  [[nodiscard]] bool is_hook() const { return directory.empty(); }
};

struct ScriptAnswer {
  int status = cli::kFailed;
  std::string output;
};

/// No if there is an objection, and otherwise yes with the facts.
Result<ScriptAnswer> yes_unless(const Words& objections, const RollFacts& facts = {});
/// One fact of the kind for each node.
RollFacts node_facts(FactKind kind, const NameSet& nodes);

/// Reads the rest of the inquiry from standard input, prints the answer, and returns its status.
int answer_script(const std::string& question, Inquiry inquiry);

}  // namespace ballast::kubectl
