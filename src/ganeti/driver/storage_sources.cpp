// SPDX-License-Identifier: BSD-2-Clause
// Storage units for a source that has none: from query jobs, or from a storage file.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "core/contains.hpp"
#include "core/input.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/storage_overlay.hpp"
#include "ganeti/backend/text.hpp"
#include "ganeti/backend/volume_groups.hpp"
#include "ganeti/driver/job_runner.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/loading/unlimited_units.hpp"

namespace ballast::ganeti::cli {
namespace {

constexpr std::string_view kDefaultStorageFile = "/var/lib/ballast/LOCAL.data";
constexpr std::string_view kFileAdvice =
    "Run `hscan -L --storage -d /var/lib/ballast` on the master.";

/// Up to three responses are still due when kCheckJobsTimeout is over.
constexpr std::chrono::seconds kCheckResponseTimeout{5};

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
  auto configuration = text ? read_master_configuration(*text) : std::nullopt;
  if (configuration && !describes(*configuration, cluster)) return std::nullopt;
  return configuration;
}

/// Names such as "node1" repeat between clusters, but the UUIDs of node groups do not.
bool is_same_cluster(const Cluster& saved, const Cluster& current) {
  return std::ranges::any_of(current.groups, [&](const Group& group) {
    return contains(saved.groups, group.uuid, &Group::uuid);
  });
}

UncheckedDisks unchecked_disks(const Snapshot& snapshot,
                               const std::optional<MasterConfiguration>& configuration,
                               std::int64_t least_excess_mib) {
  if (configuration) return configured_outside(snapshot.cluster, *configuration);
  return evidently_outside(snapshot, least_excess_mib);
}

bool has_other_volume_group(const std::vector<StorageKey>& keys, const std::string& name) {
  return std::ranges::any_of(
      keys, [&](const StorageKey& key) { return is_volume_group(key) && key.key != name; });
}

class StorageSources {
 public:
  StorageSources(Snapshot& snapshot, const Settings& settings, bool for_new_instances,
                 Output& output)
      : snapshot_(snapshot),
        settings_(settings),
        for_new_instances_(for_new_instances),
        output_(output),
        configuration_(local_configuration(snapshot.cluster)),
        unchecked_(unchecked_disks(
            snapshot, configuration_,
            settings.source.text_file ? kLeastExcessOfFileMib : kLeastExcessOfMasterMib)) {}

  /// The error names the file.
  Status use(const std::string& path) {
    return read_saved_units(path, settings_.load)
        .and_then([&](Snapshot saved) { return overlay(path, std::move(saved)); })
        .transform_error([&](Error error) { return in_file(std::move(error), path); });
  }

  /// Query jobs come before the default file, because it misses changes outside Ganeti.
  void use_defaults() {
    const std::string path = below_ganeti_root(kDefaultStorageFile);
    const bool has_file = ::access(path.c_str(), F_OK) == 0 || errno != ENOENT;
    auto saved = has_file ? read_default_file(path) : Result<Snapshot>(fail("it does not exist"));
    if (settings_.source.luxi_socket && shows_several_volume_groups(saved)) {
      const Status asked = ask_master();
      if (asked) return;
      output_.note(fmt::format("Warning: cannot query the volume groups: {}{}\n",
                               asked.error().message,
                               saved ? ". Using " + path + " instead." : ""));
    }
    if (!has_file) return;

    // Nobody asked for this file, so a file that cannot be used is no error. It is not even
    // mentioned if the input may be another cluster than that of this machine.
    const Status used = saved ? overlay(path, std::move(*saved)) : Status(fail(saved.error()));
    const auto& socket = settings_.source.luxi_socket;
    if (used || !(configuration_ || (socket && socket->empty()))) return;
    warn("NO_STORAGE_FILE", fmt::format("{}. The file is ignored, so free space is not checked per "
                                        "volume group. {}",
                                        to_string(in_file(used.error(), path)), kFileAdvice));
  }

  /// For a snapshot without storage units.
  void keep_unchecked_disks() {
    if (unchecked_.instances.empty()) return;
    if (for_new_instances_) {
      if (unchecked_.is_configured && warning_.empty())
        warn("NO_STORAGE_FILE", fmt::format("{}. {}", unchecked_.evidence, kFileAdvice));
      return;
    }
    std::vector<std::string> names;
    for (const InstanceId id : unchecked_.instances) {
      snapshot_.cluster.instances[id.index()].is_unit_unknown = true;
      names.push_back(snapshot_.cluster[id].name);
    }
    std::string text = fmt::format("{}. No plan copies the disks of {}. {}", unchecked_.evidence,
                                   listed(names), advice());
    // The other tools mostly print what htools prints, so scripts get no line for an inference.
    if (unchecked_.is_configured || output_.role() == "hbal")
      return warn("NO_STORAGE_FILE", std::move(text));
    output_.hint("warning: " + text);
    snapshot_.input_warnings.push_back({"NO_STORAGE_FILE", std::move(text)});
  }

  [[nodiscard]] const std::string& warning() const { return warning_; }

 private:
  static Error in_file(Error error, const std::string& path) {
    if (error.place.file.empty()) error.place.file = path;
    return error;
  }

  [[nodiscard]] std::string_view advice() const {
    if (settings_.source.text_file) return "Take the snapshot with `hscan --storage`.";
    if (settings_.source.luxi_socket) return kFileAdvice;
    return "Use -L on the master, or pass a file of `hscan --storage` with --storage-from.";
  }

  [[nodiscard]] Result<Snapshot> read_default_file(const std::string& path) const {
    auto saved = read_saved_units(path, settings_.load);
    if (saved && !is_same_cluster(saved->cluster, snapshot_.cluster))
      return fail("it describes another cluster");
    return saved;
  }

  /// A volume group without disks shows only in the default file, or in --default-storage.
  [[nodiscard]] bool shows_several_volume_groups(const Result<Snapshot>& saved) const {
    if (!unchecked_.instances.empty()) return true;
    if (configuration_ && has_other_volume_group(settings_.load.default_storage,
                                                 configuration_->default_volume_group))
      return true;
    if (!saved) return false;
    const std::vector<StorageKey>& keys = saved->cluster.storage_keys;
    const auto first = std::ranges::find_if(keys, is_volume_group);
    return first != keys.end() && has_other_volume_group(keys, first->key);
  }

  Status ask_master() {
    Cluster& cluster = snapshot_.cluster;
    SourceSettings source = settings_.source;
    JobTimeouts timeouts{std::chrono::seconds(source.timeout_seconds)};
    if (output_.role() == "hcheck") {
      timeouts.total = kCheckJobsTimeout;
      source.timeout_seconds = std::min(source.timeout_seconds, kCheckResponseTimeout.count());
    }
    const auto facts = connect_luxi(source).and_then([&](LuxiClient client) {
      return query_storage(client, cluster, timeouts, job_annotations(settings_, output_.role()));
    });
    if (!facts) return fail(facts.error());
    unchecked_ = {};
    if (has_only_reported_volume_group(cluster, *facts)) return {};
    cluster.extent_mib = kExtentMib;
    cluster.default_volume_group = facts->default_volume_group;
    // The pipeline warns of the instances whose units remain unknown.
    apply_storage(snapshot_, *facts);
    return {};
  }

  Status overlay(const std::string& path, Snapshot saved) {
    const auto reasons = overlay_storage(snapshot_, {std::move(saved), configuration_});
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
  UncheckedDisks unchecked_;
  std::string warning_;
};

}  // namespace

UncheckedDisks find_unchecked_disks(const Snapshot& snapshot, std::int64_t least_excess_mib) {
  return unchecked_disks(snapshot, local_configuration(snapshot.cluster), least_excess_mib);
}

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
  std::string warning;
  if (is_named || !has_units()) {
    StorageSources sources(snapshot, settings, for_new_instances, output);
    if (is_named) {
      if (const Status used = sources.use(*source.storage_file); !used)
        return fail("--storage-from: " + to_string(used.error()));
    } else if (is_live) {
      sources.use_defaults();
    }
    if (!has_units()) sources.keep_unchecked_disks();
    warning = sources.warning();
  }
  if (settings.load.new_disk_template)
    add_unlimited_unit(snapshot.cluster, *settings.load.new_disk_template);
  return warning;
}

}  // namespace ballast::ganeti::cli
