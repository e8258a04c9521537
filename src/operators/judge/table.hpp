// SPDX-License-Identifier: BSD-2-Clause
// The kinds of conditions, the effects of commands, and the level of each pair.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "ballast/plan.hpp"

namespace ballast::judge {

/// docs/checks.md explains each kind. A health report lists them in this order.
enum class Kind : std::uint8_t {
  ClusterDeleted,
  OperatorDown,
  OperatorElsewhere,
  OperatorNotFound,
  OperatorNotGiven,
  Paused,
  NodeNotReady,
  NodePressure,
  NodesNotGiven,
  NodeNotListed,
  EvictionPending,
  GoingDown,
  RollUnfinished,
  PodFailed,
  PodAbandoned,
  PodCrashed,
  PodStarting,
  PodTerminating,
  PlannedOutage,
  ReplicasAway,
  PodStranded,
  VolumeLost,
  VolumeMissing,
  VolumeShort,
  ClaimsNotGiven,
  BudgetBlocks,
  BudgetTooLoose,
  BudgetMissing,
  InputsInDoubt,
  EvidenceMissing,
  EvidenceOptional,
  ChangeBlocked,
  DangerAhead,
  // Each database detects the kinds from here on.
  Unavailable,
  BeyondTolerance,
  ServerFailed,
  ReplicasMissing,
  ReplicasUnverified,
  LowTolerance,
  Healing,
  Maintenance,
  PodStuck,
  StartFails,
  SpaceLow,
  SpaceUnknown,
  LoadUnknown,
  ReserveNear,
  ServerFull,
  SpaceExhausted,
  LogSpaceLow,
  LogTimeShort,
  LogsFilling,
  ServerLags,
  RegionLags,
  DiskErrors,
  MovementStopped,
  BalancingStopped,
  NoLeaders,
  UnplannedRemoval,
  RolloutRunning,
  ChangeUnfinished,
  TroubleAhead,
  Locked,
  BackupLags,
  Unsettled,
  Mismatch,
};
inline constexpr Kind kFirstOwnKind = Kind::Unavailable;
inline constexpr std::size_t kKindCount = static_cast<std::size_t>(Kind::Mismatch) + 1;

/// "It" is a pod of the condition. A peer is a running pod that stands in for one.
enum class Effect : std::uint8_t {
  Edits,  ///< every plan that the operator carries out, even one without steps
  NeedsOperator,
  MovesData,
  Shrinks,  ///< a running pod with data is removed, and its role ends with fewer pods
  RestartsOther,
  RestartsPeer,
  RestartsIt,
  RemovesIt,  ///< all pods of the condition are removed; this cell replaces that of Edits
  Drains,     ///< every temporary drain or wave that stops a pod of the database
  NeedsRecreation,
  EvictsPeer,
  EvictsIt,
  StopsLastSpare,  ///< a peer is restarted or evicted, and no further failure is tolerated then
  FailsOver,       ///< another region becomes the primary one
};
inline constexpr std::size_t kEffectCount = static_cast<std::size_t>(Effect::FailsOver) + 1;

/// In order of increasing concern.
enum class Level : std::uint8_t {
  Irrelevant,
  Simulated,  ///< the simulation or the table of evidence reports it, if it matters
  Assumed,
  Note,
  Cured,
  Open,
  Existing,
  Severe,  ///< an existing danger, which the stop of any process makes worse
  Caution,
  Danger,
  Block,
};

/// What a condition means for a health report, in order of increasing concern.
enum class Grade : std::uint8_t {
  Assumed,  ///< healthy, and the report says what it assumes
  Note,     ///< healthy
  Unseen,   ///< unchecked, but a read-only account may never see more, so cron sends no mail
  Unchecked,
  Progress,  ///< caution; a part of a change or of a maintenance
  Strain,    ///< caution; it usually ends by itself
  Caution,
  Unhealthy,
};

enum class Purpose : std::uint8_t { Health, Edit, Drain };

/// An empty code stands for the one before it.
struct Codes {
  std::string report{};  ///< in a health report
  std::string plan{};    ///< in a plan that only inherits the condition
  std::string edit{};    ///< if the steps of an edit make it matter
  std::string drain{};   ///< if a drain does
};

std::string_view name_of(Kind kind);
std::optional<Kind> kind_named(std::string_view name);
Grade grade_of(Kind kind);
Level level_of(Kind kind, Effect effect);
/// False if the kind cannot change the answer, so that nobody needs to look for it.
bool matters_for(Kind kind, Purpose purpose);
/// Fills the empty codes with those that the database has for the kind.
Codes completed(Codes codes, Kind kind, plan::System system);
/// The code of the block for a kind that has a cell with that level.
std::string_view block_code(Kind kind);

}  // namespace ballast::judge
