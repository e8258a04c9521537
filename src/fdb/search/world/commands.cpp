// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/world/commands.hpp"

#include <algorithm>
#include <array>

#include "ballast/fdb/model/identity.hpp"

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

}  // namespace ballast::fdb
