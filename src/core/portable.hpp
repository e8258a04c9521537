// SPDX-License-Identifier: BSD-2-Clause
// The system interfaces that Linux and macOS spell differently.
#pragma once

#include <sys/stat.h>
#include <unistd.h>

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
