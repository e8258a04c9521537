// SPDX-License-Identifier: BSD-2-Clause
// Labels, annotations and texts of Kubernetes objects, and the pod that an object describes.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "ballast/doc/access.hpp"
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

/// Reports a name that is no process class as an error at `place`.
inline std::optional<ProcessClass> read_class(const std::string& name, const std::string& path,
                                              const Place& place, const ReadContext& context) {
  const auto c = parse_process_class(name);
  if (!c) context.errors->add("F008", path, quoted(name) + ": expected a process class", place);
  return c;
}

/// The fields of a volume claim's spec, in the order in which the operator hashes them.
inline const std::vector<std::string_view> kClaimKeys{
    "accessModes", "selector",         "resources",
    "volumeName",  "storageClassName", "volumeMode",
    "dataSource",  "dataSourceRef",    "volumeAttributesClassName"};

/// Reads the security context of a pod spec into a Pod or a PodTemplate.
template <class Target>
void read_security(const doc::Tree& spec, Target& target) {
  const doc::Tree& security = value_at(spec, {"securityContext"});
  target.run_as_user = value_at(security, {"runAsUser"}).as_int();
  target.run_as_group = value_at(security, {"runAsGroup"}).as_int();
  target.fs_group = value_at(security, {"fsGroup"}).as_int();
  target.fs_group_change_policy = text_at(security, {"fsGroupChangePolicy"});
}

/// The pod as the object shows it; what cannot be read is told to the context.
Pod pod_of(const doc::Tree& object, const kube::ObjectMeta& metadata, ProcessClass c,
           const ReadContext& context);

}  // namespace ballast::fdb
