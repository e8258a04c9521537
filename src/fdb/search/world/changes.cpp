// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/world/changes.hpp"

#include <fmt/format.h>

#include <array>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "pod_settings.hpp"

namespace ballast::fdb {
namespace {

using Fields = std::map<std::string, std::string>;

Value or_null(const Fields& fields, const std::string& key) {
  const auto found = fields.find(key);
  return found == fields.end() ? Value() : Value(found->second);
}

void compare(Changes& changes, const std::string& prefix, const Fields& before,
             const Fields& after) {
  std::set<std::string> keys;
  for (const Fields* fields : {&before, &after}) {
    for (const auto& entry : *fields) keys.insert(entry.first);
  }
  for (const std::string& key : keys)
    add_change(changes, prefix + key, or_null(before, key), or_null(after, key));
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
  for (std::size_t i = 0; i < now.size(); ++i)
    add_change(changes, std::string(now[i].path), old[i].value, now[i].value);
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
    add_change(changes, fmt::format("image of {}", name), own->image, *image);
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
    if (equals == std::string_view::npos) return std::nullopt;
    fields[std::string(line.substr(0, equals))] = line.substr(equals + 1);
  }
  return fields;
}

Value text_or_null(std::string_view text) {
  while (text.ends_with('\n')) text.remove_suffix(1);
  return text.empty() ? Value() : Value(std::string(text));
}

}  // namespace

std::vector<PodSetting> pod_settings(const ClusterSpec& spec) {
  return {{"spec.version", to_string(spec.version)},
          {"spec.imageType", to_string(spec.image_type)},
          {"image of foundationdb", spec.main_image, false},
          {"image of foundationdb-kubernetes-sidecar", spec.sidecar_image, false},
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

void add_change(Changes& changes, std::string path, Value from, Value to) {
  if (from == to) return;
  append_once(changes, {std::move(path), std::move(from), std::move(to)});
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
      const std::string path = fmt::format("fdbserver of {} ", name(group.process_class));
      if (const std::string* text = world.commands.text(process.command))
        add_text_changes(list, path, *text, *world.commands.text(wanted));
    }
  });
}

void add_text_changes(Changes& changes, const std::string& path, std::string_view before,
                      std::string_view after) {
  const auto old_arguments = arguments_of(before);
  const auto arguments = arguments_of(after);
  if (old_arguments && arguments && !before.empty() && !after.empty()) {
    compare(changes, path, *old_arguments, *arguments);
  } else {
    std::string own = path;
    while (own.ends_with('.') || own.ends_with(' ')) own.pop_back();
    add_change(changes, std::move(own), text_or_null(before), text_or_null(after));
  }
}

Changes configuration_changes(const DatabaseConfiguration& before,
                              const DatabaseConfiguration& after) {
  Changes changes;
  compare(changes, "databaseConfiguration.", configuration_fields(before),
          configuration_fields(after));
  return changes;
}

}  // namespace ballast::fdb
