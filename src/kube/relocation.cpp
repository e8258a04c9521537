// SPDX-License-Identifier: BSD-2-Clause
#include "kube/relocation.hpp"

#include <algorithm>
#include <cassert>
#include <map>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "kube/scheduler.hpp"

namespace ballast::kube {
namespace {

/// A complete Pod also shows what admission webhooks have added. The template stands in for
/// whatever a shortened one leaves out.
PodRules with_given_rules(PodRules recreated, const PodRules& given) {
  // The API server gives every pod a scheduler name.
  if (given.scheduler.empty()) {
    recreated.labels.insert(given.labels.begin(), given.labels.end());
    return recreated;
  }

  PodRules rules = given;
  rules.is_terminating = false;
  // The scheduler has set this field, unless the template has it too.
  if (!contains(recreated.unchecked, "nodeName")) std::erase(rules.unchecked, "nodeName");
  rules.group = std::move(recreated.group);
  rules.preferences = std::move(recreated.preferences);
  if (rules.claims.empty()) rules.claims = std::move(recreated.claims);
  return rules;
}

/// Returns the objects without the `pods`, which get the rules that the objects have for them.
SchedulingState without_recreated(SchedulingState state, std::vector<RecreatedPod>& pods) {
  std::map<std::pair<std::string, std::string>, PodRules*> own;
  for (RecreatedPod& pod : pods) own[{pod.rules.name_space, pod.rules.name}] = &pod.rules;

  std::erase_if(state.pods, [&](const PodPointer& given) {
    PodRules* rules = lookup(own, {given->name_space, given->name});
    if (rules != nullptr) *rules = with_given_rules(std::move(*rules), *given);
    return rules != nullptr;
  });
  return state;
}

}  // namespace

std::string locality_on(const Machine& node, const std::string& value, const std::string& former,
                        const Labels& former_labels) {
  if (value.empty()) return value;
  if (const auto* label = find_by(former_labels, value, &Labels::value_type::second))
    return lookup(node.labels, label->first, value);
  return value == former ? node.name : value;
}

struct Relocator::Shared {
  struct Tracked {
    PodPointer rules;
    SchedulingPolicy policy;
    bool is_bound = false;
    bool has_unknown_volume = false;
  };

  SchedulingState state;  ///< its nodes are cordoned only within drain()
  VolumeBinder volumes;
  std::map<std::string, std::size_t> node_index{};
  std::vector<Tracked> pods{};
  std::optional<NodeRanks> ranks{};
};

Relocator::Relocator(const SchedulingState& state, std::vector<RecreatedPod> pods) {
  const Scheduler others(without_recreated(state, pods), "");
  loads_ = others.loads();
  shared_ = std::make_shared<Shared>(Shared{state, others.volumes()});
  for (const Machine& node : state.nodes)
    shared_->node_index.emplace(node.name, shared_->node_index.size());

  for (auto& [rules, policy] : pods) {
    const std::size_t node = shared_->node_index.at(rules.node);
    for (ClaimRequest& claim : rules.claims) claim.mounted_on = rules.node;
    const bool is_bound = shared_->volumes.bound_node(rules).has_value();
    const bool has_unknown_volume =
        !is_bound && shared_->volumes.claims_of(rules).bound.size() < rules.claims.size();

    shared_->pods.push_back({std::make_shared<const PodRules>(std::move(rules)), std::move(policy),
                             is_bound, has_unknown_volume});
    add_load(loads_[node], shared_->pods.back().rules);
    node_of_.push_back(node);
  }
  shared_->ranks.emplace(state.nodes, loads_);
}

std::vector<Eviction> Relocator::drain(const std::set<std::string>& nodes, bool explains) {
  std::vector<Machine>& machines = shared_->state.nodes;
  std::vector<Eviction> evictions;
  for (std::size_t pod = 0; pod < node_of_.size(); ++pod) {
    const std::size_t node = node_of_[pod];
    if (nodes.contains(machines[node].name))
      evictions.push_back(
          {pod, shared_->pods[pod].is_bound ? Fate::Bound : Fate::Moves, node, node});
  }
  std::vector<Eviction*> unbound;
  for (Eviction& eviction : evictions) {
    if (eviction.fate != Fate::Bound) unbound.push_back(&eviction);
  }

  // The pods compete for the free capacity in no fixed order. Those with volumes do the most harm
  // by moving, so they come first, and each other strategy starts with another pod.
  std::stable_partition(unbound.begin(), unbound.end(), [&](const Eviction* eviction) {
    return !shared_->pods[eviction->pod].rules->claims.empty();
  });
  if (!unbound.empty()) {
    const auto first = static_cast<std::ptrdiff_t>((strategy_ - kFirstPlausible) % unbound.size());
    std::rotate(unbound.begin(), unbound.begin() + first, unbound.end());
  }

  // A node that somebody else has cordoned stays so.
  std::vector<std::size_t> drained;
  for (const std::string& name : nodes) {
    const auto node = shared_->node_index.find(name);
    if (node != shared_->node_index.end() &&
        !std::exchange(machines[node->second].unschedulable, true))
      drained.push_back(node->second);
  }
  // A spread constraint with nodeTaintsPolicy: Honor sees a cordon only through its taint.
  for (const std::size_t node : drained)
    machines[node].taints.push_back({"node.kubernetes.io/unschedulable", "", "NoSchedule"});
  for (const Eviction* eviction : unbound)
    remove_load(loads_[eviction->from], shared_->pods[eviction->pod].rules);
  for (Eviction* eviction : unbound) start_elsewhere(*eviction, explains);

  for (const std::size_t node : drained) {
    machines[node].unschedulable = false;
    machines[node].taints.pop_back();
  }
  for (Eviction* eviction : unbound) {
    if (eviction->fate != Fate::Moves) start_on_return(*eviction, drained);
  }

  for (const Eviction* eviction : unbound) {
    remove_load(loads_[eviction->to], shared_->pods[eviction->pod].rules);
    add_load(loads_[eviction->from], shared_->pods[eviction->pod].rules);
  }
  return evictions;
}

std::set<std::string> Relocator::destinations(std::set<std::string> nodes,
                                              const std::set<std::string>& sources) const {
  std::set<std::string> found;
  for (std::size_t index = 0; index < node_of_.size() && !nodes.empty(); ++index) {
    const Shared::Tracked& pod = shared_->pods[index];
    if (pod.is_bound || !sources.contains(shared_->state.nodes[node_of_[index]].name)) continue;
    PodRules alone = *pod.rules;
    alone.labels.clear();
    alone.affinity.clear();
    alone.anti_affinity.clear();
    alone.spread.clear();

    const NodeFilter filter(shared_->state, loads_, shared_->volumes, alone);
    std::erase_if(nodes, [&](const std::string& node) {
      return filter.accepts(shared_->node_index.at(node)) && found.insert(node).second;
    });
  }
  return found;
}

void Relocator::start_elsewhere(Eviction& eviction, bool explains) {
  const Shared::Tracked& pod = shared_->pods[eviction.pod];
  const NodeFilter filter(shared_->state, loads_, shared_->volumes, *pod.rules);
  NodeChooser chooser(shared_->state.nodes, loads_, shared_->ranks.value(), pod.policy, strategy_,
                      strategy_ + eviction.pod * kFirstPlausible);
  const auto chosen = chooser.choose(*pod.rules, filter, {.former = eviction.from});

  if (!chosen) {
    eviction.fate = Fate::Pending;
    if (explains) eviction.cause = filter.explain(pod.policy.extender_refusal);
  } else if (pod.has_unknown_volume) {
    eviction.fate = Fate::Unknown;
  } else {
    eviction.to = *chosen;
    add_load(loads_[eviction.to], pod.rules);
  }
}

void Relocator::start_on_return(Eviction& eviction, const std::vector<std::size_t>& drained) {
  const Shared::Tracked& pod = shared_->pods[eviction.pod];
  if (drained.size() > 1 && !pod.has_unknown_volume) {
    const NodeFilter filter(shared_->state, loads_, shared_->volumes, *pod.rules);
    const auto accepts = [&](std::size_t node) {
      if (!filter.accepts(node)) return false;
      std::vector feasible{node};
      if (pod.policy.extender) pod.policy.extender(shared_->state.nodes, loads_, feasible);
      return !feasible.empty();
    };
    if (const std::size_t* first = find_where(drained, accepts)) eviction.to = *first;
  }
  add_load(loads_[eviction.to], pod.rules);
}

void Relocator::commit(const std::vector<Eviction>& evictions) {
  for (const Eviction& eviction : evictions) {
    assert(node_of_[eviction.pod] == eviction.from);
    if (eviction.to == eviction.from) continue;
    remove_load(loads_[eviction.from], shared_->pods[eviction.pod].rules);
    add_load(loads_[eviction.to], shared_->pods[eviction.pod].rules);
    node_of_[eviction.pod] = eviction.to;
  }
}

std::vector<CodedText> Relocator::assumptions(const Eviction& eviction) const {
  if (eviction.fate != Fate::Moves) return {};
  const Shared::Tracked& pod = shared_->pods[eviction.pod];
  std::vector<CodedText> list = rule_assumptions(shared_->state, *pod.rules, pod.policy);
  append_all(list, capacity_assumptions(shared_->state, pod.rules->name_space));
  return list;
}

std::size_t Relocator::cost(const std::set<std::string>& nodes) const {
  const SchedulingState& state = shared_->state;
  std::size_t movable = 0;
  for (std::size_t pod = 0; pod < node_of_.size(); ++pod) {
    const Shared::Tracked& tracked = shared_->pods[pod];
    if (!tracked.is_bound && !tracked.has_unknown_volume &&
        nodes.contains(state.nodes[node_of_[pod]].name))
      ++movable;
  }
  return movable * (state.nodes.size() + state.pods.size() / 8);
}

}  // namespace ballast::kube
