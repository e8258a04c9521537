// SPDX-License-Identifier: BSD-2-Clause
// What health reports say about PodDisruptionBudgets.
#include "operators/cli/budgets.hpp"

#include <algorithm>

#include "ballast/core/collect.hpp"
#include "ballast/core/terminal_text.hpp"
#include "kube/evictions.hpp"

namespace ballast::operators {
namespace {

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

}  // namespace

void note_budgets(const kube::SchedulingState& state, const NameSet& pods, const Survives& survives,
                  HealthReport& health) {
  const kube::Evictions evictions(state);
  for (const kube::Allowance& allowance : evictions.allowances()) {
    if (!health.name_space.empty() && allowance.budget->meta.name_space != health.name_space)
      continue;
    std::vector<std::string> covered;
    for (const auto& node : allowance.pods)
      append_all(covered, mapped(node.second, &kube::PodRules::name));
    std::erase_if(covered, [&](const std::string& pod) { return !pods.contains(pod); });
    if (covered.empty()) continue;
    const auto note = [&](std::string_view code, const std::string& clause) {
      const std::string text = fmt::format("PodDisruptionBudget {} {}", allowance.name(), clause);
      health.document.findings.push_back({Severity::Note, std::string(code), text});
      health.text += fmt::format("Note: {}.\n", visible(text));
    };
    if (allowance.at_best == 0) {
      note(kBlockingBudget, "blocks every eviction, so kubectl drain hangs; " + allowance.fix());
    } else if (std::ranges::any_of(
                   covered, [&](const auto& pod) { return allowance.shared.contains(pod); })) {
      note(kBlockingBudget, "shares pods with another budget, which blocks every eviction of them");
    } else if (const NameSet fatal = fatal_eviction(covered, allowance.now, survives);
               !fatal.empty()) {
      note(kLooseBudget, fmt::format("allows {}, but the database does not survive that of {}",
                                     counted(allowance.now, "eviction"), joined(fatal, " and ")));
    }
  }
}

}  // namespace ballast::operators
