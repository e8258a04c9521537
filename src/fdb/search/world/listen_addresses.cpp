// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/world/listen_addresses.hpp"

#include <algorithm>

namespace ballast::fdb {
namespace {

/// The map is asked and not the status, which leaves out what is false as files written by hand
/// leave out everything.
bool did_name_listen_addresses(const Cluster& snapshot) {
  if (!names_listen_address(snapshot.spec)) return false;
  if (snapshot.config_map) {
    for (const auto& [key, text] : *snapshot.config_map) {
      if (key.starts_with("fdbmonitor-conf-") && text.find("public_address") != std::string::npos)
        return text.find("listen_address") != std::string::npos;
    }
  }
  return std::ranges::all_of(snapshot.groups, [](const ProcessGroup& group) {
    return !group.pod || group.pod->terminating_since || group.pod->knows_own_ip;
  });
}

}  // namespace

void find_listen_addresses(World& world) {
  world.set_status(&ClusterStatus::has_listen_ips, did_name_listen_addresses(*world.snapshot));
  for (Member& group : world.groups) {
    if (!group.pod) continue;
    if (!group.pod->fields) {
      group.pod->knows_own_ip =
          world.status.has_listen_ips ||
          (names_listen_address(world.snapshot->spec) && !group.is_leaving() &&
           !group.carried.has(Condition::IncorrectPodSpec));
    }
    world.began_without_own_ips = world.began_without_own_ips || !group.pod->knows_own_ip;
  }
}

void follow_listen_addresses(World& world) {
  const auto is_in_the_way = [&world](const Member& group) {
    return group.pod && !group.pod->knows_own_ip && !group.pod->terminating_since &&
           !group.pod_deleted && !group.resources_deleted && !is_maintained(world.db, group);
  };
  const bool has_all =
      names_listen_address(world.spec) &&
      (!world.began_without_own_ips || std::ranges::none_of(world.groups, is_in_the_way));
  if (has_all != world.status.has_listen_ips)
    world.set_status(&ClusterStatus::has_listen_ips, has_all);
}

}  // namespace ballast::fdb
