// SPDX-License-Identifier: BSD-2-Clause
#include "responses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>

#include "ballast/core/visible.hpp"

namespace ballast::kube {
namespace {

// In these patterns for the start of a line, "#" stands for a digit.
constexpr auto kNoticeStarts = std::to_array<std::string_view>(
    {"Defaulted container ", "Defaulting container name ", "Use 'kubectl describe ",
     "Warning: ", "WARNING: ", "Unable to use a TTY", "Flag --", "kubectl exec [POD]", "I#### ##:",
     "W#### ##:", "E#### ##:", "Starting component", "Checking updates for component"});
constexpr auto kFailureStarts = std::to_array<std::string_view>(
    {"Error from server", "error: ", "Error: ", "ERROR: ", "The connection to the server ",
     "Unable to connect ", "No resources found", "command terminated with exit code ",
     "OCI runtime exec failed", "Failed to ", "Get \"http", "[###] ", "Could not communicate with ",
     "Unable to read cluster file", "Specified cluster file ", "The database is unavailable"});

bool starts_like(std::string_view line, std::span<const std::string_view> patterns) {
  const auto matches = [](char wanted, char c) {
    return wanted == '#' ? c >= '0' && c <= '9' : wanted == c;
  };
  return std::ranges::any_of(patterns, [&](std::string_view pattern) {
    return std::ranges::equal(pattern, line.substr(0, pattern.size()), matches);
  });
}

std::string_view line_from(std::string_view text, std::size_t start) {
  return text.substr(start, text.find('\n', start) - start);
}

bool is_blank_line(std::string_view line) {
  return line.find_first_not_of(" \t\r") == std::string_view::npos;
}

}  // namespace

std::optional<std::string> without_notices(std::string_view text, bool is_anywhere) {
  std::optional<std::string> rest;
  std::size_t copied = 0;
  for (std::size_t start = 0; start < text.size();) {
    const std::string_view line = line_from(text, start);
    if (starts_like(line, kNoticeStarts)) {
      (rest ? *rest : rest.emplace()) += text.substr(copied, start - copied);
      copied = start + line.size();
    } else if (!is_anywhere && !is_blank_line(line)) {
      break;
    }
    start += line.size() + 1;
  }
  if (rest) *rest += text.substr(copied);
  return rest;
}

std::optional<Error> failed_query(std::string_view text, const std::string& file,
                                  bool is_anywhere) {
  constexpr std::size_t kLongestQuote = 200;
  for (std::size_t start = 0, number = 1; start < text.size(); ++number) {
    const std::string_view line = line_from(text, start);
    if (starts_like(line, kFailureStarts)) {
      return Error{fmt::format("the query that wrote this file failed. Repeat it, or leave the "
                               "file out. It printed: {}",
                               visible(line.substr(0, std::min(line.find('\r'), kLongestQuote)))),
                   {file, number, 1},
                   Fault::Input,
                   kFailedQuery};
    }
    // pd-ctl prints its usage before some errors.
    is_anywhere = is_anywhere || line.starts_with("Usage:");
    if (!is_anywhere && !is_blank_line(line)) break;
    start += line.size() + 1;
  }
  return std::nullopt;
}

}  // namespace ballast::kube
