// SPDX-License-Identifier: BSD-2-Clause
// The old and the new pods of a FoundationDBCluster, for the rules that all operators share.
#include <fmt/format.h>

#include <array>

#include "doc/access.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/model/labels.hpp"
#include "fdb/model/spec.hpp"
#include "kube/object.hpp"

namespace ballast::fdb {
namespace pod_building {
namespace {

using doc::Tree;

constexpr const char* kMain = "foundationdb";
constexpr const char* kSidecar = "foundationdb-kubernetes-sidecar";
constexpr const char* kInit = "foundationdb-kubernetes-init";
constexpr const char* kData = "/var/fdb/data";

struct Mount {
  std::optional<ImageType> image_type;  ///< none: both
  const char* container;
  const char* volume;
  const char* path;
};

constexpr auto kMounts = std::to_array<Mount>({
    {{}, kMain, "data", kData},
    {{}, kMain, "fdb-trace-logs", "/var/log/fdb-trace-logs"},
    {ImageType::Unified, kMain, "config-map", "/var/dynamic-conf"},
    {ImageType::Unified, kMain, "shared-binaries", "/var/fdb/shared-binaries"},
    {ImageType::Unified, kSidecar, "shared-binaries", "/var/fdb/shared-binaries"},
    {ImageType::Unified, kSidecar, "fdb-trace-logs", "/var/log/fdb-trace-logs"},
    {ImageType::Split, kMain, "dynamic-conf", "/var/dynamic-conf"},
    {ImageType::Split, kSidecar, "config-map", "/var/input-files"},
    {ImageType::Split, kSidecar, "dynamic-conf", "/var/output-files"},
    {ImageType::Split, kInit, "config-map", "/var/input-files"},
    {ImageType::Split, kInit, "dynamic-conf", "/var/output-files"},
});

std::string name_in(const Tree& item) { return text_at(item, {"name"}); }

/// The operator adds a volume or a mount only if the template has none of that name.
void add_if_missing(Tree& parent, std::string_view key, Tree item) {
  if (!value_at(parent, {key}).is_list()) parent.set(key, Tree::list());
  std::vector<Tree>& items = parent.find(key)->items();
  if (!contains(items, name_in(item), name_in)) items.push_back(std::move(item));
}

void add_operator_parts(ImageType type, Tree& spec) {
  for (const Mount& mount : kMounts) {
    Tree* list =
        spec.find(mount.container == std::string_view(kInit) ? "initContainers" : "containers");
    Tree* container = list != nullptr && list->is_list()
                          ? find_by(list->items(), mount.container, name_in)
                          : nullptr;
    if (container == nullptr) continue;
    container->set("image", kube::text("built-in"));
    if (mount.image_type.value_or(type) != type) continue;
    add_if_missing(
        *container, "volumeMounts",
        Tree::map({{"name", kube::text(mount.volume)}, {"mountPath", kube::text(mount.path)}}));
    add_if_missing(spec, "volumes", Tree::map({{"name", kube::text(mount.volume)}}));
  }
}

template <class Template>
Tree metadata_of(const Template& of) {
  return Tree::map(
      {{"labels", kube::texts(of.labels)}, {"annotations", kube::texts(of.annotations)}});
}

Tree claim_of(const VolumeTemplate& volume) {
  Tree spec = Tree::map();
  for (const char* key : {"storageClassName", "volumeMode"})
    spec.set(key, kube::text(lookup(volume.fields, key)));
  spec.set("accessModes",
           Tree::list({kube::text(lookup(volume.fields, "accessModes[0]", "ReadWriteOnce"))}));
  map_at(map_at(spec, "resources"), "requests").set("storage", Tree::integer(volume.bytes));
  return Tree::map(
      {{"kind", kube::text("PVC")}, {"metadata", metadata_of(volume)}, {"spec", spec}});
}

Tree config_map_of(const ClusterSpec& spec) {
  Tree object = Tree::map({{"kind", kube::text("ConfigMap")}});
  for (const auto& [path, text] : spec.config_map_metadata) {
    const std::size_t dot = path.find('.');
    map_at(map_at(object, "metadata"), path.substr(0, dot))
        .set(path.substr(dot + 1), kube::text(text));
  }
  return object;
}

operators::DatabasePod pod_of(const ClusterSpec& spec, ProcessClass c) {
  const ProcessSettings& settings = spec.of(c);
  Tree pod_spec = pod_spec_of(settings.pod);
  add_operator_parts(spec.image_type, pod_spec);
  Tree metadata = metadata_of(settings.pod);
  ProcessGroup group;
  group.process_class = c;
  for (const auto& [key, text] : all_resource_labels(spec, group))
    map_at(metadata, "labels").set(key, kube::text(text));
  constexpr std::int64_t kLeastForSidecar = 16 << 20;
  operators::DatabasePod pod{
      .manifest = Tree::map({{"metadata", std::move(metadata)}, {"spec", std::move(pod_spec)}}),
      .main = kMain,
      .objects = {config_map_of(spec)},
      .least_bytes = {{kMain, operators::kLeastServerBytes},
                      {kSidecar, kLeastForSidecar},
                      {kInit, kLeastForSidecar}},
      .image = spec.main_image,
      .has_official_image = has_official_images(spec),
      .uses_cluster_dns = spec.routing.dns_in_cluster_file};
  if (const std::int64_t bytes = size_in_pod(spec, c, "memory"); bytes > 0) pod.most_bytes = bytes;
  // A program may have made the spec without a volume template.
  if (is_stateful(c) && !settings.volume.hash.empty()) {
    pod.objects.push_back(claim_of(settings.volume));
    pod.data_directories = {kData};
  }
  return pod;
}

}  // namespace
}  // namespace pod_building

doc::Tree pod_spec_of(const PodTemplate& pod) {
  const auto parsed = doc::parse_json(pod.effective, "");
  return parsed && !parsed->empty() ? parsed->front() : doc::Tree::map();
}

doc::Tree pod_manifest(const ClusterSpec& spec, ProcessClass c) {
  return pod_building::pod_of(spec, c).manifest;
}

std::vector<operators::PodEdit> pod_edits(const WarningList& list) {
  ClassSet starting = 0;
  for (const TraceStep& step : list.simulation.steps) {
    if (step.action == Action::CreatePod) starting |= step.classes;
  }
  std::vector<operators::PodEdit> edits;
  for (const ProcessClass c : desired_classes(list)) {
    operators::PodEdit& edit = edits.emplace_back();
    edit.name = fmt::format("class {}", name(c));
    edit.after = pod_building::pod_of(list.desired, c);
    edit.starts_pods = (starting & class_bit(c)) != 0;
    if (contains(list.snapshot.groups, c, &ProcessGroup::process_class))
      edit.before = pod_building::pod_of(list.snapshot.spec, c);
  }
  return edits;
}

}  // namespace ballast::fdb
