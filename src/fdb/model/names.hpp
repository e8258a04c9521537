// SPDX-License-Identifier: BSD-2-Clause
// The names, addresses and versions of FoundationDB and its operator.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "fdb/model/process_class.hpp"

namespace ballast::fdb {

/// host[:port[:flag...]]; an IPv6 host is held without brackets. Port 0: none given.
struct Address {
  std::string host;
  int port = 0;
  bool is_tls = false;

  friend bool operator==(const Address&, const Address&) = default;
};

/// Whether `text` has only letters, digits and characters of `punctuation`.
bool consists_of(std::string_view text, std::string_view punctuation);

/// Letters, digits and what addresses are written with: no blank, no quote, no semicolon, so that
/// neither a shell nor fdbcli takes a part of it for something else.
bool is_address_text(std::string_view text);

/// None where it is no such text.
std::optional<Address> parse_address(std::string_view text);
std::string to_string(const Address& address);

/// Ports of process `i` (from 1) of a pod: 4498 + 2i with TLS, 4499 + 2i without.
constexpr int tls_port(int i) { return 4498 + 2 * i; }
constexpr int plain_port(int i) { return 4499 + 2 * i; }

/// `name:generation@addr[,addr...]`; nothing where the text has another form.
struct ConnectionString {
  std::string name;
  std::string generation;
  std::vector<Address> coordinators;
};
std::optional<ConnectionString> parse_connection_string(std::string_view text);
std::string to_string(const ConnectionString& connection);

/// Whether a host is an IP address. The placeholder for the address of a new pod counts as one.
inline bool is_ip(std::string_view host) {
  return host.find(':') != std::string_view::npos || host.starts_with("<ip of ") ||
         (!host.empty() && host.find_first_not_of("0123456789.") == std::string_view::npos);
}

/// What a redundancy mode asks for. Unknown modes count as `single`.
struct Redundancy {
  int fault_tolerance = 0;  ///< F: zones that may fail
  int minimum_domains = 1;  ///< zones that must exist
  int replicas = 1;         ///< copies within one region
  int default_logs = 3;
  bool is_three_data_hall = false;
};

/// An empty mode is `double`.
Redundancy redundancy_of(std::string_view mode);
bool is_known_redundancy_mode(std::string_view mode);
/// Minimum domains + F; 9 with several regions or three data halls.
int coordinator_count(const Redundancy& redundancy, int usable_regions);

// Names of groups and of what belongs to them.

/// `[prefix-]class-number`; the number stands after the last hyphen.
struct GroupId {
  std::string prefix;  ///< without the hyphen; empty where there is none
  std::string class_name;
  int number = 0;
};

/// Nothing where the text has no number at its end. Of the part before it, the last piece is the
/// class, unless a longer end of it is a known one.
std::optional<GroupId> parse_group_id(std::string_view text);
/// The class that an ID names, if it names one.
std::optional<ProcessClass> class_of_id(std::string_view id);
std::string group_id(std::string_view prefix, ProcessClass c, int number);
/// Whether group_id() gives `id` for some number.
inline bool is_group_id(std::string_view id, std::string_view prefix, ProcessClass c) {
  const auto parsed = parse_group_id(id);
  return parsed && id == group_id(prefix, c, parsed->number);
}

/// `dc1-storage-1-2` -> `dc1-storage-1`; `storage-2` stays.
std::string group_of_process_id(std::string_view process_id);

/// `<cluster>-<class>-<number>`, underscores of the class as hyphens, no prefix.
std::string pod_name(std::string_view cluster, ProcessClass c, int number);
inline std::string volume_name(std::string_view pod) { return std::string(pod) + "-data"; }
inline std::string config_map_name(std::string_view cluster) {
  return std::string(cluster) + "-config";
}
/// The placeholder for the zone of a group or host whose zone is not known.
inline std::string own_zone(const std::string& name) { return "<zone of " + name + ">"; }
/// What the database is told to exclude for a whole pod.
inline std::string locality_target(std::string_view group) {
  return "locality_instance_id:" + std::string(group);
}

// The names that the operator gives to the containers of a pod.

inline constexpr std::string_view kMainName = "foundationdb";
inline constexpr std::string_view kSidecarName = "foundationdb-kubernetes-sidecar";

}  // namespace ballast::fdb
