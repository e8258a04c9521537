// SPDX-License-Identifier: BSD-2-Clause
#include "broken_rules.hpp"

#include "ballast/ganeti/search/mend/mend.hpp"
#include "ballast/ganeti/words/rule_text.hpp"

namespace ballast::ganeti::cli {

std::vector<std::string> broken_rules(const Cluster& cluster, const State& state,
                                      std::span<const Part> parts) {
  std::vector<std::string> texts;
  if (cluster.rules.empty()) return texts;
  for (const Part& part : parts) {
    for (const Breach& breach : breaches_of(cluster, state, part)) {
      if (breach.rule < 0 || !cluster.rules[breach.rule].price)
        texts.push_back(breach_text(cluster, state, breach));
    }
  }
  return texts;
}

Rebalancing mend_and_rebalance(const Cluster& cluster, const State& state,
                               std::span<const Part> parts, const BalanceOptions& options) {
  if (broken_rules(cluster, state, parts).empty()) return rebalance(cluster, state, parts, options);
  Rebalancing done{state, std::vector<std::vector<BalanceStep>>(parts.size()), 0};
  for (const Part& part : parts) {
    const auto goal = repair_goal(cluster, part, RepairScope::RulesOnly);
    BalanceResult mended = mend(cluster, done.state, part, options, *goal).plan;
    BalanceOptions rest = options;
    if (rest.max_length >= 0) rest.max_length -= std::ssize(mended.steps);
    Rebalancing balanced = rebalance(cluster, mended.state, std::span(&part, 1), rest);
    if (balanced.parts_done == 0) break;
    mended.steps.insert(mended.steps.end(), balanced.steps[0].begin(), balanced.steps[0].end());
    done.state = std::move(balanced.state);
    done.steps[done.parts_done++] = std::move(mended.steps);
  }
  return done;
}

}  // namespace ballast::ganeti::cli
