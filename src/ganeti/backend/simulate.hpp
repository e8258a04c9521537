// SPDX-License-Identifier: BSD-2-Clause
// Simulated clusters.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

/// Simulated clusters, one group per specification
/// "policy,nodes,disk,memory,cpus[,spindles[,exclusive]][;SIZE,TYPE,KEY[,parameter...]]..."; the
/// last one of the command line becomes group 1. Indices are shown from 1. Errors in the
/// reference's words where it has them.
Result<Snapshot> simulate(const std::vector<std::string>& specifications, bool ignore_storage);

/// A size in MiB: an integer as in the text format, blanks, a unit. No unit, m, MiB: 1; g, GiB:
/// 1024; t, TiB: 1024^2; M, MB: (1000/1024)^2; G, GB: that times 1000; T, TB: times 1000000; only
/// the single letters are case-sensitive. Truncated toward zero, computed exactly. Errors in the
/// reference's words: "Can't parse string 'x'", "Unknown unit 'x'".
Result<std::int64_t> parse_size(std::string_view text);

}  // namespace ballast::ganeti
