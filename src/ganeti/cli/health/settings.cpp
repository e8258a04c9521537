// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/health/settings.hpp"

#include "../options/rows.hpp"

namespace ballast::ganeti::cli {

// clang-format off
OptionTable hcheck_table(HcheckSettings& s) {
  const auto speak_by_name = [&s] { s.load.speaks_by_name = true; };
  return {
      {"no-simulation", "hcheck:19", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.no_simulation), "do not simulate a rebalancing"},
      {"doctor", "hcheck", common(kTaskHeading), InPlan::Recorded,
       field::flag(s.tool.doctor).then(speak_by_name), "list each problem of the cluster, with advice"},
      {"what-if", "hcheck", common(kTaskHeading), InPlan::Recorded,
       any_texts(s.tool.what_if, "LOSS", "string").then(speak_by_name),
       "simulate the loss of node=NAME, group=NAME, location=TAG or unit=TYPE/KEY[@NODE]. each: every node in turn. most: how many nodes may be down "
       "together. leave=N: which N nodes can be removed. tier=NAMES:TYPE/KEY: move instances to other storage; repeatable"},
  };
}

OptionTable hscan_table(HscanSettings& s) {
  return {
      {"d,output-dir", "hscan:2", common(kOutputHeading), InPlan::No,
       any_text(s.tool.output_folder, "PATH", "dir"), "write the files into the directory PATH"},
  };
}
// clang-format on

std::span<const OptionRow<HcheckSettings>> HcheckSettings::own_rows() {
  return released_rows<HcheckSettings, hcheck_table>();
}

std::span<const OptionRow<HscanSettings>> HscanSettings::own_rows() {
  return released_rows<HscanSettings, hscan_table>();
}

}  // namespace ballast::ganeti::cli
