// SPDX-License-Identifier: BSD-2-Clause
// The pods before and after a plan, the capacity that it adds, and the failures that it tolerates.
#include <algorithm>
#include <array>
#include <map>

#include "core/find.hpp"
#include "report/text/words.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/checks/resilience.hpp"
#include "tidb/checks/survival.hpp"
#include "tidb/checks/uneven_spread.hpp"
#include "tidb/simulation/pd/assessment.hpp"

namespace ballast::tidb {
namespace {

/// What one pod of a set requests: pods, CPU, memory and disk, in the units of plan::Peak.
using Demand = std::array<std::int64_t, 4>;

Demand demand_of(const SetSpec& set) {
  const Placement& pod = set.placement;
  return {1, pod.cpu_milli + pod.extra_cpu_milli, pod.memory_bytes + pod.extra_memory_bytes,
          set.storage_bytes.value_or(0) + sum_of(pod.claims, &kube::ClaimRequest::bytes)};
}

struct CapacityChange {
  plan::Peak most;
  plan::Peak at_end;
};

CapacityChange capacity_change(const Input& input, std::span<const Line> lines) {
  constexpr std::size_t kDisk = 3;
  Demand now{};
  Demand most{};
  // The pods that this plan has started or grown, whose old requests no longer count.
  std::set<std::pair<std::string, bool>> renewed;
  for (const Line& line : lines) {
    if (!line.component) continue;
    const LiveSet* live = input.live.find(*line.component, line.set);
    const SetSpec* desired = input.desired.find(*line.component, line.set);
    const Demand was = live == nullptr ? Demand{} : demand_of(live->spec);
    const Demand is = desired == nullptr ? was : demand_of(*desired);
    const bool grows = line.action == Action::ExpandVolume;
    // The claims of a pod grow in steps of their own, and its demand has their sum.
    const std::string owner = fmt::format("{}/{}", set_label(line), line.ordinal);
    const std::string& pod = grows && line.ordinal >= 0 ? owner : line.object;
    // A new pod counts with its final requests, even if later steps restart it or grow its volumes.
    if (line.action == Action::ScaleOut) renewed.insert({{line.object, false}, {owner, true}});
    const bool renews = (grows || line.action == Action::RestartPod) &&
                        (renewed.emplace(pod, grows).second || pod.ends_with('?'));
    for (std::size_t i = 0; i < now.size(); ++i) {
      if (line.action == Action::CreateStatefulSet) now[i] += line.count * is[i];
      if (line.action == Action::ScaleOut)
        now[i] += (line.replicas_after - line.replicas_before) * is[i];
      // The volume of a removed pod may stay.
      if (line.action == Action::ScaleIn && i != kDisk) now[i] -= was[i];
      if (renews && grows == (i == kDisk)) now[i] += is[i] - was[i];
      most[i] = std::max(most[i], now[i]);
    }
  }
  const auto peak_of = [](const Demand& sums) {
    return plan::Peak{sums[0], sums[1], {}, sums[2], {}, sums[kDisk], {}};
  };
  return {peak_of(most), peak_of(now)};
}

/// Null unless the line has this fact.
const Value* fact_at(const Line& line, std::initializer_list<std::string_view> path) {
  const Value* value = &line.facts;
  for (const std::string_view part : path) value = value == nullptr ? nullptr : value->find(part);
  return value;
}

bool changes_pods(const Line& line) {
  return is_scaling(line) || line.action == Action::CreateStatefulSet ||
         line.action == Action::DeleteStatefulSet;
}

class PodLayout {
 public:
  explicit PodLayout(const Input& input)
      : input_(input), capacity_(input), zones_(input, capacity_) {
    for (const LiveSet& set : all_sets(input.live)) {
      const std::string group = fmt::format("{}/{}", name_of(set.component), set.name);
      for (const LivePod& pod : set.pods) {
        plan::PodPlace place{zones_.of_pod(pod.name, set.spec)};
        const Store* store = input.live.store_of(set.component, pod.name);
        if (store != nullptr && store->capacity_bytes > 0 && store->available_bytes)
          place.disk_percent =
              percent(1 - static_cast<double>(*store->available_bytes) /
                              static_cast<double>(store->capacity_bytes.value_or(1)));
        pods_.push_back({pod.name, group, place, place});
      }
    }
  }

  std::vector<plan::PlacedPod> after(std::span<const Line> lines) {
    std::set<std::string, std::less<>> changed;
    std::multimap<std::string, std::int64_t> fills;
    for (const Line& line : lines) {
      if (!line.component) continue;
      if (changes_pods(line)) {
        apply(line, input_.desired.find(*line.component, line.set));
        changed.emplace(name_of(*line.component));
      }
      if (const Value* stores = fact_at(line, {"forecast", "stores"})) {
        changed.emplace(name_of(*line.component));
        for (const Value& one : *stores->get<ValueList>())
          fills.emplace(report::value_text(*one.find("pod")),
                        report::number_in(*one.find("percent")));
      }
    }
    for (plan::PlacedPod& pod : pods_) {
      if (!pod.after || !changed.contains(pod.group.substr(0, pod.group.find('/')))) continue;
      // Without a forecast, the old fill would pass for the new one.
      auto fill = fills.extract(pod.name);
      if (!fill && !pod.before)
        fill = fills.extract(new_store_name(pod.name.substr(0, pod.name.rfind('-'))));
      pod.after->disk_percent = fill ? std::optional(fill.mapped()) : std::nullopt;
    }
    return std::move(pods_);
  }

 private:
  void apply(const Line& line, const SetSpec* desired) {
    const std::string group = set_label(line);
    if (line.action == Action::ScaleIn || line.action == Action::DeleteStatefulSet)
      return remove(line, group);
    if (desired == nullptr) return;
    const auto add = [&](std::string name, const std::string& node) {
      const std::string zone = zones_.of_node(node);
      pods_.push_back({std::move(name),
                       group,
                       {},
                       plan::PodPlace{zone.empty() ? zones_.pinned_to(*desired) : zone}});
    };
    for (std::int64_t n = line.replicas_before;
         line.action == Action::ScaleOut && n < line.replicas_after; ++n)
      add(line.object, line.node);
    std::int64_t ordinal = 0;
    for (std::size_t i = 0;
         line.action == Action::CreateStatefulSet && std::cmp_less(i, line.count); ++i, ++ordinal) {
      while (contains(desired->slots, ordinal)) ++ordinal;
      add(desired->statefulset + "-" + (desired->group ? "??????" : std::to_string(ordinal)),
          i < line.nodes.size() ? line.nodes[i] : "");
    }
  }

  /// Operator v2 may remove an instance whose name the plan does not know.
  void remove(const Line& line, const std::string& group) {
    const bool is_one = line.action == Action::ScaleIn;
    for (plan::PlacedPod& pod : pods_) {
      if (!pod.after || pod.group != group ||
          (is_one && pod.name != line.object && !line.object.ends_with('?')))
        continue;
      pod.after.reset();
      if (is_one) return;
    }
  }

  const Input& input_;
  const Capacity capacity_;
  const ZoneFinder zones_;
  std::vector<plan::PlacedPod> pods_;
};

/// At the highest level at which the Regions tolerate a failure at some time.
std::optional<plan::FaultTolerance> region_tolerance(const Input& input,
                                                     std::span<const Line> lines,
                                                     const PodNames& stopped) {
  if (!input.live.stores_known) return std::nullopt;
  const StoreChanges stores = tikv_stores(input, input.live);
  if (!stores.are_rules_known && !input.live.placement_rules_off) return std::nullopt;
  const Assessment state = assess(input.live, stores);
  if (state.regions.voters == 0) return std::nullopt;
  const Tolerance& before = state.tolerance;
  std::optional<Tolerance> forecast;
  bool moves = false;
  bool restarts = false;
  for (const Line& line : lines) {
    if (line.component != Component::Tikv) continue;
    // New sizes change which stores count.
    if (fact_at(line, {"rejecting_stores"}) != nullptr) return std::nullopt;
    moves = moves || changes_pods(line);
    restarts = restarts || line.action == Action::RestartPod;
    if (const Value* value = fact_at(line, {"forecast", "after", "tolerated_failure"}))
      forecast = {report::value_text(*value->find("level")),
                  static_cast<int>(report::number_in(*value->find("count")))};
  }
  if (moves && !forecast) return std::nullopt;
  const Tolerance after = forecast.value_or(before);
  const std::string& level = std::ranges::min(
      before.level, after.level, {},
      [&](const std::string& one) { return std::ranges::find(stores.labels, one); });
  const bool labels_mislead = contains(stores.labels, before.level) && before.count > 0 &&
                              !decisive_host(input, stores, Component::Tikv).empty();
  const auto count = [&](const Tolerance& one) {
    return one.level == level && !labels_mislead ? one.count : 0;
  };
  const int lowest = stopped.empty() ? std::min(count(before), count(after)) - (restarts ? 1 : 0)
                                     : count(assess(input.live, stores, stopped).tolerance);
  return plan::FaultTolerance{level.substr(level.rfind('/') + 1), count(before),
                              std::max(0, lowest), count(after)};
}

/// `settled` is absent if the plan leaves the pods as they are.
plan::FaultDomains fault_domains_of(const Input& input, const std::optional<Input>& settled,
                                    const std::string& level) {
  plan::FaultDomain before{level == "hostname" ? "host" : level};
  if (level == "zone")
    before.unit = has_logical_zones(input) ? "PD zone" : report::kAvailabilityZone;
  if (input.live.nodes_known) before.survives_zone_loss = resilience_of(input).survives_zone_loss();
  plan::FaultDomain after = before;
  if (before.survives_zone_loss && settled)
    after.survives_zone_loss = resilience_of(*settled).survives_zone_loss();
  return {before, after};
}

}  // namespace

void add_layout(const Input& input, std::span<const Line> lines,
                const std::set<std::string>& stopped, plan::Plan& plan) {
  plan.pods = PodLayout(input).after(lines);
  if (plan.steps.empty()) return;
  plan.tolerance = region_tolerance(input, lines, stopped);
  std::optional<Input> settled;
  if (!lines.empty()) settled = settled_state(input, lines);
  if (plan.tolerance) plan.fault_domains = fault_domains_of(input, settled, plan.tolerance->level);
  if (settled) add_survival(input, *settled, plan);
  check_spread_after_scale_in(input, lines, plan);
  plan.totals.extra = capacity_change(input, lines).most;
}

plan::Peak capacity_growth(const Input& input, std::span<const Line> lines) {
  return capacity_change(input, lines).at_end;
}

}  // namespace ballast::tidb
