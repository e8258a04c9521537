// SPDX-License-Identifier: BSD-2-Clause
// The checks, the outline and the script of a roll.
#include "report/pool.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "core/collect.hpp"
#include "core/embedded.hpp"
#include "core/find.hpp"
#include "core/json_writer.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "plan/match.hpp"
#include "report/text/words.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

constexpr const char* kScriptStart = R"sh(
set -euf

# The script's own variables are in lower case. If you have exported such a name, your command gets your value back.
BALLAST_NAMES=$(awk 'BEGIN { for (name in ENVIRON) if (name ~ /^[a-z][a-z_]*$/) print name }')
for BALLAST_NAME in $BALLAST_NAMES; do export "BALLAST_SAVED_$BALLAST_NAME=$(printenv "$BALLAST_NAME")"; done

)sh";

/// The names of the plan's objects of this kind that have the flag.
std::vector<std::string> flagged_objects(const plan::Plan& plan, std::string_view kind,
                                         std::string_view flag) {
  std::vector<std::string> names;
  for (const auto& [name, value] : object_facts(plan, kind, flag)) {
    if (value == Value(true)) names.push_back(name);
  }
  return names;
}

/// None unless there are several waves, and the databases tolerate as many failures in each.
std::optional<std::int64_t> shared_margin(const std::vector<PlannedWave>& waves) {
  const auto differs = [&](const PlannedWave& wave) { return wave.margin != waves.front().margin; };
  if (waves.size() < 2 || waves.front().margin < 0 || std::ranges::any_of(waves, differs))
    return std::nullopt;
  return waves.front().margin;
}

/// The margin is that after the database has reacted, for example by recruiting other logs.
std::string_view after_recovery(std::optional<std::int64_t> margin) {
  return margin > 0 ? " as soon as other pods have taken over" : "";
}

void check_availability(Findings& found) {
  const auto margins =
      filtered(found.plan.weakest, [](const auto& one) { return one.what != kLogTime; });
  if (margins.empty()) {
    found.pass("no database pod stops");
    return;
  }
  const plan::Weakest least =
      std::ranges::min(margins, {}, [](const auto& one) { return number_in(one.left); });
  if (number_in(least.left) < 0) {
    found.fail_at(least, least.where + " is not available", least.where).is_danger = true;
    return;
  }
  const std::size_t count = affected_databases(found.plan).size();
  found.pass(fmt::format("{} available in every wave",
                         count == 1   ? "the database stays"
                         : count == 2 ? "both databases stay"
                                      : fmt::format("all {} databases stay", count)));
}

void check_evictions(Findings& found) {
  if (!contains(found.plan.assumptions, "A-BUDGETS", &CodedText::code))
    found.pass("no PodDisruptionBudget blocks a drain");
}

constexpr auto kPoolChecks = std::to_array<CheckRow>({
    {kCompletion, "whether all nodes can go down", check_completion},
    {"availability", "whether the databases stay available", check_availability},
    {"evictions", "the PodDisruptionBudgets", check_evictions},
    {"survival", "the spread of the evicted pods"},
});

constexpr auto kPoolActions = std::to_array<ActionRow>({
    {"pause-rebalancing"},
    {"drain-node", ActionKind::Disruptive},
    {"maintain-node"},
    {"uncordon-node"},
    {"end-maintenance"},
    {"resume-rebalancing"},
    {"restore-priority"},
    {"return-leaders"},
});

void add_pool_consequences(const plan::Plan& plan, Consequences& found) {
  for (const CodedText& note : plan.notes) {
    if (note.code == kClientEffect) found.clients.push_back(note.text);
  }
}

/// The function through which the script calls kubectl with the options of the plugin.
std::string kubectl_function(const plan::Plan& plan) {
  std::string flags;
  const Value* given = plan.options.find("connection");
  if (const ValueList* list = given == nullptr ? nullptr : given->get<ValueList>()) {
    for (const Value& flag : *list) flags += " " + shell_word(one_line(value_text(flag)));
  }
  return fmt::format(R"(connection={1}
exec_kubectl() {{
  # A kuberc file can add options to any command, for example to turn a deletion into a question.
  export KUBERC=off
  [ "$1" != ballast ] || TMPDIR=$scratch exec kubectl "$@" ${{context:+"--context=$context"}}{0}
  exec kubectl ${{context:+"--context=$context"}}{0} "$@"
}}
)",
                     flags, shell_quoted(flags));
}

std::string option_text(const plan::Plan& plan, std::string_view name) {
  const Value* value = plan.options.find(name);
  return value == nullptr ? "" : one_line(value_text(*value));
}

/// What the plugin compares each live plan with.
std::string reviewed_json(const plan::Plan& plan) {
  const auto text = [](std::string_view raw) {
    return json_string(raw, [](std::string& out, char32_t code, std::string_view bytes) {
      out += is_hidden(code) ? json_escape(code) : std::string(bytes);
    });
  };
  const bool can_grow = plan.options.find("node") == nullptr &&
                        !contains(plan.assumptions, "A-POOL", &CodedText::code);
  return fmt::format(
      R"({{"databases": [{}], "findings": [{}], "identities": {{{}}}, )"
      R"("selector": {}, "can_grow": {}, "nodes": [{}]}})",
      joined(affected_databases(plan), ", ", text),
      joined(flagged_objects(plan, "finding", "is_acceptable"), ", ", text),
      joined(object_facts(plan, "identity", "id"), ", ",
             [&](const auto& id) { return text(id.first) + ": " + text(value_text(id.second)); }),
      text(option_text(plan, "selector")), can_grow,
      joined(selected_zones(plan), ", ", [&](const auto& node) { return text(node.first); }));
}

}  // namespace

SystemTable pool_table() {
  return {.checks = kPoolChecks,
          .actions = kPoolActions,
          .phase_word = "wave",
          .code_place = CodePlace::After,
          .command_word = "run",
          .add_consequences = add_pool_consequences,
          .other_check = "availability"};
}

std::map<std::string, Value> object_facts(const plan::Plan& plan, std::string_view kind,
                                          std::string_view key) {
  std::map<std::string, Value> facts;
  const Value* objects = plan.objects.find(kind);
  if (const ValueMap* map = objects == nullptr ? nullptr : objects->get<ValueMap>()) {
    for (const auto& [name, object] : *map) {
      if (const Value* value = object.find(key)) facts.emplace(name, *value);
    }
  }
  return facts;
}

std::map<std::string, std::string> selected_zones(const plan::Plan& plan) {
  std::map<std::string, std::string> zones;
  for (const auto& [node, zone] : object_facts(plan, "node", "zone"))
    zones[node] = zone.is_null() ? "" : value_text(zone);
  // A plan of release 0.5.0 names its nodes only in the waves and the blocks.
  for (const PlannedWave& wave : waves_in(plan)) {
    for (const std::string& node : wave.nodes) zones.try_emplace(node);
  }
  for (const plan::Blocked& one : plan.blocked) {
    if (one.subject.kind == "node") zones.try_emplace(one.subject.name);
  }
  return zones;
}

std::string PlannedWave::margin_text() const {
  if (!margin) return "no database pod";
  return *margin < 0 ? "a database is down" : "tolerates " + further_failures(*margin);
}

std::vector<PlannedWave> waves_in(const plan::Plan& plan) {
  std::map<int, std::optional<std::int64_t>> margins;
  for (const plan::Weakest& one : plan.weakest) {
    if (one.what == kLogTime) continue;
    auto& margin = margins[one.step.value_or(0)];
    margin = std::min(margin.value_or(number_in(one.left)), number_in(one.left));
  }
  std::vector<PlannedWave> waves;
  for (const plan::Step& step : plan.steps) {
    if (step.action != "drain-node") continue;
    waves.push_back({&step, {step.subject.name}, margins[step.n]});
    append_all(waves.back().nodes, mapped(step.targets, &plan::Subject::name));
  }
  return waves;
}

std::vector<std::string> affected_databases(const plan::Plan& plan) {
  return flagged_objects(plan, "database", "is_affected");
}

std::string further_failures(std::int64_t margin) {
  return margin == 0 ? "no further failure" : counted(margin, "more failure");
}

Outline wave_outline(const plan::Plan& plan) {
  constexpr std::size_t kMostWaves = 60;
  constexpr std::size_t kMostNodes = 12;
  const std::vector<PlannedWave> waves = waves_in(plan);
  const bool differ = !shared_margin(waves);

  Outline outline;
  for (const PlannedWave& wave : waves) {
    outline.items.push_back(
        {wave.drain->n, wave.drain->n,
         fmt::format("Wave {}: {}{}.", wave.drain->phase, listed(wave.nodes, kMostNodes),
                     differ
                         ? fmt::format(" ({}{})", wave.margin_text(), after_recovery(wave.margin))
                         : "")});
  }
  if (waves.size() > kMostWaves) {
    outline.items.resize(kMostWaves);
    outline.items.back().text =
        fmt::format("... and {} more waves.", waves.size() - kMostWaves + 1);
  }
  return outline;
}

std::string wave_effort(const plan::Plan& plan) {
  std::size_t largest = 0;
  for (const PlannedWave& wave : waves_in(plan)) largest = std::max(largest, wave.nodes.size());
  const auto seconds = plan.totals.seconds_at_least.value_or(0);
  std::string space;
  if (const auto bytes = plan.totals.bytes.value_or(0); bytes > 0)
    space = fmt::format(", up to {} to copy", size_text(bytes));
  if (const auto& peak = plan.totals.fullest_disk_percent)
    space += fmt::format(", disks up to {} % full", *peak);
  if (const auto margin = shared_margin(waves_in(plan)))
    space += fmt::format(", {} tolerated during a wave{}", further_failures(*margin),
                         after_recovery(margin));
  return fmt::format("{} to restart, {}{} down at a time{}.{}",
                     counted(plan.totals.restarted.value_or(0), "database pod"),
                     largest > 1 ? "up to " : "", counted(largest, "node"), space,
                     seconds > 0 ? fmt::format(" At least {}.", duration_text(seconds)) : "");
}

std::string wave_lines(const plan::Plan& plan) {
  return joined(waves_in(plan), "", [](const PlannedWave& wave) {
    return fmt::format("{}\t{}\t{}\n", wave.drain->phase,
                       wave.margin ? std::to_string(*wave.margin) : "-",
                       one_line(join(wave.nodes, ",")));
  });
}

PlanCheck check_waves(const plan::Plan& saved, const plan::Plan& today) {
  PlanCheck check = check_against(saved, today);
  check.made.clear();
  // Leaders move, and the script follows them. So other preparations do not make a wave invalid.
  // The plans of release 0.7.0 and earlier expect each pod on its first node in every wave.
  const auto moves_pods = [](const plan::Plan& plan) {
    return contains(plan.notes, kPodsMove, &CodedText::code);
  };
  if (!plan::is_of_one_snapshot(saved, today) || moves_pods(today) != moves_pods(saved))
    check.problems.clear();
  const auto waves = waves_in(saved);
  for (const plan::Blocked& blocked : today.blocked) {
    for (const PlannedWave& wave : waves) {
      const bool is_hit = blocked.subject.kind == "node"
                              ? blocked.step && contains(wave.nodes, blocked.subject.name)
                              : &wave == waves.data();
      if (is_hit)
        check.problems.push_back({wave.drain->n, {plan::ProblemKind::OtherState, blocked.text}});
    }
  }
  return check;
}

std::string roll_script(const plan::Plan& plan, bool may_start) {
  const auto waves = waves_in(plan);
  const std::string wave_list = joined(waves, "", [](const PlannedWave& wave) {
    return fmt::format("wave {} {}\n", wave.drain->phase, one_line(join(wave.nodes, " ")));
  });
  const std::vector<std::pair<std::string_view, std::string>> variables{
      {"waves", "\n" + wave_list},
      {"wave_count", std::to_string(waves.size())},
      {"verdict", one_line(verdict_of(plan).assessment)},
      {"reviewed", reviewed_json(plan)},
      {"refusal", std::string(may_start ? "" : kNotStarted)},
      {"allow_unsafe",
       may_start && plan.options.find("allow_unsafe") != nullptr ? "--allow-unsafe" : ""},
      {"node_minutes", option_text(plan, "node_minutes")},
      {"label", kPreparedLabel}};

  std::string text = kScriptStart;
  for (const auto& [name, value] : variables)
    text += fmt::format("{}={}\n", name, shell_quoted(value));
  text += kubectl_function(plan);
  for (const embedded::File& part : embedded::kRollScript)
    text += part.text.substr(part.text.find("\n\n") + 1);
  return text;
}

}  // namespace ballast::report
