// SPDX-License-Identifier: BSD-2-Clause
// What the model of PD says about the stores, as the findings and values of a plan.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/pd/forecast.hpp"
#include "tidb/simulation/pd/tiflash_replicas.hpp"
#include "tidb/simulation/review.hpp"

namespace ballast::tidb {
namespace {

/// Raise this when the forecast bytes change, so that saved plans stay valid.
constexpr std::int64_t kForecastModel = 3;

bool needs_replacement(const StoreLoad& store) {
  return store.state != StoreState::Up && store.weight > 0;
}

CodedText assumed_labels() {
  return {"A-LOCATION-LABELS",
          "PD has location-labels, without which it puts replicas of a Region in one zone or on "
          "one host"};
}

class StoreCheck {
 public:
  StoreCheck(const Input& input, Outcome& outcome, Component component, StoreChanges changes)
      : input_(input),
        outcome_(outcome),
        is_tikv_(row_of(component).holds_regions()),
        changes_(std::move(changes)),
        layout_(layout_of(changes_)),
        forecast_(forecast(changes_, layout_)) {}

  /// Returns whether it has replaced a removal with a block.
  bool block_if_impossible() {
    if (!forecast_.by_rules || forecast_.by_rules->stuck.empty()) return false;
    const StuckRemoval& stuck = forecast_.by_rules->stuck.front();
    // The operator's own check of max-replicas covers the rule that stands for that setting.
    if (!changes_.are_rules_known || is_isolation(stuck)) return false;
    const std::size_t index = changes_.line_of.at(stuck.store);
    std::vector<std::string> names;
    std::int64_t needed = 0;
    for (const BoundRule* rule : layout_.replicas_of(stuck.set)) {
      if (!competes(*rule, *stuck.rule)) continue;
      append_once(names, rule->name);
      ++needed;
    }
    const std::string required =
        names.size() == 1 ? fmt::format("placement rule {} needs {}", names[0],
                                        counted(stuck.rule->count, "matching store"))
                          : fmt::format("placement rules {} need {} different stores together",
                                        listed(names), needed);
    Line block = blocked(outcome_.steps[index], "U-PLACEMENT-RULE", required,
                         fmt::format("PD finds no other store for a replica of {}, so the store of "
                                     "{} would stay Offline",
                                     stuck.rule->name, pod_of(stuck.store)));
    if (input_.options.allow_unsafe) {
      outcome_.warnings.push_back(danger_of(block, index));
      return false;
    }
    // TiDB owns the rules for TiFlash, so their fix is an SQL statement; see tiflash_remedies().
    std::optional<plan::Remedy> remedy;
    if (stuck.rule->group != kTiflashRuleGroup)
      remedy = {fmt::format("add a store that matches rule {}, or change the rule{}",
                            stuck.rule->name, slots_advice(input_, outcome_, changes_)),
                {},
                {pdctl(input_, "config placement-rules show")}};
    block_at(outcome_, index, std::move(block), std::move(remedy));
    return true;
  }

  void report() {
    if (changes_.has_changes()) add_assumptions();
    const bool is_stopped =
        check_majority() || (!changes_.waves.empty() && are_replicas_stopped(input_));
    check_evicted_receivers();
    report_harm();
    report_repairs();
    const bool has_rejections =
        is_tikv_ && check_writes(input_, outcome_, changes_,
                                 changes_.has_sizes ? expected().intakes : std::vector<Intake>());
    if (!changes_.has_changes() || !changes_.has_sizes || is_stopped) return;
    add_bytes();
    if (!expected().stuck.empty() || (forecast_.by_rules && !forecast_.by_rules->stuck.empty()))
      return;
    if (has_times()) add_times();
    // The tolerance of the forecast counts every store that is Up.
    add_end_state(is_tikv_ && !has_rejections);
    if (changes_.waves.empty()) check_relief();
  }

  /// After a harm, the warning would repeat it, or describe a state that is never reached.
  void report_zones() {
    if (is_tikv_ && !forecast_.by_rules && !expected().is_harmful() && !expected().loss_anyway)
      warn_of_zone_loss(input_, outcome_, changes_, expected().tolerance);
  }

 private:
  void report_harm() {
    if (forecast_.by_rules || forecast_.is_certain()) {
      warn_of_harm();
    } else if (const Scenario* possible = forecast_.possible_harm()) {
      doubt(*possible);
    } else if (const auto* one =
                   find_where(forecast_.scenarios, [](auto& s) { return s.refitted != nullptr; })) {
      add_warning(
          outcome_, "W-RULES-REFIT", one->refitted->name,
          fmt::format(
              "for some Regions, the only stores for rule {} have replicas of other rules. "
              "The removal finishes only if PD reassigns those, which it does not always do",
              one->refitted->name));
    } else if (is_tikv_) {
      if (const auto& loss = expected().loss)
        add_warning(outcome_, "W-LESS-TOLERANCE", loss->level, loss_text(*loss));
      warn_of_uneven_zones(input_, outcome_, changes_);
    }
  }

  /// What goes wrong with the stores that PD is already replacing.
  void report_repairs() {
    if (const auto& loss = expected().loss_anyway) {
      add_warning(
          outcome_, "W-REPAIR-SPILLS", "tikv",
          "PD must put replicas of a Region together to replace the Down and Offline stores: " +
              loss_text(*loss));
    }
    for (const StuckRemoval& stuck : expected().stranded)
      add_warning(outcome_, "W-OFFLINE-STUCK", pod_of(stuck.store),
                  stuck_text(stuck) + ". Add a store");
  }

  [[nodiscard]] bool has_times() const {
    return changes_.has_counts && !pd_scheduling_of(input_.live).has_flow_control;
  }
  [[nodiscard]] std::string subject() const { return is_tikv_ ? "tikv" : "tiflash"; }
  /// The last step that changes the stores.
  [[nodiscard]] Line& last_line() const {
    return outcome_
        .steps[changes_.waves.empty() ? changes_.adding_lines.back()
                                      : changes_.line_of.at(changes_.waves.back().back())];
  }
  [[nodiscard]] const Scenario& expected() const { return forecast_.scenarios.front(); }
  [[nodiscard]] const std::string& pod_of(std::size_t store) const {
    return changes_.stores[store].pod;
  }

  static bool competes(const BoundRule& rule, const BoundRule& other) {
    return &rule == &other ||
           std::ranges::any_of(rule.holders, [&](std::size_t i) { return other.matching[i]; });
  }

  /// The stores of the rule that are Up, and that `scenario` does not remove.
  [[nodiscard]] std::int64_t stores_left(const BoundRule& rule, const Scenario& scenario) const {
    std::int64_t stores = 0;
    for (std::size_t i = 0; i < changes_.stores.size(); ++i) {
      stores += rule.matching[i] && changes_.stores[i].state == StoreState::Up &&
                !scenario.removals.contains(i);
    }
    return stores;
  }

  [[nodiscard]] bool has_enough_stores(const StuckRemoval& stuck) const {
    return stores_left(*stuck.rule, *forecast_.by_rules) >= stuck.rule->count;
  }

  [[nodiscard]] bool is_isolation(const StuckRemoval& stuck) const {
    return !stuck.rule->isolation.empty() && has_enough_stores(stuck);
  }

  /// Whether some stores will, or may, share the largest domain whose failure is tolerated now.
  [[nodiscard]] bool relies_on_labels() const {
    const std::string& level = forecast_.tolerance_before.level;
    std::set<std::string> domains;
    for (const StoreLoad& store : changes_.stores) domains.insert(lookup(store.labels, level));
    return contains(changes_.labels, level) &&
           (domains.size() < changes_.stores.size() || level == changes_.guessed_label);
  }

  void add_assumptions() {
    const auto assume = [&](const CodedText& text) { append_once(outcome_.assumptions, text); };
    const bool removes = !changes_.waves.empty();
    if (removes && !changes_.has_sizes) assume(assumed_store_sizes(input_.live));
    if (changes_.are_labels_assumed && changes_.adds() && relies_on_labels())
      assume(assumed_labels());
    // Wherever a new store is, it cannot cost the isolation at a level that PD knows.
    if (const std::string& label = changes_.guessed_label;
        !label.empty() &&
        (removes || changes_.has_sizes || !labels_advice(input_, changes_, 0, label).empty())) {
      assume({"A-ISOLATION-LEVEL",
              fmt::format("each store without a known {0} label is in a {0} of its own. For a new "
                          "store, give --nodes, or a nodeSelector for one {0}",
                          label)});
    }
    if (!changes_.rules.guessed_groups.empty()) assume(assumed_rule_groups(changes_.rules));
  }

  /// A Region without a majority cannot change its members, so none of its replicas moves.
  bool check_majority() {
    auto failed = mapped(changes_.stores, [](const auto& one) { return has_failed(one.state); });
    const Quorum quorum = region_quorum(layout_, failed);
    if (quorum.holds()) return false;
    const std::int64_t on_failed = layout_.most_on(quorum.set, failed, false);
    for (const auto& [store, line] : changes_.line_of) {
      std::vector<bool> with_store = failed;
      with_store[store] = true;
      if (failed[store] ? changes_.stores[store].weight == 0
                        : layout_.most_on(quorum.set, with_store, false) == on_failed)
        continue;
      add_warning(outcome_, "W-DRAIN-NO-MAJORITY", pod_of(store),
                  fmt::format("a Region with {} of its {} on the failed {} has no majority, so PD "
                              "cannot move it, and this store may hold its last replica. Repair "
                              "the failed stores first",
                              quorum.lost, counted(quorum.voters, "voter"), listed(quorum.down)));
      return true;
    }
    return false;
  }

  /// If only one replica may lead, the leadership must move to the new replica. PD picks the store
  /// for it without regard to evictions, and then fails again and again.
  void check_evicted_receivers() {
    for (std::size_t set = 0; set < layout_.set_count(); ++set) {
      const auto leading = filtered(layout_.replicas_of(set), &BoundRule::may_lead);
      if (leading.size() != 1) continue;
      const BoundRule& rule = *leading.front();
      const auto removed = std::ranges::find_if(changes_.line_of, [&](const auto& removal) {
        return contains(rule.holders, removal.first);
      });
      const Store* evicted = find_where(input_.live.stores, [&](const Store& store) {
        return store.state == StoreState::Up && may_be_evicted(input_.live, store) &&
               matches(rule, store.labels) && removed != changes_.line_of.end() &&
               store.pod != pod_of(removed->first);
      });
      if (evicted == nullptr) continue;
      return add_warning(
          outcome_, "W-DRAIN-EVICTED", pod_of(removed->first),
          fmt::format(
              "it has the only replica that may lead some Regions, and PD does not move that "
              "replica while it prefers {}, whose leaders it evicts. First run: {}",
              evicted->pod,
              pdctl(input_,
                    fmt::format("scheduler remove evict-leader-scheduler-{}", evicted->id))));
    }
  }

  [[nodiscard]] std::string stuck_text(const StuckRemoval& stuck) const {
    const std::string rule =
        layout_.set_count() > 1 ? " by rule " + stuck.rule->name
        : stuck.rule->isolation.empty()
            ? ""
            : fmt::format(" with one replica of a Region per {}", stuck.rule->isolation.back());
    const std::int64_t left = stores_left(*stuck.rule, expected());
    const std::string cause =
        left < stuck.rule->count
            ? fmt::format("PD has only {} for {}{}", counted(left, "other store"),
                          counted(stuck.rule->count, "replica"), rule)
            : fmt::format("no store that PD may use{} is below {} % full", rule,
                          percent(changes_.low_space_ratio));
    return fmt::format(
        "{} stay on {}, because {}",
        changes_.has_sizes ? "about " + size_text(whole_amount(stuck.bytes)) : "Regions",
        pod_of(stuck.store), cause);
  }

  [[nodiscard]] std::string loss_text(const ProtectionLoss& loss) const {
    const std::string regions = fmt::format(
        "{} Regions{}",
        !loss.lasts          ? "until the data has moved, some"
        : loss.share < 0.005 ? "some"
        : loss.share > 0.995 ? "all"
                             : fmt::format("about {} % of the", percent(loss.share)),
        layout_.set_count() > 1 ? " of rule " + layout_.replicas_of(loss.set)[0]->name : "");
    if (loss.after > kSurvives) {
      return fmt::format("{} tolerate the loss of {} instead of {}", regions,
                         counted(std::int64_t{loss.after - kSurvives}, loss.level),
                         loss.before - kSurvives);
    }
    return fmt::format("{} {}lose {} if one {} fails", regions, loss.lasts ? "then " : "",
                       loss.before > kSurvives ? "their majority" : "all their replicas",
                       loss.level);
  }

  void warn_of_harm() {
    const Scenario by_rules = forecast_.by_rules.value_or(Scenario());
    const Scenario by_space = forecast_.is_certain() ? expected() : Scenario();
    const bool is_by_rules = by_rules.loses_protection();
    std::optional<ProtectionLoss> loss = is_by_rules ? by_rules.loss : by_space.loss;
    const std::string emptied =
        loss && is_by_rules && loss->lasts ? emptied_domain(changes_, loss->level) : "";
    std::string advice =
        loss && emptied.empty() ? labels_advice(input_, changes_, loss->set, loss->level) : "";
    const bool lacks_label = !advice.empty();
    // Only the sizes show how many Regions the balancer moves.
    if (lacks_label && expected().loses_protection()) loss = expected().loss;
    // Which Regions those are is chance, so their share is rough.
    if (lacks_label && loss && loss->share > 0.1 && loss->share < 0.9)
      loss->share = std::round(10 * loss->share) / 10;
    if (is_tikv_ && !lacks_label && input_.options.wants_advice) {
      advice = slots_advice(input_, outcome_, changes_);
      advice = zone_counts_text(changes_) + (advice.empty() ? set_advice(changes_) : advice);
    }
    // One remedy serves all findings, so only the first has it.
    const auto warn = [&](const char* code, const std::string& subject, const std::string& text) {
      add_warning(outcome_, code, subject, text + std::exchange(advice, ""));
    };
    if (!by_rules.stuck.empty() && is_isolation(by_rules.stuck.front())) {
      const StuckRemoval& stuck = by_rules.stuck.front();
      warn("W-ISOLATION-LEVEL", pod_of(stuck.store),
           fmt::format("its store stays Offline: the isolation level needs {} different {} labels, "
                       "and the other Up stores have too few",
                       std::max<std::int64_t>(2, stuck.rule->count), stuck.rule->isolation.back()));
    }
    if (loss && loss->after <= kSurvives) {
      const std::string cause =
          lacks_label   ? "no location label of the stores names their " + loss->level
          : is_by_rules ? "no better store remains"
                        : fmt::format("the stores of some fault domains fill up to {} %",
                                      percent(changes_.low_space_ratio));
      if (emptied.empty()) {
        warn("W-ISOLATION-LOST", "tikv",
             fmt::format("{}, so PD puts replicas of a Region together: {}", cause,
                         loss_text(*loss)));
      } else {
        warn("W-ZONE-EMPTIED", emptied,
             fmt::format("{} {} loses its last store, and {}", loss->level, emptied,
                         loss_text(*loss)));
      }
    }
    for (const StuckRemoval& stuck : by_space.stuck) {
      const StuckRemoval* same = find_by(by_rules.stuck, stuck.store, &StuckRemoval::store);
      const bool is_reported =
          same != nullptr &&
          (changes_.are_rules_known || is_isolation(*same) || !has_enough_stores(*same));
      if (!is_reported) warn("W-DRAIN-NO-ROOM", pod_of(stuck.store), stuck_text(stuck));
    }
  }

  void doubt(const Scenario& harm) {
    // In the order of Scenario::Premise.
    constexpr auto kPremises = std::to_array<std::string_view>({
        "in the worst case",
        "PD does not report how much data each placement rule covers. In the worst case",
        "if the Disconnected stores do not return",
        "the data only just fits. If the stores fill up by another 2 %",
        "the data just misses the space that it needs. Unless PD overshoots its limit by 1 %",
        "the data fits only if the balancer makes room in time. Otherwise",
    });
    const std::string_view premise = kPremises.at(static_cast<std::size_t>(harm.premise));
    const ProtectionLoss loss = harm.loss.value_or(ProtectionLoss());
    add_warning(
        outcome_, "W-PLACEMENT-OPEN",
        changes_.waves.empty() ? subject() : pod_of(changes_.waves.back().back()),
        fmt::format("{}, {}", premise,
                    harm.stuck.empty() ? "PD cannot keep the replicas apart: " + loss_text(loss)
                                       : stuck_text(harm.stuck.front())));
  }

  /// The last new store stands for all that PD copies apart from the removals.
  void add_bytes() {
    const auto set = [&](std::size_t index, double bytes) {
      outcome_.steps[index].bytes = whole_amount(bytes);
      outcome_.steps[index]
          .facts.set("bytes_are_forecast", true)
          .set("forecast_model", kForecastModel);
    };
    for (const auto& [store, removal] : expected().removals) {
      Line& line = outcome_.steps[changes_.line_of.at(store)];
      if (line.bytes && line.bytes != whole_amount(removal.bytes))
        line.facts.set("store_bytes", *line.bytes);
      set(changes_.line_of.at(store), removal.bytes);
    }
    if (!changes_.adds()) return;
    for (const std::size_t line : changes_.adding_lines) set(line, 0);
    set(changes_.adding_lines.back(), expected().balanced_bytes + expected().settling.bytes);
  }

  void add_times() {
    // TiKV sends snapshots at no more than about a fifth of this by default.
    constexpr double kFastBytesPerSecond = 500 << 20;
    // PD's choices are random, and more so with the balancer. docs/validation.md has the spread.
    const double least_share = changes_.adds() ? 0.8 : 0.9;
    auto courses = mapped(forecast_.scenarios, [](const Course& one) { return &one; });
    if (forecast_.overshooting) courses.push_back(&*forecast_.overshooting);
    std::erase_if(courses, [](const Course* one) { return !one->stuck.empty(); });
    double fastest = 0;
    const auto add = [&](Line& line, auto work_of) {
      const auto [shortest, longest] = std::ranges::minmax(
          mapped(courses, [&](const Course* one) { return work_of(*one).seconds; }));
      const Work work = work_of(expected());
      line.facts.set("copy_seconds", whole_amount(std::ceil(work.seconds)))
          .set("copy_seconds_at_least", whole_amount(least_share * shortest))
          .set("copy_seconds_at_most", whole_amount(std::ceil(longest)));
      fastest = std::max(fastest, work.bytes / std::max(1.0, work.seconds));
    };
    for (const auto& removal : changes_.line_of)
      add(outcome_.steps[removal.second],
          [&](const Course& one) { return lookup(one.removals, removal.first); });
    if (changes_.waves.empty()) add(last_line(), [](const Course& one) { return one.settling; });
    if (!changes_.has_limits) {
      append_once(outcome_.assumptions,
                  {"A-STORE-LIMITS",
                   "the time follows from PD's default store limits (give pd-ctl store limit)"});
    }
    if (fastest > kFastBytesPerSecond && !input_.options.rate_mib) {
      outcome_.assumptions.push_back(
          {"A-COPY-RATE", fmt::format("the stores copy {} per second in total, as their store "
                                      "limits allow. If they are slower, give --rate",
                                      size_text(whole_amount(fastest)))});
    }
  }

  void add_end_state(bool has_tolerance) {
    const auto fullness =
        mapped(forecast_.scenarios, [](const auto& one) { return one.fullest.share; });
    const auto [least, most] = std::ranges::minmax(fullness);
    const Fullness& after = expected().fullest;
    if (after.pod.empty()) return;
    Value before_value = state_value(forecast_.fullest_before);
    Value after_value = state_value(after, most);
    const std::string start = std::to_string(percent(forecast_.fullest_before.share));
    const std::string end = percent(least) == percent(most)
                                ? std::to_string(percent(most))
                                : fmt::format("between {} % and {}", percent(least), percent(most));
    const bool is_resized = is_tikv_ && contains(outcome_.notes, "N-STORE-SPACE", &CodedText::code);
    std::string text = fmt::format("{}the fullest {} store {} ({})",
                                   is_resized ? "without the new volume sizes, " : "",
                                   is_tikv_ ? "TiKV" : "TiFlash",
                                   start == end ? fmt::format("is {} % full before and after", end)
                                                : fmt::format("goes from {} % to {} %", start, end),
                                   after.pod);
    const Fullness& peak = expected().peak;
    if (percent(peak.share) > percent(std::max(most, forecast_.fullest_before.share)))
      text += fmt::format(", and peaks at {} % on the way ({})", percent(peak.share), peak.pod);
    const Work& settling = expected().settling;
    Value rebalancing = Value::map().set("bytes", whole_amount(settling.bytes));
    if (has_times()) rebalancing.set("seconds", whole_amount(settling.seconds));
    if (changes_.waves.empty() && settling.bytes > 0)
      text += ". PD copies the data in the background";
    // No step has these bytes.
    if (const double more = expected().balanced_bytes + settling.bytes;
        !changes_.adds() && more > sum_of(changes_.stores, &StoreLoad::data_bytes) / 20)
      text += fmt::format(". PD also copies {} between the other stores",
                          size_text(whole_amount(more)));
    if (has_tolerance && (changes_.guessed_label.empty() || !changes_.waves.empty()) &&
        (changes_.are_rules_known || input_.live.placement_rules_off)) {
      before_value.set("tolerated_failure", tolerance_value(forecast_.tolerance_before));
      after_value.set("tolerated_failure", tolerance_value(expected().tolerance));
      // The verdict counts the failures at only one level.
      if (const Tolerance& later = expected().tolerance;
          later.count > 0 && later.level != forecast_.tolerance_before.level)
        text += ". The Regions then tolerate the failure of " + tolerance_text(later);
    }
    outcome_.notes.push_back({"N-PLACEMENT", std::move(text)});
    const double highest = std::ranges::max(
        mapped(forecast_.scenarios, [](const auto& one) { return one.peak.share; }));
    last_line().facts.set("forecast",
                          Value::map()
                              .set("before", std::move(before_value))
                              .set("peak", state_value(peak, highest))
                              .set("after", std::move(after_value))
                              .set("rebalancing", std::move(rebalancing))
                              .set("stores", value_list(expected().fills, fullness_value)));
  }

  /// Warns if the fullest store gets far less relief than an even spread would give it.
  void check_relief() {
    const auto capacity = [](const StoreLoad& one) {
      return one.state == StoreState::Up ? one.capacity_bytes : 0;
    };
    const Fullness& fullest = expected().fullest_old;
    const StoreLoad* store = find_by(changes_.stores, fullest.pod, &StoreLoad::pod);
    // New stores that replace failed ones are not meant to relieve the others.
    if (store == nullptr || store->capacity_bytes <= 0 ||
        std::ranges::any_of(changes_.stores, needs_replacement))
      return;
    const auto added = std::span(changes_.stores).subspan(changes_.running);
    const double even_relief = store->data_bytes / store->capacity_bytes * sum_of(added, capacity) /
                               sum_of(changes_.stores, capacity);
    if (even_relief < 0.02 || forecast_.fullest_before.share - fullest.share > even_relief / 4)
      return;
    const auto zone_of = [&](const StoreLoad& one) {
      return lookup(one.labels, changes_.zone_label);
    };
    std::string cause = balancer_obstacle(input_);
    if (cause.empty() && !contains(added, zone_of(*store), zone_of)) {
      cause = fmt::format(
          "PD keeps the replicas of a Region apart, and zone {} gets no new store{}. Add stores to "
          "every zone",
          zone_of(*store), zone_counts_text(changes_));
    }
    add_warning(outcome_, "W-NO-RELIEF", fullest.pod,
                fmt::format("its store stays {} % full. {}", percent(fullest.share),
                            cause.empty()
                                ? "PD's rules and scores move little of its data to the new stores"
                                : cause));
  }

  const Input& input_;
  Outcome& outcome_;
  bool is_tikv_;
  StoreChanges changes_;
  ReplicaLayout layout_;
  Forecast forecast_;
};

void assume_rules(const Live& live, Outcome& outcome) {
  if (live.placement_rules_off) return;
  // Without the stores of pd-ctl, the plan already says that free space was not checked.
  if (!pd_scheduling_of(live).rules.empty() && !live.store_labels_known) {
    append_once(outcome.assumptions, assumed_store_sizes(live));
  } else if (live.store_labels_known || live.placement_rules_enabled) {
    append_once(outcome.assumptions,
                {"A-PLACEMENT-RULES",
                 "no placement rule needs the removed stores (to check this, the plan needs the "
                 "output of pd-ctl store and of pd-ctl config placement-rules show)"});
  }
}

/// Without the sizes of the stores, only a condition can be stated.
void note_less_capacity(const Input& input, Outcome& outcome, Component component) {
  const auto bytes_of = [](const SetSpec& set) {
    return static_cast<double>(set.storage_bytes.value_or(1));
  };
  const double before = sum_of(input.live.of(component), [&](const LiveSet& set) {
    return bytes_of(set.spec) * static_cast<double>(set.replicas);
  });
  const double after = sum_of(input.desired.of(component), [&](const SetSpec& set) {
    return bytes_of(set) * static_cast<double>(set.replicas);
  });
  if (before <= 0 || after <= 0) return;
  add_warning(
      outcome, "N-LESS-CAPACITY", "",
      fmt::format(
          "The data fits if the {} disks are under {} % full now.", name_of(component),
          static_cast<int>(100 * input.live.low_space_ratio * std::min(1.0, after / before))));
}

/// Names the inputs that a removal lacks. Returns false if it is not known which store is removed.
bool assume_for_removals(const Input& input, Outcome& outcome, Component component,
                         const StoreChanges& changes) {
  const auto removals = filtered(
      outcome.steps,
      [&](const Line& line) {
        return line.action == Action::ScaleIn && line.component == component;
      },
      &Line::object);
  if (removals.empty()) return true;
  if (!input.live.store_labels_known) note_less_capacity(input, outcome, component);
  if (row_of(component).holds_regions() && !changes.are_rules_known)
    assume_rules(input.live, outcome);
  // Without any configuration, the removal of a TiKV store already asks for it.
  if (input.live.store_labels_known && !pd_scheduling_of(input.live).are_settings_known &&
      (input.live.replication_known || !row_of(component).holds_regions())) {
    append_once(outcome.assumptions, {"A-PD-SCHEDULE",
                                      "PD moves replicas with its default settings (no input has "
                                      "the section schedule of pd-ctl config show)"});
  }
  // Operator v2 chooses the instance, so only the pods show which store that is.
  if (input.live.store_labels_known &&
      std::ranges::any_of(removals, [](const auto& pod) { return pod.ends_with('?'); })) {
    append_once(outcome.assumptions,
                {"A-REMOVED-STORE",
                 "the other stores can take the data of whichever store the operator removes"});
    return false;
  }
  // TiDB keeps a placement rule for each table that has TiFlash replicas.
  if (!row_of(component).holds_regions() && !changes.waves.empty() && !changes.rules.sets.empty())
    std::erase_if(outcome.warnings, [](const plan::Warning& warning) {
      return warning.code == "W-TIFLASH-REPLICAS-NOT-CHECKED";
    });
  return true;
}

bool holds_data(const StoreChanges& changes) {
  return !changes.rules.sets.empty() && sum_of(changes.stores, &StoreLoad::weight) > 0;
}

/// Whether PD has a store to fill or to empty, whatever the plan does.
bool is_moving(const StoreChanges& changes) {
  return changes.has_counts && std::ranges::any_of(changes.stores, [](const StoreLoad& store) {
           return store.state == StoreState::Up ? store.weight == 0 : needs_replacement(store);
         });
}

void check_stores_of(const Input& input, Outcome& outcome, Component component) {
  StoreChanges changes = store_changes(input, outcome.steps, component);
  const bool is_whole = !has_unseen_peers(input, component);
  if (!is_whole && changes.adds() && changes.are_labels_assumed &&
      row_of(component).holds_regions())
    append_once(outcome.assumptions, assumed_labels());
  const bool is_known =
      assume_for_removals(input, outcome, component, changes) && is_whole && holds_data(changes);
  // A pod that runs has a store, even if the list of stores is empty.
  const bool has_stores =
      changes.running > 0 || std::ranges::any_of(all_pods(input.live, component),
                                                 [](const LivePod& pod) { return pod.ready; });
  // The pods of a failover already count the data of the failed stores.
  if (has_stores && !(is_known && changes.has_sizes) &&
      std::ranges::any_of(changes.adding_lines,
                          [&](std::size_t i) { return outcome.steps[i].bytes == 0; })) {
    append_once(outcome.notes,
                {"N-REBALANCE",
                 "PD moves Regions to the new stores in the background, and the plan "
                 "does not wait for it"});
  }
  if (!is_known || !(changes.has_changes() || is_moving(changes))) {
    if (!row_of(component).holds_regions()) return;
    if (is_whole) warn_of_zone_loss(input, outcome, changes, std::nullopt);
    check_writes(input, outcome, changes, {});
    return;
  }
  StoreCheck check(input, outcome, component, std::move(changes));
  // The removals before a block still happen.
  if (check.block_if_impossible()) return check_stores_of(input, outcome, component);
  check.report();
  check.report_zones();
}

}  // namespace

CodedText assumed_store_sizes(const Live& live) {
  if (live.store_labels_known)
    return {"A-STORE-SIZES",
            "the other stores can take the drained data (PD lists no size for some)"};
  return {"A-DRAIN-CAPACITY",
          "the other stores can take the drained data (store sizes are missing)"};
}

CodedText assumed_replication(const Input& input) {
  return {"A-PD-CONFIG",
          fmt::format("max-replicas is {} (PD's configuration was not given)", input.max_replicas)};
}

CodedText assumed_isolation() {
  return {"A-REGION-PLACEMENT",
          "PD has put the replicas of every Region as far apart as the location labels allow"};
}

CodedText assumed_rule_groups(const EffectiveRules& rules) {
  return {"A-RULE-GROUPS",
          fmt::format("the rules of {} override those of other groups (give pd-ctl config "
                      "placement-rules rule-group show)",
                      listed(mapped(rules.guessed_groups, std::identity())))};
}

void check_stores(const Input& input, Outcome& outcome) {
  // The operator reconciles TiFlash first, and a block there holds TiKV back.
  for (const Component component : {Component::Tiflash, Component::Tikv})
    check_stores_of(input, outcome, component);
  add_tiflash_finding(tiflash_reads_during(input, outcome.steps), outcome.warnings,
                      outcome.assumptions);
}

std::vector<plan::Warning> store_problems(const Input& input) {
  Outcome outcome;
  for (const Component component : {Component::Tiflash, Component::Tikv}) {
    StoreChanges changes = store_changes(input, {}, component);
    if (!input.live.store_labels_known || !holds_data(changes)) continue;
    StoreCheck check(input, outcome, component, std::move(changes));
    check.report();
    check.report_zones();
  }
  // These come from the desired settings, so they belong to the plan of the remaining work.
  std::erase_if(outcome.warnings, [](const plan::Warning& one) {
    return one.code == "W-WRITES-STOP" || one.code == "W-STORE-TIGHT";
  });
  return std::move(outcome.warnings);
}

}  // namespace ballast::tidb
