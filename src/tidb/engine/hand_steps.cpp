// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/engine/hand_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kube/object.hpp"
#include "operators/plan/kube_gates.hpp"
#include "plan/gate.hpp"
#include "report/verdict/facts.hpp"
#include "tidb/engine/to_plan.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/replacement.hpp"

namespace ballast::tidb {
namespace {

using plan::jq_text;
using plan::json_gate;

class HandStepWriter {
 public:
  HandStepWriter(const Input& input, std::span<const Line> earlier, const Line& step)
      : input_(input),
        earlier_(earlier),
        step_(step),
        component_(step.component.value()),
        set_(*input.live.find(component_, step.set)),
        spec_(*input.desired.find(component_, step.set)),
        old_(find_by(set_.pods, step.replaced_pod, &LivePod::name)) {}

  HandStep write() && {
    if (step_.action == Action::UpdateTemplate) {
      update_template();
    } else if (step_.reason_code == kSpareReplica) {
      set_replicas();
    } else if (step_.action == Action::ScaleOut) {
      if (is_v2()) add_instance();
    } else if (row_of(component_).is_member()) {
      remove_member();
    } else if (is_v2()) {
      remove_store_instance();
    } else {
      remove_store();
    }
    return std::move(result_);
  }

 private:
  [[nodiscard]] bool is_v2() const { return input_.options.profile == Profile::V2; }

  void run(std::string command) {
    result_.commands.push_back({CommandUse::Hand, std::move(command)});
  }

  void await(const plan::Gate& gate) {
    result_.commands.push_back({CommandUse::Wait, gate.command, gate.text});
  }

  /// Waits for the gates, and then runs the command only if they still hold.
  void run_when(const std::vector<plan::Gate>& gates, const std::string& command) {
    for (const plan::Gate& gate : gates) await(gate);
    run_if(gates, command);
  }

  void run_if(const std::vector<plan::Gate>& gates, const std::string& command) {
    run(joined(gates, " && ", &plan::Gate::command) + " && " + command);
  }

  void set_replicas() {
    const std::string& owner = spec_.name == kDefaultSet ? input_.desired.name : spec_.name;
    const std::int64_t replicas = step_.replicas_after - set_.failover_pods(input_.options.profile);
    run(kubectl(
        input_,
        fmt::format(R"(patch tc {} --type merge -p '{{"spec":{{"{}":{{"replicas":{}}}}}}}')",
                    shell_word(owner), name_of(component_), replicas)));

    const auto is_replaced = [&](const LivePod& pod) {
      return input_.options.by_hand.value().pods.contains(pod.name);
    };
    const std::vector<LivePod> old = filtered(set_.pods, is_replaced);
    if (step_.action == Action::ScaleOut && !old.empty()) result_.needless_when = volumes_gone(old);
  }

  /// A StatefulSet keeps its PVC templates until it is recreated.
  [[nodiscard]] plan::Gate has_new_templates(std::string_view quantifier = "any") const {
    const auto test = [](const kube::ClaimRequest& volume) {
      const std::string name = volume.storage_class.value_or("");
      return fmt::format(
          "any(.metadata.name == {} and (.spec.resources.requests.storage | amount) == ({} | "
          "amount){})",
          jq_text(volume.name), volume.bytes,
          name.empty() ? "" : " and .spec.storageClassName == " + jq_text(name));
    };
    return json_gate(
        fmt::format("statefulset {} has the new PVC templates", set_.statefulset),
        kubectl(input_, "get statefulset -o json"),
        fmt::format("{}{}(.items[] | select(.metadata.name == {}).spec.volumeClaimTemplates; {})",
                    kJqQuantity, quantifier, jq_text(set_.statefulset),
                    joined(claim_templates_of(spec_), " and ", test)));
  }

  void update_template() {
    if (is_v2() || are_desired_volumes(claim_templates_of(set_.spec), spec_)) return;
    result_.done_when = {has_new_templates()};
    // The operator recreates the StatefulSet itself, but not during a rollout.
    if (!set_.rolling() && restart_fields(set_.spec, spec_).empty() &&
        !predates(input_.live, since::kVolumeChanges))
      return;
    for (const plan::Gate& gate : edit_gates(input_)) await(gate);
    run(has_new_templates("all").command + " || " +
        kubectl(input_, fmt::format("delete statefulset {} --cascade=orphan --ignore-not-found",
                                    shell_word(set_.statefulset))));
  }

  /// No kubelet confirms the end of a pod on a failed node.
  [[nodiscard]] bool is_on_lost_node() const {
    if (old_->node.empty()) return false;
    if (!input_.live.nodes_known) return !old_->ready;
    const Machine* node = find_by(input_.live.nodes, old_->node, &Machine::name);
    return node == nullptr || !node->ready;
  }

  [[nodiscard]] std::string pod_deletion() const {
    return kubectl(input_,
                   fmt::format("delete pod {} --ignore-not-found {}", shell_word(old_->name),
                               is_on_lost_node() ? "--force" : "--wait=false"));
  }

  [[nodiscard]] std::vector<std::string> claims_of(const LivePod& pod) const {
    return mapped(pod.claim_templates.value_or(set_.spec.claim_templates),
                  [&](const std::string& name) { return claim_name(name, pod.name); });
  }

  [[nodiscard]] plan::Gate volumes_gone(const std::vector<LivePod>& pods) const {
    // A new PVC has the name of the old one.
    const auto is_old = [&](const std::string& name) {
      const Claim* claim = find_by(input_.live.claims, name, &Claim::name);
      if (claim != nullptr && !claim->uid.empty()) return ".uid == " + jq_text(claim->uid);
      return fmt::format("(.name == {} and .creationTimestamp <= {})", jq_text(name),
                         jq_text(kube::format_time(input_.options.now)));
    };
    std::vector<std::string> claims;
    for (const LivePod& pod : pods) append_all(claims, claims_of(pod));
    return json_gate(
        fmt::format("the old PVCs of {} are gone", listed(mapped(pods, &LivePod::name))),
        kubectl(input_, "get pvc -o json"),
        fmt::format("any(.items[].metadata; {}) | not", joined(claims, " or ", is_old)));
  }

  /// `left` shows that neither the old nor a new server of this pod is a part of the database.
  void delete_volumes(const std::vector<plan::Gate>& left) {
    run_when(left, kubectl(input_, fmt::format("delete pvc {} --ignore-not-found --wait=false && ",
                                               joined(claims_of(*old_), " ", shell_word))) +
                       pod_deletion());
    result_.done_when.push_back(volumes_gone({*old_}));
  }

  [[nodiscard]] const Store* old_store() const {
    return input_.live.store_of(component_, old_->name);
  }

  /// The list omits Tombstone stores. The ID also shows that this is the right PD.
  [[nodiscard]] std::vector<plan::Gate> store_has_left() const {
    std::vector<plan::Gate> gates;
    if (const Store* store = old_store())
      gates.push_back(json_gate(fmt::format("store {} is Tombstone", store->id),
                                pdctl(input_, fmt::format("store {}", store->id)),
                                R"(.store.state_name == "Tombstone")"));
    gates.push_back(json_gate(fmt::format("PD lists no store of {}", old_->name),
                              pdctl(input_, "store"),
                              fmt::format("any(.stores[].store.address; startswith({})) | not",
                                          jq_text(old_->name + "."))));
    return gates;
  }

  /// Every cluster has a store 1, and a port forward can lead to the wrong cluster.
  [[nodiscard]] std::vector<plan::Gate> is_planned_store(const Store& store) const {
    std::vector<plan::Gate> gates;
    if (const auto id = parse_number<std::uint64_t>(input_.live.cluster_id))
      gates.push_back(json_gate("PD has the ID of the planned cluster", pdctl(input_, "member"),
                                fmt::format(".header.cluster_id == {}", *id)));
    gates.push_back(
        json_gate(fmt::format("store {} belongs to {}", store.id, old_->name),
                  pdctl(input_, fmt::format("store {}", store.id)),
                  fmt::format(".store.address | startswith({})", jq_text(old_->name + "."))));
    return gates;
  }

  void remove_store() {
    const Store* store = old_store();
    if (store == nullptr || store->state == StoreState::Tombstone)
      return delete_volumes(store_has_left());

    const bool leads = row_of(component_).holds_regions() && old_->ready;
    const bool evicts = leads && store->state == StoreState::Up;
    if (evicts) {
      run_if(is_planned_store(*store),
             pdctl(input_, fmt::format("scheduler add evict-leader-scheduler {}", store->id)));
      await(json_gate(old_->name + " leads no Region",
                      pdctl(input_, fmt::format("store {}", store->id)),
                      ".store != null and (.status.leader_count // 0) == 0"));
    }
    if (store->state != StoreState::Offline)
      run_if(is_planned_store(*store), pdctl(input_, fmt::format("store delete {}", store->id)));
    // PD gives no leaders to an Offline store, so the eviction can end before the long wait.
    if (evicts || (!store->tiflash && is_evicted(input_.live, *store)))
      run(pdctl(input_, fmt::format("scheduler remove evict-leader-scheduler-{}", store->id)));
    delete_volumes(store_has_left());
  }

  /// The name of a healthy member that stays, or a shell expression that finds a new one.
  [[nodiscard]] std::string next_leader(const std::string& name) const {
    const auto stays = [&](const Member& member) {
      return member.healthy && member.name != old_->name &&
             !input_.options.by_hand.value().pods.contains(member.name) &&
             !contains(earlier_, member.name, &Line::replaced_pod);
    };
    if (const Member* member = find_where(input_.live.members, stays))
      return shell_word(member_name(input_, member->name));
    return fmt::format("\"$({} | jq -r {})\"", pdctl(input_, "health"),
                       shell_quoted(fmt::format("first(.[] | select(.health and .name != {})).name",
                                                jq_text(name))));
  }

  void remove_member() {
    const std::string name = member_name(input_, old_->name);
    const Member* member = input_.live.member_of(old_->name);
    const plan::Gate has_left =
        json_gate(fmt::format("member {} has left PD", name), pdctl(input_, "member"),
                  fmt::format("all(.members[]; .name != {})", jq_text(name)));
    std::vector<plan::Gate> gates;
    if (step_.follows_restart) {
      gates.push_back(json_gate(fmt::format("the rollout has left {} Pending", old_->name),
                                kube_.get("pod", old_->name), ".spec.nodeName == null"));
    } else if (member != nullptr && member->healthy && old_->ready) {
      // The leader can change until the step runs.
      const plan::Gate follows =
          json_gate(name + " is not the PD leader", pdctl(input_, "member"),
                    fmt::format(".leader.name | . != null and . != {}", jq_text(name)));
      run(follows.command + " || " + pdctl(input_, "member leader transfer " + next_leader(name)));
      await(follows);
    }
    gates.push_back(json_gate(fmt::format("{} {} healthy", counted(step_.count, "other PD member"),
                                          of_count(step_.count, "is", "are")),
                              pdctl(input_, "health"),
                              fmt::format("map(select(.health and .name != {})) | length >= {}",
                                          jq_text(name), step_.count)));

    if (is_v2()) {
      run_when(gates, instance_deletion());
      if (is_on_lost_node()) run_when({has_left}, pod_deletion());
      result_.done_when = {has_left, kube_.gone(instance_kind(), instance_name())};
      return;
    }
    // The new member gets the name of the old one, but another ID.
    if (member != nullptr)
      run_when(gates, pdctl(input_, member->id != 0 ? fmt::format("member delete id {}", member->id)
                                                    : "member delete name " + shell_word(name)));
    delete_volumes({has_left});
  }

  [[nodiscard]] std::string instance_kind() const {
    return fmt::format("{}.core.pingcap.com", name_of(component_));
  }
  [[nodiscard]] std::string instance_of(const LivePod& pod) const {
    return set_.name + pod.name.substr(set_.statefulset.size());
  }
  [[nodiscard]] std::string instance_name() const { return instance_of(*old_); }
  [[nodiscard]] std::string instance_deletion() const {
    return kubectl(input_, fmt::format("delete {} {} --ignore-not-found --wait=false",
                                       instance_kind(), shell_word(instance_name())));
  }

  /// The operator draws the name, so this counts the instances that the inputs do not have.
  void add_instance() {
    if (old_ != nullptr && row_of(component_).is_store()) run(instance_deletion());
    const auto is_addition = [&](const Line& line) {
      return line.action == Action::ScaleOut && line.component == component_ &&
             line.set == step_.set;
    };
    const auto is_old = [&](const LivePod& pod) {
      return pod.name != step_.object &&
             !contains(filtered(earlier_, is_addition), pod.name, &Line::object);
    };
    const std::int64_t count = 1 + std::ranges::count_if(earlier_, is_addition);
    const auto old_names =
        filtered(set_.pods, is_old, [&](const LivePod& pod) { return instance_of(pod); });
    result_.done_when = {
        json_gate(fmt::format("group {} has {} that {} Ready", set_.name,
                              counted(count, "new instance"), of_count(count, "is", "are")),
                  kubectl(input_, fmt::format("get {} -l {} -o json", instance_kind(),
                                              shell_word("pingcap.com/group=" + set_.name))),
                  fmt::format("[.items[] | select({}).metadata.name] - {} | length >= {}",
                              operators::kPodIsReady, plan::jq_list(old_names), count))};
  }

  /// The operator deletes the PVCs only once PD has removed the store.
  void remove_store_instance() {
    if (!contains(earlier_, old_->name, &Line::replaced_pod)) run(instance_deletion());
    // The group would cancel spec.offline of an instance that is not deleted yet.
    const Store* store = old_store();
    const bool has_begun = store == nullptr || store->state == StoreState::Offline ||
                           store->state == StoreState::Tombstone;
    if (!has_begun && parse_release(input_.live.operator_version) < since_v2::kGroupDrain)
      run(kubectl(input_,
                  fmt::format(R"(patch {} {} --type merge -p '{{"spec":{{"offline":true}}}}')",
                              instance_kind(), shell_word(instance_name()))));
    if (is_on_lost_node()) run_when(store_has_left(), pod_deletion());
    result_.done_when = {store_has_left().back(), kube_.gone(instance_kind(), instance_name())};
  }

  const Input& input_;
  std::span<const Line> earlier_;
  const Line& step_;
  Component component_;
  const LiveSet& set_;
  const SetSpec& spec_;
  const LivePod* old_;  ///< null if the step replaces no pod
  operators::KubeGates kube_{namespace_of(input_)};
  HandStep result_;
};

}  // namespace

HandStep hand_step(const Input& input, std::span<const Line> earlier, const Line& step) {
  assert(step.is_by_hand);
  if (step.action != Action::CordonNode) return HandStepWriter(input, earlier, step).write();

  const std::string node = shell_word(step.object);
  return {{{CommandUse::Hand, "kubectl cordon " + node}},
          {json_gate(step.object + " is cordoned", "kubectl get node " + node + " -o json",
                     ".spec.unschedulable == true")}};
}

void withhold_commands_if_blocked(plan::Plan& plan) {
  for (plan::Step& step : plan.steps) {
    if (!plan.blocked.empty() && report::is_by_hand(step)) step.commands.clear();
  }
}

}  // namespace ballast::tidb
