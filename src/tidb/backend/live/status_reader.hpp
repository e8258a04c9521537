// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "../field_reader.hpp"
#include "ballast/tidb/model/live.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ballast::tidb {

/// What the operator wrote about one StatefulSet.
struct SetStatus {
  std::string key;  // set or StatefulSet name, where the status is a mapping of them
  std::optional<std::int64_t> replicas;
  std::optional<std::int64_t> ready_replicas;
  std::optional<std::int64_t> updated_replicas;
  std::optional<std::int64_t> observed_generation;
  std::string current_revision;
  std::string update_revision;
  std::string image;  // of the component's container; empty: not known
  Place place;
};

SetStatus read_set_status(FieldReader fields);

struct TidbMember {
  std::string name;
  bool healthy = true;
  std::optional<Time> since;
  std::string node;
};

struct ComponentStatus {
  std::vector<SetStatus> sets;  // in the order of the file
  bool is_list = false;
  bool is_empty = false;  // The operator writes {} until it has created the component.
  std::vector<Failure> failures;
  Place list_place;  // of its stores or members; no file: the status does not list them
};

/// The parts of a status that must still be matched with the sets and their pods.
struct StatusData {
  PerComponent<ComponentStatus> components;
  bool has_tiflash_stores = false;
  std::vector<TidbMember> tidb_members;
  std::map<std::uint64_t, Place> store_places;
  std::map<std::string, Place> member_places;
};

/// The status of the objects of one side; of heterogeneous clusters, all of them together. Phases,
/// stores and members are written to `live`.
StatusData read_status(const Documents& side, Live& live, Diagnostics& errors);

}  // namespace ballast::tidb
