// SPDX-License-Identifier: BSD-2-Clause
// Separates the documents in a program's output from its messages. The planners and the gate both
// read their files through this, so that one file means the same to them.
#pragma once

#include <string>
#include <string_view>

#include "core/result.hpp"

namespace ballast::kube {

/// `output` without the notices at its start. If Helm printed it, Helm's log, the header of a
/// release and its notes are removed too. Empty lines replace them, which keeps the line numbers.
/// Fails with kFailedQuery if the output reports an error, because it may then be incomplete.
Result<std::string> without_messages(std::string_view output, const std::string& file);

}  // namespace ballast::kube
