// SPDX-License-Identifier: BSD-2-Clause
// The objects of an edit, and those that must be applied with them.
#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/model/spec.hpp"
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
  for (const doc::Tree& object : desired.objects)
    objects.push_back({path_prefix(object, loaded.desired), spec_of(counterpart(current, object)),
                       manifest_of(object)});
  for (const doc::Tree& object : current.objects) {
    if (counterpart(desired, object) == nullptr)
      objects.push_back({path_prefix(object, loaded.desired), spec_of(&object)});
  }
  return objects;
}

}  // namespace

std::string path_prefix(const doc::Tree& object, const ClusterSpec& cluster) {
  const std::string name = object_name_of(object);
  if (kind_of_object(object) != "TidbCluster")
    return fmt::format("{}/{}.", kind_of_object(object), name);
  return name == cluster.name ? "" : name + ".";
}

const doc::Tree* owner_of(const Documents& side, const ClusterSpec& cluster, const SetSpec& set) {
  if (cluster.form == Form::Groups)
    return find_object(side, row_of(set.component).group_kind, set.name);
  return find_object(side, "TidbCluster", set.name == kDefaultSet ? cluster.name : set.name);
}

engine::EditFacts edit_facts(const LoadedCluster& cluster, const Input& input,
                             const Planned& planned) {
  engine::EditFacts facts{.objects = edited_objects(cluster.loaded),
                          .growth = capacity_growth(input, planned.outcome.steps),
                          .shows_progress = input.live.pods_known};
  if (!cluster.request.wants_proposals) return facts;

  for (const engine::EditedObject& object : facts.objects)
    facts.guards.push_back(object.prefix + "paused");
  facts.proposals = proposals_for(cluster, input, planned, facts.objects);
  return facts;
}

}  // namespace ballast::tidb
