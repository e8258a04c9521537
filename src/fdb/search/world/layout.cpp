// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/world/layout.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ballast/fdb/search/world/world.hpp"

namespace ballast::fdb {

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

}  // namespace ballast::fdb
