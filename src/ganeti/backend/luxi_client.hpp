// SPDX-License-Identifier: BSD-2-Clause
// The text of requests to the master. Queries have a fixed shape, so they are formatted directly:
// nlohmann_json would add a tenth to the compile time of the backends.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "ballast/core/json_writer.hpp"

namespace ballast::ganeti {

/// `arguments` are JSON values, separated by commas.
inline std::string request_text(std::string_view method, std::string_view arguments) {
  return fmt::format(R"({{"method":"{}","args":[{}]}})", method, arguments);
}

inline std::string quoted_for_json(std::string_view name) {
  return json_string(name, [](std::string& out, char32_t code, std::string_view bytes) {
    out += code < U' ' ? json_escape(code) : std::string(bytes);
  });
}

}  // namespace ballast::ganeti
