// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/planning/locations.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"

namespace ballast::ganeti {
namespace {

/// For one node group.
class LocationGoal final : public Goal {
 public:
  LocationGoal(const Cluster& cluster, const Part& part) : cluster_(cluster), part_(part) {
    struct Kind {
      std::set<TagId> locations;
      std::set<NodeId> nodes;
    };
    std::map<std::string, Kind> kinds;
    const auto hosts = filtered(part.nodes, [&](NodeId id) { return cluster[id].is_vm_capable; });
    for (const NodeId node : hosts) {
      for (const TagId location : cluster[node].location_tags) {
        Kind& kind = kinds[name(location).substr(0, name(location).rfind(':'))];
        kind.locations.insert(location);
        kind.nodes.insert(node);
      }
    }

    // The nodes without a tag of the kind count as one more location.
    for (const auto& [prefix, kind] : kinds) {
      const std::size_t count = kind.locations.size() + (kind.nodes.size() < hosts.size() ? 1 : 0);
      if (count < 2) continue;
      for (const TagId location : kind.locations) choices_[location] = count;
    }
    if (choices_.empty()) return;
    for (const InstanceId id : part.instances) {
      for (const TagId tag : cluster[id].exclusion_tags) members_[tag].insert(id);
    }
  }

  [[nodiscard]] Deficit of_node(NodeId /*node*/, const NodeState& /*state*/) const override {
    return {};
  }

  [[nodiscard]] Deficit of_whole(const State& state) const override {
    const double count = sum_of(violations(state), &Violation::amount);
    return {truncated(count), count};
  }

  [[nodiscard]] Deficit of_instance(InstanceId id, const State& state,
                                    const Placement& at) const override {
    if (choices_.empty()) return {};
    std::int64_t count = std::ssize(shared_locations(at));
    const auto& tags = cluster_[id].exclusion_tags;
    for (const TagId tag : std::set(tags.begin(), tags.end())) {
      for (const TagId location : cluster_[at.primary].location_tags) {
        if (!is_in(at.primary, location)) continue;
        const std::set<NodeId> others = hosts_in(location, tag, state, id);
        count += !others.contains(at.primary) && others.size() >= fair_share(location, tag);
      }
    }
    return {count, static_cast<double>(count)};
  }

  [[nodiscard]] std::string purpose(InstanceId id, const State& before,
                                    const Placement& after) const override {
    const bool helps = is_less(of_instance(id, before, after), of_instance(id, before, before[id]));
    return helps ? "fixes a location conflict" : "";
  }

  [[nodiscard]] std::string describe(NodeId /*node*/, const NodeState& /*state*/) const override {
    return "";
  }

  [[nodiscard]] std::vector<Violation> violations(const State& state) const {
    if (choices_.empty()) return {};
    std::vector<Violation> found;
    for (const InstanceId id : part_.instances) {
      const auto shared =
          mapped(shared_locations(state[id]), [&](TagId location) { return name(location); });
      if (shared.empty()) continue;
      found.push_back({.node = state[id].secondary,
                       .text = fmt::format("the primary and the secondary of {} are both in {}",
                                           cluster_[id].alias, join(shared, " and ")),
                       .amount = static_cast<double>(shared.size()),
                       .instances = {id},
                       .identity = std::to_string(id.value())});
    }

    for (const auto& [tag, members] : members_) {
      std::map<TagId, std::size_t> counts;
      for (const InstanceId id : members) {
        for (const TagId location : cluster_[state[id].primary].location_tags) {
          if (++counts[location] == 2 && choices_.contains(location))
            add_crowding(location, tag, state, found);
        }
      }
    }
    return found;
  }

 private:
  [[nodiscard]] const std::string& name(TagId tag) const { return cluster_.symbols[tag.index()]; }

  [[nodiscard]] bool is_in(NodeId node, TagId location) const {
    return !node.is_none() && contains(cluster_[node].location_tags, location) &&
           choices_.contains(location);
  }

  [[nodiscard]] std::vector<TagId> shared_locations(const Placement& at) const {
    return filtered(cluster_[at.primary].location_tags,
                    [&](TagId location) { return is_in(at.secondary, location); });
  }

  [[nodiscard]] std::size_t fair_share(TagId location, TagId tag) const {
    const std::size_t choices = choices_.at(location);
    return (members_.at(tag).size() + choices - 1) / choices;
  }

  /// Instances on one node count once, because that is an exclusion conflict.
  [[nodiscard]] std::set<NodeId> hosts_in(TagId location, TagId tag, const State& state,
                                          InstanceId except) const {
    std::set<NodeId> hosts;
    for (const InstanceId id : members_.at(tag)) {
      if (id != except && is_in(state[id].primary, location)) hosts.insert(state[id].primary);
    }
    return hosts;
  }

  void add_crowding(TagId location, TagId tag, const State& state,
                    std::vector<Violation>& found) const {
    const std::set<NodeId> hosts = hosts_in(location, tag, state, {});
    if (hosts.size() <= fair_share(location, tag)) return;

    const auto there = filtered(members_.at(tag),
                                [&](InstanceId id) { return hosts.contains(state[id].primary); });
    const auto names = mapped(there, [&](InstanceId id) { return cluster_[id].alias; });
    found.push_back({.node = *hosts.begin(),
                     .text = fmt::format("{} share the exclusion tag {} in {}", listed(names, 3),
                                         name(tag), name(location)),
                     .amount = static_cast<double>(hosts.size() - fair_share(location, tag)),
                     .instances = there,
                     .identity = name(tag) + " " + name(location)});
  }

  const Cluster& cluster_;
  const Part& part_;
  std::map<TagId, std::size_t> choices_;  ///< by location: how many of its kind exist; at least 2
  std::map<TagId, std::set<InstanceId>> members_;  ///< by exclusion tag
};

}  // namespace

std::unique_ptr<Goal> location_goal(const Cluster& cluster, const Part& part) {
  return std::make_unique<LocationGoal>(cluster, part);
}

std::vector<Violation> location_conflicts(const Cluster& cluster, const State& state,
                                          const Part& part) {
  if (!part.group.is_none()) return LocationGoal(cluster, part).violations(state);
  std::vector<Violation> found;
  for (const Part& group : parts_of(cluster, state))
    append_all(found, LocationGoal(cluster, group).violations(state));
  return found;
}

}  // namespace ballast::ganeti
