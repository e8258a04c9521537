// SPDX-License-Identifier: BSD-2-Clause
// The releases of TiDB Operator.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "operator_releases.inc"
#include "tidb/model/live.hpp"

namespace ballast::tidb {

/// Major, minor and patch.
using Release = std::array<int, 3>;

// The first release of operator v1 and v2 with each behavior, from data/operators/releases.tsv.
namespace since = releases::tidb1;
namespace since_v2 = releases::tidb2;

/// The entry of SetSpec::config for the settings that a new operator writes differently by itself.
inline constexpr const char* kOperatorDefaults = "operator defaults";

/// vMAJOR.MINOR.PATCH
std::string release_name(const Release& release);

/// Reads "v1.5.2", and "v1.5" as v1.5.0. Anything else, such as a pre-release, gives nothing.
std::optional<Release> parse_release(std::string_view text);

/// Whether the rules of `profile` cover this version of the operator.
bool is_modelled_release(std::string_view version, Profile profile);

/// Whether the operator is known to be a modelled release of v1, and older than `release`.
bool predates(const Live& live, const Release& release);

}  // namespace ballast::tidb
