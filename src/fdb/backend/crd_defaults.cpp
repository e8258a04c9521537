// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "crd.hpp"

namespace ballast::fdb {
namespace {

struct DefaultValue {
  std::string_view parent;  ///< key of the enclosing mapping or list; empty at the top
  std::string_view key;
  std::string_view text;
};

// Defaults that are empty strings are not listed, because empty strings never count as a change.
constexpr auto kCrdDefaults = std::to_array<DefaultValue>({
    {"", "imageType", "unified"},
    {"", "minimumUptimeSecondsForBounce", "600"},
    {"", "replaceInstancesWhenResourcesChange", "false"},
    {"", "skip", "false"},
    {"automationOptions", "deletionMode", "Zone"},
    {"automationOptions", "podUpdateStrategy", "ReplaceTransactionSystem"},
    {"automationOptions", "removalMode", "Zone"},
    {"automationOptions", "synchronizationMode", "local"},
    {"replacements", "maxConcurrentReplacements", "1"},
    {"databaseConfiguration", "storage_engine", "ssd-2"},
    {"ports", "protocol", "TCP"},
    {"fileKeyRef", "optional", "false"},
    {"azureDisk", "fsType", "ext4"},
    {"azureDisk", "readOnly", "false"},
    {"iscsi", "iscsiInterface", "default"},
    {"rbd", "keyring", "/etc/ceph/keyring"},
    {"rbd", "pool", "rbd"},
    {"rbd", "user", "admin"},
    {"scaleIO", "fsType", "xfs"},
    {"scaleIO", "storageMode", "ThinProvisioned"},
});

void strip_defaults(doc::Tree& node, std::string_view parent) {
  if (node.is_list()) {
    for (doc::Tree& item : node.items()) strip_defaults(item, parent);
  }
  if (!node.is_map()) return;
  for (const DefaultValue& row : kCrdDefaults) {
    if (row.parent == parent && doc::text_of(node.find(row.key)) == row.text) node.erase(row.key);
  }
  for (auto& [key, value] : node.entries()) strip_defaults(value, key);
}

void collect_fields(const doc::Tree& node, const std::string& path, const std::string& jq_path,
                    std::map<std::string, SpecField>& fields) {
  for (const auto& [key, value] : node.entries()) {
    const bool is_plain = !key.empty() && std::ranges::all_of(key, [](char c) {
      return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    });
    const std::string step =
        is_plain ? "." + key : "[" + doc::emit_json(doc::Tree::string(key)) + "]";
    collect_fields(value, path + "." + key, jq_path + step, fields);
  }
  for (std::size_t i = 0; i < node.items().size(); ++i) {
    const std::string step = fmt::format("[{}]", i);
    collect_fields(node.items()[i], path + step, jq_path + step, fields);
  }
  if (!node.text().empty()) fields[path] = {jq_path, doc::emit_json(node)};
}

}  // namespace

doc::Tree without_crd_defaults(const doc::Tree& node) {
  doc::Tree stripped = node;
  strip_defaults(stripped, "");
  return stripped;
}

SpecFields spec_fields(const doc::Tree& spec) {
  auto fields = std::make_shared<std::map<std::string, SpecField>>();
  collect_fields(without_crd_defaults(spec), "spec", ".spec", *fields);
  return {std::move(fields)};
}

}  // namespace ballast::fdb
