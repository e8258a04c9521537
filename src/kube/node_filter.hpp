// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "kube/scheduler.hpp"

namespace ballast::kube {

/// The filter plugins of kube-scheduler for one pod. The constructor counts the pods that the
/// pod's rules refer to, so that each node is then checked quickly. The arguments must outlive it.
class NodeFilter {
 public:
  /// If `near` is given, only the pods of those nodes count for affinity and anti-affinity.
  NodeFilter(const SchedulingState& state, const std::vector<NodeLoad>& loads,
             const VolumeBinder& volumes, const PodRules& pod,
             const std::vector<std::size_t>* near = nullptr);

  /// The first rule that keeps the pod off the node; empty if there is none. If a resource is
  /// short, this is the name of the resource.
  [[nodiscard]] std::string refusal(std::size_t node) const;
  [[nodiscard]] bool accepts(std::size_t node) const;
  /// The nodes without a refusal, in ascending order.
  [[nodiscard]] std::vector<std::size_t> feasible_nodes() const;
  /// Why none of the nodes fits. `otherwise` is the reason for nodes that pass this filter.
  [[nodiscard]] std::string explain(const std::string& otherwise) const;
  /// Whether `term`, which belongs to `owner`, selects `other`.
  [[nodiscard]] bool term_matches(const PodTerm& term, const PodRules& owner,
                                  const PodRules& other) const;

 private:
  struct SpreadCounts {
    std::map<std::string, std::int64_t> by_domain;
    std::int64_t minimum = 0;
    bool matches_itself = false;
  };

  void count_affinity(const Machine& node, const PodRules& other);
  [[nodiscard]] SpreadCounts count_spread(const SpreadConstraint& constraint) const;
  [[nodiscard]] std::vector<std::string> short_resources(std::size_t node) const;
  [[nodiscard]] std::string port_refusal(std::size_t node) const;
  [[nodiscard]] std::string topology_refusal(const Machine& node) const;
  [[nodiscard]] std::string shortage(const std::string& resource, std::int64_t free) const;

  const SchedulingState& state_;
  const std::vector<NodeLoad>& loads_;
  const VolumeBinder& volumes_;
  const PodRules& pod_;
  VolumeBinder::Claims claims_;
  /// Topology key -> values.
  using Domains = std::map<std::string, std::set<std::string>>;
  Domains attracted_;
  Domains avoided_;
  Domains repelled_;  ///< by the anti-affinity of running pods
  std::vector<SpreadCounts> spread_;
};

/// Real nodes always report it, so a node without it comes from a shortened node list.
inline constexpr const char* kEphemeralStorage = "ephemeral-storage";

}  // namespace ballast::kube
