// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/spread/packing.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

namespace ballast::fdb {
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
                            std::optional<T> PackingMember::*field) {
  if (!contains(members, std::nullopt, field)) return;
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

}  // namespace ballast::fdb
