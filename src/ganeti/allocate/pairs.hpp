// SPDX-License-Identifier: BSD-2-Clause
// The pairs of nodes for a mirrored instance.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "ganeti/allocate/class_bounds.hpp"
#include "ganeti/allocate/engine.hpp"

namespace ballast::ganeti::alloc {

/// All ordered pairs of a primary and a secondary, scored by the incremental statistics.
Solution search_pairs(const ScopedCluster& scope, const Record& wanted,
                      const Candidates& candidates, const EngineOptions& options);

/// Adds counts; of two choices the earlier stays only if it is strictly better.
void fold(Solution& all, Solution&& one);

/// Whether a candidate may be chosen. An empty one accepts all.
using Accept = std::function<bool(const Chosen&)>;

/// The positions of the scores in the order in which htools tries them: the lowest first, and of
/// equal ones the last.
std::vector<std::size_t> order_of(const std::vector<double>& scores);

/// The best accepted pair with this primary, each pair scored on the model. `base` holds the sums
/// of the scope. Better pairs that are not accepted count as N+1 failures.
Solution search_secondaries(const ScopedCluster& scope, const Record& wanted, NodeId primary,
                            std::span<const NodeId> secondaries, const EngineOptions& options,
                            const Running& base, const Accept& accept);

/// The plain form, pair by pair: what the fast one is tested against.
Solution search_pairs_one_by_one(const ScopedCluster& scope, const Record& wanted,
                                 const Candidates& candidates, const EngineOptions& options);

// The pairs of a primary and a secondary that may have the best score. What the instance does to a
// secondary is the same for every primary, unless the secondary already reserves memory for it, so
// it is computed once. docs/internals/screens.md, section 2, explains the bounds.

class PairScan {
 public:
  /// Sets the node's state with the instance as its primary. False if the instance does not fit.
  using AddPrimary = std::function<bool(NodeId, NodeState&)>;
  /// Receives the position of a secondary, and the sums with the instance on both nodes.
  using Visit = std::function<void(std::size_t, const Running&)>;
  /// Secondaries that the instance changes in the same way have the same running score.
  enum class Twins : std::uint8_t { All, OnlyLast };

  /// `force` lifts the soft limits of secondaries, and `base` holds the sums without the instance.
  /// All nodes must count in it. Scope and secondaries must outlive this.
  PairScan(const ScopedCluster& scope, const InstanceRef& instance,
           std::span<const NodeId> primaries, std::span<const NodeId> secondaries, bool force,
           const Running& base, const AddPrimary& add_primary);

  /// False if a node is offline or a sum is not finite. Each pair must then be scored on the model.
  [[nodiscard]] bool is_usable() const { return is_usable_; }
  /// The positions of the primaries that fit, in order, each with its share of the bounds.
  [[nodiscard]] const std::vector<BoundedClass>& primaries() const { return bounds_.primaries; }
  /// No pair with this primary scores less.
  [[nodiscard]] double least(const BoundedClass& primary) const;

  /// Visits the secondaries that fit and may score at most `limit`, which `visit` may lower.
  /// `running` holds the sums with the instance on the primary. Returns the counts of all pairs.
  Solution scan(const BoundedClass& primary, const Running& running, const double& limit,
                Twins twins, const Visit& visit);

 private:
  /// The instance on a node that reserves nothing for its primary.
  struct Secondary {
    MaybeRefusal refusal;
    ColumnValues before;
    ColumnValues after;
    double bound = 0;
    std::optional<bool> fits_all;  ///< with every primary that the node reserves for; once needed
  };

  MaybeRefusal add_secondary_at(std::size_t position, NodeId primary);
  std::size_t next_kind(std::size_t at);
  [[nodiscard]] bool are_twins(std::size_t a, std::size_t b) const;

  const ScopedCluster& scope_;
  InstanceRef instance_;
  std::span<const NodeId> primaries_;
  std::span<const NodeId> nodes_;
  bool force_;
  bool is_usable_;
  bool bounds_peers_;  ///< the bounds also hold for a secondary that reserves for the primary
  std::vector<Secondary> secondaries_;
  /// By node: the positions of the secondaries that reserve for it, and its own. They ascend.
  std::vector<std::vector<std::size_t>> peers_;
  ClassBounds bounds_;                  ///< the secondaries by bound, and of equal ones last first
  std::vector<std::size_t> next_kind_;  ///< by place in that order: where its twins end, or 0
  Solution counts_;                     ///< as if no secondary reserved for the primary
  NodeState scratch_;
  Running with_pair_;  ///< kept to reuse its memory
};

}  // namespace ballast::ganeti::alloc
