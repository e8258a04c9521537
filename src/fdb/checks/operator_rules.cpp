// SPDX-License-Identifier: BSD-2-Clause
// Rules of the operator's manual that it does not enforce, and limits of its older releases.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "ballast/fdb/checks/warnings.hpp"
#include "ballast/fdb/model/spec.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/model/spec.hpp"
#include "fdb/model/startup.hpp"
#include "fdb/simulation/operator_faults.hpp"
#include "fdb/simulation/operator_flags.hpp"
#include "fdb/simulation/pods.hpp"

namespace ballast::fdb {
namespace {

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

/// The operator fills in the images of its own containers only.
std::string missing_image(const ClusterSpec& spec, ProcessClass c) {
  constexpr auto kOwn = std::to_array<std::string_view>(
      {"foundationdb", "foundationdb-kubernetes-sidecar", "foundationdb-kubernetes-init"});
  for (const auto* containers : {&spec.of(c).pod.containers, &spec.of(c).pod.init_containers}) {
    for (const Container& container : *containers) {
      if (!container.image.empty() || contains(kOwn, container.name)) continue;
      return fmt::format(
          "The container {} has no image, so Kubernetes rejects every new pod. The operator's own "
          "are {}.",
          quoted(container.name), joined(kOwn, ", "));
    }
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
        "customParameters gives all {} processes {}={}, which overrides the value that the "
        "operator and the replication policy rely on.",
        name(c), key, value);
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

std::string missing_prefix(const ClusterSpec& spec, ProcessClass /*c*/) {
  if (!spec.group_prefix.empty() || spec.fault_domain.key != "foundationdb.org/kubernetes-cluster")
    return "";
  return "Set a different processGroupIDPrefix in each Kubernetes cluster, or the IDs may collide.";
}

struct ManualRule {
  const char* code;
  std::string (*violation)(const ClusterSpec&, ProcessClass);  ///< empty if there is none
};

constexpr auto kManualRules = std::to_array<ManualRule>({
    {"tls-certificate", missing_certificate},
    {"container-image", missing_image},
    {"zone-source", invalid_zone_source},
    {"custom-identity", own_identity},
    {"zone-shortage", one_zone},
    {"custom-address", own_port},
    {"fake-zones", fake_zones},
    {"prefix-missing", missing_prefix},
});

/// A running cluster shows that it survives the violations that it already has.
void warn_of_rule(WarningList& list, const ManualRule& rule) {
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (list.simulation.world.wanted[i] <= 0) continue;
    const std::string text = rule.violation(list.desired, class_at(i));
    const bool is_new =
        list.snapshot.groups.empty() || text != rule.violation(list.snapshot.spec, class_at(i));
    if (!text.empty() && is_new) return list.warn(rule.code, text);
  }
}

void warn_of_mixed_upgrade(WarningList& list) {
  const ClusterSpec& old = list.snapshot.spec;
  if (list.snapshot.groups.empty() || is_protocol_compatible(old.version, list.desired.version))
    return;
  const PerClass<bool> changed = changed_beyond_version(old, list.desired);
  if (std::ranges::none_of(list.snapshot.groups, [&](const ProcessGroup& group) {
        return group.is_marked() || changed[index(group.process_class)];
      }))
    return;
  const bool is_early = predates(list.desired, since::kUpgradeAlone);
  list.add("upgrade-not-alone", is_early ? plan::Severity::Danger : plan::Severity::Warning,
           fmt::format("Pods change or are being replaced during the upgrade, which {}. Finish one "
                       "change before you start the other.",
                       is_early ? "can leave an operator before 2.9 stuck with mixed versions"
                                : "the operator's manual advises against"));
}

bool recreates_pods(const TraceStep& step) {
  return step.reconciler == Reconciler::UpdatePods && step.action == Action::DeletePod;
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

void warn_of_deletion_groups(WarningList& list) {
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
  list.add("operator-ignores-zones", is_outage ? plan::Severity::Danger : plan::Severity::Warning,
           fmt::format("{} operator groups pods by {}, {}. It can delete the pods of {} zones at "
                       "once. Set automationOptions.deletionMode to ProcessGroup for this edit.",
                       variable == zone_variable(spec) ? "The" : "Before 2.27, the", variable,
                       cause, most),
           steps);
}

void warn_of_operator_process(WarningList& list) {
  const auto& process = list.snapshot.operator_process;
  if (!process) return;
  if (const std::string version = missing_binaries(list.snapshot, list.desired); !version.empty()) {
    list.warn("operator-binaries",
              fmt::format("No init container of the operator provides fdbcli and the client "
                          "library of FoundationDB {}. Without them, the operator cannot manage "
                          "that version.",
                          version));
  }
  std::vector<std::string> unread;
  effective_flags(list.snapshot, list.options.flags, &unread);
  if (!unread.empty()) {
    list.warn("operator-version",
              fmt::format("The value of the operator's argument {} cannot be read. Give it with "
                          "--operator-flag.",
                          joined(unread, ", ")));
  }
  const auto uses_tls = [](const ClusterSpec& spec) {
    return spec.enable_tls || has_sidecar_tls(spec);
  };
  if (process->lacks_certificate && uses_tls(list.desired) &&
      (list.snapshot.groups.empty() || !uses_tls(list.snapshot.spec))) {
    list.warn("operator-certificate",
              "The operator's container does not set FDB_TLS_CERTIFICATE_FILE, so the operator "
              "loses access to the cluster once TLS is on. Give it a certificate, a key and the CA "
              "first.");
  }
}

/// The processes read the CA file again while they run, so no restart limits the damage.
void warn_of_trusted_cas(WarningList& list) {
  const ClusterSpec& old = list.snapshot.spec;
  const ClusterSpec& spec = list.desired;
  if (list.snapshot.groups.empty() || old.trusted_cas.empty() || !old.enable_tls ||
      !spec.enable_tls ||
      may_define(spec, ProcessClass::Storage, "foundationdb", "FDB_TLS_CA_FILE"))
    return;
  const std::set<std::string> trusted = trusted_certificates(spec);
  const auto stays = [&](const std::string& certificate) { return trusted.contains(certificate); };
  if (std::ranges::any_of(trusted_certificates(old), stays)) return;
  list.warn("ca-replaced",
            "No CA of trustedCAs stays. The running processes reload the file, and then reject "
            "every certificate that the new CAs have not signed. Add the new CA, reissue all "
            "certificates, and remove the old CA in a later edit.");
}

/// The operator's check of the fault tolerance does not prevent this, because the database counts
/// a storage server as failed only after 60 s.
void warn_of_zone_overlap(WarningList& list) {
  if (!predates(list.desired, since::kPodStartWait)) return;
  constexpr ClassSet kStateful = class_bit(ProcessClass::Storage) | class_bit(ProcessClass::Log) |
                                 class_bit(ProcessClass::Transaction);
  // A pod is recreated in the reconcile after its deletion.
  int recreated_in = 0;
  std::vector<int> early;
  for (const TraceStep& step : list.simulation.steps) {
    if (!recreates_pods(step) || (step.classes & kStateful) == 0) continue;
    if (step.pass == recreated_in) early.push_back(list.number_of(step));
    recreated_in = step.pass + 1;
  }
  list.warn_for(early, "operator-overlaps-zones",
                "Before 2.2, the operator deletes the next pods without waiting for the recreated "
                "ones to start, so several zones can be down at once. To avoid this, set "
                "automationOptions.maintenanceModeOptions.UseMaintenanceModeChecker, and keep the "
                "default deletionMode and podUpdateStrategy.");
}

bool is_custom_name(const std::string& path) {
  return path.ends_with("volumeClaimTemplate.metadata.name") ||
         path == "spec.configMap.metadata.name";
}

/// Fields whose meaning in an older release, or across an upgrade of the operator, is not
/// simulated.
void warn_of_release_fields(WarningList& list) {
  const ClusterSpec& old = list.snapshot.spec;
  const ClusterSpec& spec = list.desired;
  if (!spec.fields.by_path) return;
  const std::vector<FieldChange> edits = changed_fields(old, spec);
  for (const auto& [path, field] : *spec.fields.by_path) {
    const bool is_migration = path.find("Configuration.perpetual_") != std::string::npos ||
                              path.ends_with("Configuration.storage_migration_type");
    if (is_custom_name(path) && predates(old, since::kFixedNames) &&
        !predates(spec, since::kFixedNames) && field.json != R"("data")" &&
        field.json != R"("config")") {
      list.warn(
          "operator-drops-names",
          fmt::format("Operator 2.x ignores {}. Remove it and let 1.x finish first. Otherwise "
                      "pods are recreated, and with another PVC name they start empty.",
                      path));
    } else if (contains(edits, path, &FieldChange::path) &&
               ((is_custom_name(path) && predates(spec, since::kFixedNames)) ||
                (is_migration && predates(spec, since::kMigrationFields)) ||
                (path == "spec.imageType" && predates(spec, since::kImageType)))) {
      list.warn("operator-version", fmt::format("The effect of {} in operator {} is not modelled.",
                                                path, to_string(spec.operator_version)));
    }
  }
}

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

void warn_of_operator_rules(WarningList& list) {
  if (list.simulation.ending == Ending::Skipped) return;
  for (const ManualRule& rule : kManualRules) warn_of_rule(list, rule);
  warn_of_mixed_upgrade(list);
  warn_of_deletion_groups(list);
  warn_of_operator_process(list);
  warn_of_trusted_cas(list);
  warn_of_zone_overlap(list);
  warn_of_release_fields(list);
  const auto is_unsettled = [](const ProcessGroup& group) {
    return group.is_marked() || group.carried.any() || group.processes.empty();
  };
  if (predates(list.desired, since::kNewest) && !list.simulation.steps.empty() &&
      std::ranges::any_of(list.snapshot.groups, is_unsettled)) {
    list.warn("operator-version",
              fmt::format("Some process groups are unhealthy or being removed. The plan handles "
                          "them as operator 2.33 does, but {} may differ.",
                          to_string(list.desired.operator_version)));
  }
}

}  // namespace ballast::fdb
