// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

#include "ballast/core/contains.hpp"
#include "ballast/fdb/model/cluster.hpp"
#include "ballast/fdb/model/identity.hpp"

namespace ballast::fdb {

/// Whether a new group of class `c` must do without the ID although none of its class has that
/// number: an exclusion or a list of removals names it, or a group of the snapshot has it against
/// its own class.
inline bool is_reserved_id(const std::string& id, ProcessClass c, const Cluster& snapshot,
                           const ClusterSpec& spec, const Database& db) {
  const ProcessGroup* namesake = snapshot.find(id);
  return (namesake != nullptr && namesake->process_class != c) ||
         db.exclusions.contains(locality_target(id)) || contains(spec.groups_to_remove, id) ||
         contains(spec.groups_to_remove_without_exclusion, id);
}

/// The numbers of all groups of the class, including those that are leaving.
template <class Group>
std::set<int> taken_numbers(const std::vector<Group>& groups, ProcessClass c) {
  std::set<int> taken;
  for (const Group& group : groups) {
    if (group.process_class == c) taken.insert(group.number);
  }
  return taken;
}

/// The lowest number above `last` that is neither taken nor reserved.
inline int next_free_number(int last, ProcessClass c, const std::set<int>& taken,
                            const Cluster& snapshot, const ClusterSpec& spec, const Database& db) {
  int number = last + 1;
  while (taken.contains(number) ||
         is_reserved_id(group_id(spec.group_prefix, c, number), c, snapshot, spec, db))
    ++number;
  return number;
}

}  // namespace ballast::fdb
