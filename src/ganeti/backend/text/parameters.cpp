// SPDX-License-Identifier: BSD-2-Clause
#include "parameters.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "../../model/migration.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::string_view kMigrationKey = "migration";
constexpr std::string_view kResyncKey = "resync-rate";
constexpr std::string_view kBandwidthKey = "migration_bandwidth";
constexpr std::string_view kVersionKey = "software_version";

/// The value of the surplus column NAME=VALUE.
std::optional<std::string_view> find_parameter(const Fields& fields, std::string_view name) {
  for (std::string_view column : split(fields.rest, '|')) {
    if (column.starts_with(name) && column.substr(name.size()).starts_with('='))
      return column.substr(name.size() + 1);
  }
  return std::nullopt;
}

tl::unexpected<Error> bad_parameter(const Fields& fields, Place place, std::string_view name,
                                    std::string_view value, std::string_view expected) {
  place.column += static_cast<std::size_t>(value.data() - fields.rest.data());
  return fail(fmt::format("{} is {}, but must be {}", name, quoted(value), expected),
              std::move(place));
}

Status read_rate(const Fields& fields, const Place& place, std::string_view name,
                 std::int64_t least, std::optional<std::int64_t>& rate) {
  const auto text = find_parameter(fields, name);
  if (!text) return {};
  rate = parse_count<std::int64_t>(*text);
  if (rate >= least) return {};
  return bad_parameter(fields, place, name, *text,
                       fmt::format("a whole number of at least {}", least));
}

template <class T>
std::string parameter_column(std::string_view name, const std::optional<T>& value) {
  return value ? fmt::format("|{}={}", name, *value) : "";
}

}  // namespace

Status read_instance_parameters(Fields& fields, const Place& place, Instance& instance) {
  const auto text = find_parameter(fields, kMigrationKey);
  if (!text) return {};
  const auto* word = std::ranges::find(kMigrationWords, *text);
  if (word == kMigrationWords.end())
    return bad_parameter(fields, place, kMigrationKey, *text, "live, non-live or failover");
  instance.migration = static_cast<Migration>(word - kMigrationWords.begin());
  // An instance whose disks are unknown has no column for them.
  fields.has_rest = text->data() != fields.rest.data() + kMigrationKey.size() + 1;
  return {};
}

Status read_policy_parameters(const Fields& fields, const Place& place, Cluster& cluster,
                              Group* group) {
  if (group != nullptr) return read_rate(fields, place, kResyncKey, 1, group->resync_kib_per_s);
  cluster.ganeti_version = find_parameter(fields, kVersionKey).value_or("");
  return read_rate(fields, place, kBandwidthKey, 0, cluster.migration_mib_per_s);
}

std::string instance_parameters(const Instance& instance) {
  if (instance.migration == Migration::Unknown) return "";
  return parameter_column(kMigrationKey, std::optional(word_of(instance.migration)));
}

std::string policy_parameters(const Cluster& cluster, const Group* group) {
  if (group != nullptr) return parameter_column(kResyncKey, group->resync_kib_per_s);
  // The version is whatever the master said, and must not break the line.
  const std::string version =
      cluster.ganeti_version.substr(0, cluster.ganeti_version.find_first_of("|\r\n"));
  return parameter_column(kBandwidthKey, cluster.migration_mib_per_s) +
         parameter_column(kVersionKey, version.empty() ? std::nullopt : std::optional(version));
}

bool has_parameters(const Cluster& cluster) {
  return !policy_parameters(cluster, nullptr).empty() ||
         std::ranges::any_of(
             cluster.groups,
             [](const Group& group) { return group.resync_kib_per_s.has_value(); }) ||
         std::ranges::any_of(cluster.instances, [](const Instance& instance) {
           return instance.migration != Migration::Unknown;
         });
}

}  // namespace ballast::ganeti
