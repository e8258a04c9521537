// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/model/release.hpp"

#include <algorithm>
#include <array>

#include "ballast/core/find.hpp"

namespace ballast::fdb {
namespace {

// The facts come from DatabaseConfiguration::toJSON, configForToken and checkExclusion at the
// release tags. The recovery age, locality and tester columns are what the operator assumes.
// clang-format off
constexpr auto kReleases = std::to_array<Release>({
    // since     split  migr.  age    local. tester space rule                 Redwood                       RocksDB                     memory      radix tree
    {{0, 0, 0},  false, false, false, false, false, SpaceRule::FullestDisk,    "ssd-redwood-experimental",   "ssd-rocksdb-experimental", "memory-2", "memory-radixtree-beta"},
    {{7, 0, 0},  true,  true,  false, false, false, SpaceRule::FullestDisk,    "ssd-redwood-experimental",   "ssd-rocksdb-experimental", "memory-2", "memory-radixtree-beta"},
    {{7, 1, 0},  true,  true,  false, false, false, SpaceRule::FullestDisk,    "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 1, 22}, true,  true,  true,  false, false, SpaceRule::FullestDisk,    "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 1, 24}, true,  true,  true,  false, false, SpaceRule::Totals,         "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 1, 42}, true,  true,  true,  true,  false, SpaceRule::Totals,         "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 1, 55}, true,  true,  true,  true,  true,  SpaceRule::Totals,         "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 2, 0},  true,  true,  true,  false, true,  SpaceRule::Totals,         "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 3, 0},  true,  true,  true,  false, false, SpaceRule::TotalsReusable, "ssd-redwood-1",              "ssd-rocksdb-v1",           "memory",   "memory-radixtree-beta"},
    {{7, 3, 26}, true,  true,  true,  true,  false, SpaceRule::TotalsReusable, "ssd-redwood-1",              "ssd-rocksdb-v1",           "memory",   "memory-radixtree-beta"},
    {{7, 3, 35}, true,  true,  true,  true,  true,  SpaceRule::TotalsReusable, "ssd-redwood-1",              "ssd-rocksdb-v1",           "memory",   "memory-radixtree-beta"},
    {{7, 4, 0},  true,  true,  true,  true,  true,  SpaceRule::TotalsReusable, "ssd-redwood-1",              "ssd-rocksdb-v1",           "memory",   "memory-radixtree"},
});
// clang-format on

}  // namespace

const Release& release_of(const Version& version) {
  const auto* const next = std::ranges::upper_bound(kReleases, version, {}, &Release::since);
  return next == kReleases.begin() ? *next : *std::prev(next);
}

std::string reported_engine(std::string_view engine, const Version& version) {
  if (engine.empty() || engine == "ssd") return "ssd-2";
  for (const auto column :
       {&Release::redwood, &Release::rocksdb, &Release::memory, &Release::radix_tree}) {
    if (contains(kReleases, engine, column)) return std::string(release_of(version).*column);
  }
  return std::string(engine);
}

bool is_same_engine(std::string_view a, std::string_view b) {
  const Version& newest = kReleases.back().since;
  return reported_engine(a, newest) == reported_engine(b, newest);
}

DatabaseConfiguration with_all_proxies(DatabaseConfiguration configuration) {
  constexpr int kProxiesPerGrv = 4;
  constexpr int kMostGrv = 4;
  if (configuration.commit_proxies > 0 && configuration.grv_proxies > 0) {
    configuration.proxies = configuration.commit_proxies + configuration.grv_proxies;
  } else if (configuration.proxies > 1) {
    configuration.grv_proxies = std::clamp(configuration.proxies / kProxiesPerGrv, 1, kMostGrv);
    configuration.commit_proxies = configuration.proxies - configuration.grv_proxies;
  }
  return configuration;
}

DatabaseConfiguration as_reported(DatabaseConfiguration configuration, const Version& version) {
  configuration.storage_engine = reported_engine(configuration.storage_engine, version);
  if (release_of(version).splits_proxies) return with_all_proxies(std::move(configuration));
  return configuration;
}

}  // namespace ballast::fdb
