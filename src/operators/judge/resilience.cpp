// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/resilience.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <functional>

#include <fmt/format.h>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "report/text/words.hpp"

namespace ballast::operators {
namespace {

/// An empty database could grow by any factor.
constexpr double kLargestFactor = 1000;

/// The k largest domains may be too large to fill, and the others must then hold the remaining
/// replicas. The data fits exactly if it does so for every k. `largest` has at least those domains.
double largest_replica(std::vector<double> largest, double total, std::int64_t replicas,
                       std::int64_t per_domain) {
  std::ranges::sort(largest, std::greater<>());
  double size = total / static_cast<double>(replicas);
  for (const double bytes : largest) {
    total -= bytes;
    replicas -= per_domain;
    if (replicas <= 0) break;
    size = std::min(size, total / static_cast<double>(replicas));
  }
  return std::max(0.0, size);
}

std::int64_t whole_bytes(double bytes) { return std::llround(std::clamp(bytes, 0.0, 9e18)); }

}  // namespace

Headroom headroom_on(const std::vector<ReplicaDisk>& disks, std::int64_t replicas,
                     std::int64_t per_domain, double replica_bytes) {
  assert(replicas > 0 && per_domain > 0);
  struct Share {
    double bytes = 0;
    int disks = 0;
  };
  using Shares = std::map<std::string_view, Share>;
  Shares domains;
  std::map<std::string_view, Shares> hosts;
  for (const ReplicaDisk& disk : disks) {
    for (Share* share : {&domains[disk.domain], &hosts[disk.host][disk.domain]})
      *share = {share->bytes + std::max(0.0, disk.bytes), share->disks + 1};
  }
  const auto bytes_of = [](const auto& domain) { return domain.second.bytes; };
  std::vector<std::pair<std::string_view, Share>> ranked(domains.begin(), domains.end());
  std::ranges::stable_sort(ranked, std::greater<>(), bytes_of);
  const double total = sum_of(domains, bytes_of);
  const auto factor_without = [&](const Shares& lost) {
    std::vector<double> largest;
    for (const auto& [name, share] : ranked) {
      if (std::ssize(largest) == replicas + std::ssize(lost)) break;
      largest.push_back(share.bytes - lookup(lost, name).bytes);
    }
    const double size =
        largest_replica(largest, total - sum_of(lost, bytes_of), replicas, per_domain);
    return std::min(kLargestFactor, size / std::max(1.0, replica_bytes));
  };
  Headroom headroom{factor_without({}), factor_without({})};
  for (const auto& host : hosts) {
    const auto emptied = std::ranges::count_if(host.second, [&](const auto& one) {
      return one.second.disks == domains.at(one.first).disks;
    });
    // A single replica has no source to be restored from.
    if (replicas == 1 || (std::ssize(domains) - emptied) * per_domain < replicas) continue;
    headroom.has_spare = true;
    headroom.healed = std::min(headroom.healed, factor_without(host.second));
  }
  return headroom;
}

void limit_headroom(std::optional<Headroom>& headroom, const Headroom& other) {
  const Headroom own = headroom.value_or(other);
  headroom = {std::min(own.intact, other.intact), std::min(own.healed, other.healed),
              own.has_spare || other.has_spare};
}

std::optional<bool> Resilience::survives_zone_loss() const {
  return zone_loss ? std::optional(zone_loss->empty()) : std::nullopt;
}

std::optional<double> Resilience::growth_factor() const {
  return headroom ? std::optional(std::floor(100 * headroom->healed) / 100) : std::nullopt;
}

Resilience weakest_of(const std::vector<Resilience>& components) {
  assert(!components.empty());
  Resilience all = components.front();
  for (const Resilience& one : components) {
    // An absent value compares as the lowest, so one unknown component leaves the whole unknown.
    all.hosts = std::min(all.hosts, one.hosts);
    if (all.survives_zone_loss() != false && one.survives_zone_loss() != true)
      all.zone_loss = one.zone_loss;
    if (one.headroom) limit_headroom(all.headroom, *one.headroom);
    all.data_bytes = std::max(all.data_bytes, one.data_bytes);
    all.fullest = std::max(all.fullest, one.fullest);
    all.is_degraded = all.is_degraded || one.is_degraded;
  }
  return all;
}

std::int64_t tolerated_hosts(const std::map<std::string, std::int64_t>& votes, std::int64_t spare) {
  auto counts = mapped(votes, [](const auto& host) { return host.second; });
  std::ranges::sort(counts, std::greater<>());
  std::int64_t hosts = 0;
  for (const std::int64_t count : counts) {
    spare -= count;
    if (spare < 0) break;
    ++hosts;
  }
  return hosts;
}

Value figures_of(const Resilience& resilience) {
  Value figures = Value::map();
  if (resilience.data_bytes) figures.set("data_bytes", whole_bytes(*resilience.data_bytes));
  if (resilience.fullest)
    figures.set("fullest_disk_percent",
                std::int64_t{std::lround(100 * std::clamp(*resilience.fullest, 0.0, 1.0))});
  if (const auto factor = resilience.growth_factor()) figures.set("growth_factor", *factor);
  if (resilience.hosts) figures.set("host_failures", *resilience.hosts);
  if (const auto survives = resilience.survives_zone_loss())
    figures.set("survives_zone_loss", *survives);
  return figures;
}

std::string survival_text(const Resilience& resilience) {
  if (!resilience.hosts) return "";
  if (*resilience.hosts == 0)
    return resilience.is_degraded ? "no further host failure" : "no host failure";
  std::string text = "the loss of any " + counted(*resilience.hosts, "host");
  if (!resilience.zone_loss) return text;
  return text + (resilience.zone_loss->empty() ? ", or of an availability zone"
                                               : ", but not of an availability zone");
}

std::string growth_text(const Resilience& resilience) {
  if (!resilience.headroom) return "";
  const double factor = resilience.growth_factor().value_or(0);
  const bool has_spare = resilience.headroom->has_spare;
  if (resilience.headroom->intact <= 0) return "too few fault domains are up to hold all replicas";
  if (factor < 1) {
    return has_spare ? "the disks lack the space to restore the replicas of a failed host"
                     : "the disks are too full already";
  }
  return fmt::format(
      "the data can grow to {}{} times its size before {}",
      factor >= kLargestFactor ? "more than " : "", factor,
      has_spare
          ? "the replicas of a failed host no longer fit"
          : "the disks are too full; no other host can take over the replicas of a failed one");
}

}  // namespace ballast::operators
