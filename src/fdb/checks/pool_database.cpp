// SPDX-License-Identifier: BSD-2-Clause
// A FoundationDB cluster as the planner of a roll sees it.
#include <algorithm>

#include "ballast/core/terminal_text.hpp"
#include "ballast/fdb/checks/queries.hpp"
#include "ballast/fdb/simulation/spread.hpp"
#include "fdb/checks/conditions.hpp"
#include "fdb/checks/outage.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "fdb/simulation/database/logs.hpp"
#include "fdb/simulation/database/space.hpp"

namespace ballast::fdb {
namespace {

/// An earlier wave can cause a recovery, so the logs may be where they are or on any fit process.
Workers with_possible_logs(const World& world) {
  World recovered = world;
  recruit_roles(recovered);
  const Workers later = workers_of(recovered);
  Workers workers = workers_of(world);
  for (std::size_t i = 0; i < workers.size(); ++i) workers[i].holds_log |= later.at(i).holds_log;
  return workers;
}

class FdbInPool : public operators::PoolDatabase {
 public:
  FdbInPool(Cluster snapshot, PlanOptions options)
      : snapshot_(std::move(snapshot)), options_(std::move(options)) {
    facts_ = {snapshot_.name_space, "fdb/" + snapshot_.name, "", series_.head.fingerprint,
              series_.head.now};
    if (!snapshot_.database.foreign.empty())
      facts_.identity = joined(snapshot_.database.coordinators, ",",
                               [](const auto& one) { return to_string(one.address); });
    facts_.uid = snapshot_.uid;
    facts_.knows_siblings = true;
    facts_.client_program = "fdbcli";
    facts_.diagnosis = diagnose_for_drain(series_.start, {});
    for (const Worker& worker : workers_of(series_.start)) {
      if (!node_of(worker).empty()) facts_.nodes.emplace(node_of(worker));
      if (worker.group == nullptr) continue;
      const std::optional<Pod>& pod = worker.group->pod;
      if (pod && !host_of(*worker.group).empty()) facts_.pods[pod->name] = pod->node;
      if (pod && pod->is_ready && worker.is_up && worker.owns_disk)
        facts_.clients.push_back(pod->name);
    }
  }

  [[nodiscard]] const operators::DatabaseFacts& facts() const override { return facts_; }

  [[nodiscard]] std::optional<plan::Blocked> obstacle(
      const operators::NameSet& nodes) const override {
    const Outage outage{"", nodes, {}};
    const Availability down = any_roles_.without(std::cref(outage));
    if (const std::string loss = loss_after_preparation(down, outage); !loss.empty()) {
      const World& world = series_.start;
      const bool is_single =
          redundancy_of(live_configuration(world.db, world.spec).redundancy_mode).fault_tolerance ==
          0;
      return operators::block_with_fix(
          "outage", loss,
          is_single ? "set redundancy_mode to double, or accept the outage with --allow-unsafe"
                    : "add pods in more zones, or move these away with drain --node");
    }
    // A single node has no smaller wave, so its drain reports what follows.
    if (nodes.size() == 1) return std::nullopt;
    if (const std::string region = down.stopped_region(); !region.empty())
      return operators::block_with_fix("failover", "region " + region + " would stop",
                                       "take fewer nodes down at a time");
    std::optional<plan::Blocked> found = lack_of_space(down);
    if (found) found->gate = operators::kAvoidedGate;
    return found;
  }

  operators::WavePart next_wave(const operators::NameSet& nodes) override {
    Outage outage{"the nodes", nodes, {}};
    // A pod has the cluster file and the certificates. It should be one that stays up.
    for (const Worker& worker : any_roles_.workers()) {
      if (worker.group == nullptr || !worker.group->pod || !worker.group->pod->is_ready ||
          !worker.is_up || worker.is_excluded)
        continue;
      outage.client = worker.group->pod->name;
      if (!outage(worker)) break;
    }
    return series_.next(outage);
  }

  [[nodiscard]] std::string loss_at_once(const operators::NameSet& nodes) const override {
    return Availability(series_.start, workers_of(series_.start))
        .without(Outage{"", nodes, {}})
        .loss();
  }

  [[nodiscard]] bool is_fully_replicated() const override {
    const Analysis analysis = analyse(snapshot_, snapshot_.spec, options_);
    return analysis.is_known && analysis.is_available && analysis.replication.empty() &&
           analysis.coordinators_reachable == analysis.coordinators_total;
  }

 private:
  [[nodiscard]] std::optional<plan::Blocked> lack_of_space(const Availability& down) const {
    // With fewer logs, each gets more of the writes.
    if (const auto log = first_full_log(series_.start, down.workers());
        log && log_of_one_failure_) {
      for (const std::int64_t limit : {kLeastLogSeconds, kMaintenanceSeconds}) {
        if (log->seconds() < limit && log_of_one_failure_->seconds() >= limit)
          return operators::block_with_fix("log-deadline", log->text(), "add log pods");
      }
    }
    // Maintenance mode covers one zone. With more, the database copies their data to the rest.
    if (down.degraded_zones().size() < 2) return std::nullopt;
    const Forecast forecast = forecast_of(series_.start, down.workers());
    if (forecast.fullest() <= kTargetShare && forecast.unknown.empty()) return std::nullopt;
    return operators::block_with_fix(
        "tight-space", "the other disks may lack the space for the data of the stopped servers",
        "add storage pods");
  }

  [[nodiscard]] std::string loss_after_preparation(const Availability& down,
                                                   const Outage& outage) const {
    const World& world = series_.start;
    const bool has_quorum = down.reachable_coordinators() > std::ssize(world.db.coordinators) / 2;
    if (has_quorum || !down.has_all_data()) return down.loss();
    const auto moved = with_other_coordinators(world, outage);
    return moved ? Availability(*moved, workers_of(*moved)).without(std::cref(outage)).loss()
                 : down.loss();
  }

  const Cluster snapshot_;
  const PlanOptions options_;
  OutageSeries series_{snapshot_, options_};
  const Availability any_roles_{series_.start, with_possible_logs(series_.start)};
  const std::optional<LogDisk> log_of_one_failure_ = first_full_log_after_failure(series_.start);
  operators::DatabaseFacts facts_;
};

}  // namespace

std::unique_ptr<operators::PoolDatabase> pool_database(Cluster snapshot, PlanOptions options) {
  return std::make_unique<FdbInPool>(std::move(snapshot), std::move(options));
}

}  // namespace ballast::fdb
