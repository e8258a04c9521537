// SPDX-License-Identifier: BSD-2-Clause
// One search for an end state, and the plan that leads there.
#pragma once

#include "ballast/ganeti/search/draft/draft.hpp"
#include "ballast/ganeti/search/improve/improve.hpp"
#include "ballast/ganeti/search/order/order.hpp"

namespace ballast::ganeti {

/// What all lanes share.
struct SearchTask {
  const Cluster& cluster;  ///< priced rules are hard there
  const Cluster& with_prices;
  const State& start;
  const Part& part;
  const BalanceOptions& options;
  const Clock& clock;
  const SearchSeen& seen;
  bool never_worse;
  Prices prices;
  PlanFigures worst;      ///< that a better plan may have
  Cost most;              ///< the same but for the score
  std::size_t left_most;  ///< on offline nodes
  double seconds;         ///< on the clock

  [[nodiscard]] OrderTask order() const {
    return {cluster,     start, part,   options,
            never_worse, most,  prices, [this] { return clock() / seconds; }};
  }
  [[nodiscard]] double worth(const PlanFigures& figures) const {
    return figures.value() + prices.per_step * static_cast<double>(figures.steps) +
           prices.per_mib * static_cast<double>(figures.copied_mib);
  }
};

enum class Method : std::uint8_t {
  Explore,  ///< a walk that is guided by a soft reserve
  Refine,   ///< one by the true score
  Draft,    ///< a draft by prices, which is then refined
};

struct Lane {
  std::vector<Placement> from;
  Method method = Method::Refine;
  double heat = 0;                     ///< as in WalkOptions
  Temper temper{};                     ///< of a draft
  std::int64_t steps_for_detours = 0;  ///< that the last order needed beyond the limit
  std::int64_t trials = 0;
  double until = 0;  ///< on the clock
  std::uint64_t seed = 0;
  SearchSeen seen{};
};

struct Found {
  BalanceResult plan;
  PlanFigures figures;
  std::int64_t trials = 0;
};

/// On the calling thread. The plan is feasible, but may be beyond the limits.
Found run_lane(const SearchTask& task, const Lane& lane);

}  // namespace ballast::ganeti
