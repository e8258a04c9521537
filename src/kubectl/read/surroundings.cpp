// SPDX-License-Identifier: BSD-2-Clause
// The Kubernetes objects around a cluster.
#include "kubectl/read/surroundings.hpp"

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "kube/evictions.hpp"
#include "kube/object.hpp"
#include "kube/quantity.hpp"
#include "kube/scheduling_state.hpp"
#include "report/pool.hpp"
#include "tidb/model/components.hpp"

namespace ballast::kubectl {
namespace {

constexpr std::string_view kHostKey = "kubernetes.io/hostname";
/// Besides those of the cluster, a sample has a third as many nodes, and at least so many.
constexpr std::size_t kFewestSpareNodes = 8;

/// The pods of a node that affect a cluster only through their requests.
struct Load {
  std::string name_space;  ///< of one of them
  kube::Resources requests;
  std::int64_t pods = 0;
};

/// What the custom resources of a cluster say about its surroundings.
struct Reach {
  bool counts_all_nodes = false;    ///< it spreads its pods evenly over nodes
  bool counts_other_nodes = false;  ///< pods on other nodes can attract or repel its pods
  std::set<std::string> texts;

  explicit Reach(const Capture& capture) {
    for (const Objects* side : {&capture.current, &capture.desired}) {
      for (const doc::Tree& object : *side) visit(doc::value_at(object, {"spec"}), "");
    }
  }

  /// `list` is the key of the innermost list around `node`.
  void visit(const doc::Tree& node, std::string_view list) {
    texts.insert(node.text());
    for (const doc::Tree& item : node.items()) visit(item, list);
    for (const auto& [key, value] : node.entries()) {
      const bool is_host = value.text() == kHostKey;
      if (key == "topologyKey" && list == "topologySpreadConstraints") {
        counts_all_nodes = counts_all_nodes || is_host;
        // Without a selector of the user, the constraint counts only the cluster's own pods.
        counts_other_nodes = counts_other_nodes || node.entries().size() > 1;
      } else if (key == "podAffinity" || (key == "topologyKey" && !is_host)) {
        counts_other_nodes = true;
      }
      visit(value, value.is_list() ? key : list);
    }
  }
};

/// Whether a key or a value contains the text, which may be a part of an embedded document.
bool holds_text(const doc::Tree& node, std::string_view text) {
  const auto is_in_entry = [&](const doc::Tree::Entry& entry) {
    return entry.first.contains(text) || holds_text(entry.second, text);
  };
  return node.text().contains(text) || std::ranges::any_of(node.entries(), is_in_entry) ||
         std::ranges::any_of(node.items(),
                             [&](const auto& item) { return holds_text(item, text); });
}

bool holds_key(const doc::Tree& node, std::string_view key) {
  const auto is_in_entry = [&](const doc::Tree::Entry& entry) {
    return entry.first == key || holds_key(entry.second, key);
  };
  return std::ranges::any_of(node.entries(), is_in_entry) ||
         std::ranges::any_of(node.items(), [&](const auto& item) { return holds_key(item, key); });
}

/// Whether an affinity rule of the cluster may look at the labels of pods in other namespaces.
bool may_select_other_namespaces(const Capture& capture) {
  return std::ranges::any_of(std::array{"namespaces", "namespaceSelector"}, [&](const char* key) {
    const auto is_in_input = [&](const auto& input) {
      return holds_key(input.second.document, key);
    };
    const auto is_in_object = [&](const auto& object) { return holds_key(object.second, key); };
    return std::ranges::any_of(capture.inputs, is_in_input) ||
           std::ranges::any_of(capture.own_objects, is_in_object);
  });
}

doc::Tree merged_pod(const std::string& node, const Load& load) {
  doc::Tree container = doc::Tree::map();
  doc::Tree& requests = doc::map_at(doc::map_at(container, "resources"), "requests");
  for (const auto& [name, amount] : load.requests)
    requests.set(name, kube::text(std::to_string(amount) + (name == "cpu" ? "m" : "")));
  return doc::Tree::map({{"apiVersion", kube::text("v1")},
                         {"kind", kube::text("Pod")},
                         {"metadata", doc::Tree::map({{"name", kube::text("pods-on-" + node)},
                                                      {"namespace", kube::text(load.name_space)}})},
                         {"spec", doc::Tree::map({{"nodeName", kube::text(node)},
                                                  {"containers", doc::Tree::list({container})}})}});
}

void lower_pod_limit(doc::Tree& node, std::int64_t pods) {
  const auto limit = kube::parse_quantity(text_at(node, {"status", "allocatable", "pods"}));
  if (!limit) return;
  doc::map_at(doc::map_at(node, "status"), "allocatable")
      .set("pods", kube::text(std::to_string(std::max<std::int64_t>(0, limit->value() - pods))));
}

/// The only host that can mount a local volume; empty for other volumes.
std::string host_of(const doc::Tree& volume) {
  const auto terms =
      kube::read_node_terms(volume.at({"spec", "nodeAffinity", "required", "nodeSelectorTerms"}));
  if (terms.size() != 1) return "";
  for (const kube::Requirement& rule : terms.front().labels) {
    if (rule.key == kHostKey && rule.op == kube::Requirement::Op::In && rule.values.size() == 1)
      return rule.values.front();
  }
  return "";
}

template <class Map, class Set>
void insert_listed(const Map& map, const std::string& key, Set& into) {
  if (const auto found = map.find(key); found != map.end())
    into.insert(found->second.begin(), found->second.end());
}

}  // namespace

std::size_t Surroundings::add_private_object() {
  objects_.emplace_back();
  return objects_.size() - 1;
}

std::size_t Surroundings::add_object(const std::string& name_space, const doc::Tree& reduced) {
  const std::size_t index = objects_.size();
  Object& object = objects_.emplace_back(
      Object{name_space, object_name(reduced), reduced, text_at(reduced, {"kind"}) == "Pod"});
  const std::string kind = text_at(reduced, {"kind"});
  object.admits_pods = kind == "ResourceQuota" || kind == "LimitRange" || kind == "Namespace";
  object.is_policy = object.admits_pods || kind == "PodDisruptionBudget";
  if (!object.is_pod) {
    others_by_namespace_[kind == "Namespace" ? object.name : name_space].push_back(index);
    return index;
  }
  kube::PodRules rules = kube::read_pod_rules(doc::value_at(reduced, {"spec"}));
  const std::string phase = text_at(reduced, {"status", "phase"});
  object.node = rules.node.empty() ? text_at(reduced, {"status", "nominatedNodeName"}) : rules.node;
  object.requests = std::move(rules.requests);
  object.is_load =
      !rules.node.empty() && rules.ports.empty() && phase != "Succeeded" && phase != "Failed";
  if (object.node.empty()) return index;
  for (const kube::PodTerm& term : rules.anti_affinity) {
    const bool is_own_namespace = term.namespaces.empty() && !term.namespace_selector;
    object.is_load = object.is_load && is_own_namespace;
    if (term.topology_key != kHostKey)
      reaching_nodes_[is_own_namespace ? name_space : ""].insert(object.node);
  }
  pods_by_node_[object.node].push_back(index);
  nodes_by_namespace_[name_space].insert(object.node);
  return index;
}

void Surroundings::add_operator(const std::string& name_space, const doc::Tree& reduced) {
  operators_.push_back(add_object(name_space, reduced));
  objects_.back().is_load = false;
}

void Surroundings::add_node(doc::Tree node) {
  if (kube::is_control_plane(kube::read_texts(node.at({"metadata", "labels"}))))
    control_plane.push_back(kube::read_machine(node, {}));
  for (const auto& label : doc::entries_of(node.at({"metadata", "labels"})))
    label_keys_.insert(label.first);
  // Every health report names an unfinished roll, so every sample needs its nodes.
  if (object_label(node, report::kPreparedLabel) == "true")
    reaching_nodes_[""].insert(object_name(node));
  node_names.insert(object_name(node));
  nodes_by_zone[zone_of_node(node)].insert(object_name(node));
  node_indexes_[object_name(node)] = nodes_.size();
  nodes_.push_back(std::move(node));
}

void Surroundings::add_volume(const doc::Tree& volume) {
  const std::size_t index = volumes_.size();
  volumes_.push_back(volume);
  const doc::Tree& claim = doc::value_at(volume, {"spec", "claimRef"});
  const std::string host = host_of(volume);
  // The scheduling model takes a class without any volume for one that provisions them.
  const bool is_first =
      volume_classes_
          .insert(text_at(volume, {"spec", "storageClassName"}) + (host.empty() ? "" : " local"))
          .second;
  if (is_first || (claim.is_null() && host.empty())) {
    common_volumes_.push_back(index);
  } else if (claim.is_null()) {
    free_volumes_by_host_[host].push_back(index);
  } else {
    volumes_by_claim_[text_at(claim, {"namespace"}) + "/" + text_at(claim, {"name"})].push_back(
        index);
  }
}

void Surroundings::add_storage_class(const doc::Tree& reduced) {
  common_volumes_.push_back(volumes_.size());
  volumes_.push_back(reduced);
}

void Surroundings::prepare_drain(const Words& nodes, const Words& zones) {
  Names drained(nodes.begin(), nodes.end());
  for (const std::string& zone : zones) {
    // Only the planners know the nodes of the other kinds of zone.
    const Names members = lookup(nodes_by_zone, zone, node_names);
    drained.insert(members.begin(), members.end());
  }
  for (const std::string& node : drained) insert_listed(pods_by_node_, node, drained_.objects);
  for (const kube::PodPointer& pod : pool.pods) {
    if (!drained.contains(pod->node)) continue;
    for (const kube::ClaimRequest& claim : pod->claims)
      insert_listed(volumes_by_claim_, pod->name_space + "/" + claim.name, drained_.volumes);
  }

  // A budget counts its pods on all nodes.
  const kube::Evictions evictions(pool);
  std::multimap<std::string, const kube::DisruptionBudget*> budgets;
  for (const kube::Allowance* allowance : evictions.allowances_on(drained))
    budgets.emplace(allowance->budget->meta.name_space, allowance->budget);
  for (std::size_t i = 0; i < objects_.size(); ++i) {
    const Object& object = objects_[i];
    for (auto [entry, end] = budgets.equal_range(object.name_space); entry != end; ++entry) {
      const kube::DisruptionBudget& budget = *entry->second;
      const bool is_needed =
          object.is_pod
              ? selects(budget.selector.value(),
                        kube::read_texts(object.tree.at({"metadata", "labels"})))
              : object.is_policy && !object.admits_pods && object.name == budget.meta.name;
      if (is_needed) drained_.objects.insert(i);
    }
  }
}

bool Surroundings::can_sample(const Capture& capture) const {
  // Without nodes, a sample still leaves out the pods of the other clusters.
  if (nodes_.empty()) return true;
  return capture.has_pod_list && !may_select_other_namespaces(capture) &&
         !Reach(capture).counts_all_nodes;
}

const std::vector<Surroundings::Indexes>& Surroundings::node_types(const Words& keys) const {
  const auto [known, is_new] = node_types_.try_emplace(keys);
  if (!is_new) return known->second;
  std::map<std::string, Indexes> types;
  std::vector<double> fullness(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const doc::Tree& node = nodes_[i];
    std::string type = doc::emit_json(doc::value_at(node, {"spec"}));
    for (const doc::Tree& one : doc::items_of(node.at({"status", "conditions"})))
      type += text_at(one, {"status"});
    for (const std::string& key : keys)
      type += "\n" + doc::emit_json(doc::value_at(node, {"metadata", "labels", key}));
    types[type].push_back(i);
    for (const std::string resource : {"cpu", "memory", "pods"}) {
      const auto limit = kube::parse_quantity(text_at(node, {"status", "allocatable", resource}));
      const double used = sum_of(lookup(pods_by_node_, object_name(node)), [&](std::size_t pod) {
        return resource == "pods"
                   ? 1.0
                   : static_cast<double>(kube::amount_of(objects_[pod].requests, resource)) /
                         (resource == "cpu" ? 1000 : 1);
      });
      fullness[i] = std::max(fullness[i], used / static_cast<double>(std::max<std::int64_t>(
                                                     limit ? limit->value() : 0, 1)));
    }
  }
  for (auto& [type, nodes] : types) {
    std::ranges::stable_sort(nodes, {}, [&](std::size_t node) { return fullness[node]; });
    known->second.push_back(std::move(nodes));
  }
  return known->second;
}

Surroundings::Selection Surroundings::everything() const {
  Selection all;
  for (std::size_t i = 0; i < objects_.size(); ++i) all.objects.insert(all.objects.end(), i);
  for (std::size_t i = 0; i < nodes_.size(); ++i) all.nodes.insert(all.nodes.end(), i);
  for (std::size_t i = 0; i < volumes_.size(); ++i) all.volumes.insert(all.volumes.end(), i);
  return all;
}

Surroundings::Selection Surroundings::sample_for(const Capture& capture) const {
  const std::string& name_space = capture.index.name_space;
  const Reach reach(capture);
  Selection sample{
      {operators_.begin(), operators_.end()}, {}, {common_volumes_.begin(), common_volumes_.end()}};
  for (const auto& own : capture.own_objects) sample.objects.insert(own.first);
  // A PVC that exists before its pod is named after a custom resource, or by one.
  const Words owners = mapped(capture.desired.empty() ? capture.current : capture.desired,
                              [](const doc::Tree& one) { return object_name(one) + "-"; });
  static const Indexes kNone;
  const auto others = others_by_namespace_.find(name_space);
  for (const std::size_t i : others == others_by_namespace_.end() ? kNone : others->second) {
    const Object& object = objects_[i];
    const auto is_part = [&](const std::string& owner) {
      return object.name.find(owner) != std::string::npos;
    };
    if (!object.name_space.empty() && !object.is_policy && !capture.own_objects.contains(i) &&
        !reach.texts.contains(object.name) && std::ranges::none_of(owners, is_part))
      continue;
    sample.objects.insert(i);
    insert_listed(volumes_by_claim_, name_space + "/" + object.name, sample.volumes);
  }
  Names nodes = capture.nodes;
  for (const kube::Machine& node : control_plane) nodes.insert(node.name);
  insert_listed(reaching_nodes_, "", nodes);
  insert_listed(reaching_nodes_, name_space, nodes);
  if (reach.counts_other_nodes) insert_listed(nodes_by_namespace_, name_space, nodes);
  // Volumes and StorageClasses select nodes by zone, even if the cluster does not.
  const Words keys = filtered(label_keys_, [&](const std::string& key) {
    const auto is_used = [&](const auto& input) { return holds_text(input.second.document, key); };
    return key != kHostKey &&
           (key.ends_with("zone") || std::ranges::any_of(capture.inputs, is_used));
  });
  const std::vector<Indexes>& types = node_types(keys);
  for (const Indexes& type : types) {
    std::size_t wanted =
        (std::max(kFewestSpareNodes, capture.nodes.size() / 3) + types.size() - 1) / types.size();
    for (auto node = type.begin(); node != type.end() && wanted > 0; ++node) {
      if (nodes.insert(object_name(nodes_[*node])).second) --wanted;
    }
  }
  for (const std::string& name : nodes) {
    const auto node = node_indexes_.find(name);
    if (node == node_indexes_.end()) continue;
    sample.nodes.insert(node->second);
    insert_listed(pods_by_node_, name, sample.objects);
    insert_listed(free_volumes_by_host_, object_label(nodes_[node->second], kHostKey),
                  sample.volumes);
  }
  return sample;
}

Surroundings::Selection Surroundings::own_of(const Capture& capture) const {
  Selection own{{operators_.begin(), operators_.end()}, {}, {}};
  for (const auto& object : capture.own_objects) own.objects.insert(object.first);
  for (const std::size_t i : lookup(others_by_namespace_, capture.index.name_space)) {
    if (objects_[i].admits_pods) own.objects.insert(i);
  }
  for (const std::string& name : capture.nodes) {
    if (node_indexes_.contains(name)) own.nodes.insert(node_indexes_.at(name));
  }
  return own;
}

void Surroundings::add_inputs(Capture& capture, Extent extent) const {
  Selection selected = extent == Extent::Sample ? sample_for(capture)
                       : extent == Extent::Own  ? own_of(capture)
                                                : everything();
  selected.objects.insert(drained_.objects.begin(), drained_.objects.end());
  selected.volumes.insert(drained_.volumes.begin(), drained_.volumes.end());
  // Without the cluster's own pods, a list of other pods would say that they are missing.
  const bool needs_pods = capture.has_pod_list && !nodes_.empty();
  const bool merges =
      extent != Extent::Whole && needs_pods && !may_select_other_namespaces(capture);
  Objects kube;
  std::map<std::string, Load> loads;
  for (const std::size_t i : selected.objects) {
    const Object& object = objects_[i];
    const bool is_near = object.name_space == capture.index.name_space;
    const bool is_drained = drained_.objects.contains(i) && capture.has_pod_list;
    if (const auto own = capture.own_objects.find(i);
        own != capture.own_objects.end() || is_drained) {
      kube.push_back(own != capture.own_objects.end() ? own->second : object.tree);
    } else if (merges && object.is_load && !is_near) {
      Load& load = loads[object.node];
      load.name_space = object.name_space;
      ++load.pods;
      for (const auto& [name, amount] : object.requests) load.requests[name] += amount;
    } else if (contains(operators_, i)) {
      if (!object.is_pod || capture.has_pod_list) kube.push_back(object.tree);
    } else if (!object.tree.is_null() &&
               (is_near || (object.is_pod ? needs_pods : object.name_space.empty()))) {
      kube.push_back(object.tree);
    }
  }
  Objects nodes;
  for (const std::size_t i : selected.nodes) {
    doc::Tree node = nodes_[i];
    if (const auto load = loads.find(object_name(node)); load != loads.end()) {
      kube.push_back(merged_pod(load->first, load->second));
      lower_pod_limit(node, load->second.pods - 1);
    }
    nodes.push_back(std::move(node));
  }

  using operators::SavedInput;
  capture.add_objects("kube.json", &SavedInput::kube, std::move(kube));
  capture.add_objects("nodes.json", &SavedInput::nodes, std::move(nodes));
  capture.add_objects("pvs.json", &SavedInput::volumes,
                      mapped(selected.volumes, [&](std::size_t i) { return volumes_[i]; }));
}

namespace {

constexpr const char* kInstanceLabel = "app.kubernetes.io/instance";

const doc::Tree* controller_of(const doc::Tree& object) {
  return find_where(doc::items_of(object.at({"metadata", "ownerReferences"})),
                    [](const doc::Tree& owner) { return doc::is_true(owner.find("controller")); });
}

/// The operators also label monitors, dashboards and backup jobs, which have credentials of their
/// own and may have the cluster's name.
bool is_tidb_component(const std::string& name) {
  return name == "discovery" || std::ranges::any_of(tidb::kComponentTable, [&](const auto& row) {
           return row.name == name;
         });
}

}  // namespace

Membership::Membership(const Capture& capture)
    : kind_(*capture.kind),
      names_{capture.index.name},
      fdb_labels_{{"foundationdb.org/fdb-cluster-name", capture.index.name}} {
  for (const Objects* side : {&capture.current, &capture.desired}) {
    for (const doc::Tree& object : *side) {
      if (text_at(object, {"kind"}) != kind_.kind) continue;
      names_.insert(object_name(object));
      // TiDB Operator v1 prefers this label to the name of the TidbCluster.
      instances_.insert(object_label(object, kInstanceLabel));
    }
  }
  instances_.insert(names_.begin(), names_.end());
  instances_.erase("");
  if (capture.current.empty()) return;
  const doc::Tree& config = doc::value_at(capture.current.front(), {"spec", "labels"});
  if (auto labels = kube::read_texts(config.find("matchLabels")); !labels.empty())
    fdb_labels_ = std::move(labels);
  if (const auto& keys = doc::items_of(config.find("processGroupIDLabels")); !keys.empty())
    fdb_id_label_ = keys.front().text();
}

bool Membership::includes(const doc::Tree& object) {
  const bool is_own = decide(object);
  if (text_at(object, {"kind"}) == "StatefulSet") {
    stateful_sets_[object_name(object)] = is_own;
    // The label of the TidbCluster may have changed since the StatefulSet was created.
    if (const doc::Tree* label = object.at({"metadata", "labels", kInstanceLabel});
        is_own && label != nullptr)
      instances_.insert(label->text());
  }
  return is_own;
}

std::set<std::string> Membership::marks() const {
  std::set<std::string> marks = instances_;
  for (const auto& label : fdb_labels_) marks.insert(label.second);
  for (const auto& [name, is_own] : stateful_sets_) {
    if (is_own) marks.insert(name);
  }
  return marks;
}

Words marks_of(const doc::Tree& object) {
  Words marks;
  for (const doc::Tree& owner : doc::items_of(object.at({"metadata", "ownerReferences"})))
    marks.push_back(text_at(owner, {"name"}));
  for (const auto& label : doc::entries_of(object.at({"metadata", "labels"})))
    marks.push_back(label.second.text());
  return marks;
}

bool Membership::decide(const doc::Tree& object) const {
  const doc::Tree& owner = doc::or_null(controller_of(object));
  const std::string owner_kind = text_at(owner, {"kind"});
  const bool is_operator_kind =
      text_at(owner, {"apiVersion"}).starts_with(std::string(kind_.group) + "/");
  if (is_operator_kind && owner_kind == kind_.kind)
    return names_.contains(text_at(owner, {"name"}));
  const kube::Labels labels = kube::read_texts(object.at({"metadata", "labels"}));
  if (kind_.owner == Operator::Fdb) return owner.is_null() && has_fdb_labels(object, labels);
  if (kind_.owner == Operator::TidbV2) {
    // A group owns its instances, and an instance owns its pod and its PVCs.
    return (owner.is_null() ? labels.contains("pingcap.com/instance") : is_operator_kind) &&
           names_.contains(object_label(object, "pingcap.com/cluster")) &&
           is_tidb_component(object_label(object, "pingcap.com/component"));
  }
  if (owner_kind == "StatefulSet") {
    const auto known = stateful_sets_.find(text_at(owner, {"name"}));
    if (known != stateful_sets_.end()) return known->second;
  }
  const bool is_discovery = object_label(object, "app.kubernetes.io/component") == "discovery";
  return (owner.is_null() || owner_kind == (is_discovery ? "ReplicaSet" : "StatefulSet")) &&
         has_tidb_v1_labels(object);
}

bool Membership::has_fdb_labels(const doc::Tree& object, const kube::Labels& labels) const {
  // Clients often carry the cluster's label, but only the headless Service has no process group.
  return std::ranges::includes(labels, fdb_labels_) &&
         (labels.contains(fdb_id_label_) ||
          (text_at(object, {"kind"}) == "Service" && names_.contains(object_name(object))));
}

bool Membership::has_tidb_v1_labels(const doc::Tree& object) const {
  const std::string component = object_label(object, "app.kubernetes.io/component");
  // The TidbClusters of one Helm release can share the instance label. Only names tell them apart.
  const auto is_named_after = [&](const std::string& cluster) {
    return object_name(object).find(cluster + "-" + component) != std::string::npos;
  };
  return object_label(object, "app.kubernetes.io/managed-by") == "tidb-operator" &&
         instances_.contains(object_label(object, kInstanceLabel)) &&
         is_tidb_component(component) && std::ranges::any_of(names_, is_named_after);
}

}  // namespace ballast::kubectl
