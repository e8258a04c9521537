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

}  // namespace ballast::ganeti::cli
