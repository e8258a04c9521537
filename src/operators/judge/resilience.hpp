// SPDX-License-Identifier: BSD-2-Clause
// Which failures a database survives, and how much more data it can hold, in terms that all
// databases share. `status` prints it, `hplan diff` compares it, and --goal asks for more of it.
//
// The databases count their fault tolerance in units of their own: a "zone" of FoundationDB is
// usually a host. Here, a host is a node of Kubernetes and a zone is an availability zone.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ballast/value.hpp"

namespace ballast::operators {

/// Factors by which the data can grow before a disk passes the database's limit.
struct Headroom {
  double intact = 0;
  /// With the replicas of any one failed host restored on the others.
  double healed = 0;
  /// False if no host can be spared, so that the replicas of a failed one must wait for a new pod.
  bool has_spare = false;

  /// Whether the database would start to restore those replicas, and run out of space.
  [[nodiscard]] bool overflows_after_failure() const { return has_spare && healed < 1; }
};

struct ReplicaDisk {
  std::string host;
  std::string domain;  ///< the replicas of the same data are spread over the domains
  double bytes = 0;    ///< that replicas may take
};

/// For data of which each of the `replicas` takes `replica_bytes`. No domain holds more than
/// `per_domain` of them.
Headroom headroom_on(const std::vector<ReplicaDisk>& disks, std::int64_t replicas,
                     std::int64_t per_domain, double replica_bytes);

/// Lowers `headroom` to what another constraint allows.
void limit_headroom(std::optional<Headroom>& headroom, const Headroom& other);

/// Of a database, or of one of its components. A value is absent if the inputs do not show it.
struct Resilience {
  std::optional<std::int64_t> hosts{};  ///< that may fail together, whichever they are
  /// Why the loss of some zone stops the database. It is empty if no such zone exists.
  std::optional<std::string> zone_loss{};
  std::optional<Headroom> headroom{};
  std::optional<double> data_bytes{};  ///< of one replica
  std::optional<double> fullest{};     ///< the share in use of the fullest disk
  bool is_degraded = false;            ///< a failure lowers these values for now
  std::string host_limit{};            ///< what keeps `hosts` from being higher, if that is known

  [[nodiscard]] std::optional<bool> survives_zone_loss() const;
  /// Rounded down, so that the printed factor is one that holds.
  [[nodiscard]] std::optional<double> growth_factor() const;
};

/// What holds for all components together.
Resilience weakest_of(const std::vector<Resilience>& components);

/// How many hosts may fail, whichever they are, if at most `spare` of their votes may be lost.
std::int64_t tolerated_hosts(const std::map<std::string, std::int64_t>& votes, std::int64_t spare);

/// The known values, under the keys of report::kClusterFigures.
Value figures_of(const Resilience& resilience);

/// "the loss of any 1 host, but not of an availability zone". Empty if that is not known.
std::string survival_text(const Resilience& resilience);

/// How far the data can grow, as a clause. Empty if that is not known.
std::string growth_text(const Resilience& resilience);

}  // namespace ballast::operators
