// SPDX-License-Identifier: BSD-2-Clause
// How the TiKV stores are spread over the zones after a plan, and what would spread them better.
#pragma once

#include <string>

#include "store_changes.hpp"

namespace ballast::tidb {

/// A value of the label that loses its last store; empty if there is none.
std::string emptied_domain(const StoreChanges& changes, const std::string& label);

// Each of these texts continues a warning, so it is empty or starts with a full stop.

/// The stores in each zone, before and after.
std::string zone_counts_text(const StoreChanges& changes);
/// Delete slots that remove as many stores, and that the model finds harmless.
std::string slots_advice(const Input& input, const Outcome& outcome, const StoreChanges& changes);
/// The fewest additional stores with which the model finds the removals harmless.
std::string set_advice(const StoreChanges& changes);

/// Warns if other delete slots would leave the zones more even.
void warn_of_uneven_zones(const Input& input, Outcome& outcome, const StoreChanges& changes);
/// Warns if the loss of one zone would cost Regions their majority once the plan is done.
void warn_of_zone_loss(const Input& input, Outcome& outcome);

}  // namespace ballast::tidb
