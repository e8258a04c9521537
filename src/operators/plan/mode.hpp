// SPDX-License-Identifier: BSD-2-Clause
// The part of a request that every simulated operator reads.
#pragma once

#include <cstdint>
#include <optional>

namespace ballast::operators {

/// Each field is the option of the same name.
struct PlanMode {
  bool assume_healthy = false;
  bool allow_unsafe = false;
  std::optional<double> rate_mib{};  ///< MiB/s of one transfer
  std::int64_t parallel = 1;         ///< transfers at a time
};

}  // namespace ballast::operators
