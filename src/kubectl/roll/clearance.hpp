// SPDX-License-Identifier: BSD-2-Clause
// May these nodes go down? Plans them on the live cluster, and objects to whatever the reviewed
// plan did not have.
#pragma once

#include "kubectl/roll/questions.hpp"

namespace ballast::kubectl {

/// Prints all facts of a new wave. Of a recorded one, it prints the preparations that are needed
/// now.
Result<ScriptAnswer> may_prepare(Inquiry& inquiry);
/// For --check: whatever a preparation would only wait for must hold already.
Result<ScriptAnswer> may_go(Inquiry& inquiry);
/// The last check before each attempt to drain. Prints the nodes that still exist.
Result<ScriptAnswer> may_drain(Inquiry& inquiry);

}  // namespace ballast::kubectl
