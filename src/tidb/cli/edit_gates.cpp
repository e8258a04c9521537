// SPDX-License-Identifier: BSD-2-Clause
#include "parts.hpp"

#include <fmt/format.h>

#include <cctype>
#include <map>
#include <span>

#include "ballast/core/contains.hpp"
#include "ballast/core/shell.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/operators/plan/kube_gates.hpp"
#include "ballast/plan/gate.hpp"

namespace ballast::tidb {

namespace {

bool is_index(const std::string& key) {
  return key.size() > 2 && key.front() == '[' && key.back() == ']' &&
         key.find_first_not_of("0123456789", 1) == key.size() - 1;
}

std::string jq_get(std::span<const std::string> path) {
  const auto part = [](const std::string& key) {
    return is_index(key) ? key.substr(1, key.size() - 2) : plan::jq_text(key);
  };
  return fmt::format("getpath([{}])", joined(path, ", ", part));
}

/// Operator v1 rewrites the object, so a configuration or a quantity may be spelled differently
/// from the manifest. Empty if the value cannot be recognized.
std::string jq_is_applied(const AppliedValue& value) {
  const std::vector<std::string>& path = value.path;
  const bool is_string = value.json.starts_with('"');
  if (value.kind == "TidbCluster" && path.size() > 3 && path[2] == "config") {
    if (value.json == "null" || is_index(path.back()) || contains(value.json, '\\')) return {};
    const std::string text = is_string ? value.json.substr(1, value.json.size() - 2) : value.json;
    return fmt::format("({} | {})", jq_get(std::span(path).first(3)),
                       jq_sets_toml(path.back(), text));
  }
  const std::string& parent = path[path.size() - 2];
  const bool is_amount = parent == "requests" || parent == "limits" || parent == "resources" ||
                         path.back() == "storage";
  if (is_amount && value.json != "null")
    return fmt::format("({} | amount) == ({} | amount)", jq_get(path), value.json);
  // Go omits these zero values, and rewrites durations.
  if (value.json == "false" || value.json == "0")
    return fmt::format("({} // {}) == {}", jq_get(path), value.json, value.json);
  if (path.back().ends_with("Timeout") && is_string) return {};
  return fmt::format("{} == {}", jq_get(path), value.json);
}

std::string regex_literal(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (std::ispunct(static_cast<unsigned char>(c)) != 0 && c != '-' && c != '_') result += '\\';
    result += c;
  }
  return result;
}

std::string resource_of(std::string_view kind) {
  const std::string_view group = kind == "TidbCluster" ? "pingcap.com" : "core.pingcap.com";
  return fmt::format("{}s.{}", lower_case(kind), group);
}

}  // namespace

std::string jq_sets_toml(std::string_view key, std::string_view value) {
  // The same pattern matches the JSON of a configuration that is still a mapping.
  const std::string pattern = fmt::format(R"re({}"?\s*[=:]\s*["']?{}(\.0)?(["',}}\s]|$))re",
                                          regex_literal(key), regex_literal(value));
  return fmt::format(R"jq([.. | strings, (objects | tojson)] | any(test({})))jq",
                     plan::jq_text(pattern));
}

std::vector<plan::Gate> edit_gates(const Input& input) {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> tests;
  for (const AppliedValue& value : input.desired.applied) {
    if (std::string test = jq_is_applied(value); !test.empty())
      tests[{value.kind, value.name}].push_back(std::move(test));
  }
  const operators::KubeGates kube(namespace_of(input));
  std::vector<plan::Gate> gates;
  for (const auto& [object, conditions] : tests) {
    const std::string filter = join(conditions, " and ");
    const bool has_amount = filter.find("| amount)") != std::string::npos;
    gates.push_back(
        plan::json_gate(fmt::format("the edit is applied to {} {}", object.first, object.second),
                        kube.get(shell_word(resource_of(object.first)), object.second),
                        fmt::format("{}{}", has_amount ? kJqQuantity : "", filter)));
  }
  return gates;
}

}  // namespace ballast::tidb
