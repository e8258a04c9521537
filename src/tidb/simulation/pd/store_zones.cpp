// SPDX-License-Identifier: BSD-2-Clause
// The zones of the TiKV stores.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "tidb/simulation/components/components.hpp"
#include "tidb/simulation/pd/forecast.hpp"
#include "tidb/simulation/pd/store_labels.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {
namespace {

using ZoneCounts = std::map<std::string, std::int64_t>;

/// Each proposal costs a forecast, and nobody pastes a longer list of slots.
constexpr std::size_t kMostRemovals = 64;

bool is_leaving(StoreState state) {
  return state == StoreState::Down || state == StoreState::Offline;
}

/// The stores that take replicas, before or after the plan. An emptied zone has the count 0.
ZoneCounts stores_by(const StoreChanges& changes, const std::string& label, bool is_after) {
  ZoneCounts counts;
  for (std::size_t i = 0; i < changes.stores.size(); ++i) {
    const bool is_there = is_after ? !changes.line_of.contains(i) : i < changes.running;
    counts[lookup(changes.stores[i].labels, label)] +=
        is_there && !is_leaving(changes.stores[i].state);
  }
  return counts;
}

std::string store_numbers(const ZoneCounts& counts) {
  return joined(counts, "/", &ZoneCounts::value_type::second);
}

std::string zone_names(const ZoneCounts& counts) {
  return joined(counts, "/", &ZoneCounts::value_type::first);
}

std::int64_t unevenness(const ZoneCounts& counts) {
  const auto [least, most] = std::ranges::minmax(mapped(counts, &ZoneCounts::value_type::second));
  return most - least;
}

bool passes_forecast(const StoreChanges& changes) {
  const Forecast result = forecast(changes, layout_of(changes), true);
  for (std::size_t i = 0; i < changes.stores.size(); ++i) {
    if (near_threshold_with(changes.stores[i], result.scenarios.front().intakes[i].most_bytes))
      return false;
  }
  return result.possible_harm() == nullptr;
}

struct Slots {
  const SetSpec* spec = nullptr;
  std::set<std::int64_t> ordinals{};
  StoreChanges changes{};
};

/// Each slot is the highest ordinal in the zone that has the most stores. A failed store goes
/// first.
std::optional<Slots> even_slots(const Input& input, const Outcome& outcome,
                                const StoreChanges& changes) {
  if (changes.zone_label.empty() || input.options.profile == Profile::V2 ||
      changes.line_of.empty() || changes.line_of.size() > kMostRemovals)
    return std::nullopt;
  const Line& first = outcome.steps[changes.line_of.begin()->second];
  Slots slots{input.desired.find(*first.component, first.set)};
  if (slots.spec == nullptr || slots.spec->replicas == 0) return std::nullopt;
  for (const auto& [store, line] : changes.line_of) {
    // A removal that has started cannot be traded for another.
    if (outcome.steps[line].set != first.set || outcome.steps[line].replaces_volumes ||
        changes.stores[store].state == StoreState::Offline)
      return std::nullopt;
  }
  std::map<std::size_t, std::int64_t> candidates;
  for (std::size_t i = 0; i < changes.running; ++i) {
    const auto split = split_pod_name(changes.stores[i].pod);
    if (split && split->first == slots.spec->statefulset) candidates[i] = split->second;
  }
  if (candidates.size() < changes.line_of.size()) return std::nullopt;
  slots.changes = changes;
  slots.changes.waves.clear();
  slots.changes.line_of.clear();
  ZoneCounts counts = stores_by(slots.changes, changes.zone_label, true);
  const auto zones = mapped(changes.stores, [&](const StoreLoad& store) {
    return &counts.at(lookup(store.labels, changes.zone_label));
  });
  std::map<std::int64_t, std::size_t, std::greater<>> chosen;
  while (chosen.size() < changes.line_of.size()) {
    const auto best = std::ranges::max_element(candidates, {}, [&](const auto& one) {
      return std::tuple(is_leaving(changes.stores[one.first].state), *zones[one.first], one.second);
    });
    *zones[best->first] -= is_leaving(changes.stores[best->first].state) ? 0 : 1;
    chosen[best->second] = best->first;
    candidates.erase(best);
  }
  bool differs = false;
  for (const auto& [ordinal, store] : chosen) {
    differs = differs || !changes.line_of.contains(store);
    slots.ordinals.insert(ordinal);
    slots.changes.waves.push_back({store});
    slots.changes.line_of[store] = 0;
  }
  // The ordinals that have no pod now must stay free.
  std::int64_t free = 0;
  auto staying = mapped(candidates, [](const auto& one) { return one.second; });
  std::ranges::sort(staying);
  for (const std::int64_t ordinal : staying) {
    for (; free < ordinal; ++free) slots.ordinals.insert(free);
    ++free;
  }
  return differs ? std::optional(std::move(slots)) : std::nullopt;
}

std::string slots_text(const Input& input, const Slots& slots) {
  return fmt::format(
      ". To keep the zones even, set the annotation {}.tidb.pingcap.com/delete-slots: '[{}]' with "
      "{} replicas, which leaves {}{}",
      name_of(slots.spec->component), joined(slots.ordinals, ","), slots.spec->replicas,
      store_numbers(stores_by(slots.changes, slots.changes.zone_label, true)),
      input.options.advanced_statefulset()
          ? ""
          : " (this needs the feature AdvancedStatefulSet; without it, use one set per zone)");
}

/// The quorum after the failure of the worst zone, if PD isolates the replicas as well as the rules
/// and the final stores allow.
Quorum after_zone_failure(const StoreChanges& changes, const std::vector<RuleSet>& sets) {
  std::vector<StoreLoad> stores = changes.stores;
  std::set<std::string> zones;
  for (std::size_t i = 0; i < stores.size(); ++i) {
    const bool is_gone = stores[i].state == StoreState::Offline || changes.line_of.contains(i) ||
                         (stores[i].state == StoreState::Down && stores[i].weight == 0);
    stores[i].weight = is_gone ? 0 : 1;
    zones.insert(lookup(stores[i].labels, changes.zone_label));
  }
  const ReplicaLayout layout(std::move(stores), sets, {}, false);
  Quorum quorum;
  for (auto zone = zones.begin(); zone != zones.end() && quorum.holds(); ++zone) {
    quorum = region_quorum(layout, mapped(changes.stores, [&](const StoreLoad& store) {
                             return lookup(store.labels, changes.zone_label) == *zone;
                           }));
  }
  return quorum;
}

/// Whether the stores are in enough zones for all rules, whatever PD knows of those.
bool could_survive_zone(StoreChanges changes) {
  for (StoreLoad& store : changes.stores) store.unreported_labels.clear();
  std::vector<RuleSet> sets = changes.rules.sets;
  for (RuleSet& set : sets) {
    for (PlacementRule& rule : set) {
      rule.location_labels = {changes.zone_label};
      rule.isolation.clear();
    }
  }
  return after_zone_failure(changes, sets).holds();
}

std::vector<std::string> unlabelled_stores(const StoreChanges& changes, const std::string& label) {
  const auto lacks_label = [&](const StoreLoad& store) {
    return store.state == StoreState::Up && contains(store.unreported_labels, label);
  };
  return filtered(changes.stores, lacks_label, &StoreLoad::pod);
}

std::string missing_label_advice(const std::string& label, const std::string& lack) {
  return fmt::format(
      ". PD asks for the label {}, but {}. Check that the operator may read the nodes, and wait "
      "until pd-ctl store shows the label",
      label, lack);
}

}  // namespace

std::string emptied_domain(const StoreChanges& changes, const std::string& label) {
  const ZoneCounts counts = stores_by(changes, label, true);
  for (const auto& [store, line] : changes.line_of) {
    std::string domain = lookup(changes.stores[store].labels, label);
    if (counts.at(domain) == 0) return domain;
  }
  return "";
}

std::string labels_advice(const Input& input, const StoreChanges& changes, std::size_t set,
                          const std::string& level) {
  if (const auto pods = unlabelled_stores(changes, level); !pods.empty())
    return missing_label_advice(level, "lists " + listed(pods, 3) + " without it");

  const PlacementRule* rule = find_where(changes.rules.sets[set], [&](const PlacementRule& one) {
    return one.is_voter && one.count > 1 && !contains(one.location_labels, level);
  });
  if (rule == nullptr || !contains(changes.labels, level)) return "";
  if (contains(changes.absent_labels, level)) return missing_label_advice(level, "no store has it");
  std::vector<std::string> labels = changes.labels;
  for (const std::string& label : rule->location_labels) append_once(labels, label);
  // PD copies the setting only to its default rule.
  if (!rule->name.empty() && rule->name != "pd/default")
    return fmt::format(". First set the location_labels of rule {} to {}", rule->name,
                       join(labels, ","));
  return ". First run: " +
         pdctl(input, "config set location-labels " + shell_word(join(labels, ",")));
}

std::string zone_counts_text(const StoreChanges& changes) {
  if (changes.zone_label.empty()) return "";
  const ZoneCounts before = stores_by(changes, changes.zone_label, false);
  return fmt::format(". The stores in {} go from {} to {}", zone_names(before),
                     store_numbers(before),
                     store_numbers(stores_by(changes, changes.zone_label, true)));
}

std::string slots_advice(const Input& input, const Outcome& outcome, const StoreChanges& changes) {
  const auto slots = even_slots(input, outcome, changes);
  return slots && passes_forecast(slots->changes) ? slots_text(input, *slots) : "";
}

std::string set_advice(const StoreChanges& changes) {
  constexpr int kMostStores = 6;
  if (changes.zone_label.empty() || changes.line_of.empty() ||
      changes.line_of.size() > kMostRemovals)
    return "";
  StoreChanges tried = changes;
  ZoneCounts added;
  for (int i = 0; i < kMostStores; ++i) {
    // The new store is like a removed one of the zone that has the fewest left.
    const ZoneCounts counts = stores_by(tried, changes.zone_label, true);
    const auto zone_of = [&](const auto& removal) {
      return lookup(changes.stores[removal.first].labels, changes.zone_label);
    };
    const auto model = *std::ranges::min_element(
        changes.line_of, {}, [&](const auto& removal) { return counts.at(zone_of(removal)); });
    const StoreLoad& old = changes.stores[model.first];
    tried.stores.push_back({"", old.labels, StoreState::Up, 0, 0, 0, old.add_peer_limit,
                            old.capacity_bytes, old.capacity_bytes});
    tried.stores.back().remove_peer_limit = old.remove_peer_limit;
    ++added[zone_of(model)];
    if (!passes_forecast(tried)) continue;
    return fmt::format(
        ". To avoid this, first add {}, {}",
        joined(added, ", ",
               [](const auto& one) {
                 return fmt::format("{} in {}", counted(one.second, "store"), one.first);
               }),
        of_count(added.size(), "as a new set of pods with a nodeSelector for that zone",
                 "as new sets of pods, each with a nodeSelector for its zone"));
  }
  return "";
}

void warn_of_uneven_zones(const Input& input, Outcome& outcome, const StoreChanges& changes) {
  if (changes.zone_label.empty()) return;
  const std::int64_t planned = unevenness(stores_by(changes, changes.zone_label, true));
  if (planned <=
      std::max<std::int64_t>(1, unevenness(stores_by(changes, changes.zone_label, false))))
    return;
  const auto slots = even_slots(input, outcome, changes);
  if (!slots || unevenness(stores_by(slots->changes, changes.zone_label, true)) >= planned ||
      !passes_forecast(slots->changes))
    return;
  add_warning(outcome, "W-ZONES-UNEVEN", "tikv",
              "the zones become uneven" + zone_counts_text(changes) + slots_text(input, *slots));
}

void warn_of_zone_loss(const Input& input, Outcome& outcome, const StoreChanges& changes,
                       const std::optional<Tolerance>& reached) {
  const std::string& zone = changes.zone_label;
  if (zone.empty()) return;
  StoreChanges kept = changes;
  kept.line_of.clear();
  const std::string advice = labels_advice(input, changes, 0, zone);
  // Without the label, the Regions are exposed until the last removal, even if they end up apart.
  const StoreChanges& worst = advice.empty() ? changes : kept;
  const Quorum by_rules = after_zone_failure(worst, {changes.rules.sets.front()});
  // A failed store lowers the tolerance too, but that is reported as such.
  const bool has_spilled =
      reached && reached->count > 0 && changes.guessed_label.empty() &&
      changes.rules.sets.size() == 1 &&
      std::ranges::find(changes.labels, reached->level) > std::ranges::find(changes.labels, zone);
  if (by_rules.holds() && !has_spilled) return;
  ZoneCounts counts = stores_by(worst, zone, true);
  std::erase_if(counts, [](const auto& one) { return one.second == 0; });
  const std::string stores =
      fmt::format("stores in {}: {}", zone_names(counts), store_numbers(counts));
  if (could_survive_zone(worst)) {
    return add_warning(
        outcome, "W-ZONE-EXPOSED", "tikv",
        fmt::format("Regions {}lose their majority if one zone fails, because {} ({}){}",
                    unlabelled_stores(changes, zone).empty()
                        ? ""
                        : "that get replicas on stores without labels can ",
                    advice.empty() ? "a zone lacks the space for a replica of each"
                                   : "no location label of the stores names their zone",
                    stores,
                    advice.empty() ? ". Add a store to the zone with the least capacity" : advice));
  }
  // To run in too few zones is a choice, which matters only to a plan for the stores.
  if (by_rules.holds() || std::ranges::none_of(outcome.steps, [](const Line& line) {
        return line.component == Component::Tikv && is_step(line);
      }))
    return;
  add_warning(
      outcome, reached && could_survive_zone(kept) ? "W-ZONE-EXPOSED" : "W-ZONE-LOSS", "tikv",
      fmt::format("with {} and {}, one zone can hold {} of a Region. Its failure leaves {}, and a "
                  "majority is {} ({})",
                  counted(counts.size(), "zone"), counted(by_rules.voters, "replica"),
                  counted(by_rules.lost, "replica"), by_rules.voters - by_rules.lost,
                  by_rules.voters / 2 + 1, stores));
}

void review_tikv_zones(Simulation& simulation) {
  const Input& input = simulation.input;
  Journal& journal = simulation.journal;
  if (!journal.has_steps(Component::Tikv)) return;
  const ZoneFinder zones(input, simulation.capacity);
  const bool is_pinned =
      std::ranges::any_of(input.desired.of(Component::Tikv),
                          [&](const SetSpec& spec) { return !zones.pinned_to(spec).empty(); });
  if (is_pinned && !zones.location_labels().empty() && zones.label_key().empty()) {
    journal.warn("W-NO-LOCATION-LABEL", "tikv",
                 fmt::format("sets are pinned to zones, but location-labels ({}) name no zone, so "
                             "PD does not spread replicas over zones",
                             join(zones.location_labels(), ",")));
  }
  for (const Machine& node : input.live.nodes) {
    if (zones.label_key().empty() || !copied_label(input, node, zones.label_key()).empty())
      continue;
    journal.warn(
        "W-NODE-UNLABELLED", node.name,
        fmt::format("the node has no label {}, so stores on it get none", zones.label_key()));
  }
}

}  // namespace ballast::tidb
