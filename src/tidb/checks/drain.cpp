// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/drain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "operators/plan/kube_gates.hpp"
#include "plan/changes.hpp"
#include "plan/gate.hpp"
#include "plan/query.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/pd/store_labels.hpp"
#include "tidb/simulation/review.hpp"

namespace ballast::tidb {

namespace {

using operators::FactKind;

class DrainPlanner {
 public:
  DrainPlanner(const Input& input, const DrainScope& scope, const operators::Fates& fates,
               plan::Plan& plan)
      : input_(input), live_(input.live), scope_(scope), fates_(fates), plan_(plan) {
    for (const LiveSet& set : all_sets(live_)) {
      for (const LivePod& pod : set.pods) {
        const bool may_be_in_zone = !scope.zones.empty() && !scope.zoned_nodes.contains(pod.node);
        if (scope.nodes.contains(pod.node) || is_in_zone_by_label(pod)) {
          pods_.push_back({&set, &pod});
        } else if (pod.scheduled && (pod.node.empty() || may_be_in_zone)) {
          unplaced_.push_back(pod.name);
        }
      }
    }
  }

  void run(const PlacedStores& stores, bool needs_layout) {
    append_all(unplaced_, live_.pods_without_set);
    if (is_pd_only_) assume_other_servers();
    if (!unplaced_.empty())
      assume("A-OTHER-NODES", "the drained nodes do not run " + listed(unplaced_, 3));
    const std::string cluster = plan::cluster_label(plan_);
    if (pods_.empty()) {
      plan_.result = plan::Outcome::NoChange;
      plan_.headline = fmt::format("No changes. Nothing to do: no database pod of {} runs on {}.",
                                   cluster, listed(scope_.names));
      const auto others = filtered(
          live_.stores,
          [&](const Store& store) {
            return store.state == StoreState::Up &&
                   contains(scope_.zones, place_of_store(store, scope_.label));
          },
          &Store::pod);
      if (!others.empty())
        assume("A-OTHER-NODES", fmt::format("the database can do without {}; check the drain for "
                                            "their own TidbCluster",
                                            listed(others, 3)));
      return;
    }
    plan_.result = plan::Outcome::Changes;
    plan_.headline =
        fmt::format("Drain {} temporarily for {}: stop {}.", listed(scope_.names, 3), cluster,
                    listed(mapped(pods_, [](const DrainedPod& one) { return one.pod->name; })));
    if (!is_pd_only_) cordon();
    await_pods();
    transfer_pd_leader();
    for (const DrainedPod& one : pods_) {
      if (row_of(one.set->component).holds_regions()) evict_region_leaders(one);
    }
    if (scope_.is_wave) {
      stop_pods();
    } else if (is_pd_only_) {
      stop_servers();
    } else {
      evict_pods();
    }
    state_ = check_drain_margins(input_, stores, pods_, scope_.zones, needs_layout, plan_);
    if (scope_.is_wave) verify_isolation();
    add_instructions();
    for (plan::Step& step : plan_.steps) step.cost.bytes = 0;
    plan_.totals.steps = std::ssize(plan_.steps);
    plan_.totals.phases = plan_.steps.empty() ? 0 : plan_.steps.back().phase;
  }

  [[nodiscard]] const std::string& new_leader() const { return new_leader_; }

  [[nodiscard]] operators::WavePart part() const {
    const bool moves_store = std::ranges::any_of(pods_, [&](const DrainedPod& one) {
      return row_of(one.set->component).holds_regions() &&
             lookup(fates_, one.pod->name).fate == kube::Fate::Moves;
    });
    return {
        plan_,
        wave_.procedure(),
        pods_.empty() ? std::nullopt
                      : std::optional(std::min(state_.pd.spare(), state_.writes.spare())),
        spare_text(state_.pd, "PD member") + " and of " + spare_text(state_.writes, "TiKV store"),
        false,
        moves_store ? std::vector{assumed_isolation()} : std::vector<CodedText>()};
  }

 private:
  void assume(std::string code, std::string text) {
    plan_.assumptions.push_back({std::move(code), std::move(text)});
  }

  /// Without Kubernetes, the host of a store may be unknown although its zone is known.
  [[nodiscard]] bool is_in_zone_by_label(const LivePod& pod) const {
    const auto is_its_store = [&](const Store& store) {
      return store.pod == pod.name && store.state != StoreState::Tombstone &&
             contains(scope_.zones, place_of_store(store, scope_.label));
    };
    return is_pd_only_ && std::ranges::any_of(live_.stores, is_its_store);
  }

  /// PD lists no TiDB server, and in Kubernetes it does not know the hosts of its own members.
  void assume_other_servers() {
    const auto is_member = [&](const std::string& name) {
      return live_.member_of(name) != nullptr;
    };
    if (std::erase_if(unplaced_, is_member) > 0 || !live_.members_known) {
      assume("A-PD-HOSTS", "PD keeps its quorum, and TiDB servers run on other hosts");
    } else {
      assume("A-TIDB-HOSTS", "TiDB servers run on other hosts");
    }
  }

  /// A pod of PD has pd-ctl and the certificates. It should be one that stays up.
  [[nodiscard]] std::string pd_ctl(const std::string& words) const {
    const auto pods = all_pods(live_, Component::Pd);
    if (!scope_.is_wave || pods.empty() || !input_.options.pd_url.empty())
      return pdctl(input_, words);
    const LivePod& pod =
        std::ranges::min(pods, {}, [&](const LivePod& one) { return stops(one.name); });
    return kubectl(input_, fmt::format("exec {} -c pd -- {} {}", shell_word(pod.name),
                                       join(pd_ctl_in_pod(input_.desired.tls), " "), words));
  }

  /// pd-ctl reports a failure with the exit status 0, which a script must not take for a success.
  [[nodiscard]] std::string pd_change(const std::string& words) const {
    return pd_ctl(words) +
           (scope_.is_wave ? " | awk '{ print } /Success/ { ok = 1 } END { exit !ok }'" : "");
  }

  static plan::Subject subject_of(const DrainedPod& one) {
    return {"pod", one.pod->name, fmt::format("{}/{}", name_of(one.set->component), one.set->name)};
  }

  [[nodiscard]] bool stops(const std::string& pod) const {
    return contains(pods_, pod, [](const DrainedPod& one) { return one.pod->name; });
  }

  void cordon() {
    for (const DrainTarget& target : scope_.targets) {
      if (target.selector.empty()) {
        wave_.cordon({target.name});
      } else {
        wave_.cordon_zone(target.name, target.selector);
      }
    }
  }

  [[nodiscard]] std::vector<std::string> stopped_store_ids() const {
    return filtered(
        live_.stores, [&](const Store& store) { return store.id != 0 && stops(store.pod); },
        [](const Store& store) { return std::to_string(store.id); });
  }

  /// A jq condition for a peer on one of the stopped stores. Empty if there is none.
  [[nodiscard]] std::string is_on_stopped_store() const {
    const auto ids = stopped_store_ids();
    return ids.empty() ? "" : fmt::format(".store_id | IN({})", joined(ids, ", "));
  }

  void await_pods() {
    if (!scope_.is_wave) return;
    const operators::KubeGates kube(namespace_of(input_));
    // After an interrupted drain, an evicted pod can still be Ready.
    const auto is_back = [&](const DrainedPod& one) {
      return plan::json_gate(
          one.pod->name + " is Ready", kube.get("pod", one.pod->name),
          fmt::format(".metadata.deletionTimestamp == null and {}", operators::kPodIsReady));
    };
    wave_.restore({"wait",
                   mapped(pods_, subject_of),
                   "they must serve again",
                   {},
                   filtered(pods_, [](const DrainedPod& one) { return one.pod->ready; }, is_back)});
    for (const DrainedPod& drained : pods_) {
      if (drained.pod->ready) wave_.add_fact(FactKind::ReadyPod, {drained.pod->name});
    }
    const auto stores = filtered(
        pods_, [](const DrainedPod& one) { return row_of(one.set->component).is_store(); },
        subject_of);
    if (stores.empty()) return;
    operators::Task wait{"wait", stores, "their replicas must catch up"};
    for (const std::string kind : {"pending", "down"}) {
      if (is_on_stopped_store().empty()) break;
      wait.done_when.push_back(plan::json_gate(
          fmt::format("the stores have no {} peer", kind),
          pd_ctl(fmt::format("region check {}-peer", kind)),
          fmt::format(".count >= 0 and all(.regions[]?.{}_peers[]? | .peer // .; {} | not)", kind,
                      is_on_stopped_store())));
    }
    if (!wait.done_when.empty()) wave_.add_fact(FactKind::Peers, stopped_store_ids());
    // PD shows a store as Up for 20 s after it has stopped.
    wave_.complete(std::move(wait), 30);
  }

  /// No input lists the Regions, so the script asks PD before several stores stop together.
  void verify_isolation() {
    const auto stores = filtered(
        pods_, [](const DrainedPod& one) { return row_of(one.set->component).holds_regions(); },
        subject_of);
    if (!state_.regions.needs_isolation || is_on_stopped_store().empty() || stores.empty()) return;
    wave_.add_fact(FactKind::Isolation, stopped_store_ids());
    wave_.prepare(
        {"wait",
         stores,
         "PD may not have isolated every Region",
         {},
         {plan::json_gate(
             "every Region has a majority of its voters on other stores", pd_ctl("region"),
             fmt::format(".count > 0 and all(.regions[] | [.peers[] | select(.role_name != "
                         "\"Learner\")]; 2 * (map(select({})) | length) < length)",
                         is_on_stopped_store()))}},
        false);

    // No input could show the Regions of a placement that the roll has yet to bring about. So the
    // wait is the only possible check, and nothing is left open.
    const CodedText awaited =
        scope_.joins_stores
            ? CodedText{"A-STORES-JOIN",
                        "PD separates the replicas of stores that the roll brings together; "
                        "the script checks that before it stops them"}
            : CodedText{
                  assumed_isolation().code,
                  "PD has spread every Region as its location labels ask; the script checks that"};
    std::ranges::replace(plan_.assumptions, assumed_isolation(), awaited);
  }

  void transfer_pd_leader() {
    const DrainedPod* leader = find_where(pods_, [&](const DrainedPod& one) {
      return row_of(one.set->component).is_member() &&
             (live_.leader.empty() || live_.leader == one.pod->name);
    });
    const Member* target = nullptr;
    for (const Member& member : live_.members) {
      if (member.healthy && !stops(member.name) &&
          (target == nullptr || leader_priority(live_, member) > leader_priority(live_, *target)))
        target = &member;
    }
    if (leader == nullptr || target == nullptr) return;
    const std::string name = member_name(input_, target->name);
    new_leader_ = target->name;
    wave_.prepare({"transfer-leader",
                   {subject_of(*leader)},
                   live_.leader.empty() ? "it may be the PD leader" : "it is the PD leader",
                   operators::by_hand(lower_priorities(leader_priority(live_, *target)) +
                                      pd_change("member leader transfer " + shell_word(name))),
                   {plan::json_gate(name + " is the PD leader", pd_ctl("member"),
                                    ".leader.name == " + plan::jq_text(name))}});
    wave_.add_fact(FactKind::PdLeader, {name});
  }

  /// PD would move the leadership back to a member with a higher priority. Each command that this
  /// returns ends in "&&".
  std::string lower_priorities(std::int64_t highest) {
    std::string commands;
    for (const Member& member : live_.members) {
      const std::int64_t priority = leader_priority(live_, member);
      if (!stops(member.name) || priority <= highest) continue;
      const auto set_to = [&](std::int64_t value) {
        return pd_change(fmt::format("member leader_priority {}{} {}", value < 0 ? "-- " : "",
                                     shell_word(member_name(input_, member.name)), value));
      };
      commands += set_to(highest) + " && ";
      wave_.add_fact(FactKind::PdPriority, {member_name(input_, member.name),
                                            std::to_string(highest), std::to_string(priority)});
      wave_.restore({"restore-priority",
                     {{"pod", member.name, ""}},
                     "it may lead PD again",
                     operators::by_hand(set_to(priority))});
    }
    return commands;
  }

  void evict_region_leaders(const DrainedPod& one) {
    // Operator v2 evicts the leaders while the pod terminates, and ends any earlier eviction
    // (TaskEvictLeader).
    if (input_.options.profile == Profile::V2) return;
    const Store* store = live_.store_of(one.pod->name);
    // An eviction that someone else has started must outlast the maintenance.
    if (store == nullptr || store->state != StoreState::Up ||
        (store->leaders == 0 && may_be_evicted(live_, *store)))
      return;
    const std::string select =
        is_pd_only_ ? fmt::format(".stores[] | select(.store.id == {})", store->id)
                    : fmt::format(".stores[] | select(.store.address | startswith({}))",
                                  plan::jq_text(one.pod->name + "."));
    const std::string stores = pd_ctl("store");
    const std::string id = store->id != 0 ? std::to_string(store->id)
                                          : fmt::format("\"$({} | jq {})\"", stores,
                                                        shell_quoted(select + " | .store.id"));
    wave_.prepare(
        {"evict-leaders",
         {subject_of(one)},
         "its Regions would have to elect new leaders",
         operators::by_hand(pd_change("scheduler add evict-leader-scheduler " + id)),
         {plan::json_gate(one.pod->name + " leads no Region", stores,
                          fmt::format("[{} | .status.leader_count // 0] | add == 0", select))}});
    const bool is_lasting = may_be_evicted(live_, *store);
    wave_.add_fact(is_lasting ? FactKind::LastingEviction : FactKind::Eviction,
                   {std::to_string(store->id)});
    if (is_lasting) return;
    // The scheduler ends with its last store. The ID is empty if its query has failed.
    const std::string has_no_scheduler = plan::checked_pipe(
        pd_ctl("scheduler show"), plan::jq_test(R"(all(.[]; startswith("evict-leader") | not))"));
    const std::string omits_store = plan::checked_pipe(
        pd_ctl("scheduler config evict-leader-scheduler"),
        plan::jq_test(R"($id != "" and (.["store-id-ranges"] | keys | all(. != $id)))",
                      "--arg id " + id));
    const plan::Gate ended{one.pod->name + " may lead Regions again",
                           fmt::format("{{ {}; }} || {{ {}; }}", has_no_scheduler, omits_store)};
    wave_.complete({"return-leaders",
                    {subject_of(one)},
                    "the store is back",
                    operators::by_hand(pd_change("scheduler remove evict-leader-scheduler-" + id),
                                       ended.command),
                    {ended}});
  }

  [[nodiscard]] bool may_fail_over(const ComponentRow& row) const {
    return row.is_member() && input_.options.profile != Profile::V2 && input_.options.auto_failover;
  }

  void warn_of_pending(const DrainedPod& one, const std::string& cause) {
    const ComponentRow& row = row_of(one.set->component);
    std::string text =
        fmt::format("{} stays Pending until its node is back: {}", one.pod->name, cause);
    if (row.is_store()) {
      text +=
          ". After max-store-down-time (30 min by default), PD gives the store up. For a longer "
          "maintenance, first run: " +
          pdctl(input_, "config set max-store-down-time DURATION");
    } else if (may_fail_over(row)) {
      text += fmt::format(". After {} s, the operator's failover can delete the member and its PVC",
                          input_.options.failover_period_s[index_of(Component::Pd)]);
    }
    plan_.warnings.push_back({"W-STAYS-PENDING",
                              plan::Severity::Warning,
                              std::move(text),
                              {plan_.steps.back().n},
                              subject_of(one)});
  }

  void stop_pods() {
    for (const DrainedPod& one : pods_) {
      const ComponentRow& row = row_of(one.set->component);
      wave_.add({"stop-pod", {subject_of(one)}, "its node goes down"});
      if (row.is_store())
        wave_.limit_time(1800, "PD by default gives up a store (max-store-down-time)");
      if (may_fail_over(row))
        wave_.limit_time(input_.options.failover_period_s[index_of(Component::Pd)],
                         "the operator can replace a PD member (pd-failover-period)");
    }
  }

  void stop_servers() {
    wave_.add({"stop-processes", mapped(pods_, subject_of), "their hosts go down"});
    for (plan::Step& step : plan_.steps) {
      step.subject.kind = "server";
      for (plan::Subject& target : step.targets) target.kind = "server";
    }
    plan_.totals.restarted = std::ssize(pods_);
    plan_.totals.bytes = 0;

    if (stopped_store_ids().empty()) return;
    plan_.notes.push_back(
        {"N-TIME-LIMIT",
         "after max-store-down-time (30 min by default), PD copies the Regions of a stopped store "
         "to the others"});
  }

  void evict_pods() {
    const operators::KubeGates kube(namespace_of(input_));
    // One kubectl drain evicts all pods at the same time.
    const int phase = plan_.steps.back().phase + 1;
    plan_.totals.restarted = std::ssize(pods_);
    plan_.totals.bytes = 0;
    for (const DrainedPod& one : pods_) {
      const std::string& name = one.pod->name;
      const kube::Eviction eviction = lookup(fates_, name);
      const bool is_bound = eviction.fate == kube::Fate::Bound;
      const bool waits = is_bound || eviction.fate == kube::Fate::Pending;
      wave_
          .add({waits ? "stop-pod" : "move-pod",
                {subject_of(one)},
                "kubectl drain evicts it from " + one.pod->node,
                {},
                {plan::json_gate(fmt::format("{} has left {}", name, one.pod->node),
                                 kube.get("pod", name),
                                 ".spec.nodeName != " + plan::jq_text(one.pod->node))}})
          .phase = phase;
      if (!waits) {
        plan_.steps.back().done_when.push_back(kube.pod_is_ready(name));
        if (eviction.fate == kube::Fate::Unknown && live_.nodes_known &&
            !one.set->spec.claim_templates.empty())
          append_once(plan_.assumptions,
                      {"A-VOLUMES-NOT-LISTED",
                       "the volumes of the evicted pods can be mounted on other nodes"});
        continue;
      }

      warn_of_pending(one, is_bound ? "its volume is local to " + one.pod->node : eviction.cause);
      if (const ComponentRow& row = row_of(one.set->component);
          is_bound && (row.is_member() || row.is_store()))
        tied_.push_back(name);
    }
  }

  void add_instructions() {
    // The operator keeps TiDB's slow log in an emptyDir, and v2 also the pre-stop tools.
    const bool has_empty_dir = std::ranges::any_of(pods_, [&](const DrainedPod& one) {
      const Component c = one.set->component;
      return c == Component::Tidb || (input_.options.profile == Profile::V2 &&
                                      (c == Component::Tikv || c == Component::Ticdc));
    });
    if (!tied_.empty())
      plan_.notes.push_back(
          {"N-NODE-REMOVAL",
           fmt::format("if the node does not return, add --permanent to plan the replacement of {}",
                       listed(tied_))});
    wave_.end_with_notes(
        wave_.procedure().preparations.empty() ? "then, " : "when the leaders have moved, ",
        has_empty_dir, "");
  }

  const Input& input_;
  const Live& live_;
  const bool is_pd_only_ = is_pd_only(live_);
  const DrainScope& scope_;
  const operators::Fates& fates_;
  plan::Plan& plan_;
  std::vector<DrainedPod> pods_;
  std::vector<std::string> unplaced_;  ///< the pods whose node or zone is not known
  std::vector<std::string> tied_;      ///< the members and stores with local volumes
  operators::WaveWriter wave_{plan_};
  Assessment state_;  ///< while the pods are down
  std::string new_leader_ = live_.leader;
};

}  // namespace

Result<DrainScope> drain_scope(const Live& live, const std::vector<std::string>& named_nodes,
                               const std::vector<std::string>& zones) {
  DrainScope scope{named_nodes, zones, {}, {}, {}};
  scope.label = label_naming(live, zones);
  std::vector<std::string> keys =
      node_keys_of(scope.label == zone_label_of(live) ? "zone" : scope.label);
  append_once(keys, scope.label);
  std::map<std::string, std::set<std::string>> nodes_by_zone;
  const auto place = [&](const std::string& zone, const std::string& node) {
    if (zone.empty()) return;
    std::set<std::string>& nodes = nodes_by_zone[zone];
    if (node.empty()) return;
    nodes.insert(node);
    scope.zoned_nodes.insert(node);
  };
  for (const Machine& node : live.nodes) {
    for (const std::string& key : keys) place(lookup(node.labels, key), node.name);
  }
  for (const Store& store : live.stores) place(place_of_store(store, scope.label), "");
  for (const LiveSet& set : all_sets(live)) {
    for (const LivePod& pod : set.pods) {
      place(pinned_value(set.spec, keys), pod.node);
      if (const Store* store = live.store_of(pod.name))
        place(place_of_store(*store, scope.label), pod.node);
    }
  }
  for (const std::string& zone : scope.zones) {
    if (!nodes_by_zone.contains(zone)) {
      const auto known = mapped(nodes_by_zone, [](const auto& one) { return one.first; });
      return fail(fmt::format("the input has no zone {}; {}", quoted(zone),
                              known.empty() ? "no node and no store has a zone label"
                                            : "its zones are " + listed(known, 20)));
    }
    scope.names.push_back("zone " + zone);
    // A selector also covers the nodes that the input does not list.
    for (const std::string& key : keys) {
      const std::size_t before = scope.nodes.size();
      for (const Machine& node : live.nodes) {
        if (lookup(node.labels, key) == zone) scope.nodes.insert(node.name);
      }
      if (scope.nodes.size() > before) scope.targets.push_back({zone, key + "=" + zone});
    }
    for (const std::string& node : nodes_by_zone[zone]) scope.add_node(node);
  }
  for (const std::string& node : named_nodes) scope.add_node(node);
  return scope;
}

operators::WavePart plan_wave(Input& input, const PlacedStores& stores, plan::Plan head,
                              const DrainScope& scope, const operators::Fates& fates,
                              bool needs_layout) {
  DrainPlanner planner(input, scope, fates, head);
  planner.run(stores, needs_layout);
  input.live.leader = planner.new_leader();
  return planner.part();
}

}  // namespace ballast::tidb
