// SPDX-License-Identifier: BSD-2-Clause
// Whether TiFlash can serve its tables while some of its stores are down.
//
// TiFlash has only learners, so a Region needs no majority there: one running replica is enough.
// TiDB keeps a placement rule in PD for each table with TiFlash replicas. No input lists the
// Regions, so a Region is taken to have as many replicas on the stopped stores as its rules allow.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tidb/simulation/pd/assessment.hpp"

namespace ballast::tidb {

inline constexpr std::string_view kTiflashRuleGroup = "tiflash";

/// In order of increasing concern.
enum class Readable : std::uint8_t {
  Yes,
  IfIsolated,  ///< only if PD has spread every Region as the location labels of its rule ask
  Unknown,     ///< the inputs lack PD's stores or its placement rules
  No,
};

struct TiflashReads {
  Readable readable = Readable::Yes;
  std::string loss{};  ///< with Readable::No, a clause that names the rule and the pods
};

inline ReplicaLayout tiflash_layout(const Input& input) {
  return layout_of(store_changes(input, {}, Component::Tiflash));
}

/// Whether every table keeps a replica if the pods in `stopped` go down beside the failed ones.
/// They may be of any component. The answer is yes if none of them is a running TiFlash pod.
TiflashReads tiflash_reads(const Live& live, const ReplicaLayout& layout, const PodNames& stopped);

/// The worst result of the restarts among the steps.
TiflashReads tiflash_reads_during(const Input& input, const std::vector<Line>& steps);

void add_tiflash_finding(const TiflashReads& reads, std::vector<plan::Warning>& warnings,
                         std::vector<CodedText>& assumptions);

}  // namespace ballast::tidb
