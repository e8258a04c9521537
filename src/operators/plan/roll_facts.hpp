// SPDX-License-Identifier: BSD-2-Clause
// What the script of a roll knows about its run and its unfinished wave.
//
// The script stores this in a ConfigMap that other accounts may be able to write, and uses parts of
// it as arguments. So it is never command text. A fact is one line: a kind, and words whose number
// and types the kind fixes. The script derives its actions from the kind, and the plugin its
// checks.
//
// A word has only characters that neither a terminal nor fdbcli acts on. Any other byte is written
// as \xNN, which fdbcli reads as part of the word. The names and shapes are a stored format.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace ballast::operators {

/// DB is the label of a database, NAMESPACE/KIND/NAME.
enum class FactKind : std::uint8_t {
  // These last for the whole run.
  Run,          ///< ID
  Holder,       ///< ID of a process; only the subject of a question
  Cluster,      ///< UID of the namespace kube-system
  Pool,         ///< NODE... of the reviewed plan
  Hook,         ///< NODE... with which --prepare began the run
  Done,         ///< NODE on which the user's command has succeeded
  Replacement,  ///< NODE that has replaced one which the command removed

  // These describe the wave.
  Node,      ///< NODE
  Present,   ///< NODE... of the whole cluster when the wave began
  Pod,       ///< NAMESPACE POD of a database that ran on its nodes then
  Loss,      ///< DB that could not survive the wave then
  Clients,   ///< DB PROGRAM POD... in which that client can run
  Deadline,  ///< SECONDS WORD...: what happens if the pods are down for so long
  Settling,  ///< SECONDS until the databases notice a server that is not back
  Drained,   ///< TIME at which the drain began, once it has ended
  Started,   ///< NODE... on which the user's command has started
  Cleared,   ///< NODE... for which the last --prepare has succeeded
  Window,    ///< DB ZONE SECONDS for a maintenance that is already on

  // These are the preparations.
  Label,             ///< NODE
  Cordon,            ///< NODE
  PdPriority,        ///< DB MEMBER LOWERED ORIGINAL
  PdLeader,          ///< DB MEMBER
  Eviction,          ///< DB STORE
  LastingEviction,   ///< DB STORE whose eviction somebody else has started
  Isolation,         ///< DB STORE... that must not hold the majority of any Region
  Coordinators,      ///< DB ADDRESSES, separated by commas
  Maintenance,       ///< DB ZONE SECONDS
  RebalancingPause,  ///< DB

  // These must hold again after the wave.
  ReadyPod,     ///< DB POD
  SettledPods,  ///< DB SELECTOR of pods, none of which is terminating
  Processes,    ///< DB COUNT that run and have caught up
  Peers,        ///< DB STORE... without a pending or down peer
  HealthyData,  ///< DB
  Replication,  ///< DB
  Budget,       ///< NAMESPACE NAME EVICTIONS that it allows
};

struct RollFact {
  FactKind kind{};
  std::vector<std::string> words{};  ///< not escaped

  friend bool operator==(const RollFact&, const RollFact&) = default;
};
using RollFacts = std::vector<RollFact>;

constexpr bool is_preparation(FactKind kind) {
  return kind >= FactKind::Label && kind <= FactKind::RebalancingPause;
}

/// The words of all facts of the kind.
std::set<std::string> words_of(const RollFacts& facts, FactKind kind);

/// Fails unless the words are those that the kind demands.
Status check_fact(const RollFact& fact);
/// One line for each fact. Fails like check_fact().
Result<std::string> facts_text(const RollFacts& facts);
/// Returns only facts that pass check_fact(). `source` names the text in an error.
Result<RollFacts> parse_facts(std::string_view text, const std::string& source);

}  // namespace ballast::operators
