// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/simulation/replacement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>
#include <span>
#include <tuple>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/new_nodes.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/v1/volume_replacer.hpp"
#include "tidb/simulation/v2/groups.hpp"

namespace ballast::tidb {
namespace {

/// Replaces pods of one component. Its functions return false after a block.
class HandReplacer : public VolumeReplacer {
 public:
  using VolumeReplacer::VolumeReplacer;

  bool drain() {
    const auto each_set = [&](bool (HandReplacer::*work)(const SetSpec&, LiveSet&)) {
      return std::ranges::all_of(sets(), [&](const SetSpec& spec) {
        LiveSet* live = running(spec.name);
        return live == nullptr || !is_concerned(*live) || (this->*work)(spec, *live);
      });
    };
    // All sets grow first, because the forecast counts on every new store from the start.
    return each_set(&HandReplacer::prepare) && each_set(&HandReplacer::replace_drained) &&
           each_set(&HandReplacer::finish);
  }

  bool follow_edit() {
    return std::ranges::all_of(sets(), [&](const SetSpec& spec) {
      LiveSet* live = running(spec.name);
      return live == nullptr || follow_edit_of(spec, *live);
    });
  }

 private:
  using Names = std::vector<std::string>;

  [[nodiscard]] bool is_v2() const { return input_.options.profile == Profile::V2; }
  [[nodiscard]] std::int64_t spares_of(const LiveSet& live) const {
    return lookup(asked_.spares, live.statefulset);
  }
  [[nodiscard]] bool is_concerned(const LiveSet& live) const {
    return asked_.spares.contains(live.statefulset);
  }
  static LivePod& pod_named(LiveSet& live, const std::string& name) {
    return *find_by(live.pods, name, &LivePod::name);
  }

  /// A failed pod goes first, because that costs no redundancy. The leader goes last.
  [[nodiscard]] Names in_safe_order(const LiveSet& live, Names names) const {
    std::ranges::stable_sort(names, {}, [&](const std::string& name) {
      return std::pair(rules_.is_healthy(*find_by(live.pods, name, &LivePod::name)),
                       name == live_.leader);
    });
    return names;
  }

  [[nodiscard]] Names named_pods(const LiveSet& live) const {
    const auto is_named = [&](const LivePod& pod) { return asked_.pods.contains(pod.name); };
    return filtered(initial(live.name)->pods, is_named, &LivePod::name);
  }

  [[nodiscard]] std::span<Line> lines_since(std::size_t first) const {
    return std::span(journal_.steps).subspan(first);
  }

  /// Each step of operator v2 needs a phase of its own.
  void next_phase() const { journal_.pass += is_v2() ? 1 : 0; }

  bool prepare(const SetSpec& spec, LiveSet& live) {
    const Names old = named_pods(live);
    if (!old.empty() && std::ssize(removals(spec.name)) > spares_of(live) && !is_v2() &&
        !journal_.reject(at(spec.name), {"U-OPERATOR-BUSY", "no other pod may leave meanwhile",
                                         "the operator is scaling in " + live.statefulset}))
      return false;
    if (!await_new_pods(live, old)) return false;
    if (is_v2()) return true;

    simulation_.replacements[&spec] = {old.empty() ? 0 : spares_of(live)};
    const std::size_t first = journal_.steps.size();
    const bool is_done = Scaler(simulation_, rules_).scale_out(spec);
    mark_spares(first, "the others need this pod until the replacement is done");
    return is_done;
  }

  void mark_spares(std::size_t first, const char* reason) const {
    for (Line& step : lines_since(first)) {
      if (step.reason_code != kSpareReplica) continue;
      step.is_by_hand = true;
      step.reason = reason;
      step.batch.reset();
    }
  }

  bool replace_drained(const SetSpec& spec, LiveSet& live) {
    const Names old = in_safe_order(live, named_pods(live));
    return std::ranges::all_of(old, [&](const std::string& name) {
      return replace_pod(spec, live, name, "its node leaves for good");
    });
  }

  /// Once all pods are healthy, the operator can also end a failover.
  bool finish(const SetSpec& spec, LiveSet& live) {
    if (is_v2()) return true;
    const std::size_t first = journal_.steps.size();
    if (spares_of(live) > 0 && !remove_spares(spec)) return false;
    mark_spares(first, "the replacement is done, so the temporary pod is removed");
    // As many stores remain as there were.
    std::erase_if(journal_.warnings, [&](const plan::Warning& one) {
      return one.code == "W-TIFLASH-REPLICAS-NOT-CHECKED" && spares_of(live) > 0;
    });

    Scaler scaler(simulation_, rules_);
    return Failover(simulation_, rules_, scaler).recover() && scaler.scale_in(spec.name);
  }

  /// A new pod that is still starting keeps its step.
  bool await_new_pods(LiveSet& live, const Names& old) {
    for (LivePod& pod : live.pods) {
      const bool is_new_member = row_.is_member() && pod.created && !rules_.is_healthy(pod) &&
                                 input_.options.now - *pod.created < input_.options.stuck_after_s;
      if (contains(old, pod.name) || (has_joined(pod) && !is_new_member)) continue;
      if (!await_new_pod(live, pod)) return false;
    }
    return true;
  }

  bool await_new_pod(const LiveSet& live, LivePod& pod) {
    next_phase();
    Line step = make_step(Action::ScaleOut, at(live.name, pod.name), reason_code(),
                          "the new pod has yet to join the database", "new volumes");
    step.ordinal = pod.ordinal;
    step.replicas_before = step.replicas_after = std::ssize(live.pods);
    step.replaces_volumes = step.is_by_hand = true;
    step.node = simulation_.capacity.node_of(pod.name);

    const std::string cause = stuck_because(pod, pod.not_ready_since, input_.options);
    if (step.node.empty() && simulation_.capacity.is_active()) {
      SetSpec pinned = live.spec;
      if (pod.node_selector) pinned.placement.node_selector = *pod.node_selector;
      std::vector<Capacity::Placed> placed;
      const auto refusal = simulation_.capacity.add(pinned, {pod.name}, live.replicas, placed);
      if (refusal && !journal_.reject(at(live.name, pod.name),
                                      {"U-CAPACITY", "every new pod needs a node", refusal->text}))
        return false;
      if (!placed.empty()) step.node = placed.front().node;
    } else if (!cause.empty() && !input_.options.assume_healthy) {
      return journal_.block(at(live.name, pod.name),
                            {"B-REPLACEMENT-WAITS",
                             "a new pod must join the database before the replacement continues",
                             fmt::format("{} is stuck: {}", pod.name, cause)});
    }

    journal_.emit(std::move(step));
    register_pod(pod.name);
    live_.mark_healthy(component_, pod);
    return true;
  }

  [[nodiscard]] const char* reason_code() const {
    return is_v2() ? "INSTANCE_REPLACED" : kVolumeReplaced;
  }

  bool replace_pod(const SetSpec& spec, LiveSet& live, const std::string& name, const char* reason,
                   bool follows_restart = false) {
    const Member* member = live_.member_of(name);
    const std::uint64_t member_id = member == nullptr ? 0 : member->id;
    const std::int64_t others =
        live_.healthy_members() - (member != nullptr && member->healthy ? 1 : 0);
    const std::size_t first = journal_.steps.size();
    if (is_v2() ? !replace_instance(spec, live, name) : !renew_pod(live, name)) return false;

    for (Line& step : lines_since(first)) {
      step.is_by_hand = true;
      step.reason_code = reason_code();
      step.replaced_pod = name;
      if (step.action != Action::ScaleIn) continue;
      step.reason = reason;
      step.follows_restart = follows_restart;
      if (row_.is_member()) step.count = others;
      if (member_id != 0) step.facts.set("member", std::to_string(member_id));
    }
    return true;
  }

  bool renew_pod(LiveSet& live, const std::string& name) {
    const std::int64_t ordinal = pod_named(live, name).ordinal;
    if (component_ == Component::Tiflash && spares_of(live) == 0 &&
        pd_scheduling_of(live_).rules.empty()) {
      journal_.warn("W-TIFLASH-REPLICAS-NOT-CHECKED", "tiflash",
                    "if a table has a replica on every TiFlash store, the old store never becomes "
                    "Tombstone. Give PD's placement rules, so that the plan can scale out first");
    }
    return renew_volumes(live, ordinal);
  }

  bool replace_instance(const SetSpec& spec, const LiveSet& live, const std::string& name) {
    if (row_.is_member() && std::ssize(live_.members) == 1 && live_.member_of(name) != nullptr)
      return journal_.block(at(spec.name, name), {"B-NO-SPARE", "another PD member must take over",
                                                  "this is the only one"});

    const auto [group, is_first] =
        groups_.try_emplace(spec.name, simulation_, rules_, &spec, &live);
    // The group no longer counts a deleted instance, and does not cancel the removal of its store.
    for (Instance& instance : group->second.state().instances) {
      if (is_first && instance.offline && asked_.pods.contains(instance.pod.name))
        instance.marked = std::exchange(instance.offline, false);
    }
    return group->second.replace(name);
  }

  // The rest concerns the PD members that cannot follow an edit.

  bool follow_edit_of(const SetSpec& spec, LiveSet& live) {
    const LiveSet& before = *initial(spec.name);
    const auto has_old_volumes = [&](const LivePod& pod) {
      return asked_.pods.contains(pod.name) ||
             !are_desired_volumes(pod_volumes(input_.live, before, pod), spec);
    };
    Names old = filtered(before.pods, has_old_volumes, &LivePod::name);
    if (!update_template(spec, live)) return false;

    // The rollout stops at a pod that does not fit on the node of its volume.
    const auto is_outdated = [&](const LivePod& pod) {
      return !pod.updated || (!pod.ready && pod.node.empty() && has_joined(pod) &&
                              (asked_.pods.contains(pod.name) || !fits(spec, pod.name)));
    };
    Names outdated = filtered(live.pods, is_outdated, &LivePod::name);
    outdated = is_v2() ? in_safe_order(live, outdated) : Names(outdated.rbegin(), outdated.rend());
    Names waiting = old;
    append_all(waiting, outdated);
    for (const LivePod& pod : live.pods) {
      if (!has_joined(pod) && !contains(waiting, pod.name) && !fits(spec, pod.name))
        outdated.insert(outdated.begin(), waiting.emplace_back(pod.name));
    }
    if (!await_new_pods(live, waiting)) return false;

    // Operator v2 restarts no instance whose PVC would have to shrink.
    const bool restarts =
        !is_manual(spec, live) && !(is_v2() && spec.storage_bytes < before.spec.storage_bytes);
    for (const std::string& name : outdated) {
      if (restarts && !pod_named(live, name).updated && fits(spec, name)) {
        if (!restart_pod(spec, live, pod_named(live, name))) return false;
        continue;
      }
      if ((restarts && !require_spare_member(live, name)) ||
          !replace_pod(spec, live, name, "it cannot run the new template on its volume", restarts))
        return false;
      std::erase(old, name);
    }
    return std::ranges::all_of(in_safe_order(live, old), [&](const std::string& name) {
      return replace_pod(spec, live, name, "its volumes cannot change");
    });
  }

  [[nodiscard]] bool fits(const SetSpec& spec, const std::string& pod) const {
    return !Capacity(simulation_.capacity).restart(spec, {pod}, spec.replicas);
  }

  /// The pod is down while PD still counts its member, and only a quorum can delete that member.
  bool require_spare_member(const LiveSet& live, const std::string& name) {
    const Member* member = live_.member_of(name);
    const std::int64_t needed = majority_of(std::ssize(live_.members));
    return member == nullptr || live_.healthy_members() - (member->healthy ? 1 : 0) >= needed ||
           journal_.reject(
               at(live.name, name),
               {"U-PD-QUORUM",
                fmt::format("{} other members must be healthy while this pod is Pending", needed),
                "fewer are"});
  }

  bool update_template(const SetSpec& spec, LiveSet& live) {
    const bool changes_pods = !changed_fields(spec.name).empty();
    const bool changes_volumes = !are_desired_volumes(claim_templates_of(live.spec), spec);
    if (!changes_pods && !changes_volumes) return true;
    if (spec.claim_templates != live.spec.claim_templates ||
        (changes_volumes && uses_replacement(live, spec)))
      return journal_.block(
          at(spec.name),
          {"B-NOT-ALONE", "only you may replace the volumes, and their list must stay",
           "the edit changes that list, or the operator replaces them itself"});
    if (!check_data_directory(spec, live)) return false;

    next_phase();
    Line& step = emit(Action::UpdateTemplate, at(spec.name, live.statefulset), "TEMPLATE_CHANGED",
                      "the new members get the new template and the new volumes");
    step.replaces_volumes = step.is_by_hand = true;
    step.changes = template_changes(live.spec, spec, input_.desired.form);
    for (LivePod& pod : live.pods) pod.updated = changes_pods ? pod.has_wished : pod.updated;
    live.spec = spec;
    return true;
  }

  bool restart_pod(const SetSpec& spec, LiveSet& live, LivePod& pod) {
    next_phase();
    Line step = make_step(Action::RestartPod, at(spec.name, pod.name), "TEMPLATE_CHANGED",
                          "the pod fits on its node, so the operator restarts it");
    if (is_v2() ? !rules_.restart_instance({spec, pod.name, {}}, step)
                : !rules_.before_restart(spec, live, pod, step))
      return false;
    if (!is_v2()) step.partition = step.ordinal = pod.ordinal;
    std::ignore = simulation_.capacity.restart(spec, {pod.name}, spec.replicas);
    step.node = simulation_.capacity.node_of(pod.name);
    journal_.emit(std::move(step));
    pod.updated = true;
    live_.mark_healthy(component_, pod);
    return true;
  }

  const HandReplacement& asked_ = input_.options.by_hand.value();
  std::map<std::string, GroupUpdater> groups_;
};

/// The operator does not know of the replacement, and may stop another pod at the same time.
bool require_no_rollout(Simulation& simulation) {
  for (const LiveSet& set : all_sets(simulation.input.live)) {
    const ComponentRow& row = row_of(set.component);
    const SetSpec* spec = simulation.input.desired.find(set.component, set.name);
    const bool is_busy = set.rolling() || set.is_replacing ||
                         (spec != nullptr && !restart_fields(set.spec, *spec).empty());
    if (is_busy && (row.is_member() || row.is_store()))
      return simulation.journal.reject({set.component, set.name},
                                       {"U-OPERATOR-BUSY", "no other pod may stop meanwhile",
                                        "the operator is restarting " + set.statefulset});
  }
  return true;
}

/// Without a quorum, PD can delete neither a member nor a store.
bool require_quorum(Simulation& simulation) {
  // PD notices a failure later than the kubelet does.
  for (const LivePod& pod : all_pods(simulation.live, Component::Pd)) {
    if (Member* member = simulation.live.member_of(pod.name); member != nullptr && !pod.ready)
      member->healthy = false;
  }
  const Quorum pd = pd_quorum(simulation.live);
  return pd.voters == 0 || pd.holds() ||
         simulation.journal.block(
             {Component::Pd, ""},
             {"B-PD-NO-QUORUM",
              fmt::format("more than half of {} PD members must be healthy", pd.voters),
              fmt::format("{} {} not healthy", listed(pd.down),
                          of_count(pd.down.size(), "is", "are"))});
}

void cordon_nodes(const Input& input, Journal& journal) {
  for (const std::string& name : input.options.by_hand.value().nodes) {
    const Machine* node = find_by(input.live.nodes, name, &Machine::name);
    if (node == nullptr ? input.live.nodes_known : node->unschedulable) continue;
    Line step;
    step.action = Action::CordonNode;
    step.object = name;
    step.bytes = 0;
    step.reason_code = "NODE_REMOVED";
    step.reason = "no new pod may be scheduled there";
    step.is_by_hand = true;
    journal.emit(std::move(step));
  }
}

void drain_nodes(const Input& input, Simulation& simulation) {
  if (!input.options.by_hand.value().pods.empty()) {
    if (!require_quorum(simulation) || !require_no_rollout(simulation)) return;
    cordon_nodes(input, simulation.journal);
  }
  // PD is first, because its members are quick to replace and the stores depend on it.
  for (const Component c : {Component::Pd, Component::Tikv, Component::Tiflash}) {
    const auto rules = make_rules(simulation, c);
    if (!HandReplacer(simulation, *rules).drain()) return;
    simulation.replacements.clear();
  }
}

/// Nothing would order the operator's other steps and those of the user.
bool require_nothing_else(Simulation& simulation) {
  for (const Component c : kAllComponents) {
    const ComponentView view(simulation, c);
    for (const SetSpec& spec : view.sets()) {
      const LiveSet* live = view.running(spec.name);
      const SetSpec* current = simulation.input.current.value().find(c, spec.name);
      const bool changes = c != Component::Pd ? view.has_changes(spec)
                                              : live == nullptr || current == nullptr ||
                                                    current->replicas != spec.replicas;
      if (changes || !view.removed_sets().empty())
        return simulation.journal.block(
            {c, spec.name},
            {"B-NOT-ALONE", "a stage that replaces PD members may change only their pods",
             spec.statefulset + " changes in another way"});
    }
  }
  return true;
}

/// Empty if the usual fixes of the block apply.
std::string_view advice_for(const Line& block) {
  static const std::map<std::string_view, std::string_view> advice{
      {"B-NO-SPARE", "scale the component out first"},
      {"B-NOT-ALONE", "make the other changes in a stage of their own"},
      {"B-PD-NO-QUORUM",
       "bring a failed member back with its data. If that is impossible, use pd-recover"},
      {"B-REPLACEMENT-WAITS", "repair that pod first; htidb status says why it is stuck"},
      {"U-OPERATOR-BUSY",
       "wait until the operator has finished. If it waits for a pod that you replace, add "
       "--allow-unsafe"},
      {"U-PD-QUORUM", "first repair or replace the unhealthy PD members, and run at least 3"}};
  return lookup(advice, block.code);
}

}  // namespace

Outcome plan_replacement(const Input& input) {
  const HandReplacement& asked = input.options.by_hand.value();
  Input cordoned = input;
  for (Machine& node : cordoned.live.nodes) node.unschedulable |= asked.nodes.contains(node.name);

  Simulation simulation(cordoned);
  Journal& journal = simulation.journal;
  add_assumptions(input, journal);
  for (const LiveSet& set : all_sets(input.live)) {
    const SetSpec* spec = input.desired.find(set.component, set.name);
    journal.summary.push_back(
        {set.component, set.name, set.replicas, spec == nullptr ? 0 : spec->replicas});
  }

  if (!asked.follows_edit()) {
    drain_nodes(input, simulation);
  } else if (require_quorum(simulation) && require_nothing_else(simulation)) {
    const auto rules = make_rules(simulation, Component::Pd);
    HandReplacer(simulation, *rules).follow_edit();
  }

  Outcome outcome = simulation.finish();
  if (const Line* block = outcome.first_block()) {
    const std::string advice(advice_for(*block));
    block_at(outcome, 0, *block,
             advice.empty() ? std::nullopt : std::optional(plan::Remedy{advice, {}, {}}));
  }
  return outcome;
}

void allow_member_replacement(Input& input) { input.options.by_hand.emplace(); }

bool needs_new_members(const Input& input) {
  if (!input.current) return false;
  Simulation simulation(input);
  const auto rules = make_rules(simulation, Component::Pd);
  return !HandReplacer(simulation, *rules).follow_edit() ||
         std::ranges::any_of(simulation.journal.steps, is_scaling);
}

std::string node_of_volumes(const Live& live, const LiveSet& set, const LivePod& pod) {
  for (const std::string& name : set.spec.claim_templates) {
    const Claim* claim = find_by(live.claims, claim_name(name, pod.name), &Claim::name);
    const Volume* volume =
        claim == nullptr ? nullptr : find_by(live.volumes, claim->volume, &Volume::name);
    if (volume != nullptr && !volume->node.empty()) return volume->node;
  }
  return "";
}

std::string home_node(const Live& live, const LiveSet& set, const LivePod& pod) {
  if (!pod.node.empty()) return pod.node;
  if (std::string node = node_of_volumes(live, set, pod); !node.empty()) return node;
  const Store* store = live.store_of(set.component, pod.name);
  if (store == nullptr || store->state == StoreState::Tombstone) return "";
  return lookup(store->labels, "host", lookup(store->labels, kube::kHostLabel));
}

}  // namespace ballast::tidb
