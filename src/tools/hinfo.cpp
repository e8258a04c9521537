// SPDX-License-Identifier: BSD-2-Clause
// hinfo: what there is, group by group, and how well it is balanced.
#include <fmt/format.h>

#include <optional>
#include <string>
#include <vector>

#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/cli/hcheck.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/loading/unlimited_units.hpp"
#include "ganeti/score/metrics.hpp"
#include "tools/ganeti_tools.hpp"

namespace ballast::tools::hinfo {
namespace {

using namespace ganeti;
using ganeti::cli::Frame;
using ganeti::cli::Output;
using ganeti::cli::Settings;

const Frame& frame() {
  static const Frame kFrame{
      {"hinfo",
       "hinfo -t FILE [OPTION...]",
       "Shows the nodes and instances of a cluster, and how well it is balanced.",
       {}},
      ""};
  return kFrame;
}

/// The heading goes to standard output, the names to standard error, as in the reference.
void say_split_instances(const Snapshot& snapshot, bool is_verbose, Output& output) {
  const std::vector<InstanceId> split =
      ganeti::cli::split_instances(snapshot.cluster, snapshot.state);
  if (split.empty()) {
    if (is_verbose) output.say("No split instances found\n");
    return;
  }
  output.say("Found instances belonging to multiple node groups:\n");
  for (const InstanceId i : split) output.note(fmt::format("  {}\n", snapshot.cluster[i].name));
}

std::string group_table(const Snapshot& snapshot, const std::vector<Part>& parts) {
  using Align = TextTable::Align;
  TextTable table{{{"Group", Align::Left},
                   {"Nodes", Align::Right},
                   {"Instances", Align::Right},
                   {"Bad_Nodes", Align::Right},
                   {"Bad_Instances", Align::Right},
                   {"N+1", Align::Left},
                   {"Score", Align::Right}},
                  {}};
  for (const Part& part : parts) {
    const ganeti::cli::BadNodes bad =
        ganeti::cli::bad_nodes(snapshot.cluster, snapshot.state, part.nodes);
    table.rows.push_back({snapshot.cluster[part.group].name, std::to_string(part.nodes.size()),
                          std::to_string(part.instances.size()), std::to_string(bad.nodes.size()),
                          std::to_string(bad.instance_count), bad.nodes.empty() ? "True" : "False",
                          fixed(full_score(snapshot.cluster, snapshot.state, part.nodes), 8)});
  }
  return "Node group information:\n" + table.render("  ");
}

struct NodeUnit {
  std::string node;
  std::string unit;
  std::int64_t total_mib = 0;
  std::int64_t free_mib = 0;
  std::optional<double> used_percent;  ///< none if the unit has no size
};

/// A unit that stands for storage without a reported size is left out, because its size is made up.
std::vector<NodeUnit> node_units(const Snapshot& snapshot) {
  const Cluster& cluster = snapshot.cluster;
  std::vector<NodeUnit> all;
  if (!cluster.has_storage) return all;
  for (const NodeId id : whole_part(cluster).nodes) {
    for (const StorageUnit& unit : cluster[id].units) {
      if (cluster[unit.key].key == kUnlimitedKey) continue;
      const Capacity& space = snapshot.state[id].capacity(unit.capacity);
      NodeUnit& row = all.emplace_back(cluster[id].name, to_string(cluster[unit.key]),
                                       space.total_mib, space.free_mib);
      if (space.total_mib > 0)
        row.used_percent =
            100 * as_double(space.total_mib - space.free_mib) / as_double(space.total_mib);
    }
  }
  return all;
}

std::string node_unit_text(const std::vector<NodeUnit>& units) {
  if (units.empty()) return "";
  using Align = TextTable::Align;
  TextTable table{{{"Node", Align::Left},
                   {"Unit", Align::Left},
                   {"Size", Align::Right},
                   {"Free", Align::Right},
                   {"Used", Align::Right}},
                  {}};
  for (const NodeUnit& one : units) {
    table.rows.push_back({one.node, one.unit, size_text(one.total_mib * kBytesPerMib),
                          size_text(one.free_mib * kBytesPerMib),
                          one.used_percent ? fixed(*one.used_percent, 1) + " %" : "-"});
  }
  return "Storage units:\n" + fitted_table(table, "  ");
}

report::DataTable node_unit_rows(const std::vector<NodeUnit>& units) {
  report::DataTable table{
      "node_units", {"node", "unit", "total_bytes", "free_bytes", "used_percent"}, {}};
  for (const NodeUnit& one : units) {
    table.rows.push_back({one.node, one.unit, bytes_of(one.total_mib), bytes_of(one.free_mib),
                          one.used_percent ? Value(*one.used_percent) : Value()});
  }
  return table;
}

bool is_n1_happy(const Snapshot& snapshot, const std::vector<Part>& parts) {
  for (const Part& part : parts) {
    if (!ganeti::cli::bad_nodes(snapshot.cluster, snapshot.state, part.nodes).nodes.empty())
      return false;
  }
  return true;
}

void say_lists(const Snapshot& snapshot, const Part& whole, const Settings& settings,
               Output& output) {
  if (settings.output.print_instances) {
    const auto table = ganeti::cli::instance_table(snapshot.cluster, snapshot.state, whole);
    output.listing("\nInstances instance map:\n" + table.value_or(""));
  }
  if (settings.output.node_fields) {
    output.listing(ganeti::cli::node_listing(snapshot.cluster, snapshot.state, whole.nodes,
                                             *settings.output.node_fields, "Cluster status:"));
  }
}

}  // namespace

int run(const ballast::cli::Invocation& invocation, ballast::cli::Streams& streams) {
  auto run = ganeti::cli::start_tool<Settings>(frame(), nullptr, invocation, streams);
  if (!run) return run.error();
  const Settings& settings = run->settings;
  Output& output = run->output;
  auto read = ganeti::cli::load_snapshot(settings, output);
  if (!read) return read.error();
  Snapshot& snapshot = *read;
  const int verbosity = settings.output.verbosity;
  const Cluster& cluster = snapshot.cluster;
  output.say(ganeti::cli::cluster_tags_line(cluster));
  if (verbosity > 2) output.say(ganeti::cli::cluster_policy_line(cluster));
  if (const auto limited = ganeti::cli::apply_limits(snapshot, settings.limits, output); !limited)
    return limited.error();

  if (verbosity > 1 && cluster.instances.empty()) output.say("Cluster is empty.\n");
  output.say(fmt::format("Loaded {}, {}, {}\n", counted(cluster.nodes.size(), "node"),
                         counted(cluster.instances.size(), "instance"),
                         counted(cluster.groups.size(), "node group")));
  if (verbosity > 2 && !cluster.common_suffix.empty()) {
    output.say(
        fmt::format("Note: Stripping common suffix of '{}' from names\n", cluster.common_suffix));
  }
  say_split_instances(snapshot, verbosity > 1, output);

  const std::vector<Part> parts = parts_of(cluster, snapshot.state);
  if (verbosity > 1) output.say(group_table(snapshot, parts));
  output.say(is_n1_happy(snapshot, parts) ? "Cluster is N+1 happy\n" : "Cluster is N+1 unhappy\n");

  const Part whole = whole_part(cluster);
  say_lists(snapshot, whole, settings, output);
  const ScoreDetail score = score_detail(cluster, snapshot.state, whole.nodes);
  output.say("Cluster coefficients:\n" + score_table(cluster, score));
  output.say(fmt::format("Cluster score: {}\n", fixed(score.total, 8)));
  const std::vector<NodeUnit> units = node_units(snapshot);
  output.say(node_unit_text(units));
  if (output.is_text() && !settings.output.metrics_file) return ballast::cli::kDone;

  report::Document document = ganeti::cli::info_document(snapshot, parts, settings);
  document.tables.insert(document.tables.begin(), node_unit_rows(units));
  const auto delivered = ganeti::cli::deliver_document(
      document, [&] { return ganeti::cli::info_page(snapshot); }, settings.output, output);
  if (!delivered) return delivered.error();
  // The brief format prints no table of a document.
  if (settings.output.format == Format::Brief) output.document(node_unit_text(units));
  return ballast::cli::kDone;
}

}  // namespace ballast::tools::hinfo
