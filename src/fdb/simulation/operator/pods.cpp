// SPDX-License-Identifier: BSD-2-Clause
// How the pods differ from the spec.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/labels.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/operator/pod_settings.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/world.hpp"
#include "operators/plan/change_values.hpp"

namespace ballast::fdb {

// Which pods were made from another spec than the wished one. The operator compares hashes that
// cannot be computed here, so a pod that was given is asked itself, as far as it can tell.

namespace {

/// The image that the spec gives to a container; empty where the spec leaves it to others.
std::string wanted_image(const ClusterSpec& spec, const Container& templated) {
  if (!templated.image.empty()) return templated.image;
  return templated.name == kMainName ? spec.main_image : std::string();
}

/// Whether the pod lacks a value of the template that neither the operator nor Kubernetes rewrites.
bool lacks_verbatim_field(const Pod& pod, const PodTemplate& wanted) {
  constexpr auto kVerbatim = std::to_array<std::string_view>(
      {"affinity", "priorityClassName", "runtimeClassName", "schedulerName",
       "terminationGracePeriodSeconds", "topologySpreadConstraints"});
  constexpr auto kEmpty = std::to_array<std::string_view>({"", "[]", "null", "{}"});
  return pod.fields && std::ranges::any_of(wanted.fields, [&](const auto& field) {
           const std::string_view path = field.first;
           return contains(kVerbatim, path.substr(0, path.find_first_of(".["))) &&
                  !contains(kEmpty, field.second) &&
                  lookup(*pod.fields, field.first) != field.second;
         });
}

}  // namespace

bool contradicts_spec(const Pod& pod, const ClusterSpec& spec, ProcessClass c) {
  const PodTemplate& wanted = spec.of(c).pod;
  // Kubernetes may add selectors and requests, so only those that the template sets are compared.
  if (!std::ranges::includes(pod.node_selector, wanted.node_selector) ||
      pod.image_type != spec.image_type || lacks_verbatim_field(pod, wanted))
    return true;
  const auto is_other = [](std::int64_t has, std::int64_t asked) {
    return asked != 0 && has != asked;
  };
  return std::ranges::any_of(pod.containers, [&](const Container& now) {
    const Container* other = find_by(wanted.containers, now.name, &Container::name);
    if (other == nullptr) return false;
    if (now.has_resources && (is_other(now.cpu_milli, other->cpu_milli) ||
                              is_other(now.memory_bytes, other->memory_bytes)))
      return true;
    const bool is_default = other->image.empty() && !now.image.empty();
    return is_default && now.name == kMainName && now.image != spec.main_image;
  });
}

namespace {

/// What the parts of a pod say in which two specs differ.
class Testimony {
 public:
  /// `is` speaks for the wish where it equals `wanted`, against it otherwise.
  template <class T>
  void hear(const T& is, const T& old, const T& wanted) {
    if (old == wanted) return;
    (is == wanted ? for_ : against_) = true;
  }
  [[nodiscard]] bool is_for() const { return for_ && !against_; }

 private:
  bool for_ = false;
  bool against_ = false;
};

std::optional<std::string> variable(const Container* container, std::string_view name) {
  if (container == nullptr) return std::nullopt;
  const auto found =
      std::ranges::find(container->env, name, &std::pair<std::string, std::string>::first);
  return found == container->env.end() ? std::nullopt : std::optional(found->second);
}

void hear_container(Testimony& testimony, const Container& now, const ClusterSpec& old_spec,
                    const ClusterSpec& new_spec, ProcessClass c) {
  const Container* old = find_by(old_spec.of(c).pod.containers, now.name, &Container::name);
  const Container* wanted = find_by(new_spec.of(c).pod.containers, now.name, &Container::name);
  if (old == nullptr || wanted == nullptr) return;
  if (!now.image.empty() && now.name != kSidecarName)
    testimony.hear(now.image, wanted_image(old_spec, *old), wanted_image(new_spec, *wanted));
  if (now.has_resources) {
    testimony.hear(now.cpu_milli, old->cpu_milli, wanted->cpu_milli);
    testimony.hear(now.memory_bytes, old->memory_bytes, wanted->memory_bytes);
  }
  for (const Container* side : {old, wanted}) {
    for (const auto& [name, value] : side->env)
      testimony.hear(variable(&now, name), variable(old, name), variable(wanted, name));
  }
}

/// Whether a container sets the variable; nothing where the containers do not tell the variables
/// that the operator always sets.
std::optional<bool> sets_variable(const Pod& pod, std::string_view wanted) {
  const auto sets = [&pod](std::string_view name) {
    return std::ranges::any_of(
        pod.containers, [name](const Container& now) { return variable(&now, name).has_value(); });
  };
  if (sets(wanted)) return true;
  return sets("FDB_INSTANCE_ID") ? std::optional(false) : std::nullopt;
}

/// The condition was noted of a pod of that age: what was noted before the pod was made was said of
/// the one in its place.
bool is_noted(const ProcessGroup& group, Condition condition, std::int64_t least_age = 0) {
  const auto& created = group.pod->created;
  if (!group.carried.has(condition)) return false;
  return group.pod->is_assumed || !created ||
         group.carried.since(condition) >= *created + least_age;
}

using PodFields = std::map<std::string, std::string>;

std::string pod_field(const PodFields& fields, const std::string& path) {
  const auto found = fields.find(path);
  return found == fields.end() || found->second == "{}" ? std::string() : found->second;
}

/// The annotation is patched in place; the variable tells what the pod was made for.
IpSource original_ip_source(const Pod& pod) {
  if (!pod.fields) return pod.public_ip_source;
  const std::string container(pod.image_type == ImageType::Split ? kSidecarName : kMainName);
  const std::string from = pod_field(
      *pod.fields, "containers[" + container + "].env[FDB_PUBLIC_IP].valueFrom.fieldRef.fieldPath");
  return from.starts_with("status.") ? IpSource::Pod : IpSource::Service;
}

std::string log_group_of(const Pod& pod) {
  if (pod.image_type == ImageType::Unified)
    return pod_field(*pod.fields,
                     "containers[foundationdb].env[FDB_NETWORK_OPTION_TRACE_LOG_GROUP].value");
  constexpr std::string_view kOption = "--loggroup ";
  const std::string command = pod_field(*pod.fields, "containers[foundationdb].args[0]");
  const auto at = command.find(kOption);
  if (at == std::string::npos) return {};
  const std::string rest = command.substr(at + kOption.size());
  return rest.substr(0, rest.find(' '));
}

/// What only a pod tells that was given whole.
void hear_whole_pod(Testimony& testimony, const ProcessGroup& group, const ClusterSpec& old,
                    const ClusterSpec& wanted) {
  const Pod& pod = *group.pod;
  const PodFields& own = *pod.fields;
  testimony.hear(pod.knows_own_ip, names_listen_address(old), names_listen_address(wanted));
  testimony.hear(own.contains("subdomain"), old.routing.headless_service,
                 wanted.routing.headless_service);
  testimony.hear(log_group_of(pod), old.log_group, wanted.log_group);
  if (pod.image_type == ImageType::Split) {
    testimony.hear(pod_field(own, "initContainers[foundationdb-kubernetes-init].image"),
                   old.sidecar_image, wanted.sidecar_image);
  }
  // Kubernetes fills in defaults: a pod of the old template shows a default that the wish spells
  // out, and has another hash all the same.
  if (!is_noted(group, Condition::IncorrectPodSpec)) return;
  const PodFields& before = old.of(group.process_class).pod.fields;
  const PodFields& after = wanted.of(group.process_class).pod.fields;
  for (const PodFields* side : {&before, &after}) {
    for (const auto& [path, value] : *side) {
      if (path.ends_with(".image")) continue;  // templates have it without its tag
      testimony.hear(pod_field(own, path), pod_field(before, path), pod_field(after, path));
    }
  }
}

/// The specs differ in something that the pod shows, and all that it shows of it is as wished: an
/// edit that never reached this pod is taken back, or one that has reached it is repeated.
bool is_as_wished(const ProcessGroup& group, const ClusterSpec& old, const ClusterSpec& wanted) {
  const Pod& pod = *group.pod;
  const ProcessClass c = group.process_class;
  Testimony testimony;
  testimony.hear(pod.servers, old.density(c), wanted.density(c));
  testimony.hear(pod.image_type, old.image_type, wanted.image_type);
  testimony.hear(original_ip_source(pod), old.routing.public_ip_source,
                 wanted.routing.public_ip_source);
  testimony.hear(pod.ip_family, old.routing.ip_family, wanted.routing.ip_family);
  if (const auto dns = sets_variable(pod, "FDB_DNS_NAME"))
    testimony.hear(*dns, old.routing.dns_localities, wanted.routing.dns_localities);
  if (const auto trusts = sets_variable(pod, "FDB_TLS_CA_FILE"))
    testimony.hear(*trusts, !old.trusted_cas.empty(), !wanted.trusted_cas.empty());
  testimony.hear(group.prefix, old.group_prefix, wanted.group_prefix);
  testimony.hear(pod.node_selector, old.of(c).pod.node_selector, wanted.of(c).pod.node_selector);
  testimony.hear(pod.fs_group, old.of(c).pod.fs_group, wanted.of(c).pod.fs_group);
  testimony.hear(pod.run_as_user, old.of(c).pod.run_as_user, wanted.of(c).pod.run_as_user);
  testimony.hear(pod.distribution_key.empty(), !old.uses_distribution(),
                 !wanted.uses_distribution());
  for (const Container& now : pod.containers) hear_container(testimony, now, old, wanted, c);
  if (pod.fields) hear_whole_pod(testimony, group, old, wanted);
  return testimony.is_for();
}

bool differs(const World& world, const Member& group, bool shape_differs) {
  const Pod& pod = *group.pod;
  const ClusterSpec& old = world.snapshot->spec;
  if (pod.servers != world.spec.density(group.process_class)) return true;
  const bool is_carried = is_noted(group, Condition::IncorrectPodSpec);
  if (pod.is_assumed) return pod.spec_differs || shape_differs || is_carried;
  // Admission webhooks may rewrite any field. If the operator has reconciled this spec, its
  // verdict counts, because it compares only the hash that it wrote.
  if (!shape_differs && world.snapshot->status.is_reconciled) return is_carried;
  if (contradicts_spec(pod, world.spec, group.process_class)) return true;
  if (!shape_differs) return is_carried;
  return !is_as_wished(group, old, world.spec);
}

/// Labels and annotations are added and changed; those that a template no longer has stay.
template <class Held, class Wanted>
bool lacks_metadata(const Held& held, const Wanted& wanted) {
  const auto lacks = [](const Pairs& has, const Pairs& needs) {
    return std::ranges::any_of(needs, [&](const auto& entry) { return !contains(has, entry); });
  };
  return lacks(held.labels, wanted.labels) || lacks(held.annotations, wanted.annotations);
}

/// A pod that was given with its annotations tells what it holds; otherwise the spec that it was
/// made from and what was noted of it do.
bool metadata_differs(const World& world, const Member& group, bool has_annotations) {
  const Pod& pod = *group.pod;
  const PodTemplate& wanted = world.spec.of(group.process_class).pod;
  // An annotation that is brought up to date in place; the one that names the IP family is not.
  if (pod.public_ip_source != world.spec.routing.public_ip_source) return true;
  if (gains_labels(world.snapshot->spec, world.spec, group)) return true;
  if (has_annotations && !pod.is_assumed) return lacks_metadata(pod, wanted);
  // A pod that was scheduled a moment ago lacks the note that names its node, and nothing else.
  constexpr std::int64_t kSoon = 120;
  return lacks_metadata(world.snapshot->spec.of(group.process_class).pod, wanted) ||
         is_noted(group, Condition::IncorrectPodMetadata, kSoon);
}

bool metadata_differs(const World& world, const Member& group, const Volume& volume) {
  const std::size_t i = index(group.process_class);
  const VolumeTemplate& wanted = world.spec.processes[i].volume;
  if (gains_labels(world.snapshot->spec, world.spec, group)) return true;
  const bool is_given = !volume.is_assumed && !volume.spec_hash.empty();
  return is_given ? lacks_metadata(volume, wanted)
                  : lacks_metadata(world.snapshot->spec.processes[i].volume, wanted);
}

}  // namespace

bool World::defers_pod_changes() const {
  return (is_upgrading && !predates(spec, since::kUpgradeAlone)) ||
         (is_tls_conversion() && !predates(spec, since::kTlsAlone));
}

bool World::is_outdated(const Member& group) const {
  // Until the processes restart, pods are compared with the spec of the running version.
  return group.pod && group.pod->spec_differs &&
         (!is_upgrading || defers_pod_changes() || group.differs_beyond_version);
}

void compare_specs(World& world) {
  const PerClass<bool> beyond_version = changed_beyond_version(world.snapshot->spec, world.spec);
  const PerClass<bool> shape_differs = changed_pod_shapes(world.snapshot->spec, world.spec);
  const bool has_annotations = std::ranges::any_of(
      world.groups, [](const Member& group) { return group.pod && group.pod->has_node_note; });
  for (Member& group : world.groups) {
    if (group.pod) {
      group.pod->spec_differs = differs(world, group, shape_differs[index(group.process_class)]);
      group.differs_beyond_version = beyond_version[index(group.process_class)] ||
                                     is_noted(group, Condition::IncorrectPodSpec);
      group.pod->metadata_differs = metadata_differs(world, group, has_annotations);
    }
    if (group.volume)
      group.volume->metadata_differs = metadata_differs(world, group, *group.volume);
  }
}

namespace {

using Fields = std::map<std::string, std::string>;

Value or_null(const Fields& fields, const std::string& key) {
  const auto found = fields.find(key);
  return found == fields.end() ? Value() : Value(found->second);
}

void compare(Changes& changes, const std::string& prefix, const Fields& before, const Fields& after,
             plan::ChangeKind kind = plan::ChangeKind::Field, const std::string& owner = "") {
  std::set<std::string> keys;
  for (const Fields* fields : {&before, &after}) {
    for (const auto& entry : *fields) keys.insert(entry.first);
  }
  for (const std::string& key : keys) {
    record_change(changes, {prefix + key, or_null(before, key), or_null(after, key), kind, owner,
                            kind == plan::ChangeKind::Field ? "" : key});
  }
}

Fields fields_of(const Pairs& pairs) { return {pairs.begin(), pairs.end()}; }

/// Where the pod template or the volume template of the class is written.
std::string template_path(const ClusterSpec& spec, ProcessClass c, bool of_volume) {
  const bool is_general = of_volume ? spec.of(c).volume_is_general : spec.of(c).pod_is_general;
  return fmt::format("spec.processes.{}.{}.", is_general ? "general" : name(c),
                     of_volume ? "volumeClaimTemplate" : "podTemplate");
}

void compare_settings(Changes& changes, const ClusterSpec& before, const ClusterSpec& after) {
  const std::vector<PodSetting> old = pod_settings(before);
  const std::vector<PodSetting> now = pod_settings(after);
  for (std::size_t i = 0; i < now.size(); ++i) {
    record_change(changes, now[i].container.empty()
                               ? plan::Change{std::string(now[i].path), old[i].value, now[i].value}
                               : image_change(now[i].container, old[i].value, now[i].value));
  }
  compare(changes, "spec.labels.matchLabels.", fields_of(before.match_labels),
          fields_of(after.match_labels));
}

std::string density_path(ProcessClass c) {
  return c == ProcessClass::Storage ? "spec.storageServersPerPod" : "spec.logServersPerPod";
}

/// What the pod itself shows to be other than wanted, whatever the specs say.
void compare_pod(Changes& changes, const World& world, const Member& group) {
  const Pod& pod = *group.pod;
  const ClusterSpec& spec = world.spec;
  const ProcessSettings& wanted = spec.processes[index(group.process_class)];
  const std::string path = template_path(spec, group.process_class, false);
  if (pod.servers != spec.density(group.process_class)) {
    add_change(changes, density_path(group.process_class), pod.servers,
               spec.density(group.process_class));
  }
  if (pod.is_assumed) return;
  compare(changes, path + "spec.nodeSelector.", fields_of(pod.node_selector),
          fields_of(wanted.pod.node_selector));
  add_change(changes, "spec.imageType", to_string(pod.image_type), to_string(spec.image_type));
  if (pod.image_type != spec.image_type) return;
  const auto images = std::to_array<std::pair<std::string_view, const std::string*>>(
      {{"foundationdb", &spec.main_image},
       {"foundationdb-kubernetes-sidecar", &spec.sidecar_image}});
  for (const auto& [name, image] : images) {
    const Container* own = find_by(pod.containers, name, &Container::name);
    const Container* other = find_by(wanted.pod.containers, name, &Container::name);
    if (own == nullptr || own->image.empty()) continue;
    if (other != nullptr && !other->image.empty()) continue;
    record_change(changes, image_change(name, own->image, *image));
  }
}

template <class Collect>
Changes collect(const World& world, const std::vector<std::string>& groups,
                const Collect& of_group) {
  Changes changes;
  for (const std::string& id : groups) {
    if (const Member* group = world.find(id)) of_group(changes, *group);
  }
  return changes;
}

/// Calls `of_class` once for each class of the groups, with the path of its template and its
/// settings before and after the edit.
template <class Collect>
Changes collect_classes(const World& world, const std::vector<std::string>& groups, bool of_volume,
                        const Collect& of_class) {
  ClassSet seen = 0;
  return collect(world, groups, [&](Changes& changes, const Member& group) {
    const ProcessClass c = group.process_class;
    if ((seen & class_bit(c)) != 0) return;
    seen |= class_bit(c);
    of_class(changes, template_path(world.spec, c, of_volume), world.snapshot->spec.of(c),
             world.spec.of(c));
  });
}

/// Arguments by name; nothing where a line is no argument.
std::optional<Fields> arguments_of(std::string_view text) {
  Fields fields;
  for (const std::string_view line : split(text, '\n')) {
    if (line.empty()) continue;
    if (!line.starts_with("--")) return std::nullopt;
    const auto equals = line.find('=');
    if (equals == std::string_view::npos || contains(trimmed(line.substr(0, equals)), ' '))
      return std::nullopt;
    fields[std::string(line.substr(2, equals - 2))] = line.substr(equals + 1);
  }
  return fields;
}

Value text_or_null(std::string_view text) {
  while (text.ends_with('\n')) text.remove_suffix(1);
  return text.empty() ? Value() : Value(std::string(text));
}

/// If both texts list arguments, each that differs is a change of `kind` whose path starts with
/// `prefix`. Otherwise, the texts are the values of `whole`.
void compare_texts(Changes& changes, plan::Change whole, const std::string& prefix,
                   plan::ChangeKind kind, std::string_view before, std::string_view after) {
  const auto old_arguments = arguments_of(before);
  const auto arguments = arguments_of(after);
  if (old_arguments && arguments && !before.empty() && !after.empty())
    return compare(changes, prefix + "--", *old_arguments, *arguments, kind, whole.owner);
  whole.from = text_or_null(before);
  whole.to = text_or_null(after);
  record_change(changes, std::move(whole));
}

}  // namespace

std::vector<PodSetting> pod_settings(const ClusterSpec& spec) {
  return {{"spec.version", to_string(spec.version)},
          {"spec.imageType", to_string(spec.image_type)},
          {"image of foundationdb", spec.main_image, false, "foundationdb"},
          {"image of foundationdb-kubernetes-sidecar", spec.sidecar_image, false, kSidecarName},
          {"spec.routing.publicIPSource", to_string(spec.routing.public_ip_source)},
          {"spec.routing.podIPFamily", spec.routing.ip_family},
          {"spec.routing.defineDNSLocalityFields", spec.routing.dns_localities},
          {"spec.routing.useDNSInClusterFile", spec.routing.dns_in_cluster_file},
          {"spec.routing.headlessService", spec.routing.headless_service},
          {"spec.routing.dnsDomain", spec.routing.dns_domain},
          {"spec.faultDomain.key", spec.fault_domain.key},
          {"spec.faultDomain.value", spec.fault_domain.value, false},
          {"spec.faultDomain.valueFrom", spec.fault_domain.value_from, false},
          {"spec.faultDomain.distribution.enabled", spec.uses_distribution(), false},
          {"spec.useExplicitListenAddress", spec.explicit_listen_address},
          {"spec.logGroup", spec.log_group},
          {"spec.processGroupIDPrefix", spec.group_prefix, false},
          {"spec.trustedCAs", spec.trusted_cas.size(), false}};
}

void record_change(Changes& changes, plan::Change change) {
  if (change.from != change.to)
    append_once(changes, operators::classified_change(std::move(change)));
}

void add_change(Changes& changes, std::string path, Value from, Value to) {
  record_change(changes, {std::move(path), std::move(from), std::move(to)});
}

plan::Change image_change(std::string_view container, Value from, Value to) {
  return {fmt::format("image of {}", container), std::move(from), std::move(to),
          plan::ChangeKind::Image, std::string(container)};
}

Changes pod_changes(const World& world, const std::vector<std::string>& groups) {
  const auto of_class = [](Changes& list, const auto& path, const auto& a, const auto& b) {
    compare(list, path + "spec.", a.pod.fields, b.pod.fields);
  };
  Changes changes = collect_classes(world, groups, false, of_class);
  compare_settings(changes, world.snapshot->spec, world.spec);
  for (const std::string& id : groups) {
    const Member* group = world.find(id);
    if (group != nullptr && group->pod && !group->is_new) compare_pod(changes, world, *group);
  }
  return changes;
}

Changes volume_changes(const World& world, const std::vector<std::string>& groups) {
  const auto of_class = [](Changes& list, const auto& path, const auto& a, const auto& b) {
    compare(list, path + "spec.", a.volume.fields, b.volume.fields);
  };
  Changes changes = collect_classes(world, groups, true, of_class);
  if (!changes.empty()) return changes;
  // The specs agree: the claims were made from an older one.
  return collect(world, groups, [&](Changes& list, const Member& group) {
    if (!group.volume || group.volume->is_assumed) return;
    const ProcessClass c = group.process_class;
    add_change(list, template_path(world.spec, c, true) + "spec.resources.requests.storage",
               group.volume->request_bytes, world.spec.of(c).volume.bytes);
  });
}

Changes metadata_changes(const World& world, const std::vector<std::string>& groups,
                         bool of_volumes) {
  const auto of_class = [&](Changes& list, const auto& path, const auto& a, const auto& b) {
    const auto add = [&](const auto& before, const auto& after) {
      compare(list, path + "metadata.labels.", fields_of(before.labels), fields_of(after.labels));
      compare(list, path + "metadata.annotations.", fields_of(before.annotations),
              fields_of(after.annotations));
    };
    of_volumes ? add(a.volume, b.volume) : add(a.pod, b.pod);
  };
  return collect_classes(world, groups, of_volumes, of_class);
}

Changes command_changes(World& world, const std::vector<std::string>& groups) {
  std::set<std::tuple<ProcessClass, int, int>> seen;
  return collect(world, groups, [&](Changes& list, const Member& group) {
    if (!group.pod || group.processes.empty()) return;
    const int wanted = world.command_id(group);
    for (const Process& process : group.processes) {
      if (!seen.emplace(group.process_class, process.command, wanted).second) continue;
      const std::string owner(name(group.process_class));
      const plan::Change whole{"fdbserver of " + owner, {}, {}, plan::ChangeKind::Argument, owner};
      if (const std::string* text = world.commands.text(process.command))
        compare_texts(list, whole, whole.path + " ", whole.kind, *text,
                      *world.commands.text(wanted));
    }
  });
}

void add_file_changes(Changes& changes, const std::string& file, std::string_view before,
                      std::string_view after) {
  const plan::Change whole{"data." + file, {}, {}, plan::ChangeKind::File, file};
  compare_texts(changes, whole, whole.path + ".", plan::ChangeKind::FileArgument, before, after);
}

Changes configuration_changes(const DatabaseConfiguration& before,
                              const DatabaseConfiguration& after) {
  Changes changes;
  compare(changes, "databaseConfiguration.", configuration_fields(before),
          configuration_fields(after), plan::ChangeKind::Configuration);
  return changes;
}

}  // namespace ballast::fdb
