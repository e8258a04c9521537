// SPDX-License-Identifier: BSD-2-Clause
// The baselines of the rules: the spec that the pods and processes of a FoundationDBCluster run
// with.
#include <algorithm>
#include <tuple>

#include "core/strings.hpp"
#include "doc/access.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/model/custom_parameter.hpp"
#include "fdb/model/startup.hpp"

namespace ballast::fdb {
namespace baselines {
namespace {

using operators::Baseline;

/// The arguments that the operator derives from other fields than customParameters.
constexpr std::string_view kOperatorArguments =
    "class cluster_file datadir listen_address locality_* logdir loggroup public_address "
    "seed_cluster_file tls_verify_peers";

/// A command line has the value of a variable, so it does not prove which one that was.
void follow_process(const Process& process, ProcessClass c, Baseline baseline, ClusterSpec& spec) {
  if (process.command_line.empty() && baseline == Baseline::Running) return;
  spec.data_center = process.data_center;
  spec.data_hall = process.data_hall;
  std::vector<std::string>& parameters = spec.processes[index(c)].custom_parameters;
  const std::vector<std::string> stored = std::exchange(parameters, {});
  std::string_view rest = process.command_line;
  for (std::size_t start = 0; (start = rest.find(" --")) != std::string_view::npos;) {
    rest.remove_prefix(start + 3);
    const std::string argument(rest.substr(0, rest.find(" --")));
    const std::string key(split_parameter(argument).name);
    const std::string* variable =
        find_where(stored, [&](const std::string& one) { return one.starts_with(key + "=$"); });
    if (variable != nullptr && baseline == Baseline::Running) {
      parameters.push_back(*variable);
    } else if (contains(stored, argument) || !operators::is_field_of(kOperatorArguments, key)) {
      parameters.push_back(argument);
    }
  }
}

void follow_pod(const Pod& pod, ProcessClass c, Baseline baseline, ClusterSpec& spec) {
  PodTemplate& own = spec.processes[index(c)].pod;
  spec.image_type = pod.image_type;
  if (c == ProcessClass::Storage) spec.storage_servers_per_pod = pod.servers;
  if (c == ProcessClass::Log) spec.log_servers_per_pod = pod.servers;
  if (pod.spec) {
    doc::Tree tree = *pod.spec;
    // The rules have a placeholder for the operator's PVC.
    if (doc::Tree* volumes = tree.find("volumes"); volumes != nullptr && volumes->is_list()) {
      std::erase_if(volumes->items(), [](const doc::Tree& one) {
        return text_at(one, {"name"}) == "data" && one.find("persistentVolumeClaim") != nullptr;
      });
    }
    own.effective = doc::emit_json(tree);
    own.fields = *pod.fields;
    spec.main_image = lookup(own.fields, "containers[foundationdb].image");
  } else if (baseline == Baseline::Proven) {
    own = {};
    own.effective = R"({"containers": [{"name": "foundationdb"}]})";
    spec.main_image.clear();
    // Nothing shows whether the pod has a certificate that its successor lacks.
    spec.enable_tls = false;
  }
}

/// A new value is not proven by the one that it replaces, even if both have the same fault.
void drop_changed(const ProcessSettings& desired, ProcessSettings& own) {
  std::erase_if(own.custom_parameters,
                [&](const std::string& one) { return !contains(desired.custom_parameters, one); });
  if (own.volume.hash != desired.volume.hash) own.volume.fields.clear();
  if (own.pod.effective == desired.pod.effective) return;
  std::erase_if(own.pod.fields, [&](const auto& leaf) {
    return lookup(desired.pod.fields, leaf.first, leaf.second) != leaf.second;
  });
  own.pod.effective =
      doc::emit_json(operators::common_part(pod_spec_of(own.pod), pod_spec_of(desired.pod)));
}

/// Whether the processes take their zone from the variable that the stored spec names.
bool reports_stored_zone(const Cluster& snapshot, const Member& group) {
  if (!snapshot.spec.fault_domain.value_from.starts_with('$') || group.processes.empty() ||
      !group.pod)
    return false;
  const std::string variable = zone_variable(snapshot.spec);
  const Process& process = group.processes.front();
  if (const auto& reported = group.pod->reported_variables)
    return lookup(*reported, variable) == process.zone;

  const kube::Labels labels = lookup(snapshot.node_labels, group.pod->node);
  if (const std::string* label = label_behind(labels, variable)) return *label == process.zone;
  return process.zone != group.pod->node && process.command != -1;
}

/// The oldest pod and the first process of a class that have still to take the stored spec.
void follow_class(WarningList& list, ProcessClass c, Baseline baseline, ClusterSpec& spec) {
  const ProcessSettings& stored = list.snapshot.spec.of(c);
  ProcessSettings& own = spec.processes[index(c)];
  const bool is_edited = changed_pod_shapes(list.snapshot.spec, list.desired)[index(c)];
  const Pod* oldest = nullptr;
  const Process* outdated = nullptr;
  bool proves_fault_domain = true;
  for (const Member& group : list.start().groups) {
    if (group.process_class != c || !group.pod) continue;
    const Pod& pod = *group.pod;
    const bool is_behind =
        is_edited ? group.carried.has(Condition::IncorrectPodSpec) : pod.spec_differs;
    // A pod that does not run does not show that its spec works.
    if (is_behind && pod.phase == Phase::Running && pod.is_ready &&
        (oldest == nullptr || pod.created < oldest->created)) {
      oldest = &pod;
      proves_fault_domain = reports_stored_zone(list.snapshot, group);
    }
    if (outdated == nullptr) outdated = find_by(group.processes, -1, &Process::command);
    for (const Process& process : group.processes) {
      if (contains(process.addresses, false, &Address::is_tls)) spec.enable_tls = false;
    }
    if (group.volume && !group.volume->is_assumed &&
        group.volume->spec_hash != stored.volume.hash) {
      own.volume.fields.clear();
      own.volume.bytes = group.volume->request_bytes;
    }
    if (group.carried.has(Condition::IncorrectPodMetadata))
      std::tie(own.pod.labels, own.pod.annotations) = std::tie(pod.labels, pod.annotations);
  }
  if (baseline == Baseline::Proven && !proves_fault_domain) spec.fault_domain = {};
  if (oldest != nullptr) follow_pod(*oldest, c, baseline, spec);
  if (outdated != nullptr) follow_process(*outdated, c, baseline, spec);
  if (baseline == Baseline::Proven) drop_changed(list.desired.of(c), own);
}

ClusterSpec spec_of(WarningList& list, Baseline baseline) {
  const Cluster& snapshot = list.snapshot;
  ClusterSpec spec = snapshot.spec;
  if (snapshot.status.running_version.is_known()) spec.version = snapshot.status.running_version;
  if (const auto& live = snapshot.database.configuration)
    std::tie(spec.database.redundancy_mode, spec.database.regions) =
        std::tie(live->redundancy_mode, live->regions);
  if (snapshot.config_map && snapshot.config_map->contains("ca-file"))
    spec.trusted_cas = {snapshot.config_map->at("ca-file")};
  for (const ProcessClass c : desired_classes(list)) follow_class(list, c, baseline, spec);
  return spec;
}

}  // namespace
}  // namespace baselines

void check_against_running(WarningList& list, plan::Plan& plan) {
  if (list.snapshot.groups.empty()) return;
  std::optional<Cluster> cluster;
  for (const auto baseline : {operators::Baseline::Running, operators::Baseline::Proven}) {
    ClusterSpec spec = baselines::spec_of(list, baseline);
    if (spec == (cluster ? cluster->spec : list.snapshot.spec)) continue;
    if (!cluster) cluster = list.snapshot;
    cluster->spec = std::move(spec);
    WarningList again(*cluster, list.desired, list.options, list.simulation);
    warn_of_servers(again);
    warn_of_operator_rules(again);
    plan::Plan found;
    found.system = plan.system;
    found.warnings = again.take();
    for (const ProcessClass c : desired_classes(list)) {
      operators::Configuration before = server_settings(cluster->spec, c);
      before.is_sibling = baseline == operators::Baseline::Proven;
      operators::claim_settings(
          before, server_settings(list.desired, c),
          path_in_class(list.snapshot.spec, list.desired, c, "customParameters"), {}, found);
    }
    adopt_findings(baseline, std::move(found), plan);
  }
}

}  // namespace ballast::fdb
