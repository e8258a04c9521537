// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/simulation/moved_sets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/scheduling.hpp"
#include "tidb/simulation/simulation.hpp"

namespace ballast::tidb {
namespace moving {
namespace {

bool has_pods(const Input& input, const SetSpec& set) {
  const LiveSet* live = input.live.find(set.component, set.name);
  return live != nullptr && !live->pods.empty();
}

/// The labels of one pod from each of the other sets of the component.
std::vector<kube::Labels> sibling_labels(const Input& input, const SetSpec& set) {
  const std::string name_space = namespace_of(input);
  std::vector<kube::Labels> all;
  for (const LiveSet& other : input.live.of(set.component)) {
    if (other.name == set.name || other.pods.empty()) continue;
    kube::Labels& labels = all.emplace_back(pod_labels(input, other.spec));
    if (!input.live.scheduling) continue;
    for (const kube::PodPointer& pod : input.live.scheduling->pods) {
      if (pod->name != other.pods.front().name || pod->name_space != name_space) continue;
      for (const auto& [key, value] : pod->labels) labels[key] = value;
    }
  }
  return all;
}

bool selects_pod(const std::optional<kube::Selector>& selector, const kube::Labels& labels) {
  return selector && selects(*selector, labels);
}

/// The label that tells the pods of this set from those of the others, as KEY=VALUE.
std::string own_label(const Input& input, const SetSpec& set) {
  const std::string key = set.group ? "pingcap.com/group" : "app.kubernetes.io/instance";
  return fmt::format("{}={}", key, lookup(pod_labels(input, set), key));
}

void check_budgets(const Input& input, const SetSpec& set, Outcome& outcome) {
  const auto names = mapped(uncovered_budgets(input, set),
                            [](const kube::DisruptionBudget* one) { return one->meta.name; });
  if (names.empty()) return;
  add_warning(outcome, "W-BUDGET-LOST", set.statefulset,
              fmt::format("PodDisruptionBudget {} does not cover the pods of {}, so a drain can "
                          "evict several of them at once. Extend its selector to {}, as the "
                          "files of --stages do",
                          listed(names), set.statefulset, own_label(input, set)));
}

/// The required and the preferred rules that keep pods apart.
std::vector<kube::PodTerm> separating_terms(const kube::PodRules& pod) {
  std::vector<kube::PodTerm> terms = pod.anti_affinity;
  append_all(terms, mapped(pod.spread, &kube::SpreadConstraint::term));
  append_all(terms, mapped(pod.preferences.spread, &kube::SpreadConstraint::term));
  for (const auto& [term, weight] : pod.preferences.pods) {
    if (weight < 0) terms.push_back(term);
  }
  return terms;
}

void check_selectors(const Input& input, const SetSpec& set, Outcome& outcome) {
  if (!set.placement.pod || set.replicas < 2) return;
  const kube::Labels own = pod_labels(input, set);
  const std::vector<kube::PodTerm> terms = separating_terms(*set.placement.pod);

  for (const kube::PodTerm& term : terms) {
    // A rule against the old pods is deliberate if another one keeps the new pods apart.
    const auto separates_own = [&](const kube::PodTerm& other) {
      return other.topology_key == term.topology_key && selects_pod(other.selector, own);
    };
    const auto is_selected = [&](const kube::Labels& labels) {
      return selects_pod(term.selector, labels);
    };
    if (std::ranges::any_of(terms, separates_own) ||
        std::ranges::none_of(sibling_labels(input, set), is_selected))
      continue;
    return add_warning(
        outcome, "W-SELECTOR-STALE", set.statefulset,
        fmt::format("the anti-affinity or spread constraint of {} for {} selects only the pods of "
                    "another set, so it does not keep the new pods apart. Let it select {}",
                    set.statefulset, term.topology_key, own_label(input, set)));
  }
}

/// The fields in which the pods or volumes of two specs differ.
std::vector<std::string> differing_fields(const SetSpec& first, const SetSpec& second) {
  std::vector<std::string> fields = differing(first.pod_template, second.pod_template);
  append_all(fields, differing(first.config, second.config));
  if (first.storage_bytes != second.storage_bytes) fields.emplace_back("the volume size");
  if (first.storage_class != second.storage_class) fields.emplace_back("storageClassName");
  if (first.volumes != second.volumes) fields.emplace_back("the volumes");

  // Sets can get the same release from different repositories.
  std::erase_if(fields, [](const std::string& key) { return key == "image" || key == "version"; });
  if (version_in(first) != version_in(second)) fields.emplace_back("version");
  return fields;
}

/// Whether the edit upgrades pods, and only of components whose turn is before that of `component`.
bool upgrades_only_earlier(const Input& input, Component component) {
  const auto upgraded = filtered(all_sets(input.live), [&](const LiveSet& live) {
    const SetSpec* desired = input.desired.find(live.component, live.name);
    return !live.pods.empty() && desired != nullptr &&
           version_in(*desired) != version_in(live.spec);
  });
  return !upgraded.empty() && std::ranges::all_of(upgraded, [&](const LiveSet& live) {
    return reconcile_rank(live.component) < reconcile_rank(component);
  });
}

void check_empty_set(const Input& input, const SetSpec& set, Outcome& outcome) {
  const SetSpec* before = input.current ? input.current->find(set.component, set.name) : nullptr;
  if (before == nullptr || before->replicas > 0) return;
  std::vector<std::string> fields = differing_fields(*before, set);
  if (base_image(before->image) != base_image(set.image)) fields.emplace_back("the image");
  if (fields.empty()) return;
  if (upgrades_only_earlier(input, set.component)) std::erase(fields, "version");

  // The edit is not lost if a set with pods gets it too, or already has the new value.
  std::vector<std::string> holders;
  for (const SetSpec& other : input.desired.of(set.component)) {
    if (other.replicas == 0) continue;
    holders.push_back(other.statefulset);
    const SetSpec* old = input.current->find(set.component, other.name);
    const auto edited = differing_fields(old != nullptr ? *old : other, other);
    auto lacking = differing_fields(set, other);
    if (base_image(set.image) != base_image(other.image)) lacking.emplace_back("the image");
    std::erase_if(fields, [&](const std::string& field) {
      return contains(edited, field) || !contains(lacking, field);
    });
  }
  if (holders.empty() || fields.empty()) return;

  const char* noun = row_of(set.component).is_store() ? "store" : "member";
  add_warning(outcome, "W-SET-UNUSED", set.statefulset,
              fmt::format("{0} has no pods, so the change to {1} reaches no {2}. The {2}s are in "
                          "{3}",
                          set.statefulset, listed(fields), noun, listed(holders)));
}

/// When a TiKV rollout ends, operator v1 waits for the pod with the lowest ordinal. Without pods,
/// each later reconcile of the TidbCluster fails there (syncTiKVClusterStatus in v1.4.0 to v1.6.6).
bool can_stall_operator(const Input& input, const SetSpec& tikv) {
  const auto runs_beside = [&](const SetSpec& other) {
    return other.name == tikv.name && other.replicas > 0;
  };
  return input.options.profile == Profile::V16 && adds_tidb_cluster(input.desired) &&
         tikv.replicas == 0 && !tikv.is_dropped &&
         std::ranges::any_of(all_sets(input.desired), runs_beside);
}

void block_empty_rollout(const Input& input, Outcome& outcome) {
  const auto stalls = [&](const Line& step) {
    if (step.action != Action::UpdateTemplate || step.component != Component::Tikv) return false;
    const SetSpec* set = input.desired.find(Component::Tikv, step.set);
    return set != nullptr && can_stall_operator(input, *set) && !has_pods(input, *set);
  };
  const auto step = std::ranges::find_if(outcome.steps, stalls);
  if (step == outcome.steps.end() || outcome.first_block() != nullptr) return;

  const Line at = make_step(Action::Blocked, {Component::Tikv, step->set}, "", "");
  Line block =
      blocked(at, "B-EMPTY-TIKV", "a TiKV StatefulSet needs a pod to finish a rollout",
              fmt::format("{} has none, so the operator stays in the phase Upgrade, and no "
                          "longer reconciles the later components of this TidbCluster",
                          step->object));
  block_at(outcome, static_cast<std::size_t>(step - outcome.steps.begin()) + 1, std::move(block),
           empty_tikv_removal(input));
}

void note_monitor_entries(const Input& input, Outcome& outcome) {
  if (input.desired.form != Form::Hetero || !input.current) return;
  std::set<std::string> known{std::string(kDefaultSet)};
  for (const SetSpec& set : all_sets(*input.current)) known.insert(set.name);

  std::vector<std::string> entries;
  for (const SetSpec& set : all_sets(input.desired)) {
    if (known.insert(set.name).second) entries.push_back(fmt::format("{{name: {}}}", set.name));
  }
  if (entries.empty()) return;
  outcome.notes.push_back(
      {"N-MONITOR-ENTRY", fmt::format("if a TidbMonitor watches {}, add {} to its spec.clusters",
                                      input.desired.name, listed(entries))});
}

}  // namespace
}  // namespace moving

std::vector<const kube::DisruptionBudget*> uncovered_budgets(const Input& input,
                                                             const SetSpec& set) {
  if (!input.live.scheduling || input.live.scheduling->budgets.empty()) return {};
  const kube::Labels own = pod_labels(input, set);
  const std::vector<kube::Labels> siblings = moving::sibling_labels(input, set);

  std::vector<const kube::DisruptionBudget*> budgets;
  for (const kube::DisruptionBudget& budget : input.live.scheduling->budgets) {
    const auto is_covered = [&](const kube::Labels& labels) {
      return moving::selects_pod(budget.selector, labels);
    };
    if (budget.meta.name_space != namespace_of(input)) continue;
    if (is_covered(own)) return {};
    if (std::ranges::any_of(siblings, is_covered)) budgets.push_back(&budget);
  }
  return budgets;
}

plan::Remedy empty_tikv_removal(const Input& input) {
  const auto paths = filtered(
      input.desired.of(Component::Tikv),
      [&](const SetSpec& set) { return moving::can_stall_operator(input, set); },
      [](const SetSpec& set) { return set.name == kDefaultSet ? "tikv" : set.name + ".tikv"; });
  return {fmt::format("remove the empty {} {} from the spec",
                      of_count(paths.size(), "block", "blocks"), listed(paths)),
          mapped(paths, [](const std::string& path) { return path + "=null"; }),
          {}};
}

std::optional<CodedText> empty_tikv_note(const Input& input) {
  const plan::Remedy removal = empty_tikv_removal(input);
  if (removal.set.empty()) return std::nullopt;
  return CodedText{"N-EMPTY-TIKV",
                   fmt::format("once its pods are gone, {} (--set {}). Otherwise the next change "
                               "of its pod template stops the operator",
                               removal.text, join(removal.set, " --set "))};
}

void check_moved_sets(const Input& input, Outcome& outcome) {
  using namespace moving;
  const Form form = input.desired.form;
  block_empty_rollout(input, outcome);
  if (const auto note = empty_tikv_note(input); note && outcome.first_block() == nullptr)
    outcome.notes.push_back(*note);
  if (!input.live.exists || (form != Form::Hetero && form != Form::Groups)) return;
  note_monitor_entries(input, outcome);

  for (const ComponentRow& row : kComponentTable) {
    if (!row.is_store() && !row.is_member()) continue;
    const auto shrinks = [&](const LiveSet& live) {
      const SetSpec* desired = input.desired.find(row.component, live.name);
      return (desired == nullptr ? 0 : desired->replicas) < live.spec.replicas;
    };
    const bool moves_data = std::ranges::any_of(input.live.of(row.component), shrinks);

    for (const SetSpec& set : input.desired.of(row.component)) {
      const bool is_new = !has_pods(input, set);
      if (set.replicas == 0) {
        if (is_new) check_empty_set(input, set, outcome);
      } else if (is_new || (moves_data && !shrinks(*input.live.find(row.component, set.name)))) {
        check_budgets(input, set, outcome);
        check_selectors(input, set, outcome);
      }
    }
  }
}

}  // namespace ballast::tidb
