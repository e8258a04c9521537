// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/model/version.hpp"
#include "ballast/core/numbers.hpp"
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
  const auto first = text.find('.');
  const auto last = text.rfind('.');
  if (first == last) return std::nullopt;
  const auto major = parse_count<int>(text.substr(0, first));
  const auto minor = parse_count<int>(text.substr(first + 1, last - first - 1));
  const auto patch = parse_count<int>(text.substr(last + 1));
  if (!major || !minor || !patch) return std::nullopt;
  return Version{*major, *minor, *patch, candidate};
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
