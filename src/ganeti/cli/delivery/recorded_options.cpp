// SPDX-License-Identifier: BSD-2-Clause
#include "recorded_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "../options/rows.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/ganeti/cli/delivery/plan_check.hpp"
#include "ballast/ganeti/cli/delivery/plan_delivery.hpp"

namespace ballast::ganeti::cli {
namespace {

/// A recorded value as the words that were typed. A flag is one empty word.
std::vector<std::string> typed_words(const Value* value) {
  if (value == nullptr) return {};
  const auto* list = value->get<ValueList>();
  std::vector<std::string> words;
  for (const Value& one : list == nullptr ? ValueList{*value} : *list) {
    if (const auto* text = one.get<std::string>()) words.push_back(*text);
    if (const auto* number = one.get<double>()) words.push_back(fmt::format("{}", *number));
    if (const auto* whole = one.get<std::int64_t>()) words.push_back(std::to_string(*whole));
    if (one == Value(true)) words.emplace_back();
  }
  return words;
}

void warn_of_skipped(std::string_view option, std::string_view word, std::string_view why,
                     Output& output) {
  output.note(fmt::format("Warning: the plan was made with --{} {}, which is not applied: {}\n",
                          option, quoted(word), why));
}

void reapply(const ballast::cli::Option& option, const std::string& word, Output& output) {
  // A recorded pipe or terminal would block, or yield other data than the planner read.
  std::error_code ignored;
  if (option.completion == "file" && (word == "-" || word.starts_with("/dev/") ||
                                      !std::filesystem::is_regular_file(word, ignored)))
    return warn_of_skipped(option.name, word, "there is no such file; give the option again",
                           output);
  const bool is_bare =
      option.takes == Takes::Nothing || (option.takes != Takes::Value && word.empty());
  const Status applied = is_bare ? option.apply(std::nullopt) : option.apply(word);
  if (!applied) warn_of_skipped(option.name, word, applied.error().message, output);
}

void reapply_row(const plan::Plan& plan, const TableRow& row, Output& output) {
  std::vector<std::string> words = typed_words(plan.options.find(row.option.name));
  if (!row.second_key.empty() && row.second_key != kOwnRulesKey)
    append_all(words, typed_words(plan.options.find(row.second_key)));
  if (row.option.list == ListKind::Joined && !words.empty()) words = {join(words, ",")};
  for (const std::string& word : words) reapply(row.option, word, output);
}

void reapply_rules(const plan::Plan& plan, const OptionTable& table, Output& output) {
  for (const std::string& rule : typed_words(plan.options.find(kOwnRulesKey))) {
    for (const TableRow& row : table) {
      const std::string prefix = fmt::format("--{} ", row.option.name);
      if (row.in_plan == InPlan::Reapplied && row.second_key == kOwnRulesKey &&
          rule.starts_with(prefix))
        reapply(row.option, rule.substr(prefix.size()), output);
    }
  }
}

/// The recorded names that still exist, as indices.
template <class Named>
std::vector<std::size_t> still_there(const plan::Plan& plan, std::string_view option,
                                     const std::vector<Named>& all, Output& output) {
  std::vector<std::size_t> found;
  for (const std::string& name : typed_words(plan.options.find(option))) {
    if (const auto index = resolve_name(all, name)) {
      found.push_back(*index);
    } else {
      warn_of_skipped(option, name, "the snapshot has no such name", output);
    }
  }
  return found;
}

}  // namespace

Value shaping_options(const Settings& settings) {
  return with_recorded(Value::map(), shared_table, settings);
}

bool is_reapplied_option(std::string_view key) {
  Settings unused;
  return std::ranges::any_of(shared_table(unused), [&](const TableRow& row) {
    return (row.in_plan == InPlan::Reapplied || row.in_plan == InPlan::ReappliedByName) &&
           ((row.value && row.option.name == key) || (row.second_value && row.second_key == key));
  });
}

Settings with_recorded_options(const plan::Plan& plan, Settings settings, Output& output) {
  const Value given = shaping_options(settings);
  const bool wants_daemons = settings.load.monitoring;
  const OptionTable table = shared_table(settings);
  for (const TableRow& row : table) {
    const std::string& name = row.option.name;
    if (row.in_plan != InPlan::Reapplied || !row.value || given.find(name) != nullptr) continue;
    // An option may be given with its default value. A repeated one cannot, and --reserve
    // memory=SIZE must not replace the recorded reserves of storage units.
    if (row.option.list != ListKind::Repeated && contains(settings.given_options, name)) continue;
    // A text snapshot has its own storage units.
    if (name == "storage-from" && settings.source.text_file) continue;
    reapply_row(plan, row, output);
  }
  if (given.find(kOwnRulesKey) == nullptr) reapply_rules(plan, table, output);
  // The host names come from the snapshot, but only the user may decide to contact them.
  LoadSettings& load = settings.load;
  if (load.monitoring && !wants_daemons && !load.monitoring_file) {
    load.monitoring = false;
    output.note(
        "Warning: the plan was made with --mond, which is not applied: a plan file cannot make "
        "hplan contact the monitoring daemons; give the option again\n");
  }
  return settings;
}

void apply_recorded_names(const plan::Plan& plan, Snapshot& snapshot, LimitSettings& limits,
                          Output& output) {
  Cluster& cluster = snapshot.cluster;
  if (limits.offline_nodes.empty()) {
    for (const std::size_t node : still_there(plan, "offline", cluster.nodes, output))
      limits.offline_nodes.push_back(cluster.nodes[node].name);
  }
  if (plan.options.find("select-instances") != nullptr) {
    const auto selected = still_there(plan, "select-instances", cluster.instances, output);
    for (std::size_t i = 0; i < cluster.instances.size(); ++i) {
      if (std::ranges::find(selected, i) == selected.end()) cluster.instances[i].is_movable = false;
    }
  }
  for (const std::size_t i : still_there(plan, "exclude-instances", cluster.instances, output))
    cluster.instances[i].is_movable = false;
}

}  // namespace ballast::ganeti::cli
