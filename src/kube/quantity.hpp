// SPDX-License-Identifier: BSD-2-Clause
// Advice for a quantity whose unit Kubernetes does not accept.
#pragma once

#include <string>
#include <string_view>

#include "ballast/kube/quantity.hpp"

namespace ballast::kube {

/// "; did you mean 1T or 1Ti?" for "1TB". Empty unless `text` is a number with a familiar unit.
std::string quantity_advice(std::string_view text);

}  // namespace ballast::kube
