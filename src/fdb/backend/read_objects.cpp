// SPDX-License-Identifier: BSD-2-Clause
// Pods and other Kubernetes objects.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/notations.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "kube/objects.hpp"
#include "operators/input/operator_scope.hpp"

namespace ballast::fdb {

// Pods, volume claims, services, config maps and nodes, as kubectl prints them.

namespace {

using doc::Tree;
using kube::ObjectMeta;

class ObjectReader {
 public:
  ObjectReader(Cluster& cluster, const ReadContext& context, bool has_peers)
      : cluster_(cluster), context_(context), has_peers_(has_peers) {}

  void run(const std::vector<Tree>& objects) {
    for (const Tree& object : objects) read(object);
    // An export of the operator alone says nothing about the pods of the database.
    if (has_operator_pod_ && (own_ > 0 || cluster_.groups.empty())) cluster_.given.pods = true;
    if (has_peers_ && own_ == 0) {
      cluster_.given.pods = false;
      cluster_.given.volumes = false;
      cluster_.given.services = false;
    } else if (foreign_place_ && own_ == 0 && !cluster_.groups.empty()) {
      context_.errors->add(
          "F016", "",
          fmt::format("the pods, PVCs or services belong to another cluster: expected those of {}",
                      cluster_.name),
          *foreign_place_);
    }
    for (ProcessGroup& group : cluster_.groups)
      group.taints = lookup(cluster_.node_taints, group.pod ? group.pod->node : "", group.taints);
    mark_missing_hashes();
    const auto is_budget = [](const Tree& one) {
      return text_at(one, {"kind"}) == "PodDisruptionBudget";
    };
    if (!cluster_.given.nodes && std::ranges::none_of(objects, is_budget)) return;
    auto scheduling = std::make_shared<kube::SchedulingState>();
    for (const Tree& object : objects) scheduling->add(object);
    cluster_.surroundings = scheduling;
    if (cluster_.given.nodes) cluster_.scheduling = scheduling;
  }

 private:
  void read(const Tree& node) {
    const auto metadata = kube::read_metadata(node);
    if (!metadata) {
      context_.errors->add("F004", "", metadata.error().message, metadata.error().place);
      return;
    }
    const std::string& kind = metadata->kind;
    const MapReader object = MapReader::lenient(&node, kind + "/" + metadata->name, context_);
    if (kind == "Node") return read_node(node, *metadata);
    if (kind == "ConfigMap") return read_config_map(object, *metadata);
    const bool is_pod = kind == "Pod";
    const bool is_claim = kind == "PersistentVolumeClaim";
    const bool is_service = kind == "Service";
    if (!is_pod && !is_claim && !is_service) return;
    if (is_pod && !belongs(*metadata) &&
        std::ranges::any_of(doc::items_of(node.at({"spec", "containers"})),
                            operators::runs_any_operator)) {
      has_operator_pod_ = true;
      return;
    }
    if (is_pod) cluster_.given.pods = true;
    if (is_claim) cluster_.given.volumes = true;
    if (is_service) cluster_.given.services = true;
    if (!belongs(*metadata) || has_other_owner(object)) {
      if (!foreign_place_) foreign_place_ = node.place();
      return;
    }
    ++own_;
    const std::string id = label(*metadata, cluster_.spec.id_labels.front(), "fdb-instance-id");
    if (is_service && id.empty()) {
      if (metadata->name == cluster_.name) cluster_.has_headless_service = true;
      return;
    }
    ProcessGroup* group = group_of(id, *metadata, object);
    if (group == nullptr) return;
    if (is_pod) read_pod(object, *metadata, *group);
    if (is_claim) read_claim(node, *metadata, *group);
    if (is_service) {
      // One that is being deleted holds nothing up.
      group->has_service = metadata->deletion_timestamp.empty();
      group->service_ip = object.child("spec").string("clusterIP");
    }
  }

  /// Pods of a Deployment or a Job may carry the cluster's labels, for example those of a client.
  [[nodiscard]] bool has_other_owner(const MapReader& object) const {
    bool has_other = false;
    for (const MapReader& owner : object.child("metadata").children("ownerReferences")) {
      if (owner.string("kind") == "FoundationDBCluster" && owner.string("name") == cluster_.name)
        return false;
      has_other = has_other || cluster_.spec.filter_on_owner || owner.flag("controller");
    }
    return has_other;
  }

  [[nodiscard]] bool is_in_namespace(const ObjectMeta& metadata) const {
    return cluster_.name_space == (metadata.name_space.empty() ? "default" : metadata.name_space);
  }

  [[nodiscard]] bool belongs(const ObjectMeta& metadata) const {
    if (!is_in_namespace(metadata)) return false;
    for (const auto& [key, value] : cluster_.spec.match_labels) {
      if (label(metadata, key, "fdb-cluster-name") != value) return false;
    }
    return true;
  }

  ProcessGroup* group_of(const std::string& id, const ObjectMeta& metadata,
                         const MapReader& object) {
    if (!parse_group_id(id)) {
      if (metadata.kind == "Pod") {
        object.reject("F012", "",
                      quoted(id) + ": expected a process group label that ends with a number");
      }
      return nullptr;
    }
    if (cluster_.find(id) == nullptr && !metadata.deletion_timestamp.empty()) return nullptr;
    std::string class_name =
        label(metadata, cluster_.spec.class_labels.front(), "fdb-process-class");
    if (class_name.empty()) class_name = parse_group_id(id)->class_name;
    const auto c = parse_process_class(class_name);
    if (!c) {
      object.reject("F008", "", quoted(class_name) + ": expected a process class");
      return nullptr;
    }
    const bool is_new = cluster_.find(id) == nullptr;
    ProcessGroup& group = group_for(cluster_, id, *c);
    if (is_new && cluster_.given.status) {
      cluster_.disagreements.push_back(
          {"status-disagrees",
           id + " is not in the status, but " + metadata.kind + " " + metadata.name + " exists"});
    }
    if (!is_new && group.process_class != *c) {
      object.reject("F016", "",
                    fmt::format("{}: class {} contradicts the status, which says {}", quoted(id),
                                name(*c), name(group.process_class)));
    }
    return &group;
  }

  void read_node(const Tree& object, const ObjectMeta& metadata) {
    cluster_.given.nodes = true;
    kube::Machine machine = kube::read_machine(object, {});
    auto& taints = cluster_.node_taints[metadata.name];
    for (const kube::Taint& taint : machine.taints)
      taints.emplace_back(taint.key, taint.since.value_or(cluster_.now));
    cluster_.node_labels[metadata.name] = std::move(machine.labels);
  }

  void read_config_map(const MapReader& object, const ObjectMeta& metadata) {
    cluster_.given.config_maps = true;
    std::string name = config_map_name(cluster_.name);
    if (const auto& fields = cluster_.spec.fields.by_path;
        fields && predates(cluster_.spec, since::kFixedNames)) {
      const std::string own = lookup(*fields, "spec.configMap.metadata.name").json;
      if (!own.empty()) name = cluster_.name + "-" + own.substr(1, own.size() - 2);
    }
    if (metadata.name != name || !is_in_namespace(metadata)) return;
    cluster_.config_map = kube::read_texts(object.find("data"));
  }

  void read_pod(const MapReader& object, const ObjectMeta& metadata, ProcessGroup& group) {
    Pod pod = pod_of(object, metadata, group.process_class);
    if (pod.name != pod_name(cluster_.name, group.process_class, group.number)) {
      cluster_.disagreements.push_back({"status-disagrees", "pod " + pod.name +
                                                                " has the label of " + group.id +
                                                                ", which does not match its name"});
    }
    if (group.pod)
      object.reject("F016", "",
                    fmt::format("process group {} has more than one pod", quoted(group.id)));
    group.pod = std::move(pod);
  }

  void read_claim(const Tree& object, const ObjectMeta& metadata, ProcessGroup& group) {
    Volume volume;
    volume.name = metadata.name;
    volume.spec_hash = annotation(metadata, "last-applied-spec");
    volume.labels.assign(metadata.labels.begin(), metadata.labels.end());
    volume.annotations.assign(metadata.annotations.begin(), metadata.annotations.end());
    const kube::Claim claim = kube::read_claim(object, [this](const kube::Unreadable& part) {
      context_.errors->add("F015", fmt::format("{}/{}.{}", part.kind, part.name, part.path),
                           part.message, part.value.place());
    });
    volume.request_bytes = claim.request_bytes.value_or(0);
    volume.capacity_bytes = claim.capacity_bytes.value_or(0);
    volume.is_terminating = !metadata.deletion_timestamp.empty();
    group.volume = std::move(volume);
  }

  /// A missing hash says something only where other pods have one.
  void mark_missing_hashes() {
    const bool any = std::ranges::any_of(
        cluster_.groups, [](const ProcessGroup& g) { return g.pod && g.pod->has_config_hash; });
    if (any) return;
    for (ProcessGroup& group : cluster_.groups) {
      if (group.pod) group.pod->has_config_hash = true;
    }
  }

  Cluster& cluster_;
  const ReadContext& context_;
  bool has_operator_pod_ = false;
  bool has_peers_;
  std::optional<Place> foreign_place_;
  int own_ = 0;
};

}  // namespace

void read_objects(const std::vector<doc::Tree>& objects, Cluster& cluster,
                  const ReadContext& context, bool has_peers) {
  ObjectReader(cluster, context, has_peers).run(objects);
}

// Pods, as kubectl prints them.

namespace {

void read_phase(const MapReader& status, Pod& pod) {
  const std::string phase = status.string("phase");
  if (phase == "Pending") pod.phase = Phase::Pending;
  if (phase == "Failed") pod.phase = Phase::Failed;
  if (phase == "Succeeded") pod.phase = Phase::Succeeded;
  for (const MapReader& container : status.children("containerStatuses")) {
    if (!container.flag("ready", true)) pod.is_ready = false;
  }
  if (pod.phase != Phase::Pending) return;
  for (const kube::Condition& condition : kube::read_conditions(status.find("conditions"))) {
    if (condition.reason == "Unschedulable")
      pod.unschedulable = condition.message.empty() ? "Unschedulable" : condition.message;
  }
}

/// Reads a number that is written as text. After an error at `at`, it returns `least`.
int number_in(const MapReader& object, const std::string& text, const Tree& at,
              std::string_view key, int least, int most) {
  const auto value = whole_number(text);
  if (value && *value >= least && *value <= most) return static_cast<int>(*value);
  object.complain(
      "F015", at, key,
      fmt::format("{}: expected a whole number from {} to {}", quoted(text), least, most));
  return least;
}

int servers_of(const MapReader& object, const MapReader& spec, ProcessClass c) {
  const std::string variable = servers_variable(c);
  for (const std::string_view list : {"containers", "initContainers"}) {
    for (const MapReader& container : spec.children(list)) {
      for (const MapReader& entry : container.children("env")) {
        if (entry.value("name").text() == variable)
          return number_in(object, entry.string("value"), *entry.node(), "env." + variable, 1, 100);
      }
    }
  }
  return 1;
}

int family_of(const MapReader& object, const MapReader& spec, const ObjectMeta& metadata,
              ImageType image) {
  const std::string written = annotation(metadata, "ip-family");
  if (!written.empty())
    return number_in(object, written, *object.node(), "metadata.annotations.ip-family", 0, 6);
  if (image == ImageType::Unified) {
    const std::string configuration = annotation(metadata, "launcher-current-configuration");
    const auto at = configuration.find("\"ipFamily\":");
    if (at == std::string::npos) return 0;
    const std::string number =
        configuration.substr(at + 11, configuration.find_first_of(",}", at + 11) - (at + 11));
    return number_in(object, number, *object.node(),
                     "metadata.annotations.launcher-current-configuration", 0, 6);
  }
  for (const MapReader& container : spec.children("containers")) {
    const std::vector<Tree>& args = container.value("args").items();
    for (std::size_t i = 0; i + 1 < args.size(); ++i) {
      if (args[i].text() == "--public-ip-family")
        return number_in(object, args[i + 1].text(), args[i + 1], "args", 0, 6);
    }
  }
  return 0;
}

void read_ips(const MapReader& status, const ObjectMeta& metadata, Pod& pod) {
  pod.own_ip = status.string("podIP");
  if (pod.public_ip_source == IpSource::Service) {
    const std::string ip = annotation(metadata, "public-ip");
    if (is_address_text(ip)) pod.public_ips.push_back(ip);
    return;
  }
  if (pod.ip_family == 0) {
    if (is_address_text(pod.own_ip)) pod.public_ips.push_back(pod.own_ip);
    return;
  }
  for (const MapReader& item : status.children("podIPs")) {
    const std::string ip = item.string("ip");
    const bool is_v6 = ip.find(':') != std::string::npos;
    if (is_address_text(ip) && is_v6 == (pod.ip_family == 6)) pod.public_ips.push_back(ip);
  }
}

/// Kubernetes appends these to every pod, whatever its template says.
bool is_default_toleration(const Tree& toleration) {
  const std::string key = text_at(toleration, {"key"});
  return (key == "node.kubernetes.io/not-ready" || key == "node.kubernetes.io/unreachable") &&
         text_at(toleration, {"tolerationSeconds"}) == "300";
}

/// Every pod of the operator refers to its public address; one that does not was cut down by hand.
void read_whole_spec(const Tree& given, Pod& pod) {
  if (!given.is_map()) return;
  Tree spec = given;
  if (Tree* list = spec.find("tolerations"); list != nullptr && list->is_list())
    std::erase_if(list->items(), is_default_toleration);
  auto fields = leaves_of(spec);
  const auto refers_to = [&fields](std::string_view variable) {
    const std::string end = fmt::format(".env[{}].valueFrom.fieldRef.fieldPath", variable);
    return std::ranges::any_of(fields,
                               [&](const auto& field) { return field.first.ends_with(end); });
  };
  if (!refers_to("FDB_PUBLIC_IP")) return;
  pod.knows_own_ip = refers_to("FDB_POD_IP");
  pod.fields = std::make_shared<const decltype(fields)>(std::move(fields));
  pod.spec = std::make_shared<const Tree>(std::move(spec));
}

void read_reported_variables(const ObjectMeta& metadata, Pod& pod) {
  const auto parsed = doc::parse_json(annotation(metadata, "launcher-environment"), "");
  if (!parsed || parsed->empty() || !parsed->front().is_map()) return;
  pod.reported_variables = std::make_shared<const std::map<std::string, std::string>>(
      kube::read_texts(&parsed->front()));
}

void read_pod_version(Pod& pod) {
  for (const Container& container : pod.containers) {
    const bool is_main = container.name == "foundationdb";
    if (!is_main && container.name != "foundationdb-kubernetes-sidecar") continue;
    const std::string_view tag = split_image_name(container.image).tag.value_or("");
    // A suffix like -1 tells builds of one version apart.
    const auto version = parse_version(tag.substr(0, tag.find('-')));
    if (version) (is_main ? pod.version : pod.sidecar_version) = to_string(*version);
  }
}

}  // namespace

Pod pod_of(const MapReader& object, const ObjectMeta& metadata, ProcessClass c) {
  const MapReader spec = object.child("spec");
  const MapReader status = object.child("status");
  Pod pod;
  pod.name = metadata.name;
  pod.node = spec.string("nodeName");
  pod.created = kube::parse_time(metadata.creation_timestamp);
  pod.terminating_since = kube::parse_time(metadata.deletion_timestamp);
  pod.is_held = !object.child("metadata").value("finalizers").items().empty();
  read_phase(status, pod);
  read_pod_spec(spec, pod);
  const auto selector = kube::read_texts(spec.find("nodeSelector"));
  pod.node_selector.assign(selector.begin(), selector.end());
  pod.labels.assign(metadata.labels.begin(), metadata.labels.end());
  pod.annotations.assign(metadata.annotations.begin(), metadata.annotations.end());
  pod.servers = servers_of(object, spec, c);
  pod.image_type =
      annotation(metadata, "image-type") == "unified" ? ImageType::Unified : ImageType::Split;
  pod.public_ip_source =
      annotation(metadata, "public-ip-source") == "service" ? IpSource::Service : IpSource::Pod;
  pod.ip_family = family_of(object, spec, metadata, pod.image_type);
  read_ips(status, metadata, pod);
  pod.distribution_key = label(metadata, std::string(kPrefix) + "distribution-key", "");
  pod.config_hash = annotation(metadata, "last-applied-config-map");
  pod.has_config_hash = !pod.config_hash.empty();
  pod.outdated_seen = whole_number(annotation(metadata, "outdated-config-map-seen"));
  pod.has_node_note = !annotation(metadata, "current-node").empty();
  pod.is_isolated = annotation(metadata, "isolate-process-group") == "true";
  for (const MapReader& volume : spec.children("volumes"))
    pod.claim_name = volume.child("persistentVolumeClaim").string("claimName", pod.claim_name);
  read_pod_version(pod);
  read_reported_variables(metadata, pod);
  read_whole_spec(object.value("spec"), pod);
  return pod;
}

}  // namespace ballast::fdb
