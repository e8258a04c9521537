// SPDX-License-Identifier: BSD-2-Clause
// What an unfinished recovery waits for. The states are those of RecoveryState.h in FoundationDB.
#include <fmt/format.h>

#include <array>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "fdb/backend/readers.hpp"

namespace ballast::fdb {
namespace {

std::string absent_logs(const MapReader& section) {
  std::vector<std::string> logs;
  for (const MapReader& generation : section.children("logs")) {
    for (const MapReader& log : generation.children("log_interfaces")) {
      if (!log.flag("healthy", true))
        append_once(logs, log.string(log.has("address") ? "address" : "id"));
    }
  }
  const std::string ids = section.child("recovery_state").string("missing_logs");
  const std::string names = logs.empty() ? ids : listed(logs, 5);
  return names.empty() ? "" : " (missing: " + names + ")";
}

std::string zones_for_logs(const MapReader& section) {
  std::set<std::string> zones;
  for (const auto& [id, value] : section.value("processes").entries()) {
    const MapReader process = MapReader::lenient(&value);
    if (!process.flag("excluded") && process.string("class_type") != "stateless")
      zones.insert(process.child("locality").string("zoneid"));
  }
  zones.erase("");

  std::vector<std::string> facts;
  if (const auto logs = section.child("recovery_state").value("required_logs").as_int())
    facts.push_back("it needs " + counted(*logs, "log") + " in different zones");
  if (!zones.empty())
    facts.push_back(fmt::format("processes for logs run in {}: {}", counted(zones.size(), "zone"),
                                listed(std::vector(zones.begin(), zones.end()), 5)));
  return facts.empty() ? "" : " (" + joined(facts, "; ") + ")";
}

struct RecoveryState {
  std::string_view name;
  std::string_view need;
  std::string (*details)(const MapReader& section) = nullptr;
};

constexpr auto kRecoveryStates = std::to_array<RecoveryState>({
    {"reading_coordinated_state", "a majority of the coordinators"},
    // A database that has lost its logs stays in this state, although it has its coordinators.
    {"locking_coordinated_state", "the coordinators and the previous logs", absent_logs},
    {"writing_coordinated_state", "a majority of the coordinators"},
    {"locking_old_transaction_servers", "the previous logs", absent_logs},
    {"reading_transaction_system_state", "the previous logs", absent_logs},
    {"configuration_never_created", "configure new in fdbcli"},
    {"configuration_missing", "a valid configuration"},
    {"configuration_invalid", "a valid configuration"},
    {"recruiting_transaction_servers", "enough processes", zones_for_logs},
    {"initializing_transaction_servers", "the new logs and proxies to start"},
    {"recovery_transaction", "the first commit on the new logs"},
    {"accepting_commits", "the logs of all regions"},
    {"all_logs_recruited", "every storage server to fetch its writes from the previous logs"},
});

}  // namespace

std::string read_recovery_need(const MapReader& section) {
  const RecoveryState* state = find_by(
      kRecoveryStates, section.child("recovery_state").string("name"), &RecoveryState::name);
  if (state == nullptr) return "";
  return std::string(state->need) + (state->details == nullptr ? "" : state->details(section));
}

}  // namespace ballast::fdb
