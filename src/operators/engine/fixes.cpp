// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/fixes.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "operators/engine/disclosure.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <tuple>

namespace ballast::engine {
namespace {

using report::Level;

/// Each component that moves to new nodes can have a block of its own.
constexpr int kMostPrerequisites = 2;
/// A longer list does not help a reader who must act quickly.
constexpr std::size_t kMostFixes = 4;

bool is_accepted(const TriedFix& fix) { return fix.response && fix.level < Level::Unsafe; }

/// A fix that uses up the free capacity of the nodes, or that has a flaw, can leave too little
/// margin for the next edit. Any other fix spares the plans that would show this.
bool may_end_too_tight(const TriedFix& fix) {
  const plan::Totals& totals = fix.response->plan.value().totals;
  const bool takes_more_pods =
      !fix.proposal.set.empty() && totals.added.value_or(0) > totals.removed.value_or(0);
  return takes_more_pods || !fix.flaw.empty();
}

/// Commands have no effect that the engine could plan, unless the database describes it.
bool is_advice(const Proposal& proposal) {
  if (proposal.effect.has_value() || proposal.new_nodes.count > 0) return false;
  return proposal.set.empty() || !proposal.commands.empty();
}

Proposal combined(Proposal first, const Proposal& second) {
  first.text += ", and also " + second.text;
  first.loss = std::max(first.loss, second.loss);
  if (!first.cost.empty() && !second.cost.empty()) first.cost += "; ";
  first.cost += second.cost;
  append_all(first.set, second.set);
  append_all(first.commands, second.commands);
  first.new_nodes.append(second.new_nodes);
  return first;
}

/// The fixes that a block has already come from the same place as the block itself.
std::vector<Proposal> proposals_for(const plan::Blocked& block, const Response& response) {
  std::vector<Proposal> proposals = mapped(block.remedies, [](const plan::Remedy& remedy) {
    return Proposal{.text = remedy.text, .set = remedy.set, .commands = remedy.commands};
  });
  const std::vector<plan::Blocked>& blocks = response.plan.value().blocked;
  for (const Proposal& proposal : response.edit.proposals) {
    const plan::Blocked* meant = proposal.block.empty()
                                     ? &blocks.front()
                                     : find_by(blocks, proposal.block, &plan::Blocked::code);
    if (meant == &block && !proposal.has_stages()) proposals.push_back(proposal);
  }
  return proposals;
}

/// The gravest failure for which the fix is to blame, or that rejects its plan. Null if it has
/// none.
const report::Check* flaw_of(const report::Review& with_fix, const report::Review& without) {
  return find_where(with_fix.by_cause, [&](const report::Check& check) {
    if (with_fix.level < Level::Caution || report::check_level(check) != with_fix.level)
      return false;
    return with_fix.level > Level::Caution ||
           !contains(without.by_cause, check.cause, &report::Check::cause);
  });
}

/// More nodes, a missing object or a repair do no harm. They can only reveal a problem of the edit
/// that the block has hidden.
bool only_reveals(const Proposal& proposal) {
  return proposal.set.empty() &&
         (proposal.new_nodes.count > 0 || proposal.loss == plan::Loss::None);
}

bool is_inherited(const report::Check& check) { return check.is_preexisting || check.is_worsened; }

/// Whether the plan with a fix has a danger or a block that the plan without it lacks.
bool adds_rejection(const plan::Plan& fixed, const report::Review& with_fix,
                    const report::Review& without) {
  const auto is_known = [&](std::string_view cause) {
    return contains(without.by_cause, cause, &report::Check::cause);
  };
  const auto is_new_danger = [&](const report::Check& check) {
    return report::check_level(check) == Level::Unsafe && !is_inherited(check) &&
           !is_known(check.cause);
  };
  return std::ranges::any_of(with_fix.by_cause, is_new_danger) ||
         !std::ranges::all_of(fixed.blocked, is_known, &plan::Blocked::code);
}

struct FixSearch {
  const Planner& planner;
  std::function<bool(const Proposal&)> admits = [](const Proposal&) { return true; };
  bool wants_only_one = false;
  FixList list = FixList::Advice;

  /// The fixes that are worth printing, in the order of the proposals.
  [[nodiscard]] std::vector<TriedFix> fixes(const Query& query, const plan::Blocked& block,
                                            const Response& rejected, int depth = 0) const {
    const report::Review review = report::review_of(rejected.plan.value());
    std::vector<TriedFix> tried;
    const auto is_superseded = [&](const Proposal& proposal) {
      return std::ranges::any_of(tried, [&](const TriedFix& fix) {
        return is_accepted(fix) && (wants_only_one || fix.proposal.loss <= proposal.yields_to);
      });
    };
    for (const Proposal& proposal : proposals_for(block, rejected)) {
      if (!admits(proposal) || is_superseded(proposal)) continue;
      if (is_advice(proposal)) {
        tried.push_back({proposal});
      } else if (auto fix = weakest(query, proposal, review); fix && gets_past(block, *fix)) {
        tried.push_back(std::move(*fix));
      }
    }

    TriedFix* further = find_by(tried, Level::Blocked, &TriedFix::level);
    if (further != nullptr && depth < kMostPrerequisites &&
        std::ranges::none_of(tried, is_accepted)) {
      // A program may apply the assignments of a fix, so these must be all that it needs.
      const FixSearch search{planner, [&](const Proposal& next) {
                               return admits(next) &&
                                      next.set.empty() == further->proposal.set.empty();
                             }};
      if (auto second = search.first_accepted(query.with_fix(further->proposal), depth + 1)) {
        second->proposal = combined(further->proposal, second->proposal);
        *further = std::move(*second);
      }
    }

    // If only a repair of the failed cluster would pass, a dangerous fix can be all that is left.
    const auto is_accepted_change = [](const TriedFix& fix) {
      return is_accepted(fix) && !fix.proposal.effect.has_value();
    };
    const bool has_accepted = std::ranges::any_of(tried, is_accepted);
    const bool needs_last_resort = has_accepted &&
                                   std::ranges::none_of(tried, is_accepted_change) &&
                                   std::ranges::any_of(review.by_cause, is_inherited);
    return filtered(tried, [&](const TriedFix& fix) {
      if (fix.is_to_blame && !needs_last_resort && list == FixList::Advice) return false;
      return is_accepted(fix) || !has_accepted ||
             (fix.level < Level::Blocked && !fix.proposal.yields_to);
    });
  }

  [[nodiscard]] std::optional<TriedFix> first_accepted(const Query& query, int depth = 0) const {
    // A trial makes no proposals, because some of them take many simulations.
    Query asked = query.as_trial();
    asked.request.wants_proposals = true;
    const Answer rejected = planner(asked);
    if (!rejected || rejected->plan.value().blocked.empty()) return std::nullopt;

    const FixSearch search{planner, admits, true};
    auto found = search.fixes(query, rejected->plan->blocked.front(), *rejected, depth);
    TriedFix* accepted = find_where(found, is_accepted);
    return accepted == nullptr ? std::nullopt : std::optional(std::move(*accepted));
  }

  /// None if the assignments are not valid.
  [[nodiscard]] std::optional<TriedFix> planned(const Query& query, Proposal proposal,
                                                const report::Review& without) const {
    Answer answer = planner(query.with_fix(proposal));
    if (!answer) return std::nullopt;
    proposal.stronger.clear();
    TriedFix fix{std::move(proposal), std::make_shared<Response>(std::move(*answer))};

    const report::Review review = report::review_of(fix.response->plan.value());
    if (const report::Check* flaw = flaw_of(review, without)) {
      fix.flaw = flaw->moment.empty() ? flaw->text : flaw->moment;
      fix.flaw_code = flaw->cause;
    }
    fix.is_to_blame =
        !only_reveals(fix.proposal) && adds_rejection(*fix.response->plan, review, without);
    if (review.level >= Level::Unsafe || !fix.flaw.empty()) fix.level = review.level;
    return fix;
  }

  /// The smallest number that gets the best verdict. The numbers double until one has no flaw,
  /// because a large number can fail for another reason than a small one.
  [[nodiscard]] std::optional<TriedFix> weakest(const Query& query, const Proposal& proposal,
                                                const report::Review& without) const {
    std::optional<TriedFix> best = planned(query, proposal, without);
    if (!best) return best;

    // The number that is sought is in stronger[low] to stronger[high].
    const std::vector<Proposal>& stronger = proposal.stronger;
    std::size_t low = 0;
    std::size_t high = 0;
    for (std::size_t next = 0; next < stronger.size() && best->level > Level::Safe;) {
      const std::size_t index = std::min(2 * next, stronger.size() - 1);
      if (auto fix = planned(query, stronger[index], without); fix && fix->level < best->level) {
        best = std::move(fix);
        low = next;
        high = index;
      }
      next = index + 1;
    }

    while (low < high) {
      const std::size_t middle = (low + high) / 2;
      if (auto fix = planned(query, stronger[middle], without); fix && fix->level <= best->level) {
        best = std::move(fix);
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return best;
  }

  /// To be stuck at another pod of the same group is no progress.
  static bool gets_past(const plan::Blocked& block, const TriedFix& fix) {
    return std::ranges::none_of(fix.response->plan.value().blocked, [&](const auto& later) {
      return later.code == block.code && later.subject.group == block.subject.group;
    });
  }
};

plan::Remedy remedy_of(const TriedFix& fix) {
  const Proposal& proposal = fix.proposal;
  plan::Remedy remedy{proposal.text, proposal.set, proposal.commands};
  if (is_accepted(fix) && !fix.response->edit.follow_up.set.empty()) {
    const Proposal& follow_up = fix.response->edit.follow_up;
    remedy.text += fmt::format("; afterwards, {} ({})", follow_up.text,
                               stage_options({.sets = follow_up.set}));
  }
  if (!proposal.cost.empty()) remedy.text += "; cost: " + proposal.cost;

  if (fix.level == Level::Blocked) {
    const std::vector<plan::Blocked>& blocks = fix.response->plan.value().blocked;
    remedy.blocked_by = blocks.empty() ? fix.flaw_code : blocks.front().code;
    remedy.text += fmt::format(" (then blocked by {})", report::explained_code(remedy.blocked_by));
  } else if (!fix.flaw.empty()) {
    remedy.text += fmt::format("; {}: {}", report::verdict_label(fix.level), fix.flaw);
  }
  return remedy;
}

void prove_spread_rules(const Query& query, const Planner& planner, Response& response) {
  const operators::SpreadAdvice& advice = response.edit.spread;
  plan::Warning* warning =
      find_by(response.plan.value().warnings, operators::kSchedulerChoice, &plan::Warning::code);
  if (warning == nullptr || advice.rules.empty() || !query.request.asks<Edit>()) return;

  Query edit = query;
  if (advice.is_own_stage) {
    const Query first = query.without_edit().with_edit({.sets = advice.rules}).as_trial(true);
    const Answer rolled_out = planner(first);
    if (!rolled_out || !rolled_out->state) return;
    Assignments assignments = query.inputs.capture ? query.inputs.capture->sets : Assignments();
    append_all(assignments, query.request.selection.sets);
    edit = first.after(*rolled_out)
               .with_edit({query.inputs.desired, assignments, query.request.peer_sets});
  }

  // A trial might omit the other placements, which are the question here.
  edit = edit.as_trial().with_fix({.set = advice.rules});
  edit.request.is_trial = false;
  const Answer tried = planner(edit);
  if (!tried || report::is_rejected(tried->plan.value()) ||
      contains(tried->plan->warnings, warning->code, &plan::Warning::code))
    return;
  warning->text += fmt::format(". To spread the pods, {}: {}",
                               advice.is_own_stage ? "first roll out this edit alone" : "add",
                               Disclosure(query).allows(advice.rules)
                                   ? stage_options({.sets = advice.rules})
                                   : "the assignments that --show-values prints");
}

}  // namespace

std::optional<plan::Loss> add_fixes(const Query& query, const Planner& planner, Response& response,
                                    FixList list) {
  const auto rank_of = [](const TriedFix& fix) {
    return std::tuple(std::max(fix.level, Level::Caution), fix.proposal.loss);
  };
  std::optional<plan::Loss> least;
  for (plan::Blocked& block : response.plan.value().blocked) {
    std::vector<TriedFix> fixes =
        FixSearch{.planner = planner, .list = list}.fixes(query.as_trial(), block, response);
    std::erase_if(fixes, [&](const TriedFix& fix) {
      return list == FixList::Advice && is_accepted(fix) && may_end_too_tight(fix) &&
             blocks_later_edit(query, query.with_fix(fix.proposal), response.edit, planner);
    });
    std::ranges::stable_sort(fixes, {}, rank_of);
    block.remedies.clear();
    for (const TriedFix& fix : fixes) {
      if (block.remedies.size() < kMostFixes) append_once(block.remedies, remedy_of(fix));
      if (fix.response && fix.level < Level::Caution)
        least = std::min(least.value_or(plan::Loss::Data), fix.proposal.loss);
    }
  }

  prove_spread_rules(query, planner, response);
  return least;
}

bool blocks_later_edit(const Query& start, const Query& last_stage, const EditFacts& facts,
                       const Planner& planner) {
  if (facts.later_edit.empty() || !start.request.asks_new_edit()) return false;
  const auto rejects_it = [&](const Query& state) {
    const Answer answer = planner(state.with_edit({.sets = facts.later_edit}).as_trial());
    return answer && report::is_rejected(answer->plan.value());
  };
  const Answer last = planner(last_stage.as_trial(true));
  return last && last->state && rejects_it(last_stage.after(*last)) &&
         !rejects_it(start.without_edit());
}

std::optional<TriedFix> prerequisite_of(const Query& stage, const Planner& planner,
                                        const std::function<bool(const Proposal&)>& admits) {
  return FixSearch{planner, admits}.first_accepted(stage);
}

}  // namespace ballast::engine
