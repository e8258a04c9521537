// SPDX-License-Identifier: BSD-2-Clause
// Finding nodes, instances, groups and storage units.
#include "ganeti/model/lookup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <unordered_map>

#include "core/strings.hpp"

namespace ballast::ganeti {
namespace {

template <class Named>
std::optional<std::string> find_duplicate(const std::vector<Named>& all, std::string_view kind,
                                          const std::vector<std::size_t>& lines) {
  std::unordered_map<std::string_view, std::size_t> first;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto [place, is_first] = first.emplace(all[i].name, i);
    if (is_first) continue;
    const bool has_lines = lines.size() == all.size();
    const auto where = [&](std::size_t index) { return has_lines ? lines[index] : index + 1; };
    return fmt::format("two {}s are named {}, {} {} and {}", kind, all[i].name,
                       has_lines ? "on lines" : "entries", where(place->second), where(i));
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> duplicate_name(const Snapshot& snapshot) {
  if (auto node = find_duplicate(snapshot.cluster.nodes, "node", snapshot.node_lines)) return node;
  return find_duplicate(snapshot.cluster.instances, "instance", snapshot.instance_lines);
}

bool is_name(std::string_view pattern, std::string_view name) {
  if (matches_glob(pattern, name)) return true;
  for (std::size_t dot = name.find('.'); dot != std::string_view::npos;
       dot = name.find('.', dot + 1)) {
    if (matches_glob(pattern, name.substr(0, dot))) return true;
  }
  return false;
}

bool is_named(std::string_view pattern, std::string_view name,
              const std::vector<std::string>& tags) {
  constexpr std::string_view kTagPattern = "tag:";
  if (!pattern.starts_with(kTagPattern)) return is_name(pattern, name);
  pattern.remove_prefix(kTagPattern.size());
  return std::ranges::any_of(tags,
                             [&](const std::string& tag) { return matches_glob(pattern, tag); });
}

}  // namespace ballast::ganeti
