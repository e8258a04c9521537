// SPDX-License-Identifier: BSD-2-Clause
// The objects with which Flux and Argo CD deploy manifests, and the settings that they add to them.
#pragma once

#include <optional>
#include <string>

#include "kubectl/apply/applier.hpp"
#include "kubectl/client.hpp"

namespace ballast::kubectl {

/// A HelmRelease, Kustomization, Application or ApplicationSet.
struct Deployer {
  doc::Tree object;
  Tool tool;
  Words releases;  ///< patterns for the result of release_of

  [[nodiscard]] bool deploys(const doc::Tree& live) const;
  /// Without a live object, only the destination of an Application tells what it deploys.
  [[nodiscard]] bool targets(const std::string& name_space) const;
  [[nodiscard]] SyncOptions sync_options() const;
  /// The paths of its settings that edit or recreate what it deploys.
  [[nodiscard]] Words unfollowed_settings() const;
};

Tool tool_of_deployer(std::string_view kind);

/// None for other kinds of object.
std::optional<Deployer> as_deployer(const doc::Tree& object);

/// The sync options and the annotations of a manifest whose effect is not simulated.
Words unfollowed_settings(const doc::Tree& manifest, const SyncOptions& sync);

}  // namespace ballast::kubectl
