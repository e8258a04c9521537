// SPDX-License-Identifier: BSD-2-Clause
// The loops that fill a cluster.
#include "ganeti/capacity/filler.hpp"

#include <algorithm>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/allocate/what_if.hpp"
#include "ganeti/model/lookup.hpp"

namespace ballast::ganeti::alloc {
namespace {

constexpr std::int64_t kSmallBurst = 10;
/// The mirrored instances that share one test by counting.
constexpr std::int64_t kCountedBurst = 32;

// The work for each node: to copy it, to try a new size on it, and to choose among the nodes.
constexpr std::int64_t kCopyWork = 300;
constexpr std::int64_t kSizeWork = 30;
constexpr std::int64_t kChoiceWork = 4;
// The work to place an instance on one pair of nodes without a screen.
constexpr std::int64_t kPairWork = 15;
// The check counts only the nodes that it looks at, but each of its steps costs as much as this
// many more.
constexpr std::int64_t kCheckOverhead = 24;

/// A redundancy test on a drbd instance without secondary ends the reference.
bool is_broken(const Cluster& cluster, const State& state) {
  return std::any_of(state.nodes.begin(), state.nodes.end(), [&](const NodeState& node) {
    return std::any_of(node.primaries.begin(), node.primaries.end(), [&](InstanceId id) {
      return has_secondary(cluster[id].disk_template) && state[id].secondary.is_none();
    });
  });
}

bool answer_of(Evacuation evacuation) {
  if (evacuation == Evacuation::ReferenceWouldDie)
    throw CapacityStop{CapacityFailure::ReferenceWouldDie};
  return evacuation == Evacuation::Possible;
}

}  // namespace

std::vector<GroupId> groups_that_test_pairs(const Cluster& cluster, const State& state,
                                            const CapacityOptions& options) {
  if (!options.capacity_checks || !has_secondary(options.disk_template)) return {};
  const auto has_no_reserve = [&](InstanceId id) {
    return !has_secondary(cluster[id].disk_template) || !cluster[id].auto_balance;
  };
  std::set<GroupId> groups;
  for (const NodeId node : node_ids(cluster)) {
    if (std::ranges::any_of(state[node].primaries, has_no_reserve))
      groups.insert(cluster[node].group);
  }
  return {groups.begin(), groups.end()};
}

CapacityFiller::CapacityFiller(const Cluster& cluster, const State& state,
                               const CapacityScene& scene, std::int64_t* budget)
    : scene_(scene),
      budget_(budget),
      cluster_(cluster),
      check_(cluster_, state),
      existing_(cluster.instances.size()),
      pools_(cluster, state),
      finder_(cluster_, trial_.state(), scene.candidates),
      nodes_(whole_part(cluster).nodes),
      tested_(filtered(
          nodes_, [&](NodeId node) { return must_be_evacuable(cluster, node, scene.redundancy); })),
      worse_(cluster, state, scene.redundancy.exempt_nodes),
      has_broken_instance_(is_broken(cluster, state)) {
  if (cluster.instances.empty() && !is_mirrored())
    equal_nodes_.emplace(cluster_, trial_.state(), tested_);
  for (const GroupId group : scene.pair_groups) {
    tested_by_group_[group] =
        filtered(tested_, [&](NodeId node) { return cluster[node].group == group; });
  }
  spend_per_node(kCopyWork);
}

void CapacityFiller::spend_per_node(std::int64_t work) { spend(work * std::ssize(nodes_)); }

void CapacityFiller::spend(std::int64_t work) {
  if (budget_ == nullptr) return;
  const std::int64_t effort = check_.effort() + check_.work();
  const std::int64_t checks = effort - std::exchange(spent_effort_, effort);
  *budget_ -= work + checks + checks * kCheckOverhead / std::ssize(nodes_);
  if (*budget_ < 0) throw OutOfWork{};
}

ReasonCounts CapacityFiller::fill(const InstanceSize& size, Limit limit) {
  keeps_burst_ = false;
  // htools accepts negative sizes, and such an instance adds free capacity.
  if (size.memory_mib < 0 || size.disk_mib < 0) is_hopeless_ = false;
  trial_.forget();
  if (!scene_.options.capacity_checks) return fill_plainly(size, false, limit).failures;
  // If a burst of mirrored instances fails the test, htools places it again without one. So only
  // its abnormal ends need the bursts.
  const bool is_plain = is_mirrored() && !has_broken_instance_ && size.memory_mib != 0;
  if (!is_plain) return fill_in_bursts(size, limit).failures;
  if (tests_pairs() && worse_.is_empty() && size.memory_mib > 0 && size.disk_mib >= 0)
    limit = fill_while_counted(size, limit);
  return fill_plainly(size, true, limit).failures;
}

// What counting proves for a state also holds with fewer instances. So one proof at the end of a
// burst stands for the test of each of its instances, and once it fails, it does so for good.
CapacityFiller::Limit CapacityFiller::fill_while_counted(const InstanceSize& size, Limit limit) {
  const auto holds = [&](NodeId node) { return check_.simulator().count(node) == Verdict::Holds; };
  const auto group_holds = [&](const auto& group) {
    return std::ranges::all_of(group.second, holds);
  };
  keeps_burst_ = true;
  while (is_counting_enough_ && limit != 0 && !failed_.contains(size)) {
    const std::size_t before = cluster_.instances.size();
    fill_plainly(size, false, std::min(kCountedBurst, limit.value_or(kCountedBurst)));
    if (cluster_.instances.size() == before) break;

    is_counting_enough_ = std::ranges::all_of(tested_by_group_, group_holds);
    if (!is_counting_enough_) remove_all_after(before);
    if (limit) *limit -= static_cast<std::int64_t>(cluster_.instances.size() - before);
    trial_.forget();
  }
  keeps_burst_ = false;
  return limit;
}

CapacityFiller::Ended CapacityFiller::fill_plainly(const InstanceSize& size, bool is_tested,
                                                   Limit limit) {
  if (const auto known = failed_.find(size); known != failed_.end()) return {known->second, true};
  Wanted wanted(cluster_, scene_.options, size);
  finder_.set_wanted(wanted);
  spend_per_node(kSizeWork);
  for (;;) {
    spend_per_node(kChoiceWork);
    wanted.id = InstanceId(cluster_.instances.size());
    update_pools(&wanted);
    const bool tests = is_tested && (!is_mirrored() || tests_pairs());
    Attempt attempt = tests ? attempt_tested(wanted, limit) : attempt_plain(size, limit == 0);
    if (!attempt.placed) {
      if (!tests) failed_[size] = attempt.failures;
      return {attempt.failures, true};
    }
    if (limit == 0) return {attempt.failures, false};
    if (limit) --*limit;
    if (tests) {
      ahead_.clear();
    } else {
      ahead_.pop_back();
    }
    add(wanted, std::move(*attempt.placed));
  }
}

/// What is placed by it is the last one of ahead_.
Attempt CapacityFiller::attempt_plain(const InstanceSize& size, bool with_failures) {
  if (!ahead_.empty() && ahead_size_ == size) {
    if (auto attempt = finder_.attempt_known(ahead_.back(), with_failures))
      return *std::move(attempt);
  }
  Attempt attempt = finder_.attempt(with_failures);
  ahead_.clear();
  if (attempt.placed) ahead_.push_back(attempt.placed->placement.primary);
  ahead_size_ = size;
  return attempt;
}

Attempt CapacityFiller::attempt_tested(const Wanted& wanted, Limit limit) {
  if (is_mirrored()) {
    // The best pair usually passes, unless one has already failed in this state.
    if (!rejected_.empty()) return search_tested_pairs(wanted);
    Attempt best = finder_.attempt(limit == 0);
    if (!best.placed || stays_redundant(wanted, *best.placed)) return best;
    return search_tested_pairs(wanted);
  }
  const auto verdict = [&](NodeId node) { return judge(node, wanted); };
  const Acceptance accept = [&](const Placed& placed) { return stays_redundant(wanted, placed); };
  if (limit != 0 && worse_.is_empty()) {
    if (auto attempt = finder_.attempt_accepted(verdict, accept)) return *std::move(attempt);
  }
  return place_one_by_one(cluster_, state(), wanted, scene_.candidates, accept);
}

Attempt CapacityFiller::search_tested_pairs(const Wanted& wanted) {
  const auto passes = [&](CapacityFinder::Pair pair) {
    return !is_hopeless_ && !is_rejected(pair, wanted.size()) &&
           stays_redundant(wanted, finder_.placed_on(pair.first, pair.second));
  };
  if (tests_pairs()) {
    if (auto attempt = finder_.attempt_accepted_pair(passes)) return *std::move(attempt);
  }
  const Acceptance accept = [&](const Placed& placed) { return stays_redundant(wanted, placed); };
  for (const CapacityCandidate& candidate : scene_.candidates)
    spend(kPairWork * std::ssize(candidate.secondaries));
  return place_one_by_one(cluster_, state(), wanted, scene_.candidates, accept);
}

// A larger instance leaves less room for a failure.
bool CapacityFiller::is_rejected(CapacityFinder::Pair pair, const InstanceSize& size) const {
  const auto known = rejected_.find(pair);
  if (known == rejected_.end()) return false;
  const InstanceSize& least = known->second;
  return least.memory_mib <= size.memory_mib && least.disk_mib <= size.disk_mib &&
         least.vcpus == size.vcpus && least.spindles == size.spindles;
}

CapacityFiller::Ended CapacityFiller::fill_in_bursts(const InstanceSize& size, Limit limit) {
  bool is_huge = true;
  keeps_burst_ = true;
  for (;;) {
    const std::size_t before = cluster_.instances.size();
    trial_.forget();
    // Where nothing fits the size of the burst is never needed, nor does the test change anything.
    const Ended first = fill_plainly(size, false, 0);
    if (first.nothing_fits && !has_broken_instance_ && !(size.memory_mib == 0 && limit))
      return first;
    if (is_huge && size.memory_mib == 0 && (!first.nothing_fits || (limit && is_redundant())))
      throw CapacityStop{CapacityFailure::NoMemory};
    if (is_hopeless_) return fill_plainly(size, true, limit);

    const std::int64_t step = first.nothing_fits ? 0 : burst_of(size, is_huge);
    const std::int64_t burst = limit ? std::min(step, *limit) : step;
    const Ended ended = fill_plainly(size, false, burst);
    if (is_redundant()) {
      const Limit rest = limit ? Limit(std::max<std::int64_t>(0, *limit - step)) : std::nullopt;
      if (rest == 0 || cluster_.instances.size() == before) return ended;
      limit = rest;
      continue;
    }
    // A small burst would only repeat a huge one that ended this early.
    const bool was_small = !is_huge || cluster_.instances.size() - before <= kSmallBurst;
    remove_all_after(before);
    note_rejection();
    if (was_small) return fill_plainly(size, true, limit);
    is_huge = false;
  }
}

std::int64_t CapacityFiller::burst_of(const InstanceSize& size, bool is_huge) const {
  constexpr std::int64_t kLeast = 20;
  if (!is_huge) return kSmallBurst;
  std::int64_t available = 0;
  for (const NodeId node : nodes_) available += available_mem(cluster_[node], state()[node]);
  // htools rounds down, which differs only for a negative quotient.
  return std::max(kLeast, available / size.memory_mib - std::ssize(nodes_));
}

void CapacityFiller::add(const Wanted& wanted, Placed&& placed) {
  if (this->placed() == kMostPlaced) throw CapacityStop{CapacityFailure::TooMany};
  Instance instance = wanted.of(cluster_[placed.placement.primary].group);
  instance.name = "new-" + std::to_string(this->placed());
  instance.alias = instance.name;
  pools_.count(instance, 1);
  cluster_.instances.push_back(std::move(instance));
  trial_.add(placed.placement);
  for (auto& [node, after] : placed.states) {
    SharedPools::keep_unchanged(state()[node], after);
    trial_.replace(node, std::move(after));
    changed(node);
  }
  if (!keeps_burst_) trial_.forget();
  forget();
}

void CapacityFiller::update_pools(const Wanted* next) {
  for (auto& [node, after] : pools_.updates(state(), next)) {
    trial_.replace(node, std::move(after));
    changed(node);
  }
}

FilledCluster CapacityFiller::take() {
  update_pools(nullptr);
  return {std::move(cluster_), trial_.take(), existing_};
}

void CapacityFiller::forget() {
  failed_.clear();
  judged_.clear();
  rejected_.clear();
  accepted_.reset();
}

void CapacityFiller::remove_all_after(std::size_t count) {
  for (std::size_t i = state().placements.size(); i-- > count;) {
    ahead_.push_back(state().placements[i].primary);
    pools_.count(cluster_.instances[i], -1);
  }
  std::set<NodeId> restored;
  trial_.back_to(0, [&](NodeId node) { restored.insert(node); });
  forget();
  cluster_.instances.resize(count);
  for (const NodeId node : restored) changed(node);
}

void CapacityFiller::changed(NodeId node) {
  finder_.update(node);
  if (equal_nodes_) equal_nodes_->changed(node);
  check_.changed(node);
}

template <class Ask>
auto CapacityFiller::with_placed(const Wanted& wanted, const Placed& placed, const Ask& ask) {
  cluster_.instances.push_back(wanted.of(cluster_[placed.placement.primary].group));
  const auto answer = check_.with(placed.placement, placed.states, ask);
  cluster_.instances.pop_back();
  return answer;
}

Verdict CapacityFiller::judge(NodeId node, const Wanted& wanted) {
  if (is_hopeless_) return Verdict::Fails;
  if (!equal_nodes_) return Verdict::Unknown;
  const Instance& instance = wanted.of(cluster_[node].group);
  const auto [known, is_new] =
      judged_.try_emplace({equal_nodes_->first_like(node), wanted.size()}, Verdict::Unknown);
  if (!is_new) return known->second;
  Placed placed{{node, NodeId(), 0}, {{node, NodeState()}}};
  if (put_primary(cluster_, state()[node], {wanted.id, &instance, placed.placement, true},
                  placed.states[0].second))
    return Verdict::Unknown;
  const std::vector<NodeId> failing = equal_nodes_->to_test(node);
  return known->second = with_placed(wanted, placed, [&] { return check_.judge(failing); });
}

bool CapacityFiller::passes_test(NodeId suspect) {
  if (!has_broken_instance_) return are_evacuable(tested_, suspect);
  // The order of the nodes decides whether htools reaches the broken instance.
  return is_no_worse() &&
         answer_of(global_redundancy(cluster_, state(), nodes_, scene_.redundancy));
}

bool CapacityFiller::passes_group_test(NodeId primary) {
  const auto group = tested_by_group_.find(cluster_[primary].group);
  return group == tested_by_group_.end() || are_evacuable(group->second, primary);
}

bool CapacityFiller::are_evacuable(std::vector<NodeId>& nodes, NodeId suspect) {
  spend_per_node(kChoiceWork);
  return check_.holds(nodes, contains(nodes, suspect) ? suspect : NodeId()) && is_no_worse();
}

bool CapacityFiller::is_no_worse() {
  spend_per_node(kCopyWork * std::ssize(scene_.redundancy.exempt_nodes));
  return worse_.holds(cluster_, state());
}

void CapacityFiller::note_rejection() {
  if (equal_nodes_ || has_broken_instance_ || hopeful_at_ == placed()) return;
  const auto is_stuck = [&](NodeId node) {
    return check_.simulator().count(node) == Verdict::Fails;
  };
  std::set<GroupId> closed;
  for (const auto& [group, nodes] : tested_by_group_) {
    if (std::ranges::any_of(nodes, is_stuck)) closed.insert(group);
  }
  const auto is_closed = [&](const CapacityCandidate& candidate) {
    return closed.contains(cluster_[candidate.primary].group);
  };
  is_hopeless_ = tests_pairs() ? std::ranges::all_of(scene_.candidates, is_closed)
                               : std::ranges::any_of(tested_, is_stuck);
  hopeful_at_ = placed();
}

bool CapacityFiller::is_redundant() {
  const Verdict verdict = equal_nodes_ ? check_.judge(equal_nodes_->to_test()) : Verdict::Unknown;
  if (verdict == Verdict::Unknown) return passes_test({});
  return verdict == Verdict::Holds && is_no_worse();
}

bool CapacityFiller::stays_redundant(const Wanted& wanted, const Placed& placed) {
  const NodeId primary = placed.placement.primary;
  const Verdict verdict = judge(primary, wanted);
  if (verdict != Verdict::Unknown && (verdict == Verdict::Fails || worse_.is_empty()))
    return verdict == Verdict::Holds;
  const CapacityFinder::Pair pair(primary, placed.placement.secondary);
  if (is_rejected(pair, wanted.size())) return false;
  if (accepted_ == std::pair(pair, wanted.size())) return true;
  const bool answer = with_placed(wanted, placed, [&] {
    return tests_pairs() ? passes_group_test(primary) : passes_test(primary);
  });
  if (answer && tests_pairs()) accepted_.emplace(pair, wanted.size());
  if (answer) return true;
  if (tests_pairs()) rejected_[pair] = wanted.size();
  note_rejection();
  return false;
}

ReasonCounts CapacityFiller::failures_if_full(const InstanceSize& size) {
  const Wanted wanted(cluster_, scene_.options, size);
  finder_.set_wanted(wanted);
  update_pools(&wanted);
  ReasonCounts failures = finder_.refusals();
  std::int64_t places = 0;
  for (const CapacityCandidate& candidate : scene_.candidates)
    places += std::max<std::int64_t>(1, std::ssize(candidate.secondaries));
  failures[static_cast<std::size_t>(FailReason::N1)] +=
      places - std::ranges::fold_left(failures, std::int64_t{0}, std::plus());
  return failures;
}

Attempt CapacityFiller::ask(const InstanceSize& size) {
  if (const auto known = failed_.find(size); known != failed_.end()) return {{}, known->second};
  Wanted wanted(cluster_, scene_.options, size);
  wanted.id = InstanceId(cluster_.instances.size());
  finder_.set_wanted(wanted);
  spend_per_node(kSizeWork);
  update_pools(&wanted);
  if (!rejected_.empty() && !is_hopeless_) return search_tested_pairs(wanted);
  Attempt untested = finder_.attempt(false);
  if (!untested.placed || !scene_.options.capacity_checks) return untested;
  if (!is_mirrored()) return attempt_tested(wanted, std::nullopt);
  // The caller only asks whether any pair passes, and the best one usually does.
  if (stays_redundant(wanted, *untested.placed)) return untested;
  // The reasons only lead to smaller sizes, and none of them can pass.
  if (is_hopeless_) return {};
  return search_tested_pairs(wanted);
}

namespace {

std::size_t without_place(const Cluster& cluster, const State& state, NodeId node,
                          std::int64_t patience) {
  const WhatIf answer = what_if(cluster, state, {{node}, {}, patience});
  return static_cast<std::size_t>(std::count_if(
      answer.affected.begin(), answer.affected.end(),
      [](const Affected& one) { return one.fate == Fate::Stuck || one.fate == Fate::Lost; }));
}

}  // namespace

NoWorse::NoWorse(const Cluster& cluster, const State& state, std::span<const NodeId> nodes) {
  // Every candidate repeats the search, so it is a brief one wherever that is as good at the start.
  constexpr std::int64_t kBrief = 1000;
  const std::int64_t full = Loss{}.patience;
  for (const NodeId node : nodes) {
    const std::size_t down = without_place(cluster, state, node, full);
    const bool is_brief_enough = without_place(cluster, state, node, kBrief) <= down;
    nodes_.push_back({node, down, is_brief_enough ? kBrief : full});
  }
}

NodeId NoWorse::first_worse(const Cluster& cluster, const State& state) const {
  const auto worse = std::find_if(nodes_.begin(), nodes_.end(), [&](const auto& before) {
    return without_place(cluster, state, before.node, before.patience) > before.down;
  });
  return worse == nodes_.end() ? NodeId() : worse->node;
}

}  // namespace ballast::ganeti::alloc
