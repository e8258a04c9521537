// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/plan/plan.hpp"
#include "ballast/tidb/search/basis/input.hpp"
#include "ballast/tidb/search/basis/outcome.hpp"

#include <span>
#include <vector>

namespace ballast::tidb {

/// What shows that the step is made; empty where nothing lasting can be seen from outside.
/// `earlier` are the lines before it. The first step also waits until the edit is applied.
std::vector<plan::Gate> gates_of(const Input& input, std::span<const Line> earlier,
                                 const Line& step);

}  // namespace ballast::tidb
