// SPDX-License-Identifier: BSD-2-Clause
// Symmetry breaking. Twins are instances whose moves give the same scores to the last bit. The
// first of equal moves wins, so only the first twin has to be searched.
#pragma once

#include <vector>

#include "ballast/ganeti/search/balance/fast_layout.hpp"

namespace ballast::ganeti::fast {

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

}  // namespace ballast::ganeti::fast
