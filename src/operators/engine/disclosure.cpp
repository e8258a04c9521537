// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/disclosure.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"

namespace ballast::engine {
namespace {

constexpr std::string_view kGenerations = "current_generations";
constexpr std::string_view kWithheldAssignments =
    ". The assignments repeat text of the manifest, so only --show-values prints them";

/// The custom resources and values files among the documents, without Kubernetes' own objects.
std::vector<const doc::Tree*> resources_in(const operators::Sources& sources) {
  std::vector<const doc::Tree*> objects;
  for (const operators::Source& source : sources) {
    if (!source.documents()) continue;
    for (const doc::Tree& document : *source.documents()) {
      objects.push_back(&document);
      for (const doc::Tree& item : items_of(document.find("items"))) objects.push_back(&item);
    }
  }
  return filtered(objects, [](const doc::Tree* object) {
    const std::string version = text_at(*object, {"apiVersion"});
    return object->find("items") == nullptr && version != "v1" && version != "apps/v1";
  });
}

void add_spec_texts(const operators::Sources& sources, std::set<std::string>& texts) {
  for (const doc::Tree* object : resources_in(sources)) {
    // A label often repeats the name of its object, which every plan shows.
    const std::string name = text_at(*object, {"metadata", "name"});
    const doc::Tree* spec = object->find("spec");
    doc::each_leaf(spec != nullptr ? *spec : *object, "", false,
                   [&](const std::string& /*path*/, const doc::Tree& leaf) {
                     if (leaf.text() != name) texts.insert(leaf.text());
                   });
  }
}

/// Their sum, or 0 if the objects have none.
std::uint32_t generations_of(const InputSet& inputs) {
  return sum_of(resources_in(inputs.current), [](const doc::Tree* object) {
    return static_cast<std::uint32_t>(
        value_at(*object, {"metadata", "generation"}).as_int().value_or(0));
  });
}

}  // namespace

bool has_no_values(const plan::Change& change) {
  return has_free_text(change.from) && has_free_text(change.to);
}

void record_generations(const InputSet& inputs, plan::Plan& plan) {
  if (!plan.differences ||
      std::ranges::none_of(*plan.differences, has_no_values, &plan::Difference::change))
    return;
  if (const std::uint32_t sum = generations_of(inputs); sum > 0)
    plan.cluster.set(kGenerations, sum);
}

std::optional<bool> has_same_generations(const InputSet& inputs, const plan::Plan& saved) {
  const Value* recorded = saved.cluster.find(kGenerations);
  const std::uint32_t sum = generations_of(inputs);
  if (recorded == nullptr || sum == 0) return std::nullopt;
  return *recorded == Value(sum);
}

Disclosure::Disclosure(const Query& query)
    : query_(query), typed_(captured_assignments(query.inputs)) {
  append_all(typed_, query.request.selection.sets);
  append_all(typed_, query.request.peer_sets);
  for (const StageEdit& stage : query.inputs.later_stages) {
    append_all(typed_, stage.sets);
    append_all(typed_, stage.peer_sets);
  }
}

bool Disclosure::is_typed_by_user(std::string_view text) const {
  return std::ranges::any_of(typed_, [&](std::string_view assignment) {
    const std::string_view value = assignment.substr(doc::path_of_assignment(assignment).size());
    const std::size_t at = value.find(text);
    return at != std::string_view::npos && is_whole_word(value, at, text.size());
  });
}

bool Disclosure::is_in_inputs(const std::string& text) const {
  if (!input_texts_) {
    std::set<std::string>& texts = input_texts_.emplace();
    const InputSet& inputs = query_.inputs;
    add_spec_texts(inputs.current, texts);
    add_spec_texts(inputs.desired, texts);
    for (const InputSet& peer : inputs.peers) add_spec_texts(peer.current, texts);
    for (const StageEdit& stage : inputs.later_stages) add_spec_texts(stage.desired, texts);
  }
  // No proposal invents several lines, so these are an edited file of the manifest.
  return input_texts_->contains(text) || contains(text, '\n');
}

bool Disclosure::repeats_inputs(const Value& value) const {
  return any_free_text(value, [&](const FreeText& free) {
    const std::string& text = free.for_parsing().value();
    return !is_typed_by_user(text) && is_in_inputs(text);
  });
}

bool Disclosure::allows(const Assignments& assignments) const {
  if (query_.request.shows_values) return true;
  return std::ranges::all_of(assignments, [&](const std::string& assignment) {
    const std::string path = assigned_path(assignment);
    if (contains(typed_, assignment) || path.size() == assignment.size()) return true;
    // Such an escape is in a name that has its value; see name_in_path().
    if (path.contains("\\=")) return false;
    const auto value = doc::parse_yaml(assignment.substr(path.size() + 1), "");
    return value && (value->empty() ||
                     !repeats_inputs(classified("spec." + path, value->front().to_value())));
  });
}

bool Disclosure::allows(const plan::Route& route) const {
  return std::ranges::all_of(route.stages, [&](const plan::RouteStage& stage) {
    return allows(stage.set) && allows(stage.peer_set);
  });
}

void Disclosure::apply_to_value(Value& value, bool is_new) const {
  if (auto* list = value.get<ValueList>()) {
    for (Value& item : *list) apply_to_value(item, is_new);
  } else if (auto* map = value.get<ValueMap>()) {
    for (auto& entry : *map) apply_to_value(entry.second, is_new);
  } else if (const auto* free = value.get<FreeText>(); free != nullptr && free->for_parsing()) {
    // An old value that happens to be a part of an assignment is still the live object's.
    const std::string& text = *free->for_parsing();
    const bool is_shown = query_.request.shows_values || (is_new && is_typed_by_user(text));
    value = is_shown ? Value(text) : Value(FreeText());
  }
}

void Disclosure::apply_to_advice(plan::Plan& plan) const {
  for (plan::Blocked& block : plan.blocked) {
    for (plan::Remedy& remedy : block.remedies) {
      if (allows(remedy.set)) continue;
      remedy.text += kWithheldAssignments;
      remedy.set = remedy.commands = {};
    }
  }

  if (auto& route = plan.route; route && !allows(*route)) {
    route->text += kWithheldAssignments;
    route->text += ". --stages writes the manifests";
    route->command.clear();
    for (plan::RouteStage& stage : route->stages) stage.set = stage.peer_set = {};
  }

  if (auto& goal = plan.goal; goal && !allows(goal->set)) {
    if (const Value* recorded = plan.options.find("set")) {
      plan.options.set("set", filtered(*recorded->get<ValueList>(), [&](const Value& assignment) {
                         return !contains(goal->set, *assignment.get<std::string>());
                       }));
    }
    if (plan.options.is_map()) plan.options.set(kGoalWithheld, true);
    // The text of a plan shows the headline instead of the goal's own sentence.
    for (std::string* text : {&plan.headline, &goal->text})
      *text = fmt::format("{}{}.", trimmed(*text, ".:"), kWithheldAssignments);
    goal->set.clear();
  }
}

void Disclosure::apply(plan::Plan& plan) const {
  const auto apply_to_change = [&](plan::Change& change) {
    apply_to_value(change.from, false);
    apply_to_value(change.to, true);
  };
  if (plan.differences) {
    for (plan::Difference& difference : *plan.differences) apply_to_change(difference.change);
  }
  for (plan::Step& step : plan.steps) std::ranges::for_each(step.changes, apply_to_change);
  apply_to_advice(plan);
  for (plan::Plan& stage : plan.stages) apply(stage);
}

}  // namespace ballast::engine
