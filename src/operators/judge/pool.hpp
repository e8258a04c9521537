// SPDX-License-Identifier: BSD-2-Clause
// The nodes of a Kubernetes cluster with the databases on them, as drains and rolls see them.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "kube/relocation.hpp"
#include "kube/scheduling_state.hpp"
#include "operators/judge/judge.hpp"
#include "operators/judge/survival.hpp"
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

/// The nodes on which pods run now, by judge::Pod::id. They point into Pool::objects.
using Destinations = std::map<std::string, const kube::Machine*>;
/// What a drain does to the pods, by judge::Pod::id. A pod that is missing has Fate::Unknown.
using Fates = std::map<std::string, kube::Eviction>;

/// A database as the judge of an outage sees it.
class PoolDatabase {
 public:
  PoolDatabase() = default;
  PoolDatabase(const PoolDatabase&) = delete;
  PoolDatabase(PoolDatabase&&) = delete;
  PoolDatabase& operator=(const PoolDatabase&) = delete;
  PoolDatabase& operator=(PoolDatabase&&) = delete;
  virtual ~PoolDatabase() = default;

  /// Before the first outage.
  [[nodiscard]] virtual const DatabaseFacts& facts() const = 0;
  /// Why the nodes cannot be down together, whichever roles the earlier waves have moved.
  [[nodiscard]] virtual std::optional<plan::Blocked> obstacle(const NameSet& nodes) const = 0;
  /// What is lost if the nodes go down now, without any preparation; empty if nothing is.
  [[nodiscard]] virtual std::string loss_at_once(const NameSet& nodes) const = 0;
  /// Whether all replicas, and all members of its quorum, are known to be up.
  [[nodiscard]] virtual bool is_fully_replicated() const = 0;
  /// Plans the temporary drain of the nodes. Later calls see the roles that it has moved.
  virtual WavePart next_wave(const NameSet& nodes, const Fates& fates) = 0;

  /// The pods that have a node, by judge::Pod::id.
  [[nodiscard]] virtual std::map<std::string, kube::RecreatedPod> recreated_pods() const = 0;
  /// Compares the state before the first outage with the one in which only these pods have moved.
  virtual Survival survival(const Destinations& moved) = 0;
  /// Later calls of obstacle() and next_wave() see the pods there.
  virtual void relocate(const Destinations& moved) = 0;
  /// Gives a judged drain the fault tolerance with which it ends.
  virtual void add_final_tolerance(plan::Plan& drain) const = 0;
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
  std::vector<CodedText> assumptions;
  std::string cluster_uid{};  ///< that of the namespace kube-system, if known
};

NameSet common_nodes(const NameSet& a, const NameSet& b);

/// As NAMESPACE/NAME.
NameSet pods_of_databases(const Pool& pool);
/// Without a list of nodes, those of the pods.
NameSet known_nodes(const Pool& pool);
/// The nodes that `names` and the label selector leave. Fails if that is none, or if a name is not
/// known.
Result<NameSet> selected_nodes(const Pool& pool, const std::vector<std::string>& names,
                               const std::string& labels);

/// The pool of the one database that hfdb or htidb has read from files. `objects` may be null.
Pool pool_of(std::unique_ptr<PoolDatabase> database, const kube::SchedulingState* objects);

}  // namespace ballast::operators
