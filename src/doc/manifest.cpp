// SPDX-License-Identifier: BSD-2-Clause
// YAML and JSON as kubectl and Helm read them.
#include "doc/manifest.hpp"

#include <fmt/format.h>
#include <yaml-cpp/binary.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/result.hpp"
#include "core/terminal_text.hpp"
#include "doc/reader.hpp"
#include "doc/tree.hpp"
#include "doc/yaml_reader.hpp"

namespace ballast::doc {
namespace {

/// kubectl converts a manifest to JSON, which has one spelling for each number and no infinity.
Status respell_numbers(Tree& node, const FileName& file) {
  if (node.is_list()) {
    for (Tree& item : node.items()) {
      if (Status status = respell_numbers(item, file); !status) return status;
    }
  } else if (node.is_map()) {
    for (auto& entry : node.entries()) {
      if (Status status = respell_numbers(entry.second, file); !status) return status;
    }
  }
  const auto value = node.kind() == Tree::Kind::Float ? node.as_double() : std::nullopt;
  if (!value) return {};
  if (!std::isfinite(*value)) {
    return fail(quoted(node.text()) + ": expected a finite number, or a string in quotes",
                node.place());
  }
  const double size = std::abs(*value);
  Tree number;
  if (std::trunc(size) == size && size < 0x1p63) {
    number = Tree::integer(static_cast<std::int64_t>(*value));
  } else {
    number =
        Tree::floating(size < 1e-6 || size >= 0x1p63 ? fmt::format("{}", *value) : plain(*value));
  }
  number.set_origin(file, position_of(node.place()), position_of(node.key_place()));
  node = std::move(number);
  return {};
}

bool has_object(const std::vector<Tree>& documents) {
  return std::ranges::any_of(documents,
                             [](const Tree& one) { return one.find("kind") != nullptr; });
}

/// kubectl splits a file at each "---" before it parses the parts.
Status check_separators(const Source& source) {
  const std::string_view text = source.text();
  bool has_content = false;
  for (std::size_t start = 0; start < text.size();) {
    const std::string_view line = text.substr(start, text.find('\n', start) - start);
    const bool is_separator = line.starts_with("---");
    const std::size_t first = line.find_first_not_of(" \t\r", is_separator ? 3 : 0);
    const bool is_blank = first == std::string_view::npos || line[first] == '#';
    if (is_separator && !is_blank)
      return fail(source.error_at(start, "kubectl accepts only a comment after ---"));
    if (line.starts_with('%') && !has_content)
      return fail(source.error_at(start, "kubectl accepts no YAML directive; remove this line"));
    has_content = !is_separator && (has_content || !is_blank);
    start += line.size() + 1;
  }
  return {};
}

Result<std::vector<Tree>> parse_either_format(std::string_view text, const std::string& file,
                                              std::vector<CodedText>* repeats) {
  if (!is_json_text(text)) return read_yaml(text, file, Dialect::Kubectl, repeats);
  auto json = parse_json(text, file);
  if (json || is_limit_error(json.error())) return json;
  // kubectl tries YAML next. The output of other programs, which has no kind, must be valid JSON.
  auto yaml = read_yaml(text, file, Dialect::Kubectl, repeats);
  return yaml && (has_object(*yaml) || is_duplicate_key(json.error())) ? yaml : json;
}

}  // namespace

Result<std::vector<Tree>> parse_manifests(std::string_view text, const std::string& file,
                                          std::vector<CodedText>* repeats) {
  auto documents = parse_either_format(text, file, repeats);
  if (!documents) return documents;
  const Source source(text, file);
  if (has_object(*documents)) {
    if (const Status status = check_separators(source); !status) return fail(status.error());
  }
  for (Tree& document : *documents) {
    if (const Status status = respell_numbers(document, source.file()); !status)
      return fail(status.error());
  }
  return documents;
}

Result<std::vector<Tree>> parse_yaml_as_strings(std::string_view text, const std::string& file) {
  return read_yaml(text, file, Dialect::Strings);
}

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

std::string flow_text(const Tree& value) {
  if (value.is_list()) return "[" + joined(value.items(), ", ", flow_text) + "]";
  if (!value.is_map()) return emit_json(value);
  return "{" +
         joined(value.entries(), ", ",
                [](const auto& one) { return one.first + ": " + flow_text(one.second); }) +
         "}";
}

}  // namespace ballast::doc
