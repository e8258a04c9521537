// SPDX-License-Identifier: BSD-2-Clause
// What surrounds the run of every tool: its streams, its memory and its busy line.
#include "cli/run_main.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <exception>
#include <initializer_list>
#include <mutex>
#include <new>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include "cli/scan.hpp"
#include "core/contains.hpp"
#include "core/file.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "core/version.hpp"
#include "core/wrap_width.hpp"
#include "report/formats.hpp"

namespace ballast::cli {

// A line on the terminal that shows that a silent tool is still computing.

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

// The memory of a whole process: for programs, never for libraries.

/// Asks for huge pages for the heap beyond its first megabytes: a quarter of the time for a large
/// snapshot goes into getting small ones. Only what is used is taken; where the system or its
/// library cannot, nothing changes.
void prefer_huge_pages();

namespace {

constexpr std::string_view kEraseLine = "\r\x1b[K";

/// 0, or errno of the write that failed.
int write_all(int descriptor, std::string_view text) {
  const auto lock = BusyLine::make_way(descriptor, text);
  while (!text.empty()) {
    const ssize_t count = ::write(descriptor, text.data(), text.size());
    if (count >= 0) {
      text.remove_prefix(static_cast<std::size_t>(count));
    } else if (errno != EINTR) {
      return errno;
    }
  }
  return 0;
}

/// A file opened later must not become standard output. The stand-in refuses what the closed
/// descriptor would have refused.
void occupy_standard_descriptors() {
  for (const int descriptor : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(descriptor, F_GETFD) == -1) {
      static_cast<void>(::open("/dev/null", descriptor == STDIN_FILENO ? O_WRONLY : O_RDONLY));
    }
  }
}

bool is_ganeti_tool(std::string_view tool) {
  constexpr std::array<std::string_view, 10> kTools = {"hail",     "harep",   "hbal",  "hcheck",
                                                       "hinfo",    "hroller", "hscan", "hspace",
                                                       "hsqueeze", "htools"};
  return contains(kTools, tool);
}

}  // namespace

void Streams::out(std::string_view text) { buffer_ += visible_lines(text, keeps_colour_); }

void Streams::err(std::string_view text) {
  err_verbatim(fitted(text, is_err_a_terminal() ? terminal_width(err_descriptor_) : 0));
}

void Streams::err_verbatim(std::string_view text) { write_err(visible_lines(text)); }

void Streams::erase_err_line() { write_err(kEraseLine); }

void Streams::write_err(std::string_view text) {
  if (is_held_) {
    held_errors_ += text;
  } else {
    static_cast<void>(write_all(err_descriptor_, text));
  }
}

void Streams::write_to(std::string file, Readers readers) {
  file_ = std::move(file);
  file_readers_ = readers;
  set_wrap_width(-1);
}

bool Streams::is_err_a_terminal() const { return ::isatty(err_descriptor_) == 1; }

void Streams::release() {
  is_held_ = false;
  write_err(held_errors_);
  held_errors_.clear();
}

void Streams::forget() {
  is_held_ = false;
  held_errors_.clear();
  buffer_.clear();
}

void Streams::flush() {
  if (is_held_ || file_) return;
  has_printed_ |= !buffer_.empty();
  if (!is_closed_ && output_error_ == 0) {
    const int error = write_all(out_descriptor_, buffer_);
    is_closed_ = error == EPIPE;
    if (!is_closed_) output_error_ = error;
  }
  buffer_.clear();
}

void Streams::fail_script(std::string_view program, int status) {
  // The script of a rejected plan fails by itself.
  const bool has_no_result = status == kFailed || (status == kBlocked && buffer_.empty());
  if (is_script_ && !has_printed_ && has_no_result)
    buffer_ = report::failure_to_shell(program, status);

  // The script of an earlier run must not pass for this one's. Any other file may be an input.
  if (status == kFailed && read_earlier_output(script_file_).starts_with("#!/bin/sh\n"))
    static_cast<void>(write_file(script_file_, report::failure_to_shell(program, status)));
}

namespace {

int status_of_tool(const Invocation& invocation, Streams& streams, const Tool& tool) {
  std::string failure;
  try {
    return tool(invocation, streams);
  } catch (const std::bad_alloc&) {
    failure = "out of memory";
  } catch (const std::exception& exception) {
    failure = fmt::format("internal error: {}", exception.what());
  }
  // The output may be incomplete.
  streams.take();
  streams.err(fmt::format("{}: {}\n", invocation.program, failure));
  return kFailed;
}

}  // namespace

int run_tool(const Invocation& invocation, Streams& streams, const Tool& tool) {
  int status = status_of_tool(invocation, streams, tool);
  streams.release();
  streams.fail_script(invocation.program, status);

  if (const auto file = streams.take_file()) {
    const std::string text = streams.take();
    // A run that fails without an answer leaves the file as it is.
    if (status != kDone && text.empty()) return status;
    const auto written = write_file(*file, text, streams.file_readers());
    if (written) return status;
    status = report_failure(streams, invocation.program, written.error(), false);
    streams.fail_script(invocation.program, status);
  }

  streams.flush();
  if (streams.output_error() != 0) {
    streams.err(fmt::format("{}: standard output: {}\n", invocation.program,
                            std::strerror(streams.output_error())));
    return kFailed;
  }
  return status;
}

int run_main(int argc, char** argv, const Tool& tool) {
  // A closed pipe and a limit on the size of files are then reported like other write errors.
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGXFSZ, SIG_IGN);
  prefer_huge_pages();
  guard_inputs();
  occupy_standard_descriptors();
  set_wrap_width(STDOUT_FILENO);
  Invocation invocation;
  if (argc > 0) {
    const std::string_view path = argv[0];
    invocation.program = path.substr(path.rfind('/') + 1);
    invocation.words.assign(argv + 1, argv + argc);
  }
  Streams streams;
  streams.keep_colour(is_colour_wanted());
  const BusyLine busy(invocation.program);
  return run_tool(invocation, streams, tool);
}

namespace {

/// Ganeti's htools-invalid.test demands status 2 for a line that htools cannot parse. But whoever
/// asks for --detailed-exit-code, even in Terraform's spelling, would take that for a plan with
/// changes.
int status_of_bad_line(const Usage& usage, const std::vector<Option>& options,
                       const std::vector<std::string>& words) {
  constexpr int kSyntaxErrorOfHtools = 2;
  const auto asks_for_detail = [](const std::string& word) {
    return word.starts_with("--det") || word.starts_with("-det");
  };
  std::vector<std::string> arguments;
  const bool is_as_htools = is_ganeti_tool(usage.tool) &&
                            wanted_format(usage, options, words) == Format::Text &&
                            !scan_options(usage, options, words, arguments) &&
                            std::ranges::none_of(words, asks_for_detail);
  return is_as_htools ? kSyntaxErrorOfHtools : kFailed;
}

}  // namespace

Opening open_command_line(const Usage& usage, const std::vector<Option>& options,
                          const std::vector<std::string>& words, Streams& streams,
                          std::string_view completion_of_arguments) {
  auto parsed = parse_command_line(usage, options, words);
  if (!parsed) {
    const int status = status_of_bad_line(usage, options, words);
    streams.err(parsed.error().message);
    const Format format = wanted_format(usage, options, words);
    streams.expect(format);
    if (format == Format::Json) {
      Error told = parsed.error();
      // The document tells what is wrong; the help that follows it on standard error is for people.
      told.message = told.message.substr(0, told.message.find("\n\n"));
      while (told.message.ends_with('\n')) told.message.pop_back();
      streams.out(report::error_to_json(told, usage.tool, status));
    }
    return {status, {}};
  }
  switch (parsed->wish) {
    case ParsedLine::Wish::Help:
      streams.out(requested_help(usage, options, parsed->command, words));
      return {kDone, {}};
    case ParsedLine::Wish::Version:
      streams.out(version_text(usage.tool));
      return {kDone, {}};
    case ParsedLine::Wish::Completion:
      streams.out(completion_text(usage, options, completion_of_arguments, parsed->command));
      return {kDone, {}};
    case ParsedLine::Wish::Run:
      break;
  }
  for (const std::string& note : parsed->notes)
    streams.err(fmt::format("{}: {}\n", usage.tool, note));
  return {std::nullopt, std::move(parsed->arguments)};
}

int report_failure(Streams& streams, std::string_view tool, const Error& error, bool is_json) {
  const std::string_view kind = error.fault == Fault::Internal ? "internal error: " : "";
  streams.err(fmt::format("{}: {}{}\n", tool, kind, to_string(error)));
  if (is_json) streams.out(report::error_to_json(error, tool, kFailed));
  return kFailed;
}

std::string version_text(std::string_view tool) {
  const std::string head =
      is_ganeti_tool(tool)
          ? fmt::format("{} (ganeti) version {}, Ballast {}", tool, kReferenceVersion, kVersion)
          : fmt::format("{} (Ballast) version {}", tool, kVersion);
  return fmt::format("{}\ncompiled with {}\nrunning on linux {}\n", head, BALLAST_COMPILER,
                     BALLAST_PROCESSOR);
}

bool is_colour_wanted() {
  const auto is_set = [](const char* name) {
    const char* value = std::getenv(name);
    return value != nullptr && *value != '\0';
  };
  const char* terminal = std::getenv("TERM");
  const bool is_dumb = terminal != nullptr && std::string_view(terminal) == "dumb";
  return ::isatty(STDOUT_FILENO) == 1 && !is_set("NO_COLOR") && !is_dumb;
}

}  // namespace ballast::cli

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace ballast::cli {

void prefer_huge_pages() {
#if defined(__GLIBC__) && defined(MADV_HUGEPAGE)
  constexpr std::size_t kPage = std::size_t{2} << 20U;
  constexpr std::size_t kAhead = 64 * kPage;
  // Addresses that are taken ahead would count against a limit.
  for (const auto what : {RLIMIT_AS, RLIMIT_DATA}) {
    rlimit limit{};
    if (getrlimit(what, &limit) != 0 || limit.rlim_cur != RLIM_INFINITY) return;
  }
  // The heap grows once by that much, and keeps it.
  if (mallopt(M_MMAP_THRESHOLD, 2 * kPage) == 0 || mallopt(M_TOP_PAD, kAhead) == 0) return;
  char* const before = static_cast<char*>(sbrk(0));
  void* const volatile block = std::malloc(kPage);
  std::free(block);
  const char* const after = static_cast<char*>(sbrk(0));
  if (static_cast<std::size_t>(after - before) < kAhead / 2) return;  // another allocator
  char* const first = before + (2 * kPage - reinterpret_cast<std::uintptr_t>(before) % kPage);
  static_cast<void>(madvise(first, static_cast<std::size_t>(after - first), MADV_HUGEPAGE));
#endif
}

}  // namespace ballast::cli

namespace ballast::cli {
namespace {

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
