// SPDX-License-Identifier: BSD-2-Clause
#include "effort.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/plan/estimate.hpp"
#include "ballast/report/words.hpp"
#include "systems/table.hpp"

namespace ballast::report {
namespace {

std::vector<std::string> work_counts(const plan::Plan& plan) {
  const plan::Totals& totals = plan.totals;
  std::vector<std::string> parts;
  const auto add = [&](std::int64_t count, std::string_view noun, std::string_view verb) {
    if (count > 0) parts.push_back(fmt::format("{} {}", counted(count, noun), verb));
  };
  if (plan::parallel_copies(plan) > 0) return {counted(plan.steps.size(), "step")};
  if (!has_operator(plan.system)) {
    return {fmt::format("{} in {}", counted(plan.steps.size(), "step"),
                        counted(phases_of(plan).size(), phase_word(plan.system)))};
  }
  // hfdb counts a process group as replaced once it is marked, which a block may prevent.
  if (totals.replaced && !plan.blocked.empty())
    return {counted(plan.steps.size(), "operator action") + " before the block"};
  // A replacement counts as added and as removed too.
  const std::int64_t replaced = std::max<std::int64_t>(0, totals.replaced.value_or(0));
  const auto beyond_replaced = [&](const std::optional<std::int64_t>& count) {
    return std::max(count.value_or(0), replaced) - replaced;
  };
  const std::string_view noun = table_of(plan.system).member_noun;
  add(replaced, noun, "replaced");
  add(beyond_replaced(totals.added), noun, "added");
  add(beyond_replaced(totals.removed), noun, "removed");
  if (replaced == 0) add(totals.restarted.value_or(0), noun, "restarted");
  add(totals.recreated.value_or(0), "pod", "recreated");
  if (parts.empty()) parts.push_back(counted(plan.steps.size(), "operator action"));
  return parts;
}

/// FoundationDB moves some data to new storage servers by itself, and no step shows that data.
std::string rebalancing_text(const plan::Plan& plan) {
  if (plan.system != plan::System::Fdb) return "";
  const std::int64_t total = plan.totals.bytes.value_or(0);
  std::int64_t rest = total;
  for (const plan::Step& step : plan.steps)
    rest -= std::clamp<std::int64_t>(step.cost.bytes.value_or(0), 0, rest);
  if (rest == total) return " by rebalancing";
  return rest > total / 100 ? fmt::format(" ({} of it by rebalancing)", size_text(rest)) : "";
}

}  // namespace

bool is_estimated_in_full(const plan::Plan& plan) {
  return !has_operator(plan.system) && plan::is_paced(plan) &&
         !contains(plan.assumptions, "REBOOT", &plan::CodedText::code);
}

bool has_uncounted_bytes(const plan::Plan& plan) {
  // htidb leaves out the bytes of a step if the size of its store was not given, and those that PD
  // moves to new stores in the background.
  return plan.system == plan::System::Tidb &&
         (contains(plan.notes, "N-REBALANCE", &plan::CodedText::code) ||
          std::ranges::any_of(plan.steps, [](const plan::Step& step) { return !step.cost.bytes; }));
}

std::string effort_of(const plan::Plan& plan) {
  if (plan.steps.empty()) return "";
  const auto& bytes = plan.totals.bytes;
  const bool is_partial = has_uncounted_bytes(plan);
  const bool has_bytes = bytes.value_or(0) > 0;
  const bool is_unknown = !has_bytes && table_of(plan.system).tracks_data && (!bytes || is_partial);
  std::vector<std::string> parts = work_counts(plan);
  if (has_bytes) {
    parts.push_back(fmt::format("{}{} to copy{}", is_partial ? "at least " : "", size_text(*bytes),
                                rebalancing_text(plan)));
  } else {
    parts.emplace_back(is_unknown ? "an unknown amount of data to copy" : "no data to copy");
  }
  // Only --rate or a rate limit gives a duration to a step that copies. A wait has one of its own.
  const bool has_rate = std::ranges::any_of(plan.steps, [](const plan::Step& step) {
    return step.action != "wait" && step.cost.bytes && step.cost.seconds_at_least;
  });
  const bool omits_copying = is_unknown || (has_bytes && !has_rate);
  const bool is_estimate =
      !omits_copying &&
      (has_operator(plan.system) ? plan::is_paced(plan) : is_estimated_in_full(plan));
  const std::string work = join(parts, ", ");
  if (const std::int64_t seconds = plan.totals.seconds_at_least.value_or(0); seconds > 0) {
    return fmt::format("{}. {} {}{}.", work, is_estimate ? "About" : "At least",
                       duration_text(seconds), omits_copying ? ", plus copying" : "");
  }
  return work + (has_bytes ? ". Add --rate to estimate the time." : ". The time is not estimated.");
}

}  // namespace ballast::report
