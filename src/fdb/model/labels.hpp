// SPDX-License-Identifier: BSD-2-Clause
// The labels that `spec.labels` puts on the pod, the PVC and the service of a process group.
#pragma once

#include <algorithm>
#include <map>
#include <string>

#include "fdb/model/cluster.hpp"
#include "fdb/model/spec.hpp"

namespace ballast::fdb {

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

}  // namespace ballast::fdb
