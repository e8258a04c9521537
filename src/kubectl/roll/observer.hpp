// SPDX-License-Identifier: BSD-2-Clause
// Looks whether the facts of a wave hold in Kubernetes and in the databases.
#pragma once

#include <optional>
#include <vector>

#include "kubectl/roll/questions.hpp"

namespace ballast::kubectl {

/// Why something does not hold; empty if it does. An error means that this is not known.
using Objections = Result<Words>;

/// It reads each list and each response once, so it serves only one question.
class RollObserver {
 public:
  /// `facts` name the pods in which the clients of the databases run.
  RollObserver(Client& client, const RollFacts& facts) : client_(client), facts_(facts) {}

  /// All nodes of the cluster.
  Result<std::vector<kube::Machine>> nodes();
  /// Why those of `facts` that have one of the `kinds` do not hold.
  Objections unmet(const RollFacts& facts, const std::vector<FactKind>& kinds);
  /// Why the preparation is not known to be undone.
  Objections unreverted(const RollFact& fact);
  /// The pods that a drain has yet to remove from the node.
  Objections occupants(const std::string& node);

 private:
  using Test = std::function<bool(const doc::Tree&)>;

  Objections unmet(const RollFact& fact);
  Objections unmet_in_pd(const RollFact& fact);
  Objections unmet_in_fdb(const RollFact& fact);
  Objections unisolated(const RollFact& fact);
  Objections unless_marked(const RollFact& fact, bool is_wanted);
  Objections unless_response(const std::string& database, const std::string& query,
                             const Test& is_response, const Test& is_met, std::string objection);
  Result<const Objects*> list(const std::string& name_space, const Words& arguments);

  Client& client_;
  const RollFacts& facts_;
  std::map<std::pair<std::string, Words>, Objects> lists_;
  std::map<std::pair<std::string, std::string>, doc::Tree> responses_;
};

}  // namespace ballast::kubectl
