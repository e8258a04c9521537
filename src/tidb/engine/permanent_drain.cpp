// SPDX-License-Identifier: BSD-2-Clause
// `htidb drain --permanent`. The steps are those of simulation/replacement.hpp, and they are judged
// like the steps of an edit. This file chooses the pods and the temporary scale-out.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kube/new_nodes.hpp"
#include "kube/quantity.hpp"
#include "operators/engine/procedure.hpp"
#include "plan/changes.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/engine/hand_steps.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/replacement.hpp"

namespace ballast::tidb {
namespace {

std::string group_of(const LiveSet& set) {
  return fmt::format("{}/{}", name_of(set.component), set.name);
}

HandReplacement pods_to_replace(const Live& live, const DrainScope& scope) {
  HandReplacement asked{.nodes = scope.nodes};
  for (const LiveSet& set : all_sets(live)) {
    if (const ComponentRow& row = row_of(set.component); !row.is_member() && !row.is_store())
      continue;
    for (const LivePod& pod : set.pods) {
      if (!scope.nodes.contains(home_node(live, set, pod))) continue;
      asked.pods.insert(pod.name);
      asked.spares[set.statefulset] = 0;
    }
  }
  return asked;
}

/// Only the saved plan shows which sets have begun, and that a scale-out is temporary.
void continue_saved_plan(const plan::Plan& saved, Input& input) {
  HandReplacement& asked = input.options.by_hand.value();
  for (LiveSet& set : all_sets(input.live)) {
    const auto steps = filtered(
        saved.steps, [&](const plan::Step& step) { return step.subject.group == group_of(set); });
    if (steps.empty()) continue;
    const std::int64_t spares = std::ranges::count_if(steps, [](const plan::Step& step) {
      return step.action == "scale-in" && step.reason.code == kSpareReplica;
    });
    asked.spares[set.statefulset] = spares;
    for (const plan::Step& step : steps) {
      // The node may be deleted by now, and its name with it.
      const Value* id = step.system.find("store");
      const Store* store = input.live.store_of(set.component, step.subject.name);
      if (id != nullptr && store != nullptr && store->state != StoreState::Tombstone &&
          step.reason.code != kSpareReplica && *id == Value(std::to_string(store->id)))
        asked.pods.insert(store->pod);
    }

    const Value* end = saved.after.find(group_of(set));
    const Value* replicas = end == nullptr ? nullptr : end->find("replicas");
    SetSpec* spec = wished_set(input, set.component, set.name);
    if (spares > 0 && replicas != nullptr && spec != nullptr)
      spec->replicas =
          std::clamp(report::number_in(*replicas), spec->replicas - spares, spec->replicas);
  }
  input.current = input.desired;
  asked.pods.merge(saved_members(saved, input.live));
}

/// No released operator has the other kinds of sets.
bool can_scale_out(const Input& input, const LiveSet& set) {
  return input.options.profile != Profile::V2 && input.desired.form != Form::List &&
         (set.name == kDefaultSet || input.desired.form == Form::Hetero);
}

/// The fewest temporary pods that give the replacement of the set's stores its best verdict.
std::int64_t fewest_spares(const LoadedCluster& trial, Input input, const LiveSet& set) {
  HandReplacement& asked = input.options.by_hand.value();
  std::erase_if(asked.pods,
                [&](const std::string& pod) { return !contains(set.pods, pod, &LivePod::name); });
  // The last number gives each zone as many new stores as one zone loses.
  const auto count = std::ssize(asked.pods);
  const std::set<std::int64_t> numbers{
      0, 1, 2, input.max_replicas, count, count * input.max_replicas};

  std::optional<std::pair<report::Level, std::int64_t>> best;
  for (const std::int64_t spares : numbers) {
    asked.spares = {{set.statefulset, spares}};
    const engine::Answer answer = answer_edit(trial, input);
    if (!answer) return spares;
    const std::vector<plan::Blocked>& blocks = answer->plan.value().blocked;
    if (contains(blocks, "B-NO-SPARE", &plan::Blocked::code)) continue;

    const std::pair result(report::review_of(*answer->plan).level, spares);
    best = std::min(best.value_or(result), result);
    if (result.first < report::Level::Caution ||
        contains(blocks, "U-CAPACITY", &plan::Blocked::code))
      break;
  }
  return best ? best->second : 0;
}

void choose_spares(const LoadedCluster& cluster, Input& input) {
  engine::Request request = cluster.request;
  request.wants_proposals = request.wants_state = false;
  const LoadedCluster trial{cluster.inputs,  request,        cluster.selection,
                            cluster.options, cluster.loaded, cluster.assumptions};

  auto spares = input.options.by_hand.value().spares;
  for (const LiveSet& set : all_sets(input.live)) {
    if (!spares.contains(set.statefulset) || !can_scale_out(input, set)) continue;
    // Another member would raise PD's quorum, so only a single one gets company.
    spares[set.statefulset] = row_of(set.component).is_member()
                                  ? std::int64_t{input.live.members.size() == 1}
                                  : fewest_spares(trial, input, set);
  }
  input.options.by_hand->spares = std::move(spares);
}

/// A loss of redundancy is no reason to start, and only a block gets fixes.
void block_lasting_harm(plan::Plan& plan) {
  const plan::Warning* harm = find_where(plan.warnings, [](const plan::Warning& one) {
    return one.severity == plan::Severity::Danger &&
           (report::has_trait(one.code, report::Trait::StoreSurvival) ||
            one.code == "W-PD-ISOLATION-LOST" || one.code == "W-DRAIN-NO-MAJORITY");
  });
  if (harm == nullptr || !plan.blocked.empty()) return;
  plan::Blocked& block = plan.blocked.emplace_back();
  block.code = harm->code;
  block.text = harm->text;
  block.subject = harm->subject;
  plan.result = plan::Outcome::Blocked;
  withhold_commands_if_blocked(plan);
}

/// Adds `count` healthy copies of each of the nodes, with the same local volumes.
engine::Proposal copies_of(const std::vector<Machine>& nodes, bool has_volumes,
                           std::int64_t count) {
  const auto place_of = [](const Machine& node) {
    const std::string zone = kube::availability_zone(node.labels);
    return zone.empty() ? node.name : fmt::format("{} (zone {})", node.name, zone);
  };
  const auto add = [nodes, count](Input& input) {
    for (const Machine& model : nodes) {
      const auto volumes =
          filtered(input.live.volumes, [&](const Volume& one) { return one.node == model.name; });
      for (std::int64_t i = 1; i <= count; ++i) {
        Machine& node = input.live.nodes.emplace_back(model);
        node.labels[kube::kHostLabel] = node.name = fmt::format("{}-new-{}", model.name, i);
        node.ready = true;
        node.unschedulable = node.is_deleted = false;
        node.pressure.clear();
        std::erase_if(node.taints, [](const Taint& taint) {
          return taint.key.starts_with("node.kubernetes.io/");
        });
        for (const Volume& old : volumes)
          input.live.volumes.push_back({fmt::format("{}-new-{}", old.name, i), node.name,
                                        old.storage_class, old.bytes, true, ""});
      }
    }
  };
  return {.text = fmt::format("add {} like {}{}{}", counted(count, "node"),
                              of_count(nodes.size(), "", "each of "),
                              listed(mapped(nodes, place_of), 4),
                              has_volumes ? ", with the same local volumes" : ""),
          .loss = Loss::Effort,
          .effect = FixEffect(add)};
}

/// A drain takes no edit, and its own nodes stay cordoned.
std::vector<engine::Proposal> drain_fixes(const Input& input, std::vector<engine::Proposal> fixes) {
  const std::set<std::string>& drained = input.options.by_hand.value().nodes;
  std::erase_if(fixes, [&](const engine::Proposal& fix) {
    return !fix.set.empty() || fix.has_stages() ||
           std::ranges::any_of(drained, [&](const std::string& node) {
             return contains(fix.commands, "kubectl uncordon " + node);
           });
  });
  const auto nodes =
      filtered(input.live.nodes, [&](const Machine& node) { return drained.contains(node.name); });
  if (nodes.empty()) return fixes;

  for (engine::Proposal& fix : fixes) {
    if (fix.new_nodes.count > 0) fix.yields_to = Loss::Effort;
  }
  const bool has_volumes = std::ranges::any_of(
      input.live.volumes, [&](const Volume& volume) { return drained.contains(volume.node); });
  engine::Proposal copies = copies_of(nodes, has_volumes, 1);
  for (const std::int64_t count : {2, 3, 4})
    copies.stronger.push_back(copies_of(nodes, has_volumes, count));
  fixes.insert(fixes.begin(), std::move(copies));
  return fixes;
}

/// The old node does not return its capacity, so the totals do not show what the new pods need.
void note_new_pods(const Input& input, plan::Plan& plan) {
  for (const LiveSet& set : all_sets(input.live)) {
    const auto added = filtered(plan.steps, [&](const plan::Step& step) {
      return step.action == "scale-out" && step.subject.group == group_of(set);
    });
    if (added.empty()) continue;
    const Placement& pod = set.spec.placement;
    std::vector<std::string> needs{"a node"};
    if (const std::int64_t cpu = pod.cpu_milli + pod.extra_cpu_milli; cpu > 0)
      needs.push_back(kube::format_cpu(cpu) + " CPU");
    if (const std::int64_t bytes = pod.memory_bytes + pod.extra_memory_bytes; bytes > 0)
      needs.push_back(kube::format_bytes(bytes) + " memory");
    for (const kube::ClaimRequest& volume : claim_templates_of(set.spec))
      needs.push_back("a volume of " + kube::format_bytes(volume.bytes));
    plan.notes.push_back(
        {"N-NEW-PODS",
         fmt::format("{} gets {}{} {}", set.statefulset, counted(added.size(), "new pod"),
                     of_count(added.size(), ", which needs", ". Each needs"),
                     report::joined_with_and(needs))});
    if (contains(added, kSpareReplica, [](const plan::Step& step) { return step.reason.code; }))
      plan.notes.push_back(
          {"N-TEMPORARY-SCALE-OUT",
           fmt::format("the commands raise {}.replicas for a while. If Helm or a GitOps controller "
                       "manages the TidbCluster, keep it from reverting that",
                       name_of(set.component))});
  }
}

/// The steps are for the pods that exist, so a failover pod outdates them.
void note_due_failover(Input input, plan::Plan& plan) {
  input.options.by_hand.reset();
  const auto is_mark = [](const Line& line) { return line.action == Action::FailoverMark; };
  const auto failed = filtered(plan_steps(input).steps, is_mark, &Line::object);
  if (failed.empty() || plan.steps.empty()) return;
  plan.notes.push_back(
      {"N-FAILOVER-DUE",
       fmt::format("the operator is about to start a failover for {}. If it adds a pod before you "
                   "begin, plan again",
                   listed(failed))});
}

/// The other pods leave by an ordinary eviction, which is judged in the state after the steps.
void judge_last_eviction(const LoadedCluster& cluster, const std::vector<std::string>& nodes,
                         engine::Response& response) {
  engine::Query query = engine::Query{cluster.inputs, cluster.request}.after(response);
  query.request.mode.allow_unsafe = false;
  query.request.effects.clear();
  const engine::Answer eviction =
      load_cluster(query.inputs, query.request, cluster.options).and_then([&](const auto& after) {
        return respond(after, engine::Drain{.nodes = nodes, .is_temporary = true});
      });
  // Without a list of nodes, an empty node is no longer known.
  if (!eviction) return;

  std::vector<plan::Warning>& warnings = response.plan.value().warnings;
  const auto warn = [&](const std::string& text) {
    warnings.push_back({"W-LAST-EVICTION", plan::Severity::Warning, text, {}, {}});
  };
  for (const plan::Blocked& block : eviction->plan.value().blocked)
    warn(fmt::format("when kubectl drain evicts the other pods, {}{}", block.text,
                     block.remedies.empty() ? "" : "; " + block.remedies.front().text));
  for (const plan::Warning& one : eviction->plan->warnings) {
    if (one.code == "W-STAYS-PENDING")
      warn(one.subject.name + " finds no other node when kubectl drain evicts it");
    if (one.code == "W-BARE-POD") warnings.push_back(one);
  }
}

void add_ending(const LoadedCluster& cluster, const Input& input, engine::Response& response) {
  std::vector<std::string> alive;
  std::vector<std::string> commands;
  for (const std::string& name : input.options.by_hand.value().nodes) {
    const Machine* node = find_by(input.live.nodes, name, &Machine::name);
    if (node == nullptr ? !input.live.nodes_known : node->ready) {
      alive.push_back(name);
    } else if (node != nullptr) {
      commands.push_back("kubectl delete node " + shell_word(name));
    }
  }
  const bool has_dead_node = !commands.empty();
  plan::Plan& plan = response.plan.value();
  if (!alive.empty() && plan.blocked.empty()) {
    commands.push_back(fmt::format("kubectl drain {} --ignore-daemonsets --delete-emptydir-data",
                                   joined(alive, " ", shell_word)));
    if (response.state) judge_last_eviction(cluster, alive, response);
  }
  if (commands.empty() || !plan.blocked.empty()) return;
  if (has_dead_node)
    plan.notes.push_back(
        {"N-POWER-OFF", "power off the failed node first, because its pods are deleted by force"});
  plan.notes.push_back(
      {"drain-end", fmt::format("to {} at the end,{}{}",
                                alive.empty() ? "remove the node" : "move the other pods",
                                kCommandMark, join(commands, "; "))});
}

std::string drain_headline(const Input& input, const DrainScope& scope, const plan::Plan& plan) {
  const std::string nodes = listed(scope.names, 3);
  const std::string name = plan::cluster_label(plan);
  const auto pods = mapped(input.options.by_hand.value().pods, std::identity());
  if (plan.steps.empty() && plan.blocked.empty())
    return fmt::format("No changes. Nothing to do: no PD member or store of {} is on {}.", name,
                       nodes);
  return fmt::format("Drain {} permanently for {}: {}.", nodes, name,
                     pods.empty() ? "finish the replacement" : "replace " + listed(pods));
}

}  // namespace

std::set<std::string> saved_members(const plan::Plan& saved, const Live& live) {
  std::set<std::string> pods;
  for (const plan::Step& step : saved.steps) {
    const Value* id = step.system.find("member");
    const Member* member = live.member_of(step.subject.name);
    if (id != nullptr && member != nullptr && *id == Value(std::to_string(member->id)))
      pods.insert(member->name);
  }
  return pods;
}

engine::Answer drain_permanently(const LoadedCluster& cluster, Input input,
                                 const DrainScope& scope) {
  // A directory may also hold an edit that nobody has applied.
  input.desired = input.current.value();
  input.options.by_hand = pods_to_replace(input.live, scope);
  if (cluster.request.saved != nullptr) {
    continue_saved_plan(*cluster.request.saved, input);
  } else {
    choose_spares(cluster, input);
  }

  engine::Request request = cluster.request;
  request.wants_state = request.wants_state || !request.is_trial;
  engine::Answer answer = answer_edit({cluster.inputs, request, cluster.selection, cluster.options,
                                       cluster.loaded, cluster.assumptions},
                                      input);
  if (!answer) return answer;

  plan::Plan& plan = answer->plan.value();
  plan.headline = drain_headline(input, scope, plan);
  if (!input.options.allow_unsafe) block_lasting_harm(plan);
  note_new_pods(input, plan);
  if (!request.is_trial) note_due_failover(input, plan);
  add_ending(cluster, input, *answer);
  answer->edit.proposals = drain_fixes(input, std::move(answer->edit.proposals));
  // Only the summary has the commands.
  answer->details.brief.reset();
  if (!cluster.request.wants_state) answer->state.reset();
  return answer;
}

}  // namespace ballast::tidb
