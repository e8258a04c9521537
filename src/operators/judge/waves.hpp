// SPDX-License-Identifier: BSD-2-Clause
// The waves in which the nodes of a pool can go down.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "ballast/kube/scheduling_state.hpp"
#include "operators/judge/judge.hpp"
#include "operators/plan/wave.hpp"

namespace ballast::operators {

struct DatabaseFacts {
  std::string name_space;
  std::string resource;  ///< KIND/NAME, as the kubectl plugin accepts it
  std::string identity;  ///< equal for the cluster objects of one database; may be empty
  std::string fingerprint;
  std::string now;
  std::map<std::string, std::string> pods{};  ///< the node of each scheduled pod
  NameSet nodes{};                            ///< also those of its other cluster objects, if known
  bool knows_siblings = false;  ///< it also judges the pods of its other cluster objects on `nodes`
  judge::Diagnosis diagnosis{};        ///< for a drain of no particular node
  std::string uid{};                   ///< of its custom resource, if known
  std::string database_id{};           ///< the one that the database itself reports, if any
  std::vector<std::string> clients{};  ///< the pods in which its command-line client can run
  std::string client_program{};        ///< "fdbcli", "pd-ctl" or "pd-ctl-tls"

  [[nodiscard]] std::string label() const { return name_space + "/" + resource; }
};

/// The Blocked::gate of an obstacle that only the search avoids. In a saved wave, the findings of
/// the drain say how serious it is.
inline constexpr const char* kAvoidedGate = "avoided";

/// A database as the planner of a roll sees it.
class PoolDatabase {
 public:
  PoolDatabase() = default;
  PoolDatabase(const PoolDatabase&) = delete;
  PoolDatabase(PoolDatabase&&) = delete;
  PoolDatabase& operator=(const PoolDatabase&) = delete;
  PoolDatabase& operator=(PoolDatabase&&) = delete;
  virtual ~PoolDatabase() = default;

  [[nodiscard]] virtual const DatabaseFacts& facts() const = 0;
  /// Why the nodes cannot be down together, whichever waves came before.
  [[nodiscard]] virtual std::optional<plan::Blocked> obstacle(const NameSet& nodes) const = 0;
  /// What is lost if the nodes go down now, without any preparation; empty if nothing is.
  [[nodiscard]] virtual std::string loss_at_once(const NameSet& nodes) const = 0;
  /// Whether all replicas, and all members of its quorum, are known to be up.
  [[nodiscard]] virtual bool is_fully_replicated() const = 0;
  /// Plans the temporary drain of the nodes. Later calls see the roles that it has moved.
  virtual WavePart next_wave(const NameSet& nodes) = 0;
};

/// A database that no planner could load.
struct UnreadDatabase {
  std::string label;
  std::string reason;
  std::optional<NameSet> nodes;  ///< none if they are not known either
};

struct Pool {
  std::vector<std::unique_ptr<PoolDatabase>> databases;
  std::vector<UnreadDatabase> unread;
  kube::SchedulingState objects;
  std::vector<plan::CodedText> assumptions;
  std::string cluster_uid{};  ///< that of the namespace kube-system, if known
};

/// Without a list of nodes, those of the pods.
NameSet known_nodes(const Pool& pool);
/// The nodes that `names` and the label selector leave. Fails if that is none, or if a name is not
/// known.
Result<NameSet> selected_nodes(const Pool& pool, const std::vector<std::string>& names,
                               const std::string& labels);

/// The pool of the one database that hfdb or htidb has read from files. `objects` may be null.
Pool pool_of(std::unique_ptr<PoolDatabase> database, const kube::SchedulingState* objects);

struct RollSettings {
  bool allows_unsafe = false;
  std::optional<std::int64_t> node_minutes;  ///< from the drain of a node until its pods are back
};

/// Groups the nodes into waves of at most `most`. The caller sets the tool and the options.
plan::Plan plan_waves(Pool pool, NameSet nodes, std::size_t most, RollSettings settings);

struct LiveWave {
  plan::Plan plan;
  RollFacts facts;  ///< of its first wave
};

/// Plans the nodes for a running script. If `recorded` has a wave, the nodes stay together whatever
/// blocks them, and the pods that its drain has stopped are no failures.
LiveWave plan_live_wave(Pool pool, NameSet nodes, RollSettings settings, const RollFacts& recorded);

/// Judges the waves of a saved plan on the pool as it is now. A wave that is no longer safe has a
/// block, and nodes that no longer exist are left out.
plan::Plan recheck_roll(Pool pool, const plan::Plan& saved);

}  // namespace ballast::operators
