// SPDX-License-Identifier: BSD-2-Clause
// The demands that the API server can make on a value, and the syntax of Kubernetes' names.
#include "operators/rules/checked_field.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cctype>
#include <set>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"

namespace ballast::operators {
namespace name_syntax {
namespace {

constexpr std::size_t kLongestLabel = 63;
constexpr std::size_t kLongestName = 253;

/// Whether the text has only letters, digits and `marks`.
bool consists_of(std::string_view text, std::string_view marks) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || contains(marks, c);
  });
}

/// The same, without a mark at either end.
bool is_word(std::string_view text, std::string_view marks) {
  return consists_of(text, marks) && !contains(marks, text.front()) &&
         !contains(marks, text.back());
}

bool is_dotted(std::string_view text, std::string_view marks) {
  return !text.empty() && text.size() <= kLongestName && lower_case(text) == text &&
         std::ranges::all_of(split(text, '.'), [&](auto part) { return is_word(part, marks); });
}

bool is_subdomain(std::string_view text) { return is_dotted(text, "-"); }

bool is_label(std::string_view text) {
  return text.size() <= kLongestLabel && is_subdomain(text) && !contains(text, '.');
}

bool is_label_value(std::string_view text) {
  return text.size() <= kLongestLabel && is_word(text, "-._");
}

bool is_qualified_name(std::string_view text) {
  const auto parts = split(text, '/');
  return (parts.size() == 1 || (parts.size() == 2 && is_subdomain(parts[0]))) &&
         is_label_value(parts.back());
}

std::string replaced(std::string_view text, char from, char to) {
  std::string result(text);
  std::ranges::replace(result, from, to);
  return result;
}

bool is_search_domain(std::string_view text) {
  if (text.ends_with('.')) text.remove_suffix(1);
  return text.empty() || is_subdomain(replaced(text, '_', 'a'));
}

bool is_config_key(std::string_view text) {
  return text.size() <= kLongestName && consists_of(text, "-._") && text != "." &&
         !text.starts_with("..");
}

bool is_variable_name(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~' && c != '='; });
}

bool is_port_name(std::string_view text) {
  return text.size() <= 15 && is_label(text) && !text.contains("--") &&
         text.find_first_not_of("-0123456789") != std::string_view::npos;
}

bool is_address(std::string_view text) {
  in6_addr address{};
  return inet_pton(contains(text, ':') ? AF_INET6 : AF_INET, std::string(text).c_str(), &address) ==
         1;
}

bool is_relative(std::string_view text) {
  return !text.starts_with('/') && !contains(split(text, '/'), "..");
}

struct Row {
  Syntax syntax;
  bool (*allows)(std::string_view);
  std::string_view demand;
};

constexpr std::string_view kKeyDemand =
    "needs a key of up to 63 letters, digits, '-', '_' or '.', after an optional domain and '/'";

constexpr auto kRows = std::to_array<Row>({
    {Syntax::DnsLabel, is_label,
     "must be up to 63 lower-case letters and digits, with '-' only between them"},
    {Syntax::DnsSubdomain, is_subdomain,
     "must be lower-case letters and digits, with '-' or '.' only between them"},
    {Syntax::SearchDomain, is_search_domain, "must be a domain in lower case"},
    {Syntax::LabelKey, is_qualified_name, kKeyDemand},
    {Syntax::AnnotationKey, [](auto text) { return is_qualified_name(lower_case(text)); },
     kKeyDemand},
    {Syntax::LabelValue, is_label_value,
     "must be up to 63 letters and digits, with '-', '_' or '.' only between them"},
    {Syntax::ConfigKey, is_config_key, "may have only letters, digits, '-', '_' and '.'"},
    {Syntax::VariableName, is_variable_name, "must be printable ASCII without '='"},
    {Syntax::PortName, is_port_name,
     "must be a name of up to 15 lower-case letters, digits or '-', with at least one letter"},
    {Syntax::HeaderName, [](auto text) { return consists_of(text, "-"); },
     "may have only letters, digits and '-'"},
    {Syntax::Sysctl, [](auto text) { return is_dotted(replaced(text, '/', '.'), "-_"); },
     "must be lower-case words with dots between them"},
    {Syntax::IpAddress, is_address, "must be an IP address"},
    {Syntax::RelativePath, is_relative, "must be a relative path without '..'"},
});

}  // namespace
}  // namespace name_syntax

CheckedField CheckedField::operator[](std::string_view key) const {
  return {value_at(*value_, {key}), (path_.empty() ? "" : path_ + ".").append(key), *found_};
}

std::vector<CheckedField> CheckedField::each(std::initializer_list<std::string_view> keys) const {
  std::vector<CheckedField> fields;
  for (const std::string_view key : keys) {
    if (value_->find(key) == nullptr) continue;
    const CheckedField field = (*this)[key];
    if (field && !field.tree().is_list()) fields.push_back(field);
    const std::vector<doc::Tree>& items = field.tree().items();
    for (std::size_t i = 0; i < items.size(); ++i) {
      const std::string name = name_in_path(text_at(items[i], {"name"}));
      fields.emplace_back(
          items[i], fmt::format("{}[{}]", field.path_, name.empty() ? std::to_string(i) : name),
          *found_);
    }
  }
  return fields;
}

std::vector<std::pair<std::string, CheckedField>> CheckedField::entries() const {
  std::vector<std::pair<std::string, CheckedField>> fields;
  for (const auto& [key, value] : value_->entries()) {
    if (!value.is_null()) fields.emplace_back(key, CheckedField(value, path_ + "." + key, *found_));
  }
  return fields;
}

CheckedField::operator bool() const {
  return value_->is_map() || !value_->items().empty() || !text().empty();
}

bool CheckedField::is(std::string_view words) const { return contains(split(words, ' '), text()); }

void CheckedField::require(bool holds, std::string_view problem) const {
  if (holds) return;
  const bool is_shown =
      !text().empty() && (is_quotable(text()) || is_typed_value("spec." + path_, text()));
  found_->add(fmt::format("Kubernetes rejects {}: {} {}", visible(path_),
                          is_shown ? ballast::quoted(text()) : "it", problem));
}

const CheckedField& CheckedField::required() const {
  require(static_cast<bool>(*this), "is required");
  return *this;
}

void CheckedField::forbid(bool is_forbidden, std::string_view when) const {
  if (*this && is_forbidden) require(false, fmt::format("is not allowed {}", when));
}

void CheckedField::one_of(std::string_view words) const {
  if (*this && !is(words))
    require(false, fmt::format("must be one of {}", fmt::join(split(words, ' '), ", ")));
}

void CheckedField::has(Syntax syntax) const {
  if (*this) has(syntax, text());
}

std::string_view unmet_demand(Syntax syntax, std::string_view text) {
  const name_syntax::Row& row = name_syntax::kRows.at(static_cast<std::size_t>(syntax));
  assert(row.syntax == syntax);
  return row.allows(text) ? std::string_view() : row.demand;
}

void CheckedField::has(Syntax syntax, std::string_view part) const {
  const std::string_view demand = unmet_demand(syntax, part);
  require(demand.empty(), demand);
}

void CheckedField::within(std::int64_t least, std::int64_t most) const {
  const auto number = value_->as_int();
  if (!*this || (number >= least && number <= most)) return;
  require(false, number > most ? fmt::format("must be at most {}", most)
                               : fmt::format("must be a whole number of at least {}", least));
}

void CheckedField::one_source(std::initializer_list<std::string_view> keys) const {
  if (each(keys).size() != 1)
    require(false, fmt::format("needs exactly one of {}", fmt::join(keys, ", ")));
}

void require_unique(const std::vector<CheckedField>& items, std::string_view key) {
  std::set<std::string_view> seen;
  for (const CheckedField& item : items) {
    if (const CheckedField value = item[key])
      value.require(seen.insert(value.text()).second, "is already in use");
  }
}

}  // namespace ballast::operators
