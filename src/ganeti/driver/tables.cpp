// SPDX-License-Identifier: BSD-2-Clause
// The tables of nodes, instances and steps.
#include "ganeti/driver/tables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>

#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/loading/unlimited_units.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::cli {
namespace {

/// The metric of one unit after a plan, by its key.
double later_metric(const ScoreDetail& later, StorageKeyId unit) {
  for (const UnitDeviation& one : later.units) {
    if (one.unit == unit) return one.deviation;
  }
  return 0;
}

}  // namespace

Value name_of(const Cluster& cluster, NodeId node) {
  return node.is_none() ? Value() : Value(cluster[node].name);
}

report::DataTable node_rows(const Cluster& cluster, const State& state,
                            std::span<const NodeId> nodes) {
  report::DataTable table{
      "nodes",
      {"name", "group", "is_offline", "is_master", "memory_total_bytes", "memory_free_bytes",
       "memory_reserved_bytes", "disk_total_bytes", "disk_free_bytes", "cpus", "vcpus", "primaries",
       "secondaries", "is_n1_happy"},
      {}};
  for (const NodeId id : nodes) {
    const Node& node = cluster[id];
    const NodeState& figures = state[id];
    const std::int64_t free_mib = node.is_vm_capable ? unallocated_mem(node, figures) : 0;
    table.rows.push_back(
        {node.name, cluster[node.group].name, node.is_offline && node.is_vm_capable, node.is_master,
         bytes_of(node.total_mem), bytes_of(free_mib), bytes_of(figures.reserved_mem),
         bytes_of(node.total_disk), bytes_of(figures.free_disk), node.total_cpu, figures.used_cpu,
         figures.primaries.size(), figures.secondaries.size(), !figures.fails_n1});
  }
  return table;
}

report::DataTable instance_rows(const Cluster& cluster, const State& state,
                                std::span<const InstanceId> instances) {
  report::DataTable table{"instances",
                          {"name", "primary", "secondary", "disk_template", "status",
                           "memory_bytes", "disk_bytes", "vcpus"},
                          {}};
  for (const InstanceId id : instances) {
    const Instance& instance = cluster[id];
    table.rows.push_back({instance.name, name_of(cluster, state[id].primary),
                          name_of(cluster, state[id].secondary), text_of(instance.disk_template),
                          text_of(instance.status), bytes_of(instance.memory_mib),
                          bytes_of(instance.disk_mib), instance.vcpus});
  }
  return table;
}

report::DataTable unit_rows(const Cluster& cluster, const State& state, std::span<const Part> parts,
                            const State* after) {
  report::DataTable table{"units",
                          {"group", "unit", "nodes", "total_bytes", "free_bytes",
                           "smallest_free_bytes", "largest_free_bytes", "metric"},
                          {}};
  if (after != nullptr) table.columns.emplace_back("metric_after");
  for (const Part& part : parts) {
    const ScoreDetail later =
        after != nullptr ? score_detail(cluster, *after, part.nodes) : ScoreDetail{};
    for (const UnitSummary& unit : unit_summaries(cluster, state, part.nodes)) {
      table.rows.push_back({cluster[part.group].name, to_string(cluster[unit.unit]), unit.nodes,
                            bytes_of(unit.total_mib), bytes_of(unit.free_mib),
                            bytes_of(unit.smallest_free_mib), bytes_of(unit.largest_free_mib),
                            unit.deviation});
      if (after != nullptr) table.rows.back().emplace_back(later_metric(later, unit.unit));
    }
  }
  return table;
}

report::DataTable metric_rows(const Cluster& cluster, const ScoreDetail& score) {
  report::DataTable table{"metrics", {"name", "weight", "value"}, {}};
  if (!score.has_values) return table;
  for (const MetricId i : kMetricIds)
    table.rows.push_back({metric_name(cluster, i), kMetrics[i].weight, score.values[i]});
  return table;
}

namespace {

using Align = TextTable::Align;

std::string load_text(double value) { return pad_left(fixed(value, 3), 5); }

/// Division that rounds toward minus infinity: sizes in a snapshot may be negative.
std::int64_t floor_gib(std::int64_t mib) { return mib >> 10; }

}  // namespace

std::expected<std::string, NodeId> instance_table(const Cluster& cluster, const State& state,
                                                  const Part& part) {
  TextTable table;
  table.columns = {{"F", Align::Left},        {"Name", Align::Left},     {"Pri_node", Align::Left},
                   {"Sec_node", Align::Left}, {"Auto_bal", Align::Left}, {"vcpu", Align::Right},
                   {"mem", Align::Right},     {"dsk", Align::Right},     {"lCpu", Align::Right},
                   {"lMem", Align::Right},    {"lDsk", Align::Right},    {"lNet", Align::Right}};
  for (const InstanceId id : part.instances) {
    const Instance& instance = cluster[id];
    const Placement& placement = state[id];
    std::string secondary;
    if (!placement.secondary.is_none()) {
      if (!std::binary_search(part.nodes.begin(), part.nodes.end(), placement.secondary)) {
        return std::unexpected(placement.secondary);
      }
      secondary = cluster[placement.secondary].name;
    }
    table.rows.push_back(
        {instance.is_running() ? "R" : " ", instance.name, cluster[placement.primary].name,
         secondary, instance.auto_balance ? "Y" : "N", pad_left(std::to_string(instance.vcpus), 3),
         pad_left(std::to_string(instance.memory_mib), 5),
         pad_left(std::to_string(floor_gib(instance.disk_mib)), 5), load_text(instance.load.cpu),
         load_text(instance.load.mem), load_text(instance.load.disk),
         load_text(instance.load.net)});
  }
  return table.render();
}

namespace {

bool is_plain(char letter) {
  constexpr unsigned char kFirstBeyondAscii = 0x80;
  return (letter >= '0' && letter <= '9') || (letter >= 'a' && letter <= 'z') ||
         (letter >= 'A' && letter <= 'Z') || letter == '.' ||
         static_cast<unsigned char>(letter) >= kFirstBeyondAscii;
}

}  // namespace

std::string machine_line(std::string_view prefix, std::string_view key, std::string_view value) {
  const bool is_bare = std::all_of(value.begin(), value.end(), is_plain) && !has_hidden(value);
  return fmt::format("{}_{}={}\n", prefix, key, is_bare ? std::string(value) : shell_quoted(value));
}

namespace {

using Align = TextTable::Align;

/// One node, as a field sees it.
struct Row {
  const Cluster& cluster;
  NodeId id;
  const Node& node;
  const NodeState& state;
};

double listed_disk_fraction(const Row& row) {
  if (row.state.capacities.empty() || row.node.has_exclusive_storage)
    return row.state.disk_fraction;
  const auto [total, free] = listed_disk_space(row.node, row.state);
  return free_fraction(static_cast<double>(free), total);
}

struct Field {
  std::string_view name;
  std::string_view header;
  Align align;
  std::string (*text)(const Row&);
};

std::string whole(std::int64_t value, std::size_t width) {
  return pad_left(std::to_string(value), width);
}
std::string decimal(double value, int decimals, std::size_t width) {
  return pad_left(fixed(value, decimals), width);
}

std::string id_list(const std::vector<InstanceId>& ids) {
  std::string text;
  for (const InstanceId id : ids) text += (text.empty() ? "" : ",") + std::to_string(id.value());
  return "[" + text + "]";
}

std::string peer_list(const Row& row) {
  std::string text;
  for (const auto& [node, memory] : row.state.peers) {
    text += fmt::format("{}({},{})", text.empty() ? "" : ",",
                        node.value() + row.cluster.first_node_index, memory);
  }
  return "[" + text + "]";
}

std::string tag_counts(const Row& row) {
  std::string text;
  for (const auto& [tag, count] : row.state.primary_tags) {
    text +=
        fmt::format("{}{}={}", text.empty() ? "" : ",", row.cluster.symbols[tag.index()], count);
  }
  return text;
}

std::string status_text(const Row& row) {
  if (row.node.is_offline) return "-";
  return row.state.fails_n1 ? "*" : " ";
}

const auto kFields = std::to_array<Field>({
    {"idx", "Index", Align::Right,
     [](const Row& r) { return whole(r.id.value() + r.cluster.first_node_index, 4); }},
    {"name", "Name", Align::Left, [](const Row& r) { return r.node.alias; }},
    {"fqdn", "Name", Align::Left, [](const Row& r) { return r.node.name; }},
    {"status", "F", Align::Left, status_text},
    {"tmem", "t_mem", Align::Right, [](const Row& r) { return decimal(r.node.total_mem, 0, 5); }},
    {"nmem", "n_mem", Align::Right, [](const Row& r) { return whole(r.node.node_mem, 5); }},
    {"imem", "i_mem", Align::Right, [](const Row& r) { return whole(r.state.inst_mem, 5); }},
    {"xmem", "x_mem", Align::Right, [](const Row& r) { return whole(r.state.lost_mem, 5); }},
    {"fmem", "f_mem", Align::Right, [](const Row& r) { return whole(r.node.free_mem, 5); }},
    {"umem", "u_mem", Align::Right,
     [](const Row& r) { return whole(unallocated_mem(r.node, r.state), 5); }},
    {"amem", "a_mem", Align::Right,
     [](const Row& r) { return whole(available_mem(r.node, r.state), 5); }},
    {"rmem", "r_mem", Align::Right, [](const Row& r) { return whole(r.state.reserved_mem, 5); }},
    {"tdsk", "t_dsk", Align::Right,
     [](const Row& r) { return decimal(listed_disk_space(r.node, r.state).first / 1024, 0, 5); }},
    {"fdsk", "f_dsk", Align::Right,
     [](const Row& r) { return whole(listed_disk_space(r.node, r.state).second >> 10, 5); }},
    {"tcpu", "pcpu", Align::Right, [](const Row& r) { return decimal(r.node.total_cpu, 0, 4); }},
    {"ucpu", "vcpu", Align::Right, [](const Row& r) { return whole(r.state.used_cpu, 4); }},
    {"pcnt", "pcnt", Align::Right,
     [](const Row& r) { return pad_left(std::to_string(r.state.primaries.size()), 3); }},
    {"scnt", "scnt", Align::Right,
     [](const Row& r) { return pad_left(std::to_string(r.state.secondaries.size()), 3); }},
    {"plist", "primaries", Align::Right, [](const Row& r) { return id_list(r.state.primaries); }},
    {"slist", "secondaries", Align::Right,
     [](const Row& r) { return id_list(r.state.secondaries); }},
    {"pfmem", "p_fmem", Align::Right,
     [](const Row& r) { return decimal(r.state.mem_fraction, 4, 6); }},
    {"pfdsk", "p_fdsk", Align::Right,
     [](const Row& r) { return decimal(listed_disk_fraction(r), 4, 6); }},
    {"rcpu", "r_cpu", Align::Right, [](const Row& r) { return decimal(r.state.cpu_ratio, 2, 5); }},
    {"cload", "lCpu", Align::Right, [](const Row& r) { return decimal(r.state.load.cpu, 3, 5); }},
    {"mload", "lMem", Align::Right, [](const Row& r) { return decimal(r.state.load.mem, 3, 5); }},
    {"dload", "lDsk", Align::Right, [](const Row& r) { return decimal(r.state.load.disk, 3, 5); }},
    {"nload", "lNet", Align::Right, [](const Row& r) { return decimal(r.state.load.net, 3, 5); }},
    {"ptags", "PrimaryTags", Align::Left, tag_counts},
    {"peermap", "PeerMap", Align::Left, peer_list},
    {"spindle_count", "NodeSpindles", Align::Right,
     [](const Row& r) { return std::to_string(r.node.total_spindles); }},
    {"hi_spindles", "MaxSpindles", Align::Right,
     [](const Row& r) { return shown(r.node.high_spindles); }},
    {"inst_spindles", "InstSpindles", Align::Right,
     [](const Row& r) { return shown(r.state.inst_spindles); }},
});

constexpr std::string_view kUnknown = "<unknown field>";

struct Column {
  TextTable::Column head;
  std::function<std::string(const Row&)> text;
};

const StorageUnit* unit_of(const Row& row, const StorageKey& key) {
  for (const StorageUnit& unit : row.node.units) {
    if (row.cluster[unit.key] == key) return &unit;
  }
  return nullptr;
}

const Capacity* capacity_of(const Row& row, const StorageKey& key) {
  const StorageUnit* unit = unit_of(row, key);
  if (unit == nullptr || unit->capacity < 0) return nullptr;
  return &row.state.capacity(unit->capacity);
}

Column free_column(const StorageKey& key) {
  return {{"s:" + to_string(key), Align::Right}, [key](const Row& row) {
            const Capacity* capacity = capacity_of(row, key);
            return capacity == nullptr ? std::string("-") : whole(capacity->free_mib >> 10, 5);
          }};
}

Column fraction_column(const StorageKey& key) {
  return {{"ps:" + to_string(key), Align::Right}, [key](const Row& row) {
            const Capacity* capacity = capacity_of(row, key);
            if (capacity == nullptr) return std::string("-");
            const auto free = static_cast<double>(capacity->free_mib);
            return decimal(free_fraction(free, static_cast<double>(capacity->total_mib)), 4, 6);
          }};
}

StorageKey key_of(std::string_view text) {
  const auto slash = text.find('/');
  return {canonical_storage_type(text.substr(0, slash)),
          slash == std::string_view::npos ? std::string() : std::string(text.substr(slash + 1))};
}

/// The columns of a storage field; none: no such field, or no storage.
std::vector<Column> storage_columns(const Cluster& cluster, std::string_view name) {
  std::vector<Column> columns;
  if (!cluster.has_storage) return columns;
  if (name == "storage") {
    columns.push_back({{"Units", Align::Right},
                       [](const Row& row) { return std::to_string(row.node.units.size()); }});
  } else if (name == "storage_units") {
    for (const StorageKey& key : cluster.storage_keys) columns.push_back(free_column(key));
  } else if (name.starts_with("s:")) {
    columns.push_back(free_column(key_of(name.substr(2))));
  } else if (name.starts_with("ps:")) {
    columns.push_back(fraction_column(key_of(name.substr(3))));
  }
  return columns;
}

std::vector<Column> columns_of(const Cluster& cluster, const std::string& name) {
  for (const Field& field : kFields) {
    if (field.name == name) return {{{std::string(field.header), field.align}, field.text}};
  }
  std::vector<Column> columns = storage_columns(cluster, name);
  if (columns.empty() && !(cluster.has_storage && name == "storage_units")) {
    columns.push_back(
        {{std::string(kUnknown), Align::Left}, [](const Row&) { return std::string(kUnknown); }});
  }
  return columns;
}

}  // namespace

std::vector<std::string> default_node_fields() {
  return {"status", "name", "tmem",  "nmem",  "imem",  "xmem", "fmem", "umem",
          "rmem",   "tdsk", "fdsk",  "tcpu",  "ucpu",  "pcnt", "scnt", "pfmem",
          "pfdsk",  "rcpu", "cload", "mload", "dload", "nload"};
}

std::vector<std::string> node_fields_of(std::optional<std::string_view> value) {
  if (!value || value->empty()) return default_node_fields();
  std::vector<std::string> fields;
  if (value->starts_with('+')) {
    fields = default_node_fields();
    value->remove_prefix(1);
  }
  for (const std::string_view name : split(*value, ',')) fields.emplace_back(name);
  return fields;
}

std::string node_table(const Cluster& cluster, const State& state, std::span<const NodeId> nodes,
                       const std::vector<std::string>& fields, bool with_header) {
  std::vector<Column> columns;
  TextTable table;
  for (const std::string& name : fields) {
    for (Column& column : columns_of(cluster, name)) {
      table.columns.push_back(column.head);
      columns.push_back(std::move(column));
    }
  }
  for (const NodeId id : nodes) {
    const Row row{cluster, id, cluster[id], state[id]};
    std::vector<std::string>& cells = table.rows.emplace_back();
    for (const Column& column : columns) cells.push_back(column.text(row));
  }
  std::string text = table.render();
  if (!with_header) text.erase(0, text.find('\n') + 1);
  return text;
}

std::string node_listing(const Cluster& cluster, const State& state, std::span<const NodeId> nodes,
                         const std::vector<std::string>& fields, std::string_view heading) {
  return fmt::format("\n{}\n{}\n", heading, node_table(cluster, state, nodes, fields));
}

namespace {

using Align = TextTable::Align;

void add_unit(UnitSummary& summary, const Capacity& capacity) {
  summary.smallest_free_mib = summary.nodes == 0
                                  ? capacity.free_mib
                                  : std::min(summary.smallest_free_mib, capacity.free_mib);
  summary.largest_free_mib = std::max(summary.largest_free_mib, capacity.free_mib);
  // One pool seen from many nodes is there once.
  if (capacity.is_shared && summary.nodes != 0) {
    summary.total_mib = std::max(summary.total_mib, capacity.total_mib);
    summary.free_mib = std::max(summary.free_mib, capacity.free_mib);
  } else {
    summary.total_mib += capacity.total_mib;
    summary.free_mib += capacity.free_mib;
  }
  ++summary.nodes;
}

double deviation_of(const ScoreDetail& score, StorageKeyId unit) {
  const auto found = std::ranges::find(score.units, unit, &UnitDeviation::unit);
  return found == score.units.end() ? 0 : found->deviation;
}

}  // namespace

std::vector<UnitSummary> unit_summaries(const Cluster& cluster, const State& state,
                                        std::span<const NodeId> nodes) {
  std::vector<UnitSummary> all(cluster.has_storage ? cluster.storage_keys.size() : 0);
  for (std::size_t k = 0; k < all.size(); ++k) all[k].unit = StorageKeyId(k);
  if (all.empty()) return all;
  for (const NodeId node : nodes) {
    if (cluster[node].is_offline) continue;
    for (const StorageUnit& unit : cluster[node].units) {
      add_unit(all[unit.key.index()], state[node].capacity(unit.capacity));
    }
  }
  // The size of an unlimited unit is made up.
  std::erase_if(all, [&](const UnitSummary& summary) {
    return summary.nodes == 0 || cluster[summary.unit].key == kUnlimitedKey;
  });
  const ScoreDetail score = score_detail(cluster, state, nodes);
  for (UnitSummary& summary : all) summary.deviation = deviation_of(score, summary.unit);
  return all;
}

std::string unit_table(const Cluster& cluster, const State& state, std::span<const NodeId> nodes,
                       const State* after) {
  const std::vector<UnitSummary> units = unit_summaries(cluster, state, nodes);
  if (units.empty()) return "";
  TextTable table{{{"Unit", Align::Left},
                   {"Nodes", Align::Right},
                   {"Total", Align::Right},
                   {"Free", Align::Right},
                   {"Min_Free", Align::Right},
                   {"Max_Free", Align::Right},
                   {"Metric", Align::Right}},
                  {}};
  if (after != nullptr) table.columns.push_back({"After", Align::Right});
  const ScoreDetail later = after != nullptr ? score_detail(cluster, *after, nodes) : ScoreDetail{};
  for (const UnitSummary& unit : units) {
    table.rows.push_back({to_string(cluster[unit.unit]), std::to_string(unit.nodes),
                          std::to_string(unit.total_mib), std::to_string(unit.free_mib),
                          std::to_string(unit.smallest_free_mib),
                          std::to_string(unit.largest_free_mib), fixed(unit.deviation, 8)});
    if (after != nullptr) table.rows.back().push_back(fixed(deviation_of(later, unit.unit), 8));
  }
  return "Storage units:\n" + fitted_table(table, "  ");
}

StepLines::StepLines(const Cluster& cluster, const Part& part) : cluster_(cluster) {
  for (const InstanceId id : part.instances)
    instance_width_ = std::max(instance_width_, utf8_length(cluster[id].alias));
  for (const NodeId id : part.nodes)
    node_width_ = std::max(node_width_, utf8_length(cluster[id].alias));
}

std::string StepLines::line(const BalanceStep& step, std::size_t number) const {
  const std::size_t place_width = 2 * node_width_ + 1;
  return fmt::format("  {}. {} {} => {} {} a={}", pad_left(std::to_string(number), 3),
                     pad_right(cluster_[step.instance].alias, instance_width_),
                     pad_right(place_aliases(cluster_, step.before), place_width),
                     pad_right(place_aliases(cluster_, step.after), place_width),
                     pad_left(fixed(step.score, 8), 12),
                     moves_text(cluster_, step.move, step.after));
}

std::vector<std::string> command_lines(const Cluster& cluster,
                                       const std::vector<BalanceStep>& steps,
                                       const std::vector<std::vector<std::size_t>>& job_sets) {
  return job_set_lines(steps, job_sets, [&](const BalanceStep& step) {
    return commands_of(cluster, step.instance, step.move, step.after);
  });
}

std::vector<std::string> job_set_lines(const std::vector<BalanceStep>& steps,
                                       const std::vector<std::vector<std::size_t>>& job_sets,
                                       const StepCommands& commands) {
  std::vector<std::string> lines;
  for (std::size_t set = 0; set < job_sets.size(); ++set) {
    lines.emplace_back();
    lines.push_back(fmt::format("echo jobset {}, {} jobs", set + 1, job_sets[set].size()));
    for (std::size_t job = 0; job < job_sets[set].size(); ++job) {
      const BalanceStep& step = steps[job_sets[set][job]];
      lines.push_back(fmt::format("  echo job {}/{}", set + 1, job + 1));
      for (const std::string& command : commands(step))
        lines.push_back("  gnt-instance " + command);
    }
  }
  return lines;
}

std::string commands_for_people(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += "  " + line + "\n";
  return text;
}

}  // namespace ballast::ganeti::cli
