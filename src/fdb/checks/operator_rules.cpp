// SPDX-License-Identifier: BSD-2-Clause
// Rules of the operator's manual that it does not enforce, and limits of its older releases.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "fdb/checks/warnings.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/model/spec.hpp"
#include "fdb/model/startup.hpp"
#include "fdb/simulation/operator/faults.hpp"
#include "fdb/simulation/operator/flags.hpp"
#include "fdb/simulation/operator/pods.hpp"

namespace ballast::fdb {
namespace {

using operators::Consequence;
using operators::Needs;
using operators::RuleFindings;

/// Whether the class's template defines the variable for the container, or may do so in `envFrom`.
bool may_define(const ClusterSpec& spec, ProcessClass c, std::string_view container,
                std::string_view variable) {
  return std::ranges::any_of(spec.of(c).pod.fields, [&](const auto& field) {
    return field.first.starts_with(fmt::format("containers[{}].env[{}]", container, variable)) ||
           field.first.starts_with(fmt::format("containers[{}].envFrom", container));
  });
}

bool has_sidecar_tls(const ClusterSpec& spec) {
  return spec.image_type == ImageType::Split && spec.fields.by_path &&
         lookup(*spec.fields.by_path, "spec.sidecarContainer.enableTls").json == "true";
}

std::string missing_certificate(const ClusterSpec& spec, ProcessClass c) {
  const bool has_parameter = !spec.parameter(c, "tls_certificate_file", "").empty();
  for (const auto& [container, needs_it] :
       {std::pair("foundationdb", spec.enable_tls && !has_parameter),
        std::pair("foundationdb-kubernetes-sidecar", has_sidecar_tls(spec))}) {
    if (!needs_it || may_define(spec, c, container, "FDB_TLS_CERTIFICATE_FILE")) continue;
    return fmt::format(
        "The container {} uses TLS, but the pod template does not set its "
        "FDB_TLS_CERTIFICATE_FILE. Unless the image provides a certificate, roll one out first.",
        container);
  }
  return "";
}

std::string own_port(const ClusterSpec& spec, ProcessClass c) {
  if (spec.parameter(c, "public_address", spec.parameter(c, "listen_address", "")).empty())
    return "";
  return "customParameters sets an address, but the operator supports only its own ports.";
}

std::string own_identity(const ClusterSpec& spec, ProcessClass c) {
  for (const char* key :
       {"class", "locality_zoneid", "locality_instance_id", "locality_process_id"}) {
    const std::string value = spec.parameter(c, key, "");
    // A variable can give each process its own value.
    if (value.empty() || value == name(c) || value.starts_with('$')) continue;
    return fmt::format(
        "customParameters gives all {} processes the same {}, which overrides the value that the "
        "operator and the replication policy rely on.",
        name(c), key);
  }
  return "";
}

std::string invalid_zone_source(const ClusterSpec& spec, ProcessClass /*c*/) {
  const std::string& source = spec.fault_domain.value_from;
  if (source.empty() || spec.fault_domain.key.starts_with("foundationdb.org/") ||
      source.starts_with('$') || source.starts_with("spec.") || source.starts_with("status.") ||
      source.starts_with("metadata."))
    return "";
  return fmt::format(
      "faultDomain.valueFrom {} is not a field of a pod, so Kubernetes rejects every new pod. "
      "Start the name of an environment variable with $.",
      source);
}

std::string fake_zones(const ClusterSpec& spec, ProcessClass /*c*/) {
  if (spec.fault_domain.key != "foundationdb.org/none") return "";
  return "With foundationdb.org/none, every pod is a zone, so one node may hold all replicas.";
}

std::string one_zone(const ClusterSpec& spec, ProcessClass /*c*/) {
  const std::string& source = spec.fault_domain.value_from;
  if (spec.redundancy().minimum_domains < 2 ||
      (source != "metadata.namespace" && source != "spec.serviceAccountName"))
    return "";
  return fmt::format("faultDomain.valueFrom {} puts all pods in one zone.", source);
}

std::string one_node(const ClusterSpec& spec, ProcessClass c) {
  const FaultDomain& domain = spec.fault_domain;
  if (c != ProcessClass::Storage || spec.redundancy().minimum_domains < 2 ||
      spec.shares_database() || domain.key.starts_with("foundationdb.org/") ||
      !spec.of(c).pod.fields.contains("nodeSelector.kubernetes.io/hostname"))
    return "";
  return "The nodeSelector puts all storage pods on one node, but the replicas need several.";
}

std::string unusable_volume(const ClusterSpec& spec, ProcessClass c) {
  // A smaller size is a number without its unit.
  constexpr std::int64_t kLeastBytes = 100'000;
  const VolumeTemplate& volume = spec.of(c).volume;
  if (c != ProcessClass::Storage && !is_log_class(c)) return "";
  if (lookup(volume.fields, "volumeMode") == "Block")
    return "The pods mount their volume as a directory, so they do not start with volumeMode "
           "Block.";
  if (volume.bytes <= 0 || volume.bytes >= kLeastBytes) return "";
  return fmt::format("The {} volumes have only {} bytes. Check the unit.", name(c), volume.bytes);
}

std::string missing_prefix(const ClusterSpec& spec, ProcessClass /*c*/) {
  if (!spec.group_prefix.empty() || spec.fault_domain.key != "foundationdb.org/kubernetes-cluster")
    return "";
  return "Set a different processGroupIDPrefix in each Kubernetes cluster, or the IDs may collide.";
}

/// Makes a rule of a function that returns an empty text if there is no violation. A running
/// cluster shows that it survives the violations that it already has.
template <std::string (*Violation)(const ClusterSpec&, ProcessClass)>
void new_violation(WarningList& list, RuleFindings& found) {
  for (const ProcessClass c : desired_classes(list)) {
    const std::string text = Violation(list.desired, c);
    const bool is_new = list.snapshot.groups.empty() || text != Violation(list.snapshot.spec, c);
    if (!text.empty() && is_new) return found.add(text);
  }
}

void warn_of_mixed_upgrade(WarningList& list, RuleFindings& found) {
  const ClusterSpec& old = list.snapshot.spec;
  if (list.snapshot.groups.empty() || is_protocol_compatible(old.version, list.desired.version))
    return;
  const PerClass<bool> changed = changed_beyond_version(old, list.desired);
  if (std::ranges::none_of(list.snapshot.groups, [&](const ProcessGroup& group) {
        return group.is_marked() || changed[index(group.process_class)];
      }))
    return;
  const bool is_early = predates(list.desired, since::kUpgradeAlone);
  found.add_possible(
      is_early,
      fmt::format("Pods change or are being replaced during the upgrade, which {}. Finish one "
                  "change before you start the other.",
                  is_early ? "can leave an operator before 2.9 stuck with mixed versions"
                           : "the operator's manual advises against"));
}

bool recreates_pods(const TraceStep& step) {
  return step.reconciler == Reconciler::UpdatePods && step.action == Action::DeletePod;
}

bool recreates_stateful_pods(const TraceStep& step) {
  constexpr ClassSet kStateful = class_bit(ProcessClass::Storage) | class_bit(ProcessClass::Log) |
                                 class_bit(ProcessClass::Transaction);
  return recreates_pods(step) && (step.classes & kStateful) != 0;
}

/// The zones of the pods with data that the step deletes.
std::set<std::string> deleted_zones(const WarningList& list, const TraceStep& step) {
  std::set<std::string> zones;
  for (const std::string& id : step.targets) {
    const ProcessGroup* group = list.snapshot.find(id);
    if (group != nullptr && is_stateful(group->process_class))
      zones.insert(lookup(step.pod_zones, id, own_zone(id)));
  }
  return zones;
}

/// The zones whose pods do not report the variable until the kubelet has updated their files. A
/// restart of the processes shows that it has.
std::set<std::string> zones_without_report(WarningList& list) {
  std::set<std::string> zones;
  for (const TraceStep& step : list.simulation.steps) {
    if (step.action == Action::KillProcesses) break;
    if (!recreates_pods(step)) continue;
    for (const std::string& id : step.targets) {
      const Member* group = list.start().find(id);
      if (group != nullptr && group->pod && is_stateful(group->process_class) &&
          deletion_zone(list.start(), *group).empty())
        zones.insert(zone_or_own(*group));
    }
  }
  return zones;
}

void warn_of_deletion_groups(WarningList& list, RuleFindings& found) {
  const ClusterSpec& spec = list.desired;
  if (spec.automation.deletion_mode != Mode::Zone) return;
  std::size_t most = 0;
  bool is_unreported = false;
  const auto steps = list.steps_with([&](const TraceStep& step) {
    const std::size_t zones = step.deletion_group ? deleted_zones(list, step).size() : 0;
    most = std::max(most, zones);
    is_unreported = is_unreported || (zones > 1 && step.deletion_group->empty());
    return zones > 1;
  });
  const std::string variable = deletion_variable(spec);
  const char* cause = is_unreported ? "which the running pods do not report"
                                    : "which is not the zone that their processes run with";
  // The simulation lets files arrive after 15 s, but the kubelet may need more than a minute.
  if (!is_unreported && variable != deletion_variable(list.snapshot.spec)) {
    if (const std::size_t zones = zones_without_report(list).size(); zones > most) {
      most = zones;
      cause = "which the running pods report only once their new configuration has arrived";
    }
  }
  if (most < 2) return;
  const bool is_outage = std::cmp_greater(most, spec.redundancy().fault_tolerance);
  found.add_possible(
      is_outage,
      fmt::format("{} operator groups pods by {}, {}. It can delete the pods of {} zones at "
                  "once. Set automationOptions.deletionMode to ProcessGroup for this edit.",
                  variable == zone_variable(spec) ? "The" : "Before 2.27, the", variable, cause,
                  most),
      steps);
}

void warn_of_binaries(WarningList& list, RuleFindings& found) {
  if (const std::string version = missing_binaries(list.snapshot, list.desired); !version.empty()) {
    found.add(
        fmt::format("No init container of the operator provides fdbcli and the client "
                    "library of FoundationDB {}. Without them, the operator cannot manage "
                    "that version.",
                    version));
  }
}

void warn_of_selector(WarningList& list, RuleFindings& found) {
  if (const std::string label = unmatched_label(list.snapshot, list.desired); !label.empty()) {
    found.add(
        fmt::format("The operator's --label-selector requires the label {}, so the operator cannot "
                    "see the pods and other resources that it creates. Set that label in "
                    "labels.resourceLabels.",
                    label));
  }
}

void warn_of_kept_ban(WarningList& list, RuleFindings& found) {
  const ClusterSpec& spec = list.desired;
  if (list.snapshot.groups.empty() || !list.snapshot.spec.uses_locks) return;
  const auto dropped = filtered(list.snapshot.spec.lock_deny_list, [&](const std::string& id) {
    return !contains(spec.lock_deny_list, id) && !contains(spec.lock_allow_list, id);
  });
  if (dropped.empty()) return;
  found.add(
      fmt::format("The database still denies the lock to {} after the entry is removed from "
                  "lockOptions.denyList. Set allow: true in the entry first.",
                  listed(dropped, 3)));
}

void warn_of_unread_flags(WarningList& list) {
  std::vector<std::string> unread;
  effective_flags(list.snapshot, list.options.flags, &unread);
  if (!unread.empty()) {
    list.warn("operator-version",
              fmt::format("The value of the operator's argument {} cannot be read. Give it with "
                          "--operator-flag.",
                          joined(unread, ", ")));
  }
}

void warn_of_operator_certificate(WarningList& list, RuleFindings& found) {
  const auto uses_tls = [](const ClusterSpec& spec) {
    return spec.enable_tls || has_sidecar_tls(spec);
  };
  if (list.snapshot.operator_process.value().lacks_certificate && uses_tls(list.desired) &&
      (list.snapshot.groups.empty() || !uses_tls(list.snapshot.spec))) {
    found.add(
        "The operator's container does not set FDB_TLS_CERTIFICATE_FILE, so the operator "
        "loses access to the cluster once TLS is on. Give it a certificate, a key and the CA "
        "first.");
  }
}

/// The processes read the CA file again while they run, so no restart limits the damage.
void warn_of_trusted_cas(WarningList& list, RuleFindings& found) {
  const ClusterSpec& old = list.snapshot.spec;
  const ClusterSpec& spec = list.desired;
  if (list.snapshot.groups.empty() || old.trusted_cas.empty() || !old.enable_tls ||
      !spec.enable_tls ||
      may_define(spec, ProcessClass::Storage, "foundationdb", "FDB_TLS_CA_FILE"))
    return;
  const std::set<std::string> trusted = trusted_certificates(spec);
  const auto stays = [&](const std::string& certificate) { return trusted.contains(certificate); };
  if (std::ranges::any_of(trusted_certificates(old), stays)) return;
  found.add(
      "No CA of trustedCAs stays. The running processes reload the file, and then reject "
      "every certificate that the new CAs have not signed. Add the new CA, reissue all "
      "certificates, and remove the old CA in a later edit.");
}

/// The operator's check of the fault tolerance does not prevent this, because the database counts
/// a storage server as failed only after 60 s.
void warn_of_zone_overlap(WarningList& list, RuleFindings& found) {
  if (!predates(list.desired, since::kPodStartWait)) return;
  // A pod is recreated in the reconcile after its deletion.
  int recreated_in = 0;
  std::vector<int> early;
  for (const TraceStep& step : list.simulation.steps) {
    if (!recreates_stateful_pods(step)) continue;
    if (step.pass == recreated_in) early.push_back(list.number_of(step));
    recreated_in = step.pass + 1;
  }
  if (early.empty()) return;
  found.add(
      "Before 2.2, the operator deletes the next pods without waiting for the recreated "
      "ones to start, so several zones can be down at once. To avoid this, set "
      "automationOptions.maintenanceModeOptions.UseMaintenanceModeChecker, and keep the "
      "default deletionMode and podUpdateStrategy.",
      early);
}

/// Of all differences between the releases, only the overlap of zones turns a safe plan into an
/// outage. Without the pods, the plan already says that it knows nothing about what runs.
void warn_of_unknown_release(WarningList& list) {
  const auto& steps = list.simulation.steps;
  if (list.desired.operator_version.is_known() || !list.snapshot.given.pods ||
      std::ranges::count_if(steps, recreates_stateful_pods) < 2 ||
      contains(steps, Action::SetMaintenance, &TraceStep::action))
    return;
  list.warn("operator-release-unknown",
            fmt::format("The operator's release is not known. Before {}, it can take several zones "
                        "down at once. Give its Deployment in --kube, or --operator-version.",
                        release_name(since::kPodStartWait)));
}

bool is_custom_name(const std::string& path) {
  return path.ends_with("volumeClaimTemplate.metadata.name") ||
         path == "spec.configMap.metadata.name";
}

void warn_of_dropped_names(WarningList& list, RuleFindings& found) {
  const ClusterSpec& spec = list.desired;
  if (!spec.fields.by_path || !predates(list.snapshot.spec, since::kFixedNames) ||
      predates(spec, since::kFixedNames))
    return;
  for (const auto& [path, field] : *spec.fields.by_path) {
    if (!is_custom_name(path) || field.json == R"("data")" || field.json == R"("config")") continue;
    found.add(
        fmt::format("Operator 2.x ignores {}. Remove it and let 1.x finish first. Otherwise "
                    "pods are recreated, and with another PVC name they start empty.",
                    path));
  }
}

/// Fields whose meaning in an older release is not simulated.
void warn_of_release_fields(WarningList& list, RuleFindings& found) {
  const ClusterSpec& spec = list.desired;
  for (const auto& [path, before, after] : changed_fields(list.snapshot.spec, spec)) {
    const bool is_migration = path.find("Configuration.perpetual_") != std::string::npos ||
                              path.ends_with("Configuration.storage_migration_type");
    if (after != nullptr && ((is_custom_name(path) && predates(spec, since::kFixedNames)) ||
                             (is_migration && predates(spec, since::kMigrationFields)) ||
                             (path == "spec.imageType" && predates(spec, since::kImageType)))) {
      found.add(fmt::format("The effect of {} in operator {} is not modelled.", path,
                            to_string(spec.operator_version)));
    }
  }
}

constexpr auto kOperatorRules = std::to_array<ClusterRule>({
    {{.name = "missing-certificate",
      .summary = "a container uses TLS without a certificate",
      .consequence = Consequence::DoesNotStart,
      .code = "tls-certificate",
      .failing = "mainContainer: {enableTls: true}",
      .passing = "mainContainer: {enableTls: true}, processes: {general: {podTemplate: {spec: "
                 "{containers: [{name: foundationdb, env: [{name: FDB_TLS_CERTIFICATE_FILE, value: "
                 "/tls/crt}]}]}}}}"},
     new_violation<missing_certificate>},
    {{.name = "invalid-zone-source",
      .summary = "faultDomain.valueFrom is neither a field of a pod nor a variable",
      .consequence = Consequence::Rejected,
      .code = "zone-source",
      .failing = "faultDomain: {valueFrom: RACK}",
      .passing = "faultDomain: {valueFrom: spec.nodeName}"},
     new_violation<invalid_zone_source>},
    {{.name = "custom-identity",
      .summary = "a parameter overrides the class, zone or ID of all processes",
      .consequence = Consequence::Outage,
      .code = "custom-identity",
      .failing = "processes: {general: {customParameters: [locality_zoneid=a]}}",
      .passing = "processes: {general: {customParameters: [locality_rack=a]}}"},
     new_violation<own_identity>},
    {{.name = "one-zone",
      .summary = "faultDomain.valueFrom puts all pods in one zone",
      .consequence = Consequence::Outage,
      .code = "zone-shortage",
      .failing = "faultDomain: {valueFrom: metadata.namespace}",
      .passing = "faultDomain: {valueFrom: spec.nodeName}"},
     new_violation<one_zone>},
    {{.name = "one-node",
      .summary = "a node selector puts all storage pods on one node",
      .consequence = Consequence::Outage,
      .failing = "processes: {general: {podTemplate: {spec: {nodeSelector: "
                 "{kubernetes.io/hostname: a}}}}}",
      .passing = "processes: {general: {podTemplate: {spec: {nodeSelector: {pool: a}}}}}"},
     new_violation<one_node>},
    {{.name = "unusable-volume",
      .summary = "a volume is a block device, or its size lacks a unit",
      .consequence = Consequence::DoesNotStart,
      .failing = "processes: {storage: {volumeClaimTemplate: {spec: {volumeMode: Block}}}}\n"
                 "processes: {storage: {volumeClaimTemplate: {spec: {resources: {requests: "
                 "{storage: 200}}}}}}",
      .passing = "processes: {storage: {volumeClaimTemplate: {spec: {resources: {requests: "
                 "{storage: 200Gi}}}}}}"},
     new_violation<unusable_volume>},
    {{.name = "custom-address",
      .summary = "a parameter sets an address, but the operator supports only its own ports",
      .consequence = Consequence::Degrades,
      .code = "custom-address",
      .failing = "processes: {general: {customParameters: ['listen_address=0.0.0.0:4600']}}",
      .passing = "processes: {general: {customParameters: [locality_rack=a]}}"},
     new_violation<own_port>},
    {{.name = "fake-zones",
      .summary = "every pod is a zone, so one node may hold all replicas",
      .consequence = Consequence::Degrades,
      .code = "fake-zones",
      .failing = "faultDomain: {key: foundationdb.org/none}",
      .passing = "faultDomain: {key: kubernetes.io/hostname}"},
     new_violation<fake_zones>},
    {{.name = "missing-prefix",
      .summary = "process group IDs may collide across Kubernetes clusters",
      .consequence = Consequence::Degrades,
      .code = "prefix-missing",
      .failing = "faultDomain: {key: foundationdb.org/kubernetes-cluster, value: a}",
      .passing =
          "processGroupIDPrefix: east, faultDomain: {key: foundationdb.org/kubernetes-cluster, "
          "value: a}"},
     new_violation<missing_prefix>},
    {{.name = "mixed-upgrade",
      .summary = "pods change during an upgrade. It is a warning if the operator waits with them",
      .consequence = Consequence::Outage,
      .code = "upgrade-not-alone",
      .options = "--operator-version=2.8",
      .failing = "version: 7.4.5, processes: {general: {podTemplate: {spec: {containers: [{name: "
                 "foundationdb, env: [{name: LEVEL, value: high}]}]}}}}",
      .passing = "version: 7.4.5"},
     warn_of_mixed_upgrade},
    {{.name = "ignored-zones",
      .summary = "the operator deletes pods of several zones at once. It is a warning within the "
                 "fault tolerance",
      .consequence = Consequence::Outage,
      .code = "operator-ignores-zones",
      .options = "--operator-version=2.26",
      .before = "faultDomain: {valueFrom: $RACK}, processes: {general: {podTemplate: {spec: "
                "{containers: [{name: foundationdb, env: [{name: RACK, valueFrom: {fieldRef: "
                "{fieldPath: spec.nodeName}}}]}]}}}}",
      .failing = "processes: {general: {podTemplate: {spec: {terminationGracePeriodSeconds: 60}}}}",
      .passing = "automationOptions: {deletionMode: ProcessGroup}, processes: {general: "
                 "{podTemplate: {spec: {terminationGracePeriodSeconds: 60}}}}"},
     warn_of_deletion_groups},
    {{.name = "operator-binaries",
      .summary = "the operator lacks the binaries of the new version",
      .consequence = Consequence::Degrades,
      .code = "operator-binaries",
      .needs = Needs::Operator,
      .evidence = "initContainers: [{name: a, image: 'foundationdb/fdb-kubernetes-monitor:7.3.63', "
                  "args: [--copy-library, '7.3']}]",
      .failing = "version: 7.4.5",
      .passing = "version: 7.3.69"},
     warn_of_binaries},
    {{.name = "operator-selector",
      .summary = "the operator's label selector does not match the resources that it creates",
      .consequence = Consequence::Outage,
      .code = "operator-selector",
      .needs = Needs::Operator,
      .evidence = "containers: [{name: manager, args: [--label-selector=shard=one]}]",
      .before = "metadata: {labels: {shard: one}}, labels: {resourceLabels: {shard: one}}",
      .failing = "labels: null",
      .passing = "labels: {resourceLabels: {team: shop}}"},
     warn_of_selector},
    {{.name = "kept-ban",
      .summary = "removing an entry of the lock deny list does not lift the ban",
      .consequence = Consequence::Degrades,
      .code = "lock-still-denied",
      .before = "lockOptions: {disableLocks: false, denyList: [{id: west}]}",
      .failing = "lockOptions: {denyList: null}",
      .passing = "lockOptions: {denyList: [{id: west, allow: true}]}"},
     warn_of_kept_ban},
    {{.name = "operator-certificate",
      .summary = "the cluster gets TLS, but the operator has no certificate",
      .consequence = Consequence::Outage,
      .code = "operator-certificate",
      .needs = Needs::Operator,
      .failing = "mainContainer: {enableTls: true}",
      .passing = "processes: {general: {podTemplate: {spec: {containers: [{name: foundationdb, "
                 "env: [{name: FDB_TLS_CERTIFICATE_FILE, value: /tls/crt}]}]}}}}"},
     warn_of_operator_certificate},
    {{.name = "replaced-ca",
      .summary = "no trusted CA stays, so the processes reject their certificates",
      .consequence = Consequence::Outage,
      .code = "ca-replaced",
      .before = "trustedCAs: [old], mainContainer: {enableTls: true}",
      .failing = "trustedCAs: [new]",
      .passing = "trustedCAs: [old, new]"},
     warn_of_trusted_cas},
    {{.name = "overlapping-zones",
      .summary = "an old operator recreates the next zone before the last one runs",
      .consequence = Consequence::Degrades,
      .code = "operator-overlaps-zones",
      .options = "--operator-version=2.1",
      .failing = "processes: {general: {podTemplate: {spec: {containers: [{name: foundationdb, "
                 "env: [{name: LEVEL, value: high}]}]}}}}",
      .passing = "automationOptions: {maintenanceModeOptions: {UseMaintenanceModeChecker: true}}, "
                 "processes: {general: {podTemplate: {spec: {containers: [{name: foundationdb, "
                 "env: [{name: LEVEL, value: high}]}]}}}}"},
     warn_of_zone_overlap},
    {{.name = "dropped-names",
      .summary = "operator 2.x ignores the custom names of PVCs and the ConfigMap",
      .consequence = Consequence::DataLoss,
      .code = "operator-drops-names",
      .options = "--operator-version=1.55:2.3",
      .failing = "processes: {general: {volumeClaimTemplate: {metadata: {name: disk}}}}",
      .passing = "processes: {general: {volumeClaimTemplate: {metadata: {name: data}}}}"},
     warn_of_dropped_names},
    {{.name = "old-operator-field",
      .summary = "the effect of a field in an old operator is not modelled",
      .consequence = Consequence::Unknown,
      .code = "operator-version",
      .options = "--operator-version=1.48",
      .failing = "databaseConfiguration: {storage_migration_type: gradual}",
      .passing = "databaseConfiguration: {logs: 4}"},
     warn_of_release_fields},
});

}  // namespace

/// The operator picks the next zone by iterating over a Go map.
void warn_of_zone_order(WarningList& list) {
  if (list.options.profile == Profile::Today && (list.steps_with(recreates_pods).size() > 1 ||
                                                 list.steps_of(Action::DeleteResources).size() > 1))
    list.warn(
        "random-order",
        "The operator may take the zones in another order, because it picks among equal zones "
        "at random.");
}

void enlist_operator_rules(operators::Registry& registry) {
  enlist(kOperatorRules, operators::Sample::FoundationDbCluster, registry);
}

void warn_of_operator_rules(WarningList& list) {
  apply_rules(kOperatorRules, list);
  warn_of_unknown_release(list);
  if (list.snapshot.operator_process) warn_of_unread_flags(list);
  const auto is_unsettled = [](const ProcessGroup& group) {
    return group.is_marked() || group.carried.any() || group.processes.empty();
  };
  if (predates(list.desired, since::kRecorded) && !list.simulation.steps.empty() &&
      std::ranges::any_of(list.snapshot.groups, is_unsettled)) {
    list.warn(
        "operator-version",
        fmt::format("Some process groups are unhealthy or being removed. The plan handles "
                    "them as operator {} does, but {} may differ.",
                    release_name(since::kRecorded), to_string(list.desired.operator_version)));
  }
}

}  // namespace ballast::fdb
