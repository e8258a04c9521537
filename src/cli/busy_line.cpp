// SPDX-License-Identifier: BSD-2-Clause
#include "busy_line.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace ballast::cli {
namespace {

constexpr std::string_view kEraseLine = "\r\x1b[K";
constexpr std::clock_t kSilentTime = CLOCKS_PER_SEC;
constexpr std::chrono::seconds kQuietStart{2};
constexpr std::chrono::milliseconds kRefresh{250};

BusyLine*& current_busy_line() {
  static BusyLine* line = nullptr;
  return line;
}

void show_on_terminal(std::string_view text) {
  static_cast<void>(std::fwrite(text.data(), 1, text.size(), stderr));
}

}  // namespace

BusyLine::BusyLine(std::string tool) : tool_(std::move(tool)) {
  if (::isatty(STDERR_FILENO) != 1) return;
  try {
    watcher_ = std::thread([this] { watch(); });
    current_busy_line() = this;
  } catch (const std::system_error&) {
    // The tool works just as well without the line.
  }
}

BusyLine::~BusyLine() {
  if (!watcher_.joinable()) return;
  current_busy_line() = nullptr;
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
    erase();
  }
  wake_.notify_one();
  watcher_.join();
}

void BusyLine::erase() {
  if (std::exchange(is_shown_, false)) show_on_terminal(kEraseLine);
}

std::unique_lock<std::mutex> BusyLine::make_way(int descriptor, std::string_view text) {
  BusyLine* line = current_busy_line();
  if (line == nullptr || text.empty()) return {};
  std::unique_lock lock(line->mutex_);
  // A pipe may lead to the same terminal, so any output erases the line.
  line->erase();
  line->last_output_ = std::clock();
  if (::isatty(descriptor) == 1)
    line->is_line_free_ = text.ends_with('\n') || text.ends_with(kEraseLine);
  return lock;
}

void BusyLine::watch() {
  std::unique_lock lock(mutex_);
  while (!wake_.wait_for(lock, kRefresh, [this] { return is_over_; })) {
    const auto elapsed = std::chrono::steady_clock::now() - start_;
    if (!is_line_free_ || elapsed < kQuietStart || std::clock() - last_output_ < kSilentTime)
      continue;
    show_on_terminal(
        fmt::format("{}{}: working, {} s", kEraseLine, tool_,
                    std::chrono::duration_cast<std::chrono::seconds>(elapsed).count()));
    is_shown_ = true;
  }
}

}  // namespace ballast::cli
