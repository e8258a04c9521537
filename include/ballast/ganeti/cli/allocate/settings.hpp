// SPDX-License-Identifier: BSD-2-Clause
// The options of hail that no other tool has.
#pragma once

#include "ballast/ganeti/cli/options/catalogue.hpp"

namespace ballast::ganeti::cli {

struct HailSettings : Settings {
  struct Own {
    bool ignore_all_soft_errors = false;  ///< --ignore-soft-errors=all
    std::optional<std::vector<std::string>> allocation_nodes;
    bool always_answer = false;
    bool evacuate_in_place = false;
    bool explain = false;
  } tool;

  static std::span<const OptionRow<HailSettings>> own_rows();
};

}  // namespace ballast::ganeti::cli
