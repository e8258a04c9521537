// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/driver/room_request.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/backend/simulate.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti::cli {
namespace {

bool set_spec_size(std::int64_t& target_mib, std::string_view text) {
  const auto size = parse_size(text);
  if (!size || *size < 0) return false;
  target_mib = *size;
  return true;
}

bool set_spec_count(std::int64_t& target, std::string_view text) {
  const auto number = parse_int("vcpus", text);
  if (!number || *number < 1) return false;
  target = *number;
  return true;
}

bool set_template(DiskTemplate& target, std::string_view text) {
  const auto disk_template = parse_disk_template(text);
  if (!disk_template) return false;
  target = *disk_template;
  return true;
}

bool set_part(RoomRequest& room, std::string_view part) {
  const std::size_t equals = part.find('=');
  if (equals == std::string_view::npos) return false;
  const std::string_view key = part.substr(0, equals);
  const std::string_view text = part.substr(equals + 1);
  if (key == "memory") return set_spec_size(room.memory_mib, text);
  if (key == "disk") return set_spec_size(room.disk_mib, text);
  if (key == "vcpus") return set_spec_count(room.vcpus, text);
  return key == "template" && set_template(room.disk_template, text);
}

bool set_growth(RoomRequest& request, std::string_view part) {
  const std::string_view key = part.substr(0, part.find('='));
  std::string_view text = part.substr(std::min(key.size() + 1, part.size()));
  if (key == "instance")
    return std::exchange(request.instance, std::string(text)).empty() && !text.empty();
  RoomRequest::Amount amount{0, text.starts_with('+')};
  if (amount.is_added) text.remove_prefix(1);
  if (!(key == "vcpus" ? set_spec_count : set_spec_size)(amount.value, text) ||
      amount.value > kMostDiskMib)
    return false;
  if (key == "memory") return !std::exchange(request.grown_memory, amount);
  if (key == "vcpus") return !std::exchange(request.grown_vcpus, amount);
  if (key == "disk") return request.grown_disks.emplace(std::nullopt, amount).second;
  if (!key.starts_with("disk")) return false;
  const auto number = parse_int("disk", key.substr(std::string_view("disk").size()));
  return number && *number >= 0 &&
         request.grown_disks.emplace(static_cast<std::size_t>(*number), amount).second;
}

}  // namespace

Result<RoomRequest> parse_room(std::string_view text) {
  RoomRequest request;
  request.text = text;
  std::vector<std::string_view> parts = split(text, ',');
  if (std::ranges::any_of(parts,
                          [](std::string_view part) { return part.starts_with("instance="); })) {
    for (const std::string_view part : parts) {
      if (!set_growth(request, part) || parts.size() == 1)
        return fail(
            fmt::format("cannot parse '{}': expected instance=NAME with memory=[+]SIZE, "
                        "diskN=[+]SIZE or vcpus=[+]N, each at most once",
                        part));
    }
    return request;
  }
  const auto is_disk = [](std::string_view part) { return part.starts_with("disk="); };
  const std::string disks = joined(filtered(parts, is_disk), "+", [](std::string_view part) {
    return part.substr(part.find('=') + 1);
  });
  if (disks.find_first_of("+@") != std::string::npos) {
    auto specs = parse_disks(disks);
    if (!specs) return fail(specs.error());
    request.disks = std::move(*specs);
    std::erase_if(parts, is_disk);
  }
  const std::string rest = joined(parts, ",");
  for (const std::string_view part : split(rest, ',')) {
    if (set_part(request, part)) continue;
    return fail(fmt::format(
        "cannot parse '{}': expected memory=SIZE, disk=SIZE, vcpus=N or template=NAME", part));
  }
  if (request.memory_mib <= 0)
    return fail(fmt::format("'{}' does not specify the memory: expected memory=SIZE", rest));
  return request;
}

std::string to_string(const RoomRequest& room) {
  return fmt::format("memory={},disk={},vcpus={},template={}", room.memory_mib,
                     room.disks.empty() ? std::to_string(room.disk_mib) : disks_text(room.disks),
                     room.vcpus, text_of(room.disk_template));
}

Instance instance_of(const RoomRequest& room) {
  Instance instance;
  instance.name = "(new)";
  instance.alias = "new instance";
  instance.memory_mib = room.memory_mib;
  instance.vcpus = room.vcpus;
  instance.disk_template = room.disk_template;
  if (room.disk_template == DiskTemplate::Diskless) return instance;
  Disk disk;
  disk.size_mib = room.disk_mib;
  instance.disks.push_back(disk);
  set_usual_takings(instance);
  // Ganeti asks the allocator for the metadata, too.
  instance.disk_mib = instance.disks.front().taken_mib;
  return instance;
}

}  // namespace ballast::ganeti::cli
