// SPDX-License-Identifier: BSD-2-Clause
// Runs git, a renderer or kubectl.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace ballast::repo {

struct Process {
  std::vector<std::string> arguments;  ///< the first is looked up in PATH
  std::function<void(std::string_view)> on_output;
  /// Called with the standard error so far whenever the process has been silent for a moment.
  std::function<void(std::string_view)> on_pause{};
  std::optional<std::chrono::seconds> time_limit{};
  /// Asked at least twice a second. The process is killed as soon as it returns true.
  std::function<bool()> must_stop{};
  std::size_t most_memory_bytes = 0;  ///< enforced only on Linux; 0 means no limit
};

struct ProcessEnd {
  bool succeeded = false;
  bool has_timed_out = false;
  std::string errors;  ///< standard error
};

/// Runs a program without a shell. It inherits standard input, so that it can ask for credentials.
/// Fails only if the program cannot be started.
Result<ProcessEnd> run_process(const Process& process);

/// Writes the input of a program, without the flush to the disk that write_file() costs.
bool write_scratch_file(const std::string& path, std::string_view text);

}  // namespace ballast::repo
