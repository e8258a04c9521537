// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/backend/luxi/master.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <strings.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "ballast/core/contains.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/visible.hpp"
#include "ballast/ganeti/backend/luxi/client.hpp"
#include "ballast/ganeti/backend/luxi/reply.hpp"
#include "lenient.hpp"
#include "request.hpp"

namespace ballast::ganeti {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kMasterLongestPause{5000};
/// This is enough for a restart of the master's daemon.
constexpr std::chrono::seconds kReconnectLimit{10};
/// No response that is read here is nested more deeply.
constexpr int kDeepestTree = 16;

ballast::Value tree_of(json::Value value, int depth = 0) {
  if (value.is(json::Kind::String)) return value.text();
  if (value.is(json::Kind::Number)) return json::to_int(value).value_or(0);
  if (value.is(json::Kind::True) || value.is(json::Kind::False)) return value.is(json::Kind::True);
  if (value.is(json::Kind::Null) || depth == kDeepestTree) return {};
  ValueList list;
  ValueMap map;
  json::Value next = value.first();
  for (std::uint32_t left = value.size(); left > 0; --left, next = next.after()) {
    if (value.is(json::Kind::Array)) {
      list.push_back(tree_of(next, depth + 1));
    } else {
      map.emplace_back(next.text(), tree_of(next.after(), depth + 1));
      next = next.after();
    }
  }
  if (value.is(json::Kind::Array)) return list;
  return map;
}

std::optional<std::int64_t> job_id(const ballast::Value& value) {
  if (const auto* number = value.get<std::int64_t>()) return *number;
  return parse_count<std::int64_t>(lenient::as<std::string>(value));
}

bool is_final_status(std::string_view status) {
  return status != "queued" && status != "waiting" && status != "canceling" && status != "running";
}

/// `summary` is like "INSTANCE_MIGRATE(db)".
QueuedJob::Operation operation_of(const std::string& summary) {
  const std::size_t open = summary.find('(');
  if (open == std::string::npos || !summary.ends_with(')')) return {summary, ""};
  return {summary.substr(0, open), summary.substr(open + 1, summary.size() - open - 2)};
}

}  // namespace

void Backoff::pause() {
  const char* interval = std::getenv("BALLAST_INTERVAL");  // NOLINT(concurrency-mt-unsafe)
  const auto seconds = parse_count<std::int32_t>(interval == nullptr ? "" : interval);
  const milliseconds length =
      seconds ? std::min<milliseconds>(next_, std::chrono::seconds(*seconds)) : next_;
  if (length.count() == 0) skipped_ += next_;
  ::poll(nullptr, 0, static_cast<int>(length.count()));
  next_ = std::min(next_ * 2, kMasterLongestPause);
}

milliseconds Backoff::elapsed() const {
  return std::chrono::floor<milliseconds>(std::chrono::steady_clock::now() - start_) + skipped_;
}

bool QueuedJob::Operation::is_on(std::string_view full_name) const {
  const std::size_t length = subject.size();
  return length > 0 && length <= full_name.size() &&
         ::strncasecmp(subject.data(), full_name.data(), length) == 0 &&
         (length == full_name.size() || full_name[length] == '.');
}

bool QueuedJob::Operation::changes_layout() const {
  static constexpr auto kNames = std::to_array<std::string_view>(
      {"INSTANCE_MIGRATE", "INSTANCE_FAILOVER", "INSTANCE_MOVE", "INSTANCE_REPLACE_DISKS",
       "INSTANCE_RECREATE_DISKS", "INSTANCE_GROW_DISK", "INSTANCE_SET_PARAMS", "INSTANCE_REMOVE",
       "INSTANCE_CHANGE_GROUP", "NODE_SET_PARAMS", "NODE_MIGRATE", "NODE_EVACUATE", "NODE_ADD",
       "NODE_REMOVE"});
  return contains(kNames, name);
}

bool QueuedJob::has_ended() const { return is_final_status(status); }

// A failed opcode's result is ["OpExecError", ["message", ...]], or only a message if the job's
// process died. Later opcodes repeat the failure.
std::string JobOutcome::message() const {
  for (const ballast::Value& result : results) {
    const ballast::Value& text =
        result.is_string() ? result : lenient::element(lenient::element(result, 1), 0);
    const bool is_failure = result.is_string() || lenient::element(result, 0).is_string();
    if (is_failure && text.is_string()) return visible(*text.get<std::string>());
  }
  return "";
}

Result<ballast::Value> LuxiMaster::ask(std::string_view method, std::string_view arguments) const {
  for (Backoff backoff;; backoff.pause()) {
    auto client = LuxiClient::connect(socket_, timeout_, most_bytes_);
    Result<std::string> response =
        client ? client->call(request_text(method, arguments)) : fail(client.error());
    if (!response && backoff.elapsed() < kReconnectLimit) continue;
    if (!response) return fail(response.error());
    const auto reply = parse_luxi_reply(std::move(*response));
    if (!reply) return fail(reply.error());
    return tree_of(reply->result);
  }
}

Result<std::vector<ValueList>> LuxiMaster::rows(std::string_view what,
                                                const std::vector<std::string_view>& fields) const {
  const auto result =
      ask("Query", fmt::format(R"("{}",["{}"],null)", what, fmt::join(fields, "\",\"")));
  if (!result) return fail(result.error());
  const ballast::Value& data = lenient::member(*result, "data");
  if (!data.is_list()) return fail(fmt::format("the master returned no {} list", what));
  std::vector<ValueList> table;
  for (const ballast::Value& cells : lenient::elements(data)) {
    ValueList& row = table.emplace_back();
    for (std::size_t i = 0; i < fields.size(); ++i)
      row.push_back(lenient::element(lenient::element(cells, i), 1));
  }
  return table;
}

Result<Layout> LuxiMaster::layout() const {
  using lenient::as;
  const auto nodes = rows("node", {"name", "offline", "drained"});
  if (!nodes) return fail(nodes.error());
  const auto instances = rows("instance", {"name", "pnode", "snodes", "be/memory", "disk_usage",
                                           "admin_state", "disks_active"});
  if (!instances) return fail(instances.error());
  Layout found;
  for (const ValueList& row : *nodes)
    found.nodes[as<std::string>(row[0])] = {as<bool>(row[1]), as<bool>(row[2])};
  for (const ValueList& row : *instances) {
    // A failed activation clears disks_active even while the instance is running.
    found.instances[as<std::string>(row[0])] = {
        as<std::string>(row[1]), as<std::string>(lenient::element(row[2], 0)),
        as<std::int64_t>(row[3]), as<std::int64_t>(row[4]),
        as<std::string>(row[5]) == "up" || as<bool>(row[6])};
  }
  return found;
}

Result<std::vector<std::string>> LuxiMaster::silent_nodes() const {
  const auto nodes = rows("node", {"name", "offline", "vm_capable", "mtotal"});
  if (!nodes) return fail(nodes.error());
  std::vector<std::string> names;
  for (const ValueList& row : *nodes) {
    if (!lenient::as<bool>(row[1]) && lenient::as<bool>(row[2]) && row[3].is_null())
      names.push_back(lenient::as<std::string>(row[0]));
  }
  return names;
}

Result<std::vector<QueuedJob>> LuxiMaster::queue() const {
  const auto table = rows("job", {"id", "status", "summary"});
  if (!table) return fail(table.error());
  std::vector<QueuedJob> jobs;
  for (const ValueList& row : *table) {
    QueuedJob job{job_id(row[0]).value_or(0), lenient::as<std::string>(row[1]), {}};
    for (const ballast::Value& summary : lenient::elements(row[2]))
      job.operations.push_back(operation_of(lenient::as<std::string>(summary)));
    jobs.push_back(std::move(job));
  }
  std::ranges::sort(jobs, {}, &QueuedJob::id);
  return jobs;
}

Result<ValueList> LuxiMaster::job_field(const std::vector<std::int64_t>& ids,
                                        std::string_view field) const {
  const auto table = ask("QueryJobs", fmt::format(R"([{}],["{}"])", fmt::join(ids, ","), field));
  if (!table) return fail(table.error());
  ValueList values;
  for (const ballast::Value& row : lenient::elements(*table)) {
    if (!lenient::element(row, 0).is_null()) values.push_back(lenient::element(row, 0));
  }
  if (values.size() != ids.size()) return fail("the master does not know all of them");
  return values;
}

Result<std::vector<std::int64_t>> LuxiMaster::submit(const std::vector<std::string>& jobs) const {
  auto client = LuxiClient::connect(socket_, timeout_, most_bytes_);
  if (!client) return fail(client.error());
  auto response =
      client->call(request_text("SubmitManyJobs", fmt::format("[{}]", fmt::join(jobs, ","))));
  if (!response) {
    return fail(response.error().message +
                ". The master may have accepted the jobs, and they may be running; see gnt-job "
                "list");
  }
  const auto reply = parse_luxi_reply(std::move(*response));
  if (!reply) return fail(reply.error());
  const ballast::Value table = tree_of(reply->result);
  std::vector<std::int64_t> ids;
  std::string rejection = "the master did not return an ID for every job";
  for (const ballast::Value& row : lenient::elements(table)) {
    const ballast::Value& detail = lenient::element(row, 1);
    if (!lenient::as<bool>(lenient::element(row, 0))) {
      if (detail.is_string()) rejection = visible(*detail.get<std::string>());
    } else if (const auto id = job_id(detail)) {
      ids.push_back(*id);
    }
  }
  if (ids.size() == jobs.size()) return ids;
  if (ids.empty()) return fail(rejection);
  return fail(fmt::format("{}. These jobs were accepted and may be running: {}", rejection,
                          fmt::join(ids, ", ")));
}

Result<std::vector<JobOutcome>> LuxiMaster::wait(const std::vector<std::int64_t>& ids,
                                                 std::optional<std::chrono::seconds> limit) const {
  std::vector<JobOutcome> outcomes(ids.size());
  for (Backoff backoff;; backoff.pause()) {
    const auto statuses = job_field(ids, "status");
    if (!statuses) return fail(statuses.error());
    for (std::size_t i = 0; i < ids.size(); ++i)
      outcomes[i].status = visible(lenient::as<std::string>((*statuses)[i]));
    if (std::ranges::all_of(outcomes, is_final_status, &JobOutcome::status)) break;
    if (limit && backoff.elapsed() > *limit)
      return fail(
          fmt::format("job {} did not finish within {} s", fmt::join(ids, ", "), limit->count()));
  }
  const auto results = job_field(ids, "opresult");
  if (!results) return fail(results.error());
  for (std::size_t i = 0; i < ids.size(); ++i)
    outcomes[i].results = lenient::elements((*results)[i]);
  return outcomes;
}

Result<JobOutcome> LuxiMaster::run_query(std::string_view opcode,
                                         std::optional<std::chrono::seconds> limit) const {
  const auto submitted = ask("SubmitJob", fmt::format("[{}]", opcode));
  if (!submitted) return fail(submitted.error());
  const auto id = job_id(*submitted);
  if (!id) return fail("the master returned no job ID for a query job");
  auto outcomes = wait({*id}, limit);
  if (!outcomes) return fail(outcomes.error());
  return std::move(outcomes->front());
}

}  // namespace ballast::ganeti
