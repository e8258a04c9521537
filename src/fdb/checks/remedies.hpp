// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/fdb/checks/remedies.hpp"

namespace ballast::fdb {

/// The fix of a line of the table, with the number in the place of each `{}` if the line counts.
operators::Remedy numbered(const RemedyEdit& edit, int number);

}  // namespace ballast::fdb
