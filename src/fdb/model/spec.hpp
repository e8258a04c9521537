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

/// The first release of the operator with each behavior, from the history of its source.
namespace since {
inline constexpr Version kModelled{1, 40, 0};
inline constexpr Version kImageType{1, 41, 0};          ///< unified pods change, too
inline constexpr Version kNodeNameVariable{1, 42, 0};   ///< in unified pods
inline constexpr Version kCoordinatorsFirst{1, 43, 0};  ///< they move before an exclusion
inline constexpr Version kLargerPods{1, 45, 0};         ///< 8 GiB, and another unified image
inline constexpr Version kMigrationFields{1, 49, 0};    ///< storage_migration_type and the wiggle
inline constexpr Version kJointExclusions{1, 51, 0};    ///< a transaction class stops all others
inline constexpr Version kNoUnifiedInit{1, 55, 0};      ///< unified pods lose the init container
inline constexpr Version kNewDefaults{2, 0, 0};         ///< unified image, DNS, localities, FDB 7.1
inline constexpr Version kFixedNames{2, 0, 0};          ///< of PVCs and the ConfigMap
inline constexpr Version kExclusionFirst{2, 2, 0};
inline constexpr Version kFamilyReplacement{2, 2, 0};  ///< for a new podIPFamily
inline constexpr Version kMaintenanceLag{2, 2, 0};     ///< keeps maintenance mode on
inline constexpr Version kPodStartWait{2, 2, 0};       ///< before the next pods are recreated
inline constexpr Version kMetadataCondition{2, 3, 0};  ///< apart from IncorrectPodSpec
inline constexpr Version kExclusionDelay{2, 3, 0};     ///< 5 min after a partial exclusion
inline constexpr Version kRemovalDelay{2, 5, 0};       ///< 15 s while an exclusion runs
inline constexpr Version kPodsFirst{2, 6, 0};          ///< with DNS names, before the status
inline constexpr Version kForcedDowngrade{2, 7, 0};    ///< with ignoreUpgradabilityChecks
inline constexpr Version kUpgradeAlone{2, 9, 0};       ///< pod changes wait for an upgrade
inline constexpr Version kTlsAlone{2, 11, 0};          ///< pod changes wait for a change of TLS
inline constexpr Version kMarkedMetadata{2, 12, 0};    ///< is updated, too
inline constexpr Version kCoordinatorWait{2, 17, 0};
inline constexpr Version kMaintenanceReset{2, 19, 0};  ///< counts in the same reconcile
inline constexpr Version kTerminalPods{2, 27, 0};      ///< are deleted
inline constexpr Version kZoneVariable{2, 27, 0};      ///< faultDomain.valueFrom groups the pods
inline constexpr Version kGroupMaintenance{2, 27, 0};  ///< with deletionMode ProcessGroup
inline constexpr Version kExclusionRecheck{2, 32, 0};  ///< if the processes no longer report
inline constexpr Version kNewest{2, 33, 0};
inline constexpr Version kUnknown{2, 34, 0};
}  // namespace since

/// Whether the operator that reconciles `spec` is older than `release`.
inline bool predates(const ClusterSpec& spec, const Version& release) {
  return spec.operator_version.is_known() && spec.operator_version < release;
}

/// The classes whose pods change for another reason than the version.
PerClass<bool> changed_beyond_version(const ClusterSpec& before, ClusterSpec after);

}  // namespace ballast::fdb
