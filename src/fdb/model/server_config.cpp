// SPDX-License-Identifier: BSD-2-Clause
// The configuration files of the servers.
#include "fdb/model/server_config.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "core/contains.hpp"
#include "core/sha256.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/spec.hpp"

namespace ballast::fdb {
namespace {

bool sets_parameter(const std::vector<std::string>& parameters, std::string_view key) {
  return std::ranges::any_of(
      parameters, [&](const auto& one) { return one.starts_with(std::string(key) + "="); });
}

std::string bracketed(const std::string& ip, ImageType image) {
  const bool is_v6 = ip.find(':') != std::string::npos;
  return image == ImageType::Unified || is_v6 ? "[" + ip + "]" : ip;
}

std::vector<int> rendered_densities(const CommandInputs& inputs, ProcessClass c) {
  const auto& status = *inputs.status;
  std::vector<int> densities = {1};
  if (c == ProcessClass::Storage) densities = status.storage_densities;
  if (is_log_class(c)) densities = status.log_densities;
  if (densities.empty()) densities = {inputs.spec->density(c)};
  return densities;
}

std::string as_lines(const std::vector<std::string>& lines) {
  return joined(lines, "\n") + (lines.empty() ? "" : "\n");
}

/// What the entry of the unified image tells besides the command: the binary, and the family of
/// addresses to pick at the start.
std::string unified_signature(const ClusterSpec& spec) {
  return fmt::format("--version={}\n--ip_family={}\n", to_string(spec.version),
                     spec.routing.ip_family);
}

}  // namespace

bool names_listen_address(const ClusterSpec& spec) {
  return spec.explicit_listen_address || spec.routing.public_ip_source == IpSource::Service;
}

std::vector<Address> addresses_of(const RequiredAddresses& required, const std::string& host,
                                  int process) {
  std::vector<Address> addresses;
  if (required.tls) addresses.push_back({host, tls_port(process), true});
  if (required.non_tls) addresses.push_back({host, plain_port(process), false});
  return addresses;
}

std::string public_address(const RequiredAddresses& required, const std::string& host,
                           int process) {
  return joined(addresses_of(required, host, process), ",", [](const Address& address) {
    return fmt::format("{}:{}{}", address.host, address.port, address.is_tls ? ":tls" : "");
  });
}

std::vector<std::string> listed_arguments(const CommandInputs& inputs, ProcessClass c,
                                          ImageType image, int density,
                                          const CommandEnvironment& env) {
  const ClusterSpec& spec = *inputs.spec;
  const auto& parameters = spec.processes[index(c)].custom_parameters;
  // What is wished decides, whatever the pod that still runs was made for.
  const bool is_plain = spec.image_type == ImageType::Split && density <= 1;
  std::vector<std::string> arguments = {
      "--cluster_file=/var/fdb/data/fdb.cluster",
      "--seed_cluster_file=/var/dynamic-conf/fdb.cluster",
      "--public_address=" +
          public_address(inputs.status->required, bracketed(env.ip, image), env.process),
      "--class=" + std::string(name(c)),
      "--logdir=/var/log/fdb-trace-logs",
      "--loggroup=" + (spec.log_group.empty() ? *inputs.cluster : spec.log_group),
      is_plain ? "--datadir=/var/fdb/data" : "--datadir=/var/fdb/data/" + env.number};
  if (!is_plain) arguments.push_back("--locality_process_id=" + env.group + "-" + env.number);
  arguments.push_back("--locality_instance_id=" + env.group);
  arguments.push_back("--locality_machineid=" + env.machine);
  const std::string& zone_source = spec.fault_domain.value_from;
  const bool has_own_variable = zone_source.starts_with('$') && env.zone.starts_with('$');
  arguments.push_back("--locality_zoneid=" + (has_own_variable ? zone_source : env.zone));
  if (names_listen_address(spec) && inputs.status->has_listen_ips) {
    arguments.push_back("--listen_address=" + public_address(inputs.status->required,
                                                             bracketed(env.pod_ip, image),
                                                             env.process));
  }
  if (!spec.peer_verification_rules.empty()) {
    arguments.push_back("--tls_verify_peers=" + spec.peer_verification_rules);
  }
  for (const std::string& parameter : parameters) arguments.push_back("--" + parameter);
  if (!spec.data_center.empty() && !sets_parameter(parameters, "locality_dcid")) {
    arguments.push_back("--locality_dcid=" + spec.data_center);
  }
  if (!spec.data_hall.empty() && !sets_parameter(parameters, "locality_data_hall")) {
    arguments.push_back("--locality_data_hall=" + spec.data_hall);
  }
  if (spec.routing.dns_localities) arguments.push_back("--locality_dns_name=" + env.dns_name);
  return arguments;
}

std::vector<std::string> start_arguments(const CommandInputs& inputs, ProcessClass c,
                                         ImageType image, int density,
                                         const CommandEnvironment& env) {
  auto arguments = listed_arguments(inputs, c, image, density, env);
  if (image == ImageType::Split) std::sort(arguments.begin(), arguments.end());
  return arguments;
}

std::string command_signature(const CommandInputs& inputs, ProcessClass c, ImageType image,
                              int density) {
  return as_lines(start_arguments(inputs, c, image, density, {}));
}

std::string monitor_key(ProcessClass c, ImageType image, int density) {
  std::string key = "fdbmonitor-conf-" + std::string(name(c));
  if (image == ImageType::Unified) return key + "-json";
  if (density > 1) key += "-density-" + std::to_string(density);
  return key;
}

std::map<std::string, std::string> config_map_data(const CommandInputs& inputs) {
  const ClusterSpec& spec = *inputs.spec;
  const ClusterStatus& status = *inputs.status;
  std::map<std::string, std::string> data;
  if (!status.connection_string.empty()) data["cluster-file"] = status.connection_string;
  data["running-version"] = to_string(status.running_version);
  if (!spec.trusted_cas.empty())
    data["ca-file"] = fmt::format("{}", fmt::join(spec.trusted_cas, "\n"));
  std::set<ImageType> images(status.image_types.begin(), status.image_types.end());
  if (images.empty()) images.insert(spec.image_type);
  const PerClass<int> wanted = wanted_pods(spec);
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const ProcessClass c = class_at(i);
    if (wanted[i] <= 0) continue;
    if (images.contains(ImageType::Unified)) {
      data[monitor_key(c, ImageType::Unified, 1)] =
          command_signature(inputs, c, ImageType::Unified, 1) + unified_signature(spec);
    }
    if (!images.contains(ImageType::Split)) continue;
    for (const int density : rendered_densities(inputs, c)) {
      data[monitor_key(c, ImageType::Split, density)] =
          command_signature(inputs, c, ImageType::Split, density);
    }
  }
  for (const auto& [key, value] : spec.config_map_overlay) data[key] = value;
  return data;
}

std::string pod_config_signature(const CommandInputs& inputs, ProcessClass c, ImageType image,
                                 int density) {
  const ClusterSpec& spec = *inputs.spec;
  const ClusterStatus& status = *inputs.status;
  std::string text = status.connection_string + "\n" + to_string(status.running_version) + "\n";
  text += as_lines(spec.trusted_cas);
  // The ConfigMap has no entry for a class that the spec does not want.
  if (wanted_pods(spec)[index(c)] <= 0) return text;
  // The entry of the unified image is one for all densities, and names the binary to start.
  text += command_signature(inputs, c, image, image == ImageType::Unified ? 1 : density);
  if (image == ImageType::Unified) text += unified_signature(spec);
  return text;
}

namespace {

/// One value of an argument, as the monitor of the unified image reads it.
class Pieces {
 public:
  void literal(std::string_view text) { add("{\"value\":" + go_string(text) + "}"); }
  void typed_literal(std::string_view text) {
    add(R"({"type":"Literal","value":)" + go_string(text) + "}");
  }
  void variable(std::string_view name) {
    add(R"({"type":"Environment","source":)" + go_string(name) + "}");
  }
  /// One that lists addresses; `family` picks among them, 0 takes the text as it is.
  void addresses(std::string_view name, int family) {
    if (family == 0) return variable(name);
    add(fmt::format(R"({{"type":"IPList","source":{},"ipFamily":{}}})", go_string(name), family));
  }
  void number() { add(R"({"type":"ProcessNumber"})"); }
  /// The port of the first server; each further one has the next but one.
  void port(int first) {
    add(fmt::format(R"({{"type":"ProcessNumber","multiplier":2,"offset":{}}})", first - 2));
  }
  [[nodiscard]] std::string concatenated() const {
    return R"({"type":"Concatenate","values":[)" + text_ + "]}";
  }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  void add(const std::string& piece) { text_ += (text_.empty() ? "" : ",") + piece; }
  std::string text_;
};

std::string address_json(std::string_view flag, std::string_view variable,
                         const RequiredAddresses& required, int family) {
  Pieces pieces;
  const auto add = [&](const std::string& before, int port) {
    pieces.literal(before + "[");
    pieces.addresses(variable, family);
    pieces.literal("]:");
    pieces.port(port);
  };
  const std::string start = std::string(flag) + "=";
  if (required.tls) {
    add(start, tls_port(1));
    pieces.literal(":tls");
  }
  if (required.non_tls) add(required.tls ? "," : start, plain_port(1));
  return pieces.concatenated();
}

/// A parameter that the spec adds: its name and its value.
std::string parameter_json(std::string_view argument, int family) {
  const auto end = argument.find('=') + 1;
  const std::string_view value = argument.substr(end);
  Pieces pieces;
  pieces.typed_literal(argument.substr(0, end));
  const bool is_address = value == "$FDB_POD_IP" || value == "$FDB_PUBLIC_IP";
  if (value.starts_with('$')) {
    pieces.addresses(value.substr(1), is_address ? family : 0);
  } else {
    pieces.typed_literal(value);
  }
  return pieces.concatenated();
}

/// An argument with the placeholders of `CommandEnvironment`.
std::string template_json(std::string_view argument) {
  Pieces pieces;
  if (argument.find('$') == std::string_view::npos) {
    pieces.literal(argument);
    return pieces.text();
  }
  while (!argument.empty()) {
    const bool is_name = argument.front() == '$';
    const auto end =
        is_name ? argument.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_", 1) : argument.find('$');
    const std::string_view piece = argument.substr(0, end);
    argument.remove_prefix(piece.size());
    if (!is_name) {
      pieces.literal(piece);
    } else if (piece == CommandEnvironment().number) {
      pieces.number();
    } else {
      pieces.variable(piece.substr(1));
    }
  }
  return pieces.concatenated();
}

std::string unified_text(const CommandInputs& inputs, ProcessClass c) {
  const auto& parameters = inputs.spec->processes[index(c)].custom_parameters;
  const RequiredAddresses& required = inputs.status->required;
  const int family = inputs.spec->routing.ip_family;
  std::string list;
  for (const std::string& argument : listed_arguments(inputs, c, ImageType::Unified, 1, {})) {
    const auto is_of = [&](std::string_view flag) {
      return argument.starts_with(flag) && argument[flag.size()] == '=';
    };
    list += list.empty() ? "" : ",";
    if (contains(parameters, argument.substr(2))) {
      list += parameter_json(argument, family);
    } else if (is_of("--public_address")) {
      list += address_json("--public_address", "FDB_PUBLIC_IP", required, family);
    } else if (is_of("--listen_address")) {
      list += address_json("--listen_address", "FDB_POD_IP", required, family);
    } else {
      list += template_json(argument);
    }
  }
  return fmt::format(R"({{"version":"{}","arguments":[{}]}})", to_string(inputs.spec->version),
                     list);
}

std::string split_text(const CommandInputs& inputs, ProcessClass c, int density) {
  std::string text =
      "[general]\n"
      "kill_on_configuration_change = false\n"
      "restart_delay = 60";
  for (int process = 1; process <= density; ++process) {
    CommandEnvironment environment;
    environment.process = process;
    environment.number = std::to_string(process);
    text += fmt::format("\n[fdbserver.{}]\ncommand = $BINARY_DIR/fdbserver", process);
    for (const std::string& argument :
         listed_arguments(inputs, c, ImageType::Split, density, environment)) {
      const auto end = argument.find('=');
      text += "\n" + argument.substr(2, end - 2) + " = " + argument.substr(end + 1);
    }
  }
  return text;
}

}  // namespace

std::string monitor_text(const CommandInputs& inputs, ProcessClass c, ImageType image,
                         int density) {
  return image == ImageType::Unified ? unified_text(inputs, c) : split_text(inputs, c, density);
}

std::string config_map_hash(const std::map<std::string, std::string>& data, ProcessClass c,
                            ImageType image, int density) {
  const std::set<std::string> used = {"ca-file", "cluster-file", monitor_key(c, image, density),
                                      "running-version", "sidecar-conf"};
  std::string out;
  for (const auto& [key, value] : data) {
    if (!used.contains(key)) continue;
    out += (out.empty() ? "{" : ",") + go_string(key) + ":" + go_string(value);
  }
  return sha256_hex((out.empty() ? "{" : out) + "}\n");
}

std::string wished_map_hash(const CommandInputs& inputs, ProcessClass c, ImageType image,
                            int density) {
  auto data = config_map_data(inputs);
  const auto own = data.find(monitor_key(c, image, density));
  if (own != data.end() && !inputs.spec->config_map_overlay.contains(own->first))
    own->second = monitor_text(inputs, c, image, density);
  return config_map_hash(data, c, image, density);
}

}  // namespace ballast::fdb
