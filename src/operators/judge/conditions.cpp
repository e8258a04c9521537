// SPDX-License-Identifier: BSD-2-Clause
// Finds the conditions that any database on Kubernetes can have.
#include "operators/judge/conditions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <map>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/object.hpp"
#include "operators/judge/budgets.hpp"
#include "operators/judge/evictions.hpp"
#include "report/pool.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::judge {
namespace {

using operators::OperatorHealth;

/// A pod that takes longer to start or to stop is stuck.
constexpr std::int64_t kPatienceSeconds = 600;
constexpr std::int64_t kRecentCrashSeconds = 3600;

/// Whether the assumption leaves open a check that concerns the running cluster, and not a change.
bool hides_health(const report::CodeRow& row, plan::System system) {
  constexpr auto kChecks = std::to_array<std::string_view>(
      {"fault-tolerance", "quorum", "replicas", "service", "input"});
  return report::leaves_open(row.effect) &&
         std::ranges::any_of(kChecks, [&](auto check) { return affects(row, system, check); });
}

/// Why a Ready node is about to lose the pod; empty if it is not. `pod` may be null.
std::string eviction_cause(const kube::Machine& node, const kube::PodRules* pod) {
  // The autoscalers set these before they drain a node.
  constexpr auto kRemovalTaints =
      std::to_array<std::string_view>({"ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted"});
  if (node.is_deleted) return fmt::format("node {} is being deleted", node.name);
  for (const kube::Taint& taint : node.taints) {
    kube::Machine tainted;
    tainted.taints = {taint};
    const bool evicts = taint.effect == "NoExecute" && pod != nullptr &&
                        kube::untolerated_taint(tainted, pod->tolerations) != nullptr;
    if (evicts || contains(kRemovalTaints, taint.key))
      return fmt::format("node {} has the taint {}", node.name, taint.key);
  }
  return "";
}

class SharedKinds {
 public:
  SharedKinds(const State& state, const Question& question)
      : state_(state), question_(question), health_(state.health ? *state.health : kNoHealth) {
    for (const kube::Machine& node : state.objects.nodes) nodes_.emplace(node.name, &node);
    const auto is_own = [&](const std::string& name_space) {
      return state.name_space.empty() || name_space == state.name_space;
    };
    for (const kube::PodPointer& pod : state.objects.pods) {
      if (is_own(pod->name_space)) rules_.emplace(pod->name, pod.get());
    }
    for (const kube::PersistentVolume& volume : state.objects.volumes) {
      if (volume.is_deleted && is_own(volume.claim_namespace))
        deleted_volumes_.insert(volume.claim);
    }
  }

  Conditions find() {
    if (!state_.is_database_only) find_in_kubernetes();
    find_in_inputs();
    if (question_.rest != nullptr) find_ahead(*question_.rest);
    return std::move(found_);
  }

  /// Why the pod is down, or would be: it starts, it stops, its outage is planned, or it has
  /// failed.
  [[nodiscard]] Kind absence_of(const Pod& pod) const {
    const operators::PodHealth health = lookup(health_.pods, pod.name);
    const auto is_recent = [&](std::optional<std::int64_t> time) {
      return time && state_.now - *time < kPatienceSeconds;
    };
    const kube::Machine* node = lookup(nodes_, pod.node);
    if (pod.is_given_up || (health.cannot_start && !pod.node.empty())) return Kind::PodFailed;
    if (!pod.failure.empty() && (pod.is_prepared || waits_for_uncordon(pod, node)))
      return Kind::PlannedOutage;
    if (health.cannot_start || (node != nullptr && !node->ready)) return Kind::PodFailed;
    if (health.deleted) return is_recent(health.deleted) ? Kind::PodTerminating : Kind::PodFailed;
    return pod.is_awaited || is_recent(health.created) ? Kind::PodStarting : Kind::PodFailed;
  }

 private:
  static inline const operators::ObjectHealth kNoHealth{};

  void add(Kind kind, Condition condition) {
    condition.kind = kind;
    found_.push_back(std::move(condition));
  }

  /// An evicted pod has no node, so only its local volume shows where it belongs.
  [[nodiscard]] bool waits_for_uncordon(const Pod& pod, const kube::Machine* node) const {
    if (node != nullptr) return node->unschedulable;
    return std::ranges::any_of(state_.objects.volumes, [&](const kube::PersistentVolume& volume) {
      if (!contains(pod.claims, volume.claim)) return false;
      const auto cordons = filtered(
          state_.objects.nodes, [&](const auto& one) { return selects(volume.node_terms, one); },
          &kube::Machine::unschedulable);
      return !cordons.empty() && !contains(cordons, false);
    });
  }

  void find_in_kubernetes() {
    find_operator();
    find_nodes();
    find_prepared_nodes();
    find_unlisted_claims();
    for (const Pod& pod : state_.pods) {
      find_in_pod(pod);
      if (!pod.is_leaving) find_in_claims(pod);
      if (!pod.is_leaving && pod.is_stateful && pod.failure.empty()) find_threat(pod);
    }
    if (question_.purpose != Purpose::Drain)
      append_all(found_, stranded_pods(state_, question_.purpose));
    if (question_.purpose == Purpose::Health)
      append_all(found_, budget_conditions(state_, question_));
  }

  void find_operator() {
    if (health_.is_deleted)
      add(Kind::ClusterDeleted, {"the cluster is being deleted, and its pods go with it"});
    if (!state_.pause_field.empty()) {
      add(Kind::Paused, {fmt::format("the operator is paused by {}", state_.pause_field),
                         {},
                         question_.purpose == Purpose::Edit
                             ? "the plan shows what happens when it is resumed"
                             : fmt::format("set {} to false", state_.pause_field)});
    }
    if (!state_.rejection.empty())
      add(Kind::OperatorDown, {state_.rejection, {}, "correct the spec"});
    const OperatorHealth own = health_.operator_health;
    if (own == OperatorHealth::Down)
      add(Kind::OperatorDown, {health_.operator_text, {}, "scale up or repair its Deployment"});
    if (own == OperatorHealth::Elsewhere)
      add(Kind::OperatorElsewhere,
          {health_.operator_text, {}, "check that another one runs for this cluster"});
    // Without the pods, a plan already says that it knows nothing about what runs.
    if (own == OperatorHealth::NotFound && state_.has_pods)
      add(Kind::OperatorNotFound, {"the operator runs (no Deployment or pod of it was found)"});
    if (own == OperatorHealth::NotGiven && state_.has_pods)
      add(Kind::OperatorNotGiven, {"the operator runs (give its Deployment in --kube)"});
    if (own == OperatorHealth::Hidden) {
      const CodedText assumption = operators::hidden_operator();
      add(Kind::OperatorNotGiven, {.text = assumption.text, .codes = {assumption.code}});
    }
  }

  void find_nodes() {
    if (nodes_.empty() && state_.has_pods)
      add(Kind::NodesNotGiven, {"the nodes are Ready and accept their pods (give --nodes)"});
    std::map<std::string, std::vector<std::string>> unready;
    NameSet unlisted;
    for (const Pod& pod : state_.pods) {
      const kube::Machine* node = lookup(nodes_, pod.node);
      // A pod that has failed may outlive its node.
      if (node == nullptr && !pod.node.empty() && pod.failure.empty() && !pod.is_leaving)
        unlisted.insert(pod.node);
      if (node != nullptr && !node->ready && !pod.is_leaving &&
          absence_of(pod) != Kind::PlannedOutage)
        unready[pod.node].push_back(pod.id);
    }
    if (!nodes_.empty() && state_.has_pods && !unlisted.empty())
      add(Kind::NodeNotListed,
          {fmt::format("the pods on {}, which the list of nodes lacks, keep running",
                       listed(mapped(unlisted, std::identity()), 3))});
    find_unplaced_pods();
    for (const auto& [node, pods] : unready) {
      add(Kind::NodeNotReady,
          {fmt::format("node {} of {} is not Ready", node, listed(pods, 3)), pods,
           "repair the node, or replace its pods with drain --permanent"});
    }
  }

  /// Empty if pods of other roles stand in for this one too, as the coordinators of FoundationDB
  /// do.
  [[nodiscard]] std::string peer_role(const Pod& pod) const {
    const auto is_mixed = [&](const PeerGroup& one) {
      return one.roles.size() > 1 && one.roles.contains(pod.role);
    };
    return std::ranges::any_of(state_.groups, is_mixed) ? "" : pod.role;
  }

  /// Whoever has cordoned and prepared a node may drain it at any moment. A cordon alone can stay
  /// for weeks.
  void find_prepared_nodes() {
    NameSet prepared;
    for (const kube::Machine& node : state_.objects.nodes) {
      if (lookup(node.labels, report::kPreparedLabel) == "true") prepared.insert(node.name);
    }
    if (!prepared.empty()) {
      add(Kind::RollUnfinished,
          {fmt::format("a roll has prepared {} (label {}), and has not finished",
                       listed(mapped(prepared, std::identity()), 5), report::kPreparedLabel),
           {},
           "if it has stopped, run its script with --resume, --restore or --abort"});
    }
    NameSet known_to_database;
    for (const Pod& pod : state_.pods) {
      if (pod.is_prepared) known_to_database.insert(pod.node);
    }
    std::map<std::pair<std::string, std::string>, std::vector<std::string>> by_node_and_role;
    for (const Pod& pod : state_.pods) {
      const kube::Machine* node = lookup(nodes_, pod.node);
      if (node != nullptr && node->unschedulable && pod.failure.empty() && !pod.is_leaving &&
          (prepared.contains(pod.node) || known_to_database.contains(pod.node)))
        by_node_and_role[{pod.node, peer_role(pod)}].push_back(pod.id);
    }
    for (const auto& [key, pods] : by_node_and_role) {
      Condition one{fmt::format("node {} is cordoned and prepared, so {} may stop at any moment",
                                key.first, listed(pods, 3)),
                    pods, "wait until that maintenance has ended, or undo it", key.second};
      if (state_.prepares_one_zone && known_to_database.contains(key.first)) {
        for (const Pod& pod : state_.pods) {
          if (pod.is_prepared) append_once(one.pods, pod.id);
        }
      }
      one.node = key.first;
      add(Kind::GoingDown, std::move(one));
    }
  }

  void find_in_pod(const Pod& pod) {
    const operators::PodHealth health = lookup(health_.pods, pod.name);
    if (pod.failure.empty() && !health.deleted) {
      if (!health.crashed || state_.now - *health.crashed >= kRecentCrashSeconds) return;
      return add(Kind::PodCrashed,
                 {fmt::format("a container of pod {} {} at {}", pod.name,
                              health.was_oom_killed ? "ran out of memory (OOMKilled)" : "stopped",
                              kube::format_time(*health.crashed)),
                  {pod.id}});
    }
    Kind kind = absence_of(pod);
    if (pod.is_leaving && kind != Kind::PodFailed) return;
    std::string text = fmt::format("pod {} is Terminating", pod.name);
    if (kind == Kind::PodFailed && !pod.failure.empty()) text = pod.failure;
    if (kind == Kind::PodStarting) text = fmt::format("pod {} is starting", pod.name);
    if (kind == Kind::PlannedOutage) text = fmt::format("pod {} is down for maintenance", pod.name);
    if (kind == Kind::PodFailed && pod.is_dispensable) kind = Kind::PodAbandoned;
    // The database does not need a pod that it has let go, so nothing has failed.
    add(pod.is_leaving ? Kind::Unsettled : kind, {std::move(text), {pod.id}, "", pod.role});
  }

  /// A running pod that Kubernetes is about to stop cannot stand in for another.
  void find_threat(const Pod& pod) {
    const operators::PodHealth health = lookup(health_.pods, pod.name);
    const kube::Machine* node = lookup(nodes_, pod.node);
    if (health.deleted || (node != nullptr && !node->ready)) return;
    std::string cause = node == nullptr ? "" : eviction_cause(*node, lookup(rules_, pod.name));
    if (cause.empty() && health.is_disruption_target) cause = "it is a DisruptionTarget";
    if (!cause.empty()) {
      add(Kind::EvictionPending, {fmt::format("pod {} is about to be evicted: {}", pod.name, cause),
                                  {pod.id},
                                  "wait until it runs again",
                                  peer_role(pod)});
    } else if (node != nullptr && !node->pressure.empty()) {
      add(Kind::NodePressure, {fmt::format("node {} has {}, so it may evict pod {}", node->name,
                                           node->pressure, pod.name),
                               {pod.id},
                               "",
                               pod.role});
    }
  }

  /// A PVC that is being deleted takes the data with it as soon as its pod stops.
  void find_unlisted_claims() {
    if (!state_.has_pods || health_.lists_claims ||
        contains(state_.assumptions, "A-NO-CLAIMS", &CodedText::code))
      return;
    const auto pods = filtered(
        state_.pods, [&](const Pod& pod) { return lookup(health_.pods, pod.name).mounts_claim; },
        &Pod::id);
    if (!pods.empty())
      add(Kind::ClaimsNotGiven,
          {"no PVC of the pods is being deleted (the inputs list none)", pods});
  }

  void find_in_claims(const Pod& pod) {
    if (pod.lacks_claim)
      add(Kind::VolumeMissing,
          {pod.id + " has no PVC, so its next restart can delete its data", {pod.id}});
    for (const std::string& claim : pod.claims) {
      if (const std::string fate = lookup(health_.lost_claims, claim); !fate.empty()) {
        add(Kind::VolumeLost, {fmt::format("its PVC {}, so it loses the data when it stops", fate),
                               {pod.id},
                               "move the data away first",
                               "",
                               {},
                               pod.id});
      } else if (deleted_volumes_.contains(claim)) {
        add(Kind::VolumeLost,
            {"its PersistentVolume is being deleted, and may not be attached again",
             {pod.id},
             "move the data away first",
             "",
             {},
             pod.id});
      } else if (contains(health_.short_claims, claim)) {
        add(Kind::VolumeShort,
            {fmt::format("PVC {} is smaller than its request", claim),
             {pod.id},
             "if that lasts, the provisioner cannot expand it, or the pod must restart"});
      }
    }
  }

  /// A written state has such pods if its plan could not place them. The drain of TiDB names them
  /// itself.
  void find_unplaced_pods() {
    const auto has_node = [](const Pod& pod) { return !pod.node.empty(); };
    const bool is_drain = question_.purpose == Purpose::Drain &&
                          state_.system == plan::System::Fdb &&
                          (!nodes_.empty() || std::ranges::any_of(state_.pods, has_node));
    const bool checks_nodes = question_.purpose == Purpose::Health && !nodes_.empty();
    if (!state_.has_pods || (!is_drain && !checks_nodes)) return;

    const auto is_unplaced = [&](const Pod& pod) {
      return !has_node(pod) && pod.failure.empty() && !pod.is_leaving;
    };
    if (const auto pods = filtered(state_.pods, is_unplaced, &Pod::id); !pods.empty())
      add(Kind::NodeNotListed, {fmt::format("the unknown nodes of {} stay up", listed(pods, 3))});
  }

  void find_in_inputs() {
    for (const CodedText& doubt : state_.doubts)
      add(Kind::InputsInDoubt, {.text = doubt.text, .codes = {doubt.code}});
    for (const CodedText& one : state_.assumptions) {
      const report::CodeRow* row = report::code_row(one.code);
      if (row == nullptr || !hides_health(*row, state_.system)) continue;
      const bool is_optional =
          row->severity == plan::Severity::Note || state_.vouched_for.contains(one.code);
      add(is_optional ? Kind::EvidenceOptional : Kind::EvidenceMissing,
          {.text = one.text, .codes = {one.code}});
    }
  }

  /// What the operator's remaining work runs into is a problem of the cluster too.
  void find_ahead(const plan::Plan& rest) {
    for (const report::Check& check : report::review_of(rest).checks) {
      if (report::check_level(check) == report::Level::Blocked)
        add(Kind::ChangeBlocked, {"the change is blocked: " + check.text});
    }
    for (const plan::Warning& one : rest.warnings) {
      const bool is_condition = one.steps.empty() && kind_named(one.rule);
      if (one.severity == plan::Severity::Danger && !is_condition)
        add(Kind::DangerAhead,
            {.text = one.text, .codes = {one.code}, .subject = one.subject.name});
    }
  }

  const State& state_;
  const Question& question_;
  const operators::ObjectHealth& health_;
  std::map<std::string, const kube::Machine*> nodes_;
  std::map<std::string, const kube::PodRules*> rules_;
  NameSet deleted_volumes_;  ///< their claims
  Conditions found_;
};

/// Progress is not trouble: servers that are missing only because their pods start, stop or are
/// under maintenance have not failed.
void excuse_absences(const State& state, const SharedKinds& shared, Conditions& conditions) {
  const auto is_excused = [&](const std::string& id) {
    const Pod* pod = find_by(state.pods, id, &Pod::id);
    return pod != nullptr && shared.absence_of(*pod) != Kind::PodFailed;
  };
  for (Condition& one : conditions) {
    if (one.pods.empty() || (one.kind != Kind::ReplicasMissing && one.kind != Kind::ServerFailed) ||
        !std::ranges::all_of(one.pods, is_excused))
      continue;
    one.kind = one.kind == Kind::ServerFailed ? Kind::PodStarting : Kind::ReplicasAway;
    one.codes = {};
  }
}

}  // namespace

bool Diagnosis::has(Kind kind) const { return contains(conditions, kind, &Condition::kind); }

Diagnosis diagnose(const State& state, const Question& question, const FindOwn& find_own) {
  constexpr std::array kOfOperator{Kind::PodStuck, Kind::StartFails, Kind::RolloutRunning,
                                   Kind::ChangeUnfinished};
  SharedKinds shared(state, question);
  Conditions found = shared.find();
  for (auto i = static_cast<std::size_t>(kFirstOwnKind); i < kKindCount; ++i) {
    const auto kind = static_cast<Kind>(i);
    if (!matters_for(kind, question.purpose)) continue;
    if (state.is_database_only && contains(kOfOperator, kind)) continue;
    Conditions own;
    find_own(kind, own);
    for (Condition& one : own) found.emplace_back(std::move(one)).kind = kind;
  }
  if (!state.is_database_only) excuse_absences(state, shared, found);
  if (question.rest != nullptr && !question.rest->steps.empty() &&
      !contains(found, Kind::ChangeUnfinished, &Condition::kind))
    found.push_back({.text = "the operator has not finished its current change",
                     .kind = Kind::ChangeUnfinished});
  std::ranges::stable_sort(found, {}, &Condition::kind);
  for (Condition& one : found) {
    one.codes = completed(std::move(one.codes), one.kind, state.system);
    assert(!one.text.empty() && !one.codes.report.empty());
  }
  return {state.pods, state.has_statefulsets, std::move(found)};
}

}  // namespace ballast::judge
