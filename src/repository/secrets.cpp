// SPDX-License-Identifier: BSD-2-Clause
#include "repository/secrets.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/strings.hpp"
#include "repository/text.hpp"

namespace ballast::repo {
namespace {

bool is_plain_setting(std::string_view value) {
  constexpr std::size_t kMostDigits = 4;
  if (value.empty() || is_one_of(value, "true false")) return true;
  if (value.starts_with('v')) value.remove_prefix(1);
  const std::size_t end = std::min(value.find_first_not_of("0123456789."), value.size());
  const auto numbers = split(value.substr(0, end), '.');
  return !numbers.empty() && numbers.size() <= 3 &&
         std::ranges::all_of(numbers, [](auto one) { return one.size() <= kMostDigits; }) &&
         (end == value.size() || is_one_of(value.substr(end), "m k M G T Ki Mi Gi Ti"));
}

/// `replacement` gets the USER:PASSWORD@ of each address, which may be empty.
template <class Replacement>
std::string with_credentials(std::string text, Replacement replacement) {
  for (std::size_t at = text.find("://"); at != std::string::npos; at = text.find("://", at)) {
    at += 3;
    const std::string_view rest = std::string_view(text).substr(at);
    const std::size_t size = rest.substr(0, rest.find_first_of("/ \n")).rfind('@') + 1;
    text.replace(at, size, replacement(text.substr(at, size)));
  }
  return text;
}

}  // namespace

std::string Secrets::hidden(const std::string& value) {
  if (is_plain_setting(value)) return value;
  const std::size_t number = numbers_.try_emplace(value, numbers_.size() + 1).first->second;
  // Several lines are usually a configuration file, and a comment is valid in most of them.
  if (has_text(value, "\n")) return fmt::format("# {}{}\n", kStandIn, number);
  return fmt::format("{}{}", kStandIn, number);
}

doc::Tree Secrets::hidden(doc::Tree values) {
  if (values.is_map()) {
    for (auto& entry : values.entries()) entry.second = hidden(std::move(entry.second));
  } else if (values.is_list()) {
    for (doc::Tree& item : values.items()) item = hidden(std::move(item));
  } else if (!is_plain_setting(values.text())) {
    return doc::Tree::string(hidden(values.text()));
  }
  return values;
}

bool Secrets::hide_passwords(doc::Tree& node) {
  const std::string text = with_credentials(node.text(), [&](const std::string& one) {
    return has_text(one, ":") ? hidden(one) + "@" : one;
  });
  bool has_one = text != node.text();
  if (has_one) {
    node = doc::Tree::string(text);
  } else if (node.is_map()) {
    for (auto& entry : node.entries()) has_one = hide_passwords(entry.second) || has_one;
  } else if (node.is_list()) {
    for (doc::Tree& item : node.items()) has_one = hide_passwords(item) || has_one;
  }
  return has_one;
}

std::string without_passwords(std::string text) {
  // A token can stand in the place of the user, so that is removed too.
  return with_credentials(std::move(text), [](const std::string&) { return ""; });
}

}  // namespace ballast::repo
