// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/cli/settings.hpp"

#include <fmt/format.h>

#include <array>

#include "cli/option_table.hpp"
#include "core/collect.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/operator/flags.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/settings.hpp"

namespace ballast::fdb {
namespace {

using cli::InPlan;
using cli::Option;
using cli::OptionValue;
using operators::kRulesHeading;
using operators::kStateHeading;
using operators::Settings;

constexpr std::int64_t kMany = 1'000'000;

constexpr std::string_view kRareHeading = "Proposed designs and tests";
constexpr std::string_view kSubcommandHeading = "Options of single subcommands";

Value operator_version_of(const Options& options) {
  if (!options.operator_version.is_known()) return {};
  const bool has_both = options.running_operator.is_known();
  return (has_both ? to_string(options.running_operator) + ":" : "") +
         to_string(options.operator_version);
}

/// A list of enumerators, which `parse` finds by their names.
template <class T, class Parse>
cli::Option named_values(std::vector<T>& into, const char* expected, const char* value_name,
                         Parse parse) {
  const auto add = [&into, expected, parse](OptionValue given) -> Status {
    const auto found = parse(*given);
    if (!found) return fail(fmt::format("{}: expected {}", quoted(*given), expected));
    into.push_back(*found);
    return {};
  };
  return cli::field::custom(value_name, "none", add)
      .as_list(cli::ListKind::Names)
      .recorded_as([&into] {
        return text_list(mapped(into, [](T value) { return std::string(name(value)); }));
      });
}

cli::Option label_selectors(std::vector<std::pair<std::string, std::string>>& labels) {
  const auto add = [&labels](OptionValue given) -> Status {
    const auto equals = given->find('=');
    if (equals == 0 || equals == std::string_view::npos)
      return fail(quoted(*given) + ": expected KEY=VALUE");
    labels.emplace_back(given->substr(0, equals), given->substr(equals + 1));
    return {};
  };
  return cli::field::custom("KEY=VALUE", "none", add)
      .as_list(cli::ListKind::Repeated)
      .recorded_as([&labels] {
        return text_list(
            mapped(labels, [](const auto& one) { return one.first + "=" + one.second; }));
      });
}

// clang-format off
cli::OptionTable database_rows(Settings& s) {
  return {
      {"status", "all hplan", kStateHeading, InPlan::No, cli::field::texts(s.inputs.responses, "FILE", "file").as_list(cli::ListKind::None),
       "output of status json in fdbcli"},
      {"peer", "plan hplan", kStateHeading, InPlan::No, cli::field::texts(s.inputs.peers, "FILE", "file"),
       "another FoundationDBCluster of the same database, planned together; repeatable"},
      {"peer-set", "plan hplan", kStateHeading, InPlan::Reapplied,
       operators::for_stage(cli::field::texts(s.request.peer_sets, "PATH=VALUE", "none"), s, s.request.peer_sets, &operators::StageOptions::peer_sets),
       "change the desired spec of every peer; repeatable"},
  };
}

cli::OptionTable operator_rows(Options& s, const std::string& planning) {
  return {
      // A plan records the profile in a key of its own.
      {"profile", "all hplan", kRareHeading, InPlan::No,
       cli::field::choice(s.profile, {{"today", Profile::Today}, {"original-design", Profile::Seed}, {"seed", Profile::Seed}}),
       "operator rules: release " + release_name(since::kNewest) + " (default) or its original design; seed is an alias"},
      {"operator-flag", "all hplan", kRulesHeading, InPlan::Reapplied,
       cli::field::parsed(s.flags.given, "NAME=VALUE", "none", [&s](auto& /*given*/, OptionValue v) { return set_operator_flag(s.flags, *v); })
           .as_list(cli::ListKind::Repeated),
       "a command-line flag of the operator; repeatable"},
      {"operator-version", "all hplan kubectl", kRulesHeading, InPlan::Reapplied,
       cli::field::custom("[RUNNING:]RELEASE", "none", [&s](OptionValue v) { return set_operator_version(s, *v); })
           .recorded_as([&s] { return operator_version_of(s); }),
       "the operator's release; one that is newer than the running one plans its upgrade"},
      {"distribution-scope", planning + " (all)", kRareHeading, InPlan::Reapplied, cli::field::choice(s.spreads_by_class, {{"cluster", false}, {"class", true}}),
       "which pods the anti-affinity between fault domains applies to (default cluster)"},
      {"assume-recoveries", planning + " (all)", kRareHeading, InPlan::Reapplied, cli::field::flag(s.assumes_recoveries),
       "assume a recovery after every exclusion and inclusion"},
      {"max-passes", planning + " (all) hplan", kRareHeading, InPlan::Reapplied, cli::field::integer(s.max_passes, "N", {1, kMany}),
       "stop planning after this many reconciles"},
      {"ids", planning + " (all)", kRareHeading, InPlan::Reapplied,
       cli::field::choice(s.ids, {{"lowest", NewIds::Lowest}, {"random-note", NewIds::RandomNote}}),
       "show the lowest free IDs, or also the range that the operator picks from (default lowest)"},
  };
}

cli::OptionTable placement_rows(Options& s, const std::string& planning) {
  return {
      Option{"new-pod-zones", planning + " (all) hplan", kRareHeading, InPlan::Reapplied,
       cli::field::choice(s.existing_zones, {{"own", false}, {"existing", true}}),
       "assume that each new pod gets its own zone, or the emptiest one (default own)"}.always_recorded(),
  };
}

cli::OptionTable subcommand_rows(Settings& s, Options& own) {
  const auto selector = [](const char* name, const char* tools, cli::HelpSection section, const cli::Option& binding, const char* help) {
    return Option{name, tools, section, InPlan::Reapplied, binding.unwrapped_if_single(), help}.for_one_cluster();
  };
  return {
      {"domains", "spread", cli::common(kSubcommandHeading), InPlan::Recorded, cli::field::integer(own.domains, "N", {0, kMany}),
       "the number of fault domains per class"},
      {"write-status", "groups", kSubcommandHeading, InPlan::No, cli::field::text(own.status_file, "FILE", "file").as_output(),
       "write the FoundationDBCluster with a status that lists these process groups"},
      Option{"stages", "plan kubectl", cli::common(kSubcommandHeading), InPlan::No, cli::field::text(s.output.stage_directory, "DIR", "dir"),
       "also write the manifests to apply, one for each stage"}.for_one_cluster(),
      {"write-state", "plan (hplan)", kSubcommandHeading, InPlan::No, cli::field::text(s.output.state_directory, "DIR", "file"),
       "write cluster.yaml, kube.json and status.json as they are after the plan"},
      Option{"stop-after", "plan (hplan)", kSubcommandHeading, InPlan::No, cli::field::integer(s.request.stop_after, "N", {1, kMany}),
       "with --write-state: write the state after step N"}.needing("write-state"),
      selector("node", "drain roll", cli::common(kSubcommandHeading), cli::field::texts(s.drain.nodes, "NAME", "none").as_list(cli::ListKind::Names),
               "drain or roll this node; repeatable"),
      selector("zone", "drain kubectl", cli::common(kSubcommandHeading),
               cli::field::texts(s.drain.zones, "NAME", "none").as_list(cli::ListKind::Names),
               "drain this fault domain, data hall, data center or Kubernetes zone; repeatable"),
      selector("class", "drain kubectl", kSubcommandHeading, named_values(own.drained_classes, "a process class", "CLASS", parse_process_class),
               "with --permanent: replace all process groups of this class; repeatable"),
      selector("condition", "drain kubectl", kSubcommandHeading,
               named_values(own.drained_conditions, "a condition of a process group", "NAME", parse_condition),
               "with --permanent: replace all process groups with this condition; repeatable"),
      selector("node-label", "drain kubectl", kSubcommandHeading, label_selectors(own.drained_node_labels),
               "drain all nodes with this label; repeatable"),
      Option{"temporary", "drain kubectl", cli::common(kSubcommandHeading), InPlan::Reapplied, cli::field::flag(s.drain.is_temporary),
       "the nodes come back, so nothing is replaced; this is the default"}.excluding({"permanent"}),
      {"permanent", "drain kubectl", cli::common(kSubcommandHeading), InPlan::Reapplied, cli::field::flag(s.is_permanent),
       "replace the process groups for good, instead of checking an eviction"},
  };
}
// clang-format on

}  // namespace

Status set_operator_version(Options& options, std::string_view given) {
  const auto release = [](std::string_view text) {
    if (text.starts_with('v')) text.remove_prefix(1);
    return parse_version(text).value_or(
        parse_version(std::string(text) + ".0").value_or(Version{}));
  };
  const std::size_t colon = given.find(':');
  const bool has_both = colon != std::string_view::npos;
  options.running_operator = has_both ? release(given.substr(0, colon)) : Version{};
  options.operator_version = release(has_both ? given.substr(colon + 1) : given);
  if (options.operator_version.is_known() && has_both == options.running_operator.is_known())
    return {};
  return fail(fmt::format("{0}: expected a release such as {1}, or two such as {1}:{2}",
                          quoted(given), release_name(since::kLastOfFirstMajor),
                          release_name(since::kNewest)));
}

cli::Usage usage() {
  return {
      "hfdb",
      "hfdb SUBCOMMAND [FILE|DIR|-]... [OPTION...]",
      "Predicts what the FoundationDB Kubernetes operator does. It only reads files.",
      {("The arguments are files, or a directory DIR of them: the running FoundationDBCluster, its "
        "pods, PVCs and nodes, and status json. In a PATH, [NAME] or [INDEX] selects a list item."),
       std::string(operators::kExitStatuses), "",
       "Examples:", "  # Check the health, or whether a node may go down for a while.",
       "  fdbcli --exec 'status json' | hfdb status -", "  hfdb drain DIR --node node-2",
       "  # Plan an edit, or the change to an edited manifest.",
       "  hfdb plan DIR --set processCounts.storage=8 --set storageServersPerPod=2",
       "  hfdb plan DIR --set 'processGroupsToRemove=[storage-1]'",
       "  POD=processes.general.podTemplate.spec; hfdb plan DIR \\",
       "    --set \"$POD.containers[foundationdb].resources.requests.memory=16Gi\"",
       "  hfdb plan old.yaml -f new.yaml --format markdown --summary",
       "  # Plan two stages, and write a manifest for each.",
       "  hfdb plan DIR --set version=7.4.5 --then --set logServersPerPod=2 --stages OUT",
       "  # Check the health as it will be after a plan.",
       "  hfdb plan DIR --set version=7.4.5 --json | hplan after DIR - | hfdb status -",
       "  # From cron: print only if there is a problem.",
       "  hfdb status DIR --quiet-if-nothing --metrics fdb.prom"},
      {{"plan", "predict the operator's steps, with their reasons and waits"},
       {"status", "show the health of the cluster, and the progress of a change"},
       {"groups", "list the process groups, their pods and their conditions"},
       {"analyze", "like status -v, without the progress"},
       {"spread", "show how the process groups would spread over logical fault domains"},
       {"drain", "check whether nodes or zones may go down, or plan their replacement"},
       {"roll", "plan the waves in which all nodes can be upgraded or rebooted"},
       {"fix-addresses",
        "print the commands that update the connection string to new pod addresses"}}};
}

cli::OptionTable option_rows(Settings& settings, Options& options) {
  const operators::SubcommandRoles roles{"plan spread drain status analyze",
                                         "plan spread drain roll", "status analyze"};
  const operators::InputHelp help{
      "the current FoundationDBCluster with its status, or a directory of inputs",
      "the desired FoundationDBCluster, its spec, or a patch", "pods,pvc,svc"};
  const std::string simulating = "plan spread drain";
  cli::OptionTable times = operators::time_rows(settings.request, {.planning = simulating});
  // Every plan of hfdb has the key "parallel".
  times.back().is_always_recorded = true;
  return cli::joined_tables(
      {operators::input_rows(settings, help, roles), database_rows(settings),
       operators::goal_rows(settings), operators::selection_rows(settings.request),
       operator_rows(options, simulating), times, placement_rows(options, simulating),
       operators::rule_rows(settings.request, roles), operators::roll_rows(settings.roll),
       subcommand_rows(settings, options), operators::output_rows(settings.output, roles),
       operators::value_rows(settings.request, roles)});
}

}  // namespace ballast::fdb
