// SPDX-License-Identifier: BSD-2-Clause
// What the assessments of a plan's states mean for the plan.
#include "fdb/checks/states.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <map>

#include "core/strings.hpp"
#include "fdb/simulation/operator/spread.hpp"

namespace ballast::fdb {
namespace {

struct MovementRow {
  Movement movement;
  std::string_view when;
  std::string_view stop;  ///< what ends the moves, if more storage is not the only way
  bool is_change;         ///< the plan answers for any tight fit, even one that the snapshot has
};

constexpr auto kMovements = std::to_array<MovementRow>({
    {Movement::None, "Afterwards", "", false},
    {Movement::Rebalancing, "After the rebalancing", "", false},
    {Movement::Healing, "When the database has restored the missing replicas",
     "bring back the storage pods that are down or, if none is, lower the redundancy_mode", false},
    {Movement::Replication, "With the new redundancy", "", false},
    {Movement::Conversion, "During the conversion of the storage servers",
     "revert the storage_engine", true},
    {Movement::Exclusion, "After the exclusion",
     "set spec.skip to true, and include the excluded processes again with fdbcli", true},
    {Movement::Wiggle, "While the storage wiggle empties a server",
     "set perpetual_storage_wiggle to 0", false},
});

const MovementRow& movement_row(const Forecast& forecast) {
  const MovementRow& row = kMovements.at(static_cast<std::size_t>(forecast.movement));
  assert(row.movement == forecast.movement);
  return row;
}

std::vector<int> steps_from(const PlanState& state) {
  return state.step == 0 ? std::vector<int>() : std::vector{state.step};
}

/// If a lasting state has such a forecast, the state from which it has held; otherwise null.
template <class Predicate>
const PlanState* onset_of(const std::vector<PlanState>& states, Predicate holds) {
  const PlanState* onset = nullptr;
  for (const PlanState& state : states) {
    if (!holds(state.assessment->forecast)) {
      onset = nullptr;
      continue;
    }
    if (onset == nullptr) onset = &state;
    if (state.lasts) return onset;
  }
  return nullptr;
}

/// Sentences on the moves and the space that they need. For moves that have begun, they also say
/// how to stop them. The forecast must have a peak.
std::string forecast_text(const Forecast& forecast, bool has_begun) {
  const MovementRow& row = movement_row(forecast);
  std::string text = fmt::format("{}, {}.", row.when, forecast.peak.value().text());
  if (forecast.fullest() <= kDangerousShare) return text;
  text += fmt::format(
      " The forecast can be 10 points too low. No data moves to a disk over {:.0f} %, and one disk "
      "at {:.0f} % stops all writes, so add storage pods {}.",
      100 * kClosedShare, 100 * kFullShare, has_begun ? "now" : "first");
  if (has_begun && !row.stop.empty()) text += fmt::format(" To stop the copying, {}.", row.stop);
  return text;
}

void warn_of_peak(WarningList& list, const std::vector<PlanState>& states) {
  constexpr double kRounding = 5e-3;
  const Assessment& start = *states.front().assessment;
  const double present = start.fullest.value_or(0) + kRounding;
  const double inherited = std::max(present, start.forecast.fullest() + kRounding);
  const auto fill_of = [&](const Forecast& forecast) {
    const double fill = forecast.fullest();
    const bool counts = movement_row(forecast).is_change || fill > inherited ||
                        (fill > kDangerousShare && fill > present);
    return counts ? fill : 0;
  };
  double peak = 0;
  for (const PlanState& state : states) {
    if (state.lasts) peak = std::max(peak, fill_of(state.assessment->forecast));
  }
  if (peak <= kTargetShare) return;
  const auto is_peak = [&](const Forecast& one) { return fill_of(one) > peak - kRounding; };
  // A change that makes an inherited peak permanent answers for it.
  const PlanState* onset = onset_of(
      states, [&](const Forecast& one) { return is_peak(one) && movement_row(one).is_change; });
  if (onset == nullptr) onset = onset_of(states, is_peak);
  if (onset == nullptr) return;
  const Forecast& forecast = onset->assessment->forecast;
  const bool is_danger = peak > kDangerousShare;
  // Without steps, tight-space would count as a problem that the plan merely inherits.
  const bool is_tight = onset->step > 0 && (!is_danger || forecast.movement == Movement::Exclusion);
  // A new storage_memory shows in the forecast before any step has applied it.
  const bool has_begun = onset->step == 0 && (forecast.movement != Movement::Conversion ||
                                              list.desired == list.snapshot.spec);
  list.add(is_tight ? "tight-space" : "replicas-do-not-fit",
           is_danger ? plan::Severity::Danger : plan::Severity::Warning,
           forecast_text(forecast, has_begun), steps_from(*onset));
}

/// The steps that restart running processes while the snapshot's lack persists.
std::vector<int> early_restarts(const WarningList& list, const std::vector<PlanState>& states) {
  const PlanState* repaired =
      find_where(states, [](const PlanState& state) { return state.assessment->lack.empty(); });
  const auto runs = [&](const std::string& id) {
    const ProcessGroup* group = list.snapshot.find(id);
    return group == nullptr || !group->processes.empty();
  };
  return list.steps_with([&](const TraceStep& step) {
    return step.action == Action::KillProcesses && std::ranges::any_of(step.targets, runs) &&
           (repaired == nullptr || list.number_of(step) <= repaired->step);
  });
}

}  // namespace

std::vector<PlanState> states_of(const Simulation& simulation) {
  std::vector<PlanState> states;
  auto next = simulation.steps.begin();
  for (const AssessedState& state : simulation.world.states) {
    while (next != simulation.steps.end() && next->action != Action::Blocked &&
           next->serial <= state.serial)
      ++next;
    states.push_back(
        {static_cast<int>(next - simulation.steps.begin()), state.lasts, state.assessment.get()});
  }
  return states;
}

std::vector<WeakMoment> degraded_moments(const Simulation& simulation) {
  std::vector<WeakMoment> moments;
  const Assessment* last = nullptr;
  for (const PlanState& state : states_of(simulation)) {
    const Assessment& now = *state.assessment;
    const bool is_worse = last == nullptr || now.zone_failures < last->zone_failures ||
                          now.down.size() > last->down.size();
    if (is_worse && !now.down.empty())
      moments.push_back({state.step, now.down, now.down_zones, now.zone_failures});
    last = &now;
  }
  return moments;
}

std::optional<std::int64_t> peak_fill_percent(const Simulation& simulation) {
  std::optional<double> peak;
  for (const AssessedState& state : simulation.world.states) {
    const Forecast& forecast = state.assessment->forecast;
    peak = std::max(peak, state.assessment->fullest_disk());
    if (!state.lasts || forecast.movement == Movement::None) continue;
    if (!forecast.unknown.empty()) return std::nullopt;
    if (forecast.peak) peak = std::max(peak.value_or(0), forecast.fullest());
  }
  if (!peak) return std::nullopt;
  return std::llround(100 * std::clamp(*peak, 0.0, 1.0));
}

Footprint extra_footprint(const World& start, const Simulation& simulation) {
  Footprint more = start.latest_footprint;
  for (const TraceStep& step : simulation.steps) raise(more, step.footprint);
  for (const auto sum : kFootprintSums) more.*sum -= start.latest_footprint.*sum;
  return more;
}

namespace {

std::optional<plan::FaultTolerance> zone_tolerance(const Cluster& snapshot, const World& end) {
  if (!snapshot.database.is_given || end.states.empty()) return std::nullopt;
  const auto zones = mapped(end.states, [](const AssessedState& state) {
    return state.assessment->is_readable ? std::max(0, state.assessment->zone_failures) : 0;
  });
  return plan::FaultTolerance{"zone", zones.front(), std::ranges::min(zones), zones.back()};
}

plan::PodPlace pod_place(const ProcessGroup& group) {
  plan::PodPlace place{zone_of_group(group)};
  if (is_unknown_place(place.zone)) place.zone.clear();
  for (const Process& process : group.processes) {
    if (const auto share = free_share(process); share && is_stateful(group.process_class))
      place.disk_percent = std::max<std::int64_t>(
          place.disk_percent.value_or(0), std::llround(100 * std::clamp(1 - *share, 0.0, 1.0)));
  }
  return place;
}

}  // namespace

void add_layout(const Cluster& snapshot, const Simulation& simulation, plan::Plan& plan) {
  const World& end = simulation.world;
  plan.tolerance = zone_tolerance(snapshot, end);
  std::map<std::string_view, std::size_t> known;
  const auto pod_of = [&](const ProcessGroup& group) -> plan::PlacedPod& {
    const auto [at, is_new] = known.try_emplace(group.id, plan.pods.size());
    if (is_new) plan.pods.push_back({group.id, std::string(name(group.process_class))});
    return plan.pods[at->second];
  };
  for (const ProcessGroup& group : snapshot.groups) pod_of(group).before = pod_place(group);
  std::map<std::string, std::size_t> domains;
  for (const Member& group : end.groups) {
    if (group.resources_deleted) continue;
    pod_of(group).after = pod_place(group);
    if (bound_domain(group)) ++domains[zone_of_group(group)];
  }
  if (domains.empty() || plan.steps.empty()) return;
  const auto with_size = [](const auto& one) {
    return fmt::format("{} ({})", one.first, one.second);
  };
  plan.notes.push_back(
      {"fault-domains", "the fault domains afterwards, with their numbers of pods: " +
                            listed(mapped(domains, with_size), 30)});
}

void warn_of_early_restarts(WarningList& list) {
  const std::vector<PlanState> states = states_of(list.simulation);
  if (states.empty() || list.options.assume_healthy) return;
  const Assessment& start = *states.front().assessment;
  const Database& db = list.snapshot.database;
  const PlanState* exposed = find_where(states, [&](const PlanState& one) {
    return !one.assessment->failing_disks.empty() && one.assessment->down != start.down;
  });
  if (exposed != nullptr) {
    list.warn("failing-disk",
              fmt::format("While other pods are down, the database depends on a disk with I/O "
                          "errors. Replace {} first.",
                          listed(exposed->assessment->failing_disks, 3)),
              steps_from(*exposed));
  }
  if (!db.is_available || start.lack.empty()) return;
  // The operator restarts processes without checking the replicas.
  const auto warn_of_restarts = [&](const std::vector<int>& steps, plan::Severity severity) {
    list.add_for(steps, "restart-while-degraded", severity,
                 "Processes restart before the database has regained its fault tolerance. Wait "
                 "until it has, and make the change then.");
  };
  const bool is_reported = !db.is_given || lacks_fault_tolerance(list.start());
  if (is_reported) warn_of_restarts(early_restarts(list, states), plan::Severity::Danger);
  // Without any margin, the restart of one zone can stop the database.
  const auto has_more_down = [&](const PlanState& one) {
    // The assessment knows all about a small layout, and about the zone under maintenance.
    const bool is_explained = start.is_small || (!db.maintenance_zone.empty() &&
                                                 one.assessment->down_zones <= start.down_zones);
    if (is_explained && one.assessment->is_readable) return false;
    return !one.assessment->lack.empty() &&
           !std::ranges::all_of(one.assessment->down,
                                [&](const auto& id) { return contains(start.down, id); });
  };
  if (!is_reported && db.zone_failures.value_or(1) <= 0)
    warn_of_restarts(filtered(states, has_more_down, &PlanState::step), plan::Severity::Warning);
}

void warn_of_data_movement(WarningList& list) {
  const std::vector<PlanState> states = states_of(list.simulation);
  if (states.empty()) return;
  warn_of_peak(list, states);
  const PlanState* full =
      find_where(states, [](const PlanState& one) { return !one.assessment->full_logs.empty(); });
  if (full != nullptr && full->step > 0 && !full->assessment->forecast.uses_log_pods()) {
    list.add(
        "tight-space", plan::Severity::Danger,
        fmt::format("A recovery can put a log on {}, whose disk is full. That would stop writes.",
                    listed(full->assessment->full_logs, 3)),
        steps_from(*full));
  }
  const Forecast& start = states.front().assessment->forecast;
  // Without any status, the assumption database-assumed already leaves an exclusion unchecked.
  const auto is_unchecked = [&](const Forecast& one) {
    const bool is_new = one.movement != Movement::None && one.movement != start.movement;
    return !one.unknown.empty() && (is_new || movement_row(one).is_change) &&
           (list.snapshot.database.is_given || one.movement != Movement::Exclusion);
  };
  if (const PlanState* state = onset_of(states, is_unchecked)) {
    list.warn("space-unchecked",
              fmt::format("Whether the data fits afterwards was not checked: {}.",
                          state->assessment->forecast.unknown));
  }
  if (const PlanState* state = onset_of(states, std::mem_fn(&Forecast::uses_log_pods))) {
    // The few log pods of one data hall would have to hold and serve a whole replica.
    const bool by_hall = list.desired.redundancy().is_three_data_hall;
    list.add("storage-on-logs", by_hall ? plan::Severity::Danger : plan::Severity::Warning,
             fmt::format("Too few {} have storage pods, so FoundationDB moves replicas to {}. That "
                         "slows commits, and one full log disk stops them. Add storage pods.",
                         by_hall ? "data halls" : "zones", state->assessment->forecast.log_pods),
             steps_from(*state));
  }
  const auto is_stuck = [](const Forecast& one) {
    return one.is_closed && one.movement != Movement::None && one.fullest() < kClosedShare;
  };
  if (const PlanState* state = onset_of(states, is_stuck)) {
    list.warn(
        "no-receiving-team",
        fmt::format("Data must move, but {}. Add storage pods for a whole team.", kClosedText),
        steps_from(*state));
  }
  if (const PlanState* state = onset_of(states, std::mem_fn(&Forecast::is_stopped))) {
    list.warn("distribution-off",
              "Data distribution is turned off, so no data moves and exclusions do not finish. "
              "First run datadistribution on in fdbcli.",
              steps_from(*state));
  }
}

}  // namespace ballast::fdb
