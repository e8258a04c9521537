// SPDX-License-Identifier: BSD-2-Clause
// The best of many candidates whose exact scores are sums over all nodes: incremental scores, and
// how far they can be off, tell which few can be the best at all.
#pragma once

#include <cstddef>
#include <limits>
#include <optional>
#include <vector>

#include "ballast/ganeti/score/running.hpp"

namespace ballast::ganeti::alloc {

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
