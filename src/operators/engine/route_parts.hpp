// SPDX-License-Identifier: BSD-2-Clause
// Divides an edit into the parts that a route can apply in different stages.
//
// The user's assignments keep their wording. The changes of a manifest become assignments too: the
// first stage takes the manifest and holds back what comes later, so nothing in the manifest is
// lost.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "operators/engine/procedure.hpp"

namespace ballast::engine {

/// The order of the operators' manuals.
enum class PartKind : std::uint8_t { Prerequisite, Upgrade, Growth, Other, Switch, Reduction };

/// One bit for each part of a division.
using PartSet = std::uint32_t;

struct EditPart {
  std::vector<std::string> paths{};
  PartKind kind = PartKind::Other;

  Assignments sets{};
  Assignments peer_sets{};
  Assignments manifest_sets{};  ///< needless in the first stage
  Assignments holds{};          ///< for the first stage, if the part comes later

  bool must_be_first = false;  ///< it is a guard, or no assignment can hold it back
  PartSet follows = 0;         ///< the parts that must be in earlier stages
};

struct Division {
  std::vector<EditPart> parts{};
  std::vector<std::string> ends{};  ///< clauses about how it ends differently from the request
  std::string_view avoids{};        ///< see Proposal
  bool has_proposals = false;
  /// With its effect, a stage has the user replace the servers that cannot follow the edit.
  Proposal replacement{};
  Proposal nodes{};  ///< that the user adds before the first stage

  [[nodiscard]] PartSet all() const { return (PartSet{1} << parts.size()) - 1; }
  /// The stage that applies `next` after `done`.
  [[nodiscard]] StageEdit stage(PartSet done, PartSet next) const;
};

/// The part that has these assignments, which are not the user's.
EditPart inserted_part(const Assignments& sets, PartKind kind);

/// The divisions to try, in order: one for each proposal that concerns the whole edit, one with all
/// other proposals, and one with none.
std::vector<Division> divisions_of(const Request& request, const Response& rejected);

}  // namespace ballast::engine
