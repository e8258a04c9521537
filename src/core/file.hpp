// SPDX-License-Identifier: BSD-2-Clause
// Reading and writing files.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/result.hpp"

namespace ballast {

/// Why a file could not be opened, read or written: the operating system's number and the
/// operation, so that callers can word it.
struct FileError {
  int error_number = 0;  ///< errno
  bool is_directory = false;
  bool is_input = false;   ///< refused: the file was read in this run (see guard_inputs)
  std::string cause = {};  ///< If not empty, the content was rejected, and this says why.
};

/// From now on every regular file that is read is an input, and no input is written over, whatever
/// the name or link by which it is reached. For programs, at their start; tests that write what
/// they read do not call it.
void guard_inputs();

/// The whole file, whatever it holds; "-" is standard input. The error's place names the file.
Result<std::string> read_file(const std::string& path);

/// As read_file, for callers with words of their own.
std::expected<std::string, FileError> read_file_raw(const std::string& path);

/// Like read_file_raw, but fails with EFBIG as soon as the file exceeds `max_bytes`.
std::expected<std::string, FileError> read_file_up_to(const std::string& path,
                                                      std::size_t max_bytes);

/// The error as a message that names the file.
Error describe_file_error(const std::string& path, const FileError& error);

/// Who may read a new file. An existing file keeps its mode.
enum class Readers : std::uint8_t {
  Owner,    ///< for whatever can hold the text of a manifest or a live object
  ByUmask,  ///< for metrics and Ganeti's files, which other accounts read
};

/// Replaces the file's content. A regular file is written under a temporary name, synced and
/// renamed, so that a reader never sees half of it. It keeps its owner and mode, without set-uid
/// and set-gid bits. Links are followed, also dangling ones. Only SIGKILL or a crash can leave the
/// temporary file behind.
///
/// Any name of standard output or standard error, such as "-" or /dev/stderr, means that stream,
/// and /dev/fd/N means that descriptor. The write is not atomic for these, for pipes and devices,
/// or if the directory is not writable or the owner cannot be kept.
Status write_file(const std::string& path, std::string_view content,
                  Readers readers = Readers::Owner);
/// The same for the Ganeti tools, which have the messages and the file modes of htools.
std::expected<void, FileError> write_file_raw(const std::string& path, std::string_view content,
                                              Readers readers = Readers::ByUmask);

/// Equal for two names if a write to either goes to the same place.
std::string output_target(const std::string& path);

/// Once inputs are guarded, no later write of this run replaces this output either.
void keep_output(const std::string& path);

/// Fails if `path` is a directory, a read-only file, or an input of this run (see guard_inputs).
/// It writes nothing, so a caller can check several files before it replaces the first.
Status check_writable(const std::string& path);

/// What an earlier run wrote to `path`. Unlike read_file(), it does not make the file an input, so
/// write_file() can replace it. Empty unless it is a readable regular file of at most 64 MiB, and
/// empty for the file to which standard output or standard error is redirected.
std::string read_earlier_output(const std::string& path);

}  // namespace ballast
