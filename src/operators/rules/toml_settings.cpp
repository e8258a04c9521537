// SPDX-License-Identifier: BSD-2-Clause
// The TOML configurations of PD, TiKV and TiDB.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "operators/rules/reading.hpp"

namespace ballast::operators::server_settings {

// Matches the nested tables of a PD, TiKV or TiDB configuration with the rows of its server.

namespace {

/// Three spellings of the path to a value.
struct KeyPath {
  std::string written;
  std::string name;     ///< In the letter case of the tables.
  std::string pattern;  ///< Also with `*` for the keys of free-form tables.
};

std::string below(std::string_view path, std::string_view key) {
  return fmt::format("{}{}{}", path, path.empty() ? "" : ".", key);
}

class TableReader {
 public:
  explicit TableReader(Reading& reading) : catalogue_(reading.catalogue), reading_(reading) {}

  void read_entries(const doc::Tree& table, const KeyPath& parent) {
    const bool is_free_form = is_known(below(parent.pattern, "*"));
    for (const auto& [key, value] : table.entries()) {
      // The operator drops null values when it writes the TOML.
      if (value.is_null()) continue;
      // PD and TiDB match the names of fields in any letter case.
      const std::string lower = lower_case(key);
      const bool folds = catalogue_.server() != Server::Tikv && !is_free_form &&
                         is_known(below(parent.pattern, lower));
      const std::string& name = folds ? lower : key;
      const KeyPath path{below(parent.written, key), below(parent.name, name),
                         below(parent.pattern, is_free_form ? "*" : name)};
      if (!is_free_form && key.find('.') != std::string::npos && is_known(path.pattern)) {
        add_fault(below(parent.name, fmt::format("\"{}\"", key)), path, value,
                  {Judgement::Ignored,
                   fmt::format("{} ignores a key that contains a dot; write nested keys",
                               catalogue_.name())});
      } else {
        read_value(value, path);
      }
    }
  }

 private:
  [[nodiscard]] bool is_known(std::string_view pattern) const {
    return catalogue_.find(pattern) != nullptr || catalogue_.has_table(pattern);
  }

  void add_fault(const std::string& name, const KeyPath& path, const doc::Tree& value,
                 Fault fault) {
    reading_.settings[name] = {path.written, value, nullptr, {}, std::move(fault)};
  }

  void read_value(const doc::Tree& value, const KeyPath& path) {
    if (const SettingRow* row = catalogue_.find(path.pattern)) {
      Setting setting{path.written, value, row};
      if (row->type == "[]table") {
        read_list_of_tables(setting, path);
      } else {
        read_toml_value(catalogue_, setting);
      }
      reading_.settings[path.name] = std::move(setting);
    } else if (value.is_map() && (!value.entries().empty() || catalogue_.has_table(path.pattern))) {
      read_entries(value, path);
    } else if (catalogue_.has_table(path.pattern)) {
      // PD and TiDB skip anything but a table where they expect free-form keys.
      const bool skips = catalogue_.server() != Server::Tikv && is_known(below(path.pattern, "*"));
      add_fault(path.name, path, value,
                {skips ? Judgement::Ignored : Judgement::Rejected,
                 fmt::format("{} takes only a table of settings here", catalogue_.name())});
    } else {
      add_fault(path.name, path, value, catalogue_.unknown_name(path.pattern, Judgement::Ignored));
    }
  }

  /// The list is one setting, which gets the worst fault of its items.
  void read_list_of_tables(Setting& setting, const KeyPath& path) const {
    const doc::Tree& list = setting.written;
    if (!list.is_list() || !std::ranges::all_of(list.items(), &doc::Tree::is_map)) {
      setting.fault = {Judgement::Rejected,
                       fmt::format("{} takes only a list of tables", catalogue_.name())};
      return;
    }
    setting.meaning = doc::emit_json(list);
    for (const doc::Tree& item : list.items()) {
      Reading fields{catalogue_};
      TableReader(fields).read_entries(item, {"", "", path.pattern});
      for (const auto& [name, field] : fields.settings) {
        if (field.fault && (!setting.fault || field.fault->judgement == Judgement::Rejected))
          setting.fault = {field.fault->judgement,
                           fmt::format("for {}, {}", name, field.fault->text)};
      }
    }
    if (!setting.fault) apply_row(catalogue_, setting);
  }

  const Catalogue& catalogue_;
  Reading& reading_;
};

}  // namespace

void read_tables(const doc::Tree& tables, Reading& reading) {
  TableReader(reading).read_entries(tables, {});
  for (auto& [name, setting] : reading.settings) {
    if (!setting.meaning || !setting.row->has("alias") || !setting.row->has("deprecated") ||
        reading.find(setting.row->successor) == nullptr)
      continue;
    setting.meaning.reset();
    setting.fault = {Judgement::Ignored, fmt::format("{} overrides it", setting.row->successor)};
  }
}

namespace {

using Kind = doc::Tree::Kind;

bool has_only_label_characters(std::string_view text) {
  return std::ranges::all_of(text, [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           contains(std::string_view("-_./"), c);
  });
}

/// The rule of PD and TiKV for the key of a store label.
bool is_label_key(std::string_view text) {
  if (text.starts_with('$')) text.remove_prefix(1);
  return !text.empty() && has_only_label_characters(text) && trimmed(text, "-_./") == text;
}

bool is_url(std::string_view text) {
  const std::size_t scheme = text.find("://");
  return scheme != 0 && scheme != std::string_view::npos && scheme + 3 < text.size();
}

std::optional<Meaning> integer_meaning(Server server, std::string_view type,
                                       const doc::Tree& value) {
  if (!value.as_int()) return std::nullopt;
  const double number = as_double(*value.as_int());
  // The TOML decoder of PD and TiDB lets a negative number wrap around.
  if (type == "u64" && number < 0 && server != Server::Tikv) return number + 0x1p64;
  return fits_type(type, number) ? std::optional<Meaning>(number) : std::nullopt;
}

std::optional<double> duration_meaning(Server server, const SettingRow& row,
                                       const doc::Tree& value) {
  const bool is_text = value.kind() == Kind::String;
  const bool needs_quotes = row.has("quoted");
  for (const std::string unit : {"ns", "ms", "s", "h"}) {
    if (row.has("bare-" + unit) && parse_number<double>(value.text()) &&
        (needs_quotes ? is_text : value.kind() == Kind::Integer))
      return read_duration(server, value.text() + unit);
  }
  if (!is_text && (needs_quotes || server != Server::Pd)) return std::nullopt;
  return read_duration(server, value.text());
}

/// None if the server cannot decode the value as `type`.
std::optional<Meaning> scalar_meaning(Server server, const SettingRow& row, std::string_view type,
                                      const doc::Tree& value) {
  const std::string& text = value.text();
  const bool is_text = value.kind() == Kind::String;
  const auto text_if = [&](bool is_valid) {
    return is_valid ? std::optional<Meaning>(text) : std::nullopt;
  };
  if (type == "any") return doc::emit_json(value);
  if (!value.is_scalar()) return std::nullopt;
  if (const auto word = is_text ? allowed_word(row, text) : std::nullopt) return *word;
  if (type == "string") return text_if(is_text);
  if (type == "word") return std::nullopt;
  if (type == "label") return text_if(is_text && is_label_key(text));
  if (type == "label-value") return text_if(is_text && has_only_label_characters(text));
  if (type == "url") return text_if(is_text && is_url(text));
  if (type == "bool") return text_if(value.kind() == Kind::Bool);
  if (type == "float")
    return value.kind() == Kind::Integer && row.has("needs-point") ? std::nullopt
                                                                   : value.as_double();
  if (type == "size" && is_text && row.has("percent") && text.ends_with('%')) return text;
  // PD converts any scalar to text first, whereas TiKV takes only bytes without quotes.
  if (type == "size")
    return is_text || server == Server::Pd || value.as_int() >= 0 ? read_size(server, text)
                                                                  : std::nullopt;
  if (type == "duration") return duration_meaning(server, row, value);
  return integer_meaning(server, type, value);
}

std::string type_words(const SettingRow& row, std::string_view type) {
  static const std::map<std::string_view, std::string_view> kWords = {
      {"string", "a string"},
      {"word", ""},
      {"label", "a label key of letters, digits and -_./"},
      {"label-value", "a string of letters, digits and -_./"},
      {"url", "a URL with its scheme"},
      {"bool", "true or false"},
      {"float", "a number"},
      {"size", "a size such as \"512MiB\""},
      {"duration", "a duration such as \"1h30m\""},
      {"i64", "a whole number"},
      {"u64", "a whole number that is not negative"}};
  std::string words(lookup(kWords, type, ""));
  if (!kWords.contains(type)) {
    words = fmt::format("a whole number that fits in {} bits{}", type.substr(1),
                        type.starts_with('u') ? " and is not negative" : "");
  }
  if (row.has("needs-point")) words += " with a decimal point";
  const auto others = allowed_words(row);
  if (others.empty() || others.front() == "true") return words;
  const std::string choice = "one of " + join(others, ", ");
  return words.empty() || type == "string" ? choice : fmt::format("{}, or {}", words, choice);
}

/// "; write VALUE" if the value is only quoted wrongly, or lacks a decimal point or its brackets.
std::string spelling_advice(Server server, const SettingRow& row, const doc::Tree& value) {
  if (!value.is_scalar()) return "";
  const bool is_list = row.type.starts_with("[]");
  const std::string& text = value.text();
  std::vector candidates{doc::Tree::string(text)};
  if (text == "true" || text == "false") candidates.push_back(doc::Tree::boolean(text == "true"));
  if (const auto number = parse_number<double>(text); number && std::abs(*number) < 0x1p63) {
    if (*number == std::floor(*number))
      candidates.push_back(doc::Tree::integer(static_cast<std::int64_t>(*number)));
    candidates.push_back(doc::Tree::floating(fmt::format("{:#}", *number)));
  }
  for (const doc::Tree& candidate : candidates) {
    if (!scalar_meaning(server, row, row.type.substr(is_list ? 2 : 0), candidate)) continue;
    if (candidate.as_string() && !is_quotable(text))
      return is_list ? "; put the value in a list" : "; put the value in quotes";
    return "; write " + doc::emit_json(is_list ? doc::Tree::list({candidate}) : candidate);
  }
  return "";
}

}  // namespace

void read_toml_value(const Catalogue& catalogue, Setting& setting) {
  const SettingRow& row = *setting.row;
  const doc::Tree& value = setting.written;
  const Server server = catalogue.server();
  const bool is_list = row.type.starts_with("[]");
  const std::string_view type = row.type.substr(is_list ? 2 : 0);
  if (type == "label-value" && !is_label_key(setting.name.substr(row.name.find('*')))) {
    setting.fault = {Judgement::Rejected,
                     fmt::format("{} takes only {} that starts and ends with a letter or digit",
                                 catalogue.name(), type_words(row, "label"))};
    return;
  }
  // TiKV has one compression method for each level of RocksDB.
  const bool needs_seven = row.has("seven-items");
  if (!is_list) {
    setting.meaning = scalar_meaning(server, row, type, value);
  } else if (value.is_list() && (!needs_seven || value.items().size() == 7) &&
             std::ranges::all_of(value.items(), [&](const doc::Tree& item) {
               return scalar_meaning(server, row, type, item).has_value();
             })) {
    setting.meaning = "[" + joined(value.items(), ",", doc::emit_json) + "]";
  }
  if (setting.meaning) return apply_row(catalogue, setting);
  const std::string_view list =
      needs_seven ? "a list of 7 items, each " : "a list in which each item is ";
  setting.fault = {
      Judgement::Rejected,
      fmt::format("{} takes only {}{}{}", catalogue.name(), is_list ? list : "",
                  type_words(row, type), needs_seven ? "" : spelling_advice(server, row, value))};
}

}  // namespace ballast::operators::server_settings
