// SPDX-License-Identifier: BSD-2-Clause
// The subcommands of hfdb that have an output of their own.
#pragma once

#include "fdb/checks/queries.hpp"
#include "fdb/engine/questions.hpp"
#include "operators/cli/output.hpp"
#include "report/document.hpp"
#include <string>

namespace ballast::fdb {

engine::OrErrors<operators::OwnReport> groups_report(const LoadedCluster& cluster,
                                                     const operators::OutputOptions& settings);
engine::OrErrors<operators::OwnReport> addresses_report(const LoadedCluster& cluster,
                                                        const operators::OutputOptions& settings);
/// None for the formats that show the plan instead.
std::optional<operators::OwnReport> spread_report(const SpreadResponse& result,
                                                  const operators::OutputOptions& settings);

/// Both connection strings, where each coordinator is now, and the steps.
std::string fixed_addresses_to_text(const FixedAddresses& fixed, const std::string& obstacle);
/// The steps as a script that stops at the first that fails.
std::string fixed_addresses_to_shell(const FixedAddresses& fixed, const std::string& obstacle);
report::Document fixed_addresses_document(const FixedAddresses& fixed, const std::string& obstacle);

/// `spread` without its tables and the settings of the pods.
std::string spread_summary(const Spread& spread, const Cluster& cluster);

}  // namespace ballast::fdb
