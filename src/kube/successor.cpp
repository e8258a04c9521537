// SPDX-License-Identifier: BSD-2-Clause
#include "kube/successor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/limit_range.hpp"
#include "kube/node_filter.hpp"

namespace ballast::kube {
namespace admitting {
namespace {

using Stage = StartObstacle::Stage;
using AdmittedPod = Admission::AdmittedPod;

/// The first three stages for one workload.
class Review {
 public:
  explicit Review(const Workload& workload)
      : workload_(workload),
        rules_(*workload.admission),
        spec_(value_at(workload.manifest, {"spec"})),
        admitted_(with_default_amounts(spec_, rules_.limit_ranges)) {
    for (const std::string& name : workload.running) {
      if (const auto pod = rules_.pods.find(name); pod != rules_.pods.end())
        running_.push_back(&pod->second);
    }
  }

  std::vector<StartObstacle> run() {
    check_claims();
    if (workload_.manifest.is_null()) return std::move(found_);
    check_limit_ranges();
    if (rules_.security) check_security(*rules_.security);
    for (const auto& [name, quota] : rules_.quotas) {
      if (quota.best_effort && *quota.best_effort != is_best_effort(pod_amounts(admitted_)))
        continue;
      check_stated_amounts(name, quota);
      if (workload_.is_evicted) check_free_amounts(name, quota);
    }
    return std::move(found_);
  }

  [[nodiscard]] std::vector<DefaultRequest> defaults() const {
    return default_requests(spec_, rules_.limit_ranges);
  }

 private:
  void reject(Stage stage, const std::string& reason, std::string fix) {
    found_.push_back(
        {stage,
         fmt::format("the API server would reject new pods of {}: {}", workload_.name, reason),
         std::move(fix)});
  }

  void check_claims() {
    for (const std::int64_t bytes : workload_.claim_bytes) {
      const auto reasons = claim_limit_violations(bytes, rules_.limit_ranges);
      if (reasons.empty()) continue;
      found_.push_back({Stage::Admission,
                        fmt::format("the API server would reject the PVCs of {}: {}",
                                    workload_.name, reasons.front()),
                        "change the size or the LimitRange"});
    }
  }

  void check_limit_ranges() {
    for (const doc::Tree& range : rules_.limit_ranges) {
      if (has_valid_amounts(range)) continue;
      found_.push_back(
          {Stage::Admission,
           fmt::format("the LimitRange {}, which has an invalid amount, admits the pods",
                       text_at(range, {"metadata", "name"}))});
    }

    // The API server applies the defaults of several LimitRanges in no fixed order.
    const std::vector reversed(rules_.limit_ranges.rbegin(), rules_.limit_ranges.rend());
    const auto reasons = pod_limit_violations(spec_, rules_.limit_ranges);
    if (reasons.empty() != pod_limit_violations(spec_, reversed).empty()) {
      found_.push_back(
          {Stage::Admission, fmt::format("the pods of {} get those of the conflicting LimitRange "
                                         "defaults with which they are valid",
                                         workload_.name)});
    } else if (!reasons.empty()) {
      reject(Stage::Admission, reasons.front(), "change the resources or the LimitRange");
    }
  }

  void check_security(SecurityPolicy policy) {
    const bool has_webhook =
        !running_.empty() &&
        std::ranges::none_of(running_, &AdmittedPod::lacks_security_settings) &&
        std::ranges::any_of(security_violations(workload_.former, policy),
                            &SecurityViolation::is_omission);
    std::vector<std::string> forbidden;
    std::vector<std::string> demanded;
    for (SecurityViolation& one : security_violations(workload_.manifest, policy)) {
      if (!one.is_omission || !has_webhook)
        (one.is_omission ? demanded : forbidden).push_back(std::move(one.text));
    }

    std::vector<std::string> clauses;
    if (!forbidden.empty()) clauses.push_back("forbids " + listed(forbidden));
    if (!demanded.empty()) clauses.push_back("demands " + listed(demanded));
    if (clauses.empty()) return;
    reject(Stage::Admission,
           fmt::format("the Pod Security level {} {}",
                       policy.is_restricted ? "restricted" : "baseline", join(clauses, ", and ")),
           "change the pod template, or the namespace's label pod-security.kubernetes.io/enforce");
  }

  void check_stated_amounts(const std::string& name, const Quota& quota) {
    const auto keys = filtered(unstated_amounts(admitted_),
                               [&](const std::string& key) { return quota.hard.contains(key); });
    if (keys.empty()) return;

    const auto former = unstated_amounts(value_at(workload_.former, {"spec"}));
    const auto was_added = [&](const std::string& key) {
      return contains(former, key) && std::ranges::any_of(running_, [&](const AdmittedPod* pod) {
               return !contains(pod->unstated, key);
             });
    };
    if (quota.may_not_apply || rules_.limit_ranges.empty() ||
        std::ranges::all_of(keys, was_added)) {
      found_.push_back(
          {Stage::Quota,
           fmt::format("a LimitRange adds {} to the pods of {}, because the ResourceQuota {} "
                       "rejects them otherwise",
                       listed(keys), workload_.name, name)});
      return;
    }

    const auto lacks_key = [&](const doc::Tree* container) {
      return !container_amounts(*container).contains(keys.front());
    };
    const auto containers = filtered(all_containers(admitted_), lacks_key,
                                     [](const doc::Tree* one) { return text_at(*one, {"name"}); });
    reject(Stage::Quota,
           fmt::format("the ResourceQuota {} demands {} for {}", name, keys.front(),
                       listed(containers, 3)),
           "set the amount, or add a LimitRange with a default");
  }

  /// A quota that is already exceeded rejects a pod that is only recreated. A pod also grows if it
  /// gets a default that its predecessor lacks.
  void check_free_amounts(const std::string& name, const Quota& quota) {
    const QuotaAmounts stated = pod_amounts(spec_);
    QuotaAmounts needed = pod_amounts(admitted_);
    needed["pods"] = 1;
    for (const auto& need : needed) {
      const std::string& key = need.first;
      if (need.second <= 0 || !quota.hard.contains(key)) continue;
      const double hard = quota.hard.at(key);
      const double used = lookup(quota.used, key, lookup(rules_.usage, key));
      const auto growths = mapped(running_, [&](const AdmittedPod* pod) {
        return std::max(0.0, need.second - std::max(lookup(pod->usage, key), lookup(stated, key)));
      });
      const double least = used + (growths.empty() ? 0 : std::ranges::min(growths));

      if (least > hard + kAmountTolerance && !quota.may_not_apply) {
        const std::string range =
            least > used ? limit_range_behind(key, spec_, rules_.limit_ranges) : "";
        reject(Stage::Quota,
               fmt::format("{} reaches {} of {} in the ResourceQuota {}{}", key,
                           quota_amount_text(key, least), quota_amount_text(key, hard), name,
                           with_defaults_text(range)),
               "raise the quota");
      } else if (used + sum_of(growths) > hard + kAmountTolerance) {
        found_.push_back(
            {Stage::Quota, fmt::format("the ResourceQuota {} has enough {}", name, key)});
      }
    }
  }

  const Workload& workload_;
  const Admission& rules_;
  const doc::Tree& spec_;
  doc::Tree admitted_;  ///< the spec with the defaults
  std::vector<const AdmittedPod*> running_;
  std::vector<StartObstacle> found_;
};

/// The template may have changed since the pod started. A webhook's additions are kept.
PodRules with_template(PodRules pod, const PodRules& recreated) {
  for (const auto& [key, value] : recreated.node_selector) pod.node_selector[key] = value;
  if (!recreated.node_terms.empty()) pod.node_terms = recreated.node_terms;
  append_all(pod.tolerations, recreated.tolerations);
  return pod;
}

/// A terminating pod has freed its capacity by the time that it matters.
SchedulingState without_terminating(SchedulingState state) {
  std::erase_if(state.pods, [](const PodPointer& pod) { return pod->is_terminating; });
  return state;
}

}  // namespace
}  // namespace admitting

Successors::Successors(SchedulingState state)
    : places_{.nodes = state.nodes,
              .pods = {},
              .daemon_sets = {},
              .volumes = {},
              .claims = {},
              .classes = {},
              .namespaces = state.namespaces},
      scheduler_(admitting::without_terminating(std::move(state)), ""),
      loads_(scheduler_.loads()) {
  std::set<std::string> keys;
  for (const NodeLoad& load : loads_) {
    for (const PodPointer& pod : load.pods) {
      for (const PodTerm& term : pod->anti_affinity) keys.insert(term.topology_key);
    }
  }
  for (std::size_t node = 0; node < places_.nodes.size(); ++node) {
    node_index_.emplace(places_.nodes[node].name, node);
    for (const auto& label : places_.nodes[node].labels) {
      if (keys.contains(label.first)) domains_[label].push_back(node);
    }
  }
}

std::vector<StartObstacle> Successors::obstacles(const Successor& successor) {
  static const Admitted kUnrestricted;
  const Workload* workload = successor.workload;
  if (workload != nullptr && !admitted_.contains(workload)) admitted_[workload] = admit(*workload);
  const Admitted& admitted = workload != nullptr ? admitted_.at(workload) : kUnrestricted;

  std::vector<StartObstacle> found = admitted.obstacles;
  const PodRules* stopped = successor.stopped;
  if (stopped == nullptr) return found;
  PodRules next;
  if (successor.recreated != nullptr) {
    next = admitting::with_template(*stopped, *successor.recreated);
    stopped = &next;
  }
  if (const std::string cause =
          placement_failure(*stopped, admitted.defaults, successor.unknown_volumes);
      !cause.empty()) {
    found.push_back(
        {StartObstacle::Stage::Scheduling,
         fmt::format("{}/{} would not start again ({})", stopped->name_space, stopped->name, cause),
         "remove the cordon or the taint, or restore the labels or the capacity that the pod "
         "needs"});
  } else if (successor.recreated != nullptr) {
    if (auto doubt = lost_toleration(next, successor, admitted.defaults))
      found.push_back(std::move(*doubt));
  }
  return found;
}

std::optional<StartObstacle> Successors::lost_toleration(PodRules pod, const Successor& successor,
                                                         std::span<const DefaultRequest> defaults) {
  if (!node_index_.contains(pod.node)) return std::nullopt;
  const PodRules& recreated = *successor.recreated;
  const Taint* taint =
      untolerated_taint(places_.nodes[node_index_.at(pod.node)], recreated.tolerations);
  pod.tolerations = recreated.tolerations;
  if (taint == nullptr || placement_failure(pod, defaults, successor.unknown_volumes).empty())
    return std::nullopt;
  return StartObstacle{
      StartObstacle::Stage::Scheduling,
      fmt::format("a webhook makes {}/{} tolerate the taint {} again, which its template does not",
                  pod.name_space, pod.name, taint->key)};
}

Successors::Admitted Successors::admit(const Workload& workload) {
  admitting::Review review(workload);
  return {review.run(), review.defaults()};
}

PodRules Successors::pod_after(const PodRules& stopped,
                               std::span<const DefaultRequest> defaults) const {
  PodRules pod = stopped;
  raise_requests(pod, defaults);

  // An abridged node lists no capacity, and a volume that the inputs lack may be anywhere.
  const Machine& node = places_.nodes[node_index_.at(stopped.node)];
  if (node.cpu_milli == 0 && node.memory_bytes == 0) pod.requests.clear();
  PodRules owner;
  owner.name_space = stopped.name_space;
  std::erase_if(pod.claims, [&](const ClaimRequest& claim) {
    owner.claims = {claim};
    return scheduler_.volumes().claims_of(owner).bound.empty();
  });
  return pod;
}

std::vector<std::size_t> Successors::neighbours_of(std::size_t node) const {
  std::vector<std::size_t> nodes;
  for (const auto& label : places_.nodes[node].labels) {
    if (const auto domain = domains_.find(label); domain != domains_.end())
      append_all(nodes, domain->second);
  }
  return nodes;
}

std::string Successors::placement_failure(const PodRules& stopped,
                                          std::span<const DefaultRequest> defaults,
                                          UnknownVolumes unknown) {
  if (!node_index_.contains(stopped.node)) return "";
  const std::size_t node = node_index_.at(stopped.node);
  const PodRules pod = pod_after(stopped, defaults);
  const VolumeBinder& volumes = scheduler_.volumes();

  const PodPointer* listed_pod = find_where(loads_[node].pods, [&](const PodPointer& one) {
    return one->name == stopped.name && one->name_space == stopped.name_space;
  });
  const PodPointer predecessor = listed_pod != nullptr ? *listed_pod : nullptr;
  if (predecessor) remove_load(loads_[node], predecessor);

  // Almost every pod fits where it was, and only the pods of nearby nodes can repel it from there.
  std::string cause;
  const std::vector<std::size_t> neighbours = neighbours_of(node);
  if (!pod.affinity.empty() ||
      !NodeFilter(places_, loads_, volumes, pod, &neighbours).accepts(node)) {
    const NodeFilter filter(places_, loads_, volumes, pod);
    const bool is_tied =
        unknown == UnknownVolumes::OnTheirNode && pod.claims.size() < stopped.claims.size();
    if (is_tied ? !filter.accepts(node) : filter.feasible_nodes().empty()) {
      const std::string refusal = filter.refusal(node);
      const std::string place = volumes.bound_node(pod)
                                    ? "local volume, "
                                    : fmt::format("no node accepts it; on {}: ", stopped.node);
      cause = place + (pod.requests.contains(refusal) ? "insufficient " : "") + refusal +
              with_defaults_text(lookup(pod.defaulted_by, refusal));
    }
  }

  if (predecessor) add_load(loads_[node], predecessor);
  return cause;
}

}  // namespace ballast::kube
