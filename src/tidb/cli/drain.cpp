// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/cli/drain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/operators/plan/kube_gates.hpp"
#include "ballast/plan/changes.hpp"
#include "ballast/plan/gate.hpp"
#include "ballast/tidb/simulation/scheduling.hpp"
#include "tidb/cli/parts.hpp"
#include "tidb/cli/settings.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/spec.hpp"
#include "tidb/simulation/store_labels.hpp"

namespace ballast::tidb {
namespace {

/// A mistyped node must not look like an empty one.
Status check_drained_nodes(const Live& live, const Settings& settings) {
  std::vector<std::string> known;
  for (const LiveSet& set : all_sets(live)) append_all(known, mapped(set.pods, &LivePod::node));
  std::erase(known, "");
  if (known.empty()) {
    return fail(fmt::format(
        "the nodes of the pods are unknown; {}",
        settings.is_plugin ? "check that you may list pods" : "give the pods with --kube"));
  }
  append_all(known, mapped(live.nodes, &Machine::name));
  for (const std::string& node : settings.drained_nodes) {
    if (!contains(known, node))
      return fail(fmt::format("the input has no node {}, and no pod on it", quoted(node)));
  }
  return {};
}

/// One argument of kubectl cordon, drain and uncordon.
struct DrainTarget {
  plan::Subject subject;
  std::string word;  ///< a node's name, or a selector
  bool is_selector = false;
};

/// The nodes that go down together.
struct DrainScope {
  std::vector<std::string> names;  ///< for the headline
  std::vector<std::string> zones;
  std::set<std::string> nodes;
  std::vector<DrainTarget> targets;
  std::set<std::string> zoned_nodes;  ///< all nodes whose zone is known

  void add_node(const std::string& node) {
    if (nodes.insert(node).second) targets.push_back({{"node", node, ""}, shell_word(node)});
  }
};

/// A node is in the zone of its own label, of its stores' labels, and of its pods' node selectors.
Result<DrainScope> drain_scope(const Live& live, const Settings& settings) {
  DrainScope scope{settings.drained_nodes, settings.drained_zones, {}, {}, {}};
  const std::vector<std::string> keys = node_keys_of("zone");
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
  for (const Store& store : live.stores) place(zone_of_store(store), "");
  for (const LiveSet& set : all_sets(live)) {
    for (const LivePod& pod : set.pods) {
      place(pinned_value(set.spec, keys), pod.node);
      if (const Store* store = live.store_of(pod.name)) place(zone_of_store(*store), pod.node);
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
      if (scope.nodes.size() > before)
        scope.targets.push_back({{"zone", zone, ""}, "-l " + shell_word(key + "=" + zone), true});
    }
    for (const std::string& node : nodes_by_zone[zone]) scope.add_node(node);
  }
  for (const std::string& node : settings.drained_nodes) scope.add_node(node);
  return scope;
}

class DrainPlanner {
 public:
  DrainPlanner(const Input& input, const DrainScope& scope, plan::Plan& plan)
      : input_(input), live_(input.live), scope_(scope), plan_(plan) {
    for (const LiveSet& set : all_sets(live_)) {
      for (const LivePod& pod : set.pods) {
        const bool may_be_in_zone = !scope.zones.empty() && !scope.zoned_nodes.contains(pod.node);
        if (scope.nodes.contains(pod.node)) {
          pods_.push_back({&set, &pod});
        } else if (pod.scheduled && (pod.node.empty() || may_be_in_zone)) {
          unplaced_.push_back(pod.name);
        }
      }
    }
  }

  void run() {
    append_all(unplaced_, live_.pods_without_set);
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
            return store.state == StoreState::Up && contains(scope_.zones, zone_of_store(store));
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
    cordon();
    transfer_pd_leader();
    for (const DrainedPod& one : pods_) {
      if (row_of(one.set->component).holds_regions()) evict_region_leaders(one);
    }
    evict_pods();
    check_drain_margins(input_, pods_, scope_.zones, plan_);
    if (plan_.blocked.empty()) {
      add_instructions();
    } else {
      withdraw_steps();
    }
    plan_.totals.steps = std::ssize(plan_.steps);
    plan_.totals.phases = plan_.steps.empty() ? 0 : plan_.steps.back().phase;
  }

 private:
  void assume(std::string code, std::string text) {
    plan_.assumptions.push_back({std::move(code), std::move(text)});
  }

  /// `command` is what the user runs before kubectl drain; it may be empty.
  void add_step(std::string action, plan::Subject subject, std::string reason, plan::Gate done,
                const std::string& command = "") {
    plan::Step step;
    step.n = static_cast<int>(plan_.steps.size()) + 1;
    // One kubectl drain evicts all pods at the same time.
    const bool is_concurrent = command.empty() && is_evicting_;
    is_evicting_ = command.empty();
    step.phase = (plan_.steps.empty() ? 0 : plan_.steps.back().phase) + (is_concurrent ? 0 : 1);
    step.action = std::move(action);
    step.subject = std::move(subject);
    step.reason.code = "NODE_DRAINED";
    step.reason.text = std::move(reason);
    step.cost.bytes = 0;
    step.done_when = {std::move(done)};
    if (!command.empty()) {
      step.commands.push_back({plan::CommandUse::Hand, command});
      plan_.start_commands.push_back(command);
    }
    plan_.steps.push_back(std::move(step));
  }

  static plan::Subject subject_of(const DrainedPod& one) {
    return {"pod", one.pod->name, fmt::format("{}/{}", name_of(one.set->component), one.set->name)};
  }

  [[nodiscard]] bool stops(const std::string& pod) const {
    return contains(pods_, pod, [](const DrainedPod& one) { return one.pod->name; });
  }

  void cordon() {
    for (const DrainTarget& target : scope_.targets) {
      add_step("cordon-node", target.subject, "no pod may be scheduled on it",
               plan::json_gate(target.subject.name + " is cordoned",
                               fmt::format("kubectl get node {} -o json", target.word),
                               target.is_selector ? "all(.items[]; .spec.unschedulable == true)"
                                                  : ".spec.unschedulable == true"),
               "kubectl cordon " + target.word);
    }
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
    add_step("transfer-leader", subject_of(*leader),
             live_.leader.empty() ? "it may be the PD leader" : "it is the PD leader",
             plan::json_gate(name + " is the PD leader", pdctl(input_, "member"),
                             ".leader.name == " + plan::jq_text(name)),
             lower_priorities(leader_priority(live_, *target)) +
                 pdctl(input_, "member leader transfer " + shell_word(name)));
  }

  /// PD would move the leadership back to a member with a higher priority. Each command that this
  /// returns ends in "&&".
  std::string lower_priorities(std::int64_t highest) {
    std::string commands;
    for (const Member& member : live_.members) {
      const std::int64_t priority = leader_priority(live_, member);
      if (!stops(member.name) || priority <= highest) continue;
      const auto set_to = [&](std::int64_t value) {
        return pdctl(input_, fmt::format("member leader_priority {}{} {}", value < 0 ? "-- " : "",
                                         shell_word(member_name(input_, member.name)), value));
      };
      commands += set_to(highest) + " && ";
      afterwards_.push_back(set_to(priority));
    }
    return commands;
  }

  void evict_region_leaders(const DrainedPod& one) {
    const Store* store = live_.store_of(one.pod->name);
    // An eviction that someone else has started must outlast the maintenance.
    if (store == nullptr || store->state != StoreState::Up ||
        (store->leaders == 0 && is_evicted(live_, *store)))
      return;
    const std::string select = fmt::format(".stores[] | select(.store.address | startswith({}))",
                                           plan::jq_text(one.pod->name + "."));
    const std::string stores = pdctl(input_, "store");
    const std::string id = store->id != 0 ? std::to_string(store->id)
                                          : fmt::format("\"$({} | jq {})\"", stores,
                                                        shell_quoted(select + " | .store.id"));
    add_step("evict-leaders", subject_of(one), "its Regions would have to elect new leaders",
             plan::json_gate(one.pod->name + " leads no Region", stores,
                             fmt::format("[{} | .status.leader_count // 0] | add == 0", select)),
             pdctl(input_, "scheduler add evict-leader-scheduler " + id));
    afterwards_.push_back(pdctl(input_, "scheduler remove evict-leader-scheduler-" + id));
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
    } else if (row.is_member() && input_.options.profile != Profile::V2 &&
               input_.options.auto_failover) {
      text += fmt::format(". After {} s, the operator's failover can delete the member and its PVC",
                          input_.options.failover_period_s[index_of(Component::Pd)]);
    }
    plan_.warnings.push_back({"W-STAYS-PENDING",
                              plan::Severity::Warning,
                              std::move(text),
                              {plan_.steps.back().n},
                              subject_of(one)});
  }

  /// Both manuals replace a member or store whose local volume is lost with its node.
  std::string replacement_of(const DrainedPod& one) const {
    const ComponentRow& row = row_of(one.set->component);
    const std::string& pod = one.pod->name;
    if (input_.options.profile == Profile::V2) {
      const std::string instance = one.set->name + pod.substr(one.set->statefulset.size());
      return fmt::format(
          "Run {}{}",
          kubectl(input_, fmt::format("delete {} {} --wait=false", row.name, shell_word(instance))),
          row.is_store() ? "; before operator " + release_name(since_v2::kGroupDrain) +
                               ", also set its spec.offline to true. Wait until it is gone"
                         : "");
    }
    if (row.is_member())
      return fmt::format(
          "Run {}; then delete its PVCs and the pod",
          pdctl(input_, "member delete name " + shell_word(member_name(input_, pod))));
    const Store* store = live_.store_of(pod);
    const auto remains = [&](const Store& other) {
      return !other.tiflash && other.state == StoreState::Up && !stops(other.pod);
    };
    const bool needs_store =
        row.holds_regions() && std::ranges::count_if(live_.stores, remains) < input_.max_replicas;
    return fmt::format(
        "{}Run {}; when the store is Tombstone, delete its PVCs and the pod",
        needs_store
            ? fmt::format("Scale TiKV out until {} other stores are Up. ", input_.max_replicas)
            : "",
        pdctl(input_, "store delete " +
                          (store != nullptr && store->id != 0 ? std::to_string(store->id) : "ID")));
  }

  /// Empty if the pod can start on another node.
  std::string obstacle(const DrainedPod& one, const Volumes& volumes, Capacity& capacity) const {
    if (volumes.bound_node(one.set->spec, one.pod->name) == one.pod->node)
      return "its volume is local to " + one.pod->node;
    const auto refusal = capacity.restart(one.set->spec, {one.pod->name},
                                          std::ssize(all_pods(live_, one.set->component)));
    return refusal ? refusal->text : "";
  }

  void evict_pods() {
    Input cordoned = input_;
    for (Machine& node : cordoned.live.nodes)
      node.unschedulable |= scope_.nodes.contains(node.name);
    Capacity capacity(cordoned);
    const Volumes volumes(live_);
    const operators::KubeGates kube(namespace_of(input_));
    bool moves_volume = false;
    plan_.totals.restarted = std::ssize(pods_);
    plan_.totals.bytes = 0;
    for (const DrainedPod& one : pods_) {
      const std::string& name = one.pod->name;
      const std::string cause = obstacle(one, volumes, capacity);
      add_step(
          cause.empty() ? "move-pod" : "stop-pod", subject_of(one),
          "kubectl drain evicts it from " + one.pod->node,
          plan::json_gate(fmt::format("{} has left {}", name, one.pod->node), kube.get("pod", name),
                          ".spec.nodeName != " + plan::jq_text(one.pod->node)));
      if (cause.empty()) {
        plan_.steps.back().done_when.push_back(kube.pod_is_ready(name));
        moves_volume = moves_volume || !one.set->spec.claim_templates.empty();
      } else {
        capacity.remove(name);
        warn_of_pending(one, cause);
        const ComponentRow& row = row_of(one.set->component);
        if ((row.is_member() || row.is_store()) &&
            volumes.bound_node(one.set->spec, name) == one.pod->node)
          removals_.push_back(
              {"N-NODE-REMOVAL",
               fmt::format("if {} does not return, replace {} between the cordon and the drain. {}",
                           one.pod->node, name, replacement_of(one))});
      }
    }
    for (const ballast::Remark& one : capacity.assumptions()) assume(one.code, one.text);
    if (moves_volume && (!live_.volumes_known ||
                         contains(plan_.assumptions, "A-VOLUME-AFFINITY", &plan::CodedText::code)))
      assume("A-NOT-LOCAL", "the volumes of the evicted pods can be mounted on other nodes");
  }

  void add_instructions() {
    // kubectl takes either names or one selector.
    auto selections = filtered(scope_.targets, &DrainTarget::is_selector, &DrainTarget::word);
    const auto names =
        filtered(scope_.targets, std::not_fn(&DrainTarget::is_selector), &DrainTarget::word);
    if (!names.empty()) selections.push_back(joined(names, " "));
    afterwards_.insert(afterwards_.begin(), joined(selections, "; ", [](const std::string& words) {
                         return "kubectl uncordon " + words;
                       }));
    // The operator keeps TiDB's slow log in an emptyDir, and v2 also the pre-stop tools.
    const bool has_empty_dir = std::ranges::any_of(pods_, [&](const DrainedPod& one) {
      const Component c = one.set->component;
      return c == Component::Tidb || (input_.options.profile == Profile::V2 &&
                                      (c == Component::Tikv || c == Component::Ticdc));
    });
    append_all(plan_.notes, removals_);
    const auto drain = [&](const std::string& words) {
      return fmt::format("kubectl drain {} --ignore-daemonsets{}", words,
                         has_empty_dir ? " --delete-emptydir-data" : "");
    };
    plan_.notes.push_back(
        {"N-DRAIN",
         fmt::format("when the leaders have moved, run: {}{}", joined(selections, "; ", drain),
                     has_empty_dir
                         ? ". This also deletes the emptyDir volumes of other applications"
                         : "")});
    plan_.notes.push_back(
        {"N-AFTER-DRAIN", "after the maintenance, run: " + joined(afterwards_, "; ")});
  }

  /// No operator stops halfway here, so a blocked drain has no steps to take.
  void withdraw_steps() {
    plan_.result = plan::Outcome::Blocked;
    plan_.steps.clear();
    plan_.start_commands.clear();
    plan_.weakest.clear();
    plan_.tolerance.reset();
    plan_.totals.restarted = 0;
    for (plan::Warning& warning : plan_.warnings) warning.steps.clear();
  }

  const Input& input_;
  const Live& live_;
  const DrainScope& scope_;
  plan::Plan& plan_;
  std::vector<DrainedPod> pods_;
  std::vector<std::string> unplaced_;      ///< the pods whose node or zone is not known
  std::vector<std::string> afterwards_;    ///< the commands that end the maintenance
  std::vector<plan::CodedText> removals_;  ///< what to do instead if a node does not return
  bool is_evicting_ = false;
};

}  // namespace

Result<plan::Plan> plan_drain(const Input& input, const Settings& settings) {
  if (Status known = check_drained_nodes(input.live, settings); !known) return fail(known.error());
  const Result<DrainScope> scope = drain_scope(input.live, settings);
  if (!scope) return fail(scope.error());
  plan::Plan plan = plan_head(input, shaping_options(settings));
  plan.assumptions = settings.assumptions;
  add_input_remarks(input.live, plan);
  DrainPlanner(input, *scope, plan).run();
  return plan;
}

}  // namespace ballast::tidb
