// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <csignal>

namespace ballast {

/// While it exists, signals wait, so that none can end the program between two writes.
class BlockedSignals {
 public:
  BlockedSignals() {
    sigset_t all;
    sigfillset(&all);  // This is a macro on macOS.
    ::sigprocmask(SIG_BLOCK, &all, &before_);
  }
  ~BlockedSignals() { ::sigprocmask(SIG_SETMASK, &before_, nullptr); }
  BlockedSignals(const BlockedSignals&) = delete;
  BlockedSignals(BlockedSignals&&) = delete;
  BlockedSignals& operator=(const BlockedSignals&) = delete;
  BlockedSignals& operator=(BlockedSignals&&) = delete;

 private:
  sigset_t before_{};
};

}  // namespace ballast
