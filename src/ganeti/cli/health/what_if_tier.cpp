// SPDX-License-Identifier: BSD-2-Clause
// hcheck --what-if tier=NAMES:TYPE/KEY: instances on another tier of storage, as a plan.
#include "ballast/ganeti/cli/health/what_if_tier.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "../options/rows.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/cli/delivery/plan_delivery.hpp"
#include "ballast/ganeti/moves/tier_route.hpp"
#include "ballast/ganeti/report/explain/tier.hpp"

namespace ballast::ganeti::cli {
namespace {

constexpr std::string_view kTier = "tier=";

std::int64_t seconds_for(std::int64_t mib, double rate_mib) {
  return truncated(std::ceil(static_cast<double>(mib) / rate_mib));
}

std::string tier_move_lines(const Cluster& cluster, const TierMove& move,
                            std::optional<double> rate_mib) {
  const std::string& name = cluster[move.instance].name;
  if (!move.why.empty()) return fmt::format("  {} stays: {}\n", name, move.why);
  const auto [local, mirror] = move.cost;
  const std::int64_t down = copied_while_down(move.cost, move.before, move.after);
  const bool is_running = cluster[move.instance].is_running();
  std::string text = fmt::format("  {}: {} MiB to copy", name, local + mirror);
  text +=
      is_running ? fmt::format(", {} MiB of it during downtime", down) : "; it is already stopped";
  if (rate_mib && is_running) text += fmt::format(" (at least {} s)", seconds_for(down, *rate_mib));
  text += "\n";
  for (const std::string& command : move.commands) text += "    " + command + "\n";
  return text;
}

std::string tier_text(const Cluster& cluster, const TierWish& wish,
                      const std::vector<TierMove>& moves, std::optional<double> rate_mib) {
  const std::string where = tier_name(cluster, wish.tier);
  if (moves.empty())
    return fmt::format("No instance that matches {} needs to move to {}.\n", wish.names, where);
  std::int64_t copied = 0;
  std::size_t possible = 0;
  std::string lines;
  for (const TierMove& move : moves) {
    lines += tier_move_lines(cluster, move, rate_mib);
    copied += move.cost.local_mib + move.cost.mirror_mib;
    if (move.why.empty()) ++possible;
  }
  return fmt::format("{} of {} can move to {}, with {} MiB to copy:\n", possible,
                     counted(moves.size(), "instance"), where, copied) +
         lines +
         (possible == 0
              ? ""
              : "Use --format shell for a script that checks each step and can be resumed.\n");
}

plan::Plan described(const Snapshot& snapshot, const HcheckSettings& settings, const TierWish& wish,
                     const std::vector<TierMove>& moves) {
  plan::Plan plan = tier_plan(snapshot.cluster, snapshot.state, wish, moves);
  plan.options = with_recorded(shaping_options(settings), hcheck_table, settings);
  return plan;
}

}  // namespace

bool asks_for_tier(const std::string& loss) { return std::string_view(loss).starts_with(kTier); }

Exit answer_tier(const Snapshot& snapshot, const HcheckSettings& settings,
                 const std::string& question, Output& output) {
  const auto wish =
      read_tier_wish(snapshot.cluster, std::string_view(question).substr(kTier.size()));
  if (!wish)
    return output.fail_at(Error{"option --what-if: " + wish.error().message, {}, Fault::Input});
  const auto moves = tier_moves(snapshot.cluster, snapshot.state, *wish);
  output.say(tier_text(snapshot.cluster, *wish, moves, settings.output.rate_mib));
  if (output.is_text()) {
    for (const plan::Warning& warning :
         tier_warnings(snapshot.cluster, snapshot.state, *wish, moves))
      output.say("Warning: " + warning.text + "\n");
  }
  const Exit delivered = deliver_plan(
      snapshot, whole_part(snapshot.cluster), settings, false,
      [&] { return described(snapshot, settings, *wish, moves); }, output);
  if (settings.output.detailed_exit_code) return delivered;
  const bool is_short =
      std::ranges::any_of(moves, [](const TierMove& move) { return !move.why.empty(); });
  return is_short ? std::max<Exit>(delivered, ballast::cli::kFailed) : delivered;
}

}  // namespace ballast::ganeti::cli
