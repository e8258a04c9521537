// SPDX-License-Identifier: BSD-2-Clause
// hplan: shows, checks, resumes and takes back plans.
#include "cli/plan_output.hpp"
#include "cli/run_main.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/input.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/text.hpp"
#include "ganeti/cli/plan_check.hpp"
#include "ganeti/driver/delivery.hpp"
#include "operators/engine/earlier_values.hpp"
#include "plan/match.hpp"
#include "report/document_page.hpp"
#include "report/formats.hpp"

#include "cli/options.hpp"
#include "cli/scan.hpp"
#include "core/contains.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "report/check_output.hpp"
#include "report/text/summary.hpp"
#include "report/text/words.hpp"
#include "tools/hplan_diff.hpp"
#include "tools/hplan_operators.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace ballast::tools {
namespace {

constexpr std::int64_t kMostSteps = 1'000'000'000;

/// What the command line asks for.
struct CommandLine {
  ganeti::cli::Settings settings;  ///< where the snapshot comes from
  cli::PlanOutput output;
  cli::GivenOptions planner_options;  ///< options for the planner of an operator
  cli::GivenOptions typed;            ///< all options of the command line, without defaults
  std::vector<std::string> inputs;    ///< the arguments besides the plan
  int made = 0;                       ///< steps up to this number are said to be made
  bool is_strict = false;             ///< resume: all or nothing
  bool quiet_if_nothing = false;

  [[nodiscard]] bool shows_values() const {
    return contains(planner_options, "show-values", &cli::GivenOption::name);
  }
};

const cli::Usage& usage() {
  static const cli::Usage kUsage{
      "hplan",
      "hplan SUBCOMMAND [FILE|DIR|-]... [OPTION...]",
      "Prints a saved plan, checks it against the current state, resumes it or undoes it.",
      {("A plan is the output of --json or --save-plan. check, resume, undo and after also need "
        "the cluster: a Ganeti snapshot or -L, or the files or the directory of a database. If the "
        "plan was made with -f and is not yet applied, give that again."),
       "", "Examples:", "  # Check a saved plan against a database, or the local Ganeti cluster.",
       "  hplan check DIR plan.json", "  hplan check -L plan.json",
       "  # Write the remaining steps as a script.",
       "  hplan resume -L --format shell plan.json > rest.sh", "  # Plan the way back.",
       "  hplan undo DIR plan.json", "  # Give the state after a plan to the next tool.",
       "  htidb plan DIR --set tikv.replicas=9 --json |", "    hplan after DIR - | htidb status -",
       "  hbal -t now.data --json | hplan after now.data - | hcheck -t - --summary",
       "  # Print a plan as a pull-request comment.",
       "  hplan show --format markdown --summary plan.json",
       "  # Compare two plans, two Ganeti snapshots, or two directories of a database.",
       "  hplan diff OLD NEW"},
      {{"show", "print the plan in any format"},
       {"check", "check whether the plan is still valid"},
       {"resume", "print the remaining steps"},
       {"undo", "print a plan that reverts the finished steps"},
       {"after", "print the state of the cluster after the plan, as input for the next tool"},
       {"diff", "compare two plans or two snapshots"}}};
  return kUsage;
}

std::vector<cli::Option> options_of(CommandLine& given) {
  using cli::InPlan;
  constexpr std::string_view kSteps = "Select the steps";
  std::vector<cli::Option> options = ganeti::cli::hplan_options(given.settings);
  // clang-format off
  cli::append(options, cli::subcommand_options({
      {"snapshot", "check resume undo after (all)", ganeti::cli::kHplanHeading, InPlan::No, ganeti::cli::any_text(given.settings.source.text_file, "FILE", "file"),
       "the same as --text-data"},
      {"made", "check resume undo after", cli::common(kSteps), InPlan::No, cli::field::integer(given.made, "N", {0, kMostSteps}),
       "steps 1 to N have already run"},
      {"strict", "resume", kSteps, InPlan::No, cli::field::flag(given.is_strict),
       "fail instead of skipping steps that are no longer valid"},
      {"quiet-if-nothing", "diff", cli::common(cli::kPlanOutputHeading), InPlan::No, cli::field::flag(given.quiet_if_nothing),
       "print nothing if there is no difference"},
  }));
  // clang-format on
  cli::append(options, cli::plan_output_options(given.output));
  add_operator_options(options, given.planner_options);
  return options;
}

void warn(const std::vector<std::string>& texts, cli::Streams& streams) {
  for (const std::string& text : texts) streams.err(fmt::format("hplan: warning: {}\n", text));
}

/// The input of a Ganeti cluster that the option gives, if any.
std::string ganeti_input(const cli::GivenOption& option) {
  if (option.name == "snapshot") return "text-data";
  const auto names = split("text-data ialloc-src luxi master mond-data storage-from", ' ');
  return contains(names, option.name) ? option.name : "";
}

/// Reading a pipe here would take its content from the reader.
bool are_equal_inputs(const cli::GivenOption& a, const cli::GivenOption& b) {
  const auto is_file = [](const cli::GivenOption& option) {
    std::error_code ignored;
    return std::filesystem::is_regular_file(option.value.value_or(""), ignored);
  };
  return a.value == b.value ||
         (is_file(a) && is_file(b) && read_file(*a.value) == read_file(*b.value));
}

/// A warning for each input that the command does not read. `plan` is null if it reads no cluster.
/// The planners of the databases report the inputs that they get, but do not use.
std::vector<std::string> ignored_inputs(const cli::GivenOptions& typed, const std::string& command,
                                        const plan::Plan* plan) {
  const bool is_ganeti = plan != nullptr && plan->system == plan::System::Ganeti;
  std::vector<std::string> texts;
  for (const cli::GivenOption& option : typed) {
    const std::string input = ganeti_input(option);
    if (input.empty() && !is_database_input(option)) continue;
    // diff applies the other inputs to its snapshots.
    if (command == "diff" && (input == "mond-data" || input == "storage-from")) continue;

    std::string reason;
    if (plan == nullptr) {
      reason = command + " reads only its arguments";
    } else if (input.empty() == is_ganeti) {
      reason = is_ganeti ? "the plan is for Ganeti" : "the plan is not for Ganeti";
    } else if (is_ganeti) {
      const auto last = std::ranges::find(typed.rbegin(), typed.rend(), input, ganeti_input);
      if (!are_equal_inputs(option, *last)) reason = option_text(*last) + " replaces it";
    }
    if (!reason.empty())
      texts.push_back(fmt::format("{} is ignored, because {}", option_text(option), reason));
  }
  return texts;
}

bool shares_a_node(const plan::Plan& plan, const ganeti::Cluster& cluster) {
  const auto* nodes = plan.before.get<ValueMap>();
  return nodes == nullptr || nodes->empty() ||
         std::ranges::any_of(cluster.nodes, [&](const ganeti::Node& node) {
           return plan.before.find(node.name) != nullptr;
         });
}

/// What is left of a Ganeti plan that cannot be continued.
plan::Plan dead_end() {
  plan::Plan rest;
  rest.result = plan::Outcome::Blocked;
  plan::Blocked& blocked = rest.blocked.emplace_back();
  blocked.code = "LEFT_OUT";
  blocked.text = "the remaining steps cannot run";
  return rest;
}

/// The plan is the argument that is one. A pipe can be read only once, so it is the second choice.
std::vector<std::string>::iterator plan_among(std::vector<std::string>& arguments) {
  if (arguments.size() == 1) return arguments.begin();
  const auto rank = [](const std::string& path) {
    std::error_code ignored;
    if (path == "-") return 2;
    if (std::filesystem::is_directory(path, ignored)) return 5;
    if (!std::filesystem::is_regular_file(path, ignored)) return 3;
    const auto text = read_input(path);
    return text && report::plan_from_json(*text, path) ? 1 : 4;
  };
  return std::ranges::min_element(arguments, {}, rank);
}

/// Only the plan shows which system the snapshot is of, so any tool's spelling may have given it.
Status settle_snapshot(const plan::Plan& plan, CommandLine& given) {
  ganeti::cli::SourceSettings& source = given.settings.source;
  const auto drop_typed = [&](std::string_view names) {
    std::erase_if(given.typed,
                  [&](const auto& option) { return contains(split(names, ' '), option.name); });
  };
  std::vector<std::string> inputs = given.inputs;
  const auto* current = find_by(given.typed, "current", &cli::GivenOption::name);

  if (plan.system != plan::System::Ganeti) {
    if (inputs.empty() && current == nullptr && contains(given.typed, "text-data", ganeti_input)) {
      inputs.push_back(source.text_file.value_or(""));
      drop_typed("snapshot text-data");
    }
    for (const std::string& input : inputs)
      given.planner_options.push_back({kInputArgument, input});
    return {};
  }

  const bool is_given = std::ranges::any_of(given.typed, [](const cli::GivenOption& option) {
    return contains(split("text-data ialloc-src luxi master", ' '), ganeti_input(option));
  });
  if (inputs.empty() && !is_given && current != nullptr) {
    inputs.push_back(current->value.value_or(""));
    drop_typed("current");
  }
  if (inputs.empty()) return {};
  if (is_given || inputs.size() > 1) {
    return fail(fmt::format("unexpected argument {}: a Ganeti plan takes one snapshot",
                            quoted(inputs.back())));
  }
  // Like -t, the file replaces a source that is only a default.
  source.text_file = inputs.front();
  source.luxi_socket.reset();
  source.allocator_file.reset();
  source.rapi_address.clear();
  return {};
}

/// A parser would only complain about the first word of a plan's text.
Status check_json(std::string_view text, const std::string& name) {
  if (trimmed(text).starts_with('{') || trimmed(text).starts_with('[')) return {};
  return fail(fmt::format("{}; add --json to the command that prints the plan, or save it with "
                          "--save-plan FILE",
                          trimmed(text).empty() ? "the input is empty" : "this is not a JSON plan"),
              Place{name});
}

/// One run: its command line, the plan file, and where to print.
class Run {
 public:
  Run(CommandLine& given, std::string file, cli::Streams& streams)
      : given_(given),
        file_(std::move(file)),
        streams_(streams),
        output_(streams, "hplan", "hplan", given.output.format) {}

  int run(const std::string& command) {
    const auto text = read_input(file_);
    if (!text) return failure(text.error());
    const std::string name = file_ == "-" ? "standard input" : file_;
    auto read = report::plan_from_json(*text, name);
    if (!read) {
      const Status json = check_json(*text, name);
      return failure(json ? read.error() : json.error());
    }
    if (const Status settled = command == "show" ? Status() : settle_snapshot(read->plan, given_);
        !settled)
      return failure(settled.error());
    seal_holds_ = read->seal_holds;
    if (!given_.shows_values()) earlier_.add(read->plan);
    if (!seal_holds_) {
      streams_.err(fmt::format(
          "hplan: {}: warning: the file was edited after it was written (checksum mismatch)\n",
          file_));
    }
    warn(ignored_inputs(given_.typed, command, command == "show" ? nullptr : &read->plan),
         streams_);
    if (command == "show") {
      // A plan of another release would otherwise gain or lose keys, and get another checksum.
      const cli::PlanOutput& output = given_.output;
      if (seal_holds_ && output.is_json() && !output.rate_mib && output.parallel == 0 &&
          earlier_.hidden(read->plan) == read->plan) {
        streams_.out(*text);
        return cli::status_of(read->plan, output);
      }
      return print_plan(std::move(read->plan));
    }
    if (static_cast<std::size_t>(given_.made) > read->plan.steps.size()) {
      return failure({fmt::format("--made {} is out of range: the plan has {}", given_.made,
                                  counted(read->plan.steps.size(), "step")),
                      {}});
    }
    // A snapshot has no place for the danger.
    if (command == "after" && !seal_holds_ &&
        cli::policy_of(given_.output).rejects(report::Level::Unsafe))
      return cli::kBlocked;
    return against_snapshot(command, read->plan);
  }

 private:
  int failure(Error error) {
    error.message = earlier_.hidden(std::move(error.message));
    return cli::report_failure(streams_, "hplan", error, given_.output.is_json());
  }

  /// A plan that follows from an edited file is no more trustworthy than that file.
  [[nodiscard]] plan::Plan with_checksum_result(plan::Plan plan) const {
    if (!seal_holds_) report::mark_as_edited(plan);
    return plan;
  }

  int print_plan(plan::Plan plan) {
    return cli::print_plan(with_checksum_result(earlier_.hidden(std::move(plan))), given_.output,
                           streams_);
  }

  int against_snapshot(const std::string& command, const plan::Plan& plan) {
    if (plan.system == plan::System::Pool) return against_pool(command, plan);
    if (plan.system != plan::System::Ganeti) return against_operator(command, plan);
    if (!has_snapshot()) {
      return failure({command + " needs a snapshot: a file, -L, -m or -I", {}});
    }
    // Undo returns instances to the nodes that the plan's -O or rules took them from.
    auto load = command == "undo" ? ganeti::cli::load_scene : ganeti::cli::load_recorded_scene;
    if (command == "after") load = ganeti::cli::load_simulated_scene;
    const auto scene = load(plan, given_.settings, output_);
    if (!scene) return scene.error();
    if (!shares_a_node(plan, scene->snapshot.cluster)) {
      return failure(
          {"the plan is for another cluster: the snapshot has none of its nodes", {file_}});
    }
    if (command == "check") {
      const auto rest = ganeti::cli::remaining_plan(plan, *scene, given_.made, false);
      return print_check(plan, ganeti::cli::check_plan_from(plan, *scene, given_.made),
                         rest ? *rest : dead_end());
    }
    if (command == "after") return print_after(plan, *scene);
    auto derived = command == "resume"
                       ? ganeti::cli::remaining_plan(plan, *scene, given_.made, given_.is_strict)
                       : ganeti::cli::plan_back(plan, *scene, given_.made);
    if (derived && command == "undo") derived->options = undo_options(derived->options);
    if (derived) return print_plan(std::move(*derived));
    const int status = stand_in_the_way(plan, *scene, std::move(derived.error()));
    if (command == "undo" && !given_.output.is_json()) hint_at_offline_nodes(plan, *scene);
    return status;
  }

  /// An undo is made with the options of this run, so a check of it must not reapply the -O or the
  /// rules of the saved plan. The options that only steered the search are kept.
  [[nodiscard]] Value undo_options(const Value& inherited) const {
    Value options = ganeti::cli::shaping_options(given_.settings);
    const auto* saved = inherited.get<ValueMap>();
    for (const auto& [key, value] : saved == nullptr ? ValueMap{} : *saved) {
      if (options.find(key) == nullptr && !ganeti::cli::is_reapplied_option(key))
        options.set(key, value);
    }
    return options;
  }

  void hint_at_offline_nodes(const plan::Plan& plan, const ganeti::cli::PlanScene& scene) {
    for (const ganeti::Node& node : scene.snapshot.cluster.nodes) {
      const auto left_node = [name = Value(node.name)](const plan::Step& step) {
        const auto* from = step.from.get<ValueMap>();
        return from != nullptr && contains(*from, name, &ValueMap::value_type::second);
      };
      if (node.is_offline && std::ranges::any_of(plan.steps, left_node))
        streams_.err(
            fmt::format("Bring {} back with gnt-node modify -D no or -O no. Then run hplan undo on "
                        "a new snapshot.\n",
                        node.name));
    }
  }

  int stand_in_the_way(const plan::Plan& plan, const ganeti::cli::PlanScene& scene,
                       std::vector<plan::StepProblem> problems) {
    if (given_.output.is_json()) {
      report::PlanCheck found = ganeti::cli::check_plan(plan, scene);
      found.problems = std::move(problems);
      return print_check(plan, std::move(found), dead_end());
    }
    streams_.err("hplan: cannot continue, because these steps are not valid:\n" +
                 report::problems_to_text(plan, problems));
    if (given_.made > 0)
      streams_.err(
          "--made counts steps that have already run; it does not simulate them.\n"
          "To simulate N steps, plan with hbal -l N and pass that plan to hplan after.\n");
    return cli::kBlocked;
  }

  int print_after(const plan::Plan& plan, const ganeti::cli::PlanScene& scene) {
    auto after = ganeti::cli::snapshot_after(plan, scene, given_.made);
    if (!after) return stand_in_the_way(plan, scene, std::move(after.error()));
    after->cluster.is_saved_in_full = true;
    streams_.out(ganeti::write_text(after->cluster, after->state));
    return cli::kDone;
  }

  int against_pool(const std::string& command, const plan::Plan& plan) {
    if (command != "check" || given_.made > 0) {
      return failure(
          {"only show, check and diff work with a roll, because no snapshot shows its progress. To "
           "continue one, run its script with --resume",
           {}});
    }
    const auto today = roll_today(plan, given_.planner_options);
    if (!today) return failure(today.error());
    warn(today->file_warnings, streams_);
    return print_check(plan, today->check.value(), today->plan.value());
  }

  int against_operator(const std::string& command, const plan::Plan& plan) {
    if (given_.made > 0) {
      return failure(
          {"--made works only with Ganeti plans; the progress of an operator's plan is read from "
           "the current state",
           {}});
    }
    Replan wanted = command == "undo" ? Replan::Undo : Replan::Rest;
    if (command == "after") wanted = Replan::RestAndState;
    auto today = plan_today(plan, given_.planner_options, wanted, cli::policy_of(given_.output));
    if (!today) return failure(today.error());
    if (const Status same = check_same_cluster(plan, today->plan); !same)
      return failure({same.error().message, {file_}});

    warn(today->unused, streams_);
    if (command == "after") return print_next_state(plan, *today);
    if (command == "check")
      return print_check(plan, std::move(today->check), today->plan, today->progress);
    return print_plan(std::move(today->plan));
  }

  /// The next tool of a pipeline sees only the state, so a plan that cannot finish yields none.
  int print_next_state(const plan::Plan& plan, const PlanToday& today) {
    const auto reject = [&](const std::string& cause) {
      streams_.err(fitted("hplan: there is no state after this plan. " + earlier_.hidden(cause)));
      return cli::kBlocked;
    };
    const report::Review review = report::review_of(today.plan);
    const report::Level level = review.level;
    const std::string verdict =
        report::one_line(report::lone_verdict(today.plan, review).assessment) + "\n";
    if (level == report::Level::Blocked) return reject(verdict);
    if (!today.check.holds())
      return reject(report::Recheck(plan, today.check, today.plan, today.progress).text());
    if (!today.state)
      return failure({"a temporary drain ends in the state in which it began", {file_}});

    if (level == report::Level::Unsafe)
      streams_.err(fitted("hplan: warning: " + earlier_.hidden(verdict)));
    warn(today.state->warnings, streams_);
    streams_.out(operators::state_stream(today.state->files));
    return cli::kDone;
  }

  [[nodiscard]] bool has_snapshot() const {
    const ganeti::cli::SourceSettings& source = given_.settings.source;
    return source.text_file || source.luxi_socket || source.allocator_file ||
           !source.rapi_address.empty();
  }

  int print_check(const plan::Plan& saved, report::PlanCheck found, plan::Plan remaining,
                  report::StageProgress progress = {}) {
    const plan::Plan plan = earlier_.hidden(saved);
    const plan::Plan rest = with_checksum_result(earlier_.hidden(std::move(remaining)));
    found = earlier_.hidden(std::move(found));
    found.seal_holds = seal_holds_;
    const report::Recheck recheck(plan, found, rest, progress);
    streams_.out(text_of(plan, recheck));

    cli::Standing standing = cli::standing_of(rest);
    if (!found.holds() || recheck.has_new_danger() || recheck.holds_up_stage())
      standing.level = report::Level::Blocked;
    return cli::exit_status(standing, cli::policy_of(given_.output));
  }

  [[nodiscard]] std::string text_of(const plan::Plan& plan, const report::Recheck& recheck) const {
    if (given_.output.is_json()) return recheck.json();
    if (given_.output.format == Format::Text || given_.output.format == Format::Brief)
      return fitted(recheck.text());
    report::DocumentPage page{recheck.headline(), "Every step is valid.", {}};
    page.nodes.before = plan.before;
    page.nodes.after = plan.after;
    page.nodes.objects = plan.objects;
    const report::Document document = recheck.document();
    std::string text = cli::render_document(document, page, given_.output.format);
    if (!given_.output.summary || given_.output.format != Format::Markdown) return text;
    return report::fit_to_comment(std::move(text));
  }

  CommandLine& given_;
  std::string file_;
  cli::Streams& streams_;
  ganeti::cli::Output output_;
  bool seal_holds_ = true;
  engine::EarlierValues earlier_;
};

/// What is no plan has fewer forms.
bool has_form(std::string_view command, Format format) {
  if (command == "check" || command == "diff") return format != Format::Shell;
  return command != "after" || format == Format::Text || format == Format::Brief ||
         format == Format::Json;
}

int wrong_usage(const CommandLine& given, const std::string& what, cli::Streams& streams) {
  const Error error{what, {}, Fault::Usage};
  streams.err(
      fmt::format("hplan: {}\nRun 'hplan --help' for the options and examples.\n", error.message));
  if (given.output.is_json()) streams.out(report::error_to_json(error, "hplan", cli::kFailed));
  return cli::kFailed;
}

int run_hplan(const cli::Invocation& invocation, cli::Streams& streams) {
  CommandLine given;
  given.output.parallel = 0;  // Without --parallel, the plan's own number applies.
  const auto options = options_of(given);
  const cli::Opening opening = cli::open_command_line(usage(), options, invocation.words, streams);
  if (opening.status) return *opening.status;
  streams.expect(given.output.format);
  if (given.output.file) streams.write_to(*given.output.file);
  const auto& words = opening.arguments;
  if (words.empty())
    return wrong_usage(given, "missing command (show, check, resume, undo, after or diff)",
                       streams);
  constexpr std::array<std::string_view, 6> kCommands = {"show", "check", "resume",
                                                         "undo", "after", "diff"};
  if (!contains(kCommands, words[0])) {
    std::error_code ignored;
    const std::string hint =
        words[0] == "-" || std::filesystem::exists(words[0], ignored)
            ? "; to print this plan, run hplan show " + visible(shell_word(words[0]))
            : cli::command_advice(words[0], kCommands, "hplan");
    return wrong_usage(given, "unknown command " + quoted(words[0]) + hint, streams);
  }
  if (!has_form(words[0], given.output.format)) {
    return wrong_usage(given,
                       fmt::format("{1} does not support --format {0}",
                                   cli::word_of(given.output.format), words[0]),
                       streams);
  }
  if (contains(given.planner_options, "write-state", &cli::GivenOption::name))
    streams.err(
        "hplan: warning: --write-state has no effect; use hplan after, or give it to hfdb or "
        "htidb\n");
  std::vector<std::string> arguments;
  given.typed = cli::scan_options(usage(), options, invocation.words, arguments)
                    .value_or(cli::GivenOptions());
  given.settings.output.format = given.output.format;
  if (words[0] == "diff") {
    if (words.size() == 3) {
      warn(ignored_inputs(given.typed, "diff", nullptr), streams);
      // A default is meant for the mail of cron, and a program still awaits its document.
      const bool is_quiet =
          given.quiet_if_nothing &&
          (given.output.format == Format::Text || given.output.format == Format::Brief ||
           contains(given.typed, "quiet-if-nothing", &cli::GivenOption::name));
      return run_diff(words[1], words[2], given.settings, given.output,
                      {.quiet_if_nothing = is_quiet, .shows_values = given.shows_values()},
                      streams);
    }
    return wrong_usage(given, "expected two plans or two snapshots", streams);
  }
  if (words.size() == 1 || (words[0] == "show" && words.size() > 2))
    return wrong_usage(given, "expected one plan file, or - for standard input", streams);
  given.inputs.assign(words.begin() + 1, words.end());
  const auto plan = plan_among(given.inputs);
  std::string file = *plan;
  given.inputs.erase(plan);
  return Run(given, std::move(file), streams).run(words[0]);
}

}  // namespace
}  // namespace ballast::tools

int main(int argc, char** argv) {
  return ballast::cli::run_main(argc, argv, ballast::tools::run_hplan);
}
