// SPDX-License-Identifier: BSD-2-Clause
#include "repository/process.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>

#include "core/portable.hpp"

namespace ballast::repo {
namespace {

class Pipe {
 public:
  Pipe() {
    if (::pipe(ends_.data()) != 0) ends_ = {-1, -1};
    // No other thread starts a process, so none can inherit the pipe before this.
    for (const int end : ends_) ::fcntl(end, F_SETFD, FD_CLOEXEC);
  }
  ~Pipe() {
    close_writer();
    if (ends_[0] >= 0) ::close(ends_[0]);
  }
  Pipe(const Pipe&) = delete;
  Pipe(Pipe&&) = delete;
  Pipe& operator=(const Pipe&) = delete;
  Pipe& operator=(Pipe&&) = delete;

  [[nodiscard]] int reader() const { return ends_[0]; }
  [[nodiscard]] int writer() const { return ends_[1]; }
  void close_writer() {
    if (ends_[1] >= 0) ::close(ends_[1]);
    ends_[1] = -1;
  }

 private:
  std::array<int, 2> ends_{};
};

Result<pid_t> spawn(std::vector<std::string> arguments, const Pipe& output, const Pipe& errors) {
  std::vector<char*> pointers;
  pointers.reserve(arguments.size() + 1);
  for (std::string& argument : arguments) pointers.push_back(argument.data());
  pointers.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  int error = posix_spawn_file_actions_adddup2(&actions, output.writer(), STDOUT_FILENO);
  if (error == 0)
    error = posix_spawn_file_actions_adddup2(&actions, errors.writer(), STDERR_FILENO);
  pid_t child = 0;
  if (error == 0)
    error = posix_spawnp(&child, pointers[0], &actions, nullptr, pointers.data(),
                         process_environment());
  posix_spawn_file_actions_destroy(&actions);
  if (error == ENOENT)
    return fail(fmt::format("{0} was not found in PATH; install {0} first", arguments.front()));
  if (error != 0)
    return fail(fmt::format("cannot run {}: {}", arguments.front(), std::strerror(error)));
  return child;
}

/// Reads both pipes to their ends. False if the process must be ended first.
bool read_pipes(const Process& process, std::array<pollfd, 2> pipes, std::string& errors) {
  constexpr int kPauseMilliseconds = 500;
  constexpr std::size_t kMostErrorBytes = std::size_t{16} << 20U;
  const auto start = std::chrono::steady_clock::now();
  std::vector<char> buffer(std::size_t{1} << 16U);
  while (pipes[0].fd >= 0 || pipes[1].fd >= 0) {
    if (process.time_limit && std::chrono::steady_clock::now() - start > *process.time_limit)
      return false;
    if (process.must_stop && process.must_stop()) return false;
    const int ready = ::poll(pipes.data(), pipes.size(), kPauseMilliseconds);
    if (ready == 0 && process.on_pause) process.on_pause(errors);
    for (std::size_t i = 0; ready > 0 && i < pipes.size(); ++i) {
      if (pipes[i].revents == 0) continue;
      const ssize_t count = ::read(pipes[i].fd, buffer.data(), buffer.size());
      if (count == 0 || (count < 0 && errno != EINTR)) pipes[i].fd = -1;
      if (count <= 0) continue;
      const std::string_view bytes(buffer.data(), static_cast<std::size_t>(count));
      if (i == 0) {
        process.on_output(bytes);
      } else if (errors.size() < kMostErrorBytes) {
        errors += bytes;
      }
    }
  }
  return true;
}

}  // namespace

Result<ProcessEnd> run_process(const Process& process) {
  Pipe output;
  Pipe errors;
  const auto child = spawn(process.arguments, output, errors);
  if (!child) return fail(child.error());
#ifdef __linux__
  const rlimit memory{process.most_memory_bytes, process.most_memory_bytes};
  if (process.most_memory_bytes > 0) ::prlimit(*child, RLIMIT_DATA, &memory, nullptr);
#endif
  output.close_writer();
  errors.close_writer();
  ProcessEnd end;
  if (!read_pipes(process, {{{output.reader(), POLLIN, 0}, {errors.reader(), POLLIN, 0}}},
                  end.errors)) {
    ::kill(*child, SIGKILL);
    end.has_timed_out = true;
    if (process.time_limit)
      end.errors = fmt::format("no response within {} s", process.time_limit->count());
  }
  int status = 0;
  while (::waitpid(*child, &status, 0) < 0 && errno == EINTR) continue;
  end.succeeded = WIFEXITED(status) && WEXITSTATUS(status) == 0;
  return end;
}

bool write_scratch_file(const std::string& path, std::string_view text) {
  std::FILE* file = std::fopen(path.c_str(), "wbe");
  if (file == nullptr) return false;
  const bool is_whole = std::fwrite(text.data(), 1, text.size(), file) == text.size();
  return std::fclose(file) == 0 && is_whole;
}

}  // namespace ballast::repo
