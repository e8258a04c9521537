// SPDX-License-Identifier: BSD-2-Clause
// Why a new instance fits where it fits.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "ballast/ganeti/allocate/scoped_cluster.hpp"
#include "ballast/ganeti/explain/allocation.hpp"
#include "ballast/ganeti/model/cluster.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

// Why an instance finds no place, for people: the allocator's own texts are codes.

class BlockedTexts {
 public:
  BlockedTexts(const Cluster& cluster, const State& state, const Request& request,
               const AllocatorOptions& options);

  /// An instance that the answer to the request lists as failed. The text is one line without a
  /// period, the rule that of the place that lacks least.
  [[nodiscard]] plan::Blocked of(const FailedInstance& failed) const;

 private:
  [[nodiscard]] bool is_unmirrored_relocation() const;
  [[nodiscard]] std::string refused_text(const FailedInstance& failed) const;
  [[nodiscard]] std::string refusals_of(const InstanceExplanation& one) const;
  [[nodiscard]] DiskTemplate template_of(std::string_view name) const;
  void set_nearest_rule(plan::Blocked& blocked, const InstanceExplanation& one) const;

  const Cluster& cluster_;
  const State& state_;
  const Request& request_;
  std::vector<InstanceExplanation> explanations_;
};

}  // namespace ballast::ganeti

namespace ballast::ganeti::alloc {

// The allocator's scope with rules out of the way: the smallest set of changes after which an
// instance would fit.

/// The candidate's steps on that scope, with that record.
using Attempt =
    std::function<MaybeRefusal(const ScopedCluster&, const Record&, const CandidateVerdict&)>;

/// Of the first 400 candidates the one with the fewest refusals to lift, then the least shortage of
/// the first one. None: nothing that can be lifted is enough. `record` is that of the instance.
std::optional<SmallestChange> smallest_change(const ScopedCluster& scope, const Record& record,
                                              const std::vector<CandidateVerdict>& candidates,
                                              const Attempt& attempt);

}  // namespace ballast::ganeti::alloc

namespace ballast::ganeti {

/// Why balancing never considers the instance, as clauses. It is empty if there is no such reason.
std::vector<std::string> standing_obstacles(const Cluster& cluster, const Placement& placement,
                                            const Instance& instance);

}  // namespace ballast::ganeti
