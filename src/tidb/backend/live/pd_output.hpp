// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "../../../operators/input/evidence.hpp"
#include "../../model/pd_scheduling.hpp"
#include "ballast/tidb/backend/pd_dump.hpp"

namespace ballast::tidb {

/// One list of stores or members, with what identifies its cluster.
struct PdResponse {
  Place place;
  bool has_stores = false;  ///< otherwise it has members
  std::vector<std::string> hosts{};
  std::vector<std::string> ids{};  ///< of the members, or the store_identity of the stores
  std::string cluster_id{};
};

/// What pd-ctl printed, and where and when.
struct PdOutput : PdData {
  std::vector<PdResponse> responses;
  std::map<std::uint64_t, operators::Statement> store_statements;
  operators::Statement absent_store;  ///< what the newest store list says about any other store
  std::map<std::string, Place> member_places;
  bool are_rules_off = false;
  PdScheduling scheduling;
};

/// read_pd, which also reports its times. If two outputs disagree, `evidence` chooses.
PdOutput read_pd_output(const std::vector<SourceText>& sources, operators::InputEvidence& evidence,
                        Diagnostics& errors);

/// Reads the output of `store limit`, `scheduler show`, `scheduler config evict-leader-scheduler`,
/// or any of `config placement-rules`. Returns false if the document is none of them.
bool read_scheduling(const doc::Tree& document, PdScheduling& into, Diagnostics& errors);
/// Reads the section `schedule` of PD's configuration.
void read_schedule_settings(const doc::Tree& schedule, PdScheduling& into, Diagnostics& errors);
/// PD ignores a level that is not one of the location labels.
Isolation isolation_of(const doc::Tree& labels, const std::string& level);

/// Store IDs are small numbers, so only the ID and the pod together identify a store.
inline std::string store_identity(const Store& store) {
  return std::to_string(store.id) + " on " + store.pod;
}

/// A store never leaves the state Tombstone, so that state is newer than any other.
operators::Statement statement_of(StoreState state, Place place);
operators::Statement statement_of(const Member& member, Place place);

}  // namespace ballast::tidb
