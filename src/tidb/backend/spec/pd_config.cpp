// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/backend/pd_config.hpp"

#include "../../../core/trimmed.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"

#include <algorithm>
#include <string_view>

namespace ballast::tidb {

namespace {

using doc::Tree;

std::string_view without_quotes(std::string_view text) { return trimmed(text, " \t\r\"'"); }

std::vector<std::string> labels_in(std::string_view text) {
  text = without_quotes(text);
  if (text.starts_with('[')) text.remove_prefix(1);
  if (text.ends_with(']')) text.remove_suffix(1);
  std::vector<std::string> result;
  for (const std::string_view part : split(text, ',')) {
    if (const std::string_view label = without_quotes(part); !label.empty())
      result.emplace_back(label);
  }
  return result;
}

void read_line(std::string_view line, Replication& result) {
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos) return;
  const std::string_view key = without_quotes(line.substr(0, equals));
  std::string_view value = line.substr(equals + 1);
  value = value.substr(0, value.find('#'));
  if (key == "max-replicas" || key == "replication.max-replicas")
    result.max_replicas = parse_number<std::int64_t>(without_quotes(value));
  if (key == "location-labels" || key == "replication.location-labels") {
    result.location_labels = labels_in(value);
  }
}

}  // namespace

std::vector<std::string> label_list(const Tree& node) {
  if (!node.is_list()) return labels_in(node.text());
  return mapped(node.items(), &Tree::text);
}

Replication read_replication(const Tree& config) {
  Replication result;
  if (config.is_map()) {
    const Tree* section = config.find("replication");
    const Tree& inner = section == nullptr ? config : *section;
    if (const Tree* number = inner.find("max-replicas")) result.max_replicas = number->as_int();
    if (const Tree* labels = inner.find("location-labels"))
      result.location_labels = label_list(*labels);
    return result;
  }
  for (const std::string_view line : split(config.text(), '\n')) read_line(line, result);
  if (result.max_replicas && *result.max_replicas < 1) result.max_replicas.reset();
  return result;
}

std::optional<std::vector<std::int64_t>> read_slots(const Tree& value) {
  std::vector<std::int64_t> slots;
  if (value.is_list()) {
    for (const Tree& item : value.items()) {
      const auto slot = item.as_int();
      if (!slot || *slot < 0) return std::nullopt;
      slots.push_back(*slot);
    }
  } else {
    std::string_view text = without_quotes(value.text());
    if (!text.starts_with('[') || !text.ends_with(']')) return std::nullopt;
    text = without_quotes(text.substr(1, text.size() - 2));
    for (const std::string_view part : split(text, ',')) {
      const auto slot = parse_number<std::int64_t>(without_quotes(part));
      if (!slot || *slot < 0 || part.find('"') != std::string_view::npos) return std::nullopt;
      slots.push_back(*slot);
    }
  }
  std::ranges::sort(slots);
  slots.erase(std::unique(slots.begin(), slots.end()), slots.end());
  return slots;
}

}  // namespace ballast::tidb
