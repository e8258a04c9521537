// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/short_names.hpp"

#include <algorithm>

namespace ballast::report {

ShortNames::ShortNames(const std::vector<std::string>& names) {
  if (names.size() < 2) return;
  std::string_view common = names.front();
  for (const std::string_view name : names) {
    std::size_t length = 0;
    while (length < common.size() && length < name.size() &&
           common[common.size() - 1 - length] == name[name.size() - 1 - length])
      ++length;
    common.remove_prefix(common.size() - length);
  }
  const std::size_t dot = common.find('.');
  if (dot == std::string_view::npos) return;
  common.remove_prefix(dot);
  // A name that is nothing but the ending keeps it.
  if (std::ranges::any_of(names, [&](const std::string& name) { return name == common; })) return;
  ending_ = common;
}

std::string_view ShortNames::shown(std::string_view name) const {
  if (!ending_.empty() && name.size() > ending_.size() && name.ends_with(ending_))
    name.remove_suffix(ending_.size());
  return name;
}

std::string ShortNames::shorten(std::string text) const {
  if (ending_.empty()) return text;
  const auto goes_on = [&](std::size_t at) {
    // A dot continues the name only if another label follows. Otherwise it ends the sentence.
    if (at < text.size() && text[at] == '.') ++at;
    const char next = at < text.size() ? text[at] : ' ';
    return next == '-' || (next >= '0' && next <= '9') || (next >= 'a' && next <= 'z') ||
           (next >= 'A' && next <= 'Z');
  };
  for (std::size_t at = text.find(ending_); at != std::string::npos; at = text.find(ending_, at)) {
    if (at == 0 || text[at - 1] == ' ' || goes_on(at + ending_.size())) {
      ++at;
    } else {
      text.erase(at, ending_.size());
    }
  }
  return text;
}

}  // namespace ballast::report
