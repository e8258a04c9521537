// SPDX-License-Identifier: BSD-2-Clause
// The specs of the custom resources in a written state.

#include "tidb/backend/manifests.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/backend/writers.hpp"

#include "core/strings.hpp"
#include "doc/access.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/state/transition.hpp"
#include <algorithm>

namespace ballast::tidb {

namespace {

using doc::Tree;

/// Whether the running set matches the desired one, apart from replicas and expansions.
bool is_as_wished(const LiveSet& set, const SetSpec* wished) {
  return wished != nullptr && restart_fields(set.spec, *wished).empty() &&
         config_fields(set.spec, *wished).empty() && !has_outdated_templates(set, *wished);
}

/// What a set is specified by: as it was, with what has come to be as wished apart from its pods,
/// the content of its ConfigMap and the size of its volumes.
Tree partly_wished(const Tree& old, const Tree* fresh, const LiveSet& set, const SetSpec* wished) {
  Tree mixed = old;
  if (fresh == nullptr || wished == nullptr) return mixed;
  const auto is_config = [&](const std::string& key) {
    return component_key_use(key, false, set.component) == KeyUse::Config;
  };
  if (config_fields(set.spec, *wished).empty()) {
    std::erase_if(mixed.entries(),
                  [&](const Tree::Entry& entry) { return is_config(entry.first); });
    for (const auto& [key, value] : fresh->entries()) {
      if (is_config(key)) mixed.set(key, value);
    }
  }
  const Tree* storage = fresh->at({"requests", "storage"});
  Tree* requests = mixed.find("requests");
  const bool has_grown = set.spec.storage_bytes == wished->storage_bytes;
  if (has_grown && storage != nullptr && requests != nullptr && requests->is_map())
    requests->set("storage", *storage);
  return mixed;
}

/// The block by which a set runs, from its blocks on the two sides. Either may be null.
Tree running_block(const Input& input, const LiveSet& set, const Tree* old, const Tree* fresh) {
  const SetSpec* desired = input.desired.find(set.component, set.name);
  if (old != nullptr && (fresh == nullptr || !is_as_wished(set, desired)))
    return partly_wished(*old, fresh, set, desired);
  return or_null(fresh);
}

bool is_outdated(const Input& input, Component c, std::string_view set) {
  const LiveSet* live = input.live.find(c, set);
  return live != nullptr && !is_as_wished(*live, input.desired.find(c, set));
}

/// Sets the block of a component with one set to what runs. `was` and `wish` may be null values.
void set_running_block(Tree& spec, const Input& input, Component c, std::string_view set,
                       const Tree& was, const Tree& wish) {
  const LiveSet* live = input.live.find(c, set);
  // Nothing runs by the removed block of an empty set.
  const bool is_dropped = live != nullptr && live->pods.empty() && !wish.is_null() &&
                          find_block(value_at(wish, {"spec"}), c) == nullptr;
  if (live == nullptr || is_dropped) {
    if (!input.live.suspended_of(c)) set_block(spec, c, Tree());
    return;
  }
  Tree block = running_block(input, *live, find_block(value_at(was, {"spec"}), c),
                             find_block(value_at(wish, {"spec"}), c));
  if (!block.is_null()) set_block(spec, c, std::move(block));
}

/// The specification of what runs in the list form: each set as it was, or as it is wished where it
/// has come to that.
Tree running_list(const Input& input, const Tree& was, const Tree& wish) {
  const bool has_was = was.find("spec") != nullptr;
  bool all_wished = true;
  Tree object = wish;
  for (const Component c : kComponents) {
    const bool given = input.current ? input.current->given_of(c) : true;
    Tree list = Tree::list();
    for (const LiveSet& set : input.live.of(c)) {
      const Tree* fresh = item_named(wish.at({"spec", name_of(c)}), set.name);
      all_wished = all_wished && fresh != nullptr && !is_outdated(input, c, set.name);
      Tree block =
          running_block(input, set, item_named(was.at({"spec", name_of(c)}), set.name), fresh);
      if (!block.is_null()) list.items().push_back(std::move(block));
    }
    // A suspended component has no sets that run, and is specified all the same.
    if (input.live.suspended_of(c)) {
      const Tree* whole = (has_was ? was : wish).at({"spec", name_of(c)});
      if (whole != nullptr) list = *whole;
    }
    Tree& spec = *object.find("spec");
    if (given && (!list.items().empty() || wish.at({"spec", name_of(c)}) != nullptr)) {
      spec.set(name_of(c), std::move(list));
    } else {
      spec.erase(name_of(c));
    }
  }
  for (const Component c : kAllComponents) {
    if (row_of(c).is_optional && is_outdated(input, c, kDefaultSet)) all_wished = false;
  }
  if (has_was && !all_wished) {
    Tree spec = *was.find("spec");
    for (const Component c : kComponents) {
      spec.erase(name_of(c));
      if (const Tree* list = object.at({"spec", name_of(c)})) spec.set(name_of(c), *list);
    }
    object.set("spec", std::move(spec));
  }
  for (const Component c : kAllComponents) {
    if (row_of(c).is_optional)
      set_running_block(*object.find("spec"), input, c, kDefaultSet, was, wish);
  }
  return object;
}

/// The configuration of a group that is updated in place comes before its pods.
void config_as_wished(Tree& object, const Tree* wish, const LiveSet& group, const Input& input) {
  const SetSpec* wished = input.desired.find(group.component, group.name);
  if (wish == nullptr || wished == nullptr) return;
  if (!differing(group.spec.config, wished->config).empty()) return;
  Tree* pod = find_below(object, {"spec", "template", "spec"});
  if (pod == nullptr || !pod->is_map()) return;
  pod->erase("config");
  const Tree* config = wish->at({"spec", "template", "spec", "config"});
  if (config != nullptr) pod->set("config", *config);
}

/// Groups: one object each, from the side that it runs by.
std::vector<Tree> running_groups(const Input& input, const Documents& current,
                                 const Documents& desired) {
  std::vector<Tree> objects;
  for (const Tree& object : desired.objects) {
    const std::string kind = lower_case(text_of(object.find("kind")));
    // The Cluster, and the groups that are not simulated, are taken to be as desired.
    if (!component_named(kind.substr(0, kind.rfind("group"))))
      objects.push_back(manifest_of(object));
  }
  for (const Component c : kAllComponents) {
    for (const LiveSet& group : input.live.of(c)) {
      const bool as_wished = is_as_wished(group, input.desired.find(c, group.name));
      const Tree* was = find_object(current, row_of(c).group_kind, group.name);
      const Tree* wish = find_object(desired, row_of(c).group_kind, group.name);
      if (was == nullptr && wish == nullptr) continue;
      Tree copy = manifest_of(was == nullptr || (as_wished && wish != nullptr) ? *wish : *was);
      if (!as_wished) config_as_wished(copy, wish, group, input);
      objects.push_back(std::move(copy));
    }
  }
  return objects;
}

/// One TidbCluster with the components by which it runs; null if none of them runs.
Tree running_part(const Input& input, const Tree* was, const Tree* wish) {
  Tree object = manifest_of(wish != nullptr ? *wish : *was);
  const std::string name = text_at(object, {"metadata", "name"});
  const std::string set = name == input.desired.name ? std::string(kDefaultSet) : name;
  const auto is_behind = [&](Component c) { return is_outdated(input, c, set); };
  // Cluster-level fields reach all components, so they are the old ones until all are updated.
  if (was != nullptr && std::ranges::any_of(kAllComponents, is_behind))
    object.set("spec", *was->find("spec"));
  bool runs = set == kDefaultSet;
  for (const Component c : kAllComponents) {
    runs = runs || input.live.find(c, set) != nullptr || input.live.suspended_of(c);
    set_running_block(*object.find("spec"), input, c, set, or_null(was), or_null(wish));
  }
  return runs || (was != nullptr && wish != nullptr) ? object : Tree();
}

std::vector<Tree> running_parts(const Input& input, const Documents& current,
                                const Documents& desired) {
  std::vector<Tree> objects;
  for (const Tree& wish : desired.objects)
    objects.push_back(running_part(input, counterpart(current, wish), &wish));
  for (const Tree& was : current.objects) {
    if (counterpart(desired, was) == nullptr) objects.push_back(running_part(input, &was, nullptr));
  }
  std::erase_if(objects, [](const Tree& object) { return object.is_null(); });
  return objects;
}

/// Turns the list form back into the released one, in which each component has a single set.
Tree without_lists(Tree object) {
  Tree& spec = *object.find("spec");
  for (const Component c : kComponents) {
    const Tree* list = spec.find(name_of(c));
    if (list == nullptr || !list->is_list()) continue;
    Tree block = list->items().empty() ? Tree() : list->items().front();
    erase_keys(&block, "name");
    set_block(spec, c, std::move(block));
  }
  return object;
}

}  // namespace

StateManifests state_manifests(const Transition& change, const SpecOptions& selection,
                               Diagnostics& errors) {
  const Input& input = change.after;
  const Documents& current = change.current;
  const Documents& desired = change.desired;
  const Form form = input.desired.form;
  StateManifests manifests;

  if (form == Form::Groups || form == Form::Hetero) {
    manifests.desired = mapped(desired.objects, manifest_of);
    if (input.live.exists)
      manifests.running = form == Form::Groups ? running_groups(input, current, desired)
                                               : running_parts(input, current, desired);
  } else {
    const Tree wish = list_form(desired, selection, errors);
    const Tree was =
        current.kind == Documents::Kind::None ? Tree() : list_form(current, selection, errors);
    if (!errors.empty()) return {};
    const bool is_released = form == Form::Single && !is_proposal(desired) &&
                             current.kind != Documents::Kind::Values && !is_proposal(current);
    const auto in_own_form = [&](const Tree& list) {
      return manifest_of(is_released ? without_lists(list) : list);
    };
    manifests.desired = {in_own_form(wish)};
    if (input.live.exists) manifests.running = {in_own_form(running_list(input, was, wish))};
  }

  // An edit that is blocked from the start is still to be made, so the next plan judges it again.
  if (!change.steps.empty() && std::ranges::none_of(change.steps, is_step) &&
      !current.objects.empty())
    manifests.running = mapped(current.objects, manifest_of);

  // In a directory, the objects of operator v2 are recognized by their API group.
  for (Tree& object : manifests.running) {
    if (form == Form::Groups && object.find("apiVersion") == nullptr)
      kube::put(object, "apiVersion", "core.pingcap.com/v1alpha1");
  }
  return manifests;
}

}  // namespace ballast::tidb
