// SPDX-License-Identifier: BSD-2-Clause
// The typed difference of two specs, and the rules for it that all operators share.
#include "operators/rules/diff.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <set>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/plan/changes.hpp"
#include "report/system_table.hpp"

namespace ballast::operators {
namespace {

constexpr auto kAmountKeys =
    std::to_array<std::string_view>({"limits", "requests", "resources", "storageSize", "volumes"});

bool is_same_amount(const doc::Tree& a, const doc::Tree& b) {
  const auto left = kube::parse_quantity(a.text());
  const auto right = kube::parse_quantity(b.text());
  return left && right && left->milli == right->milli;
}

std::string item_name(const doc::Tree& item) { return text_at(item, {"name"}); }

bool has_unique_names(const doc::Tree& list) {
  std::set<std::string> names{""};
  return std::ranges::all_of(
      list.items(), [&](const doc::Tree& item) { return names.insert(item_name(item)).second; });
}

bool is_leaf(const doc::Tree& value) {
  return value.is_list() ? std::ranges::all_of(value.items(), &doc::Tree::is_scalar)
                         : !value.is_map();
}

Value leaf_value(const doc::Tree& value) {
  return value.is_scalar() || !value.items().empty() || !value.entries().empty() ? value.to_value()
                                                                                 : Value();
}

class Differ {
 public:
  Differences found;

  void compare(const doc::Tree& before, const doc::Tree& after, const std::string& path,
               bool is_amount) {
    if (before == after) return;
    const bool is_one_kind = before.is_null() || after.is_null() || before.kind() == after.kind();
    if (!is_one_kind || (is_leaf(before) && is_leaf(after))) {
      plan::Change change{path, leaf_value(before), leaf_value(after)};
      if (change.from != change.to && !(is_amount && is_same_amount(before, after)))
        found.push_back({std::move(change)});
    } else if (before.is_map() || after.is_map()) {
      compare_maps(before, after, path, is_amount);
    } else if (has_unique_names(before) && has_unique_names(after)) {
      compare_named(before, after, path, is_amount);
    } else {
      const auto item = [](const doc::Tree& list, std::size_t i) -> const doc::Tree& {
        return doc::or_null(i < list.items().size() ? &list.items()[i] : nullptr);
      };
      for (std::size_t i = 0; i < std::max(before.items().size(), after.items().size()); ++i)
        compare(item(before, i), item(after, i), fmt::format("{}[{}]", path, i), is_amount);
    }
  }

 private:
  void compare_maps(const doc::Tree& before, const doc::Tree& after, const std::string& path,
                    bool is_amount) {
    std::set<std::string_view> keys;
    for (const doc::Tree* side : {&before, &after}) {
      for (const auto& [key, value] : side->entries()) keys.insert(key);
    }
    for (const std::string_view key : keys) {
      compare(value_at(before, {key}), value_at(after, {key}),
              path.empty() ? std::string(key) : fmt::format("{}.{}", path, key),
              is_amount || contains(kAmountKeys, key));
    }
  }

  void compare_named(const doc::Tree& before, const doc::Tree& after, const std::string& path,
                     bool is_amount) {
    const auto old_names = mapped(before.items(), item_name);
    const auto new_names = mapped(after.items(), item_name);
    std::vector<std::string> names = old_names;
    for (const std::string& name : new_names) append_once(names, name);
    const std::size_t known = found.size();
    for (const std::string& name : names) {
      const std::string item = fmt::format("{}[{}]", path, name);
      const std::size_t first = found.size();
      compare(doc::or_null(find_by(before.items(), name, item_name)),
              doc::or_null(find_by(after.items(), name, item_name)), item, is_amount);
      // The paths of the item's other fields already have its name.
      if (found.size() > first + 1)
        std::erase_if(found, [&](const auto& one) { return one.change.path == item + ".name"; });
    }
    if (found.size() == known && old_names != new_names)
      found.push_back({{path, text_list(old_names), text_list(new_names)}});
  }
};

}  // namespace

Differences diff(const doc::Tree& before, const doc::Tree& after, const std::string& path) {
  Differ differ;
  differ.compare(before, after, path, false);
  return std::move(differ.found);
}

bool overlaps(std::string_view a, std::string_view b) {
  if (a.size() < b.size()) std::swap(a, b);
  return a.starts_with(b) && (a.size() == b.size() || a[b.size()] == '.' || a[b.size()] == '[');
}

std::string_view image_repository(std::string_view image) {
  image = image.substr(0, image.find('@'));
  const std::size_t colon = image.rfind(':');
  return image.find('/', colon) == std::string_view::npos ? image.substr(0, colon) : image;
}

// The rules for differences that all operators share.

namespace {

using plan::Coverage;

constexpr std::string_view kRejectedKind = "rejected_field";

bool always(const plan::Change& /*change*/, std::string_view /*rest*/) { return true; }

/// By Kubernetes' convention, a key with a prefix is read by a controller, such as a service mesh
/// or that of a cloud's load balancers. The controllers of these prefixes leave the pod alone.
bool is_plain_metadata(const plan::Change& /*change*/, std::string_view key) {
  constexpr auto kPassive = std::to_array<std::string_view>(
      {"ad.datadoghq.com", "app.kubernetes.io", "argocd.argoproj.io", "checksum",
       "cluster-autoscaler.kubernetes.io", "helm.sh", "karpenter.sh", "prometheus.io",
       "tags.datadoghq.com"});
  const std::size_t slash = key.find('/');
  return slash == std::string_view::npos || key.ends_with("/restartedAt") ||
         contains(kPassive, key.substr(0, slash));
}

/// A readiness probe never stops a container, so its timing cannot either.
bool is_timing(const plan::Change& /*change*/, std::string_view key) {
  return key.ends_with("Seconds") || key.ends_with("Threshold");
}

bool can_pull(const plan::Change& change, std::string_view /*rest*/) {
  return change.to.is_null() || change.to == Value("Always") || change.to == Value("IfNotPresent");
}

struct PodRule {
  std::string_view keys;
  /// `rest` is the part of the path below the key. Null: the change is never covered.
  bool (*is_covered)(const plan::Change& change, std::string_view rest);
  std::string_view doubt{};
};

/// The first key of a path that has a row decides.
constexpr auto kPodRules = std::to_array<PodRule>({
    // The scheduling check and the rules for resources cover these.
    {"affinity limits nodeSelector priorityClassName requests resources storageClassName "
     "terminationGracePeriodSeconds tolerations topologySpreadConstraints",
     always},
    {"annotations labels", is_plain_metadata, "another controller may act on it"},
    {"readinessProbe", is_timing},
    {"imagePullPolicy", can_pull, "a node may be unable to get the image"},
    {"podSecurityContext securityContext", nullptr, "the processes may lose access to their files"},
    {"env envFrom", nullptr, "the processes may read it"},
    {"additionalVolumes volumes", nullptr},
});

struct SettingRule {
  Coverage coverage;
  std::string_view code{};  ///< of the warning, if there is one
};

/// In the order of Judgement.
constexpr auto kSettingRules = std::to_array<SettingRule>({
    {Coverage::Planned},
    {Coverage::Tuning},
    {Coverage::Reported, "W-SETTING-UNUSUAL"},
    {Coverage::Reported, "W-SETTING-IGNORED"},
    {Coverage::Reported, "U-SETTING-MISREAD"},
    {Coverage::Reported, "U-SETTING-REJECTED"},
    {Coverage::Unchecked},
    {Coverage::Unchecked},
});

}  // namespace

void claim(plan::Difference& difference, Coverage coverage, std::string_view reason) {
  assert(coverage != Coverage::NoEffect || !reason.empty());
  if (difference.coverage != Coverage::Unchecked) return;
  difference.coverage = coverage;
  difference.reason = reason;
}

void claim_pod_field(plan::Difference& difference, std::string_view field) {
  while (!field.empty()) {
    const std::string_view key = field.substr(0, field.find_first_of(".["));
    // The name of a list item may contain dots.
    const bool has_item = field.substr(key.size()).starts_with('[');
    const std::size_t dot = field.find('.', has_item ? field.find(']') : key.size());
    field = dot == std::string_view::npos ? "" : field.substr(dot + 1);
    const PodRule* rule = find_where(
        kPodRules, [&](const PodRule& row) { return contains(split(row.keys, ' '), key); });
    if (rule == nullptr) continue;
    const bool is_covered =
        rule->is_covered != nullptr && rule->is_covered(difference.change, field);
    return is_covered ? claim(difference, Coverage::Planned)
                      : claim(difference, Coverage::Unchecked, rule->doubt);
  }
}

void claim_settings(const Configuration& before, const Configuration& after,
                    const std::string& path, std::span<plan::Difference> differences,
                    plan::Plan& plan) {
  std::vector<SettingFinding> findings = compare_settings(before, after);
  // A setting can have several findings, and the worst one must claim it.
  std::ranges::stable_sort(findings, std::greater(), [](const SettingFinding& one) {
    return std::pair(one.judgement == Judgement::Rejected, one.judgement);
  });
  const auto as_read = [&](std::string name) {
    if (after.server == Server::Fdbserver) std::ranges::replace(name, '-', '_');
    return after.server == Server::Fdbserver ? lower_case(name) : name;
  };
  const Differences earlier(differences.begin(), differences.end());
  std::vector<bool> is_judged(differences.size());
  for (const SettingFinding& finding : findings) {
    const SettingRule& rule = kSettingRules.at(static_cast<std::size_t>(finding.judgement));
    const std::string where = fmt::format("{}.{}", path, finding.name);
    bool is_said = false;
    bool is_listed = false;
    for (std::size_t i = 0; i < differences.size(); ++i) {
      // The whole configuration differs only if one side cannot be parsed, and no finding covers
      // that.
      const std::string& own = differences[i].change.path;
      if (own == path || !overlaps(as_read(own), as_read(where))) continue;
      is_said = is_said || earlier[i].coverage != Coverage::Unchecked;
      if (!is_judged[i])
        claim(differences[i], rule.coverage, rule.code.empty() ? finding.text : "");
      is_judged[i] = is_listed = true;
    }
    if (!is_listed && finding.judgement == Judgement::Default && before.version != after.version)
      append_once(plan.notes, {"N-SETTING-UPGRADED", fmt::format("{}: {}", where, finding.text)});
    // A new server may have any valid setting, because nothing depends on an earlier value.
    const bool is_new_server =
        before.settings.is_null() && finding.judgement == Judgement::Sensitive;
    if (!is_listed && rule.coverage == Coverage::Unchecked && !is_new_server)
      append_once(plan.assumptions,
                  {"A-SETTING-UNKNOWN", fmt::format("{} works ({})", where, finding.text)});
    if (!rule.code.empty() && (!is_said || finding.judgement == Judgement::Rejected))
      warn_once(plan, std::string(rule.code), fmt::format("{}: {}", where, finding.text));
  }
}

void check_upgrade(Server server, const std::string& from, const std::string& to,
                   plan::Plan& plan) {
  if (from == to) return;
  const UpgradeAdvice advice = upgrade_path(server, from, to);
  if (advice.path == UpgradePath::NeedsIntermediate) {
    // FoundationDB tests the other paths too, but only in simulation.
    const auto severity =
        server == Server::Fdbserver ? plan::Severity::Warning : plan::Severity::Danger;
    append_once(plan.warnings, {"W-UPGRADE-PATH", severity, advice.text, {}, {}});
  } else if (advice.path == UpgradePath::Unknown) {
    append_once(plan.assumptions,
                {"A-RELEASE-NOTES", fmt::format("{} can be upgraded to {} with its settings ({})",
                                                from, to, advice.text)});
  }
}

void warn_once(plan::Plan& plan, const std::string& code, std::string text) {
  append_once(plan.warnings, {code, report::severity_in_table(code), std::move(text), {}, {}});
}

plan::Warning rejected_field(std::string code, const std::string& path, const std::string& advice) {
  return {std::move(code),
          plan::Severity::Danger,
          fmt::format("The API server rejects the manifest, or drops the field if validation is "
                      "off. The CRD has no {}{}",
                      path, advice),
          {},
          {std::string(kRejectedKind), path, ""}};
}

void flag_rejected_fields(plan::Plan& plan) {
  const auto paths = filtered(
      plan.warnings, [](const plan::Warning& one) { return one.subject.kind == kRejectedKind; },
      [](const plan::Warning& one) { return one.subject.name; });
  if (paths.empty() || plan.result != plan::Outcome::NoChange) return;
  plan.result = plan::Outcome::Changes;
  plan.headline = fmt::format("The edit of {} adds {}, which the CRD does not have.",
                              plan::cluster_label(plan), listed(paths, 2));
}

}  // namespace ballast::operators
