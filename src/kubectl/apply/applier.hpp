// SPDX-License-Identifier: BSD-2-Clause
// The tool that applies the manifests, and the fields that it removes.
#pragma once

#include <string>
#include <vector>

#include "doc/tree.hpp"
#include "kubectl/options.hpp"

namespace ballast::kubectl {

// The tool that applies an object's manifests, as the live object reveals it.

/// Flux is kustomize-controller, and FluxHelm is helm-controller.
enum class Tool { Kubectl, Helm, Flux, FluxHelm, ArgoCd };

enum class Method {
  ClientSide,  ///< a three-way merge with the last-applied annotation
  ServerSide,
  HelmPatch,  ///< the difference between two revisions of the chart, as a merge patch
  Replace
};

struct Applier {
  Tool tool = Tool::Kubectl;
  Method method = Method::ClientSide;
  std::string manager;  ///< the field manager; empty for kubectl's default
  bool is_detected = true;
  bool recreates = false;  ///< it deletes the object, and creates it again

  [[nodiscard]] bool forces_conflicts() const {
    return tool != Tool::Kubectl && tool != Tool::Helm;
  }
};

inline bool is_helm(Tool tool) { return tool == Tool::Helm || tool == Tool::FluxHelm; }

std::string_view title_of(Tool tool);

/// Reads metadata.managedFields, or else the labels and annotations that the tools add.
Applier detect_applier(const doc::Tree& live);

/// Argo CD's sync options, as NAME=VALUE.
using SyncOptions = std::vector<std::string>;

/// Those in the object's annotation.
SyncOptions sync_options_of(const doc::Tree& object);

/// The detected tool, unless the options say otherwise.
Applier choose_applier(const Options& options, const doc::Tree& live, const SyncOptions& sync = {});

/// The Helm release, Kustomization, Application or ApplySet that `live` is part of; empty if it is
/// unknown.
std::string release_of(Tool tool, const doc::Tree& live);

/// Whether an annotation tells the tool not to delete the object.
bool is_protected_from_pruning(Tool tool, const doc::Tree& live);

/// Copies the labels and annotations that the tool adds to every manifest.
void keep_tracking_metadata(Tool tool, const doc::Tree& live, doc::Tree& desired);

/// Completes the sentence "NAME is applied ...".
std::string describe(const Applier& applier, const doc::Tree& live, const doc::Tree& manifest);

/// Whether an entry of metadata.managedFields is that of a client-side apply.
bool owns_last_applied(const doc::Tree& entry);

/// Flux reads such a setting from a label or an annotation, and ignores the case of its value.
bool has_flux_setting(const doc::Tree& object, std::string_view name, std::string_view value);

// Which fields a tool removes because a manifest omits them, judged by metadata.managedFields.

/// The paths of fields in the spec that another field manager has set.
struct ForeignFields {
  std::vector<std::string> omitted;      ///< the manifest lacks them, and they stay
  std::vector<std::string> overwritten;  ///< the manifest has another value
};

/// Removes fields from the spec, the labels and the annotations of `object`, which is `live` or the
/// result of a dry run. A dry run of server-side apply has already removed the applier's own
/// fields, but not those that the tool takes over from other managers in a separate request.
ForeignFields remove_omitted_fields(const Applier& applier, const doc::Tree& live,
                                    const doc::Tree& manifest, bool is_dry_run, doc::Tree& object);

}  // namespace ballast::kubectl
