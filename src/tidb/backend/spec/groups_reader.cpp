// SPDX-License-Identifier: BSD-2-Clause

#include "../field_reader.hpp"
#include "../fields/fields.hpp"
#include "../fields/group_template.hpp"
#include "../manifests/manifests.hpp"
#include "ballast/core/words.hpp"
#include "ballast/operators/input/missing.hpp"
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
    for (const Tree& object : side_.objects) {
      const std::string kind = text_of(object.find("kind"));
      if (kind == "Cluster") continue;
      if (!spec_.name.empty() && joined_cluster(object) != spec_.name) continue;
      if (const auto component = component_named(component_of_group(kind))) {
        group(*component, kind, object);
        if (!row_of(*component).is_optional) continue;
      }
      spec_.other_components[fmt::format("{} {}", kind, text_of(object.at({"metadata", "name"})))] =
          canonical(*object.find("spec"));
    }
    inherit_pd_port(spec_);
    return std::move(spec_);
  }

 private:
  void choose_cluster() {
    std::set<std::string> names;
    std::set<std::string_view> others;
    for (const Tree& object : side_.objects) {
      const bool is_cluster = text_of(object.find("kind")) == "Cluster";
      const std::string name = is_cluster ? object_name_of(object) : joined_cluster(object);
      if (!name.empty() && (options_.object_name.empty() || name == options_.object_name))
        names.insert(name);
      else if (const Tree* other = object.at({"metadata", "name"}); is_cluster && other != nullptr)
        others.insert(other->text());
      if (is_cluster && !name.empty() && names.contains(name)) {
        spec_.ns = text_of(object.at({"metadata", "namespace"}));
        cluster_ = &object;
        spec_.tls = is_true(object.at({"spec", "tlsCluster", "enabled"}));
        spec_.no_constraints = text_of(object.at({"spec", "upgradePolicy"})) == "NoConstraints";
        spec_.paused = is_true(object.at({"spec", "paused"}));
      }
    }
    if (spec_.ns.empty()) spec_.ns = options_.ns;
    if (names.size() == 1) {
      spec_.name = *names.begin();
    } else if (names.empty() && options_.object_name.empty()) {
      operators::add_missing_at(errors_,
                                {"E010", "-", "the cluster name is unknown",
                                 ": there is no Cluster and no spec.cluster.name"},
                                side_.objects.front(), {"spec", "cluster", "name"});
    } else {
      errors_.add(
          "E010", "-",
          !names.empty()
              ? "there are several clusters; select one with --name"
              : fmt::format(
                    "no Cluster is named {}, and no group belongs to a cluster of that name{}",
                    quoted(options_.object_name),
                    did_you_mean(options_.object_name, std::vector(others.begin(), others.end()))),
          side_.objects.front().place());
    }
  }

  void group(Component c, const std::string& kind, const Tree& object) {
    SetSpec set;
    set.component = c;
    set.name = object_name_of(object);
    set.path = fmt::format("{}/{}", kind, set.name);
    set.statefulset = fmt::format("{}-{}", set.name, name_of(c));
    if (!has_valid_name(set, object)) return;
    const Tree& spec = *object.find("spec");
    const Tree& pod = value_at(spec, {"template", "spec"});
    replicas(spec, set);
    image(spec, set);
    resources(pod, set);
    set.group.emplace();
    volumes(spec, set);
    config(pod, set);
    set.placement = group_placement(pod, set);
    spread(spec, set);
    read_group_template(spec, or_null(cluster_), set);
    if (row_of(c).is_member()) set.bootstrapped = is_true(spec.find("bootstrapped"));
    if (row_of(c).surges)
      set.max_surge =
          std::clamp<std::int64_t>(value_at(spec, {"maxSurge"}).as_int().value_or(1), 1, 1000000);
    const Tree* ready = spec.find("minReadySeconds");
    spec_.min_ready_of(c) =
        ready == nullptr ? row_of(c).group_min_ready_s : ready->as_int().value_or(0);
    spec_.given_of(c) = true;
    spec_.of(c).push_back(std::move(set));
  }

  bool has_valid_name(const SetSpec& set, const Tree& object) {
    const Place place = value_at(object, {"metadata", "name"}).place();
    if (set.name.empty()) {
      operators::add_missing_at(errors_, {"E002", set.path, "name is missing", ""}, object,
                                {"metadata", "name"});
    } else if (!is_dns_label(set.name) || set.name.size() > kLongestGroup) {
      errors_.add("E004", set.path, invalid_name(set.name, kLongestGroup), place);
    } else if (spec_.find(set.component, set.name) != nullptr) {
      errors_.add("E001", set.path, name_in_use(set.name, set.path), place);
    } else {
      return true;
    }
    return false;
  }

  void replicas(const Tree& spec, SetSpec& set) {
    const Tree* node = spec.find("replicas");
    if (node == nullptr)
      return operators::add_missing(
          errors_, {"E008", set.path + ".spec", "replicas is missing", ""}, spec, "replicas");
    const std::string found = node->as_string() ? quoted(node->text()) : node->text();
    set.replicas = replica_count(*node, set.path + ".spec.replicas", found, errors_);
  }

  void image(const Tree& spec, SetSpec& set) {
    set.version = text_at(spec, {"template", "spec", "version"});
    if (const Tree* old = spec.find("version"); old != nullptr && set.version.empty()) {
      set.version = text_of(old);
      spec_.remarks.push_back(
          {"W-UNKNOWN-KEY", set.path + ".spec.version",
           "version belongs in spec.template.spec; it was read from its old location"});
    }
    if (set.version.empty()) {
      operators::add_missing_at(
          errors_, {"E008", set.path + ".spec", "template.spec.version is missing", ""}, spec,
          {"template", "spec", "version"});
    }
    set.image = text_at(spec, {"template", "spec", "image"});
    if (set.image.empty()) set.image = default_image(set.component);
    const bool has_tag = image_tag(set.image).has_value();
    if (!has_tag) set.image += ":" + set.version;
    set.pod_template["version"] = set.version;
    const bool is_default =
        set.image == fmt::format("{}:{}", default_image(set.component), set.version);
    if (has_tag || !is_default) set.pod_template["image"] = set.image;
    set.shown["version"] = set.version;
    set.shown["image"] = set.image;
  }

  void resources(const Tree& pod, SetSpec& set) {
    const Tree* resources = pod.find("resources");
    if (resources == nullptr) return;
    const std::string path = set.path + ".spec.template.spec.resources";
    put_field(set.pod_template, "requests", canonical_quantities(*resources, path, "", errors_));
    flatten(*resources, "requests", set.shown);
    FieldReader(resources, path, errors_)
        .cpu_and_memory(set.placement.cpu_milli, set.placement.memory_bytes);
  }

  void volumes(const Tree& spec, SetSpec& set) {
    const Tree* volumes = spec.at({"template", "spec", "volumes"});
    for (const Tree& volume : items_of(volumes)) {
      const std::string name = text_of(volume.find("name"));
      const std::string path =
          fmt::format("{}.spec.template.spec.volumes[{}].storage", set.path, name);
      const auto bytes = quantity_units(volume.find("storage"), path, errors_);
      set.claim_templates.push_back(name);
      if (bytes) set.group->volume_bytes[name] = *bytes;
      if (name == "data") {
        set.storage_bytes = bytes;
        set.storage_class = text_of(volume.find("storageClassName"));
      } else {
        set.volumes[name] = canonical(volume);
      }
    }
    const ComponentRow& row = row_of(set.component);
    if (!row.is_optional && !row.data_volume.empty() && !set.storage_bytes) {
      operators::Missing missing{"E008", set.path + ".spec",
                                 "template.spec.volumes[data] is missing", ""};
      if (volumes == nullptr) {
        operators::add_missing_at(errors_, std::move(missing), spec,
                                  {"template", "spec", "volumes"});
      } else {
        operators::add_missing(errors_, std::move(missing), *volumes, "data");
      }
    }
  }

  void config(const Tree& pod, SetSpec& set) {
    const Tree& config = value_at(pod, {"config"});
    if (!config.text().empty()) {
      set.config["config"] = canonical(config);
      flatten(config, "config", set.shown);
    }
    set.config_rollout = text_at(pod, {"updateStrategy", "config"}) != "HotReload";
    if (!row_of(set.component).is_member()) return;
    const Replication replication = read_replication(config);
    if (replication.max_replicas) spec_.max_replicas = replication.max_replicas;
    if (!replication.location_labels.empty()) spec_.location_labels = replication.location_labels;
  }

  void spread(const Tree& spec, SetSpec& set) {
    for (const Tree& policy : items_of(spec.find("schedulePolicies"))) {
      for (const Tree& topology : items_of(policy.at({"evenlySpread", "topologies"}))) {
        const Tree* weight = topology.find("weight");
        const auto number = weight == nullptr ? std::optional<std::int64_t>(1) : weight->as_int();
        if (weight != nullptr && (!number || *number < 1 || *number > kMostWeight)) {
          errors_.add("E007", set.path + ".spec.schedulePolicies",
                      fmt::format("weight must be a whole number from 1 to {}, found {}",
                                  kMostWeight, weight->text()),
                      weight->place());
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
