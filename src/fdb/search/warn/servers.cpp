// SPDX-License-Identifier: BSD-2-Clause
// Edits that the operator carries out, but that the servers or their clients do not survive.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "../../model/startup.hpp"
#include "../world/starting.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/units.hpp"
#include "ballast/core/words.hpp"
#include "ballast/fdb/model/templates.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"
#include "ballast/kube/quantity.hpp"
#include "differences.hpp"

namespace ballast::fdb {
namespace {

/// The locality that the spec's replication policy needs and that the class lacks, or empty.
std::string missing_locality(const ClusterSpec& spec, ProcessClass c) {
  if (spec.redundancy().is_three_data_hall &&
      spec.parameter(c, "locality_data_hall", spec.data_hall).empty())
    return "neither dataHall nor locality_data_hall in the customParameters that apply to them";
  const std::string id = spec.data_center_of(c);
  const std::set<std::string> ids = data_center_ids(spec.database);
  if (ids.empty() || ids.contains(id) || id.starts_with('$')) return "";
  return fmt::format("no data center of the regions ({}) in dataCenter or locality_dcid",
                     joined(ids, ", "));
}

void warn_of_locality(WarningList& list, ProcessClass c) {
  const std::string missing = missing_locality(list.desired, c);
  const bool is_new = list.snapshot.groups.empty();
  if (missing.empty() || (!is_new && missing == missing_locality(list.snapshot.spec, c))) return;
  list.warn("locality-missing",
            fmt::format("The {} processes have {}. FoundationDB cannot place replicas on them.",
                        name(c), missing));
}

/// Returns whether it warned.
bool warn_of_rejections(WarningList& list) {
  std::map<std::string, std::vector<std::string>> by_reason;
  const World& world = list.simulation.world;
  for (const Member& group : world.groups) {
    if (!group.pod || (group.is_marked() && !group.was_touched)) continue;
    std::string reason = group.was_touched || !group.processes.empty() ? group.rejection : "";
    // The plan may end before the operator gets to a pod, but the operator may get further.
    if (group.pod->spec_differs) {
      ProcessGroup next = group;
      next.pod = templated_pod(list.desired, list.snapshot.name, group);
      next.pod->node = group.pod->node;
      next.processes.clear();
      reason = PodEnvironment(list.snapshot, list.desired, next, &world.injected_variables)
                   .rejection(list.desired);
    }
    if (!reason.empty()) by_reason[reason].push_back(group.id);
  }
  for (const auto& [reason, ids] : by_reason) {
    list.warn(
        "variable-missing",
        fmt::format("No process starts in a new or restarted pod of {}: {}.", listed(ids), reason));
  }
  return !by_reason.empty();
}

/// The real scheduler may choose other nodes than the model did.
void warn_of_node_labels(WarningList& list) {
  const World& world = list.simulation.world;
  PerClass<bool> is_seen{};
  for (const Member& group : world.groups) {
    const ProcessClass c = group.process_class;
    if (!group.pod || !group.was_touched || std::exchange(is_seen[index(c)], true)) continue;
    const PodEnvironment environment(list.snapshot, list.desired, group);
    for (const std::string& variable : configured_variables(list.desired, c)) {
      const StartValue value = environment.substitute(variable);
      if (!value.is_known() || !value.is_node_label()) continue;
      if (const std::string node = node_without(world, group, variable); !node.empty()) {
        return list.add("variable-missing", plan::Severity::Warning,
                        fmt::format("A new {} pod may be scheduled on {}, which lacks the label "
                                    "behind {}. It would start no process. Label the node, or keep "
                                    "the pods off it.",
                                    name(c), node, variable));
      }
    }
  }
}

/// The sidecar leaves a variable that it was not told of in the command line. Returns whether it
/// warned.
bool warn_of_substitution(WarningList& list, ProcessClass c) {
  const auto unlisted = [c](const ClusterSpec& spec) {
    return filtered(configured_variables(spec, c), [&](const std::string& variable) {
      return spec.image_type == ImageType::Split && !is_sidecar_default(variable) &&
             !contains(spec.sidecar_variables, variable);
    });
  };
  for (const std::string& variable : unlisted(list.desired)) {
    if (!list.snapshot.groups.empty() && contains(unlisted(list.snapshot.spec), variable)) continue;
    list.warn("variable-unlisted",
              fmt::format("sidecarVariables does not list {0}, so every process gets the text "
                          "\"${0}\" as its value. {1}",
                          variable,
                          variable.starts_with("NODE_LABEL_")
                              ? "Only the unified image reads the labels of its node."
                              : "List it, and set it for the init container and the sidecar."));
    return true;
  }
  return false;
}

/// The operator drops processes with another dcid from the status before it compares command lines.
void warn_of_data_center(WarningList& list) {
  const std::string& wanted = list.desired.data_center;
  if (wanted.empty() || wanted == list.snapshot.spec.data_center) return;
  const auto is_elsewhere = [&](const Process& process) { return process.data_center != wanted; };
  const auto lost = std::ranges::count_if(list.snapshot.groups, [&](const ProcessGroup& group) {
    return std::ranges::any_of(group.processes, is_elsewhere);
  });
  if (lost == 0) return;
  list.warn(
      "data-center-change",
      fmt::format("The operator ignores processes whose dcid is not {0}, so it does not "
                  "restart the {1} running process groups as the steps show. Once one of them "
                  "restarts, the others count as missing. First add locality_dcid={0} to "
                  "customParameters with dataCenter unset, then set dataCenter.",
                  wanted, lost));
}

void warn_of_limits(WarningList& list, ProcessClass c) {
  const auto& fields = list.desired.of(c).pod.fields;
  if (fields == list.snapshot.spec.of(c).pod.fields && !list.snapshot.groups.empty()) return;
  constexpr std::string_view kLimits = ".resources.limits.";
  for (const auto& [path, value] : fields) {
    const std::size_t at = path.find(kLimits);
    if (at == std::string::npos) continue;
    const std::string asked =
        lookup(fields, std::string(path).replace(at, kLimits.size(), ".resources.requests."));
    const auto limit = kube::parse_quantity(value);
    const auto request = kube::parse_quantity(asked);
    const bool is_memory = path.ends_with(".memory");
    const bool is_tiny =
        limit && limit->milli > 0 &&
        (is_memory ? limit->value() < (16 << 20) : path.ends_with(".cpu") && limit->milli < 20);
    if (is_tiny && (list.snapshot.groups.empty() ||
                    value != lookup(list.snapshot.spec.of(c).pod.fields, path))) {
      list.add("tiny-limit", is_memory ? plan::Severity::Danger : plan::Severity::Warning,
               fmt::format("{} of the {} pods is only {}. Check its unit.", path, name(c), value));
    }
    if (!limit || !request || *limit >= *request) continue;
    list.warn("limit-below-request",
              fmt::format("Kubernetes rejects the {} pods, because {} is {} and the request is {}.",
                          name(c), path, value, asked));
  }
}

/// The sizes of one pod of a class, in bytes.
struct Memory {
  std::int64_t limit = 0;    ///< of the container; 0 if it has none
  std::int64_t allowed = 0;  ///< what `memory` allows all servers together; 0 if it is not set
  std::int64_t caches = 0;   ///< what the caches of all servers hold when they are full
  int servers = 1;

  Memory(const ClusterSpec& spec, ProcessClass c) : servers(spec.density(c)) {
    const operators::Configuration settings = server_settings(spec, c);
    const auto of_all = [&](std::string_view name) {
      // Larger values would overflow, and no container has that much memory.
      constexpr std::int64_t kLargest = std::int64_t{1} << 56;
      return servers * std::clamp(operators::size_of(settings, name).value_or(0), {}, kLargest);
    };
    const auto quantity = kube::parse_quantity(
        lookup(spec.of(c).pod.fields, "containers[foundationdb].resources.limits.memory"));
    limit = quantity ? quantity->value() : 0;
    if (settings.settings.find("memory") != nullptr) allowed = of_all("memory");
    const std::string engine = c == ProcessClass::Storage ? spec.database.storage_engine : "";
    const std::string_view cache = engine.find("rocksdb") != std::string::npos
                                       ? "knob_rocksdb_block_cache_size"
                                   : engine.starts_with("memory") ? "storage_memory"
                                                                  : "cache_memory";
    // A test cluster never fills the default cache, and low-memory reports its small pods.
    const auto is_cache = [&](const doc::Tree::Entry& entry) {
      std::string key = entry.first;
      std::ranges::replace(key, '-', '_');
      return key == cache;
    };
    if (is_stateful(c) && std::ranges::any_of(settings.settings.entries(), is_cache))
      caches = of_all(cache);
  }

  [[nodiscard]] std::int64_t per_server() const {
    return (limit == 0 || allowed == 0 ? limit + allowed : std::min(limit, allowed)) / servers;
  }
  [[nodiscard]] double share(std::int64_t Memory::*bytes) const {
    return limit == 0 ? 0 : static_cast<double>(this->*bytes) / static_cast<double>(limit);
  }
};

void warn_of_memory(WarningList& list, ProcessClass c) {
  const Memory before(list.snapshot.spec, c);
  const Memory after(list.desired, c);
  const bool is_new = list.snapshot.groups.empty();
  const auto grows = [&](std::int64_t Memory::*bytes) {
    return is_new || after.share(bytes) > before.share(bytes);
  };
  const auto sizes = [&](std::int64_t bytes) {
    return fmt::format("{} for {}, but the container's limit is {}", size_text(bytes),
                       counted(std::int64_t{after.servers}, "server"), size_text(after.limit));
  };
  if (after.share(&Memory::caches) >= 1 && grows(&Memory::caches)) {
    list.add("low-memory", plan::Severity::Danger,
             fmt::format("The caches of each {} pod hold {}. The kernel kills the container when "
                         "they fill.",
                         name(c), sizes(after.caches)));
  } else if (after.share(&Memory::allowed) > 1 && grows(&Memory::allowed)) {
    list.add("low-memory", plan::Severity::Warning,
             fmt::format("The parameter memory allows each {} pod {}. The kernel kills the "
                         "container before fdbserver reaches its own limit.",
                         name(c), sizes(after.allowed)));
  }
  const std::int64_t bytes = after.per_server();
  if ((c != ProcessClass::Storage && c != ProcessClass::Log) || bytes == 0 ||
      bytes >= 4'000'000'000 || (!is_new && bytes == before.per_server()))
    return;
  list.add(
      "low-memory", plan::Severity::Warning,
      fmt::format("Each {} process is limited to {} MiB of memory, but FoundationDB needs 4 GB.",
                  name(c), bytes >> 20));
}

}  // namespace

void warn_of_servers(WarningList& list) {
  if (list.simulation.ending == Ending::Skipped) return;
  for (const ProcessClass c : {ProcessClass::Storage, ProcessClass::Log}) {
    if (list.simulation.world.wanted[index(c)] <= 0) continue;
    warn_of_locality(list, c);
    warn_of_limits(list, c);
  }
  if (!warn_of_rejections(list)) warn_of_node_labels(list);
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (list.simulation.world.wanted[i] > 0 && warn_of_substitution(list, class_at(i))) break;
  }
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (list.simulation.world.wanted[i] > 0) warn_of_memory(list, class_at(i));
  }
  warn_of_data_center(list);
}

}  // namespace ballast::fdb
