// SPDX-License-Identifier: BSD-2-Clause
// The waves in which the nodes of a pool can go down.
#pragma once

#include <optional>

#include "operators/judge/pool.hpp"

namespace ballast::operators {

struct RollSettings {
  bool allows_unsafe = false;
  std::optional<std::int64_t> node_minutes;  ///< from the drain of a node until its pods are back
};

/// Groups the nodes into waves of at most `most`. The caller sets the tool and the options.
plan::Plan plan_waves(Pool pool, NameSet nodes, std::size_t most, RollSettings settings);

struct LiveWave {
  plan::Plan plan;
  RollFacts facts;  ///< of its first wave
};

/// Plans the nodes for a running script. If `recorded` has a wave, the nodes stay together whatever
/// blocks them, and the pods that its drain has stopped are no failures.
LiveWave plan_live_wave(Pool pool, NameSet nodes, RollSettings settings, const RollFacts& recorded);

/// Judges the waves of a saved plan on the pool as it is now. A wave that is no longer safe has a
/// block, and nodes that no longer exist are left out.
plan::Plan recheck_roll(Pool pool, const plan::Plan& saved);

}  // namespace ballast::operators
