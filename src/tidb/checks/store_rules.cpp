// SPDX-License-Identifier: BSD-2-Clause
// The rules about the sizes and the releases of stores. They need only manifests. If PD reports the
// sizes, simulation/pd/store_writes.cpp follows each store instead.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "tidb/checks/set_edit.hpp"
#include "tidb/simulation/pd/store_changes.hpp"
#include "tidb/simulation/pd/store_space.hpp"

namespace ballast::tidb {
namespace {

void keep_older(std::optional<Series>& oldest, const std::optional<Series>& series) {
  if (series && (!oldest || series < oldest)) oldest = series;
}

/// The space of a store that starts on an empty volume; none if it would accept writes.
std::optional<StoreSpace> full_when_empty(const SetSpec& spec) {
  if (spec.component != Component::Tikv || spec.replicas == 0 || spec.storage_bytes <= 0)
    return std::nullopt;
  const StoreSpace space(store_settings(spec), as_double(spec.storage_bytes.value_or(0)));
  return space.rejects_writes() ? std::optional(space) : std::nullopt;
}

/// The same for a store that the steps add, on a file system like those of the running stores.
std::optional<StoreSpace> full_new_store(const SetEdit& edit) {
  const SetSpec& spec = edit.spec;
  if (spec.component != Component::Tikv || spec.storage_bytes <= 0 ||
      !(edit.has_step(Action::ScaleOut) || edit.has_step(Action::CreateStatefulSet)))
    return std::nullopt;

  // The stores are costly to read, and no file system takes a quarter of its volume.
  const StoreSpace nominal(store_settings(spec), as_double(spec.storage_bytes.value_or(0)));
  if (nominal.headroom_bytes() > nominal.capacity_bytes() / 4) return std::nullopt;

  const StoreChanges changes = store_changes(edit.input, edit.outcome.steps, Component::Tikv);
  for (std::size_t i = changes.running; i < changes.stores.size(); ++i) {
    if (changes.sets[i] == spec.name && changes.stores[i].rejects_writes())
      return changes.stores[i].space;
  }
  return std::nullopt;
}

/// PD reports nothing about a volume of its own for the Raft log.
bool raises_raft_reserve(const SetSpec& before, const SetSpec& after) {
  const auto reserve = [](const SetSpec& spec) {
    return operators::size_of(server_settings(spec).value(), "storage.reserve-raft-space");
  };
  return after.component == Component::Tikv && after.claim_templates.size() > 1 &&
         before.config != after.config && reserve(after) > reserve(before);
}

/// The tag with which the first pods of a set join the database; none if the set has joined.
std::optional<std::string> joining_tag(const SetEdit& edit) {
  const SetSpec& spec = edit.spec;
  const bool has_joined = row_of(spec.component).is_store()
                              ? edit.stores.sets.contains(spec.statefulset)
                              : edit.live != nullptr && !edit.live->pods.empty();
  if (has_joined || spec.replicas == 0 || edit.input.live.suspended_of(spec.component))
    return std::nullopt;
  // Operator v1 scales a set out before it writes the new template.
  const bool starts_outdated =
      edit.live != nullptr && edit.has_step(Action::ScaleOut) && edit.has_step(Action::RestartPod);
  return version_in(starts_outdated ? edit.live->spec : spec);
}

}  // namespace

RunningStores::RunningStores(const Input& input)
    : has_unknown_release(input.desired.is_part && !input.live.store_labels_known) {
  StoreSpaces spaces(input.live);
  std::map<std::string_view, const SetSpec*> desired;
  for (const SetSpec& spec : all_sets(input.desired)) desired.emplace(spec.statefulset, &spec);
  for (const Store& store : input.live.stores) {
    if (store.state == StoreState::Tombstone) continue;
    auto series = series_in(store.version);
    std::optional<Series> later;
    if (const LiveSet* set = spaces.set_of(store)) {
      sets.insert(set->statefulset);
      tags.insert(version_in(set->spec));
      if (!spaces.of(store)) unsized_sets.insert(set->statefulset);
      if (!series) series = series_in(version_in(set->spec));
      if (const SetSpec* spec = lookup(desired, set->statefulset))
        later = series_in(version_in(*spec));
    }
    has_unknown_release |= !series;
    keep_older(oldest, series);
    keep_older(oldest_after, std::max(series, later));
  }
}

void less_capacity(const SetEdit& edit, operators::RuleFindings& found) {
  if (edit.live == nullptr || !row_of(edit.spec.component).is_store()) return;
  if (raises_raft_reserve(edit.live->spec, edit.spec))
    found.add("the volume of the Raft log has more free space than storage.reserve-raft-space");
  if (edit.stores.has_sizes(edit.spec)) return;
  const StoreSettings before = store_settings(edit.live->spec);
  const StoreSettings after = store_settings(edit.spec);
  // Without the limit, a store uses its whole disk, and a local disk can exceed the request.
  if (after.limit_bytes > 0 && (before.limit_bytes == 0 || after.limit_bytes < before.limit_bytes))
    found.add(fmt::format("the data of each store fits in {}, which becomes its capacity",
                          limit_field(edit.spec)));
  const double volume = std::max(1.0, as_double(edit.live->spec.storage_bytes.value_or(0)));
  const double threshold = StoreSpace(after, volume).threshold_bytes();
  if (after.reserve_space_bytes > before.reserve_space_bytes &&
      threshold > StoreSpace(before, volume).threshold_bytes())
    found.add(fmt::format("each store has well over {} free; otherwise it rejects writes",
                          size_text(whole_amount(threshold))));
}

void capped_growth(const SetEdit& edit, operators::RuleFindings& found) {
  const SetSpec& spec = edit.spec;
  if (!row_of(spec.component).is_store() || spec.replicas == 0 ||
      (edit.live != nullptr && !edit.has_step(Action::ExpandVolume) &&
       !contains(edit.steps, true, &Line::replaces_volumes)))
    return;
  const double limit = store_settings(spec).limit_bytes;
  if (limit == 0 || limit >= as_double(spec.storage_bytes.value_or(0))) return;
  const auto has_kept_limit = [&](const LiveSet& set) {
    return set.spec.storage_bytes < spec.storage_bytes &&
           store_settings(set.spec).limit_bytes >= limit;
  };
  // A new set is often a copy of a running one.
  if (edit.live != nullptr
          ? has_kept_limit(*edit.live)
          : std::ranges::any_of(edit.input.live.of(spec.component), has_kept_limit))
    found.add(fmt::format("the volumes get {}, but {} lets each store use only {}. Raise it too",
                          size_text(spec.storage_bytes.value_or(0)), limit_field(spec),
                          size_text(whole_amount(limit))));
}

void oversized_reserve(const SetEdit& edit, operators::RuleFindings& found) {
  const bool has_sizes = edit.stores.has_sizes(edit.spec);
  auto space = full_new_store(edit);
  if (!space && !has_sizes) space = full_when_empty(edit.spec);
  if (!space) return;

  // A set that already runs with such a request may get larger disks than it asks for.
  const bool is_tried = !has_sizes && edit.live != nullptr && full_when_empty(edit.live->spec);
  if (is_tried && !edit.has_step(Action::ScaleOut)) return;
  found.add_possible(!is_tried,
                     fmt::format("even an empty store has only {}, so it rejects writes. Lower "
                                 "storage.reserve-space, to \"0MB\" for a small test cluster",
                                 space->text()));
}

/// The source is checkStoreVersion in PD. PD and TiDB servers have no such check.
void older_new_pods(const SetEdit& edit, operators::RuleFindings& found) {
  const ComponentRow& row = row_of(edit.spec.component);
  // A set can also be older than what its own stores report. A downgrade has its own finding.
  const std::string own = version_in(edit.spec);
  const bool is_behind = row.is_store() && edit.spec.replicas > 0 && edit.live != nullptr &&
                         version_in(edit.live->spec) == own && series_in(own) < edit.stores.oldest;
  const std::string tag = joining_tag(edit).value_or(is_behind ? own : "");
  const auto series = series_in(tag);
  if (!series || series >= edit.stores.oldest_after || !has_tidb_releases(row.component)) return;
  const bool is_refused =
      row.is_store() && series < edit.stores.oldest && !edit.stores.has_unknown_release;
  std::string_view effect = "which TiDB does not support";
  if (row.is_store()) effect = is_refused ? "so PD refuses them" : "so PD may refuse them";
  const auto [major, minor] = edit.stores.oldest_after.value_or(Series());
  found.add_possible(
      is_refused, fmt::format("its pods start with {}, but the stores {} v{}.{}, {}. Give the "
                              "set that version first",
                              tag, edit.stores.oldest == edit.stores.oldest_after ? "run" : "go to",
                              major, minor, effect));
}

void uncompared_new_stores(const SetEdit& edit, operators::RuleFindings& found) {
  const RunningStores& stores = edit.stores;
  const auto tag = joining_tag(edit);
  if (!tag || !row_of(edit.spec.component).is_store() || stores.tags.contains(*tag)) return;
  if (stores.oldest ? !series_in(*tag) : stores.has_unknown_release)
    found.add(
        fmt::format("{} has no older release than the running stores; otherwise PD refuses it",
                    edit.spec.statefulset));
}

}  // namespace ballast::tidb
