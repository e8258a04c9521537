// SPDX-License-Identifier: BSD-2-Clause
#include "repository/secrets.hpp"

#include <fmt/format.h>
#include <yaml-cpp/binary.h>

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/sha256.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "repository/checkout.hpp"
#include "repository/text.hpp"

namespace ballast::repo {
namespace {

/// A shorter text can equal a secret by chance.
constexpr std::size_t kLeastBytes = 8;

struct Spelling {
  std::string_view start;
  char end;  ///< 0 if the placeholder ends with its first number
};

constexpr auto kPlaceholders = std::to_array<Spelling>(
    {{kStandIn, 0}, {kUnknownValue, 0}, {"${", '}'}, {"ENC[", ']'}, {"<path:", '>'}});

constexpr std::string_view kWordEnds = " \t\r\n\"'=,:[]{}*&!\\";

/// The lines of each value of the key in YAML or JSON, found by their indentation.
std::string blocks_of(std::string_view text, const std::string& key) {
  std::string blocks;
  std::size_t depth = std::string::npos;
  for (const std::string_view line : split(text, '\n')) {
    const std::size_t indent = line.find_first_not_of("- ");
    const std::size_t start = std::min(line.find(key + ":"), line.find(key + "\":"));
    if (indent <= depth) depth = std::string::npos;
    if (depth != std::string::npos) {
      blocks.append(line) += '\n';
    } else if (start != std::string::npos && has_name(line, key)) {
      depth = indent;
      blocks.append(line.substr(start + key.size())) += '\n';
    }
  }
  return blocks;
}

std::string secret_text_in(const std::map<std::string, std::string>& files) {
  std::string secrets;
  std::string generators;
  for (const auto& [path, text] : files) {
    if (has_name(text, "Secret"))
      secrets += blocks_of(text, "data") + blocks_of(text, "stringData");
    generators += has_text(text, "SecretGenerator") ? text : blocks_of(text, "secretGenerator");
  }

  secrets += blocks_of(generators, "literals");
  for (const auto& [path, text] : files) {
    if (!path.empty() && has_name(generators, name_of(path))) secrets += text + "\n";
  }
  // The expression of a template is not a value, and its error must be able to name it.
  return joined(split(secrets, '\n'), "\n",
                [](auto line) { return line.substr(0, line.find("{{")); });
}

}  // namespace

std::string_view first_placeholder(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789";
  for (; !text.empty(); text.remove_prefix(1)) {
    for (const auto& [start, end] : kPlaceholders) {
      if (!text.starts_with(start)) continue;
      if (end == 0)
        return text.substr(0, text.find_first_not_of(kDigits, text.find_first_of(kDigits)));
      return text.substr(0, std::min(text.find(end), text.size()) + 1);
    }
  }
  return {};
}

std::string with_valid_names(std::string_view text) {
  std::string result;
  for (auto next = first_placeholder(text); !next.empty(); next = first_placeholder(text)) {
    const std::size_t at = text.find(next);
    result += text.substr(0, at);
    result += next.starts_with(kStandIn)
                  ? std::string(next)
                  : fmt::format("{}{}", kUnknownValue,
                                std::stoul(sha256_hex(next).substr(0, 6), nullptr, 16));
    text.remove_prefix(at + next.size());
  }
  return result.append(text);
}

std::string Secrets::hidden(const std::string& value) {
  if (is_plain_value(value)) return value;
  const std::size_t number = numbers_.try_emplace(value, numbers_.size() + 1).first->second;
  // Several lines are usually a configuration file, and a comment is valid in most of them.
  if (has_text(value, "\n")) return fmt::format("# {}{}\n", kStandIn, number);
  return fmt::format("{}{}", kStandIn, number);
}

doc::Tree Secrets::hidden(doc::Tree values) {
  if (values.is_map()) {
    for (auto& entry : values.entries()) entry.second = hidden(std::move(entry.second));
  } else if (values.is_list()) {
    for (doc::Tree& item : values.items()) item = hidden(std::move(item));
  } else if (!is_plain_value(values.text())) {
    return doc::Tree::string(hidden(values.text()));
  }
  return values;
}

void Secrets::add_secret(const doc::Tree& secret) {
  const auto add = [&](const std::string& value) {
    if (value.size() >= kLeastBytes && !has_placeholder(value)) values_.insert(value);
  };
  for (const auto& [key, value] : doc::entries_of(secret.find("stringData"))) add(value.text());
  for (const auto& [key, value] : doc::entries_of(secret.find("data"))) {
    const auto bytes = YAML::DecodeBase64(value.text());
    add(value.text());
    add({bytes.begin(), bytes.end()});
  }
}

bool Secrets::hide_copies(doc::Tree& node, const std::string& path) {
  bool has_copy = false;
  if (node.is_map()) {
    for (auto& [key, value] : node.entries()) has_copy |= hide_copies(value, path + "." + key);
  } else if (node.is_list()) {
    for (doc::Tree& item : node.items()) has_copy |= hide_copies(item, path + "[]");
  }

  // Elsewhere, a Secret more likely repeats a name or a label of the database.
  if (!node.as_string() ||
      !has_any(path, "env[].value .config .args .command Parameters nnotations."))
    return has_copy;
  for (const std::string& whole : values_) {
    // A replacement with a delimiter copies only a part.
    const bool is_part = node.text().size() >= kLeastBytes && has_name(whole, node.text());
    const std::string value = is_part ? node.text() : whole;
    if (!has_name(node.text(), value) || is_typed_value(path, node.text())) continue;
    node = doc::Tree::string(replaced_all(node.text(), value, hidden(value)), node.place());
    has_copy = true;
  }
  return has_copy;
}

std::string without_secret_words(std::string_view message,
                                 const std::map<std::string, std::string>& files) {
  const std::string secrets = secret_text_in(files);
  std::string result;
  while (!message.empty()) {
    const std::size_t end = message.find_first_of(kWordEnds);
    const std::string_view word = message.substr(0, std::max<std::size_t>(end, 1));
    const bool is_secret = word.size() > 2 && !is_plain_value(word) && has_name(secrets, word);
    result += is_secret ? "(not shown)" : word;
    message.remove_prefix(word.size());
  }
  return result;
}

std::string without_passwords(std::string text) {
  // A token can stand in the place of the user, so that is removed too.
  for (std::size_t at = text.find("://"); at != std::string::npos; at = text.find("://", at)) {
    at += 3;
    const std::string_view rest = std::string_view(text).substr(at);
    text.erase(at, rest.substr(0, rest.find_first_of("/ \n")).rfind('@') + 1);
  }
  return text;
}

}  // namespace ballast::repo
