// SPDX-License-Identifier: BSD-2-Clause
// How far a change has come.
#include "operators/engine/progress.hpp"

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "report/text/summary.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"
#include <array>

namespace ballast::operators {
namespace {

struct ProgressPart {
  std::string_view name;
  std::vector<std::string> Progress::* texts;
};

constexpr auto kProgressParts = std::to_array<ProgressPart>({{"change", &Progress::change},
                                                             {"done", &Progress::done},
                                                             {"now", &Progress::now},
                                                             {"waiting", &Progress::waiting},
                                                             {"to do", &Progress::to_do},
                                                             {"left", &Progress::left}});

struct GroupProgress {
  std::string name;
  std::int64_t done = 0;
  std::int64_t all = 0;
};

/// Counts the pods that the cluster has at the end.
std::vector<GroupProgress> progress_by_group(const plan::Plan& rest, const Activity& activity) {
  std::set<std::string> unfinished = activity.unfinished;
  for (const plan::Step& step : rest.steps) {
    if (!report::is_kind(step.action, report::ActionKind::Disruptive)) continue;
    unfinished.insert(step.subject.name);
    for (const plan::Subject& target : step.targets) unfinished.insert(target.name);
  }
  std::vector<GroupProgress> groups;
  const auto group_of = [&](const std::string& key) -> GroupProgress& {
    const std::string name = report::group_label(key);
    GroupProgress* group = find_by(groups, name, &GroupProgress::name);
    return group == nullptr ? groups.emplace_back(GroupProgress{name}) : *group;
  };
  for (const plan::PlacedPod& pod : rest.pods) {
    if (!pod.after) continue;
    GroupProgress& group = group_of(pod.group);
    ++group.all;
    if (pod.before && !unfinished.contains(pod.name)) ++group.done;
  }
  if (rest.blocked.empty()) return groups;
  // A blocked plan does not show which pods the cluster should have at the end.
  for (GroupProgress& group : groups) group.all = 0;
  for (const auto& [key, count] : activity.desired) group_of(key).all = count;
  for (GroupProgress& group : groups) group.done = std::min(group.done, group.all);
  std::erase_if(groups, [](const GroupProgress& one) { return one.all == 0; });
  return groups;
}

/// Empty if the operator can take its next step at once.
std::string current_wait(const plan::Plan& rest, const Activity& activity) {
  const plan::Step* step = find_where(
      rest.steps, [](const plan::Step& one) { return !report::is_bookkeeping(one.action); });
  if (step == nullptr) return "";
  if (step->action == "wait") {
    std::vector<std::string> names{step->subject.name};
    append_all(names, mapped(step->targets, &plan::Subject::name));
    return listed(names, 3) + ": " + step->reason.text;
  }
  const bool has_begun = activity.busy.contains(step->subject.name) && !step->waits_for.empty();
  return has_begun ? "until " + step->waits_for.front().text : "";
}

}  // namespace

Progress add_progress(const plan::Plan& rest, const Activity& activity,
                      report::Document& document) {
  Progress progress;
  const bool has_work = !rest.steps.empty() || !rest.blocked.empty();
  if (has_work) progress.change = {activity.change.empty() ? rest.headline : activity.change};
  std::int64_t left = 0;
  if (has_work) {
    const auto groups = progress_by_group(rest, activity);
    const auto done = sum_of(groups, &GroupProgress::done);
    const auto all = sum_of(groups, &GroupProgress::all);
    left = all - done;
    document.summary.set("pods_done", done).set("pods_desired", all);
    const auto share = [](const GroupProgress& one) {
      return fmt::format("{} {}/{}", one.name, one.done, one.all);
    };
    std::vector<std::string> clauses{fmt::format("{} of {} up to date: {}", done,
                                                 counted(all, "desired pod"),
                                                 listed(mapped(groups, share), 8))};
    if (const auto old = std::ranges::count_if(
            rest.pods, [](const auto& pod) { return pod.before && !pod.after; });
        old > 0)
      clauses.front() += fmt::format("; {} {}", counted(std::int64_t{old}, "old pod"),
                                     of_count(old, "remains", "remain"));
    append_all(clauses, activity.done);
    progress.done = std::move(clauses);
  }

  progress.now = activity.running;
  progress.waiting = {current_wait(rest, activity)};
  progress.to_do = mapped(report::outline_of(rest).items, &report::OutlineItem::text);
  const bool is_stuck = !rest.blocked.empty() && left > 0;
  progress.left = {
      is_stuck ? fmt::format("{} not up to date, and the change is blocked.",
                             counted(left, "pod") + std::string(of_count(left, " is", " are")))
               : report::verdict_of(rest).effort};

  report::DataTable table{"progress", {"part", "text"}, {}};
  for (const auto& [name, part] : kProgressParts) {
    std::erase(progress.*part, "");
    for (const std::string& text : progress.*part) table.rows.push_back({name, text});
  }
  document.summary.set("steps_left", rest.steps.size()).set("pods_left", left);
  document.tables.push_back(std::move(table));
  return progress;
}

std::string progress_lines(const Progress& progress) {
  std::string lines;
  for (auto [label, part] : kProgressParts) {
    for (const std::string& text : progress.*part)
      lines += status_line(std::exchange(label, ""), text);
  }
  return lines.empty() ? "" : "\n" + lines;
}

std::string status_line(std::string_view label, std::string_view text) {
  return fmt::format("  {:<13} {}\n", label, visible(text));
}

}  // namespace ballast::operators
