// SPDX-License-Identifier: BSD-2-Clause
#include "report/text/summary.hpp"

#include <doctest/doctest.h>

#include "core/strings.hpp"
#include "plan/changes.hpp"
#include "plan/effects.hpp"
#include "report/text/words.hpp"
#include "support/plan_generator.hpp"
#include "support/sample_plans.hpp"

using namespace ballast;
using namespace ballast::report;

namespace {

void append_step(plan::Plan& plan, std::string action, std::string name, std::string group) {
  plan::Step& step = plan.steps.emplace_back();
  step.n = step.phase = static_cast<int>(plan.steps.size());
  step.action = std::move(action);
  step.subject = {plan.system == plan::System::Fdb ? "process_group" : "pod", std::move(name),
                  std::move(group)};
  plan.result = plan::Outcome::Changes;
}

plan::Plan tikv_restart(std::int64_t stores_up, std::int64_t replicas) {
  plan::Plan plan;
  plan.system = plan::System::Tidb;
  append_step(plan, "restart-pod", "tikv-0", "tikv/default");
  plan.weakest = {{1, "replicas", "tikv", stores_up, replicas}};
  plan.assumptions = {{"A-ADMISSION", "the scheduling model ran"}};
  return plan;
}

}  // namespace

TEST_CASE("a restart is safe only if Regions keep a majority") {
  CHECK(verdict_of(tikv_restart(2, 3)).assessment ==
        "Safe: at least 2 TiKV stores stay up; the pods fit on the nodes.");
  CHECK(verdict_of(tikv_restart(1, 3)).safety == Safety::Caution);
  CHECK(verdict_of(tikv_restart(4, 2)).safety == Safety::Caution);
}

TEST_CASE("a check that lacks its input is named, and the plan is not called safe") {
  plan::Plan plan = tikv_restart(2, 3);
  plan.assumptions = {{"A-STORES", "all stores are Up"}};
  CHECK(verdict_of(plan).safety == Safety::Caution);
  CHECK(verdict_of(plan).assessment ==
        "No danger found. Not checked: Region replicas and scheduling (give --nodes, --pd "
        "with the output of pd-ctl \"store\").");
  plan.assumptions.push_back({"A-NO-NODES", "the plugin may not read the nodes"});
  CHECK(verdict_of(plan).assessment.find("--nodes") == std::string::npos);
}

TEST_CASE("a pass that rests on a premise names it") {
  plan::Plan plan = tikv_restart(2, 3);
  plan.assumptions = {{"A-STORES", "all stores are Up"}, {"A-HEALTHY", "the cluster is healthy"}};
  CHECK(verdict_of(plan).assessment == "No danger found, assuming that the cluster is healthy.");
}

TEST_CASE("a summary reassures only about a change that is fully understood") {
  plan::Plan plan;
  plan.system = plan::System::Tidb;
  append_step(plan, "scale-out", "tidb-2", "tidb/default");
  CHECK(summary_of(plan).alerts.empty());
  plan.differences = {{{"spec.tidb.replicas", 2, 3}, plan::Coverage::Planned}};
  REQUIRE(summary_of(plan).alerts.size() == 2);
  CHECK(summary_of(plan).alerts[0].label == "Can be undone");
  SUBCASE("a field is not checked") { plan.differences->push_back({{"spec.x", 1, 2}}); }
  SUBCASE("an action is not known") { append_step(plan, "defragment", "tidb-0", "tidb/default"); }
  CHECK(summary_of(plan).alerts.empty());
}

TEST_CASE("a stored plan without the extra capacity shows its warning about it") {
  plan::Plan plan;
  plan.system = plan::System::Fdb;
  plan.warnings = {{"unbounded-replacement", plan::Severity::Warning, "3 more pods", {}, {}}};
  CHECK(plan_to_summary(plan).find("3 more pods") != std::string::npos);
}

TEST_CASE("a danger that no table knows fails a check") {
  plan::Plan plan = tikv_restart(2, 3);
  plan.warnings = {{"W-FROM-A-LATER-RELEASE", plan::Severity::Danger, "it may hurt", {}, {}}};
  CHECK(verdict_of(plan).assessment == "Not safe. The danger: it may hurt.");
}

TEST_CASE("a danger that exists already does not make a cure unsafe") {
  plan::Plan plan;
  plan.system = plan::System::Fdb;
  append_step(plan, "mark-for-removal", "log-1", "log");
  plan.weakest = {{std::nullopt, "redundancy", "log-1", -1, 0}};
  const Verdict verdict = verdict_of(plan);
  CHECK(
      verdict.assessment.starts_with("Needs review: no danger found in the change. Existing "
                                     "problem: more fault domains are down"));
}

TEST_CASE("only a new tag of a component's own image is understood") {
  const auto safety_with = [](const char* path, const char* from, const char* to) {
    plan::Plan plan = tikv_restart(2, 3);
    plan.steps.front().changes = {{path, from, to}};
    return verdict_of(plan).safety;
  };
  CHECK(safety_with("spec.tikv.image", "hub:5000/tikv:v1", "hub:5000/tikv:v2") == Safety::Safe);
  CHECK(safety_with("spec.tikv.image", "hub:5000/tikv", "hub:5000/other") == Safety::Caution);
  CHECK(safety_with("spec.tikv.additionalContainers[log].image", "a:1", "a:2") == Safety::Caution);
  CHECK(safety_with("spec.tikv.requests.memory", "1Gi", "2Gi") == Safety::Safe);
  CHECK(safety_with("spec.tikv.config.storage.memory", "1Gi", "2Gi") == Safety::Caution);
}

TEST_CASE("dangers, blocks and unplanned changes are never called safe") {
  CHECK(verdict_of(test::dangerous_plan()).assessment.starts_with("Not safe. The danger: "));
  CHECK(verdict_of(test::blocked_plan()).safety == Safety::Blocked);
  plan::Plan plan = tikv_restart(2, 3);
  plan.warnings.push_back(plan::unplanned_change("X", "spec.pump", "it is not modelled"));
  plan::flag_unplanned_changes(plan);
  CHECK(verdict_of(plan).safety == Safety::Caution);
  CHECK(plan_to_summary(plan).starts_with(
      "Incomplete plan: cannot predict the steps for the change to spec.pump"));
}

TEST_CASE("FoundationDB is not safe beyond its fault tolerance or without a quorum") {
  plan::Plan plan;
  plan.system = plan::System::Fdb;
  append_step(plan, "delete-pod", "storage-1", "storage");
  plan.weakest = {{1, "redundancy", "storage-1", 0, 0}};
  CHECK(verdict_of(plan).safety == Safety::Safe);
  plan.weakest = {{1, "redundancy", "storage-1", -1, 0}};
  CHECK(verdict_of(plan).safety == Safety::Unsafe);
  plan.weakest = {{1, "quorum", "3 coordinators", 1, 2}};
  CHECK(verdict_of(plan).safety == Safety::Unsafe);
}

TEST_CASE("an instance that is shut down makes a Ganeti plan cautious") {
  plan::Plan plan = test::ganeti_plan();
  CHECK(verdict_of(plan).safety == Safety::Safe);
  plan.steps.front().action = "stop";
  CHECK(verdict_of(plan).assessment.find(" is shut down") != std::string::npos);
}

TEST_CASE("the outline folds similar steps, counts bookkeeping and keeps unknown actions") {
  plan::Plan plan;
  plan.system = plan::System::Fdb;
  append_step(plan, "update-configmap", "config", "");
  for (const char* name : {"storage-1", "storage-2"}) {
    append_step(plan, "delete-pod", name, "storage");
    append_step(plan, "wait", name, "storage");
    append_step(plan, "create-pod", name, "storage");
  }
  append_step(plan, "defragment", "log-1", "log");
  const Outline outline = outline_of(plan);
  REQUIRE(outline.items.size() == 2);
  CHECK(outline.items[0].range() == "2-7");
  CHECK(outline.items[0].text == "Recreate 2 pods, one at a time: storage-1, storage-2.");
  CHECK(outline.items[1].text == "Run defragment on process group log-1.");
  CHECK(outline.bookkeeping == 1);
  CHECK(outline.waits == 2);
  CHECK(outline.items[1].range() == "8");
}

TEST_CASE("repeated warnings are counted, and lines are wrapped at 100 columns") {
  plan::Plan plan = test::ganeti_plan();
  std::string text;
  for (int i = 0; i < 40; ++i) text += "many words ";
  plan.warnings.assign(20, {"SAME", plan::Severity::Warning, text, {}, {}});
  const std::string summary = plan_to_summary(plan);
  CHECK(summary.find("... and 17 more of this kind.") != std::string::npos);
  for (const std::string_view line : split(summary, '\n')) CHECK(line.size() <= 100);
}

TEST_CASE("a comment stays below the limit, however large the plan and its texts are") {
  const std::string huge(5000, '*');
  plan::Plan plan;
  plan.system = plan::System::Tidb;
  plan.headline = plan.tool = huge;
  for (int i = 0; i < 300; ++i) {
    const std::string code = std::to_string(i);
    append_step(plan, code, huge, code);
    // A comment withholds the text of a changed value, also where a warning repeats it.
    plan.steps.back().changes.push_back({code, huge + "old", huge + "new"});
    plan.warnings.push_back({code, plan::Severity::Danger, huge, {}, {}});
    plan.assumptions.push_back({code, huge});
  }
  const std::string comment = plan_to_comment(plan);
  CHECK(comment.size() < kMostCommentBytes);
  CHECK(comment.find("**Not safe. The danger: see below.**") != std::string::npos);
  CHECK(comment.find("#### Steps") != std::string::npos);
  const std::string cut = fit_to_comment(std::string(kMostCommentBytes, '\n'));
  CHECK(cut.size() < kMostCommentBytes);
  CHECK(cut.find("cut off") != std::string::npos);
}

TEST_CASE("no control character of a plan reaches a summary or a comment") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    const plan::Plan plan = test::PlanGenerator(seed).plan(5);
    const std::string text = plan_to_summary(plan) + plan_to_comment(plan);
    for (const char c : text) REQUIRE((c == '\n' || static_cast<unsigned char>(c) >= 0x20));
  }
}

TEST_CASE("an edited plan is not called safe") {
  plan::Plan plan = tikv_restart(2, 3);
  mark_as_edited(plan);
  mark_as_edited(plan);
  CHECK(plan.warnings.size() == 1);
  CHECK(verdict_of(plan).assessment ==
        "Not safe. The danger: the plan file was edited, so its safety is unknown.");
}

TEST_CASE("the verdict depends on fields, not on wording") {
  plan::Plan plan;
  append_step(plan, "migrate", "web", "");
  plan.totals.bytes = plan.steps[0].cost.bytes = 1 << 30;
  plan.steps[0].unprotected = {{"a service that is never stopped", "web", 1}};
  plan.assumptions = {{"LINK", "the link carries 100 MiB/s"}};
  CHECK(verdict_of(plan).safety == Safety::Safe);
  CHECK(verdict_of(plan).effort.ends_with("Add --rate to estimate the time."));
  plan.steps[0].unprotected = {{plan::exposure::kStoppedForMove, "web", 1}};
  CHECK(verdict_of(plan).safety == Safety::Caution);
}

TEST_CASE("the common domain is dropped at the end of a sentence, but not inside a longer name") {
  const ShortNames names({"a.example", "b.example"});
  CHECK(names.shorten("Move a.example to b.example.") == "Move a to b.");
  CHECK(names.shorten("Move a.example.org.") == "Move a.example.org.");
}

TEST_CASE("the command that restarts FoundationDB is shown on one line") {
  plan::Plan plan;
  plan.system = plan::System::Fdb;
  append_step(plan, "kill-processes", "log-1", "log");
  std::string command = "fdbcli --exec 'kill";
  for (int i = 1; i <= 40; ++i) command += " 10.0.0." + std::to_string(i) + ":4500";
  plan.steps[0].commands = {{plan::CommandUse::Hand, command + "'"}};
  const std::string text = plan_to_summary(plan);
  CHECK(text.find("The operator runs: fdbcli --exec 'kill 10.0.0.1:4500 ") != std::string::npos);
  CHECK(text.find(":4500 ...\n") != std::string::npos);
  for (const auto& line : split(text, '\n')) CHECK(line.size() <= 100);
}
