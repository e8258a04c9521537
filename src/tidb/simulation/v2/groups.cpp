// SPDX-License-Identifier: BSD-2-Clause
// The control loop of operator v2.
#include "tidb/simulation/v2/groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <limits>
#include <numeric>
#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/quantity.hpp"
#include "report/verdict/system_table.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

// Operator v2 reconciles all groups concurrently. A group waits for other components only if its
// version changes.

namespace {

/// Whether the operator finds no Secret for the feature gate SessionTokenSigning.
bool lacks_signing_key(const ClusterSpec& cluster) {
  const auto signs = [](const SetSpec& set) {
    return set.replicas > 0 && set.group &&
           set.group->gates.contains("featureGates.SessionTokenSigning");
  };
  const auto names_key = [](const doc::Tree::Entry& spec) {
    return !text_at(spec.second, {"security", "sessionTokenSigningCertKeyPair", "name"}).empty();
  };
  return !cluster.tls && std::ranges::any_of(cluster.of(Component::Tidb), signs) &&
         std::ranges::none_of(entries_of(cluster.shared_fields.get()), names_key);
}

class GroupPlanner {
 public:
  explicit GroupPlanner(const Input& input)
      : input_(input), simulation_(input), journal_(simulation_.journal) {}

  Outcome run() {
    review_input();
    // The sets are transitively closed, so sorting by size puts each component after those it waits
    // for.
    auto order = kAllComponents;
    std::ranges::stable_sort(order, {},
                             [](Component c) { return row_of(c).group_upgrades_after.size(); });
    for (const Component c : order) reconcile(c);
    sort_by_pass();
    review_steps();
    warn_totals(input_, journal_);
    warn_downgrades(input_, journal_);
    return simulation_.finish();
  }

 private:
  void review_input() {
    const ClusterSpec& desired = input_.desired;
    journal_.note(
        "N-PARALLEL",
        "groups are reconciled concurrently, and the steps of one phase run at the same time");
    for (const auto* remarks : {&desired.remarks, &input_.live.remarks}) {
      for (const Remark& remark : *remarks) journal_.warn(remark.code, remark.subject, remark.text);
    }
    if (desired.of(Component::Pd).size() > 1 && !input_.options.features.contains("MultiPDGroup")) {
      journal_.warn("W-MULTI-PD-GROUP", desired.name,
                    "more than one PDGroup needs the feature MultiPDGroup");
    }
    if (lacks_signing_key(desired)) {
      journal_.warn(
          "W-NO-SIGNING-KEY", desired.name,
          fmt::format(
              "with the feature gate SessionTokenSigning, new TiDB pods mount a Secret "
              "without a name, which Kubernetes rejects. Set "
              "security.sessionTokenSigningCertKeyPair.name in the Cluster to "
              "session-token. To create that Secret,{}{}",
              kCommandMark,
              kubectl(input_, "create secret tls session-token --cert=tls.crt --key=tls.key")));
    }
    if (desired.paused)
      journal_.warn("W-PAUSED", desired.name,
                    "the cluster is paused. The plan shows what happens when it is resumed");
    warn_not_planned(input_, journal_);
    const auto is_down = [](const Store& store) {
      return !store.tiflash && has_failed(store.state);
    };
    if (!std::ranges::all_of(input_.live.members, &Member::healthy) ||
        std::ranges::any_of(input_.live.stores, is_down)) {
      journal_.note("N-NO-FAILOVER",
                    "operator v2 has no failover, so it adds no instance for a failed one");
    }
    add_assumptions(input_, journal_);
  }

  void review_steps() {
    if (contains(journal_.steps, Action::StopPods, &Line::action)) {
      journal_.warn("W-SUSPEND", input_.desired.name,
                    "suspendCompute deletes every pod of the cluster and keeps the volumes. The "
                    "database is unavailable until you resume it");
    }
    const auto depends_on_primary = [&](const Line& step) {
      if (step.action != Action::RestartPod && step.action != Action::ScaleIn) return false;
      const LiveSet* group = input_.live.find(*step.component, step.set);
      return name_of(*step.component) == "tso" && input_.live.pods_known && group != nullptr &&
             group->pods.size() > 1 && std::ranges::none_of(group->pods, &LivePod::is_primary);
    };
    if (std::ranges::any_of(journal_.steps, depends_on_primary)) {
      journal_.assumptions.push_back(
          {"A-TSO-PRIMARY",
           "any TSO instance may be the primary, which the operator takes last (to name it, give "
           "--kube the output of kubectl get tsos -o json)"});
    }
  }

  /// Groups start together. If the existing ones keep too few stores, their scale-in can only
  /// finish once the new groups are up, so those are listed first.
  std::vector<const SetSpec*> in_start_order(const ComponentRules& rules) const {
    std::vector<const SetSpec*> specs;
    std::int64_t kept = 0;
    const auto is_new = [&](const SetSpec* spec) { return rules.initial(spec->name) == nullptr; };
    for (const SetSpec& spec : rules.sets()) {
      specs.push_back(&spec);
      if (!is_new(&spec)) kept += spec.replicas;
    }
    if (rules.row().membership == Membership::TikvStore && kept < input_.max_replicas)
      std::stable_partition(specs.begin(), specs.end(), is_new);
    return specs;
  }

  void reconcile(Component c) {
    ComponentRules& rules = *(rules_[index_of(c)] = make_rules(simulation_, c));
    std::vector<GroupUpdater>& groups = groups_[index_of(c)];
    for (const SetSpec* spec : in_start_order(rules))
      groups.emplace_back(simulation_, rules, spec, rules.initial(spec->name));
    for (const std::string& name : rules.removed_sets())
      groups.emplace_back(simulation_, rules, nullptr, rules.initial(name));
    const Line* block = find_where(journal_.steps, [&](const Line& line) {
      return line.action == Action::Blocked &&
             !report::has_trait(line.code, report::Trait::OneGroup) &&
             rules.row().group_upgrades_after.contains(*line.component);
    });
    journal_.pass = 1;
    const std::string stop_code = block == nullptr ? "" : block->code;
    for (GroupUpdater& group : groups) {
      GroupState& state = group.state();
      journal_.summary.push_back(
          {c, state.spec().name, state.live == nullptr ? 0 : state.live->replicas, state.target()});
      if (stop_code.empty()) {
        group.follow_suspension();
        group.update_services();
        if (!state.done) wait_for_predecessors(state);
      } else if (group.has_work()) {
        journal_.defer({c, state.spec().name}, stop_code);
      }
    }
    if (!stop_code.empty()) return;
    const auto is_done = [](const GroupUpdater& group) { return group.state().done; };
    for (journal_.pass = 1; !std::ranges::all_of(groups, is_done); ++journal_.pass) {
      for (GroupUpdater& group : groups) {
        if (!is_done(group) && group.state().start <= journal_.pass && !group.take_turn()) return;
      }
    }
  }

  /// A version change starts when the predecessors are done. It never starts if one of them stays
  /// at an older version.
  void wait_for_predecessors(GroupState& group) {
    if (input_.desired.no_constraints || !contains(group.fields, "version")) return;
    const ComponentSet predecessors = row_of(group.component).group_upgrades_after;
    for (const Line& step : journal_.steps) {
      if (!is_step(step) || !predecessors.contains(*step.component)) continue;
      group.start = std::max(group.start, step.phase + 1);
      group.follows_others = true;
    }
    const auto desired = parse_version(group.desired->version);
    for (const Component c : kAllComponents) {
      if (!predecessors.contains(c)) continue;
      for (const GroupUpdater& updater : groups_[index_of(c)]) {
        const GroupState& other = updater.state();
        const SetSpec& reached = other.gated ? other.live->spec : other.spec();
        const auto version = parse_version(reached.version);
        const bool is_older = other.desired != nullptr && version && version < desired;
        if (!is_older && !other.gated && !other.stuck) continue;
        journal_.block(
            {group.component, group.spec().name},
            {"B-GATE",
             fmt::format(
                 "{}/{} must be {} first", name_of(c), other.spec().name,
                 is_older ? fmt::format("at {} or newer", group.desired->version) : "up to date"),
             is_older ? fmt::format("it {} at {}", other.gated ? "stays" : "is specified",
                                    reached.version)
                      : "it is blocked"});
        group.gated = group.done = true;
        return;
      }
    }
  }

  /// Interleaves the steps of the components, and renumbers the steps that warnings refer to.
  void sort_by_pass() {
    Outcome& outcome = journal_;
    std::vector<std::size_t> order(outcome.steps.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::stable_sort(order, {}, [&](std::size_t i) {
      return is_step(outcome.steps[i]) ? outcome.steps[i].phase : std::numeric_limits<int>::max();
    });
    std::vector<Line> sorted;
    std::vector<int> numbers(order.size() + 1);
    for (const std::size_t i : order) {
      sorted.push_back(std::move(outcome.steps[i]));
      numbers[i + 1] = static_cast<int>(sorted.size());
    }
    outcome.steps = std::move(sorted);
    for (plan::Warning& warning : outcome.warnings) {
      for (int& line : warning.steps) {
        if (line < std::ssize(numbers)) line = numbers[static_cast<std::size_t>(line)];
      }
      std::ranges::sort(warning.steps);
    }
  }

  const Input& input_;
  Simulation simulation_;
  Journal& journal_;
  PerComponent<std::unique_ptr<ComponentRules>> rules_;
  PerComponent<std::vector<GroupUpdater>> groups_;
};

}  // namespace

Outcome plan_groups(const Input& input) { return GroupPlanner(input).run(); }

namespace {

/// Keeps those that are preferred, where there are any.
void prefer(std::vector<std::size_t>& left, const std::function<bool(std::size_t)>& preferred) {
  if (std::ranges::none_of(left, preferred)) return;
  std::erase_if(left, [&](std::size_t i) { return !preferred(i); });
}

}  // namespace

std::int64_t GroupCounts::maximum() const { return desired + std::min(surge, outdated); }

GroupCounts counts_of(const GroupState& group) {
  GroupCounts result;
  for (const Instance& instance : group.instances) {
    if (instance.is_leaving()) continue;
    if (instance.pod.updated) {
      ++result.updated;
      if (!instance.pod.ready || instance.fresh) ++result.unavailable_updated;
    } else {
      ++result.outdated;
      if (!instance.pod.running) ++result.unavailable_outdated;
    }
  }
  result.desired = group.target();
  if (group.surges && group.desired != nullptr) {
    result.surge = std::max<std::int64_t>(1, group.desired->max_surge);
    result.most_unavailable = 0;
  }
  return result;
}

Move next_move(const GroupCounts& counts) {
  if (counts.updated == counts.desired && counts.outdated == 0)
    return counts.unavailable_updated > 0 ? Move::Wait : Move::Finish;
  if (counts.actual() < counts.maximum()) return Move::Add;
  if (counts.actual() > counts.maximum())
    return counts.updated > counts.desired ? Move::RemoveUpdated : Move::MarkOutdated;
  if (counts.updated < counts.desired) {
    if (counts.unavailable_outdated > 0) return Move::UpdateBroken;
    return counts.available() <= counts.minimum() ? Move::Wait : Move::Update;
  }
  const bool is_short = counts.available() <= counts.minimum() && counts.unavailable_updated > 0;
  return is_short ? Move::Wait : Move::MarkOutdated;
}

bool is_short_after_removal(const GroupCounts& counts) {
  return counts.available() <= counts.minimum() &&
         !(counts.updated == counts.desired && counts.outdated == 0);
}

std::size_t weakest(const GroupState& group, bool updated, const std::string& leader,
                    const std::vector<std::size_t>& preferred) {
  std::vector<std::size_t> left;
  for (std::size_t i = 0; i < group.instances.size(); ++i) {
    const Instance& instance = group.instances[i];
    if (instance.pod.updated == updated && !instance.is_leaving()) left.push_back(i);
  }
  const auto pod = [&](std::size_t i) -> const LivePod& { return group.instances[i].pod; };
  prefer(left, [&](std::size_t i) { return contains(preferred, i); });
  if (!leader.empty()) prefer(left, [&](std::size_t i) { return pod(i).name != leader; });
  prefer(left, [&](std::size_t i) { return !pod(i).is_primary; });
  prefer(left, [&](std::size_t i) { return !pod(i).running; });
  prefer(left, [&](std::size_t i) { return !pod(i).ready || group.instances[i].fresh; });
  constexpr auto kNone = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t lowest = kNone;
  for (const std::size_t i : left) lowest = std::min(lowest, pod(i).priority.value_or(kNone));
  prefer(left, [&](std::size_t i) { return pod(i).priority.value_or(kNone) == lowest; });
  return left.front();
}

std::vector<std::size_t> fullest(const GroupState& group,
                                 const std::vector<std::optional<std::size_t>>& topologies) {
  const std::vector<Topology>& spread = group.spec().spread;
  std::vector<std::vector<std::size_t>> of(spread.size());
  std::vector<std::size_t> elsewhere;
  for (std::size_t i = 0; i < group.instances.size(); ++i) {
    if (!group.instances[i].is_leaving())
      (topologies[i] ? of[*topologies[i]] : elsewhere).push_back(i);
  }
  if (!elsewhere.empty()) return elsewhere;
  const std::int64_t all = sum_of(of, std::ranges::ssize);
  const std::int64_t weight = sum_of(spread, &Topology::weight);
  std::vector<std::size_t> result;
  std::int64_t most = std::numeric_limits<std::int64_t>::min();
  for (std::size_t t = 0; t < of.size(); ++t) {
    if (of[t].empty()) continue;
    const auto held = static_cast<std::int64_t>(of[t].size());
    const std::int64_t here = held == 1 ? -static_cast<std::int64_t>(of.size()) : held;
    const std::int64_t above = here * weight - all * spread[t].weight;
    if (above < most) continue;
    if (above > most) result.clear();
    most = above;
    result.insert(result.end(), of[t].begin(), of[t].end());
  }
  std::ranges::sort(result);
  return result;
}

namespace {

Violation cannot_sync(std::string cause) {
  return {"B-INSTANCE-SYNC", "the operator must apply the new template to the instance",
          std::move(cause)};
}

std::optional<Violation> overlay_failure(const SetSpec& desired, bool has_topology) {
  if (!has_topology || !desired.group || !desired.group->overlay_lacks_spec) return std::nullopt;
  return cannot_sync("operator " + release_name(since_v2::kRecorded) +
                     " fails if overlay.pod has no spec and the group is spread over topologies");
}

/// PD's client caches the TSO members only in that mode, and the controller does not check for that
/// (pkg/controllers/tso/tasks/ctx.go).
std::optional<Violation> mode_failure(const ClusterSpec& cluster, const SetSpec& spec) {
  const auto is_plain = [](const SetSpec& pd) {
    return text_at(or_null(pd.block.get()), {"template", "spec", "mode"}) != "ms";
  };
  const std::vector<SetSpec>& pds = cluster.of(Component::Pd);
  if (spec.component != Component::Tso || pds.empty() || !std::ranges::all_of(pds, is_plain))
    return std::nullopt;
  return Violation{"B-PD-MODE", "a TSOGroup needs a PDGroup with mode ms, or the operator crashes",
                   "no PDGroup has that mode, and the mode of an existing group cannot change"};
}

}  // namespace

std::optional<Violation> creation_failure(const ClusterSpec& cluster, const GroupState& group) {
  if (auto violation = mode_failure(cluster, group.spec())) return violation;
  return overlay_failure(group.spec(), !group.spec().spread.empty());
}

std::optional<Violation> update_failure(const GroupState& group, const Instance& instance) {
  const SetSpec& before = group.live->spec;
  const SetSpec& after = group.spec();
  if (!before.group || !after.group) return std::nullopt;
  for (const auto& [name, bytes] : after.group->volume_bytes) {
    const auto old = before.group->volume_bytes.find(name);
    if (old == before.group->volume_bytes.end() || old->second <= bytes) continue;
    return cannot_sync(fmt::format("the PVC {} cannot shrink from {} to {}", name,
                                   kube::format_bytes(old->second), kube::format_bytes(bytes)));
  }
  for (const std::string& gate : differing(before.group->gates, after.group->gates)) {
    // This gate changes only how the operator checks the pod.
    if (!instance.reloads || gate.ends_with("UsePDReadyAPI")) continue;
    return cannot_sync(fmt::format(
        "{} needs a new pod, but the operator recreates it only if FeatureModification was enabled "
        "earlier",
        gate));
  }
  const std::vector<std::string> changed =
      differing(before.group->inherited, after.group->inherited);
  if (instance.reloads && !changed.empty()) {
    return cannot_sync(fmt::format(
        "{} changes too, so the running pod cannot be updated in place. Restart the pods instead",
        changed.front()));
  }
  return overlay_failure(after, !before.spread.empty());
}

std::optional<Violation> deletion_failure(const GroupState& group) {
  const std::int64_t stores =
      std::ranges::count_if(group.instances, std::not_fn(&Instance::is_leaving));
  if (!row_of(group.component).is_store() || stores == 0) return std::nullopt;
  return Violation{"B-DELETE-WITH-STORES", "a group must be scaled to 0 before it is deleted",
                   fmt::format("it has {}. Operator {} does not drain the stores of a deleted "
                               "group, so the deletion never finishes",
                               counted(stores, "store"), release_name(since_v2::kModelled))};
}

/// The operator writes the topology into the pod's node selector. If that is not known, the node
/// stands in for it.
std::optional<std::size_t> GroupPlacer::topology_of(const Instance& instance) const {
  if (instance.topology || !was_spread(instance)) return instance.topology;
  Machine pinned;
  if (instance.pod.node_selector) pinned.labels = *instance.pod.node_selector;
  const Machine* node =
      instance.pod.node_selector ? &pinned : simulation_.capacity.node(instance.pod.node);
  return node == nullptr ? std::nullopt : tidb::topology_of(group_.spec().spread, *node);
}

/// An instance keeps the topology that it was created with, or the lack of one.
bool GroupPlacer::was_spread(const Instance& instance) const {
  return instance.pod.node_selector || group_.live == nullptr || !group_.live->spec.spread.empty();
}

std::vector<std::int64_t> GroupPlacer::spread_of(bool only_updated) const {
  std::vector<std::int64_t> counts(group_.spec().spread.size(), 0);
  for (const Instance& instance : group_.instances) {
    const auto at = topology_of(instance);
    if (at && !instance.is_leaving() && (instance.pod.updated || !only_updated)) ++counts[*at];
  }
  return counts;
}

bool GroupPlacer::is_spread_known() const {
  return !group_.spec().spread.empty() &&
         std::ranges::all_of(group_.instances, [&](const Instance& instance) {
           return instance.topology || instance.pod.node_selector || !was_spread(instance) ||
                  simulation_.capacity.node(instance.pod.node) != nullptr;
         });
}

/// The operator removes instances from the fullest topology. In a group that surges, it also
/// updates them in the topology that has the fewest updated ones.
std::size_t GroupPlacer::weakest_of(bool updated, bool leaves) const {
  const std::vector<Topology>& spread = group_.spec().spread;
  std::vector<std::size_t> preferred;
  if (leaves && is_spread_known()) {
    preferred =
        fullest(group_, mapped(group_.instances, [&](auto& one) { return topology_of(one); }));
  } else if (row_.surges && is_spread_known()) {
    const std::vector<std::size_t> lacking = least_filled(spread, spread_of(true));
    for (std::size_t i = 0; i < group_.instances.size(); ++i) {
      const auto at = topology_of(group_.instances[i]);
      if (at && contains(lacking, *at)) preferred.push_back(i);
    }
  }
  return weakest(group_, updated, live_.leader, preferred);
}

/// The labels of the place where each instance runs; none if the inputs do not show all places.
std::optional<std::vector<Machine>> GroupPlacer::locations() const {
  const std::vector<Topology>& before = group_.live->spec.spread;
  std::vector<std::int64_t> counts(before.size(), 0);
  std::vector<Machine> places;
  for (const Instance& instance : group_.instances) {
    Machine& place = places.emplace_back();
    if (instance.topology) {
      place.labels = group_.spec().spread[*instance.topology].labels;
    } else if (const Machine* node = simulation_.capacity.node(instance.pod.node)) {
      place.labels = node->labels;
    } else if (before.empty()) {
      return std::nullopt;
    } else if (instance.pod.node_selector) {
      place.labels = *instance.pod.node_selector;
    } else {
      // The operator has spread the instances by the old policy.
      const std::size_t turn = emptiest(before, counts);
      ++counts[turn];
      place.labels = before[turn].labels;
    }
  }
  return places;
}

/// The operator uses the policies only when it adds or removes an instance.
void GroupPlacer::check_topologies() const {
  if (group_.live == nullptr || group_.desired == nullptr || group_.instances.empty()) return;
  const std::vector<Topology>& spread = group_.desired->spread;
  const auto is_same = [](const Topology& a, const Topology& b) {
    return a.labels == b.labels && a.weight == b.weight;
  };
  if (spread.empty() || std::ranges::is_permutation(spread, group_.live->spec.spread, is_same))
    return;

  const std::string& name = group_.desired->statefulset;
  const auto places = locations();
  if (!places) {
    return journal_.assume(
        "A-TOPOLOGIES",
        fmt::format("the instances of {} already run as the new schedulePolicies demand", name));
  }
  std::vector<std::int64_t> counts(spread.size(), 0);
  for (const Machine& place : *places) {
    if (const auto at = tidb::topology_of(spread, place)) ++counts[*at];
  }

  // A topology may be less than one instance away from its share.
  const std::int64_t total = std::ssize(*places);
  const std::int64_t weight = sum_of(spread, &Topology::weight);
  const std::int64_t outside = total - sum_of(counts);
  bool is_even = outside == 0;
  for (std::size_t i = 0; i < spread.size(); ++i)
    is_even = is_even && std::abs(counts[i] * weight - total * spread[i].weight) < weight;
  if (is_even) return;

  // An edit that also scales is one step of such a move, and a later scale-in can finish it.
  const bool scales = std::ranges::any_of(journal_.steps, [&](const Line& step) {
    return is_scaling(step) && step.component == component_ && step.set == group_.desired->name;
  });
  journal_.warn(scales ? "W-TOPOLOGY-UNEVEN" : "W-TOPOLOGY-IGNORED", name,
                fmt::format("the operator moves no instance for new schedulePolicies, so the group "
                            "keeps {}{}. To move instances, scale it out and then in again",
                            counts_text(spread, counts),
                            outside == 0 ? "" : fmt::format(", and {} elsewhere", outside)));
}

std::string GroupPlacer::next_key() {
  return fmt::format("{}-??????+{}", group_.spec().statefulset, ++group_.keys);
}

bool GroupPlacer::reject(std::string required, const Capacity::Refusal& refusal) {
  return journal_.reject(
      at(group_.spec().name, fmt::format("{}-??????", group_.spec().statefulset)),
      {"U-CAPACITY", std::move(required), refusal.text});
}

bool GroupPlacer::place(std::int64_t count) {
  if (is_spread_known()) return place_by_weight(count);
  std::vector<std::string> keys;
  for (std::int64_t i = 1; i <= count; ++i) keys.push_back(next_key());
  const auto refusal =
      simulation_.capacity.add(group_.spec(), keys, group_.target(), group_.placed);
  return !refusal || reject("every new instance needs a node", *refusal);
}

/// The operator pins each new instance to its topology.
bool GroupPlacer::place_by_weight(std::int64_t count) {
  const std::vector<Topology>& spread = group_.spec().spread;
  std::vector<std::int64_t> counts = spread_of();
  std::vector<std::int64_t> updated = spread_of(true);
  for (const std::size_t turn : group_.turns) {
    ++counts[turn];
    ++updated[turn];
  }
  std::vector<Capacity::Placed> placed;
  std::vector<std::size_t> turns;
  for (std::int64_t i = 1; i <= count; ++i) {
    // The updated instances break a tie.
    const std::vector<std::size_t> tied = least_filled(spread, counts);
    const auto both = std::ranges::find_first_of(tied, least_filled(spread, updated));
    turns.push_back(both == tied.end() ? emptiest(spread, counts) : *both);
    ++counts[turns.back()];
    ++updated[turns.back()];
    SetSpec pinned = group_.spec();
    for (const auto& [key, value] : spread[turns.back()].labels)
      pinned.placement.node_selector[key] = value;
    const auto refusal = simulation_.capacity.add(pinned, {next_key()}, group_.target(), placed);
    if (refusal) {
      for (const Capacity::Placed& other : placed) simulation_.capacity.remove(other.pod);
      return reject(fmt::format("the next instance belongs to {} ({})",
                                name_of(spread[turns.back()]), counts_text(spread, counts)),
                    *refusal);
    }
  }
  std::ranges::move(placed, std::back_inserter(group_.placed));
  group_.turns.insert(group_.turns.end(), turns.begin(), turns.end());
  return true;
}

}  // namespace ballast::tidb
