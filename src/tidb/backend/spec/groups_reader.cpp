// SPDX-License-Identifier: BSD-2-Clause

#include "../field_reader.hpp"
#include "../fields/fields.hpp"
#include "../fields/group_template.hpp"
#include "../manifests/manifests.hpp"
#include "ballast/core/words.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/backend/pd_config.hpp"
#include "set_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ballast::tidb {

namespace {

using doc::Tree;

constexpr std::size_t kLongestGroup = 40;
constexpr std::int64_t kMostWeight = 1'000'000;

class GroupsReader {
 public:
  GroupsReader(const Documents& side, const SpecOptions& options, Diagnostics& errors)
      : side_(side), options_(options), errors_(errors) {}

  ClusterSpec read() {
    spec_.form = Form::Groups;
    choose_cluster();
    for (const Tree& node : side_.objects) {
      const std::string kind = kind_of_object(node);
      const std::string name = object_name_of(node);
      if (kind == "Cluster") continue;
      if (!spec_.name.empty() && joined_cluster(node) != spec_.name) continue;
      const FieldReader object(&node, fmt::format("{}/{}", kind, name), errors_);
      if (const auto component = component_named(component_of_group(kind))) {
        group(*component, name, object);
        if (!row_of(*component).is_optional) continue;
      }
      spec_.other_components[fmt::format("{} {}", kind, name)] = canonical(object.value("spec"));
    }
    inherit_pd_port(spec_);
    spec_.shared_fields = std::make_shared<const Tree>(Tree::map(
        {{fmt::format("Cluster/{}.spec", spec_.name), value_at(or_null(cluster_), {"spec"})}}));
    return std::move(spec_);
  }

 private:
  void choose_cluster() {
    std::set<std::string> names;
    std::set<std::string_view> others;
    for (const Tree& object : side_.objects) {
      const bool is_cluster = kind_of_object(object) == "Cluster";
      const std::string name = is_cluster ? object_name_of(object) : joined_cluster(object);
      if (!name.empty() && (options_.object_name.empty() || name == options_.object_name))
        names.insert(name);
      else if (const Tree* other = object.at({"metadata", "name"}); is_cluster && other != nullptr)
        others.insert(other->text());
      if (is_cluster && names.contains(name)) {
        const MapReader spec = MapReader::lenient(object.find("spec"));
        cluster_ = &object;
        spec_.ns = namespace_of_object(object);
        spec_.tls = spec.child("tlsCluster").flag("enabled");
        spec_.no_constraints = spec.string("upgradePolicy") == "NoConstraints";
        spec_.paused = spec.flag("paused");
      }
    }
    if (spec_.ns.empty()) spec_.ns = options_.ns;
    const FieldReader first(&side_.objects.front(), "-", errors_);
    if (names.size() == 1) {
      spec_.name = *names.begin();
    } else if (!names.empty()) {
      first.reject("E010", "", "there are several clusters; select one with --name");
    } else if (options_.object_name.empty()) {
      first.missing("E010", {"spec", "cluster", "name"}, "the cluster name is unknown",
                    ": there is no Cluster and no spec.cluster.name");
    } else {
      first.reject(
          "E010", "",
          fmt::format(
              "no Cluster is named {}, and no group belongs to a cluster of that name{}",
              quoted(options_.object_name),
              did_you_mean(options_.object_name, std::vector(others.begin(), others.end()))));
    }
  }

  void group(Component c, const std::string& name, const FieldReader& object) {
    SetSpec set;
    set.component = c;
    set.name = name;
    set.path = object.path();
    set.statefulset = fmt::format("{}-{}", set.name, name_of(c));
    if (!has_valid_name(set, object)) return;
    const FieldReader spec = object.child("spec");
    const FieldReader pod = spec.child("template").child("spec");
    replicas(spec, set);
    image(spec, pod, set);
    resources(pod.child("resources"), set);
    set.group.emplace();
    volumes(spec, pod, set);
    config(pod, set);
    set.placement = group_placement(or_null(pod.node()), set);
    spread(spec, set);
    read_group_template(*spec.node(), or_null(cluster_), set);
    if (row_of(c).is_member()) set.bootstrapped = spec.flag("bootstrapped");
    if (row_of(c).surges)
      set.max_surge =
          std::clamp<std::int64_t>(spec.value("maxSurge").as_int().value_or(1), 1, 1000000);
    const Tree* ready = spec.find("minReadySeconds");
    spec_.min_ready_of(c) =
        ready == nullptr ? row_of(c).group_min_ready_s : ready->as_int().value_or(0);
    set.block = std::make_shared<const Tree>(or_null(spec.node()));
    spec_.given_of(c) = true;
    spec_.of(c).push_back(std::move(set));
  }

  bool has_valid_name(const SetSpec& set, const FieldReader& object) {
    const Tree& name = or_null(object.child("metadata").find("name"));
    if (set.name.empty()) {
      object.missing("E002", {"metadata", "name"}, "name is missing");
    } else if (!is_dns_label(set.name) || set.name.size() > kLongestGroup) {
      object.complain("E004", name, "", invalid_name(set.name, kLongestGroup));
    } else if (spec_.find(set.component, set.name) != nullptr) {
      object.complain("E001", name, "", name_in_use(set.name, set.path));
    } else {
      return true;
    }
    return false;
  }

  void replicas(const FieldReader& spec, SetSpec& set) {
    const Tree* node = spec.find("replicas");
    if (node == nullptr) return spec.missing("E008", {"replicas"}, "replicas is missing");
    const std::string found = node->as_string() ? quoted(node->text()) : node->text();
    set.replicas = replica_count(*node, spec.path_of("replicas"), found, errors_);
  }

  void image(const FieldReader& spec, const FieldReader& pod, SetSpec& set) {
    set.version = pod.string("version");
    if (set.version.empty() && spec.find("version") != nullptr) {
      set.version = spec.string("version");
      spec_.remarks.push_back(
          {"W-UNKNOWN-KEY", spec.path_of("version"),
           "version belongs in spec.template.spec; it was read from its old location"});
    }
    if (set.version.empty())
      spec.missing("E008", {"template", "spec", "version"}, "template.spec.version is missing");
    set.image = pod.string("image", default_image(set.component));
    const bool has_tag = image_tag(set.image).has_value();
    if (!has_tag) set.image += ":" + set.version;
    set.pod_template["version"] = set.version;
    const bool is_default =
        set.image == fmt::format("{}:{}", default_image(set.component), set.version);
    if (has_tag || !is_default) set.pod_template["image"] = set.image;
    set.shown["version"] = set.version;
    set.shown["image"] = set.image;
  }

  void resources(FieldReader amounts, SetSpec& set) {
    const Tree* node = amounts.node();
    if (node == nullptr) return;
    put_field(set.pod_template, "requests",
              canonical_quantities(*node, amounts.path(), "", errors_));
    flatten(*node, "requests", set.shown);
    amounts.cpu_and_memory(set.placement.cpu_milli, set.placement.memory_bytes);
  }

  void volumes(const FieldReader& spec, const FieldReader& pod, SetSpec& set) {
    for (const MapReader& volume : pod.children("volumes")) {
      const std::string name = volume.string("name");
      const std::string path = pod.path_of(fmt::format("volumes[{}].storage", name));
      const auto bytes = quantity_units(volume.find("storage"), path, errors_);
      set.claim_templates.push_back(name);
      if (bytes) set.group->volume_bytes[name] = *bytes;
      if (name == "data") {
        set.storage_bytes = bytes;
        set.storage_class = volume.string("storageClassName");
      } else {
        set.volumes[name] = canonical(*volume.node());
      }
    }
    const ComponentRow& row = row_of(set.component);
    if (row.is_optional || row.data_volume.empty() || set.storage_bytes) return;
    const std::string message = "template.spec.volumes[data] is missing";
    if (const Tree* list = pod.find("volumes")) {
      FieldReader(list, spec.path(), errors_).missing("E008", {"data"}, message);
    } else {
      spec.missing("E008", {"template", "spec", "volumes"}, message);
    }
  }

  void config(const FieldReader& pod, SetSpec& set) {
    const Tree& config = pod.value("config");
    if (!config.text().empty()) {
      set.config["config"] = canonical(config);
      flatten(config, "config", set.shown);
    }
    set.config_rollout = pod.child("updateStrategy").string("config") != "HotReload";
    if (!row_of(set.component).is_member()) return;
    const Replication replication = read_replication(config);
    if (replication.max_replicas) spec_.max_replicas = replication.max_replicas;
    if (!replication.location_labels.empty()) spec_.location_labels = replication.location_labels;
  }

  static void spread(const FieldReader& spec, SetSpec& set) {
    for (const MapReader& policy : spec.children("schedulePolicies")) {
      for (const MapReader& topology : policy.child("evenlySpread").children("topologies")) {
        const Tree* weight = topology.find("weight");
        const auto number = weight == nullptr ? std::optional<std::int64_t>(1) : weight->as_int();
        if (weight != nullptr && (!number || *number < 1 || *number > kMostWeight)) {
          spec.complain("E007", *weight, "schedulePolicies",
                        fmt::format("weight must be a whole number from 1 to {}, found {}",
                                    kMostWeight, weight->text()));
          continue;
        }
        if (auto labels = kube::read_texts(topology.find("topology")); !labels.empty())
          set.spread.push_back({std::move(labels), *number});
      }
    }
  }

  const Documents& side_;
  const SpecOptions& options_;
  Diagnostics& errors_;
  ClusterSpec spec_;
  const Tree* cluster_ = nullptr;
};

}  // namespace

ClusterSpec read_groups(const Documents& side, const SpecOptions& options, Diagnostics& errors) {
  return GroupsReader(side, options, errors).read();
}

}  // namespace ballast::tidb
