// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/evictions.hpp"

#include <algorithm>
#include <map>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::judge {
namespace {

using Survives = std::function<bool(const NameSet&)>;

/// A minimal set of at most `most` pods that stops the database, or else none. The last pod of the
/// shortest fatal prefix belongs to such a set, and bisection finds it.
NameSet fatal_pods(const std::vector<std::string>& pods, std::int64_t most,
                   const Survives& survives) {
  NameSet chosen;
  for (auto end = pods.end(); survives(chosen);) {
    const auto last = std::partition_point(pods.begin(), end, [&](const std::string& pod) {
      NameSet down = chosen;
      down.insert(pods.begin(), std::ranges::find(pods, pod) + 1);
      return survives(down);
    });
    if (last == end || std::ssize(chosen) == most) return {};
    chosen.insert(*last);
    end = last;
  }
  return chosen;
}

/// The smallest set may be among the pods of any role, so the search starts at each of them.
NameSet fatal_eviction(std::vector<std::string> pods, std::int64_t most, const Survives& survives) {
  std::ranges::sort(pods);
  const auto role_of = [](std::string_view pod) { return pod.substr(0, pod.rfind('-')); };
  for (auto start = pods.begin(); start != pods.end(); ++start) {
    if (start != pods.begin() && role_of(*start) == role_of(*(start - 1))) continue;
    std::vector<std::string> order(pods.size());
    std::rotate_copy(pods.begin(), start, pods.end(), order.begin());
    if (NameSet fatal = fatal_pods(order, most, survives); !fatal.empty()) return fatal;
  }
  return {};
}

/// The objects when all nodes are back and uncordoned.
std::shared_ptr<const kube::SchedulingState> after_return(kube::SchedulingState state) {
  for (kube::Machine& node : state.nodes) {
    node.ready = true;
    node.unschedulable = false;
    std::erase_if(node.taints,
                  [](const kube::Taint& one) { return contains(kube::kOutageTaints, one.key); });
  }
  return std::make_shared<const kube::SchedulingState>(std::move(state));
}

/// The IDs of the database's pods, by their names.
using PodIds = std::map<std::string, std::string>;

void find_unsuitable_budgets(const State& state, const PodIds& ids, Conditions& found) {
  const kube::Evictions evictions(state.objects);
  for (const kube::Allowance& allowance : evictions.allowances()) {
    if (!state.name_space.empty() && allowance.budget->meta.name_space != state.name_space)
      continue;
    std::vector<std::string> covered;
    for (const auto& node : allowance.pods)
      append_all(covered, mapped(node.second, &kube::PodRules::name));
    std::erase_if(covered, [&](const std::string& pod) { return !ids.contains(pod); });
    if (covered.empty()) continue;
    const auto add = [&](Kind kind, const std::string& clause, std::string fix = "") {
      found.push_back(condition_of(
          kind, {"", fmt::format("PodDisruptionBudget {} {}", allowance.name(), clause),
                 std::move(fix)}));
    };
    if (allowance.at_best == 0) {
      add(Kind::BudgetBlocks, "blocks every eviction, so kubectl drain hangs", allowance.fix());
    } else if (std::ranges::any_of(
                   covered, [&](const auto& pod) { return allowance.shared.contains(pod); })) {
      add(Kind::BudgetBlocks,
          "shares pods with another budget, which blocks every eviction of them");
    } else if (const NameSet fatal = fatal_eviction(covered, allowance.now, state.survives);
               !fatal.empty()) {
      add(Kind::BudgetTooLoose,
          fmt::format("allows {}, but the database does not survive that of {}",
                      counted(allowance.now, "eviction"), joined(fatal, " and ")));
    }
  }
}

}  // namespace

Conditions eviction_conditions(const State& state, const Question& question) {
  Conditions found;
  PodIds ids;
  std::vector<std::string> evicted;
  for (const Pod& pod : state.pods) {
    ids.emplace(pod.name, pod.id);
    if (question.drained.contains(pod.node)) evicted.push_back(pod.id);
  }
  if (question.purpose == Purpose::Health) find_unsuitable_budgets(state, ids, found);
  // Any pod that cannot leave holds up the drain of the database's pods too.
  const auto add = [&](Kind kind, const kube::Hang& hang, std::vector<std::string> pods) {
    found.push_back(condition_of(kind, hang));
    found.back().pods = std::move(pods);
  };
  if (!evicted.empty()) {
    for (const kube::Hang& hang : kube::Evictions(state.objects).hangs(question.drained))
      add(Kind::BudgetBlocks, hang, evicted);
  }
  if (state.objects.nodes.empty()) return found;
  // A cordon and the outage of a node end, but any other reason outlasts the stop of the pod.
  const auto later = after_return(state.objects);
  const kube::VolumeBinder volumes(later);
  const bool is_drain = question.purpose == Purpose::Drain;
  for (const kube::PodPointer& pod : later->pods) {
    const bool is_own = ids.contains(pod->name) &&
                        (state.name_space.empty() || pod->name_space == state.name_space);
    if (is_drain ? !question.drained.contains(pod->node) : !is_own) continue;
    if (const auto hang = kube::stranding_of(*pod, *later, volumes))
      add(Kind::PodStranded, *hang, is_drain ? evicted : std::vector{ids.at(pod->name)});
  }
  return found;
}

}  // namespace ballast::judge
