// SPDX-License-Identifier: BSD-2-Clause
// What it costs the deviations of the score that an instance lies on a node. A node that stays too
// full grows dearer and dearer, until some instance leaves it, however long the chain of others
// that must make way: the method of multipliers (an augmented Lagrangian),
// docs/internals/search.md.
#pragma once

#include <vector>

#include "ballast/ganeti/search/ends/end_state.hpp"

namespace ballast::ganeti {

class NodePrices {
 public:
  explicit NodePrices(const EndState& ends);

  /// What a usual instance changes in the score: the measure of all prices.
  [[nodiscard]] double usual() const;
  /// Learns from how full the nodes are now, at a `rate` of up to 1. Deviations below `give` usual
  /// instances are no longer steep, and only what was learnt evens them out.
  void follow(double give, double rate);
  /// In score, with all others where they are; the node is online.
  [[nodiscard]] double of(std::size_t i, std::int32_t node, bool as_primary) const;

 private:
  void follow_channel(std::size_t c, double give, double rate);

  const EndState& ends_;
  std::vector<double> learnt_;     ///< [node][channel]: slopes of the deviations, times the nodes
  std::vector<double> offsets_;    ///< [node][channel]: added to the values
  std::vector<double> stiffness_;  ///< by channel: score for the square of a node's value
  std::vector<double> nothing_;    ///< amounts
};

}  // namespace ballast::ganeti
