// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/quotas.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/report/words.hpp"
#include "kube/quota.hpp"
#include <algorithm>
#include <array>
#include <cmath>
#include <fmt/format.h>
#include <limits>
#include <map>

namespace ballast::engine {
namespace {

using kube::QuotaAmounts;
using ObjectPointers = std::vector<const doc::Tree*>;

/// Amounts are whole thousandths, so a smaller difference is a rounding error.
constexpr double kQuotaTolerance = 0.0005;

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
  std::vector<Remark> repeated_keys;
  for (const operators::Source& source : sources) {
    const auto& documents = source.manifests(repeated_keys);
    if (!documents) continue;
    for (const doc::Tree& document : *documents) add_objects_in(name_space, document, objects);
  }
  return objects;
}

struct Quota {
  QuotaAmounts hard{};
  QuotaAmounts used{};  ///< empty without a status
  bool may_not_apply = false;
};

/// By name. A manifest sets the limits, because it is applied to the exported quota.
std::map<std::string, Quota> quotas_among(const ObjectPointers& objects) {
  std::map<std::string, Quota> quotas;
  for (const doc::Tree* object : objects) {
    if (text_at(*object, {"kind"}) != "ResourceQuota") continue;
    auto scopes = mapped(doc::items_of(object->at({"spec", "scopes"})), &doc::Tree::text);
    if (contains(scopes, "Terminating")) continue;
    std::erase(scopes, "NotTerminating");
    std::erase(scopes, "NotBestEffort");

    const auto [entry, is_new] = quotas.try_emplace(text_at(*object, {"metadata", "name"}));
    Quota& quota = entry->second;
    const doc::Tree* used = object->at({"status", "used"});
    if (used != nullptr) quota.used = kube::read_quota_amounts(used);
    if (is_new || used == nullptr)
      quota.hard = kube::read_quota_amounts(object->at({"spec", "hard"}));
    quota.may_not_apply = !scopes.empty() || object->at({"spec", "scopeSelector"}) != nullptr;
  }
  return quotas;
}

/// The pods and PVCs of a namespace at one time.
struct NamespaceUsage {
  std::map<std::string, Quota> quotas;
  QuotaAmounts sum{};
  QuotaAmounts largest{};  ///< of a single object
  double most_claims = 1;  ///< of a pod

  explicit NamespaceUsage(const ObjectPointers& objects) : quotas(quotas_among(objects)) {
    const auto is_claim = [](const doc::Tree& one) { return one.find("persistentVolumeClaim"); };
    for (const doc::Tree* object : objects) {
      for (const auto& [key, amount] : kube::quota_usage(*object)) {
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

std::string quota_amount_text(std::string_view key, double amount) {
  const bool is_size = key.ends_with("memory") || key.ends_with("storage");
  return is_size ? size_text(std::llround(amount)) : fmt::format("{:g}", amount);
}

class QuotaCheck {
 public:
  /// `end` is null if there is no next state.
  QuotaCheck(const NamespaceUsage& start, const NamespaceUsage* end, plan::Plan& plan)
      : start_(start), end_(end), plan_(plan) {
    const plan::Peak extra = plan.totals.extra.value_or(plan::Peak());
    const auto amount = [](std::optional<std::int64_t> value) {
      return static_cast<double>(value.value_or(0));
    };
    peak_ = {{"pods", amount(extra.pods)},
             {"requests.cpu", amount(extra.cpu_milli) / 1000},
             {"requests.memory", amount(extra.memory_bytes)},
             {"requests.storage", amount(extra.volume_bytes)}};
  }

  void run(const std::string& name, const Quota& quota) {
    const plan::Totals& totals = plan_.totals;
    const bool starts_pods =
        totals.added > 0 || totals.replaced > 0 || totals.restarted > 0 || totals.recreated > 0;
    // A premise stands for the capacity that the inputs do not show.
    const bool doubts_usage = quota.used.empty() && !start_.sum.contains("pods") &&
                              !contains(plan_.assumptions, kPremise, &plan::CodedText::code);

    std::vector<std::string> exceeded;
    std::vector<std::string> open;
    for (const auto& limit : quota.hard) {
      const std::string& key = limit.first;
      const double hard = limit.second;
      if (!counts_pods(key) && !counts_claims(key)) continue;
      const Need need = need_of(name, key);
      const double used = start_.used(name, key);
      // A quota that is already exceeded also rejects a pod that is only recreated.
      const auto exceeds = [&](double more) {
        return (more > 0 || (starts_pods && counts_pods(key))) &&
               used + more > hard + kQuotaTolerance;
      };
      if (exceeds(need.least) && !quota.may_not_apply) {
        exceeded.push_back(fmt::format("{} reaches {} of {}", key,
                                       quota_amount_text(key, used + need.least),
                                       quota_amount_text(key, hard)));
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

  [[nodiscard]] Need need_of(const std::string& quota, const std::string& key) const {
    const double growth =
        end_ == nullptr ? 0 : std::max(0.0, end_->used(quota, key) - start_.used(quota, key));
    if (peak_.contains(key)) {
      const double stated = peak_.at(key) > 0 ? peak_.at(key) : growth;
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
    return {least, std::max(least, growth + objects * lookup(latest.largest, key))};
  }

  const NamespaceUsage& start_;
  const NamespaceUsage* end_;
  plan::Plan& plan_;
  QuotaAmounts peak_;
};

}  // namespace

void check_quotas(const InputSet& inputs,
                  const std::function<std::optional<operators::NextState>()>& next_state,
                  plan::Plan& plan) {
  if (plan.steps.empty()) return;
  const Value* stated = plan.cluster.find("namespace");
  const std::string name_space =
      stated == nullptr || stated->is_null() ? "" : report::value_text(*stated);

  const ObjectPointers exported = objects_in(name_space, inputs.kube);
  ObjectPointers all = exported;
  append_all(all, objects_in(name_space, inputs.current));
  append_all(all, objects_in(name_space, inputs.desired));
  const auto quotas = quotas_among(all);
  if (quotas.empty()) return;

  const NamespaceUsage start(exported);
  std::optional<NamespaceUsage> end;
  if (const auto state = next_state())
    end.emplace(objects_in(name_space, operators::state_inputs(state->files, "", 0).kube));
  QuotaCheck check(start, end ? &*end : nullptr, plan);
  for (const auto& [name, quota] : quotas) check.run(name, quota);
}

}  // namespace ballast::engine
