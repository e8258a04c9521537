// SPDX-License-Identifier: BSD-2-Clause
// The API server quotes each value that it rejects, and a value may be a password.
#pragma once

#include <string>
#include <string_view>

namespace ballast::kubectl {

/// The server's message with its fields and reasons, but only with the values that are quotable.
std::string without_values(std::string_view message);

}  // namespace ballast::kubectl
