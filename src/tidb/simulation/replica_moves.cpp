// SPDX-License-Identifier: BSD-2-Clause
// The choice of a store follows ReplicaStrategy and RuleChecker in tikv/pd: among the stores that
// are not low on space, PD keeps those with the best isolation, and waits until the store limit of
// one of them allows another replica.
#include "tidb/simulation/replica_layout.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <deque>
#include <queue>
#include <tuple>

#include "ballast/core/find.hpp"
#include "ballast/core/random.hpp"

namespace ballast::tidb {
namespace {

/// A store while replicas move.
struct Holder : StoreLoad {
  bool is_receiver = false;  ///< it is Up, stays for now, and is not low on space
  bool is_due = false;       ///< PD moves its replicas away
  bool is_removed = false;   ///< a wave removes it, now or later
  double room_bytes = 0;
  double busy_until = 0;
  std::vector<std::size_t> groups{};  ///< that have had a replica on it
};

/// The next replica of a group that PD moves.
struct Task {
  std::size_t group = 0;
  std::size_t replica = 0;
  std::size_t witness = kNoStore;  ///< a best store; kNoStore if the replica cannot move
  double isolation = 0;            ///< that of the witness
};

class Mover {
 public:
  Mover(const ReplicaLayout& layout, std::vector<RegionGroup> groups, const Waves& waves,
        const MoveOptions& options)
      : layout_(layout), groups_(std::move(groups)), waves_(waves) {
    for (const StoreLoad& load : layout.stores()) {
      Holder& store = stores_.emplace_back(Holder{load});
      if (store.state == StoreState::Disconnected && options.outage != Outage::Lasts)
        store.state = options.outage == Outage::Ends ? StoreState::Up : StoreState::Down;
      store.room_bytes =
          options.low_space_ratio && store.capacity_bytes > 0
              ? store.available_bytes - (1 - *options.low_space_ratio) * store.capacity_bytes
              : HUGE_VAL;
      if (options.exempts_small_stores)
        store.room_bytes = std::max(store.room_bytes, store.exempt_bytes);
      const std::string use = lookup(store.labels, "specialUse");
      store.is_receiver = store.state == StoreState::Up && store.room_bytes >= 1 &&
                          use != "reserved" && use != "hotRegion";
      store.is_due = store.state == StoreState::Down || store.state == StoreState::Offline;
      store.weight = 0;
      if (store.is_receiver) receivers_.push_back(stores_.size() - 1);
    }
    for (const std::size_t store : options.kept) stores_[store].is_due = false;
    random_.shuffle(receivers_);
    std::size_t removals = 1;
    for (const auto& wave : waves) {
      for (const std::size_t store : wave) stores_[store].is_removed = true;
      removals += wave.size();
    }
    // Many pieces for each receiver make the result smooth, and the budget keeps it fast.
    constexpr std::size_t kBudget = 10'000;
    pieces_ = static_cast<double>(
        std::clamp<std::size_t>(std::min(kBudget / removals, 50 * stores_.size()), 4, kBudget));
    for (std::size_t i = 0; i < groups_.size(); ++i) {
      enlist(i);
      for (const std::size_t store : groups_[i].stores) {
        if (store != kNoStore) stores_[store].weight += groups_[i].weight;
      }
    }
  }

  Moves run() {
    // Many removals are simulated in batches, whose time they share.
    constexpr std::size_t kMostBatches = 32;
    const std::size_t size =
        std::max<std::size_t>(1, (waves_.size() + kMostBatches - 1) / kMostBatches);
    for (std::size_t first = 0; first < waves_.size() && result_.stuck.empty(); first += size) {
      const std::size_t count = std::min(size, waves_.size() - first);
      std::vector<std::size_t> batch;
      for (const auto& wave : std::span(waves_).subspan(first, count)) append_all(batch, wave);
      drain(batch);
      for (const std::size_t store : batch)
        result_.removals[store].seconds /= static_cast<double>(count);
    }
    if (result_.stuck.empty()) drain({});
    result_.groups = std::move(groups_);
    result_.available_bytes = mapped(stores_, &Holder::available_bytes);
    return std::move(result_);
  }

 private:
  /// When its store limit allows a receiver another replica. The emptiest store wins a tie.
  using Turn = std::tuple<double, double, std::size_t>;

  void enlist(std::size_t group) {
    for (const std::size_t store : groups_[group].stores) {
      if (store != kNoStore && (stores_[store].is_due || stores_[store].is_removed))
        stores_[store].groups.push_back(group);
    }
  }

  /// Makes a new group of `weight` out of a group.
  std::size_t split(std::size_t group, double weight) {
    assert(weight <= groups_[group].weight);
    RegionGroup part = groups_[group];
    part.weight = weight;
    groups_[group].weight -= weight;
    groups_.push_back(std::move(part));
    enlist(groups_.size() - 1);
    return groups_.size() - 1;
  }

  [[nodiscard]] bool is_due(std::size_t store) const {
    return store == kNoStore || stores_[store].is_due;
  }

  [[nodiscard]] bool has_majority(const RegionGroup& group) const {
    int balance = 0;
    int voters = 0;
    for (std::size_t i = 0; i < group.stores.size(); ++i) {
      if (!layout_.replicas_of(group.set)[i]->is_voter || group.stores[i] == kNoStore) continue;
      balance += has_failed(stores_[group.stores[i]].state) ? -1 : 1;
      ++voters;
    }
    return balance > 0 || voters == 0;
  }

  /// The receivers that match the rule, by their value of its first location label.
  std::vector<std::vector<std::size_t>>& domains_of(const BoundRule& rule) {
    const auto [known, is_new] = domains_.try_emplace(&rule);
    std::map<int, std::size_t> indices;
    for (std::size_t i = 0; is_new && i < receivers_.size(); ++i) {
      const std::size_t store = receivers_[i];
      if (!rule.matching[store]) continue;
      const int value = rule.location_labels.empty() ? 0 : rule.locations[store][0];
      const std::size_t index = indices.try_emplace(value, indices.size()).first->second;
      known->second.resize(indices.size());
      known->second[index].push_back(store);
    }
    return known->second;
  }

  Task best_store(std::size_t index, std::size_t replica) {
    const RegionGroup& group = groups_[index];
    const double highest = layout_.isolation(group, replica, kNoStore);
    // Only the stores next to another replica differ within a zone, so a few show the best of it.
    const std::size_t most_tried = 8 + 2 * group.stores.size();
    auto& domains = domains_of(*layout_.replicas_of(group.set)[replica]);
    Task task{index, replica, kNoStore, -1};
    const std::size_t first = random_.next();
    for (std::size_t d = 0; d < domains.size() && task.isolation < highest; ++d) {
      std::vector<std::size_t>& stores = domains[(first % domains.size() + d) % domains.size()];
      for (std::size_t i = 0;
           i < std::min(stores.size(), most_tried) && task.isolation < highest;) {
        std::swap(stores[i], stores[i + random_.index(stores.size() - i)]);
        const std::size_t store = stores[i];
        if (!stores_[store].is_receiver) {
          stores[i] = stores.back();
          stores.pop_back();
          continue;
        }
        ++i;
        if (!layout_.allows(group, replica, store)) continue;
        if (const double score = layout_.isolation(group, replica, store); score > task.isolation)
          task = {index, replica, store, score};
      }
    }
    return task;
  }

  /// If no store can take the replica, another replica of the Region may take over its rule, so
  /// that the new store needs to match only the rule of that one.
  Task refit(std::size_t index, std::size_t replica) {
    const auto rules = layout_.replicas_of(groups_[index].set);
    std::vector<std::size_t>& stores = groups_[index].stores;
    for (std::size_t other = 0; other < rules.size() && stores[replica] != kNoStore; ++other) {
      const std::size_t store = stores[other];
      if (rules[other] == rules[replica] || is_due(store) ||
          !rules[other]->matching[stores[replica]])
        continue;
      stores[other] = std::exchange(stores[replica], kNoStore);
      const bool is_allowed = layout_.allows(groups_[index], replica, store);
      stores[replica] = store;
      if (const Task task = best_store(index, other); is_allowed && task.witness != kNoStore) {
        if (stores_[stores[other]].is_removed) result_.refitted = rules[replica];
        return task;
      }
      std::swap(stores[replica], stores[other]);
    }
    return {index, replica};
  }

  /// PD gives up on a rule at the first of its replicas that it cannot add or replace.
  std::optional<Task> next_task(std::size_t index) {
    const auto rules = layout_.replicas_of(groups_[index].set);
    std::vector<Task> tasks;
    const std::vector<std::size_t>& stores = groups_[index].stores;
    for (std::size_t i = 0; i < rules.size(); ++i) {
      if (is_due(stores[i])) tasks.push_back(best_store(index, i));
    }
    if (tasks.empty()) return std::nullopt;
    if (tasks.size() == 1 && tasks[0].witness == kNoStore) return refit(index, tasks[0].replica);
    // PD orders the replicas by their IDs, but puts those that are down last.
    random_.shuffle(tasks);
    std::stable_partition(tasks.begin(), tasks.end(), [&](const Task& task) {
      return stores[task.replica] == kNoStore || !has_failed(stores_[stores[task.replica]].state);
    });
    for (const Task& task : tasks) {
      if (std::ranges::none_of(tasks, [&](const Task& other) {
            return other.witness == kNoStore && rules[other.replica] == rules[task.replica];
          }))
        return task;
    }
    return *find_by(tasks, kNoStore, &Task::witness);
  }

  void add_task(std::size_t group) {
    if (const auto task = next_task(group))
      (task->witness == kNoStore ? immovable_ : tasks_).push_back(*task);
  }

  void collect_tasks() {
    std::vector<std::size_t> due;
    for (const std::size_t store : due_stores_) {
      std::vector<std::size_t>& groups = stores_[store].groups;
      std::erase_if(groups, [&](std::size_t i) { return !contains(groups_[i].stores, store); });
      const double piece = stores_[store].weight / pieces_;
      // A split appends to this list.
      const std::vector<std::size_t> whole = groups;
      for (const std::size_t group : whole) {
        while (piece > 0 && groups_[group].weight > 1.5 * piece) split(group, piece);
      }
    }
    for (const std::size_t store : due_stores_) append_all(due, stores_[store].groups);
    std::ranges::sort(due);
    due.erase(std::unique(due.begin(), due.end()), due.end());
    // Whether a Region can have lost its majority is checked exactly, not on this sample.
    std::erase_if(due, [&](std::size_t i) { return !has_majority(groups_[i]); });
    random_.shuffle(due);
    tasks_.clear();
    immovable_.clear();
    for (const std::size_t group : due) add_task(group);
  }

  [[nodiscard]] bool waits_for(const Task& task, std::size_t store) const {
    const RegionGroup& group = groups_[task.group];
    return layout_.allows(group, task.replica, store) &&
           layout_.isolation(group, task.replica, store) >= task.isolation;
  }

  /// Moves the replica, or as much of its group as the receiver has room for. Returns its source.
  std::size_t move(const Task& task, std::size_t store) {
    Holder& target = stores_[store];
    const std::size_t from = groups_[task.group].stores[task.replica];
    if (from != kNoStore) {
      Holder& source = stores_[from];
      double share =
          groups_[task.group].weight / std::max(groups_[task.group].weight, source.weight);
      if (const double fitting = target.room_bytes / (share * source.data_bytes); fitting < 0.999) {
        const std::size_t rest = split(task.group, groups_[task.group].weight * (1 - fitting));
        tasks_.push_back({rest, task.replica, store, task.isolation});
        share *= fitting;
      }
      const double bytes = share * source.data_bytes;
      const double cost = share * source.limit_cost;
      source.weight -= groups_[task.group].weight;
      source.data_bytes -= bytes;
      source.limit_cost -= cost;
      target.data_bytes += bytes;
      target.limit_cost += cost;
      target.available_bytes -= bytes;
      target.room_bytes -= bytes;
      target.busy_until += 60 * cost / target.add_peer_limit;
      booked_ += 60 * cost;
    }
    target.weight += groups_[task.group].weight;
    groups_[task.group].stores[task.replica] = store;
    if (target.is_removed) target.groups.push_back(task.group);
    return from;
  }

  void wake(std::size_t store, double now) {
    Holder& holder = stores_[store];
    if (!holder.is_receiver) return;
    holder.busy_until = std::max(holder.busy_until, now);
    booked_ += holder.add_peer_limit * holder.busy_until;
    rate_ += holder.add_peer_limit;
    turns_.emplace(holder.busy_until, -holder.room_bytes, store);
  }

  /// To wake a few is enough, because each new task does so.
  void wake_idle(double now) {
    for (std::size_t left = std::min<std::size_t>(idle_.size(), 32); left > 0; --left) {
      wake(idle_.front(), now);
      idle_.pop_front();
    }
  }

  /// The replicas that waited for a store that is now full may have to go to worse ones.
  void close(std::size_t store, double now) {
    stores_[store].is_receiver = false;
    bool has_changed = false;
    for (const Task& task : std::exchange(tasks_, {})) {
      if (task.witness != store) {
        tasks_.push_back(task);
        continue;
      }
      add_task(task.group);
      has_changed = has_changed || tasks_.empty() || tasks_.back().isolation != task.isolation ||
                    tasks_.back().replica != task.replica;
    }
    if (has_changed) wake_idle(now);
  }

  /// Gives the receiver whose turn it is one waiting replica. In a large cluster, it looks only at
  /// some of them, so the receivers can all be idle while a replica still waits.
  void take_turn() {
    const std::size_t count = std::min(tasks_.size(), 32 + 100'000 / receivers_.size());
    std::size_t start = random_.index(tasks_.size());
    if (turns_.empty()) {
      const std::size_t witness = tasks_[start].witness;
      std::erase(idle_, witness);
      wake(witness, stores_[witness].busy_until);
    }
    assert(!turns_.empty());
    const auto [now, order, store] = turns_.top();
    turns_.pop();
    Holder& target = stores_[store];
    std::size_t i = 0;
    for (; i < count && !waits_for(tasks_[start], store); ++i) start = (start + 1) % tasks_.size();
    if (i < count) {
      const Task task = std::exchange(tasks_[start], tasks_.back());
      tasks_.pop_back();
      // The mean over the busy receivers does not depend on the size of the last piece.
      if (const auto removal = result_.removals.find(move(task, store));
          removal != result_.removals.end())
        removal->second.seconds = std::max({removal->second.seconds, now, booked_ / rate_});
      const std::size_t waiting = tasks_.size();
      add_task(task.group);
      if (tasks_.size() > waiting) wake_idle(now);
    }
    booked_ -= target.add_peer_limit * target.busy_until;
    rate_ -= target.add_peer_limit;
    if (target.room_bytes < 1) return close(store, now);
    if (i < count) return wake(store, now);
    idle_.push_back(store);
  }

  /// Without a wave, this finishes the replacement of the other due stores.
  void drain(const std::vector<std::size_t>& wave) {
    for (const std::size_t store : wave) {
      stores_[store].is_due = true;
      stores_[store].is_receiver = false;
      result_.removals[store].bytes = stores_[store].data_bytes;
    }
    due_stores_.clear();
    for (std::size_t i = 0; i < stores_.size(); ++i) {
      if (stores_[i].is_due && !stores_[i].groups.empty()) due_stores_.push_back(i);
      stores_[i].busy_until = 0;
    }
    collect_tasks();
    turns_ = {};
    booked_ = rate_ = 0;
    idle_.clear();
    for (const std::size_t store : receivers_) wake(store, 0);
    const auto is_on = [&](const Task& task, std::size_t store) {
      return contains(groups_[task.group].stores, store);
    };
    const auto is_awaited = [&](const Task& task) {
      return wave.empty() || std::ranges::any_of(groups_[task.group].stores, [&](std::size_t i) {
               return result_.removals.contains(i);
             });
    };
    while (std::ranges::any_of(tasks_, is_awaited)) take_turn();
    for (const std::size_t store : wave) {
      if (const Task* task = find_where(immovable_, [&](auto& one) { return is_on(one, store); })) {
        const std::size_t set = groups_[task->group].set;
        result_.stuck.push_back(
            {store, stores_[store].data_bytes, layout_.replicas_of(set)[task->replica], set});
      }
    }
  }

  const ReplicaLayout& layout_;
  std::vector<RegionGroup> groups_;
  const Waves& waves_;
  std::vector<Holder> stores_;
  std::vector<std::size_t> receivers_;  ///< those at the start, in a random order
  std::map<const BoundRule*, std::vector<std::vector<std::size_t>>> domains_;
  std::vector<std::size_t> due_stores_;
  double pieces_ = 0;  ///< into which the replicas of a store are divided
  std::vector<Task> tasks_;
  std::vector<Task> immovable_;
  std::priority_queue<Turn, std::vector<Turn>, std::greater<>> turns_;
  std::deque<std::size_t> idle_;  ///< the receivers for which no replica waits
  double rate_ = 0;               ///< the sum of the limits of the receivers that have a turn
  double booked_ = 0;             ///< the sum of their limits times their busy_until
  Random random_{1};
  Moves result_;
};

}  // namespace

Moves move_replicas(const ReplicaLayout& layout, std::vector<RegionGroup> groups,
                    const Waves& waves, const MoveOptions& options) {
  return Mover(layout, std::move(groups), waves, options).run();
}

}  // namespace ballast::tidb
