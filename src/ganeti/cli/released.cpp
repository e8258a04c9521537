// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include "ganeti/cli/hail.hpp"
#include "ganeti/cli/hcheck.hpp"
#include "ganeti/cli/hspace.hpp"
#include "ganeti/cli/maintenance.hpp"
#include "ganeti/driver/option_tables.hpp"

namespace ballast::ganeti::cli {

std::vector<ballast::cli::Option> plan_options(PlanWish& wish) {
  return tool_options("hail", hail_file_table(wish));
}

std::span<const OptionRow<HailSettings>> HailSettings::own_rows() {
  return released_rows<HailSettings, hail_table>();
}

std::span<const OptionRow<HcheckSettings>> HcheckSettings::own_rows() {
  return released_rows<HcheckSettings, hcheck_table>();
}

std::span<const OptionRow<HscanSettings>> HscanSettings::own_rows() {
  return released_rows<HscanSettings, hscan_table>();
}

std::span<const OptionRow<HspaceSettings>> HspaceSettings::own_rows() {
  return released_rows<HspaceSettings, hspace_table>();
}

std::span<const OptionRow<HrollerSettings>> HrollerSettings::own_rows() {
  return released_rows<HrollerSettings, hroller_table>();
}

std::span<const OptionRow<HsqueezeSettings>> HsqueezeSettings::own_rows() {
  return released_rows<HsqueezeSettings, hsqueeze_table>();
}

}  // namespace ballast::ganeti::cli
