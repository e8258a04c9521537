// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/search/remedy/parts.hpp"
#include "ballast/core/words.hpp"

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/tidb/components/table.hpp"
#include "ballast/tidb/search/remedy/remedies.hpp"
#include "ballast/tidb/search/steps/plan_steps.hpp"
#include "blocked_set.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::tidb {

Remedy& Candidates::add(std::string text, Price price, std::vector<std::string> set,
                        std::vector<std::string> commands, std::function<void(Input&)> apply) {
  Remedy remedy{std::move(text), price.loss,         std::move(price.text), "",
                std::move(set),  std::move(commands)};
  return list_.emplace_back(Candidate{std::move(remedy), std::move(apply)}).remedy;
}

Component component_of(const Line& block) { return block.component.value_or(Component{}); }

SetSpec* wished_set(Input& input, Component c, const std::string& set) {
  return find_by(input.desired.of(c), set, &SetSpec::name);
}

std::string block_after(const Input& input, const std::function<void(Input&)>& apply) {
  Input tried = input;
  apply(tried);
  const Outcome outcome = plan_steps(tried);
  return outcome.first_block() == nullptr ? "" : outcome.first_block()->code;
}

std::string annotate(const Input& input, const std::string& what) {
  return kubectl(input, fmt::format("annotate tc {} {} --overwrite", input.desired.name, what));
}

std::vector<std::string> sick_members(const Input& input) {
  return filtered(input.live.members, std::not_fn(&Member::healthy), &Member::name);
}

void heal_members(Input& input) {
  for (Member& member : input.live.members) member.healthy = true;
  for (LivePod& pod : all_pods(input.live, Component::Pd)) {
    pod.ready = true;
    pod.scheduled = true;
    pod.waiting_reason.clear();
  }
}

SetSpec set_beside(const Input& input, const SetSpec& spec, std::int64_t replicas) {
  SetSpec beside = spec;
  beside.name = name_beside(input.desired, spec.component, spec.name);
  beside.statefulset = input.desired.form == Form::Groups || adds_tidb_cluster(input.desired)
                           ? fmt::format("{}-{}", beside.name, name_of(spec.component))
                           : statefulset_name(input.desired.name, spec.component, beside.name,
                                              input.options.names.default_name);
  beside.config_map = beside.statefulset;
  beside.replicas = replicas;
  beside.slots.clear();
  return beside;
}

std::vector<std::string> set_first_extra(const Input& input, const SetSpec& beside) {
  const Form form = input.desired.form;
  // The new object is a copy of the first set, which is also what was tried if there is only one.
  if (input.desired.of(beside.component).size() != 1) return {};
  if (form == Form::Groups) {
    return {fmt::format("+{}/{}.replicas={}", row_of(beside.component).group_kind, beside.name,
                        beside.replicas)};
  }
  if (adds_tidb_cluster(input.desired)) {
    if (input.desired.find(beside.component, kDefaultSet) == nullptr) return {};
    return {
        fmt::format("+{}.{}.replicas={}", beside.name, name_of(beside.component), beside.replicas)};
  }
  if (form != Form::Values && form != Form::Single) return {};
  return {fmt::format("{}.extra=[{{name: {}, replicas: {}}}]", name_of(beside.component),
                      beside.name, beside.replicas)};
}

void add_slots(Candidates& into, const Input& input, const Line& block,
               const std::vector<std::string>& pods, const std::string& why) {
  const BlockedSet at{input, block};
  if (block.set != kDefaultSet || input.options.profile == Profile::V2) return;
  if (at.live == nullptr || at.spec == nullptr || at.spec->replicas >= at.live->replicas) return;
  std::vector<std::int64_t> named = at.spec->slots;
  const auto most = static_cast<std::size_t>(at.live->replicas - at.spec->replicas) + named.size();
  for (const LivePod& pod : at.live->pods) {
    if (contains(pods, pod.name) && named.size() < most) named.push_back(pod.ordinal);
  }
  std::ranges::sort(named);
  add_slots_of(into, input, block, named, why,
               {Loss::Effort, "these pods are removed instead of the highest ordinals"});
}

void add_slots_of(Candidates& into, const Input& input, const Line& block,
                  const std::vector<std::int64_t>& slots, const std::string& why, Price price) {
  const Component c = component_of(block);
  const SetSpec* spec = input.desired.find(c, block.set);
  if (spec == nullptr || slots == spec->slots) return;
  const std::string annotation =
      fmt::format("{}.tidb.pingcap.com/delete-slots='[{}]'", name_of(c), joined(slots, ","));
  into.add(
      fmt::format("{}: annotation {} with replicas {}{}", why, annotation, spec->replicas,
                  input.options.advanced_statefulset() ? "" : " (feature AdvancedStatefulSet)"),
      std::move(price), {}, {annotate(input, annotation)},
      [c, set = block.set, slots](Input& tried) {
        tried.options.features.insert("AdvancedStatefulSet");
        if (SetSpec* changed = wished_set(tried, c, set)) changed->slots = slots;
      });
}

std::string pd_tolerance(std::int64_t members) {
  const std::int64_t lost = (members - 1) / 2;
  return lost <= 0 ? counted(members, "member") + ": PD tolerates no failure"
                   : fmt::format("{} members: PD tolerates the loss of {}", members, lost);
}

namespace {

/// Those that run, without failover pods, or that ran before they were suspended.
std::optional<std::int64_t> old_replicas(const BlockedSet& at) {
  if (at.live != nullptr)
    return std::max<std::int64_t>(0, at.live->replicas - std::ssize(at.live->failures));
  if (at.before == nullptr || !at.input.live.suspended_of(at.component)) return std::nullopt;
  return at.before->replicas;
}

}  // namespace

void add_old_replicas(Candidates& into, const Input& input, const Line& block) {
  const BlockedSet at{input, block};
  const std::optional<std::int64_t> old = old_replicas(at);
  if (!old || at.spec == nullptr) return;
  std::int64_t replicas = *old;
  // As many stores may leave as there are more than copies.
  const std::int64_t up = input.live.up_stores();
  const bool by_copies = block.code.ends_with("-TIKV-MAXREPLICAS") && up > input.max_replicas;
  if (by_copies) replicas = std::max(at.spec->replicas + 1, replicas - (up - input.max_replicas));
  if (replicas == 0) return;  // nothing is no way out
  into.add("stay at " + counted(replicas, "pod"),
           {Loss::Wish, "the desired replica count is not reached"},
           {at.assignment("replicas", replicas)}, {},
           at.edit([replicas](SetSpec& set) { set.replicas = replicas; }));
}

}  // namespace ballast::tidb
