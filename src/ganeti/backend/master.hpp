// SPDX-License-Identifier: BSD-2-Clause
// What the logs of a master's jobs say about disk copies. They only improve estimates, so a log
// that cannot be read is no error.
#pragma once

#include "ballast/ganeti/backend/master.hpp"
#include "ballast/ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

struct CopyProgress {
  double seconds = 0;       ///< of the whole copy; projected if it still runs
  double seconds_left = 0;  ///< at the last entry of the log
  friend bool operator==(const CopyProgress&, const CopyProgress&) = default;
};

/// The last copy of each job; none if it has not reported any progress.
std::vector<std::optional<CopyProgress>> copy_progress(const LuxiMaster& master,
                                                       const std::vector<std::int64_t>& jobs);

/// Sets Group::measured_mib_per_s from the newest jobs that replaced disks, archived ones included.
/// Their logs lack the sizes, so the present ones are used.
void read_copy_rates(const LuxiMaster& master, Snapshot& snapshot);

}  // namespace ballast::ganeti
