// SPDX-License-Identifier: BSD-2-Clause
// What the operators do to existing volumes if the spec names another StorageClass.
//
// The class of a PVC is immutable. Operator v2, and v1 with the feature gate VolumeModifying,
// instead apply the type, the IOPS and the throughput of the new class to the disk through the API
// of AWS or Azure, and record the class in an annotation of the PVC. For any other provisioner,
// only new PVCs get the class. The sources are pkg/manager/volumes in v1.6.6 and pkg/volumes in
// v2.0.0.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tidb/simulation/simulation.hpp"

namespace ballast::tidb {

/// Whether the existing volumes of the desired set can get its classes and sizes in place, if
/// operator v1 has the feature gate VolumeModifying. False if the inputs do not show it.
bool can_modify_in_place(const Input& input, const SetSpec& set);

/// Why the volumes of this class cannot grow; empty if nothing is known against it.
std::string_view expansion_obstacle(const Live& live, const std::string& storage_class);

/// The class of the volumes that the set has for this PVC template. Empty for the default class.
std::string running_class(const Live& live, const LiveSet& set, const std::string& claim_template);

class VolumeModifier : public ComponentView {
 public:
  using ComponentView::ComponentView;

  /// Adds a step for each volume of `pods` that gets another class, or warns that it does not.
  void modify(const SetSpec& spec, std::span<const LivePod> pods) const;
};

}  // namespace ballast::tidb
