// SPDX-License-Identifier: BSD-2-Clause
// Finding nodes, instances, groups and storage units.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/strings.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

/// Two nodes or two instances of one name, with where both stand: "two nodes are named n2, on lines
/// 5 and 6". None: every name tells one thing. The reference's answers bear with such input, where
/// the later one counts; whatever speaks of things by name cannot.
std::optional<std::string> duplicate_name(const Snapshot& snapshot);

// How rules and options name nodes and instances.

/// The whole name, the name up to one of its dots, or a glob of either.
bool is_name(std::string_view pattern, std::string_view name);

/// The same, or "tag:" and one of the tags, or a glob of them.
bool is_named(std::string_view pattern, std::string_view name,
              const std::vector<std::string>& tags);

/// People and requests call a node group by its name or by its UUID.
inline bool is_called(const Group& group, std::string_view text) {
  return group.name == text || group.uuid == text;
}

/// "; did you mean "KNOWN"?": the name of one of `all`, whole or up to its first dot, that `word`
/// may have been meant to be; empty where none is near.
template <class Named>
std::string near_name(std::string_view word, const std::vector<Named>& all) {
  std::vector<std::string_view> known;
  for (const Named& one : all) {
    const std::string_view name = one.name;
    const std::string_view front = name.substr(0, name.find('.'));
    if (word == name || word == front) return "";  // it is no slip
    known.push_back(name);
    known.push_back(front);
  }
  return did_you_mean(word, known);
}

// All ids of a cluster, in index order: `for (const NodeId node : node_ids(cluster))`.

/// The ids 0 .. count - 1.
template <class IdOf>
class IdRange {
 public:
  class Iterator {
   public:
    using value_type = IdOf;
    using reference = IdOf;
    using pointer = const IdOf*;
    using difference_type = std::ptrdiff_t;
    using iterator_category = std::forward_iterator_tag;

    Iterator() = default;
    explicit Iterator(std::int32_t value) : value_(value) {}
    IdOf operator*() const { return IdOf(value_); }
    Iterator& operator++() {
      ++value_;
      return *this;
    }
    Iterator operator++(int) {
      Iterator old = *this;
      ++value_;
      return old;
    }
    friend bool operator==(Iterator, Iterator) = default;

   private:
    std::int32_t value_ = 0;
  };

  explicit IdRange(std::size_t count) : count_(static_cast<std::int32_t>(count)) {}
  [[nodiscard]] Iterator begin() const { return Iterator(0); }
  [[nodiscard]] Iterator end() const { return Iterator(count_); }

 private:
  std::int32_t count_;
};

inline IdRange<NodeId> node_ids(const Cluster& cluster) {
  return IdRange<NodeId>(cluster.nodes.size());
}
inline IdRange<InstanceId> instance_ids(const Cluster& cluster) {
  return IdRange<InstanceId>(cluster.instances.size());
}
inline IdRange<GroupId> group_ids(const Cluster& cluster) {
  return IdRange<GroupId>(cluster.groups.size());
}

// A node's storage units by key.

/// The node's unit of that key; null: it has none.
const StorageUnit* find_unit(const Node& node, StorageKeyId key);

/// The default volume group, if the node's total and free disk space describe it; otherwise null.
const StorageUnit* reported_unit(const Cluster& cluster, const Node& node);

struct DiskSpace {
  std::int64_t total_mib = 0;
  std::int64_t free_mib = 0;  ///< at most total_mib
};

/// The disk space of a node for reports. Ganeti's own values cover one unit only, but moves change
/// NodeState::free_disk by disks of every unit. This is therefore the sum of the local units if
/// they are larger than the node's total.
DiskSpace disk_space(const Node& node, const NodeState& state);

/// (total, free) in MiB for the output that htools has, too. Without storage units these are the
/// values of htools, even if the free space exceeds the total.
std::pair<double, std::int64_t> listed_disk_space(const Node& node, const NodeState& state);

}  // namespace ballast::ganeti
