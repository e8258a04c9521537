// SPDX-License-Identifier: BSD-2-Clause
// Matches the nested tables of a PD, TiKV or TiDB configuration with the rows of its server.
#include <fmt/format.h>

#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "toml_values.hpp"

namespace ballast::operators::server_settings {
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

}  // namespace ballast::operators::server_settings
