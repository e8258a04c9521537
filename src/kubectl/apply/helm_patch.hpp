// SPDX-License-Identifier: BSD-2-Clause
// Client-side Helm patches a custom resource with the difference between two revisions of the
// chart. TiDB Operator v1 rewrites each `config` mapping as TOML text, and a merge patch cannot
// edit a text, so the changed keys replace the whole configuration.
#pragma once

#include "kubectl/apply/manifests.hpp"

namespace ballast::kubectl {

struct HelmPatch {
  doc::Tree patch;
  Words guessed;  ///< the configs whose previous revision is taken to be the live text
  Words lost;     ///< the settings of the manifest that the patched object lacks
  Words drifted;  ///< the fields that keep a live value, because the chart does not change them
};

/// Without a previous revision, the patch has all other fields of the manifest and removes none.
HelmPatch helm_patch(const doc::Tree& live, const Manifest& manifest);

}  // namespace ballast::kubectl
