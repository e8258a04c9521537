// SPDX-License-Identifier: BSD-2-Clause
// A rent on the memory and the disk of nodes that turn instances away for lack of them. A node
// that is full of large ones can take no small one, however much it lacks in numbers: with a rent a
// large one leaves first.
#pragma once

#include <vector>

#include "ballast/ganeti/search/ends/end_state.hpp"

namespace ballast::ganeti {

class Crowding {
 public:
  explicit Crowding(const EndState& ends);

  /// The node had no room for the instance, by which `gain` of score is missed.
  void refuse(std::size_t i, std::size_t node, double gain);
  /// `rate`, up to 1: the share of the refusals since the last call in the rents.
  void follow(double rate);
  /// In score.
  [[nodiscard]] double rent(std::size_t i, std::size_t node, bool as_primary) const {
    return sizes_[i].disk * rents_[node].disk +
           (as_primary ? sizes_[i].memory * rents_[node].memory : 0);
  }

 private:
  struct Both {
    double memory = 0;
    double disk = 0;
  };

  const EndState& ends_;
  std::vector<Both> sizes_;   ///< by instance, in usual ones
  std::vector<Both> rents_;   ///< by node, for a usual one
  std::vector<Both> missed_;  ///< by node: the most since `follow`, for a usual one
};

}  // namespace ballast::ganeti
