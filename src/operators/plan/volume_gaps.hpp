// SPDX-License-Identifier: BSD-2-Clause
// Whether a list of volumes covers the pods that a plan starts.
#pragma once

#include <vector>

#include "core/find.hpp"
#include "core/result.hpp"

namespace ballast::operators {

/// `assumptions` are those of the scheduler. If it had to guess although volumes were given, this
/// adds what they lack, so that scheduling counts as not checked.
inline void add_volume_gaps(std::vector<CodedText>& assumptions, bool has_storage_classes) {
  if (contains(assumptions, "A-VOLUME-AFFINITY", &CodedText::code))
    assumptions.push_back({"A-VOLUMES-NOT-LISTED",
                           "the volumes that the list lacks do not tie their pods to a node"});
  if (!has_storage_classes && contains(assumptions, "A-PROVISIONING", &CodedText::code))
    assumptions.push_back(
        {"A-CLASSES-NOT-LISTED", "the StorageClasses of the new PVCs exist (none is listed)"});
}

}  // namespace ballast::operators
