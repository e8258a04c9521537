// SPDX-License-Identifier: BSD-2-Clause
// The options of hbal that no other tool has.
#pragma once

#include "ballast/ganeti/cli/options/catalogue.hpp"

namespace ballast::ganeti::cli {

struct HbalSettings : Settings {
  struct Own {
    bool first_job_group = false;
    std::optional<std::string> explained_instance;
  } tool;

  static std::span<const OptionRow<HbalSettings>> own_rows();
};

}  // namespace ballast::ganeti::cli
