// SPDX-License-Identifier: BSD-2-Clause
// The objects that LUXI, RAPI and allocator requests share.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "ballast/value.hpp"
#include "core/result.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/enums.hpp"
#include "ganeti/model/node.hpp"
#include "ganeti/model/policy.hpp"
#include "ganeti/model/request.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/model/storage.hpp"

namespace ballast::ganeti {

// What the readers of allocator requests, RAPI and LUXI answers share: fields whose errors name
// their owner, and the words of the model.

/// An object whose errors begin with "invalid data for node 'NAME': " or the like; an empty kind
/// gives no prefix.
struct Owned {
  json::Value object;
  std::string_view kind;  ///< "invalid data for node"
  std::string_view name;  ///< empty where `kind` is the whole prefix

  [[nodiscard]] Error worded(Error error) const;

  template <class Convert>
  auto need(std::string_view key, Convert convert) const -> decltype(convert(json::Value())) {
    auto value = json::required(object, key, convert);
    if (!value) return fail(worded(std::move(value.error())));
    return value;
  }
};

/// An error, or none: reading goes on field by field.
using MaybeError = std::optional<Error>;

/// target = the converted value; the error otherwise.
template <class Target, class Convert>
MaybeError read_into(Target& target, const Owned& owner, std::string_view key, Convert convert) {
  auto value = owner.need(key, convert);
  if (!value) return std::move(value.error());
  target = std::move(*value);
  return std::nullopt;
}

/// The same for a key that may be missing or null: the target keeps its value then. `owner` words
/// errors only.
template <class Target, class Convert>
MaybeError read_optional(Target& target, const Owned& owner, std::string_view key,
                         Convert convert) {
  const json::Value found = json::optional(owner.object, key);
  if (found.is_missing()) return std::nullopt;
  auto value = convert(found);
  if (!value) return owner.worded(json::at_key(key, std::move(value.error())));
  target = std::move(*value);
  return std::nullopt;
}

using IndexByName = std::unordered_map<std::string, std::int32_t>;  ///< of equal names the last

Result<AllocPolicy> to_alloc_policy(json::Value value);
Result<DiskTemplate> to_disk_template(json::Value value);
Result<InstanceStatus> to_instance_status(json::Value value);
Result<std::string> to_hypervisor(json::Value value);
Result<EvacuateMode> to_evacuate_mode(json::Value value);

Result<InstancePolicy> to_instance_policy(json::Value value);
Result<json::Value> to_itself(json::Value value);
Result<std::vector<std::int64_t>> to_ints(json::Value value);
/// A list whose elements may be null.
Result<std::vector<std::optional<std::int64_t>>> to_optional_ints(json::Value value);

/// Ganeti has disk roles since 4.0. Without one, a disk holds data.
bool is_firmware_role(json::Value role);

/// Pairs up as many sizes and spindles as the shorter list has. `roles` is the field disk.roles.
std::vector<Disk> disks_of(const std::vector<std::int64_t>& sizes_mib,
                           const std::vector<std::optional<std::int64_t>>& spindles,
                           json::Value roles);

// The parts of a request document: groups, nodes, instances. Each reads its keys in the reference's
// order, because the first error wins.

Result<Group> read_group(const std::string& uuid, json::Value value);
Result<Node> read_node(const std::string& name, json::Value value, const IndexByName& groups);
/// The description that instances and requests share; no nodes.
Result<Instance> read_instance(const std::string& name, json::Value value);
/// Primary, then secondary, if any, of an instance in the list.
Result<Placement> read_placement(const std::string& name, json::Value value,
                                 const IndexByName& nodes);

}  // namespace ballast::ganeti

namespace ballast::ganeti::json {

/// A dictionary that must hold exactly the keys asked for: values first, then nothing may be left
/// over.
class Dictionary {
 public:
  explicit Dictionary(Value object) : object_(object) {}

  template <class Target, class Convert>
  Dictionary& read(Target& target, std::string_view key, Convert convert) {
    allowed_.emplace_back(key);
    if (error_) return *this;
    const auto found = required(object_, key);
    if (!found) {
      error_ = found.error();
    } else {
      take(target, key, convert(*found));
    }
    return *this;
  }

  /// The same for a key that may be missing or null.
  template <class Target, class Convert>
  Dictionary& read_optional(Target& target, std::string_view key, Convert convert) {
    allowed_.emplace_back(key);
    if (error_) return *this;
    const Value found = optional(object_, key);
    if (!found.is_missing()) take(target, key, convert(found));
    return *this;
  }

  /// The first error; superfluous keys come last.
  MaybeError finish() {
    if (error_) return std::move(error_);
    std::sort(allowed_.begin(), allowed_.end());
    std::vector<std::string> extra;
    Value at = object_.first();
    for (std::uint32_t left = object_.size(); left > 0; --left, at = at.after().after()) {
      std::string key = at.text();
      if (!std::binary_search(allowed_.begin(), allowed_.end(), key))
        extra.push_back(std::move(key));
    }
    if (extra.empty()) return std::nullopt;
    std::sort(extra.begin(), extra.end());
    extra.erase(std::unique(extra.begin(), extra.end()), extra.end());
    return Error{"Superfluous dictionary keys: " + shown_list(extra) + ", but only " +
                     shown_list(allowed_) + " allowed.",
                 {},
                 Fault::Input};
  }

 private:
  template <class Target, class Converted>
  void take(Target& target, std::string_view key, Converted value) {
    if (value) {
      target = std::move(*value);
      return;
    }
    error_ = Error{"Can't parse value for '" + std::string(key) + "': " + value.error().message,
                   {},
                   Fault::Input};
  }

  Value object_;
  std::vector<std::string> allowed_;
  MaybeError error_;
};

/// A converter for lists of what `convert` reads.
template <class Element>
auto list_of(Result<Element> (*convert)(Value)) {
  return [convert](Value value) -> Result<std::vector<Element>> {
    if (!value.is(Kind::Array)) return fail("Unable to read list");
    std::vector<Element> result;
    Value element = value.first();
    for (std::uint32_t left = value.size(); left > 0; --left, element = element.after()) {
      auto converted = convert(element);
      if (!converted) return fail(std::move(converted.error()));
      result.push_back(std::move(*converted));
    }
    return result;
  };
}

}  // namespace ballast::ganeti::json

namespace ballast::ganeti {

/// For an online node without live values: the master got no response from it.
inline Error with_offline_advice(Error error, const std::string& node) {
  error.message += " (the node does not respond; if it is down, run: gnt-node modify -O yes " +
                   visible(shell_word(node)) + ")";
  return error;
}

// What the readers of RAPI and LUXI answers do alike: number groups, nodes and instances and link
// them by name.

class SnapshotBuilder {
 public:
  void add(Group group);
  void add(Node node);
  void add(Instance instance, Placement placement);

  /// "Unknown group 'G' for node NAME"
  [[nodiscard]] Result<GroupId> group_of(const std::string& uuid, const std::string& node) const;
  /// "Unknown node 'N' for instance NAME"
  [[nodiscard]] Result<NodeId> node_of(const std::string& name, const std::string& instance) const;
  /// The hypervisor counts for every node. "Master node M unknown"
  Status set_cluster(const std::string& hypervisor, const std::string& master);

  [[nodiscard]] Cluster& cluster() { return snapshot_.cluster; }
  [[nodiscard]] Snapshot take() { return std::move(snapshot_); }

 private:
  Snapshot snapshot_;
  IndexByName groups_;
  IndexByName nodes_;
};

// Storage units in request documents: the node key "storage", and what tells the unit of a disk.

/// Reads the node's "storage"; absent or null: not told. Errors name node, entry and value.
Status read_node_storage(Node& node, json::Value object, Cluster& cluster);

/// The same from the list itself.
Status read_storage_list(Node& node, json::Value list, Cluster& cluster);

/// The units of the disks as the document states them ("sunit", "vg", "provider", "metavg") and
/// what they take; disks that state none keep none. `object` is the instance's description.
/// Precondition: "disks" is a list as long as the instance's.
Status read_disk_units(Instance& instance, json::Value object, Cluster& cluster);

// Reads the fields of LUXI rows, RAPI objects and allocator requests. htools reports only the first
// error, so callers must read the fields in the same order as htools.

/// The conversion that a field of type T gets unless the caller names another.
template <class T>
constexpr auto conversion_to() {
  using std::is_same_v;
  if constexpr (is_same_v<T, bool>) return &json::to_bool;
  if constexpr (is_same_v<T, std::int64_t>) return &json::to_int;
  if constexpr (is_same_v<T, double>) return &json::to_double;
  if constexpr (is_same_v<T, std::string>) return &json::to_string;
  if constexpr (is_same_v<T, std::vector<std::string>>) return &json::to_strings;
  if constexpr (is_same_v<T, std::vector<std::int64_t>>) return &to_ints;
  if constexpr (is_same_v<T, json::Value>) return &to_itself;
  if constexpr (is_same_v<T, AllocPolicy>) return &to_alloc_policy;
  if constexpr (is_same_v<T, DiskTemplate>) return &to_disk_template;
  if constexpr (is_same_v<T, InstancePolicy>) return &to_instance_policy;
  if constexpr (is_same_v<T, InstanceStatus>) return &to_instance_status;
  if constexpr (requires(T value) { value.has_value(); })
    return conversion_to<typename T::value_type>();
}

/// Keeps its first error. After that, it is false, and reading leaves every target as it is.
/// `Source::need(key, convert)` finds a field and words its errors.
template <class Source = Owned>
class FieldReader {
 public:
  explicit FieldReader(Source source) : source_(source) {}
  FieldReader(const FieldReader&) = delete;
  FieldReader& operator=(const FieldReader&) = delete;

  /// A reader that shares the first error with this one, and must not outlive it.
  [[nodiscard]] FieldReader part(Source source) { return {source, error_}; }
  /// The same for a nested object, whose errors name the same owner.
  [[nodiscard]] FieldReader inside(json::Value object) {
    return part({object, source_.kind, source_.name});
  }
  /// The same for fields whose errors name no owner.
  [[nodiscard]] FieldReader unowned() { return part({source_.object, {}, {}}); }

  template <class T, class Convert = decltype(conversion_to<T>())>
  void read(T& target, std::string_view key, Convert convert = conversion_to<T>()) {
    if (!*error_) take(target, source_.need(key, convert));
  }

  /// If the field is missing or null, the target keeps its value.
  template <class T>
  void read_optional(T& target, std::string_view key) {
    if (!*error_) *error_ = ganeti::read_optional(target, source_, key, conversion_to<T>());
  }

  /// After an error, the result is T{}, which is a missing value for json::Value.
  template <class T, class Convert = decltype(conversion_to<T>())>
  T get(std::string_view key, Convert convert = conversion_to<T>()) {
    T value{};
    read(value, key, convert);
    return value;
  }

  /// A field that must be an object. The error for another type names no owner.
  json::Value get_object(std::string_view key) {
    const auto value = get<json::Value>(key);
    if (!*error_ && !value.is(json::Kind::Object)) reject("not an object");
    return value;
  }

  template <class T, class Value>
  void take(T& target, Result<Value> result) {
    if (*error_) return;
    if (result) target = std::move(*result);
    if (!result) *error_ = std::move(result.error());
  }

  void reject(std::string message) {
    if (!*error_) *error_ = Error{std::move(message), {}, Fault::Input};
  }

  explicit operator bool() const { return !*error_; }
  [[nodiscard]] const Source& source() const { return source_; }
  /// Precondition: there is an error.
  [[nodiscard]] Error& error() { return **error_; }

  template <class T>
  [[nodiscard]] Result<T> finish(T value) const {
    if (*error_) return fail(**error_);
    return value;
  }

 private:
  FieldReader(Source source, MaybeError* error) : source_(source), error_(error) {}

  Source source_;
  MaybeError own_error_;
  MaybeError* error_ = &own_error_;
};

/// What a source says about the state of a node.
struct NodeFlags {
  bool is_offline = false;
  bool is_drained = false;
  bool is_vm_capable = true;
  bool is_silent = false;  ///< The master got no response from the node.
};

/// The names of a node's capacities. The defaults are those of LUXI and RAPI.
struct CapacityKeys {
  std::string_view spindle_count = "spindle_count";
  std::string_view total_spindles = "sptotal";
  std::string_view free_spindles = "spfree";
  std::string_view total_memory = "mtotal";
  std::string_view node_memory = "mnode";
  std::string_view free_memory = "mfree";
  std::string_view total_disk = "dtotal";
  std::string_view free_disk = "dfree";
  std::string_view total_cpus = "ctotal";
  std::string_view node_cpus = "cnos";
};

/// Sets the state of a node, and reads its capacities if it is live: online and able to hold
/// instances. The formats differ in which values of local storage they may lack, so
/// `read_storage(target, key)` reads those. Precondition: `has_exclusive_storage` is set.
template <class Source, class ReadStorage>
void read_live_node(Node& node, NodeFlags flags, FieldReader<Source>& data,
                    FieldReader<Source>& parameters, ReadStorage read_storage,
                    const CapacityKeys& keys = {}) {
  if (!data) return;
  const bool is_live = !flags.is_offline && flags.is_vm_capable;
  node.is_offline = !is_live || flags.is_drained;
  node.is_drained = is_live && flags.is_drained;
  node.is_vm_capable = flags.is_vm_capable || flags.is_offline;  // Being offline takes precedence.
  node.os_cpus = 0;
  node.total_spindles = 0;
  if (!node.has_exclusive_storage) parameters.read(node.total_spindles, keys.spindle_count);
  if (!is_live) return;
  if (node.has_exclusive_storage) data.read(node.total_spindles, keys.total_spindles);
  read_storage(node.reported_free_spindles, keys.free_spindles);
  data.read(node.total_mem, keys.total_memory);
  data.read(node.node_mem, keys.node_memory);
  data.read(node.free_mem, keys.free_memory);
  read_storage(node.total_disk, keys.total_disk);
  read_storage(node.reported_free_disk, keys.free_disk);
  data.read(node.total_cpu, keys.total_cpus);
  data.read(node.os_cpus, keys.node_cpus);
  if (!data && flags.is_silent) data.error() = with_offline_advice(data.error(), node.name);
}

// What Ganeti's move code (TLMigrateInstance, TLReplaceDisks) reads from the configuration, besides
// the nodes of an instance and the roles of nodes, which a plan itself changes. The LUXI reader
// asks for every field of these tables, and -X compares them before each step.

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

/// Reads whether and with how much memory a failover starts the instance. Either value may be
/// missing. Precondition: its status and its memory are set.
void read_start_parameters(json::Value admin_state, json::Value minmem, Instance& instance);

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
    std::optional<std::string> net_custom;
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
