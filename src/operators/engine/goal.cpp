// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/goal.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <limits>

#include <fmt/format.h>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "operators/plan/wave.hpp"
#include "plan/changes.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::operators {
namespace {

constexpr const char* kGoalUnreached = "B-GOAL-UNREACHED";
constexpr const char* kGoalNodes = "B-GOAL-NODES";
constexpr const char* kGoalPlacement = "W-GOAL-PLACEMENT";

constexpr std::int64_t kMostHosts = 3;
constexpr std::int64_t kMostNewPods = 1000;
constexpr double kMostGrowth = 100;
/// A quorum needs three zones to survive the loss of one.
constexpr std::size_t kQuorumZones = 3;

/// More pods than any goal needs, even if the disks are full now.
std::int64_t ample_pods(const Goal& goal, std::int64_t pods) {
  return std::lround(std::min<double>(
      kMostNewPods, 6 + 2 * static_cast<double>(pods) * std::max(1.0, goal.growth)));
}

/// The lowest number up to `top` for which `holds` is true; `top + 1` if there is none. Where pods
/// land can make a few more of them worse, so the first numbers are tried one by one.
std::int64_t lowest_that(std::int64_t top, const std::function<bool(std::int64_t)>& holds) {
  constexpr std::int64_t kOneByOne = 6;
  std::int64_t fails = -1;
  std::int64_t high = 0;
  while (!holds(high)) {
    if (high >= top) return top + 1;
    fails = high;
    high = std::min(top, high < kOneByOne ? high + 1 : 2 * high);
  }
  while (high - fails > 1) {
    const std::int64_t middle = (fails + high) / 2;
    (holds(middle) ? high : fails) = middle;
  }
  return high;
}

/// A new pod and a data volume cost 1 each, and a restart a quarter. Of two edits that cost the
/// same, the shorter one wins.
double edit_cost(const GoalChoice& choice, std::int64_t created, std::int64_t restarted) {
  return static_cast<double>(created) + choice.volumes + static_cast<double>(restarted) / 4 +
         static_cast<double>(choice.set.size() + choice.settings.size()) / 1000;
}

std::string goal_words(const Goal& goal) {
  std::vector<std::string> parts;
  if (goal.survives_zone) parts.emplace_back("survive the loss of an availability zone");
  if (goal.hosts > 0) parts.push_back("survive the loss of " + counted(goal.hosts, "host"));
  if (goal.growth > 0) parts.push_back(fmt::format("hold {} times the data", goal.growth));
  return report::joined_with_and(parts);
}

plan::Blocked goal_block(const char* code, std::string text, std::string fix) {
  plan::Blocked block = block_with_fix(code, std::move(text), std::move(fix));
  block.gate = report::kGoalGate;
  return block;
}

class GoalSearch {
 public:
  GoalSearch(const Goal& goal, const GoalSpace& space, const kube::Machine& model,
             engine::WorkBudget* budget)
      : goal_(goal), space_(space), model_(model), budget_(budget) {
    const GoalTrial unedited = space.simulate({}, {}, 0);
    start_ = unedited.components;
    if (!start_.empty()) passed_.push_back({{}, {}, start_, 0, unedited.other_placements});
  }

  GoalAnswer run() {
    if (space_.now.is_degraded && (goal_.survives_zone || goal_.hosts > 0))
      return unreached("the database has a failure now, which no edit for a goal repairs",
                       "repair what status reports");
    kube::NodesByZone nodes;
    for (const kube::Machine& node : space_.objects.nodes)
      nodes[kube::availability_zone(node.labels)];
    if (!kube::availability_zone(model_.labels).empty()) nodes.erase("");
    if (const auto found = search(nodes)) return answer(*found, {}, found->set);

    for (int number = 1; goal_.survives_zone && nodes.size() < kQuorumZones; ++number)
      nodes[fmt::format("new-zone-{}", number)];
    for (auto& zone : nodes) zone.second = ample_pods(goal_, std::ssize(space_.data_nodes));
    if (const auto found = search(nodes))
      return answer(*found, fewest_nodes(*found, nodes), found->set);
    const char* extent =
        budget_->has_refused() ? " within the limit of the search" : ", even with more nodes";
    return unreached(fmt::format("no edit was found that reaches the goal without a danger{}{}",
                                 extent, obstacle()),
                     "try edits of your own with --set; " + space_.limits);
  }

  /// What the desired state lacks of the saved settings and nodes. None if it misses the goal even
  /// with them.
  std::optional<GoalAnswer> confirm(GoalChoice settings, const kube::NodesByZone& saved_nodes,
                                    const std::vector<std::string>& saved_set) {
    assert(settings.set.empty());
    // The nodes may have been needed only to avoid a danger.
    is_edit_given_ = !saved_nodes.empty();
    if (is_edit_given_) passed_.clear();

    kube::NodesByZone nodes;
    const auto is_reached = [&](const GoalChoice& choice) {
      return rate(choice, new_nodes(nodes), SIZE_MAX).cost.has_value();
    };
    if (!saved_nodes.empty() && !is_reached(settings)) {
      nodes = saved_nodes;
      if (!is_reached(settings)) return std::nullopt;
      for (auto& zone : nodes) shrink(settings, {&zone.second}, nodes);
      std::erase_if(nodes, [](const auto& zone) { return zone.second == 0; });
    }

    if (is_reached({})) settings = {};
    if (!is_reached(settings)) return std::nullopt;
    return answer(settings, nodes, saved_set);
  }

 private:
  struct Rating {
    std::optional<double> cost{};  ///< none unless the edit reaches the goal without a danger
    bool lacks_nodes = false;
    bool lacks_space = false;
  };

  /// An edit that has passed, and on which the searches for the later components build.
  struct Passed {
    GoalChoice choice;
    std::vector<std::string> new_nodes;
    std::vector<Resilience> components;
    double cost = 0;
    std::function<std::vector<kube::OtherPlacement>()> other_placements{};
    /// The components with each of those, once they have been simulated.
    std::vector<std::vector<Resilience>> others{};
  };

  [[nodiscard]] kube::SchedulingState new_nodes(const kube::NodesByZone& nodes) const {
    return kube::nodes_like(model_, space_.objects, nodes);
  }

  [[nodiscard]] bool is_enough(const Resilience& end, const Resilience& start) const {
    if (end.hosts.value_or(0) < std::max(goal_.hosts, start.hosts.value_or(0))) return false;
    if ((goal_.survives_zone || start.survives_zone_loss() == true) &&
        end.survives_zone_loss() != true)
      return false;
    if (!end.headroom) return !start.headroom;
    // More replicas, or other places for them, must not overfill the disks.
    const double fit = start.headroom ? std::min(1.0, start.headroom->intact) : 1;
    return end.growth_factor() >= goal_.growth && end.headroom->intact >= fit;
  }

  /// Only the first `count` components must reach the goal.
  [[nodiscard]] bool reaches_goal(const std::vector<Resilience>& components,
                                  std::size_t count) const {
    if (goal_.growth > 0 && !weakest_of(components).headroom) return false;
    for (std::size_t i = 0; i < std::min(count, components.size()); ++i) {
      if (!is_enough(components[i], i < start_.size() ? start_[i] : Resilience())) return false;
    }
    return true;
  }

  [[nodiscard]] bool ends_zone_survival(const std::vector<Resilience>& components) const {
    for (std::size_t i = 0; i < std::min(components.size(), start_.size()); ++i) {
      if (start_[i].survives_zone_loss() == true && components[i].survives_zone_loss() != true)
        return true;
    }
    return false;
  }

  [[nodiscard]] Passed* find_passed(const GoalChoice& choice, const kube::SchedulingState& added) {
    const auto names = mapped(added.nodes, &kube::Machine::name);
    return find_where(passed_, [&](const Passed& known) {
      return known.choice.set == choice.set && known.choice.settings == choice.settings &&
             known.new_nodes == names;
    });
  }

  /// None if the plan has a danger.
  std::optional<double> cost_of(const GoalChoice& choice, const GoalTrial& trial) {
    // Without an edit, a danger is none of the search's making, and a later component may end it.
    if (choice.set.empty() && !is_edit_given_) return edit_cost(choice, 0, 0);

    const plan::Plan plan = trial.plan();
    if (report::review_of(plan).level >= report::Level::Unsafe) {
      if (!rejected_) rejected_ = trial.plan;
      return std::nullopt;
    }
    const plan::Totals& totals = plan.totals;
    return edit_cost(choice, totals.added.value_or(0),
                     std::max(totals.restarted, totals.recreated).value_or(0));
  }

  /// An estimate makes no plan, so it assumes that the edit has no danger and restarts no pod.
  Rating rate(const GoalChoice& choice, const kube::SchedulingState& added, std::size_t count,
              bool is_estimate = false) {
    if (const Passed* passed = find_passed(choice, added))
      return reaches_goal(passed->components, count) ? Rating{passed->cost} : Rating();

    if (budget_ != nullptr) {
      if (!budget_->allows_trial()) return {};
      // A trial of a goal mostly ends before its plan, which is the larger part of the work.
      const std::size_t pods = space_.data_nodes.size();
      budget_->charge((pods + static_cast<std::size_t>(choice.pods)) / 2, pods);
    }
    const GoalTrial trial = space_.simulate(choice, added, 0);
    if (trial.components.empty()) {
      if (!rejected_ && !trial.lacks_nodes) rejected_ = trial.plan;
      return {.lacks_nodes = trial.lacks_nodes};
    }
    if (!reaches_goal(trial.components, count)) {
      const bool lacks_space =
          weakest_of(trial.components).growth_factor().value_or(goal_.growth) < goal_.growth;
      loses_zone_ |= !lacks_space && ends_zone_survival(trial.components);
      return {.lacks_space = lacks_space};
    }

    if (is_estimate) return {edit_cost(choice, choice.pods, 0)};
    const std::optional<double> cost = cost_of(choice, trial);
    if (cost)
      passed_.push_back({choice, mapped(added.nodes, &kube::Machine::name), trial.components, *cost,
                         trial.other_placements});
    return {cost};
  }

  std::optional<GoalChoice> cheapest(const std::vector<Ladder>& ladders, const GoalChoice& earlier,
                                     const kube::SchedulingState& added, std::size_t count) {
    if (rate(earlier, added, count).cost) return earlier;

    // More space seldom needs a restart. If the lowest estimate proves right, no edit is cheaper.
    if (!goal_.survives_zone && goal_.hosts == 0) {
      auto choice = climb(ladders, earlier, added, count, true);
      if (!choice || rate(*choice, added, count).cost == edit_cost(*choice, choice->pods, 0))
        return choice;
    }
    return climb(ladders, earlier, added, count, false);
  }

  std::optional<GoalChoice> climb(const std::vector<Ladder>& ladders, const GoalChoice& earlier,
                                  const kube::SchedulingState& added, std::size_t count,
                                  bool is_estimate) {
    std::optional<GoalChoice> best;
    double least = std::numeric_limits<double>::infinity();
    for (const Ladder& ladder : ladders) {
      const auto choice_at = [&](std::int64_t rung) {
        GoalChoice choice = earlier;
        choice.add(ladder.rung(rung));
        return choice;
      };
      const auto is_too_costly = [&](std::int64_t rung) {
        const GoalChoice choice = choice_at(rung);
        return edit_cost(choice, choice.pods, 0) >= least;
      };

      // One trial at either end of the useful rungs can rule out all of them.
      const std::int64_t first = lowest_that(ladder.top, [&](std::int64_t rung) {
        return ladder.rung(rung).volumes >= ladder.least_volumes;
      });
      const std::int64_t last = lowest_that(ladder.top, is_too_costly) - 1;
      if (first > last) continue;
      if (ladder.only_grows_volumes) {
        if (best && rate(choice_at(last), added, count, true).lacks_space) continue;
      } else if (first > 0 && rate(choice_at(first), added, count, true).lacks_nodes) {
        continue;
      }

      const std::int64_t offset = ladder.only_grows_volumes ? first : 0;
      lowest_that(ladder.top - offset, [&](std::int64_t step) {
        const std::int64_t rung = offset + step;
        if (rung < first) return false;
        if (is_too_costly(rung)) return true;
        const Rating rating = rate(choice_at(rung), added, count, is_estimate);
        if (rating.cost && *rating.cost < least)
          std::tie(least, best) = std::pair(*rating.cost, choice_at(rung));
        return rating.cost || rating.lacks_nodes;
      });
    }
    return best;
  }

  /// Whether a plausible placement misses the goal in the first `count` components. The edit must
  /// have passed.
  bool may_miss(const GoalChoice& choice, const kube::SchedulingState& added, std::size_t count) {
    Passed* passed = find_passed(choice, added);
    assert(passed != nullptr);
    const auto misses = [&](const std::vector<Resilience>& components) {
      return components.empty() || !reaches_goal(components, count);
    };
    if (const auto placements = std::exchange(passed->other_placements, nullptr)) {
      for (const kube::OtherPlacement& other : placements()) {
        passed->others.push_back(space_.simulate(choice, added, other.strategy).components);
        // Later calls ask about at least these components.
        if (misses(passed->others.back())) break;
      }
    }
    return std::ranges::any_of(passed->others, misses);
  }

  /// Adds the rules for the last of `count` components, if it needs them and they help.
  void add_spread(GoalChoice& choice, const kube::SchedulingState& added, std::size_t count) {
    if (choice.spread_sets.empty() && count <= space_.spread_rules.size())
      choice.offer_rules(space_.spread_rules[count - 1]);
    const auto sets = std::exchange(choice.spread_sets, {});
    if (sets.empty() || !may_miss(choice, added, count)) return;
    for (const std::vector<std::string>& set : sets) {
      GoalChoice spread = choice;
      spread.set = set;
      if (!rate(spread, added, count).cost || may_miss(spread, added, count)) continue;
      choice = std::move(spread);
      return;
    }
  }

  std::optional<GoalChoice> search(const kube::NodesByZone& nodes) {
    const kube::SchedulingState added = new_nodes(nodes);
    std::optional<GoalChoice> choice = GoalChoice();
    std::size_t count = 0;
    rejected_ = nullptr;
    loses_zone_ = false;
    for (const auto& ladders :
         space_.ladders(mapped(nodes, [](const auto& one) { return one.first; }))) {
      if (choice) choice = cheapest(ladders, *choice, added, ++count);
      if (choice) add_spread(*choice, added, count);
    }
    return choice;
  }

  /// Lowers some equal counts of `nodes` together, for as long as the edit works.
  void shrink(const GoalChoice& choice, const std::vector<std::int64_t*>& counts,
              const kube::NodesByZone& nodes) {
    const auto assign = [&](std::int64_t count) {
      for (std::int64_t* one : counts) *one = count;
    };
    const std::int64_t enough = *counts.front();
    assign(lowest_that(enough, [&](std::int64_t count) {
      assign(count);
      return count == enough || rate(choice, new_nodes(nodes), SIZE_MAX).cost;
    }));
  }

  /// The edit must work with `nodes`. The zones shrink together first, so that they stay even.
  kube::NodesByZone fewest_nodes(const GoalChoice& choice, kube::NodesByZone nodes) {
    std::vector<std::int64_t*> all;
    for (auto& zone : nodes) all.push_back(&zone.second);
    shrink(choice, all, nodes);
    for (std::int64_t* one : all) shrink(choice, {one}, nodes);
    std::erase_if(nodes, [](const auto& zone) { return zone.second == 0; });
    return nodes;
  }

  [[nodiscard]] std::string obstacle() const {
    if (rejected_)
      return ". One that was tried gets the verdict " + report::short_verdict(rejected_());
    return loses_zone_ ? ". After one that was tried, the data no longer survives the loss of an "
                         "availability zone, as it does now"
                       : "";
  }

  [[nodiscard]] GoalAnswer unreached(std::string cause, std::string fix) const {
    return {.edit = {goal_words(goal_) + "."},
            .block = goal_block(kGoalUnreached, std::move(cause), std::move(fix)),
            .aim = goal_words(goal_)};
  }

  [[nodiscard]] GoalAnswer answer(const GoalChoice& choice, const kube::NodesByZone& nodes,
                                  const std::vector<std::string>& shown_set) {
    GoalAnswer found{{"", shown_set}, new_nodes(nodes)};
    for (const auto& [name, value] : choice.settings)
      found.edit.commands.push_back(
          fmt::format("{} {} {}", space_.setting_command, name, shell_word(value)));
    const Passed* passed = find_passed(choice, found.added);
    found.may_be_missed = passed == nullptr || may_miss(choice, found.added, SIZE_MAX);
    const Resilience end =
        weakest_of(passed != nullptr ? passed->components
                                     : space_.simulate(choice, found.added, 0).components);
    const std::string result =
        goal_.growth > 0 ? growth_text(end) : "the database survives " + survival_text(end);
    found.edit.text =
        shown_set.empty() && choice.settings.empty()
            ? fmt::format("{}. That needs no further edit: {}.", goal_words(goal_), result)
            : fmt::format("{}. With this change, {}:", goal_words(goal_), result);
    found.aim = goal_words(goal_);
    // The aim already has the factor, unless the edit achieves more.
    if (goal_.growth > 0 && end.growth_factor() != goal_.growth) found.growth = result;
    if (nodes.empty()) return found;
    found.edit.nodes = ValueMap(nodes.begin(), nodes.end());
    found.edit.model_node = model_.name;
    found.block =
        goal_block(kGoalNodes,
                   "the goal needs more nodes, so first add " + kube::new_nodes_text(model_, nodes),
                   "add them, and plan again. The steps below assume that they are there");
    return found;
  }

  const Goal& goal_;
  const GoalSpace& space_;
  const kube::Machine& model_;
  engine::WorkBudget* budget_;     ///< null if a saved edit is only confirmed
  std::vector<Resilience> start_;  ///< without an edit; empty if the operator is blocked then
  std::function<plan::Plan()> rejected_;
  bool loses_zone_ = false;  ///< after a tried edit that has enough space
  std::vector<Passed> passed_;
  bool is_edit_given_ = false;  ///< a danger of the desired state itself counts too
};

/// The node that new ones copy. Fails if the inputs do not show whether the goal is reached.
Result<const kube::Machine*> model_node(const Goal& goal, const GoalSpace& space) {
  const kube::Machine* model = find_where(space.objects.nodes, [&](const kube::Machine& node) {
    return contains(space.data_nodes, node.name);
  });
  const Resilience& now = space.now;
  if (model == nullptr || !now.hosts || !now.headroom) {
    return fail(
        "a goal needs the pods, their nodes and the status of the database with its sizes, and for "
        "TiDB also PD's configuration and placement rules; give all of them, or run kubectl "
        "ballast with the permission to exec");
  }
  if (goal.survives_zone && !now.zone_loss)
    return fail(fmt::format("the zones of some pods are not known; give each node the label {}",
                            kube::kZoneLabel));
  return model;
}

/// The plan still has the headline of the ordinary edit.
std::string goal_headline(const GoalAnswer& answer, const plan::Plan& plan) {
  const std::string cluster = plan::cluster_label(plan);
  const plan::GoalEdit& edit = answer.edit;
  if (answer.aim.empty())
    return plan.steps.empty() && plan.result != plan::Outcome::NoChange
               ? fmt::format("{} does not meet the goal yet: {}", cluster, edit.text)
               : fmt::format("{} Goal: {}", plan.headline, edit.text);
  if (answer.block && answer.block->code == kGoalUnreached)
    return fmt::format("No edit was found that lets {} {}.", cluster, answer.aim);

  const std::string growth = answer.growth.empty() ? "" : " " + capitalized(answer.growth) + ".";
  if (edit.set.empty() && edit.commands.empty() && !answer.block) {
    // Scripts search for the words with which each planner starts such a headline.
    if (report::review_of(plan).level == report::Level::Unchanged)
      return fmt::format("{}: {} can already {}.{}",
                         plan.system == plan::System::Tidb ? "No changes" : "nothing to do",
                         cluster, answer.aim, growth);
    return fmt::format("{} No further edit is needed to {}.{}", plan.headline, answer.aim, growth);
  }

  const bool has_edit = !edit.set.empty() || !edit.commands.empty();
  const char* need = "the edit below";
  if (answer.block) need = has_edit ? "more nodes and the edit below" : "more nodes";
  const std::string notice = plan::incomplete_notice(plan);
  return fmt::format("{}{}To {}, {} needs {}.{}", notice, notice.empty() ? "" : " ", answer.aim,
                     cluster, need,
                     answer.growth.empty() ? "" : " Afterwards, " + answer.growth + ".");
}

/// Each command ends with the name and the value of its setting.
GoalChoice saved_settings(const plan::GoalEdit& edit) {
  GoalChoice choice;
  for (const std::string& command : edit.commands) {
    const auto words = split(command, ' ');
    if (words.size() >= 2) choice.settings.emplace(words[words.size() - 2], words.back());
  }
  return choice;
}

/// Anyone can edit a plan file, so the numbers are limited to those that a search can give.
kube::NodesByZone saved_nodes(const plan::GoalEdit& edit) {
  kube::NodesByZone nodes;
  if (const auto* zones = edit.nodes.get<ValueMap>()) {
    for (const auto& [zone, count] : *zones)
      nodes[zone] = std::clamp<std::int64_t>(report::number_in(count), 0, kMostNewPods);
  }
  return nodes;
}

}  // namespace

Result<Goal> parse_goal(const std::vector<std::string>& words) {
  Goal goal;
  for (const std::string_view word : words) {
    const std::string_view value = word.substr(word.find('=') + 1);
    const std::int64_t hosts =
        word.starts_with("hosts=") ? parse_number<std::int64_t>(value).value_or(0) : 0;
    const double growth = word.starts_with("data=") ? parse_number<double>(value).value_or(0) : 0;
    const bool is_valid = word == "zone" || (hosts >= 1 && hosts <= kMostHosts) ||
                          (growth >= 1 && growth <= kMostGrowth);
    if (!is_valid) {
      return fail(
          fmt::format("{}: expected zone, hosts=N with N from 1 to {}, or data=FACTOR with a "
                      "factor from 1 to {}",
                      quoted(word), kMostHosts, kMostGrowth));
    }
    goal = {goal.survives_zone || word == "zone", std::max(goal.hosts, hosts),
            std::max(goal.growth, growth)};
  }
  return goal;
}

void GoalChoice::offer_rules(const std::vector<std::string>& rules) {
  if (rules.empty()) return;
  spread_sets.push_back(spread_sets.empty() ? set : spread_sets.back());
  append_all(spread_sets.back(), rules);
}

void GoalChoice::add(const GoalChoice& other) {
  assert(spread_sets.empty() || other.spread_sets.empty());
  for (auto& spread : spread_sets) append_all(spread, other.set);
  for (const auto& spread : other.spread_sets) append_all(spread_sets.emplace_back(set), spread);
  append_all(set, other.set);
  settings.insert(other.settings.begin(), other.settings.end());
  pods += other.pods;
  volumes += other.volumes;
}

std::vector<Ladder> storage_ladders(
    const Goal& goal, std::int64_t pods, std::int64_t volume_bytes,
    const std::function<GoalChoice(std::int64_t, std::int64_t)>& choice) {
  const auto priced = [=](std::int64_t more, std::int64_t tenths) {
    GoalChoice one = choice(more, tenths);
    one.volumes = static_cast<double>(more) + static_cast<double>((pods + more) * tenths) / 10;
    return one;
  };
  std::vector<Ladder> ladders{
      {ample_pods(goal, pods), [=](std::int64_t more) { return priced(more, 0); }}};
  // The replicas of a larger volume take too long to restore.
  constexpr std::int64_t kLargestVolume = std::int64_t{4} << 40;
  const std::int64_t top =
      volume_bytes > 0 ? std::min(10 * kLargestVolume / volume_bytes - 11, 10 * ample_pods(goal, 1))
                       : -1;
  // With few pods, the loss of one takes much of the space, so a few more pay for themselves.
  constexpr std::int64_t kFewPods = 6;
  for (std::int64_t more = 0; top >= 0 && more <= kFewPods; ++more)
    ladders.push_back({.top = top,
                       .rung = [=](std::int64_t rung) { return priced(more, rung + 1); },
                       .only_grows_volumes = true});
  return ladders;
}

std::string grown_volume(std::int64_t bytes, std::int64_t tenths) {
  constexpr std::int64_t kTenGib = std::int64_t{10} << 30;
  return fmt::format("{}Gi", (bytes * (10 + tenths) + kTenGib - 1) / kTenGib);
}

void GoalAnswer::add_to(plan::Plan& plan) const {
  plan.goal = edit;
  if (is_missed)
    plan.warnings.push_back({"W-GOAL-MISSED",
                             plan::Severity::Warning,
                             "the saved edit no longer reaches its goal; plan again with --goal",
                             {},
                             {}});
  if (may_be_missed && !plan.steps.empty())
    plan.warnings.push_back({kGoalPlacement,
                             plan::Severity::Warning,
                             "the scheduler can place the pods so that they miss the goal; confirm "
                             "it with status afterwards",
                             {},
                             {}});
  else if (plan.totals.added > 0)
    plan.assumptions.push_back(
        {"A-GOAL-PLACEMENT",
         "the new pods are spread as planned; check the goal with the status command afterwards"});
  if (!edit.commands.empty())
    plan.warnings.push_back(
        {"W-GOAL-COMMANDS",
         plan::Severity::Warning,
         "the commands change settings that are stored in the database, not in the manifest",
         {},
         {}});
  if (block) plan.blocked.insert(plan.blocked.begin(), *block);
  if (block || !edit.commands.empty() || is_missed)
    plan.result = plan.blocked.empty() ? plan::Outcome::Changes : plan::Outcome::Blocked;
  plan.headline = goal_headline(*this, plan);
}

Result<GoalAnswer> search_goal(const Goal& goal, const GoalSpace& space,
                               engine::WorkBudget& budget) {
  return model_node(goal, space).transform([&](const kube::Machine* model) {
    return GoalSearch(goal, space, *model, &budget).run();
  });
}

GoalAnswer confirm_goal(const Goal& goal, const GoalSpace& space, const plan::Plan& saved) {
  const plan::GoalEdit& edit = saved.goal.value();
  GoalAnswer answer{
      .edit = edit,
      .may_be_missed = contains(saved.warnings, kGoalPlacement, &plan::Warning::code)};
  for (const plan::Blocked& block : saved.blocked) {
    if (block.code == kGoalNodes || block.code == kGoalUnreached) answer.block = block;
  }

  const auto model = model_node(goal, space);
  const kube::NodesByZone nodes = saved_nodes(edit);
  std::optional<GoalAnswer> today;
  if (model)
    today =
        GoalSearch(goal, space, **model, nullptr).confirm(saved_settings(edit), nodes, edit.set);

  const bool is_known = goal.survives_zone || goal.hosts > 0 || goal.growth > 0;
  if (is_known && today) return *today;

  // Even without the goal, the simulation shows whether the pods still need the nodes.
  if (today && !nodes.empty() && !today->block) {
    answer.block.reset();
    answer.edit = {edit.text, edit.set, edit.commands};
  } else if (model) {
    answer.added = kube::nodes_like(**model, space.objects, nodes);
  }

  // A failure, or a pod that the change restarts, hides what the database survives.
  if (!is_known || !model || space.now.is_degraded) {
    answer.edit.text.insert(0, "(from the saved plan, not checked again) ");
  } else if (!contains(saved.blocked, kGoalUnreached, &plan::Blocked::code)) {
    answer.is_missed = true;
    answer.edit.text = goal_words(goal) + ". The saved plan no longer achieves that.";
  }
  return answer;
}

}  // namespace ballast::operators
