// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/model/version.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/fdb/model/release.hpp"

#include <cstddef>

namespace ballast::fdb {

std::optional<Version> parse_version(std::string_view text) {
  int candidate = 0;
  if (const auto suffix = text.find("-rc"); suffix != std::string_view::npos) {
    candidate = parse_count<int>(text.substr(suffix + 3)).value_or(0);
    if (candidate == 0) return std::nullopt;
    text = text.substr(0, suffix);
  }
  const auto parts = mapped(split(text, '.'), parse_count<int>);
  if (parts.size() != 3 || contains(parts, std::nullopt)) return std::nullopt;
  return Version{*parts[0], *parts[1], *parts[2], candidate};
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
