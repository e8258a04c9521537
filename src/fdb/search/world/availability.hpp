// SPDX-License-Identifier: BSD-2-Clause
// Whether the database serves reads and writes while some of its processes are down.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "replication.hpp"

namespace ballast::fdb {

/// What fails as a whole.
enum class FailureUnit : std::uint8_t { Node, Zone, Hall, Center };

/// The node of the worker's pod, or else the machine that its process names. Empty if unknown.
std::string_view node_of(const Worker& worker);

struct ZoneMembers {
  std::set<std::string> groups;  ///< of all objects
  std::set<std::string> nodes;   ///< those that run a pod of this object, or have the zone's label
};

/// What a user means by a zone: a fault domain, or else a data hall, a data center, or the nodes
/// with that label topology.kubernetes.io/zone.
ZoneMembers zone_members(const Cluster& cluster, std::string_view name);

/// The status does not list the teams, so any servers that the policy allows may be one.
class Availability {
 public:
  /// The world must outlive the object.
  explicit Availability(const World& world);

  /// The state at the moment when the chosen workers fail together.
  [[nodiscard]] Availability without(const WorkerFilter& fails) const;
  /// The state once a recovery has recruited new logs. The database must be available.
  [[nodiscard]] Availability recovered() const;

  /// Why the database is not available; empty if it is.
  [[nodiscard]] std::string loss() const;
  /// How many more units may fail together, whichever they are, from 0 to `most`. The database must
  /// be available.
  [[nodiscard]] int tolerated(FailureUnit unit, int most) const;

  [[nodiscard]] const Workers& workers() const { return workers_; }
  [[nodiscard]] int reachable_coordinators() const;
  /// The zones with storage servers whose replicas are missing.
  [[nodiscard]] std::vector<std::string> degraded_zones() const;

 private:
  struct State {
    bool is_up = true;
    bool holds_data = false;
    bool holds_log = false;
    int coordinators = 0;
  };

  [[nodiscard]] const State& state_of(const Worker& worker) const;
  [[nodiscard]] int lost_places(const ReplicaPool& pool, const ReplicationPolicy& policy) const;
  [[nodiscard]] bool is_lost(const ReplicaPool& pool) const;
  [[nodiscard]] bool can_be_primary(const std::string& region) const;
  void count_hidden_losses(const Database& db);
  /// The positions of the workers of each unit. Units whose failures have the same effect are
  /// listed together.
  [[nodiscard]] std::vector<std::vector<std::vector<std::size_t>>> equal_units(
      FailureUnit unit) const;

  Workers workers_;
  std::vector<State> states_;  ///< one for each worker
  std::vector<ReplicaPool> pools_;
  int coordinators_ = 0;
  int unlisted_coordinators_ = 0;  ///< reachable, but no process of the status
  /// Replicas that the status reports as missing, beyond those of the workers that are down.
  int hidden_data_losses_ = 0;
  int hidden_log_losses_ = 0;
};

}  // namespace ballast::fdb
