// SPDX-License-Identifier: BSD-2-Clause
// `hbal --minimize`: the least effort for nearly the same score.
#pragma once

#include <functional>
#include <vector>

#include "ballast/ganeti/optimizer/end_costs.hpp"
#include "ballast/ganeti/optimizer/improve.hpp"
#include "ballast/ganeti/optimizer/order.hpp"
#include "ballast/ganeti/planning/builder.hpp"

namespace ballast::ganeti {

// hbal --minimize: the plan that does the urgent work first, and balances with the least effort.

/// Steps that repair nothing are made only if the plan gains this share of the score.
inline constexpr double kLeastGainShare = 0.05;

struct Minimization {
  BalanceResult plan;
  bool is_better = false;          ///< Otherwise these are greedy steps, in a better order.
  bool skips_balance = false;      ///< It only repairs, because of kLeastGainShare.
  bool is_cut_short = false;       ///< The whole plan does not fit into the window.
  bool evens_units = false;        ///< It copies disks because a storage unit is uneven.
  bool postpones_evening = false;  ///< Those copies do not fit into the window.
};

/// How far all searches of a run have come. It is not known in advance how many follow, so each
/// takes a share of what is left.
struct MinimizeProgress {
  std::function<void(double done)> show{};  ///< may be empty
  double done = 0;                          ///< from 0 to 1; it never falls
};

/// minimize() within a window of time, by default at the cluster's own rates.
Minimization minimize_within(const OrderTask& task, const BalanceResult& greedy, Minimized what,
                             const Window& window, const ImproveOptions& search, const Clock& clock,
                             MinimizeProgress& progress);

/// Leaves out, one after the other, the moves that gain less than their price; those of one
/// instance go together. Longer plans than 400 steps stay as they are, and
/// once `is_over` says so nothing more is left out.
std::vector<LeftOut> leave_out_unpaid(const Cluster& cluster, const State& start, const Part& part,
                                      const BalanceOptions& options, const Prices& prices,
                                      const std::function<bool()>& is_over, BalanceResult& plan);

}  // namespace ballast::ganeti
