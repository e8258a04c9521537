// SPDX-License-Identifier: BSD-2-Clause
// From the outcome of a simulation to a plan.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "ballast/value.hpp"
#include "operators/judge/judge.hpp"
#include "tidb/checks/rules.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

plan::Plan plan_of(const Input& input, const Outcome& outcome, std::vector<plan::Weakest> weakest,
                   Value options);
std::string fingerprint_of(const Input& input);

/// A plan with the fields that depend only on the input.
plan::Plan plan_head(const Input& input, Value options);

/// What the steps of a plan come to.
struct Counts {
  std::int64_t added = 0;  // pods
  std::int64_t removed = 0;
  std::int64_t restarted = 0;
  std::int64_t bytes = 0;
  std::int64_t seconds = 0;
  bool bytes_known = true;
};
Counts count(const Outcome& outcome);

/// The StatefulSets that never reach their desired state, because their storage cannot change.
/// The outcome must have no steps.
std::vector<std::string> never_reached(const Outcome& outcome);

/// Why a plan without steps cannot say "No changes", as a sentence. Empty if it can.
std::string unsettled_text(const Outcome& outcome, const judge::Conditions& conditions);

/// The first sentence of a plan that has steps or is blocked: what changes from what to what.
std::string goal_text(const Input& input, const Outcome& outcome, const plan::Plan& plan);

/// The text below the headline: one line per component with its sets and their current and desired
/// replicas, and the totals of the manual steps.
std::string text_head(const std::vector<SetSummary>& sets, const plan::Plan& plan);

/// A jq function that converts a Kubernetes quantity to a number.
inline constexpr std::string_view kJqQuantity =
    R"jq(def amount: tostring | capture("^(?<n>[0-9.]+([eE][-+]?[0-9]+)?)(?<u>[A-Za-z]*)$") | )jq"
    R"jq((.n | tonumber) * {"m": 1e-3, "": 1, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "Ki": 1024, )jq"
    R"jq("Mi": 1048576, "Gi": 1073741824, "Ti": 1099511627776, "Pi": 1125899906842624}[.u] )jq"
    R"jq(* 1000 | round; )jq";

/// A jq filter that is true of a TOML text that sets `key` to `value`, in whatever table.
std::string jq_sets_toml(std::string_view key, std::string_view value);

/// One condition for each edited object. It holds once the edit is applied to the cluster.
std::vector<plan::Gate> edit_gates(const Input& input);

/// What shows that the step is made; empty where nothing lasting can be seen from outside.
/// `earlier` are the lines before it. The first step also waits until the edit is applied.
std::vector<plan::Gate> gates_of(const Input& input, std::span<const Line> earlier,
                                 const Line& step);

std::string namespace_of_cluster(const Input& input);

}  // namespace ballast::tidb
