// SPDX-License-Identifier: BSD-2-Clause
// The model of PD, applied to the steps of a plan.
#include "tidb/simulation/pd/forecast.hpp"

#include <algorithm>
#include <cassert>
#include <span>
#include <utility>

#include "core/find.hpp"

namespace ballast::tidb {
namespace {

/// Sizes change with every compaction, so a result this close to the low-space ratio is open.
constexpr double kSpaceMargin = 0.02;
/// PD learns late that a store has become low on space, so it fills the store a little further.
constexpr double kOvershoot = 0.01;
/// The most that it has done so in the recordings.
constexpr double kLargestOvershoot = 0.04;

double share_below(const Histogram& histogram, Protection protection) {
  return sum_of(histogram,
                [&](const auto& one) { return one.first < protection ? one.second : 0; });
}

/// `baseline` is what becomes of `before` without the plan. The worst loss wins.
std::optional<ProtectionLoss> loss_of(const ReplicaLayout& layout, const Histograms& before,
                                      const Histograms& baseline, const Histograms& after) {
  std::optional<ProtectionLoss> worst;
  for (std::size_t level = 0; level < before.size(); ++level) {
    for (std::size_t set = 0; set < layout.set_count(); ++set) {
      const Histogram& initial = before[level][set];
      if (initial.empty()) continue;
      // Protection that only some Regions have is chance, unless PD is known to aim at it.
      const bool is_aimed_at =
          !layout.is_isolated() &&
          contains(layout.replicas_of(set)[0]->location_labels, layout.levels()[level]);
      const Protection had = is_aimed_at ? initial.rbegin()->first : initial.begin()->first;
      const double anyway = share_below(baseline[level][set], had);
      const double share = share_below(after[level][set], had) - anyway;
      if (share <= (anyway > 0 ? 0.01 : 0)) continue;
      const Protection left = after[level][set].begin()->first;
      if (!worst || (left <= kSurvives && worst->after > kSurvives))
        worst = {layout.levels()[level], had, left, share, set};
    }
  }
  return worst;
}

/// Runs the moves on one sample of the Regions.
class Trial {
 public:
  Trial(const StoreChanges& changes, const ReplicaLayout& layout,
        const std::vector<double>& division)
      : changes_(changes),
        layout_(layout),
        groups_(layout.sample(division)),
        before_(histograms_of(layout, groups_, Counting::Present)) {}

  [[nodiscard]] Tolerance tolerance() const { return tolerance_of(layout_, groups_); }

  [[nodiscard]] Scenario run(Scenario::Premise premise, const MoveOptions& options) const {
    Moves moves = move_replicas(layout_, groups_, changes_.waves, options);
    Scenario scenario{static_cast<const Course&>(moves), premise};
    scenario.peak = fullest_of(moves.stores, &Holder::peak_fill);
    for (const auto& removal : moves.removals)
      moves.stores[removal.first].state = StoreState::Tombstone;
    scenario.fullest = fullest_of(moves.stores);
    scenario.fullest_old = fullest_of(std::span(moves.stores).first(changes_.running));
    for (const Holder& store : moves.stores) {
      if (store.capacity_bytes > 0 && store.state == StoreState::Up)
        scenario.fills.push_back({store.pod, store.fill()});
      const StoreLoad& before = changes_.stores[scenario.intakes.size()];
      scenario.intakes.push_back(
          {std::max(0.0, store.peak_fill - before.fill()) * store.capacity_bytes,
           before.available_bytes - store.available_bytes});
    }
    scenario.tolerance = tolerance_of(layout_, moves.groups);
    scenario.loss = loss_in(moves, before_);
    if (!scenario.loss || std::ranges::all_of(changes_.stores, [](const StoreLoad& store) {
          return store.state == StoreState::Up;
        }))
      return scenario;
    // PD replaces the other Down and Offline stores with or without the plan.
    const Moves repairs = move_replicas(layout_, groups_, {}, without_plan(options));
    const auto all = std::exchange(
        scenario.loss,
        loss_in(moves, histograms_of(layout_, repairs.groups, Counting::LowestSoFar)));
    if (changes_.waves.empty() && loss_in(repairs, before_)) scenario.loss.reset();
    if (!scenario.loses_protection() && all && all->after <= kSurvives) scenario.loss_anyway = all;
    return scenario;
  }

 private:
  /// The worst loss in any state on the way. If it lasts, it has the share at the end.
  [[nodiscard]] std::optional<ProtectionLoss> loss_in(const Moves& moves,
                                                      const Histograms& baseline) const {
    const auto loss_by = [&](Counting counting) {
      return loss_of(layout_, before_, baseline, histograms_of(layout_, moves.groups, counting));
    };
    auto worst = loss_by(Counting::LowestSoFar);
    if (!worst) return worst;
    if (auto last = loss_by(Counting::Present);
        last && last->after <= std::max(worst->after, kSurvives))
      return last;
    worst->lasts = false;
    return worst;
  }

  [[nodiscard]] MoveOptions without_plan(MoveOptions options) const {
    for (const auto& wave : changes_.waves) append_all(options.kept, wave);
    options.balancer.reset();
    options.probes_empty_stores = false;
    return options;
  }

  const StoreChanges& changes_;
  const ReplicaLayout& layout_;
  std::vector<RegionGroup> groups_;
  Histograms before_;
};

/// Runs a scenario again with slightly more or less space, and without the balancer. If a harm
/// disappears, the scenario gets that premise. If one appears, its variant is returned.
std::optional<Scenario> close_call(const Trial& trial, Scenario& scenario,
                                   const MoveOptions& options) {
  using Premise = Scenario::Premise;
  if (!options.low_space_ratio) return std::nullopt;
  const double ratio = *options.low_space_ratio;
  MoveOptions varied = options;
  if (scenario.is_harmful()) {
    varied.low_space_ratio = ratio + kOvershoot;
    if (!trial.run(scenario.premise, varied).is_harmful()) scenario.premise = Premise::Overshoot;
    return std::nullopt;
  }
  if (scenario.peak.share > ratio - kSpaceMargin) {
    varied.low_space_ratio = ratio - kSpaceMargin;
    varied.exempts_small_stores = false;
    if (Scenario fuller = trial.run(Premise::Growth, varied); fuller.is_harmful()) return fuller;
  }
  if (!options.balancer || scenario.balanced_bytes <= 0) return std::nullopt;
  varied = options;
  varied.balancer.reset();
  Scenario slow = trial.run(
      scenario.premise == Premise::None ? Premise::SlowBalancer : scenario.premise, varied);
  return slow.is_harmful() ? std::optional(std::move(slow)) : std::nullopt;
}

}  // namespace

bool Forecast::is_certain() const {
  return std::ranges::all_of(scenarios, [](const Scenario& one) {
    return one.is_harmful() && one.premise != Scenario::Premise::Overshoot;
  });
}

const Scenario* Forecast::possible_harm() const {
  return by_rules ? &*by_rules : find_by(scenarios, true, &Scenario::is_harmful);
}

Forecast forecast(const StoreChanges& changes, const ReplicaLayout& layout, bool stops_at_harm) {
  assert(layout.set_count() > 0 && layout.stores().size() == changes.stores.size());
  using Premise = Scenario::Premise;
  const bool has_outage = contains(changes.stores, StoreState::Disconnected, &StoreLoad::state);
  MoveOptions options = expected_options(changes);
  Forecast result;
  result.fullest_before = fullest_of(std::span(changes.stores).first(changes.running));
  std::vector<Scenario> close_calls;
  for (const std::vector<double>& division : divisions_of(layout, changes.regions)) {
    const Trial trial(changes, layout, division);
    if (result.scenarios.empty()) result.tolerance_before = trial.tolerance();
    for (const Outage outage : {Outage::Lasts, Outage::Ends, Outage::BecomesDown}) {
      if (outage != Outage::Lasts && !has_outage) continue;
      const Premise premise = has_outage && outage != Outage::Ends ? Premise::Outage
                              : layout.set_count() > 1             ? Premise::Division
                                                                   : Premise::None;
      options.outage = outage;
      Scenario& last = result.scenarios.emplace_back(trial.run(premise, options));
      if (stops_at_harm && last.is_harmful()) return result;
      if (!stops_at_harm && !result.overshooting && !changes.waves.empty() && changes.has_sizes &&
          last.peak.share > changes.low_space_ratio - kOvershoot) {
        MoveOptions fuller = options;
        fuller.low_space_ratio = changes.low_space_ratio + kLargestOvershoot;
        result.overshooting = trial.run(premise, fuller);
      }
      if (auto harm = close_call(trial, last, options)) close_calls.push_back(std::move(*harm));
    }
  }
  append_all(result.scenarios, close_calls);
  for (std::size_t i = 0; i < changes.stores.size(); ++i) {
    double& most = result.scenarios.front().intakes[i].most_bytes;
    for (const Scenario& one : result.scenarios) most = std::max(most, one.intakes[i].peak_bytes);
  }
  if (layout.set_count() == 1 && result.possible_harm() == nullptr) return result;
  // Every key range has at least one Region, so here each rule set gets a share.
  const std::vector<double> even(layout.set_count(), 1 / static_cast<double>(layout.set_count()));
  Scenario by_rules = Trial(changes, layout, even).run(Premise::None, {std::nullopt, Outage::Ends});
  if (by_rules.is_harmful()) result.by_rules = std::move(by_rules);
  return result;
}

std::optional<StoreSpace> near_threshold_with(const StoreLoad& store, double bytes) {
  std::optional<StoreSpace> space = store.space;
  const bool is_new = store.id == 0;
  if (!space || (bytes <= 0 && !is_new)) return std::nullopt;
  space->add_data(bytes);
  return space->is_near_threshold() ? space : std::nullopt;
}

}  // namespace ballast::tidb
