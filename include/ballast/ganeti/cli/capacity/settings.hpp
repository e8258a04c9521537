// SPDX-License-Identifier: BSD-2-Clause
// The options of hspace that no other tool has.
#pragma once

#include "ballast/ganeti/cli/options/catalogue.hpp"
#include "ballast/ganeti/search/capacity/capacity.hpp"

namespace ballast::ganeti::cli {

struct HspaceSettings : Settings {
  struct Own {
    bool independent_groups = false;
    bool accept_existing_errors = false;
    std::optional<DiskTemplate> disk_template;
    std::optional<std::int64_t> spindle_use;
    std::optional<InstanceSize> standard_size;
    std::optional<InstanceSize> tiered_size;
    bool no_worse = false;
    bool thorough = false;
    bool explain = false;
    bool forecast = false;           ///< the arguments are snapshots, the oldest first
    std::vector<std::string> dates;  ///< of these snapshots; empty: from their names
  } tool;

  static std::span<const OptionRow<HspaceSettings>> own_rows();
};

}  // namespace ballast::ganeti::cli
