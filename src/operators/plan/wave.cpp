// SPDX-License-Identifier: BSD-2-Clause
// The steps for nodes that go down together and come back.
#include "operators/plan/wave.hpp"

#include <algorithm>
#include <cassert>

#include "core/collect.hpp"
#include "core/terminal_text.hpp"
#include "operators/plan/kube_gates.hpp"
#include "plan/gate.hpp"

namespace ballast::operators {
namespace {

std::vector<plan::Subject> node_subjects(const NameSet& nodes) {
  return mapped(nodes, [](const std::string& node) { return plan::Subject{"node", node, ""}; });
}

Task cordon_task(std::vector<plan::Subject> subjects, const std::string& words,
                 std::string_view filter) {
  return {"cordon-node",
          std::move(subjects),
          "no pod may be scheduled there",
          by_hand("kubectl cordon " + words),
          {plan::json_gate("the nodes are cordoned", "kubectl get node " + words + " -o json",
                           filter)}};
}

std::string drain_command(const std::string& words, bool has_empty_dir) {
  return fmt::format("kubectl drain {} --ignore-daemonsets{}", words,
                     has_empty_dir ? " --delete-emptydir-data" : "");
}

}  // namespace

std::vector<plan::Command> by_hand(std::string text, std::string skip_if) {
  return {{plan::CommandUse::Hand, std::move(text), "", std::move(skip_if)}};
}

plan::Blocked block_with_fix(std::string code, std::string text, std::string fix) {
  plan::Blocked blocked;
  blocked.code = std::move(code);
  blocked.text = std::move(text);
  blocked.remedies.push_back({std::move(fix), {}, {}});
  return blocked;
}

plan::Step& WaveWriter::add(const Task& task) {
  assert(!task.subjects.empty());
  const int last_phase = plan_.steps.empty() ? 0 : plan_.steps.back().phase;
  plan::Step& step = plan_.steps.emplace_back();
  step.n = static_cast<int>(plan_.steps.size());
  step.phase = wave_ > 0 ? wave_ : last_phase + 1;
  if (step.phase == last_phase) step.waits_for.emplace_back().step = step.n - 1;
  step.action = task.action;
  step.subject = task.subjects.front();
  step.targets.assign(task.subjects.begin() + 1, task.subjects.end());
  step.reason.code = "NODE_DRAINED";
  step.reason.text = task.reason;
  step.commands = task.commands;
  step.done_when = task.done_when;
  if (task.action == "wait" && !task.done_when.empty())
    step.detail = "until " + joined(task.done_when, ", and ", &plan::Gate::text);
  list_commands(task);
  return step;
}

void WaveWriter::list_commands(const Task& task) {
  if (wave_ == 0) append_all(plan_.start_commands, mapped(task.commands, &plan::Command::text));
}

void WaveWriter::cordon(const NameSet& nodes) {
  if (nodes.empty()) return;
  cordoned_.insert(nodes.begin(), nodes.end());
  // hplan compares these commands with those of saved drains, and htidb cordons one node at a time.
  add(cordon_task(node_subjects(nodes), joined(nodes, " ", shell_word),
                  plan_.system == plan::System::Tidb
                      ? ".spec.unschedulable == true"
                      : "all((.items // [.])[]; .spec.unschedulable == true)"));
}

void WaveWriter::cordon_zone(const std::string& zone, const std::string& selector) {
  add(cordon_task({{"zone", zone, ""}}, selectors_.emplace_back("-l " + shell_word(selector)),
                  "all(.items[]; .spec.unschedulable == true)"));
}

void WaveWriter::prepare(Task task, bool is_step) {
  if (is_step) {
    add(task);
  } else {
    list_commands(task);
  }
  procedure_.preparations.push_back(std::move(task));
}

void WaveWriter::complete(Task task, int settling_seconds) {
  procedure_.settling_seconds = std::max(procedure_.settling_seconds, settling_seconds);
  procedure_.completions.push_back(std::move(task));
}

void WaveWriter::end_with_notes(std::string_view when, bool has_empty_dir,
                                const std::string& ending) {
  // kubectl takes either names or one selector.
  std::vector<std::string> selections = selectors_;
  if (!cordoned_.empty()) selections.push_back(joined(cordoned_, " ", shell_word));
  const auto note = [&](const char* code, std::string_view moment,
                        const std::vector<std::string>& commands) {
    if (!commands.empty())
      plan_.notes.push_back(
          {code, fmt::format("{},{}{}", moment, kCommandMark, join(commands, "; "))});
  };

  note("N-DRAIN",
       fmt::format(
           "{}to evict the pods{}", when,
           has_empty_dir ? ", which deletes the emptyDir volumes of other applications too" : ""),
       mapped(selections, [&](const auto& one) { return drain_command(one, has_empty_dir); }));
  note("N-AFTER-DRAIN", "when the maintenance is done",
       mapped(selections, [](const std::string& one) { return "kubectl uncordon " + one; }));

  std::vector<std::string> commands;
  for (const auto* tasks : {&procedure_.restorations, &procedure_.completions}) {
    for (const Task& task : *tasks)
      append_all(commands, mapped(task.commands, &plan::Command::text));
  }
  note("N-AFTER-DRAIN", "when all processes are back", commands);
  if (!ending.empty()) plan_.notes.push_back({"N-AFTER-DRAIN", "finally, " + ending});
}

int WaveWriter::end_with_steps(const NameSet& nodes, std::string detail) {
  // The user's command may replace a node by one with another name.
  const auto get = [](const std::string& words) {
    return "kubectl get node " + words + " --ignore-not-found -o json";
  };
  Task drain{"drain-node", node_subjects(nodes), "their pods must stop in an orderly way"};
  for (const std::string& node : nodes)
    append_all(drain.commands, by_hand(drain_command(shell_word(node), true)));
  add(drain).detail = std::move(detail);
  const int number = plan_.steps.back().n;
  add({"maintain-node",
       drain.subjects,
       "this is where your upgrade or reboot runs",
       {},
       {{"these nodes are Ready: " + joined(nodes, ", "),
         fmt::format(
             "found=$({}) && printf %s \"$found\" | jq -es {}", get(joined(nodes, " ", shell_word)),
             shell_quoted(fmt::format("all(.[] | (.items // [.])[]; {})", kPodIsReady)))}}});
  Task uncordon{"uncordon-node", node_subjects(cordoned_),
                "pods with local volumes can start only there"};
  for (const std::string& node : cordoned_) {
    append_all(uncordon.commands, by_hand("kubectl uncordon " + shell_word(node),
                                          plan::gone_gate("", get(shell_word(node))).command));
  }
  if (!cordoned_.empty()) add(uncordon);
  for (const Task& task : procedure_.restorations) add(task);
  if (procedure_.settling_seconds > 0) {
    add({"wait", drain.subjects,
         "the databases take time to notice a server that is not back with its data",
         by_hand(fmt::format("sleep {}", procedure_.settling_seconds))});
  }
  for (const Task& task : procedure_.completions) add(task);
  return number;
}

}  // namespace ballast::operators
