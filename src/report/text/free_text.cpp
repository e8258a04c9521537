// SPDX-License-Identifier: BSD-2-Clause
#include "report/text/free_text.hpp"

#include <algorithm>
#include <cctype>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "plan/changes.hpp"
#include "report/text/text.hpp"

namespace ballast::report {
namespace {

/// Outside quotes, a short word is more likely a part of the sentence.
bool stands_out(std::string_view text) {
  constexpr std::size_t kLongWord = 8;
  const bool is_word = std::ranges::all_of(text, [](unsigned char c) { return std::islower(c); });
  return text.size() >= (is_word ? kLongWord : kLongWord / 2);
}

/// The position of the mark that ends the quote at `open`, or the size of the text.
std::size_t end_of_quote(std::string_view text, std::size_t open) {
  std::size_t at = open + 1;
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2U : 1U;
  return std::min(at, text.size());
}

/// The position of the `=` before the value. A path can select the item of a list by its name or
/// its ID, as in env[name=TZ].value, and a comment shows both.
std::size_t end_of_path(std::string_view assignment) {
  std::size_t equals = assignment.find('=');
  while (equals != std::string_view::npos) {
    const std::string_view path = assignment.substr(0, equals);
    if (!path.ends_with("[name") && !path.ends_with("[id")) break;
    equals = assignment.find('=', equals + 1);
  }
  return equals;
}

}  // namespace

bool FreeText::add(const std::string& path, const Value& value) {
  bool has_text = false;
  if (const auto* list = value.get<ValueList>()) {
    for (const Value& item : *list) has_text = add(path + "[]", item) || has_text;
  } else if (const auto* map = value.get<ValueMap>()) {
    for (const auto& [key, item] : *map) has_text = add(path + "." + key, item) || has_text;
  }
  const auto* text = value.get<std::string>();
  if (text == nullptr || *text == kWithheld) return has_text;
  if (is_typed_value(path, *text)) {
    if (path.starts_with("metadata.")) names_.insert(*text);
    return false;
  }

  // A finding can name one line of a file, or the value of one NAME=VALUE.
  for (const std::string_view line : split(*text, '\n')) {
    const std::string_view assigned = trimmed(line.substr(line.find('=') + 1), " \"'");
    if (!assigned.empty() && path.ends_with("Parameters[]") && is_typed_value(path, assigned))
      continue;
    texts_.emplace(trimmed(line));
    if (!is_plain_value(assigned)) texts_.emplace(assigned);
  }
  return true;
}

bool FreeText::hides_quote(std::string_view quote) const {
  if (is_plain_value(quote)) return false;
  // A quote can be cut off, or have escapes.
  const std::string_view start = trimmed(quote.substr(0, quote.find('\\')), ". ");
  return hides_all_quotes_ || std::ranges::any_of(texts_, [&](const std::string& text) {
           return text.find(start) != std::string::npos;
         });
}

std::string FreeText::withheld(std::string sentence) const {
  const auto texts = filtered(texts_, [&](const std::string& text) {
    return stands_out(text) && !names_.contains(text) && sentence.find(text) != std::string::npos;
  });

  for (std::size_t at = 0; at < sentence.size();) {
    const std::string_view rest = std::string_view(sentence).substr(at);
    const std::string* repeated = find_where(texts, [&](const std::string& text) {
      return rest.starts_with(text) && is_whole_word(sentence, at, text.size());
    });
    std::size_t size = repeated != nullptr ? repeated->size() : 1;
    bool is_hidden = repeated != nullptr;

    if (!is_hidden && rest.starts_with('"')) {
      size = end_of_quote(rest, 0) + 1;
      const std::string quote(rest.substr(1, size - 2));
      // A question suggests a known word, as did_you_mean() does.
      const bool is_suggestion = rest.substr(size - 1).starts_with("\"?");
      const bool is_field = sentence.find("." + quote + ": ") < at;
      is_hidden = !is_suggestion && !is_field && (hides_quote(quote) || withheld(quote) != quote);
    }

    if (is_hidden) sentence.replace(at, size, kWithheld);
    at += is_hidden ? kWithheld.size() : size;
  }
  return sentence;
}

void FreeText::withhold_changes(plan::Plan& plan) {
  const auto withhold = [&](plan::Change& change) {
    const std::string phrase = plan::changes_in_short({&change, 1});
    const std::string field = plan::short_path(change.path);
    bool is_text = false;
    for (Value* side : {&change.from, &change.to}) {
      if (!add(change.path, *side)) continue;
      *side = kWithheld;
      is_text = true;
    }

    const std::size_t at = plan.headline.find(phrase);
    const bool had_values = phrase != field && !change.to.is_null();
    if (is_text && had_values && at != std::string::npos)
      plan.headline.replace(at, phrase.size(), field + " changed");
  };

  if (plan.differences) {
    for (plan::Difference& difference : *plan.differences) withhold(difference.change);
    for (plan::Difference& difference : *plan.differences)
      difference.reason = withheld(difference.reason);
    return;
  }
  for (plan::Step& step : plan.steps) std::ranges::for_each(step.changes, withhold);
}

template <class ProposedEdit>
void FreeText::withhold_edit(ProposedEdit& edit) const {
  edit.text = withheld(edit.text);

  // A command needs its quotes, and is of no use without its values.
  FreeText known = *this;
  known.hides_all_quotes_ = false;
  std::erase_if(edit.commands,
                [&](const std::string& command) { return known.withheld(command) != command; });

  // An assignment to a list repeats the items that the list has, even if they do not change.
  for (std::string& assignment : edit.set) {
    const std::size_t equals = end_of_path(assignment);
    const std::string path = "spec." + assignment.substr(0, equals);
    if (is_typed_value(path, trimmed(std::string_view(assignment).substr(equals + 1), "\"'[]")))
      continue;
    assignment.replace(equals + 1, std::string::npos, kWithheld);
    edit.commands.clear();
  }
}

void FreeText::withhold_block(plan::Blocked& blocked) const {
  for (std::string* text : {&blocked.text, &blocked.cause, blocked.required.get<std::string>(),
                            blocked.observed.get<std::string>()}) {
    if (text != nullptr) *text = withheld(*text);
  }

  for (plan::Remedy& remedy : blocked.remedies) withhold_edit(remedy);
}

plan::Plan FreeText::for_comment(plan::Plan plan) const {
  FreeText all = *this;
  all.hides_all_quotes_ = true;
  for (plan::Plan& stage : plan.stages) all.withhold_changes(stage);
  all.withhold_changes(plan);
  // The command of a route also repeats the user's options and earlier stages, whose values cannot
  // be told apart any more.
  if (plan.route) plan.route->command.clear();
  std::erase_if(plan.notes, [](const auto& note) { return note.code == kCommandIfRunning; });
  for (const char* key : {"name", "namespace"}) {
    if (const Value* name = plan.cluster.find(key)) all.add("metadata.name", *name);
  }

  const auto withhold_texts = [&](auto& list) {
    for (auto& entry : list) entry.text = all.withheld(entry.text);
  };
  plan.headline = all.withheld(plan.headline);
  if (plan.route) plan.route->text = all.withheld(plan.route->text);
  if (plan.goal) all.withhold_edit(*plan.goal);
  for (plan::Plan& stage : plan.stages) stage = all.for_comment(std::move(stage));
  withhold_texts(plan.warnings);
  for (auto* list : {&plan.assumptions, &plan.notes, &plan.deferred, &plan.later})
    withhold_texts(*list);
  for (plan::Blocked& blocked : plan.blocked) all.withhold_block(blocked);
  for (plan::Step& step : plan.steps) {
    step.detail = all.withheld(step.detail);
    step.reason.text = all.withheld(step.reason.text);
    withhold_texts(step.risks);
    withhold_texts(step.waits_for);
    withhold_texts(step.done_when);
  }
  return plan;
}

}  // namespace ballast::report
