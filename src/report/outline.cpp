// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/outline.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "ballast/core/collect.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/report/words.hpp"
#include "sentences.hpp"
#include "systems/table.hpp"

namespace ballast::report {
namespace {

/// A step under the action that the outline files it by.
struct Entry {
  const plan::Step* step = nullptr;
  std::string action;
  bool is_follow_up = false;  ///< it completes an earlier step, and only extends its range
};
using Run = std::vector<Entry>;

std::vector<Entry> outline_entries(const plan::Plan& plan) {
  std::vector<Entry> entries;
  std::set<std::string_view> deleted;
  for (const plan::Step& step : plan.steps) {
    Entry entry{&step, is_instance_move(step) ? "move" : step.action};
    // The FoundationDB operator updates a pod by deleting it and creating it again.
    if (step.subject.kind == "process_group" && step.action == "delete-pod") {
      entry.action = "recreate-pod";
      deleted.insert(step.subject.name);
      for (const plan::Subject& target : step.targets) deleted.insert(target.name);
    } else if (step.action == "create-pod" && deleted.contains(step.subject.name) &&
               std::ranges::all_of(step.targets, [&](const plan::Subject& target) {
                 return deleted.contains(target.name);
               })) {
      entry = {&step, "recreate-pod", true};
    }
    entries.push_back(std::move(entry));
  }
  return entries;
}

/// Bookkeeping is shown only if the plan has nothing else, and waits only if it has neither.
void drop_minor(std::vector<Entry>& entries, Outline& outline) {
  const auto is_wait = [](const Entry& entry) { return entry.action == "wait"; };
  const auto is_minor = [](const Entry& entry) { return is_bookkeeping(entry.action); };
  if (!std::ranges::all_of(entries, is_wait)) outline.waits = std::erase_if(entries, is_wait);
  if (!std::ranges::all_of(entries, is_minor))
    outline.bookkeeping = std::erase_if(entries, is_minor);
}

enum class Folding { None, Neighbours, ByGroup, ByAction };

std::vector<Run> folded(const plan::Plan& plan, const std::vector<Entry>& entries,
                        Folding folding) {
  std::vector<Run> runs;
  std::map<std::string, std::size_t> latest;
  for (const Entry& entry : entries) {
    std::string key = entry.action;
    if (table_of(plan.system).folds_by_group && folding != Folding::ByAction)
      key += " " + entry.step->subject.group;
    // Nodes that reboot together are what a person needs to see.
    if (entry.action == "reboot" && folding == Folding::Neighbours)
      key += std::to_string(entry.step->phase);
    const auto known = latest.find(key);
    const bool joins =
        known != latest.end() && folding != Folding::None &&
        (folding != Folding::Neighbours || entry.is_follow_up || known->second + 1 == runs.size());
    if (!joins) {
      latest[key] = runs.size();
      runs.emplace_back();
    }
    runs[latest[key]].push_back(entry);
  }
  return runs;
}

std::string nodes_text(const Value& placement) {
  const Value* secondary = placement.find("secondary");
  return value_text(*placement.find("primary")) +
         (secondary == nullptr ? "" : ":" + value_text(*secondary));
}

std::string move_text(const plan::Step& step) {
  const std::string_view verb = step.action == "migrate"    ? "Migrate"
                                : step.action == "failover" ? "Fail over"
                                                            : "Move";
  return fmt::format("{} {} from {} to {}", verb, step.subject.name, nodes_text(step.from),
                     nodes_text(step.to));
}

void append_units(const plan::Step& step, std::vector<std::string>& names) {
  const Value* value = step.system.find("storage_units");
  if (const auto* units = value == nullptr ? nullptr : value->get<ValueMap>()) {
    for (const auto& unit : *units) append_once(names, unit.first);
  }
}

/// The distinct subjects of a run, and how they are spread over time.
struct Tally {
  std::vector<std::string> names;
  std::vector<std::pair<std::string, int>> groups;
  std::set<int> phases;
  std::vector<std::string> units;  ///< the storage units that the steps fill
  std::size_t mentions = 0;
  double bytes = 0;

  explicit Tally(const Run& run) {
    std::set<std::string_view> seen;
    const auto add = [&](const plan::Subject& subject) {
      ++mentions;
      if (!seen.insert(subject.name).second && !subject.name.ends_with('?')) return;
      names.push_back(subject.name);
      auto group = std::ranges::find(groups, subject.group, &std::pair<std::string, int>::first);
      if (group == groups.end()) group = groups.emplace(groups.end(), subject.group, 0);
      ++group->second;
    };
    for (const Entry& entry : run) {
      if (entry.is_follow_up) continue;
      add(entry.step->subject);
      for (const plan::Subject& target : entry.step->targets) {
        if (target.kind == entry.step->subject.kind) add(target);
      }
      phases.insert(entry.step->phase);
      append_units(*entry.step, units);
      bytes += static_cast<double>(entry.step->cost.bytes.value_or(0));
    }
  }

  [[nodiscard]] std::string pace() const {
    if (phases.size() == 1) return "";
    if (names.size() == 1 || mentions == phases.size() * names.size())
      return fmt::format(", {} times", phases.size());
    return phases.size() == mentions ? ", one at a time"
                                     : fmt::format(", in {} batches", phases.size());
  }

  [[nodiscard]] std::string list(std::size_t most) const {
    if (names.size() == most + 1 && groups.size() < 2) return join(names, ", ");
    if (names.size() <= most || groups.size() < 2 || groups.size() > most + 2)
      return listed(names, most);
    std::vector<std::string> parts;
    parts.reserve(groups.size());
    for (const auto& [group, count] : groups) parts.push_back(fmt::format("{} ({})", group, count));
    return join(parts, ", ");
  }
};

/// TiDB Operator v2 has groups instead of StatefulSets, but both have the same kind in a plan.
std::string subject_noun(const plan::Plan& plan, const plan::Step& step) {
  return plan.profile == "v2" && step.subject.kind == "statefulset" ? "group"
                                                                    : kind_noun(step.subject.kind);
}

std::string run_text(const plan::Plan& plan, const Run& run, const Tally& tally) {
  const plan::Step& step = *run.front().step;
  if (run.size() == 1 && is_instance_move(step)) return move_text(step);
  const ActionRow* row = action_row(run.front().action);
  const auto phrase = [&](const std::string& subjects) {
    return (row == nullptr || row->phrase.empty()
                ? fmt::format("Run {} on {}", step.action, subjects)
                : fmt::format(fmt::runtime(row->phrase), subjects)) +
           tally.pace();
  };
  const std::string noun =
      row == nullptr || row->noun.empty() ? subject_noun(plan, step) : std::string(row->noun);
  if (tally.names.size() > 1) {
    return fmt::format("{}: {}", phrase(counted(tally.names.size(), noun)),
                       tally.list(step.action == "reboot" ? 8 : 3));
  }
  std::string text = phrase(noun + " " + step.subject.name);
  if (step.action == "change_tier" && !step.changes.empty())
    text += fmt::format(" to {}", value_text(step.changes.back().to));
  if (step.action == "create-statefulset" && step.detail.starts_with("replicas "))
    text += fmt::format(" ({})", detail_text(step));
  return text;
}

OutlineItem item_of(const plan::Plan& plan, const Run& run) {
  constexpr double kMostBytes = 9e18;
  const Tally tally(run);
  std::string text = run_text(plan, run, tally);
  if (tally.bytes > 0) {
    text += fmt::format(" ({} {})",
                        size_text(static_cast<std::int64_t>(std::min(tally.bytes, kMostBytes))),
                        tally.units.empty() ? "to copy" : "to " + listed(tally.units, 3));
  }
  const plan::Step& step = *run.front().step;
  OutlineItem item{step.n, run.back().step->n, text + "."};
  constexpr std::size_t kMostNumbers = 4;
  if (run.size() <= kMostNumbers && std::ranges::none_of(run, &Entry::is_follow_up) &&
      item.last - item.first >= std::ssize(run)) {
    for (const Entry& entry : run) item.numbers.push_back(entry.step->n);
  }
  const auto command =
      std::ranges::find(step.commands, plan::CommandUse::Hand, &plan::Command::use);
  if (run.size() == 1 && step.action == "kill-processes" && command != step.commands.end())
    item.command = command->text;
  return item;
}

}  // namespace

bool is_instance_move(const plan::Step& step) {
  return step.subject.kind == "instance" && step.changes.empty() &&
         step.from.find("primary") != nullptr && step.to.find("primary") != nullptr;
}

bool is_bookkeeping(std::string_view action) { return is_kind(action, ActionKind::Bookkeeping); }

std::string OutlineItem::range() const {
  if (!numbers.empty()) return fmt::format("{}", fmt::join(numbers, ","));
  return first == last ? std::to_string(first) : fmt::format("{}-{}", first, last);
}

std::string Outline::label(std::size_t item) const { return items[item].range(); }

Outline outline_of(const plan::Plan& plan) {
  Outline outline;
  std::vector<Entry> entries = outline_entries(plan);
  drop_minor(entries, outline);
  // An administrator runs the moves of Ganeti, so each gets its own line while that is practical.
  const bool is_ganeti = !has_operator(plan.system);
  const bool lists_each = is_ganeti && std::ranges::none_of(entries, [](const Entry& entry) {
                            return entry.action == "reboot";
                          });
  const std::size_t most = is_ganeti ? 40 : 12;
  std::vector<Run> runs = folded(plan, entries, lists_each ? Folding::None : Folding::Neighbours);
  if (runs.size() > most) runs = folded(plan, entries, Folding::Neighbours);
  if (runs.size() > most) runs = folded(plan, entries, Folding::ByGroup);
  if (runs.size() > 2 * most) runs = folded(plan, entries, Folding::ByAction);
  for (const Run& run : runs) outline.items.push_back(item_of(plan, run));
  // A range is shorter, and clear if its gaps are only steps that the outline leaves out.
  for (OutlineItem& item : outline.items) {
    const auto overlaps = [&](const OutlineItem& other) {
      return &other != &item && other.first < item.last && item.first < other.last;
    };
    if (!is_ganeti && std::ranges::none_of(outline.items, overlaps)) item.numbers.clear();
  }
  return outline;
}

std::string step_title(const plan::Step& step, const plan::Subject& subject) {
  std::string kind = subject.kind;
  std::ranges::replace(kind, '_', '-');
  const bool is_named =
      step.action.find(kind == "config-map" ? "configmap" : kind) != std::string::npos;
  return step.action + " " +
         subject_text({is_named ? "" : subject.kind, subject.name, subject.group});
}

}  // namespace ballast::report
