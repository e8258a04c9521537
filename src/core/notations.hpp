// SPDX-License-Identifier: BSD-2-Clause
// Parsers for Go's durations and booleans, versions, hosts and the names of container images.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace ballast {

/// Accepts what Go's time.ParseDuration accepts, such as "1h30m", "-1.5s" and "0".
std::optional<double> go_duration_ns(std::string_view text);

/// Accepts what Go's strconv.ParseBool accepts.
std::optional<bool> go_bool(std::string_view text);

/// A version such as "v1.7.0-alpha.1". Each product has its own rules for the optional parts.
struct VersionParts {
  bool has_v = false;
  std::array<int, 3> numbers{};  ///< major, minor and patch; a missing patch is 0
  bool has_patch = false;
  std::string_view suffix;  ///< empty, or the rest of the text from one of "-+_@"
};

/// Returns nothing unless the text has two or three numbers.
std::optional<VersionParts> split_version(std::string_view text);

/// A host without the brackets in which an address shows an IPv6 host.
inline std::string_view without_brackets(std::string_view host) {
  const bool has_brackets = host.starts_with('[') && host.ends_with(']');
  return has_brackets ? host.substr(1, host.size() - 2) : host;
}

/// The parts of [CREDENTIALS@]REPOSITORY[:TAG][@DIGEST]. They point into the text.
struct ImageName {
  std::string_view repository;  ///< with the registry and its port
  std::optional<std::string_view> tag;
  std::string_view digest;
  /// USER:PASSWORD@, with its last character. No runtime accepts it, but people try it.
  std::string_view credentials;

  /// All that precedes the tag.
  [[nodiscard]] std::string untagged() const { return std::string(credentials).append(repository); }
};

ImageName split_image_name(std::string_view image);

}  // namespace ballast
