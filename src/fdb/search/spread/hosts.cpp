// SPDX-License-Identifier: BSD-2-Clause
// Hosts of domains, and what they mean for the rounds of an operation on every pod.
#include <algorithm>
#include <map>
#include <set>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/fdb/search/spread/parts.hpp"

namespace ballast::fdb {
namespace {

std::optional<int> rounds_of(Mode mode, int zones, int groups) {
  switch (mode) {
    case Mode::All:
      return groups > 0 ? 1 : 0;
    case Mode::Zone:
      return zones;
    case Mode::ProcessGroup:
      return groups;
    case Mode::None:
      return std::nullopt;
  }
  return std::nullopt;
}

/// Pods of one domain on one host that the packing leaves in place.
struct Tenant {
  SpreadDomain* domain = nullptr;
  std::size_t position = 0;  ///< of the domain within its class
  std::vector<std::string> groups;
};

/// Whose pods should stay: more of them, then the lower index, then the earlier class.
const Tenant& keeper_of(const std::vector<Tenant>& tenants) {
  return *std::ranges::min_element(tenants, {}, [](const Tenant& tenant) {
    return std::pair(-std::ssize(tenant.groups), tenant.position);
  });
}

}  // namespace

void add_rounds(SpreadClass& row, const std::vector<const ProcessGroup*>& groups,
                const Automation& automation, bool pods_given) {
  std::set<std::string> zones;
  for (const ProcessGroup* group : groups) {
    const std::string& host = host_of(*group);
    zones.insert(host.empty() ? group->fault_domain : host);
  }
  zones.erase("");
  row.counts_hosts = pods_given;
  const int zones_after = sum_of(row.domains, [](const auto& d) { return d.after > 0 ? 1 : 0; });
  const int groups_after = sum_of(row.domains, &SpreadDomain::after);
  const auto fill = [&](Mode mode, SpreadRounds& rounds) {
    rounds.before =
        rounds_of(mode, static_cast<int>(zones.size()), static_cast<int>(groups.size()));
    rounds.after = rounds_of(mode, zones_after, groups_after);
    if (mode == Mode::Zone && zones.empty() && !groups.empty()) rounds.before.reset();
  };
  fill(automation.removal_mode, row.removal);
  fill(automation.deletion_mode, row.recreation);
}

void add_shared_hosts(Spread& spread, const Cluster& cluster) {
  std::map<std::string, std::string> hosts;
  for (const ProcessGroup& group : cluster.groups) hosts.emplace(group.id, host_of(group));
  // With scope class, only the domains of one class compete for a host.
  std::map<std::pair<std::string, ProcessClass>, std::vector<Tenant>> by_host;
  for (SpreadClass& row : spread.classes) {
    const ProcessClass scope = spread.options.by_class ? row.process_class : ProcessClass::Unset;
    for (std::size_t i = 0; i < row.domains.size(); ++i) {
      for (const std::string& id : row.domains[i].groups) {
        const std::string host = lookup(hosts, id);
        if (host.empty() || contains(row.victims, id, &SpreadVictim::id)) continue;
        std::vector<Tenant>& tenants = by_host[{host, scope}];
        if (tenants.empty() || tenants.back().domain != &row.domains[i])
          tenants.push_back({&row.domains[i], i, {}});
        tenants.back().groups.push_back(id);
      }
    }
  }
  for (const auto& [place, tenants] : by_host) {
    const Tenant& keeper = keeper_of(tenants);
    for (const Tenant& tenant : tenants) {
      if (&tenant != &keeper)
        tenant.domain->shares.push_back({place.first, keeper.domain->key, tenant.groups});
    }
  }
}

}  // namespace ballast::fdb
