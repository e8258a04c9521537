// SPDX-License-Identifier: BSD-2-Clause
// How every format describes the stages of a procedure, and the route to a rejected edit.
#pragma once

#include <vector>

#include "report/text/summary.hpp"

namespace ballast::report {

/// One remark without a label for each stage: what it changes, its findings, its effort and
/// verdict, and what to wait for afterwards. Empty for a single edit.
std::vector<Remark> stage_remarks(const plan::Plan& plan);

Summary procedure_summary(const plan::Plan& procedure);

/// The route as a fix, if the plan has no block. A block lists it among its own fixes.
std::vector<Remark> route_remarks(const plan::Plan& plan);

/// Both kinds of remark, for the formats that print a whole plan.
std::vector<Remark> staging_remarks(const plan::Plan& plan);

/// "Warning: text", or the text alone.
std::string remark_text(const Remark& remark);

}  // namespace ballast::report
