// SPDX-License-Identifier: BSD-2-Clause
// The syntax of the cluster tags that declare other tags. Loading and hcheck --doctor both read it.
#pragma once

#include <array>
#include <cassert>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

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
