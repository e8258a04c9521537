// SPDX-License-Identifier: BSD-2-Clause
// The fixes for a block, and the stages of an upgrade, as proposals for the engine; see
// operators/engine/proposal.hpp. The ways to move a set are in moves.cpp.
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/model/live.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace ballast::tidb {
namespace {

using Json = nlohmann::json;

operators::Source list_source(const std::string& name, const Json& items) {
  return {name, Json{{"apiVersion", "v1"}, {"kind", "List"}, {"items", items}}.dump()};
}

Json node_object(const Machine& node) {
  const Json size{{"cpu", fmt::format("{}m", node.cpu_milli - node.used_cpu_milli)},
                  {"memory", std::to_string(node.memory_bytes - node.used_memory_bytes)},
                  {"pods", "110"}};
  const Json ready{{"type", "Ready"}, {"status", "True"}};
  return {{"apiVersion", "v1"},
          {"kind", "Node"},
          {"metadata", {{"name", node.name}, {"labels", node.labels}}},
          {"status", {{"allocatable", size}, {"conditions", Json::array({ready})}}}};
}

Json volume_object(const Volume& volume, const std::string& storage_class) {
  const Json host{{"key", "kubernetes.io/hostname"},
                  {"operator", "In"},
                  {"values", Json::array({volume.node})}};
  const Json term{{"matchExpressions", Json::array({host})}};
  return {{"apiVersion", "v1"},
          {"kind", "PersistentVolume"},
          {"metadata", {{"name", volume.name}}},
          {"spec",
           {{"accessModes", Json::array({"ReadWriteOnce"})},
            {"capacity", {{"storage", std::to_string(volume.bytes)}}},
            {"storageClassName", storage_class},
            {"nodeAffinity", {{"required", {{"nodeSelectorTerms", Json::array({term})}}}}}}},
          {"status", {{"phase", "Available"}}}};
}

/// The nodes and volumes that `after` has behind those of `before`.
engine::NewNodes added_nodes(const Live& before, const Live& after) {
  const auto nodes = std::span(after.nodes).subspan(before.nodes.size());
  if (nodes.empty()) return {};
  engine::NewNodes added{.count = std::ssize(nodes),
                         .nodes = {list_source("the new nodes", mapped(nodes, node_object))}};

  const kube::StorageClass* default_class =
      after.scheduling ? find_by(after.scheduling->classes, true, &kube::StorageClass::is_default)
                       : nullptr;
  const auto volumes =
      mapped(std::span(after.volumes).subspan(before.volumes.size()), [&](const Volume& volume) {
        const bool is_default = volume.storage_class.empty() && default_class != nullptr;
        return volume_object(volume, is_default ? default_class->name : volume.storage_class);
      });
  if (!volumes.empty()) added.volumes = {list_source("the volumes of the new nodes", volumes)};
  return added;
}

/// New nodes must be inputs, so that the later stages of a route have them.
engine::Proposal with_nodes_as_inputs(engine::Proposal fix, const Input& input) {
  if (!fix.effect.has_value()) return fix;

  Input changed = input;
  std::any_cast<const FixEffect&>(fix.effect)(changed);
  fix.new_nodes = added_nodes(input.live, changed.live);
  if (fix.new_nodes.count > 0) fix.effect.reset();
  return fix;
}

/// Components of one TidbCluster that are upgraded one after the other.
struct UpgradeTurn {
  const engine::EditedObject* owner;
  std::vector<std::string> components;
};

/// The turns of all sets that have pods and another version, in the order of TiDB's manual.
std::vector<UpgradeTurn> upgrade_turns(const Loaded& loaded, const ClusterSpec& current,
                                       std::span<const engine::EditedObject> objects,
                                       const std::string& version) {
  std::vector<UpgradeTurn> turns;
  for (const ComponentRow& row : kComponentTable) {
    // TiProxy has its own version numbers, and the microservices have no block of their own.
    if (row.component == Component::Tiproxy || row.is_microservice()) continue;
    for (const SetSpec& set : current.of(row.component)) {
      const doc::Tree* object = object_of_set(loaded.desired_documents, loaded.desired, set);
      if (set.replicas == 0 || set.version == version || object == nullptr) continue;
      const auto* owner =
          find_by(objects, path_prefix(*object, loaded.desired), &engine::EditedObject::prefix);
      if (turns.empty() || turns.back().owner != owner) turns.push_back({owner, {}});
      turns.back().components.emplace_back(row.name);
    }
  }
  return turns;
}

/// The operator cannot finish the rollout of such a set, and then upgrades no later component.
bool has_empty_tikv(const engine::EditedObject& object) {
  return value_at(object.before, {"tikv", "replicas"}).as_int() == 0 &&
         value_at(object.after(), {"tikv", "replicas"}).as_int().value_or(0) == 0;
}

/// The stages that take all turns to one release. In its last turn, a TidbCluster gets the version
/// itself, and the components lose the versions that only the earlier turns needed.
std::vector<engine::Assignments> upgrade_stages(const std::vector<UpgradeTurn>& turns,
                                                const std::string& release) {
  std::vector<engine::Assignments> stages;
  for (auto turn = turns.begin(); turn != turns.end(); ++turn) {
    const engine::EditedObject& owner = *turn->owner;
    engine::Assignments& stage = stages.emplace_back();
    const auto assign = [&](const std::string& component, const std::string& value) {
      stage.push_back(fmt::format("{}{}.version={}", owner.prefix, component, value));
    };
    if (contains(std::span(turn + 1, turns.end()), &owner, &UpgradeTurn::owner)) {
      for (const std::string& component : turn->components) assign(component, release);
      continue;
    }

    stage.push_back(fmt::format("{}version={}", owner.prefix, release));
    if (has_empty_tikv(owner)) stage.push_back(owner.prefix + "tikv=null");
    for (const UpgradeTurn& own : turns) {
      if (own.owner != &owner) continue;
      for (const std::string& component : own.components) {
        if (owner.after().at({component, "version"}) != nullptr) {
          assign(component, release);
        } else if (&own != &*turn || owner.before.at({component, "version"}) != nullptr) {
          assign(component, "null");
        }
      }
    }
  }
  return stages;
}

/// The operator keeps the order of the components only within one TidbCluster, so a database with
/// several gets a stage for each turn.
engine::Proposal ordered_upgrade(const Loaded& loaded,
                                 std::span<const engine::EditedObject> objects) {
  const std::vector<engine::FieldChange> changes = engine::version_changes(objects);
  const auto target_of = [](const engine::FieldChange& change) { return change.to.text(); };
  if (changes.empty() || !loaded.current || loaded.desired.form != Form::Hetero) return {};
  const std::string version = target_of(changes.front());
  const std::vector<UpgradeTurn> turns = upgrade_turns(loaded, *loaded.current, objects, version);
  if (turns.size() < 2 || std::ranges::count(changes, version, target_of) != std::ssize(changes))
    return {};

  engine::Proposal proposal{.paths = mapped(changes, &engine::FieldChange::path),
                            .drops_changes = true};
  auto releases = engine::upgrade_stops(operators::Server::Tikv, changes[0].from.text(), version);
  releases.push_back(version);
  for (const std::string& release : releases)
    append_all(proposal.before, upgrade_stages(turns, release));
  proposal.set = std::move(proposal.before.back());
  proposal.before.pop_back();

  std::vector<std::string> ends;
  for (const UpgradeTurn& turn : turns) {
    const engine::EditedObject& owner = *turn.owner;
    const std::string name = object_name_of(owner.manifest);
    if (text_at(owner.after(), {"version"}) != version)
      append_once(ends, name + " is upgraded too");
    if (has_empty_tikv(owner) && owner.after().find("tikv") != nullptr)
      append_once(ends, name + " loses its empty block tikv");
  }
  proposal.end = join(ends, "; ");
  return proposal;
}

}  // namespace

std::vector<engine::Proposal> proposals_for(const LoadedCluster& cluster, const Input& input,
                                            const Planned& planned,
                                            std::span<const engine::EditedObject> objects) {
  std::vector<engine::Proposal> proposals;
  if (const Line* block = planned.outcome.first_block()) {
    for (engine::Proposal& fix : fixes_for(input, *block))
      proposals.push_back(with_nodes_as_inputs(std::move(fix), input));
  }
  if (cluster.request.asks<engine::Undo>()) return proposals;

  append_all(proposals, moves_for(cluster.loaded, input, planned, objects));
  engine::Proposal upgrade = ordered_upgrade(cluster.loaded, objects);
  if (!upgrade.has_stages()) upgrade = intermediate_releases(operators::Server::Tikv, objects);
  if (upgrade.has_stages()) proposals.push_back(std::move(upgrade));
  return proposals;
}

}  // namespace ballast::tidb
