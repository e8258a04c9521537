// SPDX-License-Identifier: BSD-2-Clause
// The typed difference of two specs, and the rules for it that all operators share.
#include "operators/rules/diff.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "kube/quantity.hpp"
#include "plan/changes.hpp"
#include "report/verdict/system_table.hpp"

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
      Value from = leaf_value(before);
      Value to = leaf_value(after);
      if (from != to && !(is_amount && is_same_amount(before, after)))
        found.push_back({plan::field_change(path, std::move(from), std::move(to))});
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
      const std::string item = fmt::format("{}[{}]", path, name_in_path(name));
      const std::size_t first = found.size();
      compare(doc::or_null(find_by(before.items(), name, item_name)),
              doc::or_null(find_by(after.items(), name, item_name)), item, is_amount);
      // The paths of the item's other fields already have its name.
      if (found.size() > first + 1)
        std::erase_if(found, [&](const auto& one) { return one.change.path == item + ".name"; });
    }
    if (found.size() == known && old_names != new_names)
      found.push_back(
          {{path, value_list(old_names, name_in_path), value_list(new_names, name_in_path)}});
  }
};

}  // namespace

Differences diff(const doc::Tree& before, const doc::Tree& after, const std::string& path) {
  Differ differ;
  differ.compare(before, after, path, false);
  return std::move(differ.found);
}

doc::Tree common_part(doc::Tree tree, const doc::Tree& other) {
  if (tree.is_map()) {
    for (auto& [key, value] : tree.entries()) value = common_part(value, value_at(other, {key}));
    std::erase_if(tree.entries(), [](const auto& entry) { return entry.second.is_null(); });
  } else if (tree.is_list() && has_unique_names(tree)) {
    for (doc::Tree& item : tree.items())
      item = common_part(item, doc::or_null(find_by(other.items(), item_name(item), item_name)));
  } else if (tree != other) {
    return {};
  }
  return tree;
}

bool overlaps(std::string_view a, std::string_view b) {
  if (a.size() < b.size()) std::swap(a, b);
  return a.starts_with(b) && (a.size() == b.size() || a[b.size()] == '.' || a[b.size()] == '[');
}

std::string without_items(std::string_view path) {
  std::string keys;
  for (std::size_t open = 0; (open = path.find('[')) != std::string_view::npos;) {
    keys += path.substr(0, open);
    path.remove_prefix(std::min(path.find(']', open), path.size() - 1) + 1);
  }
  return keys.append(path);
}

std::string_view below_keys(std::string_view keys, std::string_view field) {
  const auto outer = split(keys, ' ');
  while (contains(field, '.') && contains(outer, field.substr(0, field.find('.'))))
    field.remove_prefix(field.find('.') + 1);
  return field;
}

std::string_view image_repository(std::string_view image) {
  return split_image_name(image).repository;
}

// The rules for differences that all operators share.

namespace {

using plan::Coverage;

constexpr std::string_view kRejectedKind = "rejected_field";

template <Judgement Kind>
void judged_as(const SettingFinding& setting, RuleFindings& found) {
  if (setting.judgement == Kind) found.add(fmt::format("{}: {}", setting.name, setting.text));
}

constexpr auto kSettingRules = std::to_array<Rule<const SettingFinding>>({
    {{.name = "setting-rejected",
      .summary =
          "a server rejects a setting, alone or with its other settings, its CPUs or its memory",
      .consequence = Consequence::DoesNotStart,
      .code = "U-SETTING-REJECTED",
      .failing = "processes: {general: {customParameters: [cache_memory=2.5GiB]}}",
      .passing = "processes: {general: {customParameters: [cache_memory=2560MiB]}}"},
     judged_as<Judgement::Rejected>},
    {{.name = "setting-misread",
      .summary = "a server misreads a value by orders of magnitude",
      .consequence = Consequence::Misread,
      .before = "version: 7.1.33",
      .failing = "processes: {general: {customParameters: [knob_storage_hard_limit_bytes=3GiB]}}",
      .passing =
          "processes: {general: {customParameters: [knob_storage_hard_limit_bytes=3000000000]}}"},
     judged_as<Judgement::Misread>},
    {{.name = "setting-ignored",
      .summary = "a server ignores a setting",
      .consequence = Consequence::Degrades,
      .code = "W-SETTING-IGNORED",
      .failing = "processes: {general: {customParameters: [knob_max_outstandng=128]}}",
      .passing = "processes: {general: {customParameters: [knob_max_outstanding=128]}}"},
     judged_as<Judgement::Ignored>},
    {{.name = "setting-unusual",
      .summary = "a tuning value is zero, or far from its default",
      .consequence = Consequence::Degrades,
      .code = "W-SETTING-UNUSUAL",
      .failing = "processes: {general: {customParameters: [knob_max_outstanding=0]}}",
      .passing = "processes: {general: {customParameters: [knob_max_outstanding=128]}}"},
     judged_as<Judgement::Unusual>},
});

struct ServerUpgrade {
  const std::string& from;
  const std::string& to;
  UpgradeAdvice advice;
};

void skipped_release(const ServerUpgrade& upgrade, RuleFindings& found) {
  // FoundationDB tests the other paths too, but only in simulation.
  if (upgrade.advice.path == UpgradePath::NeedsIntermediate)
    found.add_possible(found.system != plan::System::Fdb, upgrade.advice.text);
}

void unknown_release(const ServerUpgrade& upgrade, RuleFindings& found) {
  if (upgrade.advice.path != UpgradePath::Unknown) return;
  found.add(fmt::format("{} can be upgraded to {} with its settings ({})", upgrade.from, upgrade.to,
                        upgrade.advice.text));
}

void later_patch(const ServerUpgrade& upgrade, RuleFindings& found) {
  if (upgrade.advice.path != UpgradePath::LaterPatch) return;
  found.add(fmt::format("{}, so {} is judged like that release. Check that its image exists",
                        upgrade.advice.text, upgrade.to));
}

constexpr auto kUpgradeRules = std::to_array<Rule<const ServerUpgrade>>({
    {{.name = "skipped-release",
      .summary =
          "an upgrade skips a release of the documented path. It is a warning for FoundationDB",
      .consequence = Consequence::Outage,
      .code = "W-UPGRADE-PATH",
      .before = "version: v5.4.3",
      .failing = "version: v8.5.1",
      .passing = "version: v7.5.1"},
     skipped_release},
    {{.name = "unknown-release",
      .summary = "the tables of settings lack the new release",
      .consequence = Consequence::Unknown,
      .code = "A-RELEASE-NOTES",
      .failing = "version: v99.1.0",
      .passing = "version: v8.5.3"},
     unknown_release},
    {{.name = "later-patch",
      .summary = "the new patch release is later than the tables of its series",
      .consequence = Consequence::Advice,
      .code = "N-LATER-PATCH",
      .failing = "version: v8.5.99",
      .passing = "version: v8.5.3"},
     later_patch},
});

Coverage coverage_without_finding(Judgement judgement) {
  if (judgement == Judgement::Default) return Coverage::Planned;
  return judgement == Judgement::Tuning ? Coverage::Tuning : Coverage::Unchecked;
}

}  // namespace

void claim(plan::Difference& difference, Coverage coverage, std::string_view reason) {
  assert(coverage != Coverage::NoEffect || !reason.empty());
  if (difference.coverage != Coverage::Unchecked) return;
  difference.coverage = coverage;
  difference.reason = reason;
}

void claim_settings(const Configuration& before, const Configuration& after,
                    const std::string& path, std::span<plan::Difference> differences,
                    plan::Plan& plan) {
  std::vector<SettingFinding> findings = compare_settings(before, after);
  // A setting can have several findings, and the worst one must claim it.
  std::ranges::stable_sort(findings, std::greater(), [](const SettingFinding& one) {
    return std::pair(one.judgement == Judgement::Rejected || one.judgement == Judgement::Misread,
                     one.judgement);
  });
  const auto as_read = [&](std::string name) {
    if (after.server == Server::Fdbserver) std::ranges::replace(name, '-', '_');
    return after.server == Server::Fdbserver ? lower_case(name) : name;
  };
  const Differences earlier(differences.begin(), differences.end());
  std::vector<bool> is_judged(differences.size());
  for (const SettingFinding& finding : findings) {
    const std::string where = fmt::format("{}.{}", path, finding.name);
    const SettingFinding setting{finding.judgement, where, finding.text};
    std::vector<plan::Warning> warnings;
    run_rules(kSettingRules, setting, {plan.system}, warnings);
    const Coverage coverage =
        warnings.empty() ? coverage_without_finding(finding.judgement) : Coverage::Reported;
    bool is_said = false;
    bool is_listed = false;
    for (std::size_t i = 0; i < differences.size(); ++i) {
      // The whole configuration differs only if one side cannot be parsed, and no finding covers
      // that.
      const std::string& own = differences[i].change.path;
      if (own == path || !overlaps(as_read(own), as_read(where))) continue;
      is_said = is_said || earlier[i].coverage != Coverage::Unchecked;
      if (!is_judged[i]) claim(differences[i], coverage, warnings.empty() ? finding.text : "");
      is_judged[i] = is_listed = true;
    }
    if (!is_listed && finding.judgement == Judgement::Default && before.version != after.version)
      append_once(plan.notes, {"N-SETTING-UPGRADED", fmt::format("{}: {}", where, finding.text)});
    // A new server may have any valid setting, because nothing depends on an earlier value.
    const bool is_new_server =
        before.settings.is_null() && finding.judgement == Judgement::Sensitive;
    if (!is_listed && coverage == Coverage::Unchecked && !is_new_server)
      append_once(plan.assumptions,
                  {"A-SETTING-UNKNOWN",
                   fmt::format("{} is valid after the change: {}", where, finding.text)});
    for (plan::Warning& one : warnings) {
      if (!is_said || one.severity == plan::Severity::Danger)
        append_once(plan.warnings, std::move(one));
    }
  }
}

void check_upgrade(Server server, const std::string& from, const std::string& to,
                   plan::Plan& plan) {
  if (from == to) return;
  const ServerUpgrade upgrade{from, to, upgrade_path(server, from, to)};
  std::vector<plan::Warning> warnings;
  run_rules(kUpgradeRules, upgrade, {plan.system}, warnings);
  for (plan::Warning& one : warnings) append_once(plan.warnings, std::move(one));
}

void enlist_server_rules(Registry& registry) {
  enlist(kSettingRules, Sample::FoundationDbCluster, registry);
  enlist(kUpgradeRules, Sample::TidbCluster, registry);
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
