// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/model/identity.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/fdb/model/address.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace ballast::fdb {

std::optional<GroupId> parse_group_id(std::string_view text) {
  const auto last = text.rfind('-');
  if (last == std::string_view::npos) return std::nullopt;
  const auto number = parse_count<int>(text.substr(last + 1));
  const auto front = text.substr(0, last);
  if (!number || front.empty() || !consists_of(front, "_-")) return std::nullopt;
  const auto hyphen = front.rfind('-');
  if (hyphen == std::string_view::npos) return GroupId{"", std::string(front), *number};
  return GroupId{std::string(front.substr(0, hyphen)), std::string(front.substr(hyphen + 1)),
                 *number};
}

std::optional<ProcessClass> class_of_id(std::string_view id) {
  const auto parsed = parse_group_id(id);
  return parsed ? parse_process_class(parsed->class_name) : std::nullopt;
}

std::string group_id(std::string_view prefix, ProcessClass c, int number) {
  return fmt::format("{}{}{}-{}", prefix, prefix.empty() ? "" : "-", name(c), number);
}

std::string group_of_process_id(std::string_view process_id) {
  const auto last = process_id.rfind('-');
  if (last == std::string_view::npos) return std::string(process_id);
  const auto front = process_id.substr(0, last);
  const auto number = parse_count<int>(process_id.substr(last + 1));
  if (number && parse_group_id(front)) return std::string(front);
  return std::string(process_id);
}

std::string pod_name(std::string_view cluster, ProcessClass c, int number) {
  std::string text(name(c));
  std::replace(text.begin(), text.end(), '_', '-');
  return std::string(cluster) + "-" + text + "-" + std::to_string(number);
}

}  // namespace ballast::fdb
