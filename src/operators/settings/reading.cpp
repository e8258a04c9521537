// SPDX-License-Identifier: BSD-2-Clause
#include "reading.hpp"

#include <fmt/format.h>

#include <cassert>
#include <cmath>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "quantities.hpp"

namespace ballast::operators::server_settings {
namespace {

struct ComparisonRow {
  std::string_view sign;
  std::string_view words;
  bool if_less;
  bool if_equal;
  bool if_greater;
};

constexpr auto kComparisonRows = std::to_array<ComparisonRow>({
    {"=", "equal to", false, true, false},
    {"!=", "other than", true, false, true},
    {"<", "less than", true, false, false},
    {"<=", "at most", true, true, false},
    {">", "greater than", false, false, true},
    {">=", "at least", false, true, true},
});

const ComparisonRow& comparison_row(std::string_view sign) {
  const ComparisonRow* row = find_by(kComparisonRows, sign, &ComparisonRow::sign);
  assert(row != nullptr);
  return *row;
}

/// The comparison at the start of a term of the column `allowed`; empty for a list of words.
std::string_view sign_of(std::string_view term) {
  return term.substr(0, term.find_first_not_of("<>=!"));
}

/// What the row requires and the value is not, such as "at least 1"; empty if the value is allowed.
std::string unmet_bound(Server server, const SettingRow& row, double value) {
  for (const std::string_view term : split(row.allowed, ' ')) {
    const std::string_view sign = sign_of(term);
    const std::string_view bound = term.substr(sign.size());
    if (!sign.empty() && !holds(value, sign, meaning_of(server, row.type, bound).value()))
      return fmt::format("a value {}{} {}", sign.ends_with('=') && sign != "!=" ? "of " : "",
                         comparison_words(sign), bound);
  }
  return "";
}

}  // namespace

const Setting* Reading::find(std::string_view name) const {
  const auto found = settings.find(name);
  return found == settings.end() ? nullptr : &found->second;
}

const Setting* Reading::source_of(std::string_view name) const {
  if (const Setting* setting = find(name)) return setting;
  for (const SettingRow& row : setting_rows(catalogue.server())) {
    const Setting* older = row.successor == name && row.has("alias") ? find(row.name) : nullptr;
    if (older != nullptr && older->row == &row && older->meaning) return older;
  }
  return nullptr;
}

std::optional<Meaning> Reading::effective(std::string_view name) const {
  if (const Setting* setting = source_of(name)) {
    if (setting->meaning) return setting->meaning;
    if (setting->fault && setting->fault->judgement != Judgement::Ignored) return std::nullopt;
  }
  const SettingRow* row = catalogue.find(name);
  if (row == nullptr || !catalogue.doubt().empty()) return std::nullopt;
  return meaning_of(catalogue.server(), row->type, row->fallback);
}

Reading read_configuration(const Configuration& configuration) {
  Reading reading{Catalogue(configuration.server, configuration.version)};
  (configuration.server == Server::Fdbserver ? read_parameters : read_tables)(
      configuration.settings, reading);
  return reading;
}

std::optional<Meaning> meaning_of(Server server, std::string_view type, std::string_view cell) {
  if (cell.empty() || cell.starts_with('~')) return std::nullopt;
  std::optional<double> number;
  if (type == "size") {
    number = read_size(server, cell);
  } else if (type == "duration") {
    number = read_duration(server, cell);
  } else if (type != "string") {
    number = parse_number<double>(cell);
  }
  return number ? Meaning(*number) : std::string(cell == "\"\"" ? "" : cell);
}

bool holds(const Meaning& left, std::string_view comparison, const Meaning& right) {
  const ComparisonRow& row = comparison_row(comparison);
  if (left == right) return row.if_equal;
  return left < right ? row.if_less : row.if_greater;
}

std::string_view comparison_words(std::string_view comparison) {
  return comparison_row(comparison).words;
}

std::vector<std::string> allowed_words(const SettingRow& row) {
  const auto terms = split(row.allowed, ' ');
  if (terms.empty() || !sign_of(terms.back()).empty()) return {};
  return mapped(split(terms.back(), '|'), [](std::string_view word) { return std::string(word); });
}

std::optional<std::string> allowed_word(const SettingRow& row, std::string_view text) {
  if (text.empty()) text = "\"\"";
  for (const std::string& word : allowed_words(row)) {
    if (word == text || (row.has("any-case") && lower_case(word) == lower_case(text)))
      return word == "\"\"" ? "" : word;
  }
  return std::nullopt;
}

bool fits_type(std::string_view type, double number) {
  const int bits = parse_number<int>(type.substr(1)).value();
  if (type.starts_with('u')) return number >= 0 && number < std::ldexp(1, bits);
  // A double rounds the largest 64-bit integers up to the limit.
  return bits == 64 || (number >= -std::ldexp(1, bits - 1) && number < std::ldexp(1, bits - 1));
}

void apply_row(const Catalogue& catalogue, Setting& setting) {
  const SettingRow& row = *setting.row;
  const auto fail = [&](Judgement judgement, std::string text) {
    setting.meaning.reset();
    setting.fault = {judgement, std::move(text)};
  };
  if (row.role == "none" || row.role == "fatal") {
    const bool is_fatal = row.role == "fatal";
    return fail(is_fatal ? Judgement::Rejected : Judgement::Ignored,
                fmt::format("{} {}{}", catalogue.title(),
                            is_fatal ? "exits if this setting is present"
                                     : "accepts this setting, but does not use it",
                            successor_advice(row)));
  }
  assert(setting.meaning);
  if (row.has("zero-is-default") && contains(std::array<Meaning, 2>{0.0, ""}, *setting.meaning)) {
    setting.meaning = meaning_of(catalogue.server(), row.type, row.fallback);
    return;
  }
  std::string wanted;
  if (const double* number = std::get_if<double>(&*setting.meaning)) {
    wanted = unmet_bound(catalogue.server(), row, *number);
  } else if (const auto words = allowed_words(row); row.type == "string" && !words.empty()) {
    setting.meaning = allowed_word(row, std::get<std::string>(*setting.meaning));
    if (!setting.meaning) wanted = "one of " + join(words, ", ");
  }
  if (wanted.empty()) return;
  if (row.has("lenient")) {
    fail(Judgement::Ignored,
         fmt::format("{} does not use this value; write {}", catalogue.name(), wanted));
  } else {
    fail(Judgement::Rejected, fmt::format("{} takes only {}", catalogue.name(), wanted));
  }
}

}  // namespace ballast::operators::server_settings
