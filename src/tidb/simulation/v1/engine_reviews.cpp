// SPDX-License-Identifier: BSD-2-Clause
#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/v1/engine.hpp"
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace ballast::tidb {
namespace {

constexpr std::string_view kListFormWarning =
    "spec.pd, spec.tikv and spec.tidb become lists under the same API version. Consequences: (1) "
    "existing operators and clients cannot decode the object, so you cannot roll back to them; (2) "
    "status.<component>.statefulSet becomes a list without names; (3) columns and scripts that use "
    "paths such as .spec.tikv.replicas show nothing; (4) v1 operators identify stores and members "
    "by address, and would treat pods of extra sets as foreign; (5) tidb-scheduler derives the "
    "cluster name from the pod's generateName; (6) discovery counts the replicas of only one PD "
    "spec; (7) charts, hashes and backups assume one StatefulSet per component; (8) the selectors "
    "of the default set match the pods of all sets";

class ComponentReview : public ComponentView {
 public:
  using ComponentView::ComponentView;

  [[nodiscard]] bool has_extra_sets() const {
    return std::ranges::any_of(sets(),
                               [](const SetSpec& spec) { return spec.name != kDefaultSet; }) ||
           std::ranges::any_of(removed_sets(),
                               [](const std::string& set) { return set != kDefaultSet; });
  }

  /// A delete slot above the highest ordinal removes no pod.
  void check_slots() const {
    for (const SetSpec& spec : sets()) {
      const std::vector<std::int64_t> pods = ordinals(target(spec.name), spec.slots);
      const std::int64_t highest = pods.empty() ? -1 : pods.back();
      const LiveSet* live = initial(spec.name);
      const auto unused = filtered(spec.slots, [&](std::int64_t slot) {
        return slot > highest && (live == nullptr || live->pod(slot) == nullptr);
      });
      if (unused.empty()) continue;
      journal_.warn(
          "W-SLOT-UNUSED", spec.statefulset,
          fmt::format(
              "no pod is removed for delete slot{} {}, because {}. A later scale-out skips {}",
              of_count(unused.size(), "", "s"), fmt::join(unused, ", "),
              pods.empty() ? "the set has no pods"
                           : "its highest pod is " + pod_name(spec.statefulset, highest),
              of_count(unused.size(), "it", "them")));
    }
  }

  void check_sets() const {
    for (const SetSpec& spec : sets()) {
      const LiveSet* live = initial(spec.name);
      if (live == nullptr) continue;
      if (spec.name != kDefaultSet && live_.exists && target(spec.name) == 0) {
        journal_.warn("W-SET-EMPTY", spec.statefulset,
                      fmt::format("{} remains as an empty set, which you can delete from the spec",
                                  spec.name));
      }
      if (spec.name == kDefaultSet && spec.replicas == 0 && sets().size() > 1 &&
          input_.desired.form != Form::Hetero) {
        journal_.note(
            "N-DEFAULT-ZERO",
            fmt::format("{}: the default set can be scaled to 0, but not removed", row_.name));
      }
      if (!is_v16() && spec.storage_bytes && live->spec.storage_bytes &&
          spec.storage_bytes != live->spec.storage_bytes) {
        journal_.warn("W-STORAGE-IGNORED", live->statefulset,
                      "storage of an existing set cannot change. Instead, add a set with the "
                      "desired storage and scale the old one to 0");
      }
    }
    for (const std::string& set : removed_sets()) check_rename(*initial(set));
  }

  void check_plan() const {
    check_auto_recovery();
    check_marked_pvcs();
    for (const LiveSet& set : input_.live.of(component_)) {
      for (const LivePod& pod : set.pods) check_restart_order(pod);
      if (row_.membership != Membership::None && !set.is_replacing) check_missing_pvcs(set);
    }
    for (const LiveSet& set : live_.of(component_)) {
      if (desired(set.name) != nullptr && !set.failures.empty())
        predict_recovery(*desired(set.name));
    }
  }

  void summarize() const {
    auto& summary = journal_.summary;
    for (const SetSpec& spec : sets()) {
      const LiveSet* live = initial(spec.name);
      summary.push_back(
          {component_, spec.name, live == nullptr ? 0 : live->replicas, target(spec.name)});
    }
    const bool is_left_running = !is_in_spec() && !row_.drains_when_dropped;
    for (const LiveSet& live : input_.live.of(component_)) {
      if (desired(live.name) == nullptr)
        summary.push_back(
            {component_, live.name, live.replicas, is_left_running ? live.replicas : 0});
    }
  }

 private:
  void check_rename(const LiveSet& old) const {
    if (old.name == old.statefulset) {
      journal_.warn(
          "W-DEFAULT-RENAMED", old.statefulset,
          "the default set gets another StatefulSet name, so a new StatefulSet replaces this one");
    }
    for (const SetSpec& spec : sets()) {
      if (initial(spec.name) == nullptr && spec.replicas == old.spec.replicas &&
          spec.storage_bytes == old.spec.storage_bytes && restart_fields(old.spec, spec).empty()) {
        journal_.warn("W-RENAME", spec.statefulset,
                      fmt::format("{} and {} differ only in name. A set cannot be renamed, so all "
                                  "its pods are replaced",
                                  old.name, spec.name));
      }
    }
  }

  /// An unhealthy pod waits for its turn while other pods of the component are taken down.
  void check_restart_order(const LivePod& pod) const {
    if (pod.ready && pod.healthy) return;
    const auto& steps = journal_.steps;
    const auto own = std::ranges::find_if(steps, [&](const Line& step) {
      return step.action == Action::RestartPod && step.object == pod.name;
    });
    if (own == steps.end()) return;
    const std::int64_t before = std::count_if(steps.begin(), own, [&](const Line& step) {
      return step.component == component_ &&
             (step.action == Action::ScaleIn || step.action == Action::RestartPod);
    });
    if (before == 0) return;
    journal_.warn(
        "W-OUTDATED-NOT-READY", pod.name,
        fmt::format(
            "this outdated pod is unhealthy{}, and {} of {} that {} another pod down {} before its "
            "restart. When the partition is {} or lower, you can delete the pod to update it",
            pod.waiting_reason.empty() ? "" : fmt::format(" ({})", pod.waiting_reason),
            counted(before, "step"), row_.name, of_count(before, "takes", "take"),
            of_count(before, "comes", "come"), pod.ordinal));
  }

  void check_marked_pvcs() const {
    if ((input_.desired.reclaim_claims && is_v16()) || row_.pvcs == PvcPolicy::Ignore) return;
    std::vector<std::string> claims;
    for (const Line& step : journal_.steps) {
      if (step.action != Action::ScaleIn || step.replaces_volumes || step.component != component_ ||
          initial(step.set) == nullptr)
        continue;
      for (const std::string& claim_template : initial(step.set)->spec.claim_templates)
        claims.push_back(claim_name(claim_template, step.object));
    }
    if (claims.empty()) return;
    journal_.warn("W-CLAIM-LEFT", std::string(row_.name),
                  fmt::format("the operator keeps these PVCs, so their disk space "
                              "stays in use until you delete them or scale out again: {}",
                              listed(claims, 30)));
  }

  /// A pod whose PVC is missing starts without its data.
  void check_missing_pvcs(const LiveSet& set) const {
    const auto& claims = input_.live.claims;
    for (const std::string& claim_template : set.spec.claim_templates) {
      const auto has_claim = [&](const LivePod& pod) {
        return contains(claims, claim_name(claim_template, pod.name), &Claim::name);
      };
      if (std::ranges::none_of(set.pods, has_claim)) continue;  // The input lists no PVCs.
      for (const LivePod& pod : set.pods) {
        if (has_claim(pod)) continue;
        const Store* store = input_.live.store_of(component_, pod.name);
        const bool holds_address = store != nullptr && store->state != StoreState::Tombstone;
        journal_.warn(
            "W-CLAIM-MISSING", claim_name(claim_template, pod.name),
            fmt::format(
                "{} has lost its PVC and is recreated with an empty one{}", pod.name,
                holds_address
                    ? fmt::format(", and cannot join while store {} has its address", store->id)
                    : ""));
      }
    }
  }

  /// With the annotation auto-failure-recovery, a pod on a failed node is deleted with its data.
  void check_auto_recovery() const {
    if (!input_.desired.auto_recovery || !is_v16() || row_.membership == Membership::None) return;
    for (const LiveSet& set : live_.of(component_)) {
      for (const Failure& failure : set.failures) {
        if (row_.is_store() && failure.store_deleted) {
          journal_.note("N-AUTO-RECOVERY",
                        fmt::format("{}: its store and its PVCs were deleted", failure.pod));
        } else if (row_.is_store() || !failure.member_deleted) {
          journal_.note("N-AUTO-RECOVERY",
                        fmt::format("auto-failure-recovery is on: {} {}. If it has not recovered "
                                    "10 minutes later, its {} and its PVCs are deleted",
                                    failure.pod,
                                    failure.host_down ? "is force-deleted, because its node is down"
                                                      : "is force-deleted if its node is down",
                                    row_.is_store() ? "store" : "member"));
        }
      }
    }
  }

  void later(const std::string& condition, const std::string& effect) const {
    journal_.later.push_back({"", fmt::format("if {}, then {}", condition, effect)});
  }

  /// Says what happens to the failover pods after the plan has ended.
  void predict_recovery(const SetSpec& spec) const {
    std::vector<std::string> regular;
    std::vector<std::string> extra;
    for (const std::int64_t ordinal : ordinals(target(spec.name), spec.slots)) {
      const bool is_extra = std::ssize(regular) == spec.replicas;
      (is_extra ? extra : regular).push_back(pod_name(spec.statefulset, ordinal));
      const LivePod* pod =
          initial(spec.name) == nullptr ? nullptr : initial(spec.name)->pod(ordinal);
      if (is_extra && pod != nullptr && !pod->scheduled) advise_on_unscheduled(spec, extra.back());
    }
    if (extra.empty()) return;
    const std::string pods =
        fmt::format("{} {}", join(regular, ", "), of_count(regular.size(), "is", "are"));
    const std::string removal =
        fmt::format("{} {} removed again", join(extra, ", "), of_count(extra.size(), "is", "are"));
    if (row_.is_store()) {
      journal_.warn(
          "W-FAILOVER-PODS-KEPT", spec.statefulset,
          fmt::format("{} {} after the failed stores recover{}", join(extra, ", "),
                      of_count(extra.size(), "stays", "stay"),
                      is_v16() ? ", unless you set recoverFailover or failover.recoverByUID"
                               : ", until you remove the records from the status"));
      if (is_v16()) later(pods + " Ready and Up, and recoverFailover is true", removal);
    } else {
      later(pods + " Ready and healthy", removal);
    }
    if (!is_v16() && row_.membership != Membership::None) {
      later(fmt::format("another pod of {} fails", spec.name),
            "another pod is added, because operator v1.0 does not limit failover");
    }
  }

  void advise_on_unscheduled(const SetSpec& spec, const std::string& pod) const {
    const std::string recovery =
        !row_.is_store() ? "repair the failed pods"
        : spec.recover_failover
            ? "repair the failed stores"
            : fmt::format("repair the failed stores and set {}.recoverFailover=true", row_.name);
    later(fmt::format("the failover pod {} stays unscheduled", pod),
          fmt::format("add a node; or {}, which clears their failure records; or delete the failed "
                      "pod so that it starts on another node (keep its PVC{})",
                      recovery,
                      row_.is_store()
                          ? ", because it holds the data and the old store keeps its address"
                          : ""));
  }
};

void note_ordering(Journal& journal) {
  PerComponent<std::set<std::string>> changed_sets;
  std::set<Component> scaled;
  for (const Line& step : journal.steps) {
    if (!step.component) continue;
    if (is_scaling(step)) scaled.insert(*step.component);
    if (!step.set.empty() && step.action != Action::LabelPods)
      changed_sets[index_of(*step.component)].insert(step.set);
  }
  if (std::ranges::any_of(changed_sets, [](const auto& sets) { return sets.size() > 1; })) {
    journal.note("N-SET-ORDER",
                 "the operator does not guarantee this order between sets. Use --stages to write "
                 "files that enforce it");
  }
  if (scaled.size() > 1)
    journal.note("N-OVERLAP",
                 "the steps are listed one after another, but the operator may scale several "
                 "components at the same time");
}

void copy_remarks(const Input& input, Journal& journal) {
  for (const Remark& remark : input.desired.remarks) {
    if (remark.code.starts_with("A-")) {
      journal.assume(remark.code, remark.text);
    } else {
      journal.warn(remark.code, remark.subject, remark.text);
    }
  }
  if (input.current) {
    for (const Remark& remark : input.current->remarks) {
      if (!remark.code.starts_with("A-")) journal.warn(remark.code, remark.subject, remark.text);
    }
  }
  for (const Remark& remark : input.live.remarks)
    journal.warn(remark.code, remark.subject, remark.text);
}

}  // namespace

void review_input(Simulation& simulation) {
  const Input& input = simulation.input;
  const ClusterSpec& desired = input.desired;
  Journal& journal = simulation.journal;
  copy_remarks(input, journal);
  const bool ignores_slots = desired.slots_given && !input.options.advanced_statefulset();
  if (ignores_slots)
    journal.warn("W-SLOTS-IGNORED", desired.name,
                 "the steps ignore delete-slots, which needs --features AdvancedStatefulSet");
  for (const Component c : kAllComponents) {
    const ComponentReview review(simulation, c);
    if (!ignores_slots) review.check_slots();
    if ((review.has_extra_sets() && desired.form != Form::Hetero) || desired.form == Form::List)
      journal.note("N-PROPOSAL",
                   "no released v1 operator accepts several sets per component. The plan applies "
                   "its rules to each proposed set");
  }
  if (desired.paused)
    journal.warn("W-PAUSED", desired.name,
                 "the cluster is paused. The plan shows what happens when it is resumed");
  if (desired.form == Form::Hetero)
    journal.note("N-HETERO",
                 "the operator reconciles each TidbCluster independently, so pods of different "
                 "TidbClusters may be down at the same time");
  if (input.options.names.config_map == ConfigMapName::Short)
    journal.warn("W-CM-SHORT", desired.name,
                 "short ConfigMap names clash between clusters of one namespace");
  const bool was_single =
      input.current && (input.current->form == Form::Single || input.current->form == Form::Merged);
  if (was_single && desired.form == Form::List)
    journal.warn("W-LIST-FORM", desired.name, std::string(kListFormWarning));
  warn_not_planned(input, journal);
  add_assumptions(input, journal);
}

void review_outcome(Simulation& simulation,
                    std::span<const std::unique_ptr<ComponentRules>> rules) {
  for (const Component c : kAllComponents) ComponentReview(simulation, c).check_sets();
  warn_totals(simulation.input, simulation.journal);
  warn_downgrades(simulation.input, simulation.journal);
  // Notes about the components closest to the clients come first.
  for (auto one = rules.rbegin(); one != rules.rend(); ++one) (*one)->review_spec();
  for (const Component c : kAllComponents) {
    const ComponentReview review(simulation, c);
    review.check_plan();
    review.summarize();
  }
  note_ordering(simulation.journal);
  for (const auto& one : rules) one->review_plan();
}

}  // namespace ballast::tidb
