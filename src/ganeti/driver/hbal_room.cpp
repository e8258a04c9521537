// SPDX-License-Identifier: BSD-2-Clause
// Turns `hbal --make-room` into its aim: a new instance, or one that grows.
#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/backend/simulate.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/tier.hpp"

namespace ballast::ganeti::cli {
namespace {

MaybeRefusal policy_refusal(const Cluster& cluster, const Part& part, const Instance& wanted) {
  return part.nodes.empty() ? std::nullopt : check_policy(cluster, part.nodes.front(), wanted);
}

Result<MoveAim> new_instance_aim(const Snapshot& snapshot, const Part& part,
                                 const HbalSettings& settings, const RoomRequest& request) {
  // Storage units of the wanted instance may be new to the cluster.
  Cluster cluster = snapshot.cluster;
  Instance wanted = instance_of(request);
  if (!request.disks.empty()) {
    auto disks = new_disks(cluster, request.disk_template, request.disks);
    if (!disks) return fail(disks.error());
    wanted.disks = std::move(*disks);
    set_usual_takings(wanted);
    wanted.disk_mib = sum_of(wanted.disks, &Disk::taken_mib);
  }
  if (cluster.has_storage) {
    UnitResolver resolver(cluster, defaults_for_new_disks(cluster, settings));
    const Status resolved = resolver.resolve_request(wanted, part.group);
    if (!resolved) return fail(resolved.error().message);
  }
  const bool is_strict = !settings.request.options.ignore_soft_errors;
  if (const MaybeRefusal no = policy_refusal(cluster, part, wanted); no && is_strict)
    return fail(refusal_text(cluster, snapshot.state, wanted, *no));
  return aim::RoomForNew{std::move(cluster), std::move(wanted), to_string(request)};
}

Result<std::int64_t> increase_of(std::string_view what, std::int64_t now,
                                 RoomRequest::Amount amount) {
  const std::int64_t more = amount.is_added ? amount.value : amount.value - now;
  if (more > 0) return more;
  return fail(fmt::format("it already has {} {}; give a larger value, or the increase after a +",
                          now, what));
}

/// Returns the command.
Result<std::string> grow_disk(const Cluster& cluster, Instance& instance,
                              std::optional<std::size_t> number, RoomRequest::Amount amount) {
  std::vector<Disk*> disks;
  for (Disk& disk : instance.disks) {
    if (data_mib(instance, disk) > 0) disks.push_back(&disk);
  }
  const DiskTemplate kind = instance.disk_template;
  const bool is_file = kind == DiskTemplate::File || kind == DiskTemplate::SharedFile ||
                       kind == DiskTemplate::Gluster;
  if (instance.is_unit_unknown || !(uses_local_disk(kind) || (is_file && cluster.has_storage)))
    return fail(fmt::format("the free space for its {} disks is not known", text_of(kind)));
  // Such a snapshot shows the total of all disks as one.
  const auto data_disks = std::ranges::count(disks, false, &Disk::is_firmware);
  const bool is_total = data_disks == 1 && !instance.disks_told;
  if (is_total && !amount.is_added)
    return fail(
        "the snapshot does not list its disks; give the increase after a +, or use hscan "
        "--storage");
  const bool are_numbers_known = !is_total || disks.size() > 1;
  if (are_numbers_known && (number ? *number >= disks.size() : data_disks != 1))
    return fail(fmt::format("it has {}; select one as diskN, counted from 0",
                            counted(disks.size(), "disk")));
  const auto first =
      static_cast<std::size_t>(std::ranges::find(disks, false, &Disk::is_firmware) - disks.begin());
  Disk& disk = *disks[are_numbers_known ? number.value_or(first) : first];
  if (disk.is_firmware) return fail("Ganeti cannot grow a firmware disk");
  const auto more = increase_of("MiB on that disk", data_mib(instance, disk), amount);
  if (!more) return fail(more.error());
  // LVM rounds each extension up to whole extents. A text snapshot does not have their size.
  constexpr std::int64_t kDefaultExtentMib = 4;
  const std::int64_t extent = is_file ? 1 : std::max(kDefaultExtentMib, cluster.extent_mib);
  const std::int64_t taken = (*more + extent - 1) / extent * extent;
  disk.size_mib += disk.taken_mib == disk.size_mib ? taken : *more;
  disk.taken_mib += taken;
  instance.disk_mib += taken;
  return fmt::format("gnt-instance grow-disk {}{} {} {}m", amount.is_added ? "" : "--absolute ",
                     shell_operand(instance.name), number.value_or(first), amount.value);
}

/// Makes the instance larger, and returns the commands that do the same.
Result<std::vector<std::string>> grow_instance(const Cluster& cluster, const RoomRequest& request,
                                               Instance& instance) {
  std::vector<std::string> parameters;
  if (request.grown_memory) {
    const auto more = increase_of("MiB of memory", instance.memory_mib, *request.grown_memory);
    if (!more) return fail(more.error());
    const bool is_elastic = instance.start_memory_mib() < instance.memory_mib;
    instance.memory_mib += *more;
    // A stopped instance must be able to start with its new size.
    instance.status = InstanceStatus::Running;
    parameters.push_back(
        fmt::format("{}={}", is_elastic ? "maxmem" : "memory", instance.memory_mib));
  }
  if (request.grown_vcpus) {
    const auto more = increase_of("vCPUs", instance.vcpus, *request.grown_vcpus);
    if (!more) return fail(more.error());
    instance.vcpus += *more;
    parameters.push_back(fmt::format("vcpus={}", instance.vcpus));
  }
  std::vector<std::string> commands;
  if (!parameters.empty())
    commands.push_back(fmt::format("gnt-instance modify -B {} {}", join(parameters, ","),
                                   shell_operand(instance.name)));
  for (const auto& [number, amount] : request.grown_disks) {
    const auto command = grow_disk(cluster, instance, number, amount);
    if (!command) return fail(command.error());
    commands.push_back(*command);
  }
  return commands;
}

Result<MoveAim> growth_aim(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                           const RoomRequest& request) {
  const Cluster& cluster = snapshot.cluster;
  const auto index = resolve_name(cluster.instances, request.instance);
  if (!index)
    return fail(fmt::format("there is no instance {}{}", quoted(request.instance),
                            near_name(request.instance, cluster.instances)));
  const InstanceId id(*index);
  const Node& primary = cluster[snapshot.state[id].primary];
  const auto cannot = [&](const std::string& why) {
    return fail(fmt::format("{} cannot grow: {}", cluster[id].name, why));
  };
  const auto unknown = [&](const std::string& why) {
    return fail(fmt::format("{}: {}", cluster[id].name, why));
  };
  if (primary.group != part.group)
    return unknown("it is in the node group " + cluster[primary.group].name + "; omit -G");
  if (cluster[id].is_forthcoming) return unknown("it does not exist yet");
  if (is_left_behind(cluster, snapshot.state, id))
    return unknown("it is on an offline or drained node; run hbal -E first");
  if (primary.has_exclusive_storage && !request.grown_disks.empty())
    return unknown("with exclusive storage, the free space of its physical volumes is not known");
  Cluster grown = cluster;
  const auto commands = grow_instance(cluster, request, grown.instances[*index]);
  if (!commands) return unknown(commands.error().message);
  // The policy limits the data of a disk, without its DRBD metadata.
  Instance data = grown[id];
  put_on_tier(data, {data.disk_template, {}, {}});
  if (const MaybeRefusal no = policy_refusal(cluster, part, data);
      no && !settings.request.options.ignore_soft_errors)
    return cannot(refusal_text(cluster, snapshot.state, data, *no));
  return aim::RoomForGrowth{std::move(grown), id, *commands};
}

/// Like htools, hbal reads an upper-case unit as decimal. gnt-instance reads it as binary.
void note_decimal_sizes(std::string_view request, Output& output) {
  for (const std::string_view part : split(request, ',')) {
    if (!part.starts_with("memory=") && !part.starts_with("disk")) continue;
    for (const std::string_view amount : split(part.substr(part.find('=') + 1), '+')) {
      const std::string_view size = amount.substr(0, amount.find('@'));
      const auto given = parse_size(size);
      const auto binary = parse_size(lower_case(size));
      if (!given || !binary || *given == *binary) continue;
      output.note(fmt::format(
          "Note: {} is decimal here ({} MiB), unlike in gnt-instance. For {} MiB, write {}.\n",
          size, *given, *binary, lower_case(size)));
    }
  }
}

}  // namespace

OrExit<MoveAim> room_aim(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                         Output& output) {
  const RoomRequest& request = *settings.tool.room;
  if (!request.is_simple()) note_decimal_sizes(request.text, output);
  Result<MoveAim> found =
      (request.instance.empty() ? new_instance_aim : growth_aim)(snapshot, part, settings, request);
  if (found) return std::move(*found);
  return std::unexpected(
      output.fail(fmt::format("hbal: --make-room: {}\n", found.error().message)));
}

}  // namespace ballast::ganeti::cli
