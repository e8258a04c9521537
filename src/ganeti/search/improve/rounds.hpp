// SPDX-License-Identifier: BSD-2-Clause
// Which searches are made, from where, and with how much of the work.
#pragma once

#include "lane.hpp"

namespace ballast::ganeti {

/// `result` holds the step-by-step plan, and then the best that was found.
void search_in_rounds(const SearchTask& task, const ImproveOptions& wish, ImproveResult& result);

}  // namespace ballast::ganeti
