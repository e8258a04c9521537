// SPDX-License-Identifier: BSD-2-Clause
// What differs between the releases of the operator.
#pragma once

#include <algorithm>
#include <string>

#include "fdb/model/spec.hpp"
#include "operator_releases.inc"

namespace ballast::fdb {

/// The first release of the operator with each behavior, from data/operators/releases.tsv.
namespace since {
#include "fdb_releases.inc"
inline const Version kUnknown{kNewest.major, kNewest.minor + 1, 0};
}  // namespace since

/// MAJOR.MINOR, as messages name a release of the operator.
inline std::string release_name(const Version& release) {
  return std::to_string(release.major) + "." + std::to_string(release.minor);
}

/// The warning about a release that is older or newer than the modelled ones.
inline std::string unmodelled_release(const Version& release) {
  return "Operator " + to_string(release) + " is not modelled. The plan follows release " +
         release_name(std::clamp(release, since::kModelled, since::kNewest)) + ".";
}

/// Whether the operator that reconciles `spec` is older than `release`.
inline bool predates(const ClusterSpec& spec, const Version& release) {
  return spec.operator_version.is_known() && spec.operator_version < release;
}

}  // namespace ballast::fdb
