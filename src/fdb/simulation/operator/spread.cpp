// SPDX-License-Identifier: BSD-2-Clause
// Spreading processes over zones and logical fault domains.
#include "fdb/simulation/operator/spread.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <map>
#include <numeric>
#include <set>
#include <span>
#include <string_view>
#include <tuple>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"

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

namespace {

struct Field {
  std::string Candidate::* value;
  int limit;
  int hard;
  std::map<std::string, int> taken;
};

std::vector<Field> fields_to_spread(const ChooseRules& rules, int count) {
  std::vector<Field> fields = {
      {&Candidate::zone, 1, rules.limits.zone.value_or(count), {}},
      {&Candidate::data_center, 1, rules.limits.data_center.value_or(count), {}}};
  if (rules.uses_data_hall) {
    fields.push_back({&Candidate::data_hall, 1, rules.limits.data_hall.value_or(count), {}});
  }
  return fields;
}

bool fits(const std::vector<Field>& fields, const Candidate& candidate) {
  return std::all_of(fields.begin(), fields.end(), [&](const Field& field) {
    const auto found = field.taken.find(candidate.*field.value);
    return found == field.taken.end() || found->second < field.limit;
  });
}

bool raise_a_limit(std::vector<Field>& fields) {
  const auto field =
      std::find_if(fields.rbegin(), fields.rend(), [](const Field& f) { return f.limit < f.hard; });
  if (field != fields.rend()) ++field->limit;
  return field != fields.rend();
}

}  // namespace

Result<std::vector<std::size_t>> choose(const std::vector<Candidate>& candidates, int count,
                                        const ChooseRules& rules) {
  std::vector<std::size_t> order(candidates.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  const std::string& primary = rules.primary_data_center;
  std::ranges::stable_sort(order, {}, [&](std::size_t i) {
    const Candidate& one = candidates[i];
    const bool is_elsewhere = !primary.empty() && one.data_center != primary;
    return std::tuple(is_elsewhere, -std::int64_t{one.priority}, std::string_view(one.id));
  });
  std::vector<Field> fields = fields_to_spread(rules, count);
  std::vector<std::size_t> chosen;
  const auto wanted = static_cast<std::size_t>(std::max(0, count));
  std::vector<bool> used(candidates.size(), false);
  while (chosen.size() < wanted) {
    const std::size_t before = chosen.size();
    for (const std::size_t i : order) {
      if (chosen.size() == wanted) break;
      if (used[i] || !fits(fields, candidates[i])) continue;
      used[i] = true;
      for (Field& field : fields) ++field.taken[candidates[i].*field.value];
      chosen.push_back(i);
    }
    if (chosen.size() == before && !raise_a_limit(fields)) {
      return fail(
          fmt::format("Could only select {} processes, but {} are required", chosen.size(), count));
    }
  }
  return chosen;
}

// Hosts of domains, and what they mean for the rounds of an operation on every pod.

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

namespace {

/// Should `a` leave before `b`? Both are in the same domain.
bool leaves_before(const PackingMember& a, const PackingMember& b) {
  if (a.wants_replacement != b.wants_replacement) return a.wants_replacement;
  if (a.is_coordinator != b.is_coordinator) return !a.is_coordinator;
  if (a.stored_bytes && b.stored_bytes && *a.stored_bytes != *b.stored_bytes) {
    return *a.stored_bytes < *b.stored_bytes;
  }
  if (a.created && b.created && *a.created != *b.created) return *a.created > *b.created;
  return a.number != b.number ? a.number > b.number : a.id > b.id;
}

/// An unknown size or age equals every other. That is no order unless it is unknown for all.
template <class T>
void forget_unless_complete(std::vector<PackingMember>& members,
                            std::optional<T> PackingMember::* field) {
  if (!contains(members, std::optional<T>(), field)) return;
  for (PackingMember& member : members) (member.*field).reset();
}

}  // namespace

std::string_view code(PackingReason reason) {
  constexpr auto kCodes =
      std::to_array<std::string_view>({"fault-domain-dropped", "fault-domain-unbound",
                                       "fault-domain-over-max", "fault-domain-rebalance"});
  return kCodes.at(static_cast<std::size_t>(reason));
}

std::vector<PackingVictim> packing_victims(const std::vector<PackingMember>& members, int wanted,
                                           int domains) {
  std::vector<PackingMember> compared = members;
  forget_unless_complete(compared, &PackingMember::stored_bytes);
  forget_unless_complete(compared, &PackingMember::created);
  std::vector<PackingVictim> victims;
  std::vector<std::vector<PackingMember>> bins(static_cast<std::size_t>(domains));
  for (PackingMember& member : compared) {
    if (member.domain && *member.domain < domains) {
      bins[static_cast<std::size_t>(*member.domain)].push_back(std::move(member));
    } else {
      victims.push_back(
          {member.id, member.domain ? PackingReason::Dropped : PackingReason::Unbound});
    }
  }
  const auto load = [](const auto& bin) { return static_cast<int>(bin.size()); };
  // Of equally full domains, the one with the highest index gives up a group.
  const auto fullest = [&] {
    return std::ranges::max_element(bins.rbegin(), bins.rend(), {}, load);
  };
  const auto take_from = [&](std::vector<PackingMember>& bin, PackingReason reason) {
    const auto victim = std::ranges::min_element(bin, leaves_before);
    victims.push_back({victim->id, reason});
    bin.erase(victim);
  };
  wanted = std::max(0, wanted);
  const int minimum = wanted / domains;
  const int maximum = (wanted + domains - 1) / domains;
  while (load(*fullest()) > maximum) take_from(*fullest(), PackingReason::OverMaximum);
  const auto shortfall = [&](const auto& bin) { return std::max(0, minimum - load(bin)); };
  // The new groups that are still to come cannot fill every domain.
  while (sum_of(bins, shortfall) > std::max(0, wanted - sum_of(bins, load)) &&
         load(*fullest()) > minimum)
    take_from(*fullest(), PackingReason::Rebalance);
  return victims;
}

std::vector<int> packing_places(std::vector<int> occupied, int count) {
  std::vector<int> places;
  if (occupied.empty()) return places;
  for (int i = 0; i < count; ++i) {
    const auto emptiest = std::min_element(occupied.begin(), occupied.end());
    ++*emptiest;
    places.push_back(static_cast<int>(emptiest - occupied.begin()));
  }
  return places;
}

std::string domain_key(ProcessClass c, int domain) {
  return std::string(name(c)) + "-" + std::to_string(domain);
}

std::optional<int> domain_of_key(ProcessClass c, std::string_view key) {
  const std::string_view front = name(c);
  if (!key.starts_with(front) || !key.substr(front.size()).starts_with('-')) return std::nullopt;
  return parse_count<int>(key.substr(front.size() + 1));
}

namespace {

constexpr std::string_view kHostname = "kubernetes.io/hostname";

/// Different physical domains that the anti-affinity asks for.
int needed_places(const Spread& spread) {
  int places = 0;
  for (const SpreadClass& row : spread.classes) {
    const int needed = std::min(spread.options.domains, row.wanted);
    places = spread.options.by_class ? std::max(places, needed) : places + needed;
  }
  return places;
}

void warn_of_tolerance(Spread& spread, const ClusterSpec& desired) {
  const Redundancy redundancy = desired.redundancy();
  if (std::string text = domain_shortage(redundancy, spread.options.domains); !text.empty())
    spread.warnings.push_back({"zone-shortage", false, std::move(text)});
  int zones = 0;
  for (const SpreadClass& row : spread.classes) {
    if (!desired.is_eligible_coordinator(row.process_class)) continue;
    zones += static_cast<int>(
        std::ranges::count_if(row.domains, [](const auto& d) { return d.after > 0; }));
  }
  const int needed = coordinator_count(redundancy, desired.database.usable_regions);
  if (zones < needed) {
    spread.warnings.push_back(
        {"zone-shortage", false,
         fmt::format("the coordinators need {} zones, but the eligible classes will have only {}",
                     needed, zones)});
  }
}

void warn_of_places(Spread& spread, const Cluster& cluster) {
  const int needed = needed_places(spread);
  const int nodes = cluster.given.nodes ? static_cast<int>(cluster.node_taints.size()) : 0;
  if (cluster.given.nodes && nodes > 0 && nodes < needed && spread.topology_key == kHostname) {
    spread.warnings.push_back(
        {"zone-shortage", spread.options.is_required,
         fmt::format("the anti-affinity needs {} hosts ({}), but the cluster has only {}", needed,
                     spread.options.by_class ? "for the largest class" : "for all classes together",
                     counted(std::int64_t{nodes}, "node"))});
  }
  if (spread.options.by_class && spread.classes.size() > 1) {
    spread.warnings.push_back({"domain-shares-host", false,
                               "with scope class, domains of different classes may share a host, "
                               "and so may coordinators in different zones"});
  }
  if (spread.options.is_required && spread.topology_key != kHostname) {
    spread.warnings.push_back(
        {"required-anti-affinity", false,
         fmt::format("required anti-affinity on {} is rejected if the admission plugin "
                     "LimitPodHardAntiAffinityTopology is enabled",
                     spread.topology_key)});
  }
}

void warn_of_shared_hosts(Spread& spread) {
  for (const SpreadClass& row : spread.classes) {
    for (const SpreadDomain& domain : row.domains) {
      for (const SharedHost& share : domain.shares) {
        spread.warnings.push_back(
            {"domain-shares-host", spread.options.is_required,
             fmt::format(
                 "{} runs pods of {} and {}, so its failure affects two zones at once; move {}",
                 share.host, share.with, domain.key, fmt::join(share.groups, ", "))});
      }
    }
  }
}

}  // namespace

std::string domain_shortage(const Redundancy& redundancy, int domains) {
  if (domains >= redundancy.minimum_domains + redundancy.fault_tolerance) return {};
  return fmt::format(
      "{} fault domains are fewer than the minimum of {} plus the fault tolerance of {}. "
      "After the loss of one domain, the data cannot be fully replicated again",
      domains, redundancy.minimum_domains, redundancy.fault_tolerance);
}

void add_warnings(Spread& spread, const Cluster& cluster, const ClusterSpec& desired) {
  warn_of_tolerance(spread, desired);
  warn_of_places(spread, cluster);
  warn_of_shared_hosts(spread);
}

}  // namespace ballast::fdb
