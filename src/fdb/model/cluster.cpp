// SPDX-License-Identifier: BSD-2-Clause
// The snapshot: process groups, their pods, and the status of the database.
#include "fdb/model/cluster.hpp"

#include <algorithm>

#include "fdb/model/names.hpp"
#include "fdb/model/server_config.hpp"

namespace ballast::fdb {
namespace {

std::optional<std::int64_t> sum_over(const std::vector<Process>& processes,
                                     std::optional<std::int64_t> Process::* field) {
  std::optional<std::int64_t> sum;
  for (const Process& process : processes) add_known(sum, process.*field);
  return sum;
}

}  // namespace

bool ProcessGroup::is_coordinator() const {
  return std::ranges::any_of(processes, &Process::is_coordinator);
}

bool ProcessGroup::has_excluded_process() const {
  return std::ranges::any_of(processes, &Process::is_excluded);
}

int ProcessGroup::reporting() const {
  return static_cast<int>(std::ranges::count(processes, false, &Process::is_incomplete));
}

std::optional<std::int64_t> ProcessGroup::stored_bytes() const {
  return sum_over(processes, &Process::stored_bytes);
}

const ProcessGroup* Cluster::find(std::string_view id) const {
  const auto found = std::ranges::lower_bound(groups, id, {}, &ProcessGroup::id);
  return found != groups.end() && found->id == id ? &*found : nullptr;
}

Pod templated_pod(const ClusterSpec& spec, std::string_view cluster, const ProcessGroup& group) {
  const PodTemplate& wanted = spec.processes[index(group.process_class)].pod;
  Pod pod;
  pod.name = pod_name(cluster, group.process_class, group.number);
  pod.servers = spec.density(group.process_class);
  pod.image_type = spec.image_type;
  pod.ip_family = spec.routing.ip_family;
  pod.public_ip_source = spec.routing.public_ip_source;
  pod.knows_own_ip = names_listen_address(spec);
  pod.node_selector = wanted.node_selector;
  pod.containers = wanted.containers;
  pod.init_containers = wanted.init_containers;
  pod.run_as_user = wanted.run_as_user;
  pod.run_as_group = wanted.run_as_group;
  pod.fs_group = wanted.fs_group;
  pod.fs_group_change_policy = wanted.fs_group_change_policy;
  pod.claim_name = volume_name(pod.name);
  pod.version = to_string(spec.version);
  pod.sidecar_version = pod.version;
  return pod;
}

Volume templated_volume(const ClusterSpec& spec, std::string_view cluster,
                        const ProcessGroup& group) {
  const VolumeTemplate& wanted = spec.processes[index(group.process_class)].volume;
  Volume volume;
  volume.name = volume_name(pod_name(cluster, group.process_class, group.number));
  volume.spec_hash = wanted.hash;
  volume.request_bytes = wanted.bytes;
  return volume;
}

}  // namespace ballast::fdb
