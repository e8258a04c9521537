// SPDX-License-Identifier: BSD-2-Clause
// How many more instances fit.
#include "ganeti/capacity/thorough.hpp"

#include <range/v3/range/conversion.hpp>
#include <range/v3/view/filter.hpp>

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <cstddef>
#include <map>

#include "core/contains.hpp"
#include "ganeti/capacity/capacity.hpp"
#include "ganeti/capacity/filler.hpp"
#include "ganeti/capacity/place.hpp"
#include "ganeti/capacity/tiers.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

using alloc::CapacityFiller;
using alloc::CapacityScene;
using alloc::CapacityStop;

InstanceSize size_of(const InstanceSpec& spec) {
  return {spec.memory_mib, spec.disk_mib, spec.cpu_count, spec.spindle_use};
}

class CapacityPlanner::Impl {
 public:
  Impl(const Cluster& cluster, const State& state, CapacityOptions options)
      : cluster_(cluster), state_(state), options_(std::move(options)) {
    for (const NodeId node : whole_part(cluster).nodes) {
      if (!cluster[node].is_offline && state[node].fails_n1) bad_nodes_.push_back(node);
    }
  }

  [[nodiscard]] const std::vector<NodeId>& bad_nodes() const { return bad_nodes_; }

  const std::vector<GroupId>& bad_groups() {
    if (bad_groups_) return *bad_groups_;
    std::vector<GroupId> bad;
    for (const GroupId id : group_ids(cluster_)) {
      const Part part = part_of(cluster_, state_, id);
      const Evacuation answer =
          global_redundancy(cluster_, state_, part.nodes, {options_.accept_existing_errors, {}});
      if (answer == Evacuation::ReferenceWouldDie)
        throw CapacityStop{CapacityFailure::ReferenceWouldDie};
      if (answer == Evacuation::Impossible) bad.push_back(id);
    }
    return bad_groups_.emplace(std::move(bad));
  }

  const std::vector<CapacityCandidate>& candidates() {
    if (scene_) return scene_->candidates;
    const auto is_allowed = [&](NodeId node) {
      return !cluster_[node].is_offline && !is_unallocable(cluster_[node].group);
    };
    const std::vector<NodeId> all = whole_part(cluster_).nodes;
    const auto allowed = all | ranges::views::filter(is_allowed) | ranges::to<std::vector>();
    CapacityScene scene{options_, {}, {options_.accept_existing_errors, {}}};
    if (options_.independent_groups) scene.redundancy.exempt = bad_groups();
    if (options_.no_worse)
      scene.redundancy.exempt_nodes = nodes_that_cannot_be_emptied(cluster_, state_);
    scene.pair_groups = alloc::groups_that_test_pairs(cluster_, state_, options_);
    const bool is_pair = has_secondary(options_.disk_template);
    for (const NodeId node : allowed) {
      const auto is_partner = [&](NodeId other) {
        return is_pair && other != node && cluster_[other].group == cluster_[node].group;
      };
      CapacityCandidate candidate{
          node, allowed | ranges::views::filter(is_partner) | ranges::to<std::vector>()};
      if (!is_pair || !candidate.secondaries.empty())
        scene.candidates.push_back(std::move(candidate));
    }
    return scene_.emplace(std::move(scene)).candidates;
  }

  CapacityRun fixed(const InstanceSize& size) {
    if (is_suppressed()) return suppressed_run(size);
    if (standard_ && standard_->last_size == size) return *standard_;
    return fill(size);
  }

  CapacityRun tiered(std::span<const InstanceSize> sizes) {
    if (is_suppressed()) return suppressed_run(sizes.front());
    return alloc::fill_in_tiers(cluster_, state_, ready_scene(), sizes, limit());
  }

  ThoroughRun thorough(std::span<const InstanceSize> sizes, const InstanceSize& standard) {
    CapacityRun usual = tiered(sizes);
    if (usual.is_suppressed) return {std::move(usual), 0, 0, 0, {}};
    // The work takes about one second on up to 20 nodes, and two to three seconds from 50 nodes on.
    constexpr std::int64_t kWorkPerNode = 1'200'000;
    const std::int64_t most_work =
        kWorkPerNode * std::clamp<std::int64_t>(std::ssize(cluster_.nodes), 20, 50);
    alloc::ThoroughSearch search(cluster_, state_, ready_scene(), standard, limit(), most_work);
    standard_ = fill(standard);
    return search.run(sizes, std::move(usual), *standard_);
  }

  std::vector<FullNode> why_full(const CapacityRun& run) {
    if (run.is_suppressed) return alloc::nodes_that_lack_memory(cluster_, state_, bad_nodes_);
    return alloc::who_refuses(cluster_, state_, ready_scene(), run);
  }

  std::vector<Refusal> refusals(const CapacityRun& run) {
    if (run.is_suppressed) return {refusal(FailReason::N1, Rule::GlobalNPlusOne, NodeId(), 0, 0)};
    assert(scene_ && std::cmp_not_equal(run.filled.placed(), options_.max_length));
    return alloc::refusals_at_end(*scene_, run);
  }

 private:
  CapacityRun fill(const InstanceSize& size) {
    CapacityFiller filler(cluster_, state_, ready_scene());
    const ReasonCounts failures = filler.fill(size, limit());
    return {filler.take(), failures, false, size};
  }

  [[nodiscard]] CapacityFiller::Limit limit() const {
    return options_.max_length < 0 ? std::nullopt : CapacityFiller::Limit(options_.max_length);
  }

  bool is_unallocable(GroupId group) {
    if (cluster_[group].alloc_policy == AllocPolicy::Unallocable) return true;
    const bool has_bad_node = std::any_of(bad_nodes_.begin(), bad_nodes_.end(), [&](NodeId node) {
      return cluster_[node].group == group;
    });
    if (options_.no_worse) return false;
    if (has_bad_node && !options_.accept_existing_errors) return true;
    return options_.independent_groups && contains(bad_groups(), group);
  }

  bool is_suppressed() {
    if (options_.accept_existing_errors || options_.no_worse) return false;
    if (options_.independent_groups) {
      bad_groups();  // looked at even where a bad node decides already: that may be the end
      for (const GroupId id : group_ids(cluster_)) {
        if (!is_unallocable(id)) return false;
      }
    }
    return !bad_nodes_.empty();
  }

  [[nodiscard]] CapacityRun suppressed_run(const InstanceSize& size) const {
    ReasonCounts failures{};
    failures[static_cast<std::size_t>(FailReason::N1)] = 1;
    return {{cluster_, state_, cluster_.instances.size()}, failures, true, size};
  }

  const CapacityScene& ready_scene() {
    if (candidates().empty()) {
      throw CapacityStop{has_secondary(options_.disk_template) ? CapacityFailure::NotEnoughNodes
                                                               : CapacityFailure::NoOnlineNodes};
    }
    return *scene_;
  }

  const Cluster& cluster_;
  const State& state_;
  CapacityOptions options_;
  std::vector<NodeId> bad_nodes_;
  std::optional<std::vector<GroupId>> bad_groups_;
  std::optional<CapacityScene> scene_;
  std::optional<CapacityRun> standard_;  ///< what fixed() gives, if thorough() has computed it
};

CapacityPlanner::CapacityPlanner(const Cluster& cluster, const State& state,
                                 CapacityOptions options)
    : impl_(std::make_unique<Impl>(cluster, state, std::move(options))) {}

CapacityPlanner::~CapacityPlanner() = default;

const std::vector<NodeId>& CapacityPlanner::bad_nodes() const { return impl_->bad_nodes(); }

namespace {

template <class Ask>
auto told_as_value(Ask ask) -> OrCapacityFailure<std::decay_t<decltype(ask())>> {
  try {
    return ask();
  } catch (const CapacityStop& stop) {
    return std::unexpected<CapacityFailure>(stop.failure);
  }
}

}  // namespace

OrCapacityFailure<std::vector<GroupId>> CapacityPlanner::bad_groups() {
  return told_as_value([&] { return impl_->bad_groups(); });
}

OrCapacityFailure<std::vector<CapacityCandidate>> CapacityPlanner::candidates() {
  return told_as_value([&] { return impl_->candidates(); });
}

OrCapacityFailure<CapacityRun> CapacityPlanner::fixed(const InstanceSize& size) {
  return told_as_value([&] { return impl_->fixed(size); });
}

OrCapacityFailure<CapacityRun> CapacityPlanner::tiered(std::span<const InstanceSize> sizes) {
  return told_as_value([&] { return impl_->tiered(sizes); });
}

OrCapacityFailure<ThoroughRun> CapacityPlanner::thorough(std::span<const InstanceSize> sizes,
                                                         const InstanceSize& standard) {
  return told_as_value([&] { return impl_->thorough(sizes, standard); });
}

OrCapacityFailure<std::vector<FullNode>> CapacityPlanner::why_full(const CapacityRun& run) {
  return told_as_value([&] { return impl_->why_full(run); });
}

std::vector<Refusal> CapacityPlanner::refusals(const CapacityRun& run) {
  return impl_->refusals(run);
}

namespace {

using alloc::Wanted;

/// What the node says to the new instance as primary, or, where that fits, as secondary.
MaybeRefusal refusal_of(const Cluster& cluster, const State& state, const Wanted& wanted,
                        const CapacityCandidate& candidate) {
  const NodeId node = candidate.primary;
  InstanceRef ref{InstanceId(), &wanted.of(cluster[node].group), {node, NodeId(), 0}, true};
  NodeState after;
  if (auto no = alloc::put_primary(cluster, state[node], ref, after)) return no;
  if (candidate.secondaries.empty()) return std::nullopt;
  ref.placement.primary = candidate.secondaries.front();
  return alloc::put_secondary(cluster, node, state[node], ref, after);
}

std::vector<GroupId> groups_for_new_instances(const Cluster& cluster) {
  std::vector<GroupId> groups;
  for (const Node& node : cluster.nodes) {
    if (cluster[node.group].alloc_policy != AllocPolicy::Unallocable) groups.push_back(node.group);
  }
  std::sort(groups.begin(), groups.end());
  groups.erase(std::unique(groups.begin(), groups.end()), groups.end());
  return groups;
}

}  // namespace

Result<std::vector<StorageKeyId>> units_of_new_disks(Cluster& cluster,
                                                     const std::vector<StorageKey>& defaults,
                                                     DiskTemplate disk_template) {
  if (!cluster.has_storage || !storage_type_of(disk_template)) return std::vector<StorageKeyId>();
  UnitResolver resolver(cluster, defaults);
  std::vector<StorageKeyId> units(cluster.groups.size());
  std::optional<Error> error;
  StorageKeyId any;
  for (const GroupId group : groups_for_new_instances(cluster)) {
    Instance wanted;
    wanted.name = "new-0";
    wanted.disk_template = disk_template;
    wanted.disks.emplace_back();
    if (const Status found = resolver.resolve_request(wanted, group); !found) {
      error = found.error();
      continue;
    }
    any = units[group.index()] = wanted.disks.front().unit;
  }
  if (any.is_none() && error) return fail(std::move(*error));
  // A group that does not tell refuses the unit that another one has.
  for (StorageKeyId& unit : units) {
    if (unit.is_none()) unit = any;
  }
  return units;
}

std::vector<UnitRefusals> refusing_units(const CapacityRun& run, const CapacityOptions& options,
                                         std::span<const CapacityCandidate> candidates) {
  if (options.units.empty()) return {};
  const Wanted wanted(run.filled.cluster, options, run.last_size);
  std::map<StorageKeyId, UnitRefusals> by_unit;
  for (const CapacityCandidate& candidate : candidates) {
    const auto no = refusal_of(run.filled.cluster, run.filled.state, wanted, candidate);
    if (!no) continue;
    const bool is_missing = no->rule == Rule::UnitMissing;
    if (!is_missing && unit_rule(no->rule) == nullptr) continue;
    UnitRefusals& refusals = by_unit[no->unit];
    refusals.unit = no->unit;
    ++(is_missing ? refusals.missing : refusals.full);
  }
  std::vector<UnitRefusals> all;
  all.reserve(by_unit.size());
  for (const auto& [unit, refusals] : by_unit) all.push_back(refusals);
  return all;
}

namespace {

/// Student's t for 95 %, two-sided, by degrees of freedom from 1.
double student_t(std::size_t freedom) {
  constexpr std::array kTable{12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365,
                              2.306,  2.262, 2.228, 2.201, 2.179, 2.160, 2.145,
                              2.131,  2.120, 2.110, 2.101, 2.093, 2.086};
  constexpr double kMany = 1.96;
  constexpr double kBeyond = 2.06;
  constexpr std::size_t kLarge = 100;
  if (freedom <= kTable.size()) return kTable.at(freedom - 1);
  return freedom < kLarge ? kBeyond : kMany;
}

}  // namespace

Trend linear_trend(std::span<const DayFigure> figures) {
  const auto count = static_cast<double>(figures.size());
  double mean_day = 0;
  double mean = 0;
  for (const DayFigure& one : figures) {
    mean_day += one.day / count;
    mean += one.figure / count;
  }
  double spread = 0;
  double product = 0;
  for (const DayFigure& one : figures) {
    spread += (one.day - mean_day) * (one.day - mean_day);
    product += (one.day - mean_day) * (one.figure - mean);
  }
  Trend trend{product / spread, std::nullopt};
  if (figures.size() < 3) return trend;
  double rest = 0;
  for (const DayFigure& one : figures) {
    const double off = one.figure - mean - trend.per_day * (one.day - mean_day);
    rest += off * off;
  }
  const std::size_t freedom = figures.size() - 2;
  trend.error = student_t(freedom) * std::sqrt(rest / static_cast<double>(freedom) / spread);
  return trend;
}

std::optional<double> days_until_gone(double left, double per_day) {
  if (left <= 0) return 0;
  if (!(per_day > 0)) return std::nullopt;
  return left / per_day;
}

}  // namespace ballast::ganeti
