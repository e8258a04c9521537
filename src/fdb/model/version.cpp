// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/model/version.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/fdb/model/release.hpp"

#include <array>
#include <charconv>
#include <cstddef>

namespace ballast::fdb {

std::optional<Version> parse_version(std::string_view text) {
  int candidate = 0;
  if (const auto suffix = text.find("-rc"); suffix != std::string_view::npos) {
    candidate = parse_count<int>(text.substr(suffix + 3)).value_or(0);
    if (candidate == 0) return std::nullopt;
    text = text.substr(0, suffix);
  }
  std::array<int, 3> parts{};
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto dot = i < 2 ? text.find('.') : text.size();
    if (dot == std::string_view::npos || dot == 0) return std::nullopt;
    const char* const stop = text.data() + dot;
    const auto [end, error] = std::from_chars(text.data(), stop, parts[i]);
    if (error != std::errc() || end != stop || parts[i] < 0) return std::nullopt;
    text.remove_prefix(i < 2 ? dot + 1 : dot);
  }
  return Version{parts[0], parts[1], parts[2], candidate};
}

std::string to_string(const Version& version) {
  return std::to_string(version.major) + "." + std::to_string(version.minor) + "." +
         std::to_string(version.patch) +
         (version.release_candidate > 0 ? "-rc" + std::to_string(version.release_candidate) : "");
}

bool is_protocol_compatible(const Version& a, const Version& b) {
  return a.major == b.major && a.minor == b.minor;
}

bool supports_locality_exclusion(const Version& running) {
  return release_of(running).excludes_by_locality;
}

bool reports_recovery_age(const Version& running) {
  return release_of(running).reports_recovery_age;
}

}  // namespace ballast::fdb
