// SPDX-License-Identifier: BSD-2-Clause
// The spec of a FoundationDBCluster.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

#include "ballast/core/json_writer.hpp"
#include "ballast/fdb/model/cluster.hpp"
#include "ballast/fdb/model/spec.hpp"
#include "operator_releases.inc"

namespace ballast::fdb {

// The labels that `spec.labels` puts on the pod, the PVC and the service of a process group.

using ResourceLabels = std::map<std::string, std::string>;

/// The labels by which the operator lists the resources, and pods repel each other.
inline ResourceLabels selecting_labels(const ClusterSpec& spec, const ProcessGroup& group) {
  ResourceLabels labels(spec.match_labels.begin(), spec.match_labels.end());
  if (!spec.class_labels.empty()) labels[spec.class_labels.front()] = name(group.process_class);
  if (!spec.id_labels.empty()) labels[spec.id_labels.front()] = group.id;
  return labels;
}

inline ResourceLabels all_resource_labels(const ClusterSpec& spec, const ProcessGroup& group) {
  ResourceLabels labels = selecting_labels(spec, group);
  for (const std::string& key : spec.class_labels) labels[key] = name(group.process_class);
  for (const std::string& key : spec.id_labels) labels[key] = group.id;
  for (const auto& [key, value] : spec.resource_labels) labels[key] = value;
  return labels;
}

/// Whether a resource that was labelled for the spec `before` must be patched for `after`. The
/// operator never removes a label.
inline bool gains_labels(const ClusterSpec& before, const ClusterSpec& after,
                         const ProcessGroup& group) {
  if (before.match_labels == after.match_labels && before.class_labels == after.class_labels &&
      before.id_labels == after.id_labels && before.resource_labels == after.resource_labels)
    return false;
  return !std::ranges::includes(all_resource_labels(before, group),
                                all_resource_labels(after, group));
}

/// A JSON string as the operator writes it. Go's encoder also escapes the characters of HTML.
inline std::string go_string(std::string_view text) {
  return json_string(text, [](std::string& out, char32_t code, std::string_view bytes) {
    if (code == U'\n' || code == U'\r' || code == U'\t') {
      out += json_short_escape(code);
    } else if (code < 0x20 || code == U'<' || code == U'>' || code == U'&' || code == 0x2028 ||
               code == 0x2029) {
      out += json_escape(code);
    } else {
      out += bytes;
    }
  });
}

// What differs between the releases of the operator.

/// The first release of the operator with each behavior, from data/operators/releases.tsv.
namespace since {
#include "fdb_releases.inc"
inline const Version kUnknown{kNewest.major, kNewest.minor + 1, 0};
}  // namespace since

/// MAJOR.MINOR, as messages name a release of the operator.
inline std::string release_name(const Version& release) {
  return std::to_string(release.major) + "." + std::to_string(release.minor);
}

/// The warning about a release that is older or newer than the modelled ones.
inline std::string unmodelled_release(const Version& release) {
  return "Operator " + to_string(release) + " is not modelled. The plan follows release " +
         release_name(std::clamp(release, since::kModelled, since::kNewest)) + ".";
}

/// Whether the operator that reconciles `spec` is older than `release`.
inline bool predates(const ClusterSpec& spec, const Version& release) {
  return spec.operator_version.is_known() && spec.operator_version < release;
}

/// The classes whose pods change for another reason than the version.
PerClass<bool> changed_beyond_version(const ClusterSpec& before, ClusterSpec after);

}  // namespace ballast::fdb
