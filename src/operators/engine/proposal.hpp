// SPDX-License-Identifier: BSD-2-Clause
// What a database proposes for an edit that is blocked, not safe, or needs review.
//
// A database never decides whether a proposal helps, because its model of the operator sees only
// where the operator stops. The engine plans each proposal as the user would give it, and judges
// that plan like any other. An accepted proposal with one stage is printed as a fix (fixes.hpp),
// and one with several stages as a route (route.hpp). A stage of a route can have a fix as its
// prerequisite, and so can another fix.
//
// A database may simulate to find out what to propose, such as how many nodes are missing.
#pragma once

#include <any>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/collect.hpp"
#include "operators/input/sources.hpp"
#include "plan/effects.hpp"

namespace ballast::engine {

using operators::Assignments;

/// Nodes that the user must add. They are inputs, so that the state of each later stage has them.
struct NewNodes {
  std::int64_t count = 0;
  operators::Sources nodes{};
  operators::Sources volumes{};

  void append(const NewNodes& more) {
    count += more.count;
    append_all(nodes, more.nodes);
    append_all(volumes, more.volumes);
  }
};

struct Proposal {
  std::string text{};
  plan::Loss loss = plan::Loss::None;
  std::string cost{};  ///< in words; empty if there is none
  Assignments set{};   ///< they join the stage that has the user's changes
  std::vector<std::string> commands{};
  std::string block{};  ///< the code of the block that the fix is for; empty for the first block
  /// What a fix without assignments changes, as a function of the database's own model. Only that
  /// database reads it, from Request::effects.
  std::any effect{};
  NewNodes new_nodes{};  ///< a route has them from its first stage on, and prints `text` for them
  /// The same fix with ever larger numbers. The smallest that is accepted takes its place.
  std::vector<Proposal> stronger{};
  /// It is left out if an earlier fix works and loses no more than this.
  std::optional<plan::Loss> yields_to{};

  /// The fields whose changes the stages below concern. If empty, they concern all but an upgrade.
  std::vector<std::string> paths{};
  std::vector<Assignments> before{};  ///< the stages that precede those changes, in order
  std::vector<Assignments> after{};
  Assignments peer_set{};  ///< like `set`, for each peer; only a route can have them
  bool is_route = false;   ///< even with one stage, so an edit that only needs review gets it too
  bool drops_changes = false;  ///< the proposal takes their place
  std::string end{};           ///< a clause about what stays different from the request
  /// An assumption that no stage may need. An accepted edit that has it gets this route too.
  std::string_view avoids{};

  [[nodiscard]] bool has_stages() const { return is_route || !before.empty() || !after.empty(); }
};

}  // namespace ballast::engine
