// SPDX-License-Identifier: BSD-2-Clause
// The screen for clusters in which most instances differ.
#pragma once

#include <array>
#include <span>
#include <utility>
#include <vector>

#include "ganeti/balance/arrays.hpp"
#include "ganeti/balance/kernels.hpp"
#include "ganeti/balance/sources.hpp"

namespace ballast::ganeti::fast::gains {

// One deviation as the gain cache sees it: the targets' values in single precision, and how far
// cached bounds decay when the deviation changes from one step to the next.

class ChannelView {
 public:
  /// A channel of the arrays or, for `channel` equal to the layout's width, reserved memory. No
  /// instance moves more than `largest`.
  ChannelView(const Arrays& arrays, const Layout& layout, std::size_t channel, double largest);

  /// Reads the arrays after a step. decay() then covers the change since the previous call.
  void follow();

  [[nodiscard]] const Curve& curve() const { return curve_; }
  [[nodiscard]] const Decay& decay() const { return decay_; }
  [[nodiscard]] Receiving<const float*> targets() const {
    return {lean_.data(), scale_.data(), is_reserved_ ? covered_.data() : nullptr};
  }
  [[nodiscard]] Receiving<float> target(std::size_t t) const {
    return {lean_[t], scale_[t], is_reserved_ ? covered_[t] : 0};
  }
  /// The relative rounding error that the bounds allow for.
  [[nodiscard]] double margin() const { return margin_; }
  [[nodiscard]] double largest_scale() const { return largest_scale_; }

 private:
  /// For an amount a, a move changes the spread by at least -min(a * range, deepest) and at most
  /// a * (range + a * square).
  struct Reach {
    double range;
    double square;
    double deepest;
  };
  void set_decay(const Reach& reach, double sum_change);

  const Arrays& arrays_;
  bool is_reserved_;
  const Deviation& deviation_;
  const double* exact_lean_;
  double largest_;
  double margin_;
  double largest_scale_ = 0;
  double scale_range_ = 0;  ///< a move of the amount 1 changes the sum by at most this
  std::vector<float> lean_;
  std::vector<float> scale_;
  std::vector<float> covered_;
  Deviation previous_;
  Curve curve_;
  Decay decay_;
};

// Lower bounds of how a move changes the score, computed in bulk: for one instance and all targets
// (a row), or for one target and a tile of instances (a column).
//
// In each channel a move transfers an amount from one node to another. There are few kinds of
// transfer, so the kinds of moves share their partial sums, which are called parts here.

/// Instances that a column covers; their data stays in the first-level cache.
inline constexpr std::size_t kTile = 128;

class GainTable {
 public:
  /// Everything must outlive the table. The arrays are centred, and stay on these centres.
  GainTable(const Cluster& cluster, const Layout& layout, const Arrays& arrays,
            const SourceReader& reader, std::span<const Movable> movable,
            std::span<const SourcePlace> places, bool force);

  /// Reads the arrays after a step, in which only these targets have changed.
  void follow(std::span<const std::size_t> targets);
  /// Reads an instance whose source has changed.
  void read(std::size_t index);

  /// How far the bounds of a tile may have fallen in this step. A move that only replaces the
  /// secondary changes fewer channels.
  struct Decays {
    std::array<float, kTile> secondary;
    std::array<float, kTile> any;
  };
  [[nodiscard]] Decays decays(std::size_t tile) const;
  /// Lowers fresh[kind][instance of the tile] to the bounds of the moves to these targets.
  void columns(std::size_t tile, std::span<const std::size_t> targets,
               const std::array<float*, kKinds>& fresh);
  /// The bounds by target, valid until the next call. The kind has a target.
  [[nodiscard]] std::span<float> row(std::size_t index, MoveKind kind);
  /// Vector elements computed so far.
  [[nodiscard]] std::size_t work() const { return work_; }

 private:
  enum Part : std::uint8_t {
    PrimaryToTarget,        ///< channels that count on the primary only
    PrimaryDiskToTarget,    ///< channels that count on both nodes
    SecondaryDiskToTarget,  ///< the same, from the secondary
    ReserveOnTarget,
    Room,                ///< checks for a target in either role
    PrimaryToSecondary,  ///< this and the following do not depend on the target
    ReserveOnPrimary,
    ReserveOnSecondary,
    Nothing,
    PartCount,
  };
  /// One channel's share of a part. The numbers are fields.
  struct Term {
    std::size_t view;
    Part part;
    std::size_t amount;
    std::size_t spread;
    std::size_t sum;
  };
  /// A penalty for each target that has less room than the instance's demand.
  struct Check {
    Part part;
    const double* source;  ///< by target; null for the targets that fail N+1
    double (*demand_of)(const Amounts&, std::size_t unit);
    std::size_t unit;
    float penalty;
    std::size_t demand;         ///< field
    std::vector<float> room{};  ///< by target
    float least_room = 0;
  };

  /// Besides Room: two parts that depend on the target, and one that does not.
  static std::array<Part, 3> parts_of(MoveKind kind);
  void add_terms();
  void add_checks();
  void find_locations(const Cluster& cluster);
  void read_room(std::size_t target);
  [[nodiscard]] Leaving<double> leaving(const Term& term, std::size_t index) const;
  [[nodiscard]] Leaving<double> reserving(Part part, std::size_t index) const;
  void set(std::size_t field, std::size_t index, double value);
  void fill_part(std::size_t index, Part part);
  [[nodiscard]] const float* field(std::size_t field, std::size_t tile) const {
    return &fields_[(tile * field_count_ + field) * kTile];
  }
  [[nodiscard]] float at(std::size_t which, std::size_t index) const {
    return field(which, index / kTile)[index % kTile];
  }
  [[nodiscard]] float largest(std::size_t field, std::size_t tile) const {
    return largest_[tile * field_count_ + field];
  }
  [[nodiscard]] std::size_t penalty_at(std::size_t kind, std::size_t location,
                                       std::size_t index) const {
    return ((index / kTile * kKinds + kind) * locations_.size() + location) * kTile + index % kTile;
  }

  const Layout& layout_;
  const Arrays& arrays_;
  const SourceReader& reader_;
  std::span<const Movable> movable_;
  std::span<const SourcePlace> places_;
  bool force_;
  std::vector<ChannelView> views_;
  std::vector<std::size_t> channel_of_;  ///< by view
  std::vector<Term> terms_;
  std::vector<Check> checks_;
  std::size_t field_count_ = kKinds;       ///< the first fields are the offsets of the kinds
  std::vector<float> fields_;              ///< [tile][field][instance]
  std::vector<float> largest_;             ///< [tile][field]: no value so far was larger
  std::vector<unsigned> kinds_;            ///< by tile: a bit for each kind that has been possible
  std::vector<NodeId> locations_;          ///< one target for each set of location tags
  std::vector<std::uint8_t> location_of_;  ///< by target
  std::vector<std::uint8_t> penalties_;    ///< see penalty_at: location offsets, rounded down
  std::array<std::vector<float>, Room + 1> rows_;
  std::array<std::size_t, Room + 1> row_owner_{};  ///< the instance that each was filled for
  std::vector<float> row_;
  std::size_t work_ = 0;
};

}  // namespace ballast::ganeti::fast::gains

namespace ballast::ganeti::fast {

// The screen for clusters in which most instances differ, as they do with measured loads.
//
// It is a lazy greedy search. For each instance and kind of move it caches a lower bound of the
// change in score over all targets. A step lowers these bounds by what its changes to the
// deviations can be worth, and by the moves to the few nodes that it changed. Only an instance
// whose bound reaches the best move so far is evaluated against all targets again.

/// Decides single candidates. All numbers are changes of the score.
class Examiner {
 public:
  Examiner() = default;
  Examiner(const Examiner&) = delete;
  Examiner& operator=(const Examiner&) = delete;
  virtual ~Examiner() = default;

  /// No candidate above this is the best. It falls as candidates are examined.
  [[nodiscard]] virtual double limit() const = 0;
  /// Considers the move for the best one, and returns a lower bound of its change. That is infinite
  /// if the move stays impossible until its instance or its target is reported as changed.
  virtual double examine(std::size_t index, MoveKind kind, std::size_t target) = 0;
};

class GainCache {
 public:
  /// Whether the values fit single precision, and there are enough nodes for the bounds.
  static bool supports(const Arrays& arrays);

  /// See GainTable. The first search evaluates every instance.
  GainCache(const Cluster& cluster, const Layout& layout, const Arrays& arrays,
            const SourceReader& reader, std::span<const Movable> movable,
            std::span<const SourcePlace> places, bool force);

  /// Shows the examiner every candidate that may be the best. Since the last call only these
  /// instances' sources and these targets have changed.
  void search(std::span<const std::size_t> sources, std::span<const std::size_t> targets,
              Examiner& examiner);
  /// Vector elements computed so far.
  [[nodiscard]] std::size_t work() const { return table_.work(); }

 private:
  void update_tile(std::size_t tile, std::span<const std::size_t> targets);
  void revisit(std::size_t index, std::span<const std::size_t> targets, Examiner& examiner);
  void evaluate_all_kinds(std::size_t index, Examiner& examiner);
  /// Returns the new bound.
  float evaluate_kind(std::size_t index, MoveKind kind, Examiner& examiner);
  [[nodiscard]] static std::size_t slot(std::size_t index, std::size_t kind) {
    return (index / gains::kTile * kKinds + kind) * gains::kTile + index % gains::kTile;
  }

  gains::GainTable table_;
  std::span<const Movable> movable_;
  std::span<const SourcePlace> places_;
  bool is_empty_ = true;
  std::vector<float> bounds_;  ///< see slot: over the targets that this step has not changed
  std::vector<float> fresh_;   ///< the same over the changed targets
  std::vector<float> least_;   ///< by instance: of both, over all kinds
  std::vector<std::pair<float, std::size_t>> queue_;
};

}  // namespace ballast::ganeti::fast
