// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/backend/stages.hpp"

#include "ballast/core/contains.hpp"
#include "ballast/tidb/backend/list_form.hpp"
#include "ballast/tidb/backend/released_forms.hpp"

#include <fmt/format.h>

#include "../manifests/manifests.hpp"
#include "ballast/tidb/backend/blocks.hpp"
#include <map>
#include <set>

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

}  // namespace ballast::tidb
