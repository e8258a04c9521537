// SPDX-License-Identifier: BSD-2-Clause
// The rules for pods that Kubernetes accepts, but that may not work.
#include "operators/rules/pods.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <range/v3/view/concat.hpp>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "kube/quantity.hpp"
#include "operators/rules/diff.hpp"

namespace ballast::operators {
namespace pod_rules {
namespace {

using doc::Tree;

/// Makes a rule of a function that judges one pod. Running pods show that they survive the findings
/// that they already have, so only new ones count.
template <void (*Check)(const DatabasePod&, RuleFindings&)>
void newly(const PodEdit& edit, RuleFindings& found) {
  RuleFindings old{found.rule, found.system, found.subject};
  if (edit.before) Check(*edit.before, old);
  Check(edit.after, found);
  std::erase_if(found.list, [&](const plan::Warning& one) { return contains(old.list, one); });
}

/// A request or a limit of one container, in bytes or thousandths of a CPU. 0 means none.
struct Amount {
  std::string container;
  std::string text;
  std::int64_t before = 0;
  std::int64_t after = 0;

  /// Mi instead of Gi shrinks an amount by 1,024, even if the number doubles meanwhile.
  [[nodiscard]] bool has_lost_unit() const { return after <= before / 500; }
};

std::int64_t amount_in(const Tree& container, std::string_view kind, std::string_view resource) {
  const auto amount = kube::parse_quantity(text_at(container, {"resources", kind, resource}));
  return !amount ? 0 : resource == "cpu" ? amount->milli : amount->value();
}

/// The positive amounts that the edit sets or lowers.
std::vector<Amount> lowered(const PodEdit& edit, std::string_view kind, std::string_view resource) {
  std::vector<Amount> amounts;
  for (const Tree* container : edit.after.containers()) {
    Amount one{text_at(*container, {"name"}), text_at(*container, {"resources", kind, resource})};
    one.after = amount_in(*container, kind, resource);
    if (edit.before) one.before = edit.before->amount(one.container, kind, resource);
    if (one.after > 0 && (one.before <= 0 || one.after < one.before))
      amounts.push_back(std::move(one));
  }
  return amounts;
}

bool stops_container(const PodEdit& edit, const Amount& limit) {
  constexpr std::int64_t kLeastForRuntime = 6 << 20;
  return limit.after < lookup(edit.after.least_bytes, limit.container, kLeastForRuntime) ||
         limit.has_lost_unit();
}

void tiny_memory_limit(const PodEdit& edit, RuleFindings& found) {
  for (const Amount& limit : lowered(edit, "limits", "memory")) {
    if (!stops_container(edit, limit)) continue;
    found.add(fmt::format("the container {} cannot start with a memory limit of {}. Check its unit",
                          limit.container, limit.text));
  }
}

void tiny_memory_request(const PodEdit& edit, RuleFindings& found) {
  for (const Amount& request : lowered(edit, "requests", "memory")) {
    const bool is_limit = request.after == edit.after.amount(request.container, "limits", "memory");
    if (is_limit || (request.after >= 1'000'000 && !request.has_lost_unit())) continue;
    found.add(fmt::format(
        "the container {} reserves almost no memory with a request of {}. Check its unit",
        request.container, request.text));
  }
}

void tiny_cpu_limit(const PodEdit& edit, RuleFindings& found) {
  for (const Amount& limit : lowered(edit, "limits", "cpu")) {
    if (!edit.after.least_bytes.contains(limit.container) ||
        (limit.after >= (limit.container == edit.after.main ? 50 : 20) && !limit.has_lost_unit()))
      continue;
    found.add(fmt::format("the container {} hardly runs with a CPU limit of {}. Check its unit",
                          limit.container, limit.text));
  }
}

void tiny_disk_limit(const PodEdit& edit, RuleFindings& found) {
  for (const Amount& limit : lowered(edit, "limits", "ephemeral-storage")) {
    if (limit.after >= 1'000'000 && !limit.has_lost_unit()) continue;
    found.add(
        fmt::format("the kubelet evicts the pods when the container {} exceeds {} of "
                    "ephemeral-storage. Check its unit",
                    limit.container, limit.text));
  }
}

void huge_request(const DatabasePod& pod, RuleFindings& found) {
  for (const Tree* container : pod.containers()) {
    for (const auto& [resource, huge] :
         {std::pair("cpu", std::int64_t{200'000}), {"memory", std::int64_t{4} << 40}}) {
      // Kubernetes copies a limit to a missing request.
      const char* kind =
          container->at({"resources", "requests", resource}) != nullptr ? "requests" : "limits";
      if (amount_in(*container, kind, resource) < huge) continue;
      found.add(fmt::format(
          "hardly any node fits a {} request of {}. Check its unit in the container {}", resource,
          text_at(*container, {"resources", kind, resource}), text_at(*container, {"name"})));
    }
  }
}

void less_memory(const PodEdit& edit, RuleFindings& found) {
  if (!edit.before) return;
  for (const Amount& limit : lowered(edit, "limits", "memory")) {
    const Tree& old = edit.before->container(limit.container);
    const bool is_main = limit.container == edit.after.main;
    // Without a limit, a container could count only on its request.
    std::int64_t enough = limit.before > 0 ? limit.before : amount_in(old, "requests", "memory");
    if (is_main) enough = edit.after.most_bytes.value_or(enough);
    if (old.is_null() || (enough > 0 && limit.after >= enough) || stops_container(edit, limit))
      continue;
    found.add(fmt::format("the processes of {} fit in the new memory limit",
                          is_main ? edit.name : "the container " + limit.container));
  }
}

void unsafe_sysctl(const DatabasePod& pod, RuleFindings& found) {
  constexpr std::string_view kSafe =
      "kernel.shm_rmid_forced net.ipv4.ip_local_port_range net.ipv4.ip_local_reserved_ports "
      "net.ipv4.ip_unprivileged_port_start net.ipv4.ping_group_range net.ipv4.tcp_fin_timeout "
      "net.ipv4.tcp_keepalive_* net.ipv4.tcp_rmem net.ipv4.tcp_syncookies net.ipv4.tcp_wmem";
  constexpr std::string_view kNamespaced = "fs.mqueue kernel.msg* kernel.sem kernel.shm* net";
  for (const Tree& sysctl : items_of(pod.spec().at({"securityContext", "sysctls"}))) {
    std::string name = text_at(sysctl, {"name"});
    std::ranges::replace(name, '/', '.');
    if (is_field_of(kSafe, name)) continue;
    const bool can_be_allowed = is_field_of(kNamespaced, name);
    found.add_possible(
        !can_be_allowed,
        fmt::format("the kubelet rejects the sysctl {}{}. Set it in a privileged init container{}",
                    name, can_be_allowed ? " unless it has --allowed-unsafe-sysctls" : "",
                    found.system == plan::System::Tidb
                        ? ", which the annotation tidb.pingcap.com/sysctl-init adds in operator v1"
                        : ""));
  }
}

/// The kubelet needs a numeric user other than 0, which no official image of a database names.
void root_forbidden(const DatabasePod& pod, RuleFindings& found) {
  for (const Tree* container : pod.containers()) {
    const auto setting = [&](std::string_view key) {
      const std::string own = text_at(*container, {"securityContext", key});
      return own.empty() ? text_at(pod.spec(), {"securityContext", key}) : own;
    };
    const std::string name = text_at(*container, {"name"});
    if (setting("runAsNonRoot") != "true") continue;
    if (setting("runAsUser") == "0") {
      found.add(fmt::format(
          "the container {} has runAsNonRoot and runAsUser 0, so it does not start", name));
    } else if (setting("runAsUser").empty() && name == pod.main) {
      found.add_possible(pod.has_official_image,
                         "runAsNonRoot is set without runAsUser, so an image that names no numeric "
                         "user does not start");
    }
  }
}

void user_without_group(const DatabasePod& pod, RuleFindings& found) {
  const Tree& context = value_at(pod.spec(), {"securityContext"});
  found.add_if(!pod.data_directories.empty() && value_at(context, {"runAsUser"}).as_int() > 0 &&
               value_at(context, {"fsGroup"}).is_null());
}

void dns_of_node(const DatabasePod& pod, RuleFindings& found) {
  const std::string policy = text_at(pod.spec(), {"dnsPolicy"});
  if (!pod.uses_cluster_dns || pod.spec().at({"dnsConfig", "nameservers"}) != nullptr) return;
  if (policy == "Default")
    found.add("dnsPolicy Default uses the DNS of the node, which cannot resolve the other pods");
  if (is_true(pod.spec().find("hostNetwork")) && (policy.empty() || policy == "ClusterFirst")) {
    found.add(
        "with hostNetwork, dnsPolicy ClusterFirst cannot resolve the other pods. Use "
        "ClusterFirstWithHostNet");
  }
}

void no_grace_period(const DatabasePod& pod, RuleFindings& found) {
  found.add_if(value_at(pod.spec(), {"terminationGracePeriodSeconds"}).as_int().value_or(1) <= 0);
}

void slow_readiness(const DatabasePod& pod, RuleFindings& found) {
  for (const Tree* container : pod.containers()) {
    for (const char* key : {"initialDelaySeconds", "periodSeconds"})
      found.add_if(value_at(*container, {"readinessProbe", key}).as_int() > 3600);
  }
}

void empty_node_term(const DatabasePod& pod, RuleFindings& found) {
  const std::vector<Tree>& terms = items_of(
      pod.spec().at({"affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution",
                     "nodeSelectorTerms"}));
  found.add_if(!terms.empty() && std::ranges::all_of(terms, [](const Tree& term) {
    return items_of(term.find("matchExpressions")).empty() &&
           items_of(term.find("matchFields")).empty();
  }));
}

void active_deadline(const DatabasePod& pod, RuleFindings& found) {
  if (const Tree* deadline = pod.spec().find("activeDeadlineSeconds"))
    found.add(fmt::format("{} ({} s)", found.rule.summary, text_at(*deadline, {})));
}

/// The API server accepts any text as an image, and only the kubelet parses it.
void malformed_image(const DatabasePod& pod, RuleFindings& found) {
  for (const Tree* container : pod.containers()) {
    const std::string image =
        text_at(*container, {"name"}) == pod.main ? pod.image : text_at(*container, {"image"});
    const std::string_view repository = image_repository(image);
    // Only the registry and the tag can have capital letters.
    const std::string_view path = repository.substr(repository.find('/') + 1);
    // A deployer may still substitute a variable.
    if (contains(image, '$') ||
        (!has_credentials(image) && lower_case(path) == path && !contains(path, ':') &&
         !image.ends_with(':') && !path.starts_with('/')))
      continue;
    found.add(fmt::format("{} is not a valid name of an image, so its container does not start",
                          ballast::quoted(shown_image(image))));
  }
}

/// The volumes that hold a directory of the main container, each with the path in it. Two spellings
/// of one mount path leave open which of their volumes is on top.
std::vector<std::pair<Tree, std::string>> locations_of(const DatabasePod& pod,
                                                       const std::string& directory) {
  const auto name_of = [](const Tree& item) { return text_at(item, {"name"}); };
  std::vector<std::pair<Tree, std::string>> locations;
  std::size_t longest = 0;
  for (const Tree& mount : items_of(pod.container(pod.main).find("volumeMounts"))) {
    std::string path = text_at(mount, {"mountPath"});
    if (path.ends_with('/')) path.pop_back();
    if (path.size() < longest || !(directory + "/").starts_with(path + "/")) continue;
    if (std::exchange(longest, path.size()) < path.size()) locations.clear();
    const Tree* volume = find_by(items_of(pod.spec().find("volumes")), name_of(mount), name_of);
    const std::string inner = text_at(mount, {"subPath"}) + text_at(mount, {"subPathExpr"});
    locations.emplace_back(doc::or_null(volume),
                           (inner.empty() ? "" : "/" + inner) + directory.substr(longest));
  }
  return locations;
}

void data_unmounted(const PodEdit& edit, RuleFindings& found) {
  if (!edit.before) return;
  for (const std::string& directory : edit.after.data_directories) {
    const auto old = locations_of(*edit.before, directory);
    const auto now = locations_of(edit.after, directory);
    // The removal of one of two competing mounts is a repair.
    if (old.empty() || old == now || (now.size() == 1 && contains(old, now.front())) ||
        !contains(edit.before->data_directories, directory))
      continue;
    found.add(fmt::format(
        "{} no longer leads to the present files of the volume {}, so the pods lose that data",
        directory, text_at(old.front().first, {"name"})));
  }
}

/// A key that names an object without which a pod does not start.
struct Reference {
  std::string_view parents;  ///< the keys of the mappings that can hold it
  std::string_view key;
  std::string_view kind;
  std::string_view built_in{};  ///< the objects that every Kubernetes cluster has
};

constexpr auto kReferences = std::to_array<Reference>({
    {"*", "priorityClassName", "PriorityClass", "system-cluster-critical system-node-critical"},
    {"*", "runtimeClassName", "RuntimeClass"},
    {"*", "schedulerName", "scheduler", "default-scheduler"},
    {"*", "serviceAccount", "ServiceAccount", "default"},
    {"*", "serviceAccountName", "ServiceAccount", "default"},
    {"persistentVolumeClaim", "claimName", "PVC"},
    {"secret", "secretName", "Secret"},
    {"secret secretKeyRef secretRef", "name", "Secret"},
    {"configMap configMapKeyRef configMapRef", "name", "ConfigMap", "kube-root-ca.crt"},
});

void add_references(const Tree& node, std::string_view parent, References& found) {
  for (const Tree& item : node.items()) add_references(item, parent, found);
  for (const auto& [key, value] : node.entries()) add_references(value, key, found);
  if (!node.is_map() || is_true(node.find("optional")) ||
      is_field_of("labels matchLabels annotations nodeSelector volumeAttributes", parent))
    return;
  for (const Reference& row : kReferences) {
    const std::string name = text_at(node, {row.key});
    if (name.empty() || !is_field_of(row.parents, parent) ||
        contains(split(row.built_in, ' '), name))
      continue;
    found.emplace_back(row.kind, name);
  }
}

void references(const DatabasePod& pod, RuleFindings& found) {
  for (const auto& [kind, name] : referenced_objects(pod.spec()))
    found.add(fmt::format("the {} {} exists; otherwise the first restarted pod does not start",
                          kind, name));
}

/// A pod that replaces no other stops nothing while it waits for an object.
void new_reference(const PodEdit& edit, RuleFindings& found) {
  if (edit.before) newly<references>(edit, found);
}

constexpr auto kRules = std::to_array<PodRule>({
    {{.name = "tiny-memory-limit",
      .summary = "a memory limit is too small for its container to start, or shrinks 500-fold",
      .consequence = Consequence::DoesNotStart,
      .code = "W-SETTINGS-CONFLICT",
      .fdb_code = "tiny-limit",
      .failing = "main: {resources: {requests: {memory: 16Mi}, limits: {memory: 16Mi}}}",
      .passing = "main: {resources: {requests: {memory: 32Gi}, limits: {memory: 32Gi}}}"},
     tiny_memory_limit},
    {{.name = "tiny-memory-request",
      .summary = "a memory request is below 1 MB, or shrinks 500-fold",
      .consequence = Consequence::Degrades,
      .failing = "main: {resources: {requests: {memory: 12}}}\n"
                 "main: {resources: {requests: {memory: 12Mi}}}",
      .passing = "main: {resources: {requests: {memory: 12Gi}}}"},
     tiny_memory_request},
    {{.name = "tiny-cpu-limit",
      .summary = "the CPU limit of the database is below 50m, or shrinks 500-fold",
      .consequence = Consequence::Degrades,
      .code = "W-SETTINGS-CONFLICT",
      .fdb_code = "tiny-limit",
      .failing = "main: {resources: {requests: {cpu: 8m}, limits: {cpu: 8m}}}",
      .passing = "main: {resources: {requests: {cpu: 8}, limits: {cpu: 8}}}"},
     tiny_cpu_limit},
    {{.name = "tiny-disk-limit",
      .summary = "a limit of ephemeral-storage is below 1 MB, or shrinks 500-fold",
      .consequence = Consequence::Outage,
      .failing = "main: {resources: {limits: {ephemeral-storage: 10}}}",
      .passing = "main: {resources: {limits: {ephemeral-storage: 10Gi}}}"},
     tiny_disk_limit},
    {{.name = "huge-request",
      .summary = "a container requests at least 200 CPUs or 4 TiB of memory",
      .consequence = Consequence::Degrades,
      .failing = "main: {resources: {requests: {cpu: 500}, limits: {cpu: 500}}}",
      .passing = "main: {resources: {requests: {cpu: 64}, limits: {cpu: 64}}}"},
     newly<huge_request>},
    {{.name = "less-memory",
      .summary = "a container gets less memory, and its processes may not fit",
      .consequence = Consequence::Unknown,
      .code = "A-LESS-MEMORY",
      .failing = "main: {resources: {requests: {memory: 6Gi}, limits: {memory: 6Gi}}}",
      .passing = "main: {resources: {limits: {memory: 24Gi}}}"},
     less_memory},
    {{.name = "unsafe-sysctl",
      .summary = "the kubelet rejects a sysctl. It is a warning if a kubelet can allow it",
      .consequence = Consequence::DoesNotStart,
      .code = "W-SETTINGS-CONFLICT",
      .failing = "spec: {securityContext: {sysctls: [{name: vm.swappiness, value: '0'}]}}",
      .passing =
          "spec: {securityContext: {sysctls: [{name: net.ipv4.tcp_syncookies, value: '0'}]}}"},
     newly<unsafe_sysctl>},
    {{.name = "root-forbidden",
      .summary = "runAsNonRoot is set without another user. It is a warning for a custom image",
      .consequence = Consequence::DoesNotStart,
      .code = "W-SETTINGS-CONFLICT",
      .failing = "spec: {securityContext: {runAsNonRoot: true}}\n"
                 "main: {securityContext: {runAsNonRoot: true, runAsUser: 0}}",
      .passing = "spec: {securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000}}"},
     newly<root_forbidden>},
    {{.name = "user-without-group",
      .summary = "runAsUser is set without fsGroup, so the pods cannot write to volumes that "
                 "belong to root",
      .consequence = Consequence::Degrades,
      .code = "W-SETTINGS-CONFLICT",
      .failing = "spec: {securityContext: {runAsUser: 1000}}",
      .passing = "spec: {securityContext: {runAsUser: 1000, fsGroup: 1000}}"},
     newly<user_without_group>},
    {{.name = "dns-of-node",
      .summary = "the pods use the DNS of their node, which cannot resolve the other pods",
      .consequence = Consequence::DoesNotStart,
      .code = "W-SETTINGS-CONFLICT",
      .failing = "spec: {hostNetwork: true, dnsPolicy: ClusterFirst}\n"
                 "spec: {dnsPolicy: Default}",
      .passing = "spec: {hostNetwork: true, dnsPolicy: ClusterFirstWithHostNet}"},
     newly<dns_of_node>},
    {{.name = "no-grace-period",
      .summary = "without a grace period, a pod can be recreated while its old process still runs",
      .consequence = Consequence::Degrades,
      .fields = "terminationGracePeriodSeconds",
      .failing = "spec: {terminationGracePeriodSeconds: 0}",
      .passing = "spec: {terminationGracePeriodSeconds: 60}"},
     newly<no_grace_period>},
    {{.name = "slow-readiness",
      .summary = "a readiness probe waits for more than an hour, which delays every restart. Its "
                 "times are in seconds",
      .consequence = Consequence::Degrades,
      .before = "main: {readinessProbe: {tcpSocket: {port: 8080}}}",
      .failing = "main: {readinessProbe: {initialDelaySeconds: 30000}}",
      .passing = "main: {readinessProbe: {initialDelaySeconds: 30}}"},
     newly<slow_readiness>},
    {{.name = "empty-node-term",
      .summary = "the required node affinity has only empty terms, which match no node",
      .consequence = Consequence::DoesNotStart,
      .before = "spec: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
                "{nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]}}}}",
      .failing = "spec: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
                 "{nodeSelectorTerms: [{matchExpressions: []}]}}}}",
      .passing = "spec: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
                 "{nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]}}}}"},
     newly<empty_node_term>},
    {{.name = "active-deadline",
      .summary = "the kubelet stops the pods when activeDeadlineSeconds has passed",
      .consequence = Consequence::Outage,
      .fields = "activeDeadlineSeconds",
      .failing = "spec: {activeDeadlineSeconds: 3600}",
      .passing = "spec: {terminationGracePeriodSeconds: 60}"},
     newly<active_deadline>},
    {{.name = "malformed-image",
      .summary = "an image has an empty or a second tag, a scheme, or capital letters in its path",
      .consequence = Consequence::DoesNotStart,
      .failing = "spec: {initContainers: [{name: setup, image: 'busybox:'}]}\n"
                 "spec: {initContainers: [{name: setup, image: 'example.com/Tools'}]}",
      .passing = "spec: {initContainers: [{name: setup, image: 'example.com/tools:RC1'}]}"},
     newly<malformed_image>},
    {{.name = "data-unmounted",
      .summary = "a directory with data or a write-ahead log is no longer on its volume",
      .consequence = Consequence::DataLoss,
      .before = "spec: {volumes: [{name: scratch, emptyDir: {}}]}",
      .failing = "main: {volumeMounts: [{name: scratch, mountPath: $DATA/}]}",
      .passing = "main: {volumeMounts: [{name: scratch, mountPath: $DATA-scratch}]}"},
     data_unmounted},
    {{.name = "new-reference",
      .summary = "the pods need another object, such as a Secret, which may not exist",
      .consequence = Consequence::Unknown,
      .code = "A-REFERENCE",
      .fields = "priorityClassName schedulerName serviceAccount*",
      .failing = "spec: {priorityClassName: databases}\n"
                 "spec: {schedulerName: packer}\n"
                 "spec: {serviceAccount: backups}\n"
                 "main: {envFrom: [{secretRef: {name: keys}}]}",
      .passing = "spec: {priorityClassName: system-cluster-critical}"},
     new_reference},
});

// The rules that vouch for one field.

/// By Kubernetes' convention, a key with a prefix is read by a controller, such as a service mesh
/// or that of a cloud's load balancers. The controllers of these prefixes leave the pod alone.
void controller_metadata(const FieldEdit& edit, RuleFindings& found) {
  constexpr auto kPassive = std::to_array<std::string_view>(
      {"ad.datadoghq.com", "app.kubernetes.io", "argocd.argoproj.io", "checksum",
       "cluster-autoscaler.kubernetes.io", "helm.sh", "karpenter.sh", "prometheus.io",
       "tags.datadoghq.com"});
  const std::string_view key = edit.field.substr(edit.field.find('.') + 1);
  const std::size_t slash = key.find('/');
  if (slash != std::string_view::npos && !key.ends_with("/restartedAt") &&
      !contains(kPassive, key.substr(0, slash)))
    found.add("another controller may act on it");
}

void never_pulled(const FieldEdit& edit, RuleFindings& found) {
  const Value& policy = edit.change.to;
  found.add_if(!policy.is_null() && policy != Value("Always") && policy != Value("IfNotPresent"));
}

constexpr auto kFieldRules = std::to_array<Rule<const FieldEdit>>({
    {{.name = "controller-metadata",
      .summary = "a label or an annotation has the prefix of a controller, which may act on it",
      .consequence = Consequence::Unknown,
      .fields = "annotations labels",
      .failing = "metadata: {labels: {sidecar.istio.io/inject: 'true'}}\n"
                 "metadata: {annotations: {linkerd.io/inject: enabled}}",
      .passing = "metadata: {labels: {team: data}}"},
     controller_metadata},
    {{.name = "never-pulled",
      .summary = "a node may be unable to get the image",
      .consequence = Consequence::Unknown,
      .fields = "imagePullPolicy",
      .failing = "main: {imagePullPolicy: Never}",
      .passing = "main: {imagePullPolicy: Always}"},
     never_pulled},
});

/// Why the fields need a review for which no rule vouches.
constexpr auto kDoubts = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"podSecurityContext securityContext", "the processes may lose access to their files"},
    {"env envFrom", "the processes may read it"},
});

auto all_rules() {
  static const std::span<const PodRule> kValidation = validation_rules();
  return ranges::views::concat(kValidation, kRules);
}

Registry registry() {
  Registry rules;
  for (const PodRule& rule : all_rules()) rules.push_back({&rule.about, Sample::Pod, false});
  return rules;
}

}  // namespace
}  // namespace pod_rules

std::vector<const doc::Tree*> DatabasePod::containers() const {
  std::vector<const doc::Tree*> all;
  for (const char* key : {"containers", "initContainers"}) {
    for (const doc::Tree& one : items_of(spec().find(key))) all.push_back(&one);
  }
  return all;
}

const doc::Tree& DatabasePod::container(std::string_view name) const {
  for (const doc::Tree* one : containers()) {
    if (text_at(*one, {"name"}) == name) return *one;
  }
  return doc::or_null(nullptr);
}

std::int64_t DatabasePod::amount(std::string_view name, std::string_view kind,
                                 std::string_view resource) const {
  return pod_rules::amount_in(container(name), kind, resource);
}

void check_pods(std::span<const PodEdit> edits, plan::System system,
                std::vector<plan::Warning>& warnings) {
  std::vector<const PodEdit*> relevant;
  for (const PodEdit& edit : edits) {
    if (edit.is_relevant()) relevant.push_back(&edit);
  }
  for (const PodRule& rule : pod_rules::all_rules()) {
    assert(rule.about.needs == Needs::Manifests);
    const std::ptrdiff_t first = std::ssize(warnings);
    for (const PodEdit* edit : relevant) {
      RuleFindings found{rule.about, system, edit->name};
      rule.check(*edit, found);
      found.move_to(warnings);
    }
    // A summary prints equal neighbors as one finding.
    std::ranges::stable_sort(warnings.begin() + first, warnings.end(), {}, &plan::Warning::text);
  }
}

void claim_pod_field(plan::Difference& difference, std::string_view field, plan::System system) {
  static const Registry kCovering = pod_rules::registry();
  const FieldEdit edit{difference.change,
                       below_keys("containers initContainers metadata resources spec", field)};
  if (run_field_rules(pod_rules::kFieldRules, edit, system, difference)) return;
  claim_by_rules(kCovering, {system}, edit.field, difference);
  for (const auto& [fields, doubt] : pod_rules::kDoubts) {
    if (is_field_of(fields, edit.field)) claim(difference, plan::Coverage::Unchecked, doubt);
  }
}

References referenced_objects(const doc::Tree& spec) {
  References found;
  pod_rules::add_references(spec, "spec", found);
  return found;
}

Registry shared_rules() {
  Registry rules = pod_rules::registry();
  enlist(pod_rules::kFieldRules, Sample::Pod, rules);
  enlist_server_rules(rules);
  return rules;
}

}  // namespace ballast::operators
