// SPDX-License-Identifier: BSD-2-Clause
// pd-ctl and fdbcli report most errors with exit status 0, so a response counts only if it has the
// expected content.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>

#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/objects.hpp"
#include "kubectl/read/readers.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/live.hpp"

namespace ballast::kubectl {
namespace {

constexpr const char* kNoStatus = "A-NO-DATABASE-STATUS";

struct Query {
  std::string_view file;
  std::string_view words;
  /// The response is a mapping with this key (or with either of "a|b"), or a list of such mappings.
  /// Empty for any of PD's scheduling state.
  std::string_view key;
  const char* code;
  std::string_view assumed;  ///< if only this query fails
};

constexpr Query kFdbQuery{"status.json", "status json", "client|cluster", kNoStatus, ""};
constexpr std::array<Query, 5> kPdQueries{
    {{"pd-store.json", "store", "stores", kNoStatus,
      "the stores are as the operator last reported, and have enough free space"},
     {"pd-member.json", "member", "members", kNoStatus,
      "the PD leader is the one that the operator last reported"},
     {"pd-health.json", "health", "health", kNoStatus,
      "the PD members are as healthy as the operator last reported"},
     {"pd-config.json", "config show", "replication", kNoStatus,
      "PD's replication settings match the spec"},
     {"pd-rules.json", "config placement-rules show", "group_id", "A-NO-PLACEMENT-RULES",
      "no placement rule stands in the way of the change"}}};

/// If such a query fails, the planner itself says what it assumes, and only where that matters.
struct SchedulingQuery {
  std::string_view file;
  std::string_view words;
  const char* needed_file;       ///< the query is made only if this response was read
  std::string_view needed_text;  ///< and if it contains this
};

constexpr std::array<SchedulingQuery, 4> kSchedulingQueries{
    {{"pd-limits.json", "store limit", "pd-store.json", ""},
     {"pd-schedulers.json", "scheduler show", "pd-store.json", ""},
     {"pd-evictions.json", "scheduler config evict-leader-scheduler", "pd-schedulers.json",
      "evict-leader"},
     {"pd-rule-groups.json", "config placement-rules rule-group show", "pd-rules.json", ""}}};

bool describes_scheduling(const doc::Tree& document) {
  tidb::PdScheduling scheduling;
  tidb::Diagnostics errors;
  return tidb::read_scheduling(document, scheduling, errors) && errors.empty();
}

std::optional<Response> find_response(std::string_view output, std::string_view key) {
  auto response = json_response(output);
  if (!response) return std::nullopt;
  const doc::Tree& document = response->document;
  const doc::Tree& first =
      document.is_list() && !document.items().empty() ? document.items().front() : document;
  const auto is_absent = [&](std::string_view one) {
    return doc::value_at(first, {one}).is_null();
  };
  if (key.empty() ? !describes_scheduling(document)
                  : std::ranges::all_of(split(key, '|'), is_absent))
    return std::nullopt;
  return response;
}

bool is_available(const doc::Tree& fdb_status) {
  return text_at(fdb_status, {"client", "database_status", "available"}) != "false";
}

bool has_connected(const doc::Tree& fdb_status) {
  return is_available(fdb_status) ||
         doc::is_true(fdb_status.at({"client", "coordinators", "quorum_reachable"}));
}

/// The messages with which a status says that parts of it are missing.
std::set<std::string> gaps_in(const doc::Tree& fdb_status) {
  std::set<std::string> names;
  for (const char* section : {"client", "cluster"}) {
    for (const doc::Tree& message : doc::items_of(fdb_status.at({section, "messages"}))) {
      const std::string name = text_at(message, {"name"});
      if (name.starts_with("status_incomplete") || name.starts_with("unreadable_") ||
          name.ends_with("_servers_error") || name.ends_with("_proxies_error") ||
          name == "server_overloaded" || name == "unreachable_cluster_controller")
        names.insert(visible(name));
    }
  }
  return names;
}

std::string_view pd_ctl_program(const Capture& capture) {
  const bool uses_tls = std::ranges::any_of(capture.current, [](const doc::Tree& object) {
    return doc::is_true(object.at({"spec", "tlsCluster", "enabled"}));
  });
  return uses_tls ? "pd-ctl-tls" : "pd-ctl";
}

class StatusReader {
 public:
  StatusReader(Client& client, Capture& capture) : client_(client), capture_(capture) {
    // One pod may be cut off from the database, so a second one gets a try.
    for (const ReadyPod& pod : capture.ready_pods) {
      if (pods_.size() < 2) pods_.push_back(pod.name);
    }
  }

  void read_fdb() {
    const auto rank = [](const Response& one) {
      return std::pair(is_available(one.document), gaps_in(one.document).empty());
    };
    std::optional<Response> best;
    for (const Fdbcli& fdbcli : choose_fdbcli(capture_.current.front(), capture_.ready_pods)) {
      auto response = ask(fdbcli.pod, fdbcli.program, kFdbQuery);
      if (response && !fdbcli.proves_outage && !has_connected(response->document)) {
        failure_ = fmt::format(
            "fdbcli in {} did not reach the coordinators, but its version may differ from theirs",
            fdbcli.pod);
        continue;
      }
      if (response && (!best || rank(*response) > rank(*best))) best = std::move(response);
      if (best && rank(*best) == std::pair(true, true)) break;
    }
    if (!best) {
      assume_no_status(capture_, failure_);
      return report_failed_query();
    }
    if (const auto gaps = gaps_in(best->document); !gaps.empty()) {
      capture_.assume("A-PARTIAL-DATABASE-STATUS",
                      fmt::format("the missing parts of the database status hide no problem "
                                  "(fdbcli status json reports {})",
                                  fmt::join(gaps, ", ")));
    }
    add_response(std::string(kFdbQuery.file), &operators::SavedInput::status, std::move(*best));
  }

  void read_pd() {
    std::map<std::string, Response> files;
    std::vector<CodedText> unchecked;
    std::string first_failure;
    for (const Query& query : kPdQueries) {
      if (query.key == "group_id" && are_rules_off_) continue;
      if (auto response = ask_any_pod(query)) {
        are_rules_off_ =
            text_at(response->document, {"replication", "enable-placement-rules"}) == "false";
        files[std::string(query.file)] = std::move(*response);
      } else if (!are_rules_off_) {
        unchecked.push_back(
            {query.code, fmt::format("{} (not checked: {})", query.assumed, failure_)});
        if (first_failure.empty()) first_failure = failure_;
      }
    }
    if (!unchecked.empty()) report_failed_query();
    if (files.empty()) return assume_no_status(capture_, first_failure);
    for (const SchedulingQuery& query : kSchedulingQueries) {
      const auto needed = files.find(query.needed_file);
      if (needed == files.end() || !needed->second.text.contains(query.needed_text)) continue;
      if (auto response = ask_any_pod({query.file, query.words, "", "", ""})) {
        files[std::string(query.file)] = std::move(*response);
      } else if (query.words.starts_with("scheduler") && first_failure.empty()) {
        // Only the schedulers tell a roll's own evictions from those of somebody else.
        first_failure = failure_;
      }
    }
    capture_.status_failure = first_failure;
    // The planner would take the members that PD merely lists for healthy ones.
    if (!files.contains("pd-health.json")) files.erase("pd-member.json");
    for (auto& [name, response] : files)
      add_response(name, &operators::SavedInput::pd, std::move(response));
    for (const CodedText& one : unchecked) capture_.assume(one.code, one.text);
  }

  void add_response(const std::string& file, operators::FileList role, Response response) {
    capture_.add_input(file, {role, std::move(response.document), std::move(response.text)});
  }

  static void assume_no_status(Capture& capture, std::string_view reason) {
    capture.status_failure = reason;
    capture.assume(
        kNoStatus,
        fmt::format("the database is as healthy as the operator last reported ({})", reason));
  }

 private:
  /// Unlike a missing permission, a failure may be a sign of trouble, so every plan must show it.
  void report_failed_query() {
    if (!pods_.empty() && !is_denied_)
      capture_.assume("A-QUERY-FAILED", "the failed queries would have shown no problem");
  }

  std::optional<Response> ask_any_pod(const Query& query) {
    for (const std::string& pod : pods_) {
      if (auto response = ask(pod, pd_ctl_program(capture_), query); response || are_rules_off_)
        return response;
    }
    return std::nullopt;
  }

  /// Sets failure_ if there is no response.
  std::optional<Response> ask(const std::string& pod, std::string_view program,
                              const Query& query) {
    if (is_denied_ || unreachable_.contains(pod)) return std::nullopt;
    const bool is_fdb = capture_.kind->owner == Operator::Fdb;
    const DatabaseQuery command = database_query(program, query.words);
    const auto printed = client_.exec(pod, command.container, command.words);
    if (printed) {
      if (auto response = find_response(printed->output, query.key)) return response;
    }
    const Failure failure =
        printed ? Failure{Failure::Kind::Other, printed->summary} : printed.error();
    failure_ = fmt::format("{} {} failed in {}: {}", is_fdb ? "fdbcli" : "pd-ctl", query.words, pod,
                           failure.message);
    if (failure.kind == Failure::Kind::TimedOut) unreachable_.insert(pod);
    if (failure.kind == Failure::Kind::Denied) {
      failure_ = "exec was denied";
      is_denied_ = true;
    }
    are_rules_off_ = query.key == "group_id" && failure.message.contains(kube::kRulesAreOff);
    return std::nullopt;
  }

  Client& client_;
  Capture& capture_;
  Words pods_;
  std::set<std::string> unreachable_;
  std::string failure_ = "no ready pod was found";
  bool are_rules_off_ = false;
  bool is_denied_ = false;
};

}  // namespace

DatabaseQuery database_query(std::string_view program, std::string_view query) {
  if (program.ends_with("fdbcli"))
    return {"foundationdb", {std::string(program), "--timeout=40", "--exec", std::string(query)}};
  DatabaseQuery command{"pd", tidb::pd_ctl_in_pod(program == "pd-ctl-tls")};
  for (const std::string_view word : split(query, ' ')) command.words.emplace_back(word);
  return command;
}

/// Warnings can come before the JSON. PD's errors, such as `[500] "..."`, are two JSON values.
std::optional<Response> json_response(std::string_view output) {
  for (const std::string_view line : split(output, '\n')) {
    if (!line.starts_with('{') && !line.starts_with('[')) continue;
    const auto rest = output.substr(static_cast<std::size_t>(line.data() - output.data()));
    auto documents = doc::parse_json(rest, "");
    if (documents && documents->size() == 1)
      return Response{std::string(rest), std::move(documents->front())};
  }
  return std::nullopt;
}

void read_database_status(const Options& options, Client& client, Capture& capture) {
  if (capture.current.empty()) return;
  client.set_namespace(capture.index.name_space);
  if (options.no_exec) {
    StatusReader::assume_no_status(capture, "--no-exec was given");
  } else if (capture.kind->owner == Operator::Fdb) {
    StatusReader(client, capture).read_fdb();
  } else {
    StatusReader(client, capture).read_pd();
  }
}

}  // namespace ballast::kubectl
