// SPDX-License-Identifier: BSD-2-Clause
// The parts of review() that have files of their own.
#pragma once

#include "ballast/tidb/search/basis/input.hpp"
#include "ballast/tidb/search/basis/outcome.hpp"

namespace ballast::tidb {

using StoreLabels = std::map<std::string, std::string>;

bool matches(const PlacementRule& rule, const StoreLabels& labels);
/// A new store has the labels that all stores of its set share, and those that its spec sets.
StoreLabels new_store_labels(const Input& input, const Line& line);

/// Warns about TiKV store removals for whose data PD finds no target.
void check_drains(const Input& input, Outcome& outcome);
/// Warns about what separate TidbClusters or groups do without regard to each other.
void check_independent_sets(const Input& input, Outcome& outcome);
/// Warns about what the running release of the operator does differently, or that it is unknown.
void check_operator_release(const Input& input, Outcome& outcome);

/// The assumptions that stand in for the sizes of the stores, and for PD's configuration.
plan::CodedText assumed_store_sizes(const Live& live);
plan::CodedText assumed_replication(const Input& input);

}  // namespace ballast::tidb
