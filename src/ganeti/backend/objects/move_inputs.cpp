// SPDX-License-Identifier: BSD-2-Clause
#include "move_inputs.hpp"

#include <algorithm>

#include "ballast/core/contains.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::ganeti {
namespace {

/// The converted value at a path of keys; empty if it is missing or has another type.
template <class Convert, class... Keys>
auto known_value(Convert convert, json::Value value, const Keys&... keys) {
  for (const std::string_view key : std::initializer_list<std::string_view>{keys...}) {
    const bool is_object = !value.is_missing() && value.is(json::Kind::Object);
    value = is_object ? value.member(key) : json::Value();
  }
  std::optional<typename decltype(convert(value))::value_type> known;
  if (value.is_missing()) return known;
  if (auto converted = convert(value)) known = std::move(*converted);
  return known;
}

/// The value of a drbdsetup option in the disk parameter disk-custom. Rates are in KiB/s, or have a
/// suffix.
std::optional<std::int64_t> custom_option(std::string options, std::string_view name) {
  std::ranges::replace(options, '=', ' ');
  std::vector<std::string_view> words = split(options, ' ');
  std::erase(words, "");
  const auto found = std::ranges::find(words, name);
  if (words.end() - found < 2) return std::nullopt;
  std::string digits = lower_case(found[1]);
  const std::size_t unit = std::string_view("kmg").find(digits.back());
  if (unit != std::string_view::npos) digits.pop_back();
  const auto number = parse_count<std::int32_t>(digits);
  if (!number) return std::nullopt;
  return std::int64_t{*number} << (unit == std::string_view::npos ? 0 : 10 * unit);
}

/// The instance has one of the `hypervisors`.
Migration migration_mode_of(const std::vector<std::string>& hypervisors, json::Value info) {
  const auto pauses = [&](const std::string& name) {
    return known_value(json::to_string, info, "hvparams", name, "migration_mode") == "non-live";
  };
  if (std::ranges::none_of(hypervisors, pauses)) return Migration::Live;
  return std::ranges::all_of(hypervisors, pauses) ? Migration::Paused : Migration::Unknown;
}

}  // namespace

MoveParameters::Resync MoveParameters::resync_in(json::Value disk_parameters) {
  return {known_value(json::to_bool, disk_parameters, "drbd", "dynamic-resync"),
          known_value(json::to_int, disk_parameters, "drbd", "resync-rate"),
          known_value(json::to_int, disk_parameters, "drbd", "c-max-rate"),
          known_value(json::to_string, disk_parameters, "drbd", "disk-custom")};
}

void MoveParameters::add_group(json::Value disk_parameters) {
  groups_.push_back(resync_in(disk_parameters));
}

void MoveParameters::add_instance(json::Value always_failover, json::Value hypervisor) {
  instances_.push_back(
      {known_value(json::to_bool, always_failover), known_value(json::to_string, hypervisor)});
}

void MoveParameters::apply(json::Value info, Cluster& cluster) const {
  cluster.ganeti_version = known_value(json::to_string, info, "software_version").value_or("");
  const std::vector<std::string> enabled =
      known_value(json::to_strings, info, "enabled_hypervisors")
          .value_or(
              std::vector{known_value(json::to_string, info, "default_hypervisor").value_or("")});
  const auto bandwidth = contains(enabled, "kvm") ? known_value(json::to_int, info, "hvparams",
                                                                "kvm", "migration_bandwidth")
                                                  : 0;
  if (bandwidth >= 0) cluster.migration_mib_per_s = bandwidth;

  const Resync inherited = resync_in(info.member("diskparams"));
  for (std::size_t i = 0; i < groups_.size(); ++i) {
    const auto filled = [&](auto member) {
      return groups_[i].*member ? groups_[i].*member : inherited.*member;
    };
    // Without dynamic-resync, Ganeti leaves the controller of DRBD 8.4 as disk-custom sets it.
    const std::string custom = filled(&Resync::custom).value_or("");
    auto rate = custom_option(custom, "--c-max-rate");
    if (!rate || custom_option(custom, "--c-plan-ahead") == 0)
      rate = filled(&Resync::static_kib_per_s);
    if (filled(&Resync::is_dynamic) == true) rate = filled(&Resync::most_kib_per_s);
    if (rate > 0) cluster.groups[i].resync_kib_per_s = rate;
  }

  // The remote API does not name the hypervisor of an instance.
  const Migration by_cluster = migration_mode_of(enabled, info);
  for (std::size_t i = 0; i < instances_.size(); ++i) {
    const auto& [always_fails_over, hypervisor] = instances_[i];
    if (!always_fails_over) continue;
    cluster.instances[i].migration = *always_fails_over ? Migration::Restart
                                     : hypervisor       ? migration_mode_of({*hypervisor}, info)
                                                        : by_cluster;
  }
}

}  // namespace ballast::ganeti
