// SPDX-License-Identifier: BSD-2-Clause
// The objects of an edit, and the detours for its route. operators/engine/route.hpp explains the
// search.
#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "operators/rules/settings.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/model/spec.hpp"
#include <algorithm>
#include <fmt/format.h>

namespace ballast::tidb {
namespace {

std::string path_prefix(const doc::Tree& object, const ClusterSpec& cluster) {
  const std::string name = object_name_of(object);
  if (kind_of_object(object) != "TidbCluster")
    return fmt::format("{}/{}.", kind_of_object(object), name);
  return name == cluster.name ? "" : name + ".";
}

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
  for (const doc::Tree& object : desired.objects)
    objects.push_back({path_prefix(object, loaded.desired), spec_of(counterpart(current, object)),
                       manifest_of(object)});
  for (const doc::Tree& object : current.objects) {
    if (counterpart(desired, object) == nullptr)
      objects.push_back({path_prefix(object, loaded.desired), spec_of(&object)});
  }
  return objects;
}

/// Stops at the releases that TiDB's upgrade path requires.
engine::Detour intermediate_releases(const std::vector<engine::EditedObject>& objects) {
  engine::Detour detour;
  for (const engine::EditedObject& object : objects) {
    for (const engine::FieldChange& change :
         engine::field_changes(object.prefix, object.before, object.after())) {
      if (!engine::is_version(change.path) || change.to.is_null()) continue;
      detour.paths.push_back(change.path);

      std::string release =
          change.from.is_null() ? text_at(object.before, {"version"}) : change.from.text();
      for (std::size_t stop = 0;; ++stop) {
        const std::string via =
            operators::upgrade_path(operators::Server::Tikv, release, change.to.text()).via;
        if (via.empty() || "v" + via == release) break;
        release = "v" + via;
        if (stop == detour.before.size()) detour.before.emplace_back();
        detour.before[stop].push_back(change.path + "=" + release);
      }
    }
  }
  return detour;
}

bool needs_new_volumes(const SetSpec& set, const Input& input, const plan::Plan& plan) {
  const auto keeps_volumes = [&](const plan::Blocked& block) {
    constexpr auto kIgnored = std::to_array<std::string_view>(
        {"W-CLASS-IGNORED", "W-STORAGE-IGNORED", "W-STORAGE-SHRINK", "B-INSTANCE-SYNC"});
    return contains(kIgnored, block.code);
  };
  const LiveSet* live = input.live.find(set.component, set.name);
  return row_of(set.component).is_store() && live != nullptr && live->replicas > 0 &&
         set.replicas > 0 &&
         (live->spec.storage_class != set.storage_class ||
          live->spec.storage_bytes != set.storage_bytes) &&
         std::ranges::any_of(plan.blocked, keeps_volumes);
}

/// The spec of the object that an assignment with a plus adds. Null if it adds none.
doc::Tree added_spec(Documents side, const std::string& assignment) {
  Diagnostics errors;
  apply_sets(side, {assignment}, "", errors);
  return errors.empty() ? value_at(side.objects.back(), {"spec"}) : doc::Tree();
}

/// Adds a set with the desired spec, and then scales the old one to 0.
void replace_set(const Loaded& loaded, const SetSpec& set, engine::Detour& detour) {
  const ComponentRow& row = row_of(set.component);
  const bool is_group = loaded.desired.form == Form::Groups;
  const doc::Tree* owner =
      find_object(loaded.desired_documents, is_group ? row.group_kind : "TidbCluster",
                  !is_group && set.name == kDefaultSet ? loaded.desired.name : set.name);
  if (owner == nullptr) return;

  const std::string name = name_beside(loaded.desired, set.component, set.name);
  const std::string prefix = is_group ? fmt::format("{}/{}.", row.group_kind, name) : name + ".";
  const std::string block = is_group ? "" : fmt::format("{}.", row.name);
  const std::string addition = fmt::format("+{}{}replicas={}", prefix, block, set.replicas);

  // The addition copies the first object of its kind as it is now, so all that differs is assigned.
  Documents model = loaded.desired_documents;
  model.objects = {*owner};
  const doc::Tree copy = added_spec(loaded.current_documents, addition);
  doc::Tree wanted = added_spec(std::move(model), addition);
  if (copy.is_null() || wanted.is_null()) return;
  wanted.set("cluster", value_at(copy, {"cluster"}));

  detour.before.resize(1);
  detour.before.front().push_back(addition);
  for (const engine::FieldChange& change : engine::field_changes(prefix, copy, wanted))
    detour.before.front().push_back(engine::assignment_of(change.path, change.to));
  detour.paths.push_back(path_prefix(*owner, loaded.desired) + block);
  detour.beside.push_back(detour.paths.back() + "replicas=0");
  detour.end +=
      fmt::format("{}the stores of {} move to the new {} {}", detour.end.empty() ? "" : "; ",
                  set.statefulset, new_set_noun(loaded.desired), name);
}

}  // namespace

engine::EditFacts edit_facts(const LoadedCluster& cluster, const Input& input,
                             const Planned& planned) {
  engine::EditFacts facts{.objects = edited_objects(cluster.loaded),
                          .growth = capacity_growth(input, planned.outcome.steps),
                          .shows_progress = input.live.pods_known};
  if (cluster.request.is_trial) return facts;

  for (const engine::EditedObject& object : facts.objects)
    facts.guards.push_back(object.prefix + "paused");

  engine::Detour new_sets{.drops_changes = true};
  for (const SetSpec& set : all_sets(input.desired)) {
    if (needs_new_volumes(set, input, planned.plan)) replace_set(cluster.loaded, set, new_sets);
  }
  facts.detours = {intermediate_releases(facts.objects), new_sets};
  std::erase_if(facts.detours, [](const engine::Detour& detour) { return detour.before.empty(); });
  return facts;
}

}  // namespace ballast::tidb
