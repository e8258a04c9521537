// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl_scalars.hpp"

#include <fmt/format.h>
#include <yaml-cpp/binary.h>

#include <array>
#include <charconv>
#include <cmath>

#include "ballast/core/contains.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/utf8.hpp"
#include "reader.hpp"
#include "yaml_checks.hpp"

namespace ballast::doc {
namespace {

constexpr auto kYesWords =
    std::to_array<std::string_view>({"y", "Y", "yes", "Yes", "YES", "on", "On", "ON"});
constexpr auto kNoWords =
    std::to_array<std::string_view>({"n", "N", "no", "No", "NO", "off", "Off", "OFF"});

/// An integer literal of Go that fits in 64 bits.
std::optional<Tree> go_integer(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  const bool has_sign = is_negative || text.starts_with('+');
  if (has_sign) text.remove_prefix(1);
  int base = 10;
  if (text.size() > 1 && text[0] == '0') {
    constexpr std::array kBases{16, 16, 8, 8, 2, 2};
    const std::size_t prefix = std::string_view("xXoObB").find(text[1]);
    base = prefix < kBases.size() ? kBases[prefix] : 8;
    text.remove_prefix(prefix < kBases.size() ? 2 : 1);
  }
  std::uint64_t value = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value, base);
  constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63;
  const bool overflows = has_sign && value > (is_negative ? kSignBit : kSignBit - 1);
  if (error != std::errc{} || stop != end || overflows) return std::nullopt;
  return Tree::integer(fmt::format("{}{}", is_negative && value != 0 ? "-" : "", value));
}

Result<Tree> decode_binary(const std::string& text) {
  const std::vector<unsigned char> bytes = YAML::DecodeBase64(text);
  std::string decoded(bytes.begin(), bytes.end());
  if (decoded.empty() != text.empty() || first_invalid_utf8(decoded) != std::string::npos)
    return fail("expected UTF-8 text in base64 after the tag !!binary");
  return Tree::string(std::move(decoded));
}

}  // namespace

Tree kubectl_plain(const std::string& text) {
  const std::string_view first = std::string_view(text).substr(0, 1);
  if (first.find_first_of("yYnNoO") == 0 && (contains(kYesWords, text) || contains(kNoWords, text)))
    return Tree::boolean(contains(kYesWords, text));
  const bool may_be_number = first.find_first_of("+-.0123456789") == 0;
  if (!may_be_number) return resolve_plain(text);
  std::string digits = text;
  if (!text.starts_with("._")) std::erase(digits, '_');
  if (auto integer = go_integer(digits)) return std::move(*integer);
  // Floats remain, and decimal integers such as 09. Unlike kubectl, we keep all digits of one that
  // exceeds 64 bits, so that the error about its range can show it.
  if (digits.find_first_of("xo") != std::string::npos) return Tree::string(text);
  const Tree number = resolve_plain(std::move(digits));
  return number.as_double() ? number : Tree::string(text);
}

Result<Tree> kubectl_tagged(const std::string& tag, const std::string& text) {
  using Kind = Tree::Kind;
  if (tag == "?") return kubectl_plain(text);
  const std::string name = tag.starts_with(kCoreTag) ? tag.substr(kCoreTag.size()) : "";
  if (name == "binary") return decode_binary(text);
  Tree node = kubectl_plain(text);
  if (name == "float" && node.kind() == Kind::Integer) return Tree::floating(node.text());
  constexpr auto kTyped = std::to_array<std::pair<std::string_view, Kind>>(
      {{"null", Kind::Null}, {"bool", Kind::Bool}, {"int", Kind::Integer}, {"float", Kind::Float}});
  for (const auto& [typed, kind] : kTyped) {
    if (name != typed) continue;
    if (node.kind() == kind) return node;
    return fail(fmt::format("the value does not match the tag !!{}", name));
  }
  return Tree::string(text);
}

std::string kubectl_key(const Tree& scalar) {
  const auto value = scalar.kind() == Tree::Kind::Float ? scalar.as_double() : std::nullopt;
  if (!value || !std::isfinite(*value)) return scalar.text();
  std::array<char, 32> buffer{};
  const auto written = std::to_chars(buffer.data(), buffer.data() + buffer.size(),
                                     static_cast<float>(*value), std::chars_format::general);
  return {buffer.data(), written.ptr};
}

}  // namespace ballast::doc
