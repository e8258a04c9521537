// SPDX-License-Identifier: BSD-2-Clause
// PD moves a replica only to a store that is not low on space and has no replica of that Region.
// With an isolation level, the store's whole zone must have none (ReplicaStrategy in tikv/pd).
#include <fmt/format.h>

#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/tidb/search/basis/end_state.hpp"
#include "checks.hpp"

namespace ballast::tidb {
namespace {

/// The stores that can take the data of one removed store, and those removed before it.
struct StorePool {
  /// Stores that together hold at most one replica of each Region.
  struct Domain {
    bool is_up = false;
    double used_gib = 0;
    double free_gib = 0;
  };
  std::vector<Domain> domains;
  std::map<std::string, std::size_t> index_of_labels;
  double total_gib = 0;
  double moved_gib = 0;
  bool has_sizes = true;
  bool has_labels = true;

  void add(const Store& store, const Isolation& isolation, double low_space_ratio) {
    const auto gib = [&](std::optional<std::int64_t> bytes) {
      has_sizes = has_sizes && (bytes || store.state == StoreState::Down);
      return static_cast<double>(bytes.value_or(0)) / (1 << 30);
    };
    // A Down store keeps its last reported size after PD has replaced its replicas.
    if (store.state == StoreState::Down && store.regions == 0) return;
    total_gib += gib(store.used_bytes);
    // PD also moves the replicas of Offline and Down stores, and they compete for the same space.
    if (store.state != StoreState::Up && store.state != StoreState::Disconnected) {
      moved_gib += gib(store.used_bytes);
      return;
    }
    const bool is_labelled = !isolation.empty() && store.labels.contains(isolation.back());
    has_labels = has_labels && (is_labelled || isolation.empty());
    const auto label = [&](const std::string& key) { return lookup(store.labels, key); };
    std::size_t index = domains.size();
    if (is_labelled)
      index = index_of_labels.try_emplace(joined(isolation, "/", label), index).first->second;
    Domain& domain = index < domains.size() ? domains[index] : domains.emplace_back();
    domain.used_gib += gib(store.used_bytes);
    if (store.state != StoreState::Up) return;
    domain.is_up = true;
    const double reserved = (1 - low_space_ratio) * gib(store.capacity_bytes);
    domain.free_gib += std::max(0.0, gib(store.available_bytes) - reserved);
  }
};

void check_drain(const Live& live, const std::vector<Store>& stores, const Store& leaving,
                 const PlacementRule& rule, Outcome& outcome) {
  StorePool pool;
  pool.domains.reserve(stores.size());
  for (const Store& store : stores) {
    if (matches(rule, store.labels)) pool.add(store, rule.isolation, live.low_space_ratio);
  }
  std::int64_t targets = 0;
  double free_gib = 0;
  const double replica_gib = pool.total_gib / static_cast<double>(rule.count);
  for (const StorePool::Domain& domain : pool.domains) {
    targets += domain.is_up ? 1 : 0;
    free_gib += std::clamp(replica_gib - domain.used_gib, 0.0, domain.free_gib);
  }
  const std::string level = rule.isolation.empty() ? "store" : rule.isolation.back();
  if (!pool.has_labels)
    append_once(
        outcome.assumptions,
        {"A-ISOLATION-LEVEL",
         fmt::format("each store without a known {0} label is in a {0} of its own", level)});
  if (targets < rule.count) {
    if (rule.isolation.empty()) return;  // The checks of max-replicas and of the rules report this.
    add_warning(outcome, "W-ISOLATION-LEVEL", leaving.pod,
                fmt::format("its store stays Offline: the isolation level needs {} different {} "
                            "labels, and the other Up stores have {}",
                            rule.count, level, targets));
  } else if (!pool.has_sizes) {
    append_once(outcome.assumptions, assumed_store_sizes(live));
  } else if (pool.moved_gib > free_gib + 0.05) {
    add_warning(
        outcome, "W-DRAIN-NO-ROOM", leaving.pod,
        fmt::format("with this store, {:.1f} GiB must move. With one replica of a Region per {}, "
                    "the other Up stores can take only {:.1f} GiB before they are low on space",
                    pool.moved_gib, level, free_gib));
  }
}

}  // namespace

plan::CodedText assumed_store_sizes(const Live& live) {
  if (live.store_labels_known)
    return {"A-STORE-SIZES",
            "the other stores can take the drained data (PD lists no size for some)"};
  return {"A-DRAIN-CAPACITY",
          "the other stores can take the drained data (store sizes are missing)"};
}

plan::CodedText assumed_replication(const Input& input) {
  return {"A-PD-CONFIG",
          fmt::format("max-replicas is {} (PD's configuration was not given)", input.max_replicas)};
}

void check_drains(const Input& input, Outcome& outcome) {
  const Live& live = input.live;
  std::vector<Store> stores = filtered(live.stores, [](const Store& store) {
    return !store.tiflash && store.state != StoreState::Tombstone;
  });
  const auto lines = filtered(outcome.steps, [](const Line& line) {
    return line.component == Component::Tikv && line.action != Action::RestartPod;
  });
  std::map<std::string, StoreLabels> labels_of_set;
  // The stores that the plan adds count from the start, because a removal waits for them.
  for (const Line& line : lines) {
    const SetSpec* spec = input.desired.find(Component::Tikv, line.set);
    const bool creates = line.action == Action::CreateStatefulSet && line.reason_code != "RESUMED";
    if (spec == nullptr || (!creates && line.action != Action::ScaleOut)) continue;
    Store store;
    if (!labels_of_set.contains(line.set)) labels_of_set[line.set] = new_store_labels(input, line);
    store.labels = labels_of_set[line.set];
    store.used_bytes = 0;
    const auto limit = parse_count<std::int64_t>(lookup(spec->pod_template, "limits.storage"));
    store.capacity_bytes = store.available_bytes =
        limit > 0 ? std::min(limit, spec->storage_bytes) : spec->storage_bytes;
    stores.insert(stores.end(), creates ? static_cast<std::size_t>(line.count) : 1, store);
  }
  std::vector<PlacementRule> rules = live.placement_rules;
  if (rules.empty()) rules.push_back({"", input.max_replicas, {}, live.isolation});
  for (const Line& line : lines) {
    if (line.action != Action::ScaleIn) continue;
    Store* leaving = find_by(stores, line.object, &Store::pod);
    if (leaving == nullptr) continue;
    leaving->state = StoreState::Tombstone;
    // The share of each rule in the data is unknown, so each must be able to take all of it.
    for (const PlacementRule& rule : rules) {
      if (rule.count > 0 && matches(rule, leaving->labels))
        check_drain(live, stores, *leaving, rule, outcome);
    }
  }
}

}  // namespace ballast::tidb
