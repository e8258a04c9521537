// SPDX-License-Identifier: BSD-2-Clause
// hbal --minimize: the plan that does the urgent work first, and balances with the least effort.
#pragma once

#include "ballast/ganeti/search/improve/improve.hpp"
#include "ballast/ganeti/search/order/order.hpp"
#include "ballast/ganeti/search/planning/window.hpp"

namespace ballast::ganeti {

/// Steps that repair nothing are made only if the plan gains this share of the score.
inline constexpr double kLeastGainShare = 0.05;

struct Minimization {
  BalanceResult plan;
  bool is_better = false;      ///< Otherwise these are greedy steps, in a better order.
  bool skips_balance = false;  ///< It only repairs, because of kLeastGainShare.
  bool is_cut_short = false;   ///< The whole plan does not fit into the window.
};

/// minimize() within a window of time, by default at the cluster's own rates.
Minimization minimize_within(const OrderTask& task, const BalanceResult& greedy, Minimized what,
                             const Window& window, const ImproveOptions& search,
                             const Clock& clock);

}  // namespace ballast::ganeti
