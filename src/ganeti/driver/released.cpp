// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/optimizer/rebalance.hpp"

namespace ballast::ganeti::cli {

std::vector<ballast::cli::Option> search_options(SearchWish& wish) {
  return tool_options("hbal", hbal_search_table(wish));
}

OrExit<FoundPlan> find_plan(const Snapshot& snapshot, const Part& part,
                            const HbalSettings& settings, const SearchWish& wish, Output& output) {
  return find_plan_after({}, snapshot, part, settings, wish, output);
}

FoundPlan repair_plan(const Snapshot& snapshot, const Part& part, const HbalSettings& settings) {
  return plan_for(aim::Repair{}, snapshot, part, settings);
}

FoundPlan relief_plan(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                      const Thresholds& thresholds) {
  return plan_for(aim::Relief{thresholds}, snapshot, part, settings);
}

BalanceResult mended_rules(const Snapshot& snapshot, const Part& part,
                           const HbalSettings& settings) {
  const Cluster& cluster = snapshot.cluster;
  return rule_fixes(
      {cluster, snapshot.state, part, settings.balance, budget_of(cluster, settings.balance)});
}

}  // namespace ballast::ganeti::cli
