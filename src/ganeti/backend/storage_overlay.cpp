// SPDX-License-Identifier: BSD-2-Clause
// `--storage-from`: the storage units of an earlier snapshot.
#include "ganeti/backend/storage_overlay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/storage_query.hpp"
#include "ganeti/loading/unlimited_units.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

constexpr std::int64_t in_whole_extents(std::int64_t mib) {
  return (mib + kExtentMib - 1) / kExtentMib * kExtentMib;
}

/// How the used space of each storage unit has changed between two snapshots. It works with names,
/// because the two snapshots number their nodes and keys differently.
class SpaceLedger {
 public:
  void take(const std::string& node, const StorageKey& key, std::int64_t mib,
            const std::string& instance = "") {
    taken_[account(node, key)][instance] += mib;
  }

  /// Assumes that the logical volumes that should have left the node are still there.
  void cancel_credits(const std::string& node) {
    for (auto& [owner, by_instance] : taken_) {
      if (owner.first != node || !is_volume_group(owner.second)) continue;
      std::erase_if(by_instance, [](const auto& entry) { return entry.second < 0; });
    }
  }

  /// `sign` is 1 for an instance of the later snapshot, and -1 for one of the earlier snapshot.
  void book(const Snapshot& snapshot, InstanceId id, std::int64_t sign) {
    const Cluster& cluster = snapshot.cluster;
    if (cluster[id].is_forthcoming) return;
    const auto book_part = [&](StorageKeyId unit, std::int64_t mib) {
      if (unit.is_none()) return;
      if (is_volume_group(cluster[unit])) mib = in_whole_extents(mib);
      for (const NodeId node : disk_nodes(snapshot.state[id]))
        take(cluster[node].name, cluster[unit], sign * mib, cluster[id].name);
    };
    for (const Disk& disk : cluster[id].disks) {
      book_part(disk.unit, disk.taken_mib);
      book_part(disk.meta_unit, disk.meta_mib);
    }
  }

  /// In MiB; negative if space was freed.
  [[nodiscard]] std::int64_t taken(const std::string& node, const StorageKey& key) const {
    const auto found = taken_.find(account(node, key));
    if (found == taken_.end()) return 0;
    std::int64_t sum = 0;
    for (const auto& [instance, mib] : found->second) sum += mib;
    return sum;
  }

 private:
  using Account = std::pair<std::string, StorageKey>;

  /// All nodes see one shared pool, and DRBD and plain disks share a volume group.
  static Account account(const std::string& node, const StorageKey& key) {
    return {is_shared_storage_type(key.type) ? std::string() : node,
            is_volume_group(key) ? StorageKey{"lvm-vg", key.key} : key};
  }

  std::map<Account, std::map<std::string, std::int64_t>> taken_;  ///< MiB by instance name
};

namespace {

/// Free space may differ from the computed value by this much, because extents can be larger.
constexpr std::int64_t kSlackMib = 64;

using DiskPlaces = std::vector<DiskPlace>;

/// False, with nothing changed, if the number of disks differs.
bool put_disks(Instance& instance, Cluster& cluster, const DiskPlaces& places) {
  if (places.size() != instance.disks.size()) return false;
  const std::string_view type = *storage_type_of(instance.disk_template);
  for (std::size_t i = 0; i < places.size(); ++i) {
    Disk& disk = instance.disks[i];
    const std::string& metadata = places[i].metadata_key;
    disk.unit = intern_storage_key(cluster, type, places[i].key);
    disk.is_unit_found = false;
    set_takings(cluster, instance.disk_template, disk,
                metadata.empty() || !has_secondary(instance.disk_template)
                    ? StorageKeyId()
                    : intern_storage_key(cluster, type, metadata));
  }
  mark_firmware(instance, places);
  instance.disks_told = true;
  return true;
}

bool put_all_disks(Instance& instance, Cluster& cluster, const DiskPlace& place) {
  return put_disks(instance, cluster, DiskPlaces(instance.disks.size(), place));
}

/// A text snapshot may list all disks of an instance as one.
DiskPlaces saved_places(const Cluster& saved, const Instance& before, const Instance& now) {
  const bool is_same_storage =
      before.disk_template == now.disk_template ||
      (uses_local_disk(before.disk_template) && uses_local_disk(now.disk_template));
  if (before.is_unit_unknown || !is_same_storage) return {};
  DiskPlaces places;
  for (const Disk& disk : before.disks) {
    places.push_back({saved[disk.unit].key,
                      disk.meta_unit.is_none() ? "" : saved[disk.meta_unit].key,
                      disk.is_firmware && before.disk_mib == now.disk_mib});
  }
  if (places.size() == 1 && before.disk_mib == now.disk_mib)
    places = DiskPlaces(now.disks.size(), places.front());
  return places;
}

template <class Id, class Named>
std::map<std::string_view, Id> ids_by_name(const std::vector<Named>& all) {
  std::map<std::string_view, Id> ids;
  for (std::size_t i = 0; i < all.size(); ++i) ids.emplace(all[i].name, Id(i));
  return ids;
}

std::set<std::string_view> disk_node_names(const Snapshot& snapshot, InstanceId id) {
  std::set<std::string_view> names;
  for (const NodeId node : disk_nodes(snapshot.state[id]))
    names.insert(snapshot.cluster[node].name);
  return names;
}

class Overlayer {
 public:
  Overlayer(Snapshot& current, const StorageOverlay& overlay)
      : current_(current),
        cluster_(current.cluster),
        saved_(overlay.saved),
        saved_nodes_(ids_by_name<NodeId>(saved_.cluster.nodes)),
        unlocated_(cluster_.nodes.size()) {
    if (overlay.configuration && describes(*overlay.configuration, cluster_))
      configuration_ = &*overlay.configuration;
  }

  Result<std::vector<std::string>> run() {
    if (std::ranges::none_of(cluster_.nodes, [&](const Node& node) { return saved_node(node); }))
      return fail("it has storage units for none of this cluster's nodes");
    find_default_group();
    cluster_.default_volume_group =
        configuration_ == nullptr ? default_group_ : configuration_->default_volume_group;
    for (Node& node : cluster_.nodes) copy_units(node);
    cluster_.extent_mib = kExtentMib;
    copy_metadata_units();
    add_unlimited_units();
    book_instances();
    for (const NodeId id : node_ids(cluster_)) charge_unlocated(id);
    for (Node& node : cluster_.nodes) update_free_space(node);
    return staleness();
  }

 private:
  [[nodiscard]] const Node* saved_node(const Node& node) const {
    const auto found = saved_nodes_.find(node.name);
    if (found == saved_nodes_.end()) return nullptr;
    const Node& saved = saved_.cluster[found->second];
    return saved.storage_told ? &saved : nullptr;
  }

  /// Ganeti reports one total and one free value per node. If they describe LVM, they describe the
  /// default volume group, which is recognised by its size.
  void find_default_group() {
    std::map<std::string, std::pair<int, int>> matches;  // by current total, by saved free space
    for (const Node& node : cluster_.nodes) {
      const Node* saved = saved_node(node);
      if (saved == nullptr) continue;
      for (const StorageUnit& unit : saved->units) {
        const StorageKey& key = saved_.cluster[unit.key];
        if (!is_volume_group(key) || unit.total_mib != truncated(node.total_disk)) continue;
        if (configuration_ != nullptr && key.key != configuration_->default_volume_group) continue;
        ++matches[key.key].first;
        matches[key.key].second += unit.free_mib == saved->reported_free_disk ? 1 : 0;
      }
    }
    std::pair<int, int> best;
    for (const auto& [name, count] : matches) {
      if (count == best) default_group_.clear();
      if (count > best) default_group_ = name;
      best = std::max(best, count);
    }
  }

  [[nodiscard]] bool is_default(const StorageKey& key) const {
    return is_volume_group(key) && key.key == default_group_;
  }

  [[nodiscard]] bool reports_default(const Node& node) const {
    return !default_group_.empty() && node.total_disk > 0;
  }

  void add_unit(Node& node, StorageUnit unit, const StorageKey& key) {
    unit.key = intern_storage_key(cluster_, key.type, key.key);
    const auto place = std::ranges::lower_bound(node.units, unit.key, {}, &StorageUnit::key);
    if (place == node.units.end() || place->key != unit.key)
      node.units.insert(place, std::move(unit));
  }

  /// A node that the snapshot lacks gets the default volume group and the shared pools.
  void copy_units(Node& node) {
    node.units.clear();
    node.storage_told = true;
    if (const Node* saved = saved_node(node)) {
      for (const StorageUnit& unit : saved->units) add_unit(node, unit, saved_.cluster[unit.key]);
      return;
    }
    if (!node.is_offline) new_nodes_.push_back(node.name);
    for (const Node& other : saved_.cluster.nodes) {
      for (const StorageUnit& unit : other.units) {
        const StorageKey& key = saved_.cluster[unit.key];
        if (is_shared_storage_type(key.type) || (is_default(key) && reports_default(node)))
          add_unit(node, unit, key);
      }
    }
  }

  void copy_metadata_units() {
    MetadataGroups saved;
    for (const Group& group : saved_.cluster.groups) {
      if (!group.metadata_unit.is_none())
        saved.of_node_group[group.uuid] = saved_.cluster[group.metadata_unit].key;
    }
    set_metadata_units(cluster_, saved);
    if (configuration_ != nullptr) set_metadata_units(cluster_, configuration_->metadata_groups);
  }

  void add_unlimited_units() {
    for (const DiskTemplate each : kUnreportedTemplates) {
      if (contains(cluster_.instances, each, &Instance::disk_template))
        add_unlimited_unit(cluster_, each);
    }
  }

  /// The keys of that template's storage type that the node has.
  [[nodiscard]] std::set<std::string> keys_on(NodeId node, DiskTemplate disk_template) const {
    std::set<std::string> keys;
    for (const StorageUnit& unit : cluster_[node].units) {
      const StorageKey& key = cluster_[unit.key];
      if (key.type == *storage_type_of(disk_template)) keys.insert(key.key);
    }
    return keys;
  }

  /// Tries the sources of a disk's unit, the most reliable one first.
  bool locate(InstanceId id, InstanceId before) {
    Instance& instance = cluster_.instances[id.index()];
    if (configuration_ != nullptr && uses_local_disk(instance.disk_template)) {
      const auto found = configuration_->disks.find(instance.name);
      if (found != configuration_->disks.end() && put_disks(instance, cluster_, found->second))
        return true;
    }
    if (!before.is_none() &&
        put_disks(instance, cluster_,
                  saved_places(saved_.cluster, saved_.cluster[before], instance)))
      return true;
    for (const NodeId node : disk_nodes(current_.state[id])) {
      const auto keys = keys_on(node, instance.disk_template);
      const bool is_complete =
          saved_node(cluster_[node]) != nullptr || !uses_local_disk(instance.disk_template);
      if (keys.size() == 1 && is_complete)
        return put_all_disks(instance, cluster_, {*keys.begin(), {}});
    }
    return false;
  }

  /// The saved free space already includes an unchanged instance, even if its unit was unknown.
  [[nodiscard]] bool is_already_counted(InstanceId id, InstanceId before) const {
    if (before.is_none()) return false;
    const Instance& then = saved_.cluster[before];
    const Instance& now = cluster_[id];
    return then.is_unit_unknown && then.disk_template == now.disk_template &&
           then.disk_mib == now.disk_mib && then.is_forthcoming == now.is_forthcoming &&
           disk_node_names(saved_, before) == disk_node_names(current_, id);
  }

  void book_instances() {
    for (const InstanceId id : instance_ids(saved_.cluster)) {
      if (!saved_.cluster[id].is_unit_unknown) ledger_.book(saved_, id, -1);
    }
    const auto saved_ids = ids_by_name<InstanceId>(saved_.cluster.instances);
    for (const InstanceId id : instance_ids(cluster_)) {
      Instance& instance = cluster_.instances[id.index()];
      if (instance.disk_template == DiskTemplate::Diskless) continue;
      set_usual_takings(instance);
      const auto found = saved_ids.find(instance.name);
      const InstanceId before = found == saved_ids.end() ? InstanceId() : found->second;
      const bool is_located = locate(id, before);
      if (is_already_counted(id, before)) continue;
      if (is_located) {
        ledger_.book(current_, id, 1);
        continue;
      }
      unknown_.insert(id);
      if (instance.is_forthcoming) continue;
      if (uses_local_disk(instance.disk_template)) {
        for (const NodeId node : disk_nodes(current_.state[id]))
          unlocated_[node.index()].push_back(id);
        continue;
      }
      const NodeId node = current_.state[id].primary;
      const std::string type(*storage_type_of(instance.disk_template));
      for (const std::string& key : keys_on(node, instance.disk_template))
        ledger_.take(cluster_[node].name, {type, key}, instance.disk_mib);
    }
  }

  /// MiB that the default volume group has lost beyond what the located disks explain.
  [[nodiscard]] std::optional<std::int64_t> unexplained_loss(const Node& node) const {
    // With exclusive storage, Ganeti reports only the space of empty physical volumes as free.
    if (!reports_default(node) || node.has_exclusive_storage) return std::nullopt;
    for (const StorageUnit& unit : node.units) {
      const StorageKey& key = cluster_[unit.key];
      if (is_default(key) && unit.total_mib == truncated(node.total_disk))
        return unit.free_mib - ledger_.taken(node.name, key) - node.reported_free_disk;
    }
    return std::nullopt;
  }

  /// What the unlocated disks of a node did not take from the default volume group, they took from
  /// another one. This is exact with two volume groups, and too cautious with more.
  void charge_unlocated(NodeId id) {
    const Node& node = cluster_[id];
    if (saved_node(node) == nullptr) return;
    std::int64_t total = 0;
    std::int64_t metadata = 0;
    std::int64_t slack = kSlackMib;
    for (const InstanceId each : unlocated_[id.index()]) {
      for (const Disk& disk : cluster_[each].disks) {
        const std::int64_t own = has_secondary(cluster_[each].disk_template) ? kDrbdMetadataMib : 0;
        total += in_whole_extents(disk.size_mib) + own;
        metadata += own;
        slack = std::min(slack, disk.size_mib / 2);
      }
    }
    const auto loss = unexplained_loss(node);
    const std::int64_t on_default = std::clamp<std::int64_t>(loss.value_or(0), 0, total);
    std::set<std::string> others;
    for (const StorageUnit& unit : node.units) {
      const StorageKey& key = cluster_[unit.key];
      if (is_volume_group(key) && !is_default(key)) others.insert(key.key);
    }
    for (const std::string& key : others)
      ledger_.take(node.name, {"lvm-vg", key}, total - on_default);
    if (!loss) return;
    const auto is_near = [&](std::int64_t mib) { return std::abs(*loss - mib) <= slack; };
    if (is_near(total)) {
      settle(id, {default_group_, {}});
    } else if (others.size() == 1 && (is_near(0) || is_near(metadata))) {
      settle(id, {*others.begin(), is_near(0) ? std::string() : default_group_});
    } else if (!others.empty() && std::abs(*loss - on_default) > kSlackMib) {
      changed_nodes_.push_back(node.name);
      // Ganeti cannot remove volumes from a node that is down. What it left in the default volume
      // group shows that the volumes in the other groups may still exist, too.
      if (*loss > on_default) ledger_.cancel_credits(node.name);
    }
  }

  void settle(NodeId node, const DiskPlace& place) {
    for (const InstanceId id : unlocated_[node.index()]) {
      if (unknown_.erase(id) > 0) put_all_disks(cluster_.instances[id.index()], cluster_, place);
    }
  }

  void update_free_space(Node& node) const {
    for (StorageUnit& unit : node.units) {
      const StorageKey& key = cluster_[unit.key];
      if (key.key == kUnlimitedKey) continue;
      unit.free_mib -= ledger_.taken(node.name, key);
      if (is_default(key) && reports_default(node)) {
        unit.total_mib = truncated(node.total_disk);
        unit.free_mib = node.reported_free_disk;
      }
      unit.free_mib = std::max<std::int64_t>(0, std::min(unit.free_mib, unit.total_mib));
    }
  }

  [[nodiscard]] std::vector<std::string> staleness() const {
    std::vector<std::string> instances;
    instances.reserve(unknown_.size());
    for (const InstanceId id : unknown_) instances.push_back(cluster_[id].name);
    std::vector<std::string> reasons;
    if (!new_nodes_.empty()) reasons.push_back("it has no storage units for " + listed(new_nodes_));
    if (!instances.empty())
      reasons.push_back("it does not show where the disks of " + listed(instances) + " are");
    if (!changed_nodes_.empty()) {
      reasons.push_back(
          fmt::format("the instances do not account for the change of free space in {} on {}",
                      default_group_, listed(changed_nodes_)));
    }
    return reasons;
  }

  Snapshot& current_;
  Cluster& cluster_;
  const Snapshot& saved_;
  std::map<std::string_view, NodeId> saved_nodes_;
  const MasterConfiguration* configuration_ = nullptr;
  std::string default_group_;  ///< empty if the current values describe no volume group
  SpaceLedger ledger_;
  std::vector<std::vector<InstanceId>> unlocated_;  ///< LVM instances with unknown units, by node
  std::set<InstanceId> unknown_;
  std::vector<std::string> new_nodes_;
  std::vector<std::string> changed_nodes_;
};

}  // namespace

Result<std::vector<std::string>> overlay_storage(Snapshot& current, const StorageOverlay& overlay) {
  return Overlayer(current, overlay).run();
}

}  // namespace ballast::ganeti
