// SPDX-License-Identifier: BSD-2-Clause
// Shell fragments that several kinds of steps use to query and drive Ganeti.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>

#include "ballast/core/shell.hpp"
#include "ballast/plan/plan.hpp"

namespace ballast::ganeti::gnt {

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
