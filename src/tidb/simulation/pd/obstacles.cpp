// SPDX-License-Identifier: BSD-2-Clause
// Settings and schedulers of PD that keep it from moving replicas or Region leaders.
#include <fmt/format.h>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/simulation/review.hpp"

namespace ballast::tidb {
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

Obstacle stopping_setting(const Input& input, bool StoppingSetting::* stops) {
  const auto* setting = find_by(pd_scheduling_of(input.live).stopping_settings, true, stops);
  if (setting == nullptr) return {};
  return {fmt::format("{} is {}", setting->name, setting->value),
          pdctl(input, fmt::format("config set {} {}", setting->name, setting->default_value))};
}

Obstacle evicted_from_all(const Input& input, const std::set<std::string>& stopping) {
  std::vector<const Store*> evicted;
  for (const Store& store : input.live.stores) {
    if (store.tiflash || store.state != StoreState::Up || stopping.contains(store.pod)) continue;
    if (!may_be_evicted(input.live, store)) return {};
    evicted.push_back(&store);
  }
  if (evicted.empty()) return {};
  return {fmt::format("an evict-leader-scheduler {} leaders away from {}",
                      is_evicted(input.live, *evicted[0]) ? "keeps" : "may keep",
                      listed(mapped(evicted, &Store::pod))),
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

std::string balancer_obstacle(const Input& input) {
  Obstacle obstacle = stopping_setting(input, &StoppingSetting::stops_balancer);
  if (!pd_scheduling_of(input.live).has_balancer)
    obstacle = {"it has no balance-region-scheduler",
                pdctl(input, "scheduler add balance-region-scheduler")};
  if (obstacle.cause.empty()) return "";
  return fmt::format("PD balances no Region while {}. Run: {}", obstacle.cause, obstacle.fix);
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
      const bool has_target =
          has_new_store && std::ranges::none_of(pd.stopping_settings, [](const auto& one) {
            return one.stops_replicas || one.stops_leaders;
          });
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
    plan::Remedy remedy{"end the eviction on a store that stays", {}, {evicted.fix}};
    return block_at(
        outcome, i,
        blocked(line, "B-NO-LEADER-STORE",
                "PD deletes a store only if another can take the Region leaders", evicted.cause),
        std::move(remedy));
  }
}

}  // namespace ballast::tidb
