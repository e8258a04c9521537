// SPDX-License-Identifier: BSD-2-Clause
// The desired state from the custom resources.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "kube/object.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

class SpecReader {
 public:
  SpecReader(const Documents& side, const SpecOptions& options, Diagnostics& errors)
      : side_(side), options_(options), errors_(errors) {}

  ClusterSpec read() {
    const RawCluster raw = resolve_sets(side_, options_, errors_, spec_.remarks);
    spec_.form = raw.form;
    spec_.name = raw.name;
    spec_.ns = raw.ns;
    spec_.given = raw.given;
    if (raw.root == nullptr) return std::move(spec_);
    for (const RawSet& set : raw.sets) read_one(raw, set);
    const FieldReader root(raw.root, "spec", errors_);
    cluster_keys(root);
    if (raw.object != nullptr) annotations({raw.object, "", errors_});
    replication(root);
    same_names();
    shared_fields(raw);
    return std::move(spec_);
  }

 private:
  bool values() const { return side_.kind == Documents::Kind::Values; }

  void shared_fields(const RawCluster& raw) {
    Tree all = Tree::map();
    const auto add = [&](const std::string& path, const Tree& spec) {
      const auto is_shared = [&](const Tree::Entry& entry) {
        const bool has_sets =
            row_at_key(entry.first) != nullptr && (!values() || !is_other_component(entry.first));
        return !has_sets && !is_listed("pds tidbs tikvs", entry.first);
      };
      all.set(path, Tree::map(filtered(spec.entries(), is_shared)));
    };
    add(values() ? "" : "spec", *raw.root);
    for (const RawSet& set : raw.sets) {
      if (set.root != nullptr) add(set.name + ".spec", *set.root);
    }
    spec_.shared_fields = std::make_shared<const Tree>(std::move(all));
  }

  void read_one(const RawCluster& raw, const RawSet& set) {
    SetSpec read = read_set(raw, set, options_.style, errors_, spec_.remarks);
    const Tree& root = set.root != nullptr ? *set.root : *raw.root;
    read.may_replace_volumes = options_.replaces_volumes || is_true(root.find("enablePVCReplace"));
    if (set.inherits_replicas) {
      spec_.remarks.push_back(
          {"A-INHERITED-REPLICAS", fmt::format("{}/{}", name_of(set.component), set.name),
           fmt::format("{} has no replicas of its own and inherits {}", set.path, read.replicas)});
    }
    spec_.given_of(set.component) = true;
    spec_.of(set.component).push_back(std::move(read));
  }

  void cluster_keys(const FieldReader& root) {
    for (const auto& [key, value] : root.node()->entries()) {
      if (is_other_component(key)) {
        put_field(spec_.other_components, key, canonical(value));
      } else if (!is_cluster_key(key, values())) {
        unknown(key, value);
      }
    }
    put_field(spec_.services, "services", canonical(root.value("services")));
    spec_.reclaim_policy = root.string("pvReclaimPolicy", "Retain");
    spec_.paused = root.flag("paused");
    spec_.tls = root.child("tlsCluster").flag("enabled") || root.flag("enableTLSCluster");
    spec_.across_k8s = root.flag("acrossK8s");
    spec_.cluster_domain = host_name(root, "clusterDomain");
    spec_.joins = host_name(root.child("cluster"), "name");
    spec_.joins_ns = host_name(root.child("cluster"), "namespace");
    spec_.is_part =
        !spec_.joins.empty() || spec_.across_k8s || !root.value("pdAddresses").items().empty();
    spec_.reclaim_claims = root.flag("enablePVReclaim");
    spec_.replace_volumes = root.flag("enablePVCReplace");
    const auto has_replicas = [&](std::string_view name) {
      return root.child(name).value("replicas").as_int() > 0;
    };
    spec_.others_running = {
        has_replicas("tiflash"), has_replicas("ticdc"),
        has_replicas("pump") || root.child("binlog").child("pump").flag("create")};
    for (const std::string_view name : {"tiflash", "ticdc", "pump"}) {
      if (values() || !root.value(name).is_map()) continue;
      const FieldReader own = root.child(name);
      const FieldReader& holder = own.find("suspendAction") != nullptr ? own : root;
      if (holder.child("suspendAction").flag("suspendStatefulSet"))
        spec_.suspended_others.emplace_back(name);
    }
  }

  /// These names end up in printed commands, so they must not contain anything else.
  static std::string host_name(const FieldReader& fields, std::string_view key) {
    std::string name = fields.string(key);
    if (name.empty() || kube::is_object_name(name)) return name;
    fields.reject("E010", key, fmt::format("{} is not a valid DNS name", quoted(name)));
    return {};
  }

  void unknown(const std::string& key, const Tree& value) {
    const auto near = nearest_cluster_key(key, values());
    spec_.remarks.push_back(
        {"W-UNKNOWN-KEY", values() ? key : "spec." + key,
         fmt::format("{}: unknown key {}{}", to_string(value.place()), quoted(key),
                     near ? fmt::format(", did you mean \"{}\"?", *near) : "")});
  }

  void annotations(const FieldReader& object) {
    const FieldReader node = object.child("metadata").child("annotations");
    const auto all = kube::read_texts(node.node());
    const auto on = [&](const std::string& key) { return lookup(all, key) == "true"; };
    spec_.force_upgrade = on("tidb.pingcap.com/force-upgrade");
    spec_.check_pd_quorum = on("tidb.pingcap.com/pd-check-quorum-before-upgrade");
    spec_.check_stores_up = on("tidb.pingcap.com/tikv-check-all-stores-up-before-upgrade");
    spec_.awaits_restore = object.child("spec").flag("recoveryMode") &&
                           !all.contains("tidb.pingcap.com/tikv-volumes-ready");
    spec_.auto_recovery = on("app.kubernetes.io/auto-failure-recovery");
    spec_.topology_key = lookup(all, "pingcap.com/ha-topology-key", spec_.topology_key);
    for (const Component c : kAllComponents) {
      const std::string_view seconds = row_of(c).min_ready_annotation;
      if (const Tree* value = seconds.empty() ? nullptr : node.find(seconds))
        spec_.min_ready_of(c) = static_cast<std::int64_t>(id_of(value).value_or(0) & 0xffffffff);
      const std::string slots = fmt::format("{}.tidb.pingcap.com/delete-slots", name_of(c));
      if (const Tree* value = node.find(slots)) delete_slots(c, slots, *value);
    }
  }

  void delete_slots(Component c, const std::string& key, const Tree& value) {
    const std::string path = fmt::format("metadata.annotations[{}]", key);
    const auto slots = read_slots(value);
    if (!slots)
      return errors_.add("E018", path, "delete-slots is not a list of whole numbers",
                         value.place());
    spec_.slots_given = spec_.slots_given || !slots->empty();
    if (!options_.advanced_statefulset) return;
    for (SetSpec& set : spec_.of(c)) {
      if (set.name == kDefaultSet) set.slots = *slots;
    }
  }

  void replication(const FieldReader& root) {
    const Tree* config = root.child("pd").find("config");
    for (const MapReader& item : root.children("pd")) {
      if (config == nullptr) config = item.find("config");
    }
    const Replication read = read_replication(or_null(config));
    spec_.max_replicas = read.max_replicas;
    spec_.location_labels = read.location_labels;
  }

  /// Two objects of one kind with one name cannot exist; every set makes a StatefulSet, and TiDB
  /// sets a Service.
  void same_names() {
    std::map<std::string, std::string> statefulsets;
    std::map<std::string, std::string> config_maps;
    for (const SetSpec& set : all_sets(spec_)) {
      claim(statefulsets, set, set.statefulset, "StatefulSets");
      if (set.config_map != set.statefulset) claim(config_maps, set, set.config_map, "ConfigMaps");
    }
  }

  void claim(std::map<std::string, std::string>& taken, const SetSpec& set, const std::string& name,
             std::string_view kind) {
    const auto [other, is_new] = taken.emplace(name, set.path);
    if (!is_new) {
      errors_.add("E016", set.path,
                  fmt::format("two objects would be named {} (the {} of this set and that of {})",
                              name, kind, other->second));
    }
  }

  const Documents& side_;
  const SpecOptions& options_;
  Diagnostics& errors_;
  ClusterSpec spec_;
};

}  // namespace

ClusterSpec read_spec(const Documents& side, const SpecOptions& options, Diagnostics& errors) {
  if (side.kind == Documents::Kind::Groups) return read_groups(side, options, errors);
  return SpecReader(side, options, errors).read();
}

namespace {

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
    const std::string found = node->as_string() ? quoted_value(node->text()) : node->text();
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

namespace {

std::string_view without_quotes(std::string_view text) { return trimmed(text, " \t\r\"'"); }

std::vector<std::string> labels_in(std::string_view text) {
  text = without_quotes(text);
  if (text.starts_with('[')) text.remove_prefix(1);
  if (text.ends_with(']')) text.remove_suffix(1);
  std::vector<std::string> result;
  for (const std::string_view part : split(text, ',')) {
    if (const std::string_view label = without_quotes(part); !label.empty())
      result.emplace_back(label);
  }
  return result;
}

void read_line(std::string_view line, Replication& result) {
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos) return;
  const std::string_view key = without_quotes(line.substr(0, equals));
  std::string_view value = line.substr(equals + 1);
  value = value.substr(0, value.find('#'));
  if (key == "max-replicas" || key == "replication.max-replicas")
    result.max_replicas = parse_number<std::int64_t>(without_quotes(value));
  if (key == "location-labels" || key == "replication.location-labels") {
    result.location_labels = labels_in(value);
  }
}

}  // namespace

std::vector<std::string> label_list(const Tree& node) {
  if (!node.is_list()) return labels_in(node.text());
  return mapped(node.items(), &Tree::text);
}

Replication read_replication(const Tree& config) {
  Replication result;
  if (config.is_map()) {
    const Tree* section = config.find("replication");
    const Tree& inner = section == nullptr ? config : *section;
    if (const Tree* number = inner.find("max-replicas")) result.max_replicas = number->as_int();
    if (const Tree* labels = inner.find("location-labels"))
      result.location_labels = label_list(*labels);
    return result;
  }
  for (const std::string_view line : split(config.text(), '\n')) read_line(line, result);
  if (result.max_replicas && *result.max_replicas < 1) result.max_replicas.reset();
  return result;
}

std::optional<std::vector<std::int64_t>> read_slots(const Tree& value) {
  std::vector<std::int64_t> slots;
  if (value.is_list()) {
    for (const Tree& item : value.items()) {
      const auto slot = item.as_int();
      if (!slot || *slot < 0) return std::nullopt;
      slots.push_back(*slot);
    }
  } else {
    std::string_view text = without_quotes(value.text());
    if (!text.starts_with('[') || !text.ends_with(']')) return std::nullopt;
    text = without_quotes(text.substr(1, text.size() - 2));
    for (const std::string_view part : split(text, ',')) {
      const auto slot = parse_number<std::int64_t>(without_quotes(part));
      if (!slot || *slot < 0 || part.find('"') != std::string_view::npos) return std::nullopt;
      slots.push_back(*slot);
    }
  }
  std::ranges::sort(slots);
  slots.erase(std::unique(slots.begin(), slots.end()), slots.end());
  return slots;
}

}  // namespace ballast::tidb
