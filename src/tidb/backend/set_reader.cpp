// SPDX-License-Identifier: BSD-2-Clause
// The spec of one set of pods.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "kube/object.hpp"
#include "kube/quantity.hpp"
#include "operators/input/map_reader.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/pod_template.hpp"
#include "tidb/backend/readers.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

constexpr std::int64_t kMostWhole = 2147483647;

std::string shown(const Tree& node) {
  if (node.is_map()) return "a mapping";
  if (node.is_list()) return "a list";
  if (node.is_null()) return "nothing";
  return node.as_string() ? quoted_value(node.text()) : node.text();
}

class SetReader {
 public:
  SetReader(const RawCluster& cluster, const RawSet& raw, Diagnostics& errors,
            std::vector<Remark>& remarks)
      : cluster_(cluster), raw_(raw), errors_(errors), remarks_(remarks) {}

  SetSpec read(NameStyle style) {
    names(style);
    replicas();
    image();
    resources();
    keys();
    inherited();
    storage();
    numbers();
    rollout();
    set_main_requests(set_.placement, cpu_milli_, memory_bytes_);
    set_.block = std::make_shared<const Tree>(element_);
    return std::move(set_);
  }

 private:
  const Tree* find(std::string_view key) { return fields_.raw(key); }
  /// The component if it sets `key`, otherwise the cluster, from which it inherits the value.
  const FieldReader& holder_of(std::string_view key) const {
    return fields_.has(key) ? fields_ : root_;
  }
  std::string own_or_inherited(std::string_view key) const { return holder_of(key).string(key); }

  std::string path(std::string_view key) const { return fields_.path_of(key); }

  void names(NameStyle style) {
    set_.component = raw_.component;
    set_.name = raw_.name;
    set_.path = raw_.path;
    set_.statefulset =
        statefulset_name(cluster_.name, set_.component, set_.name, style.default_name);
    set_.config_map = config_map_name(cluster_.name, set_.component, set_.name, style);
    if (!cluster_.name.empty() && set_.statefulset.size() > kLongestStatefulSet) {
      const Tree* name = element_.find("name");
      errors_.add(
          "E005", set_.path,
          fmt::format("the StatefulSet name {} would have {} characters, but the limit is {}",
                      set_.statefulset, set_.statefulset.size(), kLongestStatefulSet),
          (name == nullptr ? element_ : *name).place());
    }
    if (!raw_.statefulset.empty()) set_.statefulset = set_.config_map = raw_.statefulset;
  }

  void replicas() {
    const Tree* node = find("replicas");
    if (node == nullptr) return missing("replicas");
    set_.replicas = replica_count(*node, path("replicas"), shown(*node), errors_);
  }

  void missing(std::string_view key) {
    operators::add_missing(errors_,
                           {"E008", set_.path, fmt::format("{} is missing", key),
                            is_chart_ ? " (give the chart's values file first)" : ""},
                           element_, key, [&](std::string_view written) {
                             return is_component_key(written, is_chart_, set_.component);
                           });
  }

  void image() {
    const std::string base = fields_.string("baseImage");
    std::string version = fields_.string("version");
    if (version.empty() && !is_chart_) version = root_.string("version");
    if (!is_chart_ && !base.empty()) {
      set_.image = version.empty() ? base : base + ":" + version;
      set_.has_base_image = true;
    } else if (!fields_.string("image").empty()) {
      set_.image = fields_.string("image");
    } else if (raw_.image_required) {
      missing("image");
    } else {
      set_.image = default_image(set_.component);
      if (!version.empty()) set_.image += ":" + version;
    }
    set_.version = image_tag(set_.image).value_or("");
    set_.pod_template["image"] = set_.image;
    set_.shown["image"] = set_.image;
  }

  void resources() {
    const Tree* requests = find("requests");
    const Tree* limits = find("limits");
    std::string prefix = set_.path;
    if (is_chart_) {
      const Tree* all = find("resources");
      if (all == nullptr) return;
      requests = all->find("requests");
      limits = all->find("limits");
      prefix = path("resources");
    }
    if (requests != nullptr) {
      const std::string where = prefix + ".requests";
      put("requests", canonical_quantities(*requests, where, "storage", errors_));
      show("requests", *requests);
      FieldReader amounts(requests, where, errors_);
      amounts.cpu_and_memory(cpu_milli_, memory_bytes_);
      set_.storage_bytes = amounts.units("storage");
    }
    if (limits != nullptr) {
      put("limits", canonical_quantities(*limits, prefix + ".limits", "storage", errors_));
      show("limits", *limits);
      const auto capacity =
          quantity_units(limits->find("storage"), prefix + ".limits.storage", errors_);
      if (capacity && row_of(set_.component).is_store()) {
        put("limits.storage", fmt::format("{}", *capacity));
      }
    }
  }

  void show(const std::string& field, const Tree& value) { show_field(set_, field, &value); }

  void put(const std::string& field, std::string value, KeyUse use = KeyUse::Template) {
    put_field(use == KeyUse::Config ? set_.config : set_.pod_template, field, std::move(value));
  }

  void keys() {
    for (const auto& [key, value] : element_.entries()) {
      const auto use = component_key_use(key, is_chart_, set_.component);
      if (!use) {
        unknown(key, value);
        continue;
      }
      if (*use == KeyUse::Service && is_chart_) set_.service = canonical_fields(value);
      if (*use != KeyUse::Template && *use != KeyUse::Config) continue;
      const Field* field = find_field(Scope::Component, key, name_of(set_.component));
      // The fields of an object are read with their inheritance, in inherited().
      if (!is_chart_ && field != nullptr) continue;
      show(key, value);
      if (field == nullptr || !FieldValue{field, value}.is_default())
        put(key, canonical(value), *use);
    }
  }

  void unknown(const std::string& key, const Tree& value) {
    put(key, canonical(value));
    show(key, value);
    const auto near = nearest_component_key(key, is_chart_, set_.component);
    remarks_.push_back(
        {"W-UNKNOWN-KEY", path(key),
         fmt::format(
             "{}: unknown key {}{}; the plan treats a change to it as a change of the pod template",
             to_string(value.place()), quoted(key),
             near ? fmt::format(", did you mean \"{}\"?", *near) : "")});
  }

  void inherited() {
    // The chart passes only a few cluster-level keys on to the pods.
    Tree chart = Tree::map();
    for (const auto& [key, field] : {std::pair{"schedulerName", "schedulerName"},
                                     {"timezone", "timezone"},
                                     {"extraLabels", "labels"}}) {
      if (const Tree* value = root_.raw(key)) chart.set(field, *value);
    }
    const Tree& spec = is_chart_ ? chart : root_of(cluster_, raw_);
    Tree pod = element_;
    for (const FieldValue& one : pod_fields(name_of(set_.component), element_, spec)) {
      show(std::string(one.field->name), one.value);
      pod.set(one.field->name, one.value);
    }
    const PodInputs inputs = pod_inputs(name_of(set_.component), element_, spec);
    for (const KeyUse use : {KeyUse::Template, KeyUse::Config}) {
      for (const auto& [key, value] :
           (use == KeyUse::Config ? inputs.config : inputs.pod_template).entries()) {
        if (key != "config") show(key, value);
        put(key, canonical(value), use);
      }
    }
    if (!is_chart_)
      set_.service = canonical_fields(service_inputs(name_of(set_.component), element_, spec));
    if (set_.component == Component::Tidb && root_.child("binlog").child("pump").flag("create"))
      put("binlog", "on");
    set_.placement = component_placement(pod, cluster_, raw_);
    set_.merged_block = std::make_shared<const Tree>(std::move(pod));
  }

  void storage() {
    set_.storage_class = fields_.string("storageClassName");
    set_.data_sub_dir = fields_.string("dataSubDir");
    if (const std::string_view data = row_of(set_.component).data_volume; !data.empty())
      set_.claim_templates.emplace_back(data);
    storage_claims();
    for (const MapReader& volume : fields_.children("storageVolumes")) {
      const std::string name = volume.string("name");
      set_.volumes[name] = canonical(*volume.node());
      set_.claim_templates.push_back(fmt::format("{}-{}", name_of(set_.component), name));
      if (const std::string mount = volume.string("mountPath"); !mount.empty()) {
        set_.pod_template["storageVolumes"] += fmt::format("{}={},", name, mount);
        set_.shown[fmt::format("storageVolumes[{}].mountPath", name)] = mount;
      }
    }
  }

  /// TiFlash lists its volumes in storageClaims. The first one is its data volume.
  void storage_claims() {
    const Tree* claims = find("storageClaims");
    if (claims == nullptr || claims->items().empty()) return;
    const Tree& first = claims->items().front();
    set_.storage_class = text_of(first.find("storageClassName"));
    set_.storage_bytes =
        quantity_units(first.at({"resources", "requests", "storage"}),
                       path("storageClaims[0].resources.requests.storage"), errors_);
    for (std::size_t i = 1; i < claims->items().size(); ++i)
      set_.claim_templates.push_back(fmt::format("data{}", i));
    if (claims->items().size() > 1)
      set_.shown["storageClaims"] = set_.pod_template["storageClaims"] =
          counted(claims->items().size(), "volume");
  }

  void whole(const Tree* node, std::string_view key, std::int64_t& into, std::int64_t least) {
    if (node == nullptr) return;
    if (const auto number = node->as_int(); number >= least && number <= kMostWhole) {
      into = *number;
    } else {
      fields_.complain(
          "E015", *node, key,
          fmt::format("must be a whole number, {} or more, found {}", least, shown(*node)));
    }
  }

  void seconds(std::string_view key, std::int64_t& into) {
    const Tree* node = find(key);
    if (node == nullptr) return;
    if (const auto duration = duration_seconds(node->text())) {
      into = *duration;
    } else {
      fields_.reject("E015", key, "must be a duration such as 90s or 1h30m, found " + shown(*node));
    }
  }

  void numbers() {
    whole(find("maxFailoverCount"), "maxFailoverCount", set_.max_failover, 0);
    if (is_chart_ && set_.component == Component::Tidb && set_.max_failover == 0) {
      set_.max_failover = 3;
      remarks_.push_back(
          {"W-MAXFAILOVER-ZERO", path("maxFailoverCount"),
           "the chart treats 0 as \"not set\", so failover stays enabled with a limit of 3"});
    }
    if (set_.component == Component::Pd || set_.component == Component::Tikv) {
      constexpr const char* kSpares = "spareVolReplaceReplicas";
      const Tree* spares = find(kSpares);
      set_.spare_replicas =
          spares == nullptr ? 1 : replica_count(*spares, path(kSpares), shown(*spares), errors_);
    }
    if (is_chart_) return;
    seconds("evictLeaderTimeout", set_.evict_leader_s);
    seconds("waitLeaderTransferBackTimeout", set_.transfer_back_s);
    if (const Tree* policy = find("scalePolicy")) {
      whole(policy->find("scaleInParallelism"), "scalePolicy.scaleInParallelism",
            set_.scale_in_parallelism, 1);
      whole(policy->find("scaleOutParallelism"), "scalePolicy.scaleOutParallelism",
            set_.scale_out_parallelism, 1);
    }
    set_.recover_failover = fields_.flag("recoverFailover");
    set_.recover_by_uid = fields_.child("failover").string("recoverByUID");
    set_.suspended = holder_of("suspendAction").child("suspendAction").flag("suspendStatefulSet");
  }

  void rollout() {
    if (is_chart_) {
      set_.config_rollout = root_.flag("enableConfigMapRollout");
      return;
    }
    set_.config_rollout = own_or_inherited("configUpdateStrategy") == "RollingUpdate" &&
                          !row_of(set_.component).reloads_config;
    set_.manages_config = fields_.has("config") || row_of(set_.component).is_optional;
    set_.has_config_digest = set_.manages_config && set_.config_rollout;
    set_.on_delete = own_or_inherited("statefulSetUpdateStrategy") == "OnDelete";
  }

  const RawCluster& cluster_;
  const RawSet& raw_;
  Diagnostics& errors_;
  std::vector<Remark>& remarks_;
  const bool is_chart_ = cluster_.form == Form::Values;
  const Tree& element_ = raw_.element;
  FieldReader fields_{&element_, raw_.path, errors_};
  FieldReader root_{&root_of(cluster_, raw_), "", errors_};
  SetSpec set_;
  std::int64_t cpu_milli_ = 0;
  std::int64_t memory_bytes_ = 0;
};

}  // namespace

void show_field(SetSpec& set, const std::string& field, const Tree* value) {
  std::erase_if(set.shown, [&](const auto& leaf) {
    return leaf.first == field || leaf.first.starts_with(field + ".") ||
           leaf.first.starts_with(field + "[");
  });
  if (value != nullptr) flatten(*value, field, set.shown);
}

SetSpec read_set(const RawCluster& cluster, const RawSet& set, NameStyle style, Diagnostics& errors,
                 std::vector<Remark>& remarks) {
  return SetReader(cluster, set, errors, remarks).read(style);
}

namespace {

Placement placement_from(kube::PodRules pod, const Tree& manifest) {
  Placement placement;
  placement.pod_spec = std::make_shared<const Tree>(value_at(manifest, {"spec"}));
  placement.node_selector = pod.node_selector;
  for (const kube::NodeTerm& term : pod.node_terms) placement.node_terms.push_back(term.labels);
  for (const kube::PodTerm& term : pod.anti_affinity)
    placement.anti_affinity.push_back(
        {term.topology_key, term.selector.value_or(kube::Selector{})});
  placement.tolerations = pod.tolerations;
  placement.scheduler = pod.scheduler;
  placement.pod = std::make_shared<const kube::PodRules>(std::move(pod));
  return placement;
}

kube::PodRules read_component_pod(const Tree& pod_spec, Component component) {
  kube::PodRules pod = kube::read_pod_rules(pod_spec);
  if (doc::is_true(pod_spec.find("hostNetwork")) && !contains(kComponents, component))
    pod.unchecked.push_back(fmt::format("the host ports of {}", name_of(component)));
  return pod;
}

kube::ClaimRequest claim_template(std::string name, const Tree* storage_class, const Tree* size) {
  kube::ClaimRequest claim{std::move(name)};
  if (storage_class != nullptr && !storage_class->is_null())
    claim.storage_class = storage_class->text();
  claim.bytes = kube::parse_quantity(text_of(size)).value_or(kube::Quantity{}).value();
  claim.access_modes = {"ReadWriteOnce"};
  return claim;
}

}  // namespace

bool is_enabled(const Sidecar& sidecar, const Tree& block) {
  const Tree* value = block.find(sidecar.switch_key);
  return sidecar.is_default ? text_of(value) != "false" : doc::is_true(value);
}

void set_main_requests(Placement& placement, std::int64_t cpu_milli, std::int64_t memory_bytes) {
  placement.cpu_milli = cpu_milli;
  placement.memory_bytes = memory_bytes;
  if (!placement.pod) return;
  placement.extra_cpu_milli = kube::amount_of(placement.pod->requests, "cpu") - cpu_milli;
  placement.extra_memory_bytes = kube::amount_of(placement.pod->requests, "memory") - memory_bytes;
}

Placement component_placement(const Tree& component, const RawCluster& cluster, const RawSet& set) {
  const bool is_chart = cluster.form == Form::Values;
  const bool is_own_cluster = cluster.form == Form::Hetero && set.name != kDefaultSet;
  const Tree manifest =
      component_pod(name_of(set.component), component, is_own_cluster ? set.name : cluster.name);
  kube::PodRules pod = read_component_pod(value_at(manifest, {"spec"}), set.component);
  pod.labels = kube::read_texts(component.find("labels"));
  Placement placement = placement_from(std::move(pod), manifest);

  const std::string name(name_of(set.component));
  const Tree* data_class = component.find("storageClassName");
  // An empty class name asks for a volume without a class, not for the default class.
  if (!is_chart && data_class != nullptr && data_class->as_string() == "")
    placement.claims.push_back(
        claim_template(name, data_class, component.at({"requests", "storage"})));
  const std::vector<Tree>& tiflash_claims = items_of(component.find("storageClaims"));
  for (std::size_t i = 1; i < tiflash_claims.size(); ++i) {
    placement.claims.push_back(
        claim_template(fmt::format("data{}", i), tiflash_claims[i].find("storageClassName"),
                       tiflash_claims[i].at({"resources", "requests", "storage"})));
  }
  for (const Tree& volume : items_of(component.find("storageVolumes"))) {
    const Tree* own_class = volume.find("storageClassName");
    placement.claims.push_back(claim_template(fmt::format("{}-{}", name, text_at(volume, {"name"})),
                                              text_of(own_class).empty() ? data_class : own_class,
                                              volume.find("storageSize")));
  }
  return placement;
}

Placement group_placement(const Tree& spec, const SetSpec& set) {
  const Tree manifest = group_pod(set.component, spec);
  kube::PodRules pod = read_component_pod(value_at(manifest, {"spec"}), set.component);
  pod.labels = kube::read_texts(spec.at({"overlay", "pod", "metadata", "labels"}));
  if (spec.at({"overlay", "volumeClaims"}) != nullptr)
    pod.unchecked.emplace_back("overlay.volumeClaims");
  Placement placement = placement_from(std::move(pod), manifest);
  set_main_requests(placement, set.placement.cpu_milli, set.placement.memory_bytes);
  for (const Tree& volume : items_of(spec.find("volumes"))) {
    if (text_at(volume, {"name"}) == "data") continue;
    placement.claims.push_back(claim_template(
        text_at(volume, {"name"}), volume.find("storageClassName"), volume.find("storage")));
  }
  return placement;
}

}  // namespace ballast::tidb
