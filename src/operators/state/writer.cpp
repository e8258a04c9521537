// SPDX-License-Identifier: BSD-2-Clause
#include "operators/state/writer.hpp"

#include <algorithm>
#include <cassert>
#include <fmt/format.h>
#include <memory>

#include <range/v3/range/conversion.hpp>
#include <range/v3/view/filter.hpp>
#include <range/v3/view/move.hpp>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/sha256.hpp"
#include "doc/access.hpp"
#include "kube/evictions.hpp"
#include "kube/new_nodes.hpp"
#include "kube/quantity.hpp"
#include "operators/input/evidence.hpp"
#include "operators/input/sources.hpp"
#include "operators/input/state_record.hpp"

namespace ballast::operators {
namespace writing {
namespace {

using doc::Tree;

constexpr const char* kVolumeKind = "PersistentVolume";
constexpr const char* kClaimKind = "PersistentVolumeClaim";

ObjectKey key_of(const Tree& object) {
  return {.kind = text_at(object, {"kind"}),
          .name = text_at(object, {"metadata", "name"}),
          .name_space = text_at(object, {"metadata", "namespace"})};
}

bool may_be_equal(const std::string& name_space, const std::string& other) {
  return name_space.empty() || other.empty() || name_space == other;
}

void mark_simulated(Tree& object) {
  map_at(map_at(object, "metadata"), "annotations").set(kSimulated, kube::text("true"));
}

void set_volume_phase(Tree& volume, std::string_view phase) {
  kube::put(map_at(volume, "status"), "phase", phase);
  mark_simulated(volume);
}

Tree storage_amount(std::int64_t bytes) {
  return Tree::map({{"storage", kube::text(kube::format_bytes(bytes))}});
}

Tree node_object(const kube::Machine& machine) {
  Tree node = kube::object("v1", "Node", machine.name, "");
  map_at(node, "metadata").set("labels", kube::texts(machine.labels));
  mark_simulated(node);
  map_at(node, "spec").set("taints", doc::to_list(machine.taints, [](const kube::Taint& taint) {
                             return kube::texts(kube::Labels{{"key", taint.key},
                                                             {"value", taint.value},
                                                             {"effect", taint.effect}});
                           }));

  kube::Labels allocatable{
      {"cpu", kube::format_cpu(machine.cpu_milli - machine.used_cpu_milli)},
      {"memory", kube::format_bytes(machine.memory_bytes - machine.used_memory_bytes)}};
  if (machine.max_pods) allocatable["pods"] = std::to_string(*machine.max_pods);
  for (const auto& [resource, amount] : machine.other_resources)
    allocatable[resource] = std::to_string(amount);
  const Tree ready = kube::texts(kube::Labels{{"type", "Ready"}, {"status", "True"}});
  node.set("status", Tree::map({{"allocatable", kube::texts(allocatable)},
                                {"conditions", Tree::list({ready})}}));
  return node;
}

/// A free volume for the nodes that have all labels of `topology`.
Tree volume_object(const kube::PersistentVolume& volume, const kube::Labels& topology) {
  Tree object = kube::object("v1", kVolumeKind, volume.name, "");
  if (!volume.labels.empty()) map_at(object, "metadata").set("labels", kube::texts(volume.labels));

  Tree spec = Tree::map({{"capacity", storage_amount(volume.bytes)}});
  kube::put(spec, "storageClassName", volume.storage_class);
  kube::put(spec, "persistentVolumeReclaimPolicy", volume.is_retained ? "Retain" : "Delete");
  if (volume.is_block) kube::put(spec, "volumeMode", "Block");
  if (!volume.access_modes.empty())
    spec.set("accessModes", doc::to_list(volume.access_modes, kube::text));

  const Tree expressions = doc::to_list(topology, [](const auto& label) {
    return Tree::map({{"key", kube::text(label.first)},
                      {"operator", kube::text("In")},
                      {"values", Tree::list({kube::text(label.second)})}});
  });
  if (!topology.empty()) {
    map_at(map_at(spec, "nodeAffinity"), "required")
        .set("nodeSelectorTerms", Tree::list({Tree::map({{"matchExpressions", expressions}})}));
  }

  object.set("spec", std::move(spec));
  set_volume_phase(object, "Available");
  return object;
}

kube::Labels host_topology(const kube::Machine& node) {
  constexpr const char* kHost = "kubernetes.io/hostname";
  return {{kHost, lookup(node.labels, kHost, node.name)}};
}

/// A provisioner ties all its volumes to the same kind of domain, such as a zone or a host.
kube::Labels topology_like(const kube::PersistentVolume& model, const kube::Machine& node) {
  if (model.node_terms.empty()) return {};
  if (!model.node_terms.front().fields.empty()) return host_topology(node);

  kube::Labels topology;
  for (const kube::Requirement& rule : model.node_terms.front().labels) {
    if (node.labels.contains(rule.key)) topology[rule.key] = node.labels.at(rule.key);
  }
  return topology;
}

std::vector<kube::Pod> pods_among(const std::deque<Tree>& objects) {
  return filtered(
      objects, [](const Tree& object) { return text_at(object, {"kind"}) == "Pod"; },
      [](const Tree& pod) { return kube::read_pod(pod, {}); });
}

struct PodCounts {
  std::int64_t all = 0;
  std::int64_t healthy = 0;
};

PodCounts count_selected(const kube::DisruptionBudget& budget, const std::vector<kube::Pod>& pods) {
  PodCounts counts;
  for (const kube::Pod& pod : pods) {
    if (!may_be_equal(pod.meta.name_space, budget.meta.name_space) || !budget.selector ||
        !kube::selects(*budget.selector, pod.meta.labels))
      continue;
    ++counts.all;
    if (!pod.is_leaving() && pod.is_ready().value_or(pod.phase != "Pending")) ++counts.healthy;
  }
  return counts;
}

/// Only the difference is applied, because the status may count pods that the input lacks.
void recount_budget(Tree& object, const std::vector<kube::Pod>& old_pods,
                    const std::vector<kube::Pod>& new_pods) {
  const kube::DisruptionBudget budget = kube::read_disruption_budget(object);
  const PodCounts before = count_selected(budget, old_pods);
  const PodCounts after = count_selected(budget, new_pods);
  const bool is_computed = budget.allowed && (budget.expected_pods != 0 || before.all == 0);
  if (!is_computed || (before.all == after.all && before.healthy == after.healthy)) return;

  Tree& status = map_at(object, "status");
  const std::int64_t was_expected = budget.expected_pods.value_or(before.all);
  const std::int64_t was_healthy = std::clamp<std::int64_t>(
      value_at(status, {"currentHealthy"}).as_int().value_or(before.healthy), 0, INT32_MAX);
  const auto expected = std::max<std::int64_t>(0, was_expected + after.all - before.all);
  const auto healthy =
      std::clamp<std::int64_t>(was_healthy + after.healthy - before.healthy, 0, expected);
  const std::int64_t desired = budget.least_of(expected);

  kube::put(status, "expectedPods", expected);
  kube::put(status, "currentHealthy", healthy);
  kube::put(status, "desiredHealthy", desired);
  kube::put(status, "disruptionsAllowed", std::max<std::int64_t>(0, healthy - desired));
  mark_simulated(object);
}

using UsageByNamespace = std::map<std::string, kube::QuotaAmounts>;

void add_usage(const Tree& object, UsageByNamespace& usage) {
  kube::QuotaAmounts& sum = usage[text_at(object, {"metadata", "namespace"})];
  for (const auto& [key, amount] : kube::quota_usage(object)) sum[key] += amount;
}

/// Like recount_budget(), this applies only the difference.
void recount_quota(Tree& object, const UsageByNamespace& before, const UsageByNamespace& after) {
  const auto amount_in = [&](const UsageByNamespace& usage, const std::string& key) {
    return sum_of(usage, [&](const auto& entry) {
      const bool is_own = may_be_equal(entry.first, text_at(object, {"metadata", "namespace"}));
      return is_own ? lookup(entry.second, key) : 0.0;
    });
  };

  const Tree used = value_at(object, {"status", "used"});
  const kube::QuotaAmounts amounts = kube::read_quota_amounts(&used);
  for (const auto& entry : used.entries()) {
    const std::string key = kube::quota_key(entry.first);
    const double growth = amount_in(after, key) - amount_in(before, key);
    if (growth == 0) continue;
    const double amount = std::max(0.0, lookup(amounts, key) + growth);
    kube::put(map_at(map_at(object, "status"), "used"), entry.first,
              kube::canonical_quantity(fmt::format("{:.3f}", amount)));
  }
}

}  // namespace
}  // namespace writing

doc::Tree spec_of_claim(const kube::ClaimRequest& request) {
  doc::Tree spec = doc::Tree::map();
  if (!request.access_modes.empty())
    spec.set("accessModes", doc::to_list(request.access_modes, kube::text));
  map_at(spec, "resources").set("requests", writing::storage_amount(request.bytes));
  if (request.storage_class) spec.set("storageClassName", kube::text(*request.storage_class));
  if (request.is_block) kube::put(spec, "volumeMode", "Block");
  return spec;
}

void quote_amounts(doc::Tree& container) {
  for (const char* key : {"requests", "limits"}) {
    if (const doc::Tree* amounts = container.at({"resources", key}))
      map_at(container, "resources").set(key, kube::texts(kube::read_texts(amounts)));
  }
}

StateWriter::StateWriter(const std::vector<doc::Tree>& given) {
  for (const doc::Tree& object : given) {
    const std::string kind = text_at(object, {"kind"});
    if (kind.empty() || is_cluster_object(object)) continue;
    put(object);
    if (kind == writing::kVolumeKind)
      model_volumes_.try_emplace(text_at(object, {"spec", "storageClassName"}), object);
  }

  given_pods_ = writing::pods_among(objects_);
  for (const doc::Tree& object : objects_) writing::add_usage(object, given_usage_);
}

doc::Tree* StateWriter::find(const ObjectKey& key) {
  for (auto [entry, end] = positions_.equal_range(key.name); entry != end; ++entry) {
    doc::Tree& object = objects_[entry->second];
    const ObjectKey found = writing::key_of(object);
    if (found.kind == key.kind && writing::may_be_equal(found.name_space, key.name_space))
      return &object;
  }
  return nullptr;
}

doc::Tree& StateWriter::put(doc::Tree object) {
  const ObjectKey key = writing::key_of(object);
  assert(!key.kind.empty());
  if (doc::Tree* known = find(key)) return *known = std::move(object);

  positions_.emplace(key.name, objects_.size());
  return objects_.emplace_back(std::move(object));
}

void StateWriter::erase(const ObjectKey& key) {
  if (key.kind == writing::kClaimKind) release_volume(key);
  if (doc::Tree* object = find(key)) *object = doc::Tree();
}

void StateWriter::count_as_given(const doc::Tree& pod) {
  given_pods_.push_back(kube::read_pod(pod, {}));
  writing::add_usage(pod, given_usage_);
}

void StateWriter::add_capacity(const std::vector<kube::Machine>& nodes,
                               const std::vector<kube::PersistentVolume>& volumes) {
  for (const kube::Machine& node : nodes) {
    if (find({"Node", node.name}) == nullptr) put(writing::node_object(node));
  }

  for (const kube::PersistentVolume& volume : volumes) {
    if (!volume.available || find({writing::kVolumeKind, volume.name}) != nullptr) continue;
    const kube::Machine* host = find_where(
        nodes, [&](const kube::Machine& node) { return selects(volume.node_terms, node); });
    if (host != nullptr) put(writing::volume_object(volume, writing::host_topology(*host)));
  }
}

void StateWriter::mount(kube::ClaimRequest claim, const std::string& name_space,
                        kube::Machine node) {
  node.labels.merge(writing::host_topology(node));
  mounts_.push_back({.claim = std::move(claim), .name_space = name_space, .node = std::move(node)});
}

void StateWriter::expand(const ObjectKey& claim, std::int64_t bytes) {
  doc::Tree* object = find(claim);
  assert(object != nullptr);
  const doc::Tree amount = writing::storage_amount(bytes);
  map_at(map_at(*object, "spec"), "resources").set("requests", amount);
  map_at(*object, "status").set("capacity", amount);

  if (doc::Tree* volume = volume_of(claim)) {
    map_at(*volume, "spec").set("capacity", amount);
    writing::mark_simulated(*volume);
  }
}

void StateWriter::renew_heartbeats(std::int64_t now) {
  for (doc::Tree& node : objects_) {
    if (text_at(node, {"kind"}) != "Node" || !value_at(node, {"status", "conditions"}).is_list())
      continue;
    for (doc::Tree& condition : node.find("status")->find("conditions")->items()) {
      const auto heartbeat = kube::parse_time(text_at(condition, {"lastHeartbeatTime"}));
      const bool is_ready =
          text_at(condition, {"type"}) == "Ready" && text_at(condition, {"status"}) == "True";
      if (is_ready && heartbeat && *heartbeat + kNodeReportSeconds < now)
        kube::put_time(condition, "lastHeartbeatTime", now);
    }
  }
}

std::vector<doc::Tree> StateWriter::finish() && {
  bind_volumes();

  const std::vector<kube::Pod> pods = writing::pods_among(objects_);
  writing::UsageByNamespace usage;
  for (const doc::Tree& object : objects_) writing::add_usage(object, usage);
  for (doc::Tree& object : objects_) {
    if (text_at(object, {"kind"}) == "ResourceQuota")
      writing::recount_quota(object, given_usage_, usage);
    if (text_at(object, {"kind"}) == "PodDisruptionBudget")
      writing::recount_budget(object, given_pods_, pods);
  }

  return objects_ | ranges::views::filter(&doc::Tree::is_map) | ranges::views::move |
         ranges::to<std::vector>();
}

doc::Tree* StateWriter::volume_of(const ObjectKey& claim) {
  const std::string name = text_at(or_null(find(claim)), {"spec", "volumeName"});
  if (!name.empty()) return find({writing::kVolumeKind, name});
  if (model_volumes_.empty()) return nullptr;

  return find_where(objects_, [&](const doc::Tree& volume) {
    const doc::Tree& reference = value_at(volume, {"spec", "claimRef"});
    return text_at(reference, {"name"}) == claim.name &&
           writing::may_be_equal(text_at(reference, {"namespace"}), claim.name_space) &&
           text_at(volume, {"status", "phase"}) != "Released";
  });
}

void StateWriter::release_volume(const ObjectKey& claim) {
  doc::Tree* object = volume_of(claim);
  if (object == nullptr) return;

  auto storage = std::make_shared<kube::SchedulingState>();
  storage->add(*object);
  storage->add(or_null(find({"StorageClass", text_at(*object, {"spec", "storageClassName"})})));
  if (storage->volumes.empty()) return;
  const kube::PersistentVolume& volume = storage->volumes.front();

  if (volume.is_retained) {
    writing::set_volume_phase(*object, "Released");
  } else if (kube::VolumeBinder(storage).needs_local({claim.name, volume.storage_class})) {
    // The provisioner of local volumes wipes the disk and offers it again.
    map_at(*object, "spec").erase("claimRef");
    writing::set_volume_phase(*object, "Available");
  } else {
    *object = doc::Tree();
  }
}

void StateWriter::bind_volumes() {
  if (mounts_.empty()) return;
  auto storage = std::make_shared<kube::SchedulingState>();
  for (const doc::Tree& object : objects_) storage->add(object);
  storage->nodes.clear();
  std::map<std::string, std::size_t> node_indexes;
  for (const Mount& mount : mounts_) {
    if (node_indexes.try_emplace(mount.node.name, storage->nodes.size()).second)
      storage->nodes.push_back(mount.node);
  }
  kube::VolumeBinder binder(storage);

  for (const Mount& mount : mounts_) {
    kube::PodRules pod;
    pod.name_space = mount.name_space;
    pod.claims = {mount.claim};
    auto claims = binder.claims_of(pod);
    if (claims.unbound.empty()) continue;
    // The written PVC lacks the selector of the request.
    claims.unbound.front().first = &mount.claim;
    const auto match = binder.match(claims, node_indexes.at(mount.node.name));
    if (!match.refusal.empty()) continue;
    binder.bind(pod, match);

    doc::Tree* volume =
        match.volumes.empty()
            ? provision(mount, claims.unbound.front().second.name)
            : find({writing::kVolumeKind, storage->volumes[match.volumes.begin()->second].name});
    if (volume == nullptr) continue;
    map_at(*volume, "spec")
        .set("claimRef", kube::texts(kube::Labels{{"name", mount.claim.name},
                                                  {"namespace", mount.name_space}}));
    writing::set_volume_phase(*volume, "Bound");

    if (doc::Tree* claim = find({writing::kClaimKind, mount.claim.name, mount.name_space})) {
      kube::put(map_at(*claim, "spec"), "volumeName", writing::key_of(*volume).name);
      kube::put(map_at(*claim, "spec"), "storageClassName",
                text_at(*volume, {"spec", "storageClassName"}));
      kube::put(map_at(*claim, "status"), "phase", "Bound");
      map_at(*claim, "status").set("capacity", value_at(*volume, {"spec", "capacity"}));
    }
  }
}

doc::Tree* StateWriter::provision(const Mount& mount, const std::string& storage_class) {
  kube::SchedulingState models;
  models.add(lookup(model_volumes_, storage_class));
  const doc::Tree* class_object = find({"StorageClass", storage_class});
  // A single volume would make a list that was never given look complete.
  const bool lists_volumes = !model_volumes_.empty() || given_pods_.empty();
  if (models.volumes.empty() && (class_object == nullptr || !lists_volumes)) return nullptr;

  kube::PersistentVolume volume;
  const auto name_from = [](const std::string& seed) {
    return "pvc-" + sha256_hex(seed).substr(0, 16);
  };
  volume.name = name_from(mount.name_space + "/" + mount.claim.name);
  // A retained volume of an earlier PVC of this name may still exist.
  while (find({writing::kVolumeKind, volume.name}) != nullptr) volume.name = name_from(volume.name);
  volume.storage_class = storage_class;
  volume.bytes = mount.claim.bytes;
  volume.access_modes = mount.claim.access_modes;
  volume.is_block = mount.claim.is_block;

  kube::Labels topology;
  if (models.volumes.empty()) {
    volume.is_retained = text_at(*class_object, {"reclaimPolicy"}) == "Retain";
    if (mount.node.labels.contains(kube::kZoneLabel))
      topology[kube::kZoneLabel] = mount.node.labels.at(kube::kZoneLabel);
  } else {
    volume.is_retained = models.volumes.front().is_retained;
    topology = writing::topology_like(models.volumes.front(), mount.node);
  }
  return &put(writing::volume_object(volume, topology));
}

}  // namespace ballast::operators
