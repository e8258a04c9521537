// SPDX-License-Identifier: BSD-2-Clause
// Ganeti reports no capacity for rbd, ext and blockdev. Moving such a disk takes no space, so every
// node gets a storage unit "*" of the type that never fills up.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "ganeti/model/cluster.hpp"

namespace ballast::ganeti {

inline constexpr std::array kUnreportedTemplates{DiskTemplate::Rbd, DiskTemplate::Ext,
                                                 DiskTemplate::Blockdev};
inline constexpr std::string_view kUnlimitedKey = "*";

/// Gives the unit to the nodes that list their storage, and puts the template's disks on it. Does
/// nothing if Ganeti reports the template's storage, or if a node lists a real unit of its type.
/// Precondition: the capacities are set afterwards.
void add_unlimited_unit(Cluster& cluster, DiskTemplate disk_template);

/// Points the disks of new instances at the unit "*" of their type, if the cluster has one.
void use_unlimited_units(const Cluster& cluster, std::span<Instance* const> instances);

}  // namespace ballast::ganeti
