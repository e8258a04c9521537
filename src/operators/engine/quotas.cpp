// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/quotas.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/limit_range.hpp"
#include "kube/quota.hpp"
#include "operators/judge/evictions.hpp"
#include "report/text/words.hpp"
#include <algorithm>
#include <array>
#include <cmath>
#include <fmt/format.h>
#include <limits>
#include <map>
#include <memory>
#include <span>
#include <utility>

namespace ballast::engine {
namespace {

using kube::Quota;
using kube::quota_amount_text;
using kube::QuotaAmounts;
using ObjectPointers = std::vector<const doc::Tree*>;

void add_objects_in(const std::string& name_space, const doc::Tree& document,
                    ObjectPointers& objects) {
  const doc::Tree* items = document.is_list() ? &document : document.find("items");
  for (const doc::Tree& item : doc::items_of(items)) add_objects_in(name_space, item, objects);

  const std::string own = text_at(document, {"metadata", "namespace"});
  if (items == nullptr && (own.empty() || name_space.empty() || own == name_space))
    objects.push_back(&document);
}

/// The pointers are valid as long as the sources.
ObjectPointers objects_in(const std::string& name_space, const operators::Sources& sources) {
  ObjectPointers objects;
  std::vector<CodedText> repeated_keys;
  for (const operators::Source& source : sources) {
    const auto& documents = source.manifests(repeated_keys);
    if (!documents) continue;
    for (const doc::Tree& document : *documents) add_objects_in(name_space, document, objects);
  }
  return objects;
}

ObjectPointers given_objects(const std::string& name_space, const InputSet& inputs) {
  ObjectPointers all;
  for (const auto* sources : {&inputs.kube, &inputs.current, &inputs.desired})
    append_all(all, objects_in(name_space, *sources));
  return all;
}

std::map<std::string, Quota> quotas_among(const ObjectPointers& objects) {
  std::map<std::string, Quota> quotas;
  for (const doc::Tree* object : objects) {
    if (text_at(*object, {"kind"}) == "ResourceQuota") kube::add_quota(*object, quotas);
  }
  return quotas;
}

/// The pods and PVCs of a namespace at one time.
struct NamespaceUsage {
  std::map<std::string, Quota> quotas;
  std::map<std::string, const doc::Tree*> pods{};  ///< by name
  QuotaAmounts sum{};
  QuotaAmounts largest{};  ///< of a single object
  double most_claims = 1;  ///< of a pod

  explicit NamespaceUsage(const ObjectPointers& objects) : quotas(quotas_among(objects)) {
    const auto is_claim = [](const doc::Tree& one) { return one.find("persistentVolumeClaim"); };
    for (const doc::Tree* object : objects) {
      for (const auto& [key, amount] : kube::quota_usage(*object)) {
        if (key == "pods") pods[text_at(*object, {"metadata", "name"})] = object;
        sum[key] += amount;
        largest[key] = std::max(largest[key], amount);
      }
      const auto claims =
          std::ranges::count_if(doc::items_of(object->at({"spec", "volumes"})), is_claim);
      most_claims = std::max(most_claims, static_cast<double>(claims));
    }
  }

  /// The status of a quota also counts the objects that the inputs lack.
  [[nodiscard]] double used(const std::string& quota, const std::string& key) const {
    return lookup(lookup(quotas, quota).used, key, lookup(sum, key));
  }
};

bool counts_claims(std::string_view key) {
  return key.ends_with("persistentvolumeclaims") || key.ends_with("requests.storage");
}

bool counts_pods(std::string_view key) {
  return !counts_claims(key) &&
         (key == "pods" || key.starts_with("requests.") || key.starts_with("limits."));
}

/// The pods of the cluster that are new or changed at the `end`. Without an end, any of them may be
/// recreated.
ObjectPointers started_pods(const NamespaceUsage& start, const NamespaceUsage* end,
                            const std::string& cluster) {
  const auto names_cluster = [&](const auto& label) { return label.second.text() == cluster; };
  const auto labels_of = [](const doc::Tree& pod) {
    return doc::value_at(pod, {"metadata", "labels"});
  };
  ObjectPointers started;
  for (const auto& entry : (end != nullptr ? *end : start).pods) {
    const doc::Tree* pod = entry.second;
    const doc::Tree* before = lookup(start.pods, entry.first);
    const auto is_changed = [&] {
      // A new revision of a StatefulSet may show only in a label.
      return before == nullptr ||
             doc::value_at(*before, {"spec"}) != doc::value_at(*pod, {"spec"}) ||
             labels_of(*before) != labels_of(*pod);
    };
    const bool is_started = end != nullptr
                                ? is_changed()
                                : std::ranges::any_of(labels_of(*pod).entries(), names_cluster);
    if (is_started) started.push_back(pod);
  }
  return started;
}

/// What the defaults of the LimitRanges add to the pods, which the next state does not show.
QuotaAmounts default_amounts(const ObjectPointers& pods, const kube::Admission& admission) {
  QuotaAmounts added;
  if (admission.limit_ranges.empty()) return added;
  for (const doc::Tree* pod : pods) {
    const doc::Tree& spec = doc::value_at(*pod, {"spec"});
    const QuotaAmounts stated = kube::pod_amounts(spec);
    for (const auto& [key, amount] :
         kube::pod_amounts(kube::with_default_amounts(spec, admission.limit_ranges)))
      added[key] += amount - lookup(stated, key);
  }
  return added;
}

bool has_requests(const doc::Tree* pod) {
  const QuotaAmounts usage = kube::quota_usage(*pod);
  return lookup(usage, "requests.cpu") > 0 || lookup(usage, "requests.memory") > 0;
}

std::string cluster_fact(const plan::Plan& plan, const char* key) {
  const Value* stated = plan.cluster.find(key);
  return stated == nullptr || stated->is_null() ? "" : report::value_text(*stated);
}

class QuotaCheck {
 public:
  /// `end` is null if there is no next state.
  QuotaCheck(const NamespaceUsage& start, const NamespaceUsage* end,
             const kube::Admission& admission, plan::Plan& plan)
      : start_(start),
        end_(end),
        plan_(plan),
        limit_ranges_(admission.limit_ranges),
        started_(started_pods(start, end, cluster_fact(plan, "name"))),
        defaults_(end == nullptr ? QuotaAmounts() : default_amounts(started_, admission)) {
    const plan::Peak extra = plan.totals.extra.value_or(plan::Peak());
    const auto amount = [](std::optional<std::int64_t> value) {
      return static_cast<double>(value.value_or(0));
    };
    peak_ = {{"pods", amount(extra.pods)},
             {"requests.cpu", amount(extra.cpu_milli) / 1000},
             {"requests.memory", amount(extra.memory_bytes)},
             {"requests.storage", amount(extra.volume_bytes)}};
  }

  void run(const std::string& name, const Quota& quota, bool starts_pods) {
    if (quota.best_effort == true && !started_.empty() &&
        std::ranges::all_of(started_, has_requests))
      return;

    // A premise stands for the capacity that the inputs do not show.
    const bool doubts_usage = quota.used.empty() && !start_.sum.contains("pods") &&
                              !contains(plan_.assumptions, kPremise, &CodedText::code);

    std::vector<std::string> exceeded;
    std::vector<std::string> open;
    for (const auto& limit : quota.hard) {
      const std::string& key = limit.first;
      const double hard = limit.second;
      if (!counts_pods(key) && !counts_claims(key)) continue;
      const Need need = need_of(name, key);
      // Without a status or pods in the inputs, the next state still has the cluster's own pods.
      const double own = end_ == nullptr || quota.used.contains(key) ? 0 : lookup(end_->sum, key);
      const double used = std::max(start_.used(name, key), own - need.least);
      // A quota that is already exceeded also rejects a pod that is only recreated.
      const auto exceeds = [&](double more) {
        return (more > 0 || (starts_pods && counts_pods(key))) &&
               used + more > hard + kube::kAmountTolerance;
      };
      if (exceeds(need.least) && !quota.may_not_apply) {
        exceeded.push_back(fmt::format(
            "{} reaches {} of {}{}", key, quota_amount_text(key, used + need.least),
            quota_amount_text(key, hard), kube::with_defaults_text(limit_range_of(key))));
      } else if (exceeds(need.most) || (doubts_usage && need.most > 0)) {
        open.push_back(key);
      }
    }

    if (!exceeded.empty()) {
      plan_.warnings.push_back(
          {"U-QUOTA",
           plan::Severity::Danger,
           fmt::format(
               "The plan exceeds the ResourceQuota {}: {}. Kubernetes then rejects new pods "
               "or PVCs, so raise the quota first.",
               name, join(exceeded, ", ")),
           {},
           {}});
    } else if (!open.empty()) {
      plan_.assumptions.push_back(
          {"A-QUOTA", fmt::format("the ResourceQuota {} has enough {}", name, listed(open))});
    }
  }

 private:
  /// What the plan needs at its peak, beyond what is in use.
  struct Need {
    double least;
    double most;
  };

  /// The LimitRange whose defaults are a part of the need. Empty if there is none.
  [[nodiscard]] std::string limit_range_of(const std::string& key) const {
    if (lookup(defaults_, key) <= 0) return "";
    for (const doc::Tree* pod : started_) {
      std::string name =
          kube::limit_range_behind(key, doc::value_at(*pod, {"spec"}), limit_ranges_);
      if (!name.empty()) return name;
    }
    return "";
  }

  [[nodiscard]] Need need_of(const std::string& quota, const std::string& key) const {
    const double defaults = lookup(defaults_, key);
    const double growth =
        end_ == nullptr
            ? 0
            : std::max(0.0, end_->used(quota, key) + defaults - start_.used(quota, key));
    if (peak_.contains(key)) {
      const double stated = peak_.at(key) > 0 ? peak_.at(key) + defaults : growth;
      return {stated, stated};
    }

    // The limits of new pods are at least their requests.
    const double new_pods = peak_.at("pods");
    double least = growth;
    if (key.starts_with("limits.") && new_pods > 0)
      least = std::max(least, lookup(peak_, "requests" + key.substr(key.find('.'))));

    const bool has_surge = end_ == nullptr || plan_.totals.removed > 0 || plan_.totals.replaced > 0;
    if (!has_surge || new_pods <= 0) return {least, least};
    const NamespaceUsage& latest = end_ != nullptr ? *end_ : start_;
    if (!latest.sum.contains(counts_claims(key) ? "persistentvolumeclaims" : "pods"))
      return {least, std::numeric_limits<double>::infinity()};

    // No pod that exists only meanwhile is larger than the largest that stays.
    const double objects = new_pods * (counts_claims(key) ? latest.most_claims : 1);
    return {least, std::max(least, growth + defaults + objects * lookup(latest.largest, key))};
  }

  const NamespaceUsage& start_;
  const NamespaceUsage* end_;
  plan::Plan& plan_;
  std::span<const doc::Tree> limit_ranges_;
  ObjectPointers started_;
  QuotaAmounts defaults_;
  QuotaAmounts peak_;
};

void check_workloads(const std::vector<kube::Workload>& workloads, plan::Plan& plan) {
  kube::Successors successors;
  for (const kube::Workload& workload : workloads) {
    for (const kube::StartObstacle& obstacle : successors.obstacles({.workload = &workload})) {
      if (!obstacle.is_certain()) {
        append_once(plan.assumptions, judge::assumption_of(obstacle));
        continue;
      }
      plan.warnings.push_back(
          {obstacle.stage == kube::StartObstacle::Stage::Quota ? "U-QUOTA" : "U-ADMISSION",
           plan::Severity::Danger,
           fmt::format("{}. {}.", capitalized(obstacle.text), capitalized(obstacle.fix)),
           {},
           {}});
    }
  }
}

}  // namespace

Status validate_quotas(const InputSet& inputs) {
  for (const doc::Tree* object : given_objects("", inputs)) {
    if (text_at(*object, {"kind"}) != "ResourceQuota") continue;
    for (const doc::Tree* map : {object->at({"spec", "hard"}), object->at({"status", "used"})}) {
      for (const auto& [key, amount] : doc::entries_of(map)) {
        if (kube::is_valid_amount(amount.text())) continue;
        return fail(
            fmt::format("{} of the ResourceQuota {}: {}: expected an amount such as 20 or 64Gi",
                        visible(key), visible(text_at(*object, {"metadata", "name"})),
                        quoted(amount.text())),
            amount.place());
      }
    }
  }
  return {};
}

std::shared_ptr<const kube::Admission> admission_of(const InputSet& inputs,
                                                    const std::string& name_space) {
  return kube::read_admission(given_objects(name_space, inputs), name_space);
}

void check_admission(const InputSet& inputs, const EditFacts& edit,
                     const std::function<std::optional<operators::NextState>()>& next_state,
                     plan::Plan& plan) {
  if (plan.steps.empty() || edit.objects.empty()) return;
  check_workloads(edit.workloads, plan);

  const auto& admission = edit.admission;
  if (!admission || admission->quotas.empty()) return;

  const std::string name_space = cluster_fact(plan, "namespace");
  const auto state = next_state();
  const InputSet next = state ? operators::state_inputs(state->files, "", 0) : InputSet();
  const NamespaceUsage start(objects_in(name_space, inputs.kube));
  const NamespaceUsage end(objects_in(name_space, next.kube));
  const plan::Totals& totals = plan.totals;
  const bool starts_pods =
      totals.added > 0 || totals.replaced > 0 || totals.restarted > 0 || totals.recreated > 0;
  QuotaCheck check(start, state ? &end : nullptr, *admission, plan);
  for (const auto& [name, quota] : admission->quotas) check.run(name, quota, starts_pods);
}

}  // namespace ballast::engine
