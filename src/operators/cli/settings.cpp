// SPDX-License-Identifier: BSD-2-Clause
// The options that every planner of an operator takes.
#include "operators/cli/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string>
#include <utility>

#include "ballast/cli/option_table.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/edit.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/kube/objects.hpp"
#include "ballast/operators/cli/settings.hpp"
#include "ballast/operators/plan/journal.hpp"
#include "kube/evictions.hpp"
#include "operators/engine/goal.hpp"

namespace ballast::operators {
namespace {

using cli::InPlan;
using cli::Option;
using cli::TableRow;

constexpr std::int64_t kLatestTime = 253402300799;  // the last second with a year of four digits
constexpr std::int64_t kMost = 1'000'000;

Status read_time(std::optional<std::int64_t>& into, cli::OptionValue value) {
  const std::string_view given = value.value_or("");
  const auto seconds = cli::parse_integer(given, 0, kLatestTime);
  into = seconds ? std::optional(*seconds) : kube::parse_time(given);
  if (into) return {};
  return fail(fmt::format("{}: expected RFC 3339 or Unix seconds", quoted(given)));
}

/// An empty variable in a script must not select all nodes.
Status read_node_selector(std::string& into, cli::OptionValue value) {
  into = value.value_or("");
  if (into.empty()) return fail("expected a label selector, such as pool=db");
  return kube::parse_selector(into).map([](const kube::Selector&) {});
}

cli::Binding goals(CommonSettings& s) {
  const auto read = [&s](std::vector<std::string>& into, cli::OptionValue value) -> Status {
    if (!s.later_stages.empty())
      return fail("only the first stage can have a goal; give it before --then");
    into.emplace_back(value.value_or(""));
    return parse_goal(into).map([](const Goal&) {});
  };
  return cli::field::parsed(s.goals, "GOAL", "none", read);
}

/// The command line may repeat it, but a variable or a key of the configuration file is one name.
cli::Binding input_files(std::vector<std::string>& into) {
  return cli::field::texts(into, "FILE", "file").as_list(cli::ListKind::None);
}

Option gate_option(CommonSettings& s, const SubcommandRoles& roles) {
  Option option = cli::fail_on_option(s.fail_on);
  if (!roles.health.empty())
    option.help +=
        fmt::format("; for {}, an unhealthy cluster is a danger", split(roles.health, ' ').front());
  return option;
}

/// A plan records the assignments of a saved directory too, before those of the command line.
cli::Binding assignments(CommonSettings& s) {
  return cli::field::texts(s.sets, "PATH=VALUE", "none").recorded_as([&s] {
    std::vector<std::string> all = s.saved_sets;
    all.insert(all.end(), s.sets.begin(), s.sets.end());
    return cli::field::to_value(all);
  });
}

cli::OptionTable recorded_rows(CommonSettings& s) {
  return cli::joined_tables({selection_rows(s), input_rows(s, {}, {}), rule_rows(s, {})});
}

}  // namespace

cli::Binding for_stage(const cli::Binding& binding, CommonSettings& settings,
                       std::vector<std::string>& first,
                       std::vector<std::string> StageOptions::*later) {
  return binding.then([&settings, &first, later] {
    if (settings.later_stages.empty()) return;
    (settings.later_stages.back().*later).push_back(first.back());
    first.pop_back();
  });
}

// clang-format off
cli::OptionTable input_rows(CommonSettings& s, const InputHelp& help, const SubcommandRoles& roles) {
  return {
      {"current", "all hplan", kStateHeading, InPlan::No, input_files(s.current), help.current},
      {"f,desired", roles.desired + " (all) hplan", cli::common(kStateHeading), InPlan::No, for_stage(input_files(s.desired), s, s.desired, &StageOptions::desired), help.desired},
      {"set", roles.desired + " (all) hplan", cli::common(kStateHeading), InPlan::Reapplied, for_stage(assignments(s), s, s.sets, &StageOptions::sets),
       "change a field of the desired spec; repeatable"},
      {"kube", "all hplan", kStateHeading, InPlan::No, cli::field::texts(s.kube, "FILE", "file"),
       fmt::format("output of kubectl get {} -o json; repeatable", help.kube)},
      {"nodes", "all hplan", kStateHeading, InPlan::No, input_files(s.nodes), "output of kubectl get nodes -o json" + help.nodes},
      {"pvs", "all hplan", kStateHeading, InPlan::No, input_files(s.volumes), "output of kubectl get pv -o json"},
  };
}

cli::OptionTable selection_rows(CommonSettings& s) {
  return {
      {"name", "all hplan", kStateHeading, InPlan::Reapplied, cli::field::text(s.name, "NAME", "none"),
       "the cluster, if the files have several"},
      {"n,namespace", "all hplan", kStateHeading, InPlan::Reapplied, cli::field::text(s.name_space, "NS", "none"),
       "the namespace, if the files have several or none"},
      {"now", "all hplan", kStateHeading, InPlan::No, cli::field::parsed(s.now, "TIME", "none", read_time),
       "the current time, as RFC 3339 or Unix seconds"},
  };
}

cli::OptionTable rule_rows(CommonSettings& s, const SubcommandRoles& roles) {
  return {
      {"assume-healthy", roles.planning + " (all) hplan kubectl", kRulesHeading, InPlan::Reapplied, cli::field::flag(s.assume_healthy),
       "treat blocks that may clear by themselves as waits"},
      {"allow-unsafe", roles.planning + " (all) hplan kubectl", kRulesHeading, InPlan::Reapplied, cli::field::flag(s.allow_unsafe),
       "turn the planner's own safety checks into warnings"},
  };
}

cli::OptionTable goal_rows(CommonSettings& s) {
  return {
    // A plan also records the assignments that were found, so hplan only confirms the goal.
    TableRow{"goal", "plan kubectl", cli::common(kStateHeading), InPlan::Reapplied, goals(s).as_list(cli::ListKind::Repeated),
     "find the edit for zone, hosts=N or data=FACTOR; repeatable"}.for_one_cluster(),
    TableRow{"then", "plan hplan kubectl", cli::common(kStateHeading), InPlan::No, cli::field::action([&s] { s.later_stages.emplace_back(); }),
     "start the next stage, which takes the edit that follows"}.for_one_cluster(),
  };
}

cli::OptionTable roll_rows(CommonSettings& s) {
  return {
      {"l,selector", "roll kubectl", cli::common(kRulesHeading), InPlan::Reapplied, cli::field::parsed(s.selector, "LABELS", "none", read_node_selector),
       "roll only the nodes with these labels, such as pool=db"},
      {"max-nodes", "roll kubectl", cli::common(kRulesHeading), InPlan::Reapplied, cli::field::integer(s.max_nodes, "N", {1, kMost}),
       "take at most N nodes down in a wave"},
      {"node-minutes", "roll kubectl", kRulesHeading, InPlan::Reapplied, cli::field::integer(s.node_minutes, "N", {1, 100'000}),
       "the minutes that each node takes"},
  };
}

cli::OptionTable time_rows(CommonSettings& s, const SubcommandRoles& roles) {
  return {
      {"rate", roles.planning + " (all) kubectl", kRulesHeading, InPlan::Reapplied, cli::field::positive(s.rate_mib, "MIB"),
       "estimate times, assuming MIB MiB/s for each transfer"},
      {"parallel", roles.planning + " (all) kubectl", kRulesHeading, InPlan::Reapplied, cli::field::integer(s.parallel, "N", {1, kMost}),
       "with --rate: N transfers run at a time (default 1)"},
  };
}

cli::OptionTable output_rows(CommonSettings& s, const SubcommandRoles& roles, std::string verbose_help) {
  using cli::kPlanOutputHeading;
  const std::string gated = roles.planning + " " + roles.health;
  const std::vector<Option> formats = cli::format_options(s.format);
  return cli::joined_tables({{
      TableRow{formats.front(), "all", cli::common(kPlanOutputHeading), InPlan::No}.for_one_cluster(),
      TableRow{formats.back(), "all", cli::common(kPlanOutputHeading), InPlan::No}.for_one_cluster(),
      {cli::summary_option(s.summary), roles.planning + " kubectl", cli::common(kPlanOutputHeading), InPlan::No},
      {"brief-verdict", roles.planning + " kubectl", kPlanOutputHeading, InPlan::No, cli::field::flag(s.brief_verdict),
       "brief format: print the verdict and warnings even if standard error is not a terminal"},
      TableRow{"output", "all", kPlanOutputHeading, InPlan::No, cli::field::text(s.output, "FILE", "file"),
       "write to FILE instead of standard output"}.for_one_cluster(),
      TableRow{"report", roles.planning + " kubectl", cli::common(kPlanOutputHeading), InPlan::No, cli::field::text(s.report, "FILE.html", "file"),
       "also write an HTML report"}.for_one_cluster(),
  }, cli::plan_file_rows(s.files, roles.planning, gated), {
      {"color", gated + " (all) kubectl", kPlanOutputHeading, InPlan::No,
       cli::field::choice(s.colour, {{"auto", std::nullopt}, {"always", true}, {"never", false}}),
       "when to colour the text output (default auto)"},
      {"v,verbose", gated + " (all) kubectl", cli::common(kPlanOutputHeading), InPlan::No,
       cli::field::action([&s] { ++s.verbosity; }).as_list(cli::ListKind::Repeated), std::move(verbose_help)},
      {"detailed-exit-code", "all kubectl", kPlanOutputHeading, InPlan::No, cli::field::flag(s.detailed_exit_code),
       "exit with 2 if there are steps and the plan is not blocked"},
      {gate_option(s, roles), gated, cli::common(kPlanOutputHeading), InPlan::No},
  }});
}
// clang-format on

std::vector<Option> input_options(CommonSettings& s, const InputHelp& help) {
  return cli::subcommand_options(input_rows(s, help, {}));
}

std::vector<Option> selection_options(CommonSettings& s) {
  return cli::subcommand_options(selection_rows(s));
}

std::vector<Option> rule_options(CommonSettings& s) {
  return cli::subcommand_options(rule_rows(s, {}));
}

std::vector<Option> time_options(CommonSettings& s) {
  return cli::subcommand_options(time_rows(s, {}));
}

std::vector<Option> output_options(CommonSettings& s, const std::vector<std::string>& planning,
                                   std::string verbose_help) {
  return cli::subcommand_options(
      output_rows(s, {.planning = join(planning, " ")}, std::move(verbose_help)));
}

std::vector<Option> common_options(CommonSettings& s, const InputHelp& help,
                                   const std::vector<std::string>& planning) {
  const SubcommandRoles roles{.planning = join(planning, " ")};
  return cli::subcommand_options(
      cli::joined_tables({input_rows(s, help, roles), selection_rows(s), rule_rows(s, roles),
                          time_rows(s, roles), output_rows(s, roles)}));
}

std::int64_t system_clock() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count();
}

void record(Value& options, std::string_view key, const std::string& text) {
  if (!text.empty()) options.set(key, text);
}

void record(Value& options, std::string_view key, const std::vector<std::string>& texts,
            bool one_alone) {
  if (texts.empty()) return;
  options.set(key, one_alone && texts.size() == 1 ? Value(texts.front()) : text_list(texts));
}

Value recorded(const CommonSettings& settings) {
  return cli::with_recorded(Value::map(), recorded_rows, settings, cli::KeyStyle::Underscores);
}

void record_selection(Value& options, const CommonSettings& settings) {
  record(options, "name", settings.name);
  record(options, "namespace", settings.name_space);
}

namespace {

using doc::Tree;

class Loader {
 public:
  Loader(const CommonSettings& settings, std::string_view kind, const SideCodes& codes,
         Diagnostics& errors)
      : settings_(settings), kind_(kind), codes_(codes), errors_(errors) {}

  Sides load() {
    Sides sides;
    if (settings_.current.empty()) {
      complain(codes_.object, "--current", fmt::format("missing: expected the {}", kind_), {});
      return sides;
    }
    sides.current = selected(objects_of(settings_.current), settings_.current.front());
    sides.desired = wished(sides.current);
    for (const auto* files : {&settings_.kube, &settings_.nodes, &settings_.volumes})
      std::ranges::move(objects_of(*files), std::back_inserter(sides.objects));
    for (const std::string& assignment : settings_.sets) {
      const Status set = doc::set_path_below(sides.desired, {"spec"}, assignment);
      if (!set) complain(codes_.edit, "-", blamed_on(assignment, set.error().message), {});
    }
    return sides;
  }

 private:
  void complain(std::string_view code, std::string path, std::string message, Place place) {
    errors_.add(std::string(code), std::move(path), std::move(message), std::move(place));
  }

  std::vector<Tree> objects_of(const std::vector<std::string>& files) {
    std::vector<Tree> all;
    for (const std::string& file : files) {
      errors_.rank(file);
      auto documents = kube::load_documents(file);
      if (!documents) {
        Place place = documents.error().place;
        if (place.file.empty()) place.file = file;
        complain(codes_.file, "-", documents.error().message, std::move(place));
        continue;
      }
      std::ranges::move(kube::flatten_lists(std::move(*documents)), std::back_inserter(all));
    }
    return all;
  }

  [[nodiscard]] bool is_asked(const Tree& object) const {
    const auto fits = [&](const std::string& asked, std::string_view key) {
      const std::string said = text_at(object, {"metadata", key});
      return asked.empty() || said.empty() || asked == said;
    };
    return text_of(object.find("kind")) == kind_ && fits(settings_.name, "name") &&
           fits(settings_.name_space, "namespace");
  }

  /// Behind "no such object": the name that --name may have been meant to be.
  [[nodiscard]] std::string name_hint(const std::vector<Tree>& objects) const {
    std::vector<std::string> names;
    for (const Tree& object : objects) {
      if (text_of(object.find("kind")) == kind_)
        names.push_back(text_at(object, {"metadata", "name"}));
    }
    const std::vector<std::string_view> known(names.begin(), names.end());
    return settings_.name.empty() ? "" : did_you_mean(settings_.name, known);
  }

  Tree selected(std::vector<Tree> objects, const std::string& file) {
    const std::string hint = name_hint(objects);
    std::erase_if(objects, [this](const Tree& object) { return !is_asked(object); });
    if (objects.size() == 1) return std::move(objects.front());
    complain(codes_.object, "-",
             objects.empty() ? fmt::format("no such {}: expected one{}", kind_, hint)
                             : fmt::format("found {} objects of kind {}; select one with --name",
                                           objects.size(), kind_),
             objects.empty() ? Place{file, 1, 1} : objects[1].place());
    return {};
  }

  Tree wished(const Tree& current) {
    if (settings_.desired.empty()) return current;
    std::vector<Tree> objects = objects_of(settings_.desired);
    const auto has_kind = [](const Tree& object) { return object.find("kind") != nullptr; };
    if (std::ranges::any_of(objects, has_kind))
      return selected(std::move(objects), settings_.desired.front());
    Tree whole = current;
    for (const Tree& patch : objects) whole = doc::merged(whole, patch);
    return whole;
  }

  const CommonSettings& settings_;
  std::string_view kind_;
  const SideCodes& codes_;
  Diagnostics& errors_;
};

}  // namespace

Sides load_sides(const CommonSettings& settings, std::string_view kind, const SideCodes& codes,
                 Diagnostics& errors) {
  return Loader(settings, kind, codes, errors).load();
}

std::string fingerprint(const Sides& sides) {
  Fingerprint print;
  for (const Tree* object : {&sides.current, &sides.desired}) print.line(doc::emit_json(*object));
  for (const Tree& object : sides.objects) print.line(doc::emit_json(object));
  return print.hex();
}

void fill_head(plan::Plan& plan, const Sides& sides, const CommonSettings& settings,
               const std::vector<Remark>& notes) {
  plan.system = plan::System::Kubernetes;
  plan.cluster = Value::map().set("name", text_at(sides.current, {"metadata", "name"}));
  if (auto space = text_at(sides.current, {"metadata", "namespace"}); !space.empty())
    plan.cluster.set("namespace", std::move(space));
  plan.options = recorded(settings);
  plan.now = kube::format_time(settings.now.value_or(system_clock()));
  plan.fingerprint = fingerprint(sides);
  for (const Remark& note : notes) plan.notes.push_back({note.code, note.text});
}

}  // namespace ballast::operators
