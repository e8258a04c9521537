// SPDX-License-Identifier: BSD-2-Clause
// What kubectl, the API server and `--set` do to a manifest.
#include "tidb/backend/manifests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <span>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "kube/object.hpp"
#include "kube/objects.hpp"
#include "operators/input/validation.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

bool is_v2_cluster(const Tree& object) { return text_of(object.find("kind")) == "Cluster"; }

/// The name of the cluster that an object is part of. A TidbCluster that joins one which is not in
/// the input stands for itself.
std::string cluster_of(const Tree& object, const std::set<std::string>& cluster_names) {
  std::string joined = joined_cluster(object);
  const bool is_group = is_part_kind(kind_of_object(object));
  return is_group || cluster_names.contains(joined) ? joined : object_name_of(object);
}

void keep_namespace(Documents& side, const std::string& ns) {
  if (ns.empty() || !contains(side.objects, ns, namespace_of_object)) return;
  std::erase_if(side.objects, [&](const Tree& object) {
    const std::string said = namespace_of_object(object);
    return !said.empty() && said != ns;
  });
}

bool has_duplicates(const Documents& side) {
  return std::ranges::any_of(
      side.objects, [&](const Tree& object) { return counterpart(side, object) != &object; });
}

bool describes_whole_cluster(const Documents& current, const Documents& desired, bool is_complete) {
  // Another main object does not add to the current one, so the loader must reject it.
  const bool is_v2 = desired.kind == Documents::Kind::Groups;
  const bool has_v2_cluster = std::ranges::any_of(current.objects, is_v2_cluster);
  const auto is_other_cluster = [&](const Tree& one) {
    const bool is_main = is_v2 ? has_v2_cluster && is_v2_cluster(one) : joined_cluster(one).empty();
    return is_main && counterpart(current, one) == nullptr;
  };
  if (!is_complete) return std::ranges::any_of(desired.objects, is_other_cluster);

  if (is_v2) {
    const auto is_group = [](const Tree& one) { return kind_of_object(one).ends_with("Group"); };
    return std::ranges::any_of(desired.objects, is_group) &&
           (!has_v2_cluster || std::ranges::any_of(desired.objects, is_v2_cluster));
  }
  return !std::ranges::all_of(desired.objects, [&](const Tree& part) {
    const std::string joined = joined_cluster(part);
    const auto has = [&](const Documents& side) {
      return contains(side.objects, joined, object_name_of);
    };
    return !joined.empty() && has(current) && !has(desired);
  });
}

/// The CRDs accept a quantity as an integer or a string, but not as a number such as 0.5.
void quote_fractions(Tree& node, bool is_quantity) {
  if (is_quantity && node.kind() == Tree::Kind::Float)
    node = Tree::string(node.text(), node.place());
  if (node.is_list()) {
    for (Tree& item : node.items()) quote_fractions(item, false);
  }
  if (!node.is_map()) return;
  for (auto& [key, value] : node.entries()) {
    if (key != "config") quote_fractions(value, is_listed("cpu memory storage", key));
  }
}

}  // namespace

std::string object_name_of(const Tree& object) { return text_at(object, {"metadata", "name"}); }

std::string namespace_of_object(const Tree& object) {
  return text_at(object, {"metadata", "namespace"});
}

std::string kind_of_object(const Tree& object) { return text_of(object.find("kind")); }

std::string joined_cluster(const Tree& object) {
  return text_at(object, {"spec", "cluster", "name"});
}

bool is_part(const Documents& side, const Tree& object) {
  return std::ranges::any_of(side.objects, [&, joined = joined_cluster(object)](const Tree& other) {
    return &other != &object && object_name_of(other) == joined;
  });
}

Tree renamed(Tree object, const std::string& name) {
  Tree metadata = Tree::map({{"name", Tree::string(name)}});
  if (const Tree* ns = object.at({"metadata", "namespace"})) metadata.set("namespace", *ns);
  object.set("metadata", std::move(metadata));
  return object;
}

void erase_keys(Tree* node, std::string_view keys) {
  if (node == nullptr || !node->is_map()) return;
  for (const std::string_view key : split(keys, ' ')) node->erase(key);
}

Tree* find_below(Tree& tree, std::initializer_list<std::string_view> path) {
  Tree* node = &tree;
  for (const std::string_view key : path) node = node == nullptr ? nullptr : node->find(key);
  return node;
}

const Tree* item_named(const Tree* list, std::string_view name) {
  return find_by(items_of(list), name, [](const Tree& item) { return text_at(item, {"name"}); });
}

const Tree* find_object(const Documents& side, std::string_view kind, std::string_view name) {
  return find_where(side.objects, [&](const Tree& object) {
    return object_name_of(object) == name && kind_of_object(object) == kind;
  });
}

const Tree* counterpart(const Documents& side, const Tree& like) {
  return find_object(side, kind_of_object(like), object_name_of(like));
}

void select_cluster(Documents& current, Documents& desired, std::string name, std::string ns) {
  keep_namespace(desired, ns);
  if (ns.empty() && !desired.objects.empty() && has_duplicates(current))
    ns = namespace_of_object(desired.objects.front());
  keep_namespace(current, ns);

  std::set<std::string> cluster_names;
  for (const Documents* side : {&current, &desired}) {
    if (side->kind != Documents::Kind::Cluster) continue;
    for (const Tree& object : side->objects) cluster_names.insert(object_name_of(object));
  }
  const auto cluster = [&](const Tree& object) { return cluster_of(object, cluster_names); };
  if (name.empty() && !desired.objects.empty()) {
    name = cluster(desired.objects.front());
    const auto is_other = [&](const Tree& object) { return cluster(object) != name; };
    if (std::ranges::any_of(desired.objects, is_other)) return;
  }
  // After a move to a clone, the original has no PD left, and the clone stands for itself.
  const std::string joined = joined_cluster(or_null(find_object(current, "TidbCluster", name)));
  const Tree& original = or_null(find_object(current, "TidbCluster", joined));
  if (value_at(original, {"spec", "pd", "replicas"}).as_int() == 0) cluster_names.erase(joined);
  for (Documents* side : {&current, &desired}) {
    if (name.empty() || !contains(side->objects, name, cluster)) continue;
    std::erase_if(side->objects, [&](const Tree& object) { return cluster(object) != name; });
  }
}

void apply_manifests(const Documents& current, Documents& desired, bool is_complete,
                     Diagnostics& errors) {
  if (desired.objects.empty() || current.kind != desired.kind) return;
  for (Tree& manifest : desired.objects) {
    const Tree* live = counterpart(current, manifest);
    if (live == nullptr) continue;
    auto applied = kube::apply_manifest(*live, manifest);
    if (!applied) {
      errors.add("E015", "metadata.annotations", applied.error().message, applied.error().place);
    } else if (const Tree* spec = applied->find("spec"); spec != nullptr && spec->is_map()) {
      manifest = std::move(*applied);
    }
  }
  if (describes_whole_cluster(current, desired, is_complete)) return;
  std::vector<Tree> all = mapped(current.objects, [&](const Tree& live) {
    const Tree* applied = counterpart(desired, live);
    return applied == nullptr ? live : *applied;
  });
  for (const Tree& manifest : desired.objects) {
    // A repeated object stays repeated, so that the reader reports it.
    if (counterpart(current, manifest) == nullptr || counterpart(desired, manifest) != &manifest)
      all.push_back(manifest);
  }
  desired.objects = std::move(all);
}

Tree manifest_of(Tree object) {
  if (!object.is_map()) return object;
  object.erase("status");
  quote_fractions(object, false);
  Tree* metadata = object.find("metadata");
  if (metadata == nullptr || !metadata->is_map()) return object;
  erase_keys(metadata, "creationTimestamp generation managedFields resourceVersion selfLink uid");
  Tree* annotations = metadata->find("annotations");
  if (annotations != nullptr && annotations->is_map() && annotations->erase(kube::kLastApplied) &&
      annotations->entries().empty())
    metadata->erase("annotations");
  return object;
}

namespace {

const operators::Schema& with_crd(const operators::Schema* base, const Documents& side,
                                  const Tree& object) {
  return side.crds ? side.crds->extended(base, object) : *base;
}

operators::Crd crd_of(const Documents& side, const Tree& object) {
  return side.crds ? side.crds->of(object) : operators::Crds().of(object);
}

/// Whether --set has copied the mapping that lacks a field from an existing object, which may be an
/// excerpt. Such a copy keeps the position of its original.
bool is_copied(const operators::Violation& missing, const Documents& side, const Documents& current,
               const operators::Schema& schema) {
  return missing.place != Place() && std::ranges::any_of(side.objects, [&](const Tree& original) {
           return counterpart(current, original) != nullptr &&
                  contains(rejections(original, {}, schema, crd_of(side, original)), missing.place,
                           &operators::Violation::place);
         });
}

bool is_stored(const Tree& object) {
  return object.find("status") != nullptr || object.at({"metadata", "uid"}) != nullptr;
}

}  // namespace

const operators::Schema& input_schema(const Tree& object) {
  const std::string kind = kind_of_object(object);
  return operators::schema_named(kind == "TidbCluster" ? "ProposedTidbCluster" : kind);
}

void check_against_crds(const Documents& side, const Documents& current, const Documents& accepted,
                        Diagnostics& errors) {
  using Kind = operators::Violation::Kind;
  for (const auto& one : wrong_types(side.values, operators::schema_named("ChartValues"), ""))
    errors.add("E015", one.path, one.message, one.place);
  for (const Tree& object : side.objects) {
    const operators::Schema& schema = with_crd(&input_schema(object), side, object);
    const Tree& known = &side == &current ? object : or_null(counterpart(current, object));
    const operators::PlannedObject planned{.object = object,
                                           .known = known,
                                           .accepted = counterpart(accepted, object),
                                           .is_stored = is_stored(known)};
    for (const operators::Violation& one : input_errors(planned, schema, crd_of(side, object))) {
      // In the proposed formats, a set inherits the fields that it omits.
      if (one.kind == Kind::Missing && is_proposal(side)) continue;
      if (one.kind == Kind::Missing && known.is_null() && is_copied(one, side, current, schema))
        continue;
      const bool is_from_set =
          one.place == Place() && !one.is_wrong_type() && one.kind != Kind::Missing;
      errors.add(is_from_set ? "E019" : "E015", one.path,
                 message_with_advice(one, schema, value_at(object, {"spec"})), one.place);
    }
  }
}

Documents stored_objects(const Documents& side) {
  Documents stored = tidb_clusters(filtered(side.objects, is_stored));
  stored.crds = side.crds;
  return stored;
}

void check_output(const Tree& document, const Documents& accepted, Diagnostics& errors) {
  for (const Tree& object : kube::flatten_lists({document})) {
    if (object.find("spec") == nullptr || is_proposal(tidb_clusters({object}))) continue;
    const std::string kind = kind_of_object(object);
    const operators::Schema& schema = with_crd(&operators::schema_named(kind), accepted, object);
    const Tree& known = or_null(counterpart(accepted, object));
    for (const auto& one : rejections(object, known, schema, crd_of(accepted, object))) {
      errors.add("E015", one.path,
                 fmt::format("the API server would reject the {} {}: {}", kind,
                             object_name_of(object), one.message),
                 one.place);
    }
  }
}

// --set PATH=VALUE: finds the object that a path starts in, and rejects a path that names nothing.

namespace {

using doc::path_keys;
using Keys = std::span<const std::string>;

struct WrongKey {
  std::string key;
  std::string near;  ///< empty if no key at its level is similar
};
using KeyCheck = std::optional<WrongKey>;

WrongKey no_such_key(const std::string& key, std::optional<std::string_view> near) {
  return {key, std::string(near.value_or(""))};
}

/// `advice` is for a key that is not simply misspelled.
std::unexpected<Error> reject_key(const WrongKey& wrong, const std::string& advice) {
  return fail(
      fmt::format("there is no field {}{}", quoted(wrong.key),
                  wrong.near.empty() ? advice : "; the nearest key is " + quoted(wrong.near)));
}

/// Checks a field and, if the table lists them, its own keys. Deeper keys are not checked.
KeyCheck check_field(Scope scope, std::string_view component, Keys keys) {
  if (keys.empty()) return {};
  const Field* field = find_field(scope, keys[0], component);
  if (field == nullptr)
    return no_such_key(keys[0], nearest(keys[0], field_names(scope, component)));
  if (keys.size() < 2 || field->keys.empty() || is_listed(field->keys, keys[1])) return {};
  return no_such_key(keys[1], nearest(keys[1], split(field->keys, ' ')));
}

KeyCheck check_values_path(Keys keys) {
  if (!is_cluster_key(keys[0], true))
    return no_such_key(keys[0], nearest_cluster_key(keys[0], true));
  const auto component = component_named(keys[0]);
  const std::size_t at = keys.size() > 1 && keys[1] == "extra" ? 2 : 1;
  if (!component || row_of(*component).is_optional || keys.size() <= at ||
      is_component_key(keys[at], true, *component))
    return {};
  return no_such_key(keys[at], nearest_component_key(keys[at], true, *component));
}

KeyCheck check_object_path(const std::string& kind, Keys keys) {
  if (kind == "Cluster") return check_field(Scope::Cluster, "", keys);
  if (kind != "TidbCluster") {
    const std::string_view component = component_of_group(kind);
    if (keys[0] == "version") return no_such_key(keys[0], "template.spec.version");
    if (keys.size() < 3 || keys[0] != "template") return check_field(Scope::Group, component, keys);
    if (keys[1] == "spec") return check_field(Scope::GroupTemplate, component, keys.subspan(2));
    if (keys[1] != "metadata") return check_field(Scope::Group, component, keys);
    constexpr std::string_view kMetadata = "annotations labels name";
    if (is_listed(kMetadata, keys[2])) return {};
    return no_such_key(keys[2], nearest(keys[2], split(kMetadata, ' ')));
  }
  std::string_view component = keys[0];
  if (is_listed("pds tidbs tikvs", component)) component.remove_suffix(1);
  if (component != "discovery" && row_at_key(component) == nullptr)
    return check_field(Scope::TidbCluster, "", keys);
  return check_field(Scope::Component, component,
                     keys.subspan(keys.size() > 1 && keys[1] == "extra" ? 2 : 1));
}

/// Removes "PREFIX." from the start of `path`, if it is there.
bool cut_prefix(std::string& path, const std::string& prefix) {
  if (path.size() <= prefix.size() + 1 || !path.starts_with(prefix + ".")) return false;
  path.erase(0, prefix.size() + 1);
  return true;
}

/// The TidbCluster that the others join.
Tree* main_object(Documents& side, const std::string& object_name) {
  Tree* part = nullptr;
  for (Tree& object : side.objects) {
    if (!object_name.empty() && object_name_of(object) != object_name) continue;
    if (object.at({"spec", "cluster", "name"}) == nullptr) return &object;
    if (part == nullptr) part = &object;
  }
  return part;
}

/// A heterogeneous TidbCluster with the cluster-level fields of `main` and one of its components.
Tree new_part(const Tree& main, const std::string& component) {
  Tree part = manifest_of(main);
  Tree& spec = *part.find("spec");
  std::erase_if(spec.entries(), [&](const Tree::Entry& entry) {
    return entry.first != component &&
           (component_named(entry.first) || is_other_component(entry.first) ||
            entry.first == "discovery");
  });
  spec.set("cluster", Tree::map({{"name", Tree::string(object_name_of(main))}}));
  // A node port or a load balancer address can belong to only one Service.
  if (Tree* block = spec.find(component))
    erase_keys(block->find("service"), "clusterIP loadBalancerIP mysqlNodePort statusNodePort");
  return part;
}

/// "+NAME.COMPONENT..." adds a TidbCluster and "+KIND/NAME..." a group, each as a copy.
Result<Tree*> add_object(Documents& side, const std::string& object_name, std::string& path) {
  const std::vector<std::string> keys = path_keys(path.substr(1));
  const std::size_t slash = keys[0].find('/');
  const bool is_group = side.kind == Documents::Kind::Groups;
  const std::string name = slash == std::string::npos ? keys[0] : keys[0].substr(slash + 1);
  const Tree* source = is_group ? find_by(side.objects, keys[0].substr(0, slash), kind_of_object)
                                : main_object(side, object_name);
  if (source == nullptr || keys.size() < 2 || !is_dns_label(name) ||
      is_group == (slash == std::string::npos)) {
    return fail(is_group ? "expected +KIND/NAME.FIELD, with a kind of group that already exists"
                         : "expected +NAME.COMPONENT.FIELD");
  }
  Tree object = is_group
                    ? manifest_of(*source)
                    : new_part(*source, keys[1] == "spec" && keys.size() > 2 ? keys[2] : keys[1]);
  object = renamed(std::move(object), name);
  if (counterpart(side, object) != nullptr) return fail(quoted(name) + " already exists");
  path.erase(0, keys[0].size() + 2);
  return &side.objects.emplace_back(std::move(object));
}

/// The object whose name, or "KIND/NAME", starts the path. That prefix is removed.
Result<Tree*> named_object(Documents& side, std::string& path) {
  std::vector<Tree*> matches;
  for (Tree& object : side.objects) {
    if (cut_prefix(path, kind_of_object(object) + "/" + object_name_of(object))) return &object;
    if (path.starts_with(object_name_of(object) + ".")) matches.push_back(&object);
  }
  // A group often has the name of its Cluster, and takes priority over it.
  if (matches.size() > 1)
    std::erase_if(matches, [](const Tree* one) { return kind_of_object(*one) == "Cluster"; });
  if (matches.empty()) return nullptr;
  const std::string name = object_name_of(*matches.front());
  if (matches.size() > 1) {
    return fail(
        fmt::format("several objects are named {}; start the path with the kind, as in {}/{}",
                    quoted(name), kind_of_object(*matches.back()), name));
  }
  cut_prefix(path, name);
  return matches.front();
}

Result<Tree*> target_object(Documents& side, const std::string& object_name, std::string& path) {
  if (path.starts_with('+')) return add_object(side, object_name, path);
  const std::string first = path_keys(path).front();
  const bool is_group = side.kind == Documents::Kind::Groups;
  if (is_group || (first != "spec" && !is_cluster_key(first, false))) {
    if (auto named = named_object(side, path); !named || *named != nullptr) return named;
  }
  if (is_group) {
    const auto names = mapped(side.objects, object_name_of);
    return fail("the path must start with the name of a group or of the Cluster" +
                did_you_mean(first, std::vector<std::string_view>(names.begin(), names.end())));
  }
  Tree* main = main_object(side, object_name);
  if (main == nullptr) return fail("there is no object to change");
  return main;
}

Status assign(Documents& side, const std::string& assignment, const std::string& object_name) {
  const std::size_t equals = doc::path_of_assignment(assignment).size();
  if (equals == assignment.size() || equals == 0) return fail("expected PATH=VALUE");
  std::string path = assignment.substr(0, equals);
  const std::string value = assignment.substr(equals);
  if (side.kind == Documents::Kind::Values) {
    const operators::Schema& chart = operators::schema_named("ChartValues");
    if (const KeyCheck wrong = check_values_path(path_keys(path)))
      return reject_key(*wrong, path_advice(chart, side.values, path));
    return set_through_config(side.values, typed_assignment(chart, path + value));
  }
  const auto object = target_object(side, object_name, path);
  if (!object) return std::unexpected(object.error());
  cut_prefix(path, "spec");
  const operators::Schema& schema = with_crd(&input_schema(**object), side, **object);
  const auto keys = path_keys(path);
  const bool is_only_in_crd = has_field(schema, keys) && !has_field(input_schema(**object), keys);
  Tree& spec = *(*object)->find("spec");
  if (const KeyCheck wrong = check_object_path(kind_of_object(**object), keys);
      wrong && !is_only_in_crd) {
    const std::string prefix = assignment.substr(0, equals - path.size());
    return reject_key(*wrong, path_advice(schema, spec, path, prefix));
  }
  return set_through_config(spec, typed_assignment(schema, path + value));
}

}  // namespace

void keep_assigned_objects(const Documents& current, Documents& desired,
                           const std::vector<std::string>& assignments) {
  if (current.kind != desired.kind) return;
  for (const Tree& object : current.objects) {
    const std::string name = object_name_of(object);
    const bool is_name_taken =
        contains(desired.objects, name, object_name_of) ||
        (desired.kind != Documents::Kind::Groups && is_cluster_key(name, false));
    const auto names_it = [&](const std::string& assignment) {
      return assignment.starts_with(fmt::format("{}/{}.", kind_of_object(object), name)) ||
             (!is_name_taken && assignment.starts_with(name + "."));
    };
    if (counterpart(desired, object) == nullptr && std::ranges::any_of(assignments, names_it))
      desired.objects.push_back(object);
  }
}

void apply_sets(Documents& side, const std::vector<std::string>& assignments,
                const std::string& object_name, Diagnostics& errors) {
  // The check needs only the top-level fields, so one kind can stand for the similar ones.
  const char* kind = side.kind == Documents::Kind::Groups ? "TiKVGroup" : "TidbCluster";
  for (const std::string& assignment : assignments) {
    if (const Status valid = check_assignment(operators::schema_named(kind), assignment); !valid) {
      errors.add("E019", "-", valid.error().message);
    } else if (const Status done = assign(side, assignment, object_name); !done) {
      errors.add("E019", "-", operators::blamed_on(assignment, done.error().message));
    }
  }
}

}  // namespace ballast::tidb
