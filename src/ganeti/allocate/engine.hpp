// SPDX-License-Identifier: BSD-2-Clause
// One new instance on the nodes of one group.
#pragma once

#include <array>
#include <cstddef>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "ganeti/allocate/allocator.hpp"
#include "ganeti/allocate/scoped_cluster.hpp"
#include "ganeti/score/running.hpp"

namespace ballast::ganeti::alloc {

// One new instance on the nodes of one group: candidates, their metrics, the choice.

inline constexpr std::size_t kReasons = 9;

/// The score, or on dedicated clusters what is lost of each test instance and then the free disk.
/// What breaches of priced rules cost is part of the score; on dedicated clusters, which have none,
/// it comes before all else.
struct Metric {
  double score = 0;
  std::vector<std::int64_t> lost;
  std::int64_t free_disk = 0;
  bool is_dedicated = false;
  double price = 0;  ///< dedicated only
};
std::string to_string(const Metric& metric);
bool is_less(const Metric& a, const Metric& b);
using ganeti::is_greater;  // of doubles
/// The reference's "greater": true also where one is not a number.
bool is_greater(const Metric& a, const Metric& b);

struct Chosen {
  Metric metric;
  Record record;  ///< as placed
  std::vector<NodeId> nodes;
  std::vector<std::pair<NodeId, NodeState>>
      states;  ///< the new instance is negative in their lists
};

struct Solution {
  std::optional<Chosen> chosen;
  std::array<std::int64_t, kReasons> failures{};
  std::int64_t successes = 0;
  /// If only the global N+1 check leaves no candidate: a sentence for the end of the response that
  /// names the instance without a place. It starts with the full stop of the text before it.
  std::string obstacle{};
};

/// "score: ..., successes ..." or "No valid allocation solutions, ...".
std::string describe(const Cluster& cluster, const Solution& solution);

struct EngineOptions {
  bool force = false;
  bool force_secondary = false;
  bool capacity_checks = true;
  std::optional<std::vector<std::string>> restrict_to_nodes;
  bool is_dedicated = false;
};

using Text = std::string;
template <class T>
using Outcome = std::expected<T, Text>;  ///< the error is part of an answer

/// Which nodes may take the new instance alone, or as primary with which secondaries.
struct Candidates {
  bool is_pair = false;
  std::vector<NodeId> primaries;
  std::vector<NodeId> secondaries;  ///< of every primary, except itself
};

Outcome<Candidates> candidates_of(const ScopedCluster& scope, std::span<const NodeId> allowed,
                                  std::int64_t required_nodes, const EngineOptions& options);

/// Tries all candidates and chooses. `wanted` has no nodes yet.
Solution search_candidates(const ScopedCluster& scope, const Record& wanted,
                           const Candidates& candidates, const EngineOptions& options);

/// A scope with the chosen placement in it; its states live in `store`.
void accept(ScopedCluster& scope, StateStore& store, const Chosen& chosen);

struct GroupChoice {
  GroupId group;
  Solution solution;
  std::vector<std::string> messages;
};

struct WantedInstance {
  Record record;
  std::int64_t required_nodes = 0;
  std::span<const Instance> by_group{};  ///< from in_each_group(); replaces the record's instance
};

/// A new instance as each node group would create it, by GroupId. Empty if all groups put DRBD
/// metadata in the same unit.
std::vector<Instance> in_each_group(const Cluster& cluster, const Instance& instance);

/// The group with the best policy, then metric, of all populated ones (or of `allowed`); an error
/// where none works.
Outcome<GroupChoice> choose_group(const ScopedCluster& scope, const WantedInstance& wanted,
                                  const EngineOptions& options,
                                  const std::optional<std::vector<GroupId>>& allowed);

/// Only that group's nodes, and the instances whose primary is there; the choice may have no
/// result.
Outcome<GroupChoice> try_group(const ScopedCluster& scope, const WantedInstance& wanted,
                               const EngineOptions& options, GroupId group);

/// By name or UUID; exactly one must match.
Outcome<GroupId> find_group(const Cluster& cluster, const std::string& name);

ScopedCluster part_of_scope(const ScopedCluster& scope, GroupId group);

Solution search_singles(const ScopedCluster& scope, const Record& wanted,
                        std::span<const NodeId> primaries, const EngineOptions& options);

/// Some node of the scope keeps room free (--reserve).
bool has_reserves(const Cluster& cluster, const ScopedCluster& scope);

/// The new instance's mirror on one node; the state is the node's after it.
MaybeRefusal place_secondary(const ScopedCluster& scope, const Record& record, NodeId primary,
                             NodeId secondary, bool force, NodeState& state);

/// The new instance on one node, policy and reserves included; the state is the node's after it.
MaybeRefusal place_primary(const ScopedCluster& scope, Record& record, NodeId primary,
                           NodeId secondary, bool force, NodeState& state);

// The best of many candidates whose exact scores are sums over all nodes: incremental scores, and
// how far they can be off, tell which few can be the best at all.

class Shortlist {
 public:
  void offer(std::size_t candidate, Running::Estimate of);
  /// Offers above it are dropped: some candidate's exact score is not above.
  [[nodiscard]] const double& limit() const { return limit_; }
  /// All that can have the least exact score, in the order in which they were offered. Nothing
  /// where some score is not finite or has no finite error bound: every candidate has to be looked
  /// at then.
  [[nodiscard]] std::optional<std::vector<std::size_t>> finalists() const;

 private:
  struct Entry {
    std::size_t candidate;
    double lowest;  ///< its exact score is not below
  };

  bool is_blind_ = false;
  std::vector<Entry> entries_;
  double limit_ = std::numeric_limits<double>::infinity();
};

}  // namespace ballast::ganeti::alloc
