// SPDX-License-Identifier: BSD-2-Clause
// The one assessment of a state of the database. Health reports, plans and drains all use it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "ballast/value.hpp"
#include "tidb/simulation/pd/store_changes.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

using PodNames = std::set<std::string>;

/// The voters of PD, or those of the Region that is worst off.
struct Quorum {
  std::int64_t voters = 0;
  std::int64_t lost = 0;
  std::vector<std::string> up{};  ///< the pods of all members, or of all stores with replicas
  std::vector<std::string> down{};
  std::size_t set = 0;  ///< the rule set of the Region
  std::string rule{};   ///< its name, if there are several
  /// The majority holds only if PD has isolated every single Region, which no input shows.
  bool needs_isolation = false;

  /// How many more voters may fail. It is negative if the majority is lost.
  [[nodiscard]] std::int64_t spare() const { return (voters - 1) / 2 - lost; }
  [[nodiscard]] bool holds() const { return spare() >= 0; }
};

struct Fullness {
  std::string pod;   ///< empty if no store has a known size
  double share = 0;  ///< of its capacity that is not available
};

/// The failure that all Regions survive with a majority, at the highest level that has one.
struct Tolerance {
  std::string level;
  int count = 0;
};

/// It depends only on the state, and not on the step that led there.
struct Assessment {
  Quorum pd;
  Quorum regions;
  Quorum writes;        ///< the same without the stores that reject writes
  Tolerance tolerance;  ///< of the writes
  Fullness fullest;
};

/// `stores` are the TiKV stores of `live`. The pods in `stopped` are down, besides the failed ones.
Assessment assess(const Live& live, StoreChanges stores, const PodNames& stopped = {});

/// Whether other TidbClusters of the database can have pods of the component that no input shows.
bool has_unseen_peers(const Input& input, Component component);
/// Whether the component also has too few pods of its own, now or as desired, to do without those.
/// Its quorum is then unknown instead of lost.
bool needs_unseen_peers(const Input& input, Component component);

// The parts of an assessment, for the states that a simulation passes through.

/// The pods of the TiKV stores that do not vote. PD notices a failure later than the kubelet does.
PodNames failed_stores(const Live& live);
Quorum pd_quorum(const Live& live, const PodNames& stopped = {});
/// A zone with at least half of PD's members. Empty if there is none, and none if that is unknown.
std::optional<std::string> critical_pd_zone(const Live& live, const ZoneFinder& zones);
Quorum region_quorum(const ReplicaLayout& layout, const std::vector<bool>& is_down);
/// The voters that can commit a write. A store that rejects writes gets no log entries.
Quorum write_quorum(const ReplicaLayout& layout, std::vector<bool> is_down);

/// For one rule set and one level, the share of the Regions that has each protection.
using Histogram = std::map<Protection, double>;
/// By level and then by rule set.
using Histograms = std::vector<std::vector<Histogram>>;

/// Which protection of a Region counts.
enum class Counting : std::uint8_t { Present, LowestSoFar };
Histograms histograms_of(const ReplicaLayout& layout, const std::vector<RegionGroup>& groups,
                         Counting counting);
Tolerance tolerance_of(const ReplicaLayout& layout, const std::vector<RegionGroup>& groups);

/// Among the running stores of known size.
template <class Stores, class Fill = decltype(&StoreLoad::fill)>
Fullness fullest_of(const Stores& stores, Fill fill = &StoreLoad::fill) {
  Fullness fullest;
  for (const auto& store : stores) {
    if (has_failed(store.state) || store.state == StoreState::Tombstone ||
        store.capacity_bytes <= 0)
      continue;
    const double share = std::invoke(fill, store);
    if (fullest.pod.empty() || share > fullest.share + 1e-9) fullest = {store.pod, share};
  }
  return fullest;
}

std::int64_t percent(double share);
/// "1 zone", or "none".
std::string tolerance_text(const Tolerance& tolerance);
Value tolerance_value(const Tolerance& tolerance);
Value fullness_value(const Fullness& fullness);
/// One moment of the fact `forecast`.
Value state_value(const Fullness& fullest, std::optional<double> share_at_most = {});

}  // namespace ballast::tidb
