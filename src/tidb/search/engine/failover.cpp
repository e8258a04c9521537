// SPDX-License-Identifier: BSD-2-Clause
#include "reconcilers.hpp"
#include <algorithm>

#include "ballast/core/find.hpp"

namespace ballast::tidb {

bool Failover::recover() {
  // Except for stores, operator v1.6 counts the records before it clears them. That reconcile
  // scales as if they still applied, or writes the template before their pods are removed.
  for (const SetSpec& spec : sets()) {
    const LiveSet* live = running(spec.name);
    if (!is_v16() || row_.is_store() || live == nullptr ||
        rules_.remaining_failures(spec, *live).size() == live->failures.size())
      continue;
    const bool scales = !additions(spec.name).empty() || !removals(spec.name).empty();
    if (!(scales ? scaler_.scale_once(spec)
                 : Upgrader(simulation_, rules_).write_template_early(spec.name)))
      return false;
  }
  for (const SetSpec& spec : sets()) {
    LiveSet* live = running(spec.name);
    if (live == nullptr || live->failures.empty()) continue;
    std::vector<Failure> remaining = rules_.remaining_failures(spec, *live);
    const std::int64_t cleared = std::ssize(live->failures) - std::ssize(remaining);
    if (cleared == 0) continue;
    const bool has_recovered = remaining.empty() && rules_.are_desired_pods_healthy(spec, *live);
    Line& step = emit(Action::FailoverClear, at(spec.name, live->statefulset), "FAILOVER_ENDED",
                      has_recovered ? "all desired pods are healthy again"
                                    : "the failed pods are healthy again or no longer desired",
                      fmt::format("records {}", cleared));
    step.count = cleared;
    for (const Failure& failure : live->failures) {
      if (!contains(remaining, failure.pod, &Failure::pod)) step.dropped.push_back(failure.pod);
    }
    step.commands = {kubectl(CommandUse::Watch, "get tc {} -o jsonpath='{{.status.{}}}'",
                             input_.desired.name, row_.name)};
    live->failures = std::move(remaining);
  }
  return true;
}

bool Failover::precedes_scaling() const {
  return is_v16() && std::ranges::any_of(sets(), [&](const SetSpec& spec) {
           const LiveSet* live = running(spec.name);
           return live != nullptr && live->replicas == target(spec.name) &&
                  !additions(spec.name).empty();
         });
}

bool Failover::fail_over() {
  if (!input_.options.auto_failover) return true;
  for (auto failed = rules_.fail_over(); !failed.empty(); failed = rules_.fail_over()) {
    for (const SetSpec& spec : sets()) {
      if (!failed.contains(spec.name)) continue;
      if (!Upgrader(simulation_, rules_).write_template_early(spec.name) ||
          !scaler_.scale_out(spec))
        return false;
    }
  }
  return journal_.fatal_block() == nullptr;
}

}  // namespace ballast::tidb
