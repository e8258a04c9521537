// SPDX-License-Identifier: BSD-2-Clause
// What a plan costs even if it is safe: what cannot be undone, what clients notice, and the extra
// capacity.
#pragma once

#include <vector>

#include "report/text/summary.hpp"
#include "report/verdict/checks.hpp"

namespace ballast::report {

/// In this order. A remark says that there is no such cost only if the whole change is understood.
std::vector<Remark> consequences_of(const plan::Plan& plan, const Review& review);

/// What a plan that undoes this one does not restore.
std::vector<CodedText> undo_notes(const plan::Plan& plan);

/// Whether these remarks say what clients notice of the step, so that its risks add nothing.
bool is_noticed(const plan::Plan& plan, const plan::Step& step);

bool is_drain(const plan::Plan& plan);
bool is_temporary_drain(const plan::Plan& plan);

/// What clients notice in a drain that is repeated for many nodes.
std::vector<std::string> client_effects(const plan::Plan& drain);

/// Whether it is a plan of hbal --recover.
bool is_recovery(const plan::Plan& plan);

/// The sentence that says what cannot be undone; empty if everything can.
std::string lasting_text(const plan::Plan& plan);

}  // namespace ballast::report
