// SPDX-License-Identifier: BSD-2-Clause
// The input layer of all tools. A file gives the same text however it was saved.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "core/file.hpp"
#include "core/result.hpp"

namespace ballast {

/// Decompresses gzip, converts UTF-16 with a byte order mark to UTF-8, drops the mark and converts
/// CRLF to LF. Fails with the cause if the bytes are damaged, or decompress to more than
/// `max_bytes`. The result need not be text.
std::expected<std::string, std::string> decode_input(std::string bytes, std::size_t max_bytes);

/// What read_input does with bytes that are not UTF-8. It always rejects a zero byte.
enum class InvalidBytes : std::uint8_t {
  Reject,
  Keep,  ///< for passwords, and for files in which only some parts are read
};

/// Reads and decodes a file of at most 512 MiB; the environment variable BALLAST_MAX_INPUT_MIB sets
/// another limit. "-" is standard input. A pipe is read once and its text is kept, so a second call
/// returns the same text.
Result<std::string> read_input(const std::string& path,
                               InvalidBytes invalid = InvalidBytes::Reject);

/// Like read_input, for callers that word their own errors.
std::expected<std::string, FileError> read_input_raw(const std::string& path);

}  // namespace ballast
