// SPDX-License-Identifier: BSD-2-Clause
// The edits of TidbClusters and values files that have no steps.
#include <fmt/format.h>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/object.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/edits.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/volumes.hpp"

namespace ballast::tidb {

namespace {

using doc::Tree;

/// The operator merges labels and annotations into the Deployment of the discovery service.
void discovery_edits(const Tree& before, const Tree& after, const std::string& path,
                     EditList& edits) {
  if (after.find("pd") == nullptr && !is_true(after.find("acrossK8s"))) return;
  const auto template_of = [](const Tree& spec) {
    return pod_inputs("discovery", value_at(spec, {"discovery"}), spec).pod_template;
  };
  const Tree running = template_of(before);
  Tree desired = template_of(after);
  for (const char* kind : {"annotations", "labels"}) {
    for (const auto& [key, value] : entries_of(running.find(kind))) {
      if (desired.at({kind, key}) != nullptr) continue;
      edits.ignored(fmt::format("{}.{}", path, kind),
                    "the operator removes no label or annotation from the discovery pod");
      if (!value_at(desired, {kind}).is_map()) desired.set(kind, Tree::map());
      desired.find(kind)->set(key, value);
    }
  }
  if (canonical(running) != canonical(desired))
    edits.add(Edit::Kind::InPlace, "N-IN-PLACE", path,
              "the discovery pod is replaced, which does not affect the database");
}

bool is_modelled_annotation(std::string_view key) {
  return key.ends_with("/delete-slots") || key.ends_with("-min-ready-seconds") ||
         is_listed(
             "pingcap.com/ha-topology-key tidb.pingcap.com/force-upgrade "
             "tidb.pingcap.com/pd-check-quorum-before-upgrade "
             "tidb.pingcap.com/tikv-check-all-stores-up-before-upgrade",
             key);
}

class ClusterEdits {
 public:
  ClusterEdits(const Documents& current, const Documents& desired, const SpecOptions& options,
               const Live& live)
      : current_(current), desired_(desired), live_(live), options_(options) {
    Diagnostics reported_earlier;
    std::vector<Remark> remarks;
    before_ = resolve_sets(current, options, reported_earlier, remarks);
    after_ = resolve_sets(desired, options, reported_earlier, remarks);
  }

  std::vector<Edit> find() {
    if (before_.root == nullptr || after_.root == nullptr) return {};
    for (const RawSet& set : after_.sets) {
      const RawSet* old = find_set(before_, set);
      if (old != nullptr && set.component == Component::Pd)
        edits_.compare_pd_config(old->element, set.element, set.path);
    }
    if (current_.kind != desired_.kind || desired_.kind == Documents::Kind::Values) {
      values_file();
      return edits_.take();
    }
    for (const Tree& object : desired_.objects) tidb_cluster(object);
    for (const Tree& object : current_.objects) {
      if (counterpart(desired_, object) == nullptr) deleted(object);
    }
    for (const RawSet& set : after_.sets) {
      if (const RawSet* old = find_set(before_, set)) {
        component(*old, set);
      } else {
        edits_.compare_config(name_of(set.component), false, {}, set.element, path_of(set));
      }
    }
    return edits_.take();
  }

 private:
  static const RawSet* find_set(const RawCluster& side, const RawSet& like) {
    return find_where(side.sets, [&](const RawSet& set) {
      return set.component == like.component && set.name == like.name;
    });
  }

  static std::string path_of(const RawSet& set) {
    return set.root == nullptr ? set.path : set.name + "." + set.path;
  }

  /// A values file can only be compared with an object in the keys that both have.
  void values_file() {
    constexpr std::string_view kModelled =
        "clusterName enableConfigMapRollout extraLabels haTopologyKey pd schedulerName services "
        "tidb tikv timezone";
    const bool is_mixed = current_.kind != desired_.kind;
    for (const std::string& key : changed_keys(*before_.root, *after_.root)) {
      if (is_listed(kModelled, key) || (is_mixed && !is_other_component(key))) continue;
      if (const Field* field = find_field(Scope::TidbCluster, key);
          field != nullptr && field->effect == Effect::InPlace) {
        edits_.in_place(key, field->note);
      } else if (is_cluster_key(key, true)) {
        edits_.unplanned(key, "htidb does not simulate this part of the chart");
      } else {
        edits_.unknown(key);
      }
    }
    if (is_mixed) return;
    for (const RawSet& set : after_.sets) {
      const RawSet* old = find_set(before_, set);
      if (old == nullptr) continue;
      for (const std::string& key : changed_keys(old->element, set.element)) {
        if (!is_component_key(key, true, set.component)) edits_.unknown(set.path + "." + key);
      }
    }
  }

  /// Paths in a heterogeneous part start with its name, as they do for --set.
  std::string prefix_of(const Tree& object) const {
    return &object == after_.object ? "" : object_name_of(object) + ".";
  }

  static bool has_tls(const Tree& spec) { return is_true(spec.at({"tlsCluster", "enabled"})); }

  void joined(const Tree& object) {
    if (has_tls(value_at(object, {"spec"})) == has_tls(*after_.root)) return;
    const std::string path = prefix_of(object) + "spec.tlsCluster";
    edits_
        .add(Edit::Kind::Unsafe, "U-TLS-MISMATCH", path,
             fmt::format(
                 "{} differs from that of the cluster that it joins, so its pods cannot reach PD",
                 path))
        .workaround = fmt::format("set {}.enabled to {}", path, has_tls(*after_.root));
  }

  /// A switch of TLS is pending until it has reached the first StatefulSet.
  Tree with_running_tls(Tree spec, std::string_view set) const {
    for (const Component c : {Component::Pd, Component::Tikv, Component::Tidb}) {
      const LiveSet* live = live_.find(c, set);
      if (live == nullptr || !live->seen) continue;
      if (const bool runs = live->spec.pod_template.contains("tlsCluster"); runs != has_tls(spec))
        doc::map_at(spec, "tlsCluster").set("enabled", Tree::boolean(runs));
      break;
    }
    return spec;
  }

  void tidb_cluster(const Tree& object) {
    const Tree* known = counterpart(current_, object);
    if (known == nullptr) return joined(object);
    const Tree& before = value_at(*known, {"spec"});
    const Tree& after = value_at(object, {"spec"});
    const std::string path = prefix_of(object) + "spec";
    const std::string set =
        &object == after_.object ? std::string(kDefaultSet) : object_name_of(object);
    edits_.compare(Scope::TidbCluster, "", with_running_tls(before, set), after, path);
    edits_.compare(Scope::Component, "discovery", value_at(before, {"discovery"}),
                   value_at(after, {"discovery"}), path + ".discovery");
    discovery_edits(before, after, path + ".discovery", edits_);
    const auto differs = [&](std::initializer_list<std::string_view> keys) {
      return canonical(value_at(before, keys)) != canonical(value_at(after, keys));
    };
    if (differs({"pdAddresses"}))
      edits_.in_place(path + ".pdAddresses", "new PD pods join the cluster at these addresses");
    if (is_true(before.find("preferIPv6")) != is_true(after.find("preferIPv6")))
      edits_.in_place(path + ".preferIPv6", "the operator sets the IP family of every Service");
    if (object.at({"metadata", "annotations",
                   "tidb.tidb.pingcap.com/skip-tls-when-connect-tidb"}) != nullptr &&
        (differs({"tidb", "tlsClient"}) || differs({"tiproxy", "sslEnableTiDB"}))) {
      edits_.unplanned(path + ".tidb.tlsClient",
                       "the annotation skip-tls-when-connect-tidb changes which pods restart");
    }
    if (is_true(before.find("paused")) && !is_true(after.find("paused"))) {
      edits_.add(Edit::Kind::Unplanned, "W-PENDING-EDITS", path + ".paused",
                 "resuming also rolls out the edits made during the pause, and the plan may lack "
                 "their steps. Give the spec from before the pause as --current");
    }
    metadata(*known, object);
    for (const Component c : kAllComponents) delete_slots(c, *known, object);
  }

  /// Keys that only the current side has are skipped, because controllers add their own.
  void metadata(const Tree& known, const Tree& object) {
    const Tree& before = value_at(known, {"metadata"});
    const std::string path = prefix_of(object) + "metadata";
    edits_.compare_metadata(before, value_at(object, {"metadata"}), path);
    for (const auto& [key, value] : value_at(object, {"metadata", "annotations"}).entries()) {
      if (key.find("pingcap.com/") != std::string::npos && !is_modelled_annotation(key) &&
          text_at(before, {"annotations", key}) != value.text())
        edits_.unknown(fmt::format("{}.annotations[{}]", path, key));
    }
    constexpr std::string_view kInstance = "app.kubernetes.io/instance";
    const auto instance_of = [&](const Tree& one) {
      const std::string label = text_at(one, {"metadata", "labels", kInstance});
      return label.empty() ? object_name_of(one) : label;
    };
    // kubectl removes a label from a live object only if it has applied that label.
    const bool is_kept = object.at({"metadata", "labels", kInstance}) == nullptr &&
                         known.find("status") != nullptr &&
                         before.at({"annotations", kube::kLastApplied}) == nullptr;
    if (is_kept || instance_of(known) == instance_of(object)) return;
    edits_.add(Edit::Kind::Unsafe, "U-INSTANCE-LABEL",
               fmt::format("{}.labels[{}]", path, kInstance),
               fmt::format("the instance changes from {1} to {0}, but the selector of a "
                           "StatefulSet is immutable, so every later reconcile fails",
                           instance_of(object), instance_of(known)));
  }

  /// The operator's scaler reads the annotation even without the feature.
  void delete_slots(Component c, const Tree& known, const Tree& object) {
    const std::string key = fmt::format("{}.tidb.pingcap.com/delete-slots", name_of(c));
    const std::string path = fmt::format("{}metadata.annotations[{}]", prefix_of(object), key);
    const auto slots = read_slots(value_at(object, {"metadata", "annotations", key}));
    const auto replicas = [&](const Tree& one) {
      return value_at(one, {"spec", name_of(c), "replicas"}).as_int().value_or(0);
    };
    if (!slots || slots->empty() || slots->front() >= std::max(replicas(known), replicas(object)))
      return;
    if (options_.advanced_statefulset) {
      if (&object != after_.object) edits_.unknown(path);
      return;
    }
    // The slots matter only when they change, or when the component scales.
    if (replicas(known) == replicas(object) &&
        slots == read_slots(value_at(known, {"metadata", "annotations", key})))
      return;
    Edit& edit = edits_.add(
        Edit::Kind::Unsafe, "U-DELETE-SLOTS", path,
        fmt::format("without AdvancedStatefulSet, the operator treats ordinal {} as deleted, but "
                    "Kubernetes keeps it, so the wrong pod can be drained or deleted",
                    slots->front()));
    edit.workaround = "remove the annotation, or pass --features if the operator has the feature";
  }

  /// A TidbCluster has no finalizer, so Kubernetes deletes all its pods as soon as it is deleted.
  void deleted(const Tree& object) {
    const std::string name = object_name_of(object);
    std::vector<std::string> pods;
    std::vector<std::string> assignments;
    auto rows = kComponentTable;
    std::ranges::sort(rows, {}, &ComponentRow::component);
    for (const ComponentRow& row : rows) {
      if (row.data_volume.empty()) continue;
      const std::string_view key = row.name;
      const LiveSet* set = live_.find(row.component, name);
      const std::int64_t running =
          set != nullptr ? set->replicas
                         : value_at(object, {"spec", key, "replicas"}).as_int().value_or(0);
      if (running == 0) continue;
      pods.push_back(fmt::format("{} {}", running, key));
      assignments.push_back(fmt::format("{}.{}.replicas=0", name, key));
    }
    if (pods.empty()) return;
    Edit& edit = edits_.add(
        Edit::Kind::Unsafe, "U-DELETE-WITH-DATA", name,
        fmt::format("TidbCluster {} is missing from the desired state. Deleting it removes its "
                    "pods ({}) at once, without moving their data, so Regions or PD can lose "
                    "their majority",
                    name, join(pods, ", ")));
    edit.workaround = fmt::format(
        "keep {} in the desired state and scale it to 0, wait until its pods are gone, and only "
        "then delete it",
        name);
    edit.set = std::move(assignments);
  }

  /// An empty `config` differs from none; see SetSpec::manages_config.
  void absent_config(const RawSet& old, const RawSet& set, const std::string& path) {
    const LiveSet* live = live_.find(set.component, set.name);
    if (live == nullptr || !value_at(set.element, {"config"}).is_null()) return;
    const std::string where = path + ".config";
    if (value_at(old.element, {"config"}).is_null()) {
      const auto inputs = [](const RawCluster& side, const RawSet& one) {
        return pod_inputs(name_of(one.component), one.element, root_of(side, one)).config;
      };
      for (const std::string& key : changed_keys(inputs(before_, old), inputs(after_, set)))
        edits_.ignored(fmt::format("{}.{}", path, key),
                       "without a config, the operator does not write the ConfigMap");
    } else if (live->spec.has_config_digest) {
      edits_
          .add(Edit::Kind::Unsafe, "U-CONFIG-REMOVED", where,
               fmt::format("without {}, the pods restart and mount ConfigMap {}, which is missing "
                           "or outdated",
                           where, live->spec.config_map))
          .workaround = fmt::format("set {} to {{}} instead", where);
    } else if (live->seen) {
      edits_.ignored(where, "the ConfigMap keeps its settings; use config: {} to clear them");
    } else {
      edits_.unplanned(where,
                       "if configUpdateStrategy was ever RollingUpdate, the pods can restart "
                       "without their ConfigMap; use config: {} instead");
    }
  }

  void component(const RawSet& old, const RawSet& set) {
    const std::string_view name = name_of(set.component);
    const std::string path = path_of(set);
    const Tree& before = old.element;
    const Tree& after = set.element;
    edits_.compare(Scope::Component, name, before, after, path);
    const LiveSet* live = live_.find(set.component, set.name);
    const bool is_seen = live != nullptr && live->seen && after.find("config") != nullptr;
    edits_.compare_config(name, false, before, after, path, is_seen ? &live->spec : nullptr);
    if (!row_of(set.component).is_optional) absent_config(old, set, path);
    const Tree& old_spec = root_of(before_, old);
    const Tree& spec = root_of(after_, set);
    const bool replaces =
        (options_.replaces_volumes || is_true(spec.find("enablePVCReplace"))) && live != nullptr &&
        can_replace_volumes(*live, value_at(after, {"replicas"}).as_int().value_or(live->replicas));
    volume_edits(set.component, before, after, path, replaces, edits_);
    for (const std::string& key : changed_keys(before, after)) {
      const std::string where = fmt::format("{}.{}", path, key);
      if (key == "image" && !text_of(after.find("baseImage")).empty()) {
        edits_.ignored(where,
                       "baseImage has a default and takes priority; set baseImage and version");
      }
      const Field* field = find_field(Scope::Component, key, name);
      if (field != nullptr && !field->note.empty() &&
          !is_met(field->condition, name, before, old_spec) &&
          !is_met(field->condition, name, after, spec))
        edits_.ignored(where, field->note);
      if (key != "service") continue;
      const Tree old_service = service_inputs(name, before, old_spec);
      const Tree service = service_inputs(name, after, spec);
      const std::vector<std::string> keys = changed_keys(old_service, service);
      if (keys.empty() || (name == "tidb" && service.entries().empty()))
        edits_.ignored(where, "the operator leaves the Service as it is");
      for (const std::string& inner : keys) {
        if (inner.find('.') != std::string::npos && service.find(inner) == nullptr)
          edits_.ignored(fmt::format("{}.{}", where, inner),
                         "the operator removes no label or annotation from this Service");
      }
    }
  }

  const Documents& current_;
  const Documents& desired_;
  const Live& live_;
  const SpecOptions& options_;
  RawCluster before_;
  RawCluster after_;
  EditList edits_;
};

}  // namespace

std::vector<Edit> cluster_edits(const Documents& current, const Documents& desired,
                                const SpecOptions& options, const Live& live) {
  return ClusterEdits(current, desired, options, live).find();
}

}  // namespace ballast::tidb
