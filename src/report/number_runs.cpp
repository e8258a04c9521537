// SPDX-License-Identifier: BSD-2-Clause
#include "report/number_runs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

namespace ballast::report {

std::string number_runs(std::string_view noun, std::span<const int> numbers) {
  std::vector<std::string> runs;
  for (std::span rest = numbers; !rest.empty();) {
    std::size_t length = 1;
    while (length < rest.size() && rest[length] - 1 == rest[length - 1]) ++length;

    const std::span run = rest.first(length);
    runs.push_back(length > 2 ? fmt::format("{} to {}", run.front(), run.back())
                              : fmt::format("{}", fmt::join(run, ", ")));
    rest = rest.subspan(length);
  }
  return fmt::format("{}{} {}", noun, numbers.size() == 1 ? "" : "s", fmt::join(runs, ", "));
}

}  // namespace ballast::report
