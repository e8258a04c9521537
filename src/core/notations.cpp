// SPDX-License-Identifier: BSD-2-Clause
#include "core/notations.hpp"

#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"

namespace ballast {

std::optional<double> go_duration_ns(std::string_view text) {
  using Scale = std::pair<std::string_view, double>;
  static constexpr auto kScales = std::to_array<Scale>({{"h", 3600e9},
                                                        {"m", 60e9},
                                                        {"s", 1e9},
                                                        {"ms", 1e6},
                                                        {"us", 1e3},
                                                        {"\u00b5s", 1e3},
                                                        {"\u03bcs", 1e3},
                                                        {"ns", 1}});
  constexpr std::string_view kDecimal = "0123456789.";
  const double sign = text.starts_with('-') ? -1 : 1;
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  if (text == "0") return 0;
  double sum = 0;
  do {
    const std::string_view digits = text.substr(0, text.find_first_not_of(kDecimal));
    text.remove_prefix(digits.size());
    const std::string_view unit = text.substr(0, text.find_first_of(kDecimal));
    text.remove_prefix(unit.size());
    const auto number = parse_number<double>(digits);
    const Scale* scale = find_by(kScales, unit, &Scale::first);
    if (!number || scale == nullptr) return std::nullopt;
    sum += *number * scale->second;
  } while (!text.empty());
  return sum < 0x1p63 ? std::optional(sign * sum) : std::nullopt;
}

std::optional<bool> go_bool(std::string_view text) {
  if (contains(std::array{"1", "t", "T", "true", "True", "TRUE"}, text)) return true;
  if (contains(std::array{"0", "f", "F", "false", "False", "FALSE"}, text)) return false;
  return std::nullopt;
}

std::optional<VersionParts> split_version(std::string_view text) {
  VersionParts version;
  version.has_v = text.starts_with('v');
  if (version.has_v) text.remove_prefix(1);
  const std::string_view dotted = text.substr(0, text.find_first_of("-+_@"));
  version.suffix = text.substr(dotted.size());
  const auto parts = split(dotted, '.');
  version.has_patch = parts.size() == 3;
  if (!version.has_patch && parts.size() != 2) return std::nullopt;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto number = parse_count<int>(parts[i]);
    if (!number) return std::nullopt;
    version.numbers.at(i) = *number;
  }
  return version;
}

ImageName split_image_name(std::string_view image) {
  constexpr std::size_t kNone = std::string_view::npos;
  // A deployer may still substitute the digest, and the gate has a placeholder for it then.
  const auto is_digest = [](std::string_view text) {
    const bool is_hash =
        contains(split("sha256 sha384 sha512", ' '), text.substr(0, text.find(':')));
    return !contains(text, '/') && (is_hash || text.starts_with('$') || has_stand_in(text));
  };

  ImageName name;
  if (const std::size_t at = image.rfind('@'); at != kNone && is_digest(image.substr(at + 1))) {
    name.digest = image.substr(at + 1);
    image = image.substr(0, at);
  }
  // A password can have any character, so it ends only at the last separator.
  if (const std::size_t at = image.rfind('@'); at != kNone) {
    name.credentials = image.substr(0, at + 1);
    image.remove_prefix(at + 1);
  }
  if (const std::size_t last = image.find_last_of(":/"); last != kNone && image[last] == ':') {
    name.tag = image.substr(last + 1);
    image = image.substr(0, last);
  }
  name.repository = image;
  return name;
}

}  // namespace ballast
