// SPDX-License-Identifier: BSD-2-Clause
// A TiDB cluster as the judge of an outage sees it.
#include <algorithm>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "tidb/checks/conditions.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/checks/resilience.hpp"
#include "tidb/checks/survival.hpp"
#include "tidb/simulation/pd/tiflash_replicas.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {
namespace {

/// A store that lacks its placeholder creates it when it starts, and can then reject writes.
/// Returns whether one does.
bool restart_stores(Live& live, const operators::NameSet& nodes) {
  StoreSpaces spaces(live);
  bool has_changed = false;
  for (const LivePod& pod : all_pods(live, Component::Tikv)) {
    Store* store = nodes.contains(pod.node) ? live.store_of(pod.name) : nullptr;
    const auto before = store == nullptr ? std::nullopt : spaces.of(*store);
    if (!before) continue;
    StoreSpace after = *before;
    after.restart(before->settings());
    if (!after.rejects_writes()) continue;
    after.report_change(*before, *store);
    has_changed = true;
  }
  return has_changed;
}

/// Returns whether a store has moved.
bool move_pods(const operators::Destinations& moved, Live& live) {
  bool has_moved_store = false;
  for (LiveSet& set : all_sets(live)) {
    for (LivePod& pod : set.pods) {
      const Machine* node = lookup(moved, pod.name);
      if (node == nullptr) continue;
      // The plugin gives a database only the nodes on which it runs.
      if (!contains(live.nodes, node->name, &Machine::name)) live.nodes.push_back(*node);
      move_pod(set.component, pod, node->name, live);
      has_moved_store |= row_of(set.component).is_store();
    }
  }

  // PD moves Regions to suit the new labels, so their counts no longer show where they are.
  for (Store& store : live.stores) {
    if (has_moved_store && store.state == StoreState::Up) store.regions.reset();
  }
  return has_moved_store;
}

class TidbInPool : public operators::PoolDatabase {
 public:
  TidbInPool(Input input, plan::Plan head, const plan::Plan& rest, std::optional<DrainScope> drain)
      : start_(std::move(input)), head_(std::move(head)), drain_(std::move(drain)) {
    const Live& live = input_.live;
    facts_ = {namespace_of(input_),
              (input_.options.profile == Profile::V2 ? "cluster/" : "tc/") + input_.desired.name,
              "", head_.fingerprint, head_.now};
    facts_.uid = live.uid;
    facts_.database_id = live.cluster_id;
    facts_.clients = mapped(all_pods(live, Component::Pd), &LivePod::name);
    facts_.client_program = input_.desired.tls ? "pd-ctl-tls" : "pd-ctl";
    facts_.diagnosis = diagnose(input_, {judge::Purpose::Drain, &rest}, true);
    for (const LiveSet& set : all_sets(live)) {
      for (const LivePod& pod : set.pods) {
        if (pod.node.empty()) continue;
        facts_.pods[pod.name] = pod.node;
        facts_.nodes.insert(pod.node);
      }
    }
    const auto is_own = [&](const std::string& pod) { return facts_.pods.contains(pod); };
    if (!std::ranges::all_of(live.stores, is_own, &Store::pod) ||
        !std::ranges::all_of(live.members, is_own, &Member::name))
      facts_.identity = live.cluster_id;
  }

  [[nodiscard]] const operators::DatabaseFacts& facts() const override { return facts_; }

  [[nodiscard]] std::optional<plan::Blocked> obstacle(
      const operators::NameSet& nodes) const override {
    PodNames stopped;
    for (const LiveSet& set : all_sets(input_.live)) {
      for (const LivePod& pod : set.pods) {
        if (nodes.contains(pod.node)) stopped.insert(pod.name);
      }
    }
    if (auto found = outages_of(input_.live, layouts_->tikv, stopped); !found.empty())
      return std::move(found.front());
    // The other components may stop with a single node, and its drain then reports that.
    for (const ComponentRow& row : kComponentTable) {
      const auto pods = all_pods(input_.live, row.component);
      operators::NameSet hosts;
      for (const LivePod& pod : pods) {
        if (stopped.contains(pod.name)) hosts.insert(pod.node);
      }
      if (hosts.size() < 2) continue;
      const bool loses_tables =
          row.component == Component::Tiflash &&
          tiflash_reads(input_.live, layouts_->tiflash, stopped).readable != Readable::Yes;
      if (loses_tables || loses_all(pods, stopped))
        return operators::block_with_fix("W-WAVE",
                                         fmt::format("too many {} pods would be down", row.name),
                                         "take fewer nodes down at a time");
    }
    return std::nullopt;
  }

  operators::WavePart next_wave(const operators::NameSet& nodes,
                                const operators::Fates& fates) override {
    operators::WavePart part =
        plan_wave(input_, *stores_, head_, drain_ ? *drain_ : wave_scope(nodes), fates,
                  drain_ || judge::needs_tolerance(facts_.diagnosis));
    if (restart_stores(input_.live, nodes)) stores_ = std::make_unique<const PlacedStores>(input_);
    return part;
  }

  [[nodiscard]] std::map<std::string, kube::RecreatedPod> recreated_pods() const override {
    if (is_pd_only(start_.live)) return {};
    return tidb::recreated_pods(start_);
  }

  operators::Survival survival(const operators::Destinations& moved) override {
    Input after = start_;
    move_pods(moved, after.live);
    return survival_of(start_, after);
  }

  void relocate(const operators::Destinations& moved) override {
    has_moved_ = true;
    move_pods(moved, unrestarted_.live);
    if (!move_pods(moved, input_.live)) return;
    stores_ = std::make_unique<const PlacedStores>(input_);
    layouts_ = std::make_unique<const Layouts>(unrestarted_, PlacedStores(unrestarted_));
  }

  void add_final_tolerance(plan::Plan& drain) const override {
    if (!drain.tolerance || !drain.fault_domains || !has_moved_) return;
    plan::Plan end = drain;
    add_layout(as_healthy(input_), {}, {}, end);
    if (!end.tolerance || !end.fault_domains) return;

    plan::FaultTolerance& counts = *drain.tolerance;
    counts.after =
        end.tolerance->level == counts.level ? std::min(counts.after, end.tolerance->before) : 0;
    counts.lowest = std::min(counts.lowest, counts.after);
    if (drain.fault_domains->after.survives_zone_loss == true)
      drain.fault_domains->after.survives_zone_loss = end.fault_domains->before.survives_zone_loss;
  }

  [[nodiscard]] std::string loss_at_once(const operators::NameSet& nodes) const override {
    return obstacle(nodes).value_or(plan::Blocked()).text;
  }

  [[nodiscard]] bool is_fully_replicated() const override {
    const Live& live = input_.live;
    const Assessment state = assess(live, stores_->changes);
    return live.members_known && live.stores_known && state.pd.down.empty() &&
           state.writes.down.empty();
  }

 private:
  [[nodiscard]] DrainScope wave_scope(const operators::NameSet& nodes) const {
    const auto ran_there = [&](const LivePod& pod) { return nodes.contains(pod.node); };
    return {.names = {"the nodes"},
            .nodes = nodes,
            .is_wave = true,
            .joins_stores =
                has_moved_ &&
                std::ranges::count_if(all_pods(start_.live, Component::Tikv), ran_there) <= 1};
  }

  struct Layouts {
    Layouts(const Input& input, const PlacedStores& stores)
        : tikv(layout_of(stores.changes)), tiflash(tiflash_layout(input)) {}

    ReplicaLayout tikv;
    ReplicaLayout tiflash;
  };

  const Input start_;
  Input unrestarted_ = start_;  ///< with the moves of all waves, but not their other effects
  Input input_ = start_;
  const plan::Plan head_;
  const std::optional<DrainScope> drain_;
  std::unique_ptr<const PlacedStores> stores_ = std::make_unique<const PlacedStores>(input_);
  std::unique_ptr<const Layouts> layouts_ = std::make_unique<const Layouts>(input_, *stores_);
  operators::DatabaseFacts facts_;
  bool has_moved_ = false;  ///< some pod has
};

}  // namespace

kube::SchedulingState scheduling_objects(const Live& live) {
  kube::SchedulingState objects = live.scheduling ? *live.scheduling : kube::SchedulingState();
  if (live.nodes_known) objects.nodes = live.nodes;
  return objects;
}

operators::Pool pool_of(Input input, plan::Plan head, const plan::Plan& rest,
                        std::optional<DrainScope> drain) {
  kube::SchedulingState objects = scheduling_objects(input.live);
  if (!input.live.scheduling) objects = scheduling_state(input.live, namespace_of(input));
  return operators::pool_of(
      std::make_unique<TidbInPool>(std::move(input), std::move(head), rest, std::move(drain)),
      &objects);
}

}  // namespace ballast::tidb
