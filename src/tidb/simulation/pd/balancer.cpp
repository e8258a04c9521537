// SPDX-License-Identifier: BSD-2-Clause
// The scores, the tolerance and the filters follow the balance-region-scheduler of tikv/pd.
#include "tidb/simulation/pd/balancer.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"

namespace ballast::tidb {
namespace {

/// What moves with a replica.
constexpr std::array kAmounts{&StoreLoad::weight, &StoreLoad::data_bytes, &StoreLoad::limit_cost,
                              &StoreLoad::regions, &StoreLoad::region_mib};

/// The store that tells the size of a replica. A missing one is as large as the others.
std::size_t origin_of(const RegionGroup& group, std::size_t replica) {
  return group.stores[replica] != kNoStore ? group.stores[replica] : std::ranges::min(group.stores);
}

double share_of(const RegionGroup& group, const Holder& store) {
  return group.weight > 0 ? group.weight / std::max(group.weight, store.weight) : 0;
}

/// For each store, the rules that it matches and its values of the labels that have few values. In
/// a small cluster, it also matters which Regions a store has, so each is a class of its own.
std::vector<std::vector<int>> traits_of(const ReplicaLayout& layout) {
  constexpr std::size_t kFew = 24;
  const std::size_t count = layout.stores().size();
  std::vector<std::vector<int>> traits(count);
  const auto add = [&](auto value_of) {
    std::set<int> values;
    for (std::size_t i = 0; i < count && values.size() <= kFew; ++i) values.insert(value_of(i));
    for (std::size_t i = 0; i < count && values.size() <= kFew; ++i)
      traits[i].push_back(value_of(i));
  };
  add([](std::size_t i) { return static_cast<int>(i); });
  for (std::size_t set = 0; set < layout.set_count(); ++set) {
    const BoundRule* last = nullptr;
    for (const BoundRule* rule : layout.replicas_of(set)) {
      if (std::exchange(last, rule) == rule) continue;
      add([&](std::size_t i) { return rule->matching[i] ? 1 : 0; });
      for (std::size_t level = 0; level < rule->location_labels.size(); ++level)
        add([&](std::size_t i) { return rule->locations[i][level]; });
    }
  }
  return traits;
}

}  // namespace

Replicas::Replicas(const ReplicaLayout& initial_layout, std::vector<RegionGroup> initial_groups)
    : layout(initial_layout), groups(std::move(initial_groups)) {
  stores.reserve(layout.stores().size());
  for (const StoreLoad& load : layout.stores()) {
    Holder& store = stores.emplace_back(Holder{load});
    store.weight = 0;
    store.peak_fill = has_failed(load.state) ? 0 : load.fill();
  }
  for (std::size_t i = 0; i < groups.size(); ++i) {
    for (const std::size_t store : groups[i].stores) {
      if (store == kNoStore) continue;
      stores[store].weight += groups[i].weight;
      stores[store].groups.push_back(i);
    }
  }
}

std::size_t Replicas::split(std::size_t group, double weight) {
  assert(weight <= groups[group].weight);
  RegionGroup part = groups[group];
  part.weight = weight;
  groups[group].weight -= weight;
  for (const std::size_t store : part.stores) {
    if (store != kNoStore) stores[store].groups.push_back(groups.size());
  }
  groups.push_back(std::move(part));
  return groups.size() - 1;
}

Copy Replicas::copy_of(std::size_t group, std::size_t replica) const {
  const std::size_t origin = origin_of(groups[group], replica);
  if (origin == kNoStore) return {};
  const double share = share_of(groups[group], stores[origin]);
  return {share * stores[origin].data_bytes, share * stores[origin].limit_cost};
}

Copy Replicas::move(std::size_t group, std::size_t replica, std::size_t store) {
  RegionGroup& moved = groups[group];
  Holder& target = stores[store];
  assert(target.is_target && !contains(moved.stores, store));
  const Copy copy = copy_of(group, replica);
  if (const std::size_t origin = origin_of(moved, replica); origin != kNoStore) {
    Holder& source = stores[origin];
    const bool leaves = origin == moved.stores[replica];
    const double share = share_of(moved, source);
    for (const auto amount : kAmounts) {
      target.*amount += share * source.*amount;
      if (leaves) source.*amount *= 1 - share;
    }
    if (leaves) source.available_bytes += copy.bytes;
  }
  target.available_bytes -= copy.bytes;
  target.peak_fill = std::max(target.peak_fill, target.fill());
  target.groups.push_back(group);
  const std::size_t levels = layout.levels().size();
  moved.lowest.reserve(levels);
  while (moved.lowest.size() < levels)
    moved.lowest.push_back(layout.protection(moved, moved.lowest.size(), false));
  moved.stores[replica] = store;
  // The last level is the store itself, at which no move costs protection.
  for (std::size_t level = 0; level + 1 < levels; ++level)
    moved.lowest[level] = std::min(moved.lowest[level], layout.protection(moved, level, false));
  return copy;
}

Balancer::Balancer(Replicas& replicas, double low_space_ratio, const BalancerSettings& settings)
    : replicas_(replicas), low_space_ratio_(low_space_ratio), settings_(settings) {
  const std::vector<Holder>& stores = replicas.stores;
  const double total = sum_of(stores, &Holder::weight);
  if (total <= 0) return;
  for (const auto amount : kAmounts) per_weight_.*amount = sum_of(stores, amount) / total;
  // Small pieces make the result smooth, and a bound on their number keeps it fast.
  constexpr double kMostPieces = 8000;
  const double mean = total / static_cast<double>(stores.size());
  const double imbalance = sum_of(stores, [&](auto& one) { return std::abs(one.weight - mean); });
  smallest_piece_ = std::max(mean / 100, total / (25 * kMostPieces));
  piece_ = std::max(smallest_piece_, std::min(imbalance / kMostPieces, mean / 4));
}

bool Balancer::refine() {
  tries_all_ = true;
  if (has_skipped_) return true;
  return std::exchange(piece_, std::max(piece_ / 2, smallest_piece_)) > smallest_piece_;
}

double Balancer::score(std::size_t store, double more, const StoreLoad& like) const {
  constexpr double kGib = 1 << 30;
  const Holder& one = replicas_.stores[store];
  const double share = like.weight > 0 ? more / like.weight : 0;
  const double size = one.region_mib + share * like.region_mib;
  const double capacity = std::max(2.0, one.capacity_bytes / kGib);
  const double available = (one.available_bytes - share * like.data_bytes) / kGib;
  const double reserve = (1 - low_space_ratio_) * capacity;
  if (settings_.has_old_score) {
    // The size decides up to the high-space ratio, and the free space beyond it.
    const double plenty = (1 - settings_.high_space_ratio) * capacity;
    const double lack =
        std::clamp((plenty - available) / std::max(1e-9, plenty - reserve), 0.0, 1.0);
    return std::lerp(size, kGib - 1024 * available, lack) / one.region_weight;
  }
  // The size counts for more as the free space nears this floor, below which little else counts.
  const double floor = std::max(50.0, reserve);
  const double spare = std::clamp(available - floor + 1, 1.0, capacity - 1);
  const double scarcity = 256 * std::log(capacity / spare) / (capacity - spare);
  return ((1 + scarcity) * size + 1e10 * std::max(0.0, 1 - available / floor)) / one.region_weight;
}

/// PD balances only complete Regions without a failed replica, and never isolates one worse.
bool Balancer::permits(std::size_t group, std::size_t replica, std::size_t target) const {
  const RegionGroup& one = replicas_.groups[group];
  const ReplicaLayout& layout = replicas_.layout;
  const auto is_lost = [&](std::size_t store) {
    return store == kNoStore || has_failed(replicas_.stores[store].state);
  };
  return layout.allows(one, replica, target) && std::ranges::none_of(one.stores, is_lost) &&
         layout.isolation(one, replica, target) >=
             layout.isolation(one, replica, one.stores[replica]);
}

void Balancer::probe_empty_stores() {
  constexpr std::size_t kMostGroups = 16;
  const ReplicaLayout& layout = replicas_.layout;
  const auto probe = [&](std::size_t target, std::size_t neighbor) {
    const std::vector<std::size_t>& groups = replicas_.stores[neighbor].groups;
    // The groups of each rule set lie together, so even strides reach all large sets.
    const std::size_t count = groups.size();
    for (std::size_t i = 0; i < count; i += 1 + count / kMostGroups) {
      const std::size_t group = groups[i];
      for (std::size_t replica = 0; replica < replicas_.groups[group].stores.size(); ++replica) {
        if (replicas_.groups[group].stores[replica] == neighbor || !permits(group, replica, target))
          continue;
        const std::size_t sliver = replicas_.split(group, replicas_.groups[group].weight / 1e4);
        bytes_ += replicas_.move(sliver, replica, target).bytes;
        break;
      }
    }
  };
  std::vector<std::size_t> empty;
  std::vector<std::size_t> used;
  for (std::size_t i = 0; i < replicas_.stores.size(); ++i) {
    if (replicas_.stores[i].is_target) (layout.stores()[i].weight > 0 ? used : empty).push_back(i);
  }
  if (empty.empty() || used.empty()) return;
  for (std::size_t level = 0; level + 1 < layout.levels().size(); ++level) {
    std::map<int, std::size_t> neighbors;
    for (const std::size_t store : used) neighbors.emplace(layout.domain(store, level), store);
    for (const std::size_t store : empty) {
      // The first store of a new domain needs some Regions, so that the next one can share them.
      const auto [neighbor, is_first] = neighbors.emplace(layout.domain(store, level), store);
      if (is_first) continue;
      if (replicas_.stores[neighbor->second].groups.empty()) probe(neighbor->second, used.front());
      probe(store, neighbor->second);
    }
  }
}

double Balancer::shift(std::size_t source, std::size_t target, double weight) {
  constexpr std::size_t kMostMisses = 40;
  std::vector<std::size_t>& groups = replicas_.stores[source].groups;
  double moved = 0;
  for (std::size_t missed = 0;
       missed < std::min(kMostMisses, groups.size()) && moved < 0.999 * weight;) {
    std::swap(groups[missed], groups[missed + random_.index(groups.size() - missed)]);
    std::size_t group = groups[missed];
    const std::vector<std::size_t>& stores = replicas_.groups[group].stores;
    const auto replica =
        static_cast<std::size_t>(std::ranges::find(stores, source) - stores.begin());
    if (replica == stores.size()) {
      groups[missed] = groups.back();
      groups.pop_back();
    } else if (permits(group, replica, target)) {
      if (replicas_.groups[group].weight > 1.001 * (weight - moved))
        group = replicas_.split(group, weight - moved);
      moved += replicas_.groups[group].weight;
      bytes_ += replicas_.move(group, replica, target).bytes;
      missed = 0;
      ++moves_;
    } else {
      ++missed;
    }
  }
  return moved;
}

/// In a round, each store sends and receives as much as its limits allow in the same time.
struct Balancer::Round {
  using Ranking = std::set<std::pair<double, std::size_t>, std::greater<>>;

  std::vector<Ranking> sources;  ///< by class, with the highest score first
  std::vector<double> sent;
  /// The classes of a target and a source between which nothing more moves in this round.
  std::vector<bool> barred;
  bool tries_all = false;
  double received = 0;  ///< by the present target
  /// The weight that a limit of 1 allows. The first move sets it so that it takes one piece.
  double allowance = 0;
};

void Balancer::classify_stores() {
  std::map<std::vector<int>, std::size_t> classes;
  std::map<int, std::size_t> zones;
  for (std::vector<int>& traits : traits_of(replicas_.layout)) {
    const std::size_t store = class_of_.size();
    class_of_.push_back(classes.try_emplace(std::move(traits), classes.size()).first->second);
    first_of_zone_.push_back(
        zones.try_emplace(replicas_.layout.domain(store, 0), store).first->second);
  }
  class_count_ = classes.size();
  backoffs_.resize(class_count_);
}

Balancer::Backoff& Balancer::backoff_of(std::size_t source, std::size_t target) {
  const bool changes_zone = first_of_zone_[source] != first_of_zone_[target];
  std::vector<Backoff>& row = backoffs_[class_of_[changes_zone ? first_of_zone_[target] : target]];
  row.resize(class_count_);
  return row[class_of_[source]];
}

bool Balancer::feed(std::size_t target, Round& round) {
  constexpr int kMostSources = 8;
  constexpr std::uint32_t kLongestBackoff = 255;
  const double threshold = score(target, tolerance_, per_weight_);
  const std::size_t first_pair = class_of_[target] * class_count_;
  Round::Ranking* best = nullptr;
  for (std::size_t i = 0; i < round.sources.size(); ++i) {
    Round::Ranking& one = round.sources[i];
    if (one.empty() || one.begin()->first <= (best == nullptr ? threshold : best->begin()->first) ||
        round.barred[first_pair + i])
      continue;
    const bool is_skipped =
        !round.tries_all && backoff_of(one.begin()->second, target).last_round >= round_;
    has_skipped_ = has_skipped_ || is_skipped;
    if (!is_skipped) best = &one;
  }
  // Only sizes that contradict each other can keep replicas going back and forth for so long.
  if (best == nullptr || moves_ > 200'000 + 100 * replicas_.stores.size()) return false;
  const double add_limit = replicas_.stores[target].add_peer_limit;
  // Smaller moves would only fragment the groups, and keep the balancer running.
  const double sliver = piece_ / 25;
  const std::size_t source_class = class_of_[best->begin()->second];
  Backoff& backoff = backoff_of(best->begin()->second, target);
  bool has_missed = false;
  auto next = best->begin();
  for (int i = 0; i < kMostSources && next != best->end() && next->first > threshold; ++i, ++next) {
    const std::size_t source = next->second;
    const double remove_limit = replicas_.stores[source].remove_peer_limit;
    const double allowance =
        round.allowance > 0 ? round.allowance : piece_ / std::min(add_limit, remove_limit);
    const double wanted = std::min({piece_, allowance * add_limit - round.received,
                                    allowance * remove_limit - round.sent[source]});
    if (wanted < sliver || next->first <= score(target, tolerance_, replicas_.stores[source]))
      continue;
    const double moved = shift(source, target, wanted);
    has_missed = has_missed || moved <= 0;
    if (moved < sliver / 2) continue;
    backoff = {};
    round.allowance = allowance;
    round.received += moved;
    round.sent[source] += moved;
    best->erase(next);
    if (allowance * remove_limit - round.sent[source] > sliver)
      best->emplace(source_score(source), source);
    return allowance * add_limit - round.received > sliver;
  }
  round.barred[first_pair + source_class] = true;
  if (has_missed && backoff.last_round < round_) {
    backoff.last_round = round_ + backoff.rounds;
    backoff.rounds = std::min(2 * backoff.rounds + 1, kLongestBackoff);
  }
  return true;
}

std::optional<double> Balancer::round() {
  const std::vector<Holder>& stores = replicas_.stores;
  ++round_;
  has_skipped_ = false;
  const bool tries_all = std::exchange(tries_all_, false);
  if (piece_ <= 0) return std::nullopt;
  if (class_of_.empty()) classify_stores();
  // PD tolerates 0.5 % of the largest store, and at least one Region. With less than half a piece,
  // a move could be undone by the next.
  const double region = per_weight_.regions > 0 ? 1 / per_weight_.regions : 0;
  const double largest = std::ranges::max_element(stores, {}, &Holder::weight)->weight;
  tolerance_ =
      std::max(0.6 * piece_, settings_.tolerated_regions > 0 ? settings_.tolerated_regions * region
                                                             : std::max(region, largest / 200));
  std::vector<std::pair<double, std::size_t>> targets;
  for (std::size_t i = 0; i < stores.size(); ++i) {
    if (stores[i].is_target && !stores[i].is_busy)
      targets.emplace_back(score(i, tolerance_, per_weight_), i);
  }
  if (targets.empty()) return std::nullopt;
  std::ranges::sort(targets);
  Round round{std::vector<Round::Ranking>(class_count_), std::vector<double>(stores.size()),
              std::vector<bool>(class_count_ * class_count_), tries_all};
  for (std::size_t i = 0; i < stores.size(); ++i) {
    if (const double own = source_score(i); stores[i].is_target && own > targets[0].first)
      round.sources[class_of_[i]].emplace(own, i);
  }
  for (const auto& target : targets) {
    round.received = 0;
    while (feed(target.second, round)) {
    }
  }
  if (round.allowance <= 0) return std::nullopt;
  return 60 * round.allowance * per_weight_.limit_cost;
}

}  // namespace ballast::tidb
