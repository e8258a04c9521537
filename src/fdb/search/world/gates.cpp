// SPDX-License-Identifier: BSD-2-Clause
// Recording of steps, waits and dead ends, and the gates of the database.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ballast/core/contains.hpp"
#include "ballast/fdb/search/world/world.hpp"
#include "healing.hpp"

namespace ballast::fdb {
namespace {

void describe_targets(const World& world, TraceStep& step) {
  if (!std::is_sorted(step.targets.begin(), step.targets.end()))
    std::sort(step.targets.begin(), step.targets.end());
  // Both lists are sorted, and neighbours in one are often neighbours in the other.
  auto at = world.groups.begin();
  const auto end = world.groups.end();
  for (const std::string& id : step.targets) {
    if (at != end && at->id < id) ++at;
    if (at != end && at->id != id) at = std::ranges::lower_bound(at, end, id, {}, &Member::id);
    if (at != end && at->id == id) step.classes |= class_bit(at->process_class);
  }
}

TraceStep new_step(const World& world, Reconciler reconciler, Action action,
                   std::vector<std::string> targets, std::string detail) {
  TraceStep step;
  step.pass = world.pass.number;
  step.reconciler = reconciler;
  step.action = action;
  step.targets = std::move(targets);
  step.detail = std::move(detail);
  step.at = world.now;
  describe_targets(world, step);
  return step;
}

}  // namespace

TraceStep& World::emit(Reconciler reconciler, Action action, std::vector<std::string> targets,
                       std::string detail) {
  // An update of the status writes all its fields at once.
  if (reconciler != Reconciler::UpdateStatus) capture();
  TraceStep step = new_step(*this, reconciler, action, std::move(targets), std::move(detail));
  step.serial = ++serial;
  if (action != Action::Wait && action != Action::Blocked) pass.made_progress = true;
  if (captures.wanted.contains(serial)) captures.due.insert(serial);
  return record(std::move(step));
}

void World::wait(Reconciler reconciler, std::string gate, std::int64_t required,
                 std::vector<std::string> targets, std::optional<Time> until, std::string observed,
                 std::string stopped_by, bool tells_always) {
  TraceStep step = new_step(*this, reconciler, Action::Wait, std::move(targets),
                            gate + " " + std::to_string(required));
  step.gate = std::move(gate);
  step.required = required;
  step.until = until;
  step.observed = std::move(observed);
  step.stopped_by = std::move(stopped_by);
  pass.waits.push_back(step);
  if (step.targets.empty() && !tells_always) return;  // nothing is held up
  step.serial = ++serial;
  if (captures.wanted.contains(serial)) captures.after_pass.insert(serial);
  // A wait is reported once, at the last pass that gets no further.
  drop_waits([&](const TraceStep& earlier) {
    return earlier.reconciler == reconciler && earlier.gate == step.gate &&
           earlier.required == required && std::ranges::includes(step.targets, earlier.targets);
  });
  record(std::move(step));
}

void World::look_again(std::string gate, std::optional<Time> until) {
  TraceStep& moment = pass.waits.emplace_back();
  moment.gate = std::move(gate);
  moment.until = until;
}

void World::block(Reconciler reconciler, std::string gate, std::vector<std::string> targets,
                  std::string observed) {
  TraceStep step = new_step(*this, reconciler, Action::Blocked, std::move(targets), gate);
  step.gate = std::move(gate);
  step.observed = std::move(observed);
  pass.blocks.push_back(std::move(step));
}

void World::release(Reconciler reconciler, std::string_view gate, std::int64_t required) {
  release_waits([&](const TraceStep& step) {
    return step.reconciler == reconciler && step.gate == gate && step.required == required;
  });
}

void World::release_gate(Reconciler reconciler, std::string_view gate) {
  release_waits(
      [&](const TraceStep& step) { return step.reconciler == reconciler && step.gate == gate; });
}

void World::capture() {
  for (const int done : captures.due) {
    auto copy = std::make_shared<World>(*this);
    copy->captures = {};
    settle_restarts(*copy);
    captures.taken[done] = std::move(copy);
  }
  captures.due.clear();
}

void World::end_pass(std::int64_t delay) {
  pass.has_ended = true;
  pass.end_delay = delay;
}

void World::delay_pass(std::int64_t delay) { pass.delay = std::max(pass.delay, delay); }

std::string unavailable_text(const Database& db) {
  const std::string text = "the database is not available";
  if (!db.quorum_reachable) return text + ": a majority of the coordinators is unreachable";
  if (db.client_message == "no_cluster_controller")
    return text + ": it has no cluster controller (fdbcli reports no_cluster_controller)";
  return db.client_message.empty() ? text : text + ": fdbcli reports " + db.client_message;
}

bool passes(World& world, const DatabaseGate& gate) {
  if (gate.checks_state && !world.ignores_health()) {
    if (!world.db.is_available) {
      world.block(gate.reconciler, "unavailable", gate.targets, unavailable_text(world.db));
      return false;
    }
    if (world.db.active_generations.value_or(1) > 10) {
      world.block(gate.reconciler, "generations", gate.targets,
                  fmt::format("there are {} active generations, but the limit is 10",
                              *world.db.active_generations));
      return false;
    }
  }
  // The operator skips this wait if the database does not report the age of its last recovery.
  const Version& running = world.status.running_version;
  if (world.is_seed() || (running.is_known() && !reports_recovery_age(running))) return true;
  const std::int64_t age = world.recovery_age();
  if (age >= gate.age) return true;
  world.wait(gate.reconciler, "recovery-age", gate.age, gate.targets, world.now + (gate.age - age),
             {}, {}, gate.tells_always);
  return false;
}

bool is_tolerant(World& world, const DatabaseGate& gate) {
  const auto& lack = world.pass.tolerance_lack;
  if (!lack || world.is_seed()) return true;
  const bool is_lost = std::ranges::any_of(world.db.coordinators, &CoordinatorState::is_lost);
  // Coordinators that the plan's own steps took away come back, or others are chosen.
  if (is_lost || !lacks_fault_tolerance(world)) {
    world.wait(gate.reconciler, "fault-tolerance", 1, gate.targets, std::nullopt, *lack);
  } else if (world.ignores_health()) {
    return true;
  } else if (!wait_for_healing(world, gate.reconciler, gate.targets)) {
    world.block(gate.reconciler, "fault-tolerance", gate.targets, *lack);
  }
  return false;
}

bool takes_lock(World& world, Reconciler reconciler, const std::vector<std::string>& targets) {
  if (!world.spec.uses_locks || world.is_seed()) return true;
  const std::string& own = world.spec.group_prefix;
  const auto& denied = world.spec.lock_deny_list;
  if (contains(denied, own) || world.db.lock_denied.contains(own)) {
    world.block(reconciler, "lock", targets,
                fmt::format("this cluster's ID \"{}\" is on the lock deny list", own));
    return false;
  }
  Database& db = world.db;
  const bool is_free = db.lock_owner.empty() || db.lock_owner == own || db.lock_until < world.now ||
                       db.lock_denied.contains(db.lock_owner);
  if (!is_free) {
    world.wait(reconciler, "lock", 1, targets, db.lock_until + 1,
               fmt::format("\"{}\" holds the lock", db.lock_owner));
    return false;
  }
  constexpr std::int64_t kMinute = 60;
  db.lock_owner = own;
  db.lock_until = world.now + world.spec.lock_minutes * kMinute;
  world.release(reconciler, "lock", 1);
  return true;
}

std::string low_zone_tolerance(const Cluster& cluster) {
  const Database& db = cluster.database;
  const std::string mode = db.configuration.value_or(cluster.spec.database).redundancy_mode;
  const int promised = redundancy_of(mode).fault_tolerance;
  if (!db.is_available || db.zone_failures.value_or(promised) >= promised) return "";
  return fmt::format("the status reports a fault tolerance of {} instead of {} zones",
                     db.zone_failures.value_or(promised), promised);
}

std::optional<std::string> lacks_fault_tolerance(const World& world) {
  const Database& db = world.db;
  if (!db.is_available) return "the database is not available";
  const int minimum = required_zones(db, world.spec);
  if (db.replicas_remaining) {
    if (db.replicas_remaining->empty()) return "the status reports no storage team";
    const int least = std::ranges::min(*db.replicas_remaining);
    if (least < minimum) return fmt::format("only {} of {} replicas remain", least, minimum);
  }
  if (db.logs) {
    if (db.logs->empty()) return "the status reports no log set";
    for (const LogSet& set : *db.logs) {
      const auto lacks = [](int factor, int tolerance) {
        return factor != 0 && tolerance + 1 != factor;
      };
      if (lacks(set.factor, set.tolerance) || lacks(set.remote_factor, set.remote_tolerance) ||
          lacks(set.satellite_factor, set.satellite_tolerance)) {
        return "the logs are not fully replicated";
      }
    }
  }
  if (!db.quorum_reachable) return "no quorum of coordinators is reachable";
  for (const CoordinatorState& coordinator : db.coordinators) {
    if (!coordinator.is_reachable) {
      return "coordinator " + to_string(coordinator.address) + " is not reachable";
    }
  }
  return std::nullopt;
}

}  // namespace ballast::fdb
