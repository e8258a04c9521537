// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/plan/changed_fields.hpp"
#include "ballast/plan/downtime.hpp"
#include "ballast/plan/unplanned.hpp"
#include "ballast/report/cause_words.hpp"
#include "ballast/report/short_names.hpp"
#include "ballast/report/words.hpp"
#include "fullness.hpp"
#include "review.hpp"
#include "sentences.hpp"

namespace ballast::report {
namespace {

std::string with_steps(std::string text, const std::vector<int>& steps) {
  if (steps.empty()) return text;
  const std::set<int> distinct(steps.begin(), steps.end());
  const auto numbers = mapped(distinct, [](int number) { return std::to_string(number); });
  if (text.ends_with('.')) text.pop_back();
  return fmt::format("{} ({} {})", text, of_count(numbers.size(), "step", "steps"),
                     listed(numbers, 4));
}

std::string with_code(const plan::Plan& plan, const std::string& text, const std::string& code) {
  const bool shows_code = has_operator(plan.system) && !code.empty() && !text.empty();
  return shows_code ? fmt::format("{} [{}]", text, code) : text.empty() ? code : text;
}

/// For a plan without differences, because no step lists a number of pods as a changed field. A
/// blocked plan may stop at any number.
std::vector<plan::Difference> pod_count_changes(const plan::Plan& plan) {
  std::vector<plan::Difference> changes;
  const auto* before = plan.before.get<ValueMap>();
  if (plan.differences || before == nullptr || !plan.blocked.empty()) return changes;
  const std::string_view key = table_of(plan.system).count_key;
  for (const auto& [set, values] : *before) {
    const Value* after = plan.after.find(set);
    const Value* from = values.find(key);
    const Value* to = after == nullptr ? nullptr : after->find(key);
    if (from == nullptr || to == nullptr || *from == *to) continue;
    changes.push_back(
        {{set.substr(0, set.rfind("/default")) + " pods", *from, *to}, plan::Coverage::Planned});
  }
  return changes;
}

/// Whether the summary says the same in its headline, as a cause, or in its list of the instances
/// that are shut down.
bool is_said_elsewhere(const plan::Plan& plan, const plan::Warning& warning) {
  const bool follows_from_block = warning.code == "left-unhealthy" && !plan.blocked.empty();
  const bool repeats_block = std::ranges::any_of(plan.blocked, [&](const plan::Blocked& blocked) {
    return blocked.code == warning.code && blocked.text == warning.text;
  });
  return follows_from_block || warning.code == "STOPPED" || warning.code == "W-UNHEALTHY" ||
         repeats_block;
}

/// Neighbouring warnings that differ only in their subject become one.
std::vector<plan::Warning> merged_warnings(const plan::Plan& plan, plan::Severity severity) {
  std::vector<plan::Warning> merged;
  std::vector<std::string> names;
  for (const plan::Warning& warning : plan.warnings) {
    if (warning.severity != severity || is_said_elsewhere(plan, warning)) continue;
    if (names.empty() || warning.subject.name.empty() || merged.back().code != warning.code ||
        merged.back().text != warning.text || merged.back().steps != warning.steps) {
      merged.push_back(warning);
      names.clear();
    }
    if (!warning.subject.name.empty()) append_once(names, warning.subject.name);
    if (names.size() > 1) merged.back().subject = {"", listed(names), ""};
  }
  return merged;
}

struct SharedBlock {
  plan::Blocked blocked;
  std::vector<std::string> peers;  ///< the other clusters of the database with the same block
};

/// One outage of FoundationDB stops several reconcilers, or the operators of several clusters.
std::vector<SharedBlock> distinct_blocks(const plan::Plan& plan) {
  const auto cause_of = [](const plan::Blocked& blocked) {
    return std::tuple(blocked.cause.empty() ? blocked.text : blocked.cause,
                      blocked.subject.kind == "cluster" ? plan::Subject{} : blocked.subject,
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
    } else if (same->blocked.subject != blocked.subject) {
      append_once(same->peers, blocked.subject.name);
    }
  }
  return distinct;
}

class Summariser {
 public:
  explicit Summariser(const plan::Plan& plan) : plan_(plan) {}

  Summary run() {
    out_.outline = outline_of(plan_);
    review_ = review_of(plan_);
    out_.verdict = verdict_from(plan_, review_);
    add_warnings(plan::Severity::Danger, "Danger", Safety::Unsafe, out_.alerts);
    add_blocks();
    add_downtime();
    add_warnings(plan::Severity::Warning, "Warning", Safety::Caution, out_.alerts);
    add_risks();
    name_hidden_warnings();
    add_changes();
    add_texts(plan_.deferred, "Not in this plan");
    add_texts(plan_.later, "Later");
    add_texts(plan_.assumptions, "Assumed");
    add_warnings(plan::Severity::Note, "Note", Safety::Safe, out_.remarks);
    add_texts(plan_.notes, "Note");
    add_start();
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
    return review_.reported.contains(code) || review_.premised.contains(code) || is_routine(code);
  }

  void add_warnings(plan::Severity severity, std::string_view label, Safety level,
                    std::vector<Remark>& into) {
    Groups groups;
    for (plan::Warning warning : merged_warnings(plan_, severity)) {
      if (severity != plan::Severity::Danger && is_hidden(warning.code)) continue;
      const bool is_unplanned = warning.subject.kind == plan::kUnplannedKind;
      if (warning.text.find(warning.subject.name) != std::string::npos) warning.subject = {};
      if (is_unplanned) warning.subject.kind.clear();
      std::string text = warning.text;
      if (!warning.subject.name.empty()) text.insert(0, subject_text(warning.subject) + ": ");
      text = with_steps(text, warning.steps);
      groups.add(warning.code, {label, with_code(plan_, text, warning.code), {}, level});
    }
    groups.move_to(into, severity == plan::Severity::Danger ? 6 : 4);
  }

  void name_hidden_warnings() {
    std::vector<std::string> codes;
    std::size_t count = 0;
    for (const plan::Warning& warning : plan_.warnings) {
      if (warning.severity != plan::Severity::Warning || !is_hidden(warning.code) ||
          review_.premised.contains(warning.code))
        continue;
      append_once(codes, warning.code);
      ++count;
    }
    if (count > 0)
      out_.omitted = fmt::format("{} not shown: {}.", counted(count, "warning"), join(codes, ", "));
  }

  void add_blocks() {
    Groups groups;
    for (const auto& [blocked, peers] : distinct_blocks(plan_)) {
      Remark remark{"Cause", cause_text(plan_, blocked), {}, Safety::Blocked};
      if (!peers.empty()) remark.lines.push_back({"The same applies to " + listed(peers) + "."});
      // The cause of a Ganeti block already states its values.
      if (has_operator(plan_.system)) {
        for (std::string& line : cause_values(plan_, blocked))
          remark.lines.push_back({std::move(line)});
      }
      // An unmet requirement and its fixes already say what the chain of waits says.
      const bool is_explained = blocked.required.is_string() && !blocked.remedies.empty();
      if (!blocked.cycle.empty() && !is_explained) remark.lines.push_back({deadlock_text(blocked)});
      append_all(remark.lines, remedy_lines(blocked));
      // Instances that stay for different reasons need different fixes.
      groups.add(blocked.code + " " + blocked.gate, std::move(remark));
    }
    groups.move_to(out_.alerts, has_operator(plan_.system) ? 6 : 4);
  }

  void add_downtime() {
    constexpr std::size_t kMostNames = 30;
    const plan::Downtime downtime = plan::downtime_of(plan_);
    if (downtime.names.empty()) return;
    out_.alerts.push_back({"Downtime", listed(downtime.names, kMostNames), {}, Safety::Caution});
  }

  void add_risks() {
    std::vector<plan::CodedText> risks;
    std::map<std::string, std::vector<int>> steps;
    for (const plan::Step& step : plan_.steps) {
      for (const plan::CodedText& risk : step.risks) {
        if (steps[risk.text].empty()) risks.push_back(risk);
        steps[risk.text].push_back(step.n);
      }
    }
    Groups groups;
    for (const plan::CodedText& risk : risks) {
      if (is_hidden(risk.code)) continue;
      const std::string& text = risk.text.empty() ? risk.code : risk.text;
      groups.add(risk.code, {"Risk", with_steps(text, steps[risk.text]), {}, Safety::Caution});
    }
    groups.move_to(out_.alerts, 3);
  }

  void add_changes() {
    constexpr std::size_t kMostChanges = 8;
    if (!has_operator(plan_.system)) return;
    std::vector<plan::Difference> fields = pod_count_changes(plan_);
    append_all(fields, plan::differences_of(plan_));
    // The headline of an upgrade has both versions.
    if (fields.size() == 1 && fields.front().change.path == "spec.version") return;
    const std::size_t shown = fields.size() > kMostChanges ? kMostChanges - 1 : fields.size();
    // A list that is cut keeps the fields that the reader must judge, and then the short ones.
    const auto rank = [](const plan::Difference& one) {
      const bool is_open =
          one.coverage == plan::Coverage::Unchecked || one.coverage == plan::Coverage::Reported;
      return std::tuple(!is_open, one.coverage == plan::Coverage::NoEffect,
                        std::ranges::count(one.change.path, '[') > 1);
    };
    if (shown < fields.size()) std::ranges::stable_sort(fields, {}, rank);
    for (std::size_t i = 0; i < shown; ++i) out_.changes.push_back(difference_text(fields[i]));
    if (shown < fields.size())
      out_.changes.push_back(fmt::format("... and {} more.", fields.size() - shown));
  }

  void add_texts(const std::vector<plan::CodedText>& texts, std::string_view label) {
    Groups groups;
    for (const plan::CodedText& text : texts) {
      if (!is_hidden(text.code))
        groups.add(text.code, {label, with_code(plan_, text.text, text.code)});
    }
    groups.move_to(out_.remarks, 4);
  }

  void add_start() {
    if (plan_.start_commands.empty()) return;
    Remark& start = out_.start.emplace_back(Remark{"To start", "run these commands"});
    for (const std::string& command : plan_.start_commands) start.lines.push_back({command, true});
  }

  void add_fullest() {
    const auto fill_text = [](const NodeFill& fill) {
      return fill.node.empty() ? "none" : fmt::format("{} % ({})", fill.percent, fill.node);
    };
    for (const Fullest& one : fullest_nodes(plan_)) {
      out_.fullest.push_back(
          fmt::format("{}: {} -> {}", one.resource, fill_text(one.before), fill_text(one.after)));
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

Summary summary_of(const plan::Plan& plan) { return Summariser(plan).run(); }

}  // namespace ballast::report
