// SPDX-License-Identifier: BSD-2-Clause
// What Ganeti's move code (TLMigrateInstance, TLReplaceDisks) reads from the configuration, besides
// the nodes of an instance and the roles of nodes, which a plan itself changes. The LUXI reader
// asks for every field of these tables, and -X compares them before each step.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/core/value.hpp"
#include "ballast/ganeti/backend/json/json.hpp"
#include "ballast/ganeti/model/cluster.hpp"

namespace ballast::ganeti {

template <class Object>
struct MoveInput {
  std::string_view field;   ///< of a query to the master
  std::string_view change;  ///< follows the object's name in a message
  /// The field's value in the snapshot. Without this function, or if it returns null, the value at
  /// the start of a run counts.
  ballast::Value (*planned)(const Cluster&, const Object&) = nullptr;
  /// A change matters only if the instance has yet to move, because it takes no capacity.
  bool is_for_moves_only = false;
};

template <auto kMember, class Object>
ballast::Value planned_member(const Cluster& /*cluster*/, const Object& object) {
  return object.*kMember;
}

inline constexpr auto kNodeInputs = std::to_array<MoveInput<Node>>({
    {"group.uuid", "is now in another node group",
     [](const Cluster& cluster, const Node& node) -> ballast::Value {
       return cluster[node.group].uuid;
     }},
    {"vm_capable", "has another value of vm_capable",
     [](const Cluster&, const Node& node) -> ballast::Value {
       return node.is_offline ? ballast::Value() : true;
     }},
    {"ndp/exclusive_storage", "has another value of exclusive_storage",
     planned_member<&Node::has_exclusive_storage>},
});

inline constexpr auto kInstanceInputs = std::to_array<MoveInput<Instance>>({
    {"be/memory", "was resized", planned_member<&Instance::memory_mib>},
    {"disk_usage", "was resized", planned_member<&Instance::disk_mib>},
    {"disk_template", "has another disk template",
     [](const Cluster&, const Instance& instance) -> ballast::Value {
       return text_of(instance.disk_template);
     }},
    {"forthcoming", "is no longer forthcoming", planned_member<&Instance::is_forthcoming>, true},
    {"be/always_failover", "has another value of always_failover",
     [](const Cluster&, const Instance& instance) -> ballast::Value {
       if (instance.migration == Migration::Unknown) return {};
       return instance.migration == Migration::Restart;
     },
     true},
    {"hypervisor", "has another hypervisor", nullptr, true},
});

/// Resolves the parameters that groups and instances inherit from the cluster. htools does not read
/// them, so a value that is missing or has another type is unknown, and no error.
class MoveParameters {
 public:
  /// Call these in the order of Cluster::groups and Cluster::instances. A value may be missing.
  void add_group(json::Value disk_parameters);
  void add_instance(json::Value always_failover, json::Value hypervisor);
  /// `info` is the cluster information of LUXI or the remote API.
  void apply(json::Value info, Cluster& cluster) const;

 private:
  struct Resync {
    std::optional<bool> is_dynamic;
    std::optional<std::int64_t> static_kib_per_s;
    std::optional<std::int64_t> most_kib_per_s;
    std::optional<std::string> custom;
  };
  struct Guest {
    std::optional<bool> always_fails_over;
    std::optional<std::string> hypervisor;
  };

  static Resync resync_in(json::Value disk_parameters);

  std::vector<Resync> groups_;
  std::vector<Guest> instances_;
};

}  // namespace ballast::ganeti
