// SPDX-License-Identifier: BSD-2-Clause
// Finds the cluster's operator among the objects, and reads its release and its settings.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "doc/access.hpp"
#include "fdb/backend/load.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "kube/objects.hpp"
#include "operators/input/object_health.hpp"
#include "operators/input/operator_scope.hpp"

namespace ballast::fdb {
namespace {

/// The tag of the container's image, without a "v" or a digest. Empty if there is none.
std::string image_tag(const doc::Tree& container) {
  const std::string image = text_at(container, {"image"});
  const std::string_view tag = split_image_name(image).tag.value_or("");
  return std::string(tag.substr(tag.starts_with('v') ? 1 : 0));
}

using operators::OperatorPod;

operators::WatchedCluster watched(const operators::Selection& selection, const doc::Tree& object) {
  return {object, name_space_of(object, selection), operators::OperatorProduct::Fdb};
}

OperatorProcess process_of(const OperatorPod& pod) {
  OperatorProcess process{.arguments = pod.arguments(), .binaries = {}};
  for (const doc::Tree& init : items_of(pod.spec->find("initContainers"))) {
    const std::string tag = image_tag(init);
    const std::size_t dot = tag.find('.');
    if (dot != std::string::npos) process.binaries.push_back(tag.substr(0, tag.find('.', dot + 1)));
  }
  process.is_stopped = pod.is_stopped();
  process.selector = operators::read_operator_scope(*pod.container,
                                                    text_at(*pod.object, {"metadata", "namespace"}))
                         .selector;
  process.lacks_certificate =
      !contains(items_of(pod.container->find("env")), "FDB_TLS_CERTIFICATE_FILE",
                [](const doc::Tree& entry) { return text_at(entry, {"name"}); }) &&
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

Version running_operator(const operators::Selection& selection, const Options& options,
                         const doc::Tree& object, const std::vector<doc::Tree>& objects,
                         Cluster& cluster) {
  if (options.running_operator.is_known()) return options.running_operator;
  std::set<std::string> tags;
  for (const OperatorPod& pod : operator_pods(objects, watched(selection, object)))
    tags.insert(image_tag(*pod.container));
  if (tags.size() == 1) {
    if (const auto version = parse_version(*tags.begin())) {
      if (*version >= since::kModelled && *version < since::kNewest &&
          !options.operator_version.is_known()) {
        cluster.assumptions.push_back(
            {"operator-detected",
             fmt::format("operator v{} carries out the edit, as the tag of its image says",
                         to_string(*version))});
      }
      return *version;
    }
  }
  const Version& given = options.operator_version;
  if (!cluster.is_v1beta1 && is_run_by_operator_1(object) && given.major != 1) {
    doubt_operator(cluster,
                   fmt::format("Only operator 1.x leaves a reconciled cluster in this state. The "
                               "plan assumes {}; give the release as --operator-version {}.",
                               release_name(since::kLastOfFirstMajor),
                               given.is_known() ? "RUNNING:" + to_string(given) : "RELEASE"));
    return since::kLastOfFirstMajor;
  }
  if (given.is_known()) {
    cluster.assumptions.push_back(
        {"operator-assumed", fmt::format("operator {0} already runs the cluster; to plan an "
                                         "upgrade to it, give --operator-version RUNNING:{0}",
                                         to_string(given))});
  } else if (!tags.empty()) {
    doubt_operator(cluster, "The operator's image tags do not name one release. The plan assumes " +
                                release_name(since::kNewest) + "; give --operator-version.");
  }
  return given;
}

}  // namespace

OperatorVersions find_operator_versions(const operators::Selection& selection,
                                        const Options& options, const doc::Tree& object,
                                        const std::vector<doc::Tree>& objects, Cluster& cluster) {
  const Version running = running_operator(selection, options, object, objects, cluster);
  const Version planned = options.operator_version.is_known() ? options.operator_version : running;
  for (const Version& version : std::set{running, planned}) {
    if (!version.is_known() || (version >= since::kModelled && version < since::kUnknown)) continue;
    // A newer operator is no problem of the cluster. warn_of_snapshot qualifies its steps.
    if (version < since::kModelled || planned != running)
      doubt_operator(cluster, unmodelled_release(version));
  }
  if (planned < running) doubt_operator(cluster, "A downgrade of the operator is not modelled.");
  return {running, planned};
}

void read_operator_process(const operators::Selection& selection, const doc::Tree& object,
                           const std::vector<doc::Tree>& objects,
                           operators::OperatorHealth if_absent, Cluster& cluster) {
  const operators::WatchedCluster own = watched(selection, object);
  cluster.object_health =
      std::make_shared<const operators::ObjectHealth>(read_object_health(objects, own, if_absent));
  std::vector<OperatorPod> pods = operator_pods(objects, own);
  // A Deployment replaces its pods, and one that runs does the work of one that is stopped.
  prefer_pods(pods, &OperatorPod::is_deployment);
  prefer_pods(pods, std::not_fn(&OperatorPod::is_stopped));
  if (pods.empty() || !pods.front().exclusion_of(own).empty()) return;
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
