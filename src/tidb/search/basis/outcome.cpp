// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/search/basis/outcome.hpp"
#include "../../../report/systems/table.hpp"
#include "ballast/core/find.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>

namespace ballast::tidb {

namespace {

struct ActionRow {
  std::string_view name;
  std::string_view object_kind;
};

/// In the order of Action.
constexpr auto kActions = std::to_array<ActionRow>({
    {"create-discovery", "deployment"},
    {"create-service", "service"},
    {"update-service", "service"},
    {"delete-service", "service"},
    {"create-configmap", "configmap"},
    {"update-configmap", "configmap"},
    {"delete-configmap", "configmap"},
    {"create-statefulset", "statefulset"},
    {"delete-statefulset", "statefulset"},
    {"label-pods", "statefulset"},
    {"scale-out", "pod"},
    {"scale-in", "pod"},
    {"mark-instance", "pod"},
    {"update-template", "statefulset"},
    {"restart-pod", "pod"},
    {"wait", "pod"},
    {"failover-mark", "pod"},
    {"failover-replace", "pod"},
    {"failover-clear", "statefulset"},
    {"expand-volume", "claim"},
    {"blocked", "pod"},
    {"deferred", "pod"},
    {"stop-pods", "group"},
    {"start-pods", "group"},
});

}  // namespace

std::string_view name_of(Action action) {
  return kActions.at(static_cast<std::size_t>(action)).name;
}

std::string_view object_kind(Action action) {
  return kActions.at(static_cast<std::size_t>(action)).object_kind;
}

std::string component_label(const Line& line) {
  if (line.component) return std::string(name_of(*line.component));
  return line.other.empty() ? "discovery" : line.other;
}

std::string set_label(const Line& line) {
  return fmt::format("{}/{}", component_label(line), line.set.empty() ? "-" : line.set);
}

plan::Wait wait_for(std::string text, std::string required, std::string observed,
                    std::int64_t seconds_at_least) {
  plan::Wait wait;
  wait.text = std::move(text);
  if (!required.empty()) wait.required = std::move(required);
  if (!observed.empty()) wait.observed = std::move(observed);
  if (seconds_at_least > 0) wait.seconds_at_least = seconds_at_least;
  return wait;
}

Severity severity_of(std::string_view code) { return report::severity_in_table(code); }

bool is_scaling(const Line& step) {
  return step.action == Action::ScaleIn || step.action == Action::ScaleOut;
}

bool is_step(const Line& line) {
  return line.action != Action::Blocked && line.action != Action::Deferred;
}

bool is_beside(const Line& before, const Line& step) {
  if (before.phase > 0) return before.phase == step.phase;
  return before.batch && before.batch == step.batch;
}

Line blocked(Line at, std::string code, std::string required, std::string observed) {
  at.action = Action::Blocked;
  at.detail = code;
  at.code = std::move(code);
  at.reason = fmt::format("{}; {}", required, observed);
  at.required = std::move(required);
  at.observed = std::move(observed);
  return at;
}

plan::Warning danger_of(const Line& block, std::size_t index) {
  return {block.code,
          severity_of(block.code),
          block.reason,
          {static_cast<int>(index) + 1},
          {"", block.object, ""}};
}

void Outcome::wave_through(const std::string& code, const std::string& object,
                           const std::string& required, const std::string& observed) {
  Line line;
  line.object = object;
  warnings.push_back(danger_of(blocked(std::move(line), code, required, observed), steps.size()));
}

std::vector<std::reference_wrapper<const Line>> Outcome::made() const {
  std::vector<std::reference_wrapper<const Line>> made;
  std::ranges::copy_if(steps, std::back_inserter(made), is_step);
  return made;
}

const Line* Outcome::first_block() const { return find_by(steps, Action::Blocked, &Line::action); }

}  // namespace ballast::tidb
