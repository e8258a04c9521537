// SPDX-License-Identifier: BSD-2-Clause
// The syntax of tags, and their conflicts.
#pragma once

#include <algorithm>
#include <array>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ganeti/model/node.hpp"

namespace ballast::ganeti {

// How many there are of each key: what nodes count of tags and of rules.

/// Counters are sorted by key.
template <class Key>
using Counters = std::vector<std::pair<Key, std::int64_t>>;

template <class Key>
auto counter_place(Counters<Key>& counters, const Key& key) {
  return std::lower_bound(
      counters.begin(), counters.end(), key,
      [](const auto& entry, const Key& wanted) { return entry.first < wanted; });
}

/// All keys at once, in time n log n of both: an instance may have very many tags.
template <class Key>
void count_up(Counters<Key>& counters, const std::vector<Key>& keys) {
  const auto known = static_cast<std::ptrdiff_t>(counters.size());
  const auto by_key = [](const auto& one, const auto& other) { return one.first < other.first; };
  std::vector<Key> added;
  for (const Key& key : keys) {
    const auto place = counter_place(counters, key);
    if (place != counters.end() && place->first == key) {
      ++place->second;
    } else {
      added.push_back(key);
    }
  }
  if (added.empty()) return;
  std::sort(added.begin(), added.end());
  for (const Key& key : added) {
    if (static_cast<std::ptrdiff_t>(counters.size()) > known && counters.back().first == key) {
      ++counters.back().second;
    } else {
      counters.emplace_back(key, 1);
    }
  }
  std::inplace_merge(counters.begin(), counters.begin() + known, counters.end(), by_key);
}

/// An entry goes when its count would reach zero; one that is not there is no error.
template <class Key>
void count_down(Counters<Key>& counters, const std::vector<Key>& keys) {
  bool some_go = false;
  for (const Key& key : keys) {
    const auto place = counter_place(counters, key);
    if (place == counters.end() || place->first != key || place->second == 0) continue;
    some_go = --place->second <= 0 || some_go;
  }
  if (some_go) std::erase_if(counters, [](const auto& entry) { return entry.second <= 0; });
}

// Conflicts of exclusion tags: of the instances with one tag in one place, each beyond the first. A
// place is a node, or all nodes with one location tag.

constexpr std::int64_t conflicts_of(std::int64_t times) { return times > 1 ? times - 1 : 0; }

/// What `by` more instances (below 0: less) change where there are `times`.
constexpr std::int64_t conflict_change(std::int64_t times, std::int64_t by) {
  return conflicts_of(std::max<std::int64_t>(0, times + by)) - conflicts_of(times);
}

/// How many of the node's primaries, forthcoming ones included, have the tag.
std::int64_t primaries_with(const NodeState& state, TagId tag);

}  // namespace ballast::ganeti

// The syntax of the cluster tags that declare other tags. Loading and hcheck --doctor both read it.

namespace ballast::ganeti::cluster_tags {

/// A cluster tag that starts with `prefix` gives a meaning to the tags that the rest of it names.
struct Declaration {
  std::string_view prefix;
  bool is_for_nodes;  ///< the declared tags are on nodes; otherwise they are on instances

  /// How the declared tags begin. As in htools, only a node tag must continue with a colon.
  [[nodiscard]] std::string declared_by(std::string_view tag) const {
    assert(tag.starts_with(prefix));
    return std::string(tag.substr(prefix.size())) + (is_for_nodes ? ":" : "");
  }
  /// The cluster tag that declares the tags `name`:VALUE.
  [[nodiscard]] std::string tag_for(std::string_view name) const {
    return std::string(prefix).append(name);
  }
};

inline constexpr Declaration kExclusion{"htools:iextags:", false};
inline constexpr Declaration kDesiredLocation{"htools:desiredlocation:", false};
inline constexpr Declaration kLocation{"htools:nlocation:", true};
inline constexpr Declaration kMigration{"htools:migration:", true};
inline constexpr std::array kDeclarations{&kExclusion, &kDesiredLocation, &kLocation, &kMigration};
inline constexpr std::string_view kAllowMigration = "htools:allowmigration:";

/// Returns null if the tag is not a declaration.
inline const Declaration* declaration_of(std::string_view tag) {
  for (const Declaration* declaration : kDeclarations) {
    if (tag.starts_with(declaration->prefix)) return declaration;
  }
  return nullptr;
}

/// FROM and TO of htools:allowmigration:FROM::TO. The tag must have exactly one "::".
inline std::optional<std::pair<std::string, std::string>> allowed_migration(std::string_view tag) {
  if (!tag.starts_with(kAllowMigration)) return std::nullopt;
  tag.remove_prefix(kAllowMigration.size());
  const std::size_t at = tag.find("::");
  if (at == std::string_view::npos || tag.find("::", at + 2) != std::string_view::npos)
    return std::nullopt;
  return std::pair(std::string(tag.substr(0, at)), std::string(tag.substr(at + 2)));
}

}  // namespace ballast::ganeti::cluster_tags
