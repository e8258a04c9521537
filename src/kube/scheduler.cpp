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

#include "ballast/core/contains.hpp"
#include "ballast/kube/scheduler.hpp"
#include "kube/node_filter.hpp"

namespace ballast::kube {
namespace {

void add_load(NodeLoad& load, const PodPointer& pod) {
  for (const auto& [name, amount] : pod->requests) load.free[name] -= amount;
  if (!pod->group.empty()) ++load.groups[pod->group];
  load.pods.push_back(pod);
}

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

}  // namespace

void Scheduler::Placements::add(const PodPointer& pod, std::size_t node) {
  add_load(loads[node], pod);
  pods[pod->name] = {pod, node};
}

void Scheduler::Placements::remove(const std::string& pod) {
  const auto found = pods.find(pod);
  if (found == pods.end()) return;
  const PodPointer& rules = found->second.first;
  NodeLoad& load = loads[found->second.second];
  for (const auto& [name, amount] : rules->requests) load.free[name] += amount;
  if (!rules->group.empty()) --load.groups[rules->group];
  std::erase(load.pods, rules);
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
  if (!start_) start_ = std::make_shared<const Placements>(now_);
}

void Scheduler::assume(Remark assumption) {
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

tl::expected<std::vector<Binding>, Unschedulable> Scheduler::place(Placements& placements,
                                                                   const Change& change,
                                                                   std::uint64_t strategy) const {
  if (change.pods.empty()) return {};
  const std::vector<Machine>& nodes = state_->nodes;
  NodeChooser chooser(nodes, placements.loads, change.policy, strategy,
                      strategy + placements.pods.size() * 1000);
  std::vector<Binding> bindings;
  for (const PodPointer& pod : change.pods) {
    if (const auto replaced = placements.pods.find(pod->name); replaced != placements.pods.end()) {
      const std::size_t freed = replaced->second.second;
      placements.remove(pod->name);
      chooser.load_changed(freed);
    }
    const NodeFilter filter(*state_, placements.loads, placements.volumes, *pod);
    const auto former = node_index_->find(pod->node);
    const auto chosen =
        chooser.choose(*pod, filter, placements.volumes.bound_node(*pod),
                       former == node_index_->end() ? std::nullopt : std::optional(former->second));
    if (!chosen) {
      std::string reason = filter.explain(change.policy.extender_refusal);
      if (!pod->priority_class.empty())
        reason +=
            fmt::format("; preemption by priority class {} is not modelled", pod->priority_class);
      return tl::unexpected(Unschedulable{pod->name, std::move(reason)});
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

tl::expected<std::vector<Binding>, Unschedulable> Scheduler::schedule(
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
  auto bindings = place(now_, *change, kSpreadGroup);
  if (!bindings) {
    if (!before) return bindings;
    now_ = *before;
    Placements attempt = now_;
    auto second = place(attempt, *change, kLeastAllocated);
    if (!second) return bindings;
    now_ = std::move(attempt);
    bindings = std::move(second);
    used_fallback_ = true;
  }
  for (const PodPointer& pod : pods) {
    for (const std::string& rule : unchecked_rules(*state_, *pod, policy))
      assume({"A-RULE-NOT-MODELLED", fmt::format("pods are not blocked by {}", rule)});
    for (Remark& assumption : volumes_before.assumptions(*pod)) assume(std::move(assumption));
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

std::optional<std::string> Scheduler::dependence_on_choice() const {
  // Small clusters, where single choices matter most, get the most replays.
  constexpr std::size_t kBudget = 50'000;
  constexpr std::size_t kMostReplays = 64;
  std::size_t checks = 1;
  for (const auto& change : changes_)
    checks += change->pods.size() * (state_->nodes.size() + state_->pods.size() / 8);
  if (checks > kBudget * 4) return "every pod (the plan is too large to try other choices)";
  const std::size_t replays = std::clamp<std::size_t>(kBudget / checks, 3, kMostReplays);
  for (std::uint64_t strategy = 0; strategy < replays; ++strategy) {
    // This replay would repeat the choices that schedule() has made.
    if (strategy == kSpreadGroup && !used_fallback_) continue;
    Placements placements = *start_;
    for (const auto& change : changes_) {
      placements.remove(change->removed_pod);
      if (!change->deleted_claim.empty())
        placements.volumes.release(name_space_, change->deleted_claim);
      const auto placed = place(placements, *change, strategy);
      if (!placed)
        return placed.error().pod +
               ", which stays Pending if earlier pods land on other nodes than planned";
    }
  }
  return std::nullopt;
}

std::vector<Remark> Scheduler::assumptions() const {
  if (std::ranges::all_of(changes_, [](const auto& change) { return change->pods.empty(); }))
    return {};
  std::vector<Remark> list = assumptions_;
  if (const auto pod = dependence_on_choice()) {
    list.push_back({"A-SCHEDULER-CHOICE", "the scheduler leaves a node for " + *pod});
  }
  const auto is_foreign = [&](const PodPointer& pod) { return pod->name_space != name_space_; };
  const auto reports_use = [](const Machine& node) {
    return node.used_cpu_milli > 0 || node.used_memory_bytes > 0;
  };
  if (std::ranges::none_of(state_->pods, is_foreign) &&
      std::ranges::none_of(state_->nodes, reports_use)) {
    list.push_back({"A-OTHER-PODS",
                    fmt::format("pods of other namespaces{} use no capacity (none were given)",
                                state_->daemon_sets.empty() ? ", including DaemonSets," : "")});
  }
  list.push_back({"A-ADMISSION",
                  "quotas, LimitRanges, admission webhooks and volume attach limits do not block "
                  "or enlarge the pods"});
  return list;
}

namespace {

/// Random probes may add this small share to the cost of filtering all nodes.
constexpr std::size_t kNodesPerProbe = 16;

double free_share(const Machine& node, const NodeLoad& load) {
  const auto share = [](std::int64_t free, std::int64_t total) {
    return total > 0 ? static_cast<double>(free) / static_cast<double>(total) : 0.0;
  };
  return share(amount_of(load.free, "cpu"), node.cpu_milli) +
         share(amount_of(load.free, "memory"), node.memory_bytes);
}

}  // namespace

std::optional<std::size_t> NodeChooser::best(const PodRules& pod, std::optional<std::size_t> former,
                                             const std::function<bool(std::size_t)>& is_feasible) {
  if (strategy_ == kSpreadGroup)
    return former && is_feasible(*former) ? former : order_.best(pod.group, is_feasible);
  std::optional<std::size_t> chosen;
  double highest = 0;
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    const double share = free_share(nodes_[node], loads_[node]);
    const double score = strategy_ == kLeastAllocated ? share : -share;
    if ((chosen && score <= highest) || !is_feasible(node)) continue;
    chosen = node;
    highest = score;
  }
  return chosen;
}

std::optional<std::size_t> NodeChooser::choose(const PodRules& pod, const NodeFilter& filter,
                                               std::optional<std::size_t> bound,
                                               std::optional<std::size_t> former) {
  const bool is_random = strategy_ > kMostAllocated;
  // An extender compares the feasible nodes with each other, so it needs all of them.
  if (!bound && !policy_.extender) {
    if (!is_random) return best(pod, former, [&](std::size_t i) { return filter.accepts(i); });
    // Rejection sampling gives every feasible node the same chance.
    for (std::size_t probe = 0; probe < nodes_.size() / kNodesPerProbe; ++probe) {
      if (const std::size_t node = random_() % nodes_.size(); filter.accepts(node)) return node;
    }
  }
  std::vector<std::size_t> feasible = bound ? std::vector<std::size_t>() : filter.feasible_nodes();
  if (bound && filter.refusal(*bound).empty()) feasible.push_back(*bound);
  if (policy_.extender) policy_.extender(nodes_, loads_, feasible);
  if (feasible.empty()) return std::nullopt;
  if (is_random) return feasible[random_() % feasible.size()];
  if (feasible.size() == 1) return feasible.front();
  std::ranges::sort(feasible);
  return best(pod, former, [&](std::size_t i) { return std::ranges::binary_search(feasible, i); });
}

SpreadOrder::Rank SpreadOrder::rank_of(std::size_t node) const {
  static const std::string kMemory = "memory";
  static const std::string kCpu = "cpu";
  const NodeLoad& load = loads_[node];
  return {amount_of(load.groups, group_), amount_of(load.free, kMemory), amount_of(load.free, kCpu),
          nodes_[node].name, node};
}

void SpreadOrder::rank_all() {
  // Without a key, all nodes are in one domain. A node that lacks the label is its own domain.
  domain_of_.assign(nodes_.size(), 0);
  std::unordered_map<std::string_view, std::size_t> domains(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size() && !spread_key_.empty(); ++i) {
    const auto label = nodes_[i].labels.find(spread_key_);
    const std::string& name = label == nodes_[i].labels.end() ? nodes_[i].name : label->second;
    domain_of_[i] = domains.try_emplace(name, domains.size()).first->second;
  }
  pods_by_domain_.assign(std::max<std::size_t>(domains.size(), 1), 0);
  ranks_.clear();
  ranks_.reserve(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size(); ++i)
    pods_by_domain_[domain_of_[i]] += ranks_.emplace_back(rank_of(i)).pods;
}

void SpreadOrder::update(std::size_t node) {
  if (ranks_.empty()) return;
  const auto before = std::ranges::find(ranks_, node, &Rank::node);
  assert(before != ranks_.end());
  const Rank after = rank_of(node);
  pods_by_domain_[domain_of_[node]] += after.pods - before->pods;
  if (!is_sorted_) {
    *before = after;
    return;
  }
  ranks_.erase(before);
  ranks_.insert(std::lower_bound(ranks_.begin(), ranks_.end(), after), after);
}

std::optional<std::size_t> SpreadOrder::best(const std::string& group,
                                             const std::function<bool(std::size_t)>& is_feasible) {
  if (nodes_.empty()) return std::nullopt;
  const auto pods_near = [&](std::size_t node) { return pods_by_domain_[domain_of_[node]]; };
  if (ranks_.empty() || group != group_) {
    group_ = group;
    rank_all();
    is_sorted_ = false;
    // A run often has one pod, which the best node takes. That needs no order of the others.
    const auto first = std::ranges::min_element(ranks_, [&](const Rank& a, const Rank& b) {
      return pods_near(a.node) == pods_near(b.node) ? a < b : pods_near(a.node) < pods_near(b.node);
    });
    if (is_feasible(first->node)) return first->node;
  }
  if (!is_sorted_) std::stable_sort(ranks_.begin(), ranks_.end());
  is_sorted_ = true;
  const std::int64_t fewest = std::ranges::min(pods_by_domain_);
  std::optional<std::size_t> chosen;
  for (const Rank& rank : ranks_) {
    if ((chosen && pods_near(rank.node) >= pods_near(*chosen)) || !is_feasible(rank.node)) continue;
    chosen = rank.node;
    if (pods_near(rank.node) == fewest) break;
  }
  return chosen;
}

}  // namespace ballast::kube
