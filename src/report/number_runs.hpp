// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace ballast::report {

/// "step 4", or "steps 1 to 4, 7, 8". The numbers are ascending.
std::string number_runs(std::string_view noun, std::span<const int> numbers);

}  // namespace ballast::report
