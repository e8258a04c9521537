// SPDX-License-Identifier: BSD-2-Clause
// The baselines of the rules: the specs that the pods of a TiDB cluster run with.
#include <algorithm>

#include "core/collect.hpp"
#include "doc/access.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/checks/rules.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {
namespace baselines {
namespace {

/// Whether the pods may lack an edit that the current spec has. Operator v1 gives a component its
/// new template only when those before it are done.
bool may_lag(const Live& live, const LiveSet& set) {
  const auto is_awaited = [&](Component c) {
    return is_listed("Scale Upgrade", live.phase_of(c)) &&
           row_of(set.component).upgrades_after.contains(c);
  };
  return set.generation_pending || std::ranges::any_of(set.pods, runs_older_revision) ||
         std::ranges::any_of(kAllComponents, is_awaited);
}

/// Removes from the spec of `set` what the edit changes and what may not run yet.
void keep_proven(const Input& input, const Outcome& outcome, const SetSpec& desired, LiveSet& set) {
  SetSpec& spec = set.spec;
  const bool starts_pods = std::ranges::any_of(outcome.steps, [&](const Line& step) {
    return (step.action == Action::RestartPod || step.action == Action::ScaleOut) &&
           step.component == set.component && step.set == set.name;
  });
  // A set without pods proves nothing, whatever its StatefulSet shows.
  const bool is_untried = starts_pods && set.pods.empty();
  if (is_untried) spec.observed.clear();
  const bool lags = is_untried || may_lag(input.live, set);
  // A ConfigMap that is updated in place has settings that the processes read at their next start.
  const bool hides_config = !spec.config_rollout && input.live.pods_known && starts_pods;
  const auto is_unproven = [&](const auto& field) {
    const std::string key = field.first.substr(0, field.first.find_first_of(".["));
    if (key == "config" && hides_config) return true;
    return lags && !is_listed("service storageClaims storageVolumes volumes", key) &&
           !contains(spec.observed, key == "resources" ? "limits" : key);
  };
  std::erase_if(spec.shown, is_unproven);
  for (const auto leaves : {&SetSpec::shown, &SetSpec::service}) {
    std::erase_if(spec.*leaves, [&](const auto& leaf) {
      return lookup(desired.*leaves, leaf.first) != leaf.second;
    });
  }
  if (lags && !contains(spec.observed, "image")) {
    // The tag stays, because it selects the table by which the settings are read.
    spec.image = default_image(spec.component) + ":" + version_in(spec);
    spec.version.clear();
  }
  const doc::Tree config = operators::common_part(config_of(spec), config_of(desired));
  edit_fields(spec, [&](doc::Tree& fields) {
    fields = operators::common_part(fields, pod_fields_of(desired));
    fields.set("config", config);
    std::erase_if(fields.entries(), is_unproven);
  });
}

}  // namespace
}  // namespace baselines

void check_against_running(const Input& input, const Outcome& outcome, plan::Plan& plan) {
  const auto may_differ = [&](const LiveSet& set) {
    return set.spec.earlier != nullptr || baselines::may_lag(input.live, set);
  };
  // Both baselines are then the desired spec, and the copy of a large input is expensive.
  if (outcome.steps.empty() && (!plan.differences || plan.differences->empty()) &&
      std::ranges::none_of(all_sets(input.live), may_differ))
    return;
  Input earlier = input;
  for (const auto baseline : {operators::Baseline::Running, operators::Baseline::Proven}) {
    const bool is_proven = baseline == operators::Baseline::Proven;
    const auto has_earlier = [](const LiveSet& set) { return set.spec.earlier != nullptr; };
    if (!is_proven && std::ranges::none_of(all_sets(input.live), has_earlier)) continue;
    plan::Plan found;
    found.system = plan.system;
    for (LiveSet& set : all_sets(earlier.live)) {
      const SetSpec* desired = input.desired.find(set.component, set.name);
      if (desired == nullptr || (!is_proven && !set.spec.earlier)) continue;
      if (is_proven) {
        baselines::keep_proven(input, outcome, *desired, set);
      } else {
        set.spec = SetSpec(*set.spec.earlier);
      }
      auto before = settings_in_pod(input.desired, set.spec);
      if (!before) continue;
      before->is_sibling = is_proven;
      operators::claim_settings(*before, settings_in_pod(input.desired, *desired).value(),
                                config_path(*desired), {}, found);
    }
    check_rules(earlier, outcome, found);
    adopt_findings(baseline, std::move(found), plan);
  }
}

}  // namespace ballast::tidb
