// SPDX-License-Identifier: BSD-2-Clause
#include "store_changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"

namespace ballast::tidb {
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
