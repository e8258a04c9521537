// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/backend/objects/cluster_objects.hpp"
#include "ballast/core/contains.hpp"

#include <algorithm>
#include <array>

#include "ballast/ganeti/backend/objects/dictionary.hpp"
#include "field_reader.hpp"

namespace ballast::ganeti {
namespace {

using json::Kind;
using json::Value;

constexpr CapacityKeys kRequestKeys{
    "spindle_count", "total_spindles", "free_spindles", "total_memory", "reserved_memory",
    "free_memory",   "total_disk",     "free_disk",     "total_cpus",   "reserved_cpus"};
constexpr std::array<std::string_view, 3> kNicModes{"bridged", "routed", "openvswitch"};

Nic read_nic(FieldReader<>& owner, Value value) {
  Nic nic;
  auto data = owner.part({value, {}, {}});
  data.read_optional(nic.mac, "mac");
  data.read_optional(nic.ip, "ip");
  data.read_optional(nic.mode, "mode");
  if (!json::optional(value, "mode").is_missing() && !contains(kNicModes, nic.mode))
    data.reject("invalid NIC mode in instance " + std::string(owner.source().name));
  data.read_optional(nic.link, "link");
  data.read_optional(nic.bridge, "bridge");
  data.read_optional(nic.network, "network");
  return nic;
}

/// The elements of an array of objects. The errors for other types name no owner.
std::vector<Value> read_objects(FieldReader<>& data, std::string_view key) {
  const auto list = data.get<Value>(key);
  if (data && !list.is(Kind::Array))
    data.reject("Invalid input, expected array but got " + json::pretty(list));
  if (!data) return {};
  auto objects = json::list_of(json::to_object)(list);
  if (objects) return std::move(*objects);
  data.reject("not an object");
  return {};
}

std::vector<Disk> read_sized_disks(FieldReader<>& data) {
  const std::vector<Value> objects = read_objects(data, "disks");
  std::vector<Disk> disks(objects.size());
  for (std::size_t i = 0; i < disks.size(); ++i)
    data.inside(objects[i]).read(disks[i].size_mib, "size");
  for (std::size_t i = 0; i < disks.size(); ++i)
    data.inside(objects[i]).read_optional(disks[i].spindles, "spindles");
  return disks;
}

InstanceStatus status_of(Value object) {
  const Value state = object.member("admin_state");
  if (state.is_missing() || !state.is(Kind::String)) return InstanceStatus::Running;
  if (state.text_equals("down")) return InstanceStatus::AdminDown;
  return state.text_equals("offline") ? InstanceStatus::AdminOffline : InstanceStatus::Running;
}

Result<NodeId> read_node_name(Value value, const std::string& instance, const IndexByName& nodes) {
  if (!value.is(Kind::String)) return fail("Wrong JSON type");
  const std::string name = value.text();
  const auto found = nodes.find(name);
  if (found == nodes.end()) return fail("Unknown node '" + name + "' for instance " + instance);
  return NodeId(found->second);
}

}  // namespace

Result<Group> read_group(const std::string& uuid, Value value) {
  if (!value.is(Kind::Object)) return fail("not an object");
  FieldReader data(Owned{value, "invalid data for group", uuid});
  Group group;
  group.uuid = uuid;
  data.read(group.name, "name");
  data.read(group.alloc_policy, "alloc_policy");
  data.read(group.networks, "networks");
  data.read(group.policy, "ipolicy");
  data.read(group.tags, "tags");
  return data.finish(std::move(group));
}

Result<Node> read_node(const std::string& name, Value value, const IndexByName& groups) {
  if (!value.is(Kind::Object)) return fail("not an object");
  FieldReader data(Owned{value, "invalid data for node", name});
  Node node;
  node.name = name;
  NodeFlags flags;
  data.read(flags.is_offline, "offline");
  data.read(flags.is_drained, "drained");
  const auto group = data.get<std::string>("group");
  data.read_optional(flags.is_vm_capable, "vm_capable");
  if (!groups.contains(group)) data.reject("Unknown group '" + group + "' for node " + name);
  if (data) node.group = GroupId(groups.at(group));
  auto parameters = data.inside(data.get_object("ndparams"));
  data.unowned().read_optional(node.tags, "tags");
  parameters.read(node.has_exclusive_storage, "exclusive_storage");
  // A node without local storage has null for its disk space, which htools cannot read.
  const auto read_storage = [&](auto& target, std::string_view key) {
    const Value found = value.member(key);
    if (key == kRequestKeys.free_spindles || found.is_missing() || !found.is(Kind::Null))
      data.read(target, key);
  };
  read_live_node(node, flags, data, parameters, read_storage, kRequestKeys);
  return data.finish(std::move(node));
}

Result<Instance> read_instance(const std::string& name, Value value) {
  FieldReader data(Owned{value, "invalid data for instance", name});
  Instance instance;
  instance.name = name;
  data.read(instance.disk_mib, "disk_space_total");
  instance.disks = read_sized_disks(data);
  data.read(instance.memory_mib, "memory");
  data.read(instance.vcpus, "vcpus");
  data.read(instance.tags, "tags");
  data.read(instance.disk_template, "disk_template");
  data.read(instance.spindle_use, "spindle_use");
  for (const Value nic : read_objects(data, "nics")) instance.nics.push_back(read_nic(data, nic));
  if (!data) return fail(data.error());
  instance.status = status_of(value);
  const Value forthcoming = value.member("forthcoming");
  instance.is_forthcoming = !forthcoming.is_missing() && forthcoming.is(Kind::True);
  instance.is_movable = is_movable_by_default(instance.disk_template);
  return instance;
}

Result<Placement> read_placement(const std::string& name, Value value, const IndexByName& nodes) {
  const auto list = json::required(value, "nodes", json::to_list);
  if (!list) return fail(list.error());
  if (list->size() == 0) return fail("empty node list for instance " + name);
  const auto primary = read_node_name(list->first(), name, nodes);
  if (!primary) return fail(primary.error());
  if (list->size() == 1) return Placement{*primary, NodeId(), 0};
  const auto secondary = read_node_name(list->first().after(), name, nodes);
  if (!secondary) return fail(secondary.error());
  return Placement{*primary, *secondary, 0};
}

}  // namespace ballast::ganeti
