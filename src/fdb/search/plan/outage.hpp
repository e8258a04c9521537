// SPDX-License-Identifier: BSD-2-Clause
// The plan for nodes that go down and come back, so that nothing is replaced.
#pragma once

#include <set>
#include <string>

#include "ballast/fdb/model/cluster.hpp"
#include "ballast/fdb/search/step/options.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::fdb {

struct Outage {
  std::string subject;           ///< "node a and zone b"
  std::set<std::string> nodes;   ///< of this Kubernetes cluster
  std::set<std::string> groups;  ///< that go down too, such as those of other objects in the zone
};

/// The snapshot must have a database status that lists the processes or says that it is down.
plan::Plan plan_outage(const Cluster& snapshot, const Outage& outage, const PlanOptions& options);

}  // namespace ballast::fdb
