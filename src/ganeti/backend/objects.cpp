// SPDX-License-Identifier: BSD-2-Clause
// The objects that LUXI, RAPI and allocator requests share.
#include "ganeti/backend/objects.hpp"

#include <algorithm>
#include <array>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/model/ganeti_release.hpp"

namespace ballast::ganeti {
namespace {

using json::Kind;
using json::Value;

constexpr CapacityKeys kRequestKeys{
    "spindle_count", "total_spindles", "free_spindles", "total_memory", "reserved_memory",
    "free_memory",   "total_disk",     "free_disk",     "total_cpus",   "reserved_cpus"};
constexpr std::array<std::string_view, 4> kNicModes{"bridged", "routed", "openvswitch", "ext"};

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
  for (std::size_t i = 0; i < disks.size(); ++i)
    disks[i].is_firmware = is_firmware_role(objects[i].member("role"));
  return disks;
}

InstanceStatus status_of(Value object) {
  const Value state = object.member("admin_state");
  if (state.is_missing() || !state.is(Kind::String)) return InstanceStatus::Running;
  return status_of_admin_state(state.text()).value_or(InstanceStatus::Running);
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

namespace {

using json::Dictionary;
using json::list_of;

Result<InstanceSpec> to_spec(Value value) {
  if (auto object = json::to_object(value); !object) return fail(std::move(object.error()));
  InstanceSpec spec;
  auto error = Dictionary(value)
                   .read(spec.memory_mib, "memory-size", json::to_int)
                   .read(spec.cpu_count, "cpu-count", json::to_int)
                   .read(spec.disk_mib, "disk-size", json::to_int)
                   .read(spec.disk_count, "disk-count", json::to_int)
                   .read(spec.nic_count, "nic-count", json::to_int)
                   .read(spec.spindle_use, "spindle-use", json::to_int)
                   .finish();
  if (error) return fail(std::move(*error));
  return spec;
}

Result<SpecRange> to_range(Value value) {
  if (auto object = json::to_object(value); !object) return fail(std::move(object.error()));
  SpecRange range;
  if (auto error = Dictionary(value)
                       .read(range.min, "min", to_spec)
                       .read(range.max, "max", to_spec)
                       .finish()) {
    return fail(std::move(*error));
  }
  return range;
}

}  // namespace

Result<InstancePolicy> to_instance_policy(Value value) {
  if (auto object = json::to_object(value); !object) return fail(std::move(object.error()));
  InstancePolicy policy;
  auto error = Dictionary(value)
                   .read(policy.ranges, "minmax", list_of(to_range))
                   .read(policy.standard, "std", to_spec)
                   .read(policy.disk_templates, "disk-templates", list_of(to_disk_template))
                   .read(policy.vcpu_ratio, "vcpu-ratio", json::to_double)
                   .read(policy.spindle_ratio, "spindle-ratio", json::to_double)
                   .finish();
  if (error) return fail(std::move(*error));
  return policy;
}

namespace {

/// A string out of a fixed set; `parse` maps it to an optional.
template <class Parse>
auto enumerated(Value value, std::string_view type, Parse parse)
    -> Result<typename decltype(parse(std::string_view()))::value_type> {
  const auto text = json::to_string(value);
  if (!text)
    return fail("Can't parse value for '" + std::string(type) + "': " + text.error().message);
  const auto parsed = parse(std::string_view(*text));
  if (!parsed)
    return fail("Invalid string value for type " + std::string(type) + ": " + shown_string(*text));
  return *parsed;
}

}  // namespace

Error Owned::worded(Error error) const {
  if (kind.empty()) return error;
  std::string prefix(kind);
  if (!name.empty() || kind.starts_with("invalid data")) prefix += " '" + std::string(name) + "'";
  error.message = prefix + ": " + error.message;
  return error;
}

Result<AllocPolicy> to_alloc_policy(Value value) {
  return enumerated(value, "AllocPolicy", parse_alloc_policy);
}

Result<DiskTemplate> to_disk_template(Value value) {
  return enumerated(value, "DiskTemplate", parse_disk_template);
}

Result<InstanceStatus> to_instance_status(Value value) {
  return enumerated(value, "InstanceStatus", parse_instance_status);
}

Result<std::string> to_hypervisor(Value value) {
  return enumerated(value, "Hypervisor", [](std::string_view text) {
    constexpr std::array<std::string_view, 6> kKnown{"kvm",     "xen-pvm", "chroot",
                                                     "xen-hvm", "lxc",     "fake"};
    const bool is_known = contains(kKnown, text);
    return is_known ? std::optional(std::string(text)) : std::nullopt;
  });
}

Result<EvacuateMode> to_evacuate_mode(Value value) {
  return enumerated(value, "EvacMode", [](std::string_view text) -> std::optional<EvacuateMode> {
    if (text == "primary-only") return EvacuateMode::Primary;
    if (text == "secondary-only") return EvacuateMode::Secondary;
    return text == "all" ? std::optional(EvacuateMode::All) : std::nullopt;
  });
}

Result<Value> to_itself(Value value) { return value; }

Result<std::vector<std::int64_t>> to_ints(Value value) {
  return json::list_of(json::to_int)(value);
}

Result<std::vector<std::optional<std::int64_t>>> to_optional_ints(Value value) {
  if (!value.is(json::Kind::Array))
    return fail("Expecting array, got '" + json::pretty(value) + "'");
  std::vector<std::optional<std::int64_t>> result;
  Value element = value.first();
  for (std::uint32_t left = value.size(); left > 0; --left, element = element.after()) {
    result.emplace_back();
    if (element.is(json::Kind::Null)) continue;
    const auto number = json::to_int(element);
    if (!number) {
      return fail("Cannot convert value '" + json::pretty(element) +
                  "', error: " + number.error().message);
    }
    result.back() = *number;
  }
  return result;
}

bool is_firmware_role(Value role) {
  return !role.is_missing() && role.is(Kind::String) && role.text() == "firmware";
}

std::vector<Disk> disks_of(const std::vector<std::int64_t>& sizes_mib,
                           const std::vector<std::optional<std::int64_t>>& spindles, Value roles) {
  const auto listed =
      roles.is_missing() ? std::vector<Value>() : list_of(to_itself)(roles).value_or({});
  std::vector<Disk> disks(std::min(sizes_mib.size(), spindles.size()));
  for (std::size_t i = 0; i < disks.size(); ++i) {
    disks[i].size_mib = sizes_mib[i];
    disks[i].spindles = spindles[i];
    disks[i].is_firmware = i < listed.size() && is_firmware_role(listed[i]);
  }
  return disks;
}

void SnapshotBuilder::add(Group group) {
  groups_[group.uuid] = static_cast<std::int32_t>(cluster().groups.size());
  cluster().groups.push_back(std::move(group));
}

void SnapshotBuilder::add(Node node) {
  nodes_[node.name] = static_cast<std::int32_t>(cluster().nodes.size());
  snapshot_.state.nodes.push_back(initial_state(node));
  cluster().nodes.push_back(std::move(node));
}

void SnapshotBuilder::add(Instance instance, Placement placement) {
  instance.is_movable = is_movable_by_default(instance.disk_template);
  cluster().instances.push_back(std::move(instance));
  snapshot_.state.placements.push_back(placement);
}

Result<GroupId> SnapshotBuilder::group_of(const std::string& uuid, const std::string& node) const {
  const auto found = groups_.find(uuid);
  if (found == groups_.end()) return fail("Unknown group '" + uuid + "' for node " + node);
  return GroupId(found->second);
}

Result<NodeId> SnapshotBuilder::node_of(const std::string& name,
                                        const std::string& instance) const {
  const auto found = nodes_.find(name);
  if (found == nodes_.end()) return fail("Unknown node '" + name + "' for instance " + instance);
  return NodeId(found->second);
}

Status SnapshotBuilder::set_cluster(const std::string& hypervisor, const std::string& master) {
  const auto found = nodes_.find(master);
  if (found == nodes_.end()) return fail("Master node " + master + " unknown");
  cluster().nodes[static_cast<std::size_t>(found->second)].is_master = true;
  for (Node& node : cluster().nodes) node.hypervisor = hypervisor;
  return {};
}

}  // namespace ballast::ganeti
