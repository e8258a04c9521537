// SPDX-License-Identifier: BSD-2-Clause
// What it costs the reserve that a secondary lies on a node. The true reserve is the largest entry
// of its peers, so that of several large ones only the last that leaves gains anything. Here the
// next largest count too, less and less: a node with few large ones lets them go, and
// one with many takes more for next to nothing.
#pragma once

#include <array>
#include <vector>

#include "ballast/ganeti/search/ends/end_state.hpp"

namespace ballast::ganeti {

class ReservePrices {
 public:
  explicit ReservePrices(const EndState& ends);

  /// The largest entry counts `first` times, each further one `fall` times as much as the one
  /// before. 1 and 0: the true reserve.
  void set_weights(double first, double fall);
  /// The node's peers have changed.
  void read(std::int32_t node);
  /// The prices below are this mirrored instance's, with all others where they are.
  void lift(std::size_t i);
  /// In score, if nothing else on the node has the same primary.
  [[nodiscard]] double alone_on(std::int32_t node) const;
  /// What it costs more since something has.
  [[nodiscard]] double surcharge(const Spot& spot) const;

 private:
  static constexpr std::size_t kRanks = 8;
  /// MiB, falling; between a first that is above all and a last that is 0.
  using Largest = std::array<float, kRanks + 2>;

  static Largest with(const Largest& largest, float entry);
  static Largest without(const Largest& largest, float entry);
  [[nodiscard]] double price(std::int32_t node, const Largest& largest, float entry) const;
  [[nodiscard]] float entry_of(const Spot& spot) const;
  [[nodiscard]] const Largest& others_on(std::int32_t node) const {
    return node == lifted_.secondary ? left_behind_ : largest_[static_cast<std::size_t>(node)];
  }

  const EndState& ends_;
  std::array<float, kRanks> weights_{};
  std::vector<Largest> largest_;  ///< by node
  Spot lifted_;
  float need_ = 0;
  float companions_ = 0;  ///< what is left of its entry
  Largest left_behind_{};
};

}  // namespace ballast::ganeti
