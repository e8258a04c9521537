// SPDX-License-Identifier: BSD-2-Clause
// The system interfaces for signals, files and the environment.
#pragma once

#include <sys/stat.h>
#include <unistd.h>

#include <csignal>

// The system interfaces that Linux and macOS spell differently.

#ifdef __APPLE__
#include <crt_externs.h>
#endif

namespace ballast {

#ifdef __APPLE__
inline char** process_environment() { return *_NSGetEnviron(); }
inline timespec modification_time(const struct stat& status) { return status.st_mtimespec; }
#else
inline char** process_environment() { return environ; }
inline timespec modification_time(const struct stat& status) { return status.st_mtim; }
#endif

}  // namespace ballast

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
