// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/backend/spec_reader.hpp"

#include "../field_reader.hpp"
#include "../fields/fields.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/backend/keys.hpp"
#include "ballast/tidb/backend/pd_config.hpp"
#include "ballast/tidb/model/live.hpp"
#include "set_reader.hpp"

#include <fmt/format.h>

#include <map>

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

}  // namespace ballast::tidb
