// SPDX-License-Identifier: BSD-2-Clause
// Random clusters that are nearly full, and right but for a few instances that were put anywhere.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "support/random_cluster.hpp"

namespace ballast::test {

class TightCluster {
 public:
  static constexpr std::size_t kNodes = 20;

  /// `careless` instances take a node's N+1 or share it with one of their exclusion tag.
  TightCluster(std::uint64_t seed, std::int64_t careless) : rnd_(seed), has_units_(seed % 3 == 0) {
    mirrored_percent_ = static_cast<unsigned>(rnd_.between(0, 4) * 25);
    for (std::int64_t tries = rnd_.between(80, 300); tries > 0; --tries) add(false);
    for (int tries = 0; tries < 1000 && careless > 0; ++tries) careless -= add(true) ? 1 : 0;
    for (std::size_t n = 0; n < kNodes; ++n) {
      const Host& host = hosts_[n];
      lines_.nodes.push_back(
          fmt::format("n{}|{}|0|{}|{}|{}|8|N|uuid-g|10||N|0|1|1.0", n, kMemory, host.memory, kDisk,
                      host.disk) +
          (has_units_ ? fmt::format("|{},{},drbd8,v;9000000,9000000,rados,v", host.disk, kDisk)
                      : ""));
    }
    lines_.tags.emplace_back("htools:iextags:x");
  }

  [[nodiscard]] std::string text() const { return lines_.text(); }

 private:
  static constexpr std::int64_t kMemory = 16500;
  static constexpr std::int64_t kDisk = 300000;

  struct Host {
    std::int64_t memory = kMemory;  ///< free
    std::int64_t disk = kDisk;
    std::map<std::size_t, std::int64_t> reserved;  ///< by primary
    std::set<std::int64_t> tags;

    [[nodiscard]] bool is_redundant() const {
      return std::ranges::all_of(reserved, [&](const auto& one) { return one.second < memory; });
    }
  };

  bool add(bool is_careless) {
    const std::int64_t memory = 1024 * rnd_.between(2, 7);
    const std::int64_t disk = 10000 * rnd_.between(1, 9);
    const std::int64_t tag = rnd_.between(0, 5);
    const bool is_mirrored = rnd_.chance(mirrored_percent_);
    const std::size_t p = rnd_.below(kNodes);
    const std::size_t s = (p + 1 + rnd_.below(kNodes - 1)) % kNodes;
    Host primary = hosts_[p];
    Host secondary = hosts_[s];
    primary.memory -= memory;
    if (is_mirrored) {
      primary.disk -= disk;
      secondary.disk -= disk;
      secondary.reserved[p] += memory;
    }
    const bool is_right =
        primary.tags.insert(tag).second && primary.is_redundant() && secondary.is_redundant();
    if (primary.memory <= 0 || primary.disk <= 0 || secondary.disk <= 0 || is_right == is_careless)
      return false;
    hosts_[p] = primary;
    hosts_[s] = secondary;
    lines_.instances.push_back(
        fmt::format("i{}|{}|{}|1|running|Y|n{}|{}|x:{}|1|-|N", lines_.instances.size(), memory,
                    disk, p, is_mirrored ? fmt::format("n{}|drbd", s) : "|rbd", tag) +
        (has_units_ ? fmt::format("|{},{},v", disk, is_mirrored ? "drbd8" : "rados") : ""));
    return true;
  }

  Random rnd_;
  bool has_units_;
  unsigned mirrored_percent_ = 0;
  std::vector<Host> hosts_{kNodes};
  RandomCluster lines_;
};

}  // namespace ballast::test
