// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <string_view>

#include "ballast/core/json_string.hpp"

namespace ballast::fdb {

/// A JSON string as the operator writes it. Go's encoder also escapes the characters of HTML.
inline std::string go_string(std::string_view text) {
  return json_string(text, [](std::string& out, char32_t code, std::string_view bytes) {
    if (code == U'\n' || code == U'\r' || code == U'\t') {
      out += json_short_escape(code);
    } else if (code < 0x20 || code == U'<' || code == U'>' || code == U'&' || code == 0x2028 ||
               code == 0x2029) {
      out += json_escape(code);
    } else {
      out += bytes;
    }
  });
}

}  // namespace ballast::fdb
