// SPDX-License-Identifier: BSD-2-Clause
// The job queue and the DRBD mirrors of a master.
#include "ganeti/backend/master.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <strings.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "ballast/value.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/backend/luxi_client.hpp"

namespace ballast::ganeti::lenient {

// Accessors for responses of the master. A part that is missing or has another type is empty.

inline const ballast::Value kNull;
inline const ValueList kNoElements;

inline const ValueList& elements(const ballast::Value& list) {
  return list.is_list() ? *list.get<ValueList>() : kNoElements;
}

inline const ballast::Value& element(const ballast::Value& list, std::size_t index) {
  return index < elements(list).size() ? elements(list)[index] : kNull;
}

inline const ballast::Value& member(const ballast::Value& map, std::string_view key) {
  const ballast::Value* found = map.find(key);
  return found == nullptr ? kNull : *found;
}

template <class T>
T as(const ballast::Value& value) {
  const T* found = value.get<T>();
  return found == nullptr ? T{} : *found;
}

}  // namespace ballast::ganeti::lenient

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
    // Instead of a message, a HooksAbort has [node, script, output] for each hook that has failed.
    if (lenient::element(result, 0) != ballast::Value("HooksAbort")) continue;
    return visible(joined(lenient::elements(text), "; ", [](const ballast::Value& hook) {
      const auto output = lenient::as<std::string>(lenient::element(hook, 2));
      return fmt::format("the hook {} rejected it{}{}",
                         lenient::as<std::string>(lenient::element(hook, 1)),
                         output.empty() ? "" : ": ", output);
    }));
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
    const auto reply = parse_luxi_reply(*response);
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
  const auto reply = parse_luxi_reply(*response);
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

Result<JobOutcome> LuxiMaster::run_query(std::string_view members,
                                         std::optional<std::chrono::seconds> limit) const {
  const auto submitted = ask("SubmitJob", fmt::format("[{{{},{}}}]", members, annotations_));
  if (!submitted) return fail(submitted.error());
  const auto id = job_id(*submitted);
  if (!id) return fail("the master returned no job ID for a query job");
  auto outcomes = wait({*id}, limit);
  if (outcomes) return std::move(outcomes->front());
  // Nobody waits for the result any more, so the job should not stay in a stalled queue.
  std::ignore = ask("CancelJob", fmt::format("{},false", *id));
  return fail(outcomes.error());
}

namespace {

using FaultKind = MirrorFault::Kind;

/// A query job locks its instances and their nodes, so it must be short.
constexpr std::size_t kInstancesPerQuery = 20;
constexpr std::string_view kReplaceDisks = "INSTANCE_REPLACE_DISKS";
constexpr std::string_view kActivateDisks = "INSTANCE_ACTIVATE_DISKS";

/// The order is by severity: the worst disk decides.
enum class DiskSync { Inactive, InSync, Syncing, Degraded };

/// A status is [path, major, minor, sync percent, estimated time, is degraded, local disk status],
/// or null if the node has no such device (LUInstanceQueryData).
DiskSync sync_of_disk(const ballast::Value& disk) {
  const ballast::Value& primary = lenient::member(disk, "pstatus");
  const ballast::Value& secondary = lenient::member(disk, "sstatus");
  if (primary.is_null() && secondary.is_null()) return DiskSync::Inactive;
  if (!lenient::element(primary, 3).is_null() || !lenient::element(secondary, 3).is_null())
    return DiskSync::Syncing;
  const ballast::Value no(false);
  const bool is_whole = lenient::element(primary, 5) == no && lenient::element(secondary, 5) == no;
  return is_whole ? DiskSync::InSync : DiskSync::Degraded;
}

class MirrorReader {
 public:
  MirrorReader(const LuxiMaster& master, std::vector<QueuedJob> queue, Layout layout)
      : master_(master), queue_(std::move(queue)), layout_(std::move(layout)) {}

  Result<std::vector<MirrorFault>> read(const std::vector<std::string>& names,
                                        std::optional<std::chrono::seconds> limit) {
    std::vector<std::string> active;
    for (const std::string& name : names) {
      const Layout::Guest guest = lookup(layout_.instances, name);
      if (guest.secondary.empty() || is_busy(name)) continue;
      if (!guest.may_use_disks && has_failed_copy(name)) continue;
      if (!has_offline_node(name) && guest.may_use_disks) active.push_back(name);
    }
    for (std::size_t first = 0; first < active.size(); first += kInstancesPerQuery) {
      const std::size_t count = std::min(kInstancesPerQuery, active.size() - first);
      if (const Status asked = query(std::span(active).subspan(first, count), limit); !asked)
        return fail(asked.error());
    }
    return std::move(faults_);
  }

 private:
  // Each of the predicates records the fault that it finds.

  bool is_busy(const std::string& name) {
    const QueuedJob* busy = find_where(queue_, [&](const QueuedJob& job) {
      return !job.has_ended() && std::ranges::any_of(job.operations, [&](const auto& operation) {
        return operation.changes_layout() && operation.is_on(name);
      });
    });
    if (busy == nullptr) return false;
    faults_.push_back({name, FaultKind::Syncing,
                       fmt::format("job {} is still changing {}", busy->id, name),
                       fmt::format("To follow it, run: gnt-job watch {}", busy->id)});
    return true;
  }

  bool has_offline_node(const std::string& name) {
    const Layout::Guest& guest = layout_.instances.at(name);
    const bool is_primary = lookup(layout_.nodes, guest.primary).is_offline;
    if (!is_primary && !lookup(layout_.nodes, guest.secondary).is_offline) return false;
    faults_.push_back(
        {name, FaultKind::NodeOffline,
         fmt::format("{} has no mirror, because its {} node {} is offline", name,
                     is_primary ? "primary" : "secondary",
                     is_primary ? guest.primary : guest.secondary),
         is_primary ? "Bring the node back, or run: gnt-instance failover " + shell_operand(name)
                    : "Bring the node back, or replace it with hbal --recover."});
    return true;
  }

  /// The newest opcode that copied the disks, or that waited for their resync, decides.
  bool has_failed_copy(const std::string& name) {
    const auto is_copy = [&](const QueuedJob::Operation& operation) {
      return operation.name == kReplaceDisks && operation.is_on(name);
    };
    const auto oldest = std::ranges::find_if(queue_, [&](const QueuedJob& job) {
      return job.status != "success" && std::ranges::any_of(job.operations, is_copy);
    });
    std::int64_t failed = 0;
    for (auto job = oldest; job != queue_.end(); ++job) {
      for (std::size_t i = 0; i < job->operations.size(); ++i) {
        const QueuedJob::Operation& operation = job->operations[i];
        if (is_copy(operation)) {
          failed = after_copy(*job, i, failed);
        } else if (operation.name == kActivateDisks && operation.is_on(name) &&
                   job->status == "success" &&
                   lenient::as<bool>(lenient::member(detail(*job, "ops", i), "wait_for_sync"))) {
          failed = 0;
        }
      }
    }
    if (failed == 0) return false;
    add_degraded(name, fmt::format("job {} failed to copy the disks of {}, and they are not active",
                                   failed, name));
    return true;
  }

  /// The ID of the job whose copy is incomplete after opcode `index` of `job`, or 0.
  [[nodiscard]] std::int64_t after_copy(const QueuedJob& job, std::size_t index,
                                        std::int64_t before) const {
    if (job.status == "success" || detail(job, "opstatus", index) == ballast::Value("success"))
      return 0;
    // A killed job marks all its opcodes as failed, but has no exception as their result.
    const auto exception = [&](std::size_t i) {
      return lenient::as<std::string>(lenient::element(detail(job, "opresult", i), 0));
    };
    const bool has_not_started = job.status == "canceled" || exception(index) == "OpPrereqError" ||
                                 (index > 0 && !exception(index - 1).empty());
    return has_not_started ? before : job.id;
  }

  /// The part of a job's field that belongs to one opcode; null if it cannot be read.
  [[nodiscard]] ballast::Value detail(const QueuedJob& job, std::string_view field,
                                      std::size_t index) const {
    const auto values = master_.job_field({job.id}, field);
    return values ? lenient::element(values->front(), index) : ballast::Value();
  }

  Status query(std::span<const std::string> names, std::optional<std::chrono::seconds> limit) {
    const auto outcome = master_.run_query(
        fmt::format(R"("OP_ID":"OP_INSTANCE_QUERY_DATA","instances":[{}],"static":false,)"
                    R"("use_locking":true)",
                    joined(names, ",", quoted_for_json)),
        limit);
    if (outcome && outcome->status == "canceled") {
      return fail(
          "the job that queries the state of the mirrors was canceled. If a job filter rejects it, "
          "see gnt-filter list");
    }
    const bool has_data = outcome && outcome->status == "success" && !outcome->results.empty();
    for (const std::string& name : names) {
      const ballast::Value& disks = lenient::member(
          lenient::member(has_data ? outcome->results.front() : lenient::kNull, name), "disks");
      if (disks.is_list()) {
        judge(name, lenient::elements(disks));
        continue;
      }
      const std::string why = outcome ? outcome->message() : outcome.error().message;
      faults_.push_back(
          {name, FaultKind::Unknown,
           fmt::format("the state of the disks of {} cannot be read{}{}", name,
                       why.empty() ? "" : ": ", why),
           "If a node is down, mark it offline. For details, run: gnt-instance info " +
               shell_operand(name)});
    }
    return {};
  }

  void judge(const std::string& name, const ValueList& disks) {
    DiskSync worst = DiskSync::Inactive;
    for (const ballast::Value& disk : disks) worst = std::max(worst, sync_of_disk(disk));
    if (worst == DiskSync::Inactive) has_failed_copy(name);
    if (worst == DiskSync::Degraded)
      add_degraded(name, fmt::format("the disks of {} are degraded", name));
    if (worst == DiskSync::Syncing) {
      faults_.push_back({name, FaultKind::Syncing,
                         fmt::format("the disks of {} are still synchronizing", name),
                         "To see the progress, run: gnt-instance info " + shell_operand(name)});
    }
  }

  void add_degraded(const std::string& name, std::string text) {
    const Layout::Guest& guest = layout_.instances.at(name);
    faults_.push_back(
        {name, FaultKind::Degraded, std::move(text),
         fmt::format(
             "If {} or {} is down, mark it offline and replace it with hbal --recover. Otherwise "
             "run: gnt-instance activate-disks --wait-for-sync {}",
             guest.primary, guest.secondary, shell_operand(name))});
  }

  const LuxiMaster& master_;
  std::vector<QueuedJob> queue_;
  Layout layout_;
  std::vector<MirrorFault> faults_;
};

}  // namespace

Result<std::vector<MirrorFault>> find_mirror_faults(const LuxiMaster& master,
                                                    const std::vector<std::string>& names,
                                                    std::optional<std::chrono::seconds> limit) {
  if (names.empty()) return {};
  auto queue = master.queue();
  if (!queue) return fail(queue.error());
  auto layout = master.layout();
  if (!layout) return fail(layout.error());
  return MirrorReader(master, std::move(*queue), std::move(*layout)).read(names, limit);
}

namespace {

/// The seconds of a text such as "1h 2m 3s remaining"; 0 if it has none.
double logged_seconds(std::string_view text) {
  const std::map<char, double> units{{'d', 86400}, {'h', 3600}, {'m', 60}, {'s', 1}};
  return sum_of(split(text, ' '), [&](std::string_view word) {
    const auto count = parse_count<std::int32_t>(word.substr(0, word.size() - 1));
    return count ? *count * lookup(units, word.back()) : 0;
  });
}

/// An entry is [serial, [seconds, microseconds], type, text]. The texts are those of WaitForSync.
std::optional<CopyProgress> progress_in(const ballast::Value& log) {
  // DRBD's own estimate follows the last seconds, so it serves only until there is an average.
  constexpr double kLeastAveragedSeconds = 60;
  std::optional<double> start;
  std::optional<CopyProgress> slowest;
  double last_time = 0;
  for (const ballast::Value& entry : lenient::elements(log)) {
    const auto time = static_cast<double>(
        lenient::as<std::int64_t>(lenient::element(lenient::element(entry, 1), 0)));
    const auto text = lenient::as<std::string>(lenient::element(entry, 3));
    if (text.ends_with("Sync devices") || text.ends_with(" to sync disks")) start = time;
    const double elapsed = time - start.value_or(time);
    if (text.ends_with("disks are in sync")) return CopyProgress{elapsed, 0};
    const std::size_t end = text.find("% done, ");
    if (end == std::string::npos) continue;
    const std::size_t begin = text.rfind(' ', end) + 1;
    const double done = parse_double("", text.substr(begin, end - begin)).value_or(0) / 100;
    const double left = elapsed >= kLeastAveragedSeconds && done >= 1e-4
                            ? elapsed * (1 - done) / done
                            : logged_seconds(text.substr(end));
    // The disks of an instance are reported together.
    const bool is_new_report = time > std::exchange(last_time, time) + 1;
    if (left > 0 && (!slowest || is_new_report || left > slowest->seconds_left))
      slowest = {elapsed + left, left};
  }
  return slowest;
}

}  // namespace

std::vector<std::optional<CopyProgress>> copy_progress(const LuxiMaster& master,
                                                       const std::vector<std::int64_t>& jobs) {
  if (jobs.empty()) return {};
  return mapped(master.job_field(jobs, "oplog").value_or(ValueList(jobs.size())),
                [](const ballast::Value& logs) {
                  std::optional<CopyProgress> last;
                  for (const ballast::Value& log : lenient::elements(logs)) {
                    if (const auto progress = progress_in(log)) last = progress;
                  }
                  return last;
                });
}

void read_copy_rates(const LuxiMaster& master, Snapshot& snapshot) {
  constexpr std::size_t kMostJobsOfGroup = 10;
  constexpr double kLeastSeconds = 30;  // A shorter copy mostly measures Ganeti's polling.
  Cluster& cluster = snapshot.cluster;
  // The master reads its archive only for a query that has the field "archived".
  auto rows = master.rows("job", {"id", "status", "summary", "archived"});
  if (!rows) return;
  std::ranges::sort(*rows, std::greater{}, [](const ValueList& row) { return job_id(row[0]); });
  std::map<GroupId, std::vector<std::int64_t>> jobs;
  std::map<std::int64_t, std::int64_t> mib_of_job;
  for (const ValueList& row : *rows) {
    const auto id = job_id(row[0]);
    if (!id || row[1] != ballast::Value("success")) continue;
    for (const ballast::Value& summary : lenient::elements(row[2])) {
      const auto [name, subject] = operation_of(lenient::as<std::string>(summary));
      const auto index =
          name == kReplaceDisks ? resolve_name(cluster.instances, subject) : std::nullopt;
      if (!index || cluster.instances[*index].disks.empty()) continue;
      auto& of_group = jobs[cluster[snapshot.state.placements[*index].primary].group];
      if (of_group.size() < kMostJobsOfGroup) append_once(of_group, *id);
      mib_of_job[*id] =
          std::ranges::max(cluster.instances[*index].disks, {}, &Disk::size_mib).size_mib;
    }
  }
  for (const auto& [group, ids] : jobs) {
    std::vector<double>& rates = cluster.groups[group.index()].measured_mib_per_s;
    const auto copies = copy_progress(master, ids);
    for (std::size_t i = 0; i < ids.size(); ++i) {
      const auto mib = static_cast<double>(mib_of_job[ids[i]]);
      if (copies[i] && copies[i]->seconds >= kLeastSeconds && mib > 0)
        rates.push_back(mib / copies[i]->seconds);
    }
    std::ranges::sort(rates);
  }
}

}  // namespace ballast::ganeti
