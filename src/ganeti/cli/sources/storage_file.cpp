// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/sources/storage_file.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <set>

#include "ballast/core/find.hpp"
#include "ballast/core/input.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/ganeti/backend/storage/overlay.hpp"
#include "ballast/ganeti/backend/text/text.hpp"
#include "ballast/ganeti/loading/pipeline.hpp"
#include "ballast/ganeti/model/ids_of.hpp"
#include "source.hpp"

namespace ballast::ganeti::cli {
namespace {

constexpr std::string_view kDefaultStorageFile = "/var/lib/ballast/LOCAL.data";

Result<Snapshot> read_saved_units(const std::string& path, const LoadSettings& load) {
  const auto text = read_input(path);
  if (!text) return fail(text.error());
  auto saved = read_text(*text, path, {});
  if (!saved) return saved;
  PipelineOptions options;
  options.default_storage = load.default_storage;
  if (const auto done = run_pipeline(*saved, options); !done) return fail(done.error());
  if (!saved->cluster.has_storage)
    return fail("it has no storage units; create it with `hscan --storage`");
  return saved;
}

/// The master's configuration, if it is that of `cluster`. The file is readable only for root and
/// Ganeti's own users, and exists only on master candidates. The overlay works without it.
std::optional<MasterConfiguration> local_configuration(const Cluster& cluster) {
  auto text = read_file(below_ganeti_root("/var/lib/ganeti/config.data"));
  auto configuration = text ? read_master_configuration(std::move(*text)) : std::nullopt;
  if (configuration && !describes(*configuration, cluster)) return std::nullopt;
  return configuration;
}

/// Names such as "node1" repeat between clusters, but the UUIDs of node groups do not.
bool is_same_cluster(const Cluster& saved, const Cluster& current) {
  return std::ranges::any_of(current.groups, [&](const Group& group) {
    return contains(saved.groups, group.uuid, &Group::uuid);
  });
}

/// The volume groups other than the default one that hold disks or DRBD metadata.
std::vector<std::string> other_volume_groups(const Cluster& cluster,
                                             const MasterConfiguration& configuration) {
  std::set<std::string> names;
  for (const Instance& instance : cluster.instances) {
    const auto places = configuration.disks.find(instance.name);
    if (!uses_local_disk(instance.disk_template) || places == configuration.disks.end()) continue;
    for (const DiskPlace& place : places->second) names.insert({place.key, place.metadata_key});
  }
  names.erase(configuration.default_volume_group);
  names.erase("");
  return {names.begin(), names.end()};
}

/// The nodes whose logical volumes are larger than the disk space that they report as used.
std::vector<std::string> nodes_with_unreported_disks(const Snapshot& snapshot) {
  const Cluster& cluster = snapshot.cluster;
  std::vector<std::int64_t> disks_mib(cluster.nodes.size());
  for (const InstanceId id : instance_ids(cluster)) {
    if (cluster[id].is_forthcoming || !uses_local_disk(cluster[id].disk_template)) continue;
    for (const NodeId node : {snapshot.state[id].primary, snapshot.state[id].secondary}) {
      if (!node.is_none()) disks_mib[node.index()] += cluster[id].disk_mib;
    }
  }
  std::vector<std::string> names;
  for (const NodeId id : node_ids(cluster)) {
    const Node& node = cluster[id];
    const double used = node.total_disk - static_cast<double>(node.reported_free_disk);
    if (!node.is_offline && node.total_disk > 0 &&
        static_cast<double>(disks_mib[id.index()]) > used)
      names.push_back(node.name);
  }
  return names;
}

class StorageFile {
 public:
  StorageFile(Snapshot& snapshot, const Settings& settings, bool for_new_instances, Output& output)
      : snapshot_(snapshot),
        settings_(settings),
        for_new_instances_(for_new_instances),
        output_(output),
        configuration_(local_configuration(snapshot.cluster)) {}

  /// The error names the file.
  Status use(const std::string& path) {
    return read_saved_units(path, settings_.load)
        .and_then([&](Snapshot saved) { return overlay(path, std::move(saved)); })
        .map_error([&](Error error) { return in_file(std::move(error), path); });
  }

  /// Nobody asked for this file, so a file that cannot be used is no error. It is not even
  /// mentioned if the input may be another cluster than that of this machine.
  void use_default() {
    const std::string path = below_ganeti_root(kDefaultStorageFile);
    if (::access(path.c_str(), F_OK) != 0 && errno == ENOENT) return;
    const Status used =
        read_saved_units(path, settings_.load).and_then([&](Snapshot saved) -> Status {
          if (!is_same_cluster(saved.cluster, snapshot_.cluster))
            return fail("it describes another cluster");
          return overlay(path, std::move(saved));
        });
    const auto& socket = settings_.source.luxi_socket;
    if (used || !(configuration_ || (socket && socket->empty()))) return;
    warn("NO_STORAGE_FILE", fmt::format("{}. The file is ignored, so free space is not checked per "
                                        "volume group. {}",
                                        to_string(in_file(used.error(), path)), advice()));
  }

  /// For a snapshot without storage units.
  void warn_of_other_volume_groups() {
    if (!warning_.empty()) return;
    if (configuration_) {
      const auto names = other_volume_groups(snapshot_.cluster, *configuration_);
      if (names.empty()) return;
      warn("NO_STORAGE_FILE",
           fmt::format("There are disks in {}, but only the free space of the default volume group "
                       "{} is checked. {}",
                       listed(names), configuration_->default_volume_group, advice()));
      return;
    }
    if (!settings_.source.luxi_socket && settings_.source.rapi_address.empty()) return;
    const auto nodes = nodes_with_unreported_disks(snapshot_);
    if (nodes.empty()) return;
    // This is only an inference, so it stays out of the output that scripts compare with htools.
    const std::string text = fmt::format(
        "The disks on {} exceed the used space of the default volume group, so some are in another "
        "group whose free space is not checked. {}",
        listed(nodes), advice());
    output_.hint("warning: " + text);
    snapshot_.input_warnings.push_back({"NO_STORAGE_FILE", text});
  }

  [[nodiscard]] const std::string& warning() const { return warning_; }

 private:
  static Error in_file(Error error, const std::string& path) {
    if (error.place.file.empty()) error.place.file = path;
    return error;
  }

  [[nodiscard]] std::string advice() const {
    if (settings_.source.text_file) return "Take the snapshot with `hscan --storage`.";
    if (!settings_.source.rapi_address.empty())
      return "Run `hscan --storage`, and pass its file with --storage-from.";
    return "Run `hscan -L --storage -d /var/lib/ballast` on the master.";
  }

  Status overlay(const std::string& path, Snapshot saved) {
    const auto reasons =
        overlay_storage(snapshot_, {std::move(saved), configuration_, for_new_instances_});
    if (!reasons) return fail(reasons.error());
    snapshot_.cluster.storage_file = path;
    if (reasons->empty()) return {};
    warn("STORAGE_FILE_STALE",
         fmt::format("{} is stale: {}. Run `hscan --storage` again.", path, join(*reasons, "; ")));
    return {};
  }

  void warn(std::string code, std::string text) {
    output_.note(fmt::format("Warning: {}\n", text));
    warning_ = text;
    snapshot_.input_warnings.push_back({std::move(code), std::move(text)});
  }

  Snapshot& snapshot_;
  const Settings& settings_;
  bool for_new_instances_;
  Output& output_;
  std::optional<MasterConfiguration> configuration_;
  std::string warning_;
};

}  // namespace

Result<std::string> apply_storage_file(Snapshot& snapshot, const Settings& settings,
                                       bool for_new_instances, Output& output) {
  const SourceSettings& source = settings.source;
  if (settings.load.ignore_storage) return "";
  const bool is_live = !source.text_file && source.simulated.empty();
  if (source.storage_file && !is_live)
    output.note("Warning: --storage-from is ignored with -t and --simulate\n");
  const bool is_named = source.storage_file && is_live;
  const auto has_units = [&] {
    return std::ranges::any_of(snapshot.cluster.nodes, &Node::storage_told);
  };
  if (!is_named && has_units()) return "";
  StorageFile file(snapshot, settings, for_new_instances, output);
  if (is_named) {
    if (const Status used = file.use(*source.storage_file); !used)
      return fail("--storage-from: " + to_string(used.error()));
  } else if (is_live) {
    file.use_default();
  }
  if (!has_units()) file.warn_of_other_volume_groups();
  return file.warning();
}

std::vector<StorageKey> defaults_for_new_disks(const Cluster& cluster, const Settings& settings) {
  std::vector<StorageKey> defaults = settings.load.default_storage;
  if (!cluster.storage_file.empty() && !cluster.default_volume_group.empty()) {
    for (const char* type : {"drbd8", "lvm-vg"})
      defaults.push_back({type, cluster.default_volume_group});
  }
  return defaults;
}

}  // namespace ballast::ganeti::cli
