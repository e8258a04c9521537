// SPDX-License-Identifier: BSD-2-Clause
// Who may begin, continue or end a roll.
//
// A run has up to two records: the lock in the cluster, and the directory beside its script. The
// directory is the newer one while its writer holds the lock. The lock changes hands only if its
// holder has stopped in order, if the kernel confirms that all its processes have ended, or with
// --force. The plugin only decides; the script's update fails if the holder has changed meanwhile.
#pragma once

#include "kubectl/roll/questions.hpp"

namespace ballast::kubectl {

/// Prints a line that says how to proceed, and then the facts with which to continue. A refusal has
/// the status with which the script exits.
Result<ScriptAnswer> may_start(Inquiry& inquiry);

/// Yes if the lock is gone, or has another holder than the subject.
Result<ScriptAnswer> is_lock_lost(Inquiry& inquiry);

}  // namespace ballast::kubectl
