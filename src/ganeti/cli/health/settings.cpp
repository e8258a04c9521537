// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/health/settings.hpp"

#include <array>

#include "ballast/ganeti/cli/options/values.hpp"

namespace ballast::ganeti::cli {
namespace {

// clang-format off
const auto kHcheckRows = std::to_array<OptionRow<HcheckSettings>>({
    {0, "no-simulation", Takes::Nothing, "", "none", "do not simulate a rebalancing", kReference,
     [](HcheckSettings& s, MaybeText) -> Status { s.tool.no_simulation = true; return {}; }},
    {0, "doctor", Takes::Nothing, "", "none", "list each problem of the cluster, with advice", kOurs,
     [](HcheckSettings& s, MaybeText) -> Status { s.tool.doctor = true; s.load.speaks_by_name = true; return {}; }},
    {0, "what-if", Takes::Value, "LOSS", "string",
     "simulate the loss of node=NAME, group=NAME, location=TAG or unit=TYPE/KEY[@NODE]. each: every node in turn. most: how many nodes may be down together. leave=N: which N nodes can be removed. tier=NAMES:TYPE/KEY: move instances to other storage; repeatable", kOurs,
     [](HcheckSettings& s, MaybeText v) -> Status { s.tool.what_if.push_back(text_of_value(v)); s.load.speaks_by_name = true; return {}; }},
});
// clang-format on

// clang-format off
const auto kHscanRows = std::to_array<OptionRow<HscanSettings>>({
    {'d', "output-dir", Takes::Value, "PATH", "dir", "write the files into the directory PATH", kReference,
     [](HscanSettings& s, MaybeText v) -> Status { s.tool.output_folder = text_of_value(v); return {}; }},
});
// clang-format on

}  // namespace

std::span<const OptionRow<HcheckSettings>> HcheckSettings::own_rows() { return kHcheckRows; }

std::span<const OptionRow<HscanSettings>> HscanSettings::own_rows() { return kHscanRows; }

}  // namespace ballast::ganeti::cli
