// SPDX-License-Identifier: BSD-2-Clause
// The edits of a group that the API server accepts, but that operator v2.0.0 can never complete.
#pragma once

#include <optional>

#include "../simulation/journal.hpp"
#include "group_state.hpp"

namespace ballast::tidb {

/// Why a new instance of the group gets no pod.
std::optional<Violation> creation_failure(const GroupState& group);
/// Why the rollout stops at this instance.
std::optional<Violation> update_failure(const GroupState& group, const Instance& instance);
/// Why a deleted group never disappears.
std::optional<Violation> deletion_failure(const GroupState& group);

}  // namespace ballast::tidb
