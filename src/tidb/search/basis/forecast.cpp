// SPDX-License-Identifier: BSD-2-Clause
#include "forecast.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "ballast/core/find.hpp"
#include "rule_shares.hpp"

namespace ballast::tidb {
namespace {

/// Sizes change with every compaction, so a result this close to the low-space ratio is open.
constexpr double kSpaceMargin = 0.02;
/// PD learns late that a store has become low on space, so it fills the store a little further.
constexpr double kOvershoot = 0.01;

/// For one rule set and one level, the share of the Regions that has each protection.
using Histogram = std::map<Protection, double>;
/// By level and then by rule set.
using Histograms = std::vector<std::vector<Histogram>>;

Histograms histograms_of(const ReplicaLayout& layout, const std::vector<RegionGroup>& groups,
                         bool counts_failed) {
  std::vector<double> totals(layout.set_count());
  for (const RegionGroup& group : groups) totals[group.set] += group.weight;
  Histograms result(layout.levels().size(), std::vector<Histogram>(layout.set_count()));
  for (std::size_t level = 0; level < result.size(); ++level) {
    for (const RegionGroup& group : groups) {
      result[level][group.set][layout.protection(group, level, counts_failed)] +=
          group.weight / totals[group.set];
    }
  }
  return result;
}

Tolerance highest_tolerance(const ReplicaLayout& layout, const Histograms& all) {
  for (std::size_t level = 0; level < all.size(); ++level) {
    std::optional<Protection> least;
    for (const Histogram& one : all[level]) {
      if (!one.empty()) least = std::min(least.value_or(one.begin()->first), one.begin()->first);
    }
    if (least > kSurvives) return {layout.levels()[level], least.value_or(0) - kSurvives};
  }
  return {layout.levels().back(), 0};
}

double share_below(const Histogram& histogram, Protection protection) {
  return sum_of(histogram,
                [&](const auto& one) { return one.first < protection ? one.second : 0; });
}

/// `baseline` is what becomes of `before` without the removals. The worst loss wins.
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

Fullness fullest_of(const ReplicaLayout& layout, const std::vector<double>& available_bytes,
                    const std::map<std::size_t, Removal>& removed) {
  Fullness fullest;
  for (std::size_t i = 0; i < available_bytes.size(); ++i) {
    const StoreLoad& store = layout.stores()[i];
    if (store.state != StoreState::Up || store.capacity_bytes <= 0 || removed.contains(i)) continue;
    const double share = 1 - available_bytes[i] / store.capacity_bytes;
    if (fullest.pod.empty() || share > fullest.share + 1e-9) fullest = {store.pod, share};
  }
  return fullest;
}

/// Runs the removals on one sample of the Regions.
class Trial {
 public:
  Trial(const StoreChanges& changes, const ReplicaLayout& layout,
        const std::vector<double>& division)
      : changes_(changes),
        layout_(layout),
        groups_(layout.sample(division)),
        before_(histograms_of(layout, groups_, false)) {}

  [[nodiscard]] Tolerance tolerance() const { return tolerance_of(groups_, before_); }

  [[nodiscard]] Scenario run(Scenario::Premise premise, const MoveOptions& options) const {
    Moves moves = move_replicas(layout_, groups_, changes_.waves, options);
    Scenario scenario{premise, std::move(moves.removals), std::move(moves.stuck)};
    scenario.refitted = moves.refitted;
    scenario.fullest = fullest_of(layout_, moves.available_bytes, scenario.removals);
    const Histograms after = histograms_of(layout_, moves.groups, false);
    scenario.tolerance = tolerance_of(moves.groups, after);
    scenario.loss = loss_of(layout_, before_, before_, after);
    if (!scenario.loss || std::ranges::all_of(changes_.stores, [](const StoreLoad& store) {
          return store.state == StoreState::Up;
        }))
      return scenario;
    // PD replaces the other Down and Offline stores with or without the plan.
    std::vector<RegionGroup> anyway =
        move_replicas(layout_, groups_, {}, without_plan(options)).groups;
    const auto all = std::exchange(
        scenario.loss, loss_of(layout_, before_, histograms_of(layout_, anyway, false), after));
    if (!scenario.loses_protection() && all && all->after <= kSurvives) scenario.loss_anyway = all;
    return scenario;
  }

 private:
  [[nodiscard]] Tolerance tolerance_of(const std::vector<RegionGroup>& groups,
                                       const Histograms& if_all_live) const {
    const bool has_failure = std::ranges::any_of(changes_.stores, has_failed, &StoreLoad::state);
    return highest_tolerance(layout_,
                             has_failure ? histograms_of(layout_, groups, true) : if_all_live);
  }

  [[nodiscard]] MoveOptions without_plan(MoveOptions options) const {
    for (const auto& wave : changes_.waves) append_all(options.kept, wave);
    return options;
  }

  const StoreChanges& changes_;
  const ReplicaLayout& layout_;
  std::vector<RegionGroup> groups_;
  Histograms before_;
};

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
  const auto ratio = changes.has_sizes ? std::optional(changes.low_space_ratio) : std::nullopt;
  Forecast result;
  result.fullest_before =
      fullest_of(layout, mapped(changes.stores, &StoreLoad::available_bytes), {});
  std::vector<Scenario> close_calls;
  for (const std::vector<double>& division : divisions_of(layout, changes.regions)) {
    const Trial trial(changes, layout, division);
    if (result.scenarios.empty()) result.tolerance_before = trial.tolerance();
    for (const Outage outage : {Outage::Lasts, Outage::Ends, Outage::BecomesDown}) {
      if (outage != Outage::Lasts && !has_outage) continue;
      const Premise premise = has_outage && outage != Outage::Ends ? Premise::Outage
                              : layout.set_count() > 1             ? Premise::Division
                                                                   : Premise::None;
      Scenario& last = result.scenarios.emplace_back(trial.run(premise, {ratio, outage}));
      if (stops_at_harm && last.is_harmful()) return result;
      if (ratio && !last.is_harmful() && last.fullest.share > *ratio - kSpaceMargin)
        close_calls.push_back(trial.run(Premise::Growth, {*ratio - kSpaceMargin, outage, false}));
      if (ratio && last.is_harmful() &&
          !trial.run(premise, {*ratio + kOvershoot, outage}).is_harmful())
        last.premise = Premise::Overshoot;
    }
  }
  append_all(result.scenarios, filtered(close_calls, &Scenario::is_harmful));
  if (layout.set_count() == 1 && result.possible_harm() == nullptr) return result;
  // Every key range has at least one Region, so here each rule set gets a share.
  const std::vector<double> even(layout.set_count(), 1 / static_cast<double>(layout.set_count()));
  Scenario by_rules = Trial(changes, layout, even).run(Premise::None, {std::nullopt, Outage::Ends});
  if (by_rules.is_harmful()) result.by_rules = std::move(by_rules);
  return result;
}

std::optional<MajorityLoss> majority_loss(const ReplicaLayout& layout,
                                          const std::vector<bool>& failed) {
  for (std::size_t set = 0; set < layout.set_count(); ++set) {
    const std::int64_t voters = layout.voters(set);
    const std::int64_t lost = layout.most_on(set, failed, true);
    if (lost > 0 && 2 * lost >= voters) return MajorityLoss{set, lost, voters};
  }
  return std::nullopt;
}

}  // namespace ballast::tidb
