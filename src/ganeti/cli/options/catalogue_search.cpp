// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/options/catalogue.hpp"

#include "ballast/ganeti/cli/options/values.hpp"

#include <array>

namespace ballast::ganeti::cli {
namespace {

Status set_threads(Settings& settings, MaybeText value) {
  constexpr std::int64_t kMost = 256;
  std::int64_t threads = 0;
  Status read = set_int(threads, "number", value);
  if (!read) return read;
  if (threads < 1 || threads > kMost) {
    return fail(
        fmt::format("{}: expected a number from 1 to {}", quoted(value.value_or("")), kMost));
  }
  settings.balance.threads = static_cast<int>(threads);
  return {};
}

// clang-format off
const auto kSearch = std::to_array<CatalogueRow>({
    {'E', "evac-mode", Takes::Nothing, "", "none", "drain: move only the instances on offline nodes (see -O)", kReference,
     [](Settings& s, MaybeText) -> Status { s.balance.evacuation = true; return {}; }},
    {0, "restricted-migration", Takes::Nothing, "", "none",
     "do not replace primaries, and migrate instances only away from offline nodes", kReference,
     [](Settings& s, MaybeText) -> Status { s.balance.restricted_migration = true; return {}; }},
    {'l', "max-length", Takes::Value, "N", "integer", "stop after N steps; negative: no limit", kReference,
     [](Settings& s, MaybeText v) { return set_int(s.balance.max_length, "max solution length", v); }},
    {'e', "min-score", Takes::Value, "EPSILON", "float", "stop when the score is this close to its lower bound", kReference,
     [](Settings& s, MaybeText v) { return set_double(s.balance.min_score, "min score", v); }},
    {'g', "min-gain", Takes::Value, "DELTA", "float", "minimum score gain of a step once the score is below --min-gain-limit", kReference,
     [](Settings& s, MaybeText v) { return set_double(s.balance.min_gain, "min gain", v); }},
    {0, "min-gain-limit", Takes::Value, "SCORE", "float", "score below which --min-gain applies", kReference,
     [](Settings& s, MaybeText v) { return set_double(s.balance.min_gain_limit, "min gain limit", v); }},
    {0, "no-disk-moves", Takes::Nothing, "", "none", "do not make moves that copy disks", kReference,
     [](Settings& s, MaybeText) -> Status { s.balance.disk_moves = false; return {}; }},
    {0, "no-instance-moves", Takes::Nothing, "", "none", "do not change the primary node of any instance", kReference,
     [](Settings& s, MaybeText) -> Status { s.balance.instance_moves = false; return {}; }},
    {0, "ignore-soft-errors", Takes::Nothing, "", "none", "ignore soft limits: policy ratios, N+1, low disk, tags", kReference,
     [](Settings& s, MaybeText) -> Status { s.balance.ignore_soft_errors = true; return {}; }},
    {0, "threads", Takes::Value, "N", "integer", "search with N threads; the plan does not depend on it", kOurs, set_threads},
    {0, "no-capacity-checks", Takes::Nothing, "", "none", "do not check that every node can be evacuated", kReference,
     [](Settings& s, MaybeText) -> Status { s.capacity_checks = false; return {}; }},
});
// clang-format on

}  // namespace

std::span<const CatalogueRow> search_rows() { return kSearch; }

}  // namespace ballast::ganeti::cli
