// SPDX-License-Identifier: BSD-2-Clause
// The charts and the map of nodes on an HTML page.
#pragma once

#include <string>

#include "ballast/plan.hpp"
#include "report/html/page.hpp"

namespace ballast::report {

/// Before and after: a bar chart per gauge with what changes most, a table for all else that
/// changes. Empty where nothing does.
std::string html_charts(const PageView& page);

/// The score's metrics with their storage units; empty without a score.
std::string html_score(const plan::Plan& plan);

/// All nodes at a glance: a cell each, coloured by how full it is, its left half before and its
/// right half after the plan; a choice of what is shown. Groups and locations (Plan::objects,
/// "node") are frames. Empty where the plan has no gauges.
std::string html_map(const PageView& page);

/// The nodes of a roll, with a row for each wave and a column for each zone.
std::string html_waves(const plan::Plan& plan);

/// The pods of a database by zone, before and after, with the fill of their disks. Empty if the
/// plan lists no pods.
std::string html_pods(const plan::Plan& plan);

/// The picture of a density conversion or of a bin packing: the servers in each pod, or the pods in
/// each logical fault domain. Empty for other plans.
std::string html_subject(const plan::Plan& plan);

/// A sentence with the number of logical fault domains. Empty unless the plan is a bin packing.
std::string packing_title(const plan::Plan& plan);

/// How many nodes are how full, before and after, for each gauge. Empty as above.
std::string html_histograms(const PageView& page);

}  // namespace ballast::report
