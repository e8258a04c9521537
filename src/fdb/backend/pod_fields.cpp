// SPDX-License-Identifier: BSD-2-Clause
// The fields of pods and volume claims that Kubernetes knows, as deep as people write them by hand.
#include <initializer_list>
#include <string_view>

#include "ballast/fdb/backend/readers.hpp"
#include "object_fields.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;

using Keys = std::vector<std::string_view>;

const Keys& pod_spec_keys() {
  static const Keys kPodSpec{"activeDeadlineSeconds",
                             "affinity",
                             "automountServiceAccountToken",
                             "containers",
                             "dnsConfig",
                             "dnsPolicy",
                             "enableServiceLinks",
                             "ephemeralContainers",
                             "hostAliases",
                             "hostIPC",
                             "hostNetwork",
                             "hostPID",
                             "hostUsers",
                             "hostname",
                             "hostnameOverride",
                             "imagePullSecrets",
                             "initContainers",
                             "nodeName",
                             "nodeSelector",
                             "os",
                             "overhead",
                             "preemptionPolicy",
                             "priority",
                             "priorityClassName",
                             "readinessGates",
                             "resourceClaims",
                             "resources",
                             "restartPolicy",
                             "runtimeClassName",
                             "schedulerName",
                             "schedulingGates",
                             "securityContext",
                             "serviceAccount",
                             "serviceAccountName",
                             "setHostnameAsFQDN",
                             "shareProcessNamespace",
                             "subdomain",
                             "terminationGracePeriodSeconds",
                             "tolerations",
                             "topologySpreadConstraints",
                             "volumes",
                             "workloadRef"};
  return kPodSpec;
}

/// The keys that Kubernetes knows in a mapping, or null for a mapping that is not checked.
/// `parent` is the key that holds the mapping; it is "container" for an item of a container list.
const Keys* known_keys(std::string_view parent, bool is_in_container) {
  static const Keys kContainer{"args",
                               "command",
                               "env",
                               "envFrom",
                               "image",
                               "imagePullPolicy",
                               "lifecycle",
                               "livenessProbe",
                               "name",
                               "ports",
                               "readinessProbe",
                               "resizePolicy",
                               "resources",
                               "restartPolicy",
                               "restartPolicyRules",
                               "securityContext",
                               "startupProbe",
                               "stdin",
                               "stdinOnce",
                               "terminationMessagePath",
                               "terminationMessagePolicy",
                               "tty",
                               "volumeDevices",
                               "volumeMounts",
                               "workingDir"};
  static const Keys kResources{"claims", "limits", "requests"};
  static const Keys kPodSecurity{"appArmorProfile",
                                 "fsGroup",
                                 "fsGroupChangePolicy",
                                 "runAsGroup",
                                 "runAsNonRoot",
                                 "runAsUser",
                                 "seLinuxChangePolicy",
                                 "seLinuxOptions",
                                 "seccompProfile",
                                 "supplementalGroups",
                                 "supplementalGroupsPolicy",
                                 "sysctls",
                                 "windowsOptions"};
  static const Keys kContainerSecurity{
      "allowPrivilegeEscalation", "appArmorProfile", "capabilities", "privileged", "procMount",
      "readOnlyRootFilesystem",   "runAsGroup",      "runAsNonRoot", "runAsUser",  "seLinuxOptions",
      "seccompProfile",           "windowsOptions"};
  static const Keys kAffinity{"nodeAffinity", "podAffinity", "podAntiAffinity"};
  static const Keys kProbe{"exec",
                           "failureThreshold",
                           "grpc",
                           "httpGet",
                           "initialDelaySeconds",
                           "periodSeconds",
                           "successThreshold",
                           "tcpSocket",
                           "terminationGracePeriodSeconds",
                           "timeoutSeconds"};
  if (parent == "podTemplate") return &pod_spec_keys();
  if (parent == "volumeClaimTemplate") return &kClaimKeys;
  if (parent == "container") return &kContainer;
  if (parent == "resources") return &kResources;
  if (parent == "affinity") return &kAffinity;
  if (parent == "securityContext") return is_in_container ? &kContainerSecurity : &kPodSecurity;
  return parent.ends_with("Probe") ? &kProbe : nullptr;
}

Tree known_part(const Tree& node, std::string_view parent, bool is_in_container,
                const std::string& path, const ReadContext& context) {
  if ((parent == "containers" || parent == "initContainers") && node.is_list()) {
    const auto known = [&](const Tree& item) {
      return known_part(item, "container", false, path, context);
    };
    return Tree::list(mapped(node.items(), known), node.place());
  }
  const Keys* keys = known_keys(parent, is_in_container);
  if (keys == nullptr || !node.is_map()) return node;
  MapReader reader(&node, path, context);
  for (const std::string_view key : *keys) reader.ignore({key});
  reader.finish();
  Tree map = Tree::map({}, node.place());
  for (const auto& [key, value] : node.entries()) {
    if (contains(*keys, key))
      map.set(key, known_part(value, key, parent == "container", reader.path_of(key), context));
  }
  return map;
}

}  // namespace

doc::Tree known_pod_spec(const doc::Tree& spec, const std::string& path,
                         const ReadContext& context) {
  return known_part(spec, "podTemplate", false, path, context);
}

doc::Tree known_claim_spec(const doc::Tree& spec, const std::string& path,
                           const ReadContext& context) {
  return known_part(spec, "volumeClaimTemplate", false, path, context);
}

}  // namespace ballast::fdb
