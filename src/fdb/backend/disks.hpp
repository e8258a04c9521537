// SPDX-License-Identifier: BSD-2-Clause
// Which processes share a disk, for a database whose pods and volumes are not known.
//
// Each process reports the figures of its own file system, and the status names no disk. A shared
// disk that counts several times hides a lack of space, and separate disks that count once invent
// one. Equal figures prove nothing, because FoundationDB keeps equal disks equally full. So:
//
//  1. Processes are on separate disks if their machines, their localities disk_id, their disks'
//     sizes, their used bytes or their devices' write counters clearly differ. There are two
//     exceptions. Sizes that differ while the free bytes agree are datasets of one pool. Machines
//     of one zone whose counters and bytes all agree are containers on one host.
//  2. The files of the processes on one disk cannot exceed its used bytes. The remaining processes
//     are therefore divided among as few disks as hold their files.
//  3. Such a disk is certain if these files explain nearly all of its used bytes. Otherwise it is
//     only assumed, as with nearly empty disks, foreign files or compression, and the engine also
//     judges the database with a disk for each of its processes.
#pragma once

#include <vector>

#include "fdb/model/cluster.hpp"

namespace ballast::fdb {

/// Sets Process::disk and Process::is_disk_assumed. Each process must have an address.
void identify_disks(std::vector<Process*> processes);

/// Gives a process the other reading of an assumed disk.
void put_on_own_disk(ForeignProcess& other);

}  // namespace ballast::fdb
