// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/checks/outage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/checks/states.hpp"
#include "fdb/checks/status_messages.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/simulation/database/logs.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "kube/evictions.hpp"
#include "operators/plan/kube_gates.hpp"
#include "plan/changes.hpp"
#include "plan/effects.hpp"
#include "plan/gate.hpp"
#include "report/pool.hpp"
#include "report/text/summary.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::fdb {
namespace {

using operators::FactKind;

struct UnitRow {
  FailureUnit unit;
  const char* key;  ///< in the JSON
  const char* noun;
  int most;  ///< what the configuration promises
};

/// The data distributor notices a lost server after so many seconds
/// (DATA_DISTRIBUTION_FAILURE_REACTION_TIME).
constexpr int kReactionSeconds = 60;

class OutagePlanner {
 public:
  OutagePlanner(OutageSeries& series, const Outage& outage)
      : series_(series),
        snapshot_(*series.start.snapshot),
        outage_(outage),
        options_(series.options),
        world_(series.world),
        redundancy_(redundancy_of(live_configuration(world_.db, world_.spec).redundancy_mode)),
        plan_(series.head) {}

  operators::WavePart run() {
    const Availability now = before(world_);
    const std::string cluster = plan::cluster_label(plan_);
    for (const Worker& worker : now.workers()) {
      if (stops(worker) && worker.process != nullptr) stopped_.push_back(worker);
    }
    if (snapshot_.database.is_available) report_tolerance(now);
    if (!snapshot_.database.is_available) {
      block("unavailable", unavailable_text(snapshot_.database), "repair the database first");
    } else if (!stopped_.empty()) {
      plan_steps();
    }
    plan_.headline =
        stopped_.empty() && plan_.blocked.empty()
            ? fmt::format("nothing to do: no process of {} runs on {}.", cluster, outage_.subject)
            : fmt::format("Take {} down temporarily for {}{}.", outage_.subject, cluster,
                          stopped_.empty() ? "" : ": stop " + listed(stopped_ids(), 3));
    judge_inputs();
    plan_.totals.steps = plan_.totals.phases = std::ssize(plan_.steps);
    plan_.result = plan::outcome_of(plan_);
    // The commands of a step would be shown as those that the operator runs.
    for (plan::Step& step : plan_.steps) step.commands.clear();
    if (moved_) series_.world = std::move(*moved_);
    if (outage_state_ && outage_state_->displaced > 0) recruit_roles(series_.world);
    return {std::move(plan_), wave_.procedure(), margin_,
            margin_ > 0 ? counted(margin_.value_or(0), "more " + series_.unit)
                        : "no other " + series_.unit,
            fails_over_};
  }

 private:
  [[nodiscard]] bool stops(const Worker& worker) const { return outage_(worker); }

  [[nodiscard]] std::vector<std::string> stopped_ids() const {
    std::vector<std::string> ids;
    for (const Worker& worker : stopped_) {
      if (worker.id.empty() || ids.empty() || ids.back() != worker.id)
        ids.emplace_back(worker.id.empty() ? worker.zone : worker.id);
    }
    return ids;
  }

  static Availability before(const World& world) { return {world, workers_of(world)}; }

  [[nodiscard]] Availability during(const World& world) const {
    return before(world).without([&](const Worker& worker) { return stops(worker); });
  }

  /// The zones that may fail next; -1 if the database is not available.
  [[nodiscard]] int margin_of(const Availability& state) const {
    if (!state.loss().empty()) return -1;
    return state.recovered().tolerated(FailureUnit::Zone, redundancy_.fault_tolerance);
  }

  /// Other coordinators cannot raise such a margin, and the search for them copies the world.
  [[nodiscard]] bool is_limited_by_storage(const Availability& down, int margin) const {
    const bool is_by_zone = !redundancy_.is_three_data_hall &&
                            live_configuration(world_.db, world_.spec).regions.empty();
    return is_by_zone && margin >= 0 &&
           margin + std::ssize(down.degraded_zones()) >= redundancy_.fault_tolerance;
  }

  /// An earlier outage may have moved the coordinators, and the original ones may be better here.
  [[nodiscard]] std::optional<World> best_other_world() const {
    std::optional<World> best;
    const auto offer = [&](std::optional<World> other) {
      if (other && (!best || margin_of(during(*other)) > margin_of(during(*best))))
        best = std::move(other);
    };
    offer(with_other_coordinators(series_.start, outage_));
    if (coordinator_addresses(world_) != coordinator_addresses(series_.start)) {
      World original = series_.start;
      recruit_roles(original);
      offer(std::move(original));
    }
    return best;
  }

  static std::vector<std::string> coordinator_addresses(const World& world) {
    return mapped(world.db.coordinators, [](const auto& one) { return to_string(one.address); });
  }

  void plan_steps() {
    Availability down = during(world_);
    int margin = margin_of(down);
    const auto moved = is_limited_by_storage(down, margin) ? std::nullopt : best_other_world();
    // A change of the coordinators causes a recovery, so it must gain something. If the database is
    // down anyway, the cause that would remain is the one to report.
    const bool moves =
        moved && (margin_of(during(*moved)) > margin || (margin < 0 && !options_.allow_unsafe));
    if (moves) {
      down = during(*moved);
      margin = margin_of(down);
    }
    margin_ = margin;
    if (margin < 0 && !options_.allow_unsafe) {
      return block(
          "outage", "the database would not be available: " + down.loss(),
          world_.db.maintenance_zone.empty()
              ? fmt::format("take fewer nodes down at a time, wait until no replica is missing, or "
                            "{} to move the processes away first",
                            is_status_only(snapshot_) ? "run exclude in fdbcli" : "add --permanent")
              : fmt::format("zone {} is under maintenance, and counts as down. When its processes "
                            "are back, run maintenance off in fdbcli",
                            world_.db.maintenance_zone));
    }
    if (!is_status_only(snapshot_)) wave_.cordon(outage_.nodes);
    await_processes();
    if (moves) change_coordinators(*moved);
    const World& prepared = moves ? *moved : world_;
    full_log_ = first_full_log(prepared, down.workers());
    const bool keeps_data = prepare_storage(down) && prepare_distributor(down, moves);
    if (std::ranges::any_of(stopped_, &Worker::holds_data)) {
      wave_.add_fact(FactKind::HealthyData);
      wave_.complete({"wait",
                      {{"cluster", snapshot_.name, ""}},
                      "the database may have to copy data",
                      {},
                      {status_gate(fmt::format("the data of {} is healthy", snapshot_.name),
                                   ".cluster.data.state.healthy")}},
                     kReactionSeconds + 10);
    }
    stop_pods();
    assess_outage(prepared, keeps_data);
    fails_over_ = margin >= 0 && down.recovered().primary_region() != down.primary_region();
    warn_of_taints();
    const int step = plan_.steps.back().n;
    const std::int64_t all = std::ssize(prepared.db.coordinators);
    plan_.weakest = {
        {step, "redundancy", listed(stopped_ids(), 3), margin, 0},
        {step, "quorum", counted(all, "coordinator"), down.reachable_coordinators(), all / 2 + 1}};
    if (outage_state_->displaced > 0 || moves)
      plan_.weakest.push_back({step, "availability", "a recovery", "a pause of a few seconds", {}});
    if (margin < 0) return warn("outage", "The database is not available: " + down.loss() + ".");
    if (full_log_) report_deadline(*full_log_, prepared);
    if (fails_over_) {
      warn("failover",
           fmt::format(
               "The primary region moves from {0} to {1}, so clients near {0} see a higher "
               "latency. It moves back when {0} has caught up, if {0} has the higher priority.",
               down.primary_region(), down.recovered().primary_region()));
    }
    plan_.after = ValueMap{{"tolerance", tolerance_of(down.recovered())}};
    const std::string result = fmt::format(
        "the database stays available, and then tolerates {}",
        margin == 0 ? "no further " + series_.unit + " failure"
                    : counted(std::int64_t{margin}, "more " + series_.unit + " failure"));
    if (!snapshot_.given.pods && !is_status_only(snapshot_))
      note("outage-by-status", "If the pods are as healthy as the status says, " + result + ".");
    plan_.notes.insert(plan_.notes.begin(), {"outage-margin", result});
  }

  [[nodiscard]] std::vector<plan::Subject> group_subjects(
      const std::vector<std::string>& ids) const {
    GroupClasses classes(snapshot_);
    const char* kind = is_status_only(snapshot_) ? "server" : "process_group";
    return mapped(ids, [&](const auto& id) { return plan::Subject{kind, id, classes.of(id)}; });
  }

  [[nodiscard]] std::string fdbcli(const std::string& command) const {
    if (outage_.client.empty()) return "fdbcli --exec " + shell_quoted(command);
    return fmt::format("kubectl -n {} exec {} -c foundationdb -- fdbcli --timeout=40 --exec {}",
                       shell_word(snapshot_.name_space), shell_word(outage_.client),
                       shell_quoted(command));
  }

  [[nodiscard]] plan::Gate status_gate(std::string text, const std::string& filter) const {
    return {std::move(text), status_test(fdbcli("status json"), filter)};
  }

  /// Under maintenance, the status counts the replicas of a stopped server as healthy. It also
  /// lists a dead process for some seconds, but without its locality.
  void await_processes() {
    const plan::Gate have_stopped =
        plan::json_gate("no pod is still terminating",
                        fmt::format("kubectl -n {} get pods -l {} -o json",
                                    shell_word(snapshot_.name_space), label_selector(snapshot_)),
                        "all(.items[]; .metadata.deletionTimestamp == null)");
    const auto running = std::ranges::count_if(workers_of(world_), [](const Worker& one) {
      return one.is_up && !one.is_excluded && (one.group == nullptr || !one.group->is_marked());
    });
    const auto term = [](const auto& label) { return label.first + "=" + label.second; };
    wave_.add_fact(FactKind::SettledPods, {joined(snapshot_.spec.match_labels, ",", term)});
    wave_.add_fact(FactKind::Processes, {std::to_string(running)});
    wave_.restore(
        {"wait",
         group_subjects(stopped_ids()),
         "the servers must fetch the writes that they have missed",
         {},
         {have_stopped,
          status_gate(
              fmt::format("all {} processes of {} run and have caught up", running, snapshot_.name),
              fmt::format("[.cluster.processes[] | select(.locality.zoneid and .excluded != true)] "
                          "| length >= {} and all(.[].roles[]?; (.data_lag.seconds // 0) < 10)",
                          running))}});
  }

  void change_coordinators(const World& moved) {
    moved_ = moved;
    const auto addresses = coordinator_addresses(moved);
    wave_.add_fact(FactKind::Coordinators, {joined(addresses, ",")});
    wave_.prepare(
        {"change-coordinators",
         group_subjects(mapped(moved.db.coordinators, &CoordinatorState::held_by)),
         "too many of the current ones would be down",
         operators::by_hand(fdbcli("coordinators " + joined(addresses, " "))),
         {status_gate(
             "the coordinators have changed",
             fmt::format(".cluster.connection_string as $s | all({}[]; inside($s)){}",
                         plan::jq_list(addresses),
                         outage_.client.empty()
                             ? ""
                             : R"( and .cluster.recovery_state.name == "fully_recovered")"))}});
  }

  /// No input shows how fast the database copies, so the pods and the healing get half the time
  /// each.
  [[nodiscard]] std::int64_t window_seconds() const {
    if (!full_log_) return kMaintenanceSeconds;
    const std::int64_t half = std::clamp<std::int64_t>(
        (full_log_->seconds() - kReactionSeconds) / 2, 1, kMaintenanceSeconds);
    return half < 60 ? half : half - half % 60;
  }

  [[nodiscard]] std::optional<std::int64_t> stopped_bytes() const {
    std::optional<std::int64_t> bytes;
    for (const Worker& worker : stopped_) add_known(bytes, worker.process->stored_bytes);
    return bytes;
  }

  /// Whether the database frees the logs by itself if the pods are late.
  [[nodiscard]] bool heals_safely(const World& world) const {
    const Forecast late = forecast_of(world, during(world).workers());
    return reacts_to_failures(world.db) && late.shortage.empty() && !late.is_closed &&
           late.fullest() <= kDangerousShare;
  }

  [[nodiscard]] std::string healing_text() const {
    if (!contains(plan_.steps, "start-maintenance", &plan::Step::action))
      return "Otherwise the database must have copied their data by then";
    return fmt::format(
        "Maintenance mode ends after {}, which leaves the rest of the time to copy their data{}",
        duration_text(window_seconds()),
        stopped_bytes() ? " (" + size_text(stopped_bytes().value_or(0)) + ")" : "");
  }

  void report_deadline(const LogDisk& log, const World& world) {
    constexpr std::int64_t kDay = 86'400;
    const std::int64_t seconds = log.seconds();
    if (seconds >= kDay) return;
    const int step = plan_.steps.back().n;
    plan_.weakest.push_back(
        {step, std::string(report::kLogTime), log.group, seconds, kLeastLogSeconds});
    wave_.limit_time(seconds, "FoundationDB's logs fill and stop all commits");
    const bool is_danger = seconds < kLeastLogSeconds;
    const bool heals = !is_danger && heals_safely(world);
    std::string advice =
        heals ? healing_text() : "The database cannot safely restore their replicas elsewhere";
    if (is_danger) advice = "First reduce the writes, or enlarge the log volumes";
    const std::string text = fmt::format(
        "logs keep all writes meanwhile: {}. That is the deadline for the {} to be back. {}",
        log.text(), is_status_only(snapshot_) ? "servers" : "pods", advice);
    if (seconds >= kMaintenanceSeconds) return note("outage-deadline", "the " + text);
    if (heals) return warn("outage-deadline", "The " + text + ".");
    plan_.warnings.push_back({"log-deadline",
                              is_danger ? plan::Severity::Danger : plan::Severity::Warning,
                              "The " + text + ".",
                              {step},
                              {}});
  }

  /// Maintenance mode covers one zone, and a failed storage server elsewhere ends it.
  /// Returns false if the database will copy the data of the stopped servers.
  bool prepare_storage(const Availability& down) {
    if (std::ranges::none_of(stopped_, &Worker::holds_data) || !reacts_to_failures(world_.db))
      return true;
    const std::vector<std::string> zones = down.degraded_zones();
    if (zones.size() != 1) return false;
    const std::int64_t seconds = window_seconds();
    const bool lasts_too_long =
        seconds < kMaintenanceSeconds && world_.db.maintenance_until > world_.now + seconds;
    if (zones.front() == world_.db.maintenance_zone && !lasts_too_long) {
      wave_.add_fact(FactKind::Window, {zones.front(), std::to_string(seconds)});
      return true;
    }
    // fdbcli splits words and commands outside of double quotes.
    const bool is_plain = zones.front().find_first_of(" ;\"\\") == std::string::npos;
    const std::string command = fmt::format(
        "maintenance on {} {}", is_plain ? zones.front() : plan::jq_text(zones.front()), seconds);
    wave_.add_fact(FactKind::Maintenance, {zones.front(), std::to_string(seconds)});
    const std::vector<plan::Subject> zone{{"zone", zones.front(), ""}};
    const std::string name = plan::jq_text(zones.front());
    wave_.prepare(
        {"start-maintenance",
         zone,
         "otherwise the database copies the data of the stopped servers after a minute",
         operators::by_hand(fdbcli(command)),
         {status_gate("the zone is under maintenance", ".cluster.maintenance_zone == " + name)}});
    if (seconds < kMaintenanceSeconds)
      plan_.steps.back().system = ValueMap{{"shortened_seconds", seconds}};
    // By then, the maintenance may be that of somebody else.
    const plan::Gate ended =
        status_gate("the maintenance has ended", ".cluster.maintenance_zone != " + name);
    wave_.restore({"end-maintenance",
                   zone,
                   "the processes are back",
                   operators::by_hand(fdbcli("maintenance off"), ended.command),
                   {ended}});
    wave_.limit_time(seconds, "FoundationDB's maintenance mode expires");
    const Automation& automation = snapshot_.spec.automation;
    if (automation.use_maintenance_checker || automation.reset_maintenance) {
      warn("maintenance-reset",
           "The operator ends a maintenance that it has not started. Set UseMaintenanceModeChecker "
           "and resetMaintenanceMode in automationOptions.maintenanceModeOptions to false first.");
    }
    return !automation.use_maintenance_checker && !automation.reset_maintenance;
  }

  /// A data distributor that starts during the outage has no metrics of the stopped servers. It
  /// counts their teams twice (TCTeamInfo::getLoadAverage), and empties them despite maintenance
  /// mode. Returns false if it may also find an older failure, which ends that mode.
  bool prepare_distributor(const Availability& down, bool moves_coordinators) {
    const bool restarts =
        moves_coordinators || std::ranges::any_of(stopped_, &Worker::has_transaction_role);
    if (!restarts || std::ranges::none_of(stopped_, &Worker::holds_data)) return true;
    if (!world_.db.is_rebalancing_off &&
        !world_.db.messages.contains("data_distribution_disabled")) {
      const std::vector<plan::Subject> cluster{{"cluster", snapshot_.name, ""}};
      wave_.prepare(
          {"pause-rebalancing", cluster, "after a recovery, it would empty the stopped servers",
           operators::by_hand(fdbcli("datadistribution disable rebalance"))},
          false);
      wave_.add_fact(FactKind::RebalancingPause);
      wave_.restore({"resume-rebalancing", cluster, "the processes are back",
                     operators::by_hand(fdbcli("datadistribution enable rebalance"))});
    }
    return !reacts_to_failures(world_.db) ||
           std::ranges::none_of(down.workers(), [&](const Worker& one) {
             return one.process == nullptr && one.process_class == ProcessClass::Storage &&
                    !one.is_excluded && !stops(one);
           });
  }

  void assess_outage(const World& world, bool keeps_data) {
    const auto state_if = [&](bool is_back_in_time) {
      Workers workers = workers_of(world);
      for (Worker& worker : workers) {
        if (!stops(worker)) continue;
        worker.is_expected = worker.is_up && is_back_in_time;
        worker.is_up = false;
      }
      return assess(world, workers);
    };
    Assessment state = state_if(keeps_data);
    if (full_log_) {
      // Without a usable window, the logs grow for an hour, or until they are full.
      const bool has_window = full_log_->seconds() >= kLeastLogSeconds && heals_safely(world);
      const double share =
          full_log_->share_after(has_window ? window_seconds() : kMaintenanceSeconds);
      state.fullest_log = std::max(state.fullest_log, share);
      // The pods may return after a shortened window, and the database has then begun to heal.
      if (has_window && state.fullest && window_seconds() < kMaintenanceSeconds)
        state.fullest = std::max(*state.fullest, state_if(false).forecast.fullest());
    }
    outage_state_ = std::make_shared<const Assessment>(std::move(state));
    if (std::ranges::none_of(stopped_, &Worker::holds_data) || !reacts_to_failures(world.db))
      return;
    if (keeps_data) {
      const Forecast late = state_if(false).forecast;
      if (late.fullest() <= kDangerousShare) return;
      return warn("maintenance-expiry",
                  "If the maintenance expires before the pods are back, or a recovery happens "
                  "while rebalancing is on, the database copies their data, and " +
                      late.peak->text() + ".");
    }
    // Without a complete team, the data distributor has nowhere to copy to.
    if (!outage_state_->forecast.shortage.empty()) return;
    plan_.totals.bytes = stopped_bytes();
    const std::vector<std::string> zones = during(world).degraded_zones();
    if (zones.size() < 2) return;
    if (!outage_.client.empty()) {
      return warn(
          "outage-copies",
          "some waves stop storage servers of several zones, so the database copies their data");
    }
    warn("outage-copies",
         fmt::format("Storage servers of {} would be down ({}), but maintenance mode covers only "
                     "one. After a minute, the database copies their data to the other servers.",
                     counted(zones.size(), "zone"), listed(zones, 3)));
  }

  void warn_of_taints() {
    const Replacements& rules = snapshot_.spec.automation.replacements;
    std::optional<std::int64_t> soonest;
    for (const std::string_view key : kube::kOutageTaints) {
      const TaintOption* rule = find_by(rules.taints, key, &TaintOption::key);
      if (rule == nullptr) rule = find_by(rules.taints, "*", &TaintOption::key);
      if (rule != nullptr && rule->seconds < rules.failure_seconds - rules.taint_seconds)
        soonest = std::min(soonest.value_or(rule->seconds), rule->seconds);
    }
    if (!rules.enabled || !soonest || outage_.nodes.empty()) return;
    warn("outage-taint",
         fmt::format("Under taintReplacementOptions, the operator replaces the process groups of a "
                     "cordoned or failed node after {}.",
                     duration_text(*soonest + rules.taint_seconds)));
  }

  void stop_pods() {
    const operators::KubeGates kube(snapshot_.name_space);
    plan::Step& step =
        wave_.add({"stop-processes", group_subjects(stopped_ids()), "their nodes go down"});
    for (const Worker& worker : stopped_) {
      if (!worker.owns_disk || worker.group == nullptr || host_of(*worker.group).empty()) continue;
      const Pod& pod = *worker.group->pod;
      step.done_when.push_back(plan::json_gate(fmt::format("{} has left {}", pod.name, pod.node),
                                               kube.get("pod", pod.name),
                                               ".spec.nodeName != " + plan::jq_text(pod.node)));
    }
    plan_.totals.restarted = std::ssize(step.targets) + 1;
    plan_.totals.bytes = 0;
    for (const std::string& command : plan_.start_commands)
      note("drain-start", std::string(report::kStartNote) + command);
    const Replacements& replacements = snapshot_.spec.automation.replacements;
    // The operator gives every pod emptyDir volumes for its binaries and trace logs.
    wave_.end_with_notes(
        "", true,
        "wait until hfdb status finds no problem" +
            (replacements.enabled
                 ? fmt::format(". The operator replaces process groups that are down for {} min",
                               replacements.failure_seconds / 60)
                 : ""));
  }

  /// The units that this database can lose as a whole.
  [[nodiscard]] std::vector<UnitRow> units() const {
    const int most = redundancy_.fault_tolerance;
    std::vector<UnitRow> rows = {{FailureUnit::Node, "nodes", "host", most},
                                 {FailureUnit::Zone, "zones", series_.unit.c_str(), most}};
    if (redundancy_.is_three_data_hall)
      rows.push_back({FailureUnit::Hall, "data_halls", "data hall", 1});
    if (live_configuration(world_.db, world_.spec).usable_regions > 1)
      rows.push_back({FailureUnit::Center, "data_centers", "data center", 1});
    return rows;
  }

  /// Appends "any 2 hosts" and the like to `phrases`, if that is given.
  [[nodiscard]] Value tolerance_of(const Availability& state,
                                   std::vector<std::string>* phrases = nullptr) const {
    Value counts = Value::map();
    for (const UnitRow& row : units()) {
      const int count = state.loss().empty() ? state.tolerated(row.unit, row.most) : 0;
      counts.set(row.key, count);
      if (phrases != nullptr && count > 0)
        append_once(*phrases, "any " + counted(std::int64_t{count}, row.noun));
    }
    return counts;
  }

  void report_tolerance(const Availability& now) {
    std::vector<std::string> phrases;
    plan_.before = ValueMap{{"tolerance", tolerance_of(now, &phrases)}};
    note("outage-tolerance", phrases.empty()
                                 ? "at present, the loss of a single node can stop the database"
                                 : "you can take down " + joined(phrases, " or ") + " at a time");
  }

  /// The checks of the inputs and the states are those of any plan that stops pods.
  void judge_inputs() {
    Simulation& simulation = series_.trace;
    simulation.steps.clear();
    simulation.world.states = series_.start.states;
    for (const plan::Step& step : plan_.steps) simulation.steps.emplace_back().serial = step.n;
    for (const plan::Blocked& one : plan_.blocked)
      simulation.steps.push_back(final_block(world_, one.code, one.text));
    std::vector<AssessedState>& states = simulation.world.states;
    // The outage may be under way, and then its pods are expected back within the maintenance.
    states.front().lasts = !stopped_.empty() || world_.db.maintenance_zone.empty();
    if (outage_state_) states.push_back({plan_.steps.back().n, 0, true, outage_state_});
    plan_.totals.fullest_disk_percent = peak_fill_percent(simulation);
    add_layout(snapshot_, simulation, plan_);
    if (plan_.tolerance && !plan_.weakest.empty()) {
      // The nodes come back, and the margin of the outage also covers a recovery during it.
      plan_.tolerance->after = plan_.tolerance->before;
      plan_.tolerance->lowest = std::clamp<std::int64_t>(
          report::number_in(plan_.weakest.front().left), 0, plan_.tolerance->lowest);
    }
    WarningList list(snapshot_, snapshot_.spec, options_, simulation);
    list.share_start(series_.start);
    warn_of_space(list);
    warn_of_snapshot(list);
    append_all(plan_.warnings, list.take());
    add_everyday_messages(snapshot_.database, plan_);
    plan_.assumptions = list_assumptions(snapshot_, options_, simulation);
    std::erase_if(plan_.assumptions,
                  [](const auto& one) { return one.code == "optimistic-world"; });
  }

  void note(const char* code, std::string text) { plan_.notes.push_back({code, std::move(text)}); }

  void warn(const std::string& code, std::string text) {
    plan_.warnings.push_back({code, report::severity_in_table(code), std::move(text), {}, {}});
  }

  void block(const char* code, std::string text, std::string remedy) {
    plan_.blocked.push_back(operators::block_with_fix(code, std::move(text), std::move(remedy)));
    plan_.blocked.back().subject = {"cluster", snapshot_.name, ""};
  }

  OutageSeries& series_;
  const Cluster& snapshot_;
  const Outage& outage_;
  const PlanOptions& options_;
  const World& world_;
  const Redundancy redundancy_;
  plan::Plan plan_;
  std::shared_ptr<const Assessment> outage_state_;  ///< null if no process stops
  Workers stopped_;
  operators::WaveWriter wave_{plan_};
  std::optional<World> moved_;  ///< if the coordinators change
  std::optional<std::int64_t> margin_;
  std::optional<LogDisk> full_log_;  ///< the first to fill during the outage
  bool fails_over_ = false;
};

}  // namespace

std::optional<World> with_other_coordinators(const World& world, const Outage& outage) {
  const Availability now(world, workers_of(world));
  for (const bool spares_outage : {true, false}) {
    std::set<std::string_view> avoided;
    for (const Worker& worker : now.workers()) {
      if (!worker.is_up || (spares_outage && outage(worker))) avoided.insert(worker.id);
    }
    // The choice skips excluded processes.
    World rest = world;
    for (Member& group : rest.groups) {
      for (Process& process : group.processes) process.is_excluded |= avoided.contains(group.id);
    }
    for (ForeignProcess& other : rest.db.foreign)
      other.process.is_excluded |= avoided.contains(other.group);
    const auto choice = choose_coordinators(rest);
    if (!choice) continue;
    World moved = world;
    set_coordinators(moved, Reconciler::ChangeCoordinators, *choice, "NODE_DRAINED",
                     "too many of the current ones would be down");
    // The change causes a recovery, after which other pods may have the logs.
    recruit_roles(moved);
    return moved;
  }
  return std::nullopt;
}

OutageSeries::OutageSeries(const Cluster& snapshot, const PlanOptions& given)
    : options(given),
      start(make_world(snapshot, snapshot.spec, given)),
      world(start),
      trace{start, Ending::Reconciled, {}, {}, {}, 0},
      head(empty_plan(snapshot, snapshot.spec, given, snapshot.generation)) {}

operators::WavePart OutageSeries::next(const Outage& outage) {
  return OutagePlanner(*this, outage).run();
}

}  // namespace ballast::fdb
