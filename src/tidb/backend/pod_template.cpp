// SPDX-License-Identifier: BSD-2-Clause
// The pods that TiDB Operator builds.
#include "tidb/backend/pod_template.hpp"

#include <fmt/format.h>

#include <array>
#include <span>
#include <utility>

#include "core/find.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"

namespace ballast::tidb {
namespace pod_building {
namespace {

using doc::Tree;
using KeyPair = std::pair<std::string_view, std::string_view>;

std::vector<Tree>& list_at(Tree& parent, std::string_view key) {
  if (!value_at(parent, {key}).is_list()) parent.set(key, Tree::list());
  return parent.find(key)->items();
}

/// A strategic merge patch: an item of some lists changes the item with its key, or is added.
void apply_patch(Tree& base, const Tree& patch) {
  constexpr auto kMergeKeys = std::to_array<KeyPair>({{"containers", "name"},
                                                      {"env", "name"},
                                                      {"initContainers", "name"},
                                                      {"ports", "containerPort"},
                                                      {"volumeMounts", "mountPath"},
                                                      {"volumes", "name"}});
  for (const auto& [key, value] : patch.entries()) {
    const KeyPair* merge = find_by(kMergeKeys, key, &KeyPair::first);
    if (value.is_map()) {
      apply_patch(doc::map_at(base, key), value);
    } else if (merge != nullptr && value.is_list()) {
      const auto key_of = [&](const Tree& item) { return text_at(item, {merge->second}); };
      std::vector<Tree>& items = list_at(base, key);
      const std::size_t known = items.size();
      for (const Tree& item : value.items()) {
        const std::span old(items.data(), known);
        Tree* same = find_by(old, key_of(item), key_of);
        same != nullptr && same->is_map() ? apply_patch(*same, item) : items.push_back(item);
      }
    } else if (!value.is_null()) {
      base.set(key, value);
    }
  }
}

void copy_keys(const Tree& from, std::initializer_list<std::string_view> keys, Tree& to) {
  for (const std::string_view key : keys) {
    if (const Tree* value = from.find(key)) to.set(key, *value);
  }
}

/// `holder` has `requests` and `limits`, either directly or below `resources`, and may be null.
/// The image is a placeholder, because SetSpec has the real one.
Tree container_with(std::string_view name, const Tree* holder) {
  Tree container = Tree::map({{"name", kube::text(name)}, {"image", kube::text("built-in")}});
  if (holder != nullptr && holder->find("resources") != nullptr) holder = holder->find("resources");
  for (const char* key : {"requests", "limits"}) {
    const Tree* amounts = holder == nullptr ? nullptr : holder->find(key);
    if (amounts == nullptr || !amounts->is_map()) continue;
    Tree kept = *amounts;
    kept.erase("storage");  // This is the size of the data volume.
    doc::map_at(container, "resources").set(key, std::move(kept));
  }
  return container;
}

/// The ports become host ports if the pod uses the host network.
void add_ports(const ComponentRow& row, bool has_status_port, bool is_group, Tree& main) {
  const bool is_sql = row.component == Component::Tidb;
  const char* first = is_group          ? (is_sql ? "mysql-client" : "client")
                      : row.is_member() ? "client"
                                        : "server";
  const char* second = is_sql ? "status" : is_group ? "peer" : "server";
  for (const auto& [name, port] : {std::pair(first, row.ports[0]),
                                   {second, row.ports[1]},
                                   {"status", has_status_port ? row.status_port : 0}}) {
    if (port == 0) continue;
    list_at(main, "ports")
        .push_back(Tree::map({{"name", kube::text(name)}, {"containerPort", Tree::integer(port)}}));
  }
}

Tree with_tcp_handler(Tree probe) {
  probe.erase("type");
  probe.set("tcpSocket", Tree::map({{"port", kube::text("built-in")}}));
  return probe;
}

/// Without a path, the volume is not mounted.
void add_volume(const std::string& name, const std::string& path, Tree& spec, Tree& main) {
  if (item_named(spec.find("volumes"), name) == nullptr)
    list_at(spec, "volumes").push_back(Tree::map({{"name", kube::text(name)}}));
  if (path.empty()) return;
  list_at(main, "volumeMounts")
      .push_back(Tree::map({{"name", kube::text(name)}, {"mountPath", kube::text(path)}}));
}

/// Many settings decide whether the operator adds some volumes, such as those for TLS. If the user
/// mounts one, it is assumed to exist.
template <class Predicate>
void add_optional_volumes(Tree& spec, Predicate is_optional) {
  for (const char* key : {"containers", "initContainers"}) {
    for (Tree& container : std::vector(items_of(spec.find(key)))) {
      for (const Tree& mount : items_of(container.find("volumeMounts"))) {
        if (const std::string name = text_at(mount, {"name"}); is_optional(name))
          add_volume(name, "", spec, container);
      }
    }
  }
}

/// The operator makes each constraint a hard one and writes the selector itself. Of matchLabels,
/// it reads only the component and the instance.
Tree v1_spread(const Tree* constraints, std::string_view component, const std::string& cluster) {
  Tree list = Tree::list();
  for (const Tree& given : items_of(constraints)) {
    kube::Labels labels{{"app.kubernetes.io/component", std::string(component)},
                        {"app.kubernetes.io/instance", cluster}};
    for (auto& [key, value] : labels) {
      if (const Tree* other = given.at({"matchLabels", key})) value = other->text();
    }
    labels["app.kubernetes.io/name"] = "tidb-cluster";
    labels["app.kubernetes.io/managed-by"] = "tidb-operator";
    Tree rule = Tree::map({{"labelSelector", Tree::map({{"matchLabels", kube::texts(labels)}})}});
    rule.set("maxSkew", Tree::integer(1));
    rule.set("whenUnsatisfiable", kube::text("DoNotSchedule"));
    for (const char* key : {"topologyKey", "maxSkew", "minDomains", "nodeAffinityPolicy"}) {
      const Tree* value = given.find(key);
      if (value != nullptr &&
          (value->as_int().value_or(1) > 0 || key == std::string_view("minDomains")))
        rule.set(key, *value);
    }
    list.items().push_back(std::move(rule));
  }
  return list;
}

void add_v1_volumes(const ComponentRow& row, const Tree& block, Tree& spec, Tree& main) {
  if (row.script_in_config_map && row.component != Component::Tiproxy) {
    add_volume("annotations", "/etc/podinfo", spec, main);
    add_volume("config", fmt::format("/etc/{}", row.is_microservice() ? "pd" : row.name), spec,
               main);
    add_volume("startup-script", "/usr/local/bin", spec, main);
  }
  const std::ptrdiff_t own = std::ssize(list_at(spec, "volumes"));
  if (!row.data_volume.empty())
    add_volume(std::string(row.data_volume), data_directory(row.component, false), spec, main);
  for (std::size_t i = 1; i < items_of(block.find("storageClaims")).size(); ++i)
    add_volume(fmt::format("data{}", i), fmt::format("/data{}", i), spec, main);
  for (const Tree& volume : items_of(block.find("storageVolumes")))
    add_volume(fmt::format("{}-{}", row.name, text_at(volume, {"name"})),
               text_at(volume, {"mountPath"}), spec, main);
  // A PVC template of a StatefulSet replaces a volume of the same name.
  std::vector<Tree>& volumes = list_at(spec, "volumes");
  const Tree claims = Tree::list({volumes.begin() + own, volumes.end()});
  for (const Tree& volume : items_of(block.find("additionalVolumes"))) {
    if (item_named(&claims, text_at(volume, {"name"})) == nullptr) volumes.push_back(volume);
  }
}

/// The main container is not among them.
void add_v1_helpers(const ComponentRow& row, const Tree& block, Tree& spec) {
  const auto add = [&](std::string_view list, std::string_view name, std::string_view key) {
    Tree& container = list_at(spec, list).emplace_back(container_with(name, block.find(key)));
    copy_keys(value_at(block, {key}), {"imagePullPolicy", "securityContext"}, container);
    copy_keys(value_at(block, {"helper"}), {"imagePullPolicy"}, container);
  };
  for (const Sidecar& sidecar : kSidecars) {
    if (sidecar.component == row.component && is_enabled(sidecar, block))
      add("containers", sidecar.name, sidecar.resources_key);
  }
  if (row.component == Component::Tiflash) add("initContainers", "init", "initializer");
  // A privileged init container with the resources of the main one then sets the sysctls.
  if (!row.sets_sysctls ||
      text_at(block, {"annotations", "tidb.pingcap.com/sysctl-init"}) != "true")
    return;
  if (!items_of(spec.at({"securityContext", "sysctls"})).empty()) {
    list_at(spec, "initContainers")
        .emplace_back(
            container_with(row.component == Component::Tiflash ? "sysctl" : "init", &block))
        .set("securityContext", Tree::map({{"privileged", Tree::boolean(true)}}));
  }
  erase_keys(spec.find("securityContext"), "sysctls");
}

Tree v1_main(std::string_view component, const Tree& block) {
  Tree main = container_with(component, &block);
  if (block.find("claims") != nullptr) copy_keys(block, {"claims"}, doc::map_at(main, "resources"));
  copy_keys(block, {"privileged"}, doc::map_at(main, "securityContext"));
  copy_keys(block, {"env", "envFrom", "imagePullPolicy", "lifecycle", "securityContext"}, main);
  if (component == "tidb") main.set("readinessProbe", with_tcp_handler(Tree::map()));
  for (const char* key : {"livenessProbe", "readinessProbe"}) {
    if (const Tree& probe = value_at(block, {key}); probe.is_map())
      main.set(key, with_tcp_handler(probe));
  }
  return main;
}

Tree v1_spec(std::string_view component, const Tree& block, const std::string& cluster) {
  Tree spec = Tree::map();
  if (is_true(block.find("hostNetwork")))
    spec.set("dnsPolicy", kube::text("ClusterFirstWithHostNet"));
  copy_keys(block,
            {"affinity", "dnsConfig", "dnsPolicy", "hostNetwork", "initContainers", "nodeSelector",
             "priorityClassName", "schedulerName", "serviceAccount",
             "terminationGracePeriodSeconds", "tolerations"},
            spec);
  spec.set("securityContext", value_at(block, {"podSecurityContext"}));
  spec.set("topologySpreadConstraints",
           v1_spread(block.find("topologySpreadConstraints"), component, cluster));
  Tree main = v1_main(component, block);
  if (const ComponentRow* row = find_row(component)) {
    add_ports(*row, is_true(block.find("enableNamedStatusPort")), false, main);
    add_v1_volumes(*row, block, spec, main);
    add_v1_helpers(*row, block, spec);
  } else {
    spec.set("volumes", value_at(block, {"additionalVolumes"}));
  }
  append_all(list_at(main, "volumeMounts"), items_of(block.find("additionalVolumeMounts")));
  list_at(spec, "containers").push_back(std::move(main));
  apply_patch(spec, Tree::map({{"containers", value_at(block, {"additionalContainers"})}}));
  add_optional_volumes(spec, [&](const std::string& name) {
    return is_listed(
               "annotations cluster-client-tls config customized-startup-probe slowlog "
               "startup-script tidb-auth-token tidb-bootstrap-sql tidb-client-tls tidb-server-tls",
               name) ||
           name == fmt::format("{}-tls", component) ||
           (name == "pd-tls" && is_listed("scheduling tso", component)) ||
           contains(items_of(block.find("tlsClientSecretNames")), name, &Tree::text);
  });
  return spec;
}

/// Operator v2 sets the limits to the requests.
Tree v2_container(std::string_view name, const Tree& amounts) {
  const Tree resources = Tree::map({{"limits", amounts}, {"requests", amounts}});
  return container_with(name, &resources);
}

Tree v2_spec(const ComponentRow& row, const Tree& group) {
  Tree spec = Tree::map();
  Tree main = v2_container(row.name, value_at(group, {"resources"}));
  add_ports(row, true, true, main);
  // An overlay keeps the handler of the operator's probe. That of PD depends on feature gates.
  const Tree& patch =
      or_null(item_named(group.at({"overlay", "pod", "spec", "containers"}), row.name));
  const auto is_handler = [](const Tree::Entry& entry) { return entry.second.is_map(); };
  const bool is_tcp = is_listed("tidb tiproxy", row.name) &&
                      text_at(group, {"probes", "readiness", "type"}) != "command";
  if (is_tcp || (is_listed("pd tidb tiproxy", row.name) &&
                 std::ranges::none_of(entries_of(patch.find("readinessProbe")), is_handler)))
    main.set("readinessProbe", with_tcp_handler(Tree::map()));
  if (is_listed("ticdc tidb tikv tiproxy", row.name)) {
    doc::map_at(doc::map_at(main, "lifecycle"), "preStop")
        .set("exec", Tree::map({{"command", Tree::list({kube::text("built-in")})}}));
  }
  if (is_listed("ticdc tikv", row.name))
    spec.set("terminationGracePeriodSeconds", Tree::integer(65535));
  add_volume("ti-config", fmt::format("/etc/{}", row.name), spec, main);
  for (const Tree& volume : items_of(group.find("volumes"))) {
    const std::string name = "ti-vol-" + text_at(volume, {"name"});
    add_volume(name, "", spec, main);
    for (const Tree& mount : items_of(volume.find("mounts"))) {
      std::string path = text_at(mount, {"mountPath"});
      if (path.empty() && text_at(mount, {"type"}) == "data")
        path = data_directory(row.component, true);
      add_volume(name, path, spec, main);
      if (!path.empty()) copy_keys(mount, {"subPath"}, list_at(main, "volumeMounts").back());
    }
  }
  list_at(spec, "containers").push_back(std::move(main));
  for (const Sidecar& sidecar : kSidecars) {
    if (sidecar.component != row.component || sidecar.group_resources_key.empty()) continue;
    list_at(spec, "initContainers")
        .emplace_back(v2_container(fmt::format("ti-{}", sidecar.name),
                                   value_at(group, {sidecar.group_resources_key, "resources"})))
        .set("restartPolicy", kube::text("Always"));
  }
  if (is_listed("ticdc tikv", row.name))
    list_at(spec, "initContainers").push_back(container_with("ti-prestop-checker", nullptr));
  apply_patch(spec, value_at(group, {"overlay", "pod", "spec"}));
  add_optional_volumes(spec, [](const std::string& name) {
    return name.starts_with("ti-") && !name.starts_with("ti-vol-");
  });
  return spec;
}

}  // namespace
}  // namespace pod_building

doc::Tree component_pod(std::string_view component, const doc::Tree& block,
                        const std::string& cluster) {
  doc::Tree used = doc::Tree::map();
  for (const auto& [key, value] : block.entries()) {
    const Field* field = find_field(Scope::Component, key, component);
    if (key != "config" && (field == nullptr || field->effect != Effect::Ignored))
      used.entries().emplace_back(key, value);
  }
  doc::Tree pod = doc::Tree::map();
  pod_building::copy_keys(used, {"annotations", "labels"}, doc::map_at(pod, "metadata"));
  pod.set("spec", pod_building::v1_spec(component, used, cluster));
  return pod;
}

doc::Tree group_pod(Component component, const doc::Tree& spec) {
  doc::Tree pod = doc::Tree::map({{"metadata", value_at(spec, {"overlay", "pod", "metadata"})}});
  pod.set("spec", pod_building::v2_spec(row_of(component), spec));
  return pod;
}

std::string data_directory(Component component, bool is_group) {
  const ComponentRow& row = row_of(component);
  if (row.data_volume.empty()) return "";
  return is_group || row.data_volume == row.name ? fmt::format("/var/lib/{}", row.name)
                                                 : fmt::format("/{}", row.data_volume);
}

}  // namespace ballast::tidb
