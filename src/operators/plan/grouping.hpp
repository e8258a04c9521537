// SPDX-License-Identifier: BSD-2-Clause
// Divides nodes into the fewest waves. This is the colouring of a hypergraph.
#pragma once

#include <cstddef>
#include <functional>
#include <vector>

namespace ballast::operators {

using NodeGroup = std::vector<std::size_t>;

struct WaveConstraint {
  NodeGroup nodes;
  /// Whether two or more of `nodes` may be down together. A single one always may.
  std::function<bool(const NodeGroup&)> admits;
};

struct Grouping {
  std::vector<NodeGroup> waves;  ///< each in ascending order, and sorted by their first nodes
  bool is_fewest = false;        ///< false if the search reached its limit
};

/// Groups the nodes 0 to `count` - 1, at most `most` in a wave. The work is limited by the size of
/// the input and not by the clock, so the result is the same on every machine.
Grouping group_nodes(std::size_t count, const std::vector<WaveConstraint>& constraints,
                     std::size_t most);

}  // namespace ballast::operators
