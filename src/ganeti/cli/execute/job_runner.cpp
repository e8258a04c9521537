// SPDX-License-Identifier: BSD-2-Clause
#include "job_runner.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>

#include "ballast/core/numbers.hpp"
#include "ballast/core/visible.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/backend/luxi/reply.hpp"
#include "ballast/ganeti/cli/sources/live_source.hpp"

namespace ballast::ganeti::cli {
namespace {

using std::chrono::milliseconds;
using Reply = nlohmann::ordered_json;

// Signal handlers can reach only globals.
volatile std::sig_atomic_t is_cancelled = 0;
volatile std::sig_atomic_t progress_descriptor = STDOUT_FILENO;
volatile std::sig_atomic_t terminated_status = 2;

void write_in_handler(std::string_view text) {
  const int saved = errno;
  [[maybe_unused]] const ssize_t written = ::write(progress_descriptor, text.data(), text.size());
  errno = saved;
}

void on_interrupt(int /*signal*/) {
  is_cancelled = 1;
  write_in_handler("Cancel request registered, will exit at the end of the current job set...\n");
}

void on_terminate(int /*signal*/) {
  write_in_handler("Double cancel request, exiting now...\n");
  ::_exit(terminated_status);
}

/// A signal ends the pause early. Returns the next, longer pause.
milliseconds pause_for(milliseconds length, milliseconds longest) {
  ::poll(nullptr, 0, static_cast<int>(length.count()));
  return std::min(length * 2, longest);
}

std::string one_line(const Reply& value) {
  return visible(value.is_string() ? value.get<std::string>()
                                   : value.dump(-1, ' ', false, Reply::error_handler_t::replace));
}

Result<Reply> call_master(LuxiClient& client, std::string_view method, Reply arguments) {
  const Reply message{{"method", method}, {"args", std::move(arguments)}};
  const auto answer = client.call(message.dump(-1, ' ', false, Reply::error_handler_t::replace));
  if (!answer) return fail(answer.error());
  if (const auto reply = parse_luxi_reply(*answer); !reply) return fail(reply.error());
  const Reply parsed = Reply::parse(*answer, nullptr, false);
  if (!parsed.contains("result") || !parsed["result"].is_array())
    return fail(fmt::format("the master's response to {} is not a list", method));
  return parsed["result"];
}

/// One field of each job.
Result<std::vector<Reply>> query_jobs(LuxiClient& client, const std::vector<std::int64_t>& ids,
                                      std::string_view field) {
  const auto rows = call_master(client, "QueryJobs", Reply::array({ids, Reply::array({field})}));
  if (!rows) return fail(rows.error());
  std::vector<Reply> values;
  for (const Reply& row : *rows) {
    if (row.is_array() && !row.empty()) values.push_back(row.front());
  }
  if (values.size() != ids.size()) return fail("the master does not know all of them");
  return values;
}

/// A failed opcode's result is ["OpExecError", ["message", ...]]. Later opcodes repeat the failure.
std::string failure_message(const Reply& results) {
  for (const Reply& result : results) {
    if (result.is_array() && result.size() == 2 && result[0].is_string() && result[1].is_array() &&
        !result[1].empty())
      return one_line(result[1].front());
  }
  return "";
}

struct FailedJob {
  std::int64_t id = 0;
  std::string subject;
  std::string status;
  std::string message;
};

class JobRunner {
 public:
  JobRunner(const Settings& settings, Output& output) : settings_(settings), output_(output) {}

  Exit run(const std::vector<JobSet>& sets) {
    for (std::size_t done = 0; done < sets.size(); ++done) {
      const std::string stop = sets[done].continues_previous ? "" : stop_request();
      if (!stop.empty()) {
        progress(fmt::format("Exiting early due to user request ({}): {} of {} done.\n", stop, done,
                             counted(sets.size(), "job set")));
        return ballast::cli::kDone;
      }
      if (const Status status = run_set(sets[done]); !status) {
        // This bypasses Output::fail, because a JSON plan is already on standard output.
        output_.note(fmt::format("Error: {}: {}\nAborting in job set {} of {}.\n", output_.role(),
                                 status.error().message, done + 1, sets.size()));
        return ballast::cli::kFailed;
      }
    }
    return ballast::cli::kDone;
  }

 private:
  /// Empty if the user has not asked to stop.
  static std::string stop_request() {
    if (is_cancelled != 0) return "SIGINT";
    const char* named = std::getenv("BALLAST_STOP_FILE");  // NOLINT(concurrency-mt-unsafe)
    const std::string file = named == nullptr || *named == '\0' ? "/tmp/stop-htools" : named;
    return ::access(file.c_str(), F_OK) == 0 ? file + " exists" : "";
  }

  void progress(const std::string& line) {
    if (!output_.is_text()) output_.note(line);
    output_.say(line);
    output_.flush();
  }

  Status run_set(const JobSet& set) {
    constexpr std::chrono::minutes kBootLimit{30};
    const auto start = std::chrono::steady_clock::now();
    for (milliseconds pause{1000};; pause = pause_for(pause, milliseconds(30'000))) {
      const auto failed = attempt(set);
      if (!failed) return fail(failed.error());
      if (failed->empty()) return {};
      const bool is_booting =
          set.waits_for_boot &&
          failed->front().message.find("fails to report its version") != std::string::npos;
      const bool is_late = std::chrono::steady_clock::now() - start > kBootLimit;
      if (!is_booting || is_late || !stop_request().empty()) return fail(failure_text(*failed));
      progress(fmt::format("Waiting for {} to boot\n", set.jobs.front().subject));
    }
  }

  static std::string failure_text(const std::vector<FailedJob>& failed) {
    std::string text = "Not all jobs completed successfully:";
    for (const FailedJob& job : failed) {
      text += fmt::format("\n  job {} ({}) ended with status {}{}{}", job.id, job.subject,
                          job.status, job.message.empty() ? "" : ": ", job.message);
    }
    return text + fmt::format("\nFor details, run: gnt-job info {}", failed.front().id);
  }

  /// Each set has its own connection, because the master closes idle ones.
  Result<std::vector<FailedJob>> attempt(const JobSet& set) {
    auto client = connect_luxi(settings_.source);
    if (!client) return fail(client.error());
    const auto ids = submit(*client, set);
    if (!ids) return fail("Job submission error: " + ids.error().message);
    progress(fmt::format("Got job IDs {}\n", fmt::join(*ids, ",")));
    const auto statuses = wait_for_end(*client, *ids);
    if (!statuses) {
      return fail(fmt::format("Checking job status: {}. These jobs may still be running: {}",
                              statuses.error().message, fmt::join(*ids, ", ")));
    }
    std::vector<FailedJob> failed;
    for (std::size_t i = 0; i < ids->size(); ++i) {
      const bool is_good = (*statuses)[i] == "success";
      if (is_good && !set.switches_power) continue;
      const auto rows = query_jobs(*client, {(*ids)[i]}, "opresult");
      const Reply results = rows && rows->front().is_array() ? rows->front() : Reply::array();
      if (!is_good) {
        failed.push_back(
            {(*ids)[i], set.jobs[i].subject, one_line((*statuses)[i]), failure_message(results)});
      } else if (!results.empty()) {
        warn_about_power(results.back());
      }
    }
    return failed;
  }

  static Result<std::vector<std::int64_t>> submit(LuxiClient& client, const JobSet& set) {
    Reply jobs = Reply::array();
    for (const Job& job : set.jobs) jobs.push_back(job.opcodes);
    const auto rows = call_master(client, "SubmitManyJobs", Reply::array({jobs}));
    if (!rows) return fail(rows.error());
    std::vector<std::int64_t> ids;
    std::string rejection = "the master did not return an ID for every job";
    for (const Reply& row : *rows) {
      if (!row.is_array() || row.size() != 2) continue;
      const auto id = row[0] == true ? parse_count<std::int64_t>(one_line(row[1])) : std::nullopt;
      if (id) ids.push_back(*id);
      if (row[0] == false) rejection = one_line(row[1]);
    }
    if (ids.size() == set.jobs.size()) return ids;
    if (ids.empty()) return fail(rejection);
    return fail(fmt::format("{}. These jobs were accepted and may be running: {}", rejection,
                            fmt::join(ids, ", ")));
  }

  /// There is no time limit, because copying a disk can take hours.
  static Result<std::vector<Reply>> wait_for_end(LuxiClient& client,
                                                 const std::vector<std::int64_t>& ids) {
    const auto is_running = [](const Reply& status) {
      return status == "queued" || status == "waiting" || status == "canceling" ||
             status == "running";
    };
    for (milliseconds pause{100};;) {
      pause = pause_for(pause, milliseconds(5000));
      auto statuses = query_jobs(client, ids, "status");
      if (!statuses || std::ranges::none_of(*statuses, is_running)) return statuses;
    }
  }

  /// Each row is [[0, node], [status, payload]]. Any status but 0 means that the command failed.
  void warn_about_power(const Reply& rows) {
    for (const Reply& row : rows) {
      const auto is_pair = [](const Reply& value) { return value.is_array() && value.size() == 2; };
      if (!is_pair(row) || !is_pair(row[0]) || !is_pair(row[1]) || row[1][0] == 0) continue;
      output_.note(
          fmt::format("Warning: Ganeti could not switch the power of {}. Check the node's "
                      "oob_program parameter, or switch it by hand.\n",
                      one_line(row[0][1])));
    }
  }

  const Settings& settings_;
  Output& output_;
};

}  // namespace

Exit run_job_sets(const std::vector<JobSet>& sets, const Settings& settings, Output& output) {
  output.flush();
  is_cancelled = 0;
  progress_descriptor = output.is_text() ? STDOUT_FILENO : STDERR_FILENO;
  // With --detailed-exit-code, status 2 would mean that the plan was carried out.
  terminated_status = settings.output.detailed_exit_code ? ballast::cli::kFailed : 2;
  const auto old_interrupt = std::signal(SIGINT, on_interrupt);
  const auto old_terminate = std::signal(SIGTERM, on_terminate);
  const Exit status = JobRunner(settings, output).run(sets);
  std::signal(SIGINT, old_interrupt);
  std::signal(SIGTERM, old_terminate);
  return status;
}

}  // namespace ballast::ganeti::cli
