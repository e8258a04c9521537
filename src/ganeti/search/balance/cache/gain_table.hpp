// SPDX-License-Identifier: BSD-2-Clause
// Lower bounds of how a move changes the score, computed in bulk: for one instance and all targets
// (a row), or for one target and a tile of instances (a column).
//
// In each channel a move transfers an amount from one node to another. There are few kinds of
// transfer, so the kinds of moves share their partial sums, which are called parts here.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "../arrays/fast_sources.hpp"
#include "gain_channel.hpp"

namespace ballast::ganeti::fast::gains {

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
