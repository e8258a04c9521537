// SPDX-License-Identifier: BSD-2-Clause
#include "edits.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "../manifests/manifests.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/doc/toml/toml.hpp"
#include "ballast/tidb/backend/canonical.hpp"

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
        .workaround = fmt::format(
        "{}create a new cluster with this setting and migrate the data to it", field.procedure);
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
    at.json = doc::emit_json(after);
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
    constexpr std::size_t kEnoughValues = 6;
    changed.resize(std::min(changed.size(), kEnoughValues));
    append_all(values, changed);
  }
  return values;
}

}  // namespace ballast::tidb
