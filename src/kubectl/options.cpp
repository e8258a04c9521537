// SPDX-License-Identifier: BSD-2-Clause
#include "options.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/report/plan_json.hpp"
#include "help.hpp"

namespace ballast::kubectl {
namespace {

constexpr const char* kExamples = R"(Examples:
  # What will the operator do when this file is applied?
  kubectl ballast plan -f cluster.yaml

  # Try an edit without a file
  kubectl ballast plan shop -n db --set tikv.replicas=5

  # Plan every cluster of a Helm chart, and format the plan for a pull request
  helm template shop ./chart | kubectl ballast plan -f - -o markdown

  # Check the health of all clusters; plan the drain of a node
  kubectl ballast analyze -A
  kubectl ballast drain --node worker-7

Arguments after -- go to hfdb or htidb unchanged. Nothing is written to the cluster.
Exit status: 0 done, 1 error, 2 wrong usage, 3 blocked. With --detailed-exit-code, 2 means that )"
                                  "the plan has steps.";

/// Declares an option that is handed to another program under the same long name.
CLI::Option* pass_on(CLI::App& app, const std::string& name, const std::string& value_name,
                     const std::string& help, std::vector<std::string>& words) {
  const std::string flag = name.substr(name.rfind("--"));
  if (value_name.empty())
    return app.add_flag_callback(
        name, [&words, flag] { words.push_back(flag); }, help);
  const auto append = [&words, flag](const std::string& value) {
    words.push_back(flag + "=" + value);
  };
  return app.add_option_function<std::string>(name, append, help)
      ->type_name(value_name)
      ->trigger_on_parse();
}

void add_cluster_options(CLI::App& app, Options& options) {
  app.add_option("NAME", options.cluster,
                 "The cluster, as NAME or KIND/NAME (default: all clusters)")
      ->type_name("");
  app.add_option("--save", options.save, "Keep what was read, for hfdb or htidb --current DIR")
      ->type_name("DIR");
  app.add_flag("--no-exec", options.no_exec, "Do not run fdbcli or pd-ctl in a pod");
  app.add_flag("--no-nodes", options.no_nodes,
               "Do not check that pods fit, for example because an autoscaler adds nodes");
  app.option_defaults()->group("Connection");
  app.add_option("-n,--namespace", options.name_space, "The namespace of the cluster")
      ->type_name("NAME");
  app.add_flag("-A,--all-namespaces", options.all_namespaces,
               "Cover the clusters of all namespaces");
  std::vector<std::string>& flags = options.connection_flags;
  pass_on(app, "--context", "NAME", "The kubeconfig context to use", flags);
  pass_on(app, "--kubeconfig", "FILE", "The kubeconfig file to use", flags);
  pass_on(app, "--cluster", "NAME", "The kubeconfig cluster to use", flags);
  pass_on(app, "--user", "NAME", "The kubeconfig user to use", flags);
  pass_on(app, "--as", "NAME", "The user to impersonate", flags);
  pass_on(app, "--as-group", "NAME", "A group to impersonate; repeatable", flags);
  pass_on(app, "--request-timeout", "DURATION", "The time limit of one request, such as 30s",
          flags);
}

void add_output_options(CLI::App& app, Options& options, bool makes_plan) {
  std::vector<std::string>& flags = options.planner_flags;
  app.option_defaults()->group("Output");
  app.add_option_function<std::string>(
         "-o,--output,--format",
         [&options](const std::string& word) { options.format = cli::format_of(word); },
         "The output format: text (default), brief, json, shell, markdown or html")
      ->type_name("FORMAT")
      ->trigger_on_parse()
      ->check(CLI::IsMember({"text", "brief", "json", "shell", "markdown", "html"}));
  app.add_flag_callback(
      "--json", [&options] { options.format = cli::PlanFormat::Json; }, "The same as -o json");
  pass_on(app, "--color", "WHEN", "When to color the output: auto (default), always or never",
          flags)
      ->check(CLI::IsMember({"auto", "always", "never"}));
  pass_on(app, "-v,--verbose", "", "Print every operator action", flags);
  pass_on(app, "--detailed-exit-code", "", "Exit with 2 if there are steps", flags);
  pass_on(app, "--metrics", "FILE", "Also write Prometheus metrics", flags);
  pass_on(app, "--quiet-if-nothing", "", "Print nothing if there is nothing to do", flags);
  app.add_option_function<std::string>(
         "--fail-on",
         [&options](const std::string& word) {
           options.fail_on = cli::parse_fail_on(word).value_or(cli::FailOn::Unchecked);
         },
         makes_plan
             ? "Exit with 3 if a plan is blocked or not safe (danger), or if any check fails "
               "or was not made (unchecked)"
             : "Exit with 3 if a cluster is unhealthy (danger), or has any problem or was "
               "not fully read (unchecked)")
      ->type_name("LEVEL")
      ->trigger_on_parse()
      ->check(CLI::IsMember({"danger", "unchecked"}));
  if (!makes_plan) return;
  pass_on(app, "--summary", "", "With -o markdown, print a short pull request comment", flags);
  pass_on(app, "--save-plan", "FILE", "Also write the plan as JSON", flags);
  pass_on(app, "--report", "FILE", "Also write an HTML report", flags);
  app.option_defaults()->group("Planning");
  pass_on(app, "--assume-healthy", "", "Treat blocks that may clear by themselves as waits", flags);
  pass_on(app, "--allow-unsafe", "", "Turn the planner's own safety checks into warnings", flags);
  pass_on(app, "--rate", "MIB", "MiB/s of one transfer, for time estimates", flags);
  pass_on(app, "--parallel", "N", "The number of transfers that run at once", flags);
}

void add_plan_options(CLI::App& app, Options& options) {
  CLI::Option* files = app.add_option("-f,--filename", options.files,
                                      "A manifest, a directory of manifests, or -; repeatable")
                           ->type_name("FILE")
                           ->allow_extra_args(false);
  app.add_flag("-R,--recursive", options.is_recursive, "Read the directories of -f recursively");
  app.add_option("-k,--kustomize", options.kustomization, "A kustomization directory")
      ->type_name("DIR")
      ->excludes(files);
  app.add_option("--set", options.sets, "Change a field below spec; repeatable")
      ->type_name("PATH=VALUE")
      ->allow_extra_args(false);
  app.add_option("--applied-by", options.applied_by,
                 "The tool that applies the manifest: kubectl, server-side, helm, flux or argocd "
                 "(default: detected)")
      ->type_name("TOOL")
      ->check(CLI::IsMember({"kubectl", "server-side", "helm", "flux", "argocd"}));
  app.add_option("--previous", options.previous,
                 "The output of helm get manifest, which client-side Helm compares the chart with")
      ->type_name("FILE");
  app.add_flag("--server-side", options.is_server_side, "Merge as server-side apply does");
  app.add_flag("--force-conflicts", options.forces_conflicts,
               "With --server-side, take over conflicting fields");
  app.add_option("--field-manager", options.field_manager,
                 "The field manager that will apply the manifest")
      ->type_name("NAME")
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
}

void add_drain_options(CLI::App& app, Options& options) {
  std::vector<std::string>& flags = options.planner_flags;
  app.add_option("--node", options.nodes, "A node to drain; repeatable")
      ->type_name("NAME")
      ->allow_extra_args(false);
  pass_on(app, "--node-label", "KEY=VALUE",
          "FoundationDB: drain all nodes with this label; repeatable", flags);
  pass_on(app, "--zone", "NAME", "FoundationDB: a fault domain to drain; repeatable", flags);
  pass_on(app, "--class", "CLASS", "Replace all process groups of a class; repeatable", flags);
  pass_on(app, "--condition", "NAME", "Replace all process groups with a condition; repeatable",
          flags);
}

void declare_commands(CLI::App& app, Options& options) {
  app.footer(kExamples);
  app.option_defaults()->group("Options");
  app.set_help_flag("-h,--help", "Print this help");
  app.set_version_flag("-V,--version", cli::version_text(kTool), "Print the version");
  app.require_subcommand(0, 1);
  CLI::App* plan = app.add_subcommand("plan", "Show what the operator will do for a change");
  CLI::App* analyze = app.add_subcommand("analyze", "Show the health of a cluster");
  CLI::App* drain = app.add_subcommand("drain", "Plan the drain of nodes");
  add_plan_options(*plan, options);
  add_drain_options(*drain, options);
  for (CLI::App* command : {plan, analyze, drain}) {
    // The inherited help flag is in CLI11's default group, whose name depends on its release.
    command->get_help_ptr()->group("Options");
    add_cluster_options(*command, options);
    add_output_options(*command, options, command != analyze);
  }
}

/// What the shell should complete as the option's value.
std::string completion_kind(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  if (const std::size_t open = type.find('{'); open != std::string::npos)
    return "choices=" + type.substr(open + 1, type.find('}') - open - 1);
  if (type == "FILE") return "file";
  if (type == "DIR") return "dir";
  return option.get_expected_max() == 0 ? "none" : "string";
}

/// The format that the completion scripts read from every tool of the suite.
std::string completion_list(const CLI::App& app, const std::vector<std::string>& words) {
  std::vector<const CLI::App*> commands = app.get_subcommands(
      [&](const CLI::App* command) { return command->get_name() == words.front(); });
  if (commands.empty()) commands = app.get_subcommands([](const CLI::App*) { return true; });
  commands.push_back(&app);
  std::set<std::string> lines;
  for (const CLI::App* command : commands) {
    for (const CLI::Option* option : command->get_options()) {
      std::vector<std::string> names;
      for (const std::string& name : option->get_snames()) names.push_back("-" + name);
      for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
      if (!names.empty()) lines.insert(join(names, ",") + " " + completion_kind(*option));
    }
  }
  return fmt::format("{}\nchoices=plan,analyze,drain 1 1\n", fmt::join(lines, "\n"));
}

bool asks_for_json(const std::vector<std::string>& words) {
  const std::string line = " " + join(words, " ") + " ";
  return std::ranges::any_of(
      std::array{" --json ", " -o json ", " -ojson ", " --output json ", " --output=json ",
                 " --format json ", " --format=json "},
      [&](const char* spelling) { return line.find(spelling) != std::string::npos; });
}

/// The summary of several clusters is printed here, so it needs the planners' output options too.
void read_shared_flags(Options& options) {
  const auto has = [&](const std::string& flag) { return contains(options.planner_flags, flag); };
  options.style = {has("--color=always") || (!has("--color=never") && cli::is_colour_wanted()),
                   has("--verbose"), has("--summary")};
  options.detailed_exit_code = has("--detailed-exit-code");
  options.quiet_if_nothing = has("--quiet-if-nothing");
  for (const std::string& flag : options.planner_flags) {
    constexpr auto kForOneCluster = std::to_array<std::string_view>(
        {"--save-plan", "--report", "--metrics", "--output", "--format", "--json", "--node-label",
         "--zone", "--class", "--condition", "--node"});
    const std::string name = flag.substr(0, flag.find('='));
    if (contains(kForOneCluster, name)) options.one_cluster_option = name;
  }
  if (!options.sets.empty()) options.one_cluster_option = "--set";
  if (!options.save.empty()) options.one_cluster_option = "--save";
  if (options.format == cli::PlanFormat::Shell || options.format == cli::PlanFormat::Html)
    options.one_cluster_option = fmt::format("-o {}", cli::word_of(options.format));
}

/// Empty if the options make sense together.
std::string usage_problem(const Options& options) {
  if (options.command == "plan" && options.cluster.empty() && options.files.empty() &&
      options.kustomization.empty() && options.sets.empty() && options.name_space.empty() &&
      !options.all_namespaces)
    return "plan needs -f FILE, -k DIR, -n NAMESPACE, -A or the NAME of a cluster";
  if (options.command == "drain" && options.nodes.empty() && !options.wants_one_cluster())
    return "drain needs --node NAME";
  if (options.one_cluster_option.empty()) return "";
  if (options.all_namespaces) return options.one_cluster_option + " cannot be used with -A";
  if (options.command == "analyze" && options.fail_on != cli::FailOn::Nothing)
    return options.one_cluster_option + " cannot be used with analyze --fail-on";
  return "";
}

}  // namespace

std::optional<int> parse_options(const std::vector<std::string>& words, Options& options,
                                 cli::Streams& streams) {
  CLI::App app(
      "Predicts what the FoundationDB operator or TiDB Operator will do to a live cluster.",
      "kubectl ballast");
  declare_commands(app, options);
  if (contains(words, "--help-completion")) {
    streams.out(completion_list(app, words));
    return cli::kDone;
  }
  const auto separator = std::ranges::find(words, "--");
  std::vector<std::string> reversed(std::make_reverse_iterator(separator), words.rend());
  // kubectl accepts -n=db, which CLI11 would read as the value "=db".
  for (std::string& word : reversed) {
    if (word.size() > 3 && word[0] == '-' && word[1] != '-' && word[2] == '=') word.erase(2, 1);
  }
  options.is_json = asks_for_json(words);
  std::string problem;
  try {
    app.parse(reversed);
  } catch (const CLI::CallForHelp&) {
    streams.out(help_text(app.get_subcommands().empty() ? app : *app.get_subcommands().front()));
    return cli::kDone;
  } catch (const CLI::CallForVersion&) {
    streams.out(cli::version_text(kTool));
    return cli::kDone;
  } catch (const CLI::ParseError& error) {
    problem = error.what();
  }
  if (problem.empty() && app.get_subcommands().empty()) problem = "expected plan, analyze or drain";
  if (problem.empty()) {
    options.command = app.get_subcommands().front()->get_name();
    if (separator != words.end())
      options.planner_flags.insert(options.planner_flags.end(), separator + 1, words.end());
    read_shared_flags(options);
    problem = usage_problem(options);
  }
  if (problem.empty()) return std::nullopt;
  const int status = cli::usage_status(contains(words, "--detailed-exit-code"));
  streams.err(fmt::format("{}: {}; see kubectl ballast --help\n", kTool, problem));
  if (options.is_json)
    streams.out(report::error_to_json({problem, {}, Fault::Usage}, kTool, status));
  return status;
}

}  // namespace ballast::kubectl
