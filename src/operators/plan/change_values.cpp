// SPDX-License-Identifier: BSD-2-Clause
#include "operators/plan/change_values.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/toml.hpp"

namespace ballast::operators {
namespace {

/// The field of the manifest that the values can come from. None if the operator makes them up.
std::optional<std::string> field_of_values(const plan::Change& change) {
  static const auto kOwnArguments = split(
      "cluster_file datadir listen_address locality_data_hall locality_dcid locality_dns_name "
      "locality_instance_id locality_machineid locality_process_id locality_zoneid logdir loggroup "
      "public_address seed_cluster_file",
      ' ');
  switch (change.kind) {
    case plan::ChangeKind::Field:
      return change.path;
    case plan::ChangeKind::File:
      if (change.owner == "cluster-file") return std::nullopt;
      return change.owner;
    case plan::ChangeKind::Argument:
    case plan::ChangeKind::FileArgument:
      if (contains(kOwnArguments, change.key)) return std::nullopt;
      return "customParameters." + change.key;
    default:
      return std::nullopt;
  }
}

}  // namespace

plan::Change classified_change(plan::Change change) {
  const auto field = field_of_values(change);
  for (Value* side : {&change.from, &change.to}) {
    if (field) {
      *side = classified(*field, std::move(*side));
    } else if (change.kind == plan::ChangeKind::Image) {
      *side = classified_image(std::move(*side));
    } else if (change.kind == plan::ChangeKind::Line && side->is_string()) {
      *side = line_value(change.owner, *side->get<std::string>());
    }
  }
  return change;
}

std::string shown_argument(const std::string& argument) {
  const std::size_t start = std::min(argument.find_first_not_of('-'), argument.size());
  const std::size_t end = std::min(argument.find_first_of("=: "), argument.size());
  const auto field = field_of_values(
      {"", {}, {}, plan::ChangeKind::Argument, "", argument.substr(start, end - start)});
  if (!field || end == argument.size() ||
      is_typed_value(*field, trimmed(argument.substr(end), "= ")))
    return argument;
  return argument.substr(0, end + 1).append(kNotShown);
}

Value line_value(const std::string& path, const std::string& line) {
  const auto setting =
      path.ends_with(".config") && !contains(line, '#') ? doc::parse_toml(line) : fail("");
  return setting && !has_free_text(classified(path, setting->to_value())) ? Value(line)
                                                                          : FreeText(line);
}

}  // namespace ballast::operators
