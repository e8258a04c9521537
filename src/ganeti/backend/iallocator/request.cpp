// SPDX-License-Identifier: BSD-2-Clause
#include "request.hpp"

#include <algorithm>

#include "../objects/field_reader.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/ganeti/backend/objects/dictionary.hpp"
#include "ballast/ganeti/backend/objects/storage_objects.hpp"
#include "ballast/ganeti/loading/pipeline.hpp"
#include "ballast/ganeti/model/group_name.hpp"
#include "ballast/ganeti/model/ids_of.hpp"
#include "ballast/ganeti/model/near_name.hpp"
#include "ballast/ganeti/model/unit_resolver.hpp"

namespace ballast::ganeti {
namespace {

using json::Kind;
using json::Value;

Owned owned_request(Value request) { return {request, "invalid request dict", {}}; }

/// Finds things by either of two names; a name must mean exactly one.
class TwoNames {
 public:
  void add(const std::string& name, const std::string& other, std::int32_t index) {
    note(name, index);
    if (other != name) note(other, index);
  }

  [[nodiscard]] Result<std::int32_t> find(const std::string& name) const {
    const auto found = found_.find(name);
    if (found != found_.end() && found->second >= 0) return found->second;
    return fail("Wrong number of elems found with name " + name);
  }

 private:
  static constexpr std::int32_t kSeveral = -1;
  void note(const std::string& name, std::int32_t index) {
    const auto [place, is_new] = found_.emplace(name, index);
    if (!is_new) place->second = kSeveral;
  }
  IndexByName found_;
};

class RequestReader {
 public:
  RequestReader(Value request, const Cluster& cluster, bool tells_near_names)
      : data_(owned_request(request)), cluster_(cluster), tells_near_names_(tells_near_names) {}

  Result<Request> read() { return data_.finish(read_of_type(data_.get<std::string>("type"))); }

 private:
  /// The elements of a braced list are evaluated in order, so the first error is that of htools.
  Request read_of_type(const std::string& type) {
    if (type == "allocate") {
      AllocateRequest request{start_instance(data_), {}};
      data_.unowned().read_optional(request.restrict_to_nodes, "restrict-to-nodes");
      complete_instance(request.wanted, data_);
      return request;
    }
    if (type == "multi-allocate") {
      MultiAllocateRequest request;
      for (const Value element :
           data_.get<std::vector<Value>>("instances", json::list_of(json::to_object))) {
        auto description = data_.inside(element);
        complete_instance(request.wanted.emplace_back(start_instance(description)), description);
      }
      return request;
    }
    if (type == "relocate")
      return RelocateRequest{named_instance(), data_.get<std::int64_t>("required_nodes"),
                             listed<NodeId>("relocate_from", cluster_.nodes, &Node::alias)};
    if (type == "change-group")
      return ChangeGroupRequest{instances(),
                                listed<GroupId>("target_groups", cluster_.groups, &Group::uuid)};
    if (type == "node-evacuate")
      return NodeEvacuateRequest{instances(),
                                 data_.get<EvacuateMode>("evac_mode", to_evacuate_mode)};
    if (type != "allocate-secondary") data_.reject("Invalid request type '" + type + "'");
    return AllocateSecondaryRequest{named_instance()};
  }

  NewInstance start_instance(FieldReader<>& description) {
    NewInstance wanted;
    description.read(wanted.instance.name, "name");
    data_.unowned().read_optional(wanted.group, "group_name");
    return wanted;
  }

  void complete_instance(NewInstance& wanted, FieldReader<>& description) {
    Instance& instance = wanted.instance;
    description.read(wanted.required_nodes, "required_nodes");
    data_.take(instance, read_instance(instance.name, description.source().object));
    instance.alias = instance.name;  // Only the cluster's own names lose their common suffix.
    if (data_) set_request_tags(cluster_, instance);
  }

  /// Only the full name counts here.
  InstanceId named_instance() {
    const auto name = data_.get<std::string>("name");
    for (std::size_t i = cluster_.instances.size(); i-- > 0;) {
      if (cluster_.instances[i].name == name) return InstanceId(i);
    }
    data_.reject("Unknown instance '" + name + "'" +
                 (tells_near_names_ ? near_name(name, cluster_.instances) : ""));
    return {};
  }

  std::vector<InstanceId> instances() {
    return listed<InstanceId>("instances", cluster_.instances, &Instance::alias);
  }

  template <class Id, class Named>
  std::vector<Id> listed(std::string_view key, const std::vector<Named>& all,
                         std::string Named::*other_name) {
    TwoNames names;
    for (std::size_t i = 0; i < all.size(); ++i)
      names.add(all[i].name, all[i].*other_name, static_cast<std::int32_t>(i));
    std::vector<Id> ids;
    for (const std::string& text : data_.get<std::vector<std::string>>(key)) {
      const auto index = names.find(text);
      if (!index) {
        data_.reject(index.error().message + (tells_near_names_ ? near_name(text, all) : ""));
        break;
      }
      ids.emplace_back(*index);
    }
    return ids;
  }

  FieldReader<> data_;
  const Cluster& cluster_;
  bool tells_near_names_;
};

bool has_same_units(const Instance& a, const Instance& b) {
  return std::equal(a.disks.begin(), a.disks.end(), b.disks.begin(),
                    [](const Disk& x, const Disk& y) { return x.unit == y.unit; });
}

/// The units of one new instance: the same in all groups where it may go.
Status resolve_disks(NewInstance& wanted, const Cluster& cluster, UnitResolver& resolver) {
  Instance& instance = wanted.instance;
  std::optional<Instance> resolved;
  std::optional<Error> problem;
  for (const GroupId id : group_ids(cluster)) {
    const Group& group = cluster[id];
    if (wanted.group && !is_called(group, *wanted.group)) continue;
    Instance tried = instance;
    const auto status = resolver.resolve_request(tried, id);
    if (!status) {
      if (!problem) problem = status.error();
    } else if (!resolved) {
      resolved = std::move(tried);
    } else if (!has_same_units(*resolved, tried)) {
      return fail("instance " + instance.name +
                  ": its disks would use different storage units in different groups; select one "
                  "with --default-storage TYPE=KEY");
    }
  }
  if (resolved) instance = std::move(*resolved);
  if (!resolved && problem) return fail(std::move(*problem));
  return {};
}

}  // namespace

Result<Request> read_request(Value request, const Cluster& cluster, bool tells_near_names) {
  return RequestReader(request, cluster, tells_near_names).read();
}

Status resolve_request_disks(Value request, Cluster& cluster,
                             const std::vector<StorageKey>& default_storage, Request& wanted) {
  if (!cluster.has_storage) return {};
  UnitResolver resolver(cluster, default_storage);
  const auto resolve = [&](NewInstance& one, Value description) -> Status {
    if (auto status = read_disk_units(one.instance, description, cluster); !status) return status;
    return resolve_disks(one, cluster, resolver);
  };
  if (auto* one = std::get_if<AllocateRequest>(&wanted)) return resolve(one->wanted, request);
  auto* several = std::get_if<MultiAllocateRequest>(&wanted);
  if (several == nullptr) return {};
  const auto elements = owned_request(request).need("instances", json::list_of(json::to_object));
  if (!elements) return fail(elements.error());
  for (std::size_t i = 0; i < elements->size(); ++i) {
    if (auto status = resolve(several->wanted[i], (*elements)[i]); !status) return status;
  }
  return {};
}

}  // namespace ballast::ganeti
