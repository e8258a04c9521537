// SPDX-License-Identifier: BSD-2-Clause
// What hbal does around its greedy search: progress, a closed output, and held instances.
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <set>

#include "core/collect.hpp"
#include "core/input.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/driver/hbal.hpp"
#include "report/formats.hpp"

namespace ballast::ganeti::cli {
namespace {

constexpr double kSilentSeconds = 1;
constexpr double kSecondsBetween = 0.2;

std::string time_left_text(std::string_view how_sure, double seconds) {
  const bool is_long = seconds > 90;
  return fmt::format(", {} {} {} left", how_sure,
                     fixed(std::max(1.0, is_long ? seconds / 60 : seconds), 0),
                     is_long ? "min" : "s");
}

}  // namespace

std::size_t most_steps(const Part& part, const BalanceOptions& options) {
  const std::size_t most = part.instances.size();
  return options.max_length < 0 ? most
                                : std::min(most, static_cast<std::size_t>(options.max_length));
}

std::optional<double> steps_to_come(std::span<const double> scores, std::size_t most) {
  constexpr std::size_t kFewest = 16;
  const std::size_t made = scores.size();
  if (made < kFewest || made > most) return std::nullopt;
  const auto gain = [&](std::size_t from, std::size_t to) {
    return (scores[from - 1] - scores[to - 1]) / static_cast<double>(to - from);
  };
  // What a step gains was seen to fall by about the same amount whenever the steps double; the plan
  // ends where nothing is left of it. The later gain is that of the middle of the second half.
  const double later = gain(made / 2, made);
  const double fall = gain(made / 4, made / 2) - later;
  const auto at_most = static_cast<double>(most - made);
  if (!(fall > 0)) return at_most;
  const double share = std::max(0.75 * std::exp2(later / fall) - 1, 0.05);
  return std::min(share * static_cast<double>(made), at_most);
}

Progress::Progress(Output& output, std::size_t most_steps)
    : output_(output),
      most_steps_(most_steps),
      is_terminal_(::isatty(STDERR_FILENO) == 1),
      start_(std::chrono::steady_clock::now()),
      next_second_(kSilentSeconds) {}

Progress::~Progress() {
  if (!line_.empty()) output_.erase_progress();
}

double Progress::seconds() const {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count();
}

bool Progress::is_due() {
  if (!is_terminal_ || seconds() < next_second_) return false;
  next_second_ = seconds() + kSecondsBetween;
  return true;
}

void Progress::show(std::string line) {
  line_ = std::move(line);
  output_.erase_progress();
  output_.listing(line_);
}

void Progress::say(std::string_view text) {
  if (!line_.empty()) output_.erase_progress();
  output_.say(text);
  output_.flush();
  if (!line_.empty()) output_.listing(line_);
}

void Progress::step(double score) {
  if (has_share_) return;
  scores_.push_back(score);
  times_.push_back(seconds());
  if (!is_due()) return;
  std::string line = fmt::format("step {}, score {}", scores_.size(), fixed(score, 8));
  if (const auto steps = steps_to_come(scores_, most_steps_)) {
    const std::size_t recent = times_.size() / 8;  // later steps take longer
    const double each =
        (times_.back() - times_[times_.size() - 1 - recent]) / static_cast<double>(recent);
    line += time_left_text("roughly", *steps * each);
  }
  show(std::move(line));
}

void Progress::search(double score, std::int64_t trials, const ImproveOptions& limits) {
  if (trials < last_trials_) earlier_trials_ += last_trials_;
  last_trials_ = trials;
  if (!is_due()) return;
  show(fmt::format("{} changes tried, score {}{}", earlier_trials_ + trials, fixed(score, 8),
                   limits.trials == 0 && limits.seconds > 0
                       ? time_left_text("up to", limits.seconds - seconds())
                       : ""));
}

void Progress::share(double done) {
  constexpr double kLeastForEstimate = 0.03;
  has_share_ = has_share_ || done > 0;
  if (done <= 0 || !is_due()) return;
  // The greedy steps came first, and say nothing about the speed of the search.
  const double spent = seconds() - (times_.empty() ? 0 : times_.back());
  show(fmt::format(
      "searching, {} % done{}", truncated(100 * done),
      done < kLeastForEstimate ? "" : time_left_text("roughly", spent * (1 - done) / done)));
}

Cancelled when_output_closes(const Settings& settings) {
  const OutputSettings& how = settings.output;
  const bool writes_files = how.writes_script() || how.save_file || how.output_file ||
                            how.report_file || how.plan_file || how.metrics_file;
  if (writes_files || settings.execute || how.node_fields || how.print_instances ||
      how.detailed_exit_code || how.fail_on || settings.request.options.evacuation ||
      !settings.limits.offline_nodes.empty())
    return {};
  return [] {
    pollfd output{STDOUT_FILENO, 0, 0};
    return ::poll(&output, 1, 0) == 1 && (output.revents & POLLERR) != 0;
  };
}

namespace {

/// Plans carry no date: that of the file counts. What has none (a pipe) is taken as new.
bool is_older_than(const std::string& path, std::int64_t seconds) {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(path, error);
  if (error) return false;
  const auto age = std::filesystem::file_time_type::clock::now() - written;
  return std::chrono::duration_cast<std::chrono::seconds>(age).count() > seconds;
}

}  // namespace

OrExit<std::vector<std::string>> moved_before(const HbalSettings& settings, Output& output) {
  std::set<std::string> names;
  for (const std::string& path : settings.tool.earlier_plans) {
    if (settings.tool.keep_seconds && is_older_than(path, *settings.tool.keep_seconds)) continue;
    const auto text = read_input_raw(path);
    if (!text) return std::unexpected(output.fail_on_file(path, text.error()));
    const auto read = report::plan_from_json(*text, path);
    if (!read) return std::unexpected(output.fail_at(read.error()));
    if (read->plan.system != plan::System::Ganeti)
      return std::unexpected(
          output.fail(fmt::format("hbal: --since: {} is not a plan for a Ganeti cluster\n", path)));
    for (const plan::Step& step : read->plan.steps) {
      if (step.subject.kind == "instance" && !step.to.is_null()) names.insert(step.subject.name);
    }
  }
  return std::vector<std::string>(names.begin(), names.end());
}

std::vector<InstanceId> held_instances(const Snapshot& snapshot, const Part& part,
                                       const std::vector<std::string>& names) {
  return filtered(part.instances, [&](InstanceId id) {
    const Instance& instance = snapshot.cluster[id];
    return std::ranges::binary_search(names, instance.name) && instance.is_movable &&
           !is_left_behind(snapshot.cluster, snapshot.state, id);
  });
}

}  // namespace ballast::ganeti::cli
