// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/checks/warnings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/custom_parameter.hpp"
#include "fdb/model/labels.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/model/spec.hpp"
#include "fdb/model/startup.hpp"
#include "fdb/simulation/operator/pod_settings.hpp"
#include "plan/changes.hpp"

namespace ballast::fdb {
namespace {

using operators::Consequence;
using operators::Differences;
using operators::overlaps;
using operators::RuleFindings;
using plan::Coverage;

struct FieldEffect {
  std::string_view paths;  ///< below `spec`, separated by spaces
  Coverage coverage;
  /// With Coverage::Reported, the simulation lacks the effect that this sentence describes.
  std::string_view reason{};
};

constexpr std::string_view kOperatorOnly = "it changes how the operator works";

// The first row that matches counts. tests/operator/fdb_fields.json records what the operator does
// with every field of the CRD. A field that has an effect there is simulated, or Reported here.
constexpr auto kFieldEffects = std::to_array<FieldEffect>({
    {"buggify.emptyMonitorConf", Coverage::Reported,
     "The operator rewrites the monitor configuration, which stops or starts every fdbserver "
     "process."},
    {"labels.matchLabels", Coverage::Reported,
     "The operator finds its pods and PVCs by these labels, and may lose track of existing ones."},
    {"labels.processClassLabels", Coverage::Reported,
     "The operator relabels pods and PVCs, and may replace or recreate pods."},
    {"labels.processGroupIDLabels", Coverage::Reported,
     "The operator relabels pods and PVCs, and may lose track of existing ones."},
    {"labels.resourceLabels", Coverage::Reported,
     "The labels override those by which the operator finds its pods and PVCs."},
    {"lockOptions.lockKeyPrefix", Coverage::Reported,
     "Operators with different prefixes no longer share a lock."},
    {"configMap.data.cluster-file", Coverage::Reported,
     "This overrides the connection string that the operator writes."},
    {"configMap.data.fdbmonitor-conf", Coverage::Reported,
     "This overrides the monitor configuration that the operator writes."},
    {"databaseConfiguration.log_spill databaseConfiguration.log_version", Coverage::Unchecked,
     "it changes the files of the logs"},
    {"databaseConfiguration.excluded_servers mainContainer.enableLivenessProbe "
     "mainContainer.enableReadinessProbe",
     Coverage::NoEffect, "the operator does not apply it"},
    {"partialConnectionString", Coverage::NoEffect, "it is read only when the database is created"},
    {"routing.dnsDomain routing.useDNSInClusterFile routing.podIPFamily routing.publicIPSource",
     Coverage::Unchecked, "the processes and the clients must reach the new addresses"},
    {"automationOptions buggify ignoreUpgradabilityChecks labels.filterOnOwnerReference "
     "lockOptions maxZonesWithUnavailablePods minimumUptimeSecondsForBounce "
     "replaceInstancesWhenResourcesChange skip",
     Coverage::Planned, kOperatorOnly},
    {"coordinatorSelection "
     "databaseConfiguration faultDomain.distribution logGroup logServersPerPod processCounts "
     "processGroupIDPrefix processGroupsToRemove processGroupsToRemoveWithoutExclusion "
     "routing.defineDNSLocalityFields routing.headlessService "
     "sidecarContainer.enableLivenessProbe sidecarContainer.enableReadinessProbe "
     "storageServersPerPod version",
     Coverage::Planned},
});

/// The image without the spec's version, so that an upgrade alone does not change it.
std::string image_pattern(std::string image, const ClusterSpec& spec) {
  const std::string version = ":" + to_string(spec.version);
  if (const std::size_t at = image.rfind(version); at != std::string::npos)
    image.replace(at, version.size(), ":VERSION");
  return image;
}

Value text_unless_empty(const std::string& text) { return text.empty() ? Value() : Value(text); }

/// The fields outside `processes` that have a default, or whose value follows from others.
std::map<std::string, Value> effective_fields(const ClusterSpec& spec) {
  const Automation& automation = spec.automation;
  const Replacements& replacements = automation.replacements;
  const bool is_split = spec.image_type == ImageType::Split;
  std::map<std::string, Value> fields{
      {"mainContainer.imageConfigs", image_pattern(spec.main_image, spec)},
      {"mainContainer.enableTls", spec.enable_tls},
      {"sidecarContainer.imageConfigs",
       text_unless_empty(is_split ? image_pattern(spec.sidecar_image, spec) : "")},
      {"storageServersPerPod", spec.density(ProcessClass::Storage)},
      {"logServersPerPod", spec.density(ProcessClass::Log)},
      {"labels.matchLabels", ValueMap(spec.match_labels.begin(), spec.match_labels.end())},
      {"labels.processClassLabels", text_list(spec.class_labels)},
      {"labels.processGroupIDLabels", text_list(spec.id_labels)},
      {"labels.filterOnOwnerReference", spec.filter_on_owner},
      {"lockOptions.disableLocks", !spec.uses_locks},
      {"lockOptions.lockDurationMinutes", spec.lock_minutes},
      {"minimumUptimeSecondsForBounce", spec.minimum_uptime_seconds},
      {"ignoreUpgradabilityChecks", spec.ignore_upgradability},
      {"buggify.emptyMonitorConf", spec.buggify.empty_monitor_conf},
      {"processGroupsToRemove", text_list(spec.groups_to_remove)},
      {"processGroupsToRemoveWithoutExclusion", text_list(spec.groups_to_remove_without_exclusion)},
      // Certificates are public, but too long for a plan.
      {"trustedCAs", spec.trusted_cas.empty() ? Value() : FreeText(join(spec.trusted_cas, "\n"))},
      {"automationOptions.configureDatabase", automation.configure_database},
      {"automationOptions.killProcesses", automation.kill_processes},
      {"automationOptions.useLocalitiesForExclusion", automation.use_localities},
      {"automationOptions.useNonBlockingExcludes", automation.non_blocking_excludes},
      {"automationOptions.waitBetweenRemovalsSeconds", automation.wait_between_removals_seconds},
      {"automationOptions.replacements.enabled", replacements.enabled},
      {"automationOptions.replacements.failureDetectionTimeSeconds", replacements.failure_seconds},
      {"automationOptions.replacements.taintReplacementTimeSeconds", replacements.taint_seconds},
  };
  for (PodSetting& setting : pod_settings(spec)) {
    constexpr std::string_view kSpec = "spec.";
    if (setting.is_effective)
      fields.emplace(setting.path.substr(kSpec.size()), std::move(setting.value));
  }
  const PerClass<int> pods = wanted_pods(spec);
  for (std::size_t i = 0; i < kClassCount; ++i)
    fields[fmt::format("processCounts.{}", name(class_at(i)))] = pods[i];
  for (const auto& [key, text] : configuration_fields(normalised_configuration(spec))) {
    const auto number = parse_number<std::int64_t>(text);
    fields["databaseConfiguration." + key] = number ? Value(*number) : Value(text);
  }
  return fields;
}

Value written_value(const SpecField* field) { return field == nullptr ? Value() : field->value(); }

template <class Leaves>
doc::Tree leaves_as_tree(const Leaves& leaves) {
  doc::Tree tree = doc::Tree::map();
  for (const auto& [path, text] : leaves)
    tree.entries().emplace_back(path, doc::Tree::string(text));
  return tree;
}

/// "spec.processes.log.podTemplate" for any path below it; empty outside `processes`.
std::string part_of_class(const std::string& path) {
  const auto keys = split(path, '.');
  if (keys.size() < 4 || keys[1] != "processes") return "";
  return fmt::format("spec.processes.{}.{}", keys[2], keys[3].substr(0, keys[3].find('[')));
}

bool is_written(const ClusterSpec& spec, const std::string& path) {
  if (!spec.fields.by_path) return false;
  const auto next = spec.fields.by_path->lower_bound(path);
  return next != spec.fields.by_path->end() && is_within(next->first, path);
}

bool is_of_init_container(const std::string& path) {
  return path.find("initContainers[foundationdb-kubernetes-init]") != std::string::npos;
}

/// Whether it is the name of a list item that the path of another change has too.
bool is_implied_name(const plan::Change& change, const std::vector<plan::Change>& changes) {
  constexpr std::string_view kName = "name";
  if (!change.path.ends_with("].name")) return false;
  const std::string_view item(change.path.data(), change.path.size() - kName.size());
  return std::ranges::any_of(changes, [&](const plan::Change& other) {
    return other.path != change.path && other.path.starts_with(item);
  });
}

/// Whether every process would get its present localities again in a new pod on its node.
bool keeps_localities(const Cluster& snapshot, const ClusterSpec& desired) {
  const std::set<std::string> injected = injected_variables(snapshot);
  return std::ranges::all_of(snapshot.groups, [&](const ProcessGroup& group) {
    if (!group.pod) return true;
    ProcessGroup next = group;
    next.pod = templated_pod(desired, snapshot.name, group);
    next.pod->node = group.pod->node;
    const Localities before =
        localities_of(snapshot.spec, {snapshot, snapshot.spec, group, &injected});
    const Localities after = localities_of(desired, {snapshot, desired, next, &injected});
    const auto stays = [&](StartValue Localities::* locality) {
      const StartValue& a = before.*locality;
      const StartValue& b = after.*locality;
      return a.is_known() && b.is_known() ? a.text == b.text
                                          : a.state == b.state && a.source == b.source;
    };
    return stays(&Localities::zone) && stays(&Localities::data_hall) &&
           stays(&Localities::data_center);
  });
}

/// A field of a template starts at the template, and any other one below `spec`.
struct SpecEdit : operators::FieldEdit {
  const Cluster& snapshot;
  const ClusterSpec& desired;
  plan::Plan& plan;
  std::optional<bool>& keeps_localities;  ///< a cache that all fields share
};

constexpr const char* kDefaultAccount = "default";

std::string account_of(const ClusterSpec& spec, const ProcessGroup& group) {
  const auto& fields = spec.of(group.process_class).pod.fields;
  return lookup(fields, "serviceAccountName", lookup(fields, "serviceAccount", kDefaultAccount));
}

/// No input shows the rules of RBAC. For a running cluster, the plan says how to look them up.
void need_permission(const SpecEdit& edit, std::string_view request, std::string doubt,
                     RuleFindings& found) {
  if (!edit.snapshot.given.pods) return found.add(std::move(doubt));

  std::set<std::string> accounts;
  for (const ProcessGroup& group : edit.snapshot.groups)
    accounts.insert(account_of(edit.desired, group));
  const std::string& name_space = edit.snapshot.name_space;
  const auto command_for = [&](const std::string& account) {
    return fmt::format("kubectl -n {} auth can-i {} --as {}", shell_word(name_space), request,
                       shell_word(fmt::format("system:serviceaccount:{}:{}", name_space, account)));
  };

  found.coverage = Coverage::Reported;
  append_once(edit.plan.warnings,
              {"pod-permissions",
               plan::Severity::Warning,
               fmt::format("{}. Check it first: {}", doubt, joined(accounts, "; ", command_for)),
               {},
               {}});
}

void untried_image(const SpecEdit& edit, RuleFindings& found) {
  const bool has_account = std::ranges::any_of(edit.desired.processes, [](const auto& settings) {
    return settings.pod.fields.contains("serviceAccountName");
  });
  if (!has_official_images(edit.desired)) {
    found.add("the image is not an official release");
  } else if (edit.change.to == Value("unified") && !has_account) {
    need_permission(edit, "patch pods", "the pods need the right to update themselves", found);
  }
}

/// The monitor of the unified image patches its own pod, which the default account may not.
void lost_account(const SpecEdit& edit, RuleFindings& found) {
  const auto loses_account = [&](const ProcessGroup& group) {
    return account_of(edit.desired, group) == kDefaultAccount &&
           account_of(edit.snapshot.spec, group) != kDefaultAccount;
  };
  if (edit.desired.image_type == ImageType::Unified &&
      std::ranges::any_of(edit.snapshot.groups, loses_account))
    need_permission(edit, "patch pods", "the pods need the right to update themselves", found);
}

/// The operator keeps track of its resources if they already have the labels that it selects by.
void lost_resources(const SpecEdit& edit, RuleFindings& found) {
  found.add_if(!std::ranges::all_of(edit.snapshot.groups, [&](const ProcessGroup& group) {
    const ResourceLabels selecting = selecting_labels(edit.desired, group);
    return std::ranges::includes(all_resource_labels(edit.snapshot.spec, group), selecting) &&
           std::ranges::includes(all_resource_labels(edit.desired, group), selecting);
  }));
}

void removed_ca(const SpecEdit& edit, RuleFindings& found) {
  const ClusterSpec& old = edit.snapshot.spec;
  found.reason = "every CA that was trusted stays";
  found.add_if(old.trusted_cas.empty() || !std::ranges::includes(trusted_certificates(edit.desired),
                                                                 trusted_certificates(old)));
}

void new_localities(const SpecEdit& edit, RuleFindings& found) {
  // The block already says that no process gets any.
  if (contains(edit.plan.blocked, "variable-missing", &plan::Blocked::code)) {
    found.coverage = Coverage::Reported;
    return;
  }
  if (!edit.keeps_localities) edit.keeps_localities = keeps_localities(edit.snapshot, edit.desired);
  found.reason = "the replicas stay where they are";
  if (*edit.keeps_localities) return;
  if (!edit.snapshot.given.nodes || !edit.snapshot.given.database)
    return found.add("the database must move replicas to suit the new fault domains");

  // With these inputs, the simulation has judged the zones and the space of the result.
  found.reason.clear();
  found.coverage = Coverage::Reported;
  append_once(edit.plan.warnings,
              {"localities-change",
               plan::Severity::Warning,
               "The database must move replicas to suit the new fault domains. Until its status is "
               "healthy again, the replicas of some data can share one.",
               {},
               {}});
}

void node_watch(const SpecEdit& edit, RuleFindings& found) {
  if (edit.change.to.is_null() || edit.change.to == Value("false"))
    return new_localities(edit, found);
  need_permission(edit, "watch nodes", std::string(found.rule.summary), found);
}

/// A new user cannot read the old files, but fsGroup lets it write to an empty volume.
void new_owner(const SpecEdit& edit, RuleFindings& found) {
  const auto has_fs_group = [&](const ProcessGroup& group) {
    return !is_stateful(group.process_class) ||
           edit.desired.of(group.process_class).pod.fields.contains("securityContext.fsGroup");
  };
  found.reason = "the new pods get new volumes";
  if (edit.desired.enable_tls) return found.add_if(true);
  const bool lacks_fs_group = !std::ranges::all_of(edit.snapshot.groups, has_fs_group);
  if (lacks_fs_group || !contains(edit.plan.steps, "security-context",
                                  [](const plan::Step& step) { return step.reason.code; })) {
    found.add(
        fmt::format("{}. To give them new volumes, {}run the operator with "
                    "--replace-on-security-context-change",
                    found.rule.summary, lacks_fs_group ? "set fsGroup and " : ""));
  }
}

void new_seed(const SpecEdit& edit, RuleFindings& found) {
  found.reason = "the status has the connection string";
  found.add_if(!edit.change.to.is_null());
}

void shutdown_delay(const SpecEdit& edit, RuleFindings& found) {
  const std::string_view text = text_for_parsing(edit.change.to);
  found.reason = "the pods take longer to terminate";
  found.add_if(!text.empty() && !go_duration_ns(text));
}

constexpr auto kFieldRules = std::to_array<operators::Rule<const SpecEdit>>({
    {{.name = "unofficial-image",
      .summary =
          "an image is not an official release, or the unified image lacks a service account",
      .consequence = Consequence::Unknown,
      .fields = "imageType *Container.imageConfigs",
      .before = "imageType: split",
      .failing = "mainContainer: {imageConfigs: [{baseImage: mirror/fdb}]}\n"
                 "imageType: unified",
      .passing = "imageType: unified, processes: {general: {podTemplate: {spec: "
                 "{serviceAccountName: fdb}}}}"},
     untried_image},
    {{.name = "lost-account",
      .summary = "pods of the unified image fall back to the default service account",
      .consequence = Consequence::Unknown,
      .fields = "serviceAccount*",
      .before = "processes: {general: {podTemplate: {spec: {serviceAccount: fdb, "
                "serviceAccountName: fdb}}}}",
      .failing =
          "processes: {storage: {podTemplate: {spec: {containers: [{name: foundationdb}]}}}}",
      .passing = "processes: {general: {podTemplate: {spec: {serviceAccount: null}}}}"},
     lost_account},
    {{.name = "lost-resources",
      .summary = "the pods and PVCs lack a label by which the operator will select them",
      .consequence = Consequence::Unknown,
      .fields = "labels",
      .failing = "labels: {matchLabels: {team: data}}",
      .passing = "labels: {resourceLabels: {team: data}}"},
     lost_resources},
    {{.name = "removed-ca",
      .summary = "the remaining CAs must have signed every certificate in use",
      .consequence = Consequence::Unknown,
      .fields = "trustedCAs",
      .before = "trustedCAs: [a, b]",
      .failing = "trustedCAs: [b]",
      .passing = "trustedCAs: [a, b, c]"},
     removed_ca},
    {{.name = "new-localities",
      .summary = "the processes get other localities, so the database must move replicas",
      .consequence = Consequence::Unknown,
      .fields = "faultDomain.key faultDomain.value* sidecarVariables",
      .before = "imageType: split",
      .failing = "faultDomain: {key: foundationdb.org/none}\n"
                 "faultDomain: {valueFrom: $RACK}, sidecarVariables: [RACK]",
      .passing = "faultDomain: {key: rack}"},
     new_localities},
    {{.name = "node-watch",
      .summary = "the pods need the right to watch their nodes",
      .consequence = Consequence::Unknown,
      .fields = "ENABLE_NODE_WATCH",
      .failing = "processes: {general: {podTemplate: {spec: {containers: [{name: foundationdb, "
                 "env: [{name: ENABLE_NODE_WATCH, value: 'true'}]}]}}}}",
      .passing = "processes: {general: {podTemplate: {spec: {containers: [{name: foundationdb, "
                 "env: [{name: ENABLE_NODE_WATCH, value: 'false'}]}]}}}}"},
     node_watch},
    {{.name = "new-owner",
      .summary = "the processes may lose access to their files",
      .consequence = Consequence::Unknown,
      .fields = "securityContext.fsGroup securityContext.runAsGroup securityContext.runAsUser",
      .options = "--operator-flag=replace-on-security-context-change=true",
      .before = "processes: {general: {podTemplate: {spec: {securityContext: {fsGroup: 7}}}}}",
      .failing = "processes: {general: {podTemplate: {spec: {securityContext: {runAsUser: 7, "
                 "runAsGroup: 7, fsGroup: null}}}}}",
      .passing = "processes: {general: {podTemplate: {spec: {securityContext: {runAsUser: 7}}}}}"},
     new_owner},
    {{.name = "new-seed",
      .summary = "the operator may connect to another database",
      .consequence = Consequence::Unknown,
      .fields = "seedConnectionString",
      .before = "seedConnectionString: 'a:a@10.0.0.1:4501'",
      .failing = "seedConnectionString: 'b:b@10.0.0.2:4501', processCounts: {storage: 5}",
      .passing = "seedConnectionString: null"},
     new_seed},
    {{.name = "shutdown-delay",
      .summary = "the delay is not a duration such as 90s",
      .consequence = Consequence::Unknown,
      .fields = "metadata.annotations.foundationdb.org/delay-shutdown",
      .failing = "processes: {general: {podTemplate: {metadata: {annotations: "
                 "{foundationdb.org/delay-shutdown: '90'}}}}}",
      .passing = "processes: {general: {podTemplate: {metadata: {annotations: "
                 "{foundationdb.org/delay-shutdown: 90s}}}}}"},
     shutdown_delay},
});

class DifferenceReview {
 public:
  DifferenceReview(const Cluster& snapshot, const ClusterSpec& desired, plan::Plan& plan)
      : snapshot_(snapshot), old_(snapshot.spec), desired_(desired), plan_(plan) {}

  void run() {
    const PerClass<int> pods = wanted_pods(desired_);
    if (exists()) compare_cluster_fields();
    for (std::size_t i = 0; i < kClassCount; ++i) {
      if (pods[i] <= 0) continue;
      compare_parameters(class_at(i));
      if (exists()) compare_templates(class_at(i));
    }
    if (exists()) {
      add_other_written_fields();
      add_pending_changes();
      check_version();
      check_fault_domain();
      note_replaced_parts();
    }
    const bool does_nothing = plan_.result == plan::Outcome::NoChange;
    for (plan::Difference& one : found_) {
      claim_field(one);
      // The simulation follows the operator for every field that is not Reported.
      if (does_nothing)
        operators::claim(one, Coverage::NoEffect, "the operator has nothing to update");
    }
    // No input shows which shards have two replicas in one of the new fault domains.
    if (keeps_localities_ == false && !does_nothing && plan_.totals.bytes == 0)
      plan_.totals.bytes.reset();
    // The headline names the first differences.
    std::ranges::stable_sort(found_, {}, [](const plan::Difference& one) {
      return std::pair(one.coverage == Coverage::NoEffect,
                       is_within(one.change.path, "spec.automationOptions"));
    });
    plan_.differences = std::move(found_);
    flag_fields_outside_crd();
    operators::file_findings(plan_);
  }

 private:
  [[nodiscard]] bool exists() const { return !snapshot_.groups.empty(); }

  [[nodiscard]] bool lists(std::string_view path) const {
    return std::ranges::any_of(found_,
                               [&](const auto& one) { return overlaps(one.change.path, path); });
  }

  /// Classes that share a template have the same differences. A doubt for one of them stays.
  void add(const Differences& differences) {
    for (const plan::Difference& one : differences) {
      plan::Difference* known = find_by(found_, one.change, &plan::Difference::change);
      if (known == nullptr) {
        found_.push_back(one);
      } else if (one.coverage == Coverage::Unchecked) {
        *known = one;
      }
    }
  }

  void flag_unmodelled(std::string_view path, std::string_view effect) {
    append_once(
        plan_.warnings,
        plan::unplanned_change("not-modelled", std::string(path),
                               fmt::format("The change to {} is not modelled. {}", path, effect)));
  }

  void compare_cluster_fields() {
    const auto before = effective_fields(old_);
    effective_ = effective_fields(desired_);
    for (const auto& [path, value] : before) effective_.try_emplace(path);
    // Each image type has official images of its own.
    const bool keeps_images = has_official_images(old_) && has_official_images(desired_) &&
                              old_.image_type != desired_.image_type;
    for (const auto& [path, value] : effective_) {
      if (keeps_images && path.ends_with("imageConfigs")) continue;
      if (Value from = lookup(before, path); from != value)
        found_.push_back({plan::field_change("spec." + path, std::move(from), value)});
    }
  }

  void compare_parameters(ProcessClass c) {
    const operators::Configuration after = server_settings(desired_, c);
    operators::Configuration before{after.server, after.version, {}};
    if (exists()) before = server_settings(old_, c);
    if (const Version& version = snapshot_.status.running_version; exists() && version.is_known())
      before.version = to_string(version);
    const std::string path = path_in_class(old_, desired_, c, "customParameters");
    Differences own =
        exists() ? operators::diff(before.settings, after.settings, path) : Differences();
    operators::claim_settings(before, after, path, own, plan_);
    add(own);
  }

  template <class Leaves>
  void compare_leaves(ProcessClass c, const Leaves& before, const Leaves& after,
                      const std::string& path, bool has_effect = true) {
    if (before == after) return;
    Differences own = operators::diff(leaves_as_tree(before), leaves_as_tree(after), path);
    const auto changes = mapped(own, &plan::Difference::change);
    std::erase_if(own, [&](const auto& one) { return is_implied_name(one.change, changes); });
    // A class that has no pods yet loses nothing.
    if (!contains(snapshot_.groups, c, &ProcessGroup::process_class))
      std::erase_if(own, [](const auto& one) { return one.change.to.is_null(); });
    for (plan::Difference& one : own) {
      const std::string& field = one.change.path;
      if (!has_effect) {
        operators::claim(one, Coverage::NoEffect,
                         "the operator overwrites it, or uses it by default");
      } else if ((field.ends_with(".runAsUser") || field.ends_with(".runAsGroup") ||
                  field.ends_with(".fsGroup")) &&
                 one.change.to.is_null() && !is_stateful(c) && !desired_.enable_tls) {
        operators::claim(one, Coverage::Planned, "the pods have no volume and no certificate");
      }
    }
    add(own);
  }

  void compare_templates(ProcessClass c) {
    const ProcessSettings& before = old_.of(c);
    const ProcessSettings& after = desired_.of(c);
    const auto compare_metadata = [&](const auto& a, const auto& b, const std::string& path) {
      compare_leaves(c, a.labels, b.labels, path + ".metadata.labels");
      compare_leaves(c, a.annotations, b.annotations, path + ".metadata.annotations");
    };
    // The operator adds its init container to the pods of the split image.
    const auto leaves_of = [&](const PodTemplate& of) {
      auto leaves = of.fields;
      std::erase_if(leaves, [&](const auto& leaf) {
        return old_.image_type != desired_.image_type && is_of_init_container(leaf.first);
      });
      return leaves;
    };
    const std::string pod = path_in_class(old_, desired_, c, "podTemplate");
    const bool changes_pod = before.pod.effective != after.pod.effective;
    compare_metadata(before.pod, after.pod, pod);
    compare_leaves(c, leaves_of(before.pod), leaves_of(after.pod), pod + ".spec", changes_pod);
    if (changes_pod && before.pod.fields == after.pod.fields &&
        before.pod.canonical != after.pod.canonical)
      add({{{pod + ".spec", {}, "its lists in another order"}}});
    if (!is_stateful(c)) return;
    const std::string volume = path_in_class(old_, desired_, c, "volumeClaimTemplate");
    compare_metadata(before.volume, after.volume, volume);
    compare_leaves(c, before.volume.fields, after.volume.fields, volume + ".spec",
                   before.volume.hash != after.volume.hash);
  }

  /// The fields that are edited, but that the comparison of effective values has not listed.
  void add_other_written_fields() {
    Differences rest;
    for (const FieldChange& edit : changed_fields(old_, desired_)) {
      const auto covers = [&](const std::string& path) { return is_within(edit.path, path); };
      if (const std::string* unknown = find_where(snapshot_.unknown_fields, covers)) {
        flag_unmodelled(*unknown, "hfdb does not know its effect.");
        continue;
      }
      if (std::ranges::any_of(snapshot_.dropped_fields, covers)) continue;
      const std::string part = part_of_class(edit.path);
      if (lists(part.empty() ? edit.path : part)) continue;
      plan::Difference one{
          plan::field_change(edit.path, written_value(edit.before), written_value(edit.after))};
      const bool is_compared = std::ranges::any_of(
          effective_, [&](const auto& field) { return covers("spec." + field.first); });
      if (edit.path.find("imageConfigs") != std::string::npos && old_.version != desired_.version) {
        operators::claim(one, Coverage::Planned);
      } else if (!part.empty()) {
        operators::claim(one, Coverage::NoEffect, "the pods and volumes stay the same");
      } else if (is_compared) {
        operators::claim(one, Coverage::NoEffect, "the effective value stays the same");
      } else if (edit.path.starts_with("spec.sidecar") && desired_.image_type != ImageType::Split) {
        operators::claim(one, Coverage::NoEffect, "only the split image uses it");
      }
      rest.push_back(std::move(one));
    }
    append_all(found_, rest);
  }

  /// The steps also roll out earlier edits, which the current spec already has.
  void add_pending_changes() {
    const auto below_class = [](const std::string& path) {
      const std::string part = part_of_class(path);
      return part.empty() ? path : path.substr(part.rfind('.'));
    };
    const bool edits_images = lists("spec.imageType") || lists("spec.mainContainer.imageConfigs") ||
                              lists("spec.sidecarContainer.imageConfigs");
    for (const plan::Step& step : plan_.steps) {
      for (plan::Change change : step.changes) {
        if (change.kind == plan::ChangeKind::Configuration)
          change = {"spec." + change.path, change.from, change.to};
        const auto repository = [](const Value& image) {
          return operators::image_repository(text_for_parsing(image));
        };
        const bool is_other_image = change.kind == plan::ChangeKind::Image && !edits_images &&
                                    repository(change.from) != repository(change.to);
        if (!change.path.starts_with("spec.") && !is_other_image) continue;
        // A change of the image type also adds or removes the operator's init container.
        if (edits_images && is_of_init_container(change.path)) continue;
        const std::string end = below_class(change.path);
        if (is_implied_name(change, step.changes)) continue;
        const auto is_known = [&](const plan::Difference& one) {
          return overlaps(below_class(one.change.path), end);
        };
        if (std::ranges::none_of(found_, is_known)) found_.push_back({std::move(change)});
      }
    }
  }

  /// A user who gives a class one setting of its own rarely expects it to lose all others.
  void note_replaced_parts() {
    for (const plan::Difference& one : found_) {
      const std::string part = part_of_class(one.change.path);
      if (!one.change.to.is_null() || one.coverage == Coverage::NoEffect || part.empty() ||
          part.starts_with("spec.processes.general.") || is_written(old_, part))
        continue;
      append_once(plan_.notes,
                  {"own-template", fmt::format("{} replaces the general one as a whole. Repeat in "
                                               "it each setting that the class still needs.",
                                               part)});
    }
  }

  void check_version() {
    const Version& running = snapshot_.status.running_version;
    operators::check_upgrade(operators::Server::Fdbserver,
                             to_string(running.is_known() ? running : old_.version),
                             to_string(desired_.version), plan_);
    // The new binaries come from the image, so an image that stays the same cannot bring them.
    const auto is_pinned = [&](const std::string& old_image, const std::string& image) {
      return old_image == image && image == image_pattern(image, desired_);
    };
    std::vector<std::string> lists;
    if (is_pinned(old_.main_image, desired_.main_image))
      lists.emplace_back("mainContainer.imageConfigs");
    if (desired_.image_type == ImageType::Split &&
        is_pinned(old_.sidecar_image, desired_.sidecar_image))
      lists.emplace_back("sidecarContainer.imageConfigs");
    if (old_.version == desired_.version || lists.empty()) return;
    // The first entry that matches a version wins, and the old version must keep its image.
    flag_unmodelled("spec.version",
                    fmt::format("imageConfigs pins the image tag, so the pods may never get the "
                                "new binaries. In the same edit, start {} with the entry "
                                "{{version: {}, tag: TAG}}, where TAG is that version's image tag.",
                                join(lists, " and "), to_string(desired_.version)));
  }

  /// The key looks as if it chose the fault domain, but it only steers the scheduler.
  void check_fault_domain() {
    const FaultDomain& domain = desired_.fault_domain;
    const auto source = [](const FaultDomain& one) {
      return one.value_from == "spec.nodeName" ? "" : one.value_from;
    };
    const bool is_by_host = source(domain).empty() && domain.key != FaultDomain().key;
    const bool is_edited = domain.key != old_.fault_domain.key ||
                           domain.value != old_.fault_domain.value ||
                           source(domain) != source(old_.fault_domain);
    if (!is_edited || plan_.steps.empty() || desired_.uses_distribution() ||
        !keeps_localities(snapshot_, desired_))
      return;
    operators::warn_once(
        plan_, "fault-domain-unused",
        is_by_host
            ? fmt::format("This spreads the pods by {}, but FoundationDB still spreads the "
                          "replicas by host, because faultDomain.valueFrom names no variable. To "
                          "survive the loss of an availability zone, plan with --goal zone.",
                          domain.key)
            : "Every process keeps its zone ID, so the replicas stay where they are.");
  }

  void claim_field(plan::Difference& one) {
    const std::string& path = one.change.path;
    if (one.coverage != Coverage::Unchecked || one.change.kind == plan::ChangeKind::Image) return;
    const std::string part = part_of_class(path);
    const bool is_template = part.ends_with("Template");
    // This variable is the only list item that has a rule of its own.
    const std::string inner =
        path.contains("[foundationdb].env[ENABLE_NODE_WATCH]")
            ? "ENABLE_NODE_WATCH"
            : operators::without_items(
                  is_template ? path.substr(std::min(path.size(), part.size() + 1)) : path);
    const SpecEdit edit{{one.change, operators::below_keys("spec", inner)},
                        snapshot_,
                        desired_,
                        plan_,
                        keeps_localities_};
    const bool has_rule = run_field_rules(kFieldRules, edit, plan::System::Fdb, one);
    if (one.coverage != Coverage::Unchecked) return;
    if (part.ends_with("ClaimTemplate") && is_within(inner, "spec")) {
      // The simulation replaces the groups, binds their new PVCs and fills them.
      if (operators::is_field_of("resources.requests.storage storageClassName", edit.field))
        operators::claim(one, Coverage::Planned);
    } else if (!has_rule && (is_template || is_within(edit.field, "configMap.metadata"))) {
      operators::claim_pod_field(one, operators::below_keys("configMap", edit.field),
                                 plan::System::Fdb);
    }
    for (const FieldEffect& rule : kFieldEffects) {
      for (const std::string_view field : split(rule.paths, ' ')) {
        // The keys of the monitor configuration continue with the process class.
        const bool is_match = field.ends_with("-conf")
                                  ? path.starts_with(fmt::format("spec.{}", field))
                                  : is_within(path, fmt::format("spec.{}", field));
        if (!is_match) continue;
        if (rule.coverage == Coverage::Reported)
          flag_unmodelled(fmt::format("spec.{}", field), rule.reason);
        return operators::claim(one, rule.coverage,
                                rule.coverage == Coverage::Reported ? "" : rule.reason);
      }
    }
  }

  void flag_fields_outside_crd() {
    for (const auto& [path, advice] : snapshot_.rejected_fields)
      plan_.warnings.push_back(operators::rejected_field("unknown-field", path, advice));
    for (const CodedText& note : snapshot_.notes) {
      if (note.code == "not-in-crd" && !snapshot_.is_v1beta1)
        operators::warn_once(plan_, note.code, note.text);
    }
    if (!desired_.uses_distribution()) return;
    plan_.warnings.insert(plan_.warnings.begin(),
                          {"proposal",
                           plan::Severity::Warning,
                           "Logical fault domains are a proposal. The CRD of operator " +
                               release_name(since::kNewest) +
                               " has no "
                               "faultDomain.distribution or distributionConfig, so the API server "
                               "rejects or drops the field.",
                           {},
                           {}});
  }

  const Cluster& snapshot_;
  const ClusterSpec& old_;
  const ClusterSpec& desired_;
  plan::Plan& plan_;
  std::map<std::string, Value> effective_;  ///< of the desired spec, with the keys of both sides
  Differences found_;
  std::optional<bool> keeps_localities_;
};

}  // namespace

std::string path_in_class(const ClusterSpec& old, const ClusterSpec& desired, ProcessClass c,
                          std::string_view part) {
  const std::string own = fmt::format("spec.processes.{}.{}", name(c), part);
  return is_written(old, own) || is_written(desired, own)
             ? own
             : fmt::format("spec.processes.general.{}", part);
}

bool has_official_images(const ClusterSpec& spec) {
  constexpr auto kImages = std::to_array<std::string_view>(
      {"foundationdb/foundationdb:VERSION", "foundationdb/foundationdb-kubernetes:VERSION",
       "foundationdb/fdb-kubernetes-monitor:VERSION",
       "foundationdb/foundationdb-kubernetes-sidecar:VERSION-1"});
  const auto is_official = [&](const std::string& image) {
    return contains(
        kImages, image_pattern(image.starts_with("docker.io/") ? image.substr(10) : image, spec));
  };
  return is_official(spec.main_image) && is_official(spec.sidecar_image);
}

operators::Configuration server_settings(const ClusterSpec& spec, ProcessClass c) {
  doc::Tree settings = doc::Tree::map();
  for (const std::string& text : spec.of(c).custom_parameters) {
    const CustomParameter parameter = split_parameter(text);
    std::string name(parameter.name);
    std::string value(parameter.value.value_or(""));
    if (const auto separator = parameter.wrong_separator()) {
      value = trimmed(text).substr(*separator);
      name.replace(*separator + 1, std::string::npos, "...");
    }
    settings.set(name, doc::Tree::string(std::move(value)));
  }
  return {operators::Server::Fdbserver, to_string(spec.version), std::move(settings)};
}

std::set<std::string> trusted_certificates(const ClusterSpec& spec) {
  constexpr std::string_view kEnd = "-----ENDCERTIFICATE-----";
  std::set<std::string> certificates;
  for (std::string text : spec.trusted_cas) {
    std::erase_if(text, [](unsigned char c) { return std::isspace(c) != 0; });
    for (std::size_t start = 0; start < text.size();) {
      const std::size_t end = std::min(text.find(kEnd, start), text.size());
      certificates.insert(text.substr(start, end - start));
      start = end + kEnd.size();
    }
  }
  return certificates;
}

void enlist_field_rules(operators::Registry& registry) {
  enlist(kFieldRules, operators::Sample::FoundationDbCluster, registry);
}

void review_differences(const Cluster& snapshot, const ClusterSpec& desired, plan::Plan& plan) {
  DifferenceReview(snapshot, desired, plan).run();
}

}  // namespace ballast::fdb
