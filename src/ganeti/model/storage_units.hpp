// SPDX-License-Identifier: BSD-2-Clause
// Which storage unit a disk uses, and the rules for its space.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/refusal.hpp"
#include "ganeti/model/storage.hpp"

namespace ballast::ganeti {

// Which storage unit a disk asks for where the snapshot does not say.

/// The id of (type, key), which is added where it is new. Backends number keys in any order; the
/// pipeline sorts them, and later additions (keys that no node holds) follow at the end.
StorageKeyId intern_storage_key(Cluster& cluster, std::string_view type, std::string_view key);

/// What DRBD keeps beside each disk.
inline constexpr std::int64_t kDrbdMetadataMib = 128;

/// What the disks take of a unit where no message tells more: their size, and DRBD's metadata.
void set_usual_takings(Instance& instance);

/// Sets what a disk of that template takes from its unit, in whole extents. The metadata of a DRBD
/// disk goes to `metadata_unit`, or to the disk's own unit if that is none.
void set_takings(const Cluster& cluster, DiskTemplate disk_template, Disk& disk,
                 StorageKeyId metadata_unit);

/// Sets what the disks of an instance take if Ganeti creates them in `group`.
void set_new_takings(const Cluster& cluster, GroupId group, Instance& instance);

/// Whether the disk takes DRBD metadata in addition to its size. A size from a text snapshot may
/// include the metadata instead. Rounding to extents adds less than the metadata does.
inline bool adds_metadata(const Disk& disk) {
  return disk.taken_mib + disk.meta_mib - disk.size_mib >= kDrbdMetadataMib;
}

/// The sum of the disks with their metadata if it contradicts the instance's total disk size. That
/// total includes DRBD metadata if it comes from Ganeti, but not if it comes from hspace.
std::optional<std::int64_t> contradicting_disk_sum(const Instance& instance);

/// Looks at the nodes once; they must not change while it is in use.
class UnitResolver {
 public:
  /// `defaults`: --default-storage.
  UnitResolver(Cluster& cluster, std::vector<StorageKey> defaults);

  /// The unit for a disk of that template: the default of its type, else the one key that the
  /// group's nodes agree on, else the only unit of that type on `primary` (which may be none).
  /// None: it cannot be told.
  std::optional<StorageKeyId> find(DiskTemplate disk_template, GroupId group, NodeId primary);

  /// Fills in the units of an instance that is to be created. The error names the disk, the
  /// candidates and --default-storage.
  Status resolve_request(Instance& instance, GroupId group);

 private:
  Cluster& cluster_;
  std::vector<StorageKey> defaults_;
  /// Keys by (group, type) over all nodes of the group, sorted.
  std::map<std::pair<GroupId, std::string>, std::vector<StorageKeyId>> keys_;
};

// The rules of storage units as one table: each says what must stay free of a unit, when that is
// looked at, and whose wish it is. Checks, screens, words and ways out follow from the row.

enum class Asked : std::uint8_t {
  Taking,  ///< disk by disk, before it is taken; always
  Taken,   ///< once all disks are taken; force lifts it
  Step,    ///< before and after a whole step: what is broken already may not get worse; always
};

struct UnitRule {
  Rule rule;
  Rule forthcoming;  ///< the same with forthcoming instances counted; often told alike
  Asked asked;
  std::int64_t Capacity::* kept;  ///< MiB that must stay free; null: nothing
  std::string_view wish;          ///< whose wish that is
};

/// In the order in which they refuse.
inline constexpr std::array kUnitRules{
    UnitRule{Rule::UnitFull, Rule::ForthcomingUnitFull, Asked::Taking, nullptr, ""},
    UnitRule{Rule::UnitLowWater, Rule::ForthcomingUnitLowWater, Asked::Taken,
             &Capacity::low_water_mib, "--min-disk"},
    UnitRule{Rule::UnitReserve, Rule::UnitReserve, Asked::Step, &Capacity::reserve_mib, "reserve"},
};

/// The row of a rule; null where it is none about what is free of a unit.
constexpr const UnitRule* unit_rule(Rule rule) {
  const auto place = std::find_if(
      kUnitRules.begin(), kUnitRules.end(),
      [rule](const UnitRule& row) { return row.rule == rule || row.forthcoming == rule; });
  return place == kUnitRules.end() ? nullptr : &*place;
}

inline std::int64_t kept_by(const UnitRule& rule, const Capacity& capacity) {
  return rule.kept == nullptr ? 0 : capacity.*rule.kept;
}
/// The most that any rule keeps free.
inline std::int64_t most_kept(const Capacity& capacity) {
  std::int64_t most = 0;
  for (const UnitRule& rule : kUnitRules) most = std::max(most, kept_by(rule, capacity));
  return most;
}
/// Whether there is a rule that only a whole step can break.
inline bool is_asked_by_step(const Capacity& capacity) {
  return std::any_of(kUnitRules.begin(), kUnitRules.end(), [&](const UnitRule& rule) {
    return rule.asked == Asked::Step && kept_by(rule, capacity) > 0;
  });
}
/// No rule lets an instance take more from a unit that is not shared: a screen.
inline std::int64_t most_to_take(const Capacity& capacity, bool force) {
  std::int64_t most = std::numeric_limits<std::int64_t>::max();
  for (const UnitRule& rule : kUnitRules) {
    const std::int64_t kept = kept_by(rule, capacity);
    if ((force && rule.asked == Asked::Taken) || (rule.asked == Asked::Step && kept <= 0)) continue;
    most = std::min(most, capacity.free_mib - kept);
    if (!force && rule.asked != Asked::Step) most = std::min(most, capacity.forth_free_mib - kept);
  }
  return most;
}

// Taking from and giving back to a node's storage units, for the node operations alone.

/// Which of a capacity's two figures an operation works on.
struct FreeFigure {
  std::int64_t Capacity::* free;
  std::int64_t Capacity::* excess;
  Rule UnitRule::* rule;  ///< which name a rule refuses under
};
extern const FreeFigure kRealFigure;
extern const FreeFigure kShadowFigure;

/// The node's capacity for `unit`, or -1.
std::int32_t capacity_index(const Node& node, StorageKeyId unit);

/// The free space that Ganeti requires in `unit` before it creates the instance.
std::int64_t admission_mib(const Instance& instance, StorageKeyId unit);

/// Gives the instance's space back to the units that it came from. Shared storage keeps its figure.
void give_units(const Node& node, NodeState& state, const Instance& instance,
                const FreeFigure& figure);
/// Takes it without looking: for the snapshot's own placements and where disks are ignored. A
/// missing unit is passed over.
void take_units(const Node& node, NodeState& state, const InstanceRef& instance,
                const FreeFigure& figure);
/// Takes disk by disk; the first that does not fit refuses.
MaybeRefusal fit_units(const Node& node, NodeId id, NodeState& state, const InstanceRef& instance,
                       const FreeFigure& figure);
/// Takes a new instance's shared disks from this node's view of their pools.
void take_shared_units(const Node& node, NodeState& state, const Instance& instance);
/// The rules that are asked once all disks are taken.
MaybeRefusal check_taken_units(const Node& node, NodeId id, const NodeState& state,
                               const InstanceRef& instance, const FreeFigure& figure);

}  // namespace ballast::ganeti
