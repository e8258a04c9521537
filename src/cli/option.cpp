// SPDX-License-Identifier: BSD-2-Clause
#include "cli/option.hpp"

#include <algorithm>
#include <utility>

#include "core/strings.hpp"

namespace ballast::cli {
namespace {

template <class T, class Change>
T changed_copy(T copy, Change change) {
  change(copy);
  return copy;
}

}  // namespace

Option Option::with_optional_value() const {
  return changed_copy(*this, [](Option& copy) { copy.takes = Takes::OptionalValue; });
}

Option Option::as_list(ListKind kind) const {
  return changed_copy(*this, [&](Option& copy) { copy.list = kind; });
}

Option Option::then(std::function<void()> effect) const {
  Option copy = *this;
  copy.apply = [read = apply, effect = std::move(effect)](OptionValue given) {
    Status status = read(given);
    if (status) effect();
    return status;
  };
  return copy;
}

Option Option::recorded_as(std::function<Value()> recorded) const {
  return changed_copy(*this, [&](Option& copy) { copy.value = std::move(recorded); });
}

Option Option::unwrapped_if_single() const {
  return recorded_as([all = value] {
    const Value values = all();
    const auto* items = values.get<ValueList>();
    return items != nullptr && items->size() == 1 ? items->front() : values;
  });
}

HelpSection common(std::string_view heading) {
  return changed_copy(HelpSection(heading), [](HelpSection& copy) { copy.is_common = true; });
}

Option::Option(Option shared, std::string tool_names, HelpSection section, InPlan use)
    : Option(std::move(shared)) {
  id = name;
  tools = std::move(tool_names);
  in_plan = use;
  group = section.heading;
  is_common = section.is_common;
  is_reference = tools.contains(':');
}

Option::Option(std::string_view names, std::string tool_names, HelpSection section, InPlan use,
               Option binding, std::string help_text)
    : Option(std::move(binding), std::move(tool_names), section, use) {
  if (names.find(',') == 1) {
    letter = names.front();
    names.remove_prefix(2);
  }
  id = names;
  name = names.substr(0, names.find('@'));
  help = std::move(help_text);
}

Option Option::needing(std::string other) const {
  return changed_copy(*this, [&](Option& copy) { copy.needs.push_back(std::move(other)); });
}

Option Option::excluding(const std::vector<std::string>& others) const {
  return changed_copy(*this, [&](Option& copy) { copy.excludes = others; });
}

Option Option::always_recorded() const {
  return changed_copy(*this, [](Option& copy) { copy.is_always_recorded = true; });
}

Option Option::for_one_cluster() const {
  return changed_copy(*this, [](Option& copy) { copy.needs_one_cluster = true; });
}

Option Option::as_output(std::vector<std::string> suffixes) const {
  Option copy = *this;
  copy.written_suffixes = std::move(suffixes);
  return copy;
}

Option Option::also_under(std::string key, std::function<Value()> recorded) const {
  Option copy = *this;
  copy.second_key = std::move(key);
  copy.second_value = std::move(recorded);
  return copy;
}

bool Option::is_for(std::string_view tool) const {
  return std::ranges::any_of(split(tools, ' '), [&](std::string_view word) {
    return word.substr(0, word.find(':')) == tool;
  });
}

std::optional<int> Option::htools_position(std::string_view tool) const {
  const std::string prefix = std::string(tool) + ":";
  for (const std::string_view word : split(tools, ' ')) {
    if (word.starts_with(prefix)) return std::stoi(std::string(word.substr(prefix.size())));
  }
  return std::nullopt;
}

}  // namespace ballast::cli
