// SPDX-License-Identifier: BSD-2-Clause
#include "upgrade.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "../pass/client_names.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/words.hpp"

namespace ballast::fdb {
namespace {

/// The connected clients that have no library with the protocol of a version. The operator assumes
/// that a newer library implies the older ones, but a library speaks only its own protocol.
///
/// The status counts all clients of each library and lists only a sample of them. A client can have
/// several libraries of one protocol, so the counts give a range.
class ClientCensus {
 public:
  ClientCensus(const World& world, const Version& target) {
    const Clients& clients = world.db.connected;
    std::int64_t all = clients.count;
    std::int64_t having_at_most = 0;
    std::int64_t having_at_least = 0;
    std::int64_t with_older = 0;  // whose newest library is older than the target
    std::set<Client> having;
    std::set<Client> listed_clients;
    bool lists_all_having = true;
    for (const ClientLibrary& library : clients.libraries) {
      all = std::max(all, library.count);
      listed_clients.insert(library.sample.begin(), library.sample.end());
      if (is_protocol_compatible(library.version, target)) {
        having.insert(library.sample.begin(), library.sample.end());
        having_at_most += library.count;
        having_at_least = std::max({having_at_least, library.count, library.newest_count});
        lists_all_having = lists_all_having && std::ssize(library.sample) >= library.count;
      } else if (library.version < target) {
        with_older += library.newest_count;
        named_.insert(library.newest_sample.begin(), library.newest_sample.end());
      }
    }
    having_at_least = std::max<std::int64_t>(having_at_least, std::ssize(having));
    if (lists_all_having) {
      having_at_most = having_at_least;
      named_.merge(listed_clients);
    }
    std::erase_if(named_, [&](const Client& client) { return having.contains(client); });
    at_least_ = std::max<std::int64_t>({all - having_at_most, with_older, std::ssize(named_)});
    at_most_ = std::max(at_least_, all - having_at_least);
    // These get their new library with the pods, the operator's image or the FoundationDBBackup.
    const auto others = static_cast<std::int64_t>(std::erase_if(named_, [&](const Client& client) {
      return !pod_of_client(world, client).empty() || is_backup_agent(world, client) ||
             contains(Automation{}.ignored_log_groups, client.second);
    }));
    at_least_ -= others;
    at_most_ -= others;
  }

  [[nodiscard]] std::int64_t at_least() const { return at_least_; }
  [[nodiscard]] std::int64_t at_most() const { return at_most_; }
  [[nodiscard]] const std::set<Client>& named() const { return named_; }

 private:
  std::set<Client> named_;
  std::int64_t at_least_ = 0;
  std::int64_t at_most_ = 0;
};

void warn_of_client_libraries(WarningList& list, const std::vector<int>& restarts) {
  const World& start = list.start();
  const Version& target = list.desired.version;
  const std::string protocol = fmt::format("{}.{}", target.major, target.minor);
  const ClientCensus census(start, target);
  if (census.at_most() == 0) return;
  if (census.at_least() == 0) {
    return list.warn(
        "clients-sampled",
        fmt::format("Up to {} may have no library for {}: the clients use several patch releases "
                    "of it, and the status lists only a sample of each.",
                    counted(census.at_most(), "connected client"), protocol),
        restarts);
  }
  const bool is_check_skipped =
      list.desired.ignore_upgradability ||
      std::ranges::any_of(census.named(), [&](const Client& one) {
        return contains(list.desired.automation.ignored_log_groups, one.second);
      });
  const auto names =
      mapped(census.named(), [&](const Client& one) { return client_text(start, one); });
  list.warn(
      "clients-cut-off",
      fmt::format(
          "{}{} {} no library for {} and will lose access{}{}. {} Add the library to them first.",
          census.at_least() < census.at_most() ? "At least " : "",
          counted(census.at_least(), "connected client"), census.at_least() == 1 ? "has" : "have",
          protocol,
          names.empty()                           ? ""
          : std::ssize(names) < census.at_least() ? ", including "
                                                  : ": ",
          listed(names),
          is_check_skipped ? "The spec tells the operator not to wait for them."
                           : "The operator's own check misses them."),
      restarts);
}

/// An agent is linked with one version, and the operator does not wait for it: it connects as an
/// internal client, which the status omits from its list of clients.
void warn_of_backup_agents(WarningList& list, const std::vector<int>& restarts) {
  const auto agents = filtered(list.snapshot.database.backups.agents, [&](const BackupAgent& one) {
    return !is_protocol_compatible(one.version, list.desired.version);
  });
  if (agents.empty()) return;
  list.warn("backup-agents",
            fmt::format("{} cannot connect after the restart, so backups stop. Right after it, set "
                        "spec.version of the FoundationDBBackup to {}.",
                        counted(agents.size(), "backup agent"), to_string(list.desired.version)),
            restarts);
}

/// Before 7.3, a storage server keeps each tenant on disk under its name. From 7.3 on, it reads
/// that key as an ID of 8 bytes when it starts, and asserts the length.
void warn_of_tenants(WarningList& list, const std::vector<int>& restarts) {
  constexpr Version kTenantsById{7, 3, 0};
  const std::string& mode = list.snapshot.database.tenant_mode;
  if (mode.empty() || mode == "disabled" || list.snapshot.status.running_version >= kTenantsById ||
      list.desired.version < kTenantsById)
    return;
  list.warn("tenants-unreadable",
            fmt::format("tenant_mode is {}. If any tenant exists, the storage servers of {} crash "
                        "when they start. Copy the data out of the tenants, delete them, and run "
                        "configure tenant_mode=disabled before the upgrade.",
                        mode, to_string(list.desired.version)),
            restarts);
}

}  // namespace

void warn_of_upgrade(WarningList& list) {
  const auto restarts = list.steps_of(Action::KillProcesses);
  const Version& running = list.snapshot.status.running_version;
  if (restarts.empty() || !running.is_known() ||
      is_protocol_compatible(running, list.desired.version))
    return;
  if (!list.snapshot.database.is_given) {
    return list.warn("clients-unchecked",
                     fmt::format("Clients without a library for {} lose access. Give --status to "
                                 "check the connected clients.",
                                 to_string(list.desired.version)),
                     restarts);
  }
  warn_of_client_libraries(list, restarts);
  warn_of_backup_agents(list, restarts);
  warn_of_tenants(list, restarts);
}

}  // namespace ballast::fdb
