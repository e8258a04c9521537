// SPDX-License-Identifier: BSD-2-Clause
// The rules for new versions and images.
#include "ballast/tidb/search/basis/versions.hpp"

#include <fmt/format.h>

#include <array>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "rules.hpp"

namespace ballast::tidb {
namespace {

/// PingCAP's image tags start with "v", and the operator uses the version as the tag.
void check_version_prefix(const Input& input, plan::Plan& plan) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    if (live == nullptr || !live->spec.version.starts_with('v')) continue;
    if (spec.version.starts_with('v') || !parse_version(spec.version)) continue;
    return add_plan_warning(
        plan, {"W-VERSION-PREFIX", live->statefulset,
               fmt::format(
                   "version {0} has no leading v, unlike {1}. If no image has this tag, the first "
                   "restarted pod does not start again. Did you mean v{0}?",
                   spec.version, live->spec.version)});
  }
}

/// The tag of an image without one is "latest".
std::string tag_of(const SetSpec& spec) {
  const std::string tag = version_in(spec);
  return tag.empty() && !spec.image.empty() ? "latest" : tag;
}

void check_version_tags(const Input& input, plan::Plan& plan) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    if (live == nullptr) continue;
    std::string tag = tag_of(spec);
    std::string other = tag_of(live->spec);
    // A suffix marks a prerelease or a custom build, which may be older than the running one.
    if (tag != other && parse_version(tag) && tag.find_first_of("-+") != std::string::npos) {
      return add_plan_warning(
          plan,
          {"W-VERSION-UNKNOWN", live->statefulset,
           fmt::format("the tag {} is not that of a release, so it cannot be compared with {}", tag,
                       other)});
    }
    if (parse_version(tag)) std::swap(tag, other);
    if (tag == other || tag.empty() || other.empty() || parse_version(tag)) continue;
    return add_plan_warning(
        plan,
        {"W-VERSION-UNKNOWN", live->statefulset,
         fmt::format("the tag {} is not a version, so it cannot be compared with {}", tag, other)});
  }
}

/// The versions from `first` up to, but not including, `end` have no working image.
struct MissingVersions {
  Component component;
  std::string_view first;
  std::string_view end;
  std::string_view reason;
};

constexpr auto kMissingVersions = std::to_array<MissingVersions>({
    {Component::Pump, "v8.4.0", "v99.0.0", "TiDB Binlog was removed in v8.4.0"},
    {Component::Tiproxy, "v4.0.0", "v99.0.0", "TiProxy has its own version numbers"},
    {Component::Tso, "v0.0.0", "v8.0.0", "PD microservices need v8.0.0"},
    {Component::Scheduling, "v0.0.0", "v8.0.0", "PD microservices need v8.0.0"},
});

void check_new_versions(const Input& input, plan::Plan& plan) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    const auto version = parse_version(spec.version);
    const auto running = live == nullptr ? std::nullopt : parse_version(live->spec.version);
    if (!version || version == running || spec.replicas == 0) continue;
    const auto* row = find_by(kMissingVersions, spec.component, &MissingVersions::component);
    if (row != nullptr && parse_version(row->first) <= version && version < parse_version(row->end))
      add_plan_warning(
          plan, {"W-VERSION-MISSING", spec.statefulset,
                 fmt::format("its pods cannot start with {}: {}", spec.version, row->reason)});
  }
}

void check_upgrade_paths(const Input& input, plan::Plan& plan) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    if (live == nullptr || spec.replicas == 0) continue;
    const std::string from = version_in(live->spec);
    const std::string to = version_in(spec);
    const auto running = parse_version(from);
    const auto version = parse_version(to);
    if (!running || !version) continue;
    if (*version < *running) {
      // The simulation reports a lower `version`, but an image can have a tag of its own.
      if (!live->pods.empty() && !contains(plan.warnings, "W-DOWNGRADE", &plan::Warning::code))
        add_plan_warning(
            plan, {"W-DOWNGRADE", live->statefulset,
                   fmt::format("the image goes from {} to {}, but TiDB does not support downgrades",
                               from, to)});
      continue;
    }
    // TiProxy has its own version numbers.
    if (spec.component != Component::Tiproxy)
      operators::check_upgrade(operators::Server::Tidb, from, to, plan);
    if ((*running)[0] == (*version)[0] && (*running)[1] == (*version)[1]) continue;
    const auto judged = server_settings(spec);
    if (!operators::diff(judged ? judged->settings : doc::Tree(), config_of(spec), "config")
             .empty()) {
      append_once(plan.assumptions,
                  {"A-RELEASE-NOTES", fmt::format("{} {} accepts the settings that {} runs with",
                                                  row_of(spec.component).title, to, from)});
    }
    append_once(plan.notes,
                {"N-RELEASE-NOTES",
                 "the checks of a new release series do not cover SQL behavior and system "
                 "variables. Read the compatibility changes in its release notes"});
  }
}

/// A component may need features of the new version of those that are upgraded before it.
void check_version_skew(const Input& input, plan::Plan& plan) {
  constexpr std::array kOrder{Component::Pd, Component::Tikv, Component::Tidb};
  const auto minor_of = [](const auto& version) { return std::pair(version[0], version[1]); };
  std::vector<const SetSpec*> earlier;
  for (const Component component : kOrder) {
    for (const SetSpec& set : input.desired.of(component)) {
      const LiveSet* live = input.live.find(component, set.name);
      const auto version = parse_version(set.version);
      if (live == nullptr || !version || live->spec.version == set.version) continue;
      for (const SetSpec* base : earlier) {
        const auto other = parse_version(base->version);
        if (!other || minor_of(*other) >= minor_of(*version)) continue;
        return add_plan_warning(
            plan, {"W-VERSION-SKEW", live->statefulset,
                   fmt::format("{} is newer than the {} of {}. Upgrade {} first", set.version,
                               base->version, base->statefulset, base->statefulset)});
      }
    }
    for (const SetSpec& set : input.desired.of(component)) earlier.push_back(&set);
  }
}

}  // namespace

std::string version_in(const SetSpec& spec) {
  const std::string tag = image_tag(spec.image.substr(0, spec.image.find('@'))).value_or("");
  return tag.empty() ? spec.version : tag;
}

bool has_official_image(const SetSpec& spec) {
  const std::string_view repository = operators::image_repository(spec.image);
  const std::string official = default_image(spec.component);
  return repository == official || repository == "docker.io/" + official;
}

void check_versions(const Input& input, plan::Plan& plan) {
  check_version_prefix(input, plan);
  check_version_tags(input, plan);
  check_version_skew(input, plan);
  check_new_versions(input, plan);
  check_upgrade_paths(input, plan);
}

}  // namespace ballast::tidb
