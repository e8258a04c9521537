// SPDX-License-Identifier: BSD-2-Clause
// The rules of PD.
#include <algorithm>
#include <cassert>
#include <set>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/components/components.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/pd/assessment.hpp"

namespace ballast::tidb {

bool PdRules::is_healthy_member(const std::string& pod) const {
  const Member* member = live_.member_of(pod);
  return member != nullptr && member->healthy;
}

bool PdRules::is_healthy(const LivePod& pod) const {
  const Member* member = live_.member_of(pod.name);
  return pod.ready && (member == nullptr ? !live_.members_known : member->healthy);
}

bool PdRules::is_quorum_lost() const { return live_.members_known && has_lost_majority(live_); }

bool PdRules::is_available() const {
  if (is_v16() && !input_.options.assume_healthy && !live_.synced_of(component_).value_or(true))
    return false;
  if (needs_unseen_peers(input_, component_)) return true;
  const auto& own = live_.of(component_);
  const std::int64_t peers = std::ranges::count_if(live_.members, [&](const Member& member) {
    const auto split = split_pod_name(member.name);
    return !split || !contains(own, split->first, &LiveSet::statefulset);
  });
  std::int64_t ready = peers;
  for (const LiveSet& set : own) ready += std::ranges::count_if(set.pods, &LivePod::ready);
  const std::int64_t quorum = majority_of(total_replicas(input_.desired.of(component_)) + peers);
  return live_.healthy_members() >= quorum && ready >= quorum;
}

std::vector<const LiveSet*> PdRules::running_sets(bool with_removed) const {
  std::vector<const LiveSet*> result;
  for (const SetSpec& spec : sets()) result.push_back(running(spec.name));
  if (with_removed) {
    for (const std::string& set : removed_sets()) result.push_back(running(set));
  }
  std::erase(result, nullptr);
  return result;
}

/// With one or two members, PD is unavailable during each restart of a rollout. The StatefulSet
/// controller completes that restart without the operator, which then continues. Returns whether
/// the snapshot shows such a restart.
bool PdRules::expect_return() {
  std::optional<bool>& synced = live_.synced_of(component_);
  if (!is_v16() || members() >= 3 || (synced.value_or(true) && !is_quorum_lost())) return false;
  for (LiveSet& live : live_.of(component_)) {
    const auto pod = std::find_if(live.pods.rbegin(), live.pods.rend(),
                                  [](const LivePod& one) { return !one.updated || !one.ready; });
    if (pod == live.pods.rend() || !live.rolling() || !live.rolling_update ||
        live.partition.value_or(pod->ordinal + 1) > pod->ordinal)
      continue;
    const auto is_other_down = [&](const LivePod& one) { return &one != &*pod && !one.ready; };
    const auto since = pod->ready ? std::nullopt : pod->not_ready_since;
    if (std::ranges::any_of(live.pods, is_other_down) ||
        !stuck_because(*pod, since, input_.options).empty())
      continue;
    // An outdated pod gets its restart step from the upgrader, which must then come first.
    if (!pod->updated && (target(live.name) != live.replicas || !changed_fields(live.name).empty()))
      continue;
    if (pod->updated && !await_healthy(live, *pod)) return false;
    synced = true;
    return true;
  }
  return false;
}

/// A lost quorum is reported even if the spec has not changed.
bool PdRules::require_quorum() {
  if (!is_quorum_lost() || live_.of(component_).empty()) return true;
  const auto first_unhealthy = [&] {
    for (const LiveSet* set : running_sets(true)) {
      for (const LivePod& pod : set->pods) {
        const Member* member = live_.member_of(pod.name);
        if (member != nullptr && !member->healthy) return at(set->name, pod.name);
      }
    }
    return at("");
  };
  return journal_.block(
      first_unhealthy(),
      {"B-PD-NO-QUORUM", fmt::format("more than half of {} PD members must be healthy", members()),
       fmt::format("{} of {} are healthy", live_.healthy_members(), members())});
}

/// The volumes of a suspended PD remember every member, including those that do not return.
bool PdRules::before_resume(const SetSpec& spec) {
  if (!input_.current) return true;
  const std::int64_t before = total_replicas(input_.current->of(component_));
  const std::int64_t after = total_replicas(input_.desired.of(component_));
  if (before == 0 || after >= majority_of(before)) return true;
  return journal_.reject(
      at(spec.name, pod_name(spec.statefulset, after)),
      {"U-PD-QUORUM",
       fmt::format("more than half of the {} suspended members must resume before PD can scale in",
                   before),
       fmt::format("only {} {}", after, of_count(after, "resumes", "resume"))});
}

bool PdRules::before_add(const LiveSet& live, Line& step) {
  if (!ComponentRules::before_add(live, step)) return false;
  step.commands.push_back(pdctl(CommandUse::Watch, "member"));
  if (is_v16() || !live.failures.empty()) return true;
  for (const LivePod& pod : live.pods) {
    if (is_healthy_member(pod.name)) continue;
    if (!journal_.block_or_wait(at(live.name, step.object),
                                {"B-PD-UNHEALTHY", "all PD members must be healthy",
                                 fmt::format("{} is not", pod.name)}))
      return false;
    if (Member* member = live_.member_of(pod.name)) member->healthy = true;
  }
  return true;
}

bool PdRules::require_unused(const Target& target) {
  // The operator looks at one TidbCluster at a time.
  const bool is_joined = input_.desired.form == Form::Hetero;
  const auto counts = [&](const auto& set) { return !is_joined || set.name == target.set; };
  if (!is_v16() || total_replicas(filtered(input_.desired.of(component_), counts)) > 0) return true;
  std::int64_t pods = 0;
  for (const ComponentRow& other : kComponentTable) {
    if (!other.depends_on.contains(component_)) continue;
    for (const LiveSet& set : live_.of(other.component))
      pods += counts(set) ? std::ssize(set.pods) : 0;
  }
  if (pods == 0 && (is_joined || !contains(input_.desired.others_running, true))) return true;
  return journal_.block(
      target, {"B-PD-IN-USE", "TiKV, TiFlash, TiDB, TiCDC and Pump must scale to 0 before PD can",
               fmt::format("{} of these components still {}", counted(pods, "pod"),
                           of_count(pods, "runs", "run"))});
}

/// The operator does not count them, but PD does. One whose pod the plan has waited for has
/// started.
std::int64_t PdRules::unstarted() const {
  return std::ranges::count_if(unstarted_members(live_), [&](const std::string& host) {
    return std::ranges::none_of(journal_.steps, [&](const Line& line) {
      return line.object == host && line.action == Action::Wait;
    });
  });
}

bool PdRules::check_removal(const Target& target, std::int64_t healthy, std::int64_t remaining) {
  if (remaining > 0) remaining += unstarted();
  // The operator asks only whether the same TidbCluster still needs PD.
  const auto has_stores = [](const SetSpec& set) { return set.replicas > 0; };
  if (const SetSpec* user = find_where(input_.desired.of(Component::Tikv), has_stores);
      remaining <= 0 && user != nullptr && input_.desired.form == Form::Hetero &&
      !has_unseen_peers(input_, component_)) {
    return journal_.reject(
        target, {"U-PD-QUORUM", user->statefulset + " needs PD, so a member must remain",
                 "this is the last one. First give another TidbCluster its own PD members"});
  }
  if (remaining <= 0 || healthy >= majority_of(remaining)) return true;
  return journal_.reject(target, {"U-PD-QUORUM",
                                  fmt::format("this removal leaves {}, of which {} must be healthy",
                                              counted(remaining, "member"), majority_of(remaining)),
                                  fmt::format("only {} of them would be healthy", healthy)});
}

bool PdRules::check_restart(const Target& target, std::int64_t healthy, std::string_view cause) {
  const std::int64_t voters = members() + unstarted();
  if (members() < 3 || healthy >= majority_of(voters)) return true;
  return journal_.reject(target,
                         {"U-PD-QUORUM",
                          fmt::format("{} of {} members must stay healthy during the restart",
                                      majority_of(voters), voters),
                          fmt::format("only {} would be{}", healthy, cause)});
}

void PdRules::warn_if_too_small_to_restart() {
  if (members() == 0 || members() >= 3 || needs_unseen_peers(input_, component_)) return;
  journal_.warn("W-PD-SMALL", "pd",
                fmt::format("with only {}, PD is unavailable during each restart",
                            counted(members(), "PD member")));
}

bool PdRules::before_remove(LiveSet& live, const LivePod& pod, Line& step) {
  const Target target = at(live.name, pod.name);
  if (!ComponentRules::before_remove(live, pod, step) || !require_unused(target)) return false;
  if (const Member* member = live_.member_of(pod.name)) {
    const std::int64_t remaining = members() - 1;
    const std::int64_t healthy = live_.healthy_members() - (member->healthy ? 1 : 0);
    if (!check_removal(target, healthy, remaining)) return false;
    // After an unsafe removal, the plan continues only if members recover or an upgrade is forced.
    const bool is_forced = may_force() && std::ranges::any_of(sets(), [&](const SetSpec& spec) {
                             return !changed_fields(spec.name).empty();
                           });
    step.awaits_majority = remaining > 0 && healthy < majority_of(remaining) && !is_forced;
    if (step.awaits_majority) {
      step.waits.push_back(wait_for("PD has a majority of healthy members and responds again",
                                    fmt::format("{} of {}", majority_of(remaining), remaining),
                                    fmt::format("{}", healthy)));
    }
  }
  if (is_v16() && (live_.leader == pod.name || live_.leader.empty()))
    hand_over_before_removal(live, pod, step);
  step.substeps.push_back(fmt::format("delete member {}", pod.name));
  step.commands.push_back(pdctl(CommandUse::Watch, "member"));
  step.commands.push_back(
      pdctl(CommandUse::Hand, "member delete name {}", member_name(input_, pod.name)));
  if (live_.leader == pod.name) live_.leader.clear();
  std::erase_if(live_.members, [&](const Member& member) { return member.name == pod.name; });
  return true;
}

std::string PdRules::healthy_member_outside(const LiveSet& live, bool with_removed) const {
  for (const LiveSet* other : running_sets(with_removed)) {
    if (other == &live) continue;
    for (const LivePod& pod : other->pods) {
      if (is_healthy_member(pod.name)) return pod.name;
    }
  }
  return "";
}

/// Within the set, the operator picks the new leader without checking its health.
void PdRules::hand_over_before_removal(const LiveSet& live, const LivePod& pod, Line& step) {
  const LivePod& in_set =
      pod.ordinal > live.pods.front().ordinal ? live.pods.front() : live.pods.back();
  const std::string to = live.pods.size() > 1 ? in_set.name : healthy_member_outside(live, true);
  if (to.empty()) return;
  const Member* successor = live_.member_of(to);
  if (live_.leader == pod.name && live_.members_known && successor != nullptr &&
      !successor->healthy) {
    const std::vector<std::int64_t> leaving = removals(live.name);
    const auto better = std::ranges::find_if(live.pods, [&](const LivePod& other) {
      return !contains(leaving, other.ordinal) && is_healthy_member(other.name);
    });
    std::string text =
        fmt::format("the operator transfers the leadership to {}, which is unhealthy", to);
    if (better != live.pods.end())
      text += fmt::format("; transfer it to {} before you apply the edit", better->name);
    journal_.warn("W-TRANSFER-SICK", to, std::move(text));
  }
  transfer_leader(pod.name, to, step);
}

/// If the leader is unknown, the transfer is conditional.
void PdRules::transfer_leader(const std::string& from, const std::string& to, Line& step) {
  assert(live_.leader.empty() || live_.leader == from);
  const bool is_known = live_.leader == from;
  step.substeps.push_back(fmt::format("{}transfer leader to {}, wait until it is leader",
                                      is_known ? "" : "if this member is leader: ", to));
  step.commands.push_back(pdctl(CommandUse::Watch, "member leader show"));
  step.commands.push_back(
      pdctl(CommandUse::Hand, "member leader transfer {}", member_name(input_, to)));
  if (is_known) live_.leader = step.leader = to;
  const Member* old = live_.member_of(from);
  const Member* next = live_.member_of(to);
  if (old != nullptr && next != nullptr &&
      leader_priority(live_, *old) > leader_priority(live_, *next)) {
    journal_.warn(
        "W-LEADER-PRIORITY", from,
        fmt::format("its leader_priority is above that of {}, so PD can move the leadership "
                    "back before it stops",
                    to));
  }
}

/// Returns an empty name if no other member can lead.
std::string PdRules::successor_for_restart(const LiveSet& live, std::int64_t ordinal) const {
  if (is_v16()) {
    for (auto pod = live.pods.rbegin(); pod != live.pods.rend(); ++pod) {
      if (pod->ordinal > ordinal && is_healthy_member(pod->name)) return pod->name;
    }
    for (const LivePod& pod : live.pods) {
      if (pod.ordinal < ordinal && is_healthy_member(pod.name)) return pod.name;
    }
  } else if (live.pods.size() > 1) {
    return ordinal == live.pods.back().ordinal ? live.pods.front().name : live.pods.back().name;
  }
  return healthy_member_outside(live, false);
}

bool PdRules::before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) {
  const Target target = at(spec.name, pod.name);
  if (input_.desired.check_pd_quorum && live_.healthy_members() <= majority_of(members())) {
    if (!journal_.block_or_wait(
            target,
            {"B-PD-CHECK",
             fmt::format("the quorum check annotation requires more than {} healthy members",
                         majority_of(members())),
             fmt::format("{} are healthy", live_.healthy_members())}))
      return false;
    for (Member& member : live_.members) member.healthy = true;
  }
  if (is_healthy_member(pod.name) && !check_restart(target, live_.healthy_members() - 1))
    return false;
  warn_if_too_small_to_restart();
  if (live_.leader == pod.name || (live_.leader.empty() && members() > 1)) {
    if (const std::string to = successor_for_restart(live, pod.ordinal); !to.empty()) {
      transfer_leader(pod.name, to, step);
    } else if (live_.leader == pod.name) {
      journal_.warn(
          "W-NO-TRANSFER", pod.name,
          "no other member can take over from this leader, so PD is unavailable while it restarts");
    }
  }
  step.substeps.push_back(release_pod(live, pod.ordinal));
  step.waits.push_back(ready_wait(fmt::format("pod {} is Ready and its member is healthy{}",
                                              pod.name, is_v16() ? " and ready" : "")));
  register_pod(pod.name);
  return true;
}

/// The operator replaces one member per reconcile.
std::set<std::string> PdRules::fail_over() {
  const std::int64_t period = input_.options.failover_period_s[index_of(component_)];
  for (const SetSpec& spec : sets()) {
    LiveSet* live = running(spec.name);
    if (live == nullptr || spec.max_failover == 0) continue;
    for (LivePod& pod : live->pods) {
      const Member* member = live_.member_of(pod.name);
      if (member == nullptr || member->healthy || !is_desired_pod(pod.name)) continue;
      const auto record = std::ranges::find(live->failures, pod.name, &Failure::pod);
      const bool is_recorded = record != live->failures.end();
      const bool is_due = member->since && input_.options.now - *member->since > period;
      if (is_recorded ? record->member_deleted
                      : !is_due || is_failover_limit_reached(spec, pod.name))
        continue;
      if (!require_synced(spec.name, pod.name)) return {};
      if (!is_recorded) {
        Line& step =
            record_failure(*live, pod.name, member->id,
                           fmt::format("the member has been unhealthy for more than {} s", period),
                           fmt::format("member {}", member->id));
        step.substeps = {"record the member in status.pd.failureMembers, memberDeleted false"};
        step.commands = {pdctl(CommandUse::Watch, "health")};
      }
      replace_member(*live, pod, is_recorded ? *record : live->failures.back());
      return {spec.name};
    }
  }
  return {};
}

void PdRules::replace_member(LiveSet& live, LivePod& pod, Failure& failure) {
  Line& step = emit(Action::FailoverReplace, at(live.name, pod.name), "PEER_FAILED",
                    "the pod is recreated with an empty PVC and rejoins as a new member",
                    fmt::format("member {}", failure.id));
  step.ordinal = pod.ordinal;
  step.substeps = {fmt::format("delete member {}", failure.id),
                   fmt::format("delete pod {}", pod.name)};
  for (const std::string& claim_template : live.spec.claim_templates)
    step.substeps.push_back(fmt::format("delete PVC {}", claim_name(claim_template, pod.name)));
  step.substeps.emplace_back("set memberDeleted: true");
  step.waits = {wait_for(fmt::format("pod {} is recreated and its member has joined", pod.name))};
  step.commands = {pdctl(CommandUse::Watch, "member"),
                   pdctl(CommandUse::Hand, "member delete id {}", failure.id)};
  failure.member_deleted = true;
  live_.mark_healthy(component_, pod);
  if (live_.leader == pod.name) live_.leader.clear();
}

void PdRules::review_spec() {
  if (sets().size() < 2 || (live_.exists && !input_.live.of(component_).empty())) return;
  const auto first =
      std::ranges::find_if(sets(), [](const SetSpec& spec) { return spec.replicas > 0; });
  if (first != sets().end()) {
    journal_.note("N-PD-BOOTSTRAP",
                  fmt::format("PD set {} bootstraps the cluster once all its pods have contacted "
                              "discovery; the other PD sets then join",
                              first->get().name));
  }
  if (const SetSpec* spec = desired(kDefaultSet); spec != nullptr && spec->replicas == 0) {
    journal_.warn("W-PD-BOOTSTRAP-EXTRA", spec->statefulset,
                  "the default PD set has 0 replicas, so another set bootstraps the cluster");
  }
}

void PdRules::review_plan() {
  for (const Line& step : journal_.steps) {
    if (step.component == component_ && step.action == Action::CreateStatefulSet &&
        step.reason_code == "NEW_SET" && step.count > 1) {
      journal_.warn("W-PD-JOIN-MANY", step.object,
                    fmt::format("{} PD members join at once; {} adds them one by one", step.count,
                                input_.desired.form == Form::Hetero ? "a scale-out from 1"
                                                                    : "--create-mode ramp"));
    }
  }
}

// Operator v2 does not check PD's quorum, and it updates all PD groups concurrently. So the planner
// also counts the members that other groups restart in the same pass.

/// For an instance without a known name, this is any member of the group, preferably a healthy one.
Member* PdRules::member_of(const SetSpec& group, const std::string& pod) const {
  if (Member* member = live_.member_of(pod); member != nullptr || !pod.ends_with('?'))
    return member;
  Member* best = nullptr;
  for (Member& member : live_.members) {
    if (member.name.starts_with(group.statefulset + "-") &&
        (best == nullptr || (!best->healthy && member.healthy)))
      best = &member;
  }
  return best;
}

bool PdRules::may_remove_instance(const InstanceRef& instance) {
  const Member* member = member_of(instance.group, instance.pod);
  if (member == nullptr) return true;
  const std::int64_t marked = std::ranges::count_if(instance.marked, [&](const std::string& pod) {
    const Member* other = member_of(instance.group, pod);
    return other != nullptr && other->healthy;
  });
  const std::int64_t healthy =
      live_.healthy_members() - marked - restarting_[journal_.pass] - (member->healthy ? 1 : 0);
  return check_removal(at(instance.group.name, instance.pod), healthy, members() - 1 - marked);
}

void PdRules::remove_instance(const InstanceRef& instance, Line& step) {
  step.substeps = {"if it is leader: transfer to the peer that has been healthy longest",
                   "delete the member"};
  const Member* member = member_of(instance.group, instance.pod);
  if (member == nullptr) return;
  if (live_.leader == member->name) live_.leader.clear();
  live_.members.erase(live_.members.begin() + (member - live_.members.data()));
}

bool PdRules::restart_instance(const InstanceRef& instance, Line& step) {
  warn_if_too_small_to_restart();
  Member* member = member_of(instance.group, instance.pod);
  if (member != nullptr && member->healthy) {
    const std::int64_t down = ++restarting_[journal_.pass];
    if (!check_restart(at(instance.group.name, instance.pod), live_.healthy_members() - down,
                       down > 1 ? ": another PD group restarts an instance at the same time" : ""))
      return false;
  }
  step.substeps.emplace_back("if it is leader: transfer to the peer that has been healthy longest");
  if (member != nullptr) member->healthy = true;
  if (live_.leader == instance.pod) live_.leader.clear();
  return true;
}

std::string PdRules::danger_of_removing(std::int64_t count) const {
  const std::int64_t after = members();
  const std::int64_t before = after + count;
  return fmt::format(
      "{} PD members are removed at once ({} -> {}). Until PD has deleted them, its quorum is {} "
      "of {}, and only {} keep running; {}",
      count, before, after, majority_of(before), before, after,
      after < 3 ? "afterwards PD tolerates no failure"
                : fmt::format("afterwards the quorum is {} of {}", majority_of(after), after));
}

// If PD does not respond, the operator can write the new template with partition 0. It does so if
// the force-upgrade annotation is set, or if PD has only one member.

bool PdRules::may_force() const {
  const std::int64_t replicas = sum_of(live_.of(component_), &LiveSet::replicas);
  return input_.desired.force_upgrade || (replicas < 2 && !needs_unseen_peers(input_, component_) &&
                                          std::ranges::none_of(live_.members, &Member::peer));
}

bool PdRules::force_upgrade() {
  // If the status does not say whether PD responds, the quorum decides.
  if (live_.synced_of(component_).value_or(!is_quorum_lost()) || !may_force()) return true;
  return std::ranges::all_of(sets(), [&](const SetSpec& spec) {
    return changed_fields(spec.name).empty() || force_template(spec, *running(spec.name));
  });
}

bool PdRules::force_template(const SetSpec& spec, LiveSet& live) {
  const std::vector<std::string> fields = changed_fields(spec.name);
  const std::vector<std::int64_t> added = additions(spec.name);
  const std::vector<std::int64_t> removed = removals(spec.name);
  if (!check_template(spec, live) || !schedule(spec, added)) return false;
  // The same update writes the replicas. The members of removed pods stay in PD and must not
  // outnumber the others.
  const std::int64_t left = members() - std::ssize(removed);
  if (!removed.empty() && left < majority_of(members()) &&
      !journal_.reject(
          at(spec.name, pod_name(spec.statefulset, removed.front())),
          {"U-PD-QUORUM",
           fmt::format("a forced update does not delete members, so {} of {} pods must stay",
                       majority_of(members()), members()),
           fmt::format("only {} would", left)})) {
    return false;
  }

  Line& step = emit(Action::UpdateTemplate, at(spec.name, live.statefulset), "TEMPLATE_CHANGED",
                    "PD does not respond, so the update is forced and all pods may restart at once",
                    fmt::format("partition 0 fields {}", join(fields, ",")));
  step.partition = 0;
  step.forced = true;
  step.substeps = {
      fmt::format("change {} in the template of {}", join(fields, ", "), live.statefulset)};
  if (!added.empty() || !removed.empty())
    step.substeps.push_back(
        fmt::format("the same update sets its replicas to {}", target(spec.name)));
  step.changes = template_changes(live.spec, spec, input_.desired.form);
  step.waits = {wait_for("PD responds again")};
  step.commands = {watch_set(live.statefulset)};
  journal_.warn("W-FORCE-UPGRADE", live.statefulset,
                live.pods.size() == 1
                    ? "the forced update restarts the only PD pod of the set"
                    : fmt::format("the forced update may restart all {} PD pods of the set at once",
                                  live.pods.size()));

  live.spec = spec;
  live.current_revision = live.update_revision;
  for (LivePod& pod : live.pods) {
    pod.updated = true;
    live_.mark_healthy(component_, pod);
  }
  if (!added.empty() || !removed.empty()) force_replicas(spec, live);
  live_.synced_of(component_) = live_.healthy_members() >= majority_of(members());
  return require_quorum();
}

void PdRules::force_replicas(const SetSpec& spec, LiveSet& live) {
  const std::int64_t batch = ++simulation_.batches;
  const auto scale = [&](std::int64_t ordinal, std::int64_t change) -> Line& {
    Line& step = journal_.emit(scale_step(live, ordinal, change));
    step.batch = batch;
    step.reason_code = change > 0 ? "REPLICAS_RAISED" : "REPLICAS_LOWERED";
    step.reason = "the forced update also sets the replicas, without the usual checks";
    step.commands = {watch_pod(step.object)};
    return step;
  };
  for (const std::int64_t ordinal : additions(spec.name)) {
    Line& step = scale(ordinal, 1);
    step.waits = {wait_for(fmt::format("member {} is healthy", step.object))};
    add_pod(spec, live, ordinal);
  }
  std::vector<std::string> orphans;
  std::vector<std::string> commands;
  for (const std::int64_t ordinal : removals(spec.name)) {
    Line& step = scale(ordinal, -1);
    step.forced = true;
    step.waits = {wait_for(fmt::format("pod {} is gone", step.object))};
    remove_pod(live, ordinal);
    if (Member* member = live_.member_of(step.object)) member->healthy = false;
    orphans.push_back(step.object);
    commands.push_back(
        tidb::pdctl(input_, "member delete name " + member_name(input_, step.object)));
  }
  if (orphans.empty()) return;
  journal_.warn("W-MEMBER-LEFT", live.statefulset,
                fmt::format("a forced update does not delete members, so {} {} in PD without a pod "
                            "and only {} of {} members run. When PD responds, run: {}",
                            join(orphans, ", "), of_count(orphans.size(), "stays", "stay"),
                            live_.healthy_members(), members(), join(commands, "; ")));
}

}  // namespace ballast::tidb
