// SPDX-License-Identifier: BSD-2-Clause
// Finds the free text in the values of a change, whatever its kind.
#pragma once

#include <string>

#include "ballast/plan.hpp"

namespace ballast::operators {

/// The change with a FreeText for each value that may be a password.
plan::Change classified_change(plan::Change change);

/// An argument of fdbserver, without its value if that may be a password.
std::string shown_argument(const std::string& argument);

/// One line of the text at `path`. It is a FreeText unless it is a header or a typed setting of a
/// configuration, without a comment.
Value line_value(const std::string& path, const std::string& line);

}  // namespace ballast::operators
