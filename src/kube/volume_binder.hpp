// SPDX-License-Identifier: BSD-2-Clause
// The private declarations of ballast/kube/volume_binder.hpp.
#pragma once

#include <string>

#include "ballast/kube/volume_binder.hpp"

namespace ballast::kube {

/// Whether the state lists the StorageClasses, and neither they nor a volume have this name.
bool is_missing_class(const SchedulingState& state, const std::string& name);

/// The fix for such a class, which names the nearest one or else all.
std::string missing_class_advice(const SchedulingState& state, const std::string& name);

}  // namespace ballast::kube
