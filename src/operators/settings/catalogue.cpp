// SPDX-License-Identifier: BSD-2-Clause
#include "catalogue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"

namespace ballast::operators::server_settings {
namespace {

/// No name in the tables is this long, and the edit distance takes quadratic time.
constexpr std::size_t kLongestName = 120;

std::string_view last_key(std::string_view path) { return path.substr(path.rfind('.') + 1); }

/// Whether the names differ only in letter case, and in hyphens for underscores.
bool is_spelling_of(std::string_view name, std::string_view known) {
  const auto folded = [](unsigned char c) { return c == '-' ? '_' : std::tolower(c); };
  return std::ranges::equal(name, known, {}, folded, folded);
}

}  // namespace

Catalogue::Catalogue(Server server, std::string_view tag)
    : server_(server), release_(series_rows(server).back().newest) {
  const auto release = release_of(tag);
  if (!release) {
    doubt_ = fmt::format("the tag \"{}\" is not a version, so the settings of {} are unknown", tag,
                         name());
  } else if (const SeriesRow* series = series_of(server, *release)) {
    release_ = *release;
    is_later_patch_ = *release > series->newest;
  } else {
    doubt_ = fmt::format("the settings of {} {} are unknown", name(), series_text(*release));
  }
}

std::string Catalogue::title() const {
  return fmt::format("{} {}", name(), release_text(release_));
}

const SettingRow* Catalogue::find(std::string_view name) const {
  const Release known = std::min(release_, series_of(server_, release_)->newest);
  const auto rows = rows_named(server_, name);
  return find_where(rows, [&](const SettingRow& row) { return is_within(known, row.releases); });
}

bool Catalogue::has_table(std::string_view path) const {
  const std::string prefix = fmt::format("{}.", path);
  const auto rows = setting_rows(server_);
  for (auto row = std::ranges::lower_bound(rows, prefix, {}, &SettingRow::name);
       row != rows.end() && row->name.starts_with(prefix); ++row) {
    if (find(row->name) != nullptr) return true;
  }
  return false;
}

std::string Catalogue::correction(std::string_view name) const {
  if (name.size() > kLongestName) return "";
  // The cheap tests come first, because a configuration can have many unknown names.
  const auto names_where = [&](const auto& is_similar) {
    return filtered(
        setting_rows(server_),
        [&](const SettingRow& row) {
          return is_similar(row.name) && row.role != "none" && row.role != "fatal" &&
                 find(row.name) == &row;
        },
        &SettingRow::name);
  };
  const std::string knob = fmt::format("knob_{}", name);
  const auto same = names_where([&](std::string_view known) {
    return is_spelling_of(name, known) || is_spelling_of(knob, known);
  });
  if (!same.empty()) return fmt::format("; write {}", same.front());
  const std::size_t changes = name.size() < 12 ? 2 : 3;
  auto near = nearest(name, names_where([&](std::string_view known) {
                        return known.size() <= name.size() + changes &&
                               name.size() <= known.size() + changes;
                      }),
                      changes);
  // The key may be in the wrong table.
  const auto has_same_key = [&](std::string_view known) {
    return last_key(known) == last_key(name);
  };
  if (!near) near = nearest(name, names_where(has_same_key), kLongestName);
  return near ? fmt::format("; the closest name is {}", *near) : "";
}

Fault Catalogue::unknown_name(std::string_view name, Judgement judgement) const {
  const std::string_view reaction = judgement == Judgement::Rejected ? "exits" : "ignores it";
  const auto rows = rows_named(server_, name);
  const auto start_of = [](std::string_view span) { return span.substr(0, span.find("..")); };
  std::string_view next;
  for (const SettingRow& row : rows) {
    for (const std::string_view span : split(row.releases, ' ')) {
      const auto start = release_of(start_of(span));
      if (start > release_ && (next.empty() || start < release_of(next))) next = start_of(span);
    }
  }
  if (!rows.empty() && next.empty()) {
    return {judgement, fmt::format("{} no longer has this setting, and {}{}", title(), reaction,
                                   successor_advice(rows.back()))};
  }
  const std::string advice =
      next.empty() ? correction(name) : fmt::format("; release {} adds it", next);
  if (is_later_patch_ && !advice.starts_with("; write")) {
    return {Judgement::Unknown,
            fmt::format("earlier patch releases have no such setting, but {} may have added it{}",
                        title(), advice)};
  }
  return {judgement, fmt::format("{} has no such setting, and {}{}", title(), reaction, advice)};
}

std::string successor_advice(const SettingRow& row) {
  if (row.successor.empty()) return "";
  return row.successor.starts_with("@@")
             ? fmt::format("; use the system variable {} instead", row.successor.substr(2))
             : fmt::format("; use {} instead", row.successor);
}

}  // namespace ballast::operators::server_settings
