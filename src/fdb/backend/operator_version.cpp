// SPDX-License-Identifier: BSD-2-Clause
#include "operator_version.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "../model/operator_release.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/fdb/model/address.hpp"
#include "ballast/fdb/model/host.hpp"

namespace ballast::fdb {
namespace {

/// The tag of the container's image, without a "v" or a digest. Empty if there is none.
std::string image_tag(const doc::Tree& container) {
  std::string image = text_at(container, {"image"});
  image = image.substr(0, image.find('@'));
  const auto colon = image.find_last_of(":/");
  if (colon == std::string::npos || image[colon] == '/') return "";
  return image.substr(colon + (image[colon + 1] == 'v' ? 2 : 1));
}

struct OperatorPod {
  const doc::Tree* object;
  const doc::Tree* spec;
  const doc::Tree* container;

  [[nodiscard]] bool is_deployment() const { return text_at(*object, {"kind"}) == "Deployment"; }
  [[nodiscard]] bool is_stopped() const {
    return value_at(*object, {"spec", "replicas"}).as_int() == 0;
  }
  [[nodiscard]] const doc::Tree* variable(std::string_view name) const {
    return find_where(items_of(container->find("env")),
                      [&](const doc::Tree& entry) { return text_at(entry, {"name"}) == name; });
  }
  [[nodiscard]] std::vector<std::string> arguments() const {
    std::vector<std::string> all = mapped(items_of(container->find("command")), &doc::Tree::text);
    append_all(all, mapped(items_of(container->find("args")), &doc::Tree::text));
    return all;
  }
  /// Empty if it watches all namespaces, or if the inputs do not show which.
  [[nodiscard]] std::string watched_namespace() const {
    constexpr std::string_view kFlag = "--watch-namespace=";
    for (const std::string& argument : arguments()) {
      if (argument.starts_with(kFlag)) return argument.substr(kFlag.size());
    }
    const doc::Tree& entry = or_null(variable("WATCH_NAMESPACE"));
    return text_at(entry, {"valueFrom", "fieldRef", "fieldPath"}) == "metadata.namespace"
               ? text_at(*object, {"metadata", "namespace"})
               : text_at(entry, {"value"});
  }
};

/// Operators in other namespaces count only if the cluster's own namespace has none.
std::vector<OperatorPod> operator_pods(const std::vector<doc::Tree>& objects,
                                       const std::string& name_space) {
  std::vector<OperatorPod> own;
  std::vector<OperatorPod> others;
  for (const doc::Tree& object : objects) {
    const std::string kind = text_at(object, {"kind"});
    if (kind != "Pod" && kind != "Deployment") continue;
    const doc::Tree& spec =
        kind == "Pod" ? value_at(object, {"spec"}) : value_at(object, {"spec", "template", "spec"});
    for (const doc::Tree& container : items_of(spec.find("containers"))) {
      if (text_at(container, {"image"}).find("fdb-kubernetes-operator") == std::string::npos)
        continue;
      (text_at(object, {"metadata", "namespace"}) == name_space ? own : others)
          .push_back({&object, &spec, &container});
    }
  }
  if (!own.empty()) return own;
  const auto watching = filtered(others, [&](const OperatorPod& pod) {
    return pod.watched_namespace().empty() || pod.watched_namespace() == name_space;
  });
  // A manifest may lack its namespace, so an operator that seems to watch another one still counts.
  return watching.empty() ? others : watching;
}

OperatorProcess process_of(const OperatorPod& pod) {
  OperatorProcess process{.arguments = pod.arguments(), .binaries = {}};
  for (const doc::Tree& init : items_of(pod.spec->find("initContainers"))) {
    const std::string tag = image_tag(init);
    const std::size_t dot = tag.find('.');
    if (dot != std::string::npos) process.binaries.push_back(tag.substr(0, tag.find('.', dot + 1)));
  }
  process.is_stopped = pod.is_stopped();
  process.lacks_certificate = pod.variable("FDB_TLS_CERTIFICATE_FILE") == nullptr &&
                              items_of(pod.container->find("envFrom")).empty();
  return process;
}

/// Since release 2.0, the operator needs FoundationDB 7.1, and it does not call a cluster
/// reconciled while the coordinators have IP addresses, unless the spec turns DNS names off.
bool is_run_by_operator_1(const doc::Tree& object) {
  const auto reconciled = value_at(object, {"status", "generations", "reconciled"}).as_int();
  if (!reconciled || reconciled != value_at(object, {"metadata", "generation"}).as_int())
    return false;
  const auto version = parse_version(text_at(object, {"spec", "version"}));
  const auto connection = parse_connection_string(text_at(object, {"status", "connectionString"}));
  return (version && *version < Version{7, 1, 0}) ||
         (value_at(object, {"spec", "routing", "useDNSInClusterFile"}).is_null() && connection &&
          std::ranges::any_of(connection->coordinators, is_ip, &Address::host));
}

void doubt_operator(Cluster& cluster, std::string text) {
  cluster.disagreements.push_back({"operator-version", std::move(text)});
}

Version running_operator(const LoadRequest& request, const doc::Tree& object,
                         const std::vector<doc::Tree>& objects, Cluster& cluster) {
  if (request.running_operator.is_known()) return request.running_operator;
  std::set<std::string> tags;
  for (const OperatorPod& pod : operator_pods(objects, cluster.name_space))
    tags.insert(image_tag(*pod.container));
  if (tags.size() == 1) {
    if (const auto version = parse_version(*tags.begin())) {
      if (*version >= since::kModelled && *version < since::kNewest &&
          !request.operator_version.is_known()) {
        cluster.assumptions.push_back(
            {"operator-detected",
             fmt::format("operator v{} carries out the edit, as the tag of its image says",
                         to_string(*version))});
      }
      return *version;
    }
  }
  const Version& given = request.operator_version;
  if (!cluster.is_v1beta1 && is_run_by_operator_1(object) && given.major != 1) {
    doubt_operator(cluster,
                   fmt::format("Only operator 1.x leaves a reconciled cluster in this state. The "
                               "plan assumes 1.55; give the release as --operator-version {}.",
                               given.is_known() ? "RUNNING:" + to_string(given) : "RELEASE"));
    return {1, 55, 0};
  }
  if (given.is_known()) {
    cluster.assumptions.push_back(
        {"operator-assumed", fmt::format("operator {0} already runs the cluster; to plan an "
                                         "upgrade to it, give --operator-version RUNNING:{0}",
                                         to_string(given))});
  } else if (!tags.empty()) {
    doubt_operator(cluster,
                   "The operator's image tags do not name one release. The plan assumes 2.33; "
                   "give --operator-version.");
  }
  return given;
}

}  // namespace

OperatorVersions find_operator_versions(const LoadRequest& request, const doc::Tree& object,
                                        const std::vector<doc::Tree>& objects, Cluster& cluster) {
  const Version running = running_operator(request, object, objects, cluster);
  const Version planned = request.operator_version.is_known() ? request.operator_version : running;
  for (const Version& version : std::set{running, planned}) {
    if (!version.is_known() || (version >= since::kModelled && version < since::kUnknown)) continue;
    doubt_operator(cluster,
                   fmt::format("Operator {} is not modelled. The plan follows release {}.",
                               to_string(version), version < since::kModelled ? "1.40" : "2.33"));
  }
  if (planned < running) doubt_operator(cluster, "A downgrade of the operator is not modelled.");
  return {running, planned};
}

void read_operator_process(const std::vector<doc::Tree>& objects, Cluster& cluster) {
  std::vector<OperatorPod> pods = operator_pods(objects, cluster.name_space);
  // A Deployment replaces its pods, and one that runs does the work of one that is stopped.
  if (std::ranges::any_of(pods, &OperatorPod::is_deployment))
    std::erase_if(pods, std::not_fn(&OperatorPod::is_deployment));
  if (!std::ranges::all_of(pods, &OperatorPod::is_stopped))
    std::erase_if(pods, std::mem_fn(&OperatorPod::is_stopped));
  if (pods.empty()) return;
  const OperatorProcess first = process_of(pods.front());
  if (std::ranges::all_of(pods, [&](const OperatorPod& pod) { return process_of(pod) == first; })) {
    cluster.operator_process = first;
  } else {
    doubt_operator(cluster,
                   "Several operators with different settings may manage the cluster. The plan "
                   "assumes the default settings; give only its own operator in --kube.");
  }
}

}  // namespace ballast::fdb
