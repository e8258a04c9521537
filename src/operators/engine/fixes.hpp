// SPDX-License-Identifier: BSD-2-Clause
// Plans the proposals that have one stage; see proposal.hpp.
//
// If none is accepted, the first one that gets past the block becomes the prerequisite for the
// fixes of the block behind it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "operators/engine/procedure.hpp"

namespace ballast::engine {

struct TriedFix {
  Proposal proposal;
  std::shared_ptr<Response> response{};  ///< null for advice, which cannot be planned
  /// Safe, unless its plan is rejected or fails a check that the edit alone does not fail.
  report::Level level = report::Level::Safe;
  std::string flaw{};  ///< the clause of that failure
  std::string flaw_code{};
  /// Its plan is rejected for a cause that neither the cluster nor the edit shows without it.
  bool is_to_blame = false;
};

enum class FixList : std::uint8_t {
  Advice,
  WithHarmful,  ///< for a caller that wants to know what lies behind the block
};

/// Lists the fixes of each block, the accepted ones first. One that is rejected is listed only if
/// another problem of the edit is the cause, or as the last resort for a failed cluster. A rule
/// that spreads the pods is added to its warning only if it settles the scheduler's choice.
///
/// Returns what the least harmful fix loses, among those without a flaw.
std::optional<plan::Loss> add_fixes(const Query& query, const Planner& planner, Response& response,
                                    FixList list = FixList::Advice);

/// Whether EditFacts::later_edit is rejected after `last_stage`, although `start` accepts it.
bool blocks_later_edit(const Query& start, const Query& last_stage, const EditFacts& facts,
                       const Planner& planner);

/// The first fix with which the blocked stage is accepted, among those that the caller admits.
std::optional<TriedFix> prerequisite_of(const Query& stage, const Planner& planner,
                                        const std::function<bool(const Proposal&)>& admits);

}  // namespace ballast::engine
