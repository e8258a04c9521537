// SPDX-License-Identifier: BSD-2-Clause
// Configurations that the operator cannot read, and settings that cannot change freely.
#include <fmt/format.h>

#include "ballast/core/strings.hpp"
#include "ballast/doc/toml/toml.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "edits.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

struct NeededSettings {
  std::string_view component;
  std::string_view operators;
  std::string_view paths;
  std::string_view allowed;  ///< Empty: the settings must be absent.
};

constexpr auto kNeededSettings = std::to_array<NeededSettings>({
    // The probes, the Services and the operator's health check use fixed ports.
    {"tidb", "v1 v2", "port", "4000"},
    {"tidb", "v1 v2", "status.status-port", "10080"},
    {"tidb", "v1 v2", "status.report-status", "true"},
    {"tidb", "v1 v2", "status.status-host", "0.0.0.0 :: [::]"},
    // Operator v2 writes these itself, and rejects a configuration that has one.
    {"tidb", "v2",
     "advertise-address host initialize-sql-file labels log.slow-query-file path store "
     "security.auth-token-jwks security.cluster-ssl-ca security.cluster-ssl-cert "
     "security.cluster-ssl-key security.ssl-ca security.ssl-cert security.ssl-key",
     ""},
    {"pd", "v2",
     "advertise-client-urls advertise-peer-urls client-urls data-dir initial-cluster "
     "initial-cluster-state initial-cluster-token join name peer-urls security.cacert-path "
     "security.cert-path security.key-path",
     ""},
    {"tikv", "v2",
     "pd.endpoints security.ca-path security.cert-path security.key-path server.addr "
     "server.advertise-addr server.advertise-status-addr server.status-addr storage.data-dir",
     ""},
});

/// Settings whose new value a component that already runs ignores, or does not start with.
struct FixedSettings {
  std::string_view component;
  std::string_view operators;
  std::string_view paths;
  Edit::Kind kind;
  std::string_view reason;
  std::string_view defaults = {};  ///< The values that are equivalent to omitting a setting.
};

constexpr std::string_view kOverridden = "the start script overrides it";

// clang-format off
constexpr auto kFixedSettings = std::to_array<FixedSettings>({
    {"tikv", "v1 v2", "raft-engine.dir raftdb.wal-dir rocksdb.wal-dir", Edit::Kind::Unsafe,
     "TiKV does not start unless its logs have been moved to the new directory"},
    {"tikv", "v1 v2", "storage.api-version storage.enable-ttl", Edit::Kind::Unsafe,
     "TiKV may not start, because its data has another format", "1 false"},
    {"tikv", "v1 v2", "storage.engine", Edit::Kind::Ignored,
     "a store keeps the engine with which it was created", "raft-kv"},
    {"tidb", "v1 v2", "new_collations_enabled_on_first_bootstrap", Edit::Kind::Ignored,
     "TiDB reads it only when the cluster is created"},
    {"tidb", "v1 v2",
     "enable-batch-dml log.query-log-max-len mem-quota-query oom-action "
     "performance.committer-concurrency performance.run-auto-analyze prepared-plan-cache.capacity "
     "prepared-plan-cache.enabled",
     Edit::Kind::Ignored, "from v6.1 on, TiDB uses a system variable instead"},
    {"tidb", "v1 v2", "lower-case-table-names", Edit::Kind::Ignored, "TiDB supports only 2", "2"},
    {"tidb", "v1", "advertise-address host path store", Edit::Kind::Ignored, kOverridden},
    {"pd", "v1", "advertise-client-urls advertise-peer-urls client-urls data-dir name peer-urls",
     Edit::Kind::Ignored, kOverridden},
    {"tikv", "v1",
     "pd.endpoints raftstore.capacity server.addr server.advertise-addr server.status-addr "
     "storage.data-dir",
     Edit::Kind::Ignored, kOverridden},
});
// clang-format on

/// The text of a setting in a flattened block, with all items if it is a list or a table.
std::string setting_in(const Fields& block, std::string_view key) {
  const std::string path = fmt::format("config.{}", key);
  std::string text;
  for (auto leaf = block.lower_bound(path); leaf != block.end() && leaf->first.starts_with(path);
       ++leaf) {
    if (leaf->first == path || leaf->first.find_first_of(".[", path.size()) == path.size())
      text += leaf->second;
  }
  return text;
}

/// A v2 template can name other ports, but the operator does not pass them to TiDB.
std::string allowed_values(const NeededSettings& row, const Tree& block) {
  const std::string port =
      text_at(block, {"server", "ports", row.paths == "port" ? "client" : "status", "port"});
  return row.paths.ends_with("port") && !port.empty() ? port : std::string(row.allowed);
}

void compare_fixed(const FixedSettings& row, const Fields& before, const Fields& after,
                   const std::string& path, EditList& edits) {
  for (const std::string_view key : split(row.paths, ' ')) {
    const auto value = [&](const Fields& block) {
      const std::string text = setting_in(block, key);
      return is_listed(row.defaults, text) ? "" : text;
    };
    if (value(before) == value(after)) continue;
    const std::string where = fmt::format("{}.config.{}", path, key);
    if (row.kind == Edit::Kind::Ignored) {
      edits.ignored(where, row.reason);
    } else {
      edits.add(row.kind, "U-CONFIG-SETTING", where,
                fmt::format("after the change to {}, {}", where, row.reason));
    }
  }
}

}  // namespace

void EditList::compare_config(std::string_view component, bool is_v2, const Tree& before,
                              const Tree& after, const std::string& path, const SetSpec* running) {
  const auto parsed = [](const Tree& block) -> Result<Tree> {
    const Tree& config = value_at(block, {"config"});
    return config.as_string() ? doc::parse_toml(config.text()) : config;
  };
  const auto config = parsed(after);
  if (!config) {
    if (value_at(before, {"config"}) == value_at(after, {"config"})) return;
    add(Edit::Kind::Rejected, "B-INVALID-SPEC", path + ".config",
        fmt::format("{}.config is not valid TOML ({}), so the operator stops reconciling", path,
                    config.error().message))
        .workaround = "correct " + path + ".config";
    return;
  }
  Fields old = running == nullptr ? Fields() : running->shown;
  if (running == nullptr) flatten(parsed(before).value_or(Tree()), "config", old);
  Fields desired;
  flatten(*config, "config", desired);
  for (const FixedSettings& row : kFixedSettings) {
    if (!before.is_null() && row.component == component &&
        is_listed(row.operators, is_v2 ? "v2" : "v1"))
      compare_fixed(row, old, desired, path, *this);
  }
  for (const NeededSettings& row : kNeededSettings) {
    if (row.component != component || !is_listed(row.operators, is_v2 ? "v2" : "v1")) continue;
    const std::string allowed = allowed_values(row, after);
    for (const std::string_view key : split(row.paths, ' ')) {
      const std::string value = setting_in(desired, key);
      // An omitted setting has its default, which the row allows.
      if (value.empty() ? allowed == row.allowed : is_listed(allowed, value)) continue;
      if (value == setting_in(old, key) && allowed == allowed_values(row, before)) continue;
      const std::string where = fmt::format("{}.config.{}", path, key);
      add(Edit::Kind::Unsafe, "U-CONFIG-SETTING", where,
          allowed.empty()
              ? fmt::format("the operator manages {} itself, and rejects this configuration", where)
              : fmt::format("the operator's health checks need {} to be {}, so the first pod that "
                            "restarts never becomes healthy",
                            where, split(allowed, ' ').front()));
    }
  }
}

}  // namespace ballast::tidb
