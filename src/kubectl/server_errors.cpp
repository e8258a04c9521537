// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/server_errors.hpp"

#include <algorithm>
#include <array>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"

namespace ballast::kubectl {
namespace {

/// A value follows these words of Kubernetes' field errors and of its check of formats.
constexpr auto kValueLeads = std::to_array<std::string_view>(
    {"Invalid value: ", "Unsupported value: ", "Duplicate value: ", "Not found: ",
     "must be of type byte: ", "must be of type date-time: ", "must be of type duration: "});

/// The value ends at the first colon or comma outside its quotes and brackets. Go prints it as JSON
/// or as a literal such as map[string]interface {}{"a":"b"}, and a long message may be cut.
std::size_t value_size(std::string_view text) {
  int depth = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (is_quoted) {
      at += c == '\\' ? 1 : 0;
      is_quoted = c != '"';
    } else if (depth == 0 && contains(std::string_view(":,]"), c)) {
      return at;
    } else {
      is_quoted = c == '"';
      depth += contains(std::string_view("[{("), c) ? 1 : 0;
      depth -= contains(std::string_view("]})"), c) ? 1 : 0;
    }
  }
  return text.size();
}

/// The check of types gives the type of a value as that value.
bool is_type_name(std::string_view text) {
  return contains(split("array boolean integer number object string", ' '), text);
}

}  // namespace

std::string without_values(std::string_view message) {
  std::string text(message);
  for (const std::string_view lead : kValueLeads) {
    for (std::size_t at = text.find(lead); at != std::string::npos; at = text.find(lead, at)) {
      at += lead.size();
      const std::size_t size = value_size(std::string_view(text).substr(at));
      const std::string_view value = trimmed(std::string_view(text).substr(at, size), "\"");
      if (!is_quotable(value) && !is_type_name(value)) text.replace(at, size, kNotShown);
    }
  }
  return text;
}

}  // namespace ballast::kubectl
