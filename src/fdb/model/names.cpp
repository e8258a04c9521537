// SPDX-License-Identifier: BSD-2-Clause
// The names, addresses and versions of FoundationDB and its operator.
#include "fdb/model/names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/model/condition.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/process_class.hpp"
#include "fdb/model/version.hpp"

namespace ballast::fdb {

// The closed sets of names: classes, conditions, redundancy modes.

namespace {

constexpr std::array<std::string_view, kClassCount> kClassNames = {"unset",
                                                                   "storage",
                                                                   "transaction",
                                                                   "resolution",
                                                                   "tester",
                                                                   "test",
                                                                   "proxy",
                                                                   "commit_proxy",
                                                                   "grv_proxy",
                                                                   "master",
                                                                   "stateless",
                                                                   "log",
                                                                   "cluster_controller",
                                                                   "router",
                                                                   "fast_restore",
                                                                   "data_distributor",
                                                                   "coordinator",
                                                                   "ratekeeper",
                                                                   "storage_cache",
                                                                   "backup"};

constexpr std::array<std::string_view, kConditionCount> kConditionNames = {
    "IncorrectPodSpec",
    "IncorrectPodMetadata",
    "IncorrectConfigMap",
    "IncorrectCommandLine",
    "IncorrectSidecarImage",
    "PodFailing",
    "PodPending",
    "MissingPod",
    "MissingPVC",
    "MissingService",
    "MissingProcesses",
    "SidecarUnreachable",
    "ProcessIsMarkedAsExcluded",
    "ProcessHasIOError",
    "ProcessHasHighRunLoopBusy",
    "NodeTaintDetected",
    "NodeTaintReplacing",
    "ResourcesTerminating"};

}  // namespace

std::string_view name(ProcessClass c) { return kClassNames[index(c)]; }

std::optional<ProcessClass> parse_process_class(std::string_view text) {
  const auto found = std::find(kClassNames.begin(), kClassNames.end(), text);
  if (found == kClassNames.end()) return std::nullopt;
  return class_at(static_cast<std::size_t>(found - kClassNames.begin()));
}

bool is_stateful(ProcessClass c) {
  return c == ProcessClass::Storage || c == ProcessClass::Coordinator || is_log_class(c);
}

bool is_log_class(ProcessClass c) {
  return c == ProcessClass::Log || c == ProcessClass::Transaction;
}

std::string_view name(Condition c) { return kConditionNames[static_cast<std::size_t>(c)]; }

std::optional<Condition> parse_condition(std::string_view text) {
  const std::string wanted = lower_case(text);
  for (std::size_t i = 0; i < kConditionCount; ++i) {
    if (wanted == lower_case(kConditionNames[i])) return static_cast<Condition>(i);
  }
  if (wanted == "notconnecting") return Condition::MissingProcesses;
  return std::nullopt;
}

std::vector<Condition> Conditions::list() const {
  std::vector<Condition> all;
  for (std::size_t i = 0; all.size() < count_; ++i) {
    if (since_[i] != kNever) all.push_back(static_cast<Condition>(i));
  }
  return all;
}

bool triggers_replacement(Condition c) {
  switch (c) {
    case Condition::PodFailing:
    case Condition::PodPending:
    case Condition::MissingPod:
    case Condition::MissingPvc:
    case Condition::MissingService:
    case Condition::MissingProcesses:
    case Condition::SidecarUnreachable:
    case Condition::ProcessIsMarkedAsExcluded:
    case Condition::ProcessHasIoError:
    case Condition::ProcessHasHighRunLoopBusy:
      return true;
    default:
      return false;
  }
}

Redundancy redundancy_of(std::string_view mode) {
  if (mode.empty() || mode == "double") return {1, 2, 2, 3, false};
  if (mode == "triple") return {2, 3, 3, 3, false};
  if (mode == "three_data_hall") return {2, 3, 3, 4, true};
  return {};
}

bool is_known_redundancy_mode(std::string_view mode) {
  return mode.empty() || mode == "single" || mode == "double" || mode == "triple" ||
         mode == "three_data_hall";
}

int coordinator_count(const Redundancy& redundancy, int usable_regions) {
  if (usable_regions > 1 || redundancy.is_three_data_hall) return 9;
  return redundancy.minimum_domains + redundancy.fault_tolerance;
}

std::string servers_variable(ProcessClass c) {
  std::string variable(name(c));
  for (char& letter : variable) letter = static_cast<char>(std::toupper(letter));
  return variable + "_SERVERS_PER_POD";
}

namespace {

/// host:port with the host in brackets where it has colons.
std::optional<Address> host_and_port(std::string_view text) {
  const auto colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto port = parse_count<int>(text.substr(colon + 1));
  auto host = text.substr(0, colon);
  if (!port || *port > 65535 || host.empty()) return std::nullopt;
  if (host.front() == '[') {
    if (host.size() < 3 || host.back() != ']') return std::nullopt;
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return std::nullopt;
  }
  return Address{std::string(host), *port, false};
}

}  // namespace

bool consists_of(std::string_view text, std::string_view punctuation) {
  return std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || contains(punctuation, c);
  });
}

bool is_address_text(std::string_view text) {
  return !text.empty() && text.front() != '-' && consists_of(text, ".:-_[]()%");
}

std::optional<Address> parse_address(std::string_view text) {
  if (!is_address_text(text)) return std::nullopt;
  constexpr std::string_view kFromHostname = "(fromHostname)";
  if (text != kFromHostname && text.ends_with(kFromHostname))
    text.remove_suffix(kFromHostname.size());
  bool is_tls = false;
  for (std::string_view rest = text; !rest.empty();) {
    if (auto address = host_and_port(rest)) {
      address->is_tls = is_tls;
      return address;
    }
    const auto colon = rest.rfind(':');
    if (colon == std::string_view::npos) break;
    if (rest.substr(colon + 1) == "tls") is_tls = true;
    rest = rest.substr(0, colon);
  }
  if (text.front() == '[' && text.back() == ']') text = text.substr(1, text.size() - 2);
  return Address{std::string(text), 0, false};
}

std::string to_string(const Address& address) {
  if (address.port == 0) return address.host;
  const bool is_v6 = address.host.find(':') != std::string::npos;
  std::string text = is_v6 ? "[" + address.host + "]" : address.host;
  text += ":" + std::to_string(address.port);
  if (address.is_tls) text += ":tls";
  return text;
}

std::optional<ConnectionString> parse_connection_string(std::string_view text) {
  const auto at = text.find('@');
  const auto colon = text.find(':');
  if (at == std::string_view::npos || colon == std::string_view::npos || colon > at)
    return std::nullopt;
  ConnectionString connection{
      std::string(text.substr(0, colon)), std::string(text.substr(colon + 1, at - colon - 1)), {}};
  for (auto rest = text.substr(at + 1); !rest.empty();) {
    const auto comma = rest.find(',');
    const auto address = parse_address(rest.substr(0, comma));
    if (!address) return std::nullopt;
    connection.coordinators.push_back(*address);
    rest = comma == std::string_view::npos ? std::string_view() : rest.substr(comma + 1);
  }
  return connection;
}

std::string to_string(const ConnectionString& connection) {
  return connection.name + ":" + connection.generation + "@" +
         joined(connection.coordinators, ",", [](const Address& one) { return to_string(one); });
}

std::optional<Version> parse_version(std::string_view text) {
  const auto parts = split_version(text);
  if (!parts || parts->has_v || !parts->has_patch) return std::nullopt;
  const int candidate =
      parts->suffix.starts_with("-rc") ? parse_count<int>(parts->suffix.substr(3)).value_or(0) : 0;
  if (candidate == 0 && !parts->suffix.empty()) return std::nullopt;
  return Version{parts->numbers[0], parts->numbers[1], parts->numbers[2], candidate};
}

std::string to_string(const Version& version) {
  return std::to_string(version.major) + "." + std::to_string(version.minor) + "." +
         std::to_string(version.patch) +
         (version.release_candidate > 0 ? "-rc" + std::to_string(version.release_candidate) : "");
}

bool is_protocol_compatible(const Version& a, const Version& b) {
  return a.major == b.major && a.minor == b.minor;
}

bool supports_locality_exclusion(const Version& running) {
  return release_of(running).excludes_by_locality;
}

bool reports_recovery_age(const Version& running) {
  return release_of(running).reports_recovery_age;
}

std::optional<GroupId> parse_group_id(std::string_view text) {
  const auto last = text.rfind('-');
  if (last == std::string_view::npos) return std::nullopt;
  const auto number = parse_count<int>(text.substr(last + 1));
  const auto front = text.substr(0, last);
  if (!number || front.empty() || !consists_of(front, "_-")) return std::nullopt;
  const auto hyphen = front.rfind('-');
  if (hyphen == std::string_view::npos) return GroupId{"", std::string(front), *number};
  return GroupId{std::string(front.substr(0, hyphen)), std::string(front.substr(hyphen + 1)),
                 *number};
}

std::optional<ProcessClass> class_of_id(std::string_view id) {
  const auto parsed = parse_group_id(id);
  return parsed ? parse_process_class(parsed->class_name) : std::nullopt;
}

std::string group_id(std::string_view prefix, ProcessClass c, int number) {
  return fmt::format("{}{}{}-{}", prefix, prefix.empty() ? "" : "-", name(c), number);
}

std::string group_of_process_id(std::string_view process_id) {
  const auto last = process_id.rfind('-');
  if (last == std::string_view::npos) return std::string(process_id);
  const auto front = process_id.substr(0, last);
  const auto number = parse_count<int>(process_id.substr(last + 1));
  if (number && parse_group_id(front)) return std::string(front);
  return std::string(process_id);
}

std::string pod_name(std::string_view cluster, ProcessClass c, int number) {
  std::string text(name(c));
  std::replace(text.begin(), text.end(), '_', '-');
  return std::string(cluster) + "-" + text + "-" + std::to_string(number);
}

}  // namespace ballast::fdb
