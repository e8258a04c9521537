// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include <algorithm>
#include <fmt/format.h>
#include <iterator>

#include "cli/exit_policy.hpp"
#include "cli/scan.hpp"
#include "core/collect.hpp"
#include "core/strings.hpp"
#include "core/version.hpp"
#include "doc/edit.hpp"
#include "kube/object.hpp"
#include "kube/objects.hpp"
#include "operators/cli/frontend.hpp"
#include "operators/cli/output.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/settings.hpp"
#include "operators/plan/journal.hpp"
#include "plan/estimate.hpp"
#include "plan/replay.hpp"

namespace ballast::operators {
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

cli::OptionTable recorded_rows(CommonSettings& s) {
  return cli::joined_tables({selection_rows(s), input_rows(s, {}, {}), rule_rows(s, {})});
}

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
               const std::vector<CodedText>& notes) {
  plan.system = plan::System::Kubernetes;
  plan.cluster = Value::map().set("name", text_at(sides.current, {"metadata", "name"}));
  if (auto space = text_at(sides.current, {"metadata", "namespace"}); !space.empty())
    plan.cluster.set("namespace", std::move(space));
  plan.options = recorded(settings);
  plan.now = kube::format_time(settings.now.value_or(system_clock()));
  plan.fingerprint = fingerprint(sides);
  for (const CodedText& note : notes) plan.notes.push_back({note.code, note.text});
}

std::vector<cli::Option> input_options(CommonSettings& s, const InputHelp& help) {
  return cli::subcommand_options(input_rows(s, help, {}));
}

std::vector<cli::Option> selection_options(CommonSettings& s) {
  return cli::subcommand_options(selection_rows(s));
}

std::vector<cli::Option> rule_options(CommonSettings& s) {
  return cli::subcommand_options(rule_rows(s, {}));
}

std::vector<cli::Option> time_options(CommonSettings& s) {
  return cli::subcommand_options(time_rows(s, {}));
}

std::vector<cli::Option> output_options(CommonSettings& s, const std::vector<std::string>& planning,
                                        std::string verbose_help) {
  return cli::subcommand_options(
      output_rows(s, {.planning = join(planning, " ")}, std::move(verbose_help)));
}

std::vector<cli::Option> common_options(CommonSettings& s, const InputHelp& help,
                                        const std::vector<std::string>& planning) {
  const SubcommandRoles roles{.planning = join(planning, " ")};
  return cli::subcommand_options(
      cli::joined_tables({input_rows(s, help, roles), selection_rows(s), rule_rows(s, roles),
                          time_rows(s, roles), output_rows(s, roles)}));
}

Value recorded(const CommonSettings& settings) {
  return cli::with_recorded(Value::map(), recorded_rows, settings, cli::KeyStyle::Underscores);
}

void record_selection(Value& options, const CommonSettings& settings) {
  record(options, "name", settings.name);
  record(options, "namespace", settings.name_space);
}

tl::expected<void, std::vector<std::string>> read_words(const Planner& planner,
                                                        const std::vector<std::string>& words) {
  const auto parsed = cli::parse_command_line(planner.usage, planner.options, words);
  if (parsed) return {};
  const std::string tool(planner.program.tool);
  return tl::unexpected(
      std::vector<std::string>{tool + ": " + cli::complaint_of(parsed.error().message, tool)});
}

Answer replay_and_present(const Program& program, const CommonSettings& settings, plan::Plan plan,
                          plan::ReplayState& state, cli::Streams& streams) {
  plan::ReplayReport report = plan::replay(plan, state);
  const std::vector<std::string> problems = plan::lines_of(report);
  if (!problems.empty()) return refuse_broken(program, settings, problems, streams);
  plan.weakest = plan::weakest_moments(plan, std::move(report.weakest));
  plan.tool = program.tool;
  plan.tool_version = kVersion;
  if (settings.rate_mib) plan::estimate_time(plan, {settings.rate_mib, settings.parallel});
  return present(program, settings, plan, {}, streams);
}

Answer present(const Program& program, const CommonSettings& settings, const plan::Plan& plan,
               const OwnForms& own, cli::Streams& streams) {
  const Output output(program, settings, streams);
  if (const auto written = output.write_files({.plan = plan}); !written)
    return tl::unexpected(written.error());
  output.print_plan(plan, own);

  cli::Standing standing = cli::standing_of(plan);
  if (own.is_blocked) standing.level = report::Level::Blocked;
  return cli::exit_status(standing, policy_of(settings));
}

OrLines<plan::Plan> library_plan(Frontend& frontend, const std::vector<std::string>& words,
                                 const cli::GivenOptions& values, bool is_undo) {
  const std::string_view tool = frontend.program().tool;
  const auto reject = [&](const std::string& message) {
    return tl::unexpected(std::vector{fmt::format("{}: {}", tool, message)});
  };

  std::vector<std::string> arguments;
  auto given = cli::scan_options(frontend.usage(), cli::subcommand_options(frontend.rows()), words,
                                 arguments);
  if (!given) return reject(cli::complaint_of(given.error().message, tool));
  append_all(*given, values);
  if (const auto applied = frontend.configure(arguments.empty() ? "" : arguments.front(), *given);
      !applied)
    return reject(applied.error().front().message);

  engine::Answer answer = frontend.ask(frontend.repeated_request(is_undo));
  if (!answer) return tl::unexpected(error_lines(answer.error()));
  return std::move(answer->plan).value();
}

void add_values(const std::string& name, const std::vector<std::string>& values,
                cli::GivenOptions& options) {
  for (const std::string& value : values) options.push_back({name, value});
}

}  // namespace ballast::operators
