// SPDX-License-Identifier: BSD-2-Clause
// A move as a step of a plan.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>

#include "ballast/core/numbers.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/ganeti/model/cluster.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti {

/// Adds `mib` to what the step copies to the unit, in its "storage_units".
inline void add_copy(const Cluster& cluster, StorageKeyId unit, std::int64_t mib,
                     plan::Step& step) {
  if (!cluster.has_storage || unit.is_none() || mib == 0) return;
  const Value* known = step.system.find("storage_units");
  Value units = known == nullptr ? Value::map() : *known;
  const std::string name = to_string(cluster[unit]);
  const Value* sum = units.find(name);
  units.set(name, (sum == nullptr ? 0 : *sum->get<std::int64_t>()) + mib * kBytesPerMib);
  step.system.set("storage_units", std::move(units));
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::gnt {

// Shell fragments that several kinds of steps use to query and drive Ganeti.

/// Prints comma-separated `fields` of one node or instance; `tool` is gnt-node or gnt-instance.
inline std::string list(std::string_view tool, std::string_view fields, const std::string& name) {
  const bool has_several = fields.find(',') != std::string_view::npos;
  return fmt::format("{} list --no-headers{} -o {} {}", tool, has_several ? " --separator=:" : "",
                     fields, shell_operand(name));
}

/// Succeeds if the fields have these values, separated by colons.
inline std::string has(std::string_view tool, std::string_view fields, std::string_view values,
                       const std::string& name) {
  return fmt::format("test \"$({})\" = {}", list(tool, fields, name), shell_word(values));
}

/// Runs a quoted command on a node. Unlike plain ssh, gnt-cluster knows the cluster's host key and
/// SSH port, so it never prompts. It always exits with 0 and prints the remote status last.
inline std::string on_node(const std::string& node, std::string_view quoted_command) {
  return fmt::format(
      "gnt-cluster command -n {} {} | awk '{{ print; last = $0 }} END {{ exit last != \"return "
      "code "
      "= 0\" }}'",
      shell_word(node), quoted_command);
}

inline plan::Command run(std::string text, std::string skip_if = {}) {
  return {plan::CommandUse::Hand, std::move(text), {}, std::move(skip_if)};
}

inline plan::Command check(std::string text, std::string condition = {}) {
  return {plan::CommandUse::Check, std::move(text), std::move(condition), {}};
}

inline plan::Command wait_until(plan::Gate gate) {
  return {plan::CommandUse::Wait, std::move(gate.command), std::move(gate.text), {}};
}

}  // namespace ballast::ganeti::gnt

namespace ballast::ganeti {

// Steps that start from an offline node. Like htools, the search treats a drained node and a failed
// one alike, but only the first still runs its instances and can be read.

/// A node that reports no memory is down. This adds the warning NODE_DOWN if steps move its
/// instances, and the danger SOURCE_DOWN if they copy disks from it. Copying from another offline
/// node that is not known to be drained adds the assumption SOURCE_UP.
void check_offline_sources(const Cluster& cluster, plan::Plan& plan);

}  // namespace ballast::ganeti
