// SPDX-License-Identifier: BSD-2-Clause
// The rows of LUXI answers. Fields are read in the reference's order, because the first error wins.
#pragma once

#include <string>

#include "../objects/move_inputs.hpp"
#include "ballast/ganeti/backend/luxi/reply.hpp"
#include "ballast/ganeti/backend/objects/snapshot_builder.hpp"

namespace ballast::ganeti {

std::string node_query(bool ignore_storage);
std::string instance_query();
std::string group_query();

/// Call for all groups, then nodes, then instances, then the cluster information.
class LuxiReader {
 public:
  explicit LuxiReader(bool ignore_storage) : ignore_storage_(ignore_storage) {}

  Status read_group(const LuxiRow& row);
  Status read_node(const LuxiRow& row);
  Status read_instance(const LuxiRow& row);
  Status read_cluster(json::Value info);

  Snapshot take() { return builder_.take(); }

 private:
  bool ignore_storage_;
  SnapshotBuilder builder_;
  MoveParameters parameters_;
};

}  // namespace ballast::ganeti
