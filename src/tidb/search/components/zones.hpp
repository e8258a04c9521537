// SPDX-License-Identifier: BSD-2-Clause
// Warnings about how PD members and TiKV stores are spread over zones.
#pragma once

#include "../simulation/simulation.hpp"

namespace ballast::tidb {

/// Warns if the loss of one zone would cost PD its quorum.
void review_pd_zones(Simulation& simulation);

/// Warns if a step empties a zone, or if the loss of one zone would cost Regions their quorum.
void review_tikv_zones(Simulation& simulation);

}  // namespace ballast::tidb
