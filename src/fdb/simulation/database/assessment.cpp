// SPDX-License-Identifier: BSD-2-Clause
// The one assessment of a state of the database.
#include "fdb/simulation/database/assessment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <memory>
#include <set>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/simulation/operator/exclude.hpp"

namespace ballast::fdb {
namespace {

/// A message that the status has if one of its own transactions has timed out.
struct Probe {
  const char* message;
  bool stops_reads;
};

/// Batch transactions are left out, because the ratekeeper delays them on purpose.
constexpr auto kProbes = std::to_array<Probe>({
    {"immediate_priority_transaction_start_probe_timeout", true},
    {"transaction_start_probe_timeout", true},
    {"read_probe_timeout", true},
    {"commit_probe_timeout", false},
    // The schema of the status has these names for the same probes.
    {"transaction_start_timeout", true},
    {"read_timeout", true},
    {"commit_timeout", false},
});

const Probe* failed_probe(const Database& db) {
  return find_where(kProbes,
                    [&](const Probe& probe) { return db.messages.contains(probe.message); });
}

void add_reported_outage(const Database& db, Assessment& state) {
  const Probe* failed = failed_probe(db);
  if (db.is_available && failed == nullptr) return;
  state.outage = db.is_available
                     ? fmt::format("transactions time out (the status reports {})", failed->message)
                     : unavailable_text(db);
  state.commits = false;
  state.is_readable = state.is_readable && failed != nullptr && !failed->stops_reads;
}

std::string unlisted_loss(const World& world) {
  if (!is_status_only(*world.snapshot))
    return "the stored bytes show that a storage server of another cluster object is down";

  const ForeignProcess* dead = find_where(world.db.foreign, has_just_died);
  if (dead == nullptr || dead->process.addresses.empty())
    return "a storage server seems to be down: the others hold fewer bytes than all replicas need";
  return fmt::format("the process at {} has stopped, and may have held replicas",
                     to_string(dead->process.addresses.front()));
}

std::string missing_replicas(const World& world, const Workers& workers) {
  const Database& db = world.db;
  if (!db.is_given) return db.full_replication == false ? "not fully replicated" : "";
  if (auto reported = lacks_fault_tolerance(world)) return std::move(*reported);
  const auto stranded = filtered(
      workers, [](const Worker& one) { return one.process == nullptr && one.holds_data; },
      [](const Worker& one) { return std::string(one.id); });
  if (!stranded.empty())
    return fmt::format("the replicas on {} are down, and have not been restored elsewhere",
                       listed(stranded, 3));
  for (const Worker& one : workers) {
    if (one.has_unready_node && (one.holds_data || one.holds_log))
      return fmt::format("{} runs on {}, which is not Ready", one.id, node_of(one));
  }
  if (world.lacks_foreign_replica) return unlisted_loss(world);
  if (db.messages.contains("possibly_losing_data")) return "the logs report possibly_losing_data";
  return "";
}

/// The cluster controller also moves roles off storage processes when a better class gets a new
/// pod.
std::ptrdiff_t displaced_roles(const Workers& workers) {
  const bool has_better = std::ranges::any_of(workers, [](const Worker& one) {
    return one.member != nullptr && one.member->pod_created &&
           is_transaction_system(one.process_class);
  });
  return std::ranges::count_if(workers, [&](const Worker& one) {
    return one.has_transaction_role && (!one.is_up || one.process->is_excluded ||
                                        (has_better && one.process_class == ProcessClass::Storage));
  });
}

/// The ratekeeper stops writes if any log or storage server is out of space. It ignores one zone
/// that lags (MAX_MACHINES_FALLING_BEHIND), but none that is full.
void add_present_fill(const World& world, const Workers& workers, Assessment& state) {
  const auto reports = [](const Worker& one) { return one.process != nullptr && one.holds_data; };
  for (const Store& store : stores_of(world, workers, Locality::Center, false, reports)) {
    if (store.total <= 0) continue;
    double fill = (store.data + store.other) / store.total;
    // The figures of a process hold even if it does not share the disk, or its files are
    // compressed.
    if (const Process* first = store.workers.front().process;
        first != nullptr && !first->disk.empty())
      fill = std::min(fill, 1 - free_share(*first).value_or(0));
    state.fullest = std::max(state.fullest.value_or(0), fill);
  }
  for (const Worker& worker : workers) {
    if (reports(worker) && stores_in_memory(*worker.process))
      state.fullest = std::max(state.fullest.value_or(0), server_fill(*worker.process));
    if (worker.is_up && worker.holds_log && !worker.holds_data)
      state.fullest_log = std::max(state.fullest_log, 1 - free_share(*worker.process).value_or(1));
    const bool may_log = worker.holds_log || (state.displaced > 0 && !worker.is_excluded);
    const bool is_for_logs =
        is_log_class(worker.process_class) || (worker.holds_log && !worker.holds_data);
    if (worker.is_up && may_log && is_for_logs &&
        free_share(*worker.process).value_or(1) < 1 - kFullShare)
      append_once(state.full_logs, std::string(worker.id));
  }
  if (state.full_logs.empty() && state.fullest <= kFullShare) return;
  state.commits = false;
  state.outage = fmt::format("a {} disk is over {:.0f} % full, which stops all writes",
                             state.full_logs.empty() ? "storage" : "log", 100 * kFullShare);
}

/// The status keeps the last error of a process, so such a disk may still work, but is no reserve.
/// A restart clears the message, but does not repair the disk.
void add_failing_disks(const World& world, const Availability& availability, Assessment& state) {
  const auto had_errors = filtered(
      world.snapshot->groups,
      [](const ProcessGroup& one) {
        return std::ranges::any_of(one.processes, &Process::has_io_error);
      },
      &ProcessGroup::id);
  for (const Worker& one : availability.workers()) {
    if (!one.is_up || (!one.holds_data && !one.holds_log)) continue;
    if (one.process->has_io_error ||
        (one.member != nullptr && !one.member->is_new && contains(had_errors, one.id)))
      append_once(state.failing_disks, std::string(one.id));
  }
  const auto is_failing = [&](const Worker& one) { return contains(state.failing_disks, one.id); };
  if (!state.failing_disks.empty() && availability.without(is_failing).loss().empty())
    state.failing_disks.clear();
}

/// With few zones or coordinators, FoundationDB reports less tolerance than the mode promises even
/// if nothing has failed (faultToleranceStatusFetcher). No wait changes that.
bool is_limited_by_layout(const Database& db, const Availability& intact) {
  const int reported = db.zone_failures.value_or(-1);
  return reported >= 0 && db.maintenance_zone.empty() && intact.is_complete() &&
         intact.loss().empty() && intact.tolerated(FailureUnit::Zone, reported + 1) <= reported;
}

/// A checksum of all that a simulation changes and assess() reads. Most steps change none of it,
/// and a plan can have thousands.
std::uint64_t checksum_of(const World& world) {
  std::uint64_t sum = 0;
  const auto add = [&](auto... values) {
    constexpr std::uint64_t kOddMultiplier = 0x9E3779B97F4A7C15;
    ((sum = (sum ^ (sum >> 29U) ^ static_cast<std::uint64_t>(values)) * kOddMultiplier + 1), ...);
  };
  const auto add_process = [&](const Process& one) {
    add(one.is_excluded, one.has_role, one.has_log_role, one.has_storage_role, one.is_coordinator,
        one.has_transaction_role, one.started.value_or(0), one.stored_bytes.value_or(0));
  };
  for (const Member& group : world.groups) {
    const auto is_idle = [](const Process& one) {
      return one.is_excluded && !one.has_role && !one.is_coordinator;
    };
    if (group.is_marked() && !group.has_stranded_data && !group.exclude_running &&
        std::ranges::all_of(group.processes, is_idle))
      continue;
    add(group.number, group.pod_deleted, group.resources_deleted, group.exclude_running,
        group.is_excluded(), group.has_stranded_data, !group.pod || group.pod_created,
        group.pod_created && is_transaction_system(group.process_class),
        group.has_stranded_data && group.is_marked() && has_exclusion(world.db, group));
    for (const Process& process : group.processes) add_process(process);
  }
  const Database& db = world.db;
  for (const ForeignProcess& other : db.foreign) add_process(other.process);
  for (const CoordinatorState& coordinator : db.coordinators) add(coordinator.is_reachable);
  for (const int left : db.replicas_remaining.value_or(std::vector<int>())) add(left);
  for (const LogSet& set : db.logs.value_or(std::vector<LogSet>())) add(set.tolerance);
  const DatabaseConfiguration& live = live_configuration(db, world.spec);
  const std::hash<std::string> hash;
  add(db.is_available, db.data_is_healthy, db.zone_failures.value_or(-2), hash(db.maintenance_zone),
      hash(configure_text(live, false)), world.replication_pending, world.status.is_configured);
  return sum;
}

}  // namespace

Assessment assess(const World& world, const Workers& workers) {
  Assessment state;
  // A database that does not exist yet has nothing to lose.
  if (!world.status.is_configured && !world.replica.on_disk) return state;
  const int promised =
      redundancy_of(live_configuration(world.db, world.spec).redundancy_mode).fault_tolerance;
  const Availability availability(world, workers);
  std::set<std::string_view> zones;
  for (const Worker& worker : availability.workers()) {
    if (worker.is_up || (!worker.holds_data && !worker.holds_log)) continue;
    if (state.down.empty() || state.down.back() != worker.id) state.down.emplace_back(worker.id);
    zones.insert(worker.zone);
  }
  state.displaced = displaced_roles(workers);
  state.down_zones = static_cast<int>(zones.size());
  state.commits = availability.commit_loss().empty();
  // A client needs a read version from the transaction system before it can read.
  state.is_readable = state.commits && availability.has_all_data();
  if (!state.is_readable) {
    state.zone_failures = std::min(-1, promised - state.down_zones);
  } else {
    // Servers that no input lists can fail too.
    const int most = availability.is_complete() ? promised : promised - state.down_zones;
    state.zone_failures = availability.tolerated(
        FailureUnit::Zone, std::max(0, std::min(most, world.db.zone_failures.value_or(most))));
    add_failing_disks(world, availability, state);
  }
  add_present_fill(world, workers, state);
  add_reported_outage(world.db, state);
  state.lack = state.missing = missing_replicas(world, workers);
  if (state.lack.empty() && world.db.zone_failures)
    state.lack = low_zone_tolerance(*world.snapshot);
  state.is_small = !state.lack.empty() && state.missing.empty() && state.down.empty() &&
                   is_limited_by_layout(world.db, availability.repaired());
  state.forecast = forecast_of(world, workers);
  assert(state.zone_failures <= promised && (state.zone_failures >= 0 || !state.is_readable));
  return state;
}

bool is_seen_working(const Database& db) {
  // The probe reads one key, so it says less than a report that some data has no replica.
  const bool has_lost_data = db.replicas_remaining && !db.replicas_remaining->empty() &&
                             std::ranges::max(*db.replicas_remaining) == 0;
  return db.is_available && db.has_probe_results && failed_probe(db) == nullptr && !has_lost_data;
}

AssessedState& record_state(World& world) {
  const std::uint64_t checksum = checksum_of(world);
  if (world.states.empty() || world.states.back().checksum != checksum) {
    world.states.push_back({world.serial, checksum, false,
                            std::make_shared<const Assessment>(assess(world, workers_of(world)))});
  }
  return world.states.back();
}

std::string unfinished_recovery(const Database& db) {
  if (db.recovery_state.empty() || db.recovery_state == "fully_recovered") return "";
  return "the recovery state is " + db.recovery_state +
         (db.recovery_need.empty() ? "" : ", which waits for " + db.recovery_need);
}

bool wait_for_recovery(World& world, Reconciler reconciler, std::vector<std::string> targets) {
  // In these phases the database commits, and waits until no storage server needs the old logs.
  constexpr auto kLastPhases = std::to_array<std::string_view>(
      {"accepting_commits", "all_logs_recruited", "storage_recovered"});
  const Database& db = world.db;
  if (!contains(kLastPhases, db.recovery_state) || !db.is_available) return false;
  const Workers workers = workers_of(world);
  if (std::ranges::any_of(world.groups, &Member::has_stranded_data)) {
    if (!Availability(world, workers).has_all_data() || !can_heal(world)) return false;
    world.wait(reconciler, std::string(kHealingGate), 1, std::move(targets), std::nullopt,
               "the recovery keeps the old logs for a storage server that is down", {}, true);
    return true;
  }
  if ((!has_just_recovered(*world.snapshot) && !world.heals_storage) ||
      world.lacks_foreign_replica ||
      !replica_shortage(live_configuration(db, world.spec), db, filtered(workers, &Worker::is_up))
           .empty())
    return false;
  world.wait(reconciler, std::string(kRecoveryGate), 1, std::move(targets), std::nullopt,
             "the recovery state is " + db.recovery_state, {}, true);
  world.release(reconciler, kRecoveryGate, 1);
  return true;
}

}  // namespace ballast::fdb
