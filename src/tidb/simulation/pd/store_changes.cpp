// SPDX-License-Identifier: BSD-2-Clause
// Between the running state and the placement model.
#include "tidb/simulation/pd/store_changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <set>
#include <utility>

#include "core/find.hpp"
#include "core/numbers.hpp"
#include "tidb/simulation/pd/store_labels.hpp"

namespace ballast::tidb {
namespace {

/// A label value that starts with this is made up.
constexpr char kGuessed = '?';

/// PD counts a Region of up to 20 MiB as a fifth, and an empty one not at all. Only the mean size
/// is known here.
double limit_cost(const Store& store) {
  const auto regions = static_cast<double>(store.regions.value_or(0));
  const double mib = store.region_mib ? static_cast<double>(*store.region_mib) : HUGE_VAL;
  return mib > 20 * regions ? regions : mib > regions ? regions / 5 : 0;
}

/// PD keeps disk sizes only in memory, and only a running store updates them.
bool has_current_sizes(const Store& store) {
  const bool lacks_its_data = store.used_bytes == 0 && store.region_mib > store.regions;
  return !has_failed(store.state) && store.used_bytes && !lacks_its_data && store.available_bytes &&
         store.capacity_bytes > 0 && store.available_bytes <= store.capacity_bytes;
}

/// It is a part of the used size, but PD does not move it.
double reported_placeholder(const StoreLoad& load) {
  return load.space ? load.space->reported_placeholder_bytes() : 0;
}

class ChangeReader {
 public:
  ChangeReader(const Input& input, const Live& live, Component component)
      : input_(input), live_(live), component_(component), spaces_(live) {
    for (const Store& store : live_.stores) {
      if (store.tiflash == is_tiflash() && store.state != StoreState::Tombstone)
        stores_.push_back(&store);
    }
    for (const Machine& node : live_.nodes) nodes_.emplace(node.name, &node);
    for (const LiveSet& set : live_.of(component)) {
      for (const LivePod& pod : set.pods) pods_.emplace(pod.name, std::pair(&set, &pod));
    }
  }

  StoreChanges read(std::span<const Line> lines) {
    choose_rules();
    for (const Store* store : stores_) add_running(*store);
    weigh();
    changes_.running = stores_.size();
    const Line* last_removal = nullptr;
    for (const Line& line : lines) {
      if (line.component != component_) continue;
      const auto index = static_cast<std::size_t>(&line - lines.data());
      if (add_stores_of(line)) changes_.adding_lines.push_back(index);
      const auto leaving = index_of_pod_.find(line.object);
      if (line.action != Action::ScaleIn || leaving == index_of_pod_.end()) continue;
      if (last_removal == nullptr || !is_beside(*last_removal, line)) changes_.waves.emplace_back();
      changes_.waves.back().push_back(leaving->second);
      changes_.line_of[leaving->second] = index;
      index_of_pod_.erase(leaving);
      last_removal = &line;
    }
    complete_labels();
    changes_.low_space_ratio = live_.low_space_ratio;
    const PdScheduling& pd = pd_scheduling_of(live_);
    if (pd.has_balancer && !contains(pd.stopping_settings, true, &StoppingSetting::stops_balancer))
      changes_.balancer = pd.balancer;
    return std::move(changes_);
  }

 private:
  [[nodiscard]] bool is_tiflash() const { return !row_of(component_).holds_regions(); }

  [[nodiscard]] bool is_absent(const std::string& label) const {
    if (live_.store_labels_known)
      return !stores_.empty() &&
             std::ranges::none_of(stores_, [&](auto* one) { return one->labels.contains(label); });
    return !live_.nodes.empty() && std::ranges::all_of(live_.nodes, [&](const Machine& node) {
      return copied_label(input_, node, label).empty();
    });
  }

  /// An isolation level keeps its labels, because it then stops the moves altogether.
  void drop_absent_labels(std::vector<std::string>& labels) {
    changes_.absent_labels = filtered(labels, [&](const auto& label) { return is_absent(label); });
    const auto is_dropped = [&](const std::string& label) {
      return contains(changes_.absent_labels, label);
    };
    std::erase_if(labels, is_dropped);
    for (RuleSet& set : changes_.rules.sets) {
      for (PlacementRule& rule : set)
        std::erase_if(rule.location_labels, [&](const auto& label) {
          return is_dropped(label) && !contains(rule.isolation, label);
        });
    }
  }

  void choose_rules() {
    std::vector<std::string> labels = location_labels_of(input_);
    if (live_.store_labels_known) changes_.rules = effective_rules(live_, is_tiflash());
    changes_.are_rules_known = !changes_.rules.sets.empty();
    // A cluster that spans zones is taken to be set up for them, unless PD says otherwise.
    changes_.are_labels_assumed =
        labels.empty() && !live_.max_replicas && !changes_.are_rules_known;
    if (changes_.are_labels_assumed) labels = {"zone", "host"};
    if (!changes_.are_rules_known && !is_tiflash()) {
      const Isolation& isolation = live_.isolation;
      const PlacementRule rule{
          .name = "",
          .count = fewest_voters(live_, input_.max_replicas),
          .constraints = {},
          .isolation = isolation,
          .location_labels = labels.size() < isolation.size() ? isolation : labels};
      changes_.rules.sets = {{rule}};
    }
    if (changes_.are_rules_known && !changes_.rules.sets[0][0].location_labels.empty())
      labels = changes_.rules.sets[0][0].location_labels;
    if (!changes_.are_labels_assumed) drop_absent_labels(labels);
    // Zones and hosts fail whether PD knows of them or not. Another name may stand for a zone.
    const auto is_host = [](const std::string& label) { return is_short_for("host", label); };
    if (std::ranges::none_of(labels, is_host)) labels.emplace_back("host");
    const auto below = labels.begin() + (is_short_for("region", labels[0]) ? 1 : 0);
    if ((is_host(*below) || *below == "rack") &&
        std::ranges::none_of(labels, [](const auto& label) { return is_short_for("zone", label); }))
      labels.insert(below, "zone");
    changes_.labels = std::move(labels);

    for (const RuleSet& set : changes_.rules.sets) {
      for (const PlacementRule& rule : set) {
        // If neither PD's settings nor a store name a label, an open check already covers it.
        for (const std::string& label : rule.location_labels) {
          if (!changes_.are_labels_assumed || !is_absent(label)) append_once(rule_labels_, label);
        }
        for (const Requirement& constraint : rule.constraints) {
          if (constraint.key != "engine") append_once(rule_labels_, constraint.key);
        }
      }
    }
  }

  void add_node_labels(StoreLabels& labels, const SetSpec& spec, const std::string& node) {
    labellers_.try_emplace(&spec, input_, spec, changes_.labels)
        .first->second.complete(labels, node, lookup(nodes_, node));
  }

  StoreLoad& add(std::string pod, std::string set, StoreLabels labels, std::uint64_t id) {
    changes_.sets.push_back(std::move(set));
    if (is_tiflash()) labels.emplace("engine", "tiflash");
    index_of_pod_[pod] = changes_.stores.size();
    StoreLoad& load = changes_.stores.emplace_back(StoreLoad{std::move(pod), std::move(labels)});
    const PdScheduling& pd = pd_scheduling_of(live_);
    changes_.has_limits = changes_.has_limits && (id == 0 || pd.add_peer_limits.contains(id));
    // These are PD's defaults.
    const double limit = is_tiflash() ? 30 : 15;
    load.id = id;
    load.add_peer_limit = lookup(pd.add_peer_limits, id, limit);
    load.remove_peer_limit = lookup(pd.remove_peer_limits, id, limit);
    load.region_weight = lookup(pd.region_weights, id, 1.0);
    return load;
  }

  void add_running(const Store& store) {
    StoreLabels labels = store.labels;
    if (const auto pod = pods_.find(store.pod); pod != pods_.end())
      add_node_labels(labels, pod->second.first->spec, pod->second.second->node);
    const LiveSet* set = spaces_.set_of(store);
    StoreLoad& load = add(store.pod, set == nullptr ? "" : set->name, std::move(labels), store.id);
    // The operator should have copied the labels of the node, but only PD's list shows that it has.
    for (const auto& [label, value] : load.labels) {
      if (live_.store_labels_known && store.id != 0 && !store.labels.contains(label) &&
          contains(rule_labels_, label))
        load.unreported_labels.push_back(label);
    }
    load.space = spaces_.of(store);
    // No file system loses a tenth, so such a volume has another size than the inputs say.
    if (load.space && load.space->usable_share() > 0.9)
      usable_share_ = std::min(usable_share_, load.space->usable_share());
    load.data_bytes =
        std::max(0.0, as_double(store.used_bytes.value_or(0)) - reported_placeholder(load));
    load.state = store.state;
    load.limit_cost = limit_cost(store);
    if (store.available_bytes) {
      load.capacity_bytes = static_cast<double>(store.capacity_bytes.value_or(0));
      load.available_bytes = static_cast<double>(*store.available_bytes);
    }
    if (has_current_sizes(store)) {
      const double placeholder = load.space ? load.space->placeholder_bytes() : 0;
      const double data_share = (load.data_bytes + placeholder) / load.capacity_bytes;
      overhead_ = std::clamp(load.fill() - data_share, 0.0, overhead_);
    }
    if (store.state == StoreState::Up && !has_current_sizes(store)) changes_.has_sizes = false;
  }

  /// The data of a store without current sizes is estimated from its Regions.
  [[nodiscard]] double bytes_per(std::optional<std::int64_t> Store::* amount) const {
    double bytes = 0;
    double total = 0;
    for (std::size_t i = 0; i < stores_.size(); ++i) {
      const Store* store = stores_[i];
      if (!has_current_sizes(*store) || store->*amount <= 0) continue;
      bytes += changes_.stores[i].data_bytes;
      total += static_cast<double>((store->*amount).value_or(0));
    }
    return total > 0 ? bytes / total : 0;
  }

  void weigh() {
    const double per_mib = bytes_per(&Store::region_mib);
    const double per_region = bytes_per(&Store::regions);
    const auto has_count = [](const Store* store) { return store->regions.has_value(); };
    changes_.has_counts = std::ranges::all_of(stores_, has_count) &&
                          std::ranges::any_of(stores_, [](auto* one) { return one->regions > 0; });
    for (std::size_t i = 0; i < stores_.size(); ++i) {
      const Store& store = *stores_[i];
      double& bytes = changes_.stores[i].data_bytes;
      if (has_current_sizes(store)) continue;
      if (store.region_mib && per_mib > 0) {
        bytes = per_mib * static_cast<double>(*store.region_mib);
      } else if (store.regions == 0 || (store.regions && per_region > 0)) {
        bytes = per_region * static_cast<double>(store.regions.value_or(0));
      } else if (bytes == 0 && (store.regions || store.state != StoreState::Down)) {
        changes_.has_sizes = false;
      }
    }
    const bool has_data = changes_.has_sizes && sum_of(changes_.stores, &StoreLoad::data_bytes) > 0;
    for (std::size_t i = 0; i < stores_.size(); ++i) {
      const Store& store = *stores_[i];
      StoreLoad& load = changes_.stores[i];
      const bool is_empty = store.state != StoreState::Up && store.regions == 0;
      load.weight = changes_.has_counts ? static_cast<double>(store.regions.value_or(0))
                    : is_empty          ? 0
                    : has_data          ? std::max(1.0, load.data_bytes)
                                        : 1;
      load.regions = static_cast<double>(store.regions.value_or(0));
      load.region_mib = store.region_mib ? static_cast<double>(*store.region_mib)
                                         : load.data_bytes / (per_mib > 0 ? per_mib : 1 << 20);
      // These two thresholds are constants of PD.
      const auto spare_regions = static_cast<double>(100 - store.regions.value_or(100));
      load.exempt_bytes =
          std::min(spare_regions * per_region, load.available_bytes - 8.0 * (1 << 30));
    }
    const auto leaders =
        sum_of(stores_, [](auto* one) { return static_cast<double>(one->leaders.value_or(0)); });
    if (changes_.has_counts && leaders > 0) changes_.regions = leaders;
  }

  /// A new store has the labels that its spec sets, and those that all stores of its set share.
  [[nodiscard]] StoreLabels labels_of_set(const SetSpec& spec) const {
    std::optional<StoreLabels> shared;
    for (const Store* store : stores_) {
      const auto pod = pods_.find(store->pod);
      if (pod == pods_.end() || pod->second.first->name != spec.name) continue;
      if (!shared) shared = store->labels;
      std::erase_if(*shared, [&](const auto& label) { return !contains(store->labels, label); });
    }
    StoreLabels labels = shared.value_or(StoreLabels());
    std::erase_if(labels, [](const auto& label) { return is_short_for("host", label.first); });
    constexpr std::string_view kPrefix = "config.server.labels.";
    for (const auto& [path, value] : spec.shown) {
      if (path.starts_with(kPrefix)) labels[path.substr(kPrefix.size())] = value;
    }
    return labels;
  }

  /// None if the size of its volume is not known.
  std::optional<StoreSpace> empty_store(const SetSpec& spec) {
    const double volume = as_double(spec.storage_bytes.value_or(0));
    if (volume <= 0) return std::nullopt;
    StoreSpace space(spaces_.settings_of(spec), usable_share_ * volume);
    space.add_data(overhead_ * space.capacity_bytes());
    // A request that is too small to work says nothing if the set gets larger disks anyway.
    for (std::size_t i = 0; space.rejects_writes() && i < changes_.running; ++i) {
      if (changes_.sets[i] == spec.name && changes_.stores[i].capacity_bytes > 2 * volume)
        return std::nullopt;
    }
    return space;
  }

  /// The running spec with the size of the newest pod, which a recreated StatefulSet no longer has.
  [[nodiscard]] const SetSpec& old_spec(const std::string& name) {
    const LiveSet& set = *live_.find(component_, name);
    SetSpec& spec = old_specs_.try_emplace(name, set.spec).first->second;
    if (!set.is_replacing || set.pods.empty()) return spec;
    const Claim* claim =
        find_by(live_.claims, data_claim(spec, set.pods.back().name), &Claim::name);
    if (claim != nullptr) spec.storage_bytes = claim->request_bytes;
    return spec;
  }

  /// Returns whether the line adds a store.
  bool add_stores_of(const Line& line) {
    const SetSpec* spec = input_.desired.find(component_, line.set);
    const bool creates = line.action == Action::CreateStatefulSet && line.reason_code != "RESUMED";
    const bool adds = line.action == Action::ScaleOut &&
                      (line.object.ends_with('?') || !index_of_pod_.contains(line.object));
    if (spec == nullptr || (creates ? line.count == 0 : !adds)) return false;
    if (!labels_of_sets_.contains(line.set)) labels_of_sets_[line.set] = labels_of_set(*spec);
    const StoreLabels& of_set = labels_of_sets_[line.set];
    const std::optional<StoreSpace> space =
        empty_store(line.has_old_volumes ? old_spec(line.set) : *spec);
    changes_.has_sizes = changes_.has_sizes && space;
    for (std::int64_t i = 0; i < (creates ? line.count : 1); ++i) {
      StoreLabels labels;
      add_node_labels(
          labels, *spec,
          i < std::ssize(line.nodes) ? line.nodes[static_cast<std::size_t>(i)] : line.node);
      labels.insert(of_set.begin(), of_set.end());
      StoreLoad& load =
          add(creates ? new_store_name(line.object) : line.object, line.set, std::move(labels), 0);
      if (line.replaces_volumes) load.first_wave = changes_.waves.size();
      if (!space) continue;
      load.capacity_bytes = space->capacity_bytes();
      load.available_bytes = space->free_bytes();
      if (changes_.has_sizes && !is_tiflash()) load.space = space;
    }
    return true;
  }

  /// A label that is merely unknown must not count as missing, which PD treats as equal to any.
  void complete_labels() {
    std::set<std::string> isolating;
    for (const RuleSet& set : changes_.rules.sets) {
      for (const PlacementRule& rule : set) {
        if (!rule.isolation.empty()) isolating.insert(rule.isolation.back());
      }
    }
    const std::span running(changes_.stores.data(), changes_.running);
    const std::string zone_label = zone_label_of(live_);
    std::vector<std::string> known;
    for (const std::string& label : changes_.labels) {
      const auto has_label = [&](const StoreLoad& store) { return store.labels.contains(label); };
      if ((is_short_for("zone", label) || label == zone_label) &&
          std::ranges::all_of(changes_.stores, has_label))
        changes_.zone_label = label;
      if (std::ranges::all_of(running, has_label)) {
        known.push_back(label);
        isolating.insert(label);
      } else if (!is_short_for("host", label) && std::ranges::any_of(running, has_label)) {
        changes_.guessed_label = label;
      }
    }
    for (const std::string& label : isolating) {
      for (std::size_t i = 0; i < changes_.stores.size(); ++i) {
        const bool is_guessed =
            changes_.stores[i].labels.emplace(label, fmt::format("{}{}", kGuessed, i)).second;
        // Two stores on one host are rare, and the scheduling check covers the new ones.
        if (is_guessed && (i < changes_.running || !is_short_for("host", label)))
          changes_.guessed_label = label;
      }
    }
    changes_.labels = std::move(known);
  }

  const Input& input_;
  const Live& live_;
  Component component_;
  StoreSpaces spaces_;
  std::vector<const Store*> stores_;
  std::vector<std::string> rule_labels_;  ///< those by which PD places replicas
  std::map<std::string, const Machine*> nodes_;
  std::map<std::string, std::pair<const LiveSet*, const LivePod*>> pods_;
  std::map<const SetSpec*, StoreLabeller> labellers_;
  std::map<std::string, std::size_t> index_of_pod_;
  std::map<std::string, StoreLabels> labels_of_sets_;
  std::map<std::string, SetSpec> old_specs_;
  /// The share of every disk that is in use beside the files of TiKV. ext4 keeps this much for
  /// root.
  double overhead_ = 0.05;
  double usable_share_ = 1;  ///< the lowest of the running stores
  StoreChanges changes_;
};

/// None if the inputs do not show the data.
std::optional<Moves> expected_moves(const StoreChanges& changes, const ReplicaLayout& layout,
                                    bool settles) {
  if (!changes.has_sizes || changes.rules.sets.empty() || !changes.has_changes())
    return std::nullopt;
  MoveOptions options = expected_options(changes);
  options.settles = settles;
  options.probes_empty_stores = false;
  return move_replicas(layout, layout.sample(divisions_of(layout, changes.regions).front()),
                       changes.waves, options);
}

void write_amounts(const StoreLoad& load, bool has_counts, Store& store) {
  store.used_bytes = whole_amount(load.data_bytes + reported_placeholder(load));
  store.capacity_bytes = whole_amount(load.capacity_bytes);
  // A store that has reached the low-space ratio must not be rounded beyond it.
  store.available_bytes =
      std::min(whole_amount(load.capacity_bytes), whole_amount(load.available_bytes + 1));
  if (has_counts) store.regions = whole_amount(load.regions);
}

/// The balance-leader-scheduler gives each store the same number, as far as it has replicas.
void spread_leaders(double regions, const Live& before, std::vector<Store*> stores) {
  std::erase(stores, nullptr);
  std::erase_if(stores, [&](Store* store) {
    const bool may_lead = store->state == StoreState::Up && !may_be_evicted(before, *store);
    store->leaders = 0;
    return !may_lead;
  });
  std::ranges::stable_sort(stores, {}, &Store::regions);
  auto left = static_cast<std::int64_t>(std::min(regions, 9e18));
  std::int64_t count = std::ssize(stores);
  for (Store* store : stores) {
    const std::int64_t leaders = std::min(left / count--, store->regions.value_or(0));
    store->leaders = leaders;
    left -= leaders;
  }
}

/// The store that the pod of a removed one gets when its volumes are replaced.
std::optional<std::size_t> successor_of(const StoreChanges& changes, std::size_t store) {
  if (!changes.line_of.contains(store)) return std::nullopt;
  for (std::size_t i = std::max(store + 1, changes.running); i < changes.stores.size(); ++i) {
    if (changes.stores[i].first_wave > 0 && changes.stores[i].pod == changes.stores[store].pod)
      return i;
  }
  return std::nullopt;
}

/// The stores of `after` in the order of `changes`. Empty if a suspension has replaced some. A
/// store whose pod has a new one is null, because the state keeps no Tombstone for it.
std::vector<Store*> stores_after(const StoreChanges& changes, const Live& before, bool is_tiflash,
                                 Live& after) {
  std::set<std::uint64_t> old_ids;
  for (const Store& store : before.stores) old_ids.insert(store.id);
  std::map<std::uint64_t, Store*> by_id;
  for (Store& store : after.stores) by_id[store.id] = &store;
  auto stores = mapped(std::span(changes.stores).first(changes.running),
                       [&](const StoreLoad& load) { return lookup(by_id, load.id); });
  for (Store& store : after.stores) {
    if (store.tiflash != is_tiflash || old_ids.contains(store.id)) continue;
    while (successor_of(changes, stores.size())) stores.push_back(nullptr);
    stores.push_back(&store);
  }
  if (stores.size() != changes.stores.size()) return {};
  for (std::size_t i = 0; i < stores.size(); ++i) {
    if (stores[i] == nullptr && !successor_of(changes, i)) return {};
  }
  return stores;
}

/// Writes what the restarts and the growth of volumes do to the stores that ran before.
void resize_stores(const Input& input, std::span<const Line> lines, Live& after) {
  const StoreChanges changes = tikv_stores(input, input.live);
  StoreCourse course(input, changes);
  for (const Line& line : lines) {
    if (const auto store = course.store_of(line)) course.apply(line, *store);
  }
  std::map<std::uint64_t, Store*> by_id;
  for (Store& store : after.stores) by_id[store.id] = &store;
  for (std::size_t i = 0; i < changes.running; ++i) {
    const StoreLoad& load = changes.stores[i];
    Store* store = lookup(by_id, load.id);
    if (const auto& space = course.spaces[i]; space && load.space && store != nullptr)
      space->report_change(*load.space, *store);
  }
}

}  // namespace

StoreCourse::StoreCourse(const Input& input, const StoreChanges& changes)
    : spaces(mapped(changes.stores, &StoreLoad::space)), changes_(changes), reader_(input.live) {
  assert(changes.sets.size() == changes.stores.size());
  for (const SetSpec& spec : input.desired.of(Component::Tikv)) desired_.emplace(spec.name, &spec);
  for (std::size_t i = 0; i < spaces.size(); ++i) {
    if (changes.stores[i].first_wave == 0 || !by_pod_.contains(changes.stores[i].pod))
      by_pod_[changes.stores[i].pod] = i;
  }
}

std::optional<std::size_t> StoreCourse::store_of(const Line& line) {
  constexpr std::array kFollowed{Action::RestartPod, Action::ExpandVolume, Action::ScaleIn};
  if (line.component != Component::Tikv || !(contains(kFollowed, line.action) || line.until_ready))
    return std::nullopt;
  std::string_view pod = line.object;
  if (line.action == Action::ExpandVolume) {
    const std::string prefix = data_claim(*desired_.at(line.set), "");
    if (!pod.starts_with(prefix)) return std::nullopt;
    pod.remove_prefix(prefix.size());
  }
  if (!pod.ends_with('?')) {
    const auto named = by_pod_.find(pod);
    return named == by_pod_.end() ? std::nullopt : std::optional(named->second);
  }
  // A guess must not remove or repair the one store that is in trouble.
  if (line.action == Action::ScaleIn || line.action == Action::Wait) return std::nullopt;
  for (std::size_t& next = next_unnamed_[{line.set, line.action}]; next < changes_.running;
       ++next) {
    if (changes_.sets[next] == line.set) return next++;
  }
  return std::nullopt;
}

void StoreCourse::apply(const Line& line, std::size_t store) {
  auto& space = spaces[store];
  if (line.action == Action::ScaleIn) space.reset();
  if (const auto next = line.replaces_volumes ? successor_of(changes_, store) : std::nullopt)
    by_pod_[changes_.stores[store].pod] = *next;
  const SetSpec* spec = lookup(desired_, line.set);
  if (!space || spec == nullptr) return;
  if (line.action == Action::RestartPod) space->restart(reader_.settings_of(*spec));
  // A new store has the desired size from the start.
  if (line.action == Action::ExpandVolume && store < changes_.running)
    space->grow_volume(as_double(spec->storage_bytes.value_or(0)));
}

bool StoreCourse::restart_if_outdated(std::size_t store) {
  auto& space = spaces[store];
  const SetSpec* spec = lookup(desired_, changes_.sets[store]);
  if (!space || spec == nullptr || space->settings().has_same_sizes(reader_.settings_of(*spec)))
    return false;
  space->restart(reader_.settings_of(*spec));
  return true;
}

StoreChanges store_changes(const Input& input, std::span<const Line> lines, Component component) {
  return ChangeReader(input, input.live, component).read(lines);
}

StoreChanges tikv_stores(const Input& input, const Live& live) {
  return ChangeReader(input, live, Component::Tikv).read({});
}

MoveOptions expected_options(const StoreChanges& changes) {
  MoveOptions options;
  // A store in a made-up zone would attract every replica that is not isolated yet.
  options.improves_isolation = changes.guessed_label.empty();
  if (!changes.has_sizes) return options;
  options.low_space_ratio = changes.low_space_ratio;
  options.balancer = changes.balancer;
  return options;
}

std::optional<std::size_t> stuck_line(const Input& input, std::span<const Line> lines) {
  for (const Component component : {Component::Tiflash, Component::Tikv}) {
    const StoreChanges changes = store_changes(input, lines, component);
    const auto moves = expected_moves(changes, layout_of(changes), false);
    if (moves && !moves->stuck.empty()) return changes.line_of.at(moves->stuck.front().store);
  }
  return std::nullopt;
}

void move_data(const Input& input, std::span<const Line> lines, std::size_t count, Live& after,
               bool may_settle) {
  if (!input.live.store_labels_known) return;
  const bool has_region_sizes =
      std::ranges::any_of(input.live.stores, [](auto& one) { return one.region_mib > 0; });
  for (const Component component : {Component::Tiflash, Component::Tikv}) {
    const StoreChanges all = store_changes(input, lines, component);
    if (!all.has_changes()) continue;
    const StoreChanges done = store_changes(input, lines.first(count), component);
    const auto stores = stores_after(done, input.live, component == Component::Tiflash, after);
    const auto moves = expected_moves(done, layout_of(done),
                                      may_settle && done.stores.size() == all.stores.size() &&
                                          done.line_of.size() == all.line_of.size());
    for (std::size_t i = 0; i < stores.size(); ++i) {
      if (stores[i] == nullptr) continue;
      Store& store = *stores[i];
      store.labels = done.stores[i].labels;
      std::erase_if(store.labels, [&](const auto& label) {
        return label.second.starts_with(kGuessed) || contains(done.absent_labels, label.first) ||
               contains(done.stores[i].unreported_labels, label.first);
      });
      // Without a forecast, the old sizes would pass for current ones.
      if (!moves && !done.waves.empty()) store.available_bytes.reset();
      if (!moves) continue;
      write_amounts(moves->stores[i], done.has_counts, store);
      if (has_region_sizes) store.region_mib = std::llround(moves->stores[i].region_mib);
      if (done.line_of.contains(i) && store.state != StoreState::Tombstone)
        store.state = StoreState::Offline;
    }
    if (moves && done.regions) spread_leaders(*done.regions, input.live, stores);
  }
  resize_stores(input, lines.first(count), after);
}

}  // namespace ballast::tidb
