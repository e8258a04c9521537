// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/apply/deployer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "repository/documents.hpp"

namespace ballast::kubectl {
namespace {

/// These are simulated, or do not change what is stored.
constexpr auto kFollowedSyncOptions = std::to_array<std::string_view>(
    {"ApplyOutOfSyncOnly=*", "ClientSideApplyMigration=*", "CreateNamespace=*", "Delete=*",
     "FailOnSharedResource=*", "Force=false", "Prune=*", "PruneLast=*", "PrunePropagationPolicy=*",
     "Replace=*", "RespectIgnoreDifferences=false", "ServerSideApply=*",
     "SkipDryRunOnMissingResource=*", "Validate=*"});

constexpr auto kEditingKeys = std::to_array<std::string_view>(
    {"commonMetadata", "components", "force", "images", "namePrefix", "nameSuffix", "patches",
     "postBuild", "postRenderers"});

/// An ApplicationSet stands for the Applications of its template.
const doc::Tree& application_of(const doc::Tree& object) {
  const bool is_set = text_at(object, {"kind"}) == "ApplicationSet";
  return is_set ? doc::value_at(object, {"spec", "template"}) : object;
}

/// The generators of an ApplicationSet can put any text between the first {{ and the last }}.
std::string pattern_of(std::string text) {
  const std::size_t open = text.find("{{");
  const std::size_t close = text.rfind("}}");
  if (open < close && close != std::string::npos) text.replace(open, close + 2 - open, "*");
  return text.empty() ? "*" : text;
}

}  // namespace

Tool tool_of_deployer(std::string_view kind) {
  return kind == "HelmRelease"     ? Tool::FluxHelm
         : kind == "Kustomization" ? Tool::Flux
                                   : Tool::ArgoCd;
}

std::optional<Deployer> as_deployer(const doc::Tree& object) {
  if (!repo::is_deployer(object)) return std::nullopt;
  const Tool tool = tool_of_deployer(text_at(object, {"kind"}));
  const std::string name = pattern_of(object_name(application_of(object)));
  // A deployer without a namespace gets one when it is applied.
  const std::string name_space = pattern_of(object_namespace(object));
  if (tool != Tool::ArgoCd) return Deployer{object, tool, {name_space + "/" + name}};
  // Argo CD puts the namespace first unless it is its own, which is not known here.
  return Deployer{object, tool, {name, name_space + "_" + name}};
}

bool Deployer::deploys(const doc::Tree& live) const {
  const std::string own = release_of(tool, live);
  return !own.empty() && std::ranges::any_of(releases, [&](const std::string& pattern) {
    return matches_glob(pattern, own);
  });
}

bool Deployer::targets(const std::string& name_space) const {
  const std::string destination =
      text_at(application_of(object), {"spec", "destination", "namespace"});
  return tool == Tool::ArgoCd &&
         (name_space.empty() || matches_glob(pattern_of(destination), name_space));
}

SyncOptions Deployer::sync_options() const {
  return mapped(doc::items_of(application_of(object).at({"spec", "syncPolicy", "syncOptions"})),
                [](const doc::Tree& one) { return one.text(); });
}

Words Deployer::unfollowed_settings() const {
  return filtered(
      kEditingKeys,
      [&](std::string_view key) {
        const doc::Tree& value = doc::value_at(object, {"spec", key});
        return doc::is_true(&value) || !value.items().empty() || !value.entries().empty();
      },
      [&](std::string_view key) {
        return fmt::format("spec.{} of {}", key, qualified_name(object));
      });
}

Words unfollowed_settings(const doc::Tree& manifest, const SyncOptions& sync) {
  Words found = filtered(
      sync,
      [](const std::string& option) {
        return std::ranges::none_of(kFollowedSyncOptions, [&](std::string_view pattern) {
          return matches_glob(pattern, option);
        });
      },
      [](const std::string& option) { return "the sync option " + option; });
  if (has_flux_setting(manifest, "force", "enabled"))
    found.emplace_back("kustomize.toolkit.fluxcd.io/force");
  return found;
}

}  // namespace ballast::kubectl
