// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/simulation/operator/faults.hpp"

#include <fmt/format.h>

#include "core/contains.hpp"
#include "fdb/simulation/operator/flags.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"

namespace ballast::fdb {
namespace {

std::string binaries_name(const Version& version) {
  return fmt::format("{}.{}", version.major, version.minor);
}

/// Null if it was not given, or if a new release of the operator comes with another Deployment.
const OperatorProcess* acting_operator(const Cluster& snapshot, const ClusterSpec& desired) {
  const bool stays = snapshot.spec.operator_version == desired.operator_version;
  return stays && snapshot.operator_process ? &*snapshot.operator_process : nullptr;
}

bool has_work(World world) {
  run_pass(world);
  return !world.steps.empty() || !world.pass.waits.empty() || !world.pass.blocks.empty();
}

}  // namespace

std::string missing_binaries(const Cluster& snapshot, const ClusterSpec& desired) {
  const OperatorProcess* process = acting_operator(snapshot, desired);
  const Version& running = snapshot.status.running_version;
  if (process == nullptr ||
      (!snapshot.groups.empty() && is_protocol_compatible(running, desired.version)))
    return "";
  return contains(process->binaries, binaries_name(desired.version))
             ? ""
             : binaries_name(desired.version);
}

bool block_on_operator(World& world) {
  const Cluster& snapshot = *world.snapshot;
  const auto block = [&](const char* gate, const std::string& reason) {
    world.block(Reconciler::UpdateStatus, gate, {}, reason);
    return true;
  };
  if (const std::string field = forbidden_field(world.spec, world.options.flags); !field.empty()) {
    return block("operator-forbids",
                 "the operator rejects the spec and reconciles nothing, because its flag " + field);
  }
  const OperatorProcess* process = acting_operator(snapshot, world.spec);
  if (process == nullptr) return false;
  // If not even the running version comes from an init container, the image has its own binaries.
  const bool uses_init_containers =
      snapshot.groups.empty()
          ? !process->binaries.empty()
          : contains(process->binaries, binaries_name(snapshot.status.running_version));
  if (const std::string version = missing_binaries(snapshot, world.spec);
      !version.empty() && uses_init_containers) {
    return block("operator-binaries",
                 fmt::format("the operator has no fdbcli of FoundationDB {}, so it reconciles "
                             "nothing until an init container of its Deployment provides one",
                             version));
  }
  return process->is_stopped && has_work(world) &&
         block(
             "operator-stopped",
             "the operator's Deployment has 0 replicas, so nothing happens until you scale it up");
}

}  // namespace ballast::fdb
