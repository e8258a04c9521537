// SPDX-License-Identifier: BSD-2-Clause
// The documents and pages of hcheck, hinfo and hscan.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/cli/hcheck.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/model/fingerprint.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::cli {
namespace {

/// By HealthCheck.
constexpr std::array<std::string_view, kHealthChecks> kCountNames{
    "nodes_not_n1_happy", "nodes_with_conflicts", "instances_with_primary_offline",
    "instances_with_secondary_offline", "nodes_not_evacuable"};

report::DataTable group_rows(const Snapshot& snapshot, const std::vector<Part>& parts) {
  report::DataTable table{
      "groups",
      {"name", "uuid", "alloc_policy", "nodes", "instances", "bad_nodes", "bad_instances", "score"},
      {}};
  for (const Part& part : parts) {
    const Group& group = snapshot.cluster[part.group];
    const BadNodes bad = bad_nodes(snapshot.cluster, snapshot.state, part.nodes);
    table.rows.push_back({group.name, group.uuid, text_of(group.alloc_policy), part.nodes.size(),
                          part.instances.size(), bad.nodes.size(), bad.instance_count,
                          full_score(snapshot.cluster, snapshot.state, part.nodes)});
  }
  return table;
}

Value instance_name_list(const std::vector<InstanceId>& ids, const Cluster& cluster) {
  Value list = Value::list();
  for (const InstanceId id : ids) list.push(cluster[id].name);
  return list;
}

Value count_map(std::span<const GroupHealth> groups) {
  const std::vector<std::int64_t> counts = total_counts(groups);
  Value map = Value::map();
  for (std::size_t i = 0; i < counts.size(); ++i) map.set(kCountNames.at(i), counts[i]);
  map.set("nodes_offline", sum_of(groups, &GroupHealth::offline_nodes));
  return map;
}

/// One row per group and stage, so that a reader can set them side by side.
report::DataTable check_rows(const Snapshot& snapshot, const HealthRun& run) {
  const bool has_all =
      !run.initial().empty() && run.initial().front().counts.size() == kHealthChecks;
  const std::size_t checks = has_all ? kHealthChecks : kHealthChecks - 1;
  report::DataTable table{"groups", {"name", "uuid", "nodes", "instances", "stage"}, {}};
  for (std::size_t i = 0; i < checks; ++i) table.columns.emplace_back(kCountNames.at(i));
  table.columns.insert(table.columns.end(), {"nodes_offline", "score", "steps"});
  const auto add = [&](std::size_t p, std::string_view stage, const GroupHealth& health) {
    const Part& part = run.parts()[p];
    const Group& group = snapshot.cluster[part.group];
    ValueList row{group.name, group.uuid, part.nodes.size(), part.instances.size(), stage};
    row.insert(row.end(), health.counts.begin(), health.counts.end());
    row.emplace_back(health.offline_nodes);
    row.emplace_back(health.score);
    const bool has_steps = stage == "final" && run.rebalancing();
    row.emplace_back(has_steps ? run.rebalancing()->steps[p].size() : 0);
    table.rows.push_back(std::move(row));
  };
  for (std::size_t p = 0; p < run.initial().size(); ++p) {
    add(p, "initial", run.initial()[p]);
    if (run.rebalancing()) add(p, "final", run.final()[p]);
  }
  return table;
}

report::Document document_of(std::string tool, const Snapshot& snapshot, const Settings& settings) {
  const Cluster& cluster = snapshot.cluster;
  report::Document document;
  document.tool = std::move(tool);
  document.options = shaping_options(settings);
  document.fingerprint = fingerprint(cluster, snapshot.state);
  document.summary.set("nodes", cluster.nodes.size())
      .set("instances", cluster.instances.size())
      .set("groups", cluster.groups.size());
  return document;
}

}  // namespace

report::Document info_document(const Snapshot& snapshot, const std::vector<Part>& parts,
                               const Settings& settings) {
  const Cluster& cluster = snapshot.cluster;
  report::Document document = document_of("hinfo", snapshot, settings);
  const Part whole = whole_part(cluster);
  const ScoreDetail score = score_detail(cluster, snapshot.state, whole.nodes);
  const BadNodes bad = bad_nodes(cluster, snapshot.state, whole.nodes);
  Value tags = Value::list();
  for (const std::string& tag : cluster.tags) tags.push(tag);
  document.summary.set("tags", std::move(tags))
      .set("split_instances", instance_name_list(split_instances(cluster, snapshot.state), cluster))
      .set("bad_nodes", bad.nodes.size())
      .set("is_n1_happy", bad.nodes.empty())
      .set("has_storage", cluster.has_storage)
      .set("score", score.total);
  document.tables = {group_rows(snapshot, parts), unit_rows(cluster, snapshot.state, parts),
                     node_rows(cluster, snapshot.state, whole.nodes),
                     instance_rows(cluster, snapshot.state, whole.instances),
                     metric_rows(cluster, score)};
  return document;
}

report::Document health_document(const Snapshot& snapshot, const HealthRun& run,
                                 const HcheckSettings& settings) {
  const Cluster& cluster = snapshot.cluster;
  report::Document document = document_of("hcheck", snapshot, settings);
  document.options = with_recorded(std::move(document.options), hcheck_table, settings);
  document.summary.set("is_healthy", !run.needs_rebalancing())
      .set("is_simulated", run.rebalancing().has_value())
      .set("initial", count_map(run.initial()));
  if (run.rebalancing()) document.summary.set("final", count_map(run.final()));
  document.tables = {check_rows(snapshot, run),
                     unit_rows(cluster, snapshot.state, run.parts(),
                               run.rebalancing() ? &run.rebalancing()->state : nullptr)};
  report::DataTable broken{"broken_rules", {"stage", "rule"}, {}};
  for (const std::string& rule : run.broken(Stage::Initial))
    broken.rows.push_back({"initial", rule});
  if (run.rebalancing()) {
    for (const std::string& rule : run.broken(Stage::Final)) broken.rows.push_back({"final", rule});
  }
  if (!broken.rows.empty()) document.tables.push_back(std::move(broken));
  return document;
}

report::Document what_if_document(const Snapshot& snapshot, const HcheckSettings& settings) {
  report::Document document = document_of("hcheck", snapshot, settings);
  document.options = with_recorded(std::move(document.options), hcheck_table, settings);
  return document;
}

namespace {

struct ProblemWords {
  std::string_view noun;
  std::string_view one;
  std::string_view many;
};

/// In the order of HealthCheck.
constexpr std::array<ProblemWords, kHealthChecks> kProblemWords{{
    {"node", "fails N+1", "fail N+1"},
    {"node", "has an exclusion tag conflict", "have exclusion tag conflicts"},
    {"instance", "runs on an offline node", "run on offline nodes"},
    {"instance", "has an offline secondary node", "have an offline secondary node"},
    {"node", "cannot be evacuated", "cannot be evacuated"},
}};

/// "2 nodes fail N+1, ..." of the counts that are not 0.
std::string problems_left(const HealthRun& run) {
  std::vector<std::string> parts;
  const auto add = [&](std::int64_t count, const ProblemWords& words) {
    if (count == 0) return;
    parts.push_back(
        fmt::format("{} {}", counted(count, words.noun), of_count(count, words.one, words.many)));
  };
  add(std::ssize(run.broken(Stage::Final)), {"rule", "is broken", "are broken"});
  const std::vector<std::int64_t> totals = total_counts(run.final());
  for (std::size_t i = 0; i < totals.size(); ++i) add(totals[i], kProblemWords.at(i));
  add(run.below_min_disk(Stage::Final),
      {"storage unit", "is below --min-disk", "are below --min-disk"});
  return join(parts, ", ");
}

/// The findings name the present problems, so the headline does not count them.
std::string headline_of(const HealthRun& run) {
  if (!run.needs_rebalancing()) return "No problems found";
  std::string text = "The cluster is not healthy.";
  if (!run.rebalancing()) return text;
  const std::string left = problems_left(run);
  return text +
         (left.empty() ? " Rebalancing would fix this." : " After rebalancing, " + left + ".");
}

}  // namespace

report::DocumentPage health_page(const Snapshot& snapshot, const HealthRun& run) {
  report::DocumentPage page;
  page.headline = headline_of(run);
  page.no_findings = "Use --doctor for the details.";
  page.nodes = nodes_at_a_glance(snapshot, snapshot.cluster,
                                 run.rebalancing() ? run.rebalancing()->state : snapshot.state);
  return page;
}

report::DocumentPage what_if_page(const Snapshot& snapshot, const HcheckSettings& settings) {
  report::DocumentPage page;
  page.no_findings = "None.";
  page.headline = fmt::format("What if: {}", fmt::join(settings.tool.what_if, ", "));
  page.nodes = nodes_at_a_glance(snapshot, snapshot.cluster, snapshot.state);
  return page;
}

report::DocumentPage info_page(const Snapshot& snapshot) {
  const Cluster& cluster = snapshot.cluster;
  const Part whole = whole_part(cluster);
  const std::size_t bad = bad_nodes(cluster, snapshot.state, whole.nodes).nodes.size();
  report::DocumentPage page;
  page.headline = fmt::format("{}, {}, {}; {}; score {}", counted(cluster.nodes.size(), "node"),
                              counted(cluster.instances.size(), "instance"),
                              counted(cluster.groups.size(), "node group"),
                              bad == 0 ? "N+1 happy" : counted(bad, "node") + " not N+1 happy",
                              fixed(full_score(cluster, snapshot.state, whole.nodes), 2));
  page.nodes = nodes_at_a_glance(snapshot, cluster, snapshot.state);
  return page;
}

namespace {

/// Sizes of a document are whole bytes.
std::int64_t whole_bytes(double mib) { return truncated(mib * kBytesPerMib); }

/// JSON knows no infinity.
Value finite_or_null(double number) {
  if (!std::isfinite(number)) return {};
  return number;
}

}  // namespace

ScanFigures scan_figures(const Snapshot& snapshot) {
  const Cluster& cluster = snapshot.cluster;
  const Part whole = whole_part(cluster);
  const BadNodes bad = bad_nodes(cluster, snapshot.state, whole.nodes);
  ScanFigures figures;
  figures.nodes = cluster.nodes.size();
  figures.instances = cluster.instances.size();
  figures.bad_nodes = bad.nodes.size();
  figures.bad_instances = bad.instance_count;
  for (const NodeId id : whole.nodes) {
    figures.total_mem += cluster[id].total_mem;
    figures.free_mem += cluster[id].free_mem;
    figures.total_disk += cluster[id].total_disk;
    figures.free_disk += snapshot.state[id].free_disk;
  }
  figures.score = full_score(cluster, snapshot.state, whole.nodes);
  return figures;
}

std::string scan_heading(std::size_t width) {
  return fmt::format("{} {:>5} {:>5} {:>5} {:>5} {:>6} {:>6} {:>6} {:>6} {:>10}\n",
                     pad_right("Name", width), "Nodes", "Inst", "BNode", "BInst", "t_mem", "f_mem",
                     "t_disk", "f_disk", "Score");
}

std::string scan_row(std::string_view name, std::size_t width, const ScanFigures& figures) {
  constexpr unsigned kMibPerGib = 10;  // as a shift: rounds toward minus infinity
  return fmt::format("{} {:>5} {:>5} {:>5} {:>5} {:>6} {:>6} {:>6} {:>6} {}\n",
                     pad_right(name, width), figures.nodes, figures.instances, figures.bad_nodes,
                     figures.bad_instances, fixed(figures.total_mem, 0), figures.free_mem,
                     fixed(figures.total_disk / 1024, 0), figures.free_disk >> kMibPerGib,
                     fixed(figures.score, 8));
}

std::string scan_file_name(std::string_view name) {
  std::string file(name);
  // A password is no part of a name.
  if (const std::size_t hidden = file.find(":***@"); hidden != std::string::npos)
    file.erase(hidden, 4);
  std::replace(file.begin(), file.end(), '/', '_');
  return file + ".data";
}

ScanDocument::ScanDocument() {
  document_.tool = "hscan";
  document_.tables.push_back(
      {"clusters",
       {"name", "nodes", "instances", "bad_nodes", "bad_instances", "total_memory_bytes",
        "free_memory_bytes", "total_disk_bytes", "free_disk_bytes", "score", "file"},
       {}});
}

void ScanDocument::add(const std::string& name, const ScanFigures& figures,
                       const std::string& file) {
  ++read_;
  headlines_.push_back(
      fmt::format("{} has {} and {}, score {}", name, counted(figures.nodes, "node"),
                  counted(figures.instances, "instance"), fixed(figures.score, 8)));
  document_.tables.front().rows.push_back(
      {name, figures.nodes, figures.instances, figures.bad_nodes, figures.bad_instances,
       whole_bytes(figures.total_mem), whole_bytes(static_cast<double>(figures.free_mem)),
       whole_bytes(figures.total_disk), whole_bytes(static_cast<double>(figures.free_disk)),
       finite_or_null(figures.score), file});
}

void ScanDocument::add_failure(const std::string& name, const std::string& message) {
  ++failed_;
  report::Finding finding;
  finding.severity = report::Severity::Error;
  finding.code = "cluster-not-read";
  finding.text = message;
  finding.subject.set("cluster", name);
  document_.findings.push_back(std::move(finding));
}

void ScanDocument::add_unknown_disks(const std::string& name,
                                     const std::vector<std::string>& instances) {
  report::Finding finding;
  finding.severity = report::Severity::Warning;
  finding.code = "storage-unit-unknown";
  finding.text = unknown_disks_text(instances);
  finding.subject.set("cluster", name);
  finding.figures.set("instances", instances.size());
  document_.findings.push_back(std::move(finding));
}

std::string ScanDocument::rendered(Format format) const {
  report::Document whole = document_;
  whole.summary.set("clusters_read", read_);
  whole.summary.set("clusters_failed", failed_);
  report::DocumentPage page;
  page.headline = counted(read_, "cluster") + " read";
  if (failed_ > 0) page.headline += fmt::format(", {} failed", failed_);
  if (!headlines_.empty()) page.headline += ": " + join(headlines_, "; ");
  return ballast::cli::render_document(whole, page, format);
}

std::string unknown_disks_text(const std::vector<std::string>& instances) {
  return fmt::format("the storage units of {} cannot be determined: {}",
                     counted(instances.size(), "instance"), join(instances, ", "));
}

}  // namespace ballast::ganeti::cli
