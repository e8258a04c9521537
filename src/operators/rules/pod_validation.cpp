// SPDX-License-Identifier: BSD-2-Clause
// What a CRD accepts in a pod template, but the API server rejects in a pod.
// tests/kubernetes/pod_edits_test.py compares these rules with a real server.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "kube/quantity.hpp"
#include "operators/rules/checked_field.hpp"
#include "operators/rules/pods.hpp"

namespace ballast::operators {
namespace pod_validation {
namespace {

using Field = CheckedField;

constexpr std::string_view kRequired = "requiredDuringSchedulingIgnoredDuringExecution";
constexpr std::string_view kPreferred = "preferredDuringSchedulingIgnoredDuringExecution";
constexpr std::int64_t kHighestPort = 65535;

/// No pod can run with an invalid template, so a fault counts even if the edit inherits it.
template <void (*Check)(const Field& spec)>
void in_spec(const PodEdit& edit, RuleFindings& found) {
  Check({edit.after.spec(), "", found});
}

std::vector<Field> containers_of(const Field& spec) {
  return spec.each({"containers", "initContainers"});
}

std::set<std::string> names_of(const std::vector<Field>& items) {
  std::set<std::string> names;
  for (const Field& item : items) names.insert(item["name"].text());
  return names;
}

// Metadata and placement.

void labels(const Field& mapping) {
  for (const auto& [key, value] : mapping.entries()) {
    value.has(Syntax::LabelKey, key);
    value.has(Syntax::LabelValue);
  }
}

void labels_and_annotations(const Field& metadata) {
  labels(metadata["labels"]);
  std::size_t bytes = 0;
  for (const auto& [key, value] : metadata["annotations"].entries()) {
    value.has(Syntax::AnnotationKey, key);
    bytes += key.size() + value.text().size();
  }
  metadata["annotations"].require(bytes <= (256U << 10U), "may have at most 256 KiB");
}

void metadata(const PodEdit& edit, RuleFindings& found) {
  const Field own(value_at(edit.after.manifest, {"metadata"}), "", found);
  labels_and_annotations(own);
  for (const doc::Tree& object : edit.after.objects)
    labels_and_annotations({value_at(object, {"metadata"}), text_at(object, {"kind"}), found});
  for (const auto& [key, value] : own["annotations"].entries()) {
    if (key == "controller.kubernetes.io/pod-deletion-cost")
      value.require(parse_number<std::int32_t>(value.text()).has_value(), "must be a whole number");
    if (!key.starts_with("container.apparmor.security.beta.kubernetes.io/")) continue;
    value.require(!edit.after.container(key.substr(key.find('/') + 1)).is_null(),
                  "is for a container that the pod lacks");
    if (!value.text().starts_with("localhost/"))
      value.one_of("runtime/default unconfined localhost/NAME");
  }
}

void tolerations(const Field& spec) {
  for (const Field& one : spec.each({"tolerations"})) {
    const bool is_exists = one["operator"].is("Exists");
    one["key"].has(Syntax::LabelKey);
    one.require(one["key"] || is_exists, "needs a key, or the operator Exists");
    one["operator"].one_of("Equal Exists");
    one["value"].has(Syntax::LabelValue);
    one["value"].forbid(is_exists, "with the operator Exists");
    one["effect"].one_of("NoExecute NoSchedule PreferNoSchedule");
    one["tolerationSeconds"].forbid(!one["effect"].is("NoExecute"), "without the effect NoExecute");
  }
}

void expressions(const Field& holder, std::string_view operations, bool checks_values = true) {
  for (const Field& one : holder.each({"matchExpressions"})) {
    const Field operation = one["operator"];
    const std::vector<Field> values = one.each({"values"});
    one["key"].required().has(Syntax::LabelKey);
    operation.required().one_of(operations);
    operation.require(!operation.is("In NotIn") || !values.empty(), "needs values");
    operation.require(!operation.is("DoesNotExist Exists") || values.empty(), "takes no values");
    operation.require(!operation.is("Gt Lt") || values.size() == 1, "needs exactly one value");
    if (!checks_values) continue;
    for (const Field& value : values) value.has(Syntax::LabelValue);
  }
}

void node_term(const Field& term, bool is_required) {
  expressions(term, "DoesNotExist Exists Gt In Lt NotIn", is_required);
  for (const Field& one : term.each({"matchFields"})) {
    one["key"].required().one_of("metadata.name");
    one["operator"].required().one_of("In NotIn");
    one.require(one.each({"values"}).size() == 1, "needs exactly one value");
    for (const Field& value : one.each({"values"})) value.has(Syntax::DnsSubdomain);
  }
}

void selectors(const Field& term) {
  for (const Field& selector : term.each({"labelSelector", "namespaceSelector", "selector"})) {
    labels(selector["matchLabels"]);
    expressions(selector, "DoesNotExist Exists In NotIn");
  }
  for (const Field& key : term.each({"matchLabelKeys", "mismatchLabelKeys"})) {
    key.required().has(Syntax::LabelKey);
    key.forbid(!term["labelSelector"], "without a labelSelector");
  }
  for (const Field& key : term.each({"matchLabelKeys"}))
    key.forbid(contains(term["mismatchLabelKeys"].tree().items(), key.tree()),
               "in mismatchLabelKeys too");
}

void pod_term(const Field& term) {
  selectors(term);
  term["topologyKey"].required().has(Syntax::LabelKey);
  for (const Field& name : term.each({"namespaces"})) name.required().has(Syntax::DnsLabel);
}

void affinity(const Field& spec) {
  labels(spec["nodeSelector"]);
  const Field nodes = spec["affinity"]["nodeAffinity"];
  if (nodes[kRequired]) nodes[kRequired]["nodeSelectorTerms"].required();
  for (const Field& term : nodes[kRequired].each({"nodeSelectorTerms"})) node_term(term, true);
  for (const Field& one : nodes.each({kPreferred})) {
    one["weight"].required().within(1, 100);
    node_term(one["preference"], false);
  }
  for (const Field& pods : spec["affinity"].each({"podAffinity", "podAntiAffinity"})) {
    for (const Field& term : pods.each({kRequired})) pod_term(term);
    for (const Field& one : pods.each({kPreferred})) {
      one["weight"].required().within(1, 100);
      pod_term(one["podAffinityTerm"]);
    }
  }
}

void spread(const Field& spec) {
  std::set<std::pair<std::string, std::string>> seen;
  for (const Field& one : spec.each({"topologySpreadConstraints"})) {
    const Field key = one["topologyKey"];
    const Field action = one["whenUnsatisfiable"];
    key.required().require(seen.emplace(key.text(), action.text()).second,
                           "already has such a constraint");
    action.required().one_of("DoNotSchedule ScheduleAnyway");
    one["maxSkew"].required().within(1);
    one["minDomains"].within(1);
    one["minDomains"].forbid(action.is("ScheduleAnyway"), "with ScheduleAnyway");
    for (const Field& policy : one.each({"nodeAffinityPolicy", "nodeTaintsPolicy"}))
      policy.one_of("Honor Ignore");
    selectors(one);
  }
}

// Resources.

/// -1 if the text is not a quantity.
std::int64_t milli_of(std::string_view text) {
  return kube::parse_quantity(text).value_or(kube::Quantity{-1}).milli;
}

void quantity(const Field& amount) {
  if (amount) amount.require(milli_of(amount.text()) >= 0, "must be a quantity of at least 0");
}

void resource(const Field& all, const std::string& name, const Field& amount) {
  quantity(amount);
  amount.has(Syntax::LabelKey, name);
  if (name == "cpu" || name == "memory" || name == "ephemeral-storage" ||
      name.contains("kubernetes.io/"))
    return;
  const bool is_pages = name.starts_with("hugepages-");
  if (!is_pages && (!contains(name, '/') || name.starts_with("requests.")))
    return amount.require(false,
                          "is for an unknown resource; use cpu, memory or ephemeral-storage");
  const std::int64_t milli = milli_of(amount.text());
  const std::int64_t unit = is_pages ? milli_of(name.substr(name.find('-') + 1)) : 1000;
  amount.require(unit > 0 && milli % unit == 0, "must be a whole number of pages or devices");
  amount.require(milli == milli_of(all["limits"][name].text()), "needs an equal limit");
  amount.forbid(is_pages && all["limits"].each({"cpu", "memory"}).empty() &&
                    all["requests"].each({"cpu", "memory"}).empty(),
                "without an amount of CPU or memory");
}

/// The pod can have resources as a whole, too.
std::vector<Field> resources_of(const Field& spec) {
  std::vector<Field> all = spec.each({"resources"});
  for (const Field& container : containers_of(spec)) append_all(all, container.each({"resources"}));
  return all;
}

void resources(const Field& spec) {
  const std::set<std::string> claims = names_of(spec.each({"resourceClaims"}));
  for (const Field& all : resources_of(spec)) {
    for (const Field& amounts : all.each({"limits", "requests"})) {
      for (const auto& [name, amount] : amounts.entries()) resource(all, name, amount);
    }
    for (const Field& claim : all.each({"claims"}))
      claim.require(claims.contains(claim["name"].text()), "is not in the pod's resourceClaims");
  }
  for (const Field& amounts : spec["resources"].each({"limits", "requests"})) {
    for (const auto& [name, amount] : amounts.entries()) {
      amount.forbid(!is_field_of("cpu hugepages-* memory", name), "for a whole pod");
      std::int64_t left = milli_of(amount.text());
      for (const Field& container : spec.each({"containers"})) {
        if (left >= 0)
          left -=
              std::max<std::int64_t>(0, milli_of(container["resources"]["requests"][name].text()));
      }
      amount.require(left >= 0, "is below the requests of the containers");
    }
  }
}

void limits(const Field& spec) {
  for (const Field& all : resources_of(spec)) {
    for (const auto& [name, limit] : all["limits"].entries()) {
      const std::int64_t milli = milli_of(limit.text());
      const Field request = all["requests"][name];
      const Field of_pod = spec["resources"]["limits"][name];
      limit.require(milli < 0 || milli >= milli_of(request.text()),
                    "is below its request of " + request.text());
      limit.require(!of_pod || milli <= milli_of(of_pod.text()), "is above the limit of the pod");
    }
  }
}

// Variables and volumes.

/// `paths` are the fields that only this kind of source can read.
void downward_api(const Field& source, std::string_view paths) {
  for (const Field& reference : source.each({"fieldRef"})) {
    const Field path = reference["fieldPath"];
    reference["apiVersion"].one_of("v1");
    const auto parts = split(path.text(), '\'');
    if (parts.size() == 3 && parts[2] == "]" &&
        is_field_of("metadata.annotations[ metadata.labels[", parts[0])) {
      path.has(parts[0] == "metadata.labels[" ? Syntax::LabelKey : Syntax::AnnotationKey, parts[1]);
    } else {
      path.required().one_of(
          fmt::format("metadata.name metadata.namespace metadata.uid {}", paths));
    }
  }
  for (const Field& reference : source.each({"resourceFieldRef"})) {
    const Field name = reference["resource"];
    if (!is_field_of("limits.hugepages-* requests.hugepages-*", name.text()))
      name.required().one_of(
          "limits.cpu limits.ephemeral-storage limits.memory requests.cpu "
          "requests.ephemeral-storage requests.memory");
    const std::string divisor = kube::canonical_quantity(reference["divisor"].text());
    reference["divisor"].forbid(
        !is_field_of(name.text().ends_with(".cpu") ? "0 1 1m" : "0 1 1k 1M 1G 1T 1P 1E 1?i",
                     divisor),
        "for this resource");
  }
}

void variables(const Field& spec) {
  for (const Field& container : containers_of(spec)) {
    for (const Field& variable : container.each({"env"})) {
      variable["name"].required().has(Syntax::VariableName);
      const Field source = variable["valueFrom"];
      if (!source) continue;
      source.forbid(static_cast<bool>(variable["value"]), "beside a value");
      source.one_source(
          {"configMapKeyRef", "fieldRef", "fileKeyRef", "resourceFieldRef", "secretKeyRef"});
      downward_api(source,
                   "spec.nodeName spec.serviceAccountName status.hostIP status.hostIPs "
                   "status.podIP status.podIPs");
      for (const Field& reference : source.each({"configMapKeyRef", "secretKeyRef"})) {
        reference["name"].required().has(Syntax::DnsSubdomain);
        reference["key"].required().has(Syntax::ConfigKey);
      }
    }
    for (const Field& source : container.each({"envFrom"})) {
      source["prefix"].has(Syntax::VariableName);
      source.one_source({"configMapRef", "secretRef"});
      for (const Field& reference : source.each({"configMapRef", "secretRef"}))
        reference["name"].required().has(Syntax::DnsSubdomain);
    }
  }
}

void claim_spec(const Field& spec) {
  const Field size = spec["resources"]["requests"]["storage"];
  if (size.required()) size.require(milli_of(size.text()) > 0, "must be a positive quantity");
  spec["accessModes"].required();
  const std::vector<Field> modes = spec.each({"accessModes"});
  for (const Field& mode : modes) {
    mode.one_of("ReadOnlyMany ReadWriteMany ReadWriteOnce ReadWriteOncePod");
    mode.forbid(mode.is("ReadWriteOncePod") && modes.size() > 1, "beside other modes");
  }
  spec["storageClassName"].has(Syntax::DnsSubdomain);
  spec["volumeMode"].one_of("Block Filesystem");
  selectors(spec);
}

/// The files of a volume, or of one source of a projected volume.
std::vector<Field> files_of(const Field& holder) {
  std::vector<Field> files = holder.each({"serviceAccountToken"});
  for (const Field& source : holder.each({"configMap", "secret"}))
    append_all(files, source.each({"items"}));
  for (const Field& file : holder["downwardAPI"].each({"items"})) {
    file.one_source({"fieldRef", "resourceFieldRef"});
    if (file["resourceFieldRef"]) file["resourceFieldRef"]["containerName"].required();
    downward_api(file, "metadata.annotations metadata.labels");
    files.push_back(file);
  }
  for (const Field& file : files) {
    file["path"].required().has(Syntax::RelativePath);
    file["mode"].within(0, 0777);
    file["expirationSeconds"].within(600, std::int64_t{1} << 32);
  }
  return files;
}

void volume_source(const Field& volume) {
  constexpr auto kNeededKeys = std::to_array<std::pair<std::string_view, std::string_view>>(
      {{"configMap", "name"},
       {"csi", "driver"},
       {"ephemeral", "volumeClaimTemplate"},
       {"hostPath", "path"},
       {"nfs", "path"},
       {"nfs", "server"},
       {"persistentVolumeClaim", "claimName"},
       {"secret", "secretName"}});
  volume.require(volume.entries().size() <= 2, "may have only one source");
  for (const auto& [source, key] : kNeededKeys) {
    if (volume[source]) volume[source][key].required();
  }
  for (const auto& [key, source] : volume.entries()) source["defaultMode"].within(0, 0777);
  const Field path = volume["hostPath"]["path"];
  path.require(!contains(split(path.text(), '/'), ".."), "may not contain '..'");
  volume["hostPath"]["type"].one_of(
      "BlockDevice CharDevice Directory DirectoryOrCreate File FileOrCreate Socket");
  for (const Field& share : volume["nfs"].each({"path"}))
    share.require(share.text().starts_with('/'), "must be an absolute path");
  for (const Field& driver : volume["csi"].each({"driver"}))
    driver.has(Syntax::DnsSubdomain, lower_case(driver.text()));
  quantity(volume["emptyDir"]["sizeLimit"]);
  for (const Field& claim : volume["ephemeral"].each({"volumeClaimTemplate"})) {
    labels_and_annotations(claim["metadata"]);
    claim_spec(claim["spec"]);
  }
  files_of(volume);
  std::vector<Field> projected;
  for (const Field& source : volume["projected"].each({"sources"})) {
    source.require(source.entries().size() <= 1, "may have only one source");
    for (const Field& object : source.each({"configMap", "secret"})) object["name"].required();
    append_all(projected, files_of(source));
  }
  require_unique(projected, "path");
}

void volumes(const PodEdit& edit, RuleFindings& found) {
  const std::vector<Field> all = Field(edit.after.spec(), "", found).each({"volumes"});
  require_unique(all, "name");
  for (const Field& volume : all) {
    volume["name"].required().has(Syntax::DnsLabel);
    volume_source(volume);
  }
  for (const doc::Tree& object : edit.after.objects) {
    const Field claim(object, "PVC", found);
    if (claim["kind"].is("PVC") && claim["spec"]) claim_spec(claim["spec"]);
  }
}

void mounts(const Field& spec) {
  const std::set<std::string> names = names_of(spec.each({"volumes"}));
  for (const Field& container : containers_of(spec)) {
    for (const Field& use : container.each({"volumeDevices", "volumeMounts"}))
      use.require(names.contains(use["name"].text()), "names a volume that the pod lacks");
    const std::vector<Field> all = container.each({"volumeMounts"});
    require_unique(all, "mountPath");
    for (const Field& mount : all) {
      mount["mountPath"].required();
      for (const Field& path : mount.each({"subPath", "subPathExpr"}))
        path.has(Syntax::RelativePath);
      mount["subPathExpr"].forbid(static_cast<bool>(mount["subPath"]), "beside a subPath");
      const Field propagation = mount["mountPropagation"];
      propagation.one_of("Bidirectional HostToContainer None");
      propagation.forbid(
          propagation.is("Bidirectional") && !container["securityContext"]["privileged"].is("true"),
          "unless the container is privileged");
      const Field recursion = mount["recursiveReadOnly"];
      recursion.one_of("Disabled Enabled IfPossible");
      recursion.forbid(!recursion.is("Disabled") && !mount["readOnly"].is("true"),
                       "without readOnly");
    }
  }
}

// Containers.

void images(const Field& spec) {
  for (const Field& container : containers_of(spec)) {
    const Field image = container["image"];
    container.require(static_cast<bool>(image),
                      "has no image, and is not one of the operator's own containers");
    image.require(!image || trimmed(image.text()) == image.text(),
                  "may not start or end with a space");
  }
}

void containers(const Field& spec) {
  const std::vector<Field> all = containers_of(spec);
  require_unique(all, "name");
  for (const Field& container : all) {
    container["name"].required().has(Syntax::DnsLabel);
    container["imagePullPolicy"].one_of("Always IfNotPresent Never");
    container["terminationMessagePolicy"].one_of("FallbackToLogsOnError File");
    for (const Field& policy : container.each({"resizePolicy"})) {
      policy["resourceName"].required().one_of("cpu memory");
      policy["restartPolicy"].required().one_of("NotRequired RestartContainer");
    }
  }
  for (const Field& container : spec.each({"containers"}))
    container["restartPolicy"].forbid(true, "outside initContainers");
  for (const Field& container : spec.each({"initContainers"})) {
    container["restartPolicy"].one_of("Always");
    for (const Field& hook :
         container.each({"lifecycle", "livenessProbe", "readinessProbe", "startupProbe"}))
      hook.forbid(!container["restartPolicy"], "without restartPolicy Always");
  }
  spec["ephemeralContainers"].forbid(true, "in a new pod");
}

void ports(const Field& spec) {
  for (const Field& container : containers_of(spec)) {
    require_unique(container.each({"ports"}), "name");
    for (const Field& port : container.each({"ports"})) {
      port["name"].has(Syntax::PortName);
      port["containerPort"].required().within(1, kHighestPort);
      port["hostPort"].within(0, kHighestPort);
      port["protocol"].one_of("SCTP TCP UDP");
    }
  }
  std::set<std::tuple<std::string, std::string, std::string>> taken;
  for (const Field& container : spec.each({"containers"})) {
    for (const Field& port : container.each({"ports"})) {
      const Field on_host = port[spec["hostNetwork"].is("true") ? "containerPort" : "hostPort"];
      if (!on_host || on_host.is("0")) continue;
      port["hostPort"].forbid(!port["hostPort"].is("0 " + on_host.text()),
                              "with hostNetwork and another containerPort");
      const std::string protocol = port["protocol"] ? port["protocol"].text() : "TCP";
      on_host.require(taken.emplace(on_host.text(), protocol, port["hostIP"].text()).second,
                      "is already in use on the host");
    }
  }
}

void handler(const Field& holder) {
  for (const Field& action : holder.each({"exec"})) action["command"].required();
  for (const Field& action : holder.each({"grpc", "httpGet", "tcpSocket"})) {
    const Field port = action["port"];
    port.required().tree().as_string() ? port.has(Syntax::PortName) : port.within(1, kHighestPort);
    action["scheme"].one_of("HTTP HTTPS");
    for (const Field& header : action.each({"httpHeaders"}))
      header["name"].required().has(Syntax::HeaderName);
  }
}

void probes(const Field& spec) {
  for (const Field& container : containers_of(spec)) {
    for (const Field& probe : container.each({"livenessProbe", "readinessProbe", "startupProbe"})) {
      probe.one_source({"exec", "grpc", "httpGet", "tcpSocket"});
      handler(probe);
      for (const Field& number :
           probe.each({"failureThreshold", "initialDelaySeconds", "periodSeconds",
                       "successThreshold", "timeoutSeconds"}))
        number.within(0);
      probe["terminationGracePeriodSeconds"].within(1);
    }
    for (const Field& probe : container.each({"livenessProbe", "startupProbe"}))
      probe["successThreshold"].within(0, 1);
    container["readinessProbe"]["terminationGracePeriodSeconds"].forbid(true,
                                                                        "in a readiness probe");
    for (const Field& hook : container["lifecycle"].each({"postStart", "preStop"})) {
      hook.one_source({"exec", "httpGet", "sleep", "tcpSocket"});
      handler(hook);
      hook["sleep"]["seconds"].within(
          0, spec["terminationGracePeriodSeconds"].tree().as_int().value_or(30));
    }
  }
}

// The pod as a whole.

void security_context(const Field& spec, const Field& context) {
  for (const Field& id : context.each({"fsGroup", "runAsGroup", "runAsUser", "supplementalGroups"}))
    id.within(0);
  for (const Field& profile : context.each({"appArmorProfile", "seccompProfile"})) {
    profile["type"].required().one_of("Localhost RuntimeDefault Unconfined");
    if (profile["type"].is("Localhost")) profile["localhostProfile"].required();
    profile["localhostProfile"].forbid(!profile["type"].is("Localhost"),
                                       "without the type Localhost");
  }
  context["seccompProfile"]["localhostProfile"].has(Syntax::RelativePath);
  context["fsGroupChangePolicy"].one_of("Always OnRootMismatch");
  context["supplementalGroupsPolicy"].one_of("Merge Strict");
  context["procMount"].one_of(spec["hostUsers"].is("false") ? "Default Unmasked" : "Default");
  const Field escalation = context["allowPrivilegeEscalation"];
  escalation.forbid(escalation.is("false") && (context["privileged"].is("true") ||
                                               contains(context["capabilities"].each({"add"}),
                                                        "CAP_SYS_ADMIN", &Field::text)),
                    "with privileged or CAP_SYS_ADMIN");
}

void security(const Field& spec) {
  security_context(spec, spec["securityContext"]);
  for (const Field& container : containers_of(spec))
    security_context(spec, container["securityContext"]);
  const std::vector<Field> sysctls = spec["securityContext"].each({"sysctls"});
  require_unique(sysctls, "name");
  for (const Field& sysctl : sysctls) {
    const Field name = sysctl["name"];
    name.required().has(Syntax::Sysctl);
    name.forbid(spec["hostNetwork"].is("true") && is_field_of("net net/*", name.text()),
                "with hostNetwork");
    name.forbid(spec["hostIPC"].is("true") &&
                    is_field_of("fs.mqueue kernel.msg* kernel.sem kernel.shm*", name.text()),
                "with hostIPC");
  }
  for (const Field& shared : spec.each({"hostIPC", "hostNetwork", "hostPID"}))
    shared.forbid(shared.is("true") && spec["hostUsers"].is("false"), "if hostUsers is false");
  spec["hostPID"].forbid(spec["hostPID"].is("true") && spec["shareProcessNamespace"].is("true"),
                         "with shareProcessNamespace");
}

void dns(const Field& spec) {
  const Field config = spec["dnsConfig"];
  spec["dnsPolicy"].one_of("ClusterFirst ClusterFirstWithHostNet Default None");
  spec["dnsPolicy"].forbid(spec["dnsPolicy"].is("None") && !config["nameservers"],
                           "without dnsConfig.nameservers");
  config.require(config.each({"nameservers"}).size() <= 3, "may have at most 3 nameservers");
  config.require(config.each({"searches"}).size() <= 32, "may have at most 32 searches");
  for (const Field& server : config.each({"nameservers"})) server.required().has(Syntax::IpAddress);
  for (const Field& domain : config.each({"searches"})) domain.required().has(Syntax::SearchDomain);
  for (const Field& option : config.each({"options"})) option["name"].required();
  for (const Field& name : spec.each({"hostname", "subdomain"})) name.has(Syntax::DnsLabel);
  for (const Field& alias : spec.each({"hostAliases"})) {
    alias["ip"].required().has(Syntax::IpAddress);
    for (const Field& name : alias.each({"hostnames"})) name.required().has(Syntax::DnsSubdomain);
  }
}

void pod_settings(const Field& spec) {
  for (const Field& name : spec.each({"nodeName", "priorityClassName", "runtimeClassName",
                                      "serviceAccount", "serviceAccountName"}))
    name.has(Syntax::DnsSubdomain);
  spec["restartPolicy"].one_of("Always Never OnFailure");
  spec["preemptionPolicy"].one_of("Never PreemptLowerPriority");
  spec["activeDeadlineSeconds"].within(1);
  spec["os"]["name"].one_of("linux windows");
  for (const Field& gate : spec.each({"readinessGates"}))
    gate["conditionType"].required().has(Syntax::LabelKey);
  for (const Field& gate : spec.each({"schedulingGates"}))
    gate["name"].required().has(Syntax::LabelKey);
  require_unique(spec.each({"schedulingGates"}), "name");
}

// A valid placement or request needs no review, because the scheduler's model then places the pods.
constexpr auto kRules = std::to_array<PodRule>({
    {{.name = "invalid-metadata",
      .summary = "a label or an annotation is invalid",
      .consequence = Consequence::Rejected,
      .failing = "metadata: {labels: {team: Data Platform}}\n"
                 "metadata: {annotations: {a/b/c: x}}",
      .passing = "metadata: {labels: {team: data-platform}}"},
     metadata},
    {{.name = "invalid-toleration",
      .summary = "a toleration is invalid",
      .consequence = Consequence::Rejected,
      .fields = "tolerations",
      .failing = "spec: {tolerations: [{key: db, operator: Exists, value: x}]}\n"
                 "spec: {tolerations: [{key: db, effect: Noschedule}]}",
      .passing = "spec: {tolerations: [{key: db, operator: Exists}]}"},
     in_spec<tolerations>},
    {{.name = "invalid-affinity",
      .summary = "a node selector or an affinity is invalid",
      .consequence = Consequence::Rejected,
      .fields = "affinity nodeSelector",
      .failing = "spec: {nodeSelector: {disk: fast ssd}}\n"
                 "spec: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
                 "{nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In}]}]}}}}",
      .passing = "spec: {nodeSelector: {disk: fast-ssd}}"},
     in_spec<affinity>},
    {{.name = "invalid-spread",
      .summary = "a topology spread constraint is invalid",
      .consequence = Consequence::Rejected,
      .fields = "topologySpreadConstraints",
      .failing =
          "spec: {topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, minDomains: -1, "
          "whenUnsatisfiable: DoNotSchedule}]}",
      .passing = "spec: {topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, "
                 "whenUnsatisfiable: DoNotSchedule}]}"},
     in_spec<spread>},
    {{.name = "invalid-resources",
      .summary = "a resource has an unknown name or an invalid amount",
      .consequence = Consequence::Rejected,
      .fields = "limits requests",
      .failing = "main: {resources: {requests: {mem: 8Gi}}}\n"
                 "main: {resources: {limits: {example.com/gpu: 500m}}}",
      .passing = "main: {resources: {requests: {memory: 8Gi}}}"},
     in_spec<resources>},
    {{.name = "invalid-limit",
      .summary = "a limit is below its request",
      .consequence = Consequence::Rejected,
      .code = "W-LIMIT-BELOW-REQUEST",
      .fdb_code = "limit-below-request",
      .failing = "main: {resources: {requests: {cpu: 8}, limits: {cpu: 6}}}",
      .passing = "main: {resources: {requests: {cpu: 6}, limits: {cpu: 8}}}"},
     in_spec<limits>},
    {{.name = "invalid-variable",
      .summary = "an environment variable or its source is invalid",
      .consequence = Consequence::Rejected,
      .failing = "main: {envFrom: [{secretRef: {name: My_Keys}}]}",
      .passing = "main: {envFrom: [{secretRef: {name: my-keys}}]}"},
     in_spec<variables>},
    {{.name = "invalid-volume",
      .summary = "a volume or a PVC template is invalid",
      .consequence = Consequence::Rejected,
      .failing = "spec: {volumes: [{name: keys, secret: {secretName: keys, defaultMode: 644}}]}",
      .passing = "spec: {volumes: [{name: keys, secret: {secretName: keys, defaultMode: 420}}]}"},
     volumes},
    {{.name = "invalid-mount",
      .summary = "a mount lacks its volume, or has an invalid or duplicate path",
      .consequence = Consequence::Rejected,
      .before = "spec: {volumes: [{name: scratch, emptyDir: {}}]}",
      .failing =
          "main: {volumeMounts: [{name: scrach, mountPath: /scratch}]}\n"
          "main: {volumeMounts: [{name: scratch, mountPath: /a}, {name: scratch, mountPath: /a}]}",
      .passing = "main: {volumeMounts: [{name: scratch, mountPath: /scratch}]}"},
     in_spec<mounts>},
    {{.name = "invalid-image",
      .summary = "an added container has no image",
      .consequence = Consequence::Rejected,
      .fdb_code = "container-image",
      .failing = "spec: {initContainers: [{name: setup}]}",
      .passing = "spec: {initContainers: [{name: setup, image: busybox}]}"},
     in_spec<images>},
    {{.name = "invalid-container",
      .summary = "a container has an invalid name or policy",
      .consequence = Consequence::Rejected,
      .failing = "main: {imagePullPolicy: always}",
      .passing = "main: {imagePullPolicy: Always}"},
     in_spec<containers>},
    {{.name = "invalid-port",
      .summary = "a port has an invalid or duplicate name or number",
      .consequence = Consequence::Rejected,
      .failing = "main: {ports: [{name: prometheus-metrics, containerPort: 9100}]}",
      .passing = "main: {ports: [{name: metrics, containerPort: 9100}]}"},
     in_spec<ports>},
    // A readiness probe never stops a container, so its timing cannot either.
    {{.name = "invalid-probe",
      .summary = "a probe or a lifecycle hook is invalid",
      .consequence = Consequence::Rejected,
      .fields = "readinessProbe.*Seconds readinessProbe.*Threshold",
      .before = "main: {readinessProbe: {tcpSocket: {port: 8080}}}",
      .failing = "main: {readinessProbe: {periodSeconds: -5}}\n"
                 "main: {readinessProbe: {failureThreshold: -1}}",
      .passing = "main: {readinessProbe: {periodSeconds: 5}}"},
     in_spec<probes>},
    {{.name = "invalid-security-context",
      .summary = "a security context is invalid",
      .consequence = Consequence::Rejected,
      .failing = "spec: {securityContext: {fsGroupChangePolicy: Never}}",
      .passing = "spec: {securityContext: {fsGroupChangePolicy: Always}}"},
     in_spec<security>},
    {{.name = "invalid-dns",
      .summary = "a DNS setting or a host name is invalid",
      .consequence = Consequence::Rejected,
      .failing = "spec: {dnsPolicy: None}",
      .passing = "spec: {dnsConfig: {options: [{name: ndots, value: '2'}]}}"},
     in_spec<dns>},
    {{.name = "invalid-pod-setting",
      .summary = "the pod has an invalid policy, or refers to an object by an invalid name",
      .consequence = Consequence::Rejected,
      .failing = "spec: {serviceAccountName: DB_admin}",
      .passing = "spec: {serviceAccountName: db-admin}"},
     in_spec<pod_settings>},
});

}  // namespace
}  // namespace pod_validation

std::span<const PodRule> validation_rules() { return pod_validation::kRules; }

}  // namespace ballast::operators
