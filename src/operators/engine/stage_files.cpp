// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/stage_files.hpp"
#include "core/collect.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "operators/engine/disclosure.hpp"
#include "operators/input/state_record.hpp"
#include "report/text/words.hpp"
#include "report/verdict/facts.hpp"
#include <algorithm>
#include <fmt/format.h>

namespace ballast::engine {
namespace {

/// The comment that says what applying the file leaves to do.
std::string manual_steps(const PlannedStage& stage) {
  std::string text;
  if (stage.prerequisite.new_nodes.count > 0)
    text += fmt::format("# Before you apply this file, {}.\n",
                        report::one_line(stage.prerequisite.text));
  if (std::ranges::any_of(stage.plan.steps, report::is_by_hand))
    text +=
        "# The operator cannot finish this stage alone. Before you apply this file, plan it with\n"
        "# --permanent --format shell. Afterwards, run that script, which replaces the PD "
        "members.\n";
  for (const EditedObject& object : stage.edit.objects) {
    if (object.manifest.is_null())
      text += fmt::format("# kubectl apply deletes nothing. Delete {} yourself.\n",
                          report::one_line(trimmed(object.prefix, ".")));
  }
  if (const auto& goal = stage.plan.goal) {
    for (const std::string& command : goal->commands)
      text += fmt::format("# When the operator has finished, run: {}\n", report::one_line(command));
  }
  return text;
}

/// Why the files must not be written; empty if they may.
std::string obstacle_to(const operators::StateFiles& files, Query query, const Planner& planner) {
  for (const auto& [name, text] : files) {
    const bool is_last = name == files.back().first;
    query = query.with_edit({.desired = {{name, text}}}).as_trial(!is_last);
    const Answer answer = planner(query);
    if (!answer) return "a manifest would be invalid: " + to_string(answer.error().front());
    if (report::is_rejected(answer->plan.value()))
      return fmt::format("{} would get the verdict {}", name, report::short_verdict(*answer->plan));
    if (is_last) break;
    if (is_postponed(*answer->plan)) return "the cluster is paused";
    query = query.after(*answer);
  }
  return "";
}

}  // namespace

doc::Tree committed_manifest(doc::Tree object) {
  if (doc::Tree* items = object.find("items"); items != nullptr && items->is_list())
    items->items() = mapped(items->items(), committed_manifest);
  if (object.at({"metadata", "name"}) == nullptr) return object;
  operators::Diagnostics reported_by_loader;
  operators::take_state_record({&object, 1}, "", reported_by_loader);
  object.erase("status");

  doc::Tree& metadata = map_at(object, "metadata");
  map_at(metadata, "annotations").erase(kube::kLastApplied);
  std::erase_if(metadata.entries(), [](const doc::Tree::Entry& entry) {
    const auto& [key, value] = entry;
    if (key == "labels" || key == "annotations") return value.entries().empty();
    return key != "name" && key != "namespace";
  });
  return object;
}

operators::StateFiles with_companions(operators::StateFiles files, const EditFacts& edit) {
  for (auto& [name, text] : files) {
    for (const doc::Tree& object : edit.companions)
      text += "---\n" + doc::emit_yaml(committed_manifest(object));
  }
  return files;
}

operators::StateFiles manifest_files(const std::vector<PlannedStage>& stages) {
  operators::StateFiles files;
  // A tool that prunes would delete a companion that a later file omits.
  EditFacts so_far;
  for (const PlannedStage& stage : stages) {
    if (report::is_rejected(stage.plan)) return {};
    const auto manifests = filtered(
        stage.edit.objects, [](const EditedObject& object) { return !object.manifest.is_null(); },
        [](const EditedObject& object) {
          return doc::emit_yaml(committed_manifest(object.manifest));
        });
    for (const doc::Tree& object : stage.edit.companions) {
      std::erase_if(so_far.companions, [&](const doc::Tree& earlier) {
        return text_at(earlier, {"metadata", "name"}) == text_at(object, {"metadata", "name"});
      });
      so_far.companions.push_back(object);
    }
    append_all(files, with_companions({{fmt::format("{:02}-stage.yaml", files.size() + 1),
                                        manual_steps(stage) + join(manifests, "---\n")}},
                                      so_far));
  }
  return files;
}

void choose_stage_files(const Query& query, const std::vector<StageChoice>& choices,
                        const Planner& planner, Response& response) {
  std::string obstacle;
  for (const auto& [files, route, premise] : choices) {
    if (files.empty()) continue;
    obstacle = obstacle_to(files, query.with_fix(premise), planner);
    if (!obstacle.empty()) continue;
    response.stages = files;
    if (!route) return;

    const std::string how =
        Disclosure(query).allows(*route)
            ? fmt::format("run:\n  {} --save-plan route.json", visible(route->command))
            : "plan the files in order, each with -f, and with --then between them";
    response.file_warnings.push_back(fmt::format(
        "the written stages follow the route of the first fix, and not the plan of your edit. To "
        "save their plan for hplan check{}, {}",
        premise.new_nodes.count > 0 ? " once the nodes exist" : "", how));
    return;
  }

  const plan::Plan& plan = response.plan.value();
  if (report::is_rejected(plan) && !plan.route) obstacle = "the edit is rejected";
  response.stages.reset();
  response.file_warnings.push_back("no stages were written, because " + obstacle);
}

}  // namespace ballast::engine
