// SPDX-License-Identifier: BSD-2-Clause
// What kubectl, pd-ctl and fdbcli print besides a response, and instead of one.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/core/error.hpp"
#include "ballast/doc/tree.hpp"

namespace ballast::kube {

/// The Error::code of a file that holds an error message instead of a response.
inline constexpr std::string_view kFailedQuery = "failed-query";

inline constexpr std::string_view kRulesAreOff = "placement rules feature is disabled";

/// Checks metadata.name and metadata.namespace of the object, and of the items if it is a list.
Status check_object_names(const doc::Tree& document);

/// Whether pd-ctl says that the placement rules are off, or that a scheduler does not run.
bool is_feature_off(std::string_view text);

/// `text` with its notices and prompts replaced by empty lines, which keeps the line numbers. None
/// if it has no notice. With `is_anywhere`, notices also count between and after the responses.
std::optional<std::string> without_notices(std::string_view text, bool is_anywhere);

/// Whether an object or a list begins here, unlike in a log line, a template or an INI file.
bool starts_json(std::string_view line);

/// The error messages in a program's output. Empty if the text also has prose, as a log or a note
/// that quotes such a message does.
std::vector<std::string_view> failure_lines(std::string_view text);

/// The error for a saved error message. Without `is_anywhere`, the text must start with it.
std::optional<Error> failed_query(std::string_view text, const std::string& file, bool is_anywhere);

}  // namespace ballast::kube
