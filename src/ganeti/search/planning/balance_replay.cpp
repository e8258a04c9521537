// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/planning/balance_replay.hpp"

#include "ballast/ganeti/score/metrics.hpp"

#include "ballast/ganeti/score/sheet.hpp"
#include "ballast/ganeti/search/planning/move_step.hpp"
#include "ballast/ganeti/words/rule_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

namespace ballast::ganeti {

StepReplay::StepReplay(const Cluster& cluster, State start, const Part& part,
                       bool ignore_soft_errors)
    : cluster_(cluster),
      part_(part),
      ignore_soft_errors_(ignore_soft_errors),
      state_(std::move(start)),
      sheet_(cluster, state_, part.nodes) {}

Status StepReplay::broken(std::string_view what) const {
  return fail(Error{fmt::format("step {} ({}) {}", made_, cluster_[last_.instance].name, what),
                    {},
                    Fault::Internal});
}

Status StepReplay::check_score(double score) const {
  if (std::bit_cast<std::uint64_t>(score) == std::bit_cast<std::uint64_t>(last_.score)) return {};
  return broken(fmt::format("results in the score {} instead of {}", score, last_.score));
}

Status StepReplay::make(const BalanceStep& step) {
  ++made_;
  last_ = step;
  if (state_[step.instance] != step.before) return broken("starts from a different placement");
  auto effect = evaluate(cluster_, state_, step.instance, step.move, ignore_soft_errors_);
  if (!effect) return broken(fmt::format("is rejected: {}", text_of(effect.error().reason)));
  if (effect->placement != step.after) return broken("leads to a different placement");
  joined_.before(cluster_, state_, step.instance, step.move.joined);
  apply(state_, step.instance, std::move(*effect));
  if (const auto parted = joined_.after(cluster_, state_))
    return broken(rule_text(cluster_, *parted));
  for (const NodeId node : touched_nodes(step.before, step.after)) sheet_.update(node);
  // The score from scratch is dear where there are many nodes. There the sheet gives it, but for a
  // few of the steps and the last.
  const std::size_t hundreds = part_.nodes.size() / 100;
  const bool is_due = made_ % (1 + std::min<std::size_t>(hundreds * hundreds, 200)) == 0;
  return check_score(is_due ? full_score(cluster_, state_, part_.nodes) : sheet_.total());
}

Status StepReplay::finish() const {
  return made_ == 0 ? Status() : check_score(full_score(cluster_, state_, part_.nodes));
}

Status replay(const Cluster& cluster, const State& state, const Part& part,
              const std::vector<BalanceStep>& steps, bool ignore_soft_errors,
              const StateSeen& seen) {
  StepReplay replayed(cluster, state, part, ignore_soft_errors);
  if (seen) seen(replayed.state(), 0);
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (Status made = replayed.make(steps[i]); !made) return made;
    if (seen) seen(replayed.state(), i + 1);
  }
  return replayed.finish();
}

}  // namespace ballast::ganeti
