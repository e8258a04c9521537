// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/table.hpp"

#include <algorithm>
#include <array>

#include "core/find.hpp"

namespace ballast::judge {
namespace {

/// In the order of Level: irrelevant, simulated, assumed, note, cured (K), open (U), existing,
/// severe (X), caution, danger and block.
constexpr std::string_view kLevelLetters = "-=ANKUEXCDB";

using CodeList = std::array<std::string_view, 4>;  ///< in the order of Codes

struct KindRow {
  Kind kind;
  std::string_view name;
  Grade grade;
  std::string_view cells;  ///< one letter for each effect; spaces only separate them
  std::string_view block = {};
  CodeList fdb = {};   ///< empty if each condition brings the code of its source
  CodeList tidb = {};  ///< empty if they are the same
};

using enum Kind;

// clang-format off
constexpr auto kKinds = std::to_array<KindRow>({
    //                                                          Edits, NeedsOperator, MovesData, Shrinks
    //                                                          |        RestartsOther, RestartsPeer, RestartsIt, RemovesIt
    //                                                          |        |        Drains, NeedsRecreation, EvictsPeer, EvictsIt
    //                                                          |        |        |        StopsLastSpare, FailsOver
    {ClusterDeleted,    "cluster-deleted",    Grade::Unhealthy, "E D - -  - - - -  D D - -  - -", "", {"W-CLUSTER-DELETED"}, {"W-NOT-SETTLED"}},
    {OperatorDown,      "operator-down",      Grade::Caution,   "E B - -  - - - -  E B - -  - -", "B-NOT-RECONCILED", {"operator-inactive", "W-OPERATOR-DOWN", "", "W-NO-RETURN"}, {"W-OPERATOR-DOWN", "", "", "W-NO-RETURN"}},
    {OperatorElsewhere, "operator-elsewhere", Grade::Caution,   "U U - -  - - - -  - U - -  - -", "", {"operator-inactive"}},
    {OperatorNotFound,  "operator-not-found", Grade::Unseen,    "- U - -  - - - -  - U - -  - -", "", {"A-NO-OPERATOR"}},
    {OperatorNotGiven,  "operator-not-given", Grade::Assumed,   "- A - -  - - - -  - A - -  - -", "", {"A-OPERATOR"}},
    {Paused,            "paused",             Grade::Caution,   "C C - -  - - - -  E B - -  - -", "B-NOT-RECONCILED", {"W-PAUSED", "W-NOT-SETTLED", "W-PAUSED", "W-NO-RETURN"}},
    {NodeNotReady,      "node-not-ready",     Grade::Unhealthy, "E - - -  - - - -  E - B B  - -", "B-DEGRADED", {"W-NODE-NOT-READY"}},
    {NodePressure,      "node-pressure",      Grade::Caution,   "E - - -  - - - K  E - C -  - -", "", {"W-NOT-SETTLED"}},
    {NodesNotGiven,     "nodes-not-given",    Grade::Assumed,   "- - - -  A - - -  A - - -  - -", "", {"A-NODES"}},
    {NodeNotListed,     "node-not-listed",    Grade::Unchecked, "- - - -  U - - -  U - - -  - -", "", {"A-NODE-NOT-LISTED"}},
    {EvictionPending,   "eviction-pending",   Grade::Caution,   "E - - -  - C - K  E - B -  - -", "B-DEGRADED", {"W-NOT-SETTLED"}},
    {GoingDown,         "going-down",         Grade::Progress,  "N - - -  - D - -  - - B -  - -", "B-DEGRADED", {"W-GOING-DOWN"}},
    {RollUnfinished,    "roll-unfinished",    Grade::Progress,  "N - - -  - - - -  N - - -  - -", "", {"W-ROLL-UNFINISHED"}},
    {PodFailed,         "pod-failed",         Grade::Unhealthy, "E - - -  C C - K  E - C -  - -", "", {"unhealthy", "", "restart-while-degraded"}, {"pod-not-ready", "W-UNHEALTHY", "W-RESTART-WHILE-UNHEALTHY"}},
    {PodAbandoned,      "pod-abandoned",      Grade::Unhealthy, "E - - -  - - - K  N - - -  - -", "", {"unhealthy"}, {"pod-not-ready", "W-UNHEALTHY"}},
    {PodCrashed,        "pod-crashed",        Grade::Caution,   "E - - -  - - - -  E - - -  - -", "", {"W-NOT-SETTLED"}},
    {PodStarting,       "pod-starting",       Grade::Progress,  "N - - -  - - - -  N - C -  - -", "", {"W-POD-AWAY"}},
    {PodTerminating,    "pod-terminating",    Grade::Progress,  "E - - -  - - - -  E - C -  - -", "", {"W-POD-AWAY"}, {"W-NOT-SETTLED"}},
    {PlannedOutage,     "planned-outage",     Grade::Progress,  "E - - -  - - - -  N - C -  - -", "", {"W-POD-AWAY"}},
    {ReplicasAway,      "replicas-away",      Grade::Progress,  "N - - -  = = - -  N - B -  - -", "B-DEGRADED", {"W-REPLICAS-AWAY"}},
    {PodStranded,       "pod-stranded",       Grade::Caution,   "N - - -  - - D -  - - - B  - -", "B-NODE", {"W-NO-RETURN"}},
    {VolumeLost,        "volume-lost",        Grade::Unhealthy, "E - - -  - - D -  E - - D  - -", "", {"W-VOLUME-LOST"}, {"W-NOT-SETTLED", "", "W-VOLUME-LOST"}},
    {VolumeMissing,     "volume-missing",     Grade::Caution,   "E - - -  - - C -  E - - C  - -", "", {"W-NOT-SETTLED", "", "outage-no-volume"}, {"W-NOT-SETTLED", "", "W-CLAIM-MISSING"}},
    {VolumeShort,       "volume-short",       Grade::Progress,  "E - - -  - - - -  E - - -  - -", "", {"W-NOT-SETTLED"}},
    {ClaimsNotGiven,    "claims-not-given",   Grade::Assumed,   "- - - -  - - U -  - - - U  - -", "", {"A-CLAIMS-NOT-LISTED"}},
    {BudgetBlocks,      "budget-blocks",      Grade::Note,      "- - - -  - - - -  - - - B  - -", "B-BUDGET", {"N-BUDGET-BLOCKS", "W-BUDGET"}},
    {BudgetTooLoose,    "budget-too-loose",   Grade::Note,      "- - - -  - - - -  - - - -  - -", "", {"N-BUDGET-TOO-LOOSE"}},
    {BudgetMissing,     "budget-missing",     Grade::Note,      "- - - -  - - - -  - - - -  - -", "", {"N-BUDGET-MISSING"}},
    {InputsInDoubt,     "inputs-in-doubt",    Grade::Caution,   "U - - -  - - - -  U - - -  - -"},
    {EvidenceMissing,   "evidence-missing",   Grade::Unchecked, "= - - -  - - - -  = - - -  - -"},
    {EvidenceOptional,  "evidence-optional",  Grade::Unseen,    "= - - -  - - - -  = - - -  - -"},
    {ChangeBlocked,     "change-blocked",     Grade::Unhealthy, "= - - -  - - - -  E - - -  - -", "", {"blocked", "W-NOT-SETTLED"}},
    {DangerAhead,       "danger-ahead",       Grade::Unhealthy, "= - - -  - - - -  D - - -  - -"},
    {Unavailable,       "unavailable",        Grade::Unhealthy, "X - - D  X X X X  X - B X  - -", "B-DEGRADED", {"unavailable"}, {"", "W-UNHEALTHY"}},
    {BeyondTolerance,   "beyond-tolerance",   Grade::Unhealthy, "X - - D  X X X X  X - B X  - -", "B-DEGRADED", {"beyond-tolerance"}},
    {ServerFailed,      "server-failed",      Grade::Unhealthy, "E - - -  C C - K  E - C -  - -", "", {}, {"", "W-UNHEALTHY", "W-RESTART-WHILE-UNHEALTHY"}},
    {ReplicasMissing,   "replicas-missing",   Grade::Unhealthy, "E - - -  = = - K  E - B -  - -", "B-DEGRADED", {"replication", "degraded"}, {"replication", "W-UNHEALTHY"}},
    {ReplicasUnverified, "replicas-unverified", Grade::Caution, "E - - -  - C - K  E - C -  - -", "", {"replicas-unverified"}},
    {LowTolerance,      "low-tolerance",      Grade::Caution,   "E - - -  = = - -  E - B -  - -", "B-DEGRADED", {"degraded"}},
    {Healing,           "healing",            Grade::Progress,  "N - - -  = = - -  N - B -  - -", "B-DEGRADED", {"data-unhealthy", "W-REPLICAS-AWAY"}},
    {Maintenance,       "maintenance",        Grade::Progress,  "= - - -  - - - -  = - B -  - -", "B-DEGRADED", {"maintenance", "W-REPLICAS-AWAY"}},
    {PodStuck,          "pod-stuck",          Grade::Caution,   "E - - -  - - - -  E - - -  - -", "", {"W-POD-STUCK"}},
    {StartFails,        "start-fails",        Grade::Caution,   "E - - -  - - = -  N - - D  - -", "", {"W-NOT-SETTLED", "", "U-SETTING-REJECTED"}},
    {SpaceLow,          "space-low",          Grade::Caution,   "E - = -  - - - -  E - - -  - -", "", {"low-space", "tight-space"}, {"W-STORE-FULL"}},
    {SpaceUnknown,      "space-unknown",      Grade::Unseen,    "- - = -  - U - -  - - U -  - -"},
    {LoadUnknown,       "load-unknown",       Grade::Assumed,   "- - - -  - A - -  - - A -  - -", "", {"log-rate-unknown"}},
    {ReserveNear,       "reserve-near",       Grade::Caution,   "E - = -  - - C -  E - - C  - -", "", {"W-STORE-FULL", "", "W-STORE-TIGHT"}},
    {ServerFull,        "server-full",        Grade::Unhealthy, "E - = -  - C - K  E - C -  - -", "", {"store-unhealthy", "W-UNHEALTHY", "W-WRITES-STOP"}},
    {SpaceExhausted,    "space-exhausted",    Grade::Unhealthy, "X - = D  - D - K  X - D -  - -", "", {"throttled", "tight-space"}, {"store-unhealthy", "W-UNHEALTHY", "W-WRITES-STOP"}},
    {LogSpaceLow,       "log-space-low",      Grade::Caution,   "E - - -  - - - -  E - D -  - -", "", {"low-space", "tight-space"}},
    {LogTimeShort,      "log-time-short",     Grade::Caution,   "- - - -  - C - -  - - D -  - -", "", {"log-time", "", "log-deadline"}},
    {LogsFilling,       "logs-filling",       Grade::Unhealthy, "X - - -  - D - X  X - D D  - -", "", {"log-time", "", "log-deadline"}},
    {ServerLags,        "server-lags",        Grade::Strain,    "E - - -  - C - -  E - C -  D -", "", {"lag", "", "outage-lag"}, {"lag"}},
    {RegionLags,        "region-lags",        Grade::Strain,    "E - - -  - - - -  E - - -  - D", "", {"lag", "", "outage-lag"}},
    {DiskErrors,        "disk-errors",        Grade::Unhealthy, "E - - -  = = - K  E - C -  = -", "", {"unhealthy"}},
    {MovementStopped,   "movement-stopped",   Grade::Caution,   "E - D -  - - - -  E - - -  - -", "", {"W-MOVEMENT-STOPPED", "", "distribution-off"}, {"W-MOVEMENT-STOPPED", "", "W-SCHEDULING-STOPPED"}},
    {BalancingStopped,  "balancing-stopped",  Grade::Caution,   "E - - -  - - - -  E - - -  - -", "", {"W-NOT-SETTLED"}},
    {NoLeaders,         "no-leaders",         Grade::Strain,    "E - - -  - - - -  N - - -  - -", "", {"W-NOT-SETTLED"}},
    {UnplannedRemoval,  "unplanned-removal",  Grade::Caution,   "E - - -  - - - -  E - - -  - -", "", {"not-reconciled", "W-NOT-SETTLED"}, {"W-UNHEALTHY"}},
    {RolloutRunning,    "rollout-running",    Grade::Progress,  "= - - -  - - - -  C - D -  - -", "", {"not-reconciled", "outage-overlap"}, {"W-ROLLOUT", "W-DRAIN-IN-ROLLOUT"}},
    {ChangeUnfinished,  "change-unfinished",  Grade::Progress,  "= - - -  - - - -  N - - -  - -", "", {"not-reconciled"}},
    {TroubleAhead,      "trouble-ahead",      Grade::Caution,   "= - - -  - - - -  E - - -  - -", "", {"", "W-NOT-SETTLED"}},
    {Locked,            "locked",             Grade::Caution,   "E - - -  - - - -  E - - -  - -", "", {"locked"}},
    {BackupLags,        "backup-lags",        Grade::Caution,   "E - - -  - - - -  E - - -  - -", "", {"backup-lag"}},
    {Unsettled,         "unsettled",          Grade::Caution,   "E - - -  - - - -  E - - -  - -", "", {"W-NOT-SETTLED", "W-NOT-SETTLED"}},
    {Mismatch,          "mismatch",           Grade::Caution,   "= - - -  - - - -  - - - -  - -"},
});
// clang-format on

using Levels = std::array<Level, kEffectCount>;

/// None unless the row has exactly one valid letter for each effect.
constexpr std::optional<Levels> levels_in(std::string_view cells) {
  Levels levels{};
  std::size_t count = 0;
  for (const char letter : cells) {
    if (letter == ' ') continue;
    const std::size_t level = kLevelLetters.find(letter);
    if (level == std::string_view::npos || count == kEffectCount) return std::nullopt;
    levels.at(count++) = static_cast<Level>(level);
  }
  return count == kEffectCount ? std::optional(levels) : std::nullopt;
}

consteval bool is_table_complete() {
  std::size_t next = 0;
  for (const KindRow& row : kKinds) {
    const bool blocks = row.cells.contains('B');
    if (static_cast<std::size_t>(row.kind) != next++ || !levels_in(row.cells) ||
        blocks == row.block.empty())
      return false;
  }
  return next == kKindCount;
}
static_assert(is_table_complete(),
              "each kind needs its row, a level for each effect, and a code if it blocks");

const KindRow& kind_row(Kind kind) { return kKinds.at(static_cast<std::size_t>(kind)); }

}  // namespace

std::string_view name_of(Kind kind) { return kind_row(kind).name; }
Grade grade_of(Kind kind) { return kind_row(kind).grade; }
std::string_view block_code(Kind kind) { return kind_row(kind).block; }

std::optional<Kind> kind_named(std::string_view name) {
  const KindRow* row = find_by(kKinds, name, &KindRow::name);
  return row == nullptr ? std::nullopt : std::optional(row->kind);
}

Level level_of(Kind kind, Effect effect) {
  static constexpr auto kLevels = [] {
    std::array<Levels, kKindCount> levels{};
    std::ranges::transform(kKinds, levels.begin(),
                           [](const KindRow& row) { return levels_in(row.cells).value(); });
    return levels;
  }();
  return kLevels.at(static_cast<std::size_t>(kind)).at(static_cast<std::size_t>(effect));
}

bool matters_for(Kind kind, Purpose purpose) {
  for (std::size_t i = 0; i < kEffectCount; ++i) {
    const auto effect = static_cast<Effect>(i);
    const bool is_possible = purpose == Purpose::Edit
                                 ? effect < Effect::Drains || effect == Effect::StopsLastSpare
                                 : effect >= Effect::Drains;
    if (is_possible && level_of(kind, effect) > Level::Simulated) return true;
  }
  return purpose == Purpose::Health;
}

Codes completed(Codes codes, Kind kind, plan::System system) {
  const KindRow& row = kind_row(kind);
  const CodeList& own = system == plan::System::Tidb && row.tidb != CodeList{} ? row.tidb : row.fdb;
  const std::array fields{&codes.report, &codes.plan, &codes.edit, &codes.drain};
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (fields.at(i)->empty()) *fields.at(i) = own.at(i);
    if (fields.at(i)->empty() && i > 0) *fields.at(i) = *fields.at(i - 1);
  }
  return codes;
}

}  // namespace ballast::judge
