// SPDX-License-Identifier: BSD-2-Clause
// What an instance adds to the deviations of the score, for searches that keep their own arrays.
#pragma once

#include <span>
#include <vector>

#include "ballast/ganeti/search/balance/fast_layout.hpp"

namespace ballast::ganeti::fast {

/// One channel for each deviation of a sum. If storage counts, a storage metric has one per unit.
std::vector<Channel> all_channels(const Cluster& cluster, std::span<const StorageKeyId> units);

/// What the instance adds on its primary before the node's scale, without exclusive storage.
double amount_on_primary(const Cluster& cluster, const Instance& instance, const Channel& channel);

/// The MiB that the instance takes from the space behind a unit, also under another type.
double unit_amount(const Cluster& cluster, const Instance& instance, StorageKeyId unit);

}  // namespace ballast::ganeti::fast
