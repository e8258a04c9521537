// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/releases.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "tidb/model/spec.hpp"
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

  std::vector<ReleaseGap> gaps;
  for (const SetRelease& older : sets) {
    std::optional<ReleaseGap> worst;
    for (const auto& [versions, newer] : distinct) {
      const auto kind = gap_between(older, *newer);
      if (kind && (!worst || *kind > worst->kind)) worst = {*kind, older, *newer};
    }
    if (worst) gaps.push_back(std::move(*worst));
  }
  return gaps;
}

std::vector<plan::Warning> sets_left_behind(std::span<const ReleaseGap> gaps) {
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
