// SPDX-License-Identifier: BSD-2-Clause
// A line on the terminal that shows that a silent tool is still computing.
#pragma once

#include <chrono>
#include <condition_variable>
#include <ctime>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

namespace ballast::cli {

/// While this exists and standard error is a terminal, "TOOL: working, 5 s" appears once the tool
/// has run for two seconds and computed for one without printing. Waiting for input or for another
/// program does not count. There is at most one at a time.
class BusyLine {
 public:
  explicit BusyLine(std::string tool);
  BusyLine(const BusyLine&) = delete;
  BusyLine& operator=(const BusyLine&) = delete;
  ~BusyLine();

  /// Call before `text` is written. This erases the line and keeps
  /// it away while the returned lock is held.
  [[nodiscard]] static std::unique_lock<std::mutex> make_way(int descriptor, std::string_view text);

 private:
  void watch();
  void erase();

  std::string tool_;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::mutex mutex_;  ///< guards the members below
  std::condition_variable wake_;
  std::clock_t last_output_ = std::clock();
  bool is_line_free_ = true;  ///< the last output ended with a newline
  bool is_shown_ = false;
  bool is_over_ = false;
  std::thread watcher_;
};

}  // namespace ballast::cli
