// SPDX-License-Identifier: BSD-2-Clause
// The messages that the status of a working database often has.
//
// They say nothing against the database itself, so a health report only explains them. Each can
// still matter to some steps, and only a plan with such a step needs a review.
#pragma once

#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "fdb/model/cluster.hpp"

namespace ballast::fdb {

/// A sentence for each such message.
std::vector<std::string> everyday_messages(const Database& db);

/// The names of all other messages, which are problems of the database.
std::vector<std::string> serious_messages(const Database& db);

/// Adds a note for each such message, or a warning if it bears on the plan's steps.
void add_everyday_messages(const Database& db, plan::Plan& plan);

}  // namespace ballast::fdb
