// SPDX-License-Identifier: BSD-2-Clause
// Which fdbcli can reach a database.
//
// An fdbcli of another minor version than the servers reaches no coordinator, and reports that just
// like an outage. An upgrade has three phases: the sidecars copy the new programs into each pod,
// all servers restart with them, and the pods get the new image. So the image's own fdbcli can be
// too old, and status.runningVersion is too old for a moment after the restart.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "doc/tree.hpp"

namespace ballast::kubectl {

/// A pod in which a command can run. Only FoundationDB needs more than its name.
struct ReadyPod {
  std::string name;
  std::string image;
  std::string sidecar_image;
  bool is_unified = false;
  std::int64_t created = 0;  ///< Unix seconds
};

ReadyPod read_ready_pod(const doc::Tree& pod);

struct Fdbcli {
  std::string pod;
  std::string program;
  /// Its version is not in doubt. Otherwise, only the operator's status can show an outage.
  bool proves_outage = false;
};

/// At most three programs, in the order in which to try them. `cluster` is the FoundationDBCluster.
std::vector<Fdbcli> choose_fdbcli(const doc::Tree& cluster, std::vector<ReadyPod> pods);

}  // namespace ballast::kubectl
