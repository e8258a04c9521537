// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/world/exclusions.hpp"

#include <algorithm>

#include "ballast/fdb/model/identity.hpp"

namespace ballast::fdb {

std::vector<std::string> exclusion_targets(const World& world, const Member& group) {
  if (world.by_locality()) return {locality_target(group.id)};
  return group.addresses;
}

bool has_exclusion(const Database& db, const ProcessGroup& group) {
  const auto& listed = db.exclusions;
  return listed.contains(locality_target(group.id)) ||
         std::ranges::any_of(group.addresses,
                             [&](const std::string& ip) { return listed.contains(ip); });
}

bool has_all_addresses_excluded(const Database& db, const ProcessGroup& group) {
  const auto is_listed = [&](const std::string& ip) { return db.exclusions.contains(ip); };
  return !group.addresses.empty() && std::ranges::all_of(group.addresses, is_listed);
}

bool is_excluded_already(const Database& db, const ProcessGroup& group) {
  return group.has_excluded_process() || db.exclusions.contains(locality_target(group.id)) ||
         has_all_addresses_excluded(db, group);
}

bool is_under_exclusion(const World& world, const Member& group, const Process& process) {
  const auto& listed = world.db.exclusions;
  return listed.contains(locality_target(group.id)) ||
         (!process.addresses.empty() && listed.contains(process.addresses.front().host));
}

bool answers_at(const Member& group, const std::string& ip) {
  return std::ranges::any_of(group.processes, [&](const Process& process) {
    return process.addresses.empty() || process.addresses.front().host == ip;
  });
}

bool escapes_exclusion(const World& world, const Member& group) {
  if (world.by_locality() || group.exclusion_skipped || group.addresses.empty()) return false;
  return !std::ranges::all_of(group.processes, &Process::is_excluded) &&
         std::ranges::none_of(group.addresses,
                              [&](const std::string& ip) { return answers_at(group, ip); });
}

bool has_unchecked_exclusion(const Database& db, const ProcessGroup& group) {
  if (!db.is_given || !group.excluded || group.exclusion_skipped || group.processes.empty() ||
      group.has_excluded_process())
    return false;
  return (group.pod && group.pod->terminating_since) || is_maintained(db, group);
}

}  // namespace ballast::fdb
