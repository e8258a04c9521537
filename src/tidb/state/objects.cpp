// SPDX-License-Identifier: BSD-2-Clause
// What the steps of TiDB Operator do to the Kubernetes objects.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/find.hpp"
#include "core/sha256.hpp"
#include "doc/access.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/pod_template.hpp"
#include "tidb/backend/state_writers.hpp"
#include "tidb/checks/rules.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/scheduling.hpp"
#include "tidb/state/transition.hpp"

namespace ballast::tidb {
namespace operating {
namespace {

using doc::Tree;
using operators::patched;
using operators::StateWriter;

constexpr const char* kPvc = "PersistentVolumeClaim";

Tree only_keys(const Tree& from, std::initializer_list<std::string_view> keys) {
  Tree kept = Tree::map();
  for (const std::string_view key : keys) {
    const Tree& value = value_at(from, {key});
    if (!value.text().empty() || !value.items().empty() || !value.entries().empty())
      kept.set(key, value);
  }
  return kept;
}

/// The parts of a set's pod template that the scheduler and the readers look at.
Tree template_of(const SetSpec& set, const std::string& cluster) {
  const std::string_view main = name_of(set.component);
  const Tree built = set.group ? group_pod(set.component, pod_fields_of(set))
                               : component_pod(main, pod_fields_of(set), cluster);
  Tree spec =
      only_keys(value_at(built, {"spec"}),
                {"affinity", "containers", "hostNetwork", "initContainers", "nodeSelector",
                 "priorityClassName", "schedulerName", "tolerations", "topologySpreadConstraints"});
  // The API server fills this in, so a new template does not remove it.
  if (text_at(spec, {"schedulerName"}) == "default-scheduler") spec.erase("schedulerName");

  for (const char* list : {"containers", "initContainers"}) {
    if (!value_at(spec, {list}).is_list()) continue;
    for (Tree& container : spec.find(list)->items()) {
      container =
          only_keys(container, {"name", "image", "env", "ports", "resources", "restartPolicy"});
      operators::quote_amounts(container);
      if (!is_true(spec.find("hostNetwork"))) container.erase("ports");
      if (text_at(container, {"image"}) == "built-in") container.erase("image");
      if (text_at(container, {"name"}) == main) kube::put(container, "image", set.image);
    }
  }

  // With empty mappings, removing the user's last label leaves those of the operator alone.
  Tree metadata = only_keys(value_at(built, {"metadata"}), {"labels", "annotations"});
  for (const char* key : {"labels", "annotations"}) map_at(metadata, key);
  return Tree::map({{"metadata", std::move(metadata)}, {"spec", std::move(spec)}});
}

std::string toml_value(const Tree& value);

std::string toml_entry(const Tree::Entry& entry) {
  return doc::emit_json(kube::text(entry.first)) + " = " + toml_value(entry.second);
}

std::string toml_value(const Tree& value) {
  if (value.is_map()) return "{" + joined(value.entries(), ", ", toml_entry) + "}";
  if (value.is_list()) return "[" + joined(value.items(), ", ", toml_value) + "]";
  return doc::emit_json(value);
}

/// The reference to the ConfigMap in a pod or a pod template, or null.
Tree* config_source(Tree& pod) {
  Tree* volumes = find_below(pod, {"spec", "volumes"});
  if (volumes == nullptr || !volumes->is_list()) return nullptr;
  Tree* volume =
      find_by(volumes->items(), "config", [](const Tree& item) { return text_at(item, {"name"}); });
  return volume == nullptr ? nullptr : find_below(*volume, {"configMap", "name"});
}

/// The objects of one StatefulSet or group that exists after the steps.
class SetObjects {
 public:
  SetObjects(const Transition& change, const LiveSet& set, StateWriter& writer)
      : change_(change),
        set_(set),
        old_(change.before.find(set.component, set.name)),
        writer_(writer),
        ns_(change.after.live.ns),
        is_group_(change.after.desired.form == Form::Groups),
        owner_(change.after.desired.form == Form::Hetero && set.name != kDefaultSet
                   ? set.name
                   : change.after.desired.name),
        template_(template_of(set.spec, owner_)),
        old_template_(old_ == nullptr ? template_ : template_of(old_->spec, owner_)),
        labels_(shared_labels()) {
    for (const Line& step : change.steps) {
      if (step.replaces_volumes) renewed_.insert(step.object);
    }
  }

  void write() {
    if (!is_group_) write_statefulset();
    for (const LivePod& pod : set_.pods) write_pod(pod);
    for (const kube::ClaimRequest& request : claim_templates_of(set_.spec)) write_claims(request);
    if (old_ == nullptr) return;

    for (const LivePod& pod : old_->pods) {
      if (!contains(set_.pods, pod.name, &LivePod::name) &&
          writer_.find({"Pod", pod.name, ns_}) == nullptr)
        writer_.count_as_given(labelled_pod(*old_, pod));
    }
  }

 private:
  [[nodiscard]] const LivePod* earlier(const LivePod& pod) const {
    return old_ == nullptr || renewed_.contains(pod.name)
               ? nullptr
               : find_by(old_->pods, pod.name, &LivePod::name);
  }

  /// The operator's labels, as a given pod has them if there is one.
  [[nodiscard]] Tree shared_labels() const {
    const std::string component(name_of(set_.component));
    kube::Labels labels{{"app.kubernetes.io/name", "tidb-cluster"},
                        {"app.kubernetes.io/managed-by", "tidb-operator"},
                        {"app.kubernetes.io/instance", owner_},
                        {"app.kubernetes.io/component", component}};
    if (is_group_) {
      labels.insert({{"pingcap.com/managed-by", "tidb-operator"},
                     {"pingcap.com/cluster", owner_},
                     {"pingcap.com/component", component},
                     {"pingcap.com/group", set_.name}});
    }

    if (old_ != nullptr && !old_->pods.empty()) {
      const Tree& sibling = or_null(writer_.find({"Pod", old_->pods.front().name, ns_}));
      for (auto& [key, value] : labels) {
        if (const Tree* given = sibling.at({"metadata", "labels", key})) value = given->text();
      }
    }
    return kube::texts(labels);
  }

  [[nodiscard]] Tree described_statefulset(const LiveSet& set, const Tree& pod_template) const {
    Tree object = modelled_statefulset(set, ns_);
    object.erase("status");
    map_at(object, "metadata").erase("generation");
    Tree& spec = map_at(object, "spec");
    spec.set("template", pod_template);
    if (spec.find("volumeClaimTemplates") == nullptr && !renewed_.contains(set.statefulset))
      return object;

    spec.set("volumeClaimTemplates",
             doc::to_list(claim_templates_of(set.spec), [](const kube::ClaimRequest& request) {
               return Tree::map({{"metadata", Tree::map({{"name", kube::text(request.name)}})},
                                 {"spec", operators::spec_of_claim(request)}});
             }));
    return object;
  }

  void write_statefulset() {
    Tree* given = writer_.find({"StatefulSet", set_.statefulset, ns_});
    if (given == nullptr || old_ == nullptr) {
      Tree& object = writer_.put(modelled_statefulset(set_, ns_));
      map_at(object, "metadata").set("labels", labels_);
      // An invented generation would contradict the one in the status of the TidbCluster.
      if (old_ != nullptr && !set_.generation_pending)
        map_at(object, "status").erase("observedGeneration");
      return;
    }

    const Tree old_status = value_at(*given, {"status"});
    *given = patched(*given, described_statefulset(*old_, old_template_),
                     described_statefulset(set_, template_));
    given->set("status", next_set_status(change_, set_, old_status));
    if (old_->generation_pending && !set_.generation_pending)
      kube::put(map_at(*given, "metadata"), "generation",
                value_at(old_status, {"observedGeneration"}).as_int());

    // The operator's whole template is not known. Without this copy of it, the spec counts.
    const bool has_new_config = old_->spec.config != set_.spec.config;
    if (has_new_config || old_->update_revision != set_.update_revision)
      erase_keys(find_below(*given, {"metadata", "annotations"}),
                 "pingcap.com/last-applied-configuration");
    Tree* pod_template = find_below(*given, {"spec", "template"});
    if (Tree* source = pod_template == nullptr ? nullptr : config_source(*pod_template)) {
      if (has_new_config) *source = kube::text(write_config_map(source->text()));
      config_map_ = source->text();
    }
  }

  /// Returns its name, which has a new digest if the change restarts the pods.
  std::string write_config_map(const std::string& old_name) {
    const Tree config = config_of(set_.spec);
    const std::string file = joined(config.entries(), "\n", toml_entry);
    std::string name = old_name;
    if (set_.spec.config_rollout) name = set_.spec.config_map + "-" + sha256_hex(file).substr(0, 7);

    if (const Tree* given = writer_.find({"ConfigMap", old_name, ns_})) {
      Tree config_map = *given;
      kube::put(map_at(config_map, "metadata"), "name", name);
      map_at(config_map, "data").set("config-file", kube::text(file));
      writer_.put(std::move(config_map));
    }
    return name;
  }

  [[nodiscard]] Tree labelled_pod(const LiveSet& set, const LivePod& pod) const {
    Tree object = modelled_pod(set, pod, owner_, ns_, is_group_);
    Tree& labels = map_at(map_at(object, "metadata"), "labels");
    labels = patched(labels, {}, labels_);
    return object;
  }

  [[nodiscard]] bool was_recreated(const LivePod& old, const LivePod& pod) const {
    const auto recreates = [&](const Line& step) {
      return (step.action == Action::RestartPod || step.action == Action::FailoverReplace) &&
             step.object == pod.name;
    };
    return (pod.updated && !old.has_wished && pod.revision != old.revision) ||
           std::ranges::any_of(change_.steps, recreates);
  }

  void write_pod(const LivePod& pod) {
    const LivePod* old = earlier(pod);
    Tree* given = writer_.find({"Pod", pod.name, ns_});
    if (old == nullptr) return create_pod(pod);
    if (given != nullptr) return update_pod(*old, pod, *given);

    // A pod that a complete list lacks stays missing until a step brings it back.
    const bool was_missing = old->ready_known && !old->ready;
    if (was_missing && !pod.ready) return;
    writer_.count_as_given(labelled_pod(*old_, *old));
    if (was_missing) return create_pod(pod);
    writer_.put(labelled_pod(set_, pod));
  }

  void create_pod(const LivePod& pod) {
    Tree& object = writer_.put(labelled_pod(set_, pod));
    object.set("spec", Tree::map());
    start_pod(pod, object);

    Tree& metadata = map_at(object, "metadata");
    if (is_group_) {
      kube::put(map_at(metadata, "labels"), "pingcap.com/instance",
                set_.name + pod.name.substr(pod.name.rfind('-')));
    } else {
      metadata.find("ownerReferences")->items().front().set("controller", Tree::boolean(true));
    }

    // With these fields, the pod would claim to be pinned to no topology.
    if (!set_.spec.spread.empty() && pod.node.empty())
      return erase_keys(object.find("spec"), "nodeSelector");
    map_at(object, "spec")
        .set("volumes", doc::to_list(pod.claim_templates.value_or(set_.spec.claim_templates),
                                     [&](const std::string& name) {
                                       const Tree source = Tree::map(
                                           {{"claimName", kube::text(claim_name(name, pod.name))}});
                                       return Tree::map({{"name", kube::text(name)},
                                                         {"persistentVolumeClaim", source}});
                                     }));
  }

  void update_pod(const LivePod& old, const LivePod& pod, Tree& object) const {
    const Tree before = modelled_pod(*old_, old, owner_, ns_, is_group_);
    const Tree after = modelled_pod(set_, pod, owner_, ns_, is_group_);
    object.set("metadata", patched(value_at(object, {"metadata"}), value_at(before, {"metadata"}),
                                   value_at(after, {"metadata"})));

    // A pod without a revision would count as updated.
    const char* key = is_group_ ? "pingcap.com/instance-revision-hash" : "controller-revision-hash";
    if (!pod.updated || !old.revision.empty())
      map_at(map_at(object, "metadata"), "labels")
          .set(key, value_at(after, {"metadata", "labels", key}));

    const bool is_recreated = was_recreated(old, pod);
    if (is_recreated || pod.ready != old.ready) object.set("status", value_at(after, {"status"}));
    if (!is_recreated) return;
    map_at(object, "metadata").erase("deletionTimestamp");
    if (pod.updated) object = patched(object, old_template_, template_);
    start_pod(pod, object);
  }

  /// Gives the pod its template and its node.
  void start_pod(const LivePod& pod, Tree& object) const {
    object = patched(object, {}, pod.updated ? template_ : old_template_);
    if (Tree* source = config_source(object);
        source != nullptr && pod.updated && !config_map_.empty())
      *source = kube::text(config_map_);

    Tree& spec = map_at(object, "spec");
    kube::put(spec, "nodeName", pod.node);
    const Machine* node = find_by(change_.after.live.nodes, pod.node, &Machine::name);
    if (const auto topology =
            node == nullptr ? std::nullopt : topology_of(set_.spec.spread, *node)) {
      for (const auto& [key, value] : set_.spec.spread[*topology].labels)
        kube::put(map_at(spec, "nodeSelector"), key, value);
    }
  }

  /// The readers take a list with some PVCs of a set for complete, so a set gets all or none.
  void write_claims(const kube::ClaimRequest& claim_template) {
    const auto lists_any = [&](const Live& live) {
      return old_ != nullptr && std::ranges::any_of(set_.pods, [&](const LivePod& pod) {
               return earlier(pod) != nullptr &&
                      contains(live.claims, claim_name(claim_template.name, pod.name),
                               &Claim::name);
             });
    };
    const bool were_given = lists_any(change_.before);
    const bool are_all_new = std::ranges::none_of(
        set_.pods, [&](const LivePod& pod) { return earlier(pod) != nullptr; });
    const bool are_listed = are_all_new || lists_any(change_.after.live);

    for (const LivePod& pod : set_.pods) {
      const bool is_new = earlier(pod) == nullptr;
      kube::ClaimRequest request = claim_template;
      if (set_.is_replacing) {
        const auto volumes = pod_volumes(change_.after.live, set_, pod);
        const auto* own = find_by(volumes, request.name, &kube::ClaimRequest::name);
        if (own == nullptr) continue;
        request.bytes = own->bytes;
        if (own->storage_class != "") request.storage_class = own->storage_class;
      }
      request.name = claim_name(claim_template.name, pod.name);

      if (are_listed && (is_new || !were_given) &&
          writer_.find({kPvc, request.name, ns_}) == nullptr) {
        Tree& claim = writer_.put(kube::object("v1", kPvc, request.name, ns_));
        map_at(claim, "metadata").set("labels", labels_);
        if (!is_group_)
          kube::put(map_at(map_at(claim, "metadata"), "annotations"), "tidb.pingcap.com/pod-name",
                    pod.name);
        claim.set("spec", operators::spec_of_claim(request));
      }
      const Machine* node = find_by(change_.after.live.nodes, pod.node, &Machine::name);
      if (is_new && node != nullptr)
        writer_.mount(std::move(request), namespace_of(change_.after), *node);
    }
  }

  const Transition& change_;
  const LiveSet& set_;
  const LiveSet* old_;  ///< null if a step has created the set
  StateWriter& writer_;
  std::string ns_;
  bool is_group_;
  std::string owner_;  ///< the name of its TidbCluster or Cluster
  Tree template_;
  Tree old_template_;
  Tree labels_;
  std::set<std::string> renewed_;  ///< the objects that were recreated for new volumes
  std::string config_map_;         ///< that the StatefulSet mounts; empty if it is not known
};

/// Deletes, marks and expands the PVCs that the model has.
void update_claims(const Transition& change, StateWriter& writer) {
  const Live& after = change.after.live;
  std::set<std::string> renewed;
  for (const Line& step : change.steps) {
    if (step.action == Action::ScaleIn && step.reason_code == "VOLUME_REPLACED")
      renewed.insert(step.object);
  }
  for (const Claim& claim : change.before.claims) {
    const Claim* kept = find_by(after.claims, claim.name, &Claim::name);
    if (kept == nullptr || renewed.contains(kept->pod) || (claim.deferred && !kept->deferred))
      writer.erase({kPvc, claim.name, after.ns});
  }

  const bool reclaims =
      change.after.desired.reclaim_claims && change.after.options.profile == Profile::V16;
  for (const Claim& claim : after.claims) {
    // The PVC of an instance whose name is not known has no valid name either.
    if (!kube::is_object_name(claim.name)) continue;
    const operators::ObjectKey key{kPvc, claim.name, after.ns};
    const Claim* given = find_by(change.before.claims, claim.name, &Claim::name);
    const Claim old = given == nullptr || renewed.contains(claim.pod) ? Claim() : *given;
    const Tree modelled = modelled_claim(claim, after.ns);
    if (writer.find(key) == nullptr) writer.put(modelled);

    if (claim.request_bytes && claim.request_bytes != old.request_bytes)
      writer.expand(key, *claim.request_bytes);
    if (claim.modified != old.modified) {
      Tree& notes = map_at(map_at(*writer.find(key), "metadata"), "annotations");
      kube::put(notes, kModifiedClass, claim.modified_class);
      kube::put_time(notes, kModifiedTime, claim.modified);
    }
    if (!claim.deferred || old.deferred) continue;
    Tree& metadata = map_at(*writer.find(key), "metadata");
    metadata = patched(metadata, {}, value_at(modelled, {"metadata"}));
    if (reclaims) writer.erase(key);
  }
}

void delete_removed(const Transition& change, const LiveSet& old, StateWriter& writer) {
  const std::string& ns = change.before.ns;
  const LiveSet* set = change.after.live.find(old.component, old.name);
  if (set == nullptr) writer.erase({"StatefulSet", old.statefulset, ns});

  for (const LivePod& pod : old.pods) {
    if (set != nullptr && contains(set->pods, pod.name, &LivePod::name)) continue;
    writer.erase({"Pod", pod.name, ns});
    if (!old.spec.group) continue;

    // Operator v2 deletes the instance, and its PVCs with it.
    const std::string group_kind(row_of(old.component).group_kind);
    writer.erase({group_kind.substr(0, group_kind.rfind("Group")),
                  old.name + pod.name.substr(pod.name.rfind('-')), ns});
    for (const std::string& name : old.spec.claim_templates)
      writer.erase({kPvc, claim_name(name, pod.name), ns});
  }
}

void update_service(const Transition& change, const Line& step, StateWriter& writer) {
  const operators::ObjectKey key{"Service", step.object, change.before.ns};
  if (step.action == Action::DeleteService) writer.erase(key);
  Tree* service = writer.find(key);
  if (step.action != Action::UpdateService || !step.component || service == nullptr) return;

  const SetSpec* set =
      find_by(change.after.desired.of(*step.component), step.object, &SetSpec::statefulset);
  if (set == nullptr || set->group) return;
  const Tree& desired = value_at(pod_fields_of(*set), {"service"});
  const std::string type = text_at(desired, {"type"});
  kube::put(map_at(*service, "spec"), "type", type.empty() ? "ClusterIP" : type);
  map_at(*service, "metadata")
      .set("annotations", Tree::map(entries_of(desired.find("annotations"))));
}

}  // namespace
}  // namespace operating

void write_objects(const Transition& change, operators::StateWriter& writer) {
  operating::update_claims(change, writer);
  for (const LiveSet& set : all_sets(change.after.live))
    operating::SetObjects(change, set, writer).write();
  for (const LiveSet& set : all_sets(change.before)) operating::delete_removed(change, set, writer);
  for (const Line& step : change.steps) operating::update_service(change, step, writer);
  for (const Line& step : change.steps) {
    doc::Tree* node =
        step.action == Action::CordonNode ? writer.find({"Node", step.object}) : nullptr;
    if (node != nullptr) map_at(*node, "spec").set("unschedulable", doc::Tree::boolean(true));
  }
}

}  // namespace ballast::tidb
