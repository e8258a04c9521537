// SPDX-License-Identifier: BSD-2-Clause
// The storage units and the inputs of moves in these objects.
#include <fmt/format.h>

#include <algorithm>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/objects.hpp"
#include "ganeti/model/ganeti_release.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {
namespace {

using json::Kind;
using json::Value;

/// A short form of a value for an error text.
std::string shown_value(Value value) {
  std::string text = json::pretty(value);
  constexpr std::size_t kMost = 60;
  if (text.size() > kMost) text = text.substr(0, kMost) + "...";
  return text;
}

struct Unit {
  StorageKeyId key;
  std::vector<std::string> parameters;
};

/// [type, key] or [type, key, [parameter, ...]]
Result<Unit> read_unit(Value value, Cluster& cluster) {
  const auto bad = [&] {
    return fail(fmt::format("sunit {}: expected [type, key, [parameters]]", shown_value(value)));
  };
  if (!value.is(Kind::Array) || value.size() < 2 || value.size() > 3) return bad();
  const Value type = value.first();
  const Value key = type.after();
  if (!type.is(Kind::String) || !key.is(Kind::String) || type.raw().empty()) return bad();
  Unit unit{intern_storage_key(cluster, type.text(), key.text()), {}};
  if (value.size() == 2) return unit;
  const Value list = key.after();
  if (!list.is(Kind::Array)) return bad();
  Value parameter = list.first();
  for (std::uint32_t left = list.size(); left > 0; --left, parameter = parameter.after()) {
    unit.parameters.push_back(parameter.is(Kind::String) ? parameter.text()
                                                         : json::pretty(parameter));
  }
  return unit;
}

Result<std::int64_t> read_unit_size(Value entry, std::string_view key) {
  const Value value = entry.member(key);
  if (value.is_missing()) return fail(fmt::format("{} is missing", key));
  const auto size = json::to_int(value);
  const bool is_whole = size && value.raw().find_first_of(".eE") == std::string_view::npos;
  if (!is_whole || *size < 0 || value.raw().size() > 19) {
    return fail(fmt::format("{} {}: expected a size in MiB", key, shown_value(value)));
  }
  return *size;
}

Result<StorageUnit> read_entry(Value entry, const Node& node, Cluster& cluster) {
  if (!entry.is(Kind::Object))
    return fail(fmt::format("{}: expected an object", shown_value(entry)));
  const Value sunit = entry.member("sunit");
  if (sunit.is_missing()) return fail("sunit is missing");
  auto unit = read_unit(sunit, cluster);
  if (!unit) return fail(unit.error());
  const auto free = read_unit_size(entry, "free");
  if (!free) return fail(free.error());
  const auto total = read_unit_size(entry, "total");
  if (!total) return fail(total.error());
  if (*free > *total)
    return fail(fmt::format("free space ({} MiB) exceeds the total ({} MiB)", *free, *total));
  const auto is_same = [&](const StorageUnit& other) { return other.key == unit->key; };
  if (std::any_of(node.units.begin(), node.units.end(), is_same)) {
    return fail(
        fmt::format("the node already has a storage unit {}", to_string(cluster[unit->key])));
  }
  StorageUnit result;
  result.key = unit->key;
  result.free_mib = *free;
  result.total_mib = *total;
  result.parameters = std::move(unit->parameters);
  return result;
}

std::optional<std::string> text_member(Value disk, std::string_view key) {
  const Value value = json::optional(disk, key);
  if (value.is_missing() || !value.is(Kind::String)) return std::nullopt;
  return value.text();
}

/// Steps 1 and 2: the template gives the type, "vg" or "provider" the key.
std::optional<std::string> key_from_message(DiskTemplate disk_template, Value disk) {
  switch (disk_template) {
    case DiskTemplate::Drbd:
    case DiskTemplate::Plain:
      return text_member(disk, "vg");
    case DiskTemplate::Ext:
      return text_member(disk, "provider");
    default:
      return std::nullopt;
  }
}

Status read_disk_unit(Disk& disk, DiskTemplate disk_template, Value object, Cluster& cluster,
                      bool& is_told) {
  const Value sunit = json::optional(object, "sunit");
  if (!sunit.is_missing()) {
    auto unit = read_unit(sunit, cluster);
    if (!unit) return fail(unit.error());
    disk.unit = unit->key;
    disk.parameters = std::move(unit->parameters);
    is_told = true;
  } else if (const auto key = key_from_message(disk_template, object)) {
    disk.unit = intern_storage_key(cluster, *storage_type_of(disk_template), *key);
  }
  const auto meta = has_secondary(disk_template) ? text_member(object, "metavg") : std::nullopt;
  disk.names_meta_unit = meta.has_value();
  set_takings(cluster, disk_template, disk,
              meta ? intern_storage_key(cluster, "drbd8", *meta) : StorageKeyId());
  return {};
}

}  // namespace

Status read_storage_list(Node& node, Value list, Cluster& cluster) {
  const std::string start = "invalid data for node '" + node.name + "': key 'storage': ";
  if (!list.is(Kind::Array)) return fail(start + shown_value(list) + ": expected a list");
  node.storage_told = true;
  Value entry = list.first();
  for (std::uint32_t i = 0; i < list.size(); ++i, entry = entry.after()) {
    auto unit = read_entry(entry, node, cluster);
    if (!unit) return fail(fmt::format("{}entry {}: {}", start, i, unit.error().message));
    node.units.push_back(std::move(*unit));
  }
  return {};
}

Status read_node_storage(Node& node, Value object, Cluster& cluster) {
  const Value list = json::optional(object, "storage");
  return list.is_missing() ? Status() : read_storage_list(node, list, cluster);
}

Status read_disk_units(Instance& instance, Value object, Cluster& cluster) {
  const Value list = object.member("disks");
  Value element = list.first();
  for (std::size_t i = 0; i < instance.disks.size(); ++i, element = element.after()) {
    const auto status = read_disk_unit(instance.disks[i], instance.disk_template, element, cluster,
                                       instance.disks_told);
    if (!status) {
      return fail(fmt::format("invalid data for instance '{}': disk {}: {}", instance.name, i,
                              status.error().message));
    }
  }
  return {};
}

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

// These are the defaults of DRBD 8.4. It requests at most max-buffers / 2 blocks of 4 KiB every
// 100 ms (drbd_rs_number_requests).
constexpr std::int64_t kDrbdMaxRateKib = 102'400;
constexpr std::int64_t kDrbdMaxBuffers = 2048;
constexpr std::int64_t kKibPerSecondAndBuffer = 20;

/// The value of a drbdsetup option in disk-custom or net-custom. `units` are its suffixes, from the
/// one that a plain number has.
std::optional<std::int64_t> custom_option(std::string options, std::string_view name,
                                          std::string_view units = "kmg") {
  std::ranges::replace(options, '=', ' ');
  std::vector<std::string_view> words = split(options, ' ');
  std::erase(words, "");
  const auto found = std::ranges::find(words, name);
  if (words.end() - found < 2) return std::nullopt;
  std::string digits = lower_case(found[1]);
  const std::size_t unit = units.find(digits.back());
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

void read_start_parameters(json::Value admin_state, json::Value minmem, Instance& instance) {
  const auto status = status_of_admin_state(known_value(json::to_string, admin_state).value_or(""));
  if (instance.is_node_reported_down() && status != InstanceStatus::Running)
    instance.hidden_status = status;
  const auto mib = known_value(json::to_int, minmem);
  if (mib > 0 && mib < instance.memory_mib) instance.min_memory_mib = mib;
}

MoveParameters::Resync MoveParameters::resync_in(json::Value disk_parameters) {
  return {known_value(json::to_bool, disk_parameters, "drbd", "dynamic-resync"),
          known_value(json::to_int, disk_parameters, "drbd", "resync-rate"),
          known_value(json::to_int, disk_parameters, "drbd", "c-max-rate"),
          known_value(json::to_string, disk_parameters, "drbd", "disk-custom"),
          known_value(json::to_string, disk_parameters, "drbd", "net-custom")};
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
    // Without dynamic-resync, Ganeti leaves DRBD's controller on unless disk-custom turns it off.
    // resync-rate is then only the rate at which a copy begins.
    const std::string custom = filled(&Resync::custom).value_or("");
    auto rate = filled(&Resync::static_kib_per_s);
    if (rate > 0 && custom_option(custom, "--c-plan-ahead") != 0)
      rate = custom_option(custom, "--c-max-rate").value_or(kDrbdMaxRateKib);
    if (filled(&Resync::is_dynamic) == true) rate = filled(&Resync::most_kib_per_s);
    const auto buffers =
        custom_option(filled(&Resync::net_custom).value_or(""), "--max-buffers", " k");
    if (rate) rate = std::min(*rate, buffers.value_or(kDrbdMaxBuffers) * kKibPerSecondAndBuffer);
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
