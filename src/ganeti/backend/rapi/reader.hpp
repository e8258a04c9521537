// SPDX-License-Identifier: BSD-2-Clause
// The objects of the remote API's answers. Keys are read in the reference's order, because the
// first error wins.
#pragma once

#include "../objects/field_reader.hpp"
#include "../objects/move_inputs.hpp"
#include "ballast/ganeti/backend/objects/snapshot_builder.hpp"

namespace ballast::ganeti {

/// Call for all groups, then nodes, then instances, then info.
class RapiReader {
 public:
  explicit RapiReader(bool ignore_storage, bool state_of_record = false)
      : ignore_storage_(ignore_storage), state_of_record_(state_of_record) {}

  Status read_group(json::Value object);
  Status read_node(json::Value object);
  Status read_instance(json::Value object);
  Status read_info(json::Value object);

  Snapshot take() { return builder_.take(); }

 private:
  void read_memory(Instance& instance, FieldReader<>& data, const Owned& backend) const;
  Placement read_nodes(const std::string& instance, FieldReader<>& data) const;

  bool ignore_storage_;
  bool state_of_record_;
  bool has_storage_ = false;
  SnapshotBuilder builder_;
  MoveParameters parameters_;
};

}  // namespace ballast::ganeti
