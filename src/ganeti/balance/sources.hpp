// SPDX-License-Identifier: BSD-2-Clause
// What is known of the moves of an instance before their targets.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "ganeti/balance/arrays.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/kernels.hpp"

namespace ballast::ganeti::fast {

// How a move changes the conflicts of exclusion tags, on nodes and in locations.

/// Only online nodes count. All results are changes in the number of conflicts.
class TagCounts {
 public:
  TagCounts(const Cluster& cluster, const State& state, const Layout& layout);

  /// On the node itself, if the instance arrives (`sign` 1) or leaves (-1).
  [[nodiscard]] std::int64_t on_node(const Instance& instance, NodeId node, int sign) const;
  /// In the node's locations, if the instance leaves it.
  [[nodiscard]] std::int64_t on_leaving(const Instance& instance, NodeId from) const;
  /// In the locations of `to`, if the instance arrives there after it has left `from`.
  [[nodiscard]] std::int64_t on_arriving(const Instance& instance, NodeId from, NodeId to) const;
  /// Counts a change of primary node, and appends the instances whose results it may change.
  void moved(const Instance& instance, NodeId from, NodeId to, std::vector<InstanceId>& affected);

 private:
  /// Empty for an offline node, and for an instance that does not count in locations.
  [[nodiscard]] const std::vector<TagId>& locations(const Instance& instance, NodeId node) const;
  [[nodiscard]] std::int64_t count_of(TagId location, TagId tag) const;

  const Cluster& cluster_;
  const State& state_;
  std::unordered_map<std::uint64_t, std::int64_t>
      primaries_;  ///< by location tag and exclusion tag
  std::unordered_map<std::size_t, std::vector<InstanceId>> owners_;  ///< by exclusion tag
};

// Symmetry breaking. Twins are instances whose moves give the same scores to the last bit. The
// first of equal moves wins, so only the first twin has to be searched.

class Twins {
 public:
  Twins(const Cluster& cluster, const State& state, const Layout& layout);

  /// Whether an equal instance with a lower id is on the same nodes. Unmirrored instances on
  /// different offline nodes count too, because the score does not tell these nodes apart.
  /// It may miss a twin, which only costs time.
  [[nodiscard]] bool has_earlier_twin(InstanceId id) const;
  /// The twin on an offline node that is searched once this one has left; none if there is none.
  [[nodiscard]] InstanceId next_evacuee(InstanceId id) const { return next_[id.index()]; }

 private:
  [[nodiscard]] bool are_alike(InstanceId a, InstanceId b) const;

  const Cluster& cluster_;
  const State& state_;
  const Layout& layout_;
  std::vector<InstanceId> previous_;  ///< by InstanceId: twins that start on offline nodes
  std::vector<InstanceId> next_;
};

// What is known of an instance's moves before their target is: which kinds are possible at all, and
// what they change on the nodes that the instance leaves. Depends on these two nodes only, so it is
// kept until one of them changes.

inline constexpr std::size_t index_of(MoveKind kind) { return static_cast<std::size_t>(kind); }

/// The weight of the sum of reserved fractions.
inline constexpr double kReservedPrice = weight_of(MetricId::ReservedTotal);

struct Source {
  bool is_considered = false;
  bool is_irregular = false;            ///< evaluated on the model, candidate by candidate
  std::array<bool, kKinds> possible{};  ///< necessary, not sufficient
  std::array<bool, kKinds> relaxed{};   ///< the target's soft checks are lifted
  std::array<double, kKinds> offset{};  ///< at least this much is added to the score besides the
                                        ///< deviations and reserved memory
  double reserved_left = 0;             ///< MiB that the secondary reserves without the instance
  double peer_entry = 0;   ///< MiB that the primary reserves for the secondary's instances
  double least_price = 0;  ///< no move changes the price of broken rules by less

  [[nodiscard]] double least_offset(std::size_t kind) const { return offset[kind] + least_price; }
};

/// An instance that may be considered, by its index in this list.
struct Movable {
  InstanceId id;
  Source source;
};

class SourceReader {
 public:
  SourceReader(const Cluster& cluster, const State& state, const BalanceOptions& options,
               const Layout& layout);

  [[nodiscard]] Source read(InstanceId instance) const;
  /// What the target adds to `offset` (tags, locations and prices of rules), for a possible move of
  /// a regular instance.
  [[nodiscard]] double target_offset(InstanceId instance, MoveKind kind, NodeId target) const;
  /// The part of it that is the same for all targets with the same location tags; never negative.
  [[nodiscard]] double location_offset(InstanceId instance, MoveKind kind, NodeId target) const;
  /// A check that the arrays do not know refuses the target.
  [[nodiscard]] bool is_refused(InstanceId instance, MoveKind kind, NodeId target,
                                bool relaxed) const;
  /// Why the bounds do not cover the instance's moves; empty if they do.
  [[nodiscard]] std::string_view irregularity(InstanceId instance) const;
  /// Whether the model rejects every move of the instance.
  [[nodiscard]] bool cannot_move(InstanceId instance) const;
  /// No move of the instance lowers the counts of offline nodes, tags and locations by more, also
  /// if others move with it.
  [[nodiscard]] double most_saved(InstanceId instance) const;
  /// Call after each move. Appends the instances on other nodes whose sources or allowed targets
  /// the move may have changed.
  void moved(InstanceId instance, const Placement& before, std::vector<InstanceId>& affected);

 private:
  struct Ends;

  void read_possible(const Ends& ends, Source& source) const;
  void read_offsets(const Ends& ends, Source& source) const;
  void read_tag_offsets(const Instance& instance, NodeId primary, Source& source) const;
  [[nodiscard]] double least_price(InstanceId instance) const;
  [[nodiscard]] double leaving(const Instance& instance, const Placement& placement) const;
  [[nodiscard]] bool is_bound_here(InstanceId instance) const;
  [[nodiscard]] bool takes_unknown_path(InstanceId instance) const;
  [[nodiscard]] bool overflows(const Amounts& amounts, NodeId node) const;
  [[nodiscard]] bool is_online(NodeId node) const { return !cluster_[node].is_offline; }

  const Cluster& cluster_;
  const State& state_;
  const BalanceOptions& options_;
  const Layout& layout_;
  TagCounts tags_;
  Twins twins_;
  std::vector<std::vector<InstanceId>> rule_members_;  ///< by RuleId
};

// Classes of instances that are near each other share one box of bounds, so that the work per step
// does not grow with the number of different instances.

/// All fields of the amounts in one fixed order.
std::vector<double> flat(const Amounts& amounts);
/// Fills Layout::boxes and box_of from its classes.
void make_boxes(Layout& layout);

// Which clusters the bounds of the fast search are valid for.

/// Why is_ordinary is false, naming the first node or instance at fault; none if it is true.
std::optional<std::string> first_unsupported(const Cluster& cluster, const State& state,
                                             const Part& part);

/// Whether a storage unit of the node has had more space freed than its total. Such space is used
/// first and does not show in the unit's free fraction, so the bounds miss moves to this node.
bool has_excess_space(const NodeState& node);

}  // namespace ballast::ganeti::fast
