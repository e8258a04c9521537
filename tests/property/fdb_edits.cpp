// SPDX-License-Identifier: BSD-2-Clause
// Random edits of random clusters, with random options and missing inputs, never give an internal
// error: every plan that the simulation makes passes its independent check.
#include <fmt/ranges.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "doc/edit.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/checks/replay.hpp"

#include "support/fdb_files.hpp"

namespace {

using namespace ballast;
using namespace ballast::fdb_files;

/// Each row is a path and its values, separated by "|". GROUP stands for a process group ID.
constexpr auto kEdits = std::to_array<std::string_view>({
    "version|7.1.67|7.3.27|7.3.70|7.4.5",
    "logGroup|other",
    "dataHall|az1",
    "dataCenter|dc1",
    "trustedCAs|[first]",
    "imageType|split|unified",
    "storageServersPerPod|2|3",
    "logServersPerPod|2",
    "processGroupIDPrefix|eu",
    "processCounts.storage|-1|1|2|4|7",
    "processCounts.log|-1|2|3|6",
    "processCounts.stateless|-1|4",
    "processCounts.coordinator|3",
    "processCounts.test|1",
    "processGroupsToRemove|[GROUP]|[GROUP, GROUP]",
    "processGroupsToRemoveWithoutExclusion|[GROUP]",
    "minimumUptimeSecondsForBounce|1|3000",
    "maxZonesWithUnavailablePods|0|1",
    "replaceInstancesWhenResourcesChange|true",
    "useExplicitListenAddress|false",
    "ignoreUpgradabilityChecks|true",
    "seedConnectionString|demo:abc@10.9.9.9:4501",
    "coordinatorSelection|[{processClass: storage}]|[{processClass: coordinator}]",
    "databaseConfiguration.redundancy_mode|single|triple|three_data_hall",
    "databaseConfiguration.storage_engine|memory|ssd-rocksdb-v1|ssd-redwood-1-experimental",
    "databaseConfiguration.storage_migration_type|aggressive|gradual",
    "databaseConfiguration.logs|2|5",
    "databaseConfiguration.proxies|2|8",
    "databaseConfiguration.commit_proxies|2|3",
    "faultDomain.key|foundationdb.org/none|topology.kubernetes.io/zone",
    "faultDomain.valueFrom|spec.nodeName|$RACK|$FDB_NODE_NAME|$FDB_MACHINE_ID|metadata.namespace",
    "sidecarVariables|[RACK]",
    "faultDomain.distribution|{enabled: true, desiredFaultDomains: 4}",
    "routing.useDNSInClusterFile|true",
    "routing.defineDNSLocalityFields|true",
    "routing.headlessService|true",
    "routing.publicIPSource|service",
    "routing.podIPFamily|4",
    "mainContainer.enableTls|true",
    "mainContainer.peerVerificationRules|Check.Valid=0",
    "mainContainer.imageConfigs|[{baseImage: mirror/fdb}]|[{tag: pinned}]",
    "sidecarContainer.enableTls|true",
    "labels.resourceLabels|{team: a}",
    "lockOptions.disableLocks|false",
    "buggify.noSchedule|[GROUP]",
    "buggify.crashLoop|[GROUP]",
    "buggify.blockRemoval|[GROUP]",
    "buggify.ignoreDuringRestart|[GROUP]",
    "automationOptions.killProcesses|false",
    "automationOptions.configureDatabase|false",
    "automationOptions.podUpdateStrategy|Delete|Replace",
    "automationOptions.deletionMode|All|ProcessGroup|None",
    "automationOptions.removalMode|All|ProcessGroup|None",
    "automationOptions.maxConcurrentReplacements|0|1|2",
    "automationOptions.useLocalitiesForExclusion|false",
    "automationOptions.waitBetweenRemovalsSeconds|0|900",
    "automationOptions.replacements.enabled|false",
    "automationOptions.replacements.failureDetectionTimeSeconds|1",
    "automationOptions.maintenanceModeOptions.UseMaintenanceModeChecker|true",
    "processes.general.customParameters|[knob_a = 1]|[locality_rack=$RACK]",
    "processes.general.podTemplate.metadata.labels|{team: a}",
    "processes.general.podTemplate.spec|{containers: [], priorityClassName: high}",
    "processes.log.podTemplate.spec|{containers: [], nodeSelector: {disk: fast}}",
    "processes.storage.podTemplate.spec|{containers: [{name: agent}]}",
    "processes.storage.volumeClaimTemplate.spec.resources.requests.storage|16G|256G",
});

std::string random_edit(Random& random, const Cluster& cluster) {
  std::vector<std::string> words(1);
  for (const char c : kEdits[random.below(kEdits.size())]) {
    if (c == '|') {
      words.emplace_back();
    } else {
      words.back() += c;
    }
  }
  std::string edit = words.front() + "=" + words[1 + random.below(words.size() - 1)];
  for (auto at = edit.find("GROUP"); at != std::string::npos; at = edit.find("GROUP"))
    edit.replace(at, 5, cluster.groups[random.below(cluster.groups.size())].id);
  return edit;
}

/// Loads the cluster with a random part of its inputs left out.
Loaded load_some(const StateFiles& files, Random& random, std::string& inputs) {
  const bool has_status = random.below(5) != 0;
  StateFiles given = files;
  if (!has_status) given.cluster.erase(given.cluster.find("\nstatus:"));
  if (has_status && random.below(3) == 0) given.objects.clear();
  if (random.below(3) == 0) given.database.clear();
  inputs = fmt::format("object status {}, pods {}, status json {}", has_status,
                       !given.objects.empty(), !given.database.empty());
  return load_files(given, {}, 1'700'000'000).value();
}

}  // namespace

int main(int argc, char** argv) try {
  // Loading a cluster costs more than planning, so each one gets several edits.
  constexpr std::uint64_t kEditsPerCluster = 50;
  const std::uint64_t clusters = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 10;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  int planned = 0;
  int rejected = 0;
  int broken = 0;
  for (std::uint64_t seed = first; seed < first + clusters; ++seed) {
    Random random(seed);
    unsigned features = 0;
    for (const Feature feature : {kOldVersion, kSharedZones, kSickPod, kDeletedPod})
      features |= random.below(4) == 0 ? feature : 0U;
    std::string inputs;
    const Loaded loaded = load_some(make_file_case(seed, features).files, random, inputs);
    for (std::uint64_t i = 0; i < kEditsPerCluster; ++i) {
      doc::Tree spec = loaded.current_spec;
      std::vector<std::string> edits;
      for (auto left = random.between(1, 3); left > 0; --left) {
        edits.push_back(random_edit(random, loaded.snapshot));
        if (!doc::set_path(spec, edits.back())) return 1;
      }
      PlanOptions options;
      options.assume_healthy = random.below(3) == 0;
      options.allow_unsafe = random.below(4) == 0;
      options.existing_zones = random.below(4) == 0;
      if (random.below(10) == 0) options.profile = Profile::Seed;
      Diagnostics errors;
      const ClusterSpec desired = read_spec(&spec, loaded.snapshot.name, false, false,
                                            {&errors, nullptr, nullptr, kReadCodes});
      if (!errors.empty()) {
        ++rejected;
        continue;
      }
      ++planned;
      // Warnings take most of the time, so only one edit of each cluster gets them.
      const Simulation simulation = i == 0
                                        ? make_plan(loaded.snapshot, desired, options, 1).simulation
                                        : simulate(loaded.snapshot, desired, options);
      const auto problems =
          find_broken_rules({loaded.snapshot, desired, options, simulation.steps});
      if (problems.empty()) continue;
      ++broken;
      fmt::print(
          "seed {} (features {:x}; {}; healthy {}, unsafe {}, existing zones {}, original design "
          "{}): {}: {}\n",
          seed, features, inputs, options.assume_healthy, options.allow_unsafe,
          options.existing_zones, options.profile == Profile::Seed, fmt::join(edits, "; "),
          problems.front());
      std::fflush(stdout);
    }
  }
  fmt::print("{} edits planned, {} rejected as invalid, {} internal errors\n", planned, rejected,
             broken);
  return broken == 0 && planned > 0 ? 0 : 1;
} catch (const std::exception& error) {
  std::puts(error.what());
  return 1;
}
