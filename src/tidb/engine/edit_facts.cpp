// SPDX-License-Identifier: BSD-2-Clause
// The objects of an edit, and those that must be applied with them.
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "operators/engine/quotas.hpp"
#include "operators/state/writer.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/checks/workloads.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/moved_sets.hpp"
#include "tidb/simulation/scheduling.hpp"
#include <algorithm>
#include <fmt/format.h>

namespace ballast::tidb {
namespace {

std::vector<engine::EditedObject> edited_objects(const Loaded& loaded) {
  const Documents& current = loaded.current_documents;
  const Documents& desired = loaded.desired_documents;
  if (desired.kind == Documents::Kind::Values)
    return {{.before = current.values, .manifest = desired.values}};

  // Both sides get the same spelling of their quantities.
  const auto spec_of = [](const doc::Tree* object) -> doc::Tree {
    if (object == nullptr) return {};
    return value_at(manifest_of(doc::Tree::map({{"spec", value_at(*object, {"spec"})}})), {"spec"});
  };
  std::vector<engine::EditedObject> objects;
  objects.reserve(desired.objects.size());
  for (const doc::Tree& object : desired.objects)
    objects.push_back({path_prefix(object, loaded.desired), spec_of(counterpart(current, object)),
                       manifest_of(object)});
  for (const doc::Tree& object : current.objects) {
    if (counterpart(desired, object) == nullptr)
      objects.push_back({path_prefix(object, loaded.desired), spec_of(&object)});
  }
  return objects;
}

/// Adds the values that the selector of `budget` needs to select the pods with these labels too.
void extend_selector(doc::Tree& budget, const kube::Labels& labels) {
  doc::Tree& selector = map_at(map_at(budget, "spec"), "selector");
  doc::Tree rules = doc::Tree::list(value_at(selector, {"matchExpressions"}).items());
  doc::Tree equal = doc::Tree::map();
  for (const auto& [key, value] : value_at(selector, {"matchLabels"}).entries()) {
    if (value.text() == lookup(labels, key)) {
      equal.set(key, value);
    } else {
      rules.items().push_back(doc::Tree::map({{"key", doc::Tree::string(key)},
                                              {"operator", doc::Tree::string("In")},
                                              {"values", doc::Tree::list({value})}}));
    }
  }

  for (doc::Tree& rule : rules.items()) {
    const auto own = labels.find(text_at(rule, {"key"}));
    doc::Tree* values = rule.find("values");
    if (own != labels.end() && text_at(rule, {"operator"}) == "In" && values != nullptr)
      append_once(values->items(), doc::Tree::string(own->second));
  }
  selector = doc::Tree::map({{"matchLabels", equal}, {"matchExpressions", rules}});
}

/// A budget that lets one pod of the set be evicted at a time.
doc::Tree own_budget(const doc::Tree& old, const SetSpec& set, const kube::Labels& labels) {
  doc::Tree selected = doc::Tree::map();
  for (const char* key :
       {"app.kubernetes.io/instance", "app.kubernetes.io/component", "pingcap.com/group"}) {
    if (labels.contains(key)) selected.set(key, doc::Tree::string(labels.at(key)));
  }
  doc::Tree budget = renamed(old, set.statefulset);
  budget.set("spec", doc::Tree::map({{"maxUnavailable", doc::Tree::integer(1)},
                                     {"selector", doc::Tree::map({{"matchLabels", selected}})}}));
  return budget;
}

/// The budgets of the desired manifests, and those that the new sets need.
std::vector<doc::Tree> budgets_to_apply(const LoadedCluster& cluster, const Input& input) {
  constexpr std::string_view kKind = "PodDisruptionBudget";
  std::vector<doc::Tree> budgets;
  for (const operators::Source& manifest : cluster.inputs.desired) {
    if (const operators::Source part = manifest.with_only({kKind}); part.documents())
      append_all(budgets, kube::flatten_lists(*part.documents()));
  }

  for (const SetSpec& set : all_sets(input.desired)) {
    if (set.replicas == 0 || input.live.find(set.component, set.name) != nullptr) continue;
    for (const kube::DisruptionBudget* lost : uncovered_budgets(input, set)) {
      const auto is_lost = [&](const doc::Tree& object) {
        return kind_of_object(object) == kKind && object_name_of(object) == lost->meta.name &&
               contains(std::array<std::string, 2>{lost->meta.name_space, ""},
                        namespace_of_object(object));
      };
      const doc::Tree* old = find_where(cluster.loaded.source->objects, is_lost);
      if (old == nullptr) continue;

      // The evictions that two budgets allow add up, so one should cover both sets. But with more
      // pods, minAvailable would allow more evictions.
      if (lost->max_unavailable.empty()) {
        append_once(budgets, own_budget(*old, set, pod_labels(input, set)));
        continue;
      }
      if (find_where(budgets, is_lost) == nullptr) budgets.push_back(*old);
      extend_selector(*find_where(budgets, is_lost), pod_labels(input, set));
    }
  }
  return budgets;
}

bool shows_workloads(const Live& live) {
  return live.pods_known || std::ranges::any_of(all_sets(live), &LiveSet::seen);
}

/// Without the pods, the simulation takes the number and the version of the stores from the spec.
std::string contradicting_stores(const Input& input) {
  const Live& live = input.live;
  if (shows_workloads(live) || !live.store_labels_known) return "";
  const std::vector<SetSpec>& sets = input.desired.of(Component::Tikv);
  const auto stores = filtered(
      live.stores, [](const Store& store) { return store.state != StoreState::Tombstone; });
  if (std::ssize(stores) != total_replicas(sets)) return "PD has another number of stores";

  for (const Store& store : stores) {
    const auto pod = split_pod_name(store.pod);
    const SetSpec* set = pod ? find_by(sets, pod->first, &SetSpec::statefulset) : nullptr;
    if (set == nullptr) continue;
    const auto running = parse_release(store.version);
    const auto desired = parse_release(version_in(*set));
    if (running && desired && *running != *desired)
      return fmt::format("store {} runs {}", store.id, release_name(*running));
  }
  return "";
}

/// The simulation takes the TLS settings from the spec, unless the operator may hold edits back.
std::string contradicting_tls(const Loaded& loaded, const Input& input) {
  for (const LiveSet& set : all_sets(input.live)) {
    for (const char* key : {"tlsClient", "tlsCluster"}) {
      if (set.spec.earlier &&
          set.spec.earlier->pod_template.contains(key) != set.spec.pod_template.contains(key))
        return fmt::format("StatefulSet {} has another setting of {}", set.statefulset, key);
    }
  }

  const auto wants_tls = [](const doc::Tree& object) {
    return doc::is_true(object.at({"spec", "tlsCluster", "enabled"}));
  };
  if (!loaded.source || loaded.desired_documents.objects.empty()) return "";
  const bool is_wanted = std::ranges::any_of(loaded.desired_documents.objects, wants_tls);
  for (const doc::Tree& response : loaded.source->responses) {
    for (const doc::Tree& member : doc::items_of(response.find("members"))) {
      for (const doc::Tree& url : doc::items_of(member.find("client_urls"))) {
        if (url.text().starts_with(is_wanted ? "http://" : "https://"))
          return is_wanted ? "PD does not use TLS" : "PD uses TLS";
      }
    }
  }
  return "";
}

}  // namespace

std::string path_prefix(const doc::Tree& object, const ClusterSpec& cluster) {
  const std::string name = object_name_of(object);
  if (kind_of_object(object) != "TidbCluster")
    return fmt::format("{}/{}.", kind_of_object(object), name);
  return name == cluster.name ? "" : name + ".";
}

const doc::Tree* object_of_set(const Documents& side, const ClusterSpec& cluster,
                               const SetSpec& set) {
  if (cluster.form == Form::Groups)
    return find_object(side, row_of(set.component).group_kind, set.name);
  return find_object(side, "TidbCluster", set.name == kDefaultSet ? cluster.name : set.name);
}

engine::EditFacts edit_facts(const LoadedCluster& cluster, const Input& input,
                             const Planned& planned) {
  engine::EditFacts facts{.objects = edited_objects(cluster.loaded),
                          .companions = budgets_to_apply(cluster, input),
                          .growth = capacity_growth(input, planned.outcome.steps),
                          .shows_progress = input.live.pods_known};
  facts.admission = engine::admission_of(cluster.inputs, namespace_of_cluster(input));
  facts.workloads = started_workloads(input, planned.outcome.steps, facts.admission);
  facts.shows_pods = shows_workloads(input.live) || input.live.store_labels_known;
  if (planned.outcome.steps.empty()) {
    facts.contradiction = contradicting_stores(input);
    if (facts.contradiction.empty()) facts.contradiction = contradicting_tls(cluster.loaded, input);
  }
  if (plan::Remedy removal = empty_tikv_removal(input); !removal.set.empty())
    facts.follow_up = {.text = std::move(removal.text), .set = std::move(removal.set)};
  if (!cluster.request.wants_proposals) return facts;

  for (const engine::EditedObject& object : facts.objects)
    facts.guards.push_back(object.prefix + "paused");
  facts.proposals = proposals_for(cluster, input, planned, facts.objects);
  return facts;
}

}  // namespace ballast::tidb
