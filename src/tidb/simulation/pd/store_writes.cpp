// SPDX-License-Identifier: BSD-2-Clause
// Whether the Regions can commit writes in every state that a plan passes through.
//
// A leader sends no log entries to a follower that rejects writes, so such a store counts like a
// stopped one. The check follows the StoreSpace of each store in three stages:
//
//  1. Each store gets the most data that PD's moves ever put on it. The operator does not wait for
//     the balancer, so a restart can meet that peak.
//  2. The steps restart stores, grow their volumes and remove them. The majority is counted while
//     each pod is down, and again when it is back.
//  3. The stores that still have other settings than the desired ones restart too, because a
//     ConfigMap that is updated in place takes effect at any later start.
//
// The judge reports what is wrong before the first step, so this reports only what the plan adds.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <list>

#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "tidb/simulation/pd/forecast.hpp"
#include "tidb/simulation/review.hpp"

namespace ballast::tidb {
namespace {

class WriteCheck {
 public:
  WriteCheck(const Input& input, Outcome& outcome, const StoreChanges& changes,
             std::span<const Intake> intakes)
      : input_(input),
        outcome_(outcome),
        changes_(changes),
        intakes_(intakes),
        course_(input, changes),
        failed_(failed_stores(input.live)) {
    assert(intakes.empty() || intakes.size() == changes.stores.size());
    for (std::size_t i = 0; i < changes.running; ++i) update(i);
    is_reported_ = !rejecting_.empty() && !commits(kNoStore);
  }

  bool run() {
    take_in_data();
    for (Line& line : outcome_.steps) {
      if (const auto store = course_.store_of(line)) follow(line, *store);
    }
    for (std::size_t i = 0; i < intakes_.size(); ++i)
      add_data(i, intakes_[i].settled_bytes - intakes_[i].peak_bytes);
    if (last_resize_ != nullptr) add_forecast(*last_resize_);
    if (relieves_all_stores())
      outcome_.notes.push_back({"N-STORES-RELIEVED", "afterwards, no store is low on space"});
    if (outcome_.first_block() == nullptr) restart_outdated_stores();
    if (!is_reported_) warn_of_tight_store();
    return has_rejections_;
  }

 private:
  struct Tight {
    std::size_t store;
    StoreSpace space;
    std::string moment;
  };

  [[nodiscard]] const std::string& pod_of(std::size_t store) const {
    return changes_.stores[store].pod;
  }

  [[nodiscard]] std::string advice(std::size_t store, const StoreSpace& space) const {
    const SetSpec* spec = input_.desired.find(Component::Tikv, changes_.sets[store]);
    if (spec != nullptr && space.capacity_bytes() == space.settings().limit_bytes)
      return fmt::format("It needs a higher {}", limit_field(*spec));
    return space.threshold_bytes() > space.capacity_bytes() / 10
               ? "It needs a larger volume, or a lower storage.reserve-space"
               : "It needs a larger volume first";
  }

  void update(std::size_t store) {
    const auto& space = course_.spaces[store];
    if (space && space->rejects_writes() && !failed_.contains(pod_of(store))) {
      rejecting_.insert(store);
      has_rejections_ = true;
    } else {
      rejecting_.erase(store);
    }
  }

  void add_data(std::size_t store, double bytes) {
    if (auto& space = course_.spaces[store]) space->add_data(bytes);
    update(store);
  }

  void add_layouts() {
    layouts_.emplace_back(changes_.stores, changes_.rules.sets, changes_.labels,
                          changes_.has_counts);
    if (!changes_.has_changes()) return;
    // Once replicas move, any store that is Up can have one.
    std::vector<StoreLoad> stores = changes_.stores;
    for (StoreLoad& store : stores) {
      if (store.state == StoreState::Up || store.weight > 0) store.weight = 1;
    }
    layouts_.emplace_back(std::move(stores), changes_.rules.sets, changes_.labels, false);
  }

  bool commits(std::size_t stopped) {
    if (layouts_.empty()) add_layouts();
    std::vector<bool> is_out;
    is_out.reserve(changes_.stores.size());
    for (std::size_t i = 0; i < changes_.stores.size(); ++i)
      is_out.push_back(i == stopped || rejecting_.contains(i) || failed_.contains(pod_of(i)));
    return std::ranges::all_of(layouts_, [&](const ReplicaLayout& layout) {
      return region_quorum(layout, is_out).holds();
    });
  }

  void require_majority(const std::string& moment, std::size_t stopped = kNoStore) {
    if (is_reported_) return;
    const auto full = filtered(rejecting_, [&](std::size_t i) { return i != stopped; });
    if (full.empty() || commits(stopped)) return;
    is_reported_ = true;
    const StoreSpace& space = course_.spaces[full.front()].value();
    add_warning(
        outcome_, "W-WRITES-STOP", "tikv",
        fmt::format("{}, some Regions cannot commit, because {} {} writes: {} has {}. {}", moment,
                    counted(full.size(), "store"), of_count(full.size(), "rejects", "reject"),
                    pod_of(full.front()), space.text(), advice(full.front(), space)));
  }

  void note_tight(std::size_t store, const StoreSpace& space, const std::string& moment) {
    if (!tightest_ || space.headroom_bytes() < tightest_->space.headroom_bytes())
      tightest_ = {store, space, moment};
  }

  void take_in_data() {
    const std::string moment = "while PD moves replicas";
    for (std::size_t i = 0; i < intakes_.size(); ++i) {
      if (const auto fullest = near_threshold_with(changes_.stores[i], intakes_[i].most_bytes))
        note_tight(i, *fullest, moment);
      add_data(i, intakes_[i].peak_bytes);
    }
    if (changes_.has_changes()) return require_majority(moment);
    // PD replaces the failed stores with or without the plan.
    warn_of_tight_store("W-STORE-FULL");
  }

  void follow(Line& line, std::size_t store) {
    if (line.action == Action::RestartPod)
      require_majority(fmt::format("while {} restarts", pod_of(store)), store);
    // The operator goes on only when the pod is healthy or gone.
    if (line.action != Action::ExpandVolume) failed_.erase(pod_of(store));
    const auto before = course_.spaces[store];
    course_.apply(line, store);
    if (compare(store, before, "after the restart")) last_resize_ = &line;
  }

  /// Returns whether the store has another capacity or threshold than before.
  bool compare(std::size_t store, const std::optional<StoreSpace>& before,
               const std::string& moment) {
    update(store);
    const auto& after = course_.spaces[store];
    if (!before || !after) return false;
    const bool is_resized = after->capacity_bytes() != before->capacity_bytes() ||
                            after->threshold_bytes() != before->threshold_bytes();
    if (after->headroom_bytes() < before->headroom_bytes()) {
      if (after->is_near_threshold() || (is_resized && after->fill() > changes_.low_space_ratio))
        note_tight(store, *after, moment);
      require_majority(moment);
    }
    return is_resized;
  }

  /// Whether some store was low on space, and none is after the steps and PD's moves.
  [[nodiscard]] bool relieves_all_stores() const {
    const bool moves = changes_.has_changes();
    if ((!moves && last_resize_ == nullptr) || !changes_.has_sizes ||
        !failed_stores(input_.live).empty() ||
        contains(outcome_.warnings, "W-STORE-FULL", &plan::Warning::code))
      return false;
    // A Region that cannot commit may not move, and PD does not report the data of each rule.
    if (moves && (intakes_.empty() || has_rejections_ || changes_.rules.sets.size() > 1))
      return false;

    const auto is_above = [](double ratio) {
      return [ratio](const std::optional<StoreSpace>& space) {
        return space && (space->is_near_threshold() || space->fill() > ratio);
      };
    };
    constexpr double kForecastError = 0.03;
    return std::ranges::any_of(changes_.stores, is_above(changes_.low_space_ratio),
                               &StoreLoad::space) &&
           std::ranges::none_of(course_.spaces,
                                is_above(changes_.low_space_ratio - kForecastError));
  }

  void restart_outdated_stores() {
    for (std::size_t i = 0; i < changes_.running; ++i) {
      const auto before = course_.spaces[i];
      if (course_.restart_if_outdated(i))
        compare(i, before, "once the pods start with the new settings");
    }
  }

  void warn_of_tight_store(const char* code = "W-STORE-TIGHT") {
    if (!tightest_) return;
    const auto& [store, space, moment] = *tightest_;
    std::string effect = "PD moves no Region to it";
    if (space.is_near_threshold()) effect = "it is about to reject writes";
    if (space.rejects_writes()) effect = "it rejects writes";
    add_warning(outcome_, code, pod_of(store),
                fmt::format("{}, the store can be {} % full, with {}, so {}. {}", moment,
                            percent(space.fill()), space.text(), effect, advice(store, space)));
    tightest_.reset();
  }

  void add_forecast(Line& line) {
    std::vector<Fullness> fills;
    const StoreSpace* tightest = nullptr;
    for (std::size_t i = 0; i < changes_.stores.size(); ++i) {
      const auto& space = course_.spaces[i];
      if (!space || failed_.contains(pod_of(i))) continue;
      fills.push_back({pod_of(i), space->fill()});
      if (tightest == nullptr || space->headroom_bytes() < tightest->headroom_bytes())
        tightest = &*space;
    }
    if (tightest == nullptr || !changes_.has_sizes) return;
    const Fullness before = fullest_of(std::span(changes_.stores).first(changes_.running));
    const Fullness after = std::ranges::max(fills, {}, &Fullness::share);
    // The forecast of the moves has the old sizes, and says how full the stores are now.
    std::string text = changes_.has_changes()
                           ? fmt::format("the new sizes leave every TiKV store at most {} % full",
                                         percent(after.share))
                           : fmt::format("the fullest TiKV store goes from {} % to {} % ({})",
                                         percent(before.share), percent(after.share), after.pod);
    if (!rejecting_.empty()) {
      text += fmt::format(". Afterwards, {} {} writes", counted(rejecting_.size(), "store"),
                          of_count(rejecting_.size(), "rejects", "reject"));
    } else {
      text += fmt::format(". Each store can then take at least {} before it rejects writes",
                          size_text(whole_amount(tightest->headroom_bytes())));
    }
    outcome_.notes.push_back({"N-STORE-SPACE", std::move(text)});
    if (has_rejections_ && !tightest->is_near_threshold())
      outcome_.notes.push_back(
          {"N-WRITES-RESUME", "After the change, every store accepts writes."});
    // A plan has only one forecast in its facts.
    if (changes_.has_changes()) return;
    const Fullness& peak = std::ranges::max(before, after, {}, &Fullness::share);
    line.facts.set("forecast", Value::map()
                                   .set("before", state_value(before))
                                   .set("peak", state_value(peak, peak.share))
                                   .set("after", state_value(after, after.share))
                                   .set("stores", value_list(fills, fullness_value)));
    if (has_rejections_) line.facts.set("rejecting_stores", std::ssize(rejecting_));
  }

  const Input& input_;
  Outcome& outcome_;
  const StoreChanges& changes_;
  std::span<const Intake> intakes_;
  StoreCourse course_;
  PodNames failed_;
  std::set<std::size_t> rejecting_;   ///< none of them has failed
  std::list<ReplicaLayout> layouts_;  ///< empty until a store rejects writes
  std::optional<Tight> tightest_;
  Line* last_resize_ = nullptr;
  bool has_rejections_ = false;  ///< in any state so far
  bool is_reported_ = false;     ///< the plan or the judge says that the writes stop
};

}  // namespace

bool check_writes(const Input& input, Outcome& outcome, const StoreChanges& changes,
                  std::span<const Intake> intakes) {
  return WriteCheck(input, outcome, changes, intakes).run();
}

}  // namespace ballast::tidb
