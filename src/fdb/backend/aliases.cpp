// SPDX-License-Identifier: BSD-2-Clause
// Older names and other spellings of fields, and canonical texts of values.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/sha256.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "doc/manifest.hpp"
#include "doc/tree.hpp"
#include "fdb/backend/crd.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/custom_parameter.hpp"
#include "fdb/model/releases.hpp"
#include "kube/quantity.hpp"

namespace ballast::fdb {

// Names of older operators.

namespace {

using doc::Tree;

struct Rename {
  std::string_view from;  ///< a key of `spec`
  std::string_view to;    ///< a path below `spec`
};

constexpr auto kRenames = std::to_array<Rename>({
    {"storageServersPerDisk", "storageServersPerPod"},
    {"storageServerPerDisk", "storageServersPerPod"},
    {"instancesToRemove", "processGroupsToRemove"},
    {"instancesToRemoveWithoutExclusion", "processGroupsToRemoveWithoutExclusion"},
    {"instanceIDPrefix", "processGroupIDPrefix"},
    {"distributionConfig", "faultDomain.distribution"},
});

/// Removes `key` from `map`, which may be absent, and returns its value.
std::optional<Tree> take_key(Tree* map, std::string_view key) {
  if (map == nullptr || map->find(key) == nullptr) return std::nullopt;
  Tree value = std::move(*map->find(key));
  map->erase(key);
  return value;
}

/// Sets a dotted path. A value that is there already wins, and then the result is false.
bool set_default(Tree& root, std::string_view path, Tree value) {
  const std::vector<std::string_view> keys = split(path, '.');
  Tree* parent = &root;
  for (std::size_t i = 0; i + 1 < keys.size(); ++i) parent = &map_at(*parent, keys[i]);
  if (parent->find(keys.back()) != nullptr) return false;
  parent->set(keys.back(), std::move(value));
  return true;
}

void note_alias(const ReadContext& context, std::string_view from, std::string_view to) {
  const std::string text = fmt::format("spec.{} is read as {}", from, to);
  context.note("alias", text);
  // Logical fault domains get a warning of their own.
  if (to == "spec.faultDomain.distribution") return;
  context.note("not-in-crd", fmt::format("The CRD of operator {} has no spec.{}, so the API "
                                         "server rejects or drops it. In this plan, {}.",
                                         release_name(since::kNewest), from, text));
}

void rename(Tree& spec, const Rename& alias, const ReadContext& context) {
  auto value = take_key(&spec, alias.from);
  if (!value) return;
  if (set_default(spec, alias.to, std::move(*value))) {
    note_alias(context, alias.from, fmt::format("spec.{}", alias.to));
  } else {
    context.note("alias-conflict", fmt::format("spec.{} is ignored, because spec.{} is also set",
                                               alias.from, alias.to));
  }
}

/// Moves `key` of the mapping `parent` to the path `to`. A value that is there already wins.
void move_option(Tree& spec, const std::string& parent, const std::string& key,
                 const std::string& to, const ReadContext& context) {
  auto value = take_key(spec.find(parent), key);
  if (!value) return;
  set_default(spec, to, std::move(*value));
  note_alias(context, parent + "." + key, "spec." + to);
}

void resolve_options(Tree& spec, const ReadContext& context) {
  for (const char* key : {"distributionConfig", "DistributionConfig", "Distribution"})
    move_option(spec, "faultDomain", key, "faultDomain.distribution", context);
  const auto take_flag = [&](Tree* map, const std::string& path, std::string_view key) {
    if (map != nullptr && map->is_map())
      MapReader(map, path, context).raw(key, Tree::Kind::Bool, "true or false");
    return take_key(map, key);
  };
  if (const auto old = take_flag(&spec, "spec", "updatePodsByReplacement")) {
    set_default(spec, "automationOptions.podUpdateStrategy",
                Tree::string(is_true(&*old) ? "Replace" : "Delete", old->place()));
    note_alias(context, "updatePodsByReplacement", "spec.automationOptions.podUpdateStrategy");
  }
  if (const auto old =
          take_flag(spec.find("automationOptions"), "spec.automationOptions", "deletePods")) {
    if (old->as_bool() == false)
      set_default(spec, "automationOptions.deletionMode", Tree::string("None", old->place()));
    note_alias(context, "automationOptions.deletePods", "spec.automationOptions.deletionMode");
  }
  if (!value_at(spec, {"services"}).is_map()) return;
  map_at(spec, "routing");
  move_option(spec, "services", "headless", "routing.headlessService", context);
  move_option(spec, "services", "publicIPSource", "routing.publicIPSource", context);
  spec.erase("services");
}

void move_pod_part(Tree& spec, std::string_view key, const ReadContext& context) {
  auto value = take_key(&spec, key);
  if (!value) return;
  Tree& pod = map_at(map_at(map_at(spec, "processes"), "general"), "podTemplate");
  note_alias(context, key, "spec.processes.general.podTemplate");
  if (key == "podLabels") {
    map_at(pod, "metadata").set("labels", std::move(*value));
  } else if (key == "resources") {
    Tree container =
        Tree::map({{"name", Tree::string("foundationdb")}, {"resources", std::move(*value)}});
    map_at(pod, "spec").set("containers", Tree::list({std::move(container)}));
  } else {
    map_at(pod, "spec")
        .set(key == "podSecurityContext" ? "securityContext" : key, std::move(*value));
  }
}

void resolve_processes(Tree& spec, const ReadContext& context) {
  rename(spec, {"podTemplate", "processes.general.podTemplate"}, context);
  rename(spec, {"customParameters", "processes.general.customParameters"}, context);
  rename(spec, {"volumeClaim", "processes.general.volumeClaimTemplate"}, context);
  for (const Rename& alias :
       {Rename{"volumeSize", "resources.requests.storage"}, {"storageClass", "storageClassName"}}) {
    auto value = take_key(&spec, alias.from);
    if (!value) continue;
    set_default(spec, fmt::format("processes.general.volumeClaimTemplate.spec.{}", alias.to),
                std::move(*value));
    note_alias(context, alias.from, "spec.processes.general.volumeClaimTemplate");
  }
  for (const std::string_view key :
       {"resources", "containers", "initContainers", "volumes", "podSecurityContext",
        "automountServiceAccountToken", "podLabels"})
    move_pod_part(spec, key, context);
  if (!value_at(spec, {"processes"}).is_map()) return;
  for (auto& [name, settings] : spec.find("processes")->entries()) {
    auto value = take_key(&settings, "volumeClaim");
    if (!value) continue;
    set_default(settings, "volumeClaimTemplate", std::move(*value));
    note_alias(context, "processes." + name + ".volumeClaim", "volumeClaimTemplate");
  }
}

const Rename* rename_in(std::string_view path) {
  return find_by(kRenames, path.substr(0, path.find_first_of("=.[")), &Rename::from);
}

/// The list has texts such as "knob_x=1". `value` is as it was typed, and null removes the item.
void assign_parameter(Tree& spec, const std::string& process_class, const std::string& name,
                      const std::string& value) {
  const auto parsed = doc::parse_yaml_as_strings(value, "");
  const bool is_text = parsed && parsed->size() == 1 && parsed->front().is_scalar();
  const std::string item = fmt::format("{}={}", name, is_text ? parsed->front().text() : value);

  std::vector<Tree> items = items_of(spec.at({"processes", process_class, "customParameters"}));
  auto place = std::ranges::find(items, name,
                                 [](const Tree& one) { return split_parameter(one.text()).name; });
  const bool is_removal = value.empty() || value == "null";
  if (place == items.end() && is_removal) return;
  if (place != items.end()) place = items.erase(place);
  if (!is_removal) items.insert(place, Tree::string(item));
  map_at(map_at(spec, "processes"), process_class).set("customParameters", Tree::list(items));
}

}  // namespace

std::string below_spec(const std::string& assignment) {
  constexpr std::string_view kSpec = "spec.";
  return assignment.substr(assignment.starts_with(kSpec) ? kSpec.size() : 0);
}

Status assign_field(Tree& spec, const operators::Schema& schema, const std::string& assignment) {
  const std::string field = current_path(below_spec(assignment));
  const std::string_view path = doc::path_of_assignment(field);
  const std::vector<std::string> keys = doc::path_keys(path);
  const bool is_parameter = keys.size() == 4 && keys[0] == "processes" &&
                            keys[2] == "customParameters" && !contains(path, '[');
  if (!is_parameter || path == field) return doc::set_path(spec, typed_assignment(schema, field));

  assign_parameter(spec, keys[1], keys[3], field.substr(path.size() + 1));
  return {};
}

std::string current_path(const std::string& path) {
  const Rename* alias = rename_in(path);
  return alias == nullptr ? path : std::string(alias->to) + path.substr(alias->from.size());
}

void note_old_name(const std::string& assignment, const ReadContext& context) {
  if (const Rename* alias = rename_in(assignment))
    note_alias(context, alias->from, fmt::format("spec.{}", alias->to));
}

void resolve_aliases(doc::Tree& object, const ReadContext& context) {
  if (!value_at(object, {"spec"}).is_map()) return;
  Tree& spec = *object.find("spec");
  for (const Rename& alias : kRenames) rename(spec, alias, context);
  rename(spec, {"DistributionConfig", "faultDomain.distribution"}, context);
  resolve_options(spec, context);
  resolve_processes(spec, context);
  for (const std::string_view key : {"sidecarVersion", "sidecarVersions", "nextInstanceID"}) {
    if (spec.erase(key)) note_alias(context, key, "nothing");
  }
  // Adding `status` invalidates `spec`.
  for (const std::string key :
       {"runningVersion", "connectionString", "configured", "pendingRemovals"}) {
    auto value = take_key(object.find("spec"), key);
    if (!value) continue;
    if (key == "pendingRemovals") {
      map_at(object, "status").set("pendingRemovalsByPod", std::move(*value));
    } else {
      set_default(object, "status." + key, std::move(*value));
    }
    note_alias(context, key, "status." + key);
  }
}

namespace {

constexpr std::string_view kDefaultSize = "128G";
constexpr doc::Canonical kSame{.amounts_below = "resources", .amount = &kube::canonical_quantity};

/// The keys of `from` that are set, in the order of `keys`.
doc::Tree part_of(const doc::Tree& from, const std::vector<std::string_view>& keys) {
  doc::Tree part = doc::Tree::map();
  for (const std::string_view key : keys) {
    if (const doc::Tree& value = value_at(from, {key}); !value.is_null()) part.set(key, value);
  }
  return part;
}

const doc::Tree* requested(const doc::Tree* claim_spec) {
  return claim_spec == nullptr ? nullptr : claim_spec->at({"resources", "requests", "storage"});
}

bool is_zero_or_missing(const doc::Tree* size) {
  if (size == nullptr || !size->is_scalar() || size->text().empty()) return true;
  const auto quantity = kube::parse_quantity(size->text());
  return quantity && quantity->milli == 0;
}

}  // namespace

std::string canonical_json(const doc::Tree& node) {
  return doc::emit_json(doc::canonical(node, kSame));
}

namespace {

bool is_one_of(std::string_view key, std::initializer_list<std::string_view> keys) {
  return contains(keys, key);
}

/// Pointers are written whatever they hold; these are none. To affinities the operator adds rules
/// of its own, so that nothing and an empty one come to the same.
bool is_left_out(std::string_view key, const doc::Tree& value) {
  if (value.is_null()) return true;
  if (value.is_list()) return value.items().empty();
  if (value.is_map()) {
    return value.entries().empty() &&
           is_one_of(key, {"nodeSelector", "labels", "annotations", "matchLabels", "limits",
                           "requests", "overhead", "affinity", "podAntiAffinity"});
  }
  if (value.kind() == doc::Tree::Kind::String)
    return value.text().empty() && !is_one_of(key, {"storageClassName", "runtimeClassName"});
  if (value.as_bool() == false) {
    return is_one_of(
        key, {"hostNetwork", "hostPID", "hostIPC", "stdin", "stdinOnce", "tty", "readOnly"});
  }
  return value.as_int() == 0 &&
         is_one_of(key, {"initialDelaySeconds", "timeoutSeconds", "periodSeconds",
                         "successThreshold", "failureThreshold", "hostPort"});
}

}  // namespace

std::map<std::string, std::string> leaves_of(const doc::Tree& node) {
  std::map<std::string, std::string> leaves;
  doc::each_leaf(doc::canonical(node, kSame), "", true,
                 [&](const std::string& path, const doc::Tree& leaf) {
                   if (!path.empty())
                     leaves[path] = leaf.is_map() ? "{}" : leaf.is_list() ? "[]" : leaf.text();
                 });
  return leaves;
}

doc::Tree without_empty_fields(const doc::Tree& node) {
  if (node.is_list()) return doc::to_list(node.items(), without_empty_fields);
  if (!node.is_map()) return node;
  doc::Tree map = doc::Tree::map({}, node.place());
  for (const auto& [key, value] : node.entries()) {
    doc::Tree kept = without_empty_fields(value);
    if (!is_left_out(key, kept)) map.set(key, std::move(kept));
  }
  return map;
}

std::string volume_hash(const doc::Tree* claim_spec) {
  doc::Tree spec = claim_spec != nullptr && claim_spec->is_map() ? *claim_spec : doc::Tree::map();
  if (items_of(spec.find("accessModes")).empty())
    spec.set("accessModes", doc::Tree::list({doc::Tree::string("ReadWriteOnce")}));
  doc::Tree& resources = map_at(spec, "resources");
  if (is_zero_or_missing(requested(&spec)))
    map_at(resources, "requests").set("storage", doc::Tree::string(std::string(kDefaultSize)));
  resources = part_of(resources, {"limits", "requests"});
  return sha256_hex(doc::emit_json(part_of(doc::canonical(spec, kSame), kClaimKeys)) + "\n");
}

std::int64_t volume_bytes(const doc::Tree* claim_spec) {
  const doc::Tree* size = requested(claim_spec);
  const auto quantity = kube::parse_quantity(
      is_zero_or_missing(size) ? kDefaultSize : std::string_view(size->text()));
  return quantity ? quantity->value() : 0;
}

}  // namespace ballast::fdb
