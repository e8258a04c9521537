// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/earlier_values.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <functional>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "operators/engine/edit.hpp"
#include "operators/plan/change_values.hpp"
#include "report/json/plan_reader.hpp"
#include "report/text/words.hpp"

namespace ballast::engine {
namespace {

constexpr std::string_view kEarlierAssignments =
    ". The assignments may have a password, so only --show-values prints them";
constexpr auto kAssignmentOptions = std::to_array<std::string_view>({"set", "peer_set"});

bool predates_hidden_values(const plan::Plan& plan) {
  constexpr int kFirstMinorRelease = 9;
  const auto numbers = split(plan.tool_version, '.');
  return numbers.size() < 2 ||
         (numbers[0] == "0" && parse_number<int>(numbers[1]).value_or(0) < kFirstMinorRelease);
}

/// Visits the numbers, strings and other scalars of a value.
template <class AnyValue, class Visit>
void each_scalar(AnyValue& value, const Visit& visit) {
  if (auto* list = value.template get<ValueList>()) {
    for (auto& item : *list) each_scalar(item, visit);
  } else if (auto* map = value.template get<ValueMap>()) {
    for (auto& entry : *map) each_scalar(entry.second, visit);
  } else {
    visit(value);
  }
}

/// Like the next function, this leaves out the stages.
void each_change(plan::Plan& plan, const std::function<void(plan::Change&)>& visit) {
  if (plan.differences) {
    for (plan::Difference& difference : *plan.differences) visit(difference.change);
  }
  for (plan::Step& step : plan.steps) std::ranges::for_each(step.changes, visit);
}

void each_sentence(plan::Plan& plan, const std::function<void(std::string&)>& visit) {
  const auto visit_texts = [&](auto& list) {
    for (auto& entry : list) visit(entry.text);
  };
  const auto visit_value = [&](Value& value) {
    each_scalar(value, [&](Value& scalar) {
      if (auto* text = scalar.get<std::string>()) visit(*text);
    });
  };

  visit(plan.headline);
  visit_texts(plan.warnings);
  for (auto* list : {&plan.assumptions, &plan.notes, &plan.deferred, &plan.later})
    visit_texts(*list);
  if (plan.differences) {
    for (plan::Difference& difference : *plan.differences) visit(difference.reason);
  }
  if (plan.goal) visit(plan.goal->text);
  if (plan.route) visit(plan.route->text);

  for (plan::Blocked& block : plan.blocked) {
    visit(block.text);
    visit(block.cause);
    visit_value(block.required);
    visit_value(block.observed);
    visit_texts(block.remedies);
  }
  for (plan::Step& step : plan.steps) {
    visit(step.detail);
    visit(step.reason.text);
    visit_texts(step.risks);
    visit_texts(step.done_when);
    std::ranges::for_each(step.substeps, visit_value);
    for (plan::Command& command : step.commands) visit(command.condition);
    for (plan::Wait& wait : step.waits_for) {
      visit(wait.text);
      visit_value(wait.required);
      visit_value(wait.observed);
    }
  }
}

/// Those plans have the numbers of a configuration as strings, and the oldest name no owners.
plan::Change in_current_form(plan::Change change) {
  if (change.kind == plan::ChangeKind::File && change.owner.empty())
    change.owner = change.path.substr(change.path.find('.') + 1);
  if (!change.path.contains(".config.")) return change;
  for (Value* side : {&change.from, &change.to}) {
    const std::string text(text_for_parsing(*side));
    if (const auto number = parse_number<std::int64_t>(text);
        number && std::to_string(*number) == text)
      *side = *number;
  }
  return change;
}

/// An assignment that cannot be read is free text as a whole.
Value assigned_value(const std::string& assignment) {
  const std::string path = assigned_path(assignment);
  if (path.size() >= assignment.size()) return {};
  const std::string text = assignment.substr(path.size() + 1);
  const auto documents = doc::parse_yaml(text, "");
  // Such an escape is in a name that has its value; see name_in_path().
  if (!documents || path.contains("\\=")) return FreeText(text);
  return documents->empty() ? Value() : classified("spec." + path, documents->front().to_value());
}

Assignments stored_assignments(const plan::Plan& plan, std::string_view option) {
  const Value* recorded = plan.options.find(option);
  const auto* list = recorded == nullptr ? nullptr : recorded->get<ValueList>();
  return mapped(list == nullptr ? ValueList() : *list,
                [](const Value& item) { return report::value_text(item); });
}

Assignments proposed_assignments(const plan::Plan& plan) {
  Assignments all = plan.goal ? plan.goal->set : Assignments();
  for (const plan::Blocked& block : plan.blocked) {
    for (const plan::Remedy& remedy : block.remedies) append_all(all, remedy.set);
  }
  if (!plan.route) return all;
  for (const plan::RouteStage& stage : plan.route->stages) {
    append_all(all, stage.set);
    append_all(all, stage.peer_set);
  }
  return all;
}

std::size_t find_whole_word(std::string_view text, std::string_view word, std::size_t from = 0) {
  std::size_t at = text.find(word, from);
  while (at != std::string_view::npos && !is_whole_word(text, at, word.size()))
    at = text.find(word, at + 1);
  return at;
}

void hide_phrase(std::string& text, std::string_view phrase) {
  for (std::size_t at = find_whole_word(text, phrase); at != std::string::npos;
       at = find_whole_word(text, phrase, at + kNotShown.size()))
    text.replace(at, phrase.size(), kNotShown);
}

/// In a command or a recorded field, a short word is far more likely a keyword than a repetition.
bool is_distinctive(std::string_view phrase) {
  constexpr std::size_t kLongWord = 12;
  return phrase.size() >= kLongWord ||
         !std::ranges::all_of(phrase, [](unsigned char c) { return std::islower(c) != 0; });
}

}  // namespace

// Collecting.

void EarlierValues::add(const plan::Plan& saved) {
  if (saved.system == plan::System::Ganeti || !predates_hidden_values(saved)) return;
  add_plan(saved);
  std::ranges::stable_sort(phrases_, std::greater(), &std::string::size);
}

void EarlierValues::add_plan(plan::Plan plan) {
  add_names(plan);
  report::upgrade_changes(plan);
  each_change(plan, [&](const plan::Change& stored) {
    const plan::Change change = operators::classified_change(in_current_form(stored));
    for (const Value* side : {&change.from, &change.to}) {
      each_scalar(*side, [&](const Value& scalar) {
        // A generated file lists all arguments, of which the substeps may repeat the harmless ones.
        const std::string text(text_for_parsing(scalar));
        if (change.kind != plan::ChangeKind::File || !text.starts_with("--"))
          return add_value(scalar);
        values_.insert(text);
        for (const std::string_view line : split(text, '\n'))
          add_arguments(" " + std::string(line));
      });
    }
  });

  // The plan does not say which assignments the user has typed, and which a goal has copied.
  for (const std::string_view option : kAssignmentOptions) {
    for (const std::string& assignment : stored_assignments(plan, option))
      add_value(assigned_value(assignment));
  }
  for (const std::string& assignment : proposed_assignments(plan)) {
    if (has_free_text(assigned_value(assignment))) assignments_.insert(assignment);
  }

  // These also have values that the plan does not change.
  each_sentence(plan, [&](const std::string& sentence) {
    add_quotes(sentence);
    // A connection string looks like an image with credentials, but it has no path.
    for (const std::string_view word : split(sentence, ' ')) {
      if (matches_glob("*@*/*", word)) add_credentials(trimmed(word, "\"'("));
    }
  });
  for (const plan::Step& step : plan.steps) {
    if (plan.system != plan::System::Fdb) break;
    for (const Value& substep : step.substeps) add_arguments(text_for_parsing(substep));
  }

  for (plan::Plan& stage : plan.stages) add_plan(std::move(stage));
}

void EarlierValues::add_names(const plan::Plan& plan) {
  each_scalar(plan.cluster, [&](const Value& name) { names_.emplace(text_for_parsing(name)); });
  for (const plan::Step& step : plan.steps) {
    names_.insert({step.subject.name, step.subject.group});
    for (const plan::Subject& target : step.targets) names_.insert(target.name);
  }
  for (const plan::PlacedPod& pod : plan.pods) {
    if (pod.before) names_.insert(pod.before->zone);
    if (pod.after) names_.insert(pod.after->zone);
  }
}

void EarlierValues::add_value(const Value& value) {
  each_scalar(value, [&](const Value& scalar) {
    if (scalar.get<FreeText>() == nullptr) return;
    const std::string_view text = text_for_parsing(scalar);
    if (text.empty() || !values_.emplace(text).second) return;

    add_phrase(text);
    add_credentials(text);
    // A sentence can have one line of a file, or the value of one NAME=VALUE.
    for (const std::string_view line : split(text, '\n')) {
      add_phrase(trimmed(line));
      const std::string_view assigned = trimmed(line.substr(line.find('=') + 1), " \"'");
      if (!is_plain_value(assigned)) add_phrase(assigned);
    }
  });
}

void EarlierValues::add_phrase(std::string_view text) {
  constexpr std::size_t kShortestPhrase = 3;
  const auto has_text = [&](std::string_view name) {
    return find_whole_word(name, text) != std::string_view::npos;
  };
  if (text.size() < kShortestPhrase || has_text(kNotShown) || std::ranges::any_of(names_, has_text))
    return;

  append_once(phrases_, std::string(text));
  // Messages and commands escape some characters.
  for (const std::string& spelling : {ballast::quoted(text), shell_word(text)}) {
    if (!spelling.contains(text)) append_once(phrases_, spelling);
  }
}

void EarlierValues::add_quotes(std::string_view sentence) {
  for (std::size_t open = sentence.find('"'); open != std::string_view::npos;) {
    std::size_t close = open + 1;
    while (close < sentence.size() && sentence[close] != '"')
      close += sentence[close] == '\\' ? 2U : 1U;
    if (close >= sentence.size()) return;

    // A question suggests a known word, as did_you_mean() does.
    const std::string_view quote = sentence.substr(open + 1, close - open - 1);
    if (!is_quotable(quote) && !names_.contains(std::string(quote)) &&
        !sentence.substr(close).starts_with("\"?"))
      append_once(phrases_, std::string(sentence.substr(open, close - open + 1)));
    open = sentence.find('"', close + 1);
  }
}

void EarlierValues::add_credentials(std::string_view text) {
  std::string_view credentials = split_image_name(text).credentials;
  const std::size_t colon = credentials.find(':');
  if (colon == std::string_view::npos) return;
  credentials.remove_suffix(1);
  add_phrase(credentials);
  // Those releases took the password of an image for its tag, and so for a version.
  add_phrase(credentials.substr(colon + 1));
}

void EarlierValues::add_arguments(std::string_view substep) {
  constexpr std::string_view kStart = " --";
  for (std::size_t at = substep.find(kStart); at != std::string_view::npos;) {
    const std::size_t next = substep.find(kStart, at + 1);
    const std::string argument(substep.substr(at + 1, next - at - 1));
    if (const std::string shown = operators::shown_argument(argument); shown != argument)
      add_value(FreeText(argument.substr(shown.size() - kNotShown.size())));
    at = next;
  }
}

// Hiding.

std::string EarlierValues::hidden(std::string sentence) const {
  for (const std::string& phrase : phrases_) hide_phrase(sentence, phrase);
  return sentence;
}

std::string EarlierValues::hidden_in_command(std::string command) const {
  for (const std::string& phrase : phrases_) {
    // The quotes of a command are its own syntax.
    if (is_distinctive(phrase) && !phrase.starts_with('"')) hide_phrase(command, phrase);
  }
  return command;
}

bool EarlierValues::has_hidden_text(const Assignments& assignments) const {
  const auto is_collected = [&](const FreeText& text) {
    return values_.contains(text.for_parsing().value());
  };
  return std::ranges::any_of(assignments, [&](const std::string& assignment) {
    return assignments_.contains(assignment) ||
           any_free_text(assigned_value(assignment), is_collected);
  });
}

void EarlierValues::hide_in_change(Value& value) const {
  each_scalar(value, [&](Value& scalar) {
    if (!scalar.is_null() && values_.contains(report::value_text(scalar))) scalar = FreeText();
  });
}

void EarlierValues::hide_in_record(Value& value) const {
  each_scalar(value, [&](Value& scalar) {
    if (auto* text = scalar.get<std::string>())
      *text = contains(phrases_, *text) ? std::string(kNotShown) : hidden_in_command(*text);
  });
}

void EarlierValues::hide_in_drifts(std::vector<plan::Drift>& drifts) const {
  for (plan::Drift& drift : drifts) {
    hide_in_record(drift.planned);
    hide_in_record(drift.found);
  }
}

void EarlierValues::hide_in_step(plan::Step& step) const {
  for (Value* record : {&step.from, &step.to, &step.before, &step.after, &step.system})
    hide_in_record(*record);
  // With the placeholder, a wait fails. Without the wait, a script would go on too early.
  for (plan::Gate& gate : step.done_when) gate.command = hidden_in_command(gate.command);
  for (plan::Command& command : step.commands) {
    command.text = hidden_in_command(command.text);
    command.skip_if = hidden_in_command(command.skip_if);
  }
}

/// An assignment gets no placeholder, which could be pasted and would then replace a password.
void EarlierValues::hide_assignments(plan::Plan& plan) const {
  const auto repeats_text = [&](const std::string& command) {
    return hidden_in_command(command) != command;
  };
  const auto withhold = [&](auto& edit) {
    if (!has_hidden_text(edit.set) && std::ranges::none_of(edit.commands, repeats_text)) return;
    edit.text = std::string(trimmed(edit.text, ".:")).append(kEarlierAssignments);
    edit.set = edit.commands = {};
  };
  for (plan::Blocked& block : plan.blocked) std::ranges::for_each(block.remedies, withhold);
  if (plan.goal) withhold(*plan.goal);

  const auto has_text = [&](const plan::RouteStage& stage) {
    return has_hidden_text(stage.set) || has_hidden_text(stage.peer_set);
  };
  if (auto& route = plan.route;
      route && (std::ranges::any_of(route->stages, has_text) || repeats_text(route->command))) {
    route->text += kEarlierAssignments;
    route->command.clear();
    for (plan::RouteStage& stage : route->stages) stage.set = stage.peer_set = {};
  }

  // A check of the printed plan asks for the missing assignments.
  for (const std::string_view option : kAssignmentOptions) {
    Assignments recorded = stored_assignments(plan, option);
    if (std::erase_if(recorded, [&](const std::string& one) { return has_hidden_text({one}); }) > 0)
      plan.options.set(option, text_list(recorded));
  }
}

plan::Plan EarlierValues::hidden(plan::Plan plan) const {
  if (values_.empty() && phrases_.empty() && assignments_.empty()) return plan;

  each_change(plan, [&](plan::Change& change) {
    hide_in_change(change.from);
    hide_in_change(change.to);
  });
  each_sentence(plan, [&](std::string& sentence) { sentence = hidden(std::move(sentence)); });
  for (plan::Step& step : plan.steps) hide_in_step(step);
  for (Value* record : {&plan.before, &plan.after, &plan.objects}) hide_in_record(*record);
  hide_assignments(plan);
  for (plan::Plan& stage : plan.stages) stage = hidden(std::move(stage));
  return plan;
}

report::PlanCheck EarlierValues::hidden(report::PlanCheck check) const {
  for (auto* drifts : {&check.drifts, &check.objects, &check.end_drifts}) hide_in_drifts(*drifts);
  for (plan::StepProblem& found : check.problems) found.problem.text = hidden(found.problem.text);
  return check;
}

plan::Diff EarlierValues::hidden(plan::Diff diff) const {
  for (auto* drifts : {&diff.objects, &diff.summary, &diff.summary_end}) hide_in_drifts(*drifts);
  for (auto* sentences : {&diff.said_before, &diff.said_now}) {
    for (std::string& sentence : *sentences) sentence = hidden(std::move(sentence));
  }
  return diff;
}

}  // namespace ballast::engine
