// SPDX-License-Identifier: BSD-2-Clause
// What a simulated operator does, and how that becomes a plan.
#include "operators/plan/journal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "core/sha256.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "plan/effects.hpp"

namespace ballast::operators {

namespace {

std::string block_text(std::string_view code) {
  return fmt::format(
      "{} {}",
      is_refusal(code) ? "rejected by the planner as unsafe:" : "the operator does not proceed:",
      code);
}

}  // namespace

plan::Blocked to_blocked(Block block) {
  plan::Blocked blocked;
  blocked.text = block_text(block.code);
  if (!block.demand.empty()) blocked.text += ": " + block.demand;
  blocked.cause = block.demand;
  if (const auto* required = block.required.get<std::string>();
      required != nullptr && block.demand.empty())
    blocked.cause = *required;
  blocked.gate = gate_of(block.code);
  blocked.code = std::move(block.code);
  blocked.subject = std::move(block.subject);
  blocked.required = std::move(block.required);
  blocked.observed = std::move(block.observed);
  return blocked;
}

int append(plan::Plan& plan, Event event) {
  if (auto* blocked = std::get_if<plan::Blocked>(&event.what))
    plan.blocked.push_back(std::move(*blocked));
  if (auto* deferral = std::get_if<CodedText>(&event.what))
    plan.deferred.push_back({std::move(deferral->code), std::move(deferral->text)});
  auto* step = std::get_if<plan::Step>(&event.what);
  if (step == nullptr) return 0;
  const int previous = plan.steps.empty() ? 0 : plan.steps.back().phase;
  step->n = static_cast<int>(plan.steps.size()) + 1;
  step->phase = event.phase.value_or(event.is_concurrent ? std::max(previous, 1) : previous + 1);
  return plan.steps.emplace_back(std::move(*step)).n;
}

void set_totals(plan::Plan& plan) {
  plan.result = plan::outcome_of(plan);
  plan.totals.steps = std::ssize(plan.steps);
  const auto count = [&](std::string_view verb) -> std::optional<std::int64_t> {
    const auto steps = std::ranges::count_if(
        plan.steps, [&](const plan::Step& step) { return step.action.starts_with(verb); });
    return steps == 0 ? std::nullopt : std::optional<std::int64_t>(steps);
  };
  plan.totals.added = count("create-");
  plan.totals.removed = count("delete-");
  plan.totals.restarted = count("restart-");
  plan.totals.phases = plan.steps.empty() ? 0 : plan.steps.back().phase;
}

std::string gate_of(std::string_view code) {
  if (code.starts_with("B-") || is_refusal(code)) code.remove_prefix(2);
  return lower_case(code);
}

bool is_refusal(std::string_view code) { return code.starts_with("U-"); }

void Fingerprint::hide(std::string_view text) {
  auto known = hidden_.find(text);
  if (known == hidden_.end()) known = hidden_.emplace(text, hidden_.size()).first;
  put("hidden", known->second);
}

void Fingerprint::put_typed(const std::map<std::string, std::string>& fields) {
  for (const auto& [path, text] : fields) {
    if (is_typed_value("spec." + path, text)) put(path, text);
  }
}

std::string Fingerprint::hex() const { return sha256_hex(text_); }

}  // namespace ballast::operators
