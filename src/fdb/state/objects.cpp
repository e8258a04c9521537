// SPDX-License-Identifier: BSD-2-Clause
// What the steps of the operator do to the Kubernetes objects.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/find.hpp"
#include "core/sha256.hpp"
#include "doc/access.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/labels.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/server_config.hpp"
#include "fdb/model/spec.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/pod_scheduling.hpp"
#include "fdb/state/documents.hpp"
#include "kube/object.hpp"
#include "kube/quantity.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;

constexpr std::string_view kFront = "foundationdb.org/";
constexpr std::string_view kConfigHash = "foundationdb.org/last-applied-config-map";

using kube::put;
using kube::text;
using kube::texts;

void annotate(Tree& object, std::string_view key, std::string_view value) {
  map_at(map_at(object, "metadata"), "annotations").set(key, text(value));
}

void add_metadata(Tree& object, const Pairs& labels, const Pairs& annotations) {
  for (const auto& [key, value] : labels)
    map_at(map_at(object, "metadata"), "labels").set(key, text(value));
  for (const auto& [key, value] : annotations) annotate(object, key, value);
}

class Objects {
 public:
  Objects(const World& world, operators::StateWriter& writer)
      : world_(world), cluster_(*world.snapshot), writer_(writer) {
    read_map();
    lists_map_ = world.has_config_map && needs_map();
  }

  void write(const std::function<Tree(Tree)>& resolve) {
    for (const ProcessGroup& old : cluster_.groups) delete_removed(old);
    if (cluster_.has_headless_service && !world_.has_headless_service)
      writer_.erase(key_of("Service", cluster_.name));

    for (const Member& group : world_.groups) {
      if (group.pod) writer_.put(resolve(pod(group)));
      if (group.volume) writer_.put(claim(group));
      if (group.has_service) writer_.put(resolve(service(group)));
      if (group.pod && group.volume) mount_volume(group);
    }

    if (world_.has_headless_service)
      writer_.put(service(cluster_.name, texts(world_.spec.match_labels), "None"));
    if (lists_map_) writer_.put(resolve(config_map()));
  }

 private:
  [[nodiscard]] operators::ObjectKey key_of(const char* kind, const std::string& name) const {
    return {.kind = kind, .name = name, .name_space = cluster_.name_space};
  }

  void delete_removed(const ProcessGroup& old) {
    if (old.pod && old.pod->is_assumed) {
      Tree assumed = object("Pod", old.pod->name);
      map_at(assumed, "metadata").set("labels", labels(old));
      writer_.count_as_given(assumed);
    }

    // A new process group can get the ID of one that the plan has removed.
    const Member* group = world_.find(old.id);
    const bool is_gone = group == nullptr || group->is_new;
    if (old.pod && (is_gone || !group->pod || group->pod->name != old.pod->name))
      writer_.erase(key_of("Pod", old.pod->name));
    if (old.volume && (is_gone || !group->volume || group->volume->name != old.volume->name ||
                       (old.volume->is_terminating && !group->volume->is_terminating)))
      writer_.erase(key_of("PersistentVolumeClaim", old.volume->name));
    if (is_gone || old.has_service != group->has_service)
      writer_.erase(key_of("Service", pod_name(cluster_.name, old.process_class, old.number)));
  }

  [[nodiscard]] kube::ClaimRequest request_of(const Member& group) const {
    const ClusterSpec& spec = group.volume->is_assumed ? cluster_.spec : world_.spec;
    std::vector<std::string> unchecked;
    kube::ClaimRequest request =
        data_claim(spec.of(group.process_class).volume, group.volume->name, unchecked);
    request.bytes = group.volume->request_bytes;
    return request;
  }

  /// A PVC that a pod has already used has a volume, even if the input does not show it.
  void mount_volume(const Member& group) {
    const ProcessGroup* old = group.is_new ? nullptr : cluster_.find(group.id);
    const bool was_used = old != nullptr && old->volume && !old->volume->is_terminating &&
                          old->pod && old->pod->phase != Phase::Pending;
    if (was_used || !group.was_touched || !cluster_.scheduling) return;
    if (const auto* node =
            find_by(cluster_.scheduling->nodes, group.pod->node, &kube::Machine::name))
      writer_.mount(request_of(group), cluster_.name_space, *node);
  }

  template <class Template>
  void update_metadata(Tree& node, const Member& group, const Template& desired) const {
    add_metadata(node, desired.labels, desired.annotations);
    if (!gains_labels(cluster_.spec, world_.spec, group)) return;
    Tree& own = map_at(map_at(node, "metadata"), "labels");
    own = operators::patched(own, {}, labels(group));
  }

  [[nodiscard]] Tree labels(const ProcessGroup& group) const {
    Tree labels = texts(world_.spec.match_labels);
    for (const auto& [key, value] : all_resource_labels(world_.spec, group))
      labels.set(key, text(value));
    return labels;
  }

  [[nodiscard]] Tree object(std::string_view kind, const std::string& name) const {
    Tree node = kube::object("v1", kind, name, cluster_.name_space);
    if (cluster_.uid.empty()) return node;

    Tree owner = texts(Pairs{{"apiVersion", "apps.foundationdb.org/v1beta2"},
                             {"kind", "FoundationDBCluster"},
                             {"name", cluster_.name},
                             {"uid", cluster_.uid}});
    owner.set("controller", Tree::boolean(true));
    map_at(node, "metadata").set("ownerReferences", Tree::list({std::move(owner)}));
    return node;
  }

  void set_deletion(Tree& object, std::optional<Time> since, bool is_deleted) const {
    if (is_deleted && !since) since = world_.now;
    kube::put_time(*object.find("metadata"), "deletionTimestamp", since);
  }

  [[nodiscard]] Tree pod(const Member& group) const {
    const Pod& pod = *group.pod;
    const Tree* given = group.was_touched || group.pod_created || pod.is_assumed
                            ? nullptr
                            : writer_.find(key_of("Pod", pod.name));
    Tree node = given != nullptr ? *given : new_pod(group);
    set_deletion(node, pod.terminating_since, group.pod_deleted || group.resources_deleted);
    if (given == nullptr) return node;
    set_sidecar(node, group);
    if (!pod.metadata_differs)
      update_metadata(node, group, world_.spec.of(group.process_class).pod);
    if (lists_map_ && has_copied_map(group)) annotate(node, kConfigHash, map_hash(group));
    return node;
  }

  /// Upgrades give running pods another image of the sidecar.
  void set_sidecar(Tree& node, const Member& group) const {
    const ProcessGroup* old = cluster_.find(group.id);
    const std::string& version = group.pod->sidecar_version;
    const bool is_unchanged = old != nullptr && old->pod && old->pod->sidecar_version == version &&
                              cluster_.spec.sidecar_image == world_.spec.sidecar_image;
    if (is_unchanged || version != to_string(world_.spec.version)) return;

    Tree* containers =
        node.find("spec") == nullptr ? nullptr : node.find("spec")->find("containers");
    if (containers == nullptr || !containers->is_list()) return;
    for (Tree& container : containers->items()) {
      if (text_at(container, {"name"}) == kSidecarName && container.find("image") != nullptr)
        container.set("image", text(world_.spec.sidecar_image));
    }
  }

  [[nodiscard]] Tree new_pod(const Member& group) const {
    const Pod& pod = *group.pod;
    Tree node = object("Pod", pod.name);
    Tree& metadata = *node.find("metadata");
    kube::put_time(metadata, "creationTimestamp", pod.created);
    Tree own = labels(group);
    if (!pod.distribution_key.empty())
      own.set(std::string(kFront) + "distribution-key", text(pod.distribution_key));
    if (!pod.metadata_differs) {
      for (const auto& [key, value] : world_.spec.of(group.process_class).pod.labels)
        own.set(key, text(value));
    }
    metadata.set("labels", std::move(own));
    annotate_pod(node, group);
    node.set("spec", with_template(pod_spec(group), group));
    node.set("status", pod_status(group));
    return node;
  }

  /// The pod's files are copies of what the map holds.
  [[nodiscard]] bool has_copied_map(const Member& group) const {
    const Pod& pod = *group.pod;
    const std::string wanted =
        pod_config_signature(world_.inputs(), group.process_class, pod.image_type, pod.servers);
    const std::string* own = world_.configs.text(pod.config);
    return own != nullptr && (*own == wanted || !map_is_current_);
  }

  [[nodiscard]] std::string map_hash(const Member& group) const {
    return config_map_hash(map_data_, group.process_class, group.pod->image_type,
                           group.pod->servers);
  }

  /// The hash stands for the operator's, which cannot be computed: equal for equal specs.
  void annotate_pod(Tree& node, const Member& group) const {
    const Pod& pod = *group.pod;
    const auto set = [&](const char* key, const std::string& value) {
      annotate(node, std::string(kFront) + key, value);
    };
    const ClusterSpec& spec = pod.spec_differs ? cluster_.spec : world_.spec;
    set("last-applied-spec", sha256_hex(pod_shape(spec, group.process_class) + group.id));
    // A single hash would make the pods of an abridged list look outdated.
    const auto has_hash = [](const ProcessGroup& old) {
      return old.pod && !old.pod->config_hash.empty();
    };
    if (lists_map_ || std::ranges::any_of(cluster_.groups, has_hash))
      annotate(node, kConfigHash,
               has_copied_map(group) ? map_hash(group) : sha256_hex("outdated " + group.id));
    if (!pod.node.empty()) set("current-node", pod.node);
    const bool by_service = pod.public_ip_source == IpSource::Service;
    set("public-ip-source", to_string(pod.public_ip_source));
    if (by_service && !pod.public_ips.empty()) set("public-ip", pod.public_ips.front());
    set("image-type", to_string(pod.image_type));
    if (pod.ip_family != 0) set("ip-family", std::to_string(pod.ip_family));
    if (pod.is_isolated) set("isolate-process-group", "true");
    if (!pod.metadata_differs) {
      for (const auto& [key, value] : world_.spec.of(group.process_class).pod.annotations)
        annotate(node, key, value);
    }
  }

  [[nodiscard]] Tree pod_spec(const Member& group) const {
    const Pod& pod = *group.pod;
    Tree spec = Tree::map();
    // Without a list of nodes, the simulation keeps a recreated pod in its fault domain.
    const ProcessGroup* old = group.is_new ? nullptr : cluster_.find(group.id);
    if (!cluster_.scheduling && old != nullptr && old->pod) put(spec, "nodeName", old->pod->node);
    put(spec, "nodeName", pod.node);
    if (!pod.node_selector.empty()) spec.set("nodeSelector", texts(pod.node_selector));
    const auto convert = [&](const Container& own) { return container(group, own); };
    spec.set("containers", doc::to_list(pod.containers, convert));
    if (!pod.init_containers.empty())
      spec.set("initContainers", doc::to_list(pod.init_containers, convert));
    Tree security = Tree::map();
    put(security, "runAsUser", pod.run_as_user);
    put(security, "runAsGroup", pod.run_as_group);
    put(security, "fsGroup", pod.fs_group);
    put(security, "fsGroupChangePolicy", pod.fs_group_change_policy);
    if (!security.entries().empty()) spec.set("securityContext", std::move(security));
    if (group.volume) {
      Tree source = Tree::map({{"claimName", text(group.volume->name)}});
      Tree volume =
          Tree::map({{"name", text("data")}, {"persistentVolumeClaim", std::move(source)}});
      spec.set("volumes", Tree::list({std::move(volume)}));
    }
    return spec;
  }

  /// Adds the scheduling rules and the resources of the template, which the model of a pod lacks.
  [[nodiscard]] Tree with_template(Tree spec, const Member& group) const {
    const ClusterSpec& source = group.pod->spec_differs ? cluster_.spec : world_.spec;
    auto parsed = doc::parse_json(source.of(group.process_class).pod.effective, "");
    if (!parsed || parsed->empty()) return spec;

    Tree& pod_template = parsed->front();
    for (const char* list : {"containers", "initContainers"}) {
      if (!value_at(pod_template, {list}).is_list()) continue;
      // With the references of its variables, the pod could pass for one that the operator has
      // built.
      for (Tree& own : pod_template.find(list)->items()) {
        if (own.is_map()) own.erase("env");
        operators::quote_amounts(own);
      }
    }
    // The reader takes the last PVC of a pod for its data volume, and this order keeps it last.
    return operators::patched(std::move(spec), {}, pod_template);
  }

  [[nodiscard]] std::string image_of(const Pod& pod, const Container& own) const {
    if (!own.image.empty()) return own.image;
    const auto of_version = [&](const std::string& version) -> const ClusterSpec& {
      return version == to_string(world_.spec.version) || version.empty() ? world_.spec
                                                                          : cluster_.spec;
    };
    if (own.name == kMainName) return of_version(pod.version).main_image;
    return own.name == kSidecarName ? of_version(pod.sidecar_version).sidecar_image : std::string();
  }

  [[nodiscard]] Tree container(const Member& group, const Container& own) const {
    const Pod& pod = *group.pod;
    Tree node = Tree::map({{"name", text(own.name)}});
    put(node, "image", image_of(pod, own));
    Pairs env = own.env;
    if (own.name == kMainName && pod.servers > 1)
      env.emplace_back(servers_variable(group.process_class), std::to_string(pod.servers));
    const auto variable = [](const auto& entry) {
      return Tree::map({{"name", text(entry.first)}, {"value", text(entry.second)}});
    };
    if (!env.empty()) node.set("env", doc::to_list(env, variable));
    if (own.has_resources) {
      node.set("resources",
               kube::requests({{"cpu", text(kube::format_cpu(own.cpu_milli))},
                               {"memory", text(kube::format_bytes(own.memory_bytes))}}));
    }
    Tree security = Tree::map();
    put(security, "runAsUser", own.run_as_user);
    put(security, "runAsGroup", own.run_as_group);
    if (!security.entries().empty()) node.set("securityContext", std::move(security));
    return node;
  }

  [[nodiscard]] static Tree pod_status(const Member& group) {
    const Pod& pod = *group.pod;
    if (group.pod_created) return Tree::map({{"phase", text("Pending")}});
    constexpr auto kPhases =
        std::to_array<std::string_view>({"Pending", "Running", "Succeeded", "Failed"});
    Tree status = Tree::map({{"phase", text(kPhases[static_cast<std::size_t>(pod.phase)])}});
    if (pod.public_ip_source == IpSource::Pod && !pod.public_ips.empty()) {
      status.set("podIP", text(pod.public_ips.front()));
      const auto entry = [](const std::string& ip) { return Tree::map({{"ip", text(ip)}}); };
      status.set("podIPs", doc::to_list(pod.public_ips, entry));
    }
    status.set(
        "containerStatuses", doc::to_list(pod.containers, [&](const Container& own) {
          return Tree::map({{"name", text(own.name)}, {"ready", Tree::boolean(pod.is_ready)}});
        }));

    Pairs condition{{"type", "Ready"}, {"status", "False"}};
    if (!pod.unschedulable.empty())
      condition = {{"type", "PodScheduled"},
                   {"status", "False"},
                   {"reason", "Unschedulable"},
                   {"message", pod.unschedulable}};
    if (!pod.is_ready) status.set("conditions", Tree::list({texts(condition)}));
    return status;
  }

  [[nodiscard]] Tree claim(const Member& group) const {
    const Volume& volume = *group.volume;
    const Tree* given =
        volume.is_assumed ? nullptr : writer_.find(key_of("PersistentVolumeClaim", volume.name));
    Tree node = given != nullptr ? *given : object("PersistentVolumeClaim", volume.name);
    if (given == nullptr) {
      map_at(node, "metadata").set("labels", labels(group));
      if (!volume.spec_hash.empty())
        annotate(node, std::string(kFront) + "last-applied-spec", volume.spec_hash);
      node.set("spec", operators::spec_of_claim(request_of(group)));
      if (volume.capacity_bytes > 0)
        put(map_at(map_at(node, "status"), "capacity"), "storage",
            kube::format_bytes(volume.capacity_bytes));
    }
    if (!volume.metadata_differs)
      update_metadata(node, group, world_.spec.of(group.process_class).volume);
    set_deletion(node, {}, group.resources_deleted || (volume.is_terminating && given == nullptr));
    return node;
  }

  [[nodiscard]] Tree service(const std::string& name, Tree labels, std::string_view ip) const {
    if (const Tree* given = writer_.find(key_of("Service", name))) return *given;
    Tree node = object("Service", name);
    node.find("metadata")->set("labels", std::move(labels));
    node.set("spec", Tree::map({{"clusterIP", text(ip)}}));
    return node;
  }

  [[nodiscard]] Tree service(const Member& group) const {
    const std::string name = pod_name(cluster_.name, group.process_class, group.number);
    const std::string& ip = group.service_ip;
    Tree node = service(name, labels(group), ip.empty() ? "<ip of service " + name + ">" : ip);
    set_deletion(node, std::nullopt, group.resources_deleted);
    return node;
  }

  [[nodiscard]] Tree config_map() const {
    const std::string name = config_map_name(cluster_.name);
    const Tree* given = writer_.find(key_of("ConfigMap", name));
    Tree node = given != nullptr ? *given : object("ConfigMap", name);
    node.set("data", texts(map_data_));
    return node;
  }

  /// What the map holds: entries that are compared through the specs are as they were given.
  void read_map() {
    const Tree* given = writer_.find(key_of("ConfigMap", config_map_name(cluster_.name)));
    map_data_ = world_.config_map;
    for (auto& [key, value] : map_data_) {
      const Tree* old = given == nullptr ? nullptr : given->at({"data", key});
      if (value.empty() && old != nullptr) value = old->text();
    }
    const auto wanted = config_map_data(world_.inputs());
    map_is_current_ = std::ranges::all_of(wanted, [&](const auto& entry) {
      const auto found = world_.config_map.find(entry.first);
      return found != world_.config_map.end() &&
             (found->second.empty() || found->second == entry.second);
    });

    if (world_.has_peers && map_data_.contains("cluster-file"))
      map_data_["cluster-file"] = connection_of(world_);
  }

  /// A ConfigMap that was not given is only needed to show a change and how far that has come.
  [[nodiscard]] bool needs_map() const {
    if (cluster_.given.config_maps || !cluster_.given.pods || world_.has_peers) return true;
    const auto lags = [&](const Member& group) { return group.pod && !has_copied_map(group); };
    return !map_is_current_ || std::ranges::any_of(world_.groups, lags) ||
           world_.config_map != make_world(cluster_, world_.spec, world_.options).config_map;
  }

  std::map<std::string, std::string> map_data_;
  bool map_is_current_ = false;
  bool lists_map_ = false;
  const World& world_;
  const Cluster& cluster_;
  operators::StateWriter& writer_;
};

}  // namespace

void write_objects(const World& world, const std::function<doc::Tree(doc::Tree)>& resolve,
                   operators::StateWriter& writer) {
  Objects(world, writer).write(resolve);
}

}  // namespace ballast::fdb
