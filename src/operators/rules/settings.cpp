// SPDX-License-Identifier: BSD-2-Clause
// What a change of settings or of the version does to a server.
#include "operators/rules/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <optional>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "operators/rules/catalogue.hpp"
#include "operators/rules/reading.hpp"
#include "operators/rules/relations.hpp"

namespace ballast::operators {

// Compares two readings of a configuration.

namespace server_settings {
namespace {

/// A digit too many or too few changes a value by this factor, and a wrong unit by more.
constexpr int kFarFactor = 10;
/// More capacity is unusual only if it looks like a wrong unit.
constexpr int kUnitFactor = 1000;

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
  const double advised = advised_value(server, row).value_or(*usual);
  const int factor = row.has("capacity") ? kUnitFactor : kFarFactor;
  if (*value >= std::max(*usual, advised) * factor)
    return fmt::format("the value is at least {} times {}", factor, default_text(row));
  if (*value * kFarFactor <= std::min(*usual, advised))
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

/// Whether each release that has the setting rejects the value, or each one misreads it.
bool fails_in_every_release(const Catalogue& catalogue, const Setting& setting) {
  if (setting.row == nullptr || !setting.fault) return false;
  const Judgement judgement = setting.fault->judgement;
  if (judgement != Judgement::Rejected && judgement != Judgement::Misread) return false;
  const Server server = catalogue.server();
  return std::ranges::all_of(rows_named(server, setting.row->name), [&](const SettingRow& row) {
    if (&row == setting.row) return true;
    if (row.type == "[]table") return false;
    Setting other{setting.name, setting.written, &row};
    (server == Server::Fdbserver ? read_parameter_value : read_toml_value)(catalogue, other);
    return other.fault && other.fault->judgement == judgement;
  });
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
  if (setting != nullptr && setting->row != nullptr && has_stand_in(setting->written.text())) {
    if (is_unchanged) return std::nullopt;
    return Fault{Judgement::Unknown, "the repository does not show the value"};
  }
  if (!doubt.empty()) {
    if (is_unchanged && after.catalogue.is_series_of(before.catalogue)) return std::nullopt;
    if (setting == nullptr || !setting->fault) return Fault{Judgement::Unknown, doubt};
    // An unchanged value starts to matter if the old release did not know its name.
    const bool is_inherited = is_unchanged && old->row != nullptr;
    if (!is_inherited && fails_in_every_release(after.catalogue, *setting))
      return Fault{setting->fault->judgement, "in every known release, " + setting->fault->text};
    return Fault{Judgement::Unknown, fmt::format("{}, but {}", doubt, setting->fault->text)};
  }
  // How a release outside the tables treated the old value is not known.
  const bool knows_old = before.catalogue.doubt().empty();
  if (setting == nullptr) {
    if (!knows_old && old->fault) return Fault{Judgement::Unknown, before.catalogue.doubt()};
    return judge_removal(name, *old, after);
  }
  if (setting->fault) {
    // A value that is no longer misread, but ignored, has become less of a fault.
    const Judgement now = setting->fault->judgement;
    const bool is_inherited =
        is_unchanged && knows_old && old->fault &&
        (old->fault->judgement == now ||
         (old->fault->judgement == Judgement::Misread && now == Judgement::Ignored));
    return is_inherited ? std::nullopt : setting->fault;
  }
  // A name without a row always has a fault.
  assert(setting->row != nullptr);
  const bool is_deprecated = setting->row->has("deprecated");
  if (is_unchanged && !old->fault && (!is_deprecated || old->row->has("deprecated")))
    return std::nullopt;
  Fault verdict = judge_value(name, *setting, before, after);
  if (is_unchanged && !old->fault) verdict = {Judgement::Default, "the setting still works"};
  if (is_deprecated)
    verdict.text += ", but the name is deprecated" + successor_advice(*setting->row);
  return verdict;
}

void add_relations(const Reading& before, const Reading& after, bool keeps_data,
                   std::vector<SettingFinding>& findings) {
  const std::string& doubt = after.catalogue.doubt();
  for (SettingFinding& found : check_relations(before, after, keeps_data)) {
    // An open relation adds nothing to a setting that is already rejected or unknown.
    const auto says_as_much = [&](const SettingFinding& one) {
      return one.name == found.name &&
             (one.judgement == Judgement::Rejected || one.judgement == Judgement::Unknown);
    };
    if (found.judgement == Judgement::Unknown && std::ranges::any_of(findings, says_as_much))
      continue;
    if (!doubt.empty())
      found = {Judgement::Unknown, found.name, fmt::format("{}, but {}", doubt, found.text)};
    findings.push_back(std::move(found));
  }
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
  const bool keeps_data = !before.is_sibling && !before.settings.is_null();
  // The relations are expensive, and most servers are unchanged or copy a sibling.
  Configuration same = before;
  same.is_sibling = after.is_sibling;
  if (same != after) server_settings::add_relations(old, desired, keeps_data, findings);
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
    // A series without patch releases, such as a development milestone of TiDB, gets none later.
    const bool has_patches = series->newest[2] > 0;
    return {has_patches ? UpgradePath::LaterPatch : UpgradePath::Unknown,
            fmt::format("the tables end at {} {}", product,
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
  const auto* via = server_settings::series_of(server, series->via);
  return {UpgradePath::NeedsIntermediate,
          fmt::format("{} does not document a direct {}; upgrade to {} first", product, step,
                      series_text(series->via)),
          server_settings::release_text(via != nullptr ? via->newest : series->via)};
}

}  // namespace ballast::operators
