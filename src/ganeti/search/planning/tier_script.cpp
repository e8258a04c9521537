// SPDX-License-Identifier: BSD-2-Clause
#include "tier_script.hpp"

#include <fmt/format.h>

#include "ballast/core/shell.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/moves/tier_route.hpp"
#include "ballast/ganeti/search/planning/node_step.hpp"
#include "gnt_commands.hpp"

namespace ballast::ganeti {
namespace {

/// The name of a new disk until it replaces the old one. It marks a copy as unfinished, and the
/// script writes to no disk that has another name.
constexpr std::string_view kCopyName = "ballast-copy";

/// A tier move does not change the size of an instance, so bounds that it already exceeds, or
/// exceeds by the temporary disk, must not stop it. Ganeti still checks the allowed templates.
constexpr std::string_view kIgnorePolicy = "--ignore-ipolicy";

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
    if (is_restarted()) add(gnt::run("gnt-instance startup " + name_));
    if (!after_.secondary.is_none()) add(gnt::wait_until(mirrors_in_sync(cluster_, {id_})));
    return std::move(script_);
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
    const bool copies = !route_.copied_disks.empty();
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
    const DiskHome home = home_of(tier_, disk);
    const std::string has_copy = field_is(fmt::format("disk.name/{}", disk + 1), kCopyName);
    const std::string is_moved = fmt::format("test \"$({} | sed -n {}p)\" = {}", volume_groups(),
                                             disk + 1, shell_word(cluster_[home.unit].key));
    // If the default volume group is unknown, the conversion may already have reached the target.
    const bool may_be_there = enters_lvm() && conversion_volume_group(cluster_).empty();
    const auto if_needed = [&](const std::string& command) {
      return may_be_there ? fmt::format("{} || {{ {}; }}", is_moved, command) : command;
    };
    add(gnt::run(if_needed(add_disk(disk)), has_copy + " || " + is_moved));
    add(gnt::run(if_needed(replace_disk(disk)), fmt::format("! {} && {}", has_copy, is_moved)));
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
  TierScript script_;
};

}  // namespace

TierScript tier_script(const Cluster& cluster, InstanceId instance, const Placement& before,
                       const Placement& after, const Tier& tier) {
  return TierScriptWriter(cluster, instance, before, after, tier).write();
}

}  // namespace ballast::ganeti
