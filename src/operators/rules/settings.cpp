// SPDX-License-Identifier: BSD-2-Clause
// What a change of settings or of the version does to a server.
#include "operators/rules/settings.hpp"

#include <fmt/format.h>

#include <cassert>
#include <cmath>
#include <optional>

#include "ballast/core/collect.hpp"
#include "ballast/core/strings.hpp"
#include "core/strings.hpp"
#include "operators/rules/catalogue.hpp"
#include "operators/rules/reading.hpp"

namespace ballast::operators::server_settings {

// The combinations of settings that a server rejects.

/// None if the row is for another server or release, if it is met, or if a value is not known. The
/// finding names the first setting of the row that the configuration has.
std::optional<SettingFinding> broken_relation(const RelationRow& row, const Reading& reading);

}  // namespace ballast::operators::server_settings

namespace ballast::operators {

// Compares two readings of a configuration.

namespace server_settings {
namespace {

/// A digit too many or too few changes a value by this factor, and a wrong unit by more.
constexpr int kFarFactor = 10;

std::string sensitive_text(const SettingRow& row) {
  static const std::map<std::string_view, std::string_view> kEffects = {
      {"storage", "changes where or how data is stored"},
      {"durability", "affects the durability or consistency of data"},
      {"identity", "changes the identity or the role of the server"},
      {"ports", "changes addresses or ports"},
      {"security", "affects security"},
      {"behaviour", "changes the results that clients get"},
      {"testing", "is meant for tests or tools, not for a server in production"}};
  return fmt::format("this setting {}", kEffects.at(row.role));
}

std::string default_text(const SettingRow& row) {
  if (row.fallback.starts_with('~'))
    return fmt::format("the default, typically {}", row.fallback.substr(1));
  return row.fallback.empty() ? "the default" : fmt::format("the default of {}", row.fallback);
}

/// Why a tuning value is unusual; empty if it is not.
std::string oddity(Server server, const SettingRow& row, const Meaning& meaning) {
  const double* value = std::get_if<double>(&meaning);
  const auto fallback = meaning_of(server, row.type, trimmed(row.fallback, "~"));
  if (value == nullptr || meaning == fallback || row.has("any-number")) return "";
  const double* usual = fallback ? std::get_if<double>(&*fallback) : nullptr;
  if (usual != nullptr && *usual <= 0) return "";
  if (*value <= 0) {
    if (row.has("zero-is-usual")) return "";
    return fmt::format("the value is {} instead of {}", *value == 0 ? "zero" : "negative",
                       default_text(row));
  }
  if (usual == nullptr) return "";
  if (*value >= *usual * kFarFactor)
    return fmt::format("the value is at least {} times {}", kFarFactor, default_text(row));
  if (*value * kFarFactor <= *usual)
    return fmt::format("the value is at most 1/{} of {}", kFarFactor, default_text(row));
  return "";
}

Fault judge_removal(const std::string& name, const Setting& old, const Reading& after) {
  const Catalogue& catalogue = after.catalogue;
  const SettingRow* row = old.row == nullptr ? nullptr : catalogue.find(old.row->name);
  if (old.fault && old.fault->judgement != Judgement::Unknown && !old.meaning)
    return {Judgement::Default, fmt::format("{} did not use the removed value", catalogue.name())};
  if (old.row == nullptr) return {Judgement::Unknown, old.fault.value().text};
  if (row == nullptr || row->role == "none" || row->role == "fatal") {
    return {Judgement::Default, fmt::format("{} no longer uses this setting{}", catalogue.title(),
                                            successor_advice(row == nullptr ? *old.row : *row))};
  }
  const bool is_moved = row->has("alias") && after.find(row->successor) != nullptr;
  if (old.meaning && old.meaning == after.effective(is_moved ? row->successor : name))
    return {Judgement::Default, "the value stays the same without this setting"};
  if (row->role != "tuning") return {Judgement::Sensitive, sensitive_text(*row)};
  return {Judgement::Tuning, fmt::format("the value returns to {}", default_text(*row))};
}

Fault judge_value(const std::string& name, const Setting& setting, const Reading& before,
                  const Reading& after) {
  const Server server = after.catalogue.server();
  const SettingRow& row = *setting.row;
  const bool was_set = before.source_of(name) != nullptr && before.source_of(name)->meaning;
  const bool is_default = setting.meaning == meaning_of(server, row.type, row.fallback);
  if (was_set && setting.meaning == before.effective(name))
    return {Judgement::Default, "the new value means the same as the old one"};
  if (!was_set && is_default) {
    return {Judgement::Default, row.has("zero-is-default") && row.fallback != setting.written.text()
                                    ? fmt::format("{} reads this value as {}",
                                                  after.catalogue.name(), default_text(row))
                                    : "the value is the default"};
  }
  if (row.role != "tuning") return {Judgement::Sensitive, sensitive_text(row)};
  if (const std::string why = setting.meaning ? oddity(server, row, *setting.meaning) : "";
      !why.empty())
    return {Judgement::Unusual, why};
  return {Judgement::Tuning,
          fmt::format("the value is valid, and only tunes {}", after.catalogue.name())};
}

/// None if the setting is unchanged, and the new release treats it like the old one.
std::optional<Fault> judge_setting(const std::string& name, const Reading& before,
                                   const Reading& after) {
  const Setting* old = before.find(name);
  const Setting* setting = after.find(name);
  assert(old != nullptr || setting != nullptr);
  const std::string& doubt = after.catalogue.doubt();
  const bool is_unchanged = old != nullptr && setting != nullptr && old->name == setting->name &&
                            old->written == setting->written;
  if (!doubt.empty()) {
    if (is_unchanged && doubt == before.catalogue.doubt()) return std::nullopt;
    if (setting == nullptr || !setting->fault) return Fault{Judgement::Unknown, doubt};
    return Fault{Judgement::Unknown, fmt::format("{}, but {}", doubt, setting->fault->text)};
  }
  // How a release outside the tables treated the old value is not known.
  const bool knows_old = before.catalogue.doubt().empty();
  if (setting == nullptr) {
    if (!knows_old && old->fault) return Fault{Judgement::Unknown, before.catalogue.doubt()};
    return judge_removal(name, *old, after);
  }
  if (setting->fault) {
    const bool is_inherited = is_unchanged && knows_old && old->fault &&
                              old->fault->judgement == setting->fault->judgement;
    return is_inherited ? std::nullopt : setting->fault;
  }
  const bool is_deprecated = setting->row->has("deprecated");
  if (is_unchanged && !old->fault && (!is_deprecated || old->row->has("deprecated")))
    return std::nullopt;
  Fault verdict = judge_value(name, *setting, before, after);
  if (is_unchanged && !old->fault) verdict = {Judgement::Default, "the setting still works"};
  if (is_deprecated)
    verdict.text += ", but the name is deprecated" + successor_advice(*setting->row);
  return verdict;
}

}  // namespace
}  // namespace server_settings

std::vector<SettingFinding> compare_settings(const Configuration& before,
                                             const Configuration& after) {
  assert(before.server == after.server);
  const auto old = server_settings::read_configuration(before);
  const auto desired = server_settings::read_configuration(after);
  std::map<std::string, std::string> written_names;
  for (const auto* reading : {&old, &desired}) {
    for (const auto& [name, setting] : reading->settings) written_names[name] = setting.name;
  }
  std::vector<SettingFinding> findings;
  for (const auto& [name, written] : written_names) {
    if (auto verdict = server_settings::judge_setting(name, old, desired))
      findings.push_back({verdict->judgement, written, std::move(verdict->text)});
  }
  if (!desired.catalogue.doubt().empty()) return findings;
  for (const auto& row : server_settings::relation_rows()) {
    const auto broken = server_settings::broken_relation(row, desired);
    if (broken && !server_settings::broken_relation(row, old)) findings.push_back(*broken);
  }
  return findings;
}

std::optional<std::int64_t> size_of(const Configuration& configuration, std::string_view name) {
  const auto reading = server_settings::read_configuration(configuration);
  std::string key(name);
  if (configuration.server == Server::Fdbserver) std::ranges::replace(key, '-', '_');
  const auto meaning = reading.effective(key);
  const double* bytes = meaning ? std::get_if<double>(&*meaning) : nullptr;
  if (bytes == nullptr || *bytes < 0 || *bytes >= 0x1p63) return std::nullopt;
  return static_cast<std::int64_t>(*bytes);
}

}  // namespace ballast::operators

namespace ballast::operators::server_settings {
namespace {

/// `set NAME`, or `NAME COMPARISON OPERAND`, followed by any number of `* OPERAND`.
using Clause = std::vector<std::string_view>;

bool is_setting_name(const Reading& reading, std::string_view word) {
  return !rows_named(reading.catalogue.server(), word).empty();
}

/// A literal has the type of the setting on the left, unless it is a factor.
std::optional<Meaning> right_side(const Clause& clause, const Reading& reading) {
  const auto operand = [&](std::string_view word, std::string_view type) {
    return is_setting_name(reading, word) ? reading.effective(word)
                                          : meaning_of(reading.catalogue.server(), type, word);
  };
  if (clause.size() == 3) return operand(clause[2], reading.catalogue.find(clause[0])->type);
  double product = 1;
  for (std::size_t i = 2; i < clause.size(); i += 2) {
    assert(i == 2 || clause[i - 1] == "*");
    const auto factor = operand(clause[i], "float");
    if (!factor) return std::nullopt;
    product *= std::get<double>(*factor);
  }
  // Durations are whole nanoseconds, so that 5 times 0.1 s is exactly 0.5 s.
  return std::round(product * 1e9) / 1e9;
}

/// None if a value is not known.
std::optional<bool> is_met(const Clause& clause, const Reading& reading) {
  if (clause.at(0) == "set") return reading.find(clause.at(1)) != nullptr;
  const auto left = reading.effective(clause[0]);
  const auto right = left ? right_side(clause, reading) : std::nullopt;
  if (!left || !right) return std::nullopt;
  if (clause[1] != "in") return holds(*left, clause[1], *right);
  const std::string item = doc::emit_json(doc::Tree::string(std::get<std::string>(*left)));
  return std::get<std::string>(*right).find(item) != std::string::npos;
}

/// A setting is followed by its value, so that the reader sees a default that takes part.
std::string operand_text(std::string_view word, const Reading& reading) {
  const SettingRow* row = reading.catalogue.find(word);
  if (row == nullptr) return std::string(word == "*" ? "times" : word);
  const Setting* setting = reading.source_of(word);
  if (setting == nullptr || !setting->meaning)
    return fmt::format("{} ({} by default)", word, row->fallback);
  const doc::Tree& value = setting->written;
  return fmt::format("{} ({})", setting->name,
                     value.is_scalar() ? value.text() : doc::emit_json(value));
}

std::string condition_text(const Clause& clause) {
  if (clause[0] == "set" || (clause[1] == "!=" && clause[2] == "\"\""))
    return fmt::format("{} is set", clause[clause[0] == "set" ? 1 : 0]);
  return fmt::format("{} is {} {}", clause[0], comparison_words(clause[1]), clause[2]);
}

}  // namespace

std::optional<SettingFinding> broken_relation(const RelationRow& row, const Reading& reading) {
  const Catalogue& catalogue = reading.catalogue;
  if (row.server != lower_case(catalogue.name()) || !is_within(catalogue.release(), row.releases))
    return std::nullopt;
  const auto clause_of = [](std::string_view text) { return split(trimmed(text), ' '); };
  const auto conditions = mapped(split(row.conditions, ','), clause_of);
  const Clause requirement = clause_of(row.requirement);
  if (is_met(requirement, reading) != false) return std::nullopt;
  Clause words = requirement;
  for (const Clause& condition : conditions) {
    if (is_met(condition, reading) != true) return std::nullopt;
    append_all(words, condition);
  }
  std::string text = fmt::format(
      "{} needs {} to be {} {}", catalogue.name(), operand_text(requirement[0], reading),
      requirement[1] == "in" ? "one of" : comparison_words(requirement[1]),
      joined(std::span(requirement).subspan(2), " ",
             [&](std::string_view word) { return operand_text(word, reading); }));
  // A condition on a setting of the requirement would only repeat it.
  const auto others = filtered(conditions, [&](const Clause& condition) {
    return !contains(requirement, condition[condition[0] == "set" ? 1 : 0]);
  });
  if (!others.empty()) text += " if " + joined(others, " and ", condition_text);
  for (const std::string_view word : words) {
    if (const Setting* setting = reading.source_of(word))
      return SettingFinding{Judgement::Rejected, setting->name, std::move(text)};
  }
  return std::nullopt;
}

}  // namespace ballast::operators::server_settings

namespace ballast::operators {

UpgradeAdvice upgrade_path(Server server, std::string_view from, std::string_view to) {
  using server_settings::series_text;
  const std::string_view product = server_settings::product_name(server);
  const auto old = server_settings::release_of(from);
  const auto target = server_settings::release_of(to);
  if (!old || !target)
    return {UpgradePath::Unknown, fmt::format("the tag \"{}\" is not a version", old ? to : from)};
  const bool is_patch = server_settings::is_same_series(*old, *target);
  if (*target < *old && !(is_patch && server == Server::Fdbserver)) {
    return {UpgradePath::Downgrade,
            fmt::format("{} does not support a downgrade from {} to {}", product, from, to)};
  }
  const auto* series = server_settings::series_of(server, *target);
  // A series that is older than the tables gets no new releases.
  const bool is_outdated = *target < server_settings::series_rows(server).front().newest;
  if (series == nullptr && !(is_patch && is_outdated)) {
    return {UpgradePath::Unknown,
            fmt::format("the upgrade path to {} {} is unknown", product, series_text(*target))};
  }
  const bool is_documented = is_patch || server_settings::is_within(*old, series->from);
  if (is_documented && series != nullptr && series->newest < *target) {
    return {UpgradePath::Unknown, fmt::format("the tables end at {} {}", product,
                                              server_settings::release_text(series->newest))};
  }
  if (is_patch) {
    return {UpgradePath::Documented,
            fmt::format("{} stays in the release series {}", product, series_text(*target))};
  }
  const std::string step =
      fmt::format("upgrade from {} to {}", series_text(*old), series_text(*target));
  if (is_documented)
    return {UpgradePath::Documented, fmt::format("{} documents the {}", product, step)};
  // Walk back to the first stop that the old release can reach.
  while (const auto* stop = server_settings::series_of(server, series->via)) {
    if (server_settings::is_within(*old, stop->from)) break;
    series = stop;
  }
  return {UpgradePath::NeedsIntermediate,
          fmt::format("{} does not document a direct {}; upgrade to {} first", product, step,
                      series_text(series->via))};
}

}  // namespace ballast::operators
