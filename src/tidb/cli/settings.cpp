// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/cli/settings.hpp"

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/settings.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/simulation/replacement.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <set>

namespace ballast::tidb {

namespace {

using cli::InPlan;
using cli::Option;
using cli::OptionValue;
using operators::kRulesHeading;
using operators::kStateHeading;
using operators::Settings;

constexpr std::int64_t kMany = 1000000000;

cli::Option duration(std::int64_t& into) {
  const auto read = [&into](OptionValue given) -> Status {
    const auto seconds = duration_seconds(*given);
    if (!seconds)
      return fail(fmt::format("{} is not a duration such as 90s or 1h30m", quoted(*given)));
    into = *seconds;
    return {};
  };
  return cli::field::custom("DUR", "none", read).recorded_as([&into] {
    return fmt::format("{}s", into);
  });
}

/// The gates of the operator that a plan depends on, as its own flag lists them: NAME, NAME=true or
/// NAME=false.
Status add_features(Options& s, OptionValue given) {
  const std::string_view list = *given;
  static constexpr std::array<std::string_view, 4> kKnown{"AdvancedStatefulSet", "MultiPDGroup",
                                                          "VolumeModifying", "VolumeReplacing"};
  if (list.empty()) return fail(fmt::format("{}: expected LIST", quoted(list)));
  for (const std::string_view feature : split(list, ',')) {
    const std::size_t equals = feature.find('=');
    const std::string_view name = feature.substr(0, equals);
    const std::string_view state =
        equals == std::string_view::npos ? "true" : feature.substr(equals + 1);
    if (!contains(kKnown, name)) {
      return fail(fmt::format("{}: expected features that affect a plan: {}", quoted(feature),
                              fmt::join(kKnown, ", ")));
    }
    if (state != "true" && state != "false")
      return fail(fmt::format("{}: expected {}=true or =false", quoted(feature), name));
    s.given_features[std::string(name)] = state == "true";
  }
  return {};
}

/// A plan also records a gate that is turned off, because the Deployment may turn it on.
cli::Option feature_list(Options& s) {
  return cli::field::custom("LIST", "none",
                            [&s](OptionValue given) { return add_features(s, given); })
      .as_list(cli::ListKind::Joined)
      .recorded_as([&s] {
        Value list = Value::list();
        for (const auto& [name, is_on] : s.given_features)
          list.push(is_on ? name : name + "=false");
        return list;
      });
}

/// An option that overrides a flag in the operator's Deployment, even with its default value.
cli::Option overriding(Options& s, const char* flag, const cli::Option& binding) {
  return binding.then([&s, flag] { s.given_flags.emplace(flag); })
      .recorded_as([&s, flag, value = binding.value] {
        return s.given_flags.contains(flag) ? value() : Value();
      });
}

Status set_operator_release(std::string& into, OptionValue given) {
  const auto versions = split(*given, ':');
  const auto is_release = [](std::string_view one) {
    return parse_release(one.substr(0, one.find('-'))).has_value();
  };
  if (versions.empty() || versions.size() > 2 || !std::ranges::all_of(versions, is_release))
    return fail(fmt::format("{}: expected a version such as v1.5.4", quoted(*given)));
  into = *given;
  return {};
}

Status set_pd_url(std::string& into, OptionValue given) {
  if (!given->starts_with("http://") && !given->starts_with("https://"))
    return fail(fmt::format("{}: expected an http:// or https:// URL", quoted(*given)));
  into = *given;
  return {};
}

cli::Option permanent(Settings& s) {
  return cli::field::flag(s.is_permanent).then([&s] {
    if (!s.is_permanent) return;
    s.drain.is_temporary = false;
    s.request.effects.emplace_back(FixEffect(allow_member_replacement));
  });
}

// clang-format off
cli::OptionTable database_rows(Settings& s, Options& own) {
  return {
      {"pd", "all hplan", kStateHeading, InPlan::No, cli::field::texts(s.inputs.responses, "FILE", "file"),
       "output of pd-ctl, such as store, store limit, member or config show; repeatable"},
      {"cluster", "all hplan", kStateHeading, InPlan::Reapplied, cli::field::text(own.cluster, "NAME", "none"),
       "cluster name for values files without clusterName"},
      Option{"node", "drain roll", cli::common(kStateHeading), InPlan::Reapplied,
       cli::field::texts(s.drain.nodes, "NAME", "none").as_list(cli::ListKind::Names).unwrapped_if_single(),
       "drain or roll this node; repeatable"}.for_one_cluster(),
      Option{"zone", "drain", cli::common(kStateHeading), InPlan::Reapplied,
       cli::field::texts(s.drain.zones, "NAME", "none").as_list(cli::ListKind::Names).unwrapped_if_single(),
       "drain all nodes of this zone together; repeatable"}.for_one_cluster(),
      Option{"temporary", "drain", kStateHeading, InPlan::No, cli::field::action([] {}),
       "the nodes come back, so nothing is replaced; this is the default"}.excluding({"permanent"}),
      Option{"permanent", "plan drain kubectl", cli::common(kStateHeading), InPlan::Reapplied, permanent(s),
       "replace PD members and stores, and delete their old volumes"}.excluding({"goal"}),
  };
}

cli::OptionTable operator_rows(Options& s) {
  return {
      // A plan records the profile in a key of its own.
      {"profile", "all hplan", kRulesHeading, InPlan::No,
       cli::field::choice(s.given_profile, {{"v1.6", Profile::V16}, {"v1.0", Profile::V10}, {"v2", Profile::V2}}),
       "the operator's rules (default: v1.6, or v2 for groups)"},
      {"operator-version", "all hplan kubectl", kRulesHeading, InPlan::Reapplied, cli::field::parsed(s.operator_version, "[RUNNING:]RELEASE", "none", set_operator_release),
       "the operator's release, such as v1.5.4 (default: from the pods of --kube); two plan its upgrade"},
      {"order", "plan (all) hplan", kRulesHeading, InPlan::Reapplied, cli::field::texts(s.orders, "COMPONENT=A,B", "none"),
       "the order in which the sets of a component change; repeatable"},
      {"scale-order", "plan (all) hplan", kRulesHeading, InPlan::Reapplied, cli::field::choice(s.set_order, {{"out-first", false}, {"set-order", true}}),
       "scale all sets out before any scales in, or finish one set at a time"},
      {"create-mode", "plan (all) hplan", kRulesHeading, InPlan::Reapplied, cli::field::choice(s.ramp, {{"full", false}, {"ramp", true}}),
       "create a new set with all its pods, or add them one at a time"},
      // In a plan, the Boolean true stands for an option without a value.
      {"auto-failover", "plan drain (all) hplan", kRulesHeading, InPlan::Reapplied,
       overriding(s, "auto-failover", cli::field::choice(s.auto_failover, {{"true", true}, {"false", false}}).recorded_as([&s] { return s.auto_failover ? Value("true") : Value(false); })),
       "whether the operator replaces failed members"},
      {"pd-failover-period", "plan drain (all) hplan", kRulesHeading, InPlan::Reapplied, overriding(s, "pd-failover-period", duration(s.failover_period_s[0])),
       "how long a PD member must be unhealthy (default 5m)"},
      {"tikv-failover-period", "plan drain (all) hplan", kRulesHeading, InPlan::Reapplied, overriding(s, "tikv-failover-period", duration(s.failover_period_s[1])),
       "how long a store must be Down (default 5m)"},
      {"tidb-failover-period", "plan drain (all) hplan", kRulesHeading, InPlan::Reapplied, overriding(s, "tidb-failover-period", duration(s.failover_period_s[2])),
       "how long a TiDB member must be unhealthy (default 5m)"},
      {"stuck-after", "plan drain (all) hplan", kRulesHeading, InPlan::Reapplied, duration(s.stuck_after_s),
       "when a restarted pod counts as stuck (default 10m)"},
      {"max-replicas", "all hplan", kRulesHeading, InPlan::Reapplied, cli::field::integer(s.max_replicas, "N", {1, kMany}),
       "replicas of each Region (default: from PD's configuration)"},
      {"features", "all hplan", kRulesHeading, InPlan::Reapplied,
       feature_list(s),
       "the operator's feature gates, such as AdvancedStatefulSet"},
      {"default-name-style", "all hplan", kRulesHeading, InPlan::Reapplied,
       cli::field::choice(s.default_name, {{"plain", DefaultName::Plain}, {"suffixed", DefaultName::Suffixed}}),
       "how the default StatefulSet is named"},
      {"configmap-style", "all hplan", kRulesHeading, InPlan::Reapplied,
       cli::field::choice(s.config_map, {{"statefulset", ConfigMapName::StatefulSet}, {"short", ConfigMapName::Short}}),
       "how ConfigMaps are named"},
      // The address is only printed, so a plan may set it.
      {"pd-url", "plan drain (all) hplan", kRulesHeading, InPlan::Reapplied, cli::field::parsed(s.pd_url, "URL", "none", set_pd_url),
       "address of PD in the printed commands (default: its Service)"},
  };
}

cli::OptionTable file_rows(Settings& s, Options& own) {
  using cli::kPlanOutputHeading;
  return {
      Option{"stages", "plan kubectl", cli::common(kPlanOutputHeading), InPlan::No, cli::field::text(s.output.stage_directory, "DIR", "dir"),
       "also write the manifests to apply, one for each stage"}.for_one_cluster(),
      {"write-state", "plan (hplan)", kPlanOutputHeading, InPlan::No, cli::field::text(s.output.state_directory, "DIR", "dir"),
       "also write the state after the plan, as input files for htidb"},
      Option{"stop-after", "plan (hplan)", kPlanOutputHeading, InPlan::No, cli::field::integer(s.request.stop_after, "N", {0, kMany}),
       "for --write-state: after N steps instead of all"}.needing("write-state"),
      {"to", "convert", cli::common(kPlanOutputHeading), InPlan::No,
       cli::field::choice(own.convert_to, {{"clusters", "clusters"}, {"groups", "groups"}, {"list", "list"}}),
       "TidbClusters for operator v1, groups for v2, or the proposed list"},
  };
}
// clang-format on

}  // namespace

cli::Usage usage() {
  return {
      "htidb",
      "htidb SUBCOMMAND [FILE|DIR|-]... [OPTION...]",
      "Predicts what TiDB Operator does when a cluster's manifests change. It only reads files.",
      {("The arguments are files, or a directory DIR of them: the running TidbCluster, groups or "
        "Helm values, the pods, PVCs and nodes, and pd-ctl's output. In a PATH, [NAME] or [INDEX] "
        "selects a list item."),
       std::string(operators::kExitStatuses),
       "",
       "Examples:",
       "  # Check the health, or plan the drain of a Kubernetes node.",
       "  { pd-ctl store; pd-ctl health; pd-ctl config show; } | htidb status -",
       "  htidb drain DIR --node worker-7",
       "  # Write a script that replaces the stores and PD members of a node for good.",
       "  htidb drain DIR --node worker-7 --permanent --format shell > replace.sh",
       "  # Plan an edit, or the change to an edited manifest.",
       "  htidb plan DIR --set tikv.limits.memory=32Gi --set tikv.config.log.level=warn",
       "  htidb plan DIR --set 'tidb.env[GOGC].value=200'",
       "  htidb plan old.yaml -f new.yaml --format markdown --summary",
       "  # Add a second set of TiKV pods as a TidbCluster of its own.",
       "  htidb plan DIR --set +big.tikv.replicas=3 --set big.tikv.requests.storage=2Ti",
       "  # Plan two stages, and write a manifest for each.",
       "  htidb plan DIR --set version=v8.5.6 --then --set tidb.replicas=3 --stages OUT",
       "  # Check the health as it will be after a plan.",
       "  htidb plan DIR --set tikv.replicas=9 --json |",
       "    hplan after DIR - | htidb status -",
       "  # From cron: print only if there is a problem.",
       "  htidb status DIR --quiet-if-nothing --metrics tidb.prom"},
      {{"plan", "list the operator's steps, with their reasons and waits"},
       {"status", "show the health of the cluster, and the progress of a change"},
       {"drain", "check whether nodes or a zone can be drained, and list what to do first"},
       {"roll", "plan the waves in which all nodes can be upgraded or rebooted"},
       {"show", "list the sets, pods, members and stores, and any inconsistencies"},
       {"convert", "print the desired state in another format"}}};
}

cli::OptionTable option_rows(Settings& settings, Options& options) {
  const operators::SubcommandRoles roles{"plan status show convert", "plan drain roll",
                                         "status show"};
  const operators::InputHelp help{"the live objects, a values file, or a directory of inputs",
                                  "the new manifests, or a patch", "statefulsets,pods,pvc",
                                  ", or the short form"};
  return cli::joined_tables(
      {operators::input_rows(settings, help, roles), database_rows(settings, options),
       operators::goal_rows(settings), operators::selection_rows(settings.request),
       operator_rows(options), operators::rule_rows(settings.request, roles),
       operators::time_rows(settings.request, {.planning = "plan drain"}),
       operators::roll_rows(settings.roll),
       operators::output_rows(settings.output, roles,
                              "print every step in detail, and the free capacity of the nodes"),
       operators::value_rows(settings.request, roles), file_rows(settings, options)});
}

}  // namespace ballast::tidb
