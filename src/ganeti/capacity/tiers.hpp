// SPDX-License-Identifier: BSD-2-Clause
// The tiered run. It follows the path of htools, but leaps over sizes that cannot change the
// result.
//
// htools fills the cluster with one size, shrinks it by one step against the most frequent reason,
// and repeats that. If the path ends, it backs up, and shrinks each size on the path against each
// reason in turn for as long as that reason occurs. With disks of terabytes, that is millions of
// sizes.
//
// A smaller instance has room wherever a larger one has, as long as the policy treats both alike.
// So the count of a reason only falls while its figure shrinks, and a bisection finds the size at
// which the path turns or an instance first has room. For the same reason, backing up needs only
// the smallest of the sizes that the policy treats alike.
//
// The global N+1 test gives no such guarantee, because it places the instances of a failed node
// greedily, by memory and score. While only that test rejects an instance, the leaps are short.
#pragma once

#include <span>

#include "ganeti/capacity/filler.hpp"

namespace ballast::ganeti::alloc {

/// Fills the cluster with each of the sizes in turn, and with ever smaller ones below each.
CapacityRun fill_in_tiers(const Cluster& cluster, const State& state, const CapacityScene& scene,
                          std::span<const InstanceSize> sizes, CapacityFiller::Limit limit);

}  // namespace ballast::ganeti::alloc
