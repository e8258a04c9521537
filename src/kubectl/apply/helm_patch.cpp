// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/apply/helm_patch.hpp"

#include <fmt/format.h>

#include <functional>
#include <map>

#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "doc/toml.hpp"
#include "kube/quantity.hpp"
#include "tidb/backend/canonical.hpp"

namespace ballast::kubectl {
namespace {

doc::Tree merge_patch_between(const doc::Tree& before, const doc::Tree& after) {
  if (!before.is_map() || !after.is_map()) return after;
  doc::Tree patch = doc::Tree::map();
  for (const auto& [key, value] : after.entries()) {
    const doc::Tree& old = doc::value_at(before, {key});
    // The operator writes 1 as 1.0 if the setting is a float.
    if (old == value || (value.as_double() && old.as_double() == value.as_double())) continue;
    doc::Tree change = merge_patch_between(old, value);
    if (!old.is_map() || change != doc::Tree::map()) patch.set(key, std::move(change));
  }
  for (const auto& [key, value] : before.entries()) {
    if (after.find(key) == nullptr) patch.set(key, doc::Tree());
  }
  return patch;
}

/// A configuration that is a mapping in the manifest, and text in the live object.
struct MappedConfig {
  std::string path;
  const doc::Tree& text;
  const doc::Tree& mapping;
};

/// Also passes the value that `other` has at the same path.
void visit_mapped_configs(const doc::Tree& live, const doc::Tree& manifest, doc::Tree& other,
                          const std::string& path,
                          const std::function<void(const MappedConfig&, doc::Tree&)>& visit) {
  if (live.as_string() && manifest.is_map()) return visit({path, live, manifest}, other);
  for (const auto& [key, value] : manifest.entries()) {
    if (doc::Tree* child = other.find(key))
      visit_mapped_configs(doc::value_at(live, {key}), value, *child,
                           path.empty() ? key : fmt::format("{}.{}", path, key), visit);
  }
}

doc::Tree table_of(const doc::Tree& config) {
  return config.is_map() ? config : doc::parse_toml(config.text()).value_or(doc::Tree::map());
}

/// The operator adds empty tables, and a default for TiDB's log files.
void drop_operator_additions(doc::Tree& table, const doc::Tree& mapping) {
  if (!table.is_map()) return;
  for (auto& [key, value] : table.entries())
    drop_operator_additions(value, doc::value_at(mapping, {key}));
  std::erase_if(table.entries(), [&](const doc::Tree::Entry& entry) {
    return mapping.find(entry.first) == nullptr &&
           (entry.second == doc::Tree::map() ||
            (entry.first == "max-backups" && entry.second.as_int() == 3));
  });
}

/// The operator rewrites configs and quantities, and fills in the items of lists.
void find_drift(const doc::Tree& written, const doc::Tree& stored, const std::string& path,
                Words& paths) {
  for (const auto& [key, value] : written.entries()) {
    if (key != "config")
      find_drift(value, doc::value_at(stored, {key}), fmt::format("{}.{}", path, key), paths);
  }
  if (written.is_null() || stored.is_null() || written.text() == stored.text()) return;
  const auto quantity = kube::parse_quantity(written.text());
  if (!quantity || quantity != kube::parse_quantity(stored.text())) paths.push_back(path);
}

}  // namespace

HelmPatch helm_patch(const doc::Tree& live, const Manifest& manifest) {
  HelmPatch result{manifest.object, {}, {}, {}};
  const auto guess = [&](const MappedConfig& config, doc::Tree& sent) {
    doc::Tree before = table_of(config.text);
    drop_operator_additions(before, config.mapping);
    const doc::Tree change = merge_patch_between(before, config.mapping);
    const bool is_changed = !change.entries().empty();
    sent = is_changed ? doc::merged({}, change) : config.text;
    // Even without a difference, the chart may have dropped a key that the text had already lost.
    // That patch would empty the text, so it is harmless only if the mapping is empty too.
    if (is_changed || !config.mapping.entries().empty()) result.guessed.push_back(config.path);
  };
  if (manifest.previous) {
    result.patch = merge_patch_between(*manifest.previous, manifest.object);
  } else {
    visit_mapped_configs(live, manifest.object, result.patch, "", guess);
  }
  const auto find_lost = [&](const MappedConfig& config, const doc::Tree& stored) {
    std::map<std::string, std::string> wanted;
    std::map<std::string, std::string> kept;
    tidb::flatten(config.mapping, config.path, wanted);
    tidb::flatten(table_of(stored), config.path, kept);
    for (const auto& [path, value] : wanted) {
      if (!kept.contains(path)) result.lost.push_back(path);
    }
  };
  doc::Tree patched = doc::merged(live, result.patch);
  visit_mapped_configs(live, manifest.object, patched, "", find_lost);
  find_drift(doc::value_at(manifest.object, {"spec"}), doc::value_at(patched, {"spec"}), "spec",
             result.drifted);
  return result;
}

}  // namespace ballast::kubectl
