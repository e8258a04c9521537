// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/simulation/pd/store_space.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "operators/rules/settings.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {
namespace {

/// PD rounds each size to four digits.
constexpr double kSizeRounding = 0.001;
/// ext4 keeps about 2 % of a volume for its tables, and by default 5 % for root.
constexpr double kLeastUsableShare = 0.93;

}  // namespace

std::int64_t whole_amount(double amount) { return std::llround(std::clamp(amount, 0.0, 1e18)); }

StoreSettings store_settings(const SetSpec& spec) {
  StoreSettings settings{.release = parse_version(version_in(spec))};
  // The start script of operator v1 always overrides raftstore.capacity.
  auto limit = parse_count<std::int64_t>(lookup(spec.pod_template, "limits.storage"));
  if (spec.component == Component::Tikv) {
    const operators::Configuration config{operators::Server::Tikv, version_in(spec),
                                          config_of(spec)};
    if (spec.group) limit = operators::size_of(config, "raftstore.capacity");
    if (const auto bytes = operators::size_of(config, "storage.reserve-space"))
      settings.reserve_space_bytes = as_double(*bytes);
  } else {
    settings.reserve_space_bytes = 0;
  }
  settings.limit_bytes = as_double(limit.value_or(0));
  return settings;
}

std::string_view limit_field(const SetSpec& spec) {
  return spec.group ? "raftstore.capacity" : "limits.storage";
}

StoreSpace::StoreSpace(const StoreSettings& settings, double volume_bytes)
    : volume_bytes_(volume_bytes), disk_bytes_(volume_bytes), disk_free_bytes_(volume_bytes) {
  restart(settings);
}

std::optional<StoreSpace> StoreSpace::observed(const Store& store, const StoreSettings& settings,
                                               double volume_bytes) {
  if (store.capacity_bytes <= 0 || !store.available_bytes ||
      store.available_bytes > store.capacity_bytes)
    return std::nullopt;
  const double capacity = as_double(store.capacity_bytes.value_or(0));
  const double free = as_double(*store.available_bytes);
  const double taken = capacity - free;
  const double used = store.used_bytes > 0 ? std::min(taken, as_double(*store.used_bytes)) : taken;
  const double noise = kSizeRounding * capacity;
  const bool is_limited = std::abs(capacity - settings.limit_bytes) <= noise;
  const bool hides_disk = is_limited && taken - used <= noise;

  StoreSpace space;
  space.disk_bytes_ = is_limited ? std::max(capacity, kLeastUsableShare * volume_bytes) : capacity;
  space.volume_bytes_ = std::max(volume_bytes, space.disk_bytes_);
  space.disk_free_bytes_ = hides_disk ? space.disk_bytes_ - taken : free;
  // What the store reports outranks the spec, which its process may not have read yet.
  StoreSettings running = settings;
  if (capacity > settings.limit_bytes + noise) running.limit_bytes = 0;
  if (const auto release = parse_version(store.version)) {
    running.release = release;
    space.is_release_reported_ = true;
  }
  space.apply(running);

  // The placeholder is taken to exist, unless the sizes leave no place for it.
  const bool is_beside_data = space.is_release_reported_ && !space.reports_placeholder();
  const bool is_unseen = is_beside_data && hides_disk;
  double place = space.reports_placeholder() ? used : taken;
  if (is_beside_data) place -= used;
  if (is_unseen || place + noise >= space.full_placeholder_bytes())
    space.placeholder_bytes_ = space.full_placeholder_bytes();
  space.data_bytes_ = used - space.reported_placeholder_bytes();
  if (!is_beside_data)
    space.data_bytes_ = std::min(space.data_bytes_, taken - space.placeholder_bytes_);
  return space;
}

bool StoreSpace::is_before(std::int64_t major, std::int64_t minor, std::int64_t patch) const {
  return settings_.release && *settings_.release < std::array{major, minor, patch};
}

bool StoreSpace::reports_placeholder() const {
  return is_release_reported_ && (!is_before(8, 5) || (!is_before(8, 1, 2) && is_before(8, 2)));
}

double StoreSpace::reported_placeholder_bytes() const {
  return reports_placeholder() ? placeholder_bytes_ : 0;
}

double StoreSpace::full_placeholder_bytes() const {
  return is_before(5, 3) ? reserve_bytes_ : reserve_bytes_ / 5;
}

/// Older releases write until the disk is full.
double StoreSpace::threshold_bytes() const { return is_before(5, 2) ? 0 : reserve_bytes_; }

double StoreSpace::capacity_bytes() const {
  return settings_.limit_bytes > 0 ? std::min(settings_.limit_bytes, disk_bytes_) : disk_bytes_;
}

double StoreSpace::free_bytes() const {
  const double unused = capacity_bytes() - std::max(0.0, data_bytes_ + placeholder_bytes_);
  return std::max(0.0, std::min(unused, disk_free_bytes_));
}

bool StoreSpace::is_near_threshold() const {
  return free_bytes() <= threshold_bytes() + full_placeholder_bytes();
}

std::string StoreSpace::text() const {
  return fmt::format("{} free and a reserve of {}", size_text(whole_amount(free_bytes())),
                     size_text(whole_amount(reserve_bytes_)));
}

void StoreSpace::apply(const StoreSettings& settings) {
  settings_ = settings;
  assert(capacity_bytes() > 0 && settings.reserve_space_bytes >= 0);
  reserve_bytes_ = settings.reserve_space_bytes;
  if (reserve_bytes_ > 0 && !is_before(5, 0))
    reserve_bytes_ = std::max(reserve_bytes_, capacity_bytes() / 20);
}

void StoreSpace::restart(const StoreSettings& settings) {
  apply(settings);
  const bool fits = disk_free_bytes_ > reserve_bytes_ || is_before(5, 2);
  const double placeholder = fits ? full_placeholder_bytes() : 0;
  disk_free_bytes_ += placeholder_bytes_ - placeholder;
  placeholder_bytes_ = placeholder;
}

void StoreSpace::grow_volume(double volume_bytes) {
  assert(volume_bytes_ >= disk_bytes_);
  if (volume_bytes <= volume_bytes_) return;
  // The file system keeps the same share of the new space as of the old.
  const double disk = volume_bytes * usable_share();
  disk_free_bytes_ += disk - disk_bytes_;
  disk_bytes_ = disk;
  volume_bytes_ = volume_bytes;
  apply(settings_);
}

void StoreSpace::add_data(double bytes) {
  data_bytes_ += bytes;
  disk_free_bytes_ -= bytes;
}

void StoreSpace::report_change(const StoreSpace& before, Store& store) const {
  const auto add = [&](std::optional<std::int64_t>& size, double (StoreSpace::*amount)() const) {
    if (size) size = whole_amount(as_double(*size) + ((this->*amount)() - (before.*amount)()));
  };
  add(store.capacity_bytes, &StoreSpace::capacity_bytes);
  add(store.available_bytes, &StoreSpace::free_bytes);
  add(store.used_bytes, &StoreSpace::reported_placeholder_bytes);
}

StoreSpaces::StoreSpaces(const Live& live) {
  for (const LiveSet& set : all_sets(live)) {
    if (!row_of(set.component).is_store()) continue;
    sets_.emplace(set.statefulset, &set);
    const SetSpec* earlier = set.spec.earlier.get();
    // Without an outdated pod, the earlier spec is the template of the StatefulSet.
    const bool is_of_all = std::ranges::none_of(set.pods, runs_older_revision);
    for (const LivePod& pod : set.pods) {
      if (earlier != nullptr && (is_of_all || !pod.updated))
        running_specs_.emplace(pod.name, earlier);
      if (!pod.updated && (earlier == nullptr || !contains(earlier->observed, "config")))
        unseen_configs_.insert(pod.name);
    }
  }
  for (const Claim& claim : live.claims) {
    if (claim.capacity_bytes) claim_bytes_.emplace(claim.name, *claim.capacity_bytes);
  }
}

const LiveSet* StoreSpaces::set_of(const Store& store) const {
  // The pods of operator v2 may have unknown names, but those start with the name of their set.
  return store.peer ? nullptr
                    : lookup(sets_, std::string_view(store.pod).substr(0, store.pod.rfind('-')));
}

std::optional<StoreSpace> StoreSpaces::of(const Store& store) {
  if (store.tiflash || !store.capacity_bytes) return std::nullopt;
  const LiveSet* set = set_of(store);
  if (set == nullptr) return StoreSpace::observed(store, {}, 0);
  const SetSpec& spec = *lookup(running_specs_, store.pod, &set->spec);
  const std::int64_t volume =
      lookup(claim_bytes_, data_claim(spec, store.pod), spec.storage_bytes.value_or(0));
  StoreSettings settings = settings_of(spec);
  auto space = StoreSpace::observed(store, settings, as_double(volume));
  const bool is_outdated = unseen_configs_.contains(store.pod);
  if (!space || (spec.config_rollout && !is_outdated)) return space;
  // The process may be older than the setting, and then most likely has the default.
  settings.reserve_space_bytes = StoreSettings().reserve_space_bytes;
  const StoreSpace by_default = StoreSpace::observed(store, settings, as_double(volume)).value();
  if (by_default.rejects_writes() == space->rejects_writes()) return space;
  // The rest of the rollout then reports the danger.
  if (space->rejects_writes() && is_outdated) space = by_default;
  space->may_have_larger_reserve = !space->rejects_writes();
  return space;
}

const StoreSettings& StoreSpaces::settings_of(const SetSpec& spec) {
  const auto [known, is_new] = settings_.try_emplace(&spec);
  if (is_new) known->second = store_settings(spec);
  return known->second;
}

std::string data_claim(const SetSpec& spec, std::string_view pod) {
  return claim_name(spec.group ? "data" : row_of(spec.component).data_volume, pod);
}

}  // namespace ballast::tidb
