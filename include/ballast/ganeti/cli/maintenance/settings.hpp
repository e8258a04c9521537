// SPDX-License-Identifier: BSD-2-Clause
// The options of hroller and of hsqueeze that no other tool has.
#pragma once

#include "ballast/ganeti/cli/options/catalogue.hpp"

namespace ballast::ganeti::cli {

struct HrollerSettings : Settings {
  struct Own {
    bool offline_maintenance = false;
    std::optional<std::vector<std::string>> node_tags;
    bool print_moves = false;
    bool full_evacuation = false;
    bool skip_non_redundant = false;
    bool ignore_non_redundant = false;
    bool force = false;
    bool one_step_only = false;
    bool shared_is_movable = false;  ///< what runs on shared storage leaves no node unready
  } tool;

  static std::span<const OptionRow<HrollerSettings>> own_rows();
};

struct HsqueezeSettings : Settings {
  struct Own {
    double minimal_resources = 2.0;  ///< in standard instances
    double target_resources = 2.0;
  } tool;

  static std::span<const OptionRow<HsqueezeSettings>> own_rows();
};

/// What shaped the plan: the shared options, then the own ones.
Value shaping_options(const HrollerSettings& settings);
Value shaping_options(const HsqueezeSettings& settings);

}  // namespace ballast::ganeti::cli
