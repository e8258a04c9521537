// SPDX-License-Identifier: BSD-2-Clause
// The options, groups and sizes that would let an instance in.
#include <algorithm>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/explain/request_moves.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti::alloc {
namespace {

constexpr std::int64_t kScale = 64;  ///< steps of sizes in proportion

/// `step` parts of `whole` of a figure; not below the least, where it is not smaller anyway.
std::int64_t scaled_part(std::int64_t figure, std::int64_t step, std::int64_t whole,
                         std::int64_t least) {
  return std::max(figure * step / whole, std::min(figure, least));
}

/// The smallest figures that some policy lets in.
InstanceSpec least_of(const Cluster& cluster) {
  std::optional<InstanceSpec> least;
  for (const Group& group : cluster.groups) {
    for (const SpecRange& range : group.policy.ranges) {
      if (!least) least = range.min;
      least->memory_mib = std::min(least->memory_mib, range.min.memory_mib);
      least->disk_mib = std::min(least->disk_mib, range.min.disk_mib);
      least->cpu_count = std::min(least->cpu_count, range.min.cpu_count);
    }
  }
  InstanceSpec found = least.value_or(InstanceSpec{});
  found.memory_mib = std::max<std::int64_t>(found.memory_mib, 1);
  found.disk_mib = std::max<std::int64_t>(found.disk_mib, 1);
  found.cpu_count = std::max<std::int64_t>(found.cpu_count, 1);
  return found;
}

class Ways {
 public:
  Ways(const ScopedCluster& scope, const AllocateRequest& request, const MakeRoomOptions& room,
       WorkBudget& budget)
      : scope_(scope),
        scene_(scene_of(scope)),
        capacity_(scope),
        request_(request),
        room_(room),
        options_(room.how),
        budget_(budget),
        probes_(budget.share(2)),
        least_(least_of(scene_.cluster)) {}

  /// The ways that need no moves.
  WaysIn find() {
    WaysIn ways;
    ways.options = options();
    ways.groups = groups();
    const Instance& wanted = request_.wanted.instance;
    ways.less_memory = largest(
        wanted.memory_mib, [&](std::int64_t memory) { return sized(memory, kAll, wanted.vcpus); });
    if (!wanted.disks.empty()) {
      const std::int64_t step = largest_step(
          [&](std::int64_t part) {
            return fits(sized(wanted.memory_mib, part, wanted.vcpus, kFine));
          },
          kFine);
      if (step > 0)
        ways.less_disk = size_of(sized(wanted.memory_mib, step, wanted.vcpus, kFine), 0);
    }
    fitting_step_ =
        largest_step([&](std::int64_t part) { return fits(in_proportion(part)); }, kScale);
    if (fitting_step_ > 0) ways.smaller = size_of(in_proportion(fitting_step_), 0);
    ways.are_all_tried = !probes_.has_run_out();
    return ways;
  }

  /// Bisects between what find() has found to fit and what was asked for, which found no room.
  std::optional<FittingSize> after_moves() {
    // The first probes decide most about the result, so they get most of the work.
    constexpr std::int64_t kProbeParts = 3;
    std::size_t moves = 0;
    const std::int64_t step = last_accepted(fitting_step_, kScale, [&](std::int64_t middle) {
      const auto found = moves_for(in_proportion(middle), true, budget_.share(kProbeParts));
      moves = found.value_or(moves);
      return found.has_value();
    });
    if (step == fitting_step_) return std::nullopt;

    const AllocateRequest request = in_proportion(step);
    if (moves > 1)
      moves = std::min(moves, moves_for(request, false, budget_.share(1)).value_or(moves));
    return size_of(request, moves);
  }

 private:
  static constexpr std::int64_t kAll = kScale;
  static constexpr std::int64_t kFine = 4096;  ///< steps of disks alone

  /// The nodes that have room for an instance, apart from global N+1. Those with most memory are
  /// first.
  struct OpenNodes {
    std::vector<NodeId> primaries;
    std::vector<NodeId> secondaries;  ///< a single none if the instance needs only one node
    [[nodiscard]] std::int64_t candidates() const {
      return std::ssize(primaries) * std::ssize(secondaries);
    }
  };

  /// Empty if the allocator would test no candidate for global N+1.
  [[nodiscard]] OpenNodes open_nodes(const NewInstance& wanted, const AllocatorOptions& how) const {
    if (!how.capacity_checks) return {};
    const Cluster& cluster = scene_.cluster;
    const auto& names = how.restrict_to_nodes ? how.restrict_to_nodes : request_.restrict_to_nodes;
    std::vector<NodeId> nodes = filtered(scope_.nodes, [&](NodeId id) {
      return !cluster[id].is_offline && (!names || contains(*names, cluster[id].name)) &&
             (!wanted.group || is_called(cluster[cluster[id].group], *wanted.group));
    });
    std::ranges::stable_sort(nodes, std::greater(),
                             [&](NodeId id) { return available_mem(cluster[id], scope_[id]); });

    const bool force = how.ignore_soft_errors || how.ignore_all_soft_errors;
    const bool is_pair = wanted.required_nodes == 2;
    OpenNodes open;
    if (!is_pair) open.secondaries.emplace_back();
    NodeState after;
    for (const NodeId node : nodes) {
      Record record{InstanceId(), &wanted.instance, Placement{}, true};
      if (!place_primary(scope_, record, node, is_pair ? node : NodeId(), force, after) &&
          !capacity_.surely_fails(record))
        open.primaries.push_back(node);
      if (is_pair &&
          !place_secondary(scope_, record, node, node, how.ignore_all_soft_errors, after))
        open.secondaries.push_back(node);
    }
    return open;
  }

  /// False, too, if the work does not suffice to test so many candidates.
  [[nodiscard]] bool is_accepted(const AllocateRequest& request, AllocatorOptions how,
                                 std::int64_t candidates) {
    const std::int64_t work = 2 * std::ssize(scope_.nodes) +
                              std::ssize(scene_.cluster.instances) / 8 +
                              room_.test_work * candidates;
    if (!probes_.allows(work)) return false;
    probes_.spend(work);
    how.lists_instances = false;
    return answer_request(scene_.cluster, scene_.state, request, how).success;
  }

  // The allocator may test every candidate, but the few with most memory usually settle the
  // question.
  [[nodiscard]] bool fits(const AllocateRequest& request, const AllocatorOptions& how) {
    constexpr std::size_t kFew = 2;
    constexpr std::int64_t kFewCandidates = kFew * kFew;
    if (!probes_.allows()) return false;
    probes_.spend(std::ssize(scope_.nodes));
    const OpenNodes open = open_nodes(request.wanted, how);
    if (open.candidates() > kFewCandidates) {
      AllocatorOptions on_few = how;
      on_few.restrict_to_nodes.emplace();
      for (const std::span<const NodeId> nodes :
           {std::span(open.primaries), std::span(open.secondaries)}) {
        for (const NodeId node : nodes.first(std::min(kFew, nodes.size()))) {
          if (!node.is_none()) on_few.restrict_to_nodes->push_back(scene_.cluster[node].name);
        }
      }
      if (is_accepted(request, on_few, kFewCandidates)) return true;
    }
    return is_accepted(request, how, open.candidates());
  }
  [[nodiscard]] bool fits(const AllocateRequest& request) { return fits(request, options_); }

  /// Each option by itself; where none is enough, all together.
  [[nodiscard]] std::vector<std::string> options() {
    std::vector<std::string> found;
    const auto try_toggled = [&](const std::string& name, auto... flags) {
      AllocatorOptions how = options_;
      ((how.*flags = !(how.*flags)), ...);
      if (fits(request_, how)) found.push_back(name);
    };
    const auto checks = &AllocatorOptions::capacity_checks;
    const auto all = &AllocatorOptions::ignore_all_soft_errors;
    if (options_.capacity_checks) try_toggled("--no-capacity-checks", checks);
    if (options_.ignore_all_soft_errors) return found;
    if (!options_.ignore_soft_errors)
      try_toggled("--ignore-soft-errors", &AllocatorOptions::ignore_soft_errors);
    if (!contains(found, "--ignore-soft-errors")) try_toggled("--ignore-soft-errors=all", all);
    if (found.empty() && options_.capacity_checks)
      try_toggled("--no-capacity-checks --ignore-soft-errors=all", checks, all);
    return found;
  }

  [[nodiscard]] std::vector<std::string> groups() {
    std::vector<std::string> found;
    if (request_.wanted.group || !options_.capacity_checks) return found;
    for (const Group& group : scene_.cluster.groups) {
      if (group.alloc_policy == AllocPolicy::Unallocable) continue;
      AllocateRequest named = request_;
      named.wanted.group = group.name;
      if (fits(named)) found.push_back(group.name);
    }
    return found;
  }

  /// The instance with that memory and those CPUs, its disks scaled to `part` of `whole` each.
  [[nodiscard]] AllocateRequest sized(std::int64_t memory, std::int64_t part, std::int64_t vcpus,
                                      std::int64_t whole = kScale) const {
    AllocateRequest request = request_;
    Instance& instance = request.wanted.instance;
    instance.memory_mib = memory;
    instance.vcpus = vcpus;
    for (Disk& disk : instance.disks) {
      const std::int64_t less =
          disk.size_mib - alloc::scaled_part(disk.size_mib, part, whole, least_.disk_mib);
      disk.size_mib -= less;
      disk.taken_mib = std::max<std::int64_t>(0, disk.taken_mib - less);
      instance.disk_mib -= less;
      if (scene_.cluster.extent_mib > 1)
        set_takings(scene_.cluster, instance.disk_template, disk, disk.meta_unit);
    }
    return request;
  }

  [[nodiscard]] AllocateRequest in_proportion(std::int64_t part) const {
    const Instance& wanted = request_.wanted.instance;
    return sized(alloc::scaled_part(wanted.memory_mib, part, kScale, least_.memory_mib), part,
                 alloc::scaled_part(wanted.vcpus, part, kScale, least_.cpu_count));
  }

  [[nodiscard]] static FittingSize size_of(const AllocateRequest& request, std::size_t moves) {
    const Instance& instance = request.wanted.instance;
    return {instance.memory_mib, sum_of(instance.disks, &Disk::size_mib), instance.vcpus, moves};
  }

  /// The largest step below `whole` at which the answer is yes; 0: none. Policies may forbid the
  /// smallest ones, so some in between are asked first.
  template <class Ask>
  [[nodiscard]] static std::int64_t largest_step(Ask ask, std::int64_t whole) {
    std::int64_t yes = 0;
    for (std::int64_t step = whole / 2; step > 0 && yes == 0; step /= 2) {
      for (const std::int64_t one : {step, step + step / 2}) {
        if (one < whole && ask(one)) yes = std::max(yes, one);
      }
    }
    return yes > 0 ? last_accepted(yes, whole, ask) : 0;
  }

  template <class Make>
  [[nodiscard]] std::optional<FittingSize> largest(std::int64_t whole, Make make) {
    const std::int64_t found =
        largest_step([&](std::int64_t value) { return fits(make(value)); }, whole);
    if (found == 0) return std::nullopt;
    return size_of(make(found), 0);
  }

  /// The length of a way that makes room for the request.
  [[nodiscard]] std::optional<std::size_t> moves_for(const AllocateRequest& request,
                                                     bool takes_first, WorkBudget budget) const {
    const std::int64_t candidates =
        std::ssize(scope_.nodes) *
        (request.wanted.required_nodes == 2 ? std::ssize(scope_.nodes) : 1);
    const std::int64_t work =
        candidates / 4 + room_.test_work * open_nodes(request.wanted, options_).candidates();
    if (!budget.allows(work)) return std::nullopt;
    budget.spend(work);
    AllocationExplanation explained;
    WorkBudget for_candidates = budget.share(8);
    explained.candidates =
        judge_new(scope_, request, options_, is_dedicated(scene_.cluster, request), for_candidates);

    MakeRoomOptions room = room_;
    room.takes_first = takes_first;
    look_for_room(scope_, request, room, budget, explained);
    return explained.room ? std::optional(explained.room->moves.size()) : std::nullopt;
  }

  const ScopedCluster& scope_;
  Scene scene_;
  CapacityTest capacity_;
  const AllocateRequest& request_;
  const MakeRoomOptions& room_;
  const AllocatorOptions& options_;
  WorkBudget& budget_;
  WorkBudget probes_;              ///< the share of fits()
  std::int64_t fitting_step_ = 0;  ///< the largest of in_proportion() that fits now
  InstanceSpec least_;
};

}  // namespace

void look_for_ways(const ScopedCluster& scope, const AllocateRequest& request,
                   const MakeRoomOptions& room, WorkBudget& budget,
                   AllocationExplanation& explanation) {
  // The cheap advice comes first. Then the size that was asked for gets half of the rest.
  Ways ways(scope, request, room, budget);
  explanation.ways = ways.find();
  WorkBudget for_room = budget.share(2);
  look_for_room(scope, request, room, for_room, explanation);
  if (!explanation.room) explanation.ways->after_moves = ways.after_moves();
}

}  // namespace ballast::ganeti::alloc
