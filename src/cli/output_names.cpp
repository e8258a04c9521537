// SPDX-License-Identifier: BSD-2-Clause
#include "cli/output_names.hpp"

#include <fmt/format.h>

#include <cassert>
#include <map>
#include <string>

#include "core/file.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"

namespace ballast::cli {

Status check_output_names(const std::vector<Option>& options) {
  std::map<std::string, const Option*> writers;
  for (const Option& option : options) {
    if (option.written_suffixes.empty()) continue;
    assert(option.value);
    const Value value = option.value();
    const auto* name = value.get<std::string>();
    if (name == nullptr || name->empty() || *name == "/dev/null") continue;

    for (const std::string& suffix : option.written_suffixes) {
      const std::string path = *name + suffix;
      const auto [earlier, is_first] = writers.emplace(output_target(path), &option);
      if (is_first) continue;
      return fail(fmt::format("--{} and --{} both write to {}; give each its own name",
                              earlier->second->name, option.name, quoted(path)));
    }
  }
  return {};
}

}  // namespace ballast::cli
