// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/capacity/settings.hpp"

#include <array>

#include "ballast/ganeti/cli/options/values.hpp"
#include "instance_size.hpp"

namespace ballast::ganeti::cli {
namespace {

Status set_template(HspaceSettings& settings, MaybeText value) {
  settings.tool.disk_template = parse_disk_template(value.value_or(""));
  if (settings.tool.disk_template) return {};
  return fail("Invalid string value for type DiskTemplate: " + shown_string(value.value_or("")));
}

Status set_spindle_use(HspaceSettings& settings, MaybeText value) {
  std::int64_t spindles = 0;
  Status read = set_int(spindles, "parsing spindle-use", value);
  if (!read) return read;
  if (spindles < 0) return fail("Invalid value of the spindle-use (expected >= 0)");
  settings.tool.spindle_use = spindles;
  return {};
}

Status set_size(std::optional<InstanceSize>& size, std::string_view kind, MaybeText value) {
  const auto read = read_instance_size(kind, value.value_or(""));
  if (!read) return fail(read.error());
  size = *read;
  return {};
}

// clang-format off
const auto kHspaceRows = std::to_array<OptionRow<HspaceSettings>>({
    {0, "independent-groups", Takes::Nothing, "", "none", "treat each node group independently", kReference,
     [](HspaceSettings& s, MaybeText) -> Status { s.tool.independent_groups = true; return {}; }},
    {0, "accept-existing-errors", Takes::Nothing, "", "none", "accept existing N+1 violations, but add no new ones",
     kReference, [](HspaceSettings& s, MaybeText) -> Status { s.tool.accept_existing_errors = true; return {}; }},
    {0, "disk-template", Takes::Value, "TEMPLATE",
     "choices=diskless,file,sharedfile,plain,blockdev,drbd,rbd,ext,gluster", "disk template of the new instances", kReference,
     set_template},
    {0, "spindle-use", Takes::Value, "SPINDLES", "float", "spindles that each new instance uses", kReference, set_spindle_use},
    {0, "standard-alloc", Takes::Value, "STDSPEC", "string",
     "size of the standard run's instances: disk,memory,vcpus[,spindles]", kReference,
     [](HspaceSettings& s, MaybeText v) { return set_size(s.tool.standard_size, "standard", v); }},
    {0, "tiered-alloc", Takes::Value, "TSPEC", "string",
     "first size of the tiered run's instances: disk,memory,vcpus[,spindles]", kReference,
     [](HspaceSettings& s, MaybeText v) { return set_size(s.tool.tiered_size, "tiered", v); }},
    {0, "no-worse", Takes::Nothing, "", "none",
     "tolerate nodes that already cannot be evacuated, unless allocation makes that worse", kOurs,
     [](HspaceSettings& s, MaybeText) -> Status { s.tool.no_worse = true; s.load.counts_once = true; return {}; }},
    {0, "thorough", Takes::Nothing, "", "none",
     "search for the best sizes of the tiered run; -l then limits the instances placed", kOurs,
     [](HspaceSettings& s, MaybeText) -> Status { s.tool.thorough = true; s.load.counts_once = true; return {}; }},
    {0, "explain", Takes::Nothing, "", "none", "explain what prevents one more instance at the end of each run", kOurs,
     [](HspaceSettings& s, MaybeText) -> Status { s.tool.explain = true; s.load.speaks_by_name = true; return {}; }},
    {0, "forecast", Takes::Nothing, "", "none",
     "estimate when the cluster will be full, from the snapshots OLD... NEW", kOurs,
     [](HspaceSettings& s, MaybeText) -> Status { s.tool.forecast = true; return {}; }},
    {0, "dates", Takes::Value, "DATE,...", "string",
     "with --forecast: the dates of the snapshots, instead of those in their file names", kOurs,
     [](HspaceSettings& s, MaybeText v) -> Status { s.tool.dates = comma_list(v); return {}; }},
});
// clang-format on

}  // namespace

std::span<const OptionRow<HspaceSettings>> HspaceSettings::own_rows() { return kHspaceRows; }

}  // namespace ballast::ganeti::cli
