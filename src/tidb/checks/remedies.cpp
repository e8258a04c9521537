// SPDX-License-Identifier: BSD-2-Clause
// Workarounds for a block.
#include "tidb/checks/remedies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <range/v3/view/take.hpp>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/new_nodes.hpp"
#include "kube/quantity.hpp"
#include "kube/volume_binder.hpp"
#include "tidb/model/components.hpp"
#include "tidb/simulation/pd/store_labels.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/scheduling.hpp"
#include "tidb/simulation/v1/engine.hpp"

namespace ballast::tidb {

std::string set_key(const ClusterSpec& spec, Component component, const std::string& set,
                    const std::string& key) {
  if (spec.form == Form::Groups) {
    const auto has_name = [&](Component c) { return spec.find(c, set) != nullptr; };
    if (std::ranges::count_if(kAllComponents, has_name) <= 1) return fmt::format("{}.{}", set, key);
    return fmt::format("{}/{}.{}", row_of(component).group_kind, set, key);
  }
  if (spec.form == Form::List) return fmt::format("{}[{}].{}", name_of(component), set, key);
  if (set == kDefaultSet) return fmt::format("{}.{}", name_of(component), key);
  if (spec.form == Form::Hetero) return fmt::format("{}.{}.{}", set, name_of(component), key);
  if (spec.form == Form::Merged) return fmt::format("{}s[{}].{}", name_of(component), set, key);
  return fmt::format("{}.extra[{}].{}", name_of(component), set, key);
}

std::string name_beside(const ClusterSpec& spec, Component component, const std::string& set) {
  std::string stem = set == kDefaultSet ? std::string(name_of(component)) : set;
  // Without "-set", the name would be that of a pod, such as shop-tikv-2.
  if (set == kDefaultSet && adds_tidb_cluster(spec))
    stem = fmt::format("{}-{}-set", spec.name, stem);
  for (int n = 2;; ++n) {
    std::string name = fmt::format("{}-{}", stem, n);
    if (spec.find(component, name) == nullptr) return name;
  }
}

std::vector<engine::Proposal> fixes_for(const Input& input, const Line& block) {
  Candidates candidates;
  store_remedies(candidates, input, block);
  tiflash_remedies(candidates, input, block);
  member_remedies(candidates, input, block);
  rollout_remedies(candidates, input, block);
  capacity_remedies(candidates, input, block);
  return candidates.take();
}

void Candidates::add_edit(std::string text, Price price, engine::Assignments set) {
  list_.push_back({.text = std::move(text),
                   .loss = price.loss,
                   .cost = std::move(price.text),
                   .set = std::move(set)});
}

void Candidates::add_action(std::string text, Price price, std::vector<std::string> commands,
                            FixEffect effect) {
  add_edit_or(std::move(text), std::move(price), {}, std::move(effect));
  list_.back().commands = std::move(commands);
}

void Candidates::add_edit_or(std::string text, Price price, engine::Assignments set,
                             FixEffect effect) {
  add_edit(std::move(text), std::move(price), std::move(set));
  if (list_.back().set.empty()) list_.back().effect = std::move(effect);
}

void Candidates::join_last(std::size_t count) {
  if (count < 2) return;
  const auto weakest = list_.end() - static_cast<std::ptrdiff_t>(count);
  weakest->stronger.assign(std::make_move_iterator(weakest + 1),
                           std::make_move_iterator(list_.end()));
  list_.erase(weakest + 1, list_.end());
}

Component component_of(const Line& block) { return block.component.value_or(Component{}); }

SetSpec* wished_set(Input& input, Component c, const std::string& set) {
  return find_by(input.desired.of(c), set, &SetSpec::name);
}

std::string block_after(const Input& input, const FixEffect& apply) {
  Input tried = input;
  apply(tried);
  const Outcome outcome = plan_steps(tried);
  return outcome.first_block() == nullptr ? "" : outcome.first_block()->code;
}

std::string annotate(const Input& input, const std::string& what) {
  return kubectl(input, fmt::format("annotate tc {} {} --overwrite", input.desired.name, what));
}

std::vector<std::string> sick_members(const Input& input) {
  return filtered(input.live.members, std::not_fn(&Member::healthy), &Member::name);
}

void heal_members(Input& input) {
  for (Member& member : input.live.members) member.healthy = true;
  for (LivePod& pod : all_pods(input.live, Component::Pd)) {
    pod.ready = true;
    pod.scheduled = true;
    pod.waiting_reason.clear();
  }
}

SetSpec set_beside(const Input& input, const SetSpec& spec, std::int64_t replicas) {
  SetSpec beside = spec;
  beside.name = name_beside(input.desired, spec.component, spec.name);
  beside.statefulset = input.desired.form == Form::Groups || adds_tidb_cluster(input.desired)
                           ? fmt::format("{}-{}", beside.name, name_of(spec.component))
                           : statefulset_name(input.desired.name, spec.component, beside.name,
                                              input.options.names.default_name);
  beside.config_map = beside.statefulset;
  beside.replicas = replicas;
  beside.slots.clear();
  return beside;
}

std::vector<std::string> set_first_extra(const Input& input, const SetSpec& beside) {
  const Form form = input.desired.form;
  // The new object is a copy of the first set, which is also what was tried if there is only one.
  if (input.desired.of(beside.component).size() != 1) return {};
  if (form == Form::Groups) {
    return {fmt::format("+{}/{}.replicas={}", row_of(beside.component).group_kind, beside.name,
                        beside.replicas)};
  }
  if (adds_tidb_cluster(input.desired)) {
    if (input.desired.find(beside.component, kDefaultSet) == nullptr) return {};
    const std::string block = fmt::format("{}.{}", beside.name, name_of(beside.component));
    std::vector set{fmt::format("+{}.replicas={}", block, beside.replicas)};
    // Without a config, the operator writes no ConfigMap for the new pods.
    if (!beside.manages_config) set.push_back(block + ".config={}");
    return set;
  }
  if (form != Form::Values && form != Form::Single) return {};
  return {fmt::format("{}.extra=[{{name: {}, replicas: {}}}]", name_of(beside.component),
                      beside.name, beside.replicas)};
}

void add_slots(Candidates& into, const Input& input, const Line& block,
               const std::vector<std::string>& pods, const std::string& why) {
  const BlockedSet at{input, block};
  if (block.set != kDefaultSet || input.options.profile == Profile::V2) return;
  if (at.live == nullptr || at.spec == nullptr || at.spec->replicas >= at.live->replicas) return;
  std::vector<std::int64_t> named = at.spec->slots;
  const auto most = static_cast<std::size_t>(at.live->replicas - at.spec->replicas) + named.size();
  for (const LivePod& pod : at.live->pods) {
    if (contains(pods, pod.name) && named.size() < most) named.push_back(pod.ordinal);
  }
  std::ranges::sort(named);
  add_slots_of(into, input, block, named, why,
               {Loss::Effort, "these pods are removed instead of the highest ordinals"});
}

void add_slots_of(Candidates& into, const Input& input, const Line& block,
                  const std::vector<std::int64_t>& slots, const std::string& why, Price price) {
  const Component c = component_of(block);
  const SetSpec* spec = input.desired.find(c, block.set);
  if (spec == nullptr || slots == spec->slots) return;
  const std::string annotation =
      fmt::format("{}.tidb.pingcap.com/delete-slots='[{}]'", name_of(c), joined(slots, ","));
  into.add_action(
      fmt::format("{}: annotation {} with replicas {}{}", why, annotation, spec->replicas,
                  input.options.advanced_statefulset() ? "" : " (feature AdvancedStatefulSet)"),
      std::move(price), {annotate(input, annotation)}, [c, set = block.set, slots](Input& tried) {
        tried.options.features.insert("AdvancedStatefulSet");
        if (SetSpec* changed = wished_set(tried, c, set)) changed->slots = slots;
      });
}

std::string pd_tolerance(std::int64_t members) {
  const std::int64_t lost = (members - 1) / 2;
  return lost <= 0 ? counted(members, "member") + ": PD tolerates no failure"
                   : fmt::format("{} members: PD tolerates the loss of {}", members, lost);
}

namespace {

/// Those that run, without failover pods, or that ran before they were suspended.
std::optional<std::int64_t> old_replicas(const BlockedSet& at) {
  if (at.live != nullptr)
    return std::max<std::int64_t>(0, at.live->replicas - std::ssize(at.live->failures));
  if (at.before == nullptr || !at.input.live.suspended_of(at.component)) return std::nullopt;
  return at.before->replicas;
}

}  // namespace

void BlockedSet::stay_at(std::int64_t replicas, Candidates& into) const {
  into.add_edit("stay at " + counted(replicas, "pod"),
                {Loss::Wish, "the desired replica count is not reached"},
                {assignment("replicas", replicas)});
}

void add_old_replicas(Candidates& into, const Input& input, const Line& block) {
  const BlockedSet at{input, block};
  const std::optional<std::int64_t> old = old_replicas(at);
  if (!old || at.spec == nullptr) return;
  std::int64_t replicas = *old;
  // As many stores may leave as there are more than copies.
  const std::int64_t up = input.live.up_stores();
  const bool by_copies = block.code.ends_with("-TIKV-MAXREPLICAS") && up > input.max_replicas;
  if (by_copies) replicas = std::max(at.spec->replicas + 1, replicas - (up - input.max_replicas));
  if (replicas == 0) return;  // nothing is no way out

  // The operator's own minimum can still cost a zone, or overfill the stores that stay.
  const std::int64_t most = std::max(replicas, *old);
  for (std::int64_t n = replicas; n <= most; ++n) at.stay_at(n, into);
  into.join_last(static_cast<std::size_t>(most - replicas + 1));
}

namespace {

/// Failover only looks at sets that have reached their number (v1), so what would repair a set
/// waits for its scaling.
bool failover_waits(const Input& input) {
  return input.options.auto_failover && input.options.profile != Profile::V2;
}

std::vector<std::string> scale_in_of_store(const Input& input, const Line& block) {
  const std::string removal = fmt::format("scale-in of {}", block.object);
  const std::string stores = fmt::format("more than {} Up stores", input.max_replicas);
  const auto down = std::ranges::find_if(input.live.stores, [](const Store& s) {
    return s.state == StoreState::Down && !s.tiflash && !s.peer;
  });
  if (down != input.live.stores.end() && failover_waits(input)) {
    return {removal, stores, fmt::format("a failover pod for {}", down->pod),
            fmt::format("{} at its desired replica count", set_label(block))};
  }
  return {removal, stores, "one more TiKV pod",
          fmt::format("{} at its desired replica count, which is lower", set_label(block))};
}

std::vector<std::string> quorum_cycle(const Input& input, const Line& block) {
  const BlockedSet at{input, block};
  const bool leaves =
      at.live != nullptr && (at.spec == nullptr || at.spec->replicas < at.live->replicas);
  if (!leaves || sick_members(input).empty() || !failover_waits(input)) return {};
  return {fmt::format("scale-in of {}", block.object), "a majority of healthy members",
          "the unhealthy members replaced by failover",
          fmt::format("{} at its desired replica count", set_label(block))};
}

/// A failover pod that finds no node is wanted until the failed pod is well, which is restarted
/// after it.
std::vector<std::string> failover_pod_without_node(const Input& input, const Line& block) {
  if (block.code != "B-UPGRADED-NOT-WELL" || !block.component) return {};
  const BlockedSet at{input, block};
  const LivePod* pod = at.pod();
  if (at.spec == nullptr || pod == nullptr || pod->scheduled ||
      std::ranges::binary_search(ordinals(at.spec->replicas, at.spec->slots), pod->ordinal))
    return {};
  for (const Failure& failure : at.live->failures) {
    const LivePod* failed = find_by(at.live->pods, failure.pod, &LivePod::name);
    if (failed == nullptr || failed->updated) continue;
    return {fmt::format("restart of {}", failed->name), fmt::format("{} healthy", block.object),
            fmt::format("a node for {}, or its removal", block.object),
            fmt::format("the failure record of {} dropped", failed->name),
            fmt::format("{} healthy", failed->name)};
  }
  return {};
}

}  // namespace

std::vector<std::string> cycle_of(const Input& input, const Line& block) {
  const std::string& code = block.code;
  if (code == "B-TIKV-MAXREPLICAS" || code == "U-TIKV-MAXREPLICAS")
    return scale_in_of_store(input, block);
  if (code == "U-PD-QUORUM") return quorum_cycle(input, block);
  if (code == "B-PD-NO-QUORUM" && failover_waits(input)) {
    return {"a majority of healthy members", "the unhealthy members replaced by failover"};
  }
  if (code == "B-STALE-CLAIM") {
    // Only the scale-in of a pod marks its claims.
    return {fmt::format("scale-out to {}", block.object), "its leftover PVC deleted",
            "the PVC marked for deletion", fmt::format("a scale-in of {}", block.object)};
  }
  if (auto circle = failover_pod_without_node(input, block); !circle.empty()) return circle;
  if (code == "B-UPGRADED-NOT-WELL" && input.options.profile == Profile::V10) {
    return {"every further restart", fmt::format("{} healthy", block.object),
            fmt::format("{} replaced by failover", block.object), "the end of the upgrade"};
  }
  return {};
}

Outcome plan_cluster(const Input& input) {
  Outcome outcome = plan_steps(input);
  for (Line& step : outcome.steps) {
    if (step.action == Action::Blocked) step.cycle = cycle_of(input, step);
  }
  review(input, outcome);
  return outcome;
}

std::string brief(const Outcome& outcome) {
  std::string text;
  std::size_t n = 0;
  for (const Line& step : outcome.steps) {
    text += fmt::format("{}\t{}\t{}\t{}\t{}\n", ++n, set_label(step), step.object,
                        name_of(step.action), step.detail);
  }
  return text;
}

namespace {

constexpr std::int64_t kMostDroppedPods = 200;

/// What is lost with `n` pods of the set instead of the desired number.
Price price_of_fewer(const Input& input, const SetSpec& spec, std::int64_t n) {
  const std::int64_t total = total_replicas(input.desired.of(spec.component)) - spec.replicas + n;
  if (row_of(spec.component).is_member()) return {Loss::Redundancy, pd_tolerance(total)};
  if (row_of(spec.component).holds_regions() && total < input.max_replicas) {
    return {Loss::Redundancy, fmt::format("{} cannot hold {} replicas of each Region",
                                          counted(total, "store"), input.max_replicas)};
  }
  if (total == 1) return {Loss::Redundancy, "with 1 pod, any failure stops the service"};
  return {Loss::Wish, counted(spec.replicas - n, "pod") + " fewer than desired"};
}

/// Proposes the largest replica count below the desired one whose pods fit, and at least 1.
void fewer_pods(Candidates& into, const BlockedSet& at) {
  const SetSpec& spec = *at.spec;
  const std::int64_t least = std::max<std::int64_t>(1, at.live == nullptr ? 1 : at.live->replicas);
  for (std::int64_t n = spec.replicas - 1; n >= least && n > spec.replicas - kMostDroppedPods;
       --n) {
    const auto apply = at.edit([n](SetSpec& set) { set.replicas = n; });
    if (!block_after(at.input, apply).empty()) continue;
    into.add_edit(fmt::format("use {} of {}, which {}", counted(n, "replica"), spec.statefulset,
                              of_count(n, "fits", "fit")),
                  price_of_fewer(at.input, spec, n), {at.assignment("replicas", n)});
    return;
  }
}

/// No more than the smallest node that may take a pod has in all.
void smaller_requests(Candidates& into, const BlockedSet& at) {
  const SetSpec& spec = *at.spec;
  const Machine* smallest = nullptr;
  for (const Machine& node : at.input.live.nodes) {
    if (!node_refusal(node, spec.placement).empty()) continue;
    if (smallest == nullptr || node.memory_bytes < smallest->memory_bytes) smallest = &node;
  }
  if (smallest == nullptr) return;
  const std::int64_t cpu =
      std::min(spec.placement.cpu_milli, smallest->cpu_milli - smallest->used_cpu_milli);
  const std::int64_t memory =
      std::min(spec.placement.memory_bytes, smallest->memory_bytes - smallest->used_memory_bytes);
  if (cpu == spec.placement.cpu_milli && memory == spec.placement.memory_bytes) return;
  if (cpu <= 0 || memory <= 0) return;

  std::vector<std::string> lowered;
  if (cpu < spec.placement.cpu_milli)
    lowered.push_back(at.assignment(at.requests_key() + ".cpu", kube::format_cpu(cpu)));
  if (memory < spec.placement.memory_bytes)
    lowered.push_back(at.assignment(at.requests_key() + ".memory", kube::format_bytes(memory)));
  into.add_edit(fmt::format("lower the requests to fit the smallest node, {}", smallest->name),
                {Loss::Wish, "the pods get fewer resources than desired"}, std::move(lowered));
}

/// For each zone in which the set can get pods, the nodes that have a pod of its component now.
std::map<std::string, std::vector<const Machine*>> hosts_by_zone(const Input& input,
                                                                 const SetSpec& spec) {
  const std::string pinned = pinned_value(spec, node_keys_of("zone"));
  std::map<std::string, std::vector<const Machine*>> hosts;
  for (const LivePod& pod : all_pods(input.live, spec.component)) {
    const Machine* node = find_by(input.live.nodes, pod.node, &Machine::name);
    if (node != nullptr) hosts[kube::availability_zone(node->labels)].push_back(node);
  }
  if (!pinned.empty()) return {{pinned, hosts[pinned]}};

  for (const Machine& node : input.live.nodes) {
    const std::string zone = kube::availability_zone(node.labels);
    if (!zone.empty() && node_refusal(node, spec.placement).empty()) hosts[zone];
  }
  if (hosts.empty()) hosts[""];
  return hosts;
}

/// Enough nodes for all pods of the set. Each fits one pod exactly, so the scheduler prefers the
/// existing nodes.
std::vector<Machine> nodes_for_all_pods(const Input& input, const SetSpec& spec) {
  const Placement& asked = spec.placement;
  const auto zones = hosts_by_zone(input, spec);
  const std::int64_t share = (spec.replicas + std::ssize(zones) - 1) / std::ssize(zones);

  std::vector<Machine> nodes;
  for (const auto& [zone, hosts] : zones) {
    Machine node;
    node.cpu_milli = asked.cpu_milli + asked.extra_cpu_milli;
    node.memory_bytes = asked.memory_bytes + asked.extra_memory_bytes;
    if (!hosts.empty()) node.labels = hosts.front()->labels;
    if (!zone.empty()) node.labels[kube::kZoneLabel] = zone;
    for (const auto& term : asked.node_terms | ranges::views::take(1)) {
      for (const Requirement& rule : term) {
        if (rule.op == Requirement::Op::In && !rule.values.empty() &&
            !contains(rule.values, lookup(node.labels, rule.key)))
          node.labels[rule.key] = rule.values.front();
      }
    }
    for (const auto& [key, value] : asked.node_selector) node.labels[key] = value;
    if (const auto& objects = input.live.scheduling; objects && !input.live.nodes.empty()) {
      const std::string& model = (hosts.empty() ? input.live.nodes.back() : *hosts.front()).name;
      kube::enlarge_to_fit(node, model, *objects, node.cpu_milli, node.memory_bytes);
      kube::reserve_daemon_pods(node, model, *objects);
    }

    const bool moves_pods = input.live.find(spec.component, spec.name) != nullptr;
    for (std::int64_t n = std::max<std::int64_t>(share, moves_pods ? std::ssize(hosts) : 0); n > 0;
         --n) {
      node.name = fmt::format("new-node-{}", input.live.nodes.size() + nodes.size() + 1);
      node.labels[kube::kHostLabel] = node.name;
      nodes.push_back(node);
    }
  }
  return nodes;
}

/// Whether a new pod of the set needs a volume that exists already.
bool needs_static_volume(const Input& input, const SetSpec& spec) {
  if (!spec.storage_bytes || !input.live.volumes_known) return false;
  if (!input.live.scheduling) return true;
  return std::ranges::none_of(input.live.scheduling->classes, [&](const kube::StorageClass& known) {
    return known.provisions &&
           (spec.storage_class.empty() ? known.is_default : known.name == spec.storage_class);
  });
}

void add_nodes(Input& input, const SetSpec& spec, const std::vector<Machine>& nodes) {
  append_all(input.live.nodes, nodes);
  if (!needs_static_volume(input, spec)) return;
  for (const Machine& node : nodes)
    input.live.volumes.push_back({node.name + "-volume", node.name, spec.storage_class,
                                  spec.storage_bytes.value_or(0), true, ""});
}

/// "2 in east and 1 in west"; empty if the nodes have no zone.
std::string zones_text(const std::vector<Machine>& nodes) {
  kube::NodesByZone counts;
  for (const Machine& node : nodes) ++counts[kube::availability_zone(node.labels)];
  counts.erase("");
  return joined(counts, ", ",
                [](const auto& zone) { return fmt::format("{} in {}", zone.second, zone.first); });
}

bool stop_alike(const Outcome& first, const Outcome& second) {
  const Line* one = first.first_block();
  const Line* other = second.first_block();
  if (one == nullptr || other == nullptr) return one == other;
  return one->code == other->code && one->object == other->object;
}

/// Offers the scheduler a node for each pod, and returns those that it needs.
std::vector<Machine> missing_nodes(const Input& input, const SetSpec& spec) {
  const auto outcome_with = [&](const std::vector<Machine>& nodes) {
    Input tried = input;
    add_nodes(tried, spec, nodes);
    return plan_steps(tried);
  };
  std::vector<Machine> nodes = nodes_for_all_pods(input, spec);
  const Outcome outcome = outcome_with(nodes);
  std::erase_if(nodes, [&](const Machine& node) {
    return std::ranges::none_of(outcome.steps, [&](const Line& step) {
      return step.node == node.name || contains(step.nodes, node.name);
    });
  });

  // To spread the pods, the scheduler can take a new node although an existing one has capacity.
  constexpr std::size_t kMostTrials = 12;
  for (std::size_t i = std::min(nodes.size(), kMostTrials); i-- > 0 && nodes.size() > 1;) {
    std::vector<Machine> fewer = nodes;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
    const Outcome with_fewer = outcome_with(fewer);
    if (stop_alike(with_fewer, outcome) && with_fewer.warnings.size() <= outcome.warnings.size())
      nodes = std::move(fewer);
  }
  return nodes;
}

void more_nodes(Candidates& into, const Input& input, const SetSpec& spec) {
  const std::vector<Machine> nodes = missing_nodes(input, spec);
  if (nodes.empty()) return;

  // The DaemonSets can differ between the zones.
  Machine largest;
  for (const Machine& node : nodes) {
    largest.cpu_milli = std::max(largest.cpu_milli, node.cpu_milli);
    largest.memory_bytes = std::max(largest.memory_bytes, node.memory_bytes);
  }
  const std::string size = kube::allocatable_text(largest);
  std::string text = fmt::format("add {} with {}", counted(nodes.size(), "node"),
                                 size.empty() ? "free capacity" : size);
  if (needs_static_volume(input, spec)) {
    text += fmt::format(" and a {} of {}", trimmed(spec.storage_class + " volume"),
                        kube::format_bytes(spec.storage_bytes.value_or(0)));
  }
  text += fmt::format("{} for {}", of_count(nodes.size(), "", " each"), spec.statefulset);
  if (const std::string zones = zones_text(nodes); !zones.empty()) text += " (" + zones + ")";
  into.add_action(std::move(text), {Loss::Effort, "more hardware"}, {},
                  [spec, nodes](Input& changed) { add_nodes(changed, spec, nodes); });
}

/// Nodes that are kept free of pods: the first that helps alone, else all of them.
void uncordoned(Candidates& into, const Input& input) {
  const auto is_cordoned = [](const Machine& node) { return node.unschedulable && node.ready; };
  std::vector<std::string> cordoned = filtered(input.live.nodes, is_cordoned, &Machine::name);
  const auto apply = [](const std::vector<std::string>& names) {
    return [names](Input& tried) {
      for (Machine& node : tried.live.nodes) {
        if (contains(names, node.name)) node.unschedulable = false;
      }
    };
  };
  if (cordoned.empty()) return;
  for (const std::string& name : cordoned) {
    if (block_after(input, apply({name})) == "U-CAPACITY") continue;
    cordoned = {name};
    break;
  }
  auto commands =
      mapped(cordoned, [](const std::string& name) { return "kubectl uncordon " + name; });
  into.add_action(fmt::format("uncordon {}, if the maintenance of {} has finished",
                              join(cordoned, ", "), of_count(cordoned.size(), "it", "them")),
                  {Loss::Effort, ""}, std::move(commands), apply(cordoned));
}

}  // namespace

void capacity_remedies(Candidates& into, const Input& input, const Line& block) {
  const BlockedSet at{input, block};
  if (block.code != "U-CAPACITY" || at.spec == nullptr) return;
  const auto& cluster = input.live.scheduling;
  if (const std::string& name = at.spec->storage_class;
      cluster && kube::is_missing_class(*cluster, name)) {
    into.add_action(kube::missing_class_advice(*cluster, name), {}, {}, [name](Input& tried) {
      auto objects = std::make_shared<kube::SchedulingState>(*tried.live.scheduling);
      objects->classes.push_back({name, false, true});
      tried.live.scheduling = std::move(objects);
    });
    return;
  }

  uncordoned(into, input);
  more_nodes(into, input, *at.spec);
  smaller_requests(into, at);
  fewer_pods(into, at);
}

}  // namespace ballast::tidb
