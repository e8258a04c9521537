// SPDX-License-Identifier: BSD-2-Clause
// Labels, annotations and texts of Kubernetes objects, and the pod that an object describes.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "ballast/fdb/backend/readers.hpp"
#include "ballast/kube/object.hpp"

namespace ballast::fdb {

constexpr std::string_view kPrefix = "foundationdb.org/";

/// An annotation of the operator; empty where there is none.
inline std::string annotation(const kube::ObjectMeta& metadata, std::string_view key) {
  return lookup(metadata.annotations, std::string(kPrefix) + std::string(key));
}

/// Today's label, or the older one that stood for it.
inline std::string label(const kube::ObjectMeta& metadata, const std::string& key,
                         const std::string& older) {
  return lookup(metadata.labels, key, lookup(metadata.labels, older));
}

/// Reports a name that is no process class as an error about `key`, at the node `at`.
inline std::optional<ProcessClass> read_class(const std::string& name, const MapReader& reader,
                                              std::string_view key, const doc::Tree& at) {
  const auto c = parse_process_class(name);
  if (!c) reader.complain("F008", at, key, quoted(name) + ": expected a process class");
  return c;
}

/// The fields of a volume claim's spec, in the order in which the operator hashes them.
inline const std::vector<std::string_view> kClaimKeys{
    "accessModes", "selector",         "resources",
    "volumeName",  "storageClassName", "volumeMode",
    "dataSource",  "dataSourceRef",    "volumeAttributesClassName"};

/// Reads the containers and the security context of a pod spec into a Pod or a PodTemplate.
template <class Target>
void read_pod_spec(const MapReader& spec, Target& target) {
  const auto containers = [&](std::string_view key) {
    return read_containers(spec.find(key), spec.path_of(key), spec.context());
  };
  target.containers = containers("containers");
  target.init_containers = containers("initContainers");
  const MapReader security = spec.child("securityContext");
  target.run_as_user = security.value("runAsUser").as_int();
  target.run_as_group = security.value("runAsGroup").as_int();
  target.fs_group = security.value("fsGroup").as_int();
  target.fs_group_change_policy = security.string("fsGroupChangePolicy");
}

/// The pod that the object describes. Values that cannot be read are reported through `object`.
Pod pod_of(const MapReader& object, const kube::ObjectMeta& metadata, ProcessClass c);

}  // namespace ballast::fdb
