// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <string_view>

namespace ballast::kubectl {

/// Says what is wrong with the JSON of one object of a list, and where. The user does not have the
/// text, so the place is the object's name and the path of the field instead of a line.
std::string json_fault(std::string_view object);

}  // namespace ballast::kubectl
