// SPDX-License-Identifier: BSD-2-Clause
// `roll`: the waves in which the nodes of a pool can go down.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "ballast/kube/scheduling_state.hpp"
#include "ballast/operators/cli/system.hpp"
#include "operators/plan/wave.hpp"

namespace ballast::operators {

/// A database that no planner could load.
struct UnreadDatabase {
  std::string label;
  std::string reason;
  std::optional<NameSet> nodes;  ///< none if they are not known either
};

struct Pool {
  std::vector<std::unique_ptr<PoolDatabase>> databases;
  std::vector<UnreadDatabase> unread;
  kube::SchedulingState objects;
  std::vector<plan::CodedText> assumptions;
};

NameSet unready_nodes(const Pool& pool);

/// The pool of the one database that hfdb or htidb has read from files. `objects` may be null.
Pool pool_of(std::unique_ptr<PoolDatabase> database, const kube::SchedulingState* objects);

/// Applies the rules of a wave that concern Kubernetes and the operator to the temporary drain of
/// the pool's only database.
void judge_drain(const Pool& pool, const NameSet& nodes, plan::Plan& drain);

/// Plans the nodes that `names` and the selector leave. Fails if that is none, or if a name is not
/// known. The caller sets the tool and the options of the plan.
Result<plan::Plan> plan_roll(Pool pool, const std::vector<std::string>& names,
                             const CommonSettings& settings);
/// Judges the waves of a saved plan on the pool as it is now. A wave that is no longer safe has a
/// block, and nodes that no longer exist are left out.
plan::Plan recheck_roll(Pool pool, const plan::Plan& saved);

Answer present_roll(const Program& program, Pool pool, const std::vector<std::string>& names,
                    const CommonSettings& settings, Value options, cli::Streams& streams);

}  // namespace ballast::operators
