// SPDX-License-Identifier: BSD-2-Clause
// Pods and servers that start, as they do at their best.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "ballast/fdb/search/world/world.hpp"

namespace ballast::fdb {

/// Zones for pods that start.
class NewZones {
 public:
  explicit NewZones(const World& world) : world_(world) {}

  /// The zone that follows from the pod and its node, else the one that the options assume.
  std::string zone_for(const Member& group);

 private:
  std::map<std::string, int>& counts_of(ProcessClass c);

  const World& world_;
  PerClass<std::optional<std::map<std::string, int>>> counts_;
};

/// The pod that was made runs, with the address and the zone that it gets, and its servers report.
void start_pod(World& world, NewZones& zones, Member& group);

/// The servers that were killed run again with the newest command.
void restart(World& world, Member& group);

}  // namespace ballast::fdb
