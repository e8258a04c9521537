// SPDX-License-Identifier: BSD-2-Clause
// The independent replay of a plan.
#include "tidb/checks/replay.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/find.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {
namespace {

plan::Problem broken(std::string text) { return {plan::ProblemKind::BrokenRule, std::move(text)}; }

}  // namespace

std::optional<plan::Problem> Rules::apply(const Line& step) {
  if (!broken_.empty()) return std::nullopt;
  peers_.apply(step);
  take(step);
  if (broken_.empty()) return std::nullopt;
  return broken(fmt::format("{} {}: {}", name_of(step.action), step.object, broken_));
}

std::optional<plan::Problem> Rules::ending() const {
  if (!broken_.empty()) return std::nullopt;
  std::string rule = end();
  return rule.empty() ? std::nullopt : std::optional(broken(std::move(rule)));
}

plan::ReplayReport replay(const Input& input, const Outcome& outcome) {
  const auto rules = input.options.profile == Profile::V2 ? group_rules(input, outcome)
                                                          : set_rules(input, outcome);
  // A drain leaves the operator's other work out, so it need not end in the desired state.
  const bool is_drain = input.options.by_hand && !input.options.by_hand->follows_edit();
  return plan::replay_steps(outcome.made(), *rules,
                            !is_drain && std::ranges::all_of(outcome.steps, is_step));
}

namespace {

bool takes_away(const Line& step) {
  return step.action == Action::RestartPod || step.action == Action::ScaleIn ||
         step.action == Action::FailoverReplace ||
         (step.action == Action::DeleteStatefulSet && step.count > 0);
}

}  // namespace

std::int64_t Peers::Side::left() const {
  const std::int64_t down =
      away == 0 ? 0 : std::max<std::int64_t>(away, std::ssize(independent_sets));
  return std::max<std::int64_t>(0, std::ssize(well) + unnamed - down);
}

std::int64_t Peers::Side::total() const { return static_cast<std::int64_t>(all.size()) + unnamed; }

void Peers::Side::add(const std::string& name, bool is_well) {
  if (name.ends_with('?')) {
    unnamed += is_well ? 1 : 0;
    return;
  }
  all.insert(name);
  if (is_well) well.insert(name);
}

void Peers::Side::remove(const std::string& name) {
  if (all.erase(name) == 0 && unnamed > 0) --unnamed;
  well.erase(name);
}

void Peers::Side::restart(const std::string& name) {
  if (well.contains(name) || name.ends_with('?')) ++away;
  if (all.contains(name)) comes = name;
}

void Peers::Side::empty() {
  const bool was_touched = is_touched;
  *this = {};
  is_touched = was_touched;
}

void Peers::Side::settle() {
  if (!comes.empty()) add(comes, true);
  comes.clear();
}

Peers::Peers(const Input& input, const Outcome& outcome)
    : input_(input), voters_(fewest_voters(input.live, input.max_replicas)) {
  for (const Line& step : outcome.made()) {
    if (step.component && takes_away(step)) of(*step.component).is_touched = input.live.exists;
    if (step.action == Action::RestartPod && input.desired.form == Form::Hetero)
      of(*step.component).independent_sets.insert(step.set);
  }
  for (const ComponentRow& row : kComponentTable) {
    Side& side = of(row.component);
    if (row.is_member()) {
      for (const Member& member : input.live.members) side.add(member.name, member.healthy);
      for (const std::string& host : unstarted_members(input.live)) {
        // A pod that the plan waits for starts before any other stops.
        if (!contains(outcome.steps, host, &Line::object)) side.add(host, false);
      }
    } else if (row.is_store()) {
      for (const Store& store : input.live.stores) {
        if (store.tiflash == (row.membership == Membership::TiflashStore) &&
            store.state != StoreState::Tombstone)
          side.add(store.pod, store.state == StoreState::Up);
      }
    } else {
      for (const LivePod& pod : all_pods(input.live, row.component))
        side.add(pod.name, pod.healthy);
    }
    // PD notices a failure later than the kubelet does.
    for (const LivePod& pod : all_pods(input.live, row.component)) {
      if (!pod.ready) side.well.erase(pod.name);
    }
  }
}

void Peers::apply(const Line& step) {
  const bool is_new_phase = before_ == nullptr || !is_beside(*before_, step);
  before_ = &step;
  for (Side& side : sides_) {
    side.settle();
    if (is_new_phase) side.away = 0;
  }
  if (!step.component) return;
  Side& side = of(*step.component);
  if (step.action == Action::CreateStatefulSet) create(*step.component, step);
  if (step.action == Action::ScaleOut) side.add(step.object, true);
  if (step.action == Action::RestartPod) side.restart(step.object);
  if (step.action == Action::ScaleIn || step.action == Action::FailoverReplace)
    side.remove(step.object);
  if (step.action == Action::FailoverReplace) side.comes = step.object;
  // The rollout continues only when the pod that it has restarted is healthy.
  if (step.action == Action::Wait && step.until_ready && step.reason_code == "ROLLING_CONTINUES" &&
      side.all.contains(step.object))
    side.comes = step.object;
  if (step.action == Action::DeleteStatefulSet && step.count > 0) side.empty();
}

void Peers::create(Component c, const Line& step) {
  const SetSpec* spec = input_.desired.find(c, step.set);
  if (spec == nullptr) return;
  for (std::int64_t i = 0; i < step.count; ++i)
    of(c).add(input_.options.profile == Profile::V2 ? "?" : pod_name(spec->statefulset, i), true);
}

std::int64_t Peers::required(Component c) const {
  const Membership membership = row_of(c).membership;
  if (membership == Membership::PdMember) return sides_[index_of(c)].total() / 2 + 1;
  return membership == Membership::TikvStore ? voters_ : 1;
}

std::vector<plan::Margin> Peers::margins() const {
  std::vector<plan::Margin> margins;
  margins.reserve(sides_.size());
  for (const Component c : kAllComponents) {
    const Side& side = sides_[index_of(c)];
    if (!side.is_touched || needs_unseen_peers(input_, c)) continue;
    const std::string where(name_of(c));
    margins.push_back(
        {row_of(c).is_member() ? "quorum" : "replicas", where, side.left(), required(c), where});
  }
  return margins;
}

}  // namespace ballast::tidb
