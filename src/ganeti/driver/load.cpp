// SPDX-License-Identifier: BSD-2-Clause
// Loading and saving a snapshot.
#include "ganeti/driver/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <unordered_set>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/input.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/backend/mond.hpp"
#include "ganeti/backend/rules_file.hpp"
#include "ganeti/backend/text.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/loading/unlimited_units.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti::cli {
namespace {

OrExit<std::vector<Utilisation>> load_utilisation_file(const std::string& path,
                                                       std::vector<std::string>& empty_files,
                                                       Output& output) {
  const auto content = read_input_raw(path);
  if (!content) return std::unexpected(output.fail_on_file(path, content.error()));
  auto utilisation = read_utilisation(*content, path);
  if (!utilisation) {
    const Error& error = utilisation.error();
    return std::unexpected(
        output.with_hint(output.fail_with("can't parse utilisation data: " + error.message),
                         fmt::format("{}:{}: expected an instance and 4 numbers (its CPU, memory, "
                                     "disk and network load), separated by spaces.",
                                     path, error.place.line)));
  }
  if (utilisation->empty()) empty_files.push_back(path);
  return std::move(*utilisation);
}

/// The figures of one instance in several files.
class LoadSum {
 public:
  void add(const Load& load, bool worst) {
    ++count_;
    if (!worst) {
      load_ += load;
      return;
    }
    load_.cpu = std::max(load_.cpu, load.cpu);
    load_.mem = std::max(load_.mem, load.mem);
    load_.disk = std::max(load_.disk, load.disk);
    load_.net = std::max(load_.net, load.net);
  }
  [[nodiscard]] Load result(bool worst) const {
    if (worst) return load_;
    const auto count = static_cast<double>(count_);
    return {load_.cpu / count, load_.mem / count, load_.disk / count, load_.net / count};
  }

 private:
  Load load_{0, 0, 0, 0};
  std::int64_t count_ = 0;
};

/// The mean of the files that name an instance, or the worst of them. One file counts as it is.
OrExit<std::vector<Utilisation>> load_utilisation(const LoadSettings& load,
                                                  std::vector<std::string>& empty_files,
                                                  Output& output) {
  const std::vector<std::string>& files = load.utilisation_files;
  if (files.size() == 1) return load_utilisation_file(files.front(), empty_files, output);
  std::vector<std::string> order;
  std::map<std::string, LoadSum> sums;
  const auto add = [&](const std::vector<Utilisation>& entries) {
    // Of several lines for one instance the last counts, as in a single file.
    std::map<std::string, Load> of_file;
    for (const Utilisation& entry : entries) of_file[entry.name] = entry.load;
    for (const auto& [name, one] : of_file) {
      const auto [place, is_new] = sums.try_emplace(name);
      if (is_new) order.push_back(name);
      place->second.add(one, load.worst_utilisation);
    }
  };
  for (const std::string& path : files) {
    auto entries = load_utilisation_file(path, empty_files, output);
    if (!entries) return entries;
    add(*entries);
  }
  std::vector<Utilisation> merged;
  merged.reserve(order.size());
  for (const std::string& name : order)
    merged.push_back({name, sums[name].result(load.worst_utilisation)});
  return merged;
}

PipelineOptions pipeline_options(const LoadSettings& load, std::vector<Utilisation> utilisation) {
  PipelineOptions options;
  options.utilisation = std::move(utilisation);
  options.ignore_dynamic = load.ignore_dynamic;
  options.exclusion_prefixes = load.exclusion_prefixes;
  options.selected_instances = load.selected_instances;
  options.excluded_instances = load.excluded_instances;
  options.static_kvm_memory = load.static_kvm_memory;
  options.default_storage = load.default_storage;
  options.ignore_storage = load.ignore_storage;
  options.recovers = load.recovers;
  return options;
}

bool speaks_by_name(const Settings& settings) {
  return settings.output.format != Format::Text || settings.output.report_file ||
         settings.output.plan_file || settings.output.writes_script() ||
         settings.load.speaks_by_name;
}

/// What the first name that cannot be resolved may have meant. `kind` is "node" or "instance".
template <class Named>
std::string name_hint(const std::vector<std::string>& given, const std::vector<Named>& all,
                      std::string_view kind) {
  const auto bad = std::ranges::find_if(
      given, [&](const std::string& name) { return !resolve_name(all, name); });
  if (bad == given.end()) return "";
  if (bad->find(',') != std::string::npos) return "-O takes one node. Repeat it for each node.";
  if (const std::string near = near_name(*bad, all); !near.empty())
    return fmt::format("There is no {} {}{}", kind, quoted(*bad), near);
  std::vector<std::string> names;
  names.reserve(all.size());
  for (const Named& one : all) names.push_back(one.name);
  return fmt::format(
      "{} does not name exactly one {}; patterns are not supported. The {}s are: {}.", quoted(*bad),
      kind, kind, names.empty() ? "none" : listed(names));
}

/// htools ignores such lines without a word, and the user believes that load was balanced.
void warn_of_unused_load(const Cluster& cluster, const PipelineOptions& options, Output& output) {
  if (options.ignore_dynamic || options.utilisation.empty()) return;
  std::unordered_set<std::string_view> known;
  for (const Instance& instance : cluster.instances) known.insert(instance.name);
  std::vector<std::string> unknown;
  for (const Utilisation& entry : options.utilisation) {
    if (!known.contains(entry.name)) unknown.push_back(entry.name);
  }
  if (unknown.empty()) return;
  const auto meant = resolve_name(cluster.instances, unknown.front());
  for (std::string& name : unknown) name = quoted(name);
  output.note(fmt::format(
      "Warning: -U: ignoring {} that {} no instance: {}.{}\n", counted(unknown.size(), "line"),
      of_count(unknown.size(), "matches", "match"), listed(unknown),
      meant ? fmt::format(" Use full names, such as {}.", cluster.instances[*meant].name) : ""));
}

void print_warnings(const Snapshot& snapshot, const std::vector<std::string>& inconsistent,
                    int verbosity, Output& output) {
  for (const std::string& warning : snapshot.warnings)
    output.note(fmt::format("Warning: {}\n", warning));
  // Exactly 0 is silent; below it the reference speaks again.
  if (inconsistent.empty() || verbosity == 0) return;
  std::string text = "Warning: cluster has inconsistent data:\n";
  for (const std::string& line : inconsistent) text += fmt::format("  - {}\n", line);
  output.note(text + "\n");
}

/// Only the text reader rejects such an instance, as in htools. No step can describe its moves.
OrExit<void> need_distinct_nodes(const Snapshot& snapshot, Output& output) {
  for (const InstanceId id : instance_ids(snapshot.cluster)) {
    const Placement& at = snapshot.state[id];
    if (at.secondary.is_none() || at.secondary != at.primary) continue;
    return std::unexpected(output.fail(
        fmt::format("{}: instance {} has {} as both its primary and its secondary node; this "
                    "output needs two different nodes\n",
                    output.role(), snapshot.cluster[id].name, snapshot.cluster[at.primary].name)));
  }
  return {};
}

}  // namespace

OrExit<void> need_unique_names(const Snapshot& snapshot, Output& output) {
  const auto duplicate = duplicate_name(snapshot);
  if (!duplicate) return need_distinct_nodes(snapshot, output);
  return std::unexpected(output.fail(
      fmt::format("{}: {}; this output needs unique names\n", output.role(), *duplicate)));
}

bool needs_parameters(const Cluster& cluster) {
  const auto is_interrupted = [](const Instance& instance) {
    return instance.migration == Migration::Paused || instance.migration == Migration::Restart;
  };
  return std::ranges::any_of(cluster.nodes, &Node::storage_told) ||
         std::ranges::any_of(cluster.instances, is_interrupted);
}

namespace {

/// The reader of an allocator request has attached its instances, and the pipeline does so again.
void detach_request_instances(Snapshot& snapshot, const SourceSettings& source) {
  if (!source.allocator_file || source.text_file || source.luxi_socket ||
      !source.rapi_address.empty() || !source.simulated.empty())
    return;
  for (const NodeId id : node_ids(snapshot.cluster))
    snapshot.state[id] = initial_state(snapshot.cluster[id]);
}

void warn_of_empty_file(Snapshot& snapshot, std::string_view option, const std::string& path,
                        std::string_view missing, Output& output) {
  std::string text = fmt::format("{}: {} contains no {}", option, path, missing);
  output.note(fmt::format("Warning: {}\n", text));
  snapshot.input_warnings.push_back({"EMPTY_INPUT", std::move(text)});
}

/// A text snapshot does not have the cluster's name, but every source has its master node.
std::string name_of_master(const Cluster& cluster) {
  if (const Node* master = find_by(cluster.nodes, true, &Node::is_master)) return master->name;
  return cluster.nodes.empty() ? "" : std::ranges::min(mapped(cluster.nodes, &Node::name));
}

}  // namespace

OrExit<Snapshot> load_snapshot(const Settings& settings, Output& output, Newcomers newcomers) {
  if (const auto refused = check_sources(settings.source, output); !refused)
    return std::unexpected(refused.error());
  std::vector<std::string> empty_files;
  auto utilisation = load_utilisation(settings.load, empty_files, output);
  if (!utilisation) return std::unexpected(utilisation.error());
  auto snapshot = read_source(settings, output);
  if (!snapshot) return std::unexpected(snapshot.error());
  output.set_cluster(name_of_master(snapshot->cluster));
  if (const auto stored = apply_storage_file(*snapshot, settings, false, output); !stored)
    return std::unexpected(output.fail_at(stored.error()));
  for (const Instance* one : newcomers) add_unlimited_unit(snapshot->cluster, one->disk_template);
  detach_request_instances(*snapshot, settings.source);
  for (const std::string& path : empty_files)
    warn_of_empty_file(*snapshot, "-U", path, "loads", output);
  if (const Status added = add_nodes(*snapshot, settings.limits.added_nodes); !added)
    return std::unexpected(output.fail_at(added.error()));
  PipelineOptions options = pipeline_options(settings.load, std::move(*utilisation));
  std::optional<Exit> given_up;
  options.measured_loads = [&](Snapshot& attached) -> Status {
    const auto measured = apply_monitoring(attached, settings, output);
    if (measured) return {};
    given_up = measured.error();
    return fail("monitoring data");
  };
  const auto inconsistent = run_pipeline(*snapshot, options);
  if (given_up) return std::unexpected(*given_up);
  if (!inconsistent) {
    std::vector<std::string> names = options.selected_instances;
    names.insert(names.end(), options.excluded_instances.begin(), options.excluded_instances.end());
    return std::unexpected(
        output.with_hint(fail_on_loading(inconsistent.error(), output),
                         name_hint(names, snapshot->cluster.instances, "instance")));
  }
  if (const auto known = check_default_storage(*snapshot, settings.load, output); !known)
    return std::unexpected(known.error());
  print_warnings(*snapshot, *inconsistent, settings.output.verbosity, output);
  if (settings.output.verbosity != 0) warn_of_unused_load(snapshot->cluster, options, output);
  if (speaks_by_name(settings)) {
    if (const auto unique = need_unique_names(*snapshot, output); !unique)
      return std::unexpected(unique.error());
  }
  snapshot->cluster.is_saved_in_full |=
      needs_parameters(snapshot->cluster) || !settings.request.aims_at<aim::Greedy>();
  if (const auto ruled = apply_rules(*snapshot, settings.limits, output, newcomers); !ruled)
    return std::unexpected(ruled.error());
  return std::move(*snapshot);
}

OrExit<void> apply_rules(Snapshot& snapshot, const LimitSettings& limits, Output& output,
                         Newcomers newcomers) {
  std::vector<RuleSpec> specs = rules_of_tags(snapshot.cluster, newcomers);
  for (const std::string& path : limits.rule_files) {
    const auto text = read_input_raw(path);
    if (!text) return std::unexpected(output.fail_on_file(path, text.error()));
    auto rules = read_rules(*text, path);
    if (!rules) return std::unexpected(output.fail_at(rules.error()));
    if (rules->empty()) warn_of_empty_file(snapshot, "--rules", path, "rules", output);
    for (RuleSpec& rule : *rules) specs.push_back(std::move(rule));
  }
  specs.insert(specs.end(), limits.rules.begin(), limits.rules.end());
  if (specs.empty()) return {};
  const auto warnings = set_rules(snapshot, std::move(specs), newcomers);
  if (!warnings) return std::unexpected(output.fail_at(warnings.error()));
  for (const std::string& warning : *warnings) output.note(fmt::format("Warning: {}\n", warning));
  return {};
}

OrExit<void> apply_limits(Snapshot& snapshot, const LimitSettings& limits, Output& output) {
  if (const Status set = set_offline(snapshot, limits.offline_nodes); !set) {
    const Exit status =
        output.with_hint(output.fail_with(set.error().message),
                         name_hint(limits.offline_nodes, snapshot.cluster.nodes, "node"));
    output.note("\n");  // htools ends this error with an empty line.
    return std::unexpected(status);
  }
  if (limits.min_disk > 1)
    output.note("Warning: --min-disk is a fraction from 0 to 1, so no node can take a disk\n");
  set_min_disk(snapshot, limits.min_disk);
  if (limits.max_cpu) set_max_cpu(snapshot, *limits.max_cpu);
  if (limits.reserves.empty()) return {};
  if (const Status set = set_reserves(snapshot, limits.reserves); !set)
    return std::unexpected(output.fail_at(set.error()));
  return {};
}

std::string cluster_tags_line(const Cluster& cluster) {
  return fmt::format("Loaded cluster tags: {}\n", join(cluster.tags, ","));
}

std::string cluster_policy_line(const Cluster& cluster) {
  return fmt::format("Loaded cluster ipolicy: {}\n", shown_of(cluster.policy));
}

std::string verbose_cluster_lines(const Cluster& cluster) {
  return cluster_tags_line(cluster) + cluster_policy_line(cluster);
}

namespace {

template <class Named>
std::string indented_names(const std::vector<const Named*>& all) {
  std::string text;
  for (const Named* one : all) text += fmt::format("  {}\n", one->name);
  return text;
}

OrExit<Part> named_group(const Snapshot& snapshot, const std::string& text, Output& output) {
  std::vector<GroupId> found;
  std::vector<const Group*> all;
  for (const GroupId id : group_ids(snapshot.cluster)) {
    const Group& group = snapshot.cluster[id];
    all.push_back(&group);
    if (is_called(group, text)) found.push_back(id);
  }
  if (found.size() == 1) return part_of(snapshot.cluster, snapshot.state, found.front());
  return std::unexpected(output.with_hint(
      output.fail(fmt::format("Node group {} not found. Node group list is:\n{}Error: Aborting.\n",
                              text, indented_names(all))),
      "-G takes the exact name or the UUID of one node group."));
}

}  // namespace

OrExit<Part> choose_group(const Snapshot& snapshot, const std::optional<std::string>& group,
                          Output& output) {
  std::vector<Part> parts = parts_of(snapshot.cluster, snapshot.state);
  if (group) return named_group(snapshot, *group, output);
  if (parts.size() == 1) return std::move(parts.front());
  if (parts.empty())
    return std::unexpected(output.with_hint(output.fail_with("No groups found by splitCluster?!"),
                                            "The snapshot has no nodes."));
  std::vector<const Group*> all;
  all.reserve(parts.size());
  for (const Part& part : parts) all.push_back(&snapshot.cluster[part.group]);
  return std::unexpected(output.with_hint(
      output.fail(
          fmt::format("Found multiple node groups:\n{}Error: Aborting.\n", indented_names(all))),
      "Select one node group with -G NAME, or balance all of them with --minimize=cost."));
}

namespace {

OrExit<Measurements> read_file_measurements(const std::string& path, Collector collector,
                                            Output& output) {
  auto text = read_input_raw(path);
  if (!text) return std::unexpected(output.fail_on_file(path, text.error()));
  auto measurements = read_monitoring_file(*text, collector);
  if (measurements) return std::move(*measurements);
  return std::unexpected(
      output.with_hint(output.fail_with("can't parse MonD data: " + measurements.error().message),
                       "--mond-data takes a JSON list of objects with \"node\" and \"reports\"; "
                       "see ballast-sources(7)."));
}

}  // namespace

OrExit<void> apply_monitoring(Snapshot& snapshot, const Settings& settings, Output& output) {
  const LoadSettings& load = settings.load;
  if (!load.monitoring) return {};
  const Collector collector =
      load.monitoring_xen ? Collector::XenCpuAverage : Collector::CpuAverage;
  Measurements measurements;
  if (load.monitoring_file) {
    auto from_file = read_file_measurements(*load.monitoring_file, collector, output);
    if (!from_file) return std::unexpected(from_file.error());
    measurements = std::move(*from_file);
  } else if (!load.ignore_dynamic) {
    measurements = fetch_measurements(snapshot.cluster, collector, http_options(settings.source));
  }
  if (load.ignore_dynamic) return {};
  const Status applied = apply_measurements(snapshot, measurements, collector);
  if (applied) return {};
  return std::unexpected(output.fail_at(
      {fmt::format("{}: {}; {}, or omit --mond", load.monitoring_file.value_or("--mond"),
                   applied.error().message,
                   load.monitoring_file ? "complete the file"
                                        : "check that ganeti-mond answers on port 1815"),
       {}}));
}

OrExit<void> save_text(const std::string& content, const std::string& path, std::string_view when,
                       Output& output) {
  if (const auto written = write_file_raw(path, content); !written) {
    return std::unexpected(output.fail_on_file(path, written.error()));
  }
  output.note(fmt::format("The cluster state {} has been written to file '{}'\n", when, path));
  return {};
}

OrExit<void> save_cluster(const Cluster& cluster, const State& state, const std::string& path,
                          std::string_view when, Output& output) {
  return save_text(write_text(with_free_memory_of(cluster, state), state), path, when, output);
}

OrExit<void> save_part(const Cluster& cluster, const State& state, const Part& part,
                       const std::string& path, std::string_view when, Output& output) {
  const auto content = write_text(with_free_memory_of(cluster, state), state, part);
  if (!content)
    return std::unexpected(
        output.fail(foreign_secondary_line(cluster, content.error(), part, output)));
  return save_text(*content, path, when, output);
}

std::string foreign_secondary_line(const Cluster& cluster, NodeId node, const Part& part,
                                   const Output& output) {
  const std::string name = node.is_none() ? "none" : cluster[node].name;
  return fmt::format("{}: an instance of group {} has its secondary node outside of it: {}\n",
                     output.role(), cluster[part.group].name, name);
}

}  // namespace ballast::ganeti::cli
