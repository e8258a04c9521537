// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/failover/restarts.hpp"

#include <algorithm>
#include <cassert>
#include <deque>
#include <limits>
#include <map>
#include <set>
#include <tuple>

#include "core/collect.hpp"
#include "core/random.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/tags.hpp"

namespace ballast::ganeti {

bool is_suitable_host(const Cluster& cluster, const State& state, InstanceId id, NodeId target) {
  const Instance& instance = cluster[id];
  const Node& node = cluster[target];
  const Placement& now = state[id];
  if (node.is_offline) return false;
  if (!instance.rules.empty() &&
      check_pins(cluster, {id, &instance, now, after(now, failover_to(instance, target))}))
    return false;
  if (has_secondary(instance.disk_template)) return target == now.secondary;
  if (mirroring_of(instance.disk_template) == Mirroring::None || node.takes_nothing) return false;
  return !cluster.has_storage || std::ranges::all_of(instance.disks, [&](const Disk& disk) {
    if (disk.unit.is_none()) return true;
    const StorageUnit* unit = find_unit(node, disk.unit);
    if (unit == nullptr || unit->is_forbidden) return false;
    const Capacity& space = state[target].capacity(unit->capacity);
    return space.is_shared || space.free_mib >= disk.taken_mib;
  });
}

namespace {

/// An assignment of instances to nodes, which may overfill them.
class Seating {
 public:
  struct Guest;
  struct Host {
    NodeId node;
    std::int64_t free_mib = 0;
    std::vector<Guest*> natives{};  ///< that may migrate, wherever they are now
    std::vector<Guest*> arrivals{};
  };
  /// An instance, with those that a rule keeps together with it.
  struct Guest {
    std::vector<InstanceId> ids;
    std::int64_t mib = 0;
    std::int64_t optional_mib = 0;  ///< maxmem less minmem
    std::vector<RuleId> apart{};
    Host* home = nullptr;    ///< none: it is down
    Host* mirror = nullptr;  ///< none: it is on shared storage
    Host* at = nullptr;
    std::int64_t tabu_until = 0;
  };
  using Seat = std::pair<Guest*, Host*>;

  std::vector<Host*> hosts;  ///< those of the outage
  std::vector<Guest*> down;
  std::vector<Guest*> migrated;
  bool uses_minmem = false;

  Seating(const Cluster& cluster, const State& state, const Outage& outage)
      : cluster_(cluster), state_(state), outage_(outage) {
    hosts = mapped(outage.hosts, [&](NodeId node) { return host_of(node); });
    std::set<InstanceId> seen;
    for (const InstanceId id : outage.down) {
      if (seen.contains(id)) continue;
      down.push_back(
          add(cluster[id].rules.empty() ? std::vector{id} : companions_of(cluster, state, id)));
      seen.insert(down.back()->ids.begin(), down.back()->ids.end());
    }
  }

  void allow_migrations() {
    for (const InstanceId id : outage_.migratable) {
      Guest* guest = add({id});
      guest->optional_mib = 0;
      guest->at = guest->home = host_of(state_[id].primary);
      guest->home->natives.push_back(guest);
    }
  }

  [[nodiscard]] std::span<Host* const> hosts_for(const Guest& guest) const {
    return guest.mirror == nullptr ? std::span(hosts) : std::span(&guest.mirror, 1);
  }

  /// The conditions that do not depend on where the other guests are.
  [[nodiscard]] bool admits(const Host& host, const Guest& guest) const {
    if (&host == guest.home) return true;
    if (guest.home != nullptr && check_migration(cluster_, guest.home->node, host.node))
      return false;
    return std::ranges::all_of(guest.ids, [&](InstanceId id) { return can_run(id, host.node); });
  }

  void put(Guest& guest, Host* host) {
    count(guest, -1);
    if (guest.at != guest.home && guest.at != nullptr) std::erase(guest.at->arrivals, &guest);
    if (guest.home != nullptr && guest.at == guest.home) migrated.push_back(&guest);
    if (guest.home != nullptr && host == guest.home) std::erase(migrated, &guest);
    guest.at = host;
    if (host != guest.home && host != nullptr) host->arrivals.push_back(&guest);
    count(guest, 1);
  }

  /// Ganeti gives a starting instance all free memory up to its maxmem. So only the last one on a
  /// node can do with less, and it leaves no reserve.
  [[nodiscard]] std::int64_t optional_mib(const Guest& guest, const Host& host) const {
    return uses_minmem && cluster_[host.node].memory_reserve == 0 ? guest.optional_mib : 0;
  }

  /// The MiB that the arrivals lack. One that breaks a rule lacks all its memory.
  std::int64_t excess(const Host& host) {
    std::int64_t optional = -1;
    std::int64_t clashing = 0;
    for (const Guest* guest : host.arrivals) {
      if (guest->mib > 0) optional = std::max(optional, optional_mib(*guest, host));
      for (const RuleId rule : guest->apart) {
        const auto& domain = cluster_.rules[rule].domain;
        const std::int32_t place = domain[host.node.index()];
        if (place >= 0 && place != domain[origin(*guest).index()] && members(rule, host.node) > 1)
          clashing += guest->mib + 1;
      }
    }
    return clashing + (optional < 0 ? 0 : std::max<std::int64_t>(0, -host.free_mib - optional));
  }

  /// By how much the excess of the host grows if the guest comes.
  std::int64_t added_excess(Guest& guest, Host& host) {
    Host* const from = guest.at;
    const std::int64_t before = excess(host);
    put(guest, &host);
    const std::int64_t added = excess(host) - before;
    put(guest, from);
    return added;
  }

  /// Orders the hosts that have room: by the soft limits, and then by their free memory.
  [[nodiscard]] auto strain(const Guest& guest, const Host& host) const {
    const InstanceId id = guest.ids.front();
    const Instance& instance = cluster_[id];
    const Node& node = cluster_[host.node];
    const NodeState& now = state_[host.node];
    std::int64_t vcpus = now.used_cpu + instance.vcpus;
    std::int64_t broken = location_deficit(instance, node);
    for (const TagId tag : instance.exclusion_tags) broken += primaries_with(now, tag);
    for (const Guest* other : host.arrivals) {
      const Instance& arrived = cluster_[other->ids.front()];
      vcpus += arrived.vcpus;
      for (const TagId tag : instance.exclusion_tags)
        broken += std::ranges::count(arrived.exclusion_tags, tag);
    }
    const std::int64_t spare_mib = host.free_mib - guest.mib - now.reserved_mem;
    if (spare_mib <= 0) ++broken;
    if (static_cast<double>(vcpus) > node.vcpu_ratio * node.total_cpu) ++broken;
    const Relocation change{id, &instance, state_[id], {host.node, {}, 0}};
    const double penalty =
        instance.rules.empty() ? 0 : price_change(cluster_, change, view_of(state_));
    return std::tuple(broken, penalty, -spare_mib);
  }

  /// How many exclusion tags of the guest another instance on the host has.
  [[nodiscard]] std::int64_t conflicts(const Guest& guest, const Host& host) const {
    std::int64_t count = 0;
    for (const InstanceId id : guest.ids) {
      for (const TagId tag : cluster_[id].exclusion_tags) {
        const auto tagged = [&](const Guest* other) {
          return std::ranges::count_if(other->ids, [&](InstanceId one) {
            return contains(cluster_[one].exclusion_tags, tag);
          });
        };
        std::int64_t others =
            primaries_with(state_[host.node], tag) + sum_of(host.arrivals, tagged);
        for (const Guest* gone : migrated) others -= gone->home == &host ? tagged(gone) : 0;
        if (others > (guest.at == &host ? tagged(&guest) : 0)) ++count;
      }
    }
    return count;
  }

  /// Adopts the seats, and returns the exclusion conflicts that they add.
  std::int64_t added_conflicts(const std::vector<Seat>& order) {
    adopt({});
    std::int64_t count = 0;
    for (const auto& [guest, host] : order) {
      count += conflicts(*guest, *host);
      if (guest->home != nullptr) count -= conflicts(*guest, *guest->home);
      put(*guest, host);
    }
    return count;
  }

  /// An upper bound on the memory that the guests which are down can get.
  [[nodiscard]] std::int64_t capacity_mib() const {
    return sum_of(by_node_, [&](const auto& entry) {
      return std::max<std::int64_t>(0, usable_mib(cluster_, state_, entry.first));
    });
  }

  /// False if the guest would not fit even if all others made way.
  [[nodiscard]] bool could_fit(const Guest& guest, const Host& host) const {
    const std::int64_t most_mib =
        host.free_mib + sum_of(host.arrivals, &Guest::mib) + sum_of(host.natives, &Guest::mib);
    return guest.mib - optional_mib(guest, host) <= most_mib && admits(host, guest);
  }

  /// The guests that are not at home, the migrated ones first.
  [[nodiscard]] std::vector<Seat> seats() const {
    std::vector<Seat> all;
    for (const auto* guests : {&migrated, &down}) {
      for (Guest* guest : *guests) {
        if (guest->at != nullptr) all.emplace_back(guest, guest->at);
      }
    }
    return all;
  }

  /// Sends everybody home, and then seats these. Returns whether each had room when it came.
  bool adopt(const std::vector<Seat>& order) {
    for (const auto& [guest, host] : seats()) put(*guest, guest->home);
    bool is_valid = true;
    for (const auto& [guest, host] : order) {
      put(*guest, host);
      is_valid = is_valid && excess(*host) == 0;
    }
    return is_valid;
  }

 private:
  Host* host_of(NodeId node) {
    return &by_node_.try_emplace(node, Host{node, usable_mib(cluster_, state_, node)})
                .first->second;
  }

  Guest* add(std::vector<InstanceId> ids) {
    Guest& guest = guests_.emplace_back(Guest{std::move(ids)});
    for (const InstanceId id : guest.ids) {
      const Instance& one = cluster_[id];
      if (one.uses_memory()) {
        guest.mib += one.memory_mib;
        guest.optional_mib = one.memory_mib - one.start_memory_mib();
      }
      if (has_secondary(one.disk_template) && !state_[id].secondary.is_none())
        guest.mirror = host_of(state_[id].secondary);
      for (const RuleId rule : one.rules) {
        if (cluster_.rules[rule].kind == RuleKind::Apart && !cluster_.rules[rule].price)
          guest.apart.push_back(rule);
      }
    }
    return &guest;
  }

  [[nodiscard]] bool can_run(InstanceId id, NodeId target) const {
    return target != state_[id].primary && (!outage_.may_use || outage_.may_use(id, target)) &&
           is_suitable_host(cluster_, state_, id, target);
  }

  [[nodiscard]] NodeId origin(const Guest& guest) const {
    return state_[guest.ids.front()].primary;
  }

  std::int64_t& members(RuleId rule, NodeId node) {
    const auto [entry, is_new] =
        members_.try_emplace({rule, cluster_.rules[rule].domain[node.index()]});
    if (is_new) entry->second = others_of_rule(cluster_, rule, node, false, view_of(state_));
    return entry->second;
  }

  void count(const Guest& guest, std::int64_t sign) {
    if (guest.at != nullptr) guest.at->free_mib -= sign * guest.mib;
    for (const RuleId rule : guest.apart)
      members(rule, guest.at == nullptr ? origin(guest) : guest.at->node) += sign;
  }

  const Cluster& cluster_;
  const State& state_;
  const Outage& outage_;
  std::map<NodeId, Host> by_node_;
  std::deque<Guest> guests_;
  std::map<std::pair<RuleId, std::int32_t>, std::int64_t> members_;  ///< by rule and place
};

/// Packs greedily. Then it forces in one more instance at a time, and a tabu search removes the
/// excess. Migrations and then minmem are allowed only for what does not fit without them.
class RestartSearch {
  using Guest = Seating::Guest;
  using Host = Seating::Host;
  using Seat = Seating::Seat;

 public:
  RestartSearch(Seating& seating, const Outage& outage) : seating_(seating), outage_(outage) {}

  std::vector<Seat> run() {
    std::vector<Guest*>& down = seating_.down;
    // The largest first pack best, but if some stay down, the smallest first may start more.
    std::ranges::stable_sort(down, {}, [](const Guest* guest) {
      return guest->mirror == nullptr ? std::pair(1, -guest->mib) : std::pair(0, guest->mib);
    });
    best_ = pack();
    if (best_.size() == down.size()) {
      separate();
      return best_;
    }
    if (outage_.needs_all && sum_of(down, &Guest::mib) > seating_.capacity_mib()) return best_;
    std::ranges::stable_sort(down, {}, &Guest::mib);
    if (auto other = pack(); other.size() > best_.size()) best_ = std::move(other);
    seating_.adopt(best_);
    if (!std::ranges::all_of(down, &Guest::mirror))
      grow(std::min(outage_.patience, kPackingPatience));
    seating_.allow_migrations();
    if (!outage_.migratable.empty()) grow(outage_.patience);
    shorten(0);
    separate();
    seating_.uses_minmem = outage_.uses_minmem && sum_of(down, &Guest::optional_mib) > 0;
    if (seating_.uses_minmem) {
      // The migrations so far give instances their full memory, which minmem must not replace.
      const std::size_t needed = seating_.migrated.size();
      best_ = pack(best_);
      grow(outage_.patience);
      shorten(needed);
    }
    return starts_first();
  }

 private:
  static constexpr std::int64_t kPackingPatience = 200'000;
  static constexpr std::size_t kMostTargets = 16;
  static constexpr std::size_t kAnyNumber = std::numeric_limits<std::size_t>::max();

  /// Adds to `seats` the best host with room for each guest that is still down.
  std::vector<Seat> pack(std::vector<Seat> seats = {}) {
    seating_.adopt(seats);
    for (Guest* guest : seating_.down) {
      if (guest->at != nullptr) continue;
      Host* best = nullptr;
      decltype(seating_.strain(*guest, *best)) least;
      for (Host* host : seating_.hosts_for(*guest)) {
        if (guest->mib > 0 && guest->mib - guest->optional_mib > host->free_mib) continue;
        const auto strain = seating_.strain(*guest, *host);
        if ((best != nullptr && strain >= least) || !seating_.admits(*host, *guest) ||
            seating_.added_excess(*guest, *host) > 0)
          continue;
        best = host;
        least = strain;
      }
      seating_.put(*guest, best);
      if (best != nullptr) seats.emplace_back(guest, best);
    }
    return seats;
  }

  void grow(std::int64_t patience) {
    hopeful_ = filtered(seating_.down, [&](const Guest* guest) {
      return guest->at != nullptr ||
             std::ranges::any_of(seating_.hosts_for(*guest), [&](const Host* host) {
               return seating_.could_fit(*guest, *host);
             });
    });
    const std::size_t least_waiting = least_left_down();
    if (outage_.needs_all && hopeful_.size() < seating_.down.size()) return;
    const std::int64_t end = work_ + 3 * patience;
    std::size_t attempt = 0;
    for (std::int64_t progress = work_; work_ < std::min(end, progress + patience); ++attempt) {
      const std::vector<Guest*> left = waiting();
      if (left.size() <= least_waiting) return;
      Guest& guest = *left[attempt % left.size()];
      Shift entry;
      weights_.clear();
      consider(guest, 0, kAnyNumber, entry);
      if (entry.to == nullptr) continue;
      seating_.put(guest, entry.to);
      if (settle(kAnyNumber)) progress = work_;
    }
  }

  /// How many of the hopeful guests stay down even if the free memory of all nodes is pooled.
  [[nodiscard]] std::size_t least_left_down() const {
    auto needs = mapped(hopeful_, [&](const Guest* guest) {
      return guest->mib - (seating_.uses_minmem ? guest->optional_mib : 0);
    });
    std::ranges::sort(needs, std::greater{});
    for (std::int64_t left = seating_.capacity_mib(); !needs.empty() && needs.back() <= left;
         needs.pop_back())
      left -= needs.back();
    return needs.size();
  }

  /// Takes some migrations back, and looks for a way with fewer, down to `enough`.
  void shorten(std::size_t enough) {
    for (const std::int64_t end = work_ + outage_.patience / 2;
         work_ < end && seating_.migrated.size() > enough;) {
      std::vector<Guest*> undone = seating_.migrated;
      const std::size_t count = undone.size();
      random_.shuffle(undone);
      undone.resize(1 + random_.index(1 + random_.index(count)));
      for (Guest* guest : undone) seating_.put(*guest, guest->home);
      settle(count - random_.index(2));
    }
  }

  /// Forces one guest at a time onto another host, and keeps the result unless it has more
  /// exclusion conflicts. As many instances start, and no more migrate.
  void separate() {
    if (!outage_.avoids_conflicts) return;
    std::vector<Seat> result = best_;
    std::int64_t least = seating_.added_conflicts(best_);
    const std::size_t migrations = seating_.migrated.size();
    is_separating_ = true;
    for (const std::int64_t end = work_ + kPackingPatience; least > 0 && work_ < end;) {
      work_ += std::ssize(best_);
      const std::vector<Seat> before = best_;
      Guest& guest = *before[random_.index(before.size())].first;
      const auto hosts = seating_.hosts_for(guest);
      Host* host = hosts[random_.index(hosts.size())];
      if (host == guest.at) host = guest.home;
      if (host == nullptr || !seating_.admits(*host, guest)) continue;
      seating_.put(guest, host);
      guest.tabu_until = clock_ + 8;
      if (!settle(migrations)) continue;
      const std::int64_t conflicts = seating_.added_conflicts(best_);
      if (conflicts < least) result = best_;
      if (conflicts > least) seating_.adopt(best_ = before);
      least = std::min(least, conflicts);
    }
    is_separating_ = false;
    seating_.adopt(best_ = result);
  }

  [[nodiscard]] std::vector<Guest*> waiting() const {
    return filtered(hopeful_, [](const Guest* guest) { return guest->at == nullptr; });
  }

  struct Shift {
    double cost = std::numeric_limits<double>::infinity();
    Guest* guest = nullptr;
    Host* to = nullptr;
    Guest* replaced = nullptr;  ///< stays down instead
  };

  /// Updates `best` with the guest's moves, each of which also gains `relief`.
  void consider(Guest& guest, double relief, std::size_t most_migrations, Shift& best) {
    const bool adds_migration = guest.home != nullptr && guest.at == guest.home;
    if (adds_migration && seating_.migrated.size() >= most_migrations) return;
    const auto offer = [&](Host* host) {
      ++work_;
      if (host == nullptr || host == guest.at || !seating_.admits(*host, guest)) return;
      const std::int64_t conflicts = is_separating_ ? seating_.conflicts(guest, *host) : 0;
      const auto added =
          static_cast<double>(seating_.added_excess(guest, *host) + conflicts * guest.mib);
      // The fractions of a MiB break ties, against a further migration.
      const double cost = lookup(weights_, host->node, 1) * added - relief +
                          (random_.unit() + (adds_migration ? 1 : 0)) / 2;
      if (cost < best.cost) best = {cost, &guest, host};
    };
    offer(guest.home);
    const auto hosts = seating_.hosts_for(guest);
    for (std::size_t i = 0; i < std::min(hosts.size(), kMostTargets); ++i)
      offer(hosts[hosts.size() > kMostTargets ? random_.index(hosts.size()) : i]);
  }

  Shift best_shift(Host& host, std::size_t most_migrations) {
    std::vector<Guest*> guests = host.arrivals;
    append_all(guests, host.natives);
    const std::vector<Guest*> left = waiting();
    const std::int64_t before = seating_.excess(host);
    Shift best;
    for (Guest* guest : guests) {
      if (guest->at != &host || guest->tabu_until > clock_ || random_.index(8) == 0) continue;
      seating_.put(*guest, nullptr);
      const double relief =
          lookup(weights_, host.node, 1) * static_cast<double>(before - seating_.excess(host));
      if (guest->home == nullptr && !left.empty()) {
        Guest& other = *left[random_.index(left.size())];
        const double cost = best.cost;
        if (other.tabu_until <= clock_ && other.ids.size() >= guest->ids.size())
          consider(other, relief, most_migrations, best);
        if (best.cost < cost) best.replaced = guest;
      }
      seating_.put(*guest, &host);
      consider(*guest, relief, most_migrations, best);
    }
    return best;
  }

  /// Shifts guests off overfull hosts. The result becomes `best_`, or else `best_` is restored.
  bool settle(std::size_t most_migrations) {
    weights_.clear();
    // Most attempts are short, because they find the short chains.
    const std::size_t doublings = random_.index(1 + random_.index(8));
    for (const std::int64_t end = clock_ + (std::int64_t{8} << doublings); clock_ < end; ++clock_) {
      std::vector<Seat> overfull = seating_.seats();
      work_ += std::ssize(overfull);
      std::erase_if(overfull, [&](const Seat& seat) { return seating_.excess(*seat.second) == 0; });
      if (overfull.empty()) {
        if (find_order()) return true;
        break;
      }
      Host& host = *overfull[random_.index(overfull.size())].second;
      const Shift shift = best_shift(host, most_migrations);
      // A host that stays overfull counts for more and more, which drives the excess elsewhere.
      if (shift.cost >= 0) weights_[host.node] = lookup(weights_, host.node, 1) + 1;
      for (const auto& [guest, to] : {Seat{shift.replaced, nullptr}, Seat{shift.guest, shift.to}}) {
        if (guest == nullptr) continue;
        seating_.put(*guest, to);
        guest->tabu_until = clock_ + 2 + static_cast<std::int64_t>(random_.index(4));
      }
    }
    seating_.adopt(best_);
    return false;
  }

  /// Migrations can wait for each other in a cycle. The starts only take memory, so they go last.
  bool find_order() {
    std::vector<Seat> order = seating_.seats();
    std::span<Seat> left = std::span(order).first(seating_.migrated.size());
    random_.shuffle(left);
    seating_.adopt({});
    for (; !left.empty(); left = left.subspan(1)) {
      const auto next = std::ranges::find_if(left, [&](const Seat& seat) {
        ++work_;
        return seating_.added_excess(*seat.first, *seat.second) == 0;
      });
      if (next == left.end()) return false;
      seating_.put(*next->first, next->second);
      std::iter_swap(next, left.begin());
    }
    if (!seating_.adopt(order)) return false;
    best_ = std::move(order);
    return true;
  }

  /// Brings each start before the migrations that it neither needs nor hinders.
  std::vector<Seat> starts_first() {
    const auto migrations = std::ssize(seating_.migrated);
    const std::vector<Seat> reduced = filtered(best_, [](const Seat& seat) {
      return seat.first->optional_mib > 0 && seat.second->free_mib < 0 &&
             seat.first == std::ranges::max(seat.second->arrivals, {}, &Guest::optional_mib);
    });
    std::erase_if(best_, [&](const Seat& seat) { return contains(reduced, seat); });
    seating_.uses_minmem = false;
    for (auto start = best_.begin() + migrations; start != best_.end(); ++start) {
      for (auto place = best_.begin(); place != start; ++place) {
        if (place->first->home == nullptr) continue;
        std::rotate(place, start, start + 1);
        if (seating_.adopt(best_)) break;
        std::rotate(place, place + 1, start + 1);
      }
    }
    append_all(best_, reduced);
    return best_;
  }

  Seating& seating_;
  const Outage& outage_;
  std::vector<Seat> best_;       ///< in a valid order
  std::vector<Guest*> hopeful_;  ///< the guests that are down and fit somewhere on their own
  std::map<NodeId, double> weights_;
  Random random_{1};
  std::int64_t work_ = 0;
  std::int64_t clock_ = 0;
  bool is_separating_ = false;
};

}  // namespace

std::vector<Restart> find_restarts(const Cluster& cluster, const State& state,
                                   const Outage& outage) {
  if (outage.down.empty()) return {};
  Seating seating(cluster, state, outage);
  std::vector<Restart> restarts;
  for (const auto& [guest, host] : RestartSearch(seating, outage).run()) {
    assert(host != guest->home && seating.admits(*host, *guest));
    auto left = static_cast<std::int32_t>(guest->ids.size());
    for (const InstanceId id : guest->ids) {
      restarts.push_back({id, failover_to(cluster[id], host->node)});
      if (guest->ids.size() > 1) restarts.back().move.joined = left--;
    }
  }
  return restarts;
}

}  // namespace ballast::ganeti
