// SPDX-License-Identifier: BSD-2-Clause
// The model of kube-scheduler.
#include "kube/scheduler.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "kube/new_nodes.hpp"
#include "kube/node_choice.hpp"
#include "kube/node_filter.hpp"

namespace ballast::kube {
namespace {

bool needs_namespace_labels(const PodTerm& term) {
  return term.namespace_selector &&
         std::ranges::any_of(*term.namespace_selector, [](const Requirement& requirement) {
           return requirement.key != "kubernetes.io/metadata.name";
         });
}

/// The rules of the pod that the model, or the given objects, cannot decide.
std::vector<std::string> unchecked_rules(const SchedulingState& state, const PodRules& pod,
                                         const SchedulingPolicy& policy) {
  std::vector<std::string> rules = pod.unchecked;
  if (!pod.scheduler.empty() && pod.scheduler != "default-scheduler" && !policy.extender)
    rules.push_back("the scheduler " + pod.scheduler);
  const auto lacks_storage = [](const Machine& node) {
    return !node.other_resources.contains(kEphemeralStorage);
  };
  if (amount_of(pod.requests, kEphemeralStorage) > 0 &&
      std::ranges::any_of(state.nodes, lacks_storage))
    rules.emplace_back("ephemeral-storage (some nodes do not report it)");
  std::vector<PodTerm> terms = pod.affinity;
  terms.insert(terms.end(), pod.anti_affinity.begin(), pod.anti_affinity.end());
  for (const SpreadConstraint& constraint : pod.spread) terms.push_back(constraint.term);
  for (const PodTerm& term : terms) {
    for (const auto* keys : {&term.match_label_keys, &term.mismatch_label_keys}) {
      for (const std::string& key : *keys) {
        if (!pod.labels.contains(key)) rules.push_back("matchLabelKeys " + key);
      }
    }
  }
  const auto selects_namespaces = [](const PodPointer& other) {
    return std::ranges::any_of(other->anti_affinity, needs_namespace_labels);
  };
  if (state.namespaces.empty() && (std::ranges::any_of(terms, needs_namespace_labels) ||
                                   std::ranges::any_of(state.pods, selects_namespaces)))
    rules.emplace_back("namespaceSelector (no Namespace objects were given)");
  return rules;
}

/// Small clusters, where single choices matter most, get the most replays.
constexpr std::size_t kReplayBudget = 50'000;

/// The numbers of pods that decide what a group survives, and where its data must go. The group ""
/// stands for all pods with volumes.
using Spreads = std::map<std::string, std::vector<std::int64_t>>;

Spreads spreads_over(const std::string& key, const std::vector<Machine>& nodes,
                     const std::vector<NodeLoad>& loads, const std::set<std::string>& stateful) {
  // No quorum has more members, and no database promises to survive more hosts.
  constexpr std::int64_t kManyDomains = 10;
  constexpr std::size_t kFailures = 3;

  std::map<std::string, std::map<std::string, std::int64_t>> counts;
  std::set<std::string> domains;
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    const std::string domain =
        key == kHostLabel ? nodes[node].name : lookup(nodes[node].labels, key);
    domains.insert(domain);
    for (const auto& [group, pods] : loads[node].groups) {
      if (pods == 0) continue;
      // Several sets of one component, such as "pd/a" and "pd/b", also count together.
      for (const std::string& name : std::set{group, group.substr(0, group.find('/'))})
        counts[name][domain] += pods;
      if (stateful.contains(group)) counts[""][domain] += pods;
    }
  }

  Spreads spreads;
  for (const auto& group : counts) {
    std::vector<std::int64_t>& spread = spreads[group.first];
    if (!stateful.contains(group.first)) {
      spread = {std::min<std::int64_t>(std::ssize(group.second), kManyDomains)};
      continue;
    }
    spread =
        mapped(domains, [&](const std::string& domain) { return lookup(group.second, domain); });
    if (key != kHostLabel) continue;
    std::ranges::sort(spread, std::greater<>());
    spread.resize(kFailures);
  }
  return spreads;
}

}  // namespace

void add_load(NodeLoad& load, const PodPointer& pod) {
  for (const auto& [name, amount] : pod->requests) load.free[name] -= amount;
  if (!pod->group.empty()) ++load.groups[pod->group];
  load.pods.push_back(pod);
}

void remove_load(NodeLoad& load, const PodPointer& pod) {
  for (const auto& [name, amount] : pod->requests) load.free[name] += amount;
  if (!pod->group.empty()) --load.groups[pod->group];
  std::erase(load.pods, pod);
}

std::vector<CodedText> rule_assumptions(const SchedulingState& state, const PodRules& pod,
                                        const SchedulingPolicy& policy) {
  return mapped(unchecked_rules(state, pod, policy), [](const std::string& rule) {
    return CodedText{"A-RULE-NOT-MODELLED", fmt::format("pods are not blocked by {}", rule)};
  });
}

std::vector<CodedText> capacity_assumptions(const SchedulingState& state,
                                            const std::string& name_space) {
  std::vector<CodedText> list;
  const auto is_foreign = [&](const PodPointer& pod) { return pod->name_space != name_space; };
  const auto reports_use = [](const Machine& node) {
    return node.used_cpu_milli > 0 || node.used_memory_bytes > 0;
  };
  if (std::ranges::none_of(state.pods, is_foreign) &&
      std::ranges::none_of(state.nodes, reports_use)) {
    list.push_back(
        {"A-OTHER-PODS", fmt::format("pods of other namespaces{} use no capacity (none were given)",
                                     state.daemon_sets.empty() ? ", including DaemonSets," : "")});
  }
  list.push_back({"A-ADMISSION",
                  "quotas, LimitRanges, admission webhooks and volume attach limits do not block "
                  "or enlarge the pods"});
  return list;
}

void Scheduler::Placements::add(const PodPointer& pod, std::size_t node) {
  add_load(loads[node], pod);
  pods[pod->name] = {pod, node};
}

void Scheduler::Placements::remove(const std::string& pod) {
  const auto found = pods.find(pod);
  if (found == pods.end()) return;
  remove_load(loads[found->second.second], found->second.first);
  pods.erase(found);
}

Scheduler::Scheduler(SchedulingState state, std::string name_space)
    : state_(std::make_shared<const SchedulingState>(std::move(state))),
      name_space_(std::move(name_space)),
      now_{{}, VolumeBinder(state_), {}} {
  std::map<std::string, std::size_t> index;
  now_.loads.reserve(state_->nodes.size());
  for (const Machine& node : state_->nodes) {
    index.emplace_hint(index.end(), node.name, now_.loads.size());
    NodeLoad& load = now_.loads.emplace_back();
    load.free = node.other_resources;
    load.free["cpu"] = node.cpu_milli - node.used_cpu_milli;
    load.free["memory"] = node.memory_bytes - node.used_memory_bytes;
  }
  for (const PodPointer& pod : state_->pods) {
    if (const auto node = index.find(pod->node); node != index.end())
      add_load(now_.loads[node->second], pod);
  }
  node_index_ = std::make_shared<const std::map<std::string, std::size_t>>(std::move(index));
  add_daemon_sets();
}

/// A DaemonSet stands in for its pods only if no pod of its namespace was given.
void Scheduler::add_daemon_sets() {
  for (const PodPointer& daemon : state_->daemon_sets) {
    const auto is_neighbour = [&](const PodPointer& pod) {
      return pod->name_space == daemon->name_space;
    };
    if (std::ranges::any_of(state_->pods, is_neighbour)) continue;
    for (std::size_t i = 0; i < now_.loads.size(); ++i) {
      const Machine& node = state_->nodes[i];
      if (matches_node_affinity(node, *daemon) &&
          untolerated_taint(node, daemon->tolerations) == nullptr)
        add_load(now_.loads[i], daemon);
    }
  }
}

void Scheduler::add_running(const PodPointer& pod) {
  const auto node = node_index_->find(pod->node);
  if (node == node_index_->end()) return;
  now_.remove(pod->name);
  now_.add(pod, node->second);
}

void Scheduler::remember_start() {
  if (start_) return;
  start_ = std::make_shared<const Placements>(now_);
  ranks_ = std::make_shared<const NodeRanks>(state_->nodes, now_.loads);
}

void Scheduler::assume(CodedText assumption) {
  if (!contains(assumptions_, assumption)) assumptions_.push_back(std::move(assumption));
}

void Scheduler::remove(const std::string& pod) {
  if (!now_.pods.contains(pod)) return;
  remember_start();
  now_.remove(pod);
  changes_.push_back(std::make_shared<const Change>(Change{{}, {}, pod, ""}));
}

void Scheduler::delete_claim(const std::string& claim) {
  remember_start();
  if (now_.volumes.release(name_space_, claim)) {
    assume({"A-VOLUME-REUSE",
            "local volumes with the reclaim policy Delete become available again after their PVCs "
            "are deleted"});
  }
  changes_.push_back(std::make_shared<const Change>(Change{{}, {}, "", claim}));
}

PodTies Scheduler::ties_of(const Placements& placements, const PodRules& pod) const {
  PodTies ties{.bound = placements.volumes.bound_node(pod),
               .is_added = !start_->pods.contains(pod.name)};
  if (const auto node = node_index_->find(pod.node); node != node_index_->end())
    ties.former = ties.preferred = node->second;
  if (const auto running = placements.pods.find(pod.name); running != placements.pods.end())
    ties.former = running->second.second;
  if (ties.former && !ties.bound) {
    const VolumeBinder::Claims claims = placements.volumes.claims_of(pod);
    ties.has_unseen_volume = claims.bound.size() + claims.unbound.size() < pod.claims.size();
  }
  return ties;
}

std::expected<std::vector<Binding>, Unschedulable> Scheduler::place(Placements& placements,
                                                                    const Change& change,
                                                                    std::uint64_t strategy) const {
  if (change.pods.empty()) return {};
  const std::vector<Machine>& nodes = state_->nodes;
  NodeChooser chooser(nodes, placements.loads, *ranks_, change.policy, strategy,
                      strategy + placements.pods.size() * 1000);
  std::vector<Binding> bindings;
  for (const PodPointer& pod : change.pods) {
    const PodTies ties = ties_of(placements, *pod);
    if (const auto replaced = placements.pods.find(pod->name); replaced != placements.pods.end()) {
      const std::size_t freed = replaced->second.second;
      placements.remove(pod->name);
      chooser.load_changed(freed);
    }
    const NodeFilter filter(*state_, placements.loads, placements.volumes, *pod);
    const auto chosen = chooser.choose(*pod, filter, ties);
    if (!chosen) {
      std::string reason = filter.explain(change.policy.extender_refusal);
      if (!pod->priority_class.empty())
        reason +=
            fmt::format("; preemption by priority class {} is not modelled", pod->priority_class);
      return std::unexpected(Unschedulable{pod->name, std::move(reason)});
    }
    const std::size_t node = *chosen;
    const auto match = placements.volumes.match(placements.volumes.claims_of(*pod), node);
    placements.volumes.bind(*pod, match);
    placements.add(pod, node);
    chooser.load_changed(node);
    bindings.push_back(
        {pod->name, nodes[node].name,
         match.volumes.empty() ? "" : state_->volumes[match.volumes.begin()->second].name});
  }
  return bindings;
}

std::expected<std::vector<Binding>, Unschedulable> Scheduler::schedule(
    const std::vector<PodPointer>& pods, const SchedulingPolicy& policy) {
  if (pods.empty()) return {};
  const bool is_first = !start_;
  remember_start();
  auto change = std::make_shared<const Change>(Change{pods, policy, "", ""});
  const VolumeBinder volumes_before = now_.volumes;
  // A failed attempt to add a single pod changes nothing, so it needs no copy to go back to.
  const bool is_atomic = pods.size() == 1 && !now_.pods.contains(pods.front()->name);
  std::shared_ptr<const Placements> before;
  if (!is_atomic) before = is_first ? start_ : std::make_shared<const Placements>(now_);
  auto bindings = place(now_, *change, strategy_);
  if (!bindings) {
    if (!before) return bindings;
    now_ = *before;
    if (strategy_ != kSpreadGroup) return bindings;
    Placements attempt = now_;
    auto second = place(attempt, *change, kLeastAllocated);
    if (!second) return bindings;
    now_ = std::move(attempt);
    bindings = std::move(second);
    used_fallback_ = true;
  }
  for (const PodPointer& pod : pods) {
    for (CodedText& assumption : rule_assumptions(*state_, *pod, policy))
      assume(std::move(assumption));
    for (CodedText& assumption : volumes_before.assumptions(*pod)) assume(std::move(assumption));
  }
  changes_.push_back(std::move(change));
  return bindings;
}

const Machine* Scheduler::node(const std::string& name) const {
  const auto found = node_index_->find(name);
  return found == node_index_->end() ? nullptr : &state_->nodes[found->second];
}

const Machine* Scheduler::node_of(const std::string& pod) const {
  const auto found = now_.pods.find(pod);
  return found == now_.pods.end() ? nullptr : &state_->nodes[found->second.second];
}

const PodRules* Scheduler::running(const std::string& pod) const {
  const auto found = now_.pods.find(pod);
  return found == now_.pods.end() ? nullptr : found->second.first.get();
}

PodPointer Scheduler::replay(Placements& placements, std::uint64_t strategy) const {
  for (const auto& change : changes_) {
    placements.remove(change->removed_pod);
    if (!change->deleted_claim.empty())
      placements.volumes.release(name_space_, change->deleted_claim);
    if (const auto placed = place(placements, *change, strategy); !placed)
      return *find_by(change->pods, placed.error().pod, &PodRules::name);
  }
  return nullptr;
}

std::size_t Scheduler::replay_cost() const {
  return sum_of(changes_, [](const auto& change) { return change->pods.size(); }) *
         (state_->nodes.size() + state_->pods.size() / 8);
}

std::optional<std::string> Scheduler::dependence_on_choice() const {
  constexpr std::size_t kMostReplays = 64;
  if (strategy_ != kSpreadGroup) return std::nullopt;
  const std::size_t cost = replay_cost() + 1;
  if (cost > kReplayBudget * 4) return "every pod (the plan is too large to try other choices)";

  const std::size_t replays = std::clamp<std::size_t>(kReplayBudget / cost, 3, kMostReplays);
  for (std::uint64_t strategy = 0; strategy < replays; ++strategy) {
    // This replay would repeat the choices that schedule() has made.
    if (strategy == kSpreadGroup && !used_fallback_) continue;
    Placements placements = *start_;
    if (const PodPointer pod = replay(placements, strategy))
      return pod->name + ", which stays Pending if earlier pods land on other nodes than planned";
  }
  return std::nullopt;
}

std::vector<OtherPlacement> Scheduler::other_placements(
    const std::vector<std::string>& keys) const {
  // assumptions() reports a plan that is too large.
  const std::size_t cost = replay_cost();
  if (cost == 0 || cost >= kReplayBudget * 4) return {};

  std::vector<std::string> levels = keys;
  append_once(levels, kHostLabel);
  std::set<std::string> stateful;
  for (const auto& change : changes_) {
    for (const PodPointer& pod : change->pods) {
      if (!pod->claims.empty())
        stateful.insert({pod->group, pod->group.substr(0, pod->group.find('/'))});
    }
  }
  const auto layout_of = [&](const Placements& placements) {
    return mapped(levels, [&](const std::string& key) {
      return spreads_over(key, state_->nodes, placements.loads, stateful);
    });
  };

  const std::vector<Spreads> planned = layout_of(now_);
  std::set<std::vector<Spreads>> seen{planned};
  std::vector<OtherPlacement> others;
  const auto replays = std::clamp<std::uint64_t>(kReplayBudget / cost, 2, kPlausibleStrategies);
  for (std::uint64_t strategy = kFirstPlausible; strategy < kFirstPlausible + replays; ++strategy) {
    Placements placements = *start_;
    const PodPointer pending = replay(placements, strategy);
    const auto [layout, is_new] = seen.insert(layout_of(placements));
    if (!is_new) continue;

    OtherPlacement& other = others.emplace_back(OtherPlacement{strategy});
    for (std::size_t level = 0; level < levels.size(); ++level) {
      for (const auto& [group, spread] : (*layout)[level]) {
        if (spread != lookup(planned[level], group) && (!pending || pending->group == group))
          other.keys.try_emplace(group, levels[level]);
      }
    }
  }
  return others;
}

std::vector<CodedText> Scheduler::assumptions() const {
  if (std::ranges::all_of(changes_, [](const auto& change) { return change->pods.empty(); }))
    return {};
  std::vector<CodedText> list = assumptions_;
  if (const auto pod = dependence_on_choice()) {
    list.push_back({"A-SCHEDULER-CHOICE", "the scheduler leaves a node for " + *pod});
  }
  append_all(list, capacity_assumptions(*state_, name_space_));
  return list;
}

}  // namespace ballast::kube
