// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/engine/engine.hpp"
#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/operator_flags.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/engine/questions.hpp"
#include <algorithm>
#include <fmt/format.h>

namespace ballast::tidb {
namespace {

Status check_readable(const engine::InputSet& inputs) {
  if (inputs.capture && inputs.capture->kind != "TidbCluster" &&
      inputs.capture->kind != "Cluster") {
    return fail(
        fmt::format("this directory holds a {}; use hfdb for it", quoted(inputs.capture->kind)),
        {inputs.directory, 0, 0});
  }
  for (const auto* sources : {&inputs.current, &inputs.desired, &inputs.kube, &inputs.responses,
                              &inputs.nodes, &inputs.volumes}) {
    for (const operators::Source& source : *sources) {
      if (!source.text()) return fail(source.text().error());
    }
  }
  return {};
}

void apply_flags(const OperatorFlags& flags, PlanOptions& options) {
  for (const auto& [name, is_on] : flags.features) {
    if (is_on) options.features.insert(name);
  }

  options.auto_failover = lookup(flags.switches, "auto-failover", options.auto_failover);
  for (const Component c : {Component::Pd, Component::Tikv, Component::Tidb, Component::Tiflash}) {
    std::int64_t& seconds = options.failover_period_s[index_of(c)];
    seconds = lookup(flags.periods_s, fmt::format("{}-failover-period", name_of(c)), seconds);
  }

  if (lookup(flags.switches, "cluster-scoped", true)) return;
  options.reads_nodes = lookup(flags.switches, "cluster-permission-node");
  options.reads_storage_classes = lookup(flags.switches, "cluster-permission-sc");
  options.reads_volumes = lookup(flags.switches, "cluster-permission-pv");
}

/// A saved plan is also checked while it runs, when the objects that it adds exist already.
void edit_added_objects(const engine::InputSet& inputs, const Options& options,
                        operators::Selection& selection) {
  if (std::ranges::none_of(selection.sets, [](const auto& one) { return one.starts_with('+'); }))
    return;
  operators::Selection unedited = selection;
  unedited.sets.clear();
  const auto loaded = load_inputs(inputs, unedited, options);
  if (!loaded) return;
  // The manifests of an earlier stage omit an object that a later one has added.
  std::vector<doc::Tree> objects = loaded->desired_documents.objects;
  append_all(objects, loaded->current_documents.objects);
  for (const doc::Tree& object : objects) {
    const std::string name = object_name_of(object) + ".";
    for (std::string& assignment : selection.sets) {
      if (assignment.starts_with("+" + name) ||
          assignment.starts_with(fmt::format("+{}/{}", kind_of_object(object), name)))
        assignment.erase(0, 1);
    }
  }
}

engine::Answer simulate_question(const engine::InputSet& inputs, const engine::Request& request,
                                 const Options& options) {
  auto cluster = load_cluster(inputs, request, options);
  if (!cluster) return std::unexpected(cluster.error());
  if (const auto assumption =
          engine::old_input_assumption(inputs, request, cluster->loaded.collected))
    cluster->assumptions.push_back(*assumption);
  return std::visit([&](const auto& question) { return respond(*cluster, question); },
                    request.question);
}

/// A group always has a number of replicas, so only its deletion takes that field away.
bool deletes_group(const plan::Plan& saved) {
  if (!saved.differences) return false;
  return std::ranges::any_of(*saved.differences, [](const plan::Difference& difference) {
    const plan::Change& change = difference.change;
    return change.path.contains("Group/") && change.path.ends_with(".spec.replicas") &&
           change.to.is_null();
  });
}

}  // namespace

engine::OrErrors<LoadedCluster> load_cluster(const engine::InputSet& inputs,
                                             const engine::Request& request, Options options) {
  if (const Status readable = check_readable(inputs); !readable)
    return engine::rejection({"E015", "-", readable.error().message, readable.error().place});
  // A new cluster is planned from its manifest alone.
  if (const auto enough = check_answerable(inputs, request, "E020", "TidbCluster or Cluster");
      !enough && inputs.desired.empty())
    return std::unexpected(enough.error());
  if (inputs.current.empty() && inputs.desired.empty() && !inputs.is_database_only())
    return engine::rejection(
        {"E020",
         "-",
         "no input was given; name files, a directory, or - for standard input",
         {},
         Fault::Usage});

  operators::Selection selection = with_capture(request.selection, inputs);
  // Of RUNNING:RELEASE, an earlier stage has already started the second.
  if (inputs.is_predicted)
    options.operator_version.erase(0, options.operator_version.find(':') + 1);
  if (inputs.is_database_only()) {
    auto pd = load_pd_output(inputs, selection, options);
    if (!pd) return std::unexpected(pd.error());
    if (options.pd_url.empty()) options.pd_url = pd->url;
    return LoadedCluster{inputs,
                         request,
                         std::move(selection),
                         std::move(options),
                         std::move(pd->loaded),
                         inputs.assumptions};
  }

  if (request.may_have_begun) edit_added_objects(inputs, options, selection);
  auto loaded = load_inputs(inputs, selection, options);
  if (!loaded) return std::unexpected(loaded.error());

  const auto is_own_pod = [&](const doc::Tree& object) {
    const std::string& name_space = loaded->desired.ns;
    return kind_of_object(object) == "Pod" &&
           (name_space.empty() || namespace_of_object(object) == name_space) &&
           text_at(object, {"metadata", "labels", "app.kubernetes.io/instance"}) ==
               loaded->desired.name;
  };
  if (inputs.current.empty() && !inputs.capture &&
      (!inputs.responses.empty() || std::ranges::any_of(loaded->source->objects, is_own_pod)))
    return engine::rejection({"E020", "-",
                              "the inputs show that this cluster runs, so it cannot be created. "
                              "Give the running TidbCluster or Cluster too"});

  std::vector<CodedText> assumptions = inputs.assumptions;
  append_all(assumptions, loaded->desired_documents.repeated_keys);
  append_all(assumptions, loaded->assumptions);
  return LoadedCluster{inputs,
                       request,
                       std::move(selection),
                       std::move(options),
                       std::move(*loaded),
                       std::move(assumptions)};
}

Input LoadedCluster::input_of(const Loaded& state) const {
  Input input;
  input.current = state.current;
  input.desired = state.desired;
  input.live = state.live;
  input.options = {request.mode, options};
  for (const auto& [name, is_on] : options.given_features) {
    if (is_on) input.options.features.insert(name);
  }
  if (state.operator_flags) apply_flags(*state.operator_flags, input.options);
  input.options.profile = state.profile;
  input.options.names = state.style;
  input.options.wants_advice = !request.is_trial;
  for (const Component c : kComponents) {
    if (!state.order[index_of(c)].empty()) input.options.order[c] = state.order[index_of(c)];
  }
  input.max_replicas = state.max_replicas;

  const auto now = stated_time(selection, inputs);
  input.options.now = now.value_or(input.live.newest);
  if (!now && input.options.now == 0) input.options.now = inputs.clock;
  for (const std::any& effect : request.effects) std::any_cast<const FixEffect&>(effect)(input);
  return input;
}

engine::Answer answer(const engine::InputSet& inputs, const engine::Request& request,
                      const Options& options) {
  // A later check may get files with several clusters.
  engine::Request named = request;
  if (const auto& capture = inputs.capture; capture && !named.options.is_null()) {
    if (named.selection.name.empty() && !capture->name.empty())
      named.options.set("name", capture->name);
    if (named.selection.name_space.empty() && !capture->name_space.empty())
      named.options.set("namespace", capture->name_space);
  }

  // Otherwise the steps that delete an omitted group would seem to be no longer needed.
  engine::InputSet completed = inputs;
  if (request.saved != nullptr && !inputs.desired.empty() && deletes_group(*request.saved))
    completed.is_accepted = true;

  return engine::judged_answer(completed, named, "E020", [&](const auto& given, const auto& asked) {
    return simulate_question(given, asked, options);
  });
}

}  // namespace ballast::tidb
