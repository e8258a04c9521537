// SPDX-License-Identifier: BSD-2-Clause
// What the monitoring daemons of the nodes have measured.
#include "ganeti/backend/mond.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/objects.hpp"
#include "ganeti/model/lookup.hpp"

namespace ballast::ganeti {
namespace {

using json::Dictionary;
using json::Kind;
using json::Value;

struct Report {
  std::string name;
  Value data;
};

Result<std::string> to_version(Value value) {
  if (value.is(Kind::String)) return value.text();
  return fail("Invalid JSON value " + json::pretty(value) + " for type DCVersion");
}

Result<std::string> to_category(Value value) {
  if (!value.is(Kind::String))
    return fail("Invalid JSON value " + json::pretty(value) + " for type DCCategory");
  constexpr std::array<std::string_view, 4> kKnown{"instance", "storage", "daemon", "hypervisor"};
  std::string name = value.text();
  if (!contains(kKnown, name))
    return fail("Invalid category name " + name + " for type DCCategory");
  return name;
}

Result<std::int64_t> to_kind(Value value) {
  const Result<double> kind = json::to_double(value);
  if (kind != 0.0 && kind != 1.0)
    return fail("Invalid JSON value " + json::pretty(value) + " for type DCKind");
  return json::to_int(value);
}

Result<std::int64_t> to_integer(Value value) {
  auto number = json::to_int(value);
  if (!number) return fail("Unable to read Integer");
  return number;
}

Result<Report> to_report(Value value) {
  if (auto object = json::to_object(value); !object) return fail(std::move(object.error()));
  Report report;
  std::string text;
  std::int64_t number = 0;
  auto error = Dictionary(value)
                   .read(report.name, "name", json::to_string)
                   .read(text, "version", to_version)
                   .read(number, "format_version", json::to_int)
                   .read(number, "timestamp", to_integer)
                   .read_optional(text, "category", to_category)
                   .read(number, "kind", to_kind)
                   .read(report.data, "data", to_itself)
                   .finish();
  if (error) return fail(std::move(*error));
  return report;
}

std::optional<Measurement> cpu_average(Value data) {
  Measurement result;
  std::int64_t count = 0;
  std::vector<double> each;
  const auto error = Dictionary(data)
                         .read(count, "cpu_number", json::to_int)
                         .read(each, "cpus", json::list_of(json::to_double))
                         .read(result.cpu_total, "cpu_total", json::to_double)
                         .finish();
  return error ? std::nullopt : std::optional(std::move(result));
}

std::optional<Measurement> xen_average(Value data) {
  Measurement result;
  Value key = data.first();
  for (std::uint32_t left = data.size(); left > 0; --left) {
    const auto load = json::to_double(key.after());
    if (!load) return std::nullopt;
    result.cpu_by_instance[key.text()] = *load;
    key = key.after().after();
  }
  return result;
}

std::optional<Measurement> to_measurement(Value data, Collector collector) {
  if (!data.is(Kind::Object)) return std::nullopt;
  return collector == Collector::CpuAverage ? cpu_average(data) : xen_average(data);
}

bool must_report(const Node& node) { return !node.is_offline || node.is_drained; }

}  // namespace

std::string_view name_of(Collector collector) {
  return collector == Collector::CpuAverage ? "cpu-avg-load" : "xen-cpu-avg-load";
}

Result<Measurements> read_monitoring_file(std::string_view text, Collector collector) {
  constexpr std::string_view kPrefix = "Parsing MonD's answer: ";
  const auto document = json::Document::parse(text);
  if (!document) {
    return fail(std::string(kPrefix) + json::with_position(document.error()));
  }
  const auto entries = json::list_of(json::to_object)((*document)->root());
  if (!entries) return fail(std::string(kPrefix) + entries.error().message);
  Measurements measurements;
  for (const Value entry : *entries) {
    std::string node;
    std::vector<Report> reports;
    auto error = read_into(node, Owned{entry, "Parsing node's name", {}}, "node", json::to_string);
    if (!error) {
      error = read_into(reports, Owned{entry, "Parsing node's reports", {}}, "reports",
                        json::list_of(to_report));
    }
    if (error) return fail(std::move(*error));
    const auto report = std::find_if(reports.begin(), reports.end(), [&](const Report& one) {
      return one.name == name_of(collector);
    });
    measurements.erase(node);  // of two entries for one node the last counts
    if (report == reports.end()) continue;
    if (auto usable = to_measurement(report->data, collector))
      measurements[node] = std::move(*usable);
  }
  return measurements;
}

std::optional<Measurement> read_monitoring_answer(std::string_view body, Collector collector) {
  const auto document = json::Document::parse(body);
  if (!document) return std::nullopt;
  const auto report = to_report((*document)->root());
  return report ? to_measurement(report->data, collector) : std::nullopt;
}

Measurements fetch_measurements(const Cluster& cluster, Collector collector,
                                const HttpOptions& options) {
  Measurements measurements;
  for (const Node& node : cluster.nodes) {
    // A text snapshot marks a drained node as offline, so only a node without memory is skipped.
    if (!must_report(node) && !(node.total_mem > 0)) continue;
    const std::string url =
        url_part(node.name) + ":1815/1/report/default/" + std::string(name_of(collector));
    auto body = http_get(url, options);
    auto usable = body ? read_monitoring_answer(*body, collector) : std::nullopt;
    if (usable) measurements[node.name] = std::move(*usable);
  }
  return measurements;
}

namespace {

/// A node's load, shared out by virtual CPUs among all whose primary it is.
void apply_cpu_average(Snapshot& snapshot, const Measurements& measurements) {
  Cluster& cluster = snapshot.cluster;
  std::vector<std::optional<double>> per_cpu(cluster.nodes.size());
  for (const NodeId id : node_ids(cluster)) {
    const auto measured = measurements.find(cluster[id].name);
    if (measured == measurements.end()) continue;
    NodeState& state = snapshot.state[id];
    state.load.cpu = measured->second.cpu_total;
    per_cpu[id.index()] = state.load.cpu / static_cast<double>(state.used_cpu);
  }
  for (std::size_t i = 0; i < cluster.instances.size(); ++i) {
    Instance& instance = cluster.instances[i];
    if (const auto share = per_cpu[snapshot.state.placements[i].primary.index()])
      instance.load.cpu = *share * static_cast<double>(instance.vcpus);
  }
}

/// An instance that several nodes name: the first node counts.
std::map<std::string, double> merged(const Cluster& cluster, const Measurements& measurements) {
  std::map<std::string, double> all;
  for (const Node& node : cluster.nodes) {
    const auto measured = measurements.find(node.name);
    if (measured == measurements.end()) continue;
    for (const auto& [name, load] : measured->second.cpu_by_instance) all.emplace(name, load);
  }
  return all;
}

Status apply_xen_average(Snapshot& snapshot, const Measurements& measurements) {
  Cluster& cluster = snapshot.cluster;
  const std::map<std::string, double> all = merged(cluster, measurements);
  std::vector<std::string> missing;
  for (const InstanceId id : instance_ids(cluster)) {
    Instance& instance = cluster.instances[id.index()];
    if (const auto load = all.find(instance.name); load != all.end()) {
      instance.load.cpu = load->second;
    } else if (!instance.is_running() || instance.is_forthcoming) {
      instance.load.cpu = 0;
    } else if (must_report(cluster[snapshot.state[id].primary])) {
      missing.push_back(instance.name);
    }
  }
  if (!missing.empty()) {
    return fail(fmt::format("the {} reports have no load for {}", name_of(Collector::XenCpuAverage),
                            listed(missing)));
  }
  for (NodeState& state : snapshot.state.nodes) {
    state.load.cpu = 0;
    for (const InstanceId id : state.primaries) state.load.cpu += cluster[id].load.cpu;
  }
  return {};
}

}  // namespace

Status apply_measurements(Snapshot& snapshot, const Measurements& measurements,
                          Collector collector) {
  std::vector<std::string> missing;
  for (const Node& node : snapshot.cluster.nodes) {
    if (must_report(node) && !measurements.contains(node.name)) missing.push_back(node.name);
  }
  if (!missing.empty()) {
    return fail(
        fmt::format("there is no usable {} report from {}", name_of(collector), listed(missing)));
  }
  if (collector == Collector::XenCpuAverage) return apply_xen_average(snapshot, measurements);
  apply_cpu_average(snapshot, measurements);
  return {};
}

}  // namespace ballast::ganeti
