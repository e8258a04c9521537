// SPDX-License-Identifier: BSD-2-Clause
// The StorageClasses that operator v1 looks up, although running pods do not need them.
//
// It looks up each class that a spec names whenever it updates the status of the component, and the
// class of each PVC before it restarts a TiKV pod. If a lookup fails, it retries for ever. The
// sources are pkg/manager/volumes and pkg/manager/member/tikv_upgrader.go in v1.6.6.
#pragma once

#include <optional>
#include <string>

#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// Whether the operator makes these lookups at all.
bool looks_up_classes(const Input& input);

/// A class in the spec of a running set whose absence ends every reconcile. None if the inputs list
/// no classes.
std::optional<std::string> missing_spec_class(const Input& input, const SetSpec& spec);

struct ClaimClass {
  std::string claim;
  std::string name;  ///< empty if the PVC has no class
};

/// A PVC of the running TiKV pod whose class the operator does not find. None if the inputs list no
/// classes.
std::optional<ClaimClass> missing_claim_class(const Input& input, const LiveSet& set,
                                              const LivePod& pod);

}  // namespace ballast::tidb
