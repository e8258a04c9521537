// SPDX-License-Identifier: BSD-2-Clause
// What hspace prints.
#include <fmt/format.h>

#include <algorithm>

#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/cli/hspace.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/model/fingerprint.hpp"

namespace ballast::ganeti::cli {
namespace {

std::string upper(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return result;
}

/// Lines HTS_KEY=VALUE.
class Lines {
 public:
  explicit Lines(std::string prefix = "") : prefix_(std::move(prefix)) {}

  Lines& add(std::string_view key, const std::string& value) {
    text_ += machine_line("HTS", prefix_ + std::string(key), value);
    return *this;
  }
  Lines& add(std::string_view key, std::int64_t value) { return add(key, std::to_string(value)); }
  Lines& add(std::string_view key, double value, int decimals) {
    return add(key, ballast::fixed(value, decimals));
  }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::string prefix_;
  std::string text_;
};

std::string statistics(std::string prefix, const ClusterTotals& totals) {
  Lines lines(std::move(prefix));
  lines.add("SCORE", totals.score, 8)
      .add("INST_CNT", totals.instances)
      .add("MEM_FREE", totals.free_mem)
      .add("MEM_AVAIL", totals.available_mem)
      .add("MEM_RESVD", totals.free_mem - totals.available_mem)
      .add("MEM_INST", totals.inst_mem)
      .add("MEM_OVERHEAD", totals.overhead_mem)
      .add("MEM_EFF", totals.mem_efficiency(), 8)
      .add("DSK_FREE", totals.free_disk)
      .add("DSK_AVAIL", totals.available_disk)
      .add("DSK_RESVD", totals.free_disk - totals.available_disk)
      .add("DSK_INST", totals.inst_disk)
      .add("DSK_EFF", totals.disk_efficiency(), 8)
      .add("SPN_FREE", totals.free_spindles)
      .add("SPN_INST", totals.inst_spindles)
      .add("SPN_EFF", totals.spindle_efficiency(), 8)
      .add("CPU_INST", totals.inst_cpus)
      .add("CPU_EFF", totals.cpu_efficiency(), 8)
      .add("MNODE_MEM_AVAIL", totals.largest_available_mem)
      .add("MNODE_DSK_AVAIL", totals.largest_available_disk);
  return lines.text();
}

/// A share of the cluster's resources.
struct Share {
  std::int64_t cpus;
  double physical_cpus;
  std::int64_t memory;
  std::int64_t disk;
  std::int64_t spindles;
};

Share used_of(const ClusterTotals& t) {
  return {t.inst_cpus, t.used_cpus, t.inst_mem, t.inst_disk, t.inst_spindles};
}

Share difference(const Share& a, const Share& b) {
  return {a.cpus - b.cpus, a.physical_cpus - b.physical_cpus, a.memory - b.memory, a.disk - b.disk,
          a.spindles - b.spindles};
}

std::string share_lines(std::string prefix, const Share& share) {
  Lines lines(std::move(prefix));
  lines.add("CPU", share.cpus)
      .add("NPU", ballast::shown(share.physical_cpus))
      .add("MEM", share.memory)
      .add("DSK", share.disk)
      .add("SPN", share.spindles);
  return lines.text();
}

std::string sizes_in_words(const FilledCluster& filled) {
  std::string text;
  for (const PlacedRun& run : placed_runs(filled)) {
    const InstanceSize& size = run.size;
    text += fmt::format("{}{},{},{},{}={}", text.empty() ? "" : " ", size.memory_mib, size.disk_mib,
                        size.vcpus, size.spindles, run.count);
  }
  return text;
}

/// Most frequent first, in their own order where equally frequent.
std::string count_key_lines(const CapacityRun& run) {
  Lines lines("ALLOC_");
  const auto add = [&](FailReason reason) {
    lines.add(upper(ganeti::text_of(reason)) + "_CNT",
              run.failures[static_cast<std::size_t>(reason)]);
  };
  if (run.is_suppressed) {
    add(FailReason::N1);
    return lines.text();
  }
  std::vector<FailReason> reasons;
  for (std::size_t r = 0; r < kReasonCount; ++r) reasons.push_back(static_cast<FailReason>(r));
  std::stable_sort(reasons.begin(), reasons.end(), [&](FailReason a, FailReason b) {
    return run.failures[static_cast<std::size_t>(a)] > run.failures[static_cast<std::size_t>(b)];
  });
  for (const FailReason reason : reasons) add(reason);
  return lines.text();
}

}  // namespace

std::string CapacityKeys::cluster() const {
  Lines lines("CLUSTER_");
  lines.add("MEM", before_.total_mem, 0)
      .add("DSK", before_.total_disk, 0)
      .add("CPU", before_.total_cpus, 0)
      .add("VCPU", before_.virtual_cpus)
      .add("SPN", before_.total_spindles, 0)
      .add("NODES", static_cast<std::int64_t>(cluster_.nodes.size()));
  return lines.text() + statistics("INI_", before_);
}

std::string CapacityKeys::size(RunKind kind, const InstanceSize& size) const {
  Lines lines(kind == RunKind::Tiered ? "TSPEC_INI_" : "SPEC_");
  lines.add("MEM", size.memory_mib)
      .add("DSK", size.disk_mib)
      .add("CPU", size.vcpus)
      .add("SPN", size.spindles)
      .add("RQN", std::int64_t{has_secondary(options_.disk_template) ? 2 : 1})
      .add("DISK_TEMPLATE", std::string(ganeti::text_of(options_.disk_template)));
  return lines.text();
}

std::string CapacityKeys::results(const CapacityAnswer& answer) const {
  return answer.kind == RunKind::Tiered ? tiered_results(answer) : standard_results(answer);
}

std::string CapacityKeys::tiered_results(const CapacityAnswer& answer) const {
  const ClusterTotals& after = answer.totals;
  Lines lines;
  lines.add("TSPEC", sizes_in_words(answer.run.filled));
  if (cluster_.has_storage) {
    lines.add("TRL_FULL_UNITS", units_in_words(answer.run.filled.cluster, answer.refusals));
  }
  const Share all{after.virtual_cpus, after.total_cpus, truncated(after.total_mem),
                  truncated(after.total_disk), truncated(after.total_spindles)};
  return statistics("TRL_", after) + lines.text() + share_lines("KM_USED_", used_of(before_)) +
         share_lines("KM_POOL_", difference(used_of(after), used_of(before_))) +
         share_lines("KM_UNAV_", difference(all, used_of(after)));
}

std::string CapacityKeys::standard_results(const CapacityAnswer& answer) const {
  const FilledCluster& filled = answer.run.filled;
  Lines lines("ALLOC_");
  lines
      .add("USAGE",
           static_cast<double>(filled.existing) /
               static_cast<double>(filled.cluster.instances.size()),
           8)
      .add("INSTANCES", static_cast<std::int64_t>(filled.placed()))
      .add("FAIL_REASON", upper(ganeti::text_of(main_reason(answer.run.failures))));
  std::string text = statistics("FIN_", answer.totals) + lines.text() + count_key_lines(answer.run);
  if (cluster_.has_storage) {
    text +=
        Lines("ALLOC_").add("FULL_UNITS", units_in_words(filled.cluster, answer.refusals)).text();
  }
  return text;
}

namespace {

struct Efficiency {
  std::string_view label;
  double value;
};

std::string efficiency_lines(const std::vector<Efficiency>& all) {
  std::size_t width = 0;
  for (const Efficiency& one : all) width = std::max(width, one.label.size());
  std::string text;
  for (const Efficiency& one : all) {
    text += fmt::format("  - {} usage efficiency: {}%\n", pad_left(one.label, width),
                        pad_left(fixed(one.value * 100, 2), 5));
  }
  return text;
}

InstanceSize size_of_placed(const Instance& instance) {
  return {instance.memory_mib, instance.disk_mib, instance.vcpus,
          instance.disk_spindles().value_or(0)};
}

std::string reason_line(const ReasonCounts& failures) {
  return fmt::format("  - most likely failure reason: {}\n",
                     ganeti::text_of(main_reason(failures)));
}

}  // namespace

FailReason main_reason(const ReasonCounts& failures) {
  return static_cast<FailReason>(std::max_element(failures.begin(), failures.end()) -
                                 failures.begin());
}

std::vector<PlacedRun> placed_runs(const FilledCluster& filled) {
  std::vector<PlacedRun> runs;
  for (std::size_t i = filled.existing; i < filled.cluster.instances.size(); ++i) {
    const InstanceSize size = size_of_placed(filled.cluster.instances[i]);
    if (runs.empty() || runs.back().size != size) runs.push_back({size, 0});
    ++runs.back().count;
  }
  return runs;
}

std::string units_in_words(const Cluster& cluster, const std::vector<UnitRefusals>& refusals) {
  std::vector<std::string> parts;
  for (const UnitRefusals& one : refusals) {
    const auto on = [](std::string_view what, std::size_t count) {
      return fmt::format("{} {}", what, counted(count, "node"));
    };
    std::vector<std::string> where;
    if (one.full > 0) where.push_back(on("full on", one.full));
    if (one.missing > 0) where.push_back(on("missing on", one.missing));
    parts.push_back(fmt::format("{} ({})", to_string(cluster[one.unit]), join(where, ", ")));
  }
  return join(parts, "; ");
}

CapacityText::CapacityText(const Cluster& cluster, const ClusterTotals& before,
                           const CapacityOptions& options)
    : cluster_(cluster),
      before_(before),
      options_(options),
      has_exclusive_storage_(
          std::any_of(cluster.nodes.begin(), cluster.nodes.end(),
                      [](const Node& node) { return node.has_exclusive_storage; })) {}

std::string CapacityText::cluster() const {
  std::string text = fmt::format(
      "The cluster has {} nodes and the following resources:\n"
      "  MEM {}, DSK {}, CPU {}, VCPU {}",
      cluster_.nodes.size(), ballast::fixed(before_.total_mem, 0),
      ballast::fixed(before_.total_disk, 0), ballast::fixed(before_.total_cpus, 0),
      before_.virtual_cpus);
  if (has_exclusive_storage_) text += ", SPN " + ballast::fixed(before_.total_spindles, 0);
  text += ".\n";
  if (before_.instances > 0)
    return text +
           fmt::format("There are {} initial instances on the cluster.\n", before_.instances);
  return text + "There are no initial instances on the cluster.\n";
}

std::string CapacityText::size_in_words(const InstanceSize& size) const {
  std::string text =
      fmt::format("MEM {}, DSK {}, CPU {}", size.memory_mib, size.disk_mib, size.vcpus);
  if (has_exclusive_storage_) text += fmt::format(", SPN {}", size.spindles);
  return text;
}

std::string CapacityText::size(RunKind kind, const InstanceSize& size) const {
  return fmt::format("{} instance spec is:\n  {}, using disk template '{}'.\n",
                     kind == RunKind::Tiered ? "Tiered (initial size)" : "Standard (fixed-size)",
                     size_in_words(size), ganeti::text_of(options_.disk_template));
}

std::string CapacityText::results(const CapacityAnswer& answer) const {
  const bool is_tiered = answer.kind == RunKind::Tiered;
  std::string text =
      is_tiered ? "Tiered allocation results:\n" : "Normal (fixed-size) allocation results:\n";
  const FilledCluster& filled = answer.run.filled;
  if (!is_tiered) {
    text += fmt::format("  - {:3} instances allocated\n", filled.placed());
  } else if (filled.placed() == 0) {
    text += "  - no instances allocated\n";
  } else {
    for (const PlacedRun& run : placed_runs(filled))
      text += fmt::format("  - {:3} instances of spec {}\n", run.count, size_in_words(run.size));
  }
  return text + statistics(answer);
}

std::string CapacityText::statistics(const CapacityAnswer& answer) const {
  const ClusterTotals& after = answer.totals;
  std::string text = reason_line(answer.run.failures);
  if (!answer.refusals.empty()) {
    text += fmt::format("  - storage units without room: {}\n",
                        units_in_words(answer.run.filled.cluster, answer.refusals));
  }
  text += fmt::format("  - initial cluster score: {}\n  -   final cluster score: {}\n",
                      ballast::fixed(before_.score, 8), ballast::fixed(after.score, 8));
  std::vector<Efficiency> all{{"memory", after.mem_efficiency()},
                              {"disk", after.disk_efficiency()},
                              {"vcpu", after.cpu_efficiency()}};
  if (has_exclusive_storage_) all.push_back({"spindles", after.spindle_efficiency()});
  return text + efficiency_lines(all);
}

std::string CapacityText::map(const CapacityAnswer& answer) const {
  using Align = TextTable::Align;
  std::string heading =
      answer.kind == RunKind::Tiered ? "Tiered allocation map\n" : "Standard allocation map\n";
  TextTable table;
  for (int column = 0; column < 7; ++column)
    table.columns.push_back({"", column < 3 ? Align::Left : Align::Right});
  const FilledCluster& filled = answer.run.filled;
  for (std::size_t i = filled.existing; i < filled.cluster.instances.size(); ++i) {
    const Instance& instance = filled.cluster.instances[i];
    const Placement& at = filled.state.placements[i];
    const InstanceSize size = size_of_placed(instance);
    table.rows.push_back({instance.name, cluster_[at.primary].name,
                          at.secondary.is_none() ? "" : cluster_[at.secondary].name,
                          std::to_string(size.memory_mib), std::to_string(size.disk_mib),
                          std::to_string(size.vcpus),
                          has_exclusive_storage_ ? std::to_string(size.spindles) : ""});
  }
  if (table.rows.empty()) return heading;
  const std::string rendered = table.render();
  return heading + rendered.substr(rendered.find('\n') + 1);
}

namespace {

using report::DataTable;
using report::Document;
using report::Finding;

Value capacity_summary(const CapacityFindings& findings) {
  const ClusterTotals& before = findings.before;
  Value summary = Value::map();
  summary.set("nodes", findings.cluster.nodes.size())
      .set("instances", before.instances)
      .set("memory_bytes", truncated(before.total_mem) * kBytesPerMib)
      .set("disk_bytes", truncated(before.total_disk) * kBytesPerMib)
      .set("vcpus", before.virtual_cpus)
      .set("score", before.score)
      .set("disk_template", text_of(findings.options.disk_template));
  for (const CapacityAnswer& answer : findings.answers) {
    const std::string word(word_of(answer.kind));
    summary.set(word + "_instances", answer.run.filled.placed());
    summary.set(word + "_failure_reason", text_of(main_reason(answer.run.failures)));
    summary.set(word + "_limited_by", answer.limit.empty() ? Value() : Value(answer.limit));
    summary.set(word + "_score", answer.totals.score)
        .set(word + "_memory_efficiency", answer.totals.mem_efficiency())
        .set(word + "_disk_efficiency", answer.totals.disk_efficiency())
        .set(word + "_vcpu_efficiency", answer.totals.cpu_efficiency());
  }
  if (const auto& thorough = findings.thorough) {
    summary.set("thorough_worth", thorough->worth)
        .set("usual_tiers_worth", thorough->usual_worth)
        .set("standard_worth", thorough->standard_placed)
        .set("thorough_is_complete", thorough->is_complete);
  }
  return summary;
}

Finding unit_finding(const CapacityFindings& findings, const CapacityAnswer& answer,
                     const UnitRefusals& refusals) {
  Finding finding;
  finding.code = "unit-without-room";
  finding.text = fmt::format("The {} run found no room in {}.", word_of(answer.kind),
                             units_in_words(findings.cluster, {refusals}));
  finding.subject.set("unit", to_string(findings.cluster[refusals.unit]));
  finding.figures.set("full_nodes", refusals.full).set("nodes_without", refusals.missing);
  return finding;
}

std::vector<Finding> findings_of(const CapacityFindings& findings) {
  std::vector<Finding> all;
  for (const CapacityAnswer& answer : findings.answers) {
    if (answer.run.is_suppressed && answer.kind == RunKind::Standard) {
      Finding finding;
      finding.severity = report::Severity::Warning;
      finding.code = "existing-errors";
      finding.text = "Nothing was placed, because a node already fails N+1.";
      finding.action = "Fix the node, or use --accept-existing-errors or --independent-groups.";
      all.push_back(std::move(finding));
    }
    for (const UnitRefusals& refusals : answer.refusals)
      all.push_back(unit_finding(findings, answer, refusals));
  }
  for (Finding& finding : why_findings(findings)) all.push_back(std::move(finding));
  return all;
}

DataTable placed_table(const CapacityAnswer& answer) {
  DataTable table{
      std::string(word_of(answer.kind)) + "_placed",
      {"instance", "primary", "secondary", "memory_bytes", "disk_bytes", "vcpus", "spindles"},
      {}};
  const FilledCluster& filled = answer.run.filled;
  for (std::size_t i = filled.existing; i < filled.cluster.instances.size(); ++i) {
    const Instance& instance = filled.cluster.instances[i];
    const Placement& at = filled.state.placements[i];
    table.rows.push_back({instance.name, name_of(filled.cluster, at.primary),
                          name_of(filled.cluster, at.secondary), instance.memory_mib * kBytesPerMib,
                          instance.disk_mib * kBytesPerMib, instance.vcpus,
                          instance.disk_spindles().value_or(0)});
  }
  return table;
}

DataTable sizes_table(const CapacityAnswer& answer) {
  DataTable table{std::string(word_of(answer.kind)) + "_sizes",
                  {"count", "memory_bytes", "disk_bytes", "vcpus", "spindles"},
                  {}};
  for (const PlacedRun& run : placed_runs(answer.run.filled)) {
    table.rows.push_back({run.count, run.size.memory_mib * kBytesPerMib,
                          run.size.disk_mib * kBytesPerMib, run.size.vcpus, run.size.spindles});
  }
  return table;
}

/// One storage unit before and after the runs. Sizes in MiB.
struct UnitRow {
  UnitSummary unit;
  std::vector<std::int64_t> free_mib;  ///< after each run
  std::optional<std::size_t> placed;   ///< of the standard size, where its disks can ask for it
  std::string limit;
};

std::vector<UnitRow> capacity_unit_rows(const CapacityFindings& findings) {
  const std::vector<NodeId> nodes = whole_part(findings.cluster).nodes;
  std::vector<UnitRow> rows;
  for (const UnitSummary& unit : unit_summaries(findings.cluster, findings.state, nodes))
    rows.push_back({unit, {}, std::nullopt, ""});
  for (const CapacityAnswer& answer : findings.answers) {
    const auto after = unit_summaries(answer.run.filled.cluster, answer.run.filled.state, nodes);
    for (std::size_t u = 0; u < rows.size(); ++u) rows[u].free_mib.push_back(after[u].free_mib);
  }
  for (UnitRow& row : rows) {
    const auto found = std::ranges::find(findings.units, row.unit.unit, &UnitCapacity::unit);
    if (found == findings.units.end()) continue;
    row.placed = found->placed;
    row.limit = found->limit;
  }
  return rows;
}

DataTable units_table(const CapacityFindings& findings) {
  DataTable table{"units", {"unit", "nodes", "total_bytes", "free_bytes"}, {}};
  for (const CapacityAnswer& answer : findings.answers)
    table.columns.push_back(fmt::format("{}_free_bytes", word_of(answer.kind)));
  table.columns.insert(table.columns.end(), {"standard_instances", "ended_by"});
  for (const UnitRow& row : capacity_unit_rows(findings)) {
    ValueList cells{to_string(findings.cluster[row.unit.unit]), row.unit.nodes,
                    row.unit.total_mib * kBytesPerMib, row.unit.free_mib * kBytesPerMib};
    for (const std::int64_t free : row.free_mib) cells.emplace_back(free * kBytesPerMib);
    cells.emplace_back();
    if (row.placed) cells.back() = Value(*row.placed);
    cells.emplace_back(row.limit);
    table.rows.push_back(std::move(cells));
  }
  return table;
}

}  // namespace

std::string unit_capacity_table(const CapacityFindings& findings) {
  const std::vector<UnitRow> rows = capacity_unit_rows(findings);
  if (rows.empty()) return "";
  using Align = TextTable::Align;
  TextTable table{{{"Unit", Align::Left},
                   {"Nodes", Align::Right},
                   {"Total", Align::Right},
                   {"Free", Align::Right},
                   {"Free_Tiered", Align::Right},
                   {"Free_Standard", Align::Right},
                   {"Instances", Align::Right},
                   {"Limited_By", Align::Left}},
                  {}};
  for (const UnitRow& row : rows) {
    std::vector<std::string> cells{
        to_string(findings.cluster[row.unit.unit]), std::to_string(row.unit.nodes),
        std::to_string(row.unit.total_mib), std::to_string(row.unit.free_mib)};
    for (const std::int64_t free : row.free_mib) cells.push_back(std::to_string(free));
    cells.push_back(row.placed ? std::to_string(*row.placed) : "-");
    cells.push_back(row.limit.empty() ? "-" : row.limit);
    table.rows.push_back(std::move(cells));
  }
  return "Storage units, and how many instances of the standard size fit in each:\n" +
         fitted_table(table, "  ");
}

std::string capacity_headline(const CapacityFindings& findings) {
  std::string text;
  for (const CapacityAnswer& answer : findings.answers) {
    const std::size_t placed = answer.run.filled.placed();
    text += fmt::format("{}{} {} fit{}", text.empty() ? "" : "; ", counted(placed, "instance"),
                        answer.kind == RunKind::Tiered ? "of decreasing size" : "of the fixed size",
                        placed == 1 ? "s" : "");
    if (answer.kind == RunKind::Standard && !answer.limit.empty())
      text += ", limited by " + answer.limit;
  }
  return text.empty() ? "No run was requested" : text;
}

Document capacity_document(const CapacityFindings& findings, Value shaping) {
  Document document;
  document.tool = "hspace";
  document.options = std::move(shaping);
  document.fingerprint = fingerprint(findings.cluster, findings.state);
  document.summary = capacity_summary(findings);
  document.findings = findings_of(findings);
  for (const CapacityAnswer& answer : findings.answers) {
    document.tables.push_back(sizes_table(answer));
    document.tables.push_back(placed_table(answer));
  }
  if (findings.thorough) document.tables.push_back(smaller_sizes_table(*findings.thorough));
  if (!findings.why.empty()) document.tables.push_back(why_table(findings));
  if (findings.cluster.has_storage) document.tables.push_back(units_table(findings));
  return document;
}

}  // namespace ballast::ganeti::cli
