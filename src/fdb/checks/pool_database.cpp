// SPDX-License-Identifier: BSD-2-Clause
// A FoundationDB cluster as the judge of an outage sees it.
#include <algorithm>

#include "core/find.hpp"
#include "core/terminal_text.hpp"
#include "fdb/checks/conditions.hpp"
#include "fdb/checks/outage.hpp"
#include "fdb/checks/queries.hpp"
#include "fdb/checks/survival.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "fdb/simulation/database/logs.hpp"
#include "fdb/simulation/database/space.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "fdb/simulation/pod_scheduling.hpp"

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

/// The processes get the localities of their new nodes. The operator then replaces a coordinator
/// that shares its zone with another, if it finds enough zones.
void move_pods(const operators::Destinations& moved, World& world) {
  const auto move = [&](Process& process, const std::string& former, const kube::Machine& node) {
    const kube::Labels labels = lookup(world.snapshot->node_labels, former);
    for (std::string* locality :
         {&process.zone, &process.machine, &process.data_hall, &process.data_center})
      *locality = kube::locality_on(node, *locality, former, labels);
  };

  for (const auto& [id, node] : moved) {
    Member* group = world.find(id);
    if (group == nullptr) continue;
    const std::string former = std::exchange(world.edit_pod(*group).pod.value().node, node->name);
    for (Process& process : group->processes) move(process, former, *node);
    if (!group->processes.empty()) group->fault_domain = group->processes.front().zone;
  }
  for (ForeignProcess& other : world.db.foreign) {
    if (const kube::Machine* node = lookup(moved, other.group))
      move(other.process, std::exchange(other.process.machine, node->name), *node);
  }

  if (check_coordinators(world).are_valid) return;
  if (const auto choice = choose_coordinators(world))
    set_coordinators(world, Reconciler::ChangeCoordinators, *choice, "NODE_DRAINED",
                     "their pods have moved");
}

class FdbInPool : public operators::PoolDatabase {
 public:
  FdbInPool(Cluster snapshot, PlanOptions options, std::optional<Outage> drain)
      : snapshot_(std::move(snapshot)), options_(std::move(options)), drain_(std::move(drain)) {
    facts_ = {snapshot_.name_space, "fdb/" + snapshot_.name, "", series_.head.fingerprint,
              series_.head.now};
    if (!snapshot_.database.foreign.empty())
      facts_.identity = joined(snapshot_.database.coordinators, ",",
                               [](const auto& one) { return to_string(one.address); });
    facts_.uid = snapshot_.uid;
    facts_.knows_siblings = true;
    facts_.client_program = "fdbcli";
    facts_.diagnosis = diagnose_for_drain(series_.start);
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

  operators::WavePart next_wave(const operators::NameSet& nodes,
                                const operators::Fates& /*fates*/) override {
    if (drain_) return series_.next(*drain_);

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

  [[nodiscard]] std::map<std::string, kube::RecreatedPod> recreated_pods() const override {
    return fdb::recreated_pods(first_);
  }

  operators::Survival survival(const operators::Destinations& moved) override {
    if (!before_) before_ = lasting_resilience(first_);
    // The plugin gives a database only the nodes on which it runs.
    for (const auto& [id, node] : moved)
      snapshot_.node_labels.try_emplace(node->name, node->labels);
    World after = first_;
    move_pods(moved, after);
    return survival_of(*before_, after, true);
  }

  void relocate(const operators::Destinations& moved) override {
    move_pods(moved, series_.start);
    move_pods(moved, series_.world);
    any_roles_ = {series_.start, with_possible_logs(series_.start)};
  }

  void add_final_tolerance(plan::Plan& drain) const override {
    complete_tolerance(first_, series_.start, drain);
    if (!drain.tolerance || !before_) return;
    const auto hosts = lasting_resilience(series_.start).hosts;
    if (hosts && hosts < before_->hosts)
      drain.tolerance->after = std::min(drain.tolerance->after, *hosts);
    drain.tolerance->lowest = std::min(drain.tolerance->lowest, drain.tolerance->after);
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

  Cluster snapshot_;
  const PlanOptions options_;
  const std::optional<Outage> drain_;  ///< none for a roll
  OutageSeries series_{snapshot_, options_};
  const World first_ = series_.start;
  std::optional<operators::Resilience> before_;  ///< that of `first_`, once a pod has moved
  Availability any_roles_{series_.start, with_possible_logs(series_.start)};
  const std::optional<LogDisk> log_of_one_failure_ = first_full_log_after_failure(series_.start);
  operators::DatabaseFacts facts_;
};

}  // namespace

operators::Pool pool_of(const Cluster& snapshot, const PlanOptions& options,
                        std::optional<Outage> drain) {
  return operators::pool_of(std::make_unique<FdbInPool>(snapshot, options, std::move(drain)),
                            snapshot.surroundings.get());
}

}  // namespace ballast::fdb
