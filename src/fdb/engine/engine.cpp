// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/engine/engine.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/engine/questions.hpp"
#include "plan/new_groups.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace ballast::fdb {
namespace {

/// hfdb used to assume a recovery after each of these steps. That changes the waits and the order,
/// so such a plan can only be compared with one that assumes the same.
bool has_assumed_recovery(const plan::Step& step) {
  return (step.action == "exclude" || step.action == "include") &&
         step.system.find("timing_model") == nullptr;
}

/// Plans up to 0.7.0 give a new group the ID of one that they have removed. On the same snapshot,
/// such a plan can only be compared with one that does the same.
bool has_reused_ids(const plan::Plan& saved) {
  std::set<std::string> dropped;
  for (const plan::Step& step : saved.steps) {
    for (const plan::Subject& group : plan::objects_of(step)) {
      if (step.action == "drop-process-group") dropped.insert(group.name);
      if (step.action == "add-process-group" && dropped.contains(group.name)) return true;
    }
  }
  return false;
}

PlanOptions plan_options(const engine::InputSet& inputs, const engine::Request& request,
                         const Options& given) {
  PlanOptions options{request.mode, given};
  // An earlier stage has already replaced the operator.
  if (inputs.is_predicted && options.operator_version.is_known())
    options.running_operator = options.operator_version;

  const auto* undo = std::get_if<engine::Undo>(&request.question);
  const auto* drain = undo != nullptr && undo->drain
                          ? &*undo->drain
                          : std::get_if<engine::Drain>(&request.question);
  if (drain != nullptr) {
    options.drained_nodes = drain->nodes;
    options.drained_zones = drain->zones;
  } else {
    options.drained_classes.clear();
    options.drained_conditions.clear();
    options.drained_node_labels.clear();
  }

  if (request.saved == nullptr || undo != nullptr) return options;
  if (std::ranges::any_of(request.saved->steps, has_assumed_recovery))
    options.assumes_recoveries = true;
  options.reuses_ids = has_reused_ids(*request.saved);
  return options;
}

/// Only a cluster that runs can be edited. A saved plan shows for which kind it was made.
BareManifest bare_manifest_for(const engine::InputSet& inputs, const engine::Request& request) {
  if (request.saved != nullptr) {
    const Value* coordinators = request.saved->before.find("coordinators");
    // Earlier releases planned a creation for an edit too. If they rejected it as an edit, the
    // saved plan must not pass now.
    const bool was_rejected =
        contains(request.saved->blocked, "blocked-if-running", &plan::Blocked::code) ||
        contains(request.saved->warnings, "fails-if-running", &plan::Warning::code);
    const bool is_creation =
        coordinators != nullptr && *coordinators == Value::list() && !was_rejected;
    return is_creation ? BareManifest::NewCluster : BareManifest::RunningCluster;
  }
  const bool has_edit = !request.selection.sets.empty() || !request.peer_sets.empty() ||
                        request.asks<engine::Goal>() || !inputs.later_stages.empty();
  return has_edit ? BareManifest::RunningCluster : BareManifest::NewCluster;
}

/// The object of the inputs and then its peers, each with its own desired state.
engine::OrErrors<std::vector<Loaded>> load_with_peers(const engine::InputSet& inputs,
                                                      const engine::Request& request,
                                                      const Options& options, BareManifest bare) {
  std::vector<LoadResult> objects;
  objects.push_back(load_inputs(inputs, request.selection, options, bare, ObjectRole::WithPeers));
  // Beside an export, a peer without a status is about to join the database.
  if (objects.front() && objects.front()->snapshot.given.status) bare = BareManifest::NewCluster;
  std::vector<std::string> manifests = mapped(inputs.current, &operators::Source::name);

  const operators::Selection of_peers{.sets = request.peer_sets, .now = request.selection.now};
  for (const engine::InputSet& peer : inputs.peers) {
    objects.push_back(load_inputs(peer, of_peers, options, bare, ObjectRole::Peer));
    append_all(manifests, mapped(peer.current, &operators::Source::name));
  }
  return join_objects(std::move(objects), manifests);
}

engine::OrErrors<LoadedCluster> load_as(BareManifest bare, const engine::InputSet& inputs,
                                        const engine::Request& request, const Options& options) {
  PlanOptions settled = plan_options(inputs, request, options);
  if (auto enough = check_answerable(inputs, request, "F017", "FoundationDBCluster"); !enough)
    return std::unexpected(enough.error());
  if (inputs.peers.empty() || inputs.is_database_only()) {
    auto loaded = inputs.is_database_only() ? load_status(inputs, request.selection.now)
                                            : load_inputs(inputs, request.selection, settled, bare);
    if (!loaded) return std::unexpected(loaded.error());
    return LoadedCluster{inputs, request, std::move(settled), std::move(*loaded)};
  }

  auto objects = load_with_peers(inputs, request, settled, bare);
  if (!objects) return std::unexpected(objects.error());
  Loaded own = std::move(objects->front());
  objects->erase(objects->begin());
  return LoadedCluster{inputs, request, std::move(settled), std::move(own), std::move(*objects)};
}

engine::Answer simulate_question(const engine::InputSet& inputs, const engine::Request& request,
                                 const Options& options, BareManifest bare) {
  auto cluster = load_as(bare, inputs, request, options);
  if (!cluster) return std::unexpected(cluster.error());

  Cluster& snapshot = cluster->loaded.snapshot;
  // An undo applies them to the state from which it starts.
  if (!request.asks<engine::Undo>()) apply_effects(request, snapshot, cluster->options);
  const std::optional<Time> collected = cluster->loaded.collected;
  if (const auto assumption = engine::old_input_assumption(inputs, request, collected))
    snapshot.assumptions.push_back(*assumption);

  engine::Answer response = respond_for_any_disks(*cluster);
  if (!response) return response;
  if (const auto old =
          engine::old_report_assumption(inputs, request, collected, snapshot.given.status))
    response->assumptions.push_back(*old);
  response->notes = input_notes(snapshot);
  for (const Loaded& peer : cluster->peers) append_all(response->notes, input_notes(peer.snapshot));
  return response;
}

}  // namespace

engine::OrErrors<LoadedCluster> load_cluster(const engine::InputSet& inputs,
                                             const engine::Request& request,
                                             const Options& options) {
  return load_as(bare_manifest_for(inputs, request), inputs, request, options);
}

engine::Answer answer(const engine::InputSet& inputs, const engine::Request& request,
                      const Options& options) {
  // A trial that leaves out the edit or the saved plan is still about the same cluster. But a fix
  // for a new cluster is planned as its printed --set would be.
  const BareManifest bare = bare_manifest_for(inputs, request);
  const bool is_settled = bare == BareManifest::RunningCluster || request.saved != nullptr;
  return engine::judged_answer(inputs, request, "F018", [&](const auto& given, const auto& asked) {
    return simulate_question(given, asked, options,
                             is_settled ? bare : bare_manifest_for(given, asked));
  });
}

std::vector<CodedText> input_notes(const Cluster& snapshot) {
  return filtered(snapshot.notes, [](const CodedText& note) { return note.code != "not-in-crd"; });
}

report::Document with_remarks(report::Document document, const Cluster& snapshot) {
  const auto add = [&](Severity severity, const CodedText& remark) {
    if (!contains(document.findings, remark.text, &Finding::text))
      document.findings.push_back({severity, remark.code, remark.text});
  };
  for (const CodedText& remark : snapshot.disagreements) add(Severity::Warning, remark);
  for (const CodedText& remark : snapshot.notes) {
    if (remark.code != "not-in-crd" || !snapshot.is_v1beta1) add(Severity::Note, remark);
  }
  for (const CodedText& remark : snapshot.assumptions) add(Severity::Note, remark);
  return document;
}

Diagnostic no_groups_error(const engine::InputSet& inputs) {
  return {"F017", inputs.is_live ? "-" : "--current",
          fmt::format("no process groups were found; {}",
                      inputs.is_live
                          ? "check that the operator has created the cluster"
                          : "give a FoundationDBCluster with a status, or its pods with --kube")};
}

Diagnostic no_pods_error(const engine::InputSet& inputs, std::string option,
                         std::string_view missing) {
  return {
      "F017", std::move(option),
      fmt::format("the {} of the pods are unknown; {}", missing,
                  inputs.is_live ? "check that you may list pods" : "give the pods with --kube")};
}

}  // namespace ballast::fdb
