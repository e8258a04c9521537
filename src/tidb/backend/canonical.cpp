// SPDX-License-Identifier: BSD-2-Clause
// The normal form in which manifests are compared.
#include "tidb/backend/canonical.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "doc/toml.hpp"
#include "doc/tree.hpp"
#include "kube/object.hpp"
#include "kube/quantity.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

std::string scalar(const Tree& node) {
  // Long texts must not be cut, so this is no quoted().
  return fmt::format("{}'{}'", node.kind() == Tree::Kind::String ? "s" : "", node.text());
}

std::string compact(const Tree& node) {
  if (node.is_null()) return "";
  if (node.is_scalar()) return scalar(node);
  std::string inside;
  for (const auto& [key, value] : node.entries())
    inside += fmt::format("{}:{},", quoted(key), compact(value));
  for (const Tree& item : node.items()) inside += compact(item) + ",";
  return node.is_map() ? "{" + inside + "}" : "[" + inside + "]";
}

}  // namespace

std::string canonical(const Tree& node) {
  return compact(doc::canonical(node, {.drops_empty = true}));
}

std::string canonical_quantities(const Tree& node, const std::string& path, std::string_view skip,
                                 Diagnostics& errors) {
  if (!node.is_map()) return canonical(node);
  std::map<std::string, std::int64_t> amounts;
  for (const auto& [key, value] : node.entries()) {
    if (const auto amount = quantity_milli(&value, path + "." + key, errors); amount && key != skip)
      amounts[key] = *amount;
  }
  return joined(amounts, "",
                [](const auto& one) { return fmt::format("{}={},", one.first, one.second); });
}

namespace {

void no_quantity(const Tree& node, const std::string& path, Diagnostics& errors) {
  const bool is_shown = node.is_scalar() && node.kind() != Tree::Kind::Bool;
  const std::string shown = is_shown ? node.text() : std::string(doc::to_string(node.kind()));
  errors.add("E009", path,
             fmt::format("quantity {} cannot be read{}",
                         is_shown ? quoted_value(shown, kNotShown) : quoted(shown),
                         kube::quantity_advice(shown)),
             node.place());
}

}  // namespace

std::optional<std::int64_t> quantity_milli(const Tree* node, const std::string& path,
                                           Diagnostics& errors) {
  if (node == nullptr || node->is_null()) return std::nullopt;
  if (node->is_scalar() && node->kind() != Tree::Kind::Bool) {
    if (const auto quantity = kube::parse_quantity(node->text(), node->place()))
      return quantity->milli;
  }
  no_quantity(*node, path, errors);
  return std::nullopt;
}

kube::Complain amounts_unread(Diagnostics& errors) {
  return [&errors](const kube::Unreadable& part) {
    no_quantity(part.value, part.name + "." + part.path, errors);
  };
}

std::optional<std::int64_t> quantity_units(const Tree* node, const std::string& path,
                                           Diagnostics& errors) {
  const auto milli = quantity_milli(node, path, errors);
  if (!milli) return std::nullopt;
  return kube::Quantity{*milli}.value();
}

std::optional<std::int64_t> duration_seconds(std::string_view text) {
  const auto ns = go_duration_ns(text);
  if (!ns || *ns < 0) return std::nullopt;
  return static_cast<std::int64_t>(*ns / 1e9);
}

std::optional<std::int64_t> time_of(const Tree* node) {
  if (node == nullptr || !node->is_scalar()) return std::nullopt;
  if (node->kind() == Tree::Kind::Integer) return node->as_int();
  return kube::parse_time(node->text());
}

std::optional<std::uint64_t> id_of(const Tree* node) {
  if (node == nullptr || !node->is_scalar()) return std::nullopt;
  return parse_number<std::uint64_t>(node->text());
}

namespace {

void no_number(const Tree& node, const std::string& path, Diagnostics& errors) {
  errors.add("E015", path,
             fmt::format("must be a whole number, found {}",
                         node.is_scalar() ? quoted_value(node.text())
                                          : std::string(doc::to_string(node.kind()))),
             node.place());
}

}  // namespace

void flatten(const Tree& node, const std::string& path, std::map<std::string, std::string>& into) {
  doc::each_leaf(node, path, false, [&](const std::string& leaf_path, const Tree& leaf) {
    if (leaf.is_scalar()) into[leaf_path] = leaf.text();
  });
}

std::optional<std::int64_t> whole_number(const Tree* node, const std::string& path,
                                         Diagnostics& errors) {
  if (node == nullptr || node->is_null()) return std::nullopt;
  const auto number = node->as_int();
  if (!number) no_number(*node, path, errors);
  return number;
}

std::optional<std::uint64_t> known_id(const Tree* node, const std::string& path,
                                      Diagnostics& errors) {
  if (node == nullptr || node->is_null()) return std::nullopt;
  const auto id = id_of(node);
  if (!id) no_number(*node, path, errors);
  return id;
}

// A live object differs from the manifest that created it. The API server fills in CRD defaults,
// and operator v1 writes the whole object back from its Go types.

namespace {

// Defaults of scalar fields are the `fallback` column of the field tables instead. Those that are
// zero values need no row, because zero values are dropped.
constexpr auto kV1Defaults = std::to_array<kube::CrdDefault>({
    {"spec.topologySpreadConstraints[].maxSkew", "1"},
    {"spec.*.topologySpreadConstraints[].maxSkew", "1"},
    {"spec.pdms[].topologySpreadConstraints[].maxSkew", "1"},
    {"spec.*.additionalContainers|initContainers[].ports[].protocol", "TCP"},
    {"spec.pdms[].additionalContainers|initContainers[].ports[].protocol", "TCP"},
    {"spec.tidb.service.additionalPorts[].protocol", "TCP"},
});

constexpr auto kV2Defaults = std::to_array<kube::CrdDefault>({
    {"spec.template.spec.overlay.pod.spec.containers|initContainers|ephemeralContainers[].ports[]."
     "protocol",
     "TCP"},
    {"spec.template.spec.overlay.pod.spec.volumes[].azureDisk.fsType", "ext4"},
    {"spec.template.spec.overlay.pod.spec.volumes[].iscsi.iscsiInterface", "default"},
    {"spec.template.spec.overlay.pod.spec.volumes[].rbd.keyring", "/etc/ceph/keyring"},
    {"spec.template.spec.overlay.pod.spec.volumes[].rbd.pool", "rbd"},
    {"spec.template.spec.overlay.pod.spec.volumes[].rbd.user", "admin"},
    {"spec.template.spec.overlay.pod.spec.volumes[].scaleIO.fsType", "xfs"},
    {"spec.template.spec.overlay.pod.spec.volumes[].scaleIO.storageMode", "ThinProvisioned"},
});

/// Mappings of the user's own keys, in which an empty value is significant.
constexpr std::string_view kFreeMappings = "annotations config labels matchLabels nodeSelector";
/// Booleans that are not pointers in Go, so that `false` is omitted when the object is written.
constexpr std::string_view kPlainBooleans =
    "createPassword disableClientAuthn enableDiscoveryMTLS enabled readOnly skipInternalClientCA "
    "stdin stdinOnce tty";

bool is_zero_value(std::string_view key, const Tree& value) {
  // Fields that have their own reader keep a bad value, so that it is reported.
  if (value.as_string() == "") return !is_listed("baseImage cpu memory replicas storage", key);
  if (key == "targetPort") return value.as_int() == 0;
  return value.as_bool() == false && is_listed(kPlainBooleans, key);
}

void canonicalize_quantities(Tree& amounts) {
  if (!amounts.is_map()) return;
  for (auto& [name, amount] : amounts.entries()) {
    if (amount.is_scalar() && kube::parse_quantity(amount.text()))
      amount = Tree::string(kube::canonical_quantity(amount.text()), amount.place());
  }
}

/// `is_main` is true for the mappings whose requests the planner reads and shows as written.
void drop_spelling(Tree& node, bool is_main) {
  if (node.is_list()) {
    for (Tree& item : node.items()) drop_spelling(item, is_main);
  }
  if (!node.is_map()) return;
  std::erase_if(node.entries(),
                [](const Tree::Entry& entry) { return is_zero_value(entry.first, entry.second); });
  for (auto& [key, value] : node.entries()) {
    if (!is_main && is_listed("limits requests resources", key)) canonicalize_quantities(value);
    if (is_listed(kFreeMappings, key)) continue;
    drop_spelling(value,
                  is_main && (is_listed("extra spec template", key) || holds_required_sets(key)));
  }
}

/// JSON has one kind of number, so the operator reads 1.0 in a mapping as an integer.
void canonicalize_numbers(Tree& node) {
  if (node.is_list()) std::ranges::for_each(node.items(), canonicalize_numbers);
  if (node.is_map()) {
    for (auto& [key, value] : node.entries()) canonicalize_numbers(value);
  }
  if (node.kind() != Tree::Kind::Float) return;
  constexpr double kLargestExact = 9e15;
  const double number = node.as_double().value_or(0);
  const bool is_whole = std::abs(number) < kLargestExact && number == std::floor(number);
  node = is_whole ? Tree::integer(static_cast<std::int64_t>(number))
                  : Tree::floating(fmt::format("{:#}", number));
}

/// Text that is not TOML stays text. The review of edits reports it.
void parse_config(Tree* config) {
  if (config == nullptr) return;
  if (config->is_map()) return canonicalize_numbers(*config);
  if (auto parsed = doc::parse_toml(config->text()); parsed && config->as_string())
    *config = std::move(*parsed);
}

void normalize_config(std::string_view component, Tree& block) {
  Tree* config = block.find("config");
  if (config == nullptr) return;
  if (component == "tiflash" && config->is_map()) {
    parse_config(config->find("config"));
    parse_config(config->find("proxy"));
    return;
  }
  if (component == "ticdc" && config->is_map()) {
    // A mapping has only these four keys, and they have other names in TOML.
    Tree settings = Tree::map();
    for (const auto& [key, name] : {std::pair{"gcTTL", "gc-ttl"},
                                    {"logFile", "log-file"},
                                    {"logLevel", "log-level"},
                                    {"timezone", "tz"}}) {
      if (const Tree* value = config->find(key)) settings.set(name, *value);
    }
    *config = std::move(settings);
  }
  parse_config(config);
  erase_added_default(component, *config);
}

void drop_zeros(Tree& table) {
  if (!table.is_map()) return;
  for (auto& [key, value] : table.entries()) drop_zeros(value);
  std::erase_if(table.entries(), [](const Tree::Entry& entry) {
    const Tree& value = entry.second;
    return value.as_int() == 0 || value.as_string() == "" ||
           (value.is_map() && value.entries().empty());
  });
}

/// `baseImage` has a default and overrides `image`. Operators before 1.1 had neither that default
/// nor spec.version, so a manifest without any version is only defaulted if it is for a live
/// object.
void normalize_block(std::string_view component, Tree& block, bool is_released, bool has_version) {
  if (block.is_list()) {
    for (Tree& item : block.items()) normalize_block(component, item, is_released, has_version);
  }
  if (!block.is_map()) return;
  if (is_released && (has_version || block.find("version") != nullptr) &&
      block.find("baseImage") == nullptr)
    block.set("baseImage", Tree::string(default_image(row_at_key(component)->component)));
  normalize_config(component, block);
  if (Tree* extra = block.find("extra")) normalize_block(component, *extra, false, false);
}

void normalize_tidb_cluster(Tree& object, const Tree* other, bool is_released) {
  const auto is_live = [](const Tree* one) {
    return one != nullptr && one->at({"metadata", "resourceVersion"}) != nullptr;
  };
  kube::apply_defaults(object, kV1Defaults);
  const bool has_version =
      object.at({"spec", "version"}) != nullptr || is_live(&object) || is_live(other);
  // The operator writes a TiProxy configuration that was a mapping back with every zero value.
  const auto has_mapping = [](const Tree* one) {
    return value_at(or_null(one), {"spec", "tiproxy", "config"}).is_map();
  };
  const bool has_zeros = has_mapping(&object) || has_mapping(other);
  std::string ns = text_at(object, {"metadata", "namespace"});
  if (ns.empty() && other != nullptr) ns = text_at(*other, {"metadata", "namespace"});
  for (auto& [key, value] : object.find("spec")->entries()) {
    if (row_at_key(key) != nullptr) normalize_block(key, value, is_released, has_version);
    if (Tree* config = value.find("config"); config != nullptr && key == "tiproxy" && has_zeros) {
      drop_zeros(*config);
      // Without the key, the zero values are not written, so even an empty mapping is a change.
      const Tree& peer = value_at(or_null(other), {"spec", "tiproxy"});
      if (config->is_map() && config->entries().empty() && peer.is_map() &&
          value_at(peer, {"config"}).is_null())
        config->set("defaults", Tree::string("explicit"));
    }
    if (is_listed("pds tidbs tikvs", key))
      normalize_block(std::string_view(key).substr(0, key.size() - 1), value, false, false);
    if (key == "cluster" && value.is_map() && text_of(value.find("namespace")) == ns)
      value.erase("namespace");
  }
}

}  // namespace

bool is_proposal(const Documents& side) {
  return std::ranges::any_of(side.objects, [](const Tree& object) {
    return std::ranges::any_of(object.find("spec")->entries(), [](const Tree::Entry& entry) {
      return is_listed("pds tidbs tikvs", entry.first) || entry.second.find("extra") != nullptr ||
             (component_named(entry.first) && holds_required_sets(entry.first) &&
              entry.second.is_list());
    });
  });
}

Documents normalized(const Documents& side, const Documents& other) {
  Documents result = side;
  if (other.kind == Documents::Kind::Values) return result;
  const bool is_released = !is_proposal(side) && !is_proposal(other);
  for (Tree& object : result.objects) {
    if (side.kind == Documents::Kind::Groups) {
      kube::apply_defaults(object, kV2Defaults);
    } else {
      normalize_tidb_cluster(object, counterpart(other, object), is_released);
    }
    drop_spelling(*object.find("spec"), true);
  }
  return result;
}

void erase_added_default(std::string_view component, Tree& config) {
  if (component == "tidb" && value_at(config, {"log", "file", "max-backups"}).as_int() == 3)
    config.find("log")->find("file")->erase("max-backups");
}

}  // namespace ballast::tidb
