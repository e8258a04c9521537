// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/uneven_units.hpp"

#include <algorithm>
#include <cmath>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/ganeti/balance/candidates.hpp"
#include "ballast/ganeti/model/placement_rules.hpp"
#include "ballast/ganeti/score/metrics.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/minimize.hpp"

namespace ballast::ganeti {
namespace {

/// A disk leaves, another one takes its place, and a migration restores the number of primaries.
constexpr double kStepsForEachDisk = 3;
/// The plan must remove this share of a unit's excess, or free that share of its fullest node.
constexpr double kLeastRelief = 0.15;
constexpr double kLeastFall = 0.05;
/// A unit that ends this far below the threshold will not reach it again soon.
constexpr double kHysteresis = 0.1;
constexpr int kDataBudgets = 6;

/// The final state of the greedy plan, if that ends for lack of moves, and copies nothing or gains
/// little.
std::optional<State> stalled_state(const OrderTask& task, const Cancelled& is_over) {
  const double before = full_score(task.cluster, task.start, task.part.nodes);
  bool copies = false;
  bool gains = false;
  const auto seen = [&](const BalanceStep& step, std::size_t) {
    copies |= copied_mib(task.cluster, step.instance, step.move) > 0;
    gains = step.score <= (1 - kLeastGainShare) * before;
  };
  const auto is_decided = [&] { return (copies && gains) || is_over(); };
  BalanceResult greedy =
      balance_until(task.cluster, task.start, task.part, task.options, seen, is_decided);
  if (is_decided() || !std::isfinite(before) || greedy.stop == BalanceStop::LengthLimit ||
      greedy.stop == BalanceStop::ScoreReached || greedy.stop == BalanceStop::ReferenceWouldDie)
    return std::nullopt;
  return std::move(greedy.state);
}

std::vector<UnitSpread> units_to_even(const OrderTask& task, const State& state,
                                      Unevenness threshold) {
  if (task.options.evacuation || !task.options.disk_moves) return {};
  return filtered(unit_spreads(task.cluster, state, task.part),
                  [&](const UnitSpread& one) { return threshold.is_reached_by(one); });
}

void set_exchange_budget(const OrderTask& task, const State& stalled,
                         const std::vector<UnitSpread>& uneven, double price_share,
                         ImproveOptions& search) {
  const Cluster& cluster = task.cluster;
  const double steps = kStepsForEachDisk * std::ceil(sum_of(uneven, &UnitSpread::excess_disks));
  const auto is_moved = [&](InstanceId id) { return stalled[id] != task.start[id]; };
  search.max_steps = std::llround(steps) + std::ranges::count_if(task.part.instances, is_moved);

  // The score has the mean of the units' deviations, and a deviation is about twice the excess.
  const auto units = static_cast<double>(scored_units(cluster, task.part.nodes).size());
  const double price = price_share * 2 * sum_of(uneven, &UnitSpread::excess) / units / steps;
  const auto gib = filtered(
      task.part.instances, [&](InstanceId id) { return has_secondary(cluster[id].disk_template); },
      [&](InstanceId id) { return static_cast<double>(cluster[id].disk_mib) / 1024; });
  search.move_price = search.move_price.value_or(price);
  search.data_price = search.data_price.value_or(price * static_cast<double>(gib.size()) /
                                                 std::max(1.0, sum_of(gib)));
}

}  // namespace

std::vector<UnitSpread> unit_spreads(const Cluster& cluster, const State& state, const Part& part) {
  std::vector<UnitSpread> spreads;
  if (!cluster.has_storage) return spreads;
  for (const StorageKeyId unit : scored_units(cluster, part.nodes)) {
    std::vector<NodeId> nodes;
    std::vector<double> used;
    for (const NodeId node : target_nodes(cluster, part)) {
      const auto free = unit_fraction(cluster, cluster[node], state[node], unit);
      if (!free || !std::isfinite(free->now)) continue;
      nodes.push_back(node);
      used.push_back(1 - free->now);
    }
    if (nodes.empty()) continue;

    const auto most = static_cast<std::size_t>(std::ranges::max_element(used) - used.begin());
    const auto least = static_cast<std::size_t>(std::ranges::min_element(used) - used.begin());
    const auto count = static_cast<double>(used.size());
    const double mean = sum_of(used) / count;
    const double excess =
        sum_of(used, [&](double one) { return std::max(0.0, one - mean); }) / count;
    const auto mirrored = std::ranges::count_if(part.instances, [&](InstanceId id) {
      return has_secondary(cluster[id].disk_template) &&
             contains(cluster[id].disks, unit, &Disk::unit);
    });
    spreads.push_back(
        {.unit = unit,
         .fullest = nodes[most],
         .emptiest = nodes[least],
         .most = used[most],
         .least = used[least],
         .excess = excess,
         .excess_disks = mean > 0 ? 2 * static_cast<double>(mirrored) * excess / mean : 0});
  }
  return spreads;
}

tl::expected<ImproveResult, NotEvened> even_out_units(const OrderTask& task, const State& stalled,
                                                      Unevenness threshold, const Window& window,
                                                      ImproveOptions search, const Clock& clock) {
  const Cluster& cluster = task.cluster;
  const std::vector<UnitSpread> uneven = units_to_even(task, stalled, threshold);
  if (uneven.empty()) return tl::unexpected(NotEvened::NoExchange);

  set_exchange_budget(task, stalled, uneven, threshold.price, search);
  const double worst =
      full_score(cluster, stalled, task.part.nodes) + price_of_breaches(cluster, stalled);
  const auto is_relieved = [&](const UnitSpread& after) {
    const UnitSpread* before = find_by(uneven, after.unit, &UnitSpread::unit);
    if (before == nullptr || after.most > before->most) return false;
    return after.excess <= (1 - kLeastRelief) * before->excess ||
           after.most <= before->most - kLeastFall;
  };
  const auto is_settled = [&](const UnitSpread& after) {
    return !contains(uneven, after.unit, &UnitSpread::unit) ||
           after.most <= threshold.most - kHysteresis;
  };

  tl::expected<ImproveResult, NotEvened> best = tl::unexpected(NotEvened::NoExchange);
  for (int attempt = 0; attempt < kDataBudgets; ++attempt) {
    ImproveResult found = improve(cluster, task.start, task.part, task.options, search, clock);
    const std::vector<UnitSpread> after = unit_spreads(cluster, found.plan.state, task.part);
    if (found.figures.value() > worst || std::ranges::none_of(after, is_relieved)) break;
    found.left_out.clear();
    if (is_within(cluster, found.plan.steps, window)) {
      if (!std::ranges::all_of(after, is_settled)) return best.value_or(found);
      // Less copying may be enough too.
      search.max_data_mib = found.figures.copied_mib / 2;
      best = std::move(found);
      continue;
    }

    if (!best) best = tl::unexpected(NotEvened::ExceedsWindow);
    // Half of an exchange raises the score, so the plan cannot simply be cut.
    const auto seconds = static_cast<double>(seconds_of(cluster, found.plan.steps, window));
    const double share = window.seconds ? static_cast<double>(*window.seconds) / seconds : 0.5;
    search.max_data_mib =
        std::llround(std::min(0.85, share) * static_cast<double>(found.figures.copied_mib));
  }
  return best;
}

std::optional<ImproveResult> even_out_beyond_greedy(const OrderTask& task, const Window& window,
                                                    const ImproveOptions& search,
                                                    const Clock& clock) {
  if (search.max_steps || units_to_even(task, task.start, kUneven).empty()) return std::nullopt;
  const auto stalled =
      stalled_state(task, [&] { return search.trials <= 0 && clock() >= search.seconds; });
  if (!stalled) return std::nullopt;
  auto evened = even_out_units(task, *stalled, kUneven, window, search, clock);
  if (!evened) return std::nullopt;
  return std::move(*evened);
}

}  // namespace ballast::ganeti
