// SPDX-License-Identifier: BSD-2-Clause
// What the model of PD says about the removal of stores.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/tidb/simulation/review.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/forecast.hpp"
#include "tidb/simulation/review.hpp"

namespace ballast::tidb {

// What the placement model says about the store removals of a plan, as its findings and values.

namespace {

std::int64_t percent(double share) { return std::llround(100 * share); }
std::int64_t rounded(double amount) { return std::llround(std::clamp(amount, 0.0, 1e18)); }

std::string tolerance_text(const Tolerance& tolerance) {
  return tolerance.count == 0 ? "none" : counted(std::int64_t{tolerance.count}, tolerance.level);
}

Value tolerance_value(const Tolerance& tolerance) {
  return Value::map().set("level", tolerance.level).set("count", tolerance.count);
}

Value fullness_value(const Fullness& fullness) {
  return Value::map().set("pod", fullness.pod).set("percent", percent(fullness.share));
}

class RemovalCheck {
 public:
  RemovalCheck(const Input& input, Outcome& outcome, Component component, StoreChanges changes)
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
    Remedy remedy{fmt::format("add a store that matches rule {}, or change the rule{}",
                              stuck.rule->name, slots_advice(input_, outcome_, changes_))};
    remedy.commands = {pdctl(input_, "config placement-rules show")};
    block_at(outcome_, index, std::move(block), std::move(remedy));
    return true;
  }

  void report() {
    add_assumptions();
    const bool is_stopped = check_majority() || are_replicas_stopped(input_);
    check_evicted_receivers();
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
    if (const auto& loss = expected().loss_anyway) {
      add_warning(
          outcome_, "W-REPAIR-SPILLS", "tikv",
          "with or without this change, PD must put replicas of a Region together to replace "
          "the Down and Offline stores: " +
              loss_text(*loss));
    }
    if (!changes_.has_sizes || is_stopped) return;
    for (const auto& [store, removal] : expected().removals) {
      Line& line = outcome_.steps[changes_.line_of.at(store)];
      if (line.bytes && line.bytes != rounded(removal.bytes))
        line.facts.set("store_bytes", *line.bytes);
      line.bytes = rounded(removal.bytes);
    }
    if (!expected().stuck.empty() || (forecast_.by_rules && !forecast_.by_rules->stuck.empty()))
      return;
    if (changes_.has_counts && !pd_scheduling_of(input_.live).has_flow_control) add_times();
    add_end_state();
  }

 private:
  [[nodiscard]] const Scenario& expected() const { return forecast_.scenarios.front(); }
  [[nodiscard]] const std::string& pod_of(std::size_t store) const {
    return changes_.stores[store].pod;
  }

  static bool competes(const BoundRule& rule, const BoundRule& other) {
    return &rule == &other ||
           std::ranges::any_of(rule.holders, [&](std::size_t i) { return other.matching[i]; });
  }

  [[nodiscard]] bool has_enough_stores(const StuckRemoval& stuck) const {
    std::int64_t stores = 0;
    for (std::size_t i = 0; i < changes_.stores.size(); ++i) {
      stores += stuck.rule->matching[i] && changes_.stores[i].state == StoreState::Up &&
                !forecast_.by_rules->removals.contains(i);
    }
    return stores >= stuck.rule->count;
  }

  [[nodiscard]] bool is_isolation(const StuckRemoval& stuck) const {
    return !stuck.rule->isolation.empty() && has_enough_stores(stuck);
  }

  void add_assumptions() {
    const auto assume = [&](const plan::CodedText& text) {
      append_once(outcome_.assumptions, text);
    };
    if (!changes_.has_sizes) assume(assumed_store_sizes(input_.live));
    if (const std::string& label = changes_.guessed_label; !label.empty()) {
      assume({"A-ISOLATION-LEVEL",
              fmt::format("each store without a known {0} label is in a {0} of its own. For a new "
                          "store, give --nodes or pin its set to a {0}",
                          label)});
    }
    if (!changes_.rules.guessed_groups.empty()) assume(assumed_rule_groups(changes_.rules));
  }

  /// A Region without a majority cannot change its members, so none of its replicas moves.
  bool check_majority() {
    auto failed = mapped(changes_.stores, [](const auto& one) { return has_failed(one.state); });
    const auto loss = majority_loss(layout_, failed);
    if (!loss) return false;
    const auto names = filtered(
        changes_.stores, [](const auto& one) { return has_failed(one.state) && one.weight > 0; },
        &StoreLoad::pod);
    const std::int64_t on_failed = layout_.most_on(loss->set, failed, false);
    for (const auto& [store, line] : changes_.line_of) {
      std::vector<bool> with_store = failed;
      with_store[store] = true;
      if (failed[store] ? changes_.stores[store].weight == 0
                        : layout_.most_on(loss->set, with_store, false) == on_failed)
        continue;
      add_warning(outcome_, "W-DRAIN-NO-MAJORITY", pod_of(store),
                  fmt::format("a Region with {} of its {} on the failed {} has no majority, so PD "
                              "cannot move it, and this store may hold its last replica. Repair "
                              "the failed stores first",
                              loss->lost, counted(loss->voters, "voter"), listed(names)));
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
        return store.state == StoreState::Up && is_evicted(input_.live, store) &&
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
    return fmt::format("{} stay on {}, because no store that PD may use{} is below {} % full",
                       changes_.has_sizes ? "about " + size_text(rounded(stuck.bytes)) : "Regions",
                       pod_of(stuck.store), rule, percent(changes_.low_space_ratio));
  }

  [[nodiscard]] std::string loss_text(const ProtectionLoss& loss) const {
    const std::string regions = fmt::format(
        "{} Regions{}",
        loss.share > 0.995
            ? "all"
            : fmt::format("about {} % of the", std::max<std::int64_t>(1, percent(loss.share))),
        layout_.set_count() > 1 ? " of rule " + layout_.replicas_of(loss.set)[0]->name : "");
    if (loss.after > kSurvives) {
      return fmt::format("{} tolerate the loss of {} instead of {}", regions,
                         counted(std::int64_t{loss.after - kSurvives}, loss.level),
                         loss.before - kSurvives);
    }
    return fmt::format("{} then lose {} if one {} fails", regions,
                       loss.before > kSurvives ? "their majority" : "all their replicas",
                       loss.level);
  }

  void warn_of_harm() {
    const Scenario by_rules = forecast_.by_rules.value_or(Scenario());
    const Scenario by_space = forecast_.is_certain() ? expected() : Scenario();
    std::string advice;
    if (is_tikv_) {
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
    const bool is_by_rules = by_rules.loses_protection();
    if (const auto& loss = is_by_rules ? by_rules.loss : by_space.loss;
        loss && loss->after <= kSurvives) {
      const std::string emptied = is_by_rules ? emptied_domain(changes_, loss->level) : "";
      const std::string cause = is_by_rules
                                    ? "no better store remains"
                                    : fmt::format("the best isolated stores fill up to {} %",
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
    });
    const std::string_view premise = kPremises.at(static_cast<std::size_t>(harm.premise));
    const ProtectionLoss loss = harm.loss.value_or(ProtectionLoss());
    add_warning(
        outcome_, "W-PLACEMENT-OPEN", pod_of(changes_.waves.back().back()),
        fmt::format("{}, {}", premise,
                    harm.stuck.empty() ? "PD cannot keep the replicas apart: " + loss_text(loss)
                                       : stuck_text(harm.stuck.front())));
  }

  void add_times() {
    // TiKV sends snapshots at no more than about a fifth of this by default.
    constexpr double kFastBytesPerSecond = 500 << 20;
    double fastest = 0;
    for (const auto& [store, removal] : expected().removals) {
      double longest = 0;
      for (const Scenario& scenario : forecast_.scenarios)
        longest = std::max(longest, lookup(scenario.removals, store).seconds);
      outcome_.steps[changes_.line_of.at(store)]
          .facts.set("copy_seconds", rounded(std::ceil(removal.seconds)))
          .set("copy_seconds_at_most", rounded(std::ceil(longest)));
      fastest = std::max(fastest, removal.bytes / std::max(1.0, removal.seconds));
    }
    if (!changes_.has_limits) {
      append_once(outcome_.assumptions,
                  {"A-STORE-LIMITS",
                   "the time follows from PD's default store limits (give pd-ctl store limit)"});
    }
    if (fastest > kFastBytesPerSecond && !input_.options.rate_mib) {
      outcome_.assumptions.push_back(
          {"A-COPY-RATE", fmt::format("the stores copy {} per second in total, as their store "
                                      "limits allow. If they are slower, give --rate",
                                      size_text(rounded(fastest)))});
    }
  }

  void add_end_state() {
    const auto fullness =
        mapped(forecast_.scenarios, [](const auto& one) { return one.fullest.share; });
    const auto [least, most] = std::ranges::minmax(fullness);
    const Fullness& after = expected().fullest;
    if (after.pod.empty()) return;
    Value before_value =
        Value::map().set("fullest_store", fullness_value(forecast_.fullest_before));
    Value after_value = Value::map().set(
        "fullest_store", fullness_value(after).set("percent_at_most", percent(most)));
    std::string text =
        fmt::format("the fullest {} store goes from {} % to {} % ({})",
                    is_tikv_ ? "TiKV" : "TiFlash", percent(forecast_.fullest_before.share),
                    percent(least) == percent(most)
                        ? std::to_string(percent(most))
                        : fmt::format("between {} % and {}", percent(least), percent(most)),
                    after.pod);
    if (is_tikv_ && (changes_.are_rules_known || input_.live.placement_rules_off)) {
      before_value.set("tolerated_failure", tolerance_value(forecast_.tolerance_before));
      after_value.set("tolerated_failure", tolerance_value(expected().tolerance));
      text += fmt::format(". Tolerated failure: {} now, {} afterwards",
                          tolerance_text(forecast_.tolerance_before),
                          tolerance_text(expected().tolerance));
    }
    outcome_.notes.push_back({"N-PLACEMENT", std::move(text)});
    outcome_.steps[changes_.line_of.at(changes_.waves.back().back())].facts.set(
        "forecast",
        Value::map().set("before", std::move(before_value)).set("after", std::move(after_value)));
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
  if (!live.placement_rules.empty() && !live.store_labels_known) {
    append_once(outcome.assumptions, assumed_store_sizes(live));
  } else if (live.store_labels_known || live.placement_rules_enabled) {
    append_once(outcome.assumptions,
                {"A-PLACEMENT-RULES",
                 "no placement rule needs the removed stores (to check this, the plan needs the "
                 "output of pd-ctl store and of pd-ctl config placement-rules show)"});
  }
}

void check_removals(const Input& input, Outcome& outcome, Component component) {
  const auto removals = filtered(
      outcome.steps,
      [&](const Line& line) {
        return line.action == Action::ScaleIn && line.component == component;
      },
      &Line::object);
  if (removals.empty()) return;
  StoreChanges changes = store_changes(input, outcome.steps, component);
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
    return;
  }
  if (changes.waves.empty() || changes.rules.sets.empty()) return;
  // TiDB keeps a placement rule for each table that has TiFlash replicas.
  if (!row_of(component).holds_regions())
    std::erase_if(outcome.warnings, [](const plan::Warning& warning) {
      return warning.code == "W-TIFLASH-REPLICAS-NOT-CHECKED";
    });
  RemovalCheck check(input, outcome, component, std::move(changes));
  // The removals before a block still happen.
  if (check.block_if_impossible()) return check_removals(input, outcome, component);
  check.report();
}

}  // namespace

plan::CodedText assumed_store_sizes(const Live& live) {
  if (live.store_labels_known)
    return {"A-STORE-SIZES",
            "the other stores can take the drained data (PD lists no size for some)"};
  return {"A-DRAIN-CAPACITY",
          "the other stores can take the drained data (store sizes are missing)"};
}

plan::CodedText assumed_replication(const Input& input) {
  return {"A-PD-CONFIG",
          fmt::format("max-replicas is {} (PD's configuration was not given)", input.max_replicas)};
}

plan::CodedText assumed_rule_groups(const EffectiveRules& rules) {
  return {"A-RULE-GROUPS",
          fmt::format("the rules of {} override those of other groups (give pd-ctl config "
                      "placement-rules rule-group show)",
                      listed(mapped(rules.guessed_groups, std::identity())))};
}

void check_drains(const Input& input, Outcome& outcome) {
  // The operator reconciles TiFlash first, and a block there holds TiKV back.
  for (const Component component : {Component::Tiflash, Component::Tikv})
    check_removals(input, outcome, component);
  warn_of_zone_loss(input, outcome);
}

// Settings and schedulers of PD that keep it from moving replicas or Region leaders.

namespace {

struct Obstacle {
  std::string cause;  ///< empty if there is none
  std::string fix;    ///< a command
};

bool drains_store(const Input& input, const Line& line) {
  if (line.action != Action::ScaleIn || !row_of(*line.component).is_store()) return false;
  const Store* store = input.live.store_of(*line.component, line.object);
  return store == nullptr || (store->state != StoreState::Tombstone && store->regions != 0);
}

Obstacle stopping_setting(const Input& input, bool StoppingSetting::*stops) {
  const auto* setting = find_by(pd_scheduling_of(input.live).stopping_settings, true, stops);
  if (setting == nullptr) return {};
  return {fmt::format("{} is {}", setting->name, setting->value),
          pdctl(input, fmt::format("config set {} {}", setting->name, setting->default_value))};
}

Obstacle evicted_from_all(const Input& input, const std::set<std::string>& stopping) {
  std::vector<const Store*> evicted;
  for (const Store& store : input.live.stores) {
    if (store.tiflash || store.state != StoreState::Up || stopping.contains(store.pod)) continue;
    if (!is_evicted(input.live, store)) return {};
    evicted.push_back(&store);
  }
  if (evicted.empty()) return {};
  return {
      "an evict-leader-scheduler keeps leaders away from " + listed(mapped(evicted, &Store::pod)),
      pdctl(input, fmt::format("scheduler remove evict-leader-scheduler-{}", evicted[0]->id))};
}

}  // namespace

std::string leader_obstacle(const Input& input, const std::set<std::string>& stopping) {
  Obstacle obstacle = stopping_setting(input, &StoppingSetting::stops_leaders);
  if (obstacle.cause.empty()) obstacle = evicted_from_all(input, stopping);
  if (obstacle.cause.empty()) return "";
  return fmt::format("PD moves no Region leader away while {}. First run: {}", obstacle.cause,
                     obstacle.fix);
}

bool are_replicas_stopped(const Input& input) {
  return !stopping_setting(input, &StoppingSetting::stops_replicas).cause.empty();
}

void check_pd_obstacles(const Input& input, Outcome& outcome) {
  const PdScheduling& pd = pd_scheduling_of(input.live);
  if (pd.stopping_settings.empty() && pd.evicted_stores.empty() && pd.has_evictions != true) return;
  const Obstacle stopped = stopping_setting(input, &StoppingSetting::stops_replicas);
  std::set<std::string> removed;
  bool has_new_store = false;
  for (std::size_t i = 0; i < outcome.steps.size(); ++i) {
    const Line& line = outcome.steps[i];
    const bool is_tikv = line.component == Component::Tikv;
    has_new_store =
        has_new_store ||
        (is_tikv && (line.action == Action::ScaleOut || line.action == Action::CreateStatefulSet));
    if (is_tikv && line.action == Action::RestartPod) {
      removed.insert(line.object);
      const bool has_target = has_new_store && pd.stopping_settings.empty();
      if (const std::string text = leader_obstacle(input, removed); !text.empty() && !has_target)
        add_warning(outcome, "W-EVICTION-STOPPED", "tikv", text);
      removed.erase(line.object);
    }
    if (!drains_store(input, line)) continue;
    if (!stopped.cause.empty()) {
      add_warning(
          outcome, "W-SCHEDULING-STOPPED", "pd",
          fmt::format(
              "PD moves no replica while {}, so the store of {} stays Offline. First run: {}",
              stopped.cause, line.object, stopped.fix));
    }
    removed.insert(line.object);
    const Obstacle evicted = evicted_from_all(input, removed);
    if (!is_tikv || has_new_store || evicted.cause.empty()) continue;
    Remedy remedy{"end the eviction on a store that stays"};
    remedy.commands = {evicted.fix};
    return block_at(
        outcome, i,
        blocked(line, "B-NO-LEADER-STORE",
                "PD deletes a store only if another can take the Region leaders", evicted.cause),
        std::move(remedy));
  }
}

}  // namespace ballast::tidb
