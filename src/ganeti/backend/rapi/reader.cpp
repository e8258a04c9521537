// SPDX-License-Identifier: BSD-2-Clause
#include "reader.hpp"

#include "ballast/ganeti/backend/objects/storage_objects.hpp"
#include "ballast/ganeti/model/unit_resolver.hpp"

namespace ballast::ganeti {

using json::Kind;
using json::Value;

constexpr std::string_view kNoGroup = "00000000-0000-0000-0000-000000000000";

Status RapiReader::read_group(Value object) {
  FieldReader whole(Owned{object, "Parsing new group", {}});
  Group group;
  whole.read(group.name, "name");
  const std::string owner = "Group '" + group.name + "'";
  auto data = whole.part({object, owner, {}});
  data.read(group.uuid, "uuid");
  data.read(group.alloc_policy, "alloc_policy");
  data.read(group.policy, "ipolicy");
  data.read(group.tags, "tags");
  if (!data) return fail(data.error());
  parameters_.add_group(object.member("diskparams"));
  builder_.add(std::move(group));
  return {};
}

Status RapiReader::read_node(Value object) {
  FieldReader whole(Owned{object, "Parsing new node", {}});
  Node node;
  whole.read(node.name, "name");
  const std::string owner = "Node '" + node.name + "', error while parsing data";
  auto data = whole.part({object, owner, {}});
  const Value memory = object.member("mtotal");
  NodeFlags flags{.is_silent = !memory.is_missing() && memory.is(Kind::Null)};
  data.read(flags.is_offline, "offline");
  data.read(flags.is_drained, "drained");
  data.read_optional(flags.is_vm_capable, "vm_capable");
  auto parameters = data.inside(data.get_object("ndparams"));
  parameters.read(node.has_exclusive_storage, "exclusive_storage");
  std::string group(kNoGroup);
  data.read_optional(group, "group.uuid");
  data.take(node.group, builder_.group_of(group, node.name));
  read_live_node(node, flags, data, parameters, [&](auto& target, std::string_view key) {
    data.unowned().read_optional(target, key);
  });
  data.read(node.tags, "tags");
  if (!data) return fail(data.error());
  if (!ignore_storage_) {
    if (auto status = read_node_storage(node, object, builder_.cluster()); !status) return status;
  }
  has_storage_ = has_storage_ || node.storage_told;
  builder_.add(std::move(node));
  return {};
}

Status RapiReader::read_instance(Value object) {
  FieldReader whole(Owned{object, "Parsing new instance", {}});
  Instance instance;
  whole.read(instance.name, "name");
  const std::string owner = "Instance '" + instance.name + "', error while parsing data";
  auto data = whole.part({object, owner, {}});
  data.read(instance.disk_mib, "disk_usage");
  const auto sizes = data.get<std::vector<std::int64_t>>("disk.sizes");
  const auto listed = data.get<Value>("disk.spindles");
  if (!data) return fail(data.error());
  const auto spindles = to_optional_ints(listed);  // htools names no key in these errors.
  if (!spindles) return fail(data.source().worded(spindles.error()));
  instance.disks = disks_of(sizes, *spindles);
  auto backend = data.inside(data.get<Value>("beparams", json::to_object));
  read_memory(instance, data, backend.source());
  backend.read(instance.vcpus, "vcpus");
  const Placement placement = read_nodes(instance.name, data);
  data.read(instance.status, "status");
  data.read(instance.tags, "tags");
  backend.read(instance.auto_balance, "auto_balance");
  data.read(instance.disk_template, "disk_template");
  backend.read(instance.spindle_use, "spindle_use");
  if (!data) return fail(data.error());
  const Value forthcoming = object.member("forthcoming");
  instance.is_forthcoming = !forthcoming.is_missing() && forthcoming.is(Kind::True);
  set_usual_takings(instance);
  const Value disks = json::optional(object, "disks");
  if (has_storage_ && !disks.is_missing() && disks.is(Kind::Array) &&
      disks.size() == instance.disks.size()) {
    if (auto status = read_disk_units(instance, object, builder_.cluster()); !status) return status;
  }
  parameters_.add_instance(object.member("beparams").member("always_failover"),
                           object.member("hypervisor"));
  builder_.add(std::move(instance), placement);
  return {};
}

Status RapiReader::read_info(Value object) {
  FieldReader data(Owned{object, "Parsing cluster data", {}});
  const auto master = data.get<std::string>("master");
  data.read(builder_.cluster().tags, "tags");
  data.read(builder_.cluster().policy, "ipolicy");
  const auto hypervisor = data.get<std::string>("default_hypervisor", to_hypervisor);
  if (!data) return fail(data.error());
  parameters_.apply(object, builder_.cluster());
  return builder_.set_cluster(hypervisor, master);
}

/// The memory that the instance runs with, or else its record. A running instance needs no record.
void RapiReader::read_memory(Instance& instance, FieldReader<>& data, const Owned& backend) const {
  const auto seen = data.get<Value>("oper_ram");
  if (!data) return;
  std::int64_t recorded = 0;
  const auto first = read_into(recorded, backend, "memory", json::to_int);
  const auto second = first ? read_into(recorded, backend, "maxmem", json::to_int) : std::nullopt;
  if (!seen.is(Kind::Number)) {
    instance.memory_mib = recorded;
    if (first && second) data.reject(first->message + "; " + second->message);
    return;
  }
  instance.memory_mib = *json::to_int(seen);
  if (second) return;
  instance.seen_memory_mib = instance.memory_mib;
  instance.recorded_memory_mib = recorded;
  if (state_of_record_) instance.memory_mib = recorded;
}

Placement RapiReader::read_nodes(const std::string& instance, FieldReader<>& data) const {
  Placement placement;
  data.take(placement.primary, builder_.node_of(data.get<std::string>("pnode"), instance));
  const auto list = data.get<Value>("snodes", json::to_list);
  if (!data || list.size() == 0) return placement;
  if (!list.first().is(Kind::String)) data.reject("Wrong JSON type");
  if (data) data.take(placement.secondary, builder_.node_of(list.first().text(), instance));
  return placement;
}

}  // namespace ballast::ganeti
