// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "ballast/fdb/search/spread/parts.hpp"

namespace ballast::fdb {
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
         fmt::format("the anti-affinity needs {} hosts ({}), but there are only {} nodes", needed,
                     spread.options.by_class ? "for the largest class" : "for all classes together",
                     nodes)});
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
