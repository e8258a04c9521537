// SPDX-License-Identifier: BSD-2-Clause
// The choice of a store follows ReplicaStrategy and RuleChecker in tikv/pd: among the stores that
// are not low on space, PD keeps those with the best isolation, and waits until the store limit of
// one of them allows another replica.
#include "tidb/simulation/pd/replica_moves.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <deque>
#include <queue>
#include <tuple>

#include "core/find.hpp"
#include "core/random.hpp"

namespace ballast::tidb {
namespace {

/// What the rule checker knows of a store.
struct Duty {
  bool is_receiver = false;          ///< it is a target that is not low on space
  bool is_due = false;               ///< PD moves its replicas away
  bool is_removed = false;           ///< a wave removes it, now or later
  double reserve_bytes = -HUGE_VAL;  ///< it is low on space if no more is available
  double busy_until = 0;
};

/// The next replica of a group that PD moves.
struct Task {
  std::size_t group = 0;
  std::size_t replica = 0;
  std::size_t witness = kNoStore;  ///< a best store; kNoStore if the replica cannot move
  double isolation = 0;            ///< that of the witness
  bool is_optional = false;        ///< the move only improves the isolation
};

class Mover {
 public:
  Mover(const ReplicaLayout& layout, std::vector<RegionGroup> groups, const Waves& waves,
        const MoveOptions& options)
      : layout_(layout),
        waves_(waves),
        options_(options),
        replicas_(layout, std::move(groups)),
        balancer_(replicas_, options.low_space_ratio.value_or(1),
                  options.balancer.value_or(BalancerSettings())) {
    assert(options.low_space_ratio || !options.balancer);
    for (Holder& store : stores_) {
      Duty& duty = duties_.emplace_back();
      if (store.state == StoreState::Disconnected && options.outage != Outage::Lasts)
        store.state = options.outage == Outage::Ends ? StoreState::Up : StoreState::Down;
      if (options.low_space_ratio && store.capacity_bytes > 0)
        duty.reserve_bytes = (1 - *options.low_space_ratio) * store.capacity_bytes;
      if (options.exempts_small_stores && store.exempt_bytes > 0)
        duty.reserve_bytes =
            std::min(duty.reserve_bytes, store.available_bytes - store.exempt_bytes);
      const std::string use = lookup(store.labels, "specialUse");
      store.is_target = store.state == StoreState::Up && use != "reserved" && use != "hotRegion";
      duty.is_due = store.state == StoreState::Down || store.state == StoreState::Offline;
      if (store.is_target) receivers_.push_back(duties_.size() - 1);
      if (store.first_wave > 0) store.is_target = false;
    }
    for (const std::size_t store : options.kept) duties_[store].is_due = false;
    random_.shuffle(receivers_);
    std::size_t removals = 1;
    for (const auto& wave : waves) {
      for (const std::size_t store : wave) duties_[store].is_removed = true;
      removals += wave.size();
    }
    // Many pieces for each receiver make the result smooth, and a bound on their total keeps it
    // fast. That bound is higher if it would leave a store in only a few large pieces.
    constexpr std::size_t kUsualTotal = 2500;
    constexpr std::size_t kLargestTotal = 10'000;
    const std::size_t least = std::clamp<std::size_t>(kLargestTotal / removals, 4, 48);
    pieces_ =
        static_cast<double>(std::max(least, std::min(kUsualTotal / removals, 50 * stores_.size())));
  }

  Moves run() {
    if (options_.probes_empty_stores) balancer_.probe_empty_stores();
    // Many removals are simulated in batches, whose time they share.
    constexpr std::size_t kMostBatches = 32;
    const bool has_late_stores =
        std::ranges::any_of(stores_, [](const Holder& store) { return store.first_wave > 0; });
    const std::size_t size =
        has_late_stores
            ? 1
            : std::max<std::size_t>(1, (waves_.size() + kMostBatches - 1) / kMostBatches);
    for (std::size_t first = 0; first < waves_.size() && result_.stuck.empty(); first += size) {
      const std::size_t count = std::min(size, waves_.size() - first);
      std::vector<std::size_t> batch;
      for (const auto& wave : std::span(waves_).subspan(first, count)) append_all(batch, wave);
      drain(batch);
      for (const std::size_t store : batch)
        result_.removals[store].seconds /= static_cast<double>(count);
      for (const std::size_t store : receivers_) {
        if (stores_[store].first_wave == first + count) stores_[store].is_target = true;
      }
    }
    result_.balanced_bytes = balancer_.bytes();
    if (result_.stuck.empty() && options_.settles) settle();
    result_.groups = std::move(groups_);
    result_.stores = std::move(stores_);
    return std::move(result_);
  }

 private:
  /// When its store limit allows a receiver another replica. The emptiest store wins a tie.
  using Turn = std::tuple<double, double, std::size_t>;

  /// The rule checker and the balancer make room for each other, so they take turns this often.
  static constexpr int kMostPasses = 8;

  [[nodiscard]] double room_bytes(std::size_t store) const {
    return stores_[store].available_bytes - duties_[store].reserve_bytes;
  }

  [[nodiscard]] bool is_due(std::size_t store) const {
    return store == kNoStore || duties_[store].is_due;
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
        if (!duties_[store].is_receiver) {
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
        if (duties_[stores[other]].is_removed) result_.refitted = rules[replica];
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

  /// PD moves the worst isolated replica if a better store has room. Where the counts fit the
  /// rules, it has already done so for the replicas and the stores of the snapshot.
  std::optional<Task> improvement(std::size_t index) {
    const RegionGroup& group = groups_[index];
    std::pair<double, double> worst(0, 0);
    std::optional<std::size_t> replica;
    for (std::size_t i = 0; i < group.stores.size(); ++i) {
      const std::pair rank(
          layout_.isolation(group, i, kNoStore) - layout_.isolation(group, i, group.stores[i]),
          random_.unit());
      if (rank.first <= 0 || rank < worst) continue;
      worst = rank;
      replica = i;
    }
    if (!replica) return std::nullopt;
    Task task = best_store(index, *replica);
    task.is_optional = true;
    if (task.isolation <= layout_.isolation(group, *replica, group.stores[*replica]) ||
        (layout_.is_isolated() && group.lowest.empty() &&
         layout_.stores()[task.witness].weight > 0))
      return std::nullopt;
    return task;
  }

  void add_task(std::size_t group, bool may_improve = false) {
    // Whether a Region can have lost its majority is checked exactly, not on this sample.
    if (!has_majority(groups_[group])) return;
    auto task = next_task(group);
    if (!task && may_improve && options_.improves_isolation) task = improvement(group);
    if (task) (task->witness == kNoStore ? immovable_ : tasks_).push_back(*task);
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
        while (piece > 0 && groups_[group].weight > 1.5 * piece) replicas_.split(group, piece);
      }
    }
    for (const std::size_t store : due_stores_) append_all(due, stores_[store].groups);
    for (std::size_t i = 0; patrols_ && i < groups_.size(); ++i) due.push_back(i);
    std::ranges::sort(due);
    due.erase(std::unique(due.begin(), due.end()), due.end());
    tasks_.clear();
    immovable_.clear();
    for (const std::size_t group : due) add_task(group, patrols_);
    random_.shuffle(tasks_);
    patrols_ = contains(tasks_, true, &Task::is_optional);
  }

  [[nodiscard]] bool waits_for(const Task& task, std::size_t store) const {
    const RegionGroup& group = groups_[task.group];
    return layout_.allows(group, task.replica, store) &&
           layout_.isolation(group, task.replica, store) >= task.isolation;
  }

  /// Moves the replica, or as much of its group as the receiver has room for. Returns its source.
  std::size_t move(const Task& task, std::size_t store) {
    const std::size_t from = groups_[task.group].stores[task.replica];
    if (const double bytes = replicas_.copy_of(task.group, task.replica).bytes;
        room_bytes(store) < bytes - 1) {
      const double rest = groups_[task.group].weight * (1 - room_bytes(store) / bytes);
      tasks_.push_back({replicas_.split(task.group, rest), task.replica, store, task.isolation,
                        task.is_optional});
    }
    const Copy copy = replicas_.move(task.group, task.replica, store);
    duties_[store].busy_until += 60 * copy.limit_cost / stores_[store].add_peer_limit;
    booked_ += 60 * copy.limit_cost;
    copied_bytes_ += copy.bytes;
    return from;
  }

  void wake(std::size_t store, double now) {
    Duty& duty = duties_[store];
    if (!duty.is_receiver) return;
    stores_[store].is_busy = true;
    duty.busy_until = std::max(duty.busy_until, now);
    booked_ += stores_[store].add_peer_limit * duty.busy_until;
    rate_ += stores_[store].add_peer_limit;
    turns_.emplace(duty.busy_until, -room_bytes(store), store);
  }

  /// Wakes a few idle receivers, or the first of them for which a new task waits.
  void wake_idle(double now, const Task* task = nullptr) {
    for (std::size_t left = std::min<std::size_t>(idle_.size(), 32); left > 0; --left) {
      const std::size_t store = idle_.front();
      idle_.pop_front();
      if (task == nullptr) {
        wake(store, now);
      } else if (waits_for(*task, store)) {
        return wake(store, now);
      } else {
        idle_.push_back(store);
      }
    }
  }

  /// The replicas that waited for a store that is now full may have to go to worse ones.
  void close(std::size_t store, double now) {
    duties_[store].is_receiver = false;
    bool has_changed = false;
    for (const Task& task : std::exchange(tasks_, {})) {
      if (task.witness != store) {
        tasks_.push_back(task);
        continue;
      }
      add_task(task.group, task.is_optional);
      has_changed = has_changed || tasks_.empty() || tasks_.back().isolation != task.isolation ||
                    tasks_.back().replica != task.replica;
    }
    if (has_changed) wake_idle(now);
  }

  Task take_task(std::size_t index) {
    const Task task = std::exchange(tasks_[index], tasks_.back());
    tasks_.pop_back();
    return task;
  }

  /// Gives the receiver whose turn it is one waiting replica. In a large cluster, it looks only at
  /// some of them, so the receivers can all be idle while a replica still waits.
  void take_turn() {
    std::size_t start = random_.index(tasks_.size());
    if (turns_.empty()) {
      const std::size_t witness = tasks_[start].witness;
      // The balancer may have moved another replica of these Regions.
      if (!waits_for(tasks_[start], witness)) return add_task(take_task(start).group);
      std::erase(idle_, witness);
      wake(witness, duties_[witness].busy_until);
    }
    assert(!turns_.empty());
    const auto [now, order, store] = turns_.top();
    turns_.pop();
    const std::size_t count =
        room_bytes(store) < 1 ? 0 : std::min(tasks_.size(), 32 + 10'000 / receivers_.size());
    std::size_t i = 0;
    for (; i < count && !waits_for(tasks_[start], store); ++i) start = (start + 1) % tasks_.size();
    // The store may have been woken for the newest task.
    if (i == count) start = tasks_.size() - 1;
    const bool has_task = count > 0 && waits_for(tasks_[start], store);
    if (has_task) {
      const Task task = take_task(start);
      const auto removal = result_.removals.find(move(task, store));
      // The mean over the busy receivers does not depend on the size of the last piece.
      seconds_ = std::max({seconds_, now, booked_ / rate_});
      if (removal != result_.removals.end()) removal->second.seconds = seconds_;
      const std::size_t waiting = tasks_.size();
      add_task(task.group);
      if (tasks_.size() > waiting) wake_idle(now, &tasks_.back());
    }
    booked_ -= stores_[store].add_peer_limit * duties_[store].busy_until;
    rate_ -= stores_[store].add_peer_limit;
    stores_[store].is_busy = false;
    if (room_bytes(store) < 1) return close(store, now);
    if (!has_task) return idle_.push_back(store);
    wake(store, now);
    balance_until(now, store);
  }

  /// The rule checker polls far more often, so the balancer gets only the limits that it leaves.
  /// Without a move, the balancer waits until the `busy` store has received another piece.
  void balance_until(double now, std::size_t busy) {
    std::size_t known = groups_.size();
    while (options_.balancer && balanced_until_ < now && !idle_.empty()) {
      const Holder& store = stores_[busy];
      const auto seconds = balancer_.round();
      balanced_until_ = seconds ? balanced_until_ + *seconds
                                : now + 60 * balancer_.piece() * store.limit_cost / store.weight /
                                            store.add_peer_limit;
    }
    balanced_until_ = std::max(balanced_until_, now);
    while (known < groups_.size()) add_task(known++);
  }

  /// Returns whether anything has moved.
  bool balance(int rounds = std::numeric_limits<int>::max()) {
    const double before = balancer_.bytes();
    for (; options_.balancer && rounds > 0; --rounds) {
      auto seconds = balancer_.round();
      while (!seconds && balancer_.refine()) seconds = balancer_.round();
      if (!seconds) break;
      seconds_ += *seconds;
    }
    return balancer_.bytes() > before;
  }

  /// Runs the rule checker until the stores of the wave, or without one all stores, need no move.
  void check_rules(const std::vector<std::size_t>& wave) {
    due_stores_.clear();
    for (std::size_t i = 0; i < stores_.size(); ++i) {
      Duty& duty = duties_[i];
      if (duty.is_due && !stores_[i].groups.empty()) due_stores_.push_back(i);
      const bool was_receiver =
          std::exchange(duty.is_receiver, stores_[i].is_target && room_bytes(i) >= 1);
      if (duty.is_receiver && !was_receiver) domains_.clear();
      duty.busy_until = 0;
    }
    collect_tasks();
    turns_ = {};
    booked_ = rate_ = 0;
    balanced_until_ = seconds_;
    idle_.clear();
    for (const std::size_t store : receivers_) wake(store, seconds_);
    const auto is_awaited = [&](const Task& task) {
      return wave.empty() || std::ranges::any_of(groups_[task.group].stores, [&](std::size_t i) {
               return result_.removals.contains(i);
             });
    };
    while (std::ranges::any_of(tasks_, is_awaited)) take_turn();
    for (Holder& store : stores_) store.is_busy = false;
  }

  [[nodiscard]] std::vector<StuckRemoval> stuck_among(
      const std::vector<std::size_t>& stores) const {
    std::vector<StuckRemoval> stuck;
    for (const std::size_t store : stores) {
      const Task* task = find_where(
          immovable_, [&](auto& one) { return contains(groups_[one.group].stores, store); });
      if (task == nullptr) continue;
      const std::size_t set = groups_[task->group].set;
      stuck.push_back(
          {store, stores_[store].data_bytes, layout_.replicas_of(set)[task->replica], set});
    }
    return stuck;
  }

  void drain(const std::vector<std::size_t>& wave) {
    for (const std::size_t store : wave) {
      duties_[store].is_due = true;
      stores_[store].is_target = false;
      result_.removals[store].bytes = stores_[store].data_bytes;
    }
    seconds_ = 0;
    for (int pass = 0; pass < kMostPasses; ++pass) {
      check_rules(wave);
      result_.stuck = stuck_among(wave);
      // The removal goes on as soon as the balancer has made some room.
      if (result_.stuck.empty() || !balance(4 << pass)) break;
    }
  }

  /// Finishes the replacement of the other due stores, the isolation and the balancing.
  void settle() {
    seconds_ = copied_bytes_ = 0;
    patrols_ = true;
    for (int pass = 0; pass < kMostPasses; ++pass) {
      check_rules({});
      const bool has_full_store = std::ranges::any_of(receivers_, [&](std::size_t i) {
        return stores_[i].is_target && !duties_[i].is_receiver;
      });
      if (balance() && has_full_store) patrols_ = true;
      if (!patrols_) break;
    }
    result_.settling = {copied_bytes_ + balancer_.bytes() - result_.balanced_bytes, seconds_};
    result_.stranded = stuck_among(filtered(
        due_stores_, [&](std::size_t i) { return stores_[i].state == StoreState::Offline; }));
  }

  const ReplicaLayout& layout_;
  const Waves& waves_;
  const MoveOptions& options_;
  Replicas replicas_;
  std::vector<RegionGroup>& groups_ = replicas_.groups;
  std::vector<Holder>& stores_ = replicas_.stores;
  Balancer balancer_;
  std::vector<Duty> duties_;
  std::vector<std::size_t> receivers_;  ///< all that are ever targets, in a random order
  std::map<const BoundRule*, std::vector<std::vector<std::size_t>>> domains_;
  std::vector<std::size_t> due_stores_;
  double pieces_ = 0;  ///< into which the replicas of a store are divided
  std::vector<Task> tasks_;
  std::vector<Task> immovable_;
  std::priority_queue<Turn, std::vector<Turn>, std::greater<>> turns_;
  std::deque<std::size_t> idle_;  ///< the receivers for which no replica waits
  double rate_ = 0;               ///< the sum of the limits of the receivers that have a turn
  double booked_ = 0;             ///< the sum of their limits times their busy_until
  double seconds_ = 0;            ///< since the start of the wave
  double balanced_until_ = 0;
  double copied_bytes_ = 0;
  bool patrols_ = true;  ///< the next pass looks at all Regions, not only at those of due stores
  Random random_{1};
  Moves result_;
};

}  // namespace

Moves move_replicas(const ReplicaLayout& layout, std::vector<RegionGroup> groups,
                    const Waves& waves, const MoveOptions& options) {
  return Mover(layout, std::move(groups), waves, options).run();
}

}  // namespace ballast::tidb
