// SPDX-License-Identifier: BSD-2-Clause
// The request documents of the allocator.
#include "ganeti/backend/iallocator.hpp"

#include <algorithm>
#include <memory>

#include "core/strings.hpp"
#include "ganeti/backend/objects.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/loading/unlimited_units.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

/// Reads the "request" object against the finished cluster (names and aliases are known by then).
Result<Request> read_request(json::Value request, const Cluster& cluster, bool tells_near_names);

/// The storage units of new instances, from what the request says of them, on a cluster that need
/// not be the document's. The cluster learns storage keys that only the request names.
Status resolve_request_disks(json::Value request, Cluster& cluster,
                             const std::vector<StorageKey>& default_storage, Request& wanted);

namespace {

using json::Kind;
using json::Value;

/// Visits the members of an object: name, value; stops at the first error.
template <class Visit>
Status for_each_member(Value object, Visit visit) {
  Value at = object.first();
  for (std::uint32_t left = object.size(); left > 0; --left) {
    const Value value = at.after();
    if (auto status = visit(at.text(), value); !status) return status;
    at = value.after();
  }
  return {};
}

class DocumentReader {
 public:
  DocumentReader(Value root, bool ignore_storage)
      : top_{root, "invalid iallocator message", {}}, ignore_storage_(ignore_storage) {}

  Status read() {
    const auto request = top_.need("request", json::to_object);
    if (!request) return fail(request.error());
    request_ = *request;
    if (auto status = read_groups(); !status) return status;
    if (auto status = read_nodes(); !status) return status;
    if (auto status = read_instances(); !status) return status;
    if (auto error = read_into(snapshot_.cluster.tags, top_, "cluster_tags", json::to_strings))
      return fail(std::move(*error));
    return read_hypervisors();
  }

  [[nodiscard]] Value request() const { return request_; }
  [[nodiscard]] Snapshot& snapshot() { return snapshot_; }

 private:
  Status read_groups() {
    const auto object = top_.need("nodegroups", json::to_object);
    if (!object) return fail(object.error());
    std::vector<Group>& groups = snapshot_.cluster.groups;
    return for_each_member(*object, [&](const std::string& uuid, Value value) -> Status {
      auto group = read_group(uuid, value);
      if (!group) return fail(std::move(group.error()));
      group_index_[uuid] = static_cast<std::int32_t>(groups.size());
      groups.push_back(std::move(*group));
      return {};
    });
  }

  Status read_nodes() {
    const auto object = top_.need("nodes", json::to_object);
    if (!object) return fail(object.error());
    std::vector<Node>& nodes = snapshot_.cluster.nodes;
    nodes.reserve(object->size());
    snapshot_.state.nodes.reserve(object->size());
    return for_each_member(*object, [&](const std::string& name, Value value) -> Status {
      auto node = read_node(name, value, group_index_);
      if (!node) return fail(std::move(node.error()));
      if (!ignore_storage_) {
        if (auto status = read_node_storage(*node, value, snapshot_.cluster); !status)
          return status;
      }
      has_storage_ = has_storage_ || node->storage_told;
      node_index_[name] = static_cast<std::int32_t>(nodes.size());
      snapshot_.state.nodes.push_back(initial_state(*node));
      nodes.push_back(std::move(*node));
      return {};
    });
  }

  Status read_instances() {
    const auto object = top_.need("instances", json::to_object);
    if (!object) return fail(object.error());
    std::vector<Instance>& instances = snapshot_.cluster.instances;
    instances.reserve(object->size());
    snapshot_.state.placements.reserve(object->size());
    return for_each_member(*object, [&](const std::string& name, Value value) -> Status {
      if (!value.is(Kind::Object)) return fail("not an object");
      auto instance = read_instance(name, value);
      if (!instance) return fail(std::move(instance.error()));
      const auto placement = read_placement(name, value, node_index_);
      if (!placement) return fail(placement.error());
      if (has_storage_) {
        if (auto status = read_disk_units(*instance, value, snapshot_.cluster); !status)
          return status;
      }
      instances.push_back(std::move(*instance));
      snapshot_.state.placements.push_back(*placement);
      return {};
    });
  }

  Status read_hypervisors() {
    const auto list = top_.need("enabled_hypervisors", json::to_list);
    if (!list) return fail(list.error());
    std::string first;
    Value element = list->first();
    for (std::uint32_t i = 0; i < list->size(); ++i, element = element.after()) {
      const auto hypervisor = to_hypervisor(element);
      if (!hypervisor)
        return fail(top_.worded(json::at_key("enabled_hypervisors", hypervisor.error())));
      if (i == 0) first = *hypervisor;
    }
    for (Node& node : snapshot_.cluster.nodes) node.hypervisor = first;
    return {};
  }

  Owned top_;
  bool ignore_storage_;
  bool has_storage_ = false;
  Value request_;
  IndexByName group_index_;
  IndexByName node_index_;
  Snapshot snapshot_;
};

/// The pipeline needs to know two things about the new instances: their tags, which it numbers with
/// those of the nodes, and whether their disks need a unit that no existing instance has.
void announce_new_instances(Value request, Cluster& cluster) {
  std::vector<std::string>& symbols = cluster.symbols;
  const auto note = [&](Value object) {
    if (const auto kind = json::required(object, "disk_template", to_disk_template))
      add_unlimited_unit(cluster, *kind);
    const Value tags = object.member("tags");
    if (tags.is_missing()) return;
    const auto texts = json::to_strings(tags);
    if (texts) symbols.insert(symbols.end(), texts->begin(), texts->end());
  };
  note(request);
  const Value instances = request.member("instances");
  if (!instances.is_missing() && instances.is(Kind::Array)) {
    Value element = instances.first();
    for (std::uint32_t left = instances.size(); left > 0; --left, element = element.after()) {
      if (element.is(Kind::Object)) note(element);
    }
  }
  std::sort(symbols.begin(), symbols.end());
  symbols.erase(std::unique(symbols.begin(), symbols.end()), symbols.end());
}

}  // namespace

Result<IallocatorDocument> read_iallocator(std::string_view text,
                                           const IallocatorOptions& options) {
  auto document = json::Document::parse(text);
  constexpr std::string_view kPrefix = "Parsing input IAllocator message: ";
  if (!document) {
    // Ganeti's own tests look for "Invalid JSON".
    return fail(std::string(kPrefix) + capitalized(document.error().message),
                document.error().place);
  }
  if (const auto object = json::to_object((*document)->root()); !object) {
    return fail(std::string(kPrefix) + object.error().message);
  }
  DocumentReader reader((*document)->root(), options.ignore_storage);
  if (const auto status = reader.read(); !status) return fail(status.error());
  IallocatorDocument result;
  result.snapshot = std::move(reader.snapshot());
  if (options.prepare) {
    if (const Status status = options.prepare(result.snapshot); !status)
      return fail(status.error());
  }
  announce_new_instances(reader.request(), result.snapshot.cluster);
  PipelineOptions pipeline;
  pipeline.static_kvm_memory = options.static_kvm_memory;
  pipeline.default_storage = options.default_storage;
  pipeline.ignore_storage = options.ignore_storage;
  auto warnings = run_pipeline(result.snapshot, pipeline);
  if (!warnings) return fail(warnings.error());
  result.warnings = std::move(*warnings);
  auto request = read_request(reader.request(), result.snapshot.cluster, options.tells_near_names);
  if (!request) return fail(request.error());
  result.request = std::move(*request);
  const std::shared_ptr<json::Document> kept = std::move(*document);
  result.resolve_disks = [kept, described = reader.request(), defaults = options.default_storage](
                             Cluster& cluster, Request& wanted) {
    return resolve_request_disks(described, cluster, defaults, wanted);
  };
  if (options.is_replaced) return result;
  if (auto status = result.resolve_disks(result.snapshot.cluster, result.request); !status)
    return fail(status.error());
  return result;
}

namespace {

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
    // Ganeti names the group for each instance of a batch, but htools reads it only for the whole.
    description.unowned().read_optional(wanted.group, "group_name");
    if (!wanted.group) data_.unowned().read_optional(wanted.group, "group_name");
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
                         std::string Named::* other_name) {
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
