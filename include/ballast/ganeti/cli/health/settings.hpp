// SPDX-License-Identifier: BSD-2-Clause
// The options of hcheck and of hscan that no other tool has.
#pragma once

#include "ballast/ganeti/cli/options/catalogue.hpp"

namespace ballast::ganeti::cli {

struct HcheckSettings : Settings {
  struct Own {
    bool no_simulation = false;
    bool doctor = false;
    std::vector<std::string> what_if;  ///< "node=NAME", "group=NAME", "unit=TYPE/KEY@NODE"
  } tool;

  static std::span<const OptionRow<HcheckSettings>> own_rows();
};

struct HscanSettings : Settings {
  struct Own {
    std::string output_folder = ".";
  } tool;

  static std::span<const OptionRow<HscanSettings>> own_rows();
};

}  // namespace ballast::ganeti::cli
