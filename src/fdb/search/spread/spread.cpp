// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/spread/spread.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <span>

#include "ballast/core/find.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/model/identity.hpp"
#include "ballast/fdb/model/reserved_ids.hpp"
#include "ballast/fdb/search/spread/parts.hpp"

namespace ballast::fdb {
namespace {

using Groups = std::vector<const ProcessGroup*>;

void add_domains(SpreadClass& row, const Groups& groups, int wanted_domains) {
  std::map<int, SpreadDomain> domains;
  for (int z = 0; z < wanted_domains; ++z) domains.try_emplace(z);
  for (const ProcessGroup* group : groups) {
    const auto z = bound_domain(*group);
    (z ? domains[*z].groups : row.unbound).push_back(group->id);
    if (z && !host_of(*group).empty()) append_once(domains[*z].hosts, host_of(*group));
  }
  for (auto& [z, domain] : domains) {
    domain.key = domain_key(row.process_class, z);
    domain.before = static_cast<int>(domain.groups.size());
    std::ranges::sort(domain.hosts);
    row.domains.push_back(std::move(domain));
  }
}

void add_victims(SpreadClass& row, const Groups& groups, int domains) {
  const auto members = mapped(
      groups, [](const auto* group) { return packing_member(*group, bound_domain(*group)); });
  for (const PackingVictim& victim : packing_victims(members, row.wanted, domains)) {
    const auto it = std::ranges::find(groups, victim.id, &ProcessGroup::id);
    const auto from = bound_domain(**it);
    row.victims.push_back({victim.id, from ? domain_key(row.process_class, *from) : std::string(),
                           victim.reason, (*it)->stored_bytes()});
  }
}

void add_newcomers(SpreadClass& row, const Cluster& cluster, const ClusterSpec& spec, int domains) {
  const ProcessClass c = row.process_class;
  const auto wanted_domains = std::span(row.domains).first(static_cast<std::size_t>(domains));
  std::vector<int> occupied = mapped(wanted_domains, [&](const SpreadDomain& domain) {
    const auto leaving = std::ranges::count(row.victims, domain.key, &SpreadVictim::from);
    return domain.before - static_cast<int>(leaving);
  });
  const int staying = sum_of(occupied);
  const std::set<int> taken = taken_numbers(cluster.groups, c);
  int number = 0;
  for (const int z : packing_places(occupied, row.wanted - staying)) {
    ++occupied[static_cast<std::size_t>(z)];
    number = next_free_number(number, c, taken, cluster, spec, cluster.database);
    row.newcomers.push_back({group_id(spec.group_prefix, c, number), domain_key(c, z)});
  }
  row.shrink = std::max(0, staying - row.wanted);
  for (int i = 0; i < row.shrink; ++i) {
    // Fullest, of equals the highest index, as for a replacement.
    --*std::max_element(occupied.rbegin(), occupied.rend());
  }
  for (std::size_t z = 0; z < occupied.size(); ++z) row.domains[z].after = occupied[z];
}

SpreadClass spread_class(const Cluster& cluster, const ClusterSpec& desired, ProcessClass c,
                         int wanted, int domains) {
  SpreadClass row;
  row.process_class = c;
  row.wanted = wanted;
  row.minimum = wanted / domains;
  row.maximum = (wanted + domains - 1) / domains;
  Groups groups;
  for (const ProcessGroup& group : cluster.groups) {
    if (group.process_class != c) continue;
    if (group.is_marked()) {
      row.marked.push_back(group.id);
    } else {
      groups.push_back(&group);
    }
  }
  add_domains(row, groups, domains);
  add_victims(row, groups, domains);
  add_newcomers(row, cluster, desired, domains);
  add_rounds(row, groups, desired.automation, cluster.given.pods);
  return row;
}

}  // namespace

int SpreadClass::present() const {
  return static_cast<int>(unbound.size()) + sum_of(domains, &SpreadDomain::before);
}

int Spread::replacements() const {
  return sum_of(classes, [](const auto& row) { return static_cast<int>(row.victims.size()); });
}

std::optional<std::int64_t> Spread::bytes() const {
  std::int64_t sum = 0;
  for (const SpreadClass& row : classes) {
    if (row.process_class != ProcessClass::Storage) continue;
    for (const SpreadVictim& victim : row.victims) {
      if (!victim.stored_bytes) return std::nullopt;
      sum += *victim.stored_bytes;
    }
  }
  return sum;
}

PackingMember packing_member(const ProcessGroup& group, std::optional<int> domain) {
  return {.id = group.id,
          .number = group.number,
          .domain = domain,
          .wants_replacement = std::ranges::any_of(group.conditions.list(), triggers_replacement),
          .is_coordinator = group.is_coordinator(),
          .stored_bytes = group.stored_bytes(),
          .created = group.pod ? group.pod->created : std::nullopt};
}

std::optional<int> bound_domain(const ProcessGroup& group) {
  if (group.pod) {
    if (const auto domain = domain_of_key(group.process_class, group.pod->distribution_key))
      return domain;
  }
  return domain_of_key(group.process_class, group.fault_domain);
}

const std::string& host_of(const ProcessGroup& group) {
  static const std::string kNone;
  return group.pod && !group.pod->is_assumed ? group.pod->node : kNone;
}

Spread plan_spread(const Cluster& cluster, const ClusterSpec& desired,
                   const SpreadOptions& options) {
  Spread spread;
  spread.options = options;
  spread.topology_key = desired.fault_domain.key;
  spread.removal_mode = desired.automation.removal_mode;
  spread.deletion_mode = desired.automation.deletion_mode;
  spread.wait_between_removals_seconds = desired.automation.wait_between_removals_seconds;
  spread.hosts_known = cluster.given.pods;
  const PerClass<int> wanted = wanted_pods(desired);
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const ProcessClass c = class_at(i);
    if (wanted[i] == 0 && !contains(cluster.groups, c, &ProcessGroup::process_class)) continue;
    spread.classes.push_back(spread_class(cluster, desired, c, wanted[i], options.domains));
  }
  add_shared_hosts(spread, cluster);
  add_warnings(spread, cluster, desired);
  return spread;
}

std::string spread_refusal(const ClusterSpec& desired, int domains) {
  const std::string& key = desired.fault_domain.key;
  if (domains < 1) return fmt::format("{} fault domains: expected at least 1", domains);
  if (key == "foundationdb.org/none" || key == "foundationdb.org/kubernetes-cluster") {
    return fmt::format("faultDomain.key {} defines the zone itself: expected a topology key", key);
  }
  const int minimum = desired.redundancy().minimum_domains;
  if (domains >= minimum) return {};
  const std::string& mode = desired.database.redundancy_mode;
  return fmt::format("too few fault domains ({}): at least {} are needed for redundancy mode {}",
                     domains, minimum, mode.empty() ? "double" : mode);
}

}  // namespace ballast::fdb
