// SPDX-License-Identifier: BSD-2-Clause
// The model of PD, applied to the steps of a plan.
#include "tidb/simulation/forecast.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <set>
#include <utility>

#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "tidb/simulation/replica_layout.hpp"

namespace ballast::tidb {
namespace {

/// Sizes change with every compaction, so a result this close to the low-space ratio is open.
constexpr double kSpaceMargin = 0.02;
/// PD learns late that a store has become low on space, so it fills the store a little further.
constexpr double kOvershoot = 0.01;

/// For one rule set and one level, the share of the Regions that has each protection.
using Histogram = std::map<Protection, double>;
/// By level and then by rule set.
using Histograms = std::vector<std::vector<Histogram>>;

Histograms histograms_of(const ReplicaLayout& layout, const std::vector<RegionGroup>& groups,
                         bool counts_failed) {
  std::vector<double> totals(layout.set_count());
  for (const RegionGroup& group : groups) totals[group.set] += group.weight;
  Histograms result(layout.levels().size(), std::vector<Histogram>(layout.set_count()));
  for (std::size_t level = 0; level < result.size(); ++level) {
    for (const RegionGroup& group : groups) {
      result[level][group.set][layout.protection(group, level, counts_failed)] +=
          group.weight / totals[group.set];
    }
  }
  return result;
}

Tolerance highest_tolerance(const ReplicaLayout& layout, const Histograms& all) {
  for (std::size_t level = 0; level < all.size(); ++level) {
    std::optional<Protection> least;
    for (const Histogram& one : all[level]) {
      if (!one.empty()) least = std::min(least.value_or(one.begin()->first), one.begin()->first);
    }
    if (least > kSurvives) return {layout.levels()[level], least.value_or(0) - kSurvives};
  }
  return {layout.levels().back(), 0};
}

double share_below(const Histogram& histogram, Protection protection) {
  return sum_of(histogram,
                [&](const auto& one) { return one.first < protection ? one.second : 0; });
}

/// `baseline` is what becomes of `before` without the removals. The worst loss wins.
std::optional<ProtectionLoss> loss_of(const ReplicaLayout& layout, const Histograms& before,
                                      const Histograms& baseline, const Histograms& after) {
  std::optional<ProtectionLoss> worst;
  for (std::size_t level = 0; level < before.size(); ++level) {
    for (std::size_t set = 0; set < layout.set_count(); ++set) {
      const Histogram& initial = before[level][set];
      if (initial.empty()) continue;
      // Protection that only some Regions have is chance, unless PD is known to aim at it.
      const bool is_aimed_at =
          !layout.is_isolated() &&
          contains(layout.replicas_of(set)[0]->location_labels, layout.levels()[level]);
      const Protection had = is_aimed_at ? initial.rbegin()->first : initial.begin()->first;
      const double anyway = share_below(baseline[level][set], had);
      const double share = share_below(after[level][set], had) - anyway;
      if (share <= (anyway > 0 ? 0.01 : 0)) continue;
      const Protection left = after[level][set].begin()->first;
      if (!worst || (left <= kSurvives && worst->after > kSurvives))
        worst = {layout.levels()[level], had, left, share, set};
    }
  }
  return worst;
}

Fullness fullest_of(const ReplicaLayout& layout, const std::vector<double>& available_bytes,
                    const std::map<std::size_t, Removal>& removed) {
  Fullness fullest;
  for (std::size_t i = 0; i < available_bytes.size(); ++i) {
    const StoreLoad& store = layout.stores()[i];
    if (store.state != StoreState::Up || store.capacity_bytes <= 0 || removed.contains(i)) continue;
    const double share = 1 - available_bytes[i] / store.capacity_bytes;
    if (fullest.pod.empty() || share > fullest.share + 1e-9) fullest = {store.pod, share};
  }
  return fullest;
}

/// Runs the removals on one sample of the Regions.
class Trial {
 public:
  Trial(const StoreChanges& changes, const ReplicaLayout& layout,
        const std::vector<double>& division)
      : changes_(changes),
        layout_(layout),
        groups_(layout.sample(division)),
        before_(histograms_of(layout, groups_, false)) {}

  [[nodiscard]] Tolerance tolerance() const { return tolerance_of(groups_, before_); }

  [[nodiscard]] Scenario run(Scenario::Premise premise, const MoveOptions& options) const {
    Moves moves = move_replicas(layout_, groups_, changes_.waves, options);
    Scenario scenario{premise, std::move(moves.removals), std::move(moves.stuck)};
    scenario.refitted = moves.refitted;
    scenario.fullest = fullest_of(layout_, moves.available_bytes, scenario.removals);
    const Histograms after = histograms_of(layout_, moves.groups, false);
    scenario.tolerance = tolerance_of(moves.groups, after);
    scenario.loss = loss_of(layout_, before_, before_, after);
    if (!scenario.loss || std::ranges::all_of(changes_.stores, [](const StoreLoad& store) {
          return store.state == StoreState::Up;
        }))
      return scenario;
    // PD replaces the other Down and Offline stores with or without the plan.
    std::vector<RegionGroup> anyway =
        move_replicas(layout_, groups_, {}, without_plan(options)).groups;
    const auto all = std::exchange(
        scenario.loss, loss_of(layout_, before_, histograms_of(layout_, anyway, false), after));
    if (!scenario.loses_protection() && all && all->after <= kSurvives) scenario.loss_anyway = all;
    return scenario;
  }

 private:
  [[nodiscard]] Tolerance tolerance_of(const std::vector<RegionGroup>& groups,
                                       const Histograms& if_all_live) const {
    const bool has_failure = std::ranges::any_of(changes_.stores, has_failed, &StoreLoad::state);
    return highest_tolerance(layout_,
                             has_failure ? histograms_of(layout_, groups, true) : if_all_live);
  }

  [[nodiscard]] MoveOptions without_plan(MoveOptions options) const {
    for (const auto& wave : changes_.waves) append_all(options.kept, wave);
    return options;
  }

  const StoreChanges& changes_;
  const ReplicaLayout& layout_;
  std::vector<RegionGroup> groups_;
  Histograms before_;
};

}  // namespace

bool Forecast::is_certain() const {
  return std::ranges::all_of(scenarios, [](const Scenario& one) {
    return one.is_harmful() && one.premise != Scenario::Premise::Overshoot;
  });
}

const Scenario* Forecast::possible_harm() const {
  return by_rules ? &*by_rules : find_by(scenarios, true, &Scenario::is_harmful);
}

Forecast forecast(const StoreChanges& changes, const ReplicaLayout& layout, bool stops_at_harm) {
  assert(layout.set_count() > 0 && layout.stores().size() == changes.stores.size());
  using Premise = Scenario::Premise;
  const bool has_outage = contains(changes.stores, StoreState::Disconnected, &StoreLoad::state);
  const auto ratio = changes.has_sizes ? std::optional(changes.low_space_ratio) : std::nullopt;
  Forecast result;
  result.fullest_before =
      fullest_of(layout, mapped(changes.stores, &StoreLoad::available_bytes), {});
  std::vector<Scenario> close_calls;
  for (const std::vector<double>& division : divisions_of(layout, changes.regions)) {
    const Trial trial(changes, layout, division);
    if (result.scenarios.empty()) result.tolerance_before = trial.tolerance();
    for (const Outage outage : {Outage::Lasts, Outage::Ends, Outage::BecomesDown}) {
      if (outage != Outage::Lasts && !has_outage) continue;
      const Premise premise = has_outage && outage != Outage::Ends ? Premise::Outage
                              : layout.set_count() > 1             ? Premise::Division
                                                                   : Premise::None;
      Scenario& last = result.scenarios.emplace_back(trial.run(premise, {ratio, outage}));
      if (stops_at_harm && last.is_harmful()) return result;
      if (ratio && !last.is_harmful() && last.fullest.share > *ratio - kSpaceMargin)
        close_calls.push_back(trial.run(Premise::Growth, {*ratio - kSpaceMargin, outage, false}));
      if (ratio && last.is_harmful() &&
          !trial.run(premise, {*ratio + kOvershoot, outage}).is_harmful())
        last.premise = Premise::Overshoot;
    }
  }
  append_all(result.scenarios, filtered(close_calls, &Scenario::is_harmful));
  if (layout.set_count() == 1 && result.possible_harm() == nullptr) return result;
  // Every key range has at least one Region, so here each rule set gets a share.
  const std::vector<double> even(layout.set_count(), 1 / static_cast<double>(layout.set_count()));
  Scenario by_rules = Trial(changes, layout, even).run(Premise::None, {std::nullopt, Outage::Ends});
  if (by_rules.is_harmful()) result.by_rules = std::move(by_rules);
  return result;
}

std::optional<MajorityLoss> majority_loss(const ReplicaLayout& layout,
                                          const std::vector<bool>& failed) {
  for (std::size_t set = 0; set < layout.set_count(); ++set) {
    const std::int64_t voters = layout.voters(set);
    const std::int64_t lost = layout.most_on(set, failed, true);
    if (lost > 0 && 2 * lost >= voters) return MajorityLoss{set, lost, voters};
  }
  return std::nullopt;
}

namespace {

bool is_short_for(const std::string& name, const std::string& label) {
  return contains(node_keys_of(name), label);
}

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

class ChangeReader {
 public:
  ChangeReader(const Input& input, Component component)
      : input_(input), live_(input.live), component_(component) {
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
      add_stores_of(line);
      const auto leaving = index_of_pod_.find(line.object);
      if (line.action != Action::ScaleIn || leaving == index_of_pod_.end()) continue;
      if (last_removal == nullptr || !is_beside(*last_removal, line)) changes_.waves.emplace_back();
      changes_.waves.back().push_back(leaving->second);
      changes_.line_of[leaving->second] = static_cast<std::size_t>(&line - lines.data());
      index_of_pod_.erase(leaving);
      last_removal = &line;
    }
    complete_labels();
    changes_.low_space_ratio = live_.low_space_ratio;
    return std::move(changes_);
  }

 private:
  [[nodiscard]] bool is_tiflash() const { return !row_of(component_).holds_regions(); }

  void choose_rules() {
    std::vector<std::string> labels = live_.location_labels;
    if (labels.empty() && !live_.max_replicas)
      labels = (input_.current ? *input_.current : input_.desired).location_labels;
    // A cluster that spans zones is taken to be set up for them, unless PD says otherwise.
    if (labels.empty() && !live_.max_replicas) labels = {"zone"};
    if (live_.store_labels_known) changes_.rules = effective_rules(live_, is_tiflash());
    changes_.are_rules_known = !changes_.rules.sets.empty();
    if (!changes_.are_rules_known && !is_tiflash()) {
      const PlacementRule rule{"", fewest_voters(live_, input_.max_replicas), {}, live_.isolation};
      changes_.rules.sets = {
          {{rule, labels.size() < rule.isolation.size() ? rule.isolation : labels}}};
    }
    if (changes_.are_rules_known && !changes_.rules.sets[0][0].location_labels.empty())
      labels = changes_.rules.sets[0][0].location_labels;
    // Zones fail whether PD knows of them or not.
    if (labels.empty() || (labels.size() == 1 && is_short_for("host", labels[0])))
      labels.insert(labels.begin(), "zone");
    changes_.labels = std::move(labels);
    for (const std::string& label : changes_.labels) node_keys_[label] = node_keys_of(label);
  }

  /// The operator copies the location labels from the node to the store.
  void add_node_labels(StoreLabels& labels, const SetSpec& spec, const std::string& name) const {
    const Machine* node = lookup(nodes_, name);
    for (const auto& [label, keys] : node_keys_) {
      if (labels.contains(label)) continue;
      std::string value = pinned_value(spec, keys);
      for (const std::string& key : keys) {
        if (value.empty() && node != nullptr) value = lookup(node->labels, key);
      }
      if (value.empty() && is_short_for("host", label)) value = name;
      if (!value.empty()) labels[label] = std::move(value);
    }
  }

  StoreLoad& add(std::string pod, StoreLabels labels, std::uint64_t id) {
    if (is_tiflash()) labels.emplace("engine", "tiflash");
    index_of_pod_[pod] = changes_.stores.size();
    StoreLoad& load = changes_.stores.emplace_back(StoreLoad{std::move(pod), std::move(labels)});
    const auto& limits = pd_scheduling_of(live_).add_peer_limits;
    changes_.has_limits = changes_.has_limits && (id == 0 || limits.contains(id));
    // These are PD's defaults.
    load.add_peer_limit = lookup(limits, id, is_tiflash() ? 30.0 : 15.0);
    return load;
  }

  void add_running(const Store& store) {
    StoreLabels labels = store.labels;
    if (const auto pod = pods_.find(store.pod); pod != pods_.end())
      add_node_labels(labels, pod->second.first->spec, pod->second.second->node);
    StoreLoad& load = add(store.pod, std::move(labels), store.id);
    load.state = store.state;
    load.limit_cost = limit_cost(store);
    if (store.available_bytes) {
      load.capacity_bytes = static_cast<double>(store.capacity_bytes.value_or(0));
      load.available_bytes = static_cast<double>(*store.available_bytes);
    }
    if (store.state == StoreState::Up && !has_current_sizes(store)) changes_.has_sizes = false;
  }

  /// The data of a store without current sizes is estimated from its Regions.
  [[nodiscard]] double bytes_per(std::optional<std::int64_t> Store::*amount) const {
    double bytes = 0;
    double total = 0;
    for (const Store* store : stores_) {
      if (!has_current_sizes(*store) || store->*amount <= 0) continue;
      bytes += static_cast<double>(store->used_bytes.value_or(0));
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
      bytes = static_cast<double>(store.used_bytes.value_or(0));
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

  void add_stores_of(const Line& line) {
    const SetSpec* spec = input_.desired.find(component_, line.set);
    const bool creates = line.action == Action::CreateStatefulSet && line.reason_code != "RESUMED";
    const bool adds = line.action == Action::ScaleOut &&
                      (line.object.ends_with('?') || !index_of_pod_.contains(line.object));
    if (spec == nullptr || (!creates && !adds)) return;
    if (!labels_of_sets_.contains(line.set)) labels_of_sets_[line.set] = labels_of_set(*spec);
    const StoreLabels& of_set = labels_of_sets_[line.set];
    const auto limit = parse_count<std::int64_t>(lookup(spec->pod_template, "limits.storage"));
    const auto bytes = limit > 0 ? std::min(limit, spec->storage_bytes) : spec->storage_bytes;
    changes_.has_sizes = changes_.has_sizes && bytes > 0;
    for (std::int64_t i = 0; i < (creates ? line.count : 1); ++i) {
      StoreLabels labels;
      add_node_labels(
          labels, *spec,
          i < std::ssize(line.nodes) ? line.nodes[static_cast<std::size_t>(i)] : line.node);
      labels.insert(of_set.begin(), of_set.end());
      StoreLoad& load =
          add(creates ? "a new store of " + line.object : line.object, std::move(labels), 0);
      load.capacity_bytes = load.available_bytes = static_cast<double>(bytes.value_or(0));
    }
  }

  /// A label that is merely unknown must not count as missing, which PD treats as equal to any.
  void complete_labels() {
    std::set<std::string> isolating;
    for (const RuleSet& set : changes_.rules.sets) {
      for (const RangedRule& rule : set) {
        if (!rule.isolation.empty()) isolating.insert(rule.isolation.back());
      }
    }
    const std::span running(changes_.stores.data(), changes_.running);
    std::vector<std::string> known;
    for (const std::string& label : changes_.labels) {
      const auto has_label = [&](const StoreLoad& store) { return store.labels.contains(label); };
      if (is_short_for("zone", label) && std::ranges::all_of(changes_.stores, has_label))
        changes_.zone_label = label;
      if (std::ranges::all_of(running, has_label)) {
        known.push_back(label);
        isolating.insert(label);
      }
    }
    for (const std::string& label : isolating) {
      for (std::size_t i = 0; i < changes_.stores.size(); ++i) {
        const bool is_guessed =
            changes_.stores[i].labels.emplace(label, fmt::format("?{}", i)).second;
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
  std::vector<const Store*> stores_;
  std::map<std::string, const Machine*> nodes_;
  std::map<std::string, std::pair<const LiveSet*, const LivePod*>> pods_;
  std::map<std::string, std::vector<std::string>> node_keys_;  ///< by the label of a store
  std::map<std::string, std::size_t> index_of_pod_;
  std::map<std::string, StoreLabels> labels_of_sets_;
  StoreChanges changes_;
};

}  // namespace

std::vector<std::string> node_keys_of(const std::string& label) {
  if (label == "host") return {label, "kubernetes.io/hostname"};
  if (label != "zone" && label != "region") return {label};
  return {label, "topology.kubernetes.io/" + label, "failure-domain.beta.kubernetes.io/" + label};
}

std::string zone_of_store(const Store& store) {
  for (const auto& [label, value] : store.labels) {
    if (is_short_for("zone", label)) return value;
  }
  return "";
}

std::string pinned_value(const SetSpec& set, const std::vector<std::string>& keys) {
  for (const std::string& key : keys) {
    const auto selector = set.placement.node_selector.find(key);
    if (selector != set.placement.node_selector.end()) return selector->second;
  }
  std::string value;
  for (const auto& term : set.placement.node_terms) {
    std::string here;
    for (const Requirement& requirement : term) {
      const bool fixes = requirement.op == Requirement::Op::In && requirement.values.size() == 1;
      if (fixes && contains(keys, requirement.key)) here = requirement.values.front();
    }
    if (here.empty() || (!value.empty() && here != value)) return "";
    value = here;
  }
  return value;
}

StoreChanges store_changes(const Input& input, std::span<const Line> lines, Component component) {
  return ChangeReader(input, component).read(lines);
}

}  // namespace ballast::tidb
