// SPDX-License-Identifier: BSD-2-Clause
// Compares the status of the FoundationDBCluster with its pods and with the database's status.
#pragma once

#include <span>

#include "../../operators/input/evidence.hpp"
#include "ballast/doc/tree.hpp"
#include "ballast/fdb/model/cluster.hpp"

namespace ballast::fdb {

struct InputDocuments {
  const doc::Tree& resource;
  std::span<const doc::Tree> objects;
  const doc::Tree* status;  ///< null if none was given
};

/// Reports the identity that the database's status states. `cluster` holds what the readers found,
/// without any assumption.
void identify_database(const Cluster& cluster, const InputDocuments& documents,
                       operators::InputEvidence& evidence);

/// Changes `cluster` on each point for which `evidence` prefers the operator's status.
void reconcile_inputs(Cluster& cluster, const InputDocuments& documents,
                      operators::InputEvidence& evidence);

}  // namespace ballast::fdb
