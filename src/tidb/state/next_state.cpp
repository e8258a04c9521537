// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/state/next_state.hpp"

#include <algorithm>
#include <cassert>

#include <fmt/format.h>

#include "core/find.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/checks/replay.hpp"
#include "tidb/checks/resilience.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/pd/store_changes.hpp"
#include "tidb/state/transition.hpp"

namespace ballast::tidb {
namespace advancing {
namespace {

using doc::Tree;

/// How many lines of the outcome hold the first `stop_after` steps.
std::size_t lines_until(const Outcome& outcome, std::optional<std::int64_t> stop_after) {
  std::int64_t steps = 0;
  for (std::size_t i = 0; i < outcome.steps.size(); ++i) {
    if (is_step(outcome.steps[i]) && steps++ == stop_after) return i;
  }
  return outcome.steps.size();
}

/// Without a StatefulSet or a status, only the pods show the revision of a set.
Input with_revisions(Input input) {
  for (LiveSet& set : all_sets(input.live)) {
    if (set.update_revision.empty() && !set.pods.empty())
      set.current_revision = set.update_revision = set.pods.front().revision;
  }
  return input;
}

/// PD returns Region leaders to a store that has recovered. Their number is not modelled.
void forget_lost_leaders(const Live& before, Live& after) {
  for (const Store& old : before.stores) {
    Store* store = has_failed(old.state) ? find_by(after.stores, old.id, &Store::id) : nullptr;
    if (store != nullptr && store->state == StoreState::Up && store->leaders == 0)
      store->leaders.reset();
  }
}

void set_new_store_versions(const Live& before, Live& after) {
  if (std::ranges::all_of(before.stores, &std::string::empty, &Store::version)) return;
  for (const LiveSet& set : all_sets(after)) {
    for (const LivePod& pod : set.pods) {
      Store* store = after.store_of(set.component, pod.name);
      if (store != nullptr && pod.updated && !contains(before.stores, store->id, &Store::id))
        store->version = version_in(set.spec);
    }
  }
}

/// The input may be from the middle of a change, which the first `done` lines complete.
void end_finished_phases(std::span<const Line> lines, std::size_t done, Live& live) {
  for (const Component c : kComponents) {
    std::string& phase = live.phase_of(c);
    const auto concerns = [c](const Line& line) { return line.component == c; };
    const bool is_finished = std::ranges::any_of(lines.first(done), concerns) &&
                             std::ranges::none_of(lines.subspan(done), concerns) &&
                             std::ranges::all_of(filtered(lines, concerns), is_step) &&
                             std::ranges::none_of(live.of(c), &LiveSet::rolling);
    if (is_finished && (phase == "Scale" || phase == "Upgrade")) phase = "Normal";
  }
}

operators::StateRecord next_record(operators::StateRecord record, const Live& live,
                                   const Outcome& outcome) {
  const auto as_remark = [](const auto& finding) { return CodedText{finding.code, finding.text}; };
  auto assumptions = outcome.assumptions;
  append_all(assumptions, mapped(live.assumptions, as_remark));
  if (live.exists && !live.pods_known && !contains(assumptions, "A-PODS", &CodedText::code))
    assumptions.push_back({"A-PODS", "all pods are running and Ready (no pod list was given)"});

  record.assumptions = operators::lasting_assumptions(assumptions);
  record.doubts = mapped(live.doubts, as_remark);
  if (live.newest > record.time.value_or(0)) record.time = live.newest;
  return record;
}

std::vector<kube::PersistentVolume> local_volumes(const Live& live) {
  std::vector<kube::PersistentVolume> volumes;
  for (const Volume& local : live.volumes) {
    kube::PersistentVolume& volume = volumes.emplace_back();
    volume.name = local.name;
    volume.storage_class = local.storage_class;
    volume.bytes = local.bytes;
    volume.available = local.available;
    volume.node_terms = {{{}, {{"metadata.name", Requirement::Op::In, {local.node}}}}};
  }
  return volumes;
}

/// The writer has made objects of the nodes in short form and of their free volumes. This takes
/// them out again, and returns those nodes with the volumes that are used now.
std::vector<Tree> take_short_nodes(const std::vector<Tree>& given, std::vector<Tree>& objects) {
  const auto take = [&](std::string_view kind, const std::string& name) {
    Tree* found = find_where(objects, [&](const Tree& object) {
      return kind_of_object(object) == kind && object_name_of(object) == name;
    });
    return found == nullptr ? Tree() : std::exchange(*found, Tree());
  };
  std::vector<Tree> nodes;
  for (const Tree& document : given) {
    for (const Tree& node : items_of(document.find("nodes"))) append_once(nodes, node);
  }

  for (Tree& node : nodes) {
    const std::string name = text_at(node, {"name"});
    take("Node", name);
    for (std::size_t i = 0; i < items_of(node.find("localVolumes")).size(); ++i) {
      const Tree volume = take("PersistentVolume", fmt::format("{}-{}", name, i));
      if (text_at(volume, {"status", "phase"}) == "Bound")
        node.find("localVolumes")->items()[i].set("used", Tree::boolean(true));
    }
  }
  std::erase(objects, Tree());
  return nodes;
}

void write_kube_files(const Transition& change, operators::NextState& state) {
  operators::StateWriter writer(change.source.objects);
  writer.add_capacity(change.before.nodes, local_volumes(change.before));
  write_objects(change, writer);
  std::vector<Tree> objects = std::move(writer).finish();
  const std::vector<Tree> nodes = take_short_nodes(change.source.objects, objects);

  if (change.after.live.exists || !objects.empty())
    state.files.emplace_back("kube.json", doc::emit_json(kube::list_of(std::move(objects))) + "\n");
  if (!nodes.empty())
    state.files.emplace_back("short-nodes.yaml",
                             doc::emit_yaml(Tree::map({{"nodes", Tree::list(nodes)}})));
}

}  // namespace
}  // namespace advancing

std::expected<operators::NextState, std::vector<Diagnostic>> state_after(
    const Transition& change, const SpecOptions& selection, const operators::StateRecord& record) {
  Diagnostics errors;
  StateManifests manifests = state_manifests(change, selection, errors);
  if (!errors.empty()) return std::unexpected(errors.sorted());

  for (doc::Tree& resource : manifests.running) {
    operators::keep_identity(or_null(counterpart(change.current, resource)), resource);
    if (doc::Tree status = next_status(change, resource); !status.is_null())
      resource.set("status", std::move(status));
  }

  operators::NextState state;
  if (!manifests.running.empty()) {
    operators::put_state_record(record, manifests.running.front());
    state.files.emplace_back("current.yaml", joined(manifests.running, "---\n", doc::emit_yaml));
  }
  state.files.emplace_back("desired.yaml", joined(manifests.desired, "---\n", doc::emit_yaml));
  advancing::write_kube_files(change, state);
  if (change.after.live.exists) write_pd_files(change, state);
  return state;
}

std::expected<operators::NextState, std::vector<Diagnostic>> next_state(
    const Loaded& loaded, const Input& input, const Outcome& outcome,
    std::optional<std::int64_t> stop_after) {
  assert(loaded.source != nullptr);
  const std::span lines(outcome.steps);
  const std::size_t asked = advancing::lines_until(outcome, stop_after);
  const std::size_t done = std::min(asked, stuck_line(input, lines).value_or(asked));

  // Even without steps, this names the instances of operator v2 whose pods were not given.
  const Input start = advancing::with_revisions(input);
  const Input before = after_steps(start, outcome, 0);
  Input after = after_steps(start, outcome, done);
  move_data(input, lines, std::min(asked, done + 1), after.live);
  for (const Line& step : lines.first(done)) move_restarted_pod(step, after.live);
  advancing::forget_lost_leaders(before.live, after.live);
  advancing::set_new_store_versions(before.live, after.live);
  advancing::end_finished_phases(lines, done, after.live);

  const Transition change{.before = before.live,
                          .after = after,
                          .steps = lines.first(done),
                          .current = loaded.current_documents,
                          .desired = loaded.desired_documents,
                          .source = *loaded.source};
  const SpecOptions selection{input.desired.name, "", input.desired.ns, {}, false};
  auto state = state_after(change, selection,
                           advancing::next_record(loaded.source->record, input.live, outcome));
  if (state && done < asked) {
    state->warnings.push_back(
        fmt::format("the removal of {} does not finish, so the written state ends there",
                    visible(lines[done].object)));
  }
  return state;
}

}  // namespace ballast::tidb
