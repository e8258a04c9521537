// SPDX-License-Identifier: BSD-2-Clause
// Pods and servers that start, as they do at their best.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

/// Adds the change unless its values are equal, or the list has it.
void record_change(Changes& changes, plan::Change change);

/// For an image that the operator derives from the spec.
plan::Change image_change(std::string_view container, Value from, Value to);

/// Adds what differs in an entry of the ConfigMap. An empty text stands for an absent entry.
void add_file_changes(Changes& changes, const std::string& file, std::string_view before,
                      std::string_view after);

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

/// Offers the desired monitor configuration to the group's pod. If the pod rejects it, this returns
/// false and sets Member::rejection.
bool load_configuration(const World& world, Member& group);

/// The pod's monitor has never accepted a configuration, so it runs nothing and reports nothing.
bool has_never_started(const Member& group);

/// Puts the groups whose pods reject their configuration before the other blocks of the pass.
void block_on_rejections(World& world);

/// A node that could get the group's pod, but lacks the label behind `variable`. Empty if the
/// inputs show none.
std::string node_without(const World& world, const Member& group, const std::string& variable);

/// The variable by whose value the operator groups the pods that it recreates.
std::string deletion_variable(const ClusterSpec& spec);

/// What the group's pod reports for that variable, as a name of a zone. Empty if it reports none.
std::string deletion_zone(const World& world, const Member& group);

}  // namespace ballast::fdb
