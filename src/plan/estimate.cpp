// SPDX-License-Identifier: BSD-2-Clause
#include "plan/estimate.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "plan/procedure.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

namespace ballast::plan {
namespace {

constexpr const char* kCode = "TIME";
/// Beyond this (32 million years) seconds mean nothing, and sums must not overflow.
constexpr double kLongest = 1e15;

double copy_seconds(std::optional<std::int64_t> bytes, const Transfer& transfer) {
  if (!transfer.rate_mib || !bytes) return 0;
  return std::min(kLongest,
                  std::max(0.0, static_cast<double>(*bytes)) / kBytesPerMib / *transfer.rate_mib);
}

/// The databases move shards and regions, of which many make up a step; a disk is one transfer.
std::int64_t transfers_of_step(const Plan& plan, const Transfer& transfer) {
  return plan.system == System::Ganeti ? 1 : transfer.parallel;
}

/// A number among the system's own facts of the step; none if the planner does not say.
std::optional<std::int64_t> number_fact(const Step& step, std::string_view key) {
  const Value* told = step.system.find(key);
  const auto* number = told == nullptr ? nullptr : told->get<std::int64_t>();
  return number == nullptr ? std::nullopt : std::optional(std::max<std::int64_t>(0, *number));
}

std::optional<std::int64_t> paced_seconds(const Step& step) {
  return number_fact(step, "copy_seconds");
}

std::optional<std::int64_t> least_paced_seconds(const Step& step) {
  return number_fact(step, "copy_seconds_at_least");
}

/// What a Ganeti move takes besides its copy: its commands and its migrations.
std::optional<std::int64_t> other_seconds(const Step& step) {
  return number_fact(step, "other_seconds");
}

bool is_transfer(const Step& step) {
  return step.cost.bytes > 0 || number_fact(step, "migrated_bytes") > 0;
}

double seconds_waited(const Step& step) {
  double seconds = 0;
  for (const Wait& wait : step.waits_for)
    seconds += static_cast<double>(wait.seconds_at_least.value_or(0));
  return std::min(kLongest, seconds);
}

std::int64_t whole(double seconds) {
  return static_cast<std::int64_t>(std::ceil(std::min(kLongest, seconds)));
}

/// A rate replaces the limit of a Ganeti cluster, but cannot lift that of a database.
double seconds_of_work(const Plan& plan, const Step& step, const Transfer& transfer) {
  const double copy = copy_seconds(step.cost.bytes, transfer) /
                      static_cast<double>(transfers_of_step(plan, transfer));
  const auto paced =
      static_cast<double>(least_paced_seconds(step).value_or(paced_seconds(step).value_or(0)));
  const auto other = other_seconds(step);
  if (!other) return std::max(copy, paced);
  return (transfer.rate_mib ? std::ceil(copy) : paced) + static_cast<double>(*other);
}

/// What is copied while an instance has to be down.
void tell_downtime(Step& step, const Transfer& transfer) {
  const Value* told = step.system.find("stopped_bytes");
  const auto* bytes = told == nullptr ? nullptr : told->get<std::int64_t>();
  if (!transfer.rate_mib || bytes == nullptr) return;
  const std::int64_t seconds = whole(copy_seconds(*bytes, transfer));
  step.system.set("stopped_seconds_at_least", seconds);
  step.detail = fmt::format("down for at least {} s", seconds);
}

std::string assumption(const Plan& plan, const Transfer& transfer) {
  if (std::ranges::any_of(plan.steps, [](const Step& s) { return other_seconds(s).has_value(); })) {
    return fmt::format(
        "times include a fixed time for each command, live migrations, and disk copies at {}, "
        "with {} at a time; slow disks or networks make them longer",
        transfer.rate_mib ? fmt::format("{} MiB/s", *transfer.rate_mib) : "the resync rate",
        transfer.parallel >= kAllTransfers ? "all that can run"
                                           : counted(transfer.parallel, "transfer"));
  }
  if (!transfer.rate_mib && is_paced(plan))
    return "times are estimates from the cluster's rate limits, plus mandatory waits; slow disks "
           "or networks make them longer";
  if (!transfer.rate_mib)
    return "times include only mandatory waits; add --rate to include copying";
  return fmt::format(
      "times assume {} MiB/s for each transfer, {} at a time, plus mandatory waits; other load "
      "makes them longer",
      *transfer.rate_mib, transfer.parallel);
}

/// From when the operator comes to the phase of step `i` until it comes to the next one, without
/// copies.
double pause_after(const Plan& plan, std::size_t first, std::size_t next, double end) {
  const auto begin = static_cast<double>(earliest_seconds(plan.steps[first]));
  const double until =
      next < plan.steps.size() ? static_cast<double>(earliest_seconds(plan.steps[next])) : end;
  return std::min(kLongest, std::max(0.0, until - begin));
}

/// When a plan whose steps tell their time ends.
double told_end(const Plan& plan) {
  const bool is_told =
      std::ranges::any_of(plan.steps, [](const Step& step) { return earliest_seconds(step) > 0; });
  return is_told ? static_cast<double>(plan.totals.seconds_at_least.value_or(0)) : 0;
}

}  // namespace

std::vector<std::size_t> start_tasks(std::vector<Task>& tasks, std::int64_t parallel,
                                     const std::function<bool(std::size_t)>& may_start) {
  for (const Task& task : tasks) parallel -= task.is_copy && task.state == Task::State::Running;
  const auto is_done = [&](std::size_t i) { return tasks[i].state == Task::State::Done; };
  std::vector<std::size_t> started;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    if (tasks[i].state != Task::State::Waiting || (tasks[i].is_copy && parallel <= 0) ||
        !std::ranges::all_of(tasks[i].predecessors, is_done) || !may_start(i))
      continue;
    tasks[i].state = Task::State::Running;
    parallel -= tasks[i].is_copy;
    started.push_back(i);
  }
  return started;
}

double schedule(std::vector<Task>& tasks, std::int64_t parallel) {
  std::set<std::pair<double, std::size_t>> running;  // by the time at which they end
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    if (tasks[i].state == Task::State::Running)
      running.emplace(tasks[i].start + tasks[i].seconds, i);
  }
  for (double now = 0;; running.erase(running.begin())) {
    for (const std::size_t i : start_tasks(tasks, parallel, [](std::size_t) { return true; })) {
      tasks[i].start = now;
      running.emplace(now + tasks[i].seconds, i);
    }
    if (running.empty()) return now;
    now = std::max(now, running.begin()->first);
    tasks[running.begin()->second].state = Task::State::Done;
  }
}

std::vector<Task> tasks_of(const Plan& plan, const std::function<double(const Step&)>& seconds_of) {
  std::vector<Task> tasks;
  for (const Step& step : plan.steps) {
    Task& task = tasks.emplace_back(Task{seconds_of(step), is_transfer(step)});
    for (const Wait& wait : step.waits_for) {
      if (const int n = wait.step.value_or(0); n > 0 && std::cmp_less(n, tasks.size()))
        task.predecessors.push_back(static_cast<std::size_t>(n) - 1);
    }
  }
  return tasks;
}

std::int64_t parallel_copies(const Plan& plan) {
  const Value* option = plan.system == System::Ganeti ? plan.options.find("parallel") : nullptr;
  const auto* count = option == nullptr ? nullptr : option->get<std::int64_t>();
  return count == nullptr ? 0 : std::max<std::int64_t>(0, *count);
}

std::optional<double> recorded_rate(const Plan& plan) {
  const Value* option = plan.system == System::Ganeti ? plan.options.find("rate") : nullptr;
  const auto* rate = option == nullptr ? nullptr : option->get<double>();
  return rate != nullptr && *rate > 0 ? std::optional(*rate) : std::nullopt;
}

std::int64_t earliest_seconds(const Step& step) {
  return number_fact(step, "after_seconds").value_or(0);
}

bool is_paced(const Plan& plan) {
  return std::ranges::any_of(plan.steps,
                             [](const Step& step) { return paced_seconds(step).has_value(); });
}

void estimate_time(Plan& plan, const Transfer& transfer) {
  if (!plan.stages.empty()) {
    for (Plan& stage : plan.stages) estimate_time(stage, transfer);
    Plan estimated = join_stages(plan.stages);
    plan.steps = std::move(estimated.steps);
    plan.totals = std::move(estimated.totals);
    plan.assumptions = std::move(estimated.assumptions);
    return;
  }

  const auto parallel = static_cast<double>(transfer.parallel);
  const double end = told_end(plan);
  double total = 0;
  std::optional<double> slack;  // by which the expected time exceeds the minimum
  for (std::size_t first = 0; first < plan.steps.size();) {
    double longest = 0;
    double copies = 0;
    double expected = 0;
    std::size_t i = first;
    for (; i < plan.steps.size() && plan.steps[i].phase == plan.steps[first].phase; ++i) {
      Step& step = plan.steps[i];
      const double work = seconds_of_work(plan, step, transfer);
      if (paced_seconds(step) || (transfer.rate_mib && step.cost.bytes))
        step.cost.seconds_at_least = whole(work);
      tell_downtime(step, transfer);
      longest = std::max(longest, seconds_waited(step) + work);
      if (least_paced_seconds(step))
        expected = std::max(
            expected, seconds_waited(step) + static_cast<double>(paced_seconds(step).value_or(0)));
      if (is_transfer(step))
        copies += other_seconds(step) ? work : copy_seconds(step.cost.bytes, transfer);
    }
    const double least = std::max({longest, copies / parallel, pause_after(plan, first, i, end)});
    total += least;
    if (expected > 0) slack = slack.value_or(0) + std::max(0.0, expected - least);
    first = i;
  }
  if (parallel_copies(plan) > 0) {
    auto tasks = tasks_of(plan, [&](const Step& s) { return seconds_of_work(plan, s, transfer); });
    total = schedule(tasks, transfer.parallel);
    plan.options.set("parallel", transfer.parallel);
  }
  if (transfer.rate_mib && plan.system == System::Ganeti)
    plan.options.set("rate", *transfer.rate_mib);
  // Some copies belong to no step: a rebalance after the last.
  total = std::max(total, copy_seconds(plan.totals.bytes, transfer) / parallel);
  if (transfer.rate_mib || total > 0) plan.totals.seconds_at_least = whole(total);
  if (slack) plan.totals.seconds_expected = whole(total + *slack);
  std::erase_if(plan.assumptions, [](const CodedText& text) { return text.code == kCode; });
  if (!plan.steps.empty()) plan.assumptions.push_back({kCode, assumption(plan, transfer)});
}

void count_traffic(Plan& plan) {
  if (plan.system != System::Ganeti) return;
  std::map<std::string, NodeTraffic> nodes;
  for (const Step& step : plan.steps) {
    for (const Link& link : step.cost.links) {
      nodes[link.from].out += link.bytes;
      nodes[link.to].in += link.bytes;
    }
  }
  plan.totals.per_node.clear();
  for (auto& [name, traffic] : nodes) {
    traffic.name = name;
    plan.totals.per_node.push_back(std::move(traffic));
  }
}

}  // namespace ballast::plan
