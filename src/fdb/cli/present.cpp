// SPDX-License-Identifier: BSD-2-Clause
#include <set>

#include "fdb/cli/present.hpp"

#include <fmt/format.h>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/file.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/fdb/checks/drain.hpp"
#include "ballast/fdb/cli/reports.hpp"
#include "ballast/fdb/simulation/reconcilers.hpp"
#include "ballast/fdb/simulation/simulate.hpp"
#include "ballast/plan/gate.hpp"
#include "ballast/report/summary.hpp"
#include "core/terminal_layout.hpp"
#include "fdb/checks/conditions.hpp"
#include "fdb/checks/outage.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/checks/resilience.hpp"
#include "fdb/checks/states.hpp"
#include "fdb/model/spec.hpp"
#include "operators/cli/planner.hpp"
#include "report/checks.hpp"

namespace ballast::fdb {
namespace {

tl::unexpected<std::vector<Diagnostic>> refuse(std::string code, std::string path,
                                               std::string message) {
  return operators::refusal({std::move(code), std::move(path), std::move(message)});
}

auto refuse_no_groups(const Settings& settings) {
  return refuse(
      "F017", "--current",
      fmt::format("no process groups were found; {}",
                  settings.is_plugin
                      ? "check that the operator has created the cluster"
                      : "give a FoundationDBCluster with a status, or its pods with --kube"));
}

auto refuse_no_pods(const Settings& settings, std::string option, std::string_view missing) {
  return refuse("F017", std::move(option),
                fmt::format("the {} of the pods are unknown; {}", missing,
                            settings.is_plugin ? "check that you may list pods"
                                               : "give the pods with --kube"));
}

/// Adds the remarks about the input, which the text format leaves to standard error.
report::Document with_remarks(report::Document document, const Cluster& snapshot) {
  const auto add = [&](Severity severity, const Remark& remark) {
    if (!contains(document.findings, remark.text, &Finding::text))
      document.findings.push_back({severity, remark.code, remark.text});
  };
  for (const Remark& remark : snapshot.disagreements) add(Severity::Warning, remark);
  for (const Remark& remark : snapshot.notes) {
    if (remark.code != "not-in-crd" || !snapshot.is_v1beta1) add(Severity::Note, remark);
  }
  for (const Remark& remark : snapshot.assumptions) add(Severity::Note, remark);
  return document;
}

std::string spread_proposal() {
  return fmt::format(
      "Proposal: operator {} has no logical fault domains, and no field of its CRD assigns a "
      "process group to a domain. This report shows what an operator with faultDomain.distribution "
      "would do.",
      release_name(since::kNewest));
}

/// How the operator gets there, in a line.
std::string operator_text(const Simulation& simulation) {
  if (simulation.steps.empty()) return "\nSuch an operator would have nothing to do.\n";
  std::string text = fmt::format(
      "\nSuch an operator would need {} steps in {} reconciles (--format brief shows them).\n",
      simulation.steps.size(), simulation.passes);
  for (const TraceStep& step : simulation.steps) {
    if (step.action == Action::Blocked)
      text += fmt::format("blocked: {}{}{}\n", step.gate, step.observed.empty() ? "" : ": ",
                          step.observed);
  }
  return text;
}

}  // namespace

std::string input_remarks(const Cluster& cluster, bool with_assumptions) {
  std::string lines;
  for (const Remark& remark : cluster.notes) {
    if (remark.code != "not-in-crd")
      lines += fmt::format("hfdb: note: {}: {}\n", remark.code, remark.text);
  }
  if (!with_assumptions) return lines;
  for (const Remark& remark : cluster.assumptions)
    lines += fmt::format("hfdb: assumed: {}\n", visible(remark.text));
  return lines;
}

Answer present_groups(const Loaded& loaded, const Settings& settings, cli::Streams& streams) {
  if (settings.format == Format::Shell) return operators::no_shell_form(kProgram, "groups");
  const Given& given = loaded.snapshot.given;
  if (loaded.snapshot.groups.empty() && !given.pods && !given.volumes && !given.services &&
      !given.database)
    return refuse_no_groups(settings);
  World world = make_world(loaded.snapshot, loaded.snapshot.spec, settings.plan);
  update_status(world);
  const GroupTable table = group_table(world);
  if (!settings.write_status.empty()) {
    const bool as_map = settings.plan.profile == Profile::Seed;
    const std::string text = doc::emit_yaml(cluster_node(world, loaded.current_spec, as_map));
    if (const auto written = write_file(settings.write_status, text); !written) {
      return operators::refusal(
          {"F001", "--write-status", written.error().message, written.error().place});
    }
    if (settings.write_status == "-") return cli::kDone;  // the status is the whole output
  }
  streams.out(render_answer(settings,
                            with_remarks(groups_document(table, loaded.snapshot), loaded.snapshot),
                            groups_to_text(table, loaded.snapshot)));
  return cli::kDone;
}

Answer present_spread(const Loaded& loaded, const Settings& settings, cli::Streams& streams) {
  const int domains = static_cast<int>(*settings.domains);
  if (std::string refusal = spread_refusal(loaded.desired, domains); !refusal.empty()) {
    return refuse("F014", "--domains", std::move(refusal));
  }
  if (loaded.snapshot.groups.empty()) return refuse_no_groups(settings);
  ClusterSpec desired = loaded.desired;
  desired.fault_domain.distribution.enabled = true;
  desired.fault_domain.distribution.domains = domains;
  const SpreadOptions options{domains, desired.fault_domain.distribution.is_required,
                              settings.by_class};
  if (settings.format != Format::Text && !settings.is_json())
    return present_plan(loaded, desired, settings, {}, streams);
  const Spread spread = plan_spread(loaded.snapshot, desired, options);
  const Planned planned =
      make_plan(loaded.snapshot, desired, settings.plan, loaded.desired_generation);
  const Simulation& simulation = planned.simulation;
  const report::Level level = report::review_of(planned.plan).level;
  const bool is_blocked = level == report::Level::Blocked;
  if (settings.is_json()) {
    report::Document document =
        with_remarks(spread_document(spread, loaded.snapshot), loaded.snapshot);
    document.findings.push_back({Severity::Warning, "proposal", spread_proposal()});
    document.summary.set("operator_steps", simulation.steps.size())
        .set("is_blocked", is_blocked)
        .set("verdict", report::verdict_word(level));
    streams.out(report::document_to_json(document));
  } else {
    const report::Verdict verdict = report::verdict_of(planned.plan);
    std::string text =
        spread_proposal() + "\n\n" +
        (settings.verbosity > 0 ? spread_to_text : spread_summary)(spread, loaded.snapshot) +
        operator_text(simulation);
    for (const std::string& detail : verdict.details) text += detail + "\n";
    if (!verdict.assessment.empty()) text += verdict.assessment + "\n";
    streams.out(fitted(text));
  }
  if (is_blocked || cli::fails(planned.plan, settings.fail_on)) return cli::kBlocked;
  return settings.detailed_exit_code && !simulation.steps.empty() ? cli::kHasChanges : cli::kDone;
}

namespace {

/// Names that the part could have been meant to be.
std::vector<std::string_view> names_like(const DrainPart& part, const Cluster& snapshot) {
  std::vector<std::string_view> names;
  for (const ProcessGroup& group : snapshot.groups) {
    if (part.option == "--node" && group.pod) names.push_back(group.pod->node);
    if (part.option == "--zone") names.push_back(group.fault_domain);
  }
  return names;
}

/// The commands that start a drain. Without the cordon, a replacement may land on the same node.
std::vector<std::string> drain_commands(const Cluster& snapshot,
                                        const std::vector<DrainPart>& parts,
                                        const DrainSelection& selection,
                                        const ClusterSpec& desired) {
  std::set<std::string> nodes(selection.nodes.begin(), selection.nodes.end());
  std::vector<std::string> commands;
  for (const DrainPart& part : parts) {
    if (part.option == "--node-label")
      commands.push_back("kubectl cordon -l " + shell_word(part.value));
    if (part.option == "--zone") nodes.merge(nodes_in_zone(snapshot, part.value));
  }
  for (const std::string& node : nodes) commands.push_back("kubectl cordon " + shell_word(node));
  commands.push_back(
      fmt::format("kubectl -n {} patch foundationdbcluster {} --type merge -p {}",
                  shell_word(snapshot.name_space), shell_word(snapshot.name),
                  shell_quoted(fmt::format(R"({{"spec":{{"processGroupsToRemove":{}}}}})",
                                           plan::jq_list(desired.groups_to_remove)))));
  return commands;
}

std::string selection_text(const std::vector<DrainPart>& parts) {
  const auto selected = mapped(parts, [](const DrainPart& part) {
    return part.option == "--condition" ? "the process groups with " + part.text : part.text;
  });
  return selected.size() == 2 ? selected[0] + " and " + selected[1] : ballast::listed(selected, 3);
}

std::string drain_goal(const Cluster& snapshot, const std::vector<DrainPart>& parts,
                       const std::vector<std::string>& ids) {
  return fmt::format("Drain {} of {} (namespace {}) permanently: replace {}.",
                     selection_text(parts), snapshot.name, snapshot.name_space,
                     ballast::listed(ids, 3));
}

tl::unexpected<std::vector<Diagnostic>> refuse_part(const DrainPart& part,
                                                    const Cluster& snapshot) {
  const std::string kind = part.option == "--node-label" ? "node label" : part.option.substr(2);
  // A similar name would suggest draining the wrong node.
  if (part.option == "--node" && snapshot.node_labels.contains(part.value)) {
    return refuse("F017", part.option,
                  fmt::format("node {} has no pod of this cluster, so there is nothing to drain",
                              quoted(part.value)));
  }
  return refuse("F017", part.option,
                fmt::format("no process group matches the {1} {0}{2}", quoted(part.value), kind,
                            did_you_mean(part.value, names_like(part, snapshot))));
}

/// An error if the inputs cannot show what the selection names.
tl::expected<void, std::vector<Diagnostic>> check_drain_inputs(const Loaded& loaded,
                                                               const Settings& settings) {
  if (loaded.snapshot.groups.empty()) return refuse_no_groups(settings);
  const DrainSelection& wanted = settings.drain;
  const Given& given = loaded.snapshot.given;
  if ((!wanted.nodes.empty() || !wanted.node_labels.empty()) && !given.pods)
    return refuse_no_pods(settings, "--node", "nodes");
  if (!wanted.node_labels.empty() && !given.nodes)
    return refuse(
        "F017", "--node-label",
        fmt::format("the labels of the nodes are unknown; {}",
                    settings.is_plugin ? "check that you may list nodes, and omit --no-nodes"
                                       : "give the nodes with --nodes"));
  return {};
}

/// The nodes that the part names. They may run no pod of this cluster.
std::set<std::string> nodes_of(const DrainPart& part, const Cluster& snapshot) {
  if (part.option == "--zone") return nodes_in_zone(snapshot, part.value);
  std::set<std::string> nodes;
  // After the drain, only the fault domain of an evicted pod may still name its node.
  const auto was_there = [&](const ProcessGroup& one) {
    return snapshot.given.pods && snapshot.spec.fault_domain.key == "kubernetes.io/hostname" &&
           host_of(one).empty() && one.fault_domain == part.value;
  };
  if (part.option == "--node" &&
      (!part.groups.empty() || std::ranges::any_of(snapshot.groups, was_there)))
    nodes.insert(part.value);
  for (const auto& [node, labels] : snapshot.node_labels) {
    const auto is_named = [&](const auto& label) {
      return label.first + "=" + label.second == part.value;
    };
    if (part.option == "--node" ? node == part.value : std::ranges::any_of(labels, is_named))
      nodes.insert(node);
  }
  return nodes;
}

/// An error if the inputs cannot show what an outage does. `path` is where the error is reported.
tl::expected<void, std::vector<Diagnostic>> check_outage_inputs(const Loaded& loaded,
                                                                const Settings& settings,
                                                                const char* path) {
  if (const auto usable = check_drain_inputs(loaded, settings); !usable)
    return tl::unexpected(usable.error());
  const Cluster& snapshot = loaded.snapshot;
  const Database& db = snapshot.database;
  if (!db.is_given || (db.is_available && (!db.lists_processes || db.coordinators.empty()))) {
    return refuse(
        "F017", path,
        fmt::format("the processes and coordinators of the database are unknown; {}",
                    settings.is_plugin ? "this check must run fdbcli in a pod, which needs the "
                                         "permission to exec and is turned off by --no-exec"
                                       : "give the output of status json with --status"));
  }
  if (const std::string& mode = live_configuration(db, snapshot.spec).redundancy_mode;
      !is_known_redundancy_mode(mode))
    return refuse("F017", path, "the redundancy mode " + quoted(mode) + " is not modelled");
  return {};
}

}  // namespace

tl::expected<operators::Pool, std::vector<Diagnostic>> pool_of(const Loaded& loaded,
                                                               const Settings& settings) {
  if (const auto usable = check_outage_inputs(loaded, settings, "-"); !usable)
    return tl::unexpected(usable.error());
  if (!loaded.snapshot.given.pods) return refuse_no_pods(settings, "-", "nodes");
  PlanOptions options = settings.plan;
  options.drained_nodes.clear();
  return operators::pool_of(pool_database(loaded.snapshot, options),
                            loaded.snapshot.surroundings.get());
}

tl::expected<plan::Plan, std::vector<Diagnostic>> temporary_drain(const Loaded& loaded,
                                                                  const Settings& settings) {
  if (const auto usable = check_outage_inputs(loaded, settings, "--temporary"); !usable)
    return tl::unexpected(usable.error());
  const Cluster& snapshot = loaded.snapshot;
  const std::vector<DrainPart> parts = select_groups(snapshot, settings.drain, settings.plan);
  Outage outage{selection_text(parts), {}, {}};
  for (const DrainPart& part : parts) {
    auto nodes = nodes_of(part, snapshot);
    auto groups = part.option == "--zone" ? zone_members(snapshot, part.value).groups
                                          : std::set<std::string>();
    if (nodes.empty() && groups.empty()) return refuse_part(part, snapshot);
    outage.nodes.merge(nodes);
    outage.groups.merge(groups);
  }
  OutageSeries series(snapshot, settings.plan);
  operators::WavePart part = series.next(outage);
  judge::judge_wave(diagnose_for_drain(series.start, outage.nodes),
                    {outage.nodes, part.fails_over, settings.allow_unsafe}, part.drain);
  complete_tolerance(series.start, series.start, part.drain);
  return std::move(part.drain);
}

Answer present_drain(const Loaded& loaded, const Settings& settings, cli::Streams& streams) {
  if (settings.is_temporary) {
    auto plan = temporary_drain(loaded, settings);
    if (!plan) return tl::unexpected(plan.error());
    return present_without_trace(*plan, settings, streams);
  }
  if (const auto usable = check_drain_inputs(loaded, settings); !usable)
    return tl::unexpected(usable.error());
  const DrainSelection& wanted = settings.drain;
  const Given& given = loaded.snapshot.given;
  const std::vector<DrainPart> parts = select_groups(loaded.snapshot, wanted, settings.plan);
  for (const DrainPart& part : parts) {
    if (part.groups.empty()) return refuse_part(part, loaded.snapshot);
  }
  const std::vector<std::string> ids = groups_of(parts);
  const ClusterSpec desired = with_removals(loaded.desired, ids);
  const auto preface = [&](const Simulation& simulation, bool is_blocked) -> Opening {
    Drain drain = follow_drain(loaded.snapshot, desired, ids, simulation.steps);
    drain.weak_moments = degraded_moments(simulation);
    Opening opening{"Process groups to replace:\n" + drain_to_text(drain), drain_notes(drain),
                    drain_goal(loaded.snapshot, parts, ids)};
    // A blocked removal could be neither finished nor cancelled, so it gets no commands.
    if (!is_blocked) opening.commands = drain_commands(loaded.snapshot, parts, wanted, desired);
    // Without a status, nothing shows that there is any fault tolerance to keep.
    if (!given.database && drain.weak_moments.empty()) opening.notes.clear();
    for (const std::string& command : opening.commands)
      opening.notes.push_back({"drain-start", std::string(report::kStartNote) + command});
    const bool has_nodes = !wanted.nodes.empty() || !wanted.node_labels.empty();
    opening.notes.push_back(
        {"drain-end", has_nodes ? "when hfdb status shows no change, run kubectl drain for the "
                                  "other pods. After the maintenance, run kubectl uncordon"
                                : "hfdb status shows the progress of the removal"});
    return opening;
  };
  return present_plan(loaded, desired, settings, preface, streams);
}

OrLines<operators::HealthReport> health_report(const Loaded& loaded, const Settings& settings,
                                               bool has_progress) {
  const Cluster& cluster = loaded.snapshot;
  // The script of a roll runs analyze in any state, and only status prints steps.
  const auto& [plan, generation] = std::tie(settings.plan, loaded.desired_generation);
  const OrLines<Planned> rest = has_progress
                                    ? checked_plan(cluster, loaded.desired, plan, generation)
                                    : make_plan(cluster, loaded.desired, plan, generation);
  if (!rest) return tl::unexpected(rest.error());
  World now = make_world(cluster, loaded.desired, plan);
  judge::Conditions conditions = diagnose(now, {judge::Purpose::Health}, &*rest).conditions;
  const operators::Resilience resilience = resilience_of(now);
  update_status(now);
  const Analysis analysis = analysis_of(now, rest->simulation, conditions);
  operators::HealthReport health{cluster.name_space, cluster.name, cluster.now,
                                 std::move(conditions),
                                 with_remarks(analysis_document(analysis, cluster), cluster)};
  health.facts = fact_lines(analysis, fault_unit(now)) + failure_lines(now, rest->simulation);
  health.resilience = resilience;
  if (has_progress)
    health.progress = operators::add_progress(rest->plan, activity_of(analysis, now, rest->plan),
                                              health.document);
  if (!has_progress || settings.verbosity > 0) health.tables = "\n" + class_table(analysis);
  health.remarks = input_remarks(cluster, true);
  return health;
}

namespace {

Answer present_health(const Loaded& loaded, const Settings& settings, std::string_view command,
                      cli::Streams& streams) {
  if (settings.format == Format::Shell) return operators::no_shell_form(kProgram, command);
  if (loaded.snapshot.groups.empty()) return refuse_no_groups(settings);
  auto health = health_report(loaded, settings, command == "status");
  if (!health) return operators::refuse_broken(kProgram, settings, health.error(), streams);
  health->document.options.set("subcommand", command);
  return operators::present_health(kProgram, settings, std::move(*health), streams);
}

}  // namespace

Answer present_status(const Loaded& loaded, const Settings& settings, cli::Streams& streams) {
  return present_health(loaded, settings, "status", streams);
}

Answer present_analysis(const Loaded& loaded, const Settings& settings, cli::Streams& streams) {
  return present_health(loaded, settings, "analyze", streams);
}

Answer present_fixed_addresses(const Loaded& loaded, const Settings& settings,
                               cli::Streams& streams) {
  if (!loaded.snapshot.given.pods) return refuse_no_pods(settings, "--kube", "current addresses");
  if (!parse_connection_string(loaded.snapshot.status.connection_string)) {
    return refuse("F017", "status.connectionString",
                  "the cluster's status has no connection string");
  }
  const FixedAddresses fixed = fix_addresses(loaded.snapshot);
  const std::string obstacle = repair_obstacle(loaded.snapshot, fixed);
  const std::string text = fixed_addresses_to_text(fixed, obstacle);
  if (settings.format == Format::Shell) {
    streams.out(fixed_addresses_to_shell(fixed, obstacle));
  } else if (settings.format == Format::Text) {
    streams.out(text);  // Its commands must not be wrapped.
  } else {
    streams.out(render_answer(
        settings, with_remarks(fixed_addresses_document(fixed, obstacle), loaded.snapshot), text));
  }
  if (!obstacle.empty()) return cli::kBlocked;
  return settings.detailed_exit_code && fixed.changes() ? cli::kHasChanges : cli::kDone;
}

}  // namespace ballast::fdb
