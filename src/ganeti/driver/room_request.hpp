// SPDX-License-Identifier: BSD-2-Clause
// The value of `hbal --make-room`: a new instance, or one that grows.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "ganeti/model/instance.hpp"
#include "ganeti/model/storage.hpp"

namespace ballast::ganeti::cli {

struct RoomRequest {
  struct Amount {
    std::int64_t value = 0;
    bool is_added = false;  ///< written with "+"
  };

  std::string text;  ///< as the user wrote it

  // A new instance.
  std::int64_t memory_mib = 0;
  std::int64_t disk_mib = 1024;
  std::int64_t vcpus = 1;
  DiskTemplate disk_template = DiskTemplate::Drbd;
  std::vector<DiskSpec> disks;  ///< empty: one disk of `disk_mib`

  // An instance that grows.
  std::string instance;  ///< empty: the request is for a new one
  std::optional<Amount> grown_memory;
  std::optional<Amount> grown_vcpus;
  std::map<std::optional<std::size_t>, Amount> grown_disks;  ///< by number; none: the only disk

  /// Whether it asks for a new instance with one disk, and names no storage unit.
  [[nodiscard]] bool is_simple() const { return instance.empty() && disks.empty(); }
};

/// Reads "memory=14g,disk=20g,vcpus=2,template=drbd", of which only the memory is required, or
/// "instance=db,memory=+8g". The error names the part that cannot be read and what was expected.
Result<RoomRequest> parse_room(std::string_view text);
/// Describes the new instance in the format that parse_room() reads, with sizes in MiB.
std::string to_string(const RoomRequest& room);
/// The new instance, with one disk whose storage unit is not known yet.
Instance instance_of(const RoomRequest& room);

}  // namespace ballast::ganeti::cli
