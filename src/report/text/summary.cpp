// SPDX-License-Identifier: BSD-2-Clause
// The short form of a plan.
#include "report/text/summary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "plan/changes.hpp"
#include "plan/effects.hpp"
#include "plan/estimate.hpp"
#include "report/pool.hpp"
#include "report/text/procedure.hpp"
#include "report/text/text.hpp"
#include "report/text/user_commands.hpp"
#include "report/text/words.hpp"
#include "report/verdict/causes.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/consequences.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

std::string with_steps(const plan::Plan& plan, std::string text, const std::vector<int>& steps) {
  if (steps.empty() || !numbers_steps(plan)) return text;
  const std::set<int> distinct(steps.begin(), steps.end());
  const auto numbers = mapped(distinct, [](int number) { return std::to_string(number); });
  if (text.ends_with('.')) text.pop_back();
  return annotated(
      std::move(text),
      fmt::format("({} {})", of_count(numbers.size(), "step", "steps"), listed(numbers, 4)));
}

std::string with_code(const plan::Plan& plan, const std::string& text, const std::string& code) {
  const bool shows_code = has_operator(plan.system) && !text.empty() && !text.contains(code);
  if (shows_code) return followed_by_code(text, code);
  return text.empty() ? code : text;
}

/// For a plan without differences, because no step lists a number of pods as a changed field. A
/// blocked plan may stop at any number.
std::vector<plan::Difference> pod_count_changes(const plan::Plan& plan) {
  std::vector<plan::Difference> changes;
  const auto* before = plan.before.get<ValueMap>();
  if (plan.differences || before == nullptr || stops_early(plan)) return changes;
  const std::string_view key = table_of(plan.system).count_key;
  for (const auto& [set, values] : *before) {
    const Value* after = plan.after.find(set);
    const Value* from = values.find(key);
    const Value* to = after == nullptr ? nullptr : after->find(key);
    if (from == nullptr || to == nullptr || *from == *to) continue;
    changes.push_back({{group_label(set) + " pods", *from, *to}, plan::Coverage::Planned});
  }
  return changes;
}

/// Whether the summary says the same in its headline, as a cause, or in its list of the instances
/// that are shut down.
bool is_said_elsewhere(const plan::Plan& plan, const plan::Warning& warning) {
  const bool follows_from_block = warning.code == "left-unhealthy" && stops_early(plan);
  const bool is_only_one =
      warning.severity != plan::Severity::Danger &&
      std::ranges::count(plan.warnings, warning.code, &plan::Warning::code) == 1;
  const bool repeats_block = std::ranges::any_of(plan.blocked, [&](const plan::Blocked& blocked) {
    const bool has_code = blocked.code == warning.code;
    const bool has_text = !blocked.text.empty() && warning.text == blocked.text;
    return has_text ? has_code || !warning.rule.empty()
                    : has_code && is_only_one && blocked.subject.kind == "cluster";
  });
  // If steps make a condition of the cluster matter, a second warning repeats it and says so.
  const bool has_twin =
      !warning.rule.empty() && std::ranges::any_of(plan.warnings, [&](const auto& one) {
        // The warnings of a blocked drain name no steps.
        const bool is_its_harm = &one + 1 == &warning && warning.steps.empty() &&
                                 (!one.steps.empty() || has_effect(one.code, Effect::Worsens));
        return &one < &warning && one.rule == warning.rule && one.subject == warning.subject &&
               one.code != warning.code && (one.text == warning.text || is_its_harm);
      });
  return follows_from_block || warning.code == "STOPPED" || repeats_block || has_twin;
}

/// A finding that adds nothing if the plan also has the block, warning or note `by`.
struct Implied {
  std::string_view code;
  std::string_view by;
};

constexpr auto kImplied = std::to_array<Implied>({
    {"alias", "not-in-crd"},
    {"cluster-new", "if-running"},
    {"cluster-new", "blocked-if-running"},
    {"cluster-new", "fails-if-running"},
    {"cluster-new", "open-if-running"},
    {"outage-tolerance", "degraded"},
    {"N-IN-PLACE", "W-STORAGE-SHRINK"},
});

/// Whether other facts of the plan say what this code says. The plans of earlier releases lack
/// them.
bool is_superseded(const plan::Plan& plan, std::string_view code) {
  const auto has_code = [&](std::string_view other) {
    return contains(plan.blocked, other, &plan::Blocked::code) ||
           contains(plan.warnings, other, &plan::Warning::code) ||
           contains(plan.notes, other, &CodedText::code);
  };
  const auto applies = [&](const Implied& row) { return row.code == code && has_code(row.by); };
  if (std::ranges::any_of(kImplied, applies)) return true;

  if (code == "unbounded-replacement") return plan.totals.extra.has_value();
  if (code == "A-CORDON") return !plan.start_commands.empty();
  if (code == "N-PROPOSAL") return !plan.steps.empty();
  // Beyond hosts and fault domains, that note also counts data halls and data centers.
  if (const Value* units = plan.before.find("tolerance"); code == "outage-tolerance")
    return plan.tolerance && units != nullptr && units->find("data_halls") == nullptr &&
           units->find("data_centers") == nullptr;
  return (code == "outage-margin" || code == "fault-tolerance") && plan.tolerance;
}

/// Whether the headline has the values of a difference that it may state.
bool is_in_headline(const plan::Plan& plan, const plan::Difference& difference) {
  const auto has = [&](const Value& value) {
    std::string text = value_text(value);
    if (const auto* flag = value.get<bool>()) text = *flag ? "true" : "false";
    if (plan::is_new_version(difference.change)) text.erase(0, text.rfind(':') + 1);
    return value.is_null() || value == Value::list() || plan.headline.contains(text);
  };
  const plan::Change& change = difference.change;
  return plan::fits_headline(plan, difference) && !change.to.is_null() && has(change.from) &&
         has(change.to);
}

/// Whether an assignment of the goal's edit shows the new value.
bool is_set_by_goal(const plan::Plan& plan, const plan::Difference& difference) {
  const auto sets_it = [&](const std::string& assignment) {
    const std::string key = "spec." + assignment.substr(0, assignment.find_first_of("[="));
    const std::string& path = difference.change.path;
    return path == key || path.starts_with(key + ".") || path.starts_with(key + "[");
  };
  return plan.goal && difference.coverage != plan::Coverage::Unchecked &&
         std::ranges::any_of(plan.goal->set, sets_it);
}

/// The text without the name of its subject, if it starts with that.
std::string_view predicate_of(const plan::Warning& warning) {
  const std::string_view text = warning.text;
  return text.starts_with(warning.subject.name) ? text.substr(warning.subject.name.size()) : text;
}

/// Neighbouring warnings that differ only in their subject become one.
std::vector<plan::Warning> merged_warnings(const plan::Plan& plan, plan::Severity severity) {
  std::vector<plan::Warning> merged;
  std::vector<std::string> names;
  const plan::Warning* first = nullptr;
  for (const plan::Warning& warning : plan.warnings) {
    if (warning.severity != severity || is_said_elsewhere(plan, warning)) continue;
    if (first == nullptr || names.empty() || warning.subject.name.empty() ||
        merged.back().code != warning.code || predicate_of(*first) != predicate_of(warning) ||
        (numbers_steps(plan) && merged.back().steps != warning.steps)) {
      first = &warning;
      merged.push_back(warning);
      names.clear();
    }
    if (!warning.subject.name.empty()) append_once(names, warning.subject.name);
    if (names.size() < 2) continue;

    if (predicate_of(*first) == first->text) {
      merged.back().subject = {"", listed(names), ""};
    } else {
      merged.back().text = fmt::format("{} (and likewise {}){}", names.front(),
                                       listed(std::span(names).subspan(1)), predicate_of(*first));
    }
  }
  return merged;
}

struct SharedBlock {
  plan::Blocked blocked;
  std::vector<std::string> peers;  ///< the other clusters of the database with the same block
};

/// One outage of FoundationDB stops several reconcilers, or the operators of several clusters.
std::vector<SharedBlock> distinct_blocks(const plan::Plan& plan) {
  const bool is_roll = plan.system == plan::System::Pool;
  const auto cause_of = [&](const plan::Blocked& blocked) {
    return std::tuple(
        blocked.cause.empty() ? blocked.text : blocked.cause,
        is_roll || blocked.subject.kind == "cluster" ? plan::Subject{} : blocked.subject,
        blocked.required, blocked.observed);
  };
  std::vector<SharedBlock> distinct;
  for (const plan::Blocked& blocked : plan.blocked) {
    const auto is_same = [&](const SharedBlock& known) {
      return cause_of(known.blocked) == cause_of(blocked);
    };
    SharedBlock* same = has_operator(plan.system) ? find_where(distinct, is_same) : nullptr;
    if (same == nullptr) {
      distinct.push_back({blocked, {}});
    } else if (!is_roll && same->blocked.subject != blocked.subject) {
      append_once(same->peers, blocked.subject.name);
    }
  }
  return distinct;
}

class Summariser {
 public:
  explicit Summariser(const plan::Plan& plan) : plan_(plan) {}

  Summary run() {
    // The user performs a temporary drain, so its commands already are its steps.
    if (!is_temporary_drain(plan_) || plan_.start_commands.empty())
      out_.outline = outline_of(plan_);
    review_ = review_of(plan_);
    out_.verdict = verdict_from(plan_, review_);
    add_warnings(plan::Severity::Danger, "Danger", Safety::Unsafe, out_.alerts);
    add_blocks();
    append_all(out_.alerts, route_remarks(plan_));
    add_consequences();
    add_downtime();
    add_warnings(plan::Severity::Warning, "Warning", Safety::Caution, out_.alerts);
    add_risks();
    add_changes();
    add_texts(plan_.deferred, "Not in this plan");
    add_texts(plan_.later, "Later");
    add_texts(plan_.assumptions, kAssumedLabel);
    add_warnings(plan::Severity::Note, kNoteLabel, Safety::Safe, out_.remarks);
    const std::vector<Remark> commands = user_commands(plan_);
    const auto stands_alone = [&](const CodedText& note) {
      return commands.empty() || !is_among_commands(note.code);
    };
    add_texts(filtered(plan_.notes, stands_alone), kNoteLabel);
    add_way_back();
    add_start();
    append_all(out_.start, commands);
    add_fullest();
    if (!has_operator(plan_.system)) shorten_names();
    return std::move(out_);
  }

 private:
  /// Remarks with the same code stand together, and only the first few of them are printed.
  class Groups {
   public:
    void add(const std::string& code, Remark remark) {
      const auto [at, is_new] = index_.try_emplace(code, groups_.size());
      if (is_new) groups_.emplace_back();
      groups_[at->second].push_back(std::move(remark));
    }
    [[nodiscard]] bool is_empty() const { return groups_.empty(); }
    void move_to(std::vector<Remark>& into, std::size_t most) {
      for (std::vector<Remark>& group : groups_) {
        const std::size_t all = group.size();
        if (all > most) {
          group.resize(most - 1);
          group.back().lines.push_back(
              {fmt::format("... and {} more of this kind.", all - group.size())});
        }
        std::ranges::move(group, std::back_inserter(into));
      }
    }

   private:
    std::map<std::string, std::size_t> index_;
    std::vector<std::vector<Remark>> groups_;
  };

  /// Any code that is neither routine nor a part of the verdict is shown, so none is overlooked.
  [[nodiscard]] bool is_hidden(const std::string& code) const {
    const CodeRow* row = code_row(code);
    // If the steps needed this input, the verdict would ask for it.
    const bool is_needless = row != nullptr && row->effect == Effect::Assumes &&
                             !row->needs.empty() && !plan_.steps.empty();
    // The verdict names all that such an assumption leaves open.
    const bool is_in_verdict =
        row != nullptr && row->effect == Effect::Unseen && row->severity == plan::Severity::Note;
    return is_in_verdict || review_.reported.contains(code) || review_.premised.contains(code) ||
           is_routine(code) || is_needless || has_effect(code, Effect::Outage) ||
           has_effect(code, Effect::Qualifies) || is_superseded(plan_, code);
  }

  /// A recovery overrides the soft limits on purpose, and a note lists those that stay exceeded.
  [[nodiscard]] bool is_overridden(const std::string& code) const {
    return is_recovery(plan_) && contains(plan_.notes, "LIMITS_EXCEEDED", &CodedText::code) &&
           contains(split("AGAINST_POLICY EXCLUSION_CONFLICT NOT_N_PLUS_ONE RATIO_EXCEEDED", ' '),
                    code);
  }

  /// A code without a clause of its own gives the verdict the text of its warning.
  [[nodiscard]] bool is_quoted_by_verdict(const plan::Warning& warning) const {
    const auto quotes = [&](const Check& check) {
      return check.is_preexisting && check.text == warning.text;
    };
    // The verdict shortens a longer list.
    return warning.severity == plan::Severity::Warning && !leaves_problems_to_warnings(review_) &&
           std::ranges::any_of(review_.checks, quotes) &&
           std::ranges::count(review_.checks, Level::ExistingProblem, check_level) <=
               kMostExistingProblems;
  }

  void add_warnings(plan::Severity severity, std::string_view label, Safety level,
                    std::vector<Remark>& into) {
    Groups groups;
    std::vector<std::string> overridden;
    for (plan::Warning warning : merged_warnings(plan_, severity)) {
      if (severity != plan::Severity::Danger && is_hidden(warning.code)) continue;
      if (warning.subject.name.empty() && is_quoted_by_verdict(warning)) continue;
      if (severity == plan::Severity::Warning && is_overridden(warning.code)) {
        append_once(overridden, "[" + warning.code + "]");
        continue;
      }

      const bool is_unplanned = warning.subject.kind == plan::kUnplannedKind;
      if (warning.text.find(warning.subject.name) != std::string::npos) warning.subject = {};
      if (is_unplanned) warning.subject.kind.clear();
      std::string text = warning.text;
      if (!warning.subject.name.empty()) text.insert(0, subject_text(warning.subject) + ": ");
      text = with_steps(plan_, text, warning.steps);
      const bool is_existing = severity == plan::Severity::Warning && warning.steps.empty() &&
                               has_effect(warning.code, Effect::Existing) &&
                               leaves_problems_to_warnings(review_);
      groups.add(warning.code, {is_existing ? "Existing problem" : label,
                                with_code(plan_, text, warning.code),
                                {},
                                level});
    }
    groups.move_to(into, severity == plan::Severity::Danger ? 6 : 4);
    if (!overridden.empty())
      into.push_back(
          {label,
           "starting the instances takes priority over the soft limits; -v lists each case " +
               joined(overridden, " "),
           {},
           level});
  }

  /// A drain can be permanent or temporary, so it first says whether it can be undone, unless it
  /// cannot start at all.
  void add_consequences() {
    const auto graver = std::ssize(out_.alerts);
    append_all(out_.alerts, consequences_of(plan_, review_));
    const auto first = out_.alerts.begin() + graver;
    if (is_drain(plan_) && !plan_.steps.empty() && first != out_.alerts.end())
      std::rotate(out_.alerts.begin(), first, first + 1);
  }

  void add_blocks() {
    Groups groups;
    bool has_unsafe_block = false;
    const Check* completion = find_by(review_.checks, kCompletion, &Check::code);
    const bool quotes_cause = completion != nullptr && completion->brief.empty();
    for (auto& [blocked, peers] : distinct_blocks(plan_)) {
      // If the verdict ends with the requirement of the first block, only its finding is new here.
      if (const auto* found = blocked.observed.get<std::string>();
          found != nullptr && groups.is_empty() && blocked.required == Value(blocked.cause) &&
          quotes_cause && completion->text == blocked.cause) {
        blocked.required = blocked.cause = std::string(*found);
        blocked.observed = {};
      }

      Remark remark{"Why it is blocked", cause_text(plan_, blocked), {}, Safety::Blocked};
      if (!peers.empty()) remark.lines.push_back({"The same applies to " + listed(peers) + "."});
      // The cause of a Ganeti block already states its values.
      if (has_operator(plan_.system)) {
        for (std::string& line : block_values(blocked)) remark.lines.push_back({std::move(line)});
      }
      if (is_planners_block(plan_, blocked) && !std::exchange(has_unsafe_block, true))
        remark.lines.push_back({std::string(kUncheckedByOperator)});
      // An unmet requirement and its fixes already say what the chain of waits says.
      const bool is_explained = blocked.required.is_string() && !blocked.remedies.empty();
      if (!blocked.cycle.empty() && !is_explained) remark.lines.push_back({deadlock_text(blocked)});
      append_all(remark.lines, remedy_lines(fixes_of(plan_, blocked)));
      // Instances that stay for different reasons need different fixes.
      groups.add(blocked.code + " " + blocked.gate, std::move(remark));
    }
    groups.move_to(out_.alerts, has_operator(plan_.system) ? 6 : 4);
  }

  void add_downtime() {
    constexpr std::size_t kMostNames = 30;
    const plan::Downtime downtime = plan::downtime_of(plan_);
    if (downtime.names.empty()) return;
    out_.alerts.push_back(
        {"Downtime",
         fmt::format("{} {}", of_count(downtime.names.size(), "instance", "instances"),
                     listed(downtime.names, kMostNames)),
         {},
         Safety::Caution});
  }

  void add_risks() {
    std::vector<CodedText> risks;
    std::map<std::string, std::vector<int>> steps;
    for (const plan::Step& step : plan_.steps) {
      if (is_noticed(plan_, step)) continue;
      for (const CodedText& risk : step.risks) {
        if (steps[risk.text].empty()) risks.push_back(risk);
        steps[risk.text].push_back(step.n);
      }
    }
    Groups groups;
    for (const CodedText& risk : risks) {
      if (is_hidden(risk.code) || is_overridden(risk.code)) continue;
      const std::string& text = risk.text.empty() ? risk.code : risk.text;
      groups.add(risk.code,
                 {"Risk", with_steps(plan_, text, steps[risk.text]), {}, Safety::Caution});
    }
    groups.move_to(out_.alerts, 3);
  }

  void add_changes() {
    if (!has_operator(plan_.system)) return;
    std::vector<plan::Difference> fields = pod_count_changes(plan_);
    append_all(fields, plan::differences_of(plan_));
    // A blocked drain has no commands, so only the list shows which edit it stands for.
    const bool hides_edit = is_drain(plan_) && plan_.start_commands.empty();
    std::erase_if(fields, [&](const plan::Difference& one) {
      return (!hides_edit && is_in_headline(plan_, one)) || is_set_by_goal(plan_, one);
    });

    // A list that is cut keeps the fields that the reader must judge, and then the short ones.
    const auto rank = [](const plan::Difference& one) {
      const bool is_open =
          one.coverage == plan::Coverage::Unchecked || one.coverage == plan::Coverage::Reported;
      return std::tuple(!is_open, one.coverage == plan::Coverage::NoEffect,
                        std::ranges::count(one.change.path, '[') > 1);
    };
    std::ranges::stable_sort(fields, {}, rank);
    for (plan::Difference& field : fields) {
      // The findings follow at once, so the list need not point to them.
      if (field.coverage == plan::Coverage::Reported)
        field = {field.change, plan::Coverage::Planned};
      out_.changes.push_back(difference_text(field));
    }

    constexpr std::size_t kMostChanges = 24;
    if (fields.size() <= kMostChanges) return;
    out_.changes.resize(kMostChanges);
    out_.changes.back() = fmt::format("... and {} more.", fields.size() - kMostChanges + 1);
  }

  void add_texts(const std::vector<CodedText>& texts, std::string_view label) {
    Groups groups;
    for (const CodedText& text : texts) {
      if (is_hidden(text.code)) continue;
      if (text.code == "GROW_COMMAND") {
        groups.add(text.code, {"Afterwards", "grow the instance", {{text.text, true}}});
        continue;
      }
      const CodeRow* row = code_row(text.code);
      const bool has_short_form =
          row != nullptr && row->effect == Effect::None && !row->clause.empty();
      groups.add(text.code, {label, has_short_form ? std::string(row->clause)
                                                   : with_code(plan_, text.text, text.code)});
    }
    groups.move_to(out_.remarks, 4);
  }

  void add_way_back() {
    std::vector<RemarkLine> commands;
    for (const CodedText& note : plan_.notes) {
      if (note.code == "MOVE_BACK_COMMAND") commands.push_back({note.text, true});
    }
    if (commands.empty()) return;
    out_.remarks.push_back(
        {"After the outage",
         "once the node is online and its DRBD disks are in sync, move the instances back",
         std::move(commands)});
  }

  void add_start() {
    if (plan_.goal) out_.start.push_back({"Goal", plan_.goal->text, goal_lines(*plan_.goal)});
    if (plan_.system == plan::System::Pool && !plan_.steps.empty())
      out_.remarks.push_back(
          {"To start", "write the script with --format shell, and see its --help."});
  }

  void add_fullest() {
    // The headline of such a plan already says what is fullest.
    const Value* aim = plan_.options.find("minimize");
    if (aim != nullptr && *aim == Value("cost")) return;

    const auto fill_text = [](const NodeFill& fill) {
      return fill.node.empty() ? "none" : fmt::format("{} % ({})", fill.percent, fill.node);
    };
    for (const Fullest& one : fullest_nodes(plan_, MemoryUse::WithReserve)) {
      out_.fullest.push_back(
          fill_text(one.before) == fill_text(one.after)
              ? fmt::format("{}: stays at {}", one.resource, fill_text(one.after))
              : fmt::format("{}: {} -> {}", one.resource, fill_text(one.before),
                            fill_text(one.after)));
    }
  }

  /// Like htools, leave out the domain that all nodes share. Commands keep it.
  void shorten_names() {
    std::vector<std::string> nodes;
    if (const auto* before = plan_.before.get<ValueMap>()) {
      for (const auto& node : *before) nodes.push_back(node.first);
    }
    const ShortNames names(nodes);
    out_.verdict.assessment = names.shorten(out_.verdict.assessment);
    for (auto* lines : {&out_.verdict.details, &out_.fullest}) {
      for (std::string& line : *lines) line = names.shorten(line);
    }
    for (OutlineItem& item : out_.outline.items) item.text = names.shorten(item.text);
    for (auto* remarks : {&out_.alerts, &out_.remarks}) {
      for (Remark& remark : *remarks) remark.text = names.shorten(remark.text);
    }
  }

  const plan::Plan& plan_;
  Summary out_;
  Review review_;
};

}  // namespace

Summary summary_of(const plan::Plan& plan) {
  return plan.stages.empty() ? Summariser(plan).run() : procedure_summary(plan);
}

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
    if (is_recovery(plan) && step.action == "replace_secondary") entry.action = "restore-mirror";
    if (is_recovery(plan) && step.action == "failover") entry.action = "fail-over";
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
  const bool deletes = contains(entries, "delete-process-group-resources", &Entry::action);
  const auto is_minor = [&](const Entry& entry) {
    // The deletion names the same process groups.
    return is_bookkeeping(entry.action) || (deletes && entry.action == "mark-for-removal");
  };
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
    if (phases.size() != mentions) return fmt::format(", in {} rounds", phases.size());
    return mentions == names.size() ? ", one at a time"
                                    : fmt::format(", one at a time, {} times in all", mentions);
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
           (shows_phases(plan) ? tally.pace() : "");
  };
  const std::string noun =
      row == nullptr || row->noun.empty() ? subject_noun(plan, step) : std::string(row->noun);
  if (tally.names.size() > 1) {
    constexpr std::size_t kMostNames = 12;
    return fmt::format("{}: {}", phrase(counted(tally.names.size(), noun)),
                       listed(tally.names, kMostNames));
  }
  std::string text = phrase(noun + " " + step.subject.name);
  if (step.action == "change_tier" && !step.changes.empty()) {
    const plan::Change* units = find_by(step.changes, "storage", &plan::Change::path);
    text += fmt::format(" to {}", value_text((units == nullptr ? step.changes.back() : *units).to));
  }
  if (step.action == "create-statefulset" && !step.detail.empty())
    text += fmt::format(" ({})", detail_text(step));
  return text;
}

OutlineItem item_of(const plan::Plan& plan, const Run& run) {
  constexpr double kMostBytes = 9e18;
  const Tally tally(run);
  std::string text = run_text(plan, run, tally);
  // The total is at the end of the summary.
  const bool is_total = tally.bytes == static_cast<double>(plan.totals.bytes.value_or(0));
  const plan::Step& step = *run.front().step;
  const std::string target = tally.units.empty() ? "" : " to " + listed(tally.units, 3);
  if (tally.bytes > 0 && !is_total) {
    text += fmt::format(" ({} to copy{})",
                        size_text(static_cast<std::int64_t>(std::min(tally.bytes, kMostBytes))),
                        target);
  } else if (tally.bytes > 0 && !target.empty() && step.action != "change_tier") {
    text += fmt::format(" (copies{})", target);
  }
  OutlineItem item{step.n, run.back().step->n, text + "."};
  if (const ActionRow* row = action_row(run.front().action)) item.sign = row->sign;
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

Outline outline_of(const plan::Plan& plan) {
  if (plan.system == plan::System::Pool) return wave_outline(plan);
  Outline outline;
  std::vector<Entry> entries = outline_entries(plan);
  drop_minor(entries, outline);
  // An administrator runs the moves of Ganeti, so each gets its own line while that is practical.
  // After a crash, the order of the starts and the copies matters more.
  const bool is_ganeti = !has_operator(plan.system);
  const bool lists_each =
      is_ganeti && !is_recovery(plan) &&
      std::ranges::none_of(entries, [](const Entry& entry) { return entry.action == "reboot"; });
  const std::size_t most = is_ganeti ? 100 : 12;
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
