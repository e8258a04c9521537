// SPDX-License-Identifier: BSD-2-Clause
// The wording of blocks, margins and differences.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "plan/drift.hpp"
#include "report/document.hpp"

namespace ballast::report {

// Why a plan is blocked, as the summary and the HTML report say it.

/// One statement, without the required and the observed value.
std::string cause_text(const plan::Plan& plan, const plan::Blocked& blocked);

/// "Required: ..." and "Found: ...", unless the statement has these values.
std::vector<std::string> cause_values(const plan::Plan& plan, const plan::Blocked& blocked);

/// "Fix: ...", unless the planner found that the plan is still blocked with it.
std::string remedy_text(const plan::Remedy& remedy);

/// `text` as it follows the name of its subject, after a colon.
std::string after_subject(const std::string& text);

// Differences in words and as values, for whatever holds two states side by side.

/// "memory_reserved_bytes" -> "memory reserved".
std::string words_of_key(std::string_view key);

/// A heading and one line each; empty where there are none. `before`: of when the first of the two
/// figures is ("6 when planned, now 5").
std::string drifts_text(std::string_view title, const std::vector<plan::Drift>& drifts,
                        std::string_view before = "when planned");
/// The same for the states in which two plans end.
std::string outcomes_text(const std::vector<plan::Drift>& drifts);
/// The drifts as a table of texts.
DataTable drift_table(std::string name, const std::vector<plan::Drift>& drifts);
/// kind, name, change ("came", "went", "moved", "changed"), figure, planned, found.
Value drift_value(const plan::Drift& drift);

/// Sets the key unless the value is null.
void set_if(Value& map, std::string_view key, const Value& value);

template <class T, class Function>
Value list_of(const std::vector<T>& items, Function value_of) {
  Value list = Value::list();
  for (const T& item : items) list.push(value_of(item));
  return list;
}

}  // namespace ballast::report
