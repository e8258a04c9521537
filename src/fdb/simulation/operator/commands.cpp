// SPDX-License-Identifier: BSD-2-Clause
// The start commands and the state of each process group.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "fdb/model/names.hpp"
#include "fdb/model/server_config.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/world.hpp"

namespace ballast::fdb {
namespace {

constexpr const char* kBinary = "/usr/bin/fdbserver";

CommandEnvironment environment_of(const CommandInputs& inputs, const Member& group,
                                  const Process& process) {
  CommandEnvironment env;
  env.group = group.id;
  env.ip = process.addresses.empty() ? std::string() : process.addresses.front().host;
  // Servers listen on the pod's own address, whatever the one is that they are known by.
  env.pod_ip = env.ip;
  if (group.pod && group.pod->public_ip_source == IpSource::Service) {
    if (!group.pod->own_ip.empty()) env.pod_ip = group.pod->own_ip;
  } else if (group.pod && !group.pod->public_ips.empty()) {
    env.pod_ip = group.pod->public_ips.front();
  }
  env.machine = process.machine_or_zone();
  env.zone = process.zone;
  env.dns_name = process.dns_name.empty()
                     ? pod_name(*inputs.cluster, group.process_class, group.number) + "." +
                           *inputs.cluster + "." + *inputs.name_space + ".svc." +
                           inputs.spec->routing.dns_domain
                     : process.dns_name;
  env.number = std::to_string(process.number);
  env.process = process.number;
  return env;
}

std::vector<std::string> process_arguments(const CommandInputs& inputs, const Member& group,
                                           const Process& process) {
  const ImageType image = group.pod ? group.pod->image_type : inputs.spec->image_type;
  const int density = group.pod ? group.pod->servers : 1;
  return start_arguments(inputs, group.process_class, image, density,
                         environment_of(inputs, group, process));
}

/// Where the value starts if the argument is `--name=$VARIABLE`; npos otherwise.
std::size_t variable_position(const std::string& argument) {
  const auto equals = argument.find('=');
  return equals != std::string::npos && argument[equals + 1] == '$' ? equals + 1
                                                                    : std::string::npos;
}

/// A real process reports the values of variables. Those that are not known get a placeholder.
std::string arguments_text(const CommandInputs& inputs, const Member& group,
                           const Process& process) {
  std::string text;
  for (std::string& argument : process_arguments(inputs, group, process)) {
    if (const auto at = variable_position(argument); at != std::string::npos) {
      const bool is_hall =
          argument.starts_with("--locality_data_hall=") && !process.data_hall.empty();
      argument = argument.substr(0, at) +
                 (is_hall ? process.data_hall : "value-of-" + argument.substr(at + 1));
    }
    text += " " + argument;
  }
  return text;
}

}  // namespace

bool runs_command(const CommandInputs& inputs, const Member& group, const Process& process) {
  std::string_view rest = process.command_line;
  rest.remove_prefix(std::min(rest.size(), rest.find(' ')));
  bool has_variable = false;
  for (const std::string& argument : process_arguments(inputs, group, process)) {
    // The value of an environment variable is not known, so only the name is compared.
    const auto variable = variable_position(argument);
    const std::string_view known = std::string_view(argument).substr(0, variable);
    if (!rest.starts_with(' ') || !rest.substr(1).starts_with(known)) return false;
    rest.remove_prefix(1 + known.size());
    if (variable == std::string::npos) continue;
    has_variable = true;
    rest.remove_prefix(std::min(rest.size(), rest.find(" --")));
  }
  // The operator does know the values. Believe it, unless the process has restarted since.
  constexpr Condition kIncorrect = Condition::IncorrectCommandLine;
  const bool is_flagged = group.carried.has(kIncorrect) &&
                          process.started.value_or(0) < group.carried.since(kIncorrect);
  return rest.empty() && !(has_variable && is_flagged);
}

std::string reported_command(const World& world, const Member& group, const Process& process) {
  if (!process.command_line.empty() || !group.pod) return process.command_line;
  const Cluster& snapshot = *world.snapshot;
  const auto listens = [&](bool tls) {
    return std::ranges::any_of(process.addresses,
                               [tls](const Address& address) { return address.is_tls == tls; });
  };
  // While TLS is switched, servers run with commands of neither the first nor the last state.
  ClusterStatus as_seen = world.status;
  as_seen.required = {listens(true), listens(false)};
  ClusterStatus earlier = as_seen;
  earlier.has_listen_ips = !as_seen.has_listen_ips;
  const std::array<const ClusterStatus*, 4> statuses{&world.status, &as_seen, &earlier,
                                                     &snapshot.status};
  const std::array<const ClusterSpec*, 2> specs{&world.spec, &snapshot.spec};
  Interner commands = world.commands;
  for (const ClusterSpec* spec : specs) {
    for (const ClusterStatus* status : statuses) {
      const CommandInputs inputs{spec, status, &snapshot.name, &snapshot.name_space};
      const int id = commands.id(command_signature(inputs, group.process_class,
                                                   group.pod->image_type, group.pod->servers));
      if (id == process.command) return kBinary + arguments_text(inputs, group, process);
    }
  }
  return std::string(kBinary) + arguments_text(world.inputs(), group, process) + " --unknown";
}

GroupLayout layout_of(const World& world, const Member& group) {
  const Pod& pod = *group.pod;
  GroupLayout layout;
  layout.group = group.id;
  layout.pod = pod.name;
  layout.config_map_key = monitor_key(group.process_class, pod.image_type, pod.servers);
  const bool is_plain = pod.image_type == ImageType::Split && pod.servers == 1;
  for (int i = 1; i <= pod.servers; ++i) {
    ServerLayout server;
    server.process_id = is_plain ? group.id : fmt::format("{}-{}", group.id, i);
    if (world.status.required.tls) server.ports.push_back(fmt::format("{}:tls", tls_port(i)));
    if (world.status.required.non_tls) server.ports.push_back(std::to_string(plain_port(i)));
    server.data_directory = is_plain ? "/var/fdb/data" : fmt::format("/var/fdb/data/{}", i);
    layout.servers.push_back(std::move(server));
  }
  if (is_stateful(group.process_class))
    layout.environment.emplace_back(servers_variable(group.process_class),
                                    std::to_string(pod.servers));
  if (!pod.distribution_key.empty()) {
    const Distribution& packing = world.spec.fault_domain.distribution;
    layout.environment.emplace_back("FDB_ZONE_ID", pod.distribution_key);
    layout.labels.emplace_back("foundationdb.org/distribution-key", pod.distribution_key);
    layout.affinity =
        fmt::format("{} away from pods of other domains, by {}",
                    packing.is_required ? "required" : "preferred", world.spec.fault_domain.key);
  }
  return layout;
}

std::string layout_text(const GroupLayout& layout) {
  const auto assignment = [](const auto& pair) { return pair.first + "=" + pair.second; };
  std::vector<std::string> servers;
  for (const ServerLayout& server : layout.servers) {
    servers.push_back(fmt::format("{} on {}", server.process_id, fmt::join(server.ports, " and ")));
  }
  std::string text = fmt::format("{}: {}, configured by {}", layout.group, fmt::join(servers, ", "),
                                 layout.config_map_key);
  if (!layout.environment.empty()) text += ", with " + joined(layout.environment, ", ", assignment);
  if (!layout.labels.empty()) text += ", label " + joined(layout.labels, ", ", assignment);
  return layout.affinity.empty() ? text : text + ", " + layout.affinity;
}

Value layout_value(const GroupLayout& layout) {
  Value servers = value_list(layout.servers, [](const ServerLayout& server) {
    return ValueMap{{"process_id", server.process_id},
                    {"ports", text_list(server.ports)},
                    {"data_directory", server.data_directory}};
  });
  Value value = Value::map();
  value.set("pod", layout.pod)
      .set("config_map_key", layout.config_map_key)
      .set("servers", std::move(servers));
  const auto set_pairs = [&value](const char* key, const auto& pairs) {
    if (!pairs.empty()) value.set(key, ValueMap(pairs.begin(), pairs.end()));
  };
  set_pairs("environment", layout.environment);
  set_pairs("labels", layout.labels);
  if (!layout.affinity.empty()) value.set("affinity", layout.affinity);
  return value;
}

namespace {

/// The map is asked and not the status, which leaves out what is false as files written by hand
/// leave out everything.
bool did_name_listen_addresses(const Cluster& snapshot) {
  if (!names_listen_address(snapshot.spec)) return false;
  if (snapshot.config_map) {
    for (const auto& [key, text] : *snapshot.config_map) {
      if (key.starts_with("fdbmonitor-conf-") && text.find("public_address") != std::string::npos)
        return text.find("listen_address") != std::string::npos;
    }
  }
  return std::ranges::all_of(snapshot.groups, [](const ProcessGroup& group) {
    return !group.pod || group.pod->terminating_since || group.pod->knows_own_ip;
  });
}

}  // namespace

void find_listen_addresses(World& world) {
  world.set_status(&ClusterStatus::has_listen_ips, did_name_listen_addresses(*world.snapshot));
  for (Member& group : world.groups) {
    if (!group.pod) continue;
    if (!group.pod->fields) {
      group.pod->knows_own_ip =
          world.status.has_listen_ips ||
          (names_listen_address(world.snapshot->spec) && !group.is_leaving() &&
           !group.carried.has(Condition::IncorrectPodSpec));
    }
    world.began_without_own_ips = world.began_without_own_ips || !group.pod->knows_own_ip;
  }
}

void follow_listen_addresses(World& world) {
  const auto is_in_the_way = [&world](const Member& group) {
    return group.pod && !group.pod->knows_own_ip && !group.pod->terminating_since &&
           !group.pod_deleted && !group.resources_deleted && !is_maintained(world.db, group);
  };
  const bool has_all =
      names_listen_address(world.spec) &&
      (!world.began_without_own_ips || std::ranges::none_of(world.groups, is_in_the_way));
  if (has_all != world.status.has_listen_ips)
    world.set_status(&ClusterStatus::has_listen_ips, has_all);
}

// Which start commands and files the pods of a snapshot have: the old ones, the wished ones, or
// others.

namespace {

/// The status with the addresses that are required now, and with all others: they change while TLS
/// is switched, or while pods learn their own IPs.
std::vector<ClusterStatus> possible_statuses(const ClusterStatus& status) {
  std::vector<ClusterStatus> statuses;
  for (const RequiredAddresses& required :
       {status.required, {false, true}, {true, true}, {true, false}}) {
    if (!statuses.empty() && required == status.required) continue;
    for (const bool has_listen_ips : {true, false}) {
      statuses.push_back(status);
      statuses.back().required = required;
      statuses.back().has_listen_ips = has_listen_ips;
    }
  }
  return statuses;
}

/// Numbers of the commands and configurations that the snapshot asked for, and those of the wished
/// files by their hash, once for each kind of pod.
class OldSignatures {
 public:
  struct Ids {
    int command = 0;
    int config = 0;
    std::map<std::string, int> wished_configs;
  };

  OldSignatures(World& world, const CommandInputs& old)
      : world_(world), old_(old), statuses_(possible_statuses(world.status)) {
    for (const ClusterStatus& status : statuses_)
      wishes_.push_back({&world.spec, &status, old.cluster, old.name_space});
    const auto& map = world.snapshot->config_map;
    if (!map) return;
    const auto holds = [&](const std::string& key, const std::string& text) {
      const auto found = map->find(key);
      return found != map->end() && found->second == text;
    };
    is_current_ = holds("cluster-file", world.status.connection_string) &&
                  holds("running-version", to_string(world.status.running_version));
    // Hashes that somebody made up match no pod.
    knows_hashes_ = std::ranges::any_of(world.snapshot->groups, [&](const ProcessGroup& group) {
      return group.pod &&
             group.pod->config_hash == config_map_hash(*map, group.process_class,
                                                       group.pod->image_type, group.pod->servers);
    });
  }

  /// Whether the pod's files are those that the map holds, and these are not outdated; nothing
  /// where its hash does not tell.
  [[nodiscard]] std::optional<bool> has_copied(const Pod& pod, ProcessClass c) const {
    const auto& map = world_.snapshot->config_map;
    if (!map || !knows_hashes_ || pod.config_hash.empty()) return std::nullopt;
    return is_current_ && pod.config_hash == config_map_hash(*map, c, pod.image_type, pod.servers);
  }
  [[nodiscard]] const CommandInputs& inputs() const { return old_; }
  const Ids& of(const Member& group) {
    const ProcessClass c = group.process_class;
    const Pod& pod = *group.pod;
    const auto [known, is_new] = ids_.try_emplace({c, pod.image_type, pod.servers});
    if (is_new) {
      known->second = {
          world_.commands.id(command_signature(old_, c, pod.image_type, pod.servers)),
          world_.configs.id(pod_config_signature(old_, c, pod.image_type, pod.servers)),
          {}};
      for (const CommandInputs& wish : wishes_) {
        known->second.wished_configs.emplace(
            wished_map_hash(wish, c, pod.image_type, pod.servers),
            world_.configs.id(pod_config_signature(wish, c, pod.image_type, pod.servers)));
      }
    }
    return known->second;
  }
  /// Number of the wished command that the process runs, or -1.
  int wished_command(const Member& group, const Process& process) {
    for (const CommandInputs& wish : wishes_) {
      if (!runs_command(wish, group, process)) continue;
      const Pod& pod = *group.pod;
      return world_.commands.id(
          command_signature(wish, group.process_class, pod.image_type, pod.servers));
    }
    return -1;
  }

 private:
  World& world_;
  const CommandInputs& old_;
  const std::vector<ClusterStatus> statuses_;
  std::vector<CommandInputs> wishes_;  ///< the desired spec with each of `statuses_`
  bool is_current_ = false;
  bool knows_hashes_ = false;
  std::map<std::tuple<ProcessClass, ImageType, int>, Ids> ids_;
};

void number_group(Member& group, OldSignatures& signatures) {
  if (!group.pod) return;
  const CommandInputs& old = signatures.inputs();
  const Pod& pod = *group.pod;
  const auto& [running, config, wished_configs] = signatures.of(group);
  const bool is_carried = group.carried.has(Condition::IncorrectCommandLine);
  for (Process& process : group.processes) {
    process.command = running;
    if (process.command_line.empty() ? is_carried : !runs_command(old, group, process))
      process.command = -1;
    if (process.command == -1 && !process.command_line.empty())
      process.command = signatures.wished_command(group, process);
  }
  group.pod->config = config;
  const auto is_copied = signatures.has_copied(pod, group.process_class);
  const bool is_outdated = group.carried.has(Condition::IncorrectConfigMap) || !pod.has_config_hash;
  if (is_copied ? !*is_copied : is_outdated) group.pod->config = -1;
  // An edit that never reached its files is taken back, or one that has reached them is repeated.
  group.pod->config = lookup(wished_configs, pod.config_hash, pod.config);
}

}  // namespace

void number_commands(World& world, const CommandInputs& old) {
  OldSignatures signatures(world, old);
  for (Member& group : world.groups) number_group(group, signatures);
}

namespace {

bool lacks_resources(const Member& group) {
  const auto kinds = {Condition::MissingPod, Condition::MissingPvc, Condition::MissingService,
                      Condition::PodPending};
  return std::ranges::any_of(kinds, [&](Condition c) { return group.conditions.has(c); });
}

GroupRow group_row_of(const World& world, const Member& group) {
  GroupRow row;
  row.id = group.id;
  row.process_class = group.process_class;
  row.domain = group.fault_domain;
  row.addresses = group.addresses;
  row.reporting = group.reporting();
  row.expected = world.expected_processes(group);
  row.stored_bytes = group.stored_bytes();
  row.marked = group.marked;
  row.excluded = group.excluded;
  row.exclusion_skipped = group.exclusion_skipped;
  row.time_unknown = group.marked_time_unknown;
  for (const Condition c : group.conditions.list())
    row.conditions.emplace_back(c, group.conditions.since(c));
  std::ranges::stable_sort(row.conditions, {}, &std::pair<Condition, Time>::second);
  if (group.is_coordinator()) row.flags.emplace_back("coordinator");
  if (group.exclusion_skipped) row.flags.emplace_back("skipped");
  if (lacks_resources(group)) row.flags.emplace_back("pending-resources");
  return row;
}

}  // namespace

GroupTable group_table(const World& world) {
  GroupTable table;
  for (const Member& group : world.groups) table.rows.push_back(group_row_of(world, group));
  table.is_rebuilt = !world.snapshot->given.status;
  table.disagreements = world.snapshot->disagreements;
  if (table.is_rebuilt && !table.rows.empty()) {
    table.not_recoverable = {
        "the times of removal marks and exclusions", "skipped exclusions",
        "earlier addresses of pods",
        "the start times of conditions; the time of this table is used instead",
        "process groups that no longer have a pod, volume, service or process"};
  }
  return table;
}

}  // namespace ballast::fdb
