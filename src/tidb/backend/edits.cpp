// SPDX-License-Identifier: BSD-2-Clause
// The differences that have no steps of their own.
#include "tidb/backend/edits.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/toml.hpp"
#include "kube/quantity.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/manifests.hpp"

namespace ballast::tidb {

using doc::Tree;

namespace {

/// Whether a TidbCluster that drops spec.cluster has run without it all along. Its TiFlash uses the
/// other cluster's TiDB if it has none of its own.
bool has_own_pd(const Tree& before, const Tree& after) {
  return value_at(after, {"cluster"}).is_null() &&
         value_at(before, {"pd", "replicas"}).as_int() > 0 &&
         (before.find("tiflash") == nullptr || before.find("tidb") != nullptr);
}

/// The changes to a hazardous field that a running TidbCluster survives.
bool is_harmless(std::string_view key, const Tree& before, const Tree& after) {
  // Only clusterDomain changes the addresses.
  if (key == "acrossK8s") return is_true(after.find(key));
  if (key == "preferIPv6") return !is_true(after.find(key));
  return key == "tlsCluster" &&
         is_true(before.at({key, "enabled"})) == is_true(after.at({key, "enabled"}));
}

}  // namespace

std::vector<std::string> changed_keys(const Tree& before, const Tree& after) {
  return differing(canonical_fields(before), canonical_fields(after));
}

Edit& EditList::add(Edit::Kind kind, std::string code, std::string path, std::string text) {
  const auto known = std::ranges::find_if(
      edits_, [&](const Edit& edit) { return edit.code == code && edit.path == path; });
  if (known != edits_.end()) return *known;
  return edits_.emplace_back(Edit{kind, std::move(code), std::move(path), std::move(text)});
}

void EditList::unknown(const std::string& path) {
  add(Edit::Kind::Unplanned, "W-NOT-PLANNED", path,
      fmt::format("{} changes, and htidb does not know its effect", path));
}

void EditList::in_place(const std::string& path, std::string_view note) {
  add(Edit::Kind::InPlace, "N-IN-PLACE", path, fmt::format("{} changes: {}", path, note));
}

void EditList::ignored(const std::string& path, std::string_view note) {
  add(Edit::Kind::Ignored, "W-FIELD-IGNORED", path,
      fmt::format("the change to {} has no effect: {}", path, note));
}

void EditList::immutable(const std::string& path) {
  add(Edit::Kind::Rejected, "B-IMMUTABLE", path,
      fmt::format("the API server rejects this change to {}", path));
}

void EditList::unplanned(const std::string& path, std::string_view note) {
  add(Edit::Kind::Unplanned, "W-NOT-PLANNED", path,
      fmt::format("{} changes, but the plan has no steps for it: {}", path, note));
}

void EditList::compare_pd_config(const Tree& before, const Tree& after, const std::string& path) {
  const auto parsed = [](const Tree& block) {
    const Tree& config = value_at(block, {"config"});
    return config.is_map() ? config : doc::parse_toml(config.text()).value_or(Tree());
  };
  for (const std::string& section : changed_keys(parsed(before), parsed(after))) {
    if (!is_listed("label-property pd-server replication replication-mode schedule", section))
      continue;
    add(Edit::Kind::Ignored, "W-PD-STORED-CONFIG", fmt::format("{}.config.{}", path, section),
        fmt::format("PD reads [{}] only at its first start; use pd-ctl config set instead",
                    section));
  }
}

void EditList::compare_metadata(const Tree& before, const Tree& after, const std::string& path) {
  const auto known = split(
      "annotations creationTimestamp deletionGracePeriodSeconds deletionTimestamp finalizers "
      "generateName generation labels managedFields name namespace ownerReferences "
      "resourceVersion selfLink uid",
      ' ');
  for (const std::string& key : changed_keys(before, after)) {
    if (contains(known, key) || after.find(key) == nullptr) continue;
    not_in_crd(fmt::format("{}.{}", path, key), did_you_mean(key, known));
  }
}

void EditList::classify(const Field& field, const std::string& path) {
  if (!field.hazard.empty()) {
    add(Edit::Kind::Unsafe, "U-FIELD-CHANGE", path,
        fmt::format("changing {} breaks the cluster: {}", path, field.hazard))
        .workaround = "create a new cluster with this setting and migrate the data to it";
  }
  if (field.effect == Effect::InPlace) in_place(path, field.note);
  if (field.effect == Effect::Ignored) ignored(path, field.note);
  if (field.effect == Effect::Immutable) immutable(path);
  if (field.effect == Effect::Unplanned) unplanned(path, field.note);
}

void EditList::compare(Scope scope, std::string_view component, const Tree& before,
                       const Tree& after, const std::string& path) {
  for (const std::string& key : changed_keys(before, after)) {
    const std::string where = fmt::format("{}.{}", path, key);
    const Field* field = find_field(scope, key, component);
    if (field == nullptr) {
      unknown(where);
      continue;
    }
    const FieldValue old_value{field, value_at(before, {key})};
    const FieldValue new_value{field, value_at(after, {key})};
    if (old_value.is_default() && new_value.is_default()) continue;
    if (scope == Scope::TidbCluster && key == "cluster" && has_own_pd(before, after)) {
      in_place(where, "the pods already use the PD members of this TidbCluster");
    } else if (scope != Scope::TidbCluster || !is_harmless(key, before, after)) {
      classify(*field, where);
    }
    if (field->keys.empty()) continue;
    for (const std::string& inner : changed_keys(old_value.value, new_value.value)) {
      if (!is_listed(field->keys, inner)) unknown(fmt::format("{}.{}", where, inner));
    }
  }
}

namespace {

/// Appends the scalars that differ below `at.path`.
void changed_values(const Tree& before, const Tree& after, AppliedValue at,
                    std::vector<AppliedValue>& into) {
  if (canonical(before) == canonical(after)) return;
  const auto descend = [&](const std::string& key, const Tree& from, const Tree& to) {
    AppliedValue inner = at;
    inner.path.push_back(key);
    changed_values(from, to, std::move(inner), into);
  };
  if (after.is_map() || (after.is_null() && before.is_map())) {
    for (const std::string& key : changed_keys(before, after))
      descend(key, value_at(before, {key}), value_at(after, {key}));
  } else if (after.is_list()) {
    const auto item = [](const Tree& list, std::size_t i) -> const Tree& {
      return doc::or_null(i < list.items().size() ? &list.items()[i] : nullptr);
    };
    for (std::size_t i = 0; i < std::max(before.items().size(), after.items().size()); ++i)
      descend(fmt::format("[{}]", i), item(before, i), item(after, i));
  } else {
    const std::string path = joined(
        at.path, "", [](const std::string& key) { return key.starts_with('[') ? key : "." + key; });
    if (!has_free_text(classified(path, after.to_value()))) at.json = doc::emit_json(after);
    into.push_back(std::move(at));
  }
}

}  // namespace

std::vector<AppliedValue> applied_values(const Documents& current, const Documents& desired) {
  std::vector<AppliedValue> values;
  if (current.kind != desired.kind || is_proposal(current) || is_proposal(desired)) return values;
  for (const Tree& object : desired.objects) {
    const std::string kind = text_of(object.find("kind"));
    const std::string name = object_name_of(object);
    const Tree* known = counterpart(current, object);
    if (known == nullptr) {
      values.push_back({kind, name, {"metadata", "name"}, doc::emit_json(Tree::string(name))});
      continue;
    }
    std::vector<AppliedValue> changed;
    changed_values(value_at(*known, {"spec"}), value_at(object, {"spec"}),
                   {kind, name, {"spec"}, ""}, changed);
    // The API server or the operator may fill a removed value in again.
    std::erase_if(changed, [](const AppliedValue& one) {
      return one.json == "null" &&
             (one.path.size() <= 3 || is_listed("max-backups protocol", one.path.back()));
    });
    // A field whose value is left out may have been set before, so the generation must grow too.
    const std::string generation = text_at(*known, {"metadata", "generation"});
    if (contains(changed, "", &AppliedValue::json) && parse_number<std::int64_t>(generation))
      values.push_back({kind, name, {"metadata", "generation"}, generation});
    constexpr std::size_t kEnoughValues = 6;
    changed.resize(std::min(changed.size(), kEnoughValues));
    append_all(values, changed);
  }
  return values;
}

// The edits of a v1 component's volumes. Only an expansion and a replacement have steps.

namespace {

struct Setting {
  std::string value;
  std::string path;
};

struct VolumeSpec {
  std::string path;
  Setting size;
  Setting storage_class;
  Setting attributes_class;
  bool is_data = false;
};

std::vector<VolumeSpec> volumes_of(const ComponentRow& row, const Tree& block,
                                   const std::string& path) {
  std::vector<VolumeSpec> volumes;
  // A volume inherits the classes of its component.
  const auto add = [&](const Tree& owner, const std::string& at, Setting size, bool is_data) {
    const auto setting = [&](const char* key) -> Setting {
      const bool is_own = owner.find(key) != nullptr || row.membership == Membership::TiflashStore;
      return {text_of((is_own ? owner : block).find(key)),
              fmt::format("{}.{}", is_own ? at : path, key)};
    };
    volumes.push_back({at, std::move(size), setting("storageClassName"),
                       setting("volumeAttributesClassName"), is_data});
  };
  for (const Tree& claim : items_of(block.find("storageClaims"))) {
    const std::string at = fmt::format("{}.storageClaims[{}]", path, volumes.size());
    add(claim, at,
        {text_at(claim, {"resources", "requests", "storage"}), at + ".resources.requests.storage"},
        volumes.empty());
  }
  if (!row.data_volume.empty() && volumes.empty())
    add(block, path, {text_at(block, {"requests", "storage"}), path + ".requests.storage"}, true);
  for (const Tree& volume : items_of(block.find("storageVolumes"))) {
    const std::string at = fmt::format("{}.storageVolumes[{}]", path, text_of(volume.find("name")));
    add(volume, at, {text_of(volume.find("storageSize")), at + ".storageSize"}, false);
  }
  return volumes;
}

std::int64_t size_of(const VolumeSpec& volume) {
  return kube::parse_quantity(volume.size.value).value_or(kube::Quantity{}).milli;
}

class VolumeEdits {
 public:
  VolumeEdits(const ComponentRow& row, bool replaces, EditList& edits)
      : is_microservice_(!row.list_key.empty()),
        is_tiflash_(row.component == Component::Tiflash),
        is_store_(row.is_store()),
        replaces_(replaces),
        edits_(edits) {}

  void added_or_removed(const std::string& path, bool is_added) {
    if (replaces_) return replaced(path);
    edits_
        .add(Edit::Kind::Unsafe, "U-VOLUME-LIST", path,
             fmt::format("{} is {}, but the operator does not change the list of PVC templates of "
                         "a StatefulSet, so {}",
                         path, is_added ? "added" : "removed",
                         is_added ? "it reports an error and stops updating the component"
                                  : "the pods restart without the data on that volume"))
        .workaround = is_store_ ? ""
                                : "add a heterogeneous TidbCluster that has the new volumes, then "
                                  "scale this one to 0";
  }

  void compare(const VolumeSpec& before, const VolumeSpec& after) {
    if (size_of(after) < size_of(before) && size_of(after) > 0) {
      changed(after.size,
              "a PVC cannot shrink. The operator recreates the StatefulSet without "
              "restarting its pods, so only new pods get the smaller size");
    } else if (size_of(after) > size_of(before) && (is_microservice_ || replaces_)) {
      changed(after.size, "the operator expands the PVCs one pod at a time");
    }
    const auto class_changed = [&](const Setting& from, const Setting& to, std::string_view note) {
      if (from.value == to.value) return;
      if (!to.value.empty()) return changed(to, note);
      edits_.ignored(from.path, "the existing PVCs and their template keep the old class");
    };
    class_changed(before.storage_class, after.storage_class,
                  "the operator recreates the StatefulSet without restarting its pods, and "
                  "new pods get this class");
    class_changed(before.attributes_class, after.attributes_class,
                  "the operator sets this class on the existing PVCs, and recreates the "
                  "StatefulSet without restarting its pods");
  }

 private:
  void replaced(const std::string& path) {
    if (is_tiflash_)
      edits_.unplanned(path, "the operator replaces each TiFlash store, without a spare one");
  }

  void changed(const Setting& setting, std::string_view note) {
    if (is_microservice_) {
      edits_.ignored(setting.path, "the operator does not modify the volumes of a PD microservice");
    } else if (replaces_ && !setting.path.ends_with("volumeAttributesClassName")) {
      replaced(setting.path);
    } else {
      edits_.in_place(setting.path, note);
    }
  }

  bool is_microservice_;
  bool is_tiflash_;
  bool is_store_;  ///< it gets a route to a new set
  bool replaces_;
  EditList& edits_;
};

}  // namespace

void volume_edits(Component component, const Tree& before, const Tree& after,
                  const std::string& path, bool replaces, EditList& edits) {
  const ComponentRow& row = row_of(component);
  const std::vector<VolumeSpec> old_volumes = volumes_of(row, before, path);
  const std::vector<VolumeSpec> new_volumes = volumes_of(row, after, path);
  const auto like = [](const std::vector<VolumeSpec>& volumes, const VolumeSpec& other) {
    return find_where(volumes, [&](const VolumeSpec& one) {
      return one.path == other.path || (one.is_data && other.is_data);
    });
  };
  VolumeEdits finder(row, replaces, edits);
  for (const VolumeSpec& volume : old_volumes) {
    if (like(new_volumes, volume) == nullptr) finder.added_or_removed(volume.path, false);
  }
  for (const VolumeSpec& volume : new_volumes) {
    if (const VolumeSpec* old = like(old_volumes, volume)) {
      finder.compare(*old, volume);
    } else {
      finder.added_or_removed(volume.path, true);
    }
  }
  for (const Tree& volume : items_of(after.find("storageVolumes"))) {
    const std::string name = text_of(volume.find("name"));
    const Tree& old = or_null(item_named(before.find("storageVolumes"), name));
    for (const std::string& key : changed_keys(old, volume)) {
      if (!is_listed(find_field(Scope::Component, "storageVolumes")->keys, key))
        edits.unknown(fmt::format("{}.storageVolumes[{}].{}", path, name, key));
    }
  }
}

// Configurations that the operator cannot read, and settings that cannot change freely.

namespace {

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
