// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/capacity/settings.hpp"

#include "../options/rows.hpp"
#include "instance_size.hpp"

namespace ballast::ganeti::cli {
namespace {

Status set_template(HspaceSettings& settings, MaybeText value) {
  settings.tool.disk_template = parse_disk_template(value.value_or(""));
  if (settings.tool.disk_template) return {};
  return fail("Invalid string value for type DiskTemplate: " + shown_string(value.value_or("")));
}

Status set_spindle_use(std::optional<std::int64_t>& into, MaybeText value) {
  std::int64_t spindles = 0;
  Status read = set_int(spindles, "parsing spindle-use", value);
  if (!read) return read;
  if (spindles < 0) return fail("Invalid value of the spindle-use (expected >= 0)");
  into = spindles;
  return {};
}

Binding instance_size_value(std::optional<InstanceSize>& size, const char* kind,
                            std::string value_name) {
  const auto read = [&size, kind](MaybeText value) {
    return read_instance_size(kind, value.value_or("")).map([&](auto given) { size = given; });
  };
  return field::custom(std::move(value_name), "string", read).as_list(ListKind::Joined);
}

}  // namespace

// clang-format off
OptionTable hspace_table(HspaceSettings& s) {
  const auto count_once = [&s] { s.load.counts_once = true; };
  return {
      // The result records the template and the spindles that were used, which may be the policy's.
      {"disk-template", "hspace:3", common(kTaskHeading), InPlan::No,
       field::custom("TEMPLATE", "choices=diskless,file,sharedfile,plain,blockdev,drbd,rbd,ext,gluster", std::bind_front(set_template, std::ref(s))),
       "disk template of the new instances"},
      {"spindle-use", "hspace:4", kTaskHeading, InPlan::No,
       field::parsed(s.tool.spindle_use, "SPINDLES", "float", set_spindle_use), "spindles that each new instance uses"},
      {"independent-groups", "hspace:11", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.independent_groups), "treat each node group independently"},
      {"accept-existing-errors", "hspace:12", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.accept_existing_errors), "accept existing N+1 violations, but add no new ones"},
      {"standard-alloc", "hspace:19", common(kTaskHeading), InPlan::No,
       instance_size_value(s.tool.standard_size, "standard", "STDSPEC"), "size of the standard run's instances: disk,memory,vcpus[,spindles]"},
      {"tiered-alloc", "hspace:20", common(kTaskHeading), InPlan::No,
       instance_size_value(s.tool.tiered_size, "tiered", "TSPEC"), "first size of the tiered run's instances: disk,memory,vcpus[,spindles]"},
      {"no-worse", "hspace", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.no_worse).then(count_once), "tolerate nodes that already cannot be evacuated, unless allocation makes that worse"},
      {"thorough", "hspace", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.thorough).then(count_once), "search for the best sizes of the tiered run; -l then limits the instances placed"},
      {"explain", "hspace", common(kTaskHeading), InPlan::No,
       field::flag(s.tool.explain).then([&s] { s.load.speaks_by_name = true; }), "explain what prevents one more instance at the end of each run"},
      {"forecast", "hspace", common(kTaskHeading), InPlan::Recorded,
       field::flag(s.tool.forecast), "estimate when the cluster will be full, from the snapshots OLD... NEW"},
      {"dates", "hspace", kTaskHeading, InPlan::No,
       comma_separated(s.tool.dates, "DATE,...", "string"), "with --forecast: the dates of the snapshots, instead of those in their file names"},
  };
}
// clang-format on

std::span<const OptionRow<HspaceSettings>> HspaceSettings::own_rows() {
  return released_rows<HspaceSettings, hspace_table>();
}

}  // namespace ballast::ganeti::cli
