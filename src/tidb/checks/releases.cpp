// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/releases.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/model/releases.hpp"
#include <fmt/format.h>
#include <map>
#include <set>
#include <tuple>

namespace ballast::tidb {
namespace {

/// Operator v1 names a StatefulSet after its TidbCluster and its component.
std::string owner_of(const std::string& statefulset) {
  return statefulset.substr(0, statefulset.rfind('-'));
}

std::vector<SetRelease> set_releases(const Live& live, const ClusterSpec& desired) {
  std::vector<SetRelease> sets;
  for (const SetSpec& spec : all_sets(desired)) {
    const LiveSet* set = live.find(spec.component, spec.name);
    const bool has_pods = set != nullptr && !set->pods.empty();
    if (spec.replicas > 0)
      sets.push_back({spec.statefulset, spec.component, has_pods ? version_in(set->spec) : "",
                      version_in(spec),
                      desired.form == Form::Hetero ? owner_of(spec.statefulset) : ""});
  }

  // Operator v1 leaves most components running if the spec drops them.
  for (const LiveSet& set : all_sets(live)) {
    if (!desired.given_of(set.component) && !row_of(set.component).drains_when_dropped &&
        !set.pods.empty())
      sets.push_back({set.statefulset, set.component, version_in(set.spec), version_in(set.spec)});
  }

  std::set<std::pair<std::string, std::string>> peers;
  for (const Store& store : live.stores) {
    const Component component = store.tiflash ? Component::Tiflash : Component::Tikv;
    const auto split = split_pod_name(store.pod.substr(0, store.pod.find('.')));
    if (!split || store.state == StoreState::Tombstone || desired.form == Form::Groups ||
        (!store.peer && contains(live.of(component), split->first, &LiveSet::statefulset)))
      continue;
    const std::string tag = store.version.starts_with('v') ? store.version : "v" + store.version;
    if (peers.emplace(split->first, tag).second)
      sets.push_back({split->first, component, tag, tag, owner_of(split->first)});
  }

  std::erase_if(sets, [](const SetRelease& set) {
    return !has_tidb_releases(set.component) || !parse_version(set.after);
  });
  return sets;
}

/// None unless `older` is behind `newer` in a way that is worth a finding.
std::optional<ReleaseGap::Kind> gap_between(const SetRelease& older, const SetRelease& newer) {
  using enum ReleaseGap::Kind;
  if (parse_version(older.after) >= parse_version(newer.after)) return std::nullopt;
  const Series low = series_in(older.after).value();
  const Series high = series_in(newer.after).value();

  // TiUP upgrades TiCDC before the other components, and TiCDC 8.5 accepts the stores of 7.5.
  if (newer.component == Component::Ticdc && older.component != Component::Ticdc &&
      high <= Series(low.first + 1, low.second))
    return std::nullopt;

  if (low == high) {
    const auto before = parse_version(newer.before);
    const bool is_upgraded = before && before < parse_version(newer.after);
    return is_upgraded ? std::optional(Patch) : std::nullopt;
  }

  if (older.before.empty()) return Joins;
  if (series_in(newer.before) == high)
    return series_in(older.before) == low ? Existing : Unfinished;
  const ComponentRow& row = row_of(newer.component);
  const bool is_first = row.upgrades_after.contains(older.component) ||
                        row.group_upgrades_after.contains(older.component);
  return is_first ? OutOfOrder : Unfinished;
}

/// The operator does not order the upgrades of several TidbClusters, so the user must upgrade PD
/// alone, and then the other sets. An edit that gives the series to PD and to other components at
/// once is meant as the whole upgrade instead.
bool is_staged_upgrade(const Live& live, const ClusterSpec& desired, const Series& series) {
  bool upgrades_pd = false;
  bool upgrades_others = false;
  for (const SetSpec& spec : all_sets(desired)) {
    const LiveSet* set = live.find(spec.component, spec.name);
    const bool is_pd = spec.component == Component::Pd || row_of(spec.component).is_microservice();
    const bool has_series = series_in(version_in(spec)) == series;
    if (set != nullptr && !set->pods.empty() && has_series &&
        series_in(version_in(set->spec)) != series)
      (is_pd ? upgrades_pd : upgrades_others) = true;
  }
  const auto leads = [&](const SetSpec& pd) {
    return pd.replicas > 0 && series_in(version_in(pd)) == series;
  };
  return desired.form == Form::Hetero && !(upgrades_pd && upgrades_others) &&
         std::ranges::any_of(desired.of(Component::Pd), leads);
}

/// The sets are in the order of an upgrade.
plan::Warning rest_of_upgrade(std::span<const ReleaseGap> gaps) {
  const auto names = mapped(gaps, [](const ReleaseGap& gap) { return gap.older.statefulset; });
  const std::string& version = gaps.front().newer.after;
  std::string text =
      names.size() == 1
          ? fmt::format("to finish the upgrade, upgrade {} to {} next", names.front(), version)
          : fmt::format("to finish the upgrade to {}, upgrade one set at a time, in this order: {}",
                        version, listed(names, 10));
  return {"W-VERSION-LEFT-BEHIND", Severity::Warning, std::move(text), {}, {"", names.front(), ""}};
}

}  // namespace

std::optional<Series> series_in(const std::string& text) {
  const auto version = parse_version(text);
  return version ? std::optional(Series((*version)[0], (*version)[1])) : std::nullopt;
}

std::vector<ReleaseGap> release_gaps(const Live& live, const ClusterSpec& desired) {
  const std::vector<SetRelease> sets = set_releases(live, desired);

  // A database can have hundreds of sets, but only a few versions.
  std::map<std::tuple<Component, std::string, std::string>, const SetRelease*> distinct;
  for (const SetRelease& set : sets)
    distinct.try_emplace({set.component, set.before, set.after}, &set);

  std::set<Series> staged;
  for (const auto& [versions, set] : distinct) {
    const Series series = series_in(set->after).value();
    if (is_staged_upgrade(live, desired, series)) staged.insert(series);
  }

  std::vector<ReleaseGap> gaps;
  for (const SetRelease& older : sets) {
    std::optional<ReleaseGap> worst;
    for (const auto& [versions, newer] : distinct) {
      auto kind = gap_between(older, *newer);
      if (kind == ReleaseGap::Kind::Unfinished && older.before == older.after &&
          !newer->before.empty() && staged.contains(series_in(newer->after).value()))
        kind = ReleaseGap::Kind::Staged;
      if (kind && (!worst || *kind > worst->kind)) worst = {*kind, older, *newer};
    }
    if (worst) gaps.push_back(std::move(*worst));
  }
  return gaps;
}

std::vector<plan::Warning> sets_left_behind(std::span<const ReleaseGap> gaps) {
  const auto is_out_of_order = [](const ReleaseGap& gap) {
    return gap.kind == ReleaseGap::Kind::OutOfOrder && !gap.newer.owner.empty();
  };
  if (std::ranges::any_of(gaps, is_out_of_order)) return {};
  const auto staged =
      filtered(gaps, [](const ReleaseGap& gap) { return gap.kind == ReleaseGap::Kind::Staged; });
  if (!staged.empty()) return {rest_of_upgrade(staged)};

  std::map<std::pair<std::string, std::string>, std::vector<std::string>> by_versions;
  for (const auto& [kind, older, newer] : gaps) {
    if ((kind != ReleaseGap::Kind::Patch && kind != ReleaseGap::Kind::Unfinished) ||
        older.before != older.after)
      continue;
    // Within one cluster, only an optional component is easy to overlook when PD is upgraded.
    const bool is_apart = older.owner != newer.owner && !older.owner.empty();
    if (!is_apart && !(row_of(older.component).is_optional && newer.component == Component::Pd))
      continue;
    append_once(by_versions[{older.after, newer.after}],
                is_apart ? older.owner : older.statefulset);
  }

  std::vector<plan::Warning> warnings;
  for (const auto& [versions, names] : by_versions) {
    std::string text = fmt::format("{} {} on {}. Upgrade {} to {} next", listed(names),
                                   of_count(names.size(), "stays", "stay"), versions.first,
                                   of_count(names.size(), "it", "them"), versions.second);
    warnings.push_back(
        {"W-VERSION-LEFT-BEHIND", Severity::Warning, std::move(text), {}, {"", names.front(), ""}});
  }
  return warnings;
}

}  // namespace ballast::tidb
