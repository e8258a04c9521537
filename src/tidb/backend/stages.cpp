// SPDX-License-Identifier: BSD-2-Clause
// The manifests of each stage of a conversion.
#include <fmt/format.h>

#include <map>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/edits.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/backend/writers.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;
using SetKey = std::pair<Component, std::string>;

class Stager {
 public:
  Stager(const RawCluster& now, const RawCluster& wished, const Documents& desired)
      : now_(now), wished_(wished), desired_(desired) {
    for (const RawSet& set : now.sets) before_[{set.component, set.name}] = plain(set.element);
    for (const RawSet& set : wished.sets) after_[{set.component, set.name}] = plain(set.element);
  }

  std::vector<Stage> make(const std::vector<SetKey>& first) {
    const std::vector<SetKey> order = with_the_rest(first);
    std::vector<Stage> stages;
    for (std::size_t i = 0; i < order.size(); ++i) {
      done_.insert(order[i]);
      const auto& [component, set] = order[i];
      stages.push_back({component, set, fmt::format("{:02}-{}-{}", i + 1, name_of(component), set),
                        i + 1 == order.size() ? whole_desired() : document()});
    }
    return stages;
  }

 private:
  static Tree plain(Tree element) {
    erase_keys(&element, "extra name");
    return element;
  }

  /// Sets that change and that the plan has no step for (it is blocked, or no pod is touched) come
  /// last.
  std::vector<SetKey> with_the_rest(std::vector<SetKey> order) const {
    for (const Component c : kAllComponents) {
      for (const SetKey& key : keys_of(c)) {
        const auto old = before_.find(key);
        const auto wanted = after_.find(key);
        const bool stays =
            old != before_.end() && wanted != after_.end() && old->second == wanted->second;
        if (!stays && !contains(order, key)) order.push_back(key);
      }
    }
    return order;
  }

  bool is_list() const { return wished_.form == Form::List; }

  Tree whole_desired() const {
    if (desired_.kind == Documents::Kind::Values) return desired_.values;
    return manifest_of(*wished_.object);
  }

  /// The element as it is at this stage; nullptr: it is not there.
  const Tree* at_stage(const SetKey& key) const {
    const auto& side = done_.contains(key) ? after_ : before_;
    const auto found = side.find(key);
    return found == side.end() ? nullptr : &found->second;
  }

  /// Sets of a component in the order of the desired file, then those that are still to be removed.
  std::vector<SetKey> keys_of(Component c) const {
    std::vector<SetKey> keys;
    for (const RawCluster* side : {&wished_, &now_}) {
      for (const RawSet& set : side->sets) {
        if (set.component == c) append_once(keys, {c, set.name});
      }
    }
    return keys;
  }

  Tree with_version(Tree element, const SetKey& key) const {
    const Tree* old_version = now_.root->find("version");
    const Tree* new_version = wished_.root->find("version");
    const bool differs =
        new_version != nullptr && (old_version == nullptr || !(*old_version == *new_version));
    if (differs && done_.contains(key) && element.find("version") == nullptr)
      element.set("version", *new_version);
    return element;
  }

  static Tree named(const SetKey& key, const Tree& fields) {
    Tree item = Tree::map({{"name", Tree::string(key.second)}});
    for (const auto& [name, value] : fields.entries()) item.set(name, value);
    return item;
  }

  Tree list_of(Component c) const {
    Tree list = Tree::list();
    for (const SetKey& key : keys_of(c)) {
      if (const Tree* element = at_stage(key))
        list.items().push_back(named(key, with_version(*element, key)));
    }
    return list;
  }

  Tree mapping_of(Component c) const {
    const SetKey first{c, std::string(kDefaultSet)};
    const Tree* element = at_stage(first);
    if (element == nullptr) return {};
    Tree base = with_version(*element, first);
    Tree inherited = base;
    erase_keys(inherited.find("service"), "mysqlNodePort statusNodePort loadBalancerIP");
    Tree extra = Tree::list();
    for (const SetKey& key : keys_of(c)) {
      const Tree* own = at_stage(key);
      if (key == first || own == nullptr) continue;
      extra.items().push_back(named(key, overlay(inherited, with_version(*own, key))));
    }
    if (!extra.items().empty()) base.set("extra", std::move(extra));
    return base;
  }

  Tree document() const {
    Tree root = *now_.root;
    for (const Component c : kAllComponents) {
      if (row_of(c).is_optional) {
        if (done_.contains({c, std::string(kDefaultSet)})) set_block(root, c, mapping_of(c));
        continue;
      }
      Tree part = is_list() ? list_of(c) : mapping_of(c);
      set_block(root, c, part.is_list() && part.items().empty() ? Tree() : std::move(part));
    }
    if (now_.object == nullptr) return root;
    Tree object = manifest_of(*now_.object);
    object.set("spec", std::move(root));
    return object;
  }

  const RawCluster& now_;
  const RawCluster& wished_;
  const Documents& desired_;
  std::map<SetKey, Tree> before_;
  std::map<SetKey, Tree> after_;
  std::set<SetKey> done_;
};

}  // namespace

Tree overlay(const Tree& base, const Tree& wanted) {
  if (!base.is_map() || !wanted.is_map()) return wanted;
  Tree result = Tree::map();
  for (const auto& [key, value] : wanted.entries()) {
    const Tree* old = base.find(key);
    if (old != nullptr && *old == value) continue;
    result.set(key, old == nullptr ? value : overlay(*old, value));
  }
  for (const auto& [key, value] : base.entries()) {
    if (wanted.find(key) == nullptr) result.set(key, Tree::null());
  }
  return result;
}

std::vector<Stage> make_stages(const Documents& current, const Documents& desired,
                               const SpecOptions& options,
                               const std::vector<std::pair<Component, std::string>>& order,
                               Diagnostics& errors) {
  if (desired.kind == Documents::Kind::Groups) return object_stages(current, desired, "", order);
  std::vector<Remark> remarks;
  const RawCluster wished = resolve_sets(desired, options, errors, remarks);
  const RawCluster now = resolve_sets(current, options, errors, remarks);
  if (!errors.empty()) return {};
  if ((wished.form == Form::Hetero || now.form == Form::Hetero) && current.kind == desired.kind &&
      !is_proposal(current) && !is_proposal(desired))
    return object_stages(current, desired, wished.name, order);
  if (order.empty()) return {};
  const auto staged = [](Form form) {
    return form == Form::Values || form == Form::Single || form == Form::List;
  };
  if (!staged(wished.form) || !staged(now.form) || wished.root == nullptr || now.root == nullptr) {
    errors.add(
        "E020", "-",
        "--stages cannot mix these formats; convert both sides with htidb convert --to clusters");
    return {};
  }
  if (wished.form == now.form) return Stager(now, wished, desired).make(order);
  // The list form is the one that both sides can have.
  const Documents now_list = tidb_clusters({list_form(current, options, errors)});
  const Documents wished_list = tidb_clusters({list_form(desired, options, errors)});
  if (!errors.empty()) return {};
  const RawCluster from = resolve_sets(now_list, options, errors, remarks);
  const RawCluster to = resolve_sets(wished_list, options, errors, remarks);
  return Stager(from, to, wished_list).make(order);
}

namespace {

class ObjectStager {
 public:
  ObjectStager(Documents current, Documents desired)
      : state_(std::move(current)), desired_(std::move(desired)) {
    for (Documents* side : {&state_, &desired_}) {
      for (Tree& object : side->objects) object = manifest_of(std::move(object));
    }
  }

  /// Applies the desired state of one set: a group, or one component of a TidbCluster.
  void advance(Component component, const std::string& set, const std::string& main) {
    const bool is_group = desired_.kind == Documents::Kind::Groups;
    const std::string_view key = name_of(component);
    const std::string_view kind = is_group ? row_of(component).group_kind : "TidbCluster";
    const std::string& name = !is_group && set == kDefaultSet ? main : set;
    const Tree* target = find_object(desired_, kind, name);
    const Tree* now = find_object(state_, kind, name);
    if (target == nullptr && now == nullptr) return;
    Tree next = target == nullptr            ? scaled_to_zero(*now, key)
                : now == nullptr || is_group ? *target
                                             : with_component(*now, *target, component);
    if (is_group && now != nullptr && row_of(component).membership != Membership::None)
      shrink_one_by_one(replicas_of(*now), next, component, set);
    put(std::move(next), fmt::format("{}-{}", key, set), component, set);
  }

  /// What no step asked for comes last: other changes, and then the deletions.
  std::vector<Stage> finish() {
    for (const bool is_new : {true, false}) {
      for (const Tree& object : desired_.objects) {
        if (is_new == (counterpart(state_, object) == nullptr)) put(object, object_name_of(object));
      }
    }
    const std::vector<Tree> existing = state_.objects;  // The loop removes objects from the state.
    for (const Tree& object : existing) {
      if (counterpart(desired_, object) != nullptr) continue;
      const std::string name = object_name_of(object);
      put(scaled_to_zero(object, ""), "scale-in-" + name);
      state_.objects.erase(state_.objects.begin() +
                           (counterpart(state_, object) - state_.objects.data()));
      const std::string kind = lower_case(kind_of_object(object));
      const std::string ns = text_at(object, {"metadata", "namespace"});
      record("delete-" + name).command =
          fmt::format("kubectl {}delete {} {}", ns.empty() ? "" : "-n " + shell_word(ns) + " ",
                      shell_word(kind), shell_word(name));
    }
    // The names must sort in the order of the stages.
    const std::size_t digits = std::max<std::size_t>(2, std::to_string(stages_.size()).size());
    for (Stage& stage : stages_) stage.name.insert(0, digits - stage.name.find('-'), '0');
    return std::move(stages_);
  }

 private:
  static std::int64_t replicas_of(const Tree& group) {
    return value_at(group, {"spec", "replicas"}).as_int().value_or(0);
  }

  /// Operator v2 removes all surplus members or stores of a group at once. This writes the stages
  /// between `from` replicas and those of `group`.
  void shrink_one_by_one(std::int64_t from, const Tree& group, Component component,
                         const std::string& set) {
    for (std::int64_t replicas = from - 1; replicas > replicas_of(group); --replicas) {
      Tree step = group;
      step.find("spec")->set("replicas", Tree::integer(replicas));
      put(std::move(step), fmt::format("{}-{}", name_of(component), set), component, set);
    }
  }

  /// With an empty `component`, every component of a TidbCluster is scaled in.
  static Tree scaled_to_zero(Tree object, std::string_view component) {
    Tree& spec = *object.find("spec");
    const Tree zero = Tree::integer(std::int64_t{0});
    if (spec.find("replicas") != nullptr) spec.set("replicas", zero);
    for (auto& [key, block] : spec.entries()) {
      if ((component.empty() || key == component) && block.find("replicas") != nullptr)
        block.set("replicas", zero);
    }
    return object;
  }

  /// The component gets the new cluster-level version as its own until the whole object follows.
  static Tree with_component(Tree object, const Tree& target, Component component) {
    Tree& spec = *object.find("spec");
    const Tree* wanted = find_block(*target.find("spec"), component);
    if (wanted == nullptr || !wanted->is_map()) return object;
    Tree block = *wanted;
    set_block(spec, component, block);
    if (spec == *target.find("spec")) return target;
    const Tree& version = value_at(target, {"spec", "version"});
    if (!version.is_null() && version != value_at(spec, {"version"}) &&
        block.find("version") == nullptr)
      block.set("version", version);
    set_block(spec, component, std::move(block));
    return object;
  }

  void put(Tree object, const std::string& name, Component component = {},
           const std::string& set = {}) {
    const Tree* now = counterpart(state_, object);
    if (now == nullptr) {
      state_.objects.push_back(std::move(object));
    } else if (*now == object) {
      return;
    } else {
      state_.objects[static_cast<std::size_t>(now - state_.objects.data())] = std::move(object);
    }
    record(name, component, set);
  }

  Stage& record(const std::string& name, Component component = {}, const std::string& set = {}) {
    return stages_.emplace_back(Stage{component, set,
                                      fmt::format("{:02}-{}", stages_.size() + 1, name),
                                      kube::list_of(state_.objects)});
  }

  Documents state_;
  Documents desired_;
  std::vector<Stage> stages_;
};

}  // namespace

std::vector<Stage> object_stages(const Documents& current, const Documents& desired,
                                 const std::string& main,
                                 const std::vector<std::pair<Component, std::string>>& order) {
  ObjectStager stager(current, desired);
  for (const auto& [component, set] : order) stager.advance(component, set, main);
  return stager.finish();
}

namespace {

/// One element: name and replicas first, nested resources flattened, an image spelled out.
Tree element_of(const RawSet& set, bool values) {
  Tree element = Tree::map();
  element.set("name", Tree::string(set.name));
  for (const auto& [key, value] : set.element.entries()) {
    if (key == "name" || key == "extra" || value.is_null()) continue;
    if (values && key == "resources" && value.is_map()) {
      for (const auto& [part, amounts] : value.entries()) element.set(part, amounts);
    } else if (values && set.component == Component::Tidb && key == "maxFailoverCount" &&
               value.as_int() == 0) {
      element.set(key, Tree::integer(std::int64_t{3}));  // what the chart makes of it
    } else {
      element.set(key, value);
    }
  }
  if (element.find("image") == nullptr && element.find("baseImage") == nullptr)
    element.set("baseImage", Tree::string(default_image(set.component)));
  return element;
}

Tree metadata_of(const RawCluster& raw) {
  const Tree* own = or_null(raw.object).find("metadata");
  Tree metadata = own == nullptr ? Tree::map() : *own;
  metadata.set("name", Tree::string(raw.name));
  if (!raw.ns.empty()) metadata.set("namespace", Tree::string(raw.ns));
  return metadata;
}

/// Cluster-level keys; those that only a chart knows become what they stand for.
Tree cluster_level(const RawCluster& raw, bool values) {
  Tree spec = Tree::map();
  for (const auto& [key, value] : raw.root->entries()) {
    if (key == "clusterName" || holds_required_sets(key)) continue;
    if (values && key == "enableConfigMapRollout") {
      if (value.as_bool() == true) spec.set("configUpdateStrategy", Tree::string("RollingUpdate"));
    } else if (values && key == "extraLabels") {
      if (value.is_map() && !value.entries().empty()) spec.set("labels", value);
    } else if (!values || is_cluster_key(key, false)) {
      spec.set(key, value);
    }
  }
  return spec;
}

}  // namespace

Tree list_form(const Documents& side, const SpecOptions& options, Diagnostics& errors) {
  if (side.kind == Documents::Kind::Groups) {
    errors.add("E020", "-", "groups cannot be converted to the list format");
    return {};
  }
  std::vector<Remark> remarks;
  const RawCluster raw = resolve_sets(side, options, errors, remarks);
  if (raw.root == nullptr || !errors.empty()) return {};
  if (raw.form == Form::Hetero) {
    errors.add("E020", "-", "several TidbClusters cannot be converted to one list");
    return {};
  }
  const bool values = side.kind == Documents::Kind::Values;
  Tree spec = cluster_level(raw, values);
  for (const Component c : kComponents) {
    if (!raw.given[index_of(c)]) continue;
    const auto is_own = [&](const RawSet& set) { return set.component == c; };
    const auto convert = [&](const RawSet& set) { return element_of(set, values); };
    spec.set(name_of(c), Tree::list(filtered(raw.sets, is_own, convert)));
  }
  return Tree::map({{"apiVersion", Tree::string("pingcap.com/v1alpha1")},
                    {"kind", Tree::string("TidbCluster")},
                    {"metadata", metadata_of(raw)},
                    {"spec", std::move(spec)}});
}

}  // namespace ballast::tidb
