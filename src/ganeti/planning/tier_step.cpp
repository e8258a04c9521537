// SPDX-License-Identifier: BSD-2-Clause
// A change of the storage tier as a step, and its commands.
#include "ganeti/planning/tier_step.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/model/tier.hpp"
#include "ganeti/model/tier_route.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/node_step.hpp"
#include "ganeti/planning/remainder.hpp"
#include "plan/effects.hpp"

namespace ballast::ganeti {

// The commands of one tier move.

struct TierScript {
  std::vector<plan::Command> commands;  ///< checks first, then commands and waits in order
  std::string is_done;                  ///< succeeds once the disks are on the new tier
};

/// `cluster` is the cluster before the move.
TierScript tier_script(const Cluster& cluster, InstanceId instance, const Placement& before,
                       const Placement& after, const Tier& tier);

namespace {

/// One text, or a list by disk where they are on several units; null: they are on none.
Value units_value(const Cluster& cluster, const std::vector<StorageKeyId>& units) {
  if (units.empty() || std::ranges::all_of(units, &StorageKeyId::is_none)) return {};
  std::vector<std::string> names;
  names.reserve(units.size());
  for (const StorageKeyId unit : units)
    names.push_back(unit.is_none() ? std::string() : to_string(cluster[unit]));
  const bool is_one =
      std::ranges::all_of(names, [&](const auto& name) { return name == names.front(); });
  return is_one ? Value(names.front()) : text_list(names);
}

void add_changes(const Cluster& cluster, const Instance& before, const Instance& after,
                 plan::Step& step) {
  if (before.disk_template != after.disk_template) {
    step.changes.push_back({"disk_template", std::string(text_of(before.disk_template)),
                            std::string(text_of(after.disk_template))});
  }
  if (!cluster.has_storage) return;
  const auto add = [&](std::string path, StorageKeyId Disk::* unit) {
    Value from = units_value(cluster, mapped(before.disks, unit));
    Value to = units_value(cluster, mapped(after.disks, unit));
    // A step without "metadata_storage" means that the metadata is with the data.
    if (from != to || !to.is_null())
      step.changes.push_back({std::move(path), std::move(from), std::move(to)});
  };
  add("storage", &Disk::unit);
  add("metadata_storage", &Disk::meta_unit);
}

plan::Cost tier_step_cost(const Cluster& cluster, const Placement& after, const TierCost& cost) {
  plan::Cost told;
  told.bytes = (cost.local_mib + cost.mirror_mib) * kBytesPerMib;
  const std::string& primary = cluster[after.primary].name;
  if (cost.local_mib > 0) told.links.push_back({primary, primary, cost.local_mib * kBytesPerMib});
  if (cost.mirror_mib > 0)
    told.links.push_back({primary, cluster[after.secondary].name, cost.mirror_mib * kBytesPerMib});
  return told;
}

/// A disk that changes its unit is copied on both nodes. The others only go to a new secondary.
void add_copies(const Cluster& cluster, const Instance& instance, const Instance& target,
                const Tier& tier, const Placement& before, const Placement& after,
                plan::Step& step) {
  const bool has_mirror = !after.secondary.is_none();
  const TierRoute route =
      tier_route(cluster, instance, tier, has_mirror && has_secondary(instance.disk_template));
  const bool stays_in_lvm =
      uses_local_disk(instance.disk_template) && uses_local_disk(tier.disk_template);
  for (std::size_t d = 0; d < target.disks.size(); ++d) {
    const Disk& disk = target.disks[d];
    const bool is_copied = !stays_in_lvm || contains(route.copied_disks, d);
    if (is_copied) add_copy(cluster, disk.unit, disk.size_mib, step);
    if (has_mirror && (is_copied || after.secondary != before.secondary))
      add_copy(cluster, disk.unit, disk.size_mib, step);
  }
}

void add_dangers(const Instance& instance, const TierCost& cost, plan::Step& step) {
  const bool has_mirror = cost.mirror_mib > 0;
  if (instance.is_running()) {
    step.unprotected.push_back(
        {has_mirror ? plan::exposure::kStoppedThenSecondary : plan::exposure::kStoppedForTier,
         instance.name, step.n});
  } else if (has_mirror) {
    step.unprotected.push_back({plan::exposure::kSecondary, instance.name, step.n});
  }
  if (instance.disk_template == DiskTemplate::Ext) {
    step.risks.push_back(
        {"EXT_PARAMETERS", "Ganeti does not keep the provider's parameters of the old disks"});
  }
}

std::string tier_text(const Cluster& cluster, const Tier& tier) {
  if (!cluster.has_storage) return std::string(text_of(tier.disk_template));
  if (tier.by_disk.empty()) return to_string(cluster[tier.unit]);
  return joined(tier.by_disk, ", ",
                [&](const DiskHome& home) { return to_string(cluster[home.unit]); });
}

/// The unit of that name; none for an empty one.
std::optional<StorageKeyId> unit_named(const Cluster& cluster, const Value& value) {
  const auto* name = value.get<std::string>();
  if (name == nullptr) return std::nullopt;
  if (name->empty()) return StorageKeyId();
  for (std::size_t k = 0; k < cluster.storage_keys.size(); ++k) {
    if (to_string(cluster.storage_keys[k]) == *name) return StorageKeyId(k);
  }
  return std::nullopt;
}

/// By disk, or one for all; empty: not told.
std::optional<std::vector<StorageKeyId>> units_named(const Cluster& cluster, const Value* told) {
  std::vector<StorageKeyId> units;
  if (told == nullptr || told->is_null()) return units;
  const auto* list = told->get<ValueList>();
  for (const Value& one : list == nullptr ? ValueList{*told} : *list) {
    const auto unit = unit_named(cluster, one);
    if (!unit) return std::nullopt;
    units.push_back(*unit);
  }
  return units;
}

std::optional<DiskTemplate> template_on(const Cluster& cluster, StorageKeyId unit) {
  for (const DiskTemplate one : kDiskTemplates) {
    if (!unit.is_none() && storage_type_of(one) == cluster[unit].type) return one;
  }
  return std::nullopt;
}

std::optional<Tier> tier_told(const Cluster& cluster, const plan::Step& step,
                              Value plan::Change::* side) {
  const auto told = [&](std::string_view path) -> const Value* {
    const auto change = std::ranges::find(step.changes, path, &plan::Change::path);
    return change == step.changes.end() ? nullptr : &((*change).*side);
  };
  const auto units = units_named(cluster, told("storage"));
  const auto metas = units_named(cluster, told("metadata_storage"));
  if (!units || !metas) return std::nullopt;
  Tier tier;
  const Value* name = told("disk_template");
  const auto* text = name == nullptr ? nullptr : name->get<std::string>();
  const auto disk_template = text != nullptr   ? parse_disk_template(*text)
                             : !units->empty() ? template_on(cluster, units->front())
                                               : std::nullopt;
  if (!disk_template || cluster.has_storage == units->empty()) return std::nullopt;
  tier.disk_template = *disk_template;
  const std::size_t count = std::max(units->size(), metas->size());
  // Only a tier by disk says that metadata has left a unit of its own.
  if (count == 1 && told("metadata_storage") == nullptr) {
    tier.unit = units->front();
    return tier;
  }
  for (std::size_t d = 0; d < count; ++d) {
    const auto at = [&](const std::vector<StorageKeyId>& list) {
      return list.empty() ? StorageKeyId() : list[std::min(d, list.size() - 1)];
    };
    tier.by_disk.push_back({at(*units), at(*metas)});
  }
  return tier;
}

}  // namespace

std::vector<std::string> tier_commands(const Cluster& cluster, InstanceId id,
                                       const Placement& before, const Placement& after,
                                       const Tier& tier) {
  std::vector<std::string> commands;
  for (plan::Command& command : tier_script(cluster, id, before, after, tier).commands) {
    if (command.use == plan::CommandUse::Hand) commands.push_back(std::move(command.text));
  }
  return commands;
}

bool is_tier_change(std::string_view action) {
  return action == kChangeTier || action == "undo_" + std::string(kChangeTier);
}

plan::Step tier_step(const Cluster& cluster, int n, InstanceId id, const Placement& before,
                     const Placement& after, const Tier& tier) {
  const Instance& instance = cluster[id];
  Instance target = instance;
  put_on_tier(target, tier);
  plan::Step step;
  step.n = n;
  step.action = kChangeTier;
  step.subject = {"instance", instance.name, ""};
  step.from = placement_value(cluster, before);
  step.to = placement_value(cluster, after);
  add_changes(cluster, instance, target, step);
  TierScript script = tier_script(cluster, id, before, after, tier);
  step.commands = std::move(script.commands);
  step.done_when.push_back(
      {fmt::format("the disks of {} are on {}", instance.name, tier_text(cluster, tier)),
       std::move(script.is_done)});
  const TierCost cost = tier_cost(cluster, instance, tier, before, after);
  step.cost = tier_step_cost(cluster, after, cost);
  add_copies(cluster, instance, target, tier, before, after, step);
  add_dangers(instance, cost, step);
  if (instance.is_running())
    step.system.set("stopped_bytes", copied_while_down(cost, before, after) * kBytesPerMib);
  return step;
}

std::optional<Tier> tier_after(const Cluster& cluster, const plan::Step& step) {
  return tier_told(cluster, step, &plan::Change::to);
}

std::optional<Tier> tier_before(const Cluster& cluster, const plan::Step& step) {
  return tier_told(cluster, step, &plan::Change::from);
}

namespace {

/// The name of a new disk until it replaces the old one. It marks a copy as unfinished, and the
/// script writes to no disk that has another name.
constexpr std::string_view kCopyName = "ballast-copy";

/// A tier move does not change the size of an instance, so bounds that it already exceeds, or
/// exceeds by the temporary disk, must not stop it. Ganeti still checks the allowed templates.
constexpr std::string_view kIgnorePolicy = "--ignore-ipolicy";

plan::Command startup_of(const Instance& instance) {
  return gnt::run("gnt-instance startup " + shell_operand(instance.name));
}

class TierScriptWriter {
 public:
  TierScriptWriter(const Cluster& cluster, InstanceId id, const Placement& before,
                   const Placement& after, const Tier& tier)
      : cluster_(cluster),
        id_(id),
        instance_(cluster[id]),
        name_(shell_operand(instance_.name)),
        before_(before),
        after_(after),
        tier_(tier),
        keeps_secondary_(has_secondary(instance_.disk_template) &&
                         before.secondary == after.secondary),
        route_(tier_route(cluster, instance_, tier, keeps_secondary_)) {}

  TierScript write() {
    Instance target = instance_;
    put_on_tier(target, tier_);
    script_.is_done = is_at(target, after_, !route_.copied_disks.empty());
    for (const std::size_t disk : route_.copied_disks) {
      if (moves_only_metadata(disk)) script_.is_done += " && " + is_moved(disk);
    }
    add_checks();
    // Ganeti changes disks only if the instance is marked as down, even if it has crashed.
    if (instance_.status != InstanceStatus::AdminDown)
      add(gnt::run("gnt-instance shutdown " + name_, script_.is_done));
    if (route_.converts_to_plain) {
      add(gnt::run(fmt::format("gnt-instance modify -t plain {} {}", kIgnorePolicy, name_),
                   or_done(field_is("disk_template", "plain"))));
    }
    for (const std::size_t disk : route_.copied_disks) add_copy(disk);
    if (route_.converts_to_target) add(gnt::run(conversion(), script_.is_done));
    if (is_restarted()) add(startup_of(instance_));
    if (!after_.secondary.is_none()) add(gnt::wait_until(mirrors_in_sync(cluster_, {id_})));
    return std::move(script_);
  }

  TierScript write_from_copy() {
    if (!route_.copied_disks.empty()) begun_disk_ = route_.copied_disks.front();
    return write();
  }

 private:
  void add(plan::Command command) { script_.commands.push_back(std::move(command)); }

  [[nodiscard]] bool is_restarted() const {
    return instance_.is_running() || instance_.status == InstanceStatus::ErrorDown;
  }

  [[nodiscard]] std::string field_is(std::string_view fields, std::string_view values) const {
    return gnt::has("gnt-instance", fields, values, instance_.name);
  }

  [[nodiscard]] std::string or_done(const std::string& test) const {
    return fmt::format("{} || {{ {}; }}", test, script_.is_done);
  }

  [[nodiscard]] std::string info() const { return "gnt-instance info --static " + name_; }

  /// Prints the volume group of each disk, one per line. No field of `gnt-instance list` has it.
  [[nodiscard]] std::string volume_groups() const {
    return info() + R"sh( | sed -n '/_meta$/d; s|^ *logical_id: \([^/]*\)/.*|\1|p')sh";
  }

  /// The same for the DRBD metadata of each disk.
  [[nodiscard]] std::string metadata_groups() const {
    return info() + R"sh( | sed -n 's|^ *logical_id: \([^/]*\)/.*_meta$|\1|p')sh";
  }

  /// Whether the disk is replaced although its data stays in the same volume group.
  [[nodiscard]] bool moves_only_metadata(std::size_t disk) const {
    return keeps_secondary_ && data_disks(instance_)[disk].unit == home_of(tier_, disk).unit;
  }

  [[nodiscard]] std::string is_moved(std::size_t disk) const {
    const DiskHome home = home_of(tier_, disk);
    const bool is_metadata = moves_only_metadata(disk);
    const StorageKeyId unit = is_metadata && !home.meta_unit.is_none() ? home.meta_unit : home.unit;
    return fmt::format("test \"$({} | sed -n {}p)\" = {}",
                       is_metadata ? metadata_groups() : volume_groups(), disk + 1,
                       shell_word(cluster_[unit].key));
  }

  /// Succeeds if the instance has these nodes and this template. If the template alone does not
  /// show the change, the volume groups or the provider are compared too.
  [[nodiscard]] std::string is_at(const Instance& state, const Placement& place,
                                  bool compares_volumes) const {
    std::string test =
        field_is("pnode,snodes,disk_template",
                 fmt::format("{}:{}:{}", cluster_[place.primary].name,
                             place.secondary.is_none() ? "" : cluster_[place.secondary].name,
                             text_of(state.disk_template)));
    std::vector<std::string> keys;
    for (const Disk& disk : data_disks(state)) {
      if (disk.unit.is_none()) return test;
      keys.push_back(cluster_[disk.unit].key);
    }
    if (compares_volumes && uses_local_disk(state.disk_template)) {
      test += fmt::format(" && test \"$({} | paste -sd,)\" = {}", volume_groups(),
                          shell_word(join(keys, ",")));
    } else if (instance_.disk_template == DiskTemplate::Ext &&
               tier_.disk_template == DiskTemplate::Ext && !keys.empty()) {
      test += fmt::format(" && {} | grep -qF {}", info(),
                          shell_word("logical_id: ['" + keys.front() + "',"));
    }
    return test;
  }

  void add_checks() {
    if (begun_disk_) {
      add(gnt::check(field_is(fmt::format("disk.count,disk.name/{}", *begun_disk_ + 1),
                              fmt::format("{}:{}", data_disks(instance_).size() + 1, kCopyName)),
                     fmt::format("disk {} of {} is the unfinished copy, named {}", *begun_disk_ + 1,
                                 instance_.name, kCopyName)));
    }
    const bool copies = !route_.copied_disks.empty() && !begun_disk_;
    if (copies) {
      // A snapshot that does not list disks shows their total as one disk.
      const std::size_t count = data_disks(instance_).size();
      add(gnt::check(field_is("disk.count", std::to_string(count)),
                     fmt::format("{} has {}, as in the snapshot (hscan --storage lists each disk)",
                                 instance_.name, counted(count, "disk"))));
    }
    add(gnt::check(is_at(instance_, before_, copies)));
    if (instance_.status == InstanceStatus::AdminDown)
      add(gnt::check(field_is("status", "ADMIN_down"), instance_.name + " is stopped"));
    if (const std::string group = conversion_volume_group(cluster_);
        enters_lvm() && !group.empty()) {
      add(gnt::check(
          "gnt-cluster info | sed 's/^ *//' | grep -qxF " +
              shell_word("lvm volume group: " + group),
          fmt::format("the cluster's default volume group is {} (see --default-storage)", group)));
    }
  }

  [[nodiscard]] bool enters_lvm() const {
    return cluster_.has_storage && !uses_local_disk(instance_.disk_template) &&
           uses_local_disk(tier_.disk_template);
  }

  [[nodiscard]] std::string conversion() const {
    std::string command = fmt::format("gnt-instance modify -t {}", text_of(tier_.disk_template));
    if (!after_.secondary.is_none()) {
      // The instance can run again while its new mirror is filled.
      if (is_restarted()) command += " --no-wait-for-sync";
      command += " -n " + shell_word(cluster_[after_.secondary].name);
    }
    const StorageKeyId unit = home_of(tier_, 0).unit;
    if (tier_.disk_template == DiskTemplate::Ext && !unit.is_none())
      command += " --ext-params " + shell_word("provider=" + cluster_[unit].key);
    return fmt::format("{} {} {}", command, kIgnorePolicy, name_);
  }

  /// The size is read from the cluster, because a snapshot may have rounded it.
  [[nodiscard]] std::string disk_field(std::string_view field, std::size_t disk) const {
    return fmt::format("gnt-instance list --no-headers --units=m -o disk.{}/{} {}", field, disk,
                       name_);
  }

  /// Inserts an empty disk behind the old one, so that it takes the old one's number later.
  [[nodiscard]] std::string add_disk(std::size_t disk) const {
    const DiskHome home = home_of(tier_, disk);
    std::string fixed =
        fmt::format("{}:add,name={},vg={}", disk + 1, kCopyName, cluster_[home.unit].key);
    if (keeps_secondary_)
      fixed += ",metavg=" + cluster_[home.meta_unit.is_none() ? home.unit : home.meta_unit].key;
    std::string queried =
        fmt::format(",size=$({}),mode=$({} | sed -n 's/^ *access mode: //p' | sed -n {}p)",
                    disk_field("size", disk), info(), disk + 1);
    if (cluster_[after_.primary].has_exclusive_storage)
      queried += fmt::format(",spindles=$({})", disk_field("spindles", disk));
    return fmt::format("gnt-instance modify {} --disk {}\"{}\" {}", kIgnorePolicy,
                       shell_word(fixed), queried, name_);
  }

  /// One line, so that nobody can run the removal without the copy and the comparison before it.
  /// If it is interrupted, the old disk is intact and the line starts again from the beginning.
  [[nodiscard]] std::string replace_disk(std::size_t disk) const {
    const auto device = [](std::size_t number) {
      return fmt::format("$(echo \"$devices\" | sed -n 's|.*:disk/{}:||p')", number);
    };
    return join(
        std::vector<std::string>{
            field_is(fmt::format("status,disk.name/{}", disk + 1),
                     fmt::format("ADMIN_down:{}", kCopyName)),
            fmt::format("mib=$({})", disk_field("size", disk)),
            fmt::format("label=$({})", disk_field("name", disk)),
            "{ test \"$label\" != - || label=none; }",
            fmt::format("devices=$(gnt-instance activate-disks {})", name_),
            fmt::format("old={} new={}", device(disk), device(disk + 1)),
            gnt::on_node(cluster_[after_.primary].name,
                         "\"dd if='$old' of='$new' bs=4M conv=nocreat,notrunc,fsync && "
                         "cmp -n ${mib}M '$old' '$new'\""),
            "gnt-instance deactivate-disks " + name_,
            // The removal comes last, because it shifts the numbers of the later disks.
            fmt::format(
                "gnt-instance modify {} --disk \"{}:modify,name=$label\" --disk {}:remove {}",
                kIgnorePolicy, disk + 1, disk, name_)},
        " && ");
  }

  void add_copy(std::size_t disk) {
    const std::string has_copy = field_is(fmt::format("disk.name/{}", disk + 1), kCopyName);
    // If the default volume group is unknown, the conversion may already have reached the target.
    const bool may_be_there = enters_lvm() && conversion_volume_group(cluster_).empty();
    const auto if_needed = [&](const std::string& command) {
      return may_be_there ? fmt::format("{} || {{ {}; }}", is_moved(disk), command) : command;
    };
    if (disk != begun_disk_)
      add(gnt::run(if_needed(add_disk(disk)), has_copy + " || " + is_moved(disk)));
    add(gnt::run(if_needed(replace_disk(disk)),
                 fmt::format("! {} && {}", has_copy, is_moved(disk))));
  }

  const Cluster& cluster_;
  InstanceId id_;
  const Instance& instance_;
  std::string name_;  ///< quoted for the shell
  Placement before_;
  Placement after_;
  const Tier& tier_;
  bool keeps_secondary_;
  TierRoute route_;
  std::optional<std::size_t> begun_disk_;  ///< An earlier run has added its replacement.
  TierScript script_;
};

}  // namespace

TierScript tier_script(const Cluster& cluster, InstanceId instance, const Placement& before,
                       const Placement& after, const Tier& tier) {
  return TierScriptWriter(cluster, instance, before, after, tier).write();
}

std::vector<plan::Command> commands_from_copy(const Cluster& cluster, InstanceId id,
                                              const Placement& before, const Placement& after,
                                              const Tier& tier) {
  return TierScriptWriter(cluster, id, before, after, tier).write_from_copy().commands;
}

bool awaits_start(const Instance& instance, const plan::Step& step) {
  // A start that has failed leaves the instance marked as up. One that had crashed before it was
  // planned has no "stopped_bytes".
  const bool has_failed =
      instance.status == InstanceStatus::ErrorDown && step.system.find("stopped_bytes") != nullptr;
  return is_tier_change(step.action) && contains(step.commands, startup_of(instance)) &&
         (instance.status == InstanceStatus::AdminDown || has_failed);
}

}  // namespace ballast::ganeti
