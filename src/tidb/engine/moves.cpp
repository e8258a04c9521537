// SPDX-License-Identifier: BSD-2-Clause
// The ways to carry out an edit that the volumes of a running set cannot follow:
//
// 1. The operator modifies the volumes in place, which copies nothing.
// 2. It replaces them, and the database keeps its one TidbCluster.
// 3. A new set takes over, as the operator's manual describes. PD stays in its set instead, and the
//    user replaces its members. If an edit of the whole TidbCluster moves PD and the stores, no
//    stage can move one of them alone, so a clone takes over.
//
// All three are only proposed. The simulation knows which releases of the operator support the
// first two, so the engine keeps those that work.
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/new_nodes.hpp"
#include "report/verdict/system_table.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/replacement.hpp"
#include "tidb/simulation/scheduling.hpp"
#include "tidb/simulation/volume_modifier.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace ballast::tidb {
namespace {

struct SetMove {
  const SetSpec* set;
  bool changes_volumes;
};

/// Whether the edit itself can keep the pods off their nodes. A broken node is no reason to move.
bool asks_for_other_nodes(const Live& live, const LiveSet& running, const SetSpec& set) {
  const Placement& before = running.spec.placement;
  const Placement& after = set.placement;
  const auto loses_node = [&](const LivePod& pod) {
    const Machine* node = find_by(live.nodes, pod.node, &Machine::name);
    return node != nullptr && node_refusal(*node, before).empty() &&
           !node_refusal(*node, after).empty();
  };
  return after.cpu_milli + after.extra_cpu_milli > before.cpu_milli + before.extra_cpu_milli ||
         after.memory_bytes + after.extra_memory_bytes >
             before.memory_bytes + before.extra_memory_bytes ||
         after.anti_affinity.size() > before.anti_affinity.size() ||
         std::ranges::any_of(running.pods, loses_node);
}

bool has_local_volumes(const Live& live, const LiveSet& set) {
  return std::ranges::any_of(
      set.pods, [&](const LivePod& pod) { return !node_of_volumes(live, set, pod).empty(); });
}

std::optional<SetMove> move_of(const SetSpec& set, const Input& input, const Planned& planned) {
  const LiveSet* live = input.live.find(set.component, set.name);
  if (live == nullptr || live->replicas == 0 || set.replicas == 0) return std::nullopt;

  const Line* line = planned.outcome.first_block();
  const bool stops_here =
      line != nullptr && line->component == set.component && line->set == set.name;
  const bool lacks_nodes = line != nullptr && line->code == "U-CAPACITY";
  const auto is_about_set = [&](const auto& finding) {
    return report::has_trait(finding.code, report::Trait::IgnoredMove) &&
           finding.subject.name == set.statefulset;
  };
  const bool is_ignored = std::ranges::any_of(planned.plan.blocked, is_about_set) ||
                          std::ranges::any_of(planned.plan.warnings, is_about_set);
  // The simulation stops at the first pod without a node, so it does not reach the later sets.
  const SetSpec* current = input.current ? input.current->find(set.component, set.name) : nullptr;
  const bool cannot_follow = current != nullptr && (current->storage_class != set.storage_class ||
                                                    set.storage_bytes < current->storage_bytes);
  const bool has_other_volumes =
      row_of(set.component).is_store() && current != nullptr &&
      contains(planned.plan.blocked, "U-VOLUME-LIST", &plan::Blocked::code) &&
      current->claim_templates != set.claim_templates;
  if (is_ignored || has_other_volumes || (lacks_nodes && cannot_follow)) return SetMove{&set, true};

  const bool is_tied =
      lacks_nodes && !set.claim_templates.empty() &&
      (stops_here || (line->component == Component::Pd && has_local_volumes(input.live, *live)));
  if (!is_tied || !asks_for_other_nodes(input.live, *live, set)) return std::nullopt;
  return SetMove{&set, current != nullptr && current->storage_bytes != set.storage_bytes};
}

engine::Proposal modification() {
  return {.text =
              "turn on the operator's feature gate VolumeModifying, so that it "
              "modifies the volumes in place; --features=VolumeModifying shows that "
              "plan",
          .effect = FixEffect(
              [](Input& changed) { changed.options.features.insert("VolumeModifying"); })};
}

engine::Proposal replacement(const Loaded& loaded, const Input& input,
                             const std::vector<SetMove>& moves) {
  engine::Proposal proposal{
      .text = "let the operator replace the volumes, an alpha feature that needs review",
      .loss = Loss::Effort,
      .cost = "all their data is copied, and the spare pods need volumes of the old kind"};

  std::set<std::string> zones;
  for (const LivePod& pod : all_pods(input.live, Component::Tikv)) {
    if (const Machine* node = find_by(input.live.nodes, pod.node, &Machine::name))
      zones.insert(kube::availability_zone(node->labels));
  }
  for (const auto& [set, changes_volumes] : moves) {
    const doc::Tree* owner = object_of_set(loaded.desired_documents, loaded.desired, *set);
    if (owner == nullptr || !changes_volumes) continue;
    append_once(proposal.set, path_prefix(*owner, loaded.desired) + "enablePVCReplace=true");
    // The replicas of a store stay in its zone, so each zone needs a spare store.
    if (set->component == Component::Tikv && std::ssize(zones) > set->spare_replicas)
      proposal.set.push_back(fmt::format(
          "{}={}", set_key(loaded.desired, set->component, set->name, "spareVolReplaceReplicas"),
          zones.size()));
  }
  return proposal;
}

/// The operator labels pods with the name of their own TidbCluster or group, so the placement rules
/// of a copy must select its new name.
struct Renaming {
  std::string_view label;
  std::string from;
  std::string to;
  bool moves_all_pods;  ///< otherwise, an affinity still attracts the pods to the old object

  void apply(doc::Tree& tree) const {
    const auto rename = [&](doc::Tree* value) {
      if (value != nullptr && value->text() == from) *value = doc::Tree::string(to);
    };
    rename(find_below(tree, {"matchLabels", label}));
    if (doc::Tree* values = tree.find("values");
        values != nullptr && values->is_list() && text_at(tree, {"key"}) == label) {
      for (doc::Tree& value : values->items()) rename(&value);
    }

    if (tree.is_list()) {
      for (doc::Tree& item : tree.items()) apply(item);
    }
    if (!tree.is_map()) return;
    for (auto& [key, child] : tree.entries()) {
      if (key == "podAntiAffinity" && child.is_map()) {
        for (auto& [kind, terms] : child.entries()) extend(terms);
      } else if (key != "podAffinity" || moves_all_pods) {
        apply(child);
      }
    }
  }

  /// The new pods also keep off the hosts of the old ones. A rule for zones cannot stay, because
  /// the old pods may be in every zone.
  void extend(doc::Tree& terms) const {
    if (!terms.is_list()) return;
    const std::vector<doc::Tree> old_terms = terms.items();
    apply(terms);
    for (const doc::Tree& term : old_terms) {
      if (text_at(term, {"topologyKey"}) == kube::kHostLabel ||
          text_at(term, {"podAffinityTerm", "topologyKey"}) == kube::kHostLabel)
        append_once(terms.items(), term);
    }
  }
};

/// The spec of the object that an assignment with a plus adds. Null if it adds none.
doc::Tree added_spec(Documents side, const std::string& assignment) {
  Diagnostics errors;
  apply_sets(side, {assignment}, "", errors);
  return errors.empty() ? value_at(side.objects.back(), {"spec"}) : doc::Tree();
}

/// The assignments that add an object with the desired spec of these sets of `owner`.
engine::Assignments new_object(const Loaded& loaded, const doc::Tree& owner,
                               const std::vector<const SetSpec*>& sets, const std::string& name) {
  const bool is_group = loaded.desired.form == Form::Groups;
  const std::string prefix =
      is_group ? fmt::format("{}/{}.", kind_of_object(owner), name) : name + ".";
  const auto addition_of = [&](const SetSpec& set) {
    const std::string block = is_group ? "" : fmt::format("{}.", name_of(set.component));
    return fmt::format("+{}{}replicas={}", prefix, block, set.replicas);
  };

  Documents model = loaded.desired_documents;
  model.objects = {owner};
  doc::Tree wanted = added_spec(model, addition_of(*sets.front()));
  for (const SetSpec* set : std::span(sets).subspan(1)) {
    const std::string block(name_of(set->component));
    wanted.set(block, value_at(added_spec(model, addition_of(*set)), {block}));
  }
  // Without a config, the operator writes no ConfigMap for the new pods.
  for (const SetSpec* set : sets) {
    doc::Tree* block = wanted.find(name_of(set->component));
    if (block != nullptr && !set->manages_config) block->set("config", doc::Tree::map());
  }
  const std::string_view label = is_group ? "pingcap.com/group" : "app.kubernetes.io/instance";
  Renaming{label, object_name_of(owner), name, sets.size() > 1}.apply(wanted);

  // The addition copies the first object of its kind as it is now, so all that differs is assigned.
  engine::Assignments assignments{addition_of(*sets.front())};
  const doc::Tree copy = added_spec(loaded.current_documents, assignments.front());
  if (copy.is_null() || wanted.is_null()) return {};
  wanted.set("cluster", value_at(copy, {"cluster"}));
  for (const engine::FieldChange& change : engine::field_changes(prefix, copy, wanted))
    assignments.push_back(engine::assignment_of(change.path, change.to));
  return assignments;
}

/// The same if the sets of a component are the items of a list in one object or values file.
engine::Assignments new_item(const engine::EditedObject& object, const ClusterSpec& cluster,
                             const SetSpec& set, const std::string& name) {
  const std::string block(name_of(set.component));
  const std::string key = set_key(cluster, set.component, name, "");
  const std::string path = key.substr(0, key.find('['));
  const doc::Tree& old_list = path.ends_with(".extra") ? value_at(object.after(), {block, "extra"})
                                                       : value_at(object.after(), {path});

  // An item inherits all other fields from the block of its component.
  const doc::Tree* own = item_named(&old_list, set.name);
  doc::Tree item = own != nullptr ? *own : doc::Tree::map();
  item.set("name", doc::Tree::string(name));
  item.set("replicas", doc::Tree::integer(set.replicas));

  doc::Tree list = doc::Tree::list(old_list.items());
  list.items().push_back(std::move(item));
  return {engine::assignment_of(path, list)};
}

/// Adds a set with the desired spec for each one that moves, and then scales the old ones to 0.
engine::Proposal new_sets(const Loaded& loaded, const std::vector<SetMove>& moves,
                          const engine::EditedObject& first_object) {
  const ClusterSpec& cluster = loaded.desired;
  const bool is_object = cluster.form == Form::Groups || adds_tidb_cluster(cluster);
  engine::Proposal proposal{.before = {{}}, .drops_changes = true};
  std::vector<std::string> ends;
  for (const SetMove& move : moves) {
    const SetSpec& set = *move.set;
    const std::string name = name_beside(cluster, set.component, set.name);
    const doc::Tree* owner = object_of_set(loaded.desired_documents, cluster, set);
    if (is_object && owner == nullptr) return {};
    const engine::Assignments addition = is_object ? new_object(loaded, *owner, {&set}, name)
                                                   : new_item(first_object, cluster, set, name);
    if (addition.empty()) return {};

    append_all(proposal.before.front(), addition);
    proposal.paths.push_back(set_key(cluster, set.component, set.name, ""));
    proposal.set.push_back(proposal.paths.back() + "replicas=0");
    ends.push_back(fmt::format("the {} of {} move to the new {} {}",
                               row_of(set.component).is_store() ? "stores" : "pods",
                               set.statefulset, new_set_noun(cluster), name));
  }
  proposal.end = join(ends, "; ");
  if (is_object) return proposal;

  // The operator itself orders the sets of one object, so they need only one stage.
  engine::Assignments sets = std::move(proposal.before.front());
  append_all(sets, proposal.set);
  return {.text = "add a set with the desired spec, so that " + proposal.end,
          .loss = Loss::Effort,
          .cost = "all their data is copied",
          .set = std::move(sets)};
}

/// Adds a copy of the TidbCluster that has PD, and empties the original one component at a time.
engine::Proposal clone(const Loaded& loaded, const SetSpec& pd) {
  const ClusterSpec& cluster = loaded.desired;
  const doc::Tree* owner = object_of_set(loaded.desired_documents, cluster, pd);
  if (owner == nullptr) return {};
  std::vector<const SetSpec*> sets;
  for (const SetSpec& set : all_sets(cluster)) {
    if (set.name == pd.name && set.replicas > 0 && !row_of(set.component).is_microservice())
      sets.push_back(&set);
  }

  const std::string name = object_name_of(*owner) + "-clone";
  const engine::Assignments addition = new_object(loaded, *owner, sets, name);
  if (addition.empty()) return {};
  std::ranges::sort(sets, {}, [](const SetSpec* set) {
    return std::pair(set->component == Component::Pd, row_of(set->component).suspend_rank);
  });
  const auto stages = mapped(sets, [&](const SetSpec* set) {
    return engine::Assignments{set_key(cluster, set->component, set->name, "replicas=0")};
  });
  return {
      .set = stages.front(),
      .before = {addition},
      .after = {stages.begin() + 1, stages.end()},
      .drops_changes = true,
      .end = fmt::format(
          "all pods of {0} move to the new TidbCluster {1}, so the clients must switch to its "
          "Service after the first stage. At the end, remove spec.cluster from {1}, and delete {0}",
          object_name_of(*owner), name)};
}

/// Whether the set has the same block of its TidbCluster before and after the edit.
bool only_inherits_changes(const Loaded& loaded, const SetSpec& set) {
  const auto block_in = [&](const Documents& side) {
    const doc::Tree* owner = object_of_set(side, loaded.desired, set);
    return owner == nullptr ? doc::Tree() : value_at(*owner, {"spec", name_of(set.component)});
  };
  return engine::field_changes("", block_in(loaded.current_documents),
                               block_in(loaded.desired_documents))
      .empty();
}

std::vector<engine::Proposal> routes_for(const Loaded& loaded, std::vector<SetMove> moves,
                                         const engine::EditedObject& first_object) {
  const ClusterSpec& cluster = loaded.desired;
  const auto is_pd = [](const SetMove& move) { return move.set->component == Component::Pd; };
  const SetMove* pd = find_where(moves, is_pd);
  std::vector<engine::Proposal> routes;
  if (pd != nullptr && (cluster.form == Form::Groups || adds_tidb_cluster(cluster))) {
    if (adds_tidb_cluster(cluster) && moves.size() > 1 && only_inherits_changes(loaded, *pd->set))
      return {clone(loaded, *pd->set)};
    routes.push_back({.text = "replace the PD members one at a time",
                      .effect = FixEffect(allow_member_replacement),
                      .paths = {set_key(cluster, Component::Pd, pd->set->name, "")},
                      .before = {{}}});
    std::erase_if(moves, is_pd);
  }
  if (!moves.empty()) routes.push_back(new_sets(loaded, moves, first_object));
  return routes;
}

}  // namespace

std::vector<engine::Proposal> moves_for(const Loaded& loaded, const Input& input,
                                        const Planned& planned,
                                        std::span<const engine::EditedObject> objects) {
  std::vector<SetMove> moves;
  for (const SetSpec& set : all_sets(loaded.desired)) {
    if (const auto move = move_of(set, input, planned)) moves.push_back(*move);
  }
  if (moves.empty()) return {};

  std::vector<engine::Proposal> proposals;
  const bool changes_volumes = std::ranges::any_of(moves, &SetMove::changes_volumes);
  if (changes_volumes && adds_tidb_cluster(loaded.desired)) {
    const auto is_modifiable = [&](const SetMove& move) {
      return can_modify_in_place(input, *move.set);
    };
    proposals.push_back(std::ranges::all_of(moves, is_modifiable)
                            ? modification()
                            : replacement(loaded, input, moves));
  }

  for (engine::Proposal& route : routes_for(loaded, moves, objects.front())) {
    // These are the ways of the manuals, so only a fix that copies nothing makes them needless.
    route.yields_to = changes_volumes ? Loss::None : Loss::Effort;
    const bool is_new = route.effect.has_value() ? !input.options.by_hand : !route.set.empty();
    if (is_new) proposals.push_back(std::move(route));
  }
  return proposals;
}

}  // namespace ballast::tidb
