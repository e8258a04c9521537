// SPDX-License-Identifier: BSD-2-Clause
#include "rows.hpp"

namespace ballast::ganeti::cli {
namespace {

Status set_threads(int& into, MaybeText value) {
  constexpr std::int64_t kMost = 256;
  std::int64_t threads = 0;
  Status read = set_int(threads, "number", value);
  if (!read) return read;
  if (threads < 1 || threads > kMost) {
    return fail(
        fmt::format("{}: expected a number from 1 to {}", quoted(value.value_or("")), kMost));
  }
  into = static_cast<int>(threads);
  return {};
}

}  // namespace

// clang-format off
OptionTable search_table(Settings& s) {
  BalanceOptions& balance = s.balance;
  return {
      {"E,evac-mode", "hbal:5 hcheck:5", common(kTaskHeading), InPlan::Recorded,
       field::flag(balance.evacuation), "drain: move only the instances on offline nodes (see -O)"},
      {"restricted-migration", "hbal:6", kLimitHeading, InPlan::Recorded,
       field::flag(balance.restricted_migration), "do not replace primaries, and migrate instances only away from offline nodes"},
      {"no-disk-moves", "hbal:24 hcheck:2", common(kLimitHeading), InPlan::Recorded,
       field::flag(balance.disk_moves, false), "do not make moves that copy disks"},
      {"no-instance-moves", "hbal:26 hcheck:9", kLimitHeading, InPlan::Recorded,
       field::flag(balance.instance_moves, false), "do not change the primary node of any instance"},
      // Every replay reads this key itself, even that of hplan undo.
      {"ignore-soft-errors", "hbal:27 hcheck:18 hplan", kRuleHeading, InPlan::Recorded,
       field::flag(balance.ignore_soft_errors), "ignore soft limits: policy ratios, N+1, low disk, tags"},
      {"l,max-length", "hbal:14 hcheck:13 hspace:17", common(kLimitHeading), InPlan::Recorded,
       whole_number(balance.max_length, "max solution length"), "stop after N steps; negative: no limit"},
      {"e,min-score", "hbal:19 hcheck:17", kLimitHeading, InPlan::Recorded,
       real_number(balance.min_score, "min score", "EPSILON"), "stop when the score is this close to its lower bound"},
      {"g,min-gain", "hbal:22 hcheck:15", kLimitHeading, InPlan::Recorded,
       real_number(balance.min_gain, "min gain", "DELTA"), "minimum score gain of a step once the score is below --min-gain-limit"},
      {"min-gain-limit", "hbal:23 hcheck:16", kLimitHeading, InPlan::Recorded,
       real_number(balance.min_gain_limit, "min gain limit", "SCORE"), "score below which --min-gain applies"},
      {"no-capacity-checks", "hail:8 hcheck:24 hspace:14", kRuleHeading, InPlan::Recorded,
       field::flag(s.capacity_checks, false), "do not check that every node can be evacuated"},
      {"threads", "hbal hcheck", kTuneHeading, InPlan::No,
       field::parsed(balance.threads, "N", "integer", set_threads), "search with N threads; the plan does not depend on it"},
  };
}
// clang-format on

}  // namespace ballast::ganeti::cli
