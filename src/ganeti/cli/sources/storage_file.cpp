// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/sources/storage_file.hpp"

#include <fmt/format.h>

#include <cstdlib>

#include "ballast/core/input.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/ganeti/backend/storage/overlay.hpp"
#include "ballast/ganeti/backend/text/text.hpp"
#include "ballast/ganeti/loading/pipeline.hpp"

namespace ballast::ganeti::cli {
namespace {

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

/// The file is readable only for root and Ganeti's own users, and exists only on master candidates.
/// The overlay works without it.
std::optional<MasterConfiguration> local_configuration() {
  const char* root = std::getenv("GANETI_ROOTDIR");  // NOLINT(concurrency-mt-unsafe)
  auto text = read_file(std::string(root == nullptr ? "" : root) + "/var/lib/ganeti/config.data");
  return text ? read_master_configuration(std::move(*text)) : std::nullopt;
}

}  // namespace

Result<std::string> apply_storage_file(Snapshot& snapshot, const Settings& settings,
                                       bool for_new_instances, Output& output) {
  const SourceSettings& source = settings.source;
  if (!source.storage_file || settings.load.ignore_storage) return "";
  if (source.text_file || !source.simulated.empty()) {
    output.note("Warning: --storage-from is ignored with -t and --simulate\n");
    return "";
  }
  const std::string& path = *source.storage_file;
  const auto in_file = [&](Error error) {
    if (error.place.file.empty()) error.place.file = path;
    return fail("--storage-from: " + to_string(error));
  };
  auto saved = read_saved_units(path, settings.load);
  if (!saved) return in_file(saved.error());
  const auto reasons =
      overlay_storage(snapshot, {std::move(*saved), local_configuration(), for_new_instances});
  if (!reasons) return in_file(reasons.error());
  if (reasons->empty()) return "";
  std::string stale =
      fmt::format("{} is stale: {}. Run `hscan --storage` again.", path, join(*reasons, "; "));
  output.note(fmt::format("Warning: {}\n", stale));
  return stale;
}

std::vector<StorageKey> defaults_for_new_disks(const Cluster& cluster, const Settings& settings) {
  std::vector<StorageKey> defaults = settings.load.default_storage;
  if (settings.source.storage_file && !cluster.default_volume_group.empty()) {
    for (const char* type : {"drbd8", "lvm-vg"})
      defaults.push_back({type, cluster.default_volume_group});
  }
  return defaults;
}

}  // namespace ballast::ganeti::cli
