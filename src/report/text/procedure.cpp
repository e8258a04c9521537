// SPDX-License-Identifier: BSD-2-Clause
#include "report/text/procedure.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "plan/changes.hpp"
#include "report/text/text.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/consequences.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <fmt/format.h>

namespace ballast::report {
namespace {

/// The next stage was planned on a cluster at rest.
std::string wait_after(const plan::Plan& stage) {
  std::vector<std::string> conditions{"all its steps are done"};
  const auto last = std::find_if(stage.steps.rbegin(), stage.steps.rend(),
                                 [](const plan::Step& step) { return !step.done_when.empty(); });
  if (last != stage.steps.rend())
    conditions.front() += fmt::format(" (at the end, {})", last->done_when.back().text);
  if (stage.totals.bytes > 0 || has_uncounted_bytes(stage))
    conditions.emplace_back("the database has stopped moving data");
  return fmt::format("Wait until {}.", joined_with_and(conditions));
}

/// The headline of the procedure already has it.
std::string without_namespace(std::string headline, const plan::Plan& stage) {
  const std::string label = plan::cluster_label(stage);
  const Value* name = stage.cluster.find("name");
  if (const std::size_t at = headline.find(label); name != nullptr && at != std::string::npos)
    headline.replace(at, label.size(), value_text(*name));
  return capitalized(std::move(headline));
}

/// `verdict` is empty if that of the procedure says the same.
std::vector<RemarkLine> stage_lines(const Summary& summary, std::string_view verdict) {
  std::vector<RemarkLine> lines;
  lines.reserve(summary.changes.size());
  for (const std::string& change : summary.changes) lines.push_back({change});

  // The procedure says once what can be undone and which capacity it needs.
  auto remarks =
      filtered(summary.alerts, [](const Remark& alert) { return alert.level != Safety::Safe; });
  append_all(remarks, summary.start);
  for (const Remark& remark : remarks) {
    lines.push_back({remark_text(remark)});
    append_all(lines, remark.lines);
  }

  std::string last = summary.verdict.effort;
  if (!verdict.empty())
    last += fmt::format("{}{}.", last.empty() ? "" : " ", capitalized(std::string(verdict)));
  if (!last.empty()) lines.push_back({std::move(last)});
  return lines;
}

}  // namespace

std::string remark_text(const Remark& remark) {
  return remark.label.empty() ? remark.text : fmt::format("{}: {}", remark.label, remark.text);
}

std::vector<Remark> stage_remarks(const plan::Plan& plan) {
  const auto label_of = [](const plan::Plan& one) {
    return verdict_label(shown_level(review_of(one)));
  };
  const auto labels = mapped(plan.stages, label_of);
  const bool are_alike = std::ranges::count(labels, label_of(plan)) == std::ssize(labels);

  std::vector<Remark> remarks;
  for (const plan::Plan& stage : plan.stages) {
    const Summary summary = summary_of(stage);
    Remark remark{"",
                  fmt::format("Stage {}: {}", remarks.size() + 1,
                              without_namespace(summary.verdict.goal, stage)),
                  stage_lines(summary, are_alike ? "" : labels[remarks.size()]),
                  summary.verdict.safety};
    if (&stage != &plan.stages.back() && stage.result != plan::Outcome::NoChange)
      remark.lines.push_back({wait_after(stage)});
    remarks.push_back(std::move(remark));
  }
  return remarks;
}

Summary procedure_summary(const plan::Plan& procedure) {
  const Review review = review_of(procedure);
  Summary summary;
  summary.verdict = verdict_from(procedure, review);
  summary.verdict.effort = sums_of_stages(procedure, review.level != Level::Blocked);
  summary.alerts = stage_remarks(procedure);

  // The notes are left to the full text, because each is about one stage. The exception is a task
  // that no stage does for the user.
  for (const plan::Plan& stage : procedure.stages) {
    if (const auto* task = find_by(stage.notes, "N-MONITOR-ENTRY", &CodedText::code))
      summary.remarks.push_back({kNoteLabel, followed_by_code(task->text, task->code)});
    for (const Remark& remark : summary_of(stage).remarks) {
      if (remark.label != kNoteLabel && !contains(summary.remarks, remark.text, &Remark::text))
        summary.remarks.push_back(remark);
    }
  }
  append_all(summary.remarks, consequences_of(procedure, review));
  return summary;
}

std::vector<Remark> route_remarks(const plan::Plan& plan) {
  if (!plan.route || !plan.blocked.empty()) return {};
  Remark fix{"Fix", plan.route->text, {}, Safety::Caution};
  if (!plan.route->command.empty()) fix.lines.push_back({plan.route->command, true});
  return {fix};
}

std::vector<Remark> staging_remarks(const plan::Plan& plan) {
  return plan.stages.empty() ? route_remarks(plan) : stage_remarks(plan);
}

}  // namespace ballast::report
