// SPDX-License-Identifier: BSD-2-Clause
// The command line of the plugin.
#include "kubectl/options.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>

#include "cli/options.hpp"
#include "cli/scan.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kubectl/gate/acceptance.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/settings.hpp"
#include "report/formats.hpp"

namespace ballast::kubectl {

/// The options of a subcommand that -h lists.
inline constexpr const char* kCommonGroup = "Common options";

/// The text of --help for the plugin or one of its subcommands, laid out like that of the other
/// tools. CLI11's own layout changes between its releases. Unless `lists_all`, a subcommand lists
/// only kCommonGroup.
std::string help_text(const CLI::App& app, bool lists_all);

namespace {

constexpr const char* kPlanExamples =
    R"(  # What will the operator do when these manifests are applied?
  kubectl ballast plan -f cluster.yaml
  helm template shop ./chart | kubectl ballast plan -f -
  # Try an edit, or two stages; [NAME] or [INDEX] selects a list item
  kubectl ballast plan shop -n db --set 'tidb.env[GOGC].value=200'
  kubectl ballast plan shop --set version=v8.5.6 --then --set tikv.replicas=5
  # Gate a pull request without cluster access, and accept one finding
  kubectl ballast plan --offline --base origin/main
  kubectl ballast plan --offline --previous a -f b --accept db/tc/shop=deleted
)";

constexpr const char* kOtherExamples =
    R"(  # Check the health of all clusters; from cron, print only problems
  kubectl ballast status -A
  kubectl ballast status -A --quiet-if-nothing --metrics databases.prom
  # Plan a drain, or the upgrade of all nodes
  kubectl ballast drain --node worker-7
  kubectl ballast roll -A
)";

std::string footer_with(std::string_view examples) {
  return fmt::format(
      "Examples:\n{}\nArguments after -- go to hfdb or htidb unchanged. Nothing is written to the "
      "cluster.\nExit status: 0 go ahead, 1 error, 3 do not go ahead; see also "
      "--detailed-exit-code.",
      examples);
}

/// Calls `take` for each use of the option. A flag has no `value_name`.
CLI::Option* on_each_use(CLI::App& app, const std::string& name, const std::string& value_name,
                         const std::string& help,
                         const std::function<void(const cli::GivenOption&)>& take) {
  const std::string key = name.substr(name.rfind("--") + 2);
  if (value_name.empty())
    return app.add_flag_callback(
                  name, [take, key] { take({key}); }, help)
        ->trigger_on_parse(key == "then");
  const auto take_value = [take, key](const std::string& value) { take({key, value}); };
  return app.add_option_function<std::string>(name, take_value, help)
      ->type_name(value_name)
      ->trigger_on_parse();
}

/// Declares an option that is handed to kubectl under the same long name.
CLI::Option* pass_on(CLI::App& app, const std::string& name, const std::string& value_name,
                     const std::string& help, std::vector<std::string>& words) {
  return on_each_use(app, name, value_name, help, [&words](const cli::GivenOption& option) {
    words.push_back("--" + option.name + (option.value ? "=" + *option.value : ""));
  });
}

/// Binds the planners' options to the plugin's own settings, and keeps them for the planners.
struct PlannerBindings {
  Options& options;
  cli::OptionTable rows = options.planners.rows();
  cli::OptionTable shared = shared_rows(options);
  cli::GivenOptions given{};
  cli::GivenOptions passed_on{};  ///< those of them that follow "--"
  bool has_format = false;        ///< -o text overrides a default too

  void set_format(Format format) {
    options.output.format = format;
    has_format = true;
  }

  /// Throws, as the validators of CLI11 do.
  void apply(const cli::GivenOption& option) {
    given.push_back(option);
    if (const cli::Option* row = find_by(shared, option.name, &cli::Option::id)) {
      if (const Status applied = row->apply(option.value); !applied)
        throw CLI::ValidationError("--" + option.name, applied.error().message);
    }
    if (option.name == "operator-version" && option.value)
      options.operator_release = option.value->substr(option.value->rfind(':') + 1);
  }

  void apply_words(const std::vector<std::string>& words) {
    const auto scanned = options.planners.scan(words);
    if (!scanned) throw CLI::ValidationError(scanned.error().message);
    if (contains(*scanned, "version", &cli::GivenOption::name)) throw CLI::CallForVersion();
    if (contains(*scanned, "current", &cli::GivenOption::name))
      throw CLI::ValidationError(
          "--current", "the plugin reads the cluster itself; give files to hfdb or htidb");
    for (const cli::GivenOption& option : *scanned) apply(option);
    passed_on = *scanned;
  }

  /// A given option that cannot apply to several clusters; empty if there is none.
  [[nodiscard]] std::string one_cluster_option() const {
    // A roll is one plan, however many clusters it has.
    if (options.is_roll()) return "";
    if (options.output.format == Format::Shell || options.output.format == Format::Html)
      return fmt::format("-o {}", cli::word_of(options.output.format));
    if (!options.save.empty()) return "--save";
    if (!options.request.selection.sets.empty()) return "--set";

    const cli::Option* found = find_where(rows, [&](const cli::Option& row) {
      const bool is_of_table = row.id == "metrics" && options.command == "analyze";
      return row.needs_one_cluster && !is_of_table &&
             contains(given, row.id, &cli::GivenOption::name);
    });
    return found == nullptr ? "" : "--" + found->id;
  }

  /// Adds the options that the plugin declares itself, and resolves the defaults for all others.
  void configure_planners(const std::string& command) const {
    cli::GivenOptions all;
    if (has_format) all.push_back({"format", std::string(cli::word_of(options.output.format))});
    if (options.drain.is_temporary) all.push_back({"temporary"});
    if (options.is_permanent) all.push_back({"permanent"});
    cli::add_values("node", options.drain.nodes, all);
    cli::add_values("zone", options.drain.zones, all);
    append_all(all, given);
    options.planners.configure(command, all, options.output);

    // The plugin selects the nodes of a roll itself, also if they follow "--".
    for (const auto& [name, value] : given) {
      if (options.is_roll() && name == "node") options.drain.nodes.push_back(value.value_or(""));
    }
  }
};

void declare_row(CLI::App& command, const cli::Option& option, PlannerBindings& bindings) {
  const Planners& planners = bindings.options.planners;
  std::string help = option.help;
  if (!planners.takes(Operator::TidbV1, option.name)) help.insert(0, "FoundationDB: ");
  if (!planners.takes(Operator::Fdb, option.name)) help.insert(0, "TiDB: ");
  help = capitalized(help);
  const std::string letter = option.letter == 0 ? "" : fmt::format("-{},", option.letter);
  CLI::Option* passed =
      on_each_use(command, letter + "--" + option.name,
                  option.completion == "file" ? "FILE" : option.value_name, help,
                  [&bindings](const cli::GivenOption& given) { bindings.apply(given); });
  passed->group(option.is_common                          ? kCommonGroup
                : option.group == cli::kPlanOutputHeading ? "Output"
                                                          : "Planning");
  if (constexpr std::string_view kChoices = "choices="; option.completion.starts_with(kChoices)) {
    const auto choices = split(std::string_view(option.completion).substr(kChoices.size()), ',');
    passed->check(CLI::IsMember(std::vector<std::string>(choices.begin(), choices.end())));
  }
}

/// Declares the options whose rows name the plugin and this subcommand.
void add_planner_options(CLI::App& command, PlannerBindings& bindings) {
  const std::string& name = command.get_name();
  for (const cli::Option& row : bindings.rows) {
    const bool is_listed =
        row.is_for("all") || row.is_for(name) || (name == "analyze" && row.is_for("show"));
    if (row.is_for("kubectl") && is_listed &&
        command.get_option_no_throw("--" + row.name) == nullptr)
      declare_row(command, row, bindings);
  }
}

void add_cluster_options(CLI::App& app, Options& options) {
  app.add_option("NAME", options.cluster,
                 "The cluster, as NAME or KIND/NAME (default: all clusters)")
      ->type_name("");
  app.option_defaults()->group("Options");
  app.add_option("--save", options.save, "Keep what was read, as a directory for hfdb or htidb")
      ->type_name("DIR");
  app.add_flag("--no-exec", options.no_exec, "Do not run fdbcli or pd-ctl in a pod");
  app.add_flag("--no-nodes", options.no_nodes,
               "Do not check that pods fit, for example because an autoscaler adds nodes");
  app.option_defaults()->group("Connection");
  app.add_option("-n,--namespace", options.name_space, "The namespace of the cluster")
      ->group(kCommonGroup)
      ->type_name("NAME");
  app.add_flag("-A,--all-namespaces", options.all_namespaces,
               "Cover the clusters of all namespaces")
      ->group(kCommonGroup);
  std::vector<std::string>& flags = options.connection_flags;
  pass_on(app, "--context", "NAME", "The kubeconfig context to use", flags)->group(kCommonGroup);
  pass_on(app, "--kubeconfig", "FILE", "The kubeconfig file to use", flags);
  pass_on(app, "--cluster", "NAME", "The kubeconfig cluster to use", flags);
  pass_on(app, "--user", "NAME", "The kubeconfig user to use", flags);
  pass_on(app, "--as", "NAME", "The user to impersonate", flags);
  pass_on(app, "--as-group", "NAME", "A group to impersonate; repeatable", flags);
  pass_on(app, "--as-uid", "UID", "The UID to impersonate", flags);
  pass_on(app, "-s,--server", "ADDRESS", "The address of the API server", flags);
  pass_on(app, "--token", "TOKEN", "The bearer token for the API server", flags);
  pass_on(app, "--certificate-authority", "FILE", "The certificate of the server's authority",
          flags);
  pass_on(app, "--client-certificate", "FILE", "The client's certificate", flags);
  pass_on(app, "--client-key", "FILE", "The client's key", flags);
  pass_on(app, "--tls-server-name", "NAME", "The name to expect in the server's certificate",
          flags);
  pass_on(app, "--insecure-skip-tls-verify", "", "Do not verify the server's certificate", flags);
  pass_on(app, "--cache-dir", "DIR", "The directory of kubectl's cache", flags);
  pass_on(app, "--request-timeout", "DURATION", "The time limit of one request, such as 30s",
          flags);
}

void add_output_options(CLI::App& app, PlannerBindings& bindings, bool makes_plan) {
  app.option_defaults()->group("Output");
  app.add_option_function<std::string>(
         "-o,--output,--format",
         [&bindings](const std::string& word) { bindings.set_format(cli::format_of(word)); },
         "The output format: text (default), brief, json, shell, markdown or html")
      ->type_name("FORMAT")
      ->group(kCommonGroup)
      ->trigger_on_parse()
      ->check(CLI::IsMember({"text", "brief", "json", "shell", "markdown", "html"}));
  app.add_flag_callback(
      "--json", [&bindings] { bindings.set_format(Format::Json); }, "The same as -o json");
  app.add_option_function<std::string>(
         "--fail-on", [&bindings](const std::string& word) { bindings.apply({"fail-on", word}); },
         makes_plan
             ? "Exit with 3 if a plan is blocked or not safe (danger, the default), if the change "
               "needs review or was not fully checked (unchecked), or never"
             : "Exit with 3 if a cluster is unhealthy (danger, the default), if it has any problem "
               "or was not fully read (unchecked), or never")
      ->type_name("LEVEL")
      ->group(kCommonGroup)
      ->trigger_on_parse()
      ->check(CLI::IsMember({"never", "danger", "unchecked"}));
}

/// The plugin applies the first stage with a dry run. Only the planner knows the later states.
CLI::Option* add_stage_option(CLI::App& app, const std::string& name, const std::string& help,
                              const char* planner_option, std::vector<std::string>& first,
                              PlannerBindings& bindings) {
  const auto take = [planner_option, &first, &bindings](const cli::GivenOption& given) {
    if (!bindings.options.inputs.later_stages.empty())
      return bindings.apply({planner_option, given.value});
    first.push_back(given.value.value_or(""));
  };
  return on_each_use(app, name, "VALUE", help, take)->group(kCommonGroup);
}

void add_plan_options(CLI::App& app, PlannerBindings& bindings) {
  Options& options = bindings.options;
  CLI::Option* files = add_stage_option(app, "-f,--filename",
                                        "A manifest, a directory of manifests, or -; repeatable",
                                        "desired", options.files, bindings)
                           ->type_name("FILE");
  app.add_flag(
      "-R,--recursive", options.is_recursive,
      "Read the directories of -f recursively, and render their kustomizations and charts");
  const auto take_kustomization = [&options](const cli::GivenOption& given) {
    if (!options.inputs.later_stages.empty() || !options.kustomization.empty())
      throw CLI::ValidationError("--kustomize", "give it once, before any --then");
    options.kustomization = given.value.value_or("");
  };
  on_each_use(app, "-k,--kustomize", "DIR", "A kustomization directory", take_kustomization)
      ->group(kCommonGroup)
      ->excludes(files);
  add_stage_option(app, "--set", "Change a field below spec; repeatable", "set",
                   options.request.selection.sets, bindings)
      ->type_name("PATH=VALUE");
  app.add_option("--applied-by", options.applied_by,
                 "The tool that applies the manifest: kubectl, server-side, helm, flux or argocd "
                 "(default: detected)")
      ->type_name("TOOL")
      ->check(CLI::IsMember({"kubectl", "server-side", "helm", "flux", "argocd"}));
  app.add_option("--previous", options.previous,
                 "The base revision: a manifest, a directory, a kustomization or -; repeatable")
      ->type_name("FILE")
      ->allow_extra_args(false);
  app.add_option("--base", options.base,
                 "Find the databases of this git checkout, and compare them with this revision")
      ->type_name("REVISION")
      ->group(kCommonGroup)
      ->excludes("--previous");
  auto* release =
      app.add_option(
             "--release", options.release,
             "Render the chart of -f and --previous as this Helm release, with its dependencies")
          ->type_name("NAME")
          ->excludes("--base");
  app.add_option("--values", options.values,
                 "A values file of --release, from the top of each revision's checkout; repeatable")
      ->type_name("FILE")
      ->needs(release)
      ->allow_extra_args(false);
  app.add_flag("--offline", options.is_offline,
               "Compare with the base revision alone, without a cluster")
      ->group(kCommonGroup);
  app.add_option("--accept", options.accepted,
                 "Let one finding of one cluster pass, such as db/tc/shop=deleted; repeatable")
      ->type_name("CLUSTER=FINDING")
      ->delimiter(',')
      ->transform([](const std::string& entry) { return std::string(trimmed(entry)); })
      ->allow_extra_args(false);
  app.add_flag("--server-side", options.is_server_side, "Merge as server-side apply does");
  app.add_flag("--force-conflicts", options.forces_conflicts,
               "With --server-side, take over conflicting fields");
  app.add_option("--field-manager", options.field_manager,
                 "The field manager that will apply the manifest")
      ->type_name("NAME")
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
}

void declare_commands(CLI::App& app, PlannerBindings& bindings) {
  Options& options = bindings.options;
  app.footer(footer_with(std::string(kPlanExamples) + kOtherExamples));
  app.option_defaults()->group("Options");
  app.set_help_flag("-h,--help", "Print the common options (-h) or all options (--help)");
  app.set_version_flag("-V,--version", cli::version_text(kTool), "Print the version");
  app.require_subcommand(0, 1);
  CLI::App* plan = app.add_subcommand("plan", "Show what the operator will do for a change");
  CLI::App* status =
      app.add_subcommand("status", "Show the health of a cluster, and the progress of a change");
  CLI::App* analyze =
      app.add_subcommand("analyze", "Show the health in detail, without the progress");
  CLI::App* drain = app.add_subcommand("drain", "Plan the drain of nodes or zones");
  CLI::App* roll =
      app.add_subcommand("roll", "Plan the waves in which all nodes can be upgraded or rebooted");
  roll->add_option("--node", options.drain.nodes, "Roll only this node; repeatable")
      ->type_name("NAME")
      ->group(kCommonGroup)
      ->allow_extra_args(false);
  roll->add_option("--ask", options.question, "Answer a question of the script by the exit status")
      ->type_name("QUESTION");
  add_plan_options(*plan, bindings);
  drain->add_option("--node", options.drain.nodes, "A node to drain; repeatable")
      ->type_name("NAME")
      ->group(kCommonGroup)
      ->allow_extra_args(false);
  drain->add_option("--zone", options.drain.zones, "A zone or fault domain to drain; repeatable")
      ->type_name("NAME")
      ->group(kCommonGroup)
      ->allow_extra_args(false);
  drain->add_flag("--temporary", options.drain.is_temporary,
                  "The nodes will come back, so replace nothing; this is the default");
  drain
      ->add_flag("--permanent", options.is_permanent,
                 "Replace the process groups, PD members and stores for good")
      ->group(kCommonGroup);
  for (CLI::App* command : {plan, status, analyze, drain, roll}) {
    // The inherited help flag is in CLI11's default group, whose name depends on its release.
    command->get_help_ptr()->group(kCommonGroup);
    command->footer(footer_with(command == plan ? kPlanExamples : kOtherExamples));
    add_cluster_options(*command, options);
    add_output_options(*command, bindings, command != status && command != analyze);
    add_planner_options(*command, bindings);
  }
  roll->remove_option(roll->get_option("--no-nodes"));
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
  return fmt::format("{}\nchoices=plan,status,analyze,drain,roll 1 1\n", fmt::join(lines, "\n"));
}

/// The format that the words ask for, even if they cannot be parsed.
Format format_in_words(const std::vector<std::string>& words) {
  const std::string line = " " + join(words, " ") + " ";
  if (line.contains(" --json ")) return Format::Json;
  for (const std::string_view format : cli::kFormatWords) {
    for (const char* option :
         {"-o ", "-o", "-o=", "--output ", "--output=", "--format ", "--format="}) {
      if (line.contains(fmt::format(" {}{} ", option, format))) return cli::format_of(format);
    }
  }
  return Format::Text;
}

/// kubectl splits the value of -f at commas. A file that has one in its name still wins.
std::vector<std::string> split_file_lists(const std::vector<std::string>& values) {
  std::vector<std::string> files;
  for (const std::string& value : values) {
    std::error_code ignored;
    const bool is_list = contains(value, ',') && !std::filesystem::exists(value, ignored);
    for (const std::string_view one :
         is_list ? split(value, ',') : std::vector<std::string_view>{value})
      files.emplace_back(one);
  }
  return files;
}

/// The plugin's own options that a route repeats. Credentials are never printed.
void record_command(const CLI::App& command, const std::vector<std::string>& words,
                    const PlannerBindings& bindings) {
  Options& options = bindings.options;
  constexpr auto kOmitted = std::to_array<std::string_view>(
      {"--all-namespaces", "--fail-on", "--filename", "--goal", "--namespace", "--output", "--save",
       "--set", "--stages", "--then", "--token", "--verbose"});

  for (std::size_t i = 0; i < words.size(); ++i) {
    std::string word = words[i];
    const std::string name = word.substr(0, word.starts_with("--") ? word.find('=') : 2);
    const CLI::Option* option = word.starts_with('-') ? command.get_option_no_throw(name) : nullptr;
    if (option == nullptr) continue;

    const bool takes_next = option->get_expected_max() > 0 && name == word && i + 1 < words.size();
    if (option->get_expected_max() == 0) word = name;
    word = shell_word(word) + (takes_next ? " " + shell_word(words[++i]) : "");
    if (option->get_group() != "Output" && !contains(kOmitted, option->get_name()))
      options.repeated += " " + word;
  }

  for (const std::string& file : options.files) options.repeated += " -f " + shell_word(file);
  if (options.has_manifests() && !options.request.selection.sets.empty())
    options.repeated += " " + engine::stage_options({.sets = options.request.selection.sets});
  const std::string planners =
      operators::repeated_options(bindings.passed_on, cli::subcommand_options(bindings.rows));
  if (!planners.empty()) options.repeated += " --" + planners;
}

/// "; " and what may have been meant by the first word that CLI11 did not expect. It may be empty.
std::string advice_on_extras(const CLI::App& app) {
  const std::vector<std::string> extras = app.remaining(true);
  if (extras.empty()) return "";
  const std::string& word = extras.front();
  if (app.get_subcommands().empty()) {
    constexpr auto kCommands =
        std::to_array<std::string_view>({"plan", "status", "analyze", "drain", "roll"});
    return cli::command_advice(word, kCommands, "kubectl ballast");
  }
  if (!word.starts_with('-'))
    return contains(word, '=') ? "; to change a field, use --set " + visible(shell_word(word)) : "";

  std::vector<cli::Option> table;
  for (const CLI::Option* option : app.get_subcommands().front()->get_options()) {
    for (const std::string& name : option->get_lnames()) {
      cli::Option& row = table.emplace_back();
      row.name = name;
      row.help = option->get_description();
    }
  }
  const std::string line = cli::option_suggestion(word.substr(0, word.find('=')), table);
  if (line.empty()) return "";
  return "; " + line.substr(line.starts_with(cli::kHint) ? cli::kHint.size() : 0);
}

/// Empty if --previous, --offline and --accept make sense.
std::string comparison_problem(const Options& options) {
  if (options.is_offline && !options.compares())
    return "--offline needs --base or --previous; give --previous /dev/null if there is no base "
           "revision";
  if (options.is_offline && !options.has_manifests()) return "--offline needs -f FILE or -k DIR";
  if (contains(options.files, "-") && contains(options.previous, "-"))
    return "-f and --previous cannot both read standard input";
  for (const std::string& one : options.accepted) {
    if (!matches_glob("?*/?*=?*", one) || !is_finding_name(one.substr(one.rfind('=') + 1))) {
      return fmt::format(
          "--accept {}: expected NAMESPACE/KIND/NAME=FINDING, such as "
          "db/tc/shop=deleted; the output of a failed comparison names its findings",
          quoted(one));
    }
  }
  if (options.one_cluster_option.empty() || (!options.is_offline && options.accepted.empty()))
    return "";
  return options.one_cluster_option + " cannot be used with " +
         (options.is_offline ? "--offline" : "--accept");
}

/// Empty if the options make sense together.
std::string usage_problem(const Options& options) {
  if (options.is_roll()) return "";
  if (std::string problem = comparison_problem(options); !problem.empty()) return problem;
  if (options.command == "plan" && options.cluster.empty() && !options.has_manifests() &&
      options.request.selection.sets.empty() && options.goals.empty() &&
      options.name_space.empty() && !options.all_namespaces)
    return "plan needs -f FILE, -k DIR, --base REVISION, -n NAMESPACE, -A or the NAME of a cluster";
  if (options.command == "drain" && options.drained_text().empty() && !options.wants_one_cluster())
    return "drain needs --node NAME or --zone NAME";
  if (options.one_cluster_option.empty()) return "";
  if (options.all_namespaces) return options.one_cluster_option + " cannot be used with -A";
  return "";
}

}  // namespace

cli::OptionTable shared_rows(operators::Settings& settings) {
  return cli::joined_tables({operators::goal_rows(settings), operators::roll_rows(settings.roll),
                             operators::rule_rows(settings.request, {}),
                             operators::output_rows(settings.output, {}),
                             operators::value_rows(settings.request, {})});
}

std::string Options::drained_text() const {
  std::vector<std::string> names = drain.nodes;
  for (const std::string& zone : drain.zones) names.push_back("zone " + zone);
  return listed(names);
}

std::optional<int> parse_options(const std::vector<std::string>& words, Options& options,
                                 cli::Streams& streams) {
  CLI::App app(
      "Predicts what the FoundationDB operator or TiDB Operator will do to a live cluster.",
      "kubectl ballast");
  PlannerBindings bindings{options};
  declare_commands(app, bindings);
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
  const Format format = format_in_words(words);
  options.is_json = format == Format::Json;
  streams.expect(format);
  std::string problem;
  try {
    app.parse(reversed);
    if (separator != words.end()) bindings.apply_words({separator + 1, words.end()});
  } catch (const CLI::CallForHelp&) {
    streams.out(help_text(app.get_subcommands().empty() ? app : *app.get_subcommands().front(),
                          contains(words, "--help")));
    return cli::kDone;
  } catch (const CLI::CallForVersion&) {
    streams.out(cli::version_text(kTool));
    return cli::kDone;
  } catch (const CLI::ExtrasError& error) {
    problem = error.what() + advice_on_extras(app);
  } catch (const CLI::ParseError& error) {
    problem = error.what();
  }
  if (problem.empty() && app.get_subcommands().empty())
    problem = "expected plan, status, analyze, drain or roll";
  if (problem.empty()) {
    const std::string command = app.get_subcommands().front()->get_name();
    options.shows_progress = command == "status";
    options.command = options.shows_progress ? "analyze" : command;
    if (contains(bindings.given, "help", &cli::GivenOption::name)) {
      streams.out(options.planners.help(command));
      return cli::kDone;
    }

    options.one_cluster_option = bindings.one_cluster_option();
    bindings.configure_planners(command);
    record_command(*app.get_subcommands().front(), {words.begin(), separator}, bindings);
    options.files = split_file_lists(options.files);
    options.all_namespaces = options.all_namespaces || options.is_offline;
    // Without both revisions, there is nothing to compare.
    if (!options.has_manifests() && !options.is_offline) options.previous.clear();
    problem = usage_problem(options);
  }
  if (problem.empty()) return std::nullopt;
  streams.err(fmt::format("{}: {}; see kubectl ballast --help\n", kTool, problem));
  if (options.is_json)
    streams.out(report::error_to_json({problem, {}, Fault::Usage}, kTool, cli::kFailed));
  return cli::kFailed;
}

namespace {

std::string option_entry(const CLI::Option& option) {
  std::vector<std::string> names;
  for (const std::string& name : option.get_snames()) names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) names.push_back("--" + name);
  std::string head = (option.get_snames().empty() ? "    " : "") + join(names, ", ");
  // CLI11 appends a validator's description to the name of the value, after a colon.
  const std::string type = option.get_type_name();
  if (option.get_expected_max() > 0)
    head += "=" + (type.starts_with('[') ? type : type.substr(0, type.find(':')));
  return cli::help_entry(head, option.get_description());
}

}  // namespace

std::string help_text(const CLI::App& app, bool lists_all) {
  const auto commands = app.get_subcommands([](const CLI::App*) { return true; });
  std::string text = fmt::format("Usage: kubectl ballast {} [NAME] [OPTION...]\n{}\n",
                                 commands.empty() ? app.get_name() : "SUBCOMMAND",
                                 join(wrapped("", app.get_description(), 0), "\n"));
  if (!commands.empty()) text += "\nSubcommands:\n";
  for (const CLI::App* command : commands)
    text += cli::help_entry(command->get_name(), command->get_description());
  for (const CLI::Option* option : app.get_options()) {
    if (option->get_positional())
      text += "\nArgument:\n" + cli::help_entry(option->get_name(), option->get_description());
  }
  for (const std::string& group : app.get_groups()) {
    if (!lists_all && commands.empty() && group != kCommonGroup) continue;
    text += fmt::format("\n{}:\n", group);
    for (const CLI::Option* option : app.get_options()) {
      if (option->nonpositional() && option->get_group() == group) text += option_entry(*option);
    }
  }
  const std::string footer = app.get_footer();
  for (const std::string_view line : split(footer, '\n'))
    text += "\n" + (line.starts_with(' ') ? std::string(line) : join(wrapped("", line, 0), "\n"));
  return text + "\n";
}

}  // namespace ballast::kubectl
