// SPDX-License-Identifier: BSD-2-Clause
// The objects that LUXI, RAPI and allocator requests share.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "ballast/core/error.hpp"
#include "ballast/core/result.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/ganeti/backend/json.hpp"
#include "ballast/ganeti/model/cluster.hpp"
#include "ballast/ganeti/model/enums.hpp"
#include "ballast/ganeti/model/policy.hpp"
#include "ballast/ganeti/model/request.hpp"
#include "ballast/ganeti/model/snapshot.hpp"
#include "ballast/ganeti/model/storage.hpp"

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

/// Pairs up as many as the shorter list has.
std::vector<Disk> disks_of(const std::vector<std::int64_t>& sizes_mib,
                           const std::vector<std::optional<std::int64_t>>& spindles);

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

}  // namespace ballast::ganeti
