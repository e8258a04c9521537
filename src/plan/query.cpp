// SPDX-License-Identifier: BSD-2-Clause
#include "plan/query.hpp"

#include <fmt/format.h>

#include "core/terminal_text.hpp"

namespace ballast::plan {
namespace {

/// The echo of some shells acts on backslashes, and drops everything after \c.
constexpr std::string_view kPrintAnswer = R"(printf %s "$answer")";

}  // namespace

std::string checked_pipe(std::string_view query, std::string_view reader) {
  return fmt::format("answer=$({}) && {} | {}", query, kPrintAnswer, reader);
}

std::string jq_test(std::string_view filter, std::string_view arguments) {
  // Without `input`, jq 1.6 succeeds if it reads nothing.
  return fmt::format("jq -en {}{}{}", arguments, arguments.empty() ? "" : " ",
                     shell_quoted(fmt::format("input | {}", filter)));
}

bool has_unchecked_pipe(std::string_view command) {
  return command.contains(" | jq -en ") && !command.contains(kPrintAnswer);
}

}  // namespace ballast::plan
