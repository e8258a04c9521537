// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan/plan.hpp"
#include "ballast/tidb/search/basis/input.hpp"

namespace ballast::tidb {

/// A jq function that converts a Kubernetes quantity to a number.
inline constexpr std::string_view kJqQuantity =
    R"jq(def amount: tostring | capture("^(?<n>[0-9.]+([eE][-+]?[0-9]+)?)(?<u>[A-Za-z]*)$") | )jq"
    R"jq((.n | tonumber) * {"m": 1e-3, "": 1, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "Ki": 1024, )jq"
    R"jq("Mi": 1048576, "Gi": 1073741824, "Ti": 1099511627776, "Pi": 1125899906842624}[.u] )jq"
    R"jq(* 1000 | round; )jq";

/// A jq filter that is true of a TOML text that sets `key` to `value`, in whatever table.
std::string jq_sets_toml(std::string_view key, std::string_view value);

/// One condition for each edited object. It holds once the edit is applied to the cluster.
std::vector<plan::Gate> edit_gates(const Input& input);

}  // namespace ballast::tidb
