// SPDX-License-Identifier: BSD-2-Clause
// A simulated state as the files that hfdb reads.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "ballast/core/sha256.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/fdb/backend/readers.hpp"
#include "ballast/fdb/cli/reports.hpp"
#include "ballast/fdb/cli/run.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/model/names.hpp"
#include "ballast/fdb/model/server_config.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/report/formats.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/spec.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;

/// Placeholders of the simulation to names and addresses that could be real: the same ones for the
/// same placeholder, whatever else there is.
class Concrete {
 public:
  Tree of(Tree node) {
    if (node.kind() == Tree::Kind::String) return Tree::string(text(node.text()));
    if (node.is_list()) {
      for (Tree& item : node.items()) item = of(std::move(item));
    } else if (node.is_map()) {
      for (Tree::Entry& entry : node.entries()) entry.second = of(std::move(entry.second));
    }
    return node;
  }

 private:
  std::string text(const std::string& given) {
    std::string result;
    std::size_t at = 0;
    for (;;) {
      const auto open = given.find('<', at);
      const auto close = open == std::string::npos ? open : given.find('>', open);
      if (close == std::string::npos) return result + given.substr(at);
      result += given.substr(at, open - at) + replacement(given.substr(open + 1, close - open - 1));
      at = close + 1;
    }
  }

  std::string replacement(const std::string& name) {
    constexpr std::string_view kIp = "ip of ";
    constexpr std::string_view kZone = "zone of ";
    constexpr std::string_view kHall = "hall of ";
    if (name.starts_with(kIp)) return address(name);
    if (name.starts_with(kZone)) return "zone-of-" + name.substr(kZone.size());
    if (name.starts_with(kHall)) return "hall-of-" + name.substr(kHall.size());
    if (name == "new" || name == "random" || name == "unknown") return name;
    return "<" + name + ">";
  }

  std::string address(const std::string& name) {
    const auto known = addresses_.find(name);
    if (known != addresses_.end()) return known->second;
    constexpr std::uint32_t kAll = 1U << 17;  // 198.18.0.0/15
    std::uint32_t number = 2166136261U;       // FNV-1a
    for (const char c : name) number = (number ^ static_cast<unsigned char>(c)) * 16777619U;
    number = (number ^ (number >> 17)) % kAll;
    while (!used_.insert(number).second) number = (number + 1) % kAll;
    return addresses_[name] =
               fmt::format("198.{}.{}.{}", 18 + (number >> 16), (number >> 8) & 255, number & 255);
  }

  std::map<std::string, std::string> addresses_;
  std::set<std::uint32_t> used_;
};

Tree health_node(const World& world) {
  const bool is_full = !lacks_fault_tolerance(world);
  return Tree::map(
      {{"available", Tree::boolean(world.db.is_available)},
       {"healthy", Tree::boolean(world.db.is_available && world.db.data_is_healthy)},
       {"fullReplication", Tree::boolean(world.db.full_replication.value_or(is_full))}});
}

}  // namespace

StateFiles state_files(const Loaded& loaded, const World& world) {
  Concrete concrete;
  Tree cluster = cluster_node(world, loaded.desired_spec, false);
  if (loaded.desired_generation != 0)
    cluster.find("metadata")->set("generation", Tree::integer(loaded.desired_generation));
  cluster.find("status")->set("health", health_node(world));
  return {doc::emit_yaml(concrete.of(cluster)),
          report::value_to_json(concrete.of(objects_node(loaded, world)).to_value()),
          report::value_to_json(concrete.of(database_node(loaded, world)).to_value())};
}

// Kubernetes objects of a state of the simulation.

namespace {

constexpr std::string_view kFront = "foundationdb.org/";
constexpr std::string_view kConfigHash = "foundationdb.org/last-applied-config-map";

using kube::put;
using kube::text;
using kube::texts;

void annotate(Tree& object, std::string_view key, std::string_view value) {
  map_at(map_at(object, "metadata"), "annotations").set(key, text(value));
}

class Objects {
 public:
  Objects(const Loaded& loaded, const World& world) : world_(world), cluster_(*world.snapshot) {
    for (const Tree& given : loaded.objects) {
      const std::string kind = text_at(given, {"kind"});
      const Tree* name = given.at({"metadata", "name"});
      if (given.find("kind") == nullptr || name == nullptr) continue;
      if (kind == "Pod" || kind == "PersistentVolumeClaim" || kind == "Service" ||
          kind == "ConfigMap") {
        given_[{kind, name->text()}] = &given;
      } else {
        others_.push_back(&given);
      }
    }
    read_map();
  }

  Tree list() {
    std::vector<Tree> items;
    for (const Member& group : world_.groups) {
      if (group.pod) items.push_back(pod(group));
      if (group.volume) items.push_back(claim(group));
      if (group.has_service) items.push_back(service(group));
    }
    if (world_.has_headless_service)
      items.push_back(service(cluster_.name, texts(world_.spec.match_labels), "None"));
    if (world_.has_config_map) items.push_back(config_map());
    for (const Tree* other : others_) items.push_back(*other);
    return kube::list_of(std::move(items));
  }

 private:
  [[nodiscard]] Tree labels(const Member& group) const {
    Tree labels = texts(world_.spec.match_labels);
    for (const auto& [key, value] : all_resource_labels(world_.spec, group))
      labels.set(key, text(value));
    return labels;
  }

  [[nodiscard]] Tree object(std::string_view kind, const std::string& name) const {
    return kube::object("v1", kind, name, cluster_.name_space);
  }

  void set_deletion(Tree& object, std::optional<Time> since, bool is_deleted) const {
    if (is_deleted && !since) since = world_.now;
    kube::put_time(*object.find("metadata"), "deletionTimestamp", since);
  }

  [[nodiscard]] Tree pod(const Member& group) const {
    const Pod& pod = *group.pod;
    const Tree* given = group.was_touched || group.pod_created || pod.is_assumed
                            ? nullptr
                            : lookup(given_, {"Pod", pod.name});
    Tree node = given != nullptr ? *given : new_pod(group);
    set_deletion(node, pod.terminating_since, group.pod_deleted || group.resources_deleted);
    if (given == nullptr) return node;
    set_sidecar(node, pod);
    if (has_copied_map(group)) annotate(node, kConfigHash, map_hash(group));
    return node;
  }

  /// Upgrades give running pods another image of the sidecar.
  void set_sidecar(Tree& node, const Pod& pod) const {
    if (pod.sidecar_version != to_string(world_.spec.version)) return;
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
    node.set("spec", pod_spec(group));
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
    return status;
  }

  [[nodiscard]] Tree claim(const Member& group) const {
    const Volume& volume = *group.volume;
    const Tree* given =
        volume.is_assumed ? nullptr : lookup(given_, {"PersistentVolumeClaim", volume.name});
    Tree node = given != nullptr ? *given : object("PersistentVolumeClaim", volume.name);
    if (given == nullptr) {
      map_at(node, "metadata").set("labels", labels(group));
      if (!volume.spec_hash.empty())
        annotate(node, std::string(kFront) + "last-applied-spec", volume.spec_hash);
      const std::string size = kube::format_bytes(volume.request_bytes);
      node.set("spec", Tree::map({{"resources", kube::requests({{"storage", text(size)}})}}));
      if (volume.capacity_bytes > 0)
        put(map_at(map_at(node, "status"), "capacity"), "storage",
            kube::format_bytes(volume.capacity_bytes));
    }
    if (!volume.metadata_differs) {
      for (const auto& [key, value] : world_.spec.of(group.process_class).volume.labels)
        map_at(map_at(node, "metadata"), "labels").set(key, text(value));
    }
    set_deletion(node, {}, group.resources_deleted || (volume.is_terminating && given == nullptr));
    return node;
  }

  [[nodiscard]] Tree service(const std::string& name, Tree labels, std::string_view ip) const {
    if (const Tree* given = lookup(given_, {"Service", name})) return *given;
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
    const Tree* given = lookup(given_, {"ConfigMap", name});
    Tree node = given != nullptr ? *given : object("ConfigMap", name);
    node.set("data", texts(map_data_));
    return node;
  }

  /// What the map holds: entries that are compared through the specs are as they were given.
  void read_map() {
    const Tree* given = lookup(given_, {"ConfigMap", config_map_name(cluster_.name)});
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
  }

  std::map<std::string, std::string> map_data_;
  bool map_is_current_ = false;
  std::map<std::pair<std::string, std::string>, const Tree*> given_;  ///< by kind and name
  std::vector<const Tree*> others_;  ///< given objects of kinds that the operator does not manage
  const World& world_;
  const Cluster& cluster_;
};

}  // namespace

doc::Tree objects_node(const Loaded& loaded, const World& world) {
  return Objects(loaded, world).list();
}

namespace {

Tree numbers(const std::vector<int>& list) {
  return doc::to_list(list, [](int number) { return Tree::integer(number); });
}

/// The first design spells conditions as its other words: missingPvc.
std::string designed_name(Condition condition) {
  std::string text(name(condition));
  if (const auto at = text.find("PVC"); at != std::string::npos) text.replace(at, 3, "Pvc");
  text.front() = static_cast<char>(text.front() - 'A' + 'a');
  return text;
}

Tree conditions_node(const Conditions& conditions, bool as_designed) {
  return doc::to_list(conditions.list(), [&](Condition condition) {
    return Tree::map({{as_designed ? "condition" : "type",
                       as_designed ? text(designed_name(condition)) : text(name(condition))},
                      {"timestamp", Tree::integer(conditions.since(condition))}});
  });
}

Tree group_node(const Member& group, bool with_id) {
  Tree node = Tree::map();
  if (with_id) node.set("processGroupID", text(group.id));
  node.set("processClass", text(name(group.process_class)));
  if (!group.addresses.empty()) node.set("addresses", doc::to_list(group.addresses, text));
  kube::put_time(node, "removalTimestamp", group.marked);
  kube::put_time(node, "exclusionTimestamp", group.excluded);
  if (group.exclusion_skipped) node.set("exclusionSkipped", Tree::boolean(true));
  if (group.conditions.any())
    node.set("processGroupConditions", conditions_node(group.conditions, !with_id));
  put(node, "faultDomain", group.fault_domain);
  return node;
}

Tree region_node(const Region& region) {
  Tree centers = Tree::list();
  for (const DataCenter& center : region.data_centers) {
    Tree node = Tree::map({{"id", text(center.id)}});
    if (center.priority != 0) node.set("priority", Tree::integer(center.priority));
    if (center.is_satellite) node.set("satellite", Tree::integer(1));
    centers.items().push_back(std::move(node));
  }
  Tree node = Tree::map({{"datacenters", std::move(centers)}});
  if (region.satellite_logs != 0) node.set("satellite_logs", Tree::integer(region.satellite_logs));
  put(node, "satellite_redundancy_mode", region.satellite_redundancy_mode);
  return node;
}

}  // namespace

Tree configuration_node(const DatabaseConfiguration& configuration) {
  Tree node = Tree::map({{"redundancy_mode", text(configuration.redundancy_mode)},
                         {"storage_engine", text(configuration.storage_engine)},
                         {"usable_regions", Tree::integer(configuration.usable_regions)}});
  if (!configuration.regions.empty())
    node.set("regions", doc::to_list(configuration.regions, region_node));
  for (const auto& [key, count] : kRoleCounts) {
    if (configuration.*count != 0) node.set(key, Tree::integer(configuration.*count));
  }
  for (const auto& [key, value] : configuration.knobs) {
    // The locality is a string even when it is "0". The other numeric settings are numbers.
    const auto number = key.ends_with("_locality") ? std::nullopt : whole_number(value);
    node.set(key, number ? Tree::integer(*number) : text(value));
  }
  return node;
}

Tree status_node(const World& world, bool as_map) {
  const ClusterStatus& status = world.status;
  Tree node = Tree::map();
  if (status.running_version.is_known())
    node.set("runningVersion", Tree::string(to_string(status.running_version)));
  node.set("configured", Tree::boolean(status.is_configured));
  put(node, "connectionString", status.connection_string);
  if (const auto& known = status.configuration ? status.configuration : world.db.configuration)
    node.set("databaseConfiguration", configuration_node(*known));
  Tree required = Tree::map();
  if (status.required.tls) required.set("tls", Tree::boolean(true));
  if (status.required.non_tls) required.set("nonTLS", Tree::boolean(true));
  node.set("requiredAddresses", std::move(required));
  node.set("storageServersPerDisk", numbers(status.storage_densities));
  node.set("logServersPerDisk", numbers(status.log_densities));
  const auto image_node = [](ImageType image) { return text(to_string(image)); };
  node.set("imageTypes", doc::to_list(status.image_types, image_node));
  Tree groups = as_map ? Tree::map() : Tree::list();
  for (const Member& group : world.groups) {
    if (as_map) {
      groups.set(group.id, group_node(group, false));
    } else {
      groups.items().push_back(group_node(group, true));
    }
  }
  node.set("processGroups", std::move(groups));
  return node;
}

Tree cluster_node(const World& world, const Tree& spec, bool as_map) {
  const Cluster& cluster = *world.snapshot;
  Tree object = kube::object(
      cluster.is_v1beta1 ? "apps.foundationdb.org/v1beta1" : "apps.foundationdb.org/v1beta2",
      "FoundationDBCluster", cluster.name, cluster.name_space);
  Tree& metadata = *object.find("metadata");
  if (cluster.generation != 0) metadata.set("generation", Tree::integer(cluster.generation));
  put(metadata, "uid", cluster.uid);
  object.set("spec", spec);
  object.set("status", status_node(world, as_map));
  return object;
}

}  // namespace ballast::fdb
