// SPDX-License-Identifier: BSD-2-Clause
// How values and names read in every rendering for people.
#include "report/text/words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <iterator>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/result.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "plan/changes.hpp"
#include "report/document.hpp"
#include "report/formats.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

using KeyLabel = std::pair<std::string_view, std::string_view>;

/// JSON keys cannot change, so those that do not read well have a label.
constexpr auto kKeyLabels = std::to_array<KeyLabel>({
    {"initial", "now"},
    {"final", "after rebalancing"},
    {"n_plus_one", "passes N+1"},
    {"cpus_used", "vCPUs used"},
    {"vcpus", "vCPUs"},
    {"vcpu_ratio", "vCPU ratio"},
    {"vcpu_limit", "vCPU ratio limit"},
    {"wanted", "desired"},
    {"wished", "desired"},
    {"price", "penalty"},
    {"why", "reason"},
    {"claim", "PVC"},
    {"fate", "outcome"},
    {"ways", "options"},
    {"way", "option"},
    {"room_on", "could run on"},
    {"arrivals", "instances added"},
    {"memory_wanted_bytes", "memory needed"},
    {"without_mirror", "without a secondary"},
    {"over_committed_nodes", "overcommitted nodes"},
    {"each_node_gone", "single node failures"},
    {"nodes_that_may_leave", "nodes that can be removed"},
    {"no_more_room", "what limits the capacity"},
    {"was_so_before", "existing problem"},
    {"ended_by", "limited by"},
    {"is_well", "healthy"},
    {"loses_mirror", "loses its secondary"},
    {"stuck", "cannot run anywhere"},
});

void append_part(std::string& text, const std::string& part) {
  if (part.empty()) return;
  if (!text.empty()) text += ", ";
  text += part;
}

void append_unknown(std::string& text, std::string_view what,
                    const std::optional<std::int64_t>& pods) {
  if (pods.value_or(0) > 0)
    append_part(text, fmt::format("{} of {} unknown", what, counted(*pods, "pod")));
}

std::vector<plan::Warning> warnings_where(const plan::Plan& plan, bool is_danger) {
  std::vector<plan::Warning> warnings;
  std::ranges::copy_if(plan.warnings, std::back_inserter(warnings), [&](const auto& warning) {
    return (warning.severity == plan::Severity::Danger) == is_danger;
  });
  return warnings;
}

std::string bytes_text(const plan::Plan& plan) {
  const auto& bytes = plan.totals.bytes;
  if (!bytes) return "";
  const bool is_least = has_uncounted_bytes(plan);
  if (*bytes == 0) return is_least ? "" : "nothing to copy";
  return fmt::format("{}{} to copy", is_least ? "at least " : "", size_text(*bytes));
}

}  // namespace

bool is_of_bytes(std::string_view key) { return key.ends_with("_bytes"); }

std::string key_words(std::string_view key) {
  const auto* label = std::ranges::find(kKeyLabels, key, &KeyLabel::first);
  if (label != kKeyLabels.end()) return std::string(label->second);
  if (key.starts_with("is_")) key.remove_prefix(std::string_view("is_").size());
  if (is_of_bytes(key)) key.remove_suffix(std::string_view("_bytes").size());
  std::string words = key_in_words(key);
  if (const auto at = words.find("n1"); at != std::string::npos) words.replace(at, 2, "N+1");
  // Ganeti spells this key in its own way.
  if (const auto at = words.find("evacuateable"); at != std::string::npos)
    words.replace(at, std::string_view("evacuateable").size(), "evacuable");
  return words;
}

std::string value_text(const Value& value) {
  if (const auto* flag = value.get<bool>()) return *flag ? "yes" : "no";
  if (const auto* integer = value.get<std::int64_t>()) return std::to_string(*integer);
  if (const auto* number = value.get<double>()) return plain(*number);
  if (const auto* text = value.get<std::string>()) return *text;
  if (value.get<FreeText>() != nullptr) return std::string(kNotShown);
  std::string text;
  if (const auto* list = value.get<ValueList>()) {
    for (const Value& item : *list) append_part(text, value_text(item));
    return text.empty() ? "none" : text;
  }
  if (const auto* map = value.get<ValueMap>()) {
    for (const auto& [key, item] : *map)
      append_part(text, fmt::format("{} {}", key, value_text(item)));
    return text.empty() ? "nothing" : text;
  }
  return "nothing";
}

std::string subject_text(const plan::Subject& subject) {
  const std::string kind = kind_noun(subject.kind);
  std::string text = kind.empty() ? subject.name : kind + " " + subject.name;
  // A component without sets has the group "NAME/-".
  if (!subject.group.empty() && !subject.group.ends_with("/-"))
    text += fmt::format(" ({})", subject.group);
  return text;
}

std::string_view phase_word(plan::System system) { return table_of(system).phase_word; }

std::string placement_text(const plan::Step& step) {
  if (step.from.is_null() && step.to.is_null()) return "";
  if (step.to.is_null()) return "from " + value_text(step.from);
  if (step.from.is_null()) return "to " + value_text(step.to);
  const auto* from = step.from.get<ValueMap>();
  const auto* to = step.to.get<ValueMap>();
  const bool has_same_keys = from != nullptr && to != nullptr && !from->empty() &&
                             std::ranges::equal(*from, *to, {}, &ValueMap::value_type::first,
                                                &ValueMap::value_type::first);
  if (!has_same_keys) return fmt::format("{} -> {}", value_text(step.from), value_text(step.to));
  std::string text;
  for (std::size_t i = 0; i < from->size(); ++i) {
    const auto& [key, old_value] = (*from)[i];
    std::string part = key + " " + value_text(old_value);
    if (old_value != (*to)[i].second) part += " -> " + value_text((*to)[i].second);
    append_part(text, part);
  }
  return text;
}

std::string change_text(const plan::Change& change) {
  const auto says_nothing = [](const Value& value) {
    const auto* list = value.get<ValueList>();
    if (list != nullptr) return !list->empty() && std::ranges::all_of(*list, has_free_text);
    return value.is_null() || value.get<FreeText>() != nullptr;
  };
  if (says_nothing(change.from) && says_nothing(change.to)) {
    if (change.from.is_null()) return change.path + ": added";
    return change.path + (change.to.is_null() ? ": removed" : ": changed");
  }
  const auto spelled = [](const Value& value) {
    const auto* flag = value.get<bool>();
    return flag == nullptr ? value_text(value) : *flag ? "true" : "false";
  };
  const bool only_type_differs = spelled(change.from) == spelled(change.to);
  const auto side = [&](const Value& value) {
    if (value.is_null()) return std::string("not set");
    const std::string text = spelled(value);
    if (only_type_differs && value.is_string()) return quoted(text);
    return text.empty() ? std::string("empty") : text;
  };
  return fmt::format("{}: {} -> {}", change.path, side(change.from), side(change.to));
}

std::string difference_text(const plan::Difference& difference) {
  std::string remark = difference.reason;
  if (difference.coverage == plan::Coverage::Tuning) remark = "a performance or logging setting";
  if (difference.coverage == plan::Coverage::Reported) remark = "see the findings";
  if (difference.coverage == plan::Coverage::NoEffect) remark.insert(0, "no effect: ");
  if (difference.coverage == plan::Coverage::Unchecked)
    remark.insert(0, remark.empty() ? "not checked" : "not checked: ");
  return change_text(difference.change) + (remark.empty() ? "" : " (" + remark + ")");
}

std::string cost_text(const plan::Cost& cost) {
  std::string text;
  if (cost.bytes) text = *cost.bytes == 0 ? "nothing to copy" : "copies " + size_text(*cost.bytes);
  std::string links;
  for (const plan::Link& link : cost.links) {
    append_part(links, cost.links.size() == 1 && cost.bytes == link.bytes
                           ? fmt::format("{} -> {}", link.from, link.to)
                           : fmt::format("{} -> {} {}", link.from, link.to, size_text(link.bytes)));
  }
  if (!links.empty()) text += (text.empty() ? "copies " : ": ") + links;
  if (cost.seconds_at_least.value_or(0) > 0)
    append_part(text, "at least " + duration_text(*cost.seconds_at_least));
  return text;
}

std::string wait_text(const plan::Wait& wait) {
  std::string text;
  if (wait.step) text = fmt::format("step {}", *wait.step);
  if (!wait.text.empty()) text += (text.empty() ? "" : ": ") + wait.text;
  if (text.empty()) text = wait.gate;
  std::string facts;
  if (!wait.required.is_null() && !text.ends_with(" " + value_text(wait.required)))
    append_part(facts, "required: " + value_text(wait.required));
  if (!wait.observed.is_null()) append_part(facts, "now: " + value_text(wait.observed));
  if (wait.seconds_at_least)
    append_part(facts, "at least " + duration_text(*wait.seconds_at_least));
  if (wait.ok) append_part(facts, *wait.ok ? "met now" : "not met yet");
  if (!facts.empty()) text += fmt::format(" ({})", facts);
  return text;
}

std::string reason_text(const plan::Reason& reason) {
  std::string text = reason.text.empty() ? reason.code : reason.text;
  std::string facts;
  // What the sentence says already is not said again.
  const auto add = [&](const std::string& word, const std::string& fact) {
    if (text.find(fact) == std::string::npos) append_part(facts, word + fact);
  };
  if (!reason.rule.empty()) add("rule ", reason.rule);
  if (!reason.metric.empty()) add("metric ", reason.metric);
  if (reason.gain) add("score -", fixed(*reason.gain, 8));
  if (!facts.empty()) text += fmt::format(" [{}]", facts);
  return text;
}

std::string followed_by_code(std::string text, const std::string& code) {
  return annotated(std::move(text), "[" + code + "]");
}

std::string coded_text(plan::System system, const CodedText& coded) {
  if (coded.text.empty()) return coded.code;
  const CodePlace place = table_of(system).code_place;
  if (coded.code.empty() || place == CodePlace::Nowhere) return coded.text;
  if (place == CodePlace::Before) return coded.code + ": " + coded.text;
  return followed_by_code(coded.text, coded.code);
}

std::string warning_text(plan::System system, const plan::Warning& warning) {
  const std::string& name = warning.subject.name;
  const bool is_said = name.empty() || warning.text.starts_with(name);
  const std::string& text = warning.text.empty() ? warning.code : warning.text;
  return coded_text(system, {warning.text.empty() ? "" : warning.code,
                             is_said ? text : subject_text(warning.subject) + ": " + text});
}

std::string warning_line(plan::System system, const plan::Warning& warning) {
  std::string text =
      fmt::format("{}: {}", to_string(warning.severity), warning_text(system, warning));
  if (warning.steps.empty()) return text;
  return annotated(std::move(text),
                   fmt::format("({} {})", of_count(warning.steps.size(), "step", "steps"),
                               fmt::join(warning.steps, ", ")));
}

std::vector<plan::Warning> dangers_of(const plan::Plan& plan) { return warnings_where(plan, true); }

std::vector<plan::Warning> other_warnings_of(const plan::Plan& plan) {
  return warnings_where(plan, false);
}

std::vector<std::string> unprotected_texts(const std::vector<plan::Unprotected>& unprotected) {
  struct Loss {
    const plan::Unprotected* first;
    std::vector<std::string> names;
  };
  std::vector<Loss> losses;
  for (const plan::Unprotected& one : unprotected) {
    const auto same = std::ranges::find_if(losses, [&](const Loss& loss) {
      return loss.first->what == one.what && loss.first->until_step == one.until_step;
    });
    if (same == losses.end()) {
      losses.push_back({&one, {one.name}});
    } else {
      same->names.push_back(one.name);
    }
  }
  std::vector<std::string> texts;
  for (const Loss& loss : losses) {
    std::string text(exposure_of(loss.first->what).words);
    std::string names;
    for (const std::string& name : loss.names) append_part(names, name);
    if (!names.empty()) text = fmt::format("{}: {}", names, text);
    if (loss.first->until_step)
      text += fmt::format(", until step {} is done", *loss.first->until_step);
    texts.push_back(std::move(text));
  }
  return texts;
}

std::string peak_text(const plan::Peak& peak) {
  std::string text;
  if (peak.pods) append_part(text, counted(*peak.pods, "pod"));
  if (peak.cpu_milli)
    append_part(text, plain(static_cast<double>(*peak.cpu_milli) / 1000) + " CPU");
  append_unknown(text, "CPU", peak.cpu_unknown_pods);
  if (peak.memory_bytes) append_part(text, size_text(*peak.memory_bytes) + " memory");
  append_unknown(text, "memory", peak.memory_unknown_pods);
  if (peak.volume_bytes) append_part(text, size_text(*peak.volume_bytes) + " volumes");
  if (!text.empty() && peak.step) text += fmt::format(" (after step {})", *peak.step);
  return text;
}

std::string totals_text(const plan::Plan& plan) {
  const plan::Totals& totals = plan.totals;
  std::string text = counted(totals.steps, "step");
  if (totals.phases > 0) text += " in " + counted(totals.phases, phase_word(plan.system));
  append_part(text, bytes_text(plan));
  if (totals.seconds_at_least)
    append_part(text, (is_estimated_in_full(plan) ? "about " : "at least ") +
                          duration_text(*totals.seconds_at_least));
  const auto counts = std::to_array<std::pair<std::optional<std::int64_t>, const char*>>(
      {{totals.added, "added"},
       {totals.removed, "removed"},
       {totals.replaced, "replaced"},
       {totals.restarted, "restarted"},
       {totals.recreated, "recreated"},
       {totals.moved, "moved"}});
  for (const auto& [count, word] : counts) {
    if (count && *count != 0) append_part(text, fmt::format("{} {}", *count, word));
  }
  return text;
}

std::string_view outcome_text(plan::Outcome outcome) {
  switch (outcome) {
    case plan::Outcome::NoChange:
      return "nothing to do";
    case plan::Outcome::Changes:
      return "changes";
    case plan::Outcome::Blocked:
      return "blocked";
    case plan::Outcome::Skipped:
      return "skipped";
  }
  return "";
}

std::string headline_text(const plan::Plan& plan) {
  if (!plan.headline.empty()) return plan.headline;
  if (std::string notice = plan::incomplete_notice(plan); !notice.empty()) return notice;
  if (plan.steps.empty() && plan.result == plan::Outcome::NoChange) return "Nothing to do.";
  if (plan.result == plan::Outcome::Skipped) return "The cluster is skipped.";
  if (plan.steps.empty() && plan.cluster.find("name") != nullptr)
    return fmt::format("Reconcile {} with its spec.", plan::cluster_label(plan));
  if (plan.steps.empty()) return "The plan has no steps.";
  std::string text = "Apply " + counted(plan.steps.size(), "step");
  if (plan.score) {
    text += fmt::format("; the score goes from {} to {}", fixed(plan.score->before, 2),
                        fixed(plan.score->after, 2));
  }
  return text + ".";
}

std::string origin_text(const plan::Plan& plan) {
  std::string text = plan.tool;
  if (!plan.tool_version.empty()) text += " " + plan.tool_version;
  if (const auto* cluster = plan.cluster.get<ValueMap>()) {
    // The IDs are there for hplan, and tell a reader nothing.
    const auto is_shown = [](const auto& one) {
      return one.first != "uid" && one.first != "cluster_id";
    };
    append_part(text, value_text(Value(filtered(*cluster, is_shown))));
  }
  // The default profile of hfdb would read like a date, and plans record the other by its old name.
  if (!plan.profile.empty() && plan.profile != "today")
    append_part(text, "--profile " + (plan.profile == "seed" ? "original-design" : plan.profile));
  if (!plan.now.empty()) append_part(text, plan.now);
  if (!plan.fingerprint.empty()) append_part(text, "snapshot " + plan.fingerprint.substr(0, 12));
  return text;
}

std::string blocked_text(const plan::Blocked& blocked) {
  std::string text;
  if (blocked.step) text = fmt::format("step {}: ", *blocked.step);
  if (!blocked.subject.name.empty()) text += subject_text(blocked.subject) + ": ";
  if (blocked.cause.empty()) {
    text += blocked.text.empty() ? blocked.code : blocked.text;
  } else {
    text += fmt::format("{} [{}]", blocked.cause, blocked.code);
  }
  if (!blocked.required.is_null() && blocked.required != Value(blocked.cause))
    text += "; required: " + value_text(blocked.required);
  if (!blocked.observed.is_null()) text += "; found: " + value_text(blocked.observed);
  if (!blocked.gate.empty() && blocked.gate != kGoalGate)
    text += fmt::format(" (precondition {})", blocked.gate);
  return text;
}

std::string queue_text(const plan::Queue& queue) {
  std::string text = fmt::format("{}: {} in the first batch", queue.name, queue.running);
  if (queue.limit) text += fmt::format(" (limit {})", *queue.limit);
  if (!queue.waiting.empty()) {
    text += fmt::format(", {} later: {}", queue.waiting.size(), fmt::join(queue.waiting, ", "));
  }
  return text;
}

std::vector<PhaseRange> phases_of(const plan::Plan& plan) {
  std::vector<PhaseRange> ranges;
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    if (ranges.empty() || ranges.back().phase != plan.steps[i].phase)
      ranges.push_back({plan.steps[i].phase, i, i});
    ranges.back().last = i + 1;
  }
  return ranges;
}

std::string score_text(double score) { return fixed(score, 8); }

std::string one_line(std::string_view text) {
  std::string line(text);
  for (char& c : line) {
    if (c == '\n' || c == '\t') c = ' ';
  }
  return visible(line);
}

std::string severity_word(Severity severity) {
  switch (severity) {
    case Severity::Note:
      return "note";
    case Severity::Warning:
      return "warning";
    case Severity::Error:
      return "error";
  }
  return "note";
}

ShortNames::ShortNames(const std::vector<std::string>& names) {
  if (names.size() < 2) return;
  std::string_view common = names.front();
  for (const std::string_view name : names) {
    std::size_t length = 0;
    while (length < common.size() && length < name.size() &&
           common[common.size() - 1 - length] == name[name.size() - 1 - length])
      ++length;
    common.remove_prefix(common.size() - length);
  }
  const std::size_t dot = common.find('.');
  if (dot == std::string_view::npos) return;
  common.remove_prefix(dot);
  // A name that is nothing but the ending keeps it.
  if (std::ranges::any_of(names, [&](const std::string& name) { return name == common; })) return;
  ending_ = common;
}

std::string_view ShortNames::shown(std::string_view name) const {
  if (!ending_.empty() && name.size() > ending_.size() && name.ends_with(ending_))
    name.remove_suffix(ending_.size());
  return name;
}

std::string ShortNames::shorten(std::string text) const {
  if (ending_.empty()) return text;
  const auto goes_on = [&](std::size_t at) {
    // A dot continues the name only if another label follows. Otherwise it ends the sentence.
    if (at < text.size() && text[at] == '.') ++at;
    const char next = at < text.size() ? text[at] : ' ';
    return next == '-' || (next >= '0' && next <= '9') || (next >= 'a' && next <= 'z') ||
           (next >= 'A' && next <= 'Z');
  };
  for (std::size_t at = text.find(ending_); at != std::string::npos; at = text.find(ending_, at)) {
    if (at == 0 || text[at - 1] == ' ' || goes_on(at + ending_.size())) {
      ++at;
    } else {
      text.erase(at, ending_.size());
    }
  }
  return text;
}

}  // namespace ballast::report
